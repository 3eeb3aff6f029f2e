//! The reasons why a consumer may pass offsets without getting a record: markers, aborted records and compaction.
//!
//! A real consumer does not see what it has passed. A gap in a topic that has none of these reasons is not reported, so
//! that the invariants find a skip.

use std::collections::{BTreeMap, BTreeSet};

use faultline_scenario::cleanup::has_compaction;
use faultline_scenario::deployment::{Process, ProcessKind};
use faultline_types::id::{ClusterId, Group, Topic, TopicPartition};
use faultline_types::kafka::transaction::workload::Action;

use crate::whole::layout::Layout;

/// The facts with which the gaps of all consumers are interpreted.
#[derive(Clone, Debug, Default)]
pub(super) struct Gaps {
    transactional: BTreeSet<Topic>,
    has_compaction: bool,
    /// The highest position that any member of a group has reported.
    furthest: BTreeMap<(ClusterId, Group), BTreeMap<TopicPartition, u64>>,
}

impl Gaps {
    pub(super) fn new(layout: &Layout) -> Self {
        Self {
            transactional: layout.deployment.processes.iter().flat_map(transactional_topics).collect(),
            has_compaction: layout.scenario.cluster_ids().any(|cluster| has_compaction(layout.scenario_of(cluster))),
            ..Self::default()
        }
    }

    /// Returns whether a topic may have offsets that no consumer gets.
    pub(super) fn are_possible(&self, topic: Topic) -> bool {
        self.has_compaction || self.transactional.contains(&topic)
    }

    /// Returns the highest position that a member of the group has reported.
    pub(super) fn furthest(&self, cluster: ClusterId, group: &Group, partition: TopicPartition) -> Option<u64> {
        self.furthest.get(&(cluster, group.clone()))?.get(&partition).copied()
    }

    pub(super) fn on_position(&mut self, cluster: ClusterId, group: &Group, partition: TopicPartition, position: u64) {
        let furthest = self.furthest.entry((cluster, group.clone())).or_default().entry(partition).or_default();
        *furthest = position.max(*furthest);
    }
}

/// Returns the topics to which a process writes in transactions.
fn transactional_topics(process: &Process) -> Vec<Topic> {
    match &process.kind {
        ProcessKind::Producer { topics, transactions: Some(transactions), .. } => {
            let scripted = transactions.calls.iter().filter_map(|call| match call.action {
                Action::Send(partition) => Some(partition.topic),
                Action::Init | Action::End(_) => None,
            });
            topics.iter().copied().chain(scripted).collect()
        }
        ProcessKind::Consumer { transform: Some(transform), .. } => vec![transform.to],
        _ => Vec::new(),
    }
}
