//! Word expansion: braces, parameters, arithmetic, command substitution and field splitting. File name patterns and
//! `~` are left as they are.

use super::lex::{self, Part};
use super::parameter::{self, Value};
use super::{
    Interpreter, Limit, MAX_EXPANSION, MAX_ITERATIONS, MAX_NESTING, Unknown, arithmetic, braces, bracketed, capped,
    glob, is_known, run,
};

/// A piece of a word after substitution and before field splitting.
enum Piece {
    /// Unquoted text of the script, which is not split.
    Literal(String),
    Quoted(String),
    /// The result of an unquoted expansion, which is split.
    Expanded(String),
    /// The boundary between two elements of `$@` or `${name[@]}`.
    Boundary,
}

impl Piece {
    fn new(text: String, quoted: bool) -> Self {
        if quoted { Self::Quoted(text) } else { Self::Expanded(text) }
    }

    fn text(&self) -> &str {
        match self {
            Self::Literal(text) | Self::Quoted(text) | Self::Expanded(text) => text,
            Self::Boundary => " ",
        }
    }
}

/// Expands a word into fields, as for the arguments of a command.
pub fn fields(shell: &mut impl Interpreter, word: &[Part]) -> Vec<String> {
    let Some(words) = braces::expand(shell, word) else { return vec![too_long(shell)] };
    let mut fields = Vec::new();
    let mut bytes = 0;
    for word in words {
        let pieces = pieces(shell, &word);
        bytes += pieces.iter().map(|piece| piece.text().len()).sum::<usize>();
        if bytes > 10 * MAX_EXPANSION {
            shell.report(Limit::Word);
            return vec![too_long(shell)];
        }
        split(&pieces, &separators(shell), &mut fields);
    }
    capped(shell, fields, MAX_ITERATIONS)
}

/// Expands a word without brace expansion or splitting, as for the value of an assignment.
pub fn text(shell: &mut impl Interpreter, word: &[Part]) -> String {
    pieces(shell, word).iter().map(Piece::text).collect()
}

/// Expands a word into a [`glob`] pattern in which quoted text is literal.
pub(super) fn pattern(shell: &mut impl Interpreter, word: &[Part]) -> String {
    let text =
        |piece: &Piece| if let Piece::Quoted(text) = piece { glob::escape(text) } else { piece.text().to_owned() };
    pieces(shell, word).iter().map(text).collect()
}

/// Expands a text in which quotes are ordinary characters, as in a here-document. Malformed text is returned as is.
pub fn string(shell: &mut impl Interpreter, source: &str) -> String {
    lex::template(source).map_or_else(|_| source.to_owned(), |parts| text(shell, &parts))
}

fn too_long(shell: &impl Interpreter) -> String {
    shell.unknown(Unknown::Parameter { text: "long", value: None })
}

fn pieces(shell: &mut impl Interpreter, word: &[Part]) -> Vec<Piece> {
    if shell.state().nesting >= MAX_NESTING {
        shell.report(Limit::Nesting);
        return vec![Piece::Quoted(too_long(shell))];
    }
    shell.state().nesting += 1;
    let mut all = Vec::new();
    let mut bytes = 0;
    let mut has_empty_list = false;
    for part in word {
        let start = all.len();
        has_empty_list |= !substitute(shell, part, &mut all);
        bytes += all[start..].iter().map(|piece| piece.text().len()).sum::<usize>();
        if bytes > MAX_EXPANSION {
            shell.report(Limit::Word);
            all = vec![Piece::Quoted(too_long(shell))];
            break;
        }
    }
    shell.state().nesting -= 1;
    // `"$@"` without arguments yields no field, despite its quotes.
    all.retain(|piece| !has_empty_list || !piece.text().is_empty());
    all
}

/// Appends the pieces of one part. Returns false if the part is an empty list.
fn substitute(shell: &mut impl Interpreter, part: &Part, all: &mut Vec<Piece>) -> bool {
    match part {
        Part::Text(text, true) => all.push(Piece::Quoted(text.clone())),
        Part::Text(text, false) => all.push(Piece::Literal(text.clone())),
        Part::Arithmetic(text) => all.push(Piece::Literal(arithmetic::expansion(shell, text))),
        Part::Command(command, quoted) => {
            let output = run::subshell(shell, |shell| shell.substitute(command));
            all.push(Piece::new(output.trim_end_matches('\n').to_owned(), *quoted));
        }
        Part::Array(words) => {
            for word in words {
                all.push(Piece::Boundary);
                all.extend(pieces(shell, word));
            }
        }
        Part::Variable { name, rest, quoted } => match parameter::expand(shell, &format!("{name}{rest}")) {
            Value::Scalar(text) => all.push(Piece::new(text, *quoted)),
            Value::List { values, joined: true } if *quoted => {
                let separator: String = separators(shell).chars().take(1).collect();
                all.push(Piece::Quoted(values.join(&separator)));
            }
            Value::List { values, .. } if values.is_empty() => return false,
            Value::List { values, .. } => {
                all.extend(values.into_iter().flat_map(|text| [Piece::Boundary, Piece::new(text, *quoted)]).skip(1));
            }
            Value::Word(word) => all.extend(pieces(shell, &word).into_iter().map(|piece| match piece {
                Piece::Literal(text) | Piece::Expanded(text) => Piece::new(text, *quoted),
                piece => piece,
            })),
        },
    }
    true
}

/// Returns the field separators: `$IFS` if it is known, or else the default.
pub(super) fn separators(shell: &mut impl Interpreter) -> String {
    shell.state().variables.get("IFS").filter(|value| is_known(value)).unwrap_or(" \t\n").to_owned()
}

fn split(pieces: &[Piece], separators: &str, fields: &mut Vec<String>) {
    let mut current: Option<String> = None;
    for piece in pieces {
        match piece {
            Piece::Literal(text) | Piece::Quoted(text) => current.get_or_insert_default().push_str(text),
            Piece::Boundary => fields.extend(current.take()),
            Piece::Expanded(text) => {
                let mut rest = text.as_str();
                while !rest.is_empty() {
                    let (field, delimiter, after) = next_field(rest, separators);
                    // Only a delimiter other than whitespace can end an empty field.
                    if !field.is_empty() || !delimiter.trim().is_empty() {
                        current.get_or_insert_default().push_str(field);
                    }
                    fields.extend(current.take_if(|_| !delimiter.is_empty()));
                    rest = after;
                }
            }
        }
    }
    fields.extend(current);
}

/// Splits a text into its first field, the delimiter and the rest. The text for an unknown value, `$(...)` or
/// `${...}`, is never split.
pub(super) fn next_field<'a>(text: &'a str, separators: &str) -> (&'a str, &'a str, &'a str) {
    let mut end = 0;
    while let Some(c) = text[end..].chars().next().filter(|c| !separators.contains(*c)) {
        end += c.len_utf8();
        if c == '$' && text[end..].starts_with(['(', '{']) {
            end += bracketed(&text[end..]).unwrap_or(text.len() - end);
        }
    }
    let is_blank = |c: char| c.is_whitespace() && separators.contains(c);
    let rest = text[end..].trim_start_matches(is_blank);
    let rest = rest.strip_prefix(|c| separators.contains(c)).unwrap_or(rest).trim_start_matches(is_blank);
    (&text[..end], &text[end..text.len() - rest.len()], rest)
}
