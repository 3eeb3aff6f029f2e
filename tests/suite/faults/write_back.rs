//! A power loss spares the data that the kernel has written back.

use models::time::Span;
use scenarios::Scenario;
use scenarios::schedule::Schedule;
use sim::report::answer::Answer;
use sim::run::Run;

use crate::{failures, parse, replaced};

/// One replica, which gets five records a second.
const CLUSTER: &str = "
name: write-back
topology:
  sites: [lab]
  hosts: {kafka: {site: lab, disk: {}}, other: {site: lab}}
cluster:
  kafka:
    mode: kraft
    options: {log.dirs: /data}
    controllers: {101: other}
    brokers: {1: kafka}
workload:
  topics: [{name: orders, assignment: [[1]]}]
  records_per_second: 5
  producers: [{host: other}]
  consumers: []
phases: {faults: 130s, quiet_hold: 10s}
schedule:
  faults:
    - {at: 120s, for: 5s, fault: host-crash, host: kafka, unsynced: lose}
";

fn scenario(disk: &str, fault: &str) -> Scenario {
    let text = replaced(CLUSTER, &[("disk: {}", &format!("disk: {{{disk}}}"))]);
    parse(&if fault.is_empty() { text } else { format!("{text}    - {{{fault}}}\n") })
}

/// Returns the seconds of traffic that the power loss costs.
fn lost_seconds(scenario: &Scenario) -> u64 {
    let (_, answer) = Answer::of_run(Run::new(scenario.clone(), 1, &Schedule::draw(scenario, 1)));
    answer.impact.lost_records() / 5
}

#[test]
fn a_power_loss_takes_only_the_records_that_are_younger_than_the_write_back() {
    for (disk, fault, seconds) in [
        ("", "", 34..=36),
        ("write_back: 10s", "", 9..=11),
        ("write_back: never", "", 120..=150),
        ("", "at: 10s, for: 120s, fault: stop, process: producer-lab-1", 0..=0),
        // The page cache outlives the process, and is written back without it.
        ("", "at: 60s, for: 70s, fault: kill, process: broker1", 0..=0),
        ("", "at: 90s, for: 40s, fault: stall-disk, host: kafka", 64..=66),
        ("", "at: 30s, for: 40s, fault: stall-disk, host: kafka", 34..=36),
        ("", "at: 60s, for: 70s, fault: fail-disk, host: kafka", 34..=36),
        ("", "at: 60s, for: 70s, fault: fail-disk, host: kafka, dir: /data", 34..=36),
    ] {
        let lost = lost_seconds(&scenario(disk, fault));
        assert!(seconds.contains(&lost), "disk {{{disk}}}, fault {{{fault}}}: {lost} s");
    }
}

#[test]
fn zookeeper_without_force_sync_keeps_its_old_transactions() {
    let changes = [
        ("  kafka:\n    mode: kraft\n", "  zookeeper: {servers: {1: zk}, options: {forceSync: 'no'}}\n  kafka:\n"),
        ("    controllers: {101: other}\n", ""),
        ("{kafka: {site: lab, disk: {}},", "{kafka: {site: lab}, zk: {site: lab},"),
        ("host: kafka,", "host: zk,"),
    ];
    let mut has_lost = false;
    let finished = crate::watch(&parse(&replaced(CLUSTER, &changes)), 1, |seen| {
        has_lost |= matches!(seen.what, models::observation::Observation::Down { lossy: true, .. });
    });
    assert_eq!((has_lost, failures(&finished)), (false, Vec::new()));
}

#[test]
fn the_key_survives_a_round_trip_and_a_stored_scenario_without_it_has_no_write_back() {
    let write_back = |scenario: &Scenario| scenario.topology.hosts[0].disk.write_back;
    for (disk, expected) in [("", Some(35)), ("write_back: 2s", Some(2)), ("write_back: never", None)] {
        assert_eq!(write_back(&parse(&scenario(disk, "").to_yaml())), expected.map(Span::from_secs));
    }
    assert!(Scenario::parse("test.yaml", &CLUSTER.replace("disk: {}", "disk: {write_back: soon}")).is_err());

    let stored = serde_json::to_string(&scenario("", "")).unwrap();
    let older = replaced(&stored, &[(r#","write_back":35000000000"#, "")]);
    assert_eq!(write_back(&serde_json::from_str(&older).unwrap()), None);
}
