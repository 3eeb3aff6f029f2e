//! Counts the schedules that strand a leader, so that a red campaign can name `--allow stranded-leader`.

use std::borrow::Cow;
use std::sync::Arc;

use faultline_scenario::Scenario;
use faultline_scenario::budget::stranded_hosts;
use faultline_scenario::fault::scope;
use faultline_scenario::schedule::Planned;
use faultline_scenario::swarm::Swarm;

use super::own::{Cases, Options};
use super::reduced;
use super::spec::Spec;

/// Returns how many of these seeds of a campaign strand a leader. Nothing is simulated.
pub fn count(spec: &Spec, whole: &Swarm, seeds: &[u64]) -> u64 {
    let options = Options::of(spec);
    let reduced = reduced::swarm(whole, options);
    let mut count = 0;
    for seeds in seeds.chunk_by(|one, next| spec.world_of(*one) == spec.world_of(*next)) {
        let number = spec.world_of(seeds[0]);
        let swarm = reduced.as_ref().filter(|_| !reduced::is_whole(number)).unwrap_or(whole);
        let cases = Cases::new(swarm, options, Arc::new(swarm.world(number)));
        count += seeds.iter().filter(|seed| cases.strands_a_leader(**seed)).count() as u64;
    }
    count
}

/// Returns whether one of these faults strands the leaders of some broker for long enough to shrink their ISRs.
pub(super) fn strands_a_leader(configuration: &Scenario, faults: &[Planned]) -> bool {
    let deployment = configuration.deployment();
    for id in configuration.cluster_ids() {
        let cluster = if id == configuration.cluster_id {
            Cow::Borrowed(configuration)
        } else {
            Cow::Owned(configuration.seen_from(id))
        };
        let deployment = deployment.seen_from(id);
        for Planned { fault, duration, .. } in faults {
            let links = scope::of(fault, &cluster, &deployment, |process| process.fixed(&deployment)).0.links;
            if !stranded_hosts(fault, *duration, &links, &cluster, &deployment).is_empty() {
                return true;
            }
        }
    }
    false
}
