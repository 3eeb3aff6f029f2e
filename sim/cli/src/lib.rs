//! The command line. [`options`] resolves the shared arguments to a run, and each of the [`commands`] has a module.
//! `input` reads files, and `output` writes to the terminal.

mod campaign;
pub mod commands;
mod guests;
mod input;
pub mod options;
mod output;
mod signal;
mod stopwatch;

use std::ffi::OsString;
use std::panic::AssertUnwindSafe;
use std::process::ExitCode;

use clap::{ArgMatches, CommandFactory, FromArgMatches};
use faultline_report::result::RunResult;
use faultline_report::result::answer::Status;

use self::commands::{
    audit, bridge, compare, defects, diff, dr, explain, export, fidelity, fuzz, import, kubernetes, merge, odds,
    outcomes, replay, report, run, scenarios, serve, shell, shrink, survey,
};
use self::options::args::{Cli, Command, RunArgs};
use self::options::cluster::ClusterArgs;
use self::options::invocation::Invocation;
use self::options::kafka_jars::KafkaJars;
use self::options::{cluster, help, project, short_help, suggest};
use self::output::{collisions, logging};

/// Exit status of a command.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Exit {
    /// The verdict is `PASS` or `DEGRADED`.
    Clean = 0,
    /// The verdict is `FAIL`, or a gate was missed.
    Broken = 1,
    /// The input was invalid, or did not suffice for a verdict.
    BadInput = 2,
    /// An internal error, a run that is not deterministic, or a replay that diverges from this build's recording.
    Internal = 3,
    /// Interrupted: 130 after Ctrl-C and 143 after SIGTERM, following the shell convention.
    Interrupted = 130,
}

impl Exit {
    const CANNOT_JUDGE: Self = Self::BadInput;

    /// Returns the exit status of a run that has been checked against its gates.
    fn of(result: &RunResult) -> Self {
        if result.gates().rejects(result.status()) && result.allowed_bugs().is_empty() {
            return Self::Broken;
        }
        result.status().into()
    }

    /// Reports errors in writing additional output files. These errors change the exit status only if it would be 0, so
    /// they never hide a violation.
    fn with_output_errors(self, failures: impl IntoIterator<Item = Failure>) -> Self {
        failures.into_iter().fold(self, |exit, failure| {
            let otherwise = failure.report();
            if exit == Self::Clean { otherwise } else { exit }
        })
    }
}

impl From<Status> for Exit {
    fn from(status: Status) -> Self {
        match status {
            Status::Pass | Status::Degraded => Self::Clean,
            Status::CannotJudge => Self::CANNOT_JUDGE,
            Status::Fail => Self::Broken,
        }
    }
}

impl From<Exit> for ExitCode {
    fn from(exit: Exit) -> Self {
        Self::from(if exit == Exit::Interrupted { signal::status() } else { exit as u8 })
    }
}

/// An error that prevents a command from completing.
#[derive(Debug)]
pub enum Failure {
    /// The input was invalid. The text states the problem, its location, and what would be valid.
    Input(String),
    /// The output could not be written, or something else went wrong that is not the user's fault.
    Internal(anyhow::Error),
}

impl Failure {
    /// Prints the error to standard error and returns the exit status.
    fn report(&self) -> Exit {
        match self {
            Self::Input(what) => {
                output::print_stderr(what);
                Exit::BadInput
            }
            Self::Internal(error) => {
                output::print_stderr(format_args!("internal error: {error:#}"));
                Exit::Internal
            }
        }
    }
}

impl From<anyhow::Error> for Failure {
    fn from(error: anyhow::Error) -> Self {
        Self::Internal(error)
    }
}

impl From<std::io::Error> for Failure {
    fn from(error: std::io::Error) -> Self {
        Self::Internal(error.into())
    }
}

/// Parses the options of a subcommand that its released type has no fields for.
fn options_of<T: FromArgMatches + Default>(mut matches: &ArgMatches, path: &[&str]) -> Result<T, Failure> {
    for name in path {
        let Some(inner) = matches.subcommand_matches(name) else { return Ok(T::default()) };
        matches = inner;
    }
    T::from_arg_matches(matches).map_err(|error| Failure::Input(error.to_string()))
}

fn parse() -> (Cli, Invocation, ArgMatches) {
    let mut command = Cli::command();
    if faultline_run::guests::is_installed() {
        command = guests::with_help(command);
    }
    let mut command = help::grouped(short_help::shortened(command));
    let mut words: Vec<OsString> = std::env::args_os().collect();
    let places =
        project::expand(&command, &mut words).unwrap_or_else(|failure| std::process::exit(failure.report() as i32));
    let matches = command.try_get_matches_from_mut(words);
    let matches = matches.unwrap_or_else(|error| suggest::commands(error, &command).exit());
    if let Err(failure) = collisions::declare_outputs(&command, &matches) {
        std::process::exit(failure.report() as i32);
    }

    let parsed = Cli::from_arg_matches(&matches)
        .and_then(|cli| Ok((cli, Invocation::read(&command, &matches, places)?, matches)));
    parsed.unwrap_or_else(|error| error.format(&mut command).exit())
}

/// Calls the module of the chosen command.
fn execute(cli: Cli, invocation: &Invocation, matches: &ArgMatches) -> Result<Exit, Failure> {
    match cli.command {
        None => {
            project::note_built_in_run();
            let mut cluster = ClusterArgs::default();
            cluster.onto.set = cli.set.set;
            run::run(&RunArgs { scenario: None, cluster, flags: cli.run }, &options_of(matches, &["run"])?, invocation)
        }
        Some(Command::Run(args)) => run::run(&args, &options_of(matches, &["run"])?, invocation),
        Some(Command::Audit(mut args)) => {
            let mut of_audit: audit::AuditOptions = options_of(matches, &["audit"])?;
            of_audit.find_scenario(&mut args, invocation)?;
            audit::audit(&args, &of_audit, invocation)
        }
        Some(Command::Serve(args)) => serve::serve(&args, &options_of(matches, &["serve"])?, invocation),
        Some(Command::Replay(args)) => replay::replay(&args, invocation),
        Some(Command::Report(args)) => report::report(&args, invocation),
        Some(Command::Explain(args)) => explain::explain(&args, invocation),
        Some(Command::Compare(args)) => compare::compare(&args, invocation),
        Some(Command::Diff(args)) => diff::diff(&args, invocation),
        Some(Command::Odds(args)) => odds::odds(&args),
        Some(Command::Shrink(args)) => shrink::shrink(&args, &options_of(matches, &["shrink"])?, invocation),
        Some(Command::Fuzz(mut args)) => {
            let mut subject: fuzz::SubjectArgs = options_of(matches, &["fuzz"])?;
            subject.find_scenario(&mut args);
            fuzz::fuzz(&args, &subject, invocation)
        }
        Some(Command::Survey(args)) => survey::survey(&args, invocation),
        Some(Command::Merge(args)) => merge::merge(&args, invocation),
        Some(Command::Outcomes(args)) => outcomes::outcomes(&args, invocation),
        Some(Command::Dr(args)) => dr::dr(&args, invocation),
        Some(Command::Fidelity(args)) => fidelity::fidelity(&args),
        Some(Command::Import(args)) => import::import(&args, invocation),
        Some(Command::Export(args)) => export::export(&args, invocation),
        Some(Command::Laws(args)) => commands::findings::invariants(&args),
        Some(Command::Bridge(command)) => bridge::bridge(
            &command,
            &options_of(matches, &["bridge", "run"])?,
            &options_of(matches, &["bridge", "clean"])?,
            invocation,
        ),
        Some(Command::Scenarios(command)) => scenarios::scenarios(&command, invocation),
        Some(Command::Defects(command)) => {
            defects::defects(&command, &options_of(matches, &["defects", "hunt"])?, invocation)
        }
        Some(Command::Completions(args)) => shell::completions(&args),
        Some(Command::Man(args)) => shell::man(&args),
        Some(Command::KubernetesPod(args)) => kubernetes::pod::pod(&args, invocation),
    }
}

/// Parses the command line, runs the command, and reports errors on standard error.
pub fn main() -> ExitCode {
    cluster::forget_files();
    input::disk::forget();
    let _ledger = faultline_record::writer::ledger::open();
    let (cli, mut invocation, matches) = parse();
    logging::init();
    let carried_out = std::panic::catch_unwind(AssertUnwindSafe(|| {
        invocation.jars = KafkaJars::find(&invocation)?;
        execute(cli, &invocation, &matches)
    }));
    let exit = match carried_out {
        Ok(Ok(exit)) => exit,
        Ok(Err(failure)) => failure.report(),
        Err(_panic) => {
            output::print_stderr(
                "internal error: this is a bug in Faultline; please report it with the message above and the \
                 command line",
            );
            Exit::Internal
        }
    };
    let exit = invocation.jars.check_patches(exit, invocation.typed.subcommand());
    exit.with_output_errors(output::lost().map(|error| Failure::Input(format!("standard output: {error}")))).into()
}
