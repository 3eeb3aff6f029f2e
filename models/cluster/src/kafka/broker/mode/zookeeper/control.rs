//! The controller's requests: LeaderAndIsr, UpdateMetadata and StopReplica, fenced by broker epoch and controller
//! epoch.

use faultline_types::defect::Defect;
use faultline_types::id::BrokerId;
use faultline_types::observation::{ControlRequestKind, Observation};

use super::ZooKeeperMode;
use crate::kafka::broker::mode::Parts;
use crate::kafka::controller::Io;
use crate::kafka::protocol::{
    ErrorCode, LeaderAndIsrRequest, Origin, Response, StopReplicaRequest, UpdateMetadataRequest,
};
use crate::messages::Ctx;

/// The fields common to the three control requests.
#[derive(Clone, Copy)]
pub(super) struct ControlHeader {
    pub(super) request: ControlRequestKind,
    pub(super) controller: BrokerId,
    pub(super) controller_epoch: i32,
    pub(super) broker_epoch: i64,
}

/// The order of UpdateMetadata requests, for the fix of [`Defect::LateUpdateMetadata`]. Unlike a partition's state, the
/// list of live brokers has no version.
#[derive(Clone, Debug, Default, Hash)]
pub(super) struct UpdateOrder {
    /// The controller epoch and the origin of the newest request.
    newest: Option<(i32, Origin)>,
}

impl UpdateOrder {
    /// Records a request, and returns whether it is to be applied. It is not if it would bring back an earlier list.
    pub(super) fn admit(&mut self, parts: &Parts, origin: Origin, request: &UpdateMetadataRequest) -> bool {
        // Neither number suffices: connections may be accepted out of order, and a new channel counts from zero.
        let is_late = self.newest.is_some_and(|(epoch, newest)| {
            epoch == request.controller_epoch && origin.conn < newest.conn && origin.correlation < newest.correlation
        });
        if !is_late {
            self.newest = Some((request.controller_epoch, origin));
            return true;
        }

        parts.spec.defects.has(Defect::LateUpdateMetadata)
            || parts.cache.live_brokers().eq(request.live_brokers.iter().copied())
    }
}

impl ZooKeeperMode {
    pub(super) fn on_leader_and_isr(
        &mut self,
        ctx: &mut Ctx<'_>,
        parts: &mut Parts,
        origin: Origin,
        request: &LeaderAndIsrRequest,
    ) {
        let LeaderAndIsrRequest { controller, controller_epoch, broker_epoch, .. } = *request;
        let kind = ControlRequestKind::LeaderAndIsr;
        let response =
            match self.fence(ctx, parts, ControlHeader { request: kind, controller, controller_epoch, broker_epoch }) {
                Ok(()) => {
                    let has_followed_kraft = self.migrating.as_ref().is_some_and(|it| it.has_followed_kraft);
                    if has_followed_kraft && !parts.spec.defects.has(Defect::ZnodeVersionAhead) {
                        parts.replicas.adopt_partition_epochs(ctx, &parts.cache, &request.partitions);
                    }
                    parts.change_roles(ctx, request)
                }
                Err(error) => Response::LeaderAndIsr { error, partitions: Vec::new() },
            };
        parts.replicas.answers().send(ctx, origin, response);
    }

    pub(super) fn on_stop_replica(
        &mut self,
        ctx: &mut Ctx<'_>,
        parts: &mut Parts,
        origin: Origin,
        request: &StopReplicaRequest,
    ) {
        let StopReplicaRequest { controller, controller_epoch, broker_epoch, .. } = *request;
        let kind = ControlRequestKind::StopReplica;
        let response =
            match self.fence(ctx, parts, ControlHeader { request: kind, controller, controller_epoch, broker_epoch }) {
                Ok(()) => parts.stop_replicas(ctx, request),
                Err(error) => Response::StopReplica { error, partitions: Vec::new() },
            };
        parts.replicas.answers().send(ctx, origin, response);
    }

    pub(super) fn on_update_metadata(
        &mut self,
        ctx: &mut Ctx<'_>,
        parts: &mut Parts,
        origin: Origin,
        request: &UpdateMetadataRequest,
    ) {
        let UpdateMetadataRequest { controller, controller_epoch, broker_epoch, .. } = *request;
        let kind = ControlRequestKind::UpdateMetadata;
        let error =
            match self.fence(ctx, parts, ControlHeader { request: kind, controller, controller_epoch, broker_epoch }) {
                Ok(()) if !self.update_order.admit(parts, origin, request) => ErrorCode::None,
                Ok(())
                    if !parts.spec.defects.has(Defect::LateUpdateMetadata)
                        && self.kraft().is_none()
                        && parts.cache.is_stale_update(request) =>
                {
                    ErrorCode::None
                }
                Ok(()) => {
                    self.migrating.iter_mut().for_each(|migrating| migrating.follow(ctx, false));
                    parts.update_metadata(ctx, request);
                    let io = &mut Io { ctx, zk: &mut self.zk, answers: parts.replicas.answers() };
                    self.topics.metadata_updated(io, &parts.cache);
                    ErrorCode::None
                }
                Err(error) => error,
            };
        parts.replicas.answers().send(ctx, origin, Response::UpdateMetadata { error });
    }

    fn fence(&self, ctx: &mut Ctx<'_>, parts: &mut Parts, stamp: ControlHeader) -> Result<(), ErrorCode> {
        fence(ctx, parts, stamp, self.controller.broker_epoch())
    }
}

/// Rejects a request with a stale broker epoch (`KafkaApis.isBrokerEpochStale`) or a controller epoch below the
/// highest seen (`ReplicaManager.controllerEpoch`).
pub(super) fn fence(
    ctx: &mut Ctx<'_>,
    parts: &mut Parts,
    stamp: ControlHeader,
    known_broker_epoch: i64,
) -> Result<(), ErrorCode> {
    let known_controller_epoch = parts.replicas.controller_epoch();
    // A higher broker epoch is accepted: this broker may not have seen its own registration complete yet (KIP-380).
    // Before KIP-380 requests had no broker epoch, which is modelled by skipping the check.
    let checked = stamp.broker_epoch != UNKNOWN_BROKER_EPOCH && !parts.spec.defects.has(Defect::NoBrokerGeneration);
    let verdict = if checked && stamp.broker_epoch < known_broker_epoch {
        Err(ErrorCode::StaleBrokerEpoch)
    } else if stamp.controller_epoch < known_controller_epoch {
        Err(ErrorCode::StaleControllerEpoch)
    } else {
        parts.replicas.accept_controller_epoch(stamp.controller_epoch);
        Ok(())
    };
    ctx.observe(Observation::ControlRequest {
        request: stamp.request,
        controller: stamp.controller,
        controller_epoch: stamp.controller_epoch,
        known_controller_epoch,
        broker_epoch: stamp.broker_epoch,
        known_broker_epoch,
        applied: verdict.is_ok(),
    });
    verdict
}

/// `AbstractControlRequest.UNKNOWN_BROKER_EPOCH`: not checked.
const UNKNOWN_BROKER_EPOCH: i64 = -1;
