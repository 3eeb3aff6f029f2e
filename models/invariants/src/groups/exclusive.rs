//! G-EXCLUSIVE: within a generation, a partition is assigned to at most one member. A static member that takes over
//! from its previous incarnation counts as the same member. For KIP-848, see also [`super::committed_state`].

use faultline_types::chunked_map::ChunkedMap;
use faultline_types::id::{Group, MemberId, ProcessId, TopicPartition};
use faultline_types::kafka::group::config::Rebalancing;
use faultline_types::kafka::group::events::MembershipEvent;
use faultline_types::observation::{GroupState, Observation};
use faultline_types::time::Instant;

use crate::check_log::{CheckLog, Invariant};
use crate::views::Views;

pub(crate) const SOURCE: &str = "own; KIP-429 (eager and cooperative rebalancing)";

/// The assignment of each group's latest generation.
#[derive(Clone, Debug, Default)]
pub(super) struct Exclusive {
    groups: ChunkedMap<Group, Owners>,
    /// The first id of each static member that has changed its id.
    first_ids: ChunkedMap<MemberId, MemberId>,
    /// The coordinator that last loaded a partition, and the time at which it reported the groups that it found.
    last_load: Option<(ProcessId, Instant)>,
    /// The generation that each classic group has only from a loaded record, which may never commit. A coordinator
    /// answers SyncGroup from it at once (`classicGroupSyncToClassicGroup`), and its successor may reuse the number.
    unconfirmed: ChunkedMap<Group, i32>,
}

#[derive(Clone, Debug, Default)]
struct Owners {
    generation: i32,
    /// High watermark of the offsets partition when the generation was first seen. The generation's record is below it.
    written_to: u64,
    owners: ChunkedMap<TopicPartition, MemberId>,
}

impl Exclusive {
    pub(super) fn observe(&mut self, what: &Observation, views: Views<'_>, check_log: &mut CheckLog) {
        match what {
            Observation::GroupAssigned { group, generation, assignment } => {
                for (member, partitions) in assignment.iter() {
                    self.assign(group, *generation, *member, partitions, views, check_log);
                }
            }
            Observation::Assigned { group, generation, member, partitions }
                if self.unconfirmed.get(group) != Some(generation) =>
            {
                self.assign(group, *generation, *member, partitions, views, check_log);
            }
            Observation::CoordinatorLoaded { .. } => self.last_load = Some((views.process, views.at)),
            Observation::GroupState { group, state: GroupState::Stable, generation, .. } => {
                let is_loaded = self.last_load == Some((views.process, views.at));
                let is_classic =
                    views.roster.config.group(group).is_none_or(|it| it.rebalancing != Rebalancing::Consumer);
                let is_new = self.groups.get(group).is_none_or(|known| known.generation < *generation);
                if is_loaded && is_classic && is_new {
                    self.unconfirmed.insert(group.clone(), *generation);
                }
            }
            // Its generations start again.
            Observation::GroupDeleted { group } => {
                self.groups.remove(group);
                self.unconfirmed.remove(group);
            }
            Observation::Membership { event, .. } => {
                if let MembershipEvent::StaticJoin { member, replaced: Some(old), .. } = **event {
                    self.first_ids.insert(member, self.first_id(old));
                }
            }
            _ => {}
        }
    }

    fn first_id(&self, member: MemberId) -> MemberId {
        self.first_ids.get(&member).copied().unwrap_or(member)
    }

    fn assign(
        &mut self,
        group: &Group,
        generation: i32,
        member: MemberId,
        partitions: &[TopicPartition],
        views: Views<'_>,
        check_log: &mut CheckLog,
    ) {
        let offsets_partition = views.roster.partition(views.roster.config.offsets_partition(group));
        let member = self.first_id(member);
        let known = self.groups.entry(group.clone()).or_default();
        if generation < known.generation {
            return;
        }
        if generation > known.generation {
            let written_to =
                offsets_partition.map_or(0, |offsets_partition| views.logs.committed(offsets_partition).true_hw());
            *known = Owners { generation, written_to, owners: ChunkedMap::new() };
        }
        for partition in partitions {
            check_log.record_checks(Invariant::Exclusive, 1);
            let owner = *known.owners.entry(*partition).or_insert(member);
            if owner == member {
                continue;
            }
            // Generations are stored in the offsets topic. If this generation's record may have been lost, its id may
            // be reused.
            let permit = offsets_partition.and_then(|offsets_partition| {
                views.preconditions.log(offsets_partition, known.written_to.saturating_sub(1))
            });
            check_log.record_violation(Invariant::Exclusive, permit, views.at, views.process, || {
                let what = format!("group {group}: {partition} is assigned to both {owner} and {member}");
                (what, format!("both in generation {generation}"))
            });
        }
    }
}
