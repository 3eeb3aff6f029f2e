//! State shared by the invariants. It is updated from each observation before they are checked.

pub(super) mod controller_count;
pub(super) mod epoch_logs;
pub(super) mod holdings;
pub(super) mod leaders;
pub(super) mod logs;
pub(super) mod pages;
pub(super) mod preconditions;
pub(super) mod processes;
pub(super) mod records;
pub(super) mod settings;
pub(super) mod sparse;
pub(super) mod store;
pub(super) mod zk_deliveries;
pub(super) mod zk_disks;
pub(super) mod zk_history;
pub(super) mod zk_nodes;

use std::ops::Deref;
use std::sync::Arc;

use faultline_types::id::{BrokerId, ProcessId};
use faultline_types::time::Instant;

use crate::check_log::Permit;
use crate::config::Roster;
use crate::format;
use crate::views::epoch_logs::EpochLogs;
use crate::views::holdings::Holdings;
use crate::views::leaders::LeaderView;
use crate::views::logs::LogView;
use crate::views::preconditions::Preconditions;
use crate::views::processes::ProcessView;
use crate::views::settings::Settings;
use crate::views::store::StoreView;
use crate::views::zk_history::ZkHistory;
use crate::visibility::Visibility;

/// The cluster state reconstructed from the observations so far.
#[derive(Clone, Debug)]
pub(crate) struct ObservedState {
    pub(crate) roster: Arc<Roster>,
    pub(crate) processes: ProcessView,
    pub(crate) history: ZkHistory,
    pub(crate) store: StoreView,
    pub(crate) logs: LogView,
    pub(crate) leaders: LeaderView,
    pub(crate) epoch_logs: EpochLogs,
    pub(crate) preconditions: Preconditions,
    pub(crate) settings: Settings,
    pub(crate) holdings: Holdings,
}

impl ObservedState {
    /// Creates the state before the first observation.
    pub(crate) fn new(roster: Arc<Roster>) -> Self {
        let brokers = roster.brokers.len();
        let partitions = roster.config.partitions.len();
        Self {
            processes: ProcessView::new(&roster),
            history: ZkHistory::new(roster.servers.len()),
            store: StoreView::new(&roster),
            logs: LogView::new(brokers, partitions),
            leaders: LeaderView::new(&roster),
            epoch_logs: EpochLogs::new(partitions),
            preconditions: Preconditions::new(&roster),
            settings: Settings::new(&roster),
            holdings: Holdings::default(),
            roster,
        }
    }

    /// Extends the views by the partition that the store has added to the roster.
    pub(crate) fn add_partition(&mut self) {
        self.logs.add_partition();
        self.leaders.add_partition();
        self.epoch_logs.add_partition();
        self.preconditions.add_partition();
    }

    /// Returns the context for checking an observation of `process` at time `at`.
    pub(crate) fn views(&self, at: Instant, process: ProcessId) -> Views<'_> {
        Views { seen: self, at, process }
    }
}

/// The shared state at one instant. Three words in size, so it is passed by value.
#[derive(Clone, Copy)]
pub(crate) struct Views<'a> {
    pub(crate) seen: &'a ObservedState,
    /// Global time, unaffected by any host's clock.
    pub(crate) at: Instant,
    /// The observed process.
    pub(crate) process: ProcessId,
}

impl Deref for Views<'_> {
    type Target = ObservedState;

    fn deref(&self) -> &ObservedState {
        self.seen
    }
}

impl Views<'_> {
    /// Returns the display name of the observed process.
    pub(crate) fn who(&self) -> String {
        self.roster.process_name(self.process)
    }

    /// Returns whether a member of a group has to read. One whose application can move between clusters has to only
    /// while it runs.
    pub(crate) fn must_read(&self, member: ProcessId) -> bool {
        self.roster.wanted(member) || self.processes.is_up(member) && !self.roster.is_lost(member)
    }

    /// Formats a time as in reports.
    pub(crate) fn moment(&self, at: Instant) -> String {
        format::moment(at, self.roster.config.start)
    }

    /// Returns whether an ISR member can be elected: its topic exists, it is running, it knows its current
    /// registration, and its ISR membership applies to that registration.
    pub(crate) fn is_electable(&self, partition: usize, broker: usize) -> bool {
        let stored = self.store.broker_epoch(broker);
        self.processes.is_up(self.roster.brokers[broker].1)
            && self.store.is_live(partition)
            && stored.is_some()
            && self.processes.broker_epoch(broker) == stored
            && self.store.is_membership_current(partition, broker)
    }

    /// Allows a broker whose replica was removed to be in the stored ISR, if the leader writes that ISR itself. It can
    /// add the broker until the controller starts the next leader epoch, and elections consider only assigned replicas.
    pub(crate) fn former_replica(&self, partition: usize, broker: BrokerId) -> Option<Permit> {
        let leader = self.store.partition(partition)?.leader?;
        let replicas = self.store.replicas(partition)?;
        let is_written_by_leader = replicas.contains(&leader) && self.roster.config.isr_writers.contains(&leader);
        (is_written_by_leader && !replicas.contains(&broker)).then_some(Permit::LeaderWritesIsr)
    }

    /// Returns whether the partition still exists and no leader epoch later than `epoch` is stored for it.
    pub(crate) fn is_current(&self, partition: usize, epoch: i32) -> bool {
        self.store.is_live(partition) && self.store.partition(partition).is_none_or(|state| state.leader_epoch <= epoch)
    }

    /// Returns whether the leader of `epoch` is current and has no rival, and its whole ISR has the committed log.
    pub(crate) fn has_one_log(&self, partition: usize, epoch: i32) -> bool {
        let true_hw = self.logs.committed(partition).true_hw();
        let agrees =
            |id| self.roster.broker_number(id).and_then(|it| self.logs.agrees(it, partition, true_hw)) == Some(true);
        self.is_current(partition, epoch)
            && self.leaders.acting(partition).count() == 1
            && self.store.partition(partition).is_some_and(|state| state.isr.iter().copied().all(agrees))
    }

    /// Returns the highest position that a consumer may have brought along from an earlier incarnation of a partition;
    /// `None` if there is no earlier incarnation.
    pub(crate) fn inherited_position(&self, partition: usize) -> Option<u64> {
        let earlier = std::iter::successors(self.roster.predecessor(partition), |it| self.roster.predecessor(*it));
        let highest = earlier.map(|index| self.logs.committed(index).highest()).max()?;
        Some(highest.max(self.preconditions.stale_reset(partition)))
    }

    /// Allows a consumer to skip `offset` if its position in an earlier incarnation of the partition can explain that.
    pub(crate) fn stale_position(&self, partition: usize, offset: u64) -> Option<Permit> {
        (self.inherited_position(partition) > Some(offset)).then_some(Permit::TopicRecreated)
    }

    /// Describes a partition for a violation, as far as observed: the stored state, `TrueHW` and each log's end.
    pub(crate) fn partition_state(&self, partition: usize) -> String {
        let sees_logs = self.roster.config.sight.contains(Visibility::REPLICAS);
        let mut parts = Vec::new();
        parts.extend(sees_logs.then(|| format!("committed up to offset {}", self.logs.committed(partition).true_hw())));
        parts.extend(self.store.partition(partition).map(|state| {
            let leader = format::or_none(state.leader);
            let isr = format::list(state.isr.iter());
            format!("stored leader {leader} epoch {} isr [{isr}]", state.leader_epoch)
        }));
        for (broker, (id, process)) in self.roster.brokers.iter().enumerate() {
            let down = if self.processes.is_up(*process) { "" } else { " down" };
            if sees_logs {
                parts.push(format!("broker {id}{down} {}", self.log_state(broker, partition)));
            } else if !down.is_empty() {
                parts.push(format!("broker {id}{down}"));
            }
        }
        if !sees_logs {
            parts.push("replica offsets unknown".to_owned());
        }
        parts.join(", ")
    }

    fn log_state(&self, broker: usize, partition: usize) -> String {
        let replica = self.logs.replica(broker, partition);
        let divergence_offset = self.logs.divergence_offset(broker, partition);
        let mut text = format!("leo {} hw {}", replica.leo(), replica.high_watermark);
        if divergence_offset < replica.leo().min(self.logs.committed(partition).true_hw()) {
            text += &format!(" diverges from the committed log at offset {divergence_offset}");
        }
        text
    }
}
