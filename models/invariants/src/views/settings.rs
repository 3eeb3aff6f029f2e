//! The properties that guarantees depend on, as they change: each node's `server.properties`, and the dynamic
//! configuration that each broker has applied. The stored dynamic configuration is in the store view.

use std::ops::RangeInclusive;
use std::sync::Arc;

use faultline_types::id::{BrokerId, ProcessId, Topic};
use faultline_types::kafka::config::BrokerConfig;
use faultline_types::kafka::dynamic_config::{DynamicConfigs, MIN_ISR, Resource, UNCLEAN_ELECTION};
use faultline_types::options::OptionValue;

use crate::config::Roster;
use crate::views::{ObservedState, Views};

/// The settings of a broker or controller.
#[derive(Clone, Debug)]
struct Node {
    id: BrokerId,
    process: ProcessId,
    /// `min.insync.replicas` in its `server.properties`.
    min_isr: u32,
    /// `unclean.leader.election.enable` in its `server.properties`.
    is_unclean: bool,
    /// The dynamic configuration that its current incarnation has applied.
    applied: Arc<DynamicConfigs>,
}

impl Node {
    /// Returns the dynamic value of a property for a topic on this node.
    fn dynamic<T: OptionValue>(&self, configs: &DynamicConfigs, topic: Topic, name: &str) -> Option<T> {
        let levels = [Resource::Topic(topic), Resource::Broker(self.id), Resource::Cluster];
        T::parse(levels.into_iter().find_map(|level| configs.get(level, name))?).ok()
    }

    fn elects_unclean(&self, configs: &DynamicConfigs, topic: Topic) -> bool {
        self.dynamic(configs, topic, UNCLEAN_ELECTION).unwrap_or(self.is_unclean)
    }
}

/// The settings of all nodes.
#[derive(Clone, Debug)]
pub(crate) struct Settings {
    nodes: Vec<Node>,
}

impl Settings {
    pub(crate) fn new(roster: &Roster) -> Self {
        let min_isr = roster.config.min_isr;
        let is_unclean = roster.config.unclean_election;
        let node =
            |process| Some(Node { id: roster.node(process)?, process, min_isr, is_unclean, applied: Arc::default() });
        Self { nodes: (0..roster.config.processes.len() as u16).map(ProcessId).filter_map(node).collect() }
    }

    fn node_mut(&mut self, process: ProcessId) -> Option<&mut Node> {
        self.nodes.iter_mut().find(|node| node.process == process)
    }

    /// Records the `server.properties` with which a node starts.
    pub(crate) fn on_reconfigured(&mut self, process: ProcessId, config: &BrokerConfig) {
        if let Some(node) = self.node_mut(process) {
            (node.min_isr, node.is_unclean) = (config.min_insync_replicas, config.unclean_leader_election_enable);
        }
    }

    /// Records the dynamic configuration that a broker has now. Returns whether that is a change.
    pub(crate) fn on_applied(&mut self, process: ProcessId, configs: Arc<DynamicConfigs>) -> bool {
        self.node_mut(process).is_some_and(|node| std::mem::replace(&mut node.applied, Arc::clone(&configs)) != configs)
    }

    /// Returns the dynamic configuration that a broker has applied.
    pub(crate) fn applied(&self, process: ProcessId) -> Option<&DynamicConfigs> {
        self.nodes.iter().find(|node| node.process == process).map(|node| &*node.applied)
    }

    /// Returns the lowest and highest `min.insync.replicas` of a topic over the cluster's brokers, once they have all
    /// applied the stored configuration.
    pub(crate) fn min_isr(&self, topic: Topic, seen: &ObservedState) -> RangeInclusive<u32> {
        let is_member = |node: &&Node| seen.roster.broker(node.process).is_some() && seen.roster.wanted(node.process);
        let values = self.nodes.iter().filter(is_member);
        let values = values.map(|node| node.dynamic(seen.store.configs(), topic, MIN_ISR).unwrap_or(node.min_isr));
        let initial = seen.roster.config.min_isr;
        values.clone().min().unwrap_or(initial)..=values.max().unwrap_or(initial)
    }

    /// Returns whether some node may have unclean elections enabled for a topic. A controller in ZooKeeper mode reads
    /// the topic's own value from ZooKeeper, but takes the default from the configuration that its broker has applied.
    pub(crate) fn may_elect_unclean(&self, topic: Topic, seen: &ObservedState) -> bool {
        let stored = seen.store.configs();
        let uses_applied = !seen.roster.config.checks_broker_epochs()
            && stored.get(Resource::Topic(topic), UNCLEAN_ELECTION).is_none();
        let by_default = |node: &Node| {
            let levels = [Resource::Broker(node.id), Resource::Cluster];
            let value = levels.into_iter().find_map(|level| node.applied.get(level, UNCLEAN_ELECTION));
            value.map_or(node.is_unclean, |value| bool::parse(value) == Ok(true))
        };
        self.nodes.iter().any(|node| node.elects_unclean(stored, topic) || uses_applied && by_default(node))
    }

    /// Returns whether unclean elections were enabled at the start and still are for this topic on every node, so that
    /// liveness can depend on them.
    pub(crate) fn always_elects_unclean(&self, topic: Topic, views: Views<'_>) -> bool {
        views.roster.config.unclean_election
            && self.nodes.iter().all(|node| node.elects_unclean(views.store.configs(), topic))
    }
}
