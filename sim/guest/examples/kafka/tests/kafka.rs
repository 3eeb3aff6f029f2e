//! samsa against simulated brokers under faults.

use std::process::Command;

use example_kafka::guests;
use serde_json::Value;

const ISOLATED_LEADER: &str = "scenarios/isolated-leader.yaml";

#[test]
fn with_acks_all_every_acknowledged_order_is_read() {
    for scenario in [ISOLATED_LEADER, "scenarios/killed-leader.yaml", "scenarios/generated.yaml"] {
        guests().check().scenario(scenario).seeds(0..2).assert_passes();
    }
}

#[test]
fn with_acks_1_an_isolated_leader_loses_acknowledged_orders() {
    let check = guests().check().scenario(ISOLATED_LEADER).set("guest.acks", 1).shrink_runs(0);
    let failure = check.run().unwrap().expect("the run fails");
    assert_eq!(failure.invariant, "guest.acknowledged-orders-are-read", "{failure}");
}

/// Each process has other hash seeds and another wall clock, and samsa uses both.
#[test]
fn golden_fingerprint_is_the_same_in_five_processes() {
    for _ in 0..5 {
        let output = Command::new(env!("CARGO_BIN_EXE_example-kafka"))
            .args(["run", ISOLATED_LEADER, "--seed", "1", "--format", "json", "--no-observations"])
            .output()
            .unwrap();
        assert!(output.status.success(), "{output:?}");
        let stdout = String::from_utf8(output.stdout).unwrap();
        let end: Value = serde_json::from_str(stdout.lines().last().unwrap()).unwrap();
        assert_eq!(end["fingerprint"], "0c64a9df013d1b93");
    }
}
