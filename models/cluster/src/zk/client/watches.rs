//! `ZKWatchManager`: the paths that a handle watches, by watch type.

use faultline_types::chunked_set::ChunkedSet;
use faultline_types::id::Zxid;

use crate::zk::protocol::{ClientMessage, Op, OpResult, Path, WatchKind, ZkError};

/// The watch that an operation asks for.
#[derive(Clone, Debug, Hash)]
pub(super) enum RequestedWatch {
    Exists(Path),
    Data(Path),
    Children(Path),
}

impl RequestedWatch {
    pub(super) fn of(op: &Op) -> Option<Self> {
        match op {
            Op::Exists { path, watch: true } => Some(Self::Exists(path.clone())),
            Op::GetData { path, watch: true } => Some(Self::Data(path.clone())),
            Op::GetChildren { path, watch: true } => Some(Self::Children(path.clone())),
            _ => None,
        }
    }
}

/// The data, exist and child watches.
#[derive(Clone, Debug, Default, Hash)]
pub(super) struct WatchTables {
    data: ChunkedSet<Path>,
    exist: ChunkedSet<Path>,
    child: ChunkedSet<Path>,
}

impl WatchTables {
    /// `WatchRegistration.register`: the result decides which table gets the watch, if any.
    pub(super) fn register(&mut self, watching: RequestedWatch, result: &Result<OpResult, ZkError>) {
        match (watching, result) {
            (RequestedWatch::Exists(path) | RequestedWatch::Data(path), Ok(_)) => self.data.insert(path),
            (RequestedWatch::Exists(path), Err(ZkError::NoNode)) => self.exist.insert(path),
            (RequestedWatch::Children(path), Ok(_)) => self.child.insert(path),
            (_, Err(_)) => false,
        };
    }

    /// `materialize`: removes the watches that the event triggers. Returns false if there are none to notify.
    pub(super) fn fire(&mut self, path: &Path, kind: WatchKind) -> bool {
        match kind {
            WatchKind::Created | WatchKind::DataChanged => self.data.remove(path) | self.exist.remove(path),
            WatchKind::ChildrenChanged => self.child.remove(path),
            WatchKind::Deleted => self.data.remove(path) | self.exist.remove(path) | self.child.remove(path),
        }
    }

    /// Returns the message that restores the watches on a new connection, or `None` if there are none.
    pub(super) fn set_watches(&self, relative_zxid: Zxid) -> Option<ClientMessage> {
        let list = |table: &ChunkedSet<Path>| table.iter().cloned().collect::<Vec<_>>();
        let any = !(self.data.is_empty() && self.exist.is_empty() && self.child.is_empty());
        any.then(|| ClientMessage::SetWatches {
            relative_zxid,
            data: list(&self.data),
            exist: list(&self.exist),
            child: list(&self.child),
        })
    }
}
