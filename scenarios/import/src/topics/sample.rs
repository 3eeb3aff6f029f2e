//! Reduces the topics of a large cluster, since a run takes time in proportion to its partitions.

use std::collections::BTreeSet;

use faultline_scenario::workload::TopicSpec;
use faultline_types::id::Topic;

/// Number of imported partitions, unless the user asks for another.
pub const DEFAULT_MAX_PARTITIONS: u16 = 1_000;
/// Largest number of partitions that can be imported.
pub const MOST_PARTITIONS: u16 = Topic::MOST;

/// Reduces the topics to at most `limit` partitions in total. Returns the names of the topics that were removed.
///
/// The largest topics lose their last partitions first. If one partition per topic is still too many, the first topic
/// of each combination of replication factor and properties is preferred, since those decide what survives a fault.
pub(super) fn reduce(topics: &mut Vec<TopicSpec>, limit: u16) -> Vec<String> {
    let limit = usize::from(limit.max(1));
    let mut kinds = BTreeSet::new();
    let (firsts, repeats): (Vec<usize>, Vec<usize>) =
        (0..topics.len()).partition(|at| kinds.insert((topics[*at].replication_factor, &topics[*at].properties)));
    let kept: BTreeSet<usize> = firsts.into_iter().chain(repeats).take(limit).collect();
    let mut positions = 0..;
    let removed = topics.extract_if(.., |_| positions.next().is_some_and(|at| !kept.contains(&at)));
    let removed = removed.map(|topic| topic.name).collect();
    // From the smallest topic up, each gets at most an equal share of what the smaller ones have left.
    let mut by_size: Vec<&mut TopicSpec> = topics.iter_mut().collect();
    by_size.sort_by_key(|topic| topic.partitions);
    let mut left = limit;
    let count = by_size.len();
    for (done, topic) in by_size.into_iter().enumerate() {
        let share = usize::from(topic.partitions).min(left / (count - done));
        topic.set_partitions(share as u16);
        left -= share;
    }
    removed
}
