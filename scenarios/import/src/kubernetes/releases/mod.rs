//! Narrows down the release of an operator or a chart from what an input shows.
//!
//! [`table`] lists the releases that were checked and their changes. Where the releases that fit an input differ, the
//! newest of them applies, and the census gets that as a guess.

pub(crate) mod table;
#[cfg(test)]
mod tests;

use std::cell::RefCell;

use faultline_scenario::yaml::node::{self, Node};

use self::table::{Change, Product};
use crate::compose::project::sibling_path;
use crate::properties::release::Named;
use crate::{Beside, Findings, Place};

/// Major, minor and patch number. `u32::MAX` stands for the newest.
pub(crate) type Version = [u32; 3];

const NEWEST: Version = [u32::MAX; 3];

/// The releases from `oldest` to `newest`, inclusive.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) struct Range {
    oldest: Version,
    pub(crate) newest: Version,
}

impl Range {
    pub(crate) const ALL: Self = Self { oldest: [0; 3], newest: NEWEST };

    /// Returns the releases that have a change.
    pub(crate) const fn since(change: Change) -> Self {
        Self { oldest: change.since, newest: NEWEST }
    }

    /// Returns the releases that lack a change.
    pub(crate) const fn before(change: Change) -> Self {
        Self { oldest: [0; 3], newest: previous(change.since) }
    }

    /// Parses a version, or a constraint of Helm such as `28.x`, `~28.1.0`, `^28.1` or `>=26 <27`.
    pub(crate) fn parse(text: &str) -> Option<Self> {
        let mut range = None;
        let mut operator = String::new();
        for word in text.split([' ', ',']).filter(|word| !word.is_empty()) {
            let number = word.trim_start_matches(['<', '>', '=', '~', '^']);
            operator += &word[..word.len() - number.len()];
            if number.is_empty() {
                continue;
            }

            let parts = number.trim_start_matches('v').split(['.', '-', '+']).take(3);
            let numbers: Vec<u32> = parts.map_while(|part| part.parse().ok()).collect();
            let major = *numbers.first()?;
            let filled = |kept: usize, rest: u32| -> Version {
                std::array::from_fn(|index| numbers.get(index).copied().filter(|_| index < kept).unwrap_or(rest))
            };
            let (oldest, newest) = match std::mem::take(&mut operator).as_str() {
                "" | "=" => (filled(3, 0), filled(3, u32::MAX)),
                "~" => (filled(3, 0), filled(2, u32::MAX)),
                // Before 1.0, a minor version may break compatibility.
                "^" => (filled(3, 0), filled(if major == 0 { 2 } else { 1 }, u32::MAX)),
                ">" | ">=" => (filled(3, 0), NEWEST),
                "<=" => ([0; 3], filled(3, u32::MAX)),
                "<" => ([0; 3], previous(filled(3, 0))),
                _ => return None,
            };
            range = Some(range.unwrap_or(Self::ALL).and(Self { oldest, newest })?);
        }
        range
    }

    /// Returns the releases that are in both ranges, if there are any.
    pub(crate) fn and(self, other: Self) -> Option<Self> {
        let both = Self { oldest: self.oldest.max(other.oldest), newest: self.newest.min(other.newest) };
        (both.oldest <= both.newest).then_some(both)
    }

    /// Returns the newest release alone, or the newest minor or major version if the range leaves the rest open.
    pub(crate) fn only_newest(self) -> Self {
        Self { oldest: self.newest.map(|number| if number == u32::MAX { 0 } else { number }), ..self }
    }

    /// Whether there is a newest release.
    pub(crate) fn is_bounded(self) -> bool {
        self.newest != NEWEST
    }
}

/// Returns the newest version before this one.
const fn previous(version: Version) -> Version {
    match version {
        [0, 0, 0] => version,
        [major, 0, 0] => [major - 1, u32::MAX, u32::MAX],
        [major, minor, 0] => [major, minor - 1, u32::MAX],
        [major, minor, patch] => [major, minor, patch - 1],
    }
}

/// Formats a version without a patch number of 0, and without the parts that stand for the newest.
fn show(version: Version) -> String {
    match version {
        [major, u32::MAX, _] => format!("{major}.x"),
        [major, minor, 0 | u32::MAX] => format!("{major}.{minor}"),
        [major, minor, patch] => format!("{major}.{minor}.{patch}"),
    }
}

/// Returns the major and minor number of a Kafka version.
fn series(version: &str) -> Option<(u32, u32)> {
    let mut numbers = version.split('.').map(str::parse);
    Some((numbers.next()?.ok()?, numbers.next()?.ok()?))
}

/// The releases of a product that fit an input.
#[derive(Debug)]
pub(crate) struct Releases {
    product: Product,
    range: Range,
    /// The sentences to print with a verdict.
    guesses: RefCell<Vec<String>>,
}

impl Releases {
    pub(crate) fn any(product: Product) -> Self {
        Self { product, range: Range::ALL, guesses: RefCell::default() }
    }

    /// Keeps the releases in `range`, unless none would remain. Callers therefore add the strongest evidence first.
    pub(crate) fn narrow(&mut self, range: Range) {
        self.range = self.range.and(range).unwrap_or(self.range);
    }

    /// Keeps the releases that run a Kafka version. Those after the checked ones may run the last known series too.
    pub(crate) fn narrow_to_kafka(&mut self, kafka: &Named) {
        let all = self.product.kafka();
        let own = series(&kafka.release.to_string());
        let oldest = all.iter().find(|entry| own <= series(entry.default)).or(all.last());
        let dropped = all.iter().find(|entry| own < series(entry.oldest));
        self.narrow(Range {
            oldest: oldest.filter(|entry| entry.since > all[0].since).map_or([0; 3], |entry| entry.since),
            newest: dropped.map_or(NEWEST, |entry| previous(entry.since)),
        });
    }

    /// Returns whether the releases have a change, or `None` if only some do.
    pub(crate) fn agree_on(&self, change: Change) -> Option<bool> {
        debug_assert_eq!(change.product, self.product);
        let has = self.range.newest >= change.since;
        (has == (self.range.oldest >= change.since)).then_some(has)
    }

    /// Returns whether the newest release has a change. Use [`Self::assume`] unless the choice is already reported.
    pub(crate) fn has(&self, change: Change) -> bool {
        self.agree_on(change).unwrap_or(true)
    }

    /// Like [`Self::has`], and reports the assumption if the releases differ. `place` is the line that depends on it.
    pub(crate) fn assume(&self, change: Change, place: Place<'_>, findings: &mut Findings) -> bool {
        self.agree_on(change).unwrap_or_else(|| {
            let (name, since) = (self.product.name(), show(change.since));
            let sentence = format!(
                "{name} {since} or later is assumed, in which {}; pass the operator's Deployment too.",
                change.what
            );
            if self.guess(sentence) {
                findings.assume(place, format!("{name} {since} or later, in which {}", change.what));
            }
            true
        })
    }

    /// Returns the Kafka version that the newest release runs by default, if that release was checked.
    pub(crate) fn default_kafka(&self) -> Option<Named> {
        let newest = Some(self.range.newest).filter(|_| self.range.oldest <= self.product.checked().1)?;
        Named::parse(self.product.kafka().iter().rfind(|entry| entry.since <= newest)?.default)
    }

    /// Reports an input that is newer or older than all releases that were checked.
    pub(crate) fn report_unchecked(&self, kafka: Option<&Named>, place: Place<'_>, findings: &mut Findings) {
        let (first, last) = self.product.checked();
        let (name, all) = (self.product.name(), self.product.kafka());
        let is_later = |kafka: &&Named| series(&kafka.release.to_string()) > series(all[all.len() - 1].default);
        if self.range.oldest > last {
            self.report_newer(&format!("{name} {}", show(self.range.oldest)), place, findings);
        } else if self.range.newest < first {
            let text = format!("{name} is older than the releases that were checked ({})", self.checked());
            self.warn(text, place, findings);
        } else if let Some(kafka) = kafka.filter(is_later) {
            self.report_newer(&format!("Kafka {}", kafka.written()), place, findings);
        }
    }

    /// Reports that `subject`, such as an API version, is newer than all releases that were checked.
    pub(crate) fn report_newer(&self, subject: &str, place: Place<'_>, findings: &mut Findings) {
        let (name, checked) = (self.product.name(), self.checked());
        self.warn(
            format!("{subject} is newer than the releases of {name} that were checked ({checked})"),
            place,
            findings,
        );
    }

    fn warn(&self, text: String, place: Place<'_>, findings: &mut Findings) {
        if self.guess(format!("{text}; its defaults and precedence are assumed to be the same.")) {
            findings.warn(place, text);
        }
    }

    fn checked(&self) -> String {
        let (first, last) = self.product.checked();
        format!("{} to {}", show(first), show(last))
    }

    /// Describes the releases, such as `24.0 to 31.x`.
    pub(crate) fn describe(&self) -> String {
        let Range { oldest, newest } = self.range;
        match (show(oldest), show(newest)) {
            (oldest, _) if newest == NEWEST => format!("{oldest} or later"),
            (_, newest) if oldest == [0; 3] => format!("{newest} or earlier"),
            (oldest, newest) if oldest == newest => oldest,
            (oldest, newest) => format!("{oldest} to {newest}"),
        }
    }

    /// Adds a sentence to print with a verdict, and returns whether it is new.
    pub(crate) fn guess(&self, sentence: String) -> bool {
        let mut guesses = self.guesses.borrow_mut();
        let is_new = !guesses.contains(&sentence);
        if is_new {
            guesses.push(sentence);
        }
        is_new
    }

    /// Returns the sentences to print with a verdict.
    pub(crate) fn guesses(&self) -> Vec<String> {
        self.guesses.borrow().clone()
    }
}

/// A chart's version, and the line that states it.
pub(crate) struct Stated {
    pub(crate) range: Range,
    pub(crate) file: String,
    pub(crate) line: usize,
}

/// Returns the version of the chart next to `file`, or of one that it depends on. `is_wanted` gets the entry of each
/// chart, and the text of its file. A lock file takes precedence, since it resolves ranges.
pub(crate) fn of_chart(file: &str, read_file: Beside<'_>, is_wanted: fn(&Node, &str) -> bool) -> Option<Stated> {
    ["Chart.lock", "requirements.lock", "Chart.yaml", "requirements.yaml"].into_iter().find_map(|name| {
        let text = read_file(name)?;
        let documents = node::documents(&text).ok()?;
        let chart = documents.first()?;
        let mut charts = chart.get("dependencies").map_or(&[][..], Node::items).iter().chain([chart]);
        let version = charts.find(|chart| is_wanted(chart, &text))?.get("version")?;
        Some(Stated { range: Range::parse(version.scalar()?)?, file: sibling_path(file, name), line: version.at.line })
    })
}
