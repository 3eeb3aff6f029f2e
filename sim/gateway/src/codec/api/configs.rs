//! DescribeConfigs and IncrementalAlterConfigs. They show the properties that are simulated, and those that a client
//! has set on a topic.

use std::collections::BTreeMap;

use faultline_types::id::{BrokerId, Topic};
use faultline_types::kafka::admin::AdminRequest;
use faultline_types::kafka::config::BrokerConfig;
use faultline_types::kafka::dynamic_config::{PropertyChanges, Resource, apply_changes};
use faultline_types::kafka::protocol::{Request, Response};
use faultline_types::options::OptionError;
use kafka_protocol::ResponseError;
use kafka_protocol::messages::describe_configs_request::DescribeConfigsResource;
use kafka_protocol::messages::describe_configs_response::{DescribeConfigsResourceResult, DescribeConfigsResult};
use kafka_protocol::messages::incremental_alter_configs_request::AlterConfigsResource;
use kafka_protocol::messages::incremental_alter_configs_response::AlterConfigsResourceResponse;
use kafka_protocol::messages::{
    DescribeConfigsRequest, DescribeConfigsResponse, IncrementalAlterConfigsRequest, IncrementalAlterConfigsResponse,
};

use super::topics::{admin, requests, result};
use super::{Refusal, admin_code, text};
use crate::codec::{Call, Codec, Header};

/// `ConfigResource.Type`.
const TOPIC: i8 = 2;
const BROKER: i8 = 4;

/// `DescribeConfigsResponse.ConfigSource`.
#[derive(Clone, Copy)]
enum Source {
    Topic = 1,
    Broker = 2,
    Cluster = 3,
    File = 4,
    Default = 5,
}

/// Kafka 4.1's topic properties that are not simulated (`TopicConfig`). A topic may have them, without any effect.
const IGNORED: &str = "cleanup.policy compression.gzip.level compression.lz4.level compression.type compression.zstd.level \
    delete.retention.ms file.delete.delay.ms flush.ms index.interval.bytes local.retention.bytes local.retention.ms \
    max.compaction.lag.ms message.downconversion.enable message.format.version message.timestamp.difference.max.ms \
    min.cleanable.dirty.ratio min.compaction.lag.ms preallocate remote.log.copy.disable remote.log.delete.on.disable \
    remote.storage.enable segment.index.bytes segment.jitter.ms";

/// Returns a request whose response tells whether a topic exists.
pub(super) fn existence(topic: Topic) -> Request {
    Request::Metadata { topics: Some(vec![topic]), allow_auto_topic_creation: false }
}

pub(super) fn exists(response: Option<&Response>) -> bool {
    matches!(response, Some(Response::Metadata(found)) if !found.partitions.is_empty())
}

/// Validates changes, and splits them into those that are simulated and those that are not.
pub(super) fn split(
    resource: Resource,
    changes: PropertyChanges,
) -> Result<(PropertyChanges, PropertyChanges), Refusal> {
    let is_ignored =
        |name: &str| matches!(resource, Resource::Topic(_)) && IGNORED.split_whitespace().any(|it| it == name);
    let (ignored, simulated): (PropertyChanges, _) = changes.into_iter().partition(|(name, _)| is_ignored(name));
    for (name, value) in &simulated {
        match value.as_ref().map_or(Ok(()), |value| resource.check(name, value)) {
            Ok(()) => {}
            Err(OptionError::NotModelled(_)) => {
                return Err((ResponseError::InvalidConfig, format!("{name} is unknown, or not simulated")));
            }
            Err(error) => return Err((ResponseError::InvalidConfig, error.to_string())),
        }
    }
    Ok((simulated, ignored))
}

/// Fills in `log.retention.ms` and `log.roll.ms`, which topics inherit, from their synonyms in larger units.
fn in_milliseconds(mut config: BrokerConfig) -> BrokerConfig {
    let minutes = config.log_retention_minutes.unwrap_or(config.log_retention_hours * 60);
    config.log_retention_ms.get_or_insert((minutes * 60_000).max(-1));
    config.log_roll_ms.get_or_insert(u64::from(config.log_roll_hours) * 3_600_000);
    config
}

impl Codec {
    /// Applies changes to the properties of a topic that are not simulated.
    pub(super) fn ignore_properties(&mut self, topic: Topic, changes: &PropertyChanges) {
        apply_changes(self.ignored_properties.entry(topic).or_default(), changes);
        for (name, _) in changes.iter().filter(|(_, value)| value.as_ref().is_some_and(|value| value != "delete")) {
            self.note(format!("the topic property {name}, which a client set"));
        }
    }

    fn resource(&self, kind: i8, name: &str) -> Result<Resource, Refusal> {
        let broker = name.parse().ok().map(BrokerId).filter(|id| self.brokers.contains_key(id));
        match (kind, broker) {
            (TOPIC, _) => self.topics.get(name).map_or_else(|| self.existing(name), Ok).map(Resource::Topic),
            (BROKER, None) if name.is_empty() => Ok(Resource::Cluster),
            (BROKER, Some(broker)) => Ok(Resource::Broker(broker)),
            _ => Err((ResponseError::InvalidRequest, "expected a topic, or the id of a broker".to_owned())),
        }
    }

    /// Returns the properties of a resource as the broker `asked` knows them.
    fn properties(&self, asked: BrokerId, resource: Resource) -> BTreeMap<String, (String, Source)> {
        let broker = if let Resource::Broker(broker) = resource { broker } else { asked };
        let Some((_, dynamic)) = self.brokers.get(&broker) else { return BTreeMap::new() };
        let defaults = in_milliseconds(BrokerConfig::default()).values();
        let source = |name: &'static str, value: &String| match (
            dynamic.get(Resource::Broker(broker), name),
            dynamic.get(Resource::Cluster, name),
        ) {
            (Some(_), _) => Source::Broker,
            (None, Some(_)) => Source::Cluster,
            (None, None) if defaults.contains(&(name, value.clone())) => Source::Default,
            (None, None) => Source::File,
        };
        let values = in_milliseconds(self.config(broker)).values().into_iter().filter(|(_, value)| !value.is_empty());
        let mut of_broker: BTreeMap<_, _> =
            values.map(|(name, value)| (name.to_owned(), (value.clone(), source(name, &value)))).collect();
        let (mut properties, own) = match resource {
            Resource::Cluster => (BTreeMap::new(), Source::Cluster),
            Resource::Broker(_) => (of_broker, Source::Broker),
            Resource::Topic(topic) => {
                let synonyms = resource.properties().into_iter().zip(Resource::Cluster.properties());
                let inherited =
                    synonyms.filter_map(|(name, synonym)| Some((name.to_owned(), of_broker.remove(synonym)?)));
                let policy = (
                    "cleanup.policy".to_owned(),
                    (if topic.is_internal() { "compact" } else { "delete" }.to_owned(), Source::Default),
                );
                let ignored = self.ignored_properties.get(&topic).into_iter().flatten();
                let ignored = ignored.map(|(name, value)| (name.clone(), (value.clone(), Source::Topic)));
                (inherited.chain([policy]).chain(ignored).collect(), Source::Topic)
            }
        };
        let set = dynamic.iter().filter(|(it, _)| *it == resource).flat_map(|(_, properties)| properties);
        properties.extend(set.map(|(name, value)| (name.clone(), (value.clone(), own))));
        properties
    }
}

pub(super) fn describe(codec: &mut Codec, header: &Header, request: DescribeConfigsRequest) -> Call {
    let plan = |wanted: &DescribeConfigsResource| {
        let resource = codec.resource(wanted.resource_type, &wanted.resource_name)?;
        Ok((if let Resource::Topic(topic) = resource { existence(topic) } else { Request::ApiVersions }, resource))
    };
    let (requests, plans) = requests(request.resources.iter().map(plan).collect());
    let asked = header.caller.broker;
    header.call(requests, move |codec, responses| {
        let mut responses = responses.into_iter();
        let one = |(wanted, plan): (DescribeConfigsResource, _)| {
            let mut properties = BTreeMap::new();
            let (error, message) = result(plan, |resource| {
                if !exists(responses.next().as_ref()) && matches!(resource, Resource::Topic(_)) {
                    return ResponseError::UnknownTopicOrPartition.code();
                }
                properties = codec.properties(asked, resource);
                0
            });
            let keys = wanted.configuration_keys.unwrap_or_default();
            properties.retain(|name, _| keys.is_empty() || keys.iter().any(|key| key.as_str() == name));
            let config = |(name, (value, source)): (String, (String, Source))| {
                DescribeConfigsResourceResult::default()
                    .with_name(text(name))
                    .with_value(Some(text(value)))
                    .with_config_source(source as i8)
            };
            DescribeConfigsResult::default()
                .with_error_code(error)
                .with_error_message(message)
                .with_resource_type(wanted.resource_type)
                .with_resource_name(wanted.resource_name)
                .with_configs(properties.into_iter().map(config).collect())
        };
        DescribeConfigsResponse::default().with_results(request.resources.into_iter().zip(plans).map(one).collect())
    })
}

pub(super) fn alter(codec: &mut Codec, header: &Header, request: IncrementalAlterConfigsRequest) -> Call {
    /// `AlterConfigOp.OpType`.
    const SET: i8 = 0;
    const DELETE: i8 = 1;
    let is_dry_run = request.validate_only;
    let plan = |wanted: &AlterConfigsResource| {
        let resource = codec.resource(wanted.resource_type, &wanted.resource_name)?;
        let changes = wanted.configs.iter().map(|it| match (it.config_operation, &it.value) {
            (SET, Some(value)) => Ok((it.name.to_string(), Some(value.to_string()))),
            (DELETE, _) => Ok((it.name.to_string(), None)),
            _ => Err((ResponseError::InvalidConfig, "sim serve can only set a value or delete it".to_owned())),
        });
        let (changes, ignored) = split(resource, changes.collect::<Result<_, _>>()?)?;
        Ok((
            if is_dry_run { Request::ApiVersions } else { admin(AdminRequest::AlterConfigs { resource, changes }) },
            (resource, ignored),
        ))
    };
    let (requests, plans) = requests(request.resources.iter().map(plan).collect());
    header.call(requests, move |codec, responses| {
        let mut responses = responses.into_iter().filter(|_| !is_dry_run);
        let mut outcome = |(resource, ignored): (Resource, PropertyChanges)| {
            let Some(error) = responses.next().map(|response| admin_code(Some(response))) else { return 0 };
            if let (Resource::Topic(topic), 0) = (resource, error) {
                codec.ignore_properties(topic, &ignored);
            }
            error
        };
        let one = |(wanted, plan): (AlterConfigsResource, _)| {
            let (error, message) = result(plan, &mut outcome);
            AlterConfigsResourceResponse::default()
                .with_error_code(error)
                .with_error_message(message)
                .with_resource_type(wanted.resource_type)
                .with_resource_name(wanted.resource_name)
        };
        IncrementalAlterConfigsResponse::default()
            .with_responses(request.resources.into_iter().zip(plans).map(one).collect())
    })
}
