//! The setting `kafka_code`. Only a hosted scenario has a value for it.

use faultline_types::kafka::hosted::KafkaCode;

use super::Refusal;
use crate::extras::{kafka_code, set_kafka_code};
use crate::hosted::{KEY, PARTS, parts_word};
use crate::scenario::Scenario;

pub(super) fn set(scenario: &mut Scenario, key: &str, value: &str) -> Result<(), Refusal> {
    if key.strip_prefix("cluster.kafka.").unwrap_or(key) != KEY {
        return Err(Refusal::Unknown);
    }
    if !scenario.cluster.has_kafka() {
        return Err(Refusal::NotApplicable("the scenario has no brokers".to_owned()));
    }
    let Some(&(_, (controllers, replication))) = PARTS.iter().find(|(word, _)| *word == value) else {
        return Err(Refusal::expected("controllers, replication or both"));
    };

    let kafka = &mut scenario.cluster.kafka;
    let jars = kafka_code(kafka).map(|code| code.jars.clone()).unwrap_or_default();
    set_kafka_code(kafka, Some(KafkaCode { controllers, replication, jars, whole: None }));
    Ok(())
}

pub(super) fn value(scenario: &Scenario) -> Option<(String, String)> {
    kafka_code(&scenario.cluster.kafka).map(|code| (KEY.to_owned(), parts_word(code).to_owned()))
}
