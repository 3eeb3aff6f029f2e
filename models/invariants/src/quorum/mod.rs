//! Invariants of the KRaft metadata quorum: Raft's safety properties.

pub(super) mod committed;
pub(super) mod election;
mod members;

use faultline_types::id::{BrokerId, ProcessId};
use faultline_types::kafka::kraft::records::Record;
use faultline_types::kafka::kraft::voters::{VoterChange, VoterChangeEnd, Voters};
use faultline_types::observation::{Observation, QuorumRole};

use self::committed::Committed;
use self::election::Elections;
use self::members::Members;
use crate::check_log::CheckLog;
use crate::views::Views;

/// State of the metadata quorum invariants.
#[derive(Clone, Debug, Default)]
pub(super) struct QuorumInvariants {
    elections: Elections,
    committed: Committed,
    members: Members,
    /// Offset of the first record not yet observed as committed.
    next: u64,
    /// Whether a voter lost its disk or its log, but still votes. Raft assumes that voters keep their state.
    is_forgetful: bool,
}

impl QuorumInvariants {
    /// Handles a lost disk. In a static quorum the voter then votes as if it had never run.
    pub(super) fn on_disk_lost(&mut self, process: ProcessId, node: Option<BrokerId>) {
        self.is_forgetful |= self.committed.forget(process) && !self.members.can_change();
        self.elections.forget(process);
        node.into_iter().for_each(|node| self.members.on_disk_lost(node));
    }

    /// Handles records that a controller reports as committed. A controller with a new disk also reports old records
    /// again.
    pub(super) fn on_committed(&mut self, base_offset: u64, records: &[Record]) {
        let known = self.next.saturating_sub(base_offset) as usize;
        self.next = self.next.max(base_offset + records.len() as u64);
        for record in records.iter().skip(known) {
            match record {
                Record::LeaderChange { .. } => self.members.on_epoch(),
                Record::Voters(voters) => self.members.on_voters(voters),
                _ => {}
            }
        }
    }

    /// Notes that the records from `end` on are being replaced.
    pub(super) fn on_forgotten(&mut self, end: u64) {
        self.next = self.next.min(end);
    }

    /// Handles the end of an operator's voter change.
    pub(super) fn on_voter_change(&mut self, change: VoterChange, end: VoterChangeEnd) {
        self.members.on_change(change, end);
    }

    /// Handles the end of an operator's upgrade of kraft.version.
    pub(super) fn on_upgrade(&mut self, end: VoterChangeEnd) {
        self.members.on_upgrade(end);
    }

    /// See [`crate::infer_voters`].
    pub(super) fn infer_voters(&mut self, first: Voters, is_dynamic: bool) {
        self.members = Members::inferred(first, is_dynamic);
    }

    /// Returns whether the controller `node` currently votes.
    pub(super) fn is_voter(&self, node: BrokerId) -> bool {
        self.members.is_voter(node)
    }

    /// Iterates over the voter sets that may be in effect without having committed.
    pub(super) fn pending_voters(&self) -> impl Iterator<Item = Voters> {
        self.members.pending()
    }

    /// Returns whether a voter of a dynamic quorum has lost its disk, and with it its vote.
    pub(super) fn has_lost_vote(&self, node: BrokerId) -> bool {
        self.members.has_lost_vote(node)
    }

    /// Returns whether too few voters have their disks to ever elect a leader.
    pub(super) fn is_lost(&self) -> bool {
        self.members.is_lost()
    }

    /// Returns a new leader's log end offset if a disk loss has broken Raft's guarantees: the leader lacks committed
    /// records, or is the second leader of its epoch.
    pub(super) fn forgets(&self, what: &Observation, voter: ProcessId) -> Option<u64> {
        let Observation::QuorumRole { role: QuorumRole::Leader, epoch, end, .. } = *what else { return None };
        let forgets =
            self.is_forgetful && (self.committed.exceeds(end) || self.elections.is_led_by_another(epoch, voter));
        forgets.then_some(end)
    }

    /// Checks an observation of a voter.
    pub(super) fn observe(&mut self, what: &Observation, views: Views<'_>, check_log: &mut CheckLog) {
        match *what {
            Observation::QuorumRole { role, epoch, end, .. } => {
                self.committed.on_end(views.process, end);
                if role == QuorumRole::Leader {
                    let is_first = !self.elections.has_leader(epoch);
                    self.elections.on_leader(epoch, views, check_log);
                    self.committed.on_leader(epoch, end, is_first, views, check_log);
                }
            }
            Observation::QuorumVote { epoch, candidate } => {
                self.elections.on_vote(epoch, candidate, views, check_log);
            }
            Observation::QuorumAppend { base_offset, records, digest, .. } => {
                self.committed.on_end(views.process, base_offset);
                self.committed.on_append(views.process, base_offset + u64::from(records), digest);
            }
            Observation::MetadataSnapshotLoaded { end, digest, .. } => {
                self.committed.on_snapshot(views.process, end, digest);
            }
            Observation::QuorumTruncate { to, high_watermark, .. } => {
                self.committed.on_truncate(to, high_watermark, views, check_log);
            }
            Observation::QuorumLogDiscarded { .. } => self.is_forgetful |= self.committed.forget(views.process),
            Observation::QuorumHighWatermark { value, leads, epoch, .. } => {
                self.committed.on_high_watermark(value, leads.then_some(epoch), views, check_log);
            }
            _ => {}
        }
    }
}
