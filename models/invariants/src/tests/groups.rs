//! Test histories for the group invariants. Process 7 is a member of the only group; brokers 1 and 2 coordinate it.

use std::sync::Arc;

use faultline_types::id::{Group, MemberId, ProcessId, Topic, TopicId, TopicPartition};
use faultline_types::kafka::assignment::Assignment;
use faultline_types::kafka::znode::{self, TopicZnode};
use faultline_types::observation::{GroupState, Observation, RemovalReason};
use faultline_types::time::{Instant, Span};

use crate::tests::history::{History, P, checker_config};
use crate::tests::{Expect, Script, check};
use crate::{CheckerConfig, GroupInfo, Invariant, Outcome, PartitionInfo};

const HOME: TopicPartition = TopicPartition { topic: Topic::CONSUMER_OFFSETS, partition: 31 };
const MEMBER: MemberId = MemberId(1);
const OTHER: MemberId = MemberId(2);

fn group() -> Group {
    Group("orders".into())
}

/// Returns the standard test deployment with one group.
pub(super) fn grouped() -> CheckerConfig {
    let group = GroupInfo {
        group: group(),
        members: vec![ProcessId(7)],
        session_timeout: Span::from_secs(45),
        rebalance_timeout: Span::from_secs(300),
        min_session_timeout: Span::from_secs(45),
        rebalancing: Default::default(),
        is_uniform: true,
        auto_commit: true,
    };
    CheckerConfig { groups: vec![group], ..checker_config() }
}

impl History {
    fn subscribe(&mut self) {
        self.see(7, Observation::Subscribe { group: group(), topics: [P.topic].into() });
    }

    fn group_state(&mut self, broker: u16, state: GroupState, generation: i32) {
        self.broker(broker, Observation::GroupState { partition: HOME, group: group(), state, generation, members: 1 });
    }

    fn assigned(&mut self, process: u16, member: MemberId, generation: i32) {
        self.see(process, Observation::Assigned { group: group(), member, generation, partitions: [P].into() });
    }

    fn request_commit(&mut self, offset: u64) {
        self.request_commit_as(7, 1, offset);
    }

    fn request_commit_as(&mut self, process: u16, generation: i32, offset: u64) {
        self.see(process, Observation::Commit { group: group(), generation, offsets: [(P, offset)].into() });
    }

    /// Observes a broker acknowledging a commit at this epoch and offset of the offsets partition.
    fn accept(&mut self, broker: u16, leader_epoch: i32, base_offset: u64, offset: u64) {
        self.accept_in(1, broker, leader_epoch, base_offset, offset);
    }

    fn accept_in(&mut self, generation: i32, broker: u16, leader_epoch: i32, base_offset: u64, offset: u64) {
        self.broker(
            broker,
            Observation::CommitAccepted {
                partition: HOME,
                leader_epoch,
                base_offset,
                group: group(),
                member: MEMBER,
                generation,
                offsets: [(P, offset)].into(),
            },
        );
    }

    fn serve_offsets(&mut self, broker: u16, leader_epoch: i32, offset: Option<u64>) {
        let offsets = [(P, offset)].into();
        self.broker(broker, Observation::OffsetsServed { partition: HOME, leader_epoch, group: group(), offsets });
    }

    /// Observes a heartbeat at a broker with an accurate clock.
    fn heartbeat(&mut self, broker: u16, generation: i32) {
        self.heartbeat_at(broker, generation, self.now());
    }

    fn removed(&mut self, broker: u16, reason: RemovalReason) {
        self.removed_at(broker, reason, self.now());
    }

    fn heartbeat_at(&mut self, broker: u16, generation: i32, clock: Instant) {
        self.broker(broker, Observation::MemberHeard { group: group(), member: MEMBER, generation, clock });
    }

    fn removed_at(&mut self, broker: u16, reason: RemovalReason, clock: Instant) {
        self.broker(broker, Observation::MemberRemoved { group: group(), member: MEMBER, reason, clock });
    }

    /// Observes a heartbeat, and then the member's expiry. The time between them is `seconds` in true time and `ms` on
    /// the broker's clock.
    fn silent(&mut self, broker: u16, seconds: u64, ms: u64) {
        let clock = Instant::ZERO + Span::from_secs(1_000);
        self.heartbeat_at(broker, 1, clock);
        self.pass(seconds);
        self.removed_at(broker, RemovalReason::SessionTimeout, clock + Span::from_ms(ms));
    }

    /// Observes an unanswered commit, followed by `more` further commits, each one offset higher.
    fn commit_unanswered(&mut self, offset: u64, more: u64) {
        (offset..=offset + more).for_each(|offset| self.request_commit(offset));
    }

    fn loaded(&mut self, broker: u16, leader_epoch: i32) {
        self.broker(broker, Observation::CoordinatorLoaded { partition: HOME, leader_epoch, groups: 1, offsets: 1 });
    }

    fn unloaded(&mut self, broker: u16, leader_epoch: i32) {
        self.broker(broker, Observation::CoordinatorUnloaded { partition: HOME, leader_epoch });
    }
}

/// Safety invariants, each with a violating history and a similar legal one.
pub(super) const CASES: &[(Invariant, Script, Script)] = &[
    (
        Invariant::CommitDurable,
        |h| {
            h.reset_offset(0, 9);
            h.subscribe();
            h.reset_offset(0, 9);
            h.request_commit(3);
            h.accept(1, 1, 0, 3);
            h.request_commit(5);
            h.accept(1, 1, 1, 5);
            h.serve_offsets(2, 2, Some(3));
        },
        // An unacknowledged commit may have been written, and a deposed coordinator may be stale.
        |h| {
            h.subscribe();
            h.reset_offset(0, 9);
            h.request_commit(3);
            h.accept(1, 1, 0, 3);
            h.request_commit(5);
            h.accept(2, 2, 1, 5);
            h.request_commit(7);
            h.serve_offsets(2, 2, Some(7));
            h.serve_offsets(1, 1, Some(3));
            h.serve_offsets(2, 2, Some(5));
        },
    ),
    (
        Invariant::CommitDurable,
        |h| {
            h.subscribe();
            h.reset_offset(0, 9);
            h.request_commit(3);
            h.accept(1, 1, 0, 3);
            h.serve_offsets(1, 1, None);
        },
        |h| h.serve_offsets(1, 1, None),
    ),
    (
        // A commit older than an acknowledged one is never served, however many commits follow.
        Invariant::CommitDurable,
        |h| {
            h.subscribe();
            h.reset_offset(0, 9_999);
            h.request_commit(5);
            h.request_commit(6);
            h.accept(1, 1, 1, 6);
            h.commit_unanswered(7, 500);
            h.serve_offsets(2, 2, Some(5));
        },
        // Any of the later commits may be served.
        |h| {
            h.subscribe();
            h.reset_offset(0, 9_999);
            h.request_commit(4);
            h.accept(1, 1, 0, 4);
            h.commit_unanswered(5, 500);
            h.serve_offsets(2, 2, Some(5));
            h.serve_offsets(2, 2, Some(6));
            h.serve_offsets(2, 2, Some(505));
        },
    ),
    (
        // The commit was sent once and acknowledged, so it precedes another member's later commit.
        Invariant::CommitDurable,
        |h| {
            h.subscribe();
            h.reset_offset(0, 9);
            h.request_commit(5);
            h.accept(1, 1, 0, 5);
            h.request_commit_as(6, 1, 4);
            h.accept(1, 1, 1, 4);
            h.serve_offsets(1, 1, Some(5));
        },
        // Legal: the commit was sent twice and acknowledged only once, so the repeat may be written later.
        |h| {
            h.subscribe();
            h.reset_offset(0, 9);
            h.request_commit(5);
            h.request_commit(5);
            h.accept(1, 1, 0, 5);
            h.request_commit_as(6, 1, 4);
            h.accept(1, 1, 1, 4);
            h.serve_offsets(1, 1, Some(5));
        },
    ),
    (
        // A commit of an older generation is never written after one of a newer generation.
        Invariant::CommitDurable,
        |h| {
            h.subscribe();
            h.reset_offset(0, 9);
            h.request_commit(5);
            h.request_commit_as(6, 2, 4);
            h.accept_in(2, 1, 1, 1, 4);
            h.serve_offsets(1, 1, Some(5));
        },
        |h| {
            h.subscribe();
            h.reset_offset(0, 9);
            h.request_commit_as(7, 2, 5);
            h.request_commit_as(6, 2, 4);
            h.accept_in(2, 1, 1, 1, 4);
            h.serve_offsets(1, 1, Some(5));
        },
    ),
    (
        Invariant::GenerationFence,
        |h| {
            h.group_state(1, GroupState::Stable, 2);
            h.heartbeat(1, 1);
        },
        // Another coordinator may still be in the older generation.
        |h| {
            h.group_state(1, GroupState::Stable, 2);
            h.heartbeat(1, 2);
            h.group_state(2, GroupState::Stable, 1);
            h.heartbeat(2, 1);
        },
    ),
    (
        Invariant::GenerationFence,
        |h| {
            h.group_state(1, GroupState::Stable, 2);
            h.removed(1, RemovalReason::Left);
            h.heartbeat(1, 2);
        },
        // The removal was never persisted.
        |h| {
            h.group_state(1, GroupState::Stable, 2);
            h.removed(1, RemovalReason::Left);
            h.loaded(1, 3);
            h.group_state(1, GroupState::Stable, 2);
            h.heartbeat(1, 2);
        },
    ),
    (
        Invariant::Exclusive,
        |h| {
            h.assigned(7, MEMBER, 1);
            h.assigned(6, OTHER, 1);
        },
        |h| {
            h.assigned(7, MEMBER, 1);
            h.assigned(6, OTHER, 2);
            h.assigned(7, MEMBER, 1);
        },
    ),
    (
        Invariant::Exclusive,
        |h| {
            let share: Arc<[_]> = [P].into();
            let assignment = [(MEMBER, Arc::clone(&share)), (OTHER, share)].into();
            h.broker(1, Observation::GroupAssigned { group: group(), generation: 1, assignment });
        },
        |h| {
            let assignment = [(MEMBER, [P].into()), (OTHER, Arc::default())].into();
            h.broker(1, Observation::GroupAssigned { group: group(), generation: 1, assignment });
        },
    ),
    (
        Invariant::NoSilentSkip,
        |h| {
            h.write(&[1, 2, 3], 0, 0, &[1, 2, 3]);
            h.subscribe();
            h.poll(0, &[1]);
            h.poll(2, &[3]);
        },
        |h| {
            h.write(&[1, 2, 3], 0, 0, &[1, 2, 3]);
            h.subscribe();
            h.poll(0, &[1]);
            h.reset_offset(1, 2);
            h.poll(2, &[3]);
            h.poll(0, &[1]);
        },
    ),
    (
        // The member rejoins and starts beyond the committed offset that it fetched.
        Invariant::NoSilentSkip,
        |h| {
            h.write(&[1, 2, 3], 0, 0, &[1, 2, 3]);
            h.subscribe();
            h.assigned(7, MEMBER, 1);
            h.see(7, Observation::FetchCommitted { group: group(), generation: 1, offsets: [(P, Some(1))].into() });
            h.poll(2, &[3]);
        },
        |h| {
            h.write(&[1, 2, 3], 0, 0, &[1, 2, 3]);
            h.subscribe();
            h.poll(0, &[1]);
            h.assigned(7, MEMBER, 1);
            h.see(7, Observation::FetchCommitted { group: group(), generation: 1, offsets: [(P, Some(2))].into() });
            h.poll(2, &[3]);
        },
    ),
    (
        Invariant::CoordinatorUnique,
        |h| {
            h.accept(1, 1, 0, 0);
            h.accept(2, 1, 1, 0);
        },
        |h| {
            h.accept(1, 1, 0, 0);
            h.accept(2, 2, 1, 0);
            h.accept(1, 1, 2, 0);
        },
    ),
    (
        Invariant::MemberFencing,
        |h| {
            h.heartbeat(1, 1);
            h.pass(44);
            h.removed(1, RemovalReason::SessionTimeout);
        },
        |h| {
            h.heartbeat(1, 1);
            h.pass(10);
            h.removed(1, RemovalReason::Left);
            h.heartbeat(2, 1);
            h.pass(45);
            h.removed(2, RemovalReason::SessionTimeout);
        },
    ),
    (
        // The timeout must have elapsed on the coordinator's clock, even if that is slow.
        Invariant::MemberFencing,
        |h| h.silent(1, 46, 44_999),
        // Sessions expire by the coordinator's clock, in whole milliseconds.
        |h| {
            h.silent(1, 44, 45_000);
            h.silent(2, 30, 45_000);
        },
    ),
    (
        Invariant::GroupNoLoss,
        |h| {
            h.write(&[1, 2, 3], 0, 0, &[1, 2]);
            h.subscribe();
            h.reset_offset(0, 0);
            h.poll(0, &[1, 2]);
            h.request_commit(3);
            h.accept(1, 1, 0, 3);
        },
        |h| {
            h.write(&[1, 2, 3], 0, 0, &[1, 2]);
            h.subscribe();
            h.reset_offset(0, 0);
            h.poll(0, &[1, 2]);
            h.accept(1, 1, 0, 2);
            h.reset_offset(2, 9);
            h.accept(1, 1, 1, 9);
        },
    ),
];

#[test]
fn each_group_invariant_fails_only_on_its_own_violation() {
    for (invariant, bad, good) in CASES {
        check(&format!("{invariant} planted"), grouped(), bad, &Expect { violated: Some(*invariant), allowed: &[] });
        check(&format!("{invariant} sound"), grouped(), good, &Expect { violated: None, allowed: &[] });
    }
}

/// Process 7 loses its partition to process 6 and keeps reading for `seconds`.
fn overlap(h: &mut History, seconds: u64) {
    h.write(&[1, 2, 3], 0, 0, &[1, 2, 3]);
    h.subscribe();
    h.assigned(7, MEMBER, 1);
    h.poll(0, &[1]);
    h.assigned(6, OTHER, 2);
    h.pass(seconds);
    h.poll(1, &[2, 3]);
}

#[test]
fn a_long_overlap_is_reported_and_no_failure() {
    let allowed: &[_] = &[(Invariant::OverlapBound, "kept processing a reassigned partition")];
    check("long", grouped(), |h| overlap(h, 46), &Expect { violated: None, allowed });
    check("short", grouped(), |h| overlap(h, 44), &Expect { violated: None, allowed: &[] });
}

fn healed() -> History {
    let mut history = History::started(grouped());
    history.write(&[1, 2, 3], 0, 0, &[1]);
    history.subscribe();
    history.group_state(1, GroupState::Stable, 1);
    history.assigned(7, MEMBER, 1);
    history.reset_offset(0, 0);
    history.quiet();
    history.poll(0, &[1]);
    history.state(Some(1), 0, &[1, 2, 3]);
    history.write(&[1, 2, 3], 1, 0, &[2]);
    history
}

/// Each liveness invariant, with a history that leaves it unmet after the faults end and part of its message.
const WAITS: &[(Invariant, Script, &str)] = &[
    (Invariant::GroupStable, |h| h.group_state(1, GroupState::PreparingRebalance, 1), "is in state PreparingRebalance"),
    (
        Invariant::GroupStable,
        |h| h.group_state(2, GroupState::Stable, 2),
        "has no assignment in group orders, generation 2",
    ),
    (
        Invariant::GroupStable,
        |h| {
            h.group_state(1, GroupState::Stable, 2);
            h.see(7, Observation::Assigned { group: group(), member: MEMBER, generation: 2, partitions: [].into() });
        },
        "topic-0-0 is not assigned to any member",
    ),
];

/// The liveness invariants tested below.
pub(super) const LIVENESS: &[Invariant] = &[Invariant::GroupStable, Invariant::Consume];

fn store_partitions(h: &mut History, count: usize) {
    let assignments = vec![Assignment::settled(znode::brokers(&[1, 2, 3])); count];
    h.put(&znode::topic_path(P.topic), &znode::encode(&TopicZnode::new(TopicId::FIRST, assignments)));
}

#[test]
fn a_group_has_until_the_deadline_to_follow_a_topic_that_changes_during_the_final_read() {
    let changes: [Script; 2] = [|h| h.delete(&znode::topic_path(P.topic)), |h| store_partitions(h, 2)];
    for change in changes {
        let mut h = healed();
        store_partitions(&mut h, 1);
        h.pass(30);
        let final_read = h.now();
        h.checker.producers_stop(final_read);
        change(&mut h);
        let unmet = h.checker.unmet(h.now());
        assert!(unmet.iter().any(|it| it.law == Invariant::GroupStable && it.since > final_read), "{unmet:#?}");
        let outcome = |at| h.checker.finish(at).swap_remove(Invariant::GroupStable as usize).outcome;
        assert!(!matches!(outcome(h.now()), Outcome::Broken(_)));
        let deadline = h.checker.deadline().expect("the recovery phase has begun");
        assert!(matches!(outcome(deadline + Span::from_secs(1)), Outcome::Broken(_)));
    }
}

#[test]
fn a_change_during_the_final_read_does_not_excuse_a_group_that_was_already_unstable() {
    let mut h = healed();
    store_partitions(&mut h, 1);
    h.checker.producers_stop(h.now());
    h.group_state(1, GroupState::PreparingRebalance, 1);
    store_partitions(&mut h, 2);
    assert!(matches!(h.checker.finish(h.now())[Invariant::GroupStable as usize].outcome, Outcome::Broken(_)));
}

#[test]
fn groups_are_waited_for() {
    let mut history = healed();
    assert_eq!(history.checker.unmet(history.now()), []);
    let reports = history.checker.finish(history.now());
    for invariant in LIVENESS {
        assert_eq!(reports[*invariant as usize].outcome, Outcome::Held);
    }
    for (invariant, script, words) in WAITS {
        let mut history = healed();
        script(&mut history);
        let unmet = history.checker.unmet(history.now());
        assert_eq!(unmet.iter().map(|unmet| unmet.law).collect::<Vec<_>>(), [*invariant], "{unmet:#?}");
        assert!(unmet[0].what.contains(words), "{unmet:#?}");
    }
    // Until it learns that it was replaced, a coordinator expires members that have moved to its successor.
    let mut history = healed();
    history.loaded(1, 3);
    history.loaded(2, 4);
    history.group_state(2, GroupState::Stable, 1);
    history.group_state(1, GroupState::Empty, 2);
    assert_eq!(history.checker.unmet(history.now()), []);
    history.group_state(2, GroupState::Empty, 2);
    let unmet = history.checker.unmet(history.now());
    assert_eq!(unmet.iter().map(|unmet| unmet.law).collect::<Vec<_>>(), [Invariant::GroupStable], "{unmet:#?}");
    // A coordinator's view of a group no longer counts once the coordinator unloads the group, goes down, or is
    // replaced by one that does not have the group.
    for lost in
        [|h: &mut History| h.loaded(2, 4), |h: &mut History| h.unloaded(1, 3), |h: &mut History| h.down(1, false)]
    {
        let mut history = healed();
        history.loaded(1, 3);
        history.group_state(1, GroupState::Stable, 1);
        assert_eq!(history.checker.unmet(history.now()), []);
        lost(&mut history);
        let unmet = history.checker.unmet(history.now());
        assert!(unmet.iter().any(|unmet| unmet.what.contains("has no coordinator")), "{unmet:#?}");
        history.loaded(2, 4);
        history.group_state(2, GroupState::Stable, 1);
        let unmet = history.checker.unmet(history.now());
        assert!(unmet.iter().all(|unmet| unmet.law != Invariant::GroupStable), "{unmet:#?}");
    }
    // A broker that never stepped down does not reload when it is re-elected, even if another broker led in between.
    let mut history = healed();
    history.loaded(1, 3);
    history.group_state(1, GroupState::Stable, 1);
    history.loaded(2, 4);
    history.group_state(2, GroupState::Empty, 1);
    history.down(2, false);
    let waits = |history: &mut History| {
        history.checker.unmet(history.now()).iter().any(|unmet| unmet.what.contains("has no coordinator"))
    };
    assert!(waits(&mut history), "broker 1 is deposed");
    history.broker(1, Observation::LeaderBegin { partition: HOME, leader_epoch: 5, leo: 0 });
    assert!(!waits(&mut history));
    // A load also covers an epoch that began during the load, unless another broker led in between.
    for (terms, is_stable) in [(&[(1, 3), (1, 4)][..], true), (&[(1, 3), (2, 4), (1, 5)], false)] {
        let mut history = healed();
        for (broker, leader_epoch) in terms {
            history.broker(*broker, Observation::LeaderBegin { partition: HOME, leader_epoch: *leader_epoch, leo: 0 });
        }
        history.loaded(1, 3);
        history.group_state(1, GroupState::Stable, 1);
        assert_eq!(waits(&mut history), !is_stable, "{terms:?}");
    }
    // Records acknowledged before the recovery phase must be read without further delay.
    let mut history = History::started(grouped());
    history.write(&[1, 2, 3], 0, 0, &[1]);
    history.group_state(1, GroupState::Stable, 1);
    history.assigned(7, MEMBER, 1);
    history.quiet();
    history.state(Some(1), 0, &[1, 2, 3]);
    history.write(&[1, 2, 3], 1, 0, &[2]);
    let unmet = history.checker.unmet(history.now());
    assert_eq!(unmet.iter().map(|unmet| unmet.law).collect::<Vec<_>>(), [Invariant::Consume], "{unmet:#?}");
}

/// Assigns a partition twice in one generation, after the last replica of the offsets partition lost its second record
/// in a power failure. The generation was first seen after `after_records` records. Returns whether that is a
/// violation, and the number of allowed violations.
fn assign_twice(after_records: usize) -> (bool, u64) {
    let partitions = vec![PartitionInfo { partition: HOME, replication_factor: 3 }];
    let mut h = History::started(CheckerConfig { partitions, ..grouped() });
    let notify = |h: &mut History, member| {
        let assignment = [(member, [P].into())].into();
        h.broker(1, Observation::GroupAssigned { group: group(), generation: 1, assignment });
    };
    h.write(&[1, 2, 3], 0, 0, &[1]);
    if after_records == 1 {
        notify(&mut h, MEMBER);
    }
    h.state(Some(1), 0, &[1]);
    h.write(&[1], 1, 0, &[2]);
    if after_records == 2 {
        notify(&mut h, MEMBER);
    }
    h.down(1, true);
    h.broker(1, Observation::Up);
    h.load(1, 1);
    h.register(1);
    h.state(Some(1), 1, &[1]);
    h.begin(1, 1);
    h.write(&[1], 1, 1, &[3]);
    notify(&mut h, OTHER);
    let reports = h.checker.finish(h.now());
    let report = &reports[Invariant::Exclusive as usize];
    (matches!(report.outcome, Outcome::Broken(_)), report.permitted)
}

#[test]
fn a_generation_whose_record_was_lost_is_counted_again() {
    assert_eq!(assign_twice(2), (false, 1), "its record is lost");
    assert_eq!(assign_twice(1), (true, 0), "its record precedes the lost one");
}
