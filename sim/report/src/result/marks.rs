//! Marks for lasting harm, with which a headline begins.

use std::cmp::Ordering;
use std::collections::BTreeSet;
use std::fmt;
use std::sync::Arc;

use faultline_analysis::impact::open::OpenOutages;
use faultline_analysis::timeline::many;
use faultline_types::time::Span;
use serde::{Deserialize, Serialize};

use super::evidence::{Attached, Evidence};
use super::{Kind, RunResult};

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

    /// Returns the kind of finding that it stands for.
    pub fn kind(self) -> Kind {
        match self {
            Self::DataLoss => Kind::LostRecords,
            Self::NoRecovery => Kind::NotRecovered,
        }
    }

    /// Returns the text in reports.
    pub fn label(self) -> &'static str {
        match self {
            Self::DataLoss => "DATA LOSS",
            Self::NoRecovery => "NO RECOVERY",
        }
    }
}

/// The marks of one or more runs. Their text omits those that concern only a cluster that a failover abandoned.
#[derive(Clone, Debug, Default, PartialEq, Eq, PartialOrd, Ord, Serialize, Deserialize)]
#[serde(transparent)]
pub struct Marks(
    BTreeSet<Mark>,
    #[serde(skip)] Outages,
    /// The marks that concern only an abandoned cluster.
    #[serde(skip)]
    BTreeSet<Mark>,
    /// It is here for the same reason as the [`Outages`].
    #[serde(skip)]
    Attached,
);

/// The results on outages that the released metrics have no field for.
///
/// A `Runner` returns a `Scorecard`, and a campaign passes it on as a `ScoredCase`. Users can build those and all their
/// other parts with struct literals, so only [`Marks`] can carry a further figure without breaking them.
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

/// Returns the write outage outside the failed site, with any time for which a stranded leader was allowed.
/// `None` if no record was sent, or an earlier build stored the run.
pub fn outage_outside(marks: &Marks) -> Option<Span> {
    marks.1.outside
}

/// Returns the evidence that a campaign on whole Kafka has attached to a case.
pub fn evidence(marks: &Marks) -> Option<&Evidence> {
    marks.3.0.as_deref()
}

/// Attaches the evidence of a case.
pub fn attach(marks: &mut Marks, evidence: Evidence) {
    marks.3 = Attached(Some(Arc::new(evidence)));
}

/// Returns the marks of a run that concern only the cluster that a failover has left behind. That is done on purpose, so
/// neither that cluster's state nor its copies of records are lasting harm. JSON and typed limits still count them.
pub(crate) fn of_abandoned_cluster(result: &RunResult) -> BTreeSet<Mark> {
    let mut marks = BTreeSet::new();
    let Some(abandoned) = result.abandoned else { return marks };

    if !abandoned.has_open_outage {
        marks.insert(Mark::NoRecovery);
    }
    let lost_elsewhere = result.impact.losses.iter().any(|loss| loss.cluster != abandoned.cluster);
    if result.survival.lost_everywhere == 0 && !lost_elsewhere {
        marks.insert(Mark::DataLoss);
    }
    marks
}

/// Returns those of the marks that reports print.
pub fn printed(marks: &Marks) -> Marks {
    Marks(&marks.0 - &marks.2, marks.1, BTreeSet::new(), Attached::default())
}

/// Rewrites the headline that JSON has for a run with these marks, so that it starts with those that reports print.
pub fn printed_headline(headline: &str, marks: &Marks) -> String {
    if marks.2.is_empty() {
        return headline.to_owned();
    }
    let all = Marks(marks.0.clone(), marks.1, BTreeSet::new(), Attached::default());
    let text = headline.strip_prefix(&all.before("")).unwrap_or(headline);
    marks.before(&format!("{text}; writes resumed after the failover"))
}

fn of_run(result: &RunResult) -> Marks {
    let mut marks = result.verdict.figures.more.marks.clone();
    marks.set_abandoned(of_abandoned_cluster(result));
    marks
}

/// Returns the marks that reports print for a run.
pub fn shown(result: &RunResult) -> Marks {
    printed(&of_run(result))
}

/// Returns [`RunResult::headline`] with the marks that reports print.
pub fn shown_headline(result: &RunResult) -> String {
    printed_headline(result.headline(), &of_run(result))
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
        Self(marks, Outages::default(), BTreeSet::new(), Attached::default())
    }

    pub(crate) fn with_open(self, open: OpenOutages) -> Self {
        Self(self.0, Outages { open, ..self.1 }, self.2, self.3)
    }

    pub(super) fn set_outage_outside(&mut self, outage: Option<Span>) {
        self.1.outside = outage;
    }

    pub(super) fn abandoned(&self) -> BTreeSet<Mark> {
        self.2.clone()
    }

    pub(super) fn set_abandoned(&mut self, marks: BTreeSet<Mark>) {
        self.2 = &marks & &self.0;
    }

    /// Separates one mark from the others.
    pub(crate) fn take(&mut self, mark: Mark) -> Self {
        let abandoned = self.2.take(&mark).into_iter().collect();
        Self(self.0.take(&mark).into_iter().collect(), Outages::default(), abandoned, Attached::default())
    }

    /// Returns the marks that any of the runs has.
    pub fn union<'a>(runs: impl IntoIterator<Item = &'a Self>) -> Self {
        let mut all = Self::default();
        let mut in_text = BTreeSet::new();
        for Self(marks, Outages { open, outside }, abandoned, _) in runs {
            all.0.extend(marks);
            in_text.extend(marks - abandoned);
            all.1.open.writes |= open.writes;
            all.1.open.reads |= open.reads;
            all.1.outside = all.1.outside.max(*outside);
        }
        all.2 = &all.0 - &in_text;
        all
    }

    /// Formats a clause for each mark that occurs, such as `; DATA LOSS in 2 runs`.
    pub fn counted<'a>(all: impl IntoIterator<Item = &'a Self>, noun: &str) -> String {
        let mut marks: Vec<Mark> = all.into_iter().flat_map(|marks| printed(marks).0).collect();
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
        if printed(self).is_empty() { text.to_owned() } else { format!("{self}: {text}") }
    }

    /// Formats a verdict in a table: `DEGRADED, DATA LOSS`.
    pub fn after(&self, verdict: impl fmt::Display) -> String {
        if printed(self).is_empty() { verdict.to_string() } else { format!("{verdict}, {self}") }
    }
}

impl fmt::Display for Marks {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str(&printed(self).0.iter().map(|mark| mark.label()).collect::<Vec<_>>().join(", "))
    }
}

#[test]
fn a_table_prints_a_mark_that_any_run_has_outside_an_abandoned_cluster() {
    let failover = |abandoned: &[Mark]| {
        let mut marks = Marks::new(1, true);
        marks.set_abandoned(abandoned.iter().copied().collect());
        marks
    };
    let runs = [failover(&Mark::ALL), failover(&[Mark::NoRecovery])];

    assert_eq!(Marks::union(&runs[..1]).after("DEGRADED"), "DEGRADED");
    assert_eq!(Marks::union(&runs).after("DEGRADED"), "DEGRADED, DATA LOSS");
    assert!(Marks::union(&runs).has(Mark::NoRecovery));
    assert_eq!(Marks::counted(&runs, "run"), "; DATA LOSS in 1 run");
    assert_eq!(
        printed_headline("DATA LOSS, NO RECOVERY: 1 record lost", &runs[1]),
        "DATA LOSS: 1 record lost; writes resumed after the failover"
    );
}
