//! Replicas that lack data from before the run, which a scenario's `start` states only as a number of bytes.
//!
//! Such a replica does not fetch until it has copied its backlog. The run decides the rate of that copy, through
//! [`super::sizes`].

use faultline_types::chunked_map::ChunkedMap;
use faultline_types::id::{TopicId, TopicPartition};
use faultline_types::kafka::log_size::{RecoveryRates, unflushed};
use faultline_types::kafka::start::Backlog;
use faultline_types::observation::Observation;
use faultline_types::opaque;
use faultline_types::time::Span;

use super::ReplicaManager;
use super::fetcher::FetcherId;
use super::partition::{Partition, Shared};
use crate::kafka::metadata_cache::MetadataCache;
use crate::messages::{Ctx, Timer};

const TICKS_PER_SECOND: u64 = 2;

/// The backlogs of one broker. They describe its disk, so they outlast a restart.
#[derive(Clone, Debug, Default, Hash)]
pub(super) struct Backlogs {
    pub(super) left: ChunkedMap<TopicPartition, Backlog>,
    /// The offset at which each replica must pause, because its disk or broker is slower than the simulated network.
    pub(super) pause_at: ChunkedMap<TopicPartition, u64>,
    pub(super) recovery_rates: RecoveryRates,
    /// The `segment.bytes` of each log with a stated size. A restarted broker learns it only after its recovery.
    segment_bytes: ChunkedMap<TopicPartition, u32>,
    /// Whether the warm-up is over. Until then, the stated state holds.
    has_begun: bool,
    /// Whether the last tick completed a copy.
    is_copying: bool,
}

/// Returns whether recoveries and copies use a partition's stated size. That of an internal topic counts only for loads:
/// the topic is created on demand, and its active segments are among the `other_logs`.
fn has_stated_log(id: TopicPartition, topic_id: TopicId) -> bool {
    topic_id.is_first() && !id.topic.is_internal()
}

impl Backlogs {
    pub(super) fn holds(&self, id: TopicPartition) -> bool {
        self.left.contains_key(&id)
    }

    /// Returns the bytes from before the run that the recovery of a log reads. Without a recovery point, it reads all.
    pub(super) fn bytes_to_recover(&self, partition: &Partition, shared: &Shared, point: Option<u64>) -> u64 {
        let log = &partition.log;
        // Retention deletes the oldest data first.
        let has_old_data = self.has_begun && has_stated_log(partition.id, partition.topic_id) && log.log_start() == 0;
        let Some(preset) = shared.config.preset.partition(partition.id).filter(|_| has_old_data) else { return 0 };
        let size = match self.left.get(&partition.id) {
            Some(Backlog::Bytes(missing)) => preset.size.saturating_sub(*missing),
            Some(Backlog::Stuck) | None => preset.size,
        };

        let Some(point) = point else { return size };
        // The old data ends in the first simulated segment, which may have been rolled and flushed since.
        if log.bytes_to_recover(point) < log.size() {
            return 0;
        }
        let segment = self.segment_bytes.get(&partition.id).unwrap_or(&shared.config.log_segment_bytes);
        unflushed(size, u64::from(*segment).saturating_sub(log.size()))
    }

    /// Returns the bytes from before the run that a newly elected coordinator reads.
    pub(super) fn bytes_to_load(&self, partition: &Partition, shared: &Shared) -> u64 {
        if !self.has_begun {
            return 0;
        }
        shared.config.preset.partition(partition.id).map_or(0, |preset| preset.size)
    }

    /// Returns the bytes that recovery reads of each of a directory's logs that the run does not simulate.
    pub(super) fn other_logs(&self, shared: &Shared, dir: u8, from_the_start: bool) -> Vec<u64> {
        let config = &shared.config;
        let Some(logs) = opaque::logs(&config.other_logs, shared.broker) else { return Vec::new() };
        if !self.has_begun {
            return Vec::new();
        }
        let bytes = if from_the_start { logs.size } else { unflushed(logs.size, config.log_segment_bytes.into()) };
        (u32::from(dir)..logs.count).step_by(config.log_dirs.paths().len()).map(|_| bytes).collect()
    }

    /// Remembers the segment size of a log whose broker is about to lose its configuration.
    pub(super) fn note_segment_size(&mut self, partition: &Partition) {
        if let Some(config) = &partition.overrides
            && config.preset.partition(partition.id).is_some_and(|preset| preset.size > 0)
        {
            self.segment_bytes.insert(partition.id, config.log_segment_bytes);
        }
    }

    /// Sets or removes the backlog of a replica.
    pub(super) fn set(&mut self, ctx: &mut Ctx<'_>, partition: TopicPartition, backlog: Option<Backlog>) {
        let before = match backlog {
            Some(backlog) => self.left.insert(partition, backlog),
            None => self.left.remove(&partition),
        };
        if before != backlog {
            ctx.observe(Observation::ReplicaBacklog { partition, backlog });
        }
    }
}

impl ReplicaManager {
    /// Ends the warm-up, so that replicas begin to copy.
    pub(crate) fn begin_copies(&mut self) {
        self.backlogs.has_begun = true;
    }

    /// Returns whether the partitions must still keep their stated state.
    pub(crate) fn awaits_start(&self) -> bool {
        !self.backlogs.has_begun && self.shared.config.preset.copy_rate().is_some()
    }

    /// Returns whether a copy has just been completed.
    pub(crate) fn is_copying(&self) -> bool {
        self.backlogs.is_copying
    }

    /// Gives a new log its backlog: the stated one during the warm-up, and afterwards the partition's size.
    pub(super) fn note_new_log(&mut self, ctx: &mut Ctx<'_>, id: TopicPartition, topic_id: TopicId) {
        let preset = self.shared.config.preset.partition(id).filter(|_| topic_id.is_first());
        let backlog = preset.and_then(|preset| match self.backlogs.has_begun {
            true => (preset.size > 0 && has_stated_log(id, topic_id)).then_some(Backlog::Bytes(preset.size)),
            false => preset.behind.get(&self.shared.broker).copied(),
        });
        self.backlogs.set(ctx, id, backlog);
        if id.topic.is_internal() {
            self.loads.created.insert(id);
        }
    }

    /// Leaves the replicas that have used up their share out of a thread's next fetches.
    pub(super) fn pace_fetcher(&mut self, ctx: &mut Ctx<'_>, key: FetcherId) {
        if self.backlogs.pause_at.is_empty() {
            return;
        }
        let Some(fetcher) = self.fetchers.get_mut(key) else { return };
        let until = self.shared.wall.now(ctx) + Span::from_secs(1) / TICKS_PER_SECOND;
        for (id, offset) in &self.backlogs.pause_at {
            if fetcher.state(*id).is_some() && self.partitions.get(*id).is_some_and(|it| it.log.log_end() >= *offset) {
                fetcher.delay(*id, until);
            }
        }
        self.arm_backoff(ctx, key);
    }

    /// Schedules the next tick, if the scenario states any partition.
    pub(super) fn schedule_copies(&self, ctx: &mut Ctx<'_>) {
        if self.shared.config.preset.copy_rate().is_some() {
            ctx.set_timer(Span::from_secs(1) / TICKS_PER_SECOND, Timer::Backlog);
        }
    }

    /// Continues the log recovery, or ends the loads and the copies that have got all their bytes.
    pub(crate) fn on_backlog_timer(&mut self, ctx: &mut Ctx<'_>, cache: &MetadataCache) {
        if !self.loaded {
            return self.recover_old_data(ctx);
        }
        self.schedule_copies(ctx);
        if !self.backlogs.has_begun {
            return;
        }
        self.finish_loads(ctx);

        for quota in [&mut self.shared.quotas.leader, &mut self.shared.quotas.follower] {
            let copied = std::mem::take(&mut quota.copied);
            if copied > 0 {
                quota.record(ctx.now, copied);
            }
        }

        let mut done = Vec::new();
        for (id, backlog) in &self.backlogs.left {
            if let (Backlog::Bytes(0), Some(partition)) = (backlog, self.partitions.get(*id))
                && let Some(leader) = partition.leader.filter(|leader| cache.is_alive(*leader))
                && leader != self.shared.broker
            {
                done.push((*id, leader));
            }
        }
        self.backlogs.is_copying = !done.is_empty();

        if !self.shared.is_shutting_down && !self.shared.is_in_controlled_shutdown {
            for (id, leader) in done {
                self.backlogs.set(ctx, id, None);
                self.add_fetcher(id, leader);
            }
        }
        self.pump_all(ctx);
    }
}
