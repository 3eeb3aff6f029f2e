//! The stops that Strimzi defers, because a partition or the quorum cannot spare the node yet.

use std::collections::{BTreeMap, BTreeSet};

use faultline_scenario::roll::{needs_replica, needs_voter};
use faultline_types::id::BrokerId;
use serde::Serialize;

use super::effect::running_brokers;
use super::{Effect, Partitions};
use crate::subject::Subject;

/// The reason why Strimzi does not stop a node yet. Its roll blocks for as long as that lasts.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize)]
pub struct Deferral {
    /// The partitions that need the node for their min ISR.
    pub partitions: Partitions,
    /// The nodes that are missing from their ISRs, or from the quorum.
    pub missing: BTreeSet<BrokerId>,
    /// Whether the quorum needs the node.
    pub is_for_quorum: bool,
    /// Whether waiting alone may not end it, because the missing nodes are stopped or impaired.
    pub may_block: bool,
}

impl Effect {
    /// Moves the harm that Strimzi's checks prevent into [`Self::deferral`], if they precede this stop.
    pub(super) fn defer(&mut self, cluster: &Subject) {
        if !self.down.is_deferrable {
            return;
        }
        let Some(&node) = self.down.nodes.first() else { return };
        let mut deferral = Deferral::default();

        let quorum = &mut self.quorum;
        if quorum.stopping > 0 && needs_voter(quorum.voters, quorum.voters - quorum.stopped.len() - quorum.stopping) {
            deferral.missing.extend(quorum.stopped.iter().copied().map(BrokerId));
            (deferral.is_for_quorum, deferral.may_block) = (true, true);
            quorum.stopping = 0;
        }

        let running = running_brokers(cluster);
        let topics = BTreeMap::from_iter(cluster.census.topics.iter().map(|topic| (&topic.name, topic)));
        for (name, numbers) in self.affected.values_mut().flatten() {
            let (topic, min_isr) = (topics[name], cluster.min_isr(topics[name]));
            numbers.retain(|number| {
                let Some(partition) = topic.placement.get(*number) else { return true };
                // Strimzi believes the ISR, even if a member has failed and is yet to be dropped from it.
                let others = partition.isr().filter(|id| *id != node).count();
                if !partition.replicas.contains(&node) || !needs_replica(partition.replicas.len(), others, min_isr) {
                    return true;
                }

                let is_missing = |id: &&BrokerId| **id != node && partition.isr().all(|member| member != **id);
                let missing = partition.replicas.iter().filter(is_missing);
                let can_return = |id: &&BrokerId| running.contains(id) && partition.impairment_of(**id).is_none();
                deferral.may_block |=
                    partition.is_offline || others + missing.clone().filter(can_return).count() < min_isr;
                deferral.missing.extend(missing);
                deferral.partitions.entry(name.clone()).or_default().push(*number);
                false
            });
        }
        if deferral == Deferral::default() {
            return;
        }

        deferral.partitions.values_mut().for_each(|numbers| numbers.sort_unstable());
        for partitions in self.affected.values_mut() {
            partitions.retain(|_, numbers| !numbers.is_empty());
        }
        self.affected.retain(|_, partitions| !partitions.is_empty());
        if self.affected.is_empty() {
            self.awaited.clear();
            self.lacks_replicas.clear();
        }
        self.deferral = Some(deferral);
    }
}
