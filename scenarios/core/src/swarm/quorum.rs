//! Generates the KRaft controllers of a configuration.

use faultline_types::id::{BrokerId, HostId};
use faultline_types::kafka::config::BrokerConfig;
use faultline_types::random::Random;

use crate::cluster::{Controller, Quorum};

/// First controller id, above all broker ids in a configuration.
const FIRST: i32 = 101;

/// Places a controller on each host and picks the quorum's settings. `combined` has the hosts of the first brokers, whose
/// ids their controllers share.
pub(super) fn generate(quorum: &mut Quorum, combined: &[HostId], dedicated: &[HostId], random: &mut Random) {
    let nodes = (1..).zip(combined).chain((FIRST..).zip(dedicated));
    let controllers = nodes.map(|(id, host)| Controller { id: BrokerId(id), host: *host });
    quorum.controllers = controllers.collect();
    (quorum.bootstrap, quorum.broker_config, quorum.misplaced) = (None, None, Vec::new());
    if let Some(initial) = &mut quorum.initial {
        *initial = quorum.controllers.iter().map(|controller| controller.id).collect();
    }
    let config = &mut quorum.config;
    // The defaults, and typical tunings for faster failover or a slow link.
    (config.election_timeout_ms, config.fetch_timeout_ms) =
        *random.pick(&[(1_000, 2_000), (1_000, 2_000), (500, 1_000), (2_000, 5_000)]);
    // The shorter the session, the more faults outlast it.
    (config.heartbeat_interval_ms, config.session_timeout_ms) =
        *random.pick(&[(2_000, 9_000), (2_000, 9_000), (1_000, 4_500), (2_000, 18_000)]);
    super::settings::pick(config, &["metadata.max.idle.interval.ms", "controller.quorum.append.linger.ms"], random);
}

/// Resets ZooKeeper-only broker options, so that they are not written to scenario files.
pub(super) fn forget_zookeeper(config: &mut BrokerConfig) {
    let BrokerConfig {
        zookeeper_session_timeout_ms,
        zookeeper_connection_timeout_ms,
        zookeeper_client_cnxn_socket,
        inter_broker_protocol_version,
        ..
    } = BrokerConfig::default();
    config.zookeeper_session_timeout_ms = zookeeper_session_timeout_ms;
    config.zookeeper_connection_timeout_ms = zookeeper_connection_timeout_ms;
    config.zookeeper_client_cnxn_socket = zookeeper_client_cnxn_socket;
    config.inter_broker_protocol_version = inter_broker_protocol_version;
}
