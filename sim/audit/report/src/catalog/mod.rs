//! Every id that a report can print, with its severity and its description.

mod texts;

use std::fmt;

use faultline_analysis::impact::{CauseId, cause_description};
use faultline_analysis::timeline::about;
use faultline_invariants::{Family, Invariant};
use faultline_report::result::answer::Status;
use faultline_report::result::{Finding, Kind};
use faultline_scenario::nearest::{after_hint, hint};
use faultline_types::defect::{self, Defect};

/// The weight of a finding.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub enum Severity {
    /// It is only reported.
    Note,
    /// It fails a command only if it is denied.
    Warning,
    /// It fails a run, or misses an audit's goal.
    Error,
}

impl fmt::Display for Severity {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.pad(match self {
            Self::Note => "note",
            Self::Warning => "warning",
            Self::Error => "error",
        })
    }
}

/// The source of an id.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Class {
    /// The analysis of a cluster.
    Cluster,
    /// The result of a run.
    Run(Kind),
    /// The audit of an application.
    Application,
    /// An invariant.
    Invariant(Invariant),
    /// A known bug.
    Bug(Defect),
    /// The cause of another finding. It can be neither allowed nor denied.
    Cause,
}

impl Class {
    /// Returns the title of its section in lists.
    pub fn title(self) -> &'static str {
        match self {
            Self::Cluster => "Findings of a cluster's audit",
            Self::Run(_) => "Findings of a run",
            Self::Application => "Findings of an application's audit",
            Self::Invariant(_) => "Invariants",
            Self::Bug(_) => "Known bugs",
            Self::Cause => "Causes",
        }
    }
}

/// One meaning of an id. A few ids have several, such as a finding of the audit and the cause that its run shows.
#[derive(Clone, Debug)]
pub struct Entry {
    /// The id, as reports print it.
    pub id: &'static str,
    /// Its source.
    pub class: Class,
    /// Its severity, unless its description limits that.
    pub severity: Severity,
    /// Sentences that describe it.
    pub text: String,
}

/// Returns all entries, class by class.
pub fn all() -> Vec<Entry> {
    let mut all = Vec::new();
    let mut add = |id, class, severity, text: String| all.push(Entry { id, class, severity, text });
    for (id, severity, text) in texts::CLUSTER {
        add(*id, Class::Cluster, *severity, (*text).to_owned());
    }

    for &kind in Kind::ALL {
        let severity = match Finding::new(kind, "").status {
            Status::Pass => Severity::Note,
            Status::Degraded => Severity::Warning,
            Status::CannotJudge | Status::Fail => Severity::Error,
        };
        let limit = kind.limit().map(|limit| format!(" Up to {}, it is a note.", about(limit))).unwrap_or_default();
        add(kind.id(), Class::Run(kind), severity, format!("{}{limit}", kind.description()));
    }

    for (id, severity, text) in texts::APPLICATION {
        add(*id, Class::Application, *severity, (*text).to_owned());
    }
    for &cause in CauseId::ALL {
        add(cause.word(), Class::Cause, Severity::Note, cause_description(cause).to_owned());
    }
    for &invariant in Invariant::ALL {
        add(invariant.label(), Class::Invariant(invariant), Severity::Error, invariant.description().to_owned());
    }
    for &bug in Defect::ALL {
        add(bug.word(), Class::Bug(bug), Severity::Error, defect::description(bug));
    }
    all
}

/// Returns the meanings of an id. Invariants and bugs also go by their former and short ids.
///
/// # Errors
/// There is no such id. The message suggests the nearest of the ids and of `others`.
pub fn named(id: &str, others: &[&'static str]) -> Result<Vec<Entry>, String> {
    let id = id.trim();
    let is_named = |entry: &Entry| match entry.class {
        Class::Invariant(invariant) => Invariant::named(&id.to_uppercase()) == Some(invariant),
        Class::Bug(bug) => bug.word() == id || bug.facts().id.eq_ignore_ascii_case(id),
        _ => entry.id == id,
    };

    let (found, rest): (Vec<Entry>, Vec<Entry>) = all().into_iter().partition(is_named);
    if found.is_empty() {
        let near = hint(id, rest.iter().map(|entry| entry.id).chain(others.iter().copied()));
        return Err(format!("unknown id `{id}`{}", after_hint(&near, "`sim findings` lists them all")));
    }
    Ok(found)
}

impl Entry {
    /// Returns labelled facts beyond the description.
    pub fn details(&self) -> Vec<(&'static str, String)> {
        let fixed_in = |bug: Defect| format!("fixed in: {}", bug.facts().fixed_in);
        match self.class {
            Class::Invariant(invariant) => {
                let mut rows = vec![("If violated", texts::meaning(Family::of(invariant)).to_owned())];
                rows.push(("Source", invariant.source().to_owned()));
                if invariant.name() != invariant.label() {
                    rows.push(("Id in JSON", invariant.name().to_owned()));
                }
                for &bug in Defect::ALL.iter().filter(|bug| bug.facts().laws.contains(&invariant.name())) {
                    rows.push(("Known bug", format!("{bug} ({}); {}", bug.ticket(), fixed_in(bug))));
                }
                rows
            }
            Class::Bug(bug) => vec![
                ("Ticket", format!("{}; {}", bug.ticket(), fixed_in(bug))),
                ("Violates", bug.facts().laws.join(", ")),
            ],
            _ => Vec::new(),
        }
    }
}

#[test]
fn every_id_in_the_sources_of_the_audits_is_described() {
    let root = std::path::Path::new(env!("CARGO_MANIFEST_DIR")).join("../../..");
    let patterns = ["Explanation::new(\"", "id: \"", "risk(\""];
    let mut count = 0;
    for dir in ["sim/harness/src/diagnosis", "sim/audit/core/src/analysis", "scenarios/core/src/advice"] {
        for file in std::fs::read_dir(root.join(dir)).unwrap() {
            let text = std::fs::read_to_string(file.unwrap().path()).unwrap_or_default();
            let text = Vec::from_iter(text.lines().map(str::trim)).concat();
            for id in patterns.iter().flat_map(|pattern| text.split(pattern).skip(1)) {
                named(id.split('"').next().unwrap(), &[]).unwrap();
                count += 1;
            }
        }
    }
    assert!(count > 50, "only {count} ids were found");
}
