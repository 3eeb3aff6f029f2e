//! `sim compare`: one schedule on two clusters.

use std::io::Write;

use clap::Args;
use replay::story::many;
use scenarios::Scenario;

use super::args::Format;
use super::campaign::Work;
use super::changes::{Changes, seeds};
use super::cut::CutArgs;
use super::{Exit, Failure, input, output, plan};
use crate::compare::{Difference, Numbers, differences};
use crate::report::text;

/// `sim compare`.
#[derive(Debug, Args)]
pub struct CompareArgs {
    /// The name of a built-in scenario, or a scenario file. Its faults hit both clusters.
    pub first: String,
    /// Another one, of which the cluster and its clients are taken: another mode, release or setting.
    pub second: String,
    /// The release of Kafka in the first cluster, if not that of its scenario, or `fixed` for all known defects repaired.
    #[arg(long, value_name = "RELEASE")]
    pub first_version: Option<String>,
    /// The same of the second one. To compare two releases, name one scenario twice.
    #[arg(long, value_name = "RELEASE")]
    pub second_version: Option<String>,
    /// Seeds `A..B`, B excluded. Each runs on both clusters.
    #[arg(long, default_value = "0..50", value_parser = seeds)]
    pub seeds: (u64, u64),
    /// Runs at a time; 0 is one per core.
    #[arg(long, default_value_t = 0)]
    pub jobs: usize,
    /// How to print.
    #[arg(long, value_enum, default_value_t = Format::Text)]
    pub format: Format,
    /// What happens, if not what the first scenario says.
    #[command(flatten)]
    pub cut: CutArgs,
    /// Changes to both scenarios.
    #[command(flatten)]
    pub changes: Changes,
}

/// Runs every seed on both clusters and prints where they differ.
///
/// # Errors
/// The input is bad, the faults of the first hit nobody in the second, or the output cannot be written.
pub(super) fn compare(args: &CompareArgs) -> Result<Exit, Failure> {
    let first = one(&args.first, ("--first-version", args.first_version.as_deref()))?;
    let second = one(&args.second, ("--second-version", args.second_version.as_deref()))?;
    let mut out = output::stdout();
    let (mut first, mut second, remarks) = match args.cut.cut {
        Some(_) => (args.cut.apply(first)?, args.cut.apply(second)?, Vec::new()),
        None => {
            let (second, remarks) = second.under_faults_of(&first).map_err(Failure::Input)?;
            (first, second, remarks)
        }
    };
    for scenario in [&mut first, &mut second] {
        plan::change(scenario, &args.changes)?;
        plan::check_memory(scenario, args.seeds.1 - args.seeds.0, super::campaign::threads(args.jobs))?;
    }
    let work = Work::new((args.seeds.1 - args.seeds.0).saturating_mul(2), args.jobs)?;
    let run = |scenario: &Scenario| work.map(args.seeds.0..args.seeds.1, |seed| Numbers::of(scenario, seed));
    let (numbers, mut others) = (run(&first), run(&second));
    let interrupted = work.end();
    // Ctrl-C may leave a seed with one run only.
    let pairs: Vec<(Numbers, Numbers)> =
        numbers.into_iter().filter_map(|(seed, one)| Some((one, others.remove(&seed)?))).collect();
    if pairs.is_empty() {
        return Ok(interrupted.unwrap_or(Exit::Clean));
    }
    let found = differences(&pairs);
    match args.format {
        Format::Text => {
            remarks.iter().try_for_each(|remark| writeln!(out, "{remark}"))?;
            writeln!(out, "first      {}: {}", args.first, text::members(&first.cluster))?;
            writeln!(out, "second     {}: {}", args.second, text::members(&second.cluster))?;
            let faults = first.faults.iter().map(|fault| fault.fault.text(&first)).collect::<Vec<_>>();
            if !faults.is_empty() {
                writeln!(out, "schedule   {}", faults.join("; "))?;
            }
            writeln!(out, "runs       {} on each, mean values\n", many(pairs.len() as u64, "seed"))?;
            table(&found, &mut out)?;
        }
        Format::Json => {
            for difference in &found {
                writeln!(out, "{}", serde_json::to_string(difference).map_err(anyhow::Error::from)?)?;
            }
        }
    }
    Ok(interrupted.unwrap_or(Exit::Clean))
}

/// The scenario of that name or path, with the release that the flag gives.
fn one(name: &str, (flag, release): (&str, Option<&str>)) -> Result<Scenario, Failure> {
    let scenario = input::scenario(name)?;
    if !scenario.others.is_empty() {
        let what = "has several clusters; write the one that is meant into a file of its own";
        return Err(Failure::Input(format!("{name}: {what}")));
    }
    let Some(release) = release else { return Ok(scenario) };
    input::scenario_in_release(name, &scenario.name, release).map_err(|why| Failure::Input(format!("{flag}: {why}")))
}

fn table(found: &[Difference], out: &mut impl Write) -> std::io::Result<()> {
    let width = found.iter().map(|difference| difference.metric.len()).max().unwrap_or(0);
    writeln!(out, "{:<width$}  {:>9}  {:>9}  {:>9}  95 % interval", "", "first", "second", "more")?;
    for Difference { metric, first, second, more, interval: (low, high) } in found {
        write!(out, "{metric:<width$}  {first:>9.2}  {second:>9.2}  {more:>+9.2}  {low:+.2} to {high:+.2}")?;
        writeln!(out, "{}", if *low > 0.0 || *high < 0.0 { "" } else { "  (may be chance)" })?;
    }
    Ok(())
}
