//! The live timeline: the few events that a user watching a session needs. The report has the complete one.

use std::cmp::Ordering;
use std::collections::{BTreeMap, BTreeSet};

use faultline_analysis::timeline::many;
use faultline_scenario::deployment::Deployment;
use faultline_types::id::{FaultId, Group, ProcessId, TopicPartition};
use faultline_types::observation::{DownCause, GroupState, Observation, Observed, RemovalReason};
use faultline_types::time::{Instant, Span};
use serde::Serialize;

/// Changes of one kind within this time are reported on one line.
const MERGE: Span = Span::from_ms(500);

/// A line of the live timeline.
#[derive(Clone, Debug, PartialEq, Eq, Serialize)]
pub struct Line {
    /// Time since the session began.
    #[serde(rename = "after_ns")]
    pub after: Span,
    /// Its subject, such as `fault` or `leaders`.
    pub topic: &'static str,
    /// The event, without control characters.
    pub text: String,
}

#[derive(Debug)]
pub(crate) struct Timeline {
    deployment: Deployment,
    start: Instant,
    lines: Vec<Line>,
    faults: BTreeMap<FaultId, String>,
    /// The leader of each partition's highest epoch.
    leaders: BTreeMap<TopicPartition, (i32, ProcessId)>,
    /// The size of each ISR, with the leader epoch.
    isr_sizes: BTreeMap<TopicPartition, (i32, usize)>,
    /// Unreported changes: the time of the first, and the partitions.
    changes: BTreeMap<Change, (Instant, BTreeSet<TopicPartition>)>,
    generations: BTreeMap<Group, i32>,
}

#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
enum Change {
    Leader(ProcessId),
    IsrShrinks,
    IsrExpands,
}

/// Replaces control characters, so that a client's text cannot drive a terminal.
pub(crate) fn printable(text: &str) -> String {
    text.replace(char::is_control, "\u{fffd}")
}

impl Timeline {
    pub(crate) fn new(deployment: Deployment, start: Instant) -> Self {
        let (faults, leaders, isr_sizes, changes, generations) = Default::default();
        Self { deployment, start, lines: Vec::new(), faults, leaders, isr_sizes, changes, generations }
    }

    pub(crate) fn add(&mut self, at: Instant, topic: &'static str, text: &str) {
        if at >= self.start {
            self.lines.push(Line { after: at - self.start, topic, text: printable(text) });
        }
    }

    /// Returns the current leader of each partition.
    pub(crate) fn leaders(&self) -> impl Iterator<Item = (TopicPartition, &str)> {
        self.leaders.iter().map(|(partition, (_, leader))| (*partition, self.deployment.name(*leader)))
    }

    pub(crate) fn observe(&mut self, seen: &Observed) {
        let server = self.deployment.process(seen.process).filter(|it| it.is_server()).map(|it| it.name.as_str());
        let (topic, text) = match (&seen.what, server) {
            (Observation::FaultBegin { fault, text, .. }, _) => {
                self.faults.insert(*fault, text.to_string());
                ("fault", format!("{fault} begins: {text}"))
            }
            (Observation::FaultEnd { fault }, _) => {
                ("fault", format!("{fault} ends: {}", self.faults.remove(fault).unwrap_or_default()))
            }
            (Observation::Up, Some(name)) => ("process", format!("{name} starts")),
            (Observation::Down { cause: DownCause::Exited(why), .. }, Some(name)) => {
                ("process", format!("{name} exits: {why}"))
            }
            (Observation::Down { .. }, Some(name)) => ("process", format!("{name} is down")),
            (Observation::ControllerBegin { epoch }, Some(name)) => {
                ("controller", format!("{name} is elected, epoch {epoch}"))
            }
            (Observation::MemberRemoved { group, reason: RemovalReason::SessionTimeout, .. }, _) => {
                ("group", format!("{group}: a member's session expired"))
            }
            (Observation::GroupState { group, state: GroupState::Stable, generation, members, .. }, Some(name))
                if self.generations.insert(group.clone(), *generation) != Some(*generation) =>
            {
                (
                    "group",
                    format!(
                        "{group} is stable at {name}: generation {generation}, {}",
                        many((*members).into(), "member")
                    ),
                )
            }
            (Observation::LeaderBegin { partition, leader_epoch, .. }, _) => {
                return self.on_leader(seen, *partition, *leader_epoch);
            }
            (Observation::IsrLocal { partition, leader_epoch, isr, .. }, _) => {
                return self.on_isr(seen.at, *partition, *leader_epoch, isr.len());
            }
            (Observation::LogDeleted { partition, .. }, _) => {
                return self.leaders.retain(|of, (_, leader)| (of, *leader) != (partition, seen.process));
            }
            _ => return,
        };
        self.add(seen.at, topic, &text);
    }

    fn on_leader(&mut self, seen: &Observed, partition: TopicPartition, epoch: i32) {
        let known = self.leaders.entry(partition).or_insert((epoch, seen.process));
        if epoch > known.0 && std::mem::replace(known, (epoch, seen.process)).1 != seen.process {
            self.count(seen.at, Change::Leader(seen.process), partition);
        }
    }

    fn on_isr(&mut self, at: Instant, partition: TopicPartition, epoch: i32, size: usize) {
        let known = self.isr_sizes.entry(partition).or_insert((epoch, size));
        // A stale leader's ISR is not the partition's.
        match (epoch >= known.0).then(|| size.cmp(&std::mem::replace(known, (epoch, size)).1)) {
            Some(Ordering::Less) => self.count(at, Change::IsrShrinks, partition),
            Some(Ordering::Greater) => self.count(at, Change::IsrExpands, partition),
            _ => {}
        }
    }

    fn count(&mut self, at: Instant, change: Change, partition: TopicPartition) {
        self.changes.entry(change).or_insert((at, BTreeSet::new())).1.insert(partition);
    }

    /// Removes and returns the lines up to `now`.
    pub(crate) fn take(&mut self, now: Instant) -> Vec<Line> {
        let due: Vec<_> = self.changes.extract_if(.., |_, (since, _)| now - *since >= MERGE).collect();
        for (change, (at, partitions)) in due {
            let partitions = many(partitions.len() as u64, "partition");
            match change {
                Change::Leader(id) => {
                    self.add(at, "leaders", &format!("{} takes over {partitions}", self.deployment.name(id)));
                }
                Change::IsrShrinks => self.add(at, "isr", &format!("the ISR shrinks in {partitions}")),
                Change::IsrExpands => self.add(at, "isr", &format!("the ISR expands in {partitions}")),
            }
        }
        // Later lines wait for the changes that are still being counted, so that the output stays in order.
        let pending = self.changes.values().map(|(since, _)| since.since(self.start)).min();
        self.lines.sort_by_key(|line| line.after);
        self.lines.extract_if(.., |line| pending.is_none_or(|pending| line.after <= pending)).collect()
    }
}
