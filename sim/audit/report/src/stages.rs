//! The stages of an audit, and the results that callers act on.

use faultline_audit_core::advice::{Instructions, instructions};
use faultline_audit_core::analysis::Problem;
use faultline_audit_core::change::Change;
use faultline_audit_core::emergency::{rehearse, retarget};
use faultline_audit_core::failure::Failure;
use faultline_audit_core::sample::STAND_IN;
use faultline_audit_core::{Audit, Executor, Matrix, Outcome, search};
use faultline_report::rerun::Budget;
use faultline_report::result::answer::not_simulated;
use faultline_report::result::gates::Gates;
use faultline_report::steady::extend_warm_up;
use faultline_scenario::Scenario;

use super::policy::Policy;
use super::report::{Cluster, Report, Rows, Stage};
use super::{Error, Files, Input, Pool, Request, assumed, capacity, mirrors, subjects};

impl Report {
    /// Analyses every partition of every cluster.
    ///
    /// # Errors
    /// A cluster cannot be audited, or the request does not fit it.
    pub fn analyse(input: Input, request: &Request) -> Result<Self, String> {
        let scenario = subjects::with_grouped_sites(input.scenario, &input.censuses)?;
        let censuses = if request.leads_with_hosts { input.censuses.clone() } else { Vec::new() };
        let mut report = Self::of_grouped(Input { scenario, ..input }, request)?;
        report.analyse_hosts(censuses, request);
        Ok(report)
    }

    /// Like [`Self::analyse`], for the goal alone and a scenario whose racks are grouped into sites already.
    pub(super) fn of_grouped(input: Input, request: &Request) -> Result<Self, String> {
        let Input { title, scenario, censuses, mut remarks } = input;
        let mut clusters = subjects::analyse(&scenario, censuses, request)?;
        // The analysis may have replaced an unknown factor with the most favourable one.
        faultline_import::drop_settled_factor(&mut remarks, clusters.iter().map(|cluster| &cluster.subject.census));
        let is_withheld = |clusters: &[Cluster]| clusters.iter().any(|cluster| !cluster.unread.is_empty());
        let mut replication = match &request.traffic {
            Some(traffic) if !is_withheld(&clusters) => {
                capacity::evaluate(&scenario, &clusters, &request.goal, traffic)
            }
            _ => Vec::new(),
        };
        let assumed = assumed::set_aside(&mut clusters, &scenario, &title);
        if is_withheld(&clusters) {
            replication.clear();
        }

        Ok(Self {
            stage: Stage::Analysed,
            title,
            goal: request.goal.clone(),
            seeds: request.seeds,
            replication,
            clusters,
            assumed,
            traffic: request.traffic,
            failovers: Vec::new(),
            remarks,
            not_simulated: not_simulated(&scenario),
            policy: Policy::default(),
            gates: Gates::default(),
            budget: Budget::QUICK,
            commands: Vec::new(),
            scenario,
        })
    }

    /// Returns the failures to simulate, each with its value of `--show`.
    pub fn failures(&self) -> Vec<(String, Failure)> {
        Self::failures_of(&self.clusters)
    }

    /// Like [`Self::failures`], for the assumed clusters. They are not simulated, but `--show` prints them.
    pub fn assumed_failures(&self) -> Vec<(String, Failure)> {
        Self::failures_of(&self.assumed)
    }

    fn failures_of(clusters: &[Cluster]) -> Vec<(String, Failure)> {
        let mut all = Vec::new();
        for cluster in clusters {
            for failure in cluster.failures() {
                all.push((cluster.slug(&failure.name), failure));
            }
        }
        all
    }

    /// Checks that the goal covers a failure of each cluster.
    ///
    /// # Errors
    /// A cluster has too few sites for the goal.
    pub fn check_goal(&self) -> Result<(), String> {
        if self.is_withheld() {
            return Ok(());
        }
        for cluster in &self.clusters {
            cluster.check_goal()?;
        }
        Ok(())
    }

    /// Returns the scenario that the failures are simulated on, if there is only one cluster. Its description names
    /// the problems that its runs do not show.
    pub fn sample(&self) -> Option<Scenario> {
        let [cluster] = self.all_clusters()[..] else { return None };
        let mut description =
            "The audit's sample of the cluster: representatives of its partitions, and clients in each site."
                .to_owned();
        if cluster.sample.has_stand_in() {
            description += &format!(" `{STAND_IN}` topics are placed like Kafka's internal ones.");
        }

        let unsimulated = cluster.current().filter(|weakness| weakness.problem <= Problem::MissingBroker);
        description.extend(unsimulated.map(|weakness| format!(" Not simulated: {}.", weakness.effect)));
        Some(Scenario { description, ..cluster.sample.scenario.clone() })
    }

    /// Returns the number of partitions of the largest cluster.
    pub fn most_partitions(&self) -> u64 {
        self.clusters.iter().map(|cluster| cluster.subject.partitions()).max().unwrap_or(0)
    }

    /// Runs the standard failures of each cluster, and the failover along each mirror. Runs on unread values would
    /// mislead, so there are none if the report [is withheld](Self::is_withheld).
    ///
    /// # Errors
    /// A cluster never forms, a pair of clusters does not support a failover, or the pool was interrupted.
    pub fn simulate(&mut self, pool: &impl Pool) -> Result<(), Error> {
        if self.is_withheld() {
            return Ok(());
        }

        let seeds = self.seeds.0..self.seeds.1;
        let executor: Executor<'_> = &|count, task| pool.map(count, task);
        for cluster in &mut self.clusters {
            extend_warm_up(&mut cluster.sample.scenario).map_err(|why| Error::Input(cluster.labelled(&why)))?;
            cluster.subject.scenario.phases.warm_up = cluster.sample.scenario.phases.warm_up;
            let audit = Audit { goal: &cluster.goal, seeds: seeds.clone(), executor };
            cluster.matrix = Matrix::of(&audit, &cluster.subject, &cluster.analysis)?;
        }

        let all = self.all_clusters();
        self.failovers = mirrors::failovers(&self.scenario, &all, &self.goal, self.traffic, &seeds, pool)?;
        self.simulate_hosts(pool)?;
        self.stage = Stage::Simulated;
        Ok(())
    }

    /// Searches for changes that meet the goal, and rehearses emergency steps if asked. `files` are the path and
    /// content of each file that describes the cluster.
    ///
    /// # Errors
    /// The pool was interrupted.
    pub fn recommend(
        &mut self,
        files: &[(String, String)],
        with_emergencies: bool,
        pool: &impl Pool,
    ) -> Result<(), Error> {
        if self.is_withheld() {
            return Ok(());
        }

        self.recommend_for_hosts(files, pool)?;
        let censuses = Vec::from_iter(self.clusters.iter().map(|cluster| cluster.subject.census.clone()));
        let files = &Files::new(files, &censuses);
        let executor: Executor<'_> = &|count, task| pool.map(count, task);
        for cluster in &mut self.clusters {
            let audit = Audit { goal: &cluster.goal, seeds: self.seeds.0..self.seeds.1, executor };
            let outcomes = &cluster.matrix.outcomes;
            (cluster.search, cluster.fixed) = search::find(&audit, &cluster.subject, &cluster.analysis, outcomes)?;
            let real = (&cluster.subject.scenario, &cluster.subject.census);
            if let Some((found, fixed)) = cluster.search.recommendation.as_mut().zip(cluster.fixed.as_ref()) {
                cluster.side_effects = fixed.side_effects(&cluster.subject, self.budget);
                let after = (&fixed.subject.scenario, &fixed.subject.census);
                cluster.instructions = instructions::of(real, after, &found.changes, files);
                drop_redundant_defaults(&mut found.changes, &cluster.instructions);
            }

            if with_emergencies {
                let executor: Executor<'_, _> = &|count, task| pool.map(count, task);
                cluster.emergencies = rehearse(&cluster.sample.scenario, self.goal.max_outage, outcomes, executor)?;
                retarget(&mut cluster.emergencies, real, &instructions::access(real.0, files));
            }
        }
        self.stage = Stage::Complete;
        Ok(())
    }

    /// Returns the first cluster as a scenario file, with the recommended changes if there are any.
    pub fn recommended(&self) -> String {
        let first = &self.clusters[0];
        first.fixed.as_ref().map_or(&first.subject, |fixed| &fixed.subject).to_yaml()
    }

    /// Describes the changes in [`Self::recommended`]. Empty for several clusters, which that file cannot hold.
    pub fn changes(&self) -> Vec<String> {
        if let [only] = self.all_clusters()[..] { only.changes() } else { Vec::new() }
    }

    /// Returns the labelled lines that follow [`Self::changes`]: their price, commands and edits.
    pub fn instructions(&self) -> Rows {
        let [only] = self.all_clusters()[..] else { return Rows::new() };
        let price = only.search.recommendation.iter().map(|found| ("Price", only.price(found)));
        price.chain(only.instructions.rows(true)).collect()
    }

    /// Returns the name of each cluster, with the name and content of each of its reassignment plans.
    pub fn plans(&self) -> impl Iterator<Item = (&str, &[(String, String)])> {
        self.clusters.iter().map(|cluster| (cluster.name.as_str(), cluster.instructions.plans.as_slice()))
    }

    /// Returns whether every cluster survives the goal's failures, whatever its capacity.
    pub fn survives(&self) -> bool {
        self.clusters.iter().all(Cluster::meets_goal) && self.missed_failover().is_none()
    }

    /// Returns a run for each weakness, or else the worst run, each with its value of `--show` and its seed.
    pub fn notable(&self) -> Vec<(String, u64)> {
        let mut all = Vec::new();
        for cluster in &self.clusters {
            let mut runs: Vec<(&Outcome, u64)> =
                cluster.analysis.misses().filter_map(|weakness| cluster.matrix.witness(weakness)).collect();
            let worst = cluster
                .matrix
                .outcomes
                .iter()
                .rev()
                .max_by_key(|outcome| (outcome.meets_goal == Some(false), outcome.status));
            if runs.is_empty()
                && let Some(outcome) = worst
            {
                runs.push((outcome, outcome.worst_seed));
            }
            all.extend(runs.into_iter().map(|(outcome, seed)| (cluster.slug(&outcome.failure), seed)));
        }
        all
    }
}

/// Drops the default replication factor of an internal topic that is reassigned, if no file needs an edit for it. The
/// scenario has the factor of the existing topic as that default, whatever the files say.
fn drop_redundant_defaults(changes: &mut Vec<Change>, instructions: &Instructions) {
    // A property is spelled in other ways as an environment variable or as a chart's value.
    let letters = |text: &str| text.replace(|letter: char| !letter.is_ascii_alphabetic(), "").to_lowercase();

    for (topic, default) in [
        ("__consumer_offsets", "offsets.topic.replication.factor"),
        ("__transaction_state", "transaction.state.log.replication.factor"),
    ] {
        let is_reassigned = changes.iter().any(|change| {
            matches!(change, Change::TopicSetting { topics, key: "replication.factor", .. } if topics.iter().any(|it| it == topic))
        });
        if is_reassigned && !instructions.edits.iter().any(|edit| letters(&edit.text).contains(&letters(default))) {
            changes.retain(|change| !matches!(change, Change::Setting { key, .. } if *key == default));
        }
    }
}
