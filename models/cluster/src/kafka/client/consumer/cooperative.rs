//! `CooperativeStickyAssignor` (KIP-429): a partition that changes its owner stays unassigned for one generation, in
//! which the owner revokes it.

use std::cmp::Ordering;
use std::sync::Arc;

use faultline_types::chunked_map::ChunkedMap;
use faultline_types::defect::{Defect, Defects};
use faultline_types::id::{MemberId, TopicPartition};

use crate::kafka::config::Strategy;
use crate::kafka::group::assignor;
use crate::kafka::group::messages::{Assignment, Subscription};

/// Assigns the sorted `partitions`, except those that a member must revoke first (`adjustAssignment`).
pub(super) fn assign(
    members: &[(MemberId, Subscription)],
    partitions: &[TopicPartition],
    defects: Defects,
) -> Assignment {
    let claimants = claimants(members, defects);
    let claims = |id: &MemberId, partition: &TopicPartition| claimants.get(partition).is_some_and(|it| it.contains(id));
    // Of two members with equal claims, neither keeps the partition. With the bug, both do (KAFKA-12984).
    let shares_ties = defects.has(Defect::OwnedSurvivesReset);
    let keeps = |id: &MemberId, partition: &TopicPartition| {
        claims(id, partition) && (shares_ties || claimants[partition].len() == 1)
    };
    let valid = |(id, subscription): &(MemberId, Subscription)| {
        let mut owned: Vec<_> = subscription.owned.iter().filter(|partition| keeps(id, partition)).copied().collect();
        // `ConsumerProtocol.serializeSubscription` sorts them, so a member gives up its highest, not its newest.
        owned.sort_unstable();
        (*id, Subscription { owned: owned.into(), ..subscription.clone() })
    };
    let target = assignor::assign(Strategy::Sticky, &members.iter().map(valid).collect::<Vec<_>>(), partitions);
    let mut shares: ChunkedMap<_, _> = members.iter().map(|(id, _)| (*id, Vec::new())).collect();
    for (id, share) in target.iter() {
        for partition in share.iter() {
            let owners = match claimants.get(partition) {
                None => std::slice::from_ref(id),
                Some(claimants) if keeps(id, partition) => claimants,
                Some(_) => &[],
            };
            owners.iter().for_each(|owner| shares.entry(*owner).or_default().push(*partition));
        }
    }
    shares.into_iter().map(|(id, share)| (id, Arc::from(share))).collect()
}

/// Returns the members that claim each partition in the highest generation (`allSubscriptionsEqual`). An eager member
/// sends no generation: it has revoked its partitions.
fn claimants(members: &[(MemberId, Subscription)], defects: Defects) -> ChunkedMap<TopicPartition, Vec<MemberId>> {
    let newest = members.iter().filter_map(|(_, subscription)| subscription.generation.0).max();
    let mut claims: ChunkedMap<TopicPartition, (i32, Vec<MemberId>)> = ChunkedMap::new();
    for (id, subscription) in members {
        let generation = match subscription.generation.0 {
            None => continue,
            Some(_) if defects.has(Defect::OwnedSurvivesReset) => 0,
            older if older < newest && defects.has(Defect::OlderGenerationOwnsNothing) => continue,
            Some(generation) => generation,
        };
        for partition in subscription.owned.iter() {
            let (highest, ids) = claims.entry(*partition).or_insert((generation, Vec::new()));
            match generation.cmp(highest) {
                Ordering::Greater => (*highest, *ids) = (generation, vec![*id]),
                Ordering::Equal => ids.push(*id),
                Ordering::Less => {}
            }
        }
    }
    claims.into_iter().map(|(partition, (_, ids))| (partition, ids)).collect()
}

/// Returns whether a member gains a partition that another member claims and loses
/// (`ConsumerCoordinator.validateCooperativeAssignment`).
pub(super) fn moves_claimed_partition(members: &[(MemberId, Subscription)], assignment: &Assignment) -> bool {
    let (mut gained, mut lost) = (Vec::<TopicPartition>::new(), Vec::<TopicPartition>::new());
    for (id, subscription) in members {
        let owned = if subscription.generation.0.is_some() { &subscription.owned[..] } else { &[] };
        let share = assignment.iter().find(|(member, _)| member == id).map_or(&[][..], |(_, share)| share);
        gained.extend(share.iter().filter(|partition| !owned.contains(partition)));
        lost.extend(owned.iter().filter(|partition| !share.contains(partition)));
    }
    gained.iter().any(|partition| lost.contains(partition))
}

#[test]
fn a_claimed_partition_moves_only_after_its_owner_has_revoked_it() {
    use faultline_types::fingerprint::IfSet;
    use faultline_types::id::Topic;

    let id = |partition: &u16| TopicPartition { topic: Topic(0), partition: *partition };
    let shares = |claims: &[(i32, &[u16])], defects: &[Defect]| -> Vec<Vec<u16>> {
        let subscription = |(generation, owned): &(i32, &[u16])| Subscription {
            topics: [Topic(0)].into(),
            owned: owned.iter().map(id).collect(),
            generation: IfSet(Some(*generation)),
            encoded: Default::default(),
            instance: Default::default(),
        };
        let members: Vec<_> = (1..).map(MemberId).zip(claims.iter().map(subscription)).collect();
        let assignment = assign(&members, &[0, 1, 2, 3].each_ref().map(id), defects.iter().copied().collect());
        assignment.iter().map(|(_, share)| share.iter().map(|it| it.partition).collect()).collect()
    };
    assert_eq!(shares(&[(1, &[0, 1, 2, 3]), (-1, &[])], &[]), [vec![0, 1], vec![]]);
    assert_eq!(shares(&[(2, &[0, 1]), (2, &[])], &[]), [[0, 1], [2, 3]]);
    // The higher generation wins, and with equal generations both lose.
    assert_eq!(shares(&[(1, &[0, 1]), (2, &[1, 2])], &[]), [[0, 3], [1, 2]]);
    assert_eq!(shares(&[(2, &[0, 1]), (2, &[1, 2])], &[]), [vec![0], vec![2, 3]]);
    // An older claim holds unless another member contests it.
    let late: [(i32, &[u16]); 2] = [(1, &[0, 1, 2, 3]), (2, &[])];
    assert_eq!(shares(&late, &[]), [vec![0, 1], vec![]]);
    assert_eq!(shares(&late, &[Defect::OlderGenerationOwnsNothing]), [[0, 1], [2, 3]]);
}
