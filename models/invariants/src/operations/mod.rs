//! Invariants on an operator's changes to the cluster. Each counts as checked only in runs that make such a change.

pub(super) mod completion;
pub(super) mod config_converges;
pub(super) mod incarnation;
pub(super) mod level_supported;
pub(super) mod moves;
pub(super) mod no_stray;
pub(super) mod read_replica;
pub(super) mod records_deleted;
pub(super) mod throttle;
