//! A waiver covers only its own subject, an allowed loss is still a loss, and a healthy cluster needs no waiver.

use std::path::Path;

use serde_json::Value;

use crate::common::{assert_contains, assert_exit, parse_lines, sim_line, test_dir, write};

fn case(name: &str) -> String {
    let directory = Path::new(env!("CARGO_MANIFEST_DIR")).join("tests/data/verdicts");
    std::fs::read_to_string(directory.join(format!("{name}.yaml"))).unwrap()
}

fn edited(name: &str, from: &str, to: &str) -> String {
    let text = case(name);
    assert_contains(&text, &[from]);
    text.replace(from, to)
}

/// Runs a scenario, and returns its summary and the violated invariants.
fn run(scenario: &str, flags: &str, exit: i32) -> (Value, Vec<Value>) {
    let directory = test_dir();
    write(directory.path(), "case.yaml", scenario);
    let line = format!("run case.yaml --format json --no-observations {flags}");
    let lines = parse_lines(&assert_exit(&sim_line(directory.path(), line.trim()), exit));
    let violated = lines.iter().filter(|line| line["outcome"] == "broken").map(|line| line["law"].clone()).collect();
    (lines.into_iter().find(|line| line["type"] == "summary").unwrap(), violated)
}

fn assert_violates(scenario: &str, flags: &str, invariant: &str) {
    let (summary, violated) = run(scenario, flags, 1);
    assert!(violated.contains(&invariant.into()), "{scenario}{violated:?} {summary:#}");
}

fn assert_not_recovered(scenario: &str, parts: &[&str]) {
    let (summary, _) = run(scenario, "", 1);
    assert!(summary["status"] == "fail" && summary["recovered"] == false, "{summary:#}");
    let cause = summary["causes"].as_array().unwrap().iter().find(|cause| cause["id"] == "not-recovered");
    assert_contains(cause.unwrap()["text"].as_str().unwrap(), parts);
}

#[test]
fn an_unrelated_event_does_not_excuse_a_violation() {
    for (name, flags, invariant) in [
        ("follower-crash-hides-lost-inputs", "", "T-EXACTLY-ONCE"),
        ("deleted-topic-hides-torn-transaction", "", "T-ATOMICITY"),
        ("lost-worker-hides-dead-mirror", "--seed 2", "L-MM-CAUGHT-UP"),
        ("lost-worker-hides-dead-mirror", "--seed 2 --set acks=1", "L-MM-CAUGHT-UP"),
        ("delay-hides-dead-broker", "", "L-ALL-REGISTERED"),
        ("unused-topic-hides-offline-partition", "", "L-NO-OFFLINE"),
        ("throttle-hides-stuck-producer", "", "L-PRODUCE"),
        ("old-election-hides-truncation", "", "R-CANDIDATE-COMPLETE"),
    ] {
        assert_violates(&case(name), flags, invariant);
    }
}

#[test]
fn a_permanent_fault_excuses_a_broker_only_if_it_is_severe_and_on_its_path() {
    let with = |fault| edited("delay-hides-dead-broker", "delay, from: app, to: kafka2, delay: 1ms", fault);
    for fault in
        ["delay, from: kafka1, to: controller1, delay: 1ms", "cut, between: [app, kafka1]", "fill-disk, host: kafka2"]
    {
        assert_violates(&with(fault), "", "L-ALL-REGISTERED");
    }
    assert_not_recovered(&with("cut, between: [kafka1, controller1]"), &["broker 1 is not registered"]);
}

#[test]
fn a_mirror_without_workers_has_not_recovered() {
    let workers = "[mirror-active-standby-1, mirror-active-standby-2]";
    let scenario = edited("lost-worker-hides-dead-mirror", "mirror-active-standby-2", workers);
    assert_not_recovered(&scenario, &["Mirror active-standby", "the target lacks"]);
}

#[test]
fn an_allowed_loss_by_a_mirror_or_a_transaction_counts() {
    let (summary, violated) = run(&case("partition-loses-marker"), "--max-lost 0", 1);
    assert!(violated.is_empty() && summary["lost_records"].as_u64() > Some(0), "{summary:#}");
    // The source still has these records.
    for (gate, status) in [("--max-lost 0", 1), ("--deny lost-copies", 1), ("--deny lost-everywhere", 0)] {
        let (summary, violated) = run(&case("mirror-target-loses-records"), gate, status);
        assert!(violated.is_empty() && summary["lost_records"].as_u64() > Some(0), "{summary:#}");
        assert!(summary["lost_copies"] == summary["lost_records"] && summary["lost_everywhere"] == 0, "{summary:#}");
    }
}

#[test]
fn a_healthy_cluster_recovers_at_a_high_rate() {
    let (summary, _) = run(&case("healthy-with-linger"), "--rate 100", 0);
    assert_eq!(summary["status"], "pass", "{summary:#}");
    // One partition needs longer than the limit on slow writes to work off the backlog of this cut.
    let (summary, _) = run("base: stretch-cluster", "--cut 10s --topics 1 --partitions 1 --rate 500", 0);
    assert!(summary["recovered"] == true && summary["effects"][0]["id"] == "slow-writes", "{summary:#}");
}

#[test]
fn a_cluster_has_not_recovered_once_zookeeper_has_lost_all_data() {
    let name = "only-zookeeper-loses-disk";
    for scenario in [case(name), edited(name, "- {at: 20s", "# {at: 20s")] {
        assert_not_recovered(&scenario, &["ZooKeeper has lost all metadata", "empty disk"]);
    }
}

#[test]
fn a_denied_finding_fails_a_campaign_on_generated_clusters() {
    let output = sim_line(test_dir().path(), "fuzz --seeds 0..4 --deny no-controller");
    assert_exit(&output, 1);
    assert_contains(&String::from_utf8_lossy(&output.stdout), &["clusters generated from", "no-controller"]);
}

#[test]
fn a_mirror_need_not_catch_up_without_a_broker_that_its_supervisor_left_down() {
    let timers = "{brokers: {platform: systemd, start_limit: {burst: 2, interval: 60s}}}";
    for (cluster, host) in [("standby", "server.fra"), ("active", "server.lon")] {
        let scenario = format!(
            "base: lost-tasks-forgotten\nclusters: {{standby: {{kafka: {{defects: []}}}}}}\n\
             supervisor: {{clusters: {{{cluster}: {timers}}}}}\n\
             schedule: {{faults: [{{at: 5s, for: 20s, fault: fail-disk, host: {host}}}]}}\n"
        );
        let (summary, violated) = run(&scenario, "", 1);
        assert!(violated.is_empty() && summary["recovered"] == false, "{cluster}: {summary:#}");
    }
}
