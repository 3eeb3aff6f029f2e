//! Reads a live cluster's brokers, controllers, settings, topics and current state. Every request is read-only.

mod groups;
mod logs;
mod quorum;
mod topics;

use std::collections::{BTreeMap, BTreeSet};
use std::time::Duration;

use faultline_bridge::observe::requests::HostNames;
use faultline_bridge::observe::setup::Security;
use kafka_protocol::messages::MetadataRequest;
use tokio::task::JoinSet;
use tokio::time::Instant;

use crate::cluster::{METADATA, REQUEST_TIMEOUT};
use crate::configs::{BROKER_RESOURCE, Config, DEFAULT_SOURCE, permitted};
use crate::connection::{Connection, Dialer, endpoint, within};
use crate::error::Error;

/// Time limit of the whole description, including the search for a server that responds.
const TIME_LIMIT: Duration = Duration::from_secs(60);
/// Shortest time between the two readings of the logs and of the quorum. An idle voter fetches every 500 ms.
const INTERVAL: Duration = Duration::from_millis(1_200);
/// Number of brokers that are asked at a time.
const PARALLEL_BROKERS: usize = 16;
/// The first `metadata.version` level of each Kafka release line (`MetadataVersion`).
const RELEASES: [(i16, &str); 12] = [
    (4, "3.3"),
    (8, "3.4"),
    (9, "3.5"),
    (12, "3.6"),
    (15, "3.7"),
    (20, "3.8"),
    (21, "3.9"),
    (22, "4.0"),
    (26, "4.1"),
    (28, "4.2"),
    (30, "4.3"),
    (31, "4.4"),
];

/// A live cluster.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct Description {
    /// The live brokers, by id.
    pub brokers: BTreeMap<i32, Broker>,
    /// The voters of the metadata quorum, each with its listener as `HOST:PORT` if Kafka reports it (from 3.9).
    pub voters: BTreeMap<i32, Option<String>>,
    /// All topics, by name.
    pub topics: BTreeMap<String, Topic>,
    /// The release line of the brokers' software, such as `4.1`. The protocol does not report the patch version.
    pub release: Option<String>,
    /// The levels of the finalised features, by name. A feature at level 0 is absent.
    pub features: BTreeMap<String, i16>,
    /// The topics for which the cluster returned an error instead of partitions.
    pub unreadable: Vec<String>,
    /// The topics that brokers have logs of, but that the credentials may not describe.
    pub hidden: BTreeSet<String>,
    /// The topics whose properties the credentials may not read.
    pub without_properties: Vec<String>,
    /// The node id of the active controller.
    pub controller: Option<i32>,
    /// The voters that do not fetch from the active controller, or are behind it.
    pub stopped_voters: BTreeSet<i32>,
    /// Whether the brokers keep their metadata in ZooKeeper.
    pub uses_zookeeper: bool,
    /// The permissions on the cluster that the credentials lack.
    pub denied: BTreeSet<Permission>,
    /// The consumer groups, by name.
    pub groups: BTreeMap<String, Lags>,
    /// The reason why the groups could not be read, if so.
    pub groups_error: Option<String>,
}

/// The records between a group's committed offsets and the ends of the logs, by topic.
pub type Lags = BTreeMap<String, u64>;

/// A permission without which a part of the description is missing.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub enum Permission {
    /// DescribeConfigs on the cluster, for the brokers' properties.
    BrokerConfigs,
    /// Describe on the cluster, for logs, reassignments and the quorum.
    Cluster,
}

/// A live broker.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct Broker {
    /// The host that it advertises.
    pub host: String,
    /// The port that it advertises.
    pub port: i32,
    /// Its rack.
    pub rack: Option<String>,
    /// The effective values of the properties that are set, in a file or dynamically. Kafka hides sensitive ones.
    pub properties: BTreeMap<String, String>,
    /// Bytes per second by which its logs grew while they were read.
    pub write_rate: Option<u64>,
}

/// A topic.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct Topic {
    /// Its partitions, by number.
    pub partitions: BTreeMap<i32, Partition>,
    /// The properties that the topic overrides.
    pub properties: BTreeMap<String, String>,
}

/// A partition.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct Partition {
    /// Its leader; -1 if it has none.
    pub leader: i32,
    /// Its replicas, preferred leader first.
    pub replicas: Vec<i32>,
    /// Its in-sync replicas.
    pub isr: Vec<i32>,
    /// The replicas that a running reassignment adds. They are among `replicas`.
    pub adding: Vec<i32>,
    /// The replicas that it removes.
    pub removing: Vec<i32>,
    /// Its eligible leader replicas (KIP-966).
    pub eligible: Vec<i32>,
    /// Bytes in its leader's log.
    pub size: u64,
    /// Bytes by which the logs of live replicas outside the ISR are smaller than the leader's was a moment earlier.
    pub lag: Vec<(i32, u64)>,
}

/// Describes the cluster of the first of `servers` (`HOST:PORT`) that responds.
///
/// # Errors
/// No server responds within 10 s, a live broker cannot be reached, the whole takes over 60 s, or the credentials are
/// wrong.
pub fn describe(servers: &[String], security: &Security) -> Result<Description, Error> {
    let dialer = Dialer::new(security, &HostNames::new())?;
    let describe = async {
        let mut failure = Error::Invalid("expected HOST:PORT".to_owned());
        for server in servers {
            match within(REQUEST_TIMEOUT, dialer.connect(server)).await {
                Ok(connection) => return read(&dialer, connection).await.map_err(|error| error.about(server)),
                Err(error @ Error::Unavailable(_)) => failure = error.about(server),
                Err(error) => return Err(error.about(server)),
            }
        }
        Err(failure)
    };
    let late = |_| Error::Unavailable(format!("the cluster was not described within {} s", TIME_LIMIT.as_secs()));
    crate::block_on(async { tokio::time::timeout(TIME_LIMIT, describe).await.map_err(late)? })
}

async fn read(dialer: &Dialer, mut connection: Connection) -> Result<Description, Error> {
    let mut all = Description {
        features: connection.features.clone(),
        uses_zookeeper: connection.uses_zookeeper(),
        ..Description::default()
    };
    let no_topics = MetadataRequest::default().with_topics(Some(Vec::new()));
    let metadata = within(REQUEST_TIMEOUT, connection.call(METADATA, &no_topics)).await?;
    for broker in &metadata.brokers {
        let rack = broker.rack.as_deref().map(str::to_owned);
        all.brokers.insert(
            broker.node_id.0,
            Broker { host: broker.host.to_string(), port: broker.port, rack, ..Broker::default() },
        );
    }

    let began = Instant::now();
    let earlier_quorum = quorum::read(&mut connection, &mut all).await?;
    let mut earlier_logs = BTreeMap::new();
    for (id, (configs, logs)) in ask_brokers(dialer, &all, configs_and_logs).await? {
        all.denied.extend(configs.is_none().then_some(Permission::BrokerConfigs));
        let configs = configs.unwrap_or_default();
        all.release = all.release.or_else(|| release(&connection, &configs));
        let set = configs.into_iter().filter(|config| config.source != DEFAULT_SOURCE);
        all.brokers.entry(id).or_default().properties = set.map(|config| (config.name, config.value)).collect();
        earlier_logs.insert(id, logs);
    }
    tokio::time::sleep_until(began + INTERVAL).await;

    // The partitions come after the wait, so that the answer rests on their newest state.
    let later_logs = ask_brokers(dialer, &all, async |_, mut broker: Connection| logs::read(&mut broker).await).await?;
    quorum::compare(earlier_quorum, &mut connection, &mut all).await?;
    topics::read(&mut connection, &mut all).await?;
    logs::compare(&earlier_logs, &later_logs, &mut all);

    // In KRaft mode, Metadata names any broker, which forwards the request.
    if let Some(controller) = all.brokers.get(&metadata.controller_id.0) {
        let listener = endpoint(&controller.host, controller.port);
        let mut controller = within(REQUEST_TIMEOUT, dialer.connect(&listener)).await?;
        topics::add_reassignments(&mut controller, &mut all).await?;
        if all.uses_zookeeper {
            all.controller = Some(metadata.controller_id.0);
        }
    }

    // No verdict depends on the groups, so a coordinator that is loading must not prevent one.
    match within(REQUEST_TIMEOUT, groups::read(dialer, &all)).await {
        Ok(groups) => all.groups = groups,
        Err(error) => all.groups_error = Some(error.to_string()),
    }
    Ok(all)
}

async fn configs_and_logs(id: i32, mut broker: Connection) -> Result<(Option<Vec<Config>>, Option<logs::Logs>), Error> {
    let (configs, denied) = permitted(&mut broker, BROKER_RESOURCE, &[id.to_string()]).await?;
    Ok((denied.is_empty().then_some(configs), logs::read(&mut broker).await?))
}

/// Calls `ask` with a connection to each live broker, and returns the results by broker id.
async fn ask_brokers<T: 'static>(
    dialer: &Dialer,
    cluster: &Description,
    ask: impl AsyncFn(i32, Connection) -> Result<T, Error> + Clone + 'static,
) -> Result<BTreeMap<i32, T>, Error> {
    let mut waiting = cluster.brokers.iter();
    let mut tasks = JoinSet::new();
    let mut results = BTreeMap::new();
    loop {
        for (&id, broker) in waiting.by_ref().take(PARALLEL_BROKERS - tasks.len()) {
            let (dialer, ask, listener) = (dialer.clone(), ask.clone(), endpoint(&broker.host, broker.port));
            tasks.spawn_local(async move {
                let result = within(REQUEST_TIMEOUT, async { ask(id, dialer.connect(&listener).await?).await }).await;
                (id, result.map_err(|error| error.about(format_args!("broker {id} at {listener}"))))
            });
        }
        let Some(done) = tasks.join_next().await else { return Ok(results) };
        let (id, result) = done.unwrap_or_else(|error| std::panic::resume_unwind(error.into_panic()));
        results.insert(id, result?);
    }
}

/// Returns the release line of a server's software, such as `4.1`.
pub(crate) fn release(connection: &Connection, configs: &[Config]) -> Option<String> {
    let level = connection.metadata_version.filter(|_| !connection.uses_zookeeper());
    if let Some((_, line)) = RELEASES.iter().rfind(|(first, _)| Some(*first) <= level) {
        return Some((*line).to_owned());
    }
    let protocol = configs.iter().find(|config| config.name == "inter.broker.protocol.version")?;
    let default = protocol.default.as_ref().or((protocol.source == DEFAULT_SOURCE).then_some(&protocol.value))?;
    default.split('-').next().map(str::to_owned)
}
