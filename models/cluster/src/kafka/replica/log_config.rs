//! Dynamic configuration of a broker's logs (`DynamicLogConfig`, `TopicConfigHandler`, `BrokerConfigHandler`).

use std::sync::Arc;

use faultline_types::chunked_map::ChunkedMap;
use faultline_types::id::{BrokerId, Topic};
use faultline_types::kafka::dynamic_config::{DynamicConfigs, Resource, Throttle};

use super::ReplicaManager;
use super::partition::{Partition, Shared};
use crate::kafka::config::BrokerConfig;

/// The sources of a broker's effective configuration.
#[derive(Clone, Debug, Hash)]
pub(super) struct LogConfigs {
    /// `server.properties`.
    pub(super) file: Arc<BrokerConfig>,
    dynamic: Arc<DynamicConfigs>,
    /// The effective configuration of each topic that has properties of its own.
    of_topics: ChunkedMap<Topic, Arc<BrokerConfig>>,
}

impl LogConfigs {
    pub(super) fn new(file: Arc<BrokerConfig>) -> Self {
        Self { file, dynamic: Arc::default(), of_topics: ChunkedMap::new() }
    }

    /// Gives a replica its topic's configuration.
    pub(super) fn configure(&self, partition: &mut Partition, me: BrokerId) {
        partition.overrides = self.of_topics.get(&partition.id.topic).cloned();
        partition.throttled.as_leader = self.dynamic.is_throttled(Throttle::Leader, partition.id, me);
        partition.throttled.as_follower = self.dynamic.is_throttled(Throttle::Follower, partition.id, me);
    }
}

impl Partition {
    /// Returns the effective configuration of this replica's log (`LogConfig`).
    pub(super) fn config<'a>(&'a self, shared: &'a Shared) -> &'a BrokerConfig {
        self.overrides.as_ref().unwrap_or(&shared.config)
    }
}

impl ReplicaManager {
    /// Returns the dynamic configuration that was last applied.
    pub(crate) fn dynamic_configs(&self) -> &Arc<DynamicConfigs> {
        &self.shared.log_configs.dynamic
    }

    /// Returns the broker's effective configuration.
    pub(crate) fn config(&self) -> &Arc<BrokerConfig> {
        &self.shared.config
    }

    /// Replaces the dynamic configuration. As on real brokers, a lower `min.insync.replicas` does not advance the high
    /// watermark until the next append.
    pub(crate) fn apply_configs(&mut self, configs: Arc<DynamicConfigs>) {
        let shared = &mut self.shared;
        let config = Arc::new(configs.of_broker(shared.broker, &shared.log_configs.file));
        let of_topic = |(resource, _)| match resource {
            Resource::Topic(topic) => Some((topic, Arc::new(configs.overlay(resource, &config)?))),
            Resource::Cluster | Resource::Broker(_) => None,
        };
        shared.log_configs.of_topics = configs.iter().filter_map(of_topic).collect();
        shared.quotas.leader.limit = configs.throttle_rate(Throttle::Leader, shared.broker);
        shared.quotas.follower.limit = configs.throttle_rate(Throttle::Follower, shared.broker);
        (shared.config, shared.log_configs.dynamic) = (config, configs);
        shared.metrics.changed = true;
        for partition in self.partitions.values_mut() {
            shared.log_configs.configure(partition, shared.broker);
        }
    }
}
