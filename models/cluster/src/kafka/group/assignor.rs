//! Partition assignors. A classic group's leader runs them (`ConsumerPartitionAssignor`); with the consumer protocol,
//! the coordinator does.

use std::sync::Arc;

use faultline_types::chunked_map::ChunkedMap;
use faultline_types::chunked_set::ChunkedSet;
use faultline_types::id::{MemberId, Topic, TopicPartition};

use crate::kafka::config::Strategy;
use crate::kafka::group::messages::{Assignment, Subscription};

/// Returns the target assignment of the sorted `partitions`.
pub(in crate::kafka) fn assign(
    strategy: Strategy,
    members: &[(MemberId, Subscription)],
    partitions: &[TopicPartition],
) -> Assignment {
    let mut shares: ChunkedMap<MemberId, Vec<TopicPartition>> =
        members.iter().map(|(id, _)| (*id, Vec::new())).collect();
    let readers = |topic: Topic| members.iter().filter(move |(_, s)| s.topics.contains(&topic)).map(|(id, _)| *id);
    match strategy {
        // A modelled consumer never offers a real client's protocol, so its group cannot elect one.
        Strategy::Range | Strategy::External(_) => {
            for run in partitions.chunk_by(|a, b| a.topic == b.topic) {
                let mut readers: Vec<_> = members.iter().filter(|(_, it)| it.topics.contains(&run[0].topic)).collect();
                // Static members come first, in an order that survives their restarts (`MemberInfo.compareTo`).
                readers.sort_by_key(|(id, it)| (it.instance.is_none(), it.instance, *id));
                range(run, &readers.iter().map(|(id, _)| *id).collect::<Vec<_>>(), &mut shares);
            }
        }
        Strategy::RoundRobin => {
            let ids: Vec<_> = shares.keys().copied().collect();
            let mut next = 0;
            for partition in partitions {
                let reads: ChunkedSet<_> = readers(partition.topic).collect();
                let turn = (next..next + ids.len()).find(|turn| reads.contains(&ids[turn % ids.len()]));
                if let Some(turn) = turn {
                    shares.entry(ids[turn % ids.len()]).or_default().push(*partition);
                    next = turn + 1;
                }
            }
        }
        Strategy::Sticky | Strategy::CooperativeSticky
            if members.windows(2).all(|pair| pair[0].1.topics == pair[1].1.topics) =>
        {
            sticky(members, partitions, &mut shares);
        }
        Strategy::Sticky | Strategy::CooperativeSticky => {
            sticky_for_unequal_subscriptions(members, partitions, &mut shares);
        }
    }
    shares.into_iter().map(|(id, share)| (id, Arc::from(share))).collect()
}

/// `RangeAssignor`: equal contiguous ranges, with one extra partition for the first members.
fn range(partitions: &[TopicPartition], readers: &[MemberId], shares: &mut ChunkedMap<MemberId, Vec<TopicPartition>>) {
    let mut left = partitions;
    for (index, id) in readers.iter().enumerate() {
        let length = left.len().div_ceil(readers.len() - index);
        let (run, rest) = left.split_at(length);
        shares.entry(*id).or_default().extend(run);
        left = rest;
    }
}

/// `AbstractStickyAssignor` for equal subscriptions: each member keeps its partitions up to its quota. A partition
/// claimed by two members goes to the first.
fn sticky(
    members: &[(MemberId, Subscription)],
    partitions: &[TopicPartition],
    shares: &mut ChunkedMap<MemberId, Vec<TopicPartition>>,
) {
    let readers: Vec<_> = members.iter().filter(|(_, s)| !s.topics.is_empty()).collect();
    if readers.is_empty() {
        return;
    }
    let mut free: ChunkedSet<_> = partitions.iter().copied().collect();
    let base_share = partitions.len() / readers.len();
    let mut larger = partitions.len() % readers.len();
    for (id, subscription) in &readers {
        let kept: Vec<_> = subscription.owned.iter().filter(|partition| free.contains(partition)).copied().collect();
        let quota = if kept.len() > base_share && larger > 0 {
            larger -= 1;
            base_share + 1
        } else {
            base_share
        };
        let share = shares.entry(*id).or_default();
        share.extend(kept.into_iter().take(quota));
        share.iter().for_each(|partition| {
            free.remove(partition);
        });
    }
    let mut free = free.into_iter();
    for (id, _) in &readers {
        let share = shares.entry(*id).or_default();
        let missing = base_share.saturating_sub(share.len());
        share.extend(free.by_ref().take(missing));
    }
    for (id, _) in &readers {
        let share = shares.entry(*id).or_default();
        if share.len() == base_share && larger > 0 {
            larger -= 1;
            share.extend(free.next());
        }
    }
}

/// `AbstractStickyAssignor.GeneralAssignmentBuilder`: members keep their partitions, and the others go to the
/// subscriber with the fewest. Partitions then move for as long as a move narrows the gap between two members.
fn sticky_for_unequal_subscriptions(
    members: &[(MemberId, Subscription)],
    partitions: &[TopicPartition],
    shares: &mut ChunkedMap<MemberId, Vec<TopicPartition>>,
) {
    let readers = |topic: Topic| (0..members.len()).filter(move |at| members[*at].1.topics.contains(&topic));
    let mut partitions = partitions.to_vec();
    // Partitions with the fewest possible owners come first.
    partitions.sort_by_cached_key(|partition| readers(partition.topic).count());
    let previous = |id: &TopicPartition| readers(id.topic).find(|at| members[*at].1.owned.contains(id));
    let mut owners: Vec<Option<usize>> = partitions.iter().map(previous).collect();
    let mut loads = vec![0usize; members.len()];
    owners.iter().flatten().for_each(|at| loads[*at] += 1);
    let mut has_moved = true;
    while std::mem::take(&mut has_moved) {
        // An owned partition moves only once all partitions have an owner.
        let is_complete = partitions.iter().zip(&owners).all(|(id, it)| it.is_some() || readers(id.topic).count() == 0);
        for (partition, owner) in partitions.iter().zip(&mut owners) {
            let Some(lightest) = readers(partition.topic).min_by_key(|at| loads[*at]) else { continue };
            if owner.is_none_or(|owner| is_complete && loads[owner] > loads[lightest] + 1) {
                owner.replace(lightest).into_iter().for_each(|old| loads[old] -= 1);
                loads[lightest] += 1;
                has_moved = true;
            }
        }
    }
    for (partition, owner) in partitions.into_iter().zip(owners) {
        if let Some(owner) = owner {
            shares.entry(members[owner].0).or_default().push(partition);
        }
    }
}

#[test]
fn members_get_only_partitions_of_their_own_topics() {
    let id = |(topic, partition): &(u16, u16)| TopicPartition { topic: Topic(*topic), partition: *partition };
    let partitions: Vec<_> = [(0, 0), (0, 1), (0, 2), (0, 3), (1, 0), (1, 1)].iter().map(id).collect();
    let check = |strategy, owned: &[(u16, u16)], expected: [&[(u16, u16)]; 2]| {
        let both = Subscription {
            generation: Default::default(),
            topics: [Topic(0), Topic(1)].into(),
            owned: owned.iter().map(id).collect(),
            encoded: Default::default(),
            instance: Default::default(),
        };
        let first = Subscription {
            generation: Default::default(),
            topics: [Topic(0)].into(),
            owned: Arc::default(),
            encoded: Default::default(),
            instance: Default::default(),
        };
        let assignment = assign(strategy, &[(MemberId(1), both), (MemberId(2), first)], &partitions);
        let shares: Vec<ChunkedSet<_>> = assignment.iter().map(|(_, share)| share.iter().copied().collect()).collect();
        assert_eq!(shares, expected.map(|share| share.iter().map(id).collect::<ChunkedSet<_>>()), "{strategy:?}");
    };
    check(Strategy::Range, &[], [&[(0, 0), (0, 1), (1, 0), (1, 1)], &[(0, 2), (0, 3)]]);
    check(Strategy::RoundRobin, &[], [&[(0, 0), (0, 2), (1, 0), (1, 1)], &[(0, 1), (0, 3)]]);
    check(Strategy::Sticky, &[], [&[(0, 2), (1, 0), (1, 1)], &[(0, 0), (0, 1), (0, 3)]]);
    check(Strategy::Sticky, &[(0, 0)], [&[(0, 0), (1, 0), (1, 1)], &[(0, 1), (0, 2), (0, 3)]]);
    let all = [(0, 0), (0, 1), (0, 2), (0, 3), (1, 0), (1, 1)];
    check(Strategy::Sticky, &all, [&[(0, 3), (1, 0), (1, 1)], &[(0, 0), (0, 1), (0, 2)]]);
}

#[test]
fn every_strategy_gives_each_partition_to_one_member() {
    let partitions = |topics: u16, n: u16| -> Vec<_> {
        let of = move |topic| (0..n).map(move |partition| TopicPartition { topic: Topic(topic), partition });
        (0..topics).flat_map(of).collect()
    };
    let members = |owned: &[&[u16]]| -> Vec<_> {
        let subscription = |owned: &[u16]| Subscription {
            generation: Default::default(),
            topics: [Topic(0), Topic(1)].into(),
            owned: owned.iter().map(|p| TopicPartition { topic: Topic(0), partition: *p }).collect(),
            encoded: Default::default(),
            instance: Default::default(),
        };
        (1..).zip(owned).map(|(id, owned)| (MemberId(id), subscription(owned))).collect()
    };
    let check = |strategy, owned: &[&[u16]], topics: u16, n: u16, expected: &[&[(u16, u16)]]| {
        let assignment = assign(strategy, &members(owned), &partitions(topics, n));
        let shares: Vec<Vec<_>> =
            assignment.iter().map(|(_, share)| share.iter().map(|p| (p.topic.0, p.partition)).collect()).collect();
        assert_eq!(shares, expected, "{strategy:?} {owned:?}");
    };
    check(Strategy::Range, &[&[], &[]], 2, 3, &[&[(0, 0), (0, 1), (1, 0), (1, 1)], &[(0, 2), (1, 2)]]);
    check(Strategy::RoundRobin, &[&[], &[]], 2, 3, &[&[(0, 0), (0, 2), (1, 1)], &[(0, 1), (1, 0), (1, 2)]]);
    check(Strategy::Range, &[&[], &[], &[]], 1, 2, &[&[(0, 0)], &[(0, 1)], &[]]);
    check(Strategy::Sticky, &[&[0, 1, 2, 3], &[]], 1, 4, &[&[(0, 0), (0, 1)], &[(0, 2), (0, 3)]]);
    check(Strategy::Sticky, &[&[3], &[0, 1, 4], &[]], 1, 5, &[&[(0, 3), (0, 4)], &[(0, 0), (0, 1)], &[(0, 2)]]);
    check(Strategy::Sticky, &[&[1, 2], &[2, 3]], 1, 4, &[&[(0, 1), (0, 2)], &[(0, 3), (0, 0)]]);
}
