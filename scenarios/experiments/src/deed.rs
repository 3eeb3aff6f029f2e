//! What one action of a tool does.

use faultline_scenario::fault::Fault;
use faultline_types::time::Span;

use super::step::{NO_HOST, Remark, Severity, Whom};
use super::timeline::Effect;

/// Why load on memory is not simulated.
pub(super) const MEMORY: &str = "no process has a heap in the models: what a limit on memory does is a `kill`";
/// How much longer each read and fsync takes on a busy disk.
const BUSY_DISK: Span = Span::from_ms(10);

/// Faults, how they differ from what the tool does, and what is to be said about the action.
#[derive(Clone, Debug, Default)]
pub(super) struct Deed {
    pub effects: Vec<Effect>,
    pub differences: Vec<String>,
    pub remarks: Vec<Remark>,
    /// How long, where the action decides it and nobody else.
    pub length: Option<Span>,
}

impl Deed {
    /// A fault of somebody, or of all packets that he sends.
    pub(super) fn one(fault: Fault, whom: Whom) -> Self {
        Self::on(fault, whom, Whom::default())
    }

    /// A fault of the packets between two ends.
    pub(super) fn on(fault: Fault, whom: Whom, toward: Whom) -> Self {
        Self { effects: vec![Effect { fault, whom, toward }], ..Self::default() }
    }

    /// A disk that others keep busy.
    pub(super) fn busy_disk(whom: Whom) -> Self {
        let fault = Fault::SlowDisk { host: NO_HOST, read: BUSY_DISK, sync: BUSY_DISK };
        Self::one(fault, whom).differs("each read and fsync takes 10ms longer on a busy disk")
    }

    /// It is over after this time, whatever else is said.
    pub(super) fn lasting(mut self, length: Span) -> Self {
        self.length = Some(length);
        self
    }

    pub(super) fn differs(mut self, how: impl Into<String>) -> Self {
        self.differences.push(how.into());
        self
    }

    pub(super) fn remark(mut self, severity: Severity, text: impl Into<String>) -> Self {
        self.remarks.push(Remark { severity, text: text.into() });
        self
    }
}
