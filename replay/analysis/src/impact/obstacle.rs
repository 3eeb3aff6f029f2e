//! Conditions that an operator's step or the size of a log has created, and that block writes or replication.

use faultline_types::id::{BrokerId, Group, ProcessId, Topic, TopicPartition};

use super::cause::CauseId;
use super::kind::CauseKind;
use super::operations::{StepName, Throttled};
use super::sizes::Work;
use super::state::State;
use crate::timeline::size;

/// A lasting effect of a step, or of a log's size.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub(super) enum Obstacle {
    TopicDeleted {
        topic: Topic,
        step: StepName,
    },
    /// A cancellation, or a new target, dropped the added replicas when no other replica was in sync.
    IsrDeleted {
        partition: TopicPartition,
        step: StepName,
    },
    /// A change of `min.insync.replicas` cleared the eligible leader replicas of a leaderless partition.
    EligibleCleared {
        partition: TopicPartition,
        replicas: Vec<ProcessId>,
        step: StepName,
    },
    /// A reassignment has replaced another, and now both adds and removes a broker.
    EndlessReassignment {
        partition: TopicPartition,
        broker: BrokerId,
    },
    /// A group rebalances for an added partition only once a member has refreshed its metadata.
    Undiscovered {
        partition: TopicPartition,
        group: Group,
        max_age_ms: u32,
        step: StepName,
    },
    BrokerRemoved {
        partition: TopicPartition,
        broker: ProcessId,
        step: StepName,
    },
    /// A second process has the broker's address, and cannot register while the first one runs.
    DuplicateBroker {
        broker: ProcessId,
        second: ProcessId,
        step: StepName,
    },
    Throttled {
        partition: TopicPartition,
        follower: ProcessId,
        throttle: Throttled,
        /// Bytes per second that the leader sends to all followers of its moving partitions; 0 if unknown.
        demand: u64,
    },
    /// A follower in the ISR stops fetching while its own throttle is exceeded, unless it has no lag at all.
    ThrottledInIsr {
        follower: ProcessId,
        throttle: Throttled,
    },
    /// A broker is recovering its logs, catching up, or loading a coordinator's partition.
    Size {
        work: Work,
        kind: CauseKind,
    },
}

impl Obstacle {
    pub(super) fn kind(&self) -> CauseKind {
        match self {
            Self::TopicDeleted { .. } => CauseId::TopicDeleted.into(),
            Self::IsrDeleted { .. } => CauseId::ReassignmentCancelled.into(),
            Self::EndlessReassignment { .. } => CauseKind::EndlessReassignment,
            Self::Undiscovered { .. } => CauseKind::UndiscoveredPartition,
            Self::EligibleCleared { .. } => CauseId::EligibleLeadersCleared.into(),
            Self::BrokerRemoved { .. } => CauseId::BrokerRemoved.into(),
            Self::DuplicateBroker { .. } => CauseId::DuplicateBroker.into(),
            Self::Throttled { .. } | Self::ThrottledInIsr { .. } => CauseId::Throttle.into(),
            Self::Size { kind, .. } => *kind,
        }
    }

    pub(super) fn text(&self, state: &State) -> String {
        let name = |partition: &TopicPartition| state.topics.partition(*partition);
        match self {
            Self::Size { work, .. } => work.parts(state).condition,
            Self::TopicDeleted { topic, step } => {
                format!("Topic {} was deleted by {step} while clients still used it.", state.topics.topic(*topic))
            }
            Self::IsrDeleted { partition, step } => format!(
                "The only in-sync replicas of {} were those that a reassignment was adding, and {step} deleted them. In \
                 ZooKeeper mode Kafka does not check the ISR before that.",
                name(partition)
            ),
            Self::EligibleCleared { partition, replicas, step } => {
                let replicas: Vec<&str> = replicas.iter().map(|replica| state.name(*replica)).collect();
                format!(
                    "{} had no leader when {step} changed min.insync.replicas, which clears the eligible leader replicas \
                     ({}). No replica can then be elected cleanly, even after it has returned.",
                    name(partition),
                    replicas.join(", ")
                )
            }
            Self::EndlessReassignment { partition, broker } => format!(
                "The reassignment of {} replaced an earlier one, and now both adds and removes broker {broker}, so it never \
                 completes (known bug replaced-reassignment-hangs).",
                name(partition)
            ),
            Self::Undiscovered { partition, group, max_age_ms, step } => format!(
                "Group {group} had not learned of {}, which {step} added. Its members refresh their metadata only every \
                 metadata.max.age.ms={max_age_ms}.",
                name(partition)
            ),
            Self::BrokerRemoved { partition, broker, step } => format!(
                "{} was removed by {step} while it still had a replica of {}. Kafka does not move replicas by itself.",
                state.name(*broker),
                name(partition)
            ),
            Self::DuplicateBroker { broker, second, step } => format!(
                "{} got the address of {} in {step}, but cannot register while that process is running.",
                state.name(*second),
                state.name(*broker)
            ),
            Self::Throttled { partition, follower, throttle: Throttled { rate, step }, demand } => format!(
                "The replication throttle of {}/s from {step} kept {} from catching up with {} and joining its ISR.{}",
                size(*rate),
                state.name(*follower),
                name(partition),
                match demand {
                    0 => String::new(),
                    _ => format!(
                        " New records alone need {}/s of it, since the followers that are in sync count too.",
                        size(*demand)
                    ),
                }
            ),
            Self::ThrottledInIsr { follower, throttle: Throttled { rate, step } } => format!(
                "{} had caught up, but the replication throttle of {}/s from {step} paused its fetches, and acks=all \
                 writes waited for it.",
                state.name(*follower),
                size(*rate)
            ),
        }
    }

    pub(super) fn fix(&self, state: &State) -> &'static str {
        match self {
            Self::Size { work, .. } => work.fix(state),
            Self::TopicDeleted { .. } => "Stop a topic's clients before deleting it.",
            Self::IsrDeleted { .. } => {
                "Cancel a reassignment only while an original replica is in the ISR (`kafka-topics --describe`)."
            }
            Self::EligibleCleared { .. } => {
                "Change min.insync.replicas only while every partition has a leader. Afterwards, only an unclean election \
                 brings the partition back."
            }
            Self::EndlessReassignment { .. } => "Cancel a reassignment before you replace it.",
            Self::Undiscovered { .. } => {
                "Lower the consumers' metadata.max.age.ms, or restart one after adding partitions."
            }
            Self::BrokerRemoved { .. } => {
                "Move a broker's replicas away before removing it, as `decommission-broker` does."
            }
            Self::DuplicateBroker { .. } => "Stop a broker's old process before starting its replacement.",
            Self::Throttled { .. } => {
                "Keep the throttle above the write rate times the number of followers, and remove it after the move \
                 (`verify-reassignment`)."
            }
            Self::ThrottledInIsr { .. } => "Raise the throttle, or move fewer partitions at a time.",
        }
    }
}
