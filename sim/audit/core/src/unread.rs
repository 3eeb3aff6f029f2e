//! Values for the parts of an input that could not be read.
//!
//! `--set KEY=VALUE` asks "what if", and replaces every value. `--set KEY@FILE:LINE=VALUE` is a *fill*: it says what one
//! unread place holds, and never improves a value that was read.

use std::collections::{BTreeMap, BTreeSet};
use std::path::{Component, Path};

use faultline_report::text::command::quoted;
use faultline_scenario::Scenario;
use faultline_scenario::census::{self, ACKS, Census, CensusTopic, Fact, Origin, REPLICATION_FACTOR, Unread};
use faultline_types::kafka::config::Acks;
use faultline_types::kafka::dynamic_config::{MIN_ISR, Properties, UNCLEAN_ELECTION};
use faultline_types::options::OptionValue as _;

use crate::topic_fills::{self, STAND_IN, TopicFill};

/// A key of `--set` with its value.
type Pair = (String, String);

/// Returns the instructions that settle all these parts, each once.
pub fn remedies(all: &[Unread]) -> Vec<String> {
    let (unknown, others): (Vec<Unread>, Vec<Unread>) = all.iter().cloned().partition(is_unknown);
    let mut flags = Vec::new();
    for unread in &unknown {
        for key in unread.worst.keys() {
            let value = if key.ends_with(UNCLEAN_ELECTION) { "true|false" } else { "N" };
            flags.push(format!("--set {}={value}", quoted([format!("{key}@{}", unread.place)])));
        }
    }

    let mut remedies = Unread::remedies(&others);
    if !flags.is_empty() {
        let values = if flags.len() == 1 { "value" } else { "values" };
        remedies.insert(0, format!("Give the {values} with {}.", flags.join(" ")));
    }
    remedies
}

/// Returns whether a part lacks a value. The others have one, and their remedy asks whether it applies.
fn is_unknown(unread: &Unread) -> bool {
    unread.remedy.is_empty()
}

/// Returns the value of each setting with the highest rank, or with the lowest if `sign` is negative.
pub fn extreme<'a>(all: impl Iterator<Item = &'a Properties>, sign: i64) -> Properties {
    let mut chosen = Properties::new();
    for (key, value) in all.flatten() {
        if chosen.get(key).is_none_or(|known| sign * rank(key, value) > sign * rank(key, known)) {
            chosen.insert(key.clone(), value.clone());
        }
    }
    chosen
}

pub(crate) fn rank(key: &str, value: &str) -> i64 {
    match Fact::of_setting(key) {
        Some(Fact::Acks) if value == "0" => -1,
        fact => fact.map_or(0, |fact| fact.rank(value)),
    }
}

/// Returns the settings with which a campaign does not fail merely because something is unread.
pub fn favourable(cluster: &Scenario, census: &Census) -> Vec<Pair> {
    let mut settings = Vec::new();
    for (key, mut value) in extreme(census.unread.iter().map(|unread| &unread.best), 1) {
        // A campaign combines failures, so a minimum of 1 loses records. With 2, three replicas still have one to spare.
        if key.ends_with(MIN_ISR) && value == "1" && cluster.cluster.kafka.brokers.len() > 2 {
            value = "2".to_owned();
        }
        if key == REPLICATION_FACTOR {
            settings.extend(changes(cluster, census, &key, &value, true));
        } else {
            settings.push((key, value));
        }
    }
    settings
}

/// Checks the form of a fill.
///
/// # Errors
/// The key is no deciding setting, the place is missing, or the value is invalid.
pub fn check_fill((target, value): &Pair) -> Result<(), String> {
    let fact = target.split_once('@').filter(|(_, place)| !place.is_empty()).and_then(|(key, _)| Fact::of_setting(key));
    let (is_valid, expected) = match fact {
        None => (false, "KEY@FILE:LINE with a replication factor, a min ISR, unclean election or acks"),
        Some(Fact::Acks) => (Acks::parse(value).is_ok(), "0, 1 or all"),
        Some(Fact::UncleanElection) => (value.parse::<bool>().is_ok(), "true or false"),
        Some(_) => (value.parse::<u16>().is_ok_and(|number| number > 0), "a number above 0"),
    };
    if is_valid { Ok(()) } else { Err(format!("{target}={value}: expected {expected}")) }
}

/// Applies fills, and returns a warning for each that has no effect.
///
/// # Errors
/// A value does not fit the cluster.
pub fn fill(scenario: &mut Scenario, censuses: &mut [Census], fills: &[Pair]) -> Result<Vec<String>, String> {
    // A typed fill follows that of the project file, and replaces it.
    let fills = BTreeMap::from_iter(fills.iter().cloned());
    let mut unused = BTreeSet::from_iter(fills.keys());
    let mut settings = Vec::new();
    let mut of_topics = Vec::new();
    for (id, census) in scenario.cluster_ids().zip(&mut *censuses) {
        let cluster = scenario.seen_from(id);
        let mut given = Vec::new();
        let mut improvable = BTreeSet::new();
        let mut of_any_topic = BTreeSet::new();
        for (target, value) in &fills {
            let Some((key, place)) = target.split_once('@') else { continue };
            for unread in census.unread.iter_mut().filter(|unread| is_at(unread, place)) {
                let mut open = unread.worst.iter().chain(&unread.best);
                let Some((key, stated)) = open.find(|(own, _)| plain(own) == plain(key)) else { continue };
                if !is_unknown(unread) && rank(key, value) > rank(key, stated) {
                    continue;
                }

                let key = key.clone();
                unread.worst.remove(&key);
                if unread.best.remove(&key).is_some() {
                    improvable.insert(key.clone());
                }
                unused.remove(target);
                if let Some(fill) = TopicFill::of(&cluster, unread, &key, value) {
                    of_topics.push(fill);
                    continue;
                }

                if key != REPLICATION_FACTOR || !unread.problem.contains("`default.replication.factor`") {
                    of_any_topic.insert(key.clone());
                }
                given.push(Properties::from_iter([(key, value.clone())]));
            }
        }

        for (key, value) in extreme(given.iter(), -1) {
            // No other place can make up for this one any more.
            for unread in &mut census.unread {
                unread.best.retain(|own, best| *own != key || rank(own, best) <= rank(own, &value));
            }
            let prefix = if scenario.others.is_empty() { String::new() } else { format!("{}.", cluster.cluster_name) };
            let mut reached = census.clone();
            if !of_any_topic.contains(&key) {
                // The brokers' default does not reach a topic that has a factor of its own.
                let default = values(&cluster, &key).into_iter().next();
                reached.topics.retain(|topic| topic.placement.is_empty() && of_topic(topic, &key) == default);
            }
            for (key, value) in changes(&cluster, &reached, &key, &value, improvable.contains(&key)) {
                settings.push((format!("{prefix}{key}"), value));
            }
        }
        census.unread.retain(Unread::is_open);
    }

    // An ordinary setting settles its key in every place.
    let open = Vec::from_iter(censuses.iter().map(|census| census.unread.clone()));
    *scenario = census::with_settings(scenario, censuses, &settings)?;
    topic_fills::apply(of_topics, scenario, censuses)?;
    for (census, unread) in censuses.iter_mut().zip(open) {
        census.unread = unread;
    }
    Ok(unused
        .into_iter()
        .map(|target| format!("--set {target} has no effect, since that value is not unknown"))
        .collect())
}

/// Returns whether a part is at `FILE:LINE`, or anywhere in `FILE`.
fn is_at(unread: &Unread, place: &str) -> bool {
    fn steps(path: &str) -> impl Iterator<Item = Component<'_>> {
        Path::new(path).components().filter(|step| *step != Component::CurDir)
    }
    let file = unread.place.rsplit_once(':').map_or(&*unread.place, |(file, _)| file);
    steps(place).eq(steps(&unread.place)) || steps(place).eq(steps(file))
}

fn plain(key: &str) -> &str {
    key.strip_prefix("broker.").or(key.strip_prefix("producer.")).unwrap_or(key)
}

/// Returns the settings that give one more broker, topic or producer a value. `can_improve` says that the worst present
/// value only stands in for it.
fn changes(cluster: &Scenario, census: &Census, key: &str, value: &str, can_improve: bool) -> Vec<Pair> {
    let property = key.strip_prefix("topic.").unwrap_or(plain(key));
    let is_worse = |than: &str| rank(key, value) < rank(key, than);
    let is_of_topics = key == REPLICATION_FACTOR || key.starts_with("topic.") && property == MIN_ISR;
    let defaults = values(cluster, property);

    if is_of_topics && !cluster.workload.named_topics.is_empty() {
        let mut settings = Vec::new();
        for topic in census.topics.iter().filter(|topic| !CensusTopic::is_internal(&topic.name)) {
            let Some(own) = of_topic(topic, property).or(defaults.first().cloned()) else { continue };
            let inherits = topic.placement.is_empty() && defaults.first() == Some(&own);
            if is_worse(&own) || can_improve && inherits && !topic.name.starts_with(STAND_IN) {
                settings.push((format!("topic.{}.{property}", topic.name), value.to_owned()));
            }
        }
        return settings;
    }

    let key = if key == UNCLEAN_ELECTION { format!("broker.{key}") } else { key.to_owned() };
    match defaults.get(usize::from(can_improve)) {
        Some(read) if !is_worse(read) && can_improve => vec![(key, read.clone())],
        Some(read) if !is_worse(read) => Vec::new(),
        _ => vec![(key, value.to_owned())],
    }
}

/// Returns the distinct values of a property among the producers or the brokers, the worst first.
pub(crate) fn values(cluster: &Scenario, property: &str) -> Vec<String> {
    let mut all = Vec::new();
    if property == ACKS {
        all.extend(cluster.workload.producers.iter().map(|entry| entry.config.acks.show()));
    }
    let option = if property == REPLICATION_FACTOR { "default.replication.factor" } else { property };
    for broker in &cluster.cluster.kafka.brokers {
        all.extend(broker.config.values().into_iter().filter(|(key, _)| *key == option).map(|(_, value)| value));
    }
    all.sort_by_key(|value| rank(property, value));
    all.dedup();
    all
}

pub(crate) fn of_topic(topic: &CensusTopic, property: &str) -> Option<String> {
    match property {
        REPLICATION_FACTOR => Some(topic.replication_factor.to_string()),
        _ => topic.properties.get(property).cloned(),
    }
}

/// Returns a sentence on the worst value in the user's files that an override replaces with a better one.
pub fn hidden(cluster: &Scenario, census: &Census, (key, value): &Pair) -> Option<String> {
    let fact = Fact::of_setting(key)?;
    let own_key = plain(key.strip_prefix(&format!("{}.", cluster.cluster_name)).unwrap_or(key));
    let property = own_key.strip_prefix("topic.").unwrap_or(own_key);
    let mut found = Vec::new();
    let mut has_stand_in = false;
    for unread in &census.unread {
        has_stand_in |= is_unknown(unread) && unread.best.keys().any(|open| plain(open) == own_key);
        let stated = unread.worst.iter().filter(|(open, _)| !is_unknown(unread) && plain(open) == own_key);
        found.extend(stated.map(|(_, value)| (value.clone(), unread.place.clone())));
    }

    let has_topics = !cluster.workload.named_topics.is_empty();
    if has_topics && !has_stand_in && !key.starts_with("broker.") {
        for topic in census.topics.iter().filter(|topic| !CensusTopic::is_internal(&topic.name)) {
            let own = of_topic(topic, property.strip_prefix(&format!("{}.", topic.name)).unwrap_or(property));
            found.extend(own.map(|value| (value, format!("the topic {}", topic.name))));
        }
    }

    let place = match census.origins.get(&fact) {
        _ if has_stand_in || has_topics && property == REPLICATION_FACTOR => None,
        // The origin of the replication factor is that of the user's topics.
        _ if fact == Fact::ReplicationFactor && property != REPLICATION_FACTOR => Some("the brokers".to_owned()),
        Some(Origin::Read(place)) => Some(place.clone()),
        _ => None,
    };
    found.extend(values(cluster, property).into_iter().next().zip(place));

    found.retain(|(own, _)| rank(key, own) < rank(key, value));
    let (worst, place) = found.into_iter().min_by_key(|(own, _)| rank(key, own))?;
    Some(format!("--set {key}={value} hides the worse value {worst} of {place}."))
}
