//! Probes, which poll one server each and record what changes.

pub(crate) mod broker;
pub(crate) mod controller;
pub mod metadata_log;
pub(crate) mod zookeeper;

use std::time::Duration;

use faultline_bridge::observe::record::now_us;

/// Interval between two polls of a server.
const INTERVAL: Duration = Duration::from_millis(100);
/// Time after which a server counts as not responding.
const TIMEOUT: Duration = Duration::from_secs(3);

/// Returns the time at which to record that a server has resigned, given the time of its last claim, in microseconds.
/// Its successor may be polled first, so the current time would show a split brain in every handover. After a longer
/// gap the server was paused, and kept its claim until now.
fn resigned_at_us(claimed_us: u64) -> u64 {
    let now = now_us();
    if now.saturating_sub(claimed_us) < 1_000_000 { claimed_us } else { now }
}
