//! Random fault schedules, generated from a seed.
//!
//! Each fault has its own RNG stream, so removing one does not change the others. The first fault is the *anchor*: half
//! of the others start during it or shortly after, because it is usually the second fault that breaks a cluster.
//!
//! A profile can concentrate all faults in a short [window](ChaosProfile::stretch) and on a few
//! [victims](ChaosProfile::victims). Without that, faults would hit the same broker three times within seconds only
//! about once in a million runs.

mod applications;
mod compound;
pub(crate) mod connections;
mod generate;
mod impairments;
mod kind;
mod operations;
mod targeting;
mod voters;

use faultline_types::random::{Purpose, Random};
use faultline_types::time::Span;
use serde::{Deserialize, Serialize};

pub use kind::{ChaosKind, Group, Needs, Weights};

use targeting::Targeting;

use crate::hosted::support::has_kind;
use crate::scenario::Scenario;
use crate::schedule::Planned;
use crate::units::Share;

/// Parameters for generating random faults. Ranges are inclusive.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct ChaosProfile {
    /// Number of faults.
    pub faults: (u32, u32),
    /// Duration of each fault, log-uniform.
    pub lengths: (Span, Span),
    /// Packet loss rate.
    pub loss: (Share, Share),
    /// Added network delay, log-uniform.
    pub delay: (Span, Span),
    /// Latency that a slow disk adds to each operation, log-uniform.
    pub disk_latency: (Span, Span),
    /// Length of the window in which all faults start, log-uniform. Its position in the fault phase is also random.
    /// `None` means the whole phase.
    pub stretch: Option<(Span, Span)>,
    /// Number of distinct processes that a schedule's faults target. Each is selected by id or by role. `None` picks a
    /// new process for each fault.
    pub victims: Option<(u32, u32)>,
    /// Relative frequency of each fault kind.
    pub weights: Weights,
    /// Number of operations: procedures of an operator, such as a reassignment or a rolling restart.
    #[serde(default)]
    pub operations: (u32, u32),
}

impl Default for ChaosProfile {
    fn default() -> Self {
        Self {
            faults: (1, 6),
            lengths: (Span::from_ms(100), Span::from_secs(120)),
            loss: (Share::from_ppm(10_000), Share::from_ppm(300_000)),
            delay: (Span::from_ms(10), Span::from_secs(1)),
            disk_latency: (Span::from_ms(5), Span::from_secs(1)),
            stretch: None,
            victims: None,
            operations: (0, 0),
            weights: [20, 9, 7, 9, 6, 7, 13, 9, 14, 6]
                .into_iter()
                .zip(ChaosKind::ALL)
                .map(|(weight, kind)| (*kind, weight))
                .collect(),
        }
    }
}

/// RNG stream for the number of faults. The faults themselves use streams from 1.
const COUNT_STREAM: u64 = 0;
/// Base of the per-fault RNG streams that pick the target cluster when there are several.
const CLUSTER_STREAMS: u64 = 2 << 32;
/// Time after the anchor (the first fault) ends during which the cluster is still recovering. Faults that follow the
/// anchor may start this late.
const AFTERMATH: Span = Span::from_secs(20);
/// Delay from the anchor's start or end to another fault, if the profile has a window. It ranges from less than a round
/// trip to more than a session timeout.
const CLOSE: (Span, Span) = (Span::from_ms(5), Span::from_secs(30));

impl ChaosProfile {
    /// Returns the profile that `chaos: default` stands for. Guests also meet resets, link failures, restarts and clock
    /// faults, which ordinary services often mishandle, and need not span two sites.
    pub(crate) fn default_for(scenario: &Scenario) -> Self {
        use ChaosKind::{ClockDrift, ClockJump, HostDelay, HostFlap, HostReset, LinkDown, PairCut, Restart, Split};
        let default = Self::default();
        if scenario.guests.is_empty() {
            return default;
        }
        let more = [(PairCut, 8), (Split, 6), (LinkDown, 8), (HostDelay, 6), (HostFlap, 4), (HostReset, 4)];
        let more = more.into_iter().chain([(Restart, 4), (ClockJump, 2), (ClockDrift, 2)]);
        let weights: Weights = default.weights.iter().chain(more).collect();
        Self { weights: weights.only(|kind| kind.is_possible(scenario)), ..default }
    }

    /// Generates the faults and steps for `seed`. Fault `n` depends only on `seed`, `n` and the timing of fault 1.
    pub fn draw(&self, scenario: &Scenario, seed: u64) -> Vec<Planned> {
        let count =
            Random::new(seed, Purpose::Schedule, COUNT_STREAM).within(self.faults.0.into(), self.faults.1.into());
        let mut planned: Vec<Planned> = (1..=count).flat_map(|number| self.fault(scenario, seed, number)).collect();
        planned.extend(operations::generate(scenario, seed, self.operations, &planned));
        planned
    }

    /// Generates fault `number` (from 1) for `seed`. A failure of several machines yields one fault per machine. With
    /// several clusters, the target cluster is picked first.
    pub fn fault(&self, scenario: &Scenario, seed: u64, number: u64) -> Vec<Planned> {
        if scenario.others.is_empty() {
            return self.fault_of_cluster(scenario, seed, number);
        }
        let clusters: Vec<_> = scenario.cluster_ids().collect();
        let cluster = *Random::new(seed, Purpose::Schedule, CLUSTER_STREAMS + number).pick(&clusters);
        let mut faults = self.fault_of_cluster(&scenario.seen_from(cluster), seed, number);
        faults.iter_mut().filter(|fault| fault.names_by_cluster()).for_each(|fault| fault.cluster = cluster);
        faults
    }

    fn fault_of_cluster(&self, scenario: &Scenario, seed: u64, number: u64) -> Vec<Planned> {
        let mut random = Random::new(seed, Purpose::Schedule, number);
        let targeting = Targeting::draw(self, scenario, seed);
        let (mut at, duration) = self.window(targeting.stretch, scenario, &mut random);
        let linked = random.chance(1, 2);
        if linked && number > 1 {
            let (anchor, length) =
                self.window(targeting.stretch, scenario, &mut Random::new(seed, Purpose::Schedule, 1));
            at = self.after(anchor, length, scenario.phases.faults - duration, &mut random);
        }
        let supported = self.weights.iter().filter(|(kind, _)| has_kind(scenario, *kind));
        let (kinds, weights): (Vec<ChaosKind>, Vec<u64>) =
            supported.map(|(kind, weight)| (kind, u64::from(weight))).unzip();
        if kinds.is_empty() {
            // `hosted::check` refuses such a profile, and is given the schedule.
            return Vec::new();
        }
        let kind = kinds[random.weighted(&weights)];
        let mut faults = self.generate_kind(kind, scenario, &targeting, at, duration, &mut random);
        // A server may have no peer, or share a host with it. A scenario file cannot express a route from a host to
        // itself.
        if faults.iter().any(|it| it.fault.route().is_some()) {
            let deployment = scenario.deployment();
            faults.retain(|it| !it.fault.route().is_some_and(|route| route.is_self_route(scenario, &deployment)));
        }
        faults
    }

    /// Picks a start time during or shortly after the anchor. If the profile has a window, the time is close to the
    /// anchor's start or end.
    fn after(&self, anchor: Span, length: Span, latest: Span, random: &mut Random) -> Span {
        if self.stretch.is_none() {
            let latest = (anchor + length + AFTERMATH).min(latest);
            return Span::from_ms(random.span(anchor.min(latest), latest).as_ms());
        }
        let moment = if random.chance(1, 2) { anchor } else { anchor + length };
        let off = Span::from_ms(random.log_uniform(CLOSE.0.as_ms(), CLOSE.1.as_ms()));
        (moment + off).min(latest)
    }

    /// Picks a start time and duration within the fault phase.
    fn window(&self, (from, width): (Span, Span), scenario: &Scenario, random: &mut Random) -> (Span, Span) {
        let phase = scenario.phases.faults;
        let longest = self.lengths.1.min(phase).as_ns().max(1);
        let duration = Span::from_ns(random.log_uniform(self.lengths.0.as_ns().clamp(1, longest), longest));
        // Whole milliseconds are precise enough, and readable in reports and files.
        let duration = Span::from_ms(duration.as_ms().max(1)).min(phase);
        let latest = phase - duration;
        let at = random.span(from.min(latest), (from + width).min(latest));
        (Span::from_ms(at.as_ms()), duration)
    }
}

#[cfg(test)]
mod tests;
