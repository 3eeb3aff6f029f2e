//! The changes that an operator has made to a cluster, each with the step that made it.

use std::sync::Arc;

use faultline_scenario::cluster::Kafka;
use faultline_types::chunked_map::ChunkedMap;
use faultline_types::id::{BrokerId, FaultId, ProcessId, Topic, TopicPartition};
use faultline_types::kafka::admin::{AdminRequest, ElectionType};
use faultline_types::kafka::dynamic_config::{DynamicConfigs, Properties, Resource, Throttle};
use faultline_types::observation::{Observation, Observed, StepClass};
use faultline_types::time::Instant;

use super::steps;
use crate::timeline::metadata::{Change, Metadata};

/// A step as sentences name it: `step f3 (delete logs)`.
pub(super) type StepName = Arc<str>;

/// Kinds of step that stop and start nodes one at a time.
pub(super) const ROLLS: &[StepClass] = &[
    StepClass::RollingRestart,
    StepClass::RollingUpgrade,
    StepClass::FinalizeUpgrade,
    StepClass::Migrate,
    StepClass::RollBackMigration,
];
/// Kinds of step that move replicas.
const MOVES: &[StepClass] = &[StepClass::Reassign, StepClass::DecommissionBroker];

/// The operator's changes to one cluster.
#[derive(Clone, Debug, Default)]
pub(super) struct Operations {
    pub(super) metadata: Metadata,
    /// The steps that have begun, oldest first.
    begun: Vec<Begun>,
    /// The dynamic configuration that each broker has applied since it started.
    applied: ChunkedMap<ProcessId, Arc<DynamicConfigs>>,
    /// Brokers that run other binaries or another `server.properties` than the scenario specifies.
    installed: ChunkedMap<ProcessId, Installed>,
    /// The step that last changed each dynamic property.
    setters: ChunkedMap<(Resource, String), StepName>,
    pub(super) removed: ChunkedMap<ProcessId, StepName>,
    pub(super) deleted: ChunkedMap<Topic, StepName>,
    /// Processes that have taken over a broker's address and have not registered yet.
    pub(super) successors: ChunkedMap<BrokerId, (ProcessId, StepName)>,
    /// The latest request for an unclean election of each partition.
    pub(super) unclean_requests: ChunkedMap<TopicPartition, (Instant, StepName)>,
}

#[derive(Clone, Debug)]
struct Begun {
    id: FaultId,
    class: StepClass,
    name: StepName,
    is_running: bool,
}

#[derive(Clone, Debug)]
struct Installed {
    min_isr: usize,
    has_strict_min_isr: bool,
    step: StepName,
}

/// A replication throttle that applies to a follower.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub(super) struct Throttled {
    /// Bytes per second.
    pub(super) rate: u64,
    pub(super) step: StepName,
}

/// A process, and the id under which it has registered.
#[derive(Clone, Copy)]
pub(super) struct Identity {
    pub(super) id: BrokerId,
    pub(super) process: ProcessId,
}

impl Operations {
    /// Handles an observation, and returns its changes to the stored metadata.
    pub(super) fn observe(&mut self, seen: &Observed, kafka: &Kafka) -> Vec<Change> {
        let process = seen.process;
        match &seen.what {
            Observation::FaultBegin { fault, name, text, .. } => {
                if let Some(class) = StepClass::of(name) {
                    let name = steps::name(*fault, text).into();
                    self.begun.push(Begun { id: *fault, class, name, is_running: true });
                }
            }
            Observation::StepEnd { fault, .. } => {
                self.begun.iter_mut().filter(|step| step.id == *fault).for_each(|step| step.is_running = false);
            }
            Observation::Up => _ = self.applied.remove(&process),
            Observation::ConfigsApplied { configs } => _ = self.applied.insert(process, configs.clone()),
            Observation::Reconfigured { version, config } => {
                let has_strict_min_isr = kafka.reinstalled(Some(version), &Properties::new()).has_strict_min_isr();
                let min_isr = config.min_insync_replicas as usize;
                let step = self.latest(ROLLS);
                self.installed.insert(process, Installed { min_isr, has_strict_min_isr, step });
            }
            Observation::BrokerRemoved => {
                self.removed.insert(process, self.latest(&[StepClass::RemoveBroker, StepClass::DecommissionBroker]));
            }
            Observation::BrokerReplaced { broker } => {
                self.successors.insert(*broker, (process, self.latest(&[StepClass::ReplaceBroker])));
            }
            Observation::Registered { broker, .. } => {
                self.successors.retain(|id, (it, _)| (id, *it) != (broker, process));
            }
            Observation::AdminCall { request } => {
                if let AdminRequest::ElectLeaders { election: ElectionType::Unclean, partitions } = &**request {
                    let request = (seen.at, self.latest(&[StepClass::ElectLeaders]));
                    self.unclean_requests.extend(partitions.iter().map(|partition| (*partition, request.clone())));
                }
            }
            _ => {}
        }
        let changes = self.metadata.observe(seen);
        changes.iter().for_each(|change| self.on_change(change));
        changes
    }

    fn on_change(&mut self, change: &Change) {
        match change {
            // A topic is created with the properties that it has always had.
            Change::Configured { .. } if self.running(&[StepClass::CreateTopic]).is_some() => {}
            Change::Configured { resource, changes } => {
                let step = self.latest(&[StepClass::SetConfig, StepClass::Reassign, StepClass::DecommissionBroker]);
                self.setters.extend(changes.keys().map(|property| ((*resource, property.clone()), step.clone())));
            }
            Change::TopicDeleted(topic) => {
                self.setters.retain(|(resource, _), _| *resource != Resource::Topic(*topic));
                self.deleted.insert(*topic, self.latest(&[StepClass::DeleteTopic]));
            }
            Change::TopicRecreated(topic) => _ = self.deleted.remove(topic),
            _ => {}
        }
    }

    /// Returns the latest step of one of these kinds. It need not be running: a request can take effect after its step
    /// has timed out.
    pub(super) fn latest(&self, kinds: &[StepClass]) -> StepName {
        let step = self.begun.iter().rfind(|step| kinds.contains(&step.class));
        step.map_or_else(|| "an operator".into(), |step| step.name.clone())
    }

    /// Returns a running step of one of these kinds.
    pub(super) fn running(&self, kinds: &[StepClass]) -> Option<StepName> {
        self.begun.iter().rfind(|step| step.is_running && kinds.contains(&step.class)).map(|step| step.name.clone())
    }

    /// Returns the running roll, if there is one.
    pub(super) fn roll(&self) -> Option<StepName> {
        self.running(ROLLS)
    }

    /// Returns the value of a property that topics and brokers share, as `broker` has applied it. For `None`, or a
    /// broker that has applied nothing yet, returns the stored value.
    pub(super) fn property(&self, name: &str, topic: Topic, broker: Option<Identity>) -> Option<&str> {
        let applied = broker.and_then(|broker| self.applied.get(&broker.process));
        let configs = applied.map_or(self.metadata.configs(), |configs| configs);
        levels(topic, broker.map(|broker| broker.id)).find_map(|resource| configs.get(resource, name)).map(str::trim)
    }

    /// Returns the step that set the stored value of such a property.
    pub(super) fn setter(&self, name: &str, topic: Topic, broker: Option<BrokerId>) -> Option<StepName> {
        for resource in levels(topic, broker) {
            let step = self.setters.get(&(resource, name.to_owned()));
            if step.is_some() || self.metadata.configs().get(resource, name).is_some() {
                return step.cloned();
            }
        }
        None
    }

    /// Returns the `min.insync.replicas` in the `server.properties` that a roll gave a broker, and that roll.
    pub(super) fn installed_min_isr(&self, broker: ProcessId) -> Option<(usize, &StepName)> {
        self.installed.get(&broker).map(|it| (it.min_isr, &it.step))
    }

    /// Returns whether the binaries that a roll gave a broker have the min ISR rules of Kafka 3.7.
    pub(super) fn has_strict_min_isr(&self, broker: ProcessId) -> Option<bool> {
        self.installed.get(&broker).map(|it| it.has_strict_min_isr)
    }

    /// Returns the lowest throttle between a partition's leader and one of its followers.
    pub(super) fn throttle(
        &self,
        partition: TopicPartition,
        leader: Identity,
        follower: Identity,
    ) -> Option<Throttled> {
        let sides = [(Throttle::Leader, leader), (Throttle::Follower, follower)];
        sides.into_iter().filter_map(|(side, broker)| self.side_throttle(side, partition, broker)).min()
    }

    /// Returns the throttle that a broker applies to one side of a partition's replication.
    pub(super) fn side_throttle(
        &self,
        side: Throttle,
        partition: TopicPartition,
        Identity { id, process }: Identity,
    ) -> Option<Throttled> {
        let configs = self.applied.get(&process).filter(|configs| configs.is_throttled(side, partition, id))?;
        let step = self.setter(side.rate_property(), partition.topic, Some(id));
        Some(Throttled { rate: configs.throttle_rate(side, id)?, step: step.unwrap_or_else(|| self.latest(MOVES)) })
    }
}

/// Lists the resources that can hold a property, in order of precedence.
fn levels(topic: Topic, broker: Option<BrokerId>) -> impl Iterator<Item = Resource> {
    [Some(Resource::Topic(topic)), broker.map(Resource::Broker), Some(Resource::Cluster)].into_iter().flatten()
}
