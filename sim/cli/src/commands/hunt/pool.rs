//! `sim defects hunt --pool`: searches for several known bugs at once, and prints the finds per CPU second.

use std::io::{self, Write};

use clap::{Arg, Args, Command};
use faultline_analysis::timeline::many;
use faultline_campaigns::bug_search::setup::template;
use faultline_campaigns::fuzz::pool::{Finds, PoolSearch};
use faultline_campaigns::fuzz::spec::{Spec, Strategy};
use faultline_scenario::Scenario;
use faultline_types::defect::Defect;
use serde_json::json;

use super::HuntArgs;
use super::search::{BugSearch, progress};
use crate::commands::fuzz;
use crate::options::args::Format;
use crate::options::changes::{Changes, seeds};
use crate::options::invocation::Invocation;
use crate::options::plan;
use crate::output::table::{Column, Table, numbers, words};
use crate::{Exit, Failure, input, output};

const COLUMNS: &[Column] =
    &[words("switch", 36), numbers("clusters", 8), numbers("schedules", 9), numbers("first seed", 10)];

/// The flag that the released [`HuntArgs`] has no field for.
#[derive(Debug, Default, Args)]
pub(crate) struct PoolArgs {
    /// Enable the named bugs together on generated clusters, run these seeds, and count the finds per CPU second. The
    /// first bug selects the default scenario and profile.
    #[arg(long, value_name = "A..B", value_parser = seeds, requires = "defects")]
    #[arg(conflicts_with_all = ["within", "at_least", "strategy", "campaigns", "shrink", "out"])]
    pub(super) pool: Option<(u64, u64)>,
}

impl PoolArgs {
    pub(super) fn all() -> Vec<Arg> {
        Self::augment_args(Command::new("")).get_arguments().cloned().collect()
    }
}

/// Runs the seeds with all bugs of `pool`, which is not empty. Only a failure without any bug fails the command.
pub(super) fn hunt(
    args: &HuntArgs,
    pool: &[Defect],
    (from, to): (u64, u64),
    invocation: &Invocation,
) -> Result<Exit, Failure> {
    let search = BugSearch::new(args)?;
    let scenario = args.set.apply(pooled(pool, args.scenario.as_deref(), &args.changes, invocation)?, invocation)?;
    crate::guests::refuse(&scenario, "defects hunt", "it generates clusters and clients; use `fuzz --defect`")?;
    plan::check_memory(&scenario, to - from, search.jobs)?;
    search.check_profile(&scenario)?;
    let spec = Spec {
        build: faultline_report::build_identity(),
        name: scenario.name.clone(),
        scenario: scenario.to_yaml(),
        profile: search.setup(pool[0]).profile,
        configuration: fuzz::generated(args.steady, &args.changes),
        strategy: Strategy::Random,
        from,
        to: Some(to),
        shard: (1, 1),
    };
    let swarm = spec.swarm().map_err(Failure::Input)?;
    let result = PoolSearch::run((&spec, &swarm), pool, (search.jobs, &search.stop), &mut progress("pool"));

    let mut out = output::report(args.format);
    match args.format {
        Format::Text => write_text(&result, pool, &mut out)?,
        Format::Json => write_json(&result, pool, &mut out)?,
    }
    out.flush()?;
    if search.is_interrupted() {
        output::print_stderr(format_args!("interrupted after {} of {} schedules", result.schedules, to - from));
        return Ok(Exit::Interrupted);
    }
    Ok(if result.without_bugs.is_empty() { Exit::Clean } else { Exit::Broken })
}

/// Returns the scenario from which the clusters of a pool are generated, with no other bugs than those.
fn pooled(
    pool: &[Defect],
    name: Option<&str>,
    changes: &Changes,
    invocation: &Invocation,
) -> Result<Scenario, Failure> {
    let base = input::scenario(name.unwrap_or_else(|| template(pool[0])))?.repaired();
    let words: Vec<String> = pool.iter().map(|bug| bug.word().to_owned()).collect();
    fuzz::small(base, &words, changes, invocation)
}

fn finds_per_second(result: &PoolSearch) -> f64 {
    result.finds() as f64 / result.cpu_time.as_secs_f64().max(f64::EPSILON)
}

fn write_text(result: &PoolSearch, pool: &[Defect], out: &mut impl Write) -> io::Result<()> {
    let table = Table::new(COLUMNS);
    table.head(out)?;
    let none = Finds::default();
    for bug in pool {
        let Finds { clusters, seeds } = result.found.get(bug).unwrap_or(&none);
        let first = seeds.first().map_or_else(|| "-".to_owned(), u64::to_string);
        table.row(&[bug.word().to_owned(), clusters.len().to_string(), seeds.len().to_string(), first], out)?;
    }
    writeln!(
        out,
        "\n{} found {} of {}, with {} in {:.1} CPU seconds: {:.2} per CPU second. A find is one bug in one cluster.",
        many(result.schedules, "schedule"),
        result.found.len(),
        many(pool.len() as u64, "bug"),
        many(result.finds() as u64, "find"),
        result.cpu_time.as_secs_f64(),
        finds_per_second(result)
    )?;
    if result.shared > 0 {
        writeln!(out, "No single fix prevents {} more.", many(result.shared, "failure"))?;
    }
    for (seed, invariant) in &result.without_bugs {
        writeln!(out, "Seed {seed} fails with every bug fixed too ({invariant}).")?;
    }
    Ok(())
}

fn write_json(result: &PoolSearch, pool: &[Defect], out: &mut impl Write) -> io::Result<()> {
    let none = Finds::default();
    for bug in pool {
        let Finds { clusters, seeds } = result.found.get(bug).unwrap_or(&none);
        writeln!(
            out,
            "{}",
            json!({"type": "finds", "defect": bug.word(), "clusters": clusters.len(), "seeds": seeds})
        )?;
    }
    let summary = json!({
        "type": "pool",
        "schedules": result.schedules,
        "cpu_seconds": result.cpu_time.as_secs_f64(),
        "found": result.found.len(),
        "finds": result.finds(),
        "finds_per_cpu_second": finds_per_second(result),
        "shared": result.shared,
        "without_bugs": result.without_bugs,
    });
    writeln!(out, "{summary}")
}
