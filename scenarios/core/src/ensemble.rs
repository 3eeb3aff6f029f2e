//! A cluster's metadata servers: its ZooKeeper servers or KRaft controllers.

use faultline_types::id::HostId;
use faultline_types::time::Span;

use crate::cluster::Kafka;
use crate::fault::ProcessSelector;
use crate::scenario::Scenario;

/// A metadata server.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) struct Member {
    /// Its selector in scenario files.
    pub(crate) process: ProcessSelector,
    /// Its host.
    pub(crate) host: HostId,
}

impl Scenario {
    /// Returns the metadata servers in ascending id order. A cluster that migrates has both kinds.
    pub(crate) fn ensemble(&self) -> Vec<Member> {
        if !self.cluster.kafka.is_kraft() {
            let servers = self.cluster.zookeeper.servers.iter();
            let servers = servers.map(|it| Member { process: ProcessSelector::ZooKeeper(it.sid), host: it.host });
            return servers.chain(self.quorum_members()).collect();
        }
        self.quorum_members()
    }

    fn quorum_members(&self) -> Vec<Member> {
        if self.cluster.kafka.quorum.is_none() {
            return Vec::new();
        }
        let deployment = self.deployment();
        let controllers = deployment.controllers().filter_map(|(_, id)| deployment.process(id));
        controllers.map(|it| Member { process: it.selector(), host: it.host }).collect()
    }

    /// Returns the selector for the leader of the metadata servers.
    pub(crate) fn ensemble_leader(&self) -> ProcessSelector {
        match self.cluster.kafka.kraft_quorum() {
            Some(_) => ProcessSelector::Controller,
            None => ProcessSelector::ZooKeeperLeader,
        }
    }

    /// Returns whether a selector refers to a metadata server rather than a broker.
    pub(crate) fn is_in_ensemble(&self, process: ProcessSelector) -> bool {
        match process {
            ProcessSelector::ZooKeeper(_) | ProcessSelector::ZooKeeperLeader => true,
            ProcessSelector::Controller => self.cluster.kafka.is_kraft(),
            ProcessSelector::Process(_) => self.ensemble().iter().any(|member| member.process == process),
            ProcessSelector::Broker(_) | ProcessSelector::LeaderOf(_) | ProcessSelector::Role(_) => false,
        }
    }
}

impl Kafka {
    /// Returns the broker session timeout (the first broker's, if they differ), or `None` if there are no brokers.
    pub fn session_timeout(&self) -> Option<Span> {
        let first = self.brokers.first()?;
        let of_quorum = self.kraft_quorum().map(|quorum| quorum.config.session_timeout());
        Some(of_quorum.unwrap_or_else(|| first.config.zookeeper_session_timeout()))
    }
}
