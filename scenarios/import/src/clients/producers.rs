//! Producer settings, and the rules by which a producer derives one setting from another.

use faultline_scenario::librdkafka;
use faultline_scenario::scenario::Scenario;
use faultline_types::kafka::config::{Acks, ProducerConfig};

use super::super::Findings;
use super::Settings;

const IN_FLIGHT: &str = "max.in.flight.requests.per.connection";
/// Maximum in-flight requests for which a broker preserves an idempotent producer's order (KIP-98).
const MAX_IDEMPOTENT_IN_FLIGHT: u32 = 5;

/// Whether a simulated producer reads the Java property `name`.
pub(super) fn reads(name: &str) -> bool {
    ProducerConfig::table().iter().any(|option| option.name == name)
}

/// Applies `settings` to every producer.
pub(super) fn apply(scenario: &mut Scenario, settings: &Settings<'_>, findings: &mut Findings) {
    for config in scenario.workload.producers.iter_mut().map(|group| &mut group.config) {
        for (name, value) in librdkafka::PRODUCER_DEFAULTS.iter().filter(|_| settings.is_librdkafka) {
            config.set(name, value).expect("librdkafka's defaults are valid for the Java producer");
        }
        for setting in &settings.given {
            setting.apply(|value| config.set(&setting.name, value), findings);
        }
        resolve_idempotence(config, settings, findings);
        resolve_timeouts(config, settings, findings);
    }
}

/// Follows `ProducerConfig.postProcessAndValidateIdempotenceConfigs`. librdkafka has the same rules.
fn resolve_idempotence(config: &mut ProducerConfig, settings: &Settings<'_>, findings: &mut Findings) {
    if !config.enable_idempotence {
        return;
    }
    let explicit = settings.get("enable.idempotence");
    // An explicit `enable.idempotence=true` overrides defaults that conflict with it.
    let follows = |name| explicit.is_some() && settings.get(name).is_none();
    if follows("acks") {
        config.acks = Acks::All;
    }
    if follows("retries") {
        config.retries = ProducerConfig::default().retries;
    }
    if follows(IN_FLIGHT) {
        config.max_in_flight_requests_per_connection = MAX_IDEMPOTENT_IN_FLIGHT;
    }
    let conflicts = [
        ("acks", config.acks != Acks::All),
        ("retries", config.retries == 0),
        (IN_FLIGHT, config.max_in_flight_requests_per_connection > MAX_IDEMPOTENT_IN_FLIGHT),
    ];
    let Some((name, _)) = conflicts.into_iter().find(|(_, conflicts)| *conflicts) else { return };
    config.enable_idempotence = false;
    if let (Some(explicit), Some(other)) = (explicit, settings.get(name)) {
        let text = format!(
            "a real producer rejects `enable.idempotence=true` with `{}={}`; simulating it without idempotence",
            other.written, other.value
        );
        findings.assume(explicit.place, text);
    }
}

/// Makes the delivery timeout cover one request, as `KafkaProducer.configureDeliveryTimeout` demands.
fn resolve_timeouts(config: &mut ProducerConfig, settings: &Settings<'_>, findings: &mut Findings) {
    let min_timeout_ms = config.linger_ms.saturating_add(config.request_timeout_ms);
    if config.delivery_timeout_ms >= min_timeout_ms {
        return;
    }
    match settings.get("delivery.timeout.ms") {
        // librdkafka gives a request the lesser of `socket.timeout.ms` and what is left of `message.timeout.ms`.
        _ if settings.is_librdkafka && config.delivery_timeout_ms > config.linger_ms => {
            config.request_timeout_ms = config.delivery_timeout_ms - config.linger_ms;
        }
        Some(given) => {
            let expected = match settings.is_librdkafka {
                true => format!("more than `linger.ms`, {}", config.linger_ms),
                false => format!("at least `linger.ms` + `request.timeout.ms`, {min_timeout_ms}"),
            };
            findings.invalid(given.place, &given.written, &given.value, &expected);
        }
        None => config.delivery_timeout_ms = min_timeout_ms,
    }
}
