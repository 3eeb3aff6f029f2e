//! The results of a run: invariants, expectations, lost records and recovery time. They are computed only from
//! observations, whether simulated or real.

mod answers;
mod checks;
pub mod expectations;
pub mod judge;
pub mod losses;
pub mod mirrors;
mod permanent;
pub mod recovery;
pub mod sends;
pub mod together;
