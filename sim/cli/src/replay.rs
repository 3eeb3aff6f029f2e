//! `sim replay`: repeats and verifies a recorded run.

use std::cell::RefCell;
use std::convert::Infallible;
use std::io::{self, Write};
use std::ops::ControlFlow;
use std::path::PathBuf;

use clap::Args;
use faultline_analysis::timeline::topics::TopicNames;
use faultline_campaigns::fuzz::case::Guarded;
use faultline_record::player::{self, Divergence, Verdict};
use faultline_record::record::{Checkpoint, Outcome, Record};
use faultline_record::subject::Subject;
use faultline_report::report::board::moment;
use faultline_report::report::command::{command, quoted};
use faultline_report::report::outcome::{Report, Reporter};
use faultline_report::report::{text, verdict, violations};
use faultline_run::run::{Finished, Run};
use faultline_scenario::schedule::Schedule;
use faultline_scenario::{Scenario, Seeds};
use faultline_types::time::Instant;
use serde_json::json;

use super::args::Format;
use super::{Exit, Failure, input, output, travel};

/// Arguments of `sim replay`.
#[derive(Debug, Args)]
pub struct ReplayArgs {
    /// Replay file, written by `--record` or by a failing run.
    pub file: PathBuf,
    /// Output format.
    #[arg(long, value_enum, default_value_t = Format::Text)]
    pub format: Format,
    /// Jump to this time and print the state and the next events. Repeatable. Times are relative to the end of the
    /// warm-up, such as `95.5s`, `2m` or `-3s`.
    #[arg(long, value_name = "TIME", allow_hyphen_values = true, conflicts_with_all = ["until", "step"])]
    pub at: Vec<String>,
    /// Print the timeline up to this time, and the state at that point.
    #[arg(long, value_name = "TIME", allow_hyphen_values = true, conflicts_with = "step")]
    pub until: Option<String>,
    /// Step through the run, forwards and backwards, with commands from standard input.
    #[arg(long)]
    pub step: bool,
}

/// Repeats a recorded run and verifies it.
///
/// # Errors
/// The file cannot be read, or the output cannot be written.
pub(super) fn replay(args: &ReplayArgs) -> Result<Exit, Failure> {
    let record = input::record(&args.file)?;
    let mut out = io::BufWriter::new(output::report(args.format));
    if args.format == Format::Json && (args.step || args.until.is_some() || !args.at.is_empty()) {
        let what = "--format json: --at, --until and --step print text only";
        return Err(Failure::Input(what.to_owned()));
    }
    if args.step {
        return travel::step(&record, &mut out);
    }
    if let Some(until) = &args.until {
        return travel::until(&record, until, &mut out);
    }
    if !args.at.is_empty() {
        return travel::at(&record, &args.at, &mut out);
    }
    let subject = Guarded(Reporting::default());
    let Ok(verdict) = player::replay(&record, &subject);
    match args.format {
        Format::Text => {
            // Print no report if the run diverged from the recording or panicked.
            let report = subject.0.0.into_inner().filter(|_| matches!(verdict, Verdict::Same { .. }));
            if let Some((finished, report)) = &report {
                writeln!(out, "{}", verdict::text(&report.answer, &finished.judgement, false))?;
            }
            write!(out, "{}", words(&args.file.display().to_string(), &record, &verdict))?;
            if let Some((finished, report)) = &report {
                write!(out, "{}", text::timeline(&report.timeline, finished.start))?;
            }
        }
        Format::Json => writeln!(out, "{}", line(&record, &verdict))?,
    }
    Ok(match verdict {
        Verdict::Same { outcome, .. } if outcome.violation.is_none() => Exit::Clean,
        Verdict::Same { .. } => Exit::Broken,
        Verdict::Diverged(_) => Exit::Internal,
    })
}

/// A simulator that keeps the report of its last run.
#[derive(Default)]
struct Reporting(RefCell<Option<(Finished, Report)>>);

impl Subject for Reporting {
    type Error = Infallible;

    fn run(
        &self,
        scenario: &Scenario,
        seeds: Seeds,
        schedule: &Schedule,
        on_checkpoint: &mut dyn FnMut(Checkpoint) -> ControlFlow<()>,
    ) -> Result<Outcome, Infallible> {
        let mut reporter = Reporter::new(scenario).with_schedule(schedule);
        let finished = Run::new(scenario.clone(), seeds, schedule).finish(&mut reporter, on_checkpoint);
        let (outcome, report) = (finished.outcome.clone(), reporter.finish(&finished));
        self.0.replace(Some((finished, report)));
        Ok(outcome)
    }
}

fn words(file: &str, record: &Record, verdict: &Verdict) -> String {
    let mut out = text::header(&record.scenario, record.seeds, &record.schedule);
    out.push_str(&format!("recorded   by {}\n", record.build));
    match verdict {
        Verdict::Same { checkpoints, outcome } => {
            out.push_str(&format!(
                "\nthe same run: {checkpoints} checkpoints and fingerprint {:016x} over {} events match\n{}\n",
                outcome.fingerprint,
                outcome.events,
                ending(record, outcome)
            ));
            if let Some(broken) = &outcome.violation {
                let at = moment(broken.at, Instant::ZERO + record.scenario.phases.warm_up);
                out.push_str(&format!("state then      {}\n", command(["replay", file, "--at", &at])));
                out.push_str(&format!("every event     {}\n", command(["replay", file, "--step"])));
                out.push_str(&format!("probability     {}\n", command(["odds", file])));
            }
            if invariant(outcome) != invariant(&record.outcome) {
                out.push_str(&format!(
                    "The invariants have changed; the recorded result was: {}\n",
                    ending(record, &record.outcome)
                ));
            }
        }
        Verdict::Diverged(divergence) => out.push_str(&difference(file, record, divergence)),
    }
    out
}

fn invariant(outcome: &Outcome) -> Option<&str> {
    outcome.violation.as_ref().map(|broken| broken.law.as_str())
}

/// Describes the result of a run.
fn ending(record: &Record, outcome: &Outcome) -> String {
    match &outcome.violation {
        Some(broken) => {
            let what = TopicNames::of(&record.scenario).message(&broken.what);
            violations::violated(&broken.law, broken.at, Instant::ZERO + record.scenario.phases.warm_up, &what)
        }
        None => "no invariant or expectation failed".to_owned(),
    }
}

fn difference(file: &str, record: &Record, divergence: &Divergence) -> String {
    let show = |checkpoint: &Option<Checkpoint>| {
        checkpoint.map_or_else(
            || "the run had ended".to_owned(),
            |c| format!("{} events, fingerprint {:016x}, at {}", c.events, c.fingerprint, c.at),
        )
    };
    let mut out = format!(
        "then       {}\nnow        {}\n\nDIVERGED after {} ({} events match)\n  recorded  {}\n  now       {}\n",
        ending(record, &record.outcome),
        ending(record, &divergence.outcome),
        divergence.agreed_until,
        divergence.agreed_events,
        show(&divergence.recorded),
        show(&divergence.found)
    );
    let build = faultline_report::build_identity();
    let has_guests = !record.scenario.guests.is_empty();
    if record.build != build && !has_guests {
        out.push_str(&format!(
            "The models have changed: the run was recorded by {}, and this is {build}. The scenario is the \
             same, but this build runs it differently.\n",
            record.build
        ));
        if let Some(commit) = commit(&record.build) {
            let replay = quoted(["replay", file]);
            out.push_str(&format!(
                "To see the recorded run, check out {commit} and run: cargo run --release -p sim -- {replay}\n"
            ));
        }
        return out;
    }
    // The recording has no events to compare with, so run twice to look for non-determinism.
    let make = || Run::new(record.scenario.clone(), record.seeds, &record.schedule);
    let parted = divergence.found.or(divergence.recorded).map_or(Instant::MAX, |checkpoint| checkpoint.at);
    let (same, words) = faultline_report::travel::doctor::check_run(&make, parted);
    if same && has_guests {
        let or_build = if record.build == build { String::new() } else { format!(", or Faultline has (now {build})") };
        out.push_str(&format!(
            "Two runs of this executable are identical up to that point, so the guests' code has changed since the \
             recording{or_build}.\n"
        ));
    } else if same {
        out.push_str(
            "The build has the same name, and two runs of it are identical up to that point, so the recording \
             was made from different sources with the same version.\n",
        );
    } else {
        out.push_str(&words);
    }
    out
}

/// Extracts the commit from a build name such as `faultline 0.1.0 (35fe9e5)`.
fn commit(build: &str) -> Option<&str> {
    let (_, named) = build.split_once('(')?;
    let commit = named.split([',', ')']).next()?;
    (commit.len() >= 7 && commit.chars().all(|c| c.is_ascii_hexdigit())).then_some(commit)
}

fn line(record: &Record, verdict: &Verdict) -> serde_json::Value {
    match verdict {
        Verdict::Same { checkpoints, outcome } => json!({
            "type": "replay",
            "same": true,
            "checkpoints": checkpoints,
            "fingerprint": format!("{:016x}", outcome.fingerprint),
            "violation": invariant(outcome),
            "recorded_by": record.build,
            "recorded_violation": invariant(&record.outcome),
        }),
        Verdict::Diverged(divergence) => json!({
            "type": "replay",
            "same": false,
            "agreed_until_ns": divergence.agreed_until,
            "agreed_events": divergence.agreed_events,
            "violation": invariant(&divergence.outcome),
            "recorded_by": record.build,
            "recorded_violation": invariant(&record.outcome),
        }),
    }
}
