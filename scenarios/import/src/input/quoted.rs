//! Quoted YAML strings whose continuation lines are not indented. The parsers of Compose and Kubernetes accept them.

use faultline_scenario::yaml::node::{self, Position};

/// End of the parser's error for such a string.
const ERROR: &str = "invalid indentation in quoted scalar";
/// Maximum number of strings to indent in a file. Each takes another pass of the parser.
const MAX_STRINGS: usize = 200;

/// Returns `text` with those lines indented, if that makes it valid YAML. Line numbers stay, and so do the strings,
/// since YAML drops the white space that starts a continuation line.
pub(crate) fn indented(text: &str) -> Option<String> {
    let mut repaired: Option<String> = None;
    for _ in 0..=MAX_STRINGS {
        let current = repaired.as_deref().unwrap_or(text);
        match node::documents(current) {
            Ok(_) => return repaired,
            Err((at, message)) if message.ends_with(ERROR) => repaired = Some(indent_string(current, at)?),
            Err(_) => return None,
        }
    }
    None
}

/// Indents the continuation lines of the string whose opening quote is at `at`.
fn indent_string(text: &str, at: Position) -> Option<String> {
    let line: usize = text.split_inclusive('\n').take(at.line - 1).map(str::len).sum();
    let (column, quote) = text[line..].char_indices().nth(at.column - 1).filter(|(_, c)| matches!(c, '"' | '\''))?;
    let (before, rest) = text.split_at(line + column + 1);
    let (string, after) = rest.split_at(closing_quote(rest, quote)?);

    // No string spans two documents.
    if string.contains("\n---") || !string.contains('\n') {
        return None;
    }
    let string = string.replace('\n', &format!("\n{}", " ".repeat(at.column)));
    Some([before, &string, after].concat())
}

/// Returns the offset of the quote that ends a string. `text` starts after the opening one.
fn closing_quote(text: &str, quote: char) -> Option<usize> {
    let mut characters = text.char_indices();
    while let Some((offset, c)) = characters.next() {
        let is_escape = if quote == '"' { c == '\\' } else { c == quote && text[offset + 1..].starts_with(quote) };
        if is_escape {
            characters.next();
        } else if c == quote {
            return Some(offset);
        }
    }
    None
}

#[test]
fn strings_and_line_numbers_stay() {
    let text = indented("a:\n  b:\n    c: \"x \\\"\n  y\"\n    d: 'it''s\nz'\n    e: 1\n").unwrap();
    let documents = node::documents(&text).unwrap();
    let inner = documents[0].get("a").and_then(|node| node.get("b")).unwrap();
    assert_eq!((inner.text("c"), inner.text("d")), (Some("x \" y"), Some("it's z")));
    assert_eq!(inner.get("e").unwrap().at.line, 7);

    // The first string lacks its closing quote.
    assert_eq!(indented("a:\n  b:\n    c: \"x\n  d: \"y\"\n"), None);
}
