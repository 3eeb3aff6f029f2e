//! The state, the start and the end of processes.

use std::fs;

use faultline_types::guest::Phase;
use faultline_types::id::ProcessId;
use faultline_types::time::{Instant, Span};

use super::world::{World, assert_prints, pool};
use crate::{Level, Logging, with_logs};

#[test]
fn processes_share_no_static_field_enum_property_or_bean() {
    let Some(mut world) = World::new(0, &["ProcessCases state", "ProcessCases state && ProcessCases state"]) else {
        return;
    };
    let fresh = "count 1 uses 1 property null bean false";
    assert_eq!(world.run_until(5_000).lines(0), [fresh, "exit 0"]);
    assert_eq!(world.lines(1), [fresh, fresh, "exit 0"]);
}

#[test]
fn a_failed_initialiser_fails_as_in_a_real_jvm() {
    assert_prints("ProcessCases initialiser", &["ExceptionInInitializerError", "NoClassDefFoundError", "exit 0"]);
}

#[test]
fn sigterm_runs_the_shutdown_hooks_and_a_kill_runs_nothing() {
    let Some(mut world) = World::new(0, &["ProcessCases server", "ProcessCases server"]) else { return };
    world.run_until(1_000).act(|sim| {
        sim.terminate(ProcessId(0));
        sim.kill(ProcessId(1));
    });
    assert_eq!(world.run_until(9_000).timed_lines(0), [(3_000, "hook"), (3_000, "exit 143")]);
    assert!(world.lines(1).is_empty());
}

#[test]
fn a_failed_main_exits_with_1_after_the_other_threads_and_skips_the_next_command() {
    assert_prints("ProcessCases failing && ProcessCases state", &["worker", "exit 1"]);
}

#[test]
fn a_program_cannot_start_a_real_process() {
    assert_prints("ProcessCases subprocess", &["a simulated process cannot start a real one", "exit 0"]);
}

#[test]
fn a_program_receives_the_lines_of_its_deployer() {
    let Some(mut world) = World::new(0, &["ProcessCases echo"]) else { return };
    world.run_until(2_000).driver.enter_phase(Phase::Final);
    assert_eq!(world.run_until(3_000).timed_lines(0), [(2_000, "Final"), (2_000, "exit 0")]);
}

#[test]
fn logs_have_virtual_times_and_do_not_change_the_run() {
    let Some(mut plain) = World::new(0, &["ProcessCases logging"]) else { return };
    let directory = tempfile::tempdir().unwrap();
    let (levels, threads_at) = (vec![("a.b".to_owned(), Level::Trace)], Some(Instant::ZERO + Span::from_secs(1)));
    let logging = Logging { directory: directory.path().to_owned(), levels, threads_at };
    let mut logged = with_logs(logging, || World::new(0, &["ProcessCases logging"]).unwrap());
    assert_eq!(plain.run_until(5_000).fingerprint(), logged.run_until(5_000).fingerprint());

    let log = fs::read_to_string(directory.path().join("host0.log")).unwrap();
    let lines = Vec::from_iter(log.lines().filter(|line| line.contains("TRACE")));
    assert!(matches!(lines[..], [line] if line.starts_with("2.000") && line.contains("[main] a.b.C: ")), "{log}");
    let threads = fs::read_to_string(directory.path().join("host0.threads")).unwrap();
    assert!(threads.starts_with("main waits\n") && threads.contains("ProcessCases.logging"), "{threads}");
    assert!(threads.contains(" waits for a lock of main\n"), "{threads}");
}

#[test]
#[should_panic = "ran simulated code"]
fn a_real_thread_in_a_program_ends_the_jvm_with_that_reason() {
    let Some(pool) = pool(1) else { panic!("skipped, so no real thread ran simulated code") };
    World::in_pool(&pool, 0, &["ProcessCases realThread"]).run_until(60_000);
}
