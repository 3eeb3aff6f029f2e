//! The effect of one action of a chaos tool.

use faultline_scenario::fault::Fault;
use faultline_types::time::Span;

use super::step::{NO_HOST, Remark, Severity, TargetSelector};
use super::timeline::Effect;

/// Reason for skipping memory stress.
pub(super) const MEMORY: &str = "memory use is not simulated; use `kill` for the effect of a memory limit";
/// Extra latency of each read and fsync on a busy disk.
const BUSY_DISK: Span = Span::from_ms(10);

/// The faults that an action causes, how they differ from the real tool's, and remarks on the action.
#[derive(Clone, Debug, Default)]
pub(super) struct ToolAction {
    pub effects: Vec<Effect>,
    pub differences: Vec<String>,
    pub remarks: Vec<Remark>,
    /// Fixed duration, if the action itself determines it.
    pub length: Option<Span>,
}

impl ToolAction {
    /// Creates a fault on a target, or on all packets that it sends.
    pub(super) fn one(fault: Fault, selector: TargetSelector) -> Self {
        Self::on(fault, selector, TargetSelector::default())
    }

    /// Creates a fault on the packets between two targets.
    pub(super) fn on(fault: Fault, selector: TargetSelector, toward: TargetSelector) -> Self {
        Self { effects: vec![Effect { fault, whom: selector, toward }], ..Self::default() }
    }

    /// Creates a fault for a disk under load from other processes.
    pub(super) fn busy_disk(selector: TargetSelector) -> Self {
        let fault = Fault::SlowDisk { host: NO_HOST, read: BUSY_DISK, sync: BUSY_DISK };
        Self::one(fault, selector).differs("disk load is simulated as 10ms of extra latency per read and fsync")
    }

    /// Sets a fixed duration that overrides any other.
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

/// The reason why a command or an action is skipped.
#[derive(Clone, Debug)]
pub(super) struct Refusal {
    /// `Error` if the real tool would also reject the command.
    pub severity: Severity,
    pub text: String,
}

impl Refusal {
    /// Creates the refusal for a valid command that is not simulated.
    pub(super) fn unmodelled(text: impl Into<String>) -> Self {
        Self { severity: Severity::Notice, text: text.into() }
    }

    /// Returns the remark to report, unless the command is valid.
    pub(super) fn remark(&self) -> Option<Remark> {
        (self.severity > Severity::Notice).then(|| Remark { severity: self.severity, text: self.text.clone() })
    }
}

/// A plain message describes a mistake.
impl From<String> for Refusal {
    fn from(text: String) -> Self {
        Self { severity: Severity::Error, text }
    }
}

impl From<&str> for Refusal {
    fn from(text: &str) -> Self {
        text.to_owned().into()
    }
}
