//! Writes the result of `sim shrink` as a replay file and a scenario file.

use std::fmt::Write as _;
use std::io::{self, ErrorKind};
use std::path::{Path, PathBuf};

use faultline_analysis::timeline::topics::TopicNames;
use faultline_campaigns::same_cause::ExaminedRun;
use faultline_record::file::Context;
use faultline_record::file::{FileError, write_whole};
use faultline_record::record::Record;
use faultline_record::shrink::Shrunk;
use faultline_record::writer::ledger;
use faultline_report::plan::Plan;
use faultline_report::recording::shrinking::{Files, flags, qualities, when};
use faultline_report::result::gates::Gates;
use faultline_report::text::command::{name, quoted};
use faultline_run::run::Run;
use faultline_scenario::schedule::Schedule;

use super::SHRUNK_SUFFIX;
use super::input::ShrinkInput;
use crate::options::kafka_jars::with_jars;
use crate::{Failure, guests};

/// Start of the first line of a shrunk scenario file.
const HEADER: &str = "# Shrunk by `sim shrink`";

/// The files that a result goes to.
pub(super) struct Destination {
    pub record: PathBuf,
    pub scenario: PathBuf,
    /// Whether the replay file is the one that is being shrunk.
    is_in_place: bool,
}

impl Destination {
    /// Names the scenario file next to the replay file `out`. `shrunk` is the replay file that is being shrunk.
    pub(super) fn new(out: &Path, shrunk: Option<&Path>) -> Result<Self, Failure> {
        let is_in_place = shrunk.is_some_and(|shrunk| ledger::is_same_file(shrunk, out));
        let mut scenario = out.with_extension("yaml");
        // A recording often has the name of the user's scenario.
        if is_in_place && !is_replaceable(&scenario)? {
            scenario = out.with_extension("min.yaml");
        }
        Ok(Self { record: out.to_owned(), scenario, is_in_place })
    }

    /// Checks that the scenario file is new, or the result of an earlier shrinking. The user has not named that file, so
    /// may not expect it to change.
    pub(super) fn check_replaceable(&self) -> Result<(), Failure> {
        if is_replaceable(&self.scenario)? {
            return Ok(());
        }
        Err(Failure::Input(format!(
            "{}: the shrunk scenario would overwrite this file, which `sim shrink` did not write; choose another --out",
            self.scenario.display()
        )))
    }
}

fn is_replaceable(scenario: &Path) -> Result<bool, Failure> {
    if !scenario.is_file() {
        return Ok(true);
    }
    let old = std::fs::read(scenario).map_err(|error| Failure::Input(format!("{}: {error}", scenario.display())))?;
    Ok(old.is_empty() || old.starts_with(HEADER.as_bytes()))
}

/// Copies a replay file to the first free one of `NAME.orig.flt`, `NAME.orig-2.flt` and so on. The copy gets its name
/// only when it is complete and on disk.
fn keep_original(file: &Path) -> io::Result<PathBuf> {
    let mut copy = tempfile::Builder::new().suffix(".partial").tempfile_in(file.with_file_name("."))?;
    io::copy(&mut std::fs::File::open(file)?, &mut copy)?;
    copy.as_file().set_permissions(file.metadata()?.permissions())?;
    copy.as_file().sync_all()?;

    let mut kept = file.with_extension("orig.flt");
    let mut number = 1;
    loop {
        match copy.persist_noclobber(&kept) {
            Ok(_) => return Ok(kept),
            Err(taken) if taken.error.kind() == ErrorKind::AlreadyExists => copy = taken.file,
            Err(failed) => return Err(failed.error),
        }
        number += 1;
        kept = file.with_extension(format!("orig-{number}.flt"));
    }
}

/// A result that has been written.
pub(super) struct Written {
    pub files: Files,
    /// The copy of a replay file that was shrunk in place.
    pub original: Option<PathBuf>,
    pub run: ExaminedRun,
}

/// Runs the smallest case again to record its checkpoints, and writes both files.
pub(super) fn write(given: &ShrinkInput, shrunk: &Shrunk, gate: &Gates, out: &Destination) -> Result<Written, Failure> {
    out.check_replaceable()?;
    let mut scenario = shrunk.case.scenario.clone();
    let name = &given.case.scenario.name;
    if !name.ends_with(SHRUNK_SUFFIX) {
        scenario.name = format!("{}{SHRUNK_SUFFIX}", name.get(..name.len().min(96)).unwrap_or(name));
    }
    scenario.description = format!("Shrunk from {}. It violates {}.", given.what, when(&shrunk.broken, &scenario));
    let seeds = shrunk.case.seeds;
    let schedule = Schedule::draw(&scenario, seeds.faults);
    let run = ExaminedRun::new(Plan { scenario: scenario.clone().into(), seeds, schedule: schedule.clone() }, *gate);
    let (outcome, checkpoints) = (run.outcome.clone(), run.checkpoints.clone());
    let violation = outcome.violation.as_ref();
    if violation != Some(&shrunk.broken) {
        let make = || Run::new(scenario.clone(), seeds, &schedule);
        if let Some(difference) = guests::difference(&scenario, &make, &outcome) {
            return Err(Failure::Internal(anyhow::anyhow!(difference)));
        }
        let error = anyhow::anyhow!("the smallest case ended differently when repeated: {violation:?}");
        return Err(Failure::Internal(error));
    }
    let files = Files { record: out.record.clone(), scenario: out.scenario.clone() };
    let text = format!("{}{}", head(given, shrunk, &files), scenario.to_yaml());
    let record = Record { build: faultline_report::build_identity(), scenario, seeds, schedule, checkpoints, outcome };
    let failed = |error: FileError| Failure::Input(error.to_string());
    // The replay file comes last, so that an error leaves one that is shrunk in place as it was.
    write_whole(&files.scenario, text.as_bytes()).map_err(failed)?;
    let mut original = None;
    if out.is_in_place {
        let not_kept = |error| Failure::Input(format!("{}: cannot keep the original: {error}", out.record.display()));
        original = Some(keep_original(&out.record).map_err(not_kept)?);
        ledger::release(&out.record);
    }
    let context = Context { origin: given.origin.clone(), ..Context::default() };
    faultline_record::file::write_with_context(&files.record, &record, &context).map_err(failed)?;
    Ok(Written { files, original, run })
}

/// Returns the header comment of the scenario file.
fn head(given: &ShrinkInput, shrunk: &Shrunk, files: &Files) -> String {
    let mut out = format!("{HEADER} from {}.\n", given.what);
    let _ = writeln!(out, "# Violates {}:", when(&shrunk.broken, &shrunk.case.scenario));
    for line in TopicNames::of(&shrunk.case.scenario).message(&shrunk.broken.what).lines() {
        let _ = writeln!(out, "#   {line}");
    }
    let _ = writeln!(
        out,
        "# To run it: {} run {} {}",
        name(),
        quoted([files.scenario.to_string_lossy()]),
        with_jars(flags(shrunk))
    );
    for line in qualities(shrunk) {
        let _ = writeln!(out, "# {line}");
    }
    out
}
