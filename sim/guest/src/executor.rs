//! All guests of a run with their runtimes. A guest runs only when it gets an input or its next timer is due.

use std::cell::RefCell;
use std::collections::{BTreeMap, BTreeSet};
use std::rc::Rc;
use std::sync::{Arc, Mutex, PoisonError};

use faultline_cluster::guest::GuestTimer;
use faultline_cluster::messages::{Ctx, In, Timer};
use faultline_types::id::{ProcessId, TimerId};
use faultline_types::process::{Loss, WriteBack};
use faultline_types::time::Instant;

use crate::os::{self, Guest, Os, Owner, Turn};
use crate::report::span;
use crate::runtime::{MAX_POLLS, Main, Runtime, Status};

/// Starts an incarnation of a guest; `None` if it cannot be started again.
pub(crate) type Program<'a> = Box<dyn FnMut() -> Option<Main> + 'a>;

/// The reason why a guest has stopped.
pub(crate) enum Stop {
    Returned(crate::Result),
    /// It does not handle SIGTERM.
    Terminated,
    /// It never waits, as the text describes.
    Busy(String),
}

pub(crate) struct Executor<'a> {
    pub(crate) os: Rc<RefCell<Os>>,
    /// Whether runtimes get tokio's I/O driver.
    pub(crate) has_io: bool,
    slots: BTreeMap<ProcessId, Slot<'a>>,
    /// Guests with a task that was woken outside their turn, such as by a channel from another guest.
    woken: Arc<Mutex<BTreeSet<ProcessId>>>,
}

struct Slot<'a> {
    program: Program<'a>,
    runtime: Option<Runtime>,
    /// The kernel timer that wakes the runtime, with its deadline.
    alarm: Option<(Instant, TimerId)>,
}

impl<'a> Executor<'a> {
    pub(crate) fn new(os: Os) -> Self {
        Self { os: Rc::new(RefCell::new(os)), has_io: false, slots: BTreeMap::new(), woken: Arc::default() }
    }

    pub(crate) fn add(&mut self, id: ProcessId, guest: Guest, program: Program<'a>) {
        let mut os = self.os.borrow_mut();
        os.hosts.entry(guest.ip).or_insert(id);
        os.guests.insert(id, guest);
        self.slots.insert(id, Slot { program, runtime: None, alarm: None });
    }

    pub(crate) fn is_running(&self, id: ProcessId) -> bool {
        self.slots.get(&id).is_some_and(|slot| slot.runtime.is_some())
    }

    /// Removes and returns a guest that needs a turn although it has no input.
    pub(crate) fn pop_woken(&self) -> Option<ProcessId> {
        self.woken.lock().unwrap_or_else(PoisonError::into_inner).pop_first()
    }

    /// Lets a guest handle an input. If it stops, the caller must call [`Self::stop`]. [`Self::end_turn`] follows in any
    /// case.
    ///
    /// # Panics
    /// If a task of the guest panics.
    pub(crate) fn run(&mut self, turn: Turn, input: In) -> Option<Stop> {
        let me = turn.me;
        let now = turn.now;
        let seed = turn.seed;
        let starts = matches!(input, In::Start);
        let slot = self.slots.get_mut(&me)?;
        let mut os = self.os.borrow_mut();
        (os.turn, os.calls) = (turn, 0);
        if starts {
            let woken = Arc::clone(&self.woken);
            let on_wake = move || _ = woken.lock().unwrap_or_else(PoisonError::into_inner).insert(me);
            slot.runtime = Some(Runtime::new(seed, now, self.has_io, on_wake));
            os.me().incarnation.owner = Owner::unique();
        }
        if matches!(input, In::Terminate) && !os.me().incarnation.handles_sigterm {
            return Some(Stop::Terminated);
        }
        slot.alarm.take_if(|(_, alarm)| matches!(input, In::Timer { id, .. } if id == *alarm));
        drop(os);
        let runtime = slot.runtime.as_mut()?;
        let _entered = os::enter(&self.os);
        let status = runtime.run(now, || {
            self.os.borrow_mut().on_input(input);
            starts.then(|| (slot.program)().unwrap_or_else(|| Box::pin(async { Ok(()) })))
        });
        self.os.borrow_mut().sort_closes();
        match status {
            Status::Returned(result) => return Some(Stop::Returned(result)),
            Status::Busy => {
                let text = format!("its tasks were polled {MAX_POLLS} times without waiting, so time cannot advance");
                return Some(Stop::Busy(text));
            }
            // An earlier alarm stays, because most timeouts are dropped long before they expire.
            Status::Waiting(Some(sleep)) if slot.alarm.is_none_or(|(at, _)| now + span(sleep) < at) => {
                let mut os = self.os.borrow_mut();
                slot.alarm.into_iter().for_each(|(_, alarm)| os.ctx().cancel(alarm));
                slot.alarm = Some((now + span(sleep), os.ctx().set_timer(span(sleep), Timer::Guest(GuestTimer::Wake))));
            }
            Status::Waiting(_) => {}
        }
        None
    }

    /// Drops the tasks of a guest and closes its sockets.
    pub(crate) fn stop(&mut self, id: ProcessId) {
        let Some(slot) = self.slots.get_mut(&id) else { return };
        let mut os = self.os.borrow_mut();
        (os.turn.me, os.calls) = (id, 0);
        os.me().incarnation.is_dying = true;
        drop(os);
        let entered = os::enter(&self.os);
        slot.runtime = None;
        drop(entered);
        let mut os = self.os.borrow_mut();
        slot.alarm.take().into_iter().for_each(|(_, alarm)| os.ctx().cancel(alarm));
        os.release();
    }

    /// Stops a guest that the kernel has taken down. Returns whether written data was lost.
    pub(crate) fn crash(&mut self, id: ProcessId, loss: Loss, seed: u64) -> bool {
        self.stop(id);
        let mut os = self.os.borrow_mut();
        // The kernel closes the sockets itself.
        os.effects.clear();
        os.controls.iter_mut().for_each(Vec::clear);
        os.me().files.crash(loss, seed)
    }

    /// Makes a guest's old changes of files durable.
    pub(crate) fn write_back(&self, id: ProcessId, done: WriteBack) {
        // All files of a guest are in one directory.
        if let Some(guest) = self.os.borrow_mut().guests.get_mut(&id).filter(|_| done.includes(0)) {
            guest.files.write_back(done.before);
        }
    }

    /// Passes the effects of the turn to the kernel.
    pub(crate) fn end_turn(&self, ctx: &mut Ctx<'_>) {
        let os = &mut *self.os.borrow_mut();
        ctx.numbers.clone_from(&os.turn.numbers);
        (ctx.disk.used, ctx.disk.dirty) = (os.turn.disk.used, os.turn.disk.dirty);
        ctx.effects.append(&mut os.effects);
    }
}

impl Drop for Executor<'_> {
    /// Drops each guest's tasks with the system current, since their destructors may use it.
    fn drop(&mut self) {
        self.slots.keys().copied().collect::<Vec<_>>().into_iter().for_each(|id| self.stop(id));
    }
}
