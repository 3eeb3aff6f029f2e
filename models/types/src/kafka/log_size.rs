//! The time that a log's size costs: its recovery after an unclean stop, and its copy to another broker.
//!
//! Runs, the audit's capacity and the check before maintenance share these calculations. All rates are in bytes per
//! second.

use std::cmp::Reverse;
use std::collections::BinaryHeap;

use serde::{Deserialize, Serialize};

use crate::id::{FaultId, ProcessId, TopicPartition};
use crate::time::Span;

/// Longest time that a calculation returns, so that sums of times cannot overflow.
const MAX_TIME: Span = Span::from_secs(1 << 30);

/// Returns the time for `bytes` at `rate`.
pub fn time_for(bytes: u64, rate: u64) -> Span {
    let ns = u128::from(bytes) * 1_000_000_000 / u128::from(rate.max(1));
    Span::from_ns(ns.min(MAX_TIME.as_ns().into()) as u64)
}

/// Returns the time to work off a backlog while new writes take `load` of the `capacity`; `None` if they take all of it.
pub fn catch_up(backlog: u64, capacity: u64, load: u64) -> Option<Span> {
    (capacity > load).then(|| time_for(backlog, capacity - load))
}

/// Returns the bytes that recovery reads of a log whose rolled segments are flushed (`LogLoader.recoverLog`). That is
/// its active segment. A size does not show how full that is, so this assumes the worst case.
pub fn unflushed(size: u64, segment_bytes: u64) -> u64 {
    size.min(segment_bytes)
}

/// Returns the bytes processed by the busiest of `threads` threads, when each takes the next log as it becomes free.
pub fn longest_thread(logs: &[u64], threads: usize) -> u64 {
    let mut busy = BinaryHeap::from(vec![Reverse(0u64); threads.clamp(1, logs.len().max(1))]);
    for bytes in logs {
        if let Some(mut free) = busy.peek_mut() {
            free.0 = free.0.saturating_add(*bytes);
        }
    }
    busy.into_iter().map(|thread| thread.0).max().unwrap_or(0)
}

/// Logs of equal size that a broker holds besides those of the simulated partitions. Only log recovery reads them.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct OtherLogs {
    /// Their number.
    pub count: u32,
    /// The bytes in each.
    pub size: u64,
}

/// The rates that limit a broker's log recovery.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Hash)]
pub struct RecoveryRates {
    /// The read rate of its disk.
    pub disk: u64,
    /// The rate at which one thread checks batches and rebuilds indexes.
    pub thread: u64,
}

impl RecoveryRates {
    /// Returns the time in which `threads` threads recover these bytes of each log.
    pub fn time(self, logs: &[u64], threads: usize) -> Span {
        let total = logs.iter().copied().fold(0, u64::saturating_add);
        time_for(total, self.disk).max(time_for(longest_thread(logs, threads), self.thread))
    }
}

/// A limit on the rate at which a replica catches up.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub enum CopyLimit {
    /// `leader.replication.throttled.rate`.
    LeaderThrottle,
    /// `follower.replication.throttled.rate`.
    FollowerThrottle,
    /// The bandwidth of a link.
    Link,
    /// The bytes that the socket buffers of a fetcher allow per round trip.
    Buffers,
    /// The congestion window of a fetcher under packet loss.
    PacketLoss,
    /// `replica.fetch.max.bytes` per round trip.
    FetchSize,
    /// `replica.fetch.response.max.bytes` per round trip.
    ResponseSize,
    /// The read rate of the leader's disk.
    LeaderDisk,
    /// The write rate of the follower's disk.
    FollowerDisk,
    /// The scenario's `start.copy_rate`.
    CopyRate,
}

/// A replica that is catching up, with the limit that delays it most.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub struct CopyProgress {
    /// The partition.
    pub partition: TopicPartition,
    /// The broker that copies it.
    pub follower: ProcessId,
    /// Its leader.
    pub leader: ProcessId,
    /// Bytes that the replica lacks.
    pub behind: u64,
    /// The part of those that is from before the run.
    pub stated: u64,
    /// Its current rate.
    pub rate: u64,
    /// The limit.
    pub limit: CopyLimit,
    /// The rate that the limit allows.
    pub capacity: u64,
    /// The part of that rate which new writes need.
    pub load: u64,
    /// The time until all replicas that share the limit have caught up; `None` if this one never does.
    pub remaining: Option<Span>,
    /// The fault that sets the limit.
    pub by: Option<FaultId>,
}

#[test]
fn recovery_threads_share_logs_but_never_split_one() {
    assert_eq!([1, 2, 4, 100].map(|threads| longest_thread(&[6, 1, 1, 1, 5], threads)), [14, 8, 6, 6]);
}

#[test]
fn more_recovery_threads_help_until_the_disk_is_the_limit() {
    let time = |threads| RecoveryRates { disk: 40, thread: 10 }.time(&[100; 8], threads);
    assert_eq!([1, 2, 4, 8].map(time), [80, 40, 20, 20].map(Span::from_secs));
}

#[test]
fn only_the_spare_capacity_works_off_a_backlog() {
    assert_eq!(catch_up(100, 30, 20), Some(Span::from_secs(10)));
    assert_eq!(catch_up(100, 20, 20), None);
    assert_eq!(catch_up(u64::MAX, 1, 0), Some(MAX_TIME));
}
