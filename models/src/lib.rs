//! Models of Kafka and ZooKeeper, the observations that they emit, and the invariants that those must satisfy.
//!
//! This crate re-exports `faultline-types`, `faultline-cluster` and `faultline-invariants` under stable paths.

pub use faultline_cluster::{kafka, node, world, zk};
pub use faultline_invariants as invariants;
#[doc(hidden)]
pub use faultline_invariants as laws;
pub use faultline_types::{
    application, by_conn, defect, fingerprint, id, numbered, observation, options, process, random, release,
    shared_log, shared_vec, time,
};
