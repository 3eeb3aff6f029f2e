//! Recognises the faults that strand a leader.
//!
//! A leader is *stranded* when its followers cannot fetch from it while it still reaches the controller. Kafka then
//! shrinks the ISR to that leader instead of replacing it, so all producers stall for as long as the fault lasts. The
//! fault touches one host and the outage is real, so it misses a limit unless the user has accepted it.

use faultline_types::id::{HostId, ProcessId};
use faultline_types::observation::FaultClass;
use faultline_types::ports::{CONTROLLER_PORT, KAFKA_PORT, ZK_CLIENT_PORT};
use faultline_types::time::Span;

use crate::Scenario;
use crate::deployment::Deployment;
use crate::fault::Fault;
use crate::fault::scope::hits_connection;

/// Returns the hosts of the brokers whose leaders a fault strands for long enough to shrink their ISRs. `links` are
/// those of the fault's scope.
pub fn stranded_hosts(
    fault: &Fault,
    duration: Span,
    links: &[(HostId, HostId)],
    scenario: &Scenario,
    deployment: &Deployment,
) -> Vec<HostId> {
    let kafka = &scenario.cluster.kafka;
    let lag_ms = kafka.brokers.iter().map(|broker| u64::from(broker.config.replica_lag_time_max_ms)).min();
    let blocks = matches!(FaultClass::of(fault.kind()), FaultClass::Cut | FaultClass::RouteLost);
    if !blocks || lag_ms.is_none_or(|lag| duration <= Span::from_ms(lag)) {
        return Vec::new();
    }

    let host = |process: ProcessId| deployment.process(process).map(|it| it.host);
    let brokers = Vec::from_iter(kafka.initial_brokers().map(|broker| broker.host));
    let (voters, voter_port) = if kafka.is_kraft() {
        (Vec::from_iter(deployment.controllers().filter_map(|(_, process)| host(process))), CONTROLLER_PORT)
    } else {
        (Vec::from_iter(deployment.zookeepers().filter_map(|(_, process)| host(process))), ZK_CLIENT_PORT)
    };

    let connects = |client, server, port| !hits_connection(fault, |link| links.contains(&link), client, server, port);
    let mut stranded = Vec::new();
    for &leader in &brokers {
        let fetching = brokers.iter().filter(|follower| connects(**follower, leader, KAFKA_PORT)).count();
        let reached = voters.iter().filter(|voter| connects(leader, **voter, voter_port)).count();
        if fetching * 2 <= brokers.len() && reached * 2 > voters.len() {
            stranded.push(leader);
        }
    }
    stranded
}
