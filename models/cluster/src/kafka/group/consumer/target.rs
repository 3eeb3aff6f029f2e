//! The group epoch and the target assignment (`updateSubscriptionMetadata`, `TargetAssignmentBuilder`).

use std::sync::Arc;

use faultline_types::chunked_set::ChunkedSet;
use faultline_types::fingerprint::Fingerprint;
use faultline_types::id::TopicPartition;
use faultline_types::kafka::group::config::ServerAssignor;
use faultline_types::kafka::group::consumer::{ConsumerGroupState, ConsumerMember};

use crate::kafka::config::Strategy;
use crate::kafka::group::assignor::assign;
use crate::kafka::group::messages::Subscription;
use crate::kafka::metadata_cache::MetadataCache;

/// Raises the group epoch if the members have changed, or the partitions of their topics.
pub(super) fn update_epoch(state: &mut ConsumerGroupState, cache: &MetadataCache, members_changed: bool) {
    let partitions = subscribed(state, cache).into_iter().map(|it| (it, cache.topic_id(it.topic)));
    let hash = Fingerprint::of(&partitions.collect::<Vec<_>>());
    if members_changed || hash != state.metadata_hash {
        (state.epoch, state.metadata_hash) = (state.epoch + 1, hash);
    }
}

/// Computes the target assignment of the group epoch, with the assignor that most members prefer. The uniform assignor
/// keeps as much of the previous target as an even distribution allows.
pub(super) fn update_target(state: &mut ConsumerGroupState, cache: &MetadataCache) {
    let votes = |assignor| state.members.values().filter(|member| member.assignor == Some(assignor)).count();
    let is_range = votes(ServerAssignor::Range) > votes(ServerAssignor::Uniform);
    let subscription = |member: &ConsumerMember| Subscription {
        topics: Arc::clone(&member.topics),
        owned: Arc::clone(&member.target),
        generation: Default::default(),
        encoded: Default::default(),
        instance: member.instance,
    };
    let members: Vec<_> = state.members.iter().map(|(id, member)| (*id, subscription(member))).collect();
    let strategy = if is_range { Strategy::Range } else { Strategy::Sticky };
    for (id, share) in assign(strategy, &members, &subscribed(state, cache)).iter() {
        let sorted: ChunkedSet<_> = share.iter().copied().collect();
        state.members.entry(*id).and_modify(|member| member.target = sorted.into_iter().collect());
    }
    state.target_epoch = state.epoch;
}

/// Returns the partitions of the topics that any member subscribes to, sorted.
fn subscribed(state: &ConsumerGroupState, cache: &MetadataCache) -> Vec<TopicPartition> {
    let topics: ChunkedSet<_> = state.members.values().flat_map(|member| member.topics.iter().copied()).collect();
    topics.into_iter().flat_map(|topic| cache.partitions_of(topic)).collect()
}
