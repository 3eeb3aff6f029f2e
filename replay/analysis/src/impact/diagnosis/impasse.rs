//! Conditions that outlast the faults that created them, and that no timeout of the cluster ends.

use faultline_types::id::ProcessId;
use faultline_types::time::Span;

use crate::impact::cause::CauseId;
use crate::impact::halts::Halt;
use crate::impact::kind::CauseKind;
use crate::impact::state::State;
use crate::timeline::about;

/// A condition that keeps a cluster or its clients from recovering.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub(in crate::impact) enum Impasse {
    /// A follower's delay after a failed fetch ends by its wall clock (`PartitionFetchState.isDelayed`).
    DelayedFetch {
        follower: ProcessId,
        length: Span,
    },
    /// Before Kafka 2.7, a leader announces its ISR changes by its wall clock (`maybePropagateIsrChanges`).
    DelayedIsrNotification {
        leader: ProcessId,
        length: Span,
    },
    /// Two combined nodes keep each other from registering.
    CrashLoop(ProcessId, ProcessId),
    Halted(Halt),
}

impl Impasse {
    pub(in crate::impact) const fn kind(&self) -> CauseKind {
        match self {
            Self::DelayedFetch { .. } | Self::DelayedIsrNotification { .. } => CauseKind::Released(CauseId::ClockSkew),
            Self::CrashLoop(..) => CauseKind::RegistrationLoop,
            Self::Halted(_) => CauseKind::Released(CauseId::ApplicationStopped),
        }
    }

    pub(in crate::impact) fn text(&self, state: &State) -> String {
        match self {
            Self::DelayedFetch { follower, length } => format!(
                "After a failed fetch, {} waited for replica.fetch.backoff.ms by its wall clock. That clock stepped \
                 back, which prolonged the wait to {}.",
                state.name(*follower),
                about(*length)
            ),
            Self::DelayedIsrNotification { leader, length } => format!(
                "{} had changed an ISR, and waited by its wall clock before it told the controller. That clock \
                 stepped back, which prolonged the wait to {}.",
                state.name(*leader),
                about(*length)
            ),
            Self::CrashLoop(first, second) => {
                let quorum = state.scenario.cluster.kafka.quorum.as_ref();
                let config = &quorum.expect("combined nodes belong to a metadata quorum").config;
                format!(
                    "The combined nodes {} and {} were in a crash loop. Each exited when it could not register \
                     within initial.broker.registration.timeout.ms={}, and its controller stopped with it. Every new \
                     controller renewed the brokers' previous sessions, which block a registration for \
                     broker.session.timeout.ms={}.",
                    state.name(*first),
                    state.name(*second),
                    config.initial_registration_timeout_ms,
                    config.session_timeout_ms
                )
            }
            Self::Halted(halt) => halt.text(state),
        }
    }

    pub(in crate::impact) const fn fix(&self) -> Option<&'static str> {
        match self {
            Self::DelayedFetch { .. } | Self::DelayedIsrNotification { .. } => {
                Some("Restart that broker. Slew the brokers' clocks instead of stepping them.")
            }
            Self::CrashLoop(..) => Some("Raise initial.broker.registration.timeout.ms to several session timeouts."),
            Self::Halted(_) => None,
        }
    }
}
