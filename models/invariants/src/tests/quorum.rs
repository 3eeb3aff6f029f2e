//! Test histories for the metadata quorum invariants. Processes 0 to 2 are the voters.

use std::sync::Arc;

use faultline_types::fingerprint::Unhashed;
use faultline_types::id::{BrokerId, ProcessId, ValueId};
use faultline_types::kafka::kraft::records::{Batch, Record};
use faultline_types::kafka::kraft::voters::{Directory, Replica, VoterChange, VoterChangeEnd, Voters};
use faultline_types::kafka::protocol::LeaderAndIsr;
use faultline_types::kafka::znode;
use faultline_types::observation::{DownCause, Observation, Observed, QuorumRole, ReplicaRole};
use faultline_types::time::{Instant, Span};

use crate::tests::Script;
use crate::tests::history::{History, P, checker_config};
use crate::{CheckerConfig, Invariant, InvariantChecker, Outcome, ProcessKind};

fn role(h: &mut History, voter: u16, role: QuorumRole, epoch: i32, end: u64) {
    h.see(voter, Observation::QuorumRole { role, epoch, leader: None, end });
}

fn vote(h: &mut History, voter: u16, epoch: i32, candidate: i32) {
    h.see(voter, Observation::QuorumVote { epoch, candidate: BrokerId(candidate) });
}

/// Each voter appends one record that ends at `end`. The digest covers the whole log.
fn append(h: &mut History, voters: &[u16], end: u64, digest: u64) {
    for voter in voters {
        h.see(*voter, Observation::QuorumAppend { base_offset: end - 1, epoch: 1, records: 1, digest });
    }
}

fn commit(h: &mut History, voter: u16, value: u64, leads: bool) {
    commit_in(h, 1, voter, value, leads);
}

fn commit_in(h: &mut History, epoch: i32, voter: u16, value: u64, leads: bool) {
    h.see(voter, Observation::QuorumHighWatermark { value, epoch, leads, batches: Unhashed::default() });
}

/// Epochs 1 and 3 commit one record each. Then voter 2 wins epoch 2 with a log up to `end`.
fn win_after_successor(h: &mut History, end: u64) {
    append(h, &[0, 1], 1, 7);
    commit(h, 0, 1, true);
    append(h, &[0, 1], 2, 9);
    commit_in(h, 3, 1, 2, true);
    role(h, 2, QuorumRole::Leader, 2, end);
}

/// Broker 1 stops waiting for broker 3. No controller has reported the record that removes broker 3 from the ISR, but
/// the quorum leader's high watermark may cover it.
fn shrink_isr(h: &mut History, is_committed: bool) {
    if is_committed {
        let leader = Some(BrokerId(1));
        let isr = znode::brokers(&[1, 2]);
        let state = Arc::new(LeaderAndIsr { leader, leader_epoch: 0, isr, partition_epoch: 1, recovering: false });
        let record = Record::PartitionChange { partition: P, state, eligible: [].into(), last_known_leader: None };
        let batches = Unhashed(vec![Arc::new(Batch::new(0, 1, vec![record]))]);
        h.see(0, Observation::QuorumHighWatermark { value: 1, epoch: 1, leads: true, batches });
    }
    h.isr(1, 0, &[1, 2], &[1, 2]);
}

/// Each invariant, with a violating history and a similar legal one.
pub(super) const CASES: &[(Invariant, Script, Script)] = &[
    (
        Invariant::ElectionSafety,
        |h| {
            role(h, 0, QuorumRole::Leader, 1, 0);
            role(h, 1, QuorumRole::Leader, 1, 0);
        },
        |h| {
            role(h, 0, QuorumRole::Leader, 1, 0);
            role(h, 1, QuorumRole::Leader, 2, 0);
        },
    ),
    (
        Invariant::VoteOnce,
        |h| {
            vote(h, 0, 1, 101);
            vote(h, 0, 1, 102);
        },
        |h| {
            vote(h, 0, 1, 101);
            vote(h, 0, 1, 101);
            vote(h, 0, 2, 102);
        },
    ),
    (
        Invariant::MetadataStable,
        |h| {
            append(h, &[0, 1], 1, 7);
            append(h, &[2], 1, 8);
            commit(h, 0, 1, true);
            commit(h, 2, 1, false);
        },
        // A tail above the high watermark may differ and is truncated. A snapshot may replace a whole log.
        |h| {
            append(h, &[0, 1], 1, 7);
            append(h, &[2], 1, 8);
            commit(h, 0, 1, true);
            h.see(2, Observation::QuorumTruncate { from: 1, to: 0, high_watermark: 0 });
            append(h, &[2], 1, 7);
            commit(h, 2, 1, false);
            append(h, &[0, 1], 2, 9);
            commit(h, 0, 2, true);
            h.see(2, Observation::MetadataSnapshotLoaded { from: 1, end: 2, epoch: 1, digest: 9 });
            commit(h, 2, 2, false);
        },
    ),
    (
        Invariant::MetadataComplete,
        |h| {
            append(h, &[0, 1], 1, 7);
            commit(h, 0, 1, true);
            role(h, 2, QuorumRole::Leader, 2, 0);
        },
        |h| {
            append(h, &[0, 1], 1, 7);
            commit(h, 0, 1, true);
            role(h, 1, QuorumRole::Leader, 2, 1);
        },
    ),
    (
        // A late leader needs the commits of earlier epochs, but not those of its successor.
        Invariant::MetadataComplete,
        |h| win_after_successor(h, 0),
        |h| win_after_successor(h, 1),
    ),
    (
        // A voter that resumes its old epoch is not a late leader.
        Invariant::MetadataComplete,
        |h| {
            win_after_successor(h, 1);
            role(h, 2, QuorumRole::Leader, 2, 1);
        },
        |h| win_after_successor(h, 1),
    ),
    (
        Invariant::MetadataMonotonic,
        |h| {
            append(h, &[0, 1], 1, 7);
            append(h, &[0, 1], 2, 9);
            commit(h, 0, 2, true);
            commit(h, 1, 1, true);
        },
        // A follower may lag, and so may a deposed leader.
        |h| {
            append(h, &[0, 1], 1, 7);
            append(h, &[0, 1], 2, 9);
            commit_in(h, 2, 0, 2, true);
            commit(h, 1, 1, false);
            commit(h, 2, 1, true);
        },
    ),
    (Invariant::QuorumSuperset, |h| shrink_isr(h, false), |h| shrink_isr(h, true)),
    (
        Invariant::MetadataTruncation,
        |h| h.see(2, Observation::QuorumTruncate { from: 3, to: 1, high_watermark: 2 }),
        |h| h.see(2, Observation::QuorumTruncate { from: 3, to: 2, high_watermark: 2 }),
    ),
];

#[test]
fn a_snapshot_of_other_records_than_the_committed_ones_is_a_violation() {
    let mut h = History::started(checker_config());
    append(&mut h, &[0, 1], 1, 7);
    commit(&mut h, 0, 1, true);
    h.see(2, Observation::MetadataSnapshotLoaded { from: 0, end: 1, epoch: 1, digest: 8 });
    commit(&mut h, 2, 1, false);
    let reports = h.checker.finish(h.now());
    let report =
        reports.iter().find(|report| report.law == Invariant::MetadataStable).expect("every invariant has a report");
    assert!(matches!(report.outcome, Outcome::Broken(_)), "{report:?}");
}

#[test]
fn records_become_partition_states_registrations_and_controllers() {
    let mut config: CheckerConfig = checker_config();
    (0..3).for_each(|voter| config.processes[voter].kind = ProcessKind::Controller(BrokerId(101 + voter as i32)));
    let mut checker = InvariantChecker::new(config);
    let observe_records = |checker: &mut InvariantChecker, process, base_offset, records: Vec<Record>| {
        let what = Observation::MetadataCommitted { base_offset, epoch: 3, records: records.into() };
        checker.observe(&Observed { at: Instant::ZERO, process: ProcessId(process), incarnation: 1, what });
    };
    let broker = BrokerId(2);
    let state = |leader: i32, partition_epoch| {
        let isr: Arc<[BrokerId]> = [BrokerId(1), broker].into();
        Arc::new(LeaderAndIsr {
            leader: Some(BrokerId(leader)),
            leader_epoch: partition_epoch,
            isr,
            partition_epoch,
            recovering: false,
        })
    };
    let registered =
        Record::RegisterBroker { broker, broker_epoch: 1, incarnation: 9, fenced: true, shutting_down: false };
    let change = |fenced| Record::BrokerChange { broker, broker_epoch: 1, fenced: Some(fenced), shutting_down: false };
    observe_records(&mut checker, 0, 0, vec![Record::LeaderChange { leader: BrokerId(101) }]);
    observe_records(&mut checker, 0, 1, vec![registered]);
    assert_eq!(checker.store().broker_epoch(1), None, "a fenced broker is not electable");
    let replicas: Arc<[BrokerId]> = [BrokerId(1), broker].into();
    let created = Record::Partition { partition: P, replicas, state: state(1, 0) };
    observe_records(&mut checker, 0, 2, vec![change(false), created]);
    // Another controller reports a subset of the same records.
    observe_records(&mut checker, 1, 2, vec![change(false)]);
    let store = checker.store();
    assert_eq!((store.controller(), store.controller_epoch()), (Some(BrokerId(101)), Some(3)));
    assert_eq!((store.broker_epoch(1), store.summary().registrations), (Some(1), 1));
    assert_eq!(store.partition(0).and_then(|state| state.leader), Some(BrokerId(1)));
    let changed =
        Record::PartitionChange { partition: P, state: state(2, 1), eligible: [].into(), last_known_leader: None };
    observe_records(&mut checker, 1, 4, vec![changed, change(true)]);
    let store = checker.store();
    assert_eq!(store.partition(0).and_then(|state| state.leader), Some(broker));
    assert_eq!((store.broker_epoch(1), store.summary().sessions_expired), (None, 1));
}

/// Elects broker 2 after the ISR shrank to broker 1 and then became empty, with these eligible leader replicas. Returns
/// whether that is a violation, and the number of allowed violations.
fn elect_outside_isr(eligible: &[i32], last_known_leader: Option<i32>) -> (bool, u64) {
    let mut checker = InvariantChecker::new(checker_config());
    let ids = |ids: &[i32]| ids.iter().copied().map(BrokerId).collect::<Arc<[BrokerId]>>();
    let state = |leader: Option<i32>, isr: &[i32], epoch| {
        let leader = leader.map(BrokerId);
        let isr = ids(isr);
        Arc::new(LeaderAndIsr { leader, leader_epoch: epoch, isr, partition_epoch: epoch, recovering: false })
    };
    let change = |state, eligible: &[i32], last_known_leader: Option<i32>| {
        let eligible = ids(eligible);
        let last_known_leader = last_known_leader.map(BrokerId);
        Record::PartitionChange { partition: P, state, eligible, last_known_leader }
    };
    let records = vec![
        Record::Partition { partition: P, replicas: ids(&[1, 2, 3]), state: state(Some(1), &[1], 0) },
        change(state(None, &[], 1), eligible, last_known_leader),
        change(state(Some(2), &[2], 2), &[], None),
    ];
    let what = Observation::MetadataCommitted { base_offset: 1, epoch: 1, records: records.into() };
    checker.observe(&Observed { at: Instant::ZERO, process: ProcessId(0), incarnation: 1, what });
    let reports = checker.finish(Instant::ZERO);
    let report =
        |invariant| reports.iter().find(|report| report.law == invariant).expect("every invariant has a report");
    let is_violated = |invariant| matches!(report(invariant).outcome, Outcome::Broken(_));
    assert!(!is_violated(Invariant::IsrSubsetReplicas), "the same batch elects a leader");
    (is_violated(Invariant::NoElectOutside), report(Invariant::NoElectOutside).permitted)
}

#[test]
fn an_eligible_leader_replica_may_be_elected() {
    assert_eq!(elect_outside_isr(&[2], None), (false, 0));
    assert_eq!(elect_outside_isr(&[3], None), (true, 0));
    assert_eq!(elect_outside_isr(&[], Some(2)), (false, 1), "by design in this version");
    assert_eq!(elect_outside_isr(&[3], Some(2)), (false, 1), "once 3 has come back without its newest records");
}

/// Broker 3 lacks committed records. With unclean elections enabled, one batch unfences it and makes it the leader.
#[test]
fn unfencing_and_electing_a_broker_in_one_batch_is_an_unclean_election() {
    let mut checker = InvariantChecker::new(CheckerConfig { unclean_election: true, ..checker_config() });
    let mut see = |process: i32, what| {
        let process = ProcessId(process as u16);
        checker.observe(&Observed { at: Instant::ZERO, process, incarnation: 1, what });
    };
    let committed = |base_offset, records: &[Record]| Observation::MetadataCommitted {
        base_offset,
        epoch: 1,
        records: records.into(),
    };
    let state = |leader: i32, isr: &[i32], epoch| {
        let isr = isr.iter().copied().map(BrokerId).collect();
        let leader = Some(BrokerId(leader));
        Arc::new(LeaderAndIsr { leader, leader_epoch: epoch, isr, partition_epoch: epoch, recovering: false })
    };
    let mut records = vec![Record::Partition {
        partition: P,
        replicas: (1..=3).map(BrokerId).collect(),
        state: state(1, &[1, 2], 0),
    }];
    (0..6).for_each(|process| see(process, Observation::Up));
    for id in 1..=3 {
        let broker = BrokerId(id);
        let broker_epoch = id.into();
        let fenced = id == 3;
        records.push(Record::RegisterBroker { broker, broker_epoch, incarnation: 9, fenced, shutting_down: false });
        see(2 + id, Observation::Registered { broker, broker_epoch });
    }
    see(0, committed(0, &records));
    see(3, Observation::LeaderBegin { partition: P, leader_epoch: 0, leo: 0 });
    for (id, role) in [(1, ReplicaRole::Leader), (2, ReplicaRole::Follower)] {
        let values = [ValueId(7)].into();
        let producer = None;
        see(2 + id, Observation::Append { partition: P, base_offset: 0, leader_epoch: 0, values, producer, role });
    }
    see(3, Observation::HighWatermark { partition: P, value: 1, leader_epoch: 0, role: ReplicaRole::Leader });
    let broker = BrokerId(3);
    see(
        0,
        committed(
            4,
            &[
                Record::BrokerChange { broker, broker_epoch: 3, fenced: Some(false), shutting_down: false },
                Record::PartitionChange {
                    partition: P,
                    state: state(3, &[3], 1),
                    eligible: [].into(),
                    last_known_leader: None,
                },
            ],
        ),
    );
    let reports = checker.finish(Instant::ZERO);
    let report =
        reports.iter().find(|report| report.law == Invariant::CandidateComplete).expect("every invariant has a report");
    assert!(report.permitted > 0 && !matches!(report.outcome, Outcome::Broken(_)), "{report:?}");
}

/// A majority commits one record. One of its members goes down with `cause`, and a voter without the record is elected.
fn elect_without_committed_record(cause: DownCause) -> (bool, u64) {
    let mut h = History::started(checker_config());
    append(&mut h, &[0, 1], 1, 7);
    commit(&mut h, 0, 1, true);
    h.see(1, Observation::Down { lossy: true, cause });
    role(&mut h, 2, QuorumRole::Leader, 2, 0);
    let reports = h.checker.finish(h.now());
    let report =
        reports.iter().find(|report| report.law == Invariant::MetadataComplete).expect("every invariant has a report");
    (matches!(report.outcome, Outcome::Broken(_)), report.permitted)
}

/// A controller loses its disk.
fn disk_lost(voter: u16) -> (u16, Observation) {
    (voter, Observation::Down { lossy: true, cause: DownCause::DiskLost })
}

/// Returns whether a violation is reported if, after these events, a dynamic quorum has no controller at the deadline.
fn lacks_a_controller_after(events: impl IntoIterator<Item = (u16, Observation)>) -> bool {
    let mut config = checker_config();
    (0..3).for_each(|voter| config.processes[voter].kind = ProcessKind::Controller(BrokerId(101 + voter as i32)));
    let mut checker = InvariantChecker::new(config);
    let mut see = |seconds, process, what| {
        let at = Instant::ZERO + Span::from_secs(seconds);
        checker.observe(&Observed { at, process: ProcessId(process), incarnation: 1, what });
    };
    (0..6).for_each(|process| see(0, process, Observation::Up));
    see(1, 0, beginning_of_the_log());
    events.into_iter().for_each(|(process, what)| see(2, process, what));
    checker.recovery_begins(Instant::ZERO + Span::from_secs(3));
    let reports = checker.finish(Instant::ZERO + Span::from_secs(1_000));
    let report =
        reports.iter().find(|report| report.law == Invariant::OneController).expect("every invariant has a report");
    matches!(report.outcome, Outcome::Broken(_))
}

/// Controllers 101 to 103 vote.
fn beginning_of_the_log() -> Observation {
    let voters = Voters::new((101..=103).map(BrokerId), Directory::FIRST);
    let records = [Record::LeaderChange { leader: BrokerId(101) }, Record::Voters(voters)];
    Observation::MetadataCommitted { base_offset: 0, epoch: 1, records: records.into() }
}

#[test]
fn a_dynamic_quorum_is_lost_when_half_of_its_voters_lose_their_disks() {
    assert!(lacks_a_controller_after([]), "nothing excuses it");
    assert!(lacks_a_controller_after([disk_lost(2)]), "two of three can elect one");
    assert!(!lacks_a_controller_after([disk_lost(1), disk_lost(2)]));
}

#[test]
fn replaying_old_voter_records_does_not_restore_a_lost_voter() {
    let removed = VoterChange::Remove(Replica { node: BrokerId(103), directory: Directory::FIRST });
    let change = Observation::QuorumVoterChange { change: removed, end: VoterChangeEnd::NotCommitted };
    let events = [disk_lost(1), (0, change), (1, beginning_of_the_log())];
    assert!(!lacks_a_controller_after(events), "only 101 is left of the two pending voters");
}

#[test]
fn a_voter_that_has_lost_its_disk_excuses_what_the_quorum_forgets() {
    assert_eq!(elect_without_committed_record(DownCause::HostCrash), (true, 0), "it had flushed the record");
    let (is_violated, _) = elect_without_committed_record(DownCause::DiskLost);
    assert!(!is_violated);
}
