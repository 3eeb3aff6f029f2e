//! The offsets that groups commit and fetch.

use std::collections::{BTreeMap, VecDeque};

use faultline_types::id::{Group, MemberId, ProcessId, TopicPartition};
use faultline_types::observation::Observation;

use super::replicas::Write;
use super::seen::{Seen, Tick};

/// Number of accepted commits that are kept for each member, until its application reports them.
const UNREPORTED: usize = 16;

/// An OffsetCommit request.
#[derive(Clone, Debug)]
pub(super) struct Commit {
    pub(super) sender: ProcessId,
    pub(super) group: Group,
    pub(super) generation: i32,
    /// In the order of their partitions.
    pub(super) offsets: Vec<(TopicPartition, u64)>,
}

#[derive(Clone, Debug)]
struct Accepted {
    coordinator: ProcessId,
    /// The partition of `__consumer_offsets`.
    partition: TopicPartition,
    commit: Commit,
    write: Write,
}

#[derive(Clone, Debug, Default)]
pub(super) struct Commits {
    accepted: BTreeMap<ProcessId, VecDeque<Accepted>>,
    /// The last time at which a commit of each group was accepted.
    latest: BTreeMap<Group, Tick>,
}

impl Commits {
    /// Handles a coordinator's acknowledgement of a commit.
    pub(super) fn on_accepted(
        &mut self,
        coordinator: ProcessId,
        partition: TopicPartition,
        commit: Commit,
        write: Write,
        now: Tick,
    ) {
        self.latest.insert(commit.group.clone(), now);
        let accepted = self.accepted.entry(commit.sender).or_default();
        accepted.truncate(UNREPORTED);
        accepted.push_front(Accepted { coordinator, partition, commit, write });
    }

    /// Reports a commit once its application has learnt of it. Before that, the application may not have reported all
    /// that it had passed.
    pub(super) fn on_reported(
        &self,
        sender: ProcessId,
        member: MemberId,
        offsets: &[(TopicPartition, u64)],
        seen: &mut Seen,
    ) {
        let has_all = |it: &&Accepted| offsets.iter().all(|offset| it.commit.offsets.contains(offset));
        let Some(accepted) = self.accepted.get(&sender).and_then(|all| all.iter().find(has_all)) else { return };
        let what = Observation::CommitAccepted {
            partition: accepted.partition,
            leader_epoch: accepted.write.leader_epoch,
            base_offset: accepted.write.offsets.start,
            group: accepted.commit.group.clone(),
            member,
            generation: accepted.commit.generation,
            offsets: offsets.into(),
        };
        seen.observe(accepted.coordinator, what);
    }

    /// Returns whether no commit of a group has been accepted since `asked`.
    pub(super) fn is_unchanged_since(&self, group: &Group, asked: Tick) -> bool {
        self.latest.get(group).is_none_or(|latest| *latest < asked)
    }
}
