//! The group leader's part of a rebalance (`ConsumerCoordinator.onLeaderElected`). The leader assigns the partitions in
//! its own metadata, and only the leader starts a rebalance when they change. A group therefore finds added partitions
//! up to the leader's `metadata.max.age.ms` late.

use std::sync::Arc;

use faultline_types::chunked_set::ChunkedSet;
use faultline_types::defect::Defect;
use faultline_types::id::{Topic, TopicPartition};

use super::member::{Member, Stage};
use super::{KafkaConsumer, cooperative};
use crate::kafka::client::metadata::Metadata;
use crate::kafka::client::network::Node;
use crate::kafka::config::Strategy;
use crate::kafka::group::assignor::assign;
use crate::kafka::group::messages::Joined;
use crate::messages::Ctx;

/// The topics of all members, and the partitions that the leader assigned (`assignmentSnapshot`).
#[derive(Clone, Debug, Hash)]
pub(super) struct Assigned {
    topics: Arc<[Topic]>,
    partitions: Arc<[TopicPartition]>,
}

impl KafkaConsumer {
    /// Starts to lead a generation. The leader watches the topics of all members, and completes a pending metadata
    /// refresh before it assigns (`updateGroupSubscription`).
    pub(super) fn lead(&mut self, ctx: &mut Ctx<'_>, member: &mut Member, channel: Node, joined: Joined) {
        let metadata = &mut self.network.metadata;
        metadata.set_topics(topics_of(&joined));
        member.awaits_metadata = metadata.is_update_requested() || metadata.nodes().is_empty();
        (member.stage, member.joined) = (Stage::Assigning, Some(joined));
        self.assign_partitions(ctx, member, channel);
    }

    /// Computes the assignment and sends it, unless metadata is still awaited.
    pub(super) fn assign_partitions(&mut self, ctx: &mut Ctx<'_>, member: &mut Member, channel: Node) {
        let Some(joined) = member.joined.take_if(|_| !member.awaits_metadata) else { return };
        let metadata = &self.network.metadata;
        let topics = topics_of(&joined);
        let partitions = partitions_of(metadata, &topics);
        let assignment = match joined.strategy {
            Strategy::CooperativeSticky => cooperative::assign(&joined.members, &partitions, self.spec.defects),
            strategy => assign(strategy, &joined.members, &partitions),
        };
        // The built-in assignor needs no check, and the check knows nothing of generations (KAFKA-13406).
        if self.spec.defects.has(Defect::ValidationRejectsStaleClaim)
            && cooperative::moves_claimed_partition(&joined.members, &assignment)
        {
            return self.fail(ctx, member, None);
        }
        member.led.get_or_insert(Assigned { topics, partitions });
        self.sync(ctx, member, channel, assignment);
    }
}

impl Member {
    /// Starts a rebalance if this member leads the group, and its metadata no longer has the partitions that it
    /// assigned (`rejoinNeededOrPending`).
    pub(super) fn rejoin_if_partitions_changed(&mut self, metadata: &Metadata) {
        if self.stage == Stage::Stable
            && !metadata.nodes().is_empty()
            && self.led.as_ref().is_some_and(|led| led.partitions != partitions_of(metadata, &led.topics))
        {
            self.stage = Stage::Unjoined;
        }
    }
}

/// Returns the topics that any member subscribes to, sorted.
fn topics_of(joined: &Joined) -> Arc<[Topic]> {
    let all = joined.members.iter().flat_map(|(_, subscription)| subscription.topics.iter().copied());
    all.collect::<ChunkedSet<_>>().into_iter().collect()
}

/// Returns the partitions of `topics` in the current snapshot, sorted.
fn partitions_of(metadata: &Metadata, topics: &[Topic]) -> Arc<[TopicPartition]> {
    let all = topics.iter().flat_map(|topic| metadata.partitions_of(*topic)).map(|index| metadata.partition(index));
    all.collect::<ChunkedSet<_>>().into_iter().collect()
}
