//! The answer of a real run to its replay file, on recorded histories.

use serde_json::{Value, json};

use super::histories::{bridge, line};
use super::kraft::{PLANTED_LOSS, text};
use crate::common::{assert_contains, of_type, parse_lines};

/// Kafka 3.9.1: the controller's host is cut off for 50 s. The brokers' logs show two controllers for 34.8 s.
const SPLIT_BRAIN: &[u8] = include_bytes!("data/split-brain.jsonl.gz");
/// A split brain of 12 s, recorded by an observer that read only Metadata responses.
const UNASKED: &[u8] = include_bytes!("data/split-brain-unasked.jsonl.gz");
/// ZooKeeper mode: broker 0 is killed and restarts, and writes stall.
const RESTART: &[u8] = include_bytes!("data/restart.jsonl.gz");

/// An `acks=1` loss that did not recur, because the producer was cut off with its leader. A setting, the round trips and
/// the start-up times also differed from the recorded run. With a host for the producer, the same servers lost records.
const CLIENT_MOVED: &[u8] = include_bytes!("data/client-moved.jsonl.gz");

/// Returns the history as that of a replay file with this failure, and with more lines in its scenario.
fn expecting(compressed: &[u8], failure: &str, change: impl FnOnce(String) -> String) -> String {
    let history = text(compressed);
    let (header, entries) = history.split_once('\n').expect("it has a header");
    let mut header: Value = serde_json::from_str(header).expect("it is JSON");
    let yaml = change(header["scenario"].as_str().expect("it is text").to_owned());
    let mut scenario = faultline_scenario::Scenario::parse("header", &yaml).expect("it is valid");
    scenario.description = format!("recorded failure: {failure}");
    header["scenario"] = scenario.to_yaml().into();
    format!("{header}\n{entries}")
}

/// Returns the split brain with an event of the old controller at the beginning of the cut.
fn with_event(saw: &[Value]) -> String {
    let history = expecting(SPLIT_BRAIN, "--fail-on split-brain", |yaml| yaml);
    let begins: Value = serde_json::from_str(line(&history, "fault_begins")).expect("it is JSON");
    let entry = |saw| format!("{}\n", json!({"at_us": begins["at_us"], "of": "broker1", "saw": saw}));
    history + &String::from_iter(saw.iter().map(entry))
}

#[track_caller]
fn assert_answer(history: &str, status: i32, answer: &str) -> String {
    let (actual, report) = bridge("check", history, &[]);
    assert!(actual == status && report.starts_with(answer), "{actual}: {report}");
    report
}

#[test]
fn a_split_brain_is_measured_and_misses_the_gate_of_its_replay_file() {
    let report = assert_answer(&text(SPLIT_BRAIN), 1, "reproduced: two controllers were active for 35 s");
    assert_contains(
        &report,
        &["FAIL  two controllers", "fencing of the stale one could not be", "1 controller election"],
    );
    assert!(!report.contains("false alarm"), "{report}");
    let lines = parse_lines(&bridge("check", &text(SPLIT_BRAIN), &["--format", "json", "--no-observations"]).1);
    assert_eq!(of_type(&lines, "reproduction")["answer"], "reproduced");
    assert_eq!(of_type(&lines, "end")["exit"], 1);
}

#[test]
fn a_silent_controller_counts_as_active_only_while_it_is_paused() {
    assert_answer(&with_event(&[json!("unreachable"), json!("paused")]), 1, "reproduced: two controllers");
    let report = assert_answer(&with_event(&[json!("unreachable")]), 1, "not observable: broker1 did not answer");
    assert!(!report.contains("two controllers were active"), "{report}");
}

#[test]
fn a_run_without_the_failure_names_the_first_difference() {
    let report = assert_answer(&with_event(&[json!({"controller": {"active": false}})]), 0, "not reproduced: ");
    assert!(line(&report, "first difference: the controller resigned").contains("of 10 simulated runs"));
}

#[test]
fn a_handover_between_two_polls_does_not_rule_a_split_brain_out() {
    let history = expecting(SPLIT_BRAIN, "--fail-on split-brain", |yaml| yaml);
    let elected: Value =
        serde_json::from_str(line(&history, r#""broker3","saw":{"controller":{"active":true"#)).unwrap();
    let at_us = elected["at_us"].as_u64().expect("it is a time") - 100_000;
    let resigns = json!({"at_us": at_us, "of": "broker1", "saw": {"controller": {"active": false}}});
    let report = assert_answer(&format!("{history}{resigns}"), 1, "not observable: the controller changed within");
    assert!(report.contains("broker3 is elected") && !report.contains("ActiveControllerCount is 0"), "{report}");
}

#[test]
fn controllers_that_were_not_asked_are_neither_counted_nor_compared() {
    let report = assert_answer(&text(UNASKED), 2, "CANNOT JUDGE  the number of active controllers was not observed");
    assert!(!report.contains("ActiveControllerCount") && report.contains("1 controller election,"), "{report}");
    let (_, table) = bridge("compare", &text(UNASKED), &["--seeds", "0..2"]);
    assert!(line(&table, "several active controllers").contains("not observed, and not compared"), "{table}");
    assert_eq!(table.matches("several active controllers").count(), 1, "{table}");
    assert_answer(&expecting(UNASKED, "--fail-on split-brain", |yaml| yaml), 1, "not observable: ");
}

#[test]
fn a_broker_that_never_said_whether_it_was_the_controller_leaves_the_number_unknown() {
    let history = text(SPLIT_BRAIN);
    let kept = history.lines().filter(|line| !line.contains(r#""broker1","saw":{"controller""#));
    assert_answer(&Vec::from_iter(kept).join("\n"), 1, "not observable: the observers did not ask each server");
}

#[test]
fn a_broker_without_any_entry_is_not_taken_for_stale() {
    let history = text(SPLIT_BRAIN);
    let kept = history.lines().filter(|line| !line.contains(r#""of":"broker1""#));
    let report = assert_answer(&Vec::from_iter(kept).join("\n"), 1, "not observable: ");
    assert!(!report.contains(" violated"), "{report}");
}

#[test]
fn a_failure_that_the_measurements_made_unlikely_is_not_blamed_on_the_roles() {
    let history = with_event(&[json!({"controller": {"active": false}})]);
    let (header, entries) = history.split_once('\n').expect("it has a header");
    let mut header: Value = serde_json::from_str(header).expect("it is JSON");
    let mut scenario = faultline_scenario::Scenario::parse("header", header["scenario"].as_str().unwrap()).unwrap();
    scenario.description += "\nother roles: a follower\nunlikely: 1 of 10\nmeasured: a fast link";
    header["scenario"] = scenario.to_yaml().into();
    let report = assert_answer(&format!("{header}\n{entries}"), 0, "not reproduced: ");
    assert_contains(&report, &["first difference: unlikely: 1 of 10\n"]);
}

#[test]
fn of_several_differences_the_one_whose_undoing_brings_the_failure_back_is_named() {
    let report = assert_answer(&text(CLIENT_MOVED), 0, "not reproduced: ");
    let difference = line(&report, "first difference: the clients of app-az3 run on 10.77.0.3 (0 of 10");
    assert!(!difference.contains("replica.fetch.wait.max.ms") && difference.contains("hosts of their own"));
}

#[test]
fn a_loss_is_reproduced_and_is_not_ruled_out_without_the_logs() {
    assert_answer(
        &expecting(PLANTED_LOSS, "--max-lost 0", |yaml| yaml),
        1,
        "reproduced: 284 acknowledged records lost",
    );
    let history = expecting(PLANTED_LOSS, "--max-lost 1000", |yaml| yaml);
    let without_logs = Vec::from_iter(history.lines().filter(|line| !line.contains(r#""saw":{"log""#))).join("\n");
    assert_answer(&without_logs, 1, "not observable: not every leader served its log");
}

#[test]
fn a_failure_that_real_hosts_cannot_show_does_not_pass() {
    let report = assert_answer(&expecting(SPLIT_BRAIN, "R-TRUNC-BELOW-HW", |yaml| yaml), 2, "not observable: ");
    line(&report, "CANNOT JUDGE  ");
    let limited =
        |yaml: String| yaml.split("\nexpect:").next().unwrap_or_default().to_owned() + "\nexpect: {truncations: 0}";
    let report = assert_answer(&expecting(SPLIT_BRAIN, "totals.truncations", limited), 2, "not observable: ");
    line(&report, "0 of 1 expectation met");
}

#[test]
fn only_the_broker_that_restarted_registers_again() {
    let report = assert_answer(&text(RESTART), 1, "reproduced: ");
    assert!(line(&report, "controller listed as live").contains("live: broker 0 ("), "{report}");
}
