//! The times that a stopped broker's data costs. They come from the census, since a sample has only some of its logs.

use std::collections::BTreeMap;

use faultline_analysis::timeline::{about, size};
use faultline_scenario::start::logs::{ActiveSegments, recovery_limits, total};
use faultline_scenario::supervisor::{own_key, probe_key, start_deadline};
use faultline_scenario::{Scenario, extras, start};
use faultline_types::id::BrokerId;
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
pub(crate) fn recovery(scenario: &Scenario, segments: &ActiveSegments, id: BrokerId) -> Option<LogRecovery> {
    let broker = scenario.cluster.kafka.broker(id)?;
    let logs = segments.get(&id)?;
    let (rates, threads) = recovery_limits(scenario, broker);
    let bytes = total(logs);
    if bytes == 0 {
        return None;
    }
    Some(LogRecovery {
        bytes,
        duration_ns: rates.time(logs, threads),
        disk_rate: rates.disk,
        thread_rate: rates.thread,
    })
}

/// Describes why a broker's log recovery outlasts a probe, if it does. The sample's empty logs do not show that.
pub(super) fn crash_loop(scenario: &Scenario, segments: &ActiveSegments, broker: BrokerId) -> Option<String> {
    let kafka = &scenario.cluster.kafka;
    let recovery = recovery(scenario, segments, broker)?;
    let needed = scenario.broker_restart_time().1 + recovery.duration_ns;
    let deadline = start_deadline(kafka, broker).filter(|it| it.includes_recovery && it.time < needed)?;
    Some(format!(
        "it needs {} to start and to recover {} at an assumed {}/s per thread, and {} allows {}",
        about(needed),
        size(recovery.bytes),
        size(recovery.thread_rate),
        own_key(kafka, broker, probe_key(deadline.probe)),
        about(deadline.time)
    ))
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
        let (out, back) = match ways {
            Some(ways) if site != topology.site_name_of(follower.host) => ways,
            _ => return Some(host.disk.bandwidth),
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
    extras::set_other_logs(&mut sample.cluster.kafka, BTreeMap::new());
    let Some(mut state) = start::clear(sample) else { return };
    // A reassignment without a size would never end.
    for partition in state.partitions.values_mut().flat_map(BTreeMap::values_mut).filter(|it| it.moving_to.is_empty()) {
        partition.size = 0;
    }
    start::set(sample, state);
}
