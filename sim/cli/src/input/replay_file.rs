//! Opens a replay file that was named on the command line.

use std::path::Path;

use faultline_record::file;
use faultline_record::writer::ledger;
use faultline_report::recording::ReplayFile;
use faultline_report::result::gates::Gates;
use faultline_report::text::command::{name, quoted};
use faultline_scenario::expect::DecisiveFindings;
use faultline_types::time::Span;

use crate::options::gate;
use crate::{Failure, input};

fn is_campaign(path: &Path) -> bool {
    path.join("campaign.json").is_file()
}

/// Returns whether an argument names a replay file.
pub(crate) fn is_replay(named: &str) -> bool {
    // A pipe can be read only once, so only its name can identify it.
    let has_magic =
        || Path::new(named).is_file() && input::disk::head(Path::new(named)).is_ok_and(|bytes| file::is_replay(&bytes));
    named.ends_with(".flt") || has_magic()
}

/// Reads a replay file. For a scenario file, the error explains how to record it.
pub(crate) fn open(path: &Path) -> Result<ReplayFile, Failure> {
    let typed = path.display().to_string();
    if is_campaign(path) {
        return Err(Failure::Input(format!(
            "{typed}: this is a campaign directory; its replay files are in {}, and its report is {}",
            path.join("failures").display(),
            path.join("index.html").display()
        )));
    }
    ledger::add_input(path)?;
    let (record, context) = file::read_with_context(path).map_err(|error| {
        let is_scenario = path.extension().is_some_and(|extension| extension == "yaml" || extension == "yml");
        let hint = format!("; `{} {} --record FILE` records a scenario", name(), quoted(["run", &typed]));
        Failure::Input(format!("{error}{}", if is_scenario { &hint } else { "" }))
    })?;
    input::check_jars(path, &record.scenario)?;
    input::check_guests(path, &record.scenario)?;

    let unknown_gate = |why| Failure::Input(format!("{typed}: {why}; replay it with {}", record.build));
    let gates = gate::missed(&record.outcome).map_err(unknown_gate)?;
    let all_gates = match &context.gates[..] {
        [] => Gates { accepted: DecisiveFindings::NONE, ..gates },
        flags => gate::of_flags(&flags.join(" ")).map_err(unknown_gate)?,
    };
    Ok(ReplayFile { path: typed, record, origin: context.origin, gates, all_gates, keep_going: context.keep_going })
}

/// Reads an argument that is a replay file or a scenario; `None` for a scenario. See [`refuse_changes`] for
/// the flags.
pub(crate) fn named(named: &str, seed: Option<u64>, has_changes: bool) -> Result<Option<ReplayFile>, Failure> {
    let path = Path::new(named);
    let means_campaign = || is_campaign(path) && faultline_scenario::library::find(named).is_err();
    if !is_replay(named) && !means_campaign() {
        return Ok(None);
    }
    refuse_changes(open(path)?, seed, has_changes).map(Some)
}

/// Rejects another seed than the recorded one, and flags that change a scenario.
pub(crate) fn refuse_changes(file: ReplayFile, seed: Option<u64>, has_changes: bool) -> Result<ReplayFile, Failure> {
    if !has_changes && seed.is_none_or(|seed| seed == file.record.seeds.faults) {
        return Ok(file);
    }
    Err(Failure::Input(format!(
        "{}: this is one recorded run, with seed {}; --seed, --set and other changes apply to a scenario, not to a \
             replay file",
        file.path, file.record.seeds
    )))
}

/// Applies `--max-outage-outside` to a recording. The limit is part of its scenario, but changes no event.
///
/// # Errors
/// The flag was given, and the recording has no simulated Kafka producers.
pub(crate) fn bound_outage_outside(file: &mut ReplayFile, limit: Option<Span>) -> Result<(), Failure> {
    if limit.is_some() && file.record.scenario.applications.is_some() {
        let why = "measures simulated producers, and this is a session of `sim serve`; use --max-outage";
        return Err(Failure::Input(format!("{}: --{} {why}", file.path, gate::MAX_OUTAGE_OUTSIDE)));
    }

    for scenario in [&mut file.record.scenario].into_iter().chain(&mut file.origin) {
        gate::bound_outage_outside(scenario, limit)?;
    }
    Ok(())
}

/// Rejects a session of `sim serve`, for commands that vary the run.
pub(crate) fn refuse_session(file: ReplayFile) -> Result<ReplayFile, Failure> {
    if file.record.scenario.applications.is_none() {
        return Ok(file);
    }
    Err(Failure::Input(format!(
        "{}: a session of `sim serve` can only be repeated exactly, because its requests depend on earlier \
             responses; run the application again with other faults, or use `sim explain`",
        file.path
    )))
}
