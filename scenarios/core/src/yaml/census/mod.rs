//! The `census` section: the facts about a real cluster that the workload does not hold.
//!
//! An entry for a topic of the workload has a digest of that topic. If a user edits the workload, the edit wins over
//! the entry, so that an audit never certifies a topic that the file no longer describes.

mod placement;
mod write;

use std::collections::{BTreeMap, BTreeSet};

use faultline_types::id::BrokerId;
use faultline_types::kafka::dynamic_config::Properties;

pub(crate) use self::write::section;
pub use self::write::to_yaml;
use super::fields::{Item, unknown};
use super::{ScenarioError, root, topics};
use crate::census::{Bootstrap, Census, CensusTopic, Fact, MigrationSettings, Platform, Unread};
use crate::not_simulated::first_few;
use crate::scenario::Scenario;
use crate::workload::TopicSpec;

pub(crate) const PLATFORMS: [(&str, Platform); 3] =
    [("self-managed", Platform::SelfManaged), ("strimzi", Platform::Strimzi), ("msk", Platform::Msk)];
/// The keys of the flags in [`MigrationSettings`], in the order of its fields.
const MIGRATION_FLAGS: [&str; 5] =
    ["generated_ids", "no_node_pools", "small_brokers", "confluent_operator", "no_version"];

/// Like [`Scenario::parse_upon`], and also returns the census of each cluster.
///
/// # Errors
/// All errors in the file.
pub fn parse(
    file_name: &str,
    text: &str,
    find: &dyn Fn(&str) -> Result<String, String>,
) -> Result<(Scenario, Vec<Census>), Vec<ScenarioError>> {
    let (scenario, mut censuses) = root::parse_with_census(file_name, text, find)?;
    censuses.resize_with(scenario.cluster_ids().count(), Census::default);
    for (census, id) in censuses.iter_mut().zip(scenario.cluster_ids()) {
        census.complete(&scenario.seen_from(id));
    }
    Ok((scenario, censuses))
}

/// Reads what the section adds to the workload of each cluster.
pub(super) fn read(item: &Item<'_>, scenario: &Scenario) -> Vec<Census> {
    let clusters: Vec<Scenario> = scenario.cluster_ids().map(|id| scenario.seen_from(id)).collect();
    let mut censuses = vec![None; clusters.len()];
    for entry in item.list() {
        let mut fields = entry.fields();
        let Some(index) = fields.optional("cluster").map_or(Some(0), |it| read_cluster(&it, &clusters)) else {
            continue;
        };
        let platform = fields.optional("platform").and_then(|it| it.choice(&PLATFORMS)).unwrap_or_default();
        let [assumes_unread, has_ephemeral_storage, is_confluent_server] =
            ["assume_unread", "ephemeral_storage", "confluent_server"].map(|name| is_true(fields.optional(name)));
        let is_assumed = is_true(fields.optional("assumed"));
        let controller = fields.optional("controller").and_then(|it| it.parsed("a node id", placement::broker));
        let migration = fields.optional("migration").map(|it| read_migration(&it)).unwrap_or_default();
        let mut list = |name| fields.optional(name).map(|it| it.list()).unwrap_or_default();
        let bootstrap = list("bootstrap").iter().filter_map(read_bootstrap).collect();
        let mut census = Census {
            platform,
            bootstrap,
            migration,
            unread: list("unread").iter().filter_map(read_unread).collect(),
            assumes_unread,
            is_assumed,
            has_ephemeral_storage,
            is_confluent_server,
            controller,
            site_groups: list("site_groups").iter().filter_map(|it| read_group(it, scenario)).collect(),
            voter_lists: list("voter_lists").iter().filter_map(read_voter_list).collect(),
            ..Census::default()
        };
        for (sentence, keys) in list("guesses").iter().filter_map(read_guess) {
            census.guess_until(sentence, keys);
        }
        read_topics(&list("topics"), &clusters[index], &mut census);
        fields.finish();
        if censuses[index].replace(census).is_some() {
            entry.error("this cluster already has a census; expected one entry per `cluster`");
        }
    }
    censuses.into_iter().map(Option::unwrap_or_default).collect()
}

fn read_cluster(item: &Item<'_>, clusters: &[Scenario]) -> Option<usize> {
    let name = item.text("the name of a cluster")?;
    let names: Vec<&str> = clusters.iter().map(|it| it.cluster_name.as_str()).filter(|it| !it.is_empty()).collect();
    let index = clusters.iter().position(|cluster| cluster.cluster_name == name);
    if index.is_none() {
        item.error(unknown("cluster", name, &names));
    }
    index
}

pub(super) fn is_true(item: Option<Item<'_>>) -> bool {
    item.and_then(|it| it.choice(&[("true", true), ("false", false)])) == Some(true)
}

fn read_migration(item: &Item<'_>) -> MigrationSettings {
    let mut fields = item.fields();
    let [has_generated_ids, lacks_node_pools, has_small_brokers, has_confluent_operator, lacks_version] =
        MIGRATION_FLAGS.map(|name| is_true(fields.optional(name)));
    let [message_format, metadata_version] =
        ["message_format", "metadata_version"].map(|name| Some(fields.optional(name)?.text("a version")?.to_owned()));
    fields.finish();
    MigrationSettings {
        has_generated_ids,
        lacks_node_pools,
        has_small_brokers,
        has_confluent_operator,
        lacks_version,
        message_format,
        metadata_version,
    }
}

fn read_bootstrap(item: &Item<'_>) -> Option<Bootstrap> {
    let mut fields = item.fields();
    let file = fields.required("file").and_then(|it| it.text("the path of a client's file"));
    let listed = fields.required("brokers");
    fields.finish();
    let listed = listed?;
    if listed.list().is_empty() {
        listed.error("expected one or more broker ids");
    }
    let brokers = listed.list().iter().filter_map(|id| id.parsed("a broker id", placement::broker)).collect();
    Some(Bootstrap { file: file?.to_owned(), brokers })
}

fn read_guess(item: &Item<'_>) -> Option<(String, Vec<String>)> {
    let mut fields = item.fields();
    let sentence = fields.required("text").and_then(|it| it.text("a sentence"));
    let keys = fields.optional("settled_by").map(|it| it.list()).unwrap_or_default();
    fields.finish();
    let keys = keys.iter().filter_map(|key| key.text("the key of a setting")).map(str::to_owned).collect();
    Some((sentence?.to_owned(), keys))
}

fn read_unread(item: &Item<'_>) -> Option<Unread> {
    let mut fields = item.fields();
    let [place, problem] = ["place", "problem"].map(|name| fields.required(name)?.text("a text"));
    let remedy = fields.optional("remedy").and_then(|it| it.text("a text")).unwrap_or_default();
    let facts = fields.optional("facts").map(|it| it.list()).unwrap_or_default();
    let [best, worst] = ["best", "worst"].map(|name| {
        let entries = fields.optional(name).map(|it| it.entries("settings")).unwrap_or_default();
        entries.iter().filter_map(|(key, value)| Some((key.name.clone(), value.text("a value")?.to_owned()))).collect()
    });
    fields.finish();
    let facts = facts.iter().filter_map(|fact| fact.choice(&Fact::WORDS));
    Some(Unread { best, worst, ..Unread::new(place?, problem?, remedy).hiding(facts) })
}

/// Reads a group of sites. An edit of the topology may have removed some of them.
fn read_group(item: &Item<'_>, scenario: &Scenario) -> Option<(String, Vec<String>)> {
    let mut fields = item.fields();
    let name = fields.required("name").and_then(|it| it.text("a name for the group"));
    let sites = fields.required("sites").map(|it| it.list());
    fields.finish();
    let sites = sites?;
    let known =
        sites.iter().filter_map(|site| site.text("a site")).filter(|site| scenario.topology.site(site).is_some());
    let known: Vec<String> = known.map(str::to_owned).collect();
    (known.len() > 1).then_some((name?.to_owned(), known))
}

fn read_voter_list(item: &Item<'_>) -> Option<(BrokerId, Vec<BrokerId>)> {
    let mut fields = item.fields();
    let broker = fields.required("broker").and_then(|it| it.parsed("a broker id", placement::broker));
    let voters = fields.required("voters").map(|it| it.list());
    fields.finish();
    Some((broker?, voters?.iter().filter_map(|id| id.parsed("a node id", placement::broker)).collect()))
}

fn read_topics(items: &[Item<'_>], cluster: &Scenario, census: &mut Census) {
    let workload = workload_topics(cluster);
    let mut names = BTreeSet::new();
    let mut edited = Vec::new();
    for item in items {
        let Some(Entry { mut topic, options, digest: recorded }) = read_entry(item) else { continue };
        if !names.insert(topic.name.clone()) {
            item.error(format!("the topic `{}` is listed twice", topic.name));
        }
        let held = workload.get(&topic.name);
        if recorded.is_some() && recorded != held.map(|held| digest(held, options.is_some())).as_deref() {
            edited.extend(held.map(|_| topic.name));
            continue;
        }
        topic.properties = options.or_else(|| Some(held?.properties.clone())).unwrap_or_default();
        census.topics.push(topic);
    }
    if !edited.is_empty() {
        census.guess(format!(
            "The edited workload replaces the imported partitions of {}; import again, and make the change with --set.",
            first_few(&edited)
        ));
    }
}

/// An entry of `census.topics`.
struct Entry<'a> {
    topic: CensusTopic,
    /// The topic's properties; `None` means those in the workload.
    options: Option<Properties>,
    digest: Option<&'a str>,
}

fn read_entry<'a>(item: &Item<'a>) -> Option<Entry<'a>> {
    let mut fields = item.fields();
    let valid = |name: &str| CensusTopic::is_internal(name) || TopicSpec::check_name(name).is_ok();
    let name = fields.required("name");
    let name = name.and_then(|it| it.parsed("the name of a topic", |name| valid(name).then(|| name.to_owned())));
    let partitions = fields.required("partitions").and_then(|it| it.integer(1..=u32::MAX));
    let factor = fields.required("replication_factor").and_then(|it| it.integer(1..=u16::MAX));
    let options = fields.optional("options").map(|it| topics::read_options(&it));
    let digest = fields.optional("workload_digest").and_then(|it| it.text("the digest that the import wrote"));
    let placement = fields.optional("placement").and_then(|it| placement::read(&it, partitions?)).unwrap_or_default();
    fields.finish();
    let properties = Properties::new();
    let topic =
        CensusTopic { name: name?, partitions: partitions?, replication_factor: factor?, properties, placement };
    Some(Entry { topic, options, digest })
}

fn workload_topics(cluster: &Scenario) -> BTreeMap<String, CensusTopic> {
    Census::of(cluster).topics.into_iter().map(|topic| (topic.name.clone(), topic)).collect()
}

/// Returns the 32-bit FNV-1a hash of the parts of a workload's topic that an entry replaces. Files store it.
fn digest(topic: &CensusTopic, with_properties: bool) -> String {
    let mut text = format!("{} {} {}", topic.partitions, topic.replication_factor, placement::write(&topic.placement));
    if with_properties {
        text.extend(topic.properties.iter().flat_map(|(name, value)| [" ", name, "=", value]));
    }
    let hash = text.bytes().fold(0x811c_9dc5_u32, |hash, byte| (hash ^ u32::from(byte)).wrapping_mul(0x0100_0193));
    format!("{hash:08x}")
}
