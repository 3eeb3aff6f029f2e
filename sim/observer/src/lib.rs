//! The built-in observer of real Kafka clusters (`sim bridge observe`), which needs only Kafka's own protocol.
//!
//! The scenario's producers and consumers are the simulator's client models, driven in real time over real sockets. A
//! real and a simulated run therefore differ only in their servers. Probes poll each broker and controller.
//! [`describe`] reads a cluster for `sim import`, and [`security`] reads `client.properties`.

#![expect(clippy::disallowed_methods, reason = "real clusters run in real time")]

mod admin;
mod brokers;
mod certificate;
mod clients;
mod cluster;
mod configs;
mod connection;
pub mod describe;
mod error;
mod hazard;
pub mod import;
mod input;
mod measure;
mod output;
mod probes;
mod providers;
mod rollback;
pub mod security;
mod session;
mod tls;
mod zookeeper;

pub use error::Error;
/// The messages in which the servers behind a [`describe::Acceptor`] answer.
pub use kafka_protocol;
pub use probes::metadata_log;
pub use session::observe;

/// Runs a future on this thread.
fn block_on<T>(future: impl Future<Output = Result<T, Error>>) -> Result<T, Error> {
    let runtime = tokio::runtime::Builder::new_current_thread().enable_all().build();
    let runtime = runtime.map_err(|error| Error::Invalid(format!("cannot start a runtime: {error}")))?;
    let result = tokio::task::LocalSet::new().block_on(&runtime, future);
    // A name lookup may still be waiting for a timeout.
    runtime.shutdown_background();
    result
}
