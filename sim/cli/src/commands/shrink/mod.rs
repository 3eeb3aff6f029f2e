//! `sim shrink`: minimises a failing run.

mod files;
mod input;
mod progress;
mod real_hosts;

use std::io::Write;
use std::path::{Path, PathBuf};
use std::sync::atomic::Ordering;

use clap::Args;
use clap::builder::ArgPredicate;
use faultline_campaigns::fuzz::case::Guarded;
use faultline_campaigns::same_cause::{ExaminedRun, SameCause};
use faultline_record::record::RecordedViolation;
use faultline_record::shrink::{Budget, Case, Scope, Shrunk, Target, Watcher, shrink_within};
use faultline_report::plan::Plan;
use faultline_report::recording::ReplayFile;
use faultline_report::recording::divergence::Comparison;
use faultline_report::recording::shrinking::{ShrinkReport, when};
use faultline_report::rerun::bugs;
use faultline_report::result::causes::label_advice;
use faultline_report::result::failure;
use faultline_report::result::gates::Gates;
use faultline_report::stalls;
use faultline_run::guard::PANIC;
use faultline_run::run::Run;
use faultline_scenario::schedule::Schedule;
use faultline_validation::bridge::own_cluster::Sought;

use self::files::{Destination, Written};
use self::input::ShrinkInput;
use self::progress::Progress;
use self::real_hosts::Move;
use super::fuzz;
use crate::options::args::Format;
use crate::options::changes::Changes;
use crate::options::gate;
use crate::options::invocation::Invocation;
use crate::stopwatch::Stopwatch;
use crate::{Exit, Failure, campaign, guests, output};

/// The end of a shrunk scenario's name.
pub(super) const SHRUNK_SUFFIX: &str = "-min";

/// Arguments of `sim shrink`.
#[derive(Debug, Args)]
#[command(args = gate::of_one_run(), args = super::bridge::flags::<ShrinkOptions>())]
#[command(arg = crate::options::kafka_jars::flag(), arg = crate::options::kafka_jars::offline_flag())]
pub struct ShrinkArgs {
    /// A replay file of a failing run.
    #[arg(required_unless_present = "scenario", conflicts_with = "scenario")]
    pub file: Option<PathBuf>,
    /// Shrink a run of this built-in scenario or scenario file instead of a replay file. Needs `--seed`.
    #[arg(long, value_name = "NAME|FILE", requires = "seed")]
    pub scenario: Option<String>,
    /// Seed for `--scenario`.
    #[arg(long, requires = "scenario")]
    pub seed: Option<u64>,
    /// Separate seed for the warm-up.
    #[arg(long, requires = "scenario")]
    pub start_up_seed: Option<u64>,
    /// Require the same violation message (ignoring numbers), not just the same invariant.
    #[arg(long)]
    pub same_signature: bool,
    /// Allow the minimised run to miss its gate or expectation for a different reason, and on a smaller cluster. By
    /// default, the cause, servers, settings and replica placement are preserved.
    #[arg(long)]
    pub any_cause: bool,
    /// Output replay file. The scenario is written next to it as `*.yaml`. Default: `*.min.flt` next to the input file.
    /// If you name the input file, its original is kept as `*.orig.flt`.
    #[arg(long, short, visible_alias = "output", value_name = "FILE")]
    pub out: Option<PathBuf>,
    /// Stop after this much time. If the limit is reached, the result depends on the machine's speed, and the output
    /// says so. With `--kafka-jars`, the default is 5m.
    #[arg(long, value_name = "SPAN", default_value = "60s", default_value_ifs([
        ("runs", ArgPredicate::IsPresent, None),
        ("real_hosts", ArgPredicate::Equals("true".into()), Some("5m")),
        (crate::options::kafka_jars::ID, ArgPredicate::IsPresent, Some("5m")),
    ]))]
    pub budget: Option<String>,
    /// Stop after this many runs. Unlike a time limit, this gives the same result on every machine. Disables the
    /// default time limit, but not an explicit `--budget`.
    #[arg(long, value_name = "N")]
    pub runs: Option<u64>,
    /// Number of parallel runs; 0 means one per core. The result does not depend on it.
    #[arg(long, default_value_t = 0)]
    pub jobs: usize,
    /// Output format.
    #[arg(long, value_enum, default_value_t = Format::Text)]
    pub format: Format,
    /// Changes to the scenario.
    #[command(flatten)]
    pub changes: Changes,
    /// Settings to override.
    #[command(flatten)]
    pub set: crate::options::set::SetArgs,
}

/// The flags that the released [`ShrinkArgs`] has no fields for.
#[derive(Debug, Default, Args)]
pub(crate) struct ShrinkOptions {
    /// Shrink for `sim bridge run`: move the failure to your own servers and settings, use only faults that real hosts can apply, and
    /// keep a step only if most other seeds still fail. Faults may become longer, or follow a role. The default budget
    /// is 5m.
    #[arg(long, conflicts_with = "any_cause")]
    real_hosts: bool,
}

/// Shrinks a failing run and writes the result.
///
/// # Errors
/// The input is invalid, or an output cannot be written.
pub(crate) fn shrink(args: &ShrinkArgs, options: &ShrinkOptions, invocation: &Invocation) -> Result<Exit, Failure> {
    let gates = &invocation.gates;
    let began = Stopwatch::start();
    let budget = args.budget.as_deref().map(|text| fuzz::time_limit("--budget", text)).transpose()?;
    let Some(mut given) = ShrinkInput::read(args, gates, invocation)? else {
        output::print_stderr("there is nothing to shrink");
        return Ok(Exit::Broken);
    };
    let out = given.out(args)?;
    let stop = campaign::interruptible()?;
    let over = || stop.load(Ordering::Relaxed) || budget.is_some_and(|budget| began.elapsed() >= budget);
    let limits = Budget { runs: args.runs, over: &over, jobs: campaign::threads(args.jobs) };
    let kept = Kept { signature: args.same_signature, any_cause: args.any_cause, real_hosts: options.real_hosts };
    // The searches that prepare a case for real hosts leave half of the time to the main one.
    let is_half_over = || over() || budget.is_some_and(|budget| began.elapsed() >= budget / 2);
    let half = Budget { over: &is_half_over, ..limits };
    if options.real_hosts {
        real_hosts::fit_faults(&mut given, kept, &half)?;
    }

    let case = &given.case;
    let mut first = ExaminedRun::new(plan(case), given.gates);
    let outcome = first.outcome.clone();
    let comparison = given.file.as_ref().map(|file| Comparison::run_unless_same(file, &outcome, &first.checkpoints));
    let notice = comparison.as_ref().map(Comparison::text).unwrap_or_default() + &given.adjustment_notice();
    let make = || Run::new(case.scenario.clone(), case.seeds, &schedule(case));
    let has_panicked = outcome.violation.as_ref().is_some_and(|violation| violation.law == PANIC);
    if !has_panicked && let Some(difference) = guests::difference(&case.scenario, &make, &outcome) {
        output::print_stderr(difference.trim_end());
        return Ok(Exit::Internal);
    }
    let violation = match given.violation(&outcome) {
        Ok(violation) => violation,
        Err(why) => {
            output::print_stderr(notice + &why);
            return Ok(Exit::Broken);
        }
    };
    if args.format == Format::Text {
        write!(output::report(Format::Text), "{notice}")?;
    }
    let gate = gate::missed(&outcome).map_err(Failure::Input)?;
    let progress = Progress::new(&given.what, &when(violation, &case.scenario), !case.scenario.guests.is_empty());
    if options.real_hosts
        && let Some(origin) = &given.origin
    {
        // The budget must not end this part, since a result on the reduced cluster would be of no use.
        let sought = Sought { id: &violation.law, gates: gate, is_over: &|| stop.load(Ordering::Relaxed) };
        let strengthen = || search((case, &first), violation, gate, kept, &half, &progress);
        let found = real_hosts::move_to_own_cluster(case, origin, &sought, &strengthen)?;
        progress.clear();
        match found {
            _ if (sought.is_over)() => return Ok(Exit::Interrupted),
            Move::NotNeeded => {}
            Move::Recurs { case, changes } => {
                if args.format == Format::Text {
                    let heading = "The run had a reduced cluster. The failure recurs on your own, which has:";
                    writeln!(output::report(Format::Text), "{heading}\n  {}\n", changes.join("\n  "))?;
                }
                given.adjustments.extend(changes);
                given.case = *case;
                first = ExaminedRun::new(plan(&given.case), gate);
            }
            Move::Vanishes(why) => {
                output::print_stderr(format_args!("{}: nothing to shrink: {why}", given.what));
                return Ok(Exit::Broken);
            }
        }
    }
    let shrunk = search((&given.case, &first), violation, gate, kept, &limits, &progress);
    progress.clear();
    let is_interrupted = stop.load(Ordering::Relaxed);
    let Some(shrunk) = shrunk else {
        if is_interrupted {
            return Ok(Exit::Interrupted);
        }
        return Err(Failure::Input("the budget ran out during the first run; raise --budget".to_owned()));
    };
    let Written { files, original, run: last } = files::write(&given, &shrunk, &gate, &out)?;
    let smallest = plan(&shrunk.case);
    let mut cause = last.cause();
    cause.iter_mut().for_each(label_advice);
    if cause.is_none() && !is_interrupted {
        cause = bugs::cause(&smallest, &shrunk.broken.law);
    }
    let shrink_report = ShrinkReport {
        original: &given.case,
        origin: given.origin.as_ref(),
        adjustments: &given.adjustments,
        shrunk: &shrunk,
        cause,
        files: &files,
        is_for_real_hosts: options.real_hosts,
        took: began.elapsed(),
    };
    let mut stdout = output::stdout();
    match args.format {
        Format::Text => {
            write!(stdout, "{}", shrink_report.text())?;
            if let Some(original) = &original {
                writeln!(stdout, "\nThe original of {} is kept as {}.", files.record.display(), original.display())?;
            }
        }
        Format::Json => {
            let mut json = shrink_report.json(comparison.as_ref());
            if let Some(original) = &original {
                json["original"] = original.display().to_string().into();
            }
            writeln!(stdout, "{json}")?;
        }
    }
    Ok(if is_interrupted { Exit::Interrupted } else { Exit::Clean })
}

/// Shrinks a replay file silently and writes the result to `out`. Returns `None` if this build does not repeat its
/// failure from a scenario file, or if the search is interrupted.
///
/// # Errors
/// An output cannot be written.
pub(crate) fn file(file: ReplayFile, limits: &Budget<'_>, out: &Path) -> Result<Option<Shrunk>, Failure> {
    let Ok(given) = ShrinkInput::new(&file.plan(), Some(file), &Gates::default()) else { return Ok(None) };
    let case = &given.case;
    let first = ExaminedRun::new(plan(case), given.gates);
    let Ok(violation) = given.violation(&first.outcome) else { return Ok(None) };
    let gate = gate::missed(&first.outcome).map_err(Failure::Input)?;
    let Some(shrunk) = search((case, &first), violation, gate, Kept::default(), limits, &()) else { return Ok(None) };
    // A partial result must not replace the files of a finished search.
    if (limits.over)() {
        return Ok(None);
    }
    files::write(&given, &shrunk, &gate, &Destination::new(out, None)?)?;
    Ok(Some(shrunk))
}

/// The flags that decide what a smaller case must preserve.
#[derive(Clone, Copy, Default)]
struct Kept {
    signature: bool,
    any_cause: bool,
    real_hosts: bool,
}

/// Searches for a smaller case with the same violation. Returns `None` if the limits end its first run. Only the missed
/// `gate` applies, since any other could fail first in a candidate and hide it.
fn search(
    (case, run): (&Case, &ExaminedRun),
    violation: &RecordedViolation,
    gate: Gates,
    kept: Kept,
    limits: &Budget<'_>,
    watcher: &dyn Watcher,
) -> Option<Shrunk> {
    let target = Target {
        law: violation.law.clone(),
        // All panics have the same id, even unrelated ones, so always compare their signatures.
        signature: (kept.signature || violation.law == PANIC).then(|| violation.signature()),
        seeds: case.seeds,
    };
    let subject = SameCause::of(run, gate);
    let subject = Guarded(if kept.any_cause { subject.with_any_cause() } else { subject });
    let keeps_cluster = !kept.any_cause && failure::is_limit(&violation.law) && case.scenario.has_cluster();
    let scope = match (kept.real_hosts, keeps_cluster) {
        (true, _) => Scope::RealHosts,
        (false, true) => Scope::SameCluster,
        (false, false) => Scope::Everything,
    };
    let shrink = |case: &Case| shrink_within(scope, case, &target, &subject, limits, watcher).ok();
    // Naming the methods can change the run if two faults stall the same process at once.
    stalls::with_named_methods(case).and_then(|named| shrink(&named)).or_else(|| shrink(case))
}

fn plan(case: &Case) -> Plan {
    Plan { scenario: case.scenario.clone().into(), seeds: case.seeds, schedule: schedule(case) }
}

pub(crate) fn schedule(case: &Case) -> Schedule {
    Schedule::new(case.scenario.faults.clone())
}
