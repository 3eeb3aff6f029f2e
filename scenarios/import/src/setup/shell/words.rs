//! Variables and what words come to. What nobody knows becomes a placeholder, `${NAME}`.

use faultline_shell::lex::{self, Kind, Part};

use super::Shell;
use crate::jinja;
use crate::setup::Text;
use crate::setup::pattern::{Dialect, Pattern};

/// Longest value, and most elements of a list.
const MAX_LENGTH: usize = 20_000;
pub(super) const MAX_ELEMENTS: usize = 256;
/// Longest sum, and longest text within `${...}`: both may hold further ones.
const MAX_INNER: usize = 300;

/// A placeholder, without signs that would mean something to `sed` or in a list.
pub(crate) fn open(name: &str) -> String {
    let name: String = name.chars().filter(|c| is_of_name(*c)).take(40).collect();
    let start = if name.starts_with(|c: char| c.is_ascii_alphabetic()) { "" } else { "ARGUMENT_" };
    format!("${{{start}{name}}}")
}

fn is_of_name(c: char) -> bool {
    c.is_ascii_alphanumeric() || c == '_'
}

/// A pattern of a shell as a regular expression.
fn regular(pattern: &str) -> String {
    let sign = |c: char| match c {
        '*' => ".*".to_owned(),
        '?' => ".".to_owned(),
        '.' | '+' | '(' | ')' | '|' | '{' | '$' => format!("\\{c}"),
        c => c.to_string(),
    };
    pattern.replace("[!", "[^").chars().map(sign).collect()
}

/// Whether a whole text fits a pattern of a shell.
pub(crate) fn fits(pattern: &str, text: &str) -> bool {
    Pattern::new(&format!("^{}$", regular(pattern)), Dialect::Extended).is_some_and(|pattern| pattern.is_in(text))
}

impl Shell<'_, '_> {
    pub(super) fn set(&mut self, name: &str, value: String) {
        self.variables.insert(name.to_owned(), vec![("0".to_owned(), value)]);
    }

    /// Returns the first `most` items, and reports if there are more.
    pub(super) fn capped<T>(&mut self, items: impl IntoIterator<Item = T>, most: usize) -> Vec<T> {
        let mut items: Vec<T> = items.into_iter().take(most + 1).collect();
        if items.len() > most {
            self.machines
                .limit(&self.origin, format_args!("only the first {most} elements of a list or loop are followed"));
            items.truncate(most);
        }
        items
    }

    /// The numbers from `first` to `last`.
    pub(super) fn sequence(&mut self, first: i64, last: i64) -> Vec<String> {
        self.capped((first..=last).map(|number| number.to_string()), MAX_ELEMENTS)
    }

    /// Expands `{1..3}` and `{a,b}`, once in a word.
    fn braces(&mut self, word: &str) -> Vec<String> {
        let mut several = || {
            let (at, _) = word.match_indices('{').find(|(at, _)| !word[..*at].ends_with('$'))?;
            let (inner, after) = word[at + 1..].split_once('}')?;
            let middles: Vec<String> = match inner.split_once("..") {
                Some((first, last)) => self.sequence(first.parse().ok()?, last.parse().ok()?),
                None => self.capped(inner.split(',').map(str::to_owned), MAX_ELEMENTS),
            };
            (inner.contains([',', '.']))
                .then(|| middles.iter().map(|middle| format!("{}{middle}{after}", &word[..at])).collect())
        };
        several().unwrap_or_else(|| vec![word.to_owned()])
    }

    pub(super) fn set_list(&mut self, name: &str, values: impl Iterator<Item = String>) {
        let numbered =
            self.capped(values, MAX_ELEMENTS).into_iter().enumerate().map(|(index, value)| (index.to_string(), value));
        self.variables.insert(name.to_owned(), numbered.collect());
    }

    /// Carries out a word such as `NAME=value`, `NAME+=(a b)` or `NAME[1]=a`; whether it is one.
    pub(super) fn assign(&mut self, word: &[Part]) -> bool {
        let Some(Part::Text(start, false)) = word.first() else { return false };
        let (name, rest) = start.split_at(start.find(|c| !is_of_name(c)).unwrap_or(start.len()));
        if name.is_empty() || !["=", "+=", "["].iter().any(|sign| rest.starts_with(sign)) {
            return false;
        }
        // Who adds to a variable that nobody has set begins with nothing.
        let adds_to =
            |part: &Part| matches!(part, Part::Variable { name: own, rest, .. } if own == name && rest.is_empty());
        if word.len() > 2 && word.iter().any(adds_to) {
            self.variables.entry(name.to_owned()).or_default();
        }
        let is_list = rest.ends_with('=') && word.get(1) == Some(&Part::Text(" ".to_owned(), true));
        let text = self.text(word);
        let Some((left, value)) = text.split_once('=') else { return false };
        let key = left.split_once('[').map(|(_, key)| key.trim_end_matches([']', '+']).to_owned());
        let mut list = if left == name { Vec::new() } else { self.variables.remove(name).unwrap_or_default() };
        if is_list {
            list.retain(|(_, value)| !value.is_empty());
            for element in value.split_whitespace().flat_map(|word| self.braces(word)) {
                let keyed = element.strip_prefix('[').and_then(|rest| rest.split_once("]="));
                list.push(keyed.map_or((list.len().to_string(), element.clone()), |(key, value)| {
                    (key.to_owned(), value.to_owned())
                }));
            }
        } else {
            let key = key.unwrap_or_else(|| "0".to_owned());
            let old = list.iter().position(|(own, _)| *own == key).map(|at| list.remove(at).1);
            let value = old.filter(|_| left.ends_with('+')).unwrap_or_default() + value;
            list.push((key, if value.len() > MAX_LENGTH { open(name) } else { value }));
        }
        let list = self.capped(list, MAX_ELEMENTS);
        self.variables.insert(name.to_owned(), list);
        true
    }

    /// A word as one text.
    pub(super) fn text(&mut self, word: &[Part]) -> String {
        let mut text = String::new();
        for part in word {
            text.push_str(&self.part(part));
            if text.len() > 10 * MAX_LENGTH {
                return open("long");
            }
        }
        text
    }

    fn part(&mut self, part: &Part) -> String {
        match part {
            Part::Text(text, _) => text.clone(),
            Part::Variable { name, rest, .. } => {
                self.value(name, rest).unwrap_or_else(|| open(&format!("{name}{rest}")))
            }
            Part::Command(command, _) => self.output(command),
            Part::Arithmetic(sum) => self.sum(sum),
        }
    }

    /// The words that a word becomes.
    pub(super) fn words(&mut self, word: &[Part]) -> Vec<String> {
        let is_split = |part: &Part| match part {
            Part::Variable { name, rest, quoted } => !quoted || name == "@" || rest.contains("[@]"),
            Part::Command(_, quoted) => !quoted,
            Part::Text(..) | Part::Arithmetic(_) => false,
        };
        if let ([Part::Variable { name, .. }] | [_, Part::Variable { name, .. }, _], Some(arguments)) =
            (word, &self.arguments)
            && name == "@"
        {
            return arguments.clone();
        }
        let mut words = vec![String::new()];
        for part in self.capped(word, MAX_ELEMENTS) {
            let text = self.part(part);
            let mut pieces = text.split(|c: char| c.is_whitespace() && is_split(part));
            words.last_mut().into_iter().for_each(|last| last.push_str(pieces.next().unwrap_or_default()));
            words.extend(pieces.map(str::to_owned));
        }
        words.retain(|text| !text.is_empty() || !word.iter().any(is_split));
        let has_braces = word.iter().any(|part| matches!(part, Part::Text(text, false) if text.contains('{')));
        if has_braces { words.iter().flat_map(|word| self.braces(word)).collect() } else { words }
    }

    /// A text with its variables and commands filled in, as in a here-document.
    pub(super) fn filled(&mut self, text: &str) -> String {
        let line = |shell: &mut Self, line: &str| {
            // Quotes are meant as such, but for those in a command.
            let quoted = if line.contains("$(") { line.to_owned() } else { line.replace('"', "\\\"") };
            match lex::tokens(&format!("\"{quoted}\""), 1).as_deref() {
                Ok([lex::Token { kind: Kind::Word(parts), .. }]) => shell.text(parts),
                _ => line.to_owned(),
            }
        };
        text.split('\n').map(|text| line(self, text)).collect::<Vec<_>>().join("\n")
    }

    /// What a command prints.
    fn output(&mut self, command: &str) -> String {
        let (mut printed, folder, origin) = (Text::default(), self.folder.clone(), self.origin.clone());
        self.script(command, &origin, &mut printed);
        (self.folder, self.leaves) = (folder, None);
        if printed.has_gap { open(command.split_whitespace().next().unwrap_or_default()) } else { printed.plain() }
    }

    fn list(&self, name: &str) -> Option<Vec<(String, String)>> {
        let one = |value: String| vec![("0".to_owned(), value)];
        match (name, name.parse::<usize>()) {
            ("0" | "BASH_SOURCE", _) => Some(one("./script".to_owned())),
            ("PWD", _) => Some(one(self.working_folder())),
            ("@" | "*", _) => Some(one(self.arguments.as_ref()?.join(" "))),
            (_, Ok(number)) => {
                Some(one(self.arguments.as_ref()?.get(number.checked_sub(1)?).cloned().unwrap_or_default()))
            }
            _ => self.variables.get(name).cloned(),
        }
    }

    pub(super) fn working_folder(&self) -> String {
        if self.folder.is_empty() { ".".to_owned() } else { self.folder.clone() }
    }

    /// What stands for `${name...}`, if anybody knows.
    fn value(&mut self, name: &str, rest: &str) -> Option<String> {
        // The lexer takes `#` and `?` behind a name for a part of it.
        let whole = Some(format!("{name}{rest}")).filter(|whole| whole.len() <= MAX_INNER)?;
        if whole == "#" {
            return Some(self.arguments.as_ref()?.len().to_string());
        }
        let (sign, whole) = whole.split_at(usize::from(whole.starts_with(['#', '!'])));
        let end = if whole.starts_with(['@', '*']) { 1 } else { whole.find(|c| !is_of_name(c)).unwrap_or(whole.len()) };
        let (name, rest) = whole.split_at(end);
        let (index, how) = rest.strip_prefix('[').and_then(|rest| rest.split_once(']')).unwrap_or(("0", rest));
        let list = self.list(name);
        let value = if matches!(index, "@" | "*") {
            let list = list.filter(|list| sign.is_empty() || !list.iter().any(|(_, value)| value.starts_with('$')))?;
            if sign == "#" {
                return Some(list.len().to_string());
            }
            Some(
                list.into_iter()
                    .map(|(key, value)| if sign == "!" { key } else { value })
                    .collect::<Vec<_>>()
                    .join(" "),
            )
        } else {
            let key = self.filled(index.trim_matches('"'));
            let number = if index == "0" || key.contains('$') { key.clone() } else { self.sum(&key) };
            let element = |list: Vec<(String, String)>| list.into_iter().find(|(own, _)| *own == key || *own == number);
            let value = list.filter(|_| !key.contains('$')).map(|list| element(list).unwrap_or_default().1);
            match sign {
                "#" => {
                    return value.filter(|value| !value.contains('$')).map(|value| value.chars().count().to_string());
                }
                "!" => self.list(&value?)?.pop().map(|(_, value)| value),
                _ => value,
            }
        };
        self.changed(name, value, how)
    }

    /// `${NAME:-default}`, `${NAME%,}`, `${NAME//a/b}` and their like.
    fn changed(&mut self, name: &str, value: Option<String>, how: &str) -> Option<String> {
        let operation = how.strip_prefix(':').unwrap_or(how);
        let mut rest = operation.chars();
        let (sign, word) = (rest.next(), rest.as_str());
        let is_given = value.as_ref().is_some_and(|value| !value.is_empty() && !value.starts_with("${ARGUMENT_"));
        match sign {
            None | Some('?') => return value,
            Some('-' | '=') if is_given => return value,
            Some('+') if !is_given => return Some(String::new()),
            Some('-' | '=' | '+') => {
                let other = self.filled(word.trim_matches(['"', '\'']));
                if sign == Some('=') {
                    self.set(name, other.clone());
                }
                return Some(other);
            }
            _ => {}
        }
        let value = value.filter(|value| !value.contains('$') || word.ends_with(','))?;
        let is_long = sign.is_some_and(|sign| word.starts_with(sign));
        let word = self.filled(&word[if is_long { sign?.len_utf8() } else { 0 }..]);
        let mut cuts: Vec<usize> =
            (0..=value.len()).filter(|at| value.is_char_boundary(*at)).take(MAX_INNER * 4).collect();
        if is_long == (sign == Some('#')) {
            cuts.reverse();
        }
        match sign? {
            '#' => Some(value[cuts.into_iter().find(|at| fits(&word, &value[..*at])).unwrap_or(0)..].to_owned()),
            '%' => {
                Some(value[..cuts.into_iter().find(|at| fits(&word, &value[*at..])).unwrap_or(value.len())].to_owned())
            }
            '/' => {
                let (from, to) = word.split_once('/').unwrap_or((&word, ""));
                Some(Pattern::new(&regular(from), Dialect::Extended)?.replace(&value, to, is_long).unwrap_or(value))
            }
            _ => {
                let (from, length) = operation.split_once(':').unwrap_or((operation, ""));
                let count = value.chars().count() as i64;
                let place = |number: i64, start: i64| {
                    if number < 0 { count.saturating_add(number) } else { start.saturating_add(number) }
                };
                let from = place(if from.is_empty() { 0 } else { self.sum(from).parse().ok()? }, 0);
                let to = if length.is_empty() { count } else { place(self.sum(length).parse().ok()?, from) };
                Some((0..).zip(value.chars()).filter(|(at, _)| (from..to).contains(at)).map(|(_, c)| c).collect())
            }
        }
    }

    /// What a sum or a comparison of whole numbers comes to. Jinja writes them as a shell does.
    pub(super) fn sum(&mut self, text: &str) -> String {
        let filled = if text.len() <= MAX_INNER { self.filled(text) } else { open("sum") };
        let mut sum = String::new();
        for piece in filled.split_inclusive(|c| !is_of_name(c)) {
            let name = piece.trim_end_matches(|c| !is_of_name(c));
            let value = self.variables.get(name).and_then(|list| list.first()).map_or(name, |(_, value)| value);
            match value.trim().parse::<i64>() {
                Ok(number) => sum.push_str(&number.to_string()),
                Err(_) if name.is_empty() => {}
                Err(_) => return open("sum"),
            }
            sum.push_str(&piece[name.len()..]);
        }
        let is_plain =
            sum.len() <= MAX_INNER && sum.chars().all(|c| c.is_ascii_digit() || " +-*/%()<>=!&|".contains(c));
        let sum = format!("({}) | int", sum.replace('/', "//").replace("&&", " and ").replace("||", " or "));
        let value = is_plain.then(|| jinja::environment().compile_expression(&sum).and_then(|it| it.eval(())).ok());
        value.flatten().map_or_else(|| open("sum"), |value| value.to_string())
    }
}
