//! The two stores of the metadata, and the controllers that write to them.

pub(super) mod controllers;
pub(super) mod ensemble;
pub(super) mod quorum;
mod records;
mod sessions;
