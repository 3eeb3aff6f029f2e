//! The scenario, which together with a seed defines a run.

use std::sync::Arc;

use faultline_types::application::Applications;
use faultline_types::defect::{Defect, Defects};
use faultline_types::id::ClusterId;
use faultline_types::time::Span;
use serde::{Deserialize, Serialize};

use crate::chaos::ChaosProfile;
use crate::cluster::Cluster;
use crate::deployment::Deployment;
use crate::expect::Expect;
use crate::fault::ProcessSelector;
use crate::guest::Guests;
use crate::mirror::Mirror;
use crate::monitoring::Monitoring;
use crate::schedule::Planned;
use crate::topology::Topology;
use crate::workload::Workload;
use crate::yaml::{self, ScenarioError};
use crate::{NotSimulated, library};

/// A deployment, the faults to inject into it, and the expected results.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct Scenario {
    /// One word, as in `sim run NAME`.
    pub name: String,
    /// Human-readable description.
    pub description: String,
    /// Sites, hosts and paths.
    pub topology: Topology,
    /// The current cluster, which `cluster`, `workload` and `expect` describe. It is the first one, unless
    /// [`Scenario::seen_from`] selected another.
    #[serde(default)]
    pub cluster_id: ClusterId,
    /// Name of the current cluster; empty if it is the only one.
    #[serde(default)]
    pub cluster_name: String,
    /// ZooKeeper and Kafka.
    pub cluster: Cluster,
    /// Topics and clients.
    pub workload: Workload,
    /// The other clusters, by ascending id.
    #[serde(default)]
    pub others: Vec<NamedCluster>,
    /// MirrorMaker flows between clusters.
    #[serde(default)]
    pub mirrors: Vec<Mirror>,
    /// Restart policy for processes that exit.
    pub supervisor: Restart,
    /// Range of the JVM start-up time, sampled uniformly. It delays every start, including the first.
    pub start_up: (Span, Span),
    /// Minimum and maximum time that a restarted broker takes to load the JVM and its logs. It applies to brokers and
    /// combined KRaft nodes, unless `start_up` is longer. The first start is not affected, so the warm-up need not
    /// grow.
    #[serde(default)]
    pub broker_start_up: Option<(Span, Span)>,
    /// Kernel TCP settings.
    pub tcp: Tcp,
    /// Monitoring settings.
    pub monitoring: Monitoring,
    /// Lengths of the run's phases.
    pub phases: Phases,
    /// Faults at fixed times.
    pub faults: Vec<Planned>,
    /// Profile for generating additional random faults.
    pub chaos: Option<ChaosProfile>,
    /// Expectations for the current cluster.
    pub expect: Expect,
    /// Operator actions after the faults end.
    pub rollback: Rollback,
    /// For a known-bug scenario, the violation that it reproduces.
    pub demonstrates: Option<Demonstration>,
    /// Settings of the real system that runs ignore although they could change the result.
    #[serde(default)]
    pub not_simulated: Vec<NotSimulated>,
    /// The real clients of a `sim serve` session. Only replay files have them.
    #[serde(default)]
    pub applications: Option<Arc<Applications>>,
    /// Users' own programs.
    #[serde(default)]
    pub guests: Guests,
}

/// One of several clusters.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct NamedCluster {
    /// Its index among all clusters.
    pub id: ClusterId,
    /// Its name, which prefixes its process names: `east.broker1`.
    pub name: String,
    /// ZooKeeper and Kafka.
    pub cluster: Cluster,
    /// Its topics and clients.
    pub workload: Workload,
    /// Its expectations.
    pub expect: Expect,
}

/// A claim that a scenario violates an invariant with its known bugs enabled, and none without them.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct Demonstration {
    /// The invariant's id, or [`Demonstration::STALE_READ`].
    pub law: String,
    /// Number of seeds to try: at least one seed in `0..within` violates the invariant.
    pub within: u32,
}

impl Demonstration {
    /// Stands for the scenario's `stale_read` expectation, for a bug that only delays consumers.
    pub const STALE_READ: &str = "S-STALE-READ";

    /// Returns the valid values of `law`, each with the id that it stands for.
    pub(crate) fn choices() -> Vec<(&'static str, &'static str)> {
        let invariants = crate::yaml::invariant_text().into_iter().map(|(word, invariant)| (word, invariant.name()));
        invariants.chain([(Self::STALE_READ, Self::STALE_READ)]).collect()
    }
}

/// The supervisor's policy, as systemd's `Restart=` and `RestartSec=`.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub enum Restart {
    /// The process restarts after this delay.
    After(Span),
    /// It stays down.
    Never,
}

impl Default for Restart {
    /// Uses a `RestartSec` that is typical of Kafka and ZooKeeper unit files.
    fn default() -> Self {
        Self::After(Span::from_secs(5))
    }
}

/// Kernel TCP settings, with Linux's defaults.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct Tcp {
    /// Minimum retransmission timeout once the RTT has been measured.
    pub rto_min: Span,
    /// Maximum retransmission timeout.
    pub rto_max: Span,
    /// Retransmission timeout for SYNs, and before the RTT has been measured.
    pub rto_initial: Span,
    /// `tcp_retries2`: a connection is aborted after retransmitting for the time that this many retransmissions take,
    /// backing off from 200 ms to [`Tcp::rto_max`].
    pub retries2: u32,
    /// `tcp_syn_retries`: repeated SYNs before a connect fails.
    pub syn_retries: u32,
    /// `tcp_syn_linear_timeouts`: number of SYN timeouts before exponential backoff starts (since Linux 6.5; 0 before).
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
    /// Time from the start until faults may begin.
    pub warm_up: Span,
    /// The fault phase.
    pub faults: Span,
    /// Time for which all liveness invariants must hold before the recovery phase ends.
    pub quiet_hold: Span,
    /// Deadline of the recovery phase. With `None`, the liveness invariants derive it from the configuration.
    pub quiet_limit: Option<Span>,
    /// Whether each seed starts the brokers' periodic timers (ISR check, heartbeat, ZooKeeper ping, high watermark
    /// checkpoint) at a random point of their periods. Otherwise the timers start when the broker starts, and all seeds
    /// detect a fault at nearly the same time. Replay files that lack this field were recorded with `false`.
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

/// Operator actions at the start of the recovery phase.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct Rollback {
    /// Processes that are restarted, in this order.
    pub restart: Vec<ProcessSelector>,
}

impl Scenario {
    /// Parses a scenario file. `file_name` is used only in error messages. A `base` must be a library scenario.
    ///
    /// # Errors
    /// Returns all errors, in line order.
    pub fn parse(file_name: &str, text: &str) -> Result<Self, Vec<ScenarioError>> {
        Self::parse_upon(file_name, text, &|name| match yaml::base::is_path(name) {
            true => yaml::base::no_file(name),
            false => library::find(name).map(|entry| entry.text.to_owned()),
        })
    }

    /// Like [`Scenario::parse`], but resolves `base` and the path of a step's `plan` with `find`, which returns the
    /// text or an error message.
    ///
    /// # Errors
    /// Same as [`Scenario::parse`].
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

    /// Returns a copy with all known bugs disabled.
    #[must_use]
    pub fn repaired(&self) -> Self {
        self.in_each_cluster(|scenario| {
            scenario.cluster.kafka.repair();
            scenario.cluster.zookeeper.repair();
        })
    }

    /// Returns the known bugs enabled in any cluster.
    pub fn defects(&self) -> Defects {
        let own = |id| {
            let cluster = self.seen_from(id).cluster;
            cluster.kafka.defects.union(cluster.zookeeper.defects)
        };
        self.cluster_ids().map(own).fold(Defects::NONE, Defects::union)
    }

    /// Returns a copy with only this known bug disabled. Bugs that it implies stay enabled, which isolates its effect
    /// on a run.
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

    /// Returns whether any cluster is in KRaft mode.
    pub fn is_kraft(&self) -> bool {
        let mut clusters = self.others.iter().map(|other| &other.cluster).chain([&self.cluster]);
        clusters.any(|cluster| cluster.kafka.is_kraft())
    }

    /// Iterates over the cluster ids in ascending order.
    pub fn cluster_ids(&self) -> impl Iterator<Item = ClusterId> + use<> {
        let mut ids: Vec<ClusterId> = self.others.iter().map(|other| other.id).chain([self.cluster_id]).collect();
        ids.sort_unstable();
        ids.into_iter()
    }

    /// Returns a cluster's name, or `None` if it does not exist.
    pub fn name_of_cluster(&self, id: ClusterId) -> Option<&str> {
        if id == self.cluster_id {
            return Some(&self.cluster_name);
        }
        self.others.iter().find(|other| other.id == id).map(|other| other.name.as_str())
    }

    /// Returns a cluster's definition; that of the current cluster if `id` is unknown.
    pub(crate) fn cluster_with_id(&self, id: ClusterId) -> &Cluster {
        self.others.iter().find(|other| other.id == id).map_or(&self.cluster, |other| &other.cluster)
    }

    /// Returns a copy with `id` as the current cluster. The fields `cluster`, `workload` and `expect` then describe
    /// that cluster, and fault targets given by `broker.id`, `myid` or role refer to it. The choice of current cluster
    /// has no effect on a run. An unknown `id` changes nothing.
    #[must_use]
    pub fn seen_from(&self, id: ClusterId) -> Self {
        let mut scenario = self.clone();
        scenario.switch_cluster(id);
        scenario
    }

    fn switch_cluster(&mut self, id: ClusterId) {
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

    /// Returns a copy with `change` applied once per cluster, with that cluster as the current one.
    #[must_use]
    pub fn in_each_cluster(&self, mut change: impl FnMut(&mut Self)) -> Self {
        let changed = self.try_in_each_cluster(|scenario| -> Result<(), std::convert::Infallible> {
            change(scenario);
            Ok(())
        });
        changed.unwrap_or_else(|never| match never {})
    }

    /// Like [`Scenario::in_each_cluster`], for a change that can fail.
    ///
    /// # Errors
    /// Returns the first error.
    pub fn try_in_each_cluster<E>(&self, mut change: impl FnMut(&mut Self) -> Result<(), E>) -> Result<Self, E> {
        let mut scenario = self.clone();
        for id in self.cluster_ids() {
            scenario.switch_cluster(id);
            change(&mut scenario)?;
        }
        scenario.switch_cluster(self.cluster_id);
        Ok(scenario)
    }

    /// Returns the numbered and named processes. This is a pure function, so all components agree on them.
    pub fn deployment(&self) -> Deployment {
        Deployment::of(self)
    }
}
