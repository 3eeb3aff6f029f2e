//! Finds the times at which a client was itself cut off.
//!
//! A network fault has two sides, and its scope does not say which of them has failed. The cluster decides that: a
//! broker is on its *main side* while it reaches a majority of the voters and half of the brokers. Kafka has no reason
//! to replace such a broker, so no setting helps a client that cannot reach it, and that client is cut off. A client
//! that only misses brokers off the main side waits for a failover, which is the cluster's job.

use std::collections::{BTreeMap, BTreeSet};
use std::sync::Arc;

use faultline_types::id::{FaultId, HostId};
use faultline_types::observation::{FaultClass, FaultScope};
use faultline_types::time::{Instant, Span};

use super::periods::Periods;

/// The longest time that a client gets to reconnect. With the default settings, a request or a connection attempt that
/// began just before the network healed times out after 30 s, and a back-off follows.
const MAX_RECONNECTION: Span = Span::from_secs(35);

/// The faults that have kept hosts from talking to each other.
#[derive(Clone, Debug, Default)]
pub(in crate::impact) struct Separations(Vec<Separation>);

#[derive(Clone, Debug)]
struct Separation {
    fault: FaultId,
    links: Arc<[(HostId, HostId)]>,
    from: Instant,
    /// [`Instant::MAX`] while it lasts.
    until: Instant,
}

/// The hosts of a cluster's servers. A host occurs once for each server on it.
pub(super) struct Servers {
    pub(super) brokers: Vec<HostId>,
    pub(super) voters: Vec<HostId>,
}

impl Separations {
    pub(in crate::impact) fn begin(&mut self, fault: FaultId, class: FaultClass, scope: &FaultScope, now: Instant) {
        // A slow link still carries every request, so the clients behind it remain the cluster's to serve.
        let separates = matches!(
            class,
            FaultClass::Cut | FaultClass::Flap | FaultClass::RouteLost | FaultClass::LinkDown | FaultClass::LossyLink
        );
        if separates {
            self.0.push(Separation { fault, links: scope.links.as_slice().into(), from: now, until: Instant::MAX });
        }
    }

    pub(in crate::impact) fn end(&mut self, fault: FaultId, now: Instant) {
        for separation in self.0.iter_mut().filter(|it| it.fault == fault) {
            separation.until = separation.until.min(now);
        }
    }

    /// Returns the times up to `now` at which each host was cut off or reconnecting. Omits hosts that never were.
    pub(super) fn cut_off(&self, servers: &Servers, now: Instant) -> BTreeMap<HostId, Periods> {
        let changes = BTreeSet::from_iter(self.0.iter().flat_map(|it| [it.from, it.until.min(now)]));
        let mut by_host: BTreeMap<HostId, Vec<(Instant, Instant)>> = BTreeMap::new();
        for (from, until) in changes.iter().zip(changes.iter().skip(1)) {
            for host in self.cut_off_at(*from, servers) {
                by_host.entry(host).or_default().push((*from, *until));
            }
        }

        let mut all = BTreeMap::new();
        for (host, periods) in by_host {
            // TCP doubles the time between retransmissions, so a short cut delays a client by at most its own length.
            let with_reconnection =
                |(from, until): (Instant, Instant)| (from, until + MAX_RECONNECTION.min(until - from));
            all.insert(host, Periods::union(Periods::union(periods).iter().map(with_reconnection).collect()));
        }
        all
    }

    fn cut_off_at(&self, at: Instant, servers: &Servers) -> BTreeSet<HostId> {
        // A TCP connection needs both directions.
        let mut unreachable: BTreeMap<HostId, BTreeSet<HostId>> = BTreeMap::new();
        for separation in self.0.iter().filter(|it| it.from <= at && at < it.until) {
            for (a, b) in separation.links.iter().filter(|(a, b)| a != b) {
                unreachable.entry(*a).or_default().insert(*b);
                unreachable.entry(*b).or_default().insert(*a);
            }
        }

        let mut cut_off = BTreeSet::new();
        for broker in &servers.brokers {
            let Some(missed) = unreachable.get(broker) else { continue };
            let reached = |hosts: &[HostId]| hosts.iter().filter(|host| !missed.contains(host)).count();
            let has_quorum = reached(&servers.voters) * 2 > servers.voters.len();
            if has_quorum && reached(&servers.brokers) * 2 >= servers.brokers.len() {
                cut_off.extend(missed);
            }
        }
        cut_off
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    fn at(second: u64) -> Instant {
        Instant::ZERO + Span::from_secs(second)
    }

    /// Returns the cut-off hosts among three that each have a broker and a client.
    fn cut_off(class: FaultClass, links: &[(u16, u16)], voters: &[u16]) -> Vec<u16> {
        let links = links.iter().map(|(from, to)| (HostId(*from), HostId(*to))).collect();
        let mut separations = Separations::default();
        separations.begin(FaultId(0), class, &FaultScope { links, ..FaultScope::default() }, at(10));

        let voters = voters.iter().copied().map(HostId).collect();
        let servers = Servers { brokers: [0, 1, 2].map(HostId).into(), voters };
        separations.cut_off(&servers, at(100)).into_keys().map(|host| host.0).collect()
    }

    #[test]
    fn only_the_smaller_side_is_cut_off_in_whichever_direction_packets_are_lost() {
        for class in [FaultClass::Cut, FaultClass::Flap, FaultClass::LinkDown, FaultClass::LossyLink] {
            assert_eq!(cut_off(class, &[(2, 0), (2, 1)], &[0, 1, 2]), [2]);
            assert_eq!(cut_off(class, &[(0, 2), (1, 2)], &[0, 1, 2]), [2]);
        }
        assert!(cut_off(FaultClass::SlowLink, &[(2, 0), (2, 1)], &[0, 1, 2]).is_empty());
    }

    #[test]
    fn both_ends_of_a_partial_partition_are_cut_off() {
        assert_eq!(cut_off(FaultClass::Cut, &[(0, 1)], &[0, 1, 2]), [0, 1]);
    }

    #[test]
    fn nobody_is_cut_off_from_a_cluster_without_a_main_side() {
        assert!(cut_off(FaultClass::Cut, &[(0, 1), (1, 2), (2, 0)], &[0, 1, 2]).is_empty());
        // The only voter is in the isolated site, and most brokers are not.
        assert!(cut_off(FaultClass::Cut, &[(2, 0), (2, 1)], &[2]).is_empty());
    }

    #[test]
    fn reconnecting_takes_no_longer_than_the_cut_or_a_request_timeout() {
        let (client, server) = (HostId(1), HostId(0));
        let scope = FaultScope { links: vec![(client, server)], ..FaultScope::default() };
        let mut separations = Separations::default();
        for (fault, from, until) in [(FaultId(0), 10, 15), (FaultId(1), 100, 200)] {
            separations.begin(fault, FaultClass::Cut, &scope, at(from));
            separations.end(fault, at(until));
        }

        let cut_off = separations.cut_off(&Servers { brokers: vec![server], voters: vec![server] }, at(300));
        assert_eq!(Vec::from_iter(cut_off[&client].iter()), [(at(10), at(20)), (at(100), at(235))]);
    }
}
