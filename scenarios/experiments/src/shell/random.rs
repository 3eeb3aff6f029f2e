//! Random targets. A target that is picked once and stored in a variable is the same wherever the variable is used.

use std::collections::BTreeMap;

use crate::step::{Hit, Pick};

/// Commands and variables that make a random choice.
const RANDOM_SOURCES: &[&str] = &["shuf", "sort -R", "sort --random-sort", "RANDOM"];
/// Prefix of the number that identifies a random pick.
const MARK: char = '#';
/// Maximum length of a value that is examined, since a loop may reassign a growing value many times.
const MAX_LENGTH: usize = 2_000;

/// Tags `value` with `number` if it is an untagged command that makes a random pick.
pub(super) fn numbered(value: String, number: usize) -> String {
    if value.len() > MAX_LENGTH {
        return value;
    }
    let is_random = RANDOM_SOURCES.iter().any(|word| value.contains(word)) && number_of(&value).is_none();
    match value.strip_suffix(')').filter(|_| is_random && value.starts_with("$(")) {
        Some(command) => format!("{command} {MARK}{number})"),
        None => value,
    }
}

/// Returns the number with which a command is tagged.
pub(super) fn number_of(command: &str) -> Option<&str> {
    let (_, last) = command.trim_end_matches(')').rsplit_once(' ')?;
    last.strip_prefix(MARK).filter(|number| !number.is_empty() && number.bytes().all(|byte| byte.is_ascii_digit()))
}

/// Removes the tags from a text.
pub(super) fn plain(text: &str) -> String {
    let mut parts = text.split(" #");
    let mut plain = parts.next().unwrap_or_default().to_owned();
    for part in parts {
        let rest = part.trim_start_matches(|c: char| c.is_ascii_digit());
        if rest.len() < part.len() && rest.starts_with(')') {
            plain.push_str(rest);
        } else {
            plain.extend([" #", part]);
        }
    }
    plain
}

/// Appends the tag of `command`, if it has one, to `name`.
pub(super) fn named(name: &str, command: &str) -> String {
    number_of(command).map_or_else(|| name.to_owned(), |number| format!("{name}{MARK}{number}"))
}

/// Removes the tags from the targets of faults.
///
/// Each fault of a schedule picks its target independently, so a pick that several faults share is replaced by the
/// first candidate. Returns the line and the command of those faults.
pub(super) fn settle(hits: &mut [Hit]) -> Vec<(usize, String)> {
    let of = |hit: &Hit| -> Option<String> {
        let names = hit.whom.names.iter().chain(&hit.toward.names);
        // The text of an unknown variable may also contain [`MARK`], as in `${PWD##*/}`.
        let numbers = names.filter_map(|name| name.rsplit_once(MARK)).map(|(_, number)| number);
        numbers.filter(|number| number.parse::<usize>().is_ok()).map(str::to_owned).next()
    };
    let mut count: BTreeMap<String, usize> = BTreeMap::new();
    hits.iter().filter_map(of).for_each(|number| *count.entry(number).or_default() += 1);
    let mut fixed = Vec::new();
    for hit in hits {
        let Some(number) = of(hit) else { continue };
        let is_hit_again = count.get(&number).is_some_and(|count| *count > 1);
        for selector in [&mut hit.whom, &mut hit.toward] {
            let end = format!("{MARK}{number}");
            let mut is_random = false;
            for name in &mut selector.names {
                is_random |= name.ends_with(&end);
                name.truncate(name.strip_suffix(&end).unwrap_or(name).len());
            }
            // A pick among all processes has only its tag as a name.
            selector.names.retain(|name| !name.is_empty());
            if let (true, true, Pick::Some(picked)) = (is_random, is_hit_again, selector.pick) {
                selector.pick = Pick::First(picked);
            }
        }
        if is_hit_again {
            fixed.push((hit.line, hit.words.clone()));
        }
    }
    fixed
}

#[test]
fn tags_are_added_once_and_removed() {
    let value = numbered("$(kubectl get pods -o name | shuf -n 1)".to_owned(), 7);
    assert_eq!(value, "$(kubectl get pods -o name | shuf -n 1 #7)");
    assert_eq!((number_of(&value), numbered(value.clone(), 8)), (Some("7"), value.clone()));
    assert_eq!(plain(&format!("delete {value} #1 of all")), "delete $(kubectl get pods -o name | shuf -n 1) #1 of all");
    assert_eq!(numbered("$(ls)".to_owned(), 1), "$(ls)");
}
