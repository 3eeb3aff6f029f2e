//! The order in which each ZooKeeper server delivered transactions, compared with the other servers.
//!
//! A transaction is delivered once a server has applied it and reported that. Uncommitted transactions applied during
//! an election are reported only when the server serves, so a tail that its new leader lacks is never delivered.

use faultline_types::id::Zxid;

use crate::views::zk_history::ZkHistory;

/// A delivery and its context.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) struct Delivery {
    pub(crate) zxid: Zxid,
    /// The same server's previous delivery.
    pub(crate) prev: Zxid,
    /// Whether another server had delivered it.
    pub(crate) known: bool,
    /// The last earlier transaction that other servers delivered and this server did not.
    pub(crate) lacks: Option<Zxid>,
    /// An earlier transaction that this server delivered, but that the servers ahead of it skipped.
    pub(crate) alone: Option<Zxid>,
}

#[derive(Clone, Copy, Debug, Default)]
struct Server {
    last: Zxid,
    lacks: Option<Zxid>,
    alone: Option<Zxid>,
}

/// The deliveries of all servers.
#[derive(Clone, Debug)]
pub(crate) struct ZkDeliveries {
    servers: Vec<Server>,
    /// Whether any server has diverged. Consecutive deliveries need checking only then.
    diverged: bool,
}

impl ZkDeliveries {
    pub(crate) fn new(servers: usize) -> Self {
        Self { servers: vec![Server::default(); servers], diverged: false }
    }

    /// Returns the last transaction that a server delivered.
    pub(crate) fn last(&self, server: usize) -> Zxid {
        self.servers[server].last
    }

    /// Returns a transaction that only one server, other than `server`, has delivered.
    pub(crate) fn delivered_only_by_another(&self, server: usize) -> Option<Zxid> {
        let others = self.servers.iter().enumerate().filter(|(other, _)| *other != server);
        others.filter(|_| self.diverged).find_map(|(_, other)| other.alone)
    }

    /// Records that a server delivers `zxid`. Call before `history` is updated.
    pub(crate) fn on_apply(&mut self, server: usize, zxid: Zxid, history: &ZkHistory) -> Delivery {
        let state = &mut self.servers[server];
        let prev = std::mem::replace(&mut state.last, zxid);
        // A leader's zxids are consecutive, so nothing was skipped.
        if !self.diverged && zxid.counter() > 1 && prev.next() == zxid {
            return Delivery { zxid, prev, known: false, lacks: None, alone: None };
        }
        let (before, known) = history.place(zxid);
        if prev < before {
            state.lacks = Some(before);
        } else if before < prev && prev < zxid {
            state.alone = Some(prev);
        }
        let Server { lacks, alone, .. } = *state;
        self.diverged |= lacks.is_some() || alone.is_some();
        Delivery { zxid, prev, known, lacks, alone }
    }

    /// Records that a server's tree was replaced by one that ends at `zxid`.
    pub(crate) fn on_reset(&mut self, server: usize, zxid: Zxid) {
        self.servers[server] = Server { last: zxid, ..Server::default() };
    }
}
