//! Translates the values that Kafka accepts, and that the model spells differently.

use faultline_scenario::cluster::Kafka;
use faultline_types::kafka::connect::{ConnectConfig, SyncLocation};

/// Returns the option and value with the same effect in the model.
pub(super) fn equivalent(
    option: &str,
    value: &str,
    config: &ConnectConfig,
    [source, target]: [&Kafka; 2],
) -> (String, String) {
    let is_negative = value.parse::<i64>().is_ok_and(|number| number < 0);
    // Kafka's scheduler skips an action whose interval is negative.
    if let Some(action) = option.strip_suffix(".interval.seconds")
        && is_negative
    {
        return (format!("{action}.enabled"), "false".to_owned());
    }

    if option.ends_with("replication.factor") && value == "-1" {
        let is_at_source = option.starts_with("heartbeats.")
            || option.starts_with("offset-syncs.") && config.offset_syncs_topic_location == SyncLocation::Source;
        let cluster = if is_at_source { source } else { target };
        let default = cluster.brokers.first().map_or(1, |broker| broker.config.default_replication_factor);
        return (option.to_owned(), default.to_string());
    }
    (option.to_owned(), value.to_owned())
}
