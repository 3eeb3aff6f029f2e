//! Threads, monitors and locks, and the determinism of their order.

use std::collections::BTreeSet;

use super::world::{World, assert_prints, pool};

#[test]
fn a_monitor_excludes_others_while_its_owner_sleeps() {
    assert_prints("ThreadCases exclusion", &["count 40", "exit 0"]);
}

#[test]
fn wait_releases_its_monitor_and_ends_by_notification_timeout_or_interrupt() {
    assert_prints("ThreadCases waiting", &["notified", "timed out after 500", "interrupted", "not owner", "exit 0"]);
}

#[test]
fn a_thread_may_block_inside_a_concurrent_map() {
    assert_prints("ThreadCases blockingInMap", &["first first", "exit 0"]);
}

#[test]
fn executors_timers_and_futures_run_in_virtual_time() {
    let Some(mut world) = World::new(0, &["ThreadCases executors"]) else { return };
    let expected = [(1_000, "scheduled"), (2_000, "timer"), (3_000, "future timed out"), (3_000, "exit 0")];
    assert_eq!(world.run_until(10_000).timed_lines(0), expected);
}

#[test]
fn threads_that_spin_let_time_pass() {
    assert_prints("ThreadCases spinning", &["clock", "yield", "selector", "ping-pong", "exit 0"]);
}

#[test]
fn the_seed_alone_decides_the_order_of_threads_and_the_random_numbers() {
    let Some(other_jvm) = pool(1) else { return };
    let mut orders = BTreeSet::new();
    for seed in 0..6 {
        let mut world = World::new(seed, &["ThreadCases race"]).unwrap();
        let mut again = World::in_pool(&other_jvm, seed, &["ThreadCases race"]);
        world.run_until(1_000);
        // Where a caller stops must not matter either.
        for ms in 0..=1_000 {
            again.run_until(ms);
        }

        assert_eq!((world.lines(0), world.fingerprint()), (again.lines(0), again.fingerprint()));
        orders.insert(world.lines(0)[0].to_owned());
    }
    assert!(orders.len() > 3, "{orders:?}");
}

#[test]
fn a_further_thread_does_not_change_the_random_numbers_of_the_others() {
    let Some(mut alone) = World::new(3, &["ThreadCases draws 0"]) else { return };
    let mut disturbed = World::new(3, &["ThreadCases draws 5"]).unwrap();
    assert_eq!(alone.run_until(1_000).lines(0), disturbed.run_until(1_000).lines(0));
    assert_eq!(alone.lines(0).len(), 2);
}

#[test]
fn a_copy_continues_like_its_original() {
    let Some(mut world) = World::new(1, &["ThreadCases race", "ThreadCases race"]) else { return };
    let mut copy = world.run_until(15).fork();
    world.run_until(1_000);
    copy.run_until(1_000);
    assert_eq!((world.lines(1), world.fingerprint()), (copy.lines(1), copy.fingerprint()));
    assert_ne!(world.lines(0), world.lines(1));
}

#[test]
#[should_panic = "did not repeat"]
fn a_run_that_does_not_repeat_is_an_error() {
    let Some(pool) = pool(1) else { panic!("skipped, so it did not repeat") };
    let mut world = World::in_pool(&pool, 0, &["ThreadCases leak"]);
    let mut copy = world.run_until(500).fork();
    world.run_until(1_500);
    copy.run_until(1_500);
}
