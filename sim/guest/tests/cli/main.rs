//! The commands of an executable with guests.

use std::process::Command;

use serde_json::Value;
use tempfile::TempDir;

const PROGRAM: &str = env!("CARGO_BIN_EXE_guest-fixture");

const PING: &str = "name: ping
topology:
  sites: [east, west]
  hosts: {echo: {site: east}, pinger: {site: west}}
  links: [{between: [east, west], delay: 5ms, jitter: 1ms}]
guests:
  echo: {roles: [leader]}
  pinger: {client: true}
guest_options: {timeout: 1, patience: 1000}
phases: {warm_up: 5s, faults: 30s, quiet_hold: 10s}
schedule:
  faults:
    - {at: 2s, for: 1s, fault: pause, process: leader}
    - {at: 10s, for: 10s, fault: cut, between: [east, west]}
expect:
  guests: [{metric: ping, outage: '<= 15s'}]
";
const FILES: [(&str, &str); 5] = [
    ("ping.yaml", PING),
    ("strict.yaml", "name: strict\nbase: ./ping.yaml\nguest_options: {patience: 6}"),
    ("flaky.yaml", "name: flaky\nbase: ./ping.yaml\nguests: {pinger: {program: flaky}}"),
    ("idle.yaml", "name: idle\ntopology: {sites: [dc], hosts: {idle: {site: dc}}}\nguests: {idle: {}}"),
    (
        "kafka.yaml",
        "name: with-kafka
base: ./ping.yaml
topology: {hosts: {k: {site: east}}}
cluster: {kafka: {mode: kraft, controllers: {100: k}, brokers: {1: k}}}
workload: {topics: 1, partitions: 1, replication_factor: 1, producers: [], consumers: [], records_per_second: 0}
phases: {warm_up: 20s}",
    ),
];

/// A working directory with the scenario files.
struct Directory(TempDir);

impl Directory {
    fn new() -> Self {
        let directory = tempfile::tempdir().unwrap();
        FILES.iter().for_each(|(name, text)| std::fs::write(directory.path().join(name), text).unwrap());
        Self(directory)
    }

    /// Runs a command, asserts its exit status, and returns its standard output and standard error.
    #[track_caller]
    fn run(&self, status: i32, words: &str) -> String {
        let mut command = Command::new(PROGRAM);
        command.args(words.split_whitespace()).current_dir(self.0.path()).env_remove("GITHUB_ACTIONS");
        let output = command.output().unwrap();
        let text = String::from_utf8([output.stdout, output.stderr].concat()).unwrap();
        assert_eq!(output.status.code(), Some(status), "{words}\n{text}");
        text
    }

    fn read(&self, name: &str) -> String {
        std::fs::read_to_string(self.0.path().join(name)).unwrap()
    }

    fn json(&self, name: &str) -> Value {
        serde_json::from_str(&self.read(name)).unwrap()
    }
}

/// Returns the JSON lines of one type.
fn lines(text: &str, kind: &str) -> Vec<Value> {
    let all = text.lines().filter(|line| line.starts_with('{')).map(|line| serde_json::from_str(line).unwrap());
    all.filter(|line: &Value| line["type"] == kind).collect()
}

#[track_caller]
fn assert_has(text: &str, parts: &[&str]) {
    parts.iter().for_each(|part| assert!(text.contains(part), "`{part}` is missing from\n{text}"));
}

/// Asserts that the text mentions neither a cluster nor the program `sim`.
#[track_caller]
fn assert_about_guests(text: &str) {
    let text = text.replace(PROGRAM, "").replace("sent_records", "").to_lowercase();
    let words = ["kafka", "zookeeper", "broker", "controller", "records", "producer", "write_outage", "write outage"];
    for word in words.into_iter().chain(["`sim ", " sim ", "final read", "idle client"]) {
        assert!(!text.contains(word), "`{word}` is in\n{text}");
    }
}

#[test]
fn a_survey_tabulates_the_metrics_of_the_guests_and_can_be_resumed() {
    let here = Directory::new();
    let survey = "survey ping.yaml --seeds 0..3 --json out.json --out stored --invariants";
    let text = here.run(0, survey);
    assert_has(&text, &["DEGRADED  3 of 3 runs", "ping success", "ping outage", "ping p99", "guest.answered"]);
    assert_about_guests(&text);
    let first = here.json("out.json");
    let outage = first["impact"]["guests"]["ping"]["outage_ns"]["max"].as_u64().unwrap();
    assert!((9..=13).contains(&(outage / 1_000_000_000)), "{first}");
    assert_about_guests(&first.to_string());

    here.run(0, survey);
    let resumed = here.json("out.json");
    assert_eq!((&resumed["impact"], &resumed["run_now"]["schedules"]), (&first["impact"], &0.into()));
}

#[test]
fn with_a_cluster_the_tables_show_both() {
    let here = Directory::new();
    assert_has(&here.run(0, "survey kafka.yaml --seeds 0..1 --max-outage 15s"), &["ping outage", "lost records"]);
    assert_has(&here.run(0, "fuzz kafka.yaml --seeds 0..1"), &["ping outage", "lost records"]);
    assert_has(&here.run(1, "run kafka.yaml --max-lost 0"), &["No record was sent"]);
}

#[test]
fn gates_apply_to_operations_and_fail_if_there_are_none() {
    let here = Directory::new();
    for command in ["run ping.yaml", "survey ping.yaml --seeds 0..2"] {
        here.run(0, &format!("{command} --max-outage 15s --min-availability 50%"));
        assert_has(&here.run(1, &format!("{command} --max-outage 5s")), &["ping outage of 1"]);
        assert_has(&here.run(1, &format!("{command} --min-availability 99%")), &["of ping operations succeeded"]);
        assert_has(&here.run(2, &format!("{command} --max-lost 0")), &["has no Kafka cluster"]);
    }
    for gate in ["--max-outage 1h", "--min-availability 0%"] {
        assert_has(&here.run(1, &format!("run idle.yaml {gate}")), &["No guest reported an operation"]);
    }
}

#[test]
fn fuzzing_reports_a_violation_and_ignores_expectations_on_the_replaced_faults() {
    let here = Directory::new();
    assert_has(&here.run(0, "fuzz ping.yaml --seeds 0..16"), &["ping outage", "Not checked: 1 expectation"]);
    let text = here.run(1, "fuzz ping.yaml --set guest.patience=3 --seeds 0..32 --json out.json --junit out.xml");
    assert_about_guests(&text);
    assert_has(&here.read("out.xml"), &["type=\"guest.answered\""]);
    let group = &here.json("out.json")["groups"][0];
    assert_eq!(group["law"], "guest.answered");
    let (_, repeat) = group["repeat"].as_str().unwrap().split_once("guest-fixture").unwrap();
    assert_has(&here.run(1, &repeat.replace('\'', "")), &["1 of 1 schedule failed"]);
    assert_has(&here.run(1, &format!("replay {}", group["replay"].as_str().unwrap())), &["the same run"]);
}

#[test]
fn a_comparison_pairs_the_metrics_and_violations_of_the_guests() {
    let here = Directory::new();
    let text = here.run(0, "compare ping.yaml --vary guest.timeout=1,4 --seeds 0..2");
    assert_has(&text, &["Metrics of the guests", "ping outage (s)"]);
    assert_about_guests(&text);

    let text = here.run(0, "compare ping.yaml strict.yaml --seeds 0..2 --format json");
    assert_about_guests(&text);
    let differences = lines(&text, "difference");
    let of = |id: &str| differences.iter().find(|line| line["id"] == id).unwrap();
    assert_eq!((&of("violated")["first"], &of("violated")["second"]), (&0.0.into(), &1.0.into()));
    assert_eq!((&of("guest_outage")["guest_metric"], &of("guest_outage")["more"]), (&"ping".into(), &0.0.into()));
    assert_has(&here.run(2, "compare ping.yaml idle.yaml"), &["both need the same sites"]);
}

#[test]
fn a_violation_can_be_followed_through_every_command() {
    let here = Directory::new();
    let json = here.run(1, "run strict.yaml --format json --no-observations");
    assert_about_guests(&json);
    let [invariant] = &lines(&json, "law")[..] else { panic!("{json}") };
    assert_eq!((&invariant["law"], &invariant["outcome"]), (&"guest.answered".into(), &"broken".into()));

    for (status, command, parts) in [
        (1, "run strict.yaml --result result.txt", &["guest.answered violated", "guest-fixture"][..]),
        (1, "explain strict-0.flt", &["not needed   f0", "needed       f1", "VIOLATED   guest.answered"]),
        (0, "replay strict-0.flt --at 12s", &["role         leader: echo (epoch 1)"]),
        (0, "odds strict-0.flt --futures 2 --moments 2", &["2 of 2"]),
        (0, "diff ping.yaml --set guest.timeout=2", &["guest.timeout"]),
        (0, "shrink strict-0.flt --runs 100", &["without the fault,"]),
        (1, "run strict-0.min.yaml", &["guest.answered violated"]),
    ] {
        let text = here.run(status, command);
        assert_has(&text, parts);
        assert_about_guests(&text);
    }
    assert_about_guests(&here.read("result.txt"));
}

#[test]
fn a_failure_that_does_not_repeat_is_reported_as_nondeterminism() {
    let here = Directory::new();
    for command in [
        "run flaky.yaml",
        "run flaky.yaml --format json --no-observations",
        "survey flaky.yaml --seeds 0..2",
        "fuzz flaky.yaml --seeds 0..2",
        "explain flaky.yaml",
        "shrink --scenario flaky.yaml --seed 0",
    ] {
        let text = here.run(3, command);
        assert_has(&text, &["NOT DETERMINISTIC: two runs diverge", "in pinger", "statics"]);
        assert!(!text.contains("guest.error") && !text.contains(".flt"), "{text}");
    }
}

#[test]
fn no_command_falls_back_to_a_kafka_scenario() {
    let here = Directory::new();
    for command in ["", "--seed 1", "run", "survey", "fuzz", "report", "outcomes"] {
        assert_has(&here.run(2, command), &["expected a scenario", "guest-fixture"]);
    }
    assert_has(&here.run(0, "--help"), &["runs the programs in this executable"]);
}

#[test]
fn commands_that_cannot_run_guests_report_it() {
    let here = Directory::new();
    for command in [
        "audit",
        "serve",
        "dr",
        "outcomes",
        "export --to shell",
        "bridge inventory",
        "fuzz --strategy guided",
        "survey --kubernetes --image sim --print-job",
    ] {
        for file in ["ping.yaml", "kafka.yaml"] {
            assert_has(&here.run(2, &format!("{command} {file}")), &["does not support guests"]);
        }
    }
}
