//! `CurrentAssignmentBuilder`: one step of a member towards its target assignment.

use std::sync::Arc;

use faultline_types::chunked_set::ChunkedSet;
use faultline_types::id::{MemberId, Topic, TopicPartition};
use faultline_types::kafka::group::consumer::{ConsumerGroupState, ConsumerMember, MemberState};
use faultline_types::kafka::kraft::metadata_version::MetadataVersion;

/// The first release line in which a member keeps its epoch between two consecutive revocations.
const KEEPS_EPOCH: MetadataVersion = MetadataVersion { major: 4, minor: 2 };

/// Returns the member after a heartbeat that reports `owned`, or `None` if it takes no step. It ignores the
/// topics of its target that are not `is_assignable`. `is_outdated` is true where a member holds an earlier topic of a name.
pub(super) fn step(
    state: &ConsumerGroupState,
    id: MemberId,
    owned: Option<&[TopicPartition]>,
    release: MetadataVersion,
    is_assignable: impl Fn(Topic) -> bool,
    is_outdated: impl Fn(MemberId, Topic) -> bool,
) -> Option<ConsumerMember> {
    let member = state.members.get(&id).filter(|member| !member.is_reconciled_to(state.target_epoch))?;
    // A member that reports nothing still owns everything.
    let owns_any = |partitions: &[(TopicPartition, i32)]| {
        partitions.iter().any(|(partition, _)| owned.is_none_or(|owned| owned.contains(partition)))
    };
    let epoch = match member.state {
        MemberState::UnrevokedPartitions if owns_any(&member.revoking) => return None,
        MemberState::UnrevokedPartitions => member.epoch + i32::from(release < KEEPS_EPOCH),
        MemberState::Stable | MemberState::UnreleasedPartitions => member.epoch,
    };
    let target: Vec<_> = member.target.iter().copied().filter(|it| is_assignable(it.topic)).collect();
    let stays =
        |partition: &TopicPartition| target.binary_search(partition).is_ok() && !is_outdated(id, partition.topic);
    let (mut assigned, revoking): (Vec<_>, Vec<_>) =
        member.assigned.iter().partition(|(partition, _)| stays(partition));
    let next = ConsumerMember { previous_epoch: member.epoch, ..member.clone() };
    if owns_any(&revoking) {
        let assigned = assigned.into();
        let revoking = revoking.into();
        return Some(ConsumerMember { state: MemberState::UnrevokedPartitions, epoch, assigned, revoking, ..next });
    }

    let mut taken: ChunkedSet<_> = assigned.iter().map(|(partition, _)| *partition).collect();
    for (other, holder) in state.members.iter().filter(|(other, _)| **other != id) {
        let held = holder.held().map(|(partition, _)| partition);
        taken.extend(held.filter(|partition| !is_outdated(*other, partition.topic)));
    }
    let free = target.iter().filter(|partition| !taken.contains(partition));
    assigned.extend(free.map(|partition| (*partition, state.target_epoch)));
    assigned.sort_unstable();
    assert!(assigned.is_sorted_by(|a, b| a.0 < b.0), "a member is assigned each partition once");
    let is_complete = assigned.len() == target.len();
    Some(ConsumerMember {
        state: if is_complete { MemberState::Stable } else { MemberState::UnreleasedPartitions },
        epoch: state.target_epoch,
        assigned: assigned.into(),
        revoking: Arc::default(),
        ..next
    })
}

#[test]
fn a_partition_moves_only_after_its_owner_has_reported_it_gone() {
    use faultline_types::id::Group;

    let [p, q] = [0, 1].map(|partition| TopicPartition { topic: Topic(0), partition });
    let (old, new) = (MemberId(1), MemberId(2));
    let owner =
        ConsumerMember { epoch: 1, assigned: [(p, 1), (q, 1)].into(), target: [p].into(), ..Default::default() };
    let members = [(old, owner), (new, ConsumerMember { target: [q].into(), ..Default::default() })].into();
    let mut state =
        ConsumerGroupState { epoch: 2, target_epoch: 2, members, ..ConsumerGroupState::new(Group("g".into())) };
    let mut heartbeat = |id, owned: Option<&[TopicPartition]>| {
        let next = step(&state, id, owned, KEEPS_EPOCH, |_| true, |_, _| false);
        state.members.extend(next.map(|next| (id, next)));
        let member = &state.members[&id];
        (member.state, member.epoch, member.assigned.to_vec())
    };
    assert_eq!(heartbeat(old, None), (MemberState::UnrevokedPartitions, 1, vec![(p, 1)]));
    assert_eq!(heartbeat(old, Some(&[p, q])), (MemberState::UnrevokedPartitions, 1, vec![(p, 1)]));
    assert_eq!(heartbeat(new, Some(&[])), (MemberState::UnreleasedPartitions, 2, vec![]));
    assert_eq!(heartbeat(old, Some(&[p])), (MemberState::Stable, 2, vec![(p, 1)]));
    assert_eq!(heartbeat(new, None), (MemberState::Stable, 2, vec![(q, 2)]));
}

#[test]
fn a_second_revocation_raises_the_epoch_only_before_4_2() {
    use faultline_types::id::Group;

    let [p, q] = [0, 1].map(|partition| TopicPartition { topic: Topic(0), partition });
    let member = ConsumerMember {
        state: MemberState::UnrevokedPartitions,
        epoch: 1,
        assigned: [(p, 1)].into(),
        revoking: [(q, 1)].into(),
        ..Default::default()
    };
    let members = [(MemberId(1), member)].into();
    let state = ConsumerGroupState { epoch: 3, target_epoch: 3, members, ..ConsumerGroupState::new(Group("g".into())) };
    let epoch = |minor| {
        step(&state, MemberId(1), Some(&[p]), MetadataVersion { major: 4, minor }, |_| true, |_, _| false)
            .map(|it| it.epoch)
    };
    assert_eq!([epoch(1), epoch(2)], [Some(2), Some(1)]);
}

#[test]
fn a_member_does_not_get_the_partitions_of_a_topic_that_was_deleted_after_the_assignment() {
    use faultline_types::id::Group;

    let [kept, deleted] = [0, 1].map(|topic| TopicPartition { topic: Topic(topic), partition: 0 });
    let members = [(MemberId(1), ConsumerMember { target: [kept, deleted].into(), ..Default::default() })].into();
    let state = ConsumerGroupState { epoch: 3, target_epoch: 2, members, ..ConsumerGroupState::new(Group("g".into())) };
    let next = step(&state, MemberId(1), None, KEEPS_EPOCH, |topic| topic == kept.topic, |_, _| false).expect("a step");
    assert_eq!((next.state, &*next.assigned), (MemberState::Stable, &[(kept, 2)][..]));
}

#[test]
fn the_partitions_of_a_topic_that_was_created_again_are_free_and_the_old_ones_are_revoked() {
    use faultline_types::id::Group;

    let [p, q] = [0, 1].map(|partition| TopicPartition { topic: Topic(0), partition });
    let (old, new) = (MemberId(1), MemberId(2));
    let holder = ConsumerMember { assigned: [(p, 1), (q, 1)].into(), target: [p].into(), ..Default::default() };
    let members = [(old, holder), (new, ConsumerMember { target: [q].into(), ..Default::default() })].into();
    let state = ConsumerGroupState { epoch: 2, target_epoch: 2, members, ..ConsumerGroupState::new(Group("g".into())) };
    let next = |id| step(&state, id, None, KEEPS_EPOCH, |_| true, |holder, _| holder == old).expect("a step");
    assert_eq!(*next(old).revoking, [(p, 1), (q, 1)]);
    assert_eq!(*next(new).assigned, [(q, 2)]);
}
