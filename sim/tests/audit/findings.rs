//! The first screen of `sim audit` on deployments that a small sample would certify.

use std::path::Path;

use crate::common::savings::{ONE_KILL, SHORT_RECOVERY};
use crate::common::{LIGHT_AUDIT, assert_exit, errors, sim, test_dir, write};

const DATA: &str = concat!(env!("CARGO_MANIFEST_DIR"), "/tests/data/census");

/// Asserts the exit status with `--check`, and that the report has these phrases in this order. Returns the report.
#[track_caller]
fn assert_audit(arguments: &str, status: i32, phrases: &[&str]) -> String {
    let words = ["audit", "--seeds", "1", "--check", "--goal-only"]
        .into_iter()
        .chain(LIGHT_AUDIT.split(' '))
        .chain(SHORT_RECOVERY.split(' '))
        .chain(arguments.split('|'));
    let report = assert_exit(&sim(Path::new(DATA), &Vec::from_iter(words)), status);
    let mut rest = report.as_str();
    for phrase in phrases {
        rest = rest.split_once(phrase).unwrap_or_else(|| panic!("`{phrase}` is missing or misplaced in\n{report}")).1;
    }
    report
}

/// Like [`assert_audit`], for a weakness that already shows when one broker is killed.
#[track_caller]
fn assert_misses_kill(arguments: &str, phrases: &[&str]) -> String {
    assert_audit(&format!("{}|{arguments}", ONE_KILL.replace(' ', "|")), 1, phrases)
}

#[test]
fn only_the_topics_at_fault_are_changed_and_the_plans_are_written() {
    let directory = test_dir();
    let arguments = format!("--cluster|kafka.yaml|mixed.txt|--plan-dir|{}", directory.path().display());
    let phrases = ["debug-logs-0 goes offline", "payments-0 has 2 of 3", "of debug-logs to 3", "at risk of payments\n"];
    assert!(!assert_audit(&arguments, 1, &phrases).contains("--election-type"));
    for name in ["reassign.json", "rollback.json"] {
        let plan = std::fs::read_to_string(directory.path().join(name)).unwrap();
        assert!(plan.contains("payments") && !plan.contains("orders") && !plan.contains("customers"), "{plan}");
    }
}

#[test]
fn internal_topics_are_audited_without_a_client_that_uses_them() {
    assert_audit("--cluster|witness", 1, &["__consumer_offsets", "Set offsets.topic.replication.factor=4"]);
    assert_misses_kill(
        "--cluster|zk",
        &["offsets.topic.replication.factor=1", "Set offsets.topic.replication.factor=3"],
    );
    assert_audit(
        "--cluster|kafka.yaml|internal.txt",
        1,
        &["_schemas-0", "__transaction_state", "6 partitions of __consumer"],
    );
}

#[test]
fn clients_are_part_of_the_verdict() {
    let sound = "--set|offsets.topic.replication.factor=4|--cluster|witness";
    assert_audit(&format!("{sound}|acks-1.properties"), 1, &["GOAL MISSED  acks=1", "DATA LOSS", "Set acks=all"]);
    assert_audit(&format!("{sound}|one-bootstrap.properties"), 0, &["cannot start without dc1\n", "bootstrap.servers"]);
}

#[test]
fn the_broker_that_matters_is_the_one_killed() {
    let arguments = "--survive|broker-killed|--cluster|kafka.yaml|rf1.txt";
    assert_audit(arguments, 1, &["debug-logs-0 is only on broker 5", "broker killed  DEGRADED"]);
}

#[test]
fn todays_state_is_a_finding_and_needs_no_change_of_settings() {
    let phrases = ["orders-0 is below min ISR now", "Probably down", "back into every ISR"];
    assert!(!assert_misses_kill("--cluster|kafka.yaml|shrunk-isr.txt", &phrases).contains("Recommendation"));
    assert_audit("--cluster|kafka.yaml|unknown-broker.txt", 1, &["broker 9", "payments-1 falls below min ISR"]);
}

#[test]
fn guesses_and_risks_qualify_the_verdict() {
    assert_audit(
        "--cluster|kafka.yaml|unclean.txt",
        0,
        &["assumptions below", "--set brokers.", "[unclean-election]", "[min-isr-1]"],
    );
    let zones = "--set|brokers.zone-1=0,1|--set|brokers.zone-2=2,3|--set|brokers.zone-3=4,5|--set|acks=all";
    assert_audit(&format!("{zones}|--cluster|kafka.yaml|zones-in-pairs.txt"), 0, &["nothing to change"]);
}

#[test]
fn a_single_zookeeper_server_gets_two_more() {
    assert_audit(
        "--cluster|one-zookeeper",
        1,
        &["Add a ZooKeeper server", "Add a ZooKeeper server", "zookeeper.connect", "Needs", "It adds 2 machines."],
    );
}

#[test]
fn a_recommended_layout_states_its_weakness_and_meets_the_goal_with_a_group() {
    let directory = test_dir();
    let file = directory.path().join("fixed.yaml");
    assert_audit(
        &format!("--cluster|two-dc|-o|{}", file.display()),
        1,
        &["witness", "Warning", "shrink into one site"],
    );
    assert_audit(&format!("{}|--set|group.id=billing", file.display()), 0, &["GOAL MET"]);
}

#[test]
fn a_plan_or_runbook_is_audited_for_the_state_that_it_leaves() {
    assert_audit("move.json|--cluster|kafka.yaml|healthy.txt", 1, &["after the steps, orders-0", "Do not run"]);
    let directory = test_dir();
    let step = "{at: 1s, step: set-config, options: {min.insync.replicas: 3}}";
    write(directory.path(), "steps.yaml", format!("base: three-zones\nschedule: {{steps: [{step}]}}"));
    assert_misses_kill(
        directory.path().join("steps.yaml").to_str().unwrap(),
        &["after the steps", "min.insync.replicas=3"],
    );
}

#[test]
fn a_mirror_meets_only_a_goal_that_allows_its_rpo_and_rto() {
    assert_audit(
        "--cluster|../projects/two-clusters",
        1,
        &["failover to west has RPO", "RTO", "east: Failures", "west: Failures"],
    );
    assert_audit("--cluster|../projects/two-clusters|--max-lost|100|--max-outage|14m", 0, &["GOAL MET", "RPO"]);
}

#[test]
fn too_many_partitions_are_refused_with_the_limit() {
    let directory = test_dir();
    let topic = |number| {
        format!(
            "---\napiVersion: kafka.strimzi.io/v1beta2\nkind: KafkaTopic\nmetadata: {{name: t{number}}}\n\
             spec: {{partitions: 10000, replicas: 3}}\n"
        )
    };
    write(directory.path(), "topics.yaml", String::from_iter((0..26).map(topic)));
    let output = sim(directory.path(), &["audit", "--cluster", &format!("{DATA}/witness"), "topics.yaml"]);
    assert!(output.status.code() == Some(2) && errors(&output).contains("limit is 250,000"), "{}", errors(&output));
}

#[test]
fn a_later_file_does_not_hide_a_producer_with_acks_1() {
    let directory = test_dir();
    write(directory.path(), "safe.properties", "acks=all\n");
    let safe = directory.path().join("safe.properties");
    let arguments = format!("--cluster|kafka.yaml|healthy.txt|acks-1.properties|{}", safe.display());
    assert_misses_kill(&arguments, &["GOAL MISSED  acks=1", "Edit", "acks-1.properties:"]);
}

#[test]
fn a_mirror_in_the_same_zone_does_not_save_its_source() {
    let directory = test_dir();
    for entry in std::fs::read_dir(Path::new(DATA).join("../projects/two-clusters")).unwrap().map(Result::unwrap) {
        let name = entry.file_name().into_string().unwrap();
        let rack = if name.starts_with("mm2") { "" } else { "\nbroker.rack=eu-west-1a\n" };
        write(directory.path(), &name, std::fs::read_to_string(entry.path()).unwrap() + rack);
    }
    assert_audit(
        &format!("--max-lost|100|--cluster|{}", directory.path().display()),
        1,
        &["east: The whole cluster goes offline"],
    );
}

#[test]
fn a_projects_directory_includes_its_clients() {
    let compose = [("docker-compose.yml", include_str!("../data/census/one-zookeeper/docker-compose.yml"))];
    let values = include_str!("../data/projects/edit-of-ignored-line/values.yaml");
    let chart = [("Chart.yaml", "apiVersion: v2\nname: kafka\nversion: 30.1.8\n"), ("values.yaml", values)];
    for files in [&compose[..], &chart] {
        let directory = test_dir();
        files.iter().for_each(|(name, text)| write(directory.path(), name, text));
        write(directory.path(), "producer.properties", "acks=1\n");
        assert_audit(
            &format!("--survive|broker-killed|--cluster|{}", directory.path().display()),
            1,
            &["acks=1 can lose"],
        );
    }
}

#[test]
fn the_acks_of_a_client_in_a_subdirectory_count() {
    let directory = test_dir();
    write(directory.path(), "kafka.yaml", include_str!("../data/census/kafka.yaml"));
    std::fs::create_dir(directory.path().join("apps")).unwrap();
    write(directory.path(), "apps/billing.properties", "acks=1\n");
    assert_misses_kill(
        &format!("--cluster|{}", directory.path().display()),
        &["GOAL MISSED  acks=1", "billing.properties:1"],
    );
}

#[test]
fn a_runbook_names_the_topics_of_the_imported_cluster() {
    let directory = test_dir();
    let schedule = "schedule: {steps: [{step: set-config, topic: orders, options: {min.insync.replicas: 3}}]}";
    for base in ["", "base: three-zones\n"] {
        write(directory.path(), "steps.yaml", format!("{base}{schedule}"));
        let arguments = format!("{}/steps.yaml|--cluster|kafka.yaml|healthy.txt", directory.path().display());
        assert_misses_kill(&arguments, &["after the steps", "of orders fall below min ISR"]);
    }
}

#[test]
fn zookeeper_mode_places_replicas_unevenly_on_unequal_racks() {
    let directory = test_dir();
    for (id, rack) in ["a", "a", "a", "b", "b"].into_iter().enumerate() {
        let text = format!(
            "broker.id={id}\nbroker.rack=dc-{rack}\nlisteners=PLAINTEXT://kafka{id}:9092\nmin.insync.replicas=2\n\
             zookeeper.connect=zk.dc-a:2181,zk.dc-b:2181,zk.witness:2181\ndefault.replication.factor=4\n\
             offsets.topic.replication.factor=4\n"
        );
        write(directory.path(), &format!("broker{id}.properties"), text);
    }
    assert_audit(
        &format!("--cluster|{}", directory.path().display()),
        1,
        &["differ in size", "3 of 4 replicas", "Add a broker in dc-b"],
    );
}

#[test]
fn a_default_that_the_files_have_is_not_recommended() {
    let directory = test_dir();
    for id in 1..=3 {
        let properties = format!(
            "broker.id={id}\nlisteners=PLAINTEXT://kafka{id}:9092\nzookeeper.connect=zk1,zk2,zk3\n\
             default.replication.factor=3\noffsets.topic.replication.factor=3\n"
        );
        std::fs::write(directory.path().join(format!("{id}.properties")), properties).unwrap();
    }
    let topics = "Topic: __consumer_offsets\tPartitionCount: 1\tReplicationFactor: 1\tConfigs:\n\
                  \tTopic: __consumer_offsets\tPartition: 0\tLeader: 1\tReplicas: 1\tIsr: 1\n";
    std::fs::write(directory.path().join("topics.txt"), topics).unwrap();

    let arguments = format!("--kafka-version|3.6.2|--cluster|{}", directory.path().display());
    let report = assert_misses_kill(&arguments, &["Raise the replication factor of __consumer_offsets to 3"]);
    assert!(!report.contains("Set offsets.topic.replication.factor"), "{report}");
}

#[test]
fn two_new_servers_in_one_site_have_a_line_each() {
    let directory = test_dir();
    for id in 1..=3 {
        let properties = format!(
            "broker.id={id}\nlisteners=PLAINTEXT://kafka{id}:9092\nzookeeper.connect=zk1\ndefault.replication.factor=3\n"
        );
        std::fs::write(directory.path().join(format!("{id}.properties")), properties).unwrap();
    }
    let arguments = format!("--survive|host-lost|--kafka-version|3.6.2|--cluster|{}", directory.path().display());
    assert_audit(&arguments, 1, &["Fix", "on a new host zk2", "on a new host zk3", "Recommendation"]);
}
