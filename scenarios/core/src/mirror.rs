//! MirrorMaker flows between clusters.

use std::collections::BTreeSet;

use faultline_types::id::{ClusterId, Group, HostId, MirrorTopic, Topic, TopicPartition};
use faultline_types::kafka::connect::{MirrorConfig, Surroundings};
use faultline_types::kafka::kraft::rules::KraftRelease;
use faultline_types::time::Span;
use serde::{Deserialize, Serialize};

use crate::scenario::Scenario;

/// A flow: topics of one cluster are copied into another.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct Mirror {
    /// What is copied.
    pub from: ClusterId,
    /// Where the copies are, the workers' group and their positions too.
    pub to: ClusterId,
    /// Where its workers run; one for each entry.
    pub workers: Vec<HostId>,
    /// The options of all of them.
    pub config: MirrorConfig,
    /// How far it may be behind.
    pub lag: LagBound,
    /// Whether its workers stand by until somebody starts them.
    #[serde(default)]
    pub stands_by: bool,
}

/// How far a mirror may be behind before M-LAG-BOUNDED is broken.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct LagBound {
    /// Most acknowledged records that may be missing at the target.
    pub records: Option<u64>,
    /// For how long one may be missing there.
    pub time: Option<Span>,
}

impl Mirror {
    /// Whether copies have the names of what they are copies of.
    pub fn keeps_names(&self) -> bool {
        self.config.connect.keeps_names()
    }
}

impl Scenario {
    /// The release of a flow's clients: the one given, or else that of the target cluster. `None` stands for 3.6 and older.
    pub fn client_release_of_mirror(&self, mirror: &Mirror) -> Option<KraftRelease> {
        mirror.config.client_release().or_else(|| self.client_release(mirror.to))
    }

    fn client_release(&self, cluster: ClusterId) -> Option<KraftRelease> {
        let kafka = self.seen_from(cluster).cluster.kafka;
        if kafka.quorum.is_some() { Some(kafka.kraft_release()) } else { KraftRelease::parse(&kafka.version).ok() }
    }

    /// The default options of a flow into a cluster.
    pub fn mirror_defaults(&self, to: ClusterId) -> MirrorConfig {
        MirrorConfig::of_release(self.client_release(to))
    }

    /// The facts about this scenario that a flow's workers depend on.
    pub fn surroundings_of_mirror(&self, mirror: &Mirror) -> Surroundings {
        let source = self.seen_from(mirror.from);
        let is_opposite = |other: &Mirror| (other.from, other.to) == (mirror.to, mirror.from) && !other.stands_by;
        let read = || {
            let all = source.workload.all_partitions().chain(source.copies_to_read());
            all.filter(|partition| mirror.config.connect.copies(&partition.topic.name())).collect()
        };
        Surroundings {
            has_opposite_flow: self.mirrors.iter().any(is_opposite),
            late_groups_read: source.workload.stands_by.then(read),
        }
    }

    /// The target's `min.insync.replicas`, if the copies have too few replicas ever to accept a write. Since 3.7.0 Kafka
    /// caps the option at the replication factor (`Partition.effectiveMinIsr`).
    pub fn unreachable_min_isr(&self, mirror: &Mirror) -> Option<u32> {
        self.seen_from(mirror.to).cluster.kafka.unreachable_min_isr(mirror.config.connect.replication_factor.into())
    }

    /// What a flow copies, as the source calls it, and what the copies are called, both ascending.
    pub fn mirrored(&self, mirror: &Mirror) -> (Vec<TopicPartition>, Vec<TopicPartition>) {
        let source = self.seen_from(mirror.from);
        let is_copied = |partition: &TopicPartition| mirror.config.connect.copies(&partition.topic.name());
        let partitions: Vec<TopicPartition> = source.workload.all_partitions().filter(is_copied).collect();
        let copy = |partition: &TopicPartition| {
            let policy = mirror.config.connect.replication_policy_class;
            Some(TopicPartition { topic: policy.copy_of(partition.topic, mirror.from)?, ..*partition })
        };
        let copies = partitions.iter().filter_map(copy).collect();
        (partitions, copies)
    }

    /// Consumer groups of the source whose positions a flow translates.
    pub fn groups_of_mirror(&self, mirror: &Mirror) -> Vec<Group> {
        let groups = self.seen_from(mirror.from).workload.groups();
        groups.into_iter().filter(|group| mirror.config.connect.translates(&group.0)).collect()
    }

    /// What consumers of the cluster that the scenario is seen from read beside its own topics: where they stand by, the copies of
    /// what others read at the source.
    pub(crate) fn copies_to_read(&self) -> Vec<TopicPartition> {
        let stands_by = |cluster| self.seen_from(cluster).workload.stands_by;
        // Clients that have been elsewhere read what was written there.
        let into = self.mirrors.iter().filter(|mirror| mirror.to == self.cluster_id);
        let into = into.filter(|mirror| self.workload.stands_by || stands_by(mirror.from));
        into.flat_map(|mirror| self.mirrored(mirror).1).filter(|copy| !self.has_topic(copy.topic)).collect()
    }

    /// Whether the workload of the cluster that the scenario is seen from has a topic.
    fn has_topic(&self, topic: Topic) -> bool {
        topic.0 < self.workload.topics
    }

    /// A flow's name: `west-east`.
    pub fn name_of_mirror(&self, mirror: &Mirror) -> String {
        let name = |id| self.name_of_cluster(id).unwrap_or("?");
        format!("{}-{}", name(mirror.from), name(mirror.to))
    }

    /// The topics that exist in the cluster that the scenario is seen from because others are mirrored into it: topic, partitions,
    /// replicas. Among them are those that mirrors keep for themselves.
    pub fn topics_of_mirrors(&self) -> Vec<(Topic, u16, u16)> {
        let brokers = u16::try_from(self.cluster.kafka.brokers.len()).unwrap_or(u16::MAX);
        let factor = POSITIONS_FACTOR.min(brokers);
        let out_of = || self.mirrors.iter().filter(|mirror| mirror.from == self.cluster_id);
        let syncs = out_of().map(|mirror| (Topic::of_mirror(MirrorTopic::OffsetSyncs, mirror.to), 1, factor));
        let beats = out_of().any(|mirror| mirror.config.connect.emit_heartbeats_enabled);
        let heartbeats = beats.then_some((Topic::HEARTBEATS, 1, factor));
        let into = self.mirrors.iter().filter(|mirror| mirror.to == self.cluster_id);
        let of = |mirror: &Mirror| {
            let workload = self.seen_from(mirror.from).workload;
            let policy = mirror.config.connect.replication_policy_class;
            let (from, factor) = (mirror.from, mirror.config.connect.replication_factor.min(brokers));
            let copies = (0..workload.topics)
                .filter(|topic| mirror.config.connect.copies(&Topic(*topic).name()))
                .filter_map(move |topic| Some((policy.copy_of(Topic(topic), from)?, workload.partitions, factor)))
                .filter(|(copy, ..)| !self.has_topic(*copy));
            // Checkpoints have a partition for each group.
            let groups = u16::try_from(workload.groups().len()).unwrap_or(u16::MAX).max(1);
            let own = [(MirrorTopic::Offsets, 1), (MirrorTopic::Checkpoints, groups)];
            let own = own.map(|(purpose, partitions)| {
                (Topic::of_mirror(purpose, from), partitions, POSITIONS_FACTOR.min(brokers))
            });
            let heartbeats = mirror.config.connect.copies_heartbeats();
            let heartbeats = heartbeats.then(|| (Topic::of_mirror(MirrorTopic::Heartbeats, from), 1, factor));
            copies.chain(own).chain(heartbeats).collect::<Vec<_>>()
        };
        // Several mirrors may copy into one topic.
        let mut known = BTreeSet::new();
        into.flat_map(of).chain(syncs).chain(heartbeats).filter(|(topic, ..)| known.insert(*topic)).collect()
    }
}

/// `offset.storage.replication.factor`, and `offset-syncs.`, `checkpoints.` and `heartbeats.topic.replication.factor`.
const POSITIONS_FACTOR: u16 = 3;
