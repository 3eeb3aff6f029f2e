//! `KafkaController`: the controller of Kafka 3.6 in ZooKeeper mode. Every broker has one, and one of them is active.
//!
//! Suggested reading order: `thread` (the event queue, and a blocking thread modelled as a stack of values),
//! `dispatch`, `life_cycle` (elections and resignations), `failover`, `broker_changes`, the two state machines and
//! `election`, `alter_partition`, `producer_ids`, `rebalance`, `controlled_shutdown`, `log_dir_events`, `admin`,
//! `reassignment`, `deletion`. They build on `context`, `request_batch`, `channel_manager` and `metrics`.
//!
//! Not modelled: the legacy znodes for reassignments and elections, and responses to UpdateMetadata, which Kafka only
//! logs.

mod admin;
mod alter_partition;
mod broker_changes;
mod channel_manager;
mod context;
mod controlled_shutdown;
mod deletion;
mod dispatch;
mod election;
mod failover;
mod isr_changes;
mod lifecycle;
mod log_dir_events;
mod metrics;
mod partition_state_machine;
mod producer_ids;
mod reassignment;
mod rebalance;
mod replica_state_machine;
mod request_batch;
#[cfg(test)]
mod tests;
mod thread;

use std::sync::Arc;

pub(super) use self::channel_manager::ControllerChannelManager;
use self::context::ControllerContext;
pub(super) use self::log_dir_events::log_dir_event;
use self::metrics::InProgress;
use self::request_batch::RequestBatch;
pub use self::thread::Io;
use self::thread::{Event, EventThread, Failure};
use super::Addresses;
use super::channel::{ChannelTimer, ConnInput};
use super::config::BrokerConfig;
use super::metrics::Metrics;
use super::protocol::{AlterPartitionRequest, ErrorCode, Origin, Request, Response};
use super::zk_client::ZkAnswer;
use super::znode;
use crate::zk::protocol::WatchKind;
use faultline_types::defect::{Defect, Defects};
use faultline_types::id::{BrokerId, ConnId, TimerId, Topic};

/// The controller's timers.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash)]
pub enum ControllerTimer {
    /// The scheduler's task for moving leadership back to preferred replicas.
    AutoPreferredReplicaLeaderElection = 0,
}

/// The controller of one broker process. A crash replaces it with a new one.
///
/// The owner calls [`Self::startup`] once the broker is registered. It then routes the responses to the controller's
/// batches and all watches to [`Self::on_zk_answer`], inputs on connections that the controller [`Self::owns`] to
/// [`Self::on_conn`], and timers by type. When the session expires, it calls [`Self::expire`], waits for
/// [`Self::expire_started`] (as Kafka does, KAFKA-8532), creates a new handle, and calls [`Self::session_renewed`].
#[derive(Clone, Debug, Hash)]
pub struct KafkaController {
    broker: BrokerId,
    config: Arc<BrokerConfig>,
    defects: Defects,
    /// `activeControllerId`.
    active_controller: Option<BrokerId>,
    broker_epoch: i64,
    context: ControllerContext,
    thread: EventThread,
    /// Context of the previous term, for events that outlive it; only with `Defect::ResignedControllerStillListens`. It
    /// is swapped with `context` while such an event runs.
    former: Option<ControllerContext>,
    in_former_term: bool,
    /// Request batch of the partition state machine.
    partition_batch: RequestBatch,
    /// Request batch of the replica state machine.
    replica_batch: RequestBatch,
    channels: ControllerChannelManager,
    /// Whether the child change handlers are registered. Without them, watches are ignored.
    handlers_registered: bool,
    /// Whether the last `triggerOnlinePartitionStateChange` elected any leader.
    elected_some: bool,
    rebalance_timer: Option<TimerId>,
    metrics: Metrics,
    in_progress: Option<InProgress>,
}

impl KafkaController {
    /// Creates the controller of a newly started broker. `addresses` covers all brokers, including this one.
    pub fn new(broker: BrokerId, config: Arc<BrokerConfig>, defects: Defects, addresses: Addresses) -> Self {
        Self {
            broker,
            channels: ControllerChannelManager::new(Arc::clone(&config), addresses),
            config,
            defects,
            active_controller: None,
            broker_epoch: -1,
            context: ControllerContext::default(),
            thread: EventThread::default(),
            former: None,
            in_former_term: false,
            partition_batch: RequestBatch::default(),
            replica_batch: RequestBatch::default(),
            handlers_registered: false,
            elected_some: false,
            rebalance_timer: None,
            metrics: Metrics::default(),
            in_progress: None,
        }
    }

    /// Runs for election, once the broker has registered with `broker_epoch`.
    pub fn startup(&mut self, io: &mut Io<'_, '_>, broker_epoch: i64) {
        self.broker_epoch = broker_epoch;
        self.put(io, Event::Startup);
    }

    /// Handles session expiry: drops the queued events, and resigns as soon as the event thread is free.
    pub fn expire(&mut self, io: &mut Io<'_, '_>) {
        self.thread.expire_pending = true;
        if self.defects.has(Defect::ResignedControllerStillListens) {
            self.thread.keep();
        } else {
            // The expiry wakes two threads, which race: the event thread, if it is waiting for a connection, and the
            // thread that clears the queue. If the event thread wins, it takes one more event before the queue is
            // cleared.
            let is_first = io.zk.wakes_controller() && io.ctx.random.chance(1, 2);
            let begun = if is_first { self.thread.take_first() } else { None };
            self.preempt(io);
            if let Some((queued, event)) = begun {
                self.thread.put_first(event, queued);
            }
        }
        self.put(io, Event::Expire);
    }

    /// Returns whether the event thread has started to process the last [`Self::expire`]; false while an earlier event
    /// blocks the thread.
    pub fn expire_started(&self) -> bool {
        !self.thread.expire_pending
    }

    /// Registers again and runs for election, once the new session handle exists.
    pub fn session_renewed(&mut self, io: &mut Io<'_, '_>) {
        self.thread.kept_may_run = true;
        self.put(io, Event::RegisterBrokerAndReelect);
    }

    /// `KafkaController.shutdown`: resigns after the current event, which can block forever without ZooKeeper.
    pub fn shutdown(&mut self, io: &mut Io<'_, '_>) {
        self.preempt(io);
        self.thread.closing = true;
        self.pump(io);
    }

    /// Returns whether [`Self::shutdown`] has completed.
    pub fn is_shut(&self) -> bool {
        self.thread.closing && self.thread.is_idle()
    }

    /// Drops the queued events (`clearAndPut`). Of the modelled events, only controlled shutdown gets a response.
    fn preempt(&mut self, io: &mut Io<'_, '_>) {
        let acted = self.thread.acted;
        for (_, event) in self.thread.clear() {
            if let Event::ControlledShutdown { origin, .. } = event {
                self.answer(io, origin, Response::ControlledShutdown(Err(ErrorCode::StaleControllerEpoch)));
            }
        }
        self.thread.acted = acted;
    }

    /// Handles a response to one of the controller's batches, or any watch. Other responses are ignored.
    pub fn on_zk_answer(&mut self, io: &mut Io<'_, '_>, answer: ZkAnswer) {
        match answer {
            ZkAnswer::Replies(batch, replies) if self.thread.waits_for(batch) => self.on_replies(io, replies),
            ZkAnswer::SessionExpired(batch) if self.thread.waits_for(batch) => {
                self.on_wait_failed(io, Failure::SessionExpired);
            }
            ZkAnswer::Registered(batch, outcome) if self.thread.waits_for(batch) => match outcome {
                Ok(epoch) => {
                    self.broker_epoch = epoch;
                    self.on_registered(io);
                }
                Err(_) => self.on_wait_failed(io, Failure::Other),
            },
            ZkAnswer::Watch(path, kind) => {
                if let Some(event) = self.watch_event(&path, kind) {
                    self.put(io, event);
                } else if &*path == znode::CONTROLLER_EPOCH {
                    self.thread.put_first(Event::ControllerEpochChange, io.ctx.now);
                    self.pump(io);
                }
            }
            ZkAnswer::Replies(..) | ZkAnswer::SessionExpired(_) | ZkAnswer::Registered(..) => {}
        }
    }

    /// Queues a leader's AlterPartition request. It is answered on `origin`, unless the session expires first.
    pub fn on_alter_partition(&mut self, io: &mut Io<'_, '_>, origin: Origin, request: Arc<AlterPartitionRequest>) {
        self.put(io, Event::AlterPartition { origin, request });
    }

    /// Queues a request for a block of producer ids. It is answered on `origin`, unless the session expires first.
    pub fn on_allocate_producer_ids(
        &mut self,
        io: &mut Io<'_, '_>,
        origin: Origin,
        broker: BrokerId,
        broker_epoch: i64,
    ) {
        self.put(io, Event::AllocateProducerIds { origin, broker, broker_epoch });
    }

    /// Queues a ControlledShutdown request, which is answered on `origin`.
    pub fn on_controlled_shutdown(&mut self, io: &mut Io<'_, '_>, origin: Origin, broker: BrokerId, broker_epoch: i64) {
        self.put(io, Event::ControlledShutdown { origin, broker, broker_epoch });
    }

    /// Whether `conn` is one of the controller's connections to brokers.
    pub fn owns(&self, conn: ConnId) -> bool {
        self.channels.owns(conn)
    }

    /// Handles an event on one of the controller's connections.
    pub fn on_conn(&mut self, io: &mut Io<'_, '_>, input: ConnInput) {
        match self.channels.on_conn(io.ctx, input) {
            Some((broker, _, Response::LeaderAndIsr { error, partitions })) => {
                self.put(io, Event::LeaderAndIsrResponse { broker, error, partitions });
            }
            Some((broker, Request::StopReplica(request), Response::StopReplica { partitions, .. }))
                if self.is_deleting() =>
            {
                let is_deleted = |id| partitions.contains(&(id, ErrorCode::None));
                let asked = request.partitions.iter().filter(|(.., delete)| *delete).map(|(id, ..)| *id);
                self.put(
                    io,
                    Event::ReplicasDeleted { broker, partitions: asked.filter(|id| is_deleted(*id)).collect() },
                );
            }
            // Kafka only logs the other responses.
            _ => self.report_queue_metrics(io),
        }
    }

    /// Handles a timer of one of the controller's channels.
    pub fn on_channel_timer(&mut self, io: &mut Io<'_, '_>, timer: ChannelTimer) {
        self.channels.on_timer(io.ctx, timer);
        self.report_queue_metrics(io);
    }

    /// Handles one of the controller's own timers.
    pub fn on_timer(&mut self, io: &mut Io<'_, '_>, timer: ControllerTimer) {
        match timer {
            ControllerTimer::AutoPreferredReplicaLeaderElection => {
                self.rebalance_timer = None;
                self.put(io, Event::AutoPreferredReplicaLeaderElection);
            }
        }
    }

    /// Returns the czxid of the last registration; -1 before the first.
    pub fn broker_epoch(&self) -> i64 {
        self.broker_epoch
    }

    /// Returns whether this broker considers itself the active controller (ActiveControllerCount).
    pub fn is_active(&self) -> bool {
        self.active_controller == Some(self.broker)
    }

    /// Returns whether a partition of the topic is being reassigned.
    pub(crate) fn is_reassigning(&self, topic: Topic) -> bool {
        self.context.reassignments.keys().any(|partition| partition.topic == topic)
    }

    /// Returns whether it has won an election and not resigned since. Differs from [`Self::is_active`] with
    /// `Defect::InertController`.
    fn runs(&self) -> bool {
        self.context.epoch > 0
    }

    /// Returns whether it is both marked active and actually running.
    fn is_running_and_active(&self) -> bool {
        self.is_active() && self.runs()
    }

    /// The check at the start of every handler. With `Defect::ResignedControllerStillListens`, listeners of an earlier
    /// term skip it (KAFKA-4447).
    fn passes_active_check(&self) -> bool {
        self.is_active() || self.in_former_term
    }

    fn enter_former_term(&mut self) {
        if let Some(former) = &mut self.former {
            std::mem::swap(former, &mut self.context);
            self.in_former_term = true;
        }
    }

    fn leave_former_term(&mut self) {
        if std::mem::take(&mut self.in_former_term)
            && let Some(former) = &mut self.former
        {
            std::mem::swap(former, &mut self.context);
        }
    }

    fn put(&mut self, io: &mut Io<'_, '_>, event: Event) {
        self.thread.put(event, io.ctx.now);
        self.pump(io);
    }

    fn watch_event(&self, path: &str, kind: WatchKind) -> Option<Event> {
        match (path, kind) {
            (znode::CONTROLLER, WatchKind::Created | WatchKind::DataChanged) => Some(Event::ControllerChange),
            (znode::CONTROLLER, WatchKind::Deleted) => Some(Event::Reelect),
            (znode::BROKER_IDS, WatchKind::ChildrenChanged) if self.handlers_registered => Some(Event::BrokerChange),
            (znode::TOPICS, WatchKind::ChildrenChanged) if self.handlers_registered => Some(Event::TopicChange),
            (znode::ISR_CHANGE_NOTIFICATION, WatchKind::ChildrenChanged) if self.handlers_registered => {
                Some(Event::IsrChangeNotification)
            }
            (znode::LOG_DIR_EVENT_NOTIFICATION, WatchKind::ChildrenChanged) if self.handlers_registered => {
                Some(Event::LogDirEventNotification)
            }
            _ => None,
        }
    }
}
