//! Collects errors, assumptions and warnings during an import.

use std::fmt;

use faultline_scenario::census::Fact;
use faultline_scenario::cluster::Cluster;
use faultline_scenario::nearest::nearest;
use faultline_scenario::topology::Topology;
use faultline_scenario::{NotSimulated, limits};
use faultline_types::options::OptionError;

use crate::census::evidence::Evidence;
use crate::census::statements::Setting;
use crate::topics::CONSTRAINTS;
use crate::{Answers, ImportError, ImportedCluster, MAX_REPLICAS, NotModelled, NotSimulatedAt, Sites};

/// Like [`NotSimulated::of`], and also recognises the placement constraints of the topics of Confluent's own
/// services, such as `confluent.tier.metadata.placement.constraints`.
pub(crate) fn not_simulated(key: &str, value: &str) -> Option<NotSimulated> {
    if key.starts_with("confluent.") && key.ends_with(".placement.constraints") {
        let of_topic = NotSimulated::of(CONSTRAINTS, value)?;
        return Some(NotSimulated::new(key, of_topic.feature));
    }
    NotSimulated::of(key, value)
}

/// A finding about a line that does not stop the import.
#[derive(Clone, Debug, PartialEq, Eq)]
pub(crate) struct Note {
    pub(crate) kind: NoteKind,
    pub(crate) file: String,
    pub(crate) line: usize,
    pub(crate) text: String,
}

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum NoteKind {
    /// The files do not specify a value.
    Assumed,
    /// Like `Assumed`, about brokers that only an inventory suggests.
    InferredBrokers,
    /// A line has no effect in the real system, or a limit leaves the import incomplete.
    Warning,
    /// A line certainly has no effect, because only the other kind of KRaft node reads its property.
    Misplaced,
    /// The import does not reflect a field or a resource.
    NotImported,
    /// The values from this line to `last_line` concern no cluster, or only the one that accounts for them. Not printed.
    Apart { last_line: usize },
    /// A line gives a setting the value that a server starts with, after all commands have run. It is not printed.
    Final(Setting),
    /// A command that is not followed may change `zookeeper.connect`. It is not printed.
    DoubtedConnect,
    /// The configuration of a ZooKeeper server has `forceSync`. It is not printed.
    StatesForceSync,
    /// A line decides facts, and could not be read.
    Unread(Hidden),
}

impl NoteKind {
    pub(crate) fn is_printed(self) -> bool {
        !matches!(
            self,
            Self::Apart { .. }
                | Self::Final(_)
                | Self::DoubtedConnect
                | Self::StatesForceSync
                | Self::Unread(Hidden::OfTransactions(_))
        )
    }
}

/// The facts that an unread line decides.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum Hidden {
    /// One setting of the brokers.
    One(Setting),
    /// Any setting of the brokers.
    Settings,
    /// One setting, or any, that a command may have changed, whatever other lines state about it.
    Edited(Option<Setting>),
    /// The settings that a container's own variables do not set.
    Defaults,
    /// `min.insync.replicas`, which has this value of a broker if the cluster was created before Kafka 4.1, and
    /// otherwise the controllers'. `has_version` says whether the version that runs today is known.
    BrokersMinIsr { value: u32, has_version: bool },
    /// A fact of `__transaction_state`, which matters only if a client uses transactions.
    OfTransactions(Fact),
    /// Facts that no `--set` can give, with the instruction that settles them.
    Facts(&'static [Fact], &'static str),
}

impl Hidden {
    /// The numbers and roles of the servers.
    pub(crate) const SERVERS: Self = Self::Facts(&[Fact::Nodes, Fact::Quorum], FILL_IN);
    /// The ZooKeeper servers that vote.
    pub(crate) const ENSEMBLE: Self = Self::Facts(&[Fact::Quorum], "Pass the zoo.cfg with which the servers run.");
    /// The role of a cluster next to a mirror whose own clusters are not among the files. It may be one of them.
    pub(crate) const UNMATCHED_MIRROR: Self = Self::Facts(
        &[Fact::Nodes],
        "Give the mirror the brokers' own addresses, or leave its file out; if it connects other clusters, pass --set \
         unread=assume.",
    );
    /// All that lies beyond a limit.
    pub(crate) const REST: Self = Self::Facts(&Fact::ALL, "Read the running cluster with --bootstrap-server.");
}

/// The sites, if racks are placeholders.
pub(crate) const RACKS: Hidden = Hidden::Facts(&[Fact::Sites], "Give the number of racks with --sites N.");

/// The instruction for a template.
pub(crate) const FILL_IN: &str = "Pass the file with that value filled in (`--cluster -` reads standard input).";

/// Returns whether a file's name says that it holds credentials, which decide nothing.
pub(crate) fn holds_secrets(name: &str) -> bool {
    let name = name.rsplit('/').next().unwrap_or(name).to_lowercase();
    ["vault", "secret", "credential", "password"].iter().any(|word| name.contains(word))
}

/// A cluster, the notes that its `assumptions` show as text, and the facts for its census.
pub(crate) type Assembled = (ImportedCluster, Vec<Note>, Evidence);

/// A line of a file.
#[derive(Clone, Copy)]
pub(crate) struct Place<'a> {
    pub(crate) file: &'a str,
    pub(crate) line: usize,
}

/// Errors, assumptions and warnings collected during an import.
#[derive(Clone, Debug, Default)]
pub(crate) struct Findings {
    pub(crate) errors: Vec<ImportError>,
    pub(crate) not_modelled: Vec<NotModelled>,
    pub(crate) not_simulated: Vec<NotSimulatedAt>,
    pub(crate) assumptions: Vec<Note>,
    pub(crate) refusals: Vec<ImportError>,
    /// Properties whose values are placeholders, each with its first occurrence.
    pub(crate) filled_in: Vec<(String, usize, String)>,
    pub(crate) evidence: Evidence,
}

impl Findings {
    /// Returns the cluster, or the errors if there are any.
    pub(crate) fn finish(
        self,
        topology: Topology,
        cluster: Cluster,
        answers: &Answers,
    ) -> Result<Assembled, Vec<ImportError>> {
        let filled_in = self.placeholder_remark();
        let Self { mut errors, not_modelled, not_simulated, assumptions: mut notes, refusals, evidence, .. } = self;
        notes.splice(0..0, filled_in);
        // `--sites` has answered these.
        let is_about_sites = |note: &Note| matches!(note.kind, NoteKind::Unread(Hidden::Facts([Fact::Sites], _)));
        notes.retain(|note| answers.sites == Sites::Rack || !is_about_sites(note));
        let assumptions = notes.iter().filter_map(Note::assumption).collect();
        errors.sort();

        // One template may produce the same error for many hosts.
        errors.dedup();
        let answers = answers.clone();
        let imported =
            ImportedCluster { topology, cluster, not_modelled, not_simulated, assumptions, refusals, answers };
        if errors.is_empty() { Ok((imported, notes, evidence)) } else { Err(errors) }
    }

    /// Adds the findings about the files of a cluster, and takes their evidence.
    pub(crate) fn merge(&mut self, other: Self) {
        self.errors.extend(other.errors);
        self.not_modelled.extend(other.not_modelled);
        self.not_simulated.extend(other.not_simulated);
        self.assumptions.extend(other.assumptions);
        self.refusals.extend(other.refusals);
        self.filled_in.extend(other.filled_in);
        self.evidence = other.evidence;
    }

    /// Adds the errors and assumptions of `other`.
    pub(crate) fn merge_errors_and_assumptions(&mut self, other: Self) {
        self.errors.extend(other.errors);
        self.assumptions.extend(other.assumptions);
    }

    /// Adds the findings about an optional mirror. Its errors become notes that it is skipped.
    pub(crate) fn merge_optional(&mut self, other: Self) {
        self.not_modelled.extend(other.not_modelled);
        self.not_simulated.extend(other.not_simulated);
        self.assumptions.extend(other.assumptions);
        for ImportError { file, line, message } in other.errors {
            self.assume(Place { file: &file, line }, format!("skipping this mirror: {message}"));
        }
    }

    pub(crate) fn error(&mut self, place: Place<'_>, message: impl Into<String>) {
        self.errors.push(ImportError { file: place.file.to_owned(), line: place.line, message: message.into() });
    }

    /// Records a problem that would stop Kafka from starting but does not affect the simulation.
    pub(crate) fn would_not_start(&mut self, place: Place<'_>, message: String) {
        self.refusals.push(ImportError { file: place.file.to_owned(), line: place.line, message });
    }

    pub(crate) fn invalid(&mut self, place: Place<'_>, option: &str, value: &str, expected: &str) {
        let hint = if value.contains('#') { "; a comment needs a line of its own" } else { "" };
        self.error(place, format!("`{option}`: `{value}` is not valid; expected {expected}{hint}"));
    }

    pub(crate) fn assume(&mut self, place: Place<'_>, text: impl Into<String>) {
        self.note(NoteKind::Assumed, place, text.into());
    }

    pub(crate) fn warn(&mut self, place: Place<'_>, text: String) {
        self.note(NoteKind::Warning, place, text);
    }

    pub(crate) fn note(&mut self, kind: NoteKind, place: Place<'_>, text: String) {
        self.assumptions.push(Note { kind, file: place.file.to_owned(), line: place.line, text });
    }

    /// Reports a line that decides facts and could not be read.
    pub(crate) fn unread(&mut self, place: Place<'_>, hidden: Hidden, problem: impl Into<String>) {
        self.note(NoteKind::Unread(hidden), place, problem.into());
    }

    /// Reports a field or a resource that the import does not reflect.
    pub(crate) fn not_imported(&mut self, place: Place<'_>, what: impl fmt::Display) {
        self.note(NoteKind::NotImported, place, what.to_string());
    }

    /// Reports a limit that leaves the import incomplete.
    pub(crate) fn limit(&mut self, place: Place<'_>, what: impl fmt::Display) {
        self.unread(place, Hidden::REST, limits::reached(what));
    }

    /// Returns `count`, or [`MAX_REPLICAS`] if it is larger, which is reported.
    pub(crate) fn replicas(&mut self, place: Place<'_>, count: usize) -> usize {
        if count > MAX_REPLICAS {
            self.limit(place, format_args!("only {MAX_REPLICAS} of {count} replicas are imported"));
        }
        count.min(MAX_REPLICAS)
    }

    /// Records an unsimulated setting that could change the result of a run.
    pub(crate) fn unsimulated(&mut self, place: Place<'_>, what: NotSimulated) {
        self.not_simulated.push(NotSimulatedAt { file: place.file.to_owned(), line: place.line, what });
    }

    /// Records a property whose value is a placeholder, so that its default applies.
    pub(crate) fn filled_in(&mut self, place: Place<'_>, key: &str) {
        let problem = format!("`{key}` is a placeholder");
        let deciding = Setting::OF_BROKERS.into_iter().find(|setting| setting.property() == key);
        let hidden = match key {
            "broker.rack" => Some(RACKS),
            "forceSync" => Some(Hidden::Facts(&[Fact::Quorum], FILL_IN)),
            "transaction.state.log.replication.factor" => Some(Hidden::OfTransactions(Fact::ReplicationFactor)),
            "transaction.state.log.min.isr" => Some(Hidden::OfTransactions(Fact::MinIsr)),
            _ => deciding.map(Hidden::One),
        };
        if let Some(Hidden::OfTransactions(_)) = hidden {
            self.list_placeholder(place, key);
        }
        if let Some(hidden) = hidden {
            if !self.assumptions.iter().any(|note| note.text == problem) {
                self.unread(place, hidden, problem);
            }
        } else {
            self.list_placeholder(place, key);
        }
    }

    fn list_placeholder(&mut self, place: Place<'_>, key: &str) {
        if !self.filled_in.iter().any(|(.., known)| known == key) {
            self.filled_in.push((place.file.to_owned(), place.line, key.to_owned()));
        }
    }

    /// Returns one remark that lists all placeholder properties.
    pub(crate) fn placeholder_remark(&self) -> Option<Note> {
        let (file, line, _) = self.filled_in.first()?;
        let names: Vec<String> = self.filled_in.iter().map(|(.., key)| format!("`{key}`")).collect();
        let rest = if names.len() == 1 {
            "is a placeholder; using its default"
        } else {
            "are placeholders; using their defaults"
        };
        let text = format!("{} {rest}", names.join(", "));
        Some(Note { kind: NoteKind::Assumed, file: file.clone(), line: *line, text })
    }

    /// Records the result of setting a property.
    pub(crate) fn applied<'n>(
        &mut self,
        place: Place<'_>,
        result: Result<(), OptionError>,
        key: &str,
        value: &str,
        names: impl IntoIterator<Item = &'n str>,
    ) {
        match result {
            Ok(()) => {}
            Err(OptionError::Invalid { value, expected, .. }) => self.invalid(place, key, &value, &expected),
            Err(OptionError::NotModelled(_)) => {
                if let Some(what) = not_simulated(key, value) {
                    self.unsimulated(place, what);
                }
                // Suggest only likely typos. Most unknown properties are real ones that are not simulated.
                let near = nearest(key, names).filter(|name| strsim::damerau_levenshtein(name, key) <= 2);
                let file = place.file.to_owned();
                let option = key.to_owned();
                self.not_modelled.push(NotModelled {
                    file,
                    line: place.line,
                    option,
                    nearest: near.map(str::to_owned),
                });
            }
        }
    }
}
