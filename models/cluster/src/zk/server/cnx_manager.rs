//! `QuorumCnxManager`: one connection per pair of servers for the life of the processes, whatever their roles.

use faultline_types::chunked_map::ChunkedMap;
use faultline_types::id::{Address, ConnId, Sid, TimerId};
use faultline_types::time::Span;

use super::ZkServerTimer;
use super::election::Notification;
use crate::messages::{Ctx, Message, Timer, ZK_ELECTION_PORT};

faultline_types::numbered! {
    /// A packet on the election port.
    #[derive(Clone, Debug, PartialEq, Eq)]
    pub enum ElectionPacket {
        /// The first message from the connecting server.
        Greeting {
            /// Its server id.
            sid: Sid,
        } = 0,
        /// A vote.
        Notification(Notification) = 1,
    }
}

impl ElectionPacket {
    /// Returns the size on the wire in bytes.
    pub fn wire_size(&self) -> u32 {
        match self {
            Self::Greeting { .. } => 40,
            // `buildMsg`: 52 bytes and the text of the configuration.
            Self::Notification(_) => 200,
        }
    }
}

#[derive(Clone, Debug, Default, Hash)]
struct Peer {
    /// The send queue, which holds one message; a newer message replaces an older one. It is used only while the peer
    /// has no sender thread, because that thread passes every message to the kernel immediately.
    queue: Option<Notification>,
    /// `queueSendMap` has an entry.
    known: bool,
    last_sent: Option<Notification>,
    /// The connection of the sender and receiver threads.
    worker: Option<ConnId>,
    dialling: Option<(ConnId, TimerId)>,
}

/// The election connections and send queues of one server.
#[derive(Clone, Debug, Default, Hash)]
pub(super) struct CnxManager {
    peers: ChunkedMap<Sid, Peer>,
    /// Accepted connections whose peer has not identified itself yet.
    unidentified: ChunkedMap<ConnId, TimerId>,
    by_conn: ChunkedMap<ConnId, Sid>,
}

/// This server's id, the ensemble, and the connection timeouts.
#[derive(Clone, Copy)]
pub(super) struct Members<'a> {
    pub(super) me: Sid,
    pub(super) ensemble: &'a super::Ensemble,
    pub(super) cnx_timeout: Span,
    pub(super) greeting_timeout: Span,
}

impl CnxManager {
    /// `toSend`, for servers other than this one.
    pub(super) fn send(&mut self, ctx: &mut Ctx<'_>, members: Members<'_>, to: Sid, notification: Notification) {
        let peer = self.peers.entry(to).or_default();
        peer.known = true;
        if let Some(conn) = peer.worker {
            peer.last_sent = Some(notification);
            ctx.send(conn, Message::Election(ElectionPacket::Notification(notification)));
        } else {
            peer.queue = Some(notification);
            self.connect_one(ctx, members, to);
        }
    }

    /// `haveDelivered`: returns whether the send queue of any peer is empty, which means that its last message was
    /// sent. Only then is a resend useful.
    pub(super) fn have_delivered(&self) -> bool {
        self.peers.values().any(|peer| peer.known && peer.queue.is_none())
    }

    pub(super) fn connect_all(&mut self, ctx: &mut Ctx<'_>, members: Members<'_>) {
        let known: Vec<Sid> = self.peers.iter().filter(|(_, peer)| peer.known).map(|(sid, _)| *sid).collect();
        for sid in known {
            self.connect_one(ctx, members, sid);
        }
    }

    fn connect_one(&mut self, ctx: &mut Ctx<'_>, members: Members<'_>, to: Sid) {
        // "Invalid server id": cannot connect to a server that is not in the configuration.
        let Some(&process) = members.ensemble.get(&to) else { return };
        let peer = self.peers.entry(to).or_default();
        if peer.worker.is_some() || peer.dialling.is_some() {
            return;
        }
        let conn = ctx.connect(Address { process, port: ZK_ELECTION_PORT });
        let timer = ctx.set_timer(members.cnx_timeout, Timer::ZkServer(ZkServerTimer::Dial(conn)));
        peer.dialling = Some((conn, timer));
        self.by_conn.insert(conn, to);
    }

    pub(super) fn owns(&self, conn: ConnId) -> bool {
        self.by_conn.contains_key(&conn) || self.unidentified.contains_key(&conn)
    }

    pub(super) fn accepted(&mut self, ctx: &mut Ctx<'_>, members: Members<'_>, conn: ConnId) {
        let timer = ctx.set_timer(members.greeting_timeout, Timer::ZkServer(ZkServerTimer::Dial(conn)));
        self.unidentified.insert(conn, timer);
    }

    /// Greets the peer on a new outbound connection. Only the connection opened by the higher server id is kept.
    pub(super) fn opened(&mut self, ctx: &mut Ctx<'_>, members: Members<'_>, conn: ConnId) {
        let Some(sid) = self.by_conn.get(&conn).copied() else { return };
        self.stop_dialling(ctx, sid, conn);
        ctx.send(conn, Message::Election(ElectionPacket::Greeting { sid: members.me }));
        if members.me < sid {
            self.by_conn.remove(&conn);
            ctx.close(conn);
        } else {
            self.start_worker(ctx, sid, conn);
        }
    }

    /// Handles the greeting on an accepted connection (`handleConnection`).
    pub(super) fn on_greeting(&mut self, ctx: &mut Ctx<'_>, members: Members<'_>, conn: ConnId, sid: Sid) {
        let Some(timer) = self.unidentified.remove(&conn) else { return };
        ctx.cancel(timer);
        if sid < members.me {
            if let Some(old) = self.peers.entry(sid).or_default().worker.take() {
                self.by_conn.remove(&old);
                ctx.close(old);
            }
            ctx.close(conn);
            self.connect_one(ctx, members, sid);
        } else if sid == members.me {
            ctx.close(conn);
        } else {
            self.by_conn.insert(conn, sid);
            self.start_worker(ctx, sid, conn);
        }
    }

    /// Returns the peer of an established connection.
    pub(super) fn sender(&self, conn: ConnId) -> Option<Sid> {
        let sid = *self.by_conn.get(&conn)?;
        (self.peers.get(&sid)?.worker == Some(conn)).then_some(sid)
    }

    pub(super) fn closed(&mut self, ctx: &mut Ctx<'_>, conn: ConnId) {
        if let Some(timer) = self.unidentified.remove(&conn) {
            ctx.cancel(timer);
        }
        if let Some(sid) = self.by_conn.remove(&conn) {
            self.stop_dialling(ctx, sid, conn);
            if let Some(peer) = self.peers.get_mut(&sid)
                && peer.worker == Some(conn)
            {
                peer.worker = None;
            }
        }
    }

    /// Handles `cnxTimeout` on an outbound connection, or the read timeout of an inbound one that sent no greeting.
    pub(super) fn timed_out(&mut self, ctx: &mut Ctx<'_>, conn: ConnId) {
        ctx.close(conn);
        self.closed(ctx, conn);
    }

    fn stop_dialling(&mut self, ctx: &mut Ctx<'_>, sid: Sid, conn: ConnId) {
        if let Some(peer) = self.peers.get_mut(&sid)
            && let Some((dialled, timer)) = peer.dialling
            && dialled == conn
        {
            ctx.cancel(timer);
            peer.dialling = None;
        }
    }

    /// `SendWorker.run`: with nothing queued it repeats the last message ever sent to that peer.
    fn start_worker(&mut self, ctx: &mut Ctx<'_>, sid: Sid, conn: ConnId) {
        let peer = self.peers.entry(sid).or_default();
        if let Some(old) = peer.worker.replace(conn) {
            self.by_conn.remove(&old);
            ctx.close(old);
        }
        if let Some(notification) = peer.queue.take().or(peer.last_sent) {
            peer.last_sent = Some(notification);
            ctx.send(conn, Message::Election(ElectionPacket::Notification(notification)));
        }
    }
}
