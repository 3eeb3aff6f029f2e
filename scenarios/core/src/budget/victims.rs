//! Chooses the hosts and sites of an incident, and redirects generated faults to them.

use std::collections::BTreeSet;

use faultline_types::id::{BrokerId, HostId};
use faultline_types::random::Random;

use super::FaultBudget;
use crate::Scenario;
use crate::deployment::{Deployment, Process, ProcessKind};
use crate::fault::{Fault, HostSelector, Place, ProcessSelector, Route, Victim};
use crate::topology::SiteId;

/// Number of brokers up to which a random one often leads any given topic.
const FEW_BROKERS: usize = 6;

/// The running servers of all clusters of a scenario.
pub(super) struct Servers<'a> {
    scenario: &'a Scenario,
    deployment: Deployment,
    processes: Vec<Process>,
}

const fn place(host: HostId) -> Place {
    Place::Host(HostSelector::Host(host))
}

const fn is_broker(process: &Process) -> bool {
    matches!(process.kind, ProcessKind::Broker { .. })
}

fn hosts_of<'a>(processes: impl IntoIterator<Item = &'a Process>) -> Vec<HostId> {
    Vec::from_iter(processes.into_iter().map(|process| process.host).collect::<BTreeSet<_>>())
}

impl<'a> Servers<'a> {
    pub(super) fn of(scenario: &'a Scenario) -> Self {
        let deployment = scenario.deployment();
        let standby = scenario.cluster.kafka.brokers.iter().filter(|broker| broker.stands_by);
        let standby: Vec<_> = standby.filter_map(|broker| deployment.broker(broker.id)).collect();
        let running = deployment.processes.iter().filter(|it| it.is_server() && !standby.contains(&it.id));
        Self { scenario, processes: running.cloned().collect(), deployment }
    }

    pub(super) fn hosts(&self) -> Vec<HostId> {
        hosts_of(&self.processes)
    }

    pub(super) fn sites(&self) -> Vec<SiteId> {
        self.scenario.topology.site_ids().filter(|site| !self.at(Place::Site(*site)).is_empty()).collect()
    }

    fn holds(&self, victim: Place, host: HostId) -> bool {
        victim == place(host) || victim == Place::Site(self.scenario.topology.hosts[usize::from(host.0)].site)
    }

    fn at(&self, victim: Place) -> Vec<&Process> {
        self.processes.iter().filter(|process| self.holds(victim, process.host)).collect()
    }

    pub(super) fn hosts_at(&self, victim: Place) -> Vec<HostId> {
        hosts_of(self.at(victim))
    }

    fn hosts_outside(&self, victim: Place, is_wanted: fn(&Process) -> bool) -> Vec<Place> {
        let outside = self.processes.iter().filter(|it| is_wanted(it) && !self.holds(victim, it.host));
        hosts_of(outside).into_iter().map(place).collect()
    }

    fn brokers(&self) -> impl Iterator<Item = &Process> {
        self.processes.iter().filter(|process| is_broker(process))
    }

    fn is_hit(&self, process: &Process, victims: &[Place]) -> bool {
        victims.iter().any(|victim| self.holds(*victim, process.host))
    }

    pub(super) fn brokers_at(&self, victims: &[Place]) -> Vec<BrokerId> {
        let id = |process: &Process| match process.kind {
            ProcessKind::Broker { broker } if self.is_hit(process, victims) => Some(broker),
            _ => None,
        };
        self.processes.iter().filter_map(id).collect()
    }

    /// Returns the hosts of the brokers outside the victims.
    pub(super) fn other_brokers(&self, victims: &[Place]) -> Vec<Place> {
        let others = self.brokers().filter(|broker| !self.is_hit(broker, victims));
        hosts_of(others).into_iter().map(place).collect()
    }

    /// Returns the loss of each of the victims' disks that no voter depends on.
    pub(super) fn lost_disks(&self, victims: &[Place]) -> Vec<Fault> {
        let mut faults = Vec::new();
        for broker in self.brokers().filter(|broker| self.is_hit(broker, victims)) {
            let fault = Fault::LoseDisk { process: self.selector(broker) };
            if self.suits(&fault, broker) {
                faults.push(fault);
            }
        }
        faults
    }

    /// Returns the largest single victims within a budget.
    pub(super) fn candidates(&self, budget: FaultBudget) -> Vec<Place> {
        if budget.sites > 0 {
            self.sites().into_iter().map(Place::Site).collect()
        } else {
            self.hosts().into_iter().map(place).collect()
        }
    }

    /// Picks sites and hosts that use up the budget.
    pub(super) fn choose(&self, budget: FaultBudget, random: &mut Random) -> Vec<Place> {
        let mut sites = self.sites();
        random.shuffle(&mut sites);
        let mut victims: Vec<Place> = sites.into_iter().take(budget.sites).map(Place::Site).collect();
        let mut hosts = self.hosts();
        hosts.retain(|host| !victims.iter().any(|site| self.holds(*site, *host)));
        random.shuffle(&mut hosts);
        let preferred = self.leader_of_a_topic(random);
        hosts.sort_by_key(|host| Some(*host) != preferred);
        victims.extend(hosts.into_iter().take(budget.hosts).map(place));
        victims
    }

    /// In a large cluster, usually picks the host of a leader of a random topic. A random host would rarely have the
    /// one weak partition.
    fn leader_of_a_topic(&self, random: &mut Random) -> Option<HostId> {
        let kafka = &self.scenario.cluster.kafka;
        let topics: Vec<_> =
            self.scenario.workload.named_topics.iter().filter(|it| !it.assignment.is_empty()).collect();
        if kafka.brokers.len() <= FEW_BROKERS || topics.is_empty() || random.chance(1, 3) {
            return None;
        }
        let topic = *random.pick(&topics);
        Some(kafka.broker(*random.pick(&topic.assignment).first()?)?.host)
    }

    /// Picks one of a victim's hosts.
    pub(super) fn narrow(&self, victim: Place, random: &mut Random) -> Place {
        place(*random.pick(&self.hosts_at(victim)))
    }

    /// Picks a broker, and returns it with its route to the brokers on other hosts.
    pub(super) fn broker(&self, random: &mut Random) -> Option<(ProcessSelector, Route)> {
        let mut processes = Vec::from_iter(&self.processes);
        random.shuffle(&mut processes);
        let preferred = self.leader_of_a_topic(random);
        processes.sort_by_key(|process| Some(process.host) != preferred);
        let broker = processes.into_iter().find(|process| is_broker(process))?;
        let own = place(broker.host);
        Some((self.selector(broker), Route::mutual(vec![own], self.hosts_outside(own, is_broker))))
    }

    fn selector(&self, process: &Process) -> ProcessSelector {
        if self.scenario.others.is_empty() { process.selector() } else { ProcessSelector::Process(process.id) }
    }

    /// Returns faults like `fault` that hit no server outside the victim; none if it has no suitable server.
    pub(super) fn redirect(&self, fault: &Fault, victim: Place, random: &mut Random) -> Vec<Fault> {
        let mut faults: Vec<Fault> = match (fault, fault.victim()) {
            _ if self.hits_only_clients(fault) => vec![fault.clone()],
            // These are an operator's changes, and not failures.
            (Fault::AddController { .. } | Fault::RemoveController { .. }, _) => Vec::new(),
            (Fault::Partition { mode, .. }, _) => {
                vec![Fault::Cut { route: Route::mutual(vec![victim], self.peers(victim, random)), mode: *mode }]
            }
            (_, Victim::Route(_)) => vec![fault.with_route(|route| {
                route.from = vec![victim];
                route.to = self.peers(victim, random);
                if !route.both_ways && !route.to.is_empty() && random.chance(1, 2) {
                    std::mem::swap(&mut route.from, &mut route.to);
                }
            })],
            (Fault::FailDisk { dir: Some(dir), .. }, _) => {
                let has_dir = |host: &HostId| {
                    let mut brokers = self.scenario.cluster.kafka.brokers.iter();
                    brokers.any(|broker| broker.host == *host && broker.config.log_dirs.paths().contains(dir))
                };
                let hosts = self.hosts_at(victim).into_iter().filter(has_dir);
                hosts.map(|host| fault.with_host(HostSelector::Host(host))).collect()
            }
            (_, Victim::Host(_)) => {
                self.hosts_at(victim).into_iter().map(|host| fault.with_host(HostSelector::Host(host))).collect()
            }
            (_, Victim::Process(_)) => {
                let suitable = self.at(victim).into_iter().filter(|process| self.suits(fault, process));
                suitable.map(|process| fault.with_process(self.selector(process))).collect()
            }
            (_, Victim::Groups(_) | Victim::Servers(_) | Victim::Cluster) => Vec::new(),
        };
        if faults.len() > 1 && random.chance(1, 2) {
            faults = vec![random.pick(&faults).clone()];
        }
        faults
    }

    fn suits(&self, fault: &Fault, process: &Process) -> bool {
        let is_combined = self.deployment.combined_peer(process.id).is_some();
        match fault {
            // Raft and Zab assume that a voter keeps its disk.
            Fault::LoseDisk { .. } => is_broker(process) && !is_combined,
            Fault::AuthFailed { .. } => {
                is_broker(process) && !self.scenario.seen_from(process.cluster).cluster.kafka.is_kraft()
            }
            Fault::DamageIndexes { .. } => is_broker(process),
            // A fault of a combined node's broker hits its controller too.
            _ => is_broker(process) || !is_combined,
        }
    }

    fn hits_only_clients(&self, fault: &Fault) -> bool {
        let is_client_host = |end: &Place| match end {
            Place::Host(host) => host.fixed(&self.deployment).is_some_and(|host| self.at(place(host)).is_empty()),
            Place::Site(_) => false,
        };
        match fault.victim() {
            Victim::Process(ProcessSelector::Process(id)) => self.processes.iter().all(|server| server.id != *id),
            Victim::Route(route) => route.to.is_empty() && route.from.iter().all(is_client_host),
            _ => false,
        }
    }

    /// Picks the other end of a network fault. An empty list means all hosts, including those of clients.
    fn peers(&self, victim: Place, random: &mut Random) -> Vec<Place> {
        let mut one_of = match random.below(7) {
            0 => return Vec::new(),
            1 => return self.hosts_outside(victim, |_| true),
            2 => return self.hosts_outside(victim, is_broker),
            3 => return self.hosts_outside(victim, |process| !is_broker(process)),
            4 => self.scenario.topology.host_ids().filter(|host| !self.holds(victim, *host)).map(place).collect(),
            _ => {
                let own = self.hosts_at(victim)[0];
                Vec::from_iter(self.sites().into_iter().map(Place::Site).filter(|site| !self.holds(*site, own)))
            }
        };
        random.shuffle(&mut one_of);
        one_of.truncate(1);
        one_of
    }
}
