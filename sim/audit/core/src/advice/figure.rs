//! The figures by which a rerun is compared with the original run. Lower is better for all of them.

use faultline_analysis::impact::{Cause, STALL, Symptom};
use faultline_analysis::timeline::{grouped, many};
use faultline_report::result::answer::{MAX_PASSING_OUTAGE, MAX_PASSING_READ_OUTAGE, Status};
use faultline_report::result::{Kind, RunResult, harm, open_outages, stated, survival, troubles};
use faultline_report::text::numbers;
use faultline_types::time::Span;
use serde::Serialize;

/// A share of 100 %.
pub(super) const ALL_PPM: u64 = 1_000_000;

/// A figure, serialised under its name in the JSON summary if it has one.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize)]
#[serde(rename_all = "snake_case")]
pub(super) enum Figure {
    Violations,
    LostRecords,
    /// A part of the lost records. It is not in [`Self::ALL`], and matters only under a limit.
    LostEverywhere,
    /// The other part.
    LostCopies,
    SkippedRecords,
    NotRecovered,
    WriteOutageNs,
    /// A part of the write outage. It is not in [`Self::ALL`], and matters only under a limit.
    #[serde(rename = "write_outage_outside_ns")]
    OutsideOutageNs,
    ReadOutageNs,
    LsoStallNs,
    FailedSends,
    FailedTransactions,
    FatalErrors,
    FailedSteps,
    CrashLoops,
    CutShutdowns,
    Duplicates,
    RereadRecords,
    SplitBrainNs,
    MissedExpectations,
    LatencyP50Ns,
    /// Not in [`Self::ALL`], since it only repeats the write outage unless a connection is saturated.
    LatencyP99Ns,
    /// The complement of the availability. It is not in [`Self::ALL`] either, and matters only under a limit.
    UnavailablePpm,
}

/// One figure of two runs.
#[derive(Clone, Copy, Debug, Serialize)]
pub(super) struct Shift {
    pub(super) figure: Figure,
    pub(super) before: u64,
    pub(super) after: u64,
    /// Whether the figure was still growing at the end of the first run, and of the second.
    #[serde(skip)]
    pub(super) is_open: [bool; 2],
    /// The user's limit.
    #[serde(skip)]
    pub(super) stated_limit: Option<u64>,
}

impl Figure {
    /// All figures, the most severe first.
    pub(super) const ALL: [Self; 18] = [
        Self::Violations,
        Self::LostRecords,
        Self::SkippedRecords,
        Self::NotRecovered,
        Self::WriteOutageNs,
        Self::ReadOutageNs,
        Self::LsoStallNs,
        Self::FailedSends,
        Self::FailedTransactions,
        Self::FatalErrors,
        Self::FailedSteps,
        Self::CrashLoops,
        Self::CutShutdowns,
        Self::Duplicates,
        Self::RereadRecords,
        Self::SplitBrainNs,
        Self::MissedExpectations,
        Self::LatencyP50Ns,
    ];

    /// The figures that are graver than any wait, the most severe first.
    pub(super) const DAMAGE: [Self; 4] =
        [Self::Violations, Self::LostRecords, Self::SkippedRecords, Self::NotRecovered];

    /// Returns the figure that measures a symptom; `None` if no setting is tried for it.
    pub(super) const fn measuring(symptom: Symptom) -> Option<Self> {
        Some(match symptom {
            Symptom::Violation => Self::Violations,
            Symptom::LostRecords => Self::LostRecords,
            Symptom::SkippedRecords => Self::SkippedRecords,
            Symptom::NoRecovery => Self::NotRecovered,
            Symptom::WriteOutage => Self::WriteOutageNs,
            Symptom::ConsumerDelay | Symptom::FailedRebalances => Self::ReadOutageNs,
            Symptom::LsoStall => Self::LsoStallNs,
            Symptom::FailedSends => Self::FailedSends,
            Symptom::FailedTransactions => Self::FailedTransactions,
            Symptom::FatalProducerError => Self::FatalErrors,
            Symptom::Duplicates => Self::Duplicates,
            Symptom::SplitBrain => Self::SplitBrainNs,
            Symptom::FailedStep | Symptom::UnsettledPartitions | Symptom::MetadataStall => return None,
        })
    }

    /// Iterates over the figures that a fix for a cause should lower. A saturated connection delays writes without
    /// stopping them.
    pub(super) fn of_cause(cause: &Cause, result: &RunResult) -> impl Iterator<Item = Self> + use<> {
        let delays_writes =
            cause.explains == Symptom::WriteOutage && faultline_report::result::relief(cause, result).is_some();

        let mut figures = Vec::from_iter(Self::measuring(cause.explains));
        if delays_writes {
            figures.insert(0, Self::LatencyP99Ns);
        }
        if cause.explains == Symptom::FailedStep && faultline_report::result::size_limit(cause, result).is_some() {
            figures.push(Self::FailedSteps);
        }
        figures.into_iter()
    }

    pub(super) fn of(self, result: &RunResult) -> u64 {
        let impact = &result.impact;
        let failures = |kind| {
            result.findings().iter().filter(|finding| finding.kind == kind && finding.status == Status::Fail).count()
                as u64
        };
        match self {
            Self::Violations => failures(Kind::Invariant),
            Self::LostRecords => impact.lost_records(),
            Self::LostEverywhere => survival(result).lost_everywhere,
            Self::LostCopies => survival(result).lost_copies,
            Self::SkippedRecords => impact.skipped_records(),
            Self::NotRecovered => result.recovery.is_none().into(),
            Self::WriteOutageNs => impact.write_outage().as_ns(),
            Self::OutsideOutageNs => harm(result).outside.map_or(0, |outside| outside.length.as_ns()),
            Self::ReadOutageNs => impact.read_outage().as_ns(),
            Self::LsoStallNs => impact.transactions.longest_lso_stall().as_ns(),
            Self::FailedSends => impact.failed_sends(),
            Self::FailedTransactions => impact.transactions.failed.len() as u64,
            Self::FatalErrors => impact.transactions.fatal_errors.len() as u64,
            Self::FailedSteps => impact.failed_steps(),
            Self::CrashLoops => troubles(result).iter().filter(|it| it.is_crash_loop()).count() as u64,
            Self::CutShutdowns => troubles(result).iter().filter(|it| it.is_cut_short()).count() as u64,
            Self::Duplicates => impact.duplicates,
            Self::RereadRecords => impact.reread_records,
            Self::SplitBrainNs => impact.split_brain.as_ns(),
            Self::MissedExpectations => failures(Kind::Expectation),
            Self::LatencyP50Ns => impact.summary.latency_p50_ns.as_ns(),
            Self::LatencyP99Ns => impact.summary.latency_p99_ns.as_ns(),
            Self::UnavailablePpm => ALL_PPM.saturating_sub(impact.availability_ppm.unwrap_or(0)),
        }
    }

    /// Returns whether the figure was still growing when the run ended.
    fn is_open(self, result: &RunResult) -> bool {
        match self {
            Self::WriteOutageNs | Self::UnavailablePpm | Self::FailedSends => open_outages(result).writes,
            Self::OutsideOutageNs => harm(result).outside.is_some_and(|outside| outside.is_open),
            Self::ReadOutageNs => open_outages(result).reads,
            _ => false,
        }
    }

    /// Returns a key that orders runs from the lowest to the highest figure.
    pub(super) fn rank(self, result: &RunResult) -> (bool, u64) {
        (self.is_open(result), self.of(result))
    }

    /// Returns whether the figure is above a limit. One that was still growing exceeds every limit.
    pub(super) fn exceeds(self, limit: u64, result: &RunResult) -> bool {
        self.rank(result) > (false, limit)
    }

    pub(super) fn between(self, before: &RunResult, after: &RunResult) -> Shift {
        let is_open = [before, after].map(|result| self.is_open(result));
        Shift { figure: self, before: self.of(before), after: self.of(after), is_open, stated_limit: None }
    }

    /// Returns the highest value that needs no fix.
    pub(super) const fn tolerated(self) -> u64 {
        match self {
            Self::WriteOutageNs | Self::OutsideOutageNs | Self::LsoStallNs => MAX_PASSING_OUTAGE.as_ns(),
            Self::ReadOutageNs => MAX_PASSING_READ_OUTAGE.as_ns(),
            Self::LatencyP99Ns => STALL.as_ns(),
            _ => 0,
        }
    }

    /// Returns the smallest difference that matters in a duration; `None` for a count.
    const fn resolution(self) -> Option<Span> {
        match self {
            Self::WriteOutageNs
            | Self::OutsideOutageNs
            | Self::ReadOutageNs
            | Self::LsoStallNs
            | Self::LatencyP99Ns => Some(STALL),
            Self::SplitBrainNs | Self::LatencyP50Ns => Some(Span::from_ms(1)),
            _ => None,
        }
    }
}

impl Shift {
    /// Returns whether the figure fell by a third, or by a fifth and to within its limit. Any change of a setting moves
    /// it a little, as another seed would. Ending an outage, or meeting the user's own limit, always counts.
    pub(super) fn is_gain(&self) -> bool {
        if self.is_open.contains(&true) {
            return self.is_open == [true, false];
        }
        if self.stated_limit.is_some_and(|limit| (self.after..self.before).contains(&limit)) {
            return true;
        }

        let meets_limit = (self.after..self.before).contains(&self.figure.tolerated());
        self.is_visible() && (self.fell_by_one_in(3) || meets_limit && self.fell_by_one_in(5))
    }

    /// Returns whether the figure ended within the user's limit, or else within what is tolerated.
    pub(super) fn meets_limit(&self) -> bool {
        !self.is_open[1] && self.after <= self.stated_limit.unwrap_or(self.figure.tolerated())
    }

    /// Returns whether the figure rose by a tenth, or beyond what is tolerated.
    pub(super) fn is_cost(&self) -> bool {
        if self.is_open == [false, true] {
            return true;
        }
        let crosses_limit = (self.before..self.after).contains(&self.figure.tolerated());
        crosses_limit || self.is_visible() && self.after * 10 >= self.before * 11
    }

    /// Returns whether the figure fell by at least `1 / parts` of its value.
    fn fell_by_one_in(&self, parts: u64) -> bool {
        self.after * parts <= self.before * (parts - 1)
    }

    fn is_visible(&self) -> bool {
        self.before.abs_diff(self.after) >= self.figure.resolution().map_or(1, Span::as_ns)
    }

    /// Formats `write outage 60 s -> 11 s`.
    pub(super) fn text(&self) -> String {
        let label = match self.figure {
            Figure::NotRecovered if self.after == 0 => return "the cluster recovers".to_owned(),
            Figure::NotRecovered => return "the cluster does not recover".to_owned(),
            Figure::Violations => "violations",
            Figure::LostRecords => "lost records",
            Figure::LostEverywhere => "records in no cluster",
            Figure::LostCopies => "lost copies",
            Figure::SkippedRecords => "skipped records",
            Figure::WriteOutageNs => "write outage",
            Figure::OutsideOutageNs => "write outage outside the failed site",
            Figure::ReadOutageNs => "read outage",
            Figure::LsoStallNs => "LSO stall",
            Figure::FailedSends => "failed sends",
            Figure::FailedTransactions => "failed transactions",
            Figure::FatalErrors => "fatal producer errors",
            Figure::FailedSteps => "failed steps",
            Figure::CrashLoops => "crash loops",
            Figure::CutShutdowns => "shutdowns cut short",
            Figure::Duplicates => "duplicates",
            Figure::RereadRecords => "records read again",
            Figure::SplitBrainNs => "split brain",
            Figure::MissedExpectations => "missed expectations",
            Figure::LatencyP50Ns => "median write latency",
            Figure::LatencyP99Ns => "99th percentile of write latency",
            Figure::UnavailablePpm => "availability",
        };

        let [before, after] = self.values();
        format!("{label} {before} -> {after}")
    }

    /// Formats a rise as a clause: `writes stall for 60 s instead of 11 s`.
    pub(super) fn clause(&self) -> String {
        let [before, after] = self.values();
        let count = |noun| many(self.after, noun);
        let effect = match self.figure {
            Figure::NotRecovered => return "the cluster does not recover".to_owned(),
            Figure::Violations => return "an invariant is violated".to_owned(),
            Figure::LostRecords | Figure::LostEverywhere | Figure::LostCopies => {
                format!("the cluster loses {}", count("acknowledged record"))
            }
            Figure::SkippedRecords => format!("consumers skip {}", count("record")),
            Figure::RereadRecords => format!("consumers read {} again", count("record")),
            Figure::WriteOutageNs | Figure::OutsideOutageNs => format!("writes stall for {after}"),
            Figure::ReadOutageNs => format!("reads stall for {after}"),
            Figure::LsoStallNs => format!("read_committed consumers are blocked for {after}"),
            Figure::FailedSends => format!("producers give up on {}", count("send")),
            Figure::FailedTransactions => format!("producers give up on {}", count("transaction")),
            Figure::FatalErrors => format!("producers get {}", count("fatal error")),
            Figure::FailedSteps => format!("the operator cannot complete {}", count("step")),
            Figure::CrashLoops => format!("the brokers have {}", count("crash loop")),
            Figure::CutShutdowns => format!("the supervisor cuts {} short", count("shutdown")),
            Figure::Duplicates => format!("the logs get {}", count("duplicate")),
            Figure::SplitBrainNs => format!("two controllers are active for {after}"),
            Figure::MissedExpectations => format!("the scenario misses {}", count("expectation")),
            Figure::LatencyP50Ns => format!("the median write takes {after}"),
            Figure::LatencyP99Ns => format!("one write in a hundred takes {after}"),
            Figure::UnavailablePpm => format!("the availability is {after}"),
        };
        if self.before == 0 { effect } else { format!("{effect} instead of {before}") }
    }

    /// Formats the values before and after.
    fn values(&self) -> [String; 2] {
        let show = |value, is_open| match self.figure.resolution() {
            Some(_) => stated::outage(Span::from_ns(value), is_open),
            None if self.figure == Figure::UnavailablePpm => numbers::percent(ALL_PPM - value),
            None if is_open => format!("at least {}", grouped(value)),
            None => grouped(value),
        };
        [show(self.before, self.is_open[0]), show(self.after, self.is_open[1])]
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    fn ns(seconds: u64) -> u64 {
        Span::from_secs(seconds).as_ns()
    }

    fn outage(before: u64, after: u64) -> Shift {
        let figure = Figure::WriteOutageNs;
        Shift { figure, before: ns(before), after: ns(after), is_open: [false; 2], stated_limit: None }
    }

    #[test]
    fn a_smaller_fall_is_a_gain_only_if_it_ends_within_the_limit() {
        let is_gain = |(before, after)| outage(before, after).is_gain();
        assert_eq!([(90, 60), (90, 65), (41, 30), (37, 34), (30, 22)].map(is_gain), [true, false, true, false, false]);
        let under = |limit| Shift { stated_limit: Some(ns(limit)), ..outage(30, 22) }.is_gain();
        assert_eq!([20, 25, 30].map(under), [false, true, false]);
    }

    #[test]
    fn an_outage_without_an_end_is_worse_than_any_other() {
        let ended = Shift { is_open: [true, false], ..outage(90, 100) };
        assert!(ended.is_gain());
        assert_eq!(ended.text(), "write outage at least 90 s -> 100 s");
        assert!(!Shift { is_open: [true, true], ..outage(200, 90) }.is_gain());
        assert!(Shift { is_open: [false, true], ..outage(200, 90) }.is_cost());
    }
}
