//! G-GENERATION-FENCE: a coordinator never accepts a request from an older generation or a removed member.

use faultline_types::chunked_map::ChunkedMap;
use faultline_types::chunked_set::ChunkedSet;
use faultline_types::id::{Group, MemberId, ProcessId, TopicPartition};
use faultline_types::observation::Observation;

use crate::check_log::{CheckLog, Invariant};
use crate::views::Views;

pub(crate) const SOURCE: &str = "KIP-345, KIP-848; GroupCoordinator.validateCurrentMember";

/// Each coordinator's latest view of each group.
#[derive(Clone, Debug, Default)]
pub(super) struct GenerationFence {
    groups: ChunkedMap<(ProcessId, Group), Known>,
}

#[derive(Clone, Debug)]
struct Known {
    partition: TopicPartition,
    generation: i32,
    removed: ChunkedSet<MemberId>,
}

impl GenerationFence {
    pub(super) fn observe(&mut self, what: &Observation, views: Views<'_>, check_log: &mut CheckLog) {
        match what {
            Observation::GroupState { partition, group, generation, .. } => {
                let fresh = || Known { partition: *partition, generation: 0, removed: ChunkedSet::new() };
                let known = self.groups.entry((views.process, group.clone())).or_insert_with(fresh);
                known.generation = *generation;
            }
            Observation::MemberRemoved { group, member, .. } => {
                if let Some(known) = self.groups.get_mut(&(views.process, group.clone())) {
                    known.removed.insert(*member);
                }
            }
            // State loaded from the log may be older than the earlier in-memory state.
            Observation::CoordinatorLoaded { partition, .. } | Observation::CoordinatorUnloaded { partition, .. } => {
                self.groups.retain(|(process, _), known| *process != views.process || known.partition != *partition);
            }
            Observation::MemberHeard { group, member, generation, .. } => {
                let Some(known) = self.groups.get(&(views.process, group.clone())) else { return };
                check_log.record_checks(Invariant::GenerationFence, 1);
                if *generation == known.generation && !known.removed.contains(member) {
                    return;
                }
                check_log.record_violation(Invariant::GenerationFence, None, views.at, views.process, || {
                    let what = format!(
                        "group {group}: the coordinator accepted a request from stale member {member} of generation \
                         {generation}"
                    );
                    let removed = if known.removed.contains(member) { ", the member was removed" } else { "" };
                    (what, format!("the group is in generation {}{removed}", known.generation))
                });
            }
            _ => {}
        }
    }

    pub(super) fn forget(&mut self, process: ProcessId) {
        self.groups.retain(|(coordinator, _), _| *coordinator != process);
    }
}
