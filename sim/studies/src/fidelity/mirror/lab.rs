//! A measured run, as the rig wrote it.

use std::collections::BTreeMap;

use serde::Deserialize;
use serde_json::Value;

use super::metrics::{Metric, NAMES};
use crate::fidelity::metrics::{self, Branch, Measures};

/// How long the source itself took to acknowledge a record, the median, ms: its times are exact to that.
const SOURCE_LATENCY: &str = "source_ack_ms_p50";
/// The `schema` of such runs.
pub const SCHEMA: &str = "mm2/1";

/// A measured run.
#[derive(Clone, Debug, Deserialize)]
pub struct MirrorRun {
    /// `mm2/[PLACE/]FAULT`: runs of the same name are compared together.
    pub case: String,
    /// The releases.
    pub versions: Versions,
    /// The load, the line and the place of the mirror.
    pub params: Params,
    /// How long the mirror had copied when the fault began, ms.
    #[serde(default)]
    pub since_replicating_ms: f64,
    /// When the fault ended, ms after it began; a site that is lost is not back.
    #[serde(default)]
    pub t_heal: Option<f64>,
    metrics: BTreeMap<String, Value>,
    /// The cluster's session: several runs followed one another.
    #[serde(default)]
    pub session: String,
    /// The faults before this one, with how long the mirror had copied then, and their lengths, ms.
    #[serde(skip)]
    pub earlier: Vec<(String, f64, f64)>,
}

/// The releases of a run.
#[derive(Clone, Debug, Deserialize)]
pub struct Versions {
    /// Kafka's, MirrorMaker's too.
    pub kafka: String,
}

/// What the rig was.
#[derive(Clone, Debug, Deserialize)]
pub struct Params {
    /// Records a second.
    pub rate: f64,
    /// Bytes of each.
    pub size: u32,
    /// Partitions of the topic.
    pub partitions: u16,
    /// One way between the sites, ms.
    pub delay_ms_one_way: f64,
    /// `target site` or `source site`, with remarks.
    pub mm2_at: String,
    /// `OPTION=VALUE`; what is no option is a remark.
    #[serde(default)]
    pub mm2_not_default: Vec<String>,
}

impl MirrorRun {
    /// The fault: the last word of the case.
    pub fn fault(&self) -> &str {
        self.case.rsplit('/').next().unwrap_or_default()
    }

    /// What came before it in its session, if these are the runs of a file. A new process remembers nothing of that, and counts its
    /// time anew.
    pub fn after(mut self, all: &[Self]) -> Self {
        let before = |other: &&Self| {
            let is_same = !self.session.is_empty() && other.session == self.session;
            is_same && other.since_replicating_ms < self.since_replicating_ms && !other.fault().starts_with("kill")
        };
        let told = |other: &Self| Some((other.fault().to_owned(), other.since_replicating_ms, other.t_heal?));
        self.earlier = all.iter().filter(before).filter_map(told).collect();
        self
    }

    /// Why the run says nothing of any release, or is of something else, if so.
    pub fn unfit(&self) -> Option<&'static str> {
        match self.fault() {
            fault if fault.ends_with("with-backlog") => Some("the mirror had not caught up when the fault began"),
            "translation" => Some("it tells of a whole session, not of a fault"),
            "started-while-source-is-gone" => Some("what a JVM does that starts without its source is not compared"),
            fault if fault.starts_with("source-quiet") => Some("positions behind the last record are not compared"),
            _ => None,
        }
    }

    /// Whether a metric was asked for, whatever came of it.
    pub fn tells(&self, metric: Metric) -> bool {
        // How long a JVM takes to start on a busy machine is no matter of Kafka.
        let judged = !self.fault().starts_with("kill") || metric == self.duplicates();
        let metric = if metric == self.duplicates() { Metric::Duplicates } else { metric };
        judged && NAMES.iter().any(|(name, of, _)| *of == metric && self.metrics.contains_key(*name))
    }

    /// What it means that records were copied twice.
    pub fn duplicates(&self) -> Metric {
        let begins_anew = self.fault().starts_with("kill") || self.params.mm2_at.starts_with("source");
        if begins_anew { Metric::CopiedAgain } else { Metric::Duplicates }
    }

    /// What was measured.
    pub fn measures(&self) -> Measures {
        let value = |(name, metric, unit): &(&str, Metric, f64)| {
            let metric = if *metric == Metric::Duplicates { self.duplicates() } else { *metric };
            let value = self.metrics.get(*name)?.as_f64().filter(|_| self.tells(metric))?;
            Some((metrics::Metric::Mirror(metric), value * unit))
        };
        let numbers: BTreeMap<_, _> = NAMES.iter().filter_map(value).collect();
        let resolution = self.metrics.get(SOURCE_LATENCY).and_then(Value::as_f64).unwrap_or_default();
        Measures { resolution, ..measures(numbers) }
    }
}

/// The measures of a run, from its numbers.
pub(super) fn measures(numbers: BTreeMap<metrics::Metric, f64>) -> Measures {
    let dropped = numbers.contains_key(&metrics::Metric::Mirror(Metric::TasksDropped));
    let branch = if dropped { Branch::TasksDropped } else { Branch::TasksKept };
    Measures { branch, numbers, categories: BTreeMap::new(), resolution: 0.0 }
}
