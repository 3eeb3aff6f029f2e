//! DescribeConfigs and ListConfigResources. A broker answers from the configuration that it has applied.

use faultline_types::id::BrokerId;
use faultline_types::kafka::config::BrokerConfig;
use faultline_types::kafka::dynamic_config::{DynamicConfigs, Resource};
use faultline_types::kafka::protocol::{Request, Response};
use faultline_types::kafka::tools::{Change, ConfigEdit, ToolRequest, ToolResponse};
use kafka_protocol::ResponseError;
use kafka_protocol::messages::describe_configs_request::DescribeConfigsResource;
use kafka_protocol::messages::describe_configs_response::{
    DescribeConfigsResourceResult, DescribeConfigsResult, DescribeConfigsSynonym,
};
use kafka_protocol::messages::list_config_resources_response::ConfigResource;
use kafka_protocol::messages::{
    DescribeConfigsRequest, DescribeConfigsResponse, ListConfigResourcesRequest, ListConfigResourcesResponse,
};

use super::admin::{failure, tool_response};
use super::topics::{requests, result};
use super::{Refusal, UNEXPECTED, text};
use crate::codec::properties::{Entry, Kind, Level, View};
use crate::codec::{Call, Caller, Codec, Header, legacy};

/// `ConfigResource.Type`.
const TOPIC: i8 = 2;
const BROKER: i8 = 4;
const BROKER_LOGGER: i8 = 8;
const CLIENT_METRICS: i8 = 16;
const GROUP: i8 = 32;

impl Codec {
    /// Resolves the resource of a request to the broker `asked`.
    pub(super) fn resource(&mut self, asked: BrokerId, kind: i8, name: &str) -> Result<Resource, Refusal> {
        let message = match kind {
            TOPIC => return self.topics.get(name).map_or_else(|| self.existing(name), Ok).map(Resource::Topic),
            BROKER if name.is_empty() => return Ok(Resource::Cluster),
            BROKER if name.parse() == Ok(asked.0) => return Ok(Resource::Broker(asked)),
            BROKER => format!("this broker serves only its own id, {asked}, and the default of all brokers"),
            BROKER_LOGGER | CLIENT_METRICS | GROUP => {
                self.refuse("the properties of groups, loggers and client metrics")
            }
            _ => format!("resource type {kind} is unknown"),
        };
        Err((ResponseError::InvalidRequest, message))
    }

    /// Returns the properties of a resource, given the configuration of the caller's broker.
    pub(super) fn properties(
        &self,
        caller: Caller,
        resource: Resource,
        file: &BrokerConfig,
        dynamic: &DynamicConfigs,
    ) -> Vec<Entry> {
        let broker = caller.broker;
        let (host, port, _) = self.address(caller.site, broker);
        let security = self.admin.listener.as_ref();
        let protocol = security.map_or("PLAINTEXT", |it| it.protocol);
        let listener = format!("{protocol}://{host}:{port}");
        let mut others = vec![("listeners", listener.clone()), ("advertised.listeners", listener)];
        others.extend(security.map(|it| ("sasl.enabled.mechanisms", it.mechanisms.join(","))));
        if let Some(quorum) = &self.admin.quorum {
            let is_combined = quorum.controllers.iter().any(|it| it.id == broker);
            others.push(("process.roles", if is_combined { "broker,controller" } else { "broker" }.to_owned()));
            others.push(("node.id", broker.to_string()));
            if quorum.initial.is_none() {
                let voters = self.admin.controller_hosts.iter().map(|(id, host)| format!("{id}@{host}:9093"));
                others.push(("controller.quorum.voters", Vec::from_iter(voters).join(",")));
            }
            others.extend(quorum.broker_config.as_ref().unwrap_or(&quorum.config).values());
        } else {
            others.push(("zookeeper.connect", self.admin.zookeeper_connect.clone()));
        }
        View {
            definitions: &self.versions.properties,
            broker,
            file,
            others,
            dynamic,
            stores_min_isr: self.versions.stores_min_isr,
        }
        .entries(resource)
    }
}

pub(super) fn describe(codec: &mut Codec, header: &Header, request: DescribeConfigsRequest) -> Call {
    let Header { caller, version, .. } = *header;
    let plan = |wanted: &DescribeConfigsResource| {
        let resource = codec.resource(caller.broker, wanted.resource_type, &wanted.resource_name)?;
        Ok((ToolRequest::DescribeConfigs(resource).into(), resource))
    };
    let (mut requests, plans) = requests(request.resources.iter().map(plan).collect());
    // A ZooKeeper-mode broker reads a topic's properties from ZooKeeper (`ZkConfigRepository`), and waits for it like an
    // edit that changes nothing.
    let topic = plans.iter().flatten().find(|resource| matches!(resource, Resource::Topic(_)));
    if let (Some(&resource), None) = (topic, &codec.admin.quorum) {
        let edit = ConfigEdit { resource, edits: Default::default(), deletes_others: false };
        requests.push(ToolRequest::Change { change: Change::EditConfigs(edit), is_dry_run: true }.into());
    }
    header.call(requests, move |codec, responses| {
        let mut responses = responses.into_iter();
        let one = |(wanted, plan): (DescribeConfigsResource, _)| {
            let mut entries = Vec::new();
            let (error, message) = result(plan, |resource| match tool_response(responses.next()) {
                ToolResponse::Configs { file, dynamic } => {
                    entries = codec.properties(caller, resource, &file, &dynamic);
                    0
                }
                other => failure(&other),
            });
            let keys = wanted.configuration_keys.unwrap_or_default();
            entries.retain(|entry| keys.is_empty() || keys.iter().any(|key| key.as_str() == entry.name));
            DescribeConfigsResult::default()
                .with_error_code(error)
                .with_error_message(message)
                .with_resource_type(wanted.resource_type)
                .with_resource_name(wanted.resource_name)
                .with_configs(entries.iter().map(|it| described(it, request.include_synonyms, version)).collect())
        };
        DescribeConfigsResponse::default().with_results(request.resources.into_iter().zip(plans).map(one).collect())
    })
}

fn described(
    Entry { name, definition, levels }: &Entry,
    has_synonyms: bool,
    version: i16,
) -> DescribeConfigsResourceResult {
    let synonym = |it: &Level| {
        DescribeConfigsSynonym::default()
            .with_name(text(&it.name))
            .with_value(it.value.as_ref().map(text))
            .with_source(it.source)
    };
    DescribeConfigsResourceResult::default()
        .with_name(text(name))
        .with_value(levels[0].value.as_ref().map(text))
        .with_config_source(legacy::config_source(levels[0].source, version))
        .with_read_only(definition.is_static)
        .with_is_sensitive(definition.kind == Kind::Password)
        .with_config_type(definition.kind as i8)
        .with_documentation(None)
        .with_synonyms(levels.iter().filter(|it| has_synonyms && it.value.is_some()).map(synonym).collect())
}

/// KIP-1142. Groups and client metrics are listed only if they have properties, which they never do here.
pub(super) fn list_resources(_: &mut Codec, header: &Header, request: ListConfigResourcesRequest) -> Call {
    let kinds = if header.version == 0 { vec![CLIENT_METRICS] } else { request.resource_types };
    header.call(
        vec![Request::Metadata { topics: None, allow_auto_topic_creation: false }],
        move |codec, mut responses| {
            let response = ListConfigResourcesResponse::default();
            let Some(Response::Metadata(found)) = responses.pop() else { return response.with_error_code(UNEXPECTED) };
            if kinds.iter().any(|kind| ![TOPIC, BROKER, BROKER_LOGGER, CLIENT_METRICS, GROUP].contains(kind)) {
                return response.with_error_code(ResponseError::UnsupportedVersion.code());
            }
            let topics = found
                .partitions
                .iter()
                .filter(|it| it.partition.partition == 0 && codec.topics.is_visible(it.partition.topic));
            let topics = topics.map(|it| (TOPIC, codec.topics.name(it.partition.topic)));
            let brokers =
                found.brokers.iter().flat_map(|id| [BROKER, BROKER_LOGGER].map(|kind| (kind, id.to_string())));
            let wanted = brokers.chain(topics).filter(|(kind, _)| kinds.is_empty() || kinds.contains(kind));
            let resource =
                |(kind, name)| ConfigResource::default().with_resource_type(kind).with_resource_name(text(name));
            response.with_config_resources(wanted.map(resource).collect())
        },
    )
}
