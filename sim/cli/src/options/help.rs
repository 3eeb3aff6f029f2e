//! The top-level help, which groups the commands by task. clap itself can only list them under one heading.

use clap::Command;
use faultline_report::text::command::name;

/// Width of the help in columns.
const WIDTH: usize = 80;

/// Commands that serve one task.
struct Group {
    heading: &'static str,
    names: &'static [&'static str],
}

/// The commands that most users need. `-h` shows only these.
const MAIN: Group =
    Group { heading: "Start here", names: &["run", "audit", "fuzz", "shrink", "explain", "replay", "bridge", "serve"] };

const OTHERS: &[Group] = &[
    Group { heading: "Read and write files", names: &["import", "export"] },
    Group { heading: "Debug a run", names: &["report", "findings", "diff", "odds"] },
    Group { heading: "Run many seeds", names: &["survey", "compare", "outcomes", "dr", "merge"] },
    Group { heading: "Explore the models", names: &["scenarios", "defects", "fidelity"] },
    Group { heading: "Set up your shell", names: &["completions", "man"] },
];

impl Group {
    fn commands<'a>(&self, root: &'a Command) -> impl Iterator<Item = &'a Command> {
        self.names.iter().filter_map(|name| root.find_subcommand(name)).filter(|command| !command.is_hide_set())
    }

    /// Formats the group as a section with a line for each command.
    fn section(&self, root: &Command) -> String {
        let header = root.get_styles().get_header();
        let literal = root.get_styles().get_literal();
        let mut text = format!("{header}{}:{header:#}\n", self.heading);
        for command in self.commands(root) {
            let about = command.get_about().map(ToString::to_string).unwrap_or_default();
            text += &format!("  {literal}{:<12}{literal:#} {about}\n", command.get_name());
        }
        text + "\n"
    }
}

/// Replaces the lists of commands and options in the help of `root` with the groups. Man pages and completions are
/// generated without this change, because they have their own layout.
pub(crate) fn grouped(root: Command) -> Command {
    let sim = name();
    let main = MAIN.section(&root);
    let sections: String = OTHERS.iter().map(|group| group.section(&root)).collect();
    let options = format!("`{sim} COMMAND --help` lists a command's options.");
    let long_about = root.get_long_about().map(ToString::to_string).unwrap_or_default();
    root.help_template("{about}\n\n{usage-heading} {usage}{after-help}")
        .long_about(textwrap::fill(&long_about, WIDTH))
        .after_help(format!("{main}`{sim} COMMAND -h` has examples, and `{sim} --help` all commands."))
        .after_long_help(format!("{main}{sections}{options}\n`{sim} --version` prints the build."))
}
