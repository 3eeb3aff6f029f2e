//! The controller's event thread (`ControllerEventManager`): one queue, processed one event at a time. The call stack
//! is modelled as data, because Kafka's thread blocks on ZooKeeper in the middle of an event
//! (`KafkaZkClient.retryRequestsUntilConnected`).

use std::collections::VecDeque;
use std::sync::Arc;

use faultline_types::chunked_map::ChunkedMap;
use faultline_types::chunked_set::ChunkedSet;
use faultline_types::defect::Defect;
use faultline_types::id::{BrokerId, Topic, TopicPartition, Zxid};
use faultline_types::kafka::admin::{AdminRequest, AdminResponse, ElectionType};
use faultline_types::kafka::assignment::Assignment;
use faultline_types::observation::Observation;
use faultline_types::time::Instant;

use super::KafkaController;
use super::alter_partition::Alteration;
use super::broker_changes::BrokersFor;
use super::context::{ReplicaGroups, ReplicaState};
use super::election::Strategy;
use super::failover::FailoverStep;
use super::partition_state_machine::{Election, Initialization};
use super::reassignment;
use super::replica_state_machine::Removal;
use crate::kafka::answers::Answers;
use crate::kafka::protocol::{AlterPartitionRequest, ErrorCode, LeaderAndIsr, Origin, Response};
use crate::kafka::zk_client::{ZkBatch, ZkReply, ZkRequests, ZkUser};
use crate::kafka::znode;
use crate::messages::Ctx;
use crate::zk::protocol::{Op, OpResult, Path, ZkError};

/// The I/O context of the event thread.
pub struct Io<'a, 'c> {
    /// The process context.
    pub ctx: &'a mut Ctx<'c>,
    /// The ZooKeeper client.
    pub zk: &'a mut dyn ZkRequests,
    /// Sender for responses to brokers.
    pub answers: &'a mut Answers,
}

/// `ControllerEvent`.
#[derive(Clone, Debug, Hash)]
pub(super) enum Event {
    Startup,
    ControllerChange,
    Reelect,
    RegisterBrokerAndReelect,
    Expire,
    /// `ControllerEpochListener`, only with `Defect::ZombieAdoptsNewEpoch`.
    ControllerEpochChange,
    BrokerChange,
    TopicChange,
    IsrChangeNotification,
    LeaderAndIsrResponse {
        broker: BrokerId,
        error: ErrorCode,
        partitions: Vec<(TopicPartition, ErrorCode)>,
    },
    AlterPartition {
        origin: Origin,
        request: Arc<AlterPartitionRequest>,
    },
    AllocateProducerIds {
        origin: Origin,
        broker: BrokerId,
        broker_epoch: i64,
    },
    ControlledShutdown {
        origin: Origin,
        broker: BrokerId,
        broker_epoch: i64,
    },
    LogDirEventNotification,
    AutoPreferredReplicaLeaderElection,
    Admin {
        origin: Origin,
        request: Arc<AdminRequest>,
        placement: Vec<Arc<[BrokerId]>>,
    },
    /// `TopicDeletionStopReplicaResponseReceived`.
    ReplicasDeleted {
        broker: BrokerId,
        partitions: Vec<TopicPartition>,
    },
    UncleanElectionEnabled,
}

/// An exception thrown by an event handler.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash)]
pub(super) enum Failure {
    /// `ControllerMovedException`: the epoch check failed, or an election was lost.
    ControllerMoved,
    /// `ZooKeeperClientExpiredException`.
    SessionExpired,
    /// `KeeperException`.
    Keeper(ZkError),
    /// Any other exception: a znode that cannot be read, a registration that failed.
    Other,
}

/// A frame of the call stack.
#[derive(Clone, Debug, Hash)]
pub(super) enum Frame {
    /// To be run when reached.
    Call(Call),
    /// A continuation to resume immediately, because its ZooKeeper batch was empty.
    Ready(Continuation),
    /// A `try` block: skipped in normal execution, and consulted when a failure unwinds the stack.
    Guard(Guard),
}

/// A method still to be called.
#[derive(Clone, Debug, Hash)]
pub(super) enum Call {
    MaybeResign,
    Elect,
    ElectIfVacant,
    FollowEpoch,
    RemoveInertController,
    TriggerControllerMove,
    Failover(FailoverStep),
    ReplicaStateMachineStartup,
    PartitionStateMachineStartup,
    BrokerStartup(ChunkedMap<BrokerId, i64>),
    BrokerFailure(ChunkedSet<BrokerId>),
    ReplicasBecomeOffline(ReplicaGroups),
    UpdateMetadataUnlessElected,
    TriggerOnlinePartitions,
    PartitionsOnline { partitions: Vec<TopicPartition>, strategy: Strategy },
    Initialize(Vec<TopicPartition>),
    ElectLeaders { partitions: Vec<TopicPartition>, strategy: Strategy },
    FlushPartitionBatch,
    Replicas { groups: ReplicaGroups, target: ReplicaState },
    RemoveFromIsr { broker: BrokerId, partitions: Vec<TopicPartition> },
    RemovalRound(Removal),
    FlushReplicaBatch,
    Rebalance { broker: BrokerId, partitions: Vec<TopicPartition> },
    ScheduleRebalance,
    DeleteIsrChanges(Vec<Path>),
    ReadProducerIdBlock { origin: Origin, broker: BrokerId },
    StopFollowing { broker: BrokerId, partitions: Vec<TopicPartition> },
    AnswerControlledShutdown { origin: Origin, broker: BrokerId },
    DeleteLogDirEvents(Vec<Path>),
    AnswerAdmin { origin: Origin, response: AdminResponse },
    AnswerElection { origin: Origin, election: ElectionType, results: Vec<(TopicPartition, ErrorCode)> },
    Reassignment { partition: TopicPartition, step: reassignment::Step },
    ResumeReassignments,
    ResumeDeletions,
    AssignTopicIds,
}

/// The continuation that receives a ZooKeeper response.
#[derive(Clone, Debug, Hash)]
pub(super) enum Continuation {
    StartupWatchArmed,
    Registered,
    ResignWatchArmed {
        was_active: bool,
    },
    ResignRead {
        was_active: bool,
    },
    ElectRead,
    EpochAdopted,
    EpochRead,
    EpochCreated,
    ElectionDone {
        epoch: i32,
    },
    VerifyController {
        epoch: i32,
    },
    VerifyEpoch {
        epoch: i32,
    },
    InertEpochRead,
    InertControllerRead {
        epoch_version: i32,
    },
    MoveRead,
    /// Discards the results; only the epoch check matters.
    Ignore,
    Failover(FailoverStep),
    BrokerIds(BrokersFor),
    Brokers(BrokersFor, Vec<BrokerId>),
    Topics,
    LogDirEvents,
    LogDirEventBrokers(Vec<Path>),
    NewTopics(Vec<Topic>),
    IsrChangeNames,
    IsrChanges,
    IsrChangeStates(Vec<TopicPartition>),
    InitTopics(Initialization),
    InitPartitions(Initialization),
    InitStates(Initialization),
    InitFound(Vec<TopicPartition>),
    ElectionStates {
        partitions: Vec<TopicPartition>,
        strategy: Strategy,
    },
    ElectionConfigs {
        valid: Election,
        topics: Vec<Topic>,
    },
    ElectionWrites {
        writes: Election,
    },
    RemovalStates(Removal),
    RemovalWrites(Removal),
    AlterWrites(Alteration),
    AlterRefresh(Alteration),
    ProducerIdBlockRead {
        origin: Origin,
        broker: BrokerId,
    },
    ProducerIdBlockWritten {
        origin: Origin,
        broker: BrokerId,
        start: u64,
    },
    PartitionsCreated {
        origin: Origin,
        topic: Topic,
        assignments: Vec<Assignment>,
    },
    AssignmentStored {
        partition: TopicPartition,
        assignment: Assignment,
    },
    EpochBumpRead(TopicPartition),
    EpochBumpWritten {
        partition: TopicPartition,
        state: LeaderAndIsr,
    },
    DeletionMarked {
        origin: Origin,
        topic: Topic,
    },
    /// One round of deleting the znodes of `topics`. `rounds` has the remaining ones.
    TopicZnodesDeleted {
        topics: Vec<Topic>,
        rounds: VecDeque<Vec<Path>>,
    },
}

/// An exception handler.
#[derive(Clone, Copy, Debug, Hash)]
pub(super) enum Guard {
    /// `KafkaController.process`: a failed epoch check leads to `maybeResign`; other exceptions are logged.
    Process,
    /// `elect`: a lost race leads to `maybeResign`, anything else to `triggerControllerMove`.
    Elect,
    /// `triggerControllerMove`: a failed epoch check is ignored.
    Move,
    /// `handleStateChanges` of either state machine: a failed epoch check propagates; other exceptions are logged. The
    /// request batch keeps its contents.
    StateMachine,
    /// `processAlterPartition`: any exception is answered with UNKNOWN_SERVER_ERROR.
    AlterPartition(Origin),
    /// `processAllocateProducerIds`: likewise.
    AllocateProducerIds(Origin),
    /// `processControlledShutdown`: the exception becomes the response's error.
    ControlledShutdown(Origin),
    /// An admin request: likewise.
    Admin(Origin),
    /// The `finally` of `processAutoPreferredReplicaLeaderElection`.
    Rebalance,
    /// The `finally` of `processIsrChangeNotification`: the following call always runs.
    IsrChanges,
}

/// The ZooKeeper batch that the thread is blocked on.
#[derive(Clone, Debug, Hash)]
struct Wait {
    batch: ZkBatch,
    /// Set if the requests are fenced.
    fence: Option<Fence>,
    then: Continuation,
}

/// The controller epoch that fences a batch of writes, and the paths written.
#[derive(Clone, Debug, Hash)]
struct Fence {
    epoch: i32,
    /// Whether ZooKeeper checks the epoch; see `Defect::UnfencedControllerWrites`.
    checked: bool,
    paths: Vec<Path>,
}

/// The results of a batch, in order.
pub(super) type Results = Vec<Result<OpResult, ZkError>>;

/// The event thread's own state.
#[derive(Clone, Debug, Default, Hash)]
pub(super) struct EventThread {
    /// Queued events with their enqueue times.
    queue: VecDeque<(Instant, Event)>,
    /// Events from before a resignation that still run; only with `Defect::ResignedControllerStillListens`.
    kept: VecDeque<(Instant, Event)>,
    /// Whether the new session exists, so that the events in `kept` can run.
    pub(super) kept_may_run: bool,
    /// Whether an event is in progress.
    busy: bool,
    stack: Vec<Frame>,
    wait: Option<Wait>,
    /// Whether an Expire event waits to be started.
    pub(super) expire_pending: bool,
    /// `ShutdownEventThread`: no further event is begun.
    pub(super) closing: bool,
    /// Whether the current event has written to ZooKeeper or sent a response.
    pub(super) acted: bool,
}

impl EventThread {
    /// `ControllerEventManager.put`.
    pub(super) fn put(&mut self, event: Event, now: Instant) {
        self.queue.push_back((now, event));
    }

    /// Dequeues the next event and its enqueue time.
    pub(super) fn take_first(&mut self) -> Option<(Instant, Event)> {
        self.queue.pop_front()
    }

    /// First half of `ControllerEventManager.clearAndPut`: drains and returns the queue. Few of the modelled events
    /// send a response when they are dropped, so a leader whose AlterPartition is dropped waits for its own timeout.
    /// (KAFKA-10193 added responses for other events.)
    pub(super) fn clear(&mut self) -> VecDeque<(Instant, Event)> {
        std::mem::take(&mut self.queue)
    }

    /// Alternative to [`EventThread::clear`] that defers the queued events until the new session exists.
    pub(super) fn keep(&mut self) {
        self.kept_may_run = false;
        self.kept.append(&mut self.queue);
    }

    /// Puts an event, enqueued at `queued`, at the front of the queue.
    pub(super) fn put_first(&mut self, event: Event, queued: Instant) {
        self.queue.push_front((queued, event));
    }

    /// Returns the number of queued events.
    pub(super) fn waiting(&self) -> usize {
        self.queue.len()
    }

    /// Whether no event is in progress.
    pub(super) fn is_idle(&self) -> bool {
        !self.busy && self.wait.is_none() && self.stack.is_empty()
    }

    /// Pushes `frames` so that they run next, in order. A guard comes after the calls that it guards.
    pub(super) fn push<const N: usize>(&mut self, frames: [Frame; N]) {
        self.stack.extend(frames.into_iter().rev());
    }

    /// Pushes a single call; see [`EventThread::push`].
    pub(super) fn call(&mut self, call: Call) {
        self.stack.push(Frame::Call(call));
    }

    /// Whether `batch` is the one waited for.
    pub(super) fn waits_for(&self, batch: ZkBatch) -> bool {
        self.wait.as_ref().is_some_and(|wait| wait.batch == batch)
    }
}

impl KafkaController {
    /// Runs until the thread blocks or has nothing to do.
    pub(super) fn pump(&mut self, io: &mut Io<'_, '_>) {
        while self.thread.wait.is_none() {
            let outcome = match self.thread.stack.pop() {
                Some(Frame::Call(call)) => self.call(io, call),
                Some(Frame::Ready(then)) => self.resume(io, then, Ok(Results::new())),
                Some(Frame::Guard(_)) => Ok(()),
                None => {
                    self.finish_event(io);
                    if self.thread.closing {
                        return self.close(io);
                    }
                    let Some((queued, event)) = self.next_event() else { break };
                    self.thread.busy = true;
                    self.event_begins(io, &event, queued);
                    self.thread.stack.push(Frame::Guard(Guard::Process));
                    self.begin(io, event)
                }
            };
            if let Err(failure) = outcome {
                self.unwind(io, failure);
            }
        }
        self.report_queue_metrics(io);
    }

    /// Returns the next event. Events kept from an earlier term run last, with that term's context.
    fn next_event(&mut self) -> Option<(Instant, Event)> {
        if let Some(next) = self.thread.queue.pop_front() {
            return Some(next);
        }
        if !self.thread.kept_may_run {
            return None;
        }
        let next = self.thread.kept.pop_front()?;
        self.enter_former_term();
        Some(next)
    }

    /// Submits a ZooKeeper batch and blocks.
    pub(super) fn ask(&mut self, io: &mut Io<'_, '_>, ops: Vec<Op>, then: Continuation) {
        self.block(io, ops, None, then);
    }

    /// Submits writes that succeed only while this controller's epoch is the latest, and blocks
    /// (`wrapRequestWithControllerEpochCheck`, KAFKA-6082).
    pub(super) fn submit_fenced(&mut self, io: &mut Io<'_, '_>, ops: Vec<Op>, then: Continuation) {
        let epoch = self.context.epoch;
        let version = self.context.epoch_zk_version;
        self.submit_fenced_by(io, epoch, version, ops, then);
    }

    /// As [`Self::submit_fenced`], with an epoch that this controller no longer has.
    pub(super) fn submit_fenced_by(
        &mut self,
        io: &mut Io<'_, '_>,
        epoch: i32,
        version: i32,
        ops: Vec<Op>,
        then: Continuation,
    ) {
        let paths = ops.iter().filter_map(written_path).collect();
        let checked = !self.defects.has(Defect::UnfencedControllerWrites);
        let check = Op::Check { path: znode::CONTROLLER_EPOCH.into(), version };
        let fenced = |op| if checked { Op::Multi(vec![check.clone(), op]) } else { op };
        let ops = ops.into_iter().map(fenced).collect();
        self.block(io, ops, Some(Fence { epoch, checked, paths }), then);
    }

    fn block(&mut self, io: &mut Io<'_, '_>, ops: Vec<Op>, fence: Option<Fence>, then: Continuation) {
        if ops.is_empty() {
            self.thread.stack.push(Frame::Ready(then));
            return;
        }
        let batch = io.zk.submit(io.ctx, ZkUser::Controller, ops);
        self.wait(batch, fence, then);
    }

    /// Registers the broker and blocks.
    pub(super) fn register(&mut self, io: &mut Io<'_, '_>) {
        let batch = io.zk.register_broker(io.ctx, ZkUser::Controller);
        self.wait(batch, None, Continuation::Registered);
    }

    fn wait(&mut self, batch: ZkBatch, fence: Option<Fence>, then: Continuation) {
        assert!(self.thread.wait.is_none(), "the event thread is already blocked");
        self.thread.wait = Some(Wait { batch, fence, then });
    }

    /// Resumes the thread with the replies that it waited for.
    pub(super) fn on_replies(&mut self, io: &mut Io<'_, '_>, replies: Vec<ZkReply>) {
        let Some(Wait { fence, then, .. }) = self.thread.wait.take() else { return };
        let outcome = match fence {
            None => Ok(replies.into_iter().map(|reply| reply.result).collect()),
            Some(fence) => self.unwrap_fenced(io, &fence, replies),
        };
        self.continue_with(io, then, outcome);
    }

    /// Resumes the thread with a failure.
    pub(super) fn on_wait_failed(&mut self, io: &mut Io<'_, '_>, failure: Failure) {
        let Some(Wait { then, .. }) = self.thread.wait.take() else { return };
        self.continue_with(io, then, Err(failure));
    }

    /// Resumes the thread after a successful registration.
    pub(super) fn on_registered(&mut self, io: &mut Io<'_, '_>) {
        let Some(Wait { then, .. }) = self.thread.wait.take() else { return };
        self.continue_with(io, then, Ok(Results::new()));
    }

    fn continue_with(&mut self, io: &mut Io<'_, '_>, then: Continuation, outcome: Result<Results, Failure>) {
        if let Err(failure) = self.resume(io, then, outcome) {
            self.unwind(io, failure);
        }
        self.pump(io);
    }

    /// `unwrapResponseWithControllerEpochCheck`. The whole batch was sent before any reply is examined, so accepted
    /// writes are reported even if a later one failed the epoch check.
    fn unwrap_fenced(&mut self, io: &mut Io<'_, '_>, fence: &Fence, replies: Vec<ZkReply>) -> Result<Results, Failure> {
        let mut failure = None;
        let mut results = Results::with_capacity(replies.len());
        for (reply, path) in replies.into_iter().zip(&fence.paths) {
            if !fence.checked {
                if reply.result.is_ok() {
                    self.had_effect(io, fence.epoch, path, reply.zxid);
                }
                results.push(reply.result);
                continue;
            }
            let mut parts = match reply.result {
                Ok(OpResult::Multi(parts)) if parts.len() == 2 => parts,
                Ok(_) => return Err(Failure::Other),
                Err(error) => {
                    results.push(Err(error));
                    continue;
                }
            };
            let inner = parts.remove(1);
            let check = parts.remove(0);
            match check {
                Err(ZkError::BadVersion) => failure = failure.or(Some(Failure::ControllerMoved)),
                Ok(_) | Err(ZkError::RolledBack) => {}
                Err(error) => failure = failure.or(Some(Failure::Keeper(error))),
            }
            if inner.is_ok() {
                self.had_effect(io, fence.epoch, path, reply.zxid);
            }
            results.push(inner);
        }
        failure.map_or(Ok(results), Err)
    }

    fn had_effect(&mut self, io: &mut Io<'_, '_>, epoch: i32, path: &Path, zxid: Zxid) {
        self.thread.acted = true;
        io.ctx.observe(Observation::ControllerEffect { epoch, path: Arc::clone(path), zxid });
    }

    /// Unwinds the stack until a guard catches the failure.
    fn unwind(&mut self, io: &mut Io<'_, '_>, failure: Failure) {
        let moved = failure == Failure::ControllerMoved;
        while let Some(frame) = self.thread.stack.pop() {
            let Frame::Guard(guard) = frame else { continue };
            match guard {
                Guard::Process | Guard::Elect if moved => return self.follow_controller_change(),
                Guard::Elect => return self.thread.call(Call::TriggerControllerMove),
                Guard::Move if moved => return,
                Guard::Process | Guard::Move => {}
                Guard::IsrChanges => return,
                Guard::StateMachine if moved => {}
                Guard::StateMachine => return,
                Guard::AlterPartition(origin) => return self.answer_alter_partition_failed(io, origin),
                Guard::AllocateProducerIds(origin) => {
                    return self.answer(io, origin, Response::AllocateProducerIds(Err(ErrorCode::UnknownServerError)));
                }
                Guard::ControlledShutdown(origin) => {
                    let error = if moved { ErrorCode::StaleControllerEpoch } else { ErrorCode::UnknownServerError };
                    return self.answer(io, origin, Response::ControlledShutdown(Err(error)));
                }
                Guard::Admin(origin) => {
                    let error = if moved { ErrorCode::NotController } else { ErrorCode::UnknownServerError };
                    self.answer_admin(io, origin, AdminResponse::Failed(error));
                }
                Guard::Rebalance => self.schedule_rebalance(io, self.rebalance_interval()),
            }
        }
    }

    fn finish_event(&mut self, io: &mut Io<'_, '_>) {
        if !std::mem::take(&mut self.thread.busy) {
            return;
        }
        if std::mem::take(&mut self.thread.acted) && self.is_running_and_active() {
            io.ctx.observe(Observation::ControllerActed { epoch: self.context.epoch });
        }
        self.event_ends(io);
        self.leave_former_term();
    }

    /// Answers a broker's request.
    pub(super) fn answer(&mut self, io: &mut Io<'_, '_>, origin: Origin, response: Response) {
        self.thread.acted = true;
        io.answers.send(io.ctx, origin, response);
    }
}

/// Turns an exception into a failed result for each of the `requests`, so that processing continues.
/// `KafkaZkClient.updateLeaderAndIsr` and the partition state readers catch everything except a failed epoch check.
pub(super) fn absorb(outcome: Result<Results, Failure>, requests: usize) -> Result<Results, Failure> {
    match outcome {
        Err(Failure::ControllerMoved) => Err(Failure::ControllerMoved),
        Err(Failure::Keeper(error)) => Ok(vec![Err(error); requests]),
        Err(Failure::SessionExpired | Failure::Other) => Ok(vec![Err(ZkError::SessionExpired); requests]),
        Ok(results) => Ok(results),
    }
}

fn written_path(op: &Op) -> Option<Path> {
    match op {
        Op::Create { path, .. } | Op::Delete { path, .. } | Op::SetData { path, .. } => Some(Arc::clone(path)),
        _ => None,
    }
}
