//! Simpler forms of an operator's steps, and their adjustment to a smaller cluster.

use faultline_types::id::{BrokerId, Topic};
use faultline_types::kafka::dynamic_config::Resource;

use crate::fault::Fault;
use crate::operation::migration::{MigrationStep, Mistake};
use crate::operation::{Operation, Roll, Step};
use crate::scenario::Scenario;

impl Step {
    /// Returns the step with one part removed, the simplest forms first.
    pub(crate) fn simpler(&self, scenario: &Scenario) -> Vec<Fault> {
        let with = |operation| Fault::Step(Box::new(Self { operation, ..self.clone() }));
        let strict = self.continue_on_error.then(|| Fault::step(self.operation.clone()));
        self.operation.simpler(scenario).into_iter().map(with).chain(strict).collect()
    }
}

impl Operation {
    fn simpler(&self, scenario: &Scenario) -> Vec<Self> {
        match self.clone() {
            Self::Reassign { moves, throttle } | Self::ExecutePlan { moves, throttle, .. } => {
                let with = |moves, throttle| match *self {
                    Self::ExecutePlan { additional, .. } => Self::ExecutePlan { moves, throttle, additional },
                    _ => Self::Reassign { moves, throttle },
                };
                let unthrottled = throttle.map(|_| with(moves.clone(), None));
                let mut fewer = parts(&moves);
                for at in (0..moves.len()).take(MAX_PARTS) {
                    for target in parts(&moves[at].1) {
                        let mut moves = moves.clone();
                        moves[at].1 = target;
                        fewer.push(moves);
                    }
                }
                unthrottled.into_iter().chain(fewer.into_iter().map(|moves| with(moves, throttle))).collect()
            }
            Self::SetConfig { resource, changes } => {
                let entries: Vec<_> = changes.into_iter().collect();
                parts(&entries)
                    .into_iter()
                    .map(|it| Self::SetConfig { resource, changes: it.into_iter().collect() })
                    .collect()
            }
            Self::DecommissionBroker { broker, throttle: Some(_), timeout } => {
                vec![Self::DecommissionBroker { broker, throttle: None, timeout }]
            }
            Self::ReplaceBroker { broker, keep_old: true, timeout } => {
                vec![Self::ReplaceBroker { broker, keep_old: false, timeout }]
            }
            Self::Roll(roll) => {
                let brokers = || scenario.cluster.kafka.initial_brokers().map(|broker| broker.id).collect();
                let nodes: Vec<BrokerId> = if roll.nodes.is_empty() { brokers() } else { roll.nodes.clone() };
                let mut forms: Vec<Roll> =
                    parts(&nodes).into_iter().map(|nodes| Roll { nodes, ..roll.clone() }).collect();
                forms.push(Roll { version: None, ..roll.clone() });
                forms.push(Roll { properties: Default::default(), ..roll.clone() });
                forms.into_iter().filter(|form| *form != roll).map(Self::Roll).collect()
            }
            Self::Migrate(step) => {
                let without = |mistake: &Mistake| {
                    let mistakes = step.mistakes.iter().copied().filter(|it| it != mistake).collect();
                    MigrationStep { mistakes, ..step.clone() }
                };
                let mistakes: Vec<_> =
                    step.mistakes.iter().copied().filter(|it| *it != Mistake::FinalizeEarly).collect();
                let shorter =
                    |goal| MigrationStep { goal, nodes: Vec::new(), mistakes: mistakes.clone(), ..step.clone() };
                step.goal.earlier().map(shorter).chain(step.mistakes.iter().map(without)).map(Self::Migrate).collect()
            }
            _ => Vec::new(),
        }
    }

    /// Drops references to brokers, topics and partitions that `scenario` no longer has. Returns whether anything is
    /// left to do.
    fn fit(&mut self, scenario: &Scenario) -> bool {
        let kafka = &scenario.cluster.kafka;
        let workload = &scenario.workload;
        let has_broker = |id: &BrokerId| kafka.broker(*id).is_some();
        let has_topic = |topic: Topic| topic.0 < workload.topics || workload.internal_topics().any(|it| it == topic);
        let has_partition = |topic: Topic, number| number < scenario.partitions_of(topic);
        match self {
            Self::SetConfig { resource: Resource::Broker(broker), .. }
            | Self::AddBroker { broker, .. }
            | Self::DecommissionBroker { broker, .. }
            | Self::RemoveBroker { broker }
            | Self::ReplaceBroker { broker, .. } => has_broker(broker),
            Self::SetConfig { resource: Resource::Topic(topic), .. }
            | Self::AddPartitions { topic, .. }
            | Self::DeleteTopic { topic }
            | Self::CreateTopic { topic } => has_topic(*topic),
            Self::ElectLeaders { partitions, .. }
            | Self::CancelReassignment { partitions }
            | Self::DeleteRecords { partitions, .. } => {
                let Some(topic) = partitions.topic else { return true };
                partitions.numbers.retain(|number| has_partition(topic, *number));
                has_topic(topic)
            }
            Self::Reassign { moves, .. } | Self::ExecutePlan { moves, .. } => {
                moves.iter_mut().for_each(|(_, target)| target.retain(has_broker));
                moves.retain(|(id, target)| {
                    has_topic(id.topic) && has_partition(id.topic, id.partition) && !target.is_empty()
                });
                !moves.is_empty()
            }
            Self::Roll(Roll { nodes, .. }) | Self::Migrate(MigrationStep { nodes, .. }) if !nodes.is_empty() => {
                nodes.retain(|node| has_broker(node) || kafka.is_controller(*node));
                !nodes.is_empty()
            }
            Self::SetConfig { resource: Resource::Cluster, .. }
            | Self::Roll(_)
            | Self::Migrate(_)
            | Self::VerifyReassignment { .. }
            | Self::FinalizeUpgrade { .. }
            | Self::Wait { .. } => true,
        }
    }
}

impl Scenario {
    /// Adjusts the current cluster's steps after brokers, topics or partitions were removed.
    pub(super) fn fit_steps(&mut self) {
        let mut faults = std::mem::take(&mut self.faults);
        faults.retain_mut(|planned| match &mut planned.fault {
            Fault::Step(step) if planned.cluster == self.cluster_id => step.operation.fit(self),
            _ => true,
        });
        self.faults = faults;
    }
}

/// Longest list whose items are also removed one by one.
const MAX_PARTS: usize = 8;

/// Returns shorter, non-empty forms of a list: its halves, and the list without each item.
fn parts<T: Clone>(items: &[T]) -> Vec<Vec<T>> {
    let (first, second) = items.split_at(items.len() / 2);
    let without = (0..items.len()).filter(|_| (3..=MAX_PARTS).contains(&items.len()));
    let without = without.map(|at| [&items[..at], &items[at + 1..]].concat());
    [first.to_vec(), second.to_vec()].into_iter().filter(|_| items.len() > 1).chain(without).collect()
}
