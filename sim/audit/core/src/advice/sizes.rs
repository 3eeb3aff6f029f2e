//! The changes that shorten a log recovery or a catch-up.

use faultline_analysis::impact::Relief;
use faultline_analysis::impact::sizes::SizeLimit;
use faultline_scenario::fault::Fault;
use faultline_scenario::operation::Operation;
use faultline_types::kafka::dynamic_config::Throttle;
use faultline_types::kafka::log_size::CopyLimit;

use super::setting::Property::Server;
use super::setting::{Change, Settings, merged};
use super::throughput;

pub(super) const THROTTLE_RISK: &str = "the copy takes more bandwidth from clients";
/// Times in which a higher throttle should complete the copy, in seconds. The gentlest comes first.
const COPY_SECONDS: [u64; 2] = [600, 60];
const RECOVERY_THREADS: u64 = 8;
const SMALL_SEGMENT: u64 = 128 << 20;
const LARGE_FETCH: u64 = 10 << 20;

/// Returns the alternatives, the most promising first.
pub(super) fn changes(limit: SizeLimit, settings: &Settings<'_>) -> Vec<Change> {
    if limit == SizeLimit::Load {
        return Vec::new();
    }
    let SizeLimit::Copy(copy, bytes) = limit else {
        let segments = settings.lower(Server("log.segment.bytes"), SMALL_SEGMENT);
        return vec![
            merged(settings.raise(Server("num.recovery.threads.per.data.dir"), RECOVERY_THREADS)),
            merged(segments.map(|setting| setting.with_risk(Some("the brokers keep more files open".to_owned())))),
        ];
    };

    match copy.limit {
        CopyLimit::LeaderThrottle | CopyLimit::FollowerThrottle => {
            // A replica joins the ISR only without any lag, which needs headroom above the writes.
            let rate = |time: u64| round_up((copy.load * 2 + bytes / time).max(copy.capacity.saturating_mul(2)));
            COPY_SECONDS.map(|seconds| Change { throttle: Some(rate(seconds)), ..Change::default() }).into()
        }
        CopyLimit::Buffers => throughput::changes(Relief::ReplicaBuffers, settings),
        CopyLimit::PacketLoss | CopyLimit::ResponseSize => throughput::changes(Relief::Fetchers, settings),
        CopyLimit::FetchSize => vec![merged(settings.raise(Server("replica.fetch.max.bytes"), LARGE_FETCH))],
        CopyLimit::Link | CopyLimit::LeaderDisk | CopyLimit::FollowerDisk | CopyLimit::CopyRate => Vec::new(),
    }
}

/// Rounds up to one significant digit.
fn round_up(rate: u64) -> u64 {
    rate.checked_next_multiple_of(10u64.pow(rate.max(1).ilog10())).unwrap_or(rate)
}

pub(super) fn throttle_instruction(rate: u64) -> String {
    format!(
        "Raise the replication throttle of leaders and followers to {rate} bytes per second (--throttle, or \
         leader.replication.throttled.rate and follower.replication.throttled.rate)."
    )
}

/// Raises the throttles that a step sets to at least `rate`.
pub(super) fn raise_throttle(fault: &mut Fault, rate: u64) {
    let Fault::Step(step) = fault else { return };
    match &mut step.operation {
        Operation::Reassign { throttle: Some(own), .. }
        | Operation::DecommissionBroker { throttle: Some(own), .. }
        | Operation::ExecutePlan { throttle: Some(own), .. } => *own = rate.max(*own),
        Operation::SetConfig { changes, .. } => {
            for side in Throttle::ALL {
                if let Some(Some(value)) = changes.get_mut(side.rate_property())
                    && value.parse().is_ok_and(|own: u64| own < rate)
                {
                    *value = rate.to_string();
                }
            }
        }
        _ => {}
    }
}
