//! The voters of a dynamic metadata quorum, and whether enough of them still have their disks. This is a precondition,
//! not an invariant: with too few voters left, no leader can be elected, the voter set cannot change, and the cluster
//! cannot recover.

use faultline_types::chunked_set::ChunkedSet;
use faultline_types::id::BrokerId;
use faultline_types::kafka::kraft::voters::{VoterChange, VoterChangeEnd, Voters};

/// Membership of the metadata quorum.
#[derive(Clone, Debug, Default)]
pub(super) struct Members {
    /// The last committed voter set; `None` in a static quorum.
    voters: Option<Voters>,
    /// The changes without a known outcome since the last leader took over, each with its end. A leader may have
    /// written any one of them, and it takes effect on every node that has read it.
    undecided: Vec<(VoterChange, VoterChangeEnd)>,
    /// Voters that have lost their disks.
    replaced: ChunkedSet<BrokerId>,
    /// The first voters, if the later ones are inferred from the operator's changes.
    inferred_from: Option<Voters>,
}

impl Members {
    /// Creates the members of a quorum whose log is not observed.
    pub(super) fn inferred(first: Voters, is_dynamic: bool) -> Self {
        Self { voters: is_dynamic.then(|| first.clone()), inferred_from: Some(first), ..Self::default() }
    }

    /// Returns whether the quorum is dynamic, in which case a node that lost its disk cannot vote.
    pub(super) fn can_change(&self) -> bool {
        self.voters.is_some()
    }

    /// Returns whether the controller `node` currently votes. In a static quorum all controllers do.
    pub(super) fn is_voter(&self, node: BrokerId) -> bool {
        self.voters.as_ref().is_none_or(|voters| voters.of(node).is_some())
    }

    /// Iterates over the voter sets that may be in effect without having committed.
    pub(super) fn pending(&self) -> impl Iterator<Item = Voters> {
        self.undecided.iter().filter_map(|(change, _)| self.after(*change))
    }

    fn after(&self, change: VoterChange) -> Option<Voters> {
        let voters = self.voters.as_ref()?;
        match change {
            VoterChange::Add(replica) if voters.of(replica.node).is_none() => Some(voters.with(replica)),
            // The tool takes the directory id from the quorum. The last voter cannot be removed.
            VoterChange::Remove(replica) if voters.len() > 1 => Some(voters.without(voters.of(replica.node)?)),
            _ => None,
        }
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
        if matches!(end, VoterChangeEnd::NotCommitted | VoterChangeEnd::LeaderGone | VoterChangeEnd::NoLeader)
            && !self.undecided.contains(&(change, end))
        {
            self.undecided.push((change, end));
        }
        if end == VoterChangeEnd::Done && self.inferred_from.is_some() {
            self.infer(change);
        }
    }

    /// Applies a change that has succeeded. It also settles the earlier changes of that node.
    fn infer(&mut self, change: VoterChange) {
        let Some(voters) = &self.voters else { return };
        let node = change.replica().node;
        let others = voters.of(node).map_or_else(|| voters.clone(), |old| voters.without(old));
        self.voters = Some(match change {
            VoterChange::Add(replica) => others.with(replica),
            VoterChange::Remove(_) => others,
        });
        self.replaced.remove(&node);
        self.undecided.retain(|(earlier, _)| earlier.replica().node != node);
    }

    /// Handles the end of an upgrade of kraft.version. One with an open outcome counts as done, which promises less.
    pub(super) fn on_upgrade(&mut self, end: VoterChangeEnd) {
        if let Some(first) = self.inferred_from.clone().filter(|_| !self.can_change())
            && matches!(end, VoterChangeEnd::Done | VoterChangeEnd::NotCommitted)
        {
            self.on_voters(&first);
        }
    }

    /// Handles a leader's first commit in its epoch. That commits all earlier records, so a pending voter change that
    /// is not among them will never commit.
    pub(super) fn on_epoch(&mut self) {
        // Without the log, it stays unknown which of them have committed.
        if self.inferred_from.is_none() {
            self.undecided.clear();
        }
    }

    /// Records that a controller lost its disk.
    pub(super) fn on_disk_lost(&mut self, node: BrokerId) {
        self.replaced.insert(node);
    }

    /// Returns whether a majority is permanently impossible. That is also the case if it needs a voter whose removal
    /// is pending: that voter cannot be elected, and it does not vote for the others, whose logs are shorter.
    pub(super) fn is_lost(&self) -> bool {
        let Some(committed) = &self.voters else { return false };
        let with_disks = |voters: &Voters| voters.iter().filter(|voter| !self.replaced.contains(&voter.node)).count();
        let has_too_few = |voters: &Voters| with_disks(voters) <= voters.len() / 2;

        let needs_removed_voter = self.undecided.iter().any(|(change, end)| {
            *end != VoterChangeEnd::NoLeader
                && self.after(*change).is_some_and(|rest| with_disks(&rest) <= committed.len() / 2)
        });
        needs_removed_voter || has_too_few(committed) || self.pending().any(|voters| has_too_few(&voters))
    }
}

#[cfg(test)]
mod tests {
    use faultline_types::kafka::kraft::voters::{Directory, Replica};

    use super::*;

    #[test]
    fn inferred_voters_follow_the_changes_that_succeed() {
        let mut members = Members::inferred(Voters::new((1..=3).map(BrokerId), Directory::FIRST), false);
        members.on_upgrade(VoterChangeEnd::Done);
        let replica = Replica { node: BrokerId(2), directory: Directory::ANY };
        members.on_disk_lost(replica.node);
        assert!(members.has_lost_vote(replica.node));

        members.on_change(VoterChange::Remove(replica), VoterChangeEnd::NotCommitted);
        members.on_epoch();
        assert_eq!(members.pending().count(), 1);

        members.on_change(VoterChange::Add(replica), VoterChangeEnd::Done);
        assert!(members.is_voter(replica.node) && !members.has_lost_vote(replica.node));
        assert_eq!(members.pending().count(), 0);
    }

    #[test]
    fn a_voter_whose_removal_is_pending_does_not_count_towards_the_old_majority() {
        let cases = [(2, 0, true), (3, 0, false), (3, 1, true), (4, 0, false), (4, 1, true), (5, 1, false)];
        for (voters, lost_disks, is_lost) in cases {
            let mut members = Members::default();
            members.on_voters(&Voters::new((1..=voters).map(BrokerId), Directory::FIRST));
            for node in 1..=lost_disks {
                members.on_disk_lost(BrokerId(node));
            }
            assert!(!members.is_lost());

            let leader = Replica { node: BrokerId(voters), directory: Directory::FIRST };
            members.on_change(VoterChange::Remove(leader), VoterChangeEnd::LeaderGone);
            assert_eq!(members.is_lost(), is_lost, "{voters} voters, {lost_disks} lost disks");
        }
    }
}
