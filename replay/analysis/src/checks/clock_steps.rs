//! Bounds how long a hosted broker may wait for a wall clock that has stepped back.
//!
//! A modelled broker reports such a wait, which waives its recovery. Kafka's own fetchers wait without reporting it.

use faultline_invariants::{InvariantChecker, ProcessKind};
use faultline_scenario::fault::Fault;
use faultline_scenario::schedule::Schedule;
use faultline_types::id::{FaultId, HostId, ProcessId};
use faultline_types::observation::{Observation, Observed};
use faultline_types::time::{Instant, Span};

/// The faults whose last step turns a wall clock back.
#[derive(Clone, Debug, Default)]
pub(super) struct ClockSteps {
    /// Each fault, with the time from its start until the clock has caught up with its highest reading.
    planned: Vec<(FaultId, Span)>,
    /// The hosts that were hit, each with the end of that time.
    behind_until: Vec<(HostId, Instant)>,
}

impl ClockSteps {
    pub(super) fn set_schedule(&mut self, schedule: &Schedule) {
        self.planned.clear();
        for timed in &schedule.faults {
            let (Fault::ClockJump { by_ns, .. } | Fault::ClockStrobe { by_ns, .. }) = timed.fault else { continue };
            let step = Span::from_ns(by_ns.unsigned_abs());
            // A temporary jump is undone at its end.
            match (timed.is_permanent(), by_ns > 0) {
                (true, false) => self.planned.push((timed.id, step)),
                (false, true) => self.planned.push((timed.id, timed.duration + step)),
                _ => {}
            }
        }
    }

    pub(super) fn observe(&mut self, seen: &Observed) {
        if let Observation::FaultBegin { fault, scope, .. } = &seen.what
            && let Some((_, length)) = self.planned.iter().find(|(id, _)| id == fault)
        {
            self.behind_until.extend(scope.hosts.iter().map(|host| (*host, seen.at + *length)));
        }
    }

    /// Reports the longest possible wait of each broker whose clock is still behind.
    pub(super) fn report_waits(&self, now: Instant, checker: &mut InvariantChecker) {
        for &(host, until) in self.behind_until.iter().filter(|(_, until)| *until > now) {
            for (process, info) in (0..).map(ProcessId).zip(checker.facts().processes.clone()) {
                if info.host == host && matches!(info.kind, ProcessKind::Broker(_)) {
                    let what = Observation::WaitsForWallClock { remaining: until - now };
                    checker.observe(&Observed { at: now, process, incarnation: 0, what });
                }
            }
        }
    }
}
