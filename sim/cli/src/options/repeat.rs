//! Builds the command lines that repeat a run.

use clap::{Args, Command};
use faultline_audit::policy::Policy;
use faultline_report::text::command::{command, quoted};
use serde::{Deserialize, Serialize};

use super::args::RunFlags;
use super::gate::{ALLOW, DENY, GateArgs, MAX_MIRROR_LAG, MAX_OUTAGE_OUTSIDE};
use super::invocation::Invocation;
use crate::commands::run::print::OutputFlags;
use crate::input::STANDARD_INPUT;
use crate::output::kafka_log;

/// Returns the ids of the options of `T`.
pub(crate) fn ids<T: Args>() -> Vec<String> {
    T::augment_args(Command::new("")).get_arguments().map(|option| option.get_id().to_string()).collect()
}

/// A command that repeats a run, without its seed flags.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub(crate) struct RepeatCommand(Vec<String>);

impl RepeatCommand {
    /// Creates a command from the arguments after the program name.
    pub(crate) fn new(words: Vec<String>) -> Self {
        Self(words)
    }

    /// Returns `sim run` with the arguments that chose the scenario and the options that affect the run. Output options
    /// are dropped.
    pub(crate) fn run(chosen: &[String], invocation: &Invocation) -> Self {
        let output_flags = OutputFlags::augment_args(Command::new(""));
        let output_flags = output_flags.get_arguments().map(|option| option.get_id().as_str());
        let of_one_call = ["seed", "start_up_seed", "record", "journal", "result", "check_determinism"];
        let all_but: Vec<_> = output_flags.chain(of_one_call).chain([kafka_log::DIRECTORY, kafka_log::LEVEL]).collect();
        Self([&["run".to_owned()], chosen, &invocation.typed.options::<RunFlags>(&all_but)].concat())
    }

    /// Returns `sim report` for the same run.
    pub(crate) fn page(&self) -> Self {
        self.under_same_gates("report")
    }

    /// Returns `sim explain` for the same run.
    pub(crate) fn explain(&self) -> Self {
        self.under_same_gates("explain").without("--keep-going")
    }

    /// Returns a subcommand that examines the run. It takes every gate but the old flag for known bugs.
    fn under_same_gates(&self, name: &str) -> Self {
        let words = self.0.iter().skip(1).filter(|word| !word.starts_with("--allow-known-bugs"));
        Self([name.to_owned()].into_iter().chain(words.cloned()).collect())
    }

    /// Appends words.
    pub(crate) fn extend(&mut self, words: Vec<String>) {
        self.0.extend(words);
    }

    /// Returns the words of `sim`, and those from the `--` before a service's command on.
    fn split_service(&self) -> (&[String], &[String]) {
        self.0.split_at(self.0.iter().position(|word| word == "--").unwrap_or(self.0.len()))
    }

    /// Removes a flag that takes no value.
    pub(crate) fn without(mut self, flag: &str) -> Self {
        self.0.retain(|word| word != flag);
        self
    }

    /// Removes an option that has this value.
    pub(crate) fn remove(&mut self, option: &[&str; 2]) {
        if let Some(start) = self.0.windows(2).position(|words| words == option) {
            self.0.drain(start..start + 2);
        }
    }

    /// Returns each option with its values, in an order that does not depend on the build. The repetitions of an option
    /// keep their order, since the last may win.
    pub(crate) fn sorted_options(&self) -> Vec<Vec<String>> {
        let mut options: Vec<_> = self.0.chunk_by(|_, next| !next.starts_with("--")).map(<[_]>::to_vec).collect();
        options.sort_by(|one, other| one[0].cmp(&other[0]));
        options
    }

    /// Returns another subcommand for the same run, without the CI gates.
    pub(crate) fn as_command(&self, name: &str) -> Self {
        let (words, _) = self.split_gates();
        Self([name.to_owned()].into_iter().chain(words.into_iter().skip(1)).collect())
    }

    /// Returns the CI gates with their values.
    pub(crate) fn gates(&self) -> Vec<String> {
        self.split_gates().1
    }

    /// Replaces the CI gates.
    pub(crate) fn set_gates(&mut self, gates: Vec<String>) {
        self.0 = [&self.split_gates().0, &gates, self.split_service().1].concat();
    }

    /// Returns the words of `sim` that do not belong to a CI gate, and those that do.
    fn split_gates(&self) -> (Vec<String>, Vec<String>) {
        let options = GateArgs::augment_args(Command::new(""));
        let gate = |word: &str| {
            let long = word.strip_prefix("--")?.split('=').next();
            options.get_arguments().find(|option| option.get_long() == long)
        };
        let mut others = Vec::new();
        let mut gates = Vec::new();
        let mut rest = self.split_service().0.iter().cloned();
        while let Some(word) = rest.next() {
            match gate(&word) {
                Some(option) if option.is_require_equals_set() => gates.push(word),
                Some(option) => {
                    let value = rest.next().unwrap_or_default();
                    // Such a finding is part of the scenario.
                    let policy = match option.get_id().as_str() {
                        ALLOW => Policy::new(vec![value.clone()], Vec::new()),
                        DENY => Policy::new(Vec::new(), vec![value.clone()]),
                        _ => Policy::default(),
                    };
                    let changes_scenario = policy.changes_scenario()
                        || [MAX_MIRROR_LAG, MAX_OUTAGE_OUTSIDE].contains(&option.get_id().as_str());
                    if changes_scenario { &mut others } else { &mut gates }.extend([word, value]);
                }
                None => others.push(word),
            }
        }
        (others, gates)
    }

    /// Formats `sim run --check-determinism` for the same run, with the given seed flags.
    pub(crate) fn with_determinism_check(&self, seeds: &str) -> String {
        self.as_command("run").without("--keep-going").with(&format!("{seeds} --check-determinism"))
    }

    /// Formats the command with the given seed flags.
    pub(crate) fn with(&self, seeds: &str) -> String {
        let (own, service) = self.split_service();
        let service = if service.is_empty() { String::new() } else { format!(" {}", quoted(service)) };
        format!("{} {seeds}{service}{}", command(own), source(own))
    }
}

/// Returns a pipeline that runs the scenario printed by `sim WORDS`.
pub(crate) fn piped(words: &[String], seed: u64) -> String {
    let run = ["run", STANDARD_INPUT, "--keep-going", "-v", "--seed", &seed.to_string()].map(str::to_owned);
    format!("{} | {}{}", command(words), command(&run), source(words))
}

/// If the scenario came from standard input, returns a shell comment that says so.
fn source(words: &[String]) -> &'static str {
    let is_piped = words.iter().any(|word| word == STANDARD_INPUT);
    if is_piped { " # with the same scenario on standard input" } else { "" }
}
