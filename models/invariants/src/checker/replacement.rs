//! Brokers that an operator replaces with a process on another host.
//!
//! The invariants know one process per broker. From the handover on, the replacement's observations count as those of
//! the broker's process, which has lost its disk, and the old process's observations are withheld. The handover is
//! immediate if the old process is down. Otherwise it happens if and when the replacement manages to register.
//!
//! While both processes exist, the broker's address may lead to the one that is not registered, so its liveness is
//! waived. Once both have acted as the broker, its partitions, the coordinators and the controller have no safety
//! guarantees either.

use std::sync::Arc;

use faultline_types::chunked_map::ChunkedMap;
use faultline_types::id::{BrokerId, ProcessId, TopicPartition};
use faultline_types::observation::{DownCause, Observation, Observed};
use faultline_types::time::Instant;

use crate::check_log::Invariant;
use crate::checker::InvariantChecker;

/// The replacement of one broker.
#[derive(Clone, Copy, Debug)]
struct Replacement {
    /// The broker's original process.
    old: ProcessId,
    /// After the handover, the old process's last incarnation, from which the replacement's are counted.
    handed_over: Option<u32>,
    /// Whether both processes have run since the replacement started, and neither has been ruled out since.
    is_contested: bool,
}

/// The replacements so far, by the replacement's process.
#[derive(Clone, Debug, Default)]
pub(super) struct Replacements(ChunkedMap<ProcessId, Replacement>);

impl Replacements {
    pub(super) fn is_empty(&self) -> bool {
        self.0.is_empty()
    }

    /// Returns whether another process competes for the id of the broker that runs as `process`.
    pub(super) fn is_contested(&self, process: ProcessId) -> bool {
        self.0.values().any(|replacement| replacement.is_contested && replacement.old == process)
    }

    /// Iterates over the brokers as which two processes have acted.
    fn duplicates(&self) -> impl Iterator<Item = ProcessId> {
        self.0.values().filter(|it| it.is_contested && it.handed_over.is_some()).map(|it| it.old)
    }

    /// Returns the process under which the invariants know `process`; `None` if it does not stand for its broker.
    pub(super) fn known_as(&self, process: ProcessId) -> Option<ProcessId> {
        match self.0.get(&process) {
            Some(replacement) => replacement.handed_over.map(|_| replacement.old),
            None => self.0.values().all(|it| it.old != process || it.handed_over.is_none()).then_some(process),
        }
    }
}

impl Invariant {
    /// Returns whether the invariant assumes that only one process acts under each broker id.
    pub(crate) fn needs_unique_ids(self) -> bool {
        !matches!(self.name().as_bytes()[0], b'Z' | b'K') && !matches!(self, Self::ZkQuorum | Self::WriteResolved)
    }
}

impl InvariantChecker {
    /// Handles the start of `process` as the replacement of a broker.
    pub(super) fn on_replaced(&mut self, broker: BrokerId, process: ProcessId, at: Instant) {
        let Some(broker) = self.seen.roster.broker_number(broker) else { return };
        let old = self.seen.roster.brokers[broker].1;
        let is_contested = self.seen.processes.is_up(old);
        self.replacements.0.insert(process, Replacement { old, handed_over: None, is_contested });
        if !is_contested {
            self.hand_over(process, at);
        }
    }

    /// Checks an observation in a cluster that has a replaced broker.
    pub(super) fn observe_with_replacements(&mut self, observed: &Observed) {
        let Observed { at, process, incarnation, ref what } = *observed;
        if matches!(what, Observation::FaultBegin { .. } | Observation::FaultEnd { .. }) {
            return self.dispatch(observed);
        }
        if self.replacements.duplicates().next().is_some() {
            let is_affected =
                |name| self.seen.roster.incarnations(name).any(|it| self.seen.preconditions.has_duplicate_broker(it));
            self.check_log.set_duplicate_broker(partition_of(what).is_none_or(is_affected));
        }
        let is_waiting = self.replacements.0.get(&process).is_some_and(|it| it.handed_over.is_none());
        if is_waiting && matches!(what, Observation::Registered { .. } | Observation::LogCreated { .. }) {
            let old = self.hand_over(process, at);
            let incarnation = incarnation + self.seen.processes.incarnation(old);
            self.dispatch(&Observed { at, process: old, incarnation, what: Observation::Up });
        }
        if let Some(Replacement { old, handed_over, .. }) = self.replacements.0.get(&process).copied() {
            // The replacement's settings are needed before the handover too.
            if handed_over.is_some()
                || matches!(what, Observation::Reconfigured { .. } | Observation::ConfigsApplied { .. })
            {
                let incarnation = incarnation + handed_over.unwrap_or(0);
                self.dispatch(&Observed { at, process: old, incarnation, what: what.clone() });
            }
        } else if self.replacements.known_as(process).is_some() {
            self.dispatch(observed);
        } else if *what == Observation::Up {
            self.replacements.0.values_mut().filter(|it| it.old == process).for_each(|it| it.is_contested = true);
            self.mark_duplicates();
        }
    }

    /// Marks the partitions with a replica on a broker as which two processes have acted.
    pub(super) fn mark_duplicates(&mut self) {
        for id in self.replacements.duplicates().filter_map(|process| self.seen.roster.node(process)) {
            self.check_log.set_duplicate_broker(true);
            for partition in 0..self.seen.roster.config.partitions.len() {
                if self.seen.store.replicas(partition).is_none_or(|replicas| replicas.contains(&id)) {
                    self.seen.preconditions.on_duplicate_broker(partition);
                }
            }
        }
    }

    /// Lets the replacement `process` stand for its broker, and returns the broker's original process.
    fn hand_over(&mut self, process: ProcessId, at: Instant) -> ProcessId {
        let replacement = self.replacements.0.get_mut(&process).expect("the replacement has been announced");
        let old = replacement.old;
        let incarnation = self.seen.processes.incarnation(replacement.old);
        (replacement.handed_over, replacement.is_contested) = (Some(incarnation), self.seen.processes.is_up(old));
        if replacement.is_contested {
            self.mark_duplicates();
        }
        let config = &mut Arc::make_mut(&mut self.seen.roster).config;
        let [old_index, new_index] = [old, process].map(|id| usize::from(id.0));
        config.processes[old_index].host = config.processes[new_index].host;
        if let Some(name) = config.names.get(new_index).cloned() {
            config.names[old_index] = name;
        }
        let report = |checker: &mut Self, what| checker.dispatch(&Observed { at, process: old, incarnation, what });
        report(self, Observation::Down { lossy: true, cause: DownCause::DiskLost });
        for index in 0..self.seen.roster.config.partitions.len() {
            let partition = self.seen.roster.name(index);
            let log = self.replica(old, partition).filter(|(_, held)| *held == index);
            if log.is_some_and(|(broker, _)| self.seen.logs.replica(broker, index).leo() > 0) {
                report(self, Observation::LogLoaded { partition, log_start: 0, leo: 0, high_watermark: 0 });
            }
        }
        self.assess_survivors(at);
        old
    }
}

/// Returns the partition of an observation about its records.
fn partition_of(what: &Observation) -> Option<TopicPartition> {
    match what {
        Observation::Append { partition, .. }
        | Observation::HighWatermark { partition, .. }
        | Observation::Acknowledge { partition, .. }
        | Observation::Truncate { partition, .. }
        | Observation::LeaderBegin { partition, .. }
        | Observation::SendOk { partition, .. }
        | Observation::Poll { partition, .. } => Some(*partition),
        _ => None,
    }
}
