//! The findings that decide a run's status without any limit, unless they are accepted by name.

use std::ops::{BitOr, Sub};

use serde::{Deserialize, Serialize};

/// A set of the ids in [`Self::IDS`].
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
#[serde(into = "Vec<String>", try_from = "Vec<String>")]
pub struct DecisiveFindings(u32);

impl DecisiveFindings {
    /// The ids, the gravest first: losses, harm that does not heal, and runs that did not test what they were to.
    pub const IDS: [&str; 19] = [
        "lost-records",
        "early-deletion",
        "skipped-records",
        "lost-metadata",
        "lost-offsets",
        "broken-transactions",
        "not-recovered",
        "unsafe-stop",
        "silent-producer",
        "stopped-consumer",
        "stalled-consumer",
        "untested-faults",
        "unusable-internal-topic",
        "no-clients",
        "unmeasured-client",
        "missed-faults",
        "unobserved-logs",
        "unobserved-controllers",
        "unobservable",
    ];
    /// The empty set.
    pub const NONE: Self = Self(0);
    /// The set of all ids.
    pub const ALL: Self = Self((1 << Self::IDS.len()) - 1);

    /// Returns the set of the ids for which `is_member` holds.
    pub fn of(is_member: impl Fn(&'static str) -> bool) -> Self {
        let mut bits = 0;
        for (index, id) in Self::IDS.into_iter().enumerate() {
            bits |= u32::from(is_member(id)) << index;
        }
        Self(bits)
    }

    /// Returns the set with only this id; an empty one if the id is not decisive.
    pub fn only(id: &str) -> Self {
        Self::of(|other| other == id)
    }

    /// Iterates over the ids, the gravest first.
    pub fn ids(self) -> impl Iterator<Item = &'static str> {
        Self::IDS.into_iter().enumerate().filter(move |(index, _)| self.0 & (1 << index) != 0).map(|(_, id)| id)
    }

    /// Returns whether the id is in the set.
    pub fn has(self, id: &str) -> bool {
        self.ids().any(|member| member == id)
    }

    /// Returns whether the set is empty.
    pub const fn is_empty(self) -> bool {
        self.0 == 0
    }

    /// Joins the ids with a separator.
    pub fn join(self, separator: &str) -> String {
        Vec::from_iter(self.ids()).join(separator)
    }
}

impl BitOr for DecisiveFindings {
    type Output = Self;

    fn bitor(self, other: Self) -> Self {
        Self(self.0 | other.0)
    }
}

impl Sub for DecisiveFindings {
    type Output = Self;

    fn sub(self, other: Self) -> Self {
        Self(self.0 & !other.0)
    }
}

impl From<DecisiveFindings> for Vec<String> {
    fn from(set: DecisiveFindings) -> Self {
        set.ids().map(str::to_owned).collect()
    }
}

impl TryFrom<Vec<String>> for DecisiveFindings {
    type Error = String;

    fn try_from(ids: Vec<String>) -> Result<Self, String> {
        match ids.iter().find(|id| !Self::ALL.has(id)) {
            Some(unknown) => Err(format!("unknown finding `{unknown}`")),
            None => Ok(Self::of(|id| ids.iter().any(|listed| listed == id))),
        }
    }
}
