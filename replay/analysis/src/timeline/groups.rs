//! Timeline events of consumer groups: coordinators, membership, failed commits and lag.

use std::collections::VecDeque;

use faultline_types::chunked_map::ChunkedMap;
use faultline_types::id::{Group, ProcessId, Topic, TopicPartition};
use faultline_types::kafka::cleanup::events::CleanupEvent;
use faultline_types::kafka::group::events::MembershipEvent;
use faultline_types::kafka::transaction::events::TxnEvent;
use faultline_types::observation::{GroupState, Observation, Observed, TruncateReason};
use faultline_types::time::{Instant, Span};

use super::builder::{Entry, Line, OUTAGE, lines};
use super::errors::Errors;
use super::event::{Event, GroupChange};
use super::names::Names;

/// Interval between lag samples.
const SAMPLE_INTERVAL: Span = Span::from_secs(1);

/// Collects the timeline events of consumer groups.
#[derive(Clone, Debug)]
pub struct GroupTimeline {
    names: Names,
    entries: Vec<Entry>,
    /// The group of each consumer.
    members: ChunkedMap<ProcessId, Group>,
    groups: ChunkedMap<Group, Reading>,
    /// End offset of each partition's acknowledged records. `looks` has the recent samples, oldest first.
    ends: ChunkedMap<TopicPartition, u64>,
    looks: VecDeque<ChunkedMap<TopicPartition, u64>>,
    looked_at: Instant,
    /// The offset below which DeleteRecords has deleted each partition's records.
    deleted_below: ChunkedMap<TopicPartition, u64>,
}

/// State of one group.
#[derive(Clone, Debug, Default)]
struct Reading {
    coordinator: Option<(ProcessId, TopicPartition)>,
    is_reconciling: bool,
    positions: ChunkedMap<TopicPartition, u64>,
    lag: Option<Episode>,
    /// Timeline index and errors of the commits that have failed since the last successful one.
    failing: Option<(usize, Errors)>,
}

/// An ongoing period of lag, with the index of the line that reports its maximum.
#[derive(Clone, Copy, Debug)]
struct Episode {
    line: usize,
    worst: u64,
    /// Whether an offset reset has moved the group forward.
    skipped: bool,
}

impl GroupTimeline {
    /// Creates an empty timeline.
    pub fn new(names: Names) -> Self {
        Self {
            names,
            entries: Vec::new(),
            members: ChunkedMap::new(),
            deleted_below: ChunkedMap::new(),
            groups: ChunkedMap::new(),
            ends: ChunkedMap::new(),
            looks: VecDeque::new(),
            looked_at: Instant::ZERO,
        }
    }

    /// Handles an observation.
    pub fn observe(&mut self, seen: &Observed) {
        let at = seen.at;
        let who = seen.process;
        if self.members.is_empty() && !matches!(seen.what, Observation::Subscribe { .. } | Observation::SendOk { .. }) {
            return;
        }
        match &seen.what {
            Observation::Subscribe { group, .. } => {
                self.members.insert(who, group.clone());
            }
            Observation::SendOk { partition, offset: Some(offset), .. } => {
                let end = self.ends.entry(*partition).or_default();
                *end = (*end).max(offset + 1);
            }
            // A group cannot catch up with acknowledged records that are lost.
            Observation::Truncate { partition, from, to, reason, .. } if *reason != TruncateReason::Recovery => {
                let ends = self.looks.iter_mut().chain([&mut self.ends]).filter_map(|ends| ends.get_mut(partition));
                ends.filter(|end| **end <= *from).for_each(|end| *end = (*end).min(*to));
            }
            Observation::Poll { partition, base_offset, values, .. } => {
                self.reads(who, *partition, base_offset + values.len() as u64);
            }
            Observation::Transaction { event } => {
                if let TxnEvent::Skipped { partition, base_offset, values, .. } = &**event {
                    self.reads(who, *partition, base_offset + values.len() as u64);
                }
            }
            Observation::FirstPosition { partition, offset: to } | Observation::PositionReset { partition, to, .. } => {
                self.resets(who, *partition, *to);
            }
            Observation::Cleanup { event } => {
                if let CleanupEvent::RecordsDeleted { partition, below } = **event {
                    self.deleted_below.insert(partition, below);
                }
            }
            Observation::Down { .. } => self.lose_coordinator(at, who, None),
            Observation::CoordinatorUnloaded { partition, .. } => self.lose_coordinator(at, who, Some(*partition)),
            Observation::CommitFailed { group, error, .. } => {
                let reading = self.groups.entry(group.clone()).or_default();
                let (line, errors) = reading.failing.get_or_insert_with(|| (self.entries.len(), Errors::default()));
                errors.add(*error);
                let event = Event::Group {
                    group: group.clone(),
                    change: GroupChange::CommitsFailed { errors: errors.clone() },
                };
                match self.entries.get_mut(*line) {
                    Some(entry) => *entry = (entry.0, at, event),
                    None => self.entries.push((at, at, event)),
                }
            }
            Observation::CommitAccepted { group, .. } => {
                let failed = self.groups.get_mut(group).and_then(|reading| reading.failing.take());
                if let Some((line, _)) = failed {
                    self.push(at, group.clone(), GroupChange::CommitsResumed { after: at - self.entries[line].0 });
                }
            }
            _ => self.on_coordinator(seen),
        }
        if at.since(self.looked_at) >= SAMPLE_INTERVAL {
            self.look(at);
        }
    }

    /// Returns the lines of a run that ends at `now`.
    pub fn finish(mut self, now: Instant) -> Vec<Line> {
        let behind = self.groups.iter().filter_map(|(group, reading)| Some((group.clone(), reading.lag?)));
        for (group, Episode { line, .. }) in behind.collect::<Vec<_>>() {
            self.push(now, group, GroupChange::StillLagging { after: now - self.entries[line].0 });
        }
        lines(self.entries, &self.names).collect()
    }

    /// Forgets the offsets of a topic that was deleted or created again.
    pub(super) fn forget(&mut self, topic: Topic) {
        let positions = self.groups.values_mut().map(|reading| &mut reading.positions);
        for offsets in positions.chain(&mut self.looks).chain([&mut self.ends]) {
            offsets.retain(|partition, _| partition.topic != topic);
        }
    }

    fn resets(&mut self, who: ProcessId, partition: TopicPartition, to: u64) {
        if let Some(reading) = self.members.get(&who).and_then(|group| self.groups.get_mut(group))
            && let Some(lag) = &mut reading.lag
            && self.deleted_below.get(&partition).is_none_or(|below| *below < to)
        {
            lag.skipped |= reading.positions.get(&partition).is_some_and(|position| *position < to);
        }
        self.reads(who, partition, to);
    }

    fn reads(&mut self, who: ProcessId, partition: TopicPartition, position: u64) {
        if let Some(group) = self.members.get(&who) {
            self.groups.entry(group.clone()).or_default().positions.insert(partition, position);
        }
    }

    /// Records that a broker stopped coordinating groups. If the parameter `of` is set, only the groups in that offsets
    /// partition are affected.
    fn lose_coordinator(&mut self, at: Instant, who: ProcessId, of: Option<TopicPartition>) {
        let lost = |(coordinator, partition): (ProcessId, TopicPartition)| {
            coordinator == who && of.is_none_or(|of| of == partition)
        };
        for (group, reading) in &mut self.groups {
            if reading.coordinator.take_if(|coordinator| lost(*coordinator)).is_some() {
                let change = GroupChange::CoordinatorLost { coordinator: who };
                self.entries.push((at, at, Event::Group { group: group.clone(), change }));
            }
        }
    }

    fn on_coordinator(&mut self, seen: &Observed) {
        let has_line = match &seen.what {
            Observation::CoordinatorLoaded { groups, .. } => *groups > 0,
            Observation::GroupState { partition, group, state, .. } => {
                let reading = self.groups.entry(group.clone()).or_default();
                reading.coordinator = Some((seen.process, *partition));
                // A KIP-848 rebalance passes through both of its states, or only the second.
                let is_reconciling = matches!(state, GroupState::Assigning | GroupState::Reconciling);
                let was_reconciling = std::mem::replace(&mut reading.is_reconciling, is_reconciling);
                *state == GroupState::PreparingRebalance || is_reconciling && !was_reconciling
            }
            Observation::GroupAssigned { .. } | Observation::MemberRemoved { .. } => true,
            Observation::Membership { event, .. } => matches!(
                **event,
                MembershipEvent::StaticJoin { replaced: Some(_), .. }
                    | MembershipEvent::MissedRebalance { .. }
                    | MembershipEvent::InstanceFenced { .. }
                    | MembershipEvent::EpochFenced { .. }
                    | MembershipEvent::Fatal { .. }
            ),
            _ => false,
        };
        if has_line {
            self.entries.push((
                seen.at,
                seen.at,
                Event::Observed { process: seen.process, observation: seen.what.clone() },
            ));
        }
    }

    /// Finds the groups that have left records unread for at least [`OUTAGE`].
    fn look(&mut self, now: Instant) {
        self.looked_at = now;
        self.looks.push_back(self.ends.clone());
        if self.looks.len() as u64 * SAMPLE_INTERVAL.as_ns() <= OUTAGE.as_ns() {
            return;
        }
        let Some(old) = self.looks.pop_front() else { return };
        let mut reported = Vec::new();
        for (group, reading) in &mut self.groups {
            let is_late =
                |(partition, position): (&TopicPartition, &u64)| old.get(partition).is_some_and(|end| end > position);
            let late = reading.positions.iter().any(is_late);
            let unread = reading
                .positions
                .iter()
                .map(|(partition, position)| self.ends.get(partition).map_or(0, |end| end.saturating_sub(*position)));
            let unread: u64 = unread.sum();
            match (reading.lag.take(), late) {
                (None, true) => reported.push((group.clone(), None, unread)),
                (Some(lag), true) => {
                    let worst = lag.worst.max(unread);
                    self.entries[lag.line].2 =
                        Event::Group { group: group.clone(), change: GroupChange::Lagging { records: worst } };
                    reading.lag = Some(Episode { worst, ..lag });
                }
                (Some(lag), false) => reported.push((group.clone(), Some(lag), 0)),
                (None, false) => {}
            }
        }
        for (group, ended, unread) in reported {
            match ended {
                Some(Episode { line, skipped, .. }) => {
                    self.push(now, group, GroupChange::LagEnded { after: now - self.entries[line].0, skipped });
                }
                None => {
                    let line = self.entries.len();
                    self.push(now, group.clone(), GroupChange::Lagging { records: unread });
                    self.groups.entry(group).or_default().lag = Some(Episode { line, worst: unread, skipped: false });
                }
            }
        }
    }

    fn push(&mut self, at: Instant, group: Group, change: GroupChange) {
        self.entries.push((at, at, Event::Group { group, change }));
    }
}

/// Returns the timeline's text for a membership event at the process `who`, if it has one.
pub(super) fn membership_text(who: &str, group: &Group, event: &MembershipEvent) -> Option<String> {
    Some(match event {
        MembershipEvent::StaticJoin { member, replaced: Some(old), .. } => {
            format!("{group} at {who}: static member {member} replaces {old}")
        }
        MembershipEvent::MissedRebalance { member } => {
            format!("{group} at {who}: static member {member} missed the rebalance, and stays in the group")
        }
        MembershipEvent::InstanceFenced { member, .. } => {
            format!("{group} fences {member} at {who}: another member has its group.instance.id")
        }
        MembershipEvent::EpochFenced { member, epoch, .. } => {
            format!("{group} fences {member} at {who}: member epoch {epoch} is stale")
        }
        MembershipEvent::Fatal { error } => {
            let cause = error.map_or("it rejected its own assignment".to_owned(), |error| error.name());
            format!("{who} fails in {group} and starts a new consumer: {cause}")
        }
        _ => return None,
    })
}

// Former names, kept for compatibility.
#[doc(hidden)]
pub use self::GroupTimeline as GroupStory;

#[cfg(test)]
mod tests {
    use faultline_types::id::{Topic, ValueId};
    use faultline_types::kafka::config::Acks;
    use faultline_types::kafka::protocol::ErrorCode;
    use faultline_types::observation::DownCause;

    use super::*;

    const PARTITION: TopicPartition = TopicPartition { topic: Topic(0), partition: 0 };
    const BROKER: ProcessId = ProcessId(0);
    const PRODUCER: ProcessId = ProcessId(1);
    const READER: ProcessId = ProcessId(2);

    fn timeline_of(seen: impl IntoIterator<Item = (u64, ProcessId, Observation)>) -> Vec<String> {
        let names = ["broker1", "producer", "reader"].map(str::to_owned);
        let mut timeline_of = GroupTimeline::new(Names::new(names));
        let at = |second| Instant::ZERO + Span::from_secs(second);
        for (second, process, what) in seen {
            timeline_of.observe(&Observed { at: at(second), process, incarnation: 1, what });
        }
        timeline_of.finish(at(99)).into_iter().map(|line| line.text).collect()
    }

    fn subscribe() -> (u64, ProcessId, Observation) {
        (0, READER, Observation::Subscribe { group: Group("readers".into()), topics: [Topic(0)].into() })
    }

    #[test]
    fn a_lost_coordinator_and_failed_commits_are_reported_once() {
        let group = || Group("readers".into());
        let offsets_partition = TopicPartition { topic: Topic::CONSUMER_OFFSETS, partition: 7 };
        let state = GroupState::Stable;
        let stable =
            Observation::GroupState { partition: offsets_partition, group: group(), state, generation: 1, members: 1 };
        let failed = || Observation::CommitFailed { group: group(), generation: 1, error: ErrorCode::RequestTimedOut };
        let down = Observation::Down { lossy: false, cause: DownCause::Killed };
        let reported = timeline_of([
            subscribe(),
            (1, BROKER, stable),
            (2, BROKER, down.clone()),
            (3, READER, failed()),
            (4, READER, failed()),
            (5, BROKER, down),
        ]);
        assert_eq!(
            reported,
            ["readers has lost its coordinator, broker1", "readers: 2 commits failed (REQUEST_TIMED_OUT)"]
        );
    }

    #[test]
    fn commits_that_fail_for_several_reasons_are_counted_by_reason() {
        let errors = [ErrorCode::RequestTimedOut, ErrorCode::RequestTimedOut, ErrorCode::UnknownMemberId];
        let failed =
            |error| (3, READER, Observation::CommitFailed { group: Group("readers".into()), generation: 1, error });
        let reported = timeline_of([subscribe()].into_iter().chain(errors.map(failed)));
        assert_eq!(reported, ["readers: 3 commits failed (2 REQUEST_TIMED_OUT, 1 UNKNOWN_MEMBER_ID)"]);
    }

    #[test]
    fn a_group_lags_when_it_leaves_records_unread_for_seconds() {
        let written = |second| {
            let offset = Some(10 * second);
            let acks = Acks::All;
            let latency = Span::ZERO;
            let ok = Observation::SendOk { partition: PARTITION, value: ValueId(second), offset, acks, latency };
            (second, PRODUCER, ok)
        };
        let read = |second, base_offset| {
            let values = [ValueId(0)].into();
            let replica = faultline_types::id::BrokerId(1);
            (second, READER, Observation::Poll { partition: PARTITION, base_offset, values, replica })
        };
        let promptly = (1..20).flat_map(|second| [written(second), read(second, 10 * second)]);
        assert_eq!(timeline_of([subscribe()].into_iter().chain(promptly)), Vec::<String>::new());

        let silent = [subscribe(), written(1), read(1, 10)].into_iter().chain((2..9).map(written));
        let caught_up = [read(9, 80), written(10), written(11)];
        let reported = timeline_of(silent.chain(caught_up));
        assert_eq!(reported.len(), 2, "{reported:#?}");
        assert!(
            reported[0].starts_with("readers falls behind, by up to ")
                && reported[1].starts_with("readers has caught up")
        );

        let role = faultline_types::observation::ReplicaRole::Follower;
        let reason = TruncateReason::DivergingEpoch;
        let lost = Observation::Truncate {
            partition: PARTITION,
            from: 21,
            to: 11,
            high_watermark: 11,
            leader_epoch: 1,
            role,
            reason,
        };
        let read_all = [subscribe(), written(1), read(1, 10), written(2), (3, BROKER, lost)];
        let idle = (4..20).map(|second| (second, READER, subscribe().2));
        assert_eq!(timeline_of(read_all.into_iter().chain(idle)), Vec::<String>::new(), "lost records are no lag");
    }
}
