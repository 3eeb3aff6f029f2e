//! The causes of a campaign's failure groups. That of a violation comes from reruns of the group's smallest seed.

use std::collections::BTreeMap;
use std::path::Path;

use faultline_audit_core::advice;
use faultline_invariants::Invariant;
use faultline_record::file;
use faultline_record::threads::with_threads;
use faultline_report::hosted::{is_hosted, known_exception};
use faultline_report::plan::Plan;
use faultline_report::rerun::{Budget, bugs};
use faultline_report::result::RunResult;
use faultline_report::result::failure::is_limit;
use faultline_report::result::gates::Gates;
use faultline_report::text::details;
use faultline_run::guard::{PANIC, guard};
use rayon::prelude::*;

use super::reruns::Replays;
use crate::fuzz::extent::Extent;
use crate::fuzz::findings::Group;
use crate::fuzz::scored::ScoredCase;

/// Maximum number of groups to rerun.
const MAX_GROUPS: usize = 8;
/// Maximum number of groups to search fixes for.
const MAX_ADVISED: usize = 3;

/// Returns the stored cause of each missed gate or expectation, by its group's smallest seed.
pub fn of_limits(groups: &[Group], results: &BTreeMap<u64, ScoredCase>) -> BTreeMap<u64, String> {
    groups.iter().filter_map(|group| Some((group.smallest, results[&group.smallest].cause()?.text.clone()))).collect()
}

/// Returns the cause of each violation, by its group's smallest seed.
pub(super) fn of_violations(groups: &[Group], replays: Replays<'_>, jobs: usize) -> BTreeMap<u64, String> {
    let violations: Vec<&Group> = groups.iter().filter(|group| Invariant::named(&group.law).is_some()).collect();
    let describe = |(index, group): (usize, &Group)| {
        let cause = match index {
            ..MAX_GROUPS => rerun(group, replays),
            _ => hazard(group, replays).ok_or_else(|| format!("only the {MAX_GROUPS} largest groups are rerun")),
        };
        (group.smallest, cause.unwrap_or_else(|why| format!("{}: cause unknown ({why}).", group.law)))
    };
    let mut causes: BTreeMap<_, _> =
        with_threads(jobs, || violations.into_par_iter().enumerate().map(describe).collect());
    causes.extend(groups.iter().filter_map(|group| Some((group.smallest, known_exception(&group.what)?))));
    causes
}

/// Returns the hosts and sites that the faults of each group's smallest seed affected, where it can be rerun.
pub(super) fn extents(groups: &[Group], replays: Replays<'_>) -> BTreeMap<u64, Extent> {
    let extent = |group: &Group| {
        let plan = plan(group, replays).ok().filter(|plan| plan.scenario.guests.is_empty())?;
        // The extent is not worth seconds for each group.
        if is_hosted(&plan.scenario) {
            return None;
        }
        Some((group.smallest, guard(|| Extent::of(plan.begin())).ok()?))
    };
    groups.iter().filter(|group| group.law != PANIC).filter_map(extent).collect()
}

/// Returns the lines under `Fix` that `sim run` prints for the smallest seed of each of the first groups. A violated
/// invariant has its known bug instead.
pub(super) fn fixes(
    groups: &[&Group],
    results: &BTreeMap<u64, ScoredCase>,
    gates: &Gates,
    budget: Budget,
    replays: Replays<'_>,
    jobs: usize,
) -> BTreeMap<u64, Vec<String>> {
    let advise = |group: &Group| {
        let plan = plan(group, replays).ok().filter(|plan| plan.scenario.guests.is_empty())?;
        let (mut finished, mut result) = guard(|| RunResult::of_run(plan.begin())).ok()?;
        result.apply(gates, &mut finished);
        advice::complete(&plan, &finished, &mut result, budget);

        // A run can have several effects, and the group is about one of them.
        let mut fixes = details::fixes(&result, false);
        let failed = result.causes.first().map(|cause| cause.explains);
        let relevant = Vec::from_iter(result.causes.iter().filter(|cause| Some(cause.explains) == failed));
        fixes.retain(|fix| result.fixes.contains(fix) || relevant.iter().any(|cause| cause.fix.as_ref() == Some(fix)));
        if let Some(own) = results[&group.smallest].cause()
            && let Some(cause) = result.causes.iter().find(|cause| cause.text == own.text)
            && let Some(first) = &cause.fix
        {
            fixes.retain(|fix| fix != first);
            fixes.insert(0, first.clone());
        }
        Some((group.smallest, fixes))
    };
    let advised: Vec<&Group> = groups.iter().copied().filter(|group| is_limit(&group.law)).take(MAX_ADVISED).collect();
    with_threads(jobs, || advised.into_par_iter().filter_map(advise).collect())
}

/// Returns the plan for a rerun, or the reason why none may start.
fn plan(group: &Group, replays: Replays<'_>) -> Result<Plan, String> {
    if (replays.is_interrupted)() {
        return Err("the campaign was interrupted".to_owned());
    }
    let name = group.replay.as_ref().ok_or("there is no replay file to rerun")?;
    let record = file::read(&replays.dir.unwrap_or(Path::new("")).join(name)).map_err(|error| error.to_string())?;
    Ok(Plan { scenario: record.scenario.into(), seeds: record.seeds, schedule: record.schedule })
}

fn hazard(group: &Group, replays: Replays<'_>) -> Option<String> {
    Some(bugs::hazard(&plan(group, replays).ok()?)?.text)
}

fn rerun(group: &Group, replays: Replays<'_>) -> Result<String, String> {
    let plan = plan(group, replays)?;
    if is_hosted(&plan.scenario) {
        let why = "known bugs are untested, as Kafka's code has no bug flags";
        return bugs::suspect_of_hosted(&plan, &group.law).ok_or_else(|| why.to_owned());
    }
    Ok(bugs::cause(&plan, &group.law).ok_or("a rerun with this build did not reach the violation")?.text)
}
