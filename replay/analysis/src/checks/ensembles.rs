//! Tells a cluster's ZooKeeper ensembles apart, after an operator has restarted some servers as one of their own.
//!
//! Each ensemble elects its own leaders, and the leader epochs of one mean nothing to the other. So each gets a view of
//! the leaders, and the cluster's leaders are those of the largest ensemble that has a quorum. When the servers are
//! joined again, they all adopt the history of the one that wins the election.

use faultline_types::chunked_map::ChunkedMap;
use faultline_types::chunked_set::ChunkedSet;
use faultline_types::id::{BrokerId, FaultId, ProcessId, TopicPartition};
use faultline_types::kafka::znode::{self, PartitionStateZnode};
use faultline_types::observation::{FaultClass, Observation, Observed, ZkRole};
use faultline_types::time::Instant;
use faultline_types::zk::protocol::TxnBody;

/// The ensembles of one cluster.
#[derive(Clone, Debug)]
pub(crate) struct Ensembles {
    /// One view per history. The first is that of the original ensemble.
    views: Vec<View>,
    /// The index of the view that counts.
    current: usize,
    servers: ChunkedMap<ProcessId, Server>,
    brokers: ChunkedMap<ProcessId, BrokerId>,
    rivalry: Option<Rivalry>,
}

#[derive(Clone, Debug, Default)]
struct View {
    /// The newest leader of each partition, with its epoch.
    leaders: ChunkedMap<TopicPartition, (i32, ProcessId)>,
    /// The partition states that its servers have applied since the first split, as partition, epoch and leader.
    stored: ChunkedSet<(TopicPartition, i32, BrokerId)>,
}

#[derive(Clone, Debug, Default)]
struct Server {
    /// The index of the view whose history it has.
    view: usize,
    /// The fault that has split it off, while that lasts.
    split_by: Option<FaultId>,
    is_down: bool,
    is_leader: bool,
}

/// The first time at which two ensembles could both commit.
#[derive(Clone, Debug, PartialEq, Eq)]
pub(crate) struct Rivalry {
    pub(crate) at: Instant,
    /// The fault that split off the second ensemble.
    pub(crate) fault: FaultId,
    /// Its servers.
    pub(crate) servers: Vec<ProcessId>,
}

impl Default for Ensembles {
    fn default() -> Self {
        let views = vec![View::default()];
        Self { views, current: 0, servers: ChunkedMap::new(), brokers: ChunkedMap::new(), rivalry: None }
    }
}

impl Ensembles {
    /// Handles an observation. Returns whether another ensemble counts from now on.
    pub(crate) fn observe(&mut self, seen: &Observed) -> bool {
        let process = seen.process;
        match &seen.what {
            Observation::Registered { broker, .. } => _ = self.brokers.insert(process, *broker),
            Observation::LeaderBegin { partition, leader_epoch, .. } => {
                self.on_leader(*partition, *leader_epoch, process);
            }
            Observation::ZkApply { txn, .. } if self.have_split() => {
                let view = self.servers.get(&process).map_or(0, |server| server.view);
                self.views[view].store(&txn.body);
            }
            Observation::FaultBegin { fault, name, scope, .. } if FaultClass::of(name) == FaultClass::SplitEnsemble => {
                self.split(*fault, &scope.processes);
            }
            Observation::FaultEnd { fault } => {
                for server in self.servers.values_mut() {
                    server.split_by.take_if(|by| by == fault);
                }
            }
            Observation::Down { .. } => {
                if let Some(server) = self.servers.get_mut(&process) {
                    server.is_down = true;
                    server.is_leader = false;
                }
            }
            Observation::ZkRole { role, .. } => return self.on_role(process, *role, seen.at),
            _ => {}
        }
        false
    }

    /// Returns whether there has been more than one ensemble.
    pub(crate) fn have_split(&self) -> bool {
        self.views.len() > 1
    }

    /// Returns the first time at which two ensembles could both commit, if there was one.
    pub(crate) fn rivalry(&self) -> Option<&Rivalry> {
        self.rivalry.as_ref()
    }

    /// Iterates over the partitions with the epoch and the leader that count.
    pub(crate) fn leaders(&self) -> impl Iterator<Item = (TopicPartition, (i32, ProcessId))> {
        self.views[self.current].leaders.iter().map(|(partition, leader)| (*partition, *leader))
    }

    /// Returns whether only an ensemble that does not count has made `broker` the leader in `epoch`.
    pub(crate) fn is_foreign_leader(&self, partition: TopicPartition, epoch: i32, broker: ProcessId) -> bool {
        self.have_split() && !self.electors(partition, epoch, broker).contains(&self.current)
    }

    /// Returns whether a server belongs to an ensemble that does not count.
    pub(crate) fn is_foreign_server(&self, server: ProcessId) -> bool {
        self.servers.get(&server).is_some_and(|server| server.view != self.current)
    }

    /// Returns the views that have stored a leader. One that none has stored was elected before the split, and so by
    /// all.
    fn electors(&self, partition: TopicPartition, epoch: i32, broker: ProcessId) -> Vec<usize> {
        let has_stored = |view: &usize| {
            self.brokers.get(&broker).is_some_and(|id| self.views[*view].stored.contains(&(partition, epoch, *id)))
        };
        let electors: Vec<usize> = (0..self.views.len()).filter(has_stored).collect();
        if electors.is_empty() { (0..self.views.len()).collect() } else { electors }
    }

    fn on_leader(&mut self, partition: TopicPartition, epoch: i32, broker: ProcessId) {
        for view in self.electors(partition, epoch, broker) {
            let newest = self.views[view].leaders.entry(partition).or_insert((epoch, broker));
            if epoch >= newest.0 {
                *newest = (epoch, broker);
            }
        }
    }

    fn split(&mut self, fault: FaultId, servers: &[ProcessId]) {
        // The servers of another cluster are not known here.
        let Some(parent) = servers.iter().find_map(|server| self.servers.get(server)) else { return };
        self.views.push(self.views[parent.view].clone());
        for server in servers {
            let server = self.servers.entry(*server).or_default();
            server.view = self.views.len() - 1;
            server.split_by = Some(fault);
        }
    }

    fn on_role(&mut self, process: ProcessId, role: ZkRole, now: Instant) -> bool {
        let mut server = self.servers.get(&process).cloned().unwrap_or_default();
        server.is_down = false;
        server.is_leader = matches!(role, ZkRole::Synchronizing | ZkRole::Leading);
        if role == ZkRole::Following {
            let leader = self.servers.values().find(|other| other.is_leader && other.split_by == server.split_by);
            server.view = leader.map_or(server.view, |leader| leader.view);
        }
        let Server { view, split_by, .. } = server;
        self.servers.insert(process, server);

        let has_rival = (0..self.views.len()).any(|other| other != view && self.quorum(other) > 0);
        if let Some(fault) = split_by.filter(|_| role == ZkRole::Leading && has_rival) {
            let servers = self.servers.iter().filter(|(_, it)| it.split_by == split_by).map(|(id, _)| *id).collect();
            self.rivalry.get_or_insert(Rivalry { at: now, fault, servers });
        }

        let takes_over = self.quorum(view) > self.quorum(self.current);
        if takes_over {
            self.current = view;
        }
        takes_over
    }

    /// Returns the number of running servers with a view's history; zero unless they are a majority of their ensemble.
    fn quorum(&self, view: usize) -> usize {
        let members: Vec<&Server> = self.servers.values().filter(|it| it.view == view && !it.is_down).collect();
        // A server that is not split off still lists all servers.
        let listed = match members.first().and_then(|member| member.split_by) {
            Some(fault) => self.servers.values().filter(|server| server.split_by == Some(fault)).count(),
            None => self.servers.len(),
        };
        if members.len() * 2 > listed { members.len() } else { 0 }
    }
}

impl View {
    fn store(&mut self, body: &TxnBody) {
        match body {
            TxnBody::Create { path, data, .. } | TxnBody::SetData { path, data, .. } => {
                if let Some(partition) = znode::parse_partition_state_path(path)
                    && let Some(state) = znode::decode::<PartitionStateZnode>(data)
                {
                    self.stored.insert((partition, state.leader_epoch, BrokerId(state.leader)));
                }
            }
            TxnBody::Multi(bodies) => bodies.iter().for_each(|body| self.store(body)),
            _ => {}
        }
    }
}

#[cfg(test)]
mod tests {
    use faultline_types::id::Zxid;
    use faultline_types::observation::{DownCause, FaultScope};

    use super::*;

    fn see(ensembles: &mut Ensembles, process: u16, what: Observation) -> bool {
        ensembles.observe(&Observed { at: Instant::ZERO, process: ProcessId(process), incarnation: 1, what })
    }

    fn role(ensembles: &mut Ensembles, server: u16, role: ZkRole) -> bool {
        see(ensembles, server, Observation::ZkRole { role, epoch: 1, last_zxid: Zxid::ZERO })
    }

    /// Returns three servers, of which the first leads and the last has been split off.
    fn split() -> Ensembles {
        let mut ensembles = Ensembles::default();
        for (server, first) in [(1, ZkRole::Leading), (2, ZkRole::Following), (3, ZkRole::Following)] {
            role(&mut ensembles, server, first);
        }
        let scope = Box::new(FaultScope { processes: vec![ProcessId(3)], ..FaultScope::default() });
        let fault = Observation::FaultBegin { fault: FaultId(0), name: "reconfigure".into(), text: "".into(), scope };
        see(&mut ensembles, 0, fault);
        ensembles
    }

    #[test]
    fn a_minority_next_to_a_running_majority_is_a_rival_until_it_follows_again() {
        let mut ensembles = split();
        assert!(!role(&mut ensembles, 3, ZkRole::Leading));
        assert!(ensembles.is_foreign_server(ProcessId(3)));
        assert_eq!(ensembles.rivalry().map(|rivalry| &rivalry.servers[..]), Some(&[ProcessId(3)][..]));

        see(&mut ensembles, 0, Observation::FaultEnd { fault: FaultId(0) });
        role(&mut ensembles, 3, ZkRole::Looking);
        assert!(!role(&mut ensembles, 3, ZkRole::Following));
        assert!(!ensembles.is_foreign_server(ProcessId(3)));
    }

    #[test]
    fn a_forced_quorum_counts_if_the_majority_is_gone() {
        let mut ensembles = split();
        see(&mut ensembles, 1, Observation::Down { lossy: false, cause: DownCause::Killed });
        assert!(role(&mut ensembles, 3, ZkRole::Leading));
        assert_eq!(ensembles.rivalry(), None);
    }

    #[test]
    fn the_winner_of_the_election_after_the_split_counts() {
        let mut ensembles = split();
        role(&mut ensembles, 3, ZkRole::Leading);
        see(&mut ensembles, 0, Observation::FaultEnd { fault: FaultId(0) });
        role(&mut ensembles, 1, ZkRole::Looking);
        assert!(role(&mut ensembles, 1, ZkRole::Following));
        assert!(ensembles.is_foreign_server(ProcessId(2)));
    }
}
