//! L-GROUP-STABLE: a group with live members becomes stable, every member receives its assignment, and exactly the
//! existing partitions of its topics are assigned.

use std::sync::Arc;

use faultline_types::chunked_map::ChunkedMap;
use faultline_types::chunked_set::ChunkedSet;
use faultline_types::id::{Group, ProcessId, TopicPartition};
use faultline_types::observation::{GroupState, Observation};
use faultline_types::time::Instant;

use crate::config::GroupInfo;
use crate::groups::Subscriptions;
use crate::recovery::conditions::{Conditions, Subject};
use crate::views::Views;

pub(crate) const SOURCE: &str = "KAFKA-12890, KAFKA-9307";

/// The latest state reported by coordinators and members.
#[derive(Clone, Debug, Default)]
pub(super) struct GroupStable {
    /// The group's state on each broker that has it loaded.
    groups: ChunkedMap<(Group, ProcessId), GroupView>,
    offsets_partitions: ChunkedMap<TopicPartition, Coordinators>,
    assignments: ChunkedMap<ProcessId, MemberAssignment>,
    /// The time at which each partition was last added or deleted.
    changed: ChunkedMap<TopicPartition, Instant>,
}

/// The brokers that have an offsets partition loaded.
#[derive(Clone, Debug, Default)]
struct Coordinators {
    /// The partition's latest leader epoch.
    newest: i32,
    /// The leader in that epoch, and the epoch since which it has led without interruption.
    term: Option<(ProcessId, i32)>,
    /// The latest epoch in which each of those brokers led the partition. A leader that stays leader in a new epoch
    /// does not reload: `ReplicaManager.becomeLeaderOrFollower` calls `onLeadershipChange` only for partitions that the
    /// broker did not already lead.
    loaded: ChunkedMap<ProcessId, i32>,
}

#[derive(Clone, Debug)]
struct GroupView {
    /// The group's offsets partition.
    partition: TopicPartition,
    state: GroupState,
    generation: i32,
    since: Instant,
}

#[derive(Clone, Debug)]
struct MemberAssignment {
    generation: i32,
    partitions: Arc<[TopicPartition]>,
    since: Instant,
}

impl GroupStable {
    pub(super) fn observe(&mut self, what: &Observation, views: Views<'_>) {
        match what {
            Observation::CoordinatorLoaded { partition, leader_epoch, .. } => {
                let coordinators = self.offsets_partitions.entry(*partition).or_default();
                coordinators.newest = coordinators.newest.max(*leader_epoch);
                // The broker may have been re-elected in a newer epoch while it was loading. The load then covers that
                // epoch too.
                let goes_on =
                    coordinators.term.is_some_and(|(who, from)| who == views.process && from <= *leader_epoch);
                let epoch = if goes_on { coordinators.newest } else { *leader_epoch };
                coordinators.loaded.insert(views.process, epoch);
            }
            Observation::CoordinatorUnloaded { partition, .. } => {
                if let Some(coordinators) = self.offsets_partitions.get_mut(partition) {
                    coordinators.loaded.remove(&views.process);
                }
                self.groups.retain(|(_, process), seen| *process != views.process || seen.partition != *partition);
            }
            Observation::GroupState { partition, group, state, generation, .. } => {
                let seen = GroupView { partition: *partition, state: *state, generation: *generation, since: views.at };
                self.groups.insert((group.clone(), views.process), seen);
            }
            Observation::Assigned { generation, partitions, .. } => {
                let assignment =
                    MemberAssignment { generation: *generation, partitions: Arc::clone(partitions), since: views.at };
                self.assignments.insert(views.process, assignment);
            }
            Observation::Revoked { .. } => self.lose(views.process, views.at),
            _ => {}
        }
    }

    /// Records that a partition was added or deleted.
    pub(super) fn on_partition_changed(&mut self, partition: TopicPartition, at: Instant) {
        self.changed.insert(partition, at);
    }

    /// Records a new leader of an offsets partition.
    pub(super) fn on_leader(&mut self, partition: TopicPartition, leader_epoch: i32, process: ProcessId) {
        let coordinators = self.offsets_partitions.entry(partition).or_default();
        if leader_epoch > coordinators.newest || coordinators.term.is_none() {
            coordinators.newest = coordinators.newest.max(leader_epoch);
            let same = coordinators.term.filter(|(who, _)| *who == process);
            coordinators.term = same.or(Some((process, leader_epoch)));
        }
        if let Some(epoch) = coordinators.loaded.get_mut(&process) {
            *epoch = leader_epoch.max(*epoch);
        }
    }

    /// Returns the group's state on the latest coordinator. Earlier coordinators are ignored: until it learns that it
    /// was replaced, a coordinator expires the members that have moved to its successor, in a generation that is never
    /// stored.
    fn seen(&self, group: &Group) -> Option<&GroupView> {
        let is_newest = |process: ProcessId, seen: &GroupView| {
            self.offsets_partitions.get(&seen.partition).is_none_or(|coordinators| {
                coordinators.loaded.get(&process).is_some_and(|epoch| *epoch >= coordinators.newest)
            })
        };
        let reported =
            self.groups.iter().filter(|((known, process), seen)| known == group && is_newest(*process, seen));
        // If no load was observed (on real hosts), use the most recent state.
        reported.map(|(_, seen)| seen).max_by_key(|seen| seen.since)
    }

    /// Returns the state that a group's members imply, if no coordinator is observed: the newest generation that any of
    /// them is in.
    fn seen_by_members(&self, group_info: &GroupInfo, views: Views<'_>) -> Option<GroupView> {
        let members = group_info.members.iter().filter(|process| views.must_read(**process));
        let assignments = members.filter_map(|process| self.assignments.get(process));
        let MemberAssignment { generation, since, .. } = *assignments.max_by_key(|it| (it.generation, it.since))?;
        let partition = views.roster.config.offsets_partition(&group_info.group);
        Some(GroupView { partition, state: GroupState::Stable, generation, since })
    }

    pub(super) fn on_down(&mut self, process: ProcessId, at: Instant) {
        self.groups.retain(|(_, who), _| *who != process);
        for coordinators in self.offsets_partitions.values_mut() {
            coordinators.loaded.remove(&process);
        }
        if self.assignments.contains_key(&process) {
            self.lose(process, at);
        }
    }

    fn lose(&mut self, process: ProcessId, at: Instant) {
        self.assignments.insert(process, MemberAssignment { generation: -1, partitions: Arc::default(), since: at });
    }

    /// Reports the groups that are not stable.
    pub(super) fn unmet(&self, subscriptions: &Subscriptions, views: Views<'_>, unmet: &mut Conditions<'_>) {
        for group_info in &views.roster.config.groups {
            if let Some((since, what)) = self.wait(group_info, subscriptions, views) {
                unmet.add(since, Subject::Group(group_info.group.clone()), || what);
            }
        }
    }

    /// Returns the start and the description of a group's wait.
    fn wait(
        &self,
        group_info: &GroupInfo,
        subscriptions: &Subscriptions,
        views: Views<'_>,
    ) -> Option<(Instant, String)> {
        let group = &group_info.group;
        let members = || group_info.members.iter().filter(|process| views.must_read(**process));
        members().next()?;
        let seen = match views.roster.is_seen_from_outside {
            true => self.seen_by_members(group_info, views),
            false => self.seen(group).cloned(),
        };
        let Some(seen) = seen else {
            return Some((Instant::ZERO, format!("group {group} has no coordinator")));
        };
        if seen.state != GroupState::Stable {
            // `Debug` prints Kafka's names for the states.
            let text = format!("group {group} is in state {:?}, generation {}", seen.state, seen.generation);
            return Some((seen.since, text));
        }
        let mut given = ChunkedSet::new();
        for process in members() {
            let assignment = self.assignments.get(process);
            let Some(assignment) = assignment.filter(|assignment| assignment.generation == seen.generation) else {
                let since = assignment.map_or(Instant::ZERO, |assignment| assignment.since);
                let who = views.roster.process_name(*process);
                let text = format!("{who} has no assignment in group {group}, generation {}", seen.generation);
                return Some((since, text));
            };
            given.extend(assignment.partitions.iter().copied());
        }
        let is_deleted = |name: &&TopicPartition| {
            views.roster.partition(**name).is_some_and(|it| !views.store.is_live(it) && !views.store.is_deleting(it))
        };
        let since = |partition| self.changed.get(partition).map_or(seen.since, |at| seen.since.max(*at));
        if let Some(deleted) = given.iter().find(is_deleted) {
            return Some((since(deleted), format!("{deleted} is deleted but still assigned in group {group}")));
        }
        let all = views.store.live_partitions().filter(|index| subscriptions.includes(group, *index, views));
        let orphan = all.map(|index| views.roster.name(index)).find(|partition| !given.contains(partition))?;
        Some((since(&orphan), format!("{orphan} is not assigned to any member of group {group}")))
    }
}
