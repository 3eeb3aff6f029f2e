//! What somebody's experiment says, line by line, before anybody knows on which cluster.

use std::collections::BTreeSet;

use faultline_scenario::fault::{Fault, HostSelector, ProcessSelector};
use faultline_types::id::HostId;
use faultline_types::time::Span;

use super::expected::Wish;

/// Most steps of a line that are compared: a file on one line has thousands.
const MAX_OF_LINE: usize = 100;

/// Why a line is left out that another one might have led to.
pub(crate) const NOT_REACHED: &str = "it stands on a branch that is not taken; `--set` gives the values that decide";

/// The word for the machine on which a script runs.
pub const HERE: &str = "here";

/// What stands before a name where one of those is meant who are called so; `|` parts several names.
pub(crate) const ONE_OF: &str = "1 of ";
/// What stands before a name where the first one of those is meant.
pub(crate) const FIRST_OF: &str = "the first 1 of ";

/// A process selector for faults that hit nobody yet.
pub(crate) const NO_PROCESS: ProcessSelector = ProcessSelector::Controller;
/// A host selector for faults that hit nobody yet.
pub(crate) const NO_HOST: HostSelector = HostSelector::Host(HostId(0));

/// An experiment as a file tells it.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct Experiment {
    /// What its author calls it; may be empty.
    pub title: String,
    /// What each line comes to, by ascending line.
    pub steps: Vec<Step>,
    /// What goes wrong, and when.
    pub hits: Vec<Hit>,
    /// What is expected of the cluster.
    pub wishes: Vec<Wish>,
    /// How long it goes on at least.
    pub lasts: Span,
}

/// A line, or an entry that begins there.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Step {
    /// The line, from 1.
    pub line: usize,
    /// Its words, shortened to one line.
    pub words: String,
    /// What becomes of it.
    pub verdict: Verdict,
    /// What a colleague would say about it.
    pub remarks: Vec<Remark>,
}

impl Step {
    /// Creates the step for a limit at which reading gave up. It is an error, since the experiment is incomplete.
    pub(crate) fn gave_up(line: usize, text: String) -> Self {
        let remarks = vec![Remark { severity: Severity::Error, text }];
        Self { line, words: String::new(), verdict: Verdict::Aside, remarks }
    }

    /// Says how what is taken differs.
    pub(crate) fn differs(&mut self, text: &str) {
        match &mut self.verdict {
            Verdict::Taken => self.verdict = Verdict::Differs(text.to_owned()),
            Verdict::Differs(how) if !how.contains(text) => *how = format!("{how}; {text}"),
            _ => {}
        }
    }
}

/// What becomes of a line.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum Verdict {
    /// The simulation does the same.
    Taken,
    /// The simulation does something like it; the text says how it differs.
    Differs(String),
    /// It is left out; the text says why.
    Refused(String),
    /// It does nothing to a cluster: a message, a query.
    Aside,
}

/// Something worth knowing about a line.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Remark {
    /// How bad it is.
    pub severity: Severity,
    /// What, and what would be better.
    pub text: String,
}

/// How bad something is for whoever runs the experiment with the tool that it was written for.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub enum Severity {
    /// Good to know.
    Notice,
    /// It runs, and does something else than it seems to.
    Warning,
    /// The tool refuses it, or it has no effect.
    Error,
}

impl Severity {
    /// The word for it.
    pub fn word(self) -> &'static str {
        match self {
            Self::Notice => "notice",
            Self::Warning => "warning",
            Self::Error => "error",
        }
    }
}

/// Something that goes wrong for a while.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Hit {
    /// The line that begins it.
    pub line: usize,
    /// The words of the step that begins it: a file on one line has many.
    pub words: String,
    /// Since the experiment began.
    pub at: Span,
    /// When it is undone; `None` if nothing does that.
    pub until: Option<Span>,
    /// What. Whom it names means nothing yet.
    pub fault: Fault,
    /// Whose fault it is: the sender, for packets.
    pub whom: Whom,
    /// The other end, for packets; with no names, everybody else.
    pub toward: Whom,
}

/// Somebody, in the words of the file.
#[derive(Clone, Debug, Default, PartialEq, Eq, PartialOrd, Ord)]
pub struct Whom {
    /// Machines, containers, `pod/NAME`, `node/NAME`, addresses, or labels as `app=kafka,zone=a`. None is everybody.
    pub names: Vec<String>,
    /// The program that is meant on them, by any word of its command line.
    pub program: Option<String>,
    /// How many of them.
    pub pick: Pick,
}

/// How many of those who are named.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, PartialOrd, Ord)]
pub enum Pick {
    /// All of them.
    #[default]
    All,
    /// So many, drawn from the seed.
    Some(u32),
    /// So many percent, rounded up.
    Percent(u32),
    /// So many, from the first one on: what a tool takes that draws nobody.
    First(u32),
    /// So many percent, rounded up, from the first one on.
    FirstPercent(u32),
}

impl Whom {
    /// All of this name.
    pub fn named(name: impl Into<String>) -> Self {
        Self { names: vec![name.into()], ..Self::default() }
    }

    /// A program there.
    pub fn running(name: impl Into<String>, program: impl Into<String>) -> Self {
        Self { program: Some(program.into()), ..Self::named(name) }
    }

    /// For people.
    pub fn text(&self) -> String {
        let names = if self.names.is_empty() { "everybody".to_owned() } else { self.names.join(", ") };
        match self.pick {
            Pick::All => names,
            Pick::Some(count) => format!("{count} of {names}"),
            Pick::Percent(percent) => format!("{percent}% of {names}"),
            Pick::First(count) => format!("the first {count} of {names}"),
            Pick::FirstPercent(percent) => format!("the first {percent}% of {names}"),
        }
    }
}

impl Experiment {
    /// Sorts lines, and joins the steps of one line: a loop comes by several times.
    pub(crate) fn tidy(mut self) -> Self {
        self.steps.sort_by_key(|step| step.line);
        let mut steps: Vec<Step> = Vec::new();
        for step in self.steps {
            let of_line = steps.iter().enumerate().rev().take_while(|(_, other)| other.line == step.line);
            let same = of_line.take(MAX_OF_LINE).find(|(_, other)| other.words == step.words).map(|(at, _)| at);
            match same.and_then(|at| steps.get_mut(at)) {
                Some(last) => {
                    let new = step.remarks.into_iter().filter(|remark| !last.remarks.contains(remark));
                    let new: Vec<Remark> = new.collect();
                    last.remarks.extend(new);
                    if last.verdict < step.verdict {
                        last.verdict = step.verdict;
                    }
                }
                None => steps.push(step),
            }
        }
        self.steps = steps;
        self.hits.sort_by_key(|hit| (hit.at, hit.line));
        // Whoever is not told by a step of his own is told by the first one of his line.
        let with_words = self.steps.iter().filter(|step| !step.words.is_empty());
        let told: BTreeSet<(usize, &str)> = with_words.map(|step| (step.line, step.words.as_str())).collect();
        for hit in &mut self.hits {
            if !told.contains(&(hit.line, hit.words.as_str()))
                && let Some((_, words)) = told.range((hit.line, "")..(hit.line + 1, "")).next()
            {
                (*words).clone_into(&mut hit.words);
            }
        }
        self
    }
}

impl PartialOrd for Verdict {
    /// What says more stands above: a line that was refused once is not told as taken, and one that was reached once is.
    fn partial_cmp(&self, other: &Self) -> Option<std::cmp::Ordering> {
        let rank = |verdict: &Self| match verdict {
            Self::Aside => 0,
            Self::Refused(why) if why == NOT_REACHED => 1,
            Self::Taken => 2,
            Self::Differs(_) => 3,
            Self::Refused(_) => 4,
        };
        (rank(self) != rank(other) || self == other).then(|| rank(self).cmp(&rank(other)))
    }
}
