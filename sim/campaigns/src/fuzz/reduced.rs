//! The cheaper form of a given cluster that most seeds of a campaign run: fewer brokers, and a shorter hold.

use faultline_analysis::timeline::{about, many};
use faultline_scenario::Scenario;
use faultline_scenario::swarm::{self, Configuration, SEEDS_PER_WORLD, Swarm};

use super::own::Options;
use crate::audit::sample::with_fewer_brokers;

/// One configuration in this many keeps every broker and the full hold, for the failures that need either.
const WHOLE_ONE_IN: u64 = 8;

/// Returns whether a configuration has the whole cluster. The first does, so that a small campaign has one.
pub const fn is_whole(config_number: u64) -> bool {
    config_number.is_multiple_of(WHOLE_ONE_IN)
}

/// Returns the generator of the configurations that are not [whole](is_whole); `None` if it would be `swarm`.
pub fn swarm(swarm: &Swarm, options: Options) -> Option<Swarm> {
    let base = scenario(&swarm.base, swarm.configuration, options)?;
    Some(Swarm { base, profile: swarm.profile, configuration: swarm.configuration })
}

fn scenario(whole: &Scenario, configuration: Configuration, options: Options) -> Option<Scenario> {
    // The timeouts of mirrors are far longer than the sessions from which the hold is derived.
    if configuration != Configuration::Kept || !options.light_load || !whole.others.is_empty() {
        return None;
    }
    let fits_budget = |sample: &Scenario| options.fault_budget.is_none_or(|budget| budget.check(sample).is_ok());
    let mut reduced = with_fewer_brokers(whole).filter(fits_budget).unwrap_or_else(|| whole.clone());
    reduced.phases.quiet_hold = swarm::hold(&reduced);
    (reduced != *whole).then_some(reduced)
}

/// Describes what some of these seeds left out; `None` if each ran the whole cluster.
pub fn notice(whole: &Scenario, configuration: Configuration, options: Options, seeds: &[u64]) -> Option<String> {
    let reduced = scenario(whole, configuration, options)?;
    let count = seeds.iter().filter(|seed| !is_whole(**seed / SEEDS_PER_WORLD)).count();
    if count == 0 {
        return None;
    }
    let mut savings = Vec::new();
    let [kept, all] = [&reduced, whole].map(|scenario| scenario.cluster.kafka.initial_brokers().count());
    if kept < all {
        savings.push(format!("ran {kept} of the {all} brokers"));
    }
    let [hold, full_hold] = [&reduced, whole].map(|scenario| scenario.phases.quiet_hold);
    if hold < full_hold {
        savings.push(format!("had to stay recovered for {} instead of {}", about(hold), about(full_hold)));
    }
    Some(format!("{count} of {} {}", many(seeds.len() as u64, "schedule"), savings.join(", and ")))
}
