//! The audit of a cluster's migration from ZooKeeper to KRaft, and of its rollback.

mod checklist;
mod report;

use faultline_audit_core::analysis::Analysis;
use faultline_audit_core::failure::Failure;
use faultline_audit_core::migration::{Cell, Phase, Rehearsal, without_missing_brokers};
use faultline_audit_core::sample::Sample;
use faultline_audit_core::{Audit, Executor};
use faultline_report::result::answer::not_simulated;
use faultline_scenario::{Scenario, migration};

pub use self::report::Report;
use super::{CellRun, Error, Input, Pool, Request, Runs, subjects};

/// Largest quorum that is simulated.
const MAX_CONTROLLERS: usize = 7;

/// A migration that is ready to be simulated.
pub struct Planned(Report);

impl Planned {
    /// Plans the migration to controllers in `sites`. Without any, they are those of the scenario, or else proposed.
    ///
    /// # Errors
    /// The cluster cannot migrate or be audited, or a site does not exist.
    pub fn new(input: Input, request: &Request, sites: &[String]) -> Result<Self, String> {
        let Input { scenario, censuses, remarks, .. } = input;
        let mut scenario = subjects::with_grouped_sites(scenario, &censuses)?;
        let refuse = |why: String| format!("--migration: {why}");
        migration::check(&scenario).map_err(refuse)?;

        // The audit has a runbook of its own, and takes only the controllers' sites and options from a scenario's.
        let own = scenario.cluster.kafka.quorum.take();
        scenario.faults.clear();
        let controllers = own.iter().flat_map(|quorum| &quorum.controllers);
        let own_sites = controllers.map(|controller| scenario.topology.site_name_of(controller.host).to_owned());
        let sites = if sites.is_empty() { own_sites.collect() } else { sites.to_vec() };
        if let Some(unknown) = sites.iter().find(|site| !scenario.topology.sites.contains(site)) {
            let known = scenario.topology.sites.join(", ");
            return Err(format!("--controller-sites: there is no site {unknown}; valid: {known}"));
        }
        if sites.len() > MAX_CONTROLLERS {
            return Err(format!("--controller-sites: expected at most {MAX_CONTROLLERS} controllers"));
        }

        let mut cluster = subjects::analyse(&scenario, censuses, request)?.remove(0);
        let moved = without_missing_brokers(&cluster.subject, &cluster.analysis);
        let simulated = Analysis::of(&moved, &request.goal);
        cluster.sample = Sample::of(&moved, &simulated);
        // A migration starts only once today's problems, which are its blockers, are over.
        faultline_scenario::start::clear(&mut cluster.sample.scenario);
        faultline_scenario::extras::set_other_logs(&mut cluster.sample.scenario.cluster.kafka, Default::default());

        let config = own.map(|quorum| quorum.config).unwrap_or_default();
        let rehearsal =
            Rehearsal::of(&cluster.subject, &cluster.analysis, &cluster.sample, (&sites, config), &request.goal);
        Ok(Self(Report {
            rehearsal: rehearsal.map_err(refuse)?,
            cluster,
            simulated,
            matrix: Vec::new(),
            are_sites_proposed: sites.is_empty(),
            seeds: request.seeds,
            remarks,
            not_simulated: not_simulated(&scenario),
            commands: Vec::new(),
        }))
    }

    /// Returns the failures to simulate, each with its value of `--show`.
    pub fn failures(&self) -> Vec<(String, Failure)> {
        self.0.rehearsal.failures(&self.0.cluster.goal)
    }

    /// Renders what is known before the runs as one HTML file.
    pub fn html(&self) -> String {
        self.0.pending_html()
    }

    /// Runs every failure in every phase.
    ///
    /// # Errors
    /// The cluster has too few sites for the goal, or the pool was interrupted.
    pub fn simulate(self, pool: &impl Pool) -> Result<Report, Error> {
        let Self(report) = self;
        report.cluster.check_goal().map_err(Error::Input)?;
        let executor: Executor<'_> = &|count, task| pool.map(count, task);
        let audit = Audit { goal: &report.cluster.goal, seeds: report.seeds.0..report.seeds.1, executor };
        let reruns: Executor<'_, _> = &|count, task| pool.map(count, task);
        let matrix = report.rehearsal.run(&audit, reruns, &report.simulated, &report.cluster.sample)?;
        Ok(Report { matrix, ..report })
    }
}

impl Report {
    /// Returns the whole migration without a failure, as a scenario to add faults to.
    pub fn runbook(&self) -> Scenario {
        self.rehearsal.runbook()
    }

    /// Returns the runs behind the table of [`Self::html`].
    pub fn runs(&self) -> Runs {
        let mut runs = Runs::default();
        runs.add(self.rehearsal.failures(&self.cluster.goal).iter().map(|(_, failure)| failure));
        let row = |(first, cells): (usize, &Vec<Cell>)| {
            (first..)
                .zip(cells)
                .map(|(scenario, cell)| Some(CellRun { scenario, seed: cell.outcome.worst_seed }))
                .collect()
        };
        runs.tables.push((0..).step_by(Phase::ALL.len()).zip(&self.matrix).map(row).collect());
        runs
    }
}
