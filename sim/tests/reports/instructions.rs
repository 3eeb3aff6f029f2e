//! The edits and commands under a run's fix, for the user's own files and topics.

use std::path::Path;

use serde_json::Value;

use crate::common::{
    FIX_RERUNS, apply_edits, assert_contains, assert_exit, command, line_with, of_type, parse_lines, test_dir, write,
};

const LIGHT: &str = "--kafka-version 3.9.1 --seed 0 --rate 3 --duration 70s --set phases.quiet_hold=2s";
const OWN: &str = "run --cluster conf";
const REASSIGN: &str =
    "kafka-reassign-partitions.sh --bootstrap-server k1.example:9092 --reassignment-json-file reassign.json --execute";

/// Writes a combined node for each rack into `conf`. The first three are the voters.
fn write_nodes(directory: &Path, racks: &[&str]) {
    for (id, rack) in (1..).zip(racks) {
        let (role, listener) =
            if id <= 3 { (",controller", format!(",CONTROLLER://k{id}.example:9093")) } else { ("", String::new()) };
        let text = format!(
            "process.roles=broker{role}\nnode.id={id}\nbroker.rack={rack}\n\
             listeners=PLAINTEXT://k{id}.example:9092{listener}\ncontroller.listener.names=CONTROLLER\n\
             controller.quorum.voters=1@k1.example:9093,2@k2.example:9093,3@k3.example:9093\n\
             default.replication.factor=3\nmin.insync.replicas=2\noffsets.topic.replication.factor=3\n"
        );
        write(directory, &format!("conf/node-{id}.properties"), text);
    }
}

/// Lists a topic as `kafka-topics.sh --describe` does.
fn listed(name: &str, configs: &str, partitions: &[&str]) -> String {
    let (count, factor) = (partitions.len(), partitions[0].split(',').count());
    let mut text = format!("Topic: {name} PartitionCount: {count} ReplicationFactor: {factor} Configs: {configs}\n");
    for (number, replicas) in partitions.iter().enumerate() {
        let leader = &replicas[..1];
        text += &format!("Topic: {name} Partition: {number} Leader: {leader} Replicas: {replicas} Isr: {replicas}\n");
    }
    text
}

fn cluster(racks: &[&str], listing: &[String]) -> tempfile::TempDir {
    let directory = test_dir();
    write_nodes(directory.path(), racks);
    write(directory.path(), "conf/topics.txt", listing.concat());
    directory
}

/// Runs a command, which searches fixes if it is to fail. Apostrophes quote a phrase.
#[track_caller]
fn sim(directory: &Path, line: &str, status: i32) -> String {
    let mut sim = command(directory);
    for (index, part) in format!("{line} {LIGHT}").split('\'').enumerate() {
        sim.args(if index % 2 == 1 { vec![part] } else { part.split_whitespace().collect() });
    }
    if status == 1 {
        sim.env(FIX_RERUNS, "3");
    }
    assert_exit(&sim.output().unwrap(), status)
}

#[track_caller]
fn first_fix(directory: &Path, line: &str) -> Value {
    let lines = parse_lines(&sim(directory, &format!("{line} --format json --no-observations"), 1));
    of_type(&lines, "fix").clone()
}

/// Returns the partitions of a fix's plan, each as `topic-0 [1,2]`.
fn moves(fix: &Value, file: &str) -> Vec<String> {
    let plan: Value = serde_json::from_str(fix["plans"][file].as_str().expect(file)).unwrap();
    let entry = |it: &Value| format!("{}-{} {}", it["topic"].as_str().unwrap(), it["partition"], it["replicas"]);
    plan["partitions"].as_array().unwrap().iter().map(entry).collect()
}

#[test]
fn a_misplaced_partition_gets_a_printed_plan_that_moves_one_replica() {
    let directory = cluster(&["a", "b", "c", "a"], &[listed("payments", "", &["1,4,2", "2,3,1"])]);
    let report = sim(directory.path(), &format!("{OWN} --fault 'host-crash a for 50s' --max-outage 45s"), 1);
    let plan = r#"echo '{"version":1,"partitions":[{"topic":"payments","partition":0,"replicas":[1,2,3]}]}'"#;
    line_with(&report, &["  Plan ", plan, "> reassign.json"]);
    line_with(&report, &["  Run ", REASSIGN]);
    assert!(!report.contains("  Roll back "), "{report}");
}

#[test]
fn more_replicas_keep_the_present_ones_and_cover_the_topics_that_were_not_simulated() {
    let listing = [listed("audit", "", &["1,2"]), listed("billing", "", &["3,1"]), listed("orders", "", &["2,3,1"])];
    let directory = cluster(&["a", "b", "c"], &listing);
    let fix = first_fix(directory.path(), &format!("{OWN} --topics 1 --fault 'kill broker1 for 50s' --max-outage 45s"));
    assert_eq!(moves(&fix, "reassign.json"), ["audit-0 [1,2,3]", "billing-0 [3,1,2]"]);
    assert_contains(&fix["hazards"].to_string(), &["also changes 1 topic"]);
    assert_eq!(moves(&fix, "rollback.json"), ["audit-0 [1,2]", "billing-0 [3,1]"]);
    assert_eq!(fix["edits"], Value::Array(Vec::new()));
}

#[test]
fn an_existing_offsets_topic_is_reassigned_and_the_files_stay() {
    let offsets = listed("__consumer_offsets", "min.insync.replicas=1", &["1", "2", "3"]);
    let directory = cluster(&["a", "b", "c"], &[listed("orders", "", &["1,2,3"]), offsets]);
    write(directory.path(), "conf/consumer.properties", "group.id=billing\n");
    let fix = first_fix(
        directory.path(),
        &format!("{OWN} --fault 'kill coordinator-of billing for 55s' --max-read-outage 40s"),
    );

    assert_contains(fix["text"].as_str().unwrap(), &["a replication factor of 3 on topic __consumer_offsets"]);
    let moves = moves(&fix, "reassign.json");
    assert_eq!(moves.len(), 3);
    for (number, planned) in moves.iter().enumerate() {
        let kept = format!("__consumer_offsets-{number} [{},", number + 1);
        assert!(planned.starts_with(&kept) && planned.matches(',').count() == 2, "{planned}");
    }
    assert!(fix["commands"][0].as_str().unwrap().starts_with(REASSIGN), "{fix}");
    assert_eq!(fix["edits"], Value::Array(Vec::new()));
}

#[test]
fn a_voter_in_a_third_site_needs_that_site_and_a_quorum_that_can_change() {
    let directory = cluster(&["a", "a", "b", "b"], &[listed("orders", "min.insync.replicas=1", &["1,3,2,4"])]);
    let fix = first_fix(directory.path(), &format!("{OWN} --fault 'host-crash a for 55s' --max-outage 45s"));
    assert_contains(&fix["needs"].to_string(), &["a new machine in a new site (witness)", "Kafka 4.1 or later"]);
}

#[test]
fn a_producers_timeout_is_edited_in_its_file_under_its_librarys_name() {
    let directory = cluster(&["a", "b", "c"], &[listed("orders", "", &["1,2,3"])]);
    write(directory.path(), "conf/producer.properties", "acks=all\nmessage.timeout.ms=3000\n");
    let line = format!("{OWN} --fault 'kill broker1' --deny failed-sends");
    let fix = first_fix(directory.path(), &line);
    let [edit] = &fix["edits"].as_array().unwrap()[..] else { panic!("{fix}") };
    assert_eq!((&edit["file"], &edit["line"]), (&"conf/producer.properties".into(), &2.into()));
    assert!(edit["text"].as_str().unwrap().starts_with("message.timeout.ms="), "{edit}");

    apply_edits(directory.path(), &fix);
    sim(directory.path(), &line, 0);
}

#[test]
fn the_same_edit_of_several_files_is_one_row_and_an_override_is_named() {
    let directory = cluster(&["a", "b", "c"], &[listed("orders", "", &["1,2,3"])]);
    let line = format!("{OWN} --set broker.session.timeout.ms=40000 --fault 'kill broker1 for 50s' --max-outage 35s");
    let report = sim(directory.path(), &line, 1);
    line_with(&report, &["  Edit ", "conf/node-{1,2,3}.properties: add broker.session.timeout.ms="]);
    line_with(&report, &["its --set broker.session.timeout.ms overrides the files, so add `--set "]);
}

#[test]
fn a_scenario_file_is_edited() {
    let directory = test_dir();
    let text = "topology: {sites: [a], hosts: {k1: &h {site: a}, k2: *h, k3: *h, c: *h}}
cluster:
  kafka: {mode: kraft, controllers: {9: c}, brokers: {1: k1, 2: k2, 3: k3}}
workload:
  topics: [{name: orders, assignment: [[1, 2]], options: {min.insync.replicas: 2}}]
  records_per_second: 1
  consumers: []
  producers: [{host: c}]
";
    write(directory.path(), "mine.yaml", text);
    let line = "run mine.yaml --fault 'kill broker2 for 50s' --max-outage 35s";
    let fix = first_fix(directory.path(), line);
    assert_contains(&fix["edits"].to_string(), &["assignment: [[1, 2, 3]]"]);
    apply_edits(directory.path(), &fix);
    sim(directory.path(), line, 0);
}

#[test]
fn a_mirrors_buffers_are_edited_in_its_file_and_in_the_brokers_of_one_cluster() {
    let directory = test_dir();
    for name in ["east", "west"] {
        let text = format!(
            "process.roles=broker,controller\nnode.id=1\ncontroller.listener.names=CONTROLLER\n\
             listeners=PLAINTEXT://{name}1.example:9092,CONTROLLER://{name}1.example:9093\n\
             controller.quorum.voters=1@{name}1.example:9093\noffsets.topic.replication.factor=1\n"
        );
        write(directory.path(), &format!("conf/{name}.properties"), text);
    }
    let mirror = "clusters=east,west\neast.bootstrap.servers=east1.example:9092\nwest.bootstrap.servers=west1.example:9092\n\
                  east->west.enabled=true\nreplication.factor=1\ncheckpoints.topic.replication.factor=1\n\
                  heartbeats.topic.replication.factor=1\noffset-syncs.topic.replication.factor=1\n\
                  offset.storage.replication.factor=1\nstatus.storage.replication.factor=1\n\
                  config.storage.replication.factor=1\n";
    write(directory.path(), "conf/mm2.properties", mirror);

    let line = format!("{OWN} --wan 150ms --set record.size=300kB --max-mirror-lag 20s");
    let fix = first_fix(directory.path(), &line);
    let edits = fix["edits"].as_array().unwrap().iter();
    let edits =
        Vec::from_iter(edits.map(|it| format!("{} {}", it["file"].as_str().unwrap(), it["text"].as_str().unwrap())));
    assert_eq!(
        edits,
        [
            "conf/east.properties socket.send.buffer.bytes=-1",
            "conf/mm2.properties east.consumer.receive.buffer.bytes=-1"
        ]
    );
    apply_edits(directory.path(), &fix);
    sim(directory.path(), &line, 0);
}

#[test]
fn a_probe_is_edited_in_its_manifest() {
    let directory = test_dir();
    let manifest = r#"apiVersion: apps/v1
kind: StatefulSet
metadata: {name: kafka}
spec:
  replicas: 3
  serviceName: kafka
  podManagementPolicy: Parallel
  template:
    spec:
      containers:
      - image: apache/kafka:3.9.1
        startupProbe:
          tcpSocket: {port: 9092}
          failureThreshold: 3
        env:
        - {name: KAFKA_PROCESS_ROLES, value: "broker,controller"}
        - {name: KAFKA_CONTROLLER_QUORUM_VOTERS, value: "0@kafka-0.kafka:9093,1@kafka-1.kafka:9093,2@kafka-2.kafka:9093"}
        - {name: KAFKA_LISTENERS, value: "PLAINTEXT://:9092,CONTROLLER://:9093"}
        - {name: KAFKA_DEFAULT_REPLICATION_FACTOR, value: "3"}
  volumeClaimTemplates: [{metadata: {name: data}}]
"#;
    write(directory.path(), "conf/k.yaml", manifest);
    let faults = "--broker-start-up 50s --fault 'kill broker1 for 5s' --deny crash-loop";
    let report = sim(directory.path(), &format!("{OWN} {faults} --topics 1 --partitions 3"), 1);
    line_with(&report, &["  Edit ", "conf/k.yaml:14: failureThreshold: 20"]);
}
