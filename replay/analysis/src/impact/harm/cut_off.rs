//! Finds the times at which a client was itself cut off.
//!
//! A network fault has two sides, and its scope does not say which of them has failed. The cluster decides that: a
//! broker is on its *main side* while it reaches a majority of the voters and half of the brokers. Kafka has no reason
//! to replace such a broker, so no setting helps a client that cannot reach it, and that client is cut off. A client
//! that only misses brokers off the main side waits for a failover, which is the cluster's job.
//!
//! A fault that stops only some packets, or only new connections, cuts a client off only if the client's own traffic
//! does not show otherwise, and no other fault explains its stall.

use std::collections::{BTreeMap, BTreeSet};

use faultline_scenario::fault::Fault;
use faultline_scenario::fault::scope::hits_connection;
use faultline_types::id::HostId;
use faultline_types::ports::KAFKA_PORT;
use faultline_types::time::{Instant, Span};

use super::blocks::{Blocks, can_stall};
use super::faults::{FaultLog, Logged, Role};
use super::periods::Periods;
use crate::impact::STALL;

/// The longest time that a client gets to reconnect. With the default settings, a request or a connection attempt that
/// began just before the network healed times out after 30 s, and a back-off follows.
const MAX_RECONNECTION: Span = Span::from_secs(35);
/// The time within which a loss that is heavy enough to cut a client off has stalled one of its requests.
const ONSET: Span = Span::from_secs(5);

/// The hosts of a cluster's servers. A host occurs once for each server on it.
#[derive(Debug)]
pub(super) struct Servers {
    pub(super) brokers: Vec<HostId>,
    pub(super) voters: Vec<HostId>,
}

/// A fault that may keep hosts from talking to each other.
struct Separation<'a> {
    logged: &'a Logged,
    fault: Option<&'a Fault>,
    blocks: Blocks,
    /// The hosts whose clients kept working through it.
    spared: BTreeSet<HostId>,
}

impl<'a> Separation<'a> {
    /// `stalls` has the host and the start of every stall.
    fn new(logged: &'a Logged, fault: Option<&'a Fault>, stalls: &[(HostId, Instant)]) -> Self {
        let blocks = match fault {
            Some(fault) => Blocks::of(fault),
            None if logged.is_silent => Blocks::Everything,
            // Its ports and rates are unknown, and a guess must not excuse a stall.
            None => Blocks::Nothing,
        };

        let mut spared = logged.answered.clone();
        // Even a heavy loss lets a response through now and then, but it also stalls the client from its start.
        if blocks == Blocks::SomePackets {
            for (host, from) in stalls {
                if logged.from <= *from + STALL && *from <= logged.from + ONSET {
                    spared.remove(host);
                }
            }
        }
        Self { logged, fault, blocks, spared }
    }

    /// Returns whether it keeps a client from a broker on one of its links. `slowed` has the hosts whose stalls another
    /// fault can explain.
    fn cuts_off(&self, client: HostId, broker: HostId, slowed: &BTreeSet<HostId>) -> bool {
        let has_link = |link| self.logged.has_link(link);
        let hits_port = self.fault.is_none_or(|fault| hits_connection(fault, has_link, client, broker, KAFKA_PORT));
        match self.blocks {
            Blocks::Nothing => false,
            Blocks::Everything => hits_port,
            Blocks::NewConnections | Blocks::SomePackets => {
                hits_port && !self.spared.contains(&client) && !slowed.contains(&client)
            }
        }
    }
}

/// Returns the times up to `now` at which each host was cut off or reconnecting. Omits hosts that never were.
/// `stalls` has the host and the start of every stall.
pub(super) fn periods(
    log: &FaultLog,
    servers: &Servers,
    stalls: &[(HostId, Instant)],
    now: Instant,
) -> BTreeMap<HostId, Periods> {
    let slow = log.in_role(Role::Slows).filter(|(_, fault)| fault.is_none_or(can_stall));
    let mut slowdowns = Vec::from_iter(slow.map(|(logged, _)| logged));
    let mut separations = Vec::new();
    for (logged, fault) in log.in_role(Role::Separates) {
        let separation = Separation::new(logged, fault, stalls);
        match fault {
            // A link with a light loss may have a delay too.
            Some(fault) if separation.blocks == Blocks::Nothing => {
                if can_stall(fault) {
                    slowdowns.push(logged);
                }
            }
            _ => separations.push(separation),
        }
    }

    let all_faults = separations.iter().map(|it| it.logged).chain(slowdowns.iter().copied());
    let changes = BTreeSet::from_iter(all_faults.flat_map(|it| [it.from, it.until.min(now)]));
    let mut by_host: BTreeMap<HostId, Vec<(Instant, Instant)>> = BTreeMap::new();
    for (from, until) in changes.iter().zip(changes.iter().skip(1)) {
        for host in cut_off_at(*from, &separations, &slowed_at(*from, &slowdowns), servers) {
            by_host.entry(host).or_default().push((*from, *until));
        }
    }

    let mut all = BTreeMap::new();
    for (host, periods) in by_host {
        // TCP doubles the time between retransmissions, so a short cut delays a client by at most its own length.
        let with_reconnection = |(from, until): (Instant, Instant)| (from, until + MAX_RECONNECTION.min(until - from));
        all.insert(host, Periods::union(Periods::union(periods).iter().map(with_reconnection).collect()));
    }
    all
}

fn slowed_at(at: Instant, slowdowns: &[&Logged]) -> BTreeSet<HostId> {
    let mut hosts = BTreeSet::new();
    for slowdown in slowdowns.iter().filter(|it| it.is_active_at(at)) {
        hosts.extend(&slowdown.hosts);
        hosts.extend(slowdown.links.iter().flat_map(|(a, b)| [*a, *b]));
    }
    hosts
}

fn cut_off_at(
    at: Instant,
    separations: &[Separation<'_>],
    slowed: &BTreeSet<HostId>,
    servers: &Servers,
) -> BTreeSet<HostId> {
    // A fault of any port counts against a broker. That can only take it off the main side, so that its clients count.
    let mut unreachable: BTreeMap<HostId, BTreeSet<HostId>> = BTreeMap::new();
    let mut blocked_clients: BTreeMap<HostId, BTreeSet<HostId>> = BTreeMap::new();
    for separation in separations.iter().filter(|it| it.logged.is_active_at(at)) {
        for &(a, b) in separation.logged.links.iter().filter(|(a, b)| a != b) {
            // A TCP connection needs both directions.
            for (host, peer) in [(a, b), (b, a)] {
                unreachable.entry(host).or_default().insert(peer);
                if separation.cuts_off(peer, host, slowed) {
                    blocked_clients.entry(host).or_default().insert(peer);
                }
            }
        }
    }

    let mut cut_off = BTreeSet::new();
    for broker in &servers.brokers {
        let Some(clients) = blocked_clients.get(broker) else { continue };
        let missed = &unreachable[broker];
        let reached = |hosts: &[HostId]| hosts.iter().filter(|host| !missed.contains(host)).count();
        let has_quorum = reached(&servers.voters) * 2 > servers.voters.len();
        if has_quorum && reached(&servers.brokers) * 2 >= servers.brokers.len() {
            cut_off.extend(clients);
        }
    }
    cut_off
}

#[cfg(test)]
mod tests {
    use std::sync::Arc;

    use faultline_scenario::fault::{Mode, Ports, Route};
    use faultline_scenario::netem::Netem;
    use faultline_scenario::schedule::{Planned, Schedule};
    use faultline_scenario::units::Share;
    use faultline_types::observation::{FaultClass, FaultScope};
    use faultline_types::ports::ZK_CLIENT_PORT;

    use super::*;

    const SERVER: HostId = HostId(0);
    const CLIENT: HostId = HostId(1);

    fn at(second: u64) -> Instant {
        Instant::ZERO + Span::from_secs(second)
    }

    fn cut(mode: Mode) -> Fault {
        Fault::Cut { route: Route::default(), mode }
    }

    fn impair(netem: Netem) -> Fault {
        Fault::Impair { route: Route::default(), netem }
    }

    fn loss(percent: u32) -> Fault {
        impair(Netem::loss(Share::from_ppm(percent * 10_000)))
    }

    /// Returns the log of faults on the same links. Each comes with the seconds at which it begins and ends.
    fn log(faults: &[(Fault, u64, u64)], links: &[(u16, u16)]) -> FaultLog {
        let planned = faults.iter().map(|(fault, ..)| Planned::new(Span::ZERO, Span::ZERO, fault.clone()));
        let schedule = Arc::new(Schedule::new(planned.collect()));
        let mut log = FaultLog::default();
        log.set_schedule(schedule.clone());

        let links = links.iter().map(|(from, to)| (HostId(*from), HostId(*to))).collect();
        let scope = FaultScope { links, ..FaultScope::default() };
        for (timed, (_, from, until)) in schedule.faults.iter().zip(faults) {
            log.begin(timed.id, FaultClass::of(timed.fault.kind()), &scope, &[], at(*from));
            if *until < u64::MAX {
                log.end(timed.id, at(*until));
            }
        }
        log
    }

    /// Returns the cut-off hosts among three that each have a broker and a client.
    fn cut_off(fault: Fault, links: &[(u16, u16)], voters: &[u16]) -> Vec<u16> {
        let voters = voters.iter().copied().map(HostId).collect();
        let servers = Servers { brokers: [0, 1, 2].map(HostId).into(), voters };
        periods(&log(&[(fault, 10, 90)], links), &servers, &[], at(100)).into_keys().map(|host| host.0).collect()
    }

    /// Returns the times at which the only client was cut off from the only server, if its stall began at `stall`.
    fn of_client(log: &FaultLog, stall: u64) -> Vec<(Instant, Instant)> {
        let servers = Servers { brokers: vec![SERVER], voters: vec![SERVER] };
        let all = periods(log, &servers, &[(CLIENT, at(stall))], at(300));
        all.get(&CLIENT).into_iter().flat_map(Periods::iter).collect()
    }

    #[test]
    fn only_the_smaller_side_is_cut_off_in_whichever_direction_packets_are_lost() {
        let flap = Fault::Flap { route: Route::default(), down: Span::from_secs(5), up: Span::from_secs(1) };
        for fault in [cut(Mode::Silent), flap, loss(50), loss(100)] {
            assert_eq!(cut_off(fault.clone(), &[(2, 0), (2, 1)], &[0, 1, 2]), [2]);
            assert_eq!(cut_off(fault, &[(0, 2), (1, 2)], &[0, 1, 2]), [2]);
        }
        for fault in [impair(Netem::delay(Span::from_secs(20))), loss(19)] {
            assert!(cut_off(fault, &[(2, 0), (2, 1)], &[0, 1, 2]).is_empty());
        }
    }

    #[test]
    fn both_ends_of_a_partial_partition_are_cut_off() {
        assert_eq!(cut_off(cut(Mode::Silent), &[(0, 1)], &[0, 1, 2]), [0, 1]);
    }

    #[test]
    fn nobody_is_cut_off_from_a_cluster_without_a_main_side() {
        assert!(cut_off(cut(Mode::Silent), &[(0, 1), (1, 2), (2, 0)], &[0, 1, 2]).is_empty());
        // The only voter is in the isolated site, and most brokers are not.
        assert!(cut_off(cut(Mode::Silent), &[(2, 0), (2, 1)], &[2]).is_empty());
    }

    #[test]
    fn a_cut_of_some_ports_counts_only_if_it_stops_the_clients_requests_or_responses() {
        for (src, dst, link, expected) in [
            (vec![], vec![KAFKA_PORT], (1, 0), true),
            (vec![KAFKA_PORT], vec![], (0, 1), true),
            (vec![], vec![KAFKA_PORT], (0, 1), false),
            (vec![ZK_CLIENT_PORT], vec![ZK_CLIENT_PORT], (1, 0), false),
        ] {
            let fault = Fault::cut(Route { ports: Ports { src, dst }, ..Route::default() });
            assert_eq!(!of_client(&log(&[(fault, 10, 90)], &[link]), 10).is_empty(), expected);
        }
    }

    #[test]
    fn a_client_whose_requests_pass_a_fault_is_not_cut_off() {
        let is_cut_off = |fault: Fault, (broker, sent), stall: u64| {
            let mut log = log(&[(fault, 10, u64::MAX)], &[(1, 0)]);
            log.on_response(CLIENT, broker, at(13) - at(sent), at(13));
            !of_client(&log, stall).is_empty()
        };

        for fault in [cut(Mode::Refuse), loss(50)] {
            assert!(!is_cut_off(fault.clone(), (SERVER, 12), 30));
            assert!(is_cut_off(fault.clone(), (SERVER, 9), 30), "the request was sent before the fault");
            assert!(is_cut_off(fault, (HostId(2), 12), 30), "the response took another link");
        }
        assert!(!is_cut_off(cut(Mode::Refuse), (SERVER, 12), 10));
        assert!(is_cut_off(loss(50), (SERVER, 12), 10));
    }

    #[test]
    fn a_partial_fault_excuses_no_time_that_a_slow_link_explains() {
        let with_delay =
            |fault, ms| log(&[(fault, 10, 90), (impair(Netem::delay(Span::from_ms(ms))), 10, 80)], &[(1, 0)]);
        assert_eq!(of_client(&with_delay(loss(50), 20_000), 10), [(at(80), at(100))]);
        assert_eq!(of_client(&with_delay(loss(50), 100), 10), [(at(10), at(125))]);
        assert_eq!(of_client(&with_delay(loss(100), 20_000), 10), [(at(10), at(125))]);
    }

    #[test]
    fn a_fault_with_unknown_ports_and_rates_excuses_nothing() {
        let mut log = log(&[(loss(100), 10, 90)], &[(1, 0)]);
        log.set_schedule(Arc::default());
        assert!(of_client(&log, 10).is_empty());
    }

    #[test]
    fn reconnecting_takes_no_longer_than_the_cut_or_a_request_timeout() {
        let log = log(&[(cut(Mode::Silent), 10, 15), (cut(Mode::Silent), 100, 200)], &[(1, 0)]);
        assert_eq!(of_client(&log, 10), [(at(10), at(20)), (at(100), at(235))]);
    }
}
