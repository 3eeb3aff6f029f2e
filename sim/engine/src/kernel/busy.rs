//! CPU starvation: each input keeps the process busy for a while, and later inputs wait in its inbox.

use faultline_types::id::ProcessId;
use faultline_types::process::{Input, Process};
use faultline_types::time::Span;

use super::Simulation;
use super::event::Event;
use super::slot::RunState;

impl<P: Process> Simulation<P> {
    /// Sets the processing time of each input. Zero ends the starvation, and the process handles its waiting inputs
    /// immediately.
    pub fn set_input_time(&mut self, id: ProcessId, takes: Span) {
        let slot = &mut self.slots[usize::from(id.0)];
        slot.input_takes = takes;
        if takes > Span::ZERO {
            return;
        }
        if let Some(ticket) = slot.busy.take() {
            self.queue.cancel(ticket);
        }
        if slot.run == RunState::Up {
            for input in std::mem::take(&mut slot.inbox) {
                self.read(id, input);
            }
        }
    }

    /// Queues an input for a CPU-starved process.
    pub(super) fn enqueue(&mut self, id: ProcessId, input: Input<P::Message, P::Timer>) {
        self.slots[usize::from(id.0)].inbox.push_back(input);
        self.keep_busy(id);
    }

    fn keep_busy(&mut self, id: ProcessId) {
        let slot = &mut self.slots[usize::from(id.0)];
        if slot.busy.is_none() && !slot.inbox.is_empty() {
            slot.busy = Some(self.queue.push(self.now + slot.input_takes, Event::Serve { process: id }));
        }
    }

    /// Hands the first queued input to the process once its processing time has passed. Stale inputs are dropped at no
    /// cost.
    pub(super) fn on_served(&mut self, id: ProcessId) {
        self.slots[usize::from(id.0)].busy = None;
        // A paused process reads its whole inbox when it resumes.
        while self.slot(id).run == RunState::Up
            && let Some(input) = self.slots[usize::from(id.0)].inbox.pop_front()
        {
            if self.is_still_valid(id, &input) {
                self.handle(id, input);
                break;
            }
        }
        if self.slot(id).run == RunState::Up {
            self.keep_busy(id);
        }
    }
}
