//! A leader's recent markers and offset commits. The responses that acknowledge them do not name their offsets.

use std::collections::{BTreeMap, VecDeque};
use std::ops::Range;

use faultline_types::id::{Group, ProducerId, TopicPartition};

use crate::whole::tap::seen::Tick;

/// Number of writes that are remembered. Each member or producer has few requests in flight.
const REMEMBERED: usize = 256;

/// The subject of a write.
#[derive(Clone, Debug, PartialEq, Eq)]
pub(in crate::whole::tap) enum Subject {
    Marker(ProducerId),
    /// A group's offsets, in the order of their partitions.
    Offsets(Group, Vec<(TopicPartition, u64)>),
}

/// A write of a leader.
#[derive(Clone, Debug)]
pub(in crate::whole::tap) struct Write {
    at: Tick,
    subject: Subject,
    pub(in crate::whole::tap) leader_epoch: i32,
    pub(in crate::whole::tap) offsets: Range<u64>,
    /// The first offset of the transaction that a marker ends.
    ends: Option<u64>,
}

#[derive(Clone, Debug, Default)]
pub(super) struct Writes {
    recent: VecDeque<Write>,
    /// The first offset of each producer's open transaction.
    open: BTreeMap<ProducerId, u64>,
}

impl Writes {
    /// Handles a transactional batch in any role, since a later leader may have to end its transaction.
    pub(super) fn on_transactional(&mut self, producer: ProducerId, base_offset: u64) {
        self.open.entry(producer).or_insert(base_offset);
    }

    pub(super) fn add(&mut self, subject: Subject, leader_epoch: i32, offsets: Range<u64>, at: Tick) {
        let ends = if let Subject::Marker(producer) = &subject { self.open.remove(producer) } else { None };
        if self.recent.len() == REMEMBERED {
            self.recent.pop_front();
        }
        self.recent.push_back(Write { at, subject, leader_epoch, offsets, ends });
    }

    /// Returns the first write on a subject since a request for one arrived. Its own write is that or a later one.
    pub(super) fn first_since(&self, subject: &Subject, asked: Tick) -> Option<&Write> {
        self.recent.iter().find(|write| write.at > asked && write.subject == *subject)
    }

    /// Returns whether a marker below the high watermark ends the transaction that began at `first`.
    pub(super) fn has_ended(&self, first: u64, high_watermark: u64) -> bool {
        self.recent.iter().any(|write| write.ends == Some(first) && write.offsets.end <= high_watermark)
    }
}
