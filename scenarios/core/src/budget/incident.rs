//! Generates the incidents of a seed.

use faultline_types::id::HostId;
use faultline_types::ports::KAFKA_PORT;
use faultline_types::random::{Purpose, Random, named};
use faultline_types::time::Span;

use super::FaultBudget;
use super::exposure::{IsrRisks, may_lose_last_copy};
use super::steps::has_steps;
use super::victims::Servers;
use crate::Scenario;
use crate::chaos::connections;
use crate::fault::{DnsAnswer, Fault, HostSelector, Place, Ports, Route, Unsynced};
use crate::schedule::Planned;
use crate::swarm::{Configuration, Profile};
use crate::units::Share;

/// Longest pause before an incident, in milliseconds. It exceeds a heartbeat interval.
const MAX_PAUSE_MS: u64 = 3_000;
/// Latest start of a fault after the end of an incident's earlier faults, so that it meets their recovery.
const AFTERMATH: Span = Span::from_secs(20);
/// Further attempts to pick a broker's host, where half of the hosts may have only a voter.
const MAX_REDRAWS: usize = 3;
/// One in this many wrong addresses stays that of another host. Those mostly hit `misrouted-connection`, which every
/// release has, and the reruns that attribute a failure to it cost as much as sixty schedules.
const MISROUTING_ODDS: u64 = 4;

/// Faults of the same hosts and sites.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Incident {
    /// Time from the previous recovery to the first fault.
    pub pause: Span,
    /// The faults, with times from the start of the incident. There is at least one.
    pub faults: Vec<Planned>,
}

impl Incident {
    /// Returns whether it loses a host permanently.
    pub fn loses(&self, lost: HostId) -> bool {
        let is_crash =
            |fault: &Fault| matches!(fault, Fault::HostCrash { host: HostSelector::Host(host), .. } if *host == lost);
        self.faults.iter().any(|planned| planned.is_permanent() && is_crash(&planned.fault))
    }
}

/// Generates one to three incidents from the configuration's chaos profile. The last may be a permanent loss.
/// No incident brings about the `accepted` risks.
pub fn incidents(
    configuration: &Scenario,
    profile: Profile,
    budget: FaultBudget,
    accepted: IsrRisks,
    seed: u64,
) -> Vec<Incident> {
    let mut generator = Generator::new(configuration, accepted, seed);
    let count = 1 + generator.random.weighted(&[6, 3, 1]);
    (1..=count).map(|number| generator.incident(profile, budget, number == count)).collect()
}

/// Returns whether the last incident of a campaign's schedule may be a permanent loss.
pub fn has_permanent_losses(configuration: Configuration, profile: Profile) -> bool {
    has_all_kinds(profile) && !has_steps(configuration, profile)
}

const fn has_all_kinds(profile: Profile) -> bool {
    matches!(profile, Profile::Everything | Profile::Operations | Profile::Applications)
}

pub(super) struct Generator<'a> {
    configuration: &'a Scenario,
    servers: Servers<'a>,
    accepted: IsrRisks,
    random: Random,
    /// The stream of [`Self::single_connections`].
    flow_random: Random,
}

impl<'a> Generator<'a> {
    pub(super) fn new(configuration: &'a Scenario, accepted: IsrRisks, seed: u64) -> Self {
        let random = Random::new(seed, Purpose::Schedule, named("incidents"));
        let flow_random = Random::new(seed, Purpose::Schedule, named("single connections"));
        Self { configuration, servers: Servers::of(configuration), accepted, random, flow_random }
    }

    /// Generates the next incident. Only the last may be permanent.
    pub(super) fn incident(&mut self, profile: Profile, budget: FaultBudget, is_last: bool) -> Incident {
        let has_all_kinds = has_all_kinds(profile);
        let victims = self.servers.choose(budget, &mut self.random);
        let mut faults = match self.random.below(10) {
            0 | 1 if has_all_kinds && is_last => self.permanent_loss(&victims),
            2 | 3 if has_all_kinds => self.stranded_leader(),
            4 if has_all_kinds => match self.exposed(&victims, budget) {
                Some(exposed) => self.lost_last_copy(&exposed, is_last),
                None => self.of_profile(&victims),
            },
            5 if has_all_kinds => [self.single_connections(&victims), self.of_profile(&victims)].concat(),
            _ => self.of_profile(&victims),
        };
        if faults.is_empty() {
            let isolation = Fault::cut(Route::mutual(victims, Vec::new()));
            faults.push(Planned::new(Span::ZERO, self.span(1_000, 60_000), isolation));
        }
        Incident { pause: self.span(200, MAX_PAUSE_MS), faults }
    }

    /// Delays or stalls some of a victim's connections. As two kinds among sixty, a campaign of a hundred seeds would
    /// hardly have them.
    fn single_connections(&mut self, victims: &[Place]) -> Vec<Planned> {
        let random = &mut self.flow_random;
        let (route, flows) = (Route::mutual(vec![*random.pick(victims)], Vec::new()), connections::flows(random));
        let fault = if random.chance(1, 2) {
            Fault::FlowDelay { route, flows, delay: Span::from_ms(random.log_uniform(50, 3_000)) }
        } else {
            Fault::FlowLoss { route, flows, packets: Share::ALL }
        };
        vec![Planned::new(Span::ZERO, Span::from_ms(random.log_uniform(2_000, 30_000)), fault)]
    }

    fn span(&mut self, low_ms: u64, high_ms: u64) -> Span {
        Span::from_ms(self.random.within(low_ms, high_ms))
    }

    fn may_lose_data(&self, victims: &[Place]) -> bool {
        may_lose_last_copy(self.configuration, &self.servers.brokers_at(victims), self.accepted)
    }

    /// Returns victims that may lose the last copy of their data: these, or others if these have no broker.
    fn exposed(&mut self, victims: &[Place], budget: FaultBudget) -> Option<Vec<Place>> {
        let mut victims = victims.to_vec();
        for _ in 0..MAX_REDRAWS {
            if self.servers.brokers_at(&victims).is_empty() {
                victims = self.servers.choose(budget, &mut self.random);
            }
        }
        self.may_lose_data(&victims).then_some(victims)
    }

    fn permanent_loss(&self, victims: &[Place]) -> Vec<Planned> {
        let hosts = victims.iter().flat_map(|victim| self.servers.hosts_at(*victim));
        let crash = |host| Fault::HostCrash { host: HostSelector::Host(host), unsynced: Unsynced::Torn };
        hosts.map(|host| Planned::permanent(Span::ZERO, crash(host))).collect()
    }

    /// Cuts a broker off from its followers until its ISRs have shrunk, and then kills it. Sometimes half of them go
    /// first, so that an unclean election can pick one that lacks acknowledged records.
    fn stranded_leader(&mut self) -> Vec<Planned> {
        let Some((process, route)) = self.servers.broker(&mut self.random) else { return Vec::new() };
        let (cut, shrunk) = self.cut_replication(route.clone());
        let mut faults = vec![cut, Planned::new(shrunk, self.span(5_000, 40_000), Fault::Kill { process })];

        let mut first = route.to.clone();
        if first.len() > 1 && self.random.chance(1, 3) {
            self.random.shuffle(&mut first);
            first.truncate(first.len() / 2);
            let (early, head_start) = self.cut_replication(Route { to: first, ..route });
            faults.iter_mut().for_each(|fault| fault.at += head_start);
            faults.insert(0, early);
        }
        faults
    }

    /// Cuts the victims off from their followers until their ISRs have shrunk, and then destroys their data. The
    /// last incident loses their hosts permanently, and any other their disks.
    fn lost_last_copy(&mut self, victims: &[Place], is_last: bool) -> Vec<Planned> {
        let followers = self.servers.other_brokers(victims);
        if followers.is_empty() {
            return Vec::new();
        }
        // The other direction stays open, since a controller on one of those brokers must accept the smaller ISR.
        let (cut, shrunk) = self.cut_replication(Route { from: followers, to: victims.to_vec(), ..Route::default() });

        let losses = if is_last {
            self.permanent_loss(victims)
        } else {
            let outage = self.span(5_000, 40_000);
            self.servers.lost_disks(victims).into_iter().map(|fault| Planned::new(Span::ZERO, outage, fault)).collect()
        };
        let mut faults = vec![cut];
        faults.extend(losses.into_iter().map(|loss| Planned { at: shrunk, ..loss }));
        faults
    }

    /// Returns a cut of the brokers' port, and a time shortly before its end by which the ISRs have shrunk.
    fn cut_replication(&mut self, route: Route) -> (Planned, Span) {
        let brokers = self.configuration.cluster.kafka.brokers.iter();
        let lag_ms = brokers.map(|broker| u64::from(broker.config.replica_lag_time_max_ms)).max().unwrap_or(0);
        // The leader checks its followers every half lag time.
        let shrunk = self.span(lag_ms * 3 / 2, lag_ms * 2);
        // The port leaves the connections of a voter on the same host alone.
        let cut = Fault::cut(Route { ports: Ports { src: Vec::new(), dst: vec![KAFKA_PORT] }, ..route });
        (Planned::new(Span::ZERO, shrunk + Span::from_secs(1), cut), shrunk)
    }

    /// Redirects the first faults of an unrestricted schedule to the victims. Unless they may lose their last copy,
    /// only the first fault destroys any.
    fn of_profile(&mut self, victims: &[Place]) -> Vec<Planned> {
        let may_lose_data = self.may_lose_data(victims);
        let Self { configuration, servers, random, .. } = self;
        let Some(chaos) = &configuration.chaos else { return Vec::new() };
        let mut generated = chaos.draw(configuration, random.below(u64::MAX));
        generated.retain(|planned| planned.fault.operation().is_none());
        generated.truncate(random.within(1, 3 + victims.len() as u64) as usize);
        generated.sort_by_key(|planned| planned.at);
        let mut faults: Vec<Planned> = Vec::new();
        let mut skipped = Span::ZERO;
        for planned in generated {
            let latest = faults.iter().map(|earlier| earlier.end() + AFTERMATH).max().unwrap_or(Span::ZERO);
            let at = (planned.at - skipped).min(latest);
            skipped = planned.at - at;

            let mut fault =
                if faults.is_empty() || may_lose_data { planned.fault } else { keeping_data(planned.fault) };
            if let Fault::Dns { answer: answer @ DnsAnswer::Host(_), .. } = &mut fault
                && !random.chance(1, MISROUTING_ODDS)
            {
                *answer = DnsAnswer::Stale;
            }

            let hit = if random.chance(1, 2) { victims } else { std::slice::from_ref(random.pick(victims)) };
            for victim in hit {
                let victim = if random.chance(1, 3) { servers.narrow(*victim, random) } else { *victim };
                let redirected = servers.redirect(&fault, victim, random);
                faults.extend(redirected.into_iter().map(|fault| Planned::new(at, planned.duration, fault)));
            }
        }
        faults
    }
}

/// Returns a similar fault that destroys no data.
fn keeping_data(fault: Fault) -> Fault {
    match fault {
        Fault::HostCrash { host, .. } => Fault::HostCrash { host, unsynced: Unsynced::Keep },
        Fault::LoseDisk { process } => Fault::Kill { process },
        other => other,
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::swarm::{SEEDS_PER_WORLD, Swarm};

    #[test]
    fn faults_of_single_connections_are_common_and_misrouted_connections_are_rare() {
        let (base, profile) = (Scenario::library("three-zones").unwrap(), Profile::Everything);
        let swarm = Swarm { base, profile, configuration: Configuration::Kept };
        let budget = FaultBudget { hosts: 1, ..FaultBudget::default() };

        let mut all = Vec::new();
        for number in 0..512 {
            let configuration = swarm.world(number);
            for seed in number * SEEDS_PER_WORLD..(number + 1) * SEEDS_PER_WORLD {
                all.extend(incidents(&configuration, profile, budget, IsrRisks::default(), seed));
            }
        }

        let count = |is_wanted: fn(&Fault) -> bool| {
            all.iter().filter(|incident| incident.faults.iter().any(|planned| is_wanted(&planned.fault))).count()
        };
        let single = count(|fault| matches!(fault, Fault::FlowDelay { .. } | Fault::FlowLoss { .. }));
        let misrouted = count(|fault| matches!(fault, Fault::Dns { answer: DnsAnswer::Host(_), .. }));
        assert!(single > all.len() / 12, "{single} of {}", all.len());
        assert!((1..all.len() / 100).contains(&misrouted), "{misrouted} of {}", all.len());
    }
}
