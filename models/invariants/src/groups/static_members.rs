//! G-ONE-INSTANCE: a coordinator accepts requests from only one member id per `group.instance.id`.
//!
//! G-STATIC-QUIET: a static member that returns to a stable group gets its partitions back, without a rebalance.

use std::sync::Arc;

use faultline_types::chunked_map::ChunkedMap;
use faultline_types::chunked_set::ChunkedSet;
use faultline_types::id::{Group, MemberId, ProcessId, TopicPartition};
use faultline_types::kafka::group::config::Rebalancing;
use faultline_types::kafka::group::events::MembershipEvent;
use faultline_types::observation::{GroupState, Observation};
use faultline_types::time::Instant;

use super::lost_group_records;
use crate::check_log::{CheckLog, Invariant};
use crate::views::Views;

pub(crate) const SOURCE: &str = "KIP-345, KIP-848";

/// Each coordinator's view of each group.
#[derive(Clone, Debug, Default)]
pub(super) struct StaticMembers {
    groups: ChunkedMap<(ProcessId, Group), Known>,
    /// The members that took over in a stable group, with its generation and the partitions that they must get.
    returned: ChunkedMap<MemberId, (i32, Arc<[TopicPartition]>)>,
}

type Assignment = ChunkedMap<MemberId, Arc<[TopicPartition]>>;

#[derive(Clone, Debug, Default)]
struct Known {
    partition: Option<TopicPartition>,
    replaced: ChunkedSet<MemberId>,
    /// The generation and its assignment, while the group is stable.
    stable: Option<(i32, Assignment)>,
    /// The time at which a member last took over in the stable group.
    returned_at: Option<Instant>,
}

/// Returns whether the assignment's topics have gained or lost a partition.
fn is_outdated(assignment: &Assignment, views: Views<'_>) -> bool {
    let assigned: ChunkedSet<TopicPartition> = assignment.values().flat_map(|it| it.iter().copied()).collect();
    let live = views.store.live_partitions().map(|partition| views.roster.name(partition));
    // An empty assignment was made while the topics did not exist.
    assigned.is_empty() || assigned != live.filter(|name| assigned.iter().any(|it| it.topic == name.topic)).collect()
}

impl StaticMembers {
    pub(super) fn observe(&mut self, what: &Observation, views: Views<'_>, check_log: &mut CheckLog) {
        match what {
            Observation::GroupAssigned { group, generation, assignment } => {
                self.known(group, views).stable = Some((*generation, assignment.iter().cloned().collect()));
            }
            Observation::GroupState { partition, group, state, generation, .. } => {
                let known = self.known(group, views);
                known.partition = Some(*partition);
                let ended = known
                    .stable
                    .take_if(|(stable, _)| *state == GroupState::PreparingRebalance || stable != generation);
                // A cooperative member's previous incarnation may have left a handover unfinished.
                let is_cooperative =
                    views.roster.config.group(group).is_some_and(|it| it.rebalancing == Rebalancing::Cooperative);
                let is_excused = is_cooperative || ended.is_some_and(|(_, assignment)| is_outdated(&assignment, views));
                if known.returned_at.take() == Some(views.at) && !is_excused && *state == GroupState::PreparingRebalance
                {
                    check_log.record_violation(Invariant::StaticQuiet, None, views.at, views.process, || {
                        let what = format!("group {group} rebalanced because a static member returned");
                        (what, format!("generation {generation}"))
                    });
                }
            }
            // After a pause, a session can expire at the very instant of a return.
            Observation::MemberRemoved { group, .. } => self.known(group, views).returned_at = None,
            // State loaded from the log may be older than the earlier in-memory state.
            Observation::CoordinatorLoaded { partition, .. } => {
                self.groups.retain(|(process, _), it| *process != views.process || it.partition != Some(*partition));
            }
            Observation::Assigned { group, member, generation, partitions } => {
                let expected = self.returned.remove(member).filter(|(stable, _)| stable == generation);
                if let Some((_, expected)) = expected.filter(|(_, expected)| expected != partitions) {
                    let permit = lost_group_records(group, views);
                    check_log.record_violation(Invariant::StaticQuiet, permit, views.at, views.process, || {
                        let what =
                            format!("group {group}: static member {} returned and got other partitions", views.who());
                        (
                            what,
                            format!(
                                "it had {} and got {}, in generation {generation}",
                                expected.len(),
                                partitions.len()
                            ),
                        )
                    });
                }
            }
            Observation::MemberHeard { group, member, .. } => self.check_accepted(group, *member, views, check_log),
            Observation::Membership { group, event } => match **event {
                MembershipEvent::Heartbeat { member, .. } => self.check_accepted(group, member, views, check_log),
                MembershipEvent::StaticJoin { member, replaced, .. } => {
                    self.on_join(group, member, replaced, views, check_log);
                }
                _ => {}
            },
            _ => {}
        }
    }

    fn known(&mut self, group: &Group, views: Views<'_>) -> &mut Known {
        self.groups.entry((views.process, group.clone())).or_default()
    }

    fn on_join(
        &mut self,
        group: &Group,
        member: MemberId,
        replaced: Option<MemberId>,
        views: Views<'_>,
        check_log: &mut CheckLog,
    ) {
        let known = self.groups.entry((views.process, group.clone())).or_default();
        known.replaced.remove(&member);
        known.replaced.extend(replaced);
        if let (Some(replaced), Some((generation, assignment))) = (replaced, &mut known.stable)
            && let Some(partitions) = assignment.remove(&replaced)
        {
            check_log.record_checks(Invariant::StaticQuiet, 1);
            known.returned_at = Some(views.at);
            assignment.insert(member, Arc::clone(&partitions));
            self.returned.insert(member, (*generation, partitions));
        }
    }

    fn check_accepted(&self, group: &Group, member: MemberId, views: Views<'_>, check_log: &mut CheckLog) {
        let known = self.groups.get(&(views.process, group.clone()));
        let Some(known) = known.filter(|known| !known.replaced.is_empty()) else { return };
        check_log.record_checks(Invariant::OneInstance, 1);
        if known.replaced.contains(&member) {
            check_log.record_violation(Invariant::OneInstance, None, views.at, views.process, || {
                let what =
                    format!("group {group}: the coordinator accepted a request from replaced static member {member}");
                (what, "another member id has its group.instance.id".to_owned())
            });
        }
    }
}
