//! Random faults that target group members, transactional producers and their coordinators.

use faultline_types::id::TopicPartition;
use faultline_types::kafka::config::ProducerConfig;
use faultline_types::random::Random;
use faultline_types::time::Span;

use super::ChaosKind;
use super::generate::{MOMENT, random_direction};
use crate::choice::server_hosts;
use crate::deployment::{Process, ProcessKind};
use crate::fault::{Fault, HostSelector, Place, ProcessSelector, Route};
use crate::scenario::Scenario;
use crate::schedule::Planned;

/// Length of a partition that holds a request up, in percent of the sender's request timeout. The sender must give up
/// on the connection, and its kernel must still be retransmitting when the partition heals.
const HELD_PERCENT: (u64, u64) = (102, 170);

/// Generates a fault of one of the kinds that need [`Coordinators`](super::Needs::Coordinators). Returns `None` if no
/// client of the current cluster has a coordinator.
pub(super) fn fault(kind: ChaosKind, scenario: &Scenario, duration: Span, random: &mut Random) -> Option<Fault> {
    let deployment = scenario.deployment();
    let coordinators = |client| {
        let partitions = scenario.transaction_partition(client).into_iter().chain(scenario.group_partition(client));
        partitions.map(move |partition| (client, partition))
    };
    let (client, partition): (&Process, _) = pick(deployment.clients().flat_map(coordinators), random)?;
    let process = client.selector();
    Some(match kind {
        ChaosKind::CoordinatorCut => Fault::cut(random_direction(vec![host(client)], vec![leader(partition)], random)),
        ChaosKind::KillCoordinator => Fault::Kill { process: ProcessSelector::LeaderOf(partition) },
        ChaosKind::IsolateCoordinator => {
            let servers = server_hosts(scenario).into_iter().map(|host| Place::Host(HostSelector::Host(host)));
            Fault::cut(Route::mutual(vec![leader(partition)], servers.collect()))
        }
        ChaosKind::KillClient => Fault::Kill { process },
        ChaosKind::RestartClient => {
            let grace = Span::from_ms(duration.as_ms().div_ceil(2)).min(duration);
            Fault::Restart { process, grace, delay: Span::from_ms(random.span(Span::ZERO, duration - grace).as_ms()) }
        }
        ChaosKind::PauseClient => Fault::Pause { process },
        ChaosKind::IsolateClient => Fault::cut(Route::mutual(vec![host(client)], Vec::new())),
        _ => return None,
    })
}

/// Generates a partition that holds up an EndTxn (KAFKA-17754), a Produce (KIP-890) or a marker (KAFKA-19446).
pub(super) fn late_request(scenario: &Scenario, at: Span, random: &mut Random) -> Option<Planned> {
    let deployment = scenario.deployment();
    let (client, config) = pick(deployment.clients().filter_map(|it| Some((it, transactional(it)?))), random)?;
    let coordinator = leader(scenario.transaction_partition(client)?);
    let topics = match &client.kind {
        ProcessKind::Consumer { transform: Some(transform), .. } => &[transform.to][..],
        ProcessKind::Producer { topics, .. } => topics,
        _ => return None,
    };
    let written = leader(pick(scenario.workload.partitions_in(topics), random)?);
    let (from, to, timeout_ms) = match random.weighted(&[6, 2, 2]) {
        0 => (host(client), coordinator, config.request_timeout_ms),
        1 => (host(client), written, config.request_timeout_ms.max(config.delivery_timeout_ms.min(30_000))),
        _ => (coordinator, written, scenario.cluster.kafka.brokers.first()?.config.request_timeout_ms),
    };
    let phase = scenario.phases.faults;
    let length = Span::from_ms(u64::from(timeout_ms) * random.within(HELD_PERCENT.0, HELD_PERCENT.1) / 100);
    let length = length.max(MOMENT).min(phase);
    let route = Route { both_ways: random.chance(1, 2), ..Route::one_way(from, to) };
    Some(Planned::new(at.min(phase - length), length, Fault::cut(route)))
}

/// Returns the properties of a client's transactional producer.
fn transactional(client: &Process) -> Option<&ProducerConfig> {
    match &client.kind {
        ProcessKind::Producer { config, transactions: Some(_), .. } => Some(config),
        ProcessKind::Consumer { transform: Some(transform), .. } => Some(&transform.producer),
        _ => None,
    }
}

fn pick<T: Copy>(items: impl Iterator<Item = T>, random: &mut Random) -> Option<T> {
    let items: Vec<T> = items.collect();
    (!items.is_empty()).then(|| *random.pick(&items))
}

fn host(client: &Process) -> Place {
    Place::Host(HostSelector::Host(client.host))
}

fn leader(partition: TopicPartition) -> Place {
    Place::Host(HostSelector::Of(ProcessSelector::LeaderOf(partition)))
}
