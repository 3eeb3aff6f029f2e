//! Runs from a starting state, and the check before maintenance.

use std::path::Path;

use serde_json::{Value, json};

use crate::common::server::Server;
use crate::common::{
    assert_contains, assert_exit, assert_refused, errors, of_type, parse_lines, sim, sim_line, test_dir, text, write,
};

/// Writes three combined KRaft nodes and a broker, and a listing with one partition for each of `topics`: its name, its
/// properties, and the end of its line.
pub(super) fn write_cluster(directory: &Path, topics: &[(&str, &str, &str)]) {
    for id in 1..=4 {
        let roles = if id < 4 { "broker,controller" } else { "broker" };
        let voters = "controller.quorum.voters=1@k1:9093,2@k2:9093,3@k3:9093\ncontroller.listener.names=CONTROLLER";
        let own = format!("node.id={id}\nprocess.roles={roles}\nlisteners=PLAINTEXT://k{id}:9092\nbroker.rack=r{id}");
        write(directory, &format!("conf/{id}.properties"), format!("{own}\n{voters}\nmin.insync.replicas=2\n"));
    }
    let mut listing = String::new();
    for (name, configs, partition) in topics {
        listing += &format!("Topic: {name} PartitionCount: 1 ReplicationFactor: 3 Configs: {configs}\n");
        listing += &format!("Topic: {name} Partition: 0 {partition}\n");
    }
    write(directory, "conf/topics.txt", listing);
}

/// Returns the `maintenance` line for some faults.
fn check(directory: &Path, faults: &[&str], status: i32) -> Value {
    let mut words = vec!["run", "--cluster", "conf", "--kafka-version", "4.1.1", "--format", "json"];
    words.extend(faults.iter().flat_map(|fault| ["--fault", fault]));
    of_type(&parse_lines(&assert_exit(&sim(directory, &words), status)), "maintenance").clone()
}

pub(super) const HEALTHY: (&str, &str, &str) = ("__consumer_offsets", "", "Leader: 2 Replicas: 2,3,4 Isr: 2,3,4");

#[test]
fn a_stop_names_the_partitions_that_it_affects_and_what_to_wait_for() {
    let dir = test_dir();
    write_cluster(
        dir.path(),
        &[
            HEALTHY,
            ("full", "", "Leader: 1 Replicas: 1,2,3 Isr: 1,2,3"),
            ("lagging", "", "Leader: 2 Replicas: 1,2,3 Isr: 2,1"),
            ("last", "min.insync.replicas=1", "Leader: 1 Replicas: 1,3 Isr: 1"),
            ("risky", "min.insync.replicas=1,unclean.leader.election.enable=true", "Leader: 1 Replicas: 1,3 Isr: 1"),
            ("eligible", "", "Leader: 1 Replicas: 1,2,3 Isr: 1 Elr: 2 LastKnownElr:"),
            ("moving", "", "Leader: 1 Replicas: 1,2,4 Isr: 1,2 Adding Replicas: 4 Removing Replicas:"),
            ("single", "", "Leader: 1 Replicas: 1 Isr: 1"),
        ],
    );
    let stop = &check(dir.path(), &["stop broker1"], 1)["stops"][0];
    let expected = json!({
        "unclean_election": {"risky": [0]},
        "offline": {"last": [0], "single": [0]},
        "below_min_isr": {"eligible": [0], "lagging": [0], "moving": [0]},
    });
    assert_eq!(stop["affected"], expected);
    assert_eq!(stop["lacks_replicas"], json!({"single": [0]}));
    assert_eq!(stop["wait_for"]["4"]["partitions"], json!({"moving": [0]}));
    assert_eq!(stop["wait_for"]["4"]["is_being_added"], true);

    // The lagging broker may stop only where its replica is not needed to end an outage.
    let stop = &check(dir.path(), &["stop broker3"], 1)["stops"][0];
    assert_eq!(stop["affected"], json!({"below_min_isr": {"eligible": [0]}}));
    assert_eq!(stop["next_failure"]["4"], json!({"below_min_isr": 1}));
    let stop = &check(dir.path(), &["stop broker4"], 0)["stops"][0];
    assert_eq!(stop["already"], json!({"below_min_isr": {"eligible": [0]}}));
}

#[test]
fn an_offline_partition_counts_only_for_the_brokers_that_have_its_replicas() {
    let dir = test_dir();
    let healthy = ("__consumer_offsets", "", "Leader: 1 Replicas: 1,2,3 Isr: 1,2,3");
    write_cluster(dir.path(), &[healthy, ("stranded", "min.insync.replicas=1", "Leader: none Replicas: 4,3,2 Isr: 4")]);
    let stop = &check(dir.path(), &["stop broker3"], 1)["stops"][0];
    assert_eq!(stop["affected"], json!({"offline": {"stranded": [0]}}));
    assert_eq!(Vec::from_iter(stop["wait_for"].as_object().unwrap().keys()), ["4"]);

    let answer = check(dir.path(), &["stop broker1"], 0);
    assert_eq!(answer["stops"][0]["already"], json!({"offline": {"stranded": [0]}}));
    assert!(answer["simulation"]["write_stall_ns"].as_u64().unwrap() < 10_000_000_000, "{answer}");
    assert_contains(&answer["caveats"].to_string(), &["has every topic"]);
}

#[test]
fn no_damage_to_the_lines_of_an_unsafe_listing_makes_the_stop_safe() {
    let dir = test_dir();
    write_cluster(dir.path(), &[]);
    std::fs::remove_file(dir.path().join("conf/topics.txt")).unwrap();
    let lines = [
        "Topic: orders PartitionCount: 3 ReplicationFactor: 4 Configs: retention.ms=1000000,min.insync.replicas=3",
        "Topic: orders Partition: 0 Leader: 1 Replicas: 1,2,3,4 Isr: 1,2,3,4",
        "Topic: orders Partition: 1 Leader: 2 Replicas: 2,3,4,1 Isr: 2,4,1",
        "Topic: orders Partition: 2 Leader: 3 Replicas: 3,4,1,2 Isr: 3,4,1,2",
    ];
    let answer = |lines: &[&str]| {
        write(dir.path(), "topics.txt", lines.join("\n"));
        let output = sim(dir.path(), &["run", "--cluster", "conf", "topics.txt", "--fault", "stop broker4"]);
        assert!(matches!(output.status.code(), Some(1 | 2)), "{lines:?}: {}", text(&output));
        text(&output)
    };

    for (index, line) in lines.iter().enumerate() {
        let (start, rest) = line.split_at(line.len() * 2 / 3);
        let (before, after) = (&lines[..index], &lines[index + 1..]);
        answer(before);
        answer(&[before, &[start]].concat());
        answer(&[before, &["Error while executing topic command : Timed out"]].concat());
        answer(&[before, &[start, rest], after].concat());
        answer(&[before, &[&format!("\u{1b}[32m{line}")], after].concat());
        // The partitions after a gap still count.
        assert_eq!(answer(&[before, after].concat()).starts_with("UNSAFE"), index % 2 == 1);
    }
}

#[test]
fn a_listing_whose_command_leaves_topics_out_is_not_safe_and_gains_no_invented_topics() {
    let dir = test_dir();
    write_cluster(dir.path(), &[HEALTHY]);
    assert_eq!(check(dir.path(), &["stop broker4"], 0)["partitions"], 1);

    let listing = std::fs::read_to_string(dir.path().join("conf/topics.txt")).unwrap();
    for filter in ["--topic __consumer_offsets", "| grep offsets"] {
        write(dir.path(), "conf/topics.txt", format!("$ kafka-topics.sh --describe {filter}\n{listing}"));
        let answer = check(dir.path(), &["stop broker4"], 2);
        assert_contains(answer["headline"].as_str().unwrap(), &["topics.txt:1: this command lists only some topics"]);
    }
}

#[test]
fn an_unsafe_stop_is_a_finding_of_a_run_and_misses_the_goal_of_a_rolling_restart() {
    let dir = test_dir();
    write_cluster(dir.path(), &[HEALTHY, ("pair", "", "Leader: 1 Replicas: 1,4 Isr: 1,4")]);
    let run = ["run", "--cluster=conf", "--rate=4", "--fault=restart broker4", "--fault=delay broker2 1ms for 1s"];
    assert_contains(&assert_exit(&sim(dir.path(), &run), 1), &["FAIL", "planned stop took pair-0 out of service"]);
    let audit = "audit --cluster conf --survive rolling-restart --goal-only --seeds 1 --rate 2 --check";
    assert_contains(&assert_exit(&sim_line(dir.path(), audit), 1), &["GOAL MISSED", "pair-0"]);
}

#[test]
fn a_stall_has_its_cause_and_its_share_and_meets_the_gates() {
    let dir = test_dir();
    write_cluster(dir.path(), &[HEALTHY, ("orders", "", "Leader: 4 Replicas: 4,2,3 Isr: 4,2,3")]);
    let abrupt = "--set=controlled.shutdown.enable=false";
    let run = ["run", "--cluster=conf", "--rate=2", abrupt, "--fault=stop broker4 for 15s", "--max-outage=2s"];
    let answer = assert_exit(&sim(dir.path(), &run), 1);
    assert_contains(&answer, &["UNSAFE  In a simulation", "(in 3 of 3 simulated runs of a sample). "]);
}

#[test]
fn a_controlled_shutdown_in_zookeeper_mode_stalls_no_write_for_a_request_timeout() {
    let dir = test_dir();
    let scenario = Path::new(env!("CARGO_MANIFEST_DIR")).join("tests/data/questions/healthy-zookeeper.yaml");
    let output = sim(dir.path(), &["run", scenario.to_str().unwrap(), "--fault=stop broker2"]);
    assert_contains(&assert_exit(&output, 0), &["Writes stall for less than 1 s"]);
}

#[test]
fn overlapping_stops_and_a_stopped_voter_count() {
    let dir = test_dir();
    write_cluster(dir.path(), &[HEALTHY, ("orders", "", "Leader: 1 Replicas: 1,2,3 Isr: 1,2,3")]);
    check(dir.path(), &["stop broker3 for 10s", "stop broker4 at 90s for 10s"], 0);
    let together = check(dir.path(), &["stop broker3 for 10s", "stop broker4 at 25s for 10s"], 1);
    assert_eq!(together["stops"][1]["affected"], json!({"below_min_isr": {"__consumer_offsets": [0]}}));

    write_cluster(dir.path(), &[HEALTHY, ("orders", "min.insync.replicas=1", "Leader: 4 Replicas: 1,4 Isr: 4")]);
    let stop = &check(dir.path(), &["stop broker2"], 1)["stops"][0];
    assert_eq!((&stop["affected"], &stop["quorum_margin"]), (&json!({}), &Value::Null));
    assert_eq!(stop["quorum"]["stopped"], json!([1]));
}

#[test]
fn unknown_replicas_that_may_be_too_few_leave_the_verdict_open() {
    let dir = test_dir();
    write_cluster(dir.path(), &[("orders", "", "Leader: 1 Replicas: 1,2,3 Isr: 1,2,3")]);
    let line = check(dir.path(), &["stop broker3 broker4"], 2);
    assert_eq!(line["verdict"], "CANNOT JUDGE", "{line}");
    assert_contains(line["headline"].as_str().unwrap(), &["__consumer_offsets"]);
}

#[test]
fn the_audit_simulates_the_replicas_that_are_behind_today() {
    let dir = test_dir();
    write_cluster(
        dir.path(),
        &[
            HEALTHY,
            ("orders", "", "Leader: 2 Replicas: 1,2,3 Isr: 2,3"),
            ("b", "", "Leader: 1 Replicas: 1,2,3 Isr: 1,2,3"),
        ],
    );
    let audit =
        "audit --cluster conf --kafka-version 4.1.1 --survive rolling-restart --max-outage 5s --seeds 1 --goal-only";
    let printed = assert_exit(&sim_line(dir.path(), &format!("{audit} --check")), 1);
    assert_contains(&printed, &["GOAL MISSED", "Get broker 1 back into every ISR"]);
    assert!(!printed.contains("None found"), "{printed}");
}

#[test]
fn a_state_survives_replay_and_shrinking() {
    let dir = test_dir();
    let run = "run stop-with-a-replica-behind --rate 2 --max-outage 10s --record behind.flt";
    let printed = assert_exit(&sim_line(dir.path(), run), 1);
    assert_contains(&printed, &["start      1 partition under-replicated", "The ISR had 1 member"]);
    assert_contains(&text(&sim_line(dir.path(), "replay behind.flt")), &["1 partition under-replicated"]);

    sim_line(dir.path(), "shrink behind.flt --runs 40");
    let shrunk = std::fs::read_to_string(dir.path().join("behind.min.yaml")).unwrap();
    assert_contains(&shrunk, &["\nstart:", "lag: {3: 2GB}"]);
}

#[test]
fn a_listing_is_checked_by_itself_and_next_to_another_cluster() {
    let dir = test_dir();
    let heading = "Topic: t PartitionCount: 1 ReplicationFactor: 2 Configs:\nTopic: t Partition: 0";
    write(dir.path(), "t.txt", format!("{heading} Leader: 1001 Replicas: 1001,1002 Isr: 1001\n"));
    let stop = |files: &str, broker: &str, status| {
        let words = ["run", "--fault", &format!("stop {broker}"), "--cluster"].map(str::to_owned);
        assert_exit(&sim(dir.path(), &Vec::from_iter(words.iter().map(String::as_str).chain(files.split(' ')))), status)
    };
    assert!(stop("t.txt", "broker1001", 1).starts_with("UNSAFE  Stopping broker 1001 leaves 1 partition offline"));
    let open = stop("t.txt", "broker1002", 2);
    assert!(open.starts_with("CANNOT JUDGE") && !open.contains("zone") && !open.contains("Margin"), "{open}");

    let broker = |id: u16, ensemble: &str| {
        format!(
            "  k{id}: {{image: confluentinc/cp-kafka, environment: {{KAFKA_BROKER_ID: {id}, KAFKA_ZOOKEEPER_CONNECT: {ensemble}}}}}\n"
        )
    };
    let servers = "services:\n  a: {image: zookeeper}\n  b: {image: zookeeper}\n";
    write(dir.path(), "compose.yaml", [servers, &broker(1001, "a"), &broker(1002, "a"), &broker(8, "b")].concat());
    assert!(stop("compose.yaml t.txt", "broker1001", 1).starts_with("UNSAFE"));
}

#[test]
fn the_stop_of_a_broker_that_has_left_no_trace_does_not_suggest_another() {
    let dir = test_dir();
    write_cluster(dir.path(), &[HEALTHY]);
    let cluster = Server::start(dir.path(), &["three-zones", "--topic=orders:1"]);
    let live = format!("--bootstrap-server={}", cluster.broker("1"));
    for source in [&live, "--cluster=conf", "--cluster=conf/topics.txt"] {
        let refused = sim(dir.path(), &["run", source, "--fault=stop broker9"]);
        assert_refused(&refused, "broker 9 is down already or does not exist");
        assert!(!errors(&refused).contains("did you mean"), "{refused:?}");
    }
}
