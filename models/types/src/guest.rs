//! The traffic and the reports of guests: users' own programs that run as processes of a simulation.

use std::fmt;
use std::hash::{Hash, Hasher};
use std::sync::Arc;

use serde::{Deserialize, Serialize};

use crate::time::Span;

/// Prefix of the ids under which guests' invariants are reported, as in `guest.one-leader`.
pub const INVARIANT_PREFIX: &str = "guest.";
/// Built-in invariant: no task of a guest panics.
pub const NO_PANIC: &str = "panic";
/// Built-in invariant: a guest's tasks eventually wait, so that virtual time can advance.
pub const NOT_BUSY: &str = "busy";
/// Built-in invariant: no client returns an error, and no server keeps doing so after the faults have ended.
pub const NO_CLIENT_ERROR: &str = "error";
/// Built-in invariant: every client returns before the run ends.
pub const CLIENTS_FINISH: &str = "unfinished";
/// Built-in invariant: every guest's program is available, and repeats its behaviour when a snapshot is restored.
pub const REPRODUCIBLE: &str = "not-reproducible";

/// The phase of a run, as guests see it.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub enum Phase {
    /// The warm-up, before any fault.
    #[default]
    WarmUp,
    /// The fault phase. A fault's `at` counts from its start.
    Faults,
    /// All temporary faults have ended.
    Recovery,
    /// The system has had time to recover. Clients make their final checks and return.
    Final,
}

/// An IP address, in IPv6 or IPv4-mapped form, and a port.
pub type Endpoint = (u128, u16);

/// A packet between two guests.
#[derive(Clone, PartialEq, Eq)]
pub enum Packet {
    /// The first packet on a connection. It stands for the addresses in the TCP header.
    Addresses(Box<[Endpoint; 2]>),
    /// Bytes of a stream.
    Data {
        /// The bytes.
        bytes: Arc<[u8]>,
        /// Their size on the virtual wire. It differs from their length if that length is not reproducible.
        size: u32,
    },
    /// The reader has consumed this many bytes, so the writer may send more.
    Window(u32),
    /// The writer has shut down its direction.
    Fin,
    /// The sender has closed its socket with data unread.
    Reset,
    /// A UDP datagram.
    Datagram {
        /// Source and destination.
        addresses: Box<[Endpoint; 2]>,
        /// The payload.
        bytes: Arc<[u8]>,
    },
}

impl Packet {
    /// Returns the size of the payload on the wire, in bytes.
    pub fn size(&self) -> u32 {
        match self {
            Self::Data { size, .. } => *size,
            Self::Datagram { bytes, .. } => bytes.len() as u32,
            Self::Addresses(_) | Self::Window(_) | Self::Fin | Self::Reset => 0,
        }
    }
}

/// Shows only the start of a payload, since traces print every packet.
impl fmt::Debug for Packet {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        let start = |bytes: &[u8]| -> String {
            bytes
                .iter()
                .take(48)
                .map(|byte| if matches!(byte, b' '..=b'~') { char::from(*byte) } else { '.' })
                .collect()
        };
        match self {
            Self::Addresses(ends) => f.debug_struct("Handshake").field("port", &ends[1].1).finish(),
            Self::Data { bytes, size } => {
                f.debug_struct("Data").field("size", size).field("start", &start(bytes)).finish()
            }
            Self::Window(bytes) => f.debug_struct("WindowUpdate").field("bytes", bytes).finish(),
            Self::Fin => f.write_str("Fin"),
            Self::Reset => f.write_str("Reset"),
            Self::Datagram { addresses, bytes } => {
                let mut fields = f.debug_struct("Datagram");
                fields.field("port", &addresses[1].1).field("size", &bytes.len()).field("start", &start(bytes)).finish()
            }
        }
    }
}

/// Payloads are not hashed, because HTTP servers write the real date into their responses.
impl Hash for Packet {
    fn hash<H: Hasher>(&self, state: &mut H) {
        let (kind, detail) = match self {
            Self::Addresses(addresses) => (0, addresses[0].1.into()),
            Self::Data { size, .. } => (1, *size),
            Self::Window(bytes) => (2, *bytes),
            Self::Fin => (3, 0),
            Self::Reset => (4, 0),
            Self::Datagram { addresses, .. } => (5, u32::from(addresses[1].1) << 16 ^ self.size()),
        };
        state.write_u64(kind << 32 | u64::from(detail));
    }
}

/// Text that is not part of the fingerprint, because it may contain file paths.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(transparent)]
pub struct Detail(pub Arc<str>);

impl Hash for Detail {
    fn hash<H: Hasher>(&self, _: &mut H) {}
}

/// A guest's report about itself.
#[derive(Clone, Debug, PartialEq, Eq, Hash, Serialize, Deserialize)]
#[serde(tag = "kind", rename_all = "snake_case")]
#[expect(missing_docs, reason = "each variant's comment names its fields")]
pub enum Report {
    /// A `text` for the timeline.
    Event { text: Arc<str> },
    /// The guest claims the role `name`. The claim with the highest `epoch` wins, and among those the latest.
    RoleBegin { name: Arc<str>, epoch: u64 },
    /// The guest gives up the role `name`.
    RoleEnd { name: Arc<str> },
    /// An operation of the metric `name` begins. Its `id` is unique within the run.
    OperationBegin { name: Arc<str>, id: u64 },
    /// The operation `id` of the metric `name` ends, with an `error` or successfully.
    OperationEnd { name: Arc<str>, id: u64, error: Option<Detail> },
    /// A sample of the metric `name`, which `took` this many nanoseconds.
    Duration { name: Arc<str>, took: Span },
    /// The counter `name` grows by one.
    Count { name: Arc<str> },
    /// The guest's share of the gauge `name` is `value` from now on.
    Gauge { name: Arc<str>, value: u64 },
    /// The invariant `name` passed its first check.
    Checked { name: Arc<str> },
    /// The invariant `name` is violated, as `detail` describes.
    Violation { name: Arc<str>, detail: Detail },
    /// The guest's program returned, with an `error` or successfully.
    Returned { error: Option<Detail> },
}
