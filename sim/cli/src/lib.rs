//! The command line: [`args`] is what was typed, [`plan`] what it means; each command has its file.

mod advice;
pub mod args;
pub mod audit;
pub mod bridge;
mod campaign;
pub mod changes;
mod chart;
pub mod cluster;
pub mod compare;
pub mod cut;
pub mod defects;
pub mod diff;
mod doctor;
pub mod dr;
pub mod experiment;
pub mod explain;
pub mod export;
pub mod fidelity;
mod fuzz;
pub mod gate;
pub mod hunt;
pub mod import;
mod input;
mod journal;
mod laws;
pub mod odds;
pub mod outcomes;
mod output;
mod paint;
mod plan;
mod recording;
mod repeat;
pub mod replay;
pub mod report;
mod run;
pub mod scenarios;
mod scripts;
pub mod set;
pub mod shell;
pub mod shrink;
mod sign_of_life;
mod signal;
mod stopwatch;
pub mod survey;
mod table;
mod tally;
pub mod tell;
mod travel;
mod wrap;

use std::process::ExitCode;

use clap::Parser;

use args::{Cli, Command, RunArgs};
use cluster::ClusterArgs;

/// How a command ends, as its exit status says.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Exit {
    /// All laws and expectations held.
    Clean = 0,
    /// A law or an expectation was broken.
    Broken = 1,
    /// The input was bad.
    BadInput = 2,
    /// A fault of ours, or a run that is not what it was: one that does not repeat itself, or a recorded one on other models.
    Internal = 3,
    /// Ended early: 130 after Ctrl-C, 143 after SIGTERM, as shells count signals.
    Interrupted = 130,
}

impl Exit {
    /// Reports what could not be written beside a verdict. It decides the exit status only where all is well otherwise: a
    /// broken law is told whatever else fails.
    fn despite(self, failures: impl IntoIterator<Item = Failure>) -> Self {
        failures.into_iter().fold(self, |exit, failure| {
            let otherwise = failure.tell();
            if exit == Self::Clean { otherwise } else { exit }
        })
    }
}

impl From<Exit> for ExitCode {
    fn from(exit: Exit) -> Self {
        Self::from(if exit == Exit::Interrupted { signal::status() } else { exit as u8 })
    }
}

/// Why a command could not be carried out.
#[derive(Debug)]
pub enum Failure {
    /// The input was bad; the text says what, where, and what would be valid.
    Input(String),
    /// The output could not be written, or something else went wrong that is not the user's fault.
    Internal(anyhow::Error),
}

impl Failure {
    /// Says on standard error what went wrong, and gives the exit status.
    fn tell(&self) -> Exit {
        match self {
            Self::Input(what) => {
                output::say(what);
                Exit::BadInput
            }
            Self::Internal(error) => {
                output::say(format_args!("internal error: {error:#}"));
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

/// Parses the command line, carries it out, reports failures on standard error.
pub fn main() -> ExitCode {
    let cli = Cli::parse();
    let carried_out = std::panic::catch_unwind(|| match cli.command {
        None => {
            let mut cluster = ClusterArgs::default();
            cluster.onto.set = cli.set.set;
            run::run(&RunArgs { scenario: None, cluster, flags: cli.run })
        }
        Some(Command::Run(args)) => run::run(&args),
        Some(Command::Audit(args)) => audit::audit(&args),
        Some(Command::Replay(args)) => replay::replay(&args),
        Some(Command::Report(args)) => report::report(&args),
        Some(Command::Explain(args)) => explain::explain(&args),
        Some(Command::Compare(args)) => compare::compare(&args),
        Some(Command::Diff(args)) => diff::diff(&args),
        Some(Command::Odds(args)) => odds::odds(&args),
        Some(Command::Shrink(args)) => shrink::shrink(&args),
        Some(Command::Fuzz(args)) => fuzz::fuzz(&args),
        Some(Command::Survey(args)) => survey::survey(&args),
        Some(Command::Outcomes(args)) => outcomes::outcomes(&args),
        Some(Command::Dr(args)) => dr::dr(&args),
        Some(Command::Fidelity(args)) => fidelity::fidelity(&args),
        Some(Command::Import(args)) => import::import(&args),
        Some(Command::Export(args)) => export::export(&args),
        Some(Command::Laws(args)) => laws::laws(&args),
        Some(Command::Bridge(command)) => bridge::bridge(&command),
        Some(Command::Scenarios(command)) => scenarios::scenarios(&command),
        Some(Command::Defects(command)) => defects::defects(&command),
        Some(Command::Completions(args)) => shell::completions(&args),
        Some(Command::Man(args)) => shell::man(&args),
    });
    let exit = match carried_out {
        Ok(Ok(exit)) => exit,
        Ok(Err(failure)) => failure.tell(),
        Err(_panic) => {
            output::say(
                "internal error: this is a defect of Faultline; the message above and the command line repeat it",
            );
            Exit::Internal
        }
    };
    exit.despite(output::lost().map(|error| Failure::Input(format!("standard output: {error}")))).into()
}
