//! `sim defects hunt`: measures how many schedules and CPU seconds a search needs to find each known bug.

mod pool;
mod report;
mod search;

use std::path::PathBuf;

use clap::Args;
use faultline_campaigns::bug_search::searched::Searched;
use faultline_campaigns::bug_search::setups;
use faultline_campaigns::fuzz::spec::Strategy;
use faultline_types::defect::{Defect, Mark};

pub(crate) use self::pool::PoolArgs;
use self::report::Report;
use self::search::BugSearch;
use super::fuzz;
use super::fuzz::args::StrategyArg;
use crate::options::args::Format;
use crate::options::changes::{Changes, at_least_one};
use crate::options::invocation::Invocation;
use crate::{Exit, Failure, output};

/// Arguments of `sim defects hunt`.
#[derive(Debug, Args)]
#[command(args = PoolArgs::all())]
pub struct HuntArgs {
    /// Known bugs to search for, by name or id. Default: all that generated schedules can reach; the exit status is
    /// then 1 only if the search misses one that is marked easy (E) or medium (M).
    #[arg(value_name = "SWITCH")]
    pub defects: Vec<String>,
    /// Give up on a bug after this many schedules.
    #[arg(long, default_value_t = 10_000, value_parser = at_least_one)]
    pub within: u64,
    /// Run at least this many schedules per campaign, to narrow the confidence interval of the failure rate.
    #[arg(long, default_value_t = 64)]
    pub at_least: u64,
    /// Search strategy. Repeat the flag to compare both strategies.
    #[arg(long, value_enum, default_values_t = [StrategyArg::Random])]
    pub strategy: Vec<StrategyArg>,
    /// Number of independent searches (campaigns) per bug and strategy, each with its own seeds.
    #[arg(long, default_value_t = 1, value_parser = clap::value_parser!(u64).range(1..=1_000))]
    pub campaigns: u64,
    /// Kinds of fault to generate: `wan`, `disk`, `clock`, `flap`, `everything`, `operations`, `applications` or
    /// `migration`. Default: those that the bug needs.
    #[arg(long, value_name = "WORD")]
    pub profile: Option<String>,
    /// Time limit for shrinking the first failure of each bug; `0s` disables shrinking.
    #[arg(long, default_value = "30s", value_name = "SPAN")]
    pub shrink: String,
    /// Store the replay files of the first failures, original and shrunk, in this directory.
    #[arg(long, short, visible_alias = "output", value_name = "DIR")]
    pub out: Option<PathBuf>,
    /// Number of parallel runs; 0 means one per core. Results do not depend on it.
    #[arg(long, default_value_t = 0)]
    pub jobs: usize,
    /// Built-in scenario or scenario file from which cluster configurations are generated. Default: a small cluster
    /// with the mode and settings that the bug needs. Some bugs are searched on the cluster of their own scenario.
    #[arg(long, value_name = "NAME|FILE")]
    pub scenario: Option<String>,
    /// Give every generated cluster the scenario's full load, and run the whole fault phase, as `sim fuzz --steady`
    /// does.
    #[arg(long)]
    pub steady: bool,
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

/// Searches for each bug and prints the table. Ctrl-C stops it with the results so far.
///
/// # Errors
/// The input is invalid, or an output cannot be written.
pub(super) fn hunt(args: &HuntArgs, more: &PoolArgs, invocation: &Invocation) -> Result<Exit, Failure> {
    let defects = defects(args)?;
    if let Some(seeds) = more.pool {
        return pool::hunt(args, &defects, seeds, invocation);
    }
    let hunter = BugSearch::new(args)?;
    let strategies = strategies(args);
    let is_single = strategies.len() == 1 && args.campaigns == 1;
    let mut report = Report::begin(args.format, is_single)?;
    let mut all_found = true;
    let searches = defects.iter().flat_map(|defect| strategies.iter().map(move |strategy| (*defect, *strategy)));
    let total = defects.len() * strategies.len();
    for (done, (defect, strategy)) in searches.enumerate() {
        let mut hunts = Vec::new();
        for campaign in 0..args.campaigns {
            hunts.push(hunter.hunt(defect, strategy, campaign, invocation)?);
            if hunter.is_interrupted() {
                break;
            }
        }
        let is_expected = !args.defects.is_empty() || matches!(defect.facts().mark, Some(Mark::Easy | Mark::Medium));
        all_found &= !is_expected || hunts.iter().all(|hunt| hunt.first.is_some());
        let is_whole = hunts.len() as u64 == args.campaigns && hunts.iter().all(|hunt| !hunt.is_interrupted);
        let mut shrunk = None;
        if !is_single {
            // Drop interrupted searches, which do not show how many schedules are needed.
            hunts.retain(|hunt| !hunt.is_interrupted);
        } else if let Some(first) = &hunts[0].first {
            shrunk = hunter.keep(defect, first)?;
        }
        if !hunts.is_empty() {
            report.add(&Searched { defect, setup: hunter.setup(defect), strategy, hunts, shrunk })?;
        }
        if hunter.is_interrupted() {
            let last = if is_whole { String::new() } else { format!("; the search for {defect} is incomplete") };
            output::print_stderr(format_args!(
                "interrupted after {} of {total} searches{last}",
                done + usize::from(is_whole)
            ));
            return Ok(Exit::Interrupted);
        }
    }
    report.end(if args.defects.is_empty() { setups::UNREACHABLE } else { &[] })?;
    Ok(if all_found { Exit::Clean } else { Exit::Broken })
}

/// Returns the requested strategies without duplicates.
fn strategies(args: &HuntArgs) -> Vec<Strategy> {
    let mut strategies: Vec<Strategy> = Vec::new();
    for strategy in args.strategy.iter().map(|strategy| (*strategy).into()) {
        if !strategies.contains(&strategy) {
            strategies.push(strategy);
        }
    }
    strategies
}

/// Returns the requested bugs.
fn defects(args: &HuntArgs) -> Result<Vec<Defect>, Failure> {
    if args.defects.is_empty() {
        let is_reachable = |defect: &Defect| setups::UNREACHABLE.iter().all(|(other, _)| other != defect);
        return Ok(Defect::ALL.iter().copied().filter(is_reachable).collect());
    }
    args.defects.iter().map(|word| fuzz::defect(word)).collect()
}
