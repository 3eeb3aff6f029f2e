//! Replays a record and reports the first interval in which the run diverges.

use std::ops::ControlFlow;

use faultline_types::time::Instant;

use crate::record::{Checkpoint, Outcome, Record};
use crate::subject::Subject;

/// The result of replaying a record.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum Verdict {
    /// Every checkpoint and the end agree.
    Same {
        /// Number of checkpoints compared.
        checkpoints: usize,
        /// The new outcome. Its violation is not compared, since invariants may have been added, removed or reworded.
        outcome: Outcome,
    },
    /// The run diverged from the record.
    Diverged(Divergence),
}

/// The point at which a run diverged from its record.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Divergence {
    /// Time of the last matching checkpoint.
    pub agreed_until: Instant,
    /// Number of events up to that checkpoint.
    pub agreed_events: u64,
    /// The first differing checkpoint as recorded; `None` if the record ends earlier.
    pub recorded: Option<Checkpoint>,
    /// The same checkpoint in the replay; `None` if the replay ended earlier.
    pub found: Option<Checkpoint>,
    /// The outcome of the replay.
    pub outcome: Outcome,
}

/// Replays a record to the end and compares the checkpoints.
///
/// # Errors
/// The subject cannot run the scenario.
pub fn replay<S: Subject>(record: &Record, subject: &S) -> Result<Verdict, S::Error> {
    let mut compared = 0;
    let mut diverged = None;
    let outcome = subject.run(&record.scenario, record.seeds, &record.schedule, &mut |found| {
        if diverged.is_none() {
            match record.checkpoints.get(compared).copied() {
                Some(recorded) if recorded == found => compared += 1,
                recorded => diverged = Some((recorded, Some(found))),
            }
        }
        ControlFlow::Continue(())
    })?;
    let end =
        |outcome: &Outcome| Checkpoint { at: outcome.ended, events: outcome.events, fingerprint: outcome.fingerprint };
    if diverged.is_none() && (compared < record.checkpoints.len() || end(&outcome) != end(&record.outcome)) {
        let recorded = record.checkpoints.get(compared).copied().unwrap_or_else(|| end(&record.outcome));
        diverged = Some((Some(recorded), Some(end(&outcome))));
    }
    Ok(match diverged {
        None => Verdict::Same { checkpoints: compared, outcome },
        Some((recorded, found)) => {
            let agreed = compared.checked_sub(1).map(|last| record.checkpoints[last]);
            Verdict::Diverged(Divergence {
                agreed_until: agreed.map_or(Instant::ZERO, |c| c.at),
                agreed_events: agreed.map_or(0, |c| c.events),
                recorded,
                found,
                outcome,
            })
        }
    })
}
