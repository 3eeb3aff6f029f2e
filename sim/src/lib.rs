//! Faultline: a deterministic network-partition simulator for Kafka.
//!
//! To test your own cluster, depend on this crate as `faultline` and start with [`check()`]. See
//! `docs/guides/library.md`.
//!
//! ```toml
//! [dev-dependencies]
//! faultline = { package = "sim", git = "...", default-features = false }
//! ```
//!
//! Without default features the crate builds no command line, importer or bridge. The features `import`, `bridge` and
//! `cli` add them. `ARCHITECTURE.md` describes the crates that this one re-exports.

pub use faultline_analysis::verdict::expectations::Met;
pub use faultline_analysis::verdict::losses::Lost;
pub use faultline_analysis::verdict::{checker, recovery};
#[cfg(feature = "bridge")]
pub use faultline_bridge as bridge;
pub use faultline_campaigns::check::{Check, CheckError, Failure, check};
pub use faultline_campaigns::{audit, check, compare, fuzz};
#[cfg(feature = "cli")]
pub use faultline_cli as cli;
pub use faultline_engine::{clock, disk, kernel, net};
#[cfg(feature = "import")]
pub use faultline_experiments as experiments;
#[cfg(feature = "import")]
pub use faultline_import as import;
pub use faultline_report::{VERSION, build_identity, interval, page, plan, report, travel};
pub use faultline_run::{guard, run};
pub use faultline_scenario::build::{self, at, cut, fault, kill, lasting, pause, power_loss};
pub use faultline_scenario::{Scenario, Seeds};
pub use faultline_studies::{dr, fidelity};
pub use faultline_types::time::Span;

// Former names, kept for compatibility.
#[doc(hidden)]
pub use self::checker as judge;
