//! The mirrors of a world: between the same clusters as in the base, with workers and settings of its own.

use faultline_types::id::HostId;
use faultline_types::random::{Purpose, Random};

use crate::mirror::{LagBound, Mirror};
use crate::scenario::Scenario;

/// The stream of a world that decides on mirrors.
const MIRRORS: u64 = 8;

/// The mirrors of `base` in a world whose clusters stand already.
pub(super) fn draw(base: &Scenario, scenario: &Scenario, world: u64) -> Vec<Mirror> {
    let mut random = Random::new(world, Purpose::World, MIRRORS);
    let draw = |mirror: &Mirror| {
        let [source, target] = [mirror.from, mirror.to].map(|cluster| scenario.seen_from(cluster));
        // Beside the target, as it should be, or beside the source, where people put it too.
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
