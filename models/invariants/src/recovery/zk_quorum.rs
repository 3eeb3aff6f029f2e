//! L-ZK-QUORUM: ZooKeeper has one serving leader, every server that should be running follows it, and a write has
//! succeeded since the faults ended.

use faultline_types::id::ProcessId;
use faultline_types::observation::ZkRole;
use faultline_types::time::Instant;

use crate::config::ProcessKind;
use crate::format;
use crate::recovery::conditions::{Conditions, Subject};
use crate::views::Views;

pub(crate) const SOURCE: &str = "ZOOKEEPER-1653, ZOOKEEPER-2247, ZOOKEEPER-1419";

/// The role of each server.
#[derive(Clone, Debug)]
pub(crate) struct ZkQuorum {
    roles: Vec<(ZkRole, u32)>,
    /// The time since which each server has neither led nor followed the latest leader.
    unmet_since: Vec<Option<Instant>>,
    /// The time since which a successful write has been required.
    write_since: Option<Instant>,
}

impl ZkQuorum {
    pub(crate) fn new(servers: usize) -> Self {
        Self {
            roles: vec![(ZkRole::Looking, 0); servers],
            unmet_since: vec![Some(Instant::ZERO); servers],
            write_since: None,
        }
    }

    /// Returns whether there is a serving leader.
    pub(crate) fn is_led(&self) -> bool {
        self.roles.iter().any(|(role, _)| *role == ZkRole::Leading)
    }

    /// Records a server's role; `Looking` if it went down.
    pub(crate) fn on_role(&mut self, server: usize, role: ZkRole, epoch: u32, at: Instant) {
        self.roles[server] = (role, epoch);
        let leaders = self.roles.iter().filter(|(role, _)| *role == ZkRole::Leading);
        let newest = leaders.map(|(_, epoch)| *epoch).max();
        let leading: usize = self.roles.iter().filter(|role| **role == (ZkRole::Leading, newest.unwrap_or(0))).count();
        for ((role, epoch), since) in self.roles.iter().zip(&mut self.unmet_since) {
            let serves = matches!(role, ZkRole::Leading | ZkRole::Following) && Some(*epoch) == newest && leading == 1;
            match serves {
                true => *since = None,
                false => *since = since.or(Some(at)),
            }
        }
    }

    pub(crate) fn on_commit(&mut self) {
        self.write_since = None;
    }

    pub(crate) fn recovery_begins(&mut self, views: Views<'_>) {
        let config = &views.roster.config;
        self.write_since = (config.controller_probe || config.zookeeper_probe).then_some(views.at);
    }

    /// Returns the servers that should lead or follow, but do neither.
    pub(crate) fn not_serving(&self, views: Views<'_>) -> Vec<ProcessId> {
        let mut idle = Vec::new();
        for ((_, process), (role, _)) in views.roster.servers.iter().zip(&self.roles) {
            if !matches!(role, ZkRole::Leading | ZkRole::Following) && views.roster.wanted(*process) {
                idle.push(*process);
            }
        }
        idle
    }

    /// Reports the servers that are not serving, or else a missing leader or write.
    pub(crate) fn unmet(&self, views: Views<'_>, unmet: &mut Conditions<'_>) {
        let servers = &views.roster.servers;
        let leaders = || (0..servers.len()).filter(|server| self.roles[*server].0 == ZkRole::Leading);
        for (server, (sid, process)) in servers.iter().copied().enumerate() {
            let Some(since) = self.unmet_since[server].filter(|_| views.roster.wanted(process)) else { continue };
            unmet.add(since, Subject::Server(process), || {
                let (role, epoch) = self.roles[server];
                let how = if views.processes.is_up(process) { "it is" } else { "it is down, last seen" };
                let leaders =
                    format::list(leaders().map(|it| format!("{} in epoch {}", servers[it].0, self.roles[it].1)));
                let role = format!("{role:?}").to_lowercase();
                let what = format!("server {sid} is not serving under a single leader: {how} {role} in epoch {epoch}");
                format!("{what}; leaders: {leaders}")
            });
        }
        if unmet.worst.as_ref().is_some_and(|worst| worst.permit.is_none()) {
            return;
        }
        if !views.roster.lost.is_empty() && leaders().all(|leader| views.roster.is_lost(servers[leader].1)) {
            unmet.add(views.at, Subject::Quorum, || "no surviving ZooKeeper server is the leader".to_owned());
        } else if let Some(since) = self.write_since.filter(|_| !views.roster.are_all_lost(ProcessKind::Session)) {
            unmet
                .add(since, Subject::Sessions, || "no ZooKeeper write has succeeded since the faults ended".to_owned());
        }
    }
}
