//! The admin client of a run: it creates the run's topics, sends the operator's requests, and undoes both.

use std::collections::BTreeMap;
use std::rc::Rc;
use std::sync::Arc;
use std::time::Duration;

use faultline_bridge::observe::history::Saw;
use faultline_run::external::Admin;
use faultline_types::id::{BrokerId, Topic, TopicId, TopicPartition};
use faultline_types::kafka::admin::{AdminRequest, AdminResponse, ElectionType};
use faultline_types::kafka::assignment::Assignment;
use faultline_types::kafka::dynamic_config::{PropertyChanges, Resource};
use faultline_types::kafka::protocol::{ErrorCode, LeaderAndIsr, PartitionLeadership};
use faultline_types::time::{Instant, Span};
use kafka_protocol::ResponseError;
use kafka_protocol::messages::alter_partition_reassignments_request::{ReassignablePartition, ReassignableTopic};
use kafka_protocol::messages::create_topics_request::{
    CreatableReplicaAssignment, CreatableTopic, CreatableTopicConfig,
};
use kafka_protocol::messages::describe_configs_request::DescribeConfigsResource;
use kafka_protocol::messages::incremental_alter_configs_request::{AlterConfigsResource, AlterableConfig};
use kafka_protocol::messages::{self as wire, elect_leaders_request};
use kafka_protocol::protocol::{Request, StrBytes};

use crate::cluster::{Cluster, REQUEST_TIMEOUT, broker, by_topic, numbers, retry};
use crate::connection::text;
use crate::error::{Error, check, modelled};
use crate::output;
use crate::probes::broker::states;

/// Time for which a request is retried, as by Kafka's tools (`default.api.timeout.ms`).
const API_TIMEOUT: Duration = Duration::from_secs(60);
/// The timeout in a request, which ends before the client gives up.
const SERVER_TIMEOUT_MS: i32 = REQUEST_TIMEOUT.as_millis() as i32 - 1_000;
/// `ConfigResource.Type`.
pub(crate) const TOPIC_RESOURCE: i8 = 2;
pub(crate) const BROKER_RESOURCE: i8 = 4;
/// `ConfigSource` of a broker's dynamic property, and of the dynamic default for all brokers.
const DYNAMIC_BROKER: i8 = 2;
const DYNAMIC_DEFAULT: i8 = 3;

pub(crate) struct AdminClient {
    cluster: Rc<Cluster>,
    began: tokio::time::Instant,
    /// The values that properties of brokers had before the first step changed them.
    originals: BTreeMap<Resource, PropertyChanges>,
}

impl AdminClient {
    pub(crate) fn new(cluster: Rc<Cluster>) -> Self {
        Self { cluster, began: tokio::time::Instant::now(), originals: BTreeMap::new() }
    }

    pub(crate) fn cluster(&self) -> Rc<Cluster> {
        Rc::clone(&self.cluster)
    }

    /// Sends a request to the controller, or in KRaft mode to a broker that forwards it.
    async fn to_controller<R: Request>(&self, newest: i16, request: &R) -> Result<R::Response, Error> {
        let controller = broker(self.cluster.metadata(std::iter::empty()).await?.controller_id);
        self.cluster
            .call(Some(controller.ok_or_else(|| Error::Unavailable("no controller".to_owned()))?), newest, request)
            .await
    }

    /// Creates the workload's topics.
    pub(crate) async fn create_topics(&self) -> Result<(), Error> {
        let workload = &self.cluster.scenario.workload;
        let topic = |topic| {
            let it = workload.definition(topic, TopicId::FIRST);
            let placed = (0..).zip(&it.assignment).map(|(index, replicas)| {
                CreatableReplicaAssignment::default().with_partition_index(index).with_broker_ids(wire_ids(replicas))
            });
            let configs = it.properties.iter().map(|(name, value)| {
                CreatableTopicConfig::default().with_name(text(name)).with_value(Some(text(value)))
            });
            let (partitions, replicas) =
                if it.assignment.is_empty() { (it.partitions.into(), it.replication_factor as i16) } else { (-1, -1) };
            CreatableTopic::default()
                .with_name(self.cluster.name(topic))
                .with_num_partitions(partitions)
                .with_replication_factor(replicas)
                .with_assignments(placed.collect())
                .with_configs(configs.collect())
        };
        let topics: Vec<_> = workload.all_topics().map(topic).collect();
        let request = wire::CreateTopicsRequest::default().with_topics(topics).with_timeout_ms(SERVER_TIMEOUT_MS);
        retry(API_TIMEOUT, async || {
            let response = self.to_controller(5, &request).await?;
            // The prefix is new, so only an earlier attempt can have created the topic.
            let mut results =
                response.topics.iter().filter(|it| it.error_code != ResponseError::TopicAlreadyExists.code());
            results.try_for_each(|it| {
                check(it.error_code, it.error_message.as_deref())
                    .map_err(|error| error.about(format_args!("cannot create {}", it.name.0)))
            })
        })
        .await
    }

    /// Restores the brokers' properties, and deletes these topics. Returns a message for each change that remains.
    pub(crate) async fn undo(&mut self, topics: Vec<Topic>) -> Vec<String> {
        let mut left = Vec::new();
        for (resource, changes) in std::mem::take(&mut self.originals) {
            let restore = async || check(self.alter(resource, &changes).await?, None);
            match retry(API_TIMEOUT, restore).await {
                Ok(()) => output::report(&format!("note restored {}", describe(resource, &changes))),
                Err(error) => left.push(format!("could not restore {}: {error}", describe(resource, &changes))),
            }
        }
        let names: Vec<_> = topics.into_iter().map(|topic| self.cluster.name(topic)).collect();
        let Some(first) = names.first().map(|name| name.to_string()) else { return left };
        let which =
            if names.len() == 1 { format!("topic {first}") } else { format!("{} topics ({first}, ...)", names.len()) };
        let request = wire::DeleteTopicsRequest::default().with_topic_names(names).with_timeout_ms(SERVER_TIMEOUT_MS);
        let delete = async || {
            let response = self.to_controller(5, &request).await?;
            let mut results =
                response.responses.iter().filter(|it| it.error_code != ResponseError::UnknownTopicOrPartition.code());
            results.try_for_each(|it| check(it.error_code, it.error_message.as_deref()))
        };
        match retry(API_TIMEOUT, delete).await {
            Ok(()) => output::report(&format!("note deleted {which}")),
            Err(error) => left.push(format!("could not delete {which}: {error}")),
        }
        left
    }

    /// Returns a resource's type and name, and the broker that must get its requests.
    fn address(&self, resource: Resource) -> (i8, StrBytes, Option<BrokerId>) {
        match resource {
            Resource::Topic(topic) => (TOPIC_RESOURCE, self.cluster.name(topic).0, None),
            Resource::Broker(id) => (BROKER_RESOURCE, text(id.to_string()), Some(id)),
            Resource::Cluster => (BROKER_RESOURCE, StrBytes::default(), None),
        }
    }

    /// Notes the present values of the properties that are about to change. Those of a topic are deleted with it.
    async fn remember(&mut self, resource: Resource, changes: &PropertyChanges) -> Result<(), Error> {
        let source = match resource {
            Resource::Topic(_) => return Ok(()),
            Resource::Broker(_) => DYNAMIC_BROKER,
            Resource::Cluster => DYNAMIC_DEFAULT,
        };
        let (kind, name, to) = self.address(resource);
        let asked = DescribeConfigsResource::default()
            .with_resource_type(kind)
            .with_resource_name(name)
            .with_configuration_keys(None);
        let response =
            self.cluster.call(to, 2, &wire::DescribeConfigsRequest::default().with_resources(vec![asked])).await?;
        let result = response.results.into_iter().next().unwrap_or_default();
        check(result.error_code, result.error_message.as_deref())?;
        for name in changes.keys() {
            let own = result.configs.iter().find(|it| it.name.as_str() == name && it.config_source == source);
            if own.is_some_and(|it| it.value.is_none()) {
                return Err(Error::Invalid(format!(
                    "the broker hides the value of {name}, so a change could not be undone"
                )));
            }
            let value = own.and_then(|it| it.value.as_deref()).map(str::to_owned);
            self.originals.entry(resource).or_default().entry(name.clone()).or_insert(value);
        }
        Ok(())
    }

    /// Changes properties, and returns the error code.
    async fn alter(&self, resource: Resource, changes: &PropertyChanges) -> Result<i16, Error> {
        let (kind, name, to) = self.address(resource);
        let configs = changes.iter().map(|(name, value)| {
            let operation = value.is_none().into();
            AlterableConfig::default()
                .with_name(text(name))
                .with_config_operation(operation)
                .with_value(value.as_ref().map(text))
        });
        let altered = AlterConfigsResource::default()
            .with_resource_type(kind)
            .with_resource_name(name)
            .with_configs(configs.collect());
        let request = wire::IncrementalAlterConfigsRequest::default().with_resources(vec![altered]);
        let result = self.cluster.call(to, 1, &request).await?.responses.into_iter().next().unwrap_or_default();
        unless_retriable(result.error_code, result.error_message.as_deref())
    }

    async fn attempt(&mut self, request: &AdminRequest) -> Result<AdminResponse, Error> {
        let cluster = Rc::clone(&self.cluster);
        let failed = |code| Some(code).filter(|code| *code != 0).map(|code| AdminResponse::Failed(modelled(code)));
        let result = |topic: &str, index, code| Some((cluster.partition(topic, index)?, modelled(code)));
        Ok(match request {
            AdminRequest::Describe => self.describe().await?,
            AdminRequest::AlterConfigs { resource, changes } => {
                self.remember(*resource, changes).await?;
                failed(self.alter(*resource, changes).await?).unwrap_or(AdminResponse::Done)
            }
            AdminRequest::ElectLeaders { election, partitions } => {
                let topics = numbers(partitions).map(|(topic, it)| {
                    elect_leaders_request::TopicPartitions::default()
                        .with_topic(cluster.name(topic))
                        .with_partitions(it)
                });
                let request = wire::ElectLeadersRequest::default()
                    .with_election_type((*election == ElectionType::Unclean).into())
                    .with_topic_partitions(Some(topics.collect()))
                    .with_timeout_ms(SERVER_TIMEOUT_MS);
                let response = self.to_controller(2, &request).await?;
                let results = response.replica_election_results.iter().flat_map(|topic| {
                    topic.partition_result.iter().filter_map(|it| result(&topic.topic, it.partition_id, it.error_code))
                });
                failed(unless_retriable(response.error_code, None)?)
                    .unwrap_or_else(|| AdminResponse::Partitions(results.collect()))
            }
            AdminRequest::Reassign(moves) => {
                let moves = moves.iter().map(|(partition, target)| {
                    let moved = ReassignablePartition::default().with_partition_index(partition.partition.into());
                    (*partition, moved.with_replicas(target.as_deref().map(wire_ids)))
                });
                let topics = by_topic(moves)
                    .map(|(topic, it)| ReassignableTopic::default().with_name(cluster.name(topic)).with_partitions(it));
                let request = wire::AlterPartitionReassignmentsRequest::default()
                    .with_topics(topics.collect())
                    .with_timeout_ms(SERVER_TIMEOUT_MS);
                let response = self.to_controller(0, &request).await?;
                let results = response.responses.iter().flat_map(|topic| {
                    topic.partitions.iter().filter_map(|it| result(&topic.name, it.partition_index, it.error_code))
                });
                failed(unless_retriable(response.error_code, None)?)
                    .unwrap_or_else(|| AdminResponse::Partitions(results.collect()))
            }
            AdminRequest::ListReassignments => {
                let request = wire::ListPartitionReassignmentsRequest::default()
                    .with_topics(None)
                    .with_timeout_ms(SERVER_TIMEOUT_MS);
                let response = self.to_controller(0, &request).await?;
                check(response.error_code, None)?;
                let ids = |ids: &[wire::BrokerId]| ids.iter().map(|id| BrokerId(id.0)).collect();
                let moves = response.topics.iter().flat_map(|topic| {
                    topic.partitions.iter().filter_map(|it| {
                        let replicas = ids(&it.replicas);
                        let adding = ids(&it.adding_replicas);
                        let removing = ids(&it.removing_replicas);
                        Some((
                            cluster.partition(&topic.name, it.partition_index)?,
                            Assignment { replicas, adding, removing },
                        ))
                    })
                });
                AdminResponse::Reassignments(moves.collect())
            }
            _ => AdminResponse::Failed(ErrorCode::InvalidRequest),
        })
    }

    /// Describes only the run's topics, so that a step for "all partitions" changes no others.
    async fn describe(&self) -> Result<AdminResponse, Error> {
        let response = self.cluster.metadata(self.cluster.scenario.workload.all_topics()).await?;
        let ids = |ids: &[i32]| ids.iter().copied().map(BrokerId).collect::<Arc<[_]>>();
        let partitions = states(&self.cluster, &response).map(|it| {
            let leader = it.leader.map(BrokerId);
            let leader_epoch = it.leader_epoch;
            let state = LeaderAndIsr { leader, leader_epoch, isr: ids(&it.isr), partition_epoch: 0, recovering: false };
            let partition: TopicPartition = it.partition.0;
            let replicas = ids(&it.replicas);
            PartitionLeadership {
                partition,
                controller_epoch: 0,
                state,
                replicas,
                is_new: false,
                topic_id: TopicId::FIRST,
            }
        });
        let brokers = response.brokers.iter().filter_map(|it| broker(it.node_id)).collect();
        Ok(AdminResponse::Description { brokers, partitions: partitions.collect() })
    }
}

impl Admin for AdminClient {
    async fn call(&mut self, request: &AdminRequest) -> AdminResponse {
        if let Some(admin) = self.cluster.deployment.admin().filter(|_| !request.is_read_only()) {
            output::see(self.cluster.deployment.name(admin), Saw::Requested(request.clone()));
        }
        match retry(API_TIMEOUT, async || self.attempt(request).await).await {
            Ok(response) => response,
            Err(Error::Unavailable(_)) => AdminResponse::Failed(ErrorCode::RequestTimedOut),
            Err(Error::Invalid(why)) => {
                output::report(&format!("note {why}"));
                AdminResponse::Failed(ErrorCode::InvalidRequest)
            }
        }
    }

    async fn sleep(&self, span: Span) {
        tokio::time::sleep(Duration::from_nanos(span.as_ns())).await;
    }

    fn now(&self) -> Instant {
        Instant::from_ns(self.began.elapsed().as_nanos() as u64)
    }
}

/// Returns an error code for the operator to see, unless the request should be retried.
fn unless_retriable(code: i16, message: Option<&str>) -> Result<i16, Error> {
    match check(code, message) {
        Err(error @ Error::Unavailable(_)) => Err(error),
        Err(Error::Invalid(why)) if modelled(code) == ErrorCode::UnknownServerError => Err(Error::Invalid(why)),
        _ => Ok(code),
    }
}

fn wire_ids(ids: &[BrokerId]) -> Vec<wire::BrokerId> {
    ids.iter().map(|id| id.0.into()).collect()
}

/// Returns `broker 1: a=1, b unset`.
fn describe(resource: Resource, changes: &PropertyChanges) -> String {
    let one = |(name, value): (&String, &Option<String>)| {
        value.as_ref().map_or(format!("{name} unset"), |it| format!("{name}={it}"))
    };
    let owner =
        if let Resource::Broker(id) = resource { format!("broker {id}") } else { "the cluster default".to_owned() };
    format!("{owner}: {}", changes.iter().map(one).collect::<Vec<_>>().join(", "))
}
