//! Lets the faults begin only once the cluster has formed. Otherwise a run would measure the cluster's first start.

use std::collections::BTreeSet;
use std::ops::ControlFlow;

use faultline_analysis::timeline::about;
use faultline_run::run::{Run, unformed};
use faultline_scenario::extras::set_kafka_code;
use faultline_scenario::schedule::Schedule;
use faultline_scenario::{Scenario, start};
use faultline_types::observation::{DownCause, Observation, Observed};
use faultline_types::time::{Instant, Span};

/// The default warm-up. A scenario with a shorter one is about the start itself.
const USUAL_WARM_UP: Span = Span::from_secs(30);
/// Time that topics and clients need once the cluster has formed.
const CLIENTS: Span = Span::from_secs(5);
/// Time after which a cluster is taken never to form.
const PATIENCE: Span = Span::from_secs(600);

/// Number of topics from which their creation is timed too. They are created one after the other.
const MANY_TOPICS: u16 = 64;

/// Extends the warm-up of a scenario whose servers need longer to form a cluster.
///
/// # Errors
/// They form none. The message names the unmet condition.
pub fn extend_warm_up(scenario: &mut Scenario) -> Result<(), String> {
    start::refit(scenario);
    let is_about_start = scenario.phases.warm_up < USUAL_WARM_UP || scenario.demonstrates.is_some();
    if is_about_start || !scenario.guests.is_empty() || scenario.applications.is_some() {
        return Ok(());
    }

    // Forming does not depend on the load.
    let mut lead_in = Span::ZERO;
    let mut light = scenario.in_each_cluster(|one| {
        lead_in = lead_in.max(start::lead_in(one));
        start::clear(one);
        // The models estimate the time for Kafka's code too, whose JVM has yet to start.
        set_kafka_code(&mut one.cluster.kafka, None);
        one.limit_topics(1, 1);
        one.workload.records_per_second = 1;
    });
    light.phases.warm_up = PATIENCE.max(scenario.phases.warm_up);
    // A start that only a known bug prevents is a finding of the run.
    let formed = time_to_form(&light).or_else(|why| time_to_form(&light.repaired()).map_err(|_| why));

    let took = formed.map_err(|why| {
        let waited = about(light.phases.warm_up);
        format!("the cluster did not become steady within {waited}, even without a fault, so no run was made: {why}")
    })?;
    let took = took.max(time_to_create_topics(scenario).unwrap_or_default());
    // Elections take a random time, so other seeds may need longer.
    if took + CLIENTS + lead_in > scenario.phases.warm_up {
        scenario.phases.warm_up = took * 2 + USUAL_WARM_UP + lead_in;
    }
    Ok(())
}

/// Returns the time until every partition has a leader; `None` if there are few topics, or if a run must report that
/// some never get one.
fn time_to_create_topics(scenario: &Scenario) -> Option<Span> {
    if scenario.workload.topics < MANY_TOPICS || scenario.workload.auto_create_topics {
        return None;
    }
    let mut idle = scenario.in_each_cluster(|one| {
        set_kafka_code(&mut one.cluster.kafka, None);
        start::clear(one);
        one.workload.records_per_second = 1;
    });
    idle.phases.warm_up = PATIENCE;

    let mut leaderless = BTreeSet::from_iter(idle.workload.all_partitions());
    let mut run = Run::new(idle, 0, &Schedule::default()).without_invariants();
    let mut waited = Span::ZERO;
    while !leaderless.is_empty() {
        waited += Span::from_secs(1);
        if waited >= PATIENCE {
            return None;
        }
        let mut observe = |seen: &Observed| {
            if let Observation::LeaderBegin { partition, .. } = &seen.what {
                leaderless.remove(partition);
            }
        };
        run.advance_to(Instant::ZERO + waited, &mut observe, &mut |_| ControlFlow::Continue(()));
    }
    Some(waited)
}

fn time_to_form(scenario: &Scenario) -> Result<Span, String> {
    let mut run = Run::new(scenario.clone(), 0, &Schedule::default()).beyond_violations();
    let mut last_exit = None;
    let mut waited = Span::ZERO;
    loop {
        waited += Span::from_secs(1);
        let mut observe = |seen: &Observed| {
            if let Observation::Down { cause: DownCause::Exited(reason), .. } = &seen.what {
                last_exit = Some((seen.process, reason.clone()));
            }
        };
        run.advance_to(Instant::ZERO + waited, &mut observe, &mut |_| ControlFlow::Continue(()));

        let Some(condition) = unformed(&run) else { return Ok(waited) };
        if waited >= scenario.phases.warm_up {
            return Err(match last_exit {
                Some((process, reason)) => format!("{condition}; {} exited ({reason})", run.deployment().name(process)),
                None => condition,
            });
        }
    }
}
