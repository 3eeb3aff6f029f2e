//! The facts about a real cluster that a [`Scenario`] cannot hold: every partition, the internal topics, the current
//! ISRs, and the clients' bootstrap servers.
//!
//! A scenario is small enough to run. A census is neither reduced nor repaired.

mod facts;
mod links;
mod migrating;
mod partition;

use std::collections::{BTreeMap, BTreeSet};

use faultline_types::id::{BrokerId, Topic};
use faultline_types::kafka::dynamic_config::Properties;
use faultline_types::kafka::start::StartState;

pub use self::facts::{ASSUME, Fact, Origin, UNREAD, Unread};
pub use self::links::{Address, Listeners, StuckPartition};
pub use self::migrating::{Migrating, MigrationPhase};
pub use self::partition::{CensusPartition, Impairment};
use crate::scenario::Scenario;
pub use crate::settings::census::with_settings;
use crate::start::{self, TopicRules};
pub use crate::yaml::census::{parse, to_yaml};

/// The setting that settles a guess about the producers' acknowledgements.
pub const ACKS: &str = "acks";
/// The setting that settles a guess about the topics.
pub const REPLICATION_FACTOR: &str = "replication.factor";

/// A cluster as its files or its brokers describe it.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct Census {
    /// All topics. Internal topics are present only if the input lists them.
    pub topics: Vec<CensusTopic>,
    /// The bootstrap lists whose entries are all known brokers. A load balancer's name says nothing about its brokers.
    pub bootstrap: Vec<Bootstrap>,
    /// The assumptions on which a verdict rests, each as a sentence with the flag or file that settles it.
    pub guesses: Vec<String>,
    /// The keys of the settings that together settle a guess, by its sentence. Some guesses need a file instead.
    pub settled_by: BTreeMap<String, BTreeSet<String>>,
    /// The system that manages the brokers.
    pub platform: Platform,
    /// The parts of the input that decide facts and could not be read. [`Self::all_unread`] completes them.
    pub unread: Vec<Unread>,
    /// Whether the user has accepted the imported values in their place.
    pub assumes_unread: bool,
    /// Whether only a mirror names the cluster, so that the import has chosen its servers and their settings.
    pub is_assumed: bool,
    /// The sites whose names or hosts suggest that they fail together, by the name of their group.
    pub site_groups: BTreeMap<String, Vec<String>>,
    /// The brokers whose `controller.quorum.voters` lacks some voters, each with those that it has.
    pub voter_lists: BTreeMap<BrokerId, Vec<BrokerId>>,
    /// Whether a broker's logs end with its pod, whereas simulated disks survive restarts.
    pub has_ephemeral_storage: bool,
    /// Whether the brokers are Confluent Server, which has placement constraints and observers.
    pub is_confluent_server: bool,
    /// The node id of the active controller, if it is known.
    pub controller: Option<BrokerId>,
    /// Bytes per second by which each broker's logs grow, if that was measured. Scenario files do not store it.
    pub write_rates: BTreeMap<BrokerId, u64>,
    /// The lag of each consumer group on each of its topics, in records. Scenario files do not store it.
    pub groups: BTreeMap<String, BTreeMap<String, u64>>,
    /// The reason why a live cluster's groups could not be read, if so. Scenario files do not store it.
    pub groups_error: Option<String>,
    /// The state that was read, as far as a run cannot start in it. Scenario files do not store it.
    pub reading: Reading,
    /// The settings that matter only to a migration to KRaft.
    pub migration: MigrationSettings,
    /// The origin of each fact. Scenario files do not store it.
    pub origins: BTreeMap<Fact, Origin>,
    /// `FILE:LINE` of each setting that is not simulated. Scenario files do not store it.
    pub places: BTreeMap<String, String>,
}

/// The parts of a cluster's current state that fitting it for a run would drop.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct Reading {
    /// Whether it comes from the running cluster, so that no other topic exists.
    pub is_live: bool,
    /// The stopped brokers and controllers, even if they are a majority of the voters.
    pub stopped: BTreeSet<BrokerId>,
    /// Whether no broker can reach an active controller, or a ZooKeeper server that has a quorum.
    pub has_lost_quorum: bool,
    /// The registered brokers that failed to answer, each with the request and its error.
    pub unanswered: BTreeMap<BrokerId, String>,
    /// Each follower with a leader from which it replicates nothing, although it should.
    pub broken_links: BTreeSet<(BrokerId, BrokerId)>,
    /// Each follower with a leader from which it fetched records while the cluster was read.
    pub working_links: BTreeSet<(BrokerId, BrokerId)>,
    /// The partitions whose high watermarks do not advance.
    pub stuck_partitions: Vec<StuckPartition>,
    /// The leaders that refused to report their offsets, each with the error.
    pub unknown_watermarks: BTreeMap<BrokerId, String>,
    /// Whether no leader offers ListOffsets at all. Every release of Kafka does, so something else answers for it.
    pub lacks_watermarks: bool,
    /// The listeners of the live brokers and of the voters.
    pub listeners: BTreeMap<BrokerId, Listeners>,
    /// The replication throttle of each broker that has one, in bytes per second.
    pub throttles: BTreeMap<BrokerId, u64>,
    /// The migration to KRaft that is in progress. The scenario is in the mode of the controller that leads now.
    pub migrating: Option<Migrating>,
    /// The partitions that a listing has after a missing one, by topic and number.
    pub after_gaps: BTreeMap<String, BTreeMap<usize, CensusPartition>>,
}

/// Settings of a ZooKeeper-mode cluster that decide how it migrates, and whether it can.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct MigrationSettings {
    /// Whether a broker lacks `broker.id`, and so gets its id from ZooKeeper.
    pub has_generated_ids: bool,
    /// Whether a Strimzi cluster lacks the annotation `strimzi.io/node-pools: enabled`.
    pub lacks_node_pools: bool,
    /// Whether an MSK cluster has brokers of the type `kafka.t3.small`.
    pub has_small_brokers: bool,
    /// Whether Confluent for Kubernetes manages the brokers.
    pub has_confluent_operator: bool,
    /// Whether neither the input nor the user names the Kafka version.
    pub lacks_version: bool,
    /// `log.message.format.version` of a Strimzi cluster, if it is set.
    pub message_format: Option<String>,
    /// Strimzi's `spec.kafka.metadataVersion`, if it is set.
    pub metadata_version: Option<String>,
}

/// A topic with all its partitions.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct CensusTopic {
    /// Its name.
    pub name: String,
    /// Number of partitions.
    pub partitions: u32,
    /// The declared replication factor. A partition in `placement` may have another.
    pub replication_factor: u16,
    /// The properties that it overrides.
    pub properties: Properties,
    /// Its partitions by number; empty if their replicas are unknown.
    pub placement: Vec<CensusPartition>,
}

/// The `bootstrap.servers` of a client.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Bootstrap {
    /// Path of the client's configuration file.
    pub file: String,
    /// The brokers that it names.
    pub brokers: Vec<BrokerId>,
}

/// The system that manages the brokers. It decides which settings can be changed, and how.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub enum Platform {
    /// The user edits the brokers' configuration.
    #[default]
    SelfManaged,
    /// The Strimzi operator.
    Strimzi,
    /// Amazon MSK.
    Msk,
}

impl Census {
    /// Returns the census of a scenario's current cluster, which has only the workload's topics.
    pub fn of(scenario: &Scenario) -> Self {
        let workload = &scenario.workload;
        let no_state = StartState::default();
        let state = start::of(scenario).unwrap_or(&no_state);
        let topic = |topic: Topic| {
            let spec = workload.spec(topic);
            let rules = TopicRules::new(scenario, topic, &state.stopped);
            let stated = spec.and_then(|spec| state.partitions.get(&spec.name));
            let partition = |number: u16| {
                let own = stated.and_then(|stated| stated.get(&number)).cloned().unwrap_or_default();
                CensusPartition::stated(&rules, number, &rules.fitted(number, own), &state.stopped)
            };
            CensusTopic {
                name: workload.topic_name(topic),
                partitions: workload.partitions_of(topic).into(),
                replication_factor: workload.replication_factor_of(topic),
                properties: spec.map(|spec| spec.properties.clone()).unwrap_or_default(),
                placement: (0..spec.map_or(0, |spec| spec.assignment.len() as u16)).map(partition).collect(),
            }
        };
        Self { topics: workload.all_topics().map(topic).collect(), ..Self::default() }
    }

    /// Adds the workload's topics that it lacks. The workload's topics then come first, in their order.
    pub fn complete(&mut self, scenario: &Scenario) {
        let own = std::mem::replace(&mut self.topics, Self::of(scenario).topics);
        let positions: BTreeMap<String, usize> = self.topics.iter().map(|it| it.name.clone()).zip(0..).collect();
        for topic in own {
            match positions.get(&topic.name) {
                Some(position) => self.topics[*position] = topic,
                None => self.topics.push(topic),
            }
        }
    }

    /// Returns the brokers and controllers of `cluster` that are stopped now.
    pub fn stopped(&self, cluster: &Scenario) -> BTreeSet<BrokerId> {
        let stated = start::of(cluster).into_iter().flat_map(|state| &state.stopped);
        stated.chain(&self.reading.stopped).copied().collect()
    }

    /// Records stopped nodes of `cluster`, which were read at `place`. No run can start without a quorum, so its loss
    /// is unread too, which a scenario file stores.
    pub fn add_stopped(&mut self, nodes: impl IntoIterator<Item = BrokerId>, cluster: &Scenario, place: &str) {
        self.reading.stopped.extend(nodes);
        let state = StartState { stopped: self.reading.stopped.clone(), ..StartState::default() };
        if let Some(problem) = start::missing_quorum(cluster, &state) {
            let remedy = "Restore the quorum, and read the cluster again.";
            self.add_unread(Unread::new(place, problem, remedy).hiding([Fact::Quorum]));
        }
    }

    /// Returns a topic whose only replica a rolling restart erases.
    pub fn erased_by_restart(&self) -> Option<&CensusTopic> {
        self.topics.iter().find(|topic| self.has_ephemeral_storage && topic.replication_factor == 1)
    }

    /// Adds a guess that only other input can settle.
    pub fn guess(&mut self, sentence: String) {
        if !self.guesses.contains(&sentence) {
            self.guesses.push(sentence);
        }
    }

    /// Adds a guess that holds until all these settings are given.
    pub fn guess_until(&mut self, sentence: String, keys: impl IntoIterator<Item = String>) {
        for key in keys {
            self.settled_by.entry(sentence.clone()).or_default().insert(key);
        }
        self.guess(sentence);
    }

    /// Records that a setting was given, and removes the guesses and unread parts that needed no other.
    pub fn settle(&mut self, key: &str) {
        let plain = |key: &str| key.strip_prefix("broker.").unwrap_or(key).to_owned();
        for unread in &mut self.unread {
            unread.best.retain(|open, _| plain(open) != plain(key));
            unread.worst.retain(|open, _| plain(open) != plain(key));
        }
        self.unread.retain(Unread::is_open);

        self.settled_by.retain(|sentence, keys| {
            keys.remove(key);
            if keys.is_empty() {
                self.guesses.retain(|guess| guess != sentence);
            }
            !keys.is_empty()
        });
    }

    /// Returns the scenario in which each group of sites is one site.
    ///
    /// # Errors
    /// The name of a group is not valid for a site.
    pub fn with_grouped_sites(&self, scenario: &Scenario) -> Result<Scenario, String> {
        let mut settings = Vec::new();
        for (group, sites) in &self.site_groups {
            // Another cluster's census may have grouped a shared site already.
            let known = sites.iter().filter(|site| scenario.topology.site(site).is_some());
            settings.extend(known.map(|site| (format!("site.{site}"), group)));
        }
        if settings.is_empty() { Ok(scenario.clone()) } else { scenario.with_settings(&settings) }
    }

    /// Returns the `census` section to append to the scenario's file; empty if the workload holds everything. It
    /// describes the current cluster; [`to_yaml`] describes several.
    pub fn to_yaml(&self, scenario: &Scenario) -> String {
        crate::yaml::census::section([(self, scenario)])
    }
}

impl CensusTopic {
    /// Sets the replication factor. If that changes any partition, the cluster places the replicas.
    pub fn set_replication_factor(&mut self, factor: u16) {
        self.replication_factor = factor;
        if self.placement.iter().any(|partition| partition.replicas.len() != usize::from(factor)) {
            self.placement.clear();
        }
    }

    /// Returns whether Kafka, an operator, Confluent's services or MirrorMaker use the topic for their own state.
    pub fn is_internal(name: &str) -> bool {
        name.starts_with("__")
            || name.starts_with("_confluent")
            || name == "_schemas"
            || name.ends_with(".checkpoints.internal")
            || name.starts_with("mm2-") && name.ends_with(".internal")
    }
}
