//! Fills for lines that configure one topic, in a cluster whose topics are declared.
//!
//! Such a line says nothing about the other topics. Its value goes to the declared topic that it names, or else to a
//! *stand-in*: a topic of its own, named after the line.

use faultline_scenario::Scenario;
use faultline_scenario::census::{self, Census, CensusTopic, REPLICATION_FACTOR, Unread};
use faultline_scenario::workload::TopicSpec;
use faultline_types::id::ClusterId;
use faultline_types::kafka::dynamic_config::MIN_ISR;

use crate::unread::{of_topic, rank, values};

/// The start of a stand-in's name.
pub(crate) const STAND_IN: &str = "topic-at-";
/// Most characters of a place in that name. Kafka allows 249 in all.
const MAX_PLACE: usize = 200;

/// A value that a line gives to one topic.
pub(crate) struct TopicFill {
    cluster: ClusterId,
    place: String,
    /// The declared topic that the line names, or its stand-in.
    topic: String,
    property: String,
    value: String,
}

impl TopicFill {
    /// Returns the fill, if the part is a line about one topic. A scenario file stores that only in the problem's text.
    pub(crate) fn of(cluster: &Scenario, part: &Unread, key: &str, value: &str) -> Option<Self> {
        // Without declared topics, the workload's own stand for that of the line.
        if cluster.workload.named_topics.is_empty() {
            return None;
        }

        let statement = part.problem.strip_prefix("this line sets ")?;
        let topic = match statement.split_once(" for the topic ") {
            Some((_, rest)) => rest.split([',', ' ']).next()?.to_owned(),
            None if statement.contains(" for a topic") => stand_in_name(&part.place),
            None => return None,
        };
        let property = key.strip_prefix("topic.").unwrap_or(key).to_owned();
        Some(Self { cluster: cluster.cluster_id, place: part.place.clone(), topic, property, value: value.to_owned() })
    }

    /// Applies the value, unless it is no worse than the present ones.
    fn apply(&self, scenario: &mut Scenario, censuses: &mut [Census]) -> Result<(), String> {
        let Some((_, census)) = scenario.cluster_ids().zip(&mut *censuses).find(|(id, _)| *id == self.cluster) else {
            return Ok(());
        };
        let mut cluster = scenario.seen_from(self.cluster);
        let default = values(&cluster, &self.property).into_iter().next();
        let is_better = |topic: &CensusTopic| {
            let own = of_topic(topic, &self.property).or_else(|| default.clone());
            own.is_none_or(|own| rank(&self.property, &own) > rank(&self.property, &self.value))
        };

        let known = census.topics.iter().find(|topic| topic.name == self.topic);
        if !known.map_or_else(|| user_topics(census).any(is_better), is_better) {
            return Ok(());
        }
        if known.is_none() {
            self.add_stand_in(&mut cluster, census);
        }

        let prefix = if scenario.others.is_empty() { String::new() } else { format!("{}.", cluster.cluster_name) };
        let setting = (format!("{prefix}topic.{}.{}", self.topic, self.property), self.value.clone());
        *scenario = census::with_settings(&cluster.seen_from(scenario.cluster_id), censuses, &[setting])?;
        Ok(())
    }

    /// Adds the stand-in. The line may be about any topic, and a command may span lines, so it gets the fewest replicas
    /// of all topics, and the highest minimum ISR of the other stand-ins.
    fn add_stand_in(&self, cluster: &mut Scenario, census: &mut Census) {
        let fewest = user_topics(census).map(|topic| topic.replication_factor).min();
        let replication_factor = fewest.unwrap_or(cluster.workload.replication_factor);
        let others = user_topics(census).filter(|topic| topic.name.starts_with(STAND_IN));
        let min_isr = others.filter_map(|topic| topic.properties.get(MIN_ISR)).min_by_key(|value| rank(MIN_ISR, value));

        let mut topics = cluster.workload.named_topics.clone();
        topics.push(TopicSpec {
            name: self.topic.clone(),
            partitions: 1,
            replication_factor,
            assignment: Vec::new(),
            properties: min_isr.map(|value| (MIN_ISR.to_owned(), value.clone())).into_iter().collect(),
        });
        cluster.workload.set_topics(topics);

        let factor = if self.property == REPLICATION_FACTOR {
            String::new()
        } else {
            format!(", with the lowest replication factor of any topic ({replication_factor})")
        };
        census.guess(format!("The topic of {} is audited as {}{factor}.", self.place, self.topic));
    }
}

/// Applies the fills.
///
/// # Errors
/// A value does not fit the cluster.
pub(crate) fn apply(mut fills: Vec<TopicFill>, scenario: &mut Scenario, censuses: &mut [Census]) -> Result<(), String> {
    // The factors come first, since the other stand-ins take the lowest.
    fills.sort_by_key(|fill| fill.property != REPLICATION_FACTOR);
    fills.iter().try_for_each(|fill| fill.apply(scenario, censuses))
}

fn user_topics(census: &Census) -> impl Iterator<Item = &CensusTopic> {
    census.topics.iter().filter(|topic| !CensusTopic::is_internal(&topic.name))
}

/// Returns a valid name for the topic of `FILE:LINE`, such as `topic-at-create.sh-4`.
fn stand_in_name(place: &str) -> String {
    let line = place.rsplit('/').next().unwrap_or(place);
    let valid = line.chars().take(MAX_PLACE).map(|c| if c.is_ascii_alphanumeric() || c == '.' { c } else { '-' });
    STAND_IN.chars().chain(valid).collect()
}
