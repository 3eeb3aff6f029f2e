//! One probe of one container (the kubelet's `prober.worker`).

use faultline_types::supervisor::{Probe, ProbeKind};
use faultline_types::time::{Instant, Span};

/// The reaction of a node to a probe.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) enum Reply {
    Success,
    Failure,
    /// The probe waits until its timeout.
    Silence,
}

#[derive(Clone, Debug)]
pub(super) struct Prober {
    pub(super) kind: ProbeKind,
    pub(super) probe: Probe,
    due: Instant,
    failures: u32,
}

impl Prober {
    /// Creates the prober of a container that starts at `start`.
    pub(super) fn new(kind: ProbeKind, probe: Probe, start: Instant) -> Self {
        // The kubelet's ticker can have any phase. With the latest, a start that fails here fails with every phase.
        let phase = if kind == ProbeKind::Readiness { Span::ZERO } else { probe.period };
        Self { kind, probe, due: start + probe.initial_delay + phase, failures: 0 }
    }

    /// Skips the attempt that is due.
    pub(super) fn skip(&mut self, now: Instant) {
        if self.due <= now {
            self.due = now + self.probe.period;
        }
    }

    /// Makes the next attempt due as soon as the initial delay after `start` allows (`manualTriggerCh`).
    pub(super) fn trigger(&mut self, start: Instant, now: Instant) {
        self.due = now.max(start + self.probe.initial_delay);
    }

    /// Makes the attempt that is due. Returns `true` for a success, and `false` at the failure threshold.
    pub(super) fn poll(&mut self, now: Instant, reply: Reply) -> Option<bool> {
        if now < self.due || reply == Reply::Silence && now < self.due + self.probe.timeout {
            return None;
        }
        self.due = now.max(self.due + self.probe.period);
        if reply == Reply::Success {
            self.failures = 0;
            return Some(true);
        }
        self.failures += 1;
        if self.failures < self.probe.failure_threshold { None } else { Some(false) }
    }
}
