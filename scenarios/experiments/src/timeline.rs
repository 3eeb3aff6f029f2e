//! Tracks which faults are active at each moment of an experiment, and which line started them.
//!
//! A *state* is something that commands change, such as a network device, a packet filter or a process. After each
//! command, the importer sets the complete list of effects that the state now has. New effects start, and effects that
//! are no longer listed end. It therefore does not matter which command undoes a fault.

use std::collections::{BTreeMap, BTreeSet};

use faultline_scenario::fault::Fault;
use faultline_types::time::Span;

use super::step::{FIRST_OF, Hit, ONE_OF, Pick, TargetSelector};

/// Maximum number of faults in an experiment. Several may become one in the schedule, such as two one-way cuts.
pub(super) const MAX_HITS: usize = 50_000;

/// Assumed duration of a fault that is undone with no wait in between, since whatever ran meanwhile is not imported.
const ASSUMED_DURATION: Span = Span::from_secs(60);

/// One effect of a state.
#[derive(Clone, Debug, PartialEq, Eq)]
pub(super) struct Effect {
    pub fault: Fault,
    pub whom: TargetSelector,
    pub toward: TargetSelector,
}

/// The faults of an experiment so far.
#[derive(Clone, Debug, Default)]
pub(super) struct Timeline {
    /// Time since the start of the experiment.
    pub now: Span,
    /// Text of the current step.
    pub words: String,
    /// Whether a wait was assumed that the file does not specify.
    pub assumed: bool,
    /// Line of the first fault that did not fit within [`MAX_HITS`].
    pub overflow: Option<usize>,
    hits: Vec<Hit>,
    /// Indices of the active faults, by state.
    open: BTreeMap<String, Vec<usize>>,
    /// Indices of the faults that end immediately by themselves, unless the experiment ends them later.
    momentary: Vec<usize>,
    /// Times at which states expire.
    ends: BTreeMap<String, Span>,
}

impl Timeline {
    /// Replaces the effects of `state` from now on.
    pub(super) fn set(&mut self, state: &str, effects: Vec<Effect>, line: usize) {
        let before = self.open.remove(state).unwrap_or_default();
        let end = self.ends.remove(state);
        if effects.len() < before.len() && before.iter().all(|index| self.has_no_effect_yet(&self.hits[*index])) {
            self.assume_wait();
        }
        let mut effects: Vec<Option<Effect>> = effects.into_iter().map(|effect| Some(effect.chosen())).collect();
        let mut open = Vec::new();
        for index in before {
            let hit = &mut self.hits[index];
            let goes_on = |effect: &Option<Effect>| {
                effect.as_ref().is_some_and(|e| e.fault == hit.fault && e.whom == hit.whom && e.toward == hit.toward)
            };
            match effects.iter_mut().find(|effect| goes_on(effect)) {
                Some(effect) => {
                    *effect = None;
                    open.push(index);
                }
                None => hit.until = Some(end.unwrap_or(self.now).min(self.now).max(hit.at)),
            }
        }
        for effect in effects.into_iter().flatten() {
            if self.hits.len() >= MAX_HITS {
                self.overflow.get_or_insert(line);
                break;
            }
            open.push(self.hits.len());
            self.hits.push(effect.into_hit(line, &self.words, self.now, None));
        }
        if !open.is_empty() {
            self.open.insert(state.to_owned(), open);
        }
    }

    /// Makes the current effects of `state` expire at the time `at`, unless the experiment ends them earlier.
    pub(super) fn ends(&mut self, state: &str, at: Span) {
        self.ends.insert(state.to_owned(), at);
    }

    /// Ends the states that expire by `then`.
    fn end_until(&mut self, then: Span) {
        let due: Vec<(String, Span)> =
            self.ends.iter().filter(|(_, at)| **at <= then).map(|(state, at)| (state.clone(), *at)).collect();
        for (state, at) in due {
            self.ends.remove(&state);
            self.open.remove(&state).into_iter().flatten().for_each(|index| self.hits[index].until = Some(at));
        }
    }

    /// Whether the fault would have no effect if it ended now.
    fn has_no_effect_yet(&self, hit: &Hit) -> bool {
        // Taking an interface down and immediately up again only reconfigures it, so no wait is assumed.
        hit.at == self.now && !is_momentary(&hit.fault) && !matches!(hit.fault, Fault::LinkDown { .. })
    }

    /// Assumes a wait, so that a fault that just started lasts a while.
    pub(super) fn assume_wait(&mut self) {
        self.wait(ASSUMED_DURATION);
        self.assumed = true;
    }

    /// Returns the line and text of each active fault that will not end by itself.
    pub(super) fn lasting(&self) -> Vec<(usize, String)> {
        let open = self.open.iter().filter(|(state, _)| !self.ends.contains_key(*state)).flat_map(|(_, all)| all);
        let open = open.filter(|index| !self.momentary.contains(index));
        let lines: BTreeSet<_> = open.map(|index| (self.hits[*index].line, self.hits[*index].words.clone())).collect();
        lines.into_iter().collect()
    }

    /// Adds an effect to `state`.
    pub(super) fn add(&mut self, state: &str, effect: Effect, line: usize) {
        let mut effects = self.of(state);
        effects.push(effect);
        self.set(state, effects, line);
    }

    /// Adds an effect that is momentary, unless the experiment ends it explicitly later.
    pub(super) fn add_momentary(&mut self, state: &str, effect: Effect, line: usize) {
        // A process that is killed again has restarted in between.
        if let Some(before) = self.open.remove(state) {
            before.into_iter().for_each(|index| self.hits[index].until = Some(self.hits[index].at));
        }
        let first = self.hits.len();
        self.add(state, effect, line);
        self.momentary.extend(first..self.hits.len());
    }

    /// Returns the current effects of `state`.
    pub(super) fn of(&self, state: &str) -> Vec<Effect> {
        let open = self.open.get(state).into_iter().flatten().map(|index| &self.hits[*index]);
        open.map(|hit| Effect { fault: hit.fault.clone(), whom: hit.whom.clone(), toward: hit.toward.clone() })
            .collect()
    }

    /// Whether this fault has been applied to this target, now or earlier.
    pub(super) fn was_applied(&self, fault: &Fault, selector: &TargetSelector) -> bool {
        self.hits.iter().any(|hit| hit.fault == *fault && hit.whom == *selector)
    }

    /// Returns the active states whose names start with `beginning`.
    pub(super) fn states(&self, beginning: &str) -> Vec<String> {
        self.open.keys().filter(|state| state.starts_with(beginning)).cloned().collect()
    }

    /// Adds a fault that ends by itself after `duration`.
    pub(super) fn once(&mut self, effect: Effect, duration: Span, line: usize) {
        if self.hits.len() < MAX_HITS {
            self.hits.push(effect.chosen().into_hit(line, &self.words, self.now, Some(self.now + duration)));
        } else {
            self.overflow.get_or_insert(line);
        }
    }

    /// Returns the number of faults so far.
    pub(super) fn count(&self) -> usize {
        self.hits.len()
    }

    /// Advances the time.
    pub(super) fn wait(&mut self, span: Span) {
        self.now = Span::from_ns(self.now.as_ns().saturating_add(span.as_ns()));
        self.end_until(self.now);
    }

    /// Returns all faults, except those that were undone at the moment they started.
    pub(super) fn finish(mut self) -> Vec<Hit> {
        self.end_until(Span::MAX);
        for index in self.momentary {
            let hit = &mut self.hits[index];
            hit.until = hit.until.or(Some(hit.at));
        }
        let over_at_once = |hit: &Hit| hit.until == Some(hit.at) && !is_momentary(&hit.fault);
        self.hits.into_iter().filter(|hit| !over_at_once(hit)).collect()
    }
}

impl Effect {
    fn into_hit(self, line: usize, words: &str, at: Span, until: Option<Span>) -> Hit {
        let words = words.to_owned();
        Hit { line, words, at, until, fault: self.fault, whom: self.whom, toward: self.toward }
    }

    /// Converts target names such as `1 of NAME` to the corresponding pick.
    fn chosen(mut self) -> Self {
        for selector in [&mut self.whom, &mut self.toward] {
            let [name] = &selector.names[..] else { continue };
            if let Some(rest) = name.strip_prefix(ONE_OF) {
                // An empty name selects one of all processes.
                let names = rest.split('|').filter(|name| !name.is_empty()).map(str::to_owned);
                (selector.names, selector.pick) = (names.collect(), Pick::Some(1));
            } else if let Some(rest) = name.strip_prefix(FIRST_OF) {
                (selector.names, selector.pick) = (vec![rest.to_owned()], Pick::First(1));
            } else if selector.pick == Pick::All && !name.starts_with('$') && name.contains('$') && !name.contains('=')
            {
                // A name such as `kafka$ID` is only known at run time, so pick one match at random.
                selector.pick = Pick::Some(1);
            }
        }
        self
    }
}

/// Whether a fault has an effect even with zero duration.
fn is_momentary(fault: &Fault) -> bool {
    matches!(
        fault,
        Fault::Kill { .. }
            | Fault::Restart { .. }
            | Fault::ResetConnections(_)
            | Fault::LoseDisk { .. }
            | Fault::Stop { .. }
    )
}
