//! The shipped scenarios meet their expectations, and the planted bugs are found.

use std::process::{Command, Output};

use faultline_guest::{Check, Failure};

fn path(scenario: &str) -> String {
    format!("{}/scenarios/{scenario}.yaml", env!("CARGO_MANIFEST_DIR"))
}

fn check(scenario: &str) -> Check {
    example_scheduler::guests().check().scenario(path(scenario).as_str()).jobs(1)
}

fn failure(check: Check) -> Failure {
    let dir = tempfile::tempdir().unwrap();
    check.output_dir(dir.path()).run().unwrap().expect("a seed fails")
}

/// Runs seed 1 of a scenario in a new process. `Check` would run it three times, which is slow for the long scenarios.
fn run(scenario: &str, arguments: &[&str]) -> Output {
    let mut command = Command::new(env!("CARGO_BIN_EXE_example-scheduler"));
    command.args(["run", &path(scenario), "--seed", "1"]).args(arguments).output().unwrap()
}

#[track_caller]
fn assert_success(output: &Output) {
    let [stdout, stderr] = [&output.stdout, &output.stderr].map(|bytes| String::from_utf8_lossy(bytes));
    assert!(output.status.success(), "{stdout}{stderr}");
}

#[test]
fn a_new_leader_takes_over_after_a_crash() {
    assert_success(&run("master-crash", &[]));
}

#[test]
fn tasks_finish_despite_delay_loss_and_a_partition() {
    assert_success(&run("partition", &[]));
}

#[test]
fn the_tasks_of_a_lost_worker_are_rescheduled() {
    assert_success(&run("lost-worker", &[]));
}

// Acceptance C50
#[test]
fn only_the_inverted_probe_evicts_a_healthy_worker() {
    check("blocked-heartbeats").assert_passes();
    let failure = failure(check("blocked-heartbeats").set("guest.inverted_probe", true).shrink_runs(0));
    assert!(failure.what.contains("no false positive"), "{failure}");
}

// Acceptance C50
#[test]
fn the_inverted_probe_never_detects_a_lost_worker() {
    let output = run("lost-worker", &["--set", "guest.inverted_probe=true", "--format", "json"]);
    assert_eq!(output.status.code(), Some(1));
    assert!(!String::from_utf8(output.stdout).unwrap().contains("evicts"));
}

#[test]
fn generated_faults_violate_no_invariant() {
    check("chaos").seeds(0..10).assert_passes();
}

#[test]
fn an_early_acknowledgement_loses_a_task_in_some_schedules_and_one_fault_suffices() {
    let buggy = || check("chaos").set("guest.early_ack", true);
    let failure = failure(buggy().seeds(0..10).shrink_runs(12));
    assert_eq!(failure.invariant, "guest.no-lost-task", "{failure}");
    assert!(failure.seed > 0, "the bug must not show in every schedule");
    assert_eq!(failure.shrunk.expect("the failure shrinks").faults.len(), 1);
}

#[test]
fn golden_fingerprint_is_the_same_in_five_processes() {
    const FINGERPRINT: &str = "cc2210182193be55";
    for _ in 0..5 {
        let output = run("chaos", &["--format", "json", "--no-observations"]);
        assert_success(&output);
        let stdout = String::from_utf8(output.stdout).unwrap();
        let result: serde_json::Value = serde_json::from_str(stdout.lines().last().unwrap()).unwrap();
        assert_eq!(result["fingerprint"], FINGERPRINT, "{result}");
    }
}
