//! Joined processes: two model processes that form one OS process, such as a combined Kafka controller and broker. One
//! is called the *whole* and the other its *part*. The part starts right after the whole, and exits first on SIGTERM.
//! Neither outlives the other.
//!
//! External operations on such a process must be applied to both.

use faultline_types::id::ProcessId;
use faultline_types::observation::DownCause;
use faultline_types::process::{Input, Loss, Process, TERMINATED};

use super::Simulation;

impl<P: Process> Simulation<P> {
    /// Makes `part` a part of `whole`. Both must be on the same host and not yet started.
    pub fn join(&mut self, part: ProcessId, whole: ProcessId) {
        self.slots[usize::from(part.0)].part_of = Some(whole);
    }

    /// Returns whether the process is a part of another.
    pub fn is_part(&self, id: ProcessId) -> bool {
        self.slot(id).part_of.is_some()
    }

    /// Returns the process's part, if it has one.
    pub(super) fn part(&self, id: ProcessId) -> Option<ProcessId> {
        let is_part = |index: &usize| self.slots[*index].part_of == Some(id);
        (0..self.slots.len()).find(is_part).map(|index| ProcessId(index as u16))
    }

    /// Propagates a process's exit to the process joined with it.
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
