//! One cluster before and after a change, with all the topics of its census.
//!
//! The rerun and the instructions both come from here, so the plan that is printed is the one that was tested.

use std::collections::BTreeSet;

use faultline_scenario::Scenario;
use faultline_scenario::census::{Census, CensusTopic};
use faultline_types::kafka::dynamic_config::MIN_ISR;

use super::setting::{Change, Setting};
use super::target::Target;
use super::{Origin, cluster};
use crate::change::{ASSIGNMENT, Change as Repair, FACTOR};
use crate::sample::{STAND_IN, real_topic};
use crate::subject::{OFFSETS, Role, Subject, TRANSACTIONS};

/// The part of a change that concerns one cluster.
pub(super) struct Transition<'a> {
    pub(super) before: Subject,
    pub(super) after: Subject,
    /// The changes of its servers and of its existing topics.
    pub(super) repairs: Vec<Repair>,
    /// Its other settings.
    pub(super) settings: Vec<(Target<'a>, &'a Setting)>,
    /// Number of changed topics that the run does not simulate.
    pub(super) unsimulated: usize,
    /// The topics that exist only in a campaign's sample of the cluster.
    pub(super) stand_ins: BTreeSet<String>,
}

impl<'a> Transition<'a> {
    /// Applies a change to the cluster that `original` sees. `configured` is the same with the settings for which
    /// [`is_of_one_topic`] is false.
    ///
    /// # Errors
    /// The change is invalid for this cluster.
    pub(super) fn new(
        origin: &dyn Origin,
        original: Scenario,
        configured: &Scenario,
        change: &'a Change,
    ) -> Result<Self, String> {
        let mut census = origin.census(original.cluster_id).cloned().unwrap_or_default();
        let stand_ins = stand_ins(&original, &census);
        census.complete(&original);
        let before = Subject { scenario: original.clone(), ..Subject::new(&original, census) };

        let (mut repairs, mut settings) = (Vec::new(), Vec::new());
        for setting in &change.settings {
            let (cluster, target) = Target::of(&setting.key, &original);
            if cluster.is_some_and(|id| id != original.cluster_id) {
                continue;
            }
            repairs.extend(of_existing_topics(target, &setting.value, &before));
            if !matches!(target, Target::Topic(Some(_), _)) {
                settings.push((target, setting));
            }
        }
        // New replicas are placed for the new min ISR, and may need a new broker.
        let (raised, mut repairs): (Vec<_>, Vec<_>) =
            repairs.into_iter().partition(|repair| matches!(repair, Repair::TopicSetting { key: FACTOR, .. }));
        repairs.extend(change.layout.iter().cloned().chain(raised));
        add_real_topics(&mut repairs, &stand_ins, &before);
        let unsimulated = add_similar_topics(&mut repairs, &before);

        let mut after = Subject { scenario: configured.clone(), ..before.clone() };
        for (target, setting) in &settings {
            follow_property(&mut after.census, *target, &setting.value);
        }
        let goal = cluster::goal(&original);
        for repair in &repairs {
            after.apply(repair, &goal)?;
        }
        update_changed_topics(&mut after, &repairs)?;
        Ok(Self { before, after, repairs, settings, unsimulated, stand_ins })
    }

    /// Returns the same change without the stand-ins, which no command for the real cluster may name.
    pub(super) fn without_stand_ins(&self) -> Self {
        let [mut before, mut after] = [self.before.clone(), self.after.clone()];
        for subject in [&mut before, &mut after] {
            subject.census.topics.retain(|topic| !self.stand_ins.contains(&topic.name));
        }

        let mut repairs = self.repairs.clone();
        for repair in &mut repairs {
            if let Repair::TopicSetting { topics, .. } = repair {
                topics.retain(|topic| !self.stand_ins.contains(topic));
            }
        }
        let (settings, unsimulated) = (self.settings.clone(), self.unsimulated);
        Self { before, after, repairs, settings, unsimulated, stand_ins: BTreeSet::new() }
    }
}

/// Returns the topics of a scenario that stand for partitions of another topic in the user's own `census`.
fn stand_ins(scenario: &Scenario, census: &Census) -> BTreeSet<String> {
    let real = BTreeSet::from_iter(census.topics.iter().map(|topic| topic.name.as_str()));
    let is_stand_in =
        |name: &&String| name.starts_with(STAND_IN) || !real.contains(name.as_str()) && real.contains(real_topic(name));
    scenario.workload.named_topics.iter().map(|topic| &topic.name).filter(is_stand_in).cloned().collect()
}

/// Extends each change of a stand-in to its real topic.
fn add_real_topics(repairs: &mut [Repair], stand_ins: &BTreeSet<String>, subject: &Subject) {
    for repair in repairs {
        let Repair::TopicSetting { topics, key, .. } = repair else { continue };
        let of_stand_ins = topics.iter().filter(|name| stand_ins.contains(*name));
        for real in Vec::from_iter(of_stand_ins.filter_map(|name| subject.topic(real_topic(name)))) {
            // The replicas of an internal topic that is not listed follow a property of the brokers.
            let follows_property = *key == FACTOR && real.placement.is_empty() && Role::of(real) != Role::Data;
            if !follows_property && !topics.contains(&real.name) {
                topics.push(real.name.clone());
            }
        }
    }
}

/// Returns whether a setting is made on an existing topic. Unlike `--set`, that keeps the topic's replicas.
pub(super) fn is_of_one_topic(setting: &Setting, scenario: &Scenario) -> bool {
    matches!(Target::of(&setting.key, scenario).1, Target::Topic(Some(_), _))
}

/// Returns the internal topic whose replication factor a broker property gives when the topic is created.
pub(super) fn created_with(property: &str) -> Option<&'static str> {
    let topics = [(Role::Offsets, OFFSETS), (Role::Transactions, TRANSACTIONS)];
    topics.into_iter().find(|(role, _)| role.factor_key() == property).map(|(_, name)| name)
}

/// Gives an internal topic whose replicas are not listed the replication factor that a broker property now sets.
fn follow_property(census: &mut Census, target: Target<'_>, value: &str) {
    let (Target::Server(property), Ok(factor)) = (target, value.parse()) else { return };
    let follows = |it: &&mut CensusTopic| it.placement.is_empty() && created_with(property) == Some(it.name.as_str());
    for topic in census.topics.iter_mut().filter(follows) {
        topic.replication_factor = factor;
    }
}

/// Returns the change of existing topics without which a setting would not take effect.
fn of_existing_topics(target: Target<'_>, value: &str, subject: &Subject) -> Option<Repair> {
    let Subject { scenario, census, .. } = subject;
    let lacks_replicas = |topic: &&CensusTopic| value.parse().is_ok_and(|new: u16| topic.replication_factor < new);
    match target {
        Target::Topic(Some(name), key) => Repair::of_topics(Vec::from_iter(subject.topic(name)), key, value),
        Target::Mirror(FACTOR) => {
            let into = scenario.mirrors.iter().filter(|mirror| mirror.to == scenario.cluster_id);
            let prefixes =
                Vec::from_iter(into.filter_map(|it| Some(format!("{}.", scenario.name_of_cluster(it.from)?))));
            let is_copy = |topic: &&CensusTopic| {
                !CensusTopic::is_internal(&topic.name) && prefixes.iter().any(|it| topic.name.starts_with(it))
            };
            Repair::of_topics(census.topics.iter().filter(is_copy).filter(lacks_replicas).collect(), FACTOR, value)
        }
        Target::Server(property) => match created_with(property) {
            Some(name) => {
                let listed = subject.topic(name).filter(|topic| !topic.placement.is_empty());
                Repair::of_topics(Vec::from_iter(listed.filter(lacks_replicas)), FACTOR, value)
            }
            None => of_redundant_overrides(property, value, subject),
        },
        _ => None,
    }
}

/// Changes the overrides that repeat a default of the brokers, in the topics that the run does not simulate. Those
/// behave like the simulated ones today, but would keep the old value.
fn of_redundant_overrides(property: &'static str, value: &str, subject: &Subject) -> Option<Repair> {
    let defaults = subject.scenario.cluster.kafka.brokers.first()?.config.values();
    let (_, old) = defaults.into_iter().find(|(name, _)| *name == property)?;
    let topics = unsimulated(subject).filter(|topic| topic.properties.get(property) == Some(&old));
    Repair::of_topics(topics.collect(), property, value)
}

/// Iterates over the applications' topics that only the census has.
fn unsimulated(subject: &Subject) -> impl Iterator<Item = &CensusTopic> {
    let simulated = BTreeSet::from_iter(Census::of(&subject.scenario).topics.into_iter().map(|topic| topic.name));
    let topics = subject.census.topics.iter();
    topics.filter(move |topic| !CensusTopic::is_internal(&topic.name) && !simulated.contains(&topic.name))
}

/// Extends each change of simulated topics to the others that have the same old value. Returns the number of changed
/// topics that the run does not simulate.
fn add_similar_topics(repairs: &mut [Repair], subject: &Subject) -> usize {
    let others = Vec::from_iter(unsimulated(subject));
    let mut taken: BTreeSet<(&str, &str)> = BTreeSet::new();
    for repair in repairs {
        let Repair::TopicSetting { topics, key, .. } = repair else { continue };
        let key = *key;
        let old_value = |topic: &CensusTopic| match key {
            FACTOR | ASSIGNMENT => Some(topic.replication_factor.to_string()),
            _ => topic.properties.get(key).cloned(),
        };
        let named = BTreeSet::from_iter(topics.iter().cloned());
        let is_named = |topic: &&CensusTopic| named.contains(&topic.name) && !CensusTopic::is_internal(&topic.name);
        let old_values = BTreeSet::from_iter(subject.census.topics.iter().filter(is_named).filter_map(old_value));

        for topic in &others {
            let is_similar = old_value(topic).is_some_and(|old| old_values.contains(&old));
            if is_similar && taken.insert((&topic.name, key)) && !named.contains(&topic.name) {
                topics.push(topic.name.clone());
            }
        }
    }
    BTreeSet::from_iter(taken.into_iter().map(|(name, _)| name)).len()
}

/// Gives the workload the new replicas and properties of the changed topics. The others stay as the run had them.
fn update_changed_topics(subject: &mut Subject, repairs: &[Repair]) -> Result<(), String> {
    let mut changed = BTreeSet::new();
    for repair in repairs {
        if let Repair::TopicSetting { topics, .. } = repair {
            changed.extend(topics);
        }
    }
    if changed.is_empty() {
        return Ok(());
    }

    let own = subject.census.topics.iter().filter(|topic| changed.contains(&topic.name)).cloned().collect();
    let all = std::mem::replace(&mut subject.census.topics, own);
    subject.update_workload();
    let own = std::mem::replace(&mut subject.census.topics, all);

    // The workload keeps a topic as it was if the cluster cannot hold the new one.
    for spec in &subject.scenario.workload.named_topics {
        let Some(real) = own.iter().find(|topic| topic.name == spec.name) else { continue };
        if spec.replication_factor != real.replication_factor
            || spec.properties.get(MIN_ISR) != real.properties.get(MIN_ISR)
        {
            return Err(format!("the cluster cannot hold the changed topic {}", spec.name));
        }
    }
    Ok(())
}
