//! Processes of the model that are one process of the machine, as a node of Kafka that is controller and broker at once. One is the whole, the
//! other a part of it: the part starts right after the whole, ends first when both are told to end, and neither outlives the other.
//!
//! Whatever is done to such a process from outside has to be done to both.

use faultline_types::id::ProcessId;
use faultline_types::observation::DownCause;
use faultline_types::process::{Input, Loss, Process, TERMINATED};

use super::Simulation;

impl<P: Process> Simulation<P> {
    /// Makes `part` a part of `whole`, which runs on the same host, before either has started.
    pub fn join(&mut self, part: ProcessId, whole: ProcessId) {
        self.slots[usize::from(part.0)].part_of = Some(whole);
    }

    /// Whether it is a part of another process.
    pub fn is_part(&self, id: ProcessId) -> bool {
        self.slot(id).part_of.is_some()
    }

    /// Its part, if it has one.
    pub(super) fn part(&self, id: ProcessId) -> Option<ProcessId> {
        let is_part = |index: &usize| self.slots[*index].part_of == Some(id);
        (0..self.slots.len()).find(is_part).map(|index| ProcessId(index as u16))
    }

    /// A process has ended by itself, and the one that it is joined with follows.
    pub(super) fn follow(&mut self, id: ProcessId, reason: &'static str) {
        let whole = self.slot(id).part_of;
        let Some(other) = whole.or_else(|| self.part(id)).filter(|other| self.is_up(*other)) else { return };
        if reason == TERMINATED && whole.is_some() {
            self.deliver(other, Input::Terminate);
        } else {
            self.take_down(other, DownCause::Exited(reason.into()), Loss::Memory);
        }
    }
}
