//! Shrinks the worst failure of a campaign, for its report.

use std::path::{Path, PathBuf};

use faultline_campaigns::fuzz::findings::Group;
use faultline_campaigns::fuzz::report::minimal::Minimal;
use faultline_record::shrink::Budget;
use faultline_report::hosted::is_hosted;
use faultline_report::text;

use crate::commands::shrink;
use crate::input::replay_file;
use crate::{Failure, output, signal};

/// Most runs that shrinking may take. A limit on time would make the report depend on the machine.
const MAX_RUNS: u64 = 150;
/// Most events of those runs together, counted as if each were as long as the failed one.
const MAX_EVENTS: u64 = 20_000_000;
/// Fewest runs that are worth starting.
const MIN_RUNS: u64 = 10;

/// Shrinks a group's replay file, which is in `dir`. Returns `None` if it has none, is too long, or does not fail
/// with this build, and after a signal.
pub(super) fn minimise(group: &Group, dir: Option<&Path>, jobs: usize) -> Result<Option<Minimal>, Failure> {
    let Some(name) = group.replay.as_deref().map(Path::new) else { return Ok(None) };
    if signal::has_arrived() {
        return Ok(None);
    }
    let dir = dir.unwrap_or(Path::new(""));
    let file = match replay_file::open(&dir.join(name)) {
        // A later build may have written it.
        Err(Failure::Input(why)) => {
            output::print_stderr(format_args!("warning: seed {} is not shrunk: {why}", group.smallest));
            return Ok(None);
        }
        opened => opened?,
    };
    let runs = (MAX_EVENTS / file.record.outcome.events.max(1)).min(MAX_RUNS);
    // Shrinking on Kafka's own code takes minutes, so it is left to `sim shrink`.
    if runs < MIN_RUNS || is_hosted(&file.record.scenario) || !file.record.scenario.guests.is_empty() {
        return Ok(None);
    }

    // Scripts expect one file per failed seed in the directory `failures`.
    let name = PathBuf::from(name.with_extension("min.flt").file_name().unwrap_or_default());
    let replay = dir.join(&name);
    let Some(shrunk) = shrink::file(file, &Budget { runs: Some(runs), over: &signal::has_arrived, jobs }, &replay)?
    else {
        return Ok(None);
    };
    let schedule = shrink::schedule(&shrunk.case);
    let faults = schedule.faults.iter().map(|fault| text::fault(fault, &shrunk.case.scenario)).collect();
    Minimal::new(group.smallest, faults, shrunk.cut, dir, name).map(Some).map_err(Failure::Input)
}
