//! The transactions that ZooKeeper has committed, as far as observed.
//!
//! A transaction is committed in either of two cases:
//!
//! - A leader has a quorum of ACKs for it, or for a later transaction.
//! - A leader whose log contains it is established, which means that a quorum acknowledged NEWLEADER.
//!
//! Being applied is not enough, since a server that fast-forwards its tree or restarts also applies its uncommitted
//! tail. A tail that the next established leader lacks is dead: it is never committed, even if a server applies it
//! later.

use std::sync::Arc;

use faultline_types::chunked_map::ChunkedMap;
use faultline_types::id::{ProcessId, Zxid};
use faultline_types::shared_log::SharedLog;
use faultline_types::zk::protocol::Txn;

/// The committed history.
#[derive(Clone, Debug, Default)]
pub(crate) struct ZkHistory {
    /// Every transaction up to here is committed, unless it is dead.
    bound: Zxid,
    /// The highest zxid committed by each epoch's leader, in epoch order.
    commits: Vec<(u32, Zxid)>,
    /// The epoch and initial last zxid of each established leader, in epoch order.
    established: Vec<(u32, Zxid)>,
    /// Committed transactions that some server has applied, each with a cumulative digest.
    committed: SharedLog<(Zxid, u64)>,
    /// Applied somewhere, not yet committed.
    tail: ChunkedMap<Zxid, Tail>,
    /// Per server the index in `committed` at which its next transaction is expected.
    cursors: Vec<usize>,
    /// Committed transactions not yet applied to the store view, in order.
    pub(crate) ready: Vec<Arc<Txn>>,
    /// Digest comparisons since they were last counted.
    pub(crate) compared: u64,
    /// Comparisons that failed.
    pub(crate) conflicts: Vec<Conflict>,
}

#[derive(Clone, Debug)]
struct Tail {
    txn: Arc<Txn>,
    applied: Vec<(ProcessId, u64)>,
}

/// A server's history differs from the committed one.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) struct Conflict {
    pub(crate) process: ProcessId,
    pub(crate) zxid: Zxid,
    pub(crate) digest: u64,
    pub(crate) committed: u64,
}

impl ZkHistory {
    pub(crate) fn new(servers: usize) -> Self {
        Self { cursors: vec![0; servers], ..Self::default() }
    }

    /// The largest zxid committed by a leader of an epoch below `epoch`.
    pub(crate) fn committed_before(&self, epoch: u32) -> Option<Zxid> {
        self.commits.iter().rev().find(|(e, _)| *e < epoch).map(|(_, zxid)| *zxid)
    }

    /// The largest zxid committed by the leader of `epoch`.
    pub(crate) fn committed_in(&self, epoch: u32) -> Option<Zxid> {
        self.commits.iter().rev().find(|(e, _)| *e == epoch).map(|(_, zxid)| *zxid)
    }

    /// Returns the last delivered transaction before `zxid` that is or may become committed, and whether `zxid` itself
    /// is such a transaction.
    pub(crate) fn place(&self, zxid: Zxid) -> (Zxid, bool) {
        let index = self.committed.partition_point(|_, (z, _)| z < zxid);
        let before = index.checked_sub(1).and_then(|at| self.committed.get(at)).map_or(Zxid::ZERO, |(z, _)| z);
        let known = self.committed.get(index).is_some_and(|(z, _)| z == zxid) || self.tail.contains_key(&zxid);
        let tail = self.tail.range(..zxid).next_back().map_or(Zxid::ZERO, |(z, _)| *z);
        (before.max(tail), known)
    }

    /// The last transaction of an epoch below `epoch` that is committed and delivered.
    pub(crate) fn delivered_before(&self, epoch: u32) -> Option<Zxid> {
        let index = self.committed.partition_point(|_, (z, _)| z.epoch() < epoch);
        self.committed.get(index.checked_sub(1)?).map(|(z, _)| z)
    }

    /// The first transaction after `zxid` that is committed and delivered.
    pub(crate) fn delivered_after(&self, zxid: Zxid) -> Option<Zxid> {
        self.committed.get(self.committed.partition_point(|_, (z, _)| z <= zxid)).map(|(z, _)| z)
    }

    /// Returns the last committed transaction that a server has delivered, as far as compared.
    pub(crate) fn delivered_by(&self, server: usize) -> Option<Zxid> {
        self.committed.get(self.cursors[server].checked_sub(1)?).map(|(z, _)| z)
    }

    /// Whether `zxid` is not committed and never will be.
    pub(crate) fn is_stray(&self, zxid: Zxid) -> bool {
        let passed = self.committed.last().is_some_and(|(last, _)| zxid < last);
        self.is_dead(zxid) || passed && !self.place(zxid).1
    }

    /// Returns the epoch and initial last zxid of the first established leader after `epoch`.
    pub(crate) fn established_after(&self, epoch: u32) -> Option<(u32, Zxid)> {
        self.established.iter().find(|(e, _)| *e > epoch).copied()
    }

    /// Describes the history for a violation.
    pub(crate) fn summary(&self) -> String {
        let established: Vec<String> =
            self.established.iter().map(|(e, last)| format!("epoch {e} from {last}")).collect();
        format!("committed up to {}, established leaders: {}", self.bound, established.join(", "))
    }

    /// Records that the leader of `epoch` committed `zxid`.
    pub(crate) fn on_commit(&mut self, zxid: Zxid, epoch: u32) {
        match self.commits.iter_mut().rev().find(|(e, _)| *e <= epoch) {
            Some((e, largest)) if *e == epoch => *largest = zxid.max(*largest),
            _ => {
                let index = self.commits.partition_point(|(e, _)| *e < epoch);
                self.commits.insert(index, (epoch, zxid));
            }
        }
        self.advance(zxid);
    }

    /// Records that the leader of `epoch` started serving with a log up to `last`.
    pub(crate) fn on_established(&mut self, epoch: u32, last: Zxid) {
        let index = self.established.partition_point(|(e, _)| *e < epoch);
        if self.established.get(index).is_none_or(|(e, _)| *e != epoch) {
            self.established.insert(index, (epoch, last));
        }
        let dead: Vec<Zxid> = self.tail.keys().copied().filter(|zxid| self.is_dead(*zxid)).collect();
        for zxid in dead {
            self.tail.remove(&zxid);
        }
        self.advance(last);
    }

    /// Records that a server applied `txn`, with `digest` covering everything that it has applied. Returns whether that
    /// matches another server.
    pub(crate) fn on_apply(&mut self, server: usize, process: ProcessId, txn: &Arc<Txn>, digest: u64) -> bool {
        let zxid = txn.zxid;
        if let Some(equal) = self.compare(server, process, zxid, digest) {
            return equal;
        }
        if self.is_dead(zxid) || self.committed.last().is_some_and(|(last, _)| zxid < last) {
            return false;
        }
        if zxid > self.bound {
            let tail = self.tail.entry(zxid).or_insert_with(|| Tail { txn: Arc::clone(txn), applied: Vec::new() });
            tail.applied.push((process, digest));
            return false;
        }
        self.committed.push((zxid, digest));
        self.cursors[server] = self.committed.len();
        self.ready.push(Arc::clone(txn));
        false
    }

    /// Checks a server that replaced its tree by one that ends at `zxid`.
    pub(crate) fn on_reset(&mut self, server: usize, process: ProcessId, zxid: Zxid, digest: u64) {
        self.compare(server, process, zxid, digest);
    }

    /// Compares a digest with the committed history. Returns `None` if `zxid` is not in it.
    fn compare(&mut self, server: usize, process: ProcessId, zxid: Zxid, digest: u64) -> Option<bool> {
        let expected = self.cursors[server];
        let index = match self.committed.get(expected) {
            Some((next, _)) if next == zxid => expected,
            _ => self.committed.partition_point(|_, (z, _)| z < zxid),
        };
        let (_, committed) = self.committed.get(index).filter(|(z, _)| *z == zxid)?;
        self.cursors[server] = index + 1;
        self.note(process, zxid, digest, committed);
        Some(digest == committed)
    }

    fn note(&mut self, process: ProcessId, zxid: Zxid, digest: u64, committed: u64) {
        self.compared += 1;
        if digest != committed {
            self.conflicts.push(Conflict { process, zxid, digest, committed });
        }
    }

    fn is_dead(&self, zxid: Zxid) -> bool {
        self.established_after(zxid.epoch()).is_some_and(|(_, last)| zxid > last)
    }

    fn advance(&mut self, to: Zxid) {
        self.bound = self.bound.max(to);
        while let Some((zxid, tail)) = self.tail.pop_first_if(|zxid| *zxid <= self.bound) {
            let Some(((_, digest), others)) = tail.applied.split_first() else { continue };
            self.committed.push((zxid, *digest));
            self.ready.push(tail.txn);
            for (process, other) in others {
                self.note(*process, zxid, *other, *digest);
            }
        }
    }
}
