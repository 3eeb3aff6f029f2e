//! The invariants of cooperative groups, static members and KIP-848 groups.

use std::sync::Arc;

use faultline_types::application::Blob;
use faultline_types::id::{Group, MemberId, Topic, TopicPartition};
use faultline_types::kafka::group::config::Rebalancing;
use faultline_types::kafka::group::consumer::{ConsumerGroupState, ConsumerMember};
use faultline_types::kafka::group::events::MembershipEvent;
use faultline_types::kafka::protocol::ErrorCode;
use faultline_types::observation::{GroupState, Observation, RemovalReason};

use super::groups::grouped;
use super::history::{History, P};
use super::{Expect, Script, check};
use crate::Invariant;

const HOME: TopicPartition = TopicPartition { topic: Topic::CONSUMER_OFFSETS, partition: 31 };
const A: MemberId = MemberId(1);
const B: MemberId = MemberId(2);

fn group() -> Group {
    Group("orders".into())
}

/// Observes an event at broker 1.
fn event(h: &mut History, event: MembershipEvent) {
    h.broker(1, Observation::Membership { group: group(), event: Box::new(event) });
}

/// Observes an event at consumer 7.
fn client_event(h: &mut History, event: MembershipEvent) {
    h.see(7, Observation::Membership { group: group(), event: Box::new(event) });
}

fn assigned(h: &mut History, process: u16, member: MemberId, generation: i32, partitions: &[TopicPartition]) {
    h.see(process, Observation::Assigned { group: group(), member, generation, partitions: partitions.into() });
}

fn revoked(h: &mut History, generation: i32) {
    h.see(7, Observation::Revoked { group: group(), generation, partitions: [P].into(), lost: false });
}

fn state(h: &mut History, state: GroupState, generation: i32, members: u32) {
    h.broker(1, Observation::GroupState { partition: HOME, group: group(), state, generation, members });
}

/// Observes a committed state with this group epoch.
fn committed(h: &mut History, offset: u64, epoch: i32, members: &[(MemberId, ConsumerMember)]) {
    let members = members.iter().cloned().collect();
    let state =
        Arc::new(ConsumerGroupState { epoch, target_epoch: epoch, members, ..ConsumerGroupState::new(group()) });
    event(h, MembershipEvent::Committed { leader_epoch: 0, offset, state });
}

/// Returns a member in `epoch` that got the partition in `since`.
fn owner(epoch: i32, since: i32) -> ConsumerMember {
    ConsumerMember { epoch, assigned: [(P, since)].into(), ..ConsumerMember::default() }
}

fn commit_in(h: &mut History, generation: i32) {
    let offsets = [(P, 0)].into();
    h.broker(
        1,
        Observation::CommitAccepted {
            partition: HOME,
            leader_epoch: 0,
            base_offset: 9,
            group: group(),
            member: A,
            generation,
            offsets,
        },
    );
}

/// The static member A has the partition in a stable group, and B takes its place.
fn take_over(h: &mut History) {
    h.broker(1, Observation::GroupAssigned { group: group(), generation: 1, assignment: [(A, Arc::from([P]))].into() });
    assigned(h, 7, A, 1, &[P]);
    event(h, MembershipEvent::StaticJoin { instance: Blob(1), member: B, replaced: Some(A) });
}

fn heard(h: &mut History, member: MemberId) {
    h.broker(1, Observation::MemberHeard { group: group(), member, generation: 1, clock: h.now() });
}

/// Heartbeats take A to each of `epochs`, and one with epoch 1 is then fenced.
fn fence_after(h: &mut History, epochs: &[i32]) {
    for epoch in epochs {
        event(h, MembershipEvent::Heartbeat { member: A, epoch: *epoch, clock: h.now() });
    }
    event(h, MembershipEvent::EpochFenced { member: A, epoch: 1, unrevoked: Arc::default() });
}

/// Consumer 7 reads a record before or during the commit that ends its generation.
fn last_commit(h: &mut History, reads_during: bool) {
    h.write(&[1, 2, 3], 0, 0, &[1]);
    h.see(7, Observation::Subscribe { group: group(), topics: [P.topic].into() });
    let commit = Observation::Commit { group: group(), generation: 1, offsets: [(P, 0)].into() };
    h.see(7, commit.clone());
    h.poll(0, &[1]);
    if !reads_during {
        h.see(7, commit);
    }
    h.at_once(|h| {
        h.see(7, Observation::CommitOk { group: group(), generation: 1, offsets: [(P, 0)].into() });
        revoked(h, 1);
    });
}

/// Consumer 7 revokes the partition in generation 2 of two members, and gets it back in a generation of `members`.
fn regain(h: &mut History, members: u32) {
    assigned(h, 7, A, 1, &[P]);
    state(h, GroupState::CompletingRebalance, 2, 2);
    revoked(h, 2);
    state(h, GroupState::CompletingRebalance, 3, members);
    assigned(h, 7, A, 3, &[P]);
}

/// Lets a coordinator load generation 1, in which two members then get the same partition.
fn share_after_load(h: &mut History) {
    h.at_once(|h| {
        h.broker(1, Observation::CoordinatorLoaded { partition: HOME, leader_epoch: 1, groups: 1, offsets: 0 });
        state(h, GroupState::Stable, 1, 1);
    });
    assigned(h, 7, A, 1, &[P]);
    assigned(h, 6, B, 1, &[P]);
}

/// Each invariant with the group's protocol, a violating history and a similar legal one.
pub(super) const CASES: &[(Invariant, Rebalancing, Script, Script)] = &[
    (
        Invariant::Handover,
        Rebalancing::Cooperative,
        |h| {
            assigned(h, 7, A, 1, &[P]);
            client_event(h, MembershipEvent::Claim);
            assigned(h, 6, B, 2, &[P]);
        },
        |h| {
            assigned(h, 7, A, 1, &[P]);
            client_event(h, MembershipEvent::Claim);
            revoked(h, 2);
            assigned(h, 6, B, 3, &[P]);
        },
    ),
    (
        Invariant::Handover,
        Rebalancing::Consumer,
        |h| {
            assigned(h, 7, A, 1, &[P]);
            assigned(h, 6, B, 2, &[P]);
        },
        |h| {
            assigned(h, 7, A, 1, &[P]);
            let reason = RemovalReason::NotRevoked;
            h.broker(1, Observation::MemberRemoved { group: group(), member: A, reason, clock: h.now() });
            assigned(h, 6, B, 2, &[P]);
        },
    ),
    (Invariant::Sticky, Rebalancing::Cooperative, |h| regain(h, 2), |h| regain(h, 1)),
    (
        Invariant::OneInstance,
        Rebalancing::Eager,
        |h| {
            take_over(h);
            heard(h, A);
        },
        |h| {
            take_over(h);
            heard(h, B);
        },
    ),
    (
        Invariant::StaticQuiet,
        Rebalancing::Eager,
        |h| {
            h.at_once(|h| {
                take_over(h);
                state(h, GroupState::PreparingRebalance, 1, 1);
            });
        },
        |h| {
            h.at_once(|h| {
                take_over(h);
                let reason = RemovalReason::Left;
                h.broker(1, Observation::MemberRemoved { group: group(), member: B, reason, clock: h.now() });
                state(h, GroupState::PreparingRebalance, 1, 0);
            });
        },
    ),
    (
        Invariant::StaticQuiet,
        Rebalancing::Eager,
        |h| {
            take_over(h);
            assigned(h, 7, B, 1, &[]);
        },
        // The same partition in the same generation, under another id, does not violate G-EXCLUSIVE either.
        |h| {
            take_over(h);
            assigned(h, 7, B, 1, &[P]);
        },
    ),
    (
        Invariant::StaticQuiet,
        Rebalancing::Eager,
        |h| {
            h.at_once(|h| {
                take_over(h);
                state(h, GroupState::PreparingRebalance, 1, 1);
            });
        },
        |h| {
            take_over(h);
            state(h, GroupState::PreparingRebalance, 1, 2);
        },
    ),
    (
        Invariant::MemberEpochOrder,
        Rebalancing::Consumer,
        |h| committed(h, 0, 2, &[(A, owner(3, 1))]),
        |h| committed(h, 0, 3, &[(A, owner(2, 1))]),
    ),
    (
        Invariant::MemberEpochOrder,
        Rebalancing::Consumer,
        |h| {
            committed(h, 0, 3, &[(A, owner(3, 1))]);
            committed(h, 1, 3, &[(A, owner(2, 1))]);
        },
        |h| {
            committed(h, 0, 3, &[(A, owner(3, 1))]);
            committed(h, 1, 3, &[(A, owner(-2, 1))]);
        },
    ),
    (
        Invariant::Exclusive,
        Rebalancing::Eager,
        |h| {
            assigned(h, 7, A, 1, &[P]);
            share_after_load(h);
        },
        // Nothing shows that the loaded generation has committed.
        share_after_load,
    ),
    (
        Invariant::Exclusive,
        Rebalancing::Consumer,
        |h| {
            let revoking = ConsumerMember { epoch: 1, revoking: [(P, 1)].into(), ..ConsumerMember::default() };
            committed(h, 0, 2, &[(A, revoking), (B, owner(2, 2))]);
        },
        |h| committed(h, 0, 2, &[(A, ConsumerMember::default()), (B, owner(2, 2))]),
    ),
    (
        Invariant::GenerationFence,
        Rebalancing::Consumer,
        |h| {
            committed(h, 0, 3, &[(A, owner(3, 2))]);
            commit_in(h, 1);
        },
        |h| {
            committed(h, 0, 3, &[(A, owner(3, 2))]);
            commit_in(h, 2);
        },
    ),
    (Invariant::MemberFencing, Rebalancing::Consumer, |h| fence_after(h, &[1, 2]), |h| fence_after(h, &[1, 2, 3])),
    (
        Invariant::MemberFencing,
        Rebalancing::Eager,
        |h| {
            assigned(h, 7, A, 1, &[P]);
            event(h, MembershipEvent::InstanceFenced { leader_epoch: 1, member: A });
        },
        |h| {
            take_over(h);
            event(h, MembershipEvent::InstanceFenced { leader_epoch: 1, member: A });
        },
    ),
    (Invariant::RevokeCommitted, Rebalancing::Eager, |h| last_commit(h, true), |h| last_commit(h, false)),
    (
        Invariant::ClientAlive,
        Rebalancing::Eager,
        |h| client_event(h, MembershipEvent::Fatal { error: Some(ErrorCode::RequestTimedOut) }),
        |h| assigned(h, 7, A, 1, &[P]),
    ),
];

#[test]
fn each_invariant_of_the_group_protocols_fails_only_on_its_own_violation() {
    for (invariant, rebalancing, bad, good) in CASES {
        let mut config = grouped();
        config.groups[0].rebalancing = *rebalancing;
        check(
            &format!("{invariant} planted"),
            config.clone(),
            bad,
            &Expect { violated: Some(*invariant), allowed: &[] },
        );
        check(&format!("{invariant} sound"), config, good, &Expect { violated: None, allowed: &[] });
    }
}

#[test]
fn a_member_may_regain_a_partition_long_after_its_topic_has_grown() {
    let mut config = grouped();
    config.groups[0].rebalancing = Rebalancing::Cooperative;
    let mut h = History::started(config);
    super::operations::add_partition(&mut h);
    regain(&mut h, 2);

    let reports = h.checker.finish(h.now());
    let sticky = reports.iter().find(|report| report.law == Invariant::Sticky).unwrap();
    assert!(!matches!(sticky.outcome, crate::Outcome::Broken(_)), "{sticky:?}");
}

#[test]
fn an_unreleased_instance_id_is_a_known_hazard() {
    let fails =
        |h: &mut History| client_event(h, MembershipEvent::Fatal { error: Some(ErrorCode::UnreleasedInstanceId) });
    check(
        "hazard",
        grouped(),
        fails,
        &Expect { violated: None, allowed: &[(Invariant::ClientAlive, "group.instance.id")] },
    );
}
