//! Limits and remedies of producers, in the terms of each client library.

use std::collections::BTreeSet;

use faultline_scenario::advice::native_setting;
use faultline_types::kafka::config::{Acks, ProducerConfig};
use faultline_types::kafka::profile::ClientProfile;

use super::state::State;

/// Returns the advice to wait for all in-sync replicas, for the libraries of the producers that do not.
pub(super) fn set_acks_all(state: &State) -> String {
    let configs = state.scenario.workload.producers.iter().map(|entry| &entry.config);
    let spell = |config: &ProducerConfig| native_setting(config.client, "acks", "all");
    let lines: BTreeSet<String> = configs.filter(|config| config.acks != Acks::All).map(spell).collect();
    let lines = if lines.is_empty() { "acks=all".to_owned() } else { Vec::from_iter(lines).join(" or ") };
    format!("Set {lines} in the producers.")
}

/// Returns the library's name for the time that a producer waits for a response.
pub(super) const fn request_timeout_name(client: ClientProfile) -> &'static str {
    match client {
        ClientProfile::Java => "request.timeout.ms",
        ClientProfile::Librdkafka => "socket.timeout.ms",
        ClientProfile::Sarama => "Net.ReadTimeout",
        ClientProfile::FranzGo => "RequestTimeoutOverhead",
    }
}

/// Returns the settings that bound the wait for a Produce response, with their values.
pub(super) fn request_timeout(config: &ProducerConfig) -> String {
    let name = request_timeout_name(config.client);
    let ms = config.request_timeout_ms;
    match config.client {
        ClientProfile::Java | ClientProfile::Librdkafka => format!("{name}={ms}"),
        ClientProfile::Sarama => format!("{name} of {ms} ms"),
        ClientProfile::FranzGo => {
            format!("ProduceRequestTimeout of {} ms plus {name} of {ms} ms", config.produce_timeout_ms.unwrap_or(ms))
        }
    }
}

/// Returns the time limits of a send, with their values; `None` if only its retries bound it.
pub(super) fn send_limits(config: &ProducerConfig) -> Option<String> {
    let ms = ClientProfile::delivery_timeout(config)?.as_ms();
    let delivery = match config.client {
        ClientProfile::FranzGo => format!("RecordDeliveryTimeout of {ms} ms"),
        _ => format!("delivery.timeout.ms={ms}"),
    };
    let block = ClientProfile::max_block(config).map(|limit| format!(", max.block.ms={}", limit.as_ms()));
    Some(delivery + &block.unwrap_or_default())
}

/// Returns the limit on retries with its value, and the remedy for sends that exhaust it.
pub(super) fn retries(config: &ProducerConfig) -> (String, &'static str) {
    let retries = config.retries;
    match config.client {
        ClientProfile::Java | ClientProfile::Librdkafka => {
            (format!("retries={retries}"), "Leave retries at its default and bound sends with delivery.timeout.ms.")
        }
        ClientProfile::Sarama => (
            format!("Producer.Retry.Max = {retries}"),
            "Raise Producer.Retry.Max and Producer.Retry.Backoff until their product outlasts a failover: sarama has no \
             delivery timeout.",
        ),
        ClientProfile::FranzGo => (
            format!("RecordRetries({retries})"),
            "Leave RecordRetries at its default and bound sends with RecordDeliveryTimeout.",
        ),
    }
}

/// Returns the limit of a producer's buffer with its value, and the remedy for a full one.
pub(super) fn buffer(config: &ProducerConfig) -> (String, &'static str) {
    let records = config.buffer_records.map_or_else(String::new, |records| format!(" of {records} records"));
    match config.client {
        ClientProfile::Java => (
            format!("buffer.memory={}", config.buffer_memory),
            "Raise buffer.memory, or lower max.block.ms to fail sooner.",
        ),
        ClientProfile::Librdkafka => {
            (format!("its queue{records}"), "Raise queue.buffering.max.messages and queue.buffering.max.kbytes.")
        }
        ClientProfile::Sarama => (format!("its buffer{records}"), "Buffer or drop records in the application."),
        ClientProfile::FranzGo => {
            (format!("its buffer{records}"), "Raise MaxBufferedRecords, or use TryProduce to fail instead of blocking.")
        }
    }
}
