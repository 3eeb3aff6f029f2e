//! L-ZK-QUORUM: ZooKeeper has one serving leader, every server that should be running follows it, and a write has
//! succeeded since the faults ended.

use faultline_types::observation::ZkRole;
use faultline_types::time::Instant;

use crate::config::ProcessKind;
use crate::format;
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

    /// Returns the longest-pending condition and when it began.
    pub(crate) fn oldest(&self, views: Views<'_>) -> Option<(Instant, String)> {
        let servers = &views.roster.servers;
        let waiting = (0..servers.len()).filter(|server| views.roster.wanted(servers[*server].1));
        let oldest = waiting.filter_map(|server| Some((self.unmet_since[server]?, server))).min();
        let Some((since, server)) = oldest else {
            let leads = |server: &usize| self.roles[*server].0 == ZkRole::Leading;
            let mut leaders = (0..servers.len()).filter(leads).map(|server| servers[server].1);
            if !views.roster.lost.is_empty() && leaders.all(|leader| views.roster.is_lost(leader)) {
                return Some((views.at, "no surviving ZooKeeper server is the leader".to_owned()));
            }
            let since = self.write_since.filter(|_| !views.roster.are_all_lost(ProcessKind::Session));
            return since.map(|since| (since, "no ZooKeeper write has succeeded since the faults ended".to_owned()));
        };
        let (sid, process) = servers[server];
        let (role, epoch) = self.roles[server];
        let how = if views.processes.is_up(process) { "it is" } else { "it is down, last seen" };
        let leader = (0..servers.len()).filter(|other| self.roles[*other].0 == ZkRole::Leading);
        let leaders =
            format::list(leader.map(|other| format!("{} in epoch {}", servers[other].0, self.roles[other].1)));
        let role = format!("{role:?}").to_lowercase();
        let what = format!("server {sid} is not serving under a single leader: {how} {role} in epoch {epoch}");
        Some((since, format!("{what}; leaders: {leaders}")))
    }
}
