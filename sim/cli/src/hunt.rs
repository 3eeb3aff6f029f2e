//! `sim defects hunt`: measures how many schedules a search needs to find each known bug.

use std::io::{self, IsTerminal, Write};
use std::path::{Path, PathBuf};
use std::sync::Arc;
use std::sync::atomic::{AtomicBool, Ordering};
use std::time::Duration;

use clap::Args;
use faultline_campaigns::fuzz::case::{Forks, Guarded};
use faultline_campaigns::fuzz::hunt::{FirstFailure, Hunt, Limits};
use faultline_campaigns::fuzz::spec::{Spec, Strategy};
use faultline_invariants::Invariant;
use faultline_record::record::Record;
use faultline_record::shrink::{Budget, Case, Shrunk, Size, Target, shrink};
use faultline_report::interval::wilson;
use faultline_run::run::{Run, Simulator};
use faultline_scenario::Seeds;
use faultline_scenario::schedule::Schedule;
use faultline_scenario::swarm::{Configuration, Profile};
use faultline_types::defect::{Defect, Defects, Mark};

use super::args::Format;
use super::changes::{Changes, at_least_one, length};
use super::fuzz;
use super::fuzz::args::StrategyArg;
use super::stopwatch::Stopwatch;
use super::table::{Column, Table, numbers, words};
use super::{Exit, Failure, campaign as threads, output, plan};

/// Arguments of `sim defects hunt`.
#[derive(Debug, Args)]
pub struct HuntArgs {
    /// Known bugs to search for, by name or id. Default: all bugs that a random search is expected to find within 1,000
    /// schedules (difficulty marks E and M, for easy and medium).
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
    /// Kinds of fault to generate: `wan`, `disk`, `clock`, `flap` or `everything`.
    #[arg(long, default_value = "everything", value_name = "WORD")]
    pub profile: String,
    /// Time limit for shrinking the first failure of each bug; `0s` disables shrinking.
    #[arg(long, default_value = "30s", value_name = "SPAN")]
    pub shrink: String,
    /// Store the replay files of the first failures, original and shrunk, in this directory.
    #[arg(long, short, visible_alias = "output", value_name = "DIR")]
    pub out: Option<PathBuf>,
    /// Number of parallel runs; 0 means one per core. Results do not depend on it.
    #[arg(long, default_value_t = 0)]
    pub jobs: usize,
    /// Built-in scenario or scenario file from which cluster configurations are generated. Default: the same as for
    /// `sim fuzz`.
    #[arg(long, value_name = "NAME|FILE")]
    pub scenario: Option<String>,
    /// Changes to the scenario.
    #[command(flatten)]
    pub changes: Changes,
    /// Settings to override.
    #[command(flatten)]
    pub set: super::set::SetArgs,
}

/// Distance between the first seeds of campaigns, so that no two campaigns share a seed.
const SEED_STRIDE: u64 = 1 << 32;

/// Searches for each bug and prints the table. Ctrl-C stops it with the results so far.
///
/// # Errors
/// The input is invalid, or an output cannot be written.
pub(super) fn hunt(args: &HuntArgs) -> Result<Exit, Failure> {
    let hunter = BugSearch::new(args)?;
    let strategies = strategies(args);
    let one_way = strategies.len() == 1 && args.campaigns == 1;
    let defects = defects(args)?;
    let mut out = output::report(Format::Text);
    let table = Table::new(if one_way { Row::COLUMNS } else { Comparison::COLUMNS });
    table.head(&mut out)?;
    let mut all_found = true;
    let searches = defects.iter().flat_map(|defect| strategies.iter().map(move |strategy| (*defect, *strategy)));
    let total = defects.len() * strategies.len();
    for (done, (defect, strategy)) in searches.enumerate() {
        let mut hunts = Vec::new();
        for campaign in 0..args.campaigns {
            hunts.push(hunter.hunt(defect, strategy, campaign)?);
            if hunter.is_interrupted() {
                break;
            }
        }
        all_found &= hunts.iter().all(|(hunt, _)| hunt.first.is_some());
        let is_whole = hunts.len() as u64 == args.campaigns && hunts.iter().all(|(hunt, _)| !hunt.is_interrupted);
        let row = if one_way {
            hunts.pop().map(|(hunt, took)| hunter.row(defect, hunt, took)).transpose()?
        } else {
            // Drop interrupted searches, which do not show how many schedules are needed.
            hunts.retain(|(hunt, _)| !hunt.is_interrupted);
            let comparison = Comparison { defect, strategy, hunts: &hunts, within: args.within };
            (!hunts.is_empty()).then(|| comparison.cells())
        };
        if let Some(row) = row {
            table.row(&row, &mut out)?;
            out.flush()?;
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
        let expected = |defect: &Defect| matches!(defect.facts().mark, Some(Mark::Easy | Mark::Medium));
        return Ok(Defect::ALL.iter().copied().filter(expected).collect());
    }
    args.defects.iter().map(|word| fuzz::defect(word)).collect()
}

/// Adds to `known` the invariants that the bugs implied by `defect` violate, unless `defect` violates them too. A run
/// that stopped at such a violation might never trigger the target bug.
fn tolerate_implied_violations(defect: Defect, known: &mut Vec<Invariant>) {
    let implied = Defects::NONE.with(defect).iter().filter(|other| *other != defect);
    for name in implied.flat_map(|other| other.facts().laws) {
        let invariant = Invariant::named(name)
            .filter(|invariant| !known.contains(invariant) && !defect.facts().laws.contains(name));
        known.extend(invariant);
    }
}

/// State shared by all searches.
struct BugSearch<'a> {
    args: &'a HuntArgs,
    profile: Profile,
    /// Time limit for shrinking a failure; `None` disables shrinking.
    shrink: Option<Duration>,
    jobs: usize,
    /// Set by Ctrl-C.
    stop: Arc<AtomicBool>,
}

impl<'a> BugSearch<'a> {
    fn new(args: &'a HuntArgs) -> Result<Self, Failure> {
        let profile = Profile::parse(&args.profile).map_err(|error| Failure::Input(format!("--profile: {error}")))?;
        let span = length(&args.shrink).ok_or_else(|| {
            Failure::Input(format!("--shrink {}: expected a number with a unit, such as 30s, or 0s", args.shrink))
        })?;
        if let Some(folder) = &args.out {
            std::fs::create_dir_all(folder)
                .map_err(|error| Failure::Input(format!("--out {}: {error}", folder.display())))?;
        }
        let shrink = (span.as_ns() > 0).then(|| Duration::from_nanos(span.as_ns()));
        Ok(Self { args, profile, shrink, jobs: threads::threads(args.jobs), stop: threads::interruptible()? })
    }

    fn is_interrupted(&self) -> bool {
        self.stop.load(Ordering::Relaxed)
    }

    /// Runs one campaign.
    fn hunt(&self, defect: Defect, strategy: Strategy, campaign: u64) -> Result<(Hunt, Duration), Failure> {
        let word = defect.word().to_owned();
        let mut scenario =
            self.args.set.apply(fuzz::base(self.args.scenario.as_deref(), &[word], &self.args.changes)?)?;
        plan::check_memory(&scenario, self.args.within, self.jobs)?;
        tolerate_implied_violations(defect, &mut scenario.expect.known_breaches);
        let spec = Spec {
            build: faultline_report::build_identity(),
            name: scenario.name.clone(),
            scenario: scenario.to_yaml(),
            profile: self.profile,
            configuration: Configuration::Drawn,
            strategy,
            from: campaign * SEED_STRIDE,
            to: None,
            shard: (1, 1),
        };
        let swarm = spec.swarm().map_err(Failure::Input)?;
        let limits = Limits { within: self.args.within, at_least: self.args.at_least.min(self.args.within) };
        let stopwatch = Stopwatch::start();
        let is_terminal = io::stderr().is_terminal();
        let mut show = |schedules: u64| {
            if is_terminal {
                // Errors in writing the progress line are ignored.
                let _ = write!(io::stderr(), "\r{defect}: {schedules} schedules \r");
            }
        };
        let threads = (self.jobs, &*self.stop);
        let hunt =
            faultline_campaigns::fuzz::hunt::hunt((&spec, &swarm), (&Forks, &defect), limits, threads, &mut show);
        if hunt.panics > 0 {
            let panics = hunt.panics;
            output::print_stderr(format_args!(
                "{defect}: {panics} of the runs panicked; `sim fuzz --defect {defect}` shows them"
            ));
        }
        Ok((hunt, stopwatch.elapsed()))
    }

    /// Shrinks the first failure of a bug and returns its table row.
    fn row(&self, defect: Defect, hunt: Hunt, took: Duration) -> Result<Vec<String>, Failure> {
        let shrunk = match &hunt.first {
            Some(first) => self.keep(defect, first)?,
            None => None,
        };
        Ok(Row { defect, hunt: &hunt, took, shrunk }.cells())
    }

    /// Shrinks a failure and stores its recordings.
    fn keep(&self, defect: Defect, first: &FirstFailure) -> Result<Option<ShrinkResult>, Failure> {
        let folder = self.args.out.as_deref();
        if let Some(folder) = folder {
            write(&folder.join(format!("{defect}.flt")), &first.record)?;
        }
        let (Some(budget), Some(broken)) = (self.shrink, &first.record.outcome.violation) else { return Ok(None) };
        if self.is_interrupted() {
            return Ok(None);
        }
        let stopwatch = Stopwatch::start();
        let case = Case::from(&*first.record);
        let before = Size::of(&case.scenario);
        let target = Target { law: broken.law.clone(), signature: None, seeds: case.seeds };
        let over = || stopwatch.elapsed() >= budget || self.is_interrupted();
        let limits = Budget { runs: None, over: &over, jobs: self.jobs };
        let Ok(shrunk) = shrink(&case, &target, &Guarded(Simulator), &limits, &()) else { return Ok(None) };
        let took = stopwatch.elapsed();
        if let Some(folder) = folder {
            write(&folder.join(format!("{defect}.min.flt")), &recorded(&shrunk))?;
        }
        Ok(Some(ShrinkResult {
            before,
            after: Size::of(&shrunk.case.scenario),
            minimal: shrunk.minimal.is_some(),
            took,
        }))
    }
}

fn write(path: &Path, record: &Record) -> Result<(), Failure> {
    faultline_record::file::write(path, record).map_err(|error| Failure::Input(error.to_string()))
}

/// Runs the smallest case again to record its checkpoints.
fn recorded(shrunk: &Shrunk) -> Record {
    let scenario = shrunk.case.scenario.clone();
    let seeds: Seeds = shrunk.case.seeds;
    let schedule = Schedule::draw(&scenario, seeds.faults);
    let mut checkpoints = Vec::new();
    let finished = Run::new(scenario.clone(), seeds, &schedule).finish(&mut |_: &_| {}, &mut |checkpoint| {
        checkpoints.push(checkpoint);
        std::ops::ControlFlow::Continue(())
    });
    Record {
        build: faultline_report::build_identity(),
        scenario,
        seeds,
        schedule,
        checkpoints,
        outcome: finished.outcome,
    }
}

/// Result of shrinking a failure.
struct ShrinkResult {
    before: Size,
    after: Size,
    minimal: bool,
    took: Duration,
}

/// Returns the first cells of a bug's row: id, mark and name.
fn names(defect: Defect) -> Vec<String> {
    let facts = defect.facts();
    let mark = facts.mark.map_or_else(|| "-".to_owned(), |mark| mark.to_string());
    vec![facts.id.to_owned(), mark, facts.word.to_owned()]
}

/// A table row when there is one campaign per bug.
struct Row<'a> {
    defect: Defect,
    hunt: &'a Hunt,
    took: Duration,
    shrunk: Option<ShrinkResult>,
}

impl Row<'_> {
    const COLUMNS: &'static [Column] = &[
        words("id", 5),
        words("mark", 4),
        words("switch", 36),
        words("invariant", 24),
        numbers("first at", 8),
        numbers("seconds", 9),
        numbers("failed runs", 15),
        words("share, 95 % interval", 24),
        numbers("faults", 8),
        numbers("hosts", 8),
        words("shrunk in", 10),
        words("remarks", 7),
    ];

    fn cells(&self) -> Vec<String> {
        let Hunt { schedules, failures, first, unrelated, .. } = self.hunt;
        let failure = first.as_ref().and_then(|first| first.result.failure.as_ref());
        let at = match first {
            None => format!("> {schedules}"),
            Some(first) if self.hunt.is_interrupted => format!("<= {}", first.schedules),
            Some(first) => first.schedules.to_string(),
        };
        let (low, high) = wilson(*failures, *schedules);
        let share = 100.0 * *failures as f64 / (*schedules).max(1) as f64;
        let shrunk = match &self.shrunk {
            None => Default::default(),
            Some(ShrinkResult { before, after, minimal, took }) => [
                format!("{}->{}", before.faults, after.faults),
                format!("{}->{}", before.hosts, after.hosts),
                format!("{:.1} s{}", took.as_secs_f64(), if *minimal { "" } else { ", not minimal" }),
            ],
        };
        let besides =
            if *unrelated > 0 { format!("({unrelated} more also failed without the bug)") } else { String::new() };
        let mut cells = names(self.defect);
        cells.extend([
            failure.map_or("-", |failure| failure.law.as_str()).to_owned(),
            at,
            format!("{:.1}", self.took.as_secs_f64()),
            format!("{failures} of {schedules}"),
            format!("{share:.2} % ({:.2}..{:.2})", 100.0 * low, 100.0 * high),
        ]);
        cells.extend(shrunk);
        cells.push(besides);
        cells
    }
}

/// A table row when there are several campaigns per bug.
struct Comparison<'a> {
    defect: Defect,
    strategy: Strategy,
    hunts: &'a [(Hunt, Duration)],
    within: u64,
}

impl Comparison<'_> {
    const COLUMNS: &'static [Column] = &[
        words("id", 5),
        words("mark", 4),
        words("switch", 36),
        words("strategy", 8),
        numbers("found", 8),
        numbers("median", 8),
        numbers("mean, at least", 14),
        numbers("seconds", 9),
        words("schedules to first failure, by campaign", 39),
    ];

    fn cells(&self) -> Vec<String> {
        let strategy = match self.strategy {
            Strategy::Random => "random",
            Strategy::Guided => "guided",
        };
        let firsts: Vec<Option<u64>> =
            self.hunts.iter().map(|(hunt, _)| hunt.first.as_ref().map(|first| first.schedules)).collect();
        let found = firsts.iter().flatten().count();
        // For a campaign that found nothing, use its schedule limit. The mean is then a lower bound.
        let mut counted: Vec<u64> = firsts.iter().map(|first| first.unwrap_or(self.within)).collect();
        let mean = counted.iter().sum::<u64>() as f64 / counted.len().max(1) as f64;
        counted.sort_unstable();
        let middle = counted[counted.len() / 2];
        let median = if found * 2 > firsts.len() { middle.to_string() } else { format!("> {}", self.within) };
        let seconds: f64 = self.hunts.iter().map(|(_, took)| took.as_secs_f64()).sum();
        let each: Vec<String> =
            firsts.iter().map(|first| first.map_or_else(|| "-".to_owned(), |first| first.to_string())).collect();
        let mut cells = names(self.defect);
        cells.extend([
            strategy.to_owned(),
            format!("{found} of {}", firsts.len()),
            median,
            format!("{mean:.1}"),
            format!("{seconds:.1}"),
            each.join(" "),
        ]);
        cells
    }
}
