//! Time that producing applications spent blocked in `send()`.

use faultline_scenario::deployment::ProcessKind;
use faultline_types::chunked_map::ChunkedMap;
use faultline_types::chunked_set::ChunkedSet;
use faultline_types::id::ProcessId;
use faultline_types::kafka::config::ProducerConfig;
use faultline_types::kafka::profile::ClientProfile;
use faultline_types::observation::{Observation, Observed};
use faultline_types::time::{Instant, Span};

use super::cause::{CauseId, Symptom};
use super::diagnosis::Reason;
use super::libraries;
use super::obstacle::Obstacle;
use super::parts::TypedCause;
use super::state::State;
use super::{BlockedProducer, STALL};

/// Follows the blocked calls of one cluster's producers.
#[derive(Clone, Debug, Default)]
pub(super) struct Blocked {
    /// Calls that have not returned: their start, and whether they wait for memory.
    open: ChunkedMap<ProcessId, (Instant, bool)>,
    totals: ChunkedMap<(ProcessId, bool), BlockedProducer>,
    /// Producers that have had metadata since their start. `rebootstrapped` holds those that later blocked for metadata
    /// again.
    had_metadata: ChunkedSet<ProcessId>,
    rebootstrapped: ChunkedSet<ProcessId>,
    /// Producers that blocked for metadata while a topic was deleted.
    without_topic: ChunkedMap<ProcessId, Obstacle>,
}

impl Blocked {
    pub(super) fn observe(&mut self, seen: &Observed, state: &State) {
        let now = seen.at.max(state.start);
        match seen.what {
            Observation::Up => _ = self.had_metadata.remove(&seen.process),
            Observation::SendOk { .. } => _ = self.had_metadata.insert(seen.process),
            Observation::SendBlocked { for_memory } => {
                self.open.insert(seen.process, (now, for_memory));
                if let Some(obstacle) = state.deleted_topic_of(seen.process).filter(|_| !for_memory) {
                    self.without_topic.insert(seen.process, obstacle);
                }
                if !for_memory && self.had_metadata.contains(&seen.process) {
                    self.rebootstrapped.insert(seen.process);
                }
            }
            Observation::SendUnblocked { timed_out } => self.close(seen.process, now, timed_out, state),
            Observation::Down { .. } | Observation::Pause => self.close(seen.process, now, false, state),
            Observation::LastRead => self.close_all(now, state),
            _ => {}
        }
    }

    fn close_all(&mut self, now: Instant, state: &State) {
        while let Some(producer) = self.open.keys().next().copied() {
            self.close(producer, now.max(state.start), false, state);
        }
    }

    /// Returns whether a call of the producer has reached `max.block.ms`.
    pub(super) fn has_timed_out(&self, producer: ProcessId) -> bool {
        self.totals.values().any(|total| total.producer == producer && total.timed_out > 0)
    }

    fn close(&mut self, producer: ProcessId, now: Instant, timed_out: bool, state: &State) {
        let Some((from, for_memory)) = self.open.remove(&producer) else { return };
        let Some((of, _)) = producer_of(producer, state) else { return };
        let none = BlockedProducer { producer, for_memory, from, total: Span::ZERO, timed_out: 0, unsent: 0 };
        let sum = self.totals.entry((producer, for_memory)).or_insert(none);
        sum.total += now - from;
        sum.timed_out += u64::from(timed_out);
        sum.unsent += (now - from).as_ns() / state.scenario.workload.interval(of).as_ns().max(1);
    }

    /// Returns the producers that were blocked for a total of at least [`STALL`], and the causes.
    pub(super) fn finish(mut self, now: Instant, state: &State) -> (Vec<BlockedProducer>, Vec<TypedCause>) {
        self.close_all(now, state);
        let all: Vec<_> = self.totals.into_values().filter(|sum| sum.total >= STALL).collect();
        let worst = |for_memory| all.iter().filter(|sum| sum.for_memory == for_memory).max_by_key(|sum| sum.total);
        let cause = |worst: &BlockedProducer| match self.without_topic.get(&worst.producer) {
            Some(obstacle) if !worst.for_memory => {
                let cause = Reason::Operation(obstacle.clone()).cause(Symptom::WriteOutage, worst.from, state);
                Some(TypedCause { duration: worst.total, ..cause })
            }
            _ => cause(worst, self.rebootstrapped.contains(&worst.producer), state),
        };
        let causes = [false, true].into_iter().filter_map(worst).filter_map(cause).collect();
        (all, causes)
    }
}

/// Returns the number of producers that share the workload, and the configuration of the producer `process`.
fn producer_of(process: ProcessId, state: &State) -> Option<(u32, &ProducerConfig)> {
    match &state.deployment.process(process)?.kind {
        ProcessKind::Producer { of, config, .. } => Some((*of, config)),
        _ => None,
    }
}

fn cause(blocked: &BlockedProducer, rebootstrapped: bool, state: &State) -> Option<TypedCause> {
    let name = state.name(blocked.producer);
    let (_, config) = producer_of(blocked.producer, state)?;
    let limit = match ClientProfile::max_block(config) {
        Some(limit) if blocked.timed_out > 0 => format!(" for up to max.block.ms={}", limit.as_ms()),
        Some(_) => String::new(),
        None => " without a time limit".to_owned(),
    };
    let (id, why) = if blocked.for_memory {
        (CauseId::BufferFull, format!("had filled {}", libraries::buffer(config)))
    } else if rebootstrapped {
        let why = "reached no broker and dropped its metadata (metadata.recovery.strategy=rebootstrap)".to_owned();
        (CauseId::NoMetadata, why)
    } else {
        (CauseId::NoMetadata, "had no metadata for its topic yet".to_owned())
    };
    let text = format!("{name} {why}, so each send() blocked{limit}.");
    Some(TypedCause { duration: blocked.total, ..TypedCause::new(id, Symptom::WriteOutage, blocked.from, text) })
}
