//! Rules that differ between the coordinators of Kafka's releases, or that are less sensible than one would expect.

use faultline_types::application::Blob;
use faultline_types::fingerprint::Unhashed;
use faultline_types::kafka::group::consumer::{ConsumerHeartbeat, ConsumerHeartbeatResponse};
use faultline_types::kafka::group::events::MembershipEvent;
use faultline_types::observation::GroupState;

use super::*;
use crate::kafka::group::state::GroupMetadata;
use crate::kafka::replica::inspect;

const A: MemberId = MemberId(1);
const B: MemberId = MemberId(2);
const C: MemberId = MemberId(3);
/// The last release with the old coordinator, and the first with the new one.
const BOTH: [&str; 2] = ["3.9", "4.0"];

fn sender(member: MemberId) -> Membership {
    Membership { group: group(), member, generation: 1, instance: Blob::NONE }
}

fn sync(member: MemberId) -> GroupRequest {
    let assignment = [(member, partitions())].into();
    GroupRequest::Sync(SyncGroup { membership: sender(member), assignment, encoded: Default::default() })
}

fn commit(member: MemberId, partitions: &[TopicPartition]) -> GroupRequest {
    let position = Position { offset: 7, leader_epoch: None, metadata: Blob::NONE };
    let offsets = partitions.iter().map(|id| (*id, position)).collect();
    GroupRequest::Commit(OffsetCommit { membership: sender(member), offsets })
}

fn leave(member: MemberId) -> GroupRequest {
    GroupRequest::Leave { group: group(), member }
}

/// Returns a static member's first JoinGroup, with a rebalance timeout of ten seconds.
fn static_join(member: MemberId, instance: u32) -> GroupRequest {
    GroupRequest::Join(JoinGroup {
        group: group(),
        member: Some(member),
        session_timeout: Span::from_secs(45),
        rebalance_timeout: Span::from_secs(10),
        strategies: [Strategy::Range].into(),
        subscription: Subscription {
            generation: Default::default(),
            topics: [Topic(0)].into(),
            owned: Arc::default(),
            encoded: Blob::NONE,
            instance: Blob(instance),
        },
        is_direct: Unhashed(true),
    })
}

fn full_heartbeat(member: MemberId, member_epoch: i32, owned: &[TopicPartition]) -> GroupRequest {
    GroupRequest::ConsumerHeartbeat(ConsumerHeartbeat {
        group: group(),
        member,
        member_epoch,
        instance: Blob(member.0 as u32),
        rebalance_timeout: Some(Span::from_secs(10)),
        topics: Some([Topic(0)].into()),
        assignor: None,
        owned: Some(owned.into()),
    })
}

impl Cluster {
    fn of_release(release: &str) -> Self {
        let rules = KraftRelease::parse(release).expect("a modelled release").rules();
        let mut cluster = Self::new(
            Defects::NONE
                .with(Defect::ExpiryRetryEndsSession)
                .with(Defect::OffsetsReadTooEarly)
                .with(Defect::AssignmentOnWallClock),
            &[],
        );
        for id in 0..2 {
            if let (true, Node::Broker(broker)) = (rules.coordinator_runtime, cluster.harness.process_mut(id)) {
                broker.groups = broker.groups.clone().with_runtime(rules, Span::ZERO);
            }
        }
        cluster.run_secs(1);
        cluster
    }

    /// The leader `A` and `B` have joined generation 1 a second ago, and neither has sent SyncGroup.
    fn joined(release: &str) -> Self {
        let mut cluster = Self::of_release(release);
        cluster.answer(0, static_join(A, 1));
        cluster.answer(0, static_join(B, 2));
        cluster.run_secs(7);
        cluster
    }

    fn stable(release: &str) -> Self {
        let mut cluster = Self::joined(release);
        cluster.answer(0, sync(A));
        cluster.answer(0, sync(B));
        assert_eq!(cluster.metadata().state(), GroupState::Stable);
        cluster
    }

    /// The group is stable, and a commit waits for the follower.
    fn stalled(release: &str) -> Self {
        let mut cluster = Self::stable(release);
        cluster.harness.hold(0, 1);
        cluster.answer(0, commit(A, &partitions()));
        cluster
    }

    fn broker(&self, id: u16) -> &TestBroker {
        let Node::Broker(broker) = self.harness.process(id) else { panic!("brokers come first") };
        broker
    }

    fn metadata(&self) -> &GroupMetadata {
        &self.broker(0).groups.groups[&group()]
    }

    fn fail_over(&mut self) {
        self.elect(&BROKERS, &[coordinator_partition()], 1, 2);
        self.harness.run_for(Span::from_ms(200));
    }

    /// Sends a full heartbeat of a static member that owns the partitions `owned`.
    fn beat(
        &mut self,
        broker: i32,
        member: MemberId,
        member_epoch: i32,
        owned: &[TopicPartition],
    ) -> ConsumerHeartbeatResponse {
        self.answer(broker, full_heartbeat(member, member_epoch, owned));
        self.harness.run_for(Span::from_ms(20));
        match self.broker(broker as u16).answers.last() {
            Some(GroupResponse::ConsumerHeartbeat(Ok(response))) => response.clone(),
            other => panic!("the heartbeat succeeds: {other:?}"),
        }
    }
}

#[test]
fn since_4_0_a_new_group_is_stored_before_its_first_generation() {
    let survives = |release| {
        let mut cluster = Cluster::of_release(release);
        cluster.admitted();
        cluster.fail_over();
        cluster.broker(1).groups.groups.contains_key(&group())
    };
    assert_eq!(BOTH.map(survives), [false, true]);
}

#[test]
fn since_4_0_a_sync_during_a_load_gets_the_error_of_the_load() {
    let error = |release| {
        let mut cluster = Cluster::stable(release);
        cluster.elect(&BROKERS, &[coordinator_partition()], 1, 2);
        cluster.answer(1, sync(A))?.error()
    };
    assert_eq!(BOTH.map(error), [ErrorCode::RebalanceInProgress, ErrorCode::CoordinatorLoadInProgress].map(Some));
}

#[test]
fn a_refused_commit_renews_no_session_and_since_4_0_neither_does_a_late_sync() {
    let renews = |mut cluster: Cluster, request| {
        let before = cluster.metadata().members[&B].deadline;
        cluster.answer(0, request);
        cluster.metadata().members[&B].deadline > before
    };
    assert_eq!(BOTH.map(|release| renews(Cluster::joined(release), commit(B, &partitions()))), [false, false]);
    assert_eq!(BOTH.map(|release| renews(Cluster::stable(release), sync(B))), [true, false]);
}

#[test]
fn since_4_0_new_members_extend_every_initial_delay() {
    let state = |release| {
        let mut cluster = Cluster::stable(release);
        for request in [leave(A), leave(B), static_join(A, 1), static_join(B, 2)] {
            cluster.answer(0, request);
        }
        cluster.run_secs(4);
        cluster.metadata().state()
    };
    assert_eq!(BOTH.map(state), [GroupState::CompletingRebalance, GroupState::PreparingRebalance]);
}

#[test]
fn since_4_0_the_expiry_of_a_pending_id_ends_the_initial_delay() {
    let generation = |release| {
        let mut cluster = Cluster::of_release(release);
        cluster.admitted();
        cluster.run_secs(44);
        cluster.answer(0, static_join(A, 1));
        cluster.run_secs(2);
        cluster.metadata().generation
    };
    assert_eq!(BOTH.map(generation), [0, 1]);
}

#[test]
fn since_4_0_a_pending_member_that_leaves_starts_a_rebalance() {
    let state = |release| {
        let mut cluster = Cluster::stable(release);
        let pending = cluster.admitted();
        cluster.answer(0, leave(pending));
        cluster.metadata().state()
    };
    assert_eq!(BOTH.map(state), [GroupState::Stable, GroupState::PreparingRebalance]);
}

#[test]
fn since_4_0_an_unknown_member_that_leaves_waits_for_pending_writes() {
    let answers = BOTH.map(|release| Cluster::stalled(release).answer(0, leave(C)));
    assert_eq!(answers, [Some(GroupResponse::Leave(ErrorCode::UnknownMemberId)), None]);
}

#[test]
fn a_member_whose_join_has_timed_out_still_counts_as_joined() {
    let mut cluster = Cluster::stalled("4.0");
    cluster.join(Some(A));
    cluster.run_secs(6);
    let refused = JoinRefused { error: ErrorCode::CoordinatorNotAvailable, member: None };
    assert_eq!(cluster.broker(0).answers.last(), Some(&GroupResponse::Join(Err(refused))));

    cluster.join(Some(B));
    assert_eq!((cluster.metadata().generation, cluster.broker(0).answers.len()), (2, 1));
}

#[test]
fn the_sync_of_a_removed_member_gets_no_answer() {
    let mut cluster = Cluster::joined("3.9");
    cluster.answer(0, sync(B));
    cluster.answer(0, leave(B));
    assert_eq!(cluster.broker(0).answers, [GroupResponse::Leave(ErrorCode::None)]);
}

#[test]
fn a_static_member_that_is_replaced_before_its_sync_causes_a_rebalance_later() {
    let mut cluster = Cluster::joined("3.9");
    for request in [sync(A), static_join(C, 2), sync(C)] {
        cluster.answer(0, request);
    }
    assert_eq!(cluster.metadata().state(), GroupState::Stable);
    cluster.run_secs(10);
    assert_eq!((cluster.metadata().state(), cluster.metadata().members.len()), (GroupState::PreparingRebalance, 2));
}

#[test]
fn a_static_member_counts_as_joined_while_its_new_id_is_being_stored() {
    let mut cluster = Cluster::stalled("3.9");
    cluster.answer(0, static_join(C, 2));
    cluster.join(Some(A));
    assert_eq!(cluster.metadata().generation, 2);
}

#[test]
fn a_replaced_member_is_fenced_only_while_its_instance_is_in_the_group() {
    let mut cluster = Cluster::stable("3.9");
    let errors = [static_join(C, 2), leave(C)].map(|request| {
        cluster.answer(0, request);
        cluster.answer(0, GroupRequest::Heartbeat(Membership { instance: Blob(2), ..sender(B) }))?.error()
    });
    assert_eq!(errors, [ErrorCode::FencedInstanceId, ErrorCode::UnknownMemberId].map(Some));
}

#[test]
fn a_commit_with_an_unknown_partition_stores_the_others() {
    let mut cluster = Cluster::stable("3.9");
    let unknown = TopicPartition { topic: Topic(0), partition: PARTITIONS };
    let answer = cluster.answer(0, commit(A, &[partitions()[0], unknown]));
    assert_eq!(answer, Some(GroupResponse::Commit(ErrorCode::UnknownTopicOrPartition)));
    assert_eq!(cluster.metadata().offsets.len(), 1);
}

#[test]
fn since_4_3_the_first_assignment_has_epoch_2() {
    assert_eq!(["4.2", "4.3"].map(|release| Cluster::of_release(release).beat(0, A, 0, &[]).member_epoch), [1, 2]);
}

#[test]
fn since_4_4_the_first_member_of_an_emptied_group_need_not_wait_for_its_assignment() {
    let assigned = |release| {
        let mut cluster = Cluster::of_release(release);
        cluster.beat(0, A, 0, &[]);
        assert_eq!(cluster.beat(0, A, ConsumerHeartbeat::LEAVE, &[]).heartbeat_interval, Span::ZERO);
        cluster.beat(0, B, 0, &[]).assignment.map(|partitions| partitions.len())
    };
    assert_eq!(["4.3", "4.4"].map(assigned), [Some(0), Some(4)]);
}

#[test]
fn the_interval_between_assignments_survives_a_failover() {
    let mut cluster = Cluster::of_release("4.3");
    cluster.beat(0, A, 0, &[]);
    cluster.fail_over();
    assert_eq!(cluster.beat(1, B, 0, &[]).member_epoch, 2);
    cluster.run_secs(1);
    assert_eq!(cluster.beat(1, B, 2, &[]).member_epoch, 3);
}

#[test]
fn a_static_member_that_leaves_while_revoking_keeps_its_other_partitions_with_epoch_0() {
    let mut cluster = Cluster::of_release("4.3");
    cluster.beat(0, A, 0, &[]);
    cluster.run_secs(1);
    cluster.beat(0, B, 0, &[]);
    cluster.beat(0, A, 2, &partitions());
    cluster.beat(0, A, ConsumerHeartbeat::LEAVE_TEMPORARILY, &[]);
    cluster.run_secs(11);
    let state = &cluster.metadata().consumer.as_ref().expect("a KIP-848 group").state;
    assert_eq!(Vec::from_iter(state.members[&A].held().map(|(_, epoch)| epoch)), [0, 0]);
}

#[test]
fn the_interval_between_assignments_follows_the_wall_clock() {
    let mut cluster = Cluster::of_release("4.3");
    cluster.beat(0, A, 0, &[]);
    if let Node::Broker(broker) = cluster.harness.process_mut(0) {
        broker.wall_ahead = Span::from_secs(1);
    }
    assert_eq!(cluster.beat(0, B, 0, &[]).member_epoch, 3);
}

#[test]
fn since_4_0_a_plain_fetch_after_a_load_sees_only_offsets_below_the_high_watermark() {
    let has_offset = |cluster: &mut Cluster| {
        cluster.run_secs(3);
        let answer = cluster.answer(0, GroupRequest::Fetch { group: group(), partitions: partitions() });
        let Some(GroupResponse::Fetch(Ok(offsets))) = answer else { panic!("the load has ended: {answer:?}") };
        offsets[0].1.is_some()
    };
    let before_and_after_replication = |release| {
        let mut cluster = Cluster::stalled(release);
        cluster.elect(&[0], &[coordinator_partition()], 1, 2);
        cluster.elect(&BROKERS, &[coordinator_partition()], 0, 3);
        let before = has_offset(&mut cluster);
        cluster.harness.release(0, 1);
        (before, has_offset(&mut cluster))
    };
    assert_eq!(BOTH.map(before_and_after_replication), [(true, true), (false, true)]);
}

#[test]
fn a_returning_static_leader_waits_for_a_rebalance_that_began_during_its_write() {
    let mut cluster = Cluster::stalled("4.0");
    cluster.answer(0, static_join(C, 1));
    cluster.answer(0, static_join(MemberId(4), 4));
    cluster.harness.release(0, 1);
    cluster.run_secs(1);
    assert_eq!(cluster.broker(0).answers, [GroupResponse::Commit(ErrorCode::None)]);
    cluster.join(Some(B));
    assert_eq!((cluster.metadata().generation, cluster.metadata().leader), (2, Some(C)));
}

#[test]
fn an_expiry_whose_write_times_out_is_repeated_and_removes_the_member_that_has_rejoined() {
    let mut cluster = Cluster::of_release("4.0");
    cluster.beat(0, A, 0, &[]);
    cluster.run_secs(44);
    cluster.harness.hold(0, 1);
    cluster.run_secs(2);
    cluster.answer(0, full_heartbeat(A, 0, &[]));
    assert_eq!(cluster.metadata().state(), GroupState::Stable);
    cluster.run_secs(5);
    assert_eq!(cluster.metadata().state(), GroupState::Empty);
}

#[test]
fn since_4_0_an_unload_fences_a_static_member_whose_new_id_was_not_stored() {
    let mut cluster = Cluster::stalled("4.0");
    cluster.answer(0, static_join(C, 2));
    cluster.join(Some(A));
    let membership = Membership { generation: 2, ..sender(C) };
    let sync = SyncGroup { membership, assignment: [].into(), encoded: Default::default() };
    assert_eq!(cluster.answer(0, GroupRequest::Sync(sync)), None);

    cluster.fail_over();
    assert!(cluster.broker(0).answers.contains(&GroupResponse::Sync(Err(ErrorCode::FencedInstanceId))));
}

#[test]
fn writes_within_the_linger_time_share_a_record_batch() {
    let mut cluster = Cluster::stable("4.0");
    let (_, end) = cluster.broker(0).manager.committed_and_end(coordinator_partition()).expect("broker 0 leads");
    cluster.ask(0, Request::Group(commit(A, &partitions()).into()));
    cluster.ask(0, Request::Group(commit(B, &partitions()).into()));
    cluster.run_secs(1);

    let batch = inspect::batch_at(&cluster.broker(0).manager, coordinator_partition(), end).expect("it was written");
    assert_eq!(batch.values.len(), 2 * partitions().len());
    let committed = GroupResponse::Commit(ErrorCode::None);
    assert!(cluster.broker(0).answers.ends_with(&[committed.clone(), committed]));
}

#[test]
fn the_uncommitted_states_of_a_deleted_group_are_not_reported_for_its_successor() {
    let mut cluster = Cluster::of_release("4.0");
    cluster.beat(0, A, 0, &[]);
    cluster.harness.hold(0, 1);
    cluster.answer(0, full_heartbeat(A, ConsumerHeartbeat::LEAVE, &[]));
    cluster.answer(0, GroupRequest::Delete(group()));
    cluster.answer(0, full_heartbeat(B, 0, &[]));
    cluster.harness.release(0, 1);
    cluster.run_secs(1);

    let epochs = cluster.seen(|_, what| {
        let Observation::Membership { event, .. } = what else { return None };
        let MembershipEvent::Committed { state, .. } = &**event else { return None };
        Some(state.epoch)
    });
    assert_eq!(epochs, [1, 1]);
}

#[test]
fn a_member_whose_record_the_log_refuses_has_not_joined() {
    let mut cluster = Cluster::of_release("4.4");
    let state = |cluster: &Cluster| Arc::clone(&cluster.metadata().consumer.as_ref().expect("A has joined").state);
    cluster.beat(0, A, 0, &[]);
    let before = state(&cluster);

    cluster.harness.disk_mut(0).failing = Some(faultline_types::process::DiskError::Io);
    cluster.answer(0, full_heartbeat(B, 0, &[]));
    assert_eq!(state(&cluster), before);
}

#[test]
fn after_a_refused_write_a_response_still_waits_for_an_earlier_one() {
    let mut cluster = Cluster::of_release("4.4");
    let epoch = cluster.beat(0, A, 0, &[]).member_epoch;
    cluster.beat(0, A, epoch, &partitions());

    cluster.harness.hold(0, 1);
    let GroupRequest::Commit(mut offsets) = commit(A, &partitions()) else { unreachable!() };
    offsets.membership.generation = epoch;
    assert_eq!(cluster.answer(0, GroupRequest::Commit(offsets)), None, "the follower lacks its record");

    cluster.harness.disk_mut(0).failing = Some(faultline_types::process::DiskError::Io);
    assert!(cluster.answer(0, full_heartbeat(B, 0, &[])).is_some(), "the log refuses it at once");
    assert_eq!(cluster.answer(0, full_heartbeat(A, epoch, &partitions())), None);
}

#[test]
fn an_expiry_that_the_log_refuses_is_repeated() {
    let mut cluster = Cluster::of_release("4.4");
    cluster.beat(0, A, 0, &[]);
    cluster.run_secs(40);

    cluster.harness.disk_mut(0).failing = Some(faultline_types::process::DiskError::Io);
    cluster.run_secs(7);
    let removals = cluster.seen(|_, what| matches!(what, Observation::MemberRemoved { .. }).then_some(()));
    assert!(removals.len() > 1, "{} attempts", removals.len());
}

#[test]
fn with_the_fix_a_static_leader_rebalances_if_a_partition_lacks_an_owner_at_its_sync() {
    let error = |assigned: &[TopicPartition]| {
        let mut cluster = Cluster::joined("3.9");
        let membership = Membership { instance: Blob(1), ..sender(A) };
        let sync = SyncGroup { membership, assignment: [(A, assigned.into())].into(), encoded: Default::default() };
        cluster.answer(0, GroupRequest::Sync(sync.clone()));
        cluster.run_secs(1);
        cluster.answer(0, GroupRequest::Sync(sync)).expect("it is answered at once").error()
    };
    assert_eq!(error(&partitions()), None);
    assert_eq!(error(&partitions()[1..]), Some(ErrorCode::RebalanceInProgress));
}
