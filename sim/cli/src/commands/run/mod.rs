//! `sim run`: runs one scenario.

mod checked;
mod determinism;
mod journal;
mod maintenance;
pub(crate) mod other_seeds;
pub mod print;

use std::io::{self, Write};

use faultline_audit::maintenance::WithCheck;
use faultline_audit_core::advice::Origin;
use faultline_audit_core::maintenance::coordinators;
use faultline_report::text::parts;
use faultline_scenario::Scenario;

use self::checked::Pending;
use self::journal::Journal;
use self::print::{Context, Ended};
use crate::options::args::{Format, RunArgs};
use crate::options::gate;
use crate::options::invocation::Invocation;
use crate::options::live::LiveArgs;
use crate::options::plan::{self, Plan};
use crate::options::repeat::RepeatCommand;
use crate::output::advice;
use crate::{Exit, Failure, output};

const DEFAULT_SCENARIO: &str = "stretch-cluster";

/// Runs a scenario once and prints the report.
///
/// # Errors
/// The input is invalid, or the output cannot be written.
pub(crate) fn run(args: &RunArgs, live: &LiveArgs, invocation: &Invocation) -> Result<Exit, Failure> {
    let gates = &invocation.gates;
    let mut out = io::BufWriter::new(output::report(args.flags.output.format));
    let named = args.scenario.as_deref();
    let default = invocation.jars.default_scenario(DEFAULT_SCENARIO);
    let description = live.describe_reachable()?;
    let unanswered = description.as_ref().and_then(|description| description.failure().cloned());
    let chosen = match description {
        Some(description) => args.cluster.choose_described(description, live, named, invocation)?,
        None if maintenance::is_planned_stop(&args.flags, invocation) && args.cluster.has_only_topics(invocation) => {
            args.cluster.choose_own(named, default, invocation)?
        }
        None => args.cluster.choose_with_wan(named, default, args.flags.cut.cut.is_some(), invocation)?,
    };
    let mut chosen = chosen.with_details(args.flags.output.laws);
    let journal = args.flags.journal.as_deref();
    let journal = journal.map(|path| Journal::new(path, &chosen, &args.cluster.onto.given())).transpose()?;
    if let Some(exit) = maintenance::answer_hidden_target(args, &chosen, &mut out, invocation)? {
        return Ok(exit);
    }
    maintenance::check_input(args, &chosen, invocation)?;
    // The check before maintenance takes a real cluster's topics as they are.
    let may_be_check = !live.bootstrap_server.is_empty() || maintenance::is_planned_stop(&args.flags, invocation);
    let (cut, scenario) = (&args.flags.cut, chosen.scenario.clone());
    let scenario = if may_be_check {
        cut.apply(scenario, &mut chosen.remarks, invocation)?
    } else {
        cut.apply_with(&args.flags.changes, scenario, &mut chosen.remarks, invocation)?
    };
    let knows_coordinators = chosen.censuses.iter().any(coordinators::are_placed);
    let output = &args.flags.output;
    let mut checked = maintenance::check(args, live, gates, &scenario, &mut chosen, invocation)?;
    let origin = args.cluster.origin(named, &chosen.censuses, invocation)?;

    // The check has an answer for a cluster that was read in part, but a run would start from a state that is made up.
    let has_run = maintenance::needs_run(&args.flags, invocation) && unanswered.is_none();
    // A missed limit comes before the check, and only the run tells whether there is one.
    let is_printed = !has_run || !maintenance::has_limits(invocation);
    if let Some(checked) = checked.as_mut().filter(|_| is_printed) {
        checked.print_verdict(output, &mut out)?;
        if !has_run {
            checked.print_fixes((&origin, gates), None, output, &mut out)?;
            if output.format == Format::Text && !output.quiet {
                checked.print_end(&chosen.remarks, &mut out)?;
            }
            return Ok(checked.exit());
        }
    }
    if let Some(why) = unanswered {
        return Err(live.failure(&why));
    }

    // The check has calculated the loads from the real leaders. The run would move other partitions.
    let drops_loads = checked.is_some() && knows_coordinators;
    let for_run = |scenario: &Scenario| {
        let mut scenario =
            if drops_loads { coordinators::without_loads(scenario).into_owned() } else { scenario.clone() };
        plan::change(&mut scenario, &args.flags.changes, invocation).map(|()| scenario)
    };

    let mut notes = Vec::new();
    match args.flags.output.format {
        _ if args.flags.output.quiet => {}
        Format::Text => chosen.print_remarks(&mut notes)?,
        Format::Json => chosen.remarks.iter().for_each(output::print_stderr),
    }
    let mut scenario = for_run(&scenario)?;
    plan::check_memory(&scenario, 1, 1)?;
    gate::check(gates, &scenario)?;
    if args.flags.output.format == Format::Text && !args.flags.output.quiet {
        advice::print_remarks(&scenario, &chosen.reported, &mut notes)?;
    }
    invocation.jars.host(&mut scenario)?;
    crate::options::kafka_jars::check_expectations(&scenario)?;
    let seeds = args.flags.seeds(&scenario);
    let plan = Plan::new(scenario, seeds);
    invocation.jars.start(&plan.scenario, &plan.schedule, 1)?;
    if args.flags.check_determinism {
        out.write_all(&notes)?;
        return determinism::check(&plan, &args.flags, &mut out);
    }

    // A fix of the check is for one cluster, so it gives no run of several.
    let rerun = |changed: &Scenario| {
        let changed = for_run(changed).ok().filter(|_| plan.scenario.others.is_empty())?;
        checked::missed_by(&Plan::new(changed, seeds), gates)
    };
    let of_check = checked.as_ref().map(|checked| (checked.exit(), checked.source, checked.whole.clone()));
    let with_check =
        of_check.as_ref().map(|(_, source, scenario)| WithCheck { origin: &origin, scenario, source: *source, gates });
    let origin: &dyn Origin = with_check.as_ref().map_or(&origin, |origin| origin);
    let assumed = &crate::input::assumed_clusters(&chosen.censuses);
    let ended = match output.format {
        Format::Text => print::print_text(
            (origin, &plan),
            &RepeatCommand::run(&chosen.words, invocation),
            Context {
                check: checked.as_mut().map(|checked| Pending { checked, is_printed, rerun: &rerun }),
                notes: &String::from_utf8_lossy(&notes),
                assumed,
            },
            &args.flags,
            gates,
            &mut out,
            invocation,
        )?,
        Format::Json => {
            if let Some(checked) = &mut checked {
                checked.print_fixes((origin, gates), Some(&rerun), output, &mut out)?;
            }
            print::print_json((origin, &plan), assumed, &args.flags, gates, out, invocation)?
        }
    };
    let Some(Ended { exit, finished, result }) = ended else { return Ok(Exit::Internal) };
    let exit = match of_check {
        Some((of_check, ..)) if exit == Exit::Clean || exit == Exit::CANNOT_JUDGE && of_check == Exit::Broken => {
            of_check
        }
        _ => exit,
    };
    let journal = journal.map_or(Ok(()), |journal| journal.write(&finished));
    let written = args.flags.result.as_deref().map_or(Ok(()), |path| {
        let parts = parts::of(&plan, &finished, &result, &advice::warnings(&plan.scenario));
        let is_json = path.extension().is_some_and(|extension| extension.eq_ignore_ascii_case("json"));
        let text = if is_json { format!("{:#}\n", parts.json()) } else { parts.text() };
        faultline_record::file::write_whole(path, text.as_bytes()).map_err(|error| Failure::Input(error.to_string()))
    });
    Ok(exit.with_output_errors([journal, written].into_iter().filter_map(Result::err)))
}
