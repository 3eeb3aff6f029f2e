//! Broker and controller behaviour that depends on the Kafka release or on the node that reads an option, end to end.

use serde_json::Value;

use crate::common::{all_output, line_with, of_type, sim_line, test_dir, write};

const DATA: &str = concat!(env!("CARGO_MANIFEST_DIR"), "/tests/data/releases");
const BROKERS: &str = "broker1.properties broker2.properties broker3.properties";

/// Output of a run that exits with 0.
struct Run {
    text: String,
    summary: Value,
}

/// Runs `sim` in a copy of [`DATA`] with the `extra` files. Returns the exit status and everything printed.
fn sim(args: &str, extra: &[(&str, &str)]) -> (Option<i32>, String) {
    let directory = test_dir();
    for entry in std::fs::read_dir(DATA).expect("the data is in the repository").map(Result::unwrap) {
        std::fs::copy(entry.path(), directory.path().join(entry.file_name())).expect("the file can be copied");
    }
    for (name, text) in extra {
        write(directory.path(), name, text);
    }
    let output = sim_line(directory.path(), args);
    (output.status.code(), all_output(&output))
}

#[track_caller]
fn run_with(args: &str, extra: &[(&str, &str)]) -> Run {
    let (status, text) = sim(&format!("run {args} -v"), extra);
    assert_eq!(status, Some(0), "{text}");
    let (_, json) = sim(&format!("run {args} --format json --no-observations"), extra);
    let summary = json.lines().find(|line| line.contains(r#""type":"summary""#)).expect("a run has a summary");
    Run { text, summary: serde_json::from_str(summary).expect("the line is JSON") }
}

#[track_caller]
fn run(args: &str) -> Run {
    run_with(&format!("{args} --seed 1"), &[])
}

impl Run {
    #[track_caller]
    fn line(&self, parts: &[&str]) -> &str {
        line_with(&self.text, parts)
    }

    /// Time of the first timeline entry that contains all `parts`, in seconds.
    #[track_caller]
    fn time_of(&self, parts: &[&str]) -> f64 {
        let mut entries = self.text.lines().map(str::trim_start).filter(|line| line.starts_with('+'));
        let entry = entries.find(|line| parts.iter().all(|part| line.contains(part)));
        let time = entry.and_then(|line| line.split(' ').next()?.parse().ok());
        time.unwrap_or_else(|| panic!("no timeline entry contains {parts:?} in:\n{}", self.text))
    }

    #[track_caller]
    fn seconds(&self, field: &str) -> u64 {
        self.summary[field].as_u64().unwrap_or_else(|| panic!("no {field} in {:#}", self.summary)) / 1_000_000_000
    }

    #[track_caller]
    fn lacks(&self, part: &str) {
        assert!(!self.text.contains(part), "`{part}` is in:\n{}", self.text);
    }
}

fn imported(release: &str, controller: &str) -> Run {
    let file = std::fs::read_to_string(format!("{DATA}/controller.properties")).expect("the file exists") + controller;
    let cluster = format!("--cluster {BROKERS} controller.properties --kafka-version {release}");
    run_with(
        &format!("dedicated-controllers.yaml {cluster} --topics 1 --rate 10 --seed 1"),
        &[("controller.properties", &file)],
    )
}

#[test]
fn controller_options_in_the_brokers_files_have_no_effect_and_are_reported() {
    let run = imported("4.1.1", "");
    run.line(&["RF 3, min ISR 1"]);
    assert!((17.0..20.5).contains(&run.time_of(&["fenced: broker 2"])), "{}", run.text);
    for (line, option) in [(8, "min.insync.replicas=2"), (9, "unclean.leader"), (11, "broker.session.timeout.ms=30000")]
    {
        run.line(&[&format!("broker1.properties:{line}:"), option, "warning:", "no effect"]);
    }
    assert_eq!(run.text.matches("`min.insync.replicas=2` is set on a broker").count(), 1, "{}", run.text);
    // Without eligible leader replicas, each broker keeps its own `min.insync.replicas`.
    imported("4.0.0", "").line(&["RF 3, min ISR 2"]);
}

#[test]
fn a_controllers_file_decides_its_options_and_no_others() {
    let run =
        imported("4.1.1", "min.insync.replicas=3\nbroker.session.timeout.ms=20000\nreplica.lag.time.max.ms=5000\n");
    run.line(&["RF 3, min ISR 3"]);
    assert!((28.0..33.0).contains(&run.time_of(&["fenced: broker 2"])), "{}", run.text);
    run.line(&["controller.properties:", "`replica.lag.time.max.ms=5000` is set on a controller"]);
}

#[test]
fn a_scenario_file_can_configure_the_controllers_separately() {
    let file = "base: base.yaml\ncluster:\n  kafka:\n    controller_options: {min.insync.replicas: 1}\n    \
                brokers: {1: {options: {unclean.leader.election.enable: true}}}\n";
    let run = run_with("mine.yaml", &[("mine.yaml", file)]);
    run.line(&["RF 3, min ISR 1"]);
    run.line(&["warning:", "`min.insync.replicas=2` is set on a broker"]);
    run.line(&["warning:", "`unclean.leader.election.enable=true` is set on a broker"]);
}

#[test]
fn kraft_elects_uncleanly_only_since_3_9() {
    let old = run("last-replica-killed.yaml --set kafka.version=3.8.1");
    old.line(&["no acknowledged record was lost"]);
    old.line(&["warning: Kafka 3.8.1 ignores `unclean.leader.election.enable` in KRaft mode"]);
    run("last-replica-killed.yaml --set kafka.version=3.9.2 --allow lost-records")
        .line(&["Cause", "unclean.leader.election.enable=true"]);
}

#[test]
fn a_failed_log_directory_is_failed_over_at_once() {
    let run = run("kraft-failed-directory.yaml");
    assert!(run.time_of(&["take over", "from broker1"]) < 13.0, "{}", run.text);
    // Measured on Kafka 4.1.1: a write to a partition that the broker follows takes 30.2 s.
    assert_eq!(run.seconds("write_outage_ns"), 30);
    run.line(&["Cause", "Follower broker1 lost a log directory"]);
    run.line(&["the cluster recovered"]);
}

#[test]
fn a_failed_log_directory_is_not_failed_over_before_3_7() {
    let run = run("kraft-failed-directory.yaml --set kafka.version=3.6.2");
    run.line(&["warning: Kafka 3.6.2 does not fail over a failed log directory"]);
    assert!(run.time_of(&["over", "from broker1"]) >= 130.0, "{}", run.text);
}

#[test]
fn a_broker_halts_with_its_metadata_directory_only() {
    let run = self::run("kraft-failed-metadata-directory.yaml");
    assert!(run.time_of(&["broker1 exits: the metadata log directory has failed"]) < 11.0, "{}", run.text);
    self::run("kraft-failed-metadata-directory.yaml --set metadata.log.dir=/data/meta").lacks("metadata log directory");
}

#[test]
fn a_broker_shuts_down_if_it_cannot_report_a_failed_directory() {
    let file = "base: kraft-failed-directory.yaml\nschedule:\n  faults:\n    \
                - {at: 9s, for: 50s, fault: cut, between: [k1, c1]}\n    \
                - {at: 10s, for: 120s, fault: fail-disk, host: k1, dir: /data/b}\n";
    let run = run_with("mine.yaml --seed 1", &[("mine.yaml", file)]);
    assert!((40.0..42.0).contains(&run.time_of(&["broker1", "controlled shutdown"])), "{}", run.text);
}

#[test]
fn a_delayed_isr_expansion_cannot_add_a_broker_that_has_lost_its_disk() {
    for flags in ["", "--set phases.random_timers=false"] {
        let (status, printed) =
            sim(&format!("run stale-isr-expansion.yaml --seed 1 --allow unsafe-stop --format json {flags}"), &[]);
        assert_eq!(status, Some(0), "{flags}");
        let lines: Vec<Value> = printed.lines().filter_map(|line| serde_json::from_str(line).ok()).collect();
        let is_refusal = |line: &Value| line["what"]["kind"] == "isr_change_end" && line["what"]["stored"].is_null();
        assert!(lines.iter().any(is_refusal), "the controller refused no ISR change {flags}");
        assert_eq!(of_type(&lines, "summary")["lost_records"], 0, "{flags}");
    }
}

#[test]
fn the_high_watermark_stays_below_min_isr_since_3_7_in_both_modes() {
    for file in ["zookeeper-high-watermark.yaml", "kraft-high-watermark.yaml"] {
        let run = run(file);
        assert!(run.seconds("consumer_delay_ns") >= 110, "{}", run.text);
        run.line(&["Cause", "the high watermark does not advance"]);
    }
    assert!(run("zookeeper-high-watermark.yaml --set kafka.version=3.6.2").seconds("consumer_delay_ns") < 10);
}

#[test]
fn min_isr_is_capped_at_the_replication_factor_since_3_7() {
    let run = self::run("min-isr-above-replicas.yaml");
    run.line(&["PASS", "no write stalled"]);
    run.line(&["warning: `min.insync.replicas=3` exceeds the replication factor of the topics, so Kafka uses 2"]);
    self::run("offsets-topic-below-min-isr.yaml").line(&["warning:", "__consumer_offsets, so Kafka uses 1"]);
    let (status, text) = sim("run min-isr-above-replicas.yaml --set kafka.version=3.6.2", &[]);
    assert!(status == Some(2) && text.contains("no acks=all write could succeed before Kafka 3.7"), "{text}");
}

#[test]
fn preferred_leaders_return_on_the_controllers_schedule_since_4_0() {
    let returned = |args| run(args).time_of(&["broker1 takes over"]);
    assert!((270.0..271.0).contains(&returned("preferred-leaders.yaml")));
    assert!(returned("preferred-leaders.yaml --set kafka.version=3.9.2") > 500.0);
}

#[test]
fn records_from_a_clock_two_hours_ahead_are_rejected_since_4_0() {
    let run = self::run("client-clock-ahead.yaml");
    run.line(&["300 of 910 sends failed (INVALID_TIMESTAMP)"]);
    run.line(&["Fix", "Synchronise the clocks"]);
    self::run("client-clock-ahead.yaml --set log.message.timestamp.type=LogAppendTime").lacks("sends failed");
    let old = "base: client-clock-ahead.yaml\ncluster: {kafka: {version: 3.9.2}}\n";
    run_with("old.yaml", &[("old.yaml", old)]).lacks("sends failed");
}

#[test]
fn seeds_vary_the_phase_of_the_isr_check() {
    let first_shrinks = |file: &str| {
        let shrink =
            |seed| run_with(&format!("mine.yaml --seed {seed}"), &[("mine.yaml", file)]).time_of(&["shrink"]) - 1.0;
        let times: Vec<f64> = (0..sweeps::either(4, 8)).map(shrink).collect();
        assert!(times.iter().all(|time| (29.5..45.5).contains(time)), "{times:?}");
        times.iter().copied().fold(0.0, f64::max) - times.iter().copied().fold(f64::MAX, f64::min)
    };
    assert!(first_shrinks("base: brokers-apart.yaml\n") > 5.0);
    assert!(first_shrinks("base: brokers-apart.yaml\nphases: {random_timers: false}\n") < 1.0);
}

#[test]
fn a_run_names_the_behaviours_of_its_release_that_the_models_lack() {
    let without_groups = run("base.yaml");
    without_groups.line(&["Kafka 4.1.1", "KIP-1102"]);
    without_groups.lacks("KIP-580");
    run("offsets-topic-below-min-isr.yaml").line(&["Kafka 4.1.1", "KIP-580"]);
    run("base.yaml --set kafka.version=3.6.2").lacks("Not simulated");
}

#[test]
fn an_imported_scenario_remembers_which_node_set_an_option() {
    let import = format!("import {BROKERS} controller.properties --kafka-version 4.1.1");
    let mut command = crate::common::program();
    let file = command.current_dir(DATA).args(import.split(' ')).output().expect("the binary runs").stdout;
    let file = String::from_utf8(file).expect("a scenario is UTF-8");
    let small = "mine.yaml --duration 1s --topics 1 --rate 10";
    let run = run_with(small, &[("mine.yaml", &file)]);
    run.line(&["RF 3, min ISR 1"]);
    run.line(&["warning:", "`min.insync.replicas=2` is set on a broker"]);
    run_with(&format!("{small} --set kafka.version=4.0.0"), &[("mine.yaml", &file)]).line(&["RF 3, min ISR 2"]);
}
