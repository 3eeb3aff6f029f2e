//! Reassignments and topic deletion.

use std::sync::Arc;

use faultline_types::defect::{Defect, Defects};
use faultline_types::id::{ConnId, Topic};
use faultline_types::kafka::admin::{AdminRequest, AdminResponse};

use super::cluster::{Asked, Cluster, tp};
use crate::kafka::config::BrokerConfig;
use crate::kafka::controller::failover::state_data;
use crate::kafka::protocol::{ErrorCode, LeaderAndIsr, Origin, Request, Response};
use crate::kafka::znode::{self, TopicZnode};

impl Cluster {
    /// Sends a request to the active controller and returns its response.
    fn admin(&mut self, request: AdminRequest) -> AdminResponse {
        let id = self.active()[0];
        let origin = Origin { conn: ConnId(1_000_001), correlation: 0 };
        self.with(id, |controller, io| controller.on_admin(io, origin, Arc::new(request), Vec::new()));
        self.run();
        match self.nodes[&id].answers.last() {
            Some((_, Response::Admin(response))) => AdminResponse::clone(response),
            other => panic!("expected an admin response, got {other:?}"),
        }
    }

    /// Reassigns partition 0, or cancels without a target.
    fn reassign(&mut self, target: Option<&[i32]>) -> ErrorCode {
        match self.admin(AdminRequest::Reassign(vec![(tp(0), target.map(znode::brokers))])) {
            AdminResponse::Partitions(results) => results[0].1,
            other => panic!("expected a result per partition, got {other:?}"),
        }
    }

    fn expand_isr(&mut self, isr: &[i32]) {
        self.alter(self.active()[0], 1, self.alter_request(0, isr));
        self.run();
    }

    /// Returns the stored replicas of partition 0; `None` if the topic has no znode.
    fn replicas(&self) -> Option<Vec<i32>> {
        let (data, _) = self.store.nodes.get(&znode::topic_path(Topic(0)))?;
        znode::decode::<TopicZnode>(data)?.partitions.remove(&0)
    }

    /// Returns the brokers that received a request to delete a log, each with its leader epoch.
    fn deletions(&self) -> Vec<(i32, i32)> {
        let deletion = |(_, to, request): &(i32, i32, Request)| match request {
            Request::StopReplica(stop) => stop.partitions.iter().find(|it| it.2).map(|(_, epoch, _)| (*to, *epoch)),
            _ => None,
        };
        self.sent.iter().filter_map(deletion).collect()
    }
}

fn cluster(replicas: &[i32], defects: Defects) -> Cluster {
    Cluster::settled(4, &[replicas], &BrokerConfig::default(), defects)
}

#[test]
fn a_new_controller_completes_a_reassignment_once_all_targets_are_in_sync() {
    let mut cluster = cluster(&[2], Defects::NONE);
    assert_eq!(cluster.reassign(Some(&[3, 4])), ErrorCode::None);
    cluster.expand_isr(&[2, 3]);
    cluster.kill(1);
    cluster.run();
    assert_eq!((cluster.replicas(), cluster.deletions()), (Some(vec![3, 4, 2]), vec![]));
    cluster.expand_isr(&[2, 3, 4]);
    let (leader, epoch, isr, _) = cluster.state(0);
    assert_eq!(
        (leader, isr, cluster.replicas(), cluster.deletions()),
        (3, vec![3, 4], Some(vec![3, 4]), vec![(2, epoch)])
    );
}

#[test]
fn a_removed_replica_leaves_the_isr_whenever_the_leader_adds_it_in_the_old_epoch() {
    for steps in 0.. {
        let mut cluster = cluster(&[2, 3], Defects::NONE);
        cluster.reassign(Some(&[2, 4]));
        let (_, epoch, ..) = cluster.state(0);
        cluster.alter(1, 1, cluster.alter_request(0, &[2, 4]));
        cluster.step_until(1, |cluster| cluster.state(0).2 == [2, 4]);
        (0..steps).for_each(|_| assert!(cluster.step(1)));
        let state = cluster.leader_and_isr(0);
        if state.leader_epoch > epoch {
            return assert!(steps > 1);
        }
        // Before protocol 2.7-IV2, the leader writes to ZooKeeper itself.
        let expanded = LeaderAndIsr { isr: znode::brokers(&[2, 4, 3]), ..state };
        cluster.store.put(&znode::partition_state_path(tp(0)), &state_data(&expanded, 1));
        cluster.run();
        let (_, epoch, isr, _) = cluster.state(0);
        assert_eq!((isr, cluster.deletions()), (vec![2, 4], vec![(3, epoch)]), "after {steps} steps");
    }
}

#[test]
fn a_cancellation_deletes_a_lagging_replica_in_the_epoch_that_it_already_has() {
    let mut cluster = cluster(&[2], Defects::NONE);
    cluster.reassign(Some(&[3]));
    let (_, epoch, ..) = cluster.state(0);
    assert_eq!(cluster.reassign(None), ErrorCode::None);
    assert_eq!((cluster.replicas(), cluster.deletions()), (Some(vec![2]), vec![(3, epoch)]));
    assert_eq!(cluster.state(0).1, epoch + 1, "the leader learns the assignment in a new epoch");
}

#[test]
fn only_the_known_bug_cancels_a_reassignment_whose_added_replicas_are_the_whole_isr() {
    for (defects, error, replicas) in [
        (Defects::NONE, ErrorCode::InvalidReplicaAssignment, vec![3, 4, 2]),
        (Defects::NONE.with(Defect::CancelDeletesInSync), ErrorCode::None, vec![2]),
    ] {
        let mut cluster = cluster(&[2], defects);
        cluster.reassign(Some(&[3, 4]));
        cluster.expand_isr(&[2, 3]);
        cluster.kill(2);
        cluster.run();
        assert_eq!((cluster.reassign(None), cluster.replicas()), (error, Some(replicas)));
        assert_eq!(cluster.deletions().iter().any(|(broker, _)| *broker == 3), error == ErrorCode::None);
    }
}

#[test]
fn a_deletion_waits_for_a_reassignment_and_for_every_replica() {
    let mut moving = cluster(&[2], Defects::NONE);
    moving.reassign(Some(&[3]));
    assert_eq!(moving.admin(AdminRequest::DeleteTopic(Topic(0))), AdminResponse::Done);
    assert_eq!(moving.deletions(), []);
    moving.expand_isr(&[2, 3]);
    assert_eq!(moving.replicas(), None);

    let mut degraded = cluster(&[2, 3], Defects::NONE);
    degraded.expire_at_store(3);
    degraded.run();
    assert_eq!(degraded.admin(AdminRequest::DeleteTopic(Topic(0))), AdminResponse::Done);
    assert_eq!(degraded.replicas(), Some(vec![2, 3]), "the name stays taken");
    degraded.register(3);
    degraded.run();
    assert_eq!(degraded.replicas(), None);
}

#[test]
fn a_deletion_removes_every_znode_in_whatever_order_a_batch_is_applied() {
    let mut cluster = Cluster::settled(4, &[&[2], &[3]], &BrokerConfig::default(), Defects::NONE);
    let origin = Origin { conn: ConnId(1_000_001), correlation: 0 };
    let request = AdminRequest::DeleteTopic(Topic(0));
    cluster.with(1, |controller, io| controller.on_admin(io, origin, Arc::new(request), Vec::new()));
    while cluster.step(1) {
        // After a lost connection, the first requests of a batch are resent last.
        if let Some((_, Asked::Ops(ops))) = cluster.nodes.get_mut(&1).and_then(|node| node.zk.pending.front_mut()) {
            ops.rotate_left(1);
        }
    }
    let left: Vec<_> = cluster.store.nodes.keys().filter(|path| path.contains("topic-0")).collect();
    assert!(left.is_empty(), "{left:?}");
}
