//! The observations that follow from one event.

use faultline_analysis::checks::partial::unreadable;
use faultline_invariants::Source;
use faultline_run::whole::Sighting;
use faultline_types::id::ProcessId;
use faultline_types::observation::Observation;
use faultline_types::time::Instant;

/// The number of an event. It orders the events of one instant.
pub(super) type Tick = u64;

/// The current event, and the observations that it has led to.
#[derive(Clone, Debug, Default)]
pub(super) struct Seen {
    pub(super) tick: Tick,
    pub(super) now: Instant,
    pub(super) is_warm_up: bool,
    pub(super) sightings: Vec<Sighting>,
    /// The sources that have been reported as unreadable.
    unreadable: Vec<Source>,
}

impl Seen {
    pub(super) fn observe(&mut self, process: ProcessId, what: impl Into<Observation>) {
        self.sightings.push(Sighting { process, what: what.into(), is_checked: true });
    }

    /// Adds an observation that is only inferred, so that no invariant may use it.
    pub(super) fn infer(&mut self, process: ProcessId, what: Observation) {
        self.sightings.push(Sighting { process, what, is_checked: false });
    }

    /// Reports that a process has used a format that we cannot read, unless that is known.
    pub(super) fn cannot_read(&mut self, process: ProcessId, source: Source) {
        if !self.unreadable.contains(&source) {
            self.unreadable.push(source);
            self.observe(process, unreadable(source));
        }
    }
}
