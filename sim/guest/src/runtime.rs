//! A paused tokio runtime that is stepped by hand. This is the only module that uses tokio's unstable API.

use std::cell::Cell;
use std::pin::{Pin, pin};
use std::rc::Rc;
use std::sync::mpsc;
use std::task::{Context, Waker};
use std::time::Duration;

use faultline_types::time::Instant;
use tokio::runtime::event_loop::LocalEventLoop;
use tokio::runtime::{Builder, LocalOptions, RngSeed, UnhandledPanic};

/// Number of tasks that are polled between two looks at the timers.
const BATCH: usize = 64;
/// Maximum number of polls at one instant. Tasks that keep waking each other reach it.
pub(crate) const MAX_POLLS: usize = 200_000;
/// Real time for which a turn waits for `spawn_blocking` tasks, as a number of naps.
const BLOCKING_NAPS: (u32, Duration) = (20_000, Duration::from_micros(100));

/// The future of a guest's program.
pub(crate) type Main = Pin<Box<dyn Future<Output = crate::Result>>>;

/// The state of a runtime after it has run every ready task.
pub(crate) enum Status {
    /// It waits for input, or for a timer that expires after this time.
    Waiting(Option<Duration>),
    /// The program has returned.
    Returned(crate::Result),
    /// Its tasks were still ready after [`MAX_POLLS`] polls.
    Busy,
}

/// The runtime of one incarnation of a guest.
pub(crate) struct Runtime {
    /// `None` only while it is dropped.
    event_loop: Option<LocalEventLoop>,
    /// Keeps a blocking task waiting. Without one, a paused clock jumps to the next timer by itself.
    _brake: mpsc::Sender<()>,
    now: Instant,
    result: Rc<Cell<Option<crate::Result>>>,
    waits_for_blocking_tasks: bool,
}

impl Runtime {
    /// Creates a runtime whose clock reads `now`. `on_wake` is called when something outside a turn wakes a task.
    /// `has_io` lets `tokio::net` reach the real network instead of panicking.
    pub(crate) fn new(seed: u64, now: Instant, has_io: bool, on_wake: impl Fn() + Send + Sync + 'static) -> Self {
        let mut builder = Builder::new_current_thread();
        if has_io {
            builder.enable_all();
        }
        builder.enable_time().start_paused(true).rng_seed(RngSeed::from_bytes(&seed.to_le_bytes()));
        builder.unhandled_panic(UnhandledPanic::ShutdownRuntime).on_work_available(on_wake);
        let event_loop = builder.build_local_event_loop(LocalOptions::default()).expect("a runtime can be created");
        let (brake, released) = mpsc::channel();
        event_loop.handle().spawn_blocking(move || released.recv());
        Self { event_loop: Some(event_loop), _brake: brake, now, result: Rc::default(), waits_for_blocking_tasks: true }
    }

    /// Moves the clock to `now`, calls `deliver`, and runs tasks until none is ready. `deliver` returns the program if
    /// it has to be started.
    ///
    /// # Panics
    /// If a task panics.
    pub(crate) fn run(&mut self, now: Instant, deliver: impl FnOnce() -> Option<Main>) -> Status {
        let passed = Duration::from_nanos(now.since(std::mem::replace(&mut self.now, now)).as_ns());
        let event_loop = self.event_loop.as_mut().expect("it is not being dropped");
        let result = &self.result;
        let (mut polls, ()) = event_loop.tick_with(BATCH, || {
            if !passed.is_zero() {
                // `advance` moves the clock in its first poll, and then only yields.
                let _ = pin!(tokio::time::advance(passed)).poll(&mut Context::from_waker(Waker::noop()));
            }
            if let Some(main) = deliver() {
                let result = Rc::clone(result);
                tokio::task::spawn_local(async move { result.set(Some(main.await)) });
            }
        });
        loop {
            if let Some(result) = self.result.take() {
                return Status::Returned(result);
            }
            self.waits_for_blocking_tasks = self.waits_for_blocking_tasks && join_blocking_tasks(event_loop);
            match event_loop.next_sleep() {
                Some(Duration::ZERO) if polls >= MAX_POLLS => return Status::Busy,
                Some(Duration::ZERO) => polls += event_loop.tick(BATCH).max(1),
                sleep => return Status::Waiting(sleep),
            }
        }
    }
}

/// Waits for the guest's `spawn_blocking` tasks, so that they take no virtual time. Returns false if one keeps running.
fn join_blocking_tasks(event_loop: &LocalEventLoop) -> bool {
    let metrics = event_loop.handle().metrics();
    // One thread is the brake.
    let is_idle = || match metrics.num_blocking_threads() {
        0 | 1 => true,
        threads => threads <= metrics.num_idle_blocking_threads() + 1 && metrics.blocking_queue_depth() == 0,
    };
    (0..BLOCKING_NAPS.0).any(|_| {
        is_idle() || {
            std::thread::sleep(BLOCKING_NAPS.1);
            false
        }
    })
}

impl Drop for Runtime {
    /// Drops all tasks without waiting for blocking ones.
    fn drop(&mut self) {
        self.event_loop.take().into_iter().for_each(LocalEventLoop::shutdown_background);
    }
}
