//! Tests a group's fix on other seeds of the campaign. It was found under one schedule, and may harm under another.

use std::collections::BTreeMap;
use std::sync::Arc;

use faultline_analysis::impact::Recorder;
use faultline_analysis::timeline::many;
use faultline_audit_core::advice::Origin;
use faultline_audit_core::advice::tested::Tested;
use faultline_engine::kernel::waits::Inspecting;
use faultline_report::plan::Plan;
use faultline_report::rerun::Budget;
use faultline_report::result::RunResult;
use faultline_report::result::gates::Gates;
use serde::Serialize;

use super::impact::group_of;
use super::reruns::Replays;
use crate::fuzz::findings::Group;
use crate::fuzz::own::{Cases, Options};
use crate::fuzz::reduced;
use crate::fuzz::scored::ScoredCase;
use crate::fuzz::spec::{Spec, Strategy};

/// Number of the group's other seeds that are rerun with a fix, and of the seeds that passed.
const SAMPLE: usize = 4;

/// The results of a fix on other seeds.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Serialize)]
pub(super) struct Tally {
    /// Number of the group's other seeds that were rerun.
    failing: u64,
    /// Those of them that pass with the fix.
    fixed: u64,
    /// Number of passing seeds that were rerun.
    passing: u64,
    /// Those of them that fail with the fix.
    broken: u64,
}

impl Tally {
    /// Estimates whether more seeds fail with the fix than without. Each sample stands for all the seeds of its kind:
    /// the `group`, whose smallest seed counts as fixed, and those that `passed`.
    fn does_harm(self, group: u64, passed: u64) -> bool {
        self.broken * passed * (self.failing + 1) > (self.fixed + 1) * group * self.passing
    }

    /// Describes the results in a sentence.
    pub(super) fn text(self) -> String {
        let mut clauses = Vec::new();
        if self.failing > 0 {
            clauses.push(format!("fixes {} of {} of this group", self.fixed, many(self.failing, "other seed")));
        }
        if self.passing > 0 {
            clauses.push(format!("breaks {} of {} that passed", self.broken, many(self.passing, "seed")));
        }
        if clauses.is_empty() {
            return "It was not rerun with the faults of another seed.".to_owned();
        }
        format!("In reruns, it {}.", clauses.join(", and "))
    }
}

/// The seeds of a campaign, from which the samples are taken.
#[derive(Clone, Copy)]
pub(super) struct OtherSeeds<'a> {
    pub(super) spec: &'a Spec,
    pub(super) results: &'a BTreeMap<u64, ScoredCase>,
    /// The seeds whose results come from this build. Any other may run differently now, with or without a fix.
    pub(super) repeatable: &'a [u64],
    pub(super) gates: &'a Gates,
    pub(super) origin: &'a dyn Origin,
    pub(super) replays: Replays<'a>,
}

impl OtherSeeds<'_> {
    /// Reruns some of a group's other seeds and some passing ones with a fix.
    ///
    /// # Errors
    /// More seeds fail with the fix than without.
    pub(super) fn check(&self, fix: Tested<'_>, group: &Group, budget: &mut Budget) -> Result<Tally, Tally> {
        // A generated cluster has only the seeds of its own configuration.
        let has_same_cluster = |seed: u64| {
            !self.spec.configuration.is_generated() || self.spec.world_of(seed) == self.spec.world_of(group.smallest)
        };
        let others = self.repeatable.iter().filter(|seed| **seed != group.smallest && has_same_cluster(**seed));
        let others = others.map(|seed| &self.results[seed]);
        let is_of_group = |case: &&ScoredCase| group_of(case, std::slice::from_ref(group)).is_some();
        let failing = Vec::from_iter(others.clone().filter(is_of_group));
        let passing = Vec::from_iter(others.filter(|case| case.finding().is_none()));

        // The two kinds take turns, so that a small budget has some of each.
        let mut tally = Tally::default();
        for index in 0..SAMPLE {
            if let Some(passes) = failing.get(index).and_then(|case| self.passes(fix, case.seed, budget)) {
                tally.failing += 1;
                tally.fixed += u64::from(passes);
            }
            if let Some(passes) = passing.get(index).and_then(|case| self.passes(fix, case.seed, budget)) {
                tally.passing += 1;
                tally.broken += u64::from(!passes);
            }
        }

        if tally.does_harm(failing.len() as u64 + 1, passing.len() as u64) { Err(tally) } else { Ok(tally) }
    }

    /// Returns whether a seed passes with a fix; `None` if that stays open.
    fn passes(&self, fix: Tested<'_>, seed: u64, budget: &mut Budget) -> Option<bool> {
        if budget.runs == 0 || (self.replays.is_interrupted)() {
            return None;
        }

        let plan = fix.applied_to(self.origin, &self.plan(seed)?)?;
        let mut recorder = Recorder::new(&plan.scenario).with_schedule(&plan.schedule);
        let finished = budget.run(0, || plan.begin(), &mut Inspecting(&mut recorder)).ok()?;
        // Proving that an allowed bug is behind a violation would take about 20 more reruns.
        if self.gates.allows_bugs() && finished.judgement.violations().next().is_some() {
            return None;
        }

        let mut result = RunResult::new(&plan.scenario, &finished, recorder);
        result.enforce(self.gates);
        Some(!self.gates.rejects(result.status()))
    }

    /// Generates the case of a seed again; `None` for a guided search, whose cases depend on all earlier ones.
    fn plan(&self, seed: u64) -> Option<Plan> {
        if self.spec.strategy == Strategy::Guided {
            return None;
        }

        let (whole, options, number) = (self.spec.swarm().ok()?, Options::of(self.spec), self.spec.world_of(seed));
        let swarm = reduced::swarm(&whole, options).filter(|_| !reduced::is_whole(number)).unwrap_or(whole);
        let case = Cases::new(&swarm, options, Arc::new(swarm.world(number))).case(seed);
        Some(Plan { scenario: case.scenario, seeds: case.seeds, schedule: case.schedule })
    }
}

#[test]
fn each_sample_counts_for_all_seeds_of_its_kind() {
    let tally = Tally { failing: 4, fixed: 4, passing: 4, broken: 1 };
    // A quarter of 100 passing seeds outweighs a group of 10, and a quarter of 20 does not.
    assert!(tally.does_harm(10, 100));
    assert!(!tally.does_harm(10, 20));
    assert!(!Tally { broken: 0, fixed: 0, ..tally }.does_harm(10, 100));
    assert!(!Tally::default().does_harm(1, 0));
}
