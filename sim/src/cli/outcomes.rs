//! `sim outcomes`: what becomes of a stretch cluster after a cut of the WAN, as a table of variants and lengths.

mod cell;
mod page;

use std::io::{self, Write};
use std::path::PathBuf;
use std::sync::Arc;

use clap::Args;
use models::time::Span;
use scenarios::Scenario;
use scenarios::units::show_span;
use scenarios::wan_cut::{ARTICLE, LENGTHS, Variant};

use self::cell::{Cell, Ended};
use super::campaign::Work;
use super::changes::{length, seeds};
use super::cluster::ClusterArgs;
use super::{Exit, Failure, advice, output, repeat};
use replay::story::many;

/// `sim outcomes`.
#[derive(Debug, Args)]
pub struct OutcomesArgs {
    /// The name of a built-in scenario, or a scenario file, whose cluster is cut, with a light load. Default: the stretch cluster with
    /// Kafka 3.6.2 and ZooKeeper 3.8.2.
    pub scenario: Option<String>,
    /// Or the operator's own files.
    #[command(flatten)]
    pub cluster: ClusterArgs,
    /// One variant only.
    #[arg(long)]
    pub variant: Option<String>,
    /// One length of the cut only, e.g. `30s`.
    #[arg(long, value_name = "SPAN")]
    pub cut: Option<String>,
    /// Seeds `A..B` of each cell, B excluded.
    #[arg(long, default_value = "0..21", value_parser = seeds)]
    pub seeds: (u64, u64),
    /// Runs at a time; 0 is one per core.
    #[arg(long, default_value_t = 0)]
    pub jobs: usize,
    /// Write the table as a page too, made for looking. One HTML file.
    #[arg(long, value_name = "FILE", conflicts_with = "show")]
    pub page: Option<PathBuf>,
    /// Run nothing, print the scenario files.
    #[arg(long)]
    pub show: bool,
}

/// A variant with its cell for each length of the cut.
type Row = (Variant, Vec<Cell>);

/// Runs the table and prints it.
///
/// # Errors
/// A variant or length that does not exist, a cluster that no variant fits, or the output cannot be written.
pub(super) fn outcomes(args: &OutcomesArgs) -> Result<Exit, Failure> {
    let lengths = match &args.cut {
        Some(text) => vec![cut(text)?],
        None => LENGTHS.to_vec(),
    };
    let mut out = output::stdout();
    let chosen = args.cluster.choose_with_wan(args.scenario.as_deref(), ARTICLE, true)?;
    if !args.show {
        chosen.tell(&mut out)?;
    }
    let base = chosen.scenario;
    if !base.others.is_empty() {
        let what = "has several clusters; the table is made of one: write it into a scenario file of its own";
        return Err(Failure::Input(format!("`{}` {what}", base.name)));
    }
    let rows = fitting(args.variant.as_deref(), &base, &lengths)?;
    if args.show {
        for scenario in rows.iter().flat_map(|(_, scenarios)| scenarios) {
            write!(out, "{}", scenario.to_yaml())?;
        }
        return Ok(Exit::Clean);
    }
    advice::tell(&base, &mut out)?;
    out.flush()?;
    let count = args.seeds.1 - args.seeds.0;
    let runs = rows.iter().map(|(_, scenarios)| scenarios.len() as u64).sum::<u64>().saturating_mul(count);
    let work = Work::new(runs, args.jobs)?;
    let cells = |scenarios: Vec<Scenario>| scenarios.into_iter().map(|one| cell(&work, one, args.seeds)).collect();
    let table: Vec<Row> = rows.into_iter().map(|(variant, scenarios)| (variant, cells(scenarios))).collect();
    let interrupted = work.end();
    print(&mut out, &lengths, &table, count)?;
    broken(&mut out, &lengths, &table, &chosen.words)?;
    let exit = interrupted.unwrap_or(Exit::Clean);
    let page = || page::html(&base.name, &lengths, &table, count);
    Ok(exit.despite(output::page(args.page.as_deref(), page).err()))
}

/// The scenarios of each variant, or of the one that was asked for, as far as they fit the cluster.
fn fitting(word: Option<&str>, base: &Scenario, lengths: &[Span]) -> Result<Vec<(Variant, Vec<Scenario>)>, Failure> {
    let variants = match word {
        Some(word) => vec![variant(word)?],
        None => Variant::ALL.to_vec(),
    };
    let scenarios = |variant: Variant| lengths.iter().map(|cut| variant.of(base, *cut)).collect::<Option<Vec<_>>>();
    let rows: Vec<_> =
        variants.into_iter().filter_map(|variant| scenarios(variant).map(|scenarios| (variant, scenarios))).collect();
    if !rows.is_empty() {
        return Ok(rows);
    }
    let sites = base.topology.sites.join(", ");
    Err(Failure::Input(match word {
        Some(word) => format!("--variant {word}: it does not fit this cluster, with the sites {sites}"),
        None => format!("a WAN cut takes a cluster of two sites; this one has {sites}"),
    }))
}

/// Runs a scenario with each seed.
fn cell(work: &Work, scenario: Scenario, seeds: (u64, u64)) -> Cell {
    let scenario = Arc::new(scenario);
    let mut cell = Cell::default();
    work.map(seeds.0..seeds.1, |seed| Ended::of(&scenario, seed))
        .into_iter()
        .for_each(|(seed, ended)| cell.add(seed, ended));
    cell
}

fn print(out: &mut impl Write, lengths: &[Span], table: &[Row], seeds: u64) -> io::Result<()> {
    let head: Vec<String> = lengths.iter().map(|cut| show_span(*cut)).collect();
    writeln!(out, "Outcome when every deadline has passed, {} a cell, by length of the cut\n", many(seeds, "seed"))?;
    rows(out, &head, table, seeds, Cell::outcomes)?;
    writeln!(out, "\nRuns in which brokers' sessions expired, and in which a controller was elected\n")?;
    rows(out, &head, table, seeds, Cell::moved)?;
    writeln!(out, "\nSum of ActiveControllerCount over the brokers that run, at every instant\n")?;
    rows(out, &head, table, seeds, Cell::sums)?;
    writeln!(
        out,
        "\nThe sum that each site's monitor shows: scrapes every 15 s, and what it cannot reach it does not add\n"
    )?;
    rows(out, &head, table, seeds, |cell| cell.shown("<br>"))?;
    writeln!(out, "\nLongest time from the heal until every liveness law holds\n")?;
    rows(out, &head, table, seeds, Cell::slowest)?;
    writeln!(out, "\nVariants\n")?;
    for (variant, _) in table {
        writeln!(out, "- {variant}: {}", variant.text())?;
    }
    Ok(())
}

/// The laws that were broken, with a command for each cell that shows how. `words` name the cluster.
fn broken(out: &mut impl Write, lengths: &[Span], table: &[Row], words: &[String]) -> io::Result<()> {
    let any = table.iter().flat_map(|(_, cells)| cells).any(|cell| !cell.broken.is_empty());
    writeln!(out, "\nLaws broken{}\n", if any { "" } else { ": none" })?;
    for (variant, cells) in table {
        for (cut, cell) in lengths.iter().zip(cells) {
            for (law, (runs, seed, what)) in &cell.broken {
                writeln!(out, "- {variant}, {}: {law} in {runs}, first seed {seed}: {what}", show_span(*cut))?;
            }
            if let Some(seed) = cell.broken.values().map(|(_, seed, _)| *seed).min() {
                let (variant, cut) = (variant.word(), show_span(*cut));
                let cell = ["--variant", variant, "--cut", &cut, "--show"].map(str::to_owned);
                let show = [&["outcomes".to_owned()], words, &cell].concat();
                writeln!(out, "  - to see it: `{}`", repeat::piped(&show, seed))?;
            }
        }
    }
    Ok(())
}

/// A Markdown table. A cell that Ctrl-C left with fewer runs than `seeds` says so.
fn rows(
    out: &mut impl Write,
    head: &[String],
    table: &[Row],
    seeds: u64,
    text: impl Fn(&Cell) -> String,
) -> io::Result<()> {
    writeln!(out, "| variant | {} |", head.join(" | "))?;
    writeln!(out, "|---{}|", "|---".repeat(head.len()))?;
    let text = |cell: &Cell| match cell.runs {
        0 => "not run".to_owned(),
        runs if runs < seeds => format!("{} ({runs} runs)", text(cell)),
        _ => text(cell),
    };
    for (variant, cells) in table {
        writeln!(out, "| {variant} | {} |", cells.iter().map(text).collect::<Vec<_>>().join(" | "))?;
    }
    Ok(())
}

fn variant(word: &str) -> Result<Variant, Failure> {
    Variant::ALL.into_iter().find(|variant| variant.word() == word).ok_or_else(|| {
        let words: Vec<&str> = Variant::ALL.iter().map(|variant| variant.word()).collect();
        Failure::Input(format!("--variant {word}: there is none; valid: {}", words.join(", ")))
    })
}

fn cut(text: &str) -> Result<Span, Failure> {
    let longest = Span::from_secs(24 * 3600);
    length(text)
        .filter(|span| *span >= Span::from_secs(1) && *span <= longest)
        .ok_or_else(|| Failure::Input(format!("--cut {text}: expected a length from 1s to 24h, such as 30s or 5m")))
}
