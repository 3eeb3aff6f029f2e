//! Checks every partition, the quorum and the clients against the loss of every site and broker, without simulating.
//!
//! `losses` finds the weaknesses of the design, `today` those of the current state, and `risks` the settings that lose
//! data only in a sequence of failures. `coordinators` finds the internal partitions that take long to load.

mod coordinators;
mod losses;
mod risks;
mod today;

use std::collections::{BTreeMap, BTreeSet};

use faultline_analysis::timeline::many;
use faultline_scenario::census::Fact;
use faultline_scenario::not_simulated::first_few;

use super::Goal;
use super::classes::{self, Class, Loss, Member};
use super::failure::{Failure, Kind, server_sites};
use super::layout::Layout;
use super::subject::Subject;

/// The result of checking a cluster.
#[derive(Clone, Debug)]
pub struct Analysis {
    /// The brokers.
    pub layout: Layout,
    /// The classes of all partitions.
    pub classes: Vec<Class>,
    /// The losses that were checked.
    pub losses: Vec<Loss>,
    /// The weaknesses; those that miss the goal first, and then by severity.
    pub findings: Vec<Weakness>,
}

/// A kind of weakness, the most urgent first.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub enum Problem {
    /// Partitions have no leader now.
    OfflineNow,
    /// Partitions have too few in-sync replicas now.
    BelowMinIsrNow,
    /// A topic's settings can never be satisfied.
    Unusable,
    /// Assignments name a broker that is down or was not described.
    MissingBroker,
    /// Servers are stopped now.
    StoppedServer,
    /// Replicas are out of sync now.
    UnderReplicated,
    /// A loss leaves partitions without a replica.
    Offline,
    /// A loss leaves no majority of the voters.
    NoQuorum,
    /// A loss leaves partitions below `min.insync.replicas`.
    BelowMinIsr,
    /// A loss takes records that only their leader had.
    WeakAcks,
    /// A loss takes all ZooKeeper servers that a broker knows.
    ZooKeeperConnect,
    /// A loss can make a voter the active controller that a broker does not know.
    VoterList,
    /// A partition of an internal topic is so large that a new coordinator takes long to load it.
    CoordinatorLoad,
    /// A loss takes all bootstrap servers of a client.
    Bootstrap,
}

impl Problem {
    /// Returns its stable name.
    pub const fn id(self) -> &'static str {
        match self {
            Self::OfflineNow => "offline-now",
            Self::BelowMinIsrNow => "min-isr-now",
            Self::Unusable => "unusable-topic",
            Self::MissingBroker => "missing-broker",
            Self::StoppedServer => "stopped-server",
            Self::UnderReplicated => "under-replicated",
            Self::Offline => "no-replica",
            Self::NoQuorum => "no-quorum",
            Self::BelowMinIsr => "min-isr",
            Self::WeakAcks => "weak-acks",
            Self::ZooKeeperConnect => "zookeeper-connect",
            Self::VoterList => "voter-list",
            Self::Bootstrap => "bootstrap-servers",
            Self::CoordinatorLoad => "coordinator-load",
        }
    }

    /// Returns whether another value of a fact could remove such a weakness.
    pub fn depends_on(self, fact: Fact) -> bool {
        match self {
            Self::OfflineNow | Self::CoordinatorLoad => false,
            Self::WeakAcks => fact == Fact::Acks,
            Self::NoQuorum | Self::StoppedServer | Self::ZooKeeperConnect | Self::VoterList => {
                matches!(fact, Fact::Sites | Fact::Quorum)
            }
            // The analysis is that of one cluster, which its mirrors do not change.
            _ => !matches!(fact, Fact::Quorum | Fact::UncleanElection | Fact::Mirrored),
        }
    }

    /// Returns whether it exists without any further failure.
    pub fn is_current(self) -> bool {
        self <= Self::UnderReplicated || self == Self::CoordinatorLoad
    }
}

/// A weakness of a cluster.
#[derive(Clone, Debug)]
pub struct Weakness {
    /// Its kind.
    pub problem: Problem,
    /// The losses that it makes the cluster fail.
    pub losses: BTreeSet<Loss>,
    /// Whether the goal covers one of them.
    pub misses_goal: bool,
    /// The effect, as a clause.
    pub effect: String,
    /// The reason, as sentences.
    pub reason: String,
    /// The remedy, if no simulated recommendation provides it.
    pub fix: Option<String>,
    /// The partitions concerned.
    pub affected: Affected,
}

/// A set of partitions.
#[derive(Clone, Debug, Default)]
pub struct Affected {
    /// The partitions by the index of their topic. A topic with an unknown assignment has none.
    pub topics: BTreeMap<usize, Vec<usize>>,
    /// The indices of their classes.
    pub classes: BTreeSet<usize>,
}

impl Affected {
    /// Returns all partitions of the class with this index.
    pub fn of(index: usize, class: &Class) -> Self {
        let mut all = Self::default();
        for member in &class.members {
            all.add(index, member);
        }
        all
    }

    fn add(&mut self, class: usize, member: &Member) {
        self.classes.insert(class);
        self.topics.entry(member.topic).or_default().extend(member.partition);
    }

    /// Returns the number of partitions. A topic with an unknown assignment counts in full.
    pub fn count(&self, subject: &Subject) -> u64 {
        let count = |(topic, numbers): (&usize, &Vec<usize>)| match numbers.len() {
            0 => subject.census.topics[*topic].partitions.into(),
            known => known as u64,
        };
        self.topics.iter().map(count).sum()
    }

    /// Returns whether the count is exact, rather than an upper bound.
    pub fn is_exact(&self) -> bool {
        !self.topics.values().any(Vec::is_empty)
    }

    /// Returns the names of the topics.
    pub fn names<'a>(&self, subject: &'a Subject) -> Vec<&'a str> {
        self.topics.keys().map(|topic| subject.census.topics[*topic].name.as_str()).collect()
    }

    /// Describes the set: `orders-3`, or `140 partitions of 7 topics (a, b, c and 4 more)`.
    pub fn text(&self, subject: &Subject) -> String {
        let count = self.count(subject);
        let partitions = if self.is_exact() {
            many(count, "partition")
        } else if self.topics.values().all(Vec::is_empty) {
            "partitions".to_owned()
        } else {
            format!("up to {}", many(count, "partition"))
        };

        match &self.names(subject)[..] {
            [name] if count == 1 => format!("{name}-{}", self.topics.values().flatten().next().unwrap_or(&0)),
            [name] => format!("{partitions} of {name}"),
            names => format!("{partitions} of {} ({})", many(names.len() as u64, "topic"), first_few(names)),
        }
    }

    /// Returns [`Self::text`] with the form of a verb that agrees with it.
    fn with_verb(&self, subject: &Subject, singular: &str, plural: &str) -> String {
        format!("{} {}", self.text(subject), if self.count(subject) == 1 { singular } else { plural })
    }
}

impl Weakness {
    fn new(problem: Problem, losses: impl IntoIterator<Item = Loss>, effect: String, reason: String) -> Self {
        let losses = losses.into_iter().collect();
        Self { problem, losses, misses_goal: false, effect, reason, fix: None, affected: Affected::default() }
    }

    /// Returns the effect and the reason.
    pub fn text(&self) -> String {
        let mut effect = self.effect.clone();
        // These effects start with a setting or with a partition's name, which keep their case.
        let names_partition = self.affected.is_exact() && self.affected.topics.values().flatten().count() == 1;
        if self.problem != Problem::WeakAcks
            && (!names_partition || self.problem == Problem::CoordinatorLoad)
            && let Some(first) = effect.get_mut(..1)
        {
            first.make_ascii_uppercase();
        }
        format!("{effect}. {}", self.reason)
    }

    /// Returns whether acknowledged records are lost.
    pub fn loses_data(&self) -> bool {
        self.problem == Problem::WeakAcks || self.problem == Problem::Offline && !self.losses.contains(&Loss::Broker)
    }

    /// Returns whether it makes the cluster fail a standard failure.
    pub(super) fn applies_to(&self, failure: &Failure) -> bool {
        self.problem <= Problem::Unusable
            || Loss::of(failure).is_some_and(|loss| self.losses.contains(&loss))
            || failure.kind == Kind::RollingRestart
                && (self.makes_stop_unsafe() || self.problem == Problem::CoordinatorLoad)
    }

    /// Returns whether even a controlled shutdown of one broker takes a partition or the quorum out of service.
    fn makes_stop_unsafe(&self) -> bool {
        self.problem <= Problem::BelowMinIsr && self.losses.contains(&Loss::Broker)
    }
}

impl Loss {
    /// Returns the loss that a standard failure amounts to, if any.
    pub fn of(failure: &Failure) -> Option<Self> {
        match failure.failed_site() {
            Some(site) => Some(Self::Site(site)),
            None if failure.kind == Kind::BrokerKilled => Some(Self::Broker),
            None => None,
        }
    }

    /// Returns whether a goal demands that the cluster survive it.
    pub(super) fn is_covered(self, goal: &Goal) -> bool {
        goal.survive.iter().any(|kind| match self {
            Self::Site(_) => matches!(kind, Kind::SiteLost | Kind::SiteIsolated | Kind::OneWayCut),
            Self::Broker => *kind == Kind::BrokerKilled,
        })
    }

    /// Returns the name of the site, or `one broker`.
    pub fn name(self, subject: &Subject) -> &str {
        match self {
            Self::Site(_) if subject.scenario.topology.sites.len() == 1 => "the only site",
            Self::Site(site) => subject.scenario.topology.site_name(site),
            Self::Broker => "one broker",
        }
    }
}

impl Analysis {
    /// Checks a cluster against a goal.
    pub fn of(subject: &Subject, goal: &Goal) -> Self {
        let layout = Layout::of(&subject.scenario);
        let sites = if subject.relies_on_mirror { Vec::new() } else { server_sites(&subject.scenario) };
        let losses = sites.into_iter().map(Loss::Site).chain([Loss::Broker]).collect();
        let mut analysis = Self { classes: classes::of(subject, &layout), layout, losses, findings: Vec::new() };

        let mut weaknesses = today::weaknesses(subject, &analysis);
        weaknesses.extend(losses::weaknesses(subject, &analysis));
        for weakness in &mut weaknesses {
            // The number of lost records depends on the load, so a goal that allows some is left to the simulation.
            let is_allowed = weakness.problem == Problem::WeakAcks && goal.max_lost > 0;
            // Running clients know all brokers, so a bootstrap list matters only to one that restarts.
            let is_allowed = is_allowed || weakness.problem == Problem::Bootstrap;
            let is_covered = weakness.losses.iter().any(|loss| loss.is_covered(goal))
                || goal.survive.contains(&Kind::RollingRestart) && weakness.makes_stop_unsafe();
            weakness.misses_goal = weakness.problem <= Problem::Unusable || is_covered && !is_allowed;
            for numbers in weakness.affected.topics.values_mut() {
                numbers.sort_unstable();
            }
        }

        weaknesses.extend(coordinators::weaknesses(subject, &analysis, goal));
        weaknesses.sort_by_key(|weakness| (!weakness.misses_goal, weakness.problem));
        analysis.findings = weaknesses;
        analysis
    }

    /// Iterates over the weaknesses that miss the goal.
    pub fn misses(&self) -> impl Iterator<Item = &Weakness> {
        self.findings.iter().filter(|weakness| weakness.misses_goal)
    }

    /// Returns whether a missing broker may be what the layout lacks, so that advice on the layout would be premature.
    pub fn is_incomplete(&self) -> bool {
        self.layout.sites.len() < 3 && self.findings.iter().any(|weakness| weakness.problem == Problem::MissingBroker)
    }

    /// Returns whether brokers are left without a controller after a loss, so that no partition can fail over.
    pub fn stops_controller(&self, loss: Loss) -> bool {
        let mut own = self.findings.iter().filter(|weakness| weakness.losses.contains(&loss));
        own.any(|weakness| matches!(weakness.problem, Problem::NoQuorum | Problem::ZooKeeperConnect))
    }

    /// Returns the partitions that are `wanted`, with the first of them; `None` if there are none.
    fn select(&self, wanted: impl Fn(&Class, &Member) -> bool) -> Option<(Affected, &Class, &Member)> {
        let mut found = None;
        for (index, class) in self.classes.iter().enumerate() {
            for member in class.members.iter().filter(|member| wanted(class, member)) {
                found.get_or_insert((Affected::default(), class, member)).0.add(index, member);
            }
        }
        found
    }
}

/// Names brokers: `broker 3`, or `brokers 3, 5`.
fn brokers(ids: impl IntoIterator<Item = impl ToString>) -> String {
    let ids: Vec<String> = ids.into_iter().map(|id| id.to_string()).collect();
    format!("broker{} {}", if ids.len() == 1 { "" } else { "s" }, first_few(&ids))
}
