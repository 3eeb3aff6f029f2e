//! Commands that run many seeds: fuzzing campaigns, comparisons, audits, and checks called from a Rust test.

pub mod audit;
pub mod check;
pub mod compare;
pub mod fuzz;
pub mod same_cause;
