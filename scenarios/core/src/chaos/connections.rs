//! Random faults of single connections and ports, which leave the rest of a link intact.

use faultline_types::id::Port;
use faultline_types::ports::{CONTROLLER_PORT, KAFKA_PORT, ZK_CLIENT_PORT, ZK_ELECTION_PORT, ZK_QUORUM_PORT};
use faultline_types::random::Random;

use super::generate::{random_direction, to_clients, to_ensemble};
use super::targeting::Targeting;
use crate::fault::{Fault, HostSelector, Mode, Place, Ports, Route};
use crate::scenario::Scenario;
use crate::units::Share;

/// Percentage of connections that a fault hits. Two hosts have only a few, and some must stay intact.
const FLOWS: (u64, u64) = (20, 60);

pub(crate) fn flows(random: &mut Random) -> Share {
    Share::from_ppm(random.within(FLOWS.0, FLOWS.1) as u32 * 10_000)
}

/// Picks the route from a server to one kind of peer, with the port of its connections.
pub(super) fn route(scenario: &Scenario, targeting: &Targeting<'_>, random: &mut Random) -> (Route, Port) {
    let place = |host| Place::Host(HostSelector::Host(host));
    let is_kraft = scenario.is_kraft();
    match random.weighted(&[3, 4, 2, 1]) {
        0 => (to_ensemble(scenario, targeting, random), if is_kraft { CONTROLLER_PORT } else { ZK_CLIENT_PORT }),
        1 => {
            let own = Place::Host(HostSelector::Of(targeting.broker(random)));
            let brokers = scenario.cluster.kafka.brokers.iter().map(|broker| place(broker.host));
            (random_direction(vec![own], brokers.collect(), random), KAFKA_PORT)
        }
        2 => (to_clients(scenario, targeting, random), KAFKA_PORT),
        _ => {
            let voters = Vec::from_iter(scenario.ensemble().into_iter().map(|member| place(member.host)));
            let port = if is_kraft { CONTROLLER_PORT } else { *random.pick(&[ZK_QUORUM_PORT, ZK_ELECTION_PORT]) };
            (random_direction(vec![*random.pick(&voters)], voters, random), port)
        }
    }
}

/// Blocks the requests to a port or its responses, as a wrong firewall rule does.
pub(super) fn port_cut(scenario: &Scenario, targeting: &Targeting<'_>, random: &mut Random) -> Fault {
    let (route, port) = route(scenario, targeting, random);
    let (ports, mode) = if random.chance(1, 2) {
        (Ports { src: vec![port], dst: Vec::new() }, Mode::Silent)
    } else {
        (Ports { src: Vec::new(), dst: vec![port] }, *random.pick(&[Mode::Silent, Mode::Reset]))
    };
    Fault::Cut { route: Route { ports, ..route }, mode }
}
