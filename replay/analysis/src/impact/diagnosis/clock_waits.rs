//! Brokers that wait for a deadline on a wall clock that has stepped back.

use faultline_types::chunked_map::ChunkedMap;
use faultline_types::id::{FaultId, HostId, ProcessId};
use faultline_types::observation::{FaultClass, Observation, Observed};
use faultline_types::time::{Instant, Span};

use super::{Chain, Diagnosis, Impasse, Reason};

/// Time after which a wait that is no longer reported counts as over. A broker reports it at each check of the
/// deadline, which is every 1 to 2.5 s by default.
const SILENCE: Span = Span::from_secs(10);

/// The waits that brokers report, and the steps of the clocks.
#[derive(Clone, Debug, Default)]
pub(in crate::impact) struct ClockWaits {
    /// The hosts of each fault that steps clocks.
    hosts: ChunkedMap<FaultId, Vec<HostId>>,
    /// The beginnings and ends of those faults, in order. A temporary one steps the clock at both.
    steps: Vec<(Instant, FaultId)>,
    waits: ChunkedMap<ProcessId, ClockWait>,
}

#[derive(Clone, Copy, Debug)]
struct ClockWait {
    first_report: Instant,
    last_report: Instant,
    /// The time that was left at the first report.
    length: Span,
}

impl ClockWaits {
    pub(in crate::impact) fn observe(&mut self, seen: &Observed) {
        match &seen.what {
            Observation::FaultBegin { fault, name, scope, .. } if FaultClass::of(name) == FaultClass::ClockStep => {
                self.hosts.insert(*fault, scope.hosts.clone());
                self.steps.push((seen.at, *fault));
            }
            Observation::FaultEnd { fault } if self.hosts.contains_key(fault) => self.steps.push((seen.at, *fault)),
            Observation::WaitsForWallClock { remaining } => {
                let new = ClockWait { first_report: seen.at, last_report: seen.at, length: *remaining };
                let wait = self.ongoing(seen.process, seen.at).unwrap_or(new);
                self.waits.insert(seen.process, ClockWait { last_report: seen.at, ..wait });
            }
            Observation::Down { .. } => _ = self.waits.remove(&seen.process),
            _ => {}
        }
    }

    fn ongoing(&self, broker: ProcessId, now: Instant) -> Option<ClockWait> {
        self.waits.get(&broker).copied().filter(|wait| now <= wait.last_report + SILENCE)
    }

    /// Returns the fault that last stepped the clock of a host before `at`.
    fn last_step(&self, host: HostId, at: Instant) -> Option<FaultId> {
        let (_, fault) = self.steps.iter().rfind(|(stepped, id)| *stepped <= at && self.hosts[id].contains(&host))?;
        Some(*fault)
    }
}

impl Diagnosis<'_> {
    /// Explains the backoff of a follower, if a step of its clock has prolonged it.
    pub(super) fn delayed_fetch(&self, follower: ProcessId) -> Option<Chain> {
        let (length, fault) = self.clock_wait(follower)?;
        Some(Reason::Impasse(Impasse::DelayedFetch { follower, length }).by(fault))
    }

    /// Explains why a leader has not announced an ISR change, if a step of its clock has postponed that.
    pub(super) fn delayed_isr_notification(&self, leader: ProcessId) -> Option<Chain> {
        let (length, fault) = self.clock_wait(leader)?;
        Some(Reason::Impasse(Impasse::DelayedIsrNotification { leader, length }).by(fault))
    }

    /// Returns the length of a broker's current wait for its clock, and the fault behind it.
    fn clock_wait(&self, broker: ProcessId) -> Option<(Span, Option<FaultId>)> {
        let clocks = &self.state.timeouts.clock_waits;
        let wait = clocks.ongoing(broker, self.state.now)?;
        Some((wait.length, clocks.last_step(self.state.host(broker), wait.first_report)))
    }
}
