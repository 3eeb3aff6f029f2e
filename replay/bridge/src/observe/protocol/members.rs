//! Converts the entries of group members.
//!
//! Coordinators are not observed. A group's generation and its accepted commits are taken from their responses.

use std::collections::{BTreeMap, BTreeSet};
use std::sync::Arc;

use faultline_scenario::deployment::{Process, ProcessKind};
use faultline_types::id::{ClusterId, Group, MemberId, ProcessId, Topic, TopicPartition};
use faultline_types::kafka::group::events::MembershipEvent;
use faultline_types::observation::{GroupState, Observation};

use super::Output;
use crate::observe::history::Saw;
use crate::observe::names::{Partition, ProtocolError};

/// Stands for the partition that stores a group, which members do not learn.
const UNKNOWN: TopicPartition = TopicPartition { topic: Topic::CONSUMER_OFFSETS, partition: 0 };

#[derive(Clone, Debug, Default)]
pub(super) struct Members {
    ids: BTreeMap<ProcessId, MemberId>,
    /// The newest generation of each group, and the members that have joined it.
    generations: BTreeMap<(ClusterId, Group), (i32, BTreeSet<ProcessId>)>,
    commits: u64,
}

impl Members {
    pub(super) fn take(&mut self, process: &Process, saw: &Saw, out: &mut Output) {
        let ProcessKind::Consumer { group: Some(group), partitions: subscribed, .. } = &process.kind else { return };
        let group = group.clone();
        let mut see = |what| out.seen.push((process.id, what));
        let all = |partitions: &[Partition]| partitions.iter().map(|it| it.0).collect::<Arc<[_]>>();
        match *saw {
            Saw::Started => {
                let topics: BTreeSet<Topic> = subscribed.iter().map(|partition| partition.topic).collect();
                see(Observation::Subscribe { group, topics: topics.into_iter().collect() });
            }
            Saw::Joined { member, generation, ref partitions } => {
                let member = MemberId(member);
                self.ids.insert(process.id, member);
                let (newest, joined) = self.generations.entry((process.cluster, group.clone())).or_default();
                if generation > *newest {
                    (*newest, *joined) = (generation, BTreeSet::new());
                }
                if generation == *newest && joined.insert(process.id) {
                    let group = group.clone();
                    let state = GroupState::Stable;
                    let members = joined.len() as u32;
                    see(Observation::GroupState { partition: UNKNOWN, group, state, generation, members });
                }
                see(Observation::Assigned { group, member, generation, partitions: all(partitions) });
            }
            Saw::Revoked { generation, ref partitions, lost } => {
                see(Observation::Revoked { group, generation, partitions: all(partitions), lost });
            }
            Saw::Resumes { generation, ref offsets } => {
                let offsets = offsets.iter().map(|(partition, offset)| (partition.0, *offset)).collect();
                see(Observation::FetchCommitted { group, generation, offsets });
            }
            Saw::Committed { generation, ref offsets } => {
                let offsets: Arc<[_]> = offsets.iter().map(|(partition, offset)| (partition.0, *offset)).collect();
                let base_offset = self.commits;
                self.commits += offsets.len() as u64;
                see(Observation::CommitAccepted {
                    partition: UNKNOWN,
                    leader_epoch: 0,
                    base_offset,
                    group: group.clone(),
                    member: self.ids.get(&process.id).copied().unwrap_or_default(),
                    generation,
                    offsets: Arc::clone(&offsets),
                });
                see(Observation::CommitOk { group, generation, offsets });
            }
            Saw::Fatal { ref error } => {
                let event = Box::new(MembershipEvent::Fatal { error: error.as_ref().map(ProtocolError::code) });
                see(Observation::Membership { group, event });
            }
            _ => {}
        }
    }
}
