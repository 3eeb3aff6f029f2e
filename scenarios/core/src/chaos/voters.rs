//! Random changes to the voters of a KRaft quorum (KIP-853).

use faultline_types::random::Random;
use faultline_types::time::Span;

use super::generate::MOMENT;
use crate::fault::{Fault, HostSelector, Place, ProcessSelector, Route};
use crate::netem::Netem;
use crate::scenario::Scenario;
use crate::schedule::Planned;

/// Delay between voters at which a change stays uncommitted for a while, but the leader usually keeps its quorum.
const SLOW_COMMIT_MS: (u64, u64) = (100, 900);
/// Time between the parts of a rough change: from less than a round trip to a whole election.
const GAP_MS: (u64, u64) = (20, 4_000);

/// Picks a controller, and returns whether it is an initial voter.
fn controller(scenario: &Scenario, random: &mut Random) -> Option<(ProcessSelector, bool)> {
    let controllers: Vec<_> = scenario.deployment().controllers().collect();
    let (node, process) = *controllers.get(random.below(controllers.len().max(1) as u64) as usize)?;
    let initial = scenario.cluster.kafka.quorum.as_ref().and_then(|quorum| quorum.initial.as_ref());
    Some((ProcessSelector::Process(process), initial.is_some_and(|initial| initial.contains(&node))))
}

/// Removes a voter and adds it back later, or the reverse.
pub(super) fn change_voters(scenario: &Scenario, at: Span, duration: Span, random: &mut Random) -> Vec<Planned> {
    let Some((process, votes)) = controller(scenario, random) else { return Vec::new() };
    let (add, remove) = (Fault::AddController { process }, Fault::RemoveController { process });
    let (first, second) = if votes { (remove, add) } else { (add, remove) };
    vec![Planned::new(at, Span::ZERO, first), Planned::new(at + duration, Span::ZERO, second)]
}

/// Upgrades `kraft.version` to a dynamic quorum, then removes a voter and adds it back.
pub(super) fn upgrade_kraft_version(
    scenario: &Scenario,
    at: Span,
    duration: Span,
    random: &mut Random,
) -> Vec<Planned> {
    let Some((process, _)) = controller(scenario, random) else { return Vec::new() };
    let third = Span::from_ms((duration / 3).as_ms().max(1));
    vec![
        Planned::new(at, Span::ZERO, Fault::UpgradeKraftVersion),
        Planned::new(at + third, Span::ZERO, Fault::RemoveController { process }),
        Planned::new(at + duration, Span::ZERO, Fault::AddController { process }),
    ]
}

/// Wipes a controller's disk and removes its old voter identity. Adds the new identity once the controller has had time
/// to catch up.
pub(super) fn replace_controller(scenario: &Scenario, at: Span, duration: Span, random: &mut Random) -> Vec<Planned> {
    let Some((process, _)) = controller(scenario, random) else { return Vec::new() };
    let third = Span::from_ms((duration / 3).as_ms().max(1));
    vec![
        Planned::new(at, third, Fault::LoseDisk { process }),
        Planned::new(at + third, Span::ZERO, Fault::RemoveController { process }),
        Planned::new(at + duration, Span::ZERO, Fault::AddController { process }),
    ]
}

/// Removes a voter, often the leader, while the quorum commits slowly. Further changes and kills overlap with that one.
/// At the end, the operator adds all controllers.
pub(super) fn rough_voter_change(scenario: &Scenario, at: Span, duration: Span, random: &mut Random) -> Vec<Planned> {
    let controllers = scenario.ensemble();
    if controllers.len() < 2 || duration <= MOMENT {
        return Vec::new();
    }
    let end = at + duration;
    let hosts = Vec::from_iter(controllers.iter().map(|it| Place::Host(HostSelector::Host(it.host))));
    let netem = Netem::delay(Span::from_ms(random.log_uniform(SLOW_COMMIT_MS.0, SLOW_COMMIT_MS.1)));
    let mut faults =
        vec![Planned::new(at, duration, Fault::Impair { route: Route::mutual(hosts.clone(), hosts), netem })];

    let mut next = at;
    for part in 0..random.within(2, 4) {
        next = (next + Span::from_ms(random.log_uniform(GAP_MS.0, GAP_MS.1))).min(end - MOMENT);
        let process = if random.chance(1, 2) { ProcessSelector::Controller } else { random.pick(&controllers).process };
        let (length, fault) = match if part == 0 { 0 } else { random.weighted(&[1, 1, 2]) } {
            0 => (Span::ZERO, Fault::RemoveController { process }),
            1 => (Span::ZERO, Fault::AddController { process }),
            _ => (Span::from_ms(random.span(MOMENT, end - next).as_ms()), Fault::Kill { process }),
        };
        faults.push(Planned::new(next, length, fault));
    }

    for controller in &controllers {
        faults.push(Planned::new(end, Span::ZERO, Fault::AddController { process: controller.process }));
    }
    faults
}
