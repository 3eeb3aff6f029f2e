//! The steps of a host as a shell script. Exports share these scripts, so they are in `scenarios`.

pub use faultline_hosts::script::*;

#[cfg(all(test, target_os = "linux"))]
mod tests;
