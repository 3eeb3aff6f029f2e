//! Attributes a failure or a harm to known bugs by running it again without them.

pub mod allowance;
pub mod budget;
pub mod bugs;
mod forks;
pub mod harms;

pub use budget::Budget;
