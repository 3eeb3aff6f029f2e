//! The results of a run: invariants, expectations, lost records and recovery time. They are computed only from
//! observations, whether simulated or real.

pub mod checker;
mod clock_steps;
pub mod combined;
mod continuous;
mod deletions;
pub(crate) mod ensembles;
pub mod exception;
pub mod expectations;
pub(crate) mod fates;
pub mod guests;
pub mod internal_facts;
pub(crate) mod ledger;
mod log_end;
pub mod losses;
mod mirror_damage;
pub mod mirrors;
mod pace;
pub mod partial;
mod permanent;
pub mod recovery;
mod send_window;
pub mod sends;

// Former names, kept for compatibility.
#[doc(hidden)]
pub use self::{checker as judge, combined as together};
