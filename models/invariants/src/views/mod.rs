//! What laws may look at besides the observation at hand: shared views that are kept up to date before any law is asked.

pub(super) mod controller_count;
pub(super) mod epoch_logs;
pub(super) mod gate;
pub(super) mod leaders;
pub(super) mod logs;
pub(super) mod pages;
pub(super) mod processes;
pub(super) mod records;
pub(super) mod sparse;
pub(super) mod store;
pub(super) mod zk_deliveries;
pub(super) mod zk_disks;
pub(super) mod zk_history;
pub(super) mod zk_nodes;

use std::ops::Deref;
use std::sync::Arc;

use faultline_types::id::ProcessId;
use faultline_types::time::Instant;

use crate::facts::Roster;
use crate::sight::Sight;
use crate::views::epoch_logs::EpochLogs;
use crate::views::gate::Gate;
use crate::views::leaders::LeaderView;
use crate::views::logs::LogView;
use crate::views::processes::ProcessView;
use crate::views::store::StoreView;
use crate::views::zk_history::ZkHistory;
use crate::words;

/// All that the observations up to now have shown and several laws look at.
#[derive(Clone, Debug)]
pub(crate) struct Seen {
    pub(crate) roster: Arc<Roster>,
    pub(crate) processes: ProcessView,
    pub(crate) history: ZkHistory,
    pub(crate) store: StoreView,
    pub(crate) logs: LogView,
    pub(crate) leaders: LeaderView,
    pub(crate) epoch_logs: EpochLogs,
    pub(crate) gate: Gate,
}

impl Seen {
    /// Before the first observation.
    pub(crate) fn new(roster: Arc<Roster>) -> Self {
        let (brokers, partitions) = (roster.brokers.len(), roster.facts.partitions.len());
        Self {
            processes: ProcessView::new(&roster),
            history: ZkHistory::new(roster.servers.len()),
            store: StoreView::new(&roster),
            logs: LogView::new(brokers, partitions),
            leaders: LeaderView::new(&roster),
            epoch_logs: EpochLogs::new(partitions),
            gate: Gate::new(&roster),
            roster,
        }
    }

    /// What a law is given that judges what `process` did at `at`.
    pub(crate) fn views(&self, at: Instant, process: ProcessId) -> Views<'_> {
        Views { seen: self, at, process }
    }
}

/// The views at one moment. Laws pass it on at every step: it is three words long.
#[derive(Clone, Copy)]
pub(crate) struct Views<'a> {
    pub(crate) seen: &'a Seen,
    /// True time.
    pub(crate) at: Instant,
    /// Who was observed.
    pub(crate) process: ProcessId,
}

impl Deref for Views<'_> {
    type Target = Seen;

    fn deref(&self) -> &Seen {
        self.seen
    }
}

impl Views<'_> {
    /// What people call the process that was observed.
    pub(crate) fn who(&self) -> String {
        self.roster.process_name(self.process)
    }

    /// A moment as reports tell it.
    pub(crate) fn moment(&self, at: Instant) -> String {
        words::moment(at, self.roster.facts.start)
    }

    /// Whether a broker may be elected by the stored state as soon as it is in the ISR: it runs, it is registered as it
    /// knows itself, and its place in the ISR is meant for this registration.
    pub(crate) fn is_electable(&self, partition: usize, broker: usize) -> bool {
        let stored = self.store.broker_epoch(broker);
        self.processes.is_up(self.roster.brokers[broker].1)
            && stored.is_some()
            && self.processes.broker_epoch(broker) == stored
            && self.store.is_vouched_for(partition, broker)
    }

    /// Whether the store knows no leader epoch of the partition beyond `epoch`.
    pub(crate) fn is_current(&self, partition: usize, epoch: i32) -> bool {
        self.store.partition(partition).is_none_or(|state| state.leader_epoch <= epoch)
    }

    /// What a violation says of a partition, as far as anybody saw it: the stored state, `TrueHW`, and the end of each log.
    pub(crate) fn partition_state(&self, partition: usize) -> String {
        let sees_logs = self.roster.facts.sight.contains(Sight::REPLICAS);
        let mut parts = Vec::new();
        parts.extend(sees_logs.then(|| format!("TrueHW {}", self.logs.committed(partition).true_hw())));
        parts.extend(self.store.partition(partition).map(|state| {
            let (leader, isr) = (words::or_none(state.leader), words::list(state.isr.iter()));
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
            parts.push("how far its replicas are is not known".to_owned());
        }
        parts.join(", ")
    }

    fn log_state(&self, broker: usize, partition: usize) -> String {
        let replica = self.logs.replica(broker, partition);
        let parting = self.logs.parting(broker, partition);
        let mut text = format!("leo {} hw {}", replica.leo(), replica.high_watermark);
        if parting < replica.leo().min(self.logs.committed(partition).true_hw()) {
            text += &format!(" parts from the committed log at {parting}");
        }
        text
    }
}
