//! Attributes each lost record to the leader change that lost it.

use faultline_scenario::node_options::readers;
use faultline_types::chunked_map::ChunkedMap;
use faultline_types::chunked_set::ChunkedSet;
use faultline_types::id::{ClusterId, FaultId, ProcessId, Topic, TopicPartition};
use faultline_types::kafka::config::Acks;
use faultline_types::kafka::dynamic_config::{MIN_ISR, Resource, UNCLEAN_ELECTION};
use faultline_types::observation::{DownCause, Observation, Observed, StepClass};
use faultline_types::time::{Instant, Span};

use super::RecordLoss;
use super::cause::{CauseId, Symptom};
use super::commitment::Commitment;
use super::diagnosis::Diagnosis;
use super::faults::classes_behind;
use super::migration::Hazard;
use super::obstacle::Obstacle;
use super::operations::StepName;
use super::parts::TypedCause;
use super::state::{Absence, Lowered, State};
use crate::checks::losses::{Acknowledged, Loss, LossKind, Losses};
use crate::timeline::about;

/// Time within which an unclean election is attributed to an operator's request, if the topic would also get one
/// automatically (`default.api.timeout.ms`).
const REQUEST_LIFETIME: Span = Span::from_secs(60);

/// Leader changes at which acknowledged records went missing.
#[derive(Clone, Debug, Default)]
pub(super) struct LossCauses {
    /// The time of each broker's last crash that destroyed data, and whether the whole disk was lost.
    crashes: ChunkedMap<ProcessId, (Instant, bool)>,
    /// The fault behind each of those crashes.
    crash_faults: ChunkedMap<ProcessId, Option<FaultId>>,
    /// The step that gave a broker its empty disk.
    replaced: ChunkedMap<ProcessId, StepName>,
    latest: ChunkedMap<TopicPartition, Election>,
    /// Elections that lost records, each with the time of its latest loss.
    lossy: ChunkedMap<TopicPartition, Vec<(Election, Instant)>>,
    /// Elections at which the logs were unknown, as on real hosts. Any of them may have lost records.
    suspect: ChunkedMap<TopicPartition, Vec<Election>>,
    commitment: Commitment,
    has_seen_logs: bool,
    has_seen_acknowledgements: bool,
}

#[derive(Clone, Debug, PartialEq, Eq)]
struct Election {
    at: Instant,
    leader: ProcessId,
    previous: ProcessId,
    was_in_isr: bool,
    isr_size: usize,
    /// The log end offset of the new leader.
    log_end: u64,
    /// The high watermark before the election.
    committed: u64,
    /// The new leader's last crash that destroyed data.
    crash: Option<(Instant, bool)>,
    /// The fault behind that crash, and those that kept the other replicas away since.
    crash_faults: Vec<FaultId>,
    /// The faults that deposed the previous leader or kept the new one from it, each with the time until which it did.
    faults: Vec<(FaultId, Instant)>,
    /// The step that gave the new leader its empty disk.
    replaced_by: Option<StepName>,
    /// The step that asked for an unclean election.
    requested_by: Option<StepName>,
    allows_unclean: bool,
    min_isr: usize,
    /// The effect of a step that had left the partition without a leader.
    obstacle: Option<Obstacle>,
    /// Whether it follows a rollback at which ZooKeeper lacked the partition's leader epoch.
    is_after_rollback: bool,
}

/// Lost records with the same causes.
struct Bucket {
    records: u64,
    partition: TopicPartition,
    first: Acknowledged,
    last: Instant,
    election: Option<Election>,
    /// Whether the observations show neither a change of leader nor the logs, as in a history without metadata.
    is_unexplained: bool,
    /// The faults that erased the replicas' disks, if no broker has led since.
    erased_by: Option<Vec<FaultId>>,
}

impl LossCauses {
    /// Returns the faults that let a broker lead without the data of its last crash.
    fn faults_of_crash(&self, leader: ProcessId, replicas: &ChunkedSet<ProcessId>, state: &State) -> Vec<FaultId> {
        let Some((crashed, _)) = self.crashes.get(&leader) else { return Vec::new() };
        let mut faults = Vec::from_iter(self.crash_faults.get(&leader).copied().flatten());
        // Any other replica that stayed within reach would have been elected instead.
        for &other in replicas.iter().filter(|replica| **replica != leader) {
            let stop = state.faults.last_stop(other).and_then(|stop| Some((stop.fault?, stop.until)));
            let cut = state.faults.last_cut(state.host(other), state.host(leader));
            for (fault, until) in [stop, cut].into_iter().flatten() {
                if until >= *crashed {
                    faults.push(fault);
                }
            }
            faults.extend(state.cut(other, leader));
        }
        faults
    }

    /// Returns the faults behind the lost disks of a partition's replicas, if its last leader's is one of them.
    fn erasure(&self, partition: TopicPartition, losses: &Losses, state: &State) -> Option<Vec<FaultId>> {
        let has_lost_disk = |broker: &ProcessId| self.crashes.get(broker).is_some_and(|(_, is_whole)| *is_whole);
        last_leader(partition, state).filter(|leader| losses.is_leader_erased(partition) && has_lost_disk(leader))?;
        let erased = state.partitions.get(&partition)?.replicas.iter().filter(|replica| has_lost_disk(replica));
        Some(erased.filter_map(|replica| *self.crash_faults.get(replica)?).collect())
    }

    /// Returns whether a partition's leader and logs are observed, so that a loss without an election is the leader's own.
    fn sees_replicas(&self, partition: TopicPartition, state: &State) -> bool {
        self.has_seen_logs && last_leader(partition, state).is_some()
    }

    /// Handles an observation of a replica's log.
    pub(super) fn on_log(&mut self, seen: &Observed) {
        self.commitment.on_log(seen);
        self.has_seen_logs = true;
    }

    /// Handles an observation and any loss that it revealed. Call before `state` is updated.
    pub(super) fn observe(&mut self, seen: &Observed, loss: Option<Loss>, state: &State) {
        match &seen.what {
            Observation::Down { lossy, cause } if *lossy || *cause == DownCause::DiskLost => {
                self.crashes.insert(seen.process, (seen.at, *cause == DownCause::DiskLost));
                self.crash_faults.insert(seen.process, state.acting_fault(classes_behind(cause), seen.process));
                self.replaced.remove(&seen.process);
            }
            Observation::BrokerReplaced { .. } => {
                self.crashes.insert(seen.process, (seen.at, true));
                self.replaced.insert(seen.process, state.operations.latest(&[StepClass::ReplaceBroker]));
            }
            Observation::Up => {
                if let Some(Absence::Replaced(step)) = state.absent.get(&seen.process) {
                    self.replaced.insert(seen.process, step.clone());
                }
            }
            Observation::SendOk { partition, acks, .. } => {
                self.has_seen_acknowledgements = true;
                self.commitment.on_acknowledged(*partition, *acks, seen.at, state);
            }
            _ if state.operations.metadata.is_obsolete(seen) => {}
            Observation::LeaderBegin { partition, leader_epoch, leo } => {
                let committed = self.commitment.high_watermark(*partition);
                self.commitment.on_leader(*partition, *leader_epoch, *leo);
                let known = state.partitions.get(partition).and_then(|known| Some((known, known.leader?)));
                // If the logs are not observed, a leader that succeeds itself after such a crash may have lost records.
                let may_have_lost = !self.has_seen_logs && self.crashes.contains_key(&seen.process);
                let has_lost = loss.is_some() || may_have_lost;
                // Ignore an epoch bump that keeps the same leader and loses nothing, so that it does not hide the
                // preceding election.
                if let Some((known, previous)) = known.filter(|(_, it)| *it != seen.process || has_lost) {
                    let allows_unclean = state.allows_unclean_election(partition.topic);
                    let last_election = self.latest.get(partition).map(|election| election.at);
                    let request = state.operations.unclean_requests.get(partition).filter(|(at, _)| {
                        !allows_unclean || (seen.at - *at <= REQUEST_LIFETIME && Some(*at) > last_election)
                    });
                    let election = Election {
                        at: seen.at,
                        leader: seen.process,
                        previous,
                        was_in_isr: known.isr.contains(&seen.process)
                            || state.operations.metadata.was_elected_from_isr(*partition, *leader_epoch),
                        isr_size: known.isr.len(),
                        log_end: *leo,
                        committed,
                        crash: self.crashes.get(&seen.process).copied(),
                        crash_faults: self.faults_of_crash(seen.process, &known.replicas, state),
                        faults: separating(previous, seen.process, state),
                        replaced_by: self.replaced.get(&seen.process).cloned(),
                        requested_by: request.map(|(_, step)| step.clone()),
                        allows_unclean,
                        min_isr: state.min_isr(*partition).value,
                        obstacle: known.obstacle.clone(),
                        is_after_rollback: state.migration.as_ref().is_some_and(|it| it.behind.contains(partition)),
                    };
                    if self.has_seen_acknowledgements && !self.has_seen_logs {
                        self.suspect.entry(*partition).or_default().push(election.clone());
                    }
                    self.latest.insert(*partition, election);
                }
            }
            _ => {}
        }
        let Some((loss, election)) = loss.and_then(|loss| Some((loss, self.latest.get(&loss.partition)?))) else {
            return;
        };
        let lossy = self.lossy.entry(loss.partition).or_default();
        match lossy.last_mut() {
            Some((last, until)) if last == election && !matches!(loss.how, LossKind::NewLeader(_)) => *until = seen.at,
            _ => lossy.push((election.clone(), seen.at)),
        }
    }

    /// The lost records by partition and cause, and one sentence per kind of cause.
    pub(super) fn finish(
        &self,
        losses: &Losses,
        cluster: ClusterId,
        state: &State,
    ) -> (Vec<RecordLoss>, Vec<TypedCause>) {
        let mut buckets: ChunkedMap<(TopicPartition, Vec<CauseId>), Bucket> = ChunkedMap::new();
        for (partition, record) in losses.missing() {
            let lossy = self.lossy.get(&partition).into_iter().flatten();
            let mut later = lossy.filter(|(_, until)| *until >= record.at).map(|(election, _)| election);
            let offset = self.commitment.offset(&record);
            let is_below = |end: u64| offset.is_some_and(|offset| offset < end);
            let has_survived = |election: &Election| is_below(election.committed.min(election.log_end));
            // A leader from outside the ISR can have other records at the same offsets.
            let election = later.clone().find(|it| !has_survived(it)).or_else(|| later.find(|it| !it.was_in_isr));
            let election = election.or_else(|| {
                // A deposed leader may have acknowledged the record after the last election.
                let suspect = self.suspect.get(&partition)?;
                suspect.iter().find(|election| election.at >= record.at).or(suspect.last())
            });
            let committed = election.map_or_else(|| self.commitment.high_watermark(partition), |it| it.committed);
            let meets_acks_all = is_below(committed) && !self.commitment.was_below_min_isr(partition, record.at);
            let acks = if meets_acks_all { Acks::All } else { record.acks };
            let is_leader_gone = losses.is_leader_gone(partition);
            let is_unexplained = election.is_none() && !is_leader_gone && !self.sees_replicas(partition, state);
            let erased_by = self.erasure(partition, losses, state).filter(|_| election.is_none() && !is_leader_gone);
            let mut ids = match offset {
                // No broker ever stored the record, so no replica or election lost it.
                None if self.has_seen_logs && acks == Acks::None => vec![CauseId::AcksZero],
                _ if is_unexplained && acks == Acks::All => vec![CauseId::Stuck],
                _ => classify(&Acknowledged { acks, ..record }, election, is_leader_gone),
            };
            if erased_by.is_some() && ids == [CauseId::IncompleteLeader] {
                ids = vec![CauseId::DiskLost];
            }
            if ids == [CauseId::ReplicasLost] && had_single_copy(partition, state) {
                ids.push(CauseId::SingleInSyncReplica);
            }
            let by_steps = StepCauses::of(partition, &record, election, state);
            ids.retain(|id| !by_steps.supersedes(*id));
            ids.splice(0..0, by_steps.ids());
            let new = || Bucket {
                records: 0,
                partition,
                first: record,
                last: record.at,
                election: election.cloned(),
                is_unexplained,
                erased_by,
            };
            let bucket = buckets.entry((partition, ids)).or_insert_with(new);
            bucket.records += 1;
            if bucket.election.as_ref() == election {
                bucket.last = record.at;
            }
        }
        let mut kinds: ChunkedMap<CauseId, (u64, &Bucket)> = ChunkedMap::new();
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

fn last_leader(partition: TopicPartition, state: &State) -> Option<ProcessId> {
    state.partitions.get(&partition)?.leader
}

/// Returns [`Election::faults`].
fn separating(previous: ProcessId, new: ProcessId, state: &State) -> Vec<(FaultId, Instant)> {
    let current = Diagnosis::new(state).quorum_faults(previous).into_iter().chain(state.cut(previous, new));
    let stops = [previous, new].into_iter().filter_map(|broker| state.faults.last_stop(broker));
    let earlier = state.faults.last_cut(state.host(new), state.host(previous));
    current
        .map(|fault| (fault, Instant::MAX))
        .chain(earlier)
        .chain(stops.filter_map(|it| Some((it.fault?, it.until))))
        .collect()
}

/// Returns the faults behind one cause of a loss.
fn faults_of(id: CauseId, bucket: &Bucket, state: &State) -> Vec<FaultId> {
    if let Some(faults) = bucket.erased_by.as_ref().filter(|_| id == CauseId::DiskLost) {
        return faults.clone();
    }
    match &bucket.election {
        Some(election) if matches!(id, CauseId::UnflushedData | CauseId::DiskLost) => election.crash_faults.clone(),
        Some(election) => {
            election.faults.iter().filter(|(_, until)| *until >= bucket.first.at).map(|it| it.0).collect()
        }
        None => {
            let replicas = state.partitions.get(&bucket.partition).into_iter().flat_map(|known| &known.replicas);
            let (running, gone): (Vec<ProcessId>, Vec<ProcessId>) = replicas.partition(|it| state.is_running(**it));
            let mut faults: Vec<FaultId> = gone.iter().filter_map(|it| state.faults.stopper(*it)).collect();
            // The records are lost because the surviving replicas were kept from them, too.
            for survivor in running {
                let missed = state.faults.last_stop(survivor).filter(|stop| stop.until >= bucket.first.at);
                faults.extend(missed.and_then(|stop| stop.fault));
                for lost in &gone {
                    faults.extend(state.faults.between(state.host(survivor), state.host(*lost), bucket.first.at));
                }
            }
            faults
        }
    }
}

/// Returns whether a partition that needs one in-sync replica has lost a single one of several.
fn had_single_copy(partition: TopicPartition, state: &State) -> bool {
    let Some(known) = state.partitions.get(&partition) else { return false };
    let gone = known.replicas.iter().filter(|replica| !state.is_running(**replica)).count();
    gone == 1 && known.replicas.len() > 1 && state.min_isr(partition).value == 1
}

/// The effects of steps without which a record would have survived.
struct StepCauses<'a> {
    obstacle: Option<Obstacle>,
    lowered: Option<&'a Lowered>,
}

impl<'a> StepCauses<'a> {
    fn of(id: TopicPartition, record: &Acknowledged, election: Option<&Election>, state: &'a State) -> Self {
        let known = state.partitions.get(&id);
        let obstacle = election.map_or_else(|| known?.obstacle.clone(), |election| election.obstacle.clone());
        let removed = || {
            let broker = election.map_or_else(|| known?.leader, |it| (!it.was_in_isr).then_some(it.previous))?;
            let step = state.operations.removed.get(&broker)?.clone();
            Some(Obstacle::BrokerRemoved { partition: id, broker, step })
        };
        let covers = |period: &&Lowered| record.acks == Acks::All && (period.from..=period.until).contains(&record.at);
        Self { obstacle: obstacle.or_else(removed), lowered: known.and_then(|known| known.lowered.iter().find(covers)) }
    }

    fn ids(&self) -> impl Iterator<Item = CauseId> {
        self.obstacle.iter().map(|obstacle| obstacle.kind().id()).chain(self.lowered.map(|_| CauseId::MinIsrLowered))
    }

    /// Returns whether these causes explain the same fact as the general cause `id`.
    fn supersedes(&self, id: CauseId) -> bool {
        match id {
            CauseId::SingleInSyncReplica => self.lowered.is_some(),
            CauseId::IncompleteLeader | CauseId::ReplicasLost => self.obstacle.is_some(),
            _ => false,
        }
    }
}

/// Returns the causes of a loss. The `acks` of `record` is the highest level that its replication had met.
fn classify(record: &Acknowledged, election: Option<&Election>, is_leader_gone: bool) -> Vec<CauseId> {
    let mut ids = Vec::new();
    match record.acks {
        Acks::None => ids.push(CauseId::AcksZero),
        Acks::Leader => ids.push(CauseId::AcksOne),
        Acks::All => {}
    }
    match election {
        None if is_leader_gone => ids.push(CauseId::ReplicasLost),
        None => {}
        Some(election) if election.is_after_rollback && !election.was_in_isr => ids.push(CauseId::IncompleteLeader),
        Some(election) => {
            // The acknowledgement of a leader that succeeds itself can arrive after its crash.
            let is_own =
                election.previous == election.leader && record.offset.is_some_and(|it| it < election.committed);
            match election.crash.filter(|(at, _)| *at >= record.at || is_own) {
                Some((_, true)) => ids.push(CauseId::DiskLost),
                Some((_, false)) if election.was_in_isr => ids.push(CauseId::UnflushedData),
                _ if !election.was_in_isr && election.requested_by.is_some() => ids.push(CauseId::ManualElection),
                _ if !election.was_in_isr => ids.push(CauseId::UncleanElection),
                _ => {}
            }
            let is_unclean = ids.iter().any(|id| matches!(id, CauseId::UncleanElection | CauseId::ManualElection));
            if record.acks == Acks::All && election.isr_size == 1 && is_unclean {
                ids.push(CauseId::SingleInSyncReplica);
            }
        }
    }
    if ids.is_empty() {
        ids.push(CauseId::IncompleteLeader);
    }
    ids
}

/// Returns the sentence and the remedy for a cause that goes back to a step.
fn cause_by_step(id: CauseId, bucket: &Bucket, state: &State) -> Option<(String, &'static str)> {
    let election = bucket.election.as_ref();
    let StepCauses { obstacle, lowered } = StepCauses::of(bucket.partition, &bucket.first, election, state);
    if let Some(obstacle) = obstacle.filter(|obstacle| obstacle.kind().id() == id) {
        return Some((obstacle.text(state), obstacle.fix(state)));
    }
    let partition = state.topics.partition(bucket.partition);
    if let Some(Lowered { initial, step, .. }) = lowered.filter(|_| id == CauseId::MinIsrLowered) {
        let text = format!(
            "After {step} had lowered min.insync.replicas from {initial}, {partition} acknowledged acks=all writes with \
             fewer than {initial} copies."
        );
        return Some((
            text,
            "Lower min.insync.replicas only if availability matters more than those writes, and restore it early.",
        ));
    }
    let election = election?;
    let (new, old) = (state.name(election.leader), state.name(election.previous));
    Some(match id {
        CauseId::IncompleteLeader if election.is_after_rollback => {
            let hazard = Hazard::RolledBackBehind { partition: Some(bucket.partition) };
            (format!("{} It made {new} leader without the records of {old}.", hazard.text(state)), hazard.fix())
        }
        CauseId::ManualElection => (
            format!(
                "{new} was not in the ISR of {partition}, and {} made it leader without the records of {old}.",
                election.requested_by.as_ref()?
            ),
            "Wait for an in-sync replica if it can return. An unclean election picks the first live replica, not the \
             longest log.",
        ),
        CauseId::DiskLost => (
            format!(
                "{new} started with an empty disk after {}, and was elected leader of {partition}.",
                election.replaced_by.as_ref()?
            ),
            "Replace a broker only while each of its partitions has another in-sync replica.",
        ),
        CauseId::UncleanElection if election.allows_unclean => (
            format!(
                "{new} became leader of {partition} although it was not in the ISR, which {} had allowed.",
                state.operations.setter(UNCLEAN_ELECTION, bucket.partition.topic, None)?
            ),
            "Leave unclean.leader.election.enable off, and wait for an in-sync replica if it can return.",
        ),
        _ => return None,
    })
}

fn cause(id: CauseId, bucket: &Bucket, state: &State) -> TypedCause {
    const REPLICATE: &str = "Use a replication factor of 3, with min.insync.replicas=2 and acks=all.";
    let first = &bucket.first;
    let election = bucket.election.as_ref();
    let at = election.map_or(first.at, |election| election.at);
    if let Some((text, fix)) = cause_by_step(id, bucket, state) {
        return TypedCause::new(id, Symptom::LostRecords, at, text).with_fix(fix);
    }
    let partition = state.topics.partition(bucket.partition);
    let leaders = match election {
        Some(election) => Some((election.leader, election.previous)),
        None => last_leader(bucket.partition, state).map(|leader| (leader, leader)),
    };
    let Some((new, old)) = leaders.filter(|_| !bucket.is_unexplained) else {
        return without_leader(id, bucket, state);
    };
    let (new, old) = (state.name(new), state.name(old));
    let allows_unclean = election.is_some_and(|election| election.allows_unclean);
    let topic = bucket.partition.topic;
    let known = state.partitions.get(&bucket.partition);
    let replicas = known.map_or(0, |known| known.replicas.len());
    let has_survivor = known.is_some_and(|known| known.replicas.iter().any(|replica| state.is_running(*replica)));
    let (text, fix) = match id {
        CauseId::DiskLost if bucket.erased_by.is_some() => (
            format!("Leader {old} lost its disk, and no other replica of {partition} still had the records."),
            Some("Keep log directories on persistent volumes, and place replicas on disks that do not fail together."),
        ),
        CauseId::AcksZero => (never_stored(bucket.partition, state), None),
        CauseId::AcksOne => {
            let length = bucket.last - first.at;
            // The leader need not have acknowledged anything in between.
            let spread = match length >= super::STALL {
                true => format!(" It acknowledged them over a period of {}.", about(length)),
                false => String::new(),
            };
            let outcome = match election {
                Some(_) if new != old => format!("{new} took over {partition} without them"),
                _ => format!("they were lost from {partition} with it"),
            };
            (
                format!(
                    "acks=1: leader {old} acknowledged records before they were replicated, and {outcome}.{spread}"
                ),
                None,
            )
        }
        CauseId::SingleInSyncReplica => (
            format!(
                "The ISR of {partition} had shrunk to {old} alone, so a committed record had a single copy{}.",
                match election.map_or_else(|| state.min_isr(bucket.partition).value, |election| election.min_isr) {
                    1 => format!(": {MIN_ISR}=1 ({})", level(MIN_ISR, topic, state)),
                    _ => String::new(),
                }
            ),
            None,
        ),
        CauseId::UncleanElection if allows_unclean => (
            format!(
                "{UNCLEAN_ELECTION}=true ({}): {new} became leader of {partition} although it was not in the ISR.",
                level(UNCLEAN_ELECTION, topic, state)
            ),
            None,
        ),
        CauseId::UncleanElection => {
            (format!("{new} became leader of {partition} although it was not in the ISR."), None)
        }
        CauseId::UnflushedData if replicas == 1 => (
            format!(
                "{partition} had a replication factor of 1, and its only replica, {new}, lost unflushed records with its \
                 page cache. Kafka acknowledges records before it flushes them."
            ),
            Some(REPLICATE),
        ),
        CauseId::UnflushedData => (
            format!(
                "{new} lost unflushed records with its page cache, and then led {partition} without them. Kafka acknowledges \
                 records before it flushes them."
            ),
            Some("Put replicas on independent power."),
        ),
        CauseId::DiskLost if replicas == 1 => (
            format!(
                "{partition} had a replication factor of 1, and its only replica, {new}, came back with an empty disk."
            ),
            Some(REPLICATE),
        ),
        CauseId::DiskLost if election.is_some_and(|election| election.was_in_isr && election.isr_size == 1) => (
            format!(
                "{new} came back with an empty disk and was elected leader of {partition}, because it was the last \
                 in-sync replica."
            ),
            Some(
                "Use min.insync.replicas=2, so that no record is acknowledged with a single copy. With eligible leader \
                 replicas (KIP-966, Kafka 4.1), the replica that has the second copy is then elected instead.",
            ),
        ),
        CauseId::DiskLost => (
            format!("{new} came back with an empty disk and was elected leader of {partition}."),
            Some(
                "Set min.insync.replicas above the number of replicas that can lose their disks together, and keep log \
                 directories on persistent volumes.",
            ),
        ),
        CauseId::ReplicasLost if replicas == 1 => (
            format!("{partition} had a replication factor of 1, and its only replica, {old}, failed permanently."),
            None,
        ),
        CauseId::ReplicasLost if has_survivor => (
            format!(
                "Every replica that held the records of {partition} failed permanently, leader {old} among them. The \
                 others had fallen behind."
            ),
            Some("Set min.insync.replicas above the number of replicas that can fail together, as in one site."),
        ),
        CauseId::ReplicasLost => (
            format!("Every replica that held the records of {partition} failed permanently, leader {old} among them."),
            Some("Place replicas in sites that do not fail together."),
        ),
        _ => (format!("{new} led {partition} without records that the in-sync replicas had acknowledged."), None),
    };
    let text = state.faults.blame(text, faults_of(id, bucket, state));
    TypedCause { fix: fix.map(str::to_owned), ..TypedCause::new(id, Symptom::LostRecords, at, text) }
}

fn never_stored(partition: TopicPartition, state: &State) -> String {
    let partition = state.topics.partition(partition);
    format!("acks=0: the producer counted records as sent although no surviving leader of {partition} had stored them.")
}

/// Describes a loss with only what its clients saw. It blames no broker and no fault.
fn without_leader(id: CauseId, bucket: &Bucket, state: &State) -> TypedCause {
    let partition = state.topics.partition(bucket.partition);
    let text = match id {
        CauseId::AcksZero => never_stored(bucket.partition, state),
        CauseId::AcksOne => format!(
            "acks=1: records of {partition} were acknowledged without waiting for their replication. Which broker lost \
             them, and why, is unknown: no change of leader was observed."
        ),
        _ => format!("{partition} lost acknowledged records. Cause unknown: no change of leader was observed."),
    };
    TypedCause::new(id, Symptom::LostRecords, bucket.first.at, text)
}

/// Names the level from which a topic gets a property.
fn level(property: &str, topic: Topic, state: &State) -> String {
    if let Some(step) = state.operations.setter(property, topic, None) {
        return format!("set by {step}");
    }
    let name = state.topics.topic(topic);
    // A real client's topic is not in the scenario.
    let is_stored = state.operations.metadata.configs().get(Resource::Topic(topic), property).is_some();
    match is_stored || state.scenario.workload.spec(topic).is_some_and(|spec| spec.properties.contains_key(property)) {
        true => format!("an override of topic {name}"),
        false => format!("topic {name} inherits it from the {}", readers(&state.scenario.cluster.kafka, property)),
    }
}
