//! The example's scenarios, run through its executable and through `Guests::check`.

use std::path::Path;
use std::process::Command;
use std::time::Duration;

use example_gateway::guests;
use faultline_guest::Check;
use serde_json::Value;
use tempfile::{TempDir, tempdir};

const SECOND: Duration = Duration::from_secs(1);
/// Upper bound on the network round trips that separate two timers.
const SLACK: Duration = Duration::from_millis(20);

fn scenario(file: &str) -> String {
    format!("{}/scenarios/{file}", env!("CARGO_MANIFEST_DIR"))
}

/// The output of `run --format json`.
struct Run {
    lines: Vec<Value>,
    /// The working directory, which receives replay files and journals.
    directory: TempDir,
}

impl Run {
    fn new(file: &str, options: &[&str]) -> Self {
        let directory = tempdir().unwrap();
        let mut command = Command::new(env!("CARGO_BIN_EXE_example-gateway"));
        command.current_dir(&directory).args(["run", file, "--format", "json"]).args(options);
        let output = command.output().unwrap();
        assert!(matches!(output.status.code(), Some(0 | 1)), "{}", String::from_utf8_lossy(&output.stderr));
        let lines = serde_json::Deserializer::from_slice(&output.stdout).into_iter().map(Result::unwrap).collect();
        Self { lines, directory }
    }

    /// Runs a shipped scenario with other faults.
    fn with_faults(base: &str, faults: &str) -> Self {
        let directory = tempdir().unwrap();
        let file = directory.path().join("variant.yaml");
        std::fs::write(&file, format!("base: {:?}\nschedule: {{faults: [{faults}]}}\n", scenario(base))).unwrap();
        Self::new(file.to_str().unwrap(), &[])
    }

    fn of_type(&self, kind: &str) -> impl Iterator<Item = &Value> {
        self.lines.iter().filter(move |line| line["type"] == kind)
    }

    fn field(&self, kind: &str, field: &str) -> &Value {
        &self.of_type(kind).next().unwrap()[field]
    }

    fn status(&self) -> &str {
        self.field("summary", "status").as_str().unwrap()
    }

    /// Returns whether each expectation was met, in the scenario's order.
    fn met(&self) -> Vec<bool> {
        self.of_type("expectation").map(|line| line["met"].as_bool().unwrap()).collect()
    }

    /// Returns the times, from the end of the warm-up, at which guests reported this event or counter.
    fn times(&self, text_or_name: &str) -> Vec<Duration> {
        let time = |value: &Value| Duration::from_nanos(value.as_u64().unwrap());
        let matches = |line: &&Value| ["text", "name"].iter().any(|key| line["what"]["report"][key] == text_or_name);
        let warm_up = time(self.field("run", "warm_up_ns"));
        self.of_type("observation").filter(matches).map(|line| time(&line["at"]) - warm_up).collect()
    }
}

#[track_caller]
fn assert_about(measured: Duration, expected: Duration) {
    assert!(measured.abs_diff(expected) < SLACK, "measured {measured:?}, expected {expected:?}");
}

// Acceptance E17
#[test]
fn one_instance_deviates() {
    let run = Run::new(&scenario("one-instance.yaml"), &[]);
    assert_eq!((run.status(), run.met()), ("fail", vec![false, false]));
    assert_eq!(run.field("end", "exit"), 1);
}

// Acceptance E19
#[test]
fn two_instances_pass() {
    let run = Run::new(&scenario("two-instances.yaml"), &[]);
    assert_eq!((run.status(), run.met()), ("pass", vec![true, true]));
}

// Acceptance E15
#[test]
fn the_gateway_waits_ten_seconds_for_a_hung_upstream_and_then_uses_the_next() {
    let run = Run::new(&scenario("hung-instance.yaml"), &[]);
    assert_eq!(run.met(), [true, true, true, false]);

    let second_hangs = Run::with_faults("two-instances.yaml", "{at: 0s, for: 20s, fault: pause, process: data2}");
    assert_eq!((second_hangs.status(), second_hangs.times("upstream-failure")), ("pass", vec![]));
}

// Acceptance E20
#[test]
fn the_keeper_passes_only_if_it_polls_before_the_second_test() {
    let passes = |seed: u64| {
        let run = Run::new(&scenario("keeper.yaml"), &["--seed", &seed.to_string()]);
        let started = run.times("started show on port 8091")[0];
        assert!(started < SECOND * 5 + SLACK, "seed {seed}: {started:?}");
        if started.abs_diff(SECOND * 2) > SLACK {
            assert_eq!(run.status() == "pass", started < SECOND * 2, "seed {seed}: {started:?}");
        }
        run.status() == "pass"
    };
    let outcomes: Vec<bool> = (0..12).map(passes).collect();
    assert!(outcomes.contains(&true) && outcomes.contains(&false), "{outcomes:?}");

    guests()
        .check()
        .scenario(Path::new("scenarios/keeper.yaml"))
        .set("guest.pause_seconds", 6)
        .seeds(0..12)
        .assert_passes();
}

// Acceptance E16
#[test]
fn the_keeper_polls_every_five_seconds_and_uses_the_next_port() {
    let kill = "{at: 0s, for: forever, fault: kill, process: data1}";
    let first = Run::with_faults("keeper.yaml", kill).times("started data on port 8081")[0];
    let at = (first + SECOND).as_millis();
    let run = Run::with_faults("keeper.yaml", &format!("{kill}, {{at: {at}ms, for: 1s, fault: kill, process: agent}}"));
    assert_about(run.times("started data on port 8082")[0], first + SECOND * 5);
    // No more are started: `show` never lost its instance, and later polls find the new `data`.
    assert_eq!(run.times("instance-started").len(), 2);
}

// Acceptance E16
#[test]
fn the_keeper_waits_one_second_for_a_connection() {
    let run = Run::with_faults("keeper.yaml", "{at: 0s, for: 20s, fault: cut, between: [ops, app]}");
    let timeouts = run.times("connect-timeout");
    assert_about(timeouts[1] - timeouts[0], SECOND);
}

// Acceptance E17, E18, E19
#[test]
fn the_chaos_toolkit_experiment_runs_on_guests_and_writes_a_journal() {
    for (system, status) in [("one-instance.yaml", "fail"), ("two-instances.yaml", "pass")] {
        let system = scenario(system);
        let options = ["--on", &system, "--journal", "journal.json"];
        let run = Run::new(&scenario("experiment.json"), &options);
        assert_eq!(run.status(), status);

        let journal = std::fs::read(run.directory.path().join("journal.json")).unwrap();
        let journal: Value = serde_json::from_slice(&journal).unwrap();
        let actions: Vec<&Value> = journal["run"].as_array().unwrap().iter().map(|action| &action["status"]).collect();
        assert_eq!(actions, ["succeeded", "succeeded"]);
        let held = ["before", "after"].map(|moment| journal["steady_states"][moment]["steady_state_met"].as_bool());
        assert_eq!(
            (held, journal["deviated"].as_bool()),
            ([Some(true), Some(status == "pass")], Some(status == "fail"))
        );
    }
}

fn chaos(directory: &TempDir) -> Check {
    guests().check().scenario(Path::new("scenarios/chaos.yaml")).output_dir(directory.path())
}

#[test]
fn the_services_recover_from_generated_faults() {
    chaos(&tempdir().unwrap()).seeds(0..20).assert_passes();
}

#[test]
fn ejecting_upstreams_permanently_is_found_and_shrunk() {
    let directory = tempdir().unwrap();
    let buggy = || chaos(&directory).set("guest.eject_failed", true);
    let failure = buggy().seeds(0..20).run().unwrap().expect("a seed finds the bug");
    assert_eq!(failure.invariant, "guest.recovers");
    assert!(failure.seed > 0, "the bug needs particular faults, so the first seed passes");
    let faults = failure.shrunk.expect("the failure shrinks").faults.len();
    assert!((1..=2).contains(&faults), "{faults} faults");
}

#[test]
fn golden_fingerprint_is_the_same_in_five_processes() {
    for _ in 0..5 {
        let run = Run::new(&scenario("chaos.yaml"), &["--seed", "3"]);
        assert_eq!(run.status(), "degraded");
        assert_eq!(run.field("end", "fingerprint"), "4045e0cc76574760");
    }
}
