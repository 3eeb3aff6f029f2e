//! Consumers that stopped reading a partition because they had no valid position.

use faultline_types::chunked_map::ChunkedMap;
use faultline_types::id::{Group, ProcessId, TopicPartition};
use faultline_types::kafka::config::OffsetReset;
use faultline_types::observation::{Observation, Observed};
use faultline_types::time::Instant;

use super::cause::{CauseId, Symptom};
use super::parts::TypedCause;
use super::state::State;
use super::wording::consumer_config;

/// The partitions that consumers have given up.
#[derive(Clone, Debug, Default)]
pub(super) struct Halts(ChunkedMap<(TopicPartition, ProcessId), Halt>);

/// A consumer's decision to stop reading a partition.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub(super) struct Halt {
    pub(super) at: Instant,
    pub(super) partition: TopicPartition,
    consumer: ProcessId,
    /// The invalid position, if it had one.
    position: Option<u64>,
}

impl Halts {
    pub(super) fn observe(&mut self, seen: &Observed) {
        let consumer = seen.process;
        match seen.what {
            Observation::ReadingStopped { partition, position } => {
                self.0.entry((partition, consumer)).or_insert(Halt { at: seen.at, partition, consumer, position });
            }
            Observation::Poll { partition, .. } => _ = self.0.remove(&(partition, consumer)),
            Observation::Down { .. } => self.0.retain(|_, halt| halt.consumer != consumer),
            _ => {}
        }
    }

    /// Iterates over the halts that still last.
    pub(super) fn all(&self) -> impl Iterator<Item = Halt> {
        self.0.values().copied()
    }

    /// Describes the first halt of a modelled consumer that lasted until `now`.
    pub(super) fn cause(&self, now: Instant, state: &State) -> Option<TypedCause> {
        let halt = self.all().filter(|halt| consumer_config(state, halt.consumer).is_some()).min()?;
        let cause = TypedCause::new(CauseId::ApplicationStopped, Symptom::ConsumerDelay, halt.at, halt.text(state));
        Some(TypedCause { duration: now - halt.at, ..cause })
    }
}

impl Halt {
    pub(super) fn group<'a>(&self, state: &'a State) -> Option<&'a Group> {
        state.group_of(self.consumer)
    }

    pub(super) fn text(&self, state: &State) -> String {
        let problem = match (self.position, self.group(state)) {
            (Some(offset), _) => format!("its offset {offset} was no longer in the log"),
            (None, Some(group)) => format!("group {group} had no committed offset"),
            (None, None) => "it had no offset".to_owned(),
        };
        let rule = match consumer_config(state, self.consumer).map(|config| config.auto_offset_reset) {
            Some(OffsetReset::None) => "auto.offset.reset=none makes that an error",
            _ => "sarama does not reset a consumer outside a group",
        };

        let partition = state.topics.partition(self.partition);
        format!("{} stopped reading {partition}: {problem}, and {rule}.", state.name(self.consumer))
    }
}
