//! The faults that are active on real hosts, tracked through their steps.

use std::collections::BTreeMap;

use faultline_types::id::FaultId;
use faultline_types::time::Span;

/// A fault is active from its first step until its scheduled end has passed and all its steps are rolled back. Neither
/// condition is enough alone: a flapping link is healthy between two cuts, and a host may roll a step back late.
#[derive(Debug, Default)]
pub(super) struct ActiveFaults {
    faults: BTreeMap<FaultId, Progress>,
}

#[derive(Debug)]
struct Progress {
    /// Scheduled end, measured from the beginning of the fault phase.
    end: Span,
    open_steps: usize,
    has_ended: bool,
}

impl ActiveFaults {
    /// Records a step of a fault that is scheduled until `end`. Returns whether this step begins the fault.
    pub(super) fn step_begins(&mut self, fault: FaultId, end: Span) -> bool {
        let is_first = !self.faults.contains_key(&fault);
        self.faults.entry(fault).or_insert(Progress { end, open_steps: 0, has_ended: false }).open_steps += 1;
        is_first
    }

    /// Notes that a step was rolled back.
    pub(super) fn step_ends(&mut self, fault: FaultId) {
        if let Some(progress) = self.faults.get_mut(&fault) {
            progress.open_steps = progress.open_steps.saturating_sub(1);
        }
    }

    /// Returns the faults that have ended by `now`, each once.
    pub(super) fn ended(&mut self, now: Span) -> Vec<FaultId> {
        let is_due = |progress: &Progress| !progress.has_ended && progress.open_steps == 0 && now >= progress.end;
        let due = self.faults.iter_mut().filter(|(_, progress)| is_due(progress));
        due.map(|(fault, progress)| {
            progress.has_ended = true;
            *fault
        })
        .collect()
    }
}

#[test]
fn a_fault_ends_at_its_scheduled_time_or_with_its_last_step() {
    let flap = FaultId(0);
    let cut = FaultId(1);
    let s = Span::from_secs;
    let mut active = ActiveFaults::default();
    assert!(active.step_begins(flap, s(63)));
    active.step_ends(flap);
    assert!(!active.step_begins(flap, s(63)), "the second cycle is the same fault");
    active.step_ends(flap);
    assert!(active.step_begins(cut, s(62)) && !active.step_begins(cut, s(62)));
    active.step_ends(cut);
    assert_eq!(active.ended(s(62)), [], "the flap has a second left, and one host still has the cut");
    assert_eq!(active.ended(s(63)), [flap]);
    active.step_ends(cut);
    assert_eq!(active.ended(s(64)), [cut]);
    assert_eq!(active.ended(s(65)), []);
}
