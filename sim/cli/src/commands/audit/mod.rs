//! `sim audit`: every partition of a cluster against the standard failures, and verified changes that meet a goal.

pub(crate) mod application;
mod args;
mod capacity;
mod jars;
mod migration;

use std::io::Write;
use std::path::Path;

use faultline_analysis::released;
use faultline_audit::settle::{SETTLE_ALL, Settlement};
use faultline_audit::{Error, Input, Pool, Release, Report, Request, json, page, text};
use faultline_audit_core::failure::{Failure as StandardFailure, HOST_LOST};
use faultline_audit_core::{Goal, Interrupted};
use faultline_report::hosted;
use faultline_report::html::Command;
use faultline_report::text::command::command;
use faultline_scenario::not_simulated::first_few;

pub use self::args::AuditArgs;
pub(crate) use self::args::AuditOptions;
use self::jars::OnJars;
use super::fuzz::wants_annotations;
use crate::campaign::{self, Work};
use crate::options::args::Format;
use crate::options::changes::Changes;
use crate::options::cluster::{Chosen, Reassignment};
use crate::options::invocation::Invocation;
use crate::options::{gate, plan, repeat, settle};
use crate::{Exit, Failure, output};

/// Number of partitions above which a missed goal is printed before anything is simulated.
const LARGE: u64 = 1_000;

/// Audits a cluster, or an application on it.
///
/// # Errors
/// The input is bad, or the output cannot be written.
pub(crate) fn audit(args: &AuditArgs, options: &AuditOptions, invocation: &Invocation) -> Result<Exit, Failure> {
    let gates = &invocation.gates;
    let is_application = !options.application.command.is_empty();
    let unmeasured = ["max-read-outage", "min_availability", "fail_on", "max_duplicates"];
    let unmeasured = &unmeasured[..if options.migration {
        4
    } else if is_application {
        3
    } else {
        0
    }];
    if let Some(id) = unmeasured.iter().find(|id| invocation.typed.has(id)) {
        return Err(Failure::Input(format!("--{}: only the audit of a cluster has this gate", id.replace('_', "-"))));
    }
    if invocation.jars.given().is_some() && options.migration {
        return Err(Failure::Input("--kafka-jars: the audit of a migration runs only on the models".to_owned()));
    }
    let chosen = choose(args, options, invocation)?;
    if is_application {
        return application::audit(&chosen, args, options, invocation);
    }
    if args.changes.duration.is_some() {
        let why = "--duration: the failures of an audit last as long as --max-outage requires";
        return Err(Failure::Input(why.to_owned()));
    }
    if args.out.is_some() && !chosen.scenario.others.is_empty() {
        return Err(Failure::Input("--out writes one cluster; pass the files of that cluster alone".to_owned()));
    }
    // The audit's --max-outage has always left out the producers of an isolated site.
    let max_outage = match invocation.max_outage_outside {
        Some(outside) if invocation.typed.has("max_outage") => outside.min(args.max_outage),
        outside => outside.unwrap_or(args.max_outage),
    };
    let request = Request {
        goal: Goal { survive: args.survive.clone(), max_outage, max_lost: args.max_lost },
        seeds: args.seeds,
        is_goal_only: options.goal_only && (options.migration || args.show.is_none()),
        covers_hosts: invocation.typed.values("survive").iter().any(|kind| kind == HOST_LOST),
        leads_with_hosts: !invocation.typed.has("survive") && args.show.is_none(),
        max_read_outage: gates.max_read_outage,
        changes: args.changes.of_workload(invocation),
        traffic: options.load.traffic(args),
    };
    let sources = [&args.cluster.cluster, &args.cluster.server_properties, &options.live.bootstrap_server];
    let title = first_few(&Vec::from_iter(args.scenario.iter().chain(sources.into_iter().flatten())));
    let Chosen { mut scenario, censuses, remarks, words, .. } = chosen;
    // Like its expectations, a scenario's own limit is for its own faults.
    for mirror in &mut scenario.mirrors {
        mirror.lag.time = None;
    }
    gate::bound_mirrors(&mut scenario, invocation.max_mirror_lag)?;
    let on_jars = OnJars::new(&mut scenario, campaign::threads(args.jobs), invocation);
    let input = Input { title, scenario, censuses, remarks: remarks.clone() };
    if options.migration {
        return migration::audit(input, &words, &request, args, options, invocation);
    }
    let mut report = Report::analyse(input, &request).map_err(Failure::Input)?;
    (report.policy, report.gates) = (invocation.policy.clone(), *gates);
    report.budget = crate::output::reruns::budget(report.budget)?;
    let failures = report.failures();
    if let Some(wanted) = &args.show {
        return show(&Vec::from_iter(failures.into_iter().chain(report.assumed_failures())), wanted, on_jars.as_ref());
    }
    report.check_goal().map_err(Failure::Input)?;
    let work = start(&failures, args)?;
    let mut out = output::report(args.format);
    let result = simulate(&mut report, (args, options), on_jars.as_ref(), &work, &mut out, invocation);
    if let Some(interrupted) = work.end() {
        return Ok(interrupted);
    }
    result?;
    report.commands = follow_up(&words, &report, args, invocation);
    match args.format {
        Format::Text => {
            write!(out, "{}", text::closing(&report, options.verbose))?;
            if wants_annotations(options.annotate) {
                report
                    .diagnostics(&args.cluster.editable(args.scenario.as_deref(), invocation)?)
                    .iter()
                    .try_for_each(|it| out.write_annotations(&it.github()))?;
            }
        }
        Format::Json => {
            remarks.iter().for_each(output::print_stderr);
            json::lines(&report).iter().try_for_each(|line| writeln!(out, "{line}"))?;
        }
    }
    out.flush()?;
    let written = [
        output::page(args.page.as_deref(), || page::html(&report)),
        args.out.as_deref().map_or(Ok(()), |path| write(path, &report.recommended())),
        options
            .plan_dir
            .as_deref()
            .filter(|_| !report.is_withheld())
            .map_or(Ok(()), |directory| write_plans(directory, &report)),
    ];
    Ok(Exit::from(report.status()).with_output_errors(written.into_iter().filter_map(Result::err)))
}

fn choose(args: &AuditArgs, options: &AuditOptions, invocation: &Invocation) -> Result<Chosen, Failure> {
    let name = args.scenario.as_deref().filter(|_| !options.live.bootstrap_server.is_empty());
    let plan = name.map(Reassignment::find).transpose()?.flatten();
    if name.is_some() && plan.is_none() {
        let why = "--bootstrap-server reads the cluster; leave the scenario out, or `import` the cluster first";
        return Err(Failure::Input(why.to_owned()));
    }
    let mut chosen = match (args.cluster.choose_live(&options.live, invocation)?, plan) {
        (Some(live), Some(plan)) => plan.apply(live, &args.cluster, invocation)?,
        (Some(live), None) => live,
        (None, _) => {
            let default = invocation.jars.default_scenario("stretch-cluster");
            args.cluster.choose_own(args.scenario.as_deref(), default, invocation)?
        }
    };
    crate::guests::refuse(&chosen.scenario, "audit", "it tunes a cluster for simulated producers; use `fuzz`")?;
    chosen.remarks.retain(|remark| !released::refers_to_audit(remark));
    Ok(chosen.with_details(options.verbose))
}

/// Prints the scenario of one failure.
fn show(failures: &[(String, StandardFailure)], wanted: &str, on_jars: Option<&OnJars<'_>>) -> Result<Exit, Failure> {
    let Some((_, failure)) = failures.iter().find(|(name, _)| name == wanted) else {
        let names = Vec::from_iter(failures.iter().map(|(name, _)| name.as_str()));
        return Err(Failure::Input(format!("--show {wanted}: expected one of {}", names.join(", "))));
    };
    let mut scenario = failure.scenario.clone();
    if let Some(on_jars) = on_jars {
        on_jars.mark(&failure.scenario.cluster_name, &mut scenario);
    }
    write!(output::stdout(), "{}", scenario.to_yaml())?;
    Ok(Exit::Clean)
}

/// Checks that the runs of these failures fit into memory, and starts the progress display.
fn start(failures: &[(String, StandardFailure)], args: &AuditArgs) -> Result<Work, Failure> {
    for (_, failure) in failures {
        plan::check_memory(&failure.scenario, u64::MAX, campaign::threads(args.jobs))?;
    }
    Work::new(failures.len() as u64 * (args.seeds.1 - args.seeds.0), args.jobs)
}

/// Completes the report, and prints each part of the first screen as soon as it is known.
fn simulate(
    report: &mut Report,
    (args, options): (&AuditArgs, &AuditOptions),
    on_jars: Option<&OnJars<'_>>,
    work: &Work,
    out: &mut impl Write,
    invocation: &Invocation,
) -> Result<(), Failure> {
    let mut print = |text: String| match args.format {
        Format::Text => work.with_progress_hidden(|| write!(out, "{text}").and_then(|()| out.flush())),
        Format::Json => Ok(()),
    };
    let is_early = !report.meets_goal() && !report.is_withheld() && report.most_partitions() > LARGE;
    if is_early {
        print(text::opening(report))?;
    }
    report.simulate(work)?;
    let host = |cluster: &str, failure: &mut _| on_jars.map_or(Ok(()), |jars| jars.host(cluster, failure));
    let release = on_jars.map(|it| Release { version: &it.jars.version, host: &host });
    if let Some(release) = release {
        report.confirm(release, work)?;
    }
    if !is_early {
        print(text::opening(report))?;
    }
    print(text::simulated(report, is_early))?;
    let with_emergencies = options.emergency || matches!(args.format, Format::Json) && !options.goal_only;
    report.recommend(&args.cluster.editable(args.scenario.as_deref(), invocation)?, with_emergencies, work)?;
    if let Some(release) = release {
        report.confirm_changes(release, work)?;
    }
    Ok(())
}

impl From<Error> for Failure {
    fn from(error: Error) -> Self {
        match error {
            Error::Input(why) => Self::Input(why),
            Error::Interrupted => Self::Internal(error.into()),
        }
    }
}

impl Pool for Work {
    fn map<T: Send>(&self, count: u64, task: &(dyn Fn(u64) -> T + Sync)) -> Result<Vec<T>, Interrupted> {
        self.expect(count);
        let results = Self::map(self, 0..count, task);
        if results.len() as u64 == count { Ok(results.into_values().collect()) } else { Err(Interrupted) }
    }
}

fn write(path: &Path, text: &str) -> Result<(), Failure> {
    faultline_record::file::write_whole(path, text.as_bytes()).map_err(|error| Failure::Input(error.to_string()))
}

/// Writes the plans; with several clusters, into a directory for each.
fn write_plans(directory: &Path, report: &Report) -> Result<(), Failure> {
    for (cluster, plans) in report.plans() {
        let directory = directory.join(cluster);
        std::fs::create_dir_all(&directory)
            .map_err(|error| Failure::Input(format!("--plan-dir {}: {error}", directory.display())))?;
        plans.iter().try_for_each(|(name, plan)| write(&directory.join(name), plan))?;
    }
    Ok(())
}

/// Returns the words that audit the same cluster again.
fn same_audit(chosen: &[String], invocation: &Invocation) -> Vec<String> {
    [
        vec!["audit".to_owned()],
        chosen.to_vec(),
        invocation.typed.options::<Changes>(&[]),
        invocation.typed.options::<capacity::LoadArgs>(&[]),
        invocation.typed.options::<gate::GateArgs>(&[]),
        hosted::flags().into_iter().map(str::to_owned).collect(),
    ]
    .concat()
}

/// Returns the command that shows each run of the audit `words`.
fn timelines(words: &[String], runs: Vec<(String, u64)>) -> Vec<Command> {
    let mut commands: Vec<Command> = Vec::new();
    for (failure, seed) in runs {
        let text = repeat::piped(&[words, &["--show".to_owned(), failure]].concat(), seed);
        commands
            .extend(commands.iter().all(|it| it.text != text).then_some(Command { what: "see the timeline", text }));
    }
    commands
}

/// Returns the command that repeats this audit with all its unread parts settled.
fn settle_all(settlement: &Settlement, args: &AuditArgs, invocation: &Invocation) -> Option<Command> {
    let text = settle::command_for(settlement, args.scenario.as_deref(), &args.cluster, invocation)?;
    Some(Command { what: SETTLE_ALL, text })
}

/// Returns commands to try next: a run for each finding, or else the worst run, and further audits.
fn follow_up(chosen: &[String], report: &Report, args: &AuditArgs, invocation: &Invocation) -> Vec<Command> {
    let same = same_audit(chosen, invocation);
    let with = |words: &[&str]| Vec::from_iter(same.iter().cloned().chain(words.iter().map(|word| (*word).to_owned())));
    let mut commands = Vec::from_iter(settle_all(&report.settlement(), args, invocation));
    if report.is_withheld() {
        return commands;
    }

    if report.has_host_audit() {
        commands.push(Command { what: "the smaller goal", text: command(with(&["--survive", HOST_LOST])) });
    }
    commands.extend(timelines(&same, report.notable()));
    commands.push(match report.survives() {
        true => {
            Command { what: "a stricter goal", text: command(with(&["--survive", "site-lost,site-isolated,link-cut"])) }
        }
        false => Command { what: "emergency steps", text: command(with(&["--emergency"])) },
    });
    commands
}
