//! Finds the sites or hosts that no schedule of a campaign lost permanently. A small campaign can miss the only one
//! that the cluster depends on.

use std::collections::BTreeSet;

use faultline_scenario::budget;
use faultline_scenario::swarm::Swarm;

use super::own::Options;
use super::reduced;
use super::spec::Spec;

/// Returns the names of the sites of a fault budget, or else its hosts, that none of these seeds loses permanently. The
/// result is empty if the campaign has no budget or no permanent losses. Nothing is simulated.
pub fn of(spec: &Spec, whole: &Swarm, seeds: &[u64]) -> BTreeSet<String> {
    let options = Options::of(spec);
    let Some(budget) = options.fault_budget else { return BTreeSet::new() };
    if !budget::has_permanent_losses(spec.configuration, spec.profile) {
        return BTreeSet::new();
    }

    let reduced = reduced::swarm(whole, options);
    let mut spared = budget.victims(&whole.base, |_| true);
    for seeds in seeds.chunk_by(|one, next| spec.world_of(*one) == spec.world_of(*next)) {
        let number = spec.world_of(seeds[0]);
        let configuration = match &reduced {
            Some(reduced) if !reduced::is_whole(number) => reduced.world(number),
            _ => whole.world(number),
        };
        for seed in seeds {
            let incidents = budget::incidents(&configuration, spec.profile, budget, options.accepted, *seed);
            let lost = budget.victims(&configuration, |host| incidents.iter().any(|incident| incident.loses(host)));
            spared.retain(|name| !lost.contains(name));
        }
        if spared.is_empty() {
            break;
        }
    }
    spared
}
