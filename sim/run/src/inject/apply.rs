//! Applies each kind of fault to the simulation.

use std::sync::Arc;

use faultline_cluster::kafka;
use faultline_cluster::kafka::broker::BrokerTimer;
use faultline_cluster::kafka::client::ClientTimer;
use faultline_cluster::messages::Timer;
use faultline_cluster::node::Node;
use faultline_cluster::zk::server::Ensemble;
use faultline_engine::disk::DiskFault;
use faultline_engine::kernel::{self, Simulation};
use faultline_engine::net::netem::Netem;
use faultline_engine::net::rule::{Effect, PortFilter, Rule, RuleId};
use faultline_scenario::Scenario;
use faultline_scenario::deployment::Deployment;
use faultline_scenario::fault::{Fault, Route};
use faultline_types::chunked_map::ChunkedMap;
use faultline_types::id::{HostId, Port, ProcessId};
use faultline_types::observation::FaultScope;
use faultline_types::time::Span;

use super::{Cycle, Hold, Injector, IntermittentFault, Stacked, Step, Undo, convert, names};
use crate::member::Member;
use crate::whole::{self, Stalls};

impl Injector {
    /// Applies the fault and returns the actions that undo it.
    pub(super) fn apply(
        &mut self,
        index: usize,
        fault: &Fault,
        scope: &FaultScope,
        cluster: &Member,
        sim: &mut Simulation<Node>,
    ) -> Vec<Undo> {
        let Member { scenario, deployment, .. } = cluster;
        match fault {
            Fault::Stop { .. } | Fault::Restart { .. } => self.apply_stop(index, &scope.processes, cluster, sim),
            Fault::Kill { .. }
            | Fault::Pause { .. }
            | Fault::Gc { .. }
            | Fault::Cpu { .. }
            | Fault::StallThreads { .. }
            | Fault::AuthFailed { .. }
            | Fault::DeleteController
            | Fault::DamageIndexes { .. }
            | Fault::LoseDisk { .. } => self.apply_to_processes(index, fault, &scope.processes, sim),
            Fault::Reconfigure { .. } => {
                let whole: Ensemble = Arc::new(deployment.zookeepers().collect());
                let part = whole.iter().filter(|(_, process)| scope.processes.contains(process));
                let part = Arc::new(part.map(|(sid, process)| (*sid, *process)).collect());
                self.reconfigure(sim, &part, &scope.processes);
                vec![Undo::Ensemble(whole, scope.processes.clone())]
            }
            Fault::FailOver { first, last } => {
                for (after, process) in names::spread((*first, *last), &scope.processes) {
                    self.steps.insert((sim.now() + after, Step::FirstStart(*process)), ());
                }
                Vec::new()
            }
            Fault::Redirect { first, last } => {
                let clients = deployment.counterparts();
                self.redirect(&clients, (*first, *last), sim);
                let back = || clients.iter().map(|(client, instead)| (*instead, *client)).collect();
                let ends = self.faults[index].duration > Span::ZERO;
                ends.then(|| Undo::Names(back(), (*first, *last))).into_iter().collect()
            }
            Fault::FailBack { .. } => {
                self.fail_back(index, &deployment.counterparts(), sim);
                Vec::new()
            }
            Fault::Start { .. } => {
                scope.processes.iter().for_each(|process| self.start(*process, sim));
                Vec::new()
            }
            Fault::AddController { .. } | Fault::RemoveController { .. } | Fault::UpgradeKraftVersion => {
                if let Some(controller) = scope.processes.first() {
                    self.start_voter_request(index, *controller, cluster, sim);
                }
                Vec::new()
            }
            Fault::Step(_) => unreachable!("the operator executes steps"),
            Fault::HostCrash { unsynced, .. } => {
                for host in &scope.hosts {
                    self.hold(Hold::Dark(*host));
                    sim.crash_host(*host, convert::crash_loss(*unsynced));
                }
                scope.hosts.iter().map(|host| Undo::Boot(*host)).collect()
            }
            Fault::FillDisk { leave, .. } => {
                let mut undo = self.fill_disks(*leave, &scope.hosts, sim);
                undo.extend(offline_dirs(&scope.hosts, scenario, deployment));
                undo
            }
            Fault::SlowDisk { .. } | Fault::DiskRate { .. } | Fault::StallDisk { .. } | Fault::FailDisk { .. } => {
                apply_to_disks(fault, &scope.hosts, scenario, deployment, sim)
            }
            Fault::ClockJump { .. } | Fault::ClockDrift { .. } | Fault::ClockStrobe { .. } => {
                self.apply_to_clocks(index, fault, &scope.hosts, sim)
            }
            Fault::Cut { .. }
            | Fault::Partition { .. }
            | Fault::Impair { .. }
            | Fault::MtuHole { .. }
            | Fault::FlowLoss { .. }
            | Fault::FlowDelay { .. }
            | Fault::Flap { .. }
            | Fault::RouteLost { .. }
            | Fault::LinkDown { .. }
            | Fault::Dns { .. }
            | Fault::ResetConnections(_) => self.apply_to_network(index, fault, scope, sim),
        }
    }

    fn apply_to_network(
        &mut self,
        index: usize,
        fault: &Fault,
        scope: &FaultScope,
        sim: &mut Simulation<Node>,
    ) -> Vec<Undo> {
        let ports = fault.route().map(|route| convert::ports(&route.ports)).unwrap_or_default();
        let mut rules = |effect| vec![Undo::Rules(add_rules(sim, &scope.links, &ports, effect))];
        match fault {
            Fault::Cut { mode, .. } | Fault::Partition { mode, .. } => rules(convert::effect(*mode)),
            Fault::Impair { netem, .. } => rules(Effect::Netem(convert::netem(netem))),
            Fault::MtuHole { above, .. } => rules(Effect::Above(*above)),
            Fault::FlowLoss { flows, packets, .. } => {
                rules(Effect::Flows { flows: convert::ppm(*flows), packets: convert::ppm(*packets) })
            }
            Fault::FlowDelay { flows, delay, .. } => {
                let netem = convert::netem(&faultline_scenario::netem::Netem::delay(*delay));
                let added = add_rules(sim, &scope.links, &ports, Effect::Netem(netem));
                for rule in &added {
                    kernel::flows::limit(sim, *rule, convert::ppm(*flows));
                }
                vec![Undo::Rules(added)]
            }
            Fault::RouteLost { .. } => rules(Effect::NoRoute),
            Fault::LinkDown { host: _ } => {
                // The scope lists each of the host's links in both directions. Only the host itself sees a "no route"
                // error.
                let Some(host) = fault_host(&scope.links) else { return Vec::new() };
                let (own, others): (Vec<_>, Vec<_>) = scope.links.iter().copied().partition(|(from, _)| *from == host);
                let no_route_rules = add_rules(sim, &own, &ports, Effect::NoRoute);
                vec![Undo::Rules(no_route_rules), Undo::Rules(add_rules(sim, &others, &ports, Effect::Cut))]
            }
            Fault::Flap { down, up, .. } => {
                self.start_intermittent(index, IntermittentFault::Cut(scope.links.clone(), ports), *down, *up, sim)
            }
            Fault::Dns { name, answer, .. } => {
                let answer = convert::answer(*answer);
                scope.hosts.iter().for_each(|host| sim.break_name(*host, *name, answer));
                scope.hosts.iter().map(|host| Undo::Name(*host, *name, answer)).collect()
            }
            Fault::ResetConnections(route) => {
                let ports = listed(route);
                for (from, to) in &scope.links {
                    sim.reset_connections(&[*from], &[*to], &ports);
                }
                Vec::new()
            }
            _ => Vec::new(),
        }
    }

    /// Starts an intermittent fault.
    fn start_intermittent(
        &mut self,
        index: usize,
        what: IntermittentFault,
        on: Span,
        off: Span,
        sim: &Simulation<Node>,
    ) -> Vec<Undo> {
        self.cycles.insert(index, Cycle { what, on, off });
        self.steps.insert((sim.now(), Step::On(index)), ());
        Vec::new()
    }

    fn apply_to_processes(
        &mut self,
        index: usize,
        fault: &Fault,
        processes: &[ProcessId],
        sim: &mut Simulation<Node>,
    ) -> Vec<Undo> {
        match fault {
            Fault::Kill { .. } | Fault::LoseDisk { .. } => {
                for process in processes {
                    self.hold(Hold::Down(*process));
                    if matches!(fault, Fault::LoseDisk { .. }) {
                        sim.lose_disk(*process);
                    } else {
                        sim.kill(*process);
                    }
                    sim.hold_down(*process);
                }
                processes.iter().map(|process| Undo::Start(*process)).collect()
            }
            Fault::Pause { .. } => self.pause(processes, sim),
            Fault::Gc { pause, period, .. } => {
                let rest = period.saturating_sub(*pause);
                self.start_intermittent(index, IntermittentFault::Pause(processes.to_vec()), *pause, rest, sim)
            }
            Fault::Cpu { delay, .. } => {
                for process in processes {
                    let takes = self.busy.entry(*process).or_default();
                    *takes += *delay;
                    sim.set_input_time(*process, *takes);
                }
                processes.iter().map(|process| Undo::Busy(*process, *delay)).collect()
            }
            Fault::StallThreads { longest, methods, .. } => {
                let stalls = Stalls { id: index as u32, longest: *longest, methods: methods.clone() };
                for process in processes {
                    whole::set_stalls(sim, *process, &stalls);
                }
                processes.iter().map(|process| Undo::Stalls(*process, stalls.id, *longest)).collect()
            }
            Fault::AuthFailed { .. } => {
                let timer = Timer::Kafka(kafka::Timer::Broker(BrokerTimer::ZkAuthFailed));
                processes.iter().for_each(|process| sim.signal(*process, timer));
                Vec::new()
            }
            Fault::DeleteController => {
                let timer = Timer::Kafka(kafka::Timer::Client(ClientTimer::DeleteController));
                processes.iter().for_each(|process| sim.signal(*process, timer));
                Vec::new()
            }
            Fault::DamageIndexes { .. } => {
                for process in processes {
                    if let Node::Broker(broker) = sim.process_mut(*process) {
                        broker.damage_indexes();
                    }
                }
                Vec::new()
            }
            _ => Vec::new(),
        }
    }

    pub(super) fn pause(&mut self, processes: &[ProcessId], sim: &mut Simulation<Node>) -> Vec<Undo> {
        for process in processes {
            self.hold(Hold::Paused(*process));
            sim.pause(*process);
        }
        processes.iter().map(|process| Undo::Resume(*process)).collect()
    }

    /// Fills each disk. `leave` is the number of bytes that stay free.
    fn fill_disks(&mut self, leave: u64, hosts: &[HostId], sim: &mut Simulation<Node>) -> Vec<Undo> {
        let fill = |host: &HostId| {
            let capacity = sim.disk(*host).used.saturating_add(leave);
            let before = sim.set_disk_capacity(*host, capacity);
            let room = self.room.entry(*host).or_insert(Stacked { without: before, faults: Vec::new() });
            room.faults.push(capacity);
            sim.set_disk_capacity(*host, room.min_capacity());
            Undo::Room(*host, capacity)
        };
        hosts.iter().map(fill).collect()
    }

    fn apply_to_clocks(
        &mut self,
        index: usize,
        fault: &Fault,
        hosts: &[HostId],
        sim: &mut Simulation<Node>,
    ) -> Vec<Undo> {
        match fault {
            Fault::ClockJump { by_ns, .. } => {
                hosts.iter().for_each(|host| sim.jump_clock(*host, *by_ns));
                hosts.iter().map(|host| Undo::Jump(*host, by_ns.saturating_neg())).collect()
            }
            Fault::ClockDrift { ppm, .. } => {
                let ppb = ppm.saturating_mul(1_000);
                let drift = |host: &HostId| {
                    let without = sim.set_clock_drift(*host, 0);
                    let drift = self.drift.entry(*host).or_insert(Stacked { without, faults: Vec::new() });
                    drift.faults.push(ppb);
                    sim.set_clock_drift(*host, drift.sum());
                    Undo::Drift(*host, ppb)
                };
                hosts.iter().map(drift).collect()
            }
            Fault::ClockStrobe { by_ns, period, .. } => {
                self.start_intermittent(index, IntermittentFault::Jump(hosts.to_vec(), *by_ns), *period, *period, sim)
            }
            _ => Vec::new(),
        }
    }
}

/// Returns the host that all links have in common; with only two hosts, the first.
fn fault_host(links: &[(HostId, HostId)]) -> Option<HostId> {
    let (a, b) = *links.first()?;
    [a, b].into_iter().find(|host| links.iter().all(|(from, to)| from == host || to == host))
}

/// Returns the source and destination ports together, since a reset affects both ends of a connection.
fn listed(route: &Route) -> Vec<Port> {
    let mut ports = [route.ports.src.clone(), route.ports.dst.clone()].concat();
    ports.sort_unstable();
    ports.dedup();
    ports
}

/// Applies a disk fault to each of `hosts` and returns the actions that undo it.
fn apply_to_disks(
    fault: &Fault,
    hosts: &[HostId],
    scenario: &Scenario,
    deployment: &Deployment,
    sim: &mut Simulation<Node>,
) -> Vec<Undo> {
    let mut undo = Vec::new();
    match fault {
        Fault::SlowDisk { read, sync, .. } => {
            let slow = DiskFault::Slow { read: *read, sync: *sync };
            undo.extend(hosts.iter().map(|host| Undo::Disk(*host, slow)));
        }
        Fault::StallDisk { .. } => undo.extend(hosts.iter().map(|h| Undo::Disk(*h, DiskFault::Stall))),
        Fault::DiskRate { read, write, iops, .. } => {
            let read = read.unwrap_or(0);
            let write = write.unwrap_or(0);
            let iops = iops.unwrap_or(0);
            undo.extend(hosts.iter().map(|h| Undo::Disk(*h, DiskFault::Limited { read, write, iops })));
        }
        Fault::FailDisk { dir: None, errno, ops, share, .. } => {
            let fails = DiskFault::Fails(convert::failing(*errno, *ops, *share));
            undo.extend(hosts.iter().map(|h| Undo::Disk(*h, fails)));
        }
        Fault::FailDisk { dir: Some(path), .. } => {
            for broker in scenario.cluster.kafka.brokers.iter().filter(|b| hosts.contains(&b.host)) {
                let found = deployment.broker(broker.id).zip(broker.config.log_dirs.position(path));
                let Some((process, dir)) = found else { continue };
                sim.set_dir_failing(process, dir, true);
                undo.push(Undo::Dir(process, dir));
            }
        }
        _ => {}
    }
    if matches!(fault, Fault::FailDisk { .. }) {
        undo.extend(offline_dirs(hosts, scenario, deployment));
    }
    for undo in &undo {
        if let Undo::Disk(host, fault) = undo {
            sim.set_disk_fault(*host, *fault);
        }
    }
    undo
}

/// Returns the restarts that end a disk fault. A broker keeps a failed log directory offline until its next start.
fn offline_dirs(hosts: &[HostId], scenario: &Scenario, deployment: &Deployment) -> Vec<Undo> {
    if scenario.supervisor == faultline_scenario::scenario::Restart::Never {
        return Vec::new();
    }
    // A broker with a single directory exits by itself.
    let with_several = scenario.cluster.kafka.brokers.iter().filter(|it| it.config.log_dirs.paths().len() > 1);
    let processes =
        with_several.flat_map(|it| deployment.broker(it.id).into_iter().chain(deployment.replacement(it.id)));
    let is_hit = |id: &ProcessId| deployment.process(*id).is_some_and(|it| hosts.contains(&it.host));
    processes.filter(is_hit).map(Undo::OfflineDir).collect()
}

/// Adds one rule per sender, covering exactly the given links. With a shared netem, senders that have the same
/// receivers (a site, in one direction) share one rule.
pub(super) fn add_rules(
    sim: &mut Simulation<Node>,
    links: &[(HostId, HostId)],
    ports: &PortFilter,
    effect: Effect,
) -> Vec<RuleId> {
    let mut receivers: ChunkedMap<HostId, Vec<HostId>> = ChunkedMap::new();
    for (from, to) in links {
        receivers.entry(*from).or_default().push(*to);
    }
    let mut rule = |from, to| sim.add_rule(Rule { from, to, ports: ports.clone(), effect });
    if !matches!(effect, Effect::Netem(Netem { shared: true, .. })) {
        return receivers.into_iter().map(|(from, to)| rule(vec![from], to)).collect();
    }
    let mut senders: ChunkedMap<Vec<HostId>, Vec<HostId>> = ChunkedMap::new();
    for (from, to) in receivers {
        senders.entry(to).or_default().push(from);
    }
    senders.into_iter().map(|(to, from)| rule(from, to)).collect()
}

pub(super) fn remove_rules(sim: &mut Simulation<Node>, rules: Vec<RuleId>) {
    for rule in rules {
        let was_in_force = sim.remove_rule(rule);
        assert!(was_in_force, "a fault removes each of its rules once");
    }
}
