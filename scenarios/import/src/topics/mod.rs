//! Real topics, from the output of `kafka-topics --describe` and from Strimzi's `KafkaTopic` resources.
//!
//! [`listing`] and [`resource`] read the two formats, [`fit`] adapts the topics to a cluster, and [`sample`] reduces a
//! large number of partitions.

mod fit;
mod listing;
mod resource;
mod sample;
#[cfg(test)]
mod tests;

use std::collections::BTreeSet;

use faultline_scenario::not_simulated::first_few;
use faultline_scenario::scenario::Scenario;
use faultline_types::id::BrokerId;

pub(super) use self::resource::is_resource;
use self::resource::{Cluster, Owner};
pub use self::sample::{DEFAULT_MAX_PARTITIONS, MOST_PARTITIONS};
use super::properties::Property;
use super::several::File;
use super::{Answers, Findings, ImportError, Place, Remark};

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
    /// Replicas of each partition; empty if they are unknown.
    assignment: Vec<Vec<BrokerId>>,
    properties: Vec<Property>,
    /// The cluster that a resource names; `None` for a listing.
    owner: Option<Owner>,
}

impl Declared {
    fn place(&self) -> Place<'_> {
        Place { file: &self.file, line: self.line }
    }
}

/// The topics in all files, not yet matched to clusters.
#[derive(Debug, Default)]
pub(super) struct Topics {
    declared: Vec<Declared>,
    /// The `Kafka` resources in the same files.
    clusters: Vec<Cluster>,
    findings: Findings,
}

/// Returns whether a file describes topics and no cluster.
pub fn is_topics(file: &str, text: &str) -> bool {
    resource::has_only_topics(text) || !super::is_yaml(file) && listing::is_listing(text)
}

/// Like [`crate::topics()`], with typed remarks.
///
/// # Errors
/// All errors in the files, and topics that the cluster cannot hold. The scenario may be partly changed then.
pub fn apply_topics(
    scenario: &mut Scenario,
    files: &[File<'_>],
    answers: &Answers,
) -> Result<Vec<Remark>, Vec<ImportError>> {
    let mut topics = Topics::read(files, &[])?;
    let remarks = topics.apply(scenario, "topics", None, true, answers)?;
    Ok([remarks, topics.finish()].concat())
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
        // A listing shows what the cluster really has, so it comes last and wins.
        for file in listings {
            topics.declared.extend(listing::read(file, &mut topics.findings));
        }
        if topics.findings.errors.is_empty() { Ok(topics) } else { Err(topics.findings.errors) }
    }

    /// Gives a cluster its topics, if the files have any, and returns remarks. `called` is the cluster's
    /// `name/namespace`. The first cluster also gets the topics that name no cluster. `label` starts the summary.
    pub(super) fn apply(
        &mut self,
        scenario: &mut Scenario,
        label: &str,
        called: Option<&str>,
        is_first: bool,
        answers: &Answers,
    ) -> Result<Vec<Remark>, Vec<ImportError>> {
        let cluster = self.clusters.iter().find(|cluster| Some(cluster.called().as_str()) == called);
        let is_own = |topic: &mut Declared| match (&topic.owner, cluster) {
            (Some(owner), Some(cluster)) => cluster.manages(owner),
            (Some(_), None) => is_first && self.clusters.is_empty(),
            (None, _) => is_first,
        };
        let own: Vec<Declared> = self.declared.extract_if(.., is_own).collect();
        let mut findings = Findings::default();
        check_single_owner(&own, &mut findings);
        let summary = findings.errors.is_empty().then(|| fit::apply(own, scenario, label, answers, &mut findings));
        if !findings.errors.is_empty() {
            return Err(findings.errors);
        }
        scenario.add_not_simulated(findings.not_simulated.iter().map(|found| found.what.clone()).filter(|what| {
            // A topic keeps the others among its properties.
            !scenario_knows(&what.setting)
        }));
        Ok(summary.into_iter().flatten().chain(findings.remarks_with_omissions()).collect())
    }

    /// Returns the remarks about the files, and about the topics that no cluster has taken.
    pub(super) fn finish(mut self) -> Vec<Remark> {
        if let Some(first) = self.declared.first() {
            let names = first_few(&self.declared.iter().map(|topic| &topic.name).collect::<Vec<_>>());
            let text = format_args!("topics of other clusters (see `strimzi.io/cluster` and the namespace): {names}");
            self.findings.not_imported(first.place(), text);
        }
        self.findings.remarks_with_omissions()
    }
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
