//! `sim audit -- COMMAND`: a real application against the standard failures.

mod args;
pub(crate) mod settings;
pub(crate) mod simulated;

use std::io::{self, Write};
use std::net::Ipv4Addr;
use std::sync::atomic::AtomicBool;

use faultline_analysis::timeline::{about, many};
use faultline_harness::outcome::Outcome;
use faultline_harness::plan::{Case, Settings};
use faultline_harness::report::Report;
use faultline_harness::run::RealTime;
use faultline_harness::simulated::Simulator;
use faultline_harness::{formats, pool, report};

pub(super) use self::args::ApplicationArgs;
pub(crate) use self::args::TrafficArgs;
use super::{AuditArgs, AuditOptions};
use crate::options::args::Format;
use crate::options::cluster::Chosen;
use crate::options::invocation::Invocation;
use crate::{Exit, Failure, campaign, output, signal};

/// The place where the application runs.
enum Runner {
    RealTime(Box<RealTime>),
    Simulated(Box<Simulator>),
}

/// Audits an application on the chosen cluster.
///
/// # Errors
/// The input is bad, the application cannot be started, or the output cannot be written.
pub(super) fn audit(
    chosen: &Chosen,
    args: &AuditArgs,
    options: &AuditOptions,
    invocation: &Invocation,
) -> Result<Exit, Failure> {
    let (mut settings, cases) = settings::prepare(&chosen.scenario, args, options, invocation)?;
    let credentials = options.application.security.prepare(&Ipv4Addr::LOCALHOST.to_string())?;
    let release = invocation.jars.given().map(|jars| jars.version.clone());
    let mut jobs = Some(args.jobs).filter(|jobs| *jobs > 0);
    let runner = if release.is_some() {
        let jobs = *jobs.insert(campaign::threads(args.jobs));
        Runner::Simulated(Box::new(simulated::start(&settings, args.seeds.0, jobs, invocation)?))
    } else {
        Runner::RealTime(Box::new(settings::real_time(args.seeds.0, &credentials)))
    };
    settings.directory = settings::directory(options.application.out_dir.as_deref())?;
    chosen.remarks.iter().for_each(output::print_stderr);
    if chosen.scenario.faults.iter().any(|planned| planned.fault.operation().is_some()) {
        output::print_stderr("The scenario's steps do not run; `serve` puts an application through them.");
    }
    let flags = invocation.typed.options::<AuditArgs>(&["failures", "out_dir", "junit", "page", "format"]);
    let words = ["audit".to_owned()].into_iter().chain(args.scenario.clone()).chain(flags).collect();
    let mut report = Report {
        settings,
        words,
        outcomes: Vec::new(),
        skipped: Vec::new(),
        release,
        is_strict: args.check,
        policy: invocation.policy.clone(),
    };
    match execute(&mut report, runner, cases, jobs, &*signal::with_hangup()?, invocation) {
        Err(error) if error.kind() == io::ErrorKind::Interrupted => {
            output::print_stderr(format_args!("Interrupted. The logs are in {}.", report.settings.directory.display()));
            return Ok(Exit::Interrupted);
        }
        result => result.map_err(|error| Failure::Input(error.to_string()))?,
    }
    let mut out = output::report(args.format);
    match args.format {
        Format::Text => write!(out, "{}", formats::text(&report, options.verbose))?,
        Format::Json => {
            for (kind, fields) in formats::json(&report) {
                writeln!(out, "{}", output::typed(kind, fields))?;
            }
        }
    }
    out.flush()?;
    let written = [
        output::page(args.page.as_deref(), || formats::html(&report)),
        options
            .application
            .junit
            .iter()
            .try_for_each(|path| super::write(path, &formats::junit(&report).map_err(anyhow::Error::from)?)),
    ];
    let exit = Exit::from(report.decision());
    Ok(exit.with_output_errors(written.into_iter().filter_map(Result::err)))
}

/// Runs the baseline, and then the cases that apply.
fn execute(
    report: &mut Report,
    mut runner: Runner,
    mut cases: Vec<Case>,
    jobs: Option<usize>,
    stop: &AtomicBool,
    invocation: &Invocation,
) -> io::Result<()> {
    let directory = report.settings.directory.display();
    output::print_stderr(format_args!(
        "Running the baseline, without faults. Logs and replay files go to {directory}."
    ));
    let baseline = match &mut runner {
        Runner::RealTime(real_time) => real_time.run(&report.settings, &Case::baseline(), stop)?,
        Runner::Simulated(simulator) => {
            let baseline = simulator.run_baseline(&report.settings, true, stop)?;
            simulated::note_loader(simulator);
            baseline
        }
    };
    report.settings.learn(&baseline);
    if let Some(end) = baseline.events.last()
        && baseline.has_finished
        && !invocation.typed.has("duration")
    {
        // A job must outlive the failure to show that it recovers.
        report.settings.failure_length = report.settings.failure_length.min(end.after / 4);
    }
    report.skipped = cases.iter().filter_map(|case| Some((case.name.clone(), case.exemption(&baseline)?))).collect();
    cases.retain(|case| case.exemption(&baseline).is_none());
    report.outcomes.push(baseline);
    if !cases.is_empty() {
        let failures = many(cases.len() as u64, "failure");
        if report.release.is_some() {
            output::print_stderr(format_args!("Running {failures} in virtual time."));
        } else {
            // Without this, the silence until the first result looks like a hang.
            let Settings { failure_length, timeout, .. } = &report.settings;
            output::print_stderr(format_args!(
                "Running {failures} in real time. A failure lasts up to {}, and missing records are then awaited for {}.",
                about(*failure_length),
                about(*timeout)
            ));
        }
    }
    let mut done = 0;
    let show = |outcome: &Outcome| {
        done += 1;
        output::print_stderr(format_args!(
            "  {done:>2} of {}  {:<10}  {}",
            cases.len(),
            report::result(outcome),
            outcome.failure
        ));
    };
    let run = |case: &Case| match &runner {
        Runner::RealTime(real_time) => real_time.run(&report.settings, case, stop),
        Runner::Simulated(simulator) => simulator.run(&report.settings, case, stop),
    };
    report.outcomes.extend(pool::run_all(&run, &cases, jobs, stop, show)?);
    output::print_stderr("");
    Ok(())
}
