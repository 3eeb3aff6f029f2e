//! The failures of a program that the runtime reports to its deployer.

use faultline_types::id::ProcessId;

use super::world::World;

/// Runs a program, and compares the first line of each report. Returns all their text.
#[track_caller]
fn assert_reports(method: &str, expected: &[&str]) -> Option<String> {
    let mut world = World::new(0, &[&format!("IncidentCases {method}")])?;
    let reports = world.run_until(60_000).lines(0);
    assert_eq!(Vec::from_iter(reports.iter().filter_map(|it| it.lines().next())), expected);
    Some(reports.concat())
}

#[test]
fn a_dead_thread_and_a_halt_are_reported_with_their_stacks() {
    let Some(text) = assert_reports("failing", &["DeadThread in worker: ", "Exit in main: 2", "exit 2"]) else {
        return;
    };
    assert!(text.contains("IllegalStateException: boom") && text.contains("at IncidentCases.failing("), "{text}");
}

#[test]
fn a_cycle_of_a_monitor_and_a_lock_is_a_deadlock_whichever_closes_it() {
    for (method, first) in
        [("closedByLock", "Deadlock in main: main, other"), ("closedByMonitor", "Deadlock in other: other, main")]
    {
        let Some(text) = assert_reports(method, &[first]) else { return };
        assert!(text.contains("IncidentCases.monitorFirst(") && text.contains("IncidentCases.lockFirst("), "{text}");
    }
}

#[test]
fn a_cycle_that_a_timeout_ends_is_no_deadlock() {
    assert_reports("timedCycle", &["exit 0"]);
}

#[test]
fn an_error_that_repeats_is_reported_once_a_second_without_any_log() {
    assert_reports("logging", &["LoggedError in main: error 0", "LoggedError in main: error 10", "exit 0"]);
}

#[test]
fn sigterm_is_no_incident() {
    let Some(mut world) = World::new(0, &["IncidentCases timedCycle"]) else { return };
    world.run_until(100).act(|sim| sim.terminate(ProcessId(0)));
    assert_eq!(world.run_until(9_000).lines(0), ["exit 143"]);
}
