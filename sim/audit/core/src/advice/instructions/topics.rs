//! Changes the properties and the replicas of existing topics.

use std::collections::{BTreeMap, BTreeSet};

use crate::tools::{THROTTLE, plan_with_observers};
use faultline_scenario::census::{Census, CensusTopic, Platform, REPLICATION_FACTOR};
use faultline_scenario::not_simulated::CONSTRAINTS;
use faultline_scenario::yaml::node::Node;
use faultline_types::id::BrokerId;
use faultline_types::kafka::dynamic_config::MIN_ISR;

use super::servers::value_of;
use super::yaml::find;
use super::{Kind, Phase, TRANSACTION_MIN_ISR, TRANSACTION_STATE, Writer};

const PLAN: &str = "reassign.json";
const ROLLBACK: &str = "rollback.json";
/// Number of topics that a note names.
const MAX_NAMES: usize = 5;

fn topic_name(resource: &Node) -> Option<&str> {
    if resource.text("kind") != Some("KafkaTopic") {
        return None;
    }
    let name = find(resource, &["spec", "topicName"]).or_else(|| find(resource, &["metadata", "name"]))?;
    name.scalar()
}

/// Returns whether the import has assumed the topics' replication factor.
fn guesses_factor(census: &Census) -> bool {
    census.settled_by.values().any(|keys| keys.contains(REPLICATION_FACTOR))
}

impl Writer<'_> {
    /// Sets a field in the `KafkaTopic` resources of `topics`. Returns the topics that have none.
    fn set_in_resources<'t>(&mut self, topics: &'t [String], path: &[&str], value: &str) -> BTreeSet<&'t str> {
        let all: BTreeSet<&str> = topics.iter().map(String::as_str).collect();
        let mut unmanaged = all.clone();
        for index in 0..self.drafts.len() {
            // From the end, so that an inserted line does not shift the resources that are still to be edited.
            for resource in self.drafts[index].objects().iter().rev() {
                let Some(name) = topic_name(resource).filter(|name| all.contains(name)) else { continue };
                if self.drafts[index].set_yaml(resource, path, value).is_none() {
                    self.note(format!("KafkaTopic {name}, {}: {value}", path.join(".")));
                }
                if find(resource, &["metadata", "annotations", "strimzi.io/managed"]).and_then(Node::scalar)
                    != Some("false")
                {
                    unmanaged.remove(name);
                }
            }
        }

        if self.platform == Platform::Strimzi && unmanaged.iter().any(|name| !name.starts_with("__")) {
            self.hazard(
                "If a changed topic has a KafkaTopic resource that is not edited here, change that too. The Topic \
                 Operator enforces its config and replicas.",
            );
        }
        unmanaged
    }

    fn without_left_out(&self, topics: &[String]) -> Vec<String> {
        topics.iter().filter(|topic| !self.left_out.contains(topic.as_str())).cloned().collect()
    }

    /// Sets a property of topics.
    pub(super) fn set_on_topics(&mut self, topics: &[String], key: &str, value: &str) {
        let (cluster, census) = self.before;
        let own: BTreeMap<&str, &String> =
            census.topics.iter().filter_map(|topic| Some((topic.name.as_str(), topic.properties.get(key)?))).collect();
        let mut by_old_value: BTreeMap<Option<String>, Vec<&str>> = BTreeMap::new();

        // The new minimum assumes the new replicas. With the old ones, the topic might refuse writes.
        let planned = if key == MIN_ISR { self.without_left_out(topics) } else { topics.to_vec() };
        if planned.len() < topics.len() {
            self.hazard(
                "The commands do not change min.insync.replicas of a topic without a plan: move its replicas first.",
            );
        }

        for topic in self.set_in_resources(&planned, &["spec", "config", key], value) {
            // The coordinator creates its topic with this property.
            let is_implied = (topic, key) == (TRANSACTION_STATE, MIN_ISR);
            let implied = if is_implied { value_of(cluster, TRANSACTION_MIN_ISR) } else { None };
            by_old_value.entry(own.get(topic).map(|old| (*old).clone()).or(implied)).or_default().push(topic);
        }

        by_old_value.remove(&Some(value.to_owned()));
        for (old, topics) in by_old_value {
            let [apply, undo] = [Some(value), old.as_deref()].map(|value| self.tools.set_topics(&topics, key, value));
            self.step(
                Phase::of(key, old.or_else(|| value_of(cluster, key)).as_deref(), value),
                vec![apply],
                vec![undo],
            );
        }
    }

    /// Keeps `spec.replicas` of `KafkaTopic` resources in step with the reassignment. Topics that no file describes are
    /// assumed to have the brokers' default, so that is raised for them.
    pub(super) fn set_declared_factor(&mut self, topics: &[String], value: &str) {
        let own = self.origin.census(self.before.0.cluster_id);
        if own.is_some_and(guesses_factor) && topics.iter().any(|name| !CensusTopic::is_internal(name)) {
            self.set_default_factor(value);
        }

        // Cruise Control reassigns a topic as soon as its resource changes.
        let topics = self.without_left_out(topics);
        if self.set_in_resources(&topics, &["spec", "replicas"], value).len() < topics.len() {
            self.hazard(
                "Without Cruise Control, the Topic Operator rejects new spec.replicas: reassign the topic first.",
            );
        }
    }

    /// Plans the moves from the old placement to the new one. `moving` are the topics whose replicas must change.
    pub(super) fn reassign(&mut self, mut moving: BTreeSet<&str>) {
        let [mut apply, mut undo] = self.change_constraints(&moving);
        let (mut forward, mut back) = (Vec::new(), Vec::new());
        let mut doubtful: BTreeSet<BrokerId> = BTreeSet::new();
        let kafka = &self.after.0.cluster.kafka;
        let (before, after) = (self.before.1, self.after.1);
        for (old, new) in before.topics.iter().zip(&after.topics) {
            assert_eq!(old.name, new.name, "a change keeps the topics and their order");
            // Other topics differ only because the audit assumes that today's problems are over.
            if old.placement.is_empty() || new.placement.is_empty() || !moving.remove(old.name.as_str()) {
                continue;
            }

            let partitions = old.placement.iter().zip(&new.placement).enumerate();
            for (number, (from, to)) in partitions.filter(|(_, (from, to))| from.by_kind() != to.by_kind()) {
                forward.push(((old.name.as_str(), number, to.replicas.as_slice()), to.observers));
                back.push(((old.name.as_str(), number, from.replicas.as_slice()), from.observers));
                self.out.moved_replicas += to.replicas.iter().filter(|id| !from.replicas.contains(id)).count() as u64;
                doubtful
                    .extend(from.replicas.iter().filter(|id| kafka.broker(**id).is_none()).chain(&from.out_of_sync));
                if from.is_offline {
                    self.hazard(
                        "An offline partition cannot be reassigned: restart one of its in-sync replicas first.",
                    );
                }
            }
        }

        self.leave_out_absent(&mut moving);
        self.note_unplanned(&moving);
        if forward.is_empty() {
            if !apply.is_empty() {
                self.step(Phase::Reassign, apply, undo);
            }
            return;
        }

        let cluster = self.before.0;
        let owner = if cluster.others.is_empty() { String::new() } else { format!("{}-", cluster.cluster_name) };
        let [plan, rollback] = [PLAN, ROLLBACK].map(|name| self.unused_name(format!("{owner}{name}")));
        for (commands, file) in [(&mut apply, &plan), (&mut undo, &rollback)] {
            commands.extend([self.tools.reassign(file), self.tools.await_reassignment(file, forward.len())]);
        }
        self.step(Phase::Reassign, apply, undo);
        let plans = [(plan, forward), (rollback, back)];
        self.out.plans.extend(plans.map(|(file, moves)| (file, plan_with_observers(moves, "\n"))));

        self.hazard(format!(
            "The reassignment ends only if its throttle, {} MB/s per broker, exceeds the moved partitions' write rate.",
            THROTTLE / 1_000_000
        ));
        if !doubtful.is_empty() {
            let ids: Vec<String> = doubtful.iter().map(ToString::to_string).collect();
            self.hazard(format!(
                "kafka-reassign-partitions.sh refuses a plan that names a broker that is down, and cannot throttle \
                 one. Restart it first, or omit --throttle if the plan removes it. Check these brokers: {}.",
                ids.join(", ")
            ));
        }
    }

    /// Returns the commands that give topics their new placement constraints, and those that restore the old ones.
    /// Either must precede its reassignment, which Confluent Server checks against the constraints.
    fn change_constraints(&mut self, moving: &BTreeSet<&str>) -> [Vec<String>; 2] {
        let [mut new_values, mut old_values]: [BTreeMap<Option<&String>, Vec<&str>>; 2] = Default::default();
        for (old, new) in self.before.1.topics.iter().zip(&self.after.1.topics) {
            let (from, to) = (old.properties.get(CONSTRAINTS), new.properties.get(CONSTRAINTS));
            if from != to && moving.contains(old.name.as_str()) {
                new_values.entry(to).or_default().push(&old.name);
                old_values.entry(from).or_default().push(&old.name);
            }
        }

        [("placement", new_values), ("rollback-placement", old_values)].map(|(stem, values)| {
            let mut commands = Vec::new();
            for (number, (json, topics)) in (1..).zip(values) {
                let file = json.map(|json| (format!("{stem}-{number}.json"), format!("{json}\n")));
                commands.push(self.tools.set_constraints(&topics, file.as_ref().map(|(name, _)| name.as_str())));
                self.out.plans.extend(file);
            }
            commands
        })
    }

    /// Removes the internal topics that a listing lacks. Kafka will create them from the brokers' properties.
    fn leave_out_absent(&mut self, unplanned: &mut BTreeSet<&str>) {
        let census = self.before.1;
        let has_file = self.origin.files().iter().any(|file| file.kind == Some(Kind::Topics) && !file.is_yaml);
        let is_listed = census.topics.iter().any(|topic| !topic.placement.is_empty());
        if !is_listed || !has_file && !census.reading.is_live {
            return;
        }

        for name in Vec::from_iter(unplanned.extract_if(.., |name| CensusTopic::is_internal(name))) {
            if !census.reading.is_live {
                self.hazard(format!(
                    "The listing has no {name}. If a filter left it out, it needs a reassignment too."
                ));
            }
        }
    }

    fn note_unplanned(&mut self, topics: &BTreeSet<&str>) {
        if topics.is_empty() {
            return;
        }

        let mut names = topics.iter().copied().take(MAX_NAMES).collect::<Vec<_>>().join(", ");
        if topics.len() > MAX_NAMES {
            names += &format!(" and {} more", topics.len() - MAX_NAMES);
        }
        self.note(format!(
            "{names}: existing partitions keep their replicas until they are reassigned; pass the output of \
             `kafka-topics.sh --describe` to get the plan"
        ));
        if self.steps.iter().any(|step| step.phase == Phase::Tighten) {
            self.urgent_hazard(
                "Reassign before you raise min.insync.replicas: a partition with too few replicas refuses writes.",
            );
        }
    }
}
