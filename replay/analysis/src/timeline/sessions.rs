//! Metrics of applications that write directly to ZooKeeper.

use faultline_types::chunked_map::ChunkedMap;
use faultline_types::id::ProcessId;
use faultline_types::observation::Observed;
use faultline_types::time::{Instant, Span};
use faultline_types::zk::protocol::ZkError;
use serde::Serialize;

/// Collects ZooKeeper client metrics from the end of the warm-up.
#[derive(Clone, Debug)]
pub struct SessionFigures {
    start: Instant,
    last_ok: ChunkedMap<ProcessId, Instant>,
    summary: SessionSummary,
}

/// Metrics of ZooKeeper clients.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Serialize)]
pub struct SessionSummary {
    /// Completed writes.
    pub writes: u64,
    /// Completed writes that were acknowledged.
    pub acknowledged: u64,
    /// Completed writes with an indeterminate outcome.
    pub unknown: u64,
    /// The longest time in which an application had no write acknowledged, ns.
    pub longest_gap: Span,
    /// The application with that gap.
    pub longest_gap_process: Option<ProcessId>,
}

impl SessionFigures {
    /// Creates a collector that counts from `start`.
    pub fn new(start: Instant) -> Self {
        Self { start, last_ok: ChunkedMap::new(), summary: SessionSummary::default() }
    }

    /// Counts a completed write. If it succeeded, returns the time since the application's previous success.
    pub fn ended(&mut self, seen: &Observed, error: Option<ZkError>) -> Option<Span> {
        let count = u64::from(seen.at >= self.start);
        self.summary.writes += count;
        self.summary.unknown += count * u64::from(error == Some(ZkError::ConnectionLoss));
        if error.is_some() {
            return None;
        }
        self.summary.acknowledged += count;
        let last = self.last_ok.insert(seen.process, seen.at)?;
        let gap = seen.at - last;
        self.widen(seen.process, gap * count);
        Some(gap)
    }

    /// Closes all open gaps, because the applications have stopped writing.
    pub fn stop(&mut self, now: Instant) {
        for (process, last) in std::mem::take(&mut self.last_ok) {
            self.widen(process, now.since(last.max(self.start)));
        }
    }

    /// Returns the metrics up to `now`.
    pub fn summary(&self, now: Instant) -> SessionSummary {
        let mut metrics = self.clone();
        metrics.stop(now);
        metrics.summary
    }

    fn widen(&mut self, process: ProcessId, gap: Span) {
        if gap > self.summary.longest_gap {
            self.summary.longest_gap = gap;
            self.summary.longest_gap_process = Some(process);
        }
    }
}
