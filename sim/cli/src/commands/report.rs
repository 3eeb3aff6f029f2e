//! `sim report`: writes a run as an HTML report, a trace or metrics.

use std::io::Write;
use std::path::PathBuf;

use clap::{Args, ValueEnum};
use faultline_analysis::timeline::names::Names;
use faultline_audit_core::advice;
use faultline_engine::kernel::waits::Tee;
use faultline_report::html::export::{self, OpenMetrics};
use faultline_report::html::{self, Collector, Command, Item, Page, Row};
use faultline_report::recording::divergence::Comparison;
use faultline_report::rerun::Budget;
use faultline_report::result::gates::Gates;
use faultline_report::text::command::command;
use faultline_report::text::summary::Summary;
use faultline_scenario::Seeds;

use super::run::other_seeds::OtherSeeds;
use super::run::print;
use crate::options::changes::Changes;
use crate::options::cluster::ClusterArgs;
use crate::options::cut::CutArgs;
use crate::options::gate;
use crate::options::invocation::Invocation;
use crate::options::plan::{Selection, Source};
use crate::output::reruns;
use crate::{Exit, Failure, output};

/// Arguments of `sim report`.
#[derive(Debug, Args)]
#[command(args = gate::of_one_run())]
#[command(arg = crate::options::kafka_jars::flag())]
pub struct ReportArgs {
    /// Built-in scenario, scenario file or replay file.
    pub run: Option<String>,
    /// Cluster configuration files, instead of a scenario.
    #[command(flatten)]
    pub cluster: ClusterArgs,
    /// Seed, as for `sim run`.
    #[arg(long)]
    pub seed: Option<u64>,
    /// Seed for the warm-up, in which the cluster starts before any fault. Default: the value of `--seed`.
    #[arg(long, value_name = "SEED")]
    pub start_up_seed: Option<u64>,
    /// Continue after a violation, to see its consequences.
    #[arg(long)]
    pub keep_going: bool,
    /// Output format.
    #[arg(long = "as", value_enum, default_value_t = Kind::Page, value_name = "KIND")]
    pub kind: Kind,
    /// Output file. Default: named after the scenario and seed, such as `hw-truncation-1.html`.
    #[arg(long, short, visible_alias = "output", value_name = "FILE")]
    pub out: Option<PathBuf>,
    /// Exit with status 0 once the file is written, even if the run fails.
    #[arg(long)]
    pub exit_zero: bool,
    /// Network partition that replaces the scenario's faults.
    #[command(flatten)]
    pub cut: CutArgs,
    /// Changes to the scenario.
    #[command(flatten)]
    pub changes: Changes,
}

/// Output format of `sim report`.
#[derive(Clone, Copy, Debug, PartialEq, Eq, ValueEnum)]
pub enum Kind {
    /// Self-contained HTML report.
    Page,
    /// Trace for <https://ui.perfetto.dev>.
    Trace,
    /// Data of all charts, one row per sample.
    Csv,
    /// Broker, controller and producer metrics for Prometheus.
    Openmetrics,
}

impl Kind {
    fn extension(self) -> &'static str {
        match self {
            Self::Page => "html",
            Self::Trace => "json",
            Self::Csv => "csv",
            Self::Openmetrics => "txt",
        }
    }
}

/// Runs the scenario and writes its report.
///
/// # Errors
/// The input is bad, or the page cannot be written.
pub(crate) fn report(args: &ReportArgs, invocation: &Invocation) -> Result<Exit, Failure> {
    let gates = &invocation.gates;
    write(args, gates, &mut output::stdout(), invocation)
}

/// Like [`report`], with the messages going to `out`.
pub(crate) fn write(
    args: &ReportArgs,
    gates: &Gates,
    out: &mut dyn Write,
    invocation: &Invocation,
) -> Result<Exit, Failure> {
    let selection =
        Selection { named: args.run.as_deref(), cluster: &args.cluster, cut: &args.cut, changes: &args.changes };
    let (mut plan, mut source) = selection.run(args.seed, args.start_up_seed, invocation)?;
    if args.kind == Kind::Openmetrics && !plan.scenario.has_cluster() {
        let what = "exports the metrics of a cluster, and this scenario has none";
        return Err(Failure::Input(format!("--as openmetrics {what}")));
    }
    source.host(&mut plan, 1, invocation)?;
    let gates = source.gates(gates, invocation);
    gate::check(&gates, &plan.scenario)?;
    let budget = reruns::budget(Budget::QUICK)?;
    let begin = || if args.keep_going { plan.begin().beyond_violations() } else { plan.begin() };
    let run = begin();
    let mut collector = Collector::new(&plan.scenario, run.deployment(), plan.seeds).with_schedule(&plan.schedule);
    let names = run.deployment().processes.iter().map(|process| process.name.clone());
    let mut metrics = OpenMetrics::new(Names::new(names));
    let (finished, checkpoints) = print::finish(run, &mut Tee(&mut collector, &mut metrics));
    let comparison = match &source {
        Source::Recording(file) => Some(Comparison::of(file, &finished, &checkpoints)),
        Source::Scenario(..) => None,
    };
    comparison.iter().try_for_each(|comparison| write!(out, "{}", comparison.text()))?;
    let mut printed = Ok(());
    let mut exit = Exit::Clean;
    let mut other_seeds = None;
    let mut page = html::with_reruns(collector, &finished, |result, timeline| {
        result.enforce(&gates);
        exit = Exit::of(result);
        printed =
            writeln!(out, "{}", Summary::new(&plan, &finished, timeline).headline(result)).and_then(|()| out.flush());
        if args.kind == Kind::Page {
            advice::complete_in(source.origin(), &plan, &finished, result, budget);
            other_seeds =
                OtherSeeds::run(&plan, &finished, result, [args.seed, args.start_up_seed], budget, invocation);
        }
    });
    printed?;
    page.clean = exit == Exit::Clean;
    page.commands = commands(&source, plan.seeds);
    if let (Some(text), Some(header)) = (other_seeds.and_then(|others| others.text()), &mut page.header) {
        writeln!(out, "{text}")?;
        header.rows.insert(0, Row { label: "Seeds", collapsed: false, items: vec![Item { text, ..Item::default() }] });
    }
    comparison.iter().for_each(|comparison| add_difference(&mut page, comparison));
    let page = match args.kind {
        Kind::Page => html::add_details(page, &plan, begin()),
        Kind::Trace | Kind::Csv | Kind::Openmetrics => page,
    };
    let own = || PathBuf::from(format!("{}-{}.{}", plan.scenario.name, plan.seeds.faults, args.kind.extension()));
    let text = match args.kind {
        Kind::Page => html::html(&page),
        Kind::Trace => export::trace(&page),
        Kind::Csv => export::csv(&page),
        Kind::Openmetrics => metrics.text(),
    };
    let path = args.out.clone().unwrap_or_else(own);
    faultline_record::file::write_whole(&path, text.as_bytes())
        .map_err(|error| Failure::Input(format!("the report was not saved: {error}")))?;
    writeln!(out, "Wrote {}", path.display())?;
    Ok(if args.exit_zero { Exit::Clean } else { exit })
}

/// Puts any difference from the recording first in the page's header.
fn add_difference(page: &mut Page, comparison: &Comparison<'_>) {
    let item = |(label, text)| Item { text: format!("{label}: {text}"), ..Item::default() };
    let items: Vec<Item> = comparison.rows().into_iter().map(item).collect();
    if let Some(header) = page.header.as_mut().filter(|_| !items.is_empty()) {
        header.rows.insert(0, Row { label: "Differs from the recording", collapsed: false, items });
    }
}

/// Returns the follow-up commands that the page suggests.
fn commands(source: &Source, seeds: Seeds) -> Vec<Command> {
    match source {
        Source::Recording(file) => vec![
            Command { what: "Replay the run", text: command(["replay", &file.path]) },
            Command { what: "Shrink it to a minimal failure", text: command(["shrink", &file.path]) },
        ],
        Source::Scenario(again, _) => vec![
            Command { what: "Print the report as text", text: again.with(&seeds.flags()) },
            Command {
                what: "Save the run as a replay file",
                text: again.with(&format!("{} --record run.flt", seeds.flags())),
            },
            Command { what: "Shrink the replay file, if the run fails", text: command(["shrink", "run.flt"]) },
        ],
    }
}
