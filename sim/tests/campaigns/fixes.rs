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

/// Writes brokers in the given racks with these properties, and runs one red schedule. Returns its tested fix.
fn fix_of(racks: &[&str], properties: &str, flags: &str) -> Value {
    let dir = test_dir();
    for (id, rack) in (1..).zip(racks) {
        let own = format!("broker.id={id}\nbroker.rack={rack}\nlisteners=PLAINTEXT://kafka{id}:9092\n");
        write(
            dir.path(),
            &format!("conf/{id}.properties"),
            format!("{own}zookeeper.connect=zk1,zk2,zk3\n{properties}"),
        );
    }
    let line = format!("fuzz --cluster conf --kafka-version fixed --max-outage-outside 60s --max-lost 0 {flags}");
    run(dir.path(), &line, "3").1["tested_fix"].take()
}

#[test]
fn more_replicas_for_assumed_topics_raise_the_brokers_default() {
    let fix = fix_of(&["a", "b", "c"], "", "--fault-budget one-site --seeds 1..2");
    assert_contains(&fix["edits"].to_string(), &["default.replication.factor=3"]);
}

#[test]
fn a_fix_never_names_a_topic_that_exists_only_in_the_sample() {
    let properties = "default.replication.factor=4\nmin.insync.replicas=2\n";
    let fix = fix_of(&["a", "b", "a", "b"], properties, "--fault-budget one-site --seeds 12..13").to_string();
    assert!(fix.contains("offsets.topic.replication.factor=4") && !fix.contains("stand-in"), "{fix}");
}

#[test]
fn a_loss_in_two_zones_that_no_setting_prevents_asks_for_a_third() {
    let dir = test_dir();
    let cluster = r#"
resource "aws_msk_configuration" "main" {
  name = "c"
  server_properties = "default.replication.factor=4\noffsets.topic.replication.factor=4\nmin.insync.replicas=2"
}
resource "aws_msk_cluster" "main" {
  cluster_name = "m"
  kafka_version = "3.6.0"
  number_of_broker_nodes = 4
  broker_node_group_info {
    client_subnets = [aws_subnet.a.id, aws_subnet.b.id]
  }
  configuration_info {
    arn = aws_msk_configuration.main.arn
    revision = aws_msk_configuration.main.latest_revision
  }
}
"#;
    write(dir.path(), "main.tf", cluster);
    let line = "fuzz --cluster main.tf --fault-budget one-site --max-outage-outside 60s --max-lost 0 --seeds 0..1";
    let (text, _) = run(dir.path(), line, "12");
    line_with(&text, &["  Fix ", "No single setting", "Put brokers in a third site"]);
}
