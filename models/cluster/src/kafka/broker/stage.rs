//! The broker's lifecycle, as its supervisor sees it.

use faultline_types::supervisor::Stage;
use faultline_types::time::Span;

use super::Broker;
use super::parts::Phase;

/// Returns the activity of a broker; `None` if it is down.
pub fn stage(broker: &Broker) -> Option<Stage> {
    Some(match broker.parts.phase {
        Phase::Down => return None,
        Phase::Recovering if !broker.parts.replicas.is_loaded() => Stage::Recovering,
        Phase::Starting | Phase::Recovering | Phase::Registering => Stage::Joining,
        Phase::Running => Stage::Serving,
        Phase::Leaving => Stage::HandingOver,
        Phase::Stopping(_) => Stage::Closing,
    })
}

/// Returns the bytes of the log recovery in progress, and an estimate of its remaining time.
pub fn recovery(broker: &Broker) -> (u64, Span) {
    broker.parts.replicas.pending_recovery()
}
