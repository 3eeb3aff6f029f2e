//! Real hosts, by the names that the scenario gives them, and a template for an inventory file.

mod draft;

pub use draft::{Over, draft};
pub use faultline_hosts::inventory::*;

#[cfg(test)]
mod tests;
