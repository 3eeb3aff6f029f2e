//! Who keeps the metadata of a cluster and decides who leads: its ZooKeeper servers, or the controllers of KRaft mode.

use faultline_types::id::HostId;
use faultline_types::time::Span;

use crate::cluster::Kafka;
use crate::fault::ProcessSelector;
use crate::scenario::Scenario;

/// One of them.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) struct Member {
    /// As scenario files name it.
    pub(crate) process: ProcessSelector,
    /// Where it runs.
    pub(crate) host: HostId,
}

impl Scenario {
    /// All of them, ascending.
    pub(crate) fn ensemble(&self) -> Vec<Member> {
        if self.cluster.kafka.quorum.is_none() {
            let servers = self.cluster.zookeeper.servers.iter();
            return servers.map(|it| Member { process: ProcessSelector::ZooKeeper(it.sid), host: it.host }).collect();
        }
        let deployment = self.deployment();
        let controllers = deployment.controllers().filter_map(|(_, id)| deployment.process(id));
        controllers.map(|it| Member { process: it.selector(), host: it.host }).collect()
    }

    /// The one that leads the others.
    pub(crate) fn ensemble_leader(&self) -> ProcessSelector {
        match self.cluster.kafka.quorum {
            Some(_) => ProcessSelector::Controller,
            None => ProcessSelector::ZooKeeperLeader,
        }
    }

    /// Whether a process is one of them, and no broker.
    pub(crate) fn is_in_ensemble(&self, process: ProcessSelector) -> bool {
        match process {
            ProcessSelector::ZooKeeper(_) | ProcessSelector::ZooKeeperLeader => true,
            ProcessSelector::Controller => self.cluster.kafka.quorum.is_some(),
            ProcessSelector::Process(_) => self.ensemble().iter().any(|member| member.process == process),
            ProcessSelector::Broker(_) | ProcessSelector::LeaderOf(_) => false,
        }
    }
}

impl Kafka {
    /// How long a broker may be silent before the others do without it; the first broker's, if they differ. `None` without brokers.
    pub fn session_timeout(&self) -> Option<Span> {
        let first = self.brokers.first()?;
        let of_quorum = self.quorum.as_ref().map(|quorum| quorum.config.session_timeout());
        Some(of_quorum.unwrap_or_else(|| first.config.zookeeper_session_timeout()))
    }
}
