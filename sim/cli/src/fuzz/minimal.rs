//! Shrinks the worst failure of a campaign, for its report.

use std::path::{Path, PathBuf};

use faultline_campaigns::fuzz::findings::Group;
use faultline_record::shrink::Budget;
use faultline_report::report::text;

use crate::replay_file::ReplayFile;
use crate::{Failure, campaign, shrink};

/// Most runs that shrinking may take. A limit on time would make the report depend on the machine.
const MAX_RUNS: u64 = 150;
/// Most events of those runs together, counted as if each were as long as the failed one.
const MAX_EVENTS: u64 = 20_000_000;
/// Fewest runs that are worth starting.
const MIN_RUNS: u64 = 10;

/// The shrunk failure of a group's smallest seed.
pub(super) struct Minimal {
    pub seed: u64,
    /// The remaining faults, one line each.
    pub faults: Vec<String>,
    /// Whether the limit on runs ended the search, so that `sim shrink` may get further.
    pub is_cut_short: bool,
    /// Its replay file. The scenario file is next to it.
    pub replay: PathBuf,
}

impl Minimal {
    /// Shrinks a group's replay file, which is in `dir`. Returns `None` if it has none, is too long, or does not fail
    /// with this build.
    pub(super) fn of(group: &Group, dir: Option<&Path>, jobs: usize) -> Result<Option<Self>, Failure> {
        let Some(name) = group.replay.as_deref().map(Path::new) else { return Ok(None) };
        let dir = dir.unwrap_or(Path::new(""));
        // The group's cause already reports a file that cannot be read.
        let Ok(file) = ReplayFile::open(&dir.join(name)) else { return Ok(None) };
        let runs = (MAX_EVENTS / file.record.outcome.events.max(1)).min(MAX_RUNS);
        if runs < MIN_RUNS || !file.record.scenario.guests.is_empty() {
            return Ok(None);
        }

        // Scripts expect one file per failed seed in the directory `failures`.
        let replay = dir.join(name.with_extension("min.flt").file_name().unwrap_or_default());
        let stop = campaign::interruptible()?;
        let over = || stop.load(std::sync::atomic::Ordering::Relaxed);
        let Some(shrunk) = shrink::file(file, &Budget { runs: Some(runs), over: &over, jobs }, &replay)? else {
            return Ok(None);
        };
        let schedule = shrink::schedule(&shrunk.case);
        let faults = schedule.faults.iter().map(|fault| text::fault(fault, &shrunk.case.scenario)).collect();
        Ok(Some(Self { seed: group.smallest, faults, is_cut_short: shrunk.cut, replay }))
    }
}
