//! `sim explain`: the cause of a failed or degraded run, the path of one affected record, and the faults that it needs.

use std::io::Write;

use clap::Args;
use faultline_report::explain::{Explanation, MAX_FAULTS, Needed, mystery};
use faultline_report::recording::divergence::Comparison;
use faultline_report::rerun::Budget;
use faultline_report::result::class;
use faultline_report::text;
use faultline_report::text::command::command;

use super::run::print;
use super::shrink::SHRUNK_SUFFIX;
use crate::campaign::{Work, threads};
use crate::options::args::Format;
use crate::options::changes::Changes;
use crate::options::cluster::ClusterArgs;
use crate::options::cut::CutArgs;
use crate::options::gate;
use crate::options::invocation::Invocation;
use crate::options::plan::{Selection, Source};
use crate::output::kafka_log::{self, KafkaLog};
use crate::output::reruns;
use crate::{Exit, Failure, guests, output};

/// Shrinking leaves the mildest faults that still fail, so a change that outlasts them may not help the original run.
const ADVICE_FOR_SHRUNK_RUN: &str = "The class and the fix apply to this shrunk run, whose faults are as mild as \
                                     possible. For advice on your cluster, explain the original run.";

/// Arguments of `sim explain`.
#[derive(Debug, Args)]
#[command(args = gate::of_one_run())]
#[command(arg = crate::options::kafka_jars::flag(), args = kafka_log::flags())]
pub struct ExplainArgs {
    /// A replay file, a built-in scenario, or a scenario file.
    #[arg(required_unless_present_any = ["cluster", "server_properties", "mm2_properties"])]
    pub run: Option<String>,
    /// Seed, if a scenario is given.
    #[arg(long)]
    pub seed: Option<u64>,
    /// Separate seed for the warm-up.
    #[arg(long, value_name = "SEED")]
    pub start_up_seed: Option<u64>,
    /// Number of parallel runs; 0 means one per core.
    #[arg(long, default_value_t = 0)]
    pub jobs: usize,
    /// Exit with status 0 even if the run failed.
    #[arg(long)]
    pub exit_zero: bool,
    /// Configuration files of the user's own cluster.
    #[command(flatten)]
    pub cluster: ClusterArgs,
    /// A network partition in place of the scenario's faults.
    #[command(flatten)]
    pub cut: CutArgs,
    /// Changes to the scenario.
    #[command(flatten)]
    pub changes: Changes,
}

/// Explains a run.
///
/// # Errors
/// There is no such run, it passed, or the output cannot be written.
pub(crate) fn explain(args: &ExplainArgs, invocation: &Invocation) -> Result<Exit, Failure> {
    let gates = &invocation.gates;
    let selection =
        Selection { named: args.run.as_deref(), cluster: &args.cluster, cut: &args.cut, changes: &args.changes };
    let (mut plan, mut source) = selection.run(args.seed, args.start_up_seed, invocation)?;
    if !source.host(&mut plan, threads(args.jobs), invocation)? {
        return Err(Failure::Input("there is nothing to explain".to_owned()));
    }
    let gates = source.gates(gates, invocation);
    gate::check(&gates, &plan.scenario)?;
    let budget = reruns::budget(Budget::THOROUGH)?;

    let mut log = KafkaLog::new(&plan, invocation)?;
    let mut explanation = log.collect(|| Explanation::run(&plan, &gates, print::finish));
    let replay = match &source {
        Source::Recording(file) => Some(file.path.as_ref()),
        Source::Scenario(..) => None,
    };
    let mut saved_log = log.save(replay);
    let Explanation { finished, checkpoints, result, .. } = &explanation;
    let page = match &source {
        Source::Recording(file) => {
            write!(output::report(Format::Text), "{}", Comparison::of(file, finished, checkpoints).text())?;
            command(["report", &file.path])
        }
        Source::Scenario(again, _) => again.page().with(&plan.seeds.flags()),
    };
    if !explanation.is_notable() {
        let name = &plan.scenario.name;
        let headline = result.headline();
        return Err(Failure::Input(format!(
            "{name} (seed {}) passes ({headline}): there is nothing to explain, but `{page}` shows the run",
            plan.seeds
        )));
    }
    if let Some(difference) = guests::difference(&plan.scenario, &|| plan.begin(), &finished.outcome) {
        write!(output::stdout(), "{difference}")?;
        return Ok(Exit::Internal);
    }

    let mut out = output::report(Format::Text);
    write!(out, "{}", explanation.head())?;
    out.flush()?;
    log.mystery = mystery(&explanation);
    let traces = if log.mystery.is_some() {
        let traces = log.collect(|| explanation.trace());
        saved_log = log.save(replay);
        traces
    } else {
        explanation.trace()
    };
    reruns::print_causes(
        (source.origin(), &plan, &explanation.finished),
        &mut explanation.result,
        budget,
        false,
        &mut out,
    )?;
    if plan.scenario.name.ends_with(SHRUNK_SUFFIX) && class::of(&explanation.result).is_some() {
        let mut note = String::new();
        text::details::rows(&mut note, "Note", [ADVICE_FOR_SHRUNK_RUN.to_owned()]);
        write!(out, "{note}")?;
    }
    write!(out, "{}", explanation.steps(&traces))?;

    let (needed, interrupted) = needed(&explanation, plan.schedule.faults.len(), args.jobs)?;
    write!(out, "{}", explanation.faults_and_events(&traces, needed.as_ref()))?;
    write!(out, "{}", log.excerpt(explanation.finished.start)?)?;
    write!(out, "\nWhat next\n{}", text::next_step("HTML report", &page))?;
    if let Some(saved) = saved_log {
        write!(out, "{}", text::next_step(log.label(), &saved))?;
    }
    Ok(interrupted.unwrap_or(if args.exit_zero { Exit::Clean } else { Exit::of(&explanation.result) }))
}

/// Repeats the run with each of its faults removed in turn. The result is `None` if there are too many faults, or after
/// an interrupt.
fn needed(
    explanation: &Explanation<'_>,
    faults: usize,
    jobs: usize,
) -> Result<(Option<Needed>, Option<Exit>), Failure> {
    let missed = gate::missed(&explanation.finished.outcome).map_err(Failure::Input)?;
    if !explanation.is_changeable() || faults > MAX_FAULTS {
        return Ok((None, None));
    }

    let work = Work::new(faults as u64, jobs)?;
    let tried = work.map(0..faults as u64, |fault| explanation.needs_fault(fault as usize, &missed));
    if let Some(interrupted) = work.end() {
        return Ok((None, Some(interrupted)));
    }

    let each = tried.into_iter().filter(|(_, is_needed)| *is_needed).map(|(fault, _)| fault as usize).collect();
    Ok((Some(explanation.needed(each, &missed)), None))
}
