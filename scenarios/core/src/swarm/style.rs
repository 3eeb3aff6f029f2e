//! Decides how the seeds of [`Configuration::Varied`](super::Configuration::Varied) spend their faults.
//!
//! A run costs about the same with one fault as with twenty, so most schedules are dense. Those miss the bugs that need
//! a fault to outlast several timeouts, so the others have few and long faults.

use faultline_types::random::{Purpose, Random, named};
use faultline_types::time::Span;

use super::{Profile, faults};
use crate::chaos::{ChaosKind, ChaosProfile};
use crate::choice::server_hosts;
use crate::deployment::ProcessKind;
use crate::fault::{Fault, HostSelector, Place, Route, Unsynced};
use crate::operation::Operation;
use crate::scenario::Scenario;
use crate::schedule::Planned;

/// Factor by which a dense schedule has more faults.
const DENSITY: u32 = 8;
/// The same with an operator's steps, most of which would time out under more.
const DENSITY_WITH_STEPS: u32 = 3;
/// Most faults in a dense schedule. More would keep the cluster down throughout.
const MAX_DENSE_FAULTS: u32 = 60;
/// Number of procedures in a dense schedule with steps.
const DENSE_OPERATIONS: (u32, u32) = (2, 5);
/// Longest fault of a dense schedule. It outlasts most sessions.
const MAX_DENSE_LENGTH: Span = Span::from_secs(25);
/// Range of the window in which the faults of a dense schedule begin.
const DENSE_WINDOW: (Span, Span) = (Span::from_secs(2), Span::from_secs(50));

/// Returns the chaos profile of one seed. Seeds that shared their fault kinds would mostly find the same bugs.
pub(super) fn chaos(profile: Profile, configuration: &Scenario, seed: u64) -> ChaosProfile {
    let random = &mut Random::new(seed, Purpose::Schedule, named("style"));
    let has_steps = configuration.chaos.as_ref().is_some_and(|shared| shared.operations.1 > 0);
    let mut chaos = faults::generate(profile, has_steps, configuration, random);
    let is_long = random.chance(1, 7);
    if is_long {
        return chaos;
    }

    let density = if has_steps { DENSITY_WITH_STEPS } else { DENSITY };
    chaos.faults = (density, (chaos.faults.1 * density).min(MAX_DENSE_FAULTS));
    chaos.lengths.1 = chaos.lengths.1.min(MAX_DENSE_LENGTH);
    chaos.lengths.0 = chaos.lengths.0.min(Span::from_ms(chaos.lengths.1.as_ms() / 4));
    let phase = configuration.phases.faults;
    chaos.stretch = Some((DENSE_WINDOW.0.min(phase), DENSE_WINDOW.1.min(phase)));
    if has_steps {
        chaos.operations = DENSE_OPERATIONS;
    }

    // Under dense faults a group hardly completes a rebalance, so some schedules do nothing but disturb a few.
    let has_groups = profile == Profile::Applications && !configuration.workload.groups().is_empty();
    if has_groups && ChaosKind::RoughRebalance.is_possible(configuration) && random.chance(1, 7) {
        chaos.weights = [(ChaosKind::RoughRebalance, 1)].into_iter().collect();
        chaos.faults = (1, 4);
    }
    chaos
}

/// Isolates a broker for longer than a short retention of records or tombstones, which no dense fault outlasts. Its
/// fetches are then out of range.
pub(super) fn add_long_absence(generated: &mut Vec<Planned>, profile: Profile, configuration: &Scenario, seed: u64) {
    let random = &mut Random::new(seed, Purpose::Schedule, named("long absence"));
    let kafka = &configuration.cluster.kafka;
    if !has_all_kinds(profile) || kafka.brokers.len() < 2 || generated.is_empty() || random.chance(1, 2) {
        return;
    }
    let broker = random.pick(&kafka.brokers);
    let retention_ms = if broker.config.log_cleanup_policy.compacts {
        Some(broker.config.log_cleaner_delete_retention_ms)
    } else {
        // A negative retention has no limit.
        broker.config.log_retention_ms.and_then(|ms| u64::try_from(ms).ok())
    };
    let Some(retention_ms) = retention_ms.filter(|ms| *ms <= MAX_DENSE_LENGTH.as_ms()) else { return };

    // Nothing new is deleted until the broker has left the ISR, and a segment has rolled.
    let margin = kafka.session_timeout().unwrap_or_default() + Span::from_secs(random.within(5, 30));
    let phase = configuration.phases.faults;
    let length = (Span::from_ms(retention_ms) + margin).min(phase);
    let place = |host| Place::Host(HostSelector::Host(host));
    let others = server_hosts(configuration).into_iter().filter(|host| *host != broker.host);
    let route = Route::mutual(vec![place(broker.host)], others.map(place).collect());
    let at = random.pick(generated).at.min(phase - length);
    generated.push(Planned::new(at, length, Fault::cut(route)));
}

/// Stops all producers for longer than a short retention of offsets, which new records would keep from expiring.
pub(super) fn add_idle_period(generated: &mut Vec<Planned>, configuration: &Scenario, seed: u64) {
    let random = &mut Random::new(seed, Purpose::Schedule, named("idle period"));
    let Some(at) = generated.iter().map(|planned| planned.at).min() else { return };
    if !configuration.cluster.kafka.brokers.iter().any(|it| it.config.offsets_retention_minutes == 1)
        || random.chance(1, 2)
    {
        return;
    }

    let phase = configuration.phases.faults;
    let length = Span::from_secs(random.within(70, 110)).min(phase);
    // The other faults begin at any time within it.
    let at = at.saturating_sub(Span::from_ms(random.below(length.as_ms().max(1)))).min(phase - length);
    for client in configuration.deployment().clients().filter(|it| matches!(it.kind, ProcessKind::Producer { .. })) {
        generated.push(Planned::new(at, length, Fault::Kill { process: client.selector() }));
    }

    // Consumers are often redeployed while there is no traffic, so that their group is empty for a while.
    if random.chance(1, 2) {
        let down = Span::from_secs(random.within(10, 30)).min(length / 2);
        let stopped = at + Span::from_ms(random.span(length / 2, length - down).as_ms());
        kill_members(generated, configuration, stopped, down);
    }
}

/// Restarts the groups' members around some of the steps that add partitions, as a release that scales a service does.
pub(super) fn add_redeployment(generated: &mut Vec<Planned>, configuration: &Scenario, seed: u64) {
    let random = &mut Random::new(seed, Purpose::Schedule, named("redeployment"));
    let step = generated.iter().find(|it| matches!(it.fault.operation(), Some(Operation::AddPartitions { .. })));
    if let Some(step) = step
        && random.chance(2, 3)
    {
        let phase = configuration.phases.faults;
        let down = Span::from_ms(random.within(1_000, 8_000)).min(phase);
        let at = step.at.saturating_sub(Span::from_ms(random.within(0, 500))).min(phase - down);
        kill_members(generated, configuration, at, down);
    }
}

fn kill_members(generated: &mut Vec<Planned>, configuration: &Scenario, at: Span, down: Span) {
    for member in configuration.deployment().clients().filter(|it| configuration.group_partition(it).is_some()) {
        generated.push(Planned::new(at, down, Fault::Kill { process: member.selector() }));
    }
}

/// In some schedules, loses the host of one server permanently, during or after the other faults.
pub(super) fn add_permanent_loss(generated: &mut Vec<Planned>, profile: Profile, configuration: &Scenario, seed: u64) {
    let random = &mut Random::new(seed, Purpose::Schedule, named("permanent loss"));
    if !has_all_kinds(profile) || generated.is_empty() || !random.chance(1, 16) {
        return;
    }
    let other = random.pick(generated);
    let at = Span::from_ms(random.span(other.at, other.last_event()).as_ms());
    let host = HostSelector::Host(*random.pick(&server_hosts(configuration)));
    generated.push(Planned::permanent(at, Fault::HostCrash { host, unsynced: Unsynced::Torn }));
}

fn has_all_kinds(profile: Profile) -> bool {
    matches!(profile, Profile::Everything | Profile::Operations | Profile::Applications)
}
