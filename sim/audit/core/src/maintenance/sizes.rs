//! The times that a stopped broker's data costs. They come from the census, since a sample has only some of its logs.

use std::collections::BTreeMap;

use faultline_scenario::census::Census;
use faultline_scenario::{Scenario, start};
use faultline_types::id::BrokerId;
use faultline_types::kafka::log_size::{RecoveryRates, unflushed};
use faultline_types::socket::SocketBuffers;
use faultline_types::time::Span;
use serde::Serialize;

/// The log recovery of a broker after an unclean stop.
#[derive(Clone, Copy, Debug, Serialize)]
pub struct LogRecovery {
    /// The bytes that it reads if the active segments are full.
    pub bytes: u64,
    /// Its length.
    pub duration_ns: Span,
    /// The assumed read rate of the disk, in bytes per second.
    pub disk_rate: u64,
    /// The assumed rate of one recovery thread.
    pub thread_rate: u64,
}

/// Returns a broker's recovery; `None` if the sizes of its logs are unknown.
pub(super) fn recovery(scenario: &Scenario, census: &Census, id: BrokerId) -> Option<LogRecovery> {
    let broker = scenario.cluster.kafka.broker(id)?;
    let config = &broker.config;
    let mut logs = Vec::new();
    for topic in &census.topics {
        let segment = topic.properties.get("segment.bytes").and_then(|value| value.parse().ok());
        let segment = u64::from(segment.unwrap_or(config.log_segment_bytes));
        if topic.placement.is_empty() {
            // Without an assignment, any partition may have a replica on this broker.
            let stated = start::of(scenario).and_then(|state| state.partitions.get(&topic.name));
            logs.extend(stated.into_iter().flat_map(BTreeMap::values).map(|it| unflushed(it.size, segment)));
        }
        for partition in topic.placement.iter().filter(|partition| partition.replicas.contains(&id)) {
            let size = partition.size.saturating_sub(partition.lag_of(id).unwrap_or(0));
            logs.push(unflushed(size, segment));
        }
    }

    let disk = scenario.topology.hosts[usize::from(broker.host.0)].disk.bandwidth;
    let rates = RecoveryRates { disk, thread: start::recovery_rate(scenario) };
    let threads = config.num_recovery_threads_per_data_dir as usize * config.log_dirs.paths().len();
    let bytes = logs.iter().sum();
    (bytes > 0).then(|| LogRecovery {
        bytes,
        duration_ns: rates.time(&logs, threads),
        disk_rate: disk,
        thread_rate: rates.thread,
    })
}

/// Returns the most bytes per second that a broker's disk, links and fetchers let it copy from all other brokers.
pub(super) fn max_copy_rate(scenario: &Scenario, id: BrokerId) -> Option<u64> {
    let (kafka, topology) = (&scenario.cluster.kafka, &scenario.topology);
    let follower = kafka.broker(id)?;
    let host = &topology.hosts[usize::from(follower.host.0)];
    let receiver = SocketBuffers::new(-1, follower.config.replica_socket_receive_buffer_bytes);

    let mut by_site: BTreeMap<&str, u64> = BTreeMap::new();
    for leader in kafka.initial_brokers().filter(|other| other.id != id) {
        let site = topology.site_name_of(leader.host);
        let ways = topology.path(leader.host, follower.host).zip(topology.path(follower.host, leader.host));
        // Only direct links between sites are known to be a limit.
        let Some((out, back)) = ways.filter(|_| site != topology.site_name_of(follower.host)) else {
            return Some(host.disk.bandwidth);
        };
        let window = SocketBuffers::new(leader.config.socket_send_buffer_bytes, -1).window_to(receiver);
        let per_fetcher = u64::from(window) * 1_000_000_000 / (out.delay + back.delay).as_ns().max(1);
        let fetchers = per_fetcher.saturating_mul(follower.config.num_replica_fetchers.into());

        let total = by_site.entry(site).or_default();
        *total = total.saturating_add(fetchers).min(out.rate.map_or(u64::MAX, |bits| bits / 8));
    }
    Some(by_site.into_values().reduce(u64::saturating_add)?.min(host.disk.bandwidth))
}

/// Removes the sizes of a sample's logs, so that its runs do not count a part of the recovery again.
pub(super) fn empty_logs(sample: &mut Scenario) {
    let Some(mut state) = start::clear(sample) else { return };
    // A reassignment without a size would never end.
    for partition in state.partitions.values_mut().flat_map(BTreeMap::values_mut).filter(|it| it.moving_to.is_empty()) {
        partition.size = 0;
    }
    start::set(sample, state);
}
