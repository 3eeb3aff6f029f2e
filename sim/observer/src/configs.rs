//! Reads and changes the properties of brokers, controllers and topics.

use faultline_types::id::BrokerId;
use faultline_types::kafka::dynamic_config::PropertyChanges;
use kafka_protocol::ResponseError;
use kafka_protocol::messages::describe_configs_request::DescribeConfigsResource;
use kafka_protocol::messages::describe_configs_response::DescribeConfigsResourceResult;
use kafka_protocol::messages::incremental_alter_configs_request::{AlterConfigsResource, AlterableConfig};
use kafka_protocol::messages::incremental_alter_configs_response::AlterConfigsResourceResponse;
use kafka_protocol::messages::{DescribeConfigsRequest, DescribeConfigsResponse, IncrementalAlterConfigsRequest};

use crate::brokers::Brokers;
use crate::connection::{Connection, text};
use crate::error::{Error, check};

/// `ConfigResource.Type`.
pub(crate) const TOPIC_RESOURCE: i8 = 2;
pub(crate) const BROKER_RESOURCE: i8 = 4;
/// `ConfigSource`.
pub(crate) const TOPIC_SOURCE: i8 = 1;
const DYNAMIC_BROKER: i8 = 2;
const DYNAMIC_DEFAULT: i8 = 3;
pub(crate) const DEFAULT_SOURCE: i8 = 5;

/// A property whose value the server reveals.
#[derive(Debug, Default)]
pub(crate) struct Config {
    pub(crate) resource: String,
    pub(crate) name: String,
    pub(crate) value: String,
    pub(crate) source: i8,
    /// The built-in default of a broker's property.
    pub(crate) default: Option<String>,
}

impl Config {
    /// Returns whether the cluster's metadata holds the value, and not the broker's file.
    pub(crate) fn is_dynamic(&self) -> bool {
        matches!(self.source, DYNAMIC_BROKER | DYNAMIC_DEFAULT)
    }
}

/// Returns the effective properties of these resources.
pub(crate) async fn effective(connection: &mut Connection, kind: i8, names: &[String]) -> Result<Vec<Config>, Error> {
    visible(describe(connection, kind, names).await?)
}

/// The properties of some resources, and the names of the others.
pub(crate) struct Permitted {
    pub(crate) configs: Vec<Config>,
    /// The resources that the credentials may not read.
    pub(crate) denied: Vec<String>,
    /// The topics that do not exist.
    pub(crate) unknown: Vec<String>,
}

/// Like [`effective`], but a resource may be denied or unknown.
pub(crate) async fn permitted(connection: &mut Connection, kind: i8, names: &[String]) -> Result<Permitted, Error> {
    let mut response = describe(connection, kind, names).await?;
    let mut take = |errors: &[ResponseError]| {
        let taken =
            response.results.extract_if(.., |result| errors.iter().any(|error| error.code() == result.error_code));
        Vec::from_iter(taken.map(|result| result.resource_name.to_string()))
    };
    let denied = take(&[ResponseError::ClusterAuthorizationFailed, ResponseError::TopicAuthorizationFailed]);
    let unknown = take(&[ResponseError::UnknownTopicOrPartition]);
    Ok(Permitted { configs: visible(response)?, denied, unknown })
}

async fn describe(connection: &mut Connection, kind: i8, names: &[String]) -> Result<DescribeConfigsResponse, Error> {
    connection.call(2, &describe_request(kind, names).with_include_synonyms(kind == BROKER_RESOURCE)).await
}

fn visible(response: DescribeConfigsResponse) -> Result<Vec<Config>, Error> {
    let visible = entries(response)?.into_iter().filter(|(_, it)| !it.is_sensitive);
    let configs = visible.filter_map(|(resource, it)| {
        let default = it.synonyms.iter().find(|synonym| synonym.source == DEFAULT_SOURCE && synonym.name == it.name);
        let default = default.and_then(|synonym| synonym.value.as_deref()).map(str::to_owned);
        let value = it.value?.to_string();
        Some(Config { resource, name: it.name.to_string(), value, source: it.config_source, default })
    });
    Ok(configs.collect())
}

/// Returns the dynamic properties of the broker `owner`, or else the cluster defaults, as the broker `asked` has them.
/// A hidden value is `None`.
pub(crate) async fn dynamic(
    brokers: &Brokers,
    owner: Option<BrokerId>,
    asked: Option<BrokerId>,
) -> Result<PropertyChanges, Error> {
    let source = if owner.is_some() { DYNAMIC_BROKER } else { DYNAMIC_DEFAULT };
    let response = brokers.call(asked, 2, &describe_request(BROKER_RESOURCE, &[resource_name(owner)])).await?;
    let own = entries(response)?.into_iter().filter(|(_, it)| it.config_source == source);
    Ok(own.map(|(_, it)| (it.name.to_string(), it.value.map(|value| value.to_string()))).collect())
}

/// Returns the name of a broker's resource, or of the cluster default.
pub(crate) fn resource_name(owner: Option<BrokerId>) -> String {
    owner.map(|id| id.to_string()).unwrap_or_default()
}

/// Changes properties. A broker's own must be sent `to` that broker.
pub(crate) async fn alter(
    brokers: &Brokers,
    to: Option<BrokerId>,
    (kind, name): (i8, String),
    changes: &PropertyChanges,
) -> Result<AlterConfigsResourceResponse, Error> {
    let configs = changes.iter().map(|(name, value)| {
        let operation = value.is_none().into();
        AlterableConfig::default()
            .with_name(text(name))
            .with_config_operation(operation)
            .with_value(value.as_ref().map(text))
    });
    let altered = AlterConfigsResource::default()
        .with_resource_type(kind)
        .with_resource_name(text(name))
        .with_configs(configs.collect());
    let request = IncrementalAlterConfigsRequest::default().with_resources(vec![altered]);
    Ok(brokers.call(to, 1, &request).await?.responses.into_iter().next().unwrap_or_default())
}

fn describe_request(kind: i8, names: &[String]) -> DescribeConfigsRequest {
    let resource = |name| {
        DescribeConfigsResource::default()
            .with_resource_type(kind)
            .with_resource_name(text(name))
            .with_configuration_keys(None)
    };
    DescribeConfigsRequest::default().with_resources(names.iter().map(resource).collect())
}

/// Returns each property with the name of its resource.
fn entries(response: DescribeConfigsResponse) -> Result<Vec<(String, DescribeConfigsResourceResult)>, Error> {
    let mut all = Vec::new();
    for result in response.results {
        let resource = result.resource_name.to_string();
        let subject = if resource.is_empty() { "the cluster default" } else { &resource };
        let checked = check(result.error_code, result.error_message.as_deref());
        checked.map_err(|error| error.about(format_args!("DescribeConfigs of {subject}")))?;
        all.extend(result.configs.into_iter().map(|config| (resource.clone(), config)));
    }
    Ok(all)
}
