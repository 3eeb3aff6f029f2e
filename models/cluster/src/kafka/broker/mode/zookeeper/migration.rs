//! A ZooKeeper-mode broker with `zookeeper.metadata.migration.enable=true` (KIP-866). It also registers with the
//! quorum, and follows whichever kind of controller sent the last UpdateMetadata.

use faultline_types::defect::Defect;
use faultline_types::id::{TopicId, TopicPartition};
use faultline_types::kafka::migration::{KraftControl, MigrationEvent};
use faultline_types::observation::{ControlRequestKind, Observation};

use super::ZooKeeperMode;
use super::control::{ControlHeader, fence};
use crate::kafka::Timer as KafkaTimer;
use crate::kafka::broker::BrokerSpec;
use crate::kafka::broker::mode::Parts;
use crate::kafka::broker::mode::lifecycle::Milestone;
use crate::kafka::broker::mode::quorum_client::QuorumClient;
use crate::kafka::channel::ConnInput;
use crate::kafka::kraft::KraftTimer;
use crate::kafka::kraft::raft::{RaftEvent, RaftSpec};
use crate::kafka::protocol::{
    ErrorCode, LeaderAndIsrRequest, Origin, PartitionLeadership, Response, UpdateMetadataRequest,
};
use crate::messages::{Ctx, Timer};

/// A migrating broker's link to the quorum.
#[derive(Clone, Debug, Hash)]
pub(super) struct Migrating {
    pub(super) quorum: QuorumClient,
    /// The last fetched offset. The broker does not apply the records (`OffsetTrackingListener`).
    offset: i64,
    /// Whether the last UpdateMetadata came from a KRaft controller.
    follows_kraft: bool,
    /// Whether any came from one, so that the broker may know partition epochs that are not znode versions.
    pub(super) has_followed_kraft: bool,
    /// The controller epoch of the last incremental UpdateMetadata.
    incremental_epoch: Option<i32>,
    /// The controller's requests that wait for ZooKeeper, in order of arrival.
    blocked: Vec<(Origin, KraftControl)>,
}

impl Migrating {
    pub(super) fn new(spec: &BrokerSpec, raft: &RaftSpec) -> Self {
        Self {
            quorum: QuorumClient::new(spec, raft),
            offset: -1,
            follows_kraft: false,
            has_followed_kraft: false,
            incremental_epoch: None,
            blocked: Vec::new(),
        }
    }

    /// Joins the quorum, after the registration in ZooKeeper. The broker serves without waiting to be unfenced.
    pub(super) fn start(&mut self, ctx: &mut Ctx<'_>) {
        self.quorum.raft.start(ctx);
        self.quorum.lifecycle.start(ctx, None);
        self.quorum.lifecycle.set_ready(ctx);
    }

    pub(super) fn follow(&mut self, ctx: &mut Ctx<'_>, is_kraft: bool) {
        self.has_followed_kraft |= is_kraft;
        if std::mem::replace(&mut self.follows_kraft, is_kraft) != is_kraft {
            ctx.observe(Observation::Migration { event: MigrationEvent::ControllerKind { is_kraft } });
        }
    }

    /// Returns whether a full request of this epoch may replace the broker's state. The order of arrival alone does not
    /// show that it is late, because a driver also sends incremental requests while it syncs ZooKeeper.
    fn trusts_full(&self, controller_epoch: i32, partitions: &[PartitionLeadership], parts: &Parts) -> bool {
        let is_late = self.incremental_epoch == Some(controller_epoch) && parts.cache.has_newer_state(partitions);
        !is_late || parts.spec.defects.has(Defect::LateUpdateMetadata)
    }

    /// Handles the next event of the Raft layer. Returns whether there was one.
    pub(super) fn poll_event(&mut self, ctx: &mut Ctx<'_>, parts: &mut Parts) -> bool {
        match self.quorum.raft.next_event() {
            Some(RaftEvent::Commit(batch)) => self.offset = batch.next_offset() as i64 - 1,
            Some(RaftEvent::Snapshot(snapshot)) => self.offset = snapshot.id.end_offset as i64 - 1,
            Some(RaftEvent::Leader(_)) => self.quorum.pump(ctx, parts),
            None => return false,
        }
        true
    }
}

impl ZooKeeperMode {
    /// Returns the quorum's client if a KRaft controller leads this broker.
    pub(super) fn kraft(&self) -> Option<&QuorumClient> {
        self.migrating.as_ref().filter(|it| it.follows_kraft).map(|it| &it.quorum)
    }

    pub(in crate::kafka::broker) fn follows_kraft(&self) -> bool {
        self.kraft().is_some()
    }

    pub(super) fn kraft_mut(&mut self) -> Option<&mut QuorumClient> {
        self.migrating.as_mut().filter(|it| it.follows_kraft).map(|it| &mut it.quorum)
    }

    pub(super) fn on_quorum_conn(&mut self, ctx: &mut Ctx<'_>, parts: &mut Parts, input: ConnInput) {
        let Some(Migrating { quorum, .. }) = self.migrating.as_deref_mut() else { return };
        if let Some(response) = quorum.on_conn(ctx, parts, input) {
            let before = quorum.lifecycle.broker_epoch();
            let milestone = quorum.lifecycle.on_answer(ctx, Some(response), parts.spec.defects);
            let broker_epoch = quorum.lifecycle.broker_epoch();
            if broker_epoch != before {
                ctx.observe(Observation::Migration { event: MigrationEvent::Registered { broker_epoch } });
            }
            // The approval depends on the brokers' fetched offsets, not on the requests that they have received.
            if milestone == Some(Milestone::Released) {
                ctx.observe(Observation::ControlledShutdownEnd { attempt: 1, remaining: Some(0) });
                return parts.stop_serving(ctx, None);
            }
        }
        quorum.pump(ctx, parts);
    }

    /// Handles a timer. Returns whether it belongs to the quorum's client.
    pub(super) fn on_quorum_timer(&mut self, ctx: &mut Ctx<'_>, parts: &mut Parts, timer: Timer) -> bool {
        let Some(migrating) = &mut self.migrating else { return false };
        match timer {
            Timer::Kafka(KafkaTimer::Kraft(KraftTimer::Heartbeat)) => {
                migrating.quorum.heartbeat(ctx, parts, migrating.offset, |_| Vec::new());
            }
            Timer::Kafka(KafkaTimer::Kraft(KraftTimer::ShutdownDeadline)) if migrating.follows_kraft => {
                if parts.phase.is_running() {
                    ctx.observe(Observation::ControlledShutdownEnd { attempt: 1, remaining: None });
                    parts.stop_serving(ctx, None);
                }
            }
            // The broker has waited for the quorum although a rollback has removed it meanwhile.
            Timer::Kafka(KafkaTimer::Kraft(KraftTimer::ShutdownDeadline)) => self.begin_controlled_shutdown(ctx, parts),
            timer => return migrating.quorum.on_timer(ctx, parts, timer),
        }
        true
    }

    /// Handles a KRaft controller's request, unless it must wait. A new replica needs its topic's configuration from
    /// ZooKeeper (`LogManager.fetchLogConfig`), and that read holds the lock that all later requests need.
    pub(super) fn on_kraft_control(
        &mut self,
        ctx: &mut Ctx<'_>,
        parts: &mut Parts,
        origin: Origin,
        request: &KraftControl,
    ) {
        let is_new = |it: &PartitionLeadership| parts.replicas.topic_id(it.partition).is_none();
        let needs_zookeeper = !self.zk.is_connected()
            && matches!(request, KraftControl::LeaderAndIsr { request, .. } if request.partitions.iter().any(is_new));
        match &mut self.migrating {
            Some(migrating) if needs_zookeeper || !migrating.blocked.is_empty() => {
                migrating.blocked.push((origin, request.clone()));
            }
            _ => self.apply_kraft_control(ctx, parts, origin, request),
        }
    }

    /// Applies the requests that have waited for a connection to ZooKeeper.
    pub(super) fn unblock_kraft_control(&mut self, ctx: &mut Ctx<'_>, parts: &mut Parts) {
        let Some(migrating) = self.migrating.as_mut().filter(|_| !parts.phase.is_stopping()) else { return };
        for (origin, request) in std::mem::take(&mut migrating.blocked) {
            self.apply_kraft_control(ctx, parts, origin, &request);
        }
    }

    /// Applies a KRaft controller's request. A broker without the flag fails on it (`ZkBrokerEpochManager`).
    fn apply_kraft_control(&mut self, ctx: &mut Ctx<'_>, parts: &mut Parts, origin: Origin, request: &KraftControl) {
        let header = |request, controller, controller_epoch, broker_epoch| ControlHeader {
            request,
            controller,
            controller_epoch,
            broker_epoch,
        };
        let header = match request {
            KraftControl::LeaderAndIsr { request: it, .. } => {
                header(ControlRequestKind::LeaderAndIsr, it.controller, it.controller_epoch, it.broker_epoch)
            }
            KraftControl::UpdateMetadata { request: it, .. } => {
                header(ControlRequestKind::UpdateMetadata, it.controller, it.controller_epoch, it.broker_epoch)
            }
            KraftControl::StopReplica(it) => {
                header(ControlRequestKind::StopReplica, it.controller, it.controller_epoch, it.broker_epoch)
            }
        };
        let accepted = self.migrating.as_mut().ok_or(ErrorCode::UnknownServerError).and_then(|migrating| {
            let lifecycle = &migrating.quorum.lifecycle;
            if !lifecycle.is_registered() && !parts.spec.defects.has(Defect::UnregisteredAcceptsStale) {
                return Err(ErrorCode::StaleBrokerEpoch);
            }
            fence(ctx, parts, header, lifecycle.broker_epoch()).map(|()| migrating)
        });
        let response = match (request, accepted) {
            (KraftControl::LeaderAndIsr { request, is_full }, Ok(migrating)) => {
                let is_trusted =
                    *is_full && migrating.trusts_full(request.controller_epoch, &request.partitions, parts);
                change_roles(ctx, parts, request, is_trusted)
            }
            (KraftControl::UpdateMetadata { request, is_full }, Ok(migrating)) => {
                migrating.follow(ctx, true);
                let is_trusted =
                    *is_full && migrating.trusts_full(request.controller_epoch, &request.partitions, parts);
                if self.update_order.admit(parts, origin, request) {
                    update_metadata(ctx, parts, request, is_trusted);
                }
                if !is_full {
                    migrating.incremental_epoch = Some(request.controller_epoch);
                }
                Response::UpdateMetadata { error: ErrorCode::None }
            }
            (KraftControl::StopReplica(request), Ok(_)) => parts.stop_replicas(ctx, request),
            (KraftControl::LeaderAndIsr { .. }, Err(error)) => Response::LeaderAndIsr { error, partitions: Vec::new() },
            (KraftControl::UpdateMetadata { .. }, Err(error)) => Response::UpdateMetadata { error },
            (KraftControl::StopReplica(_), Err(error)) => Response::StopReplica { error, partitions: Vec::new() },
        };
        parts.replicas.answers().send(ctx, origin, response);
    }
}

fn update_metadata(ctx: &mut Ctx<'_>, parts: &mut Parts, request: &UpdateMetadataRequest, is_full: bool) {
    if !is_full && !parts.spec.defects.has(Defect::LateUpdateMetadata) && parts.cache.is_stale_update(request) {
        return;
    }
    // The broker reports itself to clients as the controller, since it forwards their requests.
    let mut request = UpdateMetadataRequest { controller: parts.spec.id(), ..request.clone() };
    if is_full && !parts.spec.defects.has(Defect::HybridMissesDeletion) {
        let is_listed = |topic| request.partitions.iter().any(|it| it.partition.topic == topic);
        request.deleted.0 = parts.cache.topics().filter(|(topic, _)| !is_listed(*topic)).collect();
    }
    parts.update_metadata(ctx, &request);
}

fn change_roles(ctx: &mut Ctx<'_>, parts: &mut Parts, request: &LeaderAndIsrRequest, is_full: bool) -> Response {
    let defects = parts.spec.defects;
    if is_full {
        ctx.observe(Observation::Migration { event: MigrationEvent::FullRequest });
    }
    if is_full && !defects.has(Defect::HybridMissesDeletion) {
        // `LogManager.findStrayReplicas`. Kafka renames their directories, and never uses them again.
        let is_stray = |(id, topic_id): &(TopicPartition, TopicId)| {
            let listed = request.partitions.iter().find(|it| it.partition == *id);
            listed.is_none_or(|it| it.topic_id != *topic_id && !defects.has(Defect::StrayByName))
        };
        let strays: Vec<_> = parts.replicas.logs().filter(is_stray).map(|(id, _)| id).collect();
        parts.replicas.delete_replicas(ctx, &parts.cache, &strays);
        parts.replicas.resume_fetches(ctx, &parts.cache);
    }
    // KRaft changes assignments and ISRs without raising the leader epoch.
    if !defects.has(Defect::HybridReassignment) {
        let is_stray = |id, topic_id| parts.replicas.topic_id(id).is_some_and(|own| own != topic_id);
        let own: Vec<_> =
            request.partitions.iter().filter(|it| !is_stray(it.partition, it.topic_id)).cloned().collect();
        parts.replicas.follow_metadata(ctx, &parts.cache, &own);
    }
    parts.change_roles(ctx, request)
}
