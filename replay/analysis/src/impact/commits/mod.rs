//! Periods in which a consumer group could not commit the offsets of records that it had read.

mod real;

use std::collections::BTreeMap;

use faultline_scenario::deployment::ProcessKind;
use faultline_types::chunked_map::ChunkedMap;
use faultline_types::id::{ClusterId, Group, ProcessId, TopicPartition};
use faultline_types::kafka::group::offsets_partition;
use faultline_types::kafka::transaction::events::TxnEvent;
use faultline_types::kafka::transaction::workload::Mistake;
use faultline_types::observation::{Observation, Observed};
use faultline_types::time::{Instant, Span};

use self::real::RealMembers;
use super::state::State;
use super::{ReadStall, Reader, STALL};
use crate::timeline::metadata::Change;

/// Follows the commits of one cluster's groups.
///
/// A member without a coordinator sends no commit that could fail, so a wait begins when a commit is due. It outlives
/// the member, and ends when the coordinator accepts a commit for the partition or assigns it again.
#[derive(Clone, Debug)]
pub(super) struct CommitStalls {
    cluster: ClusterId,
    /// `offsets.topic.num.partitions`.
    offsets_partitions: u32,
    members: ChunkedMap<ProcessId, Member>,
    real: RealMembers,
    ended: Vec<Period>,
}

#[derive(Clone, Debug)]
struct Member {
    group: Group,
    /// The longest time from reading a record to committing its offset that the member's settings allow.
    interval: Span,
    /// The time at which a commit is due, for each partition with uncommitted records.
    due: BTreeMap<TopicPartition, Instant>,
}

#[derive(Clone, Debug)]
struct Period {
    group: Group,
    consumer: ProcessId,
    from: Instant,
    until: Instant,
}

impl CommitStalls {
    pub(super) fn new(cluster: ClusterId, state: &State) -> Self {
        let broker = state.scenario.cluster.kafka.brokers.first();
        Self {
            cluster,
            offsets_partitions: broker.map_or(1, |it| it.config.offsets_topic_num_partitions),
            members: ChunkedMap::new(),
            real: RealMembers::default(),
            ended: Vec::new(),
        }
    }

    pub(super) fn observe(&mut self, seen: &Observed, state: &State) {
        let now = seen.at.max(state.start);
        if state.is_application(seen.process) {
            return self.real.observe(seen, state, &mut self.ended);
        }
        if let Observation::Subscribe { group, .. } = &seen.what
            && let Some(interval) = commit_interval(seen.process, state)
        {
            let new = Member { group: group.clone(), interval, due: BTreeMap::new() };
            self.members.entry(seen.process).or_insert(new);
        }
        let Some(member) = self.members.get_mut(&seen.process) else { return };
        match &seen.what {
            Observation::Poll { partition, .. } if !state.operations.metadata.is_deleted(partition.topic) => {
                member.due.entry(*partition).or_insert(now.max(seen.at + member.interval));
            }
            Observation::Commit { .. } => member.due.values_mut().for_each(|due| *due = now.min(*due)),
            Observation::CommitOk { group, offsets, .. } => {
                self.end(group, now, |member, id| member == seen.process || offsets.iter().any(|(it, _)| *it == id));
            }
            Observation::Assigned { group, partitions, .. } => {
                self.end(group, now, |member, id| member == seen.process || partitions.contains(&id));
            }
            // An application that aborts on purpose has nothing to commit.
            Observation::Transaction { event } if matches!(**event, TxnEvent::Ended { error: None, .. }) => {
                let group = member.group.clone();
                self.end(&group, now, |member, _| member == seen.process);
            }
            // A member that stops reading before its commit is overdue leaves a read stall instead.
            Observation::Down { .. } | Observation::Pause => member.due.retain(|_, due| now >= *due + STALL),
            Observation::Revoked { partitions, .. } => {
                member.due.retain(|id, due| now >= *due + STALL || !partitions.contains(id));
            }
            _ => {}
        }
    }

    /// Handles a change that a step made.
    pub(super) fn on_change(&mut self, change: &Change, now: Instant) {
        if let Change::TopicDeleted(topic) = change {
            for (consumer, member) in &mut self.members {
                self.ended.extend(member.end(*consumer, now, |partition| partition.topic == *topic));
            }
        }
    }

    /// Ends the waits of a group whose application has moved to another cluster.
    pub(super) fn retire(&mut self, group: &Group, now: Instant) {
        self.end(group, now, |_, _| true);
    }

    fn end(&mut self, group: &Group, now: Instant, applies: impl Fn(ProcessId, TopicPartition) -> bool) {
        for (consumer, member) in self.members.iter_mut().filter(|(_, member)| member.group == *group) {
            self.ended.extend(member.end(*consumer, now, |partition| applies(*consumer, partition)));
        }
    }

    /// Iterates over the waits for a commit that is due at `now`, as (group, consumer, offsets partition, start). A
    /// wait that lasts becomes a stall with the same consumer and start.
    pub(super) fn open(&self, now: Instant) -> impl Iterator<Item = (&Group, ProcessId, TopicPartition, Instant)> {
        let modelled = self.members.iter().filter_map(|(id, it)| Some((&it.group, *id, *it.due.values().min()?)));
        let due = modelled.chain(self.real.open()).filter(move |(.., since)| *since <= now);
        due.map(|(group, consumer, since)| (group, consumer, offsets_partition(group, self.offsets_partitions), since))
    }

    /// Returns the stalls of a run that ends at `now`.
    pub(super) fn stalls(&self, now: Instant) -> impl Iterator<Item = ReadStall> {
        let open = self.open(now).map(move |(group, consumer, _, from)| {
            let until = self.real.last_attempt(consumer).unwrap_or(now);
            Period { group: group.clone(), consumer, from, until }
        });
        let stall = |Period { group, consumer, from, until }| ReadStall {
            cluster: self.cluster,
            partition: offsets_partition(&group, self.offsets_partitions),
            reader: Reader::Group(group),
            consumer,
            from,
            until,
            delay: Span::ZERO,
        };
        self.ended.iter().cloned().chain(open).filter(Period::is_stall).map(stall)
    }
}

impl Member {
    /// Ends the waits for some partitions, and returns the longest if it was a stall.
    fn end(&mut self, consumer: ProcessId, until: Instant, applies: impl Fn(TopicPartition) -> bool) -> Option<Period> {
        let from = self.due.extract_if(.., |partition, _| applies(*partition)).map(|(_, due)| due).min()?;
        Some(Period { group: self.group.clone(), consumer, from, until }).filter(Period::is_stall)
    }
}

impl Period {
    fn is_stall(&self) -> bool {
        self.until >= self.from + STALL
    }
}

/// Returns the commit interval of a modelled consumer. Without auto-commit, it commits after every poll.
fn commit_interval(consumer: ProcessId, state: &State) -> Option<Span> {
    let ProcessKind::Consumer { config, transform, .. } = &state.deployment.process(consumer)?.kind else {
        return None;
    };
    let automatic = Span::from_ms(config.auto_commit_interval_ms.into());
    Some(match transform {
        Some(it) if it.mistake == Some(Mistake::ConsumerCommits) => automatic.max(it.transactions.commit_interval),
        Some(it) => it.transactions.commit_interval,
        None if config.enable_auto_commit => automatic,
        None => Span::ZERO,
    })
}
