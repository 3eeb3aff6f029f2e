//! Marks for lasting harm, which set it apart from an outage with the same verdict.

use std::cmp::Ordering;
use std::collections::BTreeSet;
use std::fmt;

use faultline_analysis::impact::open::OpenOutages;
use faultline_analysis::timeline::many;
use faultline_types::time::Span;
use serde::{Deserialize, Serialize};

use super::RunResult;

/// Harm that remains when the run ends.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Serialize, Deserialize)]
#[serde(rename_all = "kebab-case")]
pub enum Mark {
    /// Acknowledged records were lost.
    DataLoss,
    /// The cluster did not recover although it had the time.
    NoRecovery,
}

impl Mark {
    /// All marks, the worst first.
    pub const ALL: [Self; 2] = [Self::DataLoss, Self::NoRecovery];

    /// Returns the text in reports.
    pub fn label(self) -> &'static str {
        match self {
            Self::DataLoss => "DATA LOSS",
            Self::NoRecovery => "NO RECOVERY",
        }
    }
}

/// The marks of one or more runs.
#[derive(Clone, Debug, Default, PartialEq, Eq, PartialOrd, Ord, Serialize, Deserialize)]
#[serde(transparent)]
pub struct Marks(BTreeSet<Mark>, #[serde(skip)] Outages);

/// The results on outages that the released metrics, which are all closed, have no field for.
#[derive(Clone, Copy, Debug, Default)]
struct Outages {
    open: OpenOutages,
    /// The write outage outside the failed site. It is a figure and no mark, so comparisons of marks ignore it.
    outside: Option<Span>,
}

impl Ord for Outages {
    fn cmp(&self, other: &Self) -> Ordering {
        self.open.cmp(&other.open)
    }
}

impl PartialOrd for Outages {
    fn partial_cmp(&self, other: &Self) -> Option<Ordering> {
        Some(self.cmp(other))
    }
}

impl PartialEq for Outages {
    fn eq(&self, other: &Self) -> bool {
        self.open == other.open
    }
}

impl Eq for Outages {}

/// Returns the outages that never ended. They are lasting harm too, but the released [`Mark`] has no variant for them.
pub fn open_outages(marks: &Marks) -> OpenOutages {
    marks.1.open
}

/// Returns the write outage outside the failed site; `None` if no record was sent, or an earlier build stored the run.
pub fn outage_outside(marks: &Marks) -> Option<Span> {
    marks.1.outside
}

/// Returns the marks that reports print. A failover that worked leaves a cluster behind on purpose, so neither that
/// cluster's state nor its copies of records are lasting harm. JSON and the gates keep the marks of the whole run.
pub fn shown(result: &RunResult) -> Marks {
    let mut marks = result.verdict.figures.more.marks.clone();
    let Some(abandoned) = result.abandoned else { return marks };

    if !marks.1.open.writes && !marks.1.open.reads {
        marks.0.remove(&Mark::NoRecovery);
    }
    if result.survival.lost_everywhere == 0 && result.impact.losses.iter().all(|loss| loss.cluster == abandoned) {
        marks.0.remove(&Mark::DataLoss);
    }
    marks
}

/// Returns [`RunResult::headline`] with the marks that reports print.
pub fn shown_headline(result: &RunResult) -> String {
    let text = result.headline().strip_prefix(&result.verdict.figures.more.marks.before(""));
    shown(result).before(text.unwrap_or(result.headline()))
}

impl Marks {
    /// Returns the marks of a run with these results.
    pub fn new(lost_records: u64, never_recovered: bool) -> Self {
        let mut marks = BTreeSet::new();
        if lost_records > 0 {
            marks.insert(Mark::DataLoss);
        }
        if never_recovered {
            marks.insert(Mark::NoRecovery);
        }
        Self(marks, Outages::default())
    }

    pub(crate) fn with_open(self, open: OpenOutages) -> Self {
        Self(self.0, Outages { open, ..self.1 })
    }

    pub(super) fn set_outage_outside(&mut self, outage: Option<Span>) {
        self.1.outside = outage;
    }

    /// Separates one mark from the others.
    pub(crate) fn take(&mut self, mark: Mark) -> Self {
        Self(self.0.take(&mark).into_iter().collect(), Outages::default())
    }

    /// Returns the marks that any of the runs has.
    pub fn union<'a>(runs: impl IntoIterator<Item = &'a Self>) -> Self {
        let mut all = Self::default();
        for Self(marks, Outages { open, outside }) in runs {
            all.0.extend(marks);
            all.1.open.writes |= open.writes;
            all.1.open.reads |= open.reads;
            all.1.outside = all.1.outside.max(*outside);
        }
        all
    }

    /// Formats a clause for each mark that occurs, such as `; DATA LOSS in 2 runs`.
    pub fn counted<'a>(all: impl IntoIterator<Item = &'a Self>, noun: &str) -> String {
        let mut marks: Vec<Mark> = all.into_iter().flat_map(|marks| &marks.0).copied().collect();
        marks.sort_unstable();
        let clause = |same: &[Mark]| format!("; {} in {}", same[0].label(), many(same.len() as u64, noun));
        marks.chunk_by(Mark::eq).map(clause).collect()
    }

    /// Returns whether there is no mark.
    pub fn is_empty(&self) -> bool {
        self.0.is_empty()
    }

    /// Returns whether `mark` is among them.
    pub fn has(&self, mark: Mark) -> bool {
        self.0.contains(&mark)
    }

    /// Formats a headline: `DATA LOSS: text`.
    pub fn before(&self, text: &str) -> String {
        if self.is_empty() { text.to_owned() } else { format!("{self}: {text}") }
    }

    /// Formats a verdict in a table: `DEGRADED, DATA LOSS`.
    pub fn after(&self, verdict: impl fmt::Display) -> String {
        if self.is_empty() { verdict.to_string() } else { format!("{verdict}, {self}") }
    }
}

impl fmt::Display for Marks {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str(&self.0.iter().map(|mark| mark.label()).collect::<Vec<_>>().join(", "))
    }
}
