//! A bidirectional gRPC stream with HTTP/2 keepalive.
//!
//! ```proto
//! package telemetry;
//! service Collector { rpc Push(stream Sample) returns (stream Ack); }
//! ```
//!
//! tonic gives hyper a `TokioTimer` at both ends, so keepalive runs in virtual time. h2 reads the real clock only to
//! forget streams that it has reset, which does not matter with one stream per connection.

pub(crate) mod collector;
pub(crate) mod sender;

use std::time::Duration;

const PUSH_PATH: &str = "/telemetry.Collector/Push";
/// Time to wait for the answer to a keepalive ping; gRPC's default.
const KEEPALIVE_TIMEOUT: Duration = Duration::from_secs(20);

#[derive(Clone, prost::Message)]
struct Sample {
    #[prost(uint64, tag = "1")]
    sequence: u64,
}

/// Confirms that the collector has processed the samples up to `sequence`.
#[derive(Clone, prost::Message)]
struct Ack {
    #[prost(uint64, tag = "1")]
    sequence: u64,
}
