//! Snapshots of the metadata log, and controllers that need one.

use faultline_types::defect::Defects;
use faultline_types::id::{BrokerId, ProcessId};
use faultline_types::observation::Observation;
use faultline_types::process::Loss;
use faultline_types::random::{Purpose, Random};
use faultline_types::time::Span;

use super::quorum::Agreement;
use super::{Cluster, node};
use crate::kafka::config::BrokerConfig;
use crate::kafka::kraft::config::QuorumConfig;
use crate::kafka::kraft::voters::{Directory, Voters};

const SECOND: Span = Span::from_secs(1);

/// Builds three controllers that write a snapshot every 10 s and retain older ones for `retention_ms`.
fn cluster(retention_ms: i64, initial: Option<Voters>) -> Cluster {
    let quorum = QuorumConfig { snapshot_interval_ms: 10_000, retention_ms, ..QuorumConfig::default() };
    Cluster::made_of(3, initial, "4.1.0", BrokerConfig::default(), quorum, Defects::NONE)
}

/// Returns the snapshots that a controller fetched, as (previous log end offset, snapshot end offset).
fn taken(cluster: &Cluster, controller: u16) -> Vec<(u64, u64)> {
    let taken = |seen: &faultline_types::observation::Observed| match seen.what {
        Observation::MetadataSnapshotLoaded { from, end, .. } if seen.process == ProcessId(controller) => {
            Some((from, end))
        }
        _ => None,
    };
    cluster.harness.observed.iter().filter_map(taken).collect()
}

/// Takes a follower down for 100 s, during which another broker registers. Returns the snapshots it fetches on return.
fn snapshots_fetched_after_outage(cluster: &mut Cluster, loss: Loss) -> Vec<(u64, u64)> {
    cluster.run_for(SECOND * 10);
    cluster.join(1, 7);
    let away = (cluster.leader() + 1) % 3;
    cluster.harness.crash(away, loss);
    cluster.run_for(SECOND * 50);
    cluster.join(2, 8);
    cluster.run_for(SECOND * 50);
    cluster.harness.restart(away);
    cluster.run_for(SECOND * 5);
    let leader = cluster.leader();
    let back = cluster.harness.process(away);
    let knows = |broker| back.metadata().broker(BrokerId(broker)).map(|known| known.incarnation);
    assert_eq!((knows(1), knows(2)), (Some(7), Some(8)));
    assert!(back.raft().next_offset() + 5 > cluster.harness.process(leader).raft().next_offset(), "it follows");
    Agreement::default().check_new(cluster);
    taken(cluster, away)
}

#[test]
fn a_node_that_was_down_while_the_log_was_cleaned_resumes_from_a_snapshot() {
    let mut kept = cluster(-1, None);
    assert_eq!(snapshots_fetched_after_outage(&mut kept, Loss::Memory), [], "all records are there");
    let mut cleaned = cluster(1_000, None);
    let taken = snapshots_fetched_after_outage(&mut cleaned, Loss::Memory);
    assert!(matches!(taken[..], [(from, end)] if from > 10 && end > from + 100), "{taken:?}");
}

#[test]
fn a_node_with_an_empty_disk_fetches_a_snapshot_if_there_is_one() {
    let mut kept = cluster(-1, None);
    let taken = snapshots_fetched_after_outage(&mut kept, Loss::Disk);
    assert!(matches!(taken[..], [(0, end)] if end > 100), "{taken:?}");
    let mut young = Cluster::new(3, "4.1.0");
    assert_eq!(
        snapshots_fetched_after_outage(&mut young, Loss::Disk),
        [],
        "the first snapshot is written after an hour"
    );
}

#[test]
fn a_node_that_is_started_again_begins_with_its_own_snapshot() {
    let mut cluster = cluster(1_000, None);
    cluster.run_for(SECOND * 10);
    cluster.join(1, 7);
    cluster.run_for(SECOND * 120);
    (0..3).for_each(|controller| cluster.harness.crash(controller, Loss::Unsynced));
    (0..3).for_each(|controller| cluster.harness.restart(controller));
    let seen = cluster.harness.observed.len();
    cluster.run_for(SECOND * 20);
    assert!(cluster.metadata().broker(BrokerId(1)).is_some());
    let first = cluster.harness.observed[seen..].iter().find_map(|seen| match seen.what {
        Observation::MetadataCommitted { base_offset, .. } => Some(base_offset),
        _ => None,
    });
    assert!(first.is_some_and(|first| first > 100), "records below it are not read again");
}

/// Retention deletes a snapshot only if a newer one exists. A dynamic quorum's disk is formatted with a bootstrap
/// snapshot, so its log can be cleaned as soon as the first regular snapshot is written.
#[test]
fn a_log_is_cleaned_only_behind_another_snapshot() {
    let initial = Voters::new((0..3).map(node), Directory::FIRST);
    for (voters, is_cleaned) in [(None, false), (Some(initial), true)] {
        let quorum = QuorumConfig { snapshot_interval_ms: 40_000, retention_ms: 1_000, ..QuorumConfig::default() };
        let mut cluster = Cluster::made_of(3, voters, "4.1.0", BrokerConfig::default(), quorum, Defects::NONE);
        cluster.run_for(SECOND * 70);
        assert_eq!(cluster.harness.process(0).raft().log_start() > 50, is_cleaned);
        cluster.run_for(SECOND * 60);
        assert!(cluster.harness.process(0).raft().log_start() > 50);
    }
}

#[test]
fn snapshots_crashes_and_cuts_at_random_never_break_agreement() {
    for seed in 0..sweeps::either(2, 6) {
        let mut random = Random::new(seed, Purpose::Schedule, 2);
        let initial = (seed % 2 == 1).then(|| Voters::new((0..3).map(node), Directory::FIRST));
        let mut cluster = cluster(500, initial);
        let mut agreement = Agreement::default();
        for _ in 0..60 {
            cluster.run_for(Span::from_ms(random.within(50, 20_000)));
            let one = random.below(3) as u16;
            match random.below(5) {
                0 => cluster.harness.hold(one, (one + 1) % 3),
                1 => cluster.heal(),
                2 => cluster.crash_or_restart(one, &mut random),
                _ => cluster.restart(),
            }
            agreement.check_new(&cluster);
        }
        let keeps_writing = agreement.keeps_writing(&mut cluster);
        assert!(keeps_writing, "seed {seed}: the quorum no longer commits");
        assert!(
            (0..3).any(|controller| !taken(&cluster, controller).is_empty()),
            "seed {seed}: no controller fetched a snapshot"
        );
    }
}
