//! All headline metrics of a run. [`Metrics`] is a released type, so new ones go into [`MoreMetrics`].

use std::collections::BTreeSet;
use std::ops::Deref;

use faultline_analysis::impact::open::OpenOutages;
use faultline_scenario::expect::DecisiveFindings;
use faultline_types::time::Span;
use serde::{Deserialize, Serialize};
use serde_json::{Value, json};

use super::Kind;
use super::answer::{Metrics, Status};
use super::marks::{Mark, Marks, open_outages, outage_outside, printed, printed_headline};
use super::stated;

/// The metrics that [`Metrics`] has no fields for. Results of earlier builds lack them.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
#[serde(from = "Stored", into = "Stored")]
pub struct MoreMetrics {
    /// The read outage; `None` in the result of an earlier build.
    pub read_outage_ns: Option<Span>,
    /// Whether a consumer or mirror had anything to read. Otherwise a read outage of zero means nothing.
    pub reads_measured: bool,
    /// Lasting harm.
    pub marks: Marks,
    /// The decisive findings that the scenario does not expect; `None` in the result of an earlier build.
    pub decisive: Option<DecisiveFindings>,
}

/// The fields of [`MoreMetrics`] in JSON.
#[derive(Default, Serialize, Deserialize)]
#[serde(default)]
struct Stored {
    #[serde(skip_serializing_if = "Option::is_none")]
    read_outage_ns: Option<Span>,
    reads_measured: bool,
    marks: Marks,
    #[serde(skip_serializing_if = "BTreeSet::is_empty")]
    abandoned_marks: BTreeSet<Mark>,
    #[serde(skip_serializing_if = "Vec::is_empty")]
    open_outages: Vec<Side>,
    #[serde(skip_serializing_if = "Option::is_none")]
    write_outage_outside_ns: Option<Span>,
    #[serde(skip_serializing_if = "Option::is_none")]
    decisive: Option<DecisiveFindings>,
}

#[derive(PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "lowercase")]
enum Side {
    Writes,
    Reads,
}

impl From<MoreMetrics> for Stored {
    fn from(MoreMetrics { read_outage_ns, reads_measured, marks, decisive }: MoreMetrics) -> Self {
        let open = open_outages(&marks);
        let mut open_outages = Vec::new();
        if open.writes {
            open_outages.push(Side::Writes);
        }
        if open.reads {
            open_outages.push(Side::Reads);
        }
        let (abandoned_marks, write_outage_outside_ns) = (marks.abandoned(), outage_outside(&marks));
        Self { read_outage_ns, reads_measured, marks, abandoned_marks, open_outages, write_outage_outside_ns, decisive }
    }
}

impl From<Stored> for MoreMetrics {
    fn from(stored: Stored) -> Self {
        let Stored {
            read_outage_ns,
            reads_measured,
            mut marks,
            abandoned_marks,
            open_outages,
            write_outage_outside_ns,
            decisive,
        } = stored;
        marks.set_abandoned(abandoned_marks);
        marks.set_outage_outside(write_outage_outside_ns);
        let [writes, reads] = [Side::Writes, Side::Reads].map(|side| open_outages.contains(&side));
        Self { read_outage_ns, reads_measured, marks: marks.with_open(OpenOutages { writes, reads }), decisive }
    }
}

impl MoreMetrics {
    /// Returns what follows from the released metrics alone. A failed run may have stopped before it could recover.
    pub fn implied_by(metrics: &Metrics) -> Self {
        let marks = Marks::new(metrics.lost_records, !metrics.recovered && metrics.status == Status::Degraded);
        Self { marks, ..Self::default() }
    }

    /// Returns the worst value of each metric.
    pub fn worst<'a>(runs: impl Iterator<Item = &'a Self> + Clone) -> Self {
        Self {
            read_outage_ns: runs.clone().filter_map(|run| run.read_outage_ns).max(),
            reads_measured: runs.clone().any(|run| run.reads_measured),
            decisive: runs.clone().filter_map(|run| run.decisive).reduce(|all, own| all | own),
            marks: Marks::union(runs.map(|run| &run.marks)),
        }
    }

    /// Returns the decisive findings of the run. Of an earlier build's result, those are the ones that its figures show.
    pub fn decisive(&self, metrics: &Metrics) -> DecisiveFindings {
        let marks = printed(&self.marks);
        let is_shown = |id| match Kind::named(id) {
            Kind::LostRecords => marks.has(Mark::DataLoss),
            Kind::SkippedRecords => metrics.skipped_records > 0,
            Kind::NotRecovered => marks.has(Mark::NoRecovery),
            _ => false,
        };
        self.decisive.unwrap_or_else(|| DecisiveFindings::of(is_shown))
    }

    /// Returns the read outage if it was measured.
    pub fn read_outage(&self) -> Option<Span> {
        if self.reads_measured { self.read_outage_ns } else { None }
    }

    /// Formats the read outage for a table.
    pub fn read_outage_text(&self) -> String {
        match self.read_outage() {
            None => "not measured".to_owned(),
            Some(Span::ZERO) => "none".to_owned(),
            Some(outage) => stated::outage(outage, open_outages(&self.marks).reads),
        }
    }

    /// Adds the metrics to a JSON object.
    pub fn add_to(&self, object: &mut Value) {
        if let (Value::Object(object), Value::Object(own)) = (object, json!(self)) {
            object.extend(own);
        }
    }
}

/// The released metrics of a run together with the newer ones.
#[derive(Clone, Debug)]
pub struct Scorecard {
    /// The released metrics.
    pub metrics: Metrics,
    /// The others.
    pub more: MoreMetrics,
}

impl Scorecard {
    /// Returns the fields for JSON output. Those about Kafka are left out if the run had no cluster.
    pub fn json(&self) -> Value {
        let mut fields = self.metrics.json();
        if self.has_cluster() {
            self.more.add_to(&mut fields);
        } else {
            fields["marks"] = json!(self.more.marks);
        }
        fields
    }
}

impl Deref for Scorecard {
    type Target = Metrics;

    fn deref(&self) -> &Metrics {
        &self.metrics
    }
}

/// Returns the headline of a run as reports print it.
pub fn headline(run: &Scorecard) -> String {
    printed_headline(&run.headline, &run.more.marks)
}

/// Returns a key that orders runs from the least to the most harm to clients.
pub fn harm(metrics: &Metrics, more: &MoreMetrics) -> impl Ord + use<> {
    let outage = metrics.outage().max(more.read_outage_ns.unwrap_or_default());
    let marks = printed(&more.marks);
    // One record that is gone outweighs any number of copies in an abandoned cluster.
    let loss = (marks.has(Mark::DataLoss), metrics.lost_records);
    (loss, metrics.skipped_records, marks.has(Mark::NoRecovery), open_outages(&marks), outage)
}
