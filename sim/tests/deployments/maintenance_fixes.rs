//! The fixes for an UNSAFE maintenance. Each is applied as it is printed, and the check is repeated.

use std::fs;
use std::path::Path;

use serde_json::{Value, json};

use super::maintenance::{HEALTHY, write_cluster};
use crate::common::{FIX_RERUNS, assert_contains, assert_exit, command, of_type, parse_lines, test_dir, write};

const LISTING: &str = "--cluster conf --kafka-version 4.1.1 --rate 2";

fn ask(directory: &Path, flags: &str, faults: &[&str], reruns: &str, status: i32) -> String {
    let mut sim = command(directory);
    sim.env(FIX_RERUNS, reruns).arg("run").args(flags.split(' '));
    assert_exit(&sim.args(faults.iter().flat_map(|fault| ["--fault", fault])).output().unwrap(), status)
}

fn fixes(directory: &Path, flags: &str, faults: &[&str], reruns: &str) -> Vec<Value> {
    let lines = parse_lines(&ask(directory, &format!("{flags} --format json"), faults, reruns, 1));
    of_type(&lines, "maintenance")["fixes"].as_array().unwrap().clone()
}

/// Returns the line of a listing for the only partition that a fix reassigns.
fn reassigned(fix: &Value) -> String {
    let plan: Value = serde_json::from_str(fix["plans"]["reassign.json"].as_str().unwrap()).unwrap();
    let [moved] = &plan["partitions"].as_array().unwrap()[..] else { panic!("{plan}") };
    let replicas = Vec::from_iter(moved["replicas"].as_array().unwrap().iter().map(Value::to_string));
    format!("Leader: {} Replicas: {all} Isr: {all}", replicas[0], all = replicas.join(","))
}

#[test]
fn a_min_isr_without_a_spare_replica_is_lowered_to_two_for_that_topic_only() {
    let dir = test_dir();
    let all = "Leader: 1 Replicas: 1,2,3 Isr: 1,2,3";
    write_cluster(dir.path(), &[HEALTHY, ("orders", "", all), ("payments", "min.insync.replicas=3", all)]);
    let text = ask(dir.path(), LISTING, &["stop broker1"], "3", 1);
    let run = "--entity-name payments --add-config min.insync.replicas=2";
    assert_contains(&text, &["Set min.insync.replicas=2 for payments. The check then says SAFE.", "Price", run]);
    assert!(!ask(dir.path(), LISTING, &["stop broker1"], "0", 1).contains("Fix"));

    write_cluster(dir.path(), &[HEALTHY, ("orders", "", all), ("payments", "min.insync.replicas=2", all)]);
    ask(dir.path(), LISTING, &["stop broker1"], "0", 0);
}

#[test]
fn a_new_replica_joins_the_existing_ones_on_a_broker_that_stays() {
    let dir = test_dir();
    write_cluster(dir.path(), &[HEALTHY, ("audit", "", "Leader: 4 Replicas: 4,2 Isr: 4,2")]);
    let found = fixes(dir.path(), LISTING, &["stop broker4"], "3");
    let [fix] = &found[..] else { panic!("{found:?}") };
    assert_eq!((&fix["is_safe"], &fix["needs"]), (&json!(true), &json!([])));
    assert_eq!(reassigned(fix), "Leader: 4 Replicas: 4,2,1 Isr: 4,2,1");

    write_cluster(dir.path(), &[HEALTHY, ("audit", "", &reassigned(fix))]);
    ask(dir.path(), LISTING, &["stop broker4"], "0", 0);
}

#[test]
fn a_replica_moves_off_brokers_that_go_down_together() {
    let dir = test_dir();
    write_cluster(dir.path(), &[HEALTHY, ("orders", "", "Leader: 1 Replicas: 1,2,4 Isr: 1,2,4")]);
    let faults = ["stop broker1", "kill broker4"];
    let found = fixes(dir.path(), LISTING, &faults, "3");
    assert_eq!(reassigned(&found[0]), "Leader: 1 Replicas: 1,2,3 Isr: 1,2,3", "{found:?}");
}

#[test]
fn no_change_is_offered_where_waiting_is_enough() {
    let dir = test_dir();
    write_cluster(dir.path(), &[HEALTHY, ("orders", "", "Leader: 1 Replicas: 1,2,3 Isr: 1,2")]);
    let text = ask(dir.path(), LISTING, &["stop broker1"], "3", 1);
    assert!(text.contains("Wait until broker 3 is back") && !text.contains("Fix"), "{text}");
}

const TWO_BROKERS: &str = "topology: {sites: [dc], hosts: {k1: {site: dc}, k2: {site: dc}, z1: {site: dc}}}
cluster:
  zookeeper: {servers: {1: z1}}
  kafka:
    version: 3.9.1
    brokers: {1: k1, 2: k2}
    options: {offsets.topic.replication.factor: 2, offsets.topic.num.partitions: 1}
workload: {topics: [{name: orders, assignment: [[1, 2]]}], records_per_second: 2, producers: [{host: z1}], consumers: []}
supervisor:
  broker_start_up: 5s
  brokers: {platform: statefulset}
start: {partitions: {orders: {size: 1GB}}}
";

#[test]
fn a_fix_that_takes_another_broker_says_so_and_keeps_the_min_isr() {
    let dir = test_dir();
    write(dir.path(), "two.yaml", TWO_BROKERS);
    let found = fixes(dir.path(), "two.yaml --set min.insync.replicas=2", &["stop broker1"], "3");
    let [fix] = &found[..] else { panic!("{found:?}") };
    assert_contains(&fix["needs"].to_string(), &["for a broker"]);
    assert!(!fix.to_string().contains("min.insync.replicas=1"), "{fix}");
}

#[test]
fn a_roll_that_outruns_its_brokers_is_safe_after_the_printed_edit() {
    let dir = test_dir();
    write(dir.path(), "two.yaml", TWO_BROKERS);
    let found = fixes(dir.path(), "two.yaml", &["rolling-restart"], "1");
    assert_eq!(found[0]["is_safe"], true, "{found:?}");

    let edit = &found[0]["edits"][0];
    assert_contains(edit["text"].as_str().unwrap(), &["min_ready"]);
    let mut lines = Vec::from_iter(TWO_BROKERS.lines());
    lines[usize::try_from(edit["line"].as_u64().unwrap()).unwrap() - 1] = edit["text"].as_str().unwrap();
    fs::write(dir.path().join(edit["file"].as_str().unwrap()), lines.join("\n")).unwrap();
    ask(dir.path(), "two.yaml", &["rolling-restart"], "0", 0);
}
