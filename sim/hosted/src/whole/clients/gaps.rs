//! The reasons why a consumer may pass offsets without getting a record: markers, aborted records and compaction.
//!
//! A real consumer does not see what it has passed. A gap in a topic that has none of these reasons is not reported, so
//! that the invariants find a skip.

use std::collections::{BTreeMap, BTreeSet};
use std::ops::Range;

use faultline_scenario::cleanup::has_compaction;
use faultline_scenario::deployment::{Process, ProcessKind};
use faultline_types::id::{ClusterId, Group, Topic, TopicPartition};
use faultline_types::kafka::transaction::workload::Action;
use faultline_types::ranges::Ranges;

use crate::whole::layout::Layout;

/// The key of a record.
#[derive(Clone, Copy, Debug)]
pub(super) struct Key {
    pub(super) number: u64,
    pub(super) is_tombstone: bool,
}

/// The records that have one key in one partition.
#[derive(Clone, Copy, Debug, Default)]
struct Versions {
    /// The number of sends without an acknowledgement. Each may be the newest record in the log.
    unacknowledged: u32,
    /// The highest acknowledged offset.
    newest: Option<u64>,
    is_newest_tombstone: bool,
}

/// The facts with which the gaps of all consumers are interpreted.
#[derive(Clone, Debug, Default)]
pub(super) struct Gaps {
    transactional: BTreeSet<Topic>,
    has_compaction: bool,
    /// Empty without compaction.
    keys: BTreeMap<(ClusterId, TopicPartition), BTreeMap<u64, Versions>>,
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

    pub(super) fn on_sent(&mut self, cluster: ClusterId, partition: TopicPartition, key: Option<Key>) {
        if let Some(versions) = self.versions(cluster, partition, key) {
            versions.unacknowledged += 1;
        }
    }

    pub(super) fn on_acknowledged(&mut self, cluster: ClusterId, partition: TopicPartition, key: Option<Key>, at: u64) {
        let Some(versions) = self.versions(cluster, partition, key) else { return };
        versions.unacknowledged -= 1;
        if versions.newest <= Some(at) {
            versions.newest = Some(at);
            versions.is_newest_tombstone = key.is_some_and(|key| key.is_tombstone);
        }
    }

    fn versions(&mut self, cluster: ClusterId, partition: TopicPartition, key: Option<Key>) -> Option<&mut Versions> {
        let key = key.filter(|_| self.has_compaction)?;
        Some(self.keys.entry((cluster, partition)).or_default().entry(key.number).or_default())
    }

    /// Returns the offsets of a gap that compaction can explain: all but those that hold the last value of a key.
    pub(super) fn compacted(&self, cluster: ClusterId, partition: TopicPartition, gap: Range<u64>) -> Ranges {
        let mut removed = Ranges::default();
        let Some(keys) = self.keys.get(&(cluster, partition)) else { return removed };

        let settled = keys.values().filter(|it| it.unacknowledged == 0 && !it.is_newest_tombstone);
        let kept: BTreeSet<u64> = settled.filter_map(|it| it.newest).filter(|offset| gap.contains(offset)).collect();
        let mut from = gap.start;
        for to in kept.into_iter().chain([gap.end]) {
            if from < to {
                removed.add(from, to);
            }
            from = to + 1;
        }
        removed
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

#[test]
fn compaction_does_not_explain_the_loss_of_the_last_value_of_a_key() {
    let cluster = ClusterId(0);
    let partition = TopicPartition { topic: Topic(0), partition: 0 };
    let mut gaps = Gaps { has_compaction: true, ..Gaps::default() };
    for (offset, (number, is_tombstone)) in (0..).zip([(1, false), (1, false), (2, true), (3, false), (4, false)]) {
        let key = Some(Key { number, is_tombstone });
        gaps.on_sent(cluster, partition, key);
        gaps.on_acknowledged(cluster, partition, key, offset);
    }
    // An indeterminate write may have replaced offset 3.
    gaps.on_sent(cluster, partition, Some(Key { number: 3, is_tombstone: false }));

    assert_eq!(Vec::from_iter(gaps.compacted(cluster, partition, 0..5).iter()), [0, 2, 3]);
}
