//! Faultline: a deterministic network-partition simulator for Kafka.
//!
//! To test your own cluster, depend on this crate as `faultline` and start with [`check()`]. See `docs/library.md`.
//!
//! ```toml
//! [dev-dependencies]
//! faultline = { package = "sim", git = "..." }
//! ```
//!
//! To read the source, start with [`kernel`] (event ordering, processes and effects), then [`net`] (the network model),
//! [`run`] (one run, from the first event to the verdict) and `cli` (behind the feature of that name).
//!
//! This crate contains no protocol logic. Brokers and ZooKeeper servers are implemented in `models`.

pub mod audit;
pub mod check;
#[cfg(feature = "cli")]
pub mod cli;
pub mod clock;
pub mod compare;
mod deploy;
pub mod disk;
pub mod dr;
pub mod fidelity;
pub mod fuzz;
pub mod guard;
mod inject;
pub mod interval;
pub mod kernel;
mod member;
mod monitor;
pub mod net;
pub mod page;
pub mod plan;
pub mod report;
pub mod run;
#[cfg(feature = "cli")]
mod same_cause;
pub mod travel;

use replay::base;

pub use check::{Check, CheckError, Failure, check};
pub use models::time::Span;
pub use replay::verdict::expectations::Met;
pub use replay::verdict::losses::Lost;
pub use replay::verdict::{judge, recovery};
pub use scenarios::build::{self, at, cut, fault, kill, lasting, pause, power_loss};
pub use scenarios::{Scenario, Seeds};

/// The version and commit of this build, such as `0.1.0 (35fe9e5)`.
pub const VERSION: &str = env!("FAULTLINE_VERSION");

/// Returns the build name stored in replay files. Another build may run a seed differently.
pub fn build_identity() -> String {
    format!("faultline {VERSION}")
}
