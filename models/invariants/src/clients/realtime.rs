//! J-REALTIME-ORDER: a record sent after another was acknowledged gets a higher offset. J-REALTIME-LAG: the time from
//! acknowledgement to consumption.
//!
//! The lag of a poll is the time from the acknowledgement of its first record until the consumer receives that record.
//! This is an upper bound on the poll's staleness, because the start of a poll is not observed. The lag is only
//! reported; scenarios can set a limit.

use faultline_types::time::{Instant, Span};

use crate::check_log::{CheckLog, Invariant, Permit};
use crate::views::Views;
use crate::views::records::Ack;
use crate::views::records::Value;

pub(crate) const SOURCE: &str = "Jepsen tests/kafka, realtime-lag; linearisability of a partition";

/// Checks an acknowledgement.
pub(crate) fn on_ack(partition: usize, value: Value, ack: Ack, views: Views<'_>, check_log: &mut CheckLog) {
    let Some(offset) = ack.offset else { return };
    check_log.record_checks(Invariant::RealtimeOrder, 1);
    if offset >= value.floor {
        return;
    }
    let permit = if ack.acks < faultline_types::kafka::config::Acks::All {
        Some(Permit::AcksLeader)
    } else {
        views.preconditions.acknowledged(partition, offset)
    };
    check_log.record_violation(Invariant::RealtimeOrder, permit, views.at, views.process, || {
        let name = views.roster.name(partition);
        let floor = value.floor;
        let what = format!(
            "a record in {name} got offset {offset}, although offsets up to {floor} were acknowledged before it was \
             sent"
        );
        (what, views.partition_state(partition))
    });
}

/// Histogram of lags. The width of a bucket is at most an eighth of the lags that it holds.
#[derive(Clone, Debug)]
pub(crate) struct RealtimeLag {
    buckets: Vec<u64>,
    polls: u64,
    longest: Span,
}

impl Default for RealtimeLag {
    fn default() -> Self {
        Self { buckets: vec![0; 64 * PARTS as usize], polls: 0, longest: Span::ZERO }
    }
}

impl RealtimeLag {
    /// Records the lag of a poll whose first record is `first`.
    pub(crate) fn on_poll(&mut self, first: Value, at: Instant) {
        let lag = first.ack.map_or(Span::ZERO, |ack| at.since(ack.at));
        self.polls += 1;
        self.longest = self.longest.max(lag);
        self.buckets[bucket(lag.as_ns())] += 1;
    }

    /// Returns the maximum and the p99 lag, or zeros if there were no polls.
    pub(crate) fn max_and_p99(&self) -> (Span, Span) {
        let rank = self.polls - self.polls / 100;
        let mut seen = 0;
        let within = self.buckets.iter().position(|count| {
            seen += count;
            seen >= rank.max(1)
        });
        // The lowest bucket holds records that were read before the producer received the acknowledgement.
        let within = within.filter(|index| *index > bucket(0));
        (self.longest, within.map_or(Span::ZERO, |index| Span::from_ns(ceiling(index)).min(self.longest)))
    }

    /// Adds the lag to the invariant's report.
    pub(crate) fn finish(&self, check_log: &mut CheckLog) {
        check_log.record_checks(Invariant::RealtimeLag, self.polls);
        let (longest, most) = self.max_and_p99();
        check_log.record_measurement(
            Invariant::RealtimeLag,
            format!("time from acknowledgement to read: max {longest}, p99 {most}"),
        );
    }
}

/// Buckets per power of two.
const PARTS: u32 = 8;

fn bucket(ns: u64) -> usize {
    let power = ns.max(PARTS.into()).ilog2();
    let part = (ns >> (power - PARTS.ilog2())) as u32 % PARTS;
    (power * PARTS + part) as usize
}

fn ceiling(bucket: usize) -> u64 {
    let power = bucket as u32 / PARTS;
    let part = bucket as u64 % u64::from(PARTS);
    (u64::from(PARTS) + part + 1) << (power - PARTS.ilog2()).min(59)
}

#[test]
fn a_record_read_before_its_acknowledgement_has_no_lag() {
    let mut lag = RealtimeLag::default();
    (0..200).for_each(|_| lag.on_poll(Value::default(), Instant::ZERO));
    assert_eq!(lag.max_and_p99(), (Span::ZERO, Span::ZERO));
}

#[test]
fn buckets_are_an_eighth_wide_at_most() {
    for ns in [8, 9, 15, 16, 1_000, 1_023, 1_024, 999_999_999, 1 << 40] {
        let top = ceiling(bucket(ns));
        assert!(ns < top && top <= ns + ns / 8 + 1, "{ns} lies in a bucket that ends at {top}");
    }
}
