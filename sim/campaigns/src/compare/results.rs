//! The results of a comparison, and the tables that the text and HTML reports share.

use std::collections::BTreeMap;

use faultline_analysis::timeline::{about, grouped};
use faultline_report::result::answer::{self, Status};
use faultline_report::result::guest_metrics::GuestMetrics;
use faultline_report::result::scorecard::Scorecard;
use faultline_report::text;
use faultline_scenario::schedule::{Planned, Schedule};
use faultline_scenario::{Scenario, settings};
use faultline_types::time::Span;
use serde_json::{Value, json};

use super::{Difference, Numbers};
use crate::compare;
use crate::tally::Tally;

/// Headings of [`Outcome::summary`].
pub(super) const SUMMARY: [&str; 11] = [
    "status",
    "write outage",
    "read outage",
    "lost",
    "failed",
    "duplicated",
    "skipped",
    "consumer delay",
    "re-read",
    "split brain",
    "recovery",
];

/// The headings of [`SUMMARY`] that are shown only if a variant has a consumer group.
const OF_GROUPS: [&str; 2] = ["consumer delay", "re-read"];

/// A function that formats the command that repeats a seed.
pub type RepeatSeed = Box<dyn Fn(u64) -> String + Sync>;

/// One of the compared scenarios.
pub struct Variant {
    /// Label in tables: `first`, `acks=1`.
    pub name: String,
    /// Origin and members of its cluster.
    pub about: String,
    /// The scenario, with all changes applied.
    pub scenario: Scenario,
    /// Command that repeats one of its runs; `None` if it runs under another scenario's faults.
    pub again: Option<RepeatSeed>,
}

/// A variant and its runs.
pub(super) struct Outcome {
    pub(super) variant: Variant,
    pub(super) tally: Tally,
    /// Comparison with the first variant; empty for the first itself.
    pub(super) differences: Vec<Difference>,
}

/// All variants, the baseline first.
pub struct Comparison {
    pub(super) outcomes: Vec<Outcome>,
    pub(super) settings: Vec<settings::Difference>,
    /// Number of seeds that every variant has run.
    pub(super) seeds: u64,
}

impl Comparison {
    /// Collects `runs`, which hold one run per variant for `first_seed`, then for the next seed, and so on. Seeds that
    /// an interrupt left incomplete are dropped. Returns `None` if no seed is complete.
    pub fn new(variants: Vec<Variant>, first_seed: u64, runs: BTreeMap<u64, (Numbers, Scorecard)>) -> Option<Self> {
        let count = variants.len() as u64;
        let mut by_seed: BTreeMap<u64, Vec<(Numbers, Scorecard)>> = BTreeMap::new();
        for (run, result) in runs {
            by_seed.entry(first_seed + run / count).or_default().push(result);
        }
        by_seed.retain(|_, results| results.len() == variants.len());
        if by_seed.is_empty() {
            return None;
        }

        let settings = settings::differences(&variants.iter().map(|variant| &variant.scenario).collect::<Vec<_>>());
        let outcome = |(index, variant): (usize, Variant)| {
            let pairs: Vec<_> = by_seed.values().map(|all| (all[0].0.clone(), all[index].0.clone())).collect();
            let differences = if index == 0 { Vec::new() } else { compare::differences(&pairs) };
            let tally = Tally(by_seed.iter().map(|(seed, all)| (*seed, all[index].1.clone())).collect());
            Outcome { variant, tally, differences }
        };
        let outcomes = variants.into_iter().enumerate().map(outcome).collect();
        Some(Self { outcomes, settings, seeds: by_seed.len() as u64 })
    }

    /// Returns whether any variant has a cluster.
    pub(super) fn has_cluster(&self) -> bool {
        self.outcomes.iter().any(|outcome| outcome.variant.scenario.has_cluster())
    }

    /// Returns those of the cells for [`SUMMARY`] that apply: without a cluster, only the status and the recovery.
    /// The consumer delay and the re-read records are shown for consumer groups.
    pub(super) fn columns(&self, all: [String; SUMMARY.len()]) -> Vec<String> {
        if self.has_cluster() {
            let has_groups = self.outcomes.iter().any(|outcome| !outcome.variant.scenario.workload.groups().is_empty());
            let applies = |heading: &&str| has_groups || !OF_GROUPS.contains(heading);
            return SUMMARY
                .into_iter()
                .zip(all)
                .filter(|(heading, _)| applies(heading))
                .map(|(_, cell)| cell)
                .collect();
        }
        let [status, .., recovery] = all;
        vec![status, recovery]
    }

    /// Returns each main statistic of the guests with its worst value in each variant.
    pub(super) fn guest_rows(&self) -> Vec<(String, Vec<String>)> {
        let fields = GuestMetrics::main_fields(self.outcomes.iter().flat_map(|outcome| outcome.tally.guests()));
        let values =
            |metric, field| self.outcomes.iter().map(|outcome| outcome.tally.worst_of_guests(metric, field)).collect();
        fields
            .into_iter()
            .map(|(metric, field)| (format!("{metric} {}", field.label()), values(metric, field)))
            .collect()
    }

    /// Returns the names of the variants.
    pub(super) fn names(&self) -> Vec<String> {
        self.outcomes.iter().map(|outcome| outcome.variant.name.clone()).collect()
    }

    /// Describes the faults that all variants run under, one line each.
    pub(super) fn schedule(&self) -> Vec<String> {
        let scenario = &self.outcomes[0].variant.scenario;
        let has_choices = scenario.faults.iter().any(|fault| fault.choice.is_some());
        let mut lines = Vec::new();
        if !has_choices {
            let own = Schedule::new(scenario.faults.clone());
            lines.extend(own.faults.iter().map(|timed| text::fault(timed, scenario)));
        }
        if has_choices || scenario.chaos.is_some() {
            lines.push("faults generated from each seed".to_owned());
        }
        lines
    }

    /// Returns caveats: settings that are not simulated, and outages that outlast the run.
    pub(super) fn caveats(&self) -> Vec<String> {
        let mut all = Vec::new();
        for gap in self.outcomes.iter().flat_map(|outcome| answer::not_simulated(&outcome.variant.scenario)) {
            let line = format!("Not simulated: {gap}");
            if !all.contains(&line) {
                all.push(line);
            }
        }
        if self.outcomes[0].variant.scenario.faults.iter().any(Planned::is_permanent) {
            all.push("After a permanent fault, an outage that does not end is measured until the run ends.".to_owned());
        }
        all
    }

    /// Returns the lines of `--format json`.
    pub fn json(&self) -> Vec<Value> {
        let mut lines = Vec::new();
        for (index, outcome) in self.outcomes.iter().enumerate() {
            for difference in &outcome.differences {
                let mut line = json!(difference);
                line["variant"] = json!(index);
                line["significant"] = json!(difference.has_interval().then(|| difference.is_sure()));
                lines.push(line);
            }
        }

        lines.extend(
            self.settings
                .iter()
                .map(|setting| json!({"type": "setting", "key": setting.key, "values": setting.values})),
        );

        for (index, Outcome { variant, tally, .. }) in self.outcomes.iter().enumerate() {
            let count = |status| tally.count(|run| run.status == status);
            let causes = tally
                .causes()
                .into_iter()
                .map(|(cause, runs)| json!({"id": cause.id, "text": cause.text, "runs": runs}));
            lines.push(json!({
                "type": "variant",
                "index": index,
                "name": variant.name,
                "runs": tally.runs(),
                "status": tally.status(),
                "statuses": {"pass": count(Status::Pass), "degraded": count(Status::Degraded), "cannot_judge": count(Status::CannotJudge), "fail": count(Status::Fail)},
                "causes": causes.collect::<Vec<_>>(),
                "worst_seed": tally.worst().map(|(seed, _)| seed),
                "worst": tally.worst().map(|(_, run)| run.json()),
                "not_simulated": answer::not_simulated(&variant.scenario),
            }));
        }
        lines
    }
}

impl Outcome {
    /// Returns the worst value over all seeds for each heading of [`SUMMARY`].
    pub(super) fn summary(&self) -> [String; SUMMARY.len()] {
        let tally = &self.tally;
        let span = |span: Span| if span == Span::ZERO { "none".to_owned() } else { about(span) };
        let recovery = match tally.count(|run| !run.recovered) {
            0 => about(tally.max(|run| run.recovery_ns).unwrap_or_default()),
            runs if runs == tally.runs() => "never".to_owned(),
            runs => format!("never in {runs} of {}", tally.runs()),
        };
        [
            tally.status_text(),
            span(tally.max(|run| run.write_outage_ns)),
            tally.more().read_outage_text(),
            grouped(tally.max(|run| run.lost_records)),
            grouped(tally.max(|run| run.failed_sends)),
            grouped(tally.max(|run| run.duplicates)),
            grouped(tally.max(|run| run.skipped_records)),
            span(tally.max(|run| run.consumer_delay_ns)),
            grouped(tally.max(|run| run.reread_records)),
            span(tally.max(|run| run.split_brain_ns)),
            recovery,
        ]
    }

    /// Returns the command that repeats the worst run, if there is one.
    pub(super) fn worst_command(&self) -> Option<String> {
        let (seed, _) = self.tally.worst()?;
        Some(self.variant.again.as_ref()?(seed))
    }
}

/// Formats the two means, their difference and, with enough seeds, its confidence interval.
pub(super) fn cells(difference: &Difference) -> Vec<String> {
    let Difference { first, second, more, interval: (low, high), .. } = difference;
    let mut cells = vec![format!("{first:.2}"), format!("{second:.2}"), format!("{more:+.2}")];
    if difference.has_interval() {
        let doubt = if difference.is_sure() { "" } else { " (not significant)" };
        cells.push(format!("{low:+.2} to {high:+.2}{doubt}"));
    }
    cells
}

/// Returns the headings of [`cells`].
pub(super) fn headings(first: &Outcome, other: &Outcome) -> Vec<String> {
    let mut headings = vec![first.variant.name.clone(), other.variant.name.clone(), "difference".to_owned()];
    if other.differences.iter().any(Difference::has_interval) {
        headings.push("95 % interval".to_owned());
    }
    headings
}
