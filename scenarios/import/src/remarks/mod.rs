//! Remarks about imported files, most important first.
//!
//! The readers collect [`findings`], which this module orders, deduplicates and formats. [`summary`] describes the
//! imported topology, and [`escape`] makes names from the user's files safe to print.

pub(crate) mod escape;
pub(crate) mod findings;
pub(crate) mod summary;

use std::collections::{BTreeMap, BTreeSet};
use std::fmt;

use faultline_scenario::census::Unread;
use faultline_scenario::cluster::FIXED;
use faultline_scenario::limits::LIMIT_PREFIX;
use faultline_scenario::units::show_span;
use faultline_scenario::{NotSimulated, placement};

use self::RemarkKind::{Detail, Notice};
use super::{Findings, ImportError, ImportedCluster, NotModelled, NotSimulatedAt, Note, NoteKind, escape_controls};
use crate::assemble::scenario::{BROKER_START_UP, MAX_PARTITIONS};
use crate::census::factor::CHANGE_FACTOR;

/// Properties that normally differ between brokers.
const OWN: &[&str] = &["broker.id", "broker.rack", "log.dirs"];
/// Start of the remark that lists harmless unknown options.
pub(super) const IGNORED: &str = "Ignored (not simulated): ";
/// Start of a remark about an ignored setting that could change the result of a run.
const NOT_SIMULATED: &str = "not simulated: ";
/// Start of a remark about a field or a resource that the import does not reflect.
pub(super) const NOT_IMPORTED: &str = "not imported: ";
/// Start of a remark about a line that decides facts and could not be read.
pub(super) const UNREAD: &str = "unread: ";
/// Maximum number of remarks on what is not imported, in a short report.
const MAX_NOT_IMPORTED: usize = 10;
/// Prefix of the remarks beyond that number.
pub(super) const ALSO_NOT_IMPORTED: &str = "also not imported: ";
/// Start of the remark on the expectations that the importer adds.
pub(super) const DEFAULT_CHECKS: &str = "Default health checks (not from your files): ";

/// One line about the imported files.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub struct Remark {
    /// Its kind.
    pub kind: RemarkKind,
    label: &'static str,
    file: Option<String>,
    line: Option<usize>,
    text: String,
}

/// The kinds of remark that reports treat differently.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub enum RemarkKind {
    /// A summary or a warning.
    Notice,
    /// A value that the files do not specify.
    Assumption,
    /// It does not affect the result of a run, so a short report may omit it.
    Detail,
}

impl Remark {
    fn new(kind: RemarkKind, label: &'static str, text: String) -> Self {
        Self { kind, label, file: None, line: None, text }
    }

    /// Creates a summary or a warning.
    pub fn notice(text: String) -> Self {
        Self::new(Notice, "", text)
    }

    /// Creates a remark that a short report may omit.
    pub(crate) fn detail(text: String) -> Self {
        Self::new(Detail, "", text)
    }

    /// Creates the remark on an unread part of the input.
    pub(crate) fn unread(unread: &Unread) -> Self {
        Self::new(Notice, UNREAD, unread.to_string())
    }

    /// Creates an assumption.
    pub fn assumed(text: String) -> Self {
        Self::new(RemarkKind::Assumption, "assumed: ", text)
    }

    /// Creates an assumption from the sentence of a census's guess.
    pub fn of_guess(sentence: &str) -> Self {
        let mut rest = sentence.trim_end_matches('.').chars();
        Self::assumed(rest.next().map(|first| first.to_ascii_lowercase()).into_iter().chain(rest).collect())
    }

    /// Returns whether it reports that a property has no effect on runs.
    pub(crate) fn calls_ignored(&self, setting: &NotSimulated) -> bool {
        self.label == NOT_SIMULATED && self.text.starts_with(&setting.to_string())
    }

    /// Removes properties from the list of harmless ignored ones, if it is that list.
    pub(crate) fn unlist_ignored(&mut self, applies: impl Fn(&str) -> bool) {
        if self.label == IGNORED {
            self.text = Vec::from_iter(self.text.split(", ").filter(|name| !applies(name))).join(", ");
        }
    }

    pub(crate) fn is_empty(&self) -> bool {
        self.text.is_empty()
    }

    fn at(self, file: &str, line: usize) -> Self {
        Self { file: Some(file.to_owned()), line: Some(line), ..self }
    }

    /// Drops the line number if the remark is about one of `files`.
    pub fn omit_line_in(&mut self, files: &[String]) {
        if self.file.as_ref().is_some_and(|file| files.contains(file)) {
            self.line = None;
        }
    }

    /// Returns whether it points out something in a file, such as a misspelt property.
    pub fn is_warning(&self) -> bool {
        self.kind == Notice && self.file.is_some()
    }

    /// Formats each remark.
    pub fn lines(remarks: &[Self]) -> Vec<String> {
        remarks.iter().map(Self::to_string).collect()
    }
}

impl fmt::Display for Remark {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        let (label, text) = (self.label, escape_controls(&self.text));
        match (self.file.as_deref().map(escape_controls), self.line) {
            (Some(file), Some(line)) => write!(f, "{label}{file}:{line}: {text}"),
            (Some(file), None) => write!(f, "{label}{file}: {text}"),
            (None, _) => write!(f, "{label}{text}"),
        }
    }
}

/// Returns the detail that lists every name, where a remark has only the first few.
pub(super) fn also_not_imported(what: &str, names: &[String]) -> Remark {
    Remark::new(Detail, ALSO_NOT_IMPORTED, format!("{what}: {}", names.join(", ")))
}

impl Findings {
    /// Like [`Findings::remarks`], with what was not imported and with the placeholders.
    pub(super) fn remarks_with_omissions(mut self) -> Vec<Remark> {
        self.assumptions.extend(self.placeholder_remark());
        let (first, further) = not_imported(&self.assumptions);
        [first, self.remarks(), further].concat()
    }

    /// Returns the remarks about files of clients or of MirrorMaker, one line each.
    pub(super) fn remarks(&self) -> Vec<Remark> {
        let mut remarks = likely_typos(&self.not_modelled);
        remarks.extend(not_simulated(&self.not_simulated));
        remarks.extend(assumed(&self.assumptions));
        remarks.extend(ignored(&self.not_modelled, &self.not_simulated));
        remarks
    }
}

impl ImportedCluster {
    /// Like [`ImportedCluster::remarks`]. If `has_topics`, real topics replace the assumed ones.
    pub(super) fn remarks_for(&self, notes: &[Note], has_topics: bool) -> Vec<Remark> {
        let mut remarks = self.refused();
        remarks.extend(likely_typos(&self.not_modelled));
        remarks.extend(not_simulated(&self.not_simulated));
        let (first, further) = not_imported(notes);
        remarks.extend(first);
        remarks.extend(self.similar_racks_remark().map(Remark::notice));
        remarks.extend(self.differences());
        remarks.extend(assumed(notes));
        if !has_topics {
            remarks.extend(self.fewer_partitions().map(Remark::assumed));
            remarks.extend(self.single_replicas().map(Remark::assumed));
            remarks.extend(self.raised_replication_factor().map(Remark::assumed));
        }

        remarks.extend(self.start_up().map(Remark::assumed));
        remarks.extend(self.without_defects().map(Remark::assumed));
        let checks = "one controller is active and all brokers are registered, before and after the faults.";
        remarks.push(Remark::new(Detail, "", format!("{DEFAULT_CHECKS}{checks}")));
        remarks.extend(further);
        remarks.extend(ignored(&self.not_modelled, &self.not_simulated));
        remarks
    }

    /// Reports each reason for which Kafka would not start, at its first place.
    fn refused(&self) -> Vec<Remark> {
        let mut by_cause: BTreeMap<&str, BTreeSet<&ImportError>> = BTreeMap::new();
        for refusal in &self.refusals {
            by_cause.entry(&refusal.message).or_default().insert(refusal);
        }
        let format_remark = |same: &BTreeSet<&ImportError>| {
            let more = if same.len() > 1 { format!(" ({} places in all)", same.len()) } else { String::new() };
            let ImportError { file, line, message } = same.first()?;
            Some(Remark::new(Notice, "Kafka would not start with this: ", format!("{message}{more}")).at(file, *line))
        };
        by_cause.values().filter_map(format_remark).collect()
    }

    /// Reports rack names that differ only in case or surrounding punctuation. Kafka compares them exactly.
    fn similar_racks_remark(&self) -> Option<String> {
        let racks =
            self.cluster.kafka.brokers.iter().filter_map(|broker| Some(broker.config.rack.as_ref()?.0.as_str()));
        let racks: BTreeSet<&str> = racks.collect();
        let plain = |rack: &str| rack.trim_matches(|c: char| !c.is_alphanumeric()).to_lowercase();
        let mut pairs = racks.iter().flat_map(|a| racks.iter().map(move |b| (a, b)));
        let (a, b) = pairs.find(|(a, b)| a < b && plain(a) == plain(b))?;
        Some(format!("`broker.rack`: `{a}` and `{b}` are two racks for Kafka; did you mean one?"))
    }

    /// Reports the properties in which brokers differ, except those that normally do.
    fn differences(&self) -> Vec<Remark> {
        let mut values: BTreeMap<&str, BTreeMap<String, Vec<String>>> = BTreeMap::new();
        for broker in &self.cluster.kafka.brokers {
            for (option, value) in broker.config.values() {
                values.entry(option).or_default().entry(value).or_default().push(broker.id.to_string());
            }
        }

        let differing = values.into_iter().filter(|(option, values)| values.len() > 1 && !OWN.contains(option));
        let format_remark = |(option, values): (&str, BTreeMap<String, Vec<String>>)| {
            let values: Vec<String> =
                values.iter().map(|(value, ids)| format!("{} on broker {}", shown(value), ids.join(", "))).collect();
            format!("brokers differ in `{option}`: {}", values.join("; "))
        };
        differing.map(format_remark).map(Remark::notice).collect()
    }

    fn fewer_partitions(&self) -> Option<String> {
        let partitions = self.cluster.kafka.brokers.first()?.config.num_partitions;
        if partitions <= MAX_PARTITIONS {
            return None;
        }
        Some(format!(
            "{MAX_PARTITIONS} partitions per topic, although `num.partitions` is {partitions} (change with \
                 --partitions)"
        ))
    }

    /// Reports that topics are assumed to have one replica. Operators who leave the default at 1 usually create topics
    /// with more.
    fn single_replicas(&self) -> Option<String> {
        let is_default = self.answers.replication_factor.is_none() && self.replication_factor() == 1;
        let is_default = is_default && placement::default(&self.cluster.kafka, placement::DEFAULT).is_none();
        let text = format!("topics have one replica, from `default.replication.factor` {CHANGE_FACTOR}");
        if is_default && self.cluster.kafka.brokers.len() > 1 { Some(text) } else { None }
    }

    fn raised_replication_factor(&self) -> Option<String> {
        let config = &self.cluster.kafka.brokers.first()?.config;
        let factor = u32::from(self.replication_factor());
        let is_raised = self.answers.replication_factor.is_none() && factor > config.default_replication_factor;
        if !is_raised {
            return None;
        }
        Some(format!("topics have {factor} replicas, to match `min.insync.replicas` {CHANGE_FACTOR}"))
    }

    fn start_up(&self) -> Option<String> {
        let (low, high) = (show_span(BROKER_START_UP.0), show_span(BROKER_START_UP.1));
        let text = format!("a restarted broker takes {low} to {high} to start (change with --broker-start-up)");
        self.answers.broker_start_up.is_none().then_some(text)
    }

    /// Reports that the idealised version is assumed. It has no known bugs, so it does better than any real version.
    fn without_defects(&self) -> Option<String> {
        let kafka = &self.cluster.kafka.version;
        let zookeeper = &self.cluster.zookeeper.version;
        let has_zookeeper = self.cluster.kafka.quorum.is_none();
        let (what, flags) = match (kafka == FIXED, zookeeper == FIXED && has_zookeeper) {
            _ if self.answers.kafka.is_some() || self.answers.zookeeper.is_some() => return None,
            (true, true) => ("Kafka and ZooKeeper", "--kafka-version and --zookeeper-version"),
            (true, false) => ("Kafka", "--kafka-version"),
            (false, true) => ("ZooKeeper", "--zookeeper-version"),
            (false, false) => return None,
        };
        Some(format!(
            "idealised {what} with no known bugs, since no release could be read from the files (change with {flags})"
        ))
    }
}

fn likely_typos(not_modelled: &[NotModelled]) -> Vec<Remark> {
    let likely_typos = not_modelled.iter().filter(|found| found.nearest.is_some());
    dedup_by_subject(likely_typos, |typo| (&typo.option, &typo.file))
        .map(|(typo, more)| Remark::notice(typo.text() + &more).at(&typo.file, typo.line))
        .collect()
}

fn not_simulated(all: &[NotSimulatedAt]) -> Vec<Remark> {
    let line = |(found, more): (&NotSimulatedAt, String)| {
        Remark::new(Notice, NOT_SIMULATED, format!("{}{more}", found.what)).at(&found.file, found.line)
    };
    dedup_by_subject(all.iter(), |found| (&found.what.setting, &found.file)).map(line).collect()
}

/// Returns the lines about what was not imported, as (lines for a short report, remaining lines).
fn not_imported(all: &[Note]) -> (Vec<Remark>, Vec<Remark>) {
    // A field that several resources have is reported once, with the number of its other places.
    let mut places: BTreeMap<&str, BTreeSet<(&str, usize)>> = BTreeMap::new();
    let mut firsts = Vec::new();
    for note in all.iter().filter(|note| note.kind == NoteKind::NotImported) {
        let places = places.entry(&note.text).or_default();
        if places.is_empty() {
            firsts.push(note);
        }
        places.insert((&note.file, note.line));
    }

    let mut first = Vec::with_capacity(firsts.len());
    for (index, Note { file, line, text, .. }) in firsts.into_iter().enumerate() {
        let (kind, label) = if index < MAX_NOT_IMPORTED { (Notice, NOT_IMPORTED) } else { (Detail, ALSO_NOT_IMPORTED) };
        let count = places[&**text].len();
        let more = if count > 1 { format!(" ({count} places in all)") } else { String::new() };
        first.push(Remark::new(kind, label, format!("{text}{more}")).at(file, *line));
    }

    let further = first.split_off(first.len().min(MAX_NOT_IMPORTED));
    if !further.is_empty() {
        let text = format!("{} more (`sim import` and `sim run --verbose` list them)", further.len());
        first.push(Remark::new(Notice, NOT_IMPORTED, text));
    }
    (first, further)
}

fn assumed(all: &[Note]) -> Vec<Remark> {
    let all = all.iter().filter(|note| note.kind.is_printed() && note.kind != NoteKind::NotImported);
    let remark = |(Note { kind, file, line, text }, more): (&Note, String)| match kind {
        _ if matches!(kind, NoteKind::Warning | NoteKind::Misplaced) || text.starts_with(LIMIT_PREFIX) => {
            Remark::new(Notice, "warning: ", format!("{text}{more}")).at(file, *line)
        }
        NoteKind::Unread(_) => Remark::new(Notice, UNREAD, format!("{text}{more}")).at(file, *line),
        _ => Remark::assumed(format!("{text}{more}")).at(file, *line),
    };
    dedup_by_subject(all, |note| (&note.text, &note.file)).map(remark).collect()
}

/// Keeps the first finding on each subject, with a note on how many other files have the same one. `key` returns a
/// finding's subject and file.
fn dedup_by_subject<'a, T: 'a>(
    findings: impl Iterator<Item = &'a T>,
    key: impl Fn(&'a T) -> (&'a String, &'a String),
) -> impl Iterator<Item = (&'a T, String)> {
    let mut groups: Vec<(&T, BTreeSet<&String>)> = Vec::new();
    let mut positions = BTreeMap::new();
    for finding in findings {
        let (subject, file) = key(finding);
        let position = *positions.entry(subject).or_insert(groups.len());
        match groups.get_mut(position) {
            Some((_, files)) => _ = files.insert(file),
            None => groups.push((finding, BTreeSet::from([file]))),
        }
    }
    groups.into_iter().map(|(first, files)| (first, and_more(files.len())))
}

/// Lists the unknown options that are neither likely typos nor able to change the result.
fn ignored(not_modelled: &[NotModelled], not_simulated: &[NotSimulatedAt]) -> Option<Remark> {
    let mut seen: BTreeSet<&str> = not_simulated.iter().map(|found| found.what.setting.as_str()).collect();
    let options = not_modelled.iter().filter(|found| found.nearest.is_none()).map(|found| found.option.as_str());
    let options: Vec<&str> = options.filter(|option| seen.insert(option)).collect();
    if options.is_empty() { None } else { Some(Remark::new(Detail, IGNORED, options.join(", "))) }
}

fn shown(value: &str) -> &str {
    if value.is_empty() { "unset" } else { value }
}

fn and_more(count: usize) -> String {
    match count {
        0 | 1 => String::new(),
        2 => " (and in another file)".to_owned(),
        _ => format!(" (and in {} other files)", count - 1),
    }
}

#[test]
fn only_the_listed_files_lose_their_line_numbers() {
    let lines = ["broker 12", "old broker 12"].map(|file| {
        let mut remark = Remark::assumed("the rack is `broker 1:30: a`".to_owned()).at(file, 3);
        remark.omit_line_in(&["broker 12".to_owned()]);
        remark.to_string()
    });
    assert_eq!(lines[0], "assumed: broker 12: the rack is `broker 1:30: a`");
    assert_eq!(lines[1], "assumed: old broker 12:3: the rack is `broker 1:30: a`");
}

#[test]
fn a_name_at_the_start_of_an_assumption_does_not_change_its_kind() {
    let mut findings = Findings::default();
    findings.assume(super::Place { file: "hosts", line: 1 }, "no effect.yml is read too");
    assert_eq!(Remark::lines(&findings.remarks()), ["assumed: hosts:1: no effect.yml is read too"]);
}
