//! The part of a cluster that survives permanent faults, and the liveness that can still be required of it.
//!
//! A process is lost if it is permanently stopped, or permanently partitioned from the side that has a majority of the
//! voters. Liveness invariants ignore lost processes. They are waived where the survivors cannot satisfy them.

use std::collections::BTreeSet;

use faultline_types::id::{BrokerId, HostId, ProcessId};

use crate::check_log::{Invariant, Permit};
use crate::config::{CheckerConfig, ProcessKind};
use crate::views::Views;

/// Effect of a permanent fault.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum Damage {
    /// These processes are down or paused.
    Stopped(Vec<ProcessId>),
    /// No packet passes from the first host of each pair to the second.
    Severed(Vec<(HostId, HostId)>),
    /// Part of the cluster is slow or unreliable, so that no bound on recovery holds.
    Degraded,
}

/// Accumulated effect of all permanent faults so far.
#[derive(Clone, Debug, Default)]
pub(crate) struct Survivors {
    stopped: BTreeSet<ProcessId>,
    severed: BTreeSet<(HostId, HostId)>,
    is_degraded: bool,
}

/// Result of [`Survivors::assess`].
#[derive(Clone, Debug)]
pub(crate) struct Assessment {
    pub(crate) lost: BTreeSet<ProcessId>,
    /// Reason why no liveness invariant can be required, if there is one.
    pub(crate) waiver: Option<Permit>,
}

impl Survivors {
    pub(crate) fn add(&mut self, damage: Damage) {
        match damage {
            Damage::Stopped(processes) => self.stopped.extend(processes),
            // TCP needs both directions.
            Damage::Severed(links) => self.severed.extend(links.into_iter().flat_map(|(a, b)| [(a, b), (b, a)])),
            Damage::Degraded => self.is_degraded = true,
        }
    }

    /// Records that a process started, which can also happen to a permanently paused process if it is restarted.
    /// Returns whether a permanent fault had stopped the process.
    pub(crate) fn on_up(&mut self, process: ProcessId) -> bool {
        self.stopped.remove(&process)
    }

    /// Determines the lost processes, given the current `voters` of the ensemble or metadata quorum.
    pub(crate) fn assess(&self, config: &CheckerConfig, voters: &[ProcessId]) -> Assessment {
        let host = |process: &ProcessId| config.processes[usize::from(process.0)].host;
        let own = (0..).map(ProcessId).zip(&config.processes).filter(|(_, it)| match it.kind {
            ProcessKind::Elsewhere => false,
            ProcessKind::Broker(_) => it.wanted,
            _ => true,
        });
        let (mut lost, running): (BTreeSet<_>, BTreeSet<_>) =
            own.map(|(id, _)| id).partition(|id| self.stopped.contains(id));
        let is_server = |id: &&ProcessId| {
            let kind = config.processes[usize::from(id.0)].kind;
            matches!(kind, ProcessKind::ZooKeeper(_) | ProcessKind::Broker(_) | ProcessKind::Controller(_))
        };
        let servers: BTreeSet<HostId> = running.iter().filter(is_server).map(host).collect();
        let live_voters: Vec<HostId> = voters.iter().filter(|voter| running.contains(voter)).map(host).collect();
        let has_majority =
            |side: &BTreeSet<HostId>| live_voters.iter().filter(|it| side.contains(it)).count() > voters.len() / 2;
        let Some(side) = live_voters.iter().map(|voter| self.side_of(*voter, &servers)).find(has_majority) else {
            return Assessment { lost, waiver: Some(Permit::NoSurvivingQuorum) };
        };
        let mut is_partial = false;
        for process in running {
            let unreachable = side.iter().filter(|other| self.severed.contains(&(host(&process), **other))).count();
            if unreachable == side.len() {
                lost.insert(process);
            } else {
                is_partial |= unreachable > 0;
            }
        }
        Assessment { lost, waiver: (is_partial || self.is_degraded).then_some(Permit::PermanentlyDegraded) }
    }

    /// Returns the hosts among `servers` that are connected to `first`, directly or through each other.
    fn side_of(&self, first: HostId, servers: &BTreeSet<HostId>) -> BTreeSet<HostId> {
        let mut side = BTreeSet::from([first]);
        let mut pending = vec![first];
        while let Some(from) = pending.pop() {
            let reachable = servers.iter().filter(|to| !self.severed.contains(&(from, **to)));
            pending.extend(reachable.filter(|to| side.insert(**to)));
        }
        side
    }
}

/// Returns whether some partition has lost so many replicas that it cannot become available again: fewer than
/// `min.insync.replicas` survive, or none that may be elected.
pub(crate) fn has_stranded_partition(views: Views<'_>) -> bool {
    views.store.live_partitions().any(|partition| {
        let Some(state) = views.store.partition(partition) else { return false };
        let replicas = views.store.replicas(partition).unwrap_or(&state.isr);
        let left = replicas.iter().filter(|id| !views.roster.is_broker_lost(**id)).count();
        if left == replicas.len() {
            return false;
        }
        let topic = views.roster.name(partition).topic;
        let is_candidate = |id: &BrokerId| !views.roster.is_broker_lost(*id);
        let has_candidate = views.settings.always_elects_unclean(topic, views) || state.isr.iter().any(is_candidate);
        let min_isr = *views.settings.min_isr(topic, views.seen).end() as usize;
        left < min_isr.min(views.store.replica_count(partition)) || !has_candidate
    })
}

/// Returns whether `permit`, a consequence of permanent faults, excuses a violation of `invariant`.
pub(crate) fn waives(permit: Permit, invariant: Invariant) -> bool {
    match permit {
        Permit::TooFewSurvivingReplicas => invariant.needs_replication() || invariant == Invariant::NoStray,
        _ => invariant == Invariant::ZkQuorum || invariant.needs_controllers(),
    }
}

impl Invariant {
    /// Returns whether this liveness invariant cannot hold while a partition lacks enough in-sync replicas.
    pub(crate) fn needs_replication(self) -> bool {
        matches!(
            self,
            Self::Produce
                | Self::IsrFull
                | Self::FullyReplicated
                | Self::NoOffline
                | Self::Consume
                | Self::GroupStable
                | Self::ReassignmentDone
                | Self::DeletionDone
                | Self::TxnResolved
        )
    }
}
