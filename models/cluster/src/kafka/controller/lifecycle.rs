//! Controller election and resignation: `maybeResign`, `elect`, `triggerControllerMove`, `onControllerResignation`.

use faultline_types::defect::Defect;
use faultline_types::id::BrokerId;
use faultline_types::observation::Observation;

use super::KafkaController;
use super::failover::FailoverStep;
use super::thread::{Call, Continuation, Failure, Frame, Guard, Io, Results};
use crate::kafka::metrics::Metric;
use crate::kafka::znode::{self, ControllerZnode};
use crate::zk::protocol::{ANY_VERSION, CreateMode, Op, OpResult, ZkError};

impl KafkaController {
    /// First half of `maybeResign`: re-arms the watch on `/controller`.
    pub(super) fn maybe_resign(&mut self, io: &mut Io<'_, '_>) {
        let was_active = self.is_active();
        let arm = Op::Exists { path: znode::CONTROLLER.into(), watch: true };
        self.ask(io, vec![arm], Continuation::ResignWatchArmed { was_active });
    }

    pub(super) fn on_resign_watch_armed(
        &mut self,
        io: &mut Io<'_, '_>,
        was_active: bool,
        results: &Results,
    ) -> Result<(), Failure> {
        match results.first() {
            Some(Ok(_) | Err(ZkError::NoNode)) => {
                self.ask(io, vec![read_controller()], Continuation::ResignRead { was_active });
            }
            other => return Err(unexpected(other)),
        }
        Ok(())
    }

    pub(super) fn on_resign_read(
        &mut self,
        io: &mut Io<'_, '_>,
        was_active: bool,
        results: &Results,
    ) -> Result<(), Failure> {
        let stored = controller_id(results)?;
        if self.is_inert(stored) {
            self.set_active_controller(io, None);
            self.thread.push([Frame::Call(Call::RemoveInertController), Frame::Call(Call::Elect)]);
            return Ok(());
        }
        self.set_active_controller(io, stored);
        if was_active && !self.is_active() {
            self.resign(io);
        }
        Ok(())
    }

    /// `processControllerChange`, and the `ControllerMovedException` handlers in `process` and `elect`.
    ///
    /// With `Defect::ControllerVacancyMissed`, these handlers only resign. They rely on the watch on `/controller` to
    /// trigger an election when the znode is deleted. But the znode's creation consumed that watch, so a deletion
    /// before the watch is re-armed here goes unnoticed.
    pub(super) fn follow_controller_change(&mut self) {
        if self.defects.has(Defect::ControllerVacancyMissed) {
            self.thread.call(Call::MaybeResign);
        } else {
            self.thread.push([Frame::Call(Call::MaybeResign), Frame::Call(Call::ElectIfVacant)]);
        }
    }

    /// Second half of the fixed [`Self::follow_controller_change`]: starts an election if `maybe_resign` found no
    /// controller.
    pub(super) fn elect_if_vacant(&mut self) {
        if self.active_controller.is_none() {
            self.thread.call(Call::Elect);
        }
    }

    /// Tries to become controller if there is none (`elect`).
    pub(super) fn elect(&mut self, io: &mut Io<'_, '_>) {
        self.ask(io, vec![read_controller()], Continuation::ElectRead);
    }

    pub(super) fn on_elect_read(&mut self, io: &mut Io<'_, '_>, results: &Results) -> Result<(), Failure> {
        let stored = controller_id(results)?;
        if self.is_inert(stored) {
            self.set_active_controller(io, None);
            self.thread.push([Frame::Call(Call::RemoveInertController), Frame::Call(Call::Elect)]);
            return Ok(());
        }
        self.set_active_controller(io, stored);
        if stored.is_none() {
            self.thread.push([Frame::Guard(Guard::Elect)]);
            self.ask(io, vec![read_epoch()], Continuation::EpochRead);
        }
        Ok(())
    }

    /// `registerControllerAndIncrementControllerEpoch`.
    pub(super) fn on_epoch_read(&mut self, io: &mut Io<'_, '_>, results: &Results) -> Result<(), Failure> {
        if let Some((epoch, version)) = controller_epoch(results)? {
            self.claim(io, epoch + 1, version);
        } else {
            let create =
                Op::Create { path: znode::CONTROLLER_EPOCH.into(), data: "0".into(), mode: CreateMode::Persistent };
            self.ask(io, vec![create], Continuation::EpochCreated);
        }
        Ok(())
    }

    pub(super) fn on_epoch_created(&mut self, io: &mut Io<'_, '_>, results: &Results) -> Result<(), Failure> {
        match results.first() {
            Some(Ok(_)) => self.claim(io, 1, 0),
            Some(Err(ZkError::NodeExists)) => self.ask(io, vec![read_epoch()], Continuation::EpochRead),
            other => return Err(unexpected(other)),
        }
        Ok(())
    }

    fn claim(&mut self, io: &mut Io<'_, '_>, epoch: i32, version: i32) {
        let content =
            ControllerZnode { version: 2, brokerid: self.broker.0, timestamp: io.ctx.wall.as_ms().to_string() };
        let claim = Op::Multi(vec![
            Op::Create { path: znode::CONTROLLER.into(), data: znode::encode(&content), mode: CreateMode::Ephemeral },
            Op::SetData { path: znode::CONTROLLER_EPOCH.into(), data: epoch.to_string().into(), version },
        ]);
        self.ask(io, vec![claim], Continuation::ElectionDone { epoch });
    }

    pub(super) fn on_election_done(
        &mut self,
        io: &mut Io<'_, '_>,
        epoch: i32,
        results: &Results,
    ) -> Result<(), Failure> {
        let error = match results.first() {
            Some(Ok(OpResult::Multi(parts))) => match parts.as_slice() {
                [Ok(_), Ok(OpResult::Stat(stat))] => {
                    let version = stat.version;
                    self.won(io, epoch, version);
                    return Ok(());
                }
                parts => parts.iter().find_map(|part| {
                    part.as_ref()
                        .err()
                        .copied()
                        .filter(|e| !matches!(e, ZkError::RolledBack | ZkError::RuntimeInconsistency))
                }),
            },
            Some(Err(error)) => Some(*error),
            _ => None,
        };
        match error {
            // Another broker won, or this one did and the response was lost with the connection.
            Some(ZkError::NodeExists | ZkError::BadVersion) => {
                self.ask(io, vec![read_controller()], Continuation::VerifyController { epoch });
                Ok(())
            }
            Some(error) => Err(Failure::Keeper(error)),
            None => Err(Failure::Other),
        }
    }

    pub(super) fn on_verify_controller(
        &mut self,
        io: &mut Io<'_, '_>,
        epoch: i32,
        results: &Results,
    ) -> Result<(), Failure> {
        if controller_id(results)? != Some(self.broker) {
            return Err(Failure::ControllerMoved);
        }
        self.ask(io, vec![read_epoch()], Continuation::VerifyEpoch { epoch });
        Ok(())
    }

    pub(super) fn on_verify_epoch(
        &mut self,
        io: &mut Io<'_, '_>,
        epoch: i32,
        results: &Results,
    ) -> Result<(), Failure> {
        match controller_epoch(results)? {
            Some((stored, version)) if stored == epoch => {
                self.won(io, epoch, version);
                Ok(())
            }
            Some(_) => Err(Failure::ControllerMoved),
            None => Err(Failure::Other),
        }
    }

    fn won(&mut self, io: &mut Io<'_, '_>, epoch: i32, epoch_zk_version: i32) {
        self.context.epoch = epoch;
        self.context.epoch_zk_version = epoch_zk_version;
        self.thread.acted = true;
        io.ctx.observe(Observation::ControllerBegin { epoch });
        self.set_active_controller(io, Some(self.broker));
        self.thread.call(Call::Failover(FailoverStep::Feature));
        if self.defects.has(Defect::ZombieAdoptsNewEpoch) {
            self.thread.call(Call::FollowEpoch);
        }
    }

    /// `Defect::ZombieAdoptsNewEpoch` (KAFKA-1096): a broker that was elected once watches `/controller_epoch` and
    /// adopts any value that it reads there. With the fix, only an election sets the epoch and the znode is not
    /// watched.
    pub(super) fn read_new_epoch(&mut self, io: &mut Io<'_, '_>) {
        let read = Op::GetData { path: znode::CONTROLLER_EPOCH.into(), watch: true };
        self.ask(io, vec![read], Continuation::EpochAdopted);
    }

    pub(super) fn on_new_epoch_read(&mut self, results: &Results) -> Result<(), Failure> {
        if let Some((epoch, version)) = controller_epoch(results)? {
            (self.context.epoch, self.context.epoch_zk_version) = (epoch, version);
        }
        Ok(())
    }

    /// Runs the re-election once the broker has registered in a new session. With `Defect::ResignThenSeeOwnNode`
    /// (KAFKA-4229) it resigns unconditionally, and the following election finds its own znode. With the fix, it
    /// resigns only if `/controller` names another broker.
    pub(super) fn reelect_in_new_session(&mut self, io: &mut Io<'_, '_>) {
        if self.defects.has(Defect::ResignThenSeeOwnNode) {
            self.set_active_controller(io, None);
            self.resign(io);
            self.thread.call(Call::Elect);
        } else {
            self.thread.push([Frame::Call(Call::MaybeResign), Frame::Call(Call::Elect)]);
        }
    }

    /// Resigns and deletes `/controller`, so that any broker, including this one, can be elected
    /// (`triggerControllerMove`).
    pub(super) fn trigger_controller_move(&mut self, io: &mut Io<'_, '_>) {
        self.ask(io, vec![read_controller()], Continuation::MoveRead);
    }

    pub(super) fn on_move_read(&mut self, io: &mut Io<'_, '_>, results: &Results) -> Result<(), Failure> {
        self.set_active_controller(io, controller_id(results)?);
        if self.is_active() {
            let epoch = self.context.epoch;
            let version = self.context.epoch_zk_version;
            self.set_active_controller(io, None);
            self.resign(io);
            self.thread.push([Frame::Guard(Guard::Move)]);
            let delete = Op::Delete { path: znode::CONTROLLER.into(), version: ANY_VERSION };
            self.submit_fenced_by(io, epoch, version, vec![delete], Continuation::Ignore);
        }
        Ok(())
    }

    /// `onControllerResignation`. Brokers are not notified, and keep the old controller until a new one contacts them.
    pub(super) fn resign(&mut self, io: &mut Io<'_, '_>) {
        self.handlers_registered = false;
        if let Some(timer) = self.rebalance_timer.take() {
            io.ctx.cancel(timer);
        }
        self.channels.shutdown(io.ctx);
        if self.runs() {
            io.ctx.observe(Observation::ControllerEnd { epoch: self.context.epoch });
        }
        let context = std::mem::take(&mut self.context);
        if self.defects.has(Defect::ResignedControllerStillListens) && context.epoch > 0 && !self.in_former_term {
            self.former = Some(context);
        }
        self.context.changed = true;
        // `Defect::PoisonedRequestBatch` (KAFKA-12315): the batches keep unsent requests after a resignation, so
        // `newBatch` fails once this broker is elected again. The fix, as proposed in PR #10089, clears them on
        // resignation.
        if !self.defects.has(Defect::PoisonedRequestBatch) {
            self.partition_batch.clear();
            self.replica_batch.clear();
        }
    }

    /// Resigns after the event thread has exited, as `KafkaController.shutdown` does. The znode is deleted with the
    /// session.
    pub(super) fn close(&mut self, io: &mut Io<'_, '_>) {
        if self.is_active() || self.runs() {
            self.set_active_controller(io, None);
            self.resign(io);
        }
    }

    /// Returns whether `/controller` names this broker although no controller runs here. Always false with
    /// `Defect::InertController` (KAFKA-13461, KAFKA-13407), where the broker trusts the id: ActiveControllerCount is
    /// 1, but nothing works.
    ///
    /// The fix is Faultline's own. A broker that finds its own id without having won that election deletes the znode
    /// and runs for election. The znode may belong to the current session (an election whose result the broker never
    /// learnt) or to another session (an orphan, or an earlier incarnation). Deleting it is safe in both cases: the
    /// current session holds the registration under `/brokers/ids`, so no other process can be this broker.
    /// [`Self::remove_inert_controller`] guards against concurrent elections.
    fn is_inert(&self, stored: Option<BrokerId>) -> bool {
        stored == Some(self.broker) && !self.runs() && !self.defects.has(Defect::InertController)
    }

    /// Deletes a `/controller` znode that names this broker although no controller runs here. Every election rewrites
    /// `/controller_epoch`, so the deletion is conditional on the version of `/controller_epoch` and never removes a
    /// controller elected in between.
    pub(super) fn remove_inert_controller(&mut self, io: &mut Io<'_, '_>) {
        self.ask(io, vec![read_epoch()], Continuation::InertEpochRead);
    }

    pub(super) fn on_inert_epoch_read(&mut self, io: &mut Io<'_, '_>, results: &Results) -> Result<(), Failure> {
        let Some((_, epoch_version)) = controller_epoch(results)? else { return Err(Failure::Other) };
        self.ask(io, vec![read_controller()], Continuation::InertControllerRead { epoch_version });
        Ok(())
    }

    pub(super) fn on_inert_controller_read(
        &mut self,
        io: &mut Io<'_, '_>,
        epoch_version: i32,
        results: &Results,
    ) -> Result<(), Failure> {
        if controller_id(results)? == Some(self.broker) {
            let delete = Op::Multi(vec![
                Op::Check { path: znode::CONTROLLER_EPOCH.into(), version: epoch_version },
                Op::Delete { path: znode::CONTROLLER.into(), version: ANY_VERSION },
            ]);
            // The result does not matter, because the following election reads the znode again.
            self.ask(io, vec![delete], Continuation::Ignore);
        }
        Ok(())
    }

    /// Sets `activeControllerId`; the gauge ActiveControllerCount follows.
    pub(super) fn set_active_controller(&mut self, io: &mut Io<'_, '_>, id: Option<BrokerId>) {
        let before = self.is_active();
        self.active_controller = id;
        let active = self.is_active();
        if active != before {
            io.ctx.observe(Observation::ActiveController { active });
            self.metrics.set(io.ctx, Metric::ActiveControllerCount, active.into());
        }
    }
}

/// `KafkaZkClient.getControllerId`. Its read re-arms the watch, since the handler is registered.
fn read_controller() -> Op {
    Op::GetData { path: znode::CONTROLLER.into(), watch: true }
}

fn read_epoch() -> Op {
    Op::GetData { path: znode::CONTROLLER_EPOCH.into(), watch: false }
}

fn controller_id(results: &Results) -> Result<Option<BrokerId>, Failure> {
    match results.first() {
        Some(Ok(OpResult::Data { data, .. })) => {
            let content: ControllerZnode = znode::decode(data).ok_or(Failure::Other)?;
            Ok(Some(BrokerId(content.brokerid)))
        }
        Some(Err(ZkError::NoNode)) => Ok(None),
        other => Err(unexpected(other)),
    }
}

fn controller_epoch(results: &Results) -> Result<Option<(i32, i32)>, Failure> {
    match results.first() {
        Some(Ok(OpResult::Data { data, stat })) => {
            let epoch = data.trim().parse().map_err(|_| Failure::Other)?;
            Ok(Some((epoch, stat.version)))
        }
        Some(Err(ZkError::NoNode)) => Ok(None),
        other => Err(unexpected(other)),
    }
}

/// Returns the exception for an unexpected result.
pub(super) fn unexpected(result: Option<&Result<OpResult, ZkError>>) -> Failure {
    match result {
        Some(Err(error)) => Failure::Keeper(*error),
        _ => Failure::Other,
    }
}
