//! Pairs a program's sockets with the engine's connections.
//!
//! The engine carries whole messages. Flow control and half-close travel as packets of size 0, so they meet the same
//! faults as the TCP header fields that they stand for.

use std::collections::BTreeMap;

use faultline_cluster::messages::{Ctx, Message};
use faultline_types::guest::Packet;
use faultline_types::id::{ConnId, ProcessId};

use crate::link::SocketId;

/// The open connections of one unit.
#[derive(Clone, Debug, Default)]
pub(crate) struct Sockets {
    conns: BTreeMap<SocketId, (ProcessId, ConnId)>,
    ids: BTreeMap<(ProcessId, ConnId), SocketId>,
    accepted: u32,
}

impl Sockets {
    pub(crate) fn insert(&mut self, socket: SocketId, process: ProcessId, conn: ConnId) {
        self.conns.insert(socket, (process, conn));
        self.ids.insert((process, conn), socket);
    }

    /// Returns the socket of a new incoming connection.
    pub(crate) fn accept(&mut self, process: ProcessId, conn: ConnId) -> SocketId {
        let socket = self.accepted * 2 + 1;
        self.accepted += 1;
        self.insert(socket, process, conn);
        socket
    }

    pub(crate) fn find(&self, process: ProcessId, conn: ConnId) -> Option<SocketId> {
        self.ids.get(&(process, conn)).copied()
    }

    /// Returns the engine's process that has the socket, unless the connection is gone.
    pub(crate) fn owner(&self, socket: SocketId) -> Option<ProcessId> {
        self.conns.get(&socket).map(|(process, _)| *process)
    }

    /// Forgets a socket, and returns its connection unless that is gone.
    pub(crate) fn remove(&mut self, socket: SocketId) -> Option<ConnId> {
        let key = self.conns.remove(&socket)?;
        self.ids.remove(&key);
        Some(key.1)
    }

    /// Sends a packet, unless the connection is gone.
    pub(crate) fn send(&self, socket: SocketId, packet: Packet, ctx: &mut Ctx<'_>) {
        if let Some((_, conn)) = self.conns.get(&socket) {
            ctx.send(*conn, Message::Guest(packet));
        }
    }
}
