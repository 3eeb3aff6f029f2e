//! The class of a run that fails its command, and the known bugs behind a harm that violates no invariant.

use std::path::Path;

use serde_json::Value;

use crate::common::savings::LONG_POLLS;
use crate::common::{
    FIX_RERUNS, assert_contains, assert_exit, command, line_with, of_type, parse_lines, test_dir, text,
};

const THREE_ZONES: &str = "three-zones --topics 1 --partitions 3 --rate 3";

/// Runs a command with a limit on reruns; an empty one means the default. `faults` are the values of `--fault`.
fn sim(limit: &str, line: &str, faults: &[&str], status: i32) -> String {
    let directory = test_dir();
    let mut sim = command(directory.path());
    sim.env(FIX_RERUNS, limit).args(format!("{line} {LONG_POLLS} --set phases.quiet_hold=2s").split_whitespace());
    assert_exit(&sim.args(faults.iter().map(|fault| format!("--fault={fault}"))).output().unwrap(), status)
}

fn red(cluster: &str, faults: &[&str], gate: &str) -> String {
    sim("", &format!("run {cluster} --seed 0 {gate}"), faults, 1)
}

fn incident(name: &str) -> String {
    let file = Path::new(env!("CARGO_MANIFEST_DIR")).join("tests/data/incidents").join(name);
    text(&command(test_dir().path()).arg("run").arg(file).output().unwrap())
}

#[test]
fn a_timer_that_did_not_expire_is_the_fix() {
    let report = red(THREE_ZONES, &["cut broker1 broker3 for 20s"], "--max-outage 20s");
    line_with(&report, &["Class ", "A weakness of the configuration: one setting", "5 seeds"]);
    line_with(&report, &["Fix ", "Set replica.lag.time.max.ms=10000 on the brokers."]);
}

#[test]
fn a_client_in_an_isolated_site_needs_no_change() {
    let report = red(THREE_ZONES, &["isolate zone-c for 70s"], "--max-outage 60s");
    line_with(&report, &["Class ", "A client that was itself cut off: producer-zone-c-1", "connected clients stalled"]);
    line_with(&report, &["Fix ", "Nothing needs changing in the cluster.", "--max-outage-outside"]);
}

#[test]
fn a_cut_off_client_does_not_excuse_the_stall_of_the_others() {
    let report = red(THREE_ZONES, &["isolate zone-c for 45s"], "--max-outage 3s");
    line_with(&report, &["Class ", "A client that was itself cut off", "which misses the limit too"]);
    assert!(!report.contains("Nothing needs changing"), "{report}");
}

#[test]
fn a_class_that_excuses_the_cluster_is_not_claimed_without_its_reruns() {
    let line = format!("run {THREE_ZONES} --seed 0 --max-outage 60s --format json --no-observations");
    let lines = parse_lines(&sim("2", &line, &["isolate zone-c for 70s"], 1));
    let class = of_type(&lines, "class");
    assert_eq!([&class["class"], &class["no_change"]], [&Value::Null; 2]);
    assert_contains(class["evidence"].as_str().unwrap(), &["was cut off", "the limit on reruns was reached"]);
}

#[test]
fn the_loss_of_two_sites_is_beyond_the_design_and_that_of_one_is_not() {
    let report = red(THREE_ZONES, &["host-crash zone-c for 40s", "host-crash zone-b for 40s"], "--max-outage 35s");
    line_with(&report, &["Class ", "A failure beyond what the cluster was designed for: 2 of 3 voters"]);
    line_with(&report, &["Fix ", "Nothing needs changing, unless"]);

    let report =
        red("stretch-cluster --topics 1 --partitions 2 --rate 2", &["host-crash london for 40s"], "--max-outage 3s");
    line_with(&report, &["Class ", "A weakness of the configuration: through the failure of site london alone"]);
}

#[test]
fn a_permanently_failed_disk_is_a_weakness_only_if_clients_stay_without_service() {
    let report = red(THREE_ZONES, &["fail-disk broker1 forever"], "--deny not-recovered");
    line_with(&report, &["Class ", "A failure beyond what", "every client is served"]);
    line_with(&report, &["Fix ", "Only a repair"]);

    let report = red(THREE_ZONES, &["fail-disk broker1 forever"], "--deny not-recovered --set min.insync.replicas=3");
    line_with(&report, &["Class ", "A weakness of the configuration"]);
}

#[test]
fn a_limit_that_an_upgrade_does_not_meet_has_its_own_class_and_fix() {
    let files = Path::new(env!("CARGO_MANIFEST_DIR")).join("tests/data/incidents/msk-2.8.tf");
    let cluster = format!("--cluster {} --topics 3 --rate 3", files.display());
    let report = red(&cluster, &["isolate zone-2 for 40s"], "--max-lost 0");
    line_with(&report, &["Class ", "A weakness of the configuration", "with hw-before-truncation fixed"]);
    line_with(&report, &["Fix ", "acks=all"]);
    line_with(&report, &["Upgrade: hw-before-truncation"]);
}

#[test]
fn what_a_mirror_could_not_copy_over_a_cut_link_is_beyond_the_design() {
    let clusters = "dr-active-passive --topics 1 --partitions 1 --rate 2";
    let report = red(clusters, &["cut london frankfurt for 30s"], "--max-mirror-lag 20s");
    line_with(&report, &["Class ", "A failure beyond what", "without the faults of its link"]);

    let faults = ["cut london frankfurt for 20s", "host-crash london at 25s forever"];
    let report = red(clusters, &faults, "--deny lost-everywhere --allow not-recovered");
    line_with(&report, &["Class ", "A failure beyond what", "a mirror copies a record only after"]);
}

#[test]
fn a_second_ensemble_and_a_fenced_controller_are_beyond_the_design() {
    let faults = ["reconfigure zookeeper=3 for 150s", "kill broker1 for 150s"];
    let report = red("stretch-cluster --topics 1 --partitions 4 --rate 2", &faults, "");
    line_with(&report, &["Class ", "A failure beyond what", "without the second ZooKeeper ensemble"]);

    let report = red(THREE_ZONES, &["stall-disk controller for 60s"], "--deny degraded");
    line_with(&report, &["Class ", "A failure beyond what", "and fences it"]);
}

#[test]
fn a_campaign_gives_each_group_its_class() {
    let line = format!("survey {THREE_ZONES} --seeds 0..1 --jobs 1 --max-outage 60s");
    let report = sim("", &line, &["isolate zone-c for 70s"], 1);
    line_with(&report, &["  Class ", "(seed 0) A client that was itself cut off"]);
    line_with(&report, &["  class ", "A client that was itself cut off"]);
    line_with(&report, &["  fix ", "Nothing needs changing"]);
}

#[test]
fn records_that_a_bug_makes_a_group_skip_are_not_blamed_on_the_intervals() {
    let report = incident("offset-zero.yaml");
    line_with(&report, &["Known bug zero-offset-not-checkpointed (KAFKA-10048", "most of the skipped records"]);
    line_with(&report, &["Class ", "A bug of Kafka: the same run passes without zero-offset-not-checkpointed"]);
    line_with(&report, &["Fix ", "Upgrade: zero-offset-not-checkpointed is fixed in 2.7.0."]);
    assert!(!report.contains("interval.seconds"), "{report}");
}

#[test]
fn records_that_a_bug_makes_a_group_read_again_are_not_blamed_on_the_intervals() {
    let report = incident("restart-with-lagging-group.yaml");
    line_with(&report, &["Known bug restart-forgets-translation (KAFKA-15905", "most of the records read again"]);
    line_with(&report, &["Fix ", "Upgrade: restart-forgets-translation is fixed in 3.7.1"]);
    assert!(!report.contains("interval.seconds") && !report.contains("  Class "), "{report}");
}
