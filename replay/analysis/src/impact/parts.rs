//! Causes as data. The released [`Cause`] has only their sentences, so reports look the data up in a [`CauseTable`].

use std::collections::BTreeMap;
use std::sync::Arc;

use faultline_types::id::{ClusterId, FaultId, TopicPartition};
use faultline_types::time::{Instant, Span};

use super::sizes::SizeLimit;
use super::{Cause, CauseId, CauseKind, Relief, Symptom};
use crate::released;
use crate::timeline::many;

/// Maximum number of faults that a sentence describes; of the rest it gives the ids.
const MAX_NAMED: usize = 3;

/// Faults, each with its description in the schedule.
pub type Blamed = BTreeMap<FaultId, Arc<str>>;

/// The content of a cause.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct CauseParts {
    /// The way from a client to what it waited for.
    pub path: Option<Path>,
    /// The sentences on the condition at the end of the path.
    pub condition: String,
    /// The faults behind that condition.
    pub faults: Blamed,
    /// The faults behind other parts of the same stall.
    pub other_faults: Blamed,
    /// The change that relieves the connection, if the condition is a saturated one.
    pub relief: Option<Relief>,
    /// The limit to raise, if the condition is a log recovery or a catch-up.
    pub size_limit: Option<SizeLimit>,
}

/// The waits of a client's requests.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Path {
    /// The requests, such as `Writes`.
    pub requests: &'static str,
    /// The name of the client or group.
    pub client: String,
    /// Their partition, with a phrase such as `to orders-0`.
    pub partition: Option<(TopicPartition, String)>,
    /// The objects of the waits, starting at the client. Each follows its conjunction, such as `which waited for`.
    pub hops: Vec<(&'static str, String)>,
}

impl Path {
    /// Formats the whole path as a sentence.
    pub fn text(&self) -> String {
        format!("{} of {}{}{}", self.requests, self.client, self.place(), waits(&self.hops))
    }

    /// Formats the path without its client, and with only its last hop: `Writes waited for follower broker2.`
    pub fn short(&self, names_partition: bool) -> String {
        let place = if names_partition { self.place() } else { String::new() };
        format!("{}{place}{}", self.requests, waits(&self.hops[self.hops.len().saturating_sub(1)..]))
    }

    fn place(&self) -> String {
        self.partition.as_ref().map(|(_, phrase)| format!(" {phrase}")).unwrap_or_default()
    }
}

fn waits(hops: &[(&str, String)]) -> String {
    let Some(((_, first), rest)) = hops.split_first() else { return " stalled.".to_owned() };
    let mut text = format!(" waited for {first}");
    for (conjunction, hop) in rest {
        text += &format!(", {conjunction} {hop}");
    }
    text + "."
}

impl From<String> for CauseParts {
    fn from(condition: String) -> Self {
        Self { condition, ..Self::default() }
    }
}

impl CauseParts {
    /// Iterates over all faults that it blames.
    pub fn blamed(&self) -> impl Iterator<Item = FaultId> {
        self.faults.keys().chain(self.other_faults.keys()).copied()
    }

    /// Makes it the continuation of a text, which takes the place of its path.
    #[must_use]
    pub fn after(mut self, text: &str) -> Self {
        let path = self.path.take().map(|path| path.text() + " ").unwrap_or_default();
        self.condition = format!("{text} {path}{}", self.condition);
        self
    }

    /// Adds a second condition that was necessary too.
    pub fn add(&mut self, other: Self) {
        self.condition += &format!(" {}", other.condition);
        self.faults.extend(other.faults);
        self.other_faults.extend(other.other_faults);
    }

    /// Formats the sentences of a [`Cause`].
    pub fn text(&self) -> String {
        let mut text = self.path.as_ref().map(|path| path.text() + " ").unwrap_or_default() + &self.condition;
        if let Some(names) = names(&self.faults) {
            let subject = if self.faults.len() == 1 { "The fault was" } else { "The faults were" };
            text += &format!(" {subject} {names}.");
        }
        if let Some(names) = names(&self.other_faults) {
            text += &format!(" Part of the stall was due to {names}.");
        }
        text
    }
}

/// Names faults as the schedule does; `None` without any.
fn names(faults: &Blamed) -> Option<String> {
    let mut names = Vec::from_iter(faults.iter().take(MAX_NAMED).map(|(id, text)| format!("{id} \"{text}\"")));
    if faults.len() > MAX_NAMED {
        let ids = Vec::from_iter(faults.keys().skip(MAX_NAMED).map(FaultId::to_string));
        names.push(format!("{} ({})", many(ids.len() as u64, "other"), ids.join(", ")));
    }
    let last = names.pop()?;
    Some(if names.is_empty() { last } else { format!("{} and {last}", names.join(", ")) })
}

/// A [`Cause`] whose text has yet to be formatted.
#[derive(Clone, Debug, PartialEq, Eq)]
pub(super) struct TypedCause {
    pub(super) kind: CauseKind,
    /// The released view of `kind`.
    pub(super) id: CauseId,
    pub(super) parts: CauseParts,
    pub(super) fix: Option<String>,
    pub(super) explains: Symptom,
    pub(super) cluster: ClusterId,
    pub(super) at: Instant,
    pub(super) duration: Span,
}

impl TypedCause {
    /// Creates a cause in the first cluster, with no remedy or duration.
    pub(super) fn new(
        kind: impl Into<CauseKind>,
        explains: Symptom,
        at: Instant,
        parts: impl Into<CauseParts>,
    ) -> Self {
        let kind = kind.into();
        Self {
            kind,
            id: kind.id(),
            parts: parts.into(),
            fix: None,
            explains,
            cluster: ClusterId::default(),
            at,
            duration: Span::ZERO,
        }
    }

    pub(super) fn with_fix(self, fix: impl Into<String>) -> Self {
        Self { fix: Some(fix.into()), ..self }
    }

    pub(super) fn released(&self) -> Cause {
        let Self { kind, id, explains, cluster, at, duration, .. } = *self;
        assert_eq!(id, kind.id(), "only the constructor sets the id");
        Cause { id, text: self.parts.text(), fix: self.fix.clone(), explains, cluster, at, duration }
    }
}

/// The content of each cause of a run.
#[derive(Clone, Debug, Default)]
pub struct CauseTable(pub(super) Vec<TypedCause>);

impl CauseTable {
    /// Returns the content of a cause, before which a report may have put the name of its cluster.
    pub fn parts(&self, cause: &Cause) -> CauseParts {
        self.find(cause).map_or_else(|| released::parts(&cause.text), |typed| typed.parts.clone())
    }

    /// Returns the kind of a cause. One that a report or a rerun has added has only its id.
    pub fn kind(&self, cause: &Cause) -> CauseKind {
        self.find(cause).map_or(cause.id.into(), |typed| typed.kind)
    }

    /// Returns the change that relieves the saturated connection of a cause, if it has one.
    pub fn relief(&self, cause: &Cause) -> Option<Relief> {
        self.find(cause)?.parts.relief
    }

    /// Returns whether a cause comes from the analysis, and not from a report or a rerun.
    pub fn has(&self, cause: &Cause) -> bool {
        self.find(cause).is_some()
    }

    fn find(&self, cause: &Cause) -> Option<&TypedCause> {
        let is_same = |typed: &&TypedCause| {
            (typed.id, typed.cluster, typed.at) == (cause.id, cause.cluster, cause.at)
                && cause.text.ends_with(&typed.parts.text())
        };
        self.0.iter().find(is_same)
    }
}

#[cfg(test)]
mod tests {
    use faultline_types::id::Topic;

    use super::*;

    fn stall() -> CauseParts {
        let path = Path {
            requests: "Writes",
            client: "p1".to_owned(),
            partition: Some((TopicPartition { topic: Topic(0), partition: 0 }, "to a-0".to_owned())),
            hops: vec![("", "leader b2".to_owned()), ("which waited for", "leader b1".to_owned())],
        };
        let faults = (1..=5).map(|id| (FaultId(id), "x. \"f7".into())).collect();
        CauseParts { path: Some(path), faults, .."b1 was paused.".to_owned().into() }
    }

    #[test]
    fn a_short_path_has_only_its_last_hop() {
        let path = stall().path.unwrap();
        assert_eq!(path.text(), "Writes of p1 to a-0 waited for leader b2, which waited for leader b1.");
        assert_eq!(path.short(false), "Writes waited for leader b1.");
        assert_eq!(path.short(true), "Writes to a-0 waited for leader b1.");
    }

    #[test]
    fn the_table_keeps_every_fault_whatever_its_description() {
        let typed = TypedCause::new(CauseId::Failover, Symptom::WriteOutage, Instant::ZERO, stall());
        let mut cause = typed.released();
        assert!(cause.text.ends_with(" and 2 others (f4, f5)."), "{}", cause.text);
        cause.text.insert_str(0, "main: ");
        assert_eq!(CauseTable(vec![typed]).parts(&cause), stall());
    }
}
