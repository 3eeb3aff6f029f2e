//! Reports on a single run: text, JSON, the HTML report, and time travel (`explain`, `diff`, `odds`).

pub mod diff;
pub mod explain;
pub mod hosted;
pub mod html;
pub mod interval;
pub mod json;
pub mod plan;
pub mod recording;
pub mod released;
pub mod rerun;
pub mod result;
pub mod stalls;
pub mod steady;
pub mod story;
pub mod text;
pub mod travel;

use faultline_engine::kernel::Observer;
use faultline_record::record::Checkpoint;
use faultline_run::run::{Finished, Run};

/// Executes a run to its end, and returns it with its checkpoints. The command line shows its progress meanwhile.
pub type Finish = fn(Run, &mut dyn Observer) -> (Finished, Vec<Checkpoint>);

/// Version of this build and the commit that it was built from, such as `0.1.0 (35fe9e5)`.
pub const VERSION: &str = env!("FAULTLINE_VERSION");

/// Returns the name of this build as stored in replay files. A different build may run the same seed differently.
pub fn build_identity() -> String {
    format!("faultline {VERSION}")
}

// Former paths of released types, kept for compatibility.
#[doc(hidden)]
pub use self::html as page;
#[doc(hidden)]
pub mod report {
    pub use crate::result::{failover, gates, marks, scorecard};
}
