//! The regular expressions that clients send to brokers, in the syntax of RE2.

use regex_lite::{Error, Regex, RegexBuilder};

/// Maximum size of a compiled pattern in bytes. The time of a match is proportional to it.
const MAX_SIZE: usize = 1 << 20;

/// Compiles a pattern that must match a whole name.
pub(super) fn compile(pattern: &str) -> Result<Regex, Error> {
    let build = |pattern: &str| RegexBuilder::new(pattern).size_limit(MAX_SIZE).build();
    let pattern = unquoted(pattern);
    // On its own first, because the anchors' parentheses would balance `a)(b`.
    build(&pattern)?;
    build(&format!("^(?:{pattern})$"))
}

/// Replaces `\Q...\E`, which Java's `Pattern.quote` writes and `regex-lite` lacks.
fn unquoted(mut pattern: &str) -> String {
    let mut plain = String::new();
    while let Some((before, rest)) = pattern.split_once(r"\Q") {
        let quoted;
        (quoted, pattern) = rest.split_once(r"\E").unwrap_or((rest, ""));
        plain.extend([before, &regex_lite::escape(quoted)]);
    }
    plain + pattern
}

#[test]
fn a_pattern_matches_whole_names_and_may_quote() {
    let pattern = compile(r"\Qa.b\E-\d+|c").unwrap();
    assert_eq!(
        ["a.b-12", "c", "a_b-1", "a.b-1x", "cc"].map(|it| pattern.is_match(it)),
        [true, true, false, false, false]
    );
    assert!(compile("a)(b").is_err());
}
