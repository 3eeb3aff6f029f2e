//! `sim serve`: serves a simulated cluster to real Kafka clients.

mod application;
pub(crate) mod args;
mod fixture;
pub(crate) mod security;
pub(crate) mod topics;

use std::io::Write;
use std::path::Path;
use std::process::ExitStatus;
use std::sync::Arc;
use std::sync::atomic::{AtomicBool, Ordering};

use faultline_gateway::evaluation::Evaluation;
use faultline_gateway::net::{Addresses, Control, Options, Server};
use faultline_gateway::session::Session;
use faultline_gateway::timeline::Line;
use faultline_harness::fixture::replay;
use faultline_record::file::{self, write_whole};
use faultline_report::result::answer::Status;
use faultline_report::result::gates::Gates;
use faultline_report::text::command::command;
use faultline_report::text::{self, details};
use faultline_scenario::applications::Served;
use faultline_scenario::expect::Expect;
use faultline_scenario::nearest::{self, after_hint};
use faultline_scenario::{Scenario, library};
use faultline_types::time::Instant;
use serde_json::{Value, json};

use self::application::Application;
use self::args::{ServeArgs, SessionOptions};
use self::fixture::Fixture;
use self::security::Credentials;
use crate::options::args::Format;
use crate::options::invocation::Invocation;
use crate::output::{self, recording, typed};
use crate::{Exit, Failure, signal};

const DEFAULT_SCENARIO: &str = "kraft-stretch-cluster";
/// The default of `--fixture`, which survives the loss of any site.
const TEST_SCENARIO: &str = "three-zones";
const REBALANCE_DELAY: &str = "group.initial.rebalance.delay.ms";

/// Serves a session and prints its verdict.
///
/// # Errors
/// The input is invalid, a port cannot be opened, or the command cannot be started.
pub(crate) fn serve(args: &ServeArgs, options: &SessionOptions, invocation: &Invocation) -> Result<Exit, Failure> {
    let gates = &invocation.gates;
    let served = choose(args, options, invocation)?;
    let site = site(args, &served)?;
    let (server_options, credentials) = server_options(args, gates)?;
    let mut server = Server::bind(&served, server_options).map_err(|error| Failure::Input(error.to_string()))?;
    // The user has not asked for these topics, and an embedded broker would have none.
    if (args.cluster.has_files(invocation) || is_plain_built_in(args, options, invocation))
        && topics::are_unnamed(&served)
    {
        server.unlist_topics();
    }
    let addresses = server.addresses().clone();
    let fixture = Fixture::start(&options.test, args, gates, invocation)?;
    let mut console = Console { args, interrupted: signal::with_hangup()?, application: None, fixture, error: None };
    args.addresses.iter().try_for_each(|path| write_json(path, &addresses_json(&addresses, &credentials)))?;
    console.announce(&served, &addresses, &credentials, site);
    if let Some((program, arguments)) = args.command.split_first() {
        let variables = [addresses.variables(site), credentials.variables].concat();
        console.application = Some(Application::start(program, arguments, &variables)?);
    }
    let recording = server.run(&mut console)?;
    console.error.map_or(Ok(()), Err)?;
    let was_interrupted = console.interrupted.load(Ordering::Relaxed);
    let status = console.application.map(Application::finish).transpose()?;
    if let Some(fixture) = console.fixture {
        return fixture.finish(args, recording);
    }
    let verdict = replay(recording, args.seed, gates, &invocation.policy)?;
    let exit = match status {
        // Ctrl-C is the normal end of a session without a command.
        Some(_) if was_interrupted => Exit::Interrupted,
        Some(status) if !status.success() => Exit::Broken,
        _ => Exit::of(&verdict.report.result),
    };
    report(args, &verdict, status, exit)
}

fn choose(args: &ServeArgs, options: &SessionOptions, invocation: &Invocation) -> Result<Served, Failure> {
    let is_test = options.test.fixture.is_some();
    let default = if is_test { TEST_SCENARIO } else { DEFAULT_SCENARIO };
    let mut chosen =
        args.cluster.choose_with_wan(args.scenario.as_deref(), default, args.cut.cut.is_some(), invocation)?;
    crate::guests::refuse(&chosen.scenario, "serve", "its clients run outside the simulation; use `run`")?;
    let drops_faults = args.no_faults || is_test && !args.cut.is_given(invocation);
    if args.scenario.as_ref().is_some_and(|name| Path::new(name).is_file()) {
        refuse_expectations(&chosen.scenario, drops_faults || args.cut.is_given(invocation))?;
    }
    // The remaining expectations are dropped in any case, so the cut's remark about them is not wanted.
    let mut scenario = args.cut.apply(chosen.scenario, &mut Vec::new(), invocation)?;
    if !invocation.policy.invariants().is_empty() {
        crate::options::changes::Changes::default()
            .of_workload(invocation)
            .apply(&mut scenario)
            .map_err(Failure::Input)?;
    }
    if drops_faults {
        (scenario.faults, scenario.chaos, scenario.rollback) = Default::default();
    }
    let mut served = scenario.for_applications(args.seed).map_err(Failure::Input)?;
    if served.schedule.faults.is_empty() && !scenario.faults.is_empty() {
        let why = "all its faults target simulated clients; choose others with --cut or --fault, or pass --no-faults";
        return Err(Failure::Input(format!("CANNOT JUDGE  `{}`: {why}", scenario.name)));
    }
    topics::add(&mut served.scenario, &options.topic, "--topic")?;
    if is_plain_built_in(args, options, invocation) && !chosen.words.iter().any(|word| word.contains(REBALANCE_DELAY)) {
        // Kafka's sample configuration, its containers and the embedded brokers all do the same.
        for broker in &mut served.scenario.cluster.kafka.brokers {
            broker.config.group_initial_rebalance_delay_ms = 0;
        }
    }
    chosen.remarks.extend(served.remarks.iter().cloned());
    chosen.remarks.iter().filter(|_| !args.quiet).for_each(output::print_stderr);
    Ok(served)
}

/// Refuses the user's own objectives, which a session would drop. Every session checks losses and recovery, and what a
/// file has inherited from a built-in scenario is about that scenario's simulated clients.
fn refuse_expectations(scenario: &Scenario, replaces_faults: bool) -> Result<(), Failure> {
    let objectives = |scenario: &Scenario| {
        let of_cluster = |id| {
            let Expect { throughout, totals, checks, guests, .. } = scenario.seen_from(id).expect;
            Expect { throughout, totals, checks, guests, ..Expect::default() }
        };
        Vec::from_iter(scenario.cluster_ids().map(of_cluster).filter(|expect| *expect != Expect::default()))
    };
    let mut remaining = scenario.clone();
    if replaces_faults {
        remaining.drop_schedule_expectations();
    }

    let stated = objectives(scenario);
    let mut built_in = library::list().iter().chain(library::defects()).filter_map(|entry| entry.scenario().ok());
    if objectives(&remaining).is_empty() || built_in.any(|other| objectives(&other) == stated) {
        return Ok(());
    }
    Err(Failure::Input(format!(
        "CANNOT JUDGE  `{}` has expectations, which a session with real clients does not check. Serve a file without \
         them, and set limits such as --max-outage instead.",
        scenario.name
    )))
}

/// Returns whether a built-in scenario takes the place of a test's embedded broker.
fn is_plain_built_in(args: &ServeArgs, options: &SessionOptions, invocation: &Invocation) -> bool {
    let is_file = args.scenario.as_ref().is_some_and(|name| Path::new(name).is_file());
    options.test.is_plain() && !args.cluster.has_files(invocation) && !is_file
}

/// Returns the index of the command's site.
fn site(args: &ServeArgs, served: &Served) -> Result<usize, Failure> {
    let Some(wanted) = &args.site else { return Ok(0) };
    let names: Vec<&str> = served.sites.iter().map(|(site, _)| served.scenario.topology.site_name(*site)).collect();
    names.iter().position(|name| name == wanted).ok_or_else(|| {
        let hint = nearest::hint(wanted, names.iter().copied());
        Failure::Input(format!(
            "--site {wanted}: there is no such site{} {}",
            after_hint(&hint, "the sites are"),
            names.join(", ")
        ))
    })
}

fn server_options(args: &ServeArgs, gates: &Gates) -> Result<(Options, Credentials), Failure> {
    if args.gate.min_availability.is_some() {
        let why = "the wire does not show how long a record waited inside a real client; use --max-outage";
        return Err(Failure::Input(format!("--min-availability: {why}")));
    }
    if gates.allows_bugs() {
        let why = "the proof needs reruns, in which real clients would react differently; use --kafka-version fixed";
        return Err(Failure::Input(format!("known bugs cannot be allowed: {why}")));
    }
    if args.bind.is_unspecified() && args.advertise.is_none() {
        let why =
            "clients cannot connect to this address; add --advertise with the name under which they reach this machine";
        return Err(Failure::Input(format!("--bind {}: {why}", args.bind)));
    }
    // A session cannot be repeated, so find a wrong path before it begins.
    [&args.record, &args.result].into_iter().flatten().try_for_each(|path| output::check_path(path))?;
    let advertise = args.advertise.clone().unwrap_or_else(|| args.bind.to_string());
    let credentials = args.security.prepare(&advertise)?;
    let options = Options {
        seed: args.seed,
        bind: args.bind,
        advertise,
        first_port: args.port,
        api_port: args.api_port.unwrap_or(0),
        max_stored: args.max_stored,
        limits: *gates,
        security: credentials.server.clone(),
    };
    Ok((options, credentials))
}

fn addresses_json(addresses: &Addresses, credentials: &Credentials) -> Value {
    let mut json = json!(addresses);
    json["credentials"] = json!(credentials.directory.as_deref().map(Path::to_string_lossy));
    json
}

fn write_json(path: &Path, value: &Value) -> Result<(), Failure> {
    write_whole(path, format!("{value:#}\n").as_bytes()).map_err(|error| Failure::Input(error.to_string()))
}

/// Prints the live output, and decides when the session ends.
struct Console<'a> {
    args: &'a ServeArgs,
    interrupted: Arc<AtomicBool>,
    application: Option<Application>,
    fixture: Option<Fixture>,
    error: Option<std::io::Error>,
}

impl Console<'_> {
    /// Prints a line at once. A command keeps standard output for itself until the verdict.
    fn print(&self, line: impl std::fmt::Display) {
        if self.args.command.is_empty() {
            let mut out = output::stdout();
            // `Stdout` keeps its errors for the exit status.
            let _ = writeln!(out, "{line}").and_then(|()| out.flush());
        } else if !self.args.quiet {
            output::print_stderr(line);
        }
    }

    fn announce(&self, served: &Served, addresses: &Addresses, credentials: &Credentials, site: usize) {
        if self.fixture.is_some() {
            let variables = [addresses.variables(site), credentials.variables.clone()].concat();
            let mut json = addresses_json(addresses, credentials);
            json["environment"] = variables.into_iter().collect();
            return self.print(typed("addresses", json));
        }
        if self.args.format == Format::Json {
            return self.print(typed("addresses", addresses_json(addresses, credentials)));
        }
        let Served { scenario, schedule, .. } = served;
        for (id, cluster) in scenario.cluster_ids().zip(&addresses.clusters) {
            let name = if scenario.others.is_empty() { &scenario.name } else { &cluster.cluster };
            self.print(format_args!("cluster    {name}: {}", text::members(&scenario.seen_from(id).cluster)));
            for (index, one) in cluster.sites.iter().enumerate() {
                let own = if index == site && !self.args.command.is_empty() { " (the command's site)" } else { "" };
                self.print(format_args!("{:<10} bootstrap.servers={}{own}", one.site, one.bootstrap_servers));
            }
        }
        if let Some(directory) = &credentials.directory {
            let protocol = addresses.security_protocol;
            self.print(format_args!("security   {protocol}; client configuration in {}", directory.display()));
        }
        self.print(format_args!("API        {} (POST /cut, POST /heal, GET /verdict)", addresses.api));
        schedule
            .faults
            .iter()
            .for_each(|fault| self.print(format_args!("schedule   {}", text::fault(fault, scenario))));
        let end = if self.args.command.is_empty() { " Ctrl-C ends the session and prints the verdict." } else { "" };
        self.print(format_args!("Times count from the first request.{end}\n"));
    }
}

impl Control for Console<'_> {
    fn show(&mut self, line: &Line) {
        match self.args.format {
            _ if self.args.quiet || self.fixture.is_some() => {}
            Format::Json => self.print(typed("live", json!(line))),
            Format::Text => {
                let at = text::moment(Instant::ZERO + line.after, Instant::ZERO);
                self.print(format_args!("  {at:>10}  {:<10} {}", line.topic, line.text));
            }
        }
    }

    fn poll(&mut self, session: &mut Session) {
        if let Some(Err(error)) = self.fixture.as_mut().map(|fixture| fixture.poll(session)) {
            self.error = Some(error);
        }
    }

    fn should_stop(&mut self) -> bool {
        let is_interrupted = self.interrupted.load(Ordering::Relaxed);
        let Some(application) = &mut self.application else {
            return is_interrupted || self.error.is_some() || self.fixture.as_ref().is_some_and(Fixture::has_ended);
        };
        // Keep serving while the command shuts down, so that it can flush its records and leave its group.
        let terminated = if is_interrupted { application.terminate() } else { Ok(()) };
        let status = terminated.and_then(|()| application.status());
        status.map_err(|error| self.error = Some(error)).map_or(true, |status| status.is_some())
    }
}

/// Prints the verdict and writes the files. `status` is that of the command.
fn report(args: &ServeArgs, result: &Evaluation, status: Option<ExitStatus>, exit: Exit) -> Result<Exit, Failure> {
    let Evaluation { finished, report, record, .. } = result;
    let is_notable = report.result.status() != Status::Pass && !report.result.impact.applications.is_empty();
    let path = args.record.clone().or_else(|| is_notable.then(|| recording::default_file_name(record)));
    let saved = path.iter().try_for_each(|path| file::write(path, record));
    let path = path.filter(|_| saved.is_ok()).map(|path| path.display().to_string());
    let mut json = result.json();
    (json["command_status"], json["replay"]) = (json!(status.and_then(|it| it.code())), json!(path));
    let written = args.result.iter().try_for_each(|path| write_json(path, &json));
    let saved = saved.map_err(|error| Failure::Input(format!("the replay file was not saved: {error}")));
    let exit = exit.with_output_errors([saved, written].into_iter().filter_map(Result::err));

    let mut out = output::report(args.format);
    if args.format == Format::Json {
        writeln!(out, "{}", typed("verdict", json))?;
        return Ok(exit);
    }
    if !args.quiet {
        writeln!(out)?;
    }
    if let Some(status) = status.filter(|status| !status.success() && !matches!(exit, Exit::Interrupted)) {
        writeln!(out, "FAIL  the command failed ({status}); the cluster's verdict follows")?;
    }
    write!(out, "{}", details::text(&report.result, &finished.judgement, args.verbose))?;
    if args.verbose {
        write!(
            out,
            "\n{}{}",
            text::header(&record.scenario, record.seeds, &record.schedule),
            report.details(finished, true)
        )?;
    }
    if let Some(file) = &path {
        writeln!(out, "\nRecorded in {file}, fingerprint {:016x}", record.outcome.fingerprint)?;
        write!(out, "{}", text::next_step("HTML report", &command(["report", file])))?;
        write!(out, "{}", text::next_step("timeline", &command(["replay", file])))?;
        if is_notable {
            write!(out, "{}", text::next_step("trace the cause", &command(["explain", file])))?;
        }
    }
    out.flush()?;
    Ok(exit)
}
