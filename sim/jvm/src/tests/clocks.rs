//! Clocks under faults.

use faultline_types::id::{HostId, ProcessId};

use super::world::{World, assert_prints};

#[test]
fn all_clocks_of_the_jdk_agree_with_the_engine() {
    assert_prints("ClockCases all", &["2026-01-01T00:00:30Z 1767225630000 1767225630000 30000", "exit 0"]);
}

#[test]
fn a_jump_moves_only_the_wall_clock() {
    let Some(mut world) = World::new(0, &["ClockCases elapsed"]) else { return };
    world.run_until(1_000).act(|sim| sim.jump_clock(HostId(0), -5_000_000_000)).run_until(20_000);
    assert_eq!(world.timed_lines(0)[0], (10_000, "monotonic 10000 wall 5000"));
}

#[test]
fn a_sleep_follows_the_drift_of_its_host() {
    let Some(mut world) = World::new(0, &["ClockCases elapsed"]) else { return };
    world.run_until(5_000).act(|sim| _ = sim.set_clock_drift(HostId(0), 250_000_000)).run_until(20_000);
    assert_eq!(world.timed_lines(0)[0], (9_000, "monotonic 10000 wall 10000"));
}

#[test]
fn no_thread_of_a_paused_process_runs() {
    let Some(mut world) = World::new(0, &["ClockCases elapsed"]) else { return };
    world.run_until(1_000).act(|sim| sim.pause(ProcessId(0))).run_until(25_000);
    assert!(world.lines(0).is_empty());

    world.act(|sim| sim.resume(ProcessId(0))).run_until(30_000);
    assert_eq!(world.timed_lines(0)[0], (25_000, "monotonic 25000 wall 25000"));
}
