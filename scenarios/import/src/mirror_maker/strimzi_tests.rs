//! Tests for importing `KafkaMirrorMaker2`.

use faultline_scenario::Scenario;
use faultline_types::kafka::connect::MirrorMode;

use crate::{Answers, Files, clusters};

/// Imports a resource whose only mirror has these fields.
fn read(fields: &str) -> (Scenario, String) {
    let text = format!(
        "apiVersion: kafka.strimzi.io/v1beta2
kind: KafkaMirrorMaker2
metadata: {{name: copy}}
spec:
  version: 3.9.0
  replicas: 2
  connectCluster: dr
  clusters:
    - {{alias: main, bootstrapServers: 'main-kafka-bootstrap:9092'}}
    - {{alias: dr, bootstrapServers: 'dr-kafka-bootstrap:9092', config: {{offset.flush.interval.ms: 5000}}}}
  mirrors:
    - {{sourceCluster: main, targetCluster: dr, {fields}}}
"
    );
    let files = Files { descriptions: &[("mirror.yaml", &text)], ..Files::default() };
    let (scenario, remarks) = clusters(&files, &|_| None, &Answers::default()).unwrap().scenario("mine").unwrap();
    assert!(scenario.round_trips(), "{}", scenario.to_yaml());
    (scenario, remarks.join("\n"))
}

#[test]
fn workers_tasks_and_restarts_are_imported() {
    let (scenario, _) = read("sourceConnector: {tasksMax: 3, autoRestart: {maxRestarts: 4}}");
    let mirror = &scenario.mirrors[0];
    let connect = &mirror.config.connect;
    assert_eq!((mirror.workers.len(), connect.tasks_max, connect.deployment_mode), (2, 3, MirrorMode::Connect));
    assert_eq!((connect.deployment_auto_restart, connect.deployment_max_restarts), (true, Some(4)));
    assert_eq!(connect.offset_flush_interval_ms, 5_000);
}

#[test]
fn offsets_are_synced_only_by_a_checkpoint_connector_that_finds_the_syncs() {
    let sync = "config: {sync.group.offsets.enabled: true}";
    let at_target = "config: {offset-syncs.topic.location: target}";
    for (fields, is_synced, remark) in [
        (format!("sourceConnector: {{}}, checkpointConnector: {{{sync}}}"), true, ""),
        (format!("sourceConnector: {{}}, checkpointConnector: {{state: paused, {sync}}}"), false, ""),
        (format!("sourceConnector: {{{sync}}}, checkpointConnector: {{}}"), false, "move it to that connector's"),
        (format!("sourceConnector: {{{at_target}}}, checkpointConnector: {{{sync}}}"), false, "no usable offsets"),
    ] {
        let (scenario, remarks) = read(&fields);
        let connect = &scenario.mirrors[0].config.connect;
        assert_eq!(connect.emit_checkpoints_enabled && connect.sync_group_offsets_enabled, is_synced, "{fields}");
        assert!(remarks.contains(remark), "{fields}: {remarks}");
    }
}

#[test]
fn a_stopped_source_connector_mirrors_nothing() {
    assert_eq!(read("sourceConnector: {state: stopped}").0.mirrors, []);
}
