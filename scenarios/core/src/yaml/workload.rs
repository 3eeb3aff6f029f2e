//! Parser for the `workload:` section.

use std::collections::BTreeSet;

use faultline_types::id::{Group, HostId, Sid, Topic};
use faultline_types::kafka::config::{BrokerConfig, ConsumerConfig, ProducerConfig};
use faultline_types::kafka::group::config::GroupProtocol;

use super::cluster::{host_of, read_connect};
use super::fields::{Fields, Item, unknown};
use super::node::Value;
use super::{clients, topics, transactions};
use crate::cluster::{Cluster, Kafka};
use crate::start::coordinators;
use crate::topology::Topology;
use crate::units;
use crate::workload::{Bursts, ClientGroup, SessionConfig, Workload};

/// Values of `topic_creation`, each with whether topics are created automatically.
const TOPIC_CREATION: &[(&str, bool)] = &[("admin", false), ("auto", true)];
/// Values of the key `begins`, each with whether it puts the clients on standby.
const START_MODES: &[(&str, bool)] = &[("at-once", false), ("fail-over", true)];
/// Values of `on_sigterm`, each with whether the consumer calls `close()`.
const SIGTERM_MODES: &[(&str, bool)] = &[("close", true), ("exit", false)];
const BOOLEANS: &[(&str, bool)] = &[("true", true), ("false", false)];
/// Bytes of a record if `record_size` is missing.
const DEFAULT_RECORD_SIZE: u32 = 1_000;

pub(super) fn no_workload() -> Workload {
    Workload {
        topics: 0,
        named_topics: Vec::new(),
        partitions: 0,
        replication_factor: 0,
        records_per_second: 0,
        bursts: None,
        record_size: 1,
        end_offsets_every: None,
        skew: units::Share::NONE,
        auto_create_topics: false,
        stands_by: false,
        admin: HostId(0),
        producers: Vec::new(),
        consumers: Vec::new(),
        sessions: Vec::new(),
    }
}

pub(super) fn read(item: &Item<'_>, topology: &Topology, cluster: &Cluster) -> Workload {
    let mut fields = item.fields();
    let mut workload =
        if cluster.has_kafka() { read_kafka(item, &mut fields, topology, cluster) } else { no_workload() };
    let sessions = if cluster.has_kafka() { fields.optional("sessions") } else { fields.required("sessions") };
    for group in sessions.iter().flat_map(Item::list) {
        workload.sessions.extend(read_sessions(&group, topology, cluster));
    }
    fields.finish();
    workload
}

/// Reads the topics and Kafka clients.
fn read_kafka(item: &Item<'_>, fields: &mut Fields<'_>, topology: &Topology, cluster: &Cluster) -> Workload {
    let topics = read_topics(fields, cluster);
    let mut workload = Workload {
        records_per_second: fields
            .required("records_per_second")
            .and_then(|rate| rate.integer(0..=1_000_000))
            .unwrap_or(0),
        bursts: fields.optional("bursts").map(|item| read_bursts(&item)),
        record_size: read_size(fields, cluster),
        end_offsets_every: fields.optional("end_offsets_every").and_then(|item| item.interval()),
        skew: fields.share("skew"),
        auto_create_topics: fields
            .optional("topic_creation")
            .and_then(|word| word.choice(TOPIC_CREATION))
            .unwrap_or(false),
        stands_by: fields.optional("begins").and_then(|word| word.choice(START_MODES)).unwrap_or(false),
        ..topics
    };
    if let Err(message) = workload.check_size() {
        item.error(message);
        // Continue with a single topic. Parsing the rest of the file builds a deployment, which lists every partition.
        workload.topics = 1;
        workload.named_topics.truncate(1);
    }
    for entry in fields.required("producers").iter().flat_map(Item::list) {
        workload.producers.extend(read_producers(&entry, topology, &workload, &cluster.kafka));
    }
    for entry in fields.required("consumers").iter().flat_map(Item::list) {
        workload.consumers.extend(read_consumers(&entry, topology, &workload, &cluster.kafka));
    }
    check_groups(item, &workload, cluster);
    let checked = workload.check_members().and_then(|()| workload.check_transactions(&cluster.kafka));
    if let Some(message) = checked.err().filter(|_| item.report.is_clean()) {
        item.error(message);
    }
    let first =
        workload.producers.first().map(|group| group.host).or(workload.consumers.first().map(|group| group.host));
    workload.admin = match fields.optional("admin") {
        Some(admin) => host_of(&admin, topology).unwrap_or_default(),
        None => first.unwrap_or_default(),
    };
    if workload.producers.is_empty() && workload.records_per_second > 0 && item.report.is_clean() {
        item.error(format!("{} records per second need at least one producer", workload.records_per_second));
    }
    if workload.bursts.is_some() && workload.records_per_second == 0 && item.report.is_clean() {
        item.error("`bursts` add to the regular records, so `records_per_second` must be at least 1");
    }
    check_auto_creation(item, &workload, cluster);
    workload
}

/// Reads `topics`, as a number or as a list, into an otherwise empty workload.
fn read_topics(fields: &mut Fields<'_>, cluster: &Cluster) -> Workload {
    let Some(list) = fields.optional("topics").filter(|item| item.node.scalar().is_none()) else {
        return Workload {
            topics: count(fields, "topics", Topic::MOST),
            partitions: count(fields, "partitions", Workload::MAX_PARTITIONS_PER_TOPIC),
            replication_factor: read_replication(fields, cluster),
            ..no_workload()
        };
    };
    let mut default =
        |name| fields.optional(name).and_then(|item| item.integer(1..=Workload::MAX_PARTITIONS_PER_TOPIC));
    let named = topics::read(&list, &cluster.kafka, default("partitions"), default("replication_factor"));
    let mut workload = no_workload();
    workload.set_topics(named);
    workload
}

fn read_bursts(item: &Item<'_>) -> Bursts {
    let mut fields = item.fields();
    let records_per_second = fields.required("records_per_second").and_then(|rate| rate.integer(1..=1_000_000));
    let bursts = Bursts {
        records_per_second: records_per_second.unwrap_or(1),
        before: fields.required_span("before"),
        after: fields.required_span("after"),
    };
    fields.finish();
    bursts
}

/// Checks that automatically created topics would get the workload's partition count and replication factor.
fn check_auto_creation(item: &Item<'_>, workload: &Workload, cluster: &Cluster) {
    let partitions = u32::from(workload.partitions);
    let factor = u32::from(workload.replication_factor);
    let fits = |config: &BrokerConfig| {
        config.auto_create_topics_enable
            && (config.num_partitions, config.default_replication_factor) == (partitions, factor)
    };
    if workload.auto_create_topics && !cluster.kafka.brokers.iter().all(|broker| fits(&broker.config)) {
        item.error(format!(
            "`topic_creation: auto` needs `auto.create.topics.enable: true`, `num.partitions: {partitions}` and \
             `default.replication.factor: {factor}` on every broker"
        ));
    }
}

fn count(fields: &mut Fields<'_>, name: &'static str, limit: u16) -> u16 {
    fields.required(name).and_then(|item| item.integer(1..=limit)).unwrap_or(1)
}

fn read_replication(fields: &mut Fields<'_>, cluster: &Cluster) -> u16 {
    let Some(item) = fields.required("replication_factor") else { return 1 };
    let Some(factor) = item.integer(1..=10_000u16) else { return 1 };
    let brokers = cluster.kafka.initial_brokers().count();
    if usize::from(factor) > brokers && brokers > 0 {
        item.error(format!("{factor} replicas need {factor} brokers, but there are {brokers}"));
    }
    if let Some(minimum) = cluster.kafka.unreachable_min_isr(factor.into()) {
        item.error(format!(
            "`min.insync.replicas` is {minimum}: with {factor} replicas no acks=all write could succeed before Kafka 3.7"
        ));
    }
    factor
}

fn read_size(fields: &mut Fields<'_>, cluster: &Cluster) -> u32 {
    let limit = cluster.kafka.brokers.iter().map(|broker| broker.config.message_max_bytes).min().unwrap_or(u32::MAX);
    let Some(item) = fields.optional("record_size") else { return DEFAULT_RECORD_SIZE.min(limit).max(1) };
    let size = item.parsed(units::SIZE, |text| units::parse_size(text).and_then(|size| u32::try_from(size).ok()));
    let Some(size) = size else { return 1 };
    if size == 0 || size > limit {
        item.error(format!("a record must have 1 to {limit} bytes (`message.max.bytes`)"));
    }
    size
}

fn read_producers(
    item: &Item<'_>,
    topology: &Topology,
    workload: &Workload,
    kafka: &Kafka,
) -> Option<ClientGroup<ProducerConfig>> {
    let mut fields = item.fields();
    let transactions =
        fields.optional("transactions").filter(|item| item.node.scalar().map(super::node::canonical) != Some("false"));
    let client = clients::read_profile(&mut fields);
    let config = clients::read_producer(&mut fields, kafka, client, transactions.is_some());
    let entry = read_clients(&mut fields, topology, workload, config);
    let has_keys = fields.optional("keys").and_then(|keys| keys.choice(BOOLEANS)).unwrap_or(true);
    fields.finish();
    let entry = entry?;
    let read = |item| transactions::read(&item, kafka, &entry.config, workload, &workload.topics_of(&entry));
    Some(ClientGroup { keyless: !has_keys, transactions: transactions.map(read), ..entry })
}

fn read_consumers(
    item: &Item<'_>,
    topology: &Topology,
    workload: &Workload,
    kafka: &Kafka,
) -> Option<ClientGroup<ConsumerConfig>> {
    let mut fields = item.fields();
    let transform = fields.optional("transform");
    let client = clients::read_profile(&mut fields);
    let config = clients::read_consumer(&mut fields, kafka, client, transform.is_some());
    let entry = read_clients(&mut fields, topology, workload, config);
    let group = fields.optional("group");
    let on_sigterm = fields.optional("on_sigterm");
    if let (None, Some(on_sigterm)) = (&group, &on_sigterm) {
        on_sigterm.error("`on_sigterm` needs `group`: a consumer without a group has nothing to commit or leave");
    }
    let group = group.and_then(|group| group.text("the name of a consumer group").map(|name| Group(name.into())));
    let closes = on_sigterm.and_then(|word| word.choice(SIGTERM_MODES)).unwrap_or(true);
    fields.finish();
    let entry = ClientGroup { group, closes, ..entry? };
    let is_member = entry.config.group_protocol != GroupProtocol::Classic || entry.config.group_instance_id.is_some();
    if entry.group.is_none() && is_member {
        item.error("`group.protocol` and `group.instance.id` need a `group` next to `host`");
    }
    if let Some(message) =
        kafka.check_member(&entry.config).err().filter(|_| entry.group.is_some() && item.report.is_clean())
    {
        item.error(message);
    }
    let transform = transform.and_then(|item| transactions::read_transform(&item, kafka, workload, &entry));
    Some(ClientGroup { transform, ..entry })
}

/// Reads the fields that producers and consumers share.
fn read_clients<C>(
    fields: &mut Fields<'_>,
    topology: &Topology,
    workload: &Workload,
    config: C,
) -> Option<ClientGroup<C>> {
    let host = fields.required("host").and_then(|host| host_of(&host, topology));
    let count = fields.optional("count").map_or(Some(1), |count| count.integer(1..=1_000));
    let topics = fields.optional("topics").map(|list| read_chosen_topics(&list, workload)).unwrap_or_default();
    Some(ClientGroup { topics, ..ClientGroup::new(host?, count?, config) })
}

/// Reads the names of a client's topics.
fn read_chosen_topics(list: &Item<'_>, workload: &Workload) -> Vec<Topic> {
    let items = list.list();
    if items.is_empty() && list.report.is_clean() {
        list.error("`topics` needs at least one topic; omit it to use all topics");
    }
    let mut topics = BTreeSet::new();
    for item in items {
        if let Some(topic) = read_topic(&item, workload).filter(|topic| !topics.insert(*topic)) {
            item.error(format!("topic `{}` is listed twice", workload.topic_name(topic)));
        }
    }
    topics.into_iter().collect()
}

/// Reads the name of one of the workload's topics.
pub(super) fn read_topic(item: &Item<'_>, workload: &Workload) -> Option<Topic> {
    let name = item.text("the name of a topic")?;
    let found = workload.topic_named(name);
    if found.is_none() {
        let names: Vec<String> = workload.all_topics().map(|topic| workload.topic_name(topic)).collect();
        item.error(unknown("topic", name, &names.iter().map(String::as_str).collect::<Vec<_>>()));
    }
    found
}

/// Rejects consumer groups whose offsets topic could never be created.
fn check_groups(item: &Item<'_>, workload: &Workload, cluster: &Cluster) {
    let groups = workload.groups();
    let brokers = &cluster.kafka.brokers;
    let Some(group) = groups.first().filter(|_| !brokers.is_empty()) else { return };
    for config in brokers.iter().map(|broker| &broker.config) {
        let factor = config.offsets_topic_replication_factor;
        if factor as usize > brokers.len() {
            let count = brokers.len();
            item.error(format!(
                "group `{group}` needs {factor} brokers for `offsets.topic.replication.factor`, but there are \
                 {count}"
            ));
            return;
        }
    }
}

/// Rejects consumer groups whose offsets topic could never be written. That depends on the cluster's `start`.
pub(super) fn check_commits(item: &Item<'_>, workload: &Workload, kafka: &Kafka) {
    let groups = workload.groups();
    let factors = kafka.brokers.iter().map(|broker| broker.config.offsets_topic_replication_factor);
    let (Some(group), Some(factor)) = (groups.first(), factors.min()) else { return };
    if let Some(minimum) = coordinators::unreachable_offsets_min_isr(kafka, factor) {
        item.error(format!(
            "group `{group}` could never commit: `min.insync.replicas` is {minimum}, `offsets.topic.replication.factor` {factor}"
        ));
    }
}

/// Applications with a ZooKeeper session. `servers` is `all`, `local` (those of the host's site) or a list of sids.
fn read_sessions(item: &Item<'_>, topology: &Topology, cluster: &Cluster) -> Option<ClientGroup<SessionConfig>> {
    let mut fields = item.fields();
    let host = fields.required("host").and_then(|host| host_of(&host, topology));
    let count = fields.optional("count").map_or(Some(1), |count| count.integer(1..=1_000));
    let servers = &cluster.zookeeper.servers;
    let servers: Vec<Sid> = match fields.optional("servers") {
        None => servers.iter().map(|server| server.sid).collect(),
        Some(list) => match &list.node.value {
            Value::Scalar(word) if word == "all" => servers.iter().map(|server| server.sid).collect(),
            Value::Scalar(word) if word == "local" => {
                let site = host.map(|host| topology.hosts[usize::from(host.0)].site);
                let is_near = |host: HostId| Some(topology.hosts[usize::from(host.0)].site) == site;
                let near: Vec<Sid> =
                    servers.iter().filter(|server| is_near(server.host)).map(|server| server.sid).collect();
                if near.is_empty() && item.report.is_clean() {
                    list.error("there is no ZooKeeper server at the host's site");
                }
                near
            }
            _ => read_connect(&list, &cluster.zookeeper),
        },
    };
    let shuffle = fields.optional("shuffle").and_then(|shuffle| shuffle.choice(BOOLEANS)).unwrap_or(true);
    let timeout = fields.required("session_timeout").and_then(|timeout| timeout.positive_span());
    let pause = fields.required("pause").and_then(|pause| pause.positive_span());
    fields.finish();
    Some(ClientGroup::new(host?, count?, SessionConfig { servers, shuffle, session_timeout: timeout?, pause: pause? }))
}
