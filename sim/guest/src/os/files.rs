//! A guest's files, as what is on disk plus the changes that are only in the page cache.

use std::collections::{BTreeMap, VecDeque};
use std::sync::Arc;

use faultline_types::id::DiskToken;
use faultline_types::process::{DiskError, Loss};
use faultline_types::random::{Purpose, Random};
use faultline_types::time::Instant;

use super::Waiters;

type Contents = BTreeMap<Arc<str>, Vec<u8>>;

#[derive(Debug)]
pub(crate) enum Change {
    Replace(Vec<u8>),
    Append(Vec<u8>),
    Remove,
}

impl Change {
    fn apply(&self, name: &Arc<str>, contents: &mut Contents) {
        match self {
            Self::Replace(bytes) => _ = contents.insert(Arc::clone(name), bytes.clone()),
            Self::Append(bytes) => contents.entry(Arc::clone(name)).or_default().extend_from_slice(bytes),
            Self::Remove => _ = contents.remove(name),
        }
    }
}

#[derive(Debug, Default)]
pub(crate) struct Files {
    /// The files as the guest reads them.
    pub(crate) current: Contents,
    durable: Contents,
    /// The other changes, each with its time on the host's monotonic clock.
    unsynced: VecDeque<(Instant, Arc<str>, Change)>,
    /// Number of changes that have become durable.
    synced: u64,
    last_token: u64,
    /// The fsyncs that have not been collected: the number of changes that each covers, and its result.
    syncs: BTreeMap<DiskToken, (u64, Option<Result<(), DiskError>>)>,
    pub(crate) waiters: Waiters,
}

impl Files {
    pub(crate) fn change(&mut self, now: Instant, name: &str, change: Change) {
        let name = name.into();
        change.apply(&name, &mut self.current);
        self.unsynced.push_back((now, name, change));
    }

    /// Registers an fsync of all changes so far.
    pub(crate) fn begin_sync(&mut self) -> DiskToken {
        self.last_token += 1;
        self.syncs.insert(DiskToken(self.last_token), (self.synced + self.unsynced.len() as u64, None));
        DiskToken(self.last_token)
    }

    pub(super) fn on_synced(&mut self, token: DiskToken, result: Result<(), DiskError>) {
        let Some((covers, outcome)) = self.syncs.get_mut(&token) else { return };
        *outcome = Some(result);
        let count = if result.is_ok() { covers.saturating_sub(self.synced) } else { 0 };
        self.persist(count as usize);
        self.waiters.wake();
    }

    /// Removes and returns the result of an fsync that has completed.
    pub(crate) fn take_result(&mut self, token: DiskToken) -> Option<Result<(), DiskError>> {
        self.syncs.get(&token)?.1.inspect(|_| _ = self.syncs.remove(&token))
    }

    /// Makes the changes durable that were made before `before`.
    pub(crate) fn write_back(&mut self, before: Instant) {
        self.persist(self.unsynced.partition_point(|(at, ..)| *at < before));
    }

    fn persist(&mut self, count: usize) {
        self.unsynced.drain(..count).for_each(|(_, name, change)| change.apply(&name, &mut self.durable));
        self.synced += count as u64;
    }

    /// Applies a crash, and returns whether written data was lost. Writeback keeps a random prefix of the unsynced
    /// changes, the last of which may be a torn append.
    pub(crate) fn crash(&mut self, loss: Loss, seed: u64) -> bool {
        (self.syncs, self.waiters) = Default::default();
        match loss {
            Loss::Memory => return false,
            Loss::Unsynced => {}
            Loss::Disk => self.durable.clear(),
            Loss::PageCache => {
                let mut random = Random::new(seed, Purpose::Process, 0);
                self.persist(random.within(0, self.unsynced.len() as u64) as usize);
                if let Some((_, name, Change::Append(bytes))) = self.unsynced.front() {
                    let kept = random.below(bytes.len().max(1) as u64) as usize;
                    Change::Append(bytes[..kept].to_vec()).apply(name, &mut self.durable);
                }
            }
        }
        self.unsynced.clear();
        std::mem::replace(&mut self.current, self.durable.clone()) != self.current
    }
}
