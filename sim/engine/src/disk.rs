//! A host's disk: one request queue, a page cache that is lost on power loss, and faults.

use std::collections::VecDeque;

use faultline_types::id::{DiskToken, ProcessId};
use faultline_types::process::{DiskError, DiskState, WriteBack};
use faultline_types::random::{Purpose, Random};
use faultline_types::time::{Instant, Span};
use faultline_types::waits::Delay;

use crate::net::netem::Ppm;

/// Speed and size of a disk.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash)]
pub struct DiskProfile {
    /// Capacity in bytes.
    pub capacity: u64,
    /// Block size in bytes. Even the smallest file takes one block.
    pub block: u64,
    /// Minimum duration of an fsync.
    pub fsync: Span,
    /// Maximum extra duration of an fsync, uniformly distributed.
    pub fsync_jitter: Span,
    /// Minimum duration of a read.
    pub read: Span,
    /// Bytes per second, for dirty pages and for reads.
    pub bandwidth: u64,
    /// Age at which the kernel has written dirty pages back; `None` if only an fsync does.
    pub write_back: Option<Span>,
}

impl Default for DiskProfile {
    /// A data-centre SSD: 1 TB in blocks of 4 kB, fsync in 1.0 to 1.5 ms, reads from 100 us, 500 MB/s, on Linux.
    fn default() -> Self {
        Self {
            capacity: 1_000_000_000_000,
            block: DiskState::BLOCK,
            fsync: Span::from_us(1_000),
            fsync_jitter: Span::from_us(500),
            read: Span::from_us(100),
            bandwidth: 500_000_000,
            write_back: Some(WriteBack::LINUX_AGE),
        }
    }
}

/// A disk fault. Several can be active at once.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash)]
pub enum DiskFault {
    /// Requests take longer.
    Slow {
        /// Extra latency of a read.
        read: Span,
        /// Extra latency of an fsync.
        sync: Span,
    },
    /// Throughput is limited; 0 means unlimited.
    Limited {
        /// Read bandwidth in bytes per second.
        read: u64,
        /// Write bandwidth of fsync in bytes per second.
        write: u64,
        /// Requests per second.
        iops: u32,
    },
    /// No request completes until the fault is cleared.
    Stall,
    /// Operations fail.
    Fails(Failing),
}

/// The disk operations that fail, and their error.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash)]
pub struct Failing {
    /// The error returned.
    pub error: DiskError,
    /// Whether reads fail.
    pub read: bool,
    /// Whether all writes to the page cache fail.
    pub write: bool,
    /// Whether fsyncs fail.
    pub sync: bool,
    /// Share of the reads and fsyncs that fail.
    pub share: Ppm,
}

impl Failing {
    /// Everything fails with EIO.
    pub const ALL: Self = Self { error: DiskError::Io, read: true, write: true, sync: true, share: Ppm::ALWAYS };

    fn hits(&self, op: Op) -> bool {
        if op == Op::Read { self.read } else { self.sync }
    }
}

/// A kind of request.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum Op {
    Read,
    Sync,
}

/// An operation requested by a process.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum Work {
    Fsync,
    Read { bytes: u64 },
}

impl Work {
    pub(crate) fn op(self) -> Op {
        if let Self::Read { .. } = self { Op::Read } else { Op::Sync }
    }
}

/// A request in progress.
#[derive(Clone, Copy, Debug)]
pub(crate) struct Request {
    pub(crate) process: ProcessId,
    pub(crate) incarnation: u32,
    pub(crate) token: DiskToken,
    /// Service time on a healthy disk.
    pub(crate) takes: Span,
    /// Bytes read or written.
    pub(crate) bytes: u64,
    pub(crate) op: Op,
}

/// Longest time for which a slow disk delays requests after its fault has ended. Overlapping faults add their
/// latencies, which could otherwise outlast the recovery deadline.
const MAX_LINGER: Span = Span::from_secs(30);

/// The disk of a host.
#[derive(Clone, Debug)]
pub(crate) struct Disk {
    /// The state visible to processes.
    pub(crate) state: DiskState,
    profile: DiskProfile,
    faults: Vec<DiskFault>,
    busy_until: Instant,
    /// Completion time of the last request. On a slow disk this is later than `busy_until`.
    last_end: Instant,
    /// Requests in progress, in order of completion.
    waiting: VecDeque<Request>,
    /// Generation of the queue. Completions that were scheduled in an earlier generation are ignored.
    generation: u32,
    parked: Vec<Request>,
    random: Random,
}

impl Disk {
    pub(crate) fn new(profile: DiskProfile, seed: u64, stream: u64) -> Self {
        assert!(profile.bandwidth > 0, "a disk without bandwidth never completes a request");
        Self {
            state: DiskState { capacity: profile.capacity, block: profile.block, ..DiskState::default() },
            profile,
            faults: Vec::new(),
            busy_until: Instant::ZERO,
            last_end: Instant::ZERO,
            waiting: VecDeque::new(),
            generation: 0,
            parked: Vec::new(),
            random: Random::new(seed, Purpose::Disk, stream),
        }
    }

    /// Reseeds the random stream.
    pub(crate) fn rekey(&mut self, seed: u64, stream: u64) {
        self.random = Random::new(seed, Purpose::Disk, stream);
    }

    /// Returns the service time of `work` on a healthy disk, and its size in bytes. An fsync flushes the dirty pages.
    pub(crate) fn measure(&mut self, work: Work) -> (Span, u64) {
        let (base, jitter, bytes) = match work {
            Work::Fsync => (self.profile.fsync, self.profile.fsync_jitter, std::mem::take(&mut self.state.dirty)),
            Work::Read { bytes } => (self.profile.read, Span::ZERO, bytes),
        };
        let jitter = if jitter == Span::ZERO { jitter } else { self.random.span(Span::ZERO, jitter) };
        (base + jitter + Span::from_secs(1).scaled(bytes, self.profile.bandwidth), bytes)
    }

    /// Returns the minimum duration of a request under the active throughput limits.
    fn min_latency(&self, op: Op, bytes: u64) -> Span {
        let second = Span::from_secs(1);
        let min_latency = |fault: &DiskFault| {
            let DiskFault::Limited { read, write, iops } = *fault else { return Span::ZERO };
            let rate = if op == Op::Read { read } else { write };
            let transfer = if rate > 0 { second.scaled(bytes, rate) } else { Span::ZERO };
            let turn = if iops > 0 { second.scaled(1, u64::from(iops)) } else { Span::ZERO };
            transfer.max(turn)
        };
        self.faults.iter().map(min_latency).max().unwrap_or(Span::ZERO)
    }

    /// Returns the age from which dirty pages are on the disk now, if the kernel writes any back. It is [`Span::MAX`]
    /// while the disk is stalled or fails.
    pub(crate) fn write_back_age(&self, now: Instant) -> Option<Span> {
        let mut age = self.profile.write_back?;
        for fault in &self.faults {
            age += match *fault {
                DiskFault::Stall => Span::MAX,
                // A full disk still has the blocks of what was written.
                DiskFault::Fails(failing) if failing.sync || (failing.write && failing.error == DiskError::Io) => {
                    Span::MAX
                }
                DiskFault::Fails(_) => Span::ZERO,
                DiskFault::Slow { sync, .. } => sync,
                // The flusher's writes queue behind the others.
                DiskFault::Limited { .. } => {
                    self.busy_until.max(now) - now + self.min_latency(Op::Sync, self.state.dirty)
                }
            };
        }
        Some(age)
    }

    /// Returns a bit for each of a process's first 64 directories that fails.
    pub(crate) fn failing_dirs(&self, process: ProcessId) -> u64 {
        let mut bits = 0;
        for (_, dir) in self.state.failing_dirs.range((process, 0)..(process, 64)) {
            bits |= 1 << dir;
        }
        bits
    }

    /// Returns the bytes per second of sequential reads or writes, with the fault that limits them.
    pub(crate) fn rate(&self, op: Op) -> (u64, Option<DiskFault>) {
        let mut lowest = (self.profile.bandwidth, None);
        for fault in &self.faults {
            let rate = match (*fault, op) {
                (DiskFault::Stall, _) => 0,
                (DiskFault::Limited { read: rate @ 1.., .. }, Op::Read)
                | (DiskFault::Limited { write: rate @ 1.., .. }, Op::Sync) => rate,
                _ => continue,
            };
            if rate < lowest.0 {
                lowest = (rate, Some(*fault));
            }
        }
        lowest
    }

    /// Queues a request and returns its completion time and the queue's generation. Requests complete in order.
    ///
    /// A slow disk's extra latency delays the completion without occupying the disk, as with dm-delay. Otherwise a
    /// minute of slowness under load would leave a backlog of hours.
    pub(crate) fn enqueue(&mut self, now: Instant, request: Request) -> (Instant, u32) {
        let Request { takes, bytes, op, .. } = request;
        self.waiting.push_back(request);
        self.busy_until = self.busy_until.max(now) + takes.max(self.min_latency(op, bytes));
        let mut end = self.busy_until;
        for fault in &self.faults {
            if let DiskFault::Slow { read, sync } = fault {
                end += if op == Op::Read { *read } else { *sync };
            }
        }
        self.last_end = self.last_end.max(end);
        (self.last_end, self.generation)
    }

    /// Removes the next request to complete, unless the completion was scheduled in an earlier generation than the
    /// current one.
    pub(crate) fn next_done(&mut self, generation: u32) -> Option<Request> {
        if generation == self.generation { self.waiting.pop_front() } else { None }
    }

    /// Returns the result of a request that completes now. If the disk is stalled, parks the request and returns
    /// `None`.
    pub(crate) fn complete(&mut self, request: Request) -> Option<Result<(), DiskError>> {
        if self.faults.contains(&DiskFault::Stall) {
            self.parked.push(request);
            return None;
        }
        for index in 0..self.faults.len() {
            if let DiskFault::Fails(failing) = self.faults[index]
                && failing.hits(request.op)
                && (failing.share == Ppm::ALWAYS || self.random.chance(u64::from(failing.share.0), 1_000_000))
            {
                return Some(Err(failing.error));
            }
        }
        Some(Ok(()))
    }

    /// Returns the time that a process's requests take, with the fault that delays them most.
    pub(crate) fn delay_of(&self, process: ProcessId, now: Instant) -> Option<Delay<DiskFault>> {
        let request = self.parked.iter().chain(&self.waiting).find(|request| request.process == process)?;
        let added = |fault: &DiskFault| match *fault {
            DiskFault::Stall => Span::MAX,
            DiskFault::Slow { read, .. } if request.op == Op::Read => read,
            DiskFault::Slow { sync, .. } => sync,
            DiskFault::Limited { .. } => self.min_latency(request.op, request.bytes),
            DiskFault::Fails(_) => Span::ZERO,
        };
        let by = self.faults.iter().copied().max_by_key(added).filter(|fault| added(fault) > request.takes);
        Some(Delay { length: by.as_ref().map_or(request.takes, added).max(self.last_end - now), by })
    }

    pub(crate) fn set_fault(&mut self, fault: DiskFault) {
        self.faults.push(fault);
        self.state.failing = self.failing();
    }

    /// Clears one fault and returns the requests that must be queued again.
    ///
    /// When a limit is lifted, waiting requests continue at the disk's own speed, as with cgroup's `io.max`. Otherwise
    /// a read issued during a brief limit could take minutes. The same holds after the last slow-disk fault, if they
    /// would wait longer than [`MAX_LINGER`].
    pub(crate) fn clear_fault(&mut self, now: Instant, fault: DiskFault) -> Vec<Request> {
        if let Some(index) = self.faults.iter().position(|f| *f == fault) {
            self.faults.remove(index);
        }
        self.state.failing = self.failing();
        let mut again = Vec::new();
        let is_slow = |fault: &DiskFault| matches!(fault, DiskFault::Slow { .. });
        let lingers = is_slow(&fault) && !self.faults.iter().any(is_slow) && self.last_end > now + MAX_LINGER;
        if lingers || matches!(fault, DiskFault::Limited { .. }) {
            again.extend(self.forget(now));
        }
        if !self.faults.contains(&DiskFault::Stall) {
            again.append(&mut self.parked);
        }
        again
    }

    /// Cancels and returns all requests in progress.
    fn forget(&mut self, now: Instant) -> VecDeque<Request> {
        self.generation += 1;
        (self.busy_until, self.last_end) = (now, now);
        std::mem::take(&mut self.waiting)
    }

    /// Handles a power loss, which drops the waiting requests and the page cache.
    pub(crate) fn power_off(&mut self, now: Instant) {
        self.parked.clear();
        self.forget(now);
        self.state.dirty = 0;
    }

    fn failing(&self) -> Option<DiskError> {
        let failing = self.faults.iter().filter_map(|fault| match fault {
            DiskFault::Fails(failing) if failing.write => Some(failing.error),
            _ => None,
        });
        // If several errors apply, EIO takes precedence.
        failing.max_by_key(|error| *error == DiskError::Io)
    }
}

#[cfg(test)]
impl Disk {
    /// Returns the completion time of `work` requested at `now`.
    fn ask(&mut self, now: Instant, work: Work) -> Instant {
        let (takes, bytes) = self.measure(work);
        self.enqueue(now, Request { takes, bytes, ..request(work.op()) }).0
    }
}

#[cfg(test)]
fn request(op: Op) -> Request {
    Request { process: ProcessId(0), incarnation: 1, token: DiskToken(1), takes: Span::from_ms(1), bytes: 0, op }
}

#[test]
fn requests_queue_and_dirty_pages_cost_time() {
    let profile = DiskProfile { fsync_jitter: Span::ZERO, bandwidth: 1_000_000, ..DiskProfile::default() };
    let mut disk = Disk::new(profile, 1, 0);
    disk.state.dirty = 2_000;
    assert_eq!(disk.ask(Instant::ZERO, Work::Fsync).as_ms(), 3, "1 ms and 2,000 bytes at 1 MB/s");
    assert_eq!(disk.state.dirty, 0);
    assert_eq!(disk.ask(Instant::ZERO, Work::Fsync).as_ms(), 4, "it waits for the first");
    disk.set_fault(DiskFault::Slow { read: Span::from_ms(100), sync: Span::from_ms(5) });
    assert_eq!(disk.ask(Instant::ZERO, Work::Fsync).as_ms(), 10, "1 ms and 5 ms more");
    assert_eq!(disk.enqueue(Instant::ZERO, request(Op::Read)).0.as_ms(), 106, "a read has its own delay");
}

#[test]
fn a_slow_disk_under_load_is_fast_again_soon_after() {
    let mut disk = Disk::new(DiskProfile::default(), 1, 0);
    let slow = DiskFault::Slow { read: Span::from_secs(9), sync: Span::from_secs(9) };
    let ms = |ms: u64| Instant::from_ns(ms * 1_000_000);
    let end = |disk: &mut Disk, at: u64| disk.enqueue(ms(at), request(Op::Sync)).0;
    disk.set_fault(slow);
    for at in (0..10_000).step_by(10) {
        assert_eq!(end(&mut disk, at), ms(at + 1 + 9_000), "all wait at the same time");
    }
    disk.clear_fault(ms(10_000), slow);
    assert_eq!(end(&mut disk, 10_000), ms(9_990 + 1 + 9_000), "in order");
    assert_eq!(end(&mut disk, 20_000), ms(20_001));
}

#[test]
fn the_last_slow_fault_releases_requests_that_would_wait_for_minutes() {
    let mut disk = Disk::new(DiskProfile::default(), 1, 0);
    let slow = DiskFault::Slow { read: Span::ZERO, sync: Span::from_secs(100) };
    let end = Instant::ZERO + Span::from_secs(10);
    disk.set_fault(slow);
    disk.set_fault(slow);
    disk.enqueue(Instant::ZERO, request(Op::Sync));
    assert!(disk.clear_fault(end, slow).is_empty());

    let [again] = disk.clear_fault(end, slow)[..] else { panic!("the request is not queued again") };
    assert_eq!(disk.enqueue(end, again).0, end + Span::from_ms(1));
}

#[test]
fn limits_apply_to_reads_writes_and_request_rate() {
    let profile = DiskProfile { fsync_jitter: Span::ZERO, ..DiskProfile::default() };
    let mut disk = Disk::new(profile, 1, 0);
    disk.set_fault(DiskFault::Limited { read: 1_000_000, write: 0, iops: 0 });
    let takes = |disk: &mut Disk, work| {
        let now = disk.busy_until;
        disk.ask(now, work) - now
    };
    assert_eq!(takes(&mut disk, Work::Read { bytes: 500_000 }), Span::from_ms(500));
    disk.state.dirty = 500_000;
    assert_eq!(takes(&mut disk, Work::Fsync), Span::from_ms(2), "1 ms, and 500 kB at the disk's own 500 MB/s");
    disk.set_fault(DiskFault::Limited { read: 0, write: 100_000, iops: 10 });
    disk.state.dirty = 50_000;
    assert_eq!(takes(&mut disk, Work::Fsync), Span::from_ms(500));
    assert_eq!(takes(&mut disk, Work::Read { bytes: 0 }), Span::from_ms(100), "ten requests a second");
}

#[test]
fn throttled_requests_speed_up_when_the_limit_is_lifted() {
    let profile = DiskProfile { fsync_jitter: Span::ZERO, ..DiskProfile::default() };
    let mut disk = Disk::new(profile, 1, 0);
    let bound = DiskFault::Limited { read: 20_000, write: 0, iops: 0 };
    disk.set_fault(bound);
    let asked = Work::Read { bytes: 1_000_000 };
    assert_eq!(disk.ask(Instant::ZERO, asked).as_ms(), 50_000);
    assert_eq!(disk.ask(Instant::ZERO, Work::Fsync).as_ms(), 50_001, "behind it");
    let lifted = Instant::ZERO + Span::from_ms(40);
    let again = disk.clear_fault(lifted, bound);
    let ends: Vec<(Instant, u32)> = again.into_iter().map(|request| disk.enqueue(lifted, request)).collect();
    let after = ends.iter().map(|(at, _)| at.since(lifted).as_ns()).collect::<Vec<_>>();
    assert_eq!(after, [2_100_000, 3_100_000], "100 us and 1 MB at 500 MB/s, then the fsync");
    assert!(disk.next_done(0).is_none(), "completions of the old generation are ignored");
    let order = [(); 2].map(|()| disk.next_done(ends[0].1).map(|request| request.op));
    assert_eq!(order, [Some(Op::Read), Some(Op::Sync)]);
}

#[test]
fn faults_compose_and_are_cleared_one_by_one() {
    let mut disk = Disk::new(DiskProfile::default(), 1, 0);
    let ask = request;
    let full = Failing { error: DiskError::Full, read: false, sync: false, ..Failing::ALL };
    disk.set_fault(DiskFault::Fails(full));
    disk.set_fault(DiskFault::Fails(Failing::ALL));
    assert_eq!(disk.state.failing, Some(DiskError::Io));
    assert_eq!(disk.complete(ask(Op::Sync)), Some(Err(DiskError::Io)));
    assert!(disk.clear_fault(Instant::ZERO, DiskFault::Fails(Failing::ALL)).is_empty());
    assert_eq!(disk.state.failing, Some(DiskError::Full));
    assert_eq!(disk.complete(ask(Op::Sync)), Some(Ok(())), "fsync writes over what is allocated");
    disk.set_fault(DiskFault::Stall);
    assert_eq!(disk.complete(ask(Op::Sync)), None);
    assert_eq!(disk.clear_fault(Instant::ZERO, DiskFault::Stall).len(), 1);
}

#[test]
fn a_share_of_one_kind_of_request_fails() {
    let mut disk = Disk::new(DiskProfile::default(), 1, 0);
    disk.set_fault(DiskFault::Fails(Failing { write: false, sync: false, share: Ppm(250_000), ..Failing::ALL }));
    assert_eq!(disk.state.failing, None, "writes work");
    let mut failed = |op| (0..10_000).filter(|_| disk.complete(request(op)) == Some(Err(DiskError::Io))).count();
    assert_eq!(failed(Op::Sync), 0);
    let reads = failed(Op::Read);
    assert!((2_350..2_650).contains(&reads), "{reads}");
}

#[test]
fn faults_that_hold_writes_up_delay_the_write_back() {
    let age = |fault| {
        let mut disk = Disk::new(DiskProfile::default(), 1, 0);
        disk.state.dirty = 20_000;
        disk.set_fault(fault);
        disk.write_back_age(Instant::ZERO)
    };
    let secs = |secs| Some(Span::from_secs(secs));
    assert_eq!(age(DiskFault::Stall), Some(Span::MAX));
    assert_eq!(age(DiskFault::Fails(Failing::ALL)), Some(Span::MAX));
    assert_eq!(age(DiskFault::Fails(Failing { write: false, sync: false, ..Failing::ALL })), secs(35));
    assert_eq!(age(DiskFault::Slow { read: Span::from_secs(1), sync: Span::from_secs(9) }), secs(44));
    assert_eq!(age(DiskFault::Limited { read: 0, write: 1_000, iops: 0 }), secs(55));
}
