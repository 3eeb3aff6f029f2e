//! `sim bridge check`: checks a history from real hosts against the same invariants as a simulated run, and prints the
//! same report.

use std::borrow::Cow;
use std::collections::BTreeMap;
use std::io::{BufWriter, Write};
use std::path::{Path, PathBuf};

use clap::Args;
use faultline_analysis::checks::checker::CheckResults;
use faultline_analysis::timeline::per_cluster::PerCluster;
use faultline_analysis::timeline::roles::Roles;
use faultline_analysis::timeline::scope;
use faultline_bridge::observe::checker::{Source, Verdict};
use faultline_bridge::observe::gaps;
use faultline_bridge::observe::history::History;
use faultline_bridge::observe::notes::Note;
use faultline_engine::kernel::Observer;
use faultline_invariants::Outcome as InvariantOutcome;
use faultline_record::record::{Outcome, RecordedViolation};
use faultline_report::json::{JsonLines, write_now, write_report};
use faultline_report::result::answer::Status;
use faultline_report::result::outcome::{Reporter, RunReport};
use faultline_report::text::{self, details};
use faultline_run::run::Finished;
use faultline_scenario::schedule::Schedule;
use faultline_scenario::{Scenario, Seeds};
use faultline_types::observation::{Observation, Observed};
use faultline_types::time::Instant;
use faultline_validation::bridge::recurrence::{self, Expected, Recurrence};
use faultline_validation::bridge::start::actual_scenario;

use crate::commands::run::print::OutputFlags;
use crate::options::args::Format;
use crate::output::advice;
use crate::{Exit, Failure, input, output};

/// Arguments of `sim bridge check`.
#[derive(Debug, Args)]
pub struct JudgeArgs {
    /// History file written by the observers of real hosts; `-` for standard input.
    pub history: PathBuf,
    /// Output format.
    #[command(flatten)]
    pub output: OutputFlags,
}

/// Checks a history and prints the report.
///
/// # Errors
/// The history is invalid, or the output cannot be written.
pub(super) fn check_history(args: &JudgeArgs) -> Result<Exit, Failure> {
    let history = read(&args.history)?;
    let out = BufWriter::new(output::report(args.output.format));
    match args.output.format {
        Format::Text => print_text(&history, &args.output, out),
        Format::Json => print_json(&history, &args.output, out),
    }
}

/// Reads a history file.
pub(super) fn read(path: &Path) -> Result<History, Failure> {
    let text = input::read(path)?;
    History::read(&path.display().to_string(), &text).map_err(|error| Failure::Input(error.to_string()))
}

fn print_text(history: &History, flags: &OutputFlags, mut out: impl Write) -> Result<Exit, Failure> {
    let Checked { verdict, finished, report, recurrence } = check(history, |_| {})?;
    recurrence.iter().try_for_each(|it| write!(out, "{}", it.text()))?;
    if !flags.quiet || report.result.status() != Status::Pass {
        write!(out, "{}", details::text(&report.result, &finished.judgement, flags.laws))?;
        write!(out, "{}", unchecked(&finished.judgement))?;
    }
    if !flags.quiet {
        let schedule = Schedule::draw(&history.scenario, history.header.seed);
        writeln!(out)?;
        history.blind_spots().iter().try_for_each(|warning| writeln!(out, "warning: {warning}\n"))?;
        write!(out, "{}", text::header(&actual_scenario(history), Seeds::from(history.header.seed), &schedule))?;
        let releases = &history.header.releases;
        let zookeeper = history.deployment.zookeepers().next().map(|_| format!(", ZooKeeper {}", releases.zookeeper));
        writeln!(out, "observed   real hosts: Kafka {}{}", releases.kafka, zookeeper.unwrap_or_default())?;
        write!(out, "{}", report.details(&finished, flags.laws))?;
        let lasted = verdict.ended - Instant::ZERO;
        writeln!(
            out,
            "\nfingerprint {:016x} over {} observations, {lasted} of real time",
            verdict.fingerprint, verdict.observations
        )?;
    }
    out.flush()?;
    Ok(Exit::of(&report.result))
}

/// Lists the invariants that could not be checked, by reason.
fn unchecked(results: &CheckResults) -> String {
    let mut reasons: BTreeMap<&str, Vec<&str>> = BTreeMap::new();
    for report in &results.reports {
        if let InvariantOutcome::NotJudged(why) = report.outcome {
            reasons.entry(why).or_default().push(report.name);
        }
    }
    let mut out = String::new();
    details::rows(&mut out, "Unchecked", reasons.iter().map(|(why, names)| format!("{why}: {}", names.join(", "))));
    out
}

fn print_json(history: &History, flags: &OutputFlags, out: impl Write) -> Result<Exit, Failure> {
    let schedule = Schedule::draw(&history.scenario, history.header.seed);
    let scenario = &actual_scenario(history);
    let deployment = &history.deployment;
    let mut lines = JsonLines::new(out);
    let warnings = [advice::warnings(scenario), history.blind_spots()].concat();
    lines.run(scenario, deployment, Seeds::from(history.header.seed), &schedule, &warnings);
    let Checked { finished, report, recurrence, .. } = check(history, |seen| {
        if !flags.no_observations {
            lines.observe(seen);
        }
    })?;
    write_now(&mut lines, &Vec::from_iter(recurrence.iter().map(Recurrence::json)));
    let exit = Exit::of(&report.result);
    write_report(&mut lines, &finished, &report, None, exit as u8);
    lines.finish()?;
    Ok(exit)
}

/// The results of a history.
struct Checked {
    verdict: Verdict,
    finished: Finished,
    report: RunReport,
    recurrence: Option<Recurrence>,
}

/// Checks a history and measures its impact. `watcher` receives the observations that were made on the real hosts.
fn check(history: &History, mut watcher: impl FnMut(&Observed)) -> Result<Checked, Failure> {
    let scenario = actual_scenario(history);
    let schedule = Schedule::draw(&history.scenario, history.header.seed);
    let mut reporter = Reporter::new(&scenario);
    let mut roles = PerCluster::new(&history.deployment, |_| Roles::default());
    let asks_controllers = gaps::asks_controllers(history);
    let verdict = history.check(&mut |seen, source| {
        // The gauge is then inferred from the elections, and always shows one controller.
        if !asks_controllers && matches!(seen.what, Observation::ActiveController { .. }) {
            return;
        }
        if source == Source::Observers {
            watcher(seen);
        }
        roles.show(seen, Roles::observe);
        let mut seen = Cow::Borrowed(seen);
        // A history does not record which links a fault affects. Cause analysis needs them, so take them from the
        // schedule.
        if let Observation::FaultBegin { fault, .. } = seen.what
            && let Some(timed) = schedule.faults.iter().find(|timed| timed.id == fault)
            && let Observation::FaultBegin { scope: hit, .. } = &mut seen.to_mut().what
        {
            let scenario = scenario.seen_from(timed.cluster);
            let deployment = history.deployment.seen_from(timed.cluster);
            **hit = scope::of(&timed.fault, &scenario, &deployment, roles.of(timed.cluster)).0;
        }
        reporter.observe(&seen);
    });
    let mut finished = finished(&verdict);
    let mut report = RunReport::new(reporter, &finished);
    report.result.not_simulated.clear();
    recurrence::drop_unknown_counts(history, &mut report.timeline);
    faultline_audit_core::advice::suggest(&scenario, &mut report.result);
    // The schedule lacks the skipped faults. If there are no others, the user has asked for a run without any.
    let hit = schedule.faults.len().max(1).saturating_sub(Note::NoEffect.lines(&scenario).count());
    report.result.add_untested_faults(
        Note::Skipped.lines(&scenario).chain(Note::NoEffect.lines(&scenario)).map(str::to_owned),
        hit,
    );
    if let Some(text) = history.cut_short() {
        report.result.fail_as_incomplete(text);
    }
    let recurrence =
        recurrence::assess(history, expected_failure(&history.scenario)?, &mut finished, &mut report.result);
    Ok(Checked { verdict, finished, report, recurrence })
}

/// Returns the failure of the replay file that a scenario came from, if any.
pub(super) fn expected_failure(scenario: &Scenario) -> Result<Option<Expected>, Failure> {
    Expected::of(scenario, crate::options::gate::named).map_err(Failure::Input)
}

/// Converts the verdict to the result type of a simulated run, so that both share the report code.
fn finished(verdict: &Verdict) -> Finished {
    let Verdict { judgement: results, clusters, mirrors, start, quiet_since, ended, observations, fingerprint } =
        verdict.clone();
    let violation =
        results.first_broken(ended).map(|(invariant, at, what)| RecordedViolation { law: invariant, at, what });
    let outcome = Outcome { ended, events: observations, fingerprint, violation };
    Finished {
        recorded: outcome.clone(),
        outcome,
        judgement: results,
        clusters,
        mirrors,
        start,
        quiet_since,
        delivered: observations,
    }
}
