//! Steps for each host, compiled from a schedule and an inventory. Exports share the compiler, so it is in `scenarios`.

mod pods;

pub use faultline_hosts::plan::*;
pub use pods::pods;

#[cfg(test)]
mod tests;
