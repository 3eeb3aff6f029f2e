//! The process abstraction: a value with one entry point that consumes inputs and produces effects.
//!
//! The driver (the simulator's kernel, a test harness, a bridge) calls [`Process::on_input`] once per input, in any
//! order it chooses, with a time that is monotonic for each process. It then applies the effects in the order they were
//! pushed. A process reaches the outside only through its [`Context`].

use std::collections::BTreeSet;
use std::fmt::Debug;
use std::hash::Hash;

use serde::{Deserialize, Serialize};

use crate::fingerprint::Fingerprint;
use crate::id::{Address, ConnId, DiskToken, Port, ProcessId, TimerId};
use crate::observation::Observation;
use crate::random::Random;
use crate::socket::SocketBuffers;
use crate::time::{Instant, Span};

/// A sans-IO process.
pub trait Process: Clone {
    /// The messages that processes exchange.
    type Message: Payload;
    /// The timer payload.
    type Timer: Copy + Debug + Hash;

    /// Handles one input. The first input of each incarnation is [`Input::Start`].
    fn on_input(&mut self, input: Input<Self::Message, Self::Timer>, ctx: &mut Context<'_, Self::Message, Self::Timer>);

    /// Crashes the process, leaving only its on-disk state. If only the process died, everything written survives. If
    /// the host lost power, data covered by a completed fsync or a [`WriteBack`] survives, and `random` decides whether
    /// a prefix of the remaining data does too. Returns whether any written data was lost.
    fn crash(&mut self, loss: Loss, random: &mut Random) -> bool;

    /// Records that the kernel has written old data back, so that it survives a power loss without an fsync. The process
    /// may be down, and cannot notice it.
    fn write_back(&mut self, _done: WriteBack) {}

    /// Returns whether the thread woken by this timer polls for input first, like a `select` with a timeout. If such a
    /// timer expires while the process is paused, it fires after all input that arrived meanwhile; other timers keep
    /// their order.
    fn yields_to_input(_timer: &Self::Timer) -> bool {
        false
    }

    /// Returns the buffer sizes of a new connection to the port `to`, or of an accepted one if that is `None`.
    fn socket_buffers(&self, _to: Option<Port>) -> SocketBuffers {
        SocketBuffers::default()
    }

    /// Folds the whole state into the fingerprint, in a stable order.
    fn fold_state(&self, into: &mut Fingerprint);
}

/// The properties of a message that the network and the fingerprint need.
pub trait Payload: Clone + Debug {
    /// Returns the size on the wire in bytes, without TCP and IP headers.
    fn wire_size(&self) -> u32;
    /// Returns the number of leading bytes that the sender writes separately, which travel in their own segment. Zero
    /// if the message is written in one call.
    fn written_ahead(&self) -> u32 {
        0
    }
    /// Returns whether the message stands for TCP header fields instead of data. It then does not reset a connection
    /// that the receiver has closed.
    fn is_header(&self) -> bool {
        false
    }
    /// Returns the source and destination port of a datagram, for rules that filter by port.
    fn ports(&self) -> Option<(Port, Port)> {
        None
    }
    /// Folds the content into the fingerprint.
    fn fold(&self, into: &mut Fingerprint);
}

/// An event delivered to a process.
#[derive(Clone, Debug)]
pub enum Input<M, T> {
    /// The process starts, for the first time or again after a crash.
    Start,
    /// SIGTERM: the process should shut down and call [`Context::exit`]. Its supervisor waits for that, up to a
    /// timeout.
    Terminate,
    /// A peer's connection to one of our listening ports is established.
    Accepted {
        /// Our end.
        conn: ConnId,
        /// The port that was dialled.
        port: Port,
        /// The connecting process.
        peer: ProcessId,
    },
    /// A connection that we asked for is established.
    Opened {
        /// Our end.
        conn: ConnId,
    },
    /// A message arrived, in order, on an established connection.
    Message {
        /// Our end.
        conn: ConnId,
        /// The message.
        message: M,
    },
    /// A connection closed or failed to open; it gets no further input. Not delivered for connections that we closed.
    Closed {
        /// Our end.
        conn: ConnId,
        /// The reason for closing.
        reason: CloseReason,
    },
    /// A datagram arrived. Datagrams may be duplicated or lost.
    Datagram {
        /// The sender.
        from: ProcessId,
        /// The message.
        message: M,
    },
    /// A timer fired. Cancelled timers never fire.
    Timer {
        /// The id returned when the timer was set.
        id: TimerId,
        /// The timer payload.
        timer: T,
    },
    /// A disk request completed.
    Disk {
        /// The token that the process gave the request.
        token: DiskToken,
        /// The outcome.
        result: Result<(), DiskError>,
    },
}

/// The reason a connection ended, as `errno` would report it.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash, Serialize, Deserialize)]
pub enum CloseReason {
    /// The peer closed it; everything it sent before was delivered.
    Eof,
    /// The peer's kernel does not know the connection (process dead, host rebooted, closed with data unread).
    Reset,
    /// No process listens on the port (RST in response to SYN).
    Refused,
    /// The kernel gave up: `tcp_retries2` retransmissions or `tcp_syn_retries` SYNs went unanswered.
    TimedOut,
    /// No route to the peer (EHOSTUNREACH, ENETUNREACH and similar), or its name does not resolve.
    Unreachable,
}

/// Exit reason of a process that received [`Input::Terminate`].
pub const TERMINATED: &str = "terminated";

/// The error of a failed disk request.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash, Serialize, Deserialize)]
#[serde(rename_all = "snake_case")]
pub enum DiskError {
    /// ENOSPC.
    Full,
    /// EIO.
    Io,
}

/// The state lost in a crash.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash, Serialize, Deserialize)]
pub enum Loss {
    /// `kill -9` or exit: memory is gone, the page cache stays.
    Memory,
    /// Power loss or kernel panic: the page cache goes too, except for what the kernel happened to have written back.
    PageCache,
    /// Power loss at the worst moment: only data covered by a completed fsync or by a [`WriteBack`] survives.
    Unsynced,
    /// The process finds an empty disk when it starts again: a pod without its volume.
    Disk,
}

/// The part of a process's page cache that the kernel has written to the disk by itself.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct WriteBack {
    /// The time, on the host's monotonic clock, before which the data was written.
    pub before: Instant,
    /// A bit for each of the process's first 64 directories that fails, and so is left out.
    pub failing_dirs: u64,
}

impl WriteBack {
    /// The age at which Linux has written a dirty page back: it expires after 30 s (`vm.dirty_expire_centisecs`), and
    /// the flusher wakes every 5 s (`vm.dirty_writeback_centisecs`).
    pub const LINUX_AGE: Span = Span::from_secs(35);

    /// Returns whether it includes one of the process's directories.
    pub const fn includes(self, dir: u8) -> bool {
        dir >= 64 || (self.failing_dirs >> dir) & 1 == 0
    }
}

/// A host's disk as its processes see it. Owned by the driver and shared by the host's processes.
#[derive(Clone, Debug, Hash)]
pub struct DiskState {
    /// Capacity in bytes.
    pub capacity: u64,
    /// Block size in bytes; even the smallest file takes one block.
    pub block: u64,
    /// Bytes in use.
    pub used: u64,
    /// Bytes written since the last fsync began; they determine how long the next fsync takes.
    pub dirty: u64,
    /// Set while writes fail for a reason other than lack of space.
    pub failing: Option<DiskError>,
    /// Directories on separate file systems that fail with EIO, as (process, the process's directory number).
    pub failing_dirs: BTreeSet<(ProcessId, u8)>,
}

impl DiskState {
    /// Default block size of `mkfs` for ext4 and XFS, except on small file systems.
    pub const BLOCK: u64 = 4_096;
}

impl Default for DiskState {
    /// Returns a healthy, empty disk of 1 TB.
    fn default() -> Self {
        Self {
            capacity: 1_000_000_000_000,
            block: Self::BLOCK,
            used: 0,
            dirty: 0,
            failing: None,
            failing_dirs: BTreeSet::new(),
        }
    }
}

/// A request from a process to its driver.
#[derive(Clone, Debug)]
// With a plain tag instead of a niche in `Observation`, the driver reads an effect's fields in place.
#[repr(u8)]
pub enum Effect<M, T> {
    /// Accept connections on a port from now on.
    Listen(Port),
    /// Answer connection attempts to a port with RST from now on.
    Unlisten(Port),
    /// Open a connection. Results in [`Input::Opened`] or [`Input::Closed`].
    Connect {
        /// Our end.
        conn: ConnId,
        /// The destination.
        to: Address,
    },
    /// Append a message to a connection's stream. Ignored if the connection is gone, as a write to a dying socket is.
    Send {
        /// Our end.
        conn: ConnId,
        /// The message.
        message: M,
    },
    /// Close a connection: what was sent is still delivered, what arrives is answered by RST.
    Close(ConnId),
    /// Send a datagram.
    SendDatagram {
        /// The destination.
        to: ProcessId,
        /// The message.
        message: M,
    },
    /// Set a timer.
    SetTimer {
        /// The timer's id.
        id: TimerId,
        /// The delay, measured on the process's own clock.
        after: Span,
        /// The timer payload.
        timer: T,
    },
    /// Cancel a timer.
    CancelTimer(TimerId),
    /// Make all earlier writes durable. Completes with [`Input::Disk`].
    Fsync(DiskToken),
    /// Read from the disk. Completes with [`Input::Disk`].
    Read {
        /// Identifies the request in the completion.
        token: DiskToken,
        /// Number of bytes to read.
        bytes: u64,
    },
    /// Emit an event that an operator or a checker could see.
    Observe(Observation),
    /// Exit the process; its supervisor decides what follows. Later effects of the same input are dropped.
    Exit {
        /// The reason shown in the timeline.
        reason: &'static str,
    },
}

/// A process's interface to its environment while it handles an input.
#[derive(Debug)]
pub struct Context<'a, M, T> {
    /// The running process.
    pub me: ProcessId,
    /// The monotonic clock of the host: `System.nanoTime`. It may drift against true time, never jump.
    pub now: Instant,
    /// The wall clock of the host: `System.currentTimeMillis`. It may be off and may jump.
    pub wall: Instant,
    /// The process's own random stream.
    pub random: &'a mut Random,
    /// The host's disk.
    pub disk: &'a mut DiskState,
    /// Id counters, kept by the driver between inputs.
    pub numbers: &'a mut Numbers,
    /// Output buffer for effects.
    pub effects: &'a mut Vec<Effect<M, T>>,
}

/// The id counters of a process. They keep counting across incarnations.
#[derive(Clone, Debug, Default, Hash)]
pub struct Numbers {
    /// The next [`ConnId`]; the driver takes ids for accepted connections from here too.
    pub conn: u32,
    /// The next [`TimerId`].
    pub timer: u64,
}

impl Numbers {
    /// Takes the next connection id.
    pub fn next_conn(&mut self) -> ConnId {
        self.conn += 1;
        ConnId(self.conn)
    }

    /// Takes the next timer id.
    pub fn next_timer(&mut self) -> TimerId {
        self.timer += 1;
        TimerId(self.timer)
    }
}

impl<M, T> Context<'_, M, T> {
    /// Accepts connections on `port` from now on.
    pub fn listen(&mut self, port: Port) {
        self.effects.push(Effect::Listen(port));
    }

    /// Refuses connections on `port` from now on. Established ones stay.
    pub fn unlisten(&mut self, port: Port) {
        self.effects.push(Effect::Unlisten(port));
    }

    /// Connects to `to`. Messages may be sent only after [`Input::Opened`].
    pub fn connect(&mut self, to: Address) -> ConnId {
        let conn = self.numbers.next_conn();
        self.effects.push(Effect::Connect { conn, to });
        conn
    }

    /// Appends a message to a connection's stream.
    pub fn send(&mut self, conn: ConnId, message: M) {
        self.effects.push(Effect::Send { conn, message });
    }

    /// Closes a connection, established or not. No [`Input::Closed`] follows.
    pub fn close(&mut self, conn: ConnId) {
        self.effects.push(Effect::Close(conn));
    }

    /// Sends a datagram.
    pub fn send_datagram(&mut self, to: ProcessId, message: M) {
        self.effects.push(Effect::SendDatagram { to, message });
    }

    /// Sets a timer that fires once the delay `after` has passed on the process's own clock.
    pub fn set_timer(&mut self, after: Span, timer: T) -> TimerId {
        let id = self.numbers.next_timer();
        self.effects.push(Effect::SetTimer { id, after, timer });
        id
    }

    /// Cancels a timer. Cancelling one that has fired does nothing.
    pub fn cancel(&mut self, id: TimerId) {
        self.effects.push(Effect::CancelTimer(id));
    }

    /// Writes `bytes` to the host's page cache. Only the size is tracked; the process keeps the content.
    ///
    /// # Errors
    /// The disk is full or failing; nothing was written.
    pub fn write(&mut self, bytes: u64) -> Result<(), DiskError> {
        if let Some(error) = self.disk.failing {
            return Err(error);
        }
        let used = self.disk.used.saturating_add(bytes);
        if used > self.disk.capacity {
            return Err(DiskError::Full);
        }
        self.disk.used = used;
        self.disk.dirty += bytes;
        Ok(())
    }

    /// Like [`Context::write`], for a directory that may be a separate file system. `dir` is the number by which the
    /// process identifies the directory.
    ///
    /// # Errors
    /// The directory is failing, or the disk is full or failing; nothing was written.
    pub fn write_to(&mut self, dir: u8, bytes: u64) -> Result<(), DiskError> {
        self.check_dir(dir)?;
        self.write(bytes)
    }

    /// Checks that a directory is usable. A full disk counts as usable.
    ///
    /// # Errors
    /// The directory or the whole disk fails with EIO.
    pub fn check_dir(&self, dir: u8) -> Result<(), DiskError> {
        let fails = !self.disk.failing_dirs.is_empty() && self.disk.failing_dirs.contains(&(self.me, dir))
            || self.disk.failing == Some(DiskError::Io);
        if fails { Err(DiskError::Io) } else { Ok(()) }
    }

    /// Uses up the remaining disk space, like a write that hits ENOSPC partway, and returns the bytes consumed.
    /// Consumes nothing if the disk has an injected error.
    pub fn fill(&mut self) -> u64 {
        if self.disk.failing.is_some() {
            return 0;
        }
        let left = self.disk.capacity.saturating_sub(self.disk.used);
        self.disk.used += left;
        self.disk.dirty += left;
        left
    }

    /// Frees `bytes` of disk space.
    pub fn free(&mut self, bytes: u64) {
        self.disk.used = self.disk.used.saturating_sub(bytes);
    }

    /// Makes durable everything that was written before this call, once [`Input::Disk`] reports success for `token`.
    pub fn fsync(&mut self, token: DiskToken) {
        self.effects.push(Effect::Fsync(token));
    }

    /// Reads `bytes` from the disk asynchronously; completes with [`Input::Disk`].
    pub fn read(&mut self, token: DiskToken, bytes: u64) {
        self.effects.push(Effect::Read { token, bytes });
    }

    /// Reports something that an operator or a checker could see.
    pub fn observe(&mut self, observation: impl Into<Observation>) {
        self.effects.push(Effect::Observe(observation.into()));
    }

    /// Exits the process.
    pub fn exit(&mut self, reason: &'static str) {
        self.effects.push(Effect::Exit { reason });
    }
}
