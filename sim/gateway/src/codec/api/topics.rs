//! CreateTopics, DeleteTopics and CreatePartitions. Each topic becomes one request to the broker.

use std::collections::BTreeSet;
use std::sync::Arc;

use faultline_scenario::workload::Workload;
use faultline_types::id::{BrokerId, Topic, TopicId};
use faultline_types::kafka::admin::{AdminRequest, TopicDefinition};
use faultline_types::kafka::dynamic_config::{Properties, PropertyChanges, Resource};
use faultline_types::kafka::protocol::{Request, Response};
use kafka_protocol::ResponseError;
use kafka_protocol::messages::create_partitions_request::CreatePartitionsTopic;
use kafka_protocol::messages::create_partitions_response::CreatePartitionsTopicResult;
use kafka_protocol::messages::create_topics_request::CreatableTopic;
use kafka_protocol::messages::create_topics_response::CreatableTopicResult;
use kafka_protocol::messages::delete_topics_response::DeletableTopicResult;
use kafka_protocol::messages::{
    CreatePartitionsRequest, CreatePartitionsResponse, CreateTopicsRequest, CreateTopicsResponse, DeleteTopicsRequest,
    DeleteTopicsResponse, TopicName,
};
use kafka_protocol::protocol::StrBytes;

use super::configs::{existence, exists, split};
use super::{Refusal, admin_code, text};
use crate::codec::{Call, Codec, Header, names};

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
    let plan = |wanted: &CreatableTopic| {
        let (definition, ignored) = definition(codec, header.caller.broker, wanted)?;
        let topic = definition.topic;
        Ok((
            if is_dry_run { existence(topic) } else { admin(AdminRequest::CreateTopics(vec![definition])) },
            (topic, ignored),
        ))
    };
    let (requests, plans) = requests(request.topics.iter().map(plan).collect());
    header.call(requests, move |codec, responses| {
        let mut responses = responses.into_iter();
        let mut outcome = |(topic, ignored): (Topic, PropertyChanges), response: Option<Response>| {
            if is_dry_run {
                return if exists(response.as_ref()) { ResponseError::TopicAlreadyExists.code() } else { 0 };
            }
            let error = admin_code(response);
            if error == 0 {
                codec.ignored_properties.remove(&topic);
                codec.ignore_properties(topic, &ignored);
            }
            error
        };
        let topic = |(wanted, plan): (CreatableTopic, _)| {
            let (error, message) = result(plan, |rest| outcome(rest, responses.next()));
            let exists = (error == ResponseError::TopicAlreadyExists.code())
                .then(|| text(format!("Topic '{}' already exists.", wanted.name.as_str())));
            CreatableTopicResult::default()
                .with_name(wanted.name)
                .with_error_code(error)
                .with_error_message(message.or(exists))
        };
        CreateTopicsResponse::default().with_topics(request.topics.into_iter().zip(plans).map(topic).collect())
    })
}

/// Validates a new topic. Also returns its properties that are not simulated.
fn definition(
    codec: &mut Codec,
    broker: BrokerId,
    wanted: &CreatableTopic,
) -> Result<(TopicDefinition, PropertyChanges), Refusal> {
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
    let changes = wanted.configs.iter().map(|it| (it.name.to_string(), it.value.as_ref().map(ToString::to_string)));
    let (simulated, ignored) = split(Resource::Topic(Topic(0)), changes.collect())?;
    let properties: Properties = simulated.into_iter().filter_map(|(name, value)| Some((name, value?))).collect();
    let topic = codec.reserve(&wanted.name, partitions)?;
    codec.last_topic_id += u32::from(codec.last_topic_id > 0);
    let id = TopicId(codec.last_topic_id);
    let partitions = partitions as u16;
    let replication_factor = replicas as u16;
    Ok((TopicDefinition { topic, id, partitions, replication_factor, assignment, properties }, ignored))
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
    let plan = |name: &TopicName| codec.existing(name).map(|topic| (admin(AdminRequest::DeleteTopic(topic)), topic));
    let (requests, plans) = requests(request.topic_names.iter().map(plan).collect());
    header.call(requests, move |codec, responses| {
        let mut responses = responses.into_iter();
        let mut outcome = |topic| {
            let error = admin_code(responses.next());
            if error == 0 {
                codec.partitions.remove(&topic);
                codec.ignored_properties.remove(&topic);
            }
            error
        };
        let topic = |(name, plan)| {
            DeletableTopicResult::default().with_name(Some(name)).with_error_code(result(plan, &mut outcome).0)
        };
        DeleteTopicsResponse::default().with_responses(request.topic_names.into_iter().zip(plans).map(topic).collect())
    })
}

pub(super) fn create_partitions(codec: &mut Codec, header: &Header, request: CreatePartitionsRequest) -> Call {
    let is_dry_run = request.validate_only;
    let plan = |wanted: &CreatePartitionsTopic| {
        codec.existing(&wanted.name)?;
        if wanted.assignments.as_ref().is_some_and(|listed| !listed.is_empty()) {
            let message = "sim serve places new partitions itself; leave out the assignment";
            return Err((ResponseError::InvalidReplicaAssignment, message.to_owned()));
        }
        let count = wanted.count.max(0) as u32;
        let topic = codec.reserve(&wanted.name, count)?;
        Ok((
            if is_dry_run {
                existence(topic)
            } else {
                admin(AdminRequest::CreatePartitions { topic, count: count as u16 })
            },
            count,
        ))
    };
    let (requests, plans) = requests(request.topics.iter().map(plan).collect());
    header.call(requests, move |_, responses| {
        let mut responses = responses.into_iter();
        let mut outcome = |count: u32| match responses.next() {
            Some(Response::Metadata(found)) if found.partitions.is_empty() => {
                ResponseError::UnknownTopicOrPartition.code()
            }
            Some(Response::Metadata(found)) if found.partitions.len() >= count as usize => {
                ResponseError::InvalidPartitions.code()
            }
            Some(Response::Metadata(_)) => 0,
            response => admin_code(response),
        };
        let topic = |(wanted, plan): (CreatePartitionsTopic, _)| {
            let (error, message) = result(plan, &mut outcome);
            CreatePartitionsTopicResult::default()
                .with_name(wanted.name)
                .with_error_code(error)
                .with_error_message(message)
        };
        CreatePartitionsResponse::default().with_results(request.topics.into_iter().zip(plans).map(topic).collect())
    })
}
