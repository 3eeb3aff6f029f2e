//! Reduces the events of a story to at most six steps.

use std::collections::BTreeSet;

use faultline_types::id::ProcessId;
use faultline_types::time::{Instant, Span};

use super::track::whole_ms;

pub(super) const MAX_STEPS: usize = 6;
/// Most faults that one sentence names. The others are counted.
const MAX_FAULTS: usize = 4;
/// Faults within this time are one step even in a short story.
const TOGETHER: Span = Span::from_secs(1);

/// The part of an event in a story. A story that is too long loses the first kinds first.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub(crate) enum Role {
    /// It helps to follow the story.
    Context,
    /// A fault or an operator's step. It is never dropped, but may share the sentence of the next event.
    Fault,
    /// A link in the chain of causes.
    Link,
    /// The main cause.
    Cause,
    /// The finding itself.
    Outcome,
}

/// An event that a story may name.
#[derive(Clone, Debug)]
pub(crate) struct Beat {
    pub(crate) at: Instant,
    pub(crate) role: Role,
    /// A clause in the past tense.
    pub(crate) clause: String,
    /// The processes concerned, besides those that the clause names.
    pub(crate) processes: Vec<ProcessId>,
    /// Whether it is the harm that the headline states, in a story that tells several.
    pub(crate) is_harm: bool,
}

impl Beat {
    pub(crate) fn new(at: Instant, role: Role, clause: String) -> Self {
        Self { at: whole_ms(at), role, clause, processes: Vec::new(), is_harm: false }
    }
}

/// The beats of one step: faults, then at most two other events.
#[derive(Debug, Default)]
pub(super) struct Draft {
    faults: Vec<Beat>,
    events: Vec<Beat>,
}

impl Draft {
    pub(super) fn beats(&self) -> impl DoubleEndedIterator<Item = &Beat> {
        self.faults.iter().chain(&self.events)
    }

    /// Returns the step as one clause.
    pub(super) fn clause(&self) -> String {
        let mut faults = Vec::from_iter(self.faults.iter().map(|beat| beat.clause.clone()));
        if faults.len() > MAX_FAULTS {
            // The latest faults are the likeliest to explain the next event.
            let earlier = faults.len() - (MAX_FAULTS - 1);
            faults.splice(..earlier, [format!("{earlier} other faults had begun")]);
        }

        let faults = joined(faults);
        let events = joined(self.events.iter().map(|beat| beat.clause.clone()).collect());
        match (faults.is_empty(), events.is_empty()) {
            (false, false) => format!("{faults}; then {events}"),
            _ => faults + &events,
        }
    }
}

fn joined(mut clauses: Vec<String>) -> String {
    match clauses.pop() {
        Some(last) if !clauses.is_empty() => format!("{}, and {last}", clauses.join(", ")),
        last => last.unwrap_or_default(),
    }
}

/// Returns the steps, in order of time. A story that is too long first loses its context, then shares steps among its
/// faults, and then loses its earliest links.
pub(super) fn steps(mut beats: Vec<Beat>) -> Vec<Draft> {
    beats.sort_by_key(|beat| (beat.at, beat.role == Role::Outcome, beat.role != Role::Fault));
    let mut seen = BTreeSet::new();
    beats.retain(|beat| seen.insert((beat.at, beat.clause.clone())));
    beats.dedup_by(|later, earlier| later.role != Role::Fault && later.clause == earlier.clause);

    loop {
        let steps = grouped(&beats, TOGETHER);
        if steps.len() <= MAX_STEPS {
            return steps;
        }

        if let Some(index) = beats.iter().position(|beat| beat.role == Role::Context) {
            beats.remove(index);
            continue;
        }

        let mut steps = grouped(&beats, Span::MAX);
        let excess = steps.len().saturating_sub(MAX_STEPS);
        // The first faults keep a step of their own, because it shows the state that the story starts from.
        let alone = Vec::from_iter((1..steps.len() - 1).filter(|index| steps[*index].events.is_empty()));
        if alone.len() >= excess {
            for index in alone.into_iter().take(excess).rev() {
                let faults = steps.remove(index).faults;
                steps[index].faults.splice(..0, faults);
            }
            return steps;
        }

        let earliest = beats.iter().position(|beat| beat.role == Role::Link);
        beats.remove(earliest.expect("faults, a main cause and an outcome alone need few steps"));
    }
}

/// Gives one step to consecutive faults within `together`, and to two events of the same millisecond, which have the same
/// picture.
fn grouped(beats: &[Beat], together: Span) -> Vec<Draft> {
    let mut steps: Vec<Draft> = Vec::new();
    for beat in beats {
        let joins = steps.last().is_some_and(|last| match (beat.role, &last.events[..]) {
            (Role::Fault, []) => beat.at - last.faults[0].at <= together,
            (Role::Context | Role::Link | Role::Cause, [only]) => only.at == beat.at,
            _ => false,
        });
        if !joins {
            steps.push(Draft::default());
        }
        let step = steps.last_mut().expect("a step was just added");
        if beat.role == Role::Fault {
            step.faults.push(beat.clone());
        } else {
            step.events.push(beat.clone());
        }
    }
    steps
}

#[cfg(test)]
mod tests {
    use super::*;

    /// Returns the steps of one beat every two seconds. `c` is context, `f` a fault, `l` a link and `o` the outcome.
    fn told(roles: &str) -> Vec<String> {
        let beat = |(second, letter): (u64, char)| {
            let role = match letter {
                'c' => Role::Context,
                'f' => Role::Fault,
                'l' => Role::Link,
                _ => Role::Outcome,
            };
            Beat::new(Instant::ZERO + Span::from_secs(second * 2), role, format!("{letter}{second}"))
        };
        steps((0..).zip(roles.chars()).map(beat).collect()).iter().map(Draft::clause).collect()
    }

    #[test]
    fn consecutive_faults_share_a_step_only_in_a_long_story() {
        assert_eq!(told("cfflo"), ["c0", "f1", "f2", "l3", "o4"]);
        assert_eq!(told("ffffffo"), ["3 other faults had begun, f3, f4, and f5", "o6"]);
    }

    #[test]
    fn a_long_story_loses_its_context_then_joins_faults_and_then_loses_its_earliest_links() {
        assert_eq!(told("cflcllo"), ["f1", "l2", "c3", "l4", "l5", "o6"]);
        assert_eq!(told("flflflo"), ["f0", "l1", "f2; then l3", "f4", "l5", "o6"]);
        assert_eq!(told("fllllllo"), ["f0", "l3", "l4", "l5", "l6", "o7"]);
    }
}
