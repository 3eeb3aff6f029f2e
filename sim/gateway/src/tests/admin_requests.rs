//! Builders for the requests of admin clients.

use kafka_protocol::messages::*;

use super::frames::{Sample, sample};
use super::requests::{Producer, TOPIC, TRANSACTIONAL_ID, group, topic};

/// The type and the name of a `ConfigResource`.
pub(super) type Resource = (i8, &'static str);
pub(super) const OF_TOPIC: Resource = (2, TOPIC);

/// An IncrementalAlterConfigs with one operation: 0 sets, 1 deletes, 2 appends and 3 subtracts.
pub(super) fn edit(
    (kind, owner): Resource,
    name: &'static str,
    operation: i8,
    value: &'static str,
) -> IncrementalAlterConfigsRequest {
    use incremental_alter_configs_request::{AlterConfigsResource, AlterableConfig};
    let config = AlterableConfig::default().with_name(name.into()).with_config_operation(operation);
    let resource = AlterConfigsResource::default().with_resource_type(kind).with_resource_name(owner.into());
    IncrementalAlterConfigsRequest::default()
        .with_resources(vec![resource.with_configs(vec![config.with_value(Some(value.into()))])])
}

pub(super) fn replace_configs(name: &'static str, value: &'static str) -> AlterConfigsRequest {
    use alter_configs_request::{AlterConfigsResource, AlterableConfig};
    let config = AlterableConfig::default().with_name(name.into()).with_value(Some(value.into()));
    let resource = AlterConfigsResource::default().with_resource_type(2).with_resource_name(TOPIC.into());
    AlterConfigsRequest::default().with_resources(vec![resource.with_configs(vec![config])])
}

pub(super) fn elect(is_unclean: bool) -> ElectLeadersRequest {
    let wanted = elect_leaders_request::TopicPartitions::default().with_topic(topic()).with_partitions(vec![0]);
    ElectLeadersRequest::default().with_election_type(is_unclean.into()).with_topic_partitions(Some(vec![wanted]))
}

pub(super) fn reassign(target: Option<&[i32]>) -> AlterPartitionReassignmentsRequest {
    use alter_partition_reassignments_request::{ReassignablePartition, ReassignableTopic};
    let partition =
        ReassignablePartition::default().with_replicas(target.map(|ids| ids.iter().copied().map(BrokerId).collect()));
    let wanted = ReassignableTopic::default().with_name(topic()).with_partitions(vec![partition]);
    AlterPartitionReassignmentsRequest::default().with_topics(vec![wanted])
}

pub(super) fn list_reassignments() -> ListPartitionReassignmentsRequest {
    let wanted = list_partition_reassignments_request::ListPartitionReassignmentsTopics::default().with_name(topic());
    ListPartitionReassignmentsRequest::default().with_topics(Some(vec![wanted.with_partition_indexes(vec![0])]))
}

pub(super) fn log_dirs() -> DescribeLogDirsRequest {
    let wanted = describe_log_dirs_request::DescribableLogDirTopic::default().with_topic(topic());
    DescribeLogDirsRequest::default().with_topics(Some(vec![wanted.with_partitions(vec![0])]))
}

pub(super) fn quorum() -> DescribeQuorumRequest {
    let wanted = describe_quorum_request::TopicData::default().with_topic_name(TopicName("__cluster_metadata".into()));
    DescribeQuorumRequest::default().with_topics(vec![wanted.with_partitions(vec![Default::default()])])
}

/// Describes the topic from the partition `first` on.
pub(super) fn topic_partitions(first: i32) -> DescribeTopicPartitionsRequest {
    use describe_topic_partitions_request::{Cursor, TopicRequest};
    DescribeTopicPartitionsRequest::default()
        .with_topics(vec![TopicRequest::default().with_name(topic())])
        .with_cursor(Some(Cursor::default().with_topic_name(topic()).with_partition_index(first)))
}

pub(super) fn delete_offset() -> OffsetDeleteRequest {
    let wanted = offset_delete_request::OffsetDeleteRequestTopic::default().with_name(topic());
    OffsetDeleteRequest::default()
        .with_group_id(group())
        .with_topics(vec![wanted.with_partitions(vec![Default::default()])])
}

pub(super) fn producers() -> DescribeProducersRequest {
    let wanted = describe_producers_request::TopicRequest::default().with_name(topic());
    DescribeProducersRequest::default().with_topics(vec![wanted.with_partition_indexes(vec![0])])
}

pub(super) fn transaction() -> DescribeTransactionsRequest {
    DescribeTransactionsRequest::default().with_transactional_ids(vec![TransactionalId(TRANSACTIONAL_ID.into())])
}

pub(super) fn abort(producer: Producer) -> WriteTxnMarkersRequest {
    use write_txn_markers_request::{WritableTxnMarker, WritableTxnMarkerTopic};
    let wanted = WritableTxnMarkerTopic::default().with_name(topic()).with_partition_indexes(vec![0]);
    let marker = WritableTxnMarker::default().with_producer_id(producer.id.into()).with_producer_epoch(producer.epoch);
    WriteTxnMarkersRequest::default().with_markers(vec![marker.with_topics(vec![wanted])])
}

/// An UpdateFeatures whose `kind` is 1 for an upgrade and 2 for a downgrade.
pub(super) fn feature(name: &'static str, level: i16, kind: i8) -> UpdateFeaturesRequest {
    let update = update_features_request::FeatureUpdateKey::default().with_feature(name.into());
    UpdateFeaturesRequest::default()
        .with_feature_updates(vec![update.with_max_version_level(level).with_upgrade_type(kind)])
}

pub(super) fn set_quota(value: f64) -> AlterClientQuotasRequest {
    use alter_client_quotas_request::{EntityData, EntryData, OpData};
    let entity = EntityData::default().with_entity_type("user".into()).with_entity_name(Some("alice".into()));
    let operation = OpData::default().with_key("producer_byte_rate".into()).with_value(value);
    AlterClientQuotasRequest::default()
        .with_entries(vec![EntryData::default().with_entity(vec![entity]).with_ops(vec![operation])])
}

pub(super) fn quotas(user: &'static str) -> DescribeClientQuotasRequest {
    let mut filter = describe_client_quotas_request::ComponentData::default().with_entity_type("user".into());
    filter._match = Some(user.into());
    DescribeClientQuotasRequest::default().with_components(vec![filter])
}

/// Returns a request in which no array is empty.
pub(super) fn admin_sample(key: ApiKey, version: i16) -> Sample {
    fn one<T: Default>() -> Vec<T> {
        vec![T::default()]
    }
    match key {
        ApiKey::AlterConfigs => sample(&replace_configs("retention.ms", "900000"), version),
        ApiKey::ListConfigResources => {
            sample(&ListConfigResourcesRequest::default().with_resource_types(vec![2; version as usize]), version)
        }
        ApiKey::ConsumerGroupDescribe => {
            sample(&ConsumerGroupDescribeRequest::default().with_group_ids(vec![GroupId("modern".into())]), version)
        }
        ApiKey::OffsetDelete => sample(&delete_offset(), version),
        ApiKey::DescribeTopicPartitions => sample(&topic_partitions(0), version),
        ApiKey::ElectLeaders => sample(&elect(version == 2), version),
        ApiKey::AlterPartitionReassignments => sample(&reassign(Some(&[1, 2, 3 + i32::from(version)])), version),
        ApiKey::ListPartitionReassignments => sample(&list_reassignments(), version),
        ApiKey::DescribeLogDirs => sample(&log_dirs(), version),
        ApiKey::AlterReplicaLogDirs => {
            use alter_replica_log_dirs_request::{AlterReplicaLogDir, AlterReplicaLogDirTopic};
            let wanted = AlterReplicaLogDirTopic::default().with_name(topic()).with_partitions(vec![0]);
            sample(
                &AlterReplicaLogDirsRequest::default()
                    .with_dirs(vec![AlterReplicaLogDir::default().with_topics(vec![wanted])]),
                version,
            )
        }
        ApiKey::DescribeQuorum => sample(&quorum(), version),
        ApiKey::UnregisterBroker => {
            sample(&UnregisterBrokerRequest::default().with_broker_id(BrokerId(0x0909_0909)), version)
        }
        ApiKey::UpdateFeatures => sample(&feature("metadata.version", 27, 1), version),
        ApiKey::DescribeProducers => sample(&producers(), version),
        ApiKey::ListTransactions => sample(
            &ListTransactionsRequest::default().with_state_filters(one()).with_producer_id_filters(one()),
            version,
        ),
        ApiKey::DescribeTransactions => sample(&transaction(), version),
        ApiKey::WriteTxnMarkers => sample(&abort(Producer { id: 0x0909_0909_0909_0909, ..Producer::FIRST }), version),
        ApiKey::DescribeClientQuotas => sample(&quotas("alice"), version),
        ApiKey::AlterClientQuotas => sample(&set_quota(1e6), version),
        ApiKey::DescribeAcls => sample(&DescribeAclsRequest::default(), version),
        ApiKey::CreateAcls => sample(&CreateAclsRequest::default().with_creations(one()), version),
        ApiKey::DeleteAcls => sample(&DeleteAclsRequest::default().with_filters(one()), version),
        ApiKey::AlterUserScramCredentials => {
            sample(&AlterUserScramCredentialsRequest::default().with_deletions(one()).with_upsertions(one()), version)
        }
        ApiKey::DescribeUserScramCredentials => {
            sample(&DescribeUserScramCredentialsRequest::default().with_users(Some(one())), version)
        }
        ApiKey::AddRaftVoter => sample(&AddRaftVoterRequest::default().with_listeners(one()), version),
        ApiKey::RemoveRaftVoter => sample(&RemoveRaftVoterRequest::default(), version),
        ApiKey::ShareGroupHeartbeat => {
            sample(&ShareGroupHeartbeatRequest::default().with_subscribed_topic_names(Some(one())), version)
        }
        _ => panic!("{key:?} has no sample"),
    }
}
