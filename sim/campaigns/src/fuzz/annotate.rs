//! Formats failures as GitHub Actions annotations.

use super::findings::Group;
use super::known_bugs::Occurrences;

/// Returns one annotation line for each failure group.
pub fn github(groups: &[Group], repeat: impl Fn(u64) -> String) -> String {
    let line = |group: &Group| {
        let title = format!("{} (seed {})", group.law, group.smallest);
        let repeat = repeat(group.smallest);
        let message = format!("{}\n{} seeds; repeat with: {repeat}", group.what, group.seeds);
        format!("::error title={}::{}\n", property(&title), data(&message))
    };
    groups.iter().map(line).collect()
}

/// Returns one warning for each allowed bug that occurred.
pub fn github_warnings(bugs: &[Occurrences<'_>], repeat: impl Fn(u64) -> String) -> String {
    let line = |known: &Occurrences<'_>| {
        let message = format!("{} in {}; repeat with: {}", known.bug.text(), known.frequency(), repeat(known.seeds[0]));
        format!("::warning title=Known bug {}::{}\n", property(&known.bug.name), data(&message))
    };
    bugs.iter().map(line).collect()
}

/// Escapes a message as `@actions/core` does.
pub fn data(text: &str) -> String {
    text.replace('%', "%25").replace('\r', "%0D").replace('\n', "%0A")
}

/// Escapes a property value as `@actions/core` does.
pub fn property(text: &str) -> String {
    data(text).replace(':', "%3A").replace(',', "%2C")
}

#[test]
fn command_delimiters_are_escaped() {
    let group = Group {
        law: "J-LOST-WRITE".to_owned(),
        signature: String::new(),
        seeds: 2,
        smallest: 17,
        what: "100% lost\nall".to_owned(),
        at_ns: 0,
        faults: 1,
        replay: None,
    };
    assert_eq!(
        github(&[group], |seed| format!("again {seed}")),
        "::error title=J-LOST-WRITE (seed 17)::100%25 lost%0Aall%0A2 seeds; repeat with: again 17\n"
    );
    assert_eq!(property("a:b,c"), "a%3Ab%2Cc");
}
