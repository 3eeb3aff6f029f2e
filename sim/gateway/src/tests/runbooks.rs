//! Operators' procedures during faults, and the verdicts after them.

use faultline_types::application::Socket;
use kafka_protocol::ResponseError::*;
use kafka_protocol::messages::*;

use super::admin_requests::{
    OF_TOPIC, abort, edit, elect, list_reassignments, log_dirs, producers, quorum, reassign, topic_partitions,
    transaction,
};
use super::requests::batch;
use super::transactions::start;
use super::{FRANKFURT, KRAFT, LONDON, MODES, Rig, assert_prints};

impl Rig {
    /// Kills a broker, which restarts at the next heal, and waits for the failover.
    pub(super) fn kill_broker(&mut self, id: i32) {
        self.session.fault(format!(r#"{{"fault": "kill", "process": "broker{id}", "for": "1h"}}"#).as_bytes()).unwrap();
        self.sleep(40);
    }

    fn election(&mut self, request: &ElectLeadersRequest) -> Vec<i16> {
        let topics = self.administer(2, request).replica_election_results;
        topics.iter().flat_map(|it| &it.partition_result).map(|it| it.error_code).collect()
    }

    fn reassign(&mut self, target: Option<&[i32]>) -> i16 {
        self.administer(0, &reassign(target)).responses[0].partitions[0].error_code
    }

    fn replica_size(&mut self, socket: Socket) -> Option<i64> {
        let dirs = self.call(socket, 4, &log_dirs()).results;
        dirs.iter().flat_map(|dir| &dir.topics).map(|it| it.partitions[0].partition_size).next()
    }
}

#[test]
fn an_unclean_election_loses_records_that_the_verdict_blames_on_the_operator() {
    for mode in MODES {
        let mut rig = Rig::new(mode);
        let leader = rig.create(LONDON, &[3, 2], &[("min.insync.replicas", "1")]);
        assert_eq!(rig.election(&elect(true)), [ElectionNotNeeded.code()]);
        rig.kill_broker(2);
        assert_eq!(rig.write(leader, -1, batch(&["a", "b"])), (0, 0));
        rig.session.heal();
        rig.kill_broker(3);
        if mode == KRAFT {
            let offline = rig.administer(0, &topic_partitions(0)).topics.remove(0).partitions.remove(0);
            assert_eq!((offline.leader_id.0, offline.eligible_leader_replicas), (-1, Some(vec![BrokerId(3)])));
        }
        assert_eq!(rig.election(&elect(false)), [PreferredLeaderNotAvailable.code()]);
        assert_eq!(rig.election(&elect(true).with_topic_partitions(None)), [0]);
        let leader = rig.connect(LONDON, 2);
        assert_eq!(rig.write(leader, -1, batch(&["c"])), (0, 0));
        assert_prints(&rig.verdict(), &["FAIL", "2 acknowledged records lost", "operator", "override"]);
    }
}

#[test]
fn a_throttled_reassignment_is_listed_until_its_throttle_is_removed() {
    for mode in MODES {
        let mut rig = Rig::new(mode);
        let leader = rig.create(LONDON, &[1, 2], &[("min.insync.replicas", "1")]);
        let target = rig.connect(LONDON, 3);
        // More than one fetch returns, which no throttle delays.
        for _ in 0..700 {
            rig.write(leader, 1, batch(&[&*"x".repeat(55); 60]));
        }
        let rate = |operation| edit((4, "3"), "follower.replication.throttled.rate", operation, "100");
        rig.administer(1, &edit(OF_TOPIC, "follower.replication.throttled.replicas", 0, "0:3"));
        assert_eq!(rig.call(target, 1, &rate(0)).responses[0].error_code, 0);
        let errors = [None, Some(&[1, 9][..]), Some(&[1, 3])].map(|target| rig.reassign(target));
        assert_eq!(errors, [NoReassignmentInProgress.code(), InvalidReplicaAssignment.code(), 0]);
        rig.sleep(3);
        let moving = rig.administer(0, &list_reassignments()).topics.remove(0).partitions.remove(0);
        assert_eq!((moving.adding_replicas, moving.removing_replicas), (vec![BrokerId(3)], vec![BrokerId(2)]));
        assert!(rig.replica_size(target) < rig.replica_size(leader));
        // Each quota window lets one fetch through, so the move would complete in the recovery phase.
        assert_prints(&rig.verdict(), &["PASS"]);

        rig.call(target, 1, &rate(1));
        rig.sleep(5);
        assert_eq!(rig.administer(0, &list_reassignments()).topics, []);
        assert_eq!(rig.replica_size(target), rig.replica_size(leader));
        assert_prints(&rig.verdict(), &["PASS"]);
    }
}

#[test]
fn the_majority_describes_the_quorum_and_the_minority_times_out() {
    let mut rig = Rig::new(KRAFT);
    rig.create(LONDON, &[1, 2], &[]);
    rig.session.cut(None, None).unwrap();
    rig.sleep(30);
    // A broker first waits 30 s for the controller to which it last forwarded a request.
    let socket = rig.connect(LONDON, 2);
    rig.send(socket, 2, &quorum());
    rig.sleep(30);
    let described = rig.response::<DescribeQuorumRequest>(socket, 2).topics.remove(0).partitions.remove(0);
    let lagging = described.current_voters.iter().filter(|it| it.log_end_offset + 10 < described.high_watermark);
    assert_eq!(lagging.map(|it| it.replica_id.0).collect::<Vec<_>>(), [103]);
    assert!(described.observers.iter().any(|it| it.replica_id.0 == 1));
    let brokers = rig.administer(2, &DescribeClusterRequest::default().with_include_fenced_brokers(true)).brokers;
    assert_eq!(brokers.iter().filter(|it| it.is_fenced).map(|it| it.broker_id.0).collect::<Vec<_>>(), [3, 4]);

    // Each request expires 60 s after it arrived, however many wait before it.
    let [first, second] = [(); 2].map(|()| rig.connect(FRANKFURT, 3));
    rig.send(first, 2, &quorum());
    rig.send(second, 0, &reassign(Some(&[3, 4])));
    rig.sleep(60);
    assert_eq!(rig.response::<DescribeQuorumRequest>(first, 2).error_code, RequestTimedOut.code());
    assert_eq!(rig.response::<AlterPartitionReassignmentsRequest>(second, 0).error_code, RequestTimedOut.code());

    // The former leader sends broker 1 on to its successor.
    rig.session.heal();
    rig.sleep(60);
    assert_eq!(rig.administer(2, &quorum()).topics[0].partitions[0].leader_id, described.leader_id);
}

#[test]
fn only_the_controller_reassigns_in_zookeeper_mode() {
    let mut rig = Rig::new(MODES[1]);
    rig.create(LONDON, &[1, 2], &[]);
    let mut errors = [1, 2, 3, 4].map(|broker| {
        let socket = rig.connect(LONDON, broker);
        rig.call(socket, 0, &reassign(Some(&[2, 1]))).error_code
    });
    errors.sort_unstable();
    assert_eq!(errors, [0, NotController.code(), NotController.code(), NotController.code()]);
}

#[test]
fn an_open_transaction_is_found_and_aborting_it_fails_the_verdict_only_if_it_then_commits() {
    for (mode, commits) in MODES.into_iter().zip([true, false]) {
        let (mut rig, mut client) = start(mode, false);
        client.send(&mut rig, &["a", "b"]);
        let active = |rig: &mut Rig| {
            let it = &rig.call(client.leader, 0, &producers()).topics[0].partitions[0].active_producers[0];
            (it.producer_id.0, it.last_sequence, it.current_txn_start_offset)
        };
        assert_eq!(active(&mut rig), (client.producer.id, 1, 0));
        let state = rig.call(client.coordinator, 0, &transaction()).transaction_states.remove(0);
        assert_eq!((state.transaction_state.as_str(), state.topics.len()), ("Ongoing", 1));
        let listed = [("Ongoing", 0), ("Empty", 0), ("Ongoing", 1)].map(|(state, other)| {
            let request = ListTransactionsRequest::default()
                .with_state_filters(vec![state.into()])
                .with_producer_id_filters(vec![(client.producer.id + other).into()]);
            rig.call(client.coordinator, 0, &request).transaction_states.len()
        });
        assert_eq!(listed, [1, 0, 0]);

        assert_eq!(
            rig.call(client.leader, 1, &abort(client.producer)).markers[0].topics[0].partitions[0].error_code,
            0
        );
        assert_eq!(active(&mut rig).2, -1);
        client.end(&mut rig, commits);
        assert_prints(&rig.verdict(), if commits { &["FAIL", "bypassed"] } else { &["PASS"] });
    }
}
