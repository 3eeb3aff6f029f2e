//! Cluster configuration: ZooKeeper servers or KRaft controllers, and brokers, with their settings, versions and known
//! bugs.

use faultline_types::defect::{Defect, Defects};
use faultline_types::id::{BrokerId, HostId, Sid};
use faultline_types::kafka::config::{BrokerConfig, ConsumerConfig, ProducerConfig};
use faultline_types::kafka::dynamic_config::{MIN_ISR, Properties};
use faultline_types::kafka::inter_broker_protocol::ProtocolVersion;
use faultline_types::kafka::kraft::config::QuorumConfig;
use faultline_types::kafka::kraft::rules::KraftRelease;
use faultline_types::kafka::migration::NEWEST_VERSION;
use faultline_types::kafka::profile::ClientProfile;
use faultline_types::kafka::release::KafkaRelease;
use faultline_types::kafka::transaction::TxnVersion;
use faultline_types::kafka::transaction::workload::Transactions;
use faultline_types::time::Span;
use faultline_types::zk::config::ZooKeeperConfig;
use faultline_types::zk::release::ZooKeeperRelease;
use serde::{Deserialize, Serialize};

use crate::node_options::Misplaced;

/// Version name for an idealised release without known bugs.
pub const FIXED: &str = "fixed";

/// A Kafka cluster and its ZooKeeper ensemble.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct Cluster {
    /// The ensemble; it has no servers in KRaft mode.
    pub zookeeper: ZooKeeper,
    /// The brokers; empty in a ZooKeeper-only scenario.
    pub kafka: Kafka,
}

impl Cluster {
    /// Returns the known differences between the cluster's Kafka and ZooKeeper releases and the models, one per line.
    /// The idealised version has none.
    pub fn gaps(&self) -> Vec<String> {
        self.gaps_for(false)
    }

    /// Like [`Cluster::gaps`]. If `has_groups` is set, also returns the differences that affect only consumer groups.
    pub fn gaps_for(&self, has_groups: bool) -> Vec<String> {
        let kafka = &self.kafka;
        let of_kafka: Option<Vec<&str>> = match kafka.kraft_quorum() {
            Some(_) => (KraftRelease::parse(&kafka.version).ok())
                .map(|it| it.gaps().chain(it.group_gaps().filter(|_| has_groups)).collect()),
            None => kafka.release().map(|it| it.gaps().chain(it.group_gaps().filter(|_| has_groups)).collect()),
        };
        let of_kafka = of_kafka.filter(|_| self.has_kafka()).into_iter().flatten();
        let of_kafka = of_kafka.map(|gap| format!("Kafka {}: {gap}", kafka.version));
        of_kafka.chain(server_gaps(self)).collect()
    }

    /// Returns whether the cluster has brokers.
    pub fn has_kafka(&self) -> bool {
        !self.kafka.brokers.is_empty()
    }
}

/// Returns those of [`Cluster::gaps`] that also affect real clients. Kafka's all concern the modelled clients.
pub fn server_gaps(cluster: &Cluster) -> Vec<String> {
    let gaps = cluster.zookeeper.release().into_iter().flat_map(ZooKeeperRelease::gaps);
    gaps.map(|gap| format!("ZooKeeper {}: {gap}", cluster.zookeeper.version)).collect()
}

/// Returns the changes of `server.properties` that have an effect on a cluster that was created as `formatted`.
///
/// With eligible leader replicas, the first controller stores `min.insync.replicas` as the dynamic cluster default,
/// which overrides every file from then on (`ActivationRecordsGenerator.recordsForEmptyLog`).
pub fn effective_properties(formatted: &Kafka, changes: &Properties) -> Properties {
    let mut effective = changes.clone();
    if crate::budget::has_eligible_replicas(formatted) {
        effective.remove(MIN_ISR);
    }
    effective
}

/// A ZooKeeper ensemble.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct ZooKeeper {
    /// The release, or [`FIXED`].
    pub version: String,
    /// Enabled known bugs: those of the version, plus any enabled explicitly.
    pub defects: Defects,
    /// The settings of every server.
    pub config: ZooKeeperConfig,
    /// The voting servers, by ascending sid.
    pub servers: Vec<ZooKeeperServer>,
}

/// A ZooKeeper server.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct ZooKeeperServer {
    /// `myid`.
    pub sid: Sid,
    /// Host of the server.
    pub host: HostId,
    /// Time at which the server is launched, relative to the start of the run.
    pub start: Span,
}

/// The brokers of a Kafka cluster.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct Kafka {
    /// The release, or [`FIXED`].
    pub version: String,
    /// Enabled known bugs: those of the version, plus any enabled explicitly.
    pub defects: Defects,
    /// The brokers, by ascending id.
    pub brokers: Vec<Broker>,
    /// The controllers of KRaft mode, or those that a ZooKeeper-mode cluster [migrates](Self::migrates) to.
    #[serde(default)]
    pub quorum: Option<Quorum>,
}

/// The KRaft controller quorum. A controller with a broker's id is a combined node (`process.roles=broker,controller`).
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct Quorum {
    /// Options that only KRaft mode has. Each value comes from the nodes that read the option, or from the controllers
    /// if brokers and controllers both read it.
    pub config: QuorumConfig,
    /// The brokers' values of the same options, if they differ from `config`.
    #[serde(default)]
    pub broker_config: Option<QuorumConfig>,
    /// Options that the scenario file sets on nodes that do not read them.
    #[serde(default)]
    pub misplaced: Vec<Misplaced>,
    /// The controllers, by ascending id.
    pub controllers: Vec<Controller>,
    /// Initial voters of a dynamic quorum (`kraft.version` 1); the other controllers are on standby. `None` means a
    /// static quorum in which all vote (`controller.quorum.voters`).
    #[serde(default)]
    pub initial: Option<Vec<BrokerId>>,
    /// Controllers to query for the leader (`controller.quorum.bootstrap.servers`); `None` means all.
    #[serde(default)]
    pub bootstrap: Option<Vec<BrokerId>>,
}

/// A KRaft controller.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct Controller {
    /// `node.id`.
    pub id: BrokerId,
    /// Host of the controller.
    pub host: HostId,
}

/// A broker.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct Broker {
    /// `broker.id`; the same as in `config`.
    pub id: BrokerId,
    /// Host of the broker.
    pub host: HostId,
    /// `zookeeper.connect`: the servers in the connect string, in order.
    pub zookeeper_connect: Vec<Sid>,
    /// Its settings.
    pub config: BrokerConfig,
    /// Whether it stays down until an `add-broker` step starts it.
    #[serde(default)]
    pub stands_by: bool,
    /// The host on which a `replace-broker` step starts its id again.
    #[serde(default)]
    pub replacement: Option<HostId>,
}

impl Kafka {
    /// Returns the broker with this id.
    pub fn broker(&self, id: BrokerId) -> Option<&Broker> {
        self.brokers.iter().find(|broker| broker.id == id)
    }

    /// Iterates over the brokers that run from the start.
    pub fn initial_brokers(&self) -> impl Iterator<Item = &Broker> {
        self.brokers.iter().filter(|broker| !broker.stands_by)
    }

    /// Returns whether a KRaft controller has this id.
    pub fn is_controller(&self, id: BrokerId) -> bool {
        self.quorum.iter().flat_map(|quorum| &quorum.controllers).any(|controller| controller.id == id)
    }

    /// Returns the cluster as a node sees it after an operator has installed `version` and changed `properties` on it.
    ///
    /// Known bugs and defaults follow the version, except for bugs and properties that the scenario overrides. In
    /// ZooKeeper mode the inter-broker protocol stays, as the upgrade procedure demands. The idealised version has no
    /// other binaries, so that a run with all bugs fixed stays without bugs. Invalid properties are ignored; scenario
    /// files reject them.
    #[must_use]
    pub fn reinstalled(&self, version: Option<&str>, properties: &Properties) -> Self {
        let mut new = self.clone();
        if let Some(version) = version.filter(|_| self.version != FIXED) {
            version.clone_into(&mut new.version);
            let known = self.known_defects();
            let enabled = self.defects.iter().filter(|defect| !known.has(*defect));
            let inherent = new.known_defects().iter().filter(|defect| self.defects.has(*defect) || !known.has(*defect));
            new.defects = enabled.chain(inherent).collect();
            let (before, after) = (self.broker_defaults().values(), new.broker_defaults().values());
            for broker in &mut new.brokers {
                let protocol =
                    broker.config.inter_broker_protocol_version.or(self.release().map(KafkaRelease::protocol));
                for ((own, old), (name, value)) in broker.config.values().iter().zip(&before).zip(&after) {
                    if own == old && own.1 != *value {
                        broker.config.set(name, value).expect("a default is valid");
                    }
                }
                if !self.is_kraft() {
                    // Older binaries cannot speak a newer protocol, so a rollback also lowers it.
                    let newest = KafkaRelease::parse(version).ok().map(KafkaRelease::protocol);
                    broker.config.inter_broker_protocol_version = protocol.min(newest);
                }
            }
        }
        for (broker, (name, value)) in (0..new.brokers.len()).flat_map(|at| properties.iter().map(move |it| (at, it))) {
            let _ = new.brokers[broker].config.set(name, value);
        }
        new
    }

    /// Returns the release, or `None` for the idealised version.
    pub fn release(&self) -> Option<KafkaRelease> {
        KafkaRelease::parse(&self.version).ok()
    }

    /// Returns the KRaft release; the idealised version uses the newest, or the newest that can migrate.
    pub fn kraft_release(&self) -> KraftRelease {
        let version = if self.version == FIXED && self.migrates() { NEWEST_VERSION } else { &self.version };
        KraftRelease::parse(version).unwrap_or_else(|_| KraftRelease::newest())
    }

    /// Returns the known bugs of the release.
    pub fn known_defects(&self) -> Defects {
        match self.kraft_quorum() {
            None if self.migrates() => faultline_types::kafka::migration::defects(&self.version),
            Some(_) => KraftRelease::parse(&self.version).map_or(Defects::NONE, KraftRelease::defects),
            None => self.release().map_or(Defects::NONE, KafkaRelease::defects),
        }
    }

    /// Returns the release's default broker configuration.
    pub fn broker_defaults(&self) -> BrokerConfig {
        match self.kraft_quorum() {
            Some(_) => self.kraft_release().broker(),
            None => self.release().map_or_else(BrokerConfig::default, KafkaRelease::broker),
        }
    }

    /// Returns whether the release has the strict min ISR rules of Kafka 3.7 and later: `min.insync.replicas` is capped
    /// at the replication factor, and the high watermark does not advance while the ISR is smaller than that minimum.
    /// The idealised version follows 3.6 with ZooKeeper and the newest release with KRaft.
    pub fn has_strict_min_isr(&self) -> bool {
        match self.kraft_quorum() {
            Some(_) => self.kraft_release().rules().guards_high_watermark,
            None => self.release().is_some_and(KafkaRelease::has_strict_min_isr),
        }
    }

    /// Returns the number of in-sync replicas that `acks=all` needs on a topic with this many replicas. If the brokers'
    /// settings differ, returns the smallest number.
    pub fn min_isr(&self, replication_factor: u32) -> u32 {
        let configured = self.brokers.iter().map(|broker| broker.config.min_insync_replicas).min().unwrap_or(1);
        if self.has_strict_min_isr() { configured.min(replication_factor) } else { configured }
    }

    /// Returns the `min.insync.replicas` that makes every `acks=all` write to a topic with this many replicas fail, if
    /// a broker has one.
    pub fn unreachable_min_isr(&self, replication_factor: u32) -> Option<u32> {
        let largest = self.brokers.iter().map(|broker| broker.config.min_insync_replicas).max()?;
        (largest > replication_factor && !self.has_strict_min_isr()).then_some(largest)
    }

    /// Returns whether a replica outside the ISR can be elected. Before 3.9, KRaft ignores
    /// `unclean.leader.election.enable`.
    pub fn allows_unclean_election(&self) -> bool {
        let is_supported = !self.is_kraft() || self.kraft_release().rules().unclean_elections;
        is_supported && self.brokers.iter().any(|broker| broker.config.unclean_leader_election_enable)
    }

    /// Returns the highest version of the transaction protocol that the cluster offers.
    pub fn transaction_version(&self) -> TxnVersion {
        let level = self.brokers.first().and_then(|broker| broker.config.transaction_version);
        let knows_v2 = self.is_kraft() && self.kraft_release().rules().transaction_v2;
        if knows_v2 && level.is_none_or(|level| level >= 2) { TxnVersion::V2 } else { TxnVersion::V1 }
    }

    /// Returns the version of the transaction protocol that a producer uses in this cluster.
    pub fn transaction_version_of(&self, transactions: &Transactions, config: &ProducerConfig) -> TxnVersion {
        match config.client {
            ClientProfile::Java | ClientProfile::FranzGo => self.transaction_version().min(transactions.max_version),
            ClientProfile::Librdkafka | ClientProfile::Sarama => TxnVersion::V1,
        }
    }

    /// Returns the default producer configuration of the brokers' release.
    pub fn producer_defaults(&self) -> ProducerConfig {
        match self.kraft_quorum() {
            Some(_) => self.kraft_release().producer(),
            None => self.release().map_or_else(ProducerConfig::default, KafkaRelease::producer),
        }
    }

    /// Returns the default consumer configuration of the brokers' release.
    pub fn consumer_defaults(&self) -> ConsumerConfig {
        match self.kraft_quorum() {
            Some(_) => self.kraft_release().consumer(),
            None => self.release().map_or_else(ConsumerConfig::default, KafkaRelease::consumer),
        }
    }

    /// Disables all known bugs and resets the inter-broker protocol version, since old protocol versions imply bugs.
    pub fn repair(&mut self) {
        (self.version, self.defects) = (FIXED.to_owned(), Defects::NONE);
        for broker in &mut self.brokers {
            broker.config.inter_broker_protocol_version = None;
        }
    }

    /// Disables one known bug, keeping the bugs that it implied. If a broker's inter-broker protocol version has the
    /// bug, the broker moves to the oldest version without it. The other bugs of the previous version stay enabled.
    pub fn repair_one(&mut self, defect: Defect) {
        self.defects = self.defects.without(defect);
        let Some(fixed) = ProtocolVersion::oldest_without(defect) else { return };
        let mut others = Defects::NONE;
        for broker in &mut self.brokers {
            let (protocol, defects) = broker.config.rules(self.defects);
            if protocol < fixed {
                others = others.union(defects.without(defect));
                broker.config.inter_broker_protocol_version = Some(fixed);
            }
        }
        self.defects = self.defects.union(others);
        if self.release().is_some_and(|release| release.protocol() < fixed) {
            // The release is too old for the new protocol version, so switch to the idealised version.
            FIXED.clone_into(&mut self.version);
        }
    }
}

impl ZooKeeper {
    /// Returns the empty ensemble of a cluster without ZooKeeper.
    pub fn none() -> Self {
        let config = ZooKeeperConfig::default();
        Self { version: FIXED.to_owned(), defects: Defects::NONE, config, servers: Vec::new() }
    }

    /// Returns the release, or `None` for the idealised version.
    pub fn release(&self) -> Option<ZooKeeperRelease> {
        ZooKeeperRelease::parse(&self.version).ok()
    }

    /// Returns the release's default server configuration.
    pub fn server_defaults(&self) -> ZooKeeperConfig {
        self.release().map_or_else(ZooKeeperConfig::default, ZooKeeperRelease::server)
    }

    /// Disables all known bugs.
    pub fn repair(&mut self) {
        (self.version, self.defects) = (FIXED.to_owned(), Defects::NONE);
    }

    /// Disables one known bug, keeping the bugs that it implied.
    pub fn repair_one(&mut self, defect: Defect) {
        self.defects = self.defects.without(defect);
    }

    /// Returns the size of a majority.
    pub fn quorum(&self) -> usize {
        self.servers.len() / 2 + 1
    }
}

#[test]
fn fixing_one_defect_leaves_the_others() {
    use faultline_types::options::OptionValue;

    let kafka = |defects: &[Defect], protocol| Kafka {
        version: FIXED.to_owned(),
        defects: defects.iter().copied().collect(),
        brokers: vec![Broker {
            id: BrokerId(1),
            host: HostId(0),
            zookeeper_connect: Vec::new(),
            config: BrokerConfig { inter_broker_protocol_version: protocol, ..BrokerConfig::default() },
            stands_by: false,
            replacement: None,
        }],
        quorum: None,
    };
    let on = |kafka: &Kafka| kafka.brokers[0].config.rules(kafka.defects).1;
    // Fixing a protocol bug needs a newer protocol, so the old protocol's other bugs are enabled explicitly.
    for protocol in [None, ProtocolVersion::parse("1.0").ok()] {
        let mut kafka = kafka(&[Defect::EpochQueryTooCoarse, Defect::NoMinIsr], protocol);
        let before = on(&kafka);
        assert_eq!(before.has(Defect::FetchWithoutEpoch), protocol.is_some());
        kafka.repair_one(Defect::EpochQueryTooCoarse);
        assert_eq!(on(&kafka), before.without(Defect::EpochQueryTooCoarse));
    }
    let mut implied = kafka(&[Defect::SoftFailureLateIsrWrite], None);
    let before = on(&implied);
    implied.repair_one(Defect::SoftFailureLateIsrWrite);
    assert_eq!(on(&implied), before.without(Defect::SoftFailureLateIsrWrite));
    let mut old = Kafka { version: "2.0.1".to_owned(), ..kafka(&[Defect::FetchWithoutEpoch], None) };
    old.brokers[0].config = old.broker_defaults();
    old.repair_one(Defect::FetchWithoutEpoch);
    assert_eq!((old.version.as_str(), on(&old)), (FIXED, Defects::NONE));
}
