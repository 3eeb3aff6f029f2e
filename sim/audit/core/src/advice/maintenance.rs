//! The fixes for a maintenance that is UNSAFE. Each is tested by the same check, on the cluster as the change leaves it.

use std::collections::BTreeSet;

use faultline_analysis::timeline::many;
use faultline_report::rerun::budget::Budget;
use faultline_report::result::RunResult;
use faultline_scenario::Scenario;
use faultline_scenario::census::Census;
use faultline_scenario::fault::Fault;
use serde_json::{Value, json};

use super::candidates::supervisor;
use super::everyday::Everyday;
use super::fix::sentence;
use super::goal::Goal;
use super::replicas::{self, Repaired};
use super::setting::{self, Setting, merged};
use super::target::Target;
use super::transition::Transition;
use super::{Edit, Instructions, Origin, instructions};
use crate::maintenance::{Check, Effect, Timing};
use crate::subject::Subject;

/// Number of fixes that a search returns at most.
const MAX_FIXES: usize = 2;
/// Number of times that a change gets further timers. One timer can hide another, as a kill hides a short wait.
const MAX_ROUNDS: usize = 3;

/// A checked maintenance. The report implements it, since the verdict also depends on the source of the state.
pub trait Verdict: Sized {
    /// Returns the analysis of the census.
    fn check(&self) -> &Check;

    /// Returns the results of the simulation, if there was one.
    fn timing(&self) -> Option<&Timing>;

    /// Returns whether the verdict is UNSAFE.
    fn is_unsafe(&self) -> bool;

    /// Returns the first reason why it is not SAFE, although it is not UNSAFE.
    fn doubt(&self) -> Option<&str>;
}

/// Repeats the command's run on a changed scenario. Returns the limits that it misses, or `None` if it cannot be run.
pub type Rerun<'a> = &'a dyn Fn(&Scenario) -> Option<Vec<String>>;

/// A search for fixes.
pub struct Search<'a, V> {
    /// The scenario that was checked, with its schedule.
    pub scenario: &'a Scenario,
    /// The user's input.
    pub origin: &'a dyn Origin,
    /// Repeats the check on another cluster or schedule, with or without its simulation. Returns `None` if a step
    /// cannot succeed there.
    pub repeat: &'a dyn Fn(&Scenario, Census, Depth) -> Option<V>,
    /// The run, if the command has one next to the check.
    pub rerun: Option<Rerun<'a>>,
    /// The runs that are left. A repeated check counts with those that it has made.
    pub budget: Budget,
}

/// The extent of a repeated check.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Depth {
    /// Only the analysis of the census, which can prove that a maintenance is still unsafe.
    Census,
    /// The whole check.
    Runs,
}

/// A tested change.
#[derive(Clone, Debug)]
pub struct Fix {
    /// The change and the verdict after it, in sentences.
    pub text: String,
    /// Its edits and commands.
    pub instructions: Instructions,
    /// Its drawbacks, in sentences.
    pub price: Option<String>,
    /// Whether the same check says SAFE after it.
    pub is_safe: bool,
    /// The limits that the command's run misses after it.
    still_missed: Vec<String>,
    /// Whether it makes an everyday failure worse.
    is_harmful: bool,
}

impl Fix {
    /// Returns its entry in the check's `fixes`.
    pub fn json(&self) -> Value {
        let mut fields = self.instructions.json();
        for (name, value) in [
            ("text", json!(self.text)),
            ("price", json!(self.price)),
            ("is_safe", json!(self.is_safe)),
            ("still_missed", json!(self.still_missed)),
        ] {
            fields.insert(name.to_owned(), value);
        }
        fields.into()
    }
}

/// Returns whether a verdict is UNSAFE for a reason that waiting does not remove.
pub fn needs_change(verdict: &impl Verdict) -> bool {
    let effects = &verdict.check().effects;
    if effects.iter().any(Effect::is_unsafe) {
        return effects.iter().any(Effect::needs_change);
    }
    verdict.is_unsafe() && verdict.timing().is_none_or(|timing| timing.longer_gap.is_none())
}

/// Names the limits with which a run fails its command. It must have been checked against the gates.
pub fn missed_limits(scenario: &Scenario, result: &RunResult) -> Vec<String> {
    Goal::new(scenario, *result.gates(), result.status()).unmet(result)
}

impl<V: Verdict> Search<'_, V> {
    /// Returns the fixes for a verdict, the best first.
    pub fn fixes(mut self, verdict: &V) -> Vec<Fix> {
        if !needs_change(verdict) {
            return Vec::new();
        }
        let check = verdict.check();
        let today = Subject { scenario: self.scenario.clone(), ..check.subject.clone() };
        let mut everyday = None;

        let mut found = Vec::from_iter(self.one_at_a_time(check));
        let timers = timers(self.scenario, verdict);
        if !timers.is_empty() {
            let unchanged = Repaired { subject: today.clone(), changes: Vec::new() };
            found.extend(self.test(&today, unchanged, timers, &mut everyday));
        }
        for repaired in replicas::repairs(&today, &check.effects) {
            // New servers are the last resort.
            if found.len() >= MAX_FIXES || repaired.needs_servers() && !found.is_empty() {
                break;
            }
            found.extend(self.test(&today, repaired, Vec::new(), &mut everyday));
        }

        found
            .sort_by_key(|fix| (fix.is_harmful, !fix.is_safe, fix.still_missed.len(), fix.instructions.moved_replicas));
        found
    }

    /// Repeats the check. It is simulated only if the census shows no harm.
    fn repeat(&mut self, scenario: &Scenario, census: &Census) -> Option<V> {
        let analysed = (self.repeat)(scenario, census.clone(), Depth::Census)?;
        if analysed.is_unsafe() {
            return Some(analysed);
        }
        if self.budget.runs == 0 {
            return None;
        }

        let verdict = (self.repeat)(scenario, census.clone(), Depth::Runs)?;
        self.budget.runs = self.budget.runs.saturating_sub(verdict.timing().map_or(1, |timing| timing.runs as u32));
        Some(verdict)
    }

    /// Repeats the command's run on each scenario. Returns the limits that any misses, and the sentence to append.
    fn rerun(&self, scenarios: &[Scenario]) -> (Vec<String>, String) {
        let Some(rerun) = self.rerun else { return Default::default() };
        let Some(all) = scenarios.iter().map(rerun).collect::<Option<Vec<_>>>() else {
            return (Vec::new(), " The run was not repeated with it, and may still fail the command.".to_owned());
        };

        let missed = Vec::from_iter(BTreeSet::from_iter(all.into_iter().flatten()));
        let text =
            if missed.is_empty() { String::new() } else { format!(" It still misses {}.", missed.join(" and ")) };
        (missed, text)
    }

    /// Tests each of several planned stops by itself. A crash is nothing that an operator could postpone.
    fn one_at_a_time(&mut self, check: &Check) -> Option<Fix> {
        let faults = &self.scenario.faults;
        let are_planned = faults.iter().all(|it| matches!(it.fault, Fault::Stop { .. } | Fault::Restart { .. }));
        let is_several =
            |effect: &Effect| effect.is_unsafe() && effect.down.nodes.len() + effect.down.servers.len() > 1;
        if faults.len() < 2 || !are_planned || !check.effects.iter().any(is_several) {
            return None;
        }

        let mut doubt = None;
        let stops =
            Vec::from_iter(faults.iter().map(|it| Scenario { faults: vec![it.clone()], ..self.scenario.clone() }));
        for alone in &stops {
            let verdict = self.repeat(alone, &check.subject.census).filter(|verdict| !verdict.is_unsafe())?;
            doubt = doubt.or(verdict.doubt().map(str::to_owned));
        }

        let outcome = match &doubt {
            None => "Each of these stops is SAFE by itself.".to_owned(),
            Some(doubt) => format!("None of these stops is UNSAFE by itself, but the answer is open: {doubt}"),
        };
        let step = "your procedure: before each stop, wait for full ISRs, and check that stop alone".to_owned();
        let (still_missed, of_run) = self.rerun(&stops);
        Some(Fix {
            text: format!("Stop one server at a time. {outcome}{of_run}"),
            still_missed,
            instructions: Instructions { edits: vec![Edit::note(step)], ..Instructions::default() },
            price: Some("The maintenance takes longer.".to_owned()),
            is_safe: doubt.is_none(),
            is_harmful: false,
        })
    }

    /// Tests a repair with some timers, and with those that it turns out to need as well.
    fn test(
        &mut self,
        today: &Subject,
        repaired: Repaired,
        mut settings: Vec<Setting>,
        everyday: &mut Option<Everyday>,
    ) -> Option<Fix> {
        let Repaired { subject: mut after, changes } = repaired;
        let verdict = self.with_timers(&mut after, &mut settings)?;
        let change = setting::Change { layout: changes, ..merged(settings) };

        let targets = change.settings.iter().map(|setting| (Target::of(&setting.key, self.scenario).1, setting));
        let (repairs, settings) = (change.layout.clone(), targets.collect());
        let transition = Transition {
            before: today.clone(),
            after,
            repairs,
            settings,
            unsimulated: 0,
            stand_ins: Default::default(),
        };
        let mut steps = instructions::of_run(self.origin, self.scenario, &change, std::slice::from_ref(&transition));
        let after = transition.after;
        let confirmation = supervisor::parallel_wait(&after.scenario, &change.settings);
        steps.needs.extend(confirmation.iter().map(|_| supervisor::PARALLEL_NEEDS.to_owned()));

        let outcome = match (verdict.doubt(), &confirmation) {
            _ if verdict.is_unsafe() => "The check then says UNSAFE only until the wait above is over.".to_owned(),
            (Some(doubt), _) => format!("The check then finds nothing unsafe, but the answer is open: {doubt}"),
            (None, Some(flag)) => format!("The check then says SAFE, if you confirm the wait with {flag}."),
            (None, None) => "The check then says SAFE.".to_owned(),
        };

        let cluster = |subject: &Subject| Subject::new(&subject.scenario, subject.census.clone());
        let before = everyday.get_or_insert_with(|| Everyday::of(cluster(today)));
        let side_effects = before.compare(cluster(&after), &mut self.budget);
        let mut price = side_effects.price();
        price.extend(change.risks(self.scenario).iter().map(|risk| sentence(risk)));
        price.extend(replicas::price(self.scenario, &change.layout));
        if steps.moved_replicas > 0 {
            price.push(format!("The reassignment copies {} first.", many(steps.moved_replicas, "replica")));
        }
        let (still_missed, of_run) = self.rerun(std::slice::from_ref(&after.scenario));
        Some(Fix {
            text: format!("{} {outcome}{of_run}", setting::instruction(&change, self.scenario)),
            still_missed,
            instructions: steps,
            price: if price.is_empty() { None } else { Some(price.join(" ")) },
            is_safe: !verdict.is_unsafe() && verdict.doubt().is_none() && confirmation.is_none(),
            is_harmful: side_effects.is_worse(),
        })
    }

    /// Applies the `settings` to a cluster, and adds to them while the check asks for more. Returns the last verdict,
    /// unless it still needs a change.
    fn with_timers(&mut self, cluster: &mut Subject, settings: &mut Vec<Setting>) -> Option<V> {
        let mut new = settings.clone();
        for round in 1..=MAX_ROUNDS {
            if !new.is_empty() {
                let pairs = Vec::from_iter(new.iter().map(|setting| (&setting.key, &setting.value)));
                cluster.scenario = cluster.scenario.with_settings(&pairs).ok()?;
            }
            let verdict = self.repeat(&cluster.scenario, &cluster.census)?;

            let tried = BTreeSet::from_iter(settings.iter().map(Setting::argument));
            new = timers(&cluster.scenario, &verdict);
            new.retain(|setting| !tried.contains(&setting.argument()));
            if new.is_empty() || round == MAX_ROUNDS {
                return if needs_change(&verdict) { None } else { Some(verdict) };
            }
            settings.extend(new.iter().cloned());
        }
        None
    }
}

/// Returns the supervisor's settings that address the cause of a verdict.
fn timers(scenario: &Scenario, verdict: &impl Verdict) -> Vec<Setting> {
    let check = verdict.check();
    if check.effects.iter().any(Effect::is_unsafe) {
        let several = check.effects.iter().filter(|effect| effect.is_unsafe() && effect.down.nodes.len() > 1);
        let is_rolled = scenario.faults.iter().any(|planned| planned.fault.operation().is_some());
        let nodes = BTreeSet::from_iter(several.flat_map(|effect| effect.down.nodes.iter().copied()));
        return if is_rolled { supervisor::one_pod_at_a_time(scenario, &nodes) } else { Vec::new() };
    }
    verdict.timing().map(|timing| supervisor::for_maintenance(scenario, &check.subject, timing)).unwrap_or_default()
}
