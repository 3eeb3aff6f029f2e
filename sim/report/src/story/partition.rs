//! The history of one partition: the state of each replica over time, and the events that a story can name.

use std::collections::{BTreeMap, BTreeSet};
use std::sync::Arc;

use faultline_scenario::deployment::{Deployment, ProcessKind};
use faultline_types::id::{BrokerId, ProcessId, ValueId};
use faultline_types::kafka::config::Acks;
use faultline_types::observation::{DownCause, Observation, Observed, ReplicaRole, TruncateReason};
use faultline_types::time::Instant;
use serde::Serialize;

use super::expansions::Expansions;
use super::logs::{Exposure, Log, Logs};
use super::track::Track;
use crate::travel::replica_set::{Offsets, ReplicaSet};

#[derive(Debug, Default)]
pub(crate) struct PartitionHistory {
    pub(crate) name: String,
    pub(crate) replicas: BTreeMap<ProcessId, ReplicaHistory>,
    pub(crate) exposures: Track<Vec<Exposure>>,
    /// The offset up to which a mirror has copied it; empty if no mirror is followed.
    pub(crate) mirrored: Track<u64>,
    pub(crate) logs: Logs,
    pub(crate) events: Vec<(Instant, Change)>,
    /// `min.insync.replicas` at each acknowledgement.
    pub(crate) min_isr: Track<u32>,
    /// The producers' `acks` at each acknowledgement.
    pub(crate) acks: Track<Acks>,
    pub(super) expansions: Expansions,
    state: ReplicaSet,
    /// The processes of the brokers in the ISR.
    in_sync: BTreeSet<ProcessId>,
    /// The brokers whose replacements have taken over their replicas.
    replaced: BTreeSet<ProcessId>,
    /// The newest leader, with its epoch and with its log as of the last moment at which it led.
    newest: Option<(i32, ProcessId, Log)>,
    /// Whether that leader has gone down since.
    has_lost_leader: bool,
    /// The brokers that have lost their disks, and have appended nothing since.
    wiped: BTreeSet<ProcessId>,
    log_start: u64,
}

#[derive(Debug, Default)]
pub(crate) struct ReplicaHistory {
    pub(crate) offsets: Track<Offsets>,
    /// `None` while the broker neither has a log of the partition nor is in its ISR.
    pub(crate) standing: Track<Option<Standing>>,
}

/// The part of a replica's state that rarely changes.
#[derive(Clone, Debug, PartialEq, Eq, Serialize)]
pub(crate) struct Standing {
    /// The epoch in which it acts as leader.
    pub(crate) leads: Option<i32>,
    pub(crate) is_in_sync: bool,
    /// A member of the ISR may have yet to learn of the partition, or may have deleted its log already.
    pub(crate) has_log: bool,
    /// See [`Log::parts`].
    pub(crate) parts: Vec<(u64, usize)>,
}

#[derive(Clone, Debug)]
pub(crate) enum Change {
    /// A broker that did not lead before became leader, with its log ending at `leo`. The `former` leader had this many
    /// more records.
    Elected {
        leader: ProcessId,
        epoch: i32,
        leo: u64,
        former: Option<(ProcessId, u64)>,
    },
    /// A replaced leader appended records, for the first time since the last other event.
    StaleAppend {
        leader: ProcessId,
        epoch: i32,
    },
    IsrShrunk {
        isr: Arc<[BrokerId]>,
    },
    /// A replica's log end fell.
    Shortened {
        replica: ProcessId,
        from: u64,
        to: u64,
        how: Shortening,
    },
    Deleted {
        replica: ProcessId,
        leo: u64,
    },
}

/// The reason why a log became shorter.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum Shortening {
    Truncation,
    /// A crash lost the page cache.
    Unflushed,
    DiskLost,
}

impl PartitionHistory {
    pub(super) fn new(name: String) -> Self {
        Self { name, ..Self::default() }
    }

    /// Returns its name without that of its cluster.
    pub(super) fn own_name(&self) -> &str {
        self.name.split(' ').next().unwrap_or_default()
    }

    /// Handles an observation of this partition, or the end of a process.
    pub(super) fn observe(&mut self, seen: &Observed, deployment: &Deployment) {
        let (at, who) = (seen.at, seen.process);
        if let Some(change) = self.change(who, &seen.what) {
            self.events.push((at, change));
        }
        self.state.observe(who, &seen.what);
        self.expansions.observe(seen);

        if let Observation::Down { cause: DownCause::DiskLost, .. } = seen.what {
            self.wiped.insert(who);
        }

        match seen.what {
            Observation::Append { .. } => _ = self.wiped.remove(&who),
            Observation::Down { .. } if self.leader() == Some(who) => self.has_lost_leader = true,
            Observation::LeaderBegin { .. } => self.has_lost_leader = false,
            _ => {}
        }

        match seen.what {
            Observation::Append { base_offset, leader_epoch, ref values, .. } => {
                self.logs.append(who, base_offset, leader_epoch, values, at);
            }
            Observation::Truncate { to: end, .. }
            | Observation::LogLoaded { leo: end, .. }
            | Observation::LeaderBegin { leo: end, .. } => self.logs.replicas.entry(who).or_default().truncate(end),
            Observation::LogCreated { .. } => self.logs.replicas.entry(who).or_default().truncate(0),
            Observation::LogStart { log_start, .. } => self.log_start = self.log_start.max(log_start),
            Observation::LogDeleted { .. } => self.on_deleted(who),
            Observation::Acknowledge { min_isr, .. } => return self.min_isr.set(at, min_isr),
            Observation::SendOk { value, offset, acks, .. } => {
                self.acks.set(at, acks);
                self.logs.acknowledge(value, offset, at);
            }
            _ => {}
        }

        if !matches!(
            seen.what,
            Observation::Append { .. }
                | Observation::HighWatermark { .. }
                | Observation::SendOk { .. }
                | Observation::Down { .. }
        ) {
            self.update_members(who, deployment);
        }
        self.record(at);
    }

    /// Notes that the leader of a mirror's copy has appended a record.
    pub(super) fn on_mirrored(&mut self, value: ValueId, at: Instant) {
        let from = self.mirrored.last().copied().unwrap_or(0);
        if let Some(offset) = self.logs.offset_of(value, from) {
            self.mirrored.set(at, offset + 1);
        }
    }

    /// Returns the event that an observation is, given the state before it.
    fn change(&self, who: ProcessId, what: &Observation) -> Option<Change> {
        let before = self.state.replicas.get(&who).map_or(0, |offsets| offsets.leo);
        let at_restart = if self.wiped.contains(&who) { Shortening::DiskLost } else { Shortening::Unflushed };
        match *what {
            Observation::LeaderBegin { leader_epoch: epoch, leo, .. } => {
                // The controller also raises the epoch when it only shrinks the ISR.
                if !self.has_lost_leader && self.leader() == Some(who) {
                    return None;
                }

                let former = self.newest.as_ref().filter(|(_, leader, log)| *leader != who && log.end() > leo);
                let former = former.map(|(_, leader, log)| (*leader, log.end() - leo));
                Some(Change::Elected { leader: who, epoch, leo, former })
            }
            Observation::Append { role: ReplicaRole::Leader, leader_epoch: epoch, .. } => {
                let is_stale =
                    self.newest.as_ref().is_some_and(|(newest, leader, _)| epoch < *newest && *leader != who);
                let is_repeated = matches!(self.events.last(), Some((_, Change::StaleAppend { .. })));
                (is_stale && !is_repeated).then_some(Change::StaleAppend { leader: who, epoch })
            }
            Observation::IsrLocal { ref isr, .. } if isr.len() < self.state.isr.len() && self.leader() == Some(who) => {
                Some(Change::IsrShrunk { isr: Arc::clone(isr) })
            }
            Observation::Truncate { to, reason, .. } if to < before => {
                let how = if reason == TruncateReason::Recovery { at_restart } else { Shortening::Truncation };
                Some(Change::Shortened { replica: who, from: before, to, how })
            }
            Observation::LogLoaded { leo: to, .. } if to < before => {
                Some(Change::Shortened { replica: who, from: before, to, how: at_restart })
            }
            Observation::LogDeleted { .. } => Some(Change::Deleted { replica: who, leo: before }),
            _ => None,
        }
    }

    fn leader(&self) -> Option<ProcessId> {
        self.newest.as_ref().map(|(_, leader, _)| *leader)
    }

    fn on_deleted(&mut self, who: ProcessId) {
        self.logs.replicas.remove(&who);
        if self.logs.replicas.is_empty() {
            // An operator has deleted the topic, whose records are not lost. Old parts still refer to the branches.
            self.logs.forget_acknowledgements();
            (self.newest, self.log_start) = (None, 0);
        } else if let Some((_, leader, log)) = self.newest.as_mut().filter(|(_, leader, _)| *leader == who) {
            // The next leader can have no more than the longest log that is left.
            let longest = self.state.replicas.iter().max_by_key(|(_, offsets)| offsets.leo).map(|(id, _)| *id);
            if let Some((id, remaining)) = longest.and_then(|id| self.logs.replicas.get_key_value(&id)) {
                (*leader, *log) = (*id, remaining.clone());
            }
        }
    }

    /// Finds the processes behind the ISR's broker ids, in the cluster of `who`. A broker and its replacement share an id.
    fn update_members(&mut self, who: ProcessId, deployment: &Deployment) {
        let cluster = deployment.process(who).map(|process| process.cluster);
        let mut brokers = BTreeMap::new();
        let mut replacements = Vec::new();
        for process in deployment.processes.iter().filter(|process| Some(process.cluster) == cluster) {
            match process.kind {
                ProcessKind::Broker { broker } => _ = brokers.insert(broker, process.id),
                ProcessKind::Replacement { broker } if self.state.replicas.contains_key(&process.id) => {
                    replacements.push((broker, process.id));
                }
                _ => {}
            }
        }

        for (broker, replacement) in replacements {
            self.replaced.extend(brokers.insert(broker, replacement));
        }
        self.in_sync = self.state.isr.iter().filter_map(|broker| brokers.get(broker).copied()).collect();
    }

    fn record(&mut self, at: Instant) {
        if let Some((&epoch, &leader)) = self.state.leaders.last_key_value()
            && self.newest.as_ref().is_none_or(|(newest, ..)| epoch >= *newest)
            && let Some(log) = self.logs.replicas.get(&leader)
        {
            self.newest = Some((epoch, leader, log.clone()));
        }

        let is_in_sync = |id| self.in_sync.contains(&id);
        for id in &self.in_sync {
            self.replicas.entry(*id).or_default();
        }
        for (id, offsets) in &self.state.replicas {
            self.replicas.entry(*id).or_default().offsets.set(at, *offsets);
        }
        for (id, replica) in &mut self.replicas {
            let has_log = self.state.replicas.contains_key(id) && !self.replaced.contains(id);
            if !has_log && !is_in_sync(*id) {
                replica.standing.set(at, None);
                continue;
            }
            let standing = Standing {
                leads: self.state.epoch_of(*id),
                is_in_sync: is_in_sync(*id),
                has_log,
                parts: self.logs.replicas.get(id).map(|log| log.parts.clone()).unwrap_or_default(),
            };
            replica.standing.set(at, Some(standing));
        }

        let exposures = match &self.newest {
            Some((_, leader, log)) => self.logs.exposures((*leader, log), is_in_sync, self.log_start),
            None => Vec::new(),
        };
        self.exposures.set(at, exposures);
    }

    /// Returns the replicas at a moment, each with its standing.
    pub(super) fn standings(&self, at: Instant) -> impl Iterator<Item = (ProcessId, &Standing)> {
        self.replicas.iter().filter_map(move |(id, replica)| Some((*id, replica.standing.at(at)?.as_ref()?)))
    }
}
