//! Models of Kafka and ZooKeeper processes: brokers, controllers, clients, MirrorMaker 2 and ZooKeeper servers.
//!
//! Each model is a state machine without I/O, clocks or threads. [`node`] is the enum of all process kinds and
//! [`messages`] the enums of all messages and timers. The two systems share those closed enums, which is why they share
//! a crate.

pub mod guest;
pub mod hosted;
pub mod kafka;
pub mod messages;
pub mod node;
#[cfg(test)]
mod testing;
pub mod waits;
mod write_times;
pub mod zk;

#[doc(hidden)]
pub use self::messages as world;
