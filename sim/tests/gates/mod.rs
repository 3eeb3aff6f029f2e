//! Gates and expectations on the figures of the verdict, and the severity of a run.

mod failures;
mod findings;
mod outside;
mod replays;
mod waivers;

use scenarios::Scenario;
use serde_json::{Value, json};

use crate::common::savings::SHORT_RECOVERY;
use crate::common::{
    assert_contains, assert_exit, assert_refused, line_with, parse_lines, sim, sim_line, test_dir, write,
};

const CLUSTER: &str = "
topology:
  sites: [a, b, c]
  hosts: {n1: {site: a}, n2: {site: b}, n3: {site: c}, q1: {site: a}, q2: {site: b}, q3: {site: c}, app: {site: a}}
  links: [{between: [a, b], delay: 1ms}, {between: [a, c], delay: 1ms}, {between: [b, c], delay: 1ms}]
cluster:
  kafka:
    mode: kraft
    version: fixed
    options: {min.insync.replicas: 2, offsets.topic.num.partitions: 2}
    controllers: {101: q1, 102: q2, 103: q3}
    brokers: {1: n1, 2: n2, 3: n3}
workload:
  topics: [{name: orders, assignment: [[2, 3, 1]]}]
  record_size: 200B
  replication_factor: 3
  records_per_second: 5
  producers: [{host: app, options: {acks: all}}]
  consumers: [{host: app, group: billing, options: {auto.offset.reset: earliest}}]
phases: {faults: 100s}
";
const PAUSED_READER: &str = "{at: 5s, for: 80s, fault: pause, process: consumer-a-1}";
const ALL_BROKERS_LOST: &str = "{at: 5s, for: forever, fault: host-crash, host: [n1, n2, n3]}";

/// A working directory with `case.yaml`.
struct Case(tempfile::TempDir);

impl Case {
    fn new(faults: &str, more: &str) -> Self {
        let directory = test_dir();
        write(directory.path(), "cluster.yaml", CLUSTER);
        write(
            directory.path(),
            "case.yaml",
            format!("name: case\nbase: cluster.yaml\nschedule: {{faults: [{faults}]}}\n{more}"),
        );
        Self(directory)
    }

    #[track_caller]
    fn sim(&self, line: &str, exit: i32) -> String {
        assert_exit(&sim_line(self.0.path(), line), exit)
    }

    #[track_caller]
    fn headline(&self, line: &str, exit: i32) -> String {
        self.sim(line, exit).lines().next().unwrap_or_default().to_owned()
    }

    #[track_caller]
    fn summary(&self, flags: &str, exit: i32) -> Value {
        let lines = parse_lines(&self.sim(&format!("run case.yaml --format json --no-observations {flags}"), exit));
        lines.into_iter().find(|line| line["type"] == "summary").expect("a run has a summary")
    }

    fn read(&self, file: &str) -> String {
        std::fs::read_to_string(self.0.path().join(file)).expect("the file was written")
    }
}

#[test]
fn a_gate_and_an_expectation_bound_the_figure_of_the_summary_to_the_nanosecond() {
    let faults = format!("{PAUSED_READER}, {{at: 10s, for: 40s, fault: kill, process: [broker1, broker3]}}");
    let case = Case::new(&faults, "");
    let summary = case.summary("", 0);
    assert_contains(summary["headline"].as_str().unwrap(), &["group billing could not"]);
    for (figure, flag) in [("write_outage", "--max-outage"), ("read_outage", "--max-read-outage")] {
        let outage = summary[format!("{figure}_ns")].as_u64().unwrap();
        assert!(outage > 35_000_000_000, "{summary:#}");
        for (limit, exit) in [(outage, 0), (outage - 1, 1)] {
            case.summary(&format!("{flag} {limit}ns"), exit);
            Case::new(&faults, &format!("expect: {{{figure}: <= {limit}ns}}")).summary("", exit);
        }
    }
}

#[test]
fn duplicates_fail_their_gate() {
    let case = Case::new("{at: 5s, for: 40s, fault: cut, from: n2, to: app}", "");
    let flags = "--set enable.idempotence=false --max-duplicates";
    let duplicates = &case.summary(&format!("{flags} 0"), 1)["duplicates"];
    case.summary(&format!("{flags} {duplicates}"), 0);
    case.summary("--set enable.idempotence=true --max-duplicates 0", 0);
}

#[test]
fn a_mirrors_duplicates_fail_the_gate_too() {
    let directory = test_dir();
    let run = |fault: &str, exit| {
        let words = ["run", "mirror-wan-cut", "--topics=1", "--rate=5", "--max-duplicates=0", "--fault", fault];
        assert_exit(&sim(directory.path(), &words), exit)
    };
    let printed = run("kill mirror-active-standby-1 for 10s", 1);
    assert_contains(&printed, &["(limit: --max-duplicates 0)", "offset.flush.interval.ms"]);
    run("delay london frankfurt 5ms", 0);
}

#[test]
fn a_limit_that_measured_nothing_fails() {
    let idle = "workload: {producers: [], records_per_second: 0}";
    for (more, flags) in [
        ("workload: {consumers: []}", "--max-read-outage 1h"),
        ("workload: {consumers: []}\nexpect: {read_outage: <= 1h}", ""),
        ("expect: {lso_stall: <= 1h}", ""),
        (idle, "--max-read-outage 1h"),
        (idle, "--max-duplicates 9"),
    ] {
        assert_contains(&Case::new("", more).headline(&format!("run case.yaml {flags}"), 1), &["nothing was measured"]);
    }
    let served = Case::new("", "").sim("serve case.yaml --max-read-outage 1h --max-duplicates 9 -- true", 1);
    assert_contains(&served, &["(limit: --max-read-outage 1h)", "(limit: --max-duplicates 9)"]);
}

#[test]
fn a_missed_bound_is_recorded_replayed_and_shrunk() {
    let faults = format!("{PAUSED_READER}, {{at: 2s, for: 3s, fault: pause, process: controller103}}");
    let case = Case::new(&faults, "expect: {read_outage: <= 60s}");
    let headline = case.headline("run case.yaml", 1);
    assert_contains(&case.sim("replay case-0.flt", 1), &[&headline, "the same run"]);
    case.sim("shrink case-0.flt --runs 15 --jobs 1 --out small.flt", 0);
    let small = case.sim("replay small.flt", 1);
    assert!(small.contains("read_outage <= 1m; measured") && !small.contains("pause controller103"), "{small}");
}

#[test]
fn bounds_survive_a_round_trip_and_misplaced_ones_are_refused() {
    let expect =
        "expect: {availability: '>= 99%', duplicates: 0, checks: [{name: slo, read_outage: <= 9s, severity: warning}]}";
    for base in ["three-zones", "two-clusters"] {
        let scenario = Scenario::parse("a.yaml", &format!("base: {base}\n{expect}")).unwrap();
        assert_contains(&scenario.to_yaml(), &["availability: ", "duplicates: 0", "read_outage: "]);
        assert_eq!(Scenario::parse("a.yaml", &scenario.to_yaml()).unwrap(), scenario);
    }
    for (text, error) in [
        ("clusters: {east: {expect: {duplicates: 0}}}", "move it to the top-level `expect`"),
        ("expect: {checks: [{write_outage: <= 5s, at: 3s}]}", "one value for the whole run"),
        ("expect: {checks: [{duplicates: 0, offline: 0}]}", "exactly one measure"),
        ("expect: {read_outage: 5}", "durations with units"),
    ] {
        let errors = Scenario::parse("a.yaml", &format!("base: two-clusters\n{text}")).unwrap_err();
        assert_contains(&errors[0].to_string(), &["a.yaml:2:", error]);
    }
}

#[test]
fn campaigns_store_the_read_outage_and_rerun_results_that_lack_it() {
    let case = Case::new(PAUSED_READER, "");
    let survey = "survey case.yaml --seeds 0..1 --out out";
    let gate = "--max-read-outage 60s";
    line_with(&case.sim(survey, 0), &["  read outage"]);
    assert_contains(&case.read("out/index.html"), &[r#""verdicts":[{"status":"degraded""#]);
    let mut stored = parse_lines(&case.read("out/results.jsonl")).remove(0);
    let outage = stored["metrics"].as_object_mut().unwrap().remove("read_outage_ns");
    assert_eq!(outage.as_ref(), Some(&case.summary("", 0)["read_outage_ns"]));
    write(case.0.path(), "out/results.jsonl", format!("{stored}\n"));
    assert_refused(&sim_line(case.0.path(), &format!("merge out --out all {gate}")), "did not measure the read outage");
    for command in [&format!("{survey} {gate}"), "merge out --out all"] {
        let text = case.sim(command, 1);
        line_with(&text, &["FAIL", "read outage of"]);
        line_with(&text, &["repeat", gate]);
    }
}

#[test]
fn a_guided_search_that_resumes_with_a_gate_measures_its_earlier_cases() {
    let case = Case::new("", "workload: {consumers: []}");
    let fuzz = "fuzz case.yaml --keep-configuration --strategy guided --seeds 0..2 --out out";
    case.sim(fuzz, 0);
    assert_contains(&case.headline(&format!("{fuzz} --max-read-outage 1h"), 1), &["FAIL  2 of 2"]);
}

#[test]
fn a_zone_failover_and_a_brief_fenced_split_brain_pass() {
    let failover =
        Case::new("{at: 5s, for: forever, fault: host-crash, host: [n2, q2]}", "").summary("--fail-on degraded", 0);
    assert!(failover["write_outage_ns"].as_u64() > Some(30_000_000_000), "{failover:#}");
    let isolated = Case::new("{at: 5s, for: 20s, fault: link-down, host: host-of controller}", "");
    let overlap = isolated.summary("--fail-on degraded", 0);
    assert!(overlap["split_brain_ns"] != 0 && overlap["stale_controller_fenced"] == true, "{overlap:#}");
}

#[test]
fn the_loss_of_a_consumers_host_is_an_outage_only_if_no_other_reads_its_partitions() {
    for (hosts, exit) in [("q2", 0), ("[q2, n3]", 1)] {
        let faults = format!("{{at: 5s, for: forever, fault: host-crash, host: {hosts}}}");
        Case::new(&faults, "workload: {consumers: [{host: q2}, {host: n3}]}").summary("--max-read-outage 55s", exit);
    }
}

#[test]
fn writes_that_are_slow_for_long_do_not_pass_unless_the_producer_lingers() {
    let slow =
        |length| Case::new(&format!("{{at: 5s, for: {length}, fault: delay, between: [a, b], delay: 600ms}}"), "");
    assert_eq!(slow("45s").summary("--fail-on degraded", 1)["effects"][0]["id"], "slow-writes");
    slow("25s").summary("--fail-on degraded", 0);
    Case::new("", "expect: {slow_writes: 0s, availability: <= 50%}").summary("--set linger.ms=4000", 0);
}

#[test]
fn loss_and_no_recovery_are_marked_even_if_a_gate_comes_first() {
    let case = Case::new(ALL_BROKERS_LOST, "");
    let marks = "DATA LOSS, NO RECOVERY";
    assert_eq!(case.summary("", 1)["marks"], json!(["data-loss", "no-recovery"]));
    assert_contains(&case.headline("run case.yaml --max-outage 1s", 1), &[&format!("FAIL  {marks}: ")]);
    for (gate, exit) in [("--allow lost-records,not-recovered", 0), ("", 1), ("--max-outage 1s", 1)] {
        let headline = case.headline(&format!("survey case.yaml --seeds 0..1 --junit junit.xml {gate}"), exit);
        assert_contains(&headline, &["DATA LOSS in 1 run; NO RECOVERY in 1 run"]);
        assert_contains(&case.read("junit.xml"), &[marks]);
    }
    let table = case.sim("compare case.yaml --vary linger.ms=0,9 --seeds 1", 1);
    assert_contains(&table, &["read outage", &format!("FAIL, {marks}")]);
}

#[test]
fn the_headline_of_an_audit_agrees_with_its_exit_status_and_its_violation_has_a_bug() {
    let case = Case::new("", "");
    write(case.0.path(), "main.tf", include_str!("../data/verdicts/goal-met-exit-1/main.tf"));
    let audit = "audit --cluster main.tf --seeds 1 --survive site-lost,link-cut --goal-only --page audit.html";
    let text = case.sim(&format!("{audit} {SHORT_RECOVERY}"), 1);
    assert!(text.starts_with("FAIL  an invariant was violated") && !text.contains("nothing to change"), "{text}");
    line_with(&text, &["verdict", "write outage", "read outage"]);
    line_with(&text, &["  Cause  ", "Known bug late-update-metadata", "with the bug fixed"]);
    line_with(&text, &["zone-1 lost", "30 s", " met"]);
    assert_contains(&case.read("audit.html"), &[r#""badge":"FAIL"#]);
}

#[test]
fn a_broker_that_its_disk_has_stopped_permanently_counts_as_lost_at_the_end() {
    for fault in ["fail-disk", "fill-disk"] {
        let faults = format!("{{at: 5s, for: forever, fault: {fault}, host: n1}}");
        Case::new(&faults, "expect: {at_end: {brokers: 3}}").sim("run case.yaml --allow not-recovered", 0);
    }

    // A broker with a second log directory keeps running, and does not make up for one that is missing.
    let more = "expect: {at_end: {brokers: 4}}\ncluster: {kafka: {options: {log.dirs: '/a,/b'}}}";
    let case = Case::new("{at: 5s, for: forever, fault: fail-disk, host: n1, dir: /b}", more);
    assert_contains(&case.headline("run case.yaml", 1), &["brokers 4; measured 3"]);
}
