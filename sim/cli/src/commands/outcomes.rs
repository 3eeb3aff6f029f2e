//! `sim outcomes`: a table of what network partitions and site failures do to a cluster, by variant and duration.

use std::io::Write;
use std::ops::Range;
use std::path::PathBuf;
use std::sync::Arc;

use clap::Args;
use faultline_campaigns::outcomes::cell::{Cell, Ended};
use faultline_campaigns::outcomes::table::{RepeatRun, Table, load};
use faultline_campaigns::outcomes::{page, text};
use faultline_report::result::answer;
use faultline_report::result::gates::Gates;
use faultline_scenario::Scenario;
use faultline_scenario::nearest::{after_hint, hint};
use faultline_scenario::schedule::FOREVER;
use faultline_scenario::units::show_duration;
use faultline_scenario::wan_cut::{ARTICLE, Case};
use faultline_types::time::Span;

use crate::campaign::Work;
use crate::options::changes::Changes;
use crate::options::changes::seeds;
use crate::options::cluster::ClusterArgs;
use crate::options::gate;
use crate::options::invocation::Invocation;
use crate::options::{cut, repeat};
use crate::output::advice;
use crate::output::tally::Tally;
use crate::{Exit, Failure, output};

/// Arguments of `sim outcomes`.
#[derive(Debug, Args)]
#[command(args = gate::of_tables())]
pub struct OutcomesArgs {
    /// A built-in scenario or a scenario file with two or more sites. Its cluster runs with a light load. Default: the
    /// London/Frankfurt cluster with Kafka 3.6.2 and ZooKeeper 3.8.2.
    pub scenario: Option<String>,
    /// Configuration files of the user's own cluster.
    #[command(flatten)]
    pub cluster: ClusterArgs,
    /// Run only this row of the table, such as `one-way` (needs two sites) or `isolate-SITE` (needs three or more
    /// sites).
    #[arg(long)]
    pub variant: Option<String>,
    /// Run only this fault duration, such as `30s` or `forever`.
    #[arg(long, value_name = "SPAN")]
    pub cut: Option<String>,
    /// Run each cell of the table with the seeds `A..B`, B excluded.
    #[arg(long, default_value = "0..21", value_parser = seeds)]
    pub seeds: (u64, u64),
    /// Number of parallel runs; 0 means one per core.
    #[arg(long, default_value_t = 0)]
    pub jobs: usize,
    /// Also write the tables as an HTML report.
    #[arg(long, value_name = "FILE", conflicts_with = "show")]
    pub page: Option<PathBuf>,
    /// Print the scenario files instead of running them.
    #[arg(long)]
    pub show: bool,
}

/// Runs the table and prints it.
///
/// # Errors
/// The variant or duration is invalid, the cluster has only one site, or the output cannot be written.
pub(crate) fn outcomes(args: &OutcomesArgs, invocation: &Invocation) -> Result<Exit, Failure> {
    let duration = args.cut.as_deref().map(duration).transpose()?;
    let mut out = output::stdout();
    let mut chosen = args.cluster.choose_with_wan(args.scenario.as_deref(), ARTICLE, true, invocation)?;
    crate::guests::refuse(&chosen.scenario, "outcomes", "its table is about simulated producers; use `survey --cut`")?;
    if chosen.scenario.faults.iter().any(|planned| planned.fault.operation().is_some()) {
        chosen.remarks.push("skipped: the operator's steps; `sim run --cut` runs them under a cut".to_owned());
    }
    if !args.show {
        chosen.print_remarks(&mut out)?;
    }

    let base = chosen.scenario;
    if !base.others.is_empty() {
        let what = "has several clusters, and the table needs one: write it into a scenario file of its own";
        return Err(Failure::Input(format!("`{}` {what}", base.name)));
    }

    let durations = duration.map_or_else(|| Case::durations(&base), |duration| vec![duration]);
    let mut rows = Vec::new();
    let mut skipped = Vec::new();
    for case in cases(args.variant.as_deref(), &base)? {
        match durations.iter().map(|duration| case.scenario(&base, *duration)).collect::<Option<Vec<_>>>() {
            Some(scenarios) => rows.push((case, scenarios)),
            None => skipped.push(case.name),
        }
    }
    let Some((_, [first, ..])) = rows.first().map(|(case, scenarios)| (case, &scenarios[..])) else {
        return Err(Failure::Input(format!(
            "--variant {}: it does not fit this cluster or duration",
            skipped.join(", ")
        )));
    };

    let load = load(first);
    if args.show {
        for scenario in rows.iter().flat_map(|(_, scenarios)| scenarios) {
            write!(out, "{}", scenario.to_yaml())?;
        }
        return Ok(Exit::Clean);
    }
    advice::print_remarks(&base, &[], &mut out)?;
    out.flush()?;

    let seeds = args.seeds.1 - args.seeds.0;
    let work = Work::new(((rows.len() * durations.len()) as u64).saturating_mul(seeds), args.jobs)?;
    let mut tally = Tally::default();
    let mut filled = Vec::new();
    for (case, scenarios) in rows {
        let mut cells = Vec::new();
        for mut scenario in scenarios {
            Changes::default().of_workload(invocation).apply(&mut scenario).map_err(Failure::Input)?;
            cells.push(cell(&work, scenario, args.seeds.0..args.seeds.1, &invocation.gates, &mut tally));
        }
        filled.push((case, cells));
    }
    let interrupted = work.end();

    let subject = match &args.scenario {
        _ if args.cluster.has_files(invocation) => "your cluster".to_owned(),
        Some(_) => base.name.clone(),
        None => "the London/Frankfurt example cluster".to_owned(),
    };
    let not_simulated = answer::not_simulated(&base);
    let table = Table {
        subject,
        load,
        repeat: repeat_run(chosen.words),
        durations,
        seeds,
        rows: filled,
        skipped,
        not_simulated,
    };
    text::write(&table, &mut out)?;
    out.flush()?;
    let exit = interrupted.unwrap_or_else(|| tally.exit());
    Ok(exit.with_output_errors(output::page(args.page.as_deref(), || page::html(&table)).err()))
}

/// Returns all cases for the layout of `base`, or the one named by `--variant`.
fn cases(variant: Option<&str>, base: &Scenario) -> Result<Vec<Case>, Failure> {
    let all = Case::all(base);
    if all.is_empty() {
        let sites = base.topology.sites.join(", ");
        return Err(Failure::Input(format!(
            "a WAN partition needs hosts in two or more sites; this cluster has {sites}"
        )));
    }
    let Some(variant) = variant else { return Ok(all) };
    let names: Vec<&str> = all.iter().map(|case| case.name.as_str()).collect();
    let case = all.iter().find(|case| case.name == variant).ok_or_else(|| {
        let hint = hint(variant, names.iter().copied());
        Failure::Input(format!(
            "--variant {variant}: there is none for this layout{} {}",
            after_hint(&hint, "valid:"),
            names.join(", ")
        ))
    })?;
    Ok(vec![case.clone()])
}

/// Builds the repeat commands for the cluster that `words` name.
fn repeat_run(words: Vec<String>) -> RepeatRun {
    Box::new(move |case, duration, seed| {
        let flags = ["--variant", &case.name, "--cut", &show_duration(duration), "--show"].map(str::to_owned);
        repeat::piped(&[&["outcomes".to_owned()], &words[..], &flags].concat(), seed)
    })
}

/// Runs a scenario with each seed.
fn cell(work: &Work, scenario: Scenario, seeds: Range<u64>, gates: &Gates, tally: &mut Tally) -> Cell {
    let scenario = Arc::new(scenario);
    let mut cell = Cell::default();
    let runs = work.map(seeds, |seed| Ended::of(&scenario, seed, gates));
    for (seed, ended) in runs {
        tally.add(ended.scorecard(), gates);
        cell.add(seed, ended);
    }
    cell
}

fn duration(text: &str) -> Result<Span, Failure> {
    let valid = Span::from_secs(1)..=Span::from_secs(24 * 3600);
    cut::duration(text).filter(|span| valid.contains(span) || *span == FOREVER).ok_or_else(|| {
        Failure::Input(format!("--cut {text}: expected a length from 1s to 24h, such as 30s or 5m, or `forever`"))
    })
}
