//! Variables of compose files, and the files that hold them.

use std::collections::BTreeMap;

/// Variables by name.
pub(super) type Variables = BTreeMap<String, String>;

/// The variables of a container by name; each comes with its line.
pub(super) fn of(environment: &[(String, String, usize)]) -> Variables {
    environment.iter().map(|(name, value, _)| (name.clone(), value.clone())).collect()
}

/// How deep a default may hold further variables.
const MAX_DEPTH: usize = 8;
/// How much longer a text may become by its variables. Those of a shell may hold each other twice, and so on.
const MAX_GROWTH: usize = 100_000;

/// An env file: `NAME=value` on each line, the value perhaps in quotes.
pub(super) fn read(text: &str) -> impl Iterator<Item = (String, String)> {
    text.trim_start_matches('\u{feff}').split(['\n', '\r']).filter_map(|line| {
        let line = line.trim();
        let (name, value) = line.strip_prefix("export ").unwrap_or(line).split_once('=')?;
        let is_comment = name.starts_with('#');
        (!is_comment).then(|| (name.trim().to_owned(), unquoted(value.trim())))
    })
}

pub(super) fn unquoted(value: &str) -> String {
    for quote in ['"', '\''] {
        if let Some((inner, _)) = value.strip_prefix(quote).and_then(|rest| rest.split_once(quote)) {
            return inner.to_owned();
        }
    }
    value.split(" #").next().unwrap_or_default().trim_end().to_owned()
}

/// The text with its variables filled in, as compose does it: `$NAME`, `${NAME}`, `${NAME:-default}`, `${NAME:+other}`, and `$$`
/// for a dollar sign. Those that nobody sets stay placeholders.
pub(super) fn fill(text: &str, variables: &Variables) -> String {
    fill_to(text, variables, 0)
}

fn fill_to(text: &str, variables: &Variables, depth: usize) -> String {
    let (mut filled, mut rest) = (String::new(), text);
    let closings = closings(text);
    let fits = |filled: &String, value: &String| filled.len() + value.len() <= text.len() + MAX_GROWTH;
    while let Some((before, after)) = rest.split_once('$') {
        filled.push_str(before);
        let begin = text.len() - after.len();
        let end = closings.get(begin).copied().filter(|end| *end > 0 && depth < MAX_DEPTH);
        let name_ends = |text: &str| text.find(|c: char| !c.is_ascii_alphanumeric() && c != '_').unwrap_or(text.len());
        if let Some(after) = after.strip_prefix('$') {
            filled.push('$');
            rest = after;
        } else if let Some(end) = end {
            let inner = &text[begin + 1..end];
            let (name, operation) = inner.split_at(name_ends(inner));
            let strict = operation.starts_with(':');
            let set = variables.get(name).filter(|value| !strict || !value.is_empty());
            let operation = operation.trim_start_matches(':');
            match (operation.chars().next(), set) {
                (Some('-'), None) => filled.push_str(&fill_to(&operation[1..], variables, depth + 1)),
                (Some('+'), Some(_)) => filled.push_str(&fill_to(&operation[1..], variables, depth + 1)),
                (Some('+'), None) => {}
                (_, Some(value)) if fits(&filled, value) => filled.push_str(value),
                _ => write(&mut filled, name),
            }
            rest = &text[end + 1..];
        } else {
            let (name, after) = after.split_at(name_ends(after));
            match variables.get(name) {
                Some(value) if fits(&filled, value) => filled.push_str(value),
                _ => write(&mut filled, name),
            }
            rest = after;
        }
    }
    filled + rest
}

/// A placeholder, which is known as such wherever it ends up.
fn write(filled: &mut String, name: &str) {
    filled.extend(if name.is_empty() { ["$", "", ""] } else { ["${", name, "}"] });
}

/// At the position of each brace that opens, the position of the one that closes it; 0 elsewhere.
fn closings(text: &str) -> Vec<usize> {
    let (mut closings, mut open) = (vec![0; text.len()], Vec::new());
    for (at, byte) in text.bytes().enumerate() {
        if byte == b'{' {
            open.push(at);
        } else if let Some(begin) = open.pop_if(|_| byte == b'}') {
            closings[begin] = at;
        }
    }
    closings
}

#[test]
fn variables_are_filled_in_as_compose_does_it() {
    let env = "\u{feff}# comment\nA=1\r\nexport B=\"two # words\"\rEMPTY=\nC = 'x' # why\nD=4 # four\nnonsense\n";
    let variables: Variables = read(env).collect();
    for (text, expected) in [
        ("$A-${B}", "1-two # words"),
        ("${C}${D}", "x4"),
        ("${EMPTY:-none}${EMPTY-none}", "none"),
        ("${NONE:-${A}}:${NONE-b}", "1:b"),
        ("${A:+set}${NONE:+set}", "set"),
        ("${NONE:?must be set}$NONE", "${NONE}${NONE}"),
        ("5$ or 5$$", "5$ or 5$"),
        ("${A", "${A"),
    ] {
        assert_eq!(fill(text, &variables), expected, "{text}");
    }
    let deep = "${X:-".repeat(100_000) + &"}".repeat(100_000);
    assert!(fill(&deep, &variables).len() <= deep.len());
}
