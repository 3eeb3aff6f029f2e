//! Conditions, as far as the script says what they compare.

/// Whether a test holds; `None` where nobody knows before the script runs.
pub fn holds(words: &[String]) -> Option<bool> {
    let words: Vec<&str> =
        words.iter().map(String::as_str).filter(|word| !matches!(*word, "[" | "]" | "[[" | "]]")).collect();
    if let Some(at) = words.iter().position(|word| matches!(*word, "-o" | "||")) {
        let owned = |words: &[&str]| words.iter().map(|word| (*word).to_owned()).collect::<Vec<_>>();
        return Some(holds(&owned(&words[..at]))? || holds(&owned(&words[at + 1..]))?);
    }
    let known = |word: &str| !word.contains('$');
    match &words[..] {
        ["true" | ":"] => Some(true),
        ["false"] => Some(false),
        ["!", rest @ ..] => {
            let rest: Vec<String> = rest.iter().map(|word| (*word).to_owned()).collect();
            holds(&rest).map(|holds| !holds)
        }
        ["-z", text] if known(text) => Some(text.is_empty()),
        ["-z"] => Some(true),
        ["-n", text] if known(text) => Some(!text.is_empty()),
        ["-n"] => Some(false),
        [a, operator, b] if known(a) && known(b) => {
            let numbers = || Some((a.parse::<i64>().ok()?, b.parse::<i64>().ok()?));
            match *operator {
                "=" | "==" => Some(a == b),
                "!=" => Some(a != b),
                "-eq" => numbers().map(|(a, b)| a == b),
                "-ne" => numbers().map(|(a, b)| a != b),
                "-lt" => numbers().map(|(a, b)| a < b),
                "-le" => numbers().map(|(a, b)| a <= b),
                "-gt" => numbers().map(|(a, b)| a > b),
                "-ge" => numbers().map(|(a, b)| a >= b),
                _ => None,
            }
        }
        _ => None,
    }
}

/// Most rounds of one loop that are followed.
pub const MAX_ROUNDS: usize = 10_000;

/// The values that a variable takes in `for ((i = 0; i < 5; i++))`.
pub fn counted(head: &str, value: impl Fn(&str) -> Option<i64>) -> Option<(String, std::ops::Range<i64>)> {
    let mut parts = head.split(';');
    let (name, first) = parts.next()?.split_once('=')?;
    let (name, condition) = (name.trim(), parts.next()?.trim().strip_prefix(name.trim())?.trim());
    let (last, included) = match condition.strip_prefix("<=") {
        Some(last) => (last, 1),
        None => (condition.strip_prefix('<')?, 0),
    };
    let number = |text: &str| text.trim().parse().ok().or_else(|| value(text.trim().trim_start_matches('$')));
    let (first, last) = (number(first)?, number(last)?.checked_add(included)?);
    Some((name.to_owned(), first..last))
}

#[test]
fn only_what_is_known_is_decided() {
    let holds = |text: &str| holds(&text.split(' ').map(str::to_owned).collect::<Vec<_>>());
    assert_eq!(
        (holds("[ 3 -lt 5 ]"), holds("[ $1 = a ]"), holds("! false"), holds("[[ a != a ]]")),
        (Some(true), None, Some(true), Some(false))
    );
    assert_eq!(counted("i=0; i<3; i++", |_| None), Some(("i".to_owned(), 0..3)));
    assert_eq!(counted("i=1; i<=N; i++", |name| (name == "N").then_some(2)), Some(("i".to_owned(), 1..3)));
}
