//! Kafka's protocol messages, configuration properties, versions and metrics.

pub mod admin;
pub mod assignment;
pub mod bootstrap;
pub mod by_partition;
pub mod cleanup;
pub mod config;
pub mod connect;
pub mod constraints;
pub mod dynamic_config;
pub mod group;
pub mod hosted;
pub mod inter_broker_protocol;
pub mod kraft;
pub mod log_size;
pub mod metrics;
pub mod migration;
pub mod placement;
pub mod profile;
pub mod protocol;
pub mod release;
pub mod start;
#[cfg(test)]
mod table_tests;
pub mod tools;
pub mod transaction;
pub mod znode;

/// Returns which of a follower's `fetchers` for one leader gets a partition (`AbstractFetcherManager.getFetcherId`).
pub fn fetcher_of(topic: &str, partition: u32, fetchers: u32) -> u32 {
    // `31 * topic.hashCode + partition`, with Java's hash of strings.
    let hash = topic
        .bytes()
        .map(u32::from)
        .chain([partition])
        .fold(0, |hash: u32, next| hash.wrapping_mul(31).wrapping_add(next));
    // `Utils.abs` negates, and maps the one value without a negation to 0.
    hash.cast_signed().checked_abs().unwrap_or(0).cast_unsigned() % fetchers
}
