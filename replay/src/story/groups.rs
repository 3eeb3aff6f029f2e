//! The story of consumer groups: who coordinates them, who comes and goes, whether commits are kept, and how far readers lag.

use std::collections::{BTreeMap, VecDeque};

use models::id::{Group, ProcessId, TopicPartition};
use models::observation::{GroupState, Observation, Observed, RemovalReason};
use models::time::{Instant, Span};

use super::errors::Errors;
use super::many;
use super::names::Names;
use super::timeline::{Line, OUTAGE};

/// Lags are looked at this often.
const LOOK: Span = Span::from_secs(1);

/// Collects it.
#[derive(Clone, Debug)]
pub struct GroupStory {
    names: Names,
    lines: Vec<Line>,
    /// Where each process's positions count.
    members: BTreeMap<ProcessId, Group>,
    groups: BTreeMap<Group, Reading>,
    /// Behind the last acknowledged record of each partition: now, and at the last looks, the newest last.
    ends: BTreeMap<TopicPartition, u64>,
    looks: VecDeque<BTreeMap<TopicPartition, u64>>,
    looked_at: Instant,
}

/// One group.
#[derive(Clone, Debug, Default)]
struct Reading {
    coordinator: Option<(ProcessId, TopicPartition)>,
    positions: BTreeMap<TopicPartition, u64>,
    lag: Option<Episode>,
    /// Commits that have failed since the last one was accepted, with their line.
    failing: Option<(usize, Errors)>,
}

/// A lag that lasts, with its line, which tells the worst of it.
#[derive(Clone, Copy, Debug)]
struct Episode {
    line: usize,
    worst: u64,
}

impl GroupStory {
    /// A story that has not begun.
    pub fn new(names: Names) -> Self {
        Self {
            names,
            lines: Vec::new(),
            members: BTreeMap::new(),
            groups: BTreeMap::new(),
            ends: BTreeMap::new(),
            looks: VecDeque::new(),
            looked_at: Instant::ZERO,
        }
    }

    /// Takes an observation.
    pub fn observe(&mut self, seen: &Observed) {
        let (at, who) = (seen.at, seen.process);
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
            Observation::Poll { partition, base_offset, values, .. } => {
                self.reads(who, *partition, base_offset + values.len() as u64);
            }
            Observation::FirstPosition { partition, offset } => self.reads(who, *partition, *offset),
            Observation::Down { .. } => self.lose_coordinator(at, who, None),
            Observation::CoordinatorUnloaded { partition, .. } => self.lose_coordinator(at, who, Some(*partition)),
            Observation::CommitFailed { group, error, .. } => {
                let reading = self.groups.entry(group.clone()).or_default();
                let (line, errors) = reading.failing.get_or_insert_with(|| (self.lines.len(), Errors::default()));
                errors.add(*error);
                let (line, text) = (*line, format!("{group}: {} failed ({errors})", many(errors.count(), "commit")));
                self.tell(at, line, text);
            }
            Observation::CommitAccepted { group, .. } => {
                let failed = self.groups.get_mut(group).and_then(|reading| reading.failing.take());
                if let Some((line, _)) = failed {
                    let text = format!("{group} commits again, after {}", at - self.lines[line].at);
                    self.line(at, text);
                }
            }
            what => self.on_coordinator(at, who, what),
        }
        if at.since(self.looked_at) >= LOOK {
            self.look(at);
        }
    }

    /// The lines so far, if the story ends `now`.
    pub fn finish(mut self, now: Instant) -> Vec<Line> {
        let behind = self.groups.iter().filter_map(|(group, reading)| Some((group.clone(), reading.lag?)));
        for (group, Episode { line, .. }) in behind.collect::<Vec<_>>() {
            self.line(now, format!("{group} has not caught up, after {}", now - self.lines[line].at));
        }
        self.lines
    }

    fn reads(&mut self, who: ProcessId, partition: TopicPartition, position: u64) {
        if let Some(group) = self.members.get(&who) {
            self.groups.entry(group.clone()).or_default().positions.insert(partition, position);
        }
    }

    /// A broker coordinates nothing any more, or not the groups of that partition.
    fn lose_coordinator(&mut self, at: Instant, who: ProcessId, of: Option<TopicPartition>) {
        let lost = |(coordinator, partition): (ProcessId, TopicPartition)| {
            coordinator == who && of.is_none_or(|of| of == partition)
        };
        for (group, reading) in &mut self.groups {
            if reading.coordinator.take_if(|coordinator| lost(*coordinator)).is_some() {
                let text = format!("{group} has lost its coordinator, {}", self.names.process(who));
                self.lines.push(Line { at, until: at, topic: "group", text });
            }
        }
    }

    fn on_coordinator(&mut self, at: Instant, process: ProcessId, what: &Observation) {
        let who = self.names.process(process);
        let text = match what {
            Observation::CoordinatorLoaded { partition, leader_epoch, groups, offsets } if *groups > 0 => {
                let of = format!(
                    "{} with {}",
                    many((*groups).into(), "group"),
                    many((*offsets).into(), "committed position")
                );
                format!("{who} coordinates {partition} from epoch {leader_epoch} on: {of}")
            }
            Observation::GroupState { partition, group, state, generation, members } => {
                self.groups.entry(group.clone()).or_default().coordinator = Some((process, *partition));
                if *state != GroupState::PreparingRebalance {
                    return;
                }
                format!("{group} rebalances at {who}: generation {generation}, {}", many((*members).into(), "member"))
            }
            Observation::GroupAssigned { group, generation, assignment } => {
                format!(
                    "{group} is stable at {who}: generation {generation}, {}",
                    many(assignment.len() as u64, "member")
                )
            }
            Observation::MemberRemoved { group, member, reason, .. } => {
                let why = match reason {
                    RemovalReason::SessionTimeout => "was silent",
                    RemovalReason::NotRejoined => "did not join in time",
                    RemovalReason::NotSynced => "did not ask for its share",
                    RemovalReason::Left => "left",
                };
                format!("{group} loses {member} at {who}: it {why}")
            }
            _ => return,
        };
        self.line(at, text);
    }

    /// Looks which groups have left records unread for as long as an outage takes to be told.
    fn look(&mut self, now: Instant) {
        self.looked_at = now;
        self.looks.push_back(self.ends.clone());
        if self.looks.len() as u64 * LOOK.as_ns() <= OUTAGE.as_ns() {
            return;
        }
        let Some(old) = self.looks.pop_front() else { return };
        let mut told = Vec::new();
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
                (None, true) => told.push((group.clone(), None, unread)),
                (Some(lag), true) => {
                    let worst = lag.worst.max(unread);
                    self.lines[lag.line].text = format!("{group} falls behind, by up to {}", many(worst, "record"));
                    reading.lag = Some(Episode { worst, ..lag });
                }
                (Some(lag), false) => told.push((group.clone(), Some(lag), 0)),
                (None, false) => {}
            }
        }
        for (group, ended, unread) in told {
            match ended {
                Some(Episode { line, .. }) => {
                    let text = format!("{group} has caught up, after {}", now - self.lines[line].at);
                    self.line(now, text);
                }
                None => {
                    let line = self.lines.len();
                    self.line(now, format!("{group} falls behind, by up to {}", many(unread, "record")));
                    self.groups.entry(group).or_default().lag = Some(Episode { line, worst: unread });
                }
            }
        }
    }

    fn line(&mut self, at: Instant, text: String) {
        self.lines.push(Line { at, until: at, topic: "group", text });
    }

    /// Writes a line, or says more in it.
    fn tell(&mut self, at: Instant, line: usize, text: String) {
        match self.lines.get_mut(line) {
            Some(line) => (line.until, line.text) = (at, text),
            None => self.line(at, text),
        }
    }
}

#[cfg(test)]
mod tests {
    use models::id::{Topic, ValueId};
    use models::kafka::config::Acks;
    use models::kafka::protocol::ErrorCode;
    use models::observation::DownCause;

    use super::*;

    const PARTITION: TopicPartition = TopicPartition { topic: Topic(0), partition: 0 };
    const BROKER: ProcessId = ProcessId(0);
    const PRODUCER: ProcessId = ProcessId(1);
    const READER: ProcessId = ProcessId(2);

    fn story(seen: impl IntoIterator<Item = (u64, ProcessId, Observation)>) -> Vec<String> {
        let names = ["broker1", "producer", "reader"].map(str::to_owned);
        let mut story = GroupStory::new(Names::new(names));
        let at = |second| Instant::ZERO + Span::from_secs(second);
        for (second, process, what) in seen {
            story.observe(&Observed { at: at(second), process, incarnation: 1, what });
        }
        story.finish(at(99)).into_iter().map(|line| line.text).collect()
    }

    fn subscribe() -> (u64, ProcessId, Observation) {
        (0, READER, Observation::Subscribe { group: Group("readers".into()), topics: [Topic(0)].into() })
    }

    #[test]
    fn a_coordinator_that_is_gone_and_commits_that_fail_are_told_once() {
        let group = || Group("readers".into());
        let home = TopicPartition { topic: Topic::CONSUMER_OFFSETS, partition: 7 };
        let state = GroupState::Stable;
        let stable = Observation::GroupState { partition: home, group: group(), state, generation: 1, members: 1 };
        let failed = || Observation::CommitFailed { group: group(), generation: 1, error: ErrorCode::RequestTimedOut };
        let down = Observation::Down { lossy: false, cause: DownCause::Killed };
        let told = story([
            subscribe(),
            (1, BROKER, stable),
            (2, BROKER, down.clone()),
            (3, READER, failed()),
            (4, READER, failed()),
            (5, BROKER, down),
        ]);
        assert_eq!(told, ["readers has lost its coordinator, broker1", "readers: 2 commits failed (RequestTimedOut)"]);
    }

    #[test]
    fn commits_that_fail_for_several_reasons_are_counted_by_reason() {
        let errors = [ErrorCode::RequestTimedOut, ErrorCode::RequestTimedOut, ErrorCode::UnknownMemberId];
        let failed =
            |error| (3, READER, Observation::CommitFailed { group: Group("readers".into()), generation: 1, error });
        let told = story([subscribe()].into_iter().chain(errors.map(failed)));
        assert_eq!(told, ["readers: 3 commits failed (2 RequestTimedOut, 1 UnknownMemberId)"]);
    }

    #[test]
    fn a_group_lags_when_it_leaves_records_unread_for_seconds() {
        let written = |second| {
            let (offset, acks, latency) = (Some(10 * second), Acks::All, Span::ZERO);
            let ok = Observation::SendOk { partition: PARTITION, value: ValueId(second), offset, acks, latency };
            (second, PRODUCER, ok)
        };
        let read = |second, base_offset| {
            let (values, replica) = ([ValueId(0)].into(), models::id::BrokerId(1));
            (second, READER, Observation::Poll { partition: PARTITION, base_offset, values, replica })
        };
        let promptly = (1..20).flat_map(|second| [written(second), read(second, 10 * second)]);
        assert_eq!(story([subscribe()].into_iter().chain(promptly)), Vec::<String>::new());

        let silent = [subscribe(), written(1), read(1, 10)].into_iter().chain((2..9).map(written));
        let caught_up = [read(9, 80), written(10), written(11)];
        let told = story(silent.chain(caught_up));
        assert_eq!(told.len(), 2, "{told:#?}");
        assert!(told[0].starts_with("readers falls behind, by up to ") && told[1].starts_with("readers has caught up"));
    }
}
