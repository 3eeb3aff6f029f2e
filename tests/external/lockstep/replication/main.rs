//! Records the replication of every broker, for the comparison with Kafka's `ReplicaManager`. See README.md.

mod events;
mod incarnation;
mod queues;

use std::collections::BTreeMap;
use std::sync::Arc;

use faultline_cluster::node::Node;
use faultline_run::run::Run;
use faultline_scenario::Scenario;
use faultline_scenario::swarm::{Case, Profile, load};
use faultline_types::id::ProcessId;
use faultline_types::observation::{DownCause, Observation};
use faultline_types::time::Span;
use lockstep::{Lines, Recorder, Step};
use serde_json::json;

use crate::incarnation::Incarnation;

/// A segment size that a light load fills within seconds.
const SMALL_SEGMENT: u32 = 4_000;

/// Limits of the load. Without them, a few schedules take most of the time, and repeat the same decisions.
const MAX_RATE: u32 = 4;
const MAX_BURST_RATE: u32 = 40;
const MIN_END_OFFSETS_INTERVAL: Span = Span::from_secs(5);

#[derive(Debug)]
struct Replication {
    brokers: BTreeMap<ProcessId, Incarnation>,
}

impl Recorder for Replication {
    const PROFILES: &[Profile] = &[
        Profile::Operations,
        Profile::Everything,
        Profile::Operations,
        Profile::Applications,
        Profile::Operations,
        Profile::Disk,
        Profile::Operations,
        Profile::Clock,
    ];

    fn adapt(case: &mut Case) {
        let scenario = Arc::make_mut(&mut case.scenario);
        lighten(scenario);
        replace_compaction(scenario);
    }

    fn new(run: &Run, lines: &mut Lines) -> Self {
        let specs = &run.scenario().cluster.kafka.brokers;
        lines.push(&json!({"racks": BTreeMap::from_iter(specs.iter().map(|it| (it.id.0, &it.config.rack)))}));
        Self { brokers: BTreeMap::new() }
    }

    fn on_step(&mut self, step: &Step<'_>, lines: &mut Lines) {
        let Node::Broker(broker) = step.process else { return };
        self.brokers.entry(step.id).or_default().record(broker, step, lines);
    }

    fn on_observation(&mut self, id: ProcessId, observation: &Observation, lines: &mut Lines) {
        if let Observation::Down { cause, .. } = observation
            && let Some(incarnation) = self.brokers.get_mut(&id)
        {
            incarnation.end();
            lines.push(&json!({"process": id.0, "down": true, "disk_lost": *cause == DownCause::DiskLost}));
        }
    }
}

fn lighten(scenario: &mut Scenario) {
    let workload = &mut scenario.workload;
    workload.records_per_second = workload.records_per_second.min(MAX_RATE);
    if let Some(bursts) = &mut workload.bursts {
        bursts.records_per_second = bursts.records_per_second.min(MAX_BURST_RATE);
    }
    workload.end_offsets_every = workload.end_offsets_every.map(|interval| interval.max(MIN_END_OFFSETS_INTERVAL));
    load::stretch_idle_polls(scenario);
}

/// Replaces compaction, which Kafka does on a thread of its own, with retention by size.
fn replace_compaction(scenario: &mut Scenario) {
    for config in scenario.cluster.kafka.brokers.iter_mut().map(|broker| &mut broker.config) {
        if config.log_cleanup_policy.compacts {
            (config.log_cleanup_policy.compacts, config.log_cleanup_policy.deletes) = (false, true);
            config.log_roll_ms = None;
            config.log_segment_bytes = SMALL_SEGMENT;
            config.log_retention_bytes = (2 * SMALL_SEGMENT).into();
            config.log_retention_check_interval_ms = 1_000;
        }
    }
}

fn main() -> anyhow::Result<()> {
    lockstep::record::<Replication>()
}
