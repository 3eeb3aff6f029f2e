//! A scenario: the argument of a run, beside the seed.

use faultline_types::defect::{Defect, Defects};
use faultline_types::id::ClusterId;
use faultline_types::time::Span;
use serde::{Deserialize, Serialize};

use crate::chaos::ChaosProfile;
use crate::cluster::Cluster;
use crate::deployment::Deployment;
use crate::expect::Expect;
use crate::fault::ProcessSelector;
use crate::mirror::Mirror;
use crate::monitoring::Monitoring;
use crate::schedule::Planned;
use crate::topology::Topology;
use crate::workload::Workload;
use crate::yaml::{self, ScenarioError};
use crate::{NotSimulated, library};

/// What is there, what happens to it, and what is expected.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct Scenario {
    /// One word, as in `sim run NAME`.
    pub name: String,
    /// For people.
    pub description: String,
    /// Sites, hosts and paths.
    pub topology: Topology,
    /// Which cluster `cluster`, `workload` and `expect` tell of: the first one, unless [`Scenario::seen_from`] chose another.
    #[serde(default)]
    pub cluster_id: ClusterId,
    /// Its name; empty where it is the only one.
    #[serde(default)]
    pub cluster_name: String,
    /// ZooKeeper and Kafka.
    pub cluster: Cluster,
    /// Topics and clients.
    pub workload: Workload,
    /// The other clusters, ascending.
    #[serde(default)]
    pub others: Vec<NamedCluster>,
    /// What is copied from one cluster into another.
    #[serde(default)]
    pub mirrors: Vec<Mirror>,
    /// What follows when a process ends.
    pub supervisor: Restart,
    /// How long a process takes from its start until it does anything: the least and the greatest, drawn uniformly. It is
    /// the time of a JVM to load, and adds to every start, the first included.
    pub start_up: (Span, Span),
    /// Shortest and longest time from restarting a broker until it runs, for loading the JVM and the logs. It applies
    /// to brokers and combined KRaft nodes, unless `start_up` is longer. The first start is not affected, so the warm-up
    /// need not grow.
    #[serde(default)]
    pub broker_start_up: Option<(Span, Span)>,
    /// The kernels' TCP.
    pub tcp: Tcp,
    /// Who watches.
    pub monitoring: Monitoring,
    /// How long what lasts.
    pub phases: Phases,
    /// Faults at fixed times.
    pub faults: Vec<Planned>,
    /// What a seed draws further faults from.
    pub chaos: Option<ChaosProfile>,
    /// What the run should show of `cluster`.
    pub expect: Expect,
    /// What an operator does when the faults are over.
    pub rollback: Rollback,
    /// For a scenario about defects: what they bring about.
    pub demonstrates: Option<Demonstration>,
    /// Settings of the real system that runs ignore although they could change the result.
    #[serde(default)]
    pub not_simulated: Vec<NotSimulated>,
}

/// One of several clusters.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct NamedCluster {
    /// Its position among all.
    pub id: ClusterId,
    /// Its name, which its processes bear in front of their own: `east.broker1`.
    pub name: String,
    /// ZooKeeper and Kafka.
    pub cluster: Cluster,
    /// Its topics and clients.
    pub workload: Workload,
    /// What a run should show of it.
    pub expect: Expect,
}

/// A scenario's own defects break a law in it, and without them it breaks none.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct Demonstration {
    /// The law's name in the catalogue of invariants.
    pub law: String,
    /// Seeds 0 up to this one, excluded, of which at least one breaks it.
    pub within: u32,
}

/// The supervisor's policy, as systemd's `Restart=` and `RestartSec=`.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub enum Restart {
    /// The process starts again after this time.
    After(Span),
    /// It stays down.
    Never,
}

impl Default for Restart {
    /// `RestartSec` as the unit files of both systems are commonly written.
    fn default() -> Self {
        Self::After(Span::from_secs(5))
    }
}

/// What sysctl sets, with Linux's defaults.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct Tcp {
    /// Least retransmission timeout on a measured connection.
    pub rto_min: Span,
    /// Greatest retransmission timeout.
    pub rto_max: Span,
    /// Retransmission timeout before anything was measured, and of SYN.
    pub rto_initial: Span,
    /// `tcp_retries2`: a connection is given up when it has retransmitted for as long as so many retransmissions take that
    /// begin with 200 ms and end with [`Tcp::rto_max`].
    pub retries2: u32,
    /// `tcp_syn_retries`: repeated SYNs before a connect fails.
    pub syn_retries: u32,
    /// `tcp_syn_linear_timeouts`: timeouts of a SYN that do not double the next one (since Linux 6.5; 0 before).
    pub syn_linear_timeouts: u32,
}

impl Default for Tcp {
    fn default() -> Self {
        Self {
            rto_min: Span::from_ms(200),
            rto_max: Span::from_secs(120),
            rto_initial: Span::from_secs(1),
            retries2: 15,
            syn_retries: 6,
            syn_linear_timeouts: 4,
        }
    }
}

/// The phases of a run.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct Phases {
    /// From the start until faults may begin.
    pub warm_up: Span,
    /// The fault phase.
    pub faults: Span,
    /// How long every liveness law must have held for the quiet phase to end.
    pub quiet_hold: Span,
    /// The deadline of the quiet phase; `None` leaves it to the liveness laws, which compute it from the settings.
    pub quiet_limit: Option<Span>,
    /// Whether each seed starts the brokers' periodic timers (ISR check, heartbeat, ZooKeeper ping, high watermark
    /// checkpoint) at a random point of their periods. If not, they count from the start-up, and all seeds detect a fault
    /// at nearly the same time. Replay files from before this field ran that way.
    #[serde(default)]
    pub random_timers: bool,
}

impl Default for Phases {
    fn default() -> Self {
        Self {
            warm_up: Span::from_secs(30),
            faults: Span::from_secs(300),
            quiet_hold: Span::from_secs(30),
            quiet_limit: None,
            random_timers: true,
        }
    }
}

/// What an operator does at the beginning of the quiet phase.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct Rollback {
    /// Processes that are restarted, in this order.
    pub restart: Vec<ProcessSelector>,
}

impl Scenario {
    /// Reads a scenario file. `file_name` is for messages only. Its `base`, if it has one, is of the library.
    ///
    /// # Errors
    /// Everything that is wrong with it, in the order of the lines.
    pub fn parse(file_name: &str, text: &str) -> Result<Self, Vec<ScenarioError>> {
        Self::parse_upon(file_name, text, &|name| library::find(name).map(|entry| entry.text.to_owned()))
    }

    /// The same where a `base` may be elsewhere: `find` gives the text of the scenario of that name, or says why there is none.
    ///
    /// # Errors
    /// As [`Scenario::parse`].
    pub fn parse_upon(
        file_name: &str,
        text: &str,
        find: &dyn Fn(&str) -> Result<String, String>,
    ) -> Result<Self, Vec<ScenarioError>> {
        yaml::parse(file_name, text, find)
    }

    /// Writes the scenario as a file that [`Scenario::parse`] reads as the same scenario.
    pub fn to_yaml(&self) -> String {
        yaml::write(self)
    }

    /// The same scenario with every defect repaired.
    #[must_use]
    pub fn repaired(&self) -> Self {
        self.in_each_cluster(|scenario| {
            scenario.cluster.kafka.repair();
            scenario.cluster.zookeeper.repair();
        })
    }

    /// The known defects that any of its clusters has.
    pub fn defects(&self) -> Defects {
        let own = |id| {
            let cluster = self.seen_from(id).cluster;
            cluster.kafka.defects.union(cluster.zookeeper.defects)
        };
        self.cluster_ids().map(own).fold(Defects::NONE, Defects::union)
    }

    /// The same scenario with this defect repaired, and all else as it is, what it implies included: what the switch makes of a
    /// run.
    #[must_use]
    pub fn repaired_of(&self, defect: Defect) -> Self {
        self.in_each_cluster(|scenario| {
            scenario.cluster.kafka.repair_one(defect);
            scenario.cluster.zookeeper.repair_one(defect);
        })
    }

    /// Returns the shortest and longest time that a restarted broker takes to start.
    pub fn broker_restart_time(&self) -> (Span, Span) {
        let (low, high) = self.broker_start_up.unwrap_or_default();
        (low.max(self.start_up.0), high.max(self.start_up.1))
    }

    /// Whether any of its clusters is in KRaft mode.
    pub fn is_kraft(&self) -> bool {
        let mut clusters = self.others.iter().map(|other| &other.cluster).chain([&self.cluster]);
        clusters.any(|cluster| cluster.kafka.quorum.is_some())
    }

    /// All clusters, in their order.
    pub fn cluster_ids(&self) -> impl Iterator<Item = ClusterId> + use<> {
        let mut ids: Vec<ClusterId> = self.others.iter().map(|other| other.id).chain([self.cluster_id]).collect();
        ids.sort_unstable();
        ids.into_iter()
    }

    /// A cluster's name; `None` if it does not exist.
    pub fn name_of_cluster(&self, id: ClusterId) -> Option<&str> {
        if id == self.cluster_id {
            return Some(&self.cluster_name);
        }
        self.others.iter().find(|other| other.id == id).map(|other| other.name.as_str())
    }

    /// The same world as somebody in that cluster speaks of it: `cluster`, `workload` and `expect` are its own, and so is whatever a
    /// fault names by `broker.id`, `myid` or role. A run is the same, from wherever its scenario is seen. Without change if there
    /// is no such cluster.
    #[must_use]
    pub fn seen_from(&self, id: ClusterId) -> Self {
        let mut scenario = self.clone();
        scenario.look_from(id);
        scenario
    }

    fn look_from(&mut self, id: ClusterId) {
        let Some(index) = self.others.iter().position(|other| other.id == id) else { return };
        let NamedCluster { id, name, cluster, workload, expect } = self.others.remove(index);
        let before = NamedCluster {
            id: std::mem::replace(&mut self.cluster_id, id),
            name: std::mem::replace(&mut self.cluster_name, name),
            cluster: std::mem::replace(&mut self.cluster, cluster),
            workload: std::mem::replace(&mut self.workload, workload),
            expect: std::mem::replace(&mut self.expect, expect),
        };
        let place = self.others.partition_point(|other| other.id < before.id);
        self.others.insert(place, before);
    }

    /// The scenario after `change`, made in each cluster in turn as `cluster` and `workload`.
    #[must_use]
    pub fn in_each_cluster(&self, mut change: impl FnMut(&mut Self)) -> Self {
        let changed = self.try_in_each_cluster(|scenario| -> Result<(), std::convert::Infallible> {
            change(scenario);
            Ok(())
        });
        changed.unwrap_or_else(|never| match never {})
    }

    /// The same where a change may be refused.
    ///
    /// # Errors
    /// The first refusal.
    pub fn try_in_each_cluster<E>(&self, mut change: impl FnMut(&mut Self) -> Result<(), E>) -> Result<Self, E> {
        let mut scenario = self.clone();
        for id in self.cluster_ids() {
            scenario.look_from(id);
            change(&mut scenario)?;
        }
        scenario.look_from(self.cluster_id);
        Ok(scenario)
    }

    /// The processes, numbered and named. A pure function, so that everybody agrees on them.
    pub fn deployment(&self) -> Deployment {
        Deployment::of(self)
    }
}
