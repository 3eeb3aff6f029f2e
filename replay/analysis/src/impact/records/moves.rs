//! The records that applications skipped or read again at a failover or a failback.

use std::collections::{BTreeMap, BTreeSet};

use faultline_scenario::deployment::ProcessKind;
use faultline_scenario::standby;
use faultline_types::id::{ClusterId, ProcessId, TopicPartition, ValueId};
use faultline_types::time::{Instant, Span};
use serde::Serialize;

use super::applications::Application;
use super::resumption::{self, Resumption};
use super::{Arrival, Delivery, Passed, RecordId, RecordLedger};
use crate::checks::losses::Losses;
use crate::impact::parts::TypedCause;
use crate::impact::state::State;
use crate::impact::{CauseId, Reader, Recorder, Skip, Symptom};

/// An application's change of cluster. Repeated moves to one cluster are added up.
#[derive(Clone, Debug, PartialEq, Eq, Serialize)]
pub struct Move {
    /// The application, as the new cluster knows it.
    pub reader: Reader,
    /// The new cluster.
    pub cluster: ClusterId,
    /// Whether the application began in that cluster.
    pub is_failback: bool,
    /// Records that the new cluster has, and that the application passed without ever reading them.
    pub skipped: u64,
    /// Records that it read again there.
    pub reread: u64,
    /// Records of the cluster that it left that it never read, and that never reached the new one.
    pub unmirrored: u64,
    /// A sentence on where it resumed, with the settings that decided it if the measurements bear them out.
    pub settings: String,
}

impl Move {
    /// Returns the moves of a run, failovers first.
    pub fn all(recorder: &Recorder) -> Vec<Self> {
        recorder.account().moves
    }
}

/// The moves of a run, and what they add to the counts of the single clusters.
#[derive(Debug, Default)]
pub(in crate::impact) struct Account {
    moves: Vec<Move>,
    /// Records below a reader's first position in a cluster.
    pub(in crate::impact) skips: Vec<Skip>,
    pub(in crate::impact) causes: Vec<TypedCause>,
    /// Records that were read again at a new offset.
    pub(in crate::impact) reread: u64,
    read: BTreeSet<(Application, RecordId)>,
    /// The records that an application skipped before it moved, with the cluster that counts them.
    skipped_at_home: BTreeMap<(Application, RecordId), ClusterId>,
}

/// The time that an application spent in a cluster after a move.
struct Stay<'a> {
    application: Application,
    cluster: ClusterId,
    /// The cluster in which the application began.
    home: ClusterId,
    since: Instant,
    consumer: ProcessId,
    state: &'a State,
}

impl RecordLedger {
    /// Returns whether a consumer's application has read a record in any cluster, or another cluster counts it as
    /// skipped.
    pub(in crate::impact) fn is_accounted_for(
        &self,
        account: &Account,
        consumer: ProcessId,
        partition: TopicPartition,
        value: ValueId,
    ) -> bool {
        let cluster = self.cluster_of(consumer);
        let key = (self.applications.of(consumer), self.identify(cluster, partition.topic, value));
        account.read.contains(&key) || account.skipped_at_home.get(&key).is_some_and(|home| *home != cluster)
    }

    /// Settles the moves of a finished run. `clusters` has the state and the logs of each cluster, by id.
    pub(in crate::impact) fn account(&self, clusters: &[(&State, &Losses)]) -> Account {
        let stays = self.stays(clusters);
        if stays.is_empty() {
            return Account::default();
        }
        let (read, repeated) = self.first_deliveries();
        let mut account = Account { read, ..Account::default() };
        let mut copies: BTreeMap<RecordId, Vec<&Arrival>> = BTreeMap::new();
        for arrival in &self.arrivals {
            copies.entry(arrival.record).or_default().push(arrival);
        }

        let mut counted = BTreeSet::new();
        for stay in &stays {
            let is_of_stay = |delivery: &&Delivery| {
                let place = (self.applications.of(delivery.consumer), self.cluster_of(delivery.consumer));
                place == (stay.application, stay.cluster) && delivery.at >= stay.since
            };
            let reread = Vec::from_iter(repeated.iter().filter(is_of_stay));
            account.reread += reread.iter().filter(|delivery| !delivery.is_rewound).count() as u64;
            let mut moved = self.describe(stay, &reread);

            let mut skips: BTreeMap<TopicPartition, Skip> = BTreeMap::new();
            for (record, copies) in &copies {
                let key = (stay.application, *record);
                if account.read.contains(&key) {
                    continue;
                }
                let mut is_due = self.is_due(stay, copies);
                if self.is_skipped_at_home(stay, copies, clusters) {
                    account.skipped_at_home.insert(key, stay.home);
                } else if let Some(original) = stay.original(copies)
                    && self.passed.contains_key(&(stay.application, stay.home, original.partition))
                {
                    // All records of an added partition are due, and a cluster that has lost them counts no skip.
                    is_due |= stay.is_added(original.partition, clusters);
                }
                if !is_due || counted.contains(&key) {
                    continue;
                }
                let passed = Vec::from_iter(copies.iter().filter_map(|copy| self.passing(stay, copy, clusters)));
                if let Some(&(copy, offset, _)) = passed.iter().find(|(copy, ..)| copy.cluster == stay.cluster) {
                    counted.insert(key);
                    moved.skipped += 1;
                    // Each cluster counts the jumps after a reader's first position by itself, and in an added
                    // partition also the records before it.
                    let is_added = copy.is_copy && stay.is_added(copy.partition, clusters);
                    if !is_added && passed.iter().all(|(_, offset, range)| *offset < range.first) {
                        skips.entry(copy.partition).or_insert_with(|| stay.skip(copy.partition, offset)).records += 1;
                    }
                } else if copies[0].at < stay.since && copies.iter().all(|copy| copy.cluster != stay.cluster) {
                    moved.unmirrored += 1;
                }
            }

            if !skips.is_empty() {
                let cause =
                    TypedCause::new(CauseId::OffsetReset, Symptom::SkippedRecords, stay.since, moved.settings.clone());
                account.causes.push(TypedCause { cluster: stay.cluster, ..cause });
            }
            account.skips.extend(skips.into_values());
            account.moves.push(moved);
        }
        account
    }

    fn cluster_of(&self, process: ProcessId) -> ClusterId {
        self.parts[usize::from(process.0)].0
    }

    /// Returns the stays in standby clusters, followed by the returns from them.
    fn stays<'a>(&self, clusters: &[(&'a State, &Losses)]) -> Vec<Stay<'a>> {
        let mut stays: Vec<Stay<'a>> = Vec::new();
        let mut seen = BTreeSet::new();
        for &(consumer, since) in &self.starts {
            let (application, cluster) = (self.applications.of(consumer), self.cluster_of(consumer));
            let state = clusters[usize::from(cluster.0)].0;
            let home = standby::home(&state.scenario, cluster);
            let has_moved = if cluster == home {
                since >= self.failback && stays.iter().any(|stay| stay.application == application)
            } else {
                self.applications.consumers(application).any(|other| self.cluster_of(other) == home)
            };
            if has_moved && seen.insert((application, cluster)) {
                stays.push(Stay { application, cluster, home, since, consumer, state });
            }
        }
        stays
    }

    fn describe(&self, stay: &Stay<'_>, reread: &[&Delivery]) -> Move {
        let left = self.last_activity_elsewhere(stay);
        let mut resumption = Resumption { reread_ages: self.ages(stay, reread, left), ..Resumption::default() };
        for (&(application, cluster, partition), passed) in self.passed.iter() {
            if (application, cluster) != (stay.application, stay.cluster) {
                continue;
            }

            resumption.partitions += 1;
            if passed.since >= stay.since {
                resumption.was_out_of_range |= passed.was_out_of_range;
                if !passed.was_committed {
                    let first_commit = self.first_commit_elsewhere(stay, partition);
                    resumption.resets.push((partition.topic, first_commit.map(|at| left - at.min(left))));
                }
            }
        }

        Move {
            reader: stay.reader(),
            cluster: stay.cluster,
            is_failback: stay.cluster == stay.home,
            skipped: 0,
            reread: reread.len() as u64,
            unmirrored: 0,
            settings: resumption::explain(stay.consumer, &resumption, stay.state),
        }
    }

    /// Returns the last time before a move at which another cluster served a client. No offset can be synced from a
    /// cluster that is gone.
    fn last_activity_elsewhere(&self, stay: &Stay<'_>) -> Instant {
        let writes = self.arrivals.iter().map(|arrival| (arrival.cluster, arrival.at));
        let reads = self.deliveries.iter().map(|delivery| (self.cluster_of(delivery.consumer), delivery.at));
        let before = writes.chain(reads).filter(|&(cluster, at)| cluster != stay.cluster && at <= stay.since);
        before.map(|(_, at)| at).max().unwrap_or(stay.since)
    }

    /// Returns the time of an application's first commit for a partition's counterpart in another cluster.
    fn first_commit_elsewhere(&self, stay: &Stay<'_>, partition: TopicPartition) -> Option<Instant> {
        let original = TopicPartition { topic: partition.topic.original(), ..partition };
        let others =
            BTreeSet::from_iter(self.parts.iter().map(|(cluster, _)| *cluster).filter(|id| *id != stay.cluster));
        others
            .into_iter()
            .filter_map(|cluster| self.first_commits.get(&(stay.application, cluster, original)))
            .min()
            .copied()
    }

    /// Returns, for each record that was read again, how long before `left` the application had first read it.
    fn ages(&self, stay: &Stay<'_>, reread: &[&Delivery], left: Instant) -> Vec<Span> {
        let mut pending = BTreeSet::from_iter(reread.iter().map(|delivery| delivery.record));
        let mut ages = Vec::new();
        for delivery in &self.deliveries {
            if self.applications.of(delivery.consumer) == stay.application && pending.remove(&delivery.record) {
                ages.push(left - delivery.at.min(left));
            }
        }
        ages
    }

    /// Returns whether a record was meant for an application: a producer wrote it after the application's first position,
    /// or in a cluster to which both had moved.
    fn is_due(&self, stay: &Stay<'_>, copies: &[&Arrival]) -> bool {
        let Some(original) = copies.iter().find(|copy| !copy.is_copy) else { return false };
        let Some(passed) = self.passed.get(&(stay.application, original.cluster, original.partition)) else {
            // The application moved before it found a new partition of its topic.
            let first = TopicPartition { partition: 0, ..original.partition };
            let passed = self.passed.get(&(stay.application, original.cluster, first));
            return passed.is_some_and(|passed| original.at >= passed.since);
        };
        original.cluster != stay.home
            || original.offset.map_or(original.at >= passed.since, |offset| offset >= passed.first)
    }

    /// Returns whether the cluster in which an application began counts an unread record as skipped.
    fn is_skipped_at_home(&self, stay: &Stay<'_>, copies: &[&Arrival], clusters: &[(&State, &Losses)]) -> bool {
        let Some(original) = stay.original(copies) else { return false };
        let Some((_, offset, passed)) = self.passing(stay, original, clusters) else { return false };
        offset >= passed.first || stay.is_added(original.partition, clusters)
    }

    /// Returns a copy with its offset, if it is in its log and the application has moved past it.
    fn passing<'a>(
        &self,
        stay: &Stay<'_>,
        copy: &'a Arrival,
        clusters: &[(&State, &Losses)],
    ) -> Option<(&'a Arrival, u64, Passed)> {
        let passed = *self.passed.get(&(stay.application, copy.cluster, copy.partition))?;
        let offset = copy.offset.filter(|offset| *offset < passed.end)?;
        let logs = clusters[usize::from(copy.cluster.0)].1;
        if !logs.holds(copy.partition, offset, copy.record.1) || logs.is_removed(copy.partition, offset) {
            return None;
        }
        Some((copy, offset, passed))
    }
}

impl Stay<'_> {
    /// Returns the copy of a record that a producer wrote to the cluster in which the application began.
    fn original<'a>(&self, copies: &[&'a Arrival]) -> Option<&'a Arrival> {
        copies.iter().copied().find(|copy| !copy.is_copy && copy.cluster == self.home)
    }

    /// Returns whether a step added a partition, or the one that it mirrors, in the cluster in which the application
    /// began.
    fn is_added(&self, partition: TopicPartition, clusters: &[(&State, &Losses)]) -> bool {
        let workload = &clusters[usize::from(self.home.0)].0.scenario.workload;
        partition.partition >= workload.partitions_of(partition.topic.original())
    }

    fn reader(&self) -> Reader {
        match self.state.deployment.process(self.consumer).map(|process| &process.kind) {
            Some(ProcessKind::Consumer { group: Some(group), .. }) => Reader::Group(group.clone()),
            _ => Reader::Consumer(self.consumer),
        }
    }

    fn skip(&self, partition: TopicPartition, offset: u64) -> Skip {
        let Self { cluster, since: at, .. } = *self;
        Skip { cluster, reader: self.reader(), partition, at, offset, records: 0, cause: CauseId::OffsetReset }
    }
}
