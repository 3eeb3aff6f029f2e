//! Parser for the `mirrors:` section.

use faultline_types::id::{ClusterId, Topic};
use faultline_types::kafka::connect::{MOST_PARTITIONS, MirrorConfig};
use faultline_types::kafka::kraft::rules::KraftRelease;

use super::cluster::{apply_named, host_of};
use super::fields::{Item, unknown};
use crate::mirror::{LagBound, MAX_WORKERS, Mirror, offset_syncs};
use crate::not_simulated::first_few;
use crate::scenario::Scenario;

/// Values of the key `begins`, each with whether it puts the workers on standby.
pub(in crate::yaml) const START_MODES: &[(&str, bool)] = &[("at-once", false), ("by-hand", true)];

/// All flows between the clusters of `scenario`.
pub(super) fn read(item: &Item<'_>, scenario: &Scenario) -> Vec<Mirror> {
    let mut mirrors: Vec<Mirror> = Vec::new();
    for item in item.list() {
        let Some(mirror) = read_one(&item, scenario) else { continue };
        if mirrors.iter().any(|other| (other.from, other.to) == (mirror.from, mirror.to)) {
            let name = scenario.name_of_mirror(&mirror);
            item.error(format!("the mirror {name} is already defined; list all its worker hosts in one entry"));
        } else if mirrors.iter().any(|other| offset_syncs(other) == offset_syncs(&mirror)) {
            item.error("opposite mirrors with different values of `offset-syncs.topic.location` are not simulated");
        }
        mirrors.push(mirror);
    }
    mirrors
}

fn read_one(item: &Item<'_>, scenario: &Scenario) -> Option<Mirror> {
    let mut fields = item.fields();
    let from = fields.required("from").and_then(|name| cluster(&name, scenario));
    let to = fields.required("to").and_then(|name| cluster(&name, scenario));
    let workers = fields.required("hosts").map(|hosts| {
        let listed = hosts.list();
        if listed.is_empty() || listed.len() > MAX_WORKERS {
            hosts.error(format!("{} workers; expected 1 to {MAX_WORKERS}", listed.len()));
        }
        listed.iter().filter_map(|host| host_of(host, &scenario.topology)).collect()
    });
    let mut config = match fields.optional("client_version").and_then(|item| read_release(&item)) {
        Some(release) => {
            MirrorConfig { client_version: Some(release.to_string()), ..MirrorConfig::of_release(Some(release)) }
        }
        None => to.map_or_else(MirrorConfig::default, |to| scenario.mirror_defaults(to)),
    };
    if let Some(options) = fields.optional("options") {
        let known = MirrorConfig::table();
        let names: Vec<&str> = known.iter().map(|(name, _)| name.as_str()).collect();
        apply_named(&options, &names, |name, value| config.set(name, value));
    }
    let lag = fields.optional("lag").map_or_else(LagBound::default, |item| read_lag(&item));
    let stands_by = fields.optional("begins").and_then(|word| word.choice(START_MODES)).unwrap_or(false);
    fields.finish();
    let mirror = Mirror { from: from?, to: to?, workers: workers?, config, lag, stands_by };
    check(item, scenario, &mirror);
    Some(mirror)
}

fn cluster(item: &Item<'_>, scenario: &Scenario) -> Option<ClusterId> {
    let name = item.text("the name of a cluster")?;
    let found = scenario.cluster_ids().find(|id| scenario.name_of_cluster(*id) == Some(name));
    if found.is_none() {
        let names: Vec<&str> = scenario.cluster_ids().filter_map(|id| scenario.name_of_cluster(id)).collect();
        item.error(match names.iter().all(|name| name.is_empty()) {
            true => "a mirror needs two named clusters under `clusters`".to_owned(),
            false => unknown("cluster", name, &names),
        });
    }
    found
}

fn read_release(item: &Item<'_>) -> Option<KraftRelease> {
    let text = item.text("a Kafka version")?;
    KraftRelease::parse(text).map_err(|expected| item.error(format!("`{text}` is not valid; expected {expected}"))).ok()
}

fn read_lag(item: &Item<'_>) -> LagBound {
    let mut fields = item.fields();
    let records = fields.optional("records").and_then(|limit| limit.integer(0..=u64::MAX));
    let time = fields.optional("time").and_then(|longest| longest.positive_span());
    fields.finish();
    if records.is_none() && time.is_none() && item.report.is_clean() {
        item.error("expected `records`, `time`, or both");
    }
    LagBound { records, time }
}

/// Rejects mirrors that could never work.
fn check(item: &Item<'_>, scenario: &Scenario, mirror: &Mirror) {
    if mirror.from == mirror.to {
        return item.error("`from` and `to` are the same cluster");
    }
    let (source, target) = (scenario.seen_from(mirror.from), scenario.seen_from(mirror.to));
    for cluster in [&source, &target] {
        if !cluster.cluster.has_kafka() {
            return item.error(format!("cluster {} has no brokers", cluster.cluster_name));
        }
    }
    if source.workload.has_transactions() {
        let name = &source.cluster_name;
        return item.error(format!("cluster {name} has transactions, and mirroring them is not simulated"));
    }
    if mirror.from.max(mirror.to).0 >= Topic::MIRRORED_CLUSTERS {
        let limit = Topic::MIRRORED_CLUSTERS;
        return item.error(format!("only the first {limit} clusters of a scenario can have mirrors"));
    }
    let partitions = source.workload.partition_count();
    if partitions > MOST_PARTITIONS {
        item.error(format!("{partitions} partitions are mirrored; the limit is {MOST_PARTITIONS}"));
    }
    let mut topics: Vec<Topic> = scenario.mirrored(mirror).0.iter().map(|partition| partition.topic).collect();
    topics.dedup();
    if topics.is_empty() {
        let names: Vec<String> = source.workload.named_topics.iter().map(|topic| format!("`{}`", topic.name)).collect();
        let names = if names.is_empty() { "`topic-0`, `topic-1` and so on".to_owned() } else { first_few(&names) };
        item.error(format!("`topics` and `topics.exclude` leave nothing to copy; topics are called {names}"));
    }
    if let Some(why) = topics.iter().filter(|_| mirror.keeps_names()).find_map(|it| mismatch(*it, &source, &target)) {
        item.error(format!("with IdentityReplicationPolicy, {why}"));
    }
    let brokers: Vec<_> = target.cluster.kafka.initial_brokers().collect();
    let refuse = |option: &str, factor: u32| {
        let count = brokers.len();
        let name = &target.cluster_name;
        item.error(format!("`{option}` is {factor}, but cluster {name} has {count} brokers"));
    };
    let factor = u32::from(mirror.config.connect.replication_factor);
    if factor as usize > brokers.len() {
        refuse("replication.factor", factor);
    }
    if let Some(min_isr) = scenario.unreachable_min_isr(mirror) {
        item.error(format!(
            "`replication.factor` is {factor}, and `min.insync.replicas` of cluster {} is {min_isr}: before Kafka \
             3.7, every write would fail",
            target.cluster_name
        ));
    }
    let offsets = brokers.iter().map(|broker| broker.config.offsets_topic_replication_factor).max().unwrap_or(1);
    if offsets as usize > brokers.len() {
        refuse("offsets.topic.replication.factor", offsets);
    }
}

/// Returns why a topic cannot be mirrored under its own name. The models identify topics by their position in the
/// workload, so both clusters must have it at the same one.
fn mismatch(topic: Topic, source: &Scenario, target: &Scenario) -> Option<String> {
    let name = source.workload.topic_name(topic);
    let cluster = &target.cluster_name;
    if target.workload.topic_name(topic) != name {
        return Some(format!("cluster {cluster} must also list `{name}` as entry {} of its `topics`", topic.0 + 1));
    }
    let (here, there) = (source.workload.partitions_of(topic), target.workload.partitions_of(topic));
    (target.workload.topics > 0 && there < here).then(|| {
        format!("topics with {here} partitions cannot be mirrored into those of cluster {cluster}, which have {there} (`{name}`)")
    })
}
