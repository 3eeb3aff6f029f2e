//! The time that a real MirrorMaker needs to begin. It must be running when the warm-up ends, as the models are.

use faultline_types::id::HostId;
use faultline_types::kafka::connect::followers_can_reconfigure;
use faultline_types::time::Span;

use super::mirrors::is_exactly_once;
use crate::Scenario;
use crate::mirror::Mirror;

/// Time at which a run starts its workers.
const FIRST_START: Span = Span::from_secs(10);
/// Start-up time of a worker next to both clusters. Most of it is `group.initial.rebalance.delay.ms`.
const LOCAL_START_UP: Span = Span::from_secs(5);
/// Round trips until a worker copies records. Kafka 3.9.1 needs about 100, to create and read its internal topics.
const ROUND_TRIPS: u64 = 120;
/// Time in which a new mirror copies the records that have waited for it.
const CATCH_UP: Span = Span::from_secs(5);
/// Shortest head start, in which the source's groups commit their first offsets.
const MIN_HEAD_START: Span = Span::from_secs(15);

/// Returns whether a flow's followers can reach their leader. Exactly-once needs that, to fence old tasks (KIP-618).
pub fn has_internal_rest(scenario: &Scenario, mirror: &Mirror) -> bool {
    followers_can_reconfigure(&mirror.config.connect) || is_exactly_once(scenario, mirror)
}

/// Returns the time for which a flow's first worker runs alone. A connector that begins on a follower would never
/// mirror anything, unless it can reach its leader (KAFKA-9981).
pub fn head_start(scenario: &Scenario, mirror: &Mirror) -> Span {
    if mirror.workers.len() == 1 || has_internal_rest(scenario, mirror) {
        return Span::ZERO;
    }
    start_up(scenario, mirror).max(MIN_HEAD_START)
}

/// Extends the warm-up until all mirrors run. Returns whether it was too short.
pub(crate) fn extend_warm_up(scenario: &mut Scenario) -> bool {
    let ready = |mirror| FIRST_START + head_start(scenario, mirror) + start_up(scenario, mirror) + CATCH_UP;
    let needed = scenario.mirrors.iter().filter(|mirror| !mirror.stands_by).map(ready).max().unwrap_or_default();
    let was_short = scenario.phases.warm_up < needed;
    if was_short {
        scenario.phases.warm_up = Span::from_secs(needed.as_ms().div_ceil(1_000));
    }
    was_short
}

fn start_up(scenario: &Scenario, mirror: &Mirror) -> Span {
    let delay = |from: HostId, to: HostId| scenario.topology.path(from, to).map_or(Span::ZERO, |path| path.delay);
    let mut round_trip = Span::ZERO;
    for broker in [mirror.from, mirror.to].iter().flat_map(|id| &scenario.cluster_with_id(*id).kafka.brokers) {
        for worker in &mirror.workers {
            round_trip = round_trip.max(delay(*worker, broker.host) + delay(broker.host, *worker));
        }
    }
    LOCAL_START_UP + round_trip * ROUND_TRIPS
}
