//! A chain of waits, from a client to the condition and the faults at its end.

use std::collections::BTreeSet;

use faultline_types::id::{FaultId, ProcessId, Topic, TopicPartition};
use faultline_types::time::Instant;

use super::{Premise, Reason};
use crate::impact::cause::{CauseId, Symptom};
use crate::impact::parts::{CauseParts, Path, TypedCause};
use crate::impact::state::State;
use crate::impact::wording::quorum_name;

/// The explanation of one wait at one moment.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub(in crate::impact) struct Chain {
    pub(in crate::impact) reason: Reason,
    /// The faults that created the condition.
    pub(in crate::impact) faults: BTreeSet<FaultId>,
    /// The hops in reverse: each is awaited by the next.
    hops: Vec<Hop>,
    subject: Option<Subject>,
    proviso: Option<Box<Proviso>>,
}

/// The explanation that remains if a chain's premise turns out false.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord)]
struct Proviso {
    premise: Premise,
    otherwise: Chain,
    /// Number of the chain's last hops that `otherwise` replaces.
    replaced_hops: usize,
}

/// The requests that wait.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub(super) enum Subject {
    Writes(ProcessId, TopicPartition),
    Reads(ProcessId, TopicPartition),
    /// The tasks of a MirrorMaker worker.
    Tasks(ProcessId),
    /// The fetches that would complete a partition's ISR.
    Replication(TopicPartition),
}

/// Something that is waited for.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub(super) enum Hop {
    Leader(ProcessId),
    Broker(ProcessId),
    NewLeader,
    /// A follower that holds the high watermark.
    Follower(ProcessId),
    /// A request for another partition, ahead on the same connection.
    EarlierWrite(TopicPartition),
    IsrChange,
    Controller(ProcessId),
    Quorum,
    Metadata(Option<ProcessId>),
    ProducerId,
    /// The coordinator that uses this partition of `__consumer_offsets`.
    Coordinator(TopicPartition),
    Member(ProcessId),
    /// The application's write of earlier records.
    Output(TopicPartition),
}

impl From<Reason> for Chain {
    fn from(reason: Reason) -> Self {
        Self { reason, faults: BTreeSet::new(), hops: Vec::new(), subject: None, proviso: None }
    }
}

impl Reason {
    /// Ends a chain with this condition, which `faults` created.
    pub(super) fn by(self, faults: impl IntoIterator<Item = FaultId>) -> Chain {
        Chain { faults: faults.into_iter().collect(), ..self.into() }
    }
}

impl Chain {
    pub(in crate::impact) fn unknown() -> Self {
        Reason::Unknown.into()
    }

    pub(in crate::impact) fn is_known(&self) -> bool {
        self.id() != CauseId::Stuck
    }

    /// Adds faults that prolong the wait whether or not its premise holds.
    pub(super) fn also_by(mut self, faults: &[FaultId]) -> Self {
        self.faults.extend(faults);
        if let Some(proviso) = &mut self.proviso {
            proviso.otherwise.faults.extend(faults);
        }
        self
    }

    /// Puts a hop in front.
    pub(super) fn behind(mut self, hop: Hop) -> Self {
        self.hops.push(hop);
        self
    }

    pub(super) fn of(self, subject: Subject) -> Self {
        Self { subject: Some(subject), ..self }
    }

    /// Makes the chain depend on an event that is still to come. Without it, the wait was for `otherwise`.
    pub(in crate::impact) fn provided(self, premise: Premise, otherwise: Self) -> Self {
        let proviso = Proviso { premise, otherwise, replaced_hops: self.hops.len() };
        Self { proviso: Some(Box::new(proviso)), ..self }
    }

    pub(in crate::impact) fn premise(&self) -> Option<Premise> {
        self.proviso.as_ref().map(|proviso| proviso.premise)
    }

    /// Returns what the wait was for, now that it is known whether the premise `holds`.
    pub(in crate::impact) fn settled(&self, holds: bool) -> Self {
        let mut chain = self.clone();
        if let Some(proviso) = chain.proviso.take().filter(|_| !holds) {
            let Self { reason, faults, hops, .. } = proviso.otherwise;
            chain.hops.splice(..proviso.replaced_hops, hops);
            // The coordinator had no part in a wait that the member's return ended.
            if let Reason::StaticMemberAway { member, .. } = reason {
                chain.hops = vec![Hop::Member(member)];
            }
            chain.reason = reason;
            chain.faults = faults;
        }
        chain
    }

    /// Drops the path, for a sentence that already says who waited.
    pub(in crate::impact) fn end(self) -> Self {
        let chain = self.reason.by(self.faults);
        match self.proviso {
            Some(proviso) => chain.provided(proviso.premise, proviso.otherwise.end()),
            None => chain,
        }
    }

    pub(in crate::impact) fn id(&self) -> CauseId {
        self.reason.id()
    }

    pub(in crate::impact) fn cause(&self, explains: Symptom, at: Instant, state: &State) -> TypedCause {
        TypedCause { parts: self.parts(&state.as_of(at)), ..self.reason.cause(explains, at, state) }
    }

    /// Returns the hops, the condition and the faults, with their names in this run.
    pub(in crate::impact) fn parts(&self, state: &State) -> CauseParts {
        let mut parts = self.reason.parts(state);
        if self.is_known() {
            parts.faults.extend(state.faults.described(&mut self.faults.iter().copied()));
        }
        CauseParts { path: self.path(state), ..parts }
    }

    fn path(&self, state: &State) -> Option<Path> {
        let place = |preposition, id| Some((id, format!("{preposition} {}", state.topics.partition(id))));
        let name = |process| state.name(process).to_owned();
        let (requests, client, partition) = match self.subject? {
            Subject::Writes(client, id) if id.topic == Topic::CONSUMER_OFFSETS => {
                // A real client may also be waiting to join its group, with nothing to commit yet.
                let requests = if state.is_application(client) { "Group requests" } else { "Commits" };
                (requests, name(client), place("to", id))
            }
            Subject::Writes(client, id) => ("Writes", name(client), place("to", id)),
            Subject::Replication(id) => ("Replication", state.topics.partition(id), None),
            Subject::Tasks(worker) => ("The tasks", name(worker), None),
            Subject::Reads(client, id) => match (state.group_of(client), self.hops.last()) {
                // The partition may belong to another member, or to none.
                (Some(group), Some(Hop::Coordinator(_))) => ("Reads", format!("group {group}"), place("from", id)),
                _ => ("Reads", name(client), place("from", id)),
            },
        };
        let hops = self.hops.iter().rev().map(|hop| (hop.conjunction(), hop.text(state))).collect();
        Some(Path { requests, client, partition, hops })
    }
}

impl Hop {
    /// Returns the words that join it to the previous hop.
    fn conjunction(self) -> &'static str {
        match self {
            Self::Follower(_) => "whose high watermark waited for",
            Self::IsrChange => "and for",
            _ => "which waited for",
        }
    }

    fn text(self, state: &State) -> String {
        let partition = |id| state.topics.partition(id);
        match self {
            Self::Leader(broker) => format!("leader {}", state.name(broker)),
            Self::Broker(broker) => state.name(broker).to_owned(),
            Self::NewLeader => "a new leader".to_owned(),
            Self::Follower(broker) => format!("follower {}", state.name(broker)),
            Self::EarlierWrite(id) => format!("an earlier write on the same connection to {}", partition(id)),
            Self::IsrChange => "an ISR change".to_owned(),
            Self::Controller(controller) => format!("the controller, {}", state.name(controller)),
            Self::Quorum => quorum_name(state).to_owned(),
            Self::Metadata(Some(broker)) => format!("metadata from {}", state.name(broker)),
            Self::Metadata(None) => "metadata".to_owned(),
            Self::ProducerId => "a producer id".to_owned(),
            Self::Coordinator(id) => format!("the group's coordinator ({})", partition(id)),
            Self::Member(consumer) => format!("member {}", state.name(consumer)),
            Self::Output(id) => format!("its own write to {}", partition(id)),
        }
    }
}
