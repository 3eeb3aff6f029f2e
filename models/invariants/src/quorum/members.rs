//! The voters of a dynamic metadata quorum, and whether enough of them still have their disks. This is a precondition,
//! not an invariant: with too few voters left, no leader can be elected, the voter set cannot change, and the cluster
//! cannot recover.

use faultline_types::chunked_set::ChunkedSet;
use faultline_types::id::BrokerId;
use faultline_types::kafka::kraft::voters::{Replica, VoterChange, VoterChangeEnd, Voters};

/// Membership of the metadata quorum.
#[derive(Clone, Debug, Default)]
pub(super) struct Members {
    /// The last committed voter set; `None` in a static quorum.
    voters: Option<Voters>,
    /// The voter set of a change that was written but may never commit. The change takes effect on every node that has
    /// read it.
    pending: Option<Voters>,
    /// The voters whose removal has failed since the last leader took over. A leader may have written one of the
    /// removals before it died.
    failed_removals: Vec<Replica>,
    /// Voters that have lost their disks.
    replaced: ChunkedSet<BrokerId>,
}

impl Members {
    /// Returns whether the quorum is dynamic, in which case a node that lost its disk cannot vote.
    pub(super) fn can_change(&self) -> bool {
        self.voters.is_some()
    }

    /// Returns whether the controller `node` currently votes. In a static quorum all controllers do.
    pub(super) fn is_voter(&self, node: BrokerId) -> bool {
        self.voters.as_ref().is_none_or(|voters| voters.of(node).is_some())
    }

    /// Returns whether the controller `node` votes once a change that has not committed takes effect.
    pub(super) fn is_pending_voter(&self, node: BrokerId) -> bool {
        let is_member = self.pending.as_ref().map_or_else(|| self.is_voter(node), |voters| voters.of(node).is_some());
        is_member && self.failed_removals.iter().all(|removed| removed.node != node)
    }

    /// Returns whether a voter of a dynamic quorum has lost its disk, and with it its vote.
    pub(super) fn has_lost_vote(&self, node: BrokerId) -> bool {
        self.can_change() && self.replaced.contains(&node)
    }

    /// Sets the committed voters. A new voter joins with its current disk.
    pub(super) fn on_voters(&mut self, voters: &Voters) {
        let stays = |node: &BrokerId| self.voters.as_ref().is_some_and(|known| known.of(*node) == voters.of(*node));
        self.replaced = std::mem::take(&mut self.replaced).into_iter().filter(stays).collect();
        self.voters = Some(voters.clone());
    }

    /// Handles the end of an operator's voter change.
    pub(super) fn on_change(&mut self, change: VoterChange, end: VoterChangeEnd) {
        if let (VoterChange::Remove(replica), VoterChangeEnd::NoLeader) = (change, end)
            && !self.failed_removals.contains(&replica)
        {
            self.failed_removals.push(replica);
        }
        if matches!(end, VoterChangeEnd::NotCommitted | VoterChangeEnd::LeaderGone) {
            self.pending = self.voters.as_ref().map(|voters| match change {
                VoterChange::Add(replica) => voters.with(replica),
                VoterChange::Remove(replica) => voters.without(replica),
            });
        }
    }

    /// Handles a leader's first commit in its epoch. That commits all earlier records, so a pending voter change that
    /// is not among them will never commit.
    pub(super) fn on_epoch(&mut self) {
        self.pending = None;
        self.failed_removals.clear();
    }

    /// Records that a controller lost its disk.
    pub(super) fn on_disk_lost(&mut self, node: BrokerId) {
        self.replaced.insert(node);
    }

    /// Returns whether a majority is permanently impossible. That is also the case while the removal of one of two
    /// voters is pending: the removed voter cannot be elected, and the remaining voter's log is shorter.
    pub(super) fn is_lost(&self) -> bool {
        let has_too_few = |voters: &Voters| {
            let left = voters.iter().filter(|voter| !self.replaced.contains(&voter.node)).count();
            left <= voters.len() / 2
        };
        let removes_one_of_two = self.pending.as_ref().is_some_and(|pending| pending.len() == 1);
        let lost_by_removal = self
            .voters
            .as_ref()
            .is_some_and(|voters| self.failed_removals.iter().any(|removed| has_too_few(&voters.without(*removed))));
        removes_one_of_two || lost_by_removal || self.voters.iter().chain(&self.pending).any(has_too_few)
    }
}
