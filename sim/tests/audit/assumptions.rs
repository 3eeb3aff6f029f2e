//! The report's first lines and its assumptions agree with the user's files.

use std::path::Path;

use crate::common::savings::{ONE_KILL, SHORT_RECOVERY};
use crate::common::{LIGHT_AUDIT, assert_contains, assert_exit, assert_refused, line_with, sim_line, test_dir, write};

const SOUND: &str = "default.replication.factor=3\nmin.insync.replicas=2\n";

fn audit(directory: &Path, flags: &str, status: i32) -> String {
    let command = format!("audit --seeds 1 --goal-only {LIGHT_AUDIT} {SHORT_RECOVERY} {ONE_KILL} {flags}");
    assert_exit(&sim_line(directory, &command), status)
}

/// Writes three combined nodes, whose files have `more` from line 5 on.
fn write_nodes(directory: &Path, path: &str, more: &str) {
    for id in 1..=3 {
        let text = format!(
            "process.roles=broker,controller\nnode.id={id}\ncontroller.listener.names=CONTROLLER\n\
             controller.quorum.voters=1@k1:9093,2@k2:9093,3@k3:9093\n{more}"
        );
        write(directory, &format!("{path}/k{id}.properties"), text);
    }
}

/// Returns a Compose service with one combined node.
fn service(name: &str) -> String {
    format!(
        "  {name}:\n    image: apache/kafka:3.9.1\n    environment:\n      KAFKA_NODE_ID: 1\n      \
         KAFKA_PROCESS_ROLES: broker,controller\n      KAFKA_CONTROLLER_LISTENER_NAMES: CONTROLLER\n      \
         KAFKA_LISTENERS: PLAINTEXT://{name}:9092,CONTROLLER://{name}:9093\n      \
         KAFKA_CONTROLLER_QUORUM_VOTERS: 1@{name}:9093\n      KAFKA_OFFSETS_TOPIC_REPLICATION_FACTOR: 1\n"
    )
}

/// Writes a Strimzi cluster with a file for each node pool.
fn write_strimzi(directory: &Path, path: &str) {
    let api = "apiVersion: kafka.strimzi.io/v1beta2";
    let spec = "kafka: {version: 4.0.0, config: {default.replication.factor: 3, min.insync.replicas: 2}}";
    write(
        directory,
        &format!("{path}/kafka.yaml"),
        format!("{api}\nkind: Kafka\nmetadata: {{name: a}}\nspec:\n  {spec}"),
    );
    for role in ["broker", "controller"] {
        let pool =
            format!("{api}\nkind: KafkaNodePool\nmetadata: {{name: {role}}}\nspec:\n  roles: [{role}]\n  replicas: 3");
        write(directory, &format!("{path}/{role}.yaml"), pool);
    }
}

#[test]
fn a_factor_that_was_raised_to_the_min_isr_decides_no_verdict() {
    let dir = test_dir();
    write_nodes(dir.path(), "k", "min.insync.replicas=2\n");
    let flags = "--cluster k --kafka-version 3.6.2";

    let report = audit(dir.path(), flags, 2);
    assert!(report.starts_with("CANNOT JUDGE  k/k1.properties:5: the topics' replication factor"), "{report}");
    assert_contains(&report, &["rejects every acks=all write before Kafka 3.7", "--replication-factor N"]);
    assert!(!report.contains("assumed to have the brokers' defaults"), "{report}");

    assert!(audit(dir.path(), &format!("{flags} --replication-factor 3"), 0).starts_with("GOAL MET"));
    assert!(audit(dir.path(), &format!("{flags} --replication-factor 2"), 1).starts_with("GOAL MISSED"));

    // No factor of the topics makes up for this one.
    write_nodes(dir.path(), "k", "min.insync.replicas=2\noffsets.topic.replication.factor=2\n");
    let report = audit(dir.path(), flags, 1);
    assert!(report.starts_with("GOAL MISSED") && !report.contains("topics have 2 replicas"), "{report}");
    assert_contains(&report, &["missed even with replication.factor=3"]);
}

#[test]
fn a_given_factor_is_not_reported_as_assumed() {
    let dir = test_dir();
    write_nodes(dir.path(), "k", "default.replication.factor=${COPIES}\n");
    let assumption = "topics have one replica";
    assert_contains(&audit(dir.path(), "--cluster k", 2), &[assumption]);

    let report = audit(dir.path(), "--cluster k --set replication.factor=3", 0);
    assert!(!report.contains(assumption), "{report}");
}

#[test]
fn the_assumed_acks_names_a_program_that_contradicts_it() {
    let dir = test_dir();
    write_nodes(dir.path(), "k", SOUND);
    write(dir.path(), "k/send.py", "from kafka import KafkaProducer\nproducer = KafkaProducer()\n");
    let report = audit(dir.path(), "--cluster k", 2);
    line_with(&report, &["use acks=all, although k/send.py:2"]);
    assert!(!report.contains("no client file sets it"), "{report}");
}

#[test]
fn a_strimzi_resource_in_a_here_document_is_named() {
    let dir = test_dir();
    write(dir.path(), "infra/main.tf", "module \"kafka\" {\n  source = \"./kafka\"\n}\n");
    let resource = "resource \"kubectl_manifest\" \"a\" {\n  yaml_body = <<-EOT\n    \
                    apiVersion: kafka.strimzi.io/v1beta2\n    kind: Kafka\n  EOT\n}\n";
    write(dir.path(), "infra/kafka/main.tf", resource);
    for input in ["infra", "infra/kafka/main.tf"] {
        let output = sim_line(dir.path(), &format!("audit --cluster {input}"));
        assert_refused(&output, "infra/kafka/main.tf:4: this is a Strimzi `Kafka` resource");
        assert_refused(&output, "kubectl get kafka,");
    }
}

#[test]
fn the_numbers_of_strimzi_nodes_cite_their_pools() {
    let dir = test_dir();
    write_strimzi(dir.path(), "k");
    let report = audit(dir.path(), "--cluster k --verbose", 0);
    line_with(&report, &["nodes: 3 brokers", "k/broker.yaml:6"]);
    line_with(&report, &["quorum: 3 voters", "k/controller.yaml:6"]);
}

#[test]
fn a_script_counts_only_for_the_deployment_that_it_can_reach() {
    let dir = test_dir();
    write_strimzi(dir.path(), "repo/k8s/kafka");
    write(dir.path(), "repo/compose/docker-compose.yml", format!("services:\n{}", service("one")));
    let create = "kafka-topics.sh --create --topic a --replica-assignment 1";
    write(dir.path(), "repo/k8s/scripts/pods.sh", format!("kubectl exec a-broker-0 -- {create}\n"));
    write(dir.path(), "repo/k8s/scripts/any.sh", format!("{create}\n"));

    let of_compose = audit(dir.path(), "--cluster repo repo/compose/docker-compose.yml", 1);
    assert!(of_compose.contains("any.sh:1") && !of_compose.contains("pods.sh"), "{of_compose}");
    assert_contains(&audit(dir.path(), "--cluster repo repo/k8s/kafka/kafka.yaml", 2), &["pods.sh:1"]);
}

#[test]
fn mirrored_clusters_in_one_site_are_an_assumption() {
    let dir = test_dir();
    write(dir.path(), "k/docker-compose.yml", format!("services:\n{}{}", service("east"), service("west")));
    let connector = r#"{"config": {
        "connector.class": "org.apache.kafka.connect.mirror.MirrorSourceConnector",
        "source.cluster.alias": "east", "source.cluster.bootstrap.servers": "east:9092",
        "target.cluster.alias": "west", "target.cluster.bootstrap.servers": "west:9092",
        "replication.factor": "1", "status.storage.replication.factor": "1"}}"#;
    write(dir.path(), "k/mirror.json", connector);

    let assumption = "The clusters east and west are assumed to share one site";
    let report = audit(dir.path(), "--cluster k", 1);
    line_with(&report, &[assumption]);
    line_with(&report, &["ignores `status.storage.replication.factor`", "the Connect workers"]);

    let report = audit(dir.path(), "--cluster k --set site.east=a --set site.west=b", 1);
    assert!(!report.contains(assumption), "{report}");
}

#[test]
fn a_script_of_a_parallel_environment_withholds_no_verdict() {
    let dir = test_dir();
    write_strimzi(dir.path(), "repo/staging/kafka");
    write_strimzi(dir.path(), "repo/production/kafka");
    write(dir.path(), "repo/staging/bin/topics.sh", "kafka-topics.sh --create --topic a --replication-factor 1\n");

    audit(dir.path(), "--cluster repo repo/production/kafka/kafka.yaml", 0);
    assert_contains(&audit(dir.path(), "--cluster repo repo/staging/kafka/kafka.yaml", 2), &["topics.sh:1"]);
}
