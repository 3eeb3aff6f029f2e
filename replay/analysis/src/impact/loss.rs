//! Attributes each lost record to the leader change that lost it.

use std::collections::BTreeMap;

use faultline_types::id::{ClusterId, ProcessId, TopicPartition};
use faultline_types::kafka::config::Acks;
use faultline_types::observation::{DownCause, Observation, Observed};
use faultline_types::time::Instant;

use super::RecordLoss;
use super::cause::{Cause, CauseId, Symptom};
use super::state::State;
use crate::timeline::about;
use crate::verdict::losses::{Acknowledged, Loss, LossKind, Losses};

/// Leader changes at which acknowledged records went missing.
#[derive(Clone, Debug, Default)]
pub(super) struct LossCauses {
    /// The time of each broker's last crash that destroyed data, and whether the whole disk was lost.
    crashes: BTreeMap<ProcessId, (Instant, bool)>,
    latest: BTreeMap<TopicPartition, Election>,
    /// Elections that lost records, each with the time of its latest loss.
    lossy: BTreeMap<TopicPartition, Vec<(Election, Instant)>>,
}

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
struct Election {
    at: Instant,
    leader: ProcessId,
    previous: ProcessId,
    was_in_isr: bool,
    isr_size: usize,
    /// The new leader's last crash that destroyed data.
    crash: Option<(Instant, bool)>,
}

/// Lost records with the same causes.
struct Bucket {
    records: u64,
    partition: TopicPartition,
    first: Acknowledged,
    last: Instant,
    election: Option<Election>,
}

impl LossCauses {
    /// Handles an observation and any loss that it revealed. Call before `state` is updated.
    pub(super) fn observe(&mut self, seen: &Observed, loss: Option<Loss>, state: &State) {
        match &seen.what {
            Observation::Down { lossy, cause } if *lossy || *cause == DownCause::DiskLost => {
                self.crashes.insert(seen.process, (seen.at, *cause == DownCause::DiskLost));
            }
            Observation::LeaderBegin { partition, .. } => {
                let known = state.partitions.get(partition).and_then(|known| Some((known, known.leader?)));
                // Ignore an epoch bump that keeps the same leader and loses nothing, so that it does not hide the
                // preceding election.
                if let Some((known, previous)) = known.filter(|(_, it)| *it != seen.process || loss.is_some()) {
                    let election = Election {
                        at: seen.at,
                        leader: seen.process,
                        previous,
                        was_in_isr: known.isr.contains(&seen.process),
                        isr_size: known.isr.len(),
                        crash: self.crashes.get(&seen.process).copied(),
                    };
                    self.latest.insert(*partition, election);
                }
            }
            _ => {}
        }
        let Some((loss, election)) = loss.and_then(|loss| Some((loss, *self.latest.get(&loss.partition)?))) else {
            return;
        };
        let lossy = self.lossy.entry(loss.partition).or_default();
        match lossy.last_mut() {
            Some((last, until)) if *last == election && !matches!(loss.how, LossKind::NewLeader(_)) => *until = seen.at,
            _ => lossy.push((election, seen.at)),
        }
    }

    /// The lost records by partition and cause, and one sentence per kind of cause.
    pub(super) fn finish(&self, losses: &Losses, cluster: ClusterId, state: &State) -> (Vec<RecordLoss>, Vec<Cause>) {
        let mut buckets: BTreeMap<(TopicPartition, Vec<CauseId>), Bucket> = BTreeMap::new();
        for (partition, record) in losses.missing() {
            let mut lossy = self.lossy.get(&partition).into_iter().flatten();
            let election = lossy.find(|(_, until)| *until >= record.at).map(|(election, _)| *election);
            let ids = classify(&record, election, losses.is_leader_gone(partition));
            let bucket = Bucket { records: 0, partition, first: record, last: record.at, election };
            let bucket = buckets.entry((partition, ids)).or_insert(bucket);
            bucket.records += 1;
            if bucket.election == election {
                bucket.last = record.at;
            }
        }
        let mut kinds: BTreeMap<CauseId, (u64, &Bucket)> = BTreeMap::new();
        for (id, bucket) in buckets.iter().flat_map(|((_, ids), bucket)| ids.iter().map(move |id| (*id, bucket))) {
            let (records, largest) = kinds.entry(id).or_insert((0, bucket));
            *records += bucket.records;
            if bucket.records > largest.records {
                *largest = bucket;
            }
        }
        let mut kinds: Vec<_> = kinds.into_iter().collect();
        kinds.sort_by_key(|(_, (records, _))| std::cmp::Reverse(*records));
        let causes = kinds.into_iter().map(|(id, (_, bucket))| cause(id, bucket, state)).collect();
        let loss = |((partition, causes), bucket): ((TopicPartition, Vec<CauseId>), Bucket)| RecordLoss {
            cluster,
            partition,
            records: bucket.records,
            causes,
            first: bucket.first,
        };
        (buckets.into_iter().map(loss).collect(), causes)
    }
}

fn classify(record: &Acknowledged, election: Option<Election>, is_leader_gone: bool) -> Vec<CauseId> {
    let mut ids = Vec::new();
    match record.acks {
        Acks::None => ids.push(CauseId::AcksZero),
        Acks::Leader => ids.push(CauseId::AcksOne),
        Acks::All => {}
    }
    match election {
        None if is_leader_gone => ids.push(CauseId::ReplicasLost),
        None => {}
        Some(election) => {
            match election.crash.filter(|(at, _)| *at >= record.at) {
                Some((_, true)) => ids.push(CauseId::DiskLost),
                Some((_, false)) if election.was_in_isr => ids.push(CauseId::UnflushedData),
                _ if !election.was_in_isr => ids.push(CauseId::UncleanElection),
                _ => {}
            }
            if record.acks == Acks::All && election.isr_size == 1 && ids.contains(&CauseId::UncleanElection) {
                ids.push(CauseId::SingleInSyncReplica);
            }
        }
    }
    if ids.is_empty() {
        ids.push(CauseId::IncompleteLeader);
    }
    ids
}

fn cause(id: CauseId, bucket: &Bucket, state: &State) -> Cause {
    let Bucket { partition, first, election, .. } = bucket;
    let last_leader = state.partitions.get(partition).and_then(|known| known.leader).unwrap_or_default();
    let new = state.name(election.map_or(last_leader, |election| election.leader));
    let old = state.name(election.map_or(last_leader, |election| election.previous));
    let kafka = &state.scenario.cluster.kafka;
    let allows_unclean = kafka.allows_unclean_election();
    let raise_min_isr = kafka.instruction("min.insync.replicas", 2) + ".";
    let forbid_unclean = kafka.instruction("unclean.leader.election.enable", false) + ".";
    let (text, fix) = match id {
        CauseId::AcksZero => (
            "acks=0: the producer counted records as sent although no surviving leader had stored them.".to_owned(),
            Some("Set acks=all in the producers."),
        ),
        CauseId::AcksOne => {
            let length = bucket.last - first.at;
            let during = if length >= super::STALL { format!(" for {}", about(length)) } else { String::new() };
            let outcome = match election {
                Some(_) if new != old => format!("{new} took over {partition} without them"),
                _ => format!("they were lost from {partition} with it"),
            };
            (
                format!(
                    "acks=1: leader {old} acknowledged records{during} before they were replicated, and {outcome}."
                ),
                Some("Set acks=all in the producers."),
            )
        }
        CauseId::SingleInSyncReplica => (
            format!("The ISR of {partition} had shrunk to {old} alone, so acks=all meant a single copy."),
            (state.min_isr < 2).then_some(raise_min_isr.as_str()),
        ),
        CauseId::UncleanElection if allows_unclean => (
            format!(
                "unclean.leader.election.enable=true: {new} became leader of {partition} although it was not in the ISR."
            ),
            Some(forbid_unclean.as_str()),
        ),
        CauseId::UncleanElection => {
            (format!("{new} became leader of {partition} although it was not in the ISR."), None)
        }
        CauseId::UnflushedData => (
            format!(
                "{new} lost unflushed records with its page cache, and then led {partition} without them. Kafka acknowledges \
                 records before it flushes them."
            ),
            Some(
                "Put replicas on independent power, or set log.flush.interval.messages=1 at the price of an fsync per write.",
            ),
        ),
        CauseId::DiskLost => (
            format!("{new} came back with an empty disk and was elected leader of {partition}."),
            Some("Keep log directories on persistent volumes."),
        ),
        CauseId::ReplicasLost => (
            format!("Every replica that held the records of {partition} failed permanently, leader {old} among them."),
            Some(
                "Place replicas in several sites, with min.insync.replicas above the number of replicas in any one site.",
            ),
        ),
        _ => (format!("{new} led {partition} without records that the in-sync replicas had acknowledged."), None),
    };
    let at = election.map_or(first.at, |election| election.at);
    Cause { fix: fix.map(str::to_owned), ..Cause::new(id, Symptom::LostRecords, at, text) }
}
