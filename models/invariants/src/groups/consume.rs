//! L-CONSUME: each group reads every partition of its topics at least up to the end offset that the partition had when
//! the last fault ended. It also reads the first record that is acknowledged after that, since a group that is stuck
//! has nothing else to catch up with if the faults stopped the producers too. A group that reads this record late must
//! then reach the partition's new end, and so on until it is on time. A group that cannot keep up never is.

use faultline_types::chunked_map::ChunkedMap;
use faultline_types::id::Group;
use faultline_types::time::{Instant, Span};

use crate::config::Roster;
use crate::groups::Subscriptions;
use crate::recovery::conditions::{Conditions, Subject};
use crate::views::Views;

pub(crate) const SOURCE: &str = "Jepsen tests/kafka, final polls";

/// Time that a healthy group may take to read a record, in addition to the length of a transaction.
const DELIVERY: Span = Span::from_secs(5);

/// The acknowledged end of each partition and each group's progress.
#[derive(Clone, Debug)]
pub(super) struct Consume {
    acknowledged: Vec<u64>,
    /// The start of the recovery phase, and each partition's end offset of acknowledged records at that time.
    targets: Option<(Instant, Vec<u64>)>,
    /// Per partition, the time and end offset of the first acknowledgement in the recovery phase.
    probes: Vec<Option<(Instant, u64)>>,
    read: ChunkedMap<Group, Vec<Progress>>,
}

/// One group's progress in one partition.
#[derive(Clone, Copy, Debug, Default)]
struct Progress {
    end: u64,
    /// The time at which the group last reached a goal late, and the partition's end at that time.
    next_goal: Option<(Instant, u64)>,
}

/// A partition in which a group has not caught up.
struct Shortfall<'a> {
    group: &'a Group,
    partition: usize,
    since: Instant,
    read_to: u64,
    goal: u64,
}

fn delivery(roster: &Roster) -> Span {
    DELIVERY + roster.config.transactions.as_ref().map_or(Span::ZERO, |it| it.longest)
}

impl Consume {
    pub(super) fn new(roster: &Roster) -> Self {
        let partitions = roster.config.partitions.len();
        let read = roster
            .config
            .groups
            .iter()
            .map(|group_info| (group_info.group.clone(), vec![Progress::default(); partitions]));
        Self { acknowledged: vec![0; partitions], targets: None, probes: vec![None; partitions], read: read.collect() }
    }

    pub(super) fn add_partition(&mut self) {
        self.acknowledged.push(0);
        self.probes.push(None);
        self.read.values_mut().for_each(|read| read.push(Progress::default()));
    }

    pub(super) fn on_ack(&mut self, partition: usize, end: u64, at: Instant) {
        if self.targets.is_some() {
            self.probes[partition].get_or_insert((at, end));
        }
        self.acknowledged[partition] = self.acknowledged[partition].max(end);
    }

    pub(super) fn on_poll(&mut self, group: &Group, partition: usize, end: u64, views: Views<'_>) {
        let Some(progress) = self.read.get_mut(group).map(|read| &mut read[partition]) else { return };
        if let Some((at, goal)) = progress.next_goal.or(self.probes[partition])
            && (progress.end + 1..=end).contains(&goal)
            && at + delivery(&views.roster) < views.at
        {
            progress.next_goal = Some((views.at, self.acknowledged[partition]));
        }
        progress.end = progress.end.max(end);
    }

    pub(super) fn read_to(&self, group: &Group, partition: usize) -> Option<u64> {
        self.read.get(group).map(|read| read[partition].end)
    }

    pub(super) fn recovery_begins(&mut self, now: Instant) {
        self.targets = Some((now, self.acknowledged.clone()));
    }

    /// Reports the partitions in which a group has not caught up.
    pub(super) fn unmet(&self, subscriptions: &Subscriptions, views: Views<'_>, unmet: &mut Conditions<'_>) {
        for Shortfall { group, partition, since, read_to, goal } in self.shortfalls(subscriptions, views) {
            unmet.add(since, Subject::Reads(group.clone(), partition), || {
                let name = views.roster.name(partition);
                format!("group {group} has read {name} up to offset {read_to} and has not reached {goal}")
            });
        }
    }

    /// Returns the number of unread records in those partitions.
    pub(super) fn backlog(&self, subscriptions: &Subscriptions, views: Views<'_>) -> u64 {
        let unread = |it: &Shortfall<'_>| self.acknowledged[it.partition].saturating_sub(it.read_to);
        self.shortfalls(subscriptions, views).iter().map(unread).sum()
    }

    fn shortfalls(&self, subscriptions: &Subscriptions, views: Views<'_>) -> Vec<Shortfall<'_>> {
        let mut all = Vec::new();
        let Some((since, targets)) = &self.targets else { return all };
        let delivery = delivery(&views.roster);
        let is_lost = |group| {
            let members = views.roster.config.group(group).map_or(&[][..], |group_info| &group_info.members);
            !members.is_empty() && members.iter().all(|member| !views.must_read(*member))
        };
        for (group, read) in self.read.iter().filter(|(group, _)| !is_lost(group)) {
            for (partition, &Progress { end: read_to, next_goal }) in read.iter().enumerate() {
                let committed = views.logs.committed(partition).true_hw();
                let target = targets.get(partition).copied().unwrap_or(0);
                // A log that has lost records may not grow to its former end again.
                let target = if views.preconditions.loss(partition).is_some() { target.min(committed) } else { target };
                let probe = self.probes[partition].filter(|(at, _)| read_to >= target && *at + delivery < views.at);
                let probe = probe.map(|(at, end)| (at, next_goal.map_or(end, |(_, next)| next)));
                let (since, goal) = probe.map_or((*since, target), |(at, end)| (at, end.min(committed)));
                // Retention can delete all that is left to read. A consumer then moves on without a poll.
                let is_empty =
                    views.logs.committed(partition).log_start() >= self.acknowledged[partition].min(committed);
                if read_to < goal && !is_empty && subscriptions.includes(group, partition, views) {
                    all.push(Shortfall { group, partition, since, read_to, goal });
                }
            }
        }
        all
    }
}
