//! Dispatch of observations of the KRaft metadata quorum.

use faultline_types::kafka::kraft::records::Record;
use faultline_types::kafka::kraft::voters::Voters;
use faultline_types::observation::{Observation, Observed};

use crate::checker::InvariantChecker;
use crate::metadata_loss::LostTransactions;
use crate::views::store::StoreEvent;

/// Declares that the records of voters are not observed. The voters then follow from the `first` ones, from whether the quorum
/// is dynamic from the start, and from the outcomes of the operator's changes.
pub fn infer_voters(checker: &mut InvariantChecker, first: Voters, is_dynamic: bool) {
    checker.quorum.infer_voters(first, is_dynamic);
}

impl InvariantChecker {
    pub(super) fn on_quorum(&mut self, observed: &Observed) {
        let (at, process) = (observed.at, observed.process);
        if let Observation::QuorumVoterChange { change, end } = observed.what {
            self.quorum.on_voter_change(change, end);
            self.assess_survivors(at);
            return self.check_log.set_leaderless(self.quorum.is_lost());
        }
        if let Observation::KraftVersionUpgrade { end } = observed.what {
            self.quorum.on_upgrade(end);
        }
        if let Observation::MetadataCommitted { base_offset, epoch, records } = &observed.what {
            return self.on_metadata_committed(*base_offset, *epoch, records, observed);
        }
        if let Some(end) = self.quorum.forgets(&observed.what, process) {
            self.quorum.on_forgotten(end);
            self.seen.store.rewind_to(end);
            let migrating = self.migration.iter_mut().flat_map(|it| &mut it.quorum);
            migrating.for_each(|quorum| quorum.next_offset = quorum.next_offset.min(end));
            self.check_log.on_forgotten(LostTransactions::Kafkas);
            (0..self.seen.roster.config.partitions.len())
                .for_each(|partition| self.seen.preconditions.on_forgotten(partition));
        }
        self.quorum.observe(&observed.what, self.seen.views(at, process), &mut self.check_log);
        // Brokers can act on records as soon as the leader's high watermark covers them.
        if let Observation::QuorumHighWatermark { batches, .. } = &observed.what {
            for batch in &batches.0 {
                self.on_metadata_committed(batch.base_offset, batch.epoch, &batch.records, observed);
            }
        }
    }

    /// Applies a committed batch, unless it has been reported before.
    fn on_metadata_committed(&mut self, base_offset: u64, epoch: i32, records: &[Record], observed: &Observed) {
        if records.iter().any(Record::is_control) {
            self.quorum.on_committed(base_offset, records);
            self.assess_survivors(observed.at);
            self.check_log.set_leaderless(self.quorum.is_lost());
        }
        if !self.on_batch_in_migration(base_offset, epoch, records, observed) {
            return;
        }
        let mut events = std::mem::take(&mut self.events);
        self.seen.store.apply_records(base_offset, epoch, records, &mut self.seen.roster, &mut events);
        // A batch is atomic, and may both register a broker and make it a leader. Handle partition states first.
        events.sort_by_key(|event| !matches!(event, StoreEvent::PartitionState { .. }));
        self.on_store_events(&mut events, observed.at, observed.process);
        self.events = events;
    }
}
