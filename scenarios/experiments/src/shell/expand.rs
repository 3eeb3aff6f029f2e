//! Command substitution. A command whose output cannot be computed stays as the text `$(command)`, from which the
//! command handlers later work out its target.

use std::collections::BTreeMap;

use faultline_shell::command::{self, assigned_name, literal};
use faultline_shell::lex::{self, Kind, Part};
use faultline_shell::parse::{self, Node, Simple, ungrouped};
use faultline_shell::{MAX_VALUE, builtin, expand, is_known, split_name, variables};

use super::{Shell, leader, lookup};
use crate::step::HERE;

/// Unix time at which every script starts, in seconds.
const START_TIME: u64 = 1_700_000_000;
/// Programs that list pods or containers.
const QUERIES: &[&str] = &["kubectl", "oc", "docker", "podman"];

/// The pipelines of functions that only print a value, such as `broker() { echo "kafka-$1"; }`, by name.
pub(super) type Getters = BTreeMap<String, Vec<Vec<Simple>>>;

impl Shell {
    /// Records a function as a getter if its output can be computed.
    pub(super) fn define_getter(&mut self, name: &str, body: &[Node]) {
        let simple = |node: &Node| if let Node::Pipeline(commands) = node { Some(commands.clone()) } else { None };
        let pipelines: Vec<Vec<Simple>> = ungrouped(body).iter().map(simple).collect::<Option<_>>().unwrap_or_default();
        let is = |command: &Simple, names: &[&str]| {
            command.words.first().and_then(|word| literal(word)).is_some_and(|name| names.contains(&name))
        };
        let assigns = |command: &Simple| {
            is(command, &["local"]) || command.words.first().is_some_and(|word| assigned_name(word).is_some())
        };
        let is_variable = |part: &Part| matches!(part, Part::Variable { .. });
        let prints = |last: &[Simple]| match last {
            // A function that prints a constant is reported by `doubt` instead.
            [echo] if is(echo, &["echo"]) => echo.words.iter().flatten().any(is_variable),
            commands => commands.first().is_some_and(|command| is(command, QUERIES)),
        };
        if pipelines.split_last().is_some_and(|(last, before)| prints(last) && before.iter().flatten().all(assigns)) {
            self.getters.insert(name.to_owned(), pipelines);
        } else {
            self.getters.remove(name);
        }
    }

    /// Returns the output of a call to a getter: a text, or the command that would print it.
    fn call_getter(&mut self, call: &str) -> Option<String> {
        let name = call.split_whitespace().next().filter(|name| self.getters.contains_key(*name))?;
        let nodes = parse::parse(&lex::tokens(call, 1).ok()?).ok()?;
        let [Node::Pipeline(commands)] = &nodes[..] else { return None };
        let [Simple { words, .. }] = &commands[..] else { return None };
        self.count_command().then_some(())?;
        self.state.arguments = Some(self.fields(words.get(1..)?));
        // Remove the getter during the call, so that it cannot recurse.
        let pipelines = self.getters.remove(name)?;
        let (last, before) = pipelines.split_last()?;
        before.iter().flatten().for_each(|simple| drop(command::expand(self, &simple.words)));
        let texts: Vec<String> = last.iter().map(|simple| self.fields(&simple.words).join(" ")).collect();
        self.getters.insert(name.to_owned(), pipelines);
        match &texts[..] {
            [echo] if echo.starts_with("echo ") => Some(echo["echo ".len()..].to_owned()),
            _ => Some(format!("$({})", without_quotes(&texts.join(" | ")))),
        }
    }

    /// Expands words into fields.
    pub(super) fn fields(&mut self, words: &[Vec<Part>]) -> Vec<String> {
        words.iter().flat_map(|word| expand::fields(self, word)).collect()
    }

    /// Returns the output of `$(command)`, or that text itself if the output is unknown.
    pub(super) fn output(&mut self, command: &str) -> String {
        let output = self.call_getter(command).unwrap_or_else(|| self.program_output(command));
        leader::stamped(output, self.timeline.now)
    }

    fn program_output(&mut self, command: &str) -> String {
        let (commands, arguments) = self.render(command);
        if let Some((printed, rest)) = commands.strip_prefix("echo ").and_then(|text| text.split_once(" | "))
            && let Some(inner) = printed.trim().strip_prefix("$(").and_then(|text| text.strip_suffix(')'))
        {
            // `echo "$PODS" | shuf` becomes the command that lists the pods, piped into `shuf`.
            return format!("$({inner} | {rest})");
        }
        let words: Vec<&str> = arguments.split_whitespace().collect();
        let known = lookup::value(&commands, &self.scripts).or_else(|| match words[..] {
            ["echo", ref rest @ ..] if !commands.contains('|') => Some(rest.join(" ")),
            ["echo", ..] => lookup::filtered(&commands),
            ["seq", ref rest @ ..] => builtin::seq(self, rest),
            ["date", "+%s"] => Some((START_TIME + self.elapsed_seconds()).to_string()),
            // An address is represented by its host name.
            ["getent" | "dig", _, host, ..] => Some(host.to_owned()),
            ["hostname", ..] => Some(HERE.to_owned()),
            _ => None,
        });
        known.unwrap_or_else(|| format!("$({commands})"))
    }

    /// Returns the simulated time since the script started, in whole seconds.
    pub(super) fn elapsed_seconds(&self) -> u64 {
        self.timeline.now.as_ns() / 1_000_000_000
    }

    /// Expands the variables in a command line. Returns two texts: the line without quotes, which can be embedded in
    /// text that is parsed again, and the line's words without operators.
    fn render(&mut self, text: &str) -> (String, String) {
        let Ok(tokens) = lex::tokens(text, 1) else { return (without_quotes(text), text.to_owned()) };
        let mut line = Vec::new();
        let mut words = Vec::new();
        for token in &tokens {
            match &token.kind {
                Kind::Operator(operator) => line.push((*operator).to_owned()),
                Kind::Word(parts) => {
                    let texts: Vec<String> = parts.iter().map(|part| self.render_part(part)).collect();
                    let embeddable = |(part, text): (&Part, &String)| match part {
                        Part::Text(..) => without_quotes(text).replace(['(', ')'], ""),
                        _ => text.replace('\n', " "),
                    };
                    line.push(parts.iter().zip(&texts).map(embeddable).collect());
                    words.push(texts.concat());
                }
            }
        }
        (line.join(" ").trim_matches([' ', ';']).to_owned(), words.join(" "))
    }

    /// Expands one part of a word. Nested command substitutions stay as written.
    fn render_part(&mut self, part: &Part) -> String {
        match part {
            Part::Command(command, _) => format!("$({command})"),
            Part::Variable { name, rest, .. }
                if rest.is_empty() && name != "@" && name != "*" && !name.starts_with('#') =>
            {
                variables::get(self, name).unwrap_or_else(|| format!("${{{name}}}"))
            }
            part => expand::text(self, std::slice::from_ref(part)),
        }
    }

    /// Expands the known variables in a here-document, and leaves everything else as written.
    pub(super) fn expand_known(&mut self, text: &str) -> String {
        let mut expanded = String::new();
        let mut rest = text;
        while let Some((before, tail)) = rest.split_once('$').filter(|_| expanded.len() <= MAX_VALUE) {
            let braced = tail.strip_prefix('{').and_then(|inner| inner.split_once('}'));
            let (inner, after) = braced.unwrap_or_else(|| split_name(tail));
            let source = &rest[before.len()..rest.len() - after.len()];
            let value = (!inner.is_empty()).then(|| expand::string(self, source));
            expanded.extend([before, value.as_deref().filter(|it| is_known(it) || is_argument(it)).unwrap_or(source)]);
            rest = after;
        }
        expanded + rest
    }
}

/// Returns whether a value is an unknown positional parameter, such as `$1`.
pub(super) fn is_argument(value: &str) -> bool {
    value.strip_prefix('$').is_some_and(|name| name.parse::<u8>().is_ok())
}

/// Returns a command that picks an element of an array, where the index or the elements are unknown.
pub(super) fn picked(elements: &[String], index: Option<i64>) -> Option<String> {
    let listing =
        if let [only] = elements { only.strip_prefix("$(").and_then(|it| it.strip_suffix(')')) } else { None };
    match (listing, index) {
        (Some(command), Some(0)) => Some(format!("$({command} | head -n 1)")),
        (Some(command), _) => Some(format!("$({command} | shuf -n 1)")),
        (None, None) => Some(format!("$(shuf -n 1 -e {})", elements.join(" "))),
        (None, Some(_)) => None,
    }
}

fn without_quotes(text: &str) -> String {
    text.replace(['"', '\'', '`'], "")
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::Given;
    use faultline_shell::lex::tokens;

    #[test]
    fn only_values_that_the_script_defines_are_substituted() {
        let values = [("HOSTS", "a b"), ("N", "3")].map(|(name, value)| (name.to_owned(), value.to_owned())).into();
        let mut shell = Shell::new(&Given { values, ..Given::default() });
        let mut words = |text: &str| {
            let Kind::Word(parts) = &tokens(text, 1).unwrap()[0].kind else { panic!("a word") };
            expand::fields(&mut shell, parts)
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
