//! `sim shrink`: minimises a failing run.

use std::fmt::Write as _;
use std::io::{self, IsTerminal, Write};
use std::ops::ControlFlow;
use std::path::{Path, PathBuf};
use std::sync::atomic::Ordering;
use std::sync::{Mutex, PoisonError};
use std::time::Duration;

use clap::Args;
use clap::builder::ArgPredicate;
use faultline_analysis::impact::Cause;
use faultline_analysis::timeline::topics::TopicNames;
use faultline_analysis::timeline::{about, many};
use faultline_campaigns::fuzz::case::Guarded;
use faultline_campaigns::same_cause::SameCause;
use faultline_record::file::{FileError, write_whole};
use faultline_record::record::{Record, RecordedViolation};
use faultline_record::shrink::{Budget, Case, Shrunk, Size, Target, Watcher};
use faultline_record::subject::Subject;
use faultline_report::report::command::{command, name, quoted};
use faultline_report::report::text::{self, moment};
use faultline_report::report::violations::{known_defect, violated};
use faultline_run::guard::PANIC;
use faultline_run::run::{Run, Simulator};
use faultline_scenario::schedule::Schedule;
use faultline_scenario::units::show_span;
use faultline_scenario::{Scenario, Seeds};
use faultline_types::time::Instant;
use indicatif::{ProgressBar, ProgressStyle};
use serde_json::json;

use super::args::Format;
use super::changes::{Changes, length};
use super::plan::{self, Plan};
use super::stopwatch::Stopwatch;
use super::{Exit, Failure, campaign, guests, input, output};

/// Arguments of `sim shrink`.
#[derive(Debug, Args)]
pub struct ShrinkArgs {
    /// A replay file of a failing run.
    #[arg(required_unless_present = "scenario", conflicts_with = "scenario")]
    pub file: Option<PathBuf>,
    /// Shrink a run of this built-in scenario or scenario file instead of a replay file. Needs `--seed`.
    #[arg(long, value_name = "NAME|FILE", requires = "seed")]
    pub scenario: Option<String>,
    /// Seed for `--scenario`.
    #[arg(long, requires = "scenario")]
    pub seed: Option<u64>,
    /// Separate seed for the warm-up.
    #[arg(long, requires = "scenario")]
    pub start_up_seed: Option<u64>,
    /// Require the same violation message (ignoring numbers), not just the same invariant.
    #[arg(long)]
    pub same_signature: bool,
    /// Allow the minimised run to lose data or availability for a different reason. Applies when an expectation on loss
    /// or outage failed. By default, the cause, replication factor, `min.insync.replicas` and `acks` are preserved.
    #[arg(long)]
    pub any_cause: bool,
    /// Output replay file. The scenario is written next to it as `*.yaml`. Default: `*.min.flt` next to the input file.
    #[arg(long, short, visible_alias = "output", value_name = "FILE")]
    pub out: Option<PathBuf>,
    /// Stop after this much time. If the limit is reached, the result depends on the machine's speed, and the output
    /// says so.
    #[arg(long, value_name = "SPAN", default_value = "60s", default_value_if("runs", ArgPredicate::IsPresent, None))]
    pub budget: Option<String>,
    /// Stop after this many runs. Unlike a time limit, this gives the same result on every machine. Disables the
    /// default time limit, but not an explicit `--budget`.
    #[arg(long, value_name = "N")]
    pub runs: Option<u64>,
    /// Number of parallel runs; 0 means one per core. The result does not depend on it.
    #[arg(long, default_value_t = 0)]
    pub jobs: usize,
    /// Output format.
    #[arg(long, value_enum, default_value_t = Format::Text)]
    pub format: Format,
    /// Changes to the scenario.
    #[command(flatten)]
    pub changes: Changes,
    /// Settings to override.
    #[command(flatten)]
    pub set: super::set::SetArgs,
}

/// Runs the candidates. A panic counts as a failure and is shrunk like any other.
const SUBJECT: Guarded<Simulator> = Guarded(Simulator);

/// Shrinks a failing run and writes the result.
///
/// # Errors
/// The input is invalid, or an output cannot be written.
pub(super) fn shrink(args: &ShrinkArgs) -> Result<Exit, Failure> {
    let began = Stopwatch::start();
    let budget = budget(args)?;
    let given = ShrinkInput::read(args)?;
    let out = given.out(args)?;
    if !given.case.scenario.round_trips() {
        let text = given.case.scenario.to_yaml();
        let errors = Scenario::parse("its scenario", &text).err().unwrap_or_default();
        let errors: Vec<String> = errors.iter().map(ToString::to_string).collect();
        let what = format!("{}: cannot be written as a scenario file: {}", given.what, errors.join("; "));
        return Err(Failure::Input(what));
    }
    let Ok(outcome) =
        SUBJECT.run(&given.case.scenario, given.case.seeds, &schedule(&given.case), &mut |_| ControlFlow::Continue(()));
    let make = || Run::new(given.case.scenario.clone(), given.case.seeds, &schedule(&given.case));
    let has_panicked = outcome.violation.as_ref().is_some_and(|broken| broken.law == PANIC);
    if let Some(difference) =
        (!has_panicked).then(|| guests::difference(&given.case.scenario, &make, &outcome)).flatten()
    {
        output::print_stderr(difference.trim_end());
        return Ok(Exit::Internal);
    }
    let broken = outcome.violation;
    let is_meant = |broken: &&RecordedViolation| given.law.as_ref().is_none_or(|invariant| broken.law == *invariant);
    let Some(broken) = broken.as_ref().filter(is_meant) else {
        output::print_stderr(given.error_message(broken.as_ref()));
        return Ok(Exit::Broken);
    };
    let target = Target {
        law: broken.law.clone(),
        // All panics have the same id, even unrelated ones, so always compare their signatures.
        signature: (args.same_signature || broken.law == PANIC).then(|| broken.signature()),
        seeds: given.case.seeds,
    };
    let stop = campaign::interruptible()?;
    let over = || stop.load(Ordering::Relaxed) || budget.is_some_and(|budget| began.elapsed() >= budget);
    let limits = Budget { runs: args.runs, over: &over, jobs: campaign::threads(args.jobs) };
    let case = &given.case;
    let subject = Guarded(match args.any_cause {
        true => SameCause::default(),
        false => SameCause::of(&case.scenario, case.seeds, &schedule(case), broken),
    });
    let progress = Progress::new(&given.what, &when(broken, &case.scenario), !case.scenario.guests.is_empty());
    let shrunk = faultline_record::shrink::shrink(&given.case, &target, &subject, &limits, &progress);
    progress.bar.finish_and_clear();
    let is_interrupted = stop.load(Ordering::Relaxed);
    let Ok(shrunk) = shrunk else {
        if is_interrupted {
            return Ok(Exit::Interrupted);
        }
        return Err(Failure::Input("the budget ran out during the first run; raise --budget".to_owned()));
    };
    let files = write_files(&given, &shrunk, &out)?;
    let cause = subject
        .0
        .cause()
        .map(|_| SameCause::of(&shrunk.case.scenario, case.seeds, &schedule(&shrunk.case), &shrunk.broken));
    let cause = cause.and_then(|subject| subject.cause().cloned());
    let cause = cause.or_else(|| known_defect(&shrunk.broken.law, shrunk.broken.at, shrunk.case.scenario.defects()));
    let shrink_report = ShrinkReport { given: &given, shrunk: &shrunk, cause, files: &files, took: began.elapsed() };
    let mut stdout = output::stdout();
    match args.format {
        Format::Text => write!(stdout, "{}", shrink_report.text())?,
        Format::Json => writeln!(stdout, "{}", shrink_report.json())?,
    }
    Ok(if is_interrupted { Exit::Interrupted } else { Exit::Clean })
}

fn budget(args: &ShrinkArgs) -> Result<Option<Duration>, Failure> {
    let Some(text) = &args.budget else { return Ok(None) };
    let span = length(text)
        .filter(|span| span.as_ns() > 0)
        .ok_or_else(|| Failure::Input(format!("--budget {text}: expected a positive duration, such as 60s or 5m")))?;
    Ok(Some(Duration::from_nanos(span.as_ns())))
}

/// The failing run to shrink.
struct ShrinkInput {
    case: Case,
    /// The invariant that was violated according to the replay file.
    law: Option<String>,
    /// Description of the run, for messages.
    what: String,
    /// The build that recorded it.
    build: Option<String>,
    /// Path of the input without its extension.
    stem: PathBuf,
}

impl ShrinkInput {
    fn read(args: &ShrinkArgs) -> Result<Self, Failure> {
        if let Some(name) = &args.scenario {
            let mut scenario = args.set.apply(input::scenario(name)?)?;
            plan::change(&mut scenario, &args.changes)?;
            let seed = args.seed.unwrap_or_default();
            let seeds = Seeds { start_up: args.start_up_seed.unwrap_or(seed), faults: seed };
            let plan = Plan::new(scenario, seeds);
            return Ok(Self {
                what: format!("{} (seed {seeds})", plan.scenario.name),
                stem: PathBuf::from(format!("{}-{}", plan.scenario.name, seeds.faults)),
                case: Case::new(&plan.scenario, seeds, &plan.schedule),
                law: None,
                build: None,
            });
        }
        let file =
            args.file.as_deref().ok_or_else(|| Failure::Input("expected a replay file or --scenario".to_owned()))?;
        args.set.refuse_for_replay(file.display())?;
        if args.changes.is_any() {
            let what = "--duration, --topics, --partitions and --rate apply to a scenario, not to a replay file";
            return Err(Failure::Input(format!("{}: {what}", file.display())));
        }
        let record = input::changeable_record(file)?;
        Ok(Self {
            case: Case::from(&record),
            what: format!("{} (seed {})", record.scenario.name, record.seeds),
            law: record.outcome.violation.as_ref().map(|broken| broken.law.clone()),
            build: Some(record.build),
            stem: file.with_extension(""),
        })
    }

    /// Returns the path of the output replay file.
    fn out(&self, args: &ShrinkArgs) -> Result<PathBuf, Failure> {
        let mut beside = self.stem.clone().into_os_string();
        beside.push(".min.flt");
        let out = args.out.clone().unwrap_or_else(|| PathBuf::from(beside));
        if out.extension().is_some_and(|extension| extension == "yaml") {
            let what = "expected the name of a replay file, such as small.flt; the scenario file is written next to it";
            return Err(Failure::Input(format!("--out {}: {what}", out.display())));
        }
        if args.file.as_deref() == Some(&*out) {
            return Err(Failure::Input(format!("--out {}: would overwrite the input file", out.display())));
        }
        Ok(out)
    }

    fn error_message(&self, instead: Option<&RecordedViolation>) -> String {
        let found = match instead {
            Some(broken) => format!("it violates {}", when(broken, &self.case.scenario)),
            None => "no invariant or expectation failed".to_owned(),
        };
        let mut text = match &self.law {
            Some(invariant) => {
                format!("{}: the recorded run violated {invariant}, but with this build {found}", self.what)
            }
            None => format!("{}: nothing to shrink: {found}", self.what),
        };
        let here = faultline_report::build_identity();
        if let Some(build) = self.build.as_ref().filter(|build| **build != here) {
            let _ = write!(text, " (recorded by {build}, this is {here})");
        }
        text
    }
}

/// Formats a violation as `R-ACK-RULE at +7.006 s`, counted from the end of the warm-up as in other reports.
fn when(violation: &RecordedViolation, scenario: &Scenario) -> String {
    format!("{} at {}", faultline_invariants::Invariant::label_of(&violation.law), since_warm_up(violation, scenario))
}

fn since_warm_up(violation: &RecordedViolation, scenario: &Scenario) -> String {
    format!("{} s", moment(violation.at, Instant::ZERO + scenario.phases.warm_up))
}

fn schedule(case: &Case) -> Schedule {
    Schedule::new(case.scenario.faults.clone())
}

/// Progress display: a spinner on a terminal, otherwise lines.
struct Progress {
    bar: ProgressBar,
    is_terminal: bool,
    has_guests: bool,
    pass: Mutex<String>,
}

impl Progress {
    fn new(what: &str, violation: &str, has_guests: bool) -> Self {
        let is_terminal = io::stderr().is_terminal();
        let bar = if is_terminal { ProgressBar::new_spinner() } else { ProgressBar::hidden() };
        if let Ok(style) = ProgressStyle::with_template("{spinner} {elapsed} {pos} runs ({per_sec}) {msg}") {
            bar.set_style(style);
        }
        bar.enable_steady_tick(Duration::from_millis(100));
        let progress = Self { bar, is_terminal, has_guests, pass: Mutex::default() };
        progress.line(&format!("shrinking  {what}: {violation}"));
        progress
    }

    fn line(&self, line: &str) {
        if self.is_terminal {
            self.bar.println(line);
        } else {
            output::print_stderr(line);
        }
    }
}

impl Watcher for Progress {
    fn ran(&self) {
        self.bar.inc(1);
    }

    fn found(&self, pass: &str, size: &Size, runs: u64) {
        let mut sizes = vec![many(size.faults as u64, "fault"), many(size.hosts as u64, "host")];
        if !self.has_guests {
            sizes.push(many(size.clients as u64, "client"));
            sizes.push(many(size.partitions as u64, "partition"));
            sizes.push(many(size.records_per_second as u64, "record") + "/s");
        }
        let line = format!("{runs:>5} runs  {pass:<24} {}, {}", sizes.join(", "), about(size.phase));
        self.bar.set_message(line.clone());
        let mut last = self.pass.lock().unwrap_or_else(PoisonError::into_inner);
        if *last != pass {
            pass.clone_into(&mut last);
            self.line(&line);
        }
    }
}

/// The files written.
struct Files {
    record: PathBuf,
    scenario: PathBuf,
}

/// Runs the smallest case again to record its checkpoints, and writes both files.
fn write_files(given: &ShrinkInput, shrunk: &Shrunk, out: &Path) -> Result<Files, Failure> {
    let mut scenario = shrunk.case.scenario.clone();
    let name = &given.case.scenario.name;
    if !name.ends_with("-min") {
        scenario.name = format!("{}-min", name.get(..name.len().min(96)).unwrap_or(name));
    }
    scenario.description = format!("Shrunk from {}. It violates {}.", given.what, when(&shrunk.broken, &scenario));
    let seeds = shrunk.case.seeds;
    let schedule = Schedule::draw(&scenario, seeds.faults);
    let mut checkpoints = Vec::new();
    let Ok(outcome) = SUBJECT.run(&scenario, seeds, &schedule, &mut |checkpoint| {
        checkpoints.push(checkpoint);
        ControlFlow::Continue(())
    });
    let violation = outcome.violation.as_ref();
    if violation != Some(&shrunk.broken) {
        let make = || Run::new(scenario.clone(), seeds, &schedule);
        if let Some(difference) = guests::difference(&scenario, &make, &outcome) {
            return Err(Failure::Internal(anyhow::anyhow!(difference)));
        }
        let error = anyhow::anyhow!("the smallest case ended differently when repeated: {violation:?}");
        return Err(Failure::Internal(error));
    }
    let files = Files { record: out.to_owned(), scenario: out.with_extension("yaml") };
    let text = format!("{}{}", head(given, shrunk, &files), scenario.to_yaml());
    let record = Record { build: faultline_report::build_identity(), scenario, seeds, schedule, checkpoints, outcome };
    let failed = |error: FileError| Failure::Input(error.to_string());
    faultline_record::file::write(&files.record, &record).map_err(failed)?;
    write_whole(&files.scenario, text.as_bytes()).map_err(failed)?;
    Ok(files)
}

fn path(file: &Path) -> String {
    file.display().to_string()
}

/// Returns the header comment of the scenario file.
fn head(given: &ShrinkInput, shrunk: &Shrunk, files: &Files) -> String {
    let mut out = format!("# Shrunk by `sim shrink` from {}.\n", given.what);
    let _ = writeln!(out, "# Violates {}:", when(&shrunk.broken, &shrunk.case.scenario));
    for line in TopicNames::of(&shrunk.case.scenario).message(&shrunk.broken.what).lines() {
        let _ = writeln!(out, "#   {line}");
    }
    let _ =
        writeln!(out, "# To run it: {} run {} {}", name(), quoted([path(&files.scenario)]), shrunk.case.seeds.flags());
    for line in qualities(shrunk) {
        let _ = writeln!(out, "# {line}");
    }
    out
}

/// Describes the minimality and robustness of the result, one line each.
fn qualities(shrunk: &Shrunk) -> Vec<String> {
    // Guests are never removed, and no simulated client can be added to them.
    let (mut lines, has_guests) = (Vec::new(), !shrunk.case.scenario.guests.is_empty());
    lines.push(match shrunk.minimal {
        Some(minimal) if has_guests => match minimal.faults {
            0 => "1-minimal: this failure needs no fault".to_owned(),
            1 => "1-minimal: without the fault, this failure is gone".to_owned(),
            faults => format!("1-minimal: without any one of {faults} faults, this failure is gone"),
        },
        Some(minimal) => format!(
            "1-minimal: without any one of {}, {} and {}, this failure is gone{}",
            many(minimal.faults as u64, "fault"),
            many(minimal.hosts as u64, "host"),
            many(minimal.clients as u64, "client"),
            if minimal.robustly { ", or does not survive an extra idle client" } else { "" },
        ),
        None => "not verified to be 1-minimal: the budget ran out first".to_owned(),
    });
    if let Some(robustness) = shrunk.robustness {
        let (hits, seeds) = robustness.seeds;
        let word = if robustness.stands { "robust" } else { "fragile" };
        let stands = if robustness.stands { "still fails" } else { "passes" };
        let with_client =
            if has_guests { String::new() } else { format!("{word}: {stands} with an extra idle client; ") };
        lines.push(format!("{with_client}fails with {hits} of {seeds} other seeds"));
    }
    if shrunk.cut {
        lines.push("stopped early: a larger budget may give a smaller case".to_owned());
    }
    lines
}

/// The final report.
struct ShrinkReport<'a> {
    given: &'a ShrinkInput,
    shrunk: &'a Shrunk,
    cause: Option<Cause>,
    files: &'a Files,
    took: Duration,
}

/// JSON keys whose printed labels differ.
const TOTAL_FAULT_TIME: &str = "faults last, together";
const CHANGED_SETTINGS: &str = "settings not default";

impl ShrinkReport<'_> {
    /// Returns the sizes before and after shrinking. The labels are also JSON keys.
    fn figures(&self) -> Vec<(&'static str, [String; 2])> {
        let sizes = [Size::of(&self.given.case.scenario), Size::of(&self.shrunk.case.scenario)];
        let figure = |show: fn(&Size) -> String| sizes.each_ref().map(show);
        let ensemble = match self.given.case.scenario.is_kraft() {
            true => ("controllers", figure(|size| size.controllers.to_string())),
            false => ("ZooKeeper servers", figure(|size| size.zookeepers.to_string())),
        };
        let scenario = &self.given.case.scenario;
        let mut all = vec![
            ("faults", figure(|size| size.faults.to_string())),
            (TOTAL_FAULT_TIME, figure(|size| show_span(size.faulty))),
            ("fault phase", figure(|size| show_span(size.phase))),
            ("hosts", figure(|size| size.hosts.to_string())),
        ];
        if scenario.has_cluster() {
            all.extend([
                ("brokers", figure(|size| size.brokers.to_string())),
                ensemble,
                ("clients", figure(|size| size.clients.to_string())),
                ("partitions", figure(|size| size.partitions.to_string())),
                ("replicas", figure(|size| size.replicas.to_string())),
                ("records/s", figure(|size| size.records_per_second.to_string())),
                (CHANGED_SETTINGS, figure(|size| size.settings.to_string())),
            ]);
        }
        all.retain(|(name, _)| scenario.guests.is_empty() || !matches!(*name, "clients" | "records/s"));
        let broken = [&self.shrunk.original, &self.shrunk.broken];
        all.push(("virtual time until it breaks", broken.map(|broken| broken.at.to_string())));
        all
    }

    fn text(&self) -> String {
        let Self { shrunk, files, .. } = self;
        let mut out = format!("{:<30}{:>14}{:>14}\n", "", "before", "after");
        let (before, after) = (&self.given.case.scenario, &shrunk.case.scenario);
        let mut figures = self.figures();
        // Replace the last row. In JSON its times include the warm-up, like `at_ns`; in text they count from the end of
        // the warm-up.
        figures.pop();
        figures.push(("violation at", [since_warm_up(&shrunk.original, before), since_warm_up(&shrunk.broken, after)]));
        for (key, [before, after]) in figures {
            let name = match key {
                TOTAL_FAULT_TIME => "total fault duration",
                CHANGED_SETTINGS => "non-default settings",
                other => other,
            };
            let _ = writeln!(out, "{name:<30}{before:>14}{after:>14}");
        }
        let faults = schedule(&shrunk.case).faults;
        let has_steps = faults.iter().any(|planned| planned.fault.operation().is_some());
        out.push_str(if has_steps { "\nfaults and steps\n" } else { "\nfaults\n" });
        for fault in &faults {
            let _ = writeln!(out, "  {}", text::fault(fault, after));
        }
        let RecordedViolation { law: invariant, at, what } = &shrunk.broken;
        let what = &TopicNames::of(after).message(what);
        let _ = writeln!(out, "\nFAIL  {}", violated(invariant, *at, Instant::ZERO + after.phases.warm_up, what));
        faultline_report::report::verdict::rows(&mut out, "Cause", self.cause.iter().map(|cause| cause.text.clone()));
        for line in qualities(shrunk) {
            let _ = writeln!(out, "{line}");
        }
        let _ = writeln!(
            out,
            "{} runs ({} speculative runs discarded) in {:.1} s",
            shrunk.runs,
            shrunk.wasted,
            self.took.as_secs_f64()
        );
        let flags = shrunk.case.seeds.flags();
        let _ = writeln!(out, "\n{}", command(["replay", &path(&files.record)]));
        let _ = writeln!(out, "{} {flags}", command(["run", &path(&files.scenario)]));
        out
    }

    fn json(&self) -> serde_json::Value {
        let Self { shrunk, files, .. } = self;
        let figures: serde_json::Map<String, serde_json::Value> =
            self.figures().into_iter().map(|(name, sides)| (name.to_owned(), json!(sides))).collect();
        let robust = shrunk.robustness.filter(|_| shrunk.case.scenario.guests.is_empty()).map(|it| it.stands);
        json!({
            "type": "shrunk",
            "law": shrunk.broken.law,
            "at_ns": shrunk.broken.at,
            "what": TopicNames::of(&shrunk.case.scenario).message(&shrunk.broken.what),
            "cause": self.cause,
            "figures": figures,
            "runs": shrunk.runs,
            "wasted": shrunk.wasted,
            "seconds": self.took.as_secs_f64(),
            "one_minimal": shrunk.minimal.is_some(),
            "robust": robust,
            "other_seeds": shrunk.robustness.map(|robustness| [robustness.seeds.0, robustness.seeds.1]),
            "cut": shrunk.cut,
            "record": files.record.display().to_string(),
            "scenario": files.scenario.display().to_string(),
        })
    }
}
