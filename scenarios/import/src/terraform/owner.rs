//! Decides which MSK cluster a topic belongs to, and bounds the effect of a topic that is not imported.

use faultline_scenario::census::{Census, REPLICATION_FACTOR, Unread};
use faultline_scenario::scenario::Scenario;
use faultline_types::kafka::dynamic_config::MIN_ISR;

use crate::Answers;
use crate::properties::source::has_placeholder;

const UNCLEAN_ELECTION: &str = "unclean.leader.election.enable";
/// The properties of a topic that decide a verdict.
pub(crate) const DECIDING: [&str; 2] = [MIN_ISR, UNCLEAN_ELECTION];

/// The names by which a topic can refer to a cluster.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub(crate) struct Identity {
    /// Its file or module, and its address there.
    pub(super) address: String,
    /// Its `cluster_name`, if that is known.
    pub(super) name: Option<String>,
    pub(super) arn: Option<String>,
}

/// What a topic says about its cluster.
#[derive(Clone, Debug, PartialEq, Eq)]
pub(crate) enum Claim {
    Arn(String),
    /// One of the clusters with these addresses.
    Among(Vec<String>),
    /// A cluster of a kind that is not imported.
    Foreign,
    /// Nothing.
    Any,
}

impl Claim {
    /// Returns the indices of the clusters that it may mean.
    pub(crate) fn candidates(&self, clusters: &[Identity]) -> Vec<usize> {
        let matching = |fits: &dyn Fn(&Identity) -> bool| {
            Vec::from_iter((0..clusters.len()).filter(|index| fits(&clusters[*index])))
        };
        match self {
            Self::Arn(arn) => {
                // A cluster whose ARN is unknown is recognised by its name, which is a part of the ARN.
                let tests: [&dyn Fn(&Identity) -> bool; 3] = [
                    &|it| it.arn.as_ref() == Some(arn),
                    &|it| it.arn.is_none() && it.name.is_some() && it.name.as_deref() == name_in(arn),
                    &|it| it.arn.is_none() && (it.name.is_none() || name_in(arn).is_none()),
                ];
                tests.into_iter().map(matching).find(|found| !found.is_empty()).unwrap_or_default()
            }
            Self::Among(addresses) => matching(&|it| addresses.contains(&it.address)),
            Self::Foreign => Vec::new(),
            Self::Any => matching(&|_| true),
        }
    }
}

/// Returns the name in `arn:aws:kafka:REGION:ACCOUNT:cluster/NAME/UUID`.
pub(super) fn name_in(arn: &str) -> Option<&str> {
    arn.split_once(":cluster/")?.1.split('/').next()
}

/// A topic that a cluster has or may have, and that is not imported.
#[derive(Clone, Debug)]
pub(crate) struct PossibleTopic {
    /// `FILE:LINE`.
    pub(crate) place: String,
    pub(crate) problem: String,
    /// Its replication factor, which may be a placeholder; `None` for the brokers' default.
    pub(crate) factor: Option<String>,
    pub(crate) properties: Vec<(String, String)>,
}

impl PossibleTopic {
    /// Describes the values in which it is worse than a topic that the cluster has. A listing settles the topics.
    pub(crate) fn unread(&self, cluster: &Scenario, census: &Census, answers: &Answers) -> Option<Unread> {
        if census.topics.iter().any(|topic| !topic.placement.is_empty()) {
            return None;
        }
        let brokers = &cluster.cluster.kafka.brokers;
        let defaults = &brokers.first()?.config;
        let property = |name: &str| self.properties.iter().find(|(key, _)| key == name).map(|(_, it)| it.trim());
        let mut unread = Unread::new(&self.place, &self.problem, "");

        let factor = self.factor.as_ref().map_or(defaults.default_replication_factor, |it| it.parse().unwrap_or(1));
        let factors = census.topics.iter().map(|topic| topic.replication_factor);
        let highest = factors.max().unwrap_or(cluster.workload.replication_factor).into();
        if answers.replication_factor.is_none() && factor < highest {
            unread.worst.insert(REPLICATION_FACTOR.to_owned(), factor.max(1).to_string());
        }
        // Without other topics, the audit tests one with the brokers' default, which this one may replace.
        if answers.replication_factor.is_none() && census.topics.is_empty() && factor > highest {
            unread.best.insert(REPLICATION_FACTOR.to_owned(), brokers.len().min(factor as usize).to_string());
        }

        let inherited = defaults.min_insync_replicas as usize;
        let min_isr = property(MIN_ISR).map_or(inherited, |it| it.parse().unwrap_or(brokers.len()));
        let own = census.topics.iter().map(|it| it.properties.get(MIN_ISR).and_then(|it| it.parse().ok()));
        if min_isr > own.map(|own| own.unwrap_or(inherited)).min().unwrap_or(inherited) {
            unread.worst.insert(format!("topic.{MIN_ISR}"), min_isr.to_string());
        }

        let is_unclean = |value: &str| value.eq_ignore_ascii_case("true") || has_placeholder(value);
        if property(UNCLEAN_ELECTION).is_some_and(is_unclean) {
            unread.worst.insert(UNCLEAN_ELECTION.to_owned(), "true".to_owned());
        }
        unread.is_open().then_some(unread)
    }
}

/// An MSK cluster, as far as its topics are concerned.
#[derive(Clone, Debug, Default)]
pub(crate) struct Owner {
    pub(crate) identity: Identity,
    /// The topics in `.tf` files that may be its own, if the files also have those of other clusters.
    pub(crate) topics: Vec<PossibleTopic>,
}
