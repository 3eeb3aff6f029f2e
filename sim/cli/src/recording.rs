//! The replay file that a run leaves.

use std::path::{Path, PathBuf};

use faultline_record::record::{Checkpoint, Record};
use faultline_run::run::Finished;

use super::plan::Plan;
use super::{Exit, Failure};

/// What became of the replay file: its path, `None` where none was due.
pub(super) type Kept = Result<Option<String>, Failure>;

/// Writes the replay file that was asked for, or that a failure leaves.
///
/// # Errors
/// It cannot be written. The run is to be told all the same, and then [`exit`] says how it ends.
pub(super) fn keep(plan: &Plan, wanted: Option<&Path>, finished: &Finished, checkpoints: Vec<Checkpoint>) -> Kept {
    if wanted.is_none() && finished.judgement.is_clean() {
        return Ok(None);
    }
    let record = plan.record(finished, checkpoints);
    let path = wanted.map_or_else(|| own_name(&record), Path::to_owned);
    faultline_record::file::write(&path, &record)
        .map_err(|error| Failure::Input(format!("there is no replay file of this run: {error}")))?;
    Ok(Some(path.display().to_string()))
}

/// The file of a failure that nobody named: scenario and seed. Where the file of another run has that name already, by other
/// options say, the fingerprint tells them apart.
pub(super) fn own_name(record: &Record) -> PathBuf {
    let stem = format!("{}-{}", record.scenario.name, record.seeds.faults);
    let path = PathBuf::from(format!("{stem}.flt"));
    let fingerprint = record.outcome.fingerprint;
    let is_free =
        !path.is_file() || faultline_record::file::read(&path).is_ok_and(|old| old.outcome.fingerprint == fingerprint);
    if is_free { path } else { PathBuf::from(format!("{stem}-{fingerprint:016x}.flt")) }
}

/// How the command ends: a broken law is told whether there is a file of it or not.
pub(super) fn exit(finished: &Finished, kept: Kept) -> Exit {
    let verdict = if finished.judgement.is_clean() { Exit::Clean } else { Exit::Broken };
    verdict.despite(kept.err())
}
