//! K-COMMITTED-STABLE, K-LEADER-COMPLETE, K-HW-MONOTONIC and K-NO-TRUNC-BELOW-HW: what the metadata quorum has committed is the same in
//! every log below its high watermark, and stays; whoever leads holds all of it, and commits from there on.

use std::collections::BTreeMap;

use faultline_types::id::ProcessId;

use crate::ledger::{Law, Ledger};
use crate::views::Views;

pub(crate) const SOURCE: &str =
    "apache/kafka RaftEventSimulationTest, ConsistentCommittedData, MonotonicHighWatermark; KAFKA-12460";

/// A voter's log.
#[derive(Clone, Debug, Default)]
struct Log {
    /// At each end of a batch the digest of all up to there.
    digests: BTreeMap<u64, u64>,
    /// Up to where it has been compared with what is committed.
    compared: u64,
}

/// The voters' logs, and what is committed.
#[derive(Clone, Debug, Default)]
pub(super) struct Committed {
    logs: BTreeMap<ProcessId, Log>,
    digests: BTreeMap<u64, u64>,
    /// The largest high watermark of a leader.
    end: u64,
    /// The newest epoch whose leader has committed anything.
    epoch: i32,
}

impl Committed {
    /// A voter's log ends here, perhaps earlier than before.
    pub(super) fn on_end(&mut self, voter: ProcessId, end: u64) {
        let log = self.logs.entry(voter).or_default();
        log.digests.split_off(&(end + 1));
        log.compared = log.compared.min(end);
    }

    /// The voter's log is gone with its disk. Returns whether it had one.
    pub(super) fn forget(&mut self, voter: ProcessId) -> bool {
        self.logs.remove(&voter).is_some()
    }

    /// Whether more is committed than a log up to `end` can hold.
    pub(super) fn exceeds(&self, end: u64) -> bool {
        end < self.end
    }

    /// A voter appended a batch.
    pub(super) fn on_append(&mut self, voter: ProcessId, end: u64, digest: u64) {
        self.logs.entry(voter).or_default().digests.insert(end, digest);
    }

    /// A voter's log begins with a snapshot of all up to `end`.
    pub(super) fn on_snapshot(&mut self, voter: ProcessId, end: u64, digest: u64) {
        self.logs.insert(voter, Log { digests: BTreeMap::from([(end, digest)]), compared: 0 });
    }

    /// Judges that a voter leads in `epoch` with a log up to `end`.
    pub(super) fn on_leader(&self, (epoch, end): (i32, u64), views: Views<'_>, ledger: &mut Ledger) {
        ledger.judged(Law::MetadataComplete, 1);
        if end < self.end {
            ledger.breach(Law::MetadataComplete, None, views.at, views.process, || {
                let what = format!("{} leads the metadata quorum in epoch {epoch} with a log up to {end}", views.who());
                (what, format!("committed is all up to {}", self.end))
            });
        }
    }

    /// Judges that a voter cut its log, and knew `high_watermark`.
    pub(super) fn on_truncate(&mut self, (to, high_watermark): (u64, u64), views: Views<'_>, ledger: &mut Ledger) {
        self.on_end(views.process, to);
        ledger.judged(Law::MetadataTruncation, 1);
        if to < high_watermark {
            ledger.breach(Law::MetadataTruncation, None, views.at, views.process, || {
                let what = format!("{} cuts its metadata log down to {to}", views.who());
                (what, format!("it knew that all up to {high_watermark} is committed"))
            });
        }
    }

    /// Judges a voter's new high watermark, and the epoch in which it leads, if it does. A leader that has not heard of the next one may
    /// be behind it.
    pub(super) fn on_high_watermark(&mut self, value: u64, leads: Option<i32>, views: Views<'_>, ledger: &mut Ledger) {
        if let Some(epoch) = leads {
            ledger.judged(Law::MetadataMonotonic, 1);
            self.epoch = self.epoch.max(epoch);
            if value < self.end && epoch == self.epoch {
                ledger.breach(Law::MetadataMonotonic, None, views.at, views.process, || {
                    let what = format!("{} commits metadata up to {value} only", views.who());
                    (what, format!("committed was all up to {}", self.end))
                });
            }
            self.end = self.end.max(value);
        }
        let log = self.logs.entry(views.process).or_default();
        let new = log.digests.range(log.compared.min(value)..=value);
        let mut other = None;
        for (end, digest) in new {
            ledger.judged(Law::MetadataStable, 1);
            if *self.digests.entry(*end).or_insert(*digest) != *digest {
                other.get_or_insert(*end);
            }
        }
        log.compared = log.compared.max(value);
        if let Some(end) = other {
            ledger.breach(Law::MetadataStable, None, views.at, views.process, || {
                let what =
                    format!("{} has other committed metadata below offset {end} than another voter", views.who());
                (what, format!("its high watermark is {value}, leaders have told of {}", self.end))
            });
        }
    }
}
