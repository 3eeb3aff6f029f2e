//! The time for which the old session of a killed broker keeps it from registering again.

use faultline_scenario::Scenario;
use faultline_scenario::supervisor::timers;
use faultline_types::id::BrokerId;
use faultline_types::time::Span;

/// Returns the time by which its old session prolongs the longest start-up of a broker that starts `stopped` after a
/// kill. It is zero for a dedicated controller.
pub(super) fn delay(scenario: &Scenario, id: BrokerId, stopped: Span) -> Span {
    let kafka = &scenario.cluster.kafka;
    let Some(broker) = kafka.broker(id) else { return Span::ZERO };
    let (shortest, longest) = scenario.broker_restart_time();

    // The broker retries after DUPLICATE_BROKER_REGISTRATION, and recovers its logs only once it has registered.
    if let Some(quorum) = kafka.kraft_quorum() {
        let config = &quorum.config;
        // It stays fenced until a later heartbeat shows that it has caught up with the metadata log.
        let mut session = config.session_timeout() + Span::from_ms(config.heartbeat_interval_ms.into());
        // It may have been the active controller, whose successor starts every session anew.
        if kafka.is_controller(id) {
            session += Span::from_ms(u64::from(config.fetch_timeout_ms) + u64::from(config.election_timeout_ms));
        }
        return session.saturating_sub(stopped).saturating_sub(longest);
    }

    // The broker exits with `NodeExistsException`. At worst that happens as the session ends, and a whole start follows.
    let left = broker.config.zookeeper_session_timeout().saturating_sub(stopped);
    if left <= shortest {
        return Span::ZERO;
    }
    left + timers(kafka, id).and_then(|own| own.back_off).map_or(Span::ZERO, |back_off| back_off.initial)
}
