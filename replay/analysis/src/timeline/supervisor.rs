//! Timeline lines for the actions of a supervisor.

use faultline_types::supervisor::{ProbeKind, SupervisorEvent};
use faultline_types::time::Span;

use super::about;

/// Returns the name of a probe in prose.
pub const fn probe_name(kind: ProbeKind) -> &'static str {
    match kind {
        ProbeKind::Startup => "start-up probe",
        ProbeKind::Liveness => "liveness probe",
        ProbeKind::Readiness => "readiness probe",
    }
}

pub(super) fn line(who: &str, event: SupervisorEvent) -> String {
    match event {
        SupervisorEvent::ProbeFailed { probe, .. } => {
            format!("{who} fails its {}, and gets SIGTERM", probe_name(probe))
        }
        SupervisorEvent::GraceExpired { grace, .. } => {
            format!("{who} has not exited within its grace period of {}, and gets SIGKILL", about(grace))
        }
        SupervisorEvent::BackingOff { delay: Span::ZERO } => format!("{who} is restarted at once"),
        SupervisorEvent::BackingOff { delay } => format!("{who} is restarted after a back-off of {}", about(delay)),
        SupervisorEvent::GaveUp => format!("{who} has reached its start limit, and stays down"),
        SupervisorEvent::Abandoned => format!("{who} does not come back; the run continues without it"),
        SupervisorEvent::Started { after, .. } => format!("{who} is serving, {} after it was started", about(after)),
    }
}
