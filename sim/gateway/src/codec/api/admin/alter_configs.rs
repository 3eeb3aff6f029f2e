//! AlterConfigs and IncrementalAlterConfigs. The gateway validates the values, and the cluster stores them.

use std::collections::BTreeMap;

use faultline_types::kafka::dynamic_config::Resource;
use faultline_types::kafka::protocol::Request;
use faultline_types::kafka::tools::{Change, ConfigEdit, PropertyEdit};
use faultline_types::options::OptionError;
use kafka_protocol::ResponseError::{InvalidConfig, InvalidRequest};
use kafka_protocol::messages::{
    AlterConfigsRequest, AlterConfigsResponse, IncrementalAlterConfigsRequest, IncrementalAlterConfigsResponse,
    alter_configs_response, incremental_alter_configs_response,
};

use super::change;
use crate::codec::api::topics::{requests, result};
use crate::codec::api::{Refusal, admin_code};
use crate::codec::names::shortened;
use crate::codec::properties::Kind;
use crate::codec::{Call, Codec, Header};

/// `AlterConfigOp.OpType`.
pub(in crate::codec::api) const SET: i8 = 0;
const DELETE: i8 = 1;
const APPEND: i8 = 2;
const SUBTRACT: i8 = 3;

/// Operations by property name.
pub(in crate::codec::api) type Edits = BTreeMap<String, PropertyEdit>;

impl Codec {
    /// Validates operations, each given as name, type and value (`ConfigAdminManager.preprocess`, `LogConfig.validate`).
    pub(in crate::codec::api) fn edits<'a>(
        &self,
        resource: Resource,
        operations: impl Iterator<Item = (&'a str, i8, Option<&'a str>)>,
    ) -> Result<Edits, Refusal> {
        let mut edits = Edits::new();
        for (name, operation, value) in operations {
            if edits.insert(name.to_owned(), self.edit(resource, name, operation, value)?).is_some() {
                return Err((InvalidRequest, format!("{} is listed twice", shortened(name))));
            }
        }
        Ok(edits)
    }

    fn edit(
        &self,
        resource: Resource,
        name: &str,
        operation: i8,
        value: Option<&str>,
    ) -> Result<PropertyEdit, Refusal> {
        if operation == DELETE {
            return Ok(PropertyEdit::Delete);
        }
        // Kafka's brokers validate their own properties, and its controller those of topics.
        let (owner, error) =
            if let Resource::Topic(_) = resource { ("topic", InvalidConfig) } else { ("broker", InvalidRequest) };
        let shown = shortened(name);
        let definition = self.versions.properties.get(resource, name);
        let definition = definition.ok_or_else(|| (InvalidConfig, format!("Unknown {owner} config name: {shown}")))?;
        if definition.is_static {
            return Err((InvalidRequest, format!("Cannot update these configs dynamically: {shown}")));
        }
        let value = value.ok_or_else(|| (error, format!("{shown} has a null value")))?;
        let invalid = |expected| {
            (error, format!("Invalid value {} for configuration {shown}: expected {expected}", shortened(value)))
        };
        if operation != SUBTRACT {
            definition.check(value).map_err(invalid)?;
            if let Err(OptionError::Invalid { expected, .. }) = resource.check(name, value) {
                return Err(invalid(expected));
            }
        }
        let default = definition.default.unwrap_or_default().to_owned();
        match (operation, definition.kind) {
            // No client can read a password back, and a replay file must not hold it.
            (SET, Kind::Password) => Ok(PropertyEdit::Set("[hidden]".to_owned())),
            (SET, _) => Ok(PropertyEdit::Set(value.to_owned())),
            (APPEND, Kind::List) => Ok(PropertyEdit::Append { items: value.to_owned(), default }),
            (SUBTRACT, Kind::List) => Ok(PropertyEdit::Subtract { items: value.to_owned(), default }),
            (APPEND | SUBTRACT, _) => Err((InvalidConfig, format!("{shown} is not a list"))),
            _ => Err((InvalidRequest, format!("operation {operation} is unknown"))),
        }
    }

    /// Notes the edits that have no effect here, but would have one in Kafka. It does not wait for their result,
    /// because a request that times out may still be applied.
    pub(in crate::codec::api) fn note_unsimulated(&mut self, resource: Resource, edits: &Edits) {
        let simulated = resource.properties();
        let owner = if let Resource::Topic(_) = resource { "topic" } else { "broker" };
        for (name, edit) in edits.iter().filter(|(name, _)| !simulated.contains(&name.as_str())) {
            let default = self.versions.properties.get(resource, name).and_then(|it| it.default);
            match edit {
                // The gateway applies it to produced batches.
                _ if name == "compression.type" => {}
                PropertyEdit::Delete => {}
                PropertyEdit::Set(value) if Some(value.as_str()) == default => {}
                _ => self.note(format!("the {owner} property {}, which a client set", shortened(name))),
            }
        }
    }

    fn edit_request(&mut self, header: &Header, edit: ConfigEdit, is_dry_run: bool) -> Result<Request, Refusal> {
        self.check_together(header.caller.broker, edit.resource, &edit.edits, edit.deletes_others)?;
        if !is_dry_run {
            self.note_unsimulated(edit.resource, &edit.edits);
        }
        Ok(change(Change::EditConfigs(edit), is_dry_run))
    }
}

pub(in crate::codec::api) fn incremental(
    codec: &mut Codec,
    header: &Header,
    request: IncrementalAlterConfigsRequest,
) -> Call {
    let plans = request.resources.iter().map(|wanted| {
        let resource = codec.resource(header.caller.broker, wanted.resource_type, &wanted.resource_name)?;
        let operations = wanted.configs.iter().map(|it| (it.name.as_str(), it.config_operation, it.value.as_deref()));
        let edit = ConfigEdit { resource, edits: codec.edits(resource, operations)?, deletes_others: false };
        Ok((codec.edit_request(header, edit, request.validate_only)?, ()))
    });
    let (requests, plans) = requests(plans.collect());
    header.call(requests, move |_, responses| {
        let mut responses = responses.into_iter();
        let results = request.resources.into_iter().zip(plans).map(|(wanted, plan)| {
            let (error, message) = result(plan, |()| admin_code(responses.next()));
            incremental_alter_configs_response::AlterConfigsResourceResponse::default()
                .with_error_code(error)
                .with_error_message(message)
                .with_resource_type(wanted.resource_type)
                .with_resource_name(wanted.resource_name)
        });
        IncrementalAlterConfigsResponse::default().with_responses(results.collect())
    })
}

/// The legacy API, which resets every property that the request does not list.
pub(in crate::codec::api) fn replace(codec: &mut Codec, header: &Header, request: AlterConfigsRequest) -> Call {
    let plans = request.resources.iter().map(|wanted| {
        let resource = codec.resource(header.caller.broker, wanted.resource_type, &wanted.resource_name)?;
        let operations = wanted.configs.iter().map(|it| (it.name.as_str(), SET, it.value.as_deref()));
        let edit = ConfigEdit { resource, edits: codec.edits(resource, operations)?, deletes_others: true };
        Ok((codec.edit_request(header, edit, request.validate_only)?, ()))
    });
    let (requests, plans) = requests(plans.collect());
    header.call(requests, move |_, responses| {
        let mut responses = responses.into_iter();
        let results = request.resources.into_iter().zip(plans).map(|(wanted, plan)| {
            let (error, message) = result(plan, |()| admin_code(responses.next()));
            alter_configs_response::AlterConfigsResourceResponse::default()
                .with_error_code(error)
                .with_error_message(message)
                .with_resource_type(wanted.resource_type)
                .with_resource_name(wanted.resource_name)
        });
        AlterConfigsResponse::default().with_responses(results.collect())
    })
}
