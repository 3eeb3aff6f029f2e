//! Interprets the properties of brokers, controllers and ZooKeeper servers.
//!
//! This module parses Java's properties syntax (`java.util.Properties.load`), which both Kafka and ZooKeeper use, and
//! keeps line numbers.
//!
//! - [`source`] holds one process's properties, whichever format they came from.
//! - [`script`] gets them from a script that is given in place of a property file.
//! - [`brokers`], [`kraft_options`] and [`zoo_cfg`] turn sources into the models' configurations.
//! - [`accepted`] translates values that only the real systems accept, and [`listeners`] validates listeners.
//! - [`unmodelled`] collects the other properties, for runs on whole Kafka.
//! - [`address`] parses hosts and ports, and [`release`] parses Kafka versions.

pub(crate) mod accepted;
pub(crate) mod address;
pub(crate) mod brokers;
pub(crate) mod kraft_options;
#[cfg(test)]
mod listener_tests;
pub(crate) mod listeners;
#[cfg(test)]
mod not_simulated_tests;
#[cfg(test)]
mod property_tests;
pub(crate) mod release;
pub(crate) mod script;
pub(crate) mod source;
pub(crate) mod unmodelled;
pub(crate) mod zoo_cfg;

use super::ImportError;

/// A key with its value.
#[derive(Clone, Debug, PartialEq, Eq)]
pub(super) struct Property {
    /// The line on which it begins, from 1.
    pub(super) line: usize,
    pub(super) key: String,
    pub(super) value: String,
}

/// Parses a file. Returns every occurrence of a repeated key; the real systems use the last one.
pub(super) fn read(file: &str, text: &str) -> (Vec<Property>, Vec<ImportError>) {
    let mut properties = Vec::new();
    let mut errors = Vec::new();
    for (line, logical) in logical_lines(text) {
        match split(&logical) {
            Ok((key, value)) => properties.push(Property { line, key, value }),
            Err(message) => errors.push(ImportError { file: file.to_owned(), line, message }),
        }
    }
    (properties, errors)
}

fn is_blank(c: char) -> bool {
    matches!(c, ' ' | '\t' | '\u{c}')
}

/// Returns the logical lines, without comments and blank lines, each with the number of its first physical line.
fn logical_lines(text: &str) -> Vec<(usize, String)> {
    // A lone CR also ends a line. Some editors add a byte order mark.
    let text = text.trim_start_matches('\u{feff}').replace("\r\n", "\n").replace('\r', "\n");
    let mut lines: Vec<(usize, String)> = Vec::new();
    let mut continued = false;
    for (index, line) in text.split('\n').enumerate() {
        let line = line.trim_start_matches(is_blank);
        // Within a continuation, `#` and empty lines are not special.
        if !continued && (line.is_empty() || line.starts_with(['#', '!'])) {
            continue;
        }
        let backslashes = line.bytes().rev().take_while(|byte| *byte == b'\\').count();
        let ends_in_continuation = backslashes % 2 == 1;
        let content = if ends_in_continuation { &line[..line.len() - 1] } else { line };
        match lines.last_mut() {
            Some((_, logical)) if continued => logical.push_str(content),
            _ => lines.push((index + 1, content.to_owned())),
        }
        continued = ends_in_continuation;
    }
    lines
}

/// Splits a logical line into key and value at the first unescaped `=`, `:` or blank.
fn split(line: &str) -> Result<(String, String), String> {
    let mut escaped = false;
    let end = line.find(|c| {
        let ends = !escaped && (is_blank(c) || matches!(c, '=' | ':'));
        escaped = c == '\\' && !escaped;
        ends
    });
    let (key, rest) = line.split_at(end.unwrap_or(line.len()));
    let rest = rest.trim_start_matches(is_blank);
    let rest = rest.strip_prefix(['=', ':']).unwrap_or(rest).trim_start_matches(is_blank);
    Ok((unescape(key)?, unescape(rest)?))
}

fn unescape(text: &str) -> Result<String, String> {
    // In UTF-16, as in Java: characters beyond 16 bits are written as two escapes.
    let mut units: Vec<u16> = Vec::with_capacity(text.len());
    let mut chars = text.chars();
    while let Some(c) = chars.next() {
        let c = match (c, if c == '\\' { chars.next() } else { None }) {
            ('\\', Some('u')) => {
                let digits: String = chars.by_ref().take(4).collect();
                let valid = digits.len() == 4 && digits.bytes().all(|digit| digit.is_ascii_hexdigit());
                match u16::from_str_radix(&digits, 16) {
                    Ok(code) if valid => units.push(code),
                    _ => return Err(format!("malformed `\\u{digits}`: expected four hexadecimal digits")),
                }
                continue;
            }
            ('\\', Some('t')) => '\t',
            ('\\', Some('n')) => '\n',
            ('\\', Some('r')) => '\r',
            ('\\', Some('f')) => '\u{c}',
            ('\\', Some(other)) => other,
            ('\\', None) => break,
            (other, _) => other,
        };
        units.extend_from_slice(c.encode_utf16(&mut [0; 2]));
    }
    String::from_utf16(&units)
        .map_err(|_| "unpaired surrogate: escapes from `\\ud800` to `\\udfff` must come in pairs".to_owned())
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn files_are_read_as_java_reads_them() {
        type Expected = &'static [(usize, &'static str, &'static str)];
        let table: &[(&str, Expected)] = &[
            ("a=1", &[(1, "a", "1")]),
            ("a = 1\nb:2\nc 3\nd\t:\t4", &[(1, "a", "1"), (2, "b", "2"), (3, "c", "3"), (4, "d", "4")]),
            ("# c\n! c\n\n   \t\n  a=1", &[(5, "a", "1")]),
            ("a=1 # not a comment ", &[(1, "a", "1 # not a comment ")]),
            ("a=1,\\\n   2,\\\n# 3\nb=4", &[(1, "a", "1,2,# 3"), (4, "b", "4")]),
            ("a=x\\\\\nb=y", &[(1, "a", "x\\"), (2, "b", "y")]),
            ("a=\\\n\nb=1", &[(1, "a", ""), (3, "b", "1")]),
            ("a\\=b\\:c\\ d=e=f:g", &[(1, "a=b:c d", "e=f:g")]),
            ("a==1\nb: =1", &[(1, "a", "=1"), (2, "b", "=1")]),
            ("a\nb=\n=c", &[(1, "a", ""), (2, "b", ""), (3, "", "c")]),
            ("a=\\u00e9\\t\\q\\uD83D\\uDE00", &[(1, "a", "\u{e9}\tq\u{1f600}")]),
            ("a=1\r\nb=2\rc=3", &[(1, "a", "1"), (2, "b", "2"), (3, "c", "3")]),
            ("a=1\\", &[(1, "a", "1")]),
            ("\u{feff}a=1", &[(1, "a", "1")]),
        ];
        for (text, expected) in table {
            let (properties, errors) = read("f", text);
            let found: Vec<_> = properties.iter().map(|p| (p.line, p.key.as_str(), p.value.as_str())).collect();
            assert_eq!(found, *expected, "{text:?}");
            assert_eq!(errors, [], "{text:?}");
        }
    }

    #[test]
    fn broken_escapes_are_errors_with_their_line() {
        for bad in ["\\u00g1", "\\u12", "\\uD83D", "\\uD83Dx", "\\uDE00\\uD83D", "\\u+123"] {
            let (_, errors) = read("f", &format!("a=1\n\nb={bad}"));
            assert_eq!(errors.len(), 1, "{bad}");
            assert_eq!(errors[0].line, 3, "{bad}");
        }
    }
}
