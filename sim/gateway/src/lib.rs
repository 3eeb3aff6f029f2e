//! Serves a simulated Kafka cluster to real clients, in real time.
//!
//! [`codec`] translates between Kafka's wire protocol and the models' messages. [`session`] joins it to a live run.
//! Neither does I/O. [`net`] adds the sockets and the HTTP API, and [`verdict`] replays a session to check it.

pub mod codec;
mod faults;
pub mod net;
pub mod session;
pub mod tap;
#[cfg(test)]
mod tests;
pub mod timeline;
pub mod verdict;
