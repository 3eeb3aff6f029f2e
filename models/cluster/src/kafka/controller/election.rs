//! `kafka.controller.Election`: leader election as pure functions of an assignment and a partition state.

use faultline_types::id::{BrokerId, TopicPartition};

use super::context::ControllerContext;
use crate::kafka::protocol::LeaderAndIsr;

/// `PartitionLeaderElectionStrategy`.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash)]
pub(super) enum Strategy {
    /// The leader is dead or there never was one.
    Offline,
    /// Moves leadership back to the first replica of the assignment.
    Preferred,
    /// Moves leadership away from brokers that are about to stop.
    ControlledShutdown,
    /// Like `Offline`, and unclean whatever the topic's configuration says, because an operator asked for it.
    Unclean,
    /// Moves leadership to a target replica of a reassignment.
    Reassign,
}

/// Result of an election: the state to write and the recipients of LeaderAndIsr.
pub(super) struct Elected {
    pub(super) state: LeaderAndIsr,
    pub(super) recipients: Vec<BrokerId>,
}

/// Returns whether any ISR member is online. If none is, only an unclean election is possible.
pub(super) fn has_live_isr(context: &ControllerContext, partition: TopicPartition, state: &LeaderAndIsr) -> bool {
    state.isr.iter().any(|broker| context.is_online(*broker, partition))
}

/// Elects a leader, if there is a candidate, and increments the leader epoch. `partition_epoch` keeps the value read,
/// for the conditional write.
pub(super) fn elect(
    context: &ControllerContext,
    partition: TopicPartition,
    state: &LeaderAndIsr,
    strategy: Strategy,
    unclean: bool,
) -> Option<Elected> {
    let replicas = &context.partition(partition)?.replicas;
    let online = |broker: &BrokerId| context.is_online(*broker, partition);
    let live: Vec<BrokerId> = replicas.iter().copied().filter(online).collect();
    let epoch = state.leader_epoch + 1;
    match strategy {
        Strategy::Offline | Strategy::Unclean => {
            if let Some(leader) = live.iter().copied().find(|broker| state.isr.contains(broker)) {
                let isr = state.isr.iter().copied().filter(online).collect();
                let state = LeaderAndIsr { leader: Some(leader), leader_epoch: epoch, isr, ..state.clone() };
                return Some(Elected { state, recipients: live });
            }
            // A live ISR member rules out an unclean election, even if it is no longer a replica
            // (`collectUncleanLeaderElectionState`).
            let is_allowed = (unclean || strategy == Strategy::Unclean) && !has_live_isr(context, partition, state);
            let leader = *live.first().filter(|_| is_allowed)?;
            // KIP-704: the leader recovers alone before any follower joins the ISR.
            let state = LeaderAndIsr {
                leader: Some(leader),
                leader_epoch: epoch,
                isr: [leader].into(),
                recovering: true,
                ..state.clone()
            };
            Some(Elected { state, recipients: live })
        }
        Strategy::ControlledShutdown => {
            let there = |broker: &BrokerId| context.is_online_or_shutting_down(*broker, partition);
            let recipients: Vec<BrokerId> = replicas.iter().copied().filter(there).collect();
            let stays = |broker: &BrokerId| !context.shutting_down.contains(broker);
            let leader = recipients.iter().copied().find(|broker| state.isr.contains(broker) && stays(broker))?;
            let isr = state.isr.iter().copied().filter(stays).collect();
            let state = LeaderAndIsr { leader: Some(leader), leader_epoch: epoch, isr, ..state.clone() };
            Some(Elected { state, recipients })
        }
        Strategy::Reassign => {
            let target = context.assignment(partition)?.target();
            let leader = target.iter().copied().find(|broker| online(broker) && state.isr.contains(broker))?;
            let state = LeaderAndIsr { leader: Some(leader), leader_epoch: epoch, ..state.clone() };
            Some(Elected { state, recipients: replicas.to_vec() })
        }
        Strategy::Preferred => {
            let preferred = *replicas.first()?;
            let state = (online(&preferred) && state.isr.contains(&preferred)).then(|| LeaderAndIsr {
                leader: Some(preferred),
                leader_epoch: epoch,
                ..state.clone()
            })?;
            Some(Elected { state, recipients: replicas.to_vec() })
        }
    }
}
