//! Turns what the programs saw into observations, as for a run on real hosts.

use faultline_bridge::observe::history::Saw;
use faultline_jvm::Output;
use faultline_scenario::deployment::Process;
use faultline_types::time::Instant;

use super::layout::Layout;

#[derive(Clone, Debug)]
pub(super) struct History;

impl History {
    pub(super) fn new(_: &Layout) -> Self {
        Self
    }

    pub(super) fn record(&mut self, _: &Process, _: Saw, _: Instant, _: &mut Output) {}
}
