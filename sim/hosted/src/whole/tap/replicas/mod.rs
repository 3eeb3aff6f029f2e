//! The replicas of one partition.

mod appends;
mod leader;
mod log;
mod replica;
mod states;
mod writes;

use std::collections::BTreeMap;
use std::ops::Range;

use faultline_bridge::observe::state::PartitionState;
use faultline_invariants::Source;
use faultline_jvm::FileChange;
use faultline_types::id::{BrokerId, ProcessId, TopicId, TopicPartition, ValueId};
use faultline_types::kafka::config::Acks;
use faultline_types::kafka::protocol::LeaderAndIsr;
use faultline_types::observation::Observation;

pub(super) use self::leader::Proposal;
use self::log::{Entry, Log};
use self::replica::{Replica, Role};
use self::states::States;
pub(super) use self::writes::{Subject, Write};
use super::disk::paths::{LogFile, Stage};
use super::disk::records::Contents;
use super::disk::segments::Effect;
use super::seen::{Seen, Tick};
use super::store::{Store, Stored};

/// The stage of a broker's life.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) enum Life {
    Down,
    /// A KRaft broker has not been unfenced yet. It takes the roles of its last incarnation from the metadata log, but
    /// accepts no request (`BrokerServer.startup`).
    Starting,
    Serving,
}

/// The replicas of a partition, by their brokers.
#[derive(Clone, Debug)]
pub(super) struct Partition {
    id: TopicPartition,
    replicas: BTreeMap<ProcessId, Replica>,
    /// The newest leader epoch, and its leader.
    newest: Option<(i32, ProcessId)>,
    pub(super) states: States,
}

impl Partition {
    pub(super) fn new(id: TopicPartition) -> Self {
        Self { id, replicas: BTreeMap::new(), newest: None, states: States::default() }
    }

    fn replica(&mut self, process: ProcessId) -> &mut Replica {
        self.replicas.entry(process).or_insert_with(|| Replica::new(self.id, process))
    }

    /// Returns a broker's replica, if it has one.
    pub(super) fn of(&mut self, process: ProcessId) -> Option<&mut Replica> {
        self.replicas.get_mut(&process).filter(|replica| replica.dir.is_some())
    }

    /// Returns the record that the newest leader has or had at an offset.
    fn entry(&self, offset: u64) -> Option<Entry> {
        let newest = self.newest.and_then(|(_, leader)| self.replicas.get(&leader));
        newest.into_iter().chain(self.replicas.values()).find_map(|replica| replica.log.get(offset))
    }

    /// Returns the id of that record.
    pub(super) fn value(&self, offset: u64) -> Option<ValueId> {
        self.entry(offset).map(|(value, _)| value)
    }

    /// Makes a change that may advance a leader's high watermark.
    fn update(&mut self, process: ProcessId, seen: &mut Seen, change: impl FnOnce(&mut Replica, &mut Seen)) {
        let Some(replica) = self.replicas.get_mut(&process).filter(|replica| replica.dir.is_some()) else { return };
        change(replica, seen);
        if replica.leader_epoch().is_some() {
            self.states.on_committed(replica, seen);
        }
    }

    fn begin(&mut self, process: ProcessId, epoch: i32, store: &Store, seen: &mut Seen) {
        self.replica(process).begin(epoch, seen);
        self.newest = self.newest.max(Some((epoch, process)));
        self.show_isr(process, store, seen);
    }

    /// Gives the reports a leader's ISR, which is taken to be the last stored one of its epoch.
    fn show_isr(&self, process: ProcessId, store: &Store, seen: &mut Seen) {
        let epoch = self.replicas.get(&process).and_then(Replica::leader_epoch);
        let Some(state) = store.partition(self.id).and_then(|it| it.find(|state| Some(state.leader_epoch) == epoch))
        else {
            return;
        };
        let local = Observation::IsrLocal {
            partition: self.id,
            leader_epoch: state.leader_epoch,
            isr: state.isr.clone(),
            maximal_isr: state.isr.clone(),
            partition_epoch: state.partition_epoch,
        };
        seen.infer(process, local);
    }

    /// Handles a new stored state, which lacks the ISR members `removed`.
    pub(super) fn on_stored(&mut self, leader_epoch: i32, removed: &[BrokerId], store: &Store, seen: &mut Seen) {
        for (id, follower) in self.replicas.values_mut().flat_map(|replica| &mut replica.followers) {
            follower.was_caught_up &= !removed.contains(id);
        }
        for replica in self.replicas.values().filter(|replica| replica.leader_epoch() == Some(leader_epoch)) {
            self.show_isr(replica.process, store, seen);
        }
    }

    /// Handles the state that a broker serves. It shows the changes of role that leave no other trace.
    pub(super) fn on_served(
        &mut self,
        (id, process): (BrokerId, ProcessId),
        state: &PartitionState,
        store: &Store,
        seen: &mut Seen,
    ) {
        let Some(replica) = self.of(process) else { return };
        let epoch = state.leader_epoch;
        match (&replica.role, state.leader) {
            // A restarted broker leads in the same epoch again, which is in its checkpoint already.
            (Role::Unknown, Some(leader)) if leader == id.0 && replica.checkpointed == Some(epoch) => {
                self.begin(process, epoch, store, seen);
            }
            // In ZooKeeper mode, a leader steps down only for a live successor (`ReplicaManager.makeFollowers`).
            (Role::Leader(term), leader)
                if term.epoch < epoch && leader != Some(id.0) && (leader.is_some() || store.is_kraft) =>
            {
                replica.step_down(Role::Deposed(term.epoch), seen);
            }
            _ => {}
        }
    }

    /// Handles the change of a file of a broker's replica in the log directory `dir`.
    pub(super) fn on_file(
        &mut self,
        (process, life): (ProcessId, Life),
        (dir, file): (&str, LogFile),
        change: &FileChange,
        store: &Store,
        seen: &mut Seen,
    ) {
        let is_own = self.replica(process).dir.as_deref() == Some(dir);
        match (file, change) {
            (LogFile::Directory, FileChange::Renamed(_)) if is_own => self.on_deleted(process, seen),
            (LogFile::Epochs, FileChange::Written(0, text)) if is_own => {
                self.on_epochs((process, life), text, store, seen);
            }
            (LogFile::Segment(base_offset, stage), _) if life != Life::Down => {
                if !is_own {
                    self.on_created(process, dir, seen);
                }
                if self.on_segment(process, (base_offset, stage), change, store, seen).is_none() {
                    seen.cannot_read(process, Source::Replication);
                }
            }
            // A power loss takes effect when the log is loaded.
            (LogFile::Segment(base_offset, stage @ Stage::Live), FileChange::Cut(_)) if is_own => {
                let replica = self.replica(process);
                replica.segments.apply(base_offset, stage, change);
                replica.first_damaged = replica.first_damaged.into_iter().chain([base_offset]).min();
            }
            _ => {}
        }
    }

    fn on_segment(
        &mut self,
        process: ProcessId,
        (base_offset, stage): (u64, Stage),
        change: &FileChange,
        store: &Store,
        seen: &mut Seen,
    ) -> Option<()> {
        match self.replica(process).segments.apply(base_offset, stage, change)? {
            Effect::None => {}
            Effect::Compacted(removed) => self.replica(process).on_compacted(removed, false, seen),
            Effect::Appended(batches) => {
                for batch in &batches {
                    self.on_append(process, batch, Contents::of(batch, self.id.topic)?, store, seen);
                }
            }
        }
        self.replica(process).follow_segments(seen);
        Some(())
    }

    /// Handles a new leader epoch cache. Only a leader adds an epoch that it has not followed in, at the log's end.
    fn on_epochs(&mut self, (process, life): (ProcessId, Life), text: &[u8], store: &Store, seen: &mut Seen) {
        let last_line = str::from_utf8(text).ok().and_then(|text| text.lines().next_back()?.split_once(' '));
        let last = last_line.and_then(|(epoch, offset)| epoch.parse().ok().zip(offset.parse::<u64>().ok()));
        let replica = self.replica(process);
        let known = std::mem::replace(&mut replica.checkpointed, last.map(|(epoch, _)| epoch)).max(replica.epoch());
        let added = last.filter(|(epoch, offset)| Some(*epoch) > known && *offset == replica.log.end());
        if let Some((epoch, _)) = added.filter(|_| life == Life::Serving) {
            self.begin(process, epoch, store, seen);
        }
    }

    fn on_created(&mut self, process: ProcessId, dir: &str, seen: &mut Seen) {
        // A broker creates a log again in another directory if the first has failed.
        if self.replica(process).dir.is_some() {
            self.on_deleted(process, seen);
        }
        self.replica(process).dir = Some(dir.to_owned());
        if !seen.is_warm_up {
            seen.observe(process, Observation::LogCreated { partition: self.id, topic_id: TopicId::FIRST });
        }
    }

    fn on_deleted(&mut self, process: ProcessId, seen: &mut Seen) {
        let replica = self.replica(process);
        replica.step_down(Role::Unknown, seen);
        replica.erase();
        (replica.log, replica.log_start, replica.high_watermark) = (Log::default(), 0, 0);
        replica.shortened = seen.tick;
        seen.observe(process, Observation::LogDeleted { partition: self.id, topic_id: TopicId::FIRST });
    }

    pub(super) fn on_started(&mut self, process: ProcessId, seen: &mut Seen) {
        if let Some(replica) = self.replicas.get_mut(&process).filter(|it| it.dir.is_some() || it.log.end() > 0) {
            replica.load(seen);
        }
    }

    pub(super) fn on_ended(&mut self, process: ProcessId) {
        self.replicas.entry(process).and_modify(Replica::on_ended);
    }

    pub(super) fn on_erased(&mut self, process: ProcessId) {
        self.replicas.entry(process).and_modify(Replica::erase);
    }

    /// Handles a broker's successful response to a follower, which only the leader of `epoch` gives.
    pub(super) fn on_followed(&mut self, process: ProcessId, epoch: i32, store: &Store, seen: &mut Seen) {
        if self.of(process).is_some_and(|replica| replica.epoch() < Some(epoch)) {
            self.begin(process, epoch, store, seen);
        }
    }

    /// Handles the high watermark and the last stable offset in the response to a Fetch request.
    pub(super) fn on_stated(
        &mut self,
        process: ProcessId,
        value: u64,
        stable: Option<u64>,
        asked: Tick,
        seen: &mut Seen,
    ) {
        self.update(process, seen, |replica, seen| replica.on_stated(value, stable, asked, seen));
    }

    /// Handles a consumer's records up to `end`, which lie beyond the high watermark in their own response.
    ///
    /// A leader reads its high watermark before the records (`Partition.readRecords`), and another thread can advance it
    /// in between. That needs a fetch of every follower in the ISR, so without those the read stays a violation.
    pub(super) fn on_served_beyond(
        &mut self,
        process: ProcessId,
        end: u64,
        asked: Tick,
        store: &Store,
        seen: &mut Seen,
    ) {
        let Some(state) = store.partition(self.id).map(Stored::latest) else { return };
        self.update(process, seen, |replica, seen| {
            let mut followers = state.isr.iter().filter(|id| Some(**id) != state.leader);
            if followers.all(|id| replica.has_fetched(*id, end)) {
                replica.commit(end, asked, seen);
            }
        });
    }

    /// Handles the end offset in the response to a ListOffsets request.
    pub(super) fn on_end_offset(&mut self, process: ProcessId, offset: u64, asked: Tick, seen: &mut Seen) {
        self.update(process, seen, |replica, seen| replica.on_end_offset(offset, asked, seen));
    }

    /// Handles the successful response to a Produce request.
    pub(super) fn on_acknowledged(
        &mut self,
        process: ProcessId,
        (offsets, acks): (Range<u64>, Acks),
        asked: Tick,
        store: &Store,
        seen: &mut Seen,
    ) {
        let Some(replica) = self.of(process) else { return };
        if acks == Acks::All && offsets.end <= replica.log.end() {
            self.update(process, seen, |replica, seen| replica.commit(offsets.end, asked, seen));
        }
        let (high_watermark, members) = if acks == Acks::All {
            // The leader's own ISR is not visible, but each of its members has had the batch.
            (offsets.end, self.replicas.values().filter(|replica| replica.reach >= offsets.end).count())
        } else {
            let replica = &self.replicas[&process];
            let is_its_epoch = |state: &LeaderAndIsr| Some(state.leader_epoch) == replica.leader_epoch();
            let state = store.partition(self.id).and_then(|stored| stored.find(is_its_epoch));
            (replica.high_watermark, state.map_or(1, |state| state.isr.len()))
        };
        let acknowledgement = Observation::Acknowledge {
            partition: self.id,
            base_offset: offsets.start,
            records: (offsets.end - offsets.start) as u32,
            acks,
            high_watermark,
            maximal_isr: members as u32,
            min_isr: store.lowest_min_isr(self.id),
        };
        seen.observe(process, acknowledgement);
    }

    /// Handles the successful response to a request for a marker or an offset commit. Returns its write.
    pub(super) fn on_written(
        &mut self,
        process: ProcessId,
        of: &Subject,
        asked: Tick,
        seen: &mut Seen,
    ) -> Option<Write> {
        let write = self.of(process)?.writes.first_since(of, asked)?.clone();
        self.update(process, seen, |replica, seen| replica.commit(write.offsets.end, asked, seen));
        Some(write)
    }

    /// Returns the epoch in which a broker has led since `asked`, if it has.
    pub(super) fn led_since(&self, process: ProcessId, asked: Tick) -> Option<i32> {
        let Role::Leader(term) = &self.replicas.get(&process)?.role else { return None };
        (term.began < asked).then_some(term.epoch)
    }

    /// Handles a leader's request to change the ISR.
    pub(super) fn on_proposal(&mut self, process: ProcessId, proposal: Proposal, store: &Store, seen: &mut Seen) {
        let stored = store.partition(self.id);
        // After the rollback of a migration, ZooKeeper may use a partition epoch again (`znode-version-behind`).
        let epochs = (proposal.leader_epoch, proposal.partition_epoch);
        let base = stored.and_then(|it| it.find(|state| (state.leader_epoch, state.partition_epoch) == epochs));
        if let Some((replica, base)) = self.of(process).zip(base) {
            replica.on_proposal(proposal, &base.isr, seen);
        }
    }
}
