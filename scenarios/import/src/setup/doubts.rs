//! The deciding settings that a file may have otherwise than its lines say.
//!
//! A command that is not evaluated leaves a [`Doubt`] on the text, which travels with it through copies, pipes and
//! edits. As in Java, the last line with a key wins, so a line that is appended later settles the doubt for its key.

use std::collections::{BTreeMap, BTreeSet};
use std::fmt::Display;
use std::rc::Rc;

use faultline_shell::{glob, split_name};

use super::shell::is_placeholder;
use super::{Origin, Text};
use crate::census::statements::Setting;
use crate::remarks::findings::{Hidden, NoteKind, RACKS};
use crate::{Findings, Kind, Place, kind_of_options, properties};

/// Stands for all `server.N` lines of ZooKeeper.
const SERVERS: &str = "server.";
const RACK: &str = "broker.rack";
const VOTERS: &str = "controller.quorum.voters";
const CONNECT: &str = "zookeeper.connect";
/// The keys that decide the sites and the quorum.
const LAYOUT: [&str; 5] = [RACK, "process.roles", VOTERS, SERVERS, CONNECT];

/// A set of deciding keys.
pub(super) type Keys = BTreeSet<&'static str>;

/// A change that may have happened to a file.
#[derive(Clone, Debug, PartialEq, Eq)]
pub(crate) struct Doubt {
    /// The keys that it may affect. Empty if it only affects others.
    pub(super) keys: Keys,
    pub(super) origin: Origin,
    /// The subject of "... is not followed".
    pub(super) what: Rc<str>,
    /// Whether the command does not name the file.
    pub(super) is_blind: bool,
}

impl Doubt {
    pub(super) fn new(keys: Keys, origin: &Origin, what: impl Display) -> Self {
        Self { keys, origin: origin.clone(), what: what.to_string().into(), is_blind: false }
    }
}

/// Returns the deciding settings of a broker.
pub(super) fn settings() -> Keys {
    Setting::OF_BROKERS.into_iter().map(Setting::property).collect()
}

/// Returns the keys that an edit of unknown extent leaves unread: a broker's settings, or ZooKeeper's servers.
pub(super) fn any() -> Keys {
    settings().into_iter().chain([SERVERS, CONNECT]).collect()
}

fn deciding() -> impl Iterator<Item = &'static str> {
    settings().into_iter().chain(LAYOUT)
}

/// Returns the keys that a text mentions, as properties, in patterns or as environment variables.
pub(super) fn named(text: &str) -> Keys {
    let text = text.replace('\\', "").replace('_', ".").to_lowercase();
    let is_server = |(at, _): (usize, &str)| {
        text[at + SERVERS.len()..].starts_with(|c: char| c.is_ascii_digit() || "$[(".contains(c))
    };
    deciding()
        .filter(|key| if *key == SERVERS { text.match_indices(key).any(is_server) } else { text.contains(key) })
        .collect()
}

/// Returns the keys that these lines set, or may set where a key has a placeholder.
pub(super) fn set_by(lines: &str) -> Keys {
    lines.lines().flat_map(possible_keys).chain(named(lines)).collect()
}

/// Returns the key of a line, which is empty for a comment.
pub(super) fn key(line: &str) -> &str {
    let line = line.trim_start();
    if line.starts_with(['#', '!']) {
        return "";
    }
    let mut depth = 0_usize;
    let end = line.find(|c: char| {
        depth = (depth + usize::from("{(".contains(c))).saturating_sub(usize::from("})".contains(c)));
        depth == 0 && (c.is_whitespace() || "=:".contains(c))
    });
    &line[..end.unwrap_or(line.len())]
}

/// Returns the keys that a line may set if its key has a placeholder.
fn possible_keys(line: &str) -> Keys {
    if !key(line).contains('$') {
        return Keys::new();
    }
    let pattern = as_glob(key(line));
    // A placeholder at the end of the line may bring the value too. `server.${ID}` is known to be a server.
    any().into_iter().filter(|key| glob::matches(&pattern, key) && !pattern.starts_with(SERVERS)).collect()
}

/// Replaces each placeholder with `*`.
pub(super) fn as_glob(text: &str) -> String {
    let mut pattern = String::new();
    let mut rest = text;
    while let Some((before, after)) = rest.split_once('$') {
        pattern.extend([before, "*"]);
        rest = match after.chars().next() {
            Some(open @ ('{' | '(')) => after.split_once(if open == '{' { '}' } else { ')' }).map_or("", |it| it.1),
            _ => split_name(after).1,
        };
    }
    pattern + rest
}

/// Returns the value of each deciding key. Of a list of servers, only the length decides.
fn values(text: &Text) -> BTreeMap<&'static str, String> {
    let (properties, _) = properties::read("", &text.plain());
    let mut values = BTreeMap::new();
    for key in deciding() {
        let own = properties.iter().filter(|it| if key == SERVERS { it.key.starts_with(key) } else { it.key == key });
        let Some(last) = own.clone().next_back() else { continue };
        let value = match key {
            SERVERS | VOTERS if last.key.contains('$') || last.value.contains('$') => "$".to_owned(),
            SERVERS => BTreeSet::from_iter(own.map(|it| &it.key)).len().to_string(),
            VOTERS => last.value.split(',').count().to_string(),
            _ => last.value.trim().to_owned(),
        };
        values.insert(key, value);
    }
    values
}

/// Returns the keys that `text` gives as certain, and that `other` has or may have otherwise.
pub(super) fn differing(text: &Text, other: &Text) -> Keys {
    if text == other {
        return Keys::new();
    }
    let (own, others) = (values(text), values(other));
    let (open, open_in_other) = (text.open_keys(), other.open_keys());
    // The importer reports a placeholder in a value itself.
    let is_certain = |key: &&str| !open.contains(key) && !own.get(key).is_some_and(|value| value.contains('$'));
    deciding().filter(is_certain).filter(|key| own.get(key) != others.get(key) || open_in_other.contains(key)).collect()
}

impl Text {
    /// Returns the doubts with the keys that no later line has settled.
    fn open_doubts(&self) -> Vec<Doubt> {
        let mut open = Vec::new();
        for (index, doubt) in self.doubts.iter().enumerate() {
            let mut doubt = doubt.clone();
            // A rack that the file states may be a default, which the edit replaces on each host.
            if doubt.keys.is_superset(&settings()) && self.lines.iter().any(|line| key(&line.text) == RACK) {
                doubt.keys.insert(RACK);
            }
            doubt.keys.retain(|own| !self.lines.iter().any(|line| line.settles > index && key(&line.text) == *own));
            open.push(doubt);
        }
        for (index, line) in self.lines.iter().enumerate() {
            let mut keys = possible_keys(&line.text);
            keys.retain(|own| !self.lines[index..].iter().any(|later| key(&later.text) == *own));
            if !keys.is_empty() {
                open.push(Doubt::new(keys, &line.origin, "the computed name of this property"));
            }
        }
        open.retain(|doubt| !doubt.keys.is_empty());
        open
    }

    /// Returns the keys whose values are in doubt.
    pub(super) fn open_keys(&self) -> Keys {
        self.open_doubts().into_iter().flat_map(|doubt| doubt.keys).collect()
    }

    /// Returns whether a line is a single placeholder, which may stand for any number of lines.
    pub(super) fn has_unknown_lines(&self) -> bool {
        self.lines.iter().any(|line| is_placeholder(line.text.trim()))
    }

    /// Doubts the keys in which the text differs from `other`, which the real host may have instead.
    pub(super) fn doubt_differences(&mut self, other: &Self, origin: &Origin, what: impl Display) {
        let keys = differing(self, other);
        if !keys.is_empty() {
            self.doubt(Doubt::new(keys, origin, what));
        }
    }

    /// Like [`Self::doubt_differences`], for a run in which a variable was not set. A list of servers that is unknown
    /// there comes from a template that would have failed.
    pub(crate) fn doubt_other_values(&mut self, other: &Self, origin: &Origin, what: &str) {
        let others = values(other);
        let is_undefined = |key| others.get(key).is_some_and(|value| value.contains(['$', '{']));
        let mut keys = differing(self, other);
        keys.retain(|key| !LAYOUT.contains(key) || !is_undefined(*key));
        if !keys.is_empty() {
            self.doubt(Doubt::new(keys, origin, what));
        }
    }

    /// Attributes the unknown part of the text to the command at `origin`, unless it has a doubt already.
    pub(super) fn explain_gap(&mut self, origin: &Origin) {
        if self.has_gap && !self.doubts.iter().any(|doubt| doubt.keys.is_superset(&any())) {
            self.doubt(Doubt::new(any(), origin, "the output that is written here"));
        }
    }
}

/// Returns the text with blank lines in place of those whose key has a placeholder, which [`report`] covers.
pub(super) fn without_unknown_keys(text: &Text) -> String {
    let lines = text.lines.iter().map(|line| line.text.as_str());
    let mut is_continued = false;
    let known = lines.map(|line| {
        let is_unknown = !is_continued && key(line).starts_with('$');
        is_continued = line.ends_with('\\');
        if is_unknown { "" } else { line }
    });
    known.collect::<Vec<_>>().join("\n")
}

/// Reports the keys of a server's file that are in doubt as unread.
pub(super) fn report(text: &Text, findings: &mut Findings) {
    let doubts = text.open_doubts();
    let is_zookeeper = !doubts.is_empty() && kind_of_options("", &text.plain()) == Some(Kind::Ensemble);
    for Doubt { mut keys, origin, what, .. } in doubts {
        keys.retain(|key| (*key == SERVERS) == is_zookeeper);
        let place = Place { file: &origin.file, line: origin.line };
        // It decides the quorum only if no other file lists the servers.
        if keys.remove(CONNECT) {
            findings.note(NoteKind::DoubtedConnect, place, String::new());
        }
        let mut unread = |hidden, subject: &str| {
            let problem = format!("{what} is not followed, and may change {subject}");
            let is_known =
                |note: &crate::Note| (&*note.file, note.line, &note.text) == (place.file, place.line, &problem);
            if !findings.assumptions.iter().any(is_known) {
                findings.unread(place, hidden, problem);
            }
        };

        if keys.is_superset(&settings()) {
            unread(Hidden::Edited(None), "any setting");
            keys.retain(|key| LAYOUT.contains(key));
        }
        for key in keys {
            match Setting::OF_BROKERS.into_iter().find(|setting| setting.property() == key) {
                Some(setting) => unread(Hidden::Edited(Some(setting)), &format!("`{key}`")),
                None if key == RACK => unread(RACKS, "`broker.rack`"),
                None if key == SERVERS => unread(Hidden::SERVERS, "the list of servers"),
                None => unread(Hidden::SERVERS, &format!("`{key}`")),
            }
        }
    }
}
