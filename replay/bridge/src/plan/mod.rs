//! Steps for each host, compiled from a schedule and an inventory. `sim export` uses the same compiler, so its code is
//! under `scenarios/`.

pub mod calibrate;
pub mod differences;
pub mod fit;
mod pods;
pub mod restore;
mod substitutes;

pub use faultline_hosts::plan::*;
pub use pods::pods;

#[cfg(test)]
mod tests;
