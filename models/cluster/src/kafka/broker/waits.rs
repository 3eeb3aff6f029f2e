//! The waits of a broker's components.

use faultline_types::id::{ConnId, Group, TopicPartition};
use faultline_types::waits::{Coordinator, Leader, Replica};

use super::Broker;

impl Broker {
    pub(crate) fn replica_wait(&self, partition: TopicPartition) -> Replica {
        if let Some(hosted) = &self.parts.hosted.0
            && !partition.topic.is_internal()
        {
            return hosted.code.wait(partition);
        }
        match self.parts.replicas.wait(partition, self.mode.writes_isr()) {
            // The lock of an ISR write blocks the request handlers, and with them the other partitions.
            Replica::Leader(leader) if self.mode.locked().is_some() => {
                Replica::Leader(Leader { is_changing_isr: true, ..leader })
            }
            replica => replica,
        }
    }

    pub(crate) fn delayed_produce(&self, is_clients: &dyn Fn(ConnId) -> bool) -> Option<TopicPartition> {
        match &self.parts.hosted.0 {
            Some(hosted) => hosted.code.delayed_produce(is_clients),
            None => self.parts.replicas.delayed_produce(is_clients),
        }
    }

    pub(crate) fn coordinator_wait(&self, group: &Group, partition: TopicPartition) -> Option<Coordinator> {
        self.groups.wait(group, partition)
    }
}
