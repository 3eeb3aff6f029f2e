//! Settings in which several scenarios differ.

use std::collections::{BTreeMap, BTreeSet};

use super::layout::KNOWN_BUGS;
use super::{options, topics};
use crate::scenario::Scenario;

/// Largest number of topics for which the same difference is listed one by one.
const MAX_TOPICS: usize = 3;

/// A setting that does not have the same value in all scenarios.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Difference {
    /// Key, as in [`Scenario::setting_values`].
    pub key: String,
    /// Value in each scenario; `None` where the scenario has no such setting or leaves it unset.
    pub values: Vec<Option<String>>,
}

/// Returns every setting that differs between `scenarios`, ordered by key.
///
/// If only some scenarios have a kind of process, such as ZooKeeper servers, its options are listed only where they
/// differ from their defaults: the `mode` and `layout.` entries already show that the process is missing. The
/// `known.bugs` entry omits bugs that all scenarios share. A difference that many topics have in common is listed once,
/// as in `topic.retention.ms (12 topics)`.
pub fn differences(scenarios: &[&Scenario]) -> Vec<Difference> {
    let all: Vec<BTreeMap<String, String>> = scenarios.iter().map(|scenario| scenario.setting_values()).collect();
    let keys: BTreeSet<&String> = all.iter().flat_map(BTreeMap::keys).collect();
    let difference = |key: &String| {
        let mut values: Vec<Option<String>> = all.iter().map(|values| values.get(key).cloned()).collect();
        if values.contains(&None) && values.iter().flatten().all(|value| options::is_default(key, value)) {
            return None;
        }
        if key.ends_with(KNOWN_BUGS) {
            values = without_common_items(&values);
        }
        let values: Vec<_> = values.into_iter().map(|value| value.filter(|value| !value.is_empty())).collect();
        values.iter().any(|value| *value != values[0]).then(|| Difference { key: key.clone(), values })
    };
    with_topics_merged(keys.into_iter().filter_map(difference).collect())
}

fn with_topics_merged(all: Vec<Difference>) -> Vec<Difference> {
    let group = |it: &Difference| Some((topics::without_name(&it.key)?, it.values.clone()));
    let mut counts = BTreeMap::new();
    all.iter().filter_map(group).for_each(|group| *counts.entry(group).or_insert(0_usize) += 1);
    counts.retain(|_, count| *count > MAX_TOPICS);
    let mut merged: Vec<_> =
        all.into_iter().filter(|it| group(it).is_none_or(|it| !counts.contains_key(&it))).collect();
    let once = |((key, values), count)| Difference { key: format!("{key} ({count} topics)"), values };
    merged.extend(counts.into_iter().map(once));
    merged.sort_by(|a, b| a.key.cmp(&b.key));
    merged
}

fn without_common_items(lists: &[Option<String>]) -> Vec<Option<String>> {
    let lists: Vec<Vec<&str>> = lists.iter().map(|list| list.iter().flat_map(|it| it.split(", ")).collect()).collect();
    let is_common = |item: &str| lists.iter().all(|list| list.contains(&item));
    let own = |list: &Vec<&str>| list.iter().copied().filter(|item| !is_common(item)).collect::<Vec<_>>().join(", ");
    lists.iter().map(own).map(Some).collect()
}
