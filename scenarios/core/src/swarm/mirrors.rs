//! Generates the mirrors of a configuration, and failovers along them. The flows are those of the base scenario.

use std::collections::BTreeSet;

use faultline_types::kafka::connect::{ConnectConfig, MirrorMode, SyncLocation};
use faultline_types::random::{Purpose, Random, named};
use faultline_types::time::Span;

use super::settings;
use crate::fault::{Fault, HostSelector, Unsynced};
use crate::mirror::{LagBound, Mirror};
use crate::scenario::Scenario;
use crate::schedule::Planned;
use crate::standby;

/// RNG stream for a configuration's mirrors.
const MIRRORS: u64 = 8;

/// Adds the mirrors of `base` to a configuration whose clusters are already generated.
pub(super) fn generate(base: &Scenario, scenario: &mut Scenario, config_number: u64) {
    let random = &mut Random::new(config_number, Purpose::World, MIRRORS);
    // Opposite flows must agree on this.
    let location = *random.pick(&[SyncLocation::Source, SyncLocation::Source, SyncLocation::Target]);
    scenario.mirrors.clear();
    for mirror in &base.mirrors {
        let [source, target] = [mirror.from, mirror.to].map(|cluster| scenario.seen_from(cluster).workload);
        // Workers run next to the target, as recommended, or next to the source, which is also common.
        let home = if random.chance(2, 3) { &target } else { &source };
        let hosts = home.producers.iter().map(|group| group.host).chain([home.admin]);
        let workers = hosts.cycle().take(*random.pick(&[1, 1, 2, 3, 4])).collect();

        let mut config = mirror.config.clone();
        config.connect.replication_factor = target.replication_factor;
        config.connect.offset_syncs_topic_location = location;
        vary(&mut config.connect, random);
        scenario.mirrors.push(Mirror { workers, config, lag: LagBound::default(), ..mirror.clone() });
    }

    if let [only] = &scenario.mirrors.clone()[..]
        && random.chance(1, 3)
    {
        standby::add(scenario, only);
    }
}

fn vary(connect: &mut ConnectConfig, random: &mut Random) {
    connect.deployment_mode = *random.pick(&[MirrorMode::Dedicated, MirrorMode::Connect]);
    settings::pick(connect, &["deployment.start.up.ms", "tasks.max", "offset.flush.interval.ms"], random);
    settings::pick(connect, &["scheduled.rebalance.max.delay.ms"], random);
    (connect.session_timeout_ms, connect.heartbeat_interval_ms) =
        *random.pick(&[(10_000, 3_000), (10_000, 3_000), (6_000, 2_000), (30_000, 3_000)]);
    settings::pick(connect, &["rebalance.timeout.ms"], random);
    connect.sync_group_offsets_enabled = random.chance(1, 2);
    connect.emit_checkpoints_interval_seconds = *random.pick(&[60, 5]);
    connect.sync_group_offsets_interval_seconds = connect.emit_checkpoints_interval_seconds;
}

/// Adds a failover to the faults of a configuration with a standby. Some follow the loss of the source's hosts.
pub(super) fn add_failover(generated: &mut Vec<Planned>, configuration: &Scenario, seed: u64) {
    let (Some(target), [mirror]) = (standby::find(configuration), &configuration.mirrors[..]) else { return };
    if generated.is_empty() {
        return;
    }
    let random = &mut Random::new(seed, Purpose::Schedule, named("failover"));
    let other = random.pick(generated);
    let latest = configuration.phases.faults.saturating_sub(Span::from_secs(10));
    let at = Span::from_ms(random.span(other.at, other.last_event()).min(latest).as_ms());
    let fault = Fault::FailOver { first: Span::ZERO, last: Span::from_secs(random.below(10)) };
    let failover = Planned { cluster: target, ..Planned::new(at, Span::ZERO, fault) };

    if random.chance(1, 3) {
        let deployment = configuration.deployment().seen_from(mirror.from);
        for host in BTreeSet::from_iter(deployment.own().map(|process| process.host)) {
            let crash = Fault::HostCrash { host: HostSelector::Host(host), unsynced: Unsynced::Torn };
            generated.push(Planned { cluster: mirror.from, ..Planned::permanent(at, crash) });
        }
    } else {
        generated.extend(standby::departures(configuration, &failover));
    }
    generated.push(failover);
}
