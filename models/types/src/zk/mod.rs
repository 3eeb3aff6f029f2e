//! ZooKeeper's client protocol, configuration and versions, and the znode layout of the test client.

pub mod config;
pub mod ephemerals;
pub mod protocol;
pub mod release;
