//! The API versions and features that a cluster offers, according to its Kafka version.

use std::ops::RangeInclusive;

use faultline_scenario::cluster::Kafka;
use faultline_types::release::Release;
use kafka_protocol::messages::ApiKey;

use super::features::Features;
use super::legacy;
use super::properties::Definitions;
use super::shape::{APIS, Api};

/// API, version, and the first release that has that version and higher ones. Releases before 2.3 also get the versions of
/// 2.3. A test compares the result with real brokers from 3.6 on.
const SINCE: &[(ApiKey, i16, &str)] = &[
    (ApiKey::Produce, 8, "2.4.0"),
    (ApiKey::InitProducerId, 2, "2.4.0"),
    (ApiKey::AddPartitionsToTxn, 3, "2.8.0"),
    (ApiKey::AddOffsetsToTxn, 3, "2.8.0"),
    (ApiKey::EndTxn, 3, "2.8.0"),
    (ApiKey::Produce, 9, "2.8.0"),
    (ApiKey::DeleteRecords, 2, "2.6.0"),
    (ApiKey::ListOffsets, 6, "2.8.0"),
    // KIP-734: the largest timestamp. KIP-405 and KIP-1005: the bounds of tiered storage.
    (ApiKey::ListOffsets, 7, "3.0.0"),
    (ApiKey::ListOffsets, 8, "3.5.0"),
    (ApiKey::ListOffsets, 9, "3.9.0"),
    // KIP-951: leader hints.
    (ApiKey::Produce, 10, "3.7.0"),
    // KIP-890: TRANSACTION_ABORTABLE.
    (ApiKey::Produce, 11, "3.8.0"),
    (ApiKey::InitProducerId, 5, "3.8.0"),
    (ApiKey::AddOffsetsToTxn, 4, "3.8.0"),
    (ApiKey::TxnOffsetCommit, 4, "3.8.0"),
    (ApiKey::EndTxn, 4, "3.8.0"),
    // KIP-890: version 2 of the transaction protocol.
    (ApiKey::Produce, 12, "4.0.0"),
    (ApiKey::TxnOffsetCommit, 5, "4.0.0"),
    (ApiKey::EndTxn, 5, "4.0.0"),
    // KIP-360: a producer bumps its own epoch.
    (ApiKey::InitProducerId, 3, "2.5.0"),
    // KIP-447: group metadata in transactional commits, and stable offsets.
    (ApiKey::TxnOffsetCommit, 3, "2.5.0"),
    (ApiKey::OffsetFetch, 7, "2.5.0"),
    // KIP-588: PRODUCER_FENCED.
    (ApiKey::InitProducerId, 4, "2.7.0"),
    (ApiKey::AddPartitionsToTxn, 2, "2.7.0"),
    (ApiKey::AddOffsetsToTxn, 2, "2.7.0"),
    (ApiKey::EndTxn, 2, "2.7.0"),
    // Admin clients.
    (ApiKey::CreateTopics, 4, "2.4.0"),
    (ApiKey::CreateTopics, 6, "2.7.0"),
    (ApiKey::CreateTopics, 7, "2.8.0"),
    (ApiKey::DeleteTopics, 4, "2.4.0"),
    (ApiKey::DeleteTopics, 5, "2.7.0"),
    (ApiKey::DeleteTopics, 6, "2.8.0"),
    (ApiKey::CreatePartitions, 2, "2.5.0"),
    (ApiKey::CreatePartitions, 3, "2.7.0"),
    (ApiKey::DescribeConfigs, 3, "2.6.0"),
    (ApiKey::DescribeConfigs, 4, "2.8.0"),
    (ApiKey::AlterConfigs, 2, "2.8.0"),
    (ApiKey::IncrementalAlterConfigs, 1, "2.4.0"),
    (ApiKey::ListConfigResources, 0, "3.7.0"),
    (ApiKey::ListConfigResources, 1, "4.1.0"),
    (ApiKey::DescribeCluster, 0, "2.8.0"),
    (ApiKey::DescribeCluster, 1, "3.7.0"),
    (ApiKey::DescribeCluster, 2, "4.0.0"),
    (ApiKey::DescribeTopicPartitions, 0, "3.8.0"),
    (ApiKey::ListGroups, 3, "2.4.0"),
    (ApiKey::ListGroups, 4, "2.6.0"),
    (ApiKey::ListGroups, 5, "3.8.0"),
    (ApiKey::DescribeGroups, 4, "2.4.0"),
    (ApiKey::DescribeGroups, 6, "4.0.0"),
    (ApiKey::ConsumerGroupDescribe, 0, "3.8.0"),
    (ApiKey::ConsumerGroupDescribe, 1, "4.0.0"),
    (ApiKey::OffsetDelete, 0, "2.4.0"),
    (ApiKey::ElectLeaders, 0, "2.2.0"),
    (ApiKey::ElectLeaders, 1, "2.4.0"),
    (ApiKey::AlterPartitionReassignments, 0, "2.4.0"),
    (ApiKey::AlterPartitionReassignments, 1, "4.1.0"),
    (ApiKey::ListPartitionReassignments, 0, "2.4.0"),
    (ApiKey::DescribeLogDirs, 2, "2.6.0"),
    (ApiKey::DescribeLogDirs, 3, "3.2.0"),
    (ApiKey::DescribeLogDirs, 4, "3.3.0"),
    (ApiKey::AlterReplicaLogDirs, 2, "2.8.0"),
    (ApiKey::DescribeQuorum, 2, "3.9.0"),
    (ApiKey::AddRaftVoter, 0, "3.9.0"),
    (ApiKey::RemoveRaftVoter, 0, "3.9.0"),
    (ApiKey::UpdateFeatures, 0, "2.7.0"),
    (ApiKey::UpdateFeatures, 1, "3.3.0"),
    (ApiKey::UpdateFeatures, 2, "4.0.0"),
    (ApiKey::DescribeProducers, 0, "2.8.0"),
    (ApiKey::WriteTxnMarkers, 1, "2.8.0"),
    (ApiKey::DescribeTransactions, 0, "3.0.0"),
    (ApiKey::ListTransactions, 0, "3.0.0"),
    (ApiKey::ListTransactions, 1, "3.8.0"),
    (ApiKey::ListTransactions, 2, "4.1.0"),
    (ApiKey::DescribeAcls, 2, "2.5.0"),
    (ApiKey::DescribeAcls, 3, "3.3.0"),
    (ApiKey::CreateAcls, 2, "2.5.0"),
    (ApiKey::CreateAcls, 3, "3.3.0"),
    (ApiKey::DeleteAcls, 2, "2.5.0"),
    (ApiKey::DeleteAcls, 3, "3.3.0"),
    (ApiKey::DescribeClientQuotas, 0, "2.6.0"),
    (ApiKey::DescribeClientQuotas, 1, "2.8.0"),
    (ApiKey::AlterClientQuotas, 0, "2.6.0"),
    (ApiKey::AlterClientQuotas, 1, "2.8.0"),
    (ApiKey::DescribeUserScramCredentials, 0, "2.7.0"),
    (ApiKey::AlterUserScramCredentials, 0, "2.7.0"),
    (ApiKey::ShareGroupHeartbeat, 1, "4.1.0"),
    (ApiKey::DeleteGroups, 2, "2.4.0"),
    (ApiKey::DeleteGroups, 3, "4.4.0"),
    (ApiKey::DescribeLogDirs, 5, "4.3.0"),
    (ApiKey::AddRaftVoter, 1, "4.2.0"),
    (ApiKey::WriteTxnMarkers, 2, "4.2.0"),
    // KIP-848.
    (ApiKey::ConsumerGroupHeartbeat, 0, "3.7.0"),
    (ApiKey::ConsumerGroupHeartbeat, 1, "4.0.0"),
    (ApiKey::OffsetCommit, 9, "3.7.0"),
    (ApiKey::OffsetFetch, 9, "3.7.0"),
    // KIP-516: topic ids.
    (ApiKey::Metadata, 10, "2.8.0"),
    (ApiKey::Metadata, 12, "3.1.0"),
    (ApiKey::Fetch, 13, "3.1.0"),
    (ApiKey::Produce, 13, "4.1.0"),
    (ApiKey::OffsetCommit, 10, "4.2.0"),
    (ApiKey::OffsetFetch, 10, "4.2.0"),
    (ApiKey::TxnOffsetCommit, 6, "4.4.0"),
    // Consumers and their groups.
    (ApiKey::Fetch, 12, "2.7.0"),
    (ApiKey::Fetch, 14, "3.5.0"),
    (ApiKey::Fetch, 16, "3.7.0"),
    (ApiKey::Fetch, 17, "3.9.0"),
    (ApiKey::Fetch, 18, "4.1.0"),
    (ApiKey::ListOffsets, 10, "4.0.0"),
    (ApiKey::ListOffsets, 11, "4.2.0"),
    (ApiKey::OffsetForLeaderEpoch, 4, "2.8.0"),
    (ApiKey::OffsetCommit, 8, "2.4.0"),
    (ApiKey::OffsetFetch, 6, "2.4.0"),
    (ApiKey::OffsetFetch, 8, "3.0.0"),
    (ApiKey::FindCoordinator, 3, "2.4.0"),
    (ApiKey::FindCoordinator, 4, "3.0.0"),
    (ApiKey::FindCoordinator, 5, "3.8.0"),
    (ApiKey::FindCoordinator, 6, "3.9.0"),
    (ApiKey::JoinGroup, 6, "2.4.0"),
    (ApiKey::JoinGroup, 7, "2.5.0"),
    (ApiKey::JoinGroup, 8, "3.2.0"),
    (ApiKey::SyncGroup, 4, "2.4.0"),
    (ApiKey::SyncGroup, 5, "2.5.0"),
    (ApiKey::Heartbeat, 4, "2.4.0"),
    (ApiKey::LeaveGroup, 3, "2.4.0"),
    (ApiKey::LeaveGroup, 5, "3.2.0"),
    // All clients.
    (ApiKey::SaslAuthenticate, 2, "2.5.0"),
    (ApiKey::Metadata, 9, "2.4.0"),
    (ApiKey::ApiVersions, 3, "2.4.0"),
    (ApiKey::ApiVersions, 4, "3.9.0"),
    (ApiKey::ApiVersions, 5, "4.4.0"),
    (ApiKey::Metadata, 13, "4.0.0"),
    // Brokers.
    (ApiKey::AddPartitionsToTxn, 4, "3.6.0"),
    (ApiKey::AddPartitionsToTxn, 5, "3.8.0"),
];

/// The APIs that are not offered in ZooKeeper mode.
const KRAFT_ONLY: [ApiKey; 6] = [
    ApiKey::DescribeQuorum,
    ApiKey::DescribeTopicPartitions,
    ApiKey::UnregisterBroker,
    ApiKey::ListConfigResources,
    ApiKey::AddRaftVoter,
    ApiKey::RemoveRaftVoter,
];

/// The newest release with ZooKeeper mode, which the idealised version of that mode follows.
const LAST_WITH_ZOOKEEPER: &str = "3.9.0";

/// The offer of a cluster as it starts.
#[derive(Debug)]
pub(super) struct Versions {
    pub(super) apis: Vec<(&'static Api, RangeInclusive<i16>)>,
    /// Whether the oldest versions are gone and KIP-848 is enabled. Kafka 3 advertises the latter's APIs, but refuses them.
    pub(super) is_kafka_4: bool,
    /// Whether the controllers have stored `min.insync.replicas` as the cluster's default (KIP-966).
    pub(super) stores_min_isr: bool,
    pub(super) features: Features,
    pub(super) properties: Definitions,
}

impl Versions {
    pub(super) fn of(kafka: &Kafka) -> Self {
        let name = match kafka.kraft_quorum() {
            Some(_) => kafka.kraft_release().to_string(),
            None => kafka.release().map_or_else(|| LAST_WITH_ZOOKEEPER.to_owned(), |release| release.to_string()),
        };
        let has = |first: &str| Release::parse(&name).is_some_and(|release| release.has(first));
        let offered = |api: &'static Api| {
            let missing = SINCE.iter().filter(|(key, _, first)| *key == api.key && !has(first));
            let highest = missing.map(|(_, version, _)| version - 1).min().unwrap_or(*api.versions.end());
            // Kafka 4 still advertises the old versions of Produce, or librdkafka would not compress (KAFKA-18659).
            let lowest = if has("4.0.0") && api.key != ApiKey::Produce {
                legacy::oldest(api.key)
            } else {
                *api.versions.start()
            };
            Some((api, lowest..=highest)).filter(|(_, versions)| !versions.is_empty())
        };
        Self {
            apis: APIS
                .iter()
                .filter(|api| kafka.is_kraft() || !KRAFT_ONLY.contains(&api.key))
                .filter_map(offered)
                .collect(),
            is_kafka_4: has("4.0.0"),
            stores_min_isr: has("4.1.0"),
            features: Features::of(kafka, has),
            properties: Definitions::of(has),
        }
    }

    /// Returns an API with its versions, if it is offered.
    pub(super) fn get(&self, key: i16) -> Option<&(&'static Api, RangeInclusive<i16>)> {
        self.apis.iter().find(|(api, _)| api.key as i16 == key)
    }
}
