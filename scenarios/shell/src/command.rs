//! Simple commands: assignments, declarations, tests, and the expansion of arguments.

use super::lex::Part;
use super::variables::{self, Key, Saved};
use super::{Interpreter, Status, arithmetic, capped, condition, expand, is_name, parameter, split_name};

/// A simple command after expansion.
#[derive(Default)]
pub struct Command {
    /// The name and the arguments, without `!` and leading assignments.
    pub words: Vec<String>,
    /// The assigned values that come from a command substitution in this command.
    pub substituted: Vec<String>,
    /// The status, if the command needed no program: a test, `((...))`, an assignment or a declaration.
    pub evaluated: Option<Status>,
    is_negated: bool,
    /// The earlier values of the variables that `NAME=value command` overrides.
    overridden: Vec<Saved>,
}

impl Command {
    /// Ends the command: undoes its temporary assignments and applies `!` to `status`.
    pub fn finish(self, shell: &mut impl Interpreter, status: Status) -> Status {
        shell.state().variables.restore(self.overridden);
        status.map(|succeeded| succeeded != self.is_negated)
    }
}

/// Expands a simple command and performs its assignments. The caller runs it, and then calls [`Command::finish`].
pub fn expand(shell: &mut impl Interpreter, words: &[impl AsRef<[Part]>]) -> Command {
    let words: Vec<&[Part]> = words.iter().map(AsRef::as_ref).collect();
    let is_negated = words.first().and_then(|word| literal(word)) == Some("!");
    let words = &words[usize::from(is_negated)..];
    let (assignments, words) = words.split_at(words.iter().take_while(|word| assigned_name(word).is_some()).count());
    let mut command = Command { is_negated, ..Command::default() };
    let name = words.first().and_then(|word| literal(word)).unwrap_or_default();
    if let [[Part::Arithmetic(text)], ..] = words {
        command.words = vec!["let".to_owned(), text.clone()];
        command.evaluated = Some(arithmetic::evaluate(shell, text).map(|value| value != 0));
    } else if condition::is_test(name) {
        command.words = condition::operands(shell, words);
        command.evaluated = Some(condition::holds(shell, &command.words));
    } else if matches!(name, "export" | "local" | "readonly" | "declare" | "typeset") {
        declare(shell, name, &words[1..], &mut command);
    } else {
        command.words = words.iter().flat_map(|word| expand::fields(shell, word)).collect();
    }
    // A redirection is not a command: `x=1 2>/dev/null` assigns permanently.
    let is_temporary = command.words.first().is_some_and(|word| word != ">");
    for assignment in assignments.iter().filter_map(|word| Assignment::new(word)) {
        command.overridden.extend(is_temporary.then(|| shell.state().variables.save(assignment.name)));
        let values = assignment.perform(shell, Declaration::default());
        if substitutes(&assignment.value) {
            command.substituted.extend(values);
        }
    }
    if words.is_empty() && !assignments.is_empty() {
        // The status is that of the last command substitution.
        command.evaluated = Some(command.substituted.is_empty().then_some(true));
    }
    command
}

/// Returns whether a word contains a command substitution.
fn substitutes(word: &[Part]) -> bool {
    word.iter().any(|part| match part {
        Part::Command(..) => true,
        Part::Variable { rest, .. } => rest.contains("$("),
        Part::Array(words) => words.iter().any(|word| substitutes(word)),
        Part::Text(..) | Part::Arithmetic(_) => false,
    })
}

/// Returns the text of a word that is a single unquoted literal.
pub fn literal(word: &[Part]) -> Option<&str> {
    if let [Part::Text(text, false)] = word { Some(text) } else { None }
}

/// Returns the variable that a word such as `NAME=value`, `NAME+=(a b)` or `NAME[1]=a` assigns.
pub fn assigned_name(word: &[Part]) -> Option<&str> {
    Assignment::new(word).map(|assignment| assignment.name)
}

/// The effect of a declaration on the variables that it names.
#[derive(Clone, Copy, Default)]
struct Declaration {
    is_local: bool,
    is_associative: bool,
}

impl Declaration {
    fn apply(self, shell: &mut impl Interpreter, name: &str) {
        let variables = &mut shell.state().variables;
        if self.is_local {
            variables.make_local(name);
        }
        if self.is_associative && !variables.is_associative(name) {
            variables.clear(name, true);
        }
    }
}

fn declare(shell: &mut impl Interpreter, name: &str, words: &[&[Part]], command: &mut Command) {
    let has_flag =
        |flag| words.iter().filter_map(|word| literal(word)).any(|it| it.starts_with('-') && it.contains(flag));
    // These forms only print, and succeed if the name exists.
    let is_query = has_flag('f') || has_flag('F') || has_flag('p');
    let is_local = !matches!(name, "export" | "readonly") && !has_flag('g') && !is_query;
    let declaration = Declaration { is_local, is_associative: has_flag('A') };
    command.words.push(name.to_owned());
    command.evaluated = Some((!is_query).then_some(true));
    for word in words {
        if let Some(assignment) = Assignment::new(word) {
            let values = assignment.perform(shell, declaration);
            command.words.push(format!("{}={}", assignment.name, values.join(" ")));
            if substitutes(word) {
                command.substituted.extend(values);
            }
            continue;
        }
        for field in expand::fields(shell, word) {
            let (name, value) = field.split_once('=').map_or((&*field, None), |(name, value)| (name, Some(value)));
            if is_name(name) {
                declaration.apply(shell, name);
                value.into_iter().for_each(|value| variables::set(shell, name, value.to_owned()));
                command.substituted.extend(value.filter(|_| substitutes(word)).map(str::to_owned));
            }
            command.words.push(field);
        }
    }
}

/// The syntax `name[subscript]+=value`. The name is empty for an element `[subscript]=value` of an array literal.
struct Assignment<'a> {
    name: &'a str,
    subscript: Option<Vec<Part>>,
    appends: bool,
    value: Vec<Part>,
}

impl<'a> Assignment<'a> {
    fn new(word: &'a [Part]) -> Option<Self> {
        Self::parse(word).filter(|assignment| is_name(assignment.name))
    }

    fn parse(word: &'a [Part]) -> Option<Self> {
        let (Part::Text(start, false), others) = word.split_first()? else { return None };
        let (name, rest) = split_name(start);
        let unquoted = |text: &str| (!text.is_empty()).then(|| Part::Text(text.to_owned(), false));
        let finish = |subscript, rest: &str, others: &[Part]| {
            let value = rest.strip_prefix("+=").or(rest.strip_prefix('='))?;
            let value = unquoted(value).into_iter().chain(others.iter().cloned()).collect();
            Some(Self { name, subscript, appends: rest.starts_with('+'), value })
        };
        let Some(inner) = rest.strip_prefix('[') else { return finish(None, rest, others) };
        let parts: Vec<Part> = unquoted(inner).into_iter().chain(others.iter().cloned()).collect();
        parts.iter().enumerate().find_map(|(at, part)| {
            let Part::Text(text, false) = part else { return None };
            let end = text.find("]=").or(text.find("]+="))?;
            let subscript = parts[..at].iter().cloned().chain(unquoted(&text[..end])).collect();
            finish(Some(subscript), &text[end + 1..], &parts[at + 1..])
        })
    }

    /// Performs the assignment and returns the values.
    fn perform<I: Interpreter>(&self, shell: &mut I, declaration: Declaration) -> Vec<String> {
        let name = self.name;
        // Values are expanded before the declaration hides the variable: `local x=$x`.
        let mut elements = Vec::new();
        let is_array = if let [Part::Array(words)] = &self.value[..] {
            for word in words {
                match Assignment::parse(word).filter(|it| it.name.is_empty() && it.subscript.is_some()) {
                    Some(keyed) => elements.push(keyed.expand(shell)),
                    None => elements.extend(expand::fields(shell, word).into_iter().map(|value| (None, value))),
                }
                elements = capped(shell, elements, I::MAX_ELEMENTS);
            }
            true
        } else {
            elements.push(self.expand(shell));
            false
        };
        declaration.apply(shell, name);
        let is_associative = shell.state().variables.is_associative(name);
        if is_array && !self.appends {
            shell.state().variables.clear(name, is_associative);
        }
        let mut assigned = Vec::new();
        for (subscript, value) in elements {
            let key = match subscript {
                Some(text) if is_associative => Key::Name(text),
                Some(text) => arithmetic::evaluate_expanded(shell, &text).map_or(Key::Name(text), Key::Index),
                None if is_array => Key::Index(shell.state().variables.array(name).map_or(0, |it| it.next_index())),
                None => Key::Index(0),
            };
            let old = match &key {
                _ if is_array || !self.appends => None,
                Key::Index(0) => variables::get(shell, name),
                key => shell.state().variables.array(name).and_then(|array| array.element(key.clone()).cloned()),
            };
            variables::set_element(shell, name, key, old.unwrap_or_default() + &value);
            assigned.push(value);
        }
        assigned
    }

    /// Returns the expanded subscript and value.
    fn expand(&self, shell: &mut impl Interpreter) -> (Option<String>, String) {
        (self.subscript.as_ref().map(|subscript| expand::text(shell, subscript)), expand::text(shell, &self.value))
    }
}

/// Unsets a variable, or the element `name[subscript]`.
pub(super) fn unset(shell: &mut impl Interpreter, target: &str) {
    let (name, subscript, _) = parameter::parse(target);
    match subscript.and_then(|subscript| parameter::key(shell, name, subscript)) {
        Some(key) => shell.state().variables.unset_element(name, key),
        None => shell.state().variables.unset(name),
    }
}
