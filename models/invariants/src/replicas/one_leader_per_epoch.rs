//! R-ONE-LEADER-PER-EPOCH: each leader epoch of a partition has at most one leader, the stored one.

use faultline_types::id::BrokerId;
use faultline_types::kafka::protocol::LeaderAndIsr;
use faultline_types::shared_vec::SharedVec;

use crate::check_log::{CheckLog, Invariant};
use crate::views::Views;

pub(crate) const SOURCE: &str = "own; KIP-101";

/// The stored leader and the actual leader of each epoch, per partition.
#[derive(Clone, Debug)]
pub(crate) struct OneLeaderPerEpoch {
    partitions: SharedVec<Epochs>,
}

/// The leaders of one partition's epochs. Both lists are in order of first observation, which is nearly epoch order, so
/// they are searched from the end.
#[derive(Clone, Debug, Default)]
struct Epochs {
    stored: Vec<(i32, BrokerId)>,
    begun: Vec<(i32, BrokerId)>,
}

impl OneLeaderPerEpoch {
    pub(crate) fn new(partitions: usize) -> Self {
        Self { partitions: SharedVec::new(partitions) }
    }

    /// Forgets the stored epochs after `epoch`, which a rollback of a migration has discarded.
    pub(crate) fn on_rollback(&mut self, partition: usize, epoch: i32) {
        self.partitions[partition].stored.retain(|(stored, _)| *stored <= epoch);
    }

    pub(crate) fn add_partition(&mut self) {
        self.partitions.push(Epochs::default());
    }

    pub(crate) fn on_partition_state(&mut self, partition: usize, now: &LeaderAndIsr) {
        let stored = &mut self.partitions[partition].stored;
        if let Some(leader) = now.leader
            && find(stored, now.leader_epoch).is_none()
        {
            stored.push((now.leader_epoch, leader));
        }
    }

    /// Checks a `LeaderBegin` of the broker with index `broker`.
    pub(crate) fn on_leader_begin(
        &mut self,
        partition: usize,
        broker: usize,
        epoch: i32,
        views: Views<'_>,
        check_log: &mut CheckLog,
    ) {
        let Epochs { stored, begun } = &mut self.partitions[partition];
        let id = views.roster.brokers[broker].0;
        let named = find(stored, epoch);
        let other = find(begun, epoch);
        check_log.record_checks(Invariant::OneLeaderPerEpoch, 1);
        if other.is_none() {
            begun.push((epoch, id));
        }
        let (rival, how) = match (named, other) {
            (_, Some(other)) if other != id => (other, "already led in that epoch"),
            (Some(named), _) if named != id => (named, "is the stored leader of that epoch"),
            _ => return,
        };
        check_log.record_violation(
            Invariant::OneLeaderPerEpoch,
            views.preconditions.states(partition),
            views.at,
            views.process,
            || {
                let name = views.roster.name(partition);
                let what = format!("broker {id} became leader of {name} in epoch {epoch}, but broker {rival} {how}");
                (what, views.partition_state(partition))
            },
        );
    }
}

fn find(epochs: &[(i32, BrokerId)], epoch: i32) -> Option<BrokerId> {
    epochs.iter().rev().find(|(e, _)| *e == epoch).map(|(_, leader)| *leader)
}
