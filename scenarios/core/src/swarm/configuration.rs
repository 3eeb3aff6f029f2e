//! Generates the cluster, settings and clients of a configuration.
//!
//! Producers always use `acks=all`, so that the invariants can treat any loss as a violation. One configuration in ten
//! enables unclean leader election; the invariants then allow the losses that it causes.

use faultline_types::id::{BrokerId, Group, HostId, Sid};
use faultline_types::kafka::config::{Acks, BrokerConfig, ConsumerConfig, OffsetReset, ProducerConfig, Text};
use faultline_types::kafka::dynamic_config::MIN_ISR;
use faultline_types::kafka::inter_broker_protocol::ProtocolVersion;
use faultline_types::options::OptionValue;
use faultline_types::random::{Purpose, Random, named};
use faultline_types::time::Span;
use faultline_types::zk::config::ClientCnxnSocket;

use super::layout::{self, Layout};
use super::{quorum, settings};
use crate::clients::idempotent_in_flight;
use crate::cluster::{Broker, ZooKeeperServer};
use crate::expect::{Bound, Gauge};
use crate::monitoring::Monitoring;
use crate::scenario::{Restart, Scenario};
use crate::workload::{ClientGroup, SessionConfig};

/// RNG streams of a configuration: for the cluster, its settings, and the clients.
const CLUSTER: u64 = 1;
const SETTINGS: u64 = 2;
const CLIENTS: u64 = 3;
const SESSIONS: u64 = 4;
const SUPERVISOR: u64 = 5;
/// A separate stream, so that this choice does not affect a configuration's other settings.
const UNCLEAN: u64 = 7;

/// Weights of 3, 4 and 5 voters.
pub(super) const ANY_VOTERS: [u64; 3] = [45, 25, 30];
/// The same where speed counts most. Every voter polls or pings twice a second.
pub(super) const FEW_VOTERS: [u64; 3] = [73, 12, 15];

/// Inter-broker protocol versions that differ in behaviour and imply no known bug.
const PROTOCOLS: [&str; 6] = ["2.1", "2.4", "2.6", "2.7-IV1", "2.8", "3.2"];
/// Partitions of `__consumer_offsets`. Kafka's default of 50 would only slow runs down.
const OFFSETS_PARTITIONS: u32 = 3;
/// Time for a controller election, leader elections and the ISR changes that follow.
const AFTERMATH: Span = Span::from_secs(2);
/// Time from the ensemble's first leader until there is a controller and all brokers serve.
const FIRST_CONTROLLER: Span = Span::from_secs(10);
/// Interval between the writes of a ZooKeeper client application.
const SESSION_PAUSE: (Span, Span) = (Span::from_ms(50), Span::from_secs(2));

/// Applies the generated configuration of `config_number` to `scenario`. `voters` has the weights of 3, 4 and 5 voters.
pub(super) fn generate(scenario: &mut Scenario, config_number: u64, voters: [u64; 3]) {
    let Some(quorum) = scenario.cluster.kafka.quorum.take_if(|_| !scenario.cluster.zookeeper.servers.is_empty()) else {
        return generate_in_one_mode(scenario, config_number, voters);
    };
    generate_in_one_mode(scenario, config_number, voters);
    scenario.cluster.kafka.quorum = Some(quorum);
    super::migration::place_controllers(scenario, config_number);
}

fn generate_in_one_mode(scenario: &mut Scenario, config_number: u64, voters: [u64; 3]) {
    let stream = |entity| Random::new(config_number, Purpose::World, entity);
    let mut random = stream(CLUSTER);
    // Include tiny clusters: a lone broker wins every election, so it races with itself most often.
    let sizes = [1, 2, 3, 4, 5, 6][random.weighted(&[8, 12, 28, 32, 12, 8])];
    let brokers = if scenario.cluster.has_kafka() { sizes } else { 0 };
    let servers = [3, 4, 5][random.weighted(&voters)];
    // One or two voters tolerate no failure, but are common in tests and while a quorum is built up.
    let mut tiny = stream(named("tiny quorum"));
    let is_tiny = voters == FEW_VOTERS && scenario.is_kraft() && tiny.chance(1, 7);
    let servers = if is_tiny { tiny.within(1, 2) as usize } else { servers };
    // The first brokers may also be the controllers, so that one fault hits both roles.
    let has_combined = voters == FEW_VOTERS && scenario.is_kraft() && stream(named("combined nodes")).chance(1, 5);
    let combined = if has_combined { servers.min(brokers) } else { 0 };
    let layout = layout::generate(scenario, brokers, servers - combined, &mut random);
    let mut random = stream(SETTINGS);
    if let Some(quorum) = &mut scenario.cluster.kafka.quorum {
        quorum::generate(quorum, &layout.brokers[..combined], &layout.servers, &mut random);
    } else {
        place_servers(scenario, &layout);
        zookeeper_settings(scenario, &mut random);
    }
    if brokers > 0 {
        let mut config = broker_settings(scenario, brokers as u32, &mut random);
        if scenario.cluster.kafka.is_kraft() {
            quorum::forget_zookeeper(&mut config);
        }
        config.unclean_leader_election_enable = stream(UNCLEAN).chance(1, 10);
        scenario.workload.replication_factor = config.default_replication_factor as u16;
        for topic in &mut scenario.workload.named_topics {
            // These fit only the scenario's own brokers.
            (topic.replication_factor, topic.assignment) = (scenario.workload.replication_factor, Vec::new());
            topic.properties.remove(MIN_ISR);
        }
        place_brokers(scenario, &layout, &config);
        clients(scenario, &layout, &mut stream(CLIENTS));
    }
    sessions(scenario, &layout, &mut stream(SESSIONS));
    supervisor(scenario, &mut stream(SUPERVISOR));
    scenario.phases.warm_up = warm_up(scenario);
    scenario.phases.quiet_hold = hold(scenario);
    scenario.monitoring = Monitoring { hosts: None, ..scenario.monitoring.clone() };
    let fits = |(gauge, bound): &mut (Gauge, Bound)| match gauge {
        Gauge::Brokers => {
            *bound = Bound::exactly(brokers as u64);
            true
        }
        Gauge::ZooKeeperServing => {
            *bound = Bound::exactly(servers as u64);
            true
        }
        Gauge::ControllersSeenFrom(_) => false,
        _ => true,
    };
    // Drop the limit on losses: the invariants derive from the generated settings which losses are allowed.
    scenario.expect.permitted_losses = None;
    scenario.expect.steady_state.retain_mut(fits);
    // Drop `at_end`, since voters can lose their disks or be removed. The recovery invariants check the same
    // conditions, and allow for lost metadata and for a quorum that cannot elect a leader.
    scenario.expect.at_end.clear();
}

fn place_servers(scenario: &mut Scenario, layout: &Layout) {
    let start =
        |index: usize| scenario.cluster.zookeeper.servers.get(index).map(|server| server.start).unwrap_or_default();
    let server = |(index, host): (usize, &HostId)| ZooKeeperServer {
        sid: Sid(index as u8 + 1),
        host: *host,
        start: start(index),
    };
    scenario.cluster.zookeeper.servers = layout.servers.iter().enumerate().map(server).collect();
}

fn zookeeper_settings(scenario: &mut Scenario, random: &mut Random) {
    let config = &mut scenario.cluster.zookeeper.config;
    settings::pick(config, &["tickTime"], random);
    (config.init_limit, config.sync_limit) = *random.pick(&[(10, 5), (10, 5), (5, 2), (20, 10)]);
    // With a short commit log, a returning server gets a full snapshot.
    settings::pick(config, &["commitLogCount", "snapCount"], random);
}

fn broker_settings(scenario: &Scenario, brokers: u32, random: &mut Random) -> BrokerConfig {
    let kafka = &scenario.cluster.kafka;
    let mut config = kafka.brokers.first().map(|broker| broker.config.clone()).unwrap_or_default();
    let max_factor = u64::from(brokers.min(5));
    let replicas = random.within(max_factor.min(2), max_factor) as u32;
    // Operators usually require at least a majority; lower values exercise the invariants' preconditions.
    let min_isr = match random.weighted(&[30, 45, 25]) {
        0 => random.within(1, replicas.into()) as u32,
        1 => (replicas / 2 + 1).min(replicas),
        _ => (replicas - 1).max(1),
    };
    config.default_replication_factor = replicas;
    config.min_insync_replicas = min_isr;
    config.offsets_topic_replication_factor = replicas;
    config.offsets_topic_num_partitions = OFFSETS_PARTITIONS;
    config.num_partitions = scenario.workload.partitions.into();
    // The current default, the default before 2.5, and other values. The shorter the session, the more faults outlast
    // it.
    let session = *random.pick(&[18_000, 18_000, 6_000, 6_000, 6_000, 9_000, 30_000]);
    config.zookeeper_session_timeout_ms = session;
    config.zookeeper_connection_timeout_ms = Some(session);
    settings::pick(&mut config, &["replica.lag.time.max.ms", "num.replica.fetchers"], random);
    settings::pick(
        &mut config,
        &["replica.high.watermark.checkpoint.interval.ms", "log.flush.interval.messages"],
        random,
    );
    config.auto_leader_rebalance_enable = random.chance(3, 4);
    // Frequent preferred leader elections move leadership without a crash.
    settings::pick(&mut config, &["leader.imbalance.check.interval.seconds"], random);
    config.controlled_shutdown_enable = random.chance(4, 5);
    config.zookeeper_client_cnxn_socket = *random.pick(&[ClientCnxnSocket::Nio, ClientCnxnSocket::Netty]);
    config.inter_broker_protocol_version = protocol(scenario, random);
    config
}

/// Picks an inter-broker protocol version: the default, or an older one in which all enabled bugs can exist.
fn protocol(scenario: &Scenario, random: &mut Random) -> Option<ProtocolVersion> {
    let newest = ProtocolVersion::newest_with(scenario.cluster.kafka.defects);
    let known = PROTOCOLS.iter().filter_map(|text| ProtocolVersion::parse(text).ok());
    let possible: Vec<ProtocolVersion> = known.filter(|version| *version <= newest).collect();
    let old = random.chance(2, 5);
    (old && !possible.is_empty()).then(|| *random.pick(&possible))
}

fn place_brokers(scenario: &mut Scenario, layout: &Layout, config: &BrokerConfig) {
    let sids: Vec<Sid> = scenario.cluster.zookeeper.servers.iter().map(|server| server.sid).collect();
    let broker = |(index, host): (usize, &HostId)| {
        let id = index as i32 + 1;
        let rack = scenario.topology.site_name_of(*host).to_owned();
        let config = BrokerConfig { broker_id: id, rack: Some(Text(rack)), ..config.clone() };
        Broker {
            id: BrokerId(id),
            host: *host,
            zookeeper_connect: sids.clone(),
            config,
            replacement: None,
            stands_by: false,
        }
    };
    scenario.cluster.kafka.brokers = layout.brokers.iter().enumerate().map(broker).collect();
    crate::bootstrap::clear(&mut scenario.workload);
}

fn clients(scenario: &mut Scenario, layout: &Layout, random: &mut Random) {
    let workload = &mut scenario.workload;
    workload.admin = layout.clients[0];
    workload.auto_create_topics = false;
    workload.stands_by = false;
    // Lag monitors poll log end offsets constantly.
    let ends = *random.pick(&[None, None, Some(2_000), Some(500)]);
    workload.end_offsets_every = ends.map(Span::from_ms);
    let template = workload.producers.first().map(|group| group.config.clone()).unwrap_or_default();
    let producers = random.within(2, 4);
    let host = |random: &mut Random| *random.pick(&layout.clients);
    workload.producers =
        (0..producers).map(|_| ClientGroup::new(host(random), 1, producer(&template, random))).collect();
    let template = workload.consumers.first().map(|group| group.config.clone()).unwrap_or_default();
    // Members that shared the template's instance id would fence each other.
    let earliest = ConsumerConfig { auto_offset_reset: OffsetReset::Earliest, group_instance_id: None, ..template };
    // One standalone consumer reads everything, whatever happens to the group.
    let alone = ConsumerConfig { group_protocol: Default::default(), group_remote_assignor: None, ..earliest.clone() };
    let alone = ClientGroup::new(host(random), 1, alone);
    workload.consumers = vec![alone];
    if random.chance(1, 2) {
        let mut config = member(earliest, random);
        scenario.cluster.kafka.drop_unsupported_options(&mut config);
        let group = Some(Group("readers".into()));
        let members = random.within(2, 3);
        workload.consumers.extend(
            (0..members)
                .map(|_| ClientGroup { group: group.clone(), ..ClientGroup::new(host(random), 1, config.clone()) }),
        );
    }
}

pub(super) fn producer(template: &ProducerConfig, random: &mut Random) -> ProducerConfig {
    let idempotent = random.chance(1, 2);
    let in_flight = *random.pick(&[1, 1, 2, 5]);
    let in_flight = if idempotent { idempotent_in_flight(template.client).min(in_flight) } else { in_flight };
    let (delivery, request) = *random.pick(&[(120_000, 30_000), (120_000, 30_000), (30_000, 10_000), (15_000, 5_000)]);
    ProducerConfig {
        acks: Acks::All,
        enable_idempotence: idempotent,
        max_in_flight_requests_per_connection: in_flight,
        delivery_timeout_ms: delivery,
        request_timeout_ms: request,
        linger_ms: *random.pick(&[0, 0, 5, 50]),
        ..template.clone()
    }
}

/// Generates a group member's configuration. Short timeouts exercise more of the group protocol.
pub(super) fn member(template: ConsumerConfig, random: &mut Random) -> ConsumerConfig {
    ConsumerConfig {
        session_timeout_ms: *random.pick(&[45_000, 10_000, 6_000]),
        max_poll_interval_ms: *random.pick(&[60_000, 30_000]),
        enable_auto_commit: random.chance(1, 2),
        auto_commit_interval_ms: *random.pick(&[5_000, 1_000]),
        ..template
    }
}

/// Spreads the existing ZooKeeper clients over the client hosts, each connecting to the whole ensemble. If there are no
/// such clients, adds some in a share of the configurations: brokers alone write so little that few writes are in
/// flight during a fault.
fn sessions(scenario: &mut Scenario, layout: &Layout, random: &mut Random) {
    let sids: Vec<Sid> = scenario.cluster.zookeeper.servers.iter().map(|server| server.sid).collect();
    if sids.is_empty() {
        return;
    }
    let sessions = &mut scenario.workload.sessions;
    if sessions.is_empty() && random.chance(1, 3) {
        let pause = Span::from_ms(random.log_uniform(SESSION_PAUSE.0.as_ms(), SESSION_PAUSE.1.as_ms()));
        let session_timeout = Span::from_ms(*random.pick(&[18_000, 6_000]));
        let config = SessionConfig { servers: Vec::new(), shuffle: true, session_timeout, pause };
        let group = ClientGroup::new(layout.clients[0], 1, config);
        sessions.extend(vec![group; random.within(1, 2) as usize]);
    }
    for (number, group) in sessions.iter_mut().enumerate() {
        group.host = layout.clients[number % layout.clients.len()];
        group.config.servers.clone_from(&sids);
    }
}

/// Returns the length of a configuration's warm-up, which is at least the scenario's. It allows for a failed first
/// election: servers that start during an election may neither join the elected leader nor elect another, until that
/// leader gives up after `initLimit` for lack of followers.
fn warm_up(scenario: &Scenario) -> Span {
    let config = &scenario.cluster.zookeeper.config;
    let init_limit = match scenario.cluster.kafka.kraft_quorum() {
        Some(_) => Span::ZERO,
        None => Span::from_ms(u64::from(config.init_limit) * u64::from(config.tick_time)),
    };

    // An ensemble that is split in halves takes that long, and a broker may just have given up on it.
    let servers = scenario.cluster.zookeeper.servers.len();
    let restart = match scenario.supervisor {
        Restart::After(delay) if servers > 2 && servers.is_multiple_of(2) => delay + scenario.start_up.1,
        _ => Span::ZERO,
    };
    scenario.phases.warm_up.max(scenario.start_up.1 + init_limit + restart + FIRST_CONTROLLER)
}

/// Returns how long a configuration must stay healthy, at most the scenario's `quiet_hold`. This is long enough for the
/// last abandoned session to expire (detected at the next tick) and for the consequences to settle.
pub fn hold(scenario: &Scenario) -> Span {
    let others = scenario.workload.sessions.iter().map(|group| group.config.session_timeout);
    let longest = others.chain(scenario.cluster.kafka.session_timeout()).max().unwrap_or(Span::ZERO);
    let tick = Span::from_ms(scenario.cluster.zookeeper.config.tick_time.into());
    scenario.phases.quiet_hold.min(longest + tick + AFTERMATH)
}

/// Picks the restart delay and start-up time: from nearly instant to longer than the peers' timeouts.
fn supervisor(scenario: &mut Scenario, random: &mut Random) {
    if let Restart::After(usual) = scenario.supervisor {
        scenario.supervisor = Restart::After(*random.pick(&[usual, usual, Span::from_ms(100), Span::from_secs(1)]));
    }
    let (low, high) = *random.pick(&[(0, 0), (100, 500), (1_000, 3_000), (2_000, 6_000)]);
    scenario.start_up = (Span::from_ms(low), Span::from_ms(high));
}
