//! Varies the conditions under which a generated cluster runs: the speed of its links, disks and threads, and the
//! features that most clusters leave off.
//!
//! A race needs two events within one round trip, one fsync or one wait for a core. Slower conditions widen those
//! windows at no cost, since a run's price is its number of events.

use faultline_types::kafka::cleanup::config::Ratio;
use faultline_types::kafka::config::{BrokerConfig, ReplicaSelector, Text};
use faultline_types::random::{Purpose, Random, named};
use faultline_types::time::Span;

use crate::hosted::whole::is_whole;
use crate::hosted::{adapts_replication, hosts_replication};
use crate::netem::Netem;
use crate::scenario::Scenario;

/// Range of the one-way delay within a slow site, in microseconds. The upper end is a link between continents.
const SLOW_LINK_US: (u64, u64) = (4_000, 200_000);
/// Least one-way delay between slow sites, in microseconds.
const MIN_WAN_US: u64 = 15_000;
/// Range of a slow disk's fsync, in microseconds.
const SLOW_FSYNC_US: (u64, u64) = (2_000, 60_000);
/// Range of a busy host's longest wait for a core, in microseconds.
const THREAD_DELAY_US: (u64, u64) = (3_000, 100_000);
/// Sequential messages and fsyncs until a new cluster serves its clients.
const START_UP_STEPS: u64 = 60;
/// The same for whole Kafka, which also negotiates versions on every connection, and syncs more files.
const WHOLE_START_UP_STEPS: u64 = 150;
/// Longest step with which a cluster is sure to be steady after the warm-up. A lone broker creates ZooKeeper's paths
/// one by one, so the faults of a slower cluster may begin while it starts.
const MAX_STEADY_STEP: Span = Span::from_ms(100);
/// Sequential messages and fsyncs for the elections and ISR changes that follow an expired session.
const AFTERMATH_STEPS: u64 = 10;
/// Age at which a segment rolls. A light load cannot roll one by size: Kafka 4 refuses segments below 1 MiB, and every
/// version rejects a batch that is larger than a segment.
const SHORT_ROLL_MS: u64 = 2_000;

/// Bytes of metadata between snapshots: a few elections' worth, or a few restarts'.
const SNAPSHOT_BYTES: [u64; 2] = [2_000, 10_000];

/// Applies the conditions of `config_number` to a generated cluster and its clients.
pub(super) fn generate(scenario: &mut Scenario, config_number: u64) {
    let random = &mut Random::new(config_number, Purpose::World, named("conditions"));
    let mut step = Span::ZERO;
    if random.chance(7, 8) {
        step += slow_links(scenario, random);
    }
    if random.chance(1, 3) {
        step += slow_disks(scenario, random);
    }
    if random.chance(1, 3) {
        let delay = log_us(THREAD_DELAY_US, random);
        for host in &mut scenario.topology.hosts {
            host.thread_delay = delay;
        }
    }
    let start_up_steps = if is_whole(scenario) { WHOLE_START_UP_STEPS } else { START_UP_STEPS };
    scenario.phases.warm_up += whole_seconds(step * start_up_steps);
    if step > MAX_STEADY_STEP {
        scenario.expect.steady_state.clear();
        // Each abort makes a transform fetch its input again, so more of them would leave it behind without any fault.
        for transform in scenario.workload.consumers.iter_mut().flat_map(|entry| &mut entry.transform) {
            transform.transactions.abort_ppm = transform.transactions.abort_ppm.min(100_000);
        }
    }
    scenario.phases.quiet_hold += whole_seconds(step * AFTERMATH_STEPS);

    if !scenario.cluster.has_kafka() {
        return;
    }
    if random.chance(1, 12) {
        shorten_retention(scenario, random);
    } else if random.chance(1, 12) && !adapts_replication(&scenario.cluster.kafka) {
        compact(scenario, random);
    }
    if random.chance(1, 10) {
        fetch_from_followers(scenario);
    }
    // A dynamic quorum usually begins with a single voter, so more of the tiny ones are dynamic.
    if random.chance(if scenario.ensemble().len() < 3 { 3 } else { 1 }, 4) {
        make_quorum_dynamic(scenario, random);
    }
    if random.chance(1, 4) {
        snapshot_often(scenario, random);
    }
    if random.chance(1, 10) {
        expire_offsets(scenario);
    }
    // Several directories matter only if one can fail alone, which none can on Kafka's own code.
    if random.chance(1, 8) && !hosts_replication(&scenario.cluster.kafka) {
        for config in brokers(scenario) {
            config.set("log.dirs", "/data/1,/data/2").expect("these are two directories");
        }
    }
}

/// Lets a node fall behind the retained metadata log, so that it must fetch a snapshot. With the defaults, no run is long
/// enough for one.
fn snapshot_often(scenario: &mut Scenario, random: &mut Random) {
    if let Some(quorum) = &mut scenario.cluster.kafka.quorum {
        quorum.config.snapshot_bytes = *random.pick(&SNAPSHOT_BYTES);
        quorum.config.retention_bytes = quorum.config.snapshot_bytes as i64;
    }
}

/// Gives committed offsets Kafka's shortest retention.
fn expire_offsets(scenario: &mut Scenario) {
    // A transform that loses its offsets processes its input again, by design.
    if scenario.workload.groups().is_empty() || scenario.workload.transforms().next().is_some() {
        return;
    }
    for config in brokers(scenario) {
        (config.offsets_retention_minutes, config.offsets_retention_check_interval_ms) = (1, 1_000);
    }
}

/// Slows all links down, and returns the longest delay.
fn slow_links(scenario: &mut Scenario, random: &mut Random) -> Span {
    let lan = log_us(SLOW_LINK_US, random);
    let wan = log_us(((lan.as_ns() / 1_000).max(MIN_WAN_US), SLOW_LINK_US.1), random);
    let slow = |netem: &mut Netem, delay: Span| (netem.delay, netem.jitter) = (delay, delay / 4);
    slow(&mut scenario.topology.lan, lan);
    for link in &mut scenario.topology.links {
        slow(&mut link.netem, wan);
    }
    wan
}

/// Gives each host a disk of its own speed, and returns the longest fsync.
fn slow_disks(scenario: &mut Scenario, random: &mut Random) -> Span {
    let mut longest = Span::ZERO;
    for host in &mut scenario.topology.hosts {
        let fsync = log_us(SLOW_FSYNC_US, random);
        (host.disk.fsync, host.disk.fsync_jitter) = (fsync, fsync / 2);
        longest = longest.max(fsync * 2);
    }
    longest
}

/// Lets retention delete records that an absent follower has yet to fetch.
fn shorten_retention(scenario: &mut Scenario, random: &mut Random) {
    // Retention that overtakes an open transaction resets its readers again and again, even without a fault.
    let longest = scenario.workload.transactional().map(|(transactions, _)| transactions.commit_interval).max();
    let min_ms = (longest.unwrap_or(Span::ZERO) * 2).as_ms() as i64;
    let retention_ms = min_ms.max(*random.pick(&[4_000, 15_000]));
    for config in brokers(scenario) {
        config.log_roll_ms = Some(SHORT_ROLL_MS);
        config.log_retention_ms = Some(retention_ms);
        config.log_retention_check_interval_ms = 1_000;
    }
}

/// Compacts the topics within seconds, over few keys.
fn compact(scenario: &mut Scenario, random: &mut Random) {
    for config in brokers(scenario) {
        (config.log_cleanup_policy.compacts, config.log_cleanup_policy.deletes) = (true, false);
        config.log_roll_ms = Some(SHORT_ROLL_MS);
        config.log_cleaner_backoff_ms = 1_000;
        config.log_cleaner_min_cleanable_ratio = Ratio::ZERO;
    }
    let keys = *random.pick(&[2, 20]);
    for producer in &mut scenario.workload.producers {
        producer.config.record_keys = Some(keys);
    }

    // Tombstones and markers disappear while a replica is away.
    if random.chance(1, 2) {
        let retention_ms = *random.pick(&[5_000, 20_000]);
        for config in brokers(scenario) {
            config.log_cleaner_delete_retention_ms = retention_ms;
        }
        for producer in &mut scenario.workload.producers {
            (producer.config.record_keys, producer.config.record_tombstone_ratio) = (Some(keys * 5), Ratio::HALF);
        }
    }
}

/// Lets consumers read from a replica in their own site (KIP-392).
fn fetch_from_followers(scenario: &mut Scenario) {
    if scenario.cluster.kafka.release().is_some_and(|release| !release.has("2.4.0")) {
        return;
    }
    for config in brokers(scenario) {
        config.replica_selector_class = Some(ReplicaSelector::RackAware);
    }
    for consumer in &mut scenario.workload.consumers {
        consumer.config.client_rack = Some(Text(scenario.topology.site_name_of(consumer.host).to_owned()));
    }
}

/// Replaces a static quorum with a dynamic one (KIP-853), whose voters the faults may then change.
fn make_quorum_dynamic(scenario: &mut Scenario, random: &mut Random) {
    let kafka = &mut scenario.cluster.kafka;
    if !kafka.is_kraft() || !kafka.kraft_release().changes_voters() {
        return;
    }
    let Some(quorum) = &mut kafka.quorum else { return };
    let mut voters: Vec<_> = quorum.controllers.iter().map(|controller| controller.id).collect();
    // The last controller may begin on standby.
    if voters.len() > 3 && random.chance(1, 2) {
        voters.pop();
    }
    quorum.initial = Some(voters);
}

fn brokers(scenario: &mut Scenario) -> impl Iterator<Item = &mut BrokerConfig> {
    scenario.cluster.kafka.brokers.iter_mut().map(|broker| &mut broker.config)
}

/// Picks a log-uniform span in whole tenths of a millisecond, which keeps scenario files readable.
fn log_us((low, high): (u64, u64), random: &mut Random) -> Span {
    Span::from_us(random.log_uniform(low, high) / 100 * 100)
}

fn whole_seconds(span: Span) -> Span {
    Span::from_secs(span.as_ms().div_ceil(1_000))
}
