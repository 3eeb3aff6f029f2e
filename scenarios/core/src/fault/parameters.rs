//! Enumerated parameters of faults.

use faultline_types::id::HostId;
use serde::{Deserialize, Serialize};

/// The packets that a partition drops, and the feedback that senders get.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub enum Mode {
    /// All packets are dropped silently.
    #[default]
    Silent,
    /// All packets are dropped and answered with RST, like `reject with tcp reset`. Established connections break and
    /// new ones are refused.
    Reset,
    /// New connections are refused; established ones are unaffected.
    Refuse,
    /// New connections get no response; established ones are unaffected (`ct state new drop`).
    NewOnly,
}

impl Mode {
    /// Names in scenario files.
    pub const WORDS: &[(&str, Self)] =
        &[("silent", Self::Silent), ("reset", Self::Reset), ("refuse", Self::Refuse), ("new-only", Self::NewOnly)];

    /// Returns the name in scenario files.
    pub fn word(self) -> &'static str {
        word_of(Self::WORDS, self)
    }
}

/// Type of a null route. The models treat all of these errors alike.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub enum LostRoute {
    /// EINVAL.
    Blackhole,
    /// EHOSTUNREACH.
    #[default]
    Unreachable,
    /// EACCES.
    Prohibit,
}

impl LostRoute {
    /// Names in scenario files.
    pub const WORDS: &[(&str, Self)] =
        &[("blackhole", Self::Blackhole), ("unreachable", Self::Unreachable), ("prohibit", Self::Prohibit)];

    /// Returns the name in scenario files.
    pub fn word(self) -> &'static str {
        word_of(Self::WORDS, self)
    }
}

/// A faulty resolver's answer.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub enum DnsAnswer {
    /// The address of another host. The client connects to whichever process listens on the same port there.
    Host(HostId),
    /// An immediate error.
    Error,
    /// No answer until the resolver times out.
    Timeout,
    /// A former address that is now unused, so packets sent to it are lost.
    Stale,
}

/// Effect of a power loss on data that was written but not fsynced.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub enum Unsynced {
    /// All of it is lost.
    Lose,
    /// All of it survives, as if the kernel had just written it back.
    Keep,
    /// A prefix of random length survives.
    #[default]
    Torn,
}

impl Unsynced {
    /// Names in scenario files.
    pub const WORDS: &[(&str, Self)] = &[("lose", Self::Lose), ("keep", Self::Keep), ("torn", Self::Torn)];

    /// Returns the name in scenario files.
    pub fn word(self) -> &'static str {
        word_of(Self::WORDS, self)
    }
}

/// A disk error.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub enum Errno {
    /// EIO.
    #[default]
    Io,
    /// ENOSPC.
    NoSpace,
    /// EROFS: the file system was remounted read-only.
    ReadOnly,
}

impl Errno {
    /// Names in scenario files.
    pub const WORDS: &[(&str, Self)] = &[("EIO", Self::Io), ("ENOSPC", Self::NoSpace), ("EROFS", Self::ReadOnly)];

    /// Returns the name in scenario files.
    pub fn word(self) -> &'static str {
        word_of(Self::WORDS, self)
    }
}

/// A set of disk operations.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct DiskOps {
    /// Reads.
    pub read: bool,
    /// Writes into the page cache.
    pub write: bool,
    /// fsync.
    pub sync: bool,
}

impl DiskOps {
    /// All operations.
    pub const ALL: Self = Self { read: true, write: true, sync: true };
    /// Writes and fsyncs.
    pub const WRITING: Self = Self { read: false, write: true, sync: true };

    /// Returns the operations that can fail with `errno`. Reads still work on a full or read-only file system.
    pub fn of(errno: Errno) -> Self {
        if errno == Errno::Io { Self::ALL } else { Self::WRITING }
    }

    /// Returns the operations' names in scenario files.
    pub fn words(self) -> Vec<&'static str> {
        let all = [("read", self.read), ("write", self.write), ("sync", self.sync)];
        all.into_iter().filter(|(_, given)| *given).map(|(word, _)| word).collect()
    }
}

/// Looks up a value's name in its keyword table.
fn word_of<T: Copy + PartialEq>(words: &[(&'static str, T)], value: T) -> &'static str {
    words.iter().find(|(_, other)| *other == value).map_or("", |(word, _)| word)
}
