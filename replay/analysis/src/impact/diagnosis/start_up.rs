//! Follows a broker that stays away after the fault that stopped it has ended.

use faultline_types::id::ProcessId;
use faultline_types::observation::FaultClass;
use faultline_types::time::Instant;

use super::harm::Hindrance;
use super::{Chain, Diagnosis, Reason};
use crate::impact::state::Absence;

impl Diagnosis<'_> {
    /// Adds the later faults that keep some of these `processes` away, for a chain that lasts until they are back.
    pub(super) fn with_prolonging<'p>(
        &self,
        chain: Chain,
        processes: impl IntoIterator<Item = &'p ProcessId>,
    ) -> Chain {
        let state = self.state;
        let mut faults = Vec::new();
        for &process in processes {
            let Some((absence, stop)) = state.absent.get(&process).zip(state.faults.last_stop(process)) else {
                continue;
            };
            faults.extend(&stop.prolonged_by);
            // The network matters only once the broker tries to register.
            let is_starting = matches!(absence, Absence::Starting | Absence::Rolled(_) | Absence::Replaced(_));
            if is_starting || state.exits.contains_key(&process) {
                faults.extend(self.blocked_registration(process).into_iter().flat_map(|wait| wait.faults));
            }
        }
        chain.also_by(&faults)
    }

    /// Explains why a broker gets no response from the metadata quorum, if it gets none.
    pub(in crate::impact) fn unanswered(&self, broker: ProcessId) -> Option<Chain> {
        self.no_quorum().or_else(|| self.blocked_registration(broker))
    }

    /// Explains a broker that is cut off from the active controller, or from every ZooKeeper server of the quorum.
    fn blocked_registration(&self, broker: ProcessId) -> Option<Chain> {
        let leader = self.state.quorum_leader().filter(|_| self.state.is_kraft());
        let mut cuts = Vec::new();
        for &server in self.session_servers.iter().filter(|server| leader.is_none_or(|leader| leader == **server)) {
            cuts.push(self.between(broker, server, false).filter(Hindrance::is_outage)?);
        }
        let faults = Vec::from_iter(cuts.iter().filter_map(|cut| cut.fault));
        // The network counts a name that does not resolve as a blocked connection.
        let names = self.wrong_names(broker).filter(|names| names.fault.is_some_and(|fault| faults.contains(&fault)));
        Some(names.or(cuts.into_iter().next())?.chain().also_by(&faults))
    }

    /// Explains why a broker does not come back, if there is more to it than an ordinary start.
    pub(super) fn prolonged_absence(&self, broker: ProcessId, since: Instant) -> Option<Chain> {
        let state = self.state;
        let stopper = state.faults.stopper(broker);
        if stopper.is_some_and(|fault| state.faults.is_in_effect(fault)) {
            return None;
        }

        let exit = state.exits.get(&broker).cloned();
        if exit.is_none() && state.absent.get(&broker) != Some(&Absence::Starting) {
            return None;
        }
        // A slow disk comes first, because the quorum of combined nodes fails through it.
        let disk = self.disk(broker, since).filter(|disk| disk.fault.is_some()).map(|disk| disk.chain());
        let wait = disk.or_else(|| self.quorum(since)).filter(|wait| !wait.faults.is_empty());
        let wait = wait.or_else(|| self.blocked_registration(broker));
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
                let losses = state.faults.of_classes(&[FaultClass::LoseDisk]);
                chain.faults.extend(losses.filter(|(_, it)| it.scope.processes.iter().any(is_involved)).map(|it| it.0));
            }
        }
        Some(chain)
    }
}
