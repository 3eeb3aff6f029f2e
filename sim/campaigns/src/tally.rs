//! Results of one scenario over several seeds, as `compare` and `outcomes` summarise them.

use std::cmp::Reverse;

use faultline_analysis::impact::CauseId;
use faultline_report::html::sheet::Tone;
use faultline_report::result::answer::{NamedCause, Status};
use faultline_report::result::guest_metrics::{Field, GuestMetrics};
use faultline_report::result::scorecard::{MoreMetrics, Scorecard, harm};

/// The main metrics of each run, with its seed.
#[derive(Clone, Debug, Default)]
pub(crate) struct Tally(pub(crate) Vec<(u64, Scorecard)>);

/// Returns a key that orders runs from best to worst.
pub(crate) fn severity(run: &Scorecard) -> impl Ord + use<> {
    (run.status, harm(run, &run.more))
}

impl Tally {
    pub(crate) fn runs(&self) -> u64 {
        self.0.len() as u64
    }

    /// Returns the worst run; on a tie, the one with the smallest seed.
    pub(crate) fn worst(&self) -> Option<(u64, &Scorecard)> {
        self.0.iter().map(|(seed, run)| (*seed, run)).max_by_key(|(seed, run)| (severity(run), Reverse(*seed)))
    }

    /// Returns the worst status; `None` without runs.
    pub(crate) fn status(&self) -> Option<Status> {
        self.worst().map(|(_, run)| run.status)
    }

    /// Returns the longest read outage and all marks.
    pub(crate) fn more(&self) -> MoreMetrics {
        MoreMetrics::worst(self.0.iter().map(|(_, run)| &run.more))
    }

    /// Returns the largest value of a metric.
    pub(crate) fn max<T: Ord + Default>(&self, metric: impl Fn(&Scorecard) -> T) -> T {
        self.0.iter().map(|(_, run)| metric(run)).max().unwrap_or_default()
    }

    /// Returns the metrics of the guests in each run.
    pub(crate) fn guests(&self) -> impl Iterator<Item = &GuestMetrics> {
        self.0.iter().filter_map(|(_, run)| run.guests.as_ref())
    }

    /// Formats the worst value of a statistic of the guests, or `-` if no run measured it.
    pub(crate) fn worst_of_guests(&self, metric: &str, field: Field) -> String {
        let values = self.guests().filter_map(|run| run.value(metric, field));
        let worst = if field.is_higher_worse() { values.max() } else { values.min() };
        worst.map_or_else(|| "-".to_owned(), |value| field.show(value))
    }

    /// Returns the number of runs for which `holds` is true.
    pub(crate) fn count(&self, holds: impl Fn(&Scorecard) -> bool) -> u64 {
        self.0.iter().filter(|(_, run)| holds(run)).count() as u64
    }

    /// Returns the statuses that occurred, the best first, each with its number of runs.
    pub(crate) fn statuses(&self) -> Vec<(Status, u64)> {
        let counts = [Status::Pass, Status::Degraded, Status::CannotJudge, Status::Fail]
            .map(|status| (status, self.count(|run| run.status == status)));
        counts.into_iter().filter(|(_, runs)| *runs > 0).collect()
    }

    /// Formats the worst status, such as `DEGRADED`. If only some runs have that status, adds their share: `FAIL in 1
    /// of 4`. The marks of all runs follow.
    pub(crate) fn status_text(&self) -> String {
        self.more().marks.after(match self.statuses()[..] {
            [] => "not run".to_owned(),
            [(status, _)] => status.to_string(),
            [.., (status, runs)] => format!("{status} in {runs} of {}", self.runs()),
        })
    }

    /// Returns the statuses as the colours of a stacked bar.
    pub(crate) fn tones(&self) -> Vec<(Tone, u64)> {
        self.statuses().into_iter().map(|(status, runs)| (Tone::from(status), runs)).collect()
    }

    /// Returns each kind of cause with its number of runs. The order and wording of the causes are taken from the worst
    /// runs.
    pub(crate) fn causes(&self) -> Vec<(&NamedCause, u64)> {
        let mut runs: Vec<&Scorecard> = self.0.iter().map(|(_, run)| run).collect();
        runs.sort_by_key(|run| Reverse(severity(run)));

        let mut causes: Vec<(&NamedCause, u64)> = Vec::new();
        for cause in runs.into_iter().flat_map(|run| &run.causes) {
            if causes.iter().all(|(known, _)| known.id != cause.id) {
                causes.push((cause, self.count(|run| run.causes.iter().any(|other| other.id == cause.id))));
            }
        }
        causes
    }

    /// Formats each cause, with its share of the runs unless it occurred in all.
    pub(crate) fn cause_lines(&self) -> Vec<String> {
        // The cause of the guests' result names the faults of one run.
        let is_of_one = |cause: &NamedCause| cause.id == CauseId::GuestFaults.word();
        let mut lines = Vec::new();
        for (cause, runs) in self.causes() {
            if runs == self.runs() || is_of_one(cause) {
                lines.push(cause.text.clone());
            } else {
                lines.push(format!("{} ({runs} of {} runs)", cause.text, self.runs()));
            }
        }
        lines
    }
}
