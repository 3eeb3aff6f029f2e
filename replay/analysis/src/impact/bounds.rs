//! Evaluates a scenario's bounds on the figures of the verdict, with the recorder that reports use.

use std::collections::BTreeMap;

use faultline_invariants::Visibility;
use faultline_scenario::Scenario;
use faultline_scenario::expect::Figure;
use faultline_scenario::expect::impact::FigureBound;
use faultline_scenario::extras::whole_kafka;
use faultline_scenario::schedule::Schedule;
use faultline_scenario::units::show_span;
use faultline_types::id::ProcessId;
use faultline_types::observation::Observed;
use faultline_types::time::{Instant, Span};

use super::consumption::Consumption;
use super::harm::{Harm, PendingHarm};
use super::open::{OpenOutages, WorkloadEnd};
use super::slow::SlowWrites;
use super::supervisor::Trouble;
use super::{Assessment, Impact, Recorder, Survival, assess, describe_faults, stop_diagnosing, supervisor_troubles};
use crate::checks::checker::CheckResults;
use crate::checks::expectations::{Met, shown};
use crate::timeline::about;

/// Measures the impact of a run for its expectations.
#[derive(Debug)]
pub struct FigureChecker {
    bounds: Vec<FigureBound>,
    recorder: Box<Recorder>,
    visibility: Visibility,
    is_simulated: bool,
}

// A derived `clone` is `#[inline]`, so `faultline-run` would compile it at its own, more costly optimisation level.
impl Clone for FigureChecker {
    #[inline(never)]
    fn clone(&self) -> Self {
        Self { bounds: self.bounds.clone(), recorder: self.recorder.clone(), ..*self }
    }
}

impl FigureChecker {
    /// Creates a checker for a simulated run; `None` if the scenario bounds no figure.
    pub fn new(scenario: &Scenario, start: Instant) -> Option<Self> {
        Self::with_visibility(scenario, start, Visibility::all())
    }

    /// Like [`Self::new`], for partial observations of a run whose warm-up ends at `start`.
    pub fn with_visibility(scenario: &Scenario, start: Instant, visibility: Visibility) -> Option<Self> {
        let bounds = Some(FigureBound::all(scenario)).filter(|bounds| !bounds.is_empty())?;
        let mut scenario = scenario.clone();
        scenario.phases.warm_up = start - Instant::ZERO;
        let mut recorder = Box::new(Recorder::new(&scenario));
        stop_diagnosing(&mut recorder);
        let is_simulated = visibility == Visibility::all() || whole_kafka(&scenario.cluster.kafka).is_some();
        Some(Self { bounds, recorder, visibility, is_simulated })
    }

    /// Supplies the run's schedule.
    pub fn set_schedule(&mut self, schedule: &Schedule) {
        describe_faults(&mut self.recorder, schedule);
    }

    /// Handles an observation.
    pub fn observe(&mut self, seen: &Observed) {
        self.recorder.observe(seen);
    }

    /// Adds the result of each bound to `results`. Like all expectations, they are not checked in an aborted run,
    /// except that such a run may have missed `--max-outage-outside` already.
    pub fn finish(self, now: Instant, results: &mut CheckResults, clusters: &[(String, CheckResults)]) {
        if results.ended_early && !self.bounds.iter().any(FigureBound::is_outside_gate) {
            return;
        }
        let [_, one, several] = results.controllers;
        let workload_end = WorkloadEnd::of(&self.recorder);
        let consumption = Consumption::of(&self.recorder, now);
        let slow = SlowWrites::longest(&self.recorder);
        let troubles = supervisor_troubles(&self.recorder);
        let harm = PendingHarm::of(&self.recorder, now);
        let Assessment { impact, survival, .. } = assess(*self.recorder, now, results, clusters);
        let open = OpenOutages::of(&impact, workload_end, now, results.recovery.is_some());
        let measured = Measured {
            harm: harm.finish(&impact, open),
            impact,
            survival,
            consumption,
            slow,
            troubles,
            is_simulated: self.is_simulated,
            has_final_logs: self.visibility.contains(Visibility::FINAL_LOGS),
            has_controllers: one + several > Span::ZERO
                && self.visibility.intersects(Visibility::BROKERS | Visibility::METADATA_LOG),
        };

        for bound in &self.bounds {
            // An outage only grows, so the rest of the run could not have met the limit.
            let is_missed = bound.is_outside_gate() && measured.value(bound.figure) > Some(bound.bound.max);
            if !results.ended_early || is_missed {
                results.expectations.push(result(bound, &measured, open));
            }
        }
    }
}

struct Measured {
    harm: Harm,
    impact: Impact,
    survival: Survival,
    consumption: Consumption,
    slow: Option<SlowWrites>,
    troubles: Vec<Trouble>,
    is_simulated: bool,
    has_final_logs: bool,
    has_controllers: bool,
}

impl Measured {
    /// Returns a figure, or `None` if it is zero only because nothing happened that it measures.
    fn value(&self, figure: Figure) -> Option<u64> {
        let Self { harm, impact, consumption, .. } = self;
        let has_writes = impact.summary.counts.sent > 0;
        let has_reads = has_reads(impact);
        let transactions = impact.transactions.total();
        let troubles =
            |is_counted: fn(&Trouble) -> bool| self.troubles.iter().filter(|it| is_counted(it)).count() as u64;
        let (value, is_known) = match figure {
            Figure::WriteOutage => (harm.write_outage.as_ns(), has_writes),
            Figure::WriteOutageOutside => (harm.outside?.length.as_ns(), true),
            Figure::ReadOutage => (harm.read_outage.as_ns(), has_reads || has_mirrored(impact, consumption)),
            Figure::ConsumerDelay => (impact.consumer_delay().as_ns(), has_reads),
            Figure::SlowWrites => (self.slow.map_or(0, |it| it.duration.as_ns()), has_writes),
            Figure::BlockedSends => {
                let longest = blocked_times(impact).into_values().max().unwrap_or_default();
                (longest.as_ns(), has_writes && impact.applications.is_empty())
            }
            Figure::Availability => (harm.availability_ppm?, true),
            Figure::LostRecords => (harm.lost_records, has_writes && self.has_final_logs),
            Figure::LostCopies => (self.survival.lost_copies, has_writes && self.has_final_logs),
            Figure::LostEverywhere => (self.survival.lost_everywhere, has_writes && self.has_final_logs),
            Figure::CrashLoops => (troubles(Trouble::is_crash_loop), self.is_simulated),
            Figure::CutShutdowns => (troubles(Trouble::is_cut_short), self.is_simulated),
            Figure::SkippedRecords => (harm.skipped_records, has_reads),
            Figure::UnreadRecords => (consumption.readers.values().map(|it| it.unread).max()?, has_reads),
            Figure::RereadRecords => (harm.reread_records, has_reads),
            Figure::Duplicates => (harm.duplicates, has_writes && self.has_final_logs),
            Figure::FailedSends => (harm.failed_sends, has_writes),
            Figure::FailedRebalances => (impact.failed_rebalances, has_reads),
            Figure::SplitBrain => (harm.split_brain.as_ns(), self.has_controllers),
            Figure::NoController => (impact.no_controller.as_ns(), self.has_controllers),
            Figure::MetadataStall => (impact.longest_metadata_stall().as_ns(), true),
            Figure::LsoStall => (impact.transactions.longest_lso_stall().as_ns(), transactions.is_some()),
            Figure::AbortedTransactions => (transactions?.aborted, true),
            Figure::UnknownTransactions => (transactions?.unknown, true),
            Figure::FatalErrors => (harm.fatal_errors.len() as u64, transactions.is_some()),
        };
        (is_known || value > 0).then_some(value)
    }
}

fn result(bound: &FigureBound, measured: &Measured, open: OpenOutages) -> Met {
    let value = measured.value(bound.figure);
    // A longer run would have a worse figure. Sends fail once their timeouts have passed.
    let would_miss = match bound.figure {
        Figure::WriteOutage | Figure::FailedSends => open.writes && bound.bound.max < u64::MAX,
        Figure::ReadOutage | Figure::ConsumerDelay => open.reads && bound.bound.max < u64::MAX,
        Figure::WriteOutageOutside => measured.harm.outside.is_some_and(|it| it.is_open) && bound.bound.max < u64::MAX,
        Figure::Availability => open.writes && bound.bound.min > 0,
        _ => false,
    };
    let remark = if would_miss { " in an outage that never ended" } else { "" };
    let expected = bound.text();
    // `--deny` names its check after the figure. Campaigns print this text without the run's findings.
    let denied = bound.check.as_ref().filter(|name| **name == bound.figure.word().replace('_', "-"));
    let what = match (value, denied) {
        _ if bound.is_outside_gate() => {
            outside_gate(value.map(Span::from_ns), would_miss, Span::from_ns(bound.bound.max))
        }
        (Some(value), Some(name)) if bound.bound.max == 0 => {
            format!("{name}: {}{remark} (limit: --deny {name})", shown(value, bound.figure.unit()))
        }
        (Some(value), _) => format!("{expected}; measured {}{remark}", shown(value, bound.figure.unit())),
        (None, _) => format!("{expected}; unknown: nothing was measured"),
    };
    Met {
        name: bound.id(),
        met: !would_miss && value.is_some_and(|value| bound.bound.holds(value)),
        what,
        expected,
        known: value.is_some(),
        is_observable: true,
        severity: bound.severity,
        since: None,
        check: None,
    }
}

/// Describes the result of `--max-outage-outside` in the words of the other gates.
fn outside_gate(outage: Option<Span>, is_open: bool, limit: Span) -> String {
    let text = match outage {
        None => "no record was sent, so nothing was measured".to_owned(),
        Some(_) if is_open => "writes never resumed outside the failed site".to_owned(),
        // Rounding must not make the two look equal.
        Some(outage) if about(outage) == about(limit) => format!("write outage of {outage} outside the failed site"),
        Some(outage) => format!("write outage of {} outside the failed site", about(outage)),
    };
    format!("{text} (limit: --max-outage-outside {})", show_span(limit))
}

/// Returns whether a consumer received a record or waited for one.
pub fn has_reads(impact: &Impact) -> bool {
    impact.summary.polled > 0
        || impact.consumer_delay() > Span::ZERO
        || impact.applications.iter().any(|it| it.fetched > 0)
}

/// Returns whether a mirror ran, and records were sent.
pub fn has_mirrored(impact: &Impact, consumption: &Consumption) -> bool {
    impact.summary.counts.sent > 0 && consumption.mirrors.iter().any(|mirror| mirror.has_started)
}

/// Returns the total time for which each producer was blocked in `send()`.
pub fn blocked_times(impact: &Impact) -> BTreeMap<ProcessId, Span> {
    let mut totals = BTreeMap::new();
    for blocked in &impact.blocked_producers {
        *totals.entry(blocked.producer).or_default() += blocked.total;
    }
    totals
}
