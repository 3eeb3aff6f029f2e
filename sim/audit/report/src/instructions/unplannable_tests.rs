//! A rollback plan lists exactly the replicas that the listing shows, or the topic gets no plan.

use faultline_audit_core::advice::Instructions;
use faultline_audit_core::advice::NoFiles;
use faultline_audit_core::advice::instructions::of;
use faultline_audit_core::change::Change;
use faultline_import::{Answers, Files, clusters, into_scenario};
use faultline_scenario::Scenario;
use faultline_scenario::census::{self, Census};
use faultline_types::id::BrokerId;
use faultline_types::kafka::dynamic_config::MIN_ISR;
use serde_json::{Value, json};

const FACTOR: &str = "replication.factor";
const TRANSACTION_STATE: &str = "__transaction_state";
const OFFSETS: &str = "__consumer_offsets";
const PLACEMENT: &str = r#"{"version":1,"replicas":[{"count":2,"constraints":{"rack":"ams"}}]}"#;

/// Lists a topic with one partition. `partition` is the end of its line.
fn listed(name: &str, configs: &str, partition: &str) -> String {
    format!(
        "Topic: {name} PartitionCount: 1 ReplicationFactor: 2 Configs: {configs}\n\
         Topic: {name} Partition: 0 Leader: 1 {partition}\n"
    )
}

fn plain(name: &str) -> String {
    listed(name, "", "Replicas: 1,2 Isr: 1,2")
}

fn with_observers(name: &str) -> String {
    listed(name, "", "Replicas: 1,3,2,4 Isr: 1,3 Offline: Observers: 2,4")
}

/// Imports a listing on brokers 1 to 4, which have one more `property`. The result has been through a scenario file.
fn import(property: &str, listing: &str) -> (Scenario, Census) {
    let texts = [1, 2, 3, 4].map(|id| format!("broker.id={id}\nzookeeper.connect=zk\n{property}\n"));
    let brokers = texts.each_ref().map(|text| ("b", text.as_str()));
    let files = Files { brokers: &brokers, topics: &[("t", listing)], ..Files::default() };
    let import = into_scenario(clusters(&files, &|_| None, &Answers::default()).unwrap(), "test").unwrap();

    let file = import.scenario.to_yaml() + &census::to_yaml(&import.censuses, &import.scenario);
    let (scenario, mut censuses) = census::parse("f.yaml", &file, &|_| Err(String::new())).unwrap();
    (scenario, censuses.remove(0))
}

/// Returns the instructions that give every topic three replicas and a higher min ISR.
fn instruct((cluster, before): &(Scenario, Census)) -> Instructions {
    let mut after = before.clone();
    for partition in after.topics.iter_mut().flat_map(|topic| &mut topic.placement) {
        partition.replicas = [4, 3, 1].map(BrokerId).into();
    }
    let topics = Vec::from_iter(before.topics.iter().map(|topic| topic.name.clone()));
    let change = |key, value: &str| Change::TopicSetting { topics: topics.clone(), key, value: value.to_owned() };
    of((cluster, before), (cluster, &after), &[change(FACTOR, "3"), change(MIN_ISR, "2")], &NoFiles)
}

fn partitions(plan: &str) -> Value {
    serde_json::from_str::<Value>(plan).unwrap()["partitions"].take()
}

#[track_caller]
fn assert_no_plan(found: &Instructions, reason: &str) {
    assert!(found.plans.is_empty() && found.commands.is_empty() && found.rollback.is_empty(), "{found:?}");
    assert!(found.hazards[0].starts_with("No reassignment") && found.hazards[0].contains(reason), "{found:?}");
}

#[test]
fn a_topic_with_observers_or_constraints_is_left_out_of_plans_and_commands() {
    let own =
        |value: &str| listed("quotes", &format!("confluent.placement.constraints={value}"), "Replicas: 1,3 Isr: 1,3");
    let default = |prefix: &str| format!("confluent.{prefix}.placement.constraints={PLACEMENT}");
    for (property, name, listing) in [
        (String::new(), "quotes", with_observers("quotes")),
        (String::new(), "quotes", own(PLACEMENT)),
        (String::new(), "quotes", own("${PLACEMENT}")),
        (String::new(), OFFSETS, with_observers(OFFSETS)),
        (default("offsets.topic"), OFFSETS, plain(OFFSETS)),
        (default("transaction.state.log"), TRANSACTION_STATE, plain(TRANSACTION_STATE)),
        (default("tier.metadata"), "_confluent-tier-state", plain("_confluent-tier-state")),
    ] {
        let found = instruct(&import(&property, &(plain("orders") + &listing)));
        let [(_, forward), (_, back)] = &found.plans[..] else { panic!("{found:?}") };
        assert_eq!(partitions(forward), json!([{"topic": "orders", "partition": 0, "replicas": [4, 3, 1]}]));
        assert_eq!(partitions(back), json!([{"topic": "orders", "partition": 0, "replicas": [1, 2]}]));
        assert!(found.commands.iter().chain(&found.rollback).all(|command| !command.contains(name)), "{found:?}");
        assert!(found.hazards[0].starts_with(&format!("No reassignment is planned for {name}: ")), "{found:?}");
    }
}

#[test]
fn the_brokers_default_constraints_leave_out_every_topic() {
    let listing = plain("orders") + &plain(OFFSETS);
    let found = instruct(&import(&format!("confluent.log.placement.constraints={PLACEMENT}"), &listing));
    assert_no_plan(&found, "__consumer_offsets, orders: a plan that ignores the brokers' placement constraints");
    assert_eq!(instruct(&import("confluent.log.placement.constraints=", &listing)).plans.len(), 2);
}

#[test]
fn replicas_that_differ_from_the_listed_ones_get_no_plan() {
    let moving = listed("orders", "", "Replicas: 3,1,2 Isr: 1,2 Adding Replicas: 3 Removing Replicas: 2");
    assert_no_plan(&instruct(&import("", &moving)), "a reassignment is in progress");

    let renumbered = listed("orders", "", "Replicas: 11,12,13,14 Isr: 11,12,13,14");
    assert_no_plan(&instruct(&import("", &renumbered)), "broker ids differ");
}

#[test]
fn a_rollback_keeps_the_replicas_on_unknown_brokers() {
    let found = instruct(&import("", &listed("orders", "", "Replicas: 1,9,2 Isr: 1,2")));
    assert_eq!(partitions(&found.plans[1].1), json!([{"topic": "orders", "partition": 0, "replicas": [1, 9, 2]}]));
}

#[test]
fn a_confluent_topic_resource_with_constraints_leaves_out_every_topic() {
    let resource = |kind: &str, spec: &str| {
        format!("---\napiVersion: platform.confluent.io/v1beta1\nkind: {kind}\nmetadata: {{name: it}}\nspec: {spec}\n")
    };
    let topic = resource("KafkaTopic", &format!("{{configs: {{confluent.placement.constraints: '{PLACEMENT}'}}}}"));
    let text = resource("Kafka", "{replicas: 5}") + &resource("Zookeeper", "{replicas: 1}") + &topic;
    let files = Files { descriptions: &[("k.yaml", &text)], topics: &[("t", &plain("orders"))], ..Files::default() };
    let mut import = into_scenario(clusters(&files, &|_| None, &Answers::default()).unwrap(), "test").unwrap();
    assert_no_plan(&instruct(&(import.scenario, import.censuses.remove(0))), "in a KafkaTopic resource");
}
