//! G-NO-LOSS: every record below an acknowledged commit was first read by a member of the group. The workload processes
//! records as it reads them, so this holds for every commit mode.

use faultline_types::chunked_map::ChunkedMap;
use faultline_types::id::Group;
use faultline_types::observation::Observation;
use faultline_types::ranges::Ranges;

use crate::check_log::{CheckLog, Invariant};
use crate::views::Views;

pub(crate) const SOURCE: &str = "own; process, then commit";

/// The offsets that each group has read, or skipped by a reset, in each partition.
#[derive(Clone, Debug, Default)]
pub(super) struct GroupNoLoss {
    read: ChunkedMap<Group, Vec<Ranges>>,
}

impl GroupNoLoss {
    pub(super) fn observe(&mut self, what: &Observation, views: Views<'_>, check_log: &mut CheckLog) {
        let Observation::CommitAccepted { group, member, offsets, .. } = what else { return };
        for (partition, offset) in offsets.iter() {
            let Some(index) = views.roster.partition(*partition).filter(|it| views.store.is_live(*it)) else {
                continue;
            };
            check_log.record_checks(Invariant::GroupNoLoss, 1);
            let gap = self.read.get(group).and_then(|read| read.get(index)).map_or(0, Ranges::first_gap);
            if gap >= *offset {
                continue;
            }
            let permit = views.stale_position(index, gap);
            check_log.record_violation(Invariant::GroupNoLoss, permit, views.at, views.process, || {
                let what =
                    format!("group {group} committed offset {offset} for {partition}, but no member read offset {gap}");
                (what, format!("committed by {member}; {}", views.partition_state(index)))
            });
        }
    }

    /// Records that a member read `from..end`. `from` includes the position that it was given.
    pub(super) fn on_poll(&mut self, group: &Group, partition: usize, from: u64, end: u64) {
        self.read_of(group, partition).add(from, end);
    }

    /// Records a reset of a member's position.
    pub(super) fn on_reset(&mut self, group: &Group, partition: usize, from: u64, to: u64) {
        self.read_of(group, partition).add(from, to);
    }

    fn read_of(&mut self, group: &Group, partition: usize) -> &mut Ranges {
        if !self.read.contains_key(group) {
            self.read.insert(group.clone(), Vec::new());
        }
        let read = self.read.get_mut(group).expect("the entry was just inserted");
        if read.len() <= partition {
            read.resize(partition + 1, Ranges::default());
        }
        &mut read[partition]
    }
}
