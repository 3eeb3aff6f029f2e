//! Replication over a WAN: its limits, their causes and fixes, and the audit's capacity.

use serde_json::Value;

use crate::common::savings::{ONE_KILL, SHORT_RECOVERY};
use crate::common::{
    FIX_RERUNS, assert_contains, assert_exit, assert_refused, command, line_with, parse_lines, sim_line, test_dir,
    write,
};

/// A round trip of 30 ms, over which Kafka's default buffers carry 2.1 MB/s.
const WAN: &str = "
topology:
  sites: [a, b]
  hosts: {k1: {site: a}, k2: {site: b}, app: {site: a}, reader: {site: b}}
  links: [{between: [a, b], delay: 15ms}]
cluster:
  kafka: {mode: kraft, version: 4.1.1, controllers: {1: k1}, brokers: {1: k1, 2: k2}}
workload:
  topics: [{name: orders, assignment: [[1, 2], [1, 2], [1, 2], [1, 2]]}]
  records_per_second: 30
  record_size: 100kB
  admin: app
  producers: [{host: app}]
  consumers: []
phases: {warm_up: 10s, faults: 120s, quiet_hold: 5s}
";

#[track_caller]
fn sim(changes: &str, line: &str, status: i32) -> String {
    let dir = test_dir();
    write(dir.path(), "wan.yaml", WAN);
    write(dir.path(), "case.yaml", format!("base: wan.yaml\n{changes}"));
    assert_exit(&command(dir.path()).env_remove(FIX_RERUNS).args(line.split(' ')).output().unwrap(), status)
}

fn fault(text: &str) -> String {
    format!("schedule: {{faults: [{{at: 0s, for: 120s, between: [a, b], {text}}}]}}")
}

#[test]
fn default_buffers_limit_a_fetcher_and_the_fix_is_rerun() {
    for (acks, status, gain) in [("all", 0, "99th percentile"), ("1", 1, "violations 1 -> 0")] {
        let text = sim("", &format!("run case.yaml -v --set acks={acks}"), status);
        line_with(&text, &["Cause", "One fetcher could carry at most 2.2 MB/s from broker1 to broker2"]);
        line_with(&text, &["Rerun with", "--set replica.socket.receive.buffer.bytes=-1", gain]);
    }
    assert!(sim("", "run case.yaml -v --rate 10", 0).starts_with("PASS"));
}

#[test]
fn under_packet_loss_more_fetchers_help() {
    let text = sim(&fault("fault: loss, percent: 1%"), "run case.yaml -v --rate 9", 0);
    line_with(&text, &["Cause", "packet loss kept TCP's congestion window small", "loss 1%"]);
    line_with(&text, &["Rerun with", "--set num.replica.fetchers=4"]);
}

#[test]
fn a_full_link_is_not_blamed_on_buffers() {
    let text = sim("topology: {links: [{between: [a, b], delay: 15ms, rate: 4mbit}]}", "run case.yaml -v --rate 10", 0);
    assert_contains(&text, &["bandwidth of 500.0 kB/s was used up", "Add bandwidth"]);
    assert!(!text.contains("buffer.bytes"), "{text}");
}

#[test]
fn a_remote_consumer_has_its_own_buffer_and_finishes_the_final_read() {
    let workload = "workload: {topics: [{name: orders, assignment: [[1]]}], consumers: [{host: reader}]}";
    let text = sim(workload, "run case.yaml -v --rate 50", 0);
    line_with(&text, &["Rerun with", "--set consumer.receive.buffer.bytes=-1"]);
    assert!(!text.contains("had not read"), "{text}");
}

#[test]
fn a_reader_that_cannot_keep_up_neither_passes_nor_recovers() {
    let workload =
        |consumer| format!("workload: {{topics: [{{name: orders, assignment: [[1]]}}], consumers: [{consumer}]}}");
    let alone = sim(&workload("{host: reader}"), "run case.yaml -v --rate 22", 0);
    line_with(&alone, &["DEGRADED", "did not catch up under load"]);
    let group =
        workload("{host: reader, group: g}") + "\ncluster: {kafka: {options: {offsets.topic.replication.factor: 1}}}";
    let text = sim(&group, "run case.yaml -v", 1);
    line_with(&text, &["FAIL", "NO RECOVERY"]);
    line_with(&text, &["Rerun with", "--set consumer.receive.buffer.bytes=-1", "the cluster recovers"]);
    assert!(!text.contains("ause unknown"), "{text}");
    assert!(sim(&group, "run case.yaml -v --rate 18", 0).starts_with("PASS"));

    let cut = format!("{group}\n{}", fault("fault: cut"));
    line_with(&sim(&cut, "run case.yaml -v --rate 1", 0), &["Cause", "cut a"]);

    // 100 s at 1.8 MB/s take ten minutes with the remaining 0.3 MB/s.
    let later = cut.replace("at: 0s, for: 120s", "at: 20s, for: 100s");
    for duration in &["120s", "200s"][..sweeps::either(1, 2)] {
        let text = sim(&later, &format!("run case.yaml -v --rate 18 --duration {duration}"), 0);
        assert_contains(&text, &["recovered 10 min", "could carry at most"]);
        line_with(&text, &["Cause", "cut a"]);
        assert!(!text.contains("did not catch up"), "{text}");
    }
}

#[test]
fn a_saturated_mirror_has_one_cause() {
    let dir = test_dir();
    let scenario = "
base: mirror-wan-cut
topology: {links: [{between: [london, frankfurt], delay: 40ms}]}
clusters: {active: {workload: {records_per_second: 20, record_size: 500kB}}}
phases: {faults: 60s}
schedule: {faults: []}";
    write(dir.path(), "mirror.yaml", scenario);
    let text = assert_exit(&sim_line(dir.path(), "run mirror.yaml -v"), 1);
    line_with(&text, &["Cause", "could carry at most 800 kB/s"]);
    assert!(!text.contains("ause unknown"), "{text}");
}

/// 120 s at 1.8 MB/s, worked off with the remaining 0.35 MB/s.
#[test]
fn a_follower_that_catches_up_slowly_has_recovered() {
    let lines = parse_lines(&sim(&fault("fault: cut"), "run case.yaml --rate 18 --set acks=1 --format json", 0));
    let recovery = lines.iter().find_map(|line| line["recovery_ns"].as_u64()).unwrap() / 1_000_000_000;
    assert!((550..800).contains(&recovery), "{recovery} s");
    let predicted = capacity("case.yaml --throughput 1.8MB/s", 1)["recoveries"][1]["catch_up_s"].as_u64().unwrap();
    assert!((predicted / 30).abs_diff(recovery) < recovery / 4, "{predicted} s per hour against {recovery} s");
}

#[track_caller]
fn capacity(arguments: &str, status: i32) -> Value {
    let text = sim("", &format!("audit {arguments} --rate 2 --goal-only --seeds 1 --format json"), status);
    serde_json::from_str(text.lines().rfind(|line| line.contains(r#""type":"capacity""#)).unwrap()).unwrap()
}

#[test]
fn the_audit_misses_its_goal_unless_replication_keeps_up_and_catches_up() {
    let at = |flags: &str, status| {
        capacity(&format!("three-zones --partitions 36 {SHORT_RECOVERY} --check --throughput {flags}"), status)
    };
    // One fetcher carries 32.5 MB/s, of which the traffic takes 15. Each of two copies half of the data.
    let rebuild = at("30MB/s --data-size 350GB", 0)["recoveries"][0]["rebuild_s"].as_u64().unwrap();
    assert!((9_500..10_500).contains(&rebuild), "{rebuild} s");
    let stuck = at("80MB/s", 1);
    assert!(stuck["keeps_up"] == true && stuck["recoveries"][0]["catch_up_s"].is_null(), "{stuck}");
    assert_eq!(at(&format!("30MB/s --wan-bandwidth 50Mbit {ONE_KILL}"), 1)["bottleneck"]["is_link"], true);
    for (flags, limit) in [
        ("120MB/s", "receive_buffer"),
        ("240MB/s --set replica.socket.receive.buffer.bytes=-1", "send_buffer"),
        ("30MB/s --wan-loss 1%", "packet_loss"),
    ] {
        let slow = at(&format!("{flags} {ONE_KILL}"), 1);
        assert_eq!(slow["keeps_up"], false);
        assert_eq!(slow["bottleneck"]["limit"], limit);
        let fix: Vec<&str> = slow["fix"]["set"].as_array().unwrap().iter().filter_map(Value::as_str).collect();
        at(&format!("{flags} --set {}", fix.join(" --set ")), 0);
    }
}

#[test]
fn the_audit_checks_a_mirror_too() {
    // Large records give the same throughput with a quarter of the events.
    let keeps_up = |load: &str| {
        capacity(&format!("mirror-wan-cut --set record.size=100kB --throughput {load}"), 1)["keeps_up"].take()
    };
    assert_eq!(keeps_up("3MB/s"), true);
    assert_eq!(keeps_up("20MB/s"), false);
    // Its ten partitions can use only ten tasks.
    assert_eq!(keeps_up("30MB/s --set mirror.tasks.max=32"), false);
}

#[test]
fn goodput_is_compared_with_measurements() {
    let dir = test_dir();
    let compare = |fields: &str| {
        write(dir.path(), "points.jsonl", format!(r#"{{"loss_percent": 1, "buffers": "kafka", {fields}}}"#));
        sim_line(dir.path(), "fidelity --data points.jsonl --seeds 1")
    };
    assert_exit(&compare(r#""rtt_ms": 30, "goodput_MBps": 0.5"#), 0);
    assert_contains(&assert_exit(&compare(r#""rtt_ms": 30, "goodput_MBps": 1"#), 1), &["differs"]);
    assert_contains(
        &assert_exit(&compare(r#""rig": "brokers", "rtt_ms": 30, "goodput_MBps": 0.5"#), 0),
        &["1 of 1 on brokers"],
    );
    assert_refused(&compare(r#""rtt_ms": 0, "goodput_MBps": 1"#), "points.jsonl:1: expected rtt_ms from");
    // The gate's validation also compares all built-in points.
    if sweeps::enabled() {
        assert_contains(&sim("", "fidelity --case tcp-goodput --seeds 1", 0), &["6 of 6 on brokers"]);
    }
}

#[test]
fn two_changes_that_are_trimmed_to_the_same_setting_give_one_fix() {
    let dir = test_dir();
    write(dir.path(), "case.yaml", include_str!("../data/runs/slow-replacement.yaml"));
    let line = "run case.yaml --seed 1103355 --start-up-seed 137919 --format json --no-observations";
    let output = command(dir.path()).env_remove(FIX_RERUNS).args(line.split(' ')).output().unwrap();

    let lines = parse_lines(&String::from_utf8(output.stdout).unwrap());
    let fixes = Vec::from_iter(lines.iter().filter(|line| line["type"] == "fix").map(|fix| &fix["set"][0]));
    assert_eq!(fixes, ["replica.socket.receive.buffer.bytes=-1", "num.replica.fetchers=4"]);
}

#[test]
fn a_transform_that_cannot_deliver_one_poll_in_time_is_named_as_the_cause_of_its_lag() {
    let dir = test_dir();
    write(dir.path(), "case.yaml", include_str!("../data/runs/slow-transform.yaml"));
    let text = assert_exit(&command(dir.path()).args(["run", "case.yaml"]).output().unwrap(), 1);

    let text = Vec::from_iter(text.split_whitespace()).join(" ");
    assert_contains(
        &text,
        &["L-CONSUME", "of consumer-b-1 in a row had sends that timed out (delivery.timeout.ms=2500)"],
    );
}
