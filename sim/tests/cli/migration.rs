//! The migration from ZooKeeper to KRaft: its audit, its campaigns, and the causes that they report.

use serde_json::Value;

use crate::common::{assert_contains, assert_exit, assert_refused, parse_lines, sim_line, test_dir, write};

const CLUSTER: &str = "
topology:
  sites: [a, b, c]
  hosts: {k1: {site: a}, k2: {site: b}, k3: {site: c}, z1: {site: a}, z2: {site: b}, z3: {site: c}, app: {site: a}}
  links: [{between: [a, b], delay: 1ms}, {between: [a, c], delay: 1ms}, {between: [b, c], delay: 1ms}]
cluster:
  zookeeper: {version: 3.8.4, servers: {1: z1, 2: z2, 3: z3}}
  kafka:
    version: 3.9.1
    options: {min.insync.replicas: 2, offsets.topic.num.partitions: 1}
    brokers: {1: k1, 2: k2, 3: k3}
workload:
  topics: [{name: orders, assignment: [[1, 2, 3]]}]
  records_per_second: 3
  producers: [{host: app, options: {acks: all}}]
  consumers: []
";

const AUDIT: &str = "audit --migration cluster.yaml --seeds 1 --goal-only";

#[track_caller]
fn sim(line: &str, status: i32) -> String {
    let dir = test_dir();
    write(dir.path(), "cluster.yaml", CLUSTER);
    assert_exit(&sim_line(dir.path(), line), status)
}

#[test]
fn a_sound_cluster_meets_the_goal_in_every_phase() {
    let printed = sim(&format!("{AUDIT} --survive broker-killed --check"), 0);
    assert!(printed.starts_with("GOAL MET  in every phase"), "{printed}");
    assert_contains(&printed, &["3 dedicated controllers, in a, b, c", "KRaft brokers", "Check during a rollback"]);
}

#[test]
fn a_quorum_in_one_site_misses_the_goal_only_once_it_leads() {
    let line = format!("{AUDIT} --controller-sites c,c,c --survive site-isolated --check --format json");
    let lines = parse_lines(&sim(&line, 1));
    let meets = |show: &str| lines.iter().find(|line| line["show"] == show).map(|line| line["meets_goal"].clone());
    assert_eq!(meets("before-c-isolated"), Some(Value::Bool(true)));
    assert_eq!(meets("after-c-isolated"), Some(Value::Bool(false)));
    assert_eq!(lines.last().map(|line| &line["can_start"]), Some(&Value::Bool(true)));
}

#[test]
fn an_old_version_or_protocol_blocks_the_migration() {
    for (change, problem) in [
        ("--kafka-version 3.3.2", "Kafka 3.3.2 cannot migrate"),
        ("--set inter.broker.protocol.version=2.8", "inter.broker.protocol.version=2.8, which is too old"),
    ] {
        let printed = sim(&format!("{AUDIT} --survive rolling-restart {change}"), 1);
        assert!(printed.starts_with("BLOCKED"), "{printed}");
        assert_contains(&printed, &[problem, "after an upgrade to 3.9.2"]);
    }
}

#[test]
fn the_wrong_kind_of_cluster_is_refused() {
    let dir = test_dir();
    let refused = |line, why| assert_refused(&sim_line(dir.path(), line), why);
    refused("audit --migration kraft-stretch-cluster", "already runs in KRaft mode");
    refused("audit zookeeper-to-kraft", "use `sim audit --migration`");
    refused("audit --migration stretch-cluster --controller-sites rome", "valid: london, frankfurt");
    refused("fuzz --profile migration kraft-stretch-cluster", "already runs in KRaft mode");
}

#[test]
fn a_lost_response_is_explained_with_its_remedy_and_the_misleading_metric() {
    let printed = sim("run migration-reply-lost --seed 1", 1);
    let parts = [
        "Known bug migration-reply-lost",
        "Restart the active controller",
        "reads 0, although its writes keep failing",
    ];
    assert_contains(&printed, &parts);
}

#[test]
fn a_rollback_that_loses_records_names_the_hazard() {
    let dir = test_dir();
    write(dir.path(), "rig.yaml", sim("fidelity --case rollback-zk-behind --rig 0", 0));
    let printed = assert_exit(&sim_line(dir.path(), "run rig.yaml --seed 1"), 1);
    assert_contains(&printed, &["DATA LOSS: O-ROLLBACK-SAFE", "so the new controller started from outdated metadata"]);
    assert_contains(&printed, &["fewer than min.insync.replicas=2, and no replica could rejoin it"]);
    // The KRaft controller led when broker 1 was killed, and the ensemble never lost its quorum.
    for false_cause in ["cause unknown", "ZooKeeper voters", "zookeeper.session.timeout.ms"] {
        assert!(!printed.contains(false_cause), "{printed}");
    }
}
