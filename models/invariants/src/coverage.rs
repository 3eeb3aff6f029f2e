//! Coverage of a run: which notable events its faults caused.

use faultline_types::observation::Observation;

use crate::views::preconditions::is_unclean;
use crate::views::store::StoreEvent;

/// Events that occurred after the warm-up.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub struct Coverage {
    /// ZooKeeper lost its serving leader.
    pub zookeeper_quorum_lost: bool,
    /// The session of a registered broker expired.
    pub session_expired: bool,
    /// A new controller epoch was stored.
    pub controller_changed: bool,
    /// A partition's leader changed.
    pub leader_moved: bool,
    /// An ISR lost a member.
    pub isr_shrunk: bool,
    /// A leader from outside the ISR was elected.
    pub unclean_election: bool,
    /// A replica truncated its log.
    pub truncation: bool,
    /// A crash lost unflushed data.
    pub lossy_restart: bool,
    /// A send had an indeterminate outcome.
    pub ambiguous_write: bool,
}

impl Coverage {
    /// Returns every flag with its name.
    pub fn flags(&self) -> [(&'static str, bool); 9] {
        [
            ("zookeeper quorum lost", self.zookeeper_quorum_lost),
            ("session expired", self.session_expired),
            ("controller changed", self.controller_changed),
            ("leader moved", self.leader_moved),
            ("ISR shrunk", self.isr_shrunk),
            ("unclean election", self.unclean_election),
            ("truncation", self.truncation),
            ("lossy restart", self.lossy_restart),
            ("ambiguous write", self.ambiguous_write),
        ]
    }

    pub(super) fn on_observation(&mut self, what: &Observation) {
        match what {
            Observation::Truncate { from, to, .. } => self.truncation |= from > to,
            Observation::Down { lossy, .. } => self.lossy_restart |= lossy,
            Observation::SendUnknown { .. } => self.ambiguous_write = true,
            _ => {}
        }
    }

    pub(super) fn on_store_event(&mut self, event: &StoreEvent) {
        match event {
            StoreEvent::PartitionState { before: Some(before), reserve, now, .. } => {
                self.leader_moved |= now.leader.is_some() && now.leader != before.leader;
                self.isr_shrunk |= now.isr.len() < before.isr.len();
                self.unclean_election |= is_unclean(Some(before), reserve, now);
            }
            StoreEvent::ControllerEpoch => self.controller_changed = true,
            StoreEvent::BrokerSessionExpired => self.session_expired = true,
            _ => {}
        }
    }

    /// Records whether ZooKeeper had a serving leader before and after a change.
    pub(super) fn on_zk_leadership(&mut self, before: bool, after: bool) {
        self.zookeeper_quorum_lost |= before && !after;
    }
}
