//! The ids of a group's topics. Kafka assigns partitions by topic id, so a topic that is created again is another
//! topic: its partitions are free at once, and members must revoke those of the old one.
//!
//! The released record of a group names topics only by name, so a new coordinator assumes their current ids.

use faultline_types::chunked_map::ChunkedMap;
use faultline_types::chunked_set::ChunkedSet;
use faultline_types::id::{MemberId, Topic, TopicId};
use faultline_types::kafka::group::consumer::ConsumerGroupState;

use crate::kafka::metadata_cache::MetadataCache;

/// The topics that the names in a [`ConsumerGroupState`] stand for.
#[derive(Clone, Debug, Default, Hash)]
pub(super) struct TopicIds {
    of_target: ChunkedMap<Topic, TopicId>,
    /// The members that hold partitions of an earlier topic than the target's. None holds those of both.
    outdated: ChunkedSet<(MemberId, Topic)>,
}

impl TopicIds {
    /// Returns the current ids of the topics that the members subscribe to or hold.
    pub(super) fn current(state: &ConsumerGroupState, cache: &MetadataCache) -> Self {
        let mut ids = Self::default();
        for member in state.members.values() {
            for topic in member.topics.iter().copied().chain(member.held().map(|(partition, _)| partition.topic)) {
                ids.of_target.extend(cache.topic_id(topic).map(|id| (topic, id)));
            }
        }
        ids
    }

    /// Takes the ids for a new target assignment.
    pub(super) fn on_target(&mut self, state: &ConsumerGroupState, cache: &MetadataCache) {
        for (id, member) in &state.members {
            for (partition, _) in member.held() {
                if !self.is_current(partition.topic, cache) {
                    self.outdated.insert((*id, partition.topic));
                }
            }
        }
        self.of_target = Self::current(state, cache).of_target;
    }

    /// Notes that a member holds nothing outside its target, or has left.
    pub(super) fn on_revoked(&mut self, member: MemberId) {
        self.outdated.retain(|(holder, _)| *holder != member);
    }

    /// Notes that a static member has taken over the partitions of another.
    pub(super) fn on_replaced(&mut self, old: MemberId, new: MemberId) {
        let rename = |&(holder, topic): &(MemberId, Topic)| (if holder == old { new } else { holder }, topic);
        self.outdated = self.outdated.iter().map(rename).collect();
    }

    /// Returns whether the target's topic of this name still exists.
    pub(super) fn is_current(&self, topic: Topic, cache: &MetadataCache) -> bool {
        self.of_target.get(&topic).is_some_and(|id| cache.topic_id(topic) == Some(*id))
    }

    /// Returns whether a member's partitions of this name belong to an earlier topic than the target's.
    pub(super) fn is_outdated(&self, member: MemberId, topic: Topic) -> bool {
        self.outdated.contains(&(member, topic))
    }
}
