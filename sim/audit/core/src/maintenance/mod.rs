//! The check before maintenance: the effect of stopping servers now, on every partition as it is now.
//!
//! `stops` finds the servers that a schedule takes down together. `effect` derives the exact sets of partitions from
//! their ISRs, and `timing` simulates a sample for the stall. `catch_up` computes the time until a broker is back, and
//! `roll` compares it with the waits of a rolling restart.

mod catch_up;
pub mod coordinators;
mod deferral;
mod effect;
mod extremes;
mod links;
mod migration;
mod outages;
mod overlap;
mod roll;
mod session;
pub(crate) mod sizes;
mod stops;
mod stranded;
mod timing;

use std::collections::BTreeSet;

use faultline_report::result::gates::Gates;
use faultline_scenario::Scenario;
use faultline_scenario::census::{Census, CensusTopic};
use faultline_types::id::{BrokerId, Sid};
use faultline_types::time::Span;

pub use self::catch_up::{CatchUp, Copies};
use self::coordinators::CoordinatorLoad;
pub use self::deferral::Deferral;
pub use self::effect::{Awaited, Condition, Effect, Partitions, Quorum};
pub use self::extremes::{Extreme, UnreadTimer, at_extremes};
pub use self::links::{Link, Listener, Reason};
pub use self::roll::RollTiming;
pub use self::stops::is_maintenance;
pub use self::timing::Timing;
use super::subject::Subject;

/// Servers that are down together.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct Down {
    /// Brokers and KRaft controllers, by node id.
    pub nodes: BTreeSet<BrokerId>,
    /// ZooKeeper servers.
    pub servers: BTreeSet<Sid>,
    /// The longest time for which those servers may not serve.
    pub servers_down_for: Span,
    /// Whether any of them gets no controlled shutdown.
    pub is_abrupt: bool,
    /// The growing subsets of `nodes` that were down for long enough that observers took their place.
    pub earlier: Vec<BTreeSet<BrokerId>>,
    /// Whether it is one node, which Strimzi stops only once the partitions and the quorum can spare it.
    pub is_deferrable: bool,
}

/// The result of the check.
#[derive(Debug)]
pub struct Check {
    /// The cluster today.
    pub subject: Subject,
    /// The effect of each group of servers that is down together, in the order of the schedule. If the schedule has
    /// steps, the last is that of the state in which they leave the cluster.
    pub effects: Vec<Effect>,
    /// The longest loads of new coordinators, if a partition of theirs is unusually large.
    pub loads: Vec<CoordinatorLoad>,
    /// Whether a rolling restart leaves out the controllers, because a migration hides their state.
    pub spares_controllers: bool,
}

impl Check {
    /// Checks the schedule of a scenario that [`is_maintenance`]. If the census `lists_all` topics, those that it
    /// lacks do not exist.
    ///
    /// # Errors
    /// A step cannot succeed.
    pub fn of(scenario: &Scenario, census: Census, lists_all: bool) -> Result<Self, String> {
        let narrowed = migration::without_controllers(scenario, &census);
        let scenario = narrowed.as_ref().unwrap_or(scenario);
        let controller = census.controller;
        let mut subject = Subject::new(scenario, census);
        let is_listed = |topic: &CensusTopic| !topic.placement.is_empty();
        if lists_all {
            subject.census.topics.retain(is_listed);
        } else if scenario.workload.named_topics.is_empty() && subject.census.topics.iter().any(is_listed) {
            // The listing has only Kafka's own topics, and the others are the default workload.
            subject.census.topics.retain(|topic| is_listed(topic) || CensusTopic::is_internal(&topic.name));
        }

        let mut effects = Vec::new();
        stops::visit(scenario, controller, &subject, &mut |then, down| effects.push(Effect::of(&subject, then, down)))?;
        let loads = coordinators::of_maintenance(scenario, &subject, &effects);
        Ok(Self { subject, effects, loads, spares_controllers: narrowed.is_some() })
    }

    /// Returns the brokers that run today. Of a live cluster, those are the ones that it lists as registered.
    pub fn running_brokers(&self) -> BTreeSet<BrokerId> {
        effect::running_brokers(&self.subject)
    }

    /// Returns the other brokers that are still assigned a replica.
    pub fn dropped_brokers(&self) -> BTreeSet<BrokerId> {
        let running = self.running_brokers();
        let partitions = self.subject.census.topics.iter().flat_map(|topic| &topic.placement);
        let replicas = partitions.flat_map(|partition| partition.replicas.iter().copied().chain(partition.adding()));
        replicas.filter(|id| !running.contains(id)).collect()
    }

    /// Simulates the same scenario, under those of the `gates` that limit a stall.
    ///
    /// # Errors
    /// The simulated cluster does not form.
    pub fn simulate(&self, scenario: &Scenario, gates: &Gates) -> Result<Timing, String> {
        let narrowed = migration::without_controllers(scenario, &self.subject.census);
        let scenario = narrowed.as_ref().unwrap_or(scenario);
        Timing::of(&coordinators::without_loads(scenario), &self.subject, &self.effects, gates)
    }
}
