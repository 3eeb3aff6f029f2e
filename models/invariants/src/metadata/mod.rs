//! Invariants on the controller's decisions, the stored metadata, and the brokers' view of it.

pub(super) mod broker_epoch;
pub(super) mod converges;
pub(super) mod isr_changes;
pub(super) mod one_per_epoch;
pub(super) mod reload;
pub(super) mod stale_request_rejected;
pub(super) mod transitions;
pub(super) mod zombie_no_effect;
