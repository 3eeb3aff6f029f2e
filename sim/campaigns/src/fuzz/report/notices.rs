//! Sentences on the limits of a campaign: its load, its fault budget, and the failures that it left out.

use std::collections::BTreeMap;

use faultline_analysis::timeline::many;
use faultline_audit_core::sample::STAND_IN;
use faultline_report::result::marks::outage_outside;
use faultline_scenario::Scenario;
use faultline_scenario::budget::{self, FaultBudget, IsrRisks, has_eligible_replicas};
use faultline_scenario::expect::Figure;
use faultline_scenario::expect::impact::FigureBound;
use faultline_scenario::supervisor::start_deadline;
use faultline_scenario::swarm::Swarm;
use faultline_types::time::Span;

use crate::fuzz::own::Options;
use crate::fuzz::scored::ScoredCase;
use crate::fuzz::spec::Spec;
use crate::fuzz::{spared, stranded};

const LAST_COPY: &str = "the loss of the only in-sync replicas";

/// Returns sentences on the limits under which a cluster was tested. Other limits could give another verdict.
pub fn limits(spec: &Spec, scenario: &Scenario) -> Vec<String> {
    let options = Options::of(spec);
    let mut notices = Vec::new();
    if let Some(budget) = options.fault_budget {
        notices.push(budget_notice(budget, options.accepted, scenario));
        if budget::has_steps(spec.configuration, spec.profile) {
            notices.push("each schedule has one incident among the steps, and no permanent loss".to_owned());
        }
    }

    let kafka = &scenario.cluster.kafka;
    if kafka.brokers.iter().any(|broker| start_deadline(kafka, broker.id).is_some())
        && options.fault_budget.is_none()
        && FigureBound::all(scenario).iter().all(|bound| bound.figure != Figure::CrashLoops)
    {
        notices.push(
            "a crash loop under the brokers' probes violates no invariant; --deny crash-loop fails on one".to_owned(),
        );
    }
    notices
}

/// Returns sentences on the sample of partitions that stands for a cluster.
pub fn sampling(spec: &Spec, scenario: &Scenario) -> Vec<String> {
    let workload = &scenario.workload;
    let mut notices = Vec::new();
    if Options::of(spec).light_load {
        notices.push(format!(
            "{} represent the cluster's partition classes, at {} records/s plus bursts; --steady runs the full load",
            many(workload.partition_count().into(), "partition"),
            workload.records_per_second
        ));
        for topic in &workload.named_topics {
            let Some((real, number)) = topic.name.rsplit_once(".like-p") else { continue };
            notices.push(format!(
                "{} has partitions in the same sites as {real}-{number}, so that every broker leads one",
                topic.name
            ));
        }
    }

    for topic in &workload.named_topics {
        let Some(real) = topic.name.strip_prefix(STAND_IN) else { continue };
        notices.push(format!("{} is placed like {real}, and gets acks=all writes to test that placement", topic.name));
    }
    notices
}

/// Describes a budget, and how to leave out a loss that the cluster's settings allow.
fn budget_notice(budget: FaultBudget, accepted: IsrRisks, scenario: &Scenario) -> String {
    let limit = format!("fault budget {budget}; larger failures are not tested");
    let open = IsrRisks::within(budget, scenario).without(accepted);
    if open.is_none() {
        return limit;
    }
    format!("{limit}. With this min ISR, {LAST_COPY} can lose records; `--allow {open}` leaves that out")
}

/// Names the sites or hosts that these seeds never lost permanently, if there are any.
pub fn spared(spec: &Spec, swarm: &Swarm, seeds: &[u64]) -> Option<String> {
    const MAX_NAMES: usize = 3;
    let mut names = Vec::from_iter(spared::of(spec, swarm, seeds));
    if names.is_empty() {
        return None;
    }
    let more = names.split_off(names.len().min(MAX_NAMES)).len();
    let more = if more > 0 { format!(" and {more} more") } else { String::new() };
    Some(format!("The permanent loss of {}{more}; run more seeds.", names.join(", ")))
}

/// Counts the schedules that missed `--max-outage-outside` and strand a leader, and says how to accept them.
pub fn stranded(spec: &Spec, swarm: &Swarm, results: &BTreeMap<u64, ScoredCase>) -> Option<String> {
    let gate = FigureBound::all(&swarm.base).into_iter().find(FigureBound::is_outside_gate)?;
    let (limit, gate) = (Span::from_ns(gate.bound.max), gate.id());
    let mut seeds = Vec::new();
    for (seed, case) in results {
        // The failure of an allowed bug can hide the missed gate, which only the triage then shows.
        let has_missed = outage_outside(&case.more.marks) > Some(limit) || case.failure.iter().any(|it| it.law == gate);
        if case.failure.is_some() && has_missed {
            seeds.push(*seed);
        }
    }

    let count = stranded::count(spec, swarm, &seeds);
    if count == 0 || Options::of(spec).allows_stranded_leader {
        return None;
    }
    Some(format!(
        "In {} over the limit, a leader lost its followers but still reached the controller. Kafka does not replace \
         such a leader, so writes stall for as long as the fault lasts. To accept that, use --allow stranded-leader.",
        many(count, "schedule")
    ))
}

/// Describes the failures within a campaign's budget that it does not generate; `None` without a budget.
pub fn untested(spec: &Spec, scenario: &Scenario) -> Option<String> {
    let Options { fault_budget, accepted, .. } = Options::of(spec);
    let risks = IsrRisks::within(fault_budget?, scenario);
    let last_copy = if !risks.without(accepted).is_none() {
        String::new()
    } else if !risks.is_none() {
        format!(", and {LAST_COPY} (--allow {risks})")
    } else if !scenario.others.is_empty() {
        format!(", and {LAST_COPY}")
    } else if scenario.cluster.has_kafka() && !has_eligible_replicas(&scenario.cluster.kafka) {
        format!(", and {LAST_COPY}, which loses records without the eligible leader replicas of Kafka 4.1 (KIP-966)")
    } else {
        String::new()
    };
    Some(format!("A voter that returns with an empty disk{last_copy}."))
}
