//! Writes the result of `sim shrink` as a replay file and a scenario file.

use std::fmt::Write as _;
use std::path::Path;

use faultline_analysis::timeline::topics::TopicNames;
use faultline_campaigns::same_cause::ExaminedRun;
use faultline_record::file::{FileError, write_whole};
use faultline_record::record::Record;
use faultline_record::shrink::Shrunk;
use faultline_report::plan::Plan;
use faultline_report::recording::shrinking::{Files, flags, qualities, when};
use faultline_report::result::gates::Gates;
use faultline_report::text::command::{name, quoted};
use faultline_run::run::Run;
use faultline_scenario::schedule::Schedule;

use super::input::ShrinkInput;
use crate::options::kafka_jars::with_jars;
use crate::{Failure, guests};

/// Start of the first line of a shrunk scenario file.
const HEADER: &str = "# Shrunk by `sim shrink`";

/// Checks that the scenario file next to the replay file `out` is new, or the result of an earlier shrinking. The user
/// has not named that file, so may not expect it to change.
pub(super) fn check_replaceable(out: &Path) -> Result<(), Failure> {
    let path = out.with_extension("yaml");
    if !path.is_file() {
        return Ok(());
    }
    let old = std::fs::read(&path).map_err(|error| Failure::Input(format!("{}: {error}", path.display())))?;
    if old.is_empty() || old.starts_with(HEADER.as_bytes()) {
        return Ok(());
    }
    Err(Failure::Input(format!(
        "{}: the shrunk scenario would overwrite this file, which `sim shrink` did not write; choose another --out",
        path.display()
    )))
}

/// Runs the smallest case again to record its checkpoints, and writes both files.
pub(super) fn write(
    given: &ShrinkInput,
    shrunk: &Shrunk,
    gate: &Gates,
    out: &Path,
) -> Result<(Files, ExaminedRun), Failure> {
    check_replaceable(out)?;
    let mut scenario = shrunk.case.scenario.clone();
    let name = &given.case.scenario.name;
    if !name.ends_with("-min") {
        scenario.name = format!("{}-min", name.get(..name.len().min(96)).unwrap_or(name));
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
    let files = Files { record: out.to_owned(), scenario: out.with_extension("yaml") };
    let text = format!("{}{}", head(given, shrunk, &files), scenario.to_yaml());
    let record = Record { build: faultline_report::build_identity(), scenario, seeds, schedule, checkpoints, outcome };
    let failed = |error: FileError| Failure::Input(error.to_string());
    faultline_record::file::write_with_origin(&files.record, &record, given.origin.as_ref()).map_err(failed)?;
    write_whole(&files.scenario, text.as_bytes()).map_err(failed)?;
    Ok((files, run))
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
