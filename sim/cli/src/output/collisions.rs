//! Tells the writer's [`ledger`] which files a command will write.

use std::path::{Path, PathBuf};

use clap::{ArgMatches, Command};
use faultline_record::writer::ledger::{self, Collision};

use crate::Failure;
use crate::input::own_output::{self, CAMPAIGN_FILES};

/// Ids of the options that name an output. `sim/tests/cli/outputs.rs` fails for a path option that it does not know.
const OUTPUTS: [&str; 10] =
    ["addresses", "history", "journal", "json", "junit", "out", "output", "page", "record", "result"];

impl From<Collision> for Failure {
    fn from(collision: Collision) -> Self {
        Self::Input(collision.to_string())
    }
}

/// Declares the outputs on a command line.
///
/// # Errors
/// Two of them are one file, or one has been read already.
pub(crate) fn declare_outputs(command: &Command, matches: &ArgMatches) -> Result<(), Failure> {
    if let Some((name, matches)) = matches.subcommand() {
        return declare_outputs(command.find_subcommand(name).expect("clap has matched it"), matches);
    }

    let is_campaign = matches!(command.get_name(), "fuzz" | "survey" | "merge");
    for option in command.get_arguments() {
        let id = option.get_id().as_str();
        let Ok(Some(paths)) = matches.try_get_many::<PathBuf>(id) else { continue };
        for path in paths {
            match id {
                "out" if is_campaign => {
                    for name in CAMPAIGN_FILES {
                        ledger::add_output("the campaign's", &path.join(name))?;
                    }
                }
                "directories" if is_campaign => add_shard(path, matches)?,
                "plan_dir" => own_output::set_plan_directory(Some(path)),
                // `sim shrink` keeps a copy of the file that it replaces.
                "out" if command.get_name() == "shrink" && is_shrunk_file(path, matches) => {}
                // `sim bridge check` takes its history as an operand.
                _ if OUTPUTS.contains(&id) && !option.is_positional() => {
                    crate::options::project::refuse_as_output(path)?;
                    ledger::add_output(&format!("--{}", option.get_long().unwrap_or(id)), path)?;
                }
                _ => {}
            }
        }
    }
    Ok(())
}

fn is_shrunk_file(path: &Path, matches: &ArgMatches) -> bool {
    matches.get_one::<PathBuf>("file").is_some_and(|file| ledger::is_same_file(file, path))
}

/// Records the files that `sim merge` reads from a shard.
fn add_shard(directory: &Path, matches: &ArgMatches) -> Result<(), Failure> {
    // The merge has errors of its own for a shard that is missing, or that is also its output.
    let out = matches.get_one::<PathBuf>("out").and_then(|out| out.canonicalize().ok());
    if directory.canonicalize().ok() == out {
        return Ok(());
    }
    for name in CAMPAIGN_FILES {
        ledger::note_input(&directory.join(name));
    }
    for replay in directory.join("failures").read_dir().into_iter().flatten().flatten() {
        ledger::note_input(&replay.path());
    }
    Ok(ledger::check()?)
}
