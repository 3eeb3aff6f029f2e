//! `sim findings`, `--allow`, `--deny` and annotations.

use std::path::Path;

use crate::common::savings::{LIGHT, ONE_KILL};
use crate::common::{LIGHT_AUDIT, assert_contains, assert_exit, assert_refused, line_with, sim_line, test_dir, write};

const AUDIT: &str = "audit --goal-only --seeds 1 --kafka-version 4.1.1 --cluster conf";

/// Writes three combined nodes. Line 7 of each file is `setting`.
fn write_cluster(directory: &Path, racks: [&str; 3], setting: &str) {
    for (id, rack) in (1..).zip(racks) {
        let text = format!(
            "process.roles=broker,controller\nnode.id={id}\nbroker.rack={rack}\n\
             controller.quorum.voters=1@k1:9093,2@k2:9093,3@k3:9093\nlisteners=PLAINTEXT://k{id}:9092,CONTROLLER://k{id}:9093\n\
             controller.listener.names=CONTROLLER\n{setting}\ndefault.replication.factor=3\n"
        );
        write(directory, &format!("conf/k{id}.properties"), text);
    }
}

#[test]
fn every_kind_of_id_is_described() {
    let dir = test_dir();
    for (id, part) in [
        ("min-isr-1", "Severity     warning"),
        ("failed-sends", "A send failed"),
        ("r-ack-rule", "Known bug    no-min-isr"),
        ("hw-truncation", "run hw-truncation"),
        ("isr-shrink", "Causes"),
        ("commit-before-processing", "application"),
    ] {
        assert_contains(&assert_exit(&sim_line(dir.path(), &format!("findings {id}")), 0), &[part]);
    }
    assert_refused(&sim_line(dir.path(), "findings Z-LEADERSHP"), "did you mean `Z-LEADERSHIP`");
}

#[test]
fn a_denied_warning_fails_the_audit_and_annotates_its_line() {
    let dir = test_dir();
    write_cluster(dir.path(), ["ams", "bru", "cph"], "min.insync.replicas=1");
    let audit = |flags: &str, status| {
        assert_exit(&sim_line(dir.path(), &format!("{AUDIT} {ONE_KILL} --annotate github {flags}")), status)
    };
    let place = "file=conf/k1.properties,line=7,title=min-isr-1::";
    assert_contains(&audit("--check", 0), &["with 1 warning", "[min-isr-1]", &format!("\n::warning {place}")]);
    assert_contains(
        &audit("--deny min-isr-1", 1),
        &["FAIL  ", "(limit: --deny min-isr-1)", &format!("\n::error {place}")],
    );
    assert!(!audit("--deny min-isr-1 --allow min-isr-1", 0).contains("min-isr-1::"));
    line_with(&audit("--max-read-outage 1s", 1), &["FAIL  ", "read outage", "the goal was met"]);

    write(dir.path(), "faultline.yaml", "cluster: [conf]\nkafka_version: 4.1.1\ndeny: [min-isr-1]\n");
    assert_exit(&sim_line(dir.path(), &format!("audit --goal-only --seeds 1 {ONE_KILL}")), 1);
    // The file's finding is not one of a run, where a typed one is an error.
    assert_exit(&sim_line(dir.path(), "run --duration 5s --rate 5"), 0);
    assert_refused(&sim_line(dir.path(), "run --deny min-isr-1"), "only the audit of a cluster");
}

#[test]
fn an_allowed_error_keeps_the_verdict_and_excuses_nothing_else() {
    let dir = test_dir();
    write_cluster(dir.path(), ["ams", "bru", "cph"], "min.insync.replicas=3");
    let audit = |flags: &str, status| {
        assert_exit(&sim_line(dir.path(), &format!("{AUDIT} {LIGHT_AUDIT} {ONE_KILL} --check {flags}")), status)
    };
    assert_contains(&audit("--allow min-isr", 0), &["GOAL MISSED  ", "[min-isr, allowed]"]);
    audit("--allow no-quorum", 1);
    audit("--allow min-isr --set acks=1", 1);
}

#[test]
fn a_denied_finding_of_a_run_is_stored_with_its_failure() {
    let dir = test_dir();
    let case = format!("wan-cut-zero-controllers {LIGHT} --duration 100s");
    assert_exit(&sim_line(dir.path(), &format!("run {case}")), 0);
    assert_exit(&sim_line(dir.path(), &format!("run {case} --deny failed-sends --record it.flt")), 1);
    assert_contains(&assert_exit(&sim_line(dir.path(), "replay it.flt"), 1), &["the same run", "failed-sends"]);
    let survey = assert_exit(&sim_line(dir.path(), &format!("survey {case} --seeds 1 --deny failed-sends")), 1);
    line_with(&survey, &["repeat", "--deny failed-sends"]);
    let fuzz =
        format!("fuzz {case} --profile wan --fault-budget none --keep-configuration --seeds 9..10 --deny write-outage");
    assert_contains(&assert_exit(&sim_line(dir.path(), &fuzz), 1), &["write-outage"]);
}
