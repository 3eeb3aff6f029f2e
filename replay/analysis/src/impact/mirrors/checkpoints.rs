//! The progress of a flow's offset translation, which decides where groups resume after a failover.

use faultline_scenario::Scenario;
use faultline_scenario::mirror::Mirror;
use faultline_types::chunked_map::ChunkedMap;
use faultline_types::id::{ClusterId, Group, MirrorTopic, ProcessId, Topic, TopicPartition};
use faultline_types::observation::{Observation, Observed};
use faultline_types::time::{Instant, Span};

use super::{MIRROR_STALL, Mirrored};
use crate::impact::consumption::TranslatedGroup;
use crate::impact::{ReadStall, Reader};

/// Number of intervals after which a periodic action is overdue. A restart of the task delays it by one interval.
const ROUNDS: u64 = 2;

type Partitions = ChunkedMap<TopicPartition, Mirrored>;

#[derive(Clone, Debug)]
pub(super) struct Checkpoints {
    /// The worker that wrote the last checkpoint, or else the first to start. On real hosts, none is observed.
    worker: Option<ProcessId>,
    /// The largest distance between two offset syncs, which follows from `offset.lag.max`.
    sync_distance: u64,
    emit_interval: Span,
    /// The time that the flow may need to discover a group.
    discovery: Span,
    /// `None` unless the flow commits the translated offsets at the target.
    sync_interval: Option<Span>,
    groups: ChunkedMap<Group, Translation>,
}

#[derive(Clone, Debug, Default)]
struct Translation {
    positions: ChunkedMap<TopicPartition, Position>,
    /// The time at which a checkpoint must have been committed at the target.
    sync_due: Option<Instant>,
    /// Whether the group has had members at the target, which commit their own offsets.
    has_failed_over: bool,
    stalls: Vec<(Instant, Instant)>,
    result: TranslatedGroup,
}

#[derive(Clone, Copy, Debug, Default)]
struct Position {
    /// The source offset of the last checkpoint.
    upstream: u64,
    /// The target offset of the last checkpoint, if there is one.
    downstream: Option<u64>,
    /// The offset that the flow last committed at the target.
    synced: u64,
    /// The time of the first commit beyond the checkpoint.
    stale_since: Option<Instant>,
    /// The time at which the next checkpoint is due, because the group has passed an offset sync.
    due: Option<Instant>,
}

impl Checkpoints {
    pub(super) fn new(scenario: &Scenario, mirror: &Mirror) -> Self {
        let config = &mirror.config.connect;
        let seconds = |seconds: u32| Span::from_secs(seconds.into());
        let groups = scenario.groups_of_mirror(mirror).into_iter().filter(|_| config.emit_checkpoints_enabled);
        let has_late_groups = scenario.seen_from(mirror.from).workload.stands_by;
        let discovery = u32::try_from(config.refresh_groups_interval_seconds).ok().filter(|_| has_late_groups);
        Self {
            worker: None,
            sync_distance: config.offset_lag_max + 1,
            emit_interval: seconds(config.emit_checkpoints_interval_seconds),
            discovery: discovery.map_or(Span::ZERO, seconds),
            sync_interval: config
                .sync_group_offsets_enabled
                .then(|| seconds(config.sync_group_offsets_interval_seconds)),
            groups: groups.map(|group| (group, Translation::default())).collect(),
        }
    }

    /// Handles a commit at the source.
    pub(super) fn on_commit(
        &mut self,
        group: &Group,
        offsets: &[(TopicPartition, u64)],
        all: &Partitions,
        now: Instant,
    ) {
        let Some(group) = self.groups.get_mut(group).filter(|_| self.worker.is_some()) else { return };
        if group.has_failed_over {
            return;
        }
        let mut held = Span::ZERO;
        for (partition, committed) in offsets {
            let Some(mirrored) = all.get(partition) else { continue };
            let position = group.positions.entry(*partition).or_default();
            // An offset can be translated only as far as the records have been copied.
            let translatable = mirrored.copied.min(*committed);
            if translatable <= position.upstream || mirrored.target_end == 0 {
                continue;
            }
            let stale_since = *position.stale_since.get_or_insert(now);
            let due = now + self.emit_interval * ROUNDS;
            match position.downstream {
                None => _ = position.due.get_or_insert(due + self.discovery),
                Some(_) if translatable > position.upstream + self.sync_distance => _ = position.due.get_or_insert(due),
                Some(offset) if translatable == *committed && mirrored.target_end < offset + self.sync_distance => {
                    held = held.max(now - stale_since);
                }
                Some(_) => {}
            }
        }
        if held > self.emit_interval * ROUNDS {
            group.result.without_sync = group.result.without_sync.max(held);
        }
        // Until its first rounds, a new flow says nothing about one that has been running.
        let is_overdue = group.due().is_some_and(|due| due < now);
        let has_synced = is_overdue || group.positions.values().any(|position| position.synced > 0);
        if is_overdue || group.positions.values().any(|position| position.downstream.is_some()) {
            let lag = group.lag(all, self.sync_interval.is_some() && has_synced);
            group.result.largest_lag = group.result.largest_lag.max(lag);
        }
    }

    /// Handles a read of a group's offsets at the source. If the group lags, the round that read them need not write a
    /// checkpoint, because the store keeps only a few of the older offset syncs.
    pub(super) fn on_served(
        &mut self,
        group: &Group,
        offsets: &[(TopicPartition, Option<u64>)],
        all: &Partitions,
        now: Instant,
    ) {
        let Some(group) = self.groups.get_mut(group) else { return };
        for (partition, committed) in offsets {
            if let (Some(position), Some(mirrored)) = (group.positions.get_mut(partition), all.get(partition))
                && position.downstream.is_some()
                && committed.is_some_and(|committed| committed + self.sync_distance < mirrored.copied)
            {
                let due = position.due.take();
                group.end_wait(due, now);
            }
        }
    }

    /// Handles the start of a member at the target. The group needs no further translation.
    pub(super) fn on_failover(&mut self, group: &Group, now: Instant) {
        if let Some(group) = self.groups.get_mut(group) {
            group.has_failed_over = true;
            group.end_wait(group.due(), now);
            group.sync_due = None;
            for position in group.positions.values_mut() {
                position.due = None;
            }
        }
    }

    /// Forgets the offsets of a deleted partition.
    pub(super) fn forget(&mut self, partition: TopicPartition) {
        self.groups.values_mut().for_each(|group| _ = group.positions.remove(&partition));
    }

    pub(super) fn on_worker(&mut self, seen: &Observed) {
        match &seen.what {
            Observation::MirrorTasks { .. } => _ = self.worker.get_or_insert(seen.process),
            Observation::MirrorCheckpoint { group, partition, upstream, downstream } => {
                self.worker = Some(seen.process);
                let Some(group) = self.groups.get_mut(group) else { return };
                let position = group.positions.entry(*partition).or_default();
                let Position { due, synced, .. } = *position;
                *position =
                    Position { upstream: *upstream, downstream: Some(*downstream), synced, ..Position::default() };
                group.end_wait(due, seen.at);
                if let Some(interval) = self.sync_interval.filter(|_| *downstream > synced && !group.has_failed_over) {
                    group.sync_due.get_or_insert(seen.at + interval * ROUNDS);
                }
            }
            Observation::MirrorGroupSynced { group, refused: false } => {
                let Some(group) = self.groups.get_mut(group) else { return };
                for position in group.positions.values_mut() {
                    position.synced = position.synced.max(position.downstream.unwrap_or(0));
                }
                let due = group.sync_due.take();
                group.end_wait(due, seen.at);
            }
            _ => {}
        }
    }

    /// Iterates over the lag at the target of the groups that have not failed over.
    pub(super) fn lags(&self, all: &Partitions) -> impl Iterator<Item = (&Group, u64)> {
        let known = self.groups.iter().filter(|(_, it)| !it.positions.is_empty() && !it.has_failed_over);
        known.map(|(group, translation)| (group, translation.lag(all, self.sync_interval.is_some())))
    }

    /// Returns a group whose translated offsets are stalled, with the time at which they were due.
    pub(super) fn overdue(&self, now: Instant) -> Option<(&Group, Instant)> {
        self.groups.iter().find_map(|(group, it)| Some((group, it.due().filter(|due| now >= *due + MIRROR_STALL)?)))
    }

    /// Returns the stalls of a run that ends at `now`.
    pub(super) fn stalls(&self, source: ClusterId, cluster: ClusterId, now: Instant) -> Vec<ReadStall> {
        let Some(consumer) = self.worker else { return Vec::new() };
        let partition = log_of(source);
        let mut stalls = Vec::new();
        for (group, mut translation) in self.groups.clone() {
            let due = translation.due();
            translation.end_wait(due, now);
            stalls.extend(translation.stalls.into_iter().map(|(from, until)| {
                let reader = Reader::Group(group.clone());
                ReadStall { cluster, reader, consumer, partition, from, until, delay: Span::ZERO }
            }));
        }
        stalls
    }

    pub(super) fn results(&self) -> ChunkedMap<Group, TranslatedGroup> {
        self.groups.iter().map(|(group, translation)| (group.clone(), translation.result)).collect()
    }
}

/// Returns the target's partition for the checkpoints of a source.
pub(super) fn log_of(source: ClusterId) -> TopicPartition {
    TopicPartition { topic: Topic::of_mirror(MirrorTopic::Checkpoints, source), partition: 0 }
}

impl Translation {
    fn due(&self) -> Option<Instant> {
        self.positions.values().filter_map(|it| it.due).chain(self.sync_due).min()
    }

    fn end_wait(&mut self, due: Option<Instant>, until: Instant) {
        let Some(from) = due.filter(|due| until >= *due + MIRROR_STALL) else { return };
        // One round writes the checkpoints of all partitions.
        match self.stalls.last_mut().filter(|(_, end)| *end == until) {
            Some((start, _)) => *start = from.min(*start),
            None => self.stalls.push((from, until)),
        }
    }

    /// Returns the lag at the target: of the offsets that the flow has committed there, or else of its checkpoints.
    fn lag(&self, all: &Partitions, is_synced: bool) -> u64 {
        let uses_commits = is_synced && !self.has_failed_over;
        let offset = |it: &Position| if uses_commits { it.synced } else { it.downstream.unwrap_or(0) };
        self.positions.iter().filter_map(|(id, it)| Some(all.get(id)?.target_end.saturating_sub(offset(it)))).sum()
    }
}
