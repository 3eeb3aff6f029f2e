//! The measures that an operator can take, and the steps of each in a given situation.

use std::collections::{BTreeMap, BTreeSet};

use faultline_scenario::fault::Fault;
use faultline_scenario::operation::{DEFAULT_TIMEOUT, Operation, Partitions, Step};
use faultline_scenario::schedule::Planned;
use faultline_scenario::wan::CUT_AT;
use faultline_types::id::{BrokerId, Topic, TopicPartition};
use faultline_types::kafka::admin::ElectionType;
use faultline_types::kafka::dynamic_config::{MIN_ISR, Resource};
use faultline_types::time::Span;
use serde::Serialize;

use super::drill::{Drill, REACTION_TIME, Results};
use super::situation::Situation;
use crate::audit::topics;

/// Time that a forced ensemble gets to elect a leader, and the brokers to elect a controller. The sessions of the lost
/// brokers must expire on top of that.
const ENSEMBLE_RESTART: Span = Span::from_secs(15);
/// Number of topics without their own `min.insync.replicas` beyond which the cluster default is lowered instead.
const MAX_TOPIC_STEPS: usize = 3;

/// A kind of emergency step. Steps are taken in the order of the variants.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Serialize)]
#[serde(rename_all = "kebab-case")]
pub enum Measure {
    /// Restarts the surviving ZooKeeper servers as an ensemble of their own.
    ForceQuorum,
    /// Makes reachable replicas the preferred leaders, and elects them.
    MoveLeaders,
    /// Replaces the lost replicas with surviving or standby brokers.
    Reassign,
    /// Elects leaders outside the ISR. It precedes a change of `min.insync.replicas`, which clears the eligible leader
    /// replicas (KAFKA-16540).
    UncleanElection,
    /// Lowers `min.insync.replicas` to the number of surviving replicas.
    LowerMinIsr,
}

impl Measure {
    const ALL: [Self; 5] =
        [Self::ForceQuorum, Self::MoveLeaders, Self::Reassign, Self::UncleanElection, Self::LowerMinIsr];

    /// Returns the measure as an instruction.
    pub fn text(self) -> &'static str {
        match self {
            Self::ForceQuorum => "force a ZooKeeper quorum",
            Self::MoveLeaders => "move the leaders to reachable brokers",
            Self::Reassign => "reassign to surviving brokers",
            Self::UncleanElection => "elect unclean leaders",
            Self::LowerMinIsr => "lower min.insync.replicas",
        }
    }

    /// Describes the part of its price that the simulation does not measure.
    pub fn caveat(self) -> Option<&'static str> {
        Some(match self {
            Self::ForceQuorum => {
                "the lost ZooKeeper servers must not return with their old configuration, and metadata changes that \
                 only they had are gone"
            }
            Self::Reassign => "the simulated partitions are nearly empty; add the time to copy yours",
            Self::UncleanElection => "records that the new leaders lack are gone, however old they are",
            Self::LowerMinIsr => "the setting stays low until you restore it",
            Self::MoveLeaders => return None,
        })
    }

    /// Returns a weight that exceeds the sum of all less harmful measures.
    fn harm(self) -> u8 {
        match self {
            Self::MoveLeaders => 1,
            Self::Reassign => 2,
            Self::LowerMinIsr => 4,
            Self::UncleanElection => 8,
            Self::ForceQuorum => 16,
        }
    }
}

/// Returns the measures that have any steps in a situation. `before` is the run without an operator.
pub(super) fn applicable(drill: &Drill, situation: &Situation, before: &Results) -> Vec<Measure> {
    Measure::ALL.into_iter().filter(|measure| !steps(&[*measure], drill, situation, before).is_empty()).collect()
}

/// Returns the combinations worth simulating, the least harmful first. There are at most 12.
pub(super) fn combinations(applicable: &BTreeSet<Measure>) -> Vec<Vec<Measure>> {
    let mut all = vec![Vec::new()];
    for measure in applicable {
        let with: Vec<_> = all.iter().map(|without| [without, &[*measure][..]].concat()).collect();
        // Without a quorum, no other step can succeed.
        if *measure == Measure::ForceQuorum {
            all.clear();
        }
        all.extend(with);
    }
    // The second reassignment would replace the first.
    all.retain(|it| !(it.is_empty() || it.contains(&Measure::MoveLeaders) && it.contains(&Measure::Reassign)));
    all.sort_by_key(|it| it.iter().map(|measure| measure.harm()).sum::<u8>());
    all
}

/// Returns the schedule entries of `measures`. `before` is the run without an operator.
pub(super) fn steps(measures: &[Measure], drill: &Drill, situation: &Situation, before: &Results) -> Vec<Planned> {
    if situation.brokers.is_empty() {
        return Vec::new();
    }
    let is_blocking = |id: &&TopicPartition| match id.topic {
        Topic::CONSUMER_OFFSETS => before.stalled_groups > 0,
        Topic::TRANSACTION_STATE => !before.unavailable.is_empty(),
        _ => false,
    };
    let affected = before.unavailable.iter().chain(situation.partitions.keys().filter(is_blocking)).copied().collect();
    let mut plan = Plan { drill, situation, affected, targets: BTreeMap::new() };
    let mut at = CUT_AT + REACTION_TIME;
    let mut all = Vec::new();
    for measure in measures {
        let operations = match measure {
            Measure::ForceQuorum => {
                if let Some(fault) = plan.force_quorum() {
                    all.push(Planned::permanent(at, fault));
                    let brokers = drill.scenario.cluster.kafka.brokers.iter();
                    let session = brokers.map(|broker| broker.config.zookeeper_session_timeout_ms).max().unwrap_or(0);
                    at += ENSEMBLE_RESTART + Span::from_ms(session.into());
                }
                continue;
            }
            Measure::MoveLeaders => plan.move_leaders(),
            Measure::Reassign => plan.reassign(),
            Measure::UncleanElection => plan.unclean_election(),
            Measure::LowerMinIsr => plan.lower_min_isr(),
        };
        for operation in operations {
            // An election fails as a whole if a single partition has no candidate.
            let continue_on_error = matches!(operation, Operation::ElectLeaders { .. });
            all.push(Planned::new(at, Span::ZERO, Fault::Step(Box::new(Step { operation, continue_on_error }))));
        }
    }
    all
}

/// The steps of a combination, as far as they are planned.
struct Plan<'a> {
    drill: &'a Drill,
    situation: &'a Situation,
    /// The unavailable partitions, those of `__transaction_state` and, if groups stall, those of `__consumer_offsets`.
    affected: Vec<TopicPartition>,
    /// The targets of the planned reassignment.
    targets: BTreeMap<TopicPartition, Vec<BrokerId>>,
}

impl Plan<'_> {
    /// Returns the replicas that a partition has on the surviving side after the steps so far.
    fn replicas(&self, id: TopicPartition) -> Vec<BrokerId> {
        self.targets.get(&id).cloned().unwrap_or_else(|| self.situation.surviving_replicas(id))
    }

    fn min_isr(&self, topic: Topic) -> usize {
        topics::min_isr(&self.drill.scenario, topic) as usize
    }

    /// While the other servers still run, a forced quorum could be a second one. So this needs a permanent failure.
    fn force_quorum(&self) -> Option<Fault> {
        let Situation { has_quorum, zookeepers, .. } = self.situation;
        let applies = !has_quorum && !zookeepers.is_empty() && self.drill.length().is_none();
        applies.then(|| Fault::Reconfigure { servers: zookeepers.clone() })
    }

    /// Applies if a leader that some producers cannot reach keeps its session, so that no failover happens.
    fn move_leaders(&self) -> Vec<Operation> {
        let situation = self.situation;
        let deployment = self.drill.scenario.deployment();
        let reorder = |(turn, id): (usize, &TopicPartition)| {
            let partition = situation.partitions.get(id)?;
            let is_reachable = situation.brokers.iter().any(|broker| deployment.broker(*broker) == partition.leader);
            let mut replicas = situation.surviving_replicas(*id);
            let in_sync = replicas.iter().filter(|replica| partition.isr.contains(replica)).count();
            replicas[..in_sync].rotate_left(turn.checked_rem(in_sync)?);
            replicas.extend(partition.replicas.iter().filter(|replica| !situation.brokers.contains(replica)));
            (!is_reachable).then_some((*id, replicas))
        };
        let moves: Vec<_> = self.affected.iter().enumerate().filter_map(reorder).collect();
        if moves.is_empty() || !situation.has_quorum {
            return Vec::new();
        }
        vec![Operation::Reassign { moves, throttle: None }, election(ElectionType::Preferred)]
    }

    /// Fills up each partition that lacks replicas with the least loaded surviving brokers. Standby brokers are started
    /// only if the running ones are too few.
    fn reassign(&mut self) -> Vec<Operation> {
        let situation = self.situation;
        let mut load: BTreeMap<BrokerId, usize> = BTreeMap::new();
        situation.partitions.values().flat_map(|it| &it.replicas).for_each(|id| *load.entry(*id).or_default() += 1);
        for id in self.affected.clone() {
            let factor = situation.partitions.get(&id).map_or(0, |it| it.replicas.len());
            let mut target = self.replicas(id);
            let needed = self.min_isr(id.topic).min(factor);
            let survivors = target.len();
            if survivors >= needed {
                continue;
            }
            for (brokers, wanted) in [(&situation.brokers, factor), (&situation.standby, needed)] {
                let mut spare: Vec<BrokerId> = brokers.iter().copied().filter(|it| !target.contains(it)).collect();
                spare.sort_by_key(|broker| load.get(broker).copied());
                spare.truncate(wanted.saturating_sub(target.len()));
                spare.iter().for_each(|broker| *load.entry(*broker).or_default() += 1);
                target.extend(spare);
            }
            if target.len() > survivors {
                self.targets.insert(id, target);
            }
        }
        let is_used = |broker: &&BrokerId| self.targets.values().any(|target| target.contains(broker));
        let start = |broker: &BrokerId| Operation::AddBroker { broker: *broker, timeout: DEFAULT_TIMEOUT };
        let moves: Vec<_> = self.targets.clone().into_iter().collect();
        let reassign = (!moves.is_empty()).then_some(Operation::Reassign { moves, throttle: None });
        situation.standby.iter().filter(is_used).map(start).chain(reassign).collect()
    }

    fn unclean_election(&self) -> Vec<Operation> {
        let is_needed = self.affected.iter().any(|id| !self.situation.has_clean_candidate(*id));
        is_needed.then(|| election(ElectionType::Unclean)).into_iter().collect()
    }

    fn lower_min_isr(&self) -> Vec<Operation> {
        let mut values: BTreeMap<Resource, usize> = BTreeMap::new();
        for id in &self.affected {
            let replicas = self.replicas(*id).len();
            if (1..self.min_isr(id.topic)).contains(&replicas) {
                let value = values.entry(Resource::Topic(id.topic)).or_insert(replicas);
                *value = replicas.min(*value);
            }
        }
        let workload = &self.drill.scenario.workload;
        let inherits = |resource: &Resource| match resource {
            // The coordinator creates it with `min.insync.replicas` as a topic property.
            Resource::Topic(Topic::TRANSACTION_STATE) => false,
            Resource::Topic(topic) => workload.spec(*topic).is_none_or(|it| !it.properties.contains_key(MIN_ISR)),
            _ => false,
        };
        if values.keys().filter(|resource| inherits(resource)).count() > MAX_TOPIC_STEPS {
            let lowest = values.extract_if(.., |resource, _| inherits(resource)).map(|(_, value)| value).min();
            values.extend(lowest.map(|value| (Resource::Cluster, value)));
        }
        let set = |(resource, value): (Resource, usize)| Operation::SetConfig {
            resource,
            changes: [(MIN_ISR.to_owned(), Some(value.to_string()))].into(),
        };
        values.into_iter().map(set).collect()
    }
}

/// Returns an election for all partitions. It changes only those without a leader, or without their preferred one.
fn election(election: ElectionType) -> Operation {
    Operation::ElectLeaders { election, partitions: Partitions::default() }
}
