//! CreateTopics, DeleteTopics and CreatePartitions. Each topic becomes one request to the broker.

use std::collections::{BTreeMap, BTreeSet};
use std::sync::Arc;

use faultline_scenario::workload::Workload;
use faultline_types::id::{BrokerId, Topic, TopicId};
use faultline_types::kafka::admin::{AdminRequest, TopicDefinition};
use faultline_types::kafka::dynamic_config::{DynamicConfigs, Resource};
use faultline_types::kafka::protocol::Request;
use faultline_types::kafka::tools::Change;
use kafka_protocol::ResponseError;
use kafka_protocol::messages::create_partitions_request::CreatePartitionsTopic;
use kafka_protocol::messages::create_partitions_response::CreatePartitionsTopicResult;
use kafka_protocol::messages::create_topics_request::CreatableTopic;
use kafka_protocol::messages::create_topics_response::{CreatableTopicConfigs, CreatableTopicResult};
use kafka_protocol::messages::delete_topics_request::DeleteTopicState;
use kafka_protocol::messages::delete_topics_response::DeletableTopicResult;
use kafka_protocol::messages::{
    CreatePartitionsRequest, CreatePartitionsResponse, CreateTopicsRequest, CreateTopicsResponse, DeleteTopicsRequest,
    DeleteTopicsResponse,
};
use kafka_protocol::protocol::StrBytes;

use super::admin::alter_configs::SET;
use super::admin::change;
use super::{Refusal, admin_code, text};
use crate::codec::{Awaited, Call, Caller, Codec, Header, names};

/// Maximum number of partitions that clients may create in total.
const MAX_PARTITIONS: u32 = 50_000;
/// Ids of re-created topics start here, above those that an operator's steps assign.
const FIRST_NEW_ID: u32 = 1 << 30;

impl Codec {
    /// Returns the number of a topic that is about to get `partitions`, if the name is valid and no limit is exceeded.
    pub(super) fn reserve(&mut self, name: &str, partitions: u32) -> Result<Topic, Refusal> {
        if !names::is_valid(name) || self.topics.get(name).is_some_and(Topic::is_internal) {
            let rule = "a topic name has 1 to 249 ASCII letters, digits, '.', '_' and '-', and is not internal";
            return Err((ResponseError::InvalidTopicException, rule.to_owned()));
        }
        if name == "__cluster_metadata" {
            return Err((ResponseError::InvalidRequest, format!("Creation of internal topic {name} is prohibited.")));
        }
        let known = self.topics.get(name);
        let others: u32 =
            self.partitions.iter().filter(|(topic, _)| Some(**topic) != known).map(|(_, count)| count).sum();
        let per_topic = u32::from(Workload::MAX_PARTITIONS_PER_TOPIC);
        let fits = partitions <= per_topic && others + partitions <= MAX_PARTITIONS;
        let Some(topic) = fits.then(|| self.topics.register(name)).flatten() else {
            let limit = format!(
                "a session has at most {} topics, {per_topic} partitions per topic and {MAX_PARTITIONS} in total",
                Topic::MOST
            );
            self.note(format!("a topic was not created or extended: {limit}"));
            return Err((ResponseError::PolicyViolation, limit));
        };
        let reserved = self.partitions.entry(topic).or_default();
        *reserved = partitions.max(*reserved);
        Ok(topic)
    }

    /// Returns the changes that delay a response, given the topic and its new size for each request.
    fn awaited(&self, changes: impl Iterator<Item = (Topic, u16)>, timeout_ms: i32, is_dry_run: bool) -> Vec<Awaited> {
        if self.admin.quorum.is_some() || is_dry_run || timeout_ms <= 0 {
            return Vec::new();
        }
        let deadline = self.now + super::millis(timeout_ms);
        let awaited = |(request, (topic, count))| Awaited { request, topic, partitions: usize::from(count), deadline };
        changes.enumerate().map(awaited).collect()
    }

    /// Returns a topic that clients may change.
    pub(super) fn existing(&self, name: &str) -> Result<Topic, Refusal> {
        match self.topics.get(name) {
            Some(topic) if topic.is_internal() => {
                Err((ResponseError::InvalidTopicException, format!("{name} is internal")))
            }
            Some(topic) => Ok(topic),
            None => Err((ResponseError::UnknownTopicOrPartition, format!("Topic '{name}' does not exist."))),
        }
    }
}

pub(super) fn admin(request: AdminRequest) -> Request {
    Request::Admin(Arc::new(request))
}

/// Separates the requests for the broker from the rest of each item's plan.
pub(super) fn requests<T>(plans: Vec<Result<(Request, T), Refusal>>) -> (Vec<Request>, Vec<Result<T, Refusal>>) {
    let mut requests = Vec::new();
    let mut take = |(request, rest)| {
        requests.push(request);
        rest
    };
    let rest = plans.into_iter().map(|plan| plan.map(&mut take)).collect();
    (requests, rest)
}

/// Returns the error number and message of an item. `outcome` gives the number if the item went to the broker.
pub(super) fn result<T>(plan: Result<T, Refusal>, outcome: impl FnOnce(T) -> i16) -> (i16, Option<StrBytes>) {
    plan.map_or_else(|(error, message)| (error.code(), Some(text(message))), |rest| (outcome(rest), None))
}

pub(super) fn create(codec: &mut Codec, header: &Header, request: CreateTopicsRequest) -> Call {
    let is_dry_run = request.validate_only;
    let caller = header.caller;
    let mut seen = BTreeSet::new();
    let repeated: BTreeSet<_> = request.topics.iter().map(|it| &it.name).filter(|name| !seen.insert(*name)).collect();
    let plan = |wanted: &CreatableTopic| {
        if repeated.contains(&wanted.name) {
            return Err((ResponseError::InvalidRequest, "the topic is listed twice".to_owned()));
        }
        let definition = definition(codec, caller.broker, wanted, is_dry_run)?;
        let colliding = codec.topics.colliding(&wanted.name);
        let request = match is_dry_run || !colliding.is_empty() {
            true => change(Change::CreateTopic { definition: definition.clone(), colliding }, is_dry_run),
            false => admin(AdminRequest::CreateTopics(vec![definition.clone()])),
        };
        Ok((request, definition))
    };
    let (requests, plans) = requests(request.topics.iter().map(plan).collect());
    let awaited =
        codec.awaited(plans.iter().flatten().map(|new| (new.topic, new.partitions)), request.timeout_ms, is_dry_run);
    let call = header.call(requests, move |codec, responses| {
        let mut responses = responses.into_iter();
        let topic = |(wanted, plan): (CreatableTopic, _)| {
            let mut topic = CreatableTopicResult::default();
            let (error, message) = result(plan, |definition| {
                let error = admin_code(responses.next());
                if error == 0 {
                    topic = created(codec, caller, definition);
                }
                error
            });
            let name = wanted.name.as_str();
            let message = message.or_else(|| match ResponseError::try_from_code(error)? {
                ResponseError::TopicAlreadyExists => Some(text(format!("Topic '{name}' already exists."))),
                ResponseError::InvalidTopicException => {
                    Some(text(format!("Topic '{name}' collides with an existing topic.")))
                }
                _ => None,
            });
            topic.with_name(wanted.name).with_error_code(error).with_error_message(message)
        };
        CreateTopicsResponse::default().with_topics(request.topics.into_iter().zip(plans).map(topic).collect())
    });
    Call { awaited, ..call }
}

/// Describes a new topic (KIP-525).
fn created(codec: &Codec, caller: Caller, definition: TopicDefinition) -> CreatableTopicResult {
    let resource = Resource::Topic(definition.topic);
    let (file, applied) = codec.brokers.get(&caller.broker).cloned().unwrap_or_default();
    let inherited =
        applied.iter().filter(|(it, _)| !matches!(it, Resource::Topic(_))).map(|(it, all)| (it, all.clone()));
    let dynamic = DynamicConfigs::from(inherited.chain([(resource, definition.properties)]).collect::<Vec<_>>());
    let configs = codec.properties(caller, resource, &file, &dynamic).into_iter().map(|entry| {
        CreatableTopicConfigs::default()
            .with_name(text(entry.name))
            .with_value(entry.levels[0].value.as_ref().map(text))
            .with_config_source(entry.levels[0].source)
    });
    CreatableTopicResult::default()
        .with_topic_id(names::uuid(definition.topic, definition.id))
        .with_num_partitions(definition.partitions.into())
        .with_replication_factor(definition.replication_factor.cast_signed())
        .with_configs(Some(configs.collect()))
}

/// Validates a new topic.
fn definition(
    codec: &mut Codec,
    broker: BrokerId,
    wanted: &CreatableTopic,
    is_dry_run: bool,
) -> Result<TopicDefinition, Refusal> {
    let config = codec.config(broker);
    let assignment = assignment(codec, wanted)?;
    let partitions = match (assignment.len(), wanted.num_partitions) {
        (0, -1) => config.num_partitions,
        (0, count @ 1..) => count as u32,
        (0, _) => {
            return Err((ResponseError::InvalidPartitions, "the number of partitions must be positive".to_owned()));
        }
        (listed, _) => listed as u32,
    };
    let replicas = match (assignment.first(), wanted.replication_factor) {
        (Some(first), _) => first.len(),
        (None, -1) => config.default_replication_factor as usize,
        (None, factor) => factor.max(0) as usize,
    };
    if !(1..=codec.brokers.len()).contains(&replicas) {
        let message =
            format!("the replication factor must be from 1 to the number of brokers, {}", codec.brokers.len());
        return Err((ResponseError::InvalidReplicationFactor, message));
    }
    // Only a valid request takes a topic number, and the checks are the same for every topic.
    let any_topic = Resource::Topic(Topic(0));
    let values: BTreeMap<_, _> = wanted.configs.iter().map(|it| (it.name.as_str(), it.value.as_deref())).collect();
    let edits = codec.edits(any_topic, values.iter().map(|(name, value)| (*name, SET, *value)))?;
    codec.check_together(broker, any_topic, &edits, true)?;
    let properties =
        values.into_iter().filter_map(|(name, value)| Some((name.to_owned(), value?.to_owned()))).collect();
    codec.topics.free_if_unlisted(&wanted.name);
    let topic = codec.reserve(&wanted.name, partitions)?;
    if !is_dry_run {
        codec.note_unsimulated(any_topic, &edits);
    }
    codec.last_topic_id += u32::from(codec.last_topic_id > 0);
    let id = TopicId(codec.last_topic_id);
    let partitions = partitions as u16;
    let replication_factor = replicas as u16;
    Ok(TopicDefinition { topic, id, partitions, replication_factor, assignment, properties })
}

fn assignment(codec: &Codec, wanted: &CreatableTopic) -> Result<Vec<Arc<[BrokerId]>>, Refusal> {
    let mut listed: Vec<_> = wanted.assignments.iter().collect();
    listed.sort_by_key(|it| it.partition_index);
    let factor = listed.first().map_or(0, |it| it.broker_ids.len());
    let valid = (0..).zip(&listed).map(|(index, it)| {
        let replicas: Arc<[BrokerId]> = it.broker_ids.iter().map(|id| BrokerId(id.0)).collect();
        let known: BTreeSet<_> = replicas.iter().filter(|id| codec.brokers.contains_key(id)).collect();
        (it.partition_index == index && known.len() == factor && replicas.len() == factor)
            .then(|| Arc::clone(&replicas))
    });
    let rule = "partitions must be numbered from 0, each with the same number of distinct, existing brokers";
    valid.collect::<Option<_>>().ok_or_else(|| (ResponseError::InvalidReplicaAssignment, rule.to_owned()))
}

pub(super) fn delete(codec: &mut Codec, header: &Header, request: DeleteTopicsRequest) -> Call {
    codec.last_topic_id = codec.last_topic_id.max(FIRST_NEW_ID);
    let named = request.topic_names.into_iter().map(|name| DeleteTopicState::default().with_name(Some(name)));
    let topics: Vec<_> = named.chain(request.topics).collect();
    let plan = |wanted: &DeleteTopicState| match (&wanted.name, wanted.topic_id.is_nil()) {
        (Some(name), true) => codec.existing(name).map(|topic| (admin(AdminRequest::DeleteTopic(topic)), topic)),
        (None, false) => {
            let known =
                names::incarnation(wanted.topic_id).filter(|it| !it.0.is_internal() && codec.topics.is_visible(it.0));
            let (topic, id) = known.ok_or((ResponseError::UnknownTopicId, "no topic has this id".to_owned()))?;
            Ok((change(Change::DeleteTopic { topic, id }, false), topic))
        }
        _ => Err((ResponseError::InvalidRequest, "expected either a topic's name or its id".to_owned())),
    };
    let (requests, plans) = requests(topics.iter().map(plan).collect());
    let awaited = codec.awaited(plans.iter().flatten().map(|topic| (*topic, 0)), request.timeout_ms, false);
    let call = header.call(requests, move |codec, responses| {
        let mut responses = responses.into_iter();
        let topic = |(mut wanted, plan): (DeleteTopicState, _)| {
            let (error, message) = result(plan, |topic| {
                let error = admin_code(responses.next());
                if error == 0 {
                    codec.partitions.remove(&topic);
                    wanted.name = Some(text(codec.topics.name(topic)).into());
                }
                error
            });
            DeletableTopicResult::default()
                .with_name(wanted.name)
                .with_topic_id(wanted.topic_id)
                .with_error_code(error)
                .with_error_message(message)
        };
        DeleteTopicsResponse::default().with_responses(topics.into_iter().zip(plans).map(topic).collect())
    });
    Call { awaited, ..call }
}

pub(super) fn create_partitions(codec: &mut Codec, header: &Header, request: CreatePartitionsRequest) -> Call {
    let is_dry_run = request.validate_only;
    let plan = |wanted: &CreatePartitionsTopic| {
        codec.existing(&wanted.name)?;
        let count = wanted.count.max(0) as u32;
        let topic = codec.reserve(&wanted.name, count)?;
        let listed = wanted.assignments.iter().flatten();
        let assignment = listed.map(|it| it.broker_ids.iter().map(|id| BrokerId(id.0)).collect()).collect();
        Ok((
            change(Change::CreatePartitions { topic, count: count as u16, assignment }, is_dry_run),
            (topic, count as u16),
        ))
    };
    let (requests, plans) = requests(request.topics.iter().map(plan).collect());
    let awaited = codec.awaited(plans.iter().flatten().copied(), request.timeout_ms, is_dry_run);
    let call = header.call(requests, move |_, responses| {
        let mut responses = responses.into_iter();
        let topic = |(wanted, plan): (CreatePartitionsTopic, _)| {
            let (error, message) = result(plan, |_| admin_code(responses.next()));
            CreatePartitionsTopicResult::default()
                .with_name(wanted.name)
                .with_error_code(error)
                .with_error_message(message)
        };
        CreatePartitionsResponse::default().with_results(request.topics.into_iter().zip(plans).map(topic).collect())
    });
    Call { awaited, ..call }
}
