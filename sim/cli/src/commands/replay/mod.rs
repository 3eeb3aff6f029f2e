//! `sim replay`: repeats and verifies a recorded run.

pub(crate) mod confirm;
mod seeds;
mod travel;

use std::cell::RefCell;
use std::convert::Infallible;
use std::io::{self, Write};
use std::ops::ControlFlow;
use std::path::PathBuf;

use clap::Args;
use faultline_audit_core::advice::NoFiles;
use faultline_bridge::observe::notes::PASSED;
use faultline_campaigns::fuzz::case::Guarded;
use faultline_record::player::{self, Divergence, Verdict};
use faultline_record::record::{Checkpoint, Outcome};
use faultline_record::subject::Subject;
use faultline_report::hosted::{Code, is_hosted};
use faultline_report::recording::ReplayFile;
use faultline_report::recording::divergence::Comparison;
use faultline_report::rerun::Budget;
use faultline_report::result::gates::is_gate;
use faultline_report::result::limits::FAIL_ON_DEGRADED;
use faultline_report::result::outcome::{Reporter, RunReport};
use faultline_report::result::{RunResult, marks};
use faultline_report::text;
use faultline_report::text::command::command;
use faultline_report::text::summary::Summary;
use faultline_run::run::{Finished, Run};
use faultline_scenario::schedule::Schedule;
use faultline_scenario::{Scenario, Seeds};
use faultline_types::time::Instant;
use faultline_validation::bridge::recurrence::{Expected, look_for};
use serde_json::{Map, Value, json};

use super::run::print;
use crate::input::replay_file;
use crate::options::args::Format;
use crate::options::invocation::Invocation;
use crate::output::kafka_log::{self, KafkaLog};
use crate::output::reruns;
use crate::{Exit, Failure, guests, output};

/// Arguments of `sim replay`.
#[derive(Debug, Args)]
#[command(arg = crate::options::kafka_jars::flag(), arg = crate::options::kafka_jars::offline_flag())]
#[command(args = kafka_log::flags())]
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
pub(crate) fn replay(args: &ReplayArgs, invocation: &Invocation) -> Result<Exit, Failure> {
    let mut file = replay_file::open(&args.file)?;
    let mut out = io::BufWriter::new(output::report(args.format));
    let travels = args.step || args.until.is_some() || !args.at.is_empty();
    if args.format == Format::Json && travels {
        let what = "--format json: --at, --until and --step print text only";
        return Err(Failure::Input(what.to_owned()));
    }
    if travels {
        confirm::replace(&mut file, 1, invocation)?;
    } else if let Some(exit) = confirm::report(&file, args.format, &mut out, invocation)? {
        return Ok(exit);
    }

    if args.step {
        return travel::step(&file, &mut out, invocation);
    }
    if let Some(until) = &args.until {
        return travel::until(&file, until, &mut out, invocation);
    }
    if !args.at.is_empty() {
        return travel::at(&file, &args.at, &mut out, invocation);
    }
    let budget = reruns::budget(Budget::QUICK)?;
    let subject = Guarded(Reporting { file: &file, last: RefCell::default() });
    let mut log = KafkaLog::new(&file.plan(), invocation)?;
    let Ok(verdict) = log.collect(|| player::replay(&file.record, &subject));
    let log_file = log.save(Some(&args.file));
    let comparison = Comparison { file: &file, verdict };
    // There is no report if the run panicked.
    let mut report = subject.0.last.into_inner();
    let error = match &comparison.verdict {
        Verdict::Same { .. } => None,
        Verdict::Diverged(divergence) if file.is_of_this_build() => {
            Some(diagnosis(&comparison, divergence, report.is_none()))
        }
        Verdict::Diverged(_) if report.is_none() => Some(comparison.text()),
        Verdict::Diverged(_) => {
            guests::difference(&file.record.scenario, &|| file.plan().begin(), comparison.outcome())
        }
    };
    // Only the build that recorded a run must repeat it event by event. Another answers whether its failure recurs.
    let answer = report.as_ref().filter(|_| error.is_none() && !file.is_of_this_build()).map(|(finished, report)| {
        let id = file.record.outcome.violation.as_ref().map_or(PASSED, |violation| &violation.law);
        look_for(&Expected { id: id.to_owned(), gates: file.gates }, finished, &report.result)
    });
    match (args.format, &error) {
        (Format::Json, _) => {
            let mut line = Map::from_iter([("type".to_owned(), "replay".into())]);
            if let Some((answer, _)) = &answer {
                line.insert("answer".to_owned(), answer.words().into());
            }
            if let Some((_, report)) = &report {
                line.insert("status".to_owned(), json!(report.result.status()));
            }
            line.extend(comparison.json());
            if let Some(code) = Code::of(&file.record.scenario) {
                line.extend([("kafka_code".to_owned(), json!(code)), ("kafka_log".to_owned(), json!(log_file))]);
            }
            writeln!(out, "{}", Value::from(line))?;
        }
        (Format::Text, Some(error)) => write!(out, "{}{error}", header(&file))?,
        (Format::Text, None) => {
            if let Some((answer, evidence)) = &answer {
                writeln!(out, "{}: {evidence}\n", answer.words())?;
            }
            write!(out, "{}", comparison.text())?;
            if let Some((finished, report)) = &mut report {
                let plan = file.plan();
                let summary = Summary::new(&plan, finished, &report.timeline);
                reruns::print_verdict(
                    &summary,
                    (&NoFiles, &plan, finished),
                    &mut report.result,
                    budget,
                    false,
                    &mut out,
                )?;
                writeln!(out)?;
            }
            write!(out, "{}{}", header(&file), result(&comparison, report.as_ref().map(|(_, report)| &report.result)))?;
            if let Some(log_file) = log_file {
                writeln!(out, "{:<16}{log_file}", log.label())?;
            }
            if let Some((finished, report)) = &report {
                write!(out, "{}", text::timeline(&report.timeline, finished.start))?;
            }
        }
    }
    Ok(match &report {
        _ if error.is_some() => Exit::Internal,
        Some((_, report)) if comparison.outcome().violation.is_none() => Exit::of(&report.result),
        // The replay file of an allowed bug still fails.
        _ => Exit::Broken,
    })
}

/// A simulator that keeps the report of its last run.
struct Reporting<'a> {
    file: &'a ReplayFile,
    last: RefCell<Option<(Finished, RunReport)>>,
}

impl Subject for Reporting<'_> {
    type Error = Infallible;

    fn run(
        &self,
        scenario: &Scenario,
        seeds: Seeds,
        schedule: &Schedule,
        on_checkpoint: &mut dyn FnMut(Checkpoint) -> ControlFlow<()>,
    ) -> Result<Outcome, Infallible> {
        let mut reporter = Reporter::new(scenario).with_schedule(schedule);
        let run = Run::new(scenario.clone(), seeds, schedule);
        let mut finished = if self.file.keep_going {
            // The record ends at the first violation, and has no later checkpoints to compare.
            let until = self.file.record.outcome.ended;
            let mut recorded =
                |it: Checkpoint| if it.at <= until { on_checkpoint(it) } else { ControlFlow::Continue(()) };
            run.beyond_violations().finish(&mut reporter, &mut recorded)
        } else {
            run.finish(&mut reporter, on_checkpoint)
        };

        let mut report = RunReport::new(reporter, &finished);
        print::enforce(&self.file.plan(), &mut finished, &mut report.result, &self.file.all_gates);
        let outcome = finished.recorded.clone();
        self.last.replace(Some((finished, report)));
        Ok(outcome)
    }
}

fn header(ReplayFile { record, .. }: &ReplayFile) -> String {
    format!("{}recorded   by {}\n\n", text::header(&record.scenario, record.seeds, &record.schedule), record.build)
}

/// Describes the result, with the commands that examine a violation.
fn result(comparison: &Comparison<'_>, run: Option<&RunResult>) -> String {
    let path = &comparison.file.path;
    let mut outcome = comparison.outcome().clone();
    // That gate's message is the headline of JSON, with all marks.
    if let (Some(violation), Some(run)) = (&mut outcome.violation, run)
        && violation.law == FAIL_ON_DEGRADED
    {
        violation.what = marks::shown_headline(run);
    }

    let mut out = String::new();
    if let Verdict::Same { checkpoints, .. } = comparison.verdict {
        out.push_str(&format!(
            "the same run: {checkpoints} checkpoints and fingerprint {:016x} over {} events match\n",
            outcome.fingerprint, outcome.events,
        ));
    }
    out.push_str(&format!("{}\n", comparison.result(&outcome)));
    if outcome.violation.as_ref().is_some_and(|violation| is_gate(&violation.law)) {
        out.push_str(&format!("trace the cause {}\n", command(["explain", path])));
    } else if let Some(violation) = &outcome.violation {
        let at = comparison.file.moment(violation.at);
        out.push_str(&format!("state then      {}\n", command(["replay", path, "--at", &at])));
        out.push_str(&format!("every event     {}\n", command(["replay", path, "--step"])));
        if !is_hosted(&comparison.file.record.scenario) {
            out.push_str(&format!("probability     {}\n", command(["odds", path])));
        }
    }
    out
}

/// Finds out why this build does not repeat its own recording.
fn diagnosis(comparison: &Comparison<'_>, divergence: &Divergence, has_panicked: bool) -> String {
    let record = &comparison.file.record;
    let show = |checkpoint: &Option<Checkpoint>| {
        checkpoint.map_or_else(
            || "the run had ended".to_owned(),
            |c| format!("{} events, fingerprint {:016x}, at {}", c.events, c.fingerprint, comparison.file.moment(c.at)),
        )
    };
    let out = format!(
        "then       {}\nnow        {}\n\nDIVERGED after {} ({} events match)\n  recorded  {}\n  now       {}\n",
        comparison.result(&record.outcome),
        comparison.result(&divergence.outcome),
        comparison.file.moment(divergence.agreed_until),
        divergence.agreed_events,
        show(&divergence.recorded),
        show(&divergence.found)
    );
    if has_panicked {
        return out;
    }
    // The recording has no events to compare with, so run twice to look for non-determinism.
    let make = || comparison.file.plan().begin();
    let parted = divergence.found.or(divergence.recorded).map_or(Instant::MAX, |checkpoint| checkpoint.at);
    let (same, words) = faultline_report::travel::determinism::check_run(&make, parted);
    out + match same {
        false => &words,
        true if record.scenario.guests.is_empty() => {
            "The build has the same name, and two runs of it are identical up to that point, so the recording was made \
             from different sources with the same version.\n"
        }
        true => {
            "Two runs of this executable are identical up to that point, so the guests' code has changed since the \
             recording.\n"
        }
    }
}
