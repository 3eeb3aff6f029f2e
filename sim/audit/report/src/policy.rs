//! `--allow` and `--deny`: the findings that do not fail a command, and those that do.
//!
//! A denied finding of a simulated run becomes a gate or an expectation, so that replay files and campaigns store it.

use faultline_report::result::answer::{MAX_PASSING_OUTAGE, MAX_PASSING_READ_OUTAGE};
use faultline_report::result::gates::{Gates, KNOWN_BUGS};
use faultline_report::result::{CRASH_LOOP, Kind, LOST_COPIES, LOST_EVERYWHERE, NEVER_CATCHES_UP, SHUTDOWN_CUT_SHORT};
use faultline_scenario::Scenario;
use faultline_scenario::budget::IsrRisks;
use faultline_scenario::expect::impact::FigureBound;
use faultline_scenario::expect::{self, Bound, DecisiveFindings, Figure};
use faultline_types::defect::{Defect, Defects};
use faultline_types::time::Span;

use crate::catalog::{self, Class, Entry, Severity};

/// The id that leaves the times at which a leader is stranded out of a campaign's `--max-outage-outside`.
pub const STRANDED_LEADER: &str = "stranded-leader";
/// The id that stands for every warning of a run.
pub const DEGRADED: &str = "degraded";

/// The subject of a command.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Scope {
    /// Simulated runs.
    Run,
    /// Runs of generated schedules.
    Campaign,
    /// The stored results of runs.
    Stored,
    /// A session with real clients.
    Session,
    /// A cluster, in an audit.
    Cluster,
    /// A migration, in an audit.
    Migration,
    /// An application, in an audit.
    Application,
}

/// The ids that are allowed and denied. An id that is both is allowed, so that a flag can override a project file.
#[derive(Clone, Debug, Default)]
pub struct Policy {
    allowed: Vec<Entry>,
    denied: Vec<Entry>,
    allows_all_bugs: bool,
    allows_stranded_leader: bool,
    denies_degraded: bool,
}

impl Policy {
    /// Parses a value of `--allow`.
    ///
    /// # Errors
    /// It is no finding, or one that cannot be allowed.
    pub fn allowable(id: &str) -> Result<String, String> {
        match id {
            KNOWN_BUGS | STRANDED_LEADER => Ok(id.to_owned()),
            _ => findings(id, KNOWN_BUGS).map(|_| id.to_owned()),
        }
    }

    /// Parses a value of `--deny`.
    ///
    /// # Errors
    /// It is no finding, or one that cannot be denied.
    pub fn deniable(id: &str) -> Result<String, String> {
        match id {
            DEGRADED => Ok(id.to_owned()),
            // The name of the mark.
            "no-recovery" => Ok(id.to_owned()),
            _ => findings(id, DEGRADED).map(|_| id.to_owned()),
        }
    }

    /// Creates a policy from parsed values.
    pub fn new(allowed: Vec<String>, denied: Vec<String>) -> Self {
        let (allows_all_bugs, denies_degraded) =
            (allowed.iter().any(|id| id == KNOWN_BUGS), denied.iter().any(|id| id == DEGRADED));
        let allows_stranded_leader = allowed.iter().any(|id| id == STRANDED_LEADER);
        let entries = |ids: Vec<String>| -> Vec<Entry> {
            let ids = ids.into_iter().map(|id| id.replace("no-recovery", Kind::NotRecovered.id()));
            // The ids for several findings have no entry.
            ids.filter_map(|id| findings(&id, "").ok()).flatten().collect()
        };
        let (allowed, mut denied) = (entries(allowed), entries(denied));
        denied.retain(|entry| allowed.iter().all(|other| other.id != entry.id));
        Self { allowed, denied, allows_all_bugs, allows_stranded_leader, denies_degraded }
    }

    /// Checks that a command can apply each id, so that none is silently ignored.
    ///
    /// # Errors
    /// The message names the first that it cannot.
    pub fn check(&self, scope: Scope) -> Result<(), String> {
        if self.denies_degraded && scope == Scope::Migration {
            return Err("--deny degraded: the audit of a migration has only its goal".to_owned());
        }
        if self.allows_stranded_leader && scope != Scope::Campaign {
            return Err(format!("--allow {STRANDED_LEADER}: only `sim fuzz` generates such faults"));
        }

        for (flag, entries) in [("allow", &self.allowed), ("deny", &self.denied)] {
            for entry in entries {
                let mut meanings = entries.iter().filter(|other| other.id == entry.id);
                if let Some(why) = self.obstacle(entry, scope, flag == "deny")
                    && meanings.all(|other| self.obstacle(other, scope, flag == "deny").is_some())
                {
                    return Err(format!("--{flag} {}: {why}", entry.id));
                }
            }
        }
        Ok(())
    }

    fn obstacle(&self, entry: &Entry, scope: Scope, is_denied: bool) -> Option<&'static str> {
        Some(match (entry.class, scope) {
            (Class::Cluster, Scope::Cluster) | (Class::Application | Class::Run(_), Scope::Application) => return None,
            (Class::Cluster, Scope::Campaign) if !is_denied && IsrRisks::IDS.contains(&entry.id) => return None,
            (Class::Cluster, _) => "only the audit of a cluster has this finding",
            (Class::Application, _) => "only the audit of an application has this finding",
            (Class::Invariant(_), Scope::Stored) if !is_denied => "pass it to the command that runs the shards",
            (Class::Bug(_), Scope::Application) if !is_denied => {
                "real clients cannot be rerun; use --kafka-version fixed"
            }
            (Class::Invariant(_) | Class::Bug(_) | Class::Cause, _) => return None,
            (Class::Run(_), Scope::Migration) => "the audit of a migration has only its goal",
            // Denying such a finding changes nothing, since it counts anyway.
            (Class::Run(kind), _) if DecisiveFindings::ALL.has(kind.id()) => return None,
            (Class::Run(_), _) if !is_denied && self.denies_degraded => {
                "--deny degraded makes no exception; deny the other findings by their ids"
            }
            (Class::Run(kind), _) if !is_denied || has_gate(kind) => return None,
            (Class::Run(_), Scope::Cluster | Scope::Session) => return None,
            (Class::Run(_), Scope::Stored) => "pass it to the command that runs the shards",
            (Class::Run(kind), Scope::Run | Scope::Campaign) => match figure(kind) {
                Some(_) => return None,
                None if kind == NEVER_CATCHES_UP => "use --deny not-recovered, which includes it",
                None => "simulated runs store no figure for it; --deny degraded fails on every warning",
            },
        })
    }

    /// Returns whether the finding with this id is allowed.
    pub fn allows(&self, id: &str) -> bool {
        self.allowed.iter().any(|entry| entry.id == id)
    }

    /// Returns whether the finding with this id is denied.
    pub fn denies(&self, id: &str) -> bool {
        self.denied.iter().any(|entry| entry.id == id) || id == DEGRADED && self.denies_degraded
    }

    /// Like [`Self::denies`], for a run's findings that [`Self::add_to`] has no gate for.
    pub fn denies_without_gate(&self, id: &str) -> bool {
        self.denied_kinds().any(|kind| kind.id() == id && !has_gate(kind))
    }

    /// Returns the ids of the allowed invariants.
    pub fn invariants(&self) -> Vec<String> {
        let invariants = self.allowed.iter().filter(|entry| matches!(entry.class, Class::Invariant(_)));
        invariants.map(|entry| entry.id.to_owned()).collect()
    }

    /// Returns the allowed findings whose losses a fault budget leaves out.
    pub fn accepted(&self) -> IsrRisks {
        IsrRisks::of(|id| self.allows(id))
    }

    /// Returns whether [`STRANDED_LEADER`] is allowed.
    pub fn allows_stranded_leader(&self) -> bool {
        self.allows_stranded_leader
    }

    /// Returns whether it changes a scenario's expectations, known violations or generated faults.
    pub fn changes_scenario(&self) -> bool {
        !self.invariants().is_empty()
            || !self.accepted().is_none()
            || self.allows_stranded_leader
            || self.denied_kinds().any(|kind| figure(kind).is_some())
    }

    /// Adds the allowed bugs and findings, and the gates for denied findings.
    pub fn add_to(&self, mut gates: Gates) -> Gates {
        gates.limits.fail_on_degraded |= self.denies_degraded;
        for kind in self.denied_kinds() {
            match kind {
                Kind::SplitBrain => gates.fail_on_split_brain = true,
                Kind::NotRecovered => gates.fail_on_no_recovery = true,
                Kind::LostRecords => gates.limits.max_lost = Some(0),
                Kind::Duplicates => gates.max_duplicates = Some(0),
                _ => {}
            }
        }

        let has = |entries: &[Entry], bug| entries.iter().any(|entry| entry.class == Class::Bug(bug));
        let is_named = |bug| has(&self.allowed, bug) || gates.allowed_bugs.has(bug) && !gates.unnamed_bugs.has(bug);
        let is_allowed =
            |bug| (self.allows_all_bugs || gates.allowed_bugs.has(bug) || is_named(bug)) && !has(&self.denied, bug);
        Gates {
            allowed_bugs: exactly(is_allowed),
            unnamed_bugs: exactly(|bug| is_allowed(bug) && !is_named(bug)),
            ..gates.accepting(DecisiveFindings::of(|id| self.allows(id)))
        }
    }

    /// Adds an expectation to the scenario for each denied finding without a gate.
    pub fn bound(&self, scenario: &mut Scenario) {
        for kind in self.denied_kinds() {
            let Some((figure, max)) = figure(kind) else { continue };
            let (bound, severity) = (Bound { min: 0, max: max.as_ns() }, expect::Severity::Critical);
            let check = FigureBound { figure, bound, severity, check: Some(kind.id().to_owned()) }.store();
            if !scenario.expect.guests.contains(&check) {
                scenario.expect.guests.push(check);
            }
        }
    }

    fn denied_kinds(&self) -> impl Iterator<Item = Kind> {
        self.denied.iter().filter_map(|entry| match entry.class {
            Class::Run(kind) => Some(kind),
            _ => None,
        })
    }
}

/// Returns the bugs for which `is_member` holds. Collecting them into a set would add those that they imply.
pub fn exactly(is_member: impl Fn(Defect) -> bool) -> Defects {
    let all: Defects = Defect::ALL.iter().copied().collect();
    all.iter().filter(|bug| !is_member(*bug)).fold(all, Defects::without)
}

/// Returns the meanings of an id that can be allowed or denied. `group` is a further id to suggest.
fn findings(id: &str, group: &'static str) -> Result<Vec<Entry>, String> {
    let mut entries = catalog::named(id, &[group])?;
    entries.retain(|entry| match entry.class {
        Class::Run(kind) => {
            entry.severity == Severity::Warning || figure(kind).is_some() || DecisiveFindings::ALL.has(kind.id())
        }
        class => class != Class::Cause,
    });
    if entries.is_empty() {
        return Err(format!("`{id}` is a cause or a result; expected a warning, an invariant or a known bug"));
    }
    Ok(entries)
}

fn has_gate(kind: Kind) -> bool {
    matches!(kind, Kind::SplitBrain | Kind::NotRecovered | Kind::LostRecords | Kind::Duplicates)
}

/// Returns the figure that measures a finding without a gate, and its limit. That of a count is zero.
fn figure(kind: Kind) -> Option<(Figure, Span)> {
    Some(match kind {
        Kind::WriteOutage | Kind::NoProducer | Kind::BlockedTransactions => (Figure::WriteOutage, MAX_PASSING_OUTAGE),
        Kind::BlockedSends => (Figure::BlockedSends, MAX_PASSING_OUTAGE),
        Kind::SlowWrites => (Figure::SlowWrites, MAX_PASSING_OUTAGE),
        Kind::LsoStall => (Figure::LsoStall, MAX_PASSING_OUTAGE),
        Kind::ConsumerDelay => (Figure::ConsumerDelay, MAX_PASSING_READ_OUTAGE),
        Kind::CommitOutage | Kind::MirrorLag | Kind::StuckCheckpoints => (Figure::ReadOutage, MAX_PASSING_READ_OUTAGE),
        Kind::SkippedRecords => (Figure::SkippedRecords, Span::ZERO),
        LOST_COPIES => (Figure::LostCopies, Span::ZERO),
        LOST_EVERYWHERE => (Figure::LostEverywhere, Span::ZERO),
        CRASH_LOOP => (Figure::CrashLoops, Span::ZERO),
        SHUTDOWN_CUT_SHORT => (Figure::CutShutdowns, Span::ZERO),
        Kind::UnreadRecords => (Figure::UnreadRecords, Span::ZERO),
        Kind::FailedSends => (Figure::FailedSends, Span::ZERO),
        Kind::FailedRebalances => (Figure::FailedRebalances, Span::ZERO),
        Kind::NoController => (Figure::NoController, Span::ZERO),
        Kind::MetadataStall => (Figure::MetadataStall, Span::ZERO),
        Kind::AbortedTransactions => (Figure::AbortedTransactions, Span::ZERO),
        Kind::UnknownTransactions => (Figure::UnknownTransactions, Span::ZERO),
        Kind::FatalProducerError | Kind::ApplicationStopped => (Figure::FatalErrors, Span::ZERO),
        _ => return None,
    })
}

#[cfg(test)]
mod tests {
    use faultline_campaigns::fuzz::reduced::needs_exact_pace;
    use faultline_scenario::swarm::{Configuration, Profile, Swarm};

    use super::*;

    fn policy(allowed: &str, denied: &str) -> Policy {
        let ids = |text: &str| text.split_whitespace().map(str::to_owned).collect();
        Policy::new(ids(allowed), ids(denied))
    }

    #[test]
    fn every_denied_finding_is_checked_on_generated_clusters() {
        for kind in Kind::ALL.iter().filter(|kind| figure(**kind).is_some()) {
            let mut base = Scenario::library("three-zones").unwrap();
            policy("", kind.id()).bound(&mut base);
            let generated = Swarm { base, profile: Profile::Everything, configuration: Configuration::Varied }.world(0);
            assert_eq!(FigureBound::all(&generated).len(), 1, "{}", kind.id());
        }
    }

    #[test]
    fn a_denied_outage_is_not_measured_at_the_sparse_pace() {
        let is_exact = |id| {
            let mut scenario = Scenario::library("three-zones").unwrap();
            policy("", id).bound(&mut scenario);
            needs_exact_pace(&Gates::default(), &scenario)
        };
        assert_eq!(["write-outage", "skipped-records"].map(is_exact), [true, false]);
    }

    #[test]
    fn a_denied_bug_is_the_exception_among_all_allowed_ones() {
        let bugs = policy(KNOWN_BUGS, "hw-truncation").add_to(Gates::default()).allowed_bugs;
        assert_eq!((bugs.iter().count(), bugs.has(Defect::HwTruncation)), (Defect::ALL.len() - 1, false));
        assert_eq!(policy("", "").add_to(Gates::default()), Gates::default());
    }

    #[test]
    fn allowing_a_finding_withdraws_its_denial() {
        let gates = policy("split-brain", "split-brain no-recovery").add_to(Gates::default());
        assert_eq!(gates.flags(), ["--fail-on no-recovery"]);
    }

    #[test]
    fn an_id_that_a_command_cannot_apply_is_an_error() {
        for (allowed, denied, scope, is_valid) in [
            ("", "min-isr-1", Scope::Cluster, true),
            ("", "min-isr-1", Scope::Run, false),
            ("min-isr-1", "", Scope::Campaign, true),
            ("min-isr-1", "", Scope::Run, false),
            ("metadata-starvation", "", Scope::Run, true),
            ("", "failed-sends", Scope::Run, true),
            ("", "failed-sends", Scope::Stored, false),
            ("", "failed-step", Scope::Run, false),
            ("lost-offsets", DEGRADED, Scope::Stored, true),
            ("", "no-commits", Scope::Session, true),
            ("failed-sends", DEGRADED, Scope::Run, false),
        ] {
            assert_eq!(policy(allowed, denied).check(scope).is_ok(), is_valid, "{allowed} {denied} {scope:?}");
        }
        assert!(["failover", "no-loss", "invariant"].iter().all(|id| Policy::deniable(id).is_err()));
    }
}
