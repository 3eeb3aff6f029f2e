//! Converts a modelled client's observations to history entries.

use faultline_bridge::observe::history::Saw;
use faultline_bridge::observe::names::{Partition, ProtocolError};
use faultline_types::id::TopicPartition;
use faultline_types::kafka::group::events::MembershipEvent;
use faultline_types::observation::Observation;

/// Returns the entry for an observation, if a history has one.
pub(super) fn of(observation: Observation) -> Option<Saw> {
    let all = |partitions: &[TopicPartition]| partitions.iter().copied().map(Partition).collect();
    let certainly = matches!(observation, Observation::SendFail { .. });
    Some(match observation {
        Observation::Send { partition, value, .. } => Saw::Sent { partition: Partition(partition), record: value.0 },
        Observation::SendOk { partition, value, offset, latency, .. } => Saw::Acknowledged {
            partition: Partition(partition),
            record: value.0,
            offset,
            took_us: latency.as_ns() / 1_000,
        },
        Observation::SendFail { partition, value, error } | Observation::SendUnknown { partition, value, error } => {
            Saw::Failed {
                partition: Partition(partition),
                record: value.0,
                error: ProtocolError(error.name()),
                certainly,
            }
        }
        Observation::SendBlocked { for_memory } => Saw::Blocked { for_memory },
        Observation::SendUnblocked { timed_out } => Saw::Unblocked { timed_out },
        Observation::Assign { partitions } => Saw::Assigned { partitions: all(&partitions) },
        Observation::FirstPosition { partition, offset } => Saw::Begins { partition: Partition(partition), offset },
        Observation::PositionReset { partition, from, to } => Saw::Reset { partition: Partition(partition), from, to },
        Observation::Poll { partition, base_offset: offset, values, .. } => {
            Saw::Read { partition: Partition(partition), offset, records: values.iter().map(|value| value.0).collect() }
        }
        Observation::EndOffset { partition, offset } => Saw::End { partition: Partition(partition), offset },
        Observation::Assigned { member, generation, partitions, .. } => {
            Saw::Joined { member: member.0, generation, partitions: all(&partitions) }
        }
        Observation::Revoked { generation, partitions, lost, .. } => {
            Saw::Revoked { generation, partitions: all(&partitions), lost }
        }
        Observation::FetchCommitted { generation, offsets, .. } => {
            Saw::Resumes { generation, offsets: offsets.iter().map(|(it, offset)| (Partition(*it), *offset)).collect() }
        }
        Observation::CommitOk { generation, offsets, .. } => Saw::Committed {
            generation,
            offsets: offsets.iter().map(|(it, offset)| (Partition(*it), *offset)).collect(),
        },
        Observation::Membership { event, .. } => match *event {
            MembershipEvent::Fatal { error } => Saw::Fatal { error: error.map(|error| ProtocolError(error.name())) },
            _ => return None,
        },
        _ => return None,
    })
}
