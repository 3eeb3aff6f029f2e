//! The workload: topics, their producers and consumers, and direct clients of ZooKeeper.

use std::collections::BTreeSet;

use faultline_types::id::{BrokerId, Group, HostId, Sid, Topic, TopicId, TopicPartition};
use faultline_types::kafka::admin::TopicDefinition;
use faultline_types::kafka::config::{ConsumerConfig, ProducerConfig};
use faultline_types::kafka::dynamic_config::{Properties, overlay};
use faultline_types::kafka::transaction::workload::{Action, Transactions, Transform};
use faultline_types::time::Span;
use serde::{Deserialize, Serialize};

use crate::cluster::Kafka;
use crate::units::Share;

/// The workload.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct Workload {
    /// Number of topics, which the admin client creates. They are `topic-0` and so on, unless they are named.
    pub topics: u16,
    /// The name and settings of each topic, indexed by [`Topic`]; empty if all topics are alike. Change it with
    /// [`Workload::set_topics`].
    #[serde(default)]
    pub named_topics: Vec<TopicSpec>,
    /// Partitions per topic; the largest number if topics differ. See [`Workload::partitions_of`].
    pub partitions: u16,
    /// Replicas of each partition; the largest number if topics differ. See [`Workload::replication_factor_of`].
    pub replication_factor: u16,
    /// Total records per second of all producers.
    pub records_per_second: u32,
    /// Extra records around faults.
    #[serde(default)]
    pub bursts: Option<Bursts>,
    /// Bytes of a record's value.
    pub record_size: u32,
    /// Interval at which every consumer fetches log end offsets, like a lag monitor; `None` disables this.
    pub end_offsets_every: Option<Span>,
    /// Share of each producer's records that go to its first partition, by default `topic-0-0`. The rest is spread
    /// evenly over all its partitions.
    pub skew: Share,
    /// Whether topics are created on first use (`auto.create.topics.enable`) rather than by the admin client.
    pub auto_create_topics: bool,
    /// Whether the clients are on standby until an operator fails over to their cluster. Standby consumers also read
    /// the remote topics mirrored into it.
    #[serde(default)]
    pub stands_by: bool,
    /// Host of the admin client.
    pub admin: HostId,
    /// Producers. Each writes an equal share of `records_per_second`, to all partitions of its topics.
    pub producers: Vec<ClientGroup<ProducerConfig>>,
    /// Consumers. Every entry without a consumer group reads all partitions of its topics, and divides them statically
    /// among its consumers. A consumer group divides its members' topics by rebalancing. A group may span several
    /// entries.
    pub consumers: Vec<ClientGroup<ConsumerConfig>>,
    /// ZooKeeper client applications. Each has a session, holds an ephemeral znode and keeps creating more znodes.
    pub sessions: Vec<ClientGroup<SessionConfig>>,
}

/// A topic with a name and settings of its own.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct TopicSpec {
    /// Its name.
    pub name: String,
    /// Number of partitions.
    pub partitions: u16,
    /// Replicas of each partition.
    pub replication_factor: u16,
    /// Replicas per partition, preferred leader first. If empty, the cluster places them.
    pub assignment: Vec<Vec<BrokerId>>,
    /// Topic properties, such as `min.insync.replicas` and `retention.ms`.
    pub properties: Properties,
}

impl TopicSpec {
    /// Checks that the cluster can create the topic and accept `acks=all` writes to it.
    ///
    /// # Errors
    /// A message that names the problem and what would be valid.
    pub fn check(&self, kafka: &Kafka) -> Result<(), String> {
        let partitions = usize::from(self.partitions);
        let factor = usize::from(self.replication_factor);
        let brokers = kafka.initial_brokers().count();
        if factor > brokers {
            return Err(format!("{factor} replicas need {factor} brokers, but there are {brokers}"));
        }
        if !self.assignment.is_empty() && self.assignment.len() != partitions {
            return Err(format!("`assignment` must list {partitions} partitions, not {}", self.assignment.len()));
        }
        if self.assignment.iter().any(|replicas| replicas.len() != factor) {
            return Err(format!("`assignment` must list {factor} replicas for every partition"));
        }
        let is_initial = |id: &&BrokerId| kafka.initial_brokers().any(|broker| broker.id == **id);
        if let Some(id) = self.assignment.iter().flatten().find(|id| !is_initial(id)) {
            return Err(format!("broker {id} does not run from the start; move replicas to it with a `reassign` step"));
        }
        let minimums = kafka.brokers.iter().map(|broker| overlay(&broker.config, &self.properties).min_insync_replicas);
        match minimums.max().filter(|minimum| *minimum as usize > factor && !kafka.has_strict_min_isr()) {
            Some(minimum) => Err(format!(
                "`min.insync.replicas` is {minimum}: with {factor} replicas no acks=all write could succeed before Kafka 3.7"
            )),
            None => Ok(()),
        }
    }
}

/// Extra records that the producers send around the start and the end of each fault. With them, a light workload still
/// has writes in flight when a fault begins.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct Bursts {
    /// Total records per second of all producers during a burst, in addition to the regular ones.
    pub records_per_second: u32,
    /// Time by which a burst precedes the start or end of a fault.
    pub before: Span,
    /// Time for which it continues afterwards.
    pub after: Span,
}

/// Configuration of a ZooKeeper client application.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct SessionConfig {
    /// The servers of its connect string, in the order written.
    pub servers: Vec<Sid>,
    /// Whether the client's first ZooKeeper handle shuffles the servers, as the Java client does, or tries them in
    /// order. Later handles always shuffle.
    pub shuffle: bool,
    /// Requested session timeout.
    pub session_timeout: Span,
    /// Delay between the result of a write and the next write.
    pub pause: Span,
}

/// Clients that share a host and a configuration.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct ClientGroup<C> {
    /// Their host.
    pub host: HostId,
    /// Number of clients.
    pub count: u16,
    /// Their consumer group (`group.id`); `None` for producers.
    pub group: Option<Group>,
    /// Their settings.
    pub config: C,
    /// The topics that they write or read, sorted; empty for all. See [`Workload::topics_of`].
    #[serde(default)]
    pub topics: Vec<Topic>,
    /// Whether producers send records without keys, so that the partitioner chooses the partitions.
    #[serde(default)]
    pub keyless: bool,
    /// Whether members of a consumer group commit and leave on SIGTERM. Off in replay files that predate it.
    #[serde(default)]
    pub closes: bool,
    /// The transactions of producers, if they use any.
    #[serde(default)]
    pub transactions: Option<Transactions>,
    /// The output side of group members that are consume-transform-produce applications.
    #[serde(default)]
    pub transform: Option<Transform>,
}

impl<C> ClientGroup<C> {
    /// Creates an entry with the defaults of a scenario file: no consumer group, all topics, and records with keys.
    pub const fn new(host: HostId, count: u16, config: C) -> Self {
        Self {
            host,
            count,
            group: None,
            config,
            topics: Vec::new(),
            keyless: false,
            closes: true,
            transactions: None,
            transform: None,
        }
    }
}

impl Workload {
    /// Maximum number of partitions in a cluster. That many take gigabytes of memory.
    const MAX_PARTITIONS: u32 = 100_000;
    /// Maximum number of partitions of a topic.
    pub const MAX_PARTITIONS_PER_TOPIC: u16 = 10_000;

    /// Replaces the topics with named ones.
    pub fn set_topics(&mut self, topics: Vec<TopicSpec>) {
        self.topics = topics.len() as u16;
        self.partitions = topics.iter().map(|topic| topic.partitions).max().unwrap_or(0);
        self.replication_factor = topics.iter().map(|topic| topic.replication_factor).max().unwrap_or(0);
        self.named_topics = topics;
    }

    /// Iterates over the workload's topics.
    pub fn all_topics(&self) -> impl Iterator<Item = Topic> + use<> {
        (0..self.topics).map(Topic)
    }

    /// Returns a topic's name and settings, if topics are named.
    pub fn spec(&self, topic: Topic) -> Option<&TopicSpec> {
        self.named_topics.get(usize::from(topic.0))
    }

    /// Returns the name under which users know a topic. [`Topic`]'s own `Display` gives the model's name for it.
    pub fn topic_name(&self, topic: Topic) -> String {
        self.spec(topic).map_or_else(|| topic.name(), |spec| spec.name.clone())
    }

    /// Returns the name under which users know a partition: `orders-3`.
    pub fn partition_name(&self, partition: TopicPartition) -> String {
        format!("{}-{}", self.topic_name(partition.topic), partition.partition)
    }

    /// Returns the workload's topic with this name.
    pub fn topic_named(&self, name: &str) -> Option<Topic> {
        if self.named_topics.is_empty() {
            return Topic::parse(name).filter(|topic| topic.0 < self.topics);
        }
        self.all_topics().zip(&self.named_topics).find(|(_, spec)| spec.name == name).map(|(topic, _)| topic)
    }

    /// Returns the partition with this name, if a topic of the workload is created with it.
    pub fn partition_named(&self, name: &str) -> Option<TopicPartition> {
        let (topic, partition) = name.rsplit_once('-')?;
        let topic = self.topic_named(topic)?;
        let partition = partition.parse().ok()?;
        (partition < self.partitions_of(topic)).then_some(TopicPartition { topic, partition })
    }

    /// Returns the number of partitions that a topic is created with.
    pub fn partitions_of(&self, topic: Topic) -> u16 {
        self.spec(topic).map_or(self.partitions, |spec| spec.partitions)
    }

    /// Returns the replication factor that a topic is created with.
    pub fn replication_factor_of(&self, topic: Topic) -> u16 {
        self.spec(topic).map_or(self.replication_factor, |spec| spec.replication_factor)
    }

    /// Returns the total number of partitions that the topics are created with.
    pub fn partition_count(&self) -> u32 {
        self.all_topics().map(|topic| u32::from(self.partitions_of(topic))).sum()
    }

    /// Returns the request that creates a topic with the given id.
    pub fn definition(&self, topic: Topic, id: TopicId) -> TopicDefinition {
        let spec = self.spec(topic);
        TopicDefinition {
            topic,
            id,
            partitions: self.partitions_of(topic),
            replication_factor: self.replication_factor_of(topic),
            assignment: spec.iter().flat_map(|spec| &spec.assignment).map(|it| it.as_slice().into()).collect(),
            properties: spec.map(|spec| spec.properties.clone()).unwrap_or_default(),
        }
    }

    /// Checks the number of partitions. Call it before anything that lists them, such as [`crate::Scenario::to_yaml`].
    ///
    /// # Errors
    /// A message that names the limit, if there are too many.
    pub fn check_size(&self) -> Result<(), String> {
        let Self { topics, partitions, .. } = self;
        if self.partition_count() <= Self::MAX_PARTITIONS {
            return Ok(());
        }
        if !self.named_topics.is_empty() {
            return Err(format!("the topics have more than {} partitions in total", Self::MAX_PARTITIONS));
        }
        Err(format!("{topics} topics of {partitions} partitions are more than {} partitions", Self::MAX_PARTITIONS))
    }

    /// Returns the interval between one producer's records, given the number of producers.
    pub fn interval(&self, producers: u32) -> Span {
        Span::from_secs(1).scaled(u64::from(producers), u64::from(self.records_per_second.max(1)))
    }

    /// All partitions, by topic and number.
    pub fn all_partitions(&self) -> impl Iterator<Item = TopicPartition> + use<> {
        let sizes: Vec<_> = self.all_topics().map(|topic| (topic, self.partitions_of(topic))).collect();
        sizes
            .into_iter()
            .flat_map(|(topic, count)| (0..count).map(move |partition| TopicPartition { topic, partition }))
    }

    /// Returns the topics that an entry's clients write or read, sorted. If the number of topics has been reduced so
    /// that none of the entry's own remains, they use all topics.
    pub fn topics_of<C>(&self, entry: &ClientGroup<C>) -> Vec<Topic> {
        let chosen: Vec<Topic> = entry.topics.iter().copied().filter(|topic| topic.0 < self.topics).collect();
        if chosen.is_empty() { self.all_topics().collect() } else { chosen }
    }

    /// Renumbers the topics that clients name, after the workload's topics have changed. `new` returns `None` for a
    /// topic that is gone, which must not be a transform's output. Scripted sends move to partitions that exist.
    pub(crate) fn map_client_topics(&mut self, new: impl Fn(Topic) -> Option<Topic>) {
        let written = self.producers.iter_mut().map(|entry| &mut entry.topics);
        for topics in written.chain(self.consumers.iter_mut().map(|entry| &mut entry.topics)) {
            *topics = Vec::from_iter(topics.iter().copied().filter_map(&new).collect::<BTreeSet<_>>());
        }
        for transform in self.consumers.iter_mut().filter_map(|entry| entry.transform.as_mut()) {
            transform.to = new(transform.to).unwrap_or(transform.to);
        }
        let mut producers = std::mem::take(&mut self.producers);
        for ClientGroup { topics, transactions, .. } in &mut producers {
            for call in transactions.iter_mut().flat_map(|own| &mut own.calls) {
                let Action::Send(target) = &mut call.action else { continue };
                target.topic = new(target.topic).or(topics.first().copied()).unwrap_or(Topic(0));
                target.partition = target.partition.min(self.partitions_of(target.topic).saturating_sub(1));
            }
        }
        self.producers = producers;
    }

    /// Iterates over the partitions that `topics` are created with.
    pub fn partitions_in(&self, topics: &[Topic]) -> impl Iterator<Item = TopicPartition> {
        let of = |&topic| (0..self.partitions_of(topic)).map(move |partition| TopicPartition { topic, partition });
        topics.iter().flat_map(of)
    }

    /// Returns the topics that a producer with keys writes to. Only their partitions get records at regular intervals.
    pub fn keyed_topics(&self) -> BTreeSet<Topic> {
        self.producers.iter().filter(|entry| !entry.keyless).flat_map(|entry| self.topics_of(entry)).collect()
    }

    /// The consumer groups, by name.
    pub fn groups(&self) -> BTreeSet<Group> {
        self.consumers.iter().filter_map(|entry| entry.group.clone()).collect()
    }

    /// Iterates over the transactional applications' entries, each with its producer's properties.
    pub fn transactional(&self) -> impl Iterator<Item = (&Transactions, &ProducerConfig)> {
        let producers = self.producers.iter().filter_map(|entry| Some((entry.transactions.as_ref()?, &entry.config)));
        let transforms = self.consumers.iter().filter_map(|entry| entry.transform.as_ref());
        producers.chain(transforms.map(|transform| (&transform.transactions, &transform.producer)))
    }

    /// Returns whether any application uses transactions.
    pub fn has_transactions(&self) -> bool {
        self.transactional().next().is_some()
    }

    /// Returns the total number of producers.
    pub fn producer_count(&self) -> u32 {
        self.producers.iter().map(|group| u32::from(group.count)).sum()
    }
}
