//! Types shared by every other crate: ids, virtual time, random streams, the process interface, observations, and the
//! protocols and configuration of Kafka and ZooKeeper.
//!
//! Start with [`process`], which defines a process as a state machine without I/O, then [`observation`], the events
//! that processes expose to invariant checkers and reports.

pub mod application;
pub mod by_conn;
pub mod chunked_map;
pub mod chunked_set;
pub mod defect;
pub mod draw;
pub mod fingerprint;
pub mod guest;
pub mod id;
pub mod journal;
pub mod kafka;
pub mod observation;
pub mod opaque;
pub mod options;
pub mod packed;
pub mod packed_log;
pub mod ports;
pub mod process;
pub mod random;
pub mod ranges;
pub mod release;
pub mod shared_log;
pub mod shared_vec;
pub mod socket;
pub mod sorted_map;
pub mod sorted_set;
pub mod supervisor;
pub mod time;
pub mod waits;
pub mod zk;
