//! The running processes, their incarnations, and the epoch that each broker believes it is registered with.

use faultline_types::id::ProcessId;
use faultline_types::time::Instant;

use crate::config::Roster;
use crate::visibility::Visibility;

/// Observed state of the processes.
#[derive(Clone, Debug)]
pub(crate) struct ProcessView {
    up: Vec<bool>,
    /// The current or last incarnation of each, with its start time.
    incarnations: Vec<(u32, Instant)>,
    /// The broker epoch that each broker's current incarnation has learned, by broker index.
    broker_epochs: Vec<Option<i64>>,
    /// The same for the store that is not authoritative, in a migration.
    other_epochs: Vec<Option<i64>>,
}

impl ProcessView {
    pub(crate) fn new(roster: &Roster) -> Self {
        let processes = roster.config.processes.len();
        // If starts and exits are not observed, assume that all processes are running.
        let up = !roster.config.sight.contains(Visibility::PROCESSES);
        Self {
            up: vec![up; processes],
            incarnations: vec![(0, Instant::ZERO); processes],
            broker_epochs: vec![None; roster.brokers.len()],
            other_epochs: vec![None; roster.brokers.len()],
        }
    }

    pub(crate) fn on_up(&mut self, process: ProcessId, incarnation: u32, at: Instant) {
        let index = usize::from(process.0);
        if let (Some(up), Some(incarnations)) = (self.up.get_mut(index), self.incarnations.get_mut(index)) {
            (*up, *incarnations) = (true, (incarnation, at));
        }
    }

    pub(crate) fn on_down(&mut self, process: ProcessId, broker: Option<usize>) {
        if let Some(up) = self.up.get_mut(usize::from(process.0)) {
            *up = false;
        }
        if let Some(broker) = broker {
            (self.broker_epochs[broker], self.other_epochs[broker]) = (None, None);
        }
    }

    pub(crate) fn on_registered(&mut self, broker: usize, broker_epoch: i64) {
        self.broker_epochs[broker] = Some(broker_epoch);
    }

    /// Records a registration in the store that is not authoritative.
    pub(crate) fn on_registered_elsewhere(&mut self, broker: usize, broker_epoch: i64) {
        self.other_epochs[broker] = Some(broker_epoch);
    }

    /// Makes the other store's epochs the current ones.
    pub(crate) fn switch_store(&mut self) {
        std::mem::swap(&mut self.broker_epochs, &mut self.other_epochs);
    }

    /// Forgets the epochs of the authoritative store, or of the other.
    pub(crate) fn forget_epochs(&mut self, is_current: bool) {
        if is_current { &mut self.broker_epochs } else { &mut self.other_epochs }.fill(None);
    }

    /// Returns whether `process` is running.
    pub(crate) fn is_up(&self, process: ProcessId) -> bool {
        self.up.get(usize::from(process.0)).copied().unwrap_or(false)
    }

    /// Returns the current or last incarnation of a process, starting at 1.
    pub(crate) fn incarnation(&self, process: ProcessId) -> u32 {
        self.incarnations.get(usize::from(process.0)).map_or(0, |(incarnation, _)| *incarnation)
    }

    /// Returns the start time of that incarnation.
    pub(crate) fn up_since(&self, process: ProcessId) -> Instant {
        self.incarnations.get(usize::from(process.0)).map_or(Instant::ZERO, |(_, since)| *since)
    }

    /// Returns the epoch that a broker believes it is registered with.
    pub(crate) fn broker_epoch(&self, broker: usize) -> Option<i64> {
        self.broker_epochs[broker]
    }
}
