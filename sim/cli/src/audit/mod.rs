//! `sim audit`: every partition of a cluster against the standard failures, and verified changes that meet a goal.

mod application;
mod args;
mod capacity;
mod emergency;
mod instructions;
mod json;
mod migration;
mod mirrors;
mod page;
mod report;
mod sections;
mod subjects;
mod summary;
mod text;

use std::io::Write;
use std::path::Path;

use faultline_campaigns::audit::emergency::{rehearse, retarget};
use faultline_campaigns::audit::{Audit, Executor, Goal, Interrupted, Matrix, Outcome, search};
use faultline_report::page::Command;
use faultline_report::report::answer::not_simulated;
use faultline_report::report::command::command;
use faultline_scenario::not_simulated::first_few;

pub use self::args::AuditArgs;
pub(crate) use self::args::MoreArgs;
use self::report::{Cluster, Report};
use super::args::Format;
use super::campaign::{self, Work};
use super::changes::Changes;
use super::cluster::{self, Chosen, ClusterArgs, Reassignment};
use super::{Exit, Failure, gate, input, output, plan, repeat};

/// Number of partitions above which a missed goal is printed before anything is simulated.
const LARGE: u64 = 1_000;

/// Audits a cluster, or an application on it.
///
/// # Errors
/// The input is bad, or the output cannot be written.
pub(super) fn audit(args: &AuditArgs, more: &MoreArgs) -> Result<Exit, Failure> {
    let mut chosen = choose(args, more)?;
    if !more.application.command.is_empty() {
        return application::audit(&chosen, args, more);
    }
    let goal = Goal { survive: args.survive.clone(), max_outage: args.max_outage, max_lost: args.max_lost };
    if more.migration {
        return migration::audit(chosen, goal, args, more);
    }
    let mut clusters = subjects::analyse(&mut chosen, &goal, args)?;
    if let Some(wanted) = &args.show {
        return show(&clusters, wanted);
    }
    clusters.iter_mut().for_each(|cluster| cluster.subject.is_goal_only = more.goal_only);
    let failures: Vec<_> = clusters.iter().flat_map(Cluster::failures).collect();
    for failure in &failures {
        plan::check_memory(&failure.scenario, u64::MAX, campaign::threads(args.jobs))?;
    }
    let inputs = [&args.cluster.cluster, &args.cluster.server_properties, &more.live.bootstrap_server];
    let mut report = Report {
        name: chosen.scenario.name.clone(),
        title: first_few(&Vec::from_iter(args.scenario.iter().chain(inputs.into_iter().flatten()))),
        replication: capacity::evaluate(&chosen.scenario, &clusters, &goal, args, &more.load),
        goal,
        seeds: args.seeds,
        clusters,
        failovers: Vec::new(),
        remarks: chosen.remarks.clone(),
        not_simulated: not_simulated(&chosen.scenario),
        commands: Vec::new(),
    };
    let work = Work::new(failures.len() as u64 * (args.seeds.1 - args.seeds.0), args.jobs)?;
    let mut out = output::report(args.format);
    let result = simulate(&mut report, &chosen, args, more, &work, &mut out);
    if let Some(interrupted) = work.end() {
        return Ok(interrupted);
    }
    result?;
    report.commands = follow_up(&chosen.words, &report);
    match args.format {
        Format::Text => write!(out, "{}", text::closing(&report, more.verbose))?,
        Format::Json => {
            chosen.remarks.iter().for_each(output::print_stderr);
            json::lines(&report).iter().try_for_each(|line| writeln!(out, "{line}"))?;
        }
    }
    out.flush()?;
    let first = &report.clusters[0];
    let recommended = first.fixed.as_ref().map_or(&first.subject, |fixed| &fixed.subject);
    let written = [
        output::page(args.page.as_deref(), || page::html(&report)),
        args.out.as_deref().map_or(Ok(()), |path| write(path, &recommended.to_yaml())),
        more.plan_dir.as_deref().map_or(Ok(()), |directory| write_plans(directory, &report)),
    ];
    let has_failed = report.violations() > 0 || args.check && !report.meets_goal();
    Ok((if has_failed { Exit::Broken } else { Exit::Clean })
        .with_output_errors(written.into_iter().filter_map(Result::err)))
}

fn choose(args: &AuditArgs, more: &MoreArgs) -> Result<Chosen, Failure> {
    let name = args.scenario.as_deref().filter(|_| !more.live.bootstrap_server.is_empty());
    let plan = name.map(Reassignment::find).transpose()?.flatten();
    if name.is_some() && plan.is_none() {
        let why = "--bootstrap-server reads the cluster; leave the scenario out, or `import` the cluster first";
        return Err(Failure::Input(why.to_owned()));
    }
    let mut chosen = match (args.cluster.choose_live(&more.live)?, plan) {
        (Some(live), Some(plan)) => plan.apply(live, &args.cluster)?,
        (Some(live), None) => live,
        (None, _) => args.cluster.choose_own(args.scenario.as_deref(), "stretch-cluster")?,
    };
    crate::guests::refuse(&chosen.scenario, "audit", "it tunes a cluster for simulated producers; use `fuzz`")?;
    // These remarks say what other commands leave out and the audit does not.
    chosen.remarks.retain(|remark| !remark.contains("`sim audit`"));
    Ok(chosen.with_details(more.verbose))
}

/// Prints the scenario of one failure.
fn show(clusters: &[Cluster], wanted: &str) -> Result<Exit, Failure> {
    let mut names = Vec::new();
    for cluster in clusters {
        for failure in cluster.failures() {
            let name = cluster.slug(&failure.name);
            if name == wanted {
                write!(output::stdout(), "{}", failure.scenario.to_yaml())?;
                return Ok(Exit::Clean);
            }
            names.push(name);
        }
    }
    Err(Failure::Input(format!("--show {wanted}: expected one of {}", names.join(", "))))
}

/// Completes the report, and prints each part of the first screen as soon as it is known.
fn simulate(
    report: &mut Report,
    chosen: &Chosen,
    args: &AuditArgs,
    more: &MoreArgs,
    work: &Work,
    out: &mut impl Write,
) -> Result<(), Failure> {
    let mut print = |text: String| match args.format {
        Format::Text => work.with_progress_hidden(|| write!(out, "{text}").and_then(|()| out.flush())),
        Format::Json => Ok(()),
    };
    let is_early = !report.meets_goal() && report.clusters.iter().any(|cluster| cluster.subject.partitions() > LARGE);
    if is_early {
        print(text::opening(report))?;
    }
    let seeds = args.seeds.0..args.seeds.1;
    let executor: Executor<'_> = &|count, task| execute(work, count, task);
    for cluster in &mut report.clusters {
        let audit = Audit { goal: &cluster.goal, seeds: seeds.clone(), executor };
        cluster.matrix = Matrix::of(&audit, &cluster.subject, &cluster.analysis).map_err(interrupted)?;
    }
    report.failovers = mirrors::failovers(&chosen.scenario, &report.clusters, &report.goal, &seeds, work)?;
    if work.is_interrupted() {
        return Err(interrupted(Interrupted));
    }
    if !is_early {
        print(text::opening(report))?;
    }
    print(text::rows(report.simulated(is_early)))?;

    // With several clusters, a file's name does not say which of them it configures.
    let files = if report.clusters.len() == 1 { read_files(args)? } else { Vec::new() };
    for cluster in &mut report.clusters {
        let audit = Audit { goal: &cluster.goal, seeds: seeds.clone(), executor };
        let outcomes = &cluster.matrix.outcomes;
        (cluster.search, cluster.fixed) =
            search::find(&audit, &cluster.subject, &cluster.analysis, outcomes).map_err(interrupted)?;
        if let Some((found, fixed)) = cluster.search.recommendation.as_ref().zip(cluster.fixed.as_ref()) {
            let before = &cluster.subject;
            let after = &fixed.subject;
            cluster.instructions = instructions::of(
                (&before.scenario, &before.census),
                (&after.scenario, &after.census),
                &found.changes,
                &files,
            );
        }
        if more.emergency || matches!(args.format, Format::Json) && !more.goal_only {
            let executor: Executor<'_, _> = &|count, task| execute(work, count, task);
            cluster.emergencies =
                rehearse(&cluster.sample.scenario, args.max_outage, outcomes, executor).map_err(interrupted)?;
            let real = (&cluster.subject.scenario, &cluster.subject.census);
            retarget(&mut cluster.emergencies, real, &instructions::access(real.0, &files));
        }
    }
    Ok(())
}

fn interrupted(_: Interrupted) -> Failure {
    anyhow::anyhow!("the audit was interrupted").into()
}

/// Calls `task` with each number in `0..count`, in parallel.
fn execute<T: Send>(work: &Work, count: u64, task: &(dyn Fn(u64) -> T + Sync)) -> Result<Vec<T>, Interrupted> {
    work.expect(count);
    let results = work.map(0..count, task);
    if results.len() as u64 == count { Ok(results.into_values().collect()) } else { Err(Interrupted) }
}

/// Returns the path and content of each file that describes the cluster.
fn read_files(args: &AuditArgs) -> Result<Vec<(String, String)>, Failure> {
    let ClusterArgs { cluster, server_properties, zoo_cfg, .. } = &args.cluster;
    let scenario = args.scenario.iter().filter(|name| Path::new(name).is_file());
    let mut files = Vec::new();
    for pattern in cluster.iter().chain(server_properties).chain(zoo_cfg).chain(scenario) {
        for path in cluster::expand(pattern)? {
            for path in if path.is_dir() { cluster::within(&path).unwrap_or_default() } else { vec![path] } {
                // A binary file, such as a key store, has no lines to edit.
                files.extend(input::read_properties(&path).ok().map(|text| (path.display().to_string(), text)));
            }
        }
    }
    Ok(files)
}

fn write(path: &Path, text: &str) -> Result<(), Failure> {
    faultline_record::file::write_whole(path, text.as_bytes()).map_err(|error| Failure::Input(error.to_string()))
}

/// Writes the plans; with several clusters, into a directory for each.
fn write_plans(directory: &Path, report: &Report) -> Result<(), Failure> {
    for cluster in &report.clusters {
        let directory = directory.join(&cluster.name);
        std::fs::create_dir_all(&directory)
            .map_err(|error| Failure::Input(format!("--plan-dir {}: {error}", directory.display())))?;
        cluster.instructions.plans.iter().try_for_each(|(name, plan)| write(&directory.join(name), plan))?;
    }
    Ok(())
}

/// Returns the words that audit the same cluster again.
fn same_audit(chosen: &[String]) -> Vec<String> {
    [
        vec!["audit".to_owned()],
        chosen.to_vec(),
        repeat::options::<Changes>(&[]),
        repeat::options::<capacity::LoadArgs>(&[]),
        repeat::options::<gate::GateArgs>(&[]),
    ]
    .concat()
}

/// Returns commands to try next: a run for each finding, or else the worst run, and further audits.
fn follow_up(chosen: &[String], report: &Report) -> Vec<Command> {
    let same = same_audit(chosen);
    let with = |words: &[&str]| Vec::from_iter(same.iter().cloned().chain(words.iter().map(|word| (*word).to_owned())));
    let mut commands: Vec<Command> = Vec::new();
    for cluster in &report.clusters {
        let mut runs: Vec<(&Outcome, u64)> =
            cluster.analysis.misses().filter_map(|it| cluster.matrix.witness(it)).collect();
        let worst = cluster.matrix.outcomes.iter().rev().max_by_key(|it| (it.meets_goal == Some(false), it.status));
        runs.extend(worst.filter(|_| runs.is_empty()).map(|outcome| (outcome, outcome.worst_seed)));
        for (outcome, seed) in runs {
            let text = repeat::piped(&with(&["--show", &cluster.slug(&outcome.failure)]), seed);
            commands.extend(
                commands.iter().all(|it| it.text != text).then_some(Command { what: "see the timeline", text }),
            );
        }
    }
    commands.push(match report.clusters.iter().all(Cluster::meets_goal) && report.missed_failover().is_none() {
        true => {
            Command { what: "a stricter goal", text: command(with(&["--survive", "site-lost,site-isolated,link-cut"])) }
        }
        false => Command { what: "emergency steps", text: command(with(&["--emergency"])) },
    });
    commands
}
