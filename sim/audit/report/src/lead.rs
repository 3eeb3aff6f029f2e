//! The first line of a report. It starts with the answer that the user most likely needs, and ends with the verdict's
//! own reason if that is another.

use std::cmp::Reverse;

use super::report::{CANNOT_JUDGE, Cluster, GOAL_MISSED, Report, Stage};

impl Report {
    /// Returns the first line.
    pub fn first_line(&self) -> String {
        let (badge, rest) = self.lead();
        format!("{badge}  {rest}")
    }

    /// Returns the badge, and the rest of the first line.
    pub(super) fn lead(&self) -> (&'static str, String) {
        let (verdict, rest) = self.verdict();
        let Some(cluster) = self.leading() else { return (verdict, rest) };
        let mut missing = self.by_size().into_iter().filter_map(Cluster::worst_miss);

        if cluster.is_undecided()
            && let Some(doubt) = cluster.doubt()
        {
            let miss = missing.next().map(|miss| format!(". The goal is missed in any case, by {miss}"));
            return (CANNOT_JUDGE, doubt + &miss.unwrap_or_default());
        }
        let Some(miss) = missing.next() else { return (verdict, rest) };

        if let Some(text) = cluster.lead_in_one_site() {
            return (verdict, cluster.labelled(&text));
        }

        let marks = self.marks();
        // Only the runs show that a cluster meets the goal, and one that relies on a mirror has a smaller one.
        let main = self.by_size()[0];
        let is_met = self.stage != Stage::Analysed && main.meets_goal() && !main.subject.relies_on_mirror;
        if is_met && main.size() > cluster.size() && self.overload().is_none() && self.missed_failover().is_none() {
            let condition = if main.subject.census.guesses.is_empty() { "" } else { ", if the assumptions below hold" };
            return (verdict, format!("{} meets the goal{condition}. It is missed by {miss}{marks}", main.name));
        }
        (verdict, miss + &marks)
    }

    /// Returns the cluster whose loss of a host the first line describes.
    pub(super) fn leading_hosts(&self) -> Option<&Cluster> {
        self.leading().filter(|cluster| cluster.hosts.is_some())
    }

    /// Returns the largest cluster that misses the goal or cannot be judged, unless something worse has happened.
    pub(super) fn leading(&self) -> Option<&Cluster> {
        if ![GOAL_MISSED, CANNOT_JUDGE].contains(&self.verdict().0) {
            return None;
        }
        self.by_size().into_iter().find(|cluster| !cluster.meets_goal())
    }

    /// Returns the clusters, the largest first. Among equals, a certain answer comes before an open one.
    pub(super) fn by_size(&self) -> Vec<&Cluster> {
        let mut all = Vec::from_iter(&self.clusters);
        all.sort_by_key(|cluster| (Reverse(cluster.size()), cluster.is_undecided()));
        all
    }
}

impl Cluster {
    /// Returns whether unread parts of its input leave open if it meets the goal.
    pub(super) fn is_undecided(&self) -> bool {
        !self.unread.is_empty() && self.analysis.misses().next().is_none()
    }

    /// Returns its numbers of sites and of brokers. A small cluster next to a large one usually holds its metrics or
    /// serves tests.
    fn size(&self) -> (usize, usize) {
        (self.analysis.layout.sites.len(), self.analysis.layout.brokers.len())
    }
}
