//! Scenarios in which Kafka's own code replaces models (`--kafka-jars`).
//!
//! There are two ways to do that. [`whole`] runs all of Kafka, of any release. The adapters run the controllers or the
//! replication of Kafka 4.4 among models; [`host`] prepares a scenario for them, and their rules are in `support`.
//! [`check`] refuses what either does not support, and the generators ask the same rules.

pub(crate) mod support;
pub mod whole;

use std::collections::BTreeMap;

use faultline_types::kafka::hosted::{KafkaCode, WholeKafka};

use crate::Scenario;
use crate::cluster::{FIXED, Kafka};
use crate::extras::{kafka_code, set_kafka_code};
use crate::schedule::Schedule;

/// The key that chooses the hosted parts.
pub(crate) const KEY: &str = "kafka_code";
/// The key of the jars' hashes. With them in the file, a campaign's stored scenario identifies the code that ran.
pub(crate) const JARS_KEY: &str = "kafka_jars";
/// The values of [`KEY`] that select adapters, each with whether it hosts the controllers and the replication.
pub(crate) const PARTS: [(&str, (bool, bool)); 3] =
    [("controllers", (true, false)), ("replication", (false, true)), ("both", (true, true))];
/// All values of [`KEY`].
pub(crate) const WORDS: [&str; 4] = [PARTS[0].0, PARTS[1].0, PARTS[2].0, whole::WORD];
/// The release whose classes the adapters host.
const VERSION: &str = "4.4.0";

/// Makes a scenario run the jars with these hashes, in the parts that it has chosen or else in both. Returns notes on
/// what else had to change. A scenario without brokers has nothing to host, and stays unhosted.
pub fn host(scenario: &mut Scenario, jars: BTreeMap<String, String>) -> Vec<String> {
    let chosen = code_of(scenario);
    let was_hosted = chosen.is_some_and(|code| !code.jars.is_empty());
    let (controllers, replication) = chosen.map_or((true, true), |code| (code.controllers, code.replication));
    let code = KafkaCode { controllers, replication, jars, whole: None };
    *scenario = scenario.in_each_cluster(|one| set_kafka_code(&mut one.cluster.kafka, Some(code.clone())));

    let mut notes = Vec::new();
    if !scenario.cluster.kafka.is_kraft() {
        return notes;
    }
    if !has_hosted_rules(&scenario.cluster.kafka) {
        notes.push(format!(
            "the cluster runs as Kafka {VERSION} instead of {}, to match the jars; its settings keep their values",
            scenario.cluster.kafka.version
        ));
        change_version(scenario);
    }

    let mut had_protocol = false;
    for broker in &mut scenario.cluster.kafka.brokers {
        had_protocol |= broker.config.inter_broker_protocol_version.take().is_some();
    }
    if had_protocol {
        notes.push(format!("`inter.broker.protocol.version` is ignored, as in Kafka {VERSION}"));
    }

    let left_out = support::unsupported_kinds(scenario);
    if !was_hosted && !left_out.is_empty() {
        notes.push(format!("random faults leave out what Kafka's code cannot run here: {}", left_out.join(", ")));
    }
    notes
}

/// Returns a hosted scenario for the models, with the known bugs of the hosted release.
pub fn on_models(scenario: &Scenario) -> Scenario {
    if whole::is_whole(scenario) {
        // Its versions and known bugs are those of the release already.
        return scenario.in_each_cluster(|one| set_kafka_code(&mut one.cluster.kafka, None));
    }
    let mut modelled = scenario.clone();
    let kafka = &mut modelled.cluster.kafka;
    set_kafka_code(kafka, None);
    VERSION.clone_into(&mut kafka.version);
    kafka.defects = kafka.defects.union(kafka.known_defects());
    modelled
}

/// Checks that the hosted parts of a scenario, if it has any, can run it with this schedule.
///
/// # Errors
/// Lists everything that is unsupported, one line each, with the reason and an alternative.
pub fn check(scenario: &Scenario, schedule: &Schedule) -> Result<(), String> {
    let Some(code) = code_of(scenario) else { return Ok(()) };
    let is_whole = code.whole.is_some();
    let problems =
        if is_whole { whole::problems(scenario, schedule) } else { support::problems(scenario, schedule, code) };
    if problems.is_empty() {
        return Ok(());
    }

    let mut message = format!("`{}` cannot run on Kafka's own code:", scenario.name);
    for problem in &problems {
        message += &format!("\n  - {problem}");
    }
    let controllers_alone = KafkaCode { controllers: true, replication: false, jars: BTreeMap::new(), whole: None };
    if !is_whole && support::problems(scenario, schedule, &controllers_alone).is_empty() {
        message += &format!("\nWith `--set {KEY}=controllers` it runs as it is, with modelled replication.");
    }
    Err(message)
}

/// Returns the hosted parts of the first cluster that has any.
pub(crate) fn code_of(scenario: &Scenario) -> Option<&KafkaCode> {
    let mut clusters = std::iter::once(&scenario.cluster).chain(scenario.others.iter().map(|other| &other.cluster));
    clusters.find_map(|cluster| kafka_code(&cluster.kafka))
}

/// Returns whether a cluster's replication is Kafka's own code.
pub(crate) fn hosts_replication(kafka: &Kafka) -> bool {
    kafka_code(kafka).is_some_and(|code| code.replication)
}

/// Returns whether a cluster's replication runs in an adapter, which lacks features that whole Kafka has.
pub(crate) fn adapts_replication(kafka: &Kafka) -> bool {
    kafka_code(kafka).is_some_and(|code| code.replication && code.whole.is_none())
}

/// Returns the value of the key `kafka_code` that chooses these parts.
pub fn parts_word(code: &KafkaCode) -> &'static str {
    if code.whole.is_some() {
        return whole::WORD;
    }
    PARTS.iter().find(|(_, parts)| *parts == (code.controllers, code.replication)).map_or("none", |(word, _)| word)
}

/// Returns the parts that a value of the key `kafka_code` chooses. `details` matter only to whole Kafka.
pub(crate) fn parts_of(word: &str, jars: BTreeMap<String, String>, details: WholeKafka) -> Option<KafkaCode> {
    if word == whole::WORD {
        return Some(whole::code(jars, details));
    }
    let &(_, (controllers, replication)) = PARTS.iter().find(|(known, _)| *known == word)?;
    Some(KafkaCode { controllers, replication, jars, whole: None })
}

/// Returns whether the models follow the hosted release. The idealised version does, without the models' known bugs.
fn has_hosted_rules(kafka: &Kafka) -> bool {
    kafka.version == FIXED || kafka.kraft_release().to_string() == VERSION
}

/// Replaces the release and its known bugs. Bugs that the scenario enables itself stay.
fn change_version(scenario: &mut Scenario) {
    let kafka = &mut scenario.cluster.kafka;
    let of_old_release = kafka.known_defects();
    let explicit = kafka.defects.iter().filter(|defect| !of_old_release.has(*defect)).collect();
    VERSION.clone_into(&mut kafka.version);
    kafka.defects = kafka.known_defects().union(explicit);

    // Releases differ in which nodes read an option. A value that had no effect must not gain one.
    if let Some(quorum) = &mut kafka.quorum {
        quorum.misplaced.clear();
    }
    // The reader settles options that only the controllers read now. A scenario built in code may have no valid file.
    if let Ok(read) = Scenario::parse("", &scenario.to_yaml()) {
        scenario.cluster = read.seen_from(scenario.cluster_id).cluster;
    }
}

#[cfg(test)]
mod tests;
