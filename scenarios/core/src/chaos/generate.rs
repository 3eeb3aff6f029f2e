//! Turns a [`ChaosKind`] into concrete faults with random parameters.

use faultline_types::random::Random;
use faultline_types::time::Span;

use super::compound::CompoundFault;
use super::impairments::{bursts, failing_disk, jittered, limited, slot};
use super::targeting::Targeting;
use super::voters::{change_voters, replace_controller, rough_voter_change, upgrade_kraft_version};
use super::{ChaosKind, ChaosProfile, applications, connections};
use crate::choice::{Shape, server_hosts};
use crate::deployment::{Process, ProcessKind};
use crate::fault::{DnsAnswer, Fault, HostSelector, LostRoute, Mode, Place, Ports, ProcessSelector, Route, Unsynced};
use crate::netem::{Correlated, Netem};
use crate::scenario::Scenario;
use crate::schedule::Planned;
use crate::topology::SiteId;
use crate::units::Share;

/// Length of each down and up period of a flapping route.
const FLAP: (Span, Span) = (Span::from_ms(50), Span::from_secs(15));
/// Length of each down and up period of a flapping host. It can exceed session timeouts.
const HOST_FLAP: (Span, Span) = (Span::from_ms(50), Span::from_secs(40));
/// Shutdown grace period before systemd kills a service.
const GRACE: (Span, Span) = (Span::from_secs(1), Span::from_secs(90));
/// Free bytes on a full disk. Never zero, so that partial writes occur.
const LEAVE: (u64, u64) = (1, 10_000_000);
/// Size of a wall-clock jump: from an NTP step to a wrong time zone.
const JUMP: (Span, Span) = (Span::from_ms(130), Span::from_secs(12 * 3600));
/// Interval between the jumps of a strobing clock.
const STROBE: (Span, Span) = (Span::from_ms(200), Span::from_secs(10));
/// Clock drift in parts per million: from a poor crystal to a starved virtual machine.
const DRIFT: (u64, u64) = (100, 50_000);
/// Length of the pauses of an overloaded garbage collector.
const GC: (Span, Span) = (Span::from_ms(200), Span::from_secs(20));
/// Processing time per input of a CPU-starved process.
const CPU: (Span, Span) = (Span::from_us(100), Span::from_ms(50));
/// Bytes and requests per second of a throttled disk.
const DISK_RATE: (u64, u64) = (20_000, 50_000_000);
const IOPS: (u64, u64) = (5, 500);

/// Duration given to instantaneous faults.
pub(super) const MOMENT: Span = Span::from_ms(1);

impl ChaosProfile {
    /// Generates the faults for `kind` with the given start and duration: usually one, or one per machine if several
    /// fail together. Changing the order of RNG calls changes every schedule.
    pub(super) fn generate_kind(
        &self,
        kind: ChaosKind,
        scenario: &Scenario,
        targeting: &Targeting<'_>,
        at: Span,
        duration: Span,
        random: &mut Random,
    ) -> Vec<Planned> {
        let server = |random: &mut Random| targeting.server(random);
        let host = |random: &mut Random| HostSelector::Of(targeting.server(random));
        let on_wan = |netem, random: &mut Random| Fault::Impair { route: mostly_both_ways(scenario, random), netem };
        let split = |shapes: &[Shape], random: &mut Random| split(shapes, scenario, random);
        let compound_fault = |random| CompoundFault::new(scenario, targeting, at, random);
        let fault = match kind {
            ChaosKind::WanCut => Fault::cut(wan(scenario, true, random)),
            ChaosKind::OneWayCut => Fault::cut(wan(scenario, false, random)),
            ChaosKind::Isolate => Fault::cut(isolation(scenario, targeting, random)),
            ChaosKind::PairCut => Fault::cut(pair(scenario, targeting, random)),
            ChaosKind::ZooKeeperCut => Fault::cut(to_ensemble(scenario, targeting, random)),
            ChaosKind::ClientCut => Fault::cut(to_clients(scenario, targeting, random)),
            ChaosKind::RejectingCut => {
                let mode = *random.pick(&[Mode::Reset, Mode::Refuse, Mode::NewOnly]);
                Fault::Cut { route: mostly_both_ways(scenario, random), mode }
            }
            ChaosKind::Split => split(&[Shape::Halves, Shape::One, Shape::Majority, Shape::MinorityThird], random),
            ChaosKind::Bridge => split(&[Shape::Bridge], random),
            ChaosKind::Ring => split(&[Shape::MajoritiesRing], random),
            ChaosKind::Primaries => split(&[Shape::Primaries], random),

            ChaosKind::Loss => on_wan(Netem::loss(share(self.loss, random)), random),
            ChaosKind::Burst => on_wan(bursts(random), random),
            ChaosKind::Delay => on_wan(jittered(self.delay, random), random),
            ChaosKind::Duplicate => on_wan(Netem { duplicate: self.some(random), ..Netem::default() }, random),
            ChaosKind::Corrupt => on_wan(Netem { corrupt: self.some(random), ..Netem::default() }, random),
            ChaosKind::Reorder => {
                let reorder = self.some(random);
                on_wan(Netem { reorder, ..Netem::delay(log_span(self.delay, random)) }, random)
            }
            ChaosKind::Rate => on_wan(limited(random), random),
            ChaosKind::Slot => on_wan(Netem { slot: Some(slot(random)), ..Netem::default() }, random),
            ChaosKind::ZooKeeperDelay => self.slow(to_ensemble(scenario, targeting, random), random),
            ChaosKind::HostDelay => self.slow(isolation(scenario, targeting, random), random),
            ChaosKind::PairDelay => self.slow(pair(scenario, targeting, random), random),
            ChaosKind::MtuHole => {
                let above = random.within(68, 1_499) as u32;
                Fault::MtuHole { route: mostly_both_ways(scenario, random), above }
            }
            ChaosKind::FlowLoss => {
                let flows = Share::from_ppm(random.within(5, 60) as u32 * 10_000);
                let packets = if random.chance(1, 2) { Share::ALL } else { share(self.loss, random) };
                Fault::FlowLoss { route: mostly_both_ways(scenario, random), flows, packets }
            }
            ChaosKind::FlowDelay => {
                let (route, _) = connections::route(scenario, targeting, random);
                Fault::FlowDelay { route, flows: connections::flows(random), delay: log_span(self.delay, random) }
            }
            ChaosKind::FlowStall => {
                let (route, _) = connections::route(scenario, targeting, random);
                Fault::FlowLoss { route, flows: connections::flows(random), packets: Share::ALL }
            }
            ChaosKind::PortCut => connections::port_cut(scenario, targeting, random),
            ChaosKind::ClientDelay => self.slow(to_clients(scenario, targeting, random), random),
            ChaosKind::Flap => {
                let (down, up) = (log_span(FLAP, random), log_span(FLAP, random));
                Fault::Flap { route: mostly_both_ways(scenario, random), down, up }
            }
            ChaosKind::HostFlap => {
                let (down, up) = (log_span(HOST_FLAP, random), log_span(HOST_FLAP, random));
                Fault::Flap { route: isolation(scenario, targeting, random), down, up }
            }
            ChaosKind::RouteLost => {
                let kind = *random.pick(&[LostRoute::Blackhole, LostRoute::Unreachable, LostRoute::Prohibit]);
                Fault::RouteLost { route: mostly_both_ways(scenario, random), kind }
            }
            ChaosKind::Reset => Fault::ResetConnections(wan(scenario, true, random)),
            ChaosKind::HostReset => return resets(scenario, targeting, at, duration, random),
            ChaosKind::LinkDown => Fault::LinkDown { host: host(random) },
            ChaosKind::Dns => {
                let servers = server_hosts(scenario);
                // The adapters do not support the last answer, another server's address.
                let answers = if crate::hosted::whole::asks_for_adapters(scenario) { 3 } else { 4 };
                let answer = match random.below(answers) {
                    0 => DnsAnswer::Error,
                    1 => DnsAnswer::Timeout,
                    2 => DnsAnswer::Stale,
                    _ => DnsAnswer::Host(*random.pick(&servers)),
                };
                Fault::Dns { host: host(random), name: *random.pick(&servers), answer }
            }

            ChaosKind::Kill => Fault::Kill { process: server(random) },
            ChaosKind::KillMirror | ChaosKind::CutMirror => {
                let Some(worker) = worker(scenario, random) else { return Vec::new() };
                if kind == ChaosKind::KillMirror {
                    Fault::Kill { process: ProcessSelector::Process(worker.id) }
                } else {
                    let from = vec![Place::Host(HostSelector::Host(worker.host))];
                    Fault::cut(Route { from, to: Vec::new(), both_ways: true, ports: Ports::default() })
                }
            }
            ChaosKind::Stop => {
                let grace = log_span(GRACE, random).min(duration);
                Fault::Stop { process: server(random), grace }
            }
            ChaosKind::Restart => {
                let grace = log_span(GRACE, random).min(duration);
                let delay = Span::from_ms(random.span(Span::ZERO, duration - grace).as_ms());
                Fault::Restart { process: server(random), grace, delay }
            }
            ChaosKind::RollingRestart => return rolling_restart(scenario, at, duration),
            ChaosKind::Pause => Fault::Pause { process: server(random) },
            ChaosKind::Gc => {
                let pause = log_span(GC, random);
                let work = log_span(GC, random);
                Fault::Gc { process: server(random), pause, period: pause + work }
            }
            ChaosKind::Cpu => {
                let delay = log_span(CPU, random);
                Fault::Cpu { process: server(random), delay }
            }
            ChaosKind::AuthFailed => Fault::AuthFailed { process: targeting.broker(random) },
            ChaosKind::DeleteController => Fault::DeleteController,
            ChaosKind::DamageIndexes => Fault::DamageIndexes { process: targeting.broker(random) },
            // In KRaft mode, only brokers lose their disks. Raft assumes that voters keep their data, so erasing a
            // voter's disk would reveal nothing about Kafka.
            ChaosKind::LoseDisk if scenario.cluster.kafka.is_kraft() => {
                Fault::LoseDisk { process: targeting.broker(random) }
            }
            ChaosKind::LoseDisk => Fault::LoseDisk { process: server(random) },
            ChaosKind::ChangeVoters => return change_voters(scenario, at, duration, random),
            ChaosKind::RoughVoterChange => return rough_voter_change(scenario, at, duration, random),
            ChaosKind::ReplaceController => return replace_controller(scenario, at, duration, random),
            ChaosKind::UpgradeKraftVersion => return upgrade_kraft_version(scenario, at, duration, random),

            ChaosKind::HostCrash => Fault::HostCrash { host: host(random), unsynced: Unsynced::Torn },
            ChaosKind::SiteCrash => return site_crash(scenario, at, duration, random),
            ChaosKind::SlowDisk => {
                let latency = log_span(self.disk_latency, random);
                Fault::SlowDisk { host: host(random), read: latency, sync: latency }
            }
            ChaosKind::LimitDisk => {
                let rate = |random: &mut Random| Some(random.log_uniform(DISK_RATE.0, DISK_RATE.1) / 1_000 * 1_000);
                let (read, write) = (rate(random), rate(random));
                let iops = random.chance(1, 2).then(|| random.log_uniform(IOPS.0, IOPS.1) as u32);
                Fault::DiskRate { host: host(random), read, write, iops }
            }
            ChaosKind::StallDisk => Fault::StallDisk { host: host(random) },
            ChaosKind::FailDisk => failing_disk(scenario, targeting, random),
            ChaosKind::FillDisk => {
                let leave = random.log_uniform(LEAVE.0, LEAVE.1);
                Fault::FillDisk { host: host(random), leave }
            }
            ChaosKind::ClockJump => {
                let by_ns = jump(random);
                Fault::ClockJump { host: host(random), by_ns }
            }
            ChaosKind::ClockStrobe => {
                let by_ns = jump(random);
                Fault::ClockStrobe { host: host(random), by_ns, period: log_span(STROBE, random) }
            }
            ChaosKind::ClockDrift => {
                let ppm = random.log_uniform(DRIFT.0, DRIFT.1) as i32 * sign(random) as i32;
                Fault::ClockDrift { host: host(random), ppm }
            }

            ChaosKind::CoordinatorCut
            | ChaosKind::KillCoordinator
            | ChaosKind::IsolateCoordinator
            | ChaosKind::KillClient
            | ChaosKind::RestartClient
            | ChaosKind::PauseClient
            | ChaosKind::IsolateClient => {
                let Some(fault) = applications::fault(kind, scenario, duration, random) else { return Vec::new() };
                fault
            }
            ChaosKind::LateRequest => return Vec::from_iter(applications::late_request(scenario, at, random)),

            ChaosKind::OustedController => return compound_fault(random).ousted_controller(),
            ChaosKind::BadReturn => return compound_fault(random).bad_return(),
            ChaosKind::SeeSaw => return compound_fault(random).see_saw(),
            ChaosKind::DeafBroker => return compound_fault(random).deaf_broker(),
            ChaosKind::RoughSync => return compound_fault(random).rough_sync(),
            ChaosKind::RoughRebalance => return compound_fault(random).rough_rebalance(),
            ChaosKind::WrongAddress => return compound_fault(random).wrong_address(),
            ChaosKind::DarkReturn => return compound_fault(random).dark_return(),
        };
        vec![Planned::new(at, duration, fault)]
    }

    /// Adds a random delay to a route.
    fn slow(&self, route: Route, random: &mut Random) -> Fault {
        Fault::Impair { route, netem: Netem::delay(log_span(self.delay, random)) }
    }

    /// Picks a random share of packets.
    fn some(&self, random: &mut Random) -> Correlated {
        Correlated::independent(share(self.loss, random))
    }
}

/// Picks a MirrorMaker worker, if there is one.
fn worker(scenario: &Scenario, random: &mut Random) -> Option<Process> {
    let mut processes = scenario.deployment().processes;
    processes.retain(|process| matches!(process.kind, ProcessKind::Mirror { .. }));
    (!processes.is_empty()).then(|| random.pick(&processes).clone())
}

/// Cuts power to all servers of a site.
fn site_crash(scenario: &Scenario, at: Span, duration: Span, random: &mut Random) -> Vec<Planned> {
    let site = *random.pick(&scenario.topology.site_ids().collect::<Vec<_>>());
    let servers = server_hosts(scenario);
    let mut hosts: Vec<_> = scenario.topology.hosts_of(site).filter(|host| servers.contains(host)).collect();
    if hosts.is_empty() {
        hosts.push(*random.pick(&servers));
    }
    let unsynced = unsynced(random);
    let crash = |host| Fault::HostCrash { host: HostSelector::Host(host), unsynced };
    hosts.into_iter().map(|host| Planned::new(at, duration, crash(host))).collect()
}

/// Restarts the brokers one after another.
fn rolling_restart(scenario: &Scenario, at: Span, duration: Span) -> Vec<Planned> {
    let brokers = &scenario.cluster.kafka.brokers;
    // All times are whole milliseconds.
    let every = Span::from_ms((duration / brokers.len().max(1) as u64).as_ms().max(1));
    let restart = |id| Fault::Restart { process: ProcessSelector::Broker(id), grace: every, delay: Span::ZERO };
    let one = |(number, id)| Planned::new(at + every * number, every, restart(id));
    let ids = (0..).zip(brokers.iter().map(|broker| broker.id));
    ids.map(one).filter(|planned| planned.at + planned.duration <= scenario.phases.faults).collect()
}

/// Picks a clock jump in nanoseconds.
fn jump(random: &mut Random) -> i64 {
    log_span(JUMP, random).as_ms() as i64 * 1_000_000 * sign(random)
}

fn sign(random: &mut Random) -> i64 {
    if random.chance(1, 2) { 1 } else { -1 }
}

/// Picks the effect of a power loss on unsynced data; a torn write is the most likely.
pub(super) fn unsynced(random: &mut Random) -> Unsynced {
    [Unsynced::Torn, Unsynced::Lose, Unsynced::Keep][random.weighted(&[2, 1, 1])]
}

/// Partitions the server hosts, using one of the shapes that there are enough hosts for.
fn split(shapes: &[Shape], scenario: &Scenario, random: &mut Random) -> Fault {
    let hosts = server_hosts(scenario);
    let possible: Vec<Shape> = shapes.iter().copied().filter(|shape| shape.least_hosts() <= hosts.len()).collect();
    let shape = if possible.is_empty() { Shape::Primaries } else { *random.pick(&possible) };
    let mode = if random.chance(1, 6) { random.pick(Mode::WORDS).1 } else { Mode::Silent };
    shape.split(&hosts, mode, scenario, random)
}

/// Picks a share, rounded down to 0.1% but not below `low`.
fn share((low, high): (Share, Share), random: &mut Random) -> Share {
    let ppm = random.within(low.ppm().into(), high.ppm().into()) as u32;
    Share::from_ppm((ppm / 1_000 * 1_000).max(low.ppm()))
}

/// A log-uniform span in whole tenths of a millisecond.
pub(super) fn log_span((low, high): (Span, Span), random: &mut Random) -> Span {
    const STEP: u64 = 100_000;
    let low = low.as_ns().max(1);
    let sample = random.log_uniform(low, high.as_ns().max(low));
    Span::from_ns((sample / STEP * STEP).max(low))
}

/// Picks a route between two sites, bidirectional three times in four.
fn mostly_both_ways(scenario: &Scenario, random: &mut Random) -> Route {
    let both_ways = random.chance(3, 4);
    wan(scenario, both_ways, random)
}

/// Picks a route between two sites. With only one site, the route matches nothing.
fn wan(scenario: &Scenario, both_ways: bool, random: &mut Random) -> Route {
    let mut sites: Vec<SiteId> = scenario.topology.site_ids().collect();
    random.shuffle(&mut sites);
    // A bidirectional route is symmetric, so keep the file's site order.
    if both_ways && sites.len() > 1 && sites[0] > sites[1] {
        sites.swap(0, 1);
    }
    let place = |index: usize| sites.get(index).map(|site| Place::Site(*site)).into_iter().collect();
    Route { from: place(0), to: place(1), both_ways, ..Route::default() }
}

/// Picks a route between one server's host and all other servers. Clients can still reach that host, so cutting the
/// route creates a zombie.
fn isolation(scenario: &Scenario, targeting: &Targeting<'_>, random: &mut Random) -> Route {
    let victim = targeting.server(random);
    let place = |host| Place::Host(HostSelector::Host(host));
    Route {
        from: vec![Place::Host(HostSelector::Of(victim))],
        to: server_hosts(scenario).into_iter().map(place).collect(),
        both_ways: true,
        ..Route::default()
    }
}

/// Picks a route between the hosts of two servers. Both can still reach all other servers.
fn pair(scenario: &Scenario, targeting: &Targeting<'_>, random: &mut Random) -> Route {
    let process = targeting.server(random);
    let victim = HostSelector::Of(process);
    let own = victim.fixed(&scenario.deployment());
    let mut peers = server_hosts(scenario);
    peers.retain(|host| Some(*host) != own);
    // A single server has no peer, so the route matches nothing.
    let peer = peers.get(random.below(peers.len().max(1) as u64) as usize).map(|host| HostSelector::Host(*host));
    let peer = targeting.other_than(process, random).map(HostSelector::Of).or(peer);
    let (from, to) = (Place::Host(victim), Place::Host(peer.unwrap_or(victim)));
    if random.chance(2, 3) { Route::between(from, to) } else { Route::one_way(from, to) }
}

/// Picks a route between a broker's host and all ZooKeeper servers or controllers.
pub(super) fn to_ensemble(scenario: &Scenario, targeting: &Targeting<'_>, random: &mut Random) -> Route {
    let broker = Place::Host(HostSelector::Of(targeting.broker(random)));
    let ensemble = scenario.ensemble().into_iter().map(|member| Place::Host(HostSelector::Host(member.host)));
    random_direction(vec![broker], ensemble.collect(), random)
}

/// Picks a route between a broker's host and the client hosts (those without servers, or else all).
pub(super) fn to_clients(scenario: &Scenario, targeting: &Targeting<'_>, random: &mut Random) -> Route {
    let broker = Place::Host(HostSelector::Of(targeting.broker(random)));
    let servers = server_hosts(scenario);
    let mut clients = Vec::from_iter(scenario.topology.host_ids().filter(|host| !servers.contains(host)));
    if clients.is_empty() {
        clients = servers.into_iter().collect();
    }
    random_direction(
        clients.into_iter().map(|host| Place::Host(HostSelector::Host(host))).collect(),
        vec![broker],
        random,
    )
}

/// Builds a route that is bidirectional or has a random direction.
pub(super) fn random_direction(from: Vec<Place>, to: Vec<Place>, random: &mut Random) -> Route {
    let both_ways = random.chance(1, 2);
    let (from, to) = if !both_ways && random.chance(1, 2) { (to, from) } else { (from, to) };
    Route { from, to, both_ways, ..Route::default() }
}

/// Resets a host's connections up to eight times, evenly spaced: either those to all servers, or a broker's connections
/// to the metadata servers.
fn resets(
    scenario: &Scenario,
    targeting: &Targeting<'_>,
    at: Span,
    duration: Span,
    random: &mut Random,
) -> Vec<Planned> {
    let route = if random.chance(1, 2) && scenario.cluster.has_kafka() {
        Route { both_ways: true, ..to_ensemble(scenario, targeting, random) }
    } else {
        isolation(scenario, targeting, random)
    };
    let count = random.within(1, 8);
    let every = Span::from_ms((duration / count).as_ms().max(1));
    let last = scenario.phases.faults - MOMENT;
    let reset = |number| Planned::new((at + every * number).min(last), MOMENT, Fault::ResetConnections(route.clone()));
    (0..count).map(reset).collect()
}
