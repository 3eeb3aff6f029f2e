//! Time window and targets shared by the faults of a schedule.

use faultline_types::id::BrokerId;
use faultline_types::random::{Purpose, Random};
use faultline_types::time::Span;

use super::ChaosProfile;
use crate::fault::ProcessSelector;
use crate::scenario::Scenario;

/// RNG stream for the shared choices. Faults use their own numbers as streams, and never reach this one.
const STREAM: u64 = u64::MAX;

/// Choices shared by all faults of a schedule.
pub(super) struct Targeting<'a> {
    scenario: &'a Scenario,
    /// Start and length of the window in which faults start.
    pub(super) stretch: (Span, Span),
    /// Processes to target; empty means any.
    victims: Vec<ProcessSelector>,
}

impl<'a> Targeting<'a> {
    /// Generates the shared choices for `seed`.
    pub(super) fn draw(profile: &ChaosProfile, scenario: &'a Scenario, seed: u64) -> Self {
        let mut random = Random::new(seed, Purpose::Schedule, STREAM);
        let phase = scenario.phases.faults;
        let stretch = profile.stretch.map_or((Span::ZERO, phase), |(low, high)| {
            let high = high.min(phase).as_ms().max(1);
            let width = Span::from_ms(random.log_uniform(low.as_ms().clamp(1, high), high)).min(phase);
            (Span::from_ms(random.span(Span::ZERO, phase - width).as_ms()), width)
        });
        let victims = profile.victims.map_or_else(Vec::new, |(low, high)| {
            let count = random.within(low.into(), high.into());
            (0..count).map(|_| victim(scenario, &mut random)).collect()
        });
        Self { scenario, stretch, victims }
    }

    /// Picks a server, biased towards leaders, and towards brokers over metadata servers.
    pub(super) fn server(&self, random: &mut Random) -> ProcessSelector {
        if !self.victims.is_empty() {
            return *random.pick(&self.victims);
        }
        if let Some(guest) = guest(self.scenario, random) {
            return guest;
        }
        let brokers = ids(self.scenario);
        let ensemble = self.scenario.ensemble();
        match random.weighted(&[35, 35, 15, 15]) {
            0 => self.busiest(random),
            1 if !brokers.is_empty() => ProcessSelector::Broker(*random.pick(&brokers)),
            2 if !ensemble.is_empty() => random.pick(&ensemble).process,
            _ => self.scenario.ensemble_leader(),
        }
    }

    /// Picks a broker, by role or by id with equal probability.
    pub(super) fn broker(&self, random: &mut Random) -> ProcessSelector {
        let (guests, roles) = self.scenario.guest_targets();
        let is_broker = |victim: &&ProcessSelector| {
            !self.scenario.is_in_ensemble(**victim) && !guests.contains(victim) && !roles.contains(victim)
        };
        let victims: Vec<ProcessSelector> = self.victims.iter().filter(is_broker).copied().collect();
        if !victims.is_empty() {
            return *random.pick(&victims);
        }
        let brokers = &self.scenario.cluster.kafka.brokers;
        match random.chance(1, 2) || brokers.is_empty() {
            true => self.busiest(random),
            false => ProcessSelector::Broker(random.pick(brokers).id),
        }
    }

    /// Returns the broker whose loss hurts most: the controller in ZooKeeper mode, and a partition leader in KRaft
    /// mode.
    fn busiest(&self, random: &mut Random) -> ProcessSelector {
        if !self.scenario.cluster.kafka.is_kraft() {
            return ProcessSelector::Controller;
        }
        let partitions: Vec<_> = self.scenario.workload.all_partitions().collect();
        ProcessSelector::LeaderOf(*random.pick(&partitions))
    }

    /// Picks a different victim, if there is one.
    pub(super) fn other_than(&self, victim: ProcessSelector, random: &mut Random) -> Option<ProcessSelector> {
        let others: Vec<ProcessSelector> = self.victims.iter().filter(|other| **other != victim).copied().collect();
        (!others.is_empty()).then(|| *random.pick(&others))
    }
}

fn ids(scenario: &Scenario) -> Vec<BrokerId> {
    scenario.cluster.kafka.brokers.iter().map(|broker| broker.id).collect()
}

/// Picks a guest, by role or by name with equal probability. Next to a cluster, guests get a third of the faults.
fn guest(scenario: &Scenario, random: &mut Random) -> Option<ProcessSelector> {
    let (guests, roles) = scenario.guest_targets();
    if guests.is_empty() || scenario.has_cluster() && random.chance(2, 3) {
        return None;
    }
    let by_role = !roles.is_empty() && random.chance(1, 2);
    Some(*random.pick(if by_role { &roles } else { &guests }))
}

/// Picks a victim. Targeting a partition leader is more useful than a broker id, because leadership moves.
fn victim(scenario: &Scenario, random: &mut Random) -> ProcessSelector {
    if let Some(guest) = guest(scenario, random) {
        return guest;
    }
    let brokers = ids(scenario);
    let ensemble = scenario.ensemble();
    let partitions: Vec<_> = scenario.workload.all_partitions().collect();
    match random.weighted(&[25, 35, 15, 15, 10]) {
        0 if !brokers.is_empty() => ProcessSelector::Controller,
        1 if !brokers.is_empty() => ProcessSelector::Broker(*random.pick(&brokers)),
        2 if !brokers.is_empty() && !partitions.is_empty() => ProcessSelector::LeaderOf(*random.pick(&partitions)),
        3 if !ensemble.is_empty() => random.pick(&ensemble).process,
        _ => scenario.ensemble_leader(),
    }
}
