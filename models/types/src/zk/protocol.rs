//! The messages between ZooKeeper clients and servers, and the transactions that servers agree on.

use std::fmt;
use std::sync::Arc;

use serde::{Deserialize, Serialize};

use crate::id::{SessionId, Zxid};
use crate::time::{Instant, Span};

/// A znode's path, absolute, without a trailing slash.
pub type Path = Arc<str>;
/// A znode's content. Kafka writes JSON; an empty znode holds the empty string.
pub type Data = Arc<str>;

/// `-1` as an expected version: any version will do.
pub const ANY_VERSION: i32 = -1;

crate::numbered! {
    /// One message on a client's connection, in either direction.
    #[derive(Clone, Debug, PartialEq, Eq)]
    pub enum ClientMessage {
        /// The client's first message.
        ConnectRequest {
            /// The newest zxid that any reply to this client carried.
            last_zxid_seen: Zxid,
            /// The requested session timeout.
            timeout: Span,
            /// The session to resume, or 0 for a new one.
            session: SessionId,
            /// The session's password; 0 for a new one.
            password: u64,
        } = 0,
        /// The server's answer. A `timeout` of zero means that the session has expired.
        ConnectResponse {
            /// The negotiated session timeout.
            timeout: Span,
            /// The session.
            session: SessionId,
            /// Its password.
            password: u64,
        } = 1,
        /// An operation.
        Request {
            /// The request id, counted from 1 on each handle.
            xid: i32,
            /// The operation.
            op: Op,
        } = 2,
        /// The response to [`ClientMessage::Request`], in request order.
        Reply {
            /// The request's number.
            xid: i32,
            /// The zxid of the write, or the server's last processed zxid for a read.
            zxid: Zxid,
            /// The result.
            result: Result<OpResult, ZkError>,
        } = 3,
        /// Keep-alive from the client.
        Ping = 4,
        /// Keep-alive from the server, queued behind the session's outstanding requests.
        Pong = 5,
        /// Re-arms a client's watches after a reconnect.
        SetWatches {
            /// The client's last zxid: watches on nodes that changed after it fire at once.
            relative_zxid: Zxid,
            /// Data watches.
            data: Vec<Path>,
            /// Exist watches.
            exist: Vec<Path>,
            /// Child watches.
            child: Vec<Path>,
        } = 6,
        /// A watch fired.
        Event {
            /// The node that it was set on.
            path: Path,
            /// The event type.
            kind: WatchKind,
        } = 7,
    }
}

crate::numbered! {
    /// An operation of a client.
    #[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
    pub enum Op {
        /// Creates a node.
        Create {
            /// Its path; a sequential node's number is appended.
            path: Path,
            /// Its content.
            data: Data,
            /// The node type.
            mode: CreateMode,
        } = 0,
        /// Deletes a node without children.
        Delete {
            /// Its path.
            path: Path,
            /// The version it must have, or [`ANY_VERSION`].
            version: i32,
        } = 1,
        /// Replaces a node's content.
        SetData {
            /// Its path.
            path: Path,
            /// The new content.
            data: Data,
            /// The version it must have, or [`ANY_VERSION`].
            version: i32,
        } = 2,
        /// Checks a node's version; only within [`Op::Multi`].
        Check {
            /// Its path.
            path: Path,
            /// The version it must have.
            version: i32,
        } = 3,
        /// Reads a node's stat.
        Exists {
            /// Its path.
            path: Path,
            /// Whether to watch it (a data watch if it exists, else an exist watch).
            watch: bool,
        } = 4,
        /// Reads a node.
        GetData {
            /// Its path.
            path: Path,
            /// Whether to watch it (only if it exists).
            watch: bool,
        } = 5,
        /// Lists a node's children.
        GetChildren {
            /// Its path.
            path: Path,
            /// Whether to watch the list (only if the node exists).
            watch: bool,
        } = 6,
        /// Atomic writes under one zxid.
        Multi(Vec<Op>) = 7,
        /// Waits until this server has applied what the leader has proposed so far.
        Sync {
            /// Not used by the server.
            path: Path,
        } = 8,
        /// Ends the session.
        CloseSession = 9,
    }
}

impl Op {
    /// Returns whether it goes through the leader as a transaction.
    pub fn is_write(&self) -> bool {
        !matches!(self, Self::Exists { .. } | Self::GetData { .. } | Self::GetChildren { .. } | Self::Sync { .. })
    }
}

/// The type of node to create.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash, Serialize, Deserialize)]
pub enum CreateMode {
    /// Stays until it is deleted.
    Persistent,
    /// Like `Persistent`, with the parent's `cversion` appended to the name as ten digits.
    PersistentSequential,
    /// Deleted when the session that created it ends.
    Ephemeral,
}

crate::numbered! {
    /// The result of a successful operation.
    #[derive(Clone, Debug, PartialEq, Eq)]
    pub enum OpResult {
        /// Result of [`Op::Create`].
        Created {
            /// The path, with the number of a sequential node.
            path: Path,
            /// The new node's stat.
            stat: Stat,
        } = 0,
        /// Result of [`Op::Delete`].
        Deleted = 1,
        /// Result of [`Op::SetData`] and [`Op::Exists`].
        Stat(Stat) = 2,
        /// Result of [`Op::Check`].
        Checked = 3,
        /// Result of [`Op::GetData`].
        Data {
            /// The content.
            data: Data,
            /// The stat.
            stat: Stat,
        } = 4,
        /// Result of [`Op::GetChildren`]: sorted names, not paths.
        Children {
            /// The names.
            names: Vec<Path>,
            /// The parent's stat.
            stat: Stat,
        } = 5,
        /// Results of [`Op::Multi`], one per operation. If one operation fails, none takes effect. The failed operation
        /// reports its error, earlier ones report [`ZkError::RolledBack`], and later ones report
        /// [`ZkError::RuntimeInconsistency`].
        Multi(Vec<Result<OpResult, ZkError>>) = 6,
        /// Result of [`Op::Sync`].
        Synced = 7,
        /// Result of [`Op::CloseSession`].
        SessionClosed = 8,
    }
}

/// `KeeperException.Code`.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash, Serialize, Deserialize)]
pub enum ZkError {
    /// The parent or the node is missing.
    NoNode,
    /// The node already exists.
    NodeExists,
    /// The node's version does not match.
    BadVersion,
    /// The node has children.
    NotEmpty,
    /// The parent is ephemeral.
    NoChildrenForEphemerals,
    /// The session has expired.
    SessionExpired,
    /// The session has been moved to another server.
    SessionMoved,
    /// Within a failed multi: the operation would have succeeded (code 0 of `ErrorResult`).
    RolledBack,
    /// Within a failed multi: the operation was not tried.
    RuntimeInconsistency,
    /// Client side: the connection was lost, the outcome is unknown.
    ConnectionLoss,
}

impl fmt::Display for ZkError {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        fmt::Debug::fmt(self, f)
    }
}

/// A node's `Stat`, as clients see it.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Hash, Serialize, Deserialize)]
pub struct Stat {
    /// Zxid of the creation.
    pub czxid: Zxid,
    /// Zxid of the last change to the content.
    pub mzxid: Zxid,
    /// Zxid of the last change to the children.
    pub pzxid: Zxid,
    /// Number of changes to the content.
    pub version: i32,
    /// Number of changes to the children: one per create and per delete (`DataNode.copyStat`).
    pub cversion: i32,
    /// The session that owns it, or 0.
    pub ephemeral_owner: SessionId,
    /// Number of children.
    pub num_children: u32,
}

/// The type of a watch event.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash, Serialize, Deserialize)]
pub enum WatchKind {
    /// `NodeCreated`.
    Created,
    /// `NodeDeleted`.
    Deleted,
    /// `NodeDataChanged`.
    DataChanged,
    /// `NodeChildrenChanged`.
    ChildrenChanged,
}

/// A transaction, as the leader proposed it.
#[derive(Clone, Debug, PartialEq, Eq, Hash, Serialize, Deserialize)]
pub struct Txn {
    /// The transaction id.
    pub zxid: Zxid,
    /// The session that asked for it.
    pub session: SessionId,
    /// The leader's wall clock when it was proposed.
    pub time: Instant,
    /// The change it makes.
    pub body: TxnBody,
}

crate::numbered! {
    /// The change that a transaction makes. It is fully resolved, so applying it cannot fail.
    #[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
    pub enum TxnBody {
        /// A new session.
        CreateSession {
            /// Its negotiated timeout.
            timeout: Span,
            /// Its password.
            password: u64,
        } = 0,
        /// The end of the session, by its owner or by expiry.
        CloseSession {
            /// Its ephemeral nodes, which are deleted.
            ephemerals: Vec<Path>,
        } = 1,
        /// A new node.
        Create {
            /// Its path, including any sequence number.
            path: Path,
            /// Its content.
            data: Data,
            /// Whether the session owns it.
            ephemeral: bool,
            /// The parent's stored `cversion` afterwards.
            parent_cversion: i32,
        } = 2,
        /// A node deletion.
        Delete {
            /// Its path.
            path: Path,
        } = 3,
        /// New content.
        SetData {
            /// Its path.
            path: Path,
            /// The content.
            data: Data,
            /// The version afterwards.
            version: i32,
        } = 4,
        /// A successful version check.
        Check {
            /// Its path.
            path: Path,
        } = 5,
        /// Several changes under one zxid.
        Multi(Vec<TxnBody>) = 6,
        /// A failed request, which still gets a zxid (`PrepRequestProcessor.pRequest`). A failed multi lists the result
        /// of each operation.
        Error {
            /// The error, or that of the first failing operation.
            error: ZkError,
            /// For a failed multi: the results of its operations.
            multi: Vec<ZkError>,
        } = 7,
    }
}

impl Txn {
    /// Returns the approximate size in the log, in bytes: record header plus paths and data.
    pub fn size(&self) -> u32 {
        64 + self.body.size()
    }
}

impl TxnBody {
    fn size(&self) -> u32 {
        let len = |s: &str| s.len() as u32;
        match self {
            Self::CreateSession { .. } => 20,
            Self::CloseSession { ephemerals } => ephemerals.iter().map(|p| 4 + len(p)).sum(),
            Self::Create { path, data, .. } | Self::SetData { path, data, .. } => 32 + len(path) + len(data),
            Self::Delete { path } | Self::Check { path } => 12 + len(path),
            Self::Multi(bodies) => bodies.iter().map(Self::size).sum(),
            Self::Error { multi, .. } => 8 + 4 * multi.len() as u32,
        }
    }
}

impl ClientMessage {
    /// Returns the approximate size on the wire in bytes.
    pub fn wire_size(&self) -> u32 {
        let len = |s: &str| s.len() as u32;
        match self {
            Self::ConnectRequest { .. } | Self::ConnectResponse { .. } => 48,
            Self::Request { op, .. } => 12 + op.size(),
            Self::Reply { result, .. } => 20 + result.as_ref().map_or(0, OpResult::size),
            Self::Ping => 12,
            Self::Pong => 20,
            Self::SetWatches { data, exist, child, .. } => {
                24 + data.iter().chain(exist).chain(child).map(|p| 4 + len(p)).sum::<u32>()
            }
            Self::Event { path, .. } => 32 + len(path),
        }
    }
}

impl Op {
    fn size(&self) -> u32 {
        let len = |s: &str| s.len() as u32;
        match self {
            Self::Create { path, data, .. } | Self::SetData { path, data, .. } => 40 + len(path) + len(data),
            Self::Delete { path, .. } | Self::Check { path, .. } => 12 + len(path),
            Self::Exists { path, .. } | Self::GetData { path, .. } | Self::GetChildren { path, .. } => 8 + len(path),
            Self::Multi(ops) => ops.iter().map(|op| 9 + op.size()).sum(),
            Self::Sync { path } => 4 + len(path),
            Self::CloseSession => 4,
        }
    }
}

impl OpResult {
    fn size(&self) -> u32 {
        let len = |s: &str| s.len() as u32;
        match self {
            Self::Created { path, .. } => 84 + len(path),
            Self::Stat(_) => 80,
            Self::Data { data, .. } => 84 + len(data),
            Self::Children { names, .. } => 84 + names.iter().map(|n| 4 + len(n)).sum::<u32>(),
            Self::Multi(results) => results.iter().map(|r| 9 + r.as_ref().map_or(4, Self::size)).sum(),
            Self::Deleted | Self::Checked | Self::Synced | Self::SessionClosed => 4,
        }
    }
}
