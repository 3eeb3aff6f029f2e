//! Regular expressions in the syntax of `sed`, `grep` and Python, translated for `fancy-regex` and matched per line.

use fancy_regex::{Captures, Regex, RegexBuilder};

use super::{Machines, Origin, Text};

/// Maximum number of backtracking steps in one search.
const MAX_BACKTRACKS: usize = 200_000;
/// Maximum size of a compiled pattern, in bytes.
const MAX_COMPILED: usize = 1 << 20;
/// Maximum length of a pattern and of the result of a replacement, in bytes.
const MAX_LENGTH: usize = 20_000;
/// `\b`. Character classes are spelt out because the Unicode tables are not compiled in.
const WORD_BOUNDARY: &str = "(?:(?<=[[:word:]])(?![[:word:]])|(?<![[:word:]])(?=[[:word:]]))";

/// The syntax of a pattern.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum Dialect {
    /// `sed` and `grep`: `(`, `{`, `|`, `+` and `?` are operators only after a `\`.
    Basic,
    /// `sed -E`, `grep -E` and Python.
    Extended,
}

/// The reason why an edit or a search was not evaluated.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum Skipped {
    /// The pattern or the command is not supported.
    Unsupported,
    /// Matching exceeded [`MAX_BACKTRACKS`].
    BacktrackLimit,
}

impl Skipped {
    /// Reports the backtracking limit, if that is the reason.
    pub(super) fn report_limit(self, machines: &mut Machines<'_>, origin: &Origin) {
        if self == Self::BacktrackLimit {
            let what =
                format!("a regular expression needs more than {MAX_BACKTRACKS} backtracking steps and is skipped");
            machines.limit(origin, what);
        }
    }
}

/// Converts a matching error. A compiled pattern fails only by exhausting its backtracking steps or its stack.
fn exhausted(_: fancy_regex::Error) -> Skipped {
    Skipped::BacktrackLimit
}

/// A compiled pattern.
#[derive(Clone, Debug)]
pub(crate) struct Pattern(Regex);

impl Pattern {
    /// Compiles a pattern. Returns `None` if it is invalid or unsupported.
    pub(crate) fn new(text: &str, dialect: Dialect) -> Option<Self> {
        let text = Some(text.strip_prefix("(?m)").unwrap_or(text)).filter(|text| text.len() <= MAX_LENGTH)?;
        let mut builder = RegexBuilder::new(&translate(text, dialect)?);
        builder.dot_matches_new_line(true).backtrack_limit(MAX_BACKTRACKS).delegate_size_limit(MAX_COMPILED);
        builder.build().ok().map(Self)
    }

    /// Like [`Self::new`], for `sed` and `grep`, in which Python's classes, lazy quantifiers and lookarounds mean
    /// something else.
    pub(super) fn posix(text: &str, dialect: Dialect) -> Option<Self> {
        // In a bracket, `\s` is a backslash and an `s`. Bitnami's scripts look for every key with this prefix.
        let text = &text.replace(r"^[#\s]", r"^[#\\s]");
        let mut chars = text.chars().peekable();
        let mut is_in_bracket = false;
        while let Some(c) = chars.next() {
            match c {
                '\\' => {
                    let letters = if is_in_bracket { "nt" } else { "ntrsSwWb" };
                    chars
                        .next()
                        .filter(|c| if c.is_alphabetic() { letters.contains(*c) } else { !"`'".contains(*c) })?;
                }
                '[' => is_in_bracket = true,
                ']' => is_in_bracket = false,
                '(' | '*' | '+' | '?'
                    if !is_in_bracket && dialect == Dialect::Extended && chars.peek() == Some(&'?') =>
                {
                    return None;
                }
                _ => {}
            }
        }
        Self::new(text, dialect)
    }

    /// Returns whether the pattern matches anywhere in the line.
    pub(crate) fn is_in(&self, line: &str) -> Result<bool, Skipped> {
        self.0.is_match(line).map_err(exhausted)
    }

    /// Returns for each line whether the pattern matches.
    pub(super) fn matching_lines(&self, text: &Text) -> Result<Vec<bool>, Skipped> {
        text.lines.iter().map(|line| self.is_in(&line.text)).collect()
    }

    /// Replaces the first match, or every match if `all` is set. Returns `None` if there is no match. In the
    /// replacement `with`, `\1` is a group and `\0` the whole match.
    pub(crate) fn replace(&self, line: &str, with: &str, all: bool) -> Result<Option<String>, Skipped> {
        let mut new = None::<String>;
        let mut done = 0;
        for captures in self.0.captures_iter(line) {
            let captures = captures.map_err(exhausted)?;
            let Some(found) = captures.get(0) else { continue };
            let new = new.get_or_insert_default();
            new.extend([&line[done..found.start()], &substitute(with, &captures)]);
            done = found.end();
            if !all || new.len() > MAX_LENGTH {
                break;
            }
        }
        Ok(new.map(|new| new + &line[done..]))
    }

    /// Returns the replacement text `with`, with the groups of the first match substituted.
    pub(crate) fn expand(&self, line: &str, with: &str) -> Result<Option<String>, Skipped> {
        Ok(self.0.captures(line).map_err(exhausted)?.map(|captures| substitute(with, &captures)))
    }
}

/// Expands `\0` to `\9`, `\n` and `\t` in a replacement.
fn substitute(with: &str, captures: &Captures<'_, str>) -> String {
    let mut text = String::new();
    let mut chars = with.chars();
    while let Some(c) = chars.next().filter(|_| text.len() <= MAX_LENGTH) {
        match (c, if c == '\\' { chars.next() } else { None }) {
            (_, Some(digit @ '0'..='9')) => {
                text.extend(captures.get(digit as usize - '0' as usize).map(|it| it.as_str()));
            }
            (_, Some('n')) => text.push('\n'),
            (_, Some('t')) => text.push('\t'),
            (c, escaped) => text.push(escaped.unwrap_or(c)),
        }
    }
    text
}

/// The kind of the previous token, which decides whether `*` and `^` are operators.
#[derive(Clone, Copy, PartialEq, Eq)]
enum Previous {
    /// The start of the pattern, a group or an alternative.
    Start,
    Atom,
    Quantifier,
    Other,
}

/// Translates a pattern into the syntax of `fancy-regex`. Backreferences, flags and named groups are not supported.
fn translate(text: &str, dialect: Dialect) -> Option<String> {
    let is_extended = dialect == Dialect::Extended;
    let mut out = String::new();
    let mut chars = text.chars();
    let mut previous = Previous::Start;
    while let Some(first) = chars.next() {
        let (c, is_escaped) = if first == '\\' { (chars.next()?, true) } else { (first, false) };
        let is_operator = if "(){|+?".contains(c) { is_escaped != is_extended } else { !is_escaped };
        let rest = chars.as_str();
        let (token, kind) = match c {
            '(' if is_operator => {
                let kind = ["?:", "?=", "?!", "?<=", "?<!"].into_iter().find(|kind| rest.starts_with(kind));
                (kind.is_some() || !rest.starts_with('?')).then_some(())?;
                chars = rest[kind.map_or(0, str::len)..].chars();
                (format!("({}", kind.unwrap_or_default()), Previous::Start)
            }
            '|' if is_operator => (c.to_string(), Previous::Start),
            ')' | '.' if is_operator => (c.to_string(), Previous::Atom),
            '*' | '+' | '?' if is_operator && previous == Previous::Atom => (c.to_string(), Previous::Quantifier),
            '?' if is_operator && is_extended && previous == Previous::Quantifier => (c.to_string(), Previous::Other),
            '{' if is_operator && previous == Previous::Atom => match interval(rest, is_extended) {
                Some((bounds, after)) => {
                    chars = after.chars();
                    (format!("{{{bounds}}}"), Previous::Quantifier)
                }
                None => (literal(c), Previous::Atom),
            },
            '^' if is_operator && (is_extended || previous == Previous::Start) => (c.to_string(), Previous::Other),
            '$' if is_operator
                && (is_extended || rest.is_empty() || rest.starts_with("\\|") || rest.starts_with("\\)")) =>
            {
                (c.to_string(), Previous::Other)
            }
            '[' if is_operator => (bracket(&mut chars)?, Previous::Atom),
            'b' | '<' | '>' if is_escaped => (WORD_BOUNDARY.to_owned(), Previous::Other),
            'A' if is_escaped => ("^".to_owned(), Previous::Other),
            'Z' if is_escaped => ("$".to_owned(), Previous::Other),
            '1'..='9' if is_escaped => return None,
            _ if is_escaped => (format!("[{}]", escaped(c)), Previous::Atom),
            _ => (literal(c), Previous::Atom),
        };
        out.push_str(&token);
        previous = kind;
    }
    Some(out)
}

/// Parses the text after the `{` of `{2}`, `{2,}` or `{2,5}`. Returns the bounds and the remaining text.
fn interval(text: &str, is_extended: bool) -> Option<(&str, &str)> {
    let (bounds, rest) = text.split_once(if is_extended { "}" } else { "\\}" })?;
    let (min_repeats, max_repeats) = bounds.split_once(',').unwrap_or((bounds, ""));
    (min_repeats.parse::<u8>().is_ok() && (max_repeats.is_empty() || max_repeats.parse::<u8>().is_ok()))
        .then_some((bounds, rest))
}

/// Translates the rest of a bracket expression.
fn bracket(chars: &mut std::str::Chars<'_>) -> Option<String> {
    let negation = if chars.as_str().starts_with('^') { chars.next().map(String::from)? } else { String::new() };
    let mut members = String::new();
    loop {
        let rest = chars.as_str();
        if let Some((name, after)) = rest.strip_prefix("[:").and_then(|rest| rest.split_once(":]")) {
            members.extend(["[:", name, ":]"]);
            *chars = after.chars();
            continue;
        }
        members.push_str(&match chars.next()? {
            ']' if !members.is_empty() => return Some(format!("[{negation}{members}]")),
            '\\' => escaped(chars.next()?),
            low if chars.as_str().starts_with('-') && !chars.as_str().starts_with("-]") => {
                format!("{}-{}", literal(low), literal(chars.nth(1)?))
            }
            c => literal(c),
        });
    }
}

/// Translates the character after a `\` into a member of a bracket expression.
fn escaped(c: char) -> String {
    let negation = if c.is_ascii_uppercase() { "^" } else { "" };
    match c {
        'd' | 'D' => format!("[:{negation}digit:]"),
        's' | 'S' => format!("[:{negation}space:]"),
        'w' | 'W' => format!("[:{negation}word:]"),
        't' | 'n' | 'r' => format!("\\{c}"),
        c => literal(c),
    }
}

fn literal(c: char) -> String {
    if c.is_ascii_punctuation() { format!("\\x{:02x}", u32::from(c)) } else { c.to_string() }
}

#[test]
fn patterns_match_according_to_their_dialect() {
    use Dialect::{Basic, Extended};
    for (pattern, dialect, line, with, expected) in [
        (r"^#\?\(port\)=.*", Basic, "#port=1", r"\1=2", "port=2"),
        (r"(a)+", Basic, "x(a)+", "y", "xy"),
        (r"^#?\s*(a|bc)\.d=[0-9]{1,3}$", Extended, "# bc.d=12", r"\1", "bc"),
        (r"(?<=id=).*", Extended, "id=0", "7", "id=7"),
        (r"^(?!#)(.*?)=", Extended, "a=b=c", r"\1:", "a:b=c"),
        (r"[^[:space:]=]*$", Basic, "a = é", "z", "a = z"),
        (r".*", Basic, "old", "new", "new"),
        (r"\bid\b", Extended, "id valid id_ id", "x", "x valid id_ x"),
        (r"*a\{2\}{1}^$x", Basic, "*aa{1}^$x", "y", "y"),
        (r"[]&&a-c[-]\+", Basic, "x]&b[-y", "_", "x_y"),
        (r"\D\W[\w.]+", Extended, "1é a_.1", "_", "1_"),
        (r"b*", Basic, "abc", "-", "-a-c-"),
        (r"@{ID}", Extended, "x@{ID}@{ID}", r"<\0>", "x<@{ID}><@{ID}>"),
    ] {
        let replaced = Pattern::new(pattern, dialect).and_then(|it| it.replace(line, with, true).unwrap());
        assert_eq!(replaced.as_deref(), Some(expected), "{pattern}");
    }
    for unknown in ["(a", r"(a)\1", "[a", "(?P<x>a)", &"(".repeat(10_000), "((a{200}){200}){200}"] {
        assert!(Pattern::new(unknown, Extended).is_none(), "{unknown}");
    }
    assert!(Pattern::new("(a*)*b", Extended).is_some_and(|it| it.is_in(&"a".repeat(5_000)) == Ok(false)));
}
