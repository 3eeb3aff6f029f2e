//! G-NO-LOSS: every record below an acknowledged commit was first read by a member of the group. The workload processes
//! records as it reads them, so this holds for every commit mode.

use std::collections::BTreeMap;

use faultline_types::id::Group;
use faultline_types::observation::Observation;

use crate::check_log::{CheckLog, Invariant};
use crate::views::Views;

pub(crate) const SOURCE: &str = "own; process, then commit";

/// The offsets that each group has read, or skipped by a reset, in each partition.
#[derive(Clone, Debug, Default)]
pub(super) struct GroupNoLoss {
    read: BTreeMap<Group, Vec<Ranges>>,
}

/// Disjoint offset ranges in ascending order.
#[derive(Clone, Debug, Default)]
struct Ranges(Vec<(u64, u64)>);

impl Ranges {
    fn add(&mut self, from: u64, to: u64) {
        if from >= to {
            return;
        }
        // Usually the new range extends the last one.
        if let Some(last) = self.0.last_mut()
            && last.0 <= from
            && from <= last.1
        {
            last.1 = last.1.max(to);
            return;
        }
        let (mut from, mut to) = (from, to);
        self.0.retain(|range| {
            let apart = range.1 < from || to < range.0;
            if !apart {
                (from, to) = (from.min(range.0), to.max(range.1));
            }
            apart
        });
        let at = self.0.partition_point(|range| range.0 < from);
        self.0.insert(at, (from, to));
    }

    /// Returns the lowest offset that is in no range.
    fn first_gap(&self) -> u64 {
        self.0.first().filter(|range| range.0 == 0).map_or(0, |range| range.1)
    }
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

#[test]
fn adjacent_and_overlapping_ranges_merge() {
    let mut ranges = Ranges::default();
    for (from, to, gap) in [(2, 4, 0), (6, 8, 0), (0, 1, 1), (1, 2, 4), (3, 7, 8), (8, 9, 9), (9, 9, 9)] {
        ranges.add(from, to);
        assert_eq!(ranges.first_gap(), gap, "{from}..{to}: {ranges:?}");
    }
    assert_eq!(ranges.0, [(0, 9)]);
}
