//! Version numbers of the real systems, and tests for which versions contain a change.

use std::fmt;

use crate::options::OptionError;

/// A release, such as `2.8.1`. A later one compares greater.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub struct Release {
    /// The release line: `2.8`, or `0.11.0` for Kafka before 1.0.
    line: [u8; 3],
    fix: u8,
}

impl Release {
    /// Parses a full version number; returns `None` if `text` is not one.
    pub fn parse(text: &str) -> Option<Self> {
        let number = |text: &str| {
            let digits = !text.is_empty() && text.bytes().all(|byte| byte.is_ascii_digit());
            text.parse().ok().filter(|_| digits && (text == "0" || !text.starts_with('0')))
        };
        let numbers: Vec<u8> = text.split('.').map(number).collect::<Option<_>>()?;
        match numbers[..] {
            [0, minor, patch, fix] => Some(Self { line: [0, minor, patch], fix }),
            [major, minor, fix] if major > 0 => Some(Self { line: [major, minor, 0], fix }),
            _ => None,
        }
    }

    /// Finds `text` in `known` (sorted oldest first): an exact version, or the latest of a release line (`2.8`,
    /// `0.11`).
    pub fn find(known: &[&str], text: &str) -> Option<Self> {
        let text = text.trim();
        let is_line =
            |name: &str| text.contains('.') && name.strip_prefix(text).is_some_and(|fix| fix.starts_with('.'));
        known.iter().rfind(|name| **name == text || is_line(name)).and_then(|name| Self::parse(name))
    }

    /// Returns whether this version contains a change. `first` lists the first version with the change in each release
    /// line, such as `2.7.2, 2.8.1, 3.0.0`. Newer release lines have the change too, unless the entry ends in `only`.
    /// Older release lines do not have it. Other words, such as `never`, match no version.
    pub fn has(self, first: &str) -> bool {
        let mut has = false;
        for entry in first.split(',') {
            let (release, rest) = entry.trim().split_once(' ').unwrap_or((entry.trim(), ""));
            match Self::parse(release) {
                Some(first) if first.line == self.line || first.line < self.line && rest != "only" => {
                    has = first <= self;
                }
                _ => {}
            }
        }
        has
    }

    /// Returns the major and minor version.
    pub(crate) const fn major_minor(self) -> (u8, u8) {
        (self.line[0], self.line[1])
    }

    /// Returns the name of the release line, such as `2.8`.
    fn line_name(self) -> String {
        match self.line {
            [0, minor, patch] => format!("0.{minor}.{patch}"),
            [major, minor, _] => format!("{major}.{minor}"),
        }
    }
}

/// A short description of a behaviour in which some versions differ from the model.
#[derive(Clone, Copy, Debug)]
pub enum Gap {
    /// Applies to versions before the given ones, which are the first to match the model.
    Before(&'static str, &'static str),
    /// Applies from the given versions on, which have a feature that the model lacks.
    Since(&'static str, &'static str),
}

impl Gap {
    /// Returns the description if the difference applies to `release`.
    pub fn of(self, release: Release) -> Option<&'static str> {
        match self {
            Self::Before(first, what) => (!release.has(first)).then_some(what),
            Self::Since(first, what) => release.has(first).then_some(what),
        }
    }
}

/// A property whose default changed: the first versions with the current default (in the syntax of [`Release::has`]),
/// the property name, and the previous default.
pub type ChangedDefault = (&'static str, &'static str, &'static str);

impl Release {
    /// Restores the previous default of each property whose default changed after this version.
    pub fn restore(self, changed: &[ChangedDefault], mut set: impl FnMut(&str, &str) -> Result<(), OptionError>) {
        for (_, option, before) in changed.iter().filter(|(since, ..)| !self.has(since)) {
            set(option, before).expect("a previous default is a valid value");
        }
    }
}

impl fmt::Display for Release {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(f, "{}.{}", self.line_name(), self.fix)
    }
}

#[test]
fn releases_are_found_by_their_own_name_or_that_of_their_line() {
    let known = ["0.11.0.0", "0.11.0.2", "2.1.0", "2.1.1", "2.10.0"];
    let find = |text| Release::find(&known, text).map(|release| release.to_string());
    for (text, found) in
        [("0.11", "0.11.0.2"), ("0.11.0", "0.11.0.2"), ("0.11.0.0", "0.11.0.0"), ("2.1", "2.1.1"), (" 2.1.0 ", "2.1.0")]
    {
        assert_eq!(find(text).as_deref(), Some(found), "{text}");
    }
    for text in ["", "2", "2.", "2.1.2", "2.01", "0.1", "2.1.1.0", "fixed"] {
        assert_eq!(find(text), None, "{text}");
    }
}

#[test]
fn a_fix_reaches_the_lines_that_are_listed_and_all_newer_ones() {
    let has = |release, first| Release::parse(release).expect("a release").has(first);
    let first = "2.7.2, 2.8.1, 3.0.0";
    for (release, expected) in [
        ("2.6.3", false),
        ("2.7.1", false),
        ("2.7.2", true),
        ("2.8.0", false),
        ("2.8.1", true),
        ("3.0.0", true),
        ("3.9.0", true),
    ] {
        assert_eq!(has(release, first), expected, "{release}");
    }
    assert!(has("1.0.0", "0.11.0.0") && !has("0.11.0.3", "1.0.0") && !has("3.9.0", "never"));
    assert!(has("3.4.6", "3.4.6 only") && !has("3.4.5", "3.4.6 only") && !has("3.5.0", "3.4.6 only"));
}
