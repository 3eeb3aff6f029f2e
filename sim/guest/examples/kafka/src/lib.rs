//! A producer and a consumer that use the Kafka client [samsa](https://docs.rs/samsa) against simulated brokers.
//!
//! samsa iterates over hash maps of topics and of partition leaders. With one partition each of them has one entry, so
//! their random order cannot affect a run. Likewise, its map of connections holds at most one open socket.

mod connection;
mod consumer;
mod producer;

use std::collections::BTreeSet;
use std::time::Duration;

use faultline_guest::Guests;

const TOPIC: &str = "orders";
const PARTITION: i32 = 0;
/// Time limit of each call to samsa, which has no timeouts of its own.
const TIMEOUT: Duration = Duration::from_secs(2);

/// Ids of the orders that a broker has acknowledged. The guests share it only to check the invariant.
#[derive(Default)]
struct Acknowledged(BTreeSet<u64>);

/// Returns the programs `producer` and `consumer`.
pub fn guests() -> Guests {
    Guests::new().client("producer", producer::run).client("consumer", consumer::run)
}
