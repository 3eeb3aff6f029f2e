//! Remarks about imported files, most important first.

use std::collections::{BTreeMap, BTreeSet};

use faultline_scenario::cluster::FIXED;
use faultline_scenario::limits;
use faultline_scenario::units::show_span;

use super::scenario::{BROKER_START_UP, MAX_PARTITIONS};
use super::{Assumption, Findings, ImportError, ImportedCluster, NotModelled, NotSimulatedAt};

/// Properties that normally differ between brokers.
const OWN: &[&str] = &["broker.id", "broker.rack", "log.dirs"];
/// Start of the remark that lists harmless unknown options.
const IGNORED: &str = "Ignored (not simulated): ";
/// Start of the text of an [`Assumption`] about a field or a resource that the import does not reflect.
pub(super) const NOT_IMPORTED: &str = "not imported: ";
/// Maximum number of such remarks in a short report.
const MAX_NOT_IMPORTED: usize = 10;
/// Prefix of the remarks beyond that number.
const ALSO_NOT_IMPORTED: &str = "also not imported: ";
/// Start of a warning about a line that does not reach the process that would read it.
pub(super) const NO_EFFECT: &str = "no effect";
/// Remark on the expectations that the importer adds.
const DEFAULT_CHECKS: &str = "Default health checks (not from your files): `expect` requires one active controller and \
                              all brokers registered, before and after the faults. Add your own SLOs there.";

/// Whether a remark does not affect the result of a run, so that a short report may omit it.
pub fn is_detail(remark: &str) -> bool {
    remark.starts_with(IGNORED) || remark.starts_with(ALSO_NOT_IMPORTED) || remark == DEFAULT_CHECKS
}

/// Returns the detail that lists every name, where a remark has only the first few.
pub(super) fn also_not_imported(what: &str, names: &[String]) -> String {
    format!("{ALSO_NOT_IMPORTED}{what}: {}", names.join(", "))
}

impl Findings {
    /// Like [`Findings::remarks`], with what was not imported and with the placeholders.
    pub(super) fn remarks_with_omissions(mut self) -> Vec<String> {
        self.assumptions.extend(self.placeholder_remark());
        let (first, further) = not_imported(&self.assumptions);
        [first, self.remarks(), further].concat()
    }

    /// Returns the remarks about files of clients or of MirrorMaker, one line each.
    pub(super) fn remarks(&self) -> Vec<String> {
        let mut remarks = likely_typos(&self.not_modelled);
        remarks.extend(not_simulated(&self.not_simulated));
        remarks.extend(assumed(&self.assumptions));
        remarks.extend(ignored(&self.not_modelled, &self.not_simulated));
        remarks
    }
}

impl ImportedCluster {
    /// Returns one line for each thing that the user should know: errors that would stop Kafka, likely typos,
    /// unsimulated features, differences between brokers, assumptions, and finally the details (see [`is_detail`]).
    pub fn remarks(&self) -> Vec<String> {
        self.remarks_for(false)
    }

    /// Like [`ImportedCluster::remarks`]. If `has_topics`, real topics replace the assumed ones.
    pub(super) fn remarks_for(&self, has_topics: bool) -> Vec<String> {
        let mut remarks = self.refused();
        remarks.extend(likely_typos(&self.not_modelled));
        remarks.extend(not_simulated(&self.not_simulated));
        let (first, further) = not_imported(&self.assumptions);
        remarks.extend(first);
        remarks.extend(self.similar_racks_remark());
        remarks.extend(self.differences());
        remarks.extend(assumed(&self.assumptions));
        if !has_topics {
            remarks.extend(self.fewer_partitions());
            remarks.extend(self.single_replicas());
            remarks.extend(self.raised_replication_factor());
        }
        remarks.extend(self.start_up());
        remarks.extend(self.without_defects());
        remarks.push(DEFAULT_CHECKS.to_owned());
        remarks.extend(further);
        remarks.extend(ignored(&self.not_modelled, &self.not_simulated));
        remarks
    }

    fn refused(&self) -> Vec<String> {
        let mut by_cause: BTreeMap<&str, BTreeSet<&ImportError>> = BTreeMap::new();
        self.refusals.iter().for_each(|refusal| _ = by_cause.entry(&refusal.message).or_default().insert(refusal));
        let format_remark = |same: &BTreeSet<&ImportError>| {
            let more = if same.len() > 1 { format!(" ({} places in all)", same.len()) } else { String::new() };
            Some(format!("Kafka would not start with this: {}{more}", same.first()?))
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

    fn differences(&self) -> Vec<String> {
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
        differing.map(format_remark).collect()
    }

    fn fewer_partitions(&self) -> Option<String> {
        let partitions = self.cluster.kafka.brokers.first()?.config.num_partitions;
        (partitions > MAX_PARTITIONS).then(|| {
            format!(
                "assumed: {MAX_PARTITIONS} partitions per topic, although `num.partitions` is {partitions} (change with \
                 --partitions)"
            )
        })
    }

    /// Reports that topics are assumed to have one replica. Operators who leave the default at 1 usually create topics
    /// with more.
    fn single_replicas(&self) -> Option<String> {
        let is_default = self.answers.replication_factor.is_none() && self.replication_factor() == 1;
        let text =
            "assumed: topics have one replica, from `default.replication.factor` (change with --replication-factor)";
        (is_default && self.cluster.kafka.brokers.len() > 1).then(|| text.to_owned())
    }

    fn raised_replication_factor(&self) -> Option<String> {
        let config = &self.cluster.kafka.brokers.first()?.config;
        let factor = u32::from(self.replication_factor());
        let is_raised = self.answers.replication_factor.is_none() && factor > config.default_replication_factor;
        is_raised.then(|| {
            format!("assumed: topics have {factor} replicas, to match `min.insync.replicas` (change with --replication-factor)")
        })
    }

    fn start_up(&self) -> Option<String> {
        let (low, high) = (show_span(BROKER_START_UP.0), show_span(BROKER_START_UP.1));
        let text =
            format!("assumed: a restarted broker takes {low} to {high} to start (change with --broker-start-up)");
        self.answers.broker_start_up.is_none().then_some(text)
    }

    /// Reports that the idealised version is assumed. It has no known bugs, so it does better than any real version.
    fn without_defects(&self) -> Option<String> {
        let (kafka, zookeeper) = (&self.cluster.kafka.version, &self.cluster.zookeeper.version);
        let has_zookeeper = self.cluster.kafka.quorum.is_none();
        let (what, flags) = match (kafka == FIXED, zookeeper == FIXED && has_zookeeper) {
            _ if self.answers.kafka.is_some() || self.answers.zookeeper.is_some() => return None,
            (true, true) => ("Kafka and ZooKeeper", "--kafka-version and --zookeeper-version"),
            (true, false) => ("Kafka", "--kafka-version"),
            (false, true) => ("ZooKeeper", "--zookeeper-version"),
            (false, false) => return None,
        };
        Some(format!("assumed: idealised {what} with no known bugs (change with {flags})"))
    }
}

fn likely_typos(not_modelled: &[NotModelled]) -> Vec<String> {
    let likely_typos = not_modelled.iter().filter(|found| found.nearest.is_some());
    dedup_by_subject(likely_typos, |slip| (&slip.option, &slip.file))
        .map(|(slip, more)| format!("{slip}{more}"))
        .collect()
}

fn not_simulated(all: &[NotSimulatedAt]) -> Vec<String> {
    let line = |(found, more): (&NotSimulatedAt, String)| {
        format!("not simulated: {}:{}: {}{more}", found.file, found.line, found.what)
    };
    dedup_by_subject(all.iter(), |found| (&found.what.setting, &found.file)).map(line).collect()
}

/// Returns the lines about what was not imported, as (lines for a short report, remaining lines).
fn not_imported(all: &[Assumption]) -> (Vec<String>, Vec<String>) {
    let found = all.iter().filter_map(|it| Some((it, it.text.strip_prefix(NOT_IMPORTED)?)));
    // A field that several resources have is reported once, with the number of its other places.
    let mut places: BTreeMap<&str, BTreeSet<(&str, usize)>> = BTreeMap::new();
    let mut firsts = Vec::new();
    for (it, what) in found {
        let places = places.entry(what).or_default();
        firsts.extend(places.is_empty().then_some((it, what)));
        places.insert((&it.file, it.line));
    }
    let lines = firsts.into_iter().enumerate().map(|(index, (Assumption { file, line, .. }, what))| {
        let label = if index < MAX_NOT_IMPORTED { NOT_IMPORTED } else { ALSO_NOT_IMPORTED };
        let more = Some(places[what].len()).filter(|count| *count > 1).map(|count| format!(" ({count} places in all)"));
        format!("{label}{file}:{line}: {what}{}", more.unwrap_or_default())
    });
    let mut first: Vec<String> = lines.collect();
    let further = first.split_off(first.len().min(MAX_NOT_IMPORTED));
    if !further.is_empty() {
        first.push(format!("{NOT_IMPORTED}{} more (`sim import` and `sim run --verbose` list them)", further.len()));
    }
    (first, further)
}

fn assumed(all: &[Assumption]) -> Vec<String> {
    let all = all.iter().filter(|assumption| !assumption.text.starts_with(NOT_IMPORTED));
    let lines = dedup_by_subject(all, |assumption| (&assumption.text, &assumption.file));
    let is_warning = |text: &str| [limits::LIMIT_PREFIX, NO_EFFECT].iter().any(|start| text.starts_with(start));
    let label = |assumption: &Assumption| if is_warning(&assumption.text) { "warning" } else { "assumed" };
    lines.map(|(assumption, more)| format!("{}: {assumption}{more}", label(assumption))).collect()
}

/// Keeps the first finding on each subject, with a note on how many other files have the same one. `key` returns a
/// finding's subject and file.
fn dedup_by_subject<'a, T: 'a>(
    findings: impl Iterator<Item = &'a T>,
    key: impl Fn(&'a T) -> (&'a String, &'a String),
) -> impl Iterator<Item = (&'a T, String)> {
    let mut groups: Vec<(&T, BTreeSet<&String>)> = Vec::new();
    for finding in findings {
        let (subject, file) = key(finding);
        match groups.iter_mut().find(|(first, _)| key(first).0 == subject) {
            Some((_, files)) => _ = files.insert(file),
            None => groups.push((finding, BTreeSet::from([file]))),
        }
    }
    groups.into_iter().map(|(first, files)| (first, and_more(files.len())))
}

/// Lists the unknown options that are neither likely typos nor able to change the result.
fn ignored(not_modelled: &[NotModelled], not_simulated: &[NotSimulatedAt]) -> Option<String> {
    let mut seen: BTreeSet<&str> = not_simulated.iter().map(|found| found.what.setting.as_str()).collect();
    let options = not_modelled.iter().filter(|found| found.nearest.is_none()).map(|found| found.option.as_str());
    let options: Vec<&str> = options.filter(|option| seen.insert(option)).collect();
    (!options.is_empty()).then(|| format!("{IGNORED}{}", options.join(", ")))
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
