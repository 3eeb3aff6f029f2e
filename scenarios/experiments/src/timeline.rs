//! What is going on at each moment of an experiment, and since which line.
//!
//! Commands change the state of a device, a packet filter, a process. Whoever reads them says after each what that state does
//! now; what it did not do before begins, what it does no more is over. So it does not matter by which of many commands something
//! is undone.

use std::collections::{BTreeMap, BTreeSet};

use faultline_scenario::fault::Fault;
use faultline_types::time::Span;

use super::step::{FIRST_OF, Hit, ONE_OF, Pick, Whom};

/// Most faults of an experiment. Many are one in the schedule, where two ways of a line were cut by two commands.
pub(super) const MAX_HITS: usize = 50_000;

/// How long something lasts that is undone with no time in between: what ran meanwhile is nobody's business here.
const MEANWHILE: Span = Span::from_secs(60);

/// One thing that a state does.
#[derive(Clone, Debug, PartialEq, Eq)]
pub(super) struct Effect {
    pub fault: Fault,
    pub whom: Whom,
    pub toward: Whom,
}

/// All that went wrong so far.
#[derive(Clone, Debug, Default)]
pub(super) struct Timeline {
    /// The time since the beginning.
    pub now: Span,
    /// The command that is carried out, in the words of its step.
    pub words: String,
    /// Time was taken to go by that the file does not tell.
    pub assumed: bool,
    /// Line of the first fault that did not fit within [`MAX_HITS`].
    pub overflow: Option<usize>,
    hits: Vec<Hit>,
    /// Those that last, by whose state they belong to.
    open: BTreeMap<String, Vec<usize>>,
    /// Those that somebody else ends at once, unless the experiment does it later.
    fleeting: Vec<usize>,
    /// When states end by themselves.
    ends: BTreeMap<String, Span>,
}

impl Timeline {
    /// From now on `state` does exactly this.
    pub(super) fn set(&mut self, state: &str, effects: Vec<Effect>, line: usize) {
        let before = self.open.remove(state).unwrap_or_default();
        let end = self.ends.remove(state);
        if effects.len() < before.len() && before.iter().all(|index| self.is_over_at_once(&self.hits[*index])) {
            self.meanwhile();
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

    /// What `state` does now ends by itself `at` a time, unless the experiment ends it before.
    pub(super) fn ends(&mut self, state: &str, at: Span) {
        self.ends.insert(state.to_owned(), at);
    }

    /// Ends what ends by itself until then.
    fn end_until(&mut self, then: Span) {
        let due: Vec<(String, Span)> =
            self.ends.iter().filter(|(_, at)| **at <= then).map(|(state, at)| (state.clone(), *at)).collect();
        for (state, at) in due {
            self.ends.remove(&state);
            self.open.remove(&state).into_iter().flatten().for_each(|index| self.hits[index].until = Some(at));
        }
    }

    /// Whether it would do nothing if it ended now.
    fn is_over_at_once(&self, hit: &Hit) -> bool {
        // An interface that goes down and up again is one that is configured anew.
        hit.at == self.now && !is_momentary(&hit.fault) && !matches!(hit.fault, Fault::LinkDown { .. })
    }

    /// What began just now lasts for a while, even if the file does not say so.
    pub(super) fn meanwhile(&mut self) {
        self.wait(MEANWHILE);
        self.assumed = true;
    }

    /// The lines and words of what still lasts and nobody else ends.
    pub(super) fn lasting(&self) -> Vec<(usize, String)> {
        let open = self.open.iter().filter(|(state, _)| !self.ends.contains_key(*state)).flat_map(|(_, all)| all);
        let open = open.filter(|index| !self.fleeting.contains(index));
        let lines: BTreeSet<_> = open.map(|index| (self.hits[*index].line, self.hits[*index].words.clone())).collect();
        lines.into_iter().collect()
    }

    /// What `state` does already, and this too.
    pub(super) fn add(&mut self, state: &str, effect: Effect, line: usize) {
        let mut effects = self.of(state);
        effects.push(effect);
        self.set(state, effects, line);
    }

    /// What `state` does from now on, for a moment only, unless the experiment ends it itself later.
    pub(super) fn fleeting(&mut self, state: &str, effect: Effect, line: usize) {
        // Who is killed again has come back in between.
        if let Some(before) = self.open.remove(state) {
            before.into_iter().for_each(|index| self.hits[index].until = Some(self.hits[index].at));
        }
        let first = self.hits.len();
        self.add(state, effect, line);
        self.fleeting.extend(first..self.hits.len());
    }

    /// What `state` does now.
    pub(super) fn of(&self, state: &str) -> Vec<Effect> {
        let open = self.open.get(state).into_iter().flatten().map(|index| &self.hits[*index]);
        open.map(|hit| Effect { fault: hit.fault.clone(), whom: hit.whom.clone(), toward: hit.toward.clone() })
            .collect()
    }

    /// Whether this has happened to them, now or before.
    pub(super) fn has_been(&self, fault: &Fault, whom: &Whom) -> bool {
        self.hits.iter().any(|hit| hit.fault == *fault && hit.whom == *whom)
    }

    /// The states that do something now and whose names begin so.
    pub(super) fn states(&self, beginning: &str) -> Vec<String> {
        self.open.keys().filter(|state| state.starts_with(beginning)).cloned().collect()
    }

    /// Something that is over by itself.
    pub(super) fn once(&mut self, effect: Effect, duration: Span, line: usize) {
        if self.hits.len() < MAX_HITS {
            self.hits.push(effect.chosen().into_hit(line, &self.words, self.now, Some(self.now + duration)));
        } else {
            self.overflow.get_or_insert(line);
        }
    }

    /// How many faults there were so far.
    pub(super) fn count(&self) -> usize {
        self.hits.len()
    }

    /// Time goes by.
    pub(super) fn wait(&mut self, span: Span) {
        self.now = Span::from_ns(self.now.as_ns().saturating_add(span.as_ns()));
        self.end_until(self.now);
    }

    /// All that happened. What was undone in the moment that it began, did not.
    pub(super) fn finish(mut self) -> Vec<Hit> {
        self.end_until(Span::MAX);
        for index in self.fleeting {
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

    /// Somebody who was called `1 of NAME`, as one of those who are called so.
    fn chosen(mut self) -> Self {
        for whom in [&mut self.whom, &mut self.toward] {
            let [name] = &whom.names[..] else { continue };
            if let Some(rest) = name.strip_prefix(ONE_OF) {
                // Without a name it is one of all.
                let names = rest.split('|').filter(|name| !name.is_empty()).map(str::to_owned);
                (whom.names, whom.pick) = (names.collect(), Pick::Some(1));
            } else if let Some(rest) = name.strip_prefix(FIRST_OF) {
                (whom.names, whom.pick) = (vec![rest.to_owned()], Pick::First(1));
            } else if whom.pick == Pick::All && !name.starts_with('$') && name.contains('$') && !name.contains('=') {
                // `kafka$ID`: which one it is, is known only when it happens.
                whom.pick = Pick::Some(1);
            }
        }
        self
    }
}

/// Whether a fault has done its harm when it is over at once.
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
