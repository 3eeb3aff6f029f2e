//! Bounds reruns by their number and their events. Wall-clock time would make a report depend on the machine.

use std::cell::RefCell;
use std::ops::ControlFlow;

use faultline_engine::kernel::Observer;
use faultline_run::guard::guard;
use faultline_run::run::{Finished, Run};

thread_local! {
    static LISTENER: RefCell<Option<Box<dyn Fn()>>> = const { RefCell::new(None) };
}

/// Does `work`, and calls `listener` whenever this thread starts a rerun meanwhile.
pub fn with_progress<T>(listener: impl Fn() + 'static, work: impl FnOnce() -> T) -> T {
    let outer = LISTENER.replace(Some(Box::new(listener)));
    let done = work();
    LISTENER.set(outer);
    done
}

/// The work that reruns may still do.
#[derive(Clone, Copy, Debug)]
pub struct Budget {
    /// Number of reruns.
    pub runs: u32,
    /// Simulated events of all reruns together.
    pub events: u64,
}

/// The reason why a claim stays untested.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub enum Untested {
    /// The budget is used up.
    Budget,
    /// The simulator panicked.
    Panic,
    /// The change would alter the generated faults.
    OtherFaults,
}

impl Untested {
    /// Returns the reason as a clause.
    pub const fn text(self) -> &'static str {
        match self {
            Self::Budget => "the limit on reruns was reached",
            Self::Panic => "the simulator panicked in the rerun",
            Self::OtherFaults => "the seed would generate other faults",
        }
    }
}

impl Budget {
    /// For the fixes of an ordinary report. The default scenario has about 800,000 events.
    pub const QUICK: Self = Self { runs: 20, events: 2_500_000 };
    /// For known bugs, and for the fixes of `sim explain`.
    pub const THOROUGH: Self = Self { runs: 48, events: 50_000_000 };

    /// Executes a run, unless its `expected` or actual number of events exceeds the budget.
    ///
    /// # Errors
    /// The run exceeds the budget, or panics.
    pub fn run(
        &mut self,
        expected: u64,
        begin: impl FnOnce() -> Run,
        watcher: &mut dyn Observer,
    ) -> Result<Finished, Untested> {
        if self.runs == 0 || expected > self.events {
            return Err(Untested::Budget);
        }

        self.runs -= 1;
        LISTENER.with_borrow(|listener| listener.iter().for_each(|listener| listener()));

        let limit = self.events;
        let finished = guard(|| {
            begin().finish(watcher, &mut |checkpoint| {
                self.events = limit.saturating_sub(checkpoint.events);
                if self.events == 0 { ControlFlow::Break(()) } else { ControlFlow::Continue(()) }
            })
        });

        match finished {
            Err(_) => Err(Untested::Panic),
            Ok(_) if self.events == 0 => Err(Untested::Budget),
            Ok(finished) => Ok(finished),
        }
    }
}
