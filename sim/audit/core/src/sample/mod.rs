//! A small scenario with representatives of every class, so that an audit's cost does not grow with the cluster.

mod brokers;
mod clients;
mod light;
mod state;

use std::collections::{BTreeMap, BTreeSet};

use faultline_analysis::released;
use faultline_scenario::census::CensusTopic;
use faultline_scenario::not_simulated::CONSTRAINTS;
use faultline_scenario::start::logs::{self, Estimate};
use faultline_scenario::workload::TopicSpec;
use faultline_scenario::{Scenario, placement, start};
use faultline_types::id::{BrokerId, Topic, TopicPartition};
use faultline_types::kafka::constraints::Constraints;
use faultline_types::kafka::dynamic_config::{MIN_ISR, Properties};

pub use self::light::{light_load, with_fewer_brokers};
use super::Goal;
use super::analysis::Analysis;
use super::classes::{Member, Shape};
use super::failure::{self, Failure, Kind};
use super::layout::Layout;
use super::subject::{OFFSETS, Role, Subject, TRANSACTIONS};

/// Number of partitions up to which all of a cluster's own are simulated.
const SMALL: usize = 40;
/// Number of partitions that the coordinators' topics get. Their classes have representatives of their own.
const COORDINATOR_PARTITIONS: u32 = 3;
/// Prefix of an ordinary topic that has the placement of one of Kafka's own, which a scenario cannot assign.
pub const STAND_IN: &str = "stand-in.";

/// Returns the name from which a sample derives that of a topic. It may add [`STAND_IN`], and a suffix for a partition
/// (`.p3`, `.like-p3`) or for a number of replicas and observers (`.rf2`, `.rf4.o1`).
pub(crate) fn real_topic(sampled: &str) -> &str {
    let mut name = sampled.strip_prefix(STAND_IN).unwrap_or(sampled);
    for marks in [&[".o"][..], &[".rf", ".like-p", ".p"]] {
        let stem = name.trim_end_matches(|c: char| c.is_ascii_digit());
        if let Some(real) = marks.iter().find_map(|mark| stem.strip_suffix(mark)).filter(|_| stem != name) {
            name = real;
        }
    }
    name
}

/// The simulated part of a cluster.
#[derive(Clone, Debug)]
pub struct Sample {
    /// The cluster with the representatives as its topics.
    pub scenario: Scenario,
    /// The class of each simulated partition.
    pub classes: BTreeMap<TopicPartition, usize>,
    /// The real names of the partitions that have another number here.
    real_names: BTreeMap<String, String>,
}

/// A member with the index of its class.
type Representative = (usize, Member);

/// The arrangement of a topic's representatives.
#[derive(Clone, Copy, PartialEq, Eq)]
enum Numbering {
    /// In the order of [`alternating`]. Reports translate their names.
    Alternating,
    /// Under their real numbers. Partition 17 of `orders` becomes the topic `orders.p17` if lower ones are left out.
    Real,
}

impl Sample {
    /// Builds the sample of a cluster, in its current state.
    pub fn of(subject: &Subject, analysis: &Analysis) -> Self {
        let mut sample = Self::around(subject, analysis, &BTreeSet::new());
        // The failure of one broker stands for that of any, so each gets the data of the fullest.
        let real = logs::active_segments(&subject.scenario, &subject.census, Estimate::Even);
        if let Some(fullest) = real.values().max_by_key(|own| logs::total(own)) {
            let brokers = sample.scenario.cluster.kafka.brokers.iter();
            let all = brokers.map(|broker| (broker.id, fullest.clone())).collect();
            logs::preserve(&mut sample.scenario, &all);
        }
        sample
    }

    /// Like [`Self::of`], and keeps these brokers, with a representative of each role that they have in each class.
    pub(super) fn around(subject: &Subject, analysis: &Analysis, targets: &BTreeSet<BrokerId>) -> Self {
        let mut chosen = representatives(subject, analysis, targets);
        let real = chosen.clone();
        let mut scenario = brokers::reduce(subject, analysis, &mut chosen, targets);
        state::assign(subject, analysis, &real, &mut chosen);
        // Stand-ins have the real placement. The constraints' racks may have too few brokers here.
        placement::clear_defaults(&mut scenario);
        brokers::spread_leaders(subject, analysis, &scenario, &mut chosen, targets);

        let mut sample = Self { scenario, classes: BTreeMap::new(), real_names: BTreeMap::new() };
        if chosen.is_empty() {
            // No partition works, so only the servers are left to simulate.
            start::clear(&mut sample.scenario);
            sample.scenario.limit_topics(1, 2);
            return sample;
        }

        sample.configure_coordinators(subject);
        let origins = sample.set_topics(subject, analysis, chosen, Numbering::Alternating);
        clients::adapt(&mut sample.scenario, subject, &origins);
        start::refit(&mut sample.scenario);
        sample
    }

    /// Returns the standard failures.
    pub fn failures(&self, subject: &Subject, goal: &Goal) -> Vec<Failure> {
        let mut failures = failure::standard(&self.scenario, goal.max_outage);
        failures.retain(|failure| !subject.relies_on_mirror || failure.kind != Kind::SiteLost);
        failures.retain(|failure| !subject.is_goal_only || goal.survive.contains(&failure.kind));
        for failure in &mut failures {
            failure.scenario.expect.known_breaches.clone_from(&subject.scenario.expect.known_breaches);
        }
        failures
    }

    /// Returns whether an ordinary topic represents one of Kafka's own.
    pub fn has_stand_in(&self) -> bool {
        self.scenario.workload.named_topics.iter().any(|topic| topic.name.starts_with(STAND_IN))
    }

    /// Replaces the names of simulated partitions with those of the partitions that they represent.
    pub(super) fn translate(&self, text: &str) -> String {
        released::rename(text, |word| self.real_names.get(word).cloned())
    }

    /// Gives the topics that the brokers create the replication factor and min ISR of the real ones.
    fn configure_coordinators(&mut self, subject: &Subject) {
        // Stand-ins have the real replicas.
        start::coordinators::clear(&mut self.scenario);
        let layout = Layout::of(&self.scenario);
        let kafka = &mut self.scenario.cluster.kafka;
        let count = kafka.initial_brokers().count() as u32;
        let is_strict = kafka.has_strict_min_isr();

        // A topic that can never be written to is a weakness. The run still needs one that can.
        let sizes = |name, is_capped_anyway: bool| {
            let topic = subject.topic(name)?;
            let factor = u32::from(topic.replication_factor).clamp(1, count);
            let min_isr = subject.min_isr(topic) as u32;
            // The brokers might place it worse than the real one is placed. More replicas make up for that.
            let is_enough = |more: &u32| layout.always_spreads(*more as usize, min_isr as usize);
            let is_placeable = layout.can_spread(factor as usize, min_isr as usize);
            let factor = if is_placeable { (factor..=count).find(is_enough).unwrap_or(factor) } else { factor };
            Some((factor, if is_capped_anyway { min_isr } else { min_isr.min(factor) }))
        };

        for config in kafka.brokers.iter_mut().map(|broker| &mut broker.config) {
            config.offsets_topic_num_partitions = config.offsets_topic_num_partitions.min(COORDINATOR_PARTITIONS);
            if let Some(sizes) = sizes(OFFSETS, is_strict) {
                (config.offsets_topic_replication_factor, config.min_insync_replicas) = sizes;
            }
            if let Some(sizes) = sizes(TRANSACTIONS, false) {
                (config.transaction_state_log_replication_factor, config.transaction_state_log_min_isr) = sizes;
                config.transaction_state_log_num_partitions = COORDINATOR_PARTITIONS;
            }
        }
    }

    /// Returns a real topic's properties, with the constraints and min ISR that fit its representatives.
    fn topic_properties(
        &self,
        subject: &Subject,
        real: &CensusTopic,
        shape: &Shape,
        (factor, observers): (usize, usize),
        numbering: Numbering,
    ) -> Properties {
        let mut properties = real.properties.clone();
        let own = properties.get(CONSTRAINTS).and_then(|text| Constraints::parse(text).ok());
        if own.is_none_or(|own| (own.factor(), own.observer_count()) != (factor, observers)) {
            properties.remove(CONSTRAINTS);
            if let Some((policy, _)) = shape.promotion {
                let constraints = Constraints::of_counts(factor - observers, observers, policy);
                properties.insert(CONSTRAINTS.to_owned(), constraints.to_json());
            }
        }

        let min_isr = shape.min_isr.min(factor);
        let default = |scenario: &Scenario| scenario.cluster.kafka.min_isr(factor as u32) as usize;
        // A campaign's run may be repeated on the real brokers, which keep their own default.
        let has_other_default = numbering == Numbering::Real && default(&self.scenario) != default(&subject.scenario);
        if properties.contains_key(MIN_ISR) || default(&self.scenario) != min_isr || has_other_default {
            properties.insert(MIN_ISR.to_owned(), min_isr.to_string());
        }
        properties
    }

    /// Replaces the topics. Returns the index in the census of each new one.
    fn set_topics(
        &mut self,
        subject: &Subject,
        analysis: &Analysis,
        chosen: Vec<Representative>,
        numbering: Numbering,
    ) -> Vec<usize> {
        // All partitions of a scenario's topic have equally many replicas of each kind.
        let mut groups: BTreeMap<_, Vec<Representative>> = BTreeMap::new();
        let mut own_numbers = BTreeSet::new();
        for (class, member) in chosen {
            let counts = (member.replicas.len(), analysis.classes[class].shape.observer_count());
            let next = groups.get(&(member.topic, counts, None)).map_or(0, Vec::len);
            let apart = member.partition.filter(|number| numbering == Numbering::Real && *number != next);
            if apart.is_none() {
                own_numbers.insert((member.topic, next));
            }
            groups.entry((member.topic, counts, apart)).or_default().push((class, member));
        }

        let mut origins = Vec::new();
        let mut topics = Vec::new();
        let mut state = start::clear(&mut self.scenario).unwrap_or_default();
        state.partitions.clear();
        // A group's lag would count as the delay of every failure, and a stopped group would hide that delay.
        state.groups.clear();

        for ((origin, (factor, observers), apart), members) in groups {
            let members = if numbering == Numbering::Alternating { alternating(members, analysis) } else { members };
            let real = &subject.census.topics[origin];
            let prefix = if Role::of(real) == Role::Data { "" } else { STAND_IN };
            let suffix = match apart {
                // Only the copies that give a broker a leadership repeat a number.
                Some(number) if members.len() > 1 || own_numbers.contains(&(origin, number)) => {
                    format!(".like-p{number}")
                }
                Some(number) => format!(".p{number}"),
                None if origins.last() == Some(&origin) && observers > 0 => format!(".rf{factor}.o{observers}"),
                None if origins.last() == Some(&origin) => format!(".rf{factor}"),
                None => String::new(),
            };
            let name = format!("{prefix}{}{suffix}", real.name);

            for (partition, (class, member)) in (0..).zip(&members) {
                self.classes.insert(TopicPartition { topic: Topic(topics.len() as u16), partition }, *class);
                if let Some(own) = &member.start {
                    state.partitions.entry(name.clone()).or_default().insert(partition, (**own).clone());
                }
                if let Some(number) = member.partition {
                    self.real_names.insert(format!("{name}-{partition}"), format!("{prefix}{}-{number}", real.name));
                }
            }

            let shape = &analysis.classes[members[0].0].shape;
            let properties = self.topic_properties(subject, real, shape, (factor, observers), numbering);
            let assignment: Vec<_> = members.into_iter().map(|(_, member)| member.replicas).collect();
            let partitions = assignment.len() as u16;
            topics.push(TopicSpec { name, partitions, replication_factor: factor as u16, assignment, properties });
            origins.push(origin);
        }

        self.scenario.workload.set_topics(topics);
        self.scenario.workload.auto_create_topics = false;
        start::set(&mut self.scenario, state);
        origins
    }
}

/// Orders a topic's partitions so that the sites of their leaders take turns. Each member of a group then reads from
/// several sites, as with many partitions, and keeps a connection through which to find the new leaders.
fn alternating(members: Vec<Representative>, analysis: &Analysis) -> Vec<Representative> {
    let site = |(_, member): &Representative| analysis.layout.brokers[&member.replicas[0]];
    let mut by_site: Vec<Vec<Representative>> = Vec::new();
    for member in members {
        match by_site.iter_mut().find(|led| site(&led[0]) == site(&member)) {
            Some(led) => led.push(member),
            None => by_site.push(vec![member]),
        }
    }

    // A site that leads fewer partitions repeats them.
    let rounds = by_site.iter().map(Vec::len).max().unwrap_or(0);
    (0..rounds).flat_map(|round| by_site.iter().map(move |led| led[round % led.len()].clone())).collect()
}

/// Chooses from each class one partition for each site that leads any, one for each current state and role of the
/// `targets`, and the topics that clients depend on.
fn representatives(subject: &Subject, analysis: &Analysis, targets: &BTreeSet<BrokerId>) -> Vec<Representative> {
    let topics = &subject.census.topics;
    let is_data = |member: &Member| Role::of(&topics[member.topic]) == Role::Data;
    let working = analysis.classes.iter().enumerate().filter(|(_, class)| class.shape.works());
    let mut all: Vec<(usize, &Member)> =
        working.flat_map(|(at, class)| class.members.iter().map(move |member| (at, member))).collect();
    all.sort_by_key(|(_, member)| (!is_data(member), member.topic, member.partition));

    let is_small = all.iter().filter(|(_, member)| is_data(member)).count() <= SMALL;
    let mut wanted = clients::needed_topics(subject);
    let mut leaders = BTreeSet::new();
    let mut classes = BTreeSet::new();
    all.retain(|(class, member)| {
        let is_new_class = classes.insert((*class, state::signature(subject, analysis, (*class, member), targets)));
        let is_new_leader = leaders.insert((*class, analysis.layout.brokers[&member.replicas[0]]));
        wanted.remove(&topics[member.topic].name) || is_new_class || is_data(member) && (is_small || is_new_leader)
    });
    all.into_iter().map(|(class, member)| (class, member.clone())).collect()
}

#[test]
fn a_sampled_topic_leads_back_to_its_real_one() {
    for suffix in ["", ".p3", ".like-p12", ".rf2", ".rf4.o1"] {
        assert_eq!(real_topic(&format!("orders.v2{suffix}")), "orders.v2");
        assert_eq!(real_topic(&format!("{STAND_IN}__consumer_offsets{suffix}")), "__consumer_offsets");
    }
}
