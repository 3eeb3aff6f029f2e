//! The brokers that act as leader of each partition, with their epoch start offsets and local ISRs.

use std::sync::Arc;

use faultline_types::id::BrokerId;
use faultline_types::shared_vec::SharedVec;
use faultline_types::time::Instant;

use crate::facts::Roster;

/// A replica's term as acting leader, from `LeaderBegin` to `LeaderEnd`. It may already be deposed.
#[derive(Clone, Debug)]
pub(crate) struct Reign {
    pub(crate) epoch: i32,
    /// Its LEO at the start of the term.
    pub(crate) start: u64,
    /// The last ISR that it knows to be stored.
    pub(crate) isr: Arc<[BrokerId]>,
    /// That ISR plus any members that an in-flight change would add.
    pub(crate) maximal_isr: Arc<[BrokerId]>,
    /// Start of the in-flight ISR change, if any.
    pub(crate) changing_since: Option<Instant>,
    /// Start of the term.
    pub(crate) since: Instant,
}

/// All acting leaders.
#[derive(Clone, Debug)]
pub(crate) struct LeaderView {
    partitions: usize,
    /// By broker index, then by partition index.
    reigns: Vec<Option<Reign>>,
    /// Per partition, each epoch that had a leader, with its start offset, in epoch order.
    begun: SharedVec<Vec<(i32, u64)>>,
}

impl LeaderView {
    pub(crate) fn new(roster: &Roster) -> Self {
        let partitions = roster.facts.partitions.len();
        Self { partitions, reigns: vec![None; roster.brokers.len() * partitions], begun: SharedVec::new(partitions) }
    }

    /// Starts a broker's term as leader.
    pub(crate) fn begin(&mut self, broker: usize, partition: usize, (epoch, start): (i32, u64), since: Instant) {
        let nobody: Arc<[BrokerId]> = Arc::new([]);
        let isr = Arc::clone(&nobody);
        let reign = Reign { epoch, start, isr, maximal_isr: nobody, changing_since: None, since };
        self.reigns[broker * self.partitions + partition] = Some(reign);
        let begun = &mut self.begun[partition];
        if let Err(index) = begun.binary_search_by_key(&epoch, |(epoch, _)| *epoch) {
            begun.insert(index, (epoch, start));
        }
    }

    /// Ends a broker's term as leader.
    pub(crate) fn end(&mut self, broker: usize, partition: usize) {
        self.reigns[broker * self.partitions + partition] = None;
    }

    /// Ends all terms of a broker that went down.
    pub(crate) fn end_all(&mut self, broker: usize) {
        let first = broker * self.partitions;
        self.reigns[first..first + self.partitions].fill(None);
    }

    /// Updates a leader's local ISR.
    pub(crate) fn isr(&mut self, broker: usize, partition: usize, isr: &Arc<[BrokerId]>, maximal: &Arc<[BrokerId]>) {
        if let Some(reign) = &mut self.reigns[broker * self.partitions + partition] {
            (reign.isr, reign.maximal_isr) = (Arc::clone(isr), Arc::clone(maximal));
        }
    }

    /// Records an ISR change request. Returns false if one is already in flight.
    pub(crate) fn change_begins(&mut self, broker: usize, partition: usize, at: Instant) -> bool {
        let Some(reign) = &mut self.reigns[broker * self.partitions + partition] else { return true };
        let before = reign.changing_since;
        reign.changing_since = before.or(Some(at));
        before.is_none()
    }

    /// Records the end of a leader's ISR change.
    pub(crate) fn change_ends(&mut self, broker: usize, partition: usize) {
        if let Some(reign) = &mut self.reigns[broker * self.partitions + partition] {
            reign.changing_since = None;
        }
    }

    /// Returns the broker's current term, if it acts as leader.
    pub(crate) fn reign(&self, broker: usize, partition: usize) -> Option<&Reign> {
        self.reigns[broker * self.partitions + partition].as_ref()
    }

    /// Returns all acting leaders of a partition.
    pub(crate) fn reigning(&self, partition: usize) -> impl Iterator<Item = (usize, &Reign)> {
        let of = self.reigns.iter().skip(partition).step_by(self.partitions).enumerate();
        of.filter_map(|(broker, reign)| Some((broker, reign.as_ref()?)))
    }

    /// Returns the first epoch after `epoch` that had a leader, with its start offset.
    pub(crate) fn successor(&self, partition: usize, epoch: i32) -> Option<(i32, u64)> {
        let begun = &self.begun[partition];
        begun.get(begun.partition_point(|(begun, _)| *begun <= epoch)).copied()
    }
}
