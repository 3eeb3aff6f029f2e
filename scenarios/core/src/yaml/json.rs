//! JSON as the same tree of nodes as YAML.
//!
//! `serde_json` checks the syntax and decodes the strings. It reports no positions and would respell numbers, as in the
//! version `3.10`, so the tree is built from the tokens of the text that it has accepted.

use std::fmt;

use serde::Deserializer as _;
use serde::de::{IgnoredAny, Visitor};

use super::node::{Key, MAX_DEPTH, Node, Position, SyntaxError, Value, too_deep, too_large};

/// The reason why a text was not read as JSON.
pub(super) enum Refusal {
    /// The text is JSON above a limit, or ends too early.
    Final(SyntaxError),
    /// The text may be YAML. If it is written like JSON, this error explains better than YAML's.
    MaybeYaml(Option<SyntaxError>),
}

/// Parses a series of objects or arrays, as `jq` prints them. YAML's comments and `---` may separate them.
pub(super) fn documents(text: &str, max_nodes: usize) -> Result<Vec<Node>, Refusal> {
    let values = split(text)?;

    // Counting first refuses a huge file before its tree fills the memory.
    let tokens = values.iter().flat_map(|(start, end)| Tokens { text: &text[..*end], offset: *start });
    if let Some((offset, _)) = tokens.filter(|(_, token)| !matches!(*token, "}" | "]")).nth(max_nodes) {
        return Err(Refusal::Final(too_large(Cursor::new(text).advance(offset), max_nodes)));
    }

    let mut cursor = Cursor::new(text);
    let mut documents = Vec::new();
    for (start, end) in values {
        let mut tokens = Tokens { text: &text[..end], offset: start };
        documents.extend(node(&mut tokens, &mut cursor, 0).map_err(Refusal::Final)?);
    }
    Ok(documents)
}

/// Replaces the `//` and `/* */` comments in a series of objects or arrays with spaces, which preserves positions.
/// Returns `None` if there are none. YAML would take such a comment for a part of the next key, and so lose that key.
pub(super) fn without_comments(text: &str) -> Option<String> {
    let mut comments = Vec::new();
    let (mut offset, mut depth, mut last) = (0, 0_usize, ',');
    while let Some(next) = text[offset..].chars().next() {
        let (before, rest) = text.split_at(offset);
        if let Some(length) = comment_length(before, rest, last) {
            comments.push(offset..offset + length);
            offset += length;
            continue;
        }

        offset += match next {
            ' ' | '\t' | '\r' | '\n' | '\u{feff}' => next.len_utf8(),
            '#' if depth == 0 || before.ends_with(char::is_whitespace) => line_length(rest),
            '-' if depth == 0 && rest.starts_with("---") => 3,
            // The rest is YAML in block style, in which slashes are ordinary characters.
            _ if depth == 0 && !matches!(next, '{' | '[') => break,
            '"' | '\'' if matches!(last, '{' | '[' | ',' | ':' | '\'') => {
                last = next;
                quoted_length(rest, next)
            }
            _ => {
                depth = depth + usize::from(matches!(next, '{' | '[')) - usize::from(matches!(next, '}' | ']'));
                last = next;
                next.len_utf8()
            }
        };
    }

    let end = comments.last()?.end;
    let mut plain = String::with_capacity(text.len());
    let mut copied = 0;
    for comment in comments {
        plain += &text[copied..comment.start];
        copied = comment.end;
        plain.extend(text[comment].chars().map(|c| if matches!(c, '\r' | '\n') { c } else { ' ' }));
    }
    Some(plain + &text[end..])
}

/// Returns the length of the comment that starts `rest`. `last` ends the previous token.
fn comment_length(before: &str, rest: &str, last: char) -> Option<usize> {
    let body = rest.strip_prefix("//").or_else(|| rest.strip_prefix("/*"))?;
    // YAML allows values without quotes, such as `http://host`, `//share` and `logs/*`.
    let is_in_word =
        before.ends_with(|c: char| !c.is_whitespace() && !",{}[]\"'\u{feff}".contains(c)) && !before.ends_with("*/");
    if (last == ':' || is_in_word) && !body.starts_with(char::is_whitespace) || is_in_word && last == ':' {
        return None;
    }
    if rest.starts_with("//") { Some(line_length(rest)) } else { Some(body.find("*/")? + 4) }
}

fn line_length(text: &str) -> usize {
    text.find(['\r', '\n']).unwrap_or(text.len())
}

/// Returns the length of the string that starts `text`, with its quotes.
fn quoted_length(text: &str, quote: char) -> usize {
    let mut is_escaped = false;
    let is_end = |c: char| {
        let is_end = c == quote && !is_escaped;
        is_escaped = quote == '"' && c == '\\' && !is_escaped;
        is_end
    };
    text[1..].find(is_end).map_or(text.len(), |end| end + 2)
}

/// Returns whether YAML has taken a comment for a part of a key.
pub(super) fn has_comment_in_key(node: &Node) -> bool {
    let is_affected =
        |(key, value): &(Key, Node)| key.name.contains("//") || key.name.contains("/*") || has_comment_in_key(value);
    node.entries().iter().any(is_affected) || node.items().iter().any(has_comment_in_key)
}

/// Checks the syntax, and returns the start and end of each document.
fn split(text: &str) -> Result<Vec<(usize, usize)>, Refusal> {
    let mut values = Vec::new();
    let mut rest = without_separators(text);
    if !rest.starts_with(['{', '[']) {
        return Err(Refusal::MaybeYaml(None));
    }

    while !rest.is_empty() {
        let start = text.len() - rest.len();
        if !rest.starts_with(['{', '[']) {
            let is_separated = values.last().is_some_and(|(_, end)| text[*end..start].contains("---"));
            let error = (Cursor::new(text).advance(start), "not valid JSON: trailing characters".to_owned());
            return Err(Refusal::MaybeYaml((has_quoted_key(text) && !is_separated).then_some(error)));
        }

        // Skipping a value needs no recursion, however deep it is.
        let mut stream = serde_json::Deserializer::from_str(rest).into_iter::<IgnoredAny>();
        if let Some(Err(error)) = stream.next() {
            return Err(refusal(text, start, &error));
        }
        values.push((start, start + stream.byte_offset()));
        rest = without_separators(&rest[stream.byte_offset()..]);
    }
    Ok(values)
}

/// Skips whitespace, byte order marks, comments and `---`.
fn without_separators(mut text: &str) -> &str {
    loop {
        text = text.trim_start_matches([' ', '\t', '\r', '\n', '\u{feff}']);
        if text.starts_with('#') {
            text = text.trim_start_matches(|c| c != '\n' && c != '\r');
        } else if let Some(rest) = text.strip_prefix("---").filter(|rest| rest.starts_with(char::is_whitespace)) {
            text = rest;
        } else {
            return text;
        }
    }
}

/// Returns whether a text is written like JSON, which shows in its first key being quoted.
fn has_quoted_key(text: &str) -> bool {
    without_separators(text).trim_start_matches(|c: char| c.is_whitespace() || matches!(c, '{' | '[')).starts_with('"')
}

/// Classifies an error in the document that begins at `start`.
fn refusal(text: &str, start: usize, error: &serde_json::Error) -> Refusal {
    // The error's column counts bytes, up to and including the offending one.
    let before: usize = text[start..].split_inclusive('\n').take(error.line().saturating_sub(1)).map(str::len).sum();
    let mut offset = (start + before + error.column().saturating_sub(1)).min(text.len());
    while !text.is_char_boundary(offset) {
        offset -= 1;
    }
    let at = Cursor::new(text).advance(offset);

    if !has_quoted_key(&text[start..]) {
        return Refusal::MaybeYaml(None);
    }

    let message = error.to_string().replace(&format!(" at line {} column {}", error.line(), error.column()), "");
    let found = (at, format!("not valid JSON: {message}"));
    if error.is_eof() { Refusal::Final(found) } else { Refusal::MaybeYaml(Some(found)) }
}

/// Builds the next value, or returns `None` at the end of its container.
fn node(tokens: &mut Tokens<'_>, cursor: &mut Cursor<'_>, depth: usize) -> Result<Option<Node>, SyntaxError> {
    let Some((offset, token)) = tokens.next() else { return Ok(None) };
    let at = cursor.advance(offset);
    let value = match token {
        "]" | "}" => return Ok(None),
        "[" | "{" if depth >= MAX_DEPTH => return Err(too_deep(at)),
        "[" => {
            let mut items = Vec::new();
            while let Some(item) = node(tokens, cursor, depth + 1)? {
                items.push(item);
            }
            items.shrink_to_fit();
            Value::List(items)
        }
        "{" => {
            let mut entries = Vec::new();
            while let Some(Node { at, value: Value::Scalar(name) }) = node(tokens, cursor, depth + 1)?
                && let Some(value) = node(tokens, cursor, depth + 1)?
            {
                entries.push((Key { at, name }, value));
            }
            entries.shrink_to_fit();
            Value::Map(entries)
        }
        "null" => Value::Scalar(String::new()),
        string if string.starts_with('"') => {
            let decoded = serde_json::Deserializer::from_str(string).deserialize_bytes(Lossy);
            Value::Scalar(decoded.map_err(|error| (at, format!("not valid JSON: {error}")))?)
        }
        literal => Value::Scalar(literal.to_owned()),
    };
    Ok(Some(Node { at, value }))
}

/// Decodes a string. Half of a surrogate pair, which JSON allows, is replaced, as in Go's tools.
struct Lossy;

impl Visitor<'_> for Lossy {
    type Value = String;

    fn expecting(&self, formatter: &mut fmt::Formatter<'_>) -> fmt::Result {
        formatter.write_str("a string")
    }

    fn visit_bytes<E>(self, bytes: &[u8]) -> Result<String, E> {
        Ok(String::from_utf8_lossy(bytes).into_owned())
    }
}

/// The brackets, strings and literals of valid JSON, each with its offset.
struct Tokens<'a> {
    text: &'a str,
    offset: usize,
}

impl<'a> Iterator for Tokens<'a> {
    type Item = (usize, &'a str);

    fn next(&mut self) -> Option<Self::Item> {
        let bytes = self.text.as_bytes();
        let mut start = self.offset;
        while let b' ' | b'\t' | b'\r' | b'\n' | b',' | b':' = bytes.get(start)? {
            start += 1;
        }

        let mut end = start + 1;
        match bytes[start] {
            b'{' | b'}' | b'[' | b']' => {}
            b'"' => {
                while *bytes.get(end)? != b'"' {
                    end += if bytes[end] == b'\\' { 2 } else { 1 };
                }
                end += 1;
            }
            _ => {
                while !matches!(bytes.get(end)?, b' ' | b'\t' | b'\r' | b'\n' | b',' | b'}' | b']') {
                    end += 1;
                }
            }
        }
        self.offset = end;
        Some((start, &self.text[start..end]))
    }
}

/// Converts ascending offsets to positions in one pass, since a whole file may be one line.
struct Cursor<'a> {
    bytes: &'a [u8],
    offset: usize,
    at: Position,
}

impl<'a> Cursor<'a> {
    fn new(text: &'a str) -> Self {
        Self { bytes: text.as_bytes(), offset: 0, at: Position { line: 1, column: 1 } }
    }

    fn advance(&mut self, to: usize) -> Position {
        while self.offset < to {
            match self.bytes[self.offset] {
                b'\n' => self.at = Position { line: self.at.line + 1, column: 1 },
                // The later bytes of a character.
                0x80..=0xbf => {}
                _ => self.at.column += 1,
            }
            self.offset += 1;
        }
        self.at
    }
}
