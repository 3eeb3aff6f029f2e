//! The loss of a broker or a host, for a cluster in a single site.
//!
//! No such cluster survives the loss of its site, and its owners know that. Unless they asked about it, the report
//! leads with a second audit, that of `--survive host-lost`. It never affects the goal or the exit status.

use faultline_audit_core::Goal;
use faultline_audit_core::advice::sentence;
use faultline_audit_core::analysis::{Problem, Weakness};
use faultline_audit_core::classes::Loss;
use faultline_audit_core::failure::{HOST_LOST, Kind};
use faultline_scenario::census::Census;
use serde_json::{Value, json};

use super::report::{Cluster, Report, Rows, Stage};
use super::{Error, Input, Pool, Request, subjects};

impl Report {
    /// Analyses the loss of a host for each cluster that misses the goal with its only site.
    pub(super) fn analyse_hosts(&mut self, censuses: Vec<Census>, request: &Request) {
        let request = Request {
            goal: Goal { survive: vec![Kind::BrokerKilled], ..request.goal.clone() },
            is_goal_only: true,
            covers_hosts: true,
            leads_with_hosts: false,
            ..request.clone()
        };

        for (id, census) in self.scenario.cluster_ids().zip(censuses) {
            let name = self.scenario.name_of_cluster(id).unwrap_or_default();
            let is_wanted = |cluster: &&mut Cluster| cluster.name == name && cluster.only_site().is_some();
            let Some(cluster) = self.clusters.iter_mut().find(is_wanted) else { continue };
            let Some(scenario) = subjects::alone(&self.scenario, id) else { continue };
            let input = Input { title: String::new(), scenario, censuses: vec![census], remarks: Vec::new() };
            match Self::of_grouped(input, &request) {
                Ok(report) => cluster.hosts = Some(Box::new(report)),
                Err(why) => self.remarks.push(cluster.unchecked(&why)),
            }
        }
    }

    /// Runs the loss of a broker for those clusters, unless only the goal's failures are simulated.
    pub(super) fn simulate_hosts(&mut self, pool: &impl Pool) -> Result<(), Error> {
        for cluster in &mut self.clusters {
            let Some(hosts) = &mut cluster.hosts else { continue };
            (hosts.policy, hosts.gates, hosts.budget) = (self.policy.clone(), self.gates, self.budget);
            // The fix of a weakness is tested against the runs, even then.
            if cluster.subject.is_goal_only && hosts.meets_goal() {
                continue;
            }

            match hosts.simulate(pool) {
                Err(Error::Input(why)) => {
                    cluster.hosts = None;
                    self.remarks.push(cluster.unchecked(&why));
                }
                result => result?,
            }
        }
        Ok(())
    }

    /// Searches for the changes with which those clusters survive the loss of a host.
    pub(super) fn recommend_for_hosts(&mut self, files: &[(String, String)], pool: &impl Pool) -> Result<(), Error> {
        for hosts in self.clusters.iter_mut().filter_map(|cluster| cluster.hosts.as_mut()) {
            if hosts.stage == Stage::Simulated {
                hosts.recommend(files, false, pool)?;
            }
        }
        Ok(())
    }

    /// Returns whether the report leads with the loss of a host for some cluster.
    pub fn has_host_audit(&self) -> bool {
        self.clusters.iter().any(|cluster| cluster.hosts.is_some())
    }

    /// Returns the sentence that offers the smaller goal, if a cluster needs it.
    pub(super) fn smaller_goal(&self) -> Option<String> {
        if !self.has_host_audit() {
            return None;
        }
        Some(format!(
            "One site cannot meet this goal. To ask only for the loss of any broker or host, pass --survive {HOST_LOST}."
        ))
    }

    /// Describes the weaknesses that the loss of a host exposes, except those that miss the goal too.
    pub(super) fn host_weaknesses(&self, cluster: &Cluster) -> Vec<String> {
        let Some(of_hosts) = cluster.of_hosts() else { return Vec::new() };
        let errors = self.weaknesses(cluster, |weakness| weakness.misses_goal);
        let mut lines = self.weaknesses(of_hosts, |weakness| weakness.misses_goal);
        lines.retain(|line| !errors.contains(line));
        lines
    }

    /// Returns the rows that open the report of clusters in a single site.
    pub(super) fn host_rows(&self) -> Rows {
        // The headline has the result of one cluster, and a weakness speaks for itself.
        let leading = self.leading_hosts();
        let result = |cluster: &Cluster| {
            let is_stated = leading.is_some_and(|leading| std::ptr::eq(leading, cluster))
                || cluster.of_hosts().is_some_and(|it| it.analysis.misses().next().is_some());
            Vec::from_iter(cluster.host_result().filter(|_| !is_stated).map(|text| sentence(&text)))
        };
        vec![("Host loss", self.lines(result)), ("Weakness", self.lines(|cluster| self.host_weaknesses(cluster)))]
    }

    /// Returns the result of the audit of a host's loss, as a clause.
    fn result(&self) -> String {
        let cluster = &self.clusters[0];
        if let Some(doubt) = cluster.doubt().filter(|_| self.is_undecided()) {
            return format!("whether the cluster survives the loss of a broker or host is still open ({doubt})");
        }
        if let Some(harm) = self.harm() {
            return harm;
        }

        self.survival("")
    }

    /// Returns the clause for a cluster that survives the loss of a host. `limit` names what it does not survive.
    fn survival(&self, limit: &str) -> String {
        let basis = if self.stage == Stage::Analysed { " (by analysis, not simulated)" } else { "" };
        let mut text = format!("the cluster survives the loss of any broker or host{basis}{limit}");
        if self.has_guesses() {
            text += ", if the assumptions below hold";
        }
        for caveat in self.caveats() {
            text += &format!("; {caveat}");
        }
        text
    }

    /// Describes the reason why this audit would fail with `--check`, if one is known.
    fn harm(&self) -> Option<String> {
        let cluster = &self.clusters[0];
        let violation = cluster.violated().find(|outcome| !outcome.has_allowed_bugs(&self.gates, &cluster.goal));
        cluster
            .worst_miss()
            .or_else(|| self.overload())
            .or_else(|| Some(format!("{}: an invariant was violated", violation?.failure)))
            .or_else(|| self.denied().into_iter().next())
    }
}

impl Cluster {
    /// Returns the weakness of having all brokers in one site, if it misses the goal.
    pub(super) fn only_site(&self) -> Option<&Weakness> {
        let is_of_site =
            |weakness: &&Weakness| weakness.problem == Problem::Offline && !weakness.losses.contains(&Loss::Broker);
        self.analysis.misses().find(is_of_site).filter(|_| self.analysis.layout.sites.len() == 1)
    }

    /// Returns this cluster as the audit of a host's loss has it.
    pub(super) fn of_hosts(&self) -> Option<&Self> {
        self.hosts.as_ref()?.clusters.first()
    }

    /// Returns the result of that audit, as a clause.
    pub(super) fn host_result(&self) -> Option<String> {
        Some(self.hosts.as_ref()?.result())
    }

    /// Returns the results of both audits, for the first line. Its marks are those of the host's loss, since the loss
    /// of the only site harms every cluster.
    pub(super) fn lead_in_one_site(&self) -> Option<String> {
        let (hosts, site) = (self.hosts.as_ref()?, self.only_site()?);
        let (result, effect) = (hosts.result(), self.effect(site));
        if hosts.is_undecided() {
            // The decided question comes first, since the badge answers that one.
            let open = sentence(&result);
            return Some(format!("{effect}, which decides the verdict. {}", open.trim_end_matches('.')));
        }

        let marks = hosts.marks();
        // The short form has no room for a guess about the racks.
        if hosts.harm().is_none() && effect == site.effect {
            return Some(hosts.survival(", but not of its only site") + &marks);
        }
        Some(format!("{result}{marks}. The goal also covers a failed site, and {effect}"))
    }

    /// Returns the JSON line of that audit.
    pub(super) fn host_line(&self) -> Option<Value> {
        let (hosts, cluster) = (self.hosts.as_ref()?, self.of_hosts()?);
        let survives = match hosts.harm() {
            Some(_) => Some(false),
            None if hosts.stage == Stage::Analysed => None,
            None => Some(true),
        };
        let fixes = if hosts.stage == Stage::Complete { cluster.fixes() } else { Vec::new() };
        Some(json!({
            "type": "host_loss", "survives": survives, "undecided": hosts.is_undecided(), "text": hosts.result(),
            "findings": Vec::from_iter(cluster.analysis.misses().map(|weakness| weakness.problem.id())), "fixes": fixes,
        }))
    }

    fn unchecked(&self, why: &str) -> String {
        self.labelled(&format!("warning: the loss of a host was not checked: {why}"))
    }
}
