//! `sim bridge run` and `sim bridge clean`.

use std::collections::BTreeMap;
use std::fs::File;
use std::io::{self, BufRead, BufReader, Write};
use std::path::{Path, PathBuf};
use std::process::{Command, Stdio};
use std::sync::atomic::{AtomicBool, Ordering};
use std::sync::{Arc, mpsc};
use std::thread;
use std::time::Duration;

use clap::Args;
use faultline_bridge::observe::history::Phase;
use faultline_bridge::plan::{Holder, Plan};
use faultline_bridge::run::{self, Desk, Event, Subject, Trouble};

use super::super::args::Format;
use super::super::changes::seeds;
use super::super::output::{self, Stdout};
use super::super::print::OutputFlags;
use super::super::{Exit, Failure, campaign};
use super::checker::{self, JudgeArgs};
use super::compare::{self, CompareArgs};
use super::planning::{PlanArgs, PlanInputs, inventory, overview, refuse_pods};

/// Timeout of the `--ask` command. It is shorter than the time that hosts wait for a heartbeat before they roll back.
const ASK_TIMEOUT: Duration = Duration::from_secs(5);
/// Highest number given to a scenario's history files in one directory.
const MAX_HISTORIES: u32 = 9_999;

/// Arguments of `sim bridge run`.
#[derive(Debug, Args)]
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
    /// Output format.
    #[arg(long, value_enum, default_value_t = Format::Text)]
    pub format: Format,
}

/// Arguments of `sim bridge clean`.
#[derive(Debug, Args)]
pub struct CleanCommand {
    /// Inventory of the real hosts.
    #[arg(long, value_name = "FILE")]
    pub inventory: PathBuf,
}

/// Applies a schedule to real hosts.
///
/// # Errors
/// The input is invalid, a host lacks a prerequisite, or a step failed.
pub(super) fn run(args: &RunCommand) -> Result<Exit, Failure> {
    let given = args.of.read()?;
    let plan = args.of.plan(&given)?;
    let observed = run::is_observed(&given.inventory);
    if !observed && (args.history.is_some() || args.compare.is_some()) {
        let what = if args.history.is_some() { "--history" } else { "--compare" };
        let file = args.of.inventory.display();
        return Err(Failure::Input(format!("{what}: the run is not observed; set `observer` in {file}")));
    }
    if observed && given.scenario.cluster_ids().any(|id| !given.scenario.seen_from(id).workload.named_topics.is_empty())
    {
        let why = "the observer writes only to topics of its own, so it cannot run named topics";
        let advice = "give `workload.topics` a number, or remove `observer` from the inventory";
        return Err(Failure::Input(format!("{}: {why}; {advice}", args.of.what)));
    }
    let roles = roles(&args.roles, observed || args.ask.is_some(), &plan)?;
    let (ask, stop) = (args.ask.clone(), campaign::interruptible()?);
    let mut frontend = ConsoleFrontend { out: output::stdout(), format: args.format, roles, ask, stop };
    if args.format == Format::Text {
        write!(frontend.out, "{}", overview(&plan))?;
        frontend.out.flush()?;
    }
    if plan.hosts.is_empty() {
        return Err(Failure::Input("no fault of this schedule can be applied to real hosts".to_owned()));
    }
    if !observed {
        return end(run::run(&plan, &mut frontend));
    }
    let (path, file) = new_history(args, &given.scenario.name)?;
    let PlanInputs { scenario, schedule, seed, inventory } = &given;
    let subject = Subject { scenario, schedule, seed: *seed, plan: &plan, inventory };
    let ended = end(run::run_observed(&subject, file, &mut frontend))?;
    drop(frontend);
    if ended != Exit::Clean { Ok(ended) } else { tell(args, path) }
}

/// Creates the history file and returns it with its path. Only a file named by `--history` is ever overwritten.
fn new_history(args: &RunCommand, scenario: &str) -> Result<(PathBuf, File), Failure> {
    let bad = |path: &Path, error: io::Error| Failure::Input(format!("{}: {error}", path.display()));
    if let Some(path) = &args.history {
        return Ok((path.clone(), File::create(path).map_err(|error| bad(path, error))?));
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

/// Reports on the history, as `sim bridge judge` and `sim bridge compare` do.
fn tell(args: &RunCommand, history: PathBuf) -> Result<Exit, Failure> {
    if args.format == Format::Text {
        writeln!(output::stdout(), "\nhistory    {}", history.display())?;
    }
    let output = OutputFlags { format: args.format, no_observations: true, quiet: false, laws: false };
    let check_result = checker::judge(&JudgeArgs { history: history.clone(), output })?;
    let Some(seeds) = args.compare else { return Ok(check_result) };
    if args.format == Format::Text {
        writeln!(output::stdout())?;
    }
    let compared = compare::compare(&CompareArgs { histories: vec![history], seeds, jobs: 0, format: args.format })?;
    Ok(if check_result == Exit::Clean { compared } else { check_result })
}

/// Rolls back any faults left on the hosts.
///
/// # Errors
/// The inventory is invalid, or a host cannot be reached.
pub(super) fn clean(args: &CleanCommand) -> Result<Exit, Failure> {
    let inventory = inventory(&args.inventory)?;
    refuse_pods(&args.inventory, &inventory)?;
    let stop = campaign::interruptible()?;
    let mut frontend =
        ConsoleFrontend { out: output::stdout(), format: Format::Text, roles: BTreeMap::new(), ask: None, stop };
    end(run::clean(&inventory, &mut frontend))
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

/// Runs the `--ask` command for a role and returns its first non-empty line, or `None` if it fails or times out.
#[expect(clippy::disallowed_methods, reason = "waiting for an external command is not part of a simulated run")]
fn ask(command: &str, role: &str) -> Option<String> {
    let mut asked = Command::new("sh");
    asked.args(["-c", command, "sh", role]).stdin(Stdio::null()).stdout(Stdio::piped());
    let mut asked = run::apart(&mut asked).spawn().ok()?;
    let answer = asked.stdout.take()?;
    let (to, receiver) = mpsc::channel();
    thread::spawn(move || {
        let line = BufReader::new(answer).lines().map_while(Result::ok).find(|line| !line.trim().is_empty());
        // The receiver may have timed out.
        let _ = to.send(line);
    });
    let name = receiver.recv_timeout(ASK_TIMEOUT).ok().flatten().map(|line| line.trim().to_owned());
    // Only the first line is needed.
    let _ = asked.kill().and_then(|()| asked.wait());
    name
}

/// Prints the events of a run and resolves roles.
struct ConsoleFrontend {
    out: Stdout,
    format: Format,
    roles: BTreeMap<String, String>,
    ask: Option<String>,
    stop: Arc<AtomicBool>,
}

impl Desk for ConsoleFrontend {
    fn who_is(&mut self, role: &str) -> Option<String> {
        self.roles.get(role).cloned().or_else(|| ask(self.ask.as_deref()?, role))
    }

    fn tell(&mut self, event: &Event) {
        let line = match self.format {
            Format::Text => text(event),
            Format::Json => serde_json::to_string(event).unwrap_or_default(),
        };
        // `Stdout` records write errors itself.
        let _ = writeln!(self.out, "{line}").and_then(|()| self.out.flush());
    }

    fn is_over(&mut self) -> bool {
        self.stop.load(Ordering::Relaxed)
    }

    fn remark(&mut self, text: &str) {
        output::print_stderr(text);
    }
}

fn text(event: &Event) -> String {
    match event {
        Event::Ready { host, clock_ahead_ms: None } => format!("{host}: ready"),
        Event::Ready { host, clock_ahead_ms: Some((ahead, exact)) } => {
            format!("{host}: ready, clock offset {ahead:+} ms (within {exact} ms)")
        }
        Event::Started { .. } => "started; Ctrl-C rolls everything back".to_owned(),
        Event::Step { host, is_begin, due_ms, done_ms: (_, done), text, .. } => {
            let (s, ms) = (done / 1_000, done % 1_000);
            let verb = if *is_begin { "begins" } else { "ends" };
            format!("  {s:>4}.{ms:03}  {host}: {text} {verb} ({} ms late)", done.saturating_sub(*due_ms))
        }
        Event::Role { role, process: Some(process) } => format!("{process} is the {role}"),
        Event::Role { role, process: None } => format!("no process is the {role}; the fault is skipped"),
        Event::Phase { phase: Phase::Faults } => "the warm-up is over, and the cluster is healthy".to_owned(),
        Event::Phase { phase: Phase::Quiet } => "all faults have ended; waiting for the cluster to recover".to_owned(),
        Event::Phase { .. } => "final read: producers stop, and consumers catch up".to_owned(),
        Event::Clean { host } => format!("{host}: clean"),
    }
}
