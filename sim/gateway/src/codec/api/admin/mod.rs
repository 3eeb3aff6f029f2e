//! The APIs that operators' tools use.

pub(super) mod alter_configs;
mod config_rules;
pub(in crate::codec) mod credentials;
pub(super) mod features;
pub(super) mod log_dirs;
pub(super) mod offsets;
pub(super) mod partitions;
pub(super) mod quorum;
pub(super) mod quotas;
pub(super) mod refused;
pub(super) mod topic_partitions;
pub(super) mod transactions;

use std::collections::{BTreeMap, BTreeSet};

use faultline_scenario::Scenario;
use faultline_scenario::cluster::Quorum;
use faultline_types::id::{BrokerId, TopicPartition};
use faultline_types::kafka::admin::{AdminRequest, AdminResponse};
use faultline_types::kafka::protocol::{ErrorCode, Request, Response};
use faultline_types::kafka::tools::{Change, ToolRequest, ToolResponse};
use kafka_protocol::messages::{self as wire, TopicName};

use self::credentials::Listener;
use self::quotas::Quotas;
use super::topics::admin;
use super::{UNEXPECTED, text};
use crate::codec::Codec;
use crate::codec::errors::code;

/// The state that admin clients can see, and that the models do not have.
#[derive(Debug)]
pub(in crate::codec) struct AdminState {
    /// `None` in ZooKeeper mode.
    pub(super) quorum: Option<Quorum>,
    pub(super) controller_hosts: BTreeMap<BrokerId, String>,
    /// `zookeeper.connect`, with addresses in the simulated network.
    pub(super) zookeeper_connect: String,
    quotas: Quotas,
    /// Whether the real brokers have tiered storage, which is not simulated.
    has_tiered_storage: bool,
    /// `None` before the first request, and for guests.
    pub(in crate::codec) listener: Option<Listener>,
}

impl AdminState {
    pub(in crate::codec) fn new(scenario: &Scenario) -> Self {
        let quorum = scenario.cluster.kafka.kraft_quorum().cloned();
        let controllers = quorum.iter().flat_map(|quorum| &quorum.controllers);
        let hosts = controllers.map(|it| (it.id, scenario.topology.hosts[usize::from(it.host.0)].name.clone()));
        let servers = scenario.cluster.zookeeper.servers.iter();
        let servers =
            servers.map(|server| format!("{}:2181", scenario.topology.hosts[usize::from(server.host.0)].name));
        Self {
            controller_hosts: hosts.collect(),
            zookeeper_connect: Vec::from_iter(servers).join(","),
            quorum,
            quotas: Quotas::default(),
            has_tiered_storage: scenario.not_simulated().iter().any(|feature| feature.setting.starts_with("remote.")),
            listener: None,
        }
    }

    /// Returns a request without effect that succeeds only if a change could be stored now. In ZooKeeper mode, where
    /// any broker stores changes, it only reaches the broker.
    fn probe(&self) -> Request {
        admin(if self.quorum.is_some() { AdminRequest::ListReassignments } else { AdminRequest::Describe })
    }
}

impl Codec {
    /// Notes that a client needed a feature that is not simulated, and returns the error message for the client.
    pub(in crate::codec) fn refuse(&mut self, feature: &str) -> String {
        self.note(format!("{feature}, for which a client got an error"));
        format!("sim serve does not simulate {feature}")
    }

    /// Returns the distinct partitions of known topics among those that a request lists.
    fn known<'a>(&self, topics: impl Iterator<Item = (&'a TopicName, &'a Vec<i32>)>) -> Vec<TopicPartition> {
        let all =
            topics.flat_map(|(name, indexes)| indexes.iter().flat_map(|index| self.topics.partition(name, *index)));
        all.collect::<BTreeSet<_>>().into_iter().collect()
    }

    /// Returns a partition's result, if it has one.
    fn find<'a, T>(&self, results: &'a BTreeMap<TopicPartition, T>, name: &str, index: i32) -> Option<&'a T> {
        results.get(&self.topics.partition(name, index).ok()?)
    }

    /// Returns a partition's error number. One without a result was unknown to the gateway.
    fn error_of(&self, results: &BTreeMap<TopicPartition, ErrorCode>, name: &str, index: i32) -> i16 {
        code(self.find(results, name, index).copied().unwrap_or(ErrorCode::UnknownTopicOrPartition))
    }

    /// Groups items by the names of their topics, and drops those of unlisted topics.
    fn by_topic<T>(
        &self,
        items: impl Iterator<Item = (TopicPartition, T)>,
    ) -> impl Iterator<Item = (TopicName, Vec<T>)> {
        let mut topics: BTreeMap<String, Vec<T>> = BTreeMap::new();
        for (id, item) in items.filter(|(id, _)| self.topics.is_listed(id.topic)) {
            topics.entry(self.topics.name(id.topic)).or_default().push(item);
        }
        topics.into_iter().map(|(name, items)| (text(name).into(), items))
    }
}

pub(super) fn change(change: Change, is_dry_run: bool) -> Request {
    ToolRequest::Change { change, is_dry_run }.into()
}

/// Returns the response to a [`ToolRequest`]. One that times out on its way to the controller gets an admin response.
pub(super) fn tool_response(response: Option<Response>) -> ToolResponse {
    match response {
        Some(Response::Tool(response)) => *response,
        other => ToolResponse::Failed(admin_response(other).err().unwrap_or(ErrorCode::UnknownServerError)),
    }
}

/// Returns the error number for a response that is not of the expected kind.
pub(super) fn failure(response: &ToolResponse) -> i16 {
    if let ToolResponse::Failed(error) = response { code(*error) } else { UNEXPECTED }
}

fn admin_response(response: Option<Response>) -> Result<AdminResponse, ErrorCode> {
    let Some(Response::Admin(response)) = response else { return Err(ErrorCode::UnknownServerError) };
    match *response {
        AdminResponse::Failed(error) => Err(error),
        response => Ok(response),
    }
}

fn broker_ids(ids: &[BrokerId]) -> Vec<wire::BrokerId> {
    ids.iter().map(|id| id.0.into()).collect()
}
