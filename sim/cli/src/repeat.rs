//! What to type to get a run again.

use clap::parser::ValueSource;
use clap::{Args, Command, CommandFactory};
use faultline_report::report::command::command;

use super::args::{Cli, RunFlags};
use super::gate::GateArgs;
use super::input::STANDARD_INPUT;
use super::tell::OutputFlags;

/// The options of `T` that were typed for this command, all but those named. An option that comes to be later is among them
/// without being listed anywhere.
pub(super) fn options<T: Args>(all_but: &[&str]) -> Vec<String> {
    // What was typed was understood once already: that is how this command began.
    let Ok(typed) = Cli::command().try_get_matches_from(std::env::args_os()) else { return Vec::new() };
    let typed = typed.subcommand().map_or(&typed, |(_, typed)| typed);
    let mut words = Vec::new();
    for option in T::augment_args(Command::new("")).get_arguments() {
        let id = option.get_id().as_str();
        let is_typed = || typed.try_contains_id(id).is_ok() && typed.value_source(id) == Some(ValueSource::CommandLine);
        let Some(long) = option.get_long().filter(|_| !all_but.contains(&id) && is_typed()) else { continue };
        if !option.get_action().takes_values() {
            words.push(format!("--{long}"));
            continue;
        }
        for value in typed.get_raw(id).into_iter().flatten() {
            words.extend([format!("--{long}"), value.to_string_lossy().into_owned()]);
        }
    }
    words
}

/// A command that gives a run again, but for its seeds.
#[derive(Debug)]
pub(super) struct Again(Vec<String>);

impl Again {
    /// These words after the program's name.
    pub(super) fn new(words: Vec<String>) -> Self {
        Self(words)
    }

    /// `sim run` with the words that chose the scenario, and the options that made the run what it was. How it is told makes no other run
    /// of it.
    pub(super) fn run(chosen: &[String]) -> Self {
        let told = OutputFlags::augment_args(Command::new(""));
        let told = told.get_arguments().map(|option| option.get_id().as_str());
        let all_but: Vec<_> =
            told.chain(["seed", "start_up_seed", "record", "journal", "result", "check_determinism"]).collect();
        Self([&["run".to_owned()], chosen, &options::<RunFlags>(&all_but)].concat())
    }

    /// `sim report` of the same run.
    pub(super) fn page(&self) -> Self {
        self.as_command("report")
    }

    /// `sim explain` of the same run.
    pub(super) fn explain(&self) -> Self {
        let Self(mut words) = self.as_command("explain");
        words.retain(|word| word != "--keep-going");
        Self(words)
    }

    /// The same run given to another command, without the gates, which only `sim run` takes.
    fn as_command(&self, name: &str) -> Self {
        let gates = GateArgs::augment_args(Command::new(""));
        let is_gate = |word: &str| gates.get_arguments().any(|option| word.strip_prefix("--") == option.get_long());
        let mut words = vec![name.to_owned()];
        let mut rest = self.0[1..].iter();
        while let Some(word) = rest.next() {
            match is_gate(word) {
                true => _ = rest.next(),
                false => words.push(word.clone()),
            }
        }
        Self(words)
    }

    /// The command with the flags that give the seeds.
    pub(super) fn with(&self, seeds: &str) -> String {
        format!("{} {seeds}{}", command(&self.0), source(&self.0))
    }
}

/// The same run of a scenario that a command prints: `words` are what makes this program print it.
pub(super) fn piped(words: &[String], seed: u64) -> String {
    let run = ["run", STANDARD_INPUT, "--keep-going", "--seed", &seed.to_string()].map(str::to_owned);
    format!("{} | {}{}", command(words), command(&run), source(words))
}

/// What a shell passes over and a person has to know: a scenario that was piped in is in no file.
fn source(words: &[String]) -> &'static str {
    let is_piped = words.iter().any(|word| word == STANDARD_INPUT);
    if is_piped { " # with the same scenario on standard input" } else { "" }
}
