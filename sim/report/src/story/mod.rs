//! The stories of a run: each finding's chain of causes as three to six steps, with the replicas that it concerns.
//!
//! An [`Outline`] takes the subjects from the result. A [`History`] follows them in a second pass over the run, because
//! following every partition would take too much memory. Each kind of finding then proposes events (`tell`), and `draft`
//! keeps those that matter most. No rerun with other settings contributes, so every front end has the same steps.

pub(crate) mod draft;
mod expansions;
mod group;
mod history;
pub(crate) mod logs;
mod outline;
pub(crate) mod panel;
pub(crate) mod partition;
pub mod split_brain;
mod tell;
pub(crate) mod track;
mod transaction;

use std::collections::BTreeSet;
use std::fmt::Write as _;

use faultline_types::id::ProcessId;
use faultline_types::time::Instant;

pub use self::history::History;
pub use self::outline::Outline;
use self::outline::Plot;
use crate::released::words;
use crate::text::moment;

/// Fewer steps than this explain nothing that the headline does not.
const MIN_STEPS: usize = 3;

/// The story of one finding.
#[derive(Clone, Debug)]
pub struct Story {
    /// The stable name of its kind, such as `split-brain`.
    pub id: &'static str,
    /// Its heading.
    pub title: &'static str,
    /// The steps in order of time; none if the run has nothing to explain.
    pub steps: Vec<Step>,
    /// Index of the step that shows the harm.
    pub opening: usize,
}

/// One step of a story.
#[derive(Clone, Debug)]
pub struct Step {
    /// The first whole millisecond at which it had happened.
    pub at: Instant,
    /// One sentence.
    pub text: String,
    /// The processes that it concerns.
    pub processes: BTreeSet<ProcessId>,
}

impl History<'_> {
    /// Returns the stories of the run that it has observed. The first is about the violation, or else about the headline.
    pub fn stories(&self) -> Vec<Story> {
        (0..self.outline.subjects.len()).map(|index| self.story(index)).collect()
    }

    fn story(&self, index: usize) -> Story {
        let (id, title) = match self.outline.subjects[index].plot {
            Plot::Violation(..) => ("violation", "Violation"),
            Plot::Loss(_) => ("data-loss", "Data loss"),
            Plot::WriteStall(_) => ("write-outage", "Write outage"),
            Plot::ReadStall(_) => ("read-outage", "Read outage"),
            Plot::LsoStall(_) => ("lso-stall", "Open transaction"),
            Plot::SplitBrain => ("split-brain", "Split brain"),
            Plot::Failover => ("failover", "Failover"),
            Plot::Finding => ("finding", "Events"),
        };

        let mut steps = Vec::new();
        let mut harm = None;
        for draft in draft::steps(tell::beats(self, index)) {
            if draft.beats().any(|beat| beat.is_harm) {
                harm = Some(steps.len());
            }

            let mut text = draft.clause();
            let mut processes = BTreeSet::from_iter(words(&text).iter().filter_map(|word| self.deployment.named(word)));
            processes.extend(draft.beats().flat_map(|beat| &beat.processes));

            // Names keep their case.
            let first = text.split([' ', ',', '\'']).next().unwrap_or_default();
            let is_name = self.deployment.named(first).is_some() || self.scenario.topology.host(first).is_some();
            if !is_name
                && self.scenario.topology.site(first).is_none()
                && first.bytes().all(|byte| byte.is_ascii_lowercase())
                && let Some(initial) = text.get_mut(..1)
            {
                initial.make_ascii_uppercase();
            }

            let at = draft.beats().next_back().map_or(Instant::ZERO, |beat| beat.at);
            steps.push(Step { at, text: text + ".", processes });
        }

        if steps.len() < MIN_STEPS {
            steps.clear();
        }
        // The last step ends a stall, a split brain or a stale log, so the one before it shows the harm.
        let from_end = if matches!(self.outline.subjects[index].plot, Plot::Violation(..)) { 1 } else { 2 };
        let opening = harm.unwrap_or(steps.len().saturating_sub(from_end));
        Story { id, title, steps, opening }
    }
}

impl Story {
    /// Formats the steps for a terminal; empty if there are none. Times count from `start`.
    pub fn text(&self, start: Instant) -> String {
        let mut out = String::new();
        if !self.steps.is_empty() {
            let _ = writeln!(out, "\n{}, step by step (in seconds from the end of the warm-up)", self.title);
        }
        for (number, Step { at, text, .. }) in (1..).zip(&self.steps) {
            let _ = writeln!(out, "  {number}  {:>8}  {text}", moment(*at, start));
        }
        out
    }
}
