//! `sim compare`: several variants of a cluster on the same seeds.

mod variants;

use std::io::Write;
use std::path::PathBuf;

use clap::Args;
use faultline_campaigns::compare::results::Comparison;
use faultline_campaigns::compare::{measure, page, text};

use self::variants::Varied;
use crate::campaign::{self, Work};
use crate::options::args::Format;
use crate::options::changes::{Changes, seeds};
use crate::options::cluster::ClusterArgs;
use crate::options::cut::CutArgs;
use crate::options::invocation::Invocation;
use crate::options::{gate, plan, set};
use crate::output::tally::Tally;
use crate::{Exit, Failure, output};

/// Arguments of `sim compare`.
#[derive(Debug, Args)]
#[command(args = gate::of_tables())]
pub struct CompareArgs {
    /// A built-in scenario or a scenario file. Its faults are applied to every compared variant, including a cluster
    /// from `--cluster`.
    pub first: Option<String>,
    /// A second scenario, whose cluster and clients are compared with the first. Not needed with `--vary`.
    pub second: Option<String>,
    /// Run one variant for each value of a setting, such as `--vary min.insync.replicas=1,2,3`. Accepts the same keys
    /// as `--set`. If the flag is repeated, every combination of values runs.
    #[arg(long, value_name = "KEY=A,B,C", value_parser = Varied::parse, help_heading = set::HEADING)]
    pub vary: Vec<Varied>,
    /// Kafka version of the first scenario, with that version's defaults. The value `fixed` selects an idealised
    /// version without known bugs.
    #[arg(long, value_name = "RELEASE", conflicts_with = "kafka_version", hide = true)]
    pub first_version: Option<String>,
    /// Kafka version of the second scenario. To compare two versions, name the same scenario twice.
    #[arg(long, value_name = "RELEASE", conflicts_with = "kafka_version", requires = "second", hide = true)]
    pub second_version: Option<String>,
    /// Seeds `A..B`, B excluded. Each seed runs on every variant. Confidence intervals need at least 5 seeds.
    #[arg(long, default_value = "0..50", value_parser = seeds)]
    pub seeds: (u64, u64),
    /// Number of parallel runs; 0 means one per core.
    #[arg(long, default_value_t = 0)]
    pub jobs: usize,
    /// Output format.
    #[arg(long, value_enum, default_value_t = Format::Text)]
    pub format: Format,
    /// Also write the comparison as an HTML report.
    #[arg(long, value_name = "FILE")]
    pub page: Option<PathBuf>,
    /// The user's configuration files, and settings for all variants.
    #[command(flatten)]
    pub cluster: ClusterArgs,
    /// A network partition that replaces the first scenario's faults.
    #[command(flatten)]
    pub cut: CutArgs,
    /// Changes to all variants.
    #[command(flatten)]
    pub changes: Changes,
}

/// Runs every seed on every variant and prints how they differ.
///
/// # Errors
/// The input is invalid, the faults of the first scenario hit nothing in the second, or the output cannot be written.
pub(crate) fn compare(args: &CompareArgs, invocation: &Invocation) -> Result<Exit, Failure> {
    let (variants, remarks) = variants::all(args, invocation)?;
    let gates = &invocation.gates;
    let (from, to) = args.seeds;
    for variant in &variants {
        plan::check_memory(&variant.scenario, to - from, campaign::threads(args.jobs))?;
    }
    let mut out = output::report(args.format);
    match args.format {
        Format::Text => remarks.iter().try_for_each(|remark| writeln!(out, "{remark}"))?,
        Format::Json => remarks.iter().for_each(output::print_stderr),
    }
    out.flush()?;
    // Run each seed on all variants before the next seed, so that an interrupt leaves comparable results.
    let count = variants.len() as u64;
    let total = (to - from).saturating_mul(count);
    let work = Work::new(total, args.jobs)?;
    let runs = work.map(0..total, |run| measure(&variants[(run % count) as usize].scenario, from + run / count, gates));
    let interrupted = work.end();
    let mut tally = Tally::default();
    for (_, run) in runs.values() {
        tally.add(run, gates);
    }
    let Some(comparison) = Comparison::new(variants, from, runs) else {
        return Ok(interrupted.unwrap_or(Exit::CANNOT_JUDGE));
    };
    match args.format {
        Format::Text => text::write(&comparison, &mut out)?,
        Format::Json => comparison.json().iter().try_for_each(|line| writeln!(out, "{line}"))?,
    }
    out.flush()?;
    let exit = interrupted.unwrap_or_else(|| tally.exit());
    Ok(exit.with_output_errors(output::page(args.page.as_deref(), || page::html(&comparison)).err()))
}
