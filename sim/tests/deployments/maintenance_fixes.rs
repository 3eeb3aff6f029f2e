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

fn position(text: &str, part: &str) -> usize {
    text.find(part).unwrap_or_else(|| panic!("no {part} in {text}"))
}

#[test]
fn the_fix_of_a_run_says_that_the_check_still_fails_the_command() {
    let dir = test_dir();
    let topic = |unclean| format!("min.insync.replicas=1,unclean.leader.election.enable={unclean}");
    let pair = "Leader: 1 Replicas: 1,4 Isr: 1,4";
    write_cluster(dir.path(), &[HEALTHY, ("metrics", &topic(true), pair)]);
    let flags = format!("{LISTING} --max-lost 0");
    let faults = ["stop broker4 at 5s for 20s", "kill broker1 at 20s for 50s"];

    let text = ask(dir.path(), &flags, &faults, "3", 1);
    assert!(position(&text, "  Check      UNSAFE") < position(&text, "  Why "), "{text}");
    assert_contains(&text, &["enable=false", "It still misses the check before maintenance (UNSAFE)."]);
    assert!(!text.contains("the same faults pass"), "{text}");

    write_cluster(dir.path(), &[HEALTHY, ("metrics", &topic(false), pair)]);
    assert_contains(&ask(dir.path(), &flags, &faults, "0", 1), &["UNSAFE", "--max-lost 0 is met"]);
}

#[test]
fn a_fix_that_meets_the_limit_and_the_check_is_searched_once() {
    let dir = test_dir();
    let all = "Leader: 1 Replicas: 1,2,3 Isr: 1,2,3";
    write_cluster(dir.path(), &[HEALTHY, ("payments", "min.insync.replicas=3", all)]);
    let flags = format!("{LISTING} --max-outage 30s");
    let text = ask(dir.path(), &flags, &["stop broker1 for 40s"], "3", 1);
    assert_contains(&text, &["the same faults pass", "The check says SAFE after the first fix above."]);
    assert!(!text.contains("still misses") && !text.contains("stalls reads"), "{text}");

    write_cluster(dir.path(), &[HEALTHY, ("payments", "min.insync.replicas=2", all)]);
    ask(dir.path(), &flags, &["stop broker1 for 40s"], "0", 0);
}

#[test]
fn the_fix_of_a_check_follows_the_verdict_of_the_run_and_names_the_limits_that_it_misses() {
    let dir = test_dir();
    let all = "Leader: 1 Replicas: 1,2,3 Isr: 1,2,3";
    write_cluster(dir.path(), &[HEALTHY, ("payments", "min.insync.replicas=3", all)]);
    let text = ask(dir.path(), &format!("{LISTING} --max-lost 0"), &["stop broker1 for 10s"], "1", 1);
    assert!(position(&text, "  Check      UNSAFE") < position(&text, "  Fix "), "{text}");
    assert!(!text.contains("still misses"), "{text}");

    // The failover after the kill takes seconds with any min ISR.
    let flags = format!("{LISTING} --min-availability 99.9% --no-observations");
    let found = fixes(dir.path(), &flags, &["stop broker2 for 5s", "kill broker1 at 50s for 15s"], "1");
    assert_eq!(found[0]["still_missed"], json!(["--min-availability 99.9%"]), "{found:?}");
}

#[test]
fn an_internal_topic_that_a_listing_lacks_needs_only_the_property_of_the_brokers() {
    let dir = test_dir();
    write_cluster(dir.path(), &[("audit", "", "Leader: 4 Replicas: 4,2 Isr: 4,2")]);
    let flags = format!("{LISTING} --set offsets.topic.replication.factor=1");
    let edits = fixes(dir.path(), &flags, &["stop broker4"], "1")[0]["edits"].to_string();
    assert!(edits.contains("offsets.topic.replication.factor=3") && !edits.contains("--describe"), "{edits}");
}

#[test]
fn two_new_voters_in_one_site_are_told_apart() {
    let dir = test_dir();
    write(dir.path(), "two.yaml", TWO_BROKERS);
    let found = fixes(dir.path(), "two.yaml", &["stop zk1"], "1");
    let sentences = Vec::from_iter(found[0]["text"].as_str().unwrap().split(". ").filter(|it| it.starts_with("Add a")));
    assert!(sentences.len() == 2 && sentences[0] != sentences[1], "{sentences:?}");
}

#[test]
fn a_copy_that_outlasts_the_light_run_is_no_price() {
    let dir = test_dir();
    write(dir.path(), "two.yaml", TWO_BROKERS.replace("[[1, 2]]", "[[1, 2], [2, 1]]"));
    let flags = "two.yaml --set min.insync.replicas=2 --set record.size=900kB --set start.copy_rate=3MB/s";
    let text = ask(dir.path(), flags, &["stop broker1 for 20s"], "9", 1);
    assert!(text.contains("Add a broker") && !text.contains("After this"), "{text}");
}

#[test]
fn more_replicas_of_the_offsets_are_not_priced_as_an_outage_of_the_offsets() {
    let dir = test_dir();
    let scenario = TWO_BROKERS.replace("consumers: []", "consumers: [{host: z1}]");
    write(dir.path(), "two.yaml", scenario.split_once("start: ").unwrap().0);
    let text = ask(dir.path(), "two.yaml --set min.insync.replicas=2", &["stop broker1"], "9", 1);
    assert!(text.contains("3 on topic __consumer_offsets") && !text.contains("After this"), "{text}");
}

#[test]
fn a_new_broker_does_not_fail_the_count_of_brokers_that_an_import_expects() {
    let dir = test_dir();
    write_cluster(dir.path(), &[HEALTHY, ("orders", "", "Leader: 1 Replicas: 1,2,3 Isr: 1,2,3")]);
    fs::remove_file(dir.path().join("conf/4.properties")).unwrap();
    let listing = fs::read_to_string(dir.path().join("conf/topics.txt")).unwrap().replace("2,3,4", "2,3,1");
    write(dir.path(), "conf/topics.txt", listing);
    for id in 1..=3 {
        let file = dir.path().join(format!("conf/{id}.properties"));
        let own = fs::read_to_string(&file).unwrap().replace("broker,controller", "broker");
        fs::write(file, own.replace("1@k1:9093,2@k2:9093,3@k3:9093", "9@c9:9093")).unwrap();
    }

    let flags = format!("{LISTING} --max-lost 0 --no-observations");
    let found = fixes(dir.path(), &flags, &["stop broker1 for 10s", "kill broker2 for 10s"], "1");
    assert_contains(&found[0]["needs"].to_string(), &["for a broker"]);
    assert_eq!(found[0]["still_missed"], json!([]), "{found:?}");
}
