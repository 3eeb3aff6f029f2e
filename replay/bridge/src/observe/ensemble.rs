//! Roles and epochs of ZooKeeper servers, inferred from their responses to `srvr`.
//!
//! A response has a role and a zxid, but no epoch. A leader's zxid is in the leader's own epoch from the start
//! (`Leader.lead`). A follower reports its last transaction, which stays in the previous epoch until the next write, so
//! a follower's epoch is taken from the leader. A server that does not respond keeps its last role for as long as a
//! fault can explain the silence.

use std::collections::{BTreeMap, BTreeSet};

use faultline_types::id::{ProcessId, Zxid};
use faultline_types::observation::{Observation, ZkRole};
use faultline_types::time::{Instant, Span};

use super::history::{Phase, Saw};

/// Time without faults after which a silent server counts as not serving. An observer's probe that began during a fault
/// takes up to 2 s to time out.
const MAX_SILENCE: Span = Span::from_secs(3);

/// State of the ensemble as its observers know it.
#[derive(Clone, Debug, Default)]
pub(super) struct Ensemble {
    servers: BTreeMap<ProcessId, Server>,
    /// Active faults, by their numbers.
    faults: BTreeSet<u32>,
    last_fault_end: Instant,
}

#[derive(Clone, Copy, Debug, Default)]
struct Server {
    /// Last reported role and epoch.
    state: Option<(ZkRole, u32)>,
    last_zxid: Zxid,
    silent_since: Option<Instant>,
}

/// Observations of changed roles, each with its server.
type Changes = Vec<(ProcessId, Observation)>;

impl Ensemble {
    /// Handles a history entry of any kind. Returns the role changes that follow from the entry and from the time that
    /// has passed.
    pub(super) fn take(&mut self, at: Instant, process: ProcessId, saw: &Saw) -> Changes {
        let mut changes = Changes::new();
        if self.faults.is_empty() && at - self.last_fault_end >= MAX_SILENCE {
            for (id, server) in &mut self.servers {
                if server.silent_since.is_some_and(|since| at - since >= MAX_SILENCE) {
                    server.stop_serving(*id, &mut changes);
                }
            }
        }
        match *saw {
            Saw::Role { role, zxid } => self.on_answer(process, role, zxid, &mut changes),
            Saw::Unreachable => _ = self.servers.entry(process).or_default().silent_since.get_or_insert(at),
            // The `Down` observation already ends the server's role.
            Saw::Killed | Saw::Exited { .. } => {
                if let Some(server) = self.servers.get_mut(&process) {
                    server.stop_serving(process, &mut Changes::new());
                }
            }
            Saw::FaultBegins { fault, .. } => _ = self.faults.insert(fault),
            Saw::FaultEnds { fault } if self.faults.remove(&fault) => self.last_fault_end = at,
            Saw::Phase(Phase::Quiet) if !self.faults.is_empty() => {
                self.faults.clear();
                self.last_fault_end = at;
            }
            _ => {}
        }
        changes
    }

    fn on_answer(&mut self, process: ProcessId, role: ZkRole, zxid: Zxid, changes: &mut Changes) {
        let epoch = match role {
            ZkRole::Following => self.servers.values().filter_map(Server::leader_epoch).fold(zxid.epoch(), u32::max),
            _ => zxid.epoch(),
        };
        // An unresponsive leader of an older epoch must have lost its quorum to the new leader.
        for (id, other) in self.servers.iter_mut().filter(|(id, _)| role == ZkRole::Leading && **id != process) {
            if other.silent_since.is_some() && other.leader_epoch().is_some_and(|older| older < epoch) {
                other.stop_serving(*id, changes);
            }
        }
        let server = self.servers.entry(process).or_default();
        (server.last_zxid, server.silent_since) = (zxid, None);
        server.set(process, role, epoch, changes);
        // Followers may answer before their new leader does, or rejoin between two probes.
        for (id, other) in self.servers.iter_mut().filter(|_| role == ZkRole::Leading) {
            if other.silent_since.is_none() && matches!(other.state, Some((ZkRole::Following, older)) if older < epoch)
            {
                other.set(*id, ZkRole::Following, epoch, changes);
            }
        }
    }
}

impl Server {
    fn leader_epoch(&self) -> Option<u32> {
        self.state.filter(|(role, _)| *role == ZkRole::Leading).map(|(_, epoch)| epoch)
    }

    fn stop_serving(&mut self, id: ProcessId, changes: &mut Changes) {
        self.set(id, ZkRole::Looking, self.state.map_or(0, |(_, epoch)| epoch), changes);
    }

    fn set(&mut self, id: ProcessId, role: ZkRole, epoch: u32, changes: &mut Changes) {
        if self.state.replace((role, epoch)) != Some((role, epoch)) {
            changes.push((id, Observation::ZkRole { role, epoch, last_zxid: self.last_zxid }));
        }
    }
}
