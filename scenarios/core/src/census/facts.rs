//! The facts that decide a verdict, their origins, and the parts of the input that leave some of them unknown.

use std::collections::BTreeSet;
use std::fmt;

use faultline_types::id::Topic;
use faultline_types::kafka::config::Acks;
use faultline_types::kafka::dynamic_config::{MIN_ISR, Properties, UNCLEAN_ELECTION};
use faultline_types::options::OptionValue as _;

use super::{ACKS, Census, CensusTopic, REPLICATION_FACTOR};
use crate::not_simulated::{self, CONSTRAINTS};
use crate::not_simulated::{NotSimulated, PLACEMENT};
use crate::placement::{self, UNKNOWN_CONSTRAINTS};
use crate::scenario::Scenario;
use faultline_types::kafka::constraints::Constraints;

/// The setting with which a user accepts the imported values in place of the unread ones: `--set unread=assume`.
pub const UNREAD: &str = "unread";
/// Its only value.
pub const ASSUME: &str = "assume";

/// A fact that decides whether a cluster survives a failure.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub enum Fact {
    /// The number of brokers.
    Nodes,
    /// The site of each server.
    Sites,
    /// The voters, and the rule by which they form a quorum.
    Quorum,
    /// The brokers that hold each partition.
    Placement,
    /// The replication factors of the topics, including `__consumer_offsets`.
    ReplicationFactor,
    /// `min.insync.replicas`.
    MinIsr,
    /// `unclean.leader.election.enable`.
    UncleanElection,
    /// The producers' `acks`.
    Acks,
    /// The topics and groups that the cluster's mirrors select.
    Mirrored,
}

impl Fact {
    /// The facts that every cluster has.
    pub const ALL: [Self; 8] = [
        Self::Nodes,
        Self::Sites,
        Self::Quorum,
        Self::Placement,
        Self::ReplicationFactor,
        Self::MinIsr,
        Self::UncleanElection,
        Self::Acks,
    ];

    /// Each fact with its name in scenario files, reports and JSON.
    pub const WORDS: [(&str, Self); 9] = [
        ("nodes", Self::Nodes),
        ("sites", Self::Sites),
        ("quorum", Self::Quorum),
        ("placement", Self::Placement),
        ("replication-factor", Self::ReplicationFactor),
        ("min-isr", Self::MinIsr),
        ("unclean-election", Self::UncleanElection),
        ("acks", Self::Acks),
        ("mirrored", Self::Mirrored),
    ];

    /// Returns its name.
    pub fn word(self) -> &'static str {
        Self::WORDS[self as usize].0
    }

    /// Returns the fact that a setting decides, such as `topic.orders.min.insync.replicas`.
    pub fn of_setting(key: &str) -> Option<Self> {
        let endings = [
            (REPLICATION_FACTOR, Self::ReplicationFactor),
            (MIN_ISR, Self::MinIsr),
            (UNCLEAN_ELECTION, Self::UncleanElection),
            (ACKS, Self::Acks),
        ];
        endings.into_iter().find(|(ending, _)| key.ends_with(ending)).map(|(_, fact)| fact)
    }

    /// Ranks a value of this fact; a cluster survives fewer failures with a lower rank.
    pub fn rank(self, value: &str) -> i64 {
        let number = value.parse().unwrap_or(0);
        match self {
            // A lower minimum risks records only after a second failure, but a higher one stops writes after the first.
            Self::MinIsr => -number,
            Self::UncleanElection => value.eq_ignore_ascii_case("false").into(),
            Self::Acks => (Acks::parse(value) == Ok(Acks::All)).into(),
            _ => number,
        }
    }
}

/// The source of a fact's value.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum Origin {
    /// The input states it at this place, `FILE:LINE`, or a flag does.
    Read(String),
    /// The input does not set it, so the default of Kafka or of the platform applies.
    Default,
    /// The input cannot state it, so the import has chosen a value.
    Assumed,
    /// The input decides it at this place, which could not be read or simulated.
    Unread(String),
}

/// A part of the input that decides facts, and that could not be read or simulated.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct Unread {
    /// `FILE:LINE`, or the name of a file or a setting.
    pub place: String,
    /// A clause that says why it is unread.
    pub problem: String,
    /// The flag or command that settles it, as an instruction; empty if that is `--set` for each of its settings.
    pub remedy: String,
    /// The facts for which it has no bounds, so that any result is possible that depends on them.
    pub facts: BTreeSet<Fact>,
    /// The most favourable plausible value of each setting that it may change, by its key for `--set`.
    pub best: Properties,
    /// The least favourable ones. A setting that is in only one of the two may also have its imported value.
    pub worst: Properties,
}

impl Unread {
    /// Creates an entry that affects nothing yet.
    pub fn new(place: impl Into<String>, problem: impl Into<String>, remedy: impl Into<String>) -> Self {
        Self { place: place.into(), problem: problem.into(), remedy: remedy.into(), ..Self::default() }
    }

    /// Adds facts for which it has no bounds.
    #[must_use]
    pub fn hiding(mut self, facts: impl IntoIterator<Item = Fact>) -> Self {
        self.facts.extend(facts);
        self
    }

    /// Returns whether it may change a fact.
    pub fn affects(&self, fact: Fact) -> bool {
        let mut keys = self.best.keys().chain(self.worst.keys());
        self.facts.contains(&fact) || keys.any(|key| Fact::of_setting(key) == Some(fact))
    }

    /// Returns the instructions that settle all these parts, each once.
    pub fn remedies(all: &[Self]) -> Vec<String> {
        let mut remedies: Vec<String> = Vec::new();
        for unread in all.iter().filter(|unread| !unread.remedy.is_empty()) {
            if !remedies.contains(&unread.remedy) {
                remedies.push(unread.remedy.clone());
            }
        }
        let keys = all.iter().filter(|unread| unread.remedy.is_empty()).flat_map(|unread| unread.worst.keys());
        let flag = |key: &String| match Fact::of_setting(key) {
            Some(Fact::UncleanElection) => format!("--set {key}=true|false"),
            _ => format!("--set {key}=N"),
        };
        let flags = Vec::from_iter(BTreeSet::from_iter(keys).into_iter().map(flag));
        if !flags.is_empty() {
            let values = if flags.len() == 1 { "value" } else { "values" };
            remedies.insert(0, format!("Give the {values} with {}.", flags.join(" ")));
        }
        remedies
    }

    /// Returns whether it may change any fact.
    pub fn is_open(&self) -> bool {
        !(self.facts.is_empty() && self.best.is_empty() && self.worst.is_empty())
    }
}

impl fmt::Display for Unread {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(f, "{}: {}", self.place, self.problem)
    }
}

impl Census {
    /// Adds an unread part of the input, unless it changes nothing or is known.
    pub fn add_unread(&mut self, unread: Unread) {
        if unread.is_open() && !self.unread.contains(&unread) {
            self.unread.push(unread);
        }
    }

    /// Returns the unread parts of the input, followed by the deciding settings of `cluster` that are not simulated.
    pub fn all_unread(&self, cluster: &Scenario) -> Vec<Unread> {
        let mut all = self.unread.clone();
        let constrained = self.topics.iter().find_map(|topic| Some((topic, hidden_placement(topic, cluster)?)));
        let of_topic = constrained.as_ref().map(|_| NotSimulated::new(CONSTRAINTS, PLACEMENT));
        let ignored = placement::ignored_defaults(cluster);
        let of_brokers = Vec::from_iter(ignored.iter().map(|(key, _)| NotSimulated::new(*key, PLACEMENT)));
        let is_listed = |name: String| self.topics.iter().any(|topic| topic.name == name);
        // A listing shows the replicas that the brokers' default constraints have produced.
        let lists_all =
            self.topics.iter().all(|topic| !topic.placement.is_empty()) && is_listed(Topic::CONSUMER_OFFSETS.name());
        let knows_placement = (lists_all || self.reading.is_live) && constrained.is_none();

        let mut features = BTreeSet::new();
        for entry in of_topic.iter().chain(&of_brokers).chain(&cluster.not_simulated) {
            let Some(fact) = not_simulated::decided_fact(entry) else { continue };
            if fact == Fact::Placement && knows_placement || !features.insert(&entry.feature) {
                continue;
            }
            let remedy = match fact {
                Fact::Placement if constrained.is_none() => {
                    "If no topic has observers, also pass the output of `kafka-topics --describe`."
                }
                _ => "To test the cluster without that setting, pass --set unread=assume.",
            };
            let place = self.places.get(&entry.setting).unwrap_or(&cluster.name);
            let of_default = ignored.iter().find(|(key, _)| *key == entry.setting).map(|(_, why)| why.clone());
            let of_own = constrained.as_ref().filter(|_| entry.setting == CONSTRAINTS);
            let why = of_own.map(|(topic, why)| format!("{}: {why}", topic.name)).or(of_default);
            let problem = format!("`{}` is not simulated ({})", entry.setting, why.as_ref().unwrap_or(&entry.feature));
            all.push(Unread::new(place, problem, remedy).hiding([fact]));
        }
        all
    }

    /// Returns the origin of a fact.
    pub fn origin(&self, fact: Fact, cluster: &Scenario) -> Origin {
        if self.is_assumed {
            return Origin::Assumed;
        }
        if let Some(unread) = self.all_unread(cluster).into_iter().find(|unread| unread.affects(fact)) {
            return if self.assumes_unread { Origin::Assumed } else { Origin::Unread(unread.place) };
        }
        let mut open = self.settled_by.values().flatten();
        let is_guessed = open.any(|key| match fact {
            Fact::Sites => key.starts_with("site."),
            _ => Fact::of_setting(key) == Some(fact),
        });
        match self.origins.get(&fact) {
            Some(origin) => origin.clone(),
            None if is_guessed => Origin::Assumed,
            None => Origin::Read(format!("the scenario {}", cluster.name)),
        }
    }
}

/// Returns why a topic's own constraints are not simulated, if they may give it observers or decide replicas that no
/// listing shows.
fn hidden_placement(topic: &CensusTopic, cluster: &Scenario) -> Option<String> {
    let text = topic.properties.get(CONSTRAINTS)?;
    let why = placement::of_census_topic(&cluster.cluster.kafka, topic).err()?;
    let is_harmless = !topic.placement.is_empty() && Constraints::parse(text).is_ok_and(|it| it.observers.is_empty());
    (!is_harmless)
        .then(|| if text == UNKNOWN_CONSTRAINTS { "its constraints are not in the input".to_owned() } else { why })
}

#[test]
fn each_fact_has_its_own_word() {
    for (word, fact) in Fact::WORDS {
        assert_eq!(fact.word(), word);
    }
}
