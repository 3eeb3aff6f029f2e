//! Generates the mirrors of a configuration. The flows are those of the base
//! scenario, with random workers and settings.

use faultline_types::id::HostId;
use faultline_types::random::{Purpose, Random};

use crate::mirror::{LagBound, Mirror};
use crate::scenario::Scenario;

/// RNG stream for a configuration's mirrors.
const MIRRORS: u64 = 8;

/// Generates the mirrors of `base` for a configuration whose clusters are already generated.
pub(super) fn generate(base: &Scenario, scenario: &Scenario, config_number: u64) -> Vec<Mirror> {
    let mut random = Random::new(config_number, Purpose::World, MIRRORS);
    let draw = |mirror: &Mirror| {
        let [source, target] = [mirror.from, mirror.to].map(|cluster| scenario.seen_from(cluster));
        // Workers run next to the target, as recommended, or next to the source, which is also common.
        let home = if random.chance(2, 3) { &target } else { &source };
        let hosts: Vec<HostId> = home.workload.producers.iter().map(|group| group.host).collect();
        let host = hosts.first().copied().unwrap_or(home.workload.admin);
        let mut config = mirror.config.clone();
        let connect = &mut config.connect;
        connect.replication_factor = target.workload.replication_factor;
        connect.tasks_max = *random.pick(&[1, 1, 2, 5]);
        connect.offset_flush_interval_ms = *random.pick(&[60_000, 60_000, 10_000, 1_000]);
        connect.scheduled_rebalance_max_delay_ms = *random.pick(&[300_000, 60_000, 10_000, 0]);
        connect.sync_group_offsets_enabled = random.chance(1, 2);
        connect.emit_checkpoints_interval_seconds = *random.pick(&[60, 5]);
        connect.sync_group_offsets_interval_seconds = connect.emit_checkpoints_interval_seconds;
        let workers = vec![host; *random.pick(&[1, 1, 2])];
        Mirror { workers, config, lag: LagBound::default(), ..mirror.clone() }
    };
    base.mirrors.iter().map(draw).collect()
}
