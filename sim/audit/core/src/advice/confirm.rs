//! The tests of a change beyond the run for which it was found: other timings of the same faults, the faults that other
//! seeds generate, and the [everyday](super::everyday) failures.

use std::collections::BTreeMap;
use std::sync::Arc;

use faultline_report::plan::Plan;
use faultline_report::rerun::budget::{Budget, Untested};
use faultline_scenario::Seeds;
use faultline_scenario::schedule::Schedule;
use faultline_types::id::ClusterId;

use super::candidates::Stage;
use super::everyday::{Everyday, lost_durability};
use super::figure::{Figure, Shift};
use super::search::Search;
use super::setting::Change;
use super::transition::Transition;
use super::trial::{Trial, joined};
use super::{Fix, apply, recheck};
use crate::subject::Subject;

/// Number of other timings with which a change that makes the command pass is run.
pub(super) const TIMINGS: u64 = 4;
/// Number of those with which any change must at least lower its figure.
const GAINS: u64 = 2;
/// Number of other seeds where the seed matters: the faults are generated, or a timing has failed.
const SEEDS: u64 = 8;
/// A change that makes some seeds fail must make this many times as many pass, since so few give only an estimate.
const MARGIN: usize = 2;

/// The reason why a change that helped with the run's own seed is no fix.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) enum Rejection {
    /// It does not help with other seeds.
    Luck,
    /// Seeds fail with it that pass without it.
    Regression,
}

/// A variant of the run, by the distance of its seed from the run's own.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
pub(super) enum Variant {
    /// The same faults. The seed places the roles and times the messages differently.
    Timing(u64),
    /// The faults that the seed generates.
    Faults(u64),
}

impl Variant {
    pub(super) fn of(self, plan: &Plan) -> Plan {
        let seeds = |step| Seeds::from(plan.seeds.faults.wrapping_add(step));
        match self {
            Self::Timing(step) => Plan { seeds: seeds(step), ..plan.clone() },
            Self::Faults(step) => Plan::new(Arc::clone(&plan.scenario), seeds(step)),
        }
    }
}

/// The results without any change. Each is computed once, when a comparison first needs it.
pub(super) struct Baselines {
    /// Whether each variant fails the command.
    failures: BTreeMap<Variant, bool>,
    everyday: BTreeMap<ClusterId, Everyday>,
    /// The budget of the everyday failures. It is their own, so that a long search cannot leave a fix without a price.
    budget: Budget,
}

impl Baselines {
    pub(super) const fn new(budget: Budget) -> Self {
        Self { failures: BTreeMap::new(), everyday: BTreeMap::new(), budget }
    }
}

impl Search<'_> {
    /// Runs a fix with other seeds, as far as the budget allows.
    pub(super) fn confirm(&mut self, mut fix: Fix) -> Result<Fix, Rejection> {
        let timings = self.with_other_timings(&mut fix)?;
        self.compare(&timings)?;

        // Any change avoids a rare race, so the passes mean something only if the violation recurs without it.
        let is_blind = fix.stage != Stage::Cause;
        if is_blind && Figure::Violations.of(self.result) > 0 {
            let recurs = timings.iter().any(|(variant, _)| self.fails_unchanged(*variant) == Ok(true));
            if !recurs && fix.is_confirmed() {
                return Err(Rejection::Luck);
            }
        }

        let others = self.with_other_faults(&fix.change);
        fix.fails_other_faults = self.goal.is_red && others.iter().any(|(_, fails)| *fails);
        self.compare(&others)?;
        Ok(fix)
    }

    /// Runs a fix with other timings, and returns whether the command fails with each.
    fn with_other_timings(&mut self, fix: &mut Fix) -> Result<Vec<(Variant, bool)>, Rejection> {
        let claims_pass = self.goal.is_red && fix.meets_limits();
        let mut outcomes = Vec::new();
        for step in 1..=SEEDS {
            if step > if claims_pass { TIMINGS } else { GAINS } && !fix.is_marginal {
                break;
            }
            let Ok(other) = self.rerun(Variant::Timing(step).of(&fix.changed)) else { break };
            let shift = |figure: Figure| self.goal.shift(figure, self.result, &other.result);
            let fails = self.goal.is_failed(&other.result);

            let target = shift(fix.gains[0].figure);
            let is_gain = if target.figure == Figure::SplitBrainNs { target.meets_limit() } else { target.is_gain() };
            let lacks_gain = step <= GAINS && !is_gain;
            // A change that no cause suggests has only its passes to show that it works.
            if fails && fix.stage != Stage::Cause || lacks_gain && (fails || !self.goal.is_red) {
                return Err(Rejection::Luck);
            }
            outcomes.push((Variant::Timing(step), fails));
            fix.other_seeds += 1;
            fix.is_marginal |= claims_pass && fails;

            // Durations vary with the seed anyway. Damage that the original run did not have is a price.
            let is_new = |damage: &Shift| damage.before == 0 && damage.after > 0;
            for damage in Figure::DAMAGE.map(shift).into_iter().filter(is_new) {
                if fix.costs.iter().all(|cost| cost.figure != damage.figure) {
                    fix.costs.push(damage);
                }
            }
        }
        Ok(outcomes)
    }

    /// Runs a change under the faults of other seeds, and returns whether the command fails with each.
    fn with_other_faults(&mut self, change: &Change) -> Vec<(Variant, bool)> {
        // An operator's action belongs to one schedule, and a recorded schedule may not come from its seed.
        let plan = self.plan;
        if !change.is_of_configuration() || Schedule::draw(&plan.scenario, plan.seeds.faults) != plan.schedule {
            return Vec::new();
        }

        let mut outcomes = Vec::new();
        for variant in (1..=SEEDS).map(Variant::Faults) {
            let other = variant.of(plan);
            if other.schedule == plan.schedule {
                continue;
            }
            // With faults that depend on the changed setting, the two runs could not be compared.
            let Some(Ok(changed)) = apply::changed(self.origin, &other, change) else { continue };
            let Ok(rerun) = self.rerun(changed) else { break };
            outcomes.push((variant, self.goal.is_failed(&rerun.result)));
        }
        outcomes
    }

    /// Rejects a change that makes more variants fail. `outcomes` says whether each fails with the change.
    fn compare(&mut self, outcomes: &[(Variant, bool)]) -> Result<(), Rejection> {
        let mut count = |with_change: bool| {
            let own = outcomes.iter().filter(|(_, fails)| *fails == with_change);
            own.filter(|(variant, _)| self.fails_unchanged(*variant) == Ok(!with_change)).count()
        };
        let broken = count(true);
        if broken > 0 && count(false) < broken * MARGIN { Err(Rejection::Regression) } else { Ok(()) }
    }

    fn fails_unchanged(&mut self, variant: Variant) -> Result<bool, Untested> {
        if let Some(fails) = self.baselines.failures.get(&variant) {
            return Ok(*fails);
        }
        let result = self.rerun(variant.of(self.plan))?.result;
        let fails = self.goal.is_failed(&result);
        self.baselines.failures.insert(variant, fails);
        Ok(fails)
    }

    /// Tests a fix in the everyday failures of each cluster, and in the command's check before maintenance.
    pub(super) fn with_side_effects(&mut self, mut fix: Fix) -> Fix {
        // The fix for a warning does not claim that the command passes.
        if self.goal.is_red {
            fix.shortfall = recheck::after(self.origin, &fix.change);
        }

        // A change of procedure leaves the cluster as it is.
        if !fix.change.is_of_configuration() {
            return fix;
        }

        for (before, after) in self.clusters(&fix.change, &fix.changed) {
            let Baselines { everyday, budget, .. } = &mut self.baselines;
            let baseline = everyday.entry(before.scenario.cluster_id).or_insert_with(|| Everyday::of(before));
            fix.side_effects.add(baseline.compare(after, budget));
        }
        fix
    }

    /// Returns whether a change leaves records less safe than the changes of a trial do.
    pub(super) fn is_less_durable(&self, change: &Change, trial: &Trial) -> bool {
        let Some(Ok(plan)) = apply::changed(self.origin, self.plan, change) else { return false };
        let of_trial = self.clusters(&joined(&trial.parts), &trial.rerun.plan);
        let mut both = of_trial.into_iter().zip(self.clusters(change, &plan));
        both.any(|((_, other), (_, own))| !lost_durability(&other, &own).is_empty())
    }

    /// Returns each Kafka cluster with all its topics, before and after a change. `changed` has the change applied.
    fn clusters(&self, change: &Change, changed: &Plan) -> Vec<(Subject, Subject)> {
        let (_, transitions) =
            apply::configured(self.origin, &self.plan.scenario, change).expect("the change has been applied before");
        let mut all = Vec::new();
        for Transition { before, after, .. } in transitions {
            if before.scenario.cluster.has_kafka() {
                let after = Subject::new(&changed.scenario.seen_from(before.scenario.cluster_id), after.census);
                all.push((Subject::new(&before.scenario, before.census), after));
            }
        }
        all
    }
}
