//! G-COORDINATOR-UNIQUE: at most one coordinator acknowledges commits in each leader epoch of an offsets partition.

use faultline_types::chunked_map::ChunkedMap;
use faultline_types::id::{ProcessId, TopicPartition};
use faultline_types::observation::Observation;

use crate::check_log::{CheckLog, Invariant};
use crate::views::Views;

pub(crate) const SOURCE: &str = "own; follows from R-ONE-LEADER-PER-EPOCH";

/// The coordinator that acknowledged commits in each leader epoch.
#[derive(Clone, Debug, Default)]
pub(super) struct CoordinatorUnique {
    coordinators: ChunkedMap<(TopicPartition, i32), ProcessId>,
}

impl CoordinatorUnique {
    pub(super) fn observe(&mut self, what: &Observation, views: Views<'_>, check_log: &mut CheckLog) {
        let Observation::CommitAccepted { partition, leader_epoch, group, .. } = what else { return };
        check_log.record_checks(Invariant::CoordinatorUnique, 1);
        let first = *self.coordinators.entry((*partition, *leader_epoch)).or_insert(views.process);
        if first != views.process {
            check_log.record_violation(Invariant::CoordinatorUnique, None, views.at, views.process, || {
                let first = views.roster.process_name(first);
                let what = format!("{partition}: both {first} and {} acknowledged commits", views.who());
                (what, format!("leader epoch {leader_epoch}, group {group}"))
            });
        }
    }
}
