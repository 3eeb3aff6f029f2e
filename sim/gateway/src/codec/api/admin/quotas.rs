//! DescribeClientQuotas and AlterClientQuotas (KIP-546). Quotas are validated and stored, but throttle no client.

use std::collections::BTreeMap;

use kafka_protocol::ResponseError;
use kafka_protocol::messages::describe_client_quotas_request::ComponentData;
use kafka_protocol::messages::{
    AlterClientQuotasRequest, AlterClientQuotasResponse, DescribeClientQuotasRequest, DescribeClientQuotasResponse,
    alter_client_quotas_request as wanted, alter_client_quotas_response as altered,
    describe_client_quotas_response as described,
};

use crate::codec::api::topics::result;
use crate::codec::api::{Refusal, admin_code, text};
use crate::codec::{Call, Codec, Header};

/// Maximum number of entities with quotas.
const MAX_ENTITIES: usize = 10_000;
const CLIENT_KEYS: &[&str] =
    &["producer_byte_rate", "consumer_byte_rate", "request_percentage", "controller_mutation_rate"];
const IP_KEYS: &[&str] = &["connection_creation_rate"];

/// The match types of a filter.
const EXACT: i8 = 0;
const DEFAULT: i8 = 1;
const ANY: i8 = 2;

/// A name for each entity type. `None` is the default entity.
type Entity = BTreeMap<String, Option<String>>;

/// The quotas of each entity, by key.
pub(super) type Quotas = BTreeMap<Entity, BTreeMap<String, f64>>;

/// Returns the quotas that a combination of entity types can have, if it is valid.
fn keys_of<'a>(types: impl Iterator<Item = &'a str>) -> Result<&'static [&'static str], Refusal> {
    match types.collect::<Vec<_>>()[..] {
        ["user" | "client-id"] | ["user", "client-id"] | ["client-id", "user"] => Ok(CLIENT_KEYS),
        ["ip"] => Ok(IP_KEYS),
        _ => Err((ResponseError::InvalidRequest, "an entity is a user, a client-id, both, or an ip".to_owned())),
    }
}

pub(in crate::codec::api) fn describe(_: &mut Codec, header: &Header, request: DescribeClientQuotasRequest) -> Call {
    header.call(Vec::new(), move |codec, _| {
        let response = DescribeClientQuotasResponse::default().with_error_message(None);
        let filters = &request.components;
        let has_types = filters.is_empty() || keys_of(filters.iter().map(|it| it.entity_type.as_str())).is_ok();
        let is_valid =
            |it: &ComponentData| matches!((it.match_type, &it._match), (EXACT, Some(_)) | (DEFAULT | ANY, None));
        if !has_types || !filters.iter().all(is_valid) {
            return response.with_error_code(ResponseError::InvalidRequest.code()).with_entries(None);
        }
        let is_wanted = |entity: &Entity| {
            let passes = |it: &ComponentData| {
                let name = entity.get(it.entity_type.as_str());
                name.is_some_and(|name| it.match_type == ANY || name.as_deref() == it._match.as_deref())
            };
            filters.iter().all(passes) && (!request.strict || entity.len() == filters.len())
        };
        let entries = codec.admin.quotas.iter().filter(|(entity, _)| is_wanted(entity)).map(|(entity, values)| {
            let parts = entity.iter().map(|(kind, name)| {
                described::EntityData::default().with_entity_type(text(kind)).with_entity_name(name.as_ref().map(text))
            });
            let values = values
                .iter()
                .map(|(key, value)| described::ValueData::default().with_key(text(key)).with_value(*value));
            described::EntryData::default().with_entity(parts.collect()).with_values(values.collect())
        });
        response.with_entries(Some(entries.collect()))
    })
}

pub(in crate::codec::api) fn alter(codec: &mut Codec, header: &Header, request: AlterClientQuotasRequest) -> Call {
    header.call(vec![codec.admin.probe()], move |codec, mut responses| {
        let shared = admin_code(responses.pop());
        let entries = request.entries.into_iter().map(|entry| {
            let (error, message) = result(validate(&entry), |entity| {
                if shared != 0 || request.validate_only { shared } else { store(codec, entity, &entry.ops) }
            });
            let parts = entry.entity.into_iter().map(|it| {
                altered::EntityData::default().with_entity_type(it.entity_type).with_entity_name(it.entity_name)
            });
            altered::EntryData::default()
                .with_error_code(error)
                .with_error_message(message)
                .with_entity(parts.collect())
        });
        AlterClientQuotasResponse::default().with_entries(entries.collect())
    })
}

/// `ClientQuotaControlManager.validateEntity` and `validateQuotaKeyValue`.
fn validate(entry: &wanted::EntryData) -> Result<Entity, Refusal> {
    const WHOLE: [&str; 3] = ["producer_byte_rate", "consumer_byte_rate", "connection_creation_rate"];
    let keys = keys_of(entry.entity.iter().map(|it| it.entity_type.as_str()))?;
    if !entry.ops.iter().all(|op| op.remove || keys.contains(&op.key.as_str()) && op.value > 0.0) {
        return Err((ResponseError::InvalidRequest, format!("expected a positive value for {}", keys.join(", "))));
    }
    if let Some(op) =
        entry.ops.iter().find(|op| !op.remove && WHOLE.contains(&op.key.as_str()) && op.value.fract() > 1e-6)
    {
        return Err((ResponseError::InvalidRequest, format!("{} cannot be a fractional value.", op.key.as_str())));
    }
    Ok(entry
        .entity
        .iter()
        .map(|it| (it.entity_type.to_string(), it.entity_name.as_deref().map(str::to_owned)))
        .collect())
}

/// Applies the operations, and returns the error number.
fn store(codec: &mut Codec, entity: Entity, operations: &[wanted::OpData]) -> i16 {
    let mut values = codec.admin.quotas.remove(&entity).unwrap_or_default();
    for operation in operations {
        match operation.remove {
            true => values.remove(operation.key.as_str()),
            false => values.insert(operation.key.to_string(), operation.value),
        };
    }
    if values.is_empty() {
        return 0;
    }
    if codec.admin.quotas.len() >= MAX_ENTITIES {
        codec.refuse(&format!("quotas for more than {MAX_ENTITIES} entities"));
        return ResponseError::PolicyViolation.code();
    }
    codec.note("client quotas, which a client set".to_owned());
    codec.admin.quotas.insert(entity, values);
    0
}
