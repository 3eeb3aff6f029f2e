//! The first block of `sim audit` starts with the answer that the user most likely needs.

use std::path::Path;

use serde_json::{Value, json};

use super::line;
use crate::common::savings::{ONE_KILL, SHORT_RECOVERY};
use crate::common::{LIGHT_AUDIT, assert_contains, assert_exit, parse_lines, sim_line, test_dir, write};

const SOUND: &str = "default.replication.factor=3\nmin.insync.replicas=2\n";
const SITE: &str = "The goal also covers a failed site, and the whole cluster goes offline with the only site";

fn audit(directory: &Path, flags: &str, status: i32) -> String {
    let command = format!("audit --seeds 1 --partitions 2 {LIGHT_AUDIT} {SHORT_RECOVERY} {flags}");
    assert_exit(&sim_line(directory, &command), status)
}

/// Writes the file of a combined node for each rack. An empty rack is left unset.
fn write_nodes(directory: &Path, name: &str, racks: &[&str], more: &str) {
    let voters = Vec::from_iter((1..=racks.len()).map(|id| format!("{id}@{name}{id}:9093"))).join(",");
    for (id, rack) in (1..).zip(racks) {
        let rack = if rack.is_empty() { String::new() } else { format!("broker.rack={rack}\n") };
        let text = format!(
            "process.roles=broker,controller\nnode.id={id}\ncontroller.listener.names=CONTROLLER\n\
             controller.quorum.voters={voters}\n{more}\n{rack}"
        );
        write(directory, &format!("{name}/{name}{id}.properties"), text);
    }
}

/// Writes three brokers and a dedicated controller.
fn write_roles(directory: &Path, of_brokers: &str, of_controller: &str) {
    let shared = "controller.listener.names=CONTROLLER\ncontroller.quorum.voters=9@c:9093";
    for id in 1..=3 {
        let text =
            format!("process.roles=broker\nnode.id={id}\n{shared}\ndefault.replication.factor=3\n{of_brokers}\n");
        write(directory, &format!("conf/b{id}.properties"), text);
    }
    write(directory, "conf/c.properties", format!("process.roles=controller\nnode.id=9\n{shared}\n{of_controller}\n"));
}

fn first_block(report: &str) -> &str {
    report.split("\n\n").next().unwrap()
}

#[test]
fn a_single_site_leads_with_its_weakness_and_the_fix_for_that() {
    let dir = test_dir();
    write_nodes(dir.path(), "k", &[""; 3], &format!("{SOUND}offsets.topic.replication.factor=1"));
    let report = audit(dir.path(), "--cluster k --goal-only --page page.html", 1);
    let weakness = "partitions of __consumer_offsets go offline with the loss of one broker";
    assert!(report.starts_with(&format!("GOAL MISSED  {weakness}")), "{report}");

    let block = first_block(&report);
    assert_contains(block, &[SITE, "pass --survive host-lost", "Fix        Set offsets.topic.replication.factor=3"]);
    assert!(!block.contains("Spread the brokers") && report.contains("Spread the brokers"), "{report}");
    let page = std::fs::read_to_string(dir.path().join("page.html")).unwrap();
    assert_contains(&page, &[&format!("\"headline\":\"{weakness}"), "\"clean\":false"]);

    // A user who asks about the site gets that answer.
    let asked = audit(dir.path(), "--cluster k --goal-only --survive site-lost", 1);
    assert!(asked.starts_with("GOAL MISSED  the whole cluster goes offline"), "{asked}");
}

#[test]
fn a_single_site_is_said_to_survive_a_host_only_after_the_runs() {
    let dir = test_dir();
    write_nodes(dir.path(), "k", &[""; 3], SOUND);
    for (flags, basis, survives) in
        [("", "", json!(true)), ("--goal-only", " (by analysis, not simulated)", Value::Null)]
    {
        let lines = parse_lines(&audit(dir.path(), &format!("--cluster k --format json {flags}"), 1));
        let summary = line(&lines, "audit").unwrap();
        let first = summary["first_line"].as_str().unwrap();
        let opening = format!("the cluster survives the loss of any broker or host{basis}, but not of its only site");
        assert!(first.starts_with(&format!("GOAL MISSED  {opening}")), "{first}");
        assert_eq!(line(&lines, "host_loss").unwrap()["survives"], survives);

        assert_eq!((&summary["goal_met"], &summary["goal"]["survive"]), (&json!(false), &json!(["site-lost"])));
        assert!(summary["headline"].as_str().unwrap().starts_with("GOAL MISSED  the whole cluster"), "{summary}");
    }
}

#[test]
fn a_single_site_with_an_unread_value_claims_nothing_about_a_host() {
    let dir = test_dir();
    write_nodes(dir.path(), "k", &[""; 3], "default.replication.factor=3\nmin.insync.replicas=${MIN_ISR}");
    let report = audit(dir.path(), "--cluster k --goal-only", 1);
    let opening = "GOAL MISSED  the whole cluster goes offline with the only site, which decides the verdict. Whether \
                   the cluster survives the loss of a broker or host is still open (k/k1.properties:6";
    assert!(report.starts_with(opening), "{report}");
    assert!(!report.lines().next().unwrap().contains("DATA LOSS"), "{report}");
    assert_contains(first_block(&report), &["--set min.insync.replicas@k/k1.properties:6="]);
}

#[test]
fn the_first_line_of_a_single_site_has_only_the_marks_of_a_hosts_loss() {
    let dir = test_dir();
    write_nodes(dir.path(), "k", &[""; 3], SOUND);
    let report = audit(dir.path(), "--cluster k --goal-only", 1);
    let (first, rest) = report.split_once('\n').unwrap();
    assert!(!first.contains("DATA LOSS") && !first.contains("NO RECOVERY"), "{report}");
    assert_contains(rest, &["DATA LOSS, NO RECOVERY"]);

    let report = audit(dir.path(), "--cluster k --goal-only --set acks=1", 1);
    let (of_host, _) = report.lines().next().unwrap().split_once(SITE).unwrap();
    assert_contains(of_host, &["acks=1", "DATA LOSS"]);
}

#[test]
fn a_lone_zookeeper_server_gets_two_more() {
    let dir = test_dir();
    for id in 1..=3 {
        let text = format!("broker.id={id}\nlisteners=PLAINTEXT://k{id}:9092\nzookeeper.connect=zk1:2181\n{SOUND}");
        write(dir.path(), &format!("conf/k{id}.properties"), text);
    }
    for flags in ["", "--survive host-lost"] {
        let report = audit(dir.path(), &format!("--cluster conf --goal-only {flags}"), 1);
        assert!(report.starts_with("GOAL MISSED  the ZooKeeper quorum is lost with the host zk1"), "{report}");
        assert_eq!(first_block(&report).matches("Add a ZooKeeper server, on a new host").count(), 2, "{report}");
        assert_contains(&report, &["a new machine for a ZooKeeper server", "3 brokers", ", one site\n"]);
        // The two new zones are named once, and neither is a witness.
        assert!(!report.contains("third site") && !report.contains("one more site"), "{report}");
    }
}

#[test]
fn the_first_line_is_about_the_larger_cluster() {
    let dir = test_dir();
    write_nodes(dir.path(), "metrics", &[""], "offsets.topic.replication.factor=1");
    let racks = ["ams", "bru", "cph"];
    write_nodes(dir.path(), "stretch", &racks, "default.replication.factor=3\nmin.insync.replicas=${MIN_ISR}");
    let flags = format!("--cluster metrics stretch --goal-only {ONE_KILL}");
    let report = audit(dir.path(), &flags, 1);
    let first = report.lines().next().unwrap();
    assert!(first.starts_with("CANNOT JUDGE  stretch: "), "{report}");
    assert_contains(first, &["is a placeholder", "The goal is missed in any case, by metrics: "]);

    write_nodes(dir.path(), "stretch", &racks, SOUND);
    let report = audit(dir.path(), &flags, 1);
    assert!(report.starts_with("GOAL MISSED  stretch meets the goal"), "{report}");
}

#[test]
fn the_version_is_asked_for_if_it_decides_which_min_isr_applies() {
    let flags = format!("--cluster conf --goal-only {ONE_KILL}");
    // The exit statuses with 3.9.1, and for a cluster that was created with 4.1.
    for (of_brokers, of_controller, statuses) in
        [("min.insync.replicas=3", "", [1, 0]), ("", "min.insync.replicas=3", [0, 1])]
    {
        let dir = test_dir();
        write_roles(dir.path(), of_brokers, of_controller);
        let report = audit(dir.path(), &flags, 2);
        assert!(report.starts_with("CANNOT JUDGE  conf/"), "{report}");
        assert_contains(&report, &["the Kafka version decides `min.insync.replicas`", "--kafka-version '<VERSION>'"]);
        let (answer, _) = report.split_once("What next").unwrap();
        assert!(["no effect", "not imported", "replicas@"].iter().all(|words| !answer.contains(words)), "{report}");

        let settled = if of_brokers.is_empty() { "" } else { " --set min.insync.replicas=1" };
        let answers = ["--kafka-version 3.9.1".to_owned(), format!("--kafka-version 4.1.1{settled}")];
        for (answer, status) in answers.iter().zip(statuses) {
            let report = audit(dir.path(), &format!("{flags} {answer}"), status);
            assert!(report.starts_with("GOAL M") && !report.contains("not imported"), "{report}");
        }
    }
}

#[test]
fn a_recent_version_leaves_one_question_about_the_brokers_min_isr() {
    let dir = test_dir();
    write_roles(dir.path(), "min.insync.replicas=3", "");
    let report = audit(dir.path(), &format!("--cluster conf --goal-only {ONE_KILL} --kafka-version 4.1.1"), 2);
    assert!(report.starts_with("CANNOT JUDGE  conf/b1.properties:6: the version that created the cluster"), "{report}");
    assert!(!first_block(&report).contains("b2.properties") && !report.contains("not imported"), "{report}");
}

#[test]
fn a_brokers_setting_in_a_controllers_file_decides_nothing() {
    let dir = test_dir();
    write_roles(dir.path(), "", "offsets.topic.replication.factor=1");
    let report = audit(dir.path(), &format!("--cluster conf --goal-only {ONE_KILL}"), 0);
    assert!(report.contains("no effect") && !report.contains("not imported"), "{report}");
}

#[test]
fn the_version_is_asked_for_if_it_decides_whether_a_topic_accepts_writes() {
    let dir = test_dir();
    write_nodes(dir.path(), "k", &[""; 3], &format!("{SOUND}offsets.topic.replication.factor=1"));
    let question = "is capped at it, as since Kafka 3.7; pass --kafka-version.";
    for (version, is_asked) in [("", true), ("--kafka-version 3.9.1", false)] {
        let report = audit(dir.path(), &format!("--cluster k --goal-only {ONE_KILL} {version}"), 1);
        assert_eq!(first_block(&report).contains(question), is_asked, "{report}");
    }
}
