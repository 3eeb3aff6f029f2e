//! The brokers that a stop cuts off from a quorum that keeps its majority, because they list too few of its servers.

use std::collections::BTreeSet;

use faultline_scenario::cluster::Broker;
use faultline_scenario::start;
use faultline_types::id::BrokerId;

use super::Down;
use crate::subject::Subject;

/// Returns those of the brokers that are `left` which lose their sessions while some servers are down.
pub(super) fn among(left: &BTreeSet<BrokerId>, cluster: &Subject, down: &Down) -> BTreeSet<BrokerId> {
    let is_stranded = if cluster.scenario.is_kraft() { loses_controller } else { loses_zookeeper };
    let brokers = cluster.scenario.cluster.kafka.initial_brokers().filter(|broker| left.contains(&broker.id));
    brokers.filter(|broker| is_stranded(broker, cluster, down)).map(|broker| broker.id).collect()
}

/// Returns whether no server in a broker's `zookeeper.connect` runs, for longer than its session can bear.
fn loses_zookeeper(broker: &Broker, cluster: &Subject, down: &Down) -> bool {
    // An idle client pings after a third of the timeout, so that much of it may have passed at the stop.
    let outlasts_session = down.servers_down_for >= broker.config.zookeeper_session_timeout() * 2 / 3;
    let state = start::of(&cluster.scenario);
    let is_lost = |sid| {
        outlasts_session && down.servers.contains(sid) || state.is_some_and(|it| it.stopped_servers.contains(sid))
    };
    !broker.zookeeper_connect.is_empty() && broker.zookeeper_connect.iter().all(is_lost)
}

/// Returns whether a broker may not find the next active controller. Any voter may be the active one at its stop.
fn loses_controller(broker: &Broker, cluster: &Subject, down: &Down) -> bool {
    let kafka = &cluster.scenario.cluster.kafka;
    // A new leader announces itself to the voters (`BeginQuorumEpoch`).
    if kafka.is_controller(broker.id) {
        return false;
    }

    // The successor may be a voter that the broker has no address of (`RaftControllerNodeProvider.idToNode`).
    let is_stopping = |id: &BrokerId| down.nodes.contains(id);
    if cluster.census.voter_lists.get(&broker.id).is_some_and(|listed| listed.iter().any(is_stopping)) {
        return true;
    }

    // Without a leader, it asks only its bootstrap servers (`KafkaRaftClient.maybeSendFetchToAnyBootstrap`).
    let Some(bootstrap) = kafka.quorum.as_ref().and_then(|quorum| quorum.bootstrap.as_ref()) else { return false };
    let stopped = cluster.census.stopped(&cluster.scenario);
    down.nodes.iter().any(|id| kafka.is_controller(*id))
        && bootstrap.iter().all(|id| is_stopping(id) || stopped.contains(id))
}
