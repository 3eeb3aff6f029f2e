//! A `connect-mirror-maker` process: one worker of a flow, and its tasks.

use std::hash::Hash;
use std::sync::Arc;

use faultline_types::chunked_map::ChunkedMap;
use faultline_types::defect::{Defect, Defects};
use faultline_types::fingerprint::Fingerprint;
use faultline_types::id::{ClusterId, Group, MirrorTopic, Topic, TopicPartition};
use faultline_types::observation::Observation;
use faultline_types::process::{Loss, Process, TERMINATED};
use faultline_types::random::Random;
use faultline_types::socket::SocketBuffers;
use faultline_types::time::{Instant, Span};
use faultline_types::waits;

use super::DeploymentContext;
use super::MirrorConfig;
use super::backing_log::BackingLog;
use super::checkpoint_task::{CheckpointSpec, CheckpointTask};
use super::group_offsets::GroupOffsets;
use super::heartbeats::Heartbeats;
use super::offset_syncs::SyncRule;
use super::offsets::OffsetStore;
use super::source_task::{SourceTask, TaskSpec};
use super::worker_group::WorkerGroup;
use crate::kafka::client::alarm::Alarm;
use crate::kafka::client::{ClientId, ClientSpec, ClientTimer, KafkaConsumer, Subscribed, Wake};
use crate::kafka::config::{ConsumerConfig, OffsetReset, ProducerConfig};
use crate::kafka::kraft::rules::KraftRelease;
use crate::kafka::{Addresses, Timer as KafkaTimer};
use crate::messages::{Ctx, In, Message, Timer};

/// Time a worker waits for its internal topics before the process exits. Dedicated mode also runs a worker for the
/// opposite direction, whose topics are on the source cluster, unless both that flow and its heartbeats are disabled
/// (`MirrorMakerConfig.clusterPairs`).
const STARTUP_TIMEOUT: Span = Span::from_secs(60);
/// Polling interval for conditions that no input signals.
const RETRY: Span = Span::from_secs(1);

/// The process's own clients. Each task has three more: see [`task_clients`].
const WORKER: ClientId = ClientId(0);
const OFFSETS_READER: ClientId = ClientId(1);
const OFFSETS_WRITER: ClientId = ClientId(2);
const SOURCE_PROBE: ClientId = ClientId(3);

/// Returns a task's consumer, producer and offset sync producer.
fn task_clients(task: u16) -> [ClientId; 3] {
    let first = 9 + 3 * task as u8;
    [first, first + 1, first + 2].map(ClientId)
}

/// Clients of the opposite direction's worker: its group member and the heartbeat producer.
const HEARTBEATS: [ClientId; 2] = [ClientId(254), ClientId(255)];

/// Clients of the checkpoint task: the offset sync consumer, the checkpoint consumer and producer, and the source and
/// target admin clients.
const CHECKPOINTS: [ClientId; 5] = [ClientId(4), ClientId(5), ClientId(6), ClientId(7), ClientId(8)];

/// The configuration of a flow, shared by its workers.
#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub struct MirrorSpec {
    /// The workers' group.
    pub group: Group,
    /// The source-side group of the opposite direction's workers, which write the heartbeats.
    pub opposite: Group,
    /// The flow's properties.
    pub config: Arc<MirrorConfig>,
    /// The source cluster.
    pub source: ClusterId,
    /// The source cluster's brokers.
    pub source_brokers: Addresses,
    /// The target cluster's brokers.
    pub target_brokers: Addresses,
    /// The target cluster.
    pub target: ClusterId,
    /// The mirrored partitions, in ascending order.
    pub partitions: Arc<[TopicPartition]>,
    /// Source consumer groups whose offsets are translated.
    pub groups: Arc<[Group]>,
    /// Bytes of a record's payload.
    pub record_size: u32,
    /// The known bugs enabled for the workers and their clients.
    pub defects: Defects,
    /// Whether the last records of an idle partition also get an offset sync, as they do since 3.7 (KAFKA-15906).
    pub syncs_quiet_tails: bool,
}

impl MirrorSpec {
    /// Returns the configuration of one of MirrorMaker's internal clients, with the consumer defaults of its Kafka
    /// version.
    fn plain_client(&self, number: ClientId, at: &Addresses) -> ClientSpec<ConsumerConfig> {
        self.client(number, at, self.consumer_defaults(), [].into())
    }

    fn consumer_defaults(&self) -> ConsumerConfig {
        self.config.client_release().map_or_else(ConsumerConfig::default, KraftRelease::consumer)
    }

    /// Returns the number of tasks (`MirrorSourceConnector.taskConfigs`).
    fn tasks(&self) -> u16 {
        self.config.connect.tasks_max.min(u16::try_from(self.partitions.len()).unwrap_or(u16::MAX))
    }

    /// Returns a task's partitions, assigned round-robin, with their indexes in the flow's list.
    fn of_task(&self, task: u16) -> Vec<(u32, TopicPartition)> {
        let all = (0..).zip(self.partitions.iter().copied());
        all.skip(task.into()).step_by(self.tasks().into()).collect()
    }

    fn client<C>(
        &self,
        number: ClientId,
        at: &Addresses,
        config: C,
        partitions: Arc<[TopicPartition]>,
    ) -> ClientSpec<C> {
        ClientSpec { number, config: Arc::new(config), bootstrap: Arc::clone(at), partitions, defects: self.defects }
    }

    fn task(&self, task: u16) -> TaskSpec {
        let partitions = self.of_task(task);
        let copy = |(_, from): &(u32, TopicPartition)| self.copy_of(*from);
        let [reader, writer, syncs] = task_clients(task);
        let from = partitions.iter().map(|(_, partition)| *partition).collect();
        let to = partitions.iter().map(copy).collect();
        let plain = self.config.client_release().map_or_else(ProducerConfig::default, KraftRelease::producer);
        TaskSpec {
            follows_leader_hints: self.config.clients_have("3.7.0").unwrap_or(false),
            consumer: self.client(reader, &self.source_brokers, self.config.consumer.clone(), from),
            producer: self.client(writer, &self.target_brokers, self.config.producer.clone(), to),
            partitions,
            syncs: self.client(syncs, &self.source_brokers, plain, [self.syncs_topic()].into()),
            record_size: self.record_size,
            sync_rule: if self.defects.has(Defect::SyncIntervalMismatch) {
                SyncRule::Drift(self.config.connect.offset_lag_max)
            } else {
                SyncRule::Distance(self.config.connect.offset_lag_max)
            },
            // Both bugs exist only in versions before KAFKA-15906 added these syncs.
            syncs_quiet_tails: self.syncs_quiet_tails
                && !self.defects.has(Defect::SyncIntervalMismatch)
                && !self.defects.has(Defect::OffsetSyncDropped),
        }
    }

    fn copy_of(&self, from: TopicPartition) -> TopicPartition {
        let policy = self.config.connect.replication_policy_class;
        let topic = policy.copy_of(from.topic, self.source).expect("scenarios mirror what can be mirrored");
        TopicPartition { topic, partition: from.partition }
    }

    fn syncs_topic(&self) -> TopicPartition {
        TopicPartition { topic: Topic::of_mirror(MirrorTopic::OffsetSyncs, self.target), partition: 0 }
    }

    fn checkpoints(&self, surroundings: &DeploymentContext) -> CheckpointSpec {
        let [syncs, reader, writer, source, target] = CHECKPOINTS;
        // `offsetSyncsTopicConsumerConfig`: uses the properties of the other source consumers, but reads the topic from
        // the beginning.
        let from_start = ConsumerConfig { auto_offset_reset: OffsetReset::Earliest, ..self.config.consumer.clone() };
        CheckpointSpec {
            partitions: self.partitions.iter().map(|from| (*from, self.copy_of(*from))).collect(),
            groups: Arc::clone(&self.groups),
            late_groups_read: surroundings.late_groups_read.clone(),
            syncs: self.client(syncs, &self.source_brokers, from_start, [self.syncs_topic()].into()),
            log: self.log(MirrorTopic::Checkpoints, self.groups.len() as u16, [reader, writer]),
            source: GroupOffsets::new(self.plain_client(source, &self.source_brokers)),
            target: GroupOffsets::new(self.plain_client(target, &self.target_brokers)),
        }
    }

    fn heartbeats(&self) -> Heartbeats {
        let [group, writer] = HEARTBEATS;
        let connect = Arc::new(self.config.source_worker.over(&self.config.connect));
        let workers =
            WorkerGroup::new(self.plain_client(group, &self.source_brokers), self.opposite.clone(), connect, 1);
        let topic = TopicPartition { topic: Topic::HEARTBEATS, partition: 0 };
        let writer = self.client(writer, &self.source_brokers, self.config.producer.clone(), [topic].into());
        let every = Span::from_secs(self.config.connect.emit_heartbeats_interval_seconds.into());
        Heartbeats::new(workers, writer, every)
    }

    /// Returns an internal topic on the target that workers read and write.
    fn log(&self, purpose: MirrorTopic, partitions: u16, [reader, writer]: [ClientId; 2]) -> BackingLog {
        let topic = Topic::of_mirror(purpose, self.source);
        let partitions: Arc<[_]> = (0..partitions).map(|partition| TopicPartition { topic, partition }).collect();
        let from_start = ConsumerConfig { auto_offset_reset: OffsetReset::Earliest, ..self.consumer_defaults() };
        let producer = MirrorConfig::of_release(self.config.client_release()).producer;
        BackingLog::new(
            self.client(reader, &self.target_brokers, from_start, Arc::clone(&partitions)),
            self.client(writer, &self.target_brokers, producer, partitions),
        )
    }
}

#[derive(Clone, Debug, Hash)]
enum Phase {
    /// Not started.
    Idle,
    /// Waiting for the target cluster to respond, and also for the source cluster while `source` is set. `until` is the
    /// deadline.
    Starting { until: Instant, source: Option<Box<KafkaConsumer>> },
    /// A member of the group, or trying to join it.
    Member,
    /// Shutting down after SIGTERM.
    Ending { by: Instant },
}

/// A worker.
#[derive(Clone, Debug, Hash)]
pub struct MirrorMaker {
    spec: MirrorSpec,
    surroundings: DeploymentContext,
    phase: Phase,
    store: OffsetStore,
    group: WorkerGroup,
    tasks: ChunkedMap<u16, SourceTask>,
    /// Runs alongside the first task. In Kafka it belongs to a separate connector and may run on any worker.
    checkpoints: Option<Box<CheckpointTask>>,
    heartbeats: Option<Box<Heartbeats>>,
    /// The last reported state: the number of running tasks, and the time until which unassigned tasks are withheld.
    reported: (u16, Option<Instant>),
    alarm: Alarm,
}

impl MirrorMaker {
    /// Creates an unstarted worker.
    pub fn new(spec: MirrorSpec) -> Self {
        Self::within(spec, DeploymentContext::default())
    }

    /// Creates an unstarted worker that is part of a larger deployment.
    pub fn within(spec: MirrorSpec, surroundings: DeploymentContext) -> Self {
        let connect = Arc::new(spec.config.connect.clone());
        let client = spec.plain_client(WORKER, &spec.target_brokers);
        Self {
            surroundings,
            phase: Phase::Idle,
            store: OffsetStore::new(spec.log(MirrorTopic::Offsets, 1, [OFFSETS_READER, OFFSETS_WRITER])),
            group: WorkerGroup::new(client, spec.group.clone(), connect, spec.tasks()),
            tasks: ChunkedMap::new(),
            checkpoints: None,
            heartbeats: spec.config.connect.emit_heartbeats_enabled.then(|| Box::new(spec.heartbeats())),
            reported: (0, None),
            alarm: Alarm::new(WORKER, Wake::Worker),
            spec,
        }
    }

    /// Returns whether any of its tasks is mirroring.
    #[doc(hidden)]
    pub fn is_at_work(&self) -> bool {
        self.tasks.values().any(|task| task.failed.is_none() && task.stops_by.is_none())
    }

    fn start(&mut self, ctx: &mut Ctx<'_>) {
        let source = (self.heartbeats.is_some() || self.surroundings.has_opposite_flow).then(|| {
            let spec = self.spec.plain_client(SOURCE_PROBE, &self.spec.source_brokers);
            let mut source = Box::new(KafkaConsumer::new(spec, &Subscribed::Manually));
            source.start(ctx);
            source
        });
        self.store.start(ctx);
        self.phase = Phase::Starting { until: ctx.now + STARTUP_TIMEOUT, source };
    }

    /// Passes an input to the client that owns it.
    fn route(&mut self, ctx: &mut Ctx<'_>, input: In) {
        if let Some(task) = self.tasks.values_mut().find(|task| task.takes(&input)) {
            task.on_input(ctx, input);
        } else if let Some(task) = self.checkpoints.as_mut().filter(|task| task.takes(&input)) {
            task.on_input(ctx, input);
        } else if let Some(heartbeats) = self.heartbeats.as_mut().filter(|heartbeats| heartbeats.takes(&input)) {
            heartbeats.on_input(ctx, input);
        } else if self.store.takes(&input) {
            self.store.on_input(ctx, input);
        } else if self.group.takes(&input) {
            self.group.on_input(ctx, input);
        } else if let Phase::Starting { source: Some(source), .. } = &mut self.phase {
            source.on_input(ctx, input);
        }
    }

    /// Advances the worker's state machine.
    fn act(&mut self, ctx: &mut Ctx<'_>) {
        self.store.run(ctx);
        match &mut self.phase {
            Phase::Idle => return,
            Phase::Starting { until, source } => {
                if let Some(probe) = source {
                    probe.run(ctx);
                    if probe.has_metadata() {
                        probe.close(ctx);
                        *source = None;
                    }
                }
                if source.is_none() && self.store.is_read_to_end(ctx) {
                    self.phase = Phase::Member;
                    self.group.start(ctx);
                    if let Some(heartbeats) = &mut self.heartbeats {
                        heartbeats.start(ctx);
                    }
                } else if ctx.now >= *until {
                    let reason = match source.is_none() {
                        true => "no answer of the target cluster for 60 s",
                        false => "no answer of the source cluster for 60 s",
                    };
                    return ctx.exit(reason);
                } else {
                    self.alarm.at(ctx, ctx.now + RETRY);
                }
            }
            Phase::Member | Phase::Ending { .. } => {}
        }
        self.run_tasks(ctx);
        self.group.run(ctx, self.tasks.values().any(|task| task.stops_by.is_some()));
        self.start_and_stop(ctx);
        self.run_checkpoints(ctx);
        if let (Phase::Member, Some(heartbeats)) = (&self.phase, &mut self.heartbeats)
            && let Some(due) = heartbeats.run(ctx)
        {
            self.alarm.at(ctx, due);
        }
        self.report(ctx);
        if let Phase::Ending { by } = self.phase {
            if self.tasks.is_empty() && self.store.is_written() || ctx.now >= by {
                return ctx.exit(TERMINATED);
            }
            self.alarm.at(ctx, by);
        }
    }

    /// Runs the tasks, commits their source offsets, and removes those that have stopped.
    fn run_tasks(&mut self, ctx: &mut Ctx<'_>) {
        let interval = MirrorConfig::ms(self.spec.config.connect.offset_flush_interval_ms);
        let mut stopped = Vec::new();
        for (number, task) in &mut self.tasks {
            let had_failed = task.failed.is_some();
            task.run(ctx);
            if let Some(error) = task.failed.filter(|_| !had_failed) {
                task.flush(ctx, &mut self.store);
                ctx.observe(Observation::MirrorTaskFailed { task: *number, error });
            }
            if let Some(by) = task.stops_by {
                if task.is_drained() || ctx.now >= by {
                    task.flush(ctx, &mut self.store);
                    task.close(ctx);
                    stopped.push(*number);
                } else {
                    self.alarm.at(ctx, by);
                }
            } else if task.failed.is_none() {
                if ctx.now >= task.flush_due {
                    task.flush(ctx, &mut self.store);
                    task.flush_due = ctx.now + interval;
                }
                self.alarm.at(ctx, task.flush_due);
            }
        }
        for number in stopped {
            self.tasks.remove(&number);
        }
        self.store.run(ctx);
    }

    fn run_checkpoints(&mut self, ctx: &mut Ctx<'_>) {
        let wanted = self.spec.config.connect.emit_checkpoints_enabled && !self.spec.groups.is_empty();
        let runs = self.tasks.get(&0).is_some_and(|task| task.stops_by.is_none());
        match &mut self.checkpoints {
            Some(task) if !runs => {
                task.close(ctx);
                self.checkpoints = None;
            }
            None if wanted && runs => {
                let task =
                    CheckpointTask::start(ctx, self.spec.checkpoints(&self.surroundings), &self.spec.config.connect);
                self.alarm.at(ctx, task.due(ctx.now));
                self.checkpoints = Some(Box::new(task));
            }
            Some(task) => {
                task.run(ctx);
                self.alarm.at(ctx, task.due(ctx.now));
            }
            None => {}
        }
    }

    /// Starts and stops tasks to match the group's assignment.
    fn start_and_stop(&mut self, ctx: &mut Ctx<'_>) {
        let assigned_tasks = self.group.assigned_tasks();
        let grace = MirrorConfig::ms(self.spec.config.connect.task_shutdown_graceful_timeout_ms);
        for (number, task) in &mut self.tasks {
            if !assigned_tasks.contains(number) && task.stops_by.is_none() {
                task.stops_by = Some(ctx.now + grace);
                self.alarm.at(ctx, ctx.now);
            }
        }
        let new: Vec<u16> = assigned_tasks.iter().copied().filter(|task| !self.tasks.contains_key(task)).collect();
        if new.is_empty() {
            return;
        }
        // A task resumes from the offsets that its previous worker stored.
        if !self.store.is_read_to_end(ctx) {
            return self.alarm.at(ctx, ctx.now + RETRY);
        }
        let interval = MirrorConfig::ms(self.spec.config.connect.offset_flush_interval_ms);
        for number in new {
            let task = SourceTask::start(ctx, self.spec.task(number), &self.store, ctx.now + interval);
            self.tasks.insert(number, task);
            self.alarm.at(ctx, ctx.now + interval);
        }
    }

    fn report(&mut self, ctx: &mut Ctx<'_>) {
        // Newly assigned tasks are about to start.
        if self.group.assigned_tasks().iter().any(|task| !self.tasks.contains_key(task)) {
            return;
        }
        let tasks = self.tasks.values().filter(|task| task.stops_by.is_none() && task.failed.is_none()).count() as u16;
        let now = (tasks, self.group.delayed_rebalance_until());
        if now != self.reported {
            self.reported = now;
            let held_back = now.1.map(|until| until.max(ctx.now) - ctx.now);
            ctx.observe(Observation::MirrorTasks { tasks, of: self.group.tasks(), held_back });
        }
    }

    pub(crate) fn read_wait(&self, partition: TopicPartition) -> Option<waits::Read> {
        self.tasks.values().filter(|task| task.failed.is_none()).find_map(|task| task.read_wait(partition))
    }

    pub(crate) fn write_wait(&self, remote: TopicPartition) -> Option<waits::Request> {
        self.tasks.values().find_map(|task| task.write_wait(remote))
    }

    /// Returns the buffers that bulk data passes: those of the tasks' producers and consumers.
    pub(crate) fn socket_buffers(&self) -> SocketBuffers {
        SocketBuffers::new(self.spec.config.producer.send_buffer_bytes, self.spec.config.consumer.receive_buffer_bytes)
    }
}

impl Process for MirrorMaker {
    type Message = Message;
    type Timer = Timer;

    fn on_input(&mut self, input: In, ctx: &mut Ctx<'_>) {
        match input {
            In::Start => self.start(ctx),
            // `MirrorMaker.stop`: tasks stop gracefully and the worker leaves the group.
            In::Terminate => {
                let grace = MirrorConfig::ms(self.spec.config.connect.task_shutdown_graceful_timeout_ms);
                self.group.leave(ctx);
                if let Some(heartbeats) = &mut self.heartbeats {
                    heartbeats.leave(ctx);
                }
                self.phase = Phase::Ending { by: ctx.now + grace * 2 };
            }
            In::Timer { timer: Timer::Kafka(KafkaTimer::Client(ClientTimer::Wake(WORKER, Wake::Worker))), .. } => {
                self.alarm.fired();
            }
            input => self.route(ctx, input),
        }
        self.act(ctx);
    }

    fn crash(&mut self, _loss: Loss, _random: &mut Random) -> bool {
        *self = Self::within(self.spec.clone(), self.surroundings.clone());
        false
    }

    fn fold_state(&self, into: &mut Fingerprint) {
        self.hash(into);
    }
}
