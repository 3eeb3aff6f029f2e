//! The reader of the committed KRaft metadata log.

use faultline_types::kafka::kraft::records::Record;
use faultline_types::kafka::migration::MigrationEvent;
use faultline_types::observation::{Observation, Observed, QuorumRole};

/// Reads each committed record of one cluster once, although every controller reports it.
#[derive(Clone, Copy, Debug, Default)]
pub struct CommittedLog {
    end: u64,
}

impl CommittedLog {
    /// Handles an observation, and returns the records that it is the first to report.
    #[inline]
    pub fn observe<'a>(&mut self, seen: &'a Observed) -> &'a [Record] {
        match &seen.what {
            Observation::MetadataCommitted { base_offset, records, .. } => {
                let known = self.end.saturating_sub(*base_offset) as usize;
                self.end = self.end.max(base_offset + records.len() as u64);
                return records.get(known..).unwrap_or_default();
            }
            // A quorum that has lost its disks starts over at a lower offset.
            Observation::QuorumRole { role: QuorumRole::Leader, end, .. } => self.end = self.end.min(*end),
            Observation::Migration { event: MigrationEvent::QuorumCreated } => self.end = 0,
            _ => {}
        }
        &[]
    }
}
