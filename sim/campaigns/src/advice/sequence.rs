//! The cheapest fix: postpones a stop or restart that overlaps another fault.

use faultline_report::plan::Plan;
use faultline_scenario::fault::Fault;
use faultline_scenario::schedule::{Schedule, Timed};
use faultline_scenario::units::show_span;
use faultline_types::id::FaultId;
use faultline_types::time::Span;

/// Time that the cluster gets after one fault to bring its replicas back in sync, besides a broker's start.
const CATCH_UP: Span = Span::from_secs(60);

/// A schedule in which the operator waits.
#[derive(Clone, Debug, PartialEq, Eq)]
pub(super) struct Sequence {
    pub(super) schedule: Schedule,
    /// The postponed faults, with their new starts.
    pub(super) postponed: Vec<(FaultId, Span)>,
    /// The instruction, which names each of them.
    pub(super) text: String,
}

/// Postpones each stop and restart that overlaps an earlier fault; `None` if there is none. Other faults are not the
/// operator's choice.
pub(super) fn of(plan: &Plan) -> Option<Sequence> {
    let pause = CATCH_UP + plan.scenario.broker_restart_time().1;
    let name = |timed: &Timed| format!("{} \"{}\"", timed.id, timed.text(&plan.scenario));
    let mut faults: Vec<Timed> = Vec::new();
    let (mut postponed, mut overlaps) = (Vec::new(), Vec::new());
    for timed in &plan.schedule.faults {
        let mut timed = timed.clone();
        let temporary = faults.iter().filter(|it| !it.is_permanent() && it.fault.operation().is_none());
        if matches!(timed.fault, Fault::Stop { .. } | Fault::Restart { .. })
            && let Some(earlier) = temporary.max_by_key(|it| it.end()).filter(|it| it.end() > timed.at)
        {
            overlaps.push(format!("{} during {}", name(&timed), name(earlier)));
            timed.at = earlier.end() + pause;
            postponed.push((timed.id, timed.at));
        }
        faults.push(timed);
    }
    faults.sort_by_key(|timed| timed.at);
    if postponed.is_empty() {
        return None;
    }
    let starts = Vec::from_iter(postponed.iter().map(|(id, at)| format!("{id} at {}", show_span(*at))));
    let (overlaps, starts) = (overlaps.join(", or "), starts.join(", "));
    let text = format!("Do not run {overlaps}: wait until all replicas are in sync again ({starts}).");
    Some(Sequence { text, postponed, schedule: Schedule { faults } })
}

#[test]
fn only_a_stop_that_overlaps_an_earlier_fault_is_postponed() {
    let starts = |second: &str| {
        let faults =
            format!("[{{at: 10s, for: 20s, fault: kill, process: broker1}}, {{{second}, for: 5s, process: broker2}}]");
        let file = format!("base: three-zones\nschedule: {{faults: {faults}}}");
        let plan = Plan::new(faultline_scenario::Scenario::parse("", &file).unwrap(), 0.into());
        of(&plan).map(|sequence| sequence.schedule.faults[1].at >= Span::from_secs(30) + CATCH_UP)
    };
    assert_eq!(starts("at: 15s, fault: stop"), Some(true));
    assert_eq!(starts("at: 30s, fault: stop"), None);
    assert_eq!(starts("at: 15s, fault: kill"), None);
}

#[test]
fn the_instruction_names_every_postponed_stop() {
    let file = "base: three-zones\nschedule: {faults: [{at: 10s, for: 20s, fault: stop, process: brokers}]}";
    let plan = Plan::new(faultline_scenario::Scenario::parse("", file).unwrap(), 0.into());
    let Sequence { schedule, text, .. } = of(&plan).unwrap();
    let moved = Vec::from_iter(schedule.faults.iter().filter(|timed| !plan.schedule.faults.contains(timed)));
    assert!(moved.len() > 1);
    for timed in moved {
        assert!(text.contains(&format!("{} at {}", timed.id, show_span(timed.at))), "{text}");
    }
}
