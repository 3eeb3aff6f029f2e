//! L-ISR-FULL: every replica of every partition is in the stored ISR. After permanent faults, the ISR consists of
//! exactly the surviving replicas. It has as many observers as their policy promotes, and no more.

use std::ops::RangeInclusive;

use faultline_types::id::BrokerId;
use faultline_types::kafka::protocol::LeaderAndIsr;
use faultline_types::time::Instant;

use crate::recovery::conditions::{Conditions, Subject};
use crate::views::Views;

pub(crate) const SOURCE: &str = "KAFKA-2729, KAFKA-12686; Vanlightly/kafka-tlaplus";

/// The time since which each partition has been under-replicated.
#[derive(Clone, Debug)]
pub(crate) struct IsrFull {
    unmet_since: Vec<Option<Instant>>,
}

impl IsrFull {
    pub(crate) fn new(partitions: usize) -> Self {
        Self { unmet_since: vec![Some(Instant::ZERO); partitions] }
    }

    pub(crate) fn add_partition(&mut self) {
        self.unmet_since.push(None);
    }

    pub(crate) fn on_partition_state(&mut self, partition: usize, views: Views<'_>) {
        let is_lost = |id: &BrokerId| views.roster.is_replica_lost(partition, *id);
        let replicas = views.store.replicas(partition).unwrap_or_default();
        let observers = views.roster.preset.observers(views.roster.name(partition).topic, replicas);
        let absent = replicas.iter().filter(|id| is_lost(id) || observers.contains(id)).count();
        let wanted = views.store.replica_count(partition).saturating_sub(absent);
        let is_surplus = |id: &BrokerId| is_lost(id) || views.store.is_former_replica(partition, *id);
        let is_full = |state: &LeaderAndIsr| {
            let promoted = observers.iter().filter(|id| state.isr.contains(id)).count();
            state.isr.len() >= (wanted + promoted).max(1)
                && !state.isr.iter().any(is_surplus)
                && (observers.is_empty() || follows_policy(partition, state, observers, views))
        };
        let since = &mut self.unmet_since[partition];
        match !views.store.is_live(partition) || views.store.partition(partition).is_some_and(is_full) {
            true => *since = None,
            false => *since = since.or(Some(views.at)),
        }
    }

    /// Returns the number of partitions that violate the invariant now.
    pub(crate) fn count(&self) -> usize {
        self.unmet_since.iter().flatten().count()
    }

    /// Like [`Self::count`], without the partitions whose ISR lacks only lost brokers and some of the `excused`.
    pub(crate) fn count_without(&self, excused: &[BrokerId], views: Views<'_>) -> usize {
        let is_excused = |partition: usize| {
            let (Some(state), Some(replicas)) = (views.store.partition(partition), views.store.replicas(partition))
            else {
                return false;
            };
            let is_missing = |id: &&BrokerId| !state.isr.contains(id) && !views.roster.is_replica_lost(partition, **id);
            let missing = Vec::from_iter(replicas.iter().filter(is_missing));
            !missing.is_empty() && missing.iter().all(|id| excused.contains(id))
        };
        let unmet = (0..self.unmet_since.len()).filter(|partition| self.unmet_since[*partition].is_some());
        unmet.filter(|partition| !is_excused(*partition)).count()
    }

    /// Reports the under-replicated partitions.
    pub(crate) fn unmet(&self, views: Views<'_>, unmet: &mut Conditions<'_>) {
        for (partition, since) in self.unmet_since.iter().enumerate() {
            let Some(since) = *since else { continue };
            unmet.add(since, Subject::Replication(partition), || {
                let more = match self.count() - 1 {
                    0 => String::new(),
                    more => format!(" (and {more} more)"),
                };
                let name = views.roster.name(partition);
                let problem = match views.store.replicas(partition) {
                    Some([only]) if views.roster.is_broker_lost(*only) => "is offline, with a replication factor of 1",
                    Some(replicas) if !views.roster.preset.observers(name.topic, replicas).is_empty() => {
                        "lacks the ISR that its promotion policy calls for"
                    }
                    _ => "is under-replicated",
                };
                format!("{name}{more} {problem}: {}", views.partition_state(partition))
            });
        }
    }
}

/// Returns whether the ISR has the observers that the topic's policy promotes.
fn follows_policy(partition: usize, state: &LeaderAndIsr, observers: &[BrokerId], views: Views<'_>) -> bool {
    let (least, most) = isr_targets(partition, views).into_inner();
    let is_idle = |id: &BrokerId| !state.isr.contains(id) && !views.roster.is_replica_lost(partition, *id);
    let can_leave = |id: &BrokerId| state.isr.contains(id) && state.leader != Some(*id);
    let lacks_one = state.isr.len() < least && observers.iter().any(is_idle);
    let has_surplus = state.isr.len() > most && observers.iter().any(can_leave);
    !lacks_one && !has_surplus
}

/// Returns the size of the ISR up to which observers are promoted. It is a range if the brokers' settings differ.
pub(crate) fn isr_targets(partition: usize, views: Views<'_>) -> RangeInclusive<usize> {
    let topic = views.roster.name(partition).topic;
    let Some(constraints) = views.roster.preset.constraints(topic) else { return 0..=0 };
    let observers = constraints.observers_of(views.store.replicas(partition).unwrap_or_default());
    let leader = views.store.partition(partition).and_then(|state| state.leader);
    let target =
        |min_isr: u32| constraints.isr_target(min_isr as usize, leader.is_some_and(|id| observers.contains(&id)));
    let (lowest, highest) = views.settings.min_isr(topic, views.seen).into_inner();
    target(lowest)..=target(highest)
}
