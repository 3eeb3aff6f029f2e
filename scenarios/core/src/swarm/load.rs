//! Keeps the runs of [`Configuration::Varied`](super::Configuration::Varied) cheap.
//!
//! Most events of a run are steady traffic, which finds nothing: a bug needs a few records in flight at the right
//! moment. So most configurations get a light load with bursts around the faults, and each run skips the idle time
//! before its first fault and after its last.

use faultline_types::kafka::group::config::Rebalancing;
use faultline_types::random::{Purpose, Random, named};
use faultline_types::time::Span;

use crate::hosted::code_of;
use crate::hosted::whole::is_whole;
use crate::mirror::Mirror;
use crate::scenario::Scenario;
use crate::schedule::Schedule;
use crate::workload::{Bursts, ClientGroup};

/// RNG stream for a configuration's load. It is separate, so that a configuration has the same cluster and faults under
/// any load.
const STREAM: u64 = 9;
/// One configuration in this many keeps the scenario's full load, for the bugs that need volume.
const FULL_LOAD: u64 = 64;
/// Partitions under a light load. Several are needed for every broker to lead one.
const PARTITIONS: [u16; 4] = [2, 3, 5, 10];
/// Records per second under a light load.
const RATES: [u32; 4] = [4, 8, 8, 20];
/// Records per second in a burst.
const BURST_RATES: [u32; 2] = [100, 200];
/// Time that a burst lasts on either side of a fault's start or end: a few round trips over a WAN.
const BURST_REACH: Span = Span::from_ms(100);
/// The bursts of a cluster that is tested as given.
pub const BURSTS: Bursts = Bursts { records_per_second: BURST_RATES[1], before: BURST_REACH, after: BURST_REACH };
/// Values of a mirror's `offset.lag.max`. Under a light load, the default of 100 would cause hardly any offset syncs.
const OFFSET_LAGS: [u64; 4] = [0, 2, 10, 100];
/// A `max.partition.fetch.bytes` at which a mirror needs several fetches even for the backlog of a light load.
const SMALL_FETCH: u32 = 2_000;
/// The first fault starts within this time after the warm-up. It is longer than a heartbeat interval, so the seeds of a
/// configuration interrupt the heartbeats at different points.
const LEAD_IN: Span = Span::from_secs(3);
/// Upper limits of a thin configuration: its partitions, its steady and burst records per second, and the session
/// timeout of its groups, for which every recovery may wait.
const THIN_PARTITIONS: u16 = 5;
const THIN_RATE: u32 = 4;
const THIN_BURST_RATE: u32 = 40;
const THIN_SESSION_MS: u32 = 20_000;
/// Shortest interval between a thin configuration's queries of end offsets.
const THIN_END_OFFSETS: Span = Span::from_secs(2);
/// One light configuration of a mirror or a migration in this many keeps its idle traffic.
const UNTHINNED_LONG_RUN: u64 = 32;
/// Steady records per second of the others.
const LONG_RUN_RATE: u32 = 2;
/// Shortest pause between the writes of their ZooKeeper test clients.
const LONG_RUN_SESSION_PAUSE: Span = Span::from_secs(3);
/// Shortest interval between their mirrors' heartbeat records.
const MIRROR_HEARTBEAT_SECONDS: u32 = 10;
/// Longest stretched wait of an idle fetch, in milliseconds.
const IDLE_WAIT_MS: u32 = 2_000;
/// Default of `replica.fetch.wait.max.ms`, `fetch.max.wait.ms` and `metadata.max.idle.interval.ms`.
const DEFAULT_WAIT_MS: u32 = 500;
/// A stretched wait is at most this fraction of a timeout that it feeds.
const WAITS_PER_TIMEOUT: u32 = 3;
/// Stretched interval between the no-op records of an idle metadata log, in milliseconds.
const NO_OP_INTERVAL_MS: u32 = 5_000;

/// Returns whether a configuration has a light load. On Kafka's own code all do, since an event costs far more there.
pub(super) fn is_light(scenario: &Scenario, config_number: u64) -> bool {
    code_of(scenario).is_some() || !Random::new(config_number, Purpose::World, STREAM).chance(1, FULL_LOAD)
}

/// Leaves out most idle traffic of most light configurations. Their faults are dense enough to keep the bursts going.
/// Steady records and bursts together stay within `max_rate` records per second.
pub(super) fn thin_out(scenario: &mut Scenario, config_number: u64, max_rate: u32) {
    if Random::new(config_number, Purpose::World, named("idle traffic")).chance(1, 8) && code_of(scenario).is_none() {
        return;
    }
    scenario.limit_topics(scenario.workload.topics, THIN_PARTITIONS);
    let workload = &mut scenario.workload;
    workload.records_per_second = workload.records_per_second.min(THIN_RATE);
    let burst_rate = THIN_BURST_RATE.min(max_rate - workload.records_per_second);
    workload.bursts = (burst_rate > 0).then_some(Bursts { records_per_second: burst_rate, ..BURSTS });
    workload.end_offsets_every = workload.end_offsets_every.map(|interval| interval.max(THIN_END_OFFSETS));
    for ClientGroup { group, config, .. } in &mut workload.consumers {
        // With KIP-848, the brokers set the timeout.
        if group.is_some() && config.rebalancing() != Rebalancing::Consumer {
            config.session_timeout_ms = config.session_timeout_ms.min(THIN_SESSION_MS);
        }
    }
    stretch_idle_polls(scenario);
}

/// Leaves out most idle traffic of mirrors and migrations, which wait for timers of minutes. Their faults are sparse, so
/// the bursts cost little and stay.
pub(super) fn thin_out_long_runs(scenario: &mut Scenario, config_number: u64) {
    if Random::new(config_number, Purpose::World, named("idle traffic")).chance(1, UNTHINNED_LONG_RUN)
        && !is_whole(scenario)
    {
        return;
    }
    let mirrors = scenario.mirrors.clone();
    *scenario = scenario.in_each_cluster(|one| {
        let readers = Vec::from_iter(mirrors.iter().filter(|mirror| mirror.from == one.cluster_id));
        if !readers.iter().any(|mirror| needs_backlog(mirror)) {
            // A cluster that no mirror reads gets most of its records from one.
            let rate = if readers.is_empty() && !mirrors.is_empty() { 1 } else { LONG_RUN_RATE };
            one.workload.records_per_second = one.workload.records_per_second.min(rate);
            one.limit_topics(one.workload.topics, THIN_PARTITIONS);
        }

        let workload = &mut one.workload;
        workload.end_offsets_every = workload.end_offsets_every.map(|interval| interval.max(THIN_END_OFFSETS));
        for sessions in &mut workload.sessions {
            sessions.config.pause = sessions.config.pause.max(LONG_RUN_SESSION_PAUSE);
        }
        stretch_idle_polls(one);
    });
    for mirror in &mut scenario.mirrors {
        if needs_backlog(mirror) {
            // Even a light load's backlog then outlasts the wait for the first translation.
            mirror.config.connect.emit_checkpoints_interval_seconds = 1;
        }
        let (consumer, connect) = (&mut mirror.config.consumer, &mut mirror.config.connect);
        if consumer.fetch_min_bytes <= 1 {
            stretch(&mut consumer.fetch_max_wait_ms, consumer.request_timeout_ms);
        }
        connect.emit_heartbeats_interval_seconds =
            connect.emit_heartbeats_interval_seconds.max(MIRROR_HEARTBEAT_SECONDS);
    }
}

/// Returns whether a mirror writes a sync for every record, and needs many fetches to read them back. Only such a backlog
/// lets a restarted worker translate offsets with some of its syncs (`translate-from-stale-sync`).
fn needs_backlog(mirror: &Mirror) -> bool {
    mirror.config.connect.offset_lag_max == 0 && mirror.config.consumer.max_partition_fetch_bytes <= SMALL_FETCH
}

fn stretch(wait_ms: &mut u32, timeout_ms: u32) {
    *wait_ms = IDLE_WAIT_MS.min(timeout_ms / WAITS_PER_TIMEOUT).max(*wait_ms);
}

/// Lengthens the waits of idle fetches, well within the timeouts that they feed. A record still ends a wait at once.
pub fn stretch_idle_polls(scenario: &mut Scenario) {
    stretch_polls(scenario, |_| true);
}

/// Like [`stretch_idle_polls`], but keeps each wait that a user has changed from its default.
pub fn stretch_default_polls(scenario: &mut Scenario) {
    stretch_polls(scenario, |wait_ms| wait_ms == DEFAULT_WAIT_MS);
}

fn stretch_polls(scenario: &mut Scenario, may_change: fn(u32) -> bool) {
    let kafka = &mut scenario.cluster.kafka;
    for config in kafka.brokers.iter_mut().map(|broker| &mut broker.config) {
        let timeout_ms = config.replica_lag_time_max_ms.min(config.replica_socket_timeout_ms);
        if may_change(config.replica_fetch_wait_max_ms) {
            stretch(&mut config.replica_fetch_wait_max_ms, timeout_ms);
        }
    }
    for config in scenario.workload.consumers.iter_mut().map(|group| &mut group.config) {
        // A fetch that waits for more than one byte delays records.
        if config.fetch_min_bytes <= 1 && may_change(config.fetch_max_wait_ms) {
            stretch(&mut config.fetch_max_wait_ms, config.request_timeout_ms);
        }
    }
    // Zero turns the no-op records off.
    if let Some(quorum) = kafka.quorum.as_mut().filter(|quorum| quorum.config.max_idle_interval_ms > 0)
        && may_change(quorum.config.max_idle_interval_ms)
    {
        quorum.config.max_idle_interval_ms = quorum.config.max_idle_interval_ms.max(NO_OP_INTERVAL_MS);
    }
}

/// Lightens the load of most configurations. The number of partitions and the rates never exceed the scenario's.
pub(super) fn generate(scenario: &Scenario, config_number: u64) -> Scenario {
    let mut random = Random::new(config_number, Purpose::World, STREAM);
    if random.chance(1, FULL_LOAD) && code_of(scenario).is_none() {
        return scenario.clone();
    }
    let partitions = *random.pick(&PARTITIONS);
    let rate = *random.pick(&RATES);
    let burst_rate = random.chance(3, 4).then(|| *random.pick(&BURST_RATES));
    let mut light = scenario.in_each_cluster(|scenario| {
        scenario.limit_topics(1, partitions);
        let workload = &mut scenario.workload;
        let spare = workload.records_per_second.saturating_sub(rate);
        workload.records_per_second -= spare;
        let bursts = burst_rate.filter(|_| spare > 0).map(|burst_rate| Bursts {
            records_per_second: burst_rate.min(spare),
            before: BURST_REACH,
            after: BURST_REACH,
        });
        workload.bursts = workload.bursts.or(bursts);
    });
    for mirror in &mut light.mirrors {
        let config = &mut mirror.config;
        config.connect.offset_lag_max = config.connect.offset_lag_max.min(*random.pick(&OFFSET_LAGS));
        if random.chance(1, 4) {
            config.consumer.max_partition_fetch_bytes = config.consumer.max_partition_fetch_bytes.min(SMALL_FETCH);
        }
    }
    light
}

/// Moves all faults forward, so that the first starts within `LEAD_IN`.
pub fn skip_lead_in(schedule: &mut Schedule) {
    let Some(first) = schedule.faults.first().map(|fault| fault.at) else { return };
    let idle = LEAD_IN * (first.as_ns() / LEAD_IN.as_ns());
    schedule.faults.iter_mut().for_each(|fault| fault.at = fault.at - idle);
}

/// Returns the configuration with exactly these faults, and a fault phase that ends with the last of them.
pub(super) fn fitted(configuration: &Scenario, schedule: &Schedule) -> Scenario {
    let mut scenario = schedule.written_into(configuration);
    scenario.phases.faults = Span::from_secs(schedule.end().as_ms() / 1_000 + 1).min(configuration.phases.faults);
    scenario
}
