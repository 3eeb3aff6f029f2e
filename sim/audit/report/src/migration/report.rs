//! Renders the audit of a migration as text, JSON Lines and an HTML page.

use std::collections::BTreeSet;

use faultline_analysis::impact::CauseId;
use faultline_analysis::timeline::{about, grouped, many};
use faultline_audit_core::analysis::{Analysis, Problem};
use faultline_audit_core::layout::voters;
use faultline_audit_core::migration::{Cell, Phase, Rehearsal};
use faultline_report::html::Command;
use faultline_report::html::audit::{self, Page, Part};
use faultline_report::html::sheet::{self, Grid, Row, Tone};
use faultline_report::result::answer::{NamedCause, Status};
use faultline_report::result::gates::Gates;
use faultline_report::text::{members, next_step};
use faultline_scenario::migration::Procedure;
use faultline_types::defect::Defect;
use faultline_types::kafka::migration::{self, NEWEST_VERSION, is_migration_bug};
use faultline_types::time::Span;
use serde_json::{Value, json};

use super::checklist;
use crate::report::{CANNOT_JUDGE, Cluster, Rows};
use crate::sections::Section;
use crate::settle::Settlement;
use crate::{page, text};

const PHASES: &str = "before: ZooKeeper mode. joining: brokers restart with the migration flag. dual write: a KRaft \
                      controller leads them. mixed, KRaft brokers: half or all of them run in KRaft mode. after: \
                      finalised. rollback: from KRaft brokers back to ZooKeeper mode.";
const CELLS: &str = "The longest write outage in the run, which has a burst of writes at each fault and step. * misses the goal. \
                     [N] is a violation, listed below. (halts): the operator's step does not finish.";
const NO_VERSION: &str = "only Kafka 3.6 to 3.9 can migrate, and the input names no version";

/// The audit of a migration.
pub struct Report {
    pub(super) cluster: Cluster,
    pub(super) rehearsal: Rehearsal,
    /// The analysis of the cluster as it is simulated, without missing brokers.
    pub(super) simulated: Analysis,
    /// The cells of each failure. The first row has no failure.
    pub(super) matrix: Vec<Vec<Cell>>,
    pub(super) are_sites_proposed: bool,
    pub(super) seeds: (u64, u64),
    pub(super) remarks: Vec<String>,
    pub(super) not_simulated: Vec<String>,
    /// Commands to try next.
    pub commands: Vec<Command>,
}

impl Report {
    /// Returns whether nothing blocks the migration, and it meets the goal without a failure, as does its rollback.
    pub fn can_start(&self) -> bool {
        self.rehearsal.blockers.is_empty() && !self.matrix[0].iter().any(misses)
    }

    /// Returns whether it can start, and meets the goal in every phase.
    pub fn meets_goal(&self) -> bool {
        self.cluster.unread.is_empty() && !self.lacks_version() && self.can_start() && !self.cells().any(misses)
    }

    /// Returns the status that decides the command's exit status. A miss through bugs that `gates` allow does not count.
    pub fn status(&self, gates: &Gates) -> Status {
        let goal = &self.cluster.goal;
        let has_miss = self.cells().any(|cell| misses(cell) && !cell.outcome.misses_through_allowed_bugs(gates, goal));
        if !self.can_start() {
            Status::Fail
        } else if !self.cluster.unread.is_empty() {
            Status::CannotJudge
        } else if has_miss || self.unexplained().next().is_some() {
            Status::Fail
        } else if self.lacks_version() {
            Status::CannotJudge
        } else {
            Status::Pass
        }
    }

    /// Returns the unread parts that withhold its verdict.
    pub fn settlement(&self) -> Settlement {
        let mut settlement = Settlement::default();
        settlement.add_audit(&self.cluster);
        if self.lacks_version() {
            settlement.add_version();
        }
        settlement
    }

    /// Returns whether the runs had to use an idealised Kafka, which always can migrate.
    fn lacks_version(&self) -> bool {
        let subject = &self.cluster.subject;
        subject.census.migration.lacks_version && subject.scenario.cluster.kafka.release().is_none()
    }

    /// Returns the cells with a violation that no known bug or hazard explains.
    pub fn unexplained(&self) -> impl Iterator<Item = &Cell> {
        self.violated().filter(|cell| cell.outcome.causes.iter().any(|cause| cause.id == CauseId::Violation.word()))
    }

    fn cells(&self) -> impl Iterator<Item = &Cell> {
        self.matrix.iter().flatten()
    }

    fn violated(&self) -> impl Iterator<Item = &Cell> {
        self.cells().filter(|cell| cell.outcome.is_violated)
    }

    /// Returns the first cell with each cause of a violation.
    fn hazards(&self) -> Vec<&Cell> {
        let mut hazards: Vec<&Cell> = Vec::new();
        for cell in self.violated() {
            if hazards.iter().all(|known| hazard(known) != hazard(cell)) {
                hazards.push(cell);
            }
        }
        hazards
    }

    fn verdict(&self) -> (&'static str, String) {
        if let [first, others @ ..] = &self.rehearsal.blockers[..] {
            let more = if others.is_empty() { String::new() } else { format!(" (and {} more)", others.len()) };
            return ("BLOCKED", format!("{}{more}", first.problem));
        }
        if let Some(doubt) = self.cluster.doubt() {
            return (CANNOT_JUDGE, doubt);
        }
        if let Some(cell) = self.matrix[0].iter().find(|cell| misses(cell)) {
            return ("GOAL MISSED", format!("even when nothing fails ({}): {}", cell.phase.name(), self.effect(cell)));
        }
        if let Some(cell) = self.unexplained().next() {
            return ("FAIL", format!("{}: {}", place(cell), cell.outcome.headline));
        }

        let hazards = match self.violated().count() {
            0 => String::new(),
            count => format!("; known bugs or hazards violate an invariant in {}", many(count as u64, "case")),
        };
        let completes =
            if self.lacks_version() { NO_VERSION } else { "the migration and its rollback succeed when nothing fails" };
        match self.missed_rows().next() {
            Some(row) => (
                "GOAL MISSED",
                format!("{}; {completes}{hazards}", missed(&Vec::from_iter(row.iter().filter(|cell| misses(cell))))),
            ),
            None if self.lacks_version() => (CANNOT_JUDGE, NO_VERSION.to_owned()),
            None => ("GOAL MET", format!("in every phase; {completes}{hazards}")),
        }
    }

    /// Returns the verdict in one line.
    pub fn headline(&self) -> String {
        let (badge, rest) = self.verdict();
        format!("{badge}  {rest}")
    }

    fn missed_rows(&self) -> impl Iterator<Item = &Vec<Cell>> {
        self.matrix.iter().filter(|row| row.iter().any(misses))
    }

    /// Groups the cells of a row that miss the goal by the kind of their cause.
    fn alike<'a>(row: &'a [Cell]) -> Vec<Vec<&'a Cell>> {
        let key = |cell: &'a Cell| {
            if cell.outcome.is_violated { hazard(cell) } else { main_cause(cell).map(|cause| cause.id.as_str()) }
        };
        let mut groups: Vec<Vec<&Cell>> = Vec::new();
        for cell in row.iter().filter(|cell| misses(cell)) {
            match groups.iter_mut().find(|group| key(group[0]) == key(cell)) {
                Some(group) => group.push(cell),
                None => groups.push(vec![cell]),
            }
        }
        groups
    }

    /// Returns the limit of the goal that a cell's runs exceed, if any.
    fn excess(&self, cell: &Cell) -> Option<String> {
        let (goal, outcome) = (&self.cluster.goal, &cell.outcome);
        if outcome.is_violated {
            Some(outcome.headline.clone())
        } else if outcome.lost_records > goal.max_lost {
            Some(format!("{} lost", many(outcome.lost_records, "acknowledged record")))
        } else if outcome.write_outage_ns.is_none() {
            Some("writes do not resume".to_owned())
        } else if outcome.covered_outage_ns > goal.max_outage {
            Some(format!("writes stop for {} (limit: {})", about(outcome.covered_outage_ns), about(goal.max_outage)))
        } else if outcome.recovery_ns.is_none() {
            Some("the cluster does not recover".to_owned())
        } else if outcome.failure == self.matrix[0][0].outcome.failure {
            // A step may halt during a failure, but must succeed in the first row, which has none.
            cell.failed_step.clone()
        } else {
            None
        }
    }

    fn effect(&self, cell: &Cell) -> String {
        self.excess(cell)
            .unwrap_or_else(|| "the analysis of all partitions finds a risk that these runs did not hit".to_owned())
    }

    fn cause(&self, cell: &Cell) -> Option<String> {
        match self.excess(cell) {
            Some(_) => main_cause(cell).map(|cause| cause.text.clone()),
            None => self.cluster.analysis.misses().next().map(|weakness| weakness.text()),
        }
    }

    /// Returns the rows below the verdict.
    fn opening(&self) -> Rows {
        let mut rows = Rows::new();
        for blocker in &self.rehearsal.blockers {
            rows.push(("Blocker", vec![format!("{}.", blocker.problem)]));
            rows.push(("Fix", vec![format!("{}.", blocker.fix)]));
        }

        // Several blockers can have one fix.
        let mut fixes = BTreeSet::new();
        rows.reverse();
        rows.retain(|(label, lines)| *label != "Fix" || fixes.insert(lines.clone()));
        rows.reverse();

        if !self.cluster.unread.is_empty() {
            rows.extend(self.cluster.unread_rows(rows.is_empty()));
            return rows;
        }
        if self.lacks_version() {
            let text = "Pass --kafka-version. The runs below assume an idealised Kafka that can migrate.";
            rows.push(("To settle", vec![text.to_owned()]));
        }
        if self.cluster.analysis.findings.iter().any(|weakness| weakness.problem == Problem::MissingBroker) {
            let text = "The runs assume that the replicas of the missing brokers have moved to the other brokers, spread \
                        over the sites. Audit again after the reassignment.";
            rows.push(("Note", vec![text.to_owned()]));
        }

        for cells in self.missed_rows().flat_map(|row| Self::alike(row)) {
            rows.push(("Missed", vec![format!("{}: {}", missed(&cells), self.effect(cells[0]))]));
            rows.push(("Cause", Vec::from_iter(self.cause(cells[0]))));
        }

        let is_general = |cell: &Cell| {
            let names = |bug: &Defect| hazard(cell).is_some_and(|text| text.contains(bug.word()));
            Defect::ALL.iter().any(|bug| !is_migration_bug(*bug) && names(bug))
        };
        if self.violated().any(is_general) {
            let text =
                "A bug below is not one of the migration. It can also strike in the other phases, with other seeds.";
            rows.push(("Note", vec![text.to_owned()]));
        }
        if self.missed_rows().any(|row| misses(&row[0])) {
            let text =
                "The cluster misses the goal before the migration too. The audit without --migration finds a fix.";
            rows.push(("Fix", vec![text.to_owned()]));
        }

        rows.push(("Risk", self.version_risks()));
        rows.push(("Steps", checklist::procedure(self.rehearsal.procedure, &self.rehearsal.scenario.cluster.kafka)));
        rows.push(("Quorum", self.placement()));
        rows.push(("Assumed", self.cluster.subject.census.guesses.clone()));
        rows.push(("Untested", self.not_simulated.clone()));
        rows
    }

    /// Names the version's bugs of the migration that an upgrade removes. Most need a race that a few seeds do not hit.
    fn version_risks(&self) -> Vec<String> {
        let kafka = &self.rehearsal.scenario.cluster.kafka;
        let newest = migration::defects(NEWEST_VERSION);
        let fixed = Vec::from_iter(kafka.defects.iter().filter(|bug| is_migration_bug(*bug) && !newest.has(*bug)));
        if fixed.is_empty() {
            return Vec::new();
        }

        let names = Vec::from_iter(fixed.iter().map(|bug| format!("{} ({})", bug.word(), bug.ticket())));
        let count = many(fixed.len() as u64, "bug");
        let version = &kafka.version;
        let mut lines =
            vec![format!("{NEWEST_VERSION} fixes {count} of the migration in {version}: {}.", names.join(", "))];
        if fixed.contains(&Defect::DriverStopsPolling) {
            lines.push(
                "Start the controllers one after another, since a simultaneous start can hang the migration.".into(),
            );
        }
        lines
    }

    fn controller_sites(&self) -> Vec<&str> {
        let scenario = &self.rehearsal.scenario;
        voters(scenario).into_iter().map(|(_, host)| scenario.topology.site_name_of(host)).collect()
    }

    fn placement(&self) -> Vec<String> {
        let sites = self.controller_sites();
        let source = match self.rehearsal.procedure {
            _ if !self.are_sites_proposed => "as given",
            Procedure::Msk => "assumed; AWS places them",
            _ => "proposed; change it with --controller-sites",
        };
        let count = many(sites.len() as u64, "dedicated controller");
        if self.rehearsal.scenario.topology.sites.len() == 1 {
            return vec![format!("{count}, in the cluster's only site.")];
        }

        let mut lines = vec![format!("{count}, in {} ({source}).", sites.join(", "))];
        let is_needed = |site: &&&str| sites.iter().filter(|other| other != site).count() <= sites.len() / 2;
        let needed = sites.iter().find(is_needed);
        lines.push(match needed {
            None => "The quorum keeps its majority without any one site.".to_owned(),
            Some(site) => format!(
                "The quorum has no majority without {site}. To survive the loss of any site, it needs three sites with \
                 no more than a minority in each."
            ),
        });
        lines
    }

    fn grid(&self) -> Grid {
        let hazards = self.hazards();
        let cell = |cell: &Cell| {
            let outcome = &cell.outcome;
            let mut text = match outcome.write_outage_ns.map(|_| outcome.covered_outage_ns) {
                _ if outcome.lost_records > 0 => format!("{} lost", grouped(outcome.lost_records)),
                None => "stopped".to_owned(),
                Some(_) if outcome.recovery_ns.is_none() && !outcome.is_violated => "no recovery".to_owned(),
                Some(Span::ZERO) => "none".to_owned(),
                Some(outage) => about(outage),
            };

            let is_violated = outcome.is_violated;
            if is_violated && let Some(index) = hazards.iter().position(|known| hazard(known) == hazard(cell)) {
                text += &format!(" [{}]", index + 1);
            }
            if !is_violated && cell.failed_step.is_some() {
                text += " (halts)";
            }
            if misses(cell) {
                text += " *";
            }

            let is_harmed = outcome.lost_records > 0 || outcome.recovery_ns.is_none();
            let tone = match outcome.status {
                _ if is_violated || is_harmed || misses(cell) => Tone::Bad,
                Status::Pass => Tone::Good,
                _ => Tone::Slight,
            };
            sheet::Cell { text, tone, ..sheet::Cell::default() }
        };

        let row = |cells: &Vec<Cell>| Row {
            name: cells[0].outcome.failure.clone(),
            about: String::new(),
            cells: cells.iter().map(cell).collect(),
        };
        Grid {
            title: format!("Failures by phase (worst of {} each)", many(self.seeds.1 - self.seeds.0, "seed")),
            corner: "failure",
            head: Phase::ALL.map(|phase| phase.name().to_owned()).into(),
            rows: self.matrix.iter().map(row).collect(),
        }
    }

    fn sections(&self) -> Vec<Section> {
        let scenario = &self.rehearsal.scenario;
        let mut simulated = vec![members(&scenario.cluster)];
        if self.rehearsal.is_upgraded {
            simulated.push(format!("after an upgrade to {NEWEST_VERSION}"));
        }
        let key =
            vec![("Phases", vec![PHASES.to_owned()]), ("Cells", vec![CELLS.to_owned()]), ("Simulated", simulated)];
        let mut sections = vec![Section::Table(self.grid()), Section::List("Key".to_owned(), key)];

        for (cell, number) in self.hazards().into_iter().zip(1..) {
            let causes = cell.outcome.causes.iter().take(2).map(|cause| cause.text.clone()).collect();
            let rows = vec![("Effect", vec![cell.outcome.headline.clone()]), ("Cause", causes)];
            sections.push(Section::List(format!("[{number}] {}", place(cell)), rows));
        }

        let checks = checklist::sections(self.rehearsal.procedure);
        sections.extend(checks.into_iter().map(|(title, rows)| Section::List(title, rows)));
        sections
    }

    /// Returns the runs that are worth a look, each with its value of `--show` and its seed.
    pub fn notable(&self) -> Vec<(String, u64)> {
        let first_misses = self.missed_rows().flat_map(|row| Self::alike(row)).map(|cells| cells[0]);
        let clean = self.matrix[0].iter().filter(|cell| cell.phase == Phase::After);
        first_misses.chain(self.hazards()).chain(clean).map(|cell| (cell.slug(), cell.outcome.worst_seed)).collect()
    }

    /// Renders the audit as text.
    pub fn text(&self) -> String {
        let mut out = format!("{}\n{}", self.headline(), text::rows(self.opening()));
        out.extend(self.sections().into_iter().map(text::section));
        if !self.remarks.is_empty() {
            let input = Section::List("Input".to_owned(), vec![("Remarks", self.remarks.clone())]);
            out += &text::section(input);
        }

        out += "\nWhat next\n";
        out.extend(self.commands.iter().map(|command| next_step(command.what, &command.text)));
        out
    }

    /// Renders the audit as one HTML file.
    pub fn html(&self) -> String {
        let (badge, headline) = self.verdict();
        let mut parts: Vec<Part> = self.sections().into_iter().map(page::part).collect();
        if !self.remarks.is_empty() {
            let input = Section::List("Input".to_owned(), vec![("Remarks", self.remarks.clone())]);
            parts.push(page::part(input));
        }

        audit::html(&Page {
            title: self.title(),
            badge,
            headline,
            clean: self.meets_goal() && self.unexplained().next().is_none(),
            entries: page::entries(self.opening()),
            parts,
            commands: self.commands.clone(),
        })
    }

    /// Renders the topology and the blockers, which need no run.
    pub(super) fn pending_html(&self) -> String {
        audit::html(&Page {
            title: self.title(),
            badge: audit::PENDING,
            headline: page::NOT_SIMULATED.to_owned(),
            clean: false,
            entries: page::entries(self.opening()),
            parts: vec![page::topology(&self.cluster, false)],
            commands: Vec::new(),
        })
    }

    fn title(&self) -> String {
        format!("Migration of {} to KRaft", self.rehearsal.scenario.name)
    }

    /// Renders the audit as JSON Lines.
    pub fn json(&self) -> Vec<Value> {
        let blockers = self.rehearsal.blockers.iter();
        let mut lines: Vec<Value> = blockers
            .map(|blocker| json!({"type": "blocker", "problem": blocker.problem, "fix": blocker.fix}))
            .collect();
        for cell in self.cells() {
            let mut line =
                json!({"type": "phase", "phase": cell.phase, "show": cell.slug(), "failed_step": cell.failed_step});
            if let (Value::Object(line), Value::Object(outcome)) = (&mut line, json!(cell.outcome)) {
                line.extend(outcome.into_iter().filter(|(key, _)| key != "kind"));
            }
            lines.push(line);
        }

        lines.push(json!({
            "type": "migration", "scenario": self.rehearsal.scenario.name, "goal": self.cluster.goal,
            "can_start": self.can_start(), "goal_met": self.meets_goal(), "headline": self.headline(),
            "undecided": self.verdict().0 == CANNOT_JUDGE, "unread": Vec::from_iter(crate::json::unread(&self.cluster)),
            "settle_command": crate::json::settle_command(&self.commands),
            "violations": self.violated().count(), "controller_sites": self.controller_sites(),
            "seeds": format!("{}..{}", self.seeds.0, self.seeds.1), "not_simulated": self.not_simulated,
            "assumptions": self.cluster.subject.census.guesses,
        }));
        lines
    }
}

fn misses(cell: &Cell) -> bool {
    cell.outcome.meets_goal == Some(false)
}

/// Returns the text that identifies the cause of a violation.
fn hazard(cell: &Cell) -> Option<&str> {
    let bug = cell.outcome.causes.iter().find(|cause| cause.id == CauseId::KnownDefect.word());
    bug.or(cell.outcome.causes.first()).map(|cause| cause.text.as_str())
}

fn place(cell: &Cell) -> String {
    format!("{} (phase: {})", cell.outcome.failure, cell.phase.name())
}

/// Names a failure and the phases of some of its cells.
fn missed(cells: &[&Cell]) -> String {
    let phases: Vec<&str> = cells.iter().map(|cell| cell.phase.name()).collect();
    let phases = if phases.len() == Phase::ALL.len() { "every phase".to_owned() } else { phases.join(", ") };
    format!("{} ({phases})", cells[0].outcome.failure)
}

/// Returns the cause of a cell's harm to clients, or else that of a failed step.
fn main_cause(cell: &Cell) -> Option<&NamedCause> {
    let causes = &cell.outcome.causes;
    causes.iter().find(|cause| cause.id != CauseId::StepFailed.word()).or(causes.first())
}
