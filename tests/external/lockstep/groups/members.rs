//! Adds members and their faults to generated cases, many of which have no group, or only a quiet and eager one.

use std::sync::Arc;

use faultline_scenario::deployment::ProcessKind;
use faultline_scenario::fault::Fault;
use faultline_scenario::schedule::{Planned, Schedule, Timed};
use faultline_scenario::swarm::Case;
use faultline_scenario::workload::ClientGroup;
use faultline_types::id::Group;
use faultline_types::kafka::config::{BrokerConfig, ConsumerConfig, OffsetReset, Text};
use faultline_types::kafka::group::config::Rebalancing;
use faultline_types::random::{Purpose, Random};
use faultline_types::time::Span;

/// A random stream that the generators of clusters do not use.
const STREAM: u64 = 848;
const MEMBER_FAULTS: usize = 5;

/// Makes a case exercise the group coordinator.
pub(crate) fn adapt(case: &mut Case) {
    let mut random = Random::new(case.seeds.faults, Purpose::World, STREAM);
    add_group(case, &mut random);
    add_faults(case, &mut random);

    // The adapter does not run Kafka's expiry of offsets, and a slow recovery outlasts the default interval.
    const DAY_MS: u64 = 86_400_000;
    let default = BrokerConfig::default();
    for broker in &mut Arc::make_mut(&mut case.scenario).cluster.kafka.brokers {
        broker.config.offsets_retention_minutes = default.offsets_retention_minutes;
        broker.config.offsets_retention_check_interval_ms = DAY_MS;
    }
}

/// Restarts, kills and pauses members shortly after other faults begin, so that rebalances overlap with failovers.
fn add_faults(case: &mut Case, random: &mut Random) {
    let deployment = case.scenario.deployment();
    let members = Vec::from_iter(
        deployment.clients().filter(|it| matches!(it.kind, ProcessKind::Consumer { group: Some(_), .. })),
    );
    let mut planned = Vec::from_iter(case.schedule.faults.iter().map(Timed::planned));
    if planned.is_empty() {
        return;
    }

    let phase = case.scenario.phases.faults;
    for _ in 0..MEMBER_FAULTS {
        let duration = Span::from_ms(random.within(500, 12_000)).min(phase);
        let at = random.pick(&planned).at + Span::from_ms(random.within(0, 8_000));
        let process = random.pick(&members).selector();
        let fault = match random.weighted(&[2, 1, 1]) {
            0 => Fault::Restart { process, grace: duration / 2, delay: duration / 4 },
            1 => Fault::Kill { process },
            _ => Fault::Pause { process },
        };
        planned.push(Planned::new(at.min(phase - duration), duration, fault));
    }
    case.schedule = Schedule::new(planned);
}

/// Gives a cluster without groups one of three members, and varies the protocol of an eager, dynamic group.
fn add_group(case: &mut Case, random: &mut Random) {
    let scenario = Arc::make_mut(&mut case.scenario);
    let (kafka, workload) = (&scenario.cluster.kafka, &mut scenario.workload);
    let group = Some(Group("readers".into()));

    if workload.groups().is_empty() {
        let producers = workload.producers.iter().map(|entry| entry.host);
        let hosts: Vec<_> = workload.consumers.iter().map(|entry| entry.host).chain(producers).collect();
        let config = ConsumerConfig {
            auto_offset_reset: OffsetReset::Earliest,
            session_timeout_ms: *random.pick(&[6_000, 10_000]),
            max_poll_interval_ms: *random.pick(&[8_000, 30_000]),
            ..kafka.consumer_defaults_of(Default::default(), false)
        };
        for &host in hosts.iter().cycle().take(3) {
            workload.consumers.push(ClientGroup { group: group.clone(), ..ClientGroup::new(host, 1, config.clone()) });
        }
    }

    let rebalancing = *random.pick(&[Rebalancing::Eager, Rebalancing::Cooperative, Rebalancing::Consumer]);
    let is_static = random.chance(1, 2);
    for (number, entry) in workload.consumers.iter_mut().filter(|entry| entry.group == group).enumerate() {
        entry.closes = true;
        let mut config = entry.config.clone();
        if config.rebalancing() != Rebalancing::Eager || config.group_instance_id.is_some() {
            continue;
        }
        kafka.set_rebalancing(&mut config, rebalancing);
        if is_static {
            config.group_instance_id = Some(Text(format!("readers-{number}")));
        }
        if kafka.check_member(&config).is_ok() {
            entry.config = config;
        }
    }
}
