//! What stands for a variable, as far as the script itself says.

use std::collections::BTreeMap;
use std::sync::Arc;

use faultline_scenario::limits::Limits;
use faultline_shell::condition::MAX_ROUNDS;
use faultline_shell::lex::{self, Part};
use faultline_shell::parse::{self, Node, Simple};
use faultline_types::time::Span;

use super::{draw, leader, lookup};

/// Longest value of a word.
const MAX_LENGTH: usize = 20_000;
/// When scripts begin, in seconds since 1970.
const BEGINNING: u64 = 1_700_000_000;
/// Programs that are asked who there is.
const QUERIES: &[&str] = &["kubectl", "oc", "docker", "podman"];

/// What is known of the shell's variables. What is not known stays as it is written, with its dollar sign.
#[derive(Clone, Debug, Default)]
pub(super) struct Variables {
    values: BTreeMap<String, String>,
    /// `$1`, `$2` and so on.
    pub arguments: Vec<String>,
    /// Whether anybody knows the arguments.
    pub called: bool,
    /// Functions that only print something, by their pipelines: `broker() { echo "kafka-$1"; }`.
    answers: BTreeMap<String, Vec<Vec<Simple>>>,
    /// Values that were put into variables so far.
    count: usize,
    /// How long the script has run.
    pub now: Span,
    /// What variables had been that the functions under way made their own.
    outside: Vec<BTreeMap<String, Option<String>>>,
    /// Line of the command that is being read.
    pub line: usize,
    /// Limits that the script has reached, by line.
    pub limits: Limits<usize>,
    /// Files beside the script.
    files: Arc<BTreeMap<String, String>>,
}

impl Variables {
    /// None yet, with files in which the script may look some up.
    pub(super) fn with(files: Arc<BTreeMap<String, String>>) -> Self {
        Self { files, ..Self::default() }
    }

    pub(super) fn set(&mut self, name: &str, value: String) {
        if value.len() <= MAX_LENGTH {
            self.count += 1;
            self.values.insert(name.to_owned(), draw::numbered(value, self.count));
        } else {
            self.give_up(format_args!("`{name}` is longer than {MAX_LENGTH} bytes and keeps its previous value"));
        }
    }

    /// Records that the current command reached a limit.
    pub(super) fn give_up(&self, what: impl std::fmt::Display) {
        self.limits.reach(self.line, what);
    }

    /// Records that a loop or sequence was cut short.
    pub(super) fn too_many_rounds(&self) {
        self.give_up(format_args!("only the first {MAX_ROUNDS} values of a loop or sequence are followed"));
    }

    /// The output of `seq FIRST STEP LAST`.
    fn sequence(&self, first: i64, step: i64, last: i64) -> String {
        let is_within = |number: &i64| step > 0 && *number <= last || step < 0 && *number >= last;
        let mut numbers = std::iter::successors(Some(first), |number| number.checked_add(step)).take_while(is_within);
        let kept: Vec<String> = numbers.by_ref().take(MAX_ROUNDS).map(|number| number.to_string()).collect();
        if kept.len() == MAX_ROUNDS && numbers.next().is_some() {
            self.too_many_rounds();
        }
        kept.join(" ")
    }

    /// A function begins.
    pub(super) fn enter(&mut self) {
        self.outside.push(BTreeMap::new());
    }

    /// It ends, and its own variables with it.
    pub(super) fn leave(&mut self) {
        for (name, value) in self.outside.pop().unwrap_or_default() {
            match value {
                Some(value) => self.values.insert(name, value),
                None => self.values.remove(&name),
            };
        }
    }

    /// Makes a variable one of the function's own: `local NAME`.
    pub(super) fn make_local(&mut self, name: &str) {
        if let Some(outside) = self.outside.last_mut()
            && !outside.contains_key(name)
        {
            outside.insert(name.to_owned(), self.values.remove(name));
        }
    }

    /// Notes a function, if what it prints can be told.
    pub(super) fn define(&mut self, name: &str, body: &[Node]) {
        let inner = if let [Node::Group(inner)] = body { inner } else { body };
        let simple = |node: &Node| if let Node::Pipeline(commands) = node { Some(commands.clone()) } else { None };
        let pipelines: Option<Vec<Vec<Simple>>> = inner.iter().map(simple).collect();
        let pipelines = pipelines.unwrap_or_default();
        let first = |command: &Simple| command.words.first().map(|word| self.text(word)).unwrap_or_default();
        let assigns = |command: &Simple| first(command) == "local" || first(command).contains('=');
        let is_told = |part: &Part| matches!(part, Part::Variable { .. });
        let prints = |last: &[Simple]| match last {
            // One that prints the same whatever happens is a check that checks nothing, which is told elsewhere.
            [echo] if first(echo) == "echo" => echo.words.iter().flatten().any(is_told),
            commands => commands.first().is_some_and(|command| QUERIES.contains(&first(command).as_str())),
        };
        let is_plain =
            pipelines.split_last().is_some_and(|(last, before)| prints(last) && before.iter().flatten().all(assigns));
        if is_plain {
            self.answers.insert(name.to_owned(), pipelines);
        } else {
            self.answers.remove(name);
        }
    }

    /// What a function prints that was noted: a text, or the command that finds it.
    fn answer(&self, command: &str) -> Option<String> {
        let name = command.split_whitespace().next()?;
        let (last, before) = self.answers.get(name)?.split_last()?;
        let nodes = parse::parse(&lex::tokens(command, 1).ok()?).ok()?;
        let [Node::Pipeline(commands)] = &nodes[..] else { return None };
        let [Simple { words, .. }] = &commands[..] else { return None };
        let mut inner = self.clone();
        inner.arguments = words[1..].iter().flat_map(|word| self.words(word)).collect();
        inner.called = true;
        inner.answers.remove(name);
        for word in before.iter().flatten().flat_map(|command| &command.words) {
            if let Some((name, value)) = inner.text(word).split_once('=').filter(|(name, _)| super::run::is_name(name))
            {
                inner.set(name, value.to_owned());
            }
        }
        let text = |command: &Simple| {
            command.words.iter().flat_map(|word| inner.words(word)).collect::<Vec<String>>().join(" ")
        };
        match &last[..] {
            [echo] if text(echo).starts_with("echo ") => Some(text(echo)["echo ".len()..].to_owned()),
            commands => Some(format!("$({})", harmless(&commands.iter().map(text).collect::<Vec<_>>().join(" | ")))),
        }
    }

    pub(super) fn get(&self, name: &str) -> Option<String> {
        match name {
            "@" | "*" if self.called => Some(self.arguments.join(" ")),
            "SECONDS" => Some((self.now.as_ns() / 1_000_000_000).to_string()),
            "#" if self.called => Some(self.arguments.len().to_string()),
            _ => match name.parse::<usize>() {
                Ok(number) if number > 0 && self.called => {
                    Some(self.arguments.get(number - 1).cloned().unwrap_or_default())
                }
                _ => self.values.get(name).cloned(),
            },
        }
    }

    /// The words that a word becomes: none, one, or several where an unquoted value holds blanks.
    pub(super) fn words(&self, parts: &[Part]) -> Vec<String> {
        let mut words = vec![String::new()];
        let mut given = false;
        let mut add = |text: &str, quoted: bool| {
            given |= quoted;
            if quoted || text.contains("$(") || text.contains("${") {
                words.last_mut().into_iter().for_each(|word| word.push_str(text));
                return;
            }
            for (index, piece) in text.split(char::is_whitespace).enumerate() {
                if index > 0 {
                    words.push(String::new());
                }
                words.last_mut().into_iter().for_each(|word| word.push_str(piece));
            }
        };
        for part in parts {
            match part {
                // Text that is not quoted has no blanks but escaped ones.
                Part::Text(text, _) => add(text, true),
                Part::Variable { name, rest, quoted } => {
                    // Each element is a word of its own, in quotes too.
                    let is_list = name == "@" || rest.starts_with("[@]") || rest.ends_with("[@]");
                    add(&self.value(name, rest), *quoted && !is_list);
                }
                Part::Command(command, quoted) => add(&self.output(command), *quoted),
                Part::Arithmetic(sum) => add(&self.sum(sum), true),
            }
        }
        words.retain(|word| !word.is_empty() || given);
        words.iter().flat_map(|word| braces(word, self)).collect()
    }

    /// A word as one text.
    pub(super) fn text(&self, parts: &[Part]) -> String {
        let text = |part: &Part| match part {
            Part::Text(text, _) => text.clone(),
            Part::Variable { name, rest, .. } => self.value(name, rest),
            Part::Command(command, _) => self.output(command),
            Part::Arithmetic(sum) => self.sum(sum),
        };
        parts.iter().map(text).collect()
    }

    /// What stands for `${name...}`.
    fn value(&self, name: &str, rest: &str) -> String {
        let indexed = || rest.strip_prefix('!')?.strip_suffix("[@]");
        if let Some(all) = indexed().and_then(|list| self.get(list)).filter(|all| !all.contains('$')) {
            // `${!NAMES[@]}`: the places in a list.
            let places = 0..all.split_whitespace().count();
            return places.map(|place| place.to_string()).collect::<Vec<_>>().join(" ");
        }
        if let Some(list) = name.strip_prefix('#').filter(|list| !list.is_empty()) {
            let known = self.get(list).filter(|value| !value.contains('$'));
            let length = |value: String| match rest.starts_with('[') {
                true => value.split_whitespace().count(),
                false => value.chars().count(),
            };
            return known.map_or_else(|| format!("${{{name}{rest}}}"), |value| length(value).to_string());
        }
        if let Some((index, _)) = rest.strip_prefix('[').and_then(|rest| rest.rsplit_once(']'))
            && let Some(all) = self.get(name)
        {
            return self.element(&all, index);
        }
        let value = self.get(name);
        if let Some(cut) =
            value.as_deref().filter(|value| !value.contains('$')).and_then(|value| lookup::cut(value, rest))
        {
            return cut;
        }
        let default = rest.strip_prefix(":-").or_else(|| rest.strip_prefix(":=")).or_else(|| rest.strip_prefix('-'));
        // Who is given no arguments takes the default, by whatever name.
        let is_argument = |value: &String| {
            value
                .strip_prefix('$')
                .is_some_and(|name| name.len() == 1 && name.starts_with(|c: char| c.is_ascii_digit()))
        };
        let value = value.filter(|value| default.is_none() || self.called || !is_argument(value));
        match (value, default) {
            (Some(value), _) if !value.is_empty() => value,
            (_, Some(default)) => self.given_default(default),
            (Some(value), None) => value,
            (None, None) if rest.is_empty() => format!("${name}"),
            (None, None) => format!("${{{name}{rest}}}"),
        }
    }

    /// `${NAMES[INDEX]}`, where `all` are the names. Of an index that nobody knows, the same is drawn by a command that `listed` knows.
    fn element(&self, all: &str, index: &str) -> String {
        if matches!(index, "@" | "*") {
            return all.to_owned();
        }
        let number: Option<i64> = index.trim().parse().or_else(|_| self.sum(index).parse()).ok();
        match (all.strip_prefix("$(").and_then(|command| command.strip_suffix(')')), number) {
            (Some(command), Some(0)) => format!("$({command} | head -n 1)"),
            (Some(command), _) => format!("$({command} | shuf -n 1)"),
            (None, None) => format!("$(shuf -n 1 -e {all})"),
            (None, Some(number)) => {
                let elements: Vec<&str> = all.split_whitespace().collect();
                let at = if number < 0 { elements.len() as i64 + number } else { number };
                usize::try_from(at).ok().and_then(|at| elements.get(at)).copied().unwrap_or_default().to_owned()
            }
        }
    }

    /// A default, in which further variables may stand.
    fn given_default(&self, text: &str) -> String {
        self.filled(text.trim_matches('"').trim_matches('\''))
    }

    /// A text with its variables filled in.
    fn filled(&self, text: &str) -> String {
        match faultline_shell::lex::tokens(text, 1) {
            Ok(tokens) => {
                let word = |token: &faultline_shell::lex::Token| match &token.kind {
                    faultline_shell::lex::Kind::Word(parts) => Some(self.shallow(parts)),
                    faultline_shell::lex::Kind::Operator(_) => None,
                };
                tokens.iter().filter_map(word).collect::<Vec<_>>().join(" ")
            }
            Err(_) => text.to_owned(),
        }
    }

    /// Commands with what is known filled in, and without quotes: what they print may stand in a text that is read again.
    fn commands(&self, text: &str) -> String {
        let Ok(tokens) = lex::tokens(text, 1) else { return harmless(text) };
        let plain = |part: &Part| match part {
            Part::Text(text, _) => harmless(text).replace(['(', ')'], ""),
            part => self.shallow(std::slice::from_ref(part)),
        };
        let word = |token: &lex::Token| match &token.kind {
            lex::Kind::Word(parts) => parts.iter().map(plain).collect(),
            lex::Kind::Operator(sign) => (*sign).to_owned(),
        };
        tokens.iter().map(word).collect::<Vec<String>>().join(" ").trim_matches([' ', ';']).to_owned()
    }

    /// One level only: defaults of defaults stay as they are written.
    fn shallow(&self, parts: &[Part]) -> String {
        let text = |part: &Part| match part {
            Part::Text(text, _) => text.clone(),
            Part::Variable { name, rest, .. } => self.get(name).unwrap_or_else(|| format!("${{{name}{rest}}}")),
            Part::Command(command, _) => format!("$({command})"),
            Part::Arithmetic(sum) => format!("$(({sum}))"),
        };
        parts.iter().map(text).collect()
    }

    /// What a command prints, where that is plain.
    fn output(&self, command: &str) -> String {
        leader::stamped(self.printed(command), self.now)
    }

    fn printed(&self, command: &str) -> String {
        if let Some(answer) = self.answer(command) {
            return answer;
        }
        let commands = self.commands(command);
        if let Some((printed, rest)) = commands.strip_prefix("echo ").and_then(|text| text.split_once(" | "))
            && let Some(inner) = printed.trim().strip_prefix("$(").and_then(|text| text.strip_suffix(')'))
        {
            // `echo "$PODS" | shuf` is what lists the pods, and `shuf` behind it.
            return format!("$({inner} | {rest})");
        }
        if let Some(value) = lookup::value(&commands, &self.files) {
            return value;
        }
        let filled = self.filled(command);
        let words: Vec<&str> = filled.split_whitespace().collect();
        let numbers: Option<Vec<i64>> = words.iter().skip(1).map(|word| word.parse().ok()).collect();
        match (words.first().copied(), numbers.as_deref()) {
            (Some("echo"), _) if !commands.contains('|') => words[1..].join(" "),
            (Some("seq"), Some([last])) => self.sequence(1, 1, *last),
            (Some("seq"), Some([first, last])) => self.sequence(*first, 1, *last),
            (Some("seq"), Some([first, step, last])) => self.sequence(*first, *step, *last),
            (Some("echo"), _) => lookup::filtered(&commands).unwrap_or_else(|| format!("$({commands})")),
            (Some("date"), _) if words == ["date", "+%s"] => self.clock(),
            // An address stands for whose it is.
            (Some("getent" | "dig"), _) if words.len() > 2 => words[2].to_owned(),
            (Some("hostname"), _) => super::super::step::HERE.to_owned(),
            _ => format!("$({commands})"),
        }
    }

    /// A text in which values stand for `$NAME` and `${NAME%s}`, as far as they are known.
    pub(super) fn put_into(&self, text: &str) -> String {
        let is_of_name = |c: char| c.is_ascii_alphanumeric() || c == '_';
        let (mut whole, mut rest) = (String::new(), text);
        while let Some((before, behind)) = rest.split_once('$').filter(|_| whole.len() <= MAX_LENGTH) {
            whole.push_str(before);
            let braced = behind.strip_prefix('{').and_then(|inner| inner.split_once('}'));
            let (inner, after) =
                braced.unwrap_or_else(|| behind.split_at(behind.find(|c| !is_of_name(c)).unwrap_or(behind.len())));
            // `${#NAME}` asks how long it is.
            let start = usize::from(braced.is_some() && inner.starts_with('#'));
            let end = inner[start..].find(|c| !is_of_name(c)).map_or(inner.len(), |end| start + end);
            let is_argument = |value: &str| value.strip_prefix('$').is_some_and(|name| name.parse::<u8>().is_ok());
            let is_known = |value: &String| end > 0 && (!value.contains('$') || is_argument(value));
            let value = Some(self.value(&inner[..end], &inner[end..])).filter(is_known);
            match value {
                Some(value) => whole.push_str(&value),
                None => whole.push_str(&rest[before.len()..rest.len() - after.len()]),
            }
            rest = after;
        }
        whole + rest
    }

    /// What `date +%s` says.
    fn clock(&self) -> String {
        (BEGINNING + self.now.as_ns() / 1_000_000_000).to_string()
    }

    /// Whether `(( ... ))` holds, where all that it compares is known.
    pub(super) fn holds(&self, text: &str) -> Option<bool> {
        let number = |text: &str| self.sum(text).parse::<i64>().ok();
        for (sign, holds) in [
            ("<=", (|a, b| a <= b) as fn(i64, i64) -> bool),
            (">=", |a, b| a >= b),
            ("==", |a, b| a == b),
            ("!=", |a, b| a != b),
            ("<", |a, b| a < b),
            (">", |a, b| a > b),
        ] {
            if let Some((left, right)) = text.split_once(sign) {
                return Some(holds(number(left)?, number(right)?));
            }
        }
        let changes = text.contains(['=', '&', '|', '!']) || text.contains("++") || text.contains("--");
        if changes { None } else { Some(number(text)? != 0) }
    }

    /// Sums of whole numbers.
    fn sum(&self, text: &str) -> String {
        let text = &*self.put_into(&text.replace("$(date +%s)", &self.clock()));
        let mut parser = Sum { variables: self, rest: text, depth: 0 };
        match parser.sum() {
            Some(value) if parser.rest.trim().is_empty() => value.to_string(),
            _ => format!("$(({text}))"),
        }
    }
}

/// A text without quotes, which would begin something in a script that it is put into.
fn harmless(text: &str) -> String {
    text.replace(['"', '\'', '`'], "")
}

/// `{1..3}` and `{a,b}`, once in a word.
fn braces(word: &str, variables: &Variables) -> Vec<String> {
    let found = word.find('{').and_then(|open| Some((open, open + word[open..].find('}')?)));
    let Some((open, close)) = found.filter(|(open, _)| !word[..*open].ends_with('$')) else {
        return vec![word.to_owned()];
    };
    let (before, inner, after) = (&word[..open], &word[open + 1..close], &word[close + 1..]);
    let with = |middle: &str| format!("{before}{middle}{after}");
    if let Some((first, last)) = inner.split_once("..")
        && let (Ok(first), Ok(last)) = (first.parse::<i64>(), last.parse::<i64>())
    {
        let step = if first <= last { 1 } else { -1 };
        return variables.sequence(first, step, last).split(' ').map(with).collect();
    }
    if inner.contains(',') && !inner.contains(['"', ' ', ':']) {
        return inner.split(',').map(with).collect();
    }
    vec![word.to_owned()]
}

struct Sum<'a> {
    variables: &'a Variables,
    rest: &'a str,
    depth: usize,
}

impl Sum<'_> {
    fn sum(&mut self) -> Option<i64> {
        let mut value = self.product()?;
        loop {
            value = match self.sign(&['+', '-']) {
                Some('+') => value.checked_add(self.product()?)?,
                Some(_) => value.checked_sub(self.product()?)?,
                None => return Some(value),
            };
        }
    }

    fn product(&mut self) -> Option<i64> {
        let mut value = self.factor()?;
        loop {
            value = match self.sign(&['*', '/', '%']) {
                Some('*') => value.checked_mul(self.factor()?)?,
                Some('/') => value.checked_div(self.factor()?)?,
                Some(_) => value.checked_rem(self.factor()?)?,
                None => return Some(value),
            };
        }
    }

    fn sign(&mut self, signs: &[char]) -> Option<char> {
        let rest = self.rest.trim_start();
        let sign = rest.chars().next().filter(|c| signs.contains(c))?;
        self.rest = &rest[1..];
        Some(sign)
    }

    fn factor(&mut self) -> Option<i64> {
        if self.sign(&['(']).is_some() {
            self.depth += 1;
            if self.depth > 50 {
                return None;
            }
            let value = self.sum()?;
            self.depth -= 1;
            return self.sign(&[')']).map(|_| value);
        }
        let whole = self.rest.trim_start();
        let rest = whole.trim_start_matches('$').trim_start_matches('{');
        let end = rest.find(|c: char| !c.is_ascii_alphanumeric() && c != '_').unwrap_or(rest.len());
        let (word, after) = rest.split_at(end);
        self.rest = after.trim_start_matches('}');
        // `$1` is an argument and no number.
        let number = word.parse().ok().filter(|_| !whole.starts_with('$'));
        number.or_else(|| self.variables.get(word)?.trim().parse().ok())
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use faultline_shell::lex::{Kind, tokens};

    #[test]
    fn what_the_script_says_is_filled_in_and_the_rest_stays() {
        let mut variables = Variables::default();
        variables.set("HOSTS", "a b".to_owned());
        variables.set("N", "3".to_owned());
        let words = |text: &str| {
            let Kind::Word(parts) = &tokens(text, 1).unwrap()[0].kind else { panic!("a word") };
            variables.words(parts)
        };
        assert_eq!(words("$HOSTS"), ["a", "b"]);
        assert_eq!(words("\"$HOSTS\""), ["a b"]);
        assert_eq!(words("${DEV:-eth0}"), ["eth0"]);
        assert_eq!(words("x$WHAT"), ["x$WHAT"]);
        assert_eq!(words("$((N * (60 + 2)))"), ["186"]);
        assert_eq!(words("$(seq 1 \"$N\")"), ["1", "2", "3"]);
        assert_eq!(words("$(echo \"$HOSTS\")"), ["a", "b"]);
        assert_eq!(words("kafka{1..3}"), ["kafka1", "kafka2", "kafka3"]);
        assert_eq!(words("\"${HOSTS[@]}\""), ["a", "b"]);
        assert_eq!(words("${HOSTS[1]}-${HOSTS[-2]}-${#HOSTS[@]}"), ["b-a-2"]);
        assert_eq!(words("${HOSTS[$RANDOM % ${#HOSTS[@]}]}"), ["$(shuf -n 1 -e a b)"]);
        assert_eq!(
            words("$(docker inspect -f '{{.State.Pid}}' kafka1)"),
            ["$(docker inspect -f {{.State.Pid}} kafka1)"]
        );
    }
}
