//! Repeats the failures that the goal covers on Kafka's own code. The verdict keeps the worse of the two results.

use faultline_analysis::timeline::many;
use faultline_audit_core::{Audit, Executor, Matrix, Outcome, rerun_goal};
use faultline_scenario::Scenario;
use faultline_scenario::not_simulated::first_few;
use serde_json::{Value, json};

use super::report::{Cluster, Report};
use super::{Error, Pool};

/// A release of Kafka on which failures can run.
#[derive(Clone, Copy)]
pub struct Release<'a> {
    /// Its version, such as `3.9.1`.
    pub version: &'a str,
    /// Makes a scenario of the cluster with this name run on it, or returns why it cannot.
    pub host: &'a dyn Fn(&str, &mut Scenario) -> Result<(), String>,
}

/// The results of one cluster on Kafka's own code.
pub(super) struct Confirmation {
    /// Such as `Kafka 3.9.1`.
    pub(super) release: String,
    pub(super) current: Matrix,
    /// The results with the recommended change, if there is one.
    pub(super) fixed: Option<Matrix>,
    /// The failures that are worse than on the models. Their names include the release.
    worse: Vec<Outcome>,
}

impl Report {
    /// Repeats the simulated failures that the goal covers on a release.
    ///
    /// # Errors
    /// The release cannot run a cluster, or the pool was interrupted.
    pub fn confirm(&mut self, release: Release<'_>, pool: &impl Pool) -> Result<(), Error> {
        if self.is_withheld() {
            return Ok(());
        }

        let executor: Executor<'_> = &|count, task| pool.map(count, task);
        for cluster in &mut self.clusters {
            let audit = Audit { goal: &cluster.goal, seeds: self.seeds.0..self.seeds.1, executor };
            let host = |scenario: &mut Scenario| (release.host)(&cluster.name, scenario);
            let current = rerun_goal(&audit, &cluster.subject, &cluster.analysis, &host)?.map_err(Error::Input)?;
            cluster.confirmation = Some(Confirmation::new(release.version, current, &cluster.matrix.outcomes));
            if let Some(hosts) = &mut cluster.hosts {
                hosts.confirm(release, pool)?;
            }
        }
        Ok(())
    }

    /// Does the same for the recommended changes, after [`Self::confirm`] and [`Self::recommend`].
    ///
    /// # Errors
    /// The release cannot run a changed cluster, or the pool was interrupted.
    pub fn confirm_changes(&mut self, release: Release<'_>, pool: &impl Pool) -> Result<(), Error> {
        let executor: Executor<'_> = &|count, task| pool.map(count, task);
        for cluster in &mut self.clusters {
            if let Some((confirmation, fixed)) = cluster.confirmation.as_mut().zip(cluster.fixed.as_ref()) {
                let audit = Audit { goal: &cluster.goal, seeds: self.seeds.0..self.seeds.1, executor };
                let host = |scenario: &mut Scenario| (release.host)(&cluster.name, scenario);
                let matrix = rerun_goal(&audit, &fixed.subject, &fixed.analysis, &host)?;
                confirmation.fixed = Some(matrix.map_err(Error::Input)?);
            }
            if let Some(hosts) = &mut cluster.hosts {
                hosts.confirm_changes(release, pool)?;
            }
        }
        Ok(())
    }

    /// Describes how the release compares with the models.
    pub(super) fn confirmations(&self) -> Vec<String> {
        let mut lines = self.lines(|cluster| cluster.confirmed().flat_map(Cluster::comparison).collect());
        if !lines.is_empty() && !self.failovers.is_empty() {
            lines.push("Mirrors and failovers ran only on the models.".to_owned());
        }
        lines
    }

    /// Says whether the recommended changes work on the release.
    pub(super) fn confirmed_changes(&self) -> Vec<String> {
        self.lines(|cluster| cluster.confirmed().filter_map(|it| it.confirmation.as_ref()?.change()).collect())
    }
}

impl Cluster {
    /// Iterates over its audit for the loss of a host, if it has one, and its own.
    fn confirmed(&self) -> impl Iterator<Item = &Self> {
        self.of_hosts().into_iter().chain([self])
    }

    /// Returns the failures that are worse on Kafka's own code than on the models.
    pub(super) fn worse_on_kafka(&self) -> &[Outcome] {
        self.confirmation.as_ref().map_or(&[], |confirmation| &confirmation.worse)
    }

    fn comparison(&self) -> Vec<String> {
        let Some(Confirmation { release, current, worse, .. }) = &self.confirmation else { return Vec::new() };
        let mut lines = Vec::from_iter(worse.iter().map(|it| format!("Worse than on the models: {}.", describe(it))));

        let is_better = |outcome: &&Outcome| {
            let on_models = self.matrix.outcomes.iter().find(|other| other.failure == outcome.failure);
            is_met(outcome) && on_models.is_some_and(|it| !is_met(it))
        };
        let better = Vec::from_iter(current.outcomes.iter().filter(is_better).map(|outcome| &outcome.failure));
        if !better.is_empty() {
            let names = first_few(&better);
            lines.push(format!("{release} did not reproduce the result of {names}. Other timing may, so it stands."));
        }
        if lines.is_empty() {
            let names = Vec::from_iter(current.outcomes.iter().map(|outcome| &outcome.failure));
            lines.push(format!("{release} confirms the result of {}.", first_few(&names)));
        }
        lines
    }
}

impl Confirmation {
    fn new(version: &str, current: Matrix, on_models: &[Outcome]) -> Self {
        let release = format!("Kafka {version}");
        let mut worse = Vec::new();
        for outcome in &current.outcomes {
            let own = on_models.iter().find(|other| other.failure == outcome.failure);
            let is_new_miss = !is_met(outcome) && own.is_none_or(is_met);
            if is_new_miss || outcome.is_violated && own.is_none_or(|own| !own.is_violated) {
                worse.push(Outcome { failure: format!("{} on {release}", outcome.failure), ..outcome.clone() });
            }
        }
        Self { release, current, fixed: None, worse }
    }

    fn change(&self) -> Option<String> {
        let (release, outcomes) = (&self.release, &self.fixed.as_ref()?.outcomes);
        Some(match outcomes.iter().find(|outcome| !is_met(outcome)) {
            Some(miss) => format!("The fix is NOT confirmed on {release}: {}.", describe(miss)),
            None => {
                let failures = many(outcomes.len() as u64, "failure");
                format!("The fix is confirmed on {release}, which then meets the goal ({failures} tested).")
            }
        })
    }

    pub(super) fn json(&self) -> Value {
        let fixed = self.fixed.as_ref().map(|matrix| &matrix.outcomes);
        json!({
            "type": "confirmation", "release": self.release, "failures": self.current.outcomes,
            "worse": Vec::from_iter(self.worse.iter().map(|outcome| &outcome.failure)),
            "failures_after": fixed, "fix_confirmed": fixed.map(|outcomes| outcomes.iter().all(is_met)),
        })
    }
}

fn is_met(outcome: &Outcome) -> bool {
    outcome.meets_goal != Some(false) && !outcome.is_violated
}

fn describe(outcome: &Outcome) -> String {
    format!("{}, seed {}: {}", outcome.failure, outcome.worst_seed, outcome.headline)
}
