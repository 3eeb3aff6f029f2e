//! Scenarios: topology, cluster, workload, faults and expectations. Start with [`Scenario`].
//!
//! This crate re-exports `faultline-scenario` under stable paths, and with the default feature `import` also the
//! importers and the chaos-tool formats.

#[cfg(feature = "import")]
pub use faultline_experiments as experiments;
#[cfg(feature = "import")]
pub use faultline_hosts as bridge;
#[cfg(feature = "import")]
pub use faultline_import as import;
pub use faultline_scenario::*;
