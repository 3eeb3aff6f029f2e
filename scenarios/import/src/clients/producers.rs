//! Producer settings, and the rules by which a producer derives one setting from another.

use faultline_scenario::census::{ACKS, Fact, Origin};
use faultline_scenario::cluster::FIXED;
use faultline_scenario::scenario::Scenario;
use faultline_scenario::workload::ClientGroup;
use faultline_types::kafka::config::{Acks, ProducerConfig};
use faultline_types::kafka::profile::ClientProfile;
use faultline_types::options::OptionValue as _;

use super::super::{Findings, Import, Remark};
use super::{Settings, transactions};

const IN_FLIGHT: &str = "max.in.flight.requests.per.connection";
/// Maximum in-flight requests for which a broker preserves an idempotent producer's order (KIP-98).
const MAX_IDEMPOTENT_IN_FLIGHT: u32 = 5;

/// Whether a simulated producer reads the Java property `name`.
pub(super) fn reads(name: &str) -> bool {
    transactions::READS.contains(&name) || ProducerConfig::table().iter().any(|option| option.name == name)
}

/// Applies `settings` to every producer.
pub(super) fn apply(scenario: &mut Scenario, settings: &Settings<'_>, findings: &mut Findings) {
    let Scenario { cluster, workload, .. } = scenario;
    if settings.is_librdkafka {
        workload.producers.iter_mut().for_each(|entry| entry.set_client(&cluster.kafka, ClientProfile::Librdkafka));
    }
    transactions::enable(scenario, settings, findings);
    for config in scenario.workload.producers.iter_mut().map(|group| &mut group.config) {
        for setting in settings.given.iter().filter(|setting| !transactions::READS.contains(&setting.name.as_str())) {
            setting.apply(|value| config.set(&setting.name, value), findings);
        }
        resolve_idempotence(config, settings, findings);
        resolve_timeouts(config, settings, findings);
    }
}

/// Applies the weakest `acks` that any file states, with its place, and returns the origin of the producers' `acks`. The
/// files may belong to different applications, and their order must not hide one that can lose records. `doubted` is
/// the place of a weak `acks` that may not be in use.
pub(crate) fn settle_acks(import: &mut Import, weakest: Option<(Acks, String)>, doubted: Option<String>) -> Origin {
    let implied = import.censuses[0].origins.get(&Fact::Acks).cloned();
    let has_transactions = import.scenario.workload.has_transactions();
    let producers = &mut import.scenario.workload.producers;
    let Some(model) = producers.first().cloned() else { return Origin::Default };
    if let Some((acks, place)) = weakest {
        if acks < model.config.acks {
            producers.push(ClientGroup::new(
                model.host,
                1,
                ProducerConfig { acks, enable_idempotence: false, ..model.config },
            ));
            import.remarks.push(Remark::notice(format!("One more producer has the acks={} of {place}.", acks.show())));
        } else {
            // Older releases default to a weaker value than any application has.
            if acks > model.config.acks {
                let sentence = format!(
                    "Every producer is assumed to set acks={}, like {place}; test this release's default with --set acks={}.",
                    acks.show(),
                    model.config.acks.show()
                );
                import.censuses[0].guess_until(sentence, [ACKS.to_owned()]);
            }
            producers.iter_mut().for_each(|entry| entry.config.acks = entry.config.acks.max(acks));
        }
        return Origin::Read(place);
    }
    if implied.is_some() || has_transactions {
        return implied.unwrap_or(Origin::Default);
    }
    let acks = if model.config.acks == Acks::All { "all" } else { "1" };
    let is_default_unknown =
        import.scenario.cluster.kafka.version == FIXED && !import.scenario.cluster.kafka.is_kraft();
    let older = if is_default_unknown { " (before Kafka 3.0, the default is 1)" } else { "" };
    let sentence = match doubted.filter(|_| model.config.acks == Acks::All) {
        Some(place) => {
            format!("Producers use acks=all, although {place} seems to use less; if that applies, pass --set acks=N.")
        }
        None => format!(
            "Producers use acks={acks}, since no client file sets it{older}; pass one that does, or --set acks=N."
        ),
    };
    import.remarks.push(Remark::of_guess(&sentence));
    import.censuses[0].guess_until(sentence, [ACKS.to_owned()]);
    Origin::Assumed
}

/// Follows `ProducerConfig.postProcessAndValidateIdempotenceConfigs`. librdkafka has the same rules.
fn resolve_idempotence(config: &mut ProducerConfig, settings: &Settings<'_>, findings: &mut Findings) {
    let explicit = settings.get("enable.idempotence");
    let id = settings.named(transactions::ID);
    if !config.enable_idempotence {
        if let (Some(explicit), Some(id)) = (explicit, id) {
            findings.invalid(
                explicit.place,
                &explicit.written,
                &explicit.value,
                &format!("true with `{}`", id.written),
            );
        }
        return;
    }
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
        ("acks", "all", config.acks != Acks::All),
        ("retries", "at least 1", config.retries == 0),
        (IN_FLIGHT, "at most 5", config.max_in_flight_requests_per_connection > MAX_IDEMPOTENT_IN_FLIGHT),
    ];
    let Some((name, needed, _)) = conflicts.into_iter().find(|(.., conflicts)| *conflicts) else { return };
    config.enable_idempotence = false;
    if let (Some(id), Some(other)) = (id, settings.get(name)) {
        findings.invalid(other.place, &other.written, &other.value, &format!("{needed} with `{}`", id.written));
    } else if let (Some(explicit), Some(other)) = (explicit, settings.get(name)) {
        let text = format!(
            "a real producer rejects `enable.idempotence=true` with `{}={}`; simulating it without idempotence",
            other.written, other.value
        );
        findings.assume(explicit.place, text);
    }
}

/// Makes a Java producer's delivery timeout cover one request, as `KafkaProducer.configureDeliveryTimeout` demands.
/// librdkafka demands only that it exceed the linger time.
fn resolve_timeouts(config: &mut ProducerConfig, settings: &Settings<'_>, findings: &mut Findings) {
    let (min_timeout_ms, expected) = if config.client == ClientProfile::Java {
        let sum = config.linger_ms.saturating_add(config.request_timeout_ms);
        (sum, format!("at least `linger.ms` + `request.timeout.ms`, {sum}"))
    } else {
        (config.linger_ms + 1, format!("more than `linger.ms`, {}", config.linger_ms))
    };
    if config.delivery_timeout_ms < min_timeout_ms {
        match settings.get("delivery.timeout.ms") {
            Some(given) => findings.invalid(given.place, &given.written, &given.value, &expected),
            None => config.delivery_timeout_ms = min_timeout_ms,
        }
    }
}
