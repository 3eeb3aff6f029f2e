//! The audit of a migration from ZooKeeper to KRaft: its blockers, and the standard failures in each of its phases.

mod lead_in;
mod phases;

use std::collections::BTreeSet;
use std::sync::OnceLock;

use faultline_scenario::Scenario;
use faultline_scenario::fault::Fault;
use faultline_scenario::migration::{self, Blocker, Procedure};
use faultline_scenario::operation::Operation;
use faultline_scenario::operation::migration::{Goal as StepGoal, MigrationStep};
use faultline_scenario::schedule::Planned;
use faultline_types::defect::Defect;
use faultline_types::kafka::kraft::config::QuorumConfig;
use faultline_types::kafka::migration::NEWEST_VERSION;
use faultline_types::time::Span;

use self::lead_in::LeadIns;
pub use self::phases::Phase;
use self::phases::Row;
use super::analysis::{Analysis, Problem};
use super::failure::{Failure, slug};
use super::sample::Sample;
use super::subject::Subject;
use super::{Audit, Executor, Goal, Interrupted, Outcome, attribute, evaluate};

/// A migration, ready to run.
#[derive(Clone, Debug)]
pub struct Rehearsal {
    /// The conditions that keep it from starting.
    pub blockers: Vec<Blocker>,
    /// Whether `scenario` has a newer version or inter-broker protocol than the cluster, to get past a blocker.
    pub is_upgraded: bool,
    /// The cluster's sample with its controllers.
    pub scenario: Scenario,
    /// The procedure that the runs follow.
    pub procedure: Procedure,
    rows: Vec<Row>,
}

/// The worst result of one failure in one phase.
#[derive(Clone, Debug)]
pub struct Cell {
    /// The phase in which the failure begins.
    pub phase: Phase,
    /// The result. Its `kind` is meaningless for the failures that only a migration has.
    pub outcome: Outcome,
    /// The first step that did not succeed with some seed, and the reason.
    pub failed_step: Option<String>,
}

impl Cell {
    /// Returns its value of `--show`.
    pub fn slug(&self) -> String {
        name(self.phase, &self.outcome.failure)
    }
}

fn name(phase: Phase, failure: &str) -> String {
    slug(&format!("{} {failure}", phase.name()).to_lowercase())
}

impl Rehearsal {
    /// Plans the migration of a ZooKeeper-mode cluster to controllers in `sites`, or in the proposed ones if it is
    /// empty.
    ///
    /// # Errors
    /// The cluster cannot be upgraded to a version that migrates, or it has none of `sites`.
    pub fn of(
        subject: &Subject,
        analysis: &Analysis,
        sample: &Sample,
        (sites, config): (&[String], QuorumConfig),
        goal: &Goal,
    ) -> Result<Self, String> {
        let mut blockers = migration::blockers(&subject.scenario.cluster.kafka);
        let is_upgraded = !blockers.is_empty();
        let mut scenario = sample.scenario.clone();
        if is_upgraded {
            let upgrade = [("kafka.version", NEWEST_VERSION), ("inter.broker.protocol.version", "3.9")];
            scenario = scenario.with_settings(&upgrade)?;
        }
        blockers.extend(migration::platform_blockers(&subject.scenario, &subject.census));
        blockers.extend(state_blockers(subject, analysis));

        let site = |name: &String| {
            let mut all = scenario.topology.site_ids();
            all.find(|id| scenario.topology.site_name(*id) == name).ok_or_else(|| format!("there is no site {name}"))
        };
        let sites = match sites {
            [] => migration::controller_sites(&scenario),
            _ => sites.iter().map(site).collect::<Result<_, _>>()?,
        };

        migration::prepare(&mut scenario, &sites);
        if let Some(quorum) = &mut scenario.cluster.kafka.quorum {
            quorum.config = config;
        }

        let rows = phases::rows(&scenario, goal, subject.is_goal_only);
        Ok(Self { blockers, is_upgraded, scenario, procedure: Procedure::of(&subject.census), rows })
    }

    /// Returns the whole migration without a failure, as a scenario to add faults to.
    pub fn runbook(&self) -> Scenario {
        let step = Operation::Migrate(MigrationStep::to(StepGoal::Finalized));
        Scenario { faults: vec![Planned::new(Span::ZERO, Span::ZERO, Fault::step(step))], ..self.scenario.clone() }
    }

    /// Returns every failure in every phase, row by row, with its value of `--show`.
    pub fn failures(&self, goal: &Goal) -> Vec<(String, Failure)> {
        let of_row = |row: &Row| {
            Phase::ALL.map(|phase| (name(phase, &row.failure.name), phase.with(&row.failure, goal, self.procedure)))
        };
        self.rows.iter().flat_map(of_row).collect()
    }

    /// Runs every failure in every phase. Returns a row of cells for each failure, of which the first is none at all.
    /// `reruns` executes the search for the bugs behind violations.
    ///
    /// # Errors
    /// An executor was interrupted.
    pub fn run(
        &self,
        audit: &Audit<'_>,
        reruns: Executor<'_, Cell>,
        analysis: &Analysis,
        sample: &Sample,
    ) -> Result<Vec<Vec<Cell>>, Interrupted> {
        let (goal, phases) = (audit.goal, Phase::ALL.len());
        let failures = self.failures(goal);
        let (first, each) = (audit.seeds.start, audit.seeds.end - audit.seeds.start);

        // The runs go by phase, then by seed, then by row, so that those with the same lead-in follow each other.
        let (rows, lead_ins) = (self.rows.len(), LeadIns::default());
        let task = |index: u64| {
            let (row, column) = (index as usize % rows, index / rows as u64);
            let (phase, seed) = ((column / each) as usize, first + column % each);
            let (_, failure) = &failures[row * phases + phase];
            evaluate(failure, seed, &lead_ins.run(&failure.scenario, seed))
        };
        let all = (audit.executor)(failures.len() as u64 * each, &task)?;

        let mut cells = Vec::new();
        for (index, (_, failure)) in failures.iter().enumerate() {
            let of_phase = all.iter().skip(index % phases * each as usize * rows);
            let trials: Vec<_> = of_phase.skip(index / phases).step_by(rows).take(each as usize).cloned().collect();
            let (row, phase) = (&self.rows[index / phases], Phase::ALL[index % phases]);
            let survive = if row.is_covered { vec![failure.kind] } else { Vec::new() };
            let goal = Goal { survive, ..goal.clone() };
            let mut outcome = Audit { goal: &goal, seeds: audit.seeds.clone(), ..*audit }.outcome(failure, &trials);

            let failed_step = trials.iter().find_map(|trial| trial.failed_step.clone());
            let is_unfinished = failed_step.is_some() && row.failure.scenario.faults.is_empty();
            // A run can miss a race that the analysis of all partitions has found. KRaft has voters of its own.
            let applies =
                |problem| phase == Phase::Before || !matches!(problem, Problem::NoQuorum | Problem::ZooKeeperConnect);
            let is_doomed =
                analysis.misses().any(|weakness| weakness.applies_to(&row.failure) && applies(weakness.problem));
            let is_sound = !outcome.is_violated && !is_unfinished && !is_doomed;
            outcome.meets_goal = outcome.meets_goal.map(|meets| meets && is_sound);
            cells.push(Cell { phase, outcome, failed_step });
        }

        // One failure mostly meets the same bug in each phase. Only its first violation gets the whole search, whichever
        // thread comes first, so that the report does not depend on the threads.
        let first_of_row = vec![OnceLock::new(); rows];
        let attributed = |index: usize, likely: &[Defect]| {
            let mut outcome = cells[index].outcome.clone();
            attribute(&mut outcome, &failures[index].1, likely);
            outcome
        };
        let explain = |index: u64| {
            let (index, row) = (index as usize, index as usize / phases);
            let mut cell = cells[index].clone();
            let outcome = &mut cell.outcome;
            if outcome.is_violated {
                let first = (row * phases..index).find(|cell| cells[*cell].outcome.is_violated).unwrap_or(index);
                let of_first = first_of_row[row].get_or_init(|| attributed(first, &[]));
                *outcome = if index == first { of_first.clone() } else { attributed(index, &of_first.bugs) };
            }
            for text in outcome.causes.iter_mut().map(|cause| &mut cause.text).chain([&mut outcome.headline]) {
                *text = sample.translate(text);
            }
            cell
        };
        Ok(reruns(cells.len() as u64, &explain)?.chunks(phases).map(<[Cell]>::to_vec).collect())
    }
}

/// Returns the cluster after the reassignment that a migration needs first: each replica on a missing broker moves to
/// a broker in the site that has the fewest of that partition.
pub fn without_missing_brokers(subject: &Subject, analysis: &Analysis) -> Subject {
    let sites = &analysis.layout.brokers;
    let mut moved = subject.clone();
    for partition in moved.census.topics.iter_mut().flat_map(|topic| &mut topic.placement) {
        let factor = partition.replicas.len();
        let replicas = &mut partition.replicas;
        replicas.retain(|id| sites.contains_key(id));
        while replicas.len() < factor {
            let free = sites.iter().filter(|(id, _)| !replicas.contains(id));
            let in_site = |site| replicas.iter().filter(|id| sites.get(id) == Some(site)).count();
            let Some((id, _)) = free.min_by_key(|(_, site)| in_site(*site)) else { break };
            replicas.push(*id);
        }
        partition.out_of_sync.retain(|id| sites.contains_key(id));
    }
    moved
}

/// Returns the blockers in the cluster's current state.
fn state_blockers(subject: &Subject, analysis: &Analysis) -> Vec<Blocker> {
    let mut blockers = Vec::new();
    let mut block = |problem: String, fix: &str| blockers.push(Blocker { problem, fix: fix.to_owned() });
    let assigned =
        subject.census.topics.iter().flat_map(|topic| &topic.placement).flat_map(|partition| &partition.replicas);
    let missing: BTreeSet<_> = assigned.filter(|id| !analysis.layout.brokers.contains_key(id)).collect();
    for broker in &missing {
        block(
            format!(
                "partitions are assigned to broker {broker}, which is down or was not described, and the copy waits \
                 for every assigned broker"
            ),
            "Start that broker, or reassign its replicas",
        );
    }

    // The replicas of a missing broker are also out of sync.
    // A long load does not stop a migration, and counts against the goal instead.
    let is_covered = |problem| {
        matches!(problem, Problem::MissingBroker | Problem::CoordinatorLoad)
            || problem == Problem::UnderReplicated && !missing.is_empty()
    };
    for weakness in
        analysis.findings.iter().filter(|weakness| weakness.problem.is_current() && !is_covered(weakness.problem))
    {
        let fix = "Restore these partitions before the first rolling restart; the audit without --migration says how";
        block(weakness.effect.clone(), fix);
    }
    blockers
}
