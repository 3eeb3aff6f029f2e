//! Preconditions of the guarantees. Tracks unclean elections and restarts that lost
//! unflushed records, and decides whether the configuration allows a violation.
//!
//! Each event covers one partition, up to the offset that it had reached when its replicas agreed on one log again.

use faultline_types::chunked_map::ChunkedMap;
use faultline_types::id::{BrokerId, ProcessId};
use faultline_types::kafka::config::Acks;
use faultline_types::kafka::protocol::LeaderAndIsr;
use faultline_types::time::{Instant, Span};

use crate::check_log::Permit;
use crate::config::Roster;
use crate::views::logs::LogView;
use crate::views::records::Value;
use crate::views::store::{EligibleLeaders, StoreView};

/// The events so far that allow data loss.
#[derive(Clone, Debug)]
pub(crate) struct Preconditions {
    /// By partition index.
    min_isr: Vec<usize>,
    brokers: usize,
    /// Time for which a controller may still act on a configuration that has been replaced.
    config_lag: Span,
    checks_broker_epochs: bool,
    /// By partition index, then by broker index.
    windows: Vec<Option<LossPeriod>>,
    open: usize,
    partitions: Vec<Partition>,
}

/// The period from a lossy crash until the replica has all committed records again and the leader knows its log end.
///
/// The current leader keeps the LEO from before the crash (`Replica.resetReplicaState` clears it only on a new leader),
/// so it may still commit the lost records. The new incarnation's first fetch corrects this.
#[derive(Clone, Copy, Debug, Default)]
struct LossPeriod {
    /// LEO after the restart, once it is known and shows a loss.
    lost_from: Option<u64>,
    /// The highest LEO that a leader may have seen before the crash.
    held_to: u64,
    /// Whether the replica has since fetched records from a leader.
    fetched: bool,
    /// Whether the ISR was below `min.insync.replicas` during the period.
    below_min: bool,
    /// Whether an ISR that includes this replica was written during the period.
    crossed: bool,
}

#[derive(Clone, Debug, Default)]
struct Partition {
    /// Whether ZooKeeper lost one of the partition's states, so that an election may use an older state.
    is_forgotten: bool,
    /// Whether a log holds records of another incarnation of the topic, as old versions allow.
    is_mixed: bool,
    /// The producers whose first batch in it did not start a sequence.
    unknown_producers: Vec<ProcessId>,
    /// The time until which `unclean.leader.election.enable` may cause an election.
    unclean_until: Option<Instant>,
    /// Whether an operator has requested an unclean election. The request may be applied late, and more than once.
    is_unclean_requested: bool,
    /// The highest offset to which a consumer was reset from its position in an earlier incarnation.
    reset_to: u64,
    /// Whether it has a replica on a broker as which two processes have acted.
    has_duplicate_broker: bool,
    /// The highest end offset of any leader's log.
    reach: u64,
    /// The reason for its latest allowed loss of committed records.
    loss: Option<Permit>,
    /// The offset from which a deposed leader's records have replaced those of a later epoch in the committed log.
    /// `None` once the replicas have converged.
    displaced_from: Option<u64>,
    /// The offsets that were acknowledged to producers whose coordinator had lost their epoch.
    reissued: ChunkedMap<u64, Permit>,
    unclean: Vec<Unclean>,
    hazards: Vec<LossWindow>,
}

/// An allowed election of a leader from outside the ISR.
#[derive(Clone, Copy, Debug)]
struct Unclean {
    at: Instant,
    epoch: i32,
    permit: Permit,
    /// Offset up to which the new leader's log matched the committed log. `None` until it takes over.
    kept_to: Option<u64>,
    /// The last offset that it can affect. `None` until the replicas have converged.
    to: Option<u64>,
}

impl Unclean {
    /// Returns whether this election may lose a record acknowledged in epoch `acked_in`. That includes records that the
    /// deposed leader acknowledges after the election. Records acknowledged from the new epoch on are guaranteed.
    fn allows_loss_of(&self, acked_in: i32, offset: u64) -> bool {
        acked_in < self.epoch && self.kept_to.is_none_or(|kept_to| offset >= kept_to)
    }
}

/// A window of allowed loss: records at or after offset `from` that were acknowledged by the time `until`.
#[derive(Clone, Copy, Debug)]
struct LossWindow {
    broker: usize,
    from: u64,
    /// The last offset that it can affect. `None` until the replicas have converged.
    to: Option<u64>,
    until: Instant,
    /// The leader epoch at that time. The acknowledgement of an earlier leader can reach its producer much later.
    epoch: i32,
    permit: Permit,
    /// Whether committed records were lost while it was open.
    has_lost: bool,
}

impl LossWindow {
    fn covers(&self, offset: u64) -> bool {
        self.from <= offset && self.to.is_none_or(|to| offset <= to)
    }
}

impl Preconditions {
    pub(crate) fn new(roster: &Roster) -> Self {
        let partitions = roster.config.partitions.len();
        let unclean_until = roster.config.unclean_election.then_some(Instant::MAX);
        Self {
            min_isr: (0..partitions).map(|partition| roster.config.min_isr_of(partition) as usize).collect(),
            checks_broker_epochs: roster.config.checks_broker_epochs(),
            brokers: roster.brokers.len(),
            config_lag: roster.config.session_timeout * 2,
            windows: vec![None; roster.brokers.len() * partitions],
            open: 0,
            partitions: vec![Partition { unclean_until, ..Partition::default() }; partitions],
        }
    }

    /// Adds a partition, which needs a call of [`Self::configure`].
    pub(crate) fn add_partition(&mut self) {
        self.min_isr.push(1);
        self.windows.resize(self.windows.len() + self.brokers, None);
        self.partitions.push(Partition::default());
    }

    /// Sets a partition's min ISR, and whether any controller may have unclean elections enabled for it.
    pub(crate) fn configure(&mut self, partition: usize, min_isr: usize, is_unclean: bool, at: Instant) {
        self.min_isr[partition] = min_isr;
        let until = &mut self.partitions[partition].unclean_until;
        *until = if is_unclean { Some(Instant::MAX) } else { (*until).min(Some(at + self.config_lag)) };
        if self.open > 0 {
            self.refresh(partition, at);
        }
    }

    /// Records an operator's request for an unclean election.
    pub(crate) fn on_unclean_requested(&mut self, partition: usize) {
        self.partitions[partition].is_unclean_requested = true;
    }

    /// Returns the reason, if any, that allows an election outside the ISR at the time `at`.
    pub(crate) fn election(&self, partition: usize, at: Instant) -> Option<Permit> {
        let Partition { unclean_until, is_unclean_requested, .. } = self.partitions[partition];
        let by_option = (unclean_until >= Some(at)).then_some(Permit::UncleanElection);
        by_option.or(is_unclean_requested.then_some(Permit::ManualElection))
    }

    /// Records that a follower has replicated from another incarnation of the topic, and was allowed to.
    pub(crate) fn on_mixed(&mut self, partition: usize) {
        self.partitions[partition].is_mixed = true;
    }

    /// Records that a partition has accepted a producer's first batch in the middle of a sequence.
    pub(crate) fn on_unknown_producer(&mut self, partition: usize, producer: ProcessId) {
        self.partitions[partition].unknown_producers.push(producer);
    }

    /// Returns the reason, if any, that allows an idempotent producer's records to be reordered or duplicated at
    /// `offset`.
    pub(crate) fn order(&self, partition: usize, offset: u64, record: Value) -> Option<Permit> {
        let sender = record.sender.filter(|(it, _)| self.partitions[partition].unknown_producers.contains(it));
        self.acknowledged(partition, offset).or(sender.map(|_| self.loss(partition).unwrap_or(Permit::UnknownProducer)))
    }

    /// Returns the reason, if any, that allows an acknowledgement to name an offset that holds another record.
    pub(crate) fn acknowledged(&self, partition: usize, offset: u64) -> Option<Permit> {
        self.log(partition, offset).or_else(|| self.reissued_epoch(partition, offset))
    }

    /// Records an acknowledgement to a producer whose state `__transaction_state` has lost. The coordinator then issues
    /// an epoch again, and leaders acknowledge new batches as duplicates of old ones without appending them.
    pub(crate) fn on_reissued_epoch(&mut self, partition: usize, offset: u64, permit: Permit) {
        self.partitions[partition].reissued.insert(offset, permit);
    }

    fn reissued_epoch(&self, partition: usize, offset: u64) -> Option<Permit> {
        self.partitions[partition].reissued.get(&offset).copied()
    }

    pub(crate) fn on_duplicate_broker(&mut self, partition: usize) {
        self.partitions[partition].has_duplicate_broker = true;
    }

    pub(crate) fn has_duplicate_broker(&self, partition: usize) -> bool {
        self.partitions[partition].has_duplicate_broker
    }

    /// Records that a leader's log has grown to `end`.
    pub(crate) fn on_appended(&mut self, partition: usize, end: u64) {
        let reach = &mut self.partitions[partition].reach;
        *reach = end.max(*reach);
    }

    /// Records that the committed log has lost its records from offset `from` on, and returns the reason that allows
    /// it.
    pub(crate) fn on_loss(&mut self, partition: usize, from: u64) -> Option<Permit> {
        let permit = self.log(partition, from);
        let Partition { loss, unclean, hazards, .. } = &mut self.partitions[partition];
        *loss = permit;
        // A replica that had diverged unnoticed can take later records with it.
        for election in unclean.iter_mut().filter(|election| election.to >= Some(from)) {
            election.to = None;
        }
        for hazard in hazards.iter_mut().filter(|hazard| hazard.to.is_none() || hazard.covers(from)) {
            (hazard.to, hazard.has_lost) = (None, true);
        }
        permit
    }

    /// Records that a deposed leader has committed over the records of a later epoch, from offset `from` on.
    pub(crate) fn on_displaced(&mut self, partition: usize, from: u64) {
        let displaced_from = &mut self.partitions[partition].displaced_from;
        *displaced_from = Some(displaced_from.map_or(from, |earlier| earlier.min(from)));
    }

    /// Returns whether an election or a restart can still affect new records.
    pub(crate) fn is_at_risk(&self, partition: usize) -> bool {
        let Partition { unclean, hazards, .. } = &self.partitions[partition];
        unclean.iter().any(|election| election.to.is_none()) || hazards.iter().any(|hazard| hazard.to.is_none())
    }

    /// Records that a partition has one leader and one log again. A restart that cost no committed record allows
    /// nothing from now on.
    pub(crate) fn on_converged(&mut self, partition: usize) {
        let periods = &self.windows[partition * self.brokers..];
        let Partition { reach, unclean, hazards, displaced_from, .. } = &mut self.partitions[partition];
        *displaced_from = None;
        for election in unclean {
            election.to.get_or_insert(*reach);
        }
        for hazard in hazards.iter_mut().filter(|hazard| periods[hazard.broker].is_none()) {
            hazard.to.get_or_insert(*reach);
        }
        hazards.retain(|hazard| hazard.to.is_none() || hazard.has_lost);
    }

    /// Returns the reason, if any, for which a partition has lost committed records, or has two leaders that can
    /// commit.
    pub(crate) fn loss(&self, partition: usize) -> Option<Permit> {
        let Partition { loss, unclean, .. } = &self.partitions[partition];
        let open = unclean.iter().find(|election| election.to.is_none());
        loss.or(open.map(|election| election.permit)).or_else(|| self.states(partition))
    }

    /// Records that a consumer's position in an earlier incarnation was reset to `offset`.
    pub(crate) fn on_stale_position_reset(&mut self, partition: usize, offset: u64) {
        let reset_to = &mut self.partitions[partition].reset_to;
        *reset_to = offset.max(*reset_to);
    }

    /// Returns the highest offset given to [`Self::on_stale_position_reset`].
    pub(crate) fn stale_reset(&self, partition: usize) -> u64 {
        self.partitions[partition].reset_to
    }

    /// Handles a broker crash that lost unflushed data. The extent is known once it loads its logs.
    pub(crate) fn on_unflushed_loss(&mut self, broker: usize, logs: &LogView, store: &StoreView, at: Instant) {
        for partition in 0..self.partitions.len() {
            if logs.replica(broker, partition).leo() == 0 {
                continue;
            }
            let below_min = store.partition(partition).is_some_and(|state| state.isr.len() < self.min_isr[partition]);
            let index = self.index(broker, partition);
            self.open += usize::from(self.windows[index].is_none());
            self.windows[index].get_or_insert_default().below_min |= below_min;
            self.refresh(partition, at);
        }
    }

    /// A restarted replica's log ends at `after`; `before` was its LEO when it went down.
    pub(crate) fn on_loaded(&mut self, broker: usize, partition: usize, before: u64, after: u64, at: Instant) {
        let index = self.index(broker, partition);
        let Some(window) = &mut self.windows[index] else { return };
        if after < before {
            window.lost_from = Some(window.lost_from.map_or(after, |from| from.min(after)));
            (window.held_to, window.fetched) = (window.held_to.max(before), false);
            self.refresh(partition, at);
        } else if window.lost_from.is_none() {
            self.windows[index] = None;
            self.open -= 1;
        }
    }

    /// Records the change from `before` to `now` if it is an unclean election that the configuration allows.
    pub(crate) fn on_election(
        &mut self,
        partition: usize,
        before: Option<&LeaderAndIsr>,
        reserve: &EligibleLeaders,
        now: &LeaderAndIsr,
        at: Instant,
    ) {
        if is_unclean(before, reserve, now)
            && let Some(permit) = self.election(partition, at)
        {
            let epoch = now.leader_epoch;
            self.partitions[partition].unclean.push(Unclean { at, epoch, permit, kept_to: None, to: None });
        }
    }

    /// Handles a change of a partition's stored state.
    pub(crate) fn on_partition_state(
        &mut self,
        partition: usize,
        before: Option<&LeaderAndIsr>,
        reserve: &EligibleLeaders,
        now: &LeaderAndIsr,
        roster: &Roster,
        at: Instant,
    ) {
        self.on_election(partition, before, reserve, now, at);
        if self.open == 0 {
            return;
        }
        for broker in 0..roster.brokers.len() {
            let index = self.index(broker, partition);
            if let Some(window) = &mut self.windows[index] {
                window.below_min |= now.isr.len() < self.min_isr[partition];
                window.crossed |= now.isr.contains(&roster.brokers[broker].0);
            }
        }
        self.refresh(partition, at);
        for hazard in self.partitions[partition].hazards.iter_mut().filter(|hazard| hazard.until == at) {
            hazard.epoch = now.leader_epoch;
        }
    }

    /// Handles a new leader whose log matches the committed log below the given offset.
    pub(crate) fn on_leader_begin(&mut self, partition: usize, epoch: i32, divergence_offset: u64) {
        let Partition { unclean, displaced_from, .. } = &mut self.partitions[partition];
        // A leader that has the records of a deposed one lacks those that they replaced.
        let kept_to = displaced_from.map_or(divergence_offset, |from| from.min(divergence_offset));
        for election in unclean.iter_mut().filter(|election| election.epoch <= epoch) {
            election.kept_to.get_or_insert(kept_to);
        }
    }

    /// Records that ZooKeeper lost a partition's state.
    pub(crate) fn on_forgotten(&mut self, partition: usize) {
        self.partitions[partition].is_forgotten = true;
    }

    /// Returns the reason, if any, that allows violations concerning a partition's stored states.
    pub(crate) fn states(&self, partition: usize) -> Option<Permit> {
        let Partition { is_forgotten, is_mixed, has_duplicate_broker, .. } = self.partitions[partition];
        is_forgotten
            .then_some(Permit::ForgetfulQuorum)
            .or(is_mixed.then_some(Permit::FetchByName))
            .or(has_duplicate_broker.then_some(Permit::DuplicateBrokerId))
    }

    /// Records that a replica appended fetched records.
    pub(crate) fn on_fetched(&mut self, broker: usize, partition: usize) {
        let index = self.index(broker, partition);
        if let Some(window) = &mut self.windows[index] {
            window.fetched = window.lost_from.is_some();
        }
    }

    /// Closes a replica's loss period if it has all committed records again. Call after its log or the committed log
    /// changed.
    pub(crate) fn on_log_changed(&mut self, broker: usize, partition: usize, logs: &LogView) {
        if self.open == 0 {
            return;
        }
        let index = self.index(broker, partition);
        let true_hw = logs.committed(partition).true_hw();
        let leo = logs.replica(broker, partition).leo();
        let known = |window: LossPeriod| window.lost_from.is_some() && (window.fetched || leo >= window.held_to);
        if self.windows[index].is_some_and(known)
            && leo >= true_hw
            && logs.agrees(broker, partition, true_hw) != Some(false)
        {
            self.windows[index] = None;
            self.open -= 1;
        }
    }

    /// Closes the loss period of a replica that no longer exists.
    pub(crate) fn on_replica_removed(&mut self, broker: usize, partition: usize) {
        let index = self.index(broker, partition);
        self.open -= usize::from(self.windows[index].take().is_some());
    }

    /// Returns whether a replica lost records in a crash and has not yet caught up.
    pub(crate) fn is_lossy(&self, broker: usize, partition: usize) -> bool {
        self.open > 0 && self.windows[self.index(broker, partition)].is_some()
    }

    /// Returns the reason, if any, that allows a replication violation at `offset`.
    pub(crate) fn log(&self, partition: usize, offset: u64) -> Option<Permit> {
        let Partition { unclean, hazards, .. } = &self.partitions[partition];
        if let Some(election) = unclean.iter().rfind(|election| election.to.is_none_or(|to| offset <= to)) {
            return Some(election.permit);
        }
        let hazard = hazards.iter().find(|hazard| hazard.covers(offset));
        hazard.map(|hazard| hazard.permit).or_else(|| self.states(partition))
    }

    /// Returns the reason, if any, that allows the loss of an acknowledged record. `committed` is true if it was seen
    /// below `TrueHW`. `acked_in` is the leader epoch of the acknowledgement; if that was not observed, its time is
    /// used.
    pub(crate) fn record(
        &self,
        partition: usize,
        offset: Option<u64>,
        acks: Acks,
        acked_in: Option<i32>,
        acked_at: Instant,
        committed: bool,
    ) -> Option<Permit> {
        match acks {
            Acks::None => return Some(Permit::AcksNone),
            Acks::Leader if !committed => return Some(Permit::AcksLeader),
            Acks::Leader | Acks::All => {}
        }
        let Partition { unclean, hazards, .. } = &self.partitions[partition];
        let offset = offset.unwrap_or(u64::MAX);
        let allows_loss_of = |unclean: &&Unclean| match acked_in {
            Some(epoch) => unclean.allows_loss_of(epoch, offset),
            None => unclean.at >= acked_at,
        };
        if let Some(election) = unclean.iter().find(allows_loss_of) {
            return Some(election.permit);
        }
        // An acknowledgement may arrive after the loss. Without a leader since then, it was sent before.
        let is_leaderless = |it: &LossWindow| it.to.is_none() && it.epoch == 0;
        let is_earlier = |it: &LossWindow| {
            it.until >= acked_at || acked_in.is_some_and(|epoch| epoch < it.epoch) || is_leaderless(it)
        };
        let hazard = hazards.iter().find(|hazard| hazard.from <= offset && is_earlier(hazard));
        hazard
            .map(|hazard| hazard.permit)
            .or_else(|| self.states(partition))
            .or_else(|| self.reissued_epoch(partition, offset))
    }

    fn index(&self, broker: usize, partition: usize) -> usize {
        partition * self.brokers + broker
    }

    /// Opens or extends a [`LossWindow`] for each of the partition's open loss periods that allows data loss.
    fn refresh(&mut self, partition: usize, at: Instant) {
        let brokers = self.brokers;
        let open = (0..brokers).filter(|broker| self.windows[self.index(*broker, partition)].is_some()).count();
        for broker in 0..brokers {
            let Some(LossPeriod { lost_from: Some(from), below_min, crossed, .. }) =
                self.windows[self.index(broker, partition)]
            else {
                continue;
            };
            let permit = match (below_min, crossed && !self.checks_broker_epochs) {
                (true, _) => Permit::LastReplicaStanding,
                (false, true) => Permit::IsrChangeAcrossRestart,
                (false, false) if open >= self.min_isr[partition] => Permit::LossyRestarts,
                (false, false) => continue,
            };
            let hazards = &mut self.partitions[partition].hazards;
            match hazards.iter_mut().find(|hazard| hazard.broker == broker && hazard.to.is_none()) {
                Some(hazard) => *hazard = LossWindow { from: hazard.from.min(from), until: at, ..*hazard },
                None => {
                    hazards.push(LossWindow { broker, from, to: None, until: at, epoch: 0, permit, has_lost: false });
                }
            }
        }
    }
}

/// Returns the replica whose log a state makes authoritative: the leader, or else the replica that the unclean
/// cancellation of a reassignment has put in the ISR (`PartitionReassignmentRevert`).
pub(crate) fn authority(before: Option<&LeaderAndIsr>, now: &LeaderAndIsr) -> Option<BrokerId> {
    match now.isr[..] {
        [only] if now.leader.is_none() && before.is_some_and(|before| !before.isr.contains(&only)) => Some(only),
        _ => now.leader,
    }
}

/// Returns whether the change elected a leader that is neither in the ISR nor an eligible leader replica.
pub(crate) fn is_unclean(before: Option<&LeaderAndIsr>, reserve: &EligibleLeaders, now: &LeaderAndIsr) -> bool {
    match (before, authority(before, now)) {
        (Some(before), Some(leader)) => {
            let is_candidate = before.isr.contains(&leader) || reserve.eligible.contains(&leader);
            now.leader_epoch > before.leader_epoch && !is_candidate
        }
        _ => false,
    }
}
