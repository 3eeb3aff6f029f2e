//! Repeats the check before maintenance after the fix of a run. A command that has both passes only if both do.

use faultline_scenario::Scenario;
use faultline_scenario::census::Census;
use faultline_scenario::schedule::{Planned, Timed};
use faultline_scenario::yaml::phrase;

use super::setting::Change;
use super::{Origin, apply, sizes};

/// The check before maintenance that is part of the user's command.
pub trait Recheck {
    /// Returns the scenario that was checked, with all its clusters.
    fn scenario(&self) -> &Scenario;

    /// Checks a changed scenario, which has these `censuses`. Returns `None` if the verdict is SAFE.
    fn shortfall(&self, scenario: &Scenario, censuses: Vec<Census>) -> Option<Shortfall>;
}

/// A verdict that fails the command, the milder first.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub enum Shortfall {
    /// CANNOT JUDGE.
    Open,
    /// UNSAFE.
    Unsafe,
}

impl Shortfall {
    /// Names the check among the limits that a fix still misses.
    pub(super) const fn text(self) -> &'static str {
        match self {
            Self::Open => "the check before maintenance (CANNOT JUDGE)",
            Self::Unsafe => "the check before maintenance (UNSAFE)",
        }
    }
}

/// Returns the check's verdict after a change; `None` if it is SAFE, or if the command has no check.
pub(super) fn after(origin: &dyn Origin, change: &Change) -> Option<Shortfall> {
    let check = origin.check()?;
    match changed(origin, check.scenario(), change) {
        Some((scenario, censuses)) => check.shortfall(&scenario, censuses),
        None => Some(Shortfall::Open),
    }
}

/// Returns a scenario and its censuses with a change. The check reads the scenario's faults, and not a run's schedule.
fn changed(origin: &dyn Origin, scenario: &Scenario, change: &Change) -> Option<(Scenario, Vec<Census>)> {
    let (mut scenario, transitions) = apply::configured(origin, scenario, change)?;
    if let Some(sequence) = &change.sequence {
        let planned = |Timed { name, at, duration, fault, cluster, .. }| Planned {
            name,
            at,
            duration,
            fault,
            choice: None,
            cluster,
        };
        scenario.faults = sequence.schedule.faults.iter().cloned().map(planned).collect();
        scenario.phases.faults = scenario.faults.iter().map(Planned::last_event).fold(scenario.phases.faults, Ord::max);
    }
    if let Some(action) = &change.action {
        phrase::add(&mut scenario, std::slice::from_ref(&action.phrase)).ok()?;
    }
    if let Some(rate) = change.throttle {
        scenario.faults.iter_mut().for_each(|planned| sizes::raise_throttle(&mut planned.fault, rate));
    }

    Some((scenario, transitions.into_iter().map(|transition| transition.after.census).collect()))
}
