//! The units of work that a group of workers divides: connectors and their tasks.

use faultline_types::chunked_set::ChunkedSet;

/// A connector or a task, in the order of Kafka's names.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub(super) enum Job {
    CheckpointConnector,
    HeartbeatConnector,
    SourceConnector,
    /// Kafka spreads the groups over up to `tasks.max` such tasks, and the model has one.
    CheckpointTask,
    HeartbeatTask,
    SourceTask(u16),
}

pub(super) type Jobs = ChunkedSet<Job>;

impl Job {
    /// Dedicated mode runs all three, even those that have nothing to do.
    pub(super) const CONNECTORS: [Self; 3] =
        [Self::CheckpointConnector, Self::HeartbeatConnector, Self::SourceConnector];

    pub(super) fn is_connector(self) -> bool {
        Self::CONNECTORS.contains(&self)
    }

    /// Returns its number in the group protocol.
    pub(super) const fn encode(self) -> u16 {
        match self {
            Self::CheckpointConnector => 0,
            Self::HeartbeatConnector => 1,
            Self::SourceConnector => 2,
            Self::CheckpointTask => 3,
            Self::HeartbeatTask => 4,
            Self::SourceTask(number) => 5 + number,
        }
    }

    pub(super) const fn decode(number: u16) -> Self {
        match number {
            0..=2 => Self::CONNECTORS[number as usize],
            3 => Self::CheckpointTask,
            4 => Self::HeartbeatTask,
            _ => Self::SourceTask(number - 5),
        }
    }
}
