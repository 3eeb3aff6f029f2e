//! Executes one run and prints its report as text or JSON Lines.

use std::io::Write;
use std::ops::ControlFlow;
use std::path::Path;

use clap::Args;
use faultline_audit_core::advice::{Origin, complete_in};
use faultline_engine::kernel::Observer;
use faultline_engine::kernel::waits::Tee;
use faultline_record::file;
use faultline_record::record::Checkpoint;
use faultline_report::json::{JsonLines, write_now, write_report};
use faultline_report::rerun::Budget;
use faultline_report::rerun::allowance::{self, Allowance};
use faultline_report::result::RunResult;
use faultline_report::result::answer::Status;
use faultline_report::result::gates::{Gates, as_typed};
use faultline_report::result::outcome::{Reporter, RunReport};
use faultline_report::text::summary::Summary;
use faultline_report::text::{self, details};
use faultline_run::run::{Finished, Run};
use faultline_types::observation::Observed;
use faultline_types::time::Instant;
use serde_json::json;

use super::checked::Pending;
use super::other_seeds::OtherSeeds;
use crate::options::args::{Format, RunFlags};
use crate::options::invocation::Invocation;
use crate::options::plan::Plan;
use crate::options::repeat::RepeatCommand;
use crate::output::kafka_log::KafkaLog;
use crate::output::progress_line::ProgressLine;
use crate::output::{advice, recording, reruns};
use crate::{Exit, Failure, guests};

/// Output flags of a run.
#[derive(Clone, Debug, Args)]
pub struct OutputFlags {
    /// Output format.
    #[arg(long, value_enum, default_value_t = Format::Text)]
    pub format: Format,
    /// With `--format json`: omit the observations, which can be hundreds of megabytes, and print only the results.
    #[arg(long)]
    pub no_observations: bool,
    /// Print only the verdict, and nothing if it is PASS.
    #[arg(long, short)]
    pub quiet: bool,
    /// Also print the timeline, the metrics, and all findings, causes and invariants.
    #[arg(long = "verbose", short = 'v', aliases = ["invariants", "laws"])]
    pub laws: bool,
}

/// Result of a run that has been reported.
pub(super) struct Ended {
    pub exit: Exit,
    pub finished: Finished,
    pub result: RunResult,
}

/// The text that surrounds a run's first block.
pub(super) struct Context<'a> {
    /// The check before maintenance. It precedes the verdict, unless the run fails the command.
    pub check: Option<Pending<'a>>,
    /// The remarks about the input files.
    pub notes: &'a str,
    /// The assumptions about clusters that no file describes.
    pub assumed: &'a [String],
}

/// Runs the plan and prints its report as text. `again` is the command line shown for repeating the run. Returns `None`
/// if the run failed and is not deterministic.
///
/// # Errors
/// The output cannot be written.
pub(super) fn print_text(
    (origin, plan): (&dyn Origin, &Plan),
    again: &RepeatCommand,
    Context { mut check, notes, assumed }: Context<'_>,
    flags: &RunFlags,
    gates: &Gates,
    out: &mut impl Write,
    invocation: &Invocation,
) -> Result<Option<Ended>, Failure> {
    let budget = reruns::budget(Budget::QUICK)?;
    let mut reporter = Reporter::new(&plan.scenario).with_schedule(&plan.schedule);
    let mut log = KafkaLog::new(plan, invocation)?;
    let (mut finished, checkpoints) = log.collect(|| finish(begin(plan, flags), &mut reporter));
    if let Some(difference) = difference(plan, flags, &finished) {
        let seeds = plan.seeds.flags();
        write!(out, "{difference}\nWhat next\n")?;
        write!(out, "{}", text::next_step("check a fix", &again.with_determinism_check(&seeds)))?;
        out.flush()?;
        return Ok(None);
    }
    let mut report = RunReport::new(reporter, &finished);
    let (exit, allowance) = enforce(plan, &mut finished, &mut report.result, gates);
    let kept = recording::keep(plan, flags.record.as_deref(), &replay_context(flags, gates), &finished, checkpoints);
    let file = kept.as_ref().ok().and_then(Option::as_deref);
    let log_file = log.save(file.map(Path::new));
    let OutputFlags { quiet, laws: verbose, .. } = flags.output;
    let summary = Summary::new(plan, &finished, &report.timeline);

    // The first block has the other's verdict in a row, so that no search delays it.
    if let Some(Pending { checked, is_printed, rerun }) = check.take_if(|it| it.is_printed || exit == Exit::Clean) {
        if !is_printed {
            checked.print_verdict(&flags.output, out)?;
        }
        if checked.searches(&flags.output, budget) {
            print_row("Simulated", summary.headline(&report.result), out)?;
        }
        checked.print_fixes((origin, gates), Some(rerun), &flags.output, out)?;
        if !quiet {
            writeln!(out)?;
        }
    }
    if !quiet || report.result.status() != Status::Pass {
        reruns::print_opening(&summary, &finished, &report.result, verbose, out)?;
        assumed.iter().try_for_each(|guess| print_row("Assumed", guess.clone(), out))?;
        if let Some(pending) = check.as_ref().filter(|_| budget.runs > 0 && !quiet) {
            print_row("Check", pending.checked.report.first_line(), out)?;
        }
        let fixes =
            reruns::print_explanation(&summary, (origin, plan, &finished), &mut report.result, budget, verbose, out)?;
        let mut refusal = String::new();
        details::rows(&mut refusal, "Bugs", allowance.as_ref().and_then(Allowance::refusal).map(str::to_owned));
        write!(out, "{refusal}")?;
        out.flush()?;
        let mut disagreement = String::new();
        let others =
            OtherSeeds::run(plan, &finished, &report.result, [flags.seed, flags.start_up_seed], budget, invocation);
        details::rows(&mut disagreement, "Seeds", others.and_then(|others| others.text()));
        write!(out, "{disagreement}")?;
        if let Some(Pending { checked, rerun, .. }) = check.filter(|it| !quiet || !it.checked.report.is_safe()) {
            writeln!(out)?;
            checked.print_verdict(&flags.output, out)?;
            if !fixes.passes_command(&report.result) {
                checked.print_fixes((origin, gates), Some(rerun), &flags.output, out)?;
            } else if checked.report.needs_change() && !quiet {
                print_row("Fix", "The check says SAFE after the first fix above.".to_owned(), out)?;
            }
        }
        if verbose && !quiet {
            // The details list the steps, with their results.
            let mut faults = plan.schedule.clone();
            faults.faults.retain(|timed| timed.fault.operation().is_none());
            write!(out, "\n{notes}{}", text::header(&plan.scenario, plan.seeds, &faults))?;
            write!(out, "{}", report.details(&finished, true))?;
        } else if !quiet {
            write!(out, "\n{notes}{}", text::short_header(&plan.scenario, plan.seeds, &plan.schedule))?;
            write!(out, "{}{}", summary.faults(&report.result), report.tables(&finished))?;
        }
        let seeds = plan.seeds.flags();
        let mut missed = gates.flags();
        missed.retain(|gate| report.result.missed_gates().iter().any(|(flag, _)| gate.starts_with(flag)));
        let missed = Vec::from_iter(missed.iter().map(|gate| as_typed(gate).to_owned()));
        let (run, page) = (again.with(&seeds), again.page().with(&seeds));
        write!(out, "{}", text::next_with_gates(&finished, &run, &page, file, &missed))?;
        if !verbose {
            write!(out, "{}", text::next_step("timeline", &again.with(&format!("{seeds} -v"))))?;
        }
        if let Some(log_file) = &log_file {
            write!(out, "{}", text::next_step(log.label(), log_file))?;
        }
        let is_clean = finished.outcome.violation.is_none();
        if is_clean && report.result.findings().iter().any(|effect| effect.status == Status::Degraded) {
            write!(out, "{}", text::next_step("trace the cause", &again.explain().with(&seeds)))?;
        }
        if let (Some(file), true) = (file, is_clean) {
            writeln!(out, "recorded in {file}")?;
        }
    }
    out.flush()?;
    Ok(Some(Ended { exit: exit.with_output_errors(kept.err()), result: report.result, finished }))
}

fn print_row(label: &str, text: String, out: &mut impl Write) -> Result<(), Failure> {
    let mut row = String::new();
    details::rows(&mut row, label, [text]);
    Ok(write!(out, "{row}")?)
}

/// Runs the plan and prints its report as JSON Lines. Returns `None` if the run failed and is not deterministic.
///
/// # Errors
/// The output cannot be written.
pub(super) fn print_json(
    (origin, plan): (&dyn Origin, &Plan),
    assumed: &[String],
    flags: &RunFlags,
    gates: &Gates,
    out: impl Write,
    invocation: &Invocation,
) -> Result<Option<Ended>, Failure> {
    let budget = reruns::budget(Budget::QUICK)?;
    let mut log = KafkaLog::new(plan, invocation)?;
    let run = log.collect(|| begin(plan, flags));
    let mut lines = JsonLines::new(out);
    lines.run(&plan.scenario, run.deployment(), plan.seeds, &plan.schedule, &advice::warnings(&plan.scenario));
    let mut reporter = Reporter::new(&plan.scenario).with_schedule(&plan.schedule);
    let mut print = |seen: &Observed| {
        if !flags.output.no_observations {
            lines.observe(seen);
        }
    };
    let (mut finished, checkpoints) = log.collect(|| finish(run, &mut Tee(&mut reporter, &mut print)));
    if let Some(difference) = difference(plan, flags, &finished) {
        lines.not_reproducible(&finished, &difference, Exit::Internal as u8);
        lines.finish()?;
        return Ok(None);
    }
    let mut report = RunReport::new(reporter, &finished);
    let (exit, allowance) = enforce(plan, &mut finished, &mut report.result, gates);
    let kept = recording::keep(plan, flags.record.as_deref(), &replay_context(flags, gates), &finished, checkpoints);
    let file = kept.as_ref().ok().cloned().flatten();
    let log_file = log.save(file.as_deref().map(Path::new));
    let exit = exit.with_output_errors(kept.err());
    let result = &mut report.result;
    let summary = Summary::new(plan, &finished, &report.timeline).headline(result);
    let mut line =
        json!({"type": "headline", "status": result.status(), "headline": result.headline(), "summary": summary});
    if !assumed.is_empty() {
        line["assumptions"] = json!(assumed);
    }
    if let Some(code) = &result.code {
        line["kafka_code"] = json!(code);
        line["kafka_log"] = json!(log_file);
    }
    write_now(&mut lines, &[line]);
    if let Some(allowance) = allowance {
        let line = json!({"type": "known_bugs", "allowed": allowance.bugs(), "not_allowed": allowance.refusal()});
        write_now(&mut lines, &[line]);
    }
    write_now(&mut lines, &complete_in(origin, plan, &finished, result, budget).json());
    if let Some(others) =
        OtherSeeds::run(plan, &finished, result, [flags.seed, flags.start_up_seed], budget, invocation)
    {
        write_now(&mut lines, &[json!(others)]);
    }
    write_report(&mut lines, &finished, &report, file.as_deref(), exit as u8);
    lines.finish()?;
    Ok(Some(Ended { exit, result: report.result, finished }))
}

/// Applies the CI gates. Returns the exit status, and the decision on the allowed bugs for a failed run.
pub(crate) fn enforce(
    plan: &Plan,
    finished: &mut Finished,
    result: &mut RunResult,
    gates: &Gates,
) -> (Exit, Option<Allowance>) {
    let allowance = allowance::enforce(plan, finished, result, gates);
    (Exit::of(result), allowance)
}

/// Repeats a failed run with guests, and describes the difference if there is one.
fn difference(plan: &Plan, flags: &RunFlags, finished: &Finished) -> Option<String> {
    finished.outcome.violation.as_ref()?;
    guests::difference(&plan.scenario, &|| begin(plan, flags), &finished.outcome)
}

fn begin(plan: &Plan, flags: &RunFlags) -> Run {
    let run = plan.begin();
    if keeps_going(flags) { run.beyond_violations() } else { run }
}

fn keeps_going(flags: &RunFlags) -> bool {
    flags.keep_going || flags.journal.is_some()
}

/// Returns the options that a replay needs to print the same first block.
fn replay_context(flags: &RunFlags, gates: &Gates) -> file::Context {
    file::Context { origin: None, gates: gates.flags(), keep_going: keeps_going(flags) }
}

/// Runs to the end, showing progress if that takes long.
pub(crate) fn finish(run: Run, watcher: &mut dyn Observer) -> (Finished, Vec<Checkpoint>) {
    let mut checkpoints = Vec::new();
    let seconds = |at: Instant| (at - Instant::ZERO).as_ms() / 1_000;
    let progress = ProgressLine::new(seconds(run.faults_end()), "virtual seconds simulated, not counting the recovery");
    let finished = run.finish(watcher, &mut |checkpoint| {
        progress.reached(seconds(checkpoint.at));
        checkpoints.push(checkpoint);
        ControlFlow::Continue(())
    });
    (finished, checkpoints)
}
