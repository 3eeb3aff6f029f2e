//! Infers what a flow's workers have done from the logs of its source and its target.
//!
//! `faultline_invariants::observe_only_logs` describes the observations that result.

use std::collections::VecDeque;

use faultline_bridge::observe::names::Partition;
use faultline_scenario::Scenario;
use faultline_scenario::mirror::Mirror;
use faultline_types::id::{BrokerId, ClusterId, ProcessId, TopicPartition, ValueId};
use faultline_types::kafka::config::{Acks, OffsetReset};
use faultline_types::kafka::transaction::events::TxnEvent;
use faultline_types::observation::Observation;
use faultline_types::time::Span;

use super::log::Log;
use super::readers::{Record, Report, Side};

/// Placeholder for the broker that served a worker.
const UNKNOWN_BROKER: BrokerId = BrokerId(-1);

/// The state of one mirror.
#[derive(Clone, Debug)]
pub(super) struct Flow {
    /// The first worker. The logs do not show which one wrote a record.
    pub(super) worker: ProcessId,
    /// The mirrored partitions, in ascending order of both names.
    pairs: Vec<Pair>,
    /// The offset after the last heartbeat at the target.
    heartbeats: u64,
}

/// A source partition and its remote partition.
#[derive(Clone, Debug)]
struct Pair {
    source: TopicPartition,
    remote: TopicPartition,
    /// The target cluster, if its own producers and other mirrors may write to the remote partition too.
    shared_in: Option<ClusterId>,
    /// Whether the mirror has yet to reveal where `auto.offset.reset=latest` made it begin.
    begins_late: bool,
    source_log: Log,
    source_start: u64,
    remote_log: Log,
    /// The source offset after the last mirrored record.
    position: u64,
    /// Records at the target that the source's reader has not reported, with their offsets there.
    unmatched: VecDeque<(u64, ValueId)>,
}

impl Flow {
    pub(super) fn new(scenario: &Scenario, mirror: &Mirror, worker: ProcessId) -> Self {
        let (sources, copies) = scenario.mirrored(mirror);
        let pair = |(source, remote)| Pair {
            source,
            remote,
            shared_in: mirror.keeps_names().then_some(mirror.to),
            begins_late: mirror.config.consumer.auto_offset_reset == OffsetReset::Latest,
            source_log: Log::default(),
            source_start: 0,
            remote_log: Log::default(),
            position: 0,
            unmatched: VecDeque::new(),
        };
        Self { worker, pairs: sources.into_iter().zip(copies).map(pair).collect(), heartbeats: 0 }
    }

    /// Returns the observations that follow from a reader's report.
    pub(super) fn handle(&mut self, side: Side, report: Report) -> Vec<Observation> {
        let mut seen = Vec::new();
        match report {
            Report::Fetched { partition: Partition(id), records, .. } if id.topic.is_copy_of_heartbeats() => {
                if let Some(last) = records.last().filter(|last| last.offset >= self.heartbeats) {
                    self.heartbeats = last.offset + 1;
                    seen.push(written(id, last.offset, ValueId(last.value)));
                }
            }
            Report::Fetched { partition, start, high_watermark, records } => match (self.pair(side, partition), side) {
                (Some(pair), Side::Source) => pair.on_source(start, high_watermark, &records, &mut seen),
                (Some(pair), Side::Target) => pair.on_target(&records, &mut seen),
                (None, _) => {}
            },
            Report::Leads { partition, end } => match (self.named(side, &partition), side) {
                (Some(pair), Side::Source) => {
                    pair.source_start = pair.source_start.min(end);
                    let former_end = pair.source_log.truncate(end);
                    seen.extend(former_end.map(|from| pair.reset(from, end)));
                }
                (Some(pair), Side::Target) => _ = pair.remote_log.truncate(end),
                (None, _) => {}
            },
            Report::Checkpoint { group, partition, upstream } => {
                if let Some(pair) = self.named(Side::Target, &partition) {
                    let offsets = [(pair.source, Some(upstream))].into();
                    seen.push(Observation::FetchCommitted { group, generation: -1, offsets });
                }
            }
            Report::Crashed(_) | Report::Failed(_) => {}
        }
        seen
    }

    fn named(&mut self, side: Side, partition: &str) -> Option<&mut Pair> {
        self.pair(side, Partition::parse(partition)?)
    }

    fn pair(&mut self, side: Side, Partition(id): Partition) -> Option<&mut Pair> {
        let name = |pair: &Pair| if side == Side::Source { pair.source } else { pair.remote };
        let index = self.pairs.binary_search_by_key(&id, name).ok()?;
        Some(&mut self.pairs[index])
    }
}

impl Pair {
    fn on_source(&mut self, start: u64, high_watermark: u64, records: &[Record], seen: &mut Vec<Observation>) {
        if start > self.source_start {
            seen.push(self.reset(self.source_start, start));
            self.source_start = start;
        }

        let partition = self.source;
        for &Record { offset, value, is_aborted } in records {
            let value = ValueId(value);
            if self.source_log.has(offset, value) {
                continue;
            }
            if let Some(former_end) = self.source_log.append(offset, value) {
                seen.push(self.reset(former_end, offset));
            }
            if is_aborted {
                let values = [value].into();
                let event = TxnEvent::Skipped { partition, base_offset: offset, values, replica: UNKNOWN_BROKER };
                seen.push(Observation::Transaction { event: Box::new(event) });
            }
        }
        seen.push(Observation::EndOffset { partition, offset: high_watermark });

        if let Some(last) = self.unmatched.iter().rposition(|(_, value)| self.source_offset(*value).is_some()) {
            self.report_first(last + 1, seen);
        }
    }

    fn on_target(&mut self, records: &[Record], seen: &mut Vec<Observation>) {
        for &Record { offset, value, is_aborted } in records {
            let value = ValueId(value);
            if is_aborted || self.remote_log.has(offset, value) {
                continue;
            }
            self.remote_log.append(offset, value);

            let is_in_source = self.source_offset(value).is_some();
            // A record of the target's own producers comes from the mirror only if it has gone around a loop.
            if self.shared_in == Some(value.home()) && !(is_in_source && self.remote_log.find(value, 0) < Some(offset))
            {
                continue;
            }
            self.unmatched.push_back((offset, value));
            if is_in_source {
                self.report_first(self.unmatched.len(), seen);
            }
        }
    }

    /// Reports the first unmatched records, of which the source has the last. Its reader keeps the order of the log, so
    /// it will never report the others.
    fn report_first(&mut self, count: usize, seen: &mut Vec<Observation>) {
        for (offset, value) in Vec::from_iter(self.unmatched.drain(..count)) {
            if let Some(base_offset) = self.source_offset(value) {
                let partition = self.source;
                if std::mem::take(&mut self.begins_late) {
                    seen.push(Observation::FirstPosition { partition, offset: base_offset });
                }
                self.position = base_offset + 1;
                seen.push(Observation::Poll {
                    partition,
                    base_offset,
                    values: [value].into(),
                    replica: UNKNOWN_BROKER,
                });
            } else if self.shared_in.is_some() {
                continue;
            }
            seen.push(written(self.remote, offset, value));
        }
    }

    /// Returns the offset from which the mirror most likely read a value. A producer's retry can write one twice.
    fn source_offset(&self, value: ValueId) -> Option<u64> {
        self.source_log.find(value, self.position).or_else(|| self.source_log.find(value, 0))
    }

    fn reset(&self, from: u64, to: u64) -> Observation {
        Observation::PositionReset { partition: self.source, from, to }
    }
}

fn written(partition: TopicPartition, offset: u64, value: ValueId) -> Observation {
    Observation::SendOk { partition, value, offset: Some(offset), acks: Acks::All, latency: Span::ZERO }
}

#[cfg(test)]
mod tests;
