//! `sim odds`: estimates when a failure became likely, by forking the run.

use std::fmt::Write as _;
use std::io::{self, Write};
use std::path::PathBuf;

use clap::Args;
use faultline_record::record::Record;
use faultline_report::recording::divergence::Comparison;
use faultline_report::result::gates::is_gate;
use faultline_report::text;
use faultline_report::text::command::name;
use faultline_report::travel::board::moment;
use faultline_report::travel::odds::{self, Effort, Jump, Odds, Point};
use serde_json::json;

use crate::campaign::Work;
use crate::input::replay_file;
use crate::options::args::Format;
use crate::{Exit, Failure, guests, output};

/// Arguments of `sim odds`.
#[derive(Debug, Args)]
pub struct OddsArgs {
    /// Replay file of a run that violated an invariant or an expectation.
    pub file: PathBuf,
    /// Number of forked runs per point in time. The smallest detectable change in probability is about 30 percentage
    /// points with 50 runs, and about 10 with 400 runs.
    #[arg(long = "forks", alias = "futures", value_name = "RUNS")]
    #[arg(default_value_t = 50, value_parser = clap::value_parser!(u64).range(1..=100_000))]
    pub futures: u64,
    /// Number of points in time, evenly spaced from the end of the warm-up to just before the violation.
    #[arg(long, default_value_t = 8, value_parser = clap::value_parser!(u64).range(2..=1_000))]
    pub moments: u64,
    /// Number of times to bisect the interval in which the probability jumps.
    #[arg(long, default_value_t = 5, value_name = "TIMES", value_parser = clap::value_parser!(u32).range(0..=40))]
    pub refine: u32,
    /// Number of parallel runs; 0 means one per core.
    #[arg(long, default_value_t = 0)]
    pub jobs: usize,
    /// Output format.
    #[arg(long, value_enum, default_value_t = Format::Text)]
    pub format: Format,
}

/// Width of the plot in columns.
const WIDTH: usize = 50;
/// Maximum number of timeline lines to show.
const MAX_LINES: usize = 30;

/// Estimates the probability of the violation at several points of a failing run.
///
/// # Errors
/// The file cannot be read, its run has no violation, or the output cannot be written.
pub(crate) fn odds(args: &OddsArgs) -> Result<Exit, Failure> {
    let file = replay_file::refuse_session(replay_file::open(&args.file)?)?;
    let runs = args.futures * (args.moments + u64::from(args.refine));
    let work = Work::new(runs, args.jobs)?;
    let comparison = Comparison::run(&file);
    let failure = file.record.outcome.violation.as_ref().or(comparison.outcome().violation.as_ref());
    if let Some(gate) = failure.map(|failure| &failure.law).filter(|id| is_gate(id)) {
        let why = "needs a violated invariant or expectation; write the limit under `expect` in the scenario";
        return Err(Failure::Input(format!("{}: the run missed `{gate}`, and `{} odds` {why}", file.path, name())));
    }
    // The forks are of this build's run, so they must look for its violation and stop before that.
    let record = Record { outcome: comparison.outcome().clone(), ..file.record.clone() };
    if let Some(difference) = guests::difference(&record.scenario, &|| file.plan().begin(), &record.outcome) {
        output::print_stderr(difference.trim_end());
        return Ok(Exit::Internal);
    }
    let effort = Effort { futures: args.futures, moments: args.moments, refinements: args.refine };
    let mut out = output::report(args.format);
    if args.format == Format::Text && record.outcome.violation.is_some() {
        write!(out, "{}{}", comparison.text(), text::header(&record.scenario, record.seeds, &record.schedule))?;
    }
    let answer = odds::ask(&record, effort, &|count, task| work.map(0..count, task).into_values().collect());
    let interrupted = work.end();
    let Some(odds) = answer else {
        let notice = comparison.text();
        let run = if notice.is_empty() { "the recorded run" } else { "this run" };
        let what = format!("{run} violated no invariant or expectation; `{} odds` needs a failing run", name());
        return Err(Failure::Input(format!("{notice}{}: {what}", file.path)));
    };
    match args.format {
        Format::Json => json(&odds, &comparison, &mut out)?,
        Format::Text => write!(out, "{}", words(&odds))?,
    }
    Ok(interrupted.unwrap_or(Exit::Clean))
}

fn words(odds: &Odds) -> String {
    let mut out = String::new();
    let _ = writeln!(out, "violated   {} at {}\n", odds.law, moment(odds.broken_at, odds.start));
    let _ =
        writeln!(out, "Failure probability, with 95 % intervals; 'o' marks the share of forked runs that violated it");
    let another = odds.points.iter().any(|point| point.broke_another > 0);
    let _ = writeln!(
        out,
        "  {:>14}  {:>12}  {:>12}  0 %{:>width$}",
        "forked at",
        "failed runs",
        "interval",
        "100 %",
        width = WIDTH - 3
    );
    for point in &odds.points {
        let is_after = odds.jump.as_ref().is_some_and(|jump| jump.to.at == point.at);
        let (low, high) = point.interval();
        let mark = if is_after { "  <- here" } else { "" };
        let also = if point.broke_another > 0 { format!(" (+{})", point.broke_another) } else { String::new() };
        let _ = writeln!(
            out,
            "  {:>14}  {:>12}  {:>12}  {}{mark}{also}",
            moment(point.at, odds.start),
            format!("{} of {}", point.broke, point.futures),
            format!("{:.0}-{:.0} %", low * 100.0, high * 100.0),
            bar(point)
        );
    }
    if another {
        out.push_str("  (+N): N forked runs stopped earlier, at a violation of another invariant\n");
    }
    match &odds.jump {
        Some(jump) => out.push_str(&describe_jump(jump, odds)),
        // After Ctrl-C there may be only one point, which cannot show a rise.
        None if odds.points.len() < 2 => {}
        None => out.push_str("\nThe probability never rises: the seeds of the forked runs do not matter here.\n"),
    }
    out
}

fn bar(point: &Point) -> String {
    let column = |share: f64| ((share * (WIDTH - 1) as f64).round() as usize).min(WIDTH - 1);
    let (low, high) = point.interval();
    let low = column(low);
    let high = column(high);
    let here = column(point.share());
    let cell = |at: usize| match at {
        at if at == here => 'o',
        at if (low..=high).contains(&at) => '-',
        _ => ' ',
    };
    format!("|{}|", (0..WIDTH).map(cell).collect::<String>())
}

fn describe_jump(jump: &Jump, odds: &Odds) -> String {
    let mut out = String::new();
    let show = |at| moment(at, odds.start);
    let percent = |point: &Point| (point.share() * 100.0).round();
    let _ = writeln!(
        out,
        "\nIt became likely between {} and {} ({}): from {} % to {} %{}",
        show(jump.from.at),
        show(jump.to.at),
        jump.to.at - jump.from.at,
        percent(&jump.from),
        percent(&jump.to),
        if jump.is_significant { "" } else { ", which may be chance; raise --forks to be sure" }
    );
    for line in jump.story.iter().take(MAX_LINES) {
        let _ = writeln!(out, "  {:>14}  {:<10} {}", show(line.at), line.topic, line.text);
    }
    match jump.story.len() {
        0 => {
            let sim = name();
            let _ = writeln!(
                out,
                "  the timeline has no entry in this interval; `{sim} replay FILE --step` shows every event"
            );
        }
        all if all > MAX_LINES => {
            let _ = writeln!(out, "  and {} more", all - MAX_LINES);
        }
        _ => {}
    }
    out
}

fn json(odds: &Odds, comparison: &Comparison<'_>, out: &mut impl Write) -> io::Result<()> {
    let ppm = |share: f64| (share * 1e6).round() as u64;
    for point in &odds.points {
        let (low, high) = point.interval();
        let line = json!({
            "type": "moment",
            "at": point.at,
            "futures": point.futures,
            "broke": point.broke,
            "broke_another": point.broke_another,
            "low_ppm": ppm(low),
            "high_ppm": ppm(high),
        });
        writeln!(out, "{line}")?;
    }
    let jump = odds.jump.as_ref().map(|jump| {
        let timeline: Vec<_> =
            jump.story.iter().map(|line| json!({"at": line.at, "topic": line.topic, "text": line.text})).collect();
        json!({"from": jump.from.at, "to": jump.to.at, "significant": jump.is_significant, "story": timeline})
    });
    let line = json!({
        "type": "odds",
        "law": odds.law,
        "broken_at": odds.broken_at,
        "start": odds.start,
        "jump": jump,
        "recording": comparison.json(),
    });
    writeln!(out, "{line}")
}
