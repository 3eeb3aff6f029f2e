//! Overriding settings (`--set`), site failures (`--cut`), and flags that all commands share.

use clap::CommandFactory;
use sim::cli::args::Cli;

use crate::common::{all_output, assert_contains, assert_exit, assert_refused, sim, sim_line, test_dir, text, write};

/// Runs a command line whose words contain no spaces. Returns the exit status, and stdout followed by stderr.
pub(crate) fn typed(line: &str) -> (Option<i32>, String) {
    let output = sim_line(test_dir().path(), line);
    (output.status.code(), all_output(&output))
}

const SMALL: &str = "--topics 1 --partitions 2 --rate 10";
const FILES: &str = concat!(env!("CARGO_MANIFEST_DIR"), "/../scenarios/library/stretch-cluster");

#[test]
fn set_changes_a_run_and_is_repeated_in_follow_up_commands() {
    let (status, printed) = typed(&format!("run acks-1-loss {SMALL} --set linger.ms=7 --wan 20ms"));
    assert_eq!(status, Some(1), "{printed}");
    assert_contains(&printed, &["linger.ms=7 (was 0)", "wan=20ms (was 15ms)", "acks-1-loss --wan 20ms --set"]);
    assert_contains(&printed.replace('\'', ""), &["--set linger.ms=7"]);
    let (status, printed) = typed(&format!("run acks-1-loss {SMALL} --set acks=all"));
    assert_eq!(status, Some(0), "acks=all must prevent the loss: {printed}");
}

#[test]
fn every_command_that_takes_a_scenario_applies_set() {
    for command in [
        "--seed 1",
        "run three-zones",
        "survey three-zones",
        "report three-zones",
        "explain three-zones",
        "diff three-zones",
        "shrink --scenario three-zones --seed 0",
        "fuzz",
        "fuzz --scenario three-zones",
        "outcomes",
        "compare three-zones two-sites-witness",
        "dr",
        "export --to shell three-zones",
        "scenarios show three-zones",
        "scenarios settings",
        "defects hunt no-min-isr",
    ] {
        let (status, printed) = typed(&format!("{command} --set min.insync.replica=1"));
        assert_eq!(status, Some(2), "{command}: {printed}");
        assert_contains(&printed, &["--set min.insync.replica=1", "did you mean `min.insync.replicas`?"]);
    }
}

#[test]
fn set_applies_to_imported_files() {
    let imported = sim(test_dir().path(), &["import", FILES, "--set", "min.insync.replicas=2"]);
    assert_contains(&text(&imported), &["# changed: min.insync.replicas=2 (was 3)", "min.insync.replicas: 2"]);
}

#[test]
fn import_flags_also_change_a_scenario() {
    let (_, printed) = typed("scenarios settings three-zones --kafka-version 3.9.1 --wan 3ms --replication-factor 2");
    // The version also sets its defaults: `linger.ms` has been 5 only since 4.0.
    assert_contains(
        &printed,
        &["\nkafka.version=3.9.1\n", "\nlinger.ms=0\n", "\nwan=3ms\n", "\nreplication.factor=2\n"],
    );
    let (status, printed) = typed("run three-zones --replication-factor 4");
    assert_eq!(status, Some(2));
    assert_contains(&printed, &["--replication-factor", "4 replicas need 4 brokers"]);
}

#[test]
fn an_experiment_takes_variables_and_settings() {
    let dir = test_dir();
    write(dir.path(), "drill.sh", "tc qdisc add dev eth0 root netem delay $rate\nsleep 5\n");
    let imported = sim(dir.path(), &["import", "drill.sh", "--set", "rate=70ms", "--set", "producer.acks=1"]);
    assert_contains(&all_output(&imported), &["delay: 70ms", "acks: 1", "records_per_second: 200"]);
}

#[test]
fn one_flag_fails_a_zone_in_each_way() {
    for (flags, fault) in [
        ("--cut forever --cut-site zone-b", "permanent: wan: cut zone-b <-> zone-a+zone-c"),
        ("--cut 5s --cut-site zone-b --cut-peer zone-c", "cut zone-b <-> zone-c"),
        ("--cut 5s --cut-site zone-b --cut-kind one-way", "zone-b -> zone-a+zone-c"),
        ("--cut 5s --cut-site zone-b --cut-kind slow", "500ms"),
        ("--cut forever --cut-site zone-b --cut-kind power-loss", "kafka2.b"),
    ] {
        let (status, printed) = typed(&format!("run three-zones -v {SMALL} {flags}"));
        assert_eq!(status, Some(0), "{flags}: {printed}");
        let schedule: Vec<&str> = printed.lines().filter(|line| line.contains(" at +10.000")).collect();
        assert_contains(&schedule.join("\n"), &[fault]);
    }
}

#[test]
fn shared_flags_are_spelled_alike_in_all_commands() {
    fn check(command: &clap::Command) {
        for flag in command.get_arguments() {
            let place = format!("{} --{}", command.get_name(), flag.get_long().unwrap_or_default());
            match flag.get_long() {
                Some("out" | "output") => {
                    let spelling = (flag.get_short(), flag.get_long(), flag.get_all_aliases());
                    assert_eq!(spelling, (Some('o'), Some("out"), Some(vec!["output"])), "{place}");
                }
                Some("seeds") => {
                    assert!(flag.get_default_values().iter().all(|it| it.to_string_lossy().contains("..")), "{place}");
                }
                Some("seed" | "format" | "jobs" | "page") if command.get_name() != "import" => {
                    let misplaced = [Some("Chaos experiments from other tools"), Some("Your own cluster")];
                    assert!(!misplaced.contains(&flag.get_help_heading()), "{place}");
                }
                _ => {}
            }
        }
        command.get_subcommands().for_each(check);
    }
    check(&Cli::command());
}

#[test]
fn a_fault_may_rely_on_the_flags_that_resize_the_workload() {
    let directory = test_dir();
    let run = |topics: &str, fault: &str| {
        let words = ["run", "three-zones", "--seed=0", "--rate=1", "--partitions=1", topics, "--fault", fault];
        sim(directory.path(), &words)
    };
    assert_exit(&run("--topics=1", "add-partitions topic=topic-0 count=2"), 0);
    assert_exit(&run("--topics=3", "pause leader-of topic-2-0 for 2s"), 0);
    assert_refused(&run("--topics=1", "add-partitions topic=topic-0 count=1"), "above the topic's 1");
}
