//! The fixes of a campaign's failure groups.

use std::path::Path;

use serde_json::Value;

use crate::common::{FIX_RERUNS, assert_contains, assert_exit, command, line_with, test_dir, write};

const CAMPAIGN: &str = "fuzz --cluster conf --kafka-version fixed --fault-budget one-host --max-lost 0 --seeds 0..8";
const OUTPUTS: &str = "--junit junit.xml --json summary.json";
const EDIT: &str = "conf/producer.properties:2: acks=all";

/// Writes three brokers, and a producer that does not wait for replicas.
fn write_cluster(dir: &Path) {
    std::fs::create_dir(dir.join("conf")).unwrap();
    for id in 1..=3 {
        let properties = format!(
            "broker.id={id}\nlisteners=PLAINTEXT://kafka{id}:9092\nzookeeper.connect=zk1,zk2,zk3\n\
             default.replication.factor=3\nmin.insync.replicas=2\n"
        );
        write(dir, &format!("conf/{id}.properties"), &properties);
    }
    write(dir, "conf/producer.properties", "bootstrap.servers=kafka1:9092,kafka2:9092,kafka3:9092\nacks=1\n");
}

/// Runs a red campaign with a limit on its reruns, and returns its text and its first group.
fn run(dir: &Path, line: &str, reruns: &str) -> (String, Value) {
    let words = line.split(' ').chain(OUTPUTS.split(' '));
    let text = assert_exit(&command(dir).env(FIX_RERUNS, reruns).args(words).output().unwrap(), 1);
    let mut summary: Value = serde_json::from_slice(&std::fs::read(dir.join("summary.json")).unwrap()).unwrap();
    (text, summary["groups"][0].take())
}

#[test]
fn every_format_has_the_edit_and_the_results_on_other_seeds() {
    let dir = test_dir();
    write_cluster(dir.path());
    let (text, group) = run(dir.path(), &format!("{CAMPAIGN} --out out"), "4");
    line_with(&text, &["Edit", EDIT]);
    line_with(&text, &["Seeds", "breaks 0 of"]);
    for file in ["junit.xml", "out/index.html"] {
        assert_contains(&std::fs::read_to_string(dir.path().join(file)).unwrap(), &[EDIT, "breaks 0 of"]);
    }

    let fix = &group["tested_fix"];
    assert_eq!(fix["edits"][0]["file"], "conf/producer.properties");
    assert!(fix["campaign_seeds"]["passing"].as_u64().unwrap() > 0, "{fix}");
    assert!(!group["fixes"].to_string().contains("not simulated"), "{group}");

    let (merged, _) = run(dir.path(), "merge out --out merged", "4");
    line_with(&merged, &["Edit", EDIT]);
}

#[test]
fn a_group_without_a_tested_change_says_so() {
    let dir = test_dir();
    write_cluster(dir.path());
    let (text, group) = run(dir.path(), CAMPAIGN, "0");
    line_with(&text, &["Fix", "No change was tested."]);
    line_with(&text, &["  fix", "No change was tested."]);
    assert!(group["tested_fix"].is_null());
}
