//! The waits of real clients, which give no account of their own.

use faultline_types::id::{Group, MemberId, ProcessId, TopicPartition};
use faultline_types::waits::{Coordinator, Replica};

use super::chain::{Hop, Subject};
use super::{Chain, Diagnosis, Reason};

impl Chain {
    /// Describes a producer that could write to a partition and has no request in flight.
    pub(in crate::impact) fn without_request(client: ProcessId, id: TopicPartition) -> Self {
        Self::from(Reason::NoRequest { client }).of(Subject::Writes(client, id))
    }
}

impl Diagnosis<'_> {
    /// Returns whether a client has an unanswered Produce request for a partition.
    pub(in crate::impact) fn is_writing(&self, client: ProcessId, id: TopicPartition) -> bool {
        self.facts.is_some_and(|facts| facts.writer(client, id).is_some())
    }

    /// Returns whether a partition's last leader still acts as one.
    pub(in crate::impact) fn is_leading(&self, leader: ProcessId, id: TopicPartition) -> bool {
        self.facts.is_none_or(|facts| matches!(facts.replica(leader, id), Replica::Leader(_)))
    }

    /// Explains a coordinator's wait before it can assign a partition. `silent` returns the client of a member that
    /// has stopped sending requests.
    pub(in crate::impact) fn real_rebalance(
        &self,
        reader: ProcessId,
        group: &Group,
        id: TopicPartition,
        silent: impl Fn(MemberId) -> Option<ProcessId>,
    ) -> Option<Chain> {
        let log = self.state.offsets_partition(group);
        let coordinator = self.state.partitions.get(&log)?.leader?;
        // A member that is cut off from its coordinator waits for the network.
        if self.state.is_running(reader) && self.outage(reader, coordinator).is_some() {
            return None;
        }
        let chain = match self.facts?.coordinator(coordinator, group, id)? {
            Coordinator::Loading => return None,
            Coordinator::InitialDelay(delay) => Reason::InitialDelay(delay).into(),
            Coordinator::Members(members) => {
                let is_rebalancing = self.state.rebalancing.contains(group);
                match members.iter().find_map(|(it, timeout)| Some((silent(*it)?, *timeout))) {
                    Some((member, timeout)) => Reason::FormerMember { member, timeout, is_rebalancing }
                        .by(self.outage(member, coordinator).and_then(|it| it.fault)),
                    None if is_rebalancing => Reason::Rebalance.into(),
                    None => return None,
                }
            }
        };
        let subject = if id == log { Subject::Writes(reader, id) } else { Subject::Reads(reader, id) };
        Some(chain.behind(Hop::Coordinator(log)).of(subject))
    }
}
