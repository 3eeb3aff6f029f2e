//! The live timeline: the few events that a user watching a session needs. The report has the complete one.

use std::cmp::Ordering;
use std::collections::BTreeMap;

use faultline_analysis::timeline::many;
use faultline_scenario::deployment::Deployment;
use faultline_types::id::{FaultId, Group, ProcessId, TopicPartition};
use faultline_types::observation::{DownCause, GroupState, Observation, Observed, RemovalReason};
use faultline_types::time::{Instant, Span};
use serde::Serialize;

/// A broker's changes of leadership or of ISRs within this time are reported on one line.
const MERGE: Span = Span::from_ms(200);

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
    isr_sizes: BTreeMap<TopicPartition, usize>,
    /// Unreported changes by broker, topic and verb: the time of the first, and their number.
    changes: BTreeMap<(ProcessId, &'static str, &'static str), (Instant, u64)>,
    generations: BTreeMap<Group, i32>,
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
            (Observation::IsrLocal { partition, isr, .. }, _) => {
                return match self.isr_sizes.insert(*partition, isr.len()).map(|before| isr.len().cmp(&before)) {
                    Some(Ordering::Less) => self.count(seen, "isr", "shrinks the ISR of"),
                    Some(Ordering::Greater) => self.count(seen, "isr", "expands the ISR of"),
                    _ => {}
                };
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
            self.count(seen, "leaders", "takes over");
        }
    }

    fn count(&mut self, seen: &Observed, topic: &'static str, verb: &'static str) {
        self.changes.entry((seen.process, topic, verb)).or_insert((seen.at, 0)).1 += 1;
    }

    /// Removes and returns the lines up to `now`.
    pub(crate) fn take(&mut self, now: Instant) -> Vec<Line> {
        let due: Vec<_> = self.changes.extract_if(.., |_, (since, _)| now - *since >= MERGE).collect();
        for ((leader, topic, verb), (at, count)) in due {
            self.add(at, topic, &format!("{} {verb} {}", self.deployment.name(leader), many(count, "partition")));
        }
        std::mem::take(&mut self.lines)
    }
}
