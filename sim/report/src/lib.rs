//! Reports on a single run: text, JSON, the HTML report, and time travel (`explain`, `diff`, `odds`).

pub mod interval;
pub mod page;
pub mod plan;
pub mod released;
pub mod report;
pub mod rerun;
pub mod result;
pub mod steady;
pub mod story;
pub mod travel;

/// Version of this build and the commit that it was built from, such as `0.1.0 (35fe9e5)`.
pub const VERSION: &str = env!("FAULTLINE_VERSION");

/// Returns the name of this build as stored in replay files. A different build may run the same seed differently.
pub fn build_identity() -> String {
    format!("faultline {VERSION}")
}
