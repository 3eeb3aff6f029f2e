//! Placeholders such as `<container_name>`, which manuals leave for the reader to replace.

/// Maximum length of a placeholder.
const MAX_LENGTH: usize = 60;

/// Returns the length of the placeholder at the start of `text`.
pub fn length(text: &[char]) -> Option<usize> {
    let end = text.iter().take(MAX_LENGTH).position(|c| *c == '>')?;
    let is_plain = |c: &char| c.is_ascii_alphanumeric() || "_-. ".contains(*c);
    // `cat <in>out` is two redirections.
    let is_over = text.get(end + 1).is_none_or(|c| c.is_whitespace() || "):;,'\"`".contains(*c));
    let inner = text.get(1..end)?;
    let is_name = inner.first().is_some_and(char::is_ascii_alphabetic) && inner.iter().all(is_plain);
    (is_name && is_over && inner.last() != Some(&' ')).then_some(end + 1)
}

/// Returns the first placeholder in a word.
pub fn find(word: &str) -> Option<String> {
    let start = word.find('<')?;
    let text: Vec<char> = word[start..].chars().take(MAX_LENGTH + 1).collect();
    length(&text).map(|length| text[..length].iter().collect())
}

#[test]
fn only_names_in_angle_brackets_are_placeholders() {
    for (word, expected) in [
        ("pod/<pod name>", Some("<pod name>")),
        ("<in>out", None),
        ("<", None),
        ("<>", None),
        ("< a>", None),
        ("<a >", None),
    ] {
        assert_eq!(find(word).as_deref(), expected, "{word}");
    }
}
