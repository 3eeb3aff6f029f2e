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
use super::super::tell::OutputFlags;
use super::super::{Exit, Failure, campaign};
use super::compare::{self, CompareArgs};
use super::judge::{self, JudgeArgs};
use super::planning::{Given, PlanArgs, inventory, overview, refuse_pods};

/// How long a command may take that is asked for a role. Hosts wait longer for a sign of life.
const ASKED: Duration = Duration::from_secs(5);
/// So many histories of a scenario are numbered in a folder.
const MOST_HISTORIES: u32 = 9_999;

/// `sim bridge run`.
#[derive(Debug, Args)]
pub struct RunCommand {
    /// Whose schedule, and on which hosts.
    #[command(flatten)]
    pub of: PlanArgs,
    /// Who fills a role that the schedule names, as in `--role controller=broker2`.
    #[arg(long = "role", value_name = "ROLE=PROCESS")]
    pub roles: Vec<String>,
    /// A shell command that is asked when a fault begins that names a role: `$1` is the role, and it prints who fills it, as in
    /// `broker2`.
    #[arg(long, value_name = "COMMAND")]
    pub ask: Option<String>,
    /// Where the history goes of a run that is observed: of an inventory with an `observer`. Without it, a new file beside others,
    /// `SCENARIO-1.history.jsonl`.
    #[arg(long, value_name = "FILE")]
    pub history: Option<PathBuf>,
    /// Put an observed run beside simulated ones of the same scenario: seeds `A..B`, B excluded.
    #[arg(long, value_name = "SEEDS", value_parser = seeds)]
    pub compare: Option<(u64, u64)>,
    /// Output format.
    #[arg(long, value_enum, default_value_t = Format::Text)]
    pub format: Format,
}

/// `sim bridge clean`.
#[derive(Debug, Args)]
pub struct CleanCommand {
    /// The real hosts.
    #[arg(long, value_name = "FILE")]
    pub inventory: PathBuf,
}

/// Carries a schedule out.
///
/// # Errors
/// The input is bad, a host lacks something, or a step failed.
pub(super) fn run(args: &RunCommand) -> Result<Exit, Failure> {
    let given = args.of.read()?;
    let plan = args.of.plan(&given)?;
    let observed = run::is_observed(&given.inventory);
    if !observed && (args.history.is_some() || args.compare.is_some()) {
        let what = if args.history.is_some() { "--history" } else { "--compare" };
        let file = args.of.inventory.display();
        return Err(Failure::Input(format!(
            "{what}: nobody observes the run; `observer` in {file} says how somebody does"
        )));
    }
    let roles = roles(&args.roles, observed || args.ask.is_some(), &plan)?;
    let (ask, stop) = (args.ask.clone(), campaign::interruptible()?);
    let mut desk = Teller { out: output::stdout(), format: args.format, roles, ask, stop };
    if args.format == Format::Text {
        write!(desk.out, "{}", overview(&plan))?;
        desk.out.flush()?;
    }
    if plan.hosts.is_empty() {
        return Err(Failure::Input("nothing of this schedule can be done on real hosts".to_owned()));
    }
    if !observed {
        return end(run::run(&plan, &mut desk));
    }
    let (path, file) = new_history(args, &given.scenario.name)?;
    let Given { scenario, schedule, seed, inventory } = &given;
    let subject = Subject { scenario, schedule, seed: *seed, plan: &plan, inventory };
    let ended = end(run::run_observed(&subject, file, &mut desk))?;
    drop(desk);
    if ended != Exit::Clean { Ok(ended) } else { tell(args, path) }
}

/// The file for a history, and where it is. Nothing that was measured is written over unless it is named.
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
            Err(error) if error.kind() == io::ErrorKind::AlreadyExists && number < MOST_HISTORIES => number += 1,
            Err(error) => return Err(bad(&path, error)),
            Ok(file) => return Ok((path, file)),
        }
    }
}

/// What the history comes to, as `sim bridge judge` and `sim bridge compare` say it.
fn tell(args: &RunCommand, history: PathBuf) -> Result<Exit, Failure> {
    if args.format == Format::Text {
        writeln!(output::stdout(), "\nhistory    {}", history.display())?;
    }
    let output = OutputFlags { format: args.format, no_observations: true, quiet: false, laws: false };
    let judged = judge::judge(&JudgeArgs { history: history.clone(), output })?;
    let Some(seeds) = args.compare else { return Ok(judged) };
    if args.format == Format::Text {
        writeln!(output::stdout())?;
    }
    let compared = compare::compare(&CompareArgs { histories: vec![history], seeds, jobs: 0, format: args.format })?;
    Ok(if judged == Exit::Clean { compared } else { judged })
}

/// Takes back what is left on the hosts.
///
/// # Errors
/// The inventory is bad, or a host cannot be reached.
pub(super) fn clean(args: &CleanCommand) -> Result<Exit, Failure> {
    let inventory = inventory(&args.inventory)?;
    refuse_pods(&args.inventory, &inventory)?;
    let stop = campaign::interruptible()?;
    let mut desk = Teller { out: output::stdout(), format: Format::Text, roles: BTreeMap::new(), ask: None, stop };
    end(run::clean(&inventory, &mut desk))
}

fn end(result: Result<(), Vec<Trouble>>) -> Result<Exit, Failure> {
    let Err(troubles) = result else { return Ok(Exit::Clean) };
    if troubles == [Trouble::Interrupted] {
        return Ok(Exit::Interrupted);
    }
    Err(Failure::Input(troubles.iter().map(ToString::to_string).collect::<Vec<_>>().join("\n")))
}

/// Who fills which role. Unless somebody can be asked, all roles of the plan have to be filled.
fn roles(given: &[String], can_ask: bool, plan: &Plan) -> Result<BTreeMap<String, String>, Failure> {
    let steps = plan.hosts.iter().flat_map(|host| &host.steps);
    let holders: Vec<&Holder> = steps.flat_map(|step| &step.only_if).collect();
    let mut roles = BTreeMap::new();
    for text in given {
        let valid: Vec<String> = holders.iter().map(ToString::to_string).collect();
        let Some(holder) = holders.iter().find(|holder| holder.to_string() == *text) else {
            let hint = faultline_scenario::nearest::hint(text, valid.iter().map(String::as_str));
            return Err(Failure::Input(format!("--role {text}: the schedule names nobody like that{hint}")));
        };
        roles.insert(holder.role.clone(), holder.process.clone());
    }
    match holders.iter().find(|holder| !roles.contains_key(&holder.role)) {
        Some(Holder { role, process }) if !can_ask => Err(Failure::Input(format!(
            "who is the {role}? Say it, as in --role {role}={process}, or how to find it out, by --ask COMMAND"
        ))),
        _ => Ok(roles),
    }
}

/// What a command prints that is asked for a role; `None` if it fails or takes too long.
#[expect(clippy::disallowed_methods, reason = "who waits for a command is no part of a simulated run")]
fn ask(command: &str, role: &str) -> Option<String> {
    let mut asked = Command::new("sh");
    asked.args(["-c", command, "sh", role]).stdin(Stdio::null()).stdout(Stdio::piped());
    let mut asked = run::apart(&mut asked).spawn().ok()?;
    let answer = asked.stdout.take()?;
    let (to, said) = mpsc::channel();
    thread::spawn(move || {
        let line = BufReader::new(answer).lines().map_while(Result::ok).find(|line| !line.trim().is_empty());
        // Nobody may be waiting any more.
        let _ = to.send(line);
    });
    let name = said.recv_timeout(ASKED).ok().flatten().map(|line| line.trim().to_owned());
    // It has said all that is wanted of it.
    let _ = asked.kill().and_then(|()| asked.wait());
    name
}

/// Prints what happens.
struct Teller {
    out: Stdout,
    format: Format,
    roles: BTreeMap<String, String>,
    ask: Option<String>,
    stop: Arc<AtomicBool>,
}

impl Desk for Teller {
    fn who_is(&mut self, role: &str) -> Option<String> {
        self.roles.get(role).cloned().or_else(|| ask(self.ask.as_deref()?, role))
    }

    fn tell(&mut self, event: &Event) {
        let line = match self.format {
            Format::Text => text(event),
            Format::Json => serde_json::to_string(event).unwrap_or_default(),
        };
        // Standard output remembers by itself what it could not take.
        let _ = writeln!(self.out, "{line}").and_then(|()| self.out.flush());
    }

    fn is_over(&mut self) -> bool {
        self.stop.load(Ordering::Relaxed)
    }

    fn remark(&mut self, text: &str) {
        output::say(text);
    }
}

fn text(event: &Event) -> String {
    match event {
        Event::Ready { host, clock_ahead_ms: None } => format!("{host}: ready"),
        Event::Ready { host, clock_ahead_ms: Some((ahead, exact)) } => {
            format!("{host}: ready, its clock {ahead:+} ms from that here (to {exact} ms)")
        }
        Event::Started { .. } => "started; Ctrl-C takes everything back".to_owned(),
        Event::Step { host, is_begin, due_ms, done_ms: (_, done), text, .. } => {
            let (s, ms) = (done / 1_000, done % 1_000);
            let verb = if *is_begin { "begins" } else { "is over" };
            format!("  {s:>4}.{ms:03}  {host}: {text} {verb} ({} ms late)", done.saturating_sub(*due_ms))
        }
        Event::Role { role, process: Some(process) } => format!("{process} is the {role}"),
        Event::Role { role, process: None } => format!("nobody is the {role}: nothing happens to it"),
        Event::Phase { phase: Phase::Faults } => "the warm-up is over, and the cluster is healthy".to_owned(),
        Event::Phase { phase: Phase::Quiet } => "all faults have ended; waiting for the cluster to recover".to_owned(),
        Event::Phase { .. } => "final read: producers stop, and consumers catch up".to_owned(),
        Event::Clean { host } => format!("{host}: clean"),
    }
}
