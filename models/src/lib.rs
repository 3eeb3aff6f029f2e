//! Models of the processes in a Kafka deployment, the observations they emit, and the invariants checked on those
//! observations.
//!
//! Start with [`process`]: a process is a value with one entry point. Then read [`zk`] and [`kafka`], each bottom up;
//! [`observation`], the events that processes emit for reports and checkers; and [`laws`], the invariants, which depend
//! only on observations.
//!
//! By design, the crate uses no clocks, threads, I/O, global state or unordered maps.

pub mod by_conn;
pub mod defect;
pub mod fingerprint;
pub mod id;
pub mod kafka;
pub mod laws;
pub mod node;
pub mod observation;
pub mod options;
pub mod process;
pub mod random;
pub mod release;
pub mod shared_log;
pub mod shared_vec;
pub(crate) mod sorted_map;
pub(crate) mod sorted_set;
#[cfg(test)]
pub(crate) mod testing;
pub mod time;
pub mod world;
pub mod zk;
