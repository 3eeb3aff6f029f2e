//! `sim bridge compare`: runs on real hosts beside simulated runs of the same scenario, finding by finding.

mod measures;

use std::io::Write;
use std::path::PathBuf;

use clap::Args;
use replay::bridge::observe::history::History;

use super::judge;
use crate::cli::args::Format;
use crate::cli::campaign::Work;
use crate::cli::changes::seeds;
use crate::cli::{Exit, Failure, output};
use crate::fidelity::compare::CaseReport;
use crate::fidelity::report;
use measures::{Measures, findings};

/// `sim bridge compare`.
#[derive(Debug, Args)]
pub struct CompareArgs {
    /// Histories of one scenario.
    #[arg(required = true)]
    pub histories: Vec<PathBuf>,
    /// Seeds `A..B` of the simulated runs, B excluded.
    #[arg(long, default_value = "0..50", value_parser = seeds)]
    pub seeds: (u64, u64),
    /// Runs at a time; 0 is one per core.
    #[arg(long, default_value_t = 0)]
    pub jobs: usize,
    /// Output format.
    #[arg(long, value_enum, default_value_t = Format::Text)]
    pub format: Format,
}

/// Prints the table. The exit status tells of a finding that disagrees.
///
/// # Errors
/// A history is bad, they are of several scenarios, or the output cannot be written.
pub(super) fn compare(args: &CompareArgs) -> Result<Exit, Failure> {
    let histories = args.histories.iter().map(|path| judge::read(path)).collect::<Result<Vec<_>, _>>()?;
    let first = &histories[0];
    if let Some(other) = histories.iter().position(|history| !is_comparable(history, first)) {
        let [first, other] = [0, other].map(|index| args.histories[index].display());
        return Err(Failure::Input(format!(
            "{other}: not the scenario of {first}, or its observers saw something else; compare them by themselves"
        )));
    }
    let sight = first.header.sight();
    let real: Vec<Measures> = histories.iter().map(Measures::of_history).collect();
    let work = Work::new(args.seeds.1 - args.seeds.0, args.jobs)?;
    let simulated = work.map(args.seeds.0..args.seeds.1, |seed| Measures::simulated(&first.scenario, seed, sight));
    let interrupted = work.end();
    let simulated: Vec<Measures> = simulated.into_values().collect();
    if simulated.is_empty() {
        return Ok(interrupted.unwrap_or(Exit::Clean));
    }
    let report = CaseReport {
        case: first.scenario.name.clone(),
        real_runs: real.len(),
        simulated_runs: simulated.len(),
        findings: findings(&real, &simulated),
    };
    let mut out = output::stdout();
    match args.format {
        Format::Text => {
            write!(out, "{}", report::case(&report))?;
            let agreeing = report.findings.iter().filter(|finding| finding.agree).count();
            writeln!(out, "\n{agreeing} of {} findings agree", report.findings.len())?;
        }
        Format::Json => writeln!(out, "{}", serde_json::to_string(&report).map_err(anyhow::Error::from)?)?,
    }
    Ok(interrupted.unwrap_or(if report.agrees() { Exit::Clean } else { Exit::Broken }))
}

/// Whether the same was done to the same cluster, and as much of it was seen.
fn is_comparable(history: &History, first: &History) -> bool {
    history.scenario == first.scenario && history.header.sight() == first.header.sight()
}
