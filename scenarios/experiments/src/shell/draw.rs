//! Who is drawn. A script that puts one of several into a variable means the same one wherever it names that.

use std::collections::BTreeMap;

use crate::step::{Hit, Pick};

/// What draws.
const DRAWS: &[&str] = &["shuf", "sort -R", "sort --random-sort", "RANDOM"];
/// What stands before the number of a draw.
const MARK: char = '#';
/// Longest command that is looked at: values may grow, and change again and again.
const MAX_LENGTH: usize = 2_000;

/// The value of a variable; one that a command draws gets a number, by which it is known again.
pub(super) fn numbered(value: String, number: usize) -> String {
    if value.len() > MAX_LENGTH {
        return value;
    }
    let is_drawn = DRAWS.iter().any(|word| value.contains(word)) && number_of(&value).is_none();
    match value.strip_suffix(')').filter(|_| is_drawn && value.starts_with("$(")) {
        Some(command) => format!("{command} {MARK}{number})"),
        None => value,
    }
}

/// The number of the draw that a command is.
pub(super) fn number_of(command: &str) -> Option<&str> {
    let (_, last) = command.trim_end_matches(')').rsplit_once(' ')?;
    last.strip_prefix(MARK).filter(|number| !number.is_empty() && number.bytes().all(|byte| byte.is_ascii_digit()))
}

/// The same without numbers, as people wrote it.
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

/// A name with the number of its draw.
pub(super) fn named(name: &str, command: &str) -> String {
    number_of(command).map_or_else(|| name.to_owned(), |number| format!("{name}{MARK}{number}"))
}

/// Takes the numbers away again. Who is drawn once and hit again is the first one each time: each fault of a schedule draws by itself.
/// The lines and words of those hits.
pub(super) fn settle(hits: &mut [Hit]) -> Vec<(usize, String)> {
    let of = |hit: &Hit| -> Option<String> {
        let names = hit.whom.names.iter().chain(&hit.toward.names);
        // An unknown variable may contain the mark too: `${PWD##*/}`.
        let numbers = names.filter_map(|name| name.rsplit_once(MARK)).map(|(_, number)| number);
        numbers.filter(|number| number.parse::<usize>().is_ok()).map(str::to_owned).next()
    };
    let mut count: BTreeMap<String, usize> = BTreeMap::new();
    hits.iter().filter_map(of).for_each(|number| *count.entry(number).or_default() += 1);
    let mut fixed = Vec::new();
    for hit in hits {
        let Some(number) = of(hit) else { continue };
        let is_hit_again = count.get(&number).is_some_and(|count| *count > 1);
        for whom in [&mut hit.whom, &mut hit.toward] {
            let end = format!("{MARK}{number}");
            let mut is_drawn = false;
            for name in &mut whom.names {
                is_drawn |= name.ends_with(&end);
                name.truncate(name.strip_suffix(&end).unwrap_or(name).len());
            }
            // One of all has no name but its number.
            whom.names.retain(|name| !name.is_empty());
            if let (true, true, Pick::Some(drawn)) = (is_drawn, is_hit_again, whom.pick) {
                whom.pick = Pick::First(drawn);
            }
        }
        if is_hit_again {
            fixed.push((hit.line, hit.words.clone()));
        }
    }
    fixed
}

#[test]
fn numbers_come_and_go() {
    let value = numbered("$(kubectl get pods -o name | shuf -n 1)".to_owned(), 7);
    assert_eq!(value, "$(kubectl get pods -o name | shuf -n 1 #7)");
    assert_eq!((number_of(&value), numbered(value.clone(), 8)), (Some("7"), value.clone()));
    assert_eq!(plain(&format!("delete {value} #1 of all")), "delete $(kubectl get pods -o name | shuf -n 1) #1 of all");
    assert_eq!(numbered("$(ls)".to_owned(), 1), "$(ls)");
}
