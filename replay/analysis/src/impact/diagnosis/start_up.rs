//! Follows a broker that stays away after the fault that stopped it has ended.

use faultline_types::id::ProcessId;
use faultline_types::time::Instant;

use super::{Chain, Diagnosis, Reason};
use crate::impact::state::Absence;

impl Diagnosis<'_> {
    /// Explains why a broker does not come back, if there is more to it than an ordinary start.
    pub(super) fn prolonged_absence(&self, broker: ProcessId, since: Instant) -> Option<Chain> {
        let state = self.state;
        let stopper = state.faults.stopper(broker);
        if stopper.is_some_and(|fault| state.faults.is_active(fault)) {
            return None;
        }

        let exit = state.exits.get(&broker).cloned();
        if exit.is_none() && state.absent.get(&broker) != Some(&Absence::Starting) {
            return None;
        }
        // A slow disk comes first, because the quorum of combined nodes fails through it.
        let disk = self.disk(broker, since).filter(|disk| disk.fault.is_some()).map(|disk| disk.chain());
        let wait = disk.or_else(|| self.quorum(since)).filter(|wait| !wait.faults.is_empty());
        // A wrong name may be one that the start does not need, unless the broker has exited.
        let wait = wait.or_else(|| Some(exit.as_ref().and(self.wrong_names(broker))?.chain()));
        if wait.is_none() && exit.is_none() {
            return None;
        }

        let mut chain =
            Reason::NotStarted { broker, exit, wait: wait.clone().map(|it| Box::new(it.reason)) }.by(stopper);
        match wait {
            Some(wait) => chain.faults.extend(wait.faults),
            // A broker refuses to start if its disk and the metadata no longer belong together.
            None => {
                let is_involved = |process: &ProcessId| *process == broker || state.voters.contains(process);
                let losses = state.faults.of_kinds(&["lose-disk"]);
                chain.faults.extend(losses.filter(|(_, it)| it.scope.processes.iter().any(is_involved)).map(|it| it.0));
            }
        }
        Some(chain)
    }
}
