//! Decides how the seeds of [`Configuration::Varied`](super::Configuration::Varied) spend their faults.
//!
//! A run costs about the same with one fault as with twenty, so most schedules are dense. Those miss the bugs that need
//! a fault to outlast several timeouts, so the others have few and long faults.

use faultline_types::random::{Purpose, Random, named};
use faultline_types::time::Span;

use super::{Profile, faults};
use crate::chaos::ChaosProfile;
use crate::choice::server_hosts;
use crate::deployment::ProcessKind;
use crate::fault::{Fault, HostSelector, Unsynced};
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
    chaos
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
    let length = Span::from_secs(random.within(70, 100)).min(phase);
    // The other faults begin at any time within it.
    let at = at.saturating_sub(Span::from_ms(random.below(length.as_ms().max(1)))).min(phase - length);
    for client in configuration.deployment().clients().filter(|it| matches!(it.kind, ProcessKind::Producer { .. })) {
        generated.push(Planned::new(at, length, Fault::Kill { process: client.selector() }));
    }
}

/// In some schedules, loses the host of one server permanently, during or after the other faults.
pub(super) fn add_permanent_loss(generated: &mut Vec<Planned>, profile: Profile, configuration: &Scenario, seed: u64) {
    let random = &mut Random::new(seed, Purpose::Schedule, named("permanent loss"));
    let has_all_kinds = matches!(profile, Profile::Everything | Profile::Operations | Profile::Applications);
    if !has_all_kinds || generated.is_empty() || !random.chance(1, 16) {
        return;
    }
    let other = random.pick(generated);
    let at = Span::from_ms(random.span(other.at, other.last_event()).as_ms());
    let host = HostSelector::Host(*random.pick(&server_hosts(configuration)));
    generated.push(Planned::permanent(at, Fault::HostCrash { host, unsynced: Unsynced::Torn }));
}
