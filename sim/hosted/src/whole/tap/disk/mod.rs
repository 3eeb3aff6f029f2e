//! The formats of the servers' files.

pub(super) mod paths;
pub(super) mod records;
pub(super) mod segments;
pub(super) mod transactions;
