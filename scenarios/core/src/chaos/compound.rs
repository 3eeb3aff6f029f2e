//! Compound faults: fixed patterns of related faults, with random timing, targets and severity.
//!
//! Protocols fail when a recovery is disrupted, for example when a server returns just as its link is degraded.
//! Independent faults produce that timing in only about one schedule in ten thousand. Operators' outage reports show
//! such patterns: a broker is restarted because its link was bad, leaders are moved back while the cause persists, or
//! an operator deletes `/controller` because the controller is slow. A pattern determines only which faults coincide;
//! everything else is chosen from wide ranges.

use faultline_types::id::{BrokerId, HostId};
use faultline_types::random::Random;
use faultline_types::time::Span;

use super::ChaosKind;
use super::generate::{MOMENT, log_span, unsynced};
use super::targeting::Targeting;
use crate::ensemble::Member;
use crate::fault::{DnsAnswer, Fault, HostSelector, Place, ProcessSelector, Route};
use crate::hosted::support::has_kind;
use crate::netem::{Correlated, Loss, Netem};
use crate::scenario::Scenario;
use crate::schedule::Planned;
use crate::units::Share;

/// Link delay that makes work queue up but lets a session survive.
const SLOW: (Span, Span) = (Span::from_ms(51), Span::from_secs(3));
/// Nominal delay of a healthy link.
const LAN: Span = Span::from_ms(50);
/// Delay of a slow link between brokers. It can exceed [`SLOW`], since a fetch waits 30 s for its response.
const SLOW_FETCH: (Span, Span) = (Span::from_ms(300), Span::from_secs(8));
/// Bits per second of a nearly unusable link.
const LOW_BANDWIDTH: (u64, u64) = (16_000, 1_000_000);
/// Packet loss on a nearly unusable link, in percent.
const LOSS: (u64, u64) = (10, 60);
/// Time for which a link stays degraded.
const DEGRADED: (Span, Span) = (Span::from_secs(3), Span::from_secs(45));
/// Delay between the parts of a compound fault: from less than a round trip to more than a timeout.
const STEP_DELAY: (Span, Span) = (Span::from_ms(20), Span::from_secs(20));
/// Time for which only responses are dropped.
const RESPONSE_LOSS: (Span, Span) = (Span::from_ms(100), Span::from_secs(8));
/// Latency of a disk that is busy with recovery.
const DISK: (Span, Span) = (Span::from_secs(1), Span::from_secs(30));
/// Time for which a disk stays busy after its broker takes over partition leaderships.
const TAKEOVER_LOAD_DURATION: (Span, Span) = (Span::from_ms(200), Span::from_secs(30));
/// Latency of a disk during catch-up. A group commit takes longer the more writers wait for it.
const BUSY: (Span, Span) = (Span::from_ms(50), Span::from_secs(3));
/// Delay between a server's return and its next fault. That fault may start during catch-up, or before or after the
/// server regains leadership.
const AFTER_RETURN: (Span, Span) = (Span::from_ms(500), Span::from_secs(25));
/// Latest start of the first outage.
const FIRST_OUTAGE: Span = Span::from_secs(10);
/// Downtime of an ensemble member. Most are restarted within seconds.
const DOWNTIME: (Span, Span) = (Span::from_ms(500), Span::from_secs(20));

/// Builder for a compound fault.
pub(super) struct CompoundFault<'a> {
    scenario: &'a Scenario,
    targeting: &'a Targeting<'a>,
    random: &'a mut Random,
    /// Start time, relative to the end of the warm-up.
    begin: Span,
    faults: Vec<Planned>,
}

impl<'a> CompoundFault<'a> {
    /// Creates a compound fault that starts at `at / 2`, so that its last and most important part fits in the fault
    /// phase.
    pub(super) fn new(scenario: &'a Scenario, targeting: &'a Targeting<'a>, at: Span, random: &'a mut Random) -> Self {
        Self { scenario, targeting, random, begin: at / 2, faults: Vec::new() }
    }

    /// Returns the faults, all of which end within the fault phase.
    fn finish(self) -> Vec<Planned> {
        self.faults
    }

    /// Adds a fault. `after` is its offset from the start of the compound fault.
    fn add(&mut self, after: Span, duration: Span, fault: Fault) {
        let phase = self.scenario.phases.faults;
        let at = Span::from_ms((self.begin + after).as_ms()).min(phase - MOMENT);
        let duration = Span::from_ms(duration.as_ms()).max(MOMENT).min(phase - at);
        let fault = match fault {
            Fault::Restart { process, grace, delay } => Fault::Restart { process, grace: grace.min(duration), delay },
            Fault::Stop { process, grace } => Fault::Stop { process, grace: grace.min(duration) },
            fault => fault,
        };
        self.faults.push(Planned::new(at, duration, fault));
    }

    /// The controller's link to ZooKeeper is slow, its work piles up, and another broker takes over as controller.
    pub(super) fn ousted_controller(mut self) -> Vec<Planned> {
        let controller = ProcessSelector::Controller;
        let length = self.log(DEGRADED);
        let route = self.to_ensemble(controller);
        self.slow(Span::ZERO, length, route, SLOW);
        for _ in 0..self.random.within(1, 3) {
            let after = self.within(length / 2);
            let who = self.random_broker();
            self.outage(after, who);
        }
        for _ in 0..self.random.within(1, 3) {
            let after = self.within(length);
            match self.random.weighted(&[4, 1, 1]) {
                0 => self.add(after, MOMENT, Fault::DeleteController),
                1 => {
                    let length = self.session_share(60, 200);
                    self.add(after, length, Fault::Pause { process: controller });
                }
                _ if !has_kind(self.scenario, ChaosKind::AuthFailed) => {}
                _ => self.add(after, MOMENT, Fault::AuthFailed { process: controller }),
            }
        }
        self.finish()
    }

    /// A broker loses its ZooKeeper session. While it opens a new one, the link is slow, breaks repeatedly or drops
    /// responses.
    pub(super) fn bad_return(mut self) -> Vec<Planned> {
        let broker = match self.targeting.broker(self.random) {
            // Replace a role with a broker id, since the role may move to another broker before the compound fault
            // ends.
            ProcessSelector::Controller => self.random_broker(),
            ProcessSelector::LeaderOf(_) if self.scenario.cluster.kafka.is_kraft() => self.random_broker(),
            broker => broker,
        };
        let route = self.to_ensemble(broker);
        let away = self.session_share(80, 220);
        self.add(Span::ZERO, away, Fault::cut(route.clone()));
        let delay = if self.random.chance(3, 4) { self.log(SLOW) } else { LAN };
        if delay > LAN {
            let from = away.scaled(self.random.within(50, 100), 100);
            let length = self.log(DEGRADED);
            self.add(from, length, Fault::Impair { route: route.clone(), netem: Netem::delay(delay) });
        }
        let answers = Route { from: route.to.clone(), to: route.from.clone(), both_ways: false, ..Route::default() };
        let after = away + self.log(STEP_DELAY);
        // Let the link work for a few round trips at a time, so that interruptions hit different requests.
        let uptime = delay.scaled(self.random.log_uniform(200, 1_500), 100);
        match self.random.below(3) {
            0 => {
                for _ in 0..self.random.within(1, 3) {
                    let after = away + self.log(STEP_DELAY);
                    let length = self.log(RESPONSE_LOSS);
                    self.add(after, length, Fault::cut(answers.clone()));
                }
            }
            1 => {
                let length = self.log(DEGRADED);
                let down = self.log(RESPONSE_LOSS);
                self.add(after, length, Fault::Flap { route: answers, down, up: uptime });
            }
            _ => {
                for number in 0..self.random.within(1, 12) {
                    self.add(after + uptime * number, MOMENT, Fault::ResetConnections(route.clone()));
                }
            }
        }
        self.finish()
    }

    /// A broker fails, returns and fails again, so that partition leadership moves back and forth. Meanwhile its link
    /// to another broker is degraded, usually starting when the broker has first returned and regains its leaderships.
    pub(super) fn see_saw(mut self) -> Vec<Planned> {
        let (first, second) = self.two_brokers();
        let begin = self.within(FIRST_OUTAGE);
        let slow = self.random.chance(1, 2);
        if slow {
            // The new leader reads cold data, perhaps from storage shared by all other brokers, and has not finished
            // when leadership moves back.
            let length = self.log(TAKEOVER_LOAD_DURATION);
            let after = begin - self.within(length.min(begin));
            let latency = self.log(DISK);
            let all = self.random.chance(2, 3);
            for id in self.ids() {
                let other = ProcessSelector::Broker(id);
                if other == second || all && other != first {
                    let host = HostSelector::Of(other);
                    self.add(after, length, Fault::SlowDisk { host, read: latency, sync: latency });
                }
            }
        }
        let back = begin + self.outage(begin, first);
        let bad = if self.random.chance(2, 3) { back + self.log(AFTER_RETURN) } else { self.within(back) };
        // With slow disks, usually leave the link healthy: leadership only moves back if the first broker catches up.
        if !slow || self.random.chance(1, 3) {
            self.degrade_link(bad, first, second);
        }
        let mut after = bad.max(back) + self.log(AFTER_RETURN);
        for _ in 0..self.random.within(1, 2) {
            let who = if self.random.chance(3, 4) { first } else { second };
            // Clients have sessions too, usually with longer timeouts than brokers.
            let length = if slow { self.session_share(50, 500) } else { self.session_share(10, 200) };
            self.outage_of(after, length, who);
            after = after + length + self.log(AFTER_RETURN);
        }
        self.finish()
    }

    /// Cuts or slows the link between two brokers, in one or both directions. Occasionally leaves it healthy.
    fn degrade_link(&mut self, after: Span, first: ProcessSelector, second: ProcessSelector) {
        let route = match self.random.weighted(&[4, 1, 1]) {
            0 => Route::between(host_of(first), host_of(second)),
            1 => Route::one_way(host_of(first), host_of(second)),
            _ => Route::one_way(host_of(second), host_of(first)),
        };
        let length = self.log(DEGRADED);
        match self.random.weighted(&[3, 3, 1]) {
            0 => self.add(after, length, Fault::cut(route)),
            1 => self.slow(after, length, route, SLOW_FETCH),
            _ => {}
        }
    }

    /// Leaders change while a broker keeps its session but misses the elections, because other brokers cannot reach it.
    pub(super) fn deaf_broker(mut self) -> Vec<Planned> {
        let (leader, deaf) = self.two_brokers();
        let all = self.scenario.cluster.kafka.brokers.iter().map(|broker| ProcessSelector::Broker(broker.id));
        let others: Vec<Place> = all.filter(|other| *other != deaf && *other != leader).map(host_of).collect();
        let length = self.log((Span::from_secs(10), Span::from_secs(60)));
        if !others.is_empty() {
            let route = Route { from: vec![host_of(deaf)], to: others.clone(), both_ways: true, ..Route::default() };
            self.add(Span::ZERO, length, Fault::cut(route));
        }
        if self.random.chance(2, 3) {
            let part = length.scaled(self.random.within(20, 100), 100);
            self.add(Span::ZERO, part, Fault::cut(Route::between(host_of(deaf), host_of(leader))));
        }
        if self.random.chance(1, 2) && !others.is_empty() {
            // Gives the leader records that another replica lacks.
            let other = *self.random.pick(&others);
            let length = self.log(RESPONSE_LOSS);
            let early = self.begin.min(Span::from_secs(4));
            self.begin = self.begin - early;
            let before = self.within(early);
            self.add(before, length, Fault::cut(Route::between(host_of(leader), other)));
            self.begin += early;
        }
        self.outages(leader, deaf);
        self.finish()
    }

    /// A ZooKeeper server or controller catches up after an outage, over a link that is throttled, lossy or slow and
    /// whose connections break.
    pub(super) fn rough_sync(mut self) -> Vec<Planned> {
        let ensemble = self.scenario.ensemble();
        if ensemble.is_empty() {
            return self.finish();
        }
        let Member { process, host } = *self.random.pick(&ensemble);
        let place = |host: HostId| Place::Host(HostSelector::Host(host));
        let others = ensemble.iter().filter(|other| other.process != process);
        let to: Vec<Place> = others.map(|other| place(other.host)).collect();
        let route = Route { from: vec![place(host)], to, both_ways: true, ..Route::default() };
        let away = self.log(DOWNTIME);
        match self.random.weighted(&[2, 2, 1]) {
            0 => self.add(Span::ZERO, away, Fault::Kill { process }),
            1 => self.add(Span::ZERO, away, Fault::cut(route.clone())),
            _ => self.add(Span::ZERO, away, Fault::Pause { process }),
        }
        let netem = match self.random.weighted(&[3, 2, 2]) {
            0 => Netem {
                rate: Some(self.random.log_uniform(LOW_BANDWIDTH.0, LOW_BANDWIDTH.1) / 1_000 * 1_000),
                ..Netem::default()
            },
            1 => {
                let share = Share::from_ppm(self.random.within(LOSS.0, LOSS.1) as u32 * 10_000);
                Netem { loss: Loss::Random(Correlated::independent(share)), ..Netem::default() }
            }
            _ => Netem::delay(log_span(SLOW, self.random)),
        };
        let length = self.log(DEGRADED);
        let bad_from = away.scaled(self.random.within(0, 100), 100);
        self.add(bad_from, length, Fault::Impair { route: route.clone(), netem });
        for _ in 0..self.random.within(1, 6) {
            let after = away + self.log(STEP_DELAY);
            match self.random.weighted(&[4, 1, 1]) {
                0 => self.add(after, MOMENT, Fault::ResetConnections(route.clone())),
                1 => self.add(after, MOMENT, Fault::Kill { process }),
                _ => self.add(after, MOMENT, Fault::Kill { process: self.scenario.ensemble_leader() }),
            }
        }
        self.finish()
    }

    /// A server loses power while catching up on a slow disk after an outage. A peer may lose power soon after.
    pub(super) fn dark_return(mut self) -> Vec<Planned> {
        let servers = self.scenario.ensemble().into_iter().map(|member| member.process);
        let brokers = self.ids().into_iter().map(ProcessSelector::Broker).collect();
        let mut peers: Vec<ProcessSelector> = if self.random.chance(1, 2) { servers.collect() } else { brokers };
        if peers.is_empty() {
            peers.push(self.scenario.ensemble_leader());
        }
        self.random.shuffle(&mut peers);
        let process = peers[0];
        let away = self.log(DOWNTIME);
        match self.random.weighted(&[3, 1, 1]) {
            0 => self.add(Span::ZERO, away, Fault::Kill { process }),
            1 => self.power_loss(Span::ZERO, away, process),
            _ => {
                let to = peers[1..].iter().copied().map(host_of).collect();
                let route = Route { from: vec![host_of(process)], to, both_ways: true, ..Route::default() };
                match peers.len() {
                    1 => self.add(Span::ZERO, away, Fault::Pause { process }),
                    _ => self.add(Span::ZERO, away, Fault::cut(route)),
                }
            }
        }
        let latency = self.log(BUSY);
        let length = self.log(DEGRADED);
        for busy in &peers[..self.random.within(1, peers.len() as u64) as usize] {
            let host = HostSelector::Of(*busy);
            let begin = away.scaled(self.random.within(0, 100), 100);
            self.add(begin, length, Fault::SlowDisk { host, read: Span::ZERO, sync: latency });
        }
        let power_loss = away + self.log(STEP_DELAY);
        let down = self.log(DOWNTIME);
        self.power_loss(power_loss, down, process);
        if let Some(other) = peers.get(1).copied().filter(|_| self.random.chance(1, 2)) {
            let after = power_loss + self.log(STEP_DELAY);
            self.power_loss(after, down, other);
        }
        self.finish()
    }

    /// Members of a group leave and return in quick succession, while their coordinator is slow to reach, cannot commit
    /// its records, or fails.
    pub(super) fn rough_rebalance(mut self) -> Vec<Planned> {
        let deployment = self.scenario.deployment();
        let mut members = Vec::new();
        for client in deployment.clients() {
            if let Some(partition) = self.scenario.group_partition(client) {
                members.push((client, partition));
            }
        }
        if members.is_empty() {
            return self.finish();
        }
        let (late, partition) = *self.random.pick(&members);
        members.retain(|(_, own)| *own == partition);

        let mut after = Span::ZERO;
        for _ in 0..self.random.within(1, 4) {
            let (process, down) = (self.random.pick(&members).0.selector(), self.log(DOWNTIME));
            let grace = Span::from_ms(down.as_ms());
            let fault = if self.random.chance(1, 2) { Fault::Kill { process } } else { Fault::Stop { process, grace } };
            self.add(after, down, fault);
            after += down + self.log(RESPONSE_LOSS);
        }

        let coordinator = ProcessSelector::LeaderOf(partition);
        let place = |host| Place::Host(HostSelector::Host(host));
        match self.random.below(3) {
            0 => {
                let route = Route::between(place(late.host), host_of(coordinator));
                let (flows, delay) = (super::connections::flows(self.random), self.log(SLOW));
                let length = after + self.log(DEGRADED);
                self.add(Span::ZERO, length, Fault::FlowDelay { route, flows, delay });
            }
            1 => {
                let brokers = self.scenario.cluster.kafka.brokers.iter().map(|broker| place(broker.host));
                let route = Route::mutual(vec![host_of(coordinator)], brokers.collect());
                let length = after + self.log(RESPONSE_LOSS);
                self.add(Span::ZERO, length, Fault::cut(route));
            }
            _ => {
                // The next coordinator knows only what this one has stored.
                let down = self.log(DOWNTIME);
                self.add(after, down, Fault::Kill { process: coordinator });
            }
        }
        self.finish()
    }

    /// A broker reconnects while it resolves one peer's name to another's address, as after pods have swapped addresses.
    pub(super) fn wrong_address(mut self) -> Vec<Planned> {
        let process = self.random_broker();
        let mut hosts = Vec::from_iter(self.scenario.cluster.kafka.brokers.iter().map(|broker| broker.host));
        self.random.shuffle(&mut hosts);
        let answer = hosts.get(1).map_or(DnsAnswer::Stale, |host| DnsAnswer::Host(*host));
        let length = self.outage(Span::ZERO, process) + self.log(DEGRADED);
        self.add(Span::ZERO, length, Fault::Dns { host: HostSelector::Of(process), name: hosts[0], answer });
        self.finish()
    }

    /// Cuts power to the host of `process`.
    fn power_loss(&mut self, after: Span, length: Span, process: ProcessSelector) {
        let host = HostSelector::Of(process);
        let unsynced = unsynced(self.random);
        self.add(after, length, Fault::HostCrash { host, unsynced });
    }

    /// Adds two or three consecutive outages, mostly of `first`. Each outage may start just after the broker has
    /// regained its leaderships.
    fn outages(&mut self, first: ProcessSelector, second: ProcessSelector) {
        let mut after = self.within(FIRST_OUTAGE);
        for _ in 0..self.random.within(2, 3) {
            let who = if self.random.chance(3, 4) { first } else { second };
            let length = self.outage(after, who);
            after += length + self.log(AFTER_RETURN);
        }
    }

    /// Adds an outage that moves leadership away from `process`, and returns its duration.
    fn outage(&mut self, after: Span, process: ProcessSelector) -> Span {
        let length = self.session_share(10, 200);
        self.outage_of(after, length, process);
        length
    }

    /// Adds an outage of the given duration that moves leadership away from `process`.
    fn outage_of(&mut self, after: Span, length: Span, process: ProcessSelector) {
        let fault = match self.random.weighted(&[4, 7, 2, 2, 2]) {
            0 => Fault::Kill { process },
            1 => Fault::Restart { process, grace: length, delay: Span::ZERO },
            2 => Fault::Pause { process },
            3 => Fault::cut(self.to_ensemble(process)),
            _ => return self.power_loss(after, length, process),
        };
        self.add(after, length, fault);
    }

    fn slow(&mut self, after: Span, length: Span, route: Route, delay: (Span, Span)) {
        let netem = Netem::delay(log_span(delay, self.random));
        self.add(after, length, Fault::Impair { route, netem });
    }

    /// Returns the bidirectional route between a broker's host and all ZooKeeper servers or controllers.
    fn to_ensemble(&self, broker: ProcessSelector) -> Route {
        let ensemble = self.scenario.ensemble().into_iter();
        let to = ensemble.map(|member| Place::Host(HostSelector::Host(member.host))).collect();
        Route { from: vec![host_of(broker)], to, both_ways: true, ..Route::default() }
    }

    fn ids(&self) -> Vec<BrokerId> {
        self.scenario.cluster.kafka.brokers.iter().map(|broker| broker.id).collect()
    }

    fn random_broker(&mut self) -> ProcessSelector {
        let ids = self.ids();
        ProcessSelector::Broker(*self.random.pick(&ids))
    }

    /// Picks two different brokers, or the same one twice if there is only one.
    fn two_brokers(&mut self) -> (ProcessSelector, ProcessSelector) {
        let mut ids = self.ids();
        self.random.shuffle(&mut ids);
        (ProcessSelector::Broker(ids[0]), ProcessSelector::Broker(ids[ids.len().min(2) - 1]))
    }

    /// Picks a log-uniform percentage of the broker session timeout. Outages of about that length matter most.
    fn session_share(&mut self, low: u64, high: u64) -> Span {
        let session = self.scenario.cluster.kafka.session_timeout();
        let percent = self.random.log_uniform(low, high);
        session.unwrap_or(Span::from_secs(18)).scaled(percent, 100)
    }

    fn within(&mut self, longest: Span) -> Span {
        self.random.span(Span::ZERO, longest)
    }

    fn log(&mut self, range: (Span, Span)) -> Span {
        log_span(range, self.random)
    }
}

fn host_of(process: ProcessSelector) -> Place {
    Place::Host(HostSelector::Of(process))
}
