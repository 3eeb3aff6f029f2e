//! Faults of a run: when each was active, which processes it affected, and what it did to the network.

use std::collections::{BTreeMap, BTreeSet};

use faultline_analysis::impact::StepResult;
use faultline_analysis::timeline::metadata::is_step;
use faultline_scenario::deployment::Deployment;
use faultline_scenario::fault::{Fault, Mode, Ports};
use faultline_scenario::schedule::Schedule;
use faultline_scenario::topology::Topology;
use faultline_types::id::{FaultId, HostId};
use faultline_types::observation::{FaultScope, Observation, Observed};
use faultline_types::time::Instant;

use super::data::{FaultBand, LinkEffect, NetworkFault, SiteLink, StepBand, millis, seconds};
use crate::result::effects::steps;
use crate::text::incidents::Incident;

/// Collects the fault bands.
#[derive(Clone, Debug)]
pub(super) struct Faults {
    start: Instant,
    /// Host of each process.
    hosts: Vec<HostId>,
    /// Parameters of the scheduled faults, which observations carry only as text.
    scheduled: BTreeMap<FaultId, Fault>,
    bands: BTreeMap<FaultId, FaultBand>,
    /// Faults without a duration, such as a failover. Their end is observed before their beginning.
    instantaneous: BTreeSet<FaultId>,
}

impl Faults {
    pub(super) fn new(deployment: &Deployment, start: Instant) -> Self {
        let hosts = deployment.processes.iter().map(|process| process.host).collect();
        Self { start, hosts, scheduled: BTreeMap::new(), bands: BTreeMap::new(), instantaneous: BTreeSet::new() }
    }

    pub(super) fn set_schedule(&mut self, schedule: &Schedule) {
        self.scheduled = schedule.faults.iter().map(|timed| (timed.id, timed.fault.clone())).collect();
    }

    pub(super) fn observe(&mut self, seen: &Observed) {
        match &seen.what {
            Observation::FaultBegin { fault, name, text, scope } if !is_step(name) => {
                let at = seconds(seen.at, self.start);
                let band = FaultBand {
                    name: format!("{fault} {name}"),
                    text: text.to_string(),
                    incident: text.to_string(),
                    from: at,
                    to: at,
                    open: !self.instantaneous.contains(fault),
                    lanes: self.affected(scope),
                    network: network(self.scheduled.get(fault), name, scope),
                };
                self.bands.insert(*fault, band);
            }
            Observation::FaultEnd { fault } => {
                if let Some(band) = self.bands.get_mut(fault) {
                    (band.to, band.open) = (seconds(seen.at, self.start), false);
                } else {
                    self.instantaneous.insert(*fault);
                }
            }
            _ => {}
        }
    }

    fn affected(&self, scope: &FaultScope) -> Vec<u16> {
        let ends = scope.links.iter().flat_map(|(from, to)| [from, to]);
        let hosts: BTreeSet<&HostId> = scope.hosts.iter().chain(ends).collect();
        let is_affected = |(process, host): &(u16, &HostId)| {
            hosts.contains(host) || scope.processes.iter().any(|one| one.0 == *process)
        };
        (0..).zip(&self.hosts).filter(is_affected).map(|(process, _)| process).collect()
    }

    /// Returns the bands. A fault that never ended lasts until `end`.
    pub(super) fn finish(mut self, end: Instant, incidents: &[Incident]) -> Vec<FaultBand> {
        for incident in incidents {
            for id in &incident.ids {
                self.bands.entry(*id).and_modify(|band| band.incident.clone_from(&incident.clause));
            }
        }
        let end = seconds(end, self.start);
        self.bands.into_values().map(|band| if band.open { FaultBand { to: end, ..band } } else { band }).collect()
    }
}

/// Describes an operator's step. `start` is the end of the warm-up.
pub(super) fn step(step: &StepResult, start: Instant) -> StepBand {
    StepBand {
        name: format!("{} {}", step.id, step.kind),
        text: steps::description(step),
        planned: step.planned.map(|at| seconds(at, start)),
        ran: step.start.zip(step.duration).map(|(at, lasted)| (seconds(at, start), seconds(at + lasted, start))),
        outcome: step.status(),
    }
}

/// Lists the configured links between sites.
pub(super) fn site_links(topology: &Topology) -> Vec<SiteLink> {
    let name = |site| topology.site_name(site).to_owned();
    let links = topology.links.iter();
    links
        .map(|link| SiteLink { from: name(link.from), to: name(link.to), delay_ms: millis(link.netem.delay) })
        .collect()
}

/// Describes the lasting effect of a fault on the network. If the fault's parameters are unknown (`fault` is `None`),
/// `name` is used as the label.
fn network(fault: Option<&Fault>, name: &str, scope: &FaultScope) -> Option<NetworkFault> {
    if scope.links.is_empty() {
        return None;
    }

    let (kind, label) = match fault {
        // Connections are reset once; the link itself stays healthy.
        Some(Fault::ResetConnections(_)) => return None,
        Some(Fault::Cut { mode, .. } | Fault::Partition { mode, .. }) => match mode {
            Mode::Silent | Mode::Reset => (LinkEffect::Cut, "cut".to_owned()),
            Mode::Refuse => (LinkEffect::Filtered, "new connections refused".to_owned()),
            Mode::NewOnly => (LinkEffect::Filtered, "new connections dropped".to_owned()),
        },
        Some(Fault::Flap { .. }) => (LinkEffect::Cut, "cut (flapping)".to_owned()),
        Some(Fault::RouteLost { .. }) => (LinkEffect::Cut, "no route".to_owned()),
        Some(Fault::MtuHole { above, .. }) => (LinkEffect::Filtered, format!("packets over {above} B dropped")),
        Some(Fault::Impair { netem, .. }) => (LinkEffect::Slow, netem.text()),
        Some(Fault::FlowDelay { flows, delay, .. }) => {
            (LinkEffect::Slow, format!("delay +{delay} on {flows} of connections"))
        }
        Some(Fault::FlowLoss { flows, packets, .. }) => {
            (LinkEffect::Slow, format!("loss {packets} on {flows} of connections"))
        }
        _ if scope.silent => (LinkEffect::Cut, "cut".to_owned()),
        _ => (LinkEffect::Slow, name.to_owned()),
    };

    let ports = fault.and_then(Fault::route).and_then(|route| port_list(&route.ports));
    let (kind, label) = match ports {
        Some(ports) => (if kind == LinkEffect::Cut { LinkEffect::Filtered } else { kind }, format!("{label}, {ports}")),
        None => (kind, label),
    };

    let flap = match fault {
        Some(Fault::Flap { down, up, .. }) => Some((millis(*down) / 1_000.0, millis(*up) / 1_000.0)),
        _ => None,
    };
    Some(NetworkFault { kind, label, paths: paths(&scope.links), flap })
}

/// Formats a port filter as `port 9092` or `ports 2181, 2888`; `None` if it matches every port.
fn port_list(ports: &Ports) -> Option<String> {
    let ports: BTreeSet<_> = ports.src.iter().chain(&ports.dst).collect();
    let list: Vec<String> = ports.iter().map(ToString::to_string).collect();
    match &list[..] {
        [] => None,
        [only] => Some(format!("port {only}")),
        _ => Some(format!("ports {}", list.join(", "))),
    }
}

/// Groups senders that have the same receivers, so that a cut between sites takes linear space.
fn paths(links: &[(HostId, HostId)]) -> Vec<(Vec<u16>, Vec<u16>)> {
    let mut receivers: BTreeMap<u16, BTreeSet<u16>> = BTreeMap::new();
    for (from, to) in links {
        receivers.entry(from.0).or_default().insert(to.0);
    }

    let mut senders: BTreeMap<BTreeSet<u16>, Vec<u16>> = BTreeMap::new();
    for (from, to) in receivers {
        senders.entry(to).or_default().push(from);
    }
    senders.into_iter().map(|(to, from)| (from, to.into_iter().collect())).collect()
}

#[cfg(test)]
mod tests {
    use faultline_scenario::fault::Route;
    use faultline_scenario::netem::Netem;
    use faultline_types::id::Port;
    use faultline_types::time::Span;

    use super::*;

    #[test]
    fn a_network_fault_keeps_its_direction_and_severity() {
        let links = vec![(HostId(0), HostId(2)), (HostId(1), HostId(2))];
        let scope = FaultScope { links, ..FaultScope::default() };
        let route = || Route::mutual(Vec::new(), Vec::new());
        let describe = |fault: Fault| network(Some(&fault), "", &scope).map(|one| (one.kind, one.label, one.flap));
        let expect = |kind, label: &str| Some((kind, label.to_owned(), None));
        assert_eq!(paths(&scope.links), [(vec![0, 1], vec![2])]);
        assert_eq!(describe(Fault::cut(route())), expect(LinkEffect::Cut, "cut"));
        let ports = Ports { src: vec![Port(2181)], dst: vec![Port(2181)] };
        assert_eq!(describe(Fault::cut(Route { ports, ..route() })), expect(LinkEffect::Filtered, "cut, port 2181"));
        let netem = Netem::delay(Span::from_ms(80));
        assert_eq!(describe(Fault::Impair { route: route(), netem }), expect(LinkEffect::Slow, "delay +80ms"));
        let flap = Fault::Flap { route: route(), down: Span::from_secs(13), up: Span::from_secs(7) };
        assert_eq!(describe(flap).unwrap().2, Some((13.0, 7.0)));
        assert_eq!(describe(Fault::ResetConnections(route())), None);
    }
}
