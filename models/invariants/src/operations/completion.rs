//! L-REASSIGNMENT-DONE and L-DELETION-DONE: reassignments and topic deletions complete, unless they need a broker that
//! is permanently gone.
//!
//! In ZooKeeper mode a reassignment needs all of its target replicas (`isReassignmentComplete`), and a deletion needs
//! all replicas (`TopicDeletionManager`). In KRaft mode a reassignment needs only the added replicas, unless it lowers
//! the replication factor (KAFKA-19975), and a deletion is a single record.

use std::collections::BTreeMap;

use faultline_types::time::Instant;

use crate::check_log::Permit;
use crate::format;
use crate::views::Views;

pub(crate) const SOURCE: &str = "KIP-455, KAFKA-19975; kafka.controller.TopicDeletionManager";

/// The start of each partition's latest reassignment and of its deletion, by partition index.
#[derive(Clone, Debug, Default)]
pub(crate) struct Completion {
    reassigned: BTreeMap<usize, Instant>,
    deleted: BTreeMap<usize, Instant>,
}

/// A reassignment or deletion in progress.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub(crate) struct Pending {
    /// Whether it needs a broker that is permanently gone. Those that do not are ordered first.
    is_blocked: bool,
    since: Instant,
    partition: usize,
}

impl Pending {
    /// Returns the reason, if any, why it cannot complete.
    pub(crate) fn excuse(self) -> Option<Permit> {
        self.is_blocked.then_some(Permit::NeededBrokerGone)
    }

    /// Returns its start and its description as a reassignment.
    pub(crate) fn as_reassignment(self, views: Views<'_>) -> (Instant, String) {
        let target = views.store.assignment(self.partition).map(|it| format::list(it.target().iter()));
        let name = views.roster.name(self.partition);
        let state = views.partition_state(self.partition);
        (self.since, format!("{name} is still being reassigned to [{}]: {state}", target.unwrap_or_default()))
    }

    /// Returns its start and its description as a deletion.
    pub(crate) fn as_deletion(self, views: Views<'_>) -> (Instant, String) {
        let topic = views.roster.name(self.partition).topic;
        let state = views.partition_state(self.partition);
        (self.since, format!("{topic} is still marked for deletion: {state}"))
    }
}

impl Completion {
    pub(crate) fn on_reassigned(&mut self, partition: usize, at: Instant) {
        self.reassigned.insert(partition, at);
    }

    pub(crate) fn on_deleted(&mut self, partition: usize, at: Instant) {
        self.deleted.insert(partition, at);
    }

    /// Returns whether any partition has been reassigned.
    pub(crate) fn has_reassignments(&self) -> bool {
        !self.reassigned.is_empty()
    }

    /// Returns whether any topic has been deleted.
    pub(crate) fn has_deletions(&self) -> bool {
        !self.deleted.is_empty()
    }

    /// Returns the oldest reassignment in progress, preferring those that can complete.
    pub(crate) fn reassignment(&self, views: Views<'_>) -> Option<Pending> {
        let pending = |(&partition, &since): (&usize, &Instant)| {
            let exists = views.store.is_live(partition) || views.store.is_deleting(partition);
            let moving = views.store.assignment(partition).filter(|it| exists && it.is_moving())?;
            let needs_all = !views.roster.config.checks_broker_epochs() || moving.removing.len() > moving.adding.len();
            let needed = if needs_all { moving.target() } else { moving.adding.clone() };
            let is_leaderless = views.store.partition(partition).is_some_and(|state| {
                !views.store.is_live(partition) && state.isr.iter().all(|id| views.roster.is_broker_lost(*id))
            });
            let is_blocked = is_leaderless || needed.iter().any(|id| views.roster.is_broker_lost(*id));
            Some(Pending { is_blocked, since, partition })
        };
        self.reassigned.iter().filter_map(pending).min()
    }

    /// Returns the oldest deletion in progress, preferring those that can complete.
    pub(crate) fn deletion(&self, views: Views<'_>) -> Option<Pending> {
        let deleting = || self.deleted.iter().filter(|(partition, _)| views.store.is_deleting(**partition));
        let topic = |partition: usize| views.roster.name(partition).topic;
        let has_lost_replica = |partition: usize| {
            views.store.replicas(partition).unwrap_or_default().iter().any(|id| views.roster.is_broker_lost(*id))
        };
        let blocked: Vec<_> = deleting().filter(|(it, _)| has_lost_replica(**it)).map(|(it, _)| topic(*it)).collect();
        let pending = |(&partition, &since): (&usize, &Instant)| Pending {
            is_blocked: blocked.contains(&topic(partition)),
            since,
            partition,
        };
        deleting().map(pending).min()
    }
}
