//! The options that settle all unread parts of an input at once.
//!
//! A report names only the parts that decide its verdict now. These options also cover those that may decide it once
//! the others have values. They never go beyond the remedies of the parts, so a part that needs other input stays open.

use std::collections::BTreeMap;

use faultline_audit_core::maintenance::UnreadTimer;
use faultline_audit_core::unread::extreme;
use faultline_scenario::Scenario;
use faultline_scenario::census::{ACKS, ASSUME, Census, Fact, REPLICATION_FACTOR, UNREAD, Unread};
use faultline_scenario::cluster::Kafka;
use faultline_scenario::not_simulated::first_few;
use faultline_types::kafka::dynamic_config::Properties;

use super::report::{Cluster, Report};
use super::unread;

/// The label of the command under "What next".
pub const SETTLE_ALL: &str = "settle all";

const VERSION: &str = "--kafka-version";
const SITES: &str = "--sites";
const BROKERS: &str = "--brokers";
const EXCLUDE: &str = "--exclude";
const NUMBER: &str = "<N>";
/// The phrase in the problem of a line that creates a topic, as opposed to one that configures brokers.
const OF_TOPIC: &str = " for a topic";
/// Phrases of the remedies that a further file with a listing of topics fulfils. Others ask to replace a listing.
const ADD_LISTING: [&str; 2] = ["`kafka-topics --describe`, or --exclude", "also pass the output of `kafka-topics"];

/// The unread parts of an input, from which a command is built.
#[derive(Clone, Debug, Default)]
pub struct Settlement {
    parts: Vec<Unread>,
    /// The values of `--set` that belong to no part, by their keys.
    settings: BTreeMap<String, String>,
    needs_version: bool,
}

/// Options for the command line. A value in angle brackets is a placeholder.
#[derive(Debug, Default)]
pub struct Options {
    /// Each flag with its value.
    pub flags: Vec<(&'static str, String)>,
    /// Clauses on what the user must fill in or check.
    pub notes: Vec<String>,
}

/// The way in which an option settles a part.
#[derive(Clone, Copy, PartialEq, Eq)]
enum Way {
    /// The user gives the values at its place.
    Unknown,
    /// Its line applies with the value that it states.
    Stated,
    Version,
    Factor,
    Sites,
    Brokers,
    Listing,
    Exclude,
    Assume,
    /// It needs other input, or a change to the cluster.
    Open,
}

impl Way {
    /// Chooses among the options that a part's remedy offers. A scenario file stores that remedy only as text, and
    /// accepts no flag about files.
    fn of(part: &Unread, has_files: bool) -> Self {
        let offers = |text: &str| part.remedy.contains(text);
        let is_bounded = part.facts.is_empty() && part.is_open();
        if is_bounded && part.remedy.is_empty() {
            Self::Unknown
        } else if has_files && offers(VERSION) {
            Self::Version
        } else if is_bounded && offers("--replication-factor") {
            Self::Factor
        } else if is_bounded && part.worst.is_empty() && !part.problem.contains(OF_TOPIC) {
            // Another line may override it, and a verdict must not improve on a guess.
            Self::Unknown
        } else if is_bounded {
            Self::Stated
        } else if has_files && offers(SITES) {
            Self::Sites
        } else if has_files && offers(BROKERS) {
            Self::Brokers
        } else if has_files && ADD_LISTING.into_iter().any(offers) {
            Self::Listing
        } else if offers(&format!("{UNREAD}={ASSUME}")) {
            Self::Assume
        } else if has_files && offers(EXCLUDE) {
            Self::Exclude
        } else {
            Self::Open
        }
    }
}

impl Settlement {
    /// Collects the parts that keep a campaign from passing, which are all that the user has not accepted.
    pub fn of_campaign(scenario: &Scenario, censuses: &[Census]) -> Self {
        let mut settlement = Self::default();
        for (id, census) in scenario.cluster_ids().zip(censuses).filter(|(_, census)| !census.assumes_unread) {
            let mut parts = census.all_unread(&scenario.seen_from(id));
            // A mirror that was not read at all changes nothing in the cluster that it would copy.
            if !scenario.mirrors.iter().any(|mirror| mirror.from == id) {
                parts.retain(|part| !part.facts.contains(&Fact::Mirrored));
            }
            settlement.parts.extend(parts);
        }
        let is_accepted = censuses.iter().any(|census| census.assumes_unread);
        for topic in scenario.unusable_topics().into_iter().filter(|_| !is_accepted) {
            let unread = Unread::new(&scenario.name, topic.problem, format!("Set {} on every broker.", topic.fix));
            settlement.parts.push(unread.hiding([Fact::ReplicationFactor]));
        }
        settlement
    }

    /// Returns the unread parts.
    pub fn parts(&self) -> &[Unread] {
        &self.parts
    }

    pub(super) fn add(&mut self, parts: impl IntoIterator<Item = Unread>) {
        for part in parts {
            if !self.parts.contains(&part) {
                self.parts.push(part);
            }
        }
    }

    pub(super) const fn add_version(&mut self) {
        self.needs_version = true;
    }

    pub(super) fn add_timer(&mut self, timer: &UnreadTimer, kafka: &Kafka) {
        for flag in timer.flags(kafka) {
            let Some((key, form)) = flag.trim_start_matches("--set ").split_once('=') else { continue };
            let other = if timer.depends_on_version() { "|0s" } else { "" };
            self.settings.insert(key.to_owned(), format!("<{form}{other}>"));
        }
    }

    /// Adds the parts that withhold a cluster's audit, and those that may do so next.
    pub(super) fn add_audit(&mut self, cluster: &Cluster) {
        if cluster.unread.is_empty() {
            return;
        }
        let (scenario, census) = (&cluster.subject.scenario, &cluster.subject.census);
        if unread::has_assumed_weak_acks(scenario, census) {
            self.settings.insert(ACKS.to_owned(), "<all|1>".to_owned());
        }

        let unbounded = cluster.unread.iter().filter(|part| !part.facts.is_empty());
        self.add(unbounded.cloned().chain(unread::open_settings(census)));
    }

    /// Returns the options, or `None` if no part has any. `has_files` says whether the command names a cluster's files.
    pub fn options(&self, has_files: bool) -> Option<Options> {
        let mut ways = Vec::from_iter(self.parts.iter().map(|part| (Way::of(part, has_files), part)));
        // That option accepts every part, so it would hide those that need other input.
        if ways.iter().any(|(way, _)| *way == Way::Open) {
            for (way, _) in ways.iter_mut().filter(|(way, _)| *way == Way::Assume) {
                *way = Way::Open;
            }
        }
        let of = |wanted: Way| ways.iter().filter(move |(way, _)| *way == wanted).map(|(_, part)| *part);
        let has = |way: Way| of(way).next().is_some();

        // From Kafka 4.1 on, a harmful value may still apply, depending on the age of the cluster.
        let stated = || of(Way::Stated).chain(of(Way::Version).filter(|part| !part.worst.is_empty()));
        let mut settings = self.settings.clone();
        settings.extend(stated_fills(stated()));
        settings.extend(of(Way::Unknown).flat_map(unknown_fills));
        if has(Way::Factor) {
            settings.insert(REPLICATION_FACTOR.to_owned(), NUMBER.to_owned());
        }
        if has(Way::Assume) {
            settings.insert(UNREAD.to_owned(), ASSUME.to_owned());
        }

        let mut flags = Vec::new();
        for (is_needed, flag, value) in [
            (has(Way::Listing), "--cluster", "<LISTING>"),
            (has(Way::Version) || self.needs_version && has_files, VERSION, "<VERSION>"),
            (has(Way::Sites), SITES, NUMBER),
            (has(Way::Brokers), BROKERS, NUMBER),
        ] {
            if is_needed {
                flags.push((flag, value.to_owned()));
            }
        }
        flags.extend(of(Way::Exclude).map(|part| (EXCLUDE, part.place.clone())));
        flags.extend(settings.into_iter().map(|(key, value)| ("--set", format!("{key}={value}"))));
        if flags.is_empty() {
            return None;
        }

        let mut notes = Vec::new();
        if flags.iter().any(|(_, value)| value.ends_with('>')) {
            notes.push("fill in each <VALUE>".to_owned());
        }
        if has(Way::Listing) {
            notes.push("LISTING is a file with the output of kafka-topics --describe".to_owned());
        }
        for (parts, claim) in [
            (Vec::from_iter(stated()), "assumed to apply"),
            (of(Way::Exclude).collect(), "assumed not to apply"),
            (of(Way::Assume).collect(), "accepted unchecked"),
            (of(Way::Open).collect(), "still unread, since no option settles it"),
        ] {
            if !parts.is_empty() {
                notes.push(format!("{claim}: {}", names(&parts)));
            }
        }
        Some(Options { flags, notes })
    }
}

/// Returns the fills that apply each line's own value. The worst of one place settles its other values too.
fn stated_fills<'a>(parts: impl Iterator<Item = &'a Unread>) -> BTreeMap<String, String> {
    let mut places: BTreeMap<&str, Vec<&Properties>> = BTreeMap::new();
    for part in parts {
        places.entry(&part.place).or_default().extend([&part.worst, &part.best]);
    }

    let mut fills = BTreeMap::new();
    for (place, values) in places {
        fills.extend(extreme(values.into_iter(), -1).into_iter().map(|(key, value)| (format!("{key}@{place}"), value)));
    }
    fills
}

fn unknown_fills(part: &Unread) -> impl Iterator<Item = (String, String)> {
    part.worst.keys().chain(part.best.keys()).map(|key| {
        let placeholder = match Fact::of_setting(key) {
            Some(Fact::UncleanElection) => "<true|false>",
            Some(Fact::Acks) => "<all|1|0>",
            _ => NUMBER,
        };
        (format!("{key}@{}", part.place), placeholder.to_owned())
    })
}

/// Names parts by their places, or by their problems if they have none.
fn names(parts: &[&Unread]) -> String {
    let mut names =
        Vec::from_iter(parts.iter().map(|part| if part.place.is_empty() { &part.problem } else { &part.place }));
    names.dedup();
    first_few(&names)
}

impl Report {
    /// Returns the unread parts that withhold the audit of a cluster, or that of the loss of a host.
    pub fn settlement(&self) -> Settlement {
        let mut settlement = Settlement::default();
        for cluster in self.clusters.iter().flat_map(|cluster| [Some(cluster), cluster.of_hosts()]).flatten() {
            settlement.add_audit(cluster);
        }
        settlement
    }
}
