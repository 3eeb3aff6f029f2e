//! Records that retention deleted before their time, because a clock was wrong.

use faultline_types::chunked_map::ChunkedMap;
use faultline_types::id::{ProcessId, TopicPartition};
use faultline_types::kafka::cleanup::events::CleanupEvent;
use faultline_types::observation::{FaultClass, Observation, Observed};
use faultline_types::time::{Instant, Span};

use super::parts::TypedCause;
use super::state::State;
use super::{CauseId, Symptom, retention};
use crate::checks::losses::Losses;
use crate::timeline::about;

/// A record's timestamp precedes its acknowledgement by up to the default `delivery.timeout.ms`.
const MAX_DELIVERY: Span = Span::from_secs(120);

/// The acknowledged records that one cluster deleted before their retention had passed in true time.
pub(super) struct EarlyDeletion {
    pub(super) records: u64,
    /// The cause, for the first of them.
    pub(super) cause: TypedCause,
}

/// Follows the log start offsets of the replicas.
#[derive(Clone, Debug, Default)]
pub(super) struct Deletions {
    /// Each new log start offset of a replica, with its time.
    starts: ChunkedMap<(TopicPartition, ProcessId), Vec<(u64, Instant)>>,
    /// The offset below which an operator has deleted records.
    deleted_below: ChunkedMap<TopicPartition, u64>,
}

impl Deletions {
    pub(super) fn observe(&mut self, seen: &Observed) {
        match &seen.what {
            Observation::LogStart { partition, log_start } => {
                self.starts.entry((*partition, seen.process)).or_default().push((*log_start, seen.at));
            }
            Observation::Cleanup { event } => {
                if let CleanupEvent::RecordsDeleted { partition, below } = &**event {
                    self.deleted_below.insert(*partition, *below);
                }
            }
            _ => {}
        }
    }

    pub(super) fn early(&self, losses: &Losses, state: &State) -> Option<EarlyDeletion> {
        let has_offset = state.scenario.topology.hosts.iter().any(|host| host.clock.offset_ns != 0);
        if !has_offset && state.faults.of_classes(&[FaultClass::ClockStep]).next().is_none() {
            return None;
        }

        let mut found: Option<EarlyDeletion> = None;
        for (&(partition, replica), starts) in &self.starts {
            // Followers adopt their leader's log start, and a follower's own deletions matter only once it leads.
            let is_leader = state.partitions.get(&partition).is_some_and(|known| known.leader == Some(replica));
            let (true, Some(limit)) = (is_leader, retention::only_by_time(partition.topic, state)) else { continue };
            let requested = self.deleted_below.get(&partition).copied().unwrap_or(0);
            for record in losses.acknowledged_in(partition) {
                let Some(offset) = record.offset.filter(|offset| *offset >= requested) else { continue };
                let Some(&(_, at)) = starts.iter().find(|(start, at)| *start > offset && *at >= record.at) else {
                    continue;
                };
                if at - record.at + MAX_DELIVERY < limit {
                    let first =
                        || EarlyDeletion { records: 0, cause: cause(partition, at - record.at, limit, at, state) };
                    found.get_or_insert_with(first).records += 1;
                }
            }
        }
        found
    }
}

fn cause(partition: TopicPartition, age: Span, limit: Span, at: Instant, state: &State) -> TypedCause {
    let text = format!(
        "Retention compares a record's timestamp with the broker's clock, and a wrong clock made records of {} exceed \
         retention.ms={} when they were at most {} old. Followers delete what their leader has deleted.",
        state.topics.partition(partition),
        limit.as_ms(),
        about(age)
    );
    let faults =
        state.faults.of_classes(&[FaultClass::ClockStep]).filter(|(_, fault)| fault.began <= at).map(|(id, _)| id);
    let cause = TypedCause::new(CauseId::Retention, Symptom::LostRecords, at, state.faults.blame(text, faults));
    TypedCause {
        cluster: state.scenario.cluster_id,
        ..cause.with_fix("Keep the clocks of brokers and producers synchronised.")
    }
}
