//! The inventory, which maps a scenario's host names to real hosts, and a template for it.

mod draft;

pub use draft::{Over, draft};
pub use faultline_hosts::inventory::*;

#[cfg(test)]
mod tests;
