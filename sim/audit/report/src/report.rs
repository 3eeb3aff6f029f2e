//! The results of an audit, which every format renders.

use faultline_analysis::impact::CauseId;
use faultline_audit_core::advice::everyday::SideEffects;
use faultline_audit_core::analysis::Analysis;
use faultline_audit_core::emergency::Emergency;
use faultline_audit_core::sample::Sample;
use faultline_audit_core::search::{Fixed, Search, meets_goal};
use faultline_audit_core::subject::Subject;
use faultline_audit_core::unread::remedies;
use faultline_audit_core::{Goal, Matrix, Outcome};
use faultline_report::html::Command;
use faultline_report::rerun::Budget;
use faultline_report::result::answer::Status;
use faultline_report::result::gates::Gates;
use faultline_scenario::Scenario;
use faultline_scenario::census::Unread;

use super::capacity::{Replication, Traffic};
use super::confirm::Confirmation;
use super::mirrors::Failover;
use super::policy::Policy;
use faultline_audit_core::advice::Instructions;

/// The verdict of an audit that depends on something unread.
pub(super) const CANNOT_JUDGE: &str = "CANNOT JUDGE";
/// The verdict of an audit whose goal is missed, whatever the unread parts say.
pub(super) const GOAL_MISSED: &str = "GOAL MISSED";
/// Most unread parts on the first screen. The remarks on the input have the others.
const MAX_UNREAD: usize = 4;

/// Lines under a label.
pub type Rows = Vec<(&'static str, Vec<String>)>;

/// The last part of an audit that is known.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) enum Stage {
    Analysed,
    Simulated,
    Complete,
}

/// An audit. Its parts are filled in as they become known.
pub struct Report {
    pub(super) stage: Stage,
    /// All clusters with their mirrors.
    pub(super) scenario: Scenario,
    /// The input as the user named it.
    pub(super) title: String,
    pub(super) goal: Goal,
    pub(super) seeds: (u64, u64),
    pub(super) clusters: Vec<Cluster>,
    /// The other clusters, which no file describes. They take part only in failovers.
    pub(super) assumed: Vec<Cluster>,
    pub(super) traffic: Option<Traffic>,
    pub(super) failovers: Vec<Failover>,
    /// Empty without `--throughput`.
    pub(super) replication: Vec<Replication>,
    /// Assumptions about the input.
    pub(super) remarks: Vec<String>,
    pub(super) not_simulated: Vec<String>,
    /// The findings that the user allows or denies.
    pub policy: Policy,
    /// The limits besides the goal's, for the failures that it covers.
    pub gates: Gates,
    /// The bounds on the runs that price a recommendation in the everyday failures.
    pub budget: Budget,
    /// Commands to try next.
    pub commands: Vec<Command>,
}

/// The audit of one cluster.
pub(super) struct Cluster {
    /// Empty if it is the only one.
    pub(super) name: String,
    pub(super) goal: Goal,
    pub(super) subject: Subject,
    /// If `subject` is the state after a runbook: the weaknesses that missed the goal before it.
    pub(super) before_steps: Option<Vec<String>>,
    /// The unread parts of the input that rule out runs and advice.
    pub(super) unread: Vec<Unread>,
    pub(super) analysis: Analysis,
    pub(super) sample: Sample,
    pub(super) matrix: Matrix,
    pub(super) search: Search,
    pub(super) fixed: Option<Fixed>,
    pub(super) instructions: Instructions,
    pub(super) side_effects: SideEffects,
    pub(super) emergencies: Vec<Emergency>,
    /// If it is in a single site: its audit with the goal of surviving the loss of any host.
    pub(super) hosts: Option<Box<Report>>,
    /// Its results on Kafka's own code, if the user has given its jars.
    pub(super) confirmation: Option<Confirmation>,
}

impl Report {
    /// Returns whether nothing that is known so far misses the goal.
    pub fn meets_goal(&self) -> bool {
        self.survives() && self.overload().is_none()
    }

    /// Returns whether unread parts of the input rule out runs and advice.
    pub fn is_withheld(&self) -> bool {
        self.clusters.iter().any(|cluster| !cluster.unread.is_empty())
    }

    /// Returns whether they also leave open if the goal is met.
    pub fn is_undecided(&self) -> bool {
        self.is_withheld() && self.clusters.iter().all(|cluster| cluster.analysis.misses().next().is_none())
    }

    /// Describes the first cluster or mirror that cannot carry its throughput.
    pub(super) fn overload(&self) -> Option<String> {
        self.replication.iter().find_map(Replication::miss)
    }

    pub(super) fn missed_failover(&self) -> Option<&Failover> {
        self.failovers.iter().find(|failover| failover.meets_goal == Some(false))
    }

    /// Returns the number of failures that violated an invariant. They fail the command even if the goal is met. A
    /// known bug in a failure that the goal does not cover is only reported, as is an allowed one.
    pub fn violations(&self) -> usize {
        let counts = |cluster: &Cluster| {
            let is_allowed = |outcome: &Outcome| outcome.has_allowed_bugs(&self.gates, &cluster.goal);
            cluster.violated().filter(|outcome| !is_excused(outcome) && !is_allowed(outcome)).count()
        };
        self.clusters.iter().map(counts).sum()
    }

    /// Returns the status that decides the command's exit status.
    pub fn status(&self) -> Status {
        if self.violations() > 0 || !self.denied().is_empty() {
            Status::Fail
        } else if self.is_undecided() {
            Status::CannotJudge
        } else if self.is_accepted() {
            Status::Pass
        } else {
            Status::Fail
        }
    }
}

/// Returns whether a known bug violated an invariant in a failure that the goal does not cover.
pub(super) fn is_excused(outcome: &Outcome) -> bool {
    outcome.meets_goal.is_none() && outcome.causes.iter().any(|cause| cause.id == CauseId::KnownDefect.word())
}

impl Cluster {
    pub(super) fn meets_goal(&self) -> bool {
        self.unread.is_empty()
            && self.analysis.misses().next().is_none()
            && meets_goal(&self.matrix.outcomes)
            && self.worse_on_kafka().iter().all(|outcome| outcome.meets_goal != Some(false))
    }

    pub(super) fn missed(&self) -> impl Iterator<Item = &Outcome> {
        self.matrix.outcomes.iter().chain(self.worse_on_kafka()).filter(|outcome| outcome.meets_goal == Some(false))
    }

    pub(super) fn violated(&self) -> impl Iterator<Item = &Outcome> {
        self.matrix.outcomes.iter().chain(self.worse_on_kafka()).filter(|outcome| outcome.is_violated)
    }

    /// Returns the rest of the headline `CANNOT JUDGE`, if the verdict depends on something unread.
    pub(super) fn doubt(&self) -> Option<String> {
        let (first, others) = self.unread.split_first()?;
        let more = if others.is_empty() { String::new() } else { format!(" (and {} more)", others.len()) };
        Some(self.labelled(&format!("{first}{more}")))
    }

    /// Returns each unread part with the step that settles it. `has_headline` omits what the headline says.
    pub(super) fn unread_rows(&self, has_headline: bool) -> Rows {
        let shown = self.unread.iter().take(MAX_UNREAD).skip(has_headline.into());
        let lines = shown.map(|unread| self.labelled(&format!("{unread}."))).collect();
        vec![("Unread", lines), ("To settle", Vec::from_iter(remedies(&self.unread).into_iter().take(MAX_UNREAD)))]
    }

    /// Prefixes a text with the cluster's name, if there are several.
    pub(super) fn labelled(&self, text: &str) -> String {
        if self.name.is_empty() { text.to_owned() } else { format!("{}: {text}", self.name) }
    }
}
