//! `sim completions` and `sim man`: what a shell and `man` know of the commands.

use std::path::PathBuf;

use clap::{Args, CommandFactory};
use clap_complete::Shell;

use super::args::Cli;
use super::{Exit, Failure, output};

/// `sim completions`.
#[derive(Debug, Args)]
pub struct CompletionsArgs {
    /// The shell.
    pub shell: Shell,
    /// The name that the program is called by.
    #[arg(long, default_value = "sim")]
    pub name: String,
}

/// `sim man`.
#[derive(Debug, Args)]
pub struct ManArgs {
    /// Where the pages go, one for each command. The folder is made if it is not there.
    #[arg(value_name = "FOLDER")]
    pub folder: PathBuf,
}

/// Prints the script by which a shell completes commands, flags and their values.
///
/// # Errors
/// The name cannot be that of a command.
pub(super) fn completions(args: &CompletionsArgs) -> Result<Exit, Failure> {
    // It becomes part of a script, where anything else would be run.
    let is_plain = |c: char| c.is_ascii_alphanumeric() || "-_.".contains(c);
    if args.name.is_empty()
        || !args.name.starts_with(|c: char| c.is_ascii_alphanumeric())
        || !args.name.chars().all(is_plain)
    {
        return Err(Failure::Input(format!("--name {}: expected letters, digits, `-`, `_` and `.`", args.name)));
    }
    clap_complete::generate(args.shell, &mut Cli::command(), &args.name, &mut output::stdout());
    Ok(Exit::Clean)
}

/// Writes the manual pages.
///
/// # Errors
/// The folder cannot be written to.
pub(super) fn man(args: &ManArgs) -> Result<Exit, Failure> {
    let bad = |error: std::io::Error| Failure::Input(format!("{}: {error}", args.folder.display()));
    std::fs::create_dir_all(&args.folder).map_err(bad)?;
    clap_mangen::generate_to(Cli::command(), &args.folder).map_err(bad)?;
    Ok(Exit::Clean)
}
