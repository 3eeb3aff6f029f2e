//! The sections below an audit's first screen, for the text and for the page.

use faultline_analysis::timeline::{about, grouped, many};
use faultline_audit_core::advice::{Instructions, sentence};
use faultline_audit_core::analysis::Problem;
use faultline_audit_core::change::Change;
use faultline_audit_core::failure::length;
use faultline_audit_core::search::{Fixed, Recommendation};
use faultline_audit_core::{Matrix, Outcome};
use faultline_report::html::sheet::{Cell, Grid, Row, Tone};
use faultline_report::result::answer::Status;
use faultline_report::result::scorecard::MoreMetrics;
use faultline_report::text::numbers::percent;
use faultline_report::text::{members, sites};
use faultline_types::time::Span;

use super::emergency;
use super::report::{Cluster, Report, Rows};
use super::summary::distinct_causes;

pub(super) const HEAD: [&str; 8] =
    ["verdict", "write outage", "read outage", "lost", "acked in 1 s", "recovery", "goal", "causes"];

/// Labels of the rows that are shell commands.
pub(super) const COMMANDS: [&str; 2] = Instructions::COMMAND_LABELS;

/// A part of a report.
pub(super) enum Section {
    /// A title with labelled lines.
    List(String, Rows),
    Table(Grid),
}

impl Report {
    /// Returns a cluster's sections. `is_full` adds those that would take the text far beyond a screen.
    pub(super) fn sections(&self, cluster: &Cluster, is_full: bool) -> Vec<Section> {
        let seeds = many(self.seeds.1 - self.seeds.0, "seed");
        let list = |title: &str, rows| Section::List(cluster.labelled(title), rows);
        let table = |title: &str, matrix| {
            let mut grid = grid(cluster.labelled(title), matrix);
            // The ids of the causes need the section that explains them.
            if !is_full {
                grid.head.pop();
                for row in &mut grid.rows {
                    row.cells.pop();
                }
            }
            Section::Table(grid)
        };

        if self.is_withheld() {
            return vec![list("Set-up", cluster.fact_rows())];
        }

        let mut notes = format!("worst of {seeds} each");
        if cluster.current().any(|weakness| weakness.problem != Problem::CoordinatorLoad) {
            notes += "; a partition that rejects writes today starts healthy in the runs";
        }
        if cluster.sample.has_stand_in() {
            notes += "; writes include those to Kafka's internal topics";
        }
        let mut all = vec![table(&format!("Failures ({notes})"), &cluster.matrix)];
        if let Some(confirmation) = &cluster.confirmation {
            all.push(table(&format!("Failures on {}", confirmation.release), &confirmation.current));
            if let Some(fixed) = &confirmation.fixed {
                all.push(table(&format!("Failures on {} with the fix", confirmation.release), fixed));
            }
        }
        if is_full || cluster.meets_goal() || cluster.analysis.layout.sites.len() == 1 {
            let mut warnings =
                self.weaknesses(cluster, |weakness| !weakness.misses_goal && weakness.problem != Problem::Bootstrap);
            let shown = self.host_weaknesses(cluster);
            warnings.retain(|warning| !shown.contains(warning));
            all.push(list("Outside the goal", vec![("Warning", warnings)]));
        }

        if is_full {
            let causes = distinct_causes(cluster.matrix.outcomes.iter()).into_iter();
            all.push(list(
                "Causes",
                vec![("Cause", causes.map(|(id, failure, text)| format!("{id} ({failure}): {text}")).collect())],
            ));
        }

        if let Some((found, fixed)) = cluster.search.recommendation.as_ref().zip(cluster.fixed.as_ref()) {
            let tried = many(cluster.search.tried as u64, "variant");
            let purpose = if cluster.hosts.is_some() { " for the loss of the site" } else { "" };
            all.push(list(
                &format!("Recommendation{purpose} (simulated on the same {seeds}; {tried} tried)"),
                cluster.recommendation(found, fixed),
            ));
            if is_full {
                all.push(table("Failures after the change", &fixed.matrix));
            }
        }

        let mut heading = format!("{}\n", emergency::title().trim());
        for (headline, details) in emergency::entries(&cluster.emergencies) {
            all.push(list(&(std::mem::take(&mut heading) + &headline), details.into_iter().collect()));
        }
        if is_full {
            let notes = cluster.analysis.risks(&cluster.subject).into_iter().filter(|risk| !self.is_warning(risk));
            let notes = notes.map(|risk| self.with_id(format!("{} {}", risk.cause, risk.fix), risk.id));
            all.push(list("Notes", vec![("Note", notes.collect())]));
        }

        let mut set_up = cluster.set_up();
        set_up.push(("Limits", self.not_simulated.iter().map(|limit| format!("not simulated: {limit}")).collect()));
        if is_full {
            set_up.extend(cluster.fact_rows());
        }
        all.push(list("Set-up", set_up));

        all.retain(
            |section| !matches!(section, Section::List(_, rows) if rows.iter().all(|(_, lines)| lines.is_empty())),
        );
        all
    }
}

impl Cluster {
    fn set_up(&self) -> Rows {
        let real = &self.subject.scenario;
        let sample = &self.sample.scenario;
        let classes = self.analysis.classes.len();
        let analysed = format!(
            "{} of {}, in {classes} {} of partitions that every failure treats alike",
            many(self.subject.partitions(), "partition"),
            many(self.subject.census.topics.len() as u64, "topic"),
            if classes == 1 { "class" } else { "classes" }
        );
        let simulated = format!(
            "{} on {}, with producers and a group in each site; {}/s (--rate) and a burst at each fault",
            many(sample.workload.partition_count().into(), "representative partition"),
            many(sample.cluster.kafka.initial_brokers().count() as u64, "broker"),
            many(sample.workload.records_per_second.into(), "record")
        );
        let lengths =
            format!("a lost site stays down; cuts, slow links and kills last {}", about(length(self.goal.max_outage)));
        vec![
            ("Cluster", vec![format!("{}, {}", members(&real.cluster), sites(real))]),
            ("Analysed", vec![analysed]),
            ("Simulated", vec![simulated, lengths]),
        ]
    }

    fn recommendation(&self, found: &Recommendation, fixed: &Fixed) -> Rows {
        let mut effects = Vec::new();
        for before in self.missed() {
            let Some(after) = found.matrix.iter().find(|after| after.failure == before.failure) else { continue };
            if (outage(before), before.lost_records) == (outage(after), after.lost_records) {
                continue;
            }
            let lost = [before, after].map(|outcome| grouped(outcome.lost_records));
            effects.push(format!(
                "{}: write outage {} -> {}, lost records {} -> {}",
                before.failure,
                outage(before),
                outage(after),
                lost[0],
                lost[1]
            ));
        }

        let instructions = &self.instructions;
        let names: Vec<&str> = instructions.plans.iter().map(|(name, _)| name.as_str()).collect();
        let mut plans = Vec::new();
        if !names.is_empty() {
            plans.push(format!("{}, in the directory given with --plan-dir", names.join(" and ")));
        }

        vec![
            ("Change", self.changes()),
            ("Effect", effects),
            ("Needs", instructions.needs.clone()),
            ("Price", self.price(found)),
            ("Warning", [self.new_risks(fixed), instructions.hazards.clone()].concat()),
            ("Plans", plans),
            (COMMANDS[0], instructions.commands.clone()),
            ("Edit", instructions.edits.iter().map(ToString::to_string).collect()),
            (COMMANDS[1], instructions.rollback.clone()),
        ]
    }

    /// Describes the kinds of risk that only the recommended cluster has.
    pub(super) fn new_risks(&self, fixed: &Fixed) -> Vec<String> {
        let known = self.analysis.risks(&self.subject);
        let new =
            fixed.analysis.risks(&fixed.subject).into_iter().filter(|risk| known.iter().all(|old| old.id != risk.id));
        new.map(|risk| format!("{} {} [{}]", risk.cause, risk.fix, risk.id)).collect()
    }

    /// Describes what the recommendation makes worse, in sentences.
    pub(super) fn price(&self, found: &Recommendation) -> Vec<String> {
        let mut lines = self.side_effects.price();
        if !self.side_effects.is_worse() {
            lines.push("It makes no broker's stop, crash or restart unsafe.".to_owned());
        }

        let latency =
            |matrix: &[Outcome]| about(matrix.iter().map(|outcome| outcome.latency_ns).max().unwrap_or_default());
        let (before, after) = (latency(&self.matrix.outcomes), latency(&found.matrix));
        if before != after {
            lines.push(format!("The median write takes {after} instead of {before}."));
        }

        let is_added = |change: &&Change| matches!(change, Change::AddVoter { .. } | Change::AddBroker { .. });
        let added = found.changes.iter().filter(is_added).count() as u64;
        if added > 0 {
            lines.push(format!("It adds {}.", many(added, "machine")));
        }
        if self.instructions.moved_replicas > 0 {
            lines.push(format!("The reassignment copies {}.", many(self.instructions.moved_replicas, "replica")));
        }

        for trade_off in
            found.changes.iter().filter_map(|change| Some(sentence(&change.trade_off(&self.subject.scenario)?)))
        {
            if !lines.contains(&trade_off) {
                lines.push(trade_off);
            }
        }
        lines
    }
}

pub(super) fn outage(outcome: &Outcome) -> String {
    match outcome.write_outage_ns {
        None => "permanent".to_owned(),
        Some(Span::ZERO) => "none".to_owned(),
        Some(all) if about(all) == about(outcome.covered_outage_ns) => about(all),
        Some(all) => format!("{} ({} outside)", about(all), about(outcome.covered_outage_ns)),
    }
}

fn cells(outcome: &Outcome, more: &MoreMetrics) -> [String; HEAD.len()] {
    [
        match (outcome.status, outcome.meets_goal) {
            (Status::Pass, Some(false)) => "PASS in the run only".to_owned(),
            (status, _) => more.marks.after(status),
        },
        outage(outcome),
        match (outcome.write_outage_ns, more.read_outage()) {
            // No record waited for a consumer, which does not mean that reads worked.
            (None, Some(Span::ZERO)) => "nothing to read".to_owned(),
            _ => more.read_outage_text(),
        },
        grouped(outcome.lost_records),
        outcome.availability_ppm.map_or_else(String::new, percent),
        outcome.recovery_ns.map_or_else(|| "never".to_owned(), about),
        outcome.meets_goal.map_or("-", |met| if met { "met" } else { "MISSED" }).to_owned(),
        outcome.causes.iter().map(|cause| cause.id.as_str()).collect::<Vec<_>>().join(", "),
    ]
}

fn grid(title: String, matrix: &Matrix) -> Grid {
    let row = |(outcome, more): (&Outcome, &MoreMetrics)| {
        let mut cells = cells(outcome, more).map(|text| Cell { text, ..Cell::default() });
        cells[0].tone = outcome.status.into();
        cells[3].tone = if outcome.lost_records > 0 { Tone::Bad } else { Tone::None };
        cells[6].tone = outcome.meets_goal.map_or(Tone::None, |met| if met { Tone::Good } else { Tone::Bad });
        Row { name: outcome.failure.clone(), about: outcome.headline.clone(), cells: cells.into() }
    };
    let rows = matrix.outcomes.iter().zip(&matrix.more).map(row).collect();
    Grid { title, corner: "failure", head: HEAD.map(str::to_owned).into(), rows }
}
