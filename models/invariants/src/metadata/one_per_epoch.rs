//! C-ONE-PER-EPOCH: each controller epoch is claimed by one incarnation of one process, and no other incarnation acts
//! in that epoch.

use faultline_types::id::ProcessId;

use crate::check_log::{CheckLog, Invariant};
use crate::format;
use crate::views::Views;

pub(crate) const SOURCE: &str = "KAFKA-532, KAFKA-1096";

/// The process and incarnation that claimed each epoch.
#[derive(Clone, Debug, Default)]
pub(crate) struct OnePerEpoch {
    claims: Vec<(i32, ProcessId, u32)>,
    /// The same for Raft epochs, which are independent of ZooKeeper's controller epochs.
    quorum_claims: Vec<(i32, ProcessId, u32)>,
}

impl OnePerEpoch {
    /// Forgets the epochs of a quorum that has been removed.
    pub(crate) fn forget_quorum(&mut self) {
        self.quorum_claims.clear();
    }

    /// Checks a `ControllerBegin` or a `ControllerActed`. Acting in an epoch counts as claiming it.
    pub(crate) fn on_claim(&mut self, epoch: i32, incarnation: u32, views: Views<'_>, check_log: &mut CheckLog) {
        check_log.record_checks(Invariant::OnePerEpoch, 1);
        let process = views.process;
        let claims = if views.roster.broker(process).is_some() { &mut self.claims } else { &mut self.quorum_claims };
        match claims.iter().rev().find(|(e, ..)| *e == epoch) {
            None => claims.push((epoch, process, incarnation)),
            Some((_, other, process_incarnation)) if (*other, *process_incarnation) != (process, incarnation) => {
                check_log.record_violation(Invariant::OnePerEpoch, None, views.at, process, || {
                    let process = views.who();
                    let other = views.roster.process_name(*other);
                    let what = format!("{process} is controller in epoch {epoch}, which {other} has already claimed");
                    let claims = claims.iter().map(|(epoch, process, process_incarnation)| {
                        format!(
                            "epoch {epoch} by {} (incarnation {process_incarnation})",
                            views.roster.process_name(*process)
                        )
                    });
                    (
                        what,
                        format!(
                            "incarnations {incarnation} and {process_incarnation}; all claims: {}",
                            format::list(claims)
                        ),
                    )
                });
            }
            Some(_) => {}
        }
    }
}
