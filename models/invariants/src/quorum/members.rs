//! The voters of a metadata quorum that can change, and whether enough of them have the disks that their votes belong to. No law: where
//! there are too few, nobody can lead or change the voters any more, and the cluster cannot come back.

use std::collections::BTreeSet;

use faultline_types::id::BrokerId;
use faultline_types::kafka::kraft::voters::{VoterChange, VoterChangeEnd, Voters};

/// See the module.
#[derive(Clone, Debug, Default)]
pub(super) struct Members {
    /// As committed last; none where nobody has told, which is so where voters never change.
    voters: Option<Voters>,
    /// Who is to vote by a change that has been written, and may never be committed. Whoever has read of it goes by it.
    pending: Option<Voters>,
    /// Voters whose disk is gone.
    replaced: BTreeSet<BrokerId>,
}

impl Members {
    /// Whether voters can change here: then a node without its disk has no vote.
    pub(super) fn can_change(&self) -> bool {
        self.voters.is_some()
    }

    /// Returns whether the controller `node` currently votes. In a static quorum all controllers do.
    pub(super) fn is_voter(&self, node: BrokerId) -> bool {
        self.voters.as_ref().is_none_or(|voters| voters.of(node).is_some())
    }

    /// These vote from now on. Who joins does so with the disk that it has.
    pub(super) fn on_voters(&mut self, voters: &Voters) {
        let stays = |node: &BrokerId| self.voters.as_ref().is_some_and(|known| known.of(*node) == voters.of(*node));
        self.replaced = std::mem::take(&mut self.replaced).into_iter().filter(stays).collect();
        self.voters = Some(voters.clone());
    }

    /// An operator's change has ended.
    pub(super) fn on_change(&mut self, change: VoterChange, end: VoterChangeEnd) {
        if matches!(end, VoterChangeEnd::NotCommitted | VoterChangeEnd::LeaderGone) {
            self.pending = self.voters.as_ref().map(|voters| match change {
                VoterChange::Add(replica) => voters.with(replica),
                VoterChange::Remove(replica) => voters.without(replica),
            });
        }
    }

    /// A leader has committed in its epoch, with all that was written before: a change that is not among that is void.
    pub(super) fn on_epoch(&mut self) {
        self.pending = None;
    }

    /// A controller has lost its disk.
    pub(super) fn on_disk_lost(&mut self, node: BrokerId) {
        self.replaced.insert(node);
    }

    /// Whether no majority can ever be had again. One of two that is being removed cannot be elected, and the other one has less to show.
    pub(super) fn is_lost(&self) -> bool {
        let has_too_few = |voters: &Voters| {
            let left = voters.iter().filter(|voter| !self.replaced.contains(&voter.node)).count();
            left <= voters.len() / 2
        };
        let removes_one_of_two = self.pending.as_ref().is_some_and(|pending| pending.len() == 1);
        removes_one_of_two || self.voters.iter().chain(&self.pending).any(has_too_few)
    }
}
