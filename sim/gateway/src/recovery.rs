//! Decides whether a live cluster has recovered, as far as its active faults allow.
//!
//! A cluster looks healthy for some seconds after a fault has begun, and may still fence a broker after it has ended.
//! The simulation can show its own future, so a copy of the run decides whether anything is still to come.

use std::collections::BTreeMap;
use std::ops::ControlFlow;

use faultline_analysis::timeline::many;
use faultline_run::run::live::{LiveRun, OPEN_ENDED};
use faultline_types::id::{ClusterId, FaultId, ProcessId, TopicPartition};
use faultline_types::kafka::metrics::Metric;
use faultline_types::observation::{Observation, Observed};
use faultline_types::time::Span;

/// A leader takes up to 1.5 times the default `replica.lag.time.max.ms` to notice that a follower is gone.
const LOOK_AHEAD: Span = Span::from_secs(50);
const STEP: Span = Span::from_ms(250);

/// The reason why a cluster has not recovered.
#[derive(Debug)]
pub struct Unrecovered {
    /// A clause without a final full stop.
    pub why: String,
    /// The time after which another check is worthwhile.
    pub retry_in: Span,
}

/// The replication state of all clusters.
#[derive(Clone, Debug)]
pub(crate) struct Health {
    /// The cluster of each server.
    servers: BTreeMap<ProcessId, ClusterId>,
    /// The size of each ISR, with its leader epoch.
    isr_sizes: BTreeMap<(ClusterId, TopicPartition), (i32, usize)>,
    brokers: BTreeMap<ProcessId, Gauges>,
    /// Number of times that an ISR has changed its size, or a server has started or ended.
    changes: u64,
}

#[derive(Clone, Copy, Debug, Default)]
struct Gauges {
    leaders: u64,
    under_replicated: u64,
}

impl Health {
    pub(crate) fn new(servers: BTreeMap<ProcessId, ClusterId>) -> Self {
        Self { servers, isr_sizes: BTreeMap::new(), brokers: BTreeMap::new(), changes: 0 }
    }

    pub(crate) fn observe(&mut self, seen: &Observed) {
        let Some(&cluster) = self.servers.get(&seen.process) else { return };
        match seen.what {
            Observation::Up | Observation::Down { .. } => {
                self.brokers.remove(&seen.process);
                self.changes += 1;
            }
            Observation::Metric { metric: Metric::LeaderCount, value, .. } => {
                self.brokers.entry(seen.process).or_default().leaders = value;
            }
            Observation::Metric { metric: Metric::UnderReplicatedPartitions, value, .. } => {
                self.brokers.entry(seen.process).or_default().under_replicated = value;
            }
            Observation::IsrLocal { partition, leader_epoch, ref isr, .. } => {
                let known = self.isr_sizes.entry((cluster, partition)).or_default();
                // A stale leader's ISR is not the partition's.
                if leader_epoch >= known.0 {
                    self.changes += u64::from(isr.len() != known.1);
                    *known = (leader_epoch, isr.len());
                }
            }
            _ => {}
        }
    }

    /// Checks the run that it has observed, whose clusters have `partitions` in all. Faults below the id `first` are not
    /// waited for.
    pub(crate) fn check(&self, live: &LiveRun, partitions: u64, first: FaultId) -> Result<(), Unrecovered> {
        let wait = |why| Err(Unrecovered { why, retry_in: STEP });
        if let Some(fault) = live.active_faults().find(|fault| fault.id >= first && fault.duration < OPEN_ENDED) {
            return wait(format!("fault {} has not ended", fault.id));
        }
        if live.active_faults().next().is_none() {
            let offline = partitions.saturating_sub(self.brokers.values().map(|it| it.leaders).sum());
            let under_replicated = self.brokers.values().map(|it| it.under_replicated).sum();
            if offline + under_replicated > 0 {
                return wait(format!("{} under-replicated and {offline} offline", many(under_replicated, "partition")));
            }
        }
        let why = "an ISR is about to change, or a server to start or exit".to_owned();
        self.next_change(live, look_ahead(live, first)).map_or(Ok(()), |retry_in| Err(Unrecovered { why, retry_in }))
    }

    /// Returns the time until the next change, if there is one within `horizon`.
    fn next_change(&self, live: &LiveRun, horizon: Span) -> Option<Span> {
        let (mut run, mut future) = (live.run().clone(), self.clone());
        let now = run.now();
        while future.changes == self.changes && run.now() + STEP <= now + horizon {
            let mut observe = |seen: &Observed| future.observe(seen);
            run.advance_to(run.now() + STEP, &mut observe, &mut |_| ControlFlow::Continue(()));
        }
        (future.changes != self.changes).then(|| run.now() - now)
    }
}

/// Returns the time for which nothing may change. It stops short of the next start or end of a fault below the id
/// `first`, since a wait for those changes would use up that fault.
fn look_ahead(live: &LiveRun, first: FaultId) -> Span {
    let elapsed = live.run().now() - live.run().start();
    let mut horizon = LOOK_AHEAD;
    for fault in live.schedule().faults.iter().filter(|fault| fault.id < first) {
        for edge in [fault.at, fault.end()] {
            if edge > elapsed {
                horizon = horizon.min((edge - elapsed).saturating_sub(STEP));
            }
        }
    }
    horizon
}
