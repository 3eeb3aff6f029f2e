//! The pace of a healthy workload, and the faults that are too mild to disturb it.

use faultline_scenario::Scenario;
use faultline_scenario::fault::Fault;
use faultline_scenario::netem::{Loss, Netem};
use faultline_scenario::units::Share;
use faultline_scenario::workload::Workload;
use faultline_types::time::Span;

use crate::impact::STALL;

/// Time for which a commit may keep a healthy producer from sending: a few round trips over a slow link.
pub(super) const COMMIT_PAUSE: Span = Span::from_secs(2);
/// With a higher skew, the other partitions may get no record at all.
pub(super) const MAX_REGULAR_SKEW: Share = Share::from_ppm(990_000);
/// Round trips of a send: to the leader and twice to a follower, for itself and for the requests ahead of it.
const ROUND_TRIPS: u64 = 16;
/// Longest delay that a mild fault adds. It is a tenth of the shortest default timeout, the KRaft fetch timeout.
const MAX_MILD_DELAY: Span = Span::from_ms(200);
/// The default `batch.size`. A delay in which less is written builds no backlog.
const BATCH_BYTES: u64 = 16_384;

/// Returns the longest time for which a healthy cluster leaves a send unacknowledged.
fn latency(scenario: &Scenario) -> Span {
    let workload = &scenario.workload;
    let configs = workload.producers.iter().map(|entry| &entry.config).chain(workload.transactional().map(|it| it.1));
    let linger = Span::from_ms(configs.map(|config| config.linger_ms).max().unwrap_or(0).into());
    let links = scenario.topology.links.iter().map(|link| &link.netem).chain([&scenario.topology.lan]);
    let round_trip = links.map(|netem| netem.delay + netem.jitter).max().unwrap_or_default() * 2;
    // A follower that wants more than one byte waits out each fetch, and a commit takes two fetches.
    let batching =
        scenario.cluster.kafka.brokers.iter().map(|it| &it.config).filter(|it| it.replica_fetch_min_bytes > 1);
    let replication = Span::from_ms(batching.map(|it| it.replica_fetch_wait_max_ms).max().unwrap_or(0).into()) * 2;
    linger + replication + STALL.max(round_trip * ROUND_TRIPS)
}

/// Returns the time after which a single send is overdue, with room for a leader change.
pub(super) fn send_limit(scenario: &Scenario) -> Span {
    latency(scenario) + STALL * 4
}

/// Returns the interval at which a healthy partition acknowledges records; `None` without running producers.
pub(super) fn produce_interval(scenario: &Scenario) -> Option<Span> {
    let workload = &scenario.workload;
    let producers = Some(workload.producer_count()).filter(|count| *count > 0 && !workload.stands_by)?;
    let mut sends = u64::from(workload.partition_count());
    if workload.skew > Share::NONE {
        // Skewed sends are random, so a round can take several times its mean.
        let others = Share::ALL.ppm() - workload.skew.min(MAX_REGULAR_SKEW).ppm();
        sends = (sends + 4) * u64::from(Share::ALL.ppm()) / u64::from(others);
    }
    let commit_pause = if workload.has_transactions() { COMMIT_PAUSE } else { Span::ZERO };
    // L-PRODUCE waits for three intervals: one for the next send, and two for its latency.
    Some((workload.interval(producers) * sends + commit_pause).max(latency(scenario).scaled(1, 2)))
}

/// The traffic that faults must leave room for.
#[derive(Clone, Copy, Debug)]
pub(super) struct Load {
    records_per_second: u64,
    bytes_per_second: u64,
}

impl Load {
    pub(super) fn of(workload: &Workload) -> Self {
        let records_per_second = u64::from(workload.records_per_second);
        Self { records_per_second, bytes_per_second: records_per_second * u64::from(workload.record_size) }
    }

    /// Returns whether a fault is too mild to trigger a timeout or build a backlog, so that it excuses nothing.
    pub(super) fn tolerates(self, fault: &Fault) -> bool {
        let delay = match fault {
            Fault::Impair { netem, .. } => self.delay_of(netem),
            Fault::FlowDelay { delay, .. } => self.delay_of(&Netem::delay(*delay)),
            Fault::Gc { pause, period, .. } => (*pause * 2 <= *period).then_some(*pause),
            // The work of one second: a few inputs for each record, and the heartbeats.
            Fault::Cpu { delay, .. } => Some(*delay.min(&STALL) * (self.records_per_second * 8 + 40)),
            // An election takes several consecutive flushes.
            Fault::SlowDisk { read, sync, .. } => Some(*read.max(sync) * 4),
            Fault::ClockJump { by_ns, .. } => Some(Span::from_ns(by_ns.unsigned_abs())),
            Fault::ClockDrift { ppm, .. } => Some(STALL.scaled(ppm.unsigned_abs().into(), 100_000)),
            _ => None,
        };
        delay.is_some_and(|it| {
            it <= MAX_MILD_DELAY && self.bytes_per_second.saturating_mul(it.as_ms()) <= BATCH_BYTES * 1_000
        })
    }

    /// Returns the time that a link adds to a round trip; `None` if it has no useful bound.
    fn delay_of(self, netem: &Netem) -> Option<Span> {
        let Loss::Random(loss) = netem.loss else { return None };
        let lost = loss.effective().ppm() + netem.corrupt.effective().ppm();
        let is_wide = netem.rate.is_none_or(|bits| bits / 8 / 100 >= self.bytes_per_second.max(BATCH_BYTES));
        // A loss of 2 % uses up the whole allowance.
        let retransmissions = MAX_MILD_DELAY.scaled(lost.into(), 20_000);
        let has_room = is_wide && netem.slot.is_none() && netem.limit.is_none_or(|packets| packets >= 1_000);
        has_room.then_some((netem.delay + netem.jitter * 3) * 2 + retransmissions)
    }
}
