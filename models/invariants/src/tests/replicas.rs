//! Test histories for the replica invariants.

use faultline_types::id::{BrokerId, ProducerId};
use faultline_types::kafka::protocol::ProducerMark;
use faultline_types::kafka::znode::{self, TopicZnode};
use faultline_types::observation::{Observation, ReplicaRole, TruncateReason};

use crate::tests::history::{History, P, create};
use crate::tests::{Case, Invariant};

/// A producer's batch is appended by all, the first broker leading, and committed.
fn batch(h: &mut History, base_offset: u64, value: u64, epoch: u16, base_sequence: u32) {
    let mark = ProducerMark { id: ProducerId(7), epoch, base_sequence };
    (1..=3).for_each(|broker| h.append_batch(broker, base_offset, 0, &[value], Some(mark)));
    h.high_watermark(&[1], 0, base_offset + 1);
}

fn cut(h: &mut History, broker: u16, to: u64, role: ReplicaRole, reason: TruncateReason, high_watermark: u64) {
    let partition = P;
    let from = 2;
    let leader_epoch = 0;
    h.broker(broker, Observation::Truncate { partition, from, to, high_watermark, leader_epoch, role, reason });
}

fn join(h: &mut History, broker: u16, leader_epoch: i32, fetch_offset: u64) {
    h.broker(broker, Observation::IsrJoin { partition: P, leader_epoch, follower: BrokerId(3), fetch_offset });
}

/// Broker 2 loses a record that was not committed, and registers again.
fn lose_a_tail(h: &mut History, before: impl FnOnce(&mut History)) {
    h.write(&[1, 2, 3], 0, 0, &[1, 2]);
    h.append(1, 2, 0, &[3]);
    h.append(2, 2, 0, &[3]);
    h.down(2, true);
    before(h);
    h.broker(2, Observation::Up);
    h.load(2, 2);
    h.register(2);
}

/// The partition has the replicas 1 and 2.
fn assign(h: &mut History) {
    let topic = TopicZnode {
        version: 3,
        partitions: [(P.partition, vec![1, 2])].into(),
        ..TopicZnode::new(Default::default(), [])
    };
    h.transact(101, create(&znode::topic_path(P.topic), &znode::encode(&topic), false));
}

pub(super) const CASES: &[Case] = &[
    (
        Invariant::LeaderAppendOnly,
        |h| {
            h.append(1, 0, 0, &[1, 2]);
            cut(h, 1, 1, ReplicaRole::Leader, TruncateReason::DivergingEpoch, 0);
        },
        |h| {
            h.append(1, 0, 0, &[1, 2]);
            h.truncate(1, 2, 1, 1, TruncateReason::DivergingEpoch);
        },
    ),
    (
        // The epoch's leader appended a different record at that offset.
        Invariant::LeaderAppendOnly,
        |h| {
            h.append(1, 0, 0, &[1]);
            h.append(2, 0, 0, &[2]);
        },
        // Two epochs may have different records at one offset.
        |h| {
            h.append(1, 0, 0, &[1]);
            h.begin(3, 1);
            h.append(3, 0, 1, &[2]);
            h.append(2, 0, 1, &[2]);
        },
    ),
    (
        // The epoch's leader appended nothing at that offset.
        Invariant::LeaderAppendOnly,
        |h| {
            h.append(1, 0, 0, &[1]);
            h.append(2, 0, 0, &[1, 2]);
        },
        |h| {
            h.append(1, 0, 0, &[1]);
            h.append(1, 1, 0, &[2]);
            h.append(2, 0, 0, &[1, 2]);
        },
    ),
    (
        Invariant::WeakIsr,
        |h| {
            h.state(Some(1), 0, &[1, 2]);
            h.write(&[1, 2], 0, 0, &[1, 2]);
            h.append(3, 0, 0, &[1]);
            h.isr(1, 0, &[1, 2, 3], &[1, 2, 3]);
        },
        // A follower that is only in the proposed ISR may lag.
        |h| {
            h.state(Some(1), 0, &[1, 2]);
            h.write(&[1, 2], 0, 0, &[1, 2]);
            h.append(3, 0, 0, &[1]);
            h.isr(1, 0, &[1, 2], &[1, 2, 3]);
        },
    ),
    (
        // A follower that lacks records below a deposed leader's high watermark joins the new leader's ISR.
        Invariant::StrongIsr,
        |h| {
            h.state(Some(1), 0, &[1, 2]);
            h.append(1, 0, 0, &[1]);
            h.begin(2, 1);
            h.append(2, 0, 1, &[2]);
            h.append(3, 0, 1, &[2]);
            h.state(Some(2), 1, &[2]);
            h.state(Some(2), 1, &[2, 3]);
            h.high_watermark(&[1], 0, 1);
        },
        |h| {
            h.state(Some(1), 0, &[1, 2]);
            h.append(1, 0, 0, &[1]);
            h.append(2, 0, 0, &[1]);
            h.state(Some(2), 1, &[2]);
            h.begin(2, 1);
            h.append(3, 0, 0, &[1]);
            h.state(Some(2), 1, &[2, 3]);
            h.high_watermark(&[1], 0, 1);
        },
    ),
    (
        Invariant::ConsistentRead,
        |h| {
            h.send(1);
            h.send(2);
            (1..=3).for_each(|broker| h.append(broker, 0, 0, &[1]));
            h.high_watermark(&[1], 0, 1);
            h.poll(0, &[2]);
        },
        |h| {
            h.send(1);
            h.send(2);
            (1..=3).for_each(|broker| h.append(broker, 0, 0, &[1]));
            h.high_watermark(&[1], 0, 1);
            h.poll(0, &[1]);
        },
    ),
    (
        Invariant::CommittedReadOnly,
        |h| {
            h.write(&[1, 2, 3], 0, 0, &[1]);
            h.send(2);
            h.append(1, 1, 0, &[2]);
            h.poll(0, &[1, 2]);
        },
        |h| {
            h.write(&[1, 2, 3], 0, 0, &[1, 2]);
            h.poll(0, &[1, 2]);
        },
    ),
    (
        Invariant::TrueHwMonotonic,
        |h| {
            h.write(&[1, 2, 3], 0, 0, &[1, 2]);
            h.high_watermark(&[1], 0, 1);
        },
        // A follower adopts its leader's high watermark, which may be lower.
        |h| {
            h.write(&[1, 2, 3], 0, 0, &[1, 2]);
            h.reports(3, 0, 1);
        },
    ),
    (
        // A broker that has led before reports a lower high watermark in its new epoch.
        Invariant::TrueHwMonotonic,
        |h| {
            h.write(&[1, 2, 3], 0, 0, &[1, 2]);
            h.begin(1, 1);
            h.high_watermark(&[1], 1, 1);
        },
        // Legal: the leader restarted with its checkpointed high watermark, which is still below the start of its
        // epoch.
        |h| {
            h.write(&[1, 2, 3], 0, 0, &[1, 2]);
            h.down(2, false);
            h.broker(2, Observation::Up);
            h.load(2, 2);
            h.begin(2, 1);
            h.high_watermark(&[2], 1, 1);
        },
    ),
    (
        Invariant::HwInLog,
        |h| {
            h.append(2, 0, 0, &[1]);
            h.reports(2, 0, 2);
        },
        |h| {
            h.append(2, 0, 0, &[1]);
            h.reports(2, 0, 1);
        },
    ),
    (
        // A replica truncates below its high watermark without reporting a new one.
        Invariant::HwInLog,
        |h| {
            h.append(1, 0, 0, &[1, 2]);
            h.append(2, 0, 0, &[1, 2]);
            cut(h, 2, 1, ReplicaRole::Follower, TruncateReason::OutOfRange, 2);
            h.pass(1);
            h.send(1);
        },
        |h| {
            h.append(1, 0, 0, &[1, 2]);
            h.append(2, 0, 0, &[1, 2]);
            h.at_once(|h| {
                cut(h, 2, 1, ReplicaRole::Follower, TruncateReason::OutOfRange, 2);
                h.reports(2, 0, 1);
            });
            h.pass(1);
            h.send(1);
        },
    ),
    (
        // The joining follower is behind the leader's high watermark.
        Invariant::IsrJoinRule,
        |h| {
            h.state(Some(1), 0, &[1, 2]);
            h.write(&[1, 2], 0, 0, &[1, 2]);
            join(h, 1, 0, 1);
        },
        |h| {
            h.state(Some(1), 0, &[1, 2]);
            h.write(&[1, 2], 0, 0, &[1, 2]);
            join(h, 1, 0, 2);
        },
    ),
    (
        // The joining follower is behind the start of the leader's epoch.
        Invariant::IsrJoinRule,
        |h| {
            h.append(1, 0, 0, &[1, 2]);
            h.begin(1, 1);
            join(h, 1, 1, 1);
        },
        |h| {
            h.append(1, 0, 0, &[1, 2]);
            h.begin(1, 1);
            join(h, 1, 1, 2);
        },
    ),
    (
        // No committed record is lost, but the ISR membership belongs to the previous incarnation.
        Invariant::UncleanExclusion,
        |h| {
            lose_a_tail(h, |_| {});
            h.take_over(3, 2);
        },
        |h| {
            lose_a_tail(h, |h| h.state(Some(1), 1, &[1, 3]));
            h.append(2, 2, 0, &[3]);
            h.state(Some(1), 1, &[1, 3, 2]);
            h.take_over(3, 2);
        },
    ),
    (
        Invariant::NoFullTruncation,
        |h| {
            h.append(2, 0, 5, &[1, 2]);
            cut(h, 2, 1, ReplicaRole::Follower, TruncateReason::Full, 0);
        },
        // Legal: the leader's log starts after the follower's log ends.
        |h| {
            h.append(2, 0, 5, &[1, 2]);
            h.at_once(|h| {
                cut(h, 2, 3, ReplicaRole::Follower, TruncateReason::Full, 0);
                h.reports(2, 0, 3);
            });
            h.append(2, 3, 5, &[4]);
        },
    ),
    (
        Invariant::ZombieNoCommit,
        |h| {
            h.append(1, 0, 0, &[1, 2]);
            h.state(Some(2), 1, &[2, 3]);
            h.begin(2, 1);
            h.state(Some(2), 1, &[2]);
            h.append(2, 0, 0, &[1, 2]);
            h.high_watermark(&[1], 0, 2);
        },
        // Legal: the fetch happened before the new leader took over, and the high watermark is reported afterwards.
        |h| {
            h.append(1, 0, 0, &[1, 2]);
            h.append(2, 0, 0, &[1, 2]);
            h.state(Some(2), 1, &[2]);
            h.begin(2, 1);
            h.high_watermark(&[1], 0, 2);
        },
    ),
    (
        Invariant::IsrSubsetReplicas,
        |h| {
            assign(h);
            h.state(Some(1), 0, &[1, 3]);
        },
        |h| {
            assign(h);
            h.state(Some(1), 0, &[1, 2]);
        },
    ),
    (Invariant::IsrSubsetReplicas, |h| h.state(None, 1, &[]), |h| h.state(None, 1, &[3])),
    (
        // The leader shrank its local ISR before the change was stored.
        Invariant::QuorumSuperset,
        |h| h.isr(1, 0, &[1, 2], &[1, 2]),
        |h| {
            h.isr(1, 0, &[1, 2, 3], &[1, 2, 3]);
            h.state(Some(1), 0, &[1, 2]);
            h.isr(1, 0, &[1, 2], &[1, 2]);
            h.isr(1, 0, &[1, 2], &[1, 2, 3]);
            h.state(Some(1), 0, &[1, 2, 3]);
            // A deposed leader's ISR is not checked.
            h.state(Some(2), 1, &[1, 2, 3]);
            h.isr(1, 0, &[1], &[1]);
        },
    ),
    (
        Invariant::NoGlobalLoss,
        |h| {
            h.state(Some(1), 0, &[1]);
            h.write(&[1], 0, 0, &[1]);
            h.down(1, false);
            h.broker(1, Observation::Up);
            h.load(1, 0);
        },
        |h| {
            h.state(Some(1), 0, &[1, 3]);
            h.write(&[1, 3], 0, 0, &[1]);
            h.down(1, false);
            h.broker(1, Observation::Up);
            h.load(1, 0);
        },
    ),
    (
        Invariant::EpochCacheMonotonic,
        |h| {
            h.append(2, 0, 5, &[1]);
            h.append(2, 1, 4, &[2]);
        },
        |h| {
            h.append(2, 0, 4, &[1]);
            h.append(2, 1, 5, &[2]);
            h.append(2, 1, 6, &[3]);
        },
    ),
    (
        // The leader's epoch does not start at its log end offset.
        Invariant::EpochCacheMonotonic,
        |h| {
            h.broker(2, Observation::LeaderBegin { partition: P, leader_epoch: 1, leo: 1 });
        },
        |h| h.begin(2, 1),
    ),
    (
        Invariant::NoFencedInIsr,
        |h| {
            h.expire(3);
            h.pass(21);
            h.state(Some(1), 0, &[1, 2]);
            h.state(Some(1), 0, &[1, 2, 3]);
        },
        // Legal: an ISR written within the session timeout, dead brokers removed one at a time, and a dead last member.
        |h| {
            h.expire(3);
            h.pass(17);
            h.state(Some(1), 0, &[1, 2, 3]);
            h.expire(2);
            h.pass(21);
            h.state(Some(1), 0, &[1, 3]);
            h.state(None, 1, &[3]);
        },
    ),
    (
        Invariant::ExactlyOnce,
        |h| {
            batch(h, 0, 1, 0, 0);
            batch(h, 1, 2, 0, 1);
            batch(h, 2, 3, 0, 1);
        },
        // A new epoch restarts at sequence 0.
        |h| {
            batch(h, 0, 1, 0, 0);
            batch(h, 1, 2, 0, 1);
            batch(h, 2, 3, 1, 0);
            batch(h, 3, 4, 1, 1);
        },
    ),
    (
        // The record is acknowledged at an offset at which it is not committed.
        Invariant::ExactlyOnce,
        |h| {
            h.send(1);
            h.ok(1, Some(0));
        },
        |h| {
            h.write(&[1, 2, 3], 0, 0, &[1]);
        },
    ),
    (
        Invariant::Order,
        |h| {
            batch(h, 0, 1, 0, 0);
            batch(h, 1, 3, 0, 2);
        },
        // Uncommitted batches may be in any order.
        |h| {
            let mark = |base_sequence| Some(ProducerMark { id: ProducerId(7), epoch: 0, base_sequence });
            h.append_batch(1, 0, 0, &[2], mark(1));
            h.truncate(1, 1, 0, 1, TruncateReason::DivergingEpoch);
            h.begin(1, 1);
            (1..=3).for_each(|broker| h.append_batch(broker, 0, 1, &[1], mark(0)));
            h.high_watermark(&[1], 1, 1);
        },
    ),
    (
        // The apparent duplicate is the missing batch.
        Invariant::Order,
        |h| {
            batch(h, 0, 1, 0, 1);
            batch(h, 1, 3, 0, 0);
        },
        |h| {
            batch(h, 0, 1, 0, 0);
            batch(h, 1, 3, 0, 1);
        },
    ),
    (
        Invariant::EpochOrder,
        |h| {
            batch(h, 0, 1, 1, 0);
            batch(h, 1, 2, 0, 0);
        },
        |h| {
            batch(h, 0, 1, 1, 0);
            batch(h, 1, 2, 3, 0);
        },
    ),
];
