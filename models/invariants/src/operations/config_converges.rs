//! O-CONFIG-CONVERGES: after recovery, every broker has applied the stored dynamic properties of the cluster, of
//! itself and of the existing topics.

use std::collections::BTreeSet;

use faultline_types::id::TopicPartition;
use faultline_types::kafka::dynamic_config::{DynamicConfigs, Resource};
use faultline_types::time::Instant;

use crate::format;
use crate::views::Views;

pub(crate) const SOURCE: &str = "KIP-226";

/// Returns the first broker and property that differ from the stored configuration, which last changed at `changed`.
pub(crate) fn oldest(changed: Instant, views: Views<'_>) -> Option<(Instant, String)> {
    let stored = views.store.configs();
    let brokers = views.roster.brokers.iter().filter(|(_, process)| views.roster.wanted(*process));
    brokers.into_iter().find_map(|(id, process)| {
        let applied = views.settings.applied(*process)?;
        let matters = |resource: Resource| match resource {
            Resource::Cluster => true,
            Resource::Broker(broker) => broker == *id,
            Resource::Topic(topic) => {
                let first = views.roster.partition(TopicPartition { topic, partition: 0 });
                first.is_some_and(|first| views.store.is_live(first))
            }
        };
        let properties: BTreeSet<_> = names(stored).chain(names(applied)).filter(|(it, _)| matters(*it)).collect();
        let (resource, name) =
            properties.into_iter().find(|(it, name)| stored.get(*it, name) != applied.get(*it, name))?;
        let [applied, stored] = [applied, stored].map(|configs| format::or_none(configs.get(resource, name)));
        Some((changed, format!("broker {id} has {name}={applied} for {resource}, but {stored} is stored")))
    })
}

fn names(configs: &DynamicConfigs) -> impl Iterator<Item = (Resource, &str)> {
    configs.iter().flat_map(|(resource, properties)| properties.keys().map(move |name| (resource, name.as_str())))
}
