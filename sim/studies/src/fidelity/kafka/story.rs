//! What the lab notes of a run of Kafka, measured or simulated. Times are ms, after the beginning of the fault unless a name says
//! otherwise.

use std::collections::BTreeMap;

use serde::Deserialize;

/// See the module.
#[derive(Clone, Debug, Default, PartialEq)]
pub struct Story {
    /// Whether all was well again within the time allowed.
    pub recovered: bool,
    /// Whether every broker was started anew: times after the fault are not judged then. Eight JVMs that start together keep the
    /// lab's two cores busy: a broker took 8 s in the median to load its 30 small logs, and 2 s where it started alone.
    pub all_started_anew: bool,
    /// What its times are exact to, ms: of a hundred records that were written before the fault all but one were acknowledged within it.
    pub resolution: f64,
    /// When ZooKeeper first had no quorum that serves.
    pub quorum_lost: Option<f64>,
    /// When what was whole again.
    pub after_heal: AfterHeal,
    /// How long the sum of ActiveControllerCount was 0.
    pub no_controller: f64,
    /// How long it was 2 or more.
    pub two_controllers: f64,
    /// What ZooKeeper's transactions say.
    pub znodes: Znodes,
    /// What the clients of each site met.
    pub clients: BTreeMap<Site, Clients>,
    /// Acknowledged records that could not be read in the end; unknown where reading failed.
    pub missing: Option<u64>,
    /// Partitions of which a broker told its clients an old state in the end, all brokers together; unknown where none was asked.
    pub stale: Option<u64>,
}

/// A site of the rig.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Deserialize)]
#[serde(rename_all = "lowercase")]
pub enum Site {
    /// Site `A`.
    #[serde(alias = "A")]
    London,
    /// Site `B`.
    #[serde(alias = "B")]
    Frankfurt,
}

/// When what was whole for good, ms after the heal: 0 if it always was, `None` if it never came to be.
#[derive(Clone, Copy, Debug, Default, PartialEq, Deserialize)]
pub struct AfterHeal {
    /// A quorum of ZooKeeper servers serves under a leader.
    pub zookeeper_quorum: Option<f64>,
    /// All of them do.
    pub zookeeper_all: Option<f64>,
    /// All brokers are registered.
    pub brokers_registered: Option<f64>,
    /// The sum of ActiveControllerCount is 1.
    pub one_controller: Option<f64>,
    /// Every ISR holds every broker.
    pub isr_full: Option<f64>,
    /// Every partition has acknowledged a record to every producer.
    pub all_partitions_written: Option<f64>,
}

/// What ZooKeeper's transactions say of the time since the fault began.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub struct Znodes {
    /// Controllers elected.
    pub controllers: u64,
    /// Sessions of registered brokers that ended.
    pub sessions_ended: u64,
    /// Brokers registered.
    pub registrations: u64,
    /// Partitions given another leader, or none.
    pub leader_changes: u64,
    /// Writes that took a replica out of an ISR.
    pub isr_shrinks: u64,
    /// Writes that took one in.
    pub isr_expansions: u64,
}

/// What the clients of a site met.
#[derive(Clone, Debug, Default, PartialEq, Deserialize)]
pub struct Clients {
    /// The longest time without a record for the consumer that ended after the fault began; 0 if none was longer than 1 s.
    pub consumer_outage_ms: f64,
    /// The producer with default timeouts.
    pub patient: Producer,
    /// The one that gives a request 10 s and a record 30 s.
    pub impatient: Producer,
}

/// What a producer met.
#[derive(Clone, Debug, Default, PartialEq, Deserialize)]
pub struct Producer {
    /// The longest time between two acknowledgements.
    pub outage_ms: f64,
    /// The same of one partition, the worst.
    pub longest_outage_of_a_partition_ms: f64,
    /// Records that failed.
    pub failed: u64,
    /// When the first did, and why.
    pub first_error: Option<(f64, String)>,
}

impl Site {
    /// Both.
    pub const ALL: [Self; 2] = [Self::London, Self::Frankfurt];

    /// Its name.
    pub fn name(self) -> &'static str {
        match self {
            Self::London => "London",
            Self::Frankfurt => "Frankfurt",
        }
    }
}

impl AfterHeal {
    /// When all of it was whole; `None` if something never was.
    pub fn everything(&self) -> Option<f64> {
        let all = [
            self.zookeeper_quorum,
            self.zookeeper_all,
            self.brokers_registered,
            self.one_controller,
            self.isr_full,
            self.all_partitions_written,
        ];
        all.into_iter().try_fold(0.0, |last: f64, at| at.map(|at| last.max(at)))
    }
}
