//! Risks in the settings of applications. They need a rare moment or a particular failure, so a few runs may miss them.

use std::collections::BTreeMap;

use faultline_types::kafka::config::{Acks, ConsumerConfig, ProducerConfig};
use faultline_types::kafka::group::config::GroupProtocol;
use faultline_types::kafka::profile::ClientProfile;
use faultline_types::kafka::transaction::workload::{Mistake, Transactions};
use faultline_types::kafka::transaction::{IsolationLevel, TxnVersion};
use faultline_types::options::OptionValue as _;
use faultline_types::time::Span;

use super::{TransactionLog, native_setting};
use crate::cluster::Kafka;
use crate::not_simulated::first_few;
use crate::scenario::Scenario;
use crate::units::say_span;
use crate::workload::ClientGroup;

/// Longest session of a static member that goes unremarked. It is the most that KIP-848 allows by default.
const LONG_SESSION_MS: u32 = 60_000;
/// Time for which a producer should keep retrying: a broker's session timeout, an ISR shrink and some margin.
const FAILOVER_MS: u64 = 60_000;
/// Retry backoff to recommend together with a number of retries.
const BACKOFF_MS: u64 = 500;

/// A setting that is valid, and can lose, duplicate or hold up records during a failure.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Risk {
    /// Stable name of its kind.
    pub id: &'static str,
    /// The setting and its effect.
    pub cause: String,
    /// The remedy, in the terms of the client library in question.
    pub fix: String,
}

/// Returns the risks of the current cluster's transactions, consumer groups and client libraries, without duplicates.
pub fn risks(scenario: &Scenario) -> Vec<Risk> {
    let kafka = &scenario.cluster.kafka;
    let workload = &scenario.workload;
    let mut all: Vec<Risk> = TransactionLog::of(scenario).iter().flat_map(|log| log.risks(scenario)).collect();
    all.extend(uncommitted_reads(scenario));
    for (transactions, config) in workload.transactional() {
        all.extend(old_protocol(kafka, transactions, config));
        all.extend(no_verification(kafka, transactions, config));
        all.extend(short_transaction_timeout(transactions, config));
    }
    for entry in &workload.consumers {
        all.extend(unsafe_transform(entry));
        all.extend(long_static_session(kafka, entry));
    }
    for config in workload.producers.iter().map(|entry| &entry.config) {
        all.extend([leader_acks(config), few_retries(config), no_idempotence(config)].into_iter().flatten());
    }
    let mut distinct = Vec::new();
    for risk in all {
        distinct.extend((!distinct.contains(&risk)).then_some(risk));
    }
    distinct
}

fn set(client: ClientProfile, name: &str, value: impl ToString) -> String {
    format!("Set {}.", native_setting(client, name, &value.to_string()))
}

fn ms(value: u32) -> String {
    say_span(Span::from_ms(value.into()))
}

fn uncommitted_reads(scenario: &Scenario) -> Vec<Risk> {
    let workload = &scenario.workload;
    let transactional = workload.transactional_topics();
    let mut topics: BTreeMap<ClientProfile, Vec<String>> = BTreeMap::new();
    for entry in workload.consumers.iter().filter(|it| it.config.isolation_level == IsolationLevel::ReadUncommitted) {
        for topic in workload.topics_of(entry).into_iter().filter(|topic| transactional.contains(topic)) {
            let names = topics.entry(entry.config.client).or_default();
            let name = workload.topic_name(topic);
            names.extend((!names.contains(&name)).then_some(name));
        }
    }
    let risk = |(client, names): (ClientProfile, Vec<String>)| Risk {
        id: "read-uncommitted",
        cause: format!(
            "Consumers of {} with isolation.level=read_uncommitted read the records of aborted transactions.",
            first_few(&names)
        ),
        fix: set(client, "isolation.level", "read_committed"),
    };
    topics.into_iter().map(risk).collect()
}

fn old_protocol(kafka: &Kafka, transactions: &Transactions, config: &ProducerConfig) -> Option<Risk> {
    if kafka.transaction_version_of(transactions, config) != TxnVersion::V1 {
        return None;
    }
    let upgrade = "run kafka-features.sh upgrade --feature transaction.version=2";
    let of_cluster = (kafka.transaction_version() == TxnVersion::V1).then(|| {
        match kafka.is_kraft() && kafka.kraft_release().rules().transaction_v2 {
            true => upgrade.to_owned(),
            false => format!("upgrade to Kafka 4.0 or later, and {upgrade}"),
        }
    });
    let of_client = match config.client {
        ClientProfile::Librdkafka | ClientProfile::Sarama => Some(format!(
            "replace {}, which lacks it, with the Java client 4.0 or later or franz-go",
            config.client.show()
        )),
        _ if transactions.max_version == TxnVersion::V1 => Some("upgrade the client library".to_owned()),
        _ => None,
    };
    let steps: Vec<String> = of_cluster.into_iter().chain(of_client).collect();
    Some(Risk {
        id: "transaction-protocol-1",
        cause: "With version 1 of the transaction protocol, a commit or abort that a network partition delays can end \
                the producer's next transaction (KAFKA-17754)."
            .to_owned(),
        fix: format!("Use version 2: {}.", steps.join("; ")),
    })
}

fn no_verification(kafka: &Kafka, transactions: &Transactions, config: &ProducerConfig) -> Option<Risk> {
    const OPTION: &str = "transaction.partition.verification.enable";
    let is_too_old = !kafka.is_kraft() && kafka.release().is_some_and(|release| !release.has("3.6.0"));
    let is_off = kafka.brokers.iter().any(|broker| !broker.config.transaction_partition_verification_enable);
    ((is_too_old || is_off) && kafka.transaction_version_of(transactions, config) == TxnVersion::V1).then(|| Risk {
        id: "no-verification",
        cause: "Partition leaders do not verify transactional writes. A write that arrives after its abort opens a \
                hanging transaction, which stops read_committed consumers permanently (KIP-890)."
            .to_owned(),
        fix: if is_too_old { "Upgrade to Kafka 3.6 or later.".to_owned() } else { format!("Set {OPTION}=true.") },
    })
}

fn short_transaction_timeout(transactions: &Transactions, config: &ProducerConfig) -> Option<Risk> {
    let timeout = config.transaction_timeout_ms;
    let request = config.request_timeout_ms;
    let needed = transactions.commit_interval.as_ms() + u64::from(request);
    if u64::from(timeout) > needed {
        return None;
    }
    // A longer transaction timeout also prolongs the stall behind a dead producer, so prefer the request timeout.
    let shorter = u64::from(timeout).saturating_sub(transactions.commit_interval.as_ms()) / 2 / 1_000 * 1_000;
    Some(Risk {
        id: "short-transaction-timeout",
        cause: format!(
            "The transaction timeout is {}, a transaction lasts {}, and the producer waits {} for a response. After one \
             lost request, the coordinator aborts the transaction before the producer retries.",
            ms(timeout),
            say_span(transactions.commit_interval),
            ms(request)
        ),
        fix: match shorter {
            5_000.. => set(config.client, "request.timeout.ms", shorter),
            _ => set(config.client, "transaction.timeout.ms", (2 * needed).next_multiple_of(1_000)),
        },
    })
}

fn unsafe_transform(entry: &ClientGroup<ConsumerConfig>) -> Vec<Risk> {
    let (Some(transform), Some(group)) = (&entry.transform, &entry.group) else { return Vec::new() };
    let client = entry.config.client;
    let (send_offsets, with_metadata) = match client {
        ClientProfile::Java => {
            ("sendOffsetsToTransaction", "Pass consumer.groupMetadata() to sendOffsetsToTransaction.")
        }
        ClientProfile::Librdkafka => (
            "send_offsets_to_transaction",
            "Pass the consumer's current group metadata to send_offsets_to_transaction.",
        ),
        ClientProfile::Sarama => ("AddOffsetsToTxn", "Give each input partition its own transactional id."),
        ClientProfile::FranzGo => ("GroupTransactSession.End", "Use kgo.GroupTransactSession."),
    };
    let risk = |id, what: &str, fix: &str| Risk { id, cause: format!("Group {group} {what}."), fix: fix.to_owned() };
    let mistake = transform.mistake.map(|mistake| match mistake {
        Mistake::NoRewind => risk(
            "no-rewind",
            "keeps its positions after an abort, so the aborted inputs are never processed (KAFKA-17582)",
            "After every abort, seek to the group's committed offsets.",
        ),
        Mistake::NoGroupMetadata => risk(
            "no-group-metadata",
            "sends offsets without its group metadata, so a member that was removed can still commit duplicates (KIP-447)",
            with_metadata,
        ),
        Mistake::ConsumerCommits => risk(
            "consumer-commits",
            "commits offsets outside its transactions, so a failure between the two commits loses or duplicates outputs",
            &format!("Disable auto-commit, and commit the offsets with {send_offsets}."),
        ),
    });
    let unstable = (client == ClientProfile::Sarama).then(|| {
        risk(
            "unstable-offsets",
            "uses sarama, which does not wait for a previous owner's pending offsets, so a rebalance can duplicate \
             outputs (KIP-447)",
            "Give each input partition its own transactional id, or use franz-go.",
        )
    });
    mistake.into_iter().chain(unstable).collect()
}

fn long_static_session(kafka: &Kafka, entry: &ClientGroup<ConsumerConfig>) -> Option<Risk> {
    let config = &entry.config;
    let default = ConsumerConfig::default().session_timeout_ms;
    let group = entry.group.as_ref().filter(|_| config.group_instance_id.is_some())?;
    let (session, fix) = match config.group_protocol {
        GroupProtocol::Classic => (config.session_timeout_ms, set(config.client, "session.timeout.ms", default)),
        GroupProtocol::Consumer => {
            let broker = &kafka.brokers.first()?.config;
            let lowest = default.max(broker.group_consumer_min_session_timeout_ms);
            (
                broker.group_consumer_session_timeout_ms,
                format!("Set group.consumer.session.timeout.ms={lowest} on the brokers."),
            )
        }
    };
    (session > LONG_SESSION_MS).then(|| Risk {
        id: "long-static-session",
        cause: format!(
            "Group {group} has static members with a session timeout of {}. The partitions of a member that is lost or \
             cut off are not consumed for that long.",
            ms(session)
        ),
        fix,
    })
}

fn leader_acks(config: &ProducerConfig) -> Option<Risk> {
    (config.client == ClientProfile::Sarama && config.acks == Acks::Leader).then(|| Risk {
        id: "sarama-acks",
        cause: "sarama waits only for the leader by default, so a leader change loses acknowledged records.".to_owned(),
        fix: set(config.client, "acks", "all"),
    })
}

fn few_retries(config: &ProducerConfig) -> Option<Risk> {
    let patience = u64::from(config.retries) * u64::from(config.retry_backoff_ms);
    (config.client == ClientProfile::Sarama && patience < FAILOVER_MS / 2).then(|| Risk {
        id: "sarama-retries",
        cause: format!(
            "sarama has Producer.Retry.Max = {} and a backoff of {}, so it fails records during a leader election or an \
             ISR shrink that other clients wait for.",
            config.retries,
            ms(config.retry_backoff_ms)
        ),
        fix: format!(
            "Set {} and {}.",
            native_setting(config.client, "retries", &(FAILOVER_MS / BACKOFF_MS).to_string()),
            native_setting(config.client, "retry.backoff.ms", &BACKOFF_MS.to_string())
        ),
    })
}

fn no_idempotence(config: &ProducerConfig) -> Option<Risk> {
    let retries = config.retries > 0 && config.acks != Acks::None;
    (config.client == ClientProfile::Librdkafka && !config.enable_idempotence && retries).then(|| Risk {
        id: "librdkafka-idempotence",
        cause: "librdkafka is not idempotent by default, so any retry can duplicate and reorder records.".to_owned(),
        fix: format!("Set enable.idempotence=true{}.", if config.acks == Acks::All { "" } else { " and acks=all" }),
    })
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::yaml::transaction_tests::{pipeline, with_clients};

    fn fixes(scenario: &Scenario) -> Vec<(&'static str, String)> {
        risks(scenario).into_iter().map(|risk| (risk.id, risk.fix)).collect()
    }

    #[track_caller]
    fn assert_risks(scenario: &Scenario, expected: &[(&str, &str)]) {
        let found = fixes(scenario);
        let is_same =
            |(found, expected): (&(&str, String), &(&str, &str))| found.0 == expected.0 && found.1.contains(expected.1);
        assert!(found.len() == expected.len() && found.iter().zip(expected).all(is_same), "{found:?}");
    }

    #[test]
    fn each_risky_setting_of_a_safe_pipeline_is_found() {
        assert_risks(&pipeline(), &[]);
        let old = ("transaction-protocol-1", "Use version 2: run kafka-features.sh");
        for (settings, expected) in [
            (
                &[("isolation.level", "read_uncommitted")][..],
                &[("read-uncommitted", "isolation.level=read_committed")][..],
            ),
            (&[("transactions.protocol", "1")], &[("transaction-protocol-1", "upgrade the client")]),
            (&[("transaction.version", "1")], &[old]),
            (&[("transaction.partition.verification.enable", "false")], &[]),
            (
                &[("transaction.partition.verification.enable", "false"), ("transaction.version", "1")],
                &[old, ("no-verification", "verification.enable=true")],
            ),
            (&[("transaction.timeout.ms", "21000")], &[("short-transaction-timeout", "request.timeout.ms=10000")]),
            (&[("transaction.timeout.ms", "5000")], &[("short-transaction-timeout", "transaction.timeout.ms=62000")]),
            (&[("transaction.state.log.min.isr", "1")], &[("transaction-log-min-isr", "min.isr=2,")]),
            (&[("transform.mistake", "no-rewind")], &[("no-rewind", "seek")]),
            (&[("transform.mistake", "no-group-metadata")], &[("no-group-metadata", "groupMetadata()")]),
            (
                &[("transform.mistake", "consumer-commits"), ("client", "franz-go")],
                &[("consumer-commits", "GroupTransact")],
            ),
            (&[("session.timeout.ms", "300000")], &[]),
            (
                &[("session.timeout.ms", "300000"), ("group.instance.id", "i"), ("client", "franz-go")],
                &[("long-static-session", "kgo.SessionTimeout(45 * time.Second)")],
            ),
            (
                &[("client", "librdkafka")],
                &[
                    ("transaction-protocol-1", "replace librdkafka"),
                    ("short-transaction-timeout", "socket.timeout.ms=29000"),
                ],
            ),
        ] {
            assert_risks(&pipeline().with_settings(settings).unwrap(), expected);
        }
    }

    #[test]
    fn the_defaults_of_other_libraries_are_risks_until_the_fixes_are_applied() {
        let sarama = with_clients("{host: app, client: sarama}, {host: a, client: sarama}", "");
        assert_risks(&sarama, &[("sarama-acks", "sarama.WaitForAll"), ("sarama-retries", "Retry.Max = 120")]);
        assert_risks(
            &sarama
                .with_settings(&[("acks", "all"), ("retries", "120"), ("producer.retry.backoff.ms", "500")])
                .unwrap(),
            &[],
        );
        let librdkafka = with_clients("{host: app, client: librdkafka}", "");
        assert_risks(&librdkafka, &[("librdkafka-idempotence", "Set enable.idempotence=true.")]);
        assert_risks(&librdkafka.with_setting("enable.idempotence", "true").unwrap(), &[]);
    }

    #[test]
    fn three_replicas_of_the_transaction_log_do_not_survive_the_loss_of_one_of_two_sites() {
        let settings = [("transactions", "true"), ("isolation.level", "read_committed")];
        let stretched = Scenario::library("kraft-stretch-cluster").unwrap().with_settings(&settings).unwrap();
        assert_risks(&stretched, &[("transaction-log-site", "Set transaction.state.log.replication.factor=4, and")]);
        assert_risks(&stretched.with_setting("transaction.state.log.replication.factor", "4").unwrap(), &[]);
        let zones = Scenario::library("three-zones").unwrap().with_settings(&settings).unwrap();
        assert!(fixes(&zones).iter().all(|(id, _)| *id != "transaction-log-site"));
    }
}
