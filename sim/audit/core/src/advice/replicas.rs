//! The audit's repairs for the partitions and the quorum that a maintenance takes out even if every server is in sync.
//!
//! The audit repairs a healed cluster for the loss of any one broker or site. These repairs keep today's state, and are
//! for the servers that a schedule takes down together.

use std::collections::{BTreeMap, BTreeSet};

use faultline_analysis::timeline::many;
use faultline_report::result::answer::MAX_PASSING_OUTAGE;
use faultline_scenario::Scenario;
use faultline_scenario::census::CensusTopic;
use faultline_scenario::fault::ProcessSelector;
use faultline_types::id::BrokerId;
use faultline_types::kafka::dynamic_config::MIN_ISR;

use crate::change::{ASSIGNMENT, Change, FACTOR, ZOOKEEPER_CONNECT};
use crate::maintenance::Effect;
use crate::placement::Placer;
use crate::repair::{SAFE_MIN_ISR, USUAL_FACTOR, set_factor};
use crate::subject::Subject;
use crate::unplannable::Unplannable;
use crate::{Goal, servers};

/// Number of brokers that a repair may add. A single broker needs two more for the usual replication factor.
const MAX_NEW_BROKERS: usize = 2;
/// A repair of a maintenance is for no site, and for no limit.
const GOAL: Goal = Goal { survive: Vec::new(), max_outage: MAX_PASSING_OUTAGE, max_lost: 0 };

/// A cluster with the changes that made it.
pub(super) struct Repaired {
    pub(super) subject: Subject,
    pub(super) changes: Vec<Change>,
}

/// A way to leave each partition enough replicas.
#[derive(Clone, Copy, PartialEq, Eq)]
enum Method {
    /// Lowers a min ISR above the safe one, and adds the replicas that are still missing.
    LowerMinIsr,
    /// Moves replicas off brokers that are down together.
    Move,
    /// Only adds replicas.
    Add,
}

/// Iterates over the distinct repairs, the smallest first. Each is made only when it is needed, since it copies the census.
pub(super) fn repairs<'a>(today: &'a Subject, effects: &'a [Effect]) -> impl Iterator<Item = Repaired> + 'a {
    let on_existing = [Method::Move, Method::LowerMinIsr, Method::Add].map(|method| (method, 0));
    let on_new = (1..=MAX_NEW_BROKERS).map(|count| (Method::LowerMinIsr, count));
    let mut seen = Vec::new();
    on_existing.into_iter().chain(on_new).filter_map(move |(method, new_brokers)| {
        let repaired = repair(today, effects, method, new_brokers)?;
        if repaired.changes.is_empty() || seen.contains(&repaired.changes) {
            return None;
        }
        seen.push(repaired.changes.clone());
        Some(repaired)
    })
}

/// Returns one repair; `None` if it is invalid, or leaves a partition without enough replicas.
fn repair(today: &Subject, effects: &[Effect], method: Method, new_brokers: usize) -> Option<Repaired> {
    let weak = BTreeSet::from_iter(effects.iter().flat_map(|effect| effect.lacks_replicas.keys()));
    if weak.is_empty() && new_brokers > 0 {
        return None;
    }

    let mut repaired = Repaired { subject: today.clone(), changes: Vec::new() };
    // More voters would not help a schedule that stops most of them.
    if effects.iter().any(|effect| effect.quorum.stopping == 1 && effect.quorum.is_too_small()) {
        repaired.apply(servers::secure_quorum(&today.scenario, false))?;
    }
    // New servers help only the brokers that list them.
    if !repaired.changes.is_empty() || effects.iter().any(|effect| !effect.stranded.is_empty()) {
        repaired.apply(servers::connect_all(&repaired.subject.scenario))?;
    }
    for _ in 0..new_brokers {
        repaired.apply([servers::new_broker(&repaired.subject.scenario)?])?;
    }

    // A topic with unknown replicas would leave the answer open.
    let undecided = BTreeSet::from_iter(effects.iter().flat_map(|effect| &effect.undecided));
    if method == Method::LowerMinIsr {
        let topics = today.census.topics.iter().filter(|it| weak.contains(&it.name) || undecided.contains(&it.name));
        let strict = topics.filter(|topic| today.min_isr(topic) > SAFE_MIN_ISR);
        repaired.apply(Change::of_topics(strict.collect(), MIN_ISR, SAFE_MIN_ISR))?;
    }

    let cluster = &repaired.subject;
    if method != Method::Move && cluster.scenario.cluster.kafka.initial_brokers().count() >= USUAL_FACTOR {
        // Wherever its replicas are, such a topic cannot spare one.
        let has_no_spare = |topic: &&CensusTopic| {
            let factor = usize::from(topic.replication_factor);
            undecided.contains(&topic.name) && factor < USUAL_FACTOR && factor <= cluster.min_isr(topic)
        };
        let raised = set_factor(cluster, cluster.census.topics.iter().filter(has_no_spare).collect(), USUAL_FACTOR);
        repaired.apply(raised)?;
    }

    let groups = Vec::from_iter(effects.iter().map(|effect| &effect.down.nodes));
    repaired.place(&weak, &groups, method)?;
    if repaired.changes.is_empty() {
        return None;
    }
    Some(Repaired { subject: repaired.subject.with(&[], &GOAL).ok()?, ..repaired })
}

/// Returns the sentences on the machines and the restarts that the changes of a repair take.
pub(super) fn price(before: &Scenario, changes: &[Change]) -> Vec<String> {
    let voters = changes.iter().filter(|change| matches!(change, Change::AddVoter { .. })).count();
    let machines = voters + changes.iter().filter(|change| matches!(change, Change::AddBroker { .. })).count();

    let mut price = Vec::new();
    if machines > 0 {
        price.push(format!("It adds {}.", many(machines as u64, "machine")));
    }
    if voters > 0 && !before.is_kraft() {
        price.push("ZooKeeper may be unavailable while its present servers restart with the new list.".to_owned());
    }
    if changes.iter().any(|change| matches!(change, Change::Setting { key: ZOOKEEPER_CONNECT, .. })) {
        price.push(format!("The new {ZOOKEEPER_CONNECT} takes a rolling restart of the brokers."));
    }
    price
}

impl Repaired {
    /// Returns whether it needs a server that does not exist.
    pub(super) fn needs_servers(&self) -> bool {
        self.changes.iter().any(|change| matches!(change, Change::AddBroker { .. } | Change::AddVoter { .. }))
    }

    fn apply(&mut self, changes: impl IntoIterator<Item = Change>) -> Option<()> {
        for change in changes {
            let before = self.subject.scenario.deployment();
            self.subject.apply(&change, &GOAL).ok()?;
            self.changes.push(change);

            // A new server renumbers the processes, and the schedule must still stop the same ones.
            let after = self.subject.scenario.deployment();
            for planned in &mut self.subject.scenario.faults {
                for selector in planned.fault.processes_mut() {
                    if let ProcessSelector::Process(id) = selector {
                        let old = before.process(*id)?;
                        *id = after.on_host(old.host).find(|new| new.kind == old.kind)?.id;
                    }
                }
            }
        }
        Some(())
    }

    /// Gives each partition of the `weak` topics enough replicas outside each of the `groups` of brokers.
    fn place(&mut self, weak: &BTreeSet<&String>, groups: &[&BTreeSet<BrokerId>], method: Method) -> Option<()> {
        let before = self.subject.clone();
        let unplannable = Unplannable::of(&before.scenario, &before.census);
        let stopped = before.census.stopped(&before.scenario);
        let mut placer = Placer::new(&before);
        // The topics by their new replication factor; `None` if it stays.
        let mut changed: BTreeMap<Option<usize>, Vec<String>> = BTreeMap::new();

        for topic in self.subject.census.topics.iter_mut().filter(|topic| weak.contains(&topic.name)) {
            let min_isr = before.min_isr(topic);
            let exposed_to = |replicas: &[BrokerId]| {
                groups.iter().copied().find(|down| replicas.iter().filter(|id| !down.contains(id)).count() < min_isr)
            };
            if topic.placement.iter().all(|partition| exposed_to(&partition.replicas).is_none()) {
                continue;
            }
            // The constraints of a topic with observers decide its replicas.
            if unplannable.reason(&topic.name).is_some() || topic.placement.iter().any(|it| it.observers > 0) {
                return None;
            }

            for partition in &mut topic.placement {
                let old = partition.replicas.clone();
                while let Some(down) = exposed_to(&partition.replicas) {
                    if method == Method::Move {
                        // Moving a partition's only replica off a broker would just expose it to another.
                        let leader = partition.current_leader();
                        let is_movable = |id: &BrokerId| down.contains(id) && old.contains(id) && Some(*id) != leader;
                        let position = partition.replicas.iter().rposition(is_movable)?;
                        if old.len() <= min_isr {
                            return None;
                        }
                        let moved = partition.replicas.remove(position);
                        partition.out_of_sync.retain(|id| *id != moved);
                    }
                    placer.add(&mut partition.replicas, |id| {
                        !down.contains(&id) && !stopped.contains(&id) && !old.contains(&id)
                    })?;
                }
            }
            if method == Method::Move {
                changed.entry(None).or_default().push(topic.name.clone());
                continue;
            }

            // Kafka's tools expect the same number of replicas for all partitions of a topic.
            let running = before.scenario.cluster.kafka.initial_brokers().filter(|it| !stopped.contains(&it.id));
            let longest = topic.placement.iter().map(|partition| partition.replicas.len()).max()?;
            let factor = longest.max(USUAL_FACTOR.min(running.count()));
            for partition in &mut topic.placement {
                while partition.replicas.len() < factor {
                    placer.add(&mut partition.replicas, |id| !stopped.contains(&id))?;
                }
            }
            topic.replication_factor = u16::try_from(factor).ok()?;
            changed.entry(Some(factor)).or_default().push(topic.name.clone());
        }

        for (factor, topics) in changed {
            let (key, value) = factor.map_or((ASSIGNMENT, "spread".to_owned()), |factor| (FACTOR, factor.to_string()));
            self.changes.push(Change::TopicSetting { topics, key, value });
        }
        Some(())
    }
}
