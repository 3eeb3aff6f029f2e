//! `MirrorSourceTask` within `WorkerSourceTask`: reads source partitions and writes their records to the remote topics
//! on the target.
//!
//! Delivery is at least once. The stored offset is that of the last record up to which the target has acknowledged
//! everything (`SubmittedRecords`), and the task resumes after it on restart. The task stops reading while records are
//! waiting to be handed to the producer.

use std::collections::VecDeque;
use std::hash::Hash;

use faultline_types::defect::Defect;
use faultline_types::id::{Topic, TopicPartition, ValueId};
use faultline_types::kafka::connect::Tolerance;
use faultline_types::observation::Observation;
use faultline_types::time::Instant;
use faultline_types::waits;

use super::checkpoint_task::encode;
use super::heartbeats;
use super::offset_syncs::{OffsetSync, SyncRule, SyncWriter};
use super::offsets::OffsetStore;
use crate::kafka::client::{ClientSpec, Fetched, KafkaConsumer, KafkaProducer, Subscribed};
use crate::kafka::config::{ConsumerConfig, ProducerConfig};
use crate::kafka::protocol::ErrorCode;
use crate::messages::{Ctx, In};

/// The configuration of a source task.
#[derive(Clone, Debug)]
pub(super) struct TaskSpec {
    /// The source partitions in ascending order, with their indexes in the flow's list.
    pub(super) partitions: Vec<(u32, TopicPartition)>,
    pub(super) consumer: ClientSpec<ConsumerConfig>,
    /// Writes to the remote partitions, listed in the same order.
    pub(super) producer: ClientSpec<ProducerConfig>,
    /// Writes offset syncs.
    pub(super) syncs: ClientSpec<ProducerConfig>,
    /// Bytes of a record's payload.
    pub(super) record_size: u32,
    /// The rule for emitting offset syncs.
    pub(super) sync_rule: SyncRule,
    /// Whether an offset commit also emits delayed syncs, which makes translation exact for idle partitions
    /// (KAFKA-15906, since 3.7).
    pub(super) syncs_quiet_tails: bool,
    /// Whether its clients follow leader hints (KIP-951, since 3.7).
    pub(super) follows_leader_hints: bool,
    pub(super) tolerance: Tolerance,
}

/// Size of an offset sync in bytes: topic name, partition, two offsets.
const SYNC_SIZE: u32 = 60;
/// Maximum number of offset syncs in flight (`OffsetSyncWriter.MAX_OUTSTANDING_OFFSET_SYNCS`).
const MAX_OUTSTANDING_SYNCS: usize = 10;

/// A record that was handed to the producer.
#[derive(Clone, Copy, Debug, Hash)]
struct Submitted {
    offset: u64,
    value: ValueId,
    acknowledged: bool,
}

/// The state of one mirrored partition.
#[derive(Clone, Debug, Hash)]
struct MirroredPartition {
    from: TopicPartition,
    /// Index in the flow's list.
    number: u32,
    /// Bytes of a record.
    size: u32,
    submitted: VecDeque<Submitted>,
    /// The last record up to which all are acknowledged.
    committable: Option<u64>,
    /// The last value of `committable` written to the offset store.
    written: Option<u64>,
    syncs: SyncWriter,
}

/// A running source task.
#[derive(Clone, Debug, Hash)]
pub(super) struct SourceTask {
    consumer: KafkaConsumer,
    producer: KafkaProducer,
    /// In source partition order, which is also the order of the producer's remote partitions.
    mirrored_partitions: Vec<MirroredPartition>,
    /// Fetched records not yet handed to the producer. `handed_on` counts those already sent from the first entry.
    waiting: VecDeque<Fetched>,
    handed_on: usize,
    sync_writer: KafkaProducer,
    /// Pending offset syncs by partition index. A newer sync replaces a partition's queued one in place.
    syncs: VecDeque<(u32, OffsetSync)>,
    syncs_under_way: usize,
    /// [`Defect::OffsetSyncDropped`]
    drops_syncs: bool,
    sync_rule: SyncRule,
    syncs_quiet_tails: bool,
    /// [`Defect::CommitBeforeFlush`]
    stores_early: bool,
    tolerance: Tolerance,
    pub(super) flush_due: Instant,
    /// The deadline for a graceful stop, set once the task is stopping.
    pub(super) stops_by: Option<Instant>,
    pub(super) failed: Option<ErrorCode>,
}

impl SourceTask {
    /// Starts from the stored offsets, or from `auto.offset.reset`.
    pub(super) fn start(ctx: &mut Ctx<'_>, spec: TaskSpec, store: &OffsetStore, flush_due: Instant) -> Self {
        let mut consumer = KafkaConsumer::new(spec.consumer, &Subscribed::Manually).with_buffer();
        let mut producer = KafkaProducer::new(spec.producer, false).with_results();
        assert_eq!(producer.partitions().len(), spec.partitions.len(), "every source partition has a remote partition");
        let begin = |(number, from)| {
            let stored = store.stored(number);
            if let Some(last) = stored {
                consumer.seek(from, last + 1);
            }
            ctx.observe(Observation::MirrorBegins { partition: from, stored });
            MirroredPartition {
                from,
                number,
                size: if from.topic == Topic::HEARTBEATS { heartbeats::SIZE } else { spec.record_size },
                submitted: VecDeque::new(),
                committable: stored,
                written: stored,
                syncs: SyncWriter::default(),
            }
        };
        let mirrored_partitions = spec.partitions.into_iter().map(begin).collect();
        let stores_early = spec.syncs.defects.has(Defect::CommitBeforeFlush);
        let drops_syncs = spec.syncs.defects.has(Defect::OffsetSyncDropped);
        let mut sync_writer = KafkaProducer::new(spec.syncs, false).with_results();
        if !spec.follows_leader_hints {
            consumer.ignore_leader_hints();
            producer.ignore_leader_hints();
        }
        consumer.start(ctx);
        producer.start(ctx);
        sync_writer.start(ctx);
        Self {
            consumer,
            producer,
            mirrored_partitions,
            waiting: VecDeque::new(),
            handed_on: 0,
            sync_writer,
            syncs: VecDeque::new(),
            syncs_under_way: 0,
            drops_syncs,
            sync_rule: spec.sync_rule,
            syncs_quiet_tails: spec.syncs_quiet_tails,
            stores_early,
            tolerance: spec.tolerance,
            flush_due,
            stops_by: None,
            failed: None,
        }
    }

    pub(super) fn takes(&self, input: &In) -> bool {
        self.consumer.takes(input) || self.producer.takes(input) || self.sync_writer.takes(input)
    }

    pub(super) fn on_input(&mut self, ctx: &mut Ctx<'_>, input: In) {
        if self.consumer.takes(&input) {
            self.consumer.on_input(ctx, input);
        } else if self.producer.takes(&input) {
            self.producer.on_input(ctx, input);
        } else {
            self.sync_writer.on_input(ctx, input);
        }
    }

    /// Must be called after each input.
    pub(super) fn run(&mut self, ctx: &mut Ctx<'_>) {
        if self.failed.is_some() {
            return;
        }
        loop {
            self.producer.run(ctx);
            self.settle();
            if self.failed.is_some() {
                // `WorkerTask.onFailure`: Connect itself does not restart a failed task.
                return self.close(ctx);
            }
            if !self.send_fetched(ctx) {
                break;
            }
        }
        if self.stops_by.is_none() {
            self.consumer.run(ctx);
        }
        self.write_syncs(ctx);
    }

    /// `OffsetSyncWriter.firePendingOffsetSyncs`. A failed sync is not retried, since a later one supersedes it.
    fn write_syncs(&mut self, ctx: &mut Ctx<'_>) {
        self.syncs_under_way -= self.sync_writer.take_results().len();
        while !self.sync_writer.is_blocked()
            && self.syncs_under_way < MAX_OUTSTANDING_SYNCS
            && let Some((partition, sync)) = self.syncs.pop_front()
        {
            self.sync_writer.send(ctx, 0, encode(partition, sync), SYNC_SIZE);
            self.syncs_under_way += 1;
        }
        if self.drops_syncs && self.syncs_under_way == MAX_OUTSTANDING_SYNCS {
            self.syncs.clear();
        }
        self.sync_writer.run(ctx);
    }

    /// Processes the producer's results.
    fn settle(&mut self) {
        for result in self.producer.take_results() {
            let copy = self.producer.partitions().binary_search(&result.partition);
            let copy = copy.expect("a producer reports only on its own partitions");
            match result.outcome {
                Ok(downstream) => {
                    let mirrored = &mut self.mirrored_partitions[copy];
                    let upstream = mirrored.acknowledge(result.value);
                    if let (Some(upstream), Some(downstream)) = (upstream, downstream) {
                        let sync = OffsetSync { upstream, downstream };
                        if mirrored.syncs.copied(sync, self.sync_rule) {
                            replace_or_add(&mut self.syncs, mirrored.number, sync);
                        }
                    }
                }
                Err(_) if self.tolerance == Tolerance::All => {
                    self.mirrored_partitions[copy].acknowledge(result.value);
                }
                Err(error) => self.failed = Some(error),
            }
        }
    }

    /// Hands fetched records to the producer until it blocks. Returns whether any were sent.
    fn send_fetched(&mut self, ctx: &mut Ctx<'_>) -> bool {
        if self.stops_by.is_some() {
            return false;
        }
        let mut any = false;
        while !self.producer.is_blocked() {
            let Some(run) = self.waiting.front() else {
                self.waiting.extend(self.consumer.take_records());
                if self.waiting.is_empty() {
                    break;
                }
                continue;
            };
            let Some(value) = run.values.get(self.handed_on).copied() else {
                self.waiting.pop_front();
                self.handed_on = 0;
                continue;
            };
            let offset = run.base_offset + self.handed_on as u64;
            let mirrored = self.mirrored_partitions.binary_search_by_key(&run.partition, |mirrored| mirrored.from);
            let mirrored = mirrored.expect("a task reads its own partitions");
            self.mirrored_partitions[mirrored].submitted.push_back(Submitted { offset, value, acknowledged: false });
            self.producer.send(ctx, mirrored as u32, value, self.mirrored_partitions[mirrored].size);
            if self.stores_early {
                self.mirrored_partitions[mirrored].committable = Some(offset);
            }
            self.handed_on += 1;
            any = true;
        }
        any
    }

    /// `WorkerSourceTask.commitOffsets`: writes the source offsets that have changed.
    pub(super) fn flush(&mut self, ctx: &mut Ctx<'_>, store: &mut OffsetStore) {
        for mirrored in &mut self.mirrored_partitions {
            if self.syncs_quiet_tails
                && let Some(sync) = mirrored.syncs.committed()
            {
                replace_or_add(&mut self.syncs, mirrored.number, sync);
            }
            if let Some(offset) = mirrored.committable
                && mirrored.written != mirrored.committable
                && store.store(ctx, mirrored.number, offset)
            {
                mirrored.written = mirrored.committable;
            }
        }
    }

    /// Returns whether no records are in flight.
    pub(super) fn is_drained(&self) -> bool {
        self.failed.is_some() || self.producer.is_drained()
    }

    /// Closes all connections and drops unacknowledged records.
    pub(super) fn close(&mut self, ctx: &mut Ctx<'_>) {
        self.consumer.close(ctx);
        self.producer.close(ctx);
        self.sync_writer.close(ctx);
    }

    /// Returns the wait of the oldest record of a source partition that has not reached the target.
    pub(super) fn read_wait(&self, partition: TopicPartition) -> Option<waits::Read> {
        let fetch = self.consumer.wait(partition)?;
        Some(self.producer.oldest_partition().map_or(fetch, |remote| waits::Read::Output(Some(remote))))
    }

    pub(super) fn write_wait(&self, remote: TopicPartition) -> Option<waits::Request> {
        self.producer.wait(remote)
    }
}

fn replace_or_add(syncs: &mut VecDeque<(u32, OffsetSync)>, partition: u32, sync: OffsetSync) {
    match syncs.iter_mut().find(|(known, _)| *known == partition) {
        Some((_, known)) => *known = sync,
        None => syncs.push_back((partition, sync)),
    }
}

impl MirroredPartition {
    /// Marks a record as acknowledged and returns its source offset.
    fn acknowledge(&mut self, value: ValueId) -> Option<u64> {
        let is_meant = |submitted: &&mut Submitted| submitted.value == value && !submitted.acknowledged;
        let submitted = self.submitted.iter_mut().find(is_meant)?;
        submitted.acknowledged = true;
        let offset = submitted.offset;
        while let Some(first) = self.submitted.pop_front_if(|first| first.acknowledged) {
            self.committable = self.committable.max(Some(first.offset));
        }
        Some(offset)
    }
}
