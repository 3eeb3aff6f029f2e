//! Invariants on the committed state of a KIP-848 group. A coordinator's memory runs ahead of it and may be discarded.
//!
//! - G-EPOCH-ORDER: member epoch ≤ target epoch ≤ group epoch, and none decreases except when a member leaves.
//! - G-EXCLUSIVE: a partition is assigned to, or being revoked by, at most one member, whatever their epochs.
//! - G-ONE-INSTANCE: at most one member has each instance id.
//! - G-GENERATION-FENCE: a commit carries the member's epoch, or one since which it has held the partitions (KIP-1251).

use std::sync::Arc;

use faultline_types::chunked_map::ChunkedMap;
use faultline_types::id::{Group, MemberId, ProcessId, TopicPartition};
use faultline_types::kafka::group::consumer::{ConsumerGroupState, ConsumerMember};
use faultline_types::kafka::group::events::MembershipEvent;
use faultline_types::observation::{GroupState, Observation};

use super::lost_group_records;
use crate::check_log::{CheckLog, Invariant};
use crate::views::Views;

pub(crate) const SOURCE: &str = "KIP-848; CurrentAssignmentBuilder";

/// The last committed state of each group.
#[derive(Clone, Debug, Default)]
pub(super) struct CommittedState {
    groups: ChunkedMap<Group, Committed>,
}

#[derive(Clone, Debug)]
struct Committed {
    coordinator: ProcessId,
    /// The leader epoch and the offset.
    place: (i32, u64),
    /// The group epoch since which the subscribed topics are unchanged.
    metadata_epoch: i32,
    state: Arc<ConsumerGroupState>,
}

impl CommittedState {
    pub(super) fn observe(&mut self, what: &Observation, views: Views<'_>, check_log: &mut CheckLog) {
        match what {
            Observation::Membership { group, event } => {
                let MembershipEvent::Committed { leader_epoch, offset, state } = &**event else { return };
                let before = self.groups.get(group);
                let metadata_epoch = match before {
                    Some(before) if before.state.metadata_hash == state.metadata_hash => before.metadata_epoch,
                    _ => state.epoch,
                };
                check_owners(state, metadata_epoch, views, check_log);
                let place = (*leader_epoch, *offset);
                if before.is_none_or(|before| before.place < place) {
                    // A real client's JoinGroup or DeleteGroups drops an empty group, whose successor starts at epoch 1,
                    // or at 2 since 4.3.
                    let is_new = |old: &ConsumerGroupState| {
                        views.roster.config.has_real_clients && old.members.is_empty() && state.epoch <= 2
                    };
                    check_epochs(
                        before.map(|before| &*before.state).filter(|old| !is_new(old)),
                        state,
                        views,
                        check_log,
                    );
                    self.groups.insert(
                        group.clone(),
                        Committed { coordinator: views.process, place, metadata_epoch, state: Arc::clone(state) },
                    );
                }
            }
            // A coordinator reports states and commits in log order, so the last state is the one that it checked.
            Observation::CommitAccepted { leader_epoch, base_offset, group, member, generation, offsets, .. }
                if *generation >= 0 =>
            {
                let is_previous = |it: &&Committed| {
                    (it.coordinator, it.place.0) == (views.process, *leader_epoch) && it.place.1 < *base_offset
                };
                if let Some(committed) = self.groups.get(group).filter(is_previous) {
                    check_commit(&committed.state, *member, *generation, offsets, views, check_log);
                }
            }
            // The group is gone, or has become a classic group.
            Observation::GroupDeleted { group }
            | Observation::GroupState { group, state: GroupState::PreparingRebalance, .. } => {
                self.groups.remove(group);
            }
            _ => {}
        }
    }
}

fn check_owners(state: &ConsumerGroupState, metadata_epoch: i32, views: Views<'_>, check_log: &mut CheckLog) {
    let mut owners = ChunkedMap::new();
    let mut instances = ChunkedMap::new();
    let mut check = |invariant, id: MemberId, rival: Option<MemberId>, what: &dyn std::fmt::Display| {
        check_log.record_checks(invariant, 1);
        let Some(rival) = rival else { return };
        check_log.record_violation(invariant, None, views.at, views.process, || {
            (
                format!("group {}: both {rival} and {id} hold {what}", state.group),
                format!("group epoch {}", state.epoch),
            )
        });
    };
    for (id, member) in &state.members {
        for (partition, since) in member.held() {
            // It may belong to an earlier topic of this name, which Kafka assigns independently.
            if since < metadata_epoch && views.store.was_deleted(partition.topic) {
                continue;
            }
            check(Invariant::Exclusive, *id, owners.insert(partition, *id), &partition);
        }
        if !member.instance.is_none() {
            check(Invariant::OneInstance, *id, instances.insert(member.instance, *id), &"the same group.instance.id");
        }
    }
}

fn check_epochs(
    before: Option<&ConsumerGroupState>,
    state: &ConsumerGroupState,
    views: Views<'_>,
    check_log: &mut CheckLog,
) {
    check_log.record_checks(Invariant::MemberEpochOrder, 1);
    let is_ordered =
        state.target_epoch <= state.epoch && state.members.values().all(|it| it.epoch <= state.target_epoch);
    let has_fallen = before.is_some_and(|before| {
        let fell = |(id, member): (&MemberId, &ConsumerMember)| {
            before.members.get(id).is_some_and(|old| (0..old.epoch).contains(&member.epoch))
        };
        state.epoch < before.epoch || state.target_epoch < before.target_epoch || state.members.iter().any(fell)
    });
    if is_ordered && !has_fallen {
        return;
    }
    let permit = lost_group_records(&state.group, views).filter(|_| is_ordered);
    check_log.record_violation(Invariant::MemberEpochOrder, permit, views.at, views.process, || {
        let problem = if is_ordered { "an epoch decreased" } else { "an epoch is ahead of the one that it follows" };
        let epochs = |state: &ConsumerGroupState| {
            let members: Vec<_> = state.members.values().map(|member| member.epoch).collect();
            format!("group epoch {}, target epoch {}, member epochs {members:?}", state.epoch, state.target_epoch)
        };
        let earlier = before.map(|before| format!("; previously {}", epochs(before))).unwrap_or_default();
        (format!("group {}: {problem}", state.group), epochs(state) + &earlier)
    });
}

fn check_commit(
    state: &ConsumerGroupState,
    id: MemberId,
    epoch: i32,
    offsets: &[(TopicPartition, u64)],
    views: Views<'_>,
    check_log: &mut CheckLog,
) {
    check_log.record_checks(Invariant::GenerationFence, 1);
    let member = state.members.get(&id);
    let is_valid = member.is_some_and(|member| {
        let has_held = |(partition, _): &(TopicPartition, u64)| {
            member.held().any(|(held, since)| held == *partition && since <= epoch)
        };
        epoch == member.epoch || epoch < member.epoch && offsets.iter().all(has_held)
    });
    if !is_valid {
        check_log.record_violation(Invariant::GenerationFence, None, views.at, views.process, || {
            let what =
                format!("group {}: the coordinator accepted a commit from {id} in stale epoch {epoch}", state.group);
            (
                what,
                member.map_or("the member was removed".to_owned(), |it| format!("the member is in epoch {}", it.epoch)),
            )
        });
    }
}
