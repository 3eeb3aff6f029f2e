//! The voter set: disks that come back empty, and voters that are added and removed.

use faultline_types::defect::Defect;
use faultline_types::observation::{Observation, QuorumRole};
use faultline_types::process::Loss;
use faultline_types::random::{Purpose, Random};
use faultline_types::time::Span;

use super::quorum::Agreement;
use super::{Cluster, node};
use crate::kafka::kraft::voters::{Replica, VoterChange, VoterChangeEnd};

const SECOND: Span = Span::from_secs(1);

/// One of three voters misses records that the other two commit. Then one of those two loses its disk and the other
/// goes down. Returns whether the two running voters elect a leader, and whether that leader lacks committed records.
fn elect_with_lagging_and_wiped_voters(mut cluster: Cluster) -> (bool, bool) {
    cluster.run_for(SECOND * 10);
    let leader = cluster.leader();
    let lagging = (leader + 1) % 3;
    let replaced = (leader + 2) % 3;
    cluster.isolate(lagging);
    cluster.run_for(SECOND * 10);
    let committed = cluster.harness.process(leader).raft().next_offset();
    cluster.harness.crash(leader, Loss::Memory);
    cluster.harness.crash(replaced, Loss::Disk);
    cluster.heal();
    cluster.harness.restart(replaced);
    let since = cluster.harness.now();
    cluster.run_for(SECOND * 10);
    let elected =
        [lagging, replaced].into_iter().find(|voter| cluster.took(*voter, QuorumRole::Leader, since).is_some());
    let begins_at = cluster.harness.observed.iter().rev().find_map(|seen| match seen.what {
        Observation::QuorumRole { role: QuorumRole::Leader, end, .. } if seen.at > since => Some(end),
        _ => None,
    });
    // The others need the former leader to return.
    cluster.harness.restart(leader);
    cluster.run_for(SECOND * 20);
    cluster.leader();
    (elected.is_some(), begins_at.is_some_and(|end| end < committed))
}

#[test]
fn a_wiped_voter_can_cause_committed_records_to_be_lost_in_a_static_quorum() {
    for release in ["3.9.0", "4.1.0"] {
        assert_eq!(elect_with_lagging_and_wiped_voters(Cluster::new(3, release)), (true, true), "{release}");
        assert_eq!(elect_with_lagging_and_wiped_voters(Cluster::dynamic(3, 3, release)), (false, false), "{release}");
    }
}

#[test]
fn a_controller_outside_the_initial_voters_reads_the_log_and_is_never_elected() {
    let mut cluster = Cluster::dynamic(3, 1, "4.1.0");
    cluster.run_for(SECOND * 10);
    assert_eq!(cluster.leader(), 0);
    let raft = |cluster: &Cluster, voter: u16| {
        let raft = cluster.harness.process(voter).raft();
        (raft.next_offset() > 10, raft.voters().iter().map(|voter| voter.node).collect::<Vec<_>>())
    };
    assert_eq!(raft(&cluster, 2), (true, vec![node(0)]), "it has learned the voters from the log");
    cluster.harness.crash(0, Loss::Memory);
    cluster.run_for(SECOND * 20);
    assert_eq!(cluster.active(), Vec::<u16>::new());
    cluster.harness.restart(0);
    cluster.run_for(SECOND * 10);
    assert_eq!(cluster.leader(), 0);
}

fn replica(cluster: &Cluster, controller: u16) -> Replica {
    cluster.harness.process(controller).raft().replica()
}

fn add(cluster: &mut Cluster, controller: u16) -> Option<VoterChangeEnd> {
    let change = VoterChange::Add(replica(cluster, controller));
    cluster.change(change)
}

/// Removes the voter that has the node id of `controller`.
fn remove(cluster: &mut Cluster, controller: u16) -> Option<VoterChangeEnd> {
    let leader = cluster.newest_leader()?;
    let listed = cluster.harness.process(leader).raft().voters().of(node(controller));
    let change = VoterChange::Remove(listed.unwrap_or(replica(cluster, controller)));
    cluster.change(change)
}

/// Returns the voters according to the leader's log.
fn voters(cluster: &Cluster) -> Vec<i32> {
    voters_of(cluster, cluster.leader())
}

/// Returns the voters according to one controller's log.
fn voters_of(cluster: &Cluster, controller: u16) -> Vec<i32> {
    cluster.harness.process(controller).raft().voters().iter().map(|voter| voter.node.0).collect()
}

#[test]
fn a_controller_on_a_new_disk_votes_again_once_its_old_replica_is_removed() {
    for release in ["3.9.0", "4.1.0"] {
        let mut cluster = Cluster::dynamic(3, 3, release);
        cluster.run_for(SECOND * 10);
        let leader = cluster.leader();
        let other = (cluster.leader() + 1) % 3;
        cluster.harness.crash(other, Loss::Disk);
        cluster.harness.restart(other);
        cluster.run_for(SECOND * 5);
        assert_eq!(add(&mut cluster, other), Some(VoterChangeEnd::Duplicate));
        assert_eq!(remove(&mut cluster, other), Some(VoterChangeEnd::Done));
        assert_eq!(voters(&cluster).len(), 2);
        assert_eq!(add(&mut cluster, other), Some(VoterChangeEnd::Done));
        assert!(cluster.harness.process(leader).raft().voters().has(replica(&cluster, other)));
        cluster.harness.crash(leader, Loss::Memory);
        cluster.run_for(SECOND * 20);
        assert_ne!(cluster.leader(), leader, "{release}: the new voter counts");
    }
}

#[test]
fn changes_are_refused_as_kafka_refuses_them() {
    let mut cluster = Cluster::new(3, "4.1.0");
    cluster.run_for(SECOND * 10);
    assert_eq!(remove(&mut cluster, 0), Some(VoterChangeEnd::Unsupported));
    let mut cluster = Cluster::dynamic(3, 1, "4.1.0");
    cluster.run_for(SECOND * 10);
    assert_eq!(remove(&mut cluster, 0), Some(VoterChangeEnd::NotFound), "it is the only voter");
    assert_eq!(remove(&mut cluster, 1), Some(VoterChangeEnd::NotFound));
    cluster.harness.crash(1, Loss::Memory);
    assert_eq!(add(&mut cluster, 1), Some(VoterChangeEnd::Unreachable));
    cluster.harness.restart(1);
    cluster.run_for(SECOND * 5);
    // The change cannot commit: it needs both voters, and the new voter is cut off after it has answered ApiVersions.
    let change = VoterChange::Add(replica(&cluster, 1));
    cluster.begin(change);
    cluster.harness.run_for(Span::from_us(3_200));
    cluster.harness.hold(0, 1);
    cluster.run_for(SECOND);
    assert_eq!(add(&mut cluster, 2), Some(VoterChangeEnd::OtherUnderWay));
    cluster.run_for(SECOND + SECOND / 2);
    assert_eq!(cluster.harness.process(0).raft().voter_change_end(), Some(VoterChangeEnd::NotCommitted));
    cluster.heal();
    cluster.run_for(SECOND * 20);
    assert_eq!(voters(&cluster), [1, 2], "the change takes effect anyway");
}

/// Raft requires that a leader being removed stays electable until the removal is committed (Ongaro's thesis, 4.2.2).
/// Kafka never elects a node that is not a voter in its own log. The remaining voter cannot win either, because its log
/// is shorter.
#[test]
fn removing_one_of_two_voters_while_the_other_is_down_leaves_no_electable_leader() {
    let mut cluster = Cluster::dynamic_with(2, 2, "4.2.0", [Defect::SelfRemovalDeadlock].into_iter().collect());
    cluster.run_for(SECOND * 10);
    let leader = cluster.leader();
    cluster.harness.crash(1 - leader, Loss::Memory);
    assert_eq!(remove(&mut cluster, leader), Some(VoterChangeEnd::NotCommitted));
    cluster.harness.crash(leader, Loss::Memory);
    (0..2).for_each(|controller| cluster.harness.restart(controller));
    cluster.run_for(SECOND * 120);
    assert_eq!(cluster.active(), Vec::<u16>::new());
}

#[test]
fn a_leader_that_is_removed_resigns_and_reads_on() {
    for release in ["3.9.0", "4.2.0"] {
        let mut cluster = Cluster::dynamic(3, 3, release);
        cluster.run_for(SECOND * 10);
        let old = cluster.leader();
        assert_eq!(remove(&mut cluster, old), Some(VoterChangeEnd::Done), "{release}");
        cluster.run_for(SECOND * 20);
        assert_ne!(cluster.leader(), old, "{release}");
        assert_eq!(voters(&cluster).len(), 2);
        let end = |controller| cluster.harness.process(controller).raft().next_offset();
        assert!(end(old) + 5 > end(cluster.leader()), "{release}: it follows the new leader");
    }
}

#[test]
fn removing_voters_needs_a_majority_and_then_shrinks_it() {
    let mut five = Cluster::dynamic(5, 5, "4.2.0");
    five.run_for(SECOND * 10);
    let leader = five.leader();
    let others: Vec<u16> = (0..5).filter(|voter| *voter != leader).collect();
    for lost in &others[..2] {
        five.harness.crash(*lost, Loss::Disk);
    }
    five.run_for(SECOND * 5);
    for lost in &others[..2] {
        assert_eq!(remove(&mut five, *lost), Some(VoterChangeEnd::Done));
    }
    five.harness.crash(others[2], Loss::Memory);
    five.run_for(SECOND * 20);
    assert_eq!(voters(&five).len(), 3, "two of three are left, where two of five would have been too few");

    let mut three = Cluster::dynamic(3, 3, "4.2.0");
    three.run_for(SECOND * 10);
    let leader = three.leader();
    (0..3).filter(|voter| *voter != leader).for_each(|lost| three.harness.crash(lost, Loss::Disk));
    let lost = (leader + 1) % 3;
    assert_ne!(remove(&mut three, lost), Some(VoterChangeEnd::Done), "the remaining voters have to commit it");
    three.run_for(SECOND * 10);
    assert_eq!((three.active(), remove(&mut three, lost)), (vec![], None), "and soon there is no leader");
}

#[test]
fn removing_a_healthy_controller_before_the_lost_one_loses_the_quorum() {
    let mut cluster = Cluster::dynamic(3, 3, "4.2.0");
    cluster.run_for(SECOND * 10);
    let leader = cluster.leader();
    let lost = (leader + 1) % 3;
    let healthy = (leader + 2) % 3;
    cluster.harness.crash(lost, Loss::Disk);
    cluster.harness.restart(lost);
    cluster.run_for(SECOND * 5);
    assert_eq!(
        remove(&mut cluster, healthy),
        Some(VoterChangeEnd::NotCommitted),
        "two are left, and both have to have it"
    );
    cluster.run_for(SECOND * 120);
    assert_eq!(cluster.active(), Vec::<u16>::new());
}

#[test]
fn since_4_2_a_controller_joins_by_itself_if_it_may() {
    for (release, may_join, joins) in [("4.1.1", true, false), ("4.2.0", false, false), ("4.2.0", true, true)] {
        let mut cluster = Cluster::joining(3, 1, release, may_join);
        cluster.run_for(SECOND * 30);
        assert_eq!(voters(&cluster).len(), if joins { 3 } else { 1 }, "{release}, {may_join}");
        if joins {
            let wiped = (cluster.leader() + 1) % 3;
            cluster.harness.crash(wiped, Loss::Disk);
            cluster.harness.restart(wiped);
            cluster.run_for(SECOND * 30);
            let leader = cluster.harness.process(cluster.leader()).raft();
            assert!(
                leader.voters().len() == 3 && leader.voters().has(replica(&cluster, wiped)),
                "its old replica is removed"
            );
            // KAFKA-19850: a removed controller rejoins immediately.
            assert_eq!(remove(&mut cluster, wiped), Some(VoterChangeEnd::Done));
            cluster.run_for(SECOND * 10);
            assert_eq!(voters(&cluster).len(), 3);
        }
    }
}

#[test]
fn changes_of_voters_crashes_and_cuts_at_random_never_break_agreement() {
    for (seed, release) in (0..sweeps::either(3, 9)).zip(["3.9.0", "4.0.0", "4.2.0"].into_iter().cycle()) {
        let mut random = Random::new(seed, Purpose::Schedule, 1);
        let controllers = random.within(3, 6) as u16;
        let mut cluster = Cluster::dynamic(controllers, random.within(1, controllers.into()) as u16, release);
        let mut agreement = Agreement::default();
        let mut changed = 0;
        for _ in 0..70 {
            cluster.run_for(Span::from_ms(random.within(50, 2_500)));
            let one = random.below(controllers.into()) as u16;
            match random.below(10) {
                0 | 1 => cluster.harness.hold(one, (one + 1) % controllers),
                2 => cluster.heal(),
                3 | 4 => cluster.crash_or_restart(one, &mut random),
                5 | 6 => changed += u32::from(add(&mut cluster, one) == Some(VoterChangeEnd::Done)),
                // The leader of two voters must not remove itself.
                7 if cluster.newest_leader() != Some(one) || voters_of(&cluster, one).len() != 2 => {
                    changed += u32::from(remove(&mut cluster, one) == Some(VoterChangeEnd::Done));
                }
                _ => cluster.restart(),
            }
            agreement.check_new(&cluster);
        }
        let keeps_writing = agreement.keeps_writing(&mut cluster);
        let state = (0..controllers).map(|one| {
            let raft = cluster.harness.process(one).raft();
            (node(one), raft.leadership(), raft.next_offset(), voters_of(&cluster, one))
        });
        let state: Vec<_> = state.collect();
        assert!(keeps_writing, "seed {seed}, {release}: the quorum no longer commits: {state:?}");
        assert!(changed > 0, "seed {seed}, {release}: no voter has changed");
        cluster.leader();
    }
}

#[test]
fn since_4_1_an_upgrade_lets_voters_change() {
    let older = [("3.8.1", VoterChangeEnd::UnknownFeature), ("4.0.0", VoterChangeEnd::Ineffective)];
    for (release, expected) in older {
        let mut cluster = Cluster::new(3, release);
        cluster.run_for(SECOND * 10);
        assert_eq!(cluster.upgrade(), Some(expected), "{release}");
        assert_eq!(remove(&mut cluster, 0), Some(VoterChangeEnd::Unsupported), "{release}");
    }
    let mut cluster = Cluster::new(3, "4.1.0");
    cluster.run_for(SECOND * 10);
    let old = cluster.leader();
    let away = (cluster.leader() + 1) % 3;
    cluster.harness.crash(away, Loss::Memory);
    cluster.harness.crash(old, Loss::Memory);
    cluster.harness.restart(old);
    cluster.run_for(SECOND * 20);
    assert_eq!(cluster.upgrade(), Some(VoterChangeEnd::NotAllSupport), "the new leader knows only one of the others");
    cluster.harness.restart(away);
    cluster.run_for(SECOND);
    assert_eq!(cluster.upgrade(), Some(VoterChangeEnd::NotAllSupport), "not yet");
    cluster.run_for(SECOND * 3);
    assert_eq!([cluster.upgrade(), cluster.upgrade()], [Some(VoterChangeEnd::Done); 2]);
    // From now on, voters are identified by their directory id.
    let wiped = (cluster.leader() + 1) % 3;
    cluster.harness.crash(wiped, Loss::Disk);
    cluster.harness.restart(wiped);
    cluster.run_for(SECOND * 5);
    assert_eq!(add(&mut cluster, wiped), Some(VoterChangeEnd::Duplicate));
    assert_eq!(remove(&mut cluster, wiped), Some(VoterChangeEnd::Done));
    assert_eq!(add(&mut cluster, wiped), Some(VoterChangeEnd::Done));
    assert_eq!(voters(&cluster), [1, 2, 3]);
}
