//! Files under crashes and faults of the disk.

use std::collections::BTreeSet;

use faultline_cluster::node::Node;
use faultline_engine::disk::DiskFault;
use faultline_engine::kernel::Simulation;
use faultline_types::id::{HostId, ProcessId};
use faultline_types::process::Loss;

use super::world::World;

const HOST: HostId = HostId(0);
const PROCESS: ProcessId = ProcessId(0);

/// Crashes a program that has synced some writes and not others. Returns what its next start reads, and whether the
/// engine heard of a loss.
fn after(seed: u64, ms: u64, crash: impl FnOnce(&mut Simulation<Node>)) -> Option<(String, bool)> {
    let mut world = World::new(seed, &["FileCases durability"])?;
    world.run_until(ms).act(crash).act(|sim| {
        sim.boot_host(HOST);
        sim.start(PROCESS);
    });
    Some((world.run_until(ms + 1_000).lines(0)[1].to_owned(), world.has_lost_data()))
}

#[test]
fn a_kill_loses_no_write_and_releases_the_locks() {
    let Some(found) = after(0, 1_000, |sim| sim.kill(PROCESS)) else { return };
    assert_eq!(found, ("Synced-later renamed".to_owned(), false));
}

#[test]
fn a_power_loss_undoes_the_appends_and_overwrites_since_the_last_fsync() {
    let Some(found) = after(0, 1_000, |sim| sim.crash_host(HOST, Loss::Unsynced)) else { return };
    assert_eq!(found, ("synced ".to_owned(), true));
}

#[test]
fn the_free_space_is_not_that_of_the_real_disk() {
    let Some(mut world) = World::new(0, &["FileCases space"]) else { return };
    assert_eq!(world.run_until(1_000).lines(0)[0], format!("{0} {0}", 1_u64 << 39));
}

#[test]
fn the_deployer_sees_each_change_of_a_watched_file_and_what_a_power_loss_undoes() {
    let Some(mut world) = World::new(0, &["FileCases watched"]) else { return };
    world.run_until(1_000).act(|sim| sim.crash_host(HOST, Loss::Unsynced)).run_until(2_000);
    let changes =
        ["Created", "Written(0, [1, 2, 3])", "Cut(2)", "Synced", "Written(2, [4])", r#"Renamed("watched.old")"#];
    let mut expected = Vec::from(changes.map(|change| format!("watched: {change}")));
    expected.push("watched.old: Cut(2)".to_owned());
    assert_eq!(world.lines(0), expected);
}

#[test]
fn a_power_loss_may_keep_a_prefix_of_the_writes() {
    let mut logs = BTreeSet::new();
    for seed in 0..16 {
        let Some((found, _)) = after(seed, 1_000, |sim| sim.crash_host(HOST, Loss::PageCache)) else { return };
        logs.insert(found.split(' ').next().unwrap().to_owned());
    }
    let is_prefix = |log: &String| log == "Synced-later" || log.len() >= 6 && "synced-later".starts_with(log.as_str());
    assert!(logs.len() > 2 && logs.iter().all(is_prefix), "{logs:?}");
}

#[test]
fn open_and_closed_files_are_written_back_after_35_seconds() {
    for (ms, expected, has_lost) in [(34_000, "synced ", true), (36_000, "Synced-later renamed", false)] {
        let Some(found) = after(0, ms, |sim| sim.crash_host(HOST, Loss::Unsynced)) else { return };
        assert_eq!(found, (expected.to_owned(), has_lost), "after {ms} ms");
    }
}

#[test]
fn a_stalled_disk_keeps_only_what_was_written_back_before() {
    for (stalls_ms, has_lost) in [(20_000, true), (40_000, false)] {
        let Some(mut world) = World::new(0, &["FileCases durability"]) else { return };
        world.run_until(stalls_ms).act(|sim| sim.set_disk_fault(HOST, DiskFault::Stall)).run_until(100_000);
        world.act(|sim| sim.crash_host(HOST, Loss::Unsynced)).run_until(101_000);
        assert_eq!(world.has_lost_data(), has_lost, "stalled after {stalls_ms} ms");
    }
}

#[test]
fn a_lost_disk_is_empty() {
    let Some(found) = after(0, 1_000, |sim| sim.lose_disk(PROCESS)) else { return };
    assert_eq!(found, ("empty".to_owned(), true));
}

#[test]
fn an_fsync_waits_for_a_stalled_disk() {
    let Some(mut world) = World::new(0, &["FileCases steady"]) else { return };
    world.run_until(500).act(|sim| sim.set_disk_fault(HOST, DiskFault::Stall)).run_until(7_000);
    world.act(|sim| sim.clear_disk_fault(HOST, DiskFault::Stall)).run_until(7_500);
    assert!(matches!(world.timed_lines(0)[..], [(7_000..7_100, "wrote")]), "{:?}", world.timed_lines(0));
}

#[test]
fn writes_fail_in_a_failing_directory_and_on_a_full_disk_until_a_file_is_deleted() {
    let Some(mut world) = World::new(0, &["FileCases steady"]) else { return };
    world.run_until(1_500).act(|sim| sim.set_dir_failing(PROCESS, 0, true)).run_until(2_500);
    world.act(|sim| {
        sim.set_dir_failing(PROCESS, 0, false);
        sim.set_disk_capacity(HOST, sim.disk(HOST).used + 10);
    });
    assert_eq!(world.run_until(4_500).lines(0), ["wrote", "Input/output error", "No space left on device", "wrote"]);
}
