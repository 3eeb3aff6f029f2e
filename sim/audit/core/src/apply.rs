//! Applies a change to a cluster's scenario and census.

use std::collections::{BTreeMap, BTreeSet};

use faultline_scenario::Scenario;
use faultline_scenario::bootstrap;
use faultline_scenario::census::{CensusPartition, CensusTopic};
use faultline_scenario::not_simulated::CONSTRAINTS;
use faultline_scenario::placement::UNKNOWN_CONSTRAINTS;
use faultline_scenario::start::coordinators;
use faultline_scenario::topology::SiteId;
use faultline_scenario::workload::TopicSpec;
use faultline_types::kafka::bootstrap::BootstrapList;
use faultline_types::kafka::constraints::Constraints;
use faultline_types::kafka::dynamic_config::MIN_ISR;

use super::change::{ASSIGNMENT, BOOTSTRAP, Change, FACTOR, ZOOKEEPER_CONNECT};
use super::classes::Loss;
use super::layout::Layout;
use super::placement::Placer;
use super::subject::{OFFSETS, Role, Subject};
use super::{Goal, servers};

impl Subject {
    /// Returns the cluster with the changes applied.
    ///
    /// # Errors
    /// The result would be invalid.
    pub(crate) fn with(&self, changes: &[Change], goal: &Goal) -> Result<Self, String> {
        let mut new = self.clone();
        for change in changes {
            new.apply(change, goal)?;
        }
        new.update_workload();

        // Parsing validates the changed scenario.
        new.scenario = Scenario::parse("", &new.scenario.to_yaml())
            .map_err(|errors| errors.iter().map(|error| error.message.as_str()).collect::<String>())?;
        Ok(new)
    }

    pub(super) fn apply(&mut self, change: &Change, goal: &Goal) -> Result<(), String> {
        match change {
            Change::Setting { key: BOOTSTRAP, .. } => self.extend_bootstrap_lists(),
            Change::Setting { key: ZOOKEEPER_CONNECT, .. } => {
                let cluster = &mut self.scenario.cluster;
                for broker in &mut cluster.kafka.brokers {
                    broker.zookeeper_connect = cluster.zookeeper.servers.iter().map(|server| server.sid).collect();
                }
            }
            Change::Setting { key, value } => {
                self.scenario = self.scenario.with_setting(key, value)?;
                let follows =
                    |topic: &&mut CensusTopic| topic.placement.is_empty() && Role::of(topic).factor_key() == *key;
                for topic in self.census.topics.iter_mut().filter(follows) {
                    topic.replication_factor = factor(value)?;
                }
            }
            Change::TopicSetting { topics, key, value } => {
                self.change_topics(&topics.iter().collect(), key, value, goal)?;
            }
            _ => servers::apply(change, &mut self.scenario)?,
        }
        Ok(())
    }

    fn change_topics(&mut self, names: &BTreeSet<&String>, key: &str, value: &str, goal: &Goal) -> Result<(), String> {
        let mut placer = Placer::new(self);
        let covers_sites = Loss::Site(SiteId(0)).is_covered(goal);
        let minimums: Vec<usize> = self.census.topics.iter().map(|topic| self.min_isr(topic)).collect();
        for (topic, min_isr) in
            self.census.topics.iter_mut().zip(minimums).filter(|(topic, _)| names.contains(&topic.name))
        {
            match key {
                FACTOR => topic.replication_factor = factor(value)?,
                ASSIGNMENT => {}
                CONSTRAINTS => {
                    let constraints = Constraints::parse(value)?;
                    topic.replication_factor = constraints.factor() as u16;
                    topic.properties.insert(key.to_owned(), value.to_owned());
                    for partition in &mut topic.placement {
                        let replicas =
                            placer.constrain(&partition.replicas, &constraints).ok_or("a rack has too few brokers")?;
                        *partition = CensusPartition {
                            observers: constraints.observer_count(),
                            ..partition.reassigned(replicas)
                        };
                    }
                    continue;
                }
                _ => {
                    topic.properties.insert(key.to_owned(), value.to_owned());
                    continue;
                }
            }

            // The new replicas ignore any constraints, so all of them are synchronous.
            topic.properties.remove(CONSTRAINTS);
            for partition in &mut topic.placement {
                partition.observers = 0;
                let factor = partition.replicas.len().max(topic.replication_factor.into());
                // A site may hold only as many replicas as the partition can lose without falling below its min ISR.
                let per_site = if covers_sites { factor.saturating_sub(min_isr).max(1) } else { factor };
                placer.place(&mut partition.replicas, factor, per_site);
            }
        }
        Ok(())
    }

    /// Adds a broker of every other site to the lists that name only one site.
    fn extend_bootstrap_lists(&mut self) {
        let layout = Layout::of(&self.scenario);
        let mut placer = Placer::new(self);
        for list in self.census.bootstrap.iter_mut().filter(|list| layout.count(&list.brokers).len() < 2) {
            let length = (list.brokers.len() + layout.sites.len() - 1).max(2);
            let old: BootstrapList = list.brokers.iter().copied().collect();
            placer.place(&mut list.brokers, length, length);
            for own in bootstrap::lists_mut(&mut self.scenario.workload).filter(|own| **own == old) {
                *own = list.brokers.iter().copied().collect();
            }
        }
    }

    /// Gives the scenario's topics the settings and replicas that the census has for them, where it can hold those.
    pub(super) fn update_workload(&mut self) {
        let real: BTreeMap<&str, &CensusTopic> =
            self.census.topics.iter().map(|topic| (topic.name.as_str(), topic)).collect();
        let mut topics = self.scenario.workload.named_topics.clone();
        for spec in &mut topics {
            let Some(real) = real.get(spec.name.as_str()) else { continue };
            let assignment = real
                .placement
                .iter()
                .take(spec.partitions.into())
                .map(|partition| partition.replicas.clone())
                .collect();
            let mut properties = real.properties.clone();
            properties.retain(|key, value| key != CONSTRAINTS || value != UNKNOWN_CONSTRAINTS);
            let new = TopicSpec { replication_factor: real.replication_factor, assignment, properties, ..spec.clone() };
            let unplaced = TopicSpec { assignment: Vec::new(), ..new.clone() };
            if let Some(valid) =
                [new, unplaced].into_iter().find(|candidate| candidate.check(&self.scenario.cluster.kafka).is_ok())
            {
                *spec = valid;
            }
        }

        if !topics.is_empty() {
            self.scenario.workload.set_topics(topics);
        }

        for topic in coordinators::TOPICS {
            let Some(real) = real.get(topic.name().as_str()).filter(|real| !real.placement.is_empty()) else {
                continue;
            };
            let assignment = real.placement.iter().map(|partition| partition.replicas.clone()).collect();
            coordinators::assign(&mut self.scenario, topic, assignment);
        }
        if let Some(min_isr) = real.get(OFFSETS).and_then(|real| real.properties.get(MIN_ISR)?.parse().ok()) {
            coordinators::set_offsets_min_isr(&mut self.scenario.cluster.kafka, Some(min_isr));
        }
    }
}

fn factor(value: &str) -> Result<u16, String> {
    value.parse().map_err(|_| format!("{value} is not a replication factor"))
}
