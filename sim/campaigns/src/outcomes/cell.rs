//! One cell of the table of outcomes: one scenario over many seeds.

use std::collections::BTreeMap;
use std::ops::ControlFlow;
use std::sync::Arc;

use faultline_analysis::checks::checker::CheckResults;
use faultline_analysis::impact::{Recorder, describe_faults};
use faultline_analysis::timeline::{about, grouped, many};
use faultline_engine::kernel::waits::{Inspecting, Tee};
use faultline_invariants::{Invariant, Outcome};
use faultline_report::plan::Plan;
use faultline_report::rerun::{allowance, bugs};
use faultline_report::result::Kind;
use faultline_report::result::RunResult;
use faultline_report::result::answer::Status;
use faultline_report::result::gates::Gates;
use faultline_report::result::scorecard::Scorecard;
use faultline_run::run::Run;
use faultline_scenario::Scenario;
use faultline_scenario::schedule::Schedule;
use faultline_types::observation::{Observation, Observed};
use faultline_types::time::{Instant, Span};

use crate::tally::Tally;

/// Maximum number of violated invariants that a cell names; the rest are counted.
const MAX_NAMED: usize = 2;

/// State of the cluster at the end of a run.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
enum FinalState {
    Recovered,
    NoController,
    SeveralControllers,
    /// One controller is active but does not act.
    InertController,
    /// ZooKeeper does not serve, or no write to it succeeds.
    ZooKeeperStalled,
    /// The controller works, but another liveness invariant does not hold.
    Impaired,
}

impl FinalState {
    fn of(results: &CheckResults) -> Self {
        // After a permanent fault, a liveness invariant may fail to hold without that counting as a violation. Include
        // both cases.
        let fails = |invariant| {
            let mut reports = results.reports.iter().filter(|report| report.law == invariant);
            reports.any(|report| report.permitted > 0 || matches!(report.outcome, Outcome::Broken(_)))
        };
        match results.controllers_at_end {
            _ if fails(Invariant::ZkQuorum) => Self::ZooKeeperStalled,
            0 => Self::NoController,
            1 if fails(Invariant::OneController) => Self::InertController,
            _ if fails(Invariant::OneController) => Self::SeveralControllers,
            _ if results.recovery.is_none() => Self::Impaired,
            _ => Self::Recovered,
        }
    }

    fn text(self) -> &'static str {
        match self {
            Self::Recovered => "recovers",
            Self::NoController => "no controller",
            Self::SeveralControllers => "two controllers",
            Self::InertController => "controller does not act",
            Self::ZooKeeperStalled => "ZooKeeper does not serve",
            Self::Impaired => "does not recover",
        }
    }
}

/// Result of one run.
pub struct Ended {
    metrics: Scorecard,
    state: FinalState,
    /// Whether the longest stall was still in progress when its producer stopped or the run ended.
    is_outage_open: bool,
    no_controller: Span,
    /// Time for which each site's monitoring saw no controller, one controller, and several controllers.
    shown: BTreeMap<Arc<str>, [Span; 3]>,
    session_expired: bool,
    controller_changed: bool,
    violations: Vec<(Invariant, String)>,
}

impl Ended {
    /// Returns the figures of the run, with its status.
    pub fn scorecard(&self) -> &Scorecard {
        &self.metrics
    }

    /// Runs the scenario to its end, continuing after violations.
    pub fn of(scenario: &Arc<Scenario>, seed: u64, gates: &Gates) -> Self {
        let schedule = Schedule::draw(scenario, seed);
        let run = Run::new(scenario.clone(), seed, &schedule).beyond_violations();
        let start = run.start();
        let mut shown = Shown::default();
        let mut recorder = Recorder::new(scenario);
        describe_faults(&mut recorder, &schedule);
        let mut observe = |seen: &Observed| shown.observe(seen, start);
        let mut finished =
            run.finish(&mut Tee(&mut Inspecting(&mut recorder), &mut observe), &mut |_| ControlFlow::Continue(()));

        let mut result = RunResult::new(scenario, &finished, recorder);
        let plan = Plan::new(scenario.clone(), seed.into());
        allowance::enforce(&plan, &mut finished, &mut result, gates);
        if result.findings()[0].kind == Kind::Invariant && result.status() == Status::Fail {
            bugs::attribute(&plan, &finished, &mut result);
        }

        let results = &finished.judgement;
        Self {
            metrics: result.scorecard(),
            state: FinalState::of(results),
            is_outage_open: result.impact.worst_stall().is_some_and(|stall| !stall.resumed),
            no_controller: result.impact.no_controller,
            shown: shown.finish(finished.outcome.ended, start),
            session_expired: results.coverage.session_expired,
            controller_changed: results.coverage.controller_changed,
            violations: results
                .broken()
                .map(|(_, violation)| {
                    (violation.law, result.topics.for_violation(violation.law).translate(&violation.what))
                })
                .collect(),
        }
    }
}

/// Number of runs in which a condition occurred, and its longest total time in one run.
#[derive(Clone, Copy, Default)]
struct Occurrences {
    runs: u64,
    longest: Span,
}

impl Occurrences {
    fn add(&mut self, time: Span) {
        self.runs += u64::from(time > Span::ZERO);
        self.longest = self.longest.max(time);
    }
}

/// Results of all runs of one cell.
#[derive(Default)]
pub struct Cell {
    pub(super) tally: Tally,
    states: BTreeMap<FinalState, u64>,
    is_outage_open: bool,
    /// Occurrences of no active controller, and of several active controllers.
    controllers: [Occurrences; 2],
    /// The same two conditions, as seen by each site's monitoring.
    shown: BTreeMap<Arc<str>, [Occurrences; 2]>,
    sessions_expired: u64,
    controllers_changed: u64,
    /// Violated invariants by label, each with its number of runs, its first seed, and the violation in that seed.
    pub(super) violations: BTreeMap<&'static str, (u64, u64, String)>,
}

impl Cell {
    /// Adds a run. Seeds must be added in ascending order.
    pub fn add(&mut self, seed: u64, ended: Ended) {
        self.sessions_expired += u64::from(ended.session_expired);
        self.controllers_changed += u64::from(ended.controller_changed);
        *self.states.entry(ended.state).or_default() += 1;
        self.is_outage_open |= ended.is_outage_open;

        self.controllers[0].add(ended.no_controller);
        self.controllers[1].add(ended.metrics.split_brain_ns);
        for (site, [none, _, several]) in ended.shown {
            let shown = self.shown.entry(site).or_default();
            shown[0].add(none);
            shown[1].add(several);
        }

        for (invariant, what) in ended.violations {
            self.violations.entry(invariant.label()).or_insert((0, seed, what)).0 += 1;
        }
        self.tally.0.push((seed, ended.metrics));
    }

    /// Returns the status, the outages, the lost records, and every other harm that occurred.
    pub(super) fn impact(&self) -> Vec<String> {
        let tally = &self.tally;
        let outage = match tally.max(|run| run.write_outage_ns) {
            Span::ZERO => "no outage".to_owned(),
            outage if self.is_outage_open => format!("outage at least {}", about(outage)),
            outage => format!("outage {}", about(outage)),
        };
        let reads = format!("read outage {}", tally.more().read_outage_text());
        let mut lines =
            vec![tally.status_text(), outage, reads, format!("{} lost", grouped(tally.max(|run| run.lost_records)))];

        let counts = [
            (tally.max(|run| run.failed_sends), "failed"),
            (tally.max(|run| run.duplicates), "duplicated"),
            (tally.max(|run| run.skipped_records), "skipped"),
        ];
        for (count, what) in counts {
            if count > 0 {
                lines.push(format!("{} {what}", grouped(count)));
            }
        }
        lines.extend(self.alarms());
        lines
    }

    /// Returns how the runs ended and how long recovery took.
    pub(super) fn final_state(&self) -> Vec<String> {
        let mut lines = Vec::new();
        for (&state, &runs) in &self.states {
            let mut line = state.text().to_owned();
            if state == FinalState::Recovered
                && let Some(slowest) = self.tally.max(|run| run.recovery_ns)
            {
                line += &format!(" within {}", about(slowest));
            }
            if self.states.len() > 1 {
                line += &format!(" ({})", many(runs, "run"));
            }
            lines.push(line);
        }
        lines.extend(self.alarms());
        lines
    }

    /// Returns lines about split brain and invariant violations, which matter even if the cluster recovered.
    fn alarms(&self) -> Vec<String> {
        let mut lines = Vec::new();
        let split_brain = self.controllers[1].longest;
        if split_brain > Span::ZERO {
            lines.push(format!("split brain {}", about(split_brain)));
        }
        if self.violations.contains_key(Invariant::Leadership.label()) {
            lines.push("split brain in ZooKeeper".to_owned());
        }

        let named: Vec<&str> = self.violations.keys().copied().take(MAX_NAMED).collect();
        match self.violations.len() - named.len() {
            _ if named.is_empty() => {}
            0 => lines.push(format!("{} violated", named.join(", "))),
            more => lines.push(format!("{} and {more} more violated", named.join(", "))),
        }
        lines
    }

    /// Returns how often the sum of ActiveControllerCount was not 1.
    pub(super) fn controllers(&self) -> Vec<String> {
        sums(self.controllers)
    }

    /// Returns how often each site's monitoring saw a sum of ActiveControllerCount other than 1.
    pub(super) fn monitors(&self) -> Vec<String> {
        self.shown.iter().map(|(site, shown)| format!("{site}: {}", sums(*shown).join(", "))).collect()
    }

    /// Returns in how many runs broker sessions expired and the controller changed.
    pub(super) fn elections(&self) -> Vec<String> {
        let counts = [("sessions expired", self.sessions_expired), ("new controller", self.controllers_changed)];
        let lines =
            counts.iter().filter(|(_, runs)| *runs > 0).map(|(what, runs)| format!("{what} in {}", many(*runs, "run")));
        or(lines.collect(), "none")
    }
}

/// Formats `no controller in 1 run (max 186 ms)` and the same for two controllers.
fn sums(occurrences: [Occurrences; 2]) -> Vec<String> {
    let named = ["no controller", "two controllers"].into_iter().zip(occurrences).filter(|(_, seen)| seen.runs > 0);
    let lines = named.map(|(what, seen)| format!("{what} in {} (max {})", many(seen.runs, "run"), about(seen.longest)));
    or(lines.collect(), "always 1")
}

fn or(lines: Vec<String>, otherwise: &str) -> Vec<String> {
    if lines.is_empty() { vec![otherwise.to_owned()] } else { lines }
}

/// Adds up the time for which each site's monitoring shows an ActiveControllerCount sum of 0, of 1, and above 1.
#[derive(Default)]
struct Shown {
    /// The current sum of each site, and the time since which it has been shown.
    now: BTreeMap<Arc<str>, (Instant, u32)>,
    times: BTreeMap<Arc<str>, [Span; 3]>,
}

impl Shown {
    fn observe(&mut self, seen: &Observed, start: Instant) {
        if let Observation::ControllersSeen { site, sum, .. } = &seen.what {
            self.count(site, seen.at, start);
            self.now.insert(site.clone(), (seen.at, *sum));
        }
    }

    fn count(&mut self, site: &Arc<str>, until: Instant, start: Instant) {
        let Some((since, sum)) = self.now.get(site) else { return };
        let times = self.times.entry(site.clone()).or_default();
        times[(*sum).min(2) as usize] += until - (*since).max(start);
    }

    fn finish(mut self, end: Instant, start: Instant) -> BTreeMap<Arc<str>, [Span; 3]> {
        let sites: Vec<Arc<str>> = self.now.keys().cloned().collect();
        for site in &sites {
            self.count(site, end, start);
        }
        self.times
    }
}
