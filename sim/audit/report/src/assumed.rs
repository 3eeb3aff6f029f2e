//! Clusters that only a mirror names. Their servers are the import's choice, so they get no verdict.

use faultline_scenario::Scenario;
use faultline_scenario::census::{Fact, Unread};
use faultline_scenario::not_simulated::first_few;

use super::mirrors::covers_sites;
use super::report::{Cluster, Report};

/// Removes the assumed clusters from `clusters`, and returns them. The others get their guesses.
///
/// If the goal cannot be judged without them, that is unread in the input `title`. They remain only if there is no
/// other cluster, or if the user has accepted that unread part.
pub(super) fn set_aside(clusters: &mut Vec<Cluster>, all: &Scenario, title: &str) -> Vec<Cluster> {
    let is_assumed = |cluster: &Cluster| cluster.subject.census.is_assumed;
    let names = Vec::from_iter(clusters.iter().filter(|it| is_assumed(it)).map(|cluster| cluster.name.clone()));
    if names.is_empty() {
        return Vec::new();
    }

    let are_all_assumed = names.len() == clusters.len();
    // A standby in one site meets a goal on sites only together with its source.
    let is_only_standby = |cluster: &Cluster| {
        let is_source = all.mirrors.iter().any(|mirror| all.name_of_cluster(mirror.from) == Some(&cluster.name));
        cluster.subject.relies_on_mirror && covers_sites(&cluster.goal) && !is_source
    };
    if are_all_assumed || clusters.iter().filter(|it| !is_assumed(it)).all(is_only_standby) {
        if clusters[0].subject.census.assumes_unread {
            return Vec::new();
        }
        let problem = format!("the goal depends on {}, whose brokers no file describes", first_few(&names));
        let remedy = "Pass the files of every cluster, or --set unread=assume for brokers with default settings.";
        let first = clusters.iter().position(|it| !is_assumed(it)).unwrap_or(0);
        clusters[first].unread.push(Unread::new(title, problem, remedy).hiding([Fact::Nodes, Fact::Sites]));
    }
    if are_all_assumed {
        // A weakness of made-up servers must not decide the verdict.
        clusters.iter_mut().for_each(|cluster| cluster.analysis.findings.clear());
        return Vec::new();
    }

    let mut assumed = Vec::from_iter(clusters.extract_if(.., |cluster| is_assumed(cluster)));
    for cluster in &mut assumed {
        // The loss of its site is then no failure of the goal.
        cluster.subject.relies_on_mirror = false;
        for described in &mut *clusters {
            let own = &mut described.subject.census.guesses;
            let new = Vec::from_iter(cluster.subject.census.guesses.iter().filter(|it| !own.contains(it)).cloned());
            own.splice(0..0, new);
        }
    }
    assumed
}

impl Report {
    /// Returns the audited and the assumed clusters, in the order of their ids.
    pub(super) fn all_clusters(&self) -> Vec<&Cluster> {
        let mut all = Vec::from_iter(self.clusters.iter().chain(&self.assumed));
        let scenario = &self.scenario;
        all.sort_by_key(|cluster| {
            scenario.cluster_ids().find(|id| scenario.name_of_cluster(*id) == Some(&cluster.name))
        });
        all
    }

    /// Returns the clause of a headline that names the assumed clusters; empty if there are none.
    pub(super) fn without_verdict(&self) -> String {
        if self.assumed.is_empty() {
            return String::new();
        }
        let names = Vec::from_iter(self.assumed.iter().map(|cluster| &cluster.name));
        format!("; no verdict on {}, which no file describes", first_few(&names))
    }
}
