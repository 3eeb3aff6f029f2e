//! `sim scenarios`: lists, prints and validates scenarios.

use std::io::Write;
use std::path::PathBuf;

use clap::{Args, Subcommand};
use faultline_import::Import;
use faultline_report::text;
use faultline_scenario::census;

use super::import::{self, ImportArgs};
use crate::options::args::Format;
use crate::options::cluster::ClusterArgs;
use crate::options::invocation::Invocation;
use crate::options::set::SetArgs;
use crate::{Exit, Failure, input, output};

/// Subcommands of `sim scenarios`.
#[derive(Debug, Subcommand)]
pub enum ScenariosCommand {
    /// List the built-in scenarios with a summary of each.
    List,
    /// Print a scenario as a file that you can edit and run.
    Show {
        /// Name of the scenario.
        name: String,
        /// Settings to override.
        #[command(flatten)]
        set: SetArgs,
    },
    /// List the keys of `--set` and `--vary`, with their effective values in a scenario or in your own cluster.
    Settings(Box<SettingsArgs>),
    /// Print the JSON Schema of scenario files, for completion and validation in editors.
    Schema,
    /// The same as `sim import`.
    Import(Box<ImportArgs>),
    /// Validate scenario files. For a single file, also print a summary.
    Check {
        /// Scenario files.
        #[arg(required = true, value_name = "FILE")]
        files: Vec<PathBuf>,
    },
}

/// Arguments of `sim scenarios settings`.
#[derive(Debug, Args)]
pub struct SettingsArgs {
    /// A built-in scenario or a scenario file. Default: `stretch-cluster`.
    pub scenario: Option<String>,
    /// Configuration files of the user's own cluster.
    #[command(flatten)]
    pub cluster: ClusterArgs,
}

/// Lists, prints or checks scenarios.
///
/// # Errors
/// There is no such scenario, the file is bad, or the output cannot be written.
pub(crate) fn scenarios(command: &ScenariosCommand, invocation: &Invocation) -> Result<Exit, Failure> {
    let mut out = output::stdout();
    match command {
        ScenariosCommand::List => {
            let entries = || faultline_scenario::library::list().iter().chain(faultline_scenario::library::defects());
            let mut out = output::report(Format::Text);
            let width = entries().map(|entry| entry.name.len()).max().unwrap_or(0);
            for entry in entries() {
                let scenario = entry.scenario().map_err(|errors| input::list(&errors))?;
                writeln!(out, "{:<width$}  {}", scenario.name, first_sentence(&scenario.description))?;
            }
        }
        ScenariosCommand::Show { name, set } => {
            let Import { scenario, mut censuses, .. } = input::with_census(name)?;
            let scenario = set.apply_with(scenario, &mut censuses, invocation)?;
            write!(out, "{}{}", scenario.to_yaml(), census::to_yaml(&censuses, &scenario))?;
        }
        ScenariosCommand::Settings(args) => {
            let chosen = args.cluster.choose(args.scenario.as_deref(), "stretch-cluster", invocation)?;
            chosen.remarks.iter().for_each(output::print_stderr);
            chosen.scenario.setting_values().iter().try_for_each(|(key, value)| writeln!(out, "{key}={value}"))?;
        }
        ScenariosCommand::Schema => writeln!(out, "{:#}", faultline_scenario::schema::schema())?,
        ScenariosCommand::Import(args) => return import::import(args, invocation),
        ScenariosCommand::Check { files } => return check(files, &mut out),
    }
    Ok(Exit::Clean)
}

/// Validates all files, continuing after errors.
fn check(files: &[PathBuf], out: &mut impl Write) -> Result<Exit, Failure> {
    let mut wrong = Vec::new();
    for file in files {
        match input::scenario_file(file) {
            Ok(scenario) => {
                if files.len() == 1 {
                    let schedule = faultline_scenario::schedule::Schedule::draw(&scenario, 0);
                    write!(out, "{}", text::header(&scenario, 0.into(), &schedule))?;
                }
                writeln!(out, "{}: a valid scenario", file.display())?;
            }
            Err(Failure::Input(errors)) => wrong.push(errors),
            Err(other) => return Err(other),
        }
    }
    if wrong.is_empty() { Ok(Exit::Clean) } else { Err(Failure::Input(wrong.join("\n"))) }
}

/// Returns the first sentence, on one line.
fn first_sentence(text: &str) -> String {
    let line = text.split_whitespace().collect::<Vec<_>>().join(" ");
    line.find(". ").map_or(line.as_str(), |end| &line[..=end]).to_owned()
}
