//! Makes guests a value that a run can clone and move between threads.
//!
//! Futures cannot be cloned, and a local runtime cannot leave its thread. But guests are a function of their inputs, so
//! the value is a journal of those. The running guests are a cache in the thread that uses them; a copy or another
//! thread rebuilds them by replaying the journal.

use std::cell::RefCell;
use std::fmt;
use std::hash::Hash;
use std::panic::RefUnwindSafe;
use std::sync::{Arc, Mutex, MutexGuard, PoisonError, Weak};

use faultline_cluster::guest::Backend;
use faultline_cluster::messages::{Ctx, In};
use faultline_scenario::{Scenario, Seeds};
use faultline_types::fingerprint::Fingerprint;
use faultline_types::guest::{Detail, Phase, REPRODUCIBLE, Report};
use faultline_types::id::ProcessId;
use faultline_types::process::{Effect, Loss, WriteBack};
use faultline_types::random::Random;
use faultline_types::shared_log::SharedLog;

use super::Guests;
use super::live::Live;
use crate::os::{Effects, Turn};

/// The unchanging part of a run.
pub(super) struct Setup {
    pub(super) guests: Guests,
    pub(super) scenario: Arc<Scenario>,
    pub(super) seeds: Seeds,
}

#[derive(Clone)]
enum Entry {
    /// An input, with a digest of the effects that it had.
    Input(Turn, In, u64),
    Crash(ProcessId, Loss, u64),
    WriteBack(ProcessId, WriteBack),
}

pub(super) struct Journalled {
    setup: Arc<Setup>,
    journal: Mutex<SharedLog<Entry>>,
    /// Identifies this copy in the caches.
    key: Arc<()>,
}

// A guest's panic is caught within its turn, and the journal is only appended to.
impl RefUnwindSafe for Journalled {}

struct Cached {
    key: Weak<()>,
    live: Live,
    /// Number of journal entries that it has seen.
    position: usize,
}

thread_local! {
    static CACHE: RefCell<Vec<Cached>> = const { RefCell::new(Vec::new()) };
}

impl Journalled {
    pub(super) fn new(setup: Setup) -> Self {
        Self { setup: Arc::new(setup), journal: Mutex::default(), key: Arc::default() }
    }

    fn journal(&self) -> MutexGuard<'_, SharedLog<Entry>> {
        self.journal.lock().unwrap_or_else(PoisonError::into_inner)
    }

    fn take_cached(&self) -> Option<Cached> {
        let take = |cache: &RefCell<Vec<Cached>>| {
            let cache = &mut *cache.borrow_mut();
            let index = cache.iter().position(|cached| cached.key.as_ptr() == Arc::as_ptr(&self.key))?;
            Some(cache.swap_remove(index))
        };
        CACHE.try_with(take).ok()?
    }

    /// Brings this thread's guests up to date, and lets `act` add an entry.
    fn append<R>(&self, act: impl FnOnce(&mut Live) -> (Entry, R)) -> R {
        let mut journal = self.journal();
        let mut cached = self.take_cached().unwrap_or_else(|| {
            // Free the guests of runs that were dropped on another thread.
            drop(CACHE.with_borrow_mut(|all| all.extract_if(.., |it| it.key.strong_count() == 0).collect::<Vec<_>>()));
            Cached { key: Arc::downgrade(&self.key), live: Live::new(&self.setup), position: 0 }
        });
        for entry in (cached.position..journal.len()).filter_map(|index| journal.get(index)) {
            replay(&mut cached.live, entry);
        }
        let (entry, result) = act(&mut cached.live);
        journal.push(entry);
        cached.position = journal.len();
        CACHE.with_borrow_mut(|all| all.push(cached));
        result
    }
}

fn replay(live: &mut Live, entry: Entry) {
    match entry {
        Entry::Crash(guest, loss, seed) => _ = live.crash(guest, loss, seed),
        Entry::WriteBack(guest, done) => live.executor.write_back(guest, done),
        Entry::Input(turn, input, recorded) => {
            let now = turn.now;
            live.run(turn, input);
            let mut os = live.executor.os.borrow_mut();
            if digest(&std::mem::take(&mut os.effects)) != recorded && live.divergence.is_none() {
                live.divergence = Some(format!("{} behaved differently at {now} on its clock", os.me().name));
            }
        }
    }
}

fn digest(effects: &Effects) -> u64 {
    let mut into = Fingerprint::default();
    for effect in effects {
        std::mem::discriminant(effect).hash(&mut into);
        match effect {
            Effect::Send { conn, message } => (conn, message).hash(&mut into),
            Effect::SendDatagram { to, message } => (to, message).hash(&mut into),
            Effect::Connect { to, .. } => to.hash(&mut into),
            Effect::SetTimer { after, .. } => after.hash(&mut into),
            Effect::Observe(observation) => observation.hash(&mut into),
            _ => {}
        }
    }
    into.value()
}

impl Backend for Journalled {
    fn on_input(&self, input: In, phase: Phase, ctx: &mut Ctx<'_>) {
        self.append(|live| {
            let turn = Turn::begin(ctx, phase);
            live.run(turn.clone(), input.clone());
            let entry = Entry::Input(turn, input, digest(&live.executor.os.borrow().effects));
            if let Some(what) = live.divergence.take() {
                let detail = format!("when a snapshot was restored, {what}; `run --check-determinism` shows the cause");
                let report = Box::new(Report::Violation { name: REPRODUCIBLE.into(), detail: Detail(detail.into()) });
                ctx.observe(faultline_types::observation::Observation::Guest { report });
            }
            live.executor.end_turn(ctx);
            (entry, ())
        });
    }

    fn crash(&self, guest: ProcessId, loss: Loss, random: &mut Random) -> bool {
        let seed = random.word();
        self.append(|live| (Entry::Crash(guest, loss, seed), live.crash(guest, loss, seed)))
    }

    fn write_back(&self, guest: ProcessId, done: WriteBack) {
        self.append(|live| {
            live.executor.write_back(guest, done);
            (Entry::WriteBack(guest, done), ())
        });
    }

    fn fork(&self) -> Arc<dyn Backend> {
        let journal = Mutex::new(self.journal().clone());
        Arc::new(Self { setup: Arc::clone(&self.setup), journal, key: Arc::default() })
    }
}

impl Drop for Journalled {
    fn drop(&mut self) {
        self.take_cached();
    }
}

impl fmt::Debug for Journalled {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(f, "Guests after {} inputs", self.journal().len())
    }
}
