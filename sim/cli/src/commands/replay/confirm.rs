//! Tries the schedule of a replay file on other code than recorded it: Kafka's instead of the models, or other jars.
//!
//! Other code has other timing, so the recorded seed means little and several are tried. The answers, and the rule that
//! matches a failure, are those of `sim bridge run`.

use std::collections::BTreeSet;
use std::io::Write;
use std::path::{Path, PathBuf};
use std::sync::Arc;

use faultline_analysis::timeline::many;
use faultline_audit_core::advice::suggest;
use faultline_bridge::observe::notes::PASSED;
use faultline_hosted::{Jars, RELEASE};
use faultline_record::file::Context;
use faultline_record::record::{Checkpoint, Record};
use faultline_report::plan::Plan;
use faultline_report::recording::ReplayFile;
use faultline_report::result::answer::Status;
use faultline_report::result::gates::Gates;
use faultline_report::result::outcome::{Reporter, RunReport};
use faultline_report::result::{Kind, RunResult};
use faultline_report::text::command::command;
use faultline_report::text::summary::Summary;
use faultline_report::{hosted, text};
use faultline_run::guard::PANIC;
use faultline_run::run::{Finished, Run};
use faultline_scenario::extras::kafka_code;
use faultline_types::kafka::hosted::EXCEPTION;
use faultline_validation::bridge::recurrence::{Answer, Expected, look_for};
use serde_json::json;

use super::seeds;
use crate::commands::run::print;
use crate::options::args::Format;
use crate::options::invocation::Invocation;
use crate::options::kafka_jars::absent_bugs;
use crate::output::kafka_log::KafkaLog;
use crate::{Exit, Failure, output};

/// Prepares the jars, tries the seeds and prints the answer. Returns `None` if the file can be replayed as it is.
pub(super) fn report(
    file: &ReplayFile,
    format: Format,
    out: &mut impl Write,
    invocation: &Invocation,
) -> Result<Option<Exit>, Failure> {
    let Some(plan) = prepare(file, 1, invocation)? else { return Ok(None) };
    // Each seed takes seconds on whole Kafka, and one failure is proof enough.
    let is_enough: fn(&Attempt) -> bool = match hosted::is_whole(&plan.scenario) {
        true => |attempt| attempt.is_exact && attempt.violation().is_some(),
        false => |_| false,
    };
    let mut trial = Trial::run(file, &plan, invocation, is_enough)?;
    let saved = trial.save(file);
    let path = saved.as_ref().ok().map(|saved| saved.path.as_str());
    let log_file = trial.shown.log.save(path.map(Path::new));
    suggest(&plan.scenario, &mut trial.shown.report.result);

    let Attempt { plan, finished, report: RunReport { result, timeline, .. }, .. } = &trial.shown;
    if format == Format::Json {
        let line = json!({
            "type": "reproduction",
            "answer": trial.shown.answer.words(),
            "failure": trial.failure,
            "text": trial.shown.evidence,
            "first_difference": null,
            "reproduced": trial.reproduced,
            "seeds": trial.tried,
            "differing_files": trial.differing,
            "violation": trial.shown.violation(),
            "replay": path,
            "kafka_code": result.code,
            "kafka_log": log_file,
        });
        writeln!(out, "{line}")?;
    } else {
        let summary = Summary::new(plan, finished, timeline);
        writeln!(out, "{}", trial.text())?;
        writeln!(out, "{}{}{}", summary.opening(result), summary.why(result), summary.closing(result))?;
        write!(out, "{}{}", text::short_header(&plan.scenario, plan.seeds, &plan.schedule), summary.faults(result))?;
        if let Some(path) = path {
            let (again, page) = (command(["replay", path]), command(["report", path]));
            write!(out, "{}", text::next(finished, &again, &page, Some(path)))?;
        }
        if let Some(log_file) = log_file {
            write!(out, "{}", text::next_step(trial.shown.log.label(), &log_file))?;
        }
    }
    out.flush()?;

    let exit = if trial.shown.violation().is_some() { Exit::Broken } else { Exit::Clean };
    Ok(Some(exit.with_output_errors(saved.err())))
}

/// Prepares the jars, and replaces a recording of other code with the first run that reproduces it. If its failure does
/// not recur, another run replaces it and the result is false. The answer goes to standard error.
pub(crate) fn replace(file: &mut ReplayFile, jobs: usize, invocation: &Invocation) -> Result<bool, Failure> {
    let Some(plan) = prepare(file, jobs, invocation)? else { return Ok(true) };
    let trial = Trial::run(file, &plan, invocation, |attempt| attempt.is_exact)?;
    *file = trial.save(file)?;
    trial.shown.log.save(Some(file.path.as_ref()));
    output::print_stderr(format_args!("{}recorded in {}", trial.text(), file.path));
    Ok(trial.reproduced > 0 || trial.failure == PASSED)
}

/// Prepares the jars, if there are any. Returns the recorded run on them, unless they recorded it.
fn prepare(file: &ReplayFile, jobs: usize, invocation: &Invocation) -> Result<Option<Plan>, Failure> {
    let Some(jars) = invocation.jars.of(&file.record.scenario)? else { return Ok(None) };
    let mut plan = file.plan();
    if hosted::is_hosted(&plan.scenario) && differing_files(file, &jars).is_empty() {
        invocation.jars.start(&plan.scenario, &plan.schedule, jobs)?;
        return Ok(None);
    }
    if file.record.outcome.violation.as_ref().is_some_and(|violation| violation.law == PANIC) {
        return Err(Failure::Input(format!("{}: it records a panic of Faultline, not a failure of Kafka", file.path)));
    }

    let scenario = Arc::make_mut(&mut plan.scenario);
    // The schedule has been generated already.
    scenario.chaos = None;
    invocation.jars.host_with(scenario, &|_| plan.schedule.clone())?;
    faultline_scenario::hosted::check(scenario, &plan.schedule).map_err(|why| {
        let remedy =
            "A replay file cannot be changed, but `sim shrink` without the jars writes a scenario file that can.";
        Failure::Input(format!("{}: {why}\n{remedy}", file.path))
    })?;
    for bug in absent_bugs(scenario) {
        let release = if hosted::is_whole(scenario) { &jars.version } else { RELEASE };
        output::print_stderr(format_args!("note: the recording has the known bug {bug}, which Kafka {release} lacks"));
        scenario.cluster.kafka.defects = scenario.cluster.kafka.defects.without(bug);
    }
    if hosted::is_whole(scenario) {
        faultline_scenario::hosted::whole::drop_absent_bugs(scenario);
    }
    invocation.jars.start(scenario, &plan.schedule, jobs)?;
    Ok(Some(plan))
}

/// Names the jars and classes that were added, removed or changed since a hosted recording.
fn differing_files(file: &ReplayFile, jars: &Jars) -> Vec<String> {
    let Some(recorded) = kafka_code(&file.record.scenario.cluster.kafka) else { return Vec::new() };
    let names = BTreeSet::from_iter(recorded.jars.keys().chain(jars.hashes.keys()));
    names.into_iter().filter(|name| recorded.jars.get(*name) != jars.hashes.get(*name)).cloned().collect()
}

/// The runs of one schedule with several seeds.
struct Trial {
    /// The id of the recorded failure, or [`PASSED`].
    failure: String,
    differing: Vec<String>,
    tried: u64,
    reproduced: u64,
    /// The first of the runs with the highest [`Attempt::rank`]. Its answer is that of the trial.
    shown: Attempt,
}

impl Trial {
    fn run(
        file: &ReplayFile,
        plan: &Plan,
        invocation: &Invocation,
        is_enough: fn(&Attempt) -> bool,
    ) -> Result<Self, Failure> {
        let id = file.record.outcome.violation.as_ref().map_or(PASSED, |violation| &violation.law);
        // Any other loss on this code is a failure too, unless the recording accepted it.
        let expected = Expected { id: id.to_owned(), gates: Gates { accepted: file.all_gates.accepted, ..file.gates } };
        let effect = Effect::of(file);
        let mut shown = Attempt::new(plan, &expected, invocation)?.compared_with(effect.as_ref());
        let mut tried = 1;
        let mut reproduced = u64::from(shown.answer == Answer::Reproduced);

        let is_whole = hosted::is_whole(&plan.scenario);
        let mut planned = seeds::USUAL;
        while tried < planned && !is_enough(&shown) {
            if is_whole {
                output::print_stderr(format_args!("note: trying seed {} of up to {planned}", tried + 1));
            }
            let attempt = Attempt::new(&seeds::shifted(plan, tried), &expected, invocation)?;
            let attempt = attempt.compared_with(effect.as_ref());
            tried += 1;
            reproduced += u64::from(attempt.answer == Answer::Reproduced);
            if attempt.rank() > shown.rank() {
                shown = attempt;
            }
            if is_whole && tried == seeds::USUAL && reproduced == 0 && shown.answer != Answer::NotObservable {
                planned = seeds::deserved(file, &expected);
            }
        }

        let differing =
            invocation.jars.of(&plan.scenario)?.map(|jars| differing_files(file, &jars)).unwrap_or_default();
        Ok(Self { failure: expected.id, differing, tried, reproduced, shown })
    }

    fn text(&self) -> String {
        let Self { shown, reproduced, .. } = self;
        let (answer, seeds) = (shown.answer.words(), many(self.tried, "seed"));
        let mut text = format!("{answer}: {}\n", shown.evidence);
        text += &format!("{reproduced} of {seeds} had the recorded result on Kafka's code.\n");
        if !self.differing.is_empty() {
            text += &format!("These files differ from the recording's: {}.\n", hosted::files(&self.differing));
        }
        if let Some(other) = shown.violation().filter(|_| !shown.is_exact) {
            text += &format!("Seed {} has another failure: {other}.\n", shown.plan.seeds);
        }
        text
    }

    /// Writes the shown run to a replay file in the working directory.
    fn save(&self, original: &ReplayFile) -> Result<ReplayFile, Failure> {
        let record = self.shown.plan.record(&self.shown.finished, self.shown.checkpoints.clone());
        let path = free_name(Path::new(&original.path), &record);
        let (gates, all_gates) = (original.gates, Gates { accepted: original.all_gates.accepted, ..original.gates });
        let context = Context { origin: None, gates: all_gates.flags(), keep_going: false };
        faultline_record::file::write_with_context(&path, &record, &context)
            .map_err(|error| Failure::Input(format!("the replay file was not saved: {error}")))?;
        Ok(ReplayFile { path: path.display().to_string(), record, origin: None, gates, all_gates, keep_going: false })
    }
}

/// Returns `NAME.hosted.flt`, with a number if that holds another run. The test of a patch must not replace a failure.
fn free_name(original: &Path, record: &Record) -> PathBuf {
    let stem = original.file_stem().unwrap_or_default().to_string_lossy();
    let stem = stem.trim_end_matches(".hosted");
    let is_same = |old: Record| {
        old.outcome == record.outcome
            && kafka_code(&old.scenario.cluster.kafka) == kafka_code(&record.scenario.cluster.kafka)
    };

    let mut path = PathBuf::from(format!("{stem}.hosted.flt"));
    let mut number = 1;
    while path.is_file() && !faultline_record::file::read(&path).is_ok_and(is_same) {
        number += 1;
        path = format!("{stem}.hosted-{number}.flt").into();
    }
    path
}

/// The worst effect in a recording that failed no check.
enum Effect {
    Harmless,
    Degraded(Kind),
    /// Only a rerun gives the effects, and that takes the recording's build and jars.
    Unknown,
}

impl Effect {
    fn of(file: &ReplayFile) -> Option<Self> {
        if file.record.outcome.violation.is_some() {
            return None;
        }
        if hosted::is_hosted(&file.record.scenario) {
            return Some(Self::Unknown);
        }
        let (finished, result) = RunResult::of_run(file.plan().begin());
        Some(match result.status() {
            _ if finished.outcome != file.record.outcome => Self::Unknown,
            Status::Pass => Self::Harmless,
            _ => Self::Degraded(result.findings()[0].kind),
        })
    }
}

/// The run of one seed.
struct Attempt {
    plan: Plan,
    finished: Finished,
    checkpoints: Vec<Checkpoint>,
    report: RunReport,
    log: KafkaLog,
    answer: Answer,
    evidence: String,
    /// Whether it has the recorded result, and no other failure before it.
    is_exact: bool,
    /// Whether it is degraded, and the recording is not known to be.
    is_worse: bool,
}

impl Attempt {
    fn new(plan: &Plan, expected: &Expected, invocation: &Invocation) -> Result<Self, Failure> {
        let first = Self::finish(&|| plan.begin(), plan, expected, KafkaLog::new(plan, invocation)?);
        // The loss of a server that threw could cause the recorded failure by itself, which would confirm nothing.
        if first.violation() == Some(EXCEPTION) && ![EXCEPTION, PASSED].contains(&expected.id.as_str()) {
            let evidence = format!("Kafka's code threw an exception first, so {} was not tested", expected.id);
            return Ok(Self { answer: Answer::NotObservable, evidence, ..first });
        }

        // Another violation has stopped the run. Real hosts would continue, and might yet show the recorded one.
        if first.answer != Answer::Reproduced && first.finished.judgement.ended_early && expected.id != PASSED {
            let log = KafkaLog::new(plan, invocation)?;
            return Ok(Self::finish(&|| plan.begin().beyond_violations(), plan, expected, log));
        }
        Ok(first)
    }

    fn finish(begin: &dyn Fn() -> Run, plan: &Plan, expected: &Expected, mut log: KafkaLog) -> Self {
        let mut reporter = Reporter::new(&plan.scenario).with_schedule(&plan.schedule);
        let (mut finished, checkpoints) = log.collect(|| print::finish(begin(), &mut reporter));
        let mut report = RunReport::new(reporter, &finished);
        report.result.apply(&expected.gates, &mut finished);

        let (answer, evidence) = look_for(expected, &finished, &report.result);
        let first = finished.outcome.violation.as_ref().map_or(PASSED, |violation| &violation.law);
        let is_exact = answer == Answer::Reproduced && first == expected.id;
        Self { plan: plan.clone(), finished, checkpoints, report, log, answer, evidence, is_exact, is_worse: false }
    }

    /// Compares the effects if no check failed in either run, since an allowed loss is no pass.
    fn compared_with(self, recorded: Option<&Effect>) -> Self {
        let (Some(recorded), None) = (recorded, self.violation()) else { return self };
        let mut harms = self.report.result.findings().iter().filter(|finding| finding.status != Status::Pass);
        let is_worse = !matches!(recorded, Effect::Degraded(_)) && harms.clone().next().is_some();
        let (is_exact, evidence) = match recorded {
            Effect::Degraded(kind) => match harms.find(|harm| harm.kind == *kind) {
                Some(harm) => (true, format!("{}: {}", kind.id(), harm.text)),
                None => (false, format!("the recorded run had {}, and Kafka's code did not", kind.id())),
            },
            Effect::Harmless => match harms.next() {
                Some(harm) => (false, format!("the recorded run passed, but Kafka's code had {}", harm.kind.id())),
                None => (true, self.evidence),
            },
            Effect::Unknown => (true, format!("{}; losses and stalls were not compared", self.evidence)),
        };
        let answer = if is_exact { Answer::Reproduced } else { Answer::NotReproduced };
        Self { answer, evidence, is_exact, is_worse, ..self }
    }

    fn violation(&self) -> Option<&str> {
        self.finished.outcome.violation.as_ref().map(|violation| violation.law.as_str())
    }

    /// Orders the runs by how much they show. No passing seed hides a failing one.
    fn rank(&self) -> [bool; 5] {
        [
            self.violation().is_some(),
            self.is_worse,
            self.answer == Answer::Reproduced,
            self.is_exact,
            self.answer != Answer::NotObservable,
        ]
    }
}
