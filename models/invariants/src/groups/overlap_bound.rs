//! G-OVERLAP-BOUND: two members process a partition concurrently for no longer than the session timeout. A consumer
//! that is cut off only from its coordinator keeps its assignment, so this is reported but never fails a run.

use faultline_types::chunked_map::ChunkedMap;
use faultline_types::id::{Group, ProcessId, TopicPartition};
use faultline_types::observation::Observation;
use faultline_types::time::Instant;

use crate::check_log::{CheckLog, Invariant, Permit};
use crate::views::Views;

pub(crate) const SOURCE: &str = "own; KafkaConsumer.poll continues while the coordinator is unknown";

/// The latest owner of each partition, and earlier owners that have not revoked it.
#[derive(Clone, Debug, Default)]
pub(super) struct OverlapBound {
    holders: ChunkedMap<Group, ChunkedMap<TopicPartition, Holders>>,
}

#[derive(Clone, Debug)]
struct Holders {
    newest: ProcessId,
    since: Instant,
    older: Vec<ProcessId>,
    reported: bool,
}

impl OverlapBound {
    pub(super) fn observe(&mut self, what: &Observation, views: Views<'_>, check_log: &mut CheckLog) {
        match what {
            Observation::Assigned { group, partitions, .. } => {
                let of_group = self.holders.entry(group.clone()).or_default();
                for partition in partitions.iter() {
                    let fresh = Holders { newest: views.process, since: views.at, older: Vec::new(), reported: false };
                    let holders = of_group.entry(*partition).or_insert_with(|| fresh.clone());
                    if holders.newest != views.process {
                        check_log.record_checks(Invariant::OverlapBound, 1);
                        holders.older.push(holders.newest);
                        (holders.newest, holders.since, holders.reported) = (fresh.newest, fresh.since, false);
                    }
                    holders.older.retain(|older| *older != views.process);
                }
            }
            Observation::Revoked { group, partitions, .. } => {
                let Some(of_group) = self.holders.get_mut(group) else { return };
                for partition in partitions.iter() {
                    if let Some(holders) = of_group.get_mut(partition) {
                        holders.older.retain(|older| *older != views.process);
                    }
                }
            }
            _ => {}
        }
    }

    /// Checks a poll by a member.
    pub(super) fn on_poll(
        &mut self,
        group: &Group,
        partition: TopicPartition,
        views: Views<'_>,
        check_log: &mut CheckLog,
    ) {
        let Some(holders) = self.holders.get_mut(group).and_then(|of_group| of_group.get_mut(&partition)) else {
            return;
        };
        if holders.reported || !holders.older.contains(&views.process) {
            return;
        }
        let Some(group_info) = views.roster.config.group(group) else { return };
        if views.at - holders.since > group_info.session_timeout {
            holders.reported = true;
            let permit = Some(Permit::AtLeastOnce);
            check_log.record_violation(Invariant::OverlapBound, permit, views.at, views.process, || {
                (String::new(), String::new())
            });
        }
    }

    pub(super) fn forget(&mut self, process: ProcessId) {
        for holders in self.holders.values_mut().flat_map(ChunkedMap::values_mut) {
            holders.older.retain(|older| *older != process);
        }
    }
}
