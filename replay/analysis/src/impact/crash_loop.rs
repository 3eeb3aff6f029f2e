//! Combined nodes that keep each other from registering.
//!
//! A restarted broker is rejected until its previous session expires, and every new controller renews all sessions
//! (`ClusterControlManager.activate`). A combined node that gives up takes its controller with it, which causes the next
//! election.

use faultline_types::chunked_map::ChunkedMap;
use faultline_types::id::ProcessId;
use faultline_types::observation::{DownCause, Observation, Observed};

use super::state::State;

/// The reason with which a KRaft-mode broker exits after `initial.broker.registration.timeout.ms`.
pub(super) const NOT_REGISTERED: &str = "unable to register with the controller quorum";

/// The brokers that have given up their registration, and have not registered since.
#[derive(Clone, Debug, Default)]
pub(super) struct CrashLoop {
    elections: u64,
    brokers: ChunkedMap<ProcessId, LastExit>,
}

#[derive(Clone, Copy, Debug)]
struct LastExit {
    /// The number of controller elections until then.
    elections: u64,
    /// Whether a controller was elected since the exit before. Otherwise the broker may simply lack a quorum.
    follows_election: bool,
}

impl CrashLoop {
    pub(super) fn observe(&mut self, seen: &Observed) {
        match &seen.what {
            Observation::ControllerBegin { .. } => self.elections += 1,
            Observation::Registered { .. } => _ = self.brokers.remove(&seen.process),
            Observation::Down { cause: DownCause::Exited(reason), .. } if &**reason == NOT_REGISTERED => {
                let follows_election = self.brokers.get(&seen.process).is_some_and(|it| it.elections < self.elections);
                self.brokers.insert(seen.process, LastExit { elections: self.elections, follows_election });
            }
            _ => {}
        }
    }

    /// Returns two combined nodes that are in such a loop now.
    pub(super) fn nodes(&self, state: &State) -> Option<(ProcessId, ProcessId)> {
        let is_looping = |broker: &ProcessId| self.brokers.get(broker).is_some_and(|it| it.follows_election);
        let mut looping = state.deployment.combined().map(|(broker, _)| broker).filter(is_looping);
        Some((looping.next()?, looping.next()?))
    }
}
