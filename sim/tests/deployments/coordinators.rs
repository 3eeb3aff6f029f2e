//! The time in which a new coordinator loads its partitions: in runs, before maintenance and in the audit.

use std::path::Path;

use serde_json::{Value, json};

use crate::common::savings::{LONG_POLLS, ONE_KILL};
use crate::common::{assert_contains, assert_exit, line_with, of_type, parse_lines, sim, sim_line, test_dir, write};

const OFFSETS: &str = "__consumer_offsets";
const TRANSACTIONS: &str = "__transaction_state";
const GB: u64 = 1_000_000_000;
const SECOND: u64 = 1_000_000_000;

/// Every broker restarts in turn, so each coordinator moves wherever the cluster has placed it.
const SCENARIO: &str = "
topology:
  sites: [dc]
  hosts: {k1: {site: dc}, k2: {site: dc}, app: {site: dc}}
cluster:
  kafka:
    mode: kraft
    version: 3.9.1
    controllers: {101: app}
    brokers: {1: k1, 2: k2}
    options:
      auto.leader.rebalance.enable: false
      offsets.topic.num.partitions: 3
      replica.fetch.wait.max.ms: 2000
      offsets.topic.replication.factor: 2
      transaction.state.log.num.partitions: 1
      transaction.state.log.replication.factor: 2
      transaction.state.log.min.isr: 1
phases: {faults: 60s}
schedule:
  faults:
    - {at: 1s, for: 5s, fault: stop, process: broker1}
    - {at: 40s, for: 5s, fault: stop, process: broker2}
workload:
  topics: [{name: orders, assignment: [[1, 2]]}]
  records_per_second: 2
";
const GROUP: &str =
    "  producers: [{host: app}]\n  consumers: [{host: app, group: billing, options: {fetch.max.wait.ms: 2000}}]\n";
const WRITER: &str = "  producers: [{host: app, transactions: {id: writer, commit_interval: 1s}}]\n  consumers: []\n";

fn run(clients: &str, sizes: &str, flags: &str, status: i32) -> Vec<Value> {
    let dir = test_dir();
    write(dir.path(), "load.yaml", format!("{SCENARIO}{clients}start: {{partitions: {{{sizes}}}}}\n"));
    let line = format!("run load.yaml --format json --no-observations {flags}");
    parse_lines(&assert_exit(&sim_line(dir.path(), &line), status))
}

fn first_cause(lines: &[Value]) -> &Value {
    &of_type(lines, "summary")["causes"][0]
}

#[test]
fn a_group_cannot_commit_until_its_coordinator_has_loaded_the_partition() {
    // The load outlasts the fault phase and the deadline of the recovery.
    let lines = run(GROUP, "__consumer_offsets-1: {size: 30GB}", "--max-read-outage 60s", 1);
    let summary = of_type(&lines, "summary");
    let outage = summary["read_outage_ns"].as_u64().unwrap() / SECOND;
    assert!((590..650).contains(&outage), "{summary}");
    assert_eq!(summary["recovered"], true, "{summary}");

    let cause = first_cause(&lines);
    assert_eq!(cause["kind"], "coordinator-load");
    assert_contains(cause["text"].as_str().unwrap(), &["the 30.0 GB of __consumer_offsets-1", "assumed 50.0 MB/s"]);
}

#[test]
fn partitions_queue_on_one_thread_and_the_disk_limits_it() {
    // The group is in partition 1, which is empty.
    let flags = "--set disk.bandwidth=10MB/s";
    let lines = run(GROUP, "__consumer_offsets-0: {size: 1GB}", flags, 0);
    let text = first_cause(&lines)["text"].as_str().unwrap();
    assert_contains(text, &["100 s to load __consumer_offsets-1, behind 1.0 GB", "Its disk allowed 10.0 MB/s"]);
}

#[test]
fn a_coordinator_that_restarts_in_its_first_epoch_loads_too() {
    let dir = test_dir();
    write_cluster(dir.path(), OFFSETS, "", &[6 * GB]);
    write(dir.path(), "conf/consumer.properties", "bootstrap.servers=k1:9092,k2:9092,k3:9092\ngroup.id=billing\n");
    // Whichever broker returns first becomes the controller, and may find itself in ZooKeeper as the leader still.
    for seed in 0..3 {
        let line =
            format!("run --cluster conf --kafka-version 3.9.1 --rate 3 {LONG_POLLS} --format json --seed {seed}");
        let mut words = Vec::from_iter(line.split(' '));
        words.extend(["--no-observations", "--fault", "kill broker1 broker2 broker3 for 20s"]);
        let lines = parse_lines(&assert_exit(&sim(dir.path(), &words), 0));
        assert!(of_type(&lines, "summary")["read_outage_ns"].as_u64() > Some(140 * SECOND), "seed {seed}");
    }
}

#[test]
fn transactions_wait_for_the_load_of_their_log() {
    let lines = run(WRITER, "__transaction_state: {size: 2GB}", "--max-outage 30s", 1);
    assert_contains(first_cause(&lines)["text"].as_str().unwrap(), &["the 2.0 GB of __transaction_state-0"]);
}

/// Writes three ZooKeeper-mode brokers, and listings in which they lead the partitions of `topic` in turn.
fn write_cluster(directory: &Path, topic: &str, configs: &str, sizes: &[u64]) {
    let mut listing = String::new();
    let mut logs = Vec::new();
    for (name, configs, sizes) in [("orders", "", &[GB; 3][..]), (topic, configs, sizes)] {
        listing += &format!("Topic: {name} PartitionCount: {} ReplicationFactor: 3 Configs: {configs}\n", sizes.len());
        for (number, size) in sizes.iter().enumerate() {
            let replicas = ["1,2,3", "2,3,1", "3,1,2"][number % 3];
            let leader = &replicas[..1];
            listing +=
                &format!("Topic: {name} Partition: {number} Leader: {leader} Replicas: {replicas} Isr: {replicas}\n");
            logs.push(
                json!({"partition": format!("{name}-{number}"), "size": size, "offsetLag": 0, "isFuture": false}),
            );
        }
    }
    write(directory, "conf/topics.txt", listing);

    let mut brokers = Vec::new();
    for id in 1..=3 {
        let own =
            format!("broker.id={id}\nlisteners=PLAINTEXT://k{id}:9092\nzookeeper.connect=z1:2181,z2:2181,z3:2181");
        write(directory, &format!("conf/{id}.properties"), format!("{own}\nmin.insync.replicas=2\n"));
        brokers.push(json!({"broker": id, "logDirs": [{"logDir": "/data", "error": null, "partitions": logs}]}));
    }
    write(directory, "conf/log-dirs.txt", json!({"version": 1, "brokers": brokers}).to_string());
}

fn stop(directory: &Path, flags: &str, status: i32) -> String {
    let line = format!("run --cluster conf --kafka-version 3.9.1 --rate 3 {LONG_POLLS} --fault");
    let mut words = Vec::from_iter(line.split(' '));
    words.push("stop broker1");
    words.extend(flags.split_whitespace());
    assert_exit(&sim(directory, &words), status)
}

fn check(directory: &Path, flags: &str, status: i32) -> Value {
    of_type(&parse_lines(&stop(directory, &format!("--format json --no-observations {flags}"), status)), "maintenance")
        .clone()
}

#[test]
fn a_stop_that_moves_a_huge_partition_is_unsafe() {
    let dir = test_dir();
    write_cluster(dir.path(), OFFSETS, "", &[300 * GB, 300 * GB, 0, GB / 10]);
    let text = stop(dir.path(), "", 1);
    line_with(&text, &["UNSAFE", "neither commit nor rebalance"]);
    assert!(!text.contains("reads for"), "{text}");

    let load = |broker, is_return| {
        json!({
            "topic": OFFSETS, "broker": broker, "is_return": is_return, "partitions": [0, 3], "bytes": 300_100_000_000u64,
            "rate": 50_000_000, "duration_ns": 6_002 * SECOND, "shortest_ns": 600_200_000_000u64,
        })
    };
    assert_eq!(check(dir.path(), "", 1)["coordinator_loads"], json!([load(2, false), load(1, true)]));
}

#[test]
fn a_verdict_that_only_the_assumed_rate_decides_is_a_doubt() {
    let dir = test_dir();
    write_cluster(dir.path(), OFFSETS, "", &[5 * GB]);
    for (flags, verdict, status) in [
        ("", "CANNOT JUDGE", 2),
        ("--set disk.bandwidth=40MB/s", "UNSAFE", 1),
        ("--set start.recovery_rate=1GB/s", "SAFE", 0),
        ("--max-read-outage 5s", "UNSAFE", 1),
    ] {
        assert_eq!(check(dir.path(), flags, status)["verdict"], verdict, "{flags}");
    }

    write_cluster(dir.path(), TRANSACTIONS, "", &[5 * GB]);
    assert_eq!(check(dir.path(), "--max-outage 5s", 1)["verdict"], "UNSAFE");
}

#[test]
fn a_huge_partition_that_the_stop_does_not_move_fails_no_gate() {
    let dir = test_dir();
    write(dir.path(), "conf/consumer.properties", "bootstrap.servers=k1:9092,k2:9092,k3:9092\ngroup.id=billing\n");
    // The group is in partition 1, which broker 2 leads. A run may place it on broker 1.
    write_cluster(dir.path(), OFFSETS, "", &[0, 10 * GB, 0]);
    for seed in 0..3 {
        let text = stop(dir.path(), &format!("--max-read-outage 60s --seed {seed}"), 0);
        assert!(!text.contains("COORDINATOR_LOAD_IN_PROGRESS"), "{text}");
    }
}

#[test]
fn compacted_partitions_are_not_mentioned() {
    let dir = test_dir();
    write_cluster(dir.path(), OFFSETS, "", &[300_000_000; 50]);
    let report = check(dir.path(), "", 0);
    assert_eq!((&report["verdict"], &report["coordinator_loads"]), (&json!("SAFE"), &json!([])));
}

#[test]
fn the_audit_warns_of_a_huge_partition_and_a_limit_makes_it_an_error() {
    let dir = test_dir();
    write_cluster(dir.path(), OFFSETS, "cleanup.policy=delete", &[300 * GB, 0, 0]);
    let audit = format!("audit --cluster conf --kafka-version 3.9.1 {ONE_KILL} --goal-only --seeds 1 --format json");
    for (gate, status, misses_goal) in [("", 0, false), (" --max-read-outage 60s", 1, true)] {
        let lines = parse_lines(&assert_exit(&sim_line(dir.path(), &format!("{audit}{gate}")), status));
        let finding = lines.iter().find(|line| line["id"] == "coordinator-load").unwrap();
        assert_eq!(finding["misses_goal"], misses_goal);
        assert_contains(finding["text"].as_str().unwrap(), &["__consumer_offsets-0 has 300.0 GB", "1 h 40 min"]);
        assert_contains(finding["fix"].as_str().unwrap(), &["Set cleanup.policy=compact"]);
    }
}
