//! The cheaper form of a given cluster that most seeds of a campaign run: fewer brokers, a shorter hold, and a sparse
//! pace unless the campaign limits a duration.

use faultline_analysis::timeline::{about, many};
use faultline_audit_core::sample::with_fewer_brokers;
use faultline_report::result::gates::Gates;
use faultline_scenario::Scenario;
use faultline_scenario::expect::impact::FigureBound;
use faultline_scenario::swarm::{self, Configuration, SEEDS_PER_WORLD, Swarm, load};

use super::own::Options;

/// One configuration in this many keeps every broker, the full hold and the exact pace, for the failures that need them.
const WHOLE_ONE_IN: u64 = 32;
/// Lowest rate of a sparse pace, in records per second.
const MIN_RATE: u64 = 2;
/// Part of the hold in which every producer must have written to every partition, in percent.
const SWEEP_PERCENT: u64 = 75;

/// Returns whether a configuration has the whole cluster. The first does, so that a small campaign has one.
pub const fn is_whole(config_number: u64) -> bool {
    config_number.is_multiple_of(WHOLE_ONE_IN)
}

/// Returns whether a gate or an expectation limits a figure that depends on when records are sent and fetched.
pub fn needs_exact_pace(gates: &Gates, scenario: &Scenario) -> bool {
    let (limits, expect) = (gates.limits, &scenario.expect);
    let has_objectives = !(expect.throughout.is_empty() && expect.totals.is_empty() && expect.checks.is_empty());
    // Mirrors are never reduced.
    !scenario.others.is_empty()
        || has_objectives
        || FigureBound::all(scenario).iter().any(|expected| expected.bound.max > 0)
        || limits.fail_on_degraded
        || limits.max_outage.is_some()
        || limits.min_availability_ppm.is_some()
        || gates.max_read_outage.is_some()
        || gates.max_duplicates.is_some_and(|limit| limit > 0)
        || limits.max_lost.is_some_and(|limit| limit > 0)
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
    if options.sparse_pace {
        thin_out_records(&mut reduced);
        load::stretch_default_polls(&mut reduced);
    }
    (reduced != *whole).then_some(reduced)
}

/// Sends records mostly where a fault begins or ends. The steady rate still reaches every partition within the hold.
fn thin_out_records(scenario: &mut Scenario) {
    let sweep_ms = (scenario.phases.quiet_hold.as_ms() * SWEEP_PERCENT / 100).max(1);
    let workload = &mut scenario.workload;
    let sweep = u64::from(workload.producer_count()) * u64::from(workload.partition_count());
    let rate = (sweep * 1_000).div_ceil(sweep_ms).max(MIN_RATE);
    workload.records_per_second = u64::from(workload.records_per_second).min(rate) as u32;
    if let Some(bursts) = workload.bursts.as_mut().filter(|bursts| **bursts == load::BURSTS) {
        let rate = (sweep * 1_000).div_ceil((bursts.before + bursts.after).as_ms());
        let full = u64::from(bursts.records_per_second);
        bursts.records_per_second = rate.clamp(full / 4, full) as u32;
    }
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
        savings.push(format!(
            "were watched for {} instead of {} after the cluster had recovered",
            about(hold),
            about(full_hold)
        ));
    }
    if options.sparse_pace {
        let rate = reduced.workload.records_per_second;
        savings.push(format!("had {rate} records/s and longer idle polls, so their outages may be seconds off"));
    }
    Some(format!("{count} of {} {}", many(seeds.len() as u64, "schedule"), savings.join(", and ")))
}
