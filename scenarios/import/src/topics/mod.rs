//! Real topics, from the output of `kafka-topics --describe` and from Strimzi's `KafkaTopic` resources.
//!
//! [`listing`] and [`resource`] read the two formats, and [`census`] records every partition as it is. For a run,
//! [`fit`] adapts the topics to the brokers, [`state`] gives them their current state, and [`sample`] reduces a large
//! number of partitions.
//!
//! `described` holds partitions as Kafka describes them. `brokers` matches their ids to the cluster's, `constraints`
//! matches Confluent Server's placement constraints, and `assumed` supplies a cluster for topics that come without one.
//! `log_dirs` adds the sizes that `kafka-log-dirs` prints.

mod assumed;
mod brokers;
mod census;
mod constraints;
mod described;
mod fit;
mod listing;
mod log_dirs;
mod resource;
mod sample;
mod state;
#[cfg(test)]
mod tests;

use std::collections::{BTreeMap, BTreeSet};

use faultline_scenario::census::{Census, CensusPartition, Fact, REPLICATION_FACTOR, Unread};
pub(crate) use faultline_scenario::not_simulated::CONSTRAINTS;
use faultline_scenario::not_simulated::first_few;
use faultline_scenario::scenario::Scenario;
use faultline_types::id::BrokerId;

pub use self::assumed::assumed_brokers;
pub(super) use self::constraints::{adopt_default_factors, is_confluent_server};
pub use self::described::{DescribedPartition, LIVE_TOPICS, add_live_topic};
pub use self::listing::{is_listing, listing_filter};
use self::resource::{Cluster, Owner};
pub(super) use self::resource::{has_only_topics, has_resource, is_resource};
pub use self::sample::{DEFAULT_MAX_PARTITIONS, MOST_PARTITIONS};
use super::properties::Property;
use super::{Answers, Findings, ImportError, Place, Remark};
use crate::assemble::several::File;
use crate::census::evidence::{Evidence, Import};
use crate::terraform::owner::{Claim, Identity, PossibleTopic};

/// A topic as a file describes it.
#[derive(Clone, Debug, Default)]
struct Declared {
    file: String,
    line: usize,
    name: String,
    /// Number of partitions; `None` means the brokers' default.
    partitions: Option<u32>,
    /// Replication factor; `None` means the brokers' default.
    factor: Option<u16>,
    /// The line of a replication factor that is a placeholder.
    open_factor: Option<usize>,
    /// The partitions from 0 up to the first that is not listed.
    placement: Vec<CensusPartition>,
    /// The listed partitions after that one, by number.
    after_gap: BTreeMap<usize, CensusPartition>,
    /// Whether a reassignment is in progress.
    is_moving: bool,
    /// Whether a partition has observers.
    has_observers: bool,
    /// Whether the listing comes from Confluent's tool, which names the observers.
    shows_observers: bool,
    /// The brokers of the replicas that the listing marks as offline.
    offline: BTreeSet<BrokerId>,
    properties: Vec<Property>,
    /// The cluster that a resource names; `None` for a listing.
    owner: Option<Owner>,
}

impl Declared {
    fn place(&self) -> Place<'_> {
        Place { file: &self.file, line: self.line }
    }

    /// Returns the MSK clusters that may have it, or `None` if it is not Terraform's or the input has no such cluster.
    fn candidates(&self, clusters: &[Identity]) -> Option<Vec<usize>> {
        let claim = self.owner.as_ref()?.claim.as_ref()?;
        (!clusters.is_empty() || *claim == Claim::Foreign).then(|| claim.candidates(clusters))
    }

    fn as_possible(&self) -> PossibleTopic {
        PossibleTopic {
            place: format!("{}:{}", self.file, self.line),
            problem: format!("the topic {} may belong to this cluster or to another", self.name),
            factor: self.factor.or(self.open_factor.map(|_| 1)).map(|factor| factor.to_string()),
            properties: self.properties.iter().map(|it| (it.key.clone(), it.value.clone())).collect(),
        }
    }
}

/// Returns the place of the first topic and the names of all.
fn named<'a>(topics: impl IntoIterator<Item = &'a Declared>) -> Option<(Place<'a>, String)> {
    let topics: Vec<&Declared> = topics.into_iter().collect();
    Some((topics.first()?.place(), first_few(&topics.iter().map(|topic| &topic.name).collect::<Vec<_>>())))
}

/// The cluster that gets topics.
pub(super) struct Target<'a> {
    pub(super) scenario: &'a mut Scenario,
    pub(super) census: &'a mut Census,
    pub(super) answers: &'a Answers,
    /// The facts in the brokers' files; `None` if the cluster comes from a scenario.
    pub(super) evidence: Option<&'a Evidence>,
}

/// The topics in all files, not yet matched to clusters.
#[derive(Debug, Default)]
pub(super) struct Topics {
    declared: Vec<Declared>,
    /// The `Kafka` resources in the same files.
    clusters: Vec<Cluster>,
    /// The clusters that come from Terraform.
    pub(super) msk_clusters: Vec<Identity>,
    /// The first line of each listing which shows that it lacks something.
    damage: Vec<Unread>,
    /// Whether they come from a running cluster, whose known brokers are all live.
    pub(super) is_live: bool,
    findings: Findings,
}

/// Returns whether a file describes topics and no cluster.
pub fn is_topics(file: &str, text: &str) -> bool {
    resource::has_only_topics(text) || !super::is_yaml(file) && is_listing(text) || log_dirs::is_log_dirs(text)
}

/// Like [`crate::topics()`], and replaces the topics of the census too.
///
/// # Errors
/// All errors in the files, and topics that the cluster cannot hold. The scenario may be partly changed then.
pub fn apply_topics(import: &mut Import, files: &[File<'_>], answers: &Answers) -> Result<(), Vec<ImportError>> {
    let mut topics = Topics::read(files, &[])?;
    let Import { scenario, censuses, remarks, .. } = import;
    let census = &mut censuses[scenario.cluster_ids().take_while(|id| *id != scenario.cluster_id).count()];
    remarks.extend(topics.apply(Target { scenario, census, answers, evidence: None }, "topics", None, &|_, _| true)?);
    remarks.extend(topics.finish());
    if !scenario.workload.named_topics.is_empty() {
        census.settle(REPLICATION_FACTOR);
    }
    census.complete(scenario);
    census.is_confluent_server |= is_confluent_server(scenario, census, &[]);
    Ok(())
}

impl Topics {
    /// Reads files of topics, and the topic resources within descriptions of clusters.
    pub(super) fn read(files: &[File<'_>], descriptions: &[File<'_>]) -> Result<Self, Vec<ImportError>> {
        let mut topics = Self::default();
        for file in descriptions {
            resource::read(*file, false, &mut topics);
        }
        let (listings, resources): (Vec<File<'_>>, Vec<_>) =
            files.iter().partition(|(_, text)| !resource::has_only_topics(text));
        for file in resources {
            resource::read(file, true, &mut topics);
        }
        let (sizes, listings): (Vec<_>, Vec<_>) =
            listings.into_iter().partition(|(_, text)| log_dirs::is_log_dirs(text));
        // A listing shows what the cluster really has, so it comes last and wins.
        for file in listings {
            listing::read(file, &mut topics);
        }
        log_dirs::read(&sizes, &mut topics);
        if topics.findings.errors.is_empty() { Ok(topics) } else { Err(topics.findings.errors) }
    }

    /// Gives a cluster its topics, if the files have any, and returns remarks. `called` is the cluster's
    /// `name/namespace`. `is_nearest` says whether it is the cluster nearest to a file, either of all or of those with
    /// its name. `label` starts the summary.
    pub(super) fn apply(
        &mut self,
        mut target: Target<'_>,
        label: &str,
        called: Option<&str>,
        is_nearest: &dyn Fn(&str, bool) -> bool,
    ) -> Result<Vec<Remark>, Vec<ImportError>> {
        let cluster = self.clusters.iter().find(|cluster| Some(cluster.called().as_str()) == called);
        let msk = target.evidence.and_then(|evidence| evidence.msk.as_ref());
        let index = msk.and_then(|msk| self.msk_clusters.iter().position(|it| *it == msk.identity));
        let is_own = |topic: &mut Declared| match (&topic.owner, cluster) {
            _ if topic.candidates(&self.msk_clusters).is_some() => {
                index.is_some_and(|index| topic.candidates(&self.msk_clusters) == Some(vec![index]))
            }
            (Some(owner), Some(cluster)) => cluster.manages(owner) && is_nearest(&topic.file, true),
            (Some(_), None) => self.clusters.is_empty() && is_nearest(&topic.file, false),
            (None, _) => is_nearest(&topic.file, false),
        };
        let mut own: Vec<Declared> = self.declared.extract_if(.., is_own).collect();
        let mut findings = Findings::default();
        // The chart creates a topic only if it does not exist, so any other definition wins. A listing has them all.
        let has_listing = own.iter().any(|topic| topic.owner.is_none());
        let mut provisioned = if has_listing { Vec::new() } else { provisioned(&mut target, &mut findings) };
        provisioned.retain(|topic| !own.iter().any(|other| other.name == topic.name));
        own.splice(0..0, provisioned);
        if msk.is_none() {
            check_single_owner(&own, &mut findings);
        }
        let summary =
            findings.errors.is_empty().then(|| fit::apply(own, &mut target, label, self.is_live, &mut findings));
        if !findings.errors.is_empty() {
            return Err(findings.errors);
        }
        for found in &findings.not_simulated {
            target
                .census
                .places
                .entry(found.what.setting.clone())
                .or_insert_with(|| format!("{}:{}", found.file, found.line));
        }
        for unread in self.damage.extract_if(.., |unread| is_nearest(&unread.place, false)) {
            target.census.add_unread(unread);
        }
        target.scenario.add_not_simulated(findings.not_simulated.iter().map(|found| found.what.clone()).filter(
            |what| {
                // A topic keeps the others among its properties.
                !scenario_knows(&what.setting)
            },
        ));
        let mut remarks = Vec::from_iter(summary.into_iter().flatten().chain(findings.remarks_with_omissions()));

        let may_be_own = |topic: &&Declared| {
            topic.candidates(&self.msk_clusters).zip(index).is_some_and(|(all, it)| all.contains(&it))
        };
        let possible = self.declared.iter().filter(may_be_own).map(Declared::as_possible);
        let mut reported = BTreeSet::new();
        for topic in possible.chain(msk.into_iter().flat_map(|msk| msk.topics.iter().cloned())) {
            // Thousands of topics share a few values, and one remedy covers each.
            if let Some(unread) = topic.unread(target.scenario, target.census, target.answers)
                && reported.insert((unread.best.clone(), unread.worst.clone()))
            {
                remarks.push(Remark::unread(&unread));
                target.census.add_unread(unread);
            }
        }
        Ok(remarks)
    }

    /// Returns the remarks about the files, and about the topics that no cluster has taken.
    pub(super) fn finish(mut self) -> Vec<Remark> {
        let of_msk =
            Vec::from_iter(self.declared.extract_if(.., |topic| topic.candidates(&self.msk_clusters).is_some()));
        if let Some((place, names)) = named(&of_msk) {
            self.findings.not_imported(place, format_args!("topics of other or unknown clusters: {names}"));
        }
        if let Some(first) = self.declared.first() {
            let names = first_few(&self.declared.iter().map(|topic| &topic.name).collect::<Vec<_>>());
            let text = format_args!("topics of other clusters (see `strimzi.io/cluster` and the namespace): {names}");
            self.findings.not_imported(first.place(), text);
        }
        self.findings.remarks_with_omissions()
    }
}

/// Returns the topics that the cluster's chart creates. If it cannot hold them, they are unread, since the cluster starts
/// although the chart's job fails.
fn provisioned(target: &mut Target<'_>, findings: &mut Findings) -> Vec<Declared> {
    let Some(evidence) = target.evidence.filter(|evidence| !evidence.provisioned.is_empty()) else { return Vec::new() };
    let mut own = Findings::default();
    let read = |(file, node): &(String, _)| resource::topic(file, node, None, &mut own);
    let topics = Vec::from_iter(evidence.provisioned.iter().filter_map(read));

    let (mut scenario, mut census) = (target.scenario.clone(), target.census.clone());
    let mut trial =
        Target { scenario: &mut scenario, census: &mut census, answers: target.answers, evidence: target.evidence };
    fit::apply(topics.clone(), &mut trial, "", false, &mut own);
    let Some(ImportError { file, line, message }) = own.errors.first() else { return topics };

    let problem = format!("the chart's topics are not imported: {message}");
    findings.not_imported(Place { file, line: *line }, format_args!("`provisioning.topics`: {message}"));
    let remedy = "Correct it, or pass the output of `kafka-topics --describe`.";
    let unread = Unread::new(format!("{file}:{line}"), problem, remedy);
    target.census.add_unread(unread.hiding([Fact::ReplicationFactor, Fact::MinIsr]));
    Vec::new()
}

/// Returns whether a scenario's topic can have this property although it is not simulated.
fn scenario_knows(property: &str) -> bool {
    faultline_scenario::yaml::UNSIMULATED_PROPERTIES.contains(&property)
}

/// Reports resources of several clusters, among which nothing selects one.
fn check_single_owner(topics: &[Declared], findings: &mut Findings) {
    fn label(topic: &Declared) -> Option<&str> {
        topic.owner.as_ref()?.cluster.as_deref()
    }
    let labels: BTreeSet<&str> = topics.iter().filter_map(label).collect();
    if let Some(first) = topics.iter().find(|topic| label(topic).is_some()).filter(|_| labels.len() > 1) {
        let labels = first_few(&Vec::from_iter(labels));
        let advice = "also pass the `Kafka` resource to import, or only the topics of one cluster";
        findings.error(first.place(), format!("the topics belong to several clusters ({labels}); {advice}"));
    }
}
