//! Builds the command that repeats the current one with all unread parts of its input settled.

use faultline_audit::settle::Settlement;
use faultline_import::escape_controls;
use faultline_report::text::command::command;

use super::cluster::ClusterArgs;
use super::invocation::Invocation;
use crate::input::STANDARD_INPUT;

/// Returns that command, or `None` if no option settles anything. `scenario` is the positional argument.
pub(crate) fn command_for(
    settlement: &Settlement,
    scenario: Option<&str>,
    cluster: &ClusterArgs,
    invocation: &Invocation,
) -> Option<String> {
    let mut options = settlement.options(!cluster.cluster.is_empty() && cluster.has_files(invocation))?;
    let typed = &invocation.typed;

    // These take one value, so the new one must replace the typed one.
    let is_replaced = |id: &&str| options.flags.iter().any(|(flag, _)| flag[2..] == id.replace('_', "-"));
    let mut dropped = Vec::from_iter(["brokers", "sites", "kafka_version"].into_iter().filter(is_replaced));
    // A campaign's directory would refuse the changed cluster.
    if typed.subcommand() == "fuzz" && typed.has("out") {
        dropped.push("out");
        options.notes.push("--out needs a new directory".to_owned());
    }

    let mut words = Vec::from_iter([typed.subcommand()].into_iter().chain(scenario).map(str::to_owned));
    words.extend(typed.all_options(&dropped));
    words.extend(options.flags.into_iter().flat_map(|(flag, value)| [flag.to_owned(), value]));
    if words.iter().any(|word| word == STANDARD_INPUT) {
        options.notes.push("give it the same standard input".to_owned());
    }

    // A line break in a file's name would end the comment.
    let notes = escape_controls(&options.notes.join("; ")).into_owned();
    Some(if notes.is_empty() { command(words) } else { format!("{} # {notes}", command(words)) })
}
