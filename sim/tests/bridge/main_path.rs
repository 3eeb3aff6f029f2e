//! The path from a cluster's files to a plan for its hosts. Each command comes from the output of the one before.

use std::path::Path;

use faultline_scenario::Scenario;

use crate::common::{all_output, assert_contains, assert_exit, errors, line_with, sim, sim_line, test_dir, write};

#[derive(Clone, Copy, PartialEq)]
enum Mode {
    ZooKeeper,
    Kraft,
}

/// Writes the brokers of three zones. The first three hosts have the voters.
fn write_cluster(dir: &Path, mode: Mode, brokers: u32) {
    let topics = "Topic: orders\tPartitionCount: 1\tReplicationFactor: 3\tConfigs:\n\
                  \tTopic: orders\tPartition: 0\tLeader: 1\tReplicas: 1,2,3\tIsr: 1,2,3\n";
    write(dir, "conf/topics.txt", topics);
    for id in 1..=brokers {
        let quorum = "controller.listener.names=CONTROLLER\ncontroller.quorum.voters=1@k1:9093,2@k2:9093,3@k3:9093";
        let rest = match mode {
            Mode::ZooKeeper => format!("\nbroker.id={id}\nzookeeper.connect=k1:2181,k2:2181,k3:2181"),
            Mode::Kraft if id <= 3 => {
                format!(",CONTROLLER://k{id}:9093\nnode.id={id}\nprocess.roles=broker,controller\n{quorum}")
            }
            Mode::Kraft => format!("\nnode.id={id}\nprocess.roles=broker\n{quorum}"),
        };
        let common = format!("broker.rack=az{}\ndefault.replication.factor=3\nmin.insync.replicas=2", id % 3);
        write(dir, &format!("conf/k{id}.properties"), format!("{common}\nlisteners=PLAINTEXT://k{id}:9092{rest}\n"));
    }
}

/// Runs the first command in `printed` that starts with `sim START` and has `part`, with `more` arguments.
#[track_caller]
fn follow(dir: &Path, printed: &str, (start, part): (&str, &str), more: &str) -> std::process::Output {
    // The program's name depends on how it was started, as in `cargo run -p sim --`.
    let printed = printed.replace("sim -- ", "sim ");
    let start = format!("sim {start}");
    let line = line_with(&printed, &[&start, part]);
    let command = line[line.find(&start).unwrap()..].split('`').next().unwrap();
    let words = shlex::split(&format!("{command} {more}")).expect("the command is quoted");
    sim(dir, &Vec::from_iter(words[1..].iter().map(String::as_str)))
}

/// Lists each server with its host and all of its settings.
fn servers(scenario: &Scenario) -> Vec<String> {
    let cluster = &scenario.cluster;
    let mut lines = vec![cluster.kafka.version.clone(), format!("{:?}", cluster.zookeeper.config)];
    for process in scenario.deployment().processes.iter().filter(|process| process.is_server()) {
        lines.push(format!("{} on {}", process.name, scenario.topology.host_name(process.host)));
    }
    lines.extend(cluster.kafka.quorum.iter().map(|quorum| format!("{:?}", (&quorum.config, quorum.of_brokers()))));
    lines.extend(cluster.kafka.brokers.iter().map(|broker| format!("{:?}", broker.config.values())));
    lines
}

fn ends_in_a_plan_for_the_imported_cluster(mode: Mode, brokers: u32) {
    let dir = test_dir();
    let dir = dir.path();
    write_cluster(dir, mode, brokers);
    let imported = assert_exit(&sim_line(dir, "import conf --kafka-version 3.9.1 -o staging.yaml"), 0);
    let own = Scenario::parse("", &std::fs::read_to_string(dir.join("staging.yaml")).unwrap()).unwrap();

    // The first eight seeds take no shortcuts.
    let seed = match (mode, brokers) {
        (Mode::ZooKeeper, _) => 32,
        (Mode::Kraft, 3) => 8,
        (Mode::Kraft, _) => 15,
    };
    let flags = format!("--deny split-brain --fault-budget none --seeds {seed}..{} --out found", seed + 1);
    let campaign = assert_exit(&follow(dir, &imported, ("fuzz", ""), &flags), 1);
    let found = line_with(&campaign, &["--real-hosts"]).split(' ').find(|word| word.ends_with(".flt")).unwrap();
    let reduced = replay::file::read(&dir.join(found)).unwrap().scenario;
    assert_ne!(servers(&reduced), servers(&own));
    assert_eq!(reduced.cluster.kafka.brokers.len() < brokers as usize, brokers > 9);

    let shrunk = assert_exit(&follow(dir, &campaign, ("shrink", "--real-hosts"), "--runs 2 --jobs 1"), 0);
    assert_contains(&assert_exit(&follow(dir, &shrunk, ("replay", ""), ""), 1), &["wo controllers"]);
    write(dir, "hosts.yaml", assert_exit(&follow(dir, &shrunk, ("bridge inventory", ""), ""), 0));
    let plan = follow(dir, &shrunk, ("bridge plan", ""), "");
    assert_contains(&assert_exit(&plan, 0), &["==> k"]);
    assert!(!errors(&plan).contains("your own cluster"), "the plan has the file's servers: {}", errors(&plan));
    let planned = line_with(&shrunk, &["bridge plan"]).split(' ').find(|word| word.ends_with(".flt")).unwrap();
    assert_eq!(servers(&replay::file::read(&dir.join(planned)).unwrap().scenario), servers(&own));

    if brokers == 10 {
        // A file that skips `--real-hosts` moves too.
        assert_exit(&sim_line(dir, &format!("shrink {found} --runs 2 --out plain.flt")), 0);
        let plan = all_output(&sim_line(dir, "bridge plan plain.flt --inventory hosts.yaml"));
        assert_contains(&plan, &["your own cluster: 10 brokers instead of 6", "==> k10.sh"]);
    }
}

#[test]
fn three_brokers_with_zookeeper() {
    ends_in_a_plan_for_the_imported_cluster(Mode::ZooKeeper, 3);
}

#[test]
fn ten_brokers_with_zookeeper() {
    ends_in_a_plan_for_the_imported_cluster(Mode::ZooKeeper, 10);
}

#[test]
fn thirty_six_brokers_with_zookeeper() {
    ends_in_a_plan_for_the_imported_cluster(Mode::ZooKeeper, 36);
}

#[test]
fn three_brokers_in_kraft_mode() {
    ends_in_a_plan_for_the_imported_cluster(Mode::Kraft, 3);
}

#[test]
fn ten_brokers_in_kraft_mode() {
    ends_in_a_plan_for_the_imported_cluster(Mode::Kraft, 10);
}

#[test]
fn thirty_six_brokers_in_kraft_mode() {
    ends_in_a_plan_for_the_imported_cluster(Mode::Kraft, 36);
}

#[test]
fn a_plan_says_when_real_hosts_lack_the_fault_that_a_failure_needs() {
    let dir = test_dir();
    let dir = dir.path();
    let scenario = "name: mine
topology: {sites: [a], hosts: {z: {site: a}, k1: {site: a}}}
cluster: {zookeeper: {servers: {1: {host: z}}}, kafka: {brokers: {1: {host: k1}}}}
workload: {topics: 1, partitions: 1, replication_factor: 1, records_per_second: 2, producers: [{host: z}], consumers: []}
phases: {faults: 5s}
schedule: {faults: [{at: 1s, for: 1s, fault: lose-disk, process: broker1}]}";
    write(dir, "mine.yaml", scenario);
    assert_exit(&sim_line(dir, "run mine.yaml --max-lost 0 --record loss.flt"), 1);
    for (over, warning) in [("ssh", "do not apply `lost disk of broker1`"), ("kubernetes", "workflow does nothing")] {
        write(dir, "hosts.yaml", assert_exit(&sim_line(dir, &format!("bridge inventory mine.yaml --over {over}")), 0));
        assert_contains(&errors(&sim_line(dir, "bridge plan loss.flt --inventory hosts.yaml")), &[warning]);
    }
}

#[test]
fn a_loss_of_unflushed_data_is_not_offered_for_real_hosts() {
    let dir = test_dir();
    let dir = dir.path();
    let scenario = "name: mine
topology: {sites: [a], hosts: {z: {site: a}, k1: {site: a}}}
cluster: {zookeeper: {servers: {1: {host: z}}}, kafka: {brokers: {1: {host: k1}}}}
workload: {topics: 1, partitions: 1, replication_factor: 1, records_per_second: 2, producers: [{host: z}], consumers: []}
phases: {faults: 5s}
schedule: {faults: [{at: 1s, for: 1s, fault: host-crash, host: k1, unsynced: lose}]}";
    write(dir, "mine.yaml", scenario);
    let campaign = assert_exit(&sim_line(dir, "survey mine.yaml --max-lost 0 --seeds 0..1 --out found"), 1);
    assert_contains(line_with(&campaign, &["  bridge  "]), &["real hosts cannot reproduce this", "unflushed data"]);
    assert!(!campaign.contains("--real-hosts"), "{campaign}");

    let refused = follow(dir, &campaign.replace(" replay ", " shrink "), ("shrink", ".flt"), "--real-hosts");
    assert_exit(&refused, 1);
    assert_contains(&errors(&refused), &["a host crash keeps the unflushed data", "nothing to shrink"]);
}
