//! Commands that run many seeds: fuzzing campaigns, comparisons, audits, advice, and checks called from a Rust test.

pub mod advice;
pub mod audit;
pub mod check;
pub mod compare;
pub mod fuzz;
pub mod same_cause;
pub mod unread;
