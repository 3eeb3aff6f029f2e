//! Delivery to mirrors. A flow reads its source like a consumer, and has a record once the target acknowledges it.

mod checkpoints;
mod duplicates;

use std::collections::VecDeque;

use faultline_scenario::Scenario;
use faultline_scenario::deployment::{Deployment, ProcessKind};
use faultline_scenario::extras::whole_kafka;
use faultline_scenario::mirror::late_partitions;
use faultline_types::chunked_map::ChunkedMap;
use faultline_types::chunked_set::ChunkedSet;
use faultline_types::id::{ClusterId, FaultId, Group, ProcessId, TopicPartition, ValueId};
use faultline_types::kafka::connect::Tolerance;
use faultline_types::kafka::protocol::ErrorCode;
use faultline_types::kafka::transaction::IsolationLevel;
use faultline_types::observation::{Observation, Observed};
use faultline_types::time::{Instant, Span};
use faultline_types::waits::Facts;

use self::checkpoints::Checkpoints;
pub(super) use self::duplicates::add_duplicates;
use super::consumption::MirrorProgress;
use super::diagnosis::{Chain, Diagnosis, MirrorDiagnosis, Side};
use super::reads::Reads;
use super::stall::{self, Episodes};
use super::state::State;
use super::transactions::usual_lag;
use super::{ReadStall, Reader, Symptom, batching};
use crate::checks::losses::Losses;
use crate::impact::parts::TypedCause;

/// Shortest wait that counts as a stall of a mirror, which needs both a fetch and a write, often over a WAN.
const MIRROR_STALL: Span = Span::from_secs(3);

/// Follows one MirrorMaker flow.
#[derive(Clone, Debug)]
pub(super) struct Flow {
    /// Index among the scenario's mirrors.
    index: usize,
    pub(super) source: ClusterId,
    pub(super) target: ClusterId,
    workers: Vec<ProcessId>,
    /// The time from which the flow is expected to copy; `None` until a worker has started.
    started: Option<Instant>,
    /// The delay that the flow's own settings ask for.
    usual_lag: Span,
    /// The age from which a record's wait is diagnosed.
    late_after: Span,
    /// The partitions that appear during the run, until a task begins them.
    undiscovered: Vec<TopicPartition>,
    /// By source partition.
    partitions: ChunkedMap<TopicPartition, Mirrored>,
    /// The source partition of each remote partition.
    sources: ChunkedMap<TopicPartition, TopicPartition>,
    /// The source offsets of the records that each worker has read and not yet written.
    in_flight: ChunkedMap<(ProcessId, TopicPartition), VecDeque<(u64, ValueId)>>,
    last_copy: Instant,
    pauses: Vec<(Instant, Instant)>,
    /// Number of records that retention deleted before they were copied.
    overtaken: u64,
    /// Number of copies of source offsets that the flow had passed already.
    repeated: u64,
    checkpoints: Checkpoints,
    samples: ChunkedMap<Side, Episodes>,
    /// The largest lag of the current stall, and the samples since. They count only if the lag grows beyond it again.
    peak: Span,
    draining: Vec<(Side, Chain, Instant)>,
    tolerance: Tolerance,
}

#[derive(Clone, Debug, Default)]
struct Mirrored {
    /// The worker that began the partition's task last.
    worker: ProcessId,
    /// The source offset after the newest copied record.
    copied: u64,
    /// The end offset of the remote partition.
    target_end: u64,
    /// The last record that `errors.tolerance=all` dropped.
    dropped: Option<(ValueId, ErrorCode)>,
    episodes: Vec<Episode>,
}

/// A period in which records were late.
#[derive(Clone, Copy, Debug)]
struct Episode {
    from: Instant,
    until: Instant,
    /// The longest wait of one record.
    longest: (Instant, Instant),
    worker: ProcessId,
}

impl Flow {
    /// Creates the tracker of a scenario's mirror, and registers it as a reader. `reads` and `state` are the source's.
    pub(super) fn new(index: usize, scenario: &Scenario, all: &Deployment, reads: &mut Reads, state: &State) -> Self {
        let mirror = &scenario.mirrors[index];
        let is_worker = |kind: &ProcessKind| matches!(kind, ProcessKind::Mirror { mirror, .. } if *mirror == index);
        let workers: Vec<_> = all.processes.iter().filter(|it| is_worker(&it.kind)).map(|it| it.id).collect();
        let worker = workers.first().copied().unwrap_or_default();
        let (partitions, copies) = scenario.mirrored(mirror);
        partitions.iter().for_each(|partition| reads.keep_for_mirror(index, *partition, 0));
        let consumer = &mirror.config.consumer;
        let isolation = match consumer.isolation_level {
            IsolationLevel::ReadCommitted => usual_lag(state),
            IsolationLevel::ReadUncommitted => Span::ZERO,
        };
        let fetch_wait = batching::fetch_wait(consumer, state.scenario.workload.record_size);
        let usual_lag = isolation + fetch_wait + batching::linger(&mirror.config.producer);
        // A run stops when it misses its limit, so the diagnosis must begin well before.
        let stall = usual_lag + MIRROR_STALL;
        let late_after = mirror.lag.time.map_or(stall, |limit| stall.min(limit / 2));

        Self {
            index,
            source: mirror.from,
            target: mirror.to,
            workers,
            started: None,
            usual_lag,
            late_after,
            undiscovered: late_partitions(scenario, mirror),
            partitions: partitions.iter().map(|id| (*id, Mirrored { worker, ..Mirrored::default() })).collect(),
            sources: copies.into_iter().zip(partitions).collect(),
            in_flight: ChunkedMap::new(),
            last_copy: Instant::ZERO,
            pauses: Vec::new(),
            overtaken: 0,
            repeated: 0,
            samples: ChunkedMap::new(),
            peak: Span::ZERO,
            draining: Vec::new(),
            tolerance: mirror.config.connect.errors_tolerance,
            checkpoints: Checkpoints::new(scenario, mirror),
        }
    }

    /// Handles an observation of any cluster. `reads` and `state` are the source's. Returns whether it is the target's
    /// acknowledgement of a mirrored record.
    pub(super) fn observe(&mut self, seen: &Observed, reads: &mut Reads, state: &State) -> bool {
        let worker = seen.process;
        if !self.workers.contains(&worker) {
            let cluster = state.deployment.process(seen.process).map(|process| process.cluster);
            match &seen.what {
                Observation::CommitOk { group, offsets, .. } if cluster == Some(self.source) => {
                    self.checkpoints.on_commit(group, offsets, &self.partitions, seen.at.max(state.start));
                }
                Observation::OffsetsServed { group, offsets, .. } if cluster == Some(self.source) => {
                    self.checkpoints.on_served(group, offsets, &self.partitions, seen.at);
                }
                Observation::Subscribe { group, .. } if cluster == Some(self.target) => {
                    self.checkpoints.on_failover(group, seen.at);
                }
                Observation::LogDeleted { partition, .. } if state.operations.metadata.is_deleted(partition.topic) => {
                    self.partitions.entry(*partition).and_modify(|mirrored| mirrored.copied = 0);
                    self.checkpoints.forget(*partition);
                }
                _ => {}
            }
            return false;
        }
        self.checkpoints.on_worker(seen);
        match &seen.what {
            Observation::MirrorTasks { .. } => _ = self.started.get_or_insert(seen.at),
            // Whole Kafka's workers report no tasks. A standby is not to blame for the time before its start.
            Observation::Up
                if state.scenario.mirrors[self.index].stands_by
                    && whole_kafka(&state.scenario.cluster.kafka).is_some() =>
            {
                self.started.get_or_insert(seen.at);
            }
            Observation::MirrorBegins { partition, .. } => {
                self.undiscovered.retain(|other| other != partition);
                self.in_flight.remove(&(worker, *partition));
                self.partitions.entry(*partition).and_modify(|mirrored| mirrored.worker = worker);
            }
            Observation::FirstPosition { partition, offset } => {
                if let Some(mirrored) = self.partitions.get_mut(partition).filter(|it| it.copied == 0) {
                    mirrored.copied = *offset;
                }
            }
            Observation::Poll { partition, base_offset, values, .. } if self.partitions.contains_key(partition) => {
                // On real hosts, only a flow's records are observed.
                self.started.get_or_insert(Instant::ZERO);
                let in_flight = self.in_flight.entry((worker, *partition)).or_default();
                in_flight.extend((*base_offset..).zip(values.iter().copied()));
            }
            Observation::SendOk { partition, value, offset, .. } => {
                let Some(source) = self.sources.get(partition).copied() else { return false };
                let mirrored = self.partitions.entry(source).or_default();
                mirrored.target_end = offset.unwrap_or(mirrored.target_end) + 1;
                if let Some(since) = self.pass(worker, source, *value, reads) {
                    self.add_wait(source, since, seen.at);
                }
                self.last_copy = seen.at;
                return true;
            }
            Observation::SendFail { partition, value, error }
            | Observation::SendUnknown { partition, value, error }
                if self.tolerance == Tolerance::All =>
            {
                let Some(source) = self.sources.get(partition).copied() else { return false };
                self.partitions.entry(source).or_default().dropped = Some((*value, *error));
                if let Some(since) = self.pass(worker, source, *value, reads) {
                    self.add_wait(source, since, seen.at);
                }
            }
            _ => {}
        }
        false
    }

    /// Returns the last record of a source partition that the flow dropped, with the error of its send.
    pub(super) fn dropped(&self, partition: TopicPartition) -> Option<(ValueId, ErrorCode)> {
        self.partitions.get(&partition)?.dropped
    }

    /// Moves past a record. Returns the time since which the target has waited for it, unless it is a duplicate.
    fn pass(
        &mut self,
        worker: ProcessId,
        partition: TopicPartition,
        value: ValueId,
        reads: &mut Reads,
    ) -> Option<Instant> {
        let mirrored = self.partitions.get_mut(&partition)?;
        let in_flight = self.in_flight.get_mut(&(worker, partition))?;
        let index = in_flight.iter().position(|(_, it)| *it == value)?;
        let (offset, _) = in_flight.remove(index)?;
        if offset < mirrored.copied {
            self.repeated += 1;
            return None;
        }

        let from = std::mem::replace(&mut mirrored.copied, offset + 1);
        reads.keep_for_mirror(self.index, partition, offset + 1);
        let log = reads.log(partition)?;
        self.overtaken += log.range(from.max(log.deleted_below)..log.start.clamp(from, offset)).count() as u64;
        log.range(from..offset + 1).find(|(at, it, _)| *at < log.start || *it == value).map(|(.., since)| since)
    }

    /// Records the wait for a record that was acknowledged at `since`. Returns whether it was a stall.
    fn add_wait(&mut self, partition: TopicPartition, since: Instant, until: Instant) -> bool {
        let Some((started, mirrored)) = self.started.zip(self.partitions.get_mut(&partition)) else { return false };
        let from = batching::stall_start(since.max(started), self.usual_lag);
        if until < from + MIRROR_STALL {
            return false;
        }
        match mirrored.episodes.last_mut().filter(|last| from <= last.until) {
            Some(last) => {
                last.until = until;
                last.longest = std::cmp::max_by_key((from, until), last.longest, |(from, until)| *until - *from);
            }
            None => mirrored.episodes.push(Episode { from, until, longest: (from, until), worker: mirrored.worker }),
        }
        let idle = from.max(self.last_copy);
        self.pauses.extend((until >= idle + MIRROR_STALL).then_some((idle, until)));
        true
    }

    /// Diagnoses the oldest record that is late, or else an overdue checkpoint. `reads` is the source's.
    pub(super) fn sample(&mut self, reads: &Reads, source: &State, target: &State, facts: Option<&dyn Facts>) {
        let has_models = facts.is_some() && !source.is_whole;
        let Some(started) = self.started else { return };
        let now = source.now;
        let waiting =
            |(id, it): (&TopicPartition, &Mirrored)| Some((reads.log(*id)?.pending(it.copied).next()?.2, *id));
        let oldest = self.partitions.iter().filter_map(waiting).min();
        // The records of the warm-up are dated at its end, but a limit counts their whole age.
        let has_limit = source.scenario.mirrors[self.index].lag.time.is_some();
        let is_of_warm_up = |since| has_limit && since <= source.start && source.start < now;
        let late = oldest.filter(|(since, _)| now >= started.max(*since) + self.late_after || is_of_warm_up(*since));
        if late.is_none() {
            self.peak = Span::ZERO;
            self.draining.clear();
        }
        let diagnosis = || MirrorDiagnosis {
            source: Diagnosis::with_facts(source, facts),
            target: Diagnosis::with_facts(target, facts),
            workers: &self.workers,
        };
        let (side, chain) = match (late, self.checkpoints.overdue(now)) {
            (Some((since, id)), _) if has_models && self.undiscovered.contains(&id) => {
                diagnosis().new_partition(id, since)
            }
            (Some((since, id)), _) => diagnosis().record(id, since),
            // The checkpoints of a real mirror are not observed.
            (None, Some((group, since))) if has_models => {
                diagnosis().checkpoint(group, checkpoints::log_of(self.source), since)
            }
            (None, _) => return,
        };

        // The limits that a flow meets while it works off a backlog did not cause the lag.
        let lag = late.map_or(Span::ZERO, |(since, _)| now - since);
        self.draining.push((side, chain, now));
        if lag >= self.peak {
            self.peak = lag;
            for (side, chain, at) in std::mem::take(&mut self.draining) {
                self.add_sample(side, chain, at);
            }
        }
    }

    fn add_sample(&mut self, side: Side, chain: Chain, now: Instant) {
        // A flow that one side slows down is now and then busy with the other. That is part of the same stall.
        match self.samples.iter_mut().find(|(other, episodes)| **other != side && episodes.current(now).is_some()) {
            Some((_, episodes)) if !chain.is_known() => episodes.add([Chain::unknown()], now),
            _ => self.samples.entry(side).or_default().add([chain], now),
        }
    }

    /// Returns the faults behind the flow's longest stall.
    pub(super) fn stalled_by(&self, source: &State, target: &State) -> ChunkedSet<FaultId> {
        let stalls = self.samples.iter().flat_map(|(side, episodes)| episodes.iter().map(move |stall| (*side, stall)));
        let Some((side, longest)) = stalls.max_by_key(|(_, stall)| stall.duration()) else { return ChunkedSet::new() };
        let state = if side == Side::Source { source } else { target };
        longest.main(state).into_iter().flat_map(|(chain, ..)| chain.faults).collect()
    }

    /// Returns the causes of the flow's stalls.
    pub(super) fn causes(&self, source: &State, target: &State) -> Vec<TypedCause> {
        let of_side = |(side, episodes): (&Side, &Episodes)| {
            let (cluster, state) = if *side == Side::Source { (self.source, source) } else { (self.target, target) };
            let causes = stall::causes(episodes.iter(), Symptom::ConsumerDelay, state);
            causes.into_iter().map(move |cause| TypedCause { cluster, ..cause })
        };
        let mut causes = Vec::from_iter(self.samples.iter().flat_map(of_side));
        // A flow that is draining its backlog waits for nothing, which needs no cause besides that of the backlog.
        let longest = causes.iter().map(|cause| cause.duration).max().unwrap_or_default();
        causes.retain(|cause| cause.id != super::CauseId::Stuck || cause.duration * stall::MAIN_SHARE >= longest);
        causes
    }

    /// Returns the number of source offsets that the target lacks.
    pub(super) fn lag(&self, reads: &Reads) -> u64 {
        self.partitions.iter().filter_map(|(id, it)| Some(reads.log(*id)?.end.saturating_sub(it.copied))).sum()
    }

    /// Iterates over the lag that each group would have at the target if it failed over now.
    pub(super) fn lags_at_target(&self) -> impl Iterator<Item = (&Group, u64)> {
        self.checkpoints.lags(&self.partitions)
    }

    /// Returns the results of a run that ends at `now`. `reads` and `losses` are the source's.
    pub(super) fn finish(mut self, now: Instant, reads: &Reads, losses: &Losses) -> MirrorProgress {
        let missing = self.partitions.iter();
        let missing = missing.filter_map(|(id, it)| Some((*id, reads.log(*id)?.unread(*id, it.copied, losses)?)));
        let mut unmirrored = self.overtaken;
        for (partition, (records, since)) in missing.collect::<Vec<_>>() {
            if self.add_wait(partition, since, now) {
                unmirrored += records;
            }
        }
        let episodes = || self.partitions.iter().flat_map(|(id, it)| it.episodes.iter().map(|episode| (*id, *episode)));
        let stall = |(partition, Episode { longest: (from, until), worker, .. })| ReadStall {
            cluster: self.source,
            reader: Reader::Consumer(worker),
            consumer: worker,
            partition,
            from,
            until,
            delay: Span::ZERO,
        };
        MirrorProgress {
            has_started: self.started.is_some(),
            stalls: episodes().map(stall).chain(self.checkpoints.stalls(self.source, self.target, now)).collect(),
            late: episodes().map(|(_, episode)| (episode.from, episode.until)).collect(),
            groups: self.checkpoints.results().into_iter().collect(),
            pauses: self.pauses,
            workers: self.workers,
            unmirrored,
        }
    }
}
