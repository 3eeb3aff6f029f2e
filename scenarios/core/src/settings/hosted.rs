//! The setting `kafka_code`. Only a hosted scenario has a value for it.

use super::Refusal;
use crate::extras::{kafka_code, set_kafka_code, whole_kafka};
use crate::hosted::{KEY, parts_of, parts_word};
use crate::scenario::Scenario;

pub(super) fn set(scenario: &mut Scenario, key: &str, value: &str) -> Result<(), Refusal> {
    if key.strip_prefix("cluster.kafka.").unwrap_or(key) != KEY {
        return Err(Refusal::Unknown);
    }
    if !scenario.cluster.has_kafka() {
        return Err(Refusal::NotApplicable("the scenario has no brokers".to_owned()));
    }

    let kafka = &mut scenario.cluster.kafka;
    let jars = kafka_code(kafka).map(|code| code.jars.clone()).unwrap_or_default();
    let Some(code) = parts_of(value, jars, whole_kafka(kafka).cloned().unwrap_or_default()) else {
        return Err(Refusal::expected("whole, controllers, replication or both"));
    };
    set_kafka_code(kafka, Some(code));
    Ok(())
}

pub(super) fn value(scenario: &Scenario) -> Option<(String, String)> {
    kafka_code(&scenario.cluster.kafka).map(|code| (KEY.to_owned(), parts_word(code).to_owned()))
}
