//! The process that stands for a guest. The guest's code runs in `faultline-guest`, behind [`Backend`].

use std::fmt::Debug;
use std::hash::{Hash, Hasher};
use std::panic::RefUnwindSafe;
use std::sync::Arc;

use faultline_types::guest::{Detail, Phase, REPRODUCIBLE, Report};
use faultline_types::id::ProcessId;
use faultline_types::observation::Observation;
use faultline_types::process::Loss;
use faultline_types::random::Random;

use crate::messages::{Ctx, In};

/// Runs all guests of one run. They may share state, so they are copied together.
pub trait Backend: Debug + Send + Sync + RefUnwindSafe {
    /// Handles an input of the guest `ctx.me`.
    fn on_input(&self, input: In, phase: Phase, ctx: &mut Ctx<'_>);

    /// Crashes a guest; see [`Process::crash`](faultline_types::process::Process::crash).
    fn crash(&self, guest: ProcessId, loss: Loss, random: &mut Random) -> bool;

    /// Returns an independent copy that continues from the current state.
    fn fork(&self) -> Arc<dyn Backend>;
}

/// The timers of a guest.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash)]
pub enum GuestTimer {
    /// A tokio timer is due, or the phase has changed.
    Wake,
    /// The run ends.
    End,
}

/// A guest. A clone has no backend until [`Guest::attach`] gives it one, so that two copies of a simulation never
/// drive the same code.
#[derive(Debug)]
pub struct Guest {
    id: ProcessId,
    backend: Option<Arc<dyn Backend>>,
    phase: Phase,
}

impl Guest {
    /// Creates the process `id`, without a backend.
    pub fn new(id: ProcessId) -> Self {
        Self { id, backend: None, phase: Phase::WarmUp }
    }

    /// Sets the backend that runs the guest's code.
    pub fn attach(&mut self, backend: Arc<dyn Backend>) {
        self.backend = Some(backend);
    }

    /// Sets the phase, which the guest sees at its next input.
    pub fn set_phase(&mut self, phase: Phase) {
        self.phase = phase;
    }

    pub(crate) fn on_input(&self, input: In, ctx: &mut Ctx<'_>) {
        let Some(backend) = &self.backend else {
            let detail = Detail("its program is not part of this executable".into());
            let report = Box::new(Report::Violation { name: REPRODUCIBLE.into(), detail });
            return ctx.observe(Observation::Guest { report });
        };
        backend.on_input(input, self.phase, ctx);
    }

    pub(crate) fn crash(&self, loss: Loss, random: &mut Random) -> bool {
        self.backend.as_ref().is_some_and(|backend| backend.crash(self.id, loss, random))
    }
}

impl Clone for Guest {
    fn clone(&self) -> Self {
        Self { backend: None, ..*self }
    }
}

/// A guest's memory is opaque, so its state shows only in what it does.
impl Hash for Guest {
    fn hash<H: Hasher>(&self, state: &mut H) {
        self.phase.hash(state);
    }
}
