//! The input of a script: its arguments, and the lines that it reads.

use faultline_shell::builtin;
use faultline_shell::lex::Part;
use faultline_shell::parse::{Node, Simple};

use super::{Done, Shell};

impl Shell {
    /// Returns whether a loop parses arguments that were not given. Such a loop is skipped, so defaults stay in effect.
    pub(super) fn lacks_arguments(&self, condition: &[Node]) -> bool {
        self.state.arguments.is_none() && condition.iter().any(asks_for_arguments)
    }

    /// Handles `read -a NAMES <<< "$TEXT"` and `mapfile -t NAMES < <(command)`.
    ///
    /// `read` from any other input keeps the current values, as if the user accepted the defaults.
    pub(super) fn read(&mut self, command: &str, words: &[String]) -> Done {
        if let Some(at) = words.iter().position(|word| word == "<<<") {
            builtin::read(self, command, &words[..at], words.get(at + 1).map(String::as_str));
        } else if command != "read" {
            builtin::read(self, command, words, None);
        }
        Done::Aside
    }
}

/// Returns whether a word contains `$@` or `$*`.
pub(super) fn is_all_arguments(word: &[Part]) -> bool {
    let is_it = |part: &Part| matches!(part, Part::Variable { name, .. } if matches!(name.as_str(), "@" | "*"));
    word.iter().any(is_it)
}

fn asks_for_arguments(node: &Node) -> bool {
    let is_argument = |part: &Part| matches!(part, Part::Variable { name, .. } if matches!(name.as_str(), "#" | "1"));
    let is_getopts = |words: &[Vec<Part>]| matches!(words.first().map(Vec::as_slice), Some([Part::Text(text, _)]) if text == "getopts");
    match node {
        Node::Pipeline(commands) => commands.iter().any(|Simple { words, .. }| {
            is_getopts(words) || words.iter().any(|word| word.iter().any(is_argument) || is_all_arguments(word))
        }),
        Node::Then { first, second, .. } => asks_for_arguments(first) || asks_for_arguments(second),
        _ => false,
    }
}
