//! Derives the smallest changes that remove an analysis' weaknesses, for the topics at fault only.

use std::collections::{BTreeMap, BTreeSet};

use faultline_scenario::census::CensusTopic;
use faultline_scenario::not_simulated::CONSTRAINTS;
use faultline_scenario::placement;
use faultline_types::kafka::dynamic_config::MIN_ISR;

use super::Goal;
use super::analysis::{Analysis, Problem};
use super::change::{ASSIGNMENT, Change, FACTOR, TRANSACTION_MIN_ISR};
use super::classes::Loss;
use super::layout::Layout;
use super::subject::{Role, Subject};
use super::{observers, servers};

/// Lowest replication factor to which a topic is raised. With two replicas, any maintenance leaves a single copy.
pub(super) const USUAL_FACTOR: usize = 3;
/// Lowest `min.insync.replicas` to which a topic is lowered. With 1, an acknowledged record may have a single copy.
pub(super) const SAFE_MIN_ISR: usize = 2;

/// The cluster with the changes so far.
struct Repair<'a> {
    goal: &'a Goal,
    subject: Subject,
    analysis: Analysis,
    changes: Vec<Change>,
}

/// Returns the changes after which a healthy cluster has no weakness that misses the goal.
///
/// # Errors
/// A necessary change is invalid for this cluster.
pub(super) fn changes(subject: &Subject, goal: &Goal) -> Result<Vec<Change>, String> {
    let mut repair =
        Repair { goal, subject: subject.clone(), analysis: Analysis::of(subject, goal), changes: Vec::new() };
    if repair.covers_sites() && repair.analysis.layout.sites.len() == 1 {
        while repair.analysis.layout.brokers.len() < USUAL_FACTOR {
            repair.add_broker()?;
        }
        repair.apply([Change::Spread])?;
    }

    if repair.has(Problem::NoQuorum) {
        repair.apply(servers::secure_quorum(&repair.subject.scenario, repair.covers_sites()))?;
    }
    if repair.has(Problem::ZooKeeperConnect) {
        repair.apply(servers::connect_all(&repair.subject.scenario))?;
    }

    if repair.has(Problem::WeakAcks) {
        repair.apply([Change::setting("acks", "all")])?;
    }
    repair.topics()?;
    if repair.analysis.findings.iter().any(|weakness| weakness.problem == Problem::Bootstrap) {
        repair.apply([Change::wider_bootstrap()])?;
    }
    Ok(repair.changes)
}

impl Repair<'_> {
    fn apply(&mut self, changes: impl IntoIterator<Item = Change>) -> Result<(), String> {
        for change in changes {
            self.subject.apply(&change, self.goal)?;
            self.changes.push(change);
        }
        self.analysis = Analysis::of(&self.subject, self.goal);
        Ok(())
    }

    fn add_broker(&mut self) -> Result<(), String> {
        self.apply([servers::new_broker(&self.subject.scenario).ok_or("there is no broker")?])
    }

    fn has(&self, problem: Problem) -> bool {
        self.analysis.misses().any(|weakness| weakness.problem == problem)
    }

    fn covers_sites(&self) -> bool {
        self.analysis.losses.iter().any(|loss| *loss != Loss::Broker && loss.is_covered(self.goal))
    }

    fn weak_topics(&self) -> Vec<&CensusTopic> {
        let indices: BTreeSet<_> =
            self.analysis.misses().flat_map(|weakness| weakness.affected.topics.keys()).collect();
        indices.into_iter().map(|index| &self.subject.census.topics[*index]).collect()
    }

    fn target(&self, topic: &CensusTopic) -> Option<(usize, usize)> {
        target(&self.analysis.layout, topic.replication_factor.into(), self.subject.min_isr(topic), self.covers_sites())
    }

    fn topics(&mut self) -> Result<(), String> {
        // Two brokers in each of two sites can hold any topic.
        for _ in 0..2 * SAFE_MIN_ISR {
            if self.weak_topics().iter().any(|topic| self.target(topic).is_none()) {
                self.add_broker()?;
            }
        }

        if self.subject.census.is_confluent_server && self.covers_sites() {
            self.constrain()?;
        }
        self.apply(self.lower_min_isr())?;

        let mut factors: BTreeMap<usize, Vec<&CensusTopic>> = BTreeMap::new();
        let mut misplaced = Vec::new();
        for topic in self.weak_topics() {
            let (factor, _) = self.target(topic).ok_or("there are too few brokers")?;
            if factor != usize::from(topic.replication_factor) {
                factors.entry(factor).or_default().push(topic);
            } else if !topic.placement.is_empty() {
                misplaced.push(topic);
            }
        }

        let has_moves = !factors.is_empty() || !misplaced.is_empty();
        let default = self.raise_defaults(&factors);
        let raised = factors.into_iter().flat_map(|(factor, topics)| set_factor(&self.subject, topics, factor));
        let changes: Vec<Change> =
            raised.chain(Change::of_topics(misplaced, ASSIGNMENT, "spread")).chain(default).collect();
        self.apply(changes)?;

        // Without racks, the next topic would be misplaced again. Constraints name the present racks, so those must stay.
        let has_constraints = placement::is_mentioned(&self.subject.scenario)
            || self.subject.census.topics.iter().any(|topic| topic.properties.contains_key(CONSTRAINTS));
        if self.covers_sites()
            && !has_constraints
            && !self.analysis.layout.is_rack_aware()
            && (has_moves || !self.weak_topics().is_empty())
        {
            self.apply([Change::Racks])?;
        }

        // ZooKeeper mode spreads replicas unevenly over racks of unequal size, so fill up the smallest site.
        for _ in 0..self.analysis.layout.brokers.len() {
            if self.analysis.layout.is_skewed && !self.weak_topics().is_empty() {
                self.add_broker()?;
            }
        }
        Ok(())
    }

    /// Proposes placement constraints for the topics that have some already, and for those in two sites that
    /// more replicas alone do not repair.
    fn constrain(&mut self) -> Result<(), String> {
        let cluster = &self.subject.scenario;
        let layout = &self.analysis.layout;
        let is_generic = cluster.workload.named_topics.is_empty();
        let mut listed: BTreeMap<String, Vec<&CensusTopic>> = BTreeMap::new();
        let mut implied = BTreeMap::new();
        for topic in self.weak_topics() {
            // Nothing can restore constraints that are unknown.
            let Ok(own) = placement::of_census_topic(&cluster.cluster.kafka, topic) else { continue };
            let min_isr = self.subject.min_isr(topic);
            // More replicas are the plainer change, and need no feature of Confluent Server.
            let is_plain_enough = self.target(topic).is_some_and(|(_, kept)| kept == min_isr);
            let is_useful = own.is_some() || layout.sites.len() == 2 && min_isr > 1 && !is_plain_enough;
            if !is_useful {
                continue;
            }

            let Some(new) = observers::spanning_sites(cluster, layout, min_isr, topic.replication_factor.into()) else {
                continue;
            };
            if topic.placement.is_empty() && (is_generic || Role::of(topic) != Role::Data) {
                implied.insert(placement::default_key(&topic.name), (topic, new));
            } else {
                listed.entry(observers::to_json(cluster, &new)).or_default().push(topic);
            }
        }

        let mut changes = Vec::new();
        for (key, (topic, constraints)) in implied {
            if constraints.factor() != usize::from(topic.replication_factor) {
                changes.push(Change::setting(Role::of(topic).factor_key(), constraints.factor()));
            }
            changes.push(Change::setting(key, observers::to_json(cluster, &constraints)));
        }
        changes.extend(listed.into_iter().filter_map(|(json, topics)| Change::of_topics(topics, CONSTRAINTS, json)));
        self.apply(changes)
    }

    /// Raises a default together with a listed topic that has it, so that the next topic or cluster is not as weak.
    fn raise_defaults(&self, factors: &BTreeMap<usize, Vec<&CensusTopic>>) -> Vec<Change> {
        let scenario = &self.subject.scenario;
        let Some(config) = scenario.cluster.kafka.brokers.first().map(|broker| &broker.config) else {
            return Vec::new();
        };

        let mut raised = BTreeMap::new();
        for (factor, topic) in
            factors.iter().flat_map(|(factor, topics)| topics.iter().map(move |topic| (factor, topic)))
        {
            let (key, default) = match Role::of(topic) {
                Role::Data if scenario.workload.named_topics.is_empty() || CensusTopic::is_internal(&topic.name) => {
                    continue;
                }
                Role::Data => ("default.replication.factor", config.default_replication_factor),
                _ if topic.placement.is_empty() => continue,
                role @ Role::Offsets => (role.factor_key(), config.offsets_topic_replication_factor),
                role @ Role::Transactions => (role.factor_key(), config.transaction_state_log_replication_factor),
            };
            if u32::from(topic.replication_factor) == default {
                raised.insert(key, factor);
            }
        }
        raised.into_iter().map(|(key, factor)| Change::setting(key, factor)).collect()
    }

    /// Lowers the brokers' default only if every topic that inherits it is at fault.
    fn lower_min_isr(&self) -> Vec<Change> {
        let mut lowered: BTreeMap<usize, Vec<&CensusTopic>> = BTreeMap::new();
        for topic in self.weak_topics() {
            if let Some((_, lower)) = self.target(topic).filter(|(_, target)| *target < self.subject.min_isr(topic)) {
                lowered.entry(lower).or_default().push(topic);
            }
        }

        let inherits =
            |topic: &&CensusTopic| !topic.properties.contains_key(MIN_ISR) && Role::of(topic) != Role::Transactions;
        let heirs = self.subject.census.topics.iter().filter(inherits).count();
        let is_generic = self.subject.scenario.workload.named_topics.is_empty();

        let mut changes = Vec::new();
        let mut has_default = false;
        for (value, mut topics) in lowered {
            let at_fault = topics.iter().copied().filter(inherits).count();
            if at_fault > 0 && (at_fault == heirs || is_generic) {
                if !has_default {
                    changes.push(Change::setting(MIN_ISR, value));
                }
                has_default = true;
                topics.retain(|topic| !inherits(topic));
            }
            if topics
                .extract_if(.., |topic| Role::of(topic) == Role::Transactions && topic.placement.is_empty())
                .count()
                > 0
            {
                changes.push(Change::setting(TRANSACTION_MIN_ISR, value));
            }
            changes.extend(Change::of_topics(topics, MIN_ISR, value));
        }
        changes
    }
}

/// Returns the changes that give topics a replication factor. Those that the input does not list get it from a default.
pub(super) fn set_factor(subject: &Subject, topics: Vec<&CensusTopic>, factor: usize) -> Vec<Change> {
    let is_generic = subject.scenario.workload.named_topics.is_empty();
    let is_implied = |topic: &&CensusTopic| topic.placement.is_empty() && (is_generic || Role::of(topic) != Role::Data);
    let (implied, listed): (Vec<_>, Vec<_>) = topics.into_iter().partition(is_implied);
    let roles: BTreeSet<Role> = implied.into_iter().map(Role::of).collect();
    let defaults = roles.into_iter().map(|role| Change::setting(role.factor_key(), factor));
    Change::of_topics(listed, FACTOR, factor).into_iter().chain(defaults).collect()
}

/// Returns the replication factor and min ISR with which a topic survives: the fewest replicas, and then the highest
/// minimum. Returns `None` if there are too few brokers.
fn target(layout: &Layout, factor: usize, min_isr: usize, covers_sites: bool) -> Option<(usize, usize)> {
    let brokers = layout.brokers.len();
    let mut factors = Vec::new();
    if factor <= brokers || brokers >= USUAL_FACTOR {
        factors.push(factor.min(brokers));
    }
    factors.extend((factor + 1).max(USUAL_FACTOR.min(brokers))..=brokers);

    for factor in factors {
        for needed in (min_isr.min(SAFE_MIN_ISR)..=min_isr.min(factor)).rev() {
            // The loss of a broker needs a replica to spare.
            if factor > needed && (!covers_sites || layout.can_spread(factor, needed)) {
                return Some((factor, needed));
            }
        }
    }
    None
}
