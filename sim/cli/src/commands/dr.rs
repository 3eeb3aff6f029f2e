//! `sim dr`: RTO, RPO and lost records of each disaster recovery strategy.

use std::io::Write;
use std::path::PathBuf;

use clap::{Args, ValueEnum};
use faultline_audit_core::dr::disaster::{Disaster, Operator};
use faultline_audit_core::dr::strategy::Strategy;
use faultline_campaigns::dr::results::Matrix;
use faultline_campaigns::dr::{export, page, text};
use faultline_scenario::Scenario;
use faultline_scenario::units::parse_span;
use faultline_types::time::Span;

use crate::campaign::Work;
use crate::options::changes::seeds;
use crate::options::cluster::ClusterArgs;
use crate::options::gate;
use crate::options::invocation::Invocation;
use crate::output::tally::Tally;
use crate::{Exit, Failure, output};

/// Arguments of `sim dr`.
#[derive(Debug, Args)]
#[command(args = gate::of_tables())]
pub struct DrArgs {
    /// Built-in scenario or scenario file, run with every strategy that its topology supports.
    /// Default: one built-in scenario for each strategy.
    pub scenario: Option<String>,
    /// Cluster configuration files, instead of a scenario.
    #[command(flatten)]
    pub cluster: ClusterArgs,
    /// Seeds `A..B`, B excluded. With all strategies and disasters, each seed takes up to a minute of CPU time.
    #[arg(long, default_value = "0..2", value_parser = seeds)]
    pub seeds: (u64, u64),
    /// Run only this strategy.
    #[arg(long, value_parser = strategy)]
    pub strategy: Option<Strategy>,
    /// Run only this disaster. For a network partition, you can choose any duration, as in `cut-30s`.
    #[arg(long, value_parser = disaster)]
    pub disaster: Option<Disaster>,
    /// Time until an alert reaches an operator.
    #[arg(long, value_name = "A..B", default_value = "30s..2m", value_parser = range)]
    pub detect: (Span, Span),
    /// Time to decide on a failover.
    #[arg(long, value_name = "A..B", default_value = "2m..10m", value_parser = range)]
    pub decide: (Span, Span),
    /// Time after a failover until clients have resolved the new address and started.
    #[arg(long, value_name = "A..B", default_value = "30s..90s", value_parser = range)]
    pub names: (Span, Span),
    /// Time to provision a new cluster for a restore from backup.
    #[arg(long, value_name = "A..B", default_value = "20m..1h", value_parser = range)]
    pub provision: (Span, Span),
    /// Time until the lost site returns, counted from the failover, or from the disaster if there is no failover. Real
    /// sites take longer than the default, which leaves more records to reconcile.
    #[arg(long, value_name = "A..B", default_value = "5m..15m", value_parser = range)]
    pub returns: (Span, Span),
    /// Interval between backups.
    #[arg(long, value_name = "SPAN", default_value = "10m", value_parser = span)]
    pub backup_every: Span,
    /// Number of parallel runs; 0 means one per core.
    #[arg(long, default_value_t = 0)]
    pub jobs: usize,
    /// Also write an HTML report with one dot per run.
    #[arg(long, value_name = "FILE")]
    pub page: Option<PathBuf>,
    /// Output format.
    #[arg(long, value_enum, default_value_t = TableFormat::Text)]
    pub format: TableFormat,
}

/// Output format of a table.
#[derive(Clone, Copy, Debug, PartialEq, Eq, ValueEnum)]
pub enum TableFormat {
    /// Markdown tables.
    Text,
    /// JSON Lines, one line per run.
    Json,
    /// CSV with a header, one row per run.
    Csv,
}

/// Runs the strategies and prints the results.
///
/// # Errors
/// The scenario fits no strategy, or the output cannot be written.
pub(crate) fn dr(args: &DrArgs, invocation: &Invocation) -> Result<Exit, Failure> {
    let operator = Operator {
        detect: args.detect,
        decide: args.decide,
        names: args.names,
        provision: args.provision,
        backup_every: args.backup_every,
        returns: args.returns,
    };
    let Plan { strategies, assumed } = plan(args, invocation)?;
    let disasters = args.disaster.map_or_else(|| Disaster::ALL.to_vec(), |one| vec![one]);
    let (from, to) = args.seeds;
    let matrix = Matrix { strategies, disasters, operator, seeds: from..to };

    let work = Work::new(matrix.tasks(), args.jobs)?;
    let runs = work.map(0..matrix.tasks(), |task| matrix.run(task));
    let cells = matrix.cells(runs).map_err(Failure::Input)?;
    let interrupted = work.end();

    let mut out = output::stdout();
    match args.format {
        TableFormat::Text => {
            for sentence in &assumed {
                writeln!(out, "Assumed: {sentence}\n")?;
            }
            text::write(&mut out, &cells, to - from)?;
        }
        TableFormat::Json => export::json_lines(&mut out, &cells, &assumed)?,
        TableFormat::Csv => export::csv(&mut out, &cells)?,
    }
    out.flush()?;
    let page = output::page(args.page.as_deref(), || page::html(&cells, to - from));
    let mut tally = Tally::default();
    for findings in cells.iter().flat_map(|cell| cell.failures(&invocation.gates)) {
        tally.add_findings(findings);
    }
    Ok(interrupted.unwrap_or_else(|| tally.exit()).with_output_errors(page.err()))
}

/// The input of the runs.
struct Plan {
    /// The requested strategies, each with its scenario.
    strategies: Vec<(Strategy, Scenario)>,
    /// A sentence for each cluster that no file describes.
    assumed: Vec<String>,
}

fn plan(args: &DrArgs, invocation: &Invocation) -> Result<Plan, Failure> {
    let wanted = args.strategy.map_or_else(|| Strategy::ALL.to_vec(), |one| vec![one]);
    if args.scenario.is_none() && !args.cluster.has_files(invocation) {
        let strategies = wanted
            .into_iter()
            .map(|strategy| Ok((strategy, args.cluster.apply_to_default(strategy.scenario(), invocation)?)))
            .collect::<Result<_, Failure>>()?;
        return Ok(Plan { strategies, assumed: Vec::new() });
    }

    let chosen = args.cluster.choose(args.scenario.as_deref(), "", invocation)?;
    crate::guests::refuse(&chosen.scenario, "dr", "it fails simulated clients over between clusters")?;
    chosen.remarks.iter().for_each(output::print_stderr);

    let mut fitting = Vec::new();
    let mut others = Vec::new();
    for strategy in wanted {
        let (scenario, waiting) = strategy.adapted(&chosen.scenario);
        match strategy.fits(&scenario) {
            Ok(()) => {
                for cluster in waiting {
                    output::print_stderr(format!(
                        "assumed: clients of {cluster} stand by until the failover, and are those of its mirror's source"
                    ));
                }
                fitting.push((strategy, scenario));
            }
            Err(needs) => others.push(format!("{} needs {needs}", strategy.word())),
        }
    }

    if fitting.is_empty() {
        let what =
            format!("{}: no disaster recovery strategy applies\n  {}", chosen.scenario.name, others.join("\n  "));
        return Err(Failure::Input(what));
    }
    for other in &others {
        output::print_stderr(format!("skipped: {other}"));
    }
    Ok(Plan { strategies: fitting, assumed: crate::input::assumed_clusters(&chosen.censuses) })
}

fn strategy(word: &str) -> Result<Strategy, String> {
    let words = || Strategy::ALL.map(Strategy::word).join(", ");
    Strategy::ALL.into_iter().find(|known| known.word() == word).ok_or_else(|| format!("expected one of {}", words()))
}

fn disaster(word: &str) -> Result<Disaster, String> {
    let words = || Disaster::ALL.map(Disaster::word).join(", ");
    let cut = word.strip_prefix("cut-").and_then(parse_span).map(Disaster::Cut);
    let known = cut.or_else(|| Disaster::ALL.into_iter().find(|known| known.word() == word));
    known.ok_or_else(|| format!("expected one of {}, or a cut of another length, such as cut-30s", words()))
}

fn span(text: &str) -> Result<Span, String> {
    parse_span(text)
        .filter(|span| *span > Span::ZERO)
        .ok_or_else(|| "expected a positive duration, such as 10m".to_owned())
}

fn range(text: &str) -> Result<(Span, Span), String> {
    let (low, high) = text.split_once("..").unwrap_or((text, text));
    let both = parse_span(low).zip(parse_span(high)).filter(|(low, high)| low <= high);
    both.ok_or_else(|| "expected a duration or a range of durations, such as 30s..2m".to_owned())
}
