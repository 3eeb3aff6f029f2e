//! G-HANDOVER: in a cooperative or KIP-848 group, a member gets a partition only after its previous owner has revoked
//! or lost it, has gone down, or was removed from the group.

use faultline_types::chunked_map::ChunkedMap;
use faultline_types::chunked_set::ChunkedSet;
use faultline_types::id::{Group, MemberId, ProcessId, TopicPartition};
use faultline_types::kafka::group::config::Rebalancing;
use faultline_types::kafka::group::events::MembershipEvent;
use faultline_types::observation::Observation;

use super::lost_group_records;
use crate::check_log::{CheckLog, Invariant};
use crate::views::Views;

pub(crate) const SOURCE: &str = "KIP-429, KIP-848, KAFKA-14639";

/// The partitions of each member, and the members that coordinators have dropped.
#[derive(Clone, Debug, Default)]
pub(super) struct Handover {
    owners: ChunkedMap<ProcessId, Owner>,
    /// Each member with the coordinator that dropped it. A KIP-848 member returns under the same id.
    dropped: ChunkedSet<(MemberId, ProcessId)>,
}

#[derive(Clone, Debug)]
struct Owner {
    group: Group,
    member: MemberId,
    generation: i32,
    partitions: ChunkedSet<TopicPartition>,
    /// Whether it has sent a JoinGroup since its last assignment.
    has_claimed: bool,
}

impl Handover {
    pub(super) fn observe(&mut self, what: &Observation, views: Views<'_>, check_log: &mut CheckLog) {
        match what {
            Observation::Assigned { group, member, generation, partitions } => {
                let group_info =
                    views.roster.config.group(group).filter(|group_info| group_info.rebalancing != Rebalancing::Eager);
                let Some(group_info) = group_info else { return };
                let held = self.owners.remove(&views.process).map(|owner| owner.partitions).unwrap_or_default();
                let group = group.clone();
                let member = *member;
                let generation = *generation;
                let mut new = Owner { group, member, generation, partitions: held, has_claimed: false };
                for partition in partitions.iter() {
                    if new.partitions.insert(*partition) && !self.is_dropped(member) {
                        self.check(&new, *partition, group_info.rebalancing, views, check_log);
                    }
                }
                self.owners.insert(views.process, new);
            }
            Observation::Revoked { partitions, .. } => {
                if let Some(owner) = self.owners.get_mut(&views.process) {
                    owner.partitions.retain(|partition| !partitions.contains(partition));
                }
            }
            Observation::MemberRemoved { member, .. } => _ = self.dropped.insert((*member, views.process)),
            Observation::Membership { event, .. } => match **event {
                MembershipEvent::StaticJoin { replaced: Some(member), .. }
                | MembershipEvent::MissedRebalance { member } => {
                    self.dropped.insert((member, views.process));
                }
                MembershipEvent::Heartbeat { member, .. } => _ = self.dropped.remove(&(member, views.process)),
                MembershipEvent::Claim => _ = self.owners.entry(views.process).and_modify(|it| it.has_claimed = true),
                _ => {}
            },
            _ => {}
        }
    }

    fn is_dropped(&self, member: MemberId) -> bool {
        self.dropped.range((member, ProcessId(0))..).next().is_some_and(|(dropped, _)| *dropped == member)
    }

    fn check(
        &self,
        new: &Owner,
        partition: TopicPartition,
        rebalancing: Rebalancing,
        views: Views<'_>,
        check_log: &mut CheckLog,
    ) {
        // KIP-848 assigns by topic id, which observations lack. The previous owner may hold the deleted topic's partition.
        if rebalancing == Rebalancing::Consumer && views.roster.incarnations(partition).count() > 1 {
            return;
        }
        check_log.record_checks(Invariant::Handover, 1);
        // A delayed JoinGroup from a closed connection can take a classic member through a rebalance without its
        // knowledge. The new generation then fences it, like a member that was removed.
        let takes_part =
            |old: &Owner| rebalancing == Rebalancing::Consumer || old.has_claimed || old.generation >= new.generation;
        let owns = |old: &Owner| old.group == new.group && old.partitions.contains(&partition);
        let mut owners = self.owners.iter().filter(|(_, old)| owns(old) && takes_part(old));
        let Some((process, old)) = owners.find(|(_, old)| !self.is_dropped(old.member)) else { return };
        let permit = lost_group_records(&new.group, views);
        check_log.record_violation(Invariant::Handover, permit, views.at, views.process, || {
            let group = &new.group;
            let owner = views.roster.process_name(*process);
            let what = format!("group {group}: {} got {partition} before {owner} had revoked it", views.who());
            (what, format!("generations {} and {}", new.generation, old.generation))
        });
    }

    pub(super) fn forget(&mut self, process: ProcessId) {
        self.owners.remove(&process);
    }
}
