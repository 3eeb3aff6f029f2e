//! The top-level help.

use clap::CommandFactory;
use sim::cli::args::Cli;

use super::{sim, test_dir, text};

fn help(flag: &str) -> String {
    let output = sim(test_dir().path(), &[flag]);
    assert_eq!(output.status.code(), Some(0));
    text(&output)
}

#[test]
fn short_help_fits_on_one_screen() {
    let short = help("-h");
    assert!(short.lines().count() < 24, "the shell's prompt needs the last line:\n{short}");
    for line in short.lines().chain(help("--help").lines()) {
        assert!(line.chars().count() <= 80, "wider than 80 columns: {line}");
    }
}

#[test]
fn every_visible_command_is_in_exactly_one_group() {
    let long = help("--help");
    let short = help("-h");
    for command in Cli::command().get_subcommands() {
        let name = command.get_name();
        let is_visible = !command.is_hide_set();
        let rows = long.lines().filter(|line| line.starts_with(&format!("  {name} ")));
        assert_eq!(rows.count(), usize::from(is_visible), "`{name}` in the groups of sim/cli/src/help.rs");
        assert_eq!(short.split([' ', ',', '\n']).any(|word| word == name), is_visible, "`{name}` in:\n{short}");
    }
}
