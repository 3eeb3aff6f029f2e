//! Replay files, shrinking, and the analysis of a run's observations.
//!
//! This crate re-exports `faultline-record` and `faultline-analysis` under stable paths, and with the default feature
//! `bridge` also `faultline-bridge`.

pub use faultline_analysis::*;
#[cfg(feature = "bridge")]
pub use faultline_bridge as bridge;
pub use faultline_record::*;
