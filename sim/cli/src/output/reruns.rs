//! Prints a verdict around the reruns that test its claims.

use std::env;
use std::io::Write;
use std::time::Duration;

use faultline_audit_core::advice::{Fixes, Origin};
use faultline_report::plan::Plan;
use faultline_report::rerun::budget::with_progress;
use faultline_report::rerun::{Budget, bugs};
use faultline_report::result::RunResult;
use faultline_report::text::details;
use faultline_report::text::summary::Summary;
use faultline_run::run::Finished;
use indicatif::{ProgressBar, ProgressFinish};

use crate::Failure;

/// The environment variable that replaces the bounds on reruns for fixes by a number of reruns.
const LIMIT: &str = "FAULTLINE_FIX_RERUNS";
const BUGS: &str = "testing known bugs in reruns";
pub(crate) const FIXES: &str = "testing fixes in reruns";

/// Returns the budget for fixes: the user's, or else `default`.
pub(crate) fn budget(default: Budget) -> Result<Budget, Failure> {
    let Some(text) = env::var_os(LIMIT).filter(|text| !text.is_empty()) else { return Ok(default) };
    let text = text.to_string_lossy();
    match text.parse() {
        Ok(runs) => Ok(Budget { runs, events: u64::MAX }),
        Err(_) => Err(Failure::Input(format!("{LIMIT}={text}: expected a number of reruns, such as 0 or 20"))),
    }
}

/// Prints the verdict, and flushes each part before the reruns that the next one needs.
pub(crate) fn print_verdict(
    summary: &Summary<'_>,
    (origin, plan, finished): (&dyn Origin, &Plan, &Finished),
    result: &mut RunResult,
    budget: Budget,
    verbose: bool,
    out: &mut impl Write,
) -> Result<(), Failure> {
    print_opening(summary, finished, result, verbose, out)?;
    print_explanation(summary, (origin, plan, finished), result, budget, verbose, out).map(drop)
}

/// Prints the part of the verdict that needs no rerun.
pub(crate) fn print_opening(
    summary: &Summary<'_>,
    finished: &Finished,
    result: &RunResult,
    verbose: bool,
    out: &mut impl Write,
) -> Result<(), Failure> {
    if !verbose {
        return Ok(write!(out, "{}", summary.opening(result))?);
    }
    writeln!(out, "{}", summary.headline(result))?;
    write!(out, "{}", details::finding_rows(result, &finished.judgement, 0))?;
    Ok(write!(out, "{}", summary.mirror_rows(result))?)
}

/// Prints the rest of the verdict, and returns its fixes.
pub(crate) fn print_explanation(
    summary: &Summary<'_>,
    (origin, plan, finished): (&dyn Origin, &Plan, &Finished),
    result: &mut RunResult,
    budget: Budget,
    verbose: bool,
    out: &mut impl Write,
) -> Result<Fixes, Failure> {
    if verbose {
        let fixes = print_causes((origin, plan, finished), result, budget, true, out)?;
        write!(out, "{}", details::coverage(result, &finished.judgement, true))?;
        return Ok(fixes);
    }
    rerun(BUGS, out, || bugs::attribute(plan, finished, result))?;
    write!(out, "{}", summary.why(result))?;
    let fixes = rerun(FIXES, out, || Fixes::find_in(origin, plan, finished, result, budget))?;
    write!(out, "{}", summary.closing(result))?;
    Ok(fixes)
}

/// Prints the causes and the fixes, and returns those.
pub(crate) fn print_causes(
    (origin, plan, finished): (&dyn Origin, &Plan, &Finished),
    result: &mut RunResult,
    budget: Budget,
    verbose: bool,
    out: &mut impl Write,
) -> Result<Fixes, Failure> {
    rerun(BUGS, out, || bugs::attribute(plan, finished, result))?;
    write!(out, "{}", details::cause_rows(result, verbose))?;
    let fixes = rerun(FIXES, out, || Fixes::find_in(origin, plan, finished, result, budget))?;
    write!(out, "{}", details::fix_rows(result, verbose))?;
    Ok(fixes)
}

/// Flushes what is known, and shows a spinner on a terminal until `work` is done.
pub(crate) fn rerun<T>(message: &'static str, out: &mut impl Write, work: impl FnOnce() -> T) -> Result<T, Failure> {
    out.flush()?;
    let spinner = ProgressBar::new_spinner().with_message(message).with_finish(ProgressFinish::AndClear);
    spinner.enable_steady_tick(Duration::from_millis(200));

    let count = move || {
        spinner.inc(1);
        spinner.set_message(format!("{message} ({})", spinner.position()));
    };
    Ok(with_progress(count, work))
}
