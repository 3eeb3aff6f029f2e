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
    let mut checkpoints = Vec::new();
    let outcome = subject.run(&record.scenario, record.seeds, &record.schedule, &mut |found| {
        checkpoints.push(found);
        ControlFlow::Continue(())
    })?;
    Ok(compare(record, &checkpoints, outcome))
}

/// Compares a record with the checkpoints and the outcome of a finished run.
pub fn compare(record: &Record, checkpoints: &[Checkpoint], outcome: Outcome) -> Verdict {
    let end =
        |outcome: &Outcome| Checkpoint { at: outcome.ended, events: outcome.events, fingerprint: outcome.fingerprint };
    let matching = record.checkpoints.iter().zip(checkpoints).take_while(|(recorded, found)| recorded == found).count();
    let recorded = record.checkpoints.get(matching).copied();
    let found = checkpoints.get(matching).copied();
    if recorded.is_none() && found.is_none() && end(&outcome) == end(&record.outcome) {
        return Verdict::Same { checkpoints: matching, outcome };
    }
    let agreed = checkpoints[..matching].last();
    Verdict::Diverged(Divergence {
        agreed_until: agreed.map_or(Instant::ZERO, |checkpoint| checkpoint.at),
        agreed_events: agreed.map_or(0, |checkpoint| checkpoint.events),
        recorded: recorded.or(found.is_none().then(|| end(&record.outcome))),
        found: found.or(Some(end(&outcome))),
        outcome,
    })
}
