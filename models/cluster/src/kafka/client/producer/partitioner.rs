//! The partition of a record without a key (`BuiltInPartitioner`, and `DefaultPartitioner` before 3.3).
//!
//! Not modelled: `partitioner.availability.timeout.ms`, and turning off `partitioner.adaptive.partitioning.enable`.

use faultline_types::chunked_map::ChunkedMap;
use faultline_types::chunked_set::ChunkedSet;
use faultline_types::id::Topic;
use faultline_types::random::Random;

use super::accumulator::Accumulator;
use crate::kafka::client::metadata::Metadata;
use crate::kafka::release::KafkaRelease;

/// The rule for records without a key. Each prefers partitions that have a leader in the client's metadata.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash)]
pub enum Partitioner {
    /// Before 2.4: the next partition for each record.
    RoundRobin,
    /// From 2.4: another random partition for each batch (KIP-480).
    StickyPerBatch,
    /// From 3.3: a random partition after every `batch.size` bytes, more likely one with a short queue (KIP-794).
    UniformSticky,
}

impl Partitioner {
    /// Returns the default partitioner of a client version, or of the newest one.
    pub fn of(release: Option<KafkaRelease>) -> Self {
        match release {
            Some(release) if !release.has("2.4.0") => Self::RoundRobin,
            Some(release) if !release.has("3.3.0") => Self::StickyPerBatch,
            _ => Self::UniformSticky,
        }
    }
}

/// A partitioner with its state for each topic.
#[derive(Clone, Debug, Hash)]
pub(super) struct Partitioning {
    rule: Partitioner,
    topics: ChunkedMap<Topic, Sticky>,
}

/// The partition that a topic's records currently go to (`StickyPartitionInfo`).
#[derive(Clone, Debug, Default, Hash)]
struct Sticky {
    index: Option<u32>,
    /// Bytes appended since the last switch.
    produced: u64,
    /// Partitions that have had a batch. Queue sizes count only once all have.
    used: ChunkedSet<u32>,
}

impl Partitioning {
    pub(super) const fn new(rule: Partitioner) -> Self {
        Self { rule, topics: ChunkedMap::new() }
    }

    /// Returns the state of a new process with the same partitioner.
    pub(super) const fn restarted(&self) -> Self {
        Self::new(self.rule)
    }

    /// Returns the index of the partition for a record of `size` bytes, or `None` if the metadata lacks the topic.
    pub(super) fn choose(
        &mut self,
        topic: Topic,
        size: u32,
        metadata: &Metadata,
        accumulator: &Accumulator,
        random: &mut Random,
    ) -> Option<u32> {
        let sticky = self.topics.entry(topic).or_default();
        let batch_size = u64::from(accumulator.batch_size());
        let stays = |index: &u32| match self.rule {
            Partitioner::RoundRobin => false,
            Partitioner::StickyPerBatch => accumulator.has_room(*index, size),
            // The switch waits for the open batch, up to twice `batch.size` (`updatePartitionInfo`).
            Partitioner::UniformSticky if accumulator.has_room(*index, size) => sticky.produced < 2 * batch_size,
            Partitioner::UniformSticky => sticky.produced < batch_size,
        };
        let index = match sticky.index.filter(|index| metadata.lists(*index)).filter(stays) {
            Some(index) => index,
            None => sticky.switch(self.rule, topic, metadata, accumulator, random)?,
        };
        sticky.produced += u64::from(accumulator.appended_bytes(index, size));
        Some(index)
    }
}

impl Sticky {
    /// Moves to the next partition (`nextPartition`).
    fn switch(
        &mut self,
        rule: Partitioner,
        topic: Topic,
        metadata: &Metadata,
        accumulator: &Accumulator,
        random: &mut Random,
    ) -> Option<u32> {
        let all: Vec<u32> = metadata.partitions_of(topic).collect();
        let available: Vec<u32> = all.iter().copied().filter(|index| metadata.leader(*index).is_some()).collect();
        let candidates = if available.is_empty() { &all } else { &available };
        let next = match rule {
            Partitioner::RoundRobin => {
                candidates.iter().find(|index| Some(**index) > self.index).or(candidates.first()).copied()
            }
            Partitioner::StickyPerBatch => {
                draw(candidates, |index| u64::from(available.len() < 2 || Some(index) != self.index), random)
            }
            Partitioner::UniformSticky if !available.is_empty() && all.iter().all(|it| self.used.contains(it)) => {
                let queued = |index: u32| accumulator.partitions[index as usize].queue.len() as u64;
                let longest = available.iter().map(|index| queued(*index)).max().unwrap_or(0);
                draw(&available, |index| longest + 1 - queued(index), random)
            }
            Partitioner::UniformSticky => draw(candidates, |_| 1, random),
        }?;
        self.used.insert(next);
        (self.index, self.produced) = (Some(next), 0);
        Some(next)
    }
}

/// Picks a candidate with a probability proportional to its weight.
fn draw(candidates: &[u32], weight: impl Fn(u32) -> u64, random: &mut Random) -> Option<u32> {
    let total: u64 = candidates.iter().map(|index| weight(*index)).sum();
    let point = (total > 0).then(|| random.below(total))?;
    let mut sum = 0;
    candidates.iter().copied().find(|index| {
        sum += weight(*index);
        sum > point
    })
}
