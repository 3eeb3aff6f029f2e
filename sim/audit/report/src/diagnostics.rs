//! An audit's findings under the user's policy: their severity, the line that causes each, and the exit status.

use faultline_audit_core::analysis::{Problem, Weakness};
use faultline_audit_core::classes::Loss;
use faultline_audit_core::failure::Kind as FailureKind;
use faultline_audit_core::{Goal, Outcome};
use faultline_campaigns::fuzz::annotate::{data, property};
use faultline_import::extreme_value;
use faultline_report::result::answer::NamedCause;
use faultline_report::result::answer::Status;
use faultline_report::result::gates::Gates;
use faultline_report::result::{Finding, Kind};
use faultline_scenario::advice::Risk;
use faultline_scenario::census::{Fact, Origin};
use faultline_scenario::expect::DecisiveFindings;
use faultline_scenario::units::show_span;
use faultline_types::defect::Defect;
use faultline_types::id::Topic;

use super::catalog::Severity;
use super::report::{Cluster, Report};

/// The path and text of each file that describes a cluster.
type Files = [(String, String)];

/// A finding with the place that causes it.
#[derive(Clone, Debug)]
pub struct Diagnostic {
    id: String,
    severity: Severity,
    text: String,
    /// The file, and the line if it is known.
    place: Option<(String, Option<usize>)>,
}

impl Diagnostic {
    /// Formats it as a workflow command of GitHub Actions.
    pub fn github(&self) -> String {
        let level = if self.severity == Severity::Note { "notice".to_owned() } else { self.severity.to_string() };
        let mut properties = String::new();
        if let Some((file, line)) = &self.place {
            properties += &format!("file={},", property(file.trim_start_matches("./")));
            if let Some(line) = line {
                properties += &format!("line={line},");
            }
        }
        format!("::{level} {properties}title={}::{}\n", property(&self.id), data(&self.text))
    }
}

/// Returns the cause of a failed run at the line of the setting behind it, if there is one.
pub fn cause_place(cause: &NamedCause, files: &Files) -> Option<Diagnostic> {
    let place = setting(&cause.id, files)?;
    Some(Diagnostic { id: cause.id.clone(), severity: Severity::Error, text: cause.text.clone(), place: Some(place) })
}

/// Returns the line of the value that most likely leads to a finding or a cause.
fn setting(id: &str, files: &Files) -> Option<(String, Option<usize>)> {
    let (fact, is_highest, harmful) = match id {
        "min-isr-1" | "single-in-sync-replica" => (Fact::MinIsr, false, 0..=1),
        "isr-in-one-site" => (Fact::MinIsr, false, 2..=i64::MAX),
        "min-isr" | "unusable-topic" => (Fact::MinIsr, true, 2..=i64::MAX),
        "unclean-election" => (Fact::UncleanElection, true, 1..=1),
        "weak-acks" | "sarama-acks" | "acks-0" | "acks-1" => (Fact::Acks, false, 0..=1),
        "no-replica" | "replicas-lost" => (Fact::ReplicationFactor, false, 0..=2),
        _ => return None,
    };

    let (value, file, line) = extreme_value(files, fact, is_highest)?;
    if !harmful.contains(&value) {
        // The harmful value is a default, or comes from a flag.
        return None;
    }
    Some((file.to_owned(), Some(line)))
}

/// Splits `file:line`, if it names one of the files.
fn located(place: &str, files: &Files) -> Option<(String, Option<usize>)> {
    let with_line = place.rsplit_once(':').and_then(|(file, line)| Some((file, Some(line.parse().ok()?))));
    let (file, line) = with_line.unwrap_or((place, None));
    if line.is_none() && files.iter().all(|(name, _)| name != file) {
        return None;
    }
    Some((file.to_owned(), line))
}

impl Cluster {
    /// Returns the line from which a fact was read.
    fn line_of(&self, fact: Fact, files: &Files) -> Option<(String, Option<usize>)> {
        match self.subject.census.origin(fact, &self.subject.scenario) {
            Origin::Read(place) => located(&place, files),
            _ => None,
        }
    }

    fn place(&self, weakness: &Weakness, files: &Files) -> Option<(String, Option<usize>)> {
        let origin = |fact| self.line_of(fact, files);
        if matches!(weakness.problem, Problem::NoQuorum | Problem::ZooKeeperConnect | Problem::VoterList) {
            return origin(Fact::Quorum).or_else(|| origin(Fact::Nodes));
        }
        if weakness.problem == Problem::Offline && self.analysis.layout.sites.len() == 1 {
            return origin(Fact::Sites).or_else(|| origin(Fact::Nodes));
        }

        // A topic that the files declare has its own replicas and settings.
        let topic = weakness.affected.names(&self.subject).first().copied();
        if weakness.problem != Problem::WeakAcks
            && let Some(topic) = topic
        {
            let is_part = |c: char| c.is_alphanumeric() || "._-".contains(c);
            let names_topic = |line: &str| line.split(|c| !is_part(c)).any(|word| word == topic);
            for (file, text) in files {
                if let Some(index) = text.lines().position(names_topic) {
                    return Some((file.clone(), Some(index + 1)));
                }
            }
        }

        let fact = if weakness.problem == Problem::WeakAcks { Fact::Acks } else { Fact::Nodes };
        setting(weakness.problem.id(), files).or_else(|| origin(fact))
    }
}

impl Report {
    /// Returns the findings of the analysis and the unread parts of the input, except those that are allowed.
    pub fn diagnostics(&self, files: &Files) -> Vec<Diagnostic> {
        let mut all = Vec::new();
        let mut add = |id: &str, is_error: bool, text, place| {
            let severity = if is_error || self.policy.denies(id) { Severity::Error } else { Severity::Warning };
            if !self.policy.allows(id) {
                all.push(Diagnostic { id: id.to_owned(), severity, text, place });
            }
        };

        for cluster in &self.clusters {
            for unread in &cluster.unread {
                add("unread", true, unread.problem.clone(), located(&unread.place, files));
            }
            for weakness in &cluster.analysis.findings {
                add(weakness.problem.id(), weakness.misses_goal, weakness.text(), cluster.place(weakness, files));
            }

            if self.is_withheld() {
                continue;
            }
            for risk in self.warnings(cluster) {
                let place = setting(risk.id, files).or_else(|| cluster.line_of(Fact::Nodes, files));
                add(risk.id, false, format!("{} {}", risk.cause, risk.fix), place);
            }
        }
        all
    }

    /// Returns the risks that qualify the verdict.
    pub(super) fn warnings(&self, cluster: &Cluster) -> Vec<Risk> {
        cluster.analysis.risks(&cluster.subject).into_iter().filter(|risk| self.is_warning(risk)).collect()
    }

    pub(super) fn is_warning(&self, risk: &Risk) -> bool {
        // No setting avoids this bug.
        let is_note = risk.id == Defect::MetadataStarvation.word() && !self.policy.denies(risk.id);
        !is_note && !self.policy.allows(risk.id)
    }

    /// Appends a finding's id to its text.
    pub(super) fn with_id(&self, text: String, id: &str) -> String {
        text + &format!(" [{id}{}]", if self.policy.allows(id) { ", allowed" } else { "" })
    }

    /// Describes the denied findings and the missed gates. They fail the command even if the goal is met.
    pub fn denied(&self) -> Vec<String> {
        let mut all = Vec::new();
        for failover in &self.failovers {
            if let Some((text, is_exceeded)) = failover.lag()
                && is_exceeded
            {
                all.push(text);
            }
            if self.policy.denies("skipped-records") && failover.skipped_records > 0 {
                all.push(format!("{} (limit: --deny skipped-records)", failover.effect()));
            }
        }

        for cluster in &self.clusters {
            let problems =
                cluster.analysis.findings.iter().map(|weakness| (weakness.problem.id(), weakness.effect.clone()));
            let risks = self.warnings(cluster).into_iter().map(|risk| {
                let first = risk.cause.split(". ").next().unwrap_or_default();
                (risk.id, first.trim_end_matches('.').to_owned())
            });
            for (id, text) in problems.chain(risks).filter(|(id, _)| self.policy.denies(id)) {
                all.push(cluster.labelled(&format!("{text} (limit: --deny {id})")));
            }

            // The runs of a sample have no such load, so they cannot miss the gate.
            for weakness in cluster.analysis.misses().filter(|weakness| weakness.problem == Problem::CoordinatorLoad) {
                if let Some(limit) = self.gates.max_read_outage
                    && weakness.affected.names(&cluster.subject) == [Topic::CONSUMER_OFFSETS.name()]
                    && !self.policy.allows(weakness.problem.id())
                {
                    let limit = show_span(limit);
                    all.push(cluster.labelled(&format!("{} (limit: --max-read-outage {limit})", weakness.effect)));
                }
            }

            for (outcome, runs) in cluster.matrix.outcomes.iter().zip(&cluster.matrix.runs) {
                let Some(gates) = self.gates_of(cluster, outcome) else { continue };
                let missed = runs.iter().find_map(|(figures, findings)| {
                    let gate = gates.first_failure(&figures.metrics, &figures.more).map(|(_, text)| text);
                    let is_denied = |finding: &&Finding| {
                        finding.is_deniable() && self.policy.denies_without_gate(finding.kind.id())
                    };
                    let denied = findings.iter().find(is_denied).filter(|_| outcome.meets_goal.is_some());
                    denied.map(|finding| format!("{} (limit: --deny {})", finding.text, finding.kind.id())).or(gate)
                });
                if let Some(text) = missed {
                    all.push(cluster.labelled(&format!("{}: {text}", outcome.failure)));
                }
            }
        }
        all
    }

    /// Returns the gates that a failure's runs must pass besides the goal; `None` if the goal leaves it out.
    fn gates_of(&self, cluster: &Cluster, outcome: &Outcome) -> Option<Gates> {
        let [loss, recovery] = [Kind::LostRecords, Kind::NotRecovered].map(|kind| DecisiveFindings::only(kind.id()));
        if outcome.meets_goal == Some(false) || outcome.has_allowed_bugs(&self.gates, &cluster.goal) {
            // The miss or the bug accounts for all of its harm.
            return outcome.meets_goal.map(|_| self.gates.accepting(DecisiveFindings::ALL));
        }
        if outcome.meets_goal == Some(true) {
            return Some(self.gates.accepting(loss | recovery));
        }

        // The goal sets no limit on the outage in such a failure. But one that is no larger must not lose data.
        let is_of_host = |kind: &FailureKind| {
            matches!(kind, FailureKind::BrokerKilled | FailureKind::ControllerKilled | FailureKind::RollingRestart)
        };
        let is_larger = outcome.kind == FailureKind::SiteLost
            || !is_of_host(&outcome.kind) && cluster.goal.survive.iter().all(is_of_host);
        if is_larger {
            return None;
        }
        let allows = |id| self.policy.allows(id);
        let is_loss_accepted = outcome.lost_records <= cluster.goal.max_lost
            || outcome.causes.iter().any(|cause| allows(&cause.id))
            || cluster.analysis.findings.iter().any(|weakness| weakness.loses_data() && allows(weakness.problem.id()));
        let gates = Gates::default().accepting(self.gates.accepted | recovery);
        Some(if is_loss_accepted { gates.accepting(loss) } else { gates })
    }

    /// Returns whether the goal is met, or missed only through allowed findings.
    pub fn is_accepted(&self) -> bool {
        if self.meets_goal() {
            return true;
        }

        let is_allowing = self.clusters.iter().any(|cluster| cluster.missed().next().is_some());
        is_allowing
            && self.clusters.iter().all(|cluster| self.accepts(cluster) && cluster.worse_on_kafka().is_empty())
            && self.missed_failover().is_none()
            && self.overload().is_none()
    }

    /// Returns whether the user has accepted each way in which a failure's runs miss the goal.
    fn accepts_harm(&self, outcome: &Outcome, goal: &Goal) -> bool {
        let accepts = |kind: Kind| self.policy.allows(kind.id());
        let service = match outcome.recovery_ns {
            None => accepts(Kind::NotRecovered),
            Some(_) => outcome.covered_outage_ns <= goal.max_outage || accepts(Kind::WriteOutage),
        };
        service
            && outcome.status != Status::CannotJudge
            && (outcome.lost_records <= goal.max_lost || accepts(Kind::LostRecords))
    }

    /// Returns whether an allowed weakness or bug explains each of a cluster's misses.
    fn accepts(&self, cluster: &Cluster) -> bool {
        let is_explained = |(outcome, loss): (&Outcome, &Option<Loss>)| {
            let explains = |weakness: &Weakness| {
                let applies = weakness.losses.is_empty() || loss.is_some_and(|loss| weakness.losses.contains(&loss));
                // An accepted outage does not excuse a loss of records.
                applies && (weakness.loses_data() || outcome.lost_records <= cluster.goal.max_lost)
            };
            outcome.meets_goal != Some(false)
                || outcome.misses_through_allowed_bugs(&self.gates, &cluster.goal)
                || cluster.analysis.misses().any(explains)
                || self.accepts_harm(outcome, &cluster.goal)
        };

        cluster.unread.is_empty()
            && cluster.analysis.misses().all(|weakness| self.policy.allows(weakness.problem.id()))
            && cluster.matrix.outcomes.iter().zip(&cluster.matrix.losses).all(is_explained)
    }
}
