//! Event-by-event tracing, for stepping through a run and for comparing two runs that should be identical.

use std::hash::Hash;

use faultline_types::fingerprint::Fingerprint;
use faultline_types::id::ProcessId;
use faultline_types::observation::Observation;
use faultline_types::process::{Effect, Input, Payload, Process};
use faultline_types::time::Instant;

use super::Simulation;

/// One trace entry.
#[derive(Clone, Debug)]
pub struct TraceEntry<M, T> {
    /// Time of the entry.
    pub at: Instant,
    /// The process concerned.
    pub process: ProcessId,
    /// The process's incarnation.
    pub incarnation: u32,
    /// The content of the entry.
    pub what: What<M, T>,
}

impl<M: Payload, T: Hash> TraceEntry<M, T> {
    /// Returns a fingerprint of the whole entry.
    pub fn digest(&self) -> u64 {
        let mut into = Fingerprint::default();
        (self.at, self.process, self.incarnation).hash(&mut into);
        match &self.what {
            What::Input(input) => fold_input(input, &mut into),
            What::Effect(effect) => fold_effect(effect, &mut into),
            What::Observed(observation) => observation.hash(&mut into),
        }
        into.value()
    }
}

/// Content of a trace entry.
#[derive(Clone, Debug)]
pub enum What<M, T> {
    /// The process was given an input.
    Input(Input<M, T>),
    /// The process requested an effect while handling the preceding input.
    Effect(Effect<M, T>),
    /// An observation was recorded.
    Observed(Observation),
}

impl<M, T> What<M, T> {
    /// Returns the entry's kind as one word.
    pub fn kind(&self) -> &'static str {
        match self {
            Self::Input(input) => match input {
                Input::Start => "start",
                Input::Terminate => "terminate",
                Input::Accepted { .. } => "accepted",
                Input::Opened { .. } => "opened",
                Input::Message { .. } => "message",
                Input::Closed { .. } => "closed",
                Input::Datagram { .. } => "datagram",
                Input::Timer { .. } => "timer",
                Input::Disk { .. } => "disk",
            },
            Self::Effect(_) => "effect",
            Self::Observed(_) => "observed",
        }
    }
}

impl<P: Process> Simulation<P> {
    /// Starts recording a trace.
    pub fn start_trace(&mut self) {
        self.trace = Some(Vec::new());
    }

    /// Takes the entries recorded since the last call; empty if tracing is off.
    pub fn take_trace(&mut self) -> Vec<TraceEntry<P::Message, P::Timer>> {
        self.trace.as_mut().map(std::mem::take).unwrap_or_default()
    }

    /// Stops tracing and returns the entries that have not been taken yet.
    pub fn end_trace(&mut self) -> Vec<TraceEntry<P::Message, P::Timer>> {
        self.trace.take().unwrap_or_default()
    }

    #[inline]
    pub(super) fn trace(&mut self, process: ProcessId, what: impl FnOnce() -> What<P::Message, P::Timer>) {
        if self.trace.is_some() {
            self.add_to_trace(process, what());
        }
    }

    #[cold]
    fn add_to_trace(&mut self, process: ProcessId, what: What<P::Message, P::Timer>) {
        let incarnation = self.slots.get(usize::from(process.0)).map_or(0, |slot| slot.incarnation);
        if let Some(trace) = &mut self.trace {
            trace.push(TraceEntry { at: self.now, process, incarnation, what });
        }
    }

    /// Traces the effects of the last input. Observations are skipped here, and traced when they are executed.
    #[cold]
    pub(super) fn trace_effects(&mut self, process: ProcessId) {
        for index in 0..self.effects.len() {
            if !matches!(self.effects[index], Effect::Observe(_)) {
                self.add_to_trace(process, What::Effect(self.effects[index].clone()));
            }
        }
    }
}

fn fold_input<M: Payload, T: Hash>(input: &Input<M, T>, into: &mut Fingerprint) {
    std::mem::discriminant(input).hash(into);
    match input {
        Input::Start | Input::Terminate => {}
        Input::Accepted { conn, port, peer } => (conn, port, peer).hash(into),
        Input::Opened { conn } => conn.hash(into),
        Input::Message { conn, message } => {
            conn.hash(into);
            message.fold(into);
        }
        Input::Closed { conn, reason } => (conn, reason).hash(into),
        Input::Datagram { from, message } => {
            from.hash(into);
            message.fold(into);
        }
        Input::Timer { id, timer } => (id, timer).hash(into),
        Input::Disk { token, result } => (token, result).hash(into),
    }
}

fn fold_effect<M: Payload, T: Hash>(effect: &Effect<M, T>, into: &mut Fingerprint) {
    std::mem::discriminant(effect).hash(into);
    match effect {
        Effect::Listen(port) | Effect::Unlisten(port) => port.hash(into),
        Effect::Connect { conn, to } => (conn, to).hash(into),
        Effect::Send { conn, message } => {
            conn.hash(into);
            message.fold(into);
        }
        Effect::Close(conn) => conn.hash(into),
        Effect::SendDatagram { to, message } => {
            to.hash(into);
            message.fold(into);
        }
        Effect::SetTimer { id, after, timer } => (id, after, timer).hash(into),
        Effect::CancelTimer(id) => id.hash(into),
        Effect::Fsync(token) => token.hash(into),
        Effect::Read { token, bytes } => (token, bytes).hash(into),
        Effect::Observe(observation) => observation.hash(into),
        Effect::Exit { .. } => {}
    }
}

// Former names, kept for compatibility.
#[doc(hidden)]
pub use self::TraceEntry as Noted;
