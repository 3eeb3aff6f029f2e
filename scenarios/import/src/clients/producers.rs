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

/// Applies the weakest `acks` that any file states, with its place, and records the origin of each cluster's `acks`. The
/// files may belong to different applications, and their order must not hide one that can lose records. `doubted` is
/// the place of a weak `acks` that may not be in use.
pub(crate) fn settle_acks(import: &mut Import, weakest: Option<(Acks, String)>, doubted: Option<&str>) {
    let origins = match weakest {
        Some((acks, place)) => {
            apply_stated_acks(import, acks, &place);
            vec![Origin::Read(place); import.censuses.len()]
        }
        None => guess_acks(import, doubted),
    };
    for (census, origin) in import.censuses.iter_mut().zip(origins) {
        census.origins.insert(Fact::Acks, origin);
    }
}

/// Gives the producers the `acks` that the file at `place` states.
fn apply_stated_acks(import: &mut Import, acks: Acks, place: &str) {
    // Older releases default to a weaker value than any application has, and each cluster has its own release.
    for (census, default) in import.censuses.iter_mut().zip(acks_by_cluster(&import.scenario)) {
        if let Some(default) = default.filter(|default| *default < acks) {
            let sentence = format!(
                "Every producer is assumed to set acks={}, like {place}; test this release's default with --set acks={}.",
                acks.show(),
                default.show()
            );
            census.guess_until(sentence, [ACKS.to_owned()]);
        }
    }
    import.scenario = import.scenario.in_each_cluster(|own| {
        for entry in &mut own.workload.producers {
            entry.config.acks = entry.config.acks.max(acks);
        }
    });

    let producers = &mut import.scenario.workload.producers;
    if let Some(model) = producers.first().filter(|model| acks < model.config.acks).cloned() {
        let config = ProducerConfig { acks, enable_idempotence: false, ..model.config };
        producers.push(ClientGroup::new(model.host, 1, config));
        import.remarks.push(Remark::notice(format!("One more producer has the acks={} of {place}.", acks.show())));
    }
}

/// Reports the `acks` that no file states, and returns its origin in each cluster.
fn guess_acks(import: &mut Import, doubted: Option<&str>) -> Vec<Origin> {
    let implied = import.censuses[0].origins.get(&Fact::Acks).cloned();
    let implied = implied.or_else(|| import.scenario.workload.has_transactions().then_some(Origin::Default));
    let all = acks_by_cluster(&import.scenario);
    let first = import.first_described();
    let is_uniform = all.iter().zip(&import.censuses).all(|(acks, census)| census.is_assumed || *acks == all[first]);

    let mut origins = Vec::new();
    for (index, id) in Vec::from_iter(import.scenario.cluster_ids()).into_iter().enumerate() {
        let Some(acks) = all[index] else {
            origins.push(Origin::Default);
            continue;
        };
        // Idempotence and transactions imply `all`, but only in the clusters to which the client files apply.
        if let Some(origin) = implied.as_ref().filter(|_| index == 0 || acks == Acks::All) {
            origins.push(origin.clone());
            continue;
        }
        origins.push(Origin::Assumed);

        // The audit leaves a weak default undecided only in a cluster whose own census has the guess.
        let is_covered = index != first && (is_uniform || import.censuses[index].is_assumed);
        if is_covered && acks == Acks::All {
            continue;
        }
        let cluster = import.scenario.seen_from(id);
        let subject =
            if is_uniform { "Producers".to_owned() } else { format!("Producers of {}", cluster.cluster_name) };
        let sentence = format!("{subject} use {}", describe_guess(&cluster, acks, doubted));
        let remark = Remark::of_guess(&sentence);
        if !import.remarks.contains(&remark) {
            import.remarks.push(remark);
        }
        import.censuses[index].guess_until(sentence, [ACKS.to_owned()]);
    }
    origins
}

/// Returns the `acks` of each cluster's first producer.
fn acks_by_cluster(scenario: &Scenario) -> Vec<Option<Acks>> {
    let acks = |id| scenario.seen_from(id).workload.producers.first().map(|entry| entry.config.acks);
    scenario.cluster_ids().map(acks).collect()
}

/// Returns an assumed `acks` with its reason, and the step that settles it.
fn describe_guess(cluster: &Scenario, acks: Acks, doubted: Option<&str>) -> String {
    if let Some(place) = doubted.filter(|_| acks == Acks::All) {
        return format!("acks=all, although {place} seems to use less; if that applies, pass --set acks=N.");
    }
    let acks = if acks == Acks::All { "all" } else { "1" };
    let is_default_unknown = cluster.cluster.kafka.version == FIXED && !cluster.cluster.kafka.is_kraft();
    let older = match acks {
        _ if is_default_unknown => " (before Kafka 3.0, the default is 1)",
        "1" => " (the default of clients as old as the cluster)",
        _ => "",
    };
    format!("acks={acks}, since no client file sets it{older}; pass one that does, or --set acks=N.")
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
