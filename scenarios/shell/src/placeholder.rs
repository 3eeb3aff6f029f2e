//! `<container_name>`: what manuals leave to their readers.

/// Longest of them.
const MAX_LENGTH: usize = 60;

/// The length of one at the beginning of a text.
pub fn length(text: &[char]) -> Option<usize> {
    let end = text.iter().take(MAX_LENGTH).position(|c| *c == '>')?;
    let is_plain = |c: &char| c.is_ascii_alphanumeric() || "_-. ".contains(*c);
    // `cat <in>out` has two files.
    let is_over = text.get(end + 1).is_none_or(|c| c.is_whitespace() || "):;,'\"`".contains(*c));
    let inner = text.get(1..end)?;
    let is_name = inner.first().is_some_and(char::is_ascii_alphabetic) && inner.iter().all(is_plain);
    (is_name && is_over && inner.last() != Some(&' ')).then_some(end + 1)
}

/// The first one in a word.
pub fn find(word: &str) -> Option<String> {
    let start = word.find('<')?;
    let text: Vec<char> = word[start..].chars().take(MAX_LENGTH + 1).collect();
    length(&text).map(|length| text[..length].iter().collect())
}

#[test]
fn only_names_are_to_be_filled_in() {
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
