//! `sim bridge run` and `sim bridge clean`.

use std::collections::BTreeMap;
use std::fs::File;
use std::io::{self, Write};
use std::path::{Path, PathBuf};

use clap::Args;
use faultline_analysis::checks::partial::{REAL_HOSTS, check_observable};
use faultline_bridge::inventory::without_guests;
use faultline_bridge::observe::notes;
use faultline_bridge::observe::record::now_us;
use faultline_bridge::observe::setup::{self, Access, Security};
use faultline_bridge::plan::{Holder, Plan};
use faultline_bridge::run::{self, BuiltIn, Desk, Subject, Trouble};
use faultline_scenario::Scenario;
use faultline_validation::bridge::matching::Matching;

use super::checker::{self, JudgeArgs};
use super::cluster::{self, CleanFlags, RunFlags};
use super::compare::{self, CompareArgs};
use super::console::{Console, Lines};
use super::planning::{PlanArgs, PlanInputs, inventory, overview, refuse_pods};
use super::rehearsal::rehearse;
use super::roles;
use crate::commands::run::print::OutputFlags;
use crate::options::args::Format;
use crate::options::changes::seeds;
use crate::options::invocation::Invocation;
use crate::options::{gate, live};
use crate::{Exit, Failure, campaign, output};

/// Highest number given to a scenario's history files in one directory.
const MAX_HISTORIES: u32 = 9_999;

/// Arguments of `sim bridge run`.
#[derive(Debug, Args)]
#[command(args = cluster::flags::<RunFlags>())]
pub struct RunCommand {
    /// The schedule and the hosts to apply it to.
    #[command(flatten)]
    pub of: PlanArgs,
    /// The process that holds a role named in the schedule, such as `--role controller=broker2`.
    #[arg(long = "role", value_name = "ROLE=PROCESS")]
    pub roles: Vec<String>,
    /// Shell command that finds the current holder of a role, such as the controller, when a fault that targets the
    /// role begins. The command receives the role as `$1` and must print a process name, such as `broker2`.
    #[arg(long, value_name = "COMMAND")]
    pub ask: Option<String>,
    /// Write the history of the run to this file. Needs an `observer` in the inventory. Default: the next unused
    /// `SCENARIO-N.history.jsonl`.
    #[arg(long, value_name = "FILE")]
    pub history: Option<PathBuf>,
    /// Compare the history of the run with simulated runs of the same scenario, using the seeds `A..B` (B excluded).
    /// Needs an `observer` in the inventory.
    #[arg(long, value_name = "SEEDS", value_parser = seeds)]
    pub compare: Option<(u64, u64)>,
    /// A `client.properties` file with the TLS and SASL settings of the brokers' listener, for the built-in observer.
    /// With several clusters, prefix it with a cluster's name, as in `east=east.properties`.
    #[arg(long, value_name = "[CLUSTER=]FILE")]
    pub command_config: Vec<String>,
    /// The same for the KRaft controllers' listener. Default: the settings of the brokers' listener.
    #[arg(long, value_name = "[CLUSTER=]FILE")]
    pub controller_config: Vec<String>,
    /// Output format.
    #[arg(long, value_enum, default_value_t = Format::Text)]
    pub format: Format,
}

/// Arguments of `sim bridge clean`.
#[derive(Debug, Args)]
#[command(args = cluster::flags::<CleanFlags>())]
pub struct CleanCommand {
    /// Inventory of the real hosts.
    #[arg(long, value_name = "FILE")]
    pub inventory: PathBuf,
}

/// Applies a schedule to real hosts.
///
/// # Errors
/// The input is invalid, a host lacks a prerequisite, or a step failed.
pub(super) fn run(args: &RunCommand, flags: &RunFlags, invocation: &Invocation) -> Result<Exit, Failure> {
    let RunFlags { allow_mismatch, keep_targets, max_mirror_lag } = *flags;
    let mut given = args.of.read(invocation)?;
    gate::bound_mirrors(&mut given.scenario, max_mirror_lag)?;
    if max_mirror_lag.is_some() && !setup::is_built_in(&given.inventory) {
        let file = args.of.inventory.display();
        return Err(Failure::Input(format!(
            "--max-mirror-lag: nothing measures the lag; set `observer: built-in` in {file}"
        )));
    }
    if let Some(recording) = &mut given.recording {
        recording.may_move &= !keep_targets;
    }
    let mut plan = args.of.plan(&given)?;
    let observed = run::is_observed(&given.inventory);
    if !observed && (args.history.is_some() || args.compare.is_some()) {
        let what = if args.history.is_some() { "--history" } else { "--compare" };
        let file = args.of.inventory.display();
        return Err(Failure::Input(format!("{what}: the run is not observed; set `observer` in {file}")));
    }
    // Nobody can edit the expectations of a replay file, and its failure may recur without them.
    if observed && given.recording.is_none() {
        check_observable(&given.scenario, REAL_HOSTS).map_err(Failure::Input)?;
    }
    let built_in = setup::is_built_in(&given.inventory).then(|| built_in(args, &given.scenario)).transpose()?;
    if built_in.is_none() && !(args.command_config.is_empty() && args.controller_config.is_empty()) {
        let what = "only the built-in observer takes credentials";
        let file = args.of.inventory.display();
        return Err(Failure::Input(format!("{what}; set `observer: built-in` in {file}")));
    }
    let has_named_topics = |id| !given.scenario.seen_from(id).workload.named_topics.is_empty();
    if observed && built_in.is_none() && given.scenario.cluster_ids().any(has_named_topics) {
        let why = "the observer writes only to topics of its own, so it cannot run named topics";
        let advice = "give `workload.topics` a number, or use `observer: built-in`";
        return Err(Failure::Input(format!("{}: {why}; {advice}", args.of.what)));
    }
    let roles = roles(&args.roles, observed || args.ask.is_some(), &plan)?;
    let overview = overview(&plan, &given);
    let matcher = roles::matcher(&given, &mut plan);
    let ask = args.ask.clone();
    let stop = campaign::interruptible()?;
    let is_replay = checker::expected_failure(&given.scenario)?.is_some();
    let is_aside = is_replay && observed && args.format == Format::Text;
    let mut frontend = Console {
        out: output::stdout(),
        format: args.format,
        is_aside,
        roles,
        ask,
        allows_mismatch: allow_mismatch,
        stop,
        lines: Lines::new(&plan),
    };
    if args.format == Format::Text {
        if is_replay && !observed {
            frontend.print("not observable: the inventory has no `observer`, so the run only applies the faults");
        }
        frontend.print(overview.trim_end());
    }
    if plan.hosts.is_empty() && given.steps().next().is_none() {
        return Err(Failure::Input("no fault of this schedule can be applied to real hosts".to_owned()));
    }
    if built_in.is_none() && (observed || !args.of.set.set.is_empty()) {
        output::print_stderr(
            "warning: the scenario's version and settings are not applied to the servers, and only `observer: built-in` \
             compares them",
        );
    }
    if let Some(built_in) = &built_in {
        let PlanInputs { scenario, schedule, seed, inventory, .. } = &given;
        let subject = Subject { scenario, schedule, seed: *seed, plan: &plan, inventory };
        let lines = match run::measure(&subject, built_in, &mut frontend) {
            Ok(measurements) => measurements.apply(&mut given.scenario),
            Err(failure) => return end(Err(vec![failure])),
        };
        lines.iter().for_each(output::print_stderr);
        notes::append(&mut given.scenario, lines);
    }
    let unlikely = rehearse(&args.of.what, &given, &plan, &frontend.stop)?;
    notes::append(&mut given.scenario, unlikely);
    if frontend.is_over() {
        return Ok(Exit::Interrupted);
    }

    if !observed {
        let checked = run::check_peers(&plan, &given.inventory, &mut frontend).map_err(|failure| vec![failure]);
        return end(checked.and_then(|()| run::run(&plan, &mut frontend)));
    }
    let (path, file) = new_history(args, &given.scenario.name)?;
    let PlanInputs { scenario, schedule, seed, inventory, .. } = &given;
    let subject = Subject { scenario, schedule, seed: *seed, plan: &plan, inventory };
    let mut frontend = Matching::new(frontend, matcher);
    let ended = end(match &built_in {
        Some(built_in) => run::run_with_built_in(&subject, built_in, file, &mut frontend),
        None => run::run_observed(&subject, file, &mut frontend),
    });
    let updated = frontend.update_history(&path, faultline_import::lines).map_err(Failure::Input);
    // A refused run has written nothing.
    if std::fs::symlink_metadata(&path).is_ok_and(|file| file.is_file() && file.len() == 0)
        && let Err(error) = std::fs::remove_file(&path)
    {
        output::print_stderr(format_args!("warning: cannot remove the empty {}: {error}", path.display()));
    }
    drop(frontend);
    if ended.is_err() && updated.is_ok() && checker::read(&path).is_ok_and(|history| history.cut_short().is_none()) {
        // The verdict may explain why a process is down. The error that follows matters more than one of the report.
        let _ = report_history(args, path.clone(), is_aside);
    }
    let ended = ended?;
    updated?;
    if ended != Exit::Clean { Ok(ended) } else { report_history(args, path, is_aside) }
}

fn built_in(args: &RunCommand, scenario: &Scenario) -> Result<BuiltIn, Failure> {
    let [brokers, controllers] =
        [&args.command_config, &args.controller_config].map(|files| credentials(files, scenario));
    let access = brokers?.into_iter().zip(controllers?).map(|(brokers, controllers)| {
        let brokers = brokers.unwrap_or_default();
        Access { controllers: controllers.unwrap_or_else(|| brokers.clone()), brokers }
    });
    Ok(BuiltIn {
        prefix: format!("{}{:x}-", live::TOPIC_PREFIX, now_us() / 1_000),
        access: access.collect(),
        ..cluster::observer()?
    })
}

/// Reads the properties of each cluster. A file without a cluster's name applies to all that have none of their own.
fn credentials(given: &[String], scenario: &Scenario) -> Result<Vec<Option<Security>>, Failure> {
    let names: Vec<&str> = scenario.cluster_ids().filter_map(|id| scenario.name_of_cluster(id)).collect();
    let entries = given.iter().map(|text| match text.split_once('=') {
        Some((name, file)) if names.contains(&name) => (Some(name), file),
        _ => (None, text.as_str()),
    });
    let files: BTreeMap<Option<&str>, &str> = entries.collect();
    let file = |id| files.get(&scenario.name_of_cluster(id)).or(files.get(&None));
    scenario.cluster_ids().map(|id| file(id).map(|file| live::security(Path::new(file))).transpose()).collect()
}

/// Creates the history file and returns it with its path. Only a file named by `--history` is ever overwritten.
fn new_history(args: &RunCommand, scenario: &str) -> Result<(PathBuf, File), Failure> {
    let bad = |path: &Path, error: io::Error| Failure::Input(format!("{}: {error}", path.display()));
    if let Some(path) = &args.history {
        return Ok((path.clone(), faultline_record::writer::create(path).map_err(|error| bad(path, error))?));
    }
    let plain = |c: char| if c.is_alphanumeric() || matches!(c, '-' | '_') { c } else { '-' };
    let name: String = scenario.chars().map(plain).take(100).collect();
    let mut number = 1;
    loop {
        let path = PathBuf::from(format!("{name}-{number}.history.jsonl"));
        match File::create_new(&path) {
            Err(error) if error.kind() == io::ErrorKind::AlreadyExists && number < MAX_HISTORIES => number += 1,
            Err(error) => return Err(bad(&path, error)),
            Ok(file) => return Ok((path, file)),
        }
    }
}

/// Reports on the history, as `sim bridge check` and `sim bridge compare` do.
fn report_history(args: &RunCommand, history: PathBuf, is_aside: bool) -> Result<Exit, Failure> {
    if is_aside {
        output::print_stderr(format_args!("history    {}\n", history.display()));
    } else if args.format == Format::Text {
        writeln!(output::stdout(), "\nhistory    {}", history.display())?;
    }
    let output = OutputFlags { format: args.format, no_observations: true, quiet: false, laws: false };
    let check_result = checker::check_history(&JudgeArgs { history: history.clone(), output })?;
    let Some(seeds) = args.compare else { return Ok(check_result) };
    if args.format == Format::Text {
        writeln!(output::stdout())?;
    }
    let compared = compare::compare(&CompareArgs { histories: vec![history], seeds, jobs: 0, format: args.format })?;
    Ok(if check_result == Exit::Clean { compared } else { check_result })
}

/// Rolls back what runs have left on the hosts and in the clusters.
///
/// # Errors
/// The inventory is invalid, or a host cannot be reached.
pub(super) fn clean(args: &CleanCommand, flags: &CleanFlags) -> Result<Exit, Failure> {
    let inventory = without_guests(&inventory(&args.inventory)?);
    refuse_pods(&args.inventory, &inventory)?;
    let credentials = flags.credentials()?;
    let stop = campaign::interruptible()?;
    let mut frontend = Console {
        out: output::stdout(),
        format: Format::Text,
        is_aside: false,
        roles: BTreeMap::new(),
        ask: None,
        allows_mismatch: false,
        stop,
        lines: Lines::default(),
    };
    // The hosts come first, because their faults may make the cluster unavailable.
    let mut failures = run::clean(&inventory, &mut frontend).err().unwrap_or_default();
    failures.extend(cluster::clean(&inventory, &credentials, &mut frontend)?);
    end(if failures.is_empty() { Ok(()) } else { Err(failures) })
}

fn end(result: Result<(), Vec<Trouble>>) -> Result<Exit, Failure> {
    let Err(failures) = result else { return Ok(Exit::Clean) };
    if failures == [Trouble::Interrupted] {
        return Ok(Exit::Interrupted);
    }
    Err(Failure::Input(failures.iter().map(ToString::to_string).collect::<Vec<_>>().join("\n")))
}

/// Parses the `--role` arguments. Unless `can_ask` is set, they must cover every role in the plan.
fn roles(given: &[String], can_ask: bool, plan: &Plan) -> Result<BTreeMap<String, String>, Failure> {
    let steps = plan.hosts.iter().flat_map(|host| &host.steps);
    let holders: Vec<&Holder> = steps.flat_map(|step| &step.only_if).collect();
    let mut roles = BTreeMap::new();
    for text in given {
        let valid: Vec<String> = holders.iter().map(ToString::to_string).collect();
        let Some(holder) = holders.iter().find(|holder| holder.to_string() == *text) else {
            let hint = faultline_scenario::nearest::hint(text, valid.iter().map(String::as_str));
            return Err(Failure::Input(format!("--role {text}: the schedule has no such role and process{hint}")));
        };
        roles.insert(holder.role.clone(), holder.process.clone());
    }
    match holders.iter().find(|holder| !roles.contains_key(&holder.role)) {
        Some(Holder { role, process }) if !can_ask => Err(Failure::Input(format!(
            "the {role} is unknown; specify it, as in --role {role}={process}, or look it up with --ask COMMAND"
        ))),
        _ => Ok(roles),
    }
}
