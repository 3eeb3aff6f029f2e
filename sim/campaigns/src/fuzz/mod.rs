//! Fuzzing: runs many fault schedules and finds the smallest seed of each failure.
//!
//! - [`spec`] defines a campaign. A case's result depends only on that definition and its seed, never on jobs, shard or
//!   order.
//! - [`case`] runs one case, and [`campaign`] runs all cases on several threads.
//! - [`own`] generates the cases of a given cluster, most of which run its [`reduced`] form, and [`origin`] restores it.
//! - [`store`] persists finished cases, so that they survive an interrupt or a kill.
//! - [`shards`] divides a campaign between machines, and [`merge`] combines their directories.
//! - [`triage`] finds the cause of a failed case, and [`known_bugs`] counts the failures that are allowed.
//! - [`findings`] groups failures, and [`summary`] computes totals.
//! - [`junit`] and [`annotate`] write output for CI systems.
//! - [`guided`] chooses schedules by coverage.
//! - [`hunt`] counts schedules to the first failure, and [`pool`] counts finds per CPU second.

pub mod annotate;
pub mod campaign;
pub mod case;
pub mod extent;
pub mod findings;
pub mod guided;
#[cfg(not(target_family = "wasm"))]
pub mod hunt;
mod incidents;
#[cfg(feature = "cli")]
pub mod junit;
pub mod known_bugs;
pub mod measured;
pub mod memory;
pub mod merge;
pub mod origin;
pub mod own;
#[cfg(not(target_family = "wasm"))]
pub mod pool;
pub mod reduced;
pub mod scored;
pub mod shards;
pub mod spared;
pub mod spec;
pub mod store;
pub mod summary;
// WebAssembly has no CPU clock.
#[cfg(not(target_family = "wasm"))]
mod timed;
pub mod triage;
