//! The claim of ZooKeeper (`KafkaZkClient.tryRegisterKRaftControllerAsActiveController`), and `/migration`.

use faultline_types::defect::Defect;
use faultline_types::kafka::migration::{
    DriverError, DriverState, KraftControllerZnode, MIGRATION_PATH, MigrationEvent, MigrationZnode,
};

use super::{Driver, Step, observe};
use crate::kafka::zk_client::ZkReply;
use crate::kafka::znode;
use crate::messages::Ctx;
use crate::zk::protocol::{ANY_VERSION, CreateMode, Op, OpResult, Stat, ZkError};

/// A successful claim.
#[derive(Clone, Copy, Debug, Hash)]
pub(super) struct Claim {
    /// The value of `/controller_epoch`, which fences requests at brokers. It is independent of the Raft epoch.
    pub(super) epoch: i32,
    /// The version of `/controller_epoch`, which fences writes.
    pub(super) version: i32,
    /// Whether the driver has written `/migration` since the claim, and so invalidated its predecessor's version.
    pub(super) has_written: bool,
}

pub(super) fn read(path: &str) -> Op {
    Op::GetData { path: path.into(), watch: false }
}

pub(super) fn read_progress() -> Vec<Op> {
    vec![read(MIGRATION_PATH)]
}

pub(super) fn read_claim() -> Vec<Op> {
    vec![read(znode::CONTROLLER_EPOCH), read(znode::CONTROLLER)]
}

/// Returns the result of a read, if the znode exists.
pub(super) fn content(reply: &ZkReply) -> Option<(&str, &Stat)> {
    if let Ok(OpResult::Data { data, stat }) = &reply.result { Some((data, stat)) } else { None }
}

pub(super) fn error_of(error: ZkError) -> DriverError {
    match error {
        ZkError::BadVersion => DriverError::BadVersion,
        ZkError::NodeExists | ZkError::NotEmpty => DriverError::NodeExists,
        ZkError::NoNode => DriverError::NoNode,
        _ => DriverError::SessionExpired,
    }
}

impl Driver {
    pub(super) fn create_progress(&self) -> Vec<Op> {
        let data = znode::encode(&self.progress);
        vec![Op::Create { path: MIGRATION_PATH.into(), data, mode: CreateMode::Persistent }]
    }

    /// `updateMigrationState`. It does not check `/controller_epoch`.
    pub(super) fn store_progress(&self, is_forced: bool) -> Op {
        let version = if is_forced { ANY_VERSION } else { self.progress_version };
        Op::SetData { path: MIGRATION_PATH.into(), data: znode::encode(&self.progress), version }
    }

    /// `getOrCreateMigrationState`.
    pub(super) fn on_progress_read(&mut self, replies: &[ZkReply]) -> Result<(), DriverError> {
        let Some((data, stat)) = content(&replies[0]) else {
            self.steps.push_front(Step::CreateProgress);
            return Ok(());
        };
        let stored = match znode::decode::<MigrationZnode>(data) {
            None if self.defects.has(Defect::EmptyMigrationNode) => return Err(DriverError::Unreadable),
            stored => stored.unwrap_or(MigrationZnode::EMPTY),
        };
        self.progress.kraft_metadata_offset = stored.kraft_metadata_offset;
        self.progress.kraft_metadata_epoch = stored.kraft_metadata_epoch;
        self.progress_version = stat.version;
        Ok(())
    }

    /// Caches the new version. After a failure the old one stays, although a resent write may have raised it.
    pub(super) fn on_progress_stored(&mut self, ctx: &mut Ctx<'_>, replies: &[ZkReply]) -> Result<(), DriverError> {
        if let OpResult::Stat(stat) | OpResult::Created { stat, .. } = replies[0].result.clone().map_err(error_of)? {
            self.on_progress_version(stat.version);
        }
        if self.state != DriverState::BecomeController && self.error.take().is_some() {
            observe(ctx, MigrationEvent::DriverRecovered);
        }
        Ok(())
    }

    pub(super) fn on_progress_version(&mut self, version: i32) {
        self.progress_version = version;
        self.claim.iter_mut().for_each(|claim| claim.has_written = true);
    }

    pub(super) fn on_claim_read(&mut self, ctx: &Ctx<'_>, replies: &[ZkReply]) -> Result<(), DriverError> {
        let (data, stat) = content(&replies[0]).ok_or(DriverError::NoNode)?;
        let epoch = data.trim().parse::<i32>().map_err(|_| DriverError::NoNode)? + 1;
        let holder = content(&replies[1]);
        let own = self.progress.kraft_controller_epoch;
        let claimed = holder.and_then(|(data, _)| znode::decode::<KraftControllerZnode>(data));
        // A driver that is repairing an error has claimed before.
        let refuses_own = self.defects.has(Defect::OwnClaimRefused) && self.claim.is_none();
        if claimed.is_some_and(|it| it.kraft_controller_epoch > own || it.kraft_controller_epoch == own && refuses_own)
        {
            return Err(DriverError::ControllerMoved);
        }
        let timestamp = ctx.wall.as_ms().to_string();
        let claim = KraftControllerZnode { version: 2, brokerid: self.me.0, timestamp, kraft_controller_epoch: own };
        let raise =
            Op::SetData { path: znode::CONTROLLER_EPOCH.into(), data: epoch.to_string().into(), version: stat.version };
        let delete = holder.map(|(_, stat)| Op::Delete { path: znode::CONTROLLER.into(), version: stat.version });
        // The znode is persistent, so the claim outlives the session and no broker runs for election.
        let create =
            Op::Create { path: znode::CONTROLLER.into(), data: znode::encode(&claim), mode: CreateMode::Persistent };
        let multi = Op::Multi([raise].into_iter().chain(delete).chain([create]).collect());
        self.steps.push_back(Step::Claim { ops: vec![multi], epoch });
        Ok(())
    }

    /// Continues after a successful claim. After a conflict the next poll tries again.
    pub(super) fn on_claimed(&mut self, epoch: i32, replies: &[ZkReply]) {
        let Ok(OpResult::Multi(results)) = &replies[0].result else { return };
        let Some(Ok(OpResult::Stat(stat))) = results.first() else { return };
        self.claim = Some(Claim { epoch, version: stat.version, has_written: false });
        if !self.defects.has(Defect::MigrationVersionRace) {
            let only_reads = self.defects.has(Defect::MigrationStaleRead);
            self.steps.push_back(if only_reads { Step::ReadProgress } else { Step::StoreProgress { is_forced: true } });
        }
        self.steps.push_back(Step::AfterClaim);
    }
}
