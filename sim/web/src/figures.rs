//! The figures that the page compares between two runs, and the differences between two configurations.

use std::collections::BTreeSet;

use faultline_analysis::timeline::{about, grouped, many};
use faultline_report::result::RunResult;
use faultline_report::result::answer::Status;
use faultline_report::result::marks::{self, Mark};
use faultline_report::result::scorecard::Scorecard;
use faultline_report::text::numbers::percent;
use faultline_run::run::Finished;
use faultline_scenario::Scenario;
use faultline_types::time::Span;

/// The longest write outage that meets the goal. It is the audit's default.
pub(crate) const GOAL_OUTAGE: Span = Span::from_secs(60);

/// Returns the label and value of each figure.
pub(crate) fn of(finished: &Finished, result: &RunResult) -> Vec<(&'static str, String)> {
    let Scorecard { metrics, more } = result.scorecard();
    let span = |span: Span| if span == Span::ZERO { "none".to_owned() } else { about(span) };
    let marks = marks::shown(result);
    let is_down = marks.has(Mark::NoRecovery);
    // The length of an outage that never ends is only that of the run.
    let is_permanent = is_down && result.impact.worst_stall().is_some_and(|stall| !stall.resumed);
    let meets_goal = marks.is_empty() && metrics.write_outage_ns <= GOAL_OUTAGE && result.status() != Status::Fail;

    let mut all = vec![
        ("Goal", if meets_goal { "met" } else { "missed" }.to_owned()),
        ("Records lost", grouped(metrics.lost_records)),
        ("Write outage", if is_permanent { "permanent".to_owned() } else { span(metrics.write_outage_ns) }),
        ("Failed sends", grouped(metrics.failed_sends)),
        ("Read outage", more.read_outage_text()),
        ("Acked within 1 s", metrics.availability_ppm.map_or_else(|| "not measured".to_owned(), percent)),
        ("Split brain", span(metrics.split_brain_ns)),
    ];
    if !finished.mirrors.is_empty() {
        let lags = || finished.mirrors.iter().map(|mirror| &mirror.figures.lag);
        let largest = lags().flatten().map(|(_, lag)| lag.records).max().unwrap_or(0);
        let last = lags().filter_map(|samples| Some(samples.last()?.1.records)).sum();
        all.push(("Largest mirror lag", many(largest, "record")));
        all.push(("Mirror lag at the end", many(last, "record")));
    }
    if let Some(failover) = result.failover {
        let rto = |rto: Option<Span>| rto.map_or_else(|| "never".to_owned(), span);
        all.push(("RPO", if failover.unmirrored == 0 { "none".to_owned() } else { about(failover.rpo) }));
        all.push(("RTO", rto(failover.rto)));
        all.extend(failover.failback.map(|(_, back)| ("RTO of the failback", rto(back))));
    }
    all
}

/// Describes each setting, server and known bug in which `after` differs from `before`.
pub(crate) fn changes(before: &Scenario, after: &Scenario) -> Vec<String> {
    let servers = |scenario: &Scenario| {
        let deployment = scenario.deployment();
        let own = deployment.processes.iter().filter(|process| process.is_server());
        BTreeSet::from_iter(own.map(|it| format!("{} in {}", it.name, scenario.topology.site_name_of(it.host))))
    };
    let [old_servers, new_servers] = [before, after].map(servers);
    let mut all = Vec::from_iter(old_servers.difference(&new_servers).map(|server| format!("Removed {server}")));
    all.extend(new_servers.difference(&old_servers).map(|server| format!("Added {server}")));
    let fixed = before.defects().iter().filter(|bug| !after.defects().iter().any(|other| other == *bug));
    all.extend(fixed.map(|bug| format!("Fixed the bug `{}`", bug.word())));

    let (old, new) = (before.setting_values(), after.setting_values());
    for (key, value) in &new {
        // The lines above cover these, and the length of the run follows from its faults.
        let is_covered = key.ends_with("known.bugs")
            || key.contains("layout.")
            || key.starts_with("site.")
            || key == "phases.faults";
        if let Some(was) = old.get(key).filter(|was| *was != value && !is_covered) {
            all.push(format!("`{key}`: {was} → {value}"));
        }
    }
    all
}
