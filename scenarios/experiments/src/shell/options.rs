//! What a script is given: its arguments, and lines that it reads.

use faultline_shell::lex::Part;
use faultline_shell::parse::{Node, Simple};

use super::command::behind;
use super::{Done, Shell};

impl Shell {
    /// Whether a loop looks for arguments that nobody has given: it then has nothing to do, and defaults stay.
    pub(super) fn lacks_arguments(&self, condition: &[Node]) -> bool {
        !self.variables.called && condition.iter().any(asks_for_arguments)
    }

    /// `getopts ab: name`: whether there is another option, which is set then. `None` for other conditions.
    pub(super) fn next_option(&mut self, condition: &[Node]) -> Option<bool> {
        let [Node::Pipeline(commands)] = condition else { return None };
        let [Simple { words, .. }] = &commands[..] else { return None };
        let words = self.words(words);
        let [command, letters, name] = &words[..] else { return None };
        if command != "getopts" {
            return None;
        }
        let at: usize = self.variables.get("OPTIND").and_then(|text| text.parse().ok()).unwrap_or(1).max(1);
        let arguments = &self.variables.arguments;
        let option = arguments.get(at - 1).and_then(|word| word.strip_prefix('-')).filter(|word| *word != "-");
        let Some(letter) = option.and_then(|word| word.chars().next()) else { return Some(false) };
        let inline = option.map_or("", |word| &word[letter.len_utf8()..]).to_owned();
        let behind = letters.trim_start_matches(':').split_once(letter).map(|(_, behind)| behind);
        let (value, next) = match (behind.is_some_and(|behind| behind.starts_with(':')), inline.is_empty()) {
            (true, true) => (arguments.get(at).cloned().unwrap_or_default(), at + 2),
            (true, false) => (inline, at + 1),
            (false, _) => (String::new(), at + 1),
        };
        let found = if behind.is_some() { letter.to_string() } else { "?".to_owned() };
        for (name, value) in [(name.as_str(), found), ("OPTARG", value), ("OPTIND", next.to_string())] {
            self.variables.set(name, value);
        }
        Some(true)
    }

    /// `read -a NAMES <<< "$TEXT"`, `mapfile -t NAMES < <(command)`. What comes from a keyboard or a pipe stays unknown.
    pub(super) fn read(&mut self, command: &str, words: &[String]) -> Done {
        let Some(text) = behind(words, "<<<") else { return Done::Aside };
        let mut names: Vec<&str> = Vec::new();
        let mut is_list = command != "read";
        let mut words = words.iter().take_while(|word| *word != "<<<");
        while let Some(word) = words.next() {
            match word.as_str() {
                "-p" | "-t" | "-n" | "-N" | "-d" | "-u" if command == "read" => drop(words.next()),
                flag if flag.starts_with('-') => is_list |= command == "read" && flag.ends_with('a'),
                name => names.push(name),
            }
        }
        let marks = self.variables.get("IFS").filter(|marks| !marks.is_empty()).unwrap_or_else(|| " \t\n".to_owned());
        let is_known = !text.contains('$');
        let mut pieces = text.split(|c| is_known && marks.contains(c)).filter(|piece| !piece.is_empty());
        if is_list {
            let all = pieces.collect::<Vec<_>>().join(" ");
            names.first().into_iter().for_each(|name| self.variables.set(name, all.clone()));
        } else if let Some((last, first)) = names.split_last() {
            first.iter().for_each(|name| self.variables.set(name, pieces.next().unwrap_or_default().to_owned()));
            self.variables.set(last, pieces.collect::<Vec<_>>().join(" "));
        }
        Done::Aside
    }
}

/// Whether a word is all of the arguments.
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
