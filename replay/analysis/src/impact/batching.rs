//! Waits that a client's own settings ask for, which are not stalls.

use faultline_scenario::deployment::{Deployment, ProcessKind};
use faultline_types::chunked_map::ChunkedMap;
use faultline_types::id::ProcessId;
use faultline_types::kafka::config::{ConsumerConfig, ProducerConfig};
use faultline_types::time::{Instant, Span};

use super::STALL;

/// Returns the time for which a producer may hold a record back.
pub(super) fn linger(config: &ProducerConfig) -> Span {
    Span::from_ms(config.linger_ms.into())
}

/// Returns the [`linger`] of each modelled producer.
pub(super) fn lingers(deployment: &Deployment) -> ChunkedMap<ProcessId, Span> {
    let lingers = deployment.processes.iter().filter_map(|process| match &process.kind {
        ProcessKind::Producer { config, .. } => Some((process.id, linger(config))),
        ProcessKind::Consumer { transform, .. } => Some((process.id, linger(&transform.as_ref()?.producer))),
        _ => None,
    });
    lingers.collect()
}

/// Returns the time for which a broker may hold a record back to collect `fetch.min.bytes`.
pub(super) fn fetch_wait(config: &ConsumerConfig, record_size: u32) -> Span {
    if config.fetch_min_bytes > record_size.max(1) {
        Span::from_ms(config.fetch_max_wait_ms.into())
    } else {
        Span::ZERO
    }
}

/// Returns the start of the stall for a wait that began at `since`, of which the client `requested` the first part.
/// The few milliseconds that most clients request by default stay in the figures.
pub(super) fn stall_start(since: Instant, requested: Span) -> Instant {
    if requested >= STALL { since + requested } else { since }
}
