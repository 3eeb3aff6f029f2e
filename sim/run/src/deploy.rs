//! Builds a simulation from a scenario: hosts, links, and processes with their settings.

use std::collections::BTreeMap;
use std::sync::Arc;

use faultline_cluster::guest::{self, Guest};
use faultline_cluster::kafka::broker::{Broker, BrokerSpec};
use faultline_cluster::kafka::client::{
    AdminClient, AdminSpec, ClientId, ClientSpec, Consumer, ConsumerSpec, Partitioner, Producer, ProducerSpec, Relay,
    Subscribed, TransformSpec, TxnClientSpec,
};
use faultline_cluster::kafka::connect::{MirrorMaker, MirrorSpec, discover_later};
use faultline_cluster::kafka::kraft::migration::DriverSpec;
use faultline_cluster::kafka::kraft::raft::RaftSpec;
use faultline_cluster::kafka::kraft::server::{Controller, ControllerSpec};
use faultline_cluster::kafka::{Addresses, Racks};
use faultline_cluster::node::Node;
use faultline_cluster::zk::server::{Server, ServerSpec};
use faultline_cluster::zk::session_client::{SessionClient, SessionSpec};
use faultline_engine::clock::ClockProfile;
use faultline_engine::disk::DiskProfile;
use faultline_engine::kernel::{HostSpec, ProcessSpec, RestartPolicy, SimulationSpec};
use faultline_engine::net::netem::{Loss, Netem, Ppm};
use faultline_engine::net::tcp::TcpConfig;
use faultline_engine::net::topology::{LinkProfile, Site, SiteGraph};
use faultline_scenario::Scenario;
use faultline_scenario::cleanup::has_compaction;
use faultline_scenario::cluster::{Kafka, Quorum};
use faultline_scenario::deployment::{Deployment, Process, ProcessKind};
use faultline_scenario::mirror::{Mirror, late_partitions};
use faultline_scenario::scenario::Restart;
use faultline_scenario::workload::Workload;
use faultline_types::defect::{Defect, Defects};
use faultline_types::id::{
    Address, BrokerId, ClusterId, Group, HostId, ProcessId, Sid, Topic, TopicId, TopicPartition, ValueId,
};
use faultline_types::kafka::config::{BrokerConfig, ProducerConfig};
use faultline_types::kafka::connect::MirrorConfig;
use faultline_types::kafka::kraft::config::QuorumConfig;
use faultline_types::kafka::kraft::voters::{Directory, Voters};
use faultline_types::kafka::migration::{self, NodeMode};
use faultline_types::kafka::profile::ClientProfile;
use faultline_types::kafka::transaction::TransactionalId;
use faultline_types::kafka::transaction::workload::{Transactions, Transform};
use faultline_types::ports::ZK_CLIENT_PORT;
use faultline_types::random::{Purpose, Random, named};
use faultline_types::time::{Instant, Span};

use crate::inject::netem;

/// Random spread of process start times, as in a configuration management run.
const START_SPREAD: Span = Span::from_ms(500);
/// Start delay of brokers. It gives the ensemble time to elect a leader, as the ordering of systemd units would.
const BROKERS_AFTER: Span = Span::from_secs(2);
/// Start delay of clients, long enough for the brokers to register.
const CLIENTS_AFTER: Span = Span::from_secs(6);
/// Time at which the topics exist, so that producers, consumers and MirrorMaker workers begin.
const TRAFFIC_AFTER: Span = Span::from_secs(10);
/// Longest random delay of the groups' start: the default `auto.commit.interval.ms`.
const GROUP_PHASE: Span = Span::from_secs(5);
/// Part of the warm-up that is kept for a group's first rebalance. Several members wait for two initial rebalance delays
/// of 3 s, after the creation of the offsets topic.
const GROUP_FORMS: Span = Span::from_secs(10);
/// Start delay of a guest that is a client, so that the other guests already listen.
const GUEST_CLIENTS_AFTER: Span = Span::from_secs(1);

/// Returns the simulation of a scenario before its first event.
pub(crate) fn simulation(scenario: &Scenario, deployment: &Deployment, seed: u64) -> SimulationSpec<Node> {
    let views: Vec<View> = scenario.cluster_ids().map(|cluster| View::new(scenario, deployment, cluster)).collect();
    let restart = match scenario.supervisor {
        Restart::After(span) => RestartPolicy::After(span),
        Restart::Never => RestartPolicy::Never,
    };
    let node = |process: &Process| match &process.kind {
        ProcessKind::Mirror { mirror, .. } => {
            let mirror = &scenario.mirrors[*mirror];
            let spec = mirror_spec(scenario, &views, mirror);
            let mut worker = MirrorMaker::within(spec, scenario.mirror_context(mirror));
            discover_later(&mut worker, &late_partitions(scenario, mirror), Instant::ZERO + scenario.phases.warm_up);
            Node::MirrorMaker(Box::new(worker))
        }
        _ => views[usize::from(process.cluster.0)].node(process),
    };
    let (parts, wholes): (Vec<ProcessId>, Vec<ProcessId>) = deployment.combined().unzip();
    let (real, modelled): (Vec<_>, Vec<_>) =
        deployment.processes.iter().partition(|it| it.kind == ProcessKind::Application);
    let relays = real
        .into_iter()
        .map(|process| relay(&views[usize::from(process.cluster.0)].deployment, process.id, process.host, false));
    let processes = modelled.into_iter().map(|process| ProcessSpec {
        stream: Some(named(&process.name)),
        process: match crate::whole::is_whole(scenario) {
            true => Node::Guest(guest::in_place_of(process.id, &node(process))),
            false => node(process),
        },
        host: process.host,
        restart,
        start_at: start_at(&views[usize::from(process.cluster.0)].scenario, process, parts.contains(&process.id), seed),
        // A combined node starts with its controller, so the controller gets the broker's start-up time.
        start_up: if matches!(process.kind, ProcessKind::Broker { .. } | ProcessKind::Replacement { .. })
            || wholes.contains(&process.id)
        {
            scenario.broker_restart_time()
        } else if let ProcessKind::Mirror { mirror, .. } = process.kind {
            worker_start_up(scenario, &scenario.mirrors[mirror])
        } else {
            scenario.start_up
        },
    });
    SimulationSpec {
        seed,
        sites: sites(scenario),
        loopback: scenario.topology.loopback.delay,
        tcp: tcp(&scenario.tcp),
        hosts: scenario.topology.hosts.iter().map(host).collect(),
        processes: processes.chain(relays).collect(),
    }
}

/// Returns the process for a real client. It starts when the client sends its first request.
pub(crate) fn relay(deployment: &Deployment, id: ProcessId, host: HostId, is_live: bool) -> ProcessSpec<Node> {
    ProcessSpec {
        // Not the client's name, which need not be unique.
        stream: Some(named(&format!("relay {id}"))),
        process: Node::Relay(Relay::new(Arc::new(deployment.broker_addresses()), is_live)),
        host,
        restart: RestartPolicy::Never,
        start_at: Instant::MAX,
        start_up: (Span::ZERO, Span::ZERO),
    }
}

/// The scenario and deployment as seen from one cluster.
struct View {
    scenario: Scenario,
    deployment: Deployment,
    brokers: Addresses,
}

impl View {
    fn new(scenario: &Scenario, deployment: &Deployment, cluster: ClusterId) -> Self {
        let deployment = deployment.seen_from(cluster);
        let brokers = Arc::new(deployment.broker_addresses());
        Self { scenario: scenario.seen_from(cluster), deployment, brokers }
    }

    fn node(&self, process: &Process) -> Node {
        node(&self.scenario, &self.deployment, &self.brokers, process)
    }
}

/// Returns the first start time of a process: servers, then brokers, then clients, with some jitter. Standby processes
/// start only when a fault starts them.
fn start_at(scenario: &Scenario, process: &Process, is_part: bool, seed: u64) -> Instant {
    let is_client = matches!(process.kind, ProcessKind::Producer { .. } | ProcessKind::Consumer { .. });
    let waits = matches!(process.kind, ProcessKind::Mirror { mirror, .. } if scenario.mirrors[mirror].stands_by);
    // The broker of a combined node starts with its controller.
    if scenario.workload.stands_by && is_client || waits || is_part || awaits_operator(scenario, process) {
        return Instant::MAX;
    }
    let mut random = Random::new(seed, Purpose::Startup, named(&process.name));
    let base = match &process.kind {
        ProcessKind::ZooKeeper { sid } => {
            let server = scenario.cluster.zookeeper.servers.iter().find(|server| server.sid == *sid);
            server.map_or(Span::ZERO, |server| server.start)
        }
        ProcessKind::Controller { .. } => Span::ZERO,
        ProcessKind::Broker { .. } | ProcessKind::Replacement { .. } => BROKERS_AFTER,
        ProcessKind::Consumer { group: Some(_), .. } => CLIENTS_AFTER + group_phase(scenario, seed),
        ProcessKind::Admin
        | ProcessKind::Producer { .. }
        | ProcessKind::Consumer { .. }
        | ProcessKind::Session { .. } => CLIENTS_AFTER,
        ProcessKind::Mirror { .. } | ProcessKind::Application => TRAFFIC_AFTER,
        ProcessKind::Guest(guest) => {
            let Some(delay) = guest.start else { return Instant::MAX };
            let cluster = if scenario.cluster.has_kafka() { TRAFFIC_AFTER } else { Span::ZERO };
            cluster + delay + if guest.is_client { GUEST_CLIENTS_AFTER + scenario.start_up.1 } else { Span::ZERO }
        }
    };
    let at = Instant::ZERO + base + random.span(Span::ZERO, START_SPREAD);
    let (low, high) = scenario.start_up;
    if high > Span::ZERO { at + random.span(low, high) } else { at }
}

/// Returns a random delay for the start of all group members. Their heartbeats and automatic commits count from the
/// group's first rebalance, so a fault would otherwise meet them at the same point of their periods in every seed.
fn group_phase(scenario: &Scenario, seed: u64) -> Span {
    let longest = GROUP_PHASE.min(scenario.phases.warm_up.saturating_sub(TRAFFIC_AFTER + GROUP_FORMS));
    if !scenario.phases.random_timers || longest == Span::ZERO {
        return Span::ZERO;
    }
    Random::new(seed, Purpose::Startup, named("groups")).span(Span::ZERO, longest)
}

/// Returns whether a process stays down until an operator's step starts it.
pub(crate) fn awaits_operator(scenario: &Scenario, process: &Process) -> bool {
    match process.kind {
        ProcessKind::Broker { broker } => scenario.cluster.kafka.broker(broker).is_some_and(|it| it.stands_by),
        ProcessKind::Replacement { .. } => true,
        ProcessKind::Controller { .. } => scenario.cluster.kafka.migrates(),
        _ => false,
    }
}

pub(crate) fn node(scenario: &Scenario, deployment: &Deployment, brokers: &Addresses, process: &Process) -> Node {
    match &process.kind {
        ProcessKind::ZooKeeper { sid } => Node::ZooKeeper(server(scenario, deployment, process.host, *sid)),
        ProcessKind::Controller { node } => {
            let spec = controller_spec(scenario, &scenario.cluster.kafka, deployment, *node);
            crate::hosted::host(Node::Controller(Box::new(Controller::new(spec))), scenario)
        }
        ProcessKind::Broker { broker } | ProcessKind::Replacement { broker } => {
            crate::hosted::host(Node::Broker(self::broker(scenario, deployment, *broker)), scenario)
        }
        ProcessKind::Admin => Node::Admin(admin(scenario, deployment, brokers)),
        ProcessKind::Producer { ordinal, of, config, topics, keyless, transactions } => {
            let workload = &scenario.workload;
            let interval = workload.interval(*of);
            // Each producer writes to the partitions in round-robin order. Stagger the producers, so that each
            // partition receives evenly spaced writes.
            let partitions: Arc<[_]> = workload.partitions_in(topics).collect();
            let round = interval * partitions.len() as u64;
            let lag = round.scaled(u64::from(*ordinal), u64::from(*of));
            // Only a compacted topic looks at keys.
            let record_keys = (*keyless && has_compaction(scenario)).then_some(0).or(config.record_keys);
            let producer = Producer::new(ProducerSpec {
                config: Arc::new(ProducerConfig { record_keys, ..config.clone() }),
                bootstrap: brokers.clone(),
                partitions,
                creates_topics: workload.auto_create_topics,
                skew_ppm: workload.skew.ppm(),
                interval,
                jitter: Span::ZERO,
                record_size: workload.record_size,
                start_after: until_traffic(workload) + lag,
                client: u64::from(*ordinal) | origin_bits(scenario),
                defects: defects(scenario),
            });
            let producer = match transactions.as_deref().zip(process.transactional_id()) {
                Some((settings, id)) => {
                    producer.in_transactions(transactional(scenario, id, settings, config), Arc::new(settings.clone()))
                }
                None => producer,
            };
            let partitioner = || Partitioner::of(scenario.cluster.kafka.release());
            Node::Producer(if *keyless { producer.without_keys(partitioner()) } else { producer })
        }
        ProcessKind::Consumer { partitions, config, group, closes, ordinal, transform } => {
            let consumer = Consumer::new(ConsumerSpec {
                config: Arc::new(config.clone()),
                bootstrap: brokers.clone(),
                partitions: partitions.iter().copied().collect(),
                subscribed: group.clone().map_or(Subscribed::Manually, Subscribed::In),
                start_after: until_traffic(&scenario.workload),
                end_offsets_every: scenario.workload.end_offsets_every,
                defects: defects(scenario),
            });
            let consumer = match transform.as_deref().zip(process.transactional_id()) {
                Some((transform, id)) => {
                    consumer.transforming(transform_spec(scenario, brokers, *ordinal, transform, id))
                }
                None => consumer,
            };
            Node::Consumer(if *closes { consumer.closing_on_sigterm() } else { consumer })
        }
        ProcessKind::Mirror { .. } => unreachable!("a MirrorMaker worker is built from both of its clusters"),
        ProcessKind::Application => unreachable!("a real client gets a relay"),
        ProcessKind::Guest(_) => Node::Guest(Guest::new(process.id)),
        ProcessKind::Session { config } => Node::Session(SessionClient::new(SessionSpec {
            name: process.name.as_str().into(),
            servers: deployment.zookeeper_connect(&config.servers).into(),
            shuffle: config.shuffle,
            session_timeout: config.session_timeout,
            pause: config.pause,
            gives_up: !scenario.cluster.zookeeper.defects.has(Defect::ClientNeverGivesUp),
            thread_delay: thread_delay(scenario, process.host),
        })),
    }
}

fn transactional(
    scenario: &Scenario,
    id: TransactionalId,
    settings: &Transactions,
    config: &ProducerConfig,
) -> TxnClientSpec {
    let kafka = &scenario.cluster.kafka;
    let is_recent = kafka.release().is_none_or(|release| release.has("3.8.0"));
    let knows_abortable = is_recent && matches!(config.client, ClientProfile::Java | ClientProfile::FranzGo);
    TxnClientSpec { id, version: kafka.transaction_version_of(settings, config), knows_abortable }
}

/// Returns the output side of the consumer with this ordinal.
fn transform_spec(
    scenario: &Scenario,
    brokers: &Addresses,
    ordinal: u32,
    transform: &Transform,
    id: TransactionalId,
) -> TransformSpec {
    let workload = &scenario.workload;
    TransformSpec {
        producer: ClientSpec {
            number: ClientId(1),
            config: Arc::new(transform.producer.clone()),
            bootstrap: brokers.clone(),
            partitions: workload.partitions_in(&[transform.to]).collect(),
            defects: defects(scenario),
        },
        transactional: transactional(scenario, id, &transform.transactions, &transform.producer),
        transactions: Arc::new(transform.transactions.clone()),
        mistake: transform.mistake,
        client: u64::from(workload.producer_count() + ordinal) | origin_bits(scenario),
        record_size: workload.record_size,
    }
}

/// Returns the id bits that distinguish this cluster's producers when records of several clusters share a topic.
pub fn origin_bits(scenario: &Scenario) -> u64 {
    let meet = scenario.mirrors.iter().any(Mirror::keeps_names);
    if meet { u64::from(scenario.cluster_id.0) << ValueId::BITS_OF_CLUSTER } else { 0 }
}

/// Returns the shortest and the longest time that a restarted worker needs to start.
fn worker_start_up(scenario: &Scenario, mirror: &Mirror) -> (Span, Span) {
    let mean = MirrorConfig::ms(mirror.config.connect.deployment_start_up_ms);
    if mean == Span::ZERO { scenario.start_up } else { (mean * 2 / 3, mean * 4 / 3) }
}

fn mirror_spec(scenario: &Scenario, views: &[View], mirror: &Mirror) -> MirrorSpec {
    let [source, target] = [mirror.from, mirror.to].map(|cluster| &views[usize::from(cluster.0)]);
    let connect = &mirror.config.connect;
    let heartbeats = TopicPartition { topic: Topic::HEARTBEATS, partition: 0 };
    let heartbeats = connect.copies_heartbeats().then_some(heartbeats);
    // If the opposite direction is mirrored too, its workers form their own group with their own tasks, simulated as
    // separate processes.
    let is_both_ways = scenario.mirrors.iter().any(|other| (other.from, other.to) == (mirror.to, mirror.from));
    let purpose = if is_both_ways { "mm2-heartbeats" } else { "mm2" };
    let client_version = scenario.client_release_of_mirror(mirror).map(|release| release.to_string());
    let has_quiet_tails = || target.scenario.cluster.kafka.release().is_none_or(|release| release.has("3.7.0"));
    MirrorSpec {
        group: Group(format!("{}-mm2", source.scenario.cluster_name).into()),
        opposite: Group(format!("{}-{purpose}", target.scenario.cluster_name).into()),
        config: Arc::new(MirrorConfig { client_version, ..mirror.config.clone() }),
        source: mirror.from,
        target: mirror.to,
        source_brokers: source.brokers.clone(),
        target_brokers: target.brokers.clone(),
        partitions: scenario.mirrored(mirror).0.into_iter().chain(heartbeats).collect(),
        groups: scenario.groups_of_mirror(mirror).into(),
        record_size: source.scenario.workload.record_size,
        defects: defects(&target.scenario),
        syncs_quiet_tails: mirror.config.clients_have("3.7.0").unwrap_or_else(has_quiet_tails),
    }
}

/// Returns the delay from a client's start to its first request. Standby clients need none, since the topics already
/// exist.
pub fn until_traffic(workload: &Workload) -> Span {
    if workload.stands_by { Span::ZERO } else { TRAFFIC_AFTER.saturating_sub(CLIENTS_AFTER) }
}

fn thread_delay(scenario: &Scenario, host: HostId) -> Span {
    scenario.topology.hosts[usize::from(host.0)].thread_delay
}

fn server(scenario: &Scenario, deployment: &Deployment, host: HostId, sid: Sid) -> Server {
    let zookeeper = &scenario.cluster.zookeeper;
    let ensemble: BTreeMap<Sid, ProcessId> = deployment.zookeepers().collect();
    Server::new(ServerSpec {
        sid,
        ensemble: Arc::new(ensemble),
        config: Arc::new(zookeeper.config.clone()),
        defects: zookeeper.defects,
        thread_delay: thread_delay(scenario, host),
    })
}

fn broker(scenario: &Scenario, deployment: &Deployment, id: BrokerId) -> Broker {
    let broker = Broker::new(broker_spec(scenario, &scenario.cluster.kafka, deployment, id));
    if scenario.phases.random_timers { broker.with_random_timer_phase() } else { broker }
}

/// Returns the configuration of a broker that has the version and properties of `kafka`. That is the scenario's own
/// cluster unless an operator has changed the broker.
pub(crate) fn broker_spec(scenario: &Scenario, kafka: &Kafka, deployment: &Deployment, id: BrokerId) -> BrokerSpec {
    let broker = kafka.broker(id).expect("the deployment lists the scenario's own brokers");
    BrokerSpec {
        config: Arc::new(with_preset(&broker.config, scenario)),
        zookeeper: deployment.zookeeper_connect(&broker.zookeeper_connect).into(),
        addresses: Arc::new(deployment.broker_addresses()),
        racks: racks(scenario),
        defects: kafka.defects,
        release: kafka.release(),
        quorum: raft(scenario, kafka, deployment, observer(scenario, id), &broker.config, Quorum::of_brokers)
            .filter(|_| kafka.is_kraft())
            .map(Arc::new),
        thread_delay: thread_delay(scenario, broker.host),
    }
}

/// Like [`broker_spec`], in a phase of a migration. Also returns the quorum that a ZooKeeper-mode broker joins.
pub(crate) fn broker_in_mode(
    scenario: &Scenario,
    kafka: &Kafka,
    deployment: &Deployment,
    id: BrokerId,
    mode: NodeMode,
) -> (BrokerSpec, Option<RaftSpec>) {
    let spec = broker_spec(scenario, kafka, deployment, id);
    let quorum = raft(scenario, kafka, deployment, id, &spec.config, Quorum::of_brokers);
    match mode {
        NodeMode::ZooKeeper => (spec, None),
        NodeMode::Migrating => (spec, quorum),
        NodeMode::Kraft => {
            let defects = migration::kraft_mode_defects(&kafka.version, spec.defects);
            let config =
                Arc::new(BrokerConfig { inter_broker_protocol_version: None, ..BrokerConfig::clone(&spec.config) });
            (BrokerSpec { config, zookeeper: Arc::new([]), defects, quorum: quorum.map(Arc::new), ..spec }, None)
        }
    }
}

/// Returns the migration properties of a controller.
pub(crate) fn driver_spec(deployment: &Deployment) -> DriverSpec {
    let zookeeper = deployment.zookeepers().map(|(_, process)| Address { process, port: ZK_CLIENT_PORT }).collect();
    DriverSpec { zookeeper, brokers: Arc::new(deployment.broker_addresses()) }
}

/// Like [`broker_spec`], for a KRaft controller.
pub(crate) fn controller_spec(
    scenario: &Scenario,
    kafka: &Kafka,
    deployment: &Deployment,
    node: BrokerId,
) -> ControllerSpec {
    // A scenario stores the controllers' options with every broker (`node_options`).
    let config = kafka.brokers.first().map(|broker| with_preset(&broker.config, scenario)).unwrap_or_default();
    ControllerSpec {
        raft: raft(scenario, kafka, deployment, node, &config, |quorum| &quorum.config)
            .expect("a controller has a quorum"),
        config: Arc::new(config),
        racks: racks(scenario),
        defects: kafka.defects,
    }
}

/// Returns a server's configuration, with the scenario's constraints and starting state in the form that it uses.
fn with_preset(config: &BrokerConfig, scenario: &Scenario) -> BrokerConfig {
    let internal_topics =
        faultline_types::opaque::store_topics(faultline_scenario::start::coordinators::fitted(scenario));
    BrokerConfig { start: None, preset: faultline_scenario::start::preset(scenario), internal_topics, ..config.clone() }
}

/// Returns the replica id for a broker's metadata fetches. On a combined node, it must differ from the controller's id,
/// which is a voter's id.
fn observer(scenario: &Scenario, broker: BrokerId) -> BrokerId {
    if scenario.cluster.kafka.is_controller(broker) { BrokerId(-1 - broker.0) } else { broker }
}

/// Returns the Raft settings of a voter or observer of the metadata quorum; `None` in ZooKeeper mode.
fn raft(
    scenario: &Scenario,
    kafka: &Kafka,
    deployment: &Deployment,
    me: BrokerId,
    config: &BrokerConfig,
    options: fn(&Quorum) -> &QuorumConfig,
) -> Option<RaftSpec> {
    let quorum = kafka.quorum.as_ref()?;
    let ms = |ms: u32| Span::from_ms(ms.into());
    Some(RaftSpec {
        me,
        controllers: Arc::new(deployment.controller_addresses()),
        bootstrap: match &quorum.bootstrap {
            Some(bootstrap) => bootstrap.clone().into(),
            None => quorum.controllers.iter().map(|controller| controller.id).collect(),
        },
        initial: quorum.initial.as_ref().map(|initial| Voters::new(initial.iter().copied(), Directory::FIRST)),
        config: Arc::new(options(quorum).clone()),
        rules: match kafka.migrates() {
            true => migration::rules(&kafka.version).in_cluster_of(migration::rules(&scenario.cluster.kafka.version)),
            false => kafka.kraft_release().rules().in_cluster_of(scenario.cluster.kafka.kraft_release().rules()),
        },
        defects: kafka.defects,
        setup_timeouts: (
            ms(config.socket_connection_setup_timeout_ms),
            ms(config.socket_connection_setup_timeout_max_ms),
        ),
    })
}

fn racks(scenario: &Scenario) -> Racks {
    let brokers = scenario.cluster.kafka.brokers.iter();
    Arc::new(brokers.filter_map(|broker| Some((broker.id, broker.config.rack.clone()?))).collect())
}

fn defects(scenario: &Scenario) -> Defects {
    scenario.cluster.kafka.defects
}

fn admin(scenario: &Scenario, deployment: &Deployment, brokers: &Addresses) -> AdminClient {
    let workload = &scenario.workload;
    let topics = workload.all_topics().filter(|_| !workload.auto_create_topics);
    let (plain, defined): (Vec<_>, Vec<_>) = topics
        .map(|topic| workload.definition(topic, TopicId::FIRST))
        .partition(|topic| topic.assignment.is_empty() && topic.properties.is_empty());
    let plain = plain.iter().map(|topic| (topic.topic, topic.partitions, topic.replication_factor));
    let spec = AdminSpec {
        bootstrap: brokers.clone(),
        zookeeper: deployment.zookeepers().map(|(_, process)| Address { process, port: ZK_CLIENT_PORT }).collect(),
        brokers_expected: scenario.cluster.kafka.initial_brokers().count(),
        topics: plain.chain(scenario.topics_of_mirrors()).collect(),
        start_after: Span::ZERO,
    };
    AdminClient::new(spec).with_topics(defined)
}

fn sites(scenario: &Scenario) -> SiteGraph {
    let topology = &scenario.topology;
    let mut graph = SiteGraph::new();
    let inside = inside(&topology.lan);
    let nodes: Vec<_> =
        topology.sites.iter().map(|name| graph.add_node(Site { name: name.as_str().into(), inside })).collect();
    for link in &topology.links {
        graph.add_edge(nodes[usize::from(link.from.0)], nodes[usize::from(link.to.0)], self::link(&link.netem));
    }
    graph
}

/// Returns the profile of a healthy link. Delay, uniform jitter, independent loss and rate use the engine's plain link,
/// which keeps streams in order. With any other option, the whole link behaves like netem, as it does in a fault.
pub(crate) fn link(wire: &faultline_scenario::netem::Netem) -> LinkProfile {
    let wire = netem(wire);
    let loss = match wire.loss {
        Loss::None => Some(Ppm::NEVER),
        Loss::Random(chance) if chance.correlation == Ppm::NEVER => Some(chance.probability),
        Loss::Random(_) | Loss::GilbertElliott { .. } | Loss::FourState { .. } => None,
    };
    // Compare all remaining fields at once, so that a netem option added in the future also makes the link a netem.
    let rest = Netem { delay: Span::ZERO, jitter: Span::ZERO, loss: Loss::None, rate: 0, ..wire };
    match loss {
        Some(loss) if rest == Netem::default() => {
            LinkProfile { delay: wire.delay, jitter: wire.jitter, loss, rate: wire.rate, ..LinkProfile::default() }
        }
        _ => LinkProfile { netem: Some(wire), ..LinkProfile::default() },
    }
}

/// Returns the profile of links within a site. These links share no bandwidth, so a rate limit applies to each host's
/// interface.
fn inside(wire: &faultline_scenario::netem::Netem) -> LinkProfile {
    let plain = link(wire);
    if plain.rate == 0 { plain } else { LinkProfile { netem: Some(netem(wire)), ..LinkProfile::default() } }
}

fn tcp(tcp: &faultline_scenario::scenario::Tcp) -> TcpConfig {
    TcpConfig {
        rto_min: tcp.rto_min,
        rto_max: tcp.rto_max,
        rto_initial: tcp.rto_initial,
        retries2: tcp.retries2,
        syn_retries: tcp.syn_retries,
        syn_linear_timeouts: tcp.syn_linear_timeouts,
        ..TcpConfig::default()
    }
}

fn host(host: &faultline_scenario::topology::Host) -> HostSpec {
    HostSpec {
        stream: Some(named(&host.name)),
        site: host.site.0,
        disk: DiskProfile {
            capacity: host.disk.capacity,
            block: host.disk.block,
            fsync: host.disk.fsync,
            fsync_jitter: host.disk.fsync_jitter * 2,
            read: host.disk.read,
            bandwidth: host.disk.bandwidth,
            write_back: host.disk.write_back,
        },
        thread_delay: host.thread_delay,
        clock: ClockProfile {
            offset_ns: host.clock.offset_ns,
            drift_ppb: host.clock.drift_ppm.saturating_mul(1_000),
            uptime: host.clock.uptime,
        },
        tcp: host.tcp.as_ref().map(tcp),
    }
}
