//! The account of a split brain: both controllers, why the first did not know of the second, and what fenced it.

mod beats;

use std::fmt::Write as _;

use faultline_analysis::timeline::builder::Line;
use faultline_analysis::timeline::{about, many};
use faultline_engine::kernel::Observer;
use faultline_scenario::Scenario;
use faultline_scenario::deployment::{Deployment, Process, ProcessKind};
use faultline_types::id::ProcessId;
use faultline_types::observation::{Observation, Observed, QuorumRole, ZkClientState, ZkRole};
use faultline_types::time::{Instant, Span};

use crate::hosted::is_whole;
use crate::result::RunResult;
use crate::text::details::rows;
use crate::text::moment;

/// Maximum number of periods to describe.
const MAX_OVERLAPS: usize = 3;
/// The topics of the timeline that concern controllers.
const TOPICS: [&str; 5] = ["fault", "session", "zookeeper", "quorum", "controller"];

/// Follows the controllers of a run.
#[derive(Debug)]
pub struct SplitBrains<'a> {
    scenario: &'a Scenario,
    deployment: Deployment,
    /// The observations on controllers, their sessions and their quorums.
    log: Vec<Observed>,
    /// The active controllers, each with the time of its election.
    active: Vec<(ProcessId, Instant)>,
    overlaps: Vec<Overlap>,
}

/// A period in which two controllers were active.
#[derive(Clone, Copy, Debug)]
struct Overlap {
    stale: ProcessId,
    /// Time of the stale controller's election.
    elected: Instant,
    new: ProcessId,
    from: Instant,
    /// [`Instant::MAX`] if it lasted to the end of the run.
    until: Instant,
    /// The controller that ended it by stopping.
    ended_by: Option<ProcessId>,
}

/// The expiry of a controller's ZooKeeper session.
struct Expiry {
    leader: ProcessId,
    at: Instant,
    timeout: Span,
    /// Time at which the leader noticed that it had no quorum, if that was before the expiry was committed.
    resigned: Option<Instant>,
}

impl Observer for SplitBrains<'_> {
    fn observe(&mut self, seen: &Observed) {
        let process = seen.process;
        match seen.what {
            Observation::ActiveController { active: true }
                if self.active.iter().all(|(other, _)| *other != process) =>
            {
                for &(stale, elected) in &self.active {
                    if self.process(stale).cluster == self.process(process).cluster {
                        let (from, until) = (seen.at, Instant::MAX);
                        self.overlaps.push(Overlap { stale, elected, new: process, from, until, ended_by: None });
                    }
                }
                self.active.push((process, seen.at));
            }
            Observation::ActiveController { active: false } | Observation::Down { .. } => {
                self.active.retain(|(other, _)| *other != process);
                let open = self.overlaps.iter_mut().filter(|overlap| overlap.ended_by.is_none());
                for overlap in open.filter(|overlap| [overlap.stale, overlap.new].contains(&process)) {
                    (overlap.until, overlap.ended_by) = (seen.at, Some(process));
                }
            }
            Observation::Pause
            | Observation::Resume
            | Observation::ControllerBegin { .. }
            | Observation::ControlRequest { applied: false, .. }
            | Observation::QuorumRole { .. }
            | Observation::ZkRole { .. }
            | Observation::ZkClient { .. }
            | Observation::ZkSessionExpiring { .. }
            | Observation::ZkSessionClosed { .. } => {}
            _ => return,
        }
        self.log.push(seen.clone());
    }
}

impl<'a> SplitBrains<'a> {
    /// Creates the observer for a run of `scenario`.
    pub fn new(scenario: &'a Scenario) -> Self {
        Self { scenario, deployment: scenario.deployment(), log: Vec::new(), active: Vec::new(), overlaps: Vec::new() }
    }

    /// Formats the first periods with two controllers, and the events up to their end; empty if there was none.
    pub fn text(&self, result: &RunResult, timeline: &[Line]) -> String {
        let start = self.start();
        let all: Vec<&Overlap> = self.after_warm_up().collect();
        let shown = &all[..all.len().min(MAX_OVERLAPS)];
        let Some(end) = shown.iter().map(|overlap| overlap.until).max() else { return String::new() };

        let mut out = String::new();
        for (number, overlap) in (1..).zip(shown) {
            let number = if all.len() > 1 { format!(" {number} of {}", all.len()) } else { String::new() };
            let _ = writeln!(out, "\nSplit brain{number}");
            let overlap = &self.by_epoch(overlap);
            rows(&mut out, "Active", [self.controllers(overlap)]);
            rows(&mut out, "Election", [self.election(overlap)]);
            rows(&mut out, "Unaware", [self.unawareness(overlap)]);
            rows(&mut out, "Fencing", [self.fencing(overlap, result)]);
            rows(&mut out, "End", self.end(overlap));
        }

        out.push_str("\nEvents of the split brain (in seconds from the end of the warm-up)\n");
        for line in timeline.iter().filter(|line| (start..=end).contains(&line.at) && TOPICS.contains(&line.topic)) {
            let _ = writeln!(out, "  {:>10}  {:<10} {}", moment(line.at, start), line.topic, line.text);
        }
        out
    }

    /// Returns the mechanism of the first split brain, as a stable id and as text.
    pub(crate) fn mechanism(&self) -> Option<(&'static str, String)> {
        let overlap = &self.by_epoch(self.after_warm_up().next()?);
        if self.paused_since(overlap).is_some() {
            return Some(("paused", self.unawareness(overlap)));
        }
        if self.expiry(overlap).is_some_and(|expiry| expiry.resigned.is_some()) {
            return Some(("expired-without-quorum", self.election(overlap)));
        }
        // The other mechanisms differ in the state of a ZooKeeper client, which whole Kafka does not show.
        if is_whole(self.scenario) {
            return None;
        }

        let id = match self.session_state(overlap.stale, overlap.from) {
            Some((_, ZkClientState::Disconnected)) => "disconnected",
            _ => "not-notified",
        };
        Some((id, self.unawareness(overlap)))
    }

    fn after_warm_up(&self) -> impl Iterator<Item = &Overlap> {
        self.overlaps.iter().filter(|overlap| overlap.until > overlap.from.max(self.start()))
    }

    /// Swaps the roles if the controller that became active last has the older epoch: it learned late of its election.
    fn by_epoch(&self, overlap: &Overlap) -> Overlap {
        // The epochs of the two kinds of controller are unrelated.
        if matches!(self.kinds(overlap), [true, false] | [false, true]) {
            return *overlap;
        }
        match (self.epoch(overlap.stale, overlap), self.epoch(overlap.new, overlap)) {
            (Some(first), Some(second)) if second < first => {
                Overlap { stale: overlap.new, new: overlap.stale, elected: overlap.from, ..*overlap }
            }
            _ => *overlap,
        }
    }

    fn controllers(&self, overlap: &Overlap) -> String {
        let [stale, new] = [overlap.stale, overlap.new].map(|id| {
            let Process { name, host, .. } = self.process(id);
            let epoch = self.epoch(id, overlap).map(|epoch| format!(" (epoch {epoch})")).unwrap_or_default();
            format!("{name} in {}{epoch}", self.scenario.topology.site_name_of(*host))
        });
        let length = match overlap.ended_by {
            Some(_) => format!("for {}", about(overlap.until - overlap.from)),
            None => "until the end of the run".to_owned(),
        };
        format!("{stale} and {new}, from {} {length}", self.time(overlap.from))
    }

    /// Describes why a second controller could be elected.
    fn election(&self, overlap: &Overlap) -> String {
        let [stale, new] = [overlap.stale, overlap.new].map(|id| self.deployment.name(id));
        match self.kinds(overlap) {
            [true, true] => return format!("A majority of the voters elected {new} in a new epoch, without {stale}."),
            [false, true] => return format!("{new} replaced /controller to take over from ZooKeeper mode."),
            [true, false] => {
                return format!("{new} found no /controller znode, although the KRaft quorum was running.");
            }
            [false, false] => {}
        }

        let Some(Expiry { leader, at, timeout, resigned }) = self.expiry(overlap) else {
            return format!("{new} found no /controller znode, although ZooKeeper had not expired {stale}'s session.");
        };
        let leader = self.deployment.name(leader);
        let mut text = format!(
            "ZooKeeper leader {leader} expired {stale}'s session at {}, after {} without a heartbeat \
             (zookeeper.session.timeout.ms).",
            self.time(at),
            about(timeout)
        );

        if let Some(resigned) = resigned {
            let config = self.cluster(overlap).cluster.zookeeper.config;
            let (limit, tick) = (config.sync_limit, config.tick_time);
            let _ = write!(
                text,
                " {leader} had no quorum, but kept leading until {}: it takes up to (syncLimit {limit} + 1) x tickTime \
                 {tick} ms = {} to notice. The next quorum committed the expiry.",
                self.time(resigned),
                about(Span::from_ms((u64::from(limit) + 1) * u64::from(tick)))
            );
        }
        format!("{text} That deleted /controller, and {new} created it again.")
    }

    /// Describes why the stale controller did not know of its successor.
    fn unawareness(&self, overlap: &Overlap) -> String {
        let stale = self.deployment.name(overlap.stale);
        if let Some(since) = self.paused_since(overlap) {
            return format!("{stale} had been paused since {}, so it handled no message or timer.", self.time(since));
        }
        if self.is_kraft(overlap) {
            return format!("{stale} had not yet handled any message with the new epoch.");
        }
        if is_whole(self.scenario) {
            return format!("The state of {stale}'s ZooKeeper client is not observed; see its log.");
        }
        match self.session_state(overlap.stale, overlap.from) {
            Some((since, ZkClientState::Disconnected)) => format!(
                "{stale} had been disconnected from ZooKeeper since {}. A disconnected controller does not resign, since \
                 its session may still be alive.",
                self.time(since)
            ),
            Some((since, ZkClientState::Expired)) => format!(
                "{stale}'s ZooKeeper client reported the expiry at {}, but the controller's event thread had not handled it.",
                self.time(since)
            ),
            _ => {
                let disconnection = self.between(overlap.from, overlap.until).find(|seen| {
                    seen.process == overlap.stale
                        && matches!(seen.what, Observation::ZkClient { state: ZkClientState::Disconnected, .. })
                });
                let rest = match disconnection {
                    Some(seen) => format!("until {}. A disconnected controller does not resign", self.time(seen.at)),
                    None => "at the election, and no notification had been handled".to_owned(),
                };
                format!("{stale}'s ZooKeeper client seemed connected {rest}.")
            }
        }
    }

    fn fencing(&self, overlap: &Overlap, result: &RunResult) -> String {
        let stale = self.deployment.name(overlap.stale);
        match result.impact.stale_controller_fenced {
            Some(true) => {}
            Some(false) => return "Fencing failed in this run; see the violated invariants.".to_owned(),
            None => return "Fencing could not be checked in this run.".to_owned(),
        }

        if self.is_kraft(overlap) {
            return format!("The leader epoch: a majority had left that of {stale}, so it could commit no new record.");
        }

        let epoch = self.epoch(overlap.stale, overlap);
        let cluster = self.process(overlap.stale).cluster;
        let rejected = self.log.iter().filter(|seen| {
            self.process(seen.process).cluster == cluster
                && matches!(seen.what, Observation::ControlRequest { controller_epoch, known_controller_epoch, .. }
                    if Some(controller_epoch) == epoch && controller_epoch < known_controller_epoch)
        });
        format!(
            "The controller epoch: brokers that know the new one reject requests of {stale} with STALE_CONTROLLER_EPOCH \
             ({} here). {stale} changed nothing in ZooKeeper.",
            many(rejected.count() as u64, "request")
        )
    }

    fn end(&self, overlap: &Overlap) -> Option<String> {
        Some(format!("{} at {}.", self.ending(overlap)?, self.time(overlap.until)))
    }

    /// Returns a clause on the controller that ended the period.
    fn ending(&self, overlap: &Overlap) -> Option<String> {
        let process = overlap.ended_by?;
        let is_down = self
            .between(overlap.until, overlap.until)
            .any(|seen| seen.process == process && matches!(seen.what, Observation::Down { .. }));
        let role = self.latest(process, overlap.until, |what| match what {
            Observation::QuorumRole { role, epoch, .. } => Some((*role, *epoch)),
            _ => None,
        });

        let how = match (role, self.session_state(process, overlap.until)) {
            _ if is_down => "went down".to_owned(),
            (Some((_, (_, epoch))), _) if Some(epoch) > self.epoch(process, overlap) => {
                format!("learned of epoch {epoch} and resigned")
            }
            (Some((_, (QuorumRole::Resigned, _))), _) => "resigned by itself".to_owned(),
            (_, Some((_, ZkClientState::Expired))) => "learned that its session had expired, and resigned".to_owned(),
            _ => "resigned".to_owned(),
        };
        Some(format!("{} {how}", self.deployment.name(process)))
    }

    fn expiry(&self, overlap: &Overlap) -> Option<Expiry> {
        let (_, own) = self.latest(overlap.stale, overlap.elected, |what| match what {
            Observation::ZkClient { session, .. } => Some(*session),
            _ => None,
        })?;

        let cluster = self.process(overlap.stale).cluster;
        let since = |at| self.between(at, overlap.from).filter(|seen| self.process(seen.process).cluster == cluster);
        let (leader, at, timeout) = since(Instant::ZERO).rev().find_map(|seen| match seen.what {
            Observation::ZkSessionExpiring { session, timeout, .. } if session == own => {
                Some((seen.process, seen.at, timeout))
            }
            _ => None,
        })?;

        let resigned = since(at)
            .take_while(|seen| !matches!(seen.what, Observation::ZkSessionClosed { session, .. } if session == own))
            .find(|seen| {
                seen.process == leader && matches!(seen.what, Observation::ZkRole { role: ZkRole::Looking, .. })
            });
        Some(Expiry { leader, at, timeout, resigned: resigned.map(|seen| seen.at) })
    }

    fn paused_since(&self, overlap: &Overlap) -> Option<Instant> {
        let (since, is_paused) = self.latest(overlap.stale, overlap.from, |what| match what {
            Observation::Pause => Some(true),
            Observation::Resume | Observation::Down { .. } => Some(false),
            _ => None,
        })?;
        is_paused.then_some(since)
    }

    fn epoch(&self, process: ProcessId, overlap: &Overlap) -> Option<i32> {
        let epoch = self.latest(process, overlap.from, |what| match what {
            Observation::ControllerBegin { epoch }
            | Observation::QuorumRole { role: QuorumRole::Leader, epoch, .. } => Some(*epoch),
            _ => None,
        });
        epoch.map(|(_, epoch)| epoch)
    }

    fn session_state(&self, process: ProcessId, at: Instant) -> Option<(Instant, ZkClientState)> {
        self.latest(process, at, |what| match what {
            Observation::ZkClient { state, .. } => Some(*state),
            _ => None,
        })
    }

    /// Returns the last value that `read` finds among the observations of a process up to `at`, with its time.
    fn latest<T>(
        &self,
        process: ProcessId,
        at: Instant,
        read: impl Fn(&Observation) -> Option<T>,
    ) -> Option<(Instant, T)> {
        let own = self.between(Instant::ZERO, at).filter(|seen| seen.process == process);
        own.rev().find_map(|seen| Some((seen.at, read(&seen.what)?)))
    }

    fn between(&self, from: Instant, until: Instant) -> impl DoubleEndedIterator<Item = &Observed> {
        self.log.iter().filter(move |seen| (from..=until).contains(&seen.at))
    }

    fn process(&self, id: ProcessId) -> &Process {
        &self.deployment.processes[usize::from(id.0)]
    }

    fn cluster(&self, overlap: &Overlap) -> Scenario {
        self.scenario.seen_from(self.process(overlap.stale).cluster)
    }

    fn is_kraft(&self, overlap: &Overlap) -> bool {
        self.kinds(overlap) == [true; 2]
    }

    /// Returns whether the stale and the new controller are KRaft controllers. They differ only in a migration.
    fn kinds(&self, overlap: &Overlap) -> [bool; 2] {
        [overlap.stale, overlap.new].map(|id| matches!(self.process(id).kind, ProcessKind::Controller { .. }))
    }

    fn start(&self) -> Instant {
        Instant::ZERO + self.scenario.phases.warm_up
    }

    fn time(&self, at: Instant) -> String {
        format!("{} s", moment(at, self.start()))
    }
}
