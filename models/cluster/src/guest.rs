//! The process that stands for a guest. The guest's code runs in `faultline-guest`, behind [`Backend`].

use std::any::Any;
use std::fmt::Debug;
use std::hash::{Hash, Hasher};
use std::panic::RefUnwindSafe;
use std::sync::Arc;

use faultline_types::guest::{Detail, Phase, REPRODUCIBLE, Report};
use faultline_types::id::{Port, ProcessId};
use faultline_types::observation::Observation;
use faultline_types::ports::{CONTROLLER_PORT, KAFKA_PORT};
use faultline_types::process::{Loss, Process, WriteBack};
use faultline_types::random::Random;
use faultline_types::socket::SocketBuffers;

use crate::messages::{Ctx, In};
use crate::node::Node;

/// Runs all guests of one run. They may share state, so they are copied together.
pub trait Backend: Debug + Send + Sync + RefUnwindSafe {
    /// Handles an input of the guest `ctx.me`.
    fn on_input(&self, input: In, phase: Phase, ctx: &mut Ctx<'_>);

    /// Crashes a guest; see [`Process::crash`].
    fn crash(&self, guest: ProcessId, loss: Loss, random: &mut Random) -> bool;

    /// Writes a guest's old data back; see [`Process::write_back`].
    fn write_back(&self, _guest: ProcessId, _done: WriteBack) {}

    /// Returns an independent copy that continues from the current state.
    fn fork(&self) -> Arc<dyn Backend>;
}

/// A backend that its owner can get back from a guest, with [`backend_of`].
pub trait TypedBackend: Backend + Any {}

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
    typed: Option<Arc<dyn TypedBackend>>,
    phase: Phase,
    /// The buffers of the connections in [`BUFFERED`].
    buffers: [SocketBuffers; 3],
}

/// The connections for which Kafka sets buffer sizes: accepted ones, and those to brokers and to controllers.
const BUFFERED: [Option<Port>; 3] = [None, Some(KAFKA_PORT), Some(CONTROLLER_PORT)];

/// Returns a guest that runs the real program of `model`, and has its socket buffers.
pub fn in_place_of(id: ProcessId, model: &Node) -> Guest {
    Guest { buffers: BUFFERED.map(|to| model.socket_buffers(to)), ..Guest::new(id) }
}

/// Like [`Guest::attach`], for a backend that [`backend_of`] returns.
pub fn attach_typed(guest: &mut Guest, backend: Arc<dyn TypedBackend>) {
    guest.attach(Arc::<dyn TypedBackend>::clone(&backend));
    guest.typed = Some(backend);
}

/// Returns the backend of a process, if it is a guest whose backend has this type.
pub fn backend_of<T: TypedBackend>(node: &Node) -> Option<&T> {
    let Node::Guest(guest) = node else { return None };
    let backend: &dyn Any = guest.typed.as_deref()?;
    backend.downcast_ref()
}

impl Guest {
    /// Creates the process `id`, without a backend.
    pub fn new(id: ProcessId) -> Self {
        Self { id, backend: None, typed: None, phase: Phase::WarmUp, buffers: Default::default() }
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

    pub(crate) fn socket_buffers(&self, to: Option<Port>) -> SocketBuffers {
        BUFFERED.iter().position(|port| *port == to).map(|index| self.buffers[index]).unwrap_or_default()
    }

    pub(crate) fn write_back(&self, done: WriteBack) {
        if let Some(backend) = &self.backend {
            backend.write_back(self.id, done);
        }
    }

    pub(crate) fn crash(&self, loss: Loss, random: &mut Random) -> bool {
        self.backend.as_ref().is_some_and(|backend| backend.crash(self.id, loss, random))
    }
}

impl Clone for Guest {
    fn clone(&self) -> Self {
        Self { backend: None, typed: None, ..*self }
    }
}

/// A guest's memory is opaque, so its state shows only in what it does.
impl Hash for Guest {
    fn hash<H: Hasher>(&self, state: &mut H) {
        self.phase.hash(state);
    }
}
