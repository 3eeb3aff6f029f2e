//! Test histories for compaction, DeleteRecords and the expiry of offsets.

use faultline_types::id::{BrokerId, Group, Topic, ValueId};
use faultline_types::kafka::cleanup::Key;
use faultline_types::kafka::cleanup::events::{CleanupEvent, ExpiredOffsets};
use faultline_types::observation::{GroupState, Observation};
use faultline_types::ranges::Ranges;
use faultline_types::time::Span;

use crate::tests::history::{History, P};
use crate::tests::{Case, Invariant};

/// Commits `a=1`, `b=2`, a tombstone of `a`, `b=4` and a record with a unique key, and removes `offsets` from a follower.
fn compact(h: &mut History, offsets: &[u64]) {
    h.write(&[1, 2, 3], 0, 0, &[1, 2, 3, 4, 5]);
    let keys = vec![Key::new(0, false), Key::new(1, false), Key::new(0, true), Key::new(1, false), Key::UNIQUE];
    h.broker(1, CleanupEvent::Keys { partition: P, values: (1..=5).map(ValueId).collect(), keys }.into());
    let mut removed = Ranges::default();
    offsets.iter().for_each(|offset| removed.add(*offset, offset + 1));
    h.broker(2, CleanupEvent::Compacted { partition: P, removed, is_copied: false }.into());
}

fn read_after(h: &mut History, removed: &[u64]) {
    compact(h, removed);
    h.poll(2, &[3, 4, 5]);
}

/// Confirms a deletion that `brokers` have carried out, while brokers 1 and 2 are live.
fn delete_on(h: &mut History, brokers: &[u16]) {
    h.write(&[1, 2, 3], 0, 0, &[1, 2]);
    brokers.iter().for_each(|broker| h.broker(*broker, Observation::LogStart { partition: P, log_start: 2 }));
    h.broker(
        1,
        CleanupEvent::DeletionConfirmed { partition: P, below: 2, live: vec![BrokerId(1), BrokerId(2)] }.into(),
    );
}

fn expire(h: &mut History, age_seconds: u64, subscribed: Topic) {
    let expired = ExpiredOffsets {
        group: Group("g".into()),
        state: GroupState::Stable,
        subscribed: vec![subscribed],
        offsets: vec![(P, Span::from_secs(age_seconds))],
        retention: Span::from_secs(60),
    };
    h.broker(1, Observation::OffsetsExpired { expired: Box::new(expired) });
}

pub(super) const CASES: &[Case] = &[
    (Invariant::CompactEqual, |h| compact(h, &[2]), |h| compact(h, &[0, 2])),
    (Invariant::CompactEqual, |h| compact(h, &[3]), |h| compact(h, &[1])),
    (Invariant::CompactEqual, |h| compact(h, &[4]), |h| compact(h, &[])),
    (Invariant::LostWrite, |h| read_after(h, &[0]), |h| read_after(h, &[0, 1])),
    (Invariant::RecordsDeleted, |h| delete_on(h, &[1]), |h| delete_on(h, &[1, 2])),
    (Invariant::OffsetRetained, |h| expire(h, 59, Topic(9)), |h| expire(h, 60, Topic(9))),
    (Invariant::OffsetRetained, |h| expire(h, 99, P.topic), |h| expire(h, 99, Topic(9))),
];
