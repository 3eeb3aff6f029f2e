//! The inventory, which maps a scenario's host names to real hosts, and a template for it.

mod draft;

pub use draft::{Over, draft};
pub use scenarios::bridge::inventory::*;

#[cfg(test)]
mod tests;
