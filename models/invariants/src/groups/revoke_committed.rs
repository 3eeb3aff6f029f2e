//! G-REVOKE-COMMITTED: an eager member with auto-commit reads nothing between its last commit and the revocation that
//! waits for it. A rebalance without failures therefore causes no duplicates.

use std::ops::Range;

use faultline_types::chunked_map::ChunkedMap;
use faultline_types::chunked_set::ChunkedSet;
use faultline_types::id::ProcessId;
use faultline_types::kafka::group::config::Rebalancing;
use faultline_types::observation::Observation;
use faultline_types::time::Instant;

use crate::check_log::{CheckLog, Invariant};
use crate::views::Views;

pub(crate) const SOURCE: &str = "KAFKA-14196; ConsumerCoordinator.onJoinPrepare";

/// The last commit of each member.
#[derive(Clone, Debug, Default)]
pub(super) struct RevokeCommitted {
    commits: ChunkedMap<ProcessId, LastCommit>,
    /// The members whose position has moved back since their last revocation. sarama commits no offset below its last one.
    rewound: ChunkedSet<ProcessId>,
}

#[derive(Clone, Copy, Debug, Default)]
struct LastCommit {
    succeeded: Option<Instant>,
    /// Number of records read since it was sent.
    read: u64,
    /// The partition of the last of them, and the offset after it.
    position: Option<(usize, u64)>,
}

impl RevokeCommitted {
    pub(super) fn observe(&mut self, what: &Observation, views: Views<'_>, check_log: &mut CheckLog) {
        match what {
            Observation::Commit { .. } => _ = self.commits.insert(views.process, LastCommit::default()),
            Observation::CommitOk { .. } => {
                _ = self.commits.entry(views.process).and_modify(|it| it.succeeded = Some(views.at));
            }
            Observation::Revoked { group, generation, lost: false, .. } => {
                let was_rewound = self.rewound.remove(&views.process);
                let applies = !was_rewound
                    && views
                        .roster
                        .config
                        .group(group)
                        .is_some_and(|it| it.auto_commit && it.rebalancing == Rebalancing::Eager);
                let commit = self.commits.remove(&views.process).filter(|it| applies && it.succeeded == Some(views.at));
                let Some(LastCommit { read, position, .. }) = commit else { return };
                // A member whose position retention has overtaken has nothing to commit before it revokes.
                if position.is_some_and(|(partition, next)| views.logs.committed(partition).is_below_start(next)) {
                    return;
                }
                check_log.record_checks(Invariant::RevokeCommitted, 1);
                if read > 0 {
                    check_log.record_violation(Invariant::RevokeCommitted, None, views.at, views.process, || {
                        let what = format!(
                            "group {group}: {} kept reading during its last commit before a rebalance",
                            views.who()
                        );
                        (what, format!("generation {generation}; records that will be read again: {read}"))
                    });
                }
            }
            _ => {}
        }
    }

    pub(super) fn on_rewind(&mut self, process: ProcessId) {
        self.rewound.insert(process);
    }

    pub(super) fn on_poll(&mut self, process: ProcessId, partition: usize, offsets: Range<u64>) {
        if let Some(commit) = self.commits.get_mut(&process) {
            commit.read += offsets.end - offsets.start;
            commit.position = Some((partition, offsets.end));
        }
    }
}
