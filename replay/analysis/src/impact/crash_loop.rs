//! Combined nodes that keep each other from registering.
//!
//! A restarted broker is rejected until its previous session expires, and every new controller renews all sessions
//! (`ClusterControlManager.activate`). A combined node that gives up takes its controller with it, which causes the next
//! election.

use faultline_types::chunked_map::ChunkedMap;
use faultline_types::id::ProcessId;
use faultline_types::observation::{DownCause, Observation, Observed};

use super::cause::Symptom;
use super::kind::CauseKind;
use super::parts::TypedCause;
use super::state::State;
use crate::checks::checker::{CheckResults, in_order};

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

    /// Explains a run's first violation, if it concerns liveness and the loop has lasted until the end.
    pub(super) fn cause(&self, checks: &CheckResults, state: &State) -> Option<TypedCause> {
        let violations = in_order(checks);
        let (_, violation) = violations.first().filter(|(report, _)| report.law.name().starts_with("L-"))?;
        let config = &state.scenario.cluster.kafka.quorum.as_ref()?.config;

        let is_looping = |broker: &ProcessId| self.brokers.get(broker).is_some_and(|it| it.follows_election);
        let mut looping = state.deployment.combined().map(|(broker, _)| broker).filter(is_looping);
        let (first, second) = (state.name(looping.next()?), state.name(looping.next()?));
        let text = format!(
            "The combined nodes {first} and {second} were in a crash loop. Each exited when it could not register \
             within initial.broker.registration.timeout.ms={}, and its controller stopped with it. Every new \
             controller renewed the brokers' previous sessions, which block a registration for \
             broker.session.timeout.ms={}.",
            config.initial_registration_timeout_ms, config.session_timeout_ms
        );
        let cause = TypedCause::new(CauseKind::RegistrationLoop, Symptom::Violation, violation.at, text);
        Some(cause.with_fix("Raise initial.broker.registration.timeout.ms to several session timeouts."))
    }
}
