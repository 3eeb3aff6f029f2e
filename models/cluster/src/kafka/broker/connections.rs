//! `SocketServer`: accepted connections. A connection is muted while one of its requests is being handled, so that
//! requests of a connection are handled and answered one after the other.

use std::collections::VecDeque;

use faultline_types::by_conn::ByConn;
use faultline_types::id::ConnId;

use crate::kafka::protocol::{Origin, Request};

#[derive(Clone, Debug, Default, Hash)]
struct Connection {
    /// The request being handled.
    busy: Option<u32>,
    waiting: VecDeque<(u32, Request)>,
}

/// All accepted connections.
#[derive(Clone, Debug, Default, Hash)]
pub(super) struct Connections(ByConn<Connection>);

impl Connections {
    pub(super) fn accept(&mut self, conn: ConnId) {
        self.0.insert(conn, Connection::default());
    }

    /// Removes the connection and drops its queued requests. Returns whether it existed.
    pub(super) fn remove(&mut self, conn: ConnId) -> bool {
        self.0.remove(conn).is_some()
    }

    /// Removes all connections and returns their ids, for the caller to close.
    pub(super) fn drain(&mut self) -> Vec<ConnId> {
        std::mem::take(&mut self.0).iter().map(|(conn, _)| conn).collect()
    }

    /// Returns the request if it can be handled now; queues it if the connection is muted.
    pub(super) fn arrived(&mut self, origin: Origin, request: Request) -> Option<Request> {
        let connection = self.0.get_mut(origin.conn)?;
        if connection.busy.is_some() {
            connection.waiting.push_back((origin.correlation, request));
            return None;
        }
        connection.busy = Some(origin.correlation);
        Some(request)
    }

    /// Completes a request (answered, or needing no response) and returns the connection's next request.
    pub(super) fn answered(&mut self, origin: Origin) -> Option<(Origin, Request)> {
        let connection = self.0.get_mut(origin.conn)?;
        if connection.busy != Some(origin.correlation) {
            return None;
        }
        let next = connection.waiting.pop_front();
        connection.busy = next.as_ref().map(|(correlation, _)| *correlation);
        next.map(|(correlation, request)| (Origin { conn: origin.conn, correlation }, request))
    }
}
