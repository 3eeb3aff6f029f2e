//! `WatchManager`: the connections that watch each node. A watch fires once, and is removed with its connection.

use faultline_types::chunked_map::ChunkedMap;
use faultline_types::chunked_set::ChunkedSet;
use faultline_types::id::ConnId;

use super::tree::{Change, WatchTable};
use crate::zk::protocol::{Path, WatchKind};

/// A server's data and child watches, indexed by path and by connection.
#[derive(Clone, Debug, Default, Hash)]
pub(super) struct Watches {
    data: ChunkedMap<Path, ChunkedSet<ConnId>>,
    child: ChunkedMap<Path, ChunkedSet<ConnId>>,
    by_conn: ChunkedMap<ConnId, ChunkedSet<(WatchTable, Path)>>,
}

impl Watches {
    pub(super) fn add(&mut self, table: WatchTable, path: &Path, conn: ConnId) {
        if self.table(table).entry(path.clone()).or_default().insert(conn) {
            self.by_conn.entry(conn).or_default().insert((table, path.clone()));
        }
    }

    pub(super) fn remove_connection(&mut self, conn: ConnId) {
        for (table, path) in self.by_conn.remove(&conn).unwrap_or_default() {
            let table = self.table(table);
            if let Some(conns) = table.get_mut(&path) {
                conns.remove(&conn);
                if conns.is_empty() {
                    table.remove(&path);
                }
            }
        }
    }

    /// Removes and returns the watches that `changes` trigger, in the order their events are sent.
    pub(super) fn trigger(&mut self, changes: &[Change]) -> Vec<(ConnId, Path, WatchKind)> {
        let mut fired = Vec::new();
        if self.by_conn.is_empty() {
            return fired;
        }
        // A connection with both a data and a child watch on a deleted node is notified once.
        let mut notified: (Option<&Path>, ChunkedSet<ConnId>) = (None, ChunkedSet::new());
        for change in changes {
            let Some(conns) = self.table(change.table).remove(&change.path) else { continue };
            for conn in &conns {
                if let Some(watches) = self.by_conn.get_mut(conn) {
                    watches.remove(&(change.table, change.path.clone()));
                    if watches.is_empty() {
                        self.by_conn.remove(conn);
                    }
                }
                let again = change.kind == WatchKind::Deleted
                    && change.table == WatchTable::Child
                    && notified.0 == Some(&change.path)
                    && notified.1.contains(conn);
                if !again {
                    fired.push((*conn, change.path.clone(), change.kind));
                }
            }
            if change.kind == WatchKind::Deleted && change.table == WatchTable::Data {
                notified = (Some(&change.path), conns);
            }
        }
        fired
    }

    fn table(&mut self, table: WatchTable) -> &mut ChunkedMap<Path, ChunkedSet<ConnId>> {
        match table {
            WatchTable::Data => &mut self.data,
            WatchTable::Child => &mut self.child,
        }
    }
}
