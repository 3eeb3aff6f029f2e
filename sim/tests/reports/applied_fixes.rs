//! A fix's figures are those of the edited files, and it leaves out nothing that goes with its settings.

use std::path::Path;

use serde_json::{Value, json};

use crate::common::{
    FIX_RERUNS, apply_edits, assert_contains, assert_exit, command, of_type, parse_lines, test_dir, write,
};

/// Two clusters of which only MirrorMaker's file knows.
const MIRROR: &str = "clusters=A,B\nA.bootstrap.servers=A_host1:9092,A_host2:9092,A_host3:9092\n\
                      B.bootstrap.servers=b1:9092,b2:9092,b3:9092\nA->B.enabled=true\n";

/// Runs a command with one fault, and returns its JSON lines. It searches fixes if `reruns` allows.
#[track_caller]
fn run(directory: &Path, options: &str, fault: &str, reruns: &str, status: i32) -> Vec<Value> {
    let mut sim = command(directory);
    sim.args(["run", "--seed=0", "--format=json", "--no-observations", "--fault", fault]);
    sim.args(options.split(' ')).env(FIX_RERUNS, reruns);
    parse_lines(&assert_exit(&sim.output().unwrap(), status))
}

#[test]
fn a_fix_that_meets_a_known_bug_is_offered_with_the_upgrade() {
    let directory = test_dir();
    let inputs = Path::new(env!("CARGO_MANIFEST_DIR")).join("tests/data/acks-one");
    for name in ["docker-compose.yml", "producer.properties", "topics.txt"] {
        write(directory.path(), &format!("conf/{name}"), std::fs::read_to_string(inputs.join(name)).unwrap());
    }
    let (options, fault) = ("--cluster conf --rate 10 --max-lost 0", "cut broker1 broker2,broker3,zk1");

    let lines = run(directory.path(), options, fault, "3", 1);
    let fix = of_type(&lines, "fix");
    assert_eq!(fix["set"], json!(["producer.acks=all"]));
    assert_eq!(
        [&fix["still_missed"], &fix["known_bugs"]],
        [&json!(["an invariant"]), &json!(["hw-before-truncation"])]
    );
    assert_contains(fix["text"].as_str().unwrap(), &["KAFKA-14704", "is fixed in 3.4.1"]);
    assert_eq!(of_type(&lines, "class")["class"], "weakness");
    assert_contains(of_type(&lines, "class")["evidence"].as_str().unwrap(), &["with hw-before-truncation fixed"]);

    apply_edits(directory.path(), fix);
    assert_eq!(of_type(&run(directory.path(), options, fault, "0", 1), "summary")["lost_records"], 0);
}

#[test]
fn the_price_of_synced_offsets_is_that_of_the_edited_files() {
    let directory = test_dir();
    write(directory.path(), "conf/mm2.properties", MIRROR);
    write(directory.path(), "conf/consumer.properties", "bootstrap.servers=A_host1:9092\ngroup.id=billing\n");
    let options = "--cluster conf --topics 1 --rate 3 --deny skipped-records";

    let lines = run(directory.path(), options, "fail-over B", "2", 1);
    let fix = of_type(&lines, "fix");
    let files = Vec::from_iter(fix["edits"].as_array().unwrap().iter().map(|edit| &edit["file"]));
    assert_eq!(files, ["conf/consumer.properties", "conf/mm2.properties"]);
    assert_contains(fix["text"].as_str().unwrap(), &["auto.offset.reset=earliest in the consumers. "]);

    apply_edits(directory.path(), fix);
    let after = run(directory.path(), options, "fail-over B", "0", 0);
    let cost = fix["costs"].as_array().unwrap().iter().find(|cost| cost["figure"] == "reread_records").unwrap();
    assert_eq!(cost["after"], of_type(&after, "summary")["reread_records"]);
}

#[test]
fn a_shorter_session_of_brokers_keeps_three_heartbeats() {
    let options = "three-zones --topics 1 --rate 3 --kafka-version 4.1.1 --max-outage 6s";
    let lines = run(test_dir().path(), options, "kill broker1 for 20s", "2", 1);
    let both = ["broker.session.timeout.ms=4000", "broker.heartbeat.interval.ms=1333"];
    assert_eq!(of_type(&lines, "fix")["set"], json!(both));
}

#[test]
fn more_replicas_for_a_mirrors_copies_name_its_internal_topics() {
    let directory = test_dir();
    let factors = "replication.factor=1\ncheckpoints.topic.replication.factor=1\n";
    write(directory.path(), "conf/mm2.properties", format!("{MIRROR}{factors}"));

    let options = "--cluster conf --topics 1 --partitions 3 --rate 3 --max-mirror-lag 40s";
    let lines = run(directory.path(), options, "kill b.broker1 for 60s", "2", 1);
    let fix = of_type(&lines, "fix");
    assert_eq!(fix["set"], json!(["mirror.replication.factor=3"]));
    assert_contains(&fix["hazards"].to_string(), &["can still stop it: checkpoints.topic.replication.factor=1. "]);
}

#[test]
fn a_file_that_turns_idempotence_off_gets_it_back_with_acks_all_as_the_rerun_does() {
    let directory = test_dir();
    let inputs = Path::new(env!("CARGO_MANIFEST_DIR")).join("tests/data/acks-one");
    for name in ["docker-compose.yml", "topics.txt"] {
        write(directory.path(), &format!("conf/{name}"), std::fs::read_to_string(inputs.join(name)).unwrap());
    }
    write(directory.path(), "conf/producer.properties", "acks=1\nenable.idempotence=false\n");

    let options = "--cluster conf --kafka-version 3.9.1 --rate 3 --max-lost 0";
    let lines = run(directory.path(), options, "cut broker1 broker2,broker3,zk1", "2", 1);
    let edits = of_type(&lines, "fix")["edits"].as_array().unwrap();
    assert_eq!(Vec::from_iter(edits.iter().map(|edit| &edit["text"])), ["acks=all", "enable.idempotence=true"]);
}
