//! The sending side of TCP streams: segments, the retransmission timer and connection teardown.
//!
//! The following Linux behaviour is modelled:
//!
//! - There is one timer per direction, armed only while data is unacknowledged.
//! - When it expires, the oldest segment is resent, with any following ones that fit in its packet. Nothing new is sent
//!   until that is acknowledged; then the rest is resent.
//! - Holes revealed by later segments are filled after about a round trip (RACK), without waiting for the timer.
//! - The last segment is resent once, shortly after it was sent (tail loss probe). The first timeout counts from that
//!   probe.
//! - Timers fire on the ticks of the timer wheel.
//! - The congestion window and the socket buffers bound the data in flight (`net::flight`).

use faultline_types::id::{ConnId, ProcessId};
use faultline_types::process::{CloseReason, Input, Payload, Process};
use faultline_types::time::{Instant, Span};

use super::Simulation;
use super::event::{AckInfo, Event, Packet};
use super::slot::{Host, RunState};
use crate::net::connection::{Ack, Body, ConnRef, Connection, EndState, Receipt, Side};
use crate::net::flight::packets;
use crate::net::rule::{FULL_PACKET, Header};
use crate::net::tcp::{Stamp, wheel};
use crate::net::{LOST, SenderFeedback};

pub(super) const IP_UDP_HEADERS: u32 = 28;
/// Size of the IP and TCP headers in bytes, including the timestamp option.
pub(super) const IP_TCP_HEADERS: u32 = 52;

/// Reason why data has not been sent yet.
#[derive(Clone, Copy, PartialEq, Eq)]
enum Unsent {
    /// The process has just written it. Each write is sent in its own packet (`TCP_NODELAY`).
    JustWritten,
    /// The data has waited for an ACK, and is coalesced into full packets.
    Queued,
}

/// The outcome of random loss for a segment.
#[derive(Clone, Copy, PartialEq, Eq)]
enum Fate {
    /// The network decides, as for a single packet.
    Open,
    Spared,
    Lost,
}

impl<P: Process> Simulation<P> {
    pub(super) fn connection(&mut self, conn: ConnRef) -> Option<&mut Connection<P::Message>> {
        self.conns.get_mut(conn.index as usize).filter(|known| known.generation == conn.generation)
    }

    pub(super) fn conn_ref(&self, index: usize) -> ConnRef {
        ConnRef { index: index as u32, generation: self.conns[index].generation }
    }

    /// Handles a process's write to a connection.
    #[inline(never)]
    pub(super) fn send(&mut self, me: ProcessId, id: ConnId, message: P::Message) {
        let slot = self.slot(me);
        let (host, Some(open)) = (slot.host, slot.conn(id)) else { return };
        let now = self.now;
        let Self { conns, hosts, .. } = self;
        let conn = &mut conns[open.conn.index as usize];
        let side = usize::from(open.side);
        if conn.generation != open.conn.generation || conn.ends[side].state != EndState::Established {
            return;
        }
        let half = &mut conn.halves[side];
        let tcp = &hosts[usize::from(host.0)].tcp;
        half.absorb(now, tcp);
        half.writes(now, tcp);
        let bytes = message.wire_size();
        let ahead = message.written_ahead();
        if ahead > 0 {
            half.append(Body::Ahead, ahead);
        }
        let is_next = !half.needs_acks() && half.admits(bytes);
        half.append(Body::Message(message), bytes - ahead);
        if !is_next {
            return self.flush(open.conn, open.side, Unsent::JustWritten);
        }
        // Almost every write takes this path, which is `flush` for a single segment.
        let sequence = half.next;
        half.on_new_data_sent(now, tcp);
        half.next += 1;
        self.transmit_inline(open.conn, open.side, sequence, 0, Fate::Open);
    }

    /// Resends lost data and sends new data, as far as the window allows.
    fn flush(&mut self, conn: ConnRef, side: Side, unsent: Unsent) {
        loop {
            let half = &mut self.conns[conn.index as usize].halves[usize::from(side)];
            if half.is_held() || !half.needs_acks() {
                return;
            }
            match half.first_lost() {
                Some(sequence) if half.has_room() => self.retransmit(conn, side, sequence),
                None if half.next == half.end() => return,
                None if half.next_burst() > 0 => self.send_burst(conn, side, unsent),
                _ => {
                    half.note_backlog(self.now);
                    return self.await_acks(conn, side);
                }
            }
        }
    }

    /// Sends the next segment, up to the end of the window or its first lost packet.
    fn send_burst(&mut self, conn: ConnRef, side: Side, unsent: Unsent) {
        let known = &self.conns[conn.index as usize];
        let half = &known.halves[usize::from(side)];
        let (path, packet) = (known.path(side), known.header(side, FULL_PACKET, false));
        let mut count = half.next_burst();
        // A burst is acknowledged as a whole, so a slow link would fall idle after each one of the window's size.
        if count > 1 && self.network.bandwidth(path, &packet).is_some() {
            count = count.min(half.min_burst() + 1);
        }
        if count == 1 {
            return self.send_next(conn, side, 1, unsent, Fate::Open);
        }
        let survivors = self.network.survivors(self.now, path, &packet, count);
        if survivors > 0 {
            self.send_next(conn, side, survivors, unsent, Fate::Spared);
        }
        if survivors < count {
            self.send_next(conn, side, 1, unsent, Fate::Lost);
        }
    }

    /// Sends `count` packets of the next segment.
    fn send_next(&mut self, conn: ConnRef, side: Side, count: u32, unsent: Unsent, fate: Fate) {
        let Connection { ends, halves, .. } = &mut self.conns[conn.index as usize];
        let half = &mut halves[usize::from(side)];
        let sequence = half.next;
        half.split_next(count);
        half.on_new_data_sent(self.now, &self.hosts[usize::from(ends[usize::from(side)].host.0)].tcp);
        let more = if unsent == Unsent::Queued { half.fill_next_packet() } else { 0 };
        half.next += 1 + u32::from(more);
        self.transmit(conn, side, sequence, more, fate);
        let half = &mut self.conns[conn.index as usize].halves[usize::from(side)];
        half.probe_from = half.segment(sequence).sent_at;
    }

    /// Turns the ACKs in flight into events, because the sender needs one to continue.
    fn await_acks(&mut self, conn: ConnRef, side: Side) {
        for Ack { arrives, ack, .. } in self.conns[conn.index as usize].halves[usize::from(side)].acks.drain(..) {
            let packet = Packet::Ack { ack, info: AckInfo::Nothing };
            self.queue.push(arrives.max(self.now), Event::Packet { conn, side: 1 - side, packet });
        }
    }

    /// Sends a segment in one packet with the segments that follow it; `more` is their number.
    fn transmit(&mut self, conn: ConnRef, side: Side, sequence: u32, more: u16, fate: Fate) {
        self.transmit_inline(conn, side, sequence, more, fate);
    }

    /// [`Self::transmit`] for a call site where `more` and `fate` are constants.
    #[inline(always)]
    fn transmit_inline(&mut self, conn: ConnRef, side: Side, sequence: u32, more: u16, fate: Fate) {
        let now = self.now;
        let known = &mut self.conns[conn.index as usize];
        let path = known.path(side);
        let tcp = &self.hosts[usize::from(path.from.0)].tcp;
        let back = &mut known.halves[usize::from(1 - side)];
        back.answered(now, tcp);
        let ack = back.receipt();
        let data = known.halves[usize::from(side)].launch(now, sequence, more);
        let bytes = data + packets(data) * IP_TCP_HEADERS;
        let header = || Header { is_spared: fate == Fate::Spared, ..known.header(side, bytes, false) };
        // The ACK of each packet of a burst restarts the timer, so the timeout counts from the last.
        let bandwidth = if bytes > FULL_PACKET { self.network.bandwidth(path, &header()) } else { None };
        let spread = |(rate, _)| Span::from_secs(1).scaled(u64::from(bytes - FULL_PACKET), rate);
        let last_leaves = now + bandwidth.map_or(Span::ZERO, spread);
        let delivery = if fate == Fate::Lost { LOST } else { self.network.transit(now, path, bytes, header) };
        let half = &mut known.halves[usize::from(side)];
        for behind in 0..u32::from(more) + 1 {
            let segment = half.segment(sequence + behind);
            segment.sent_at = last_leaves;
            segment.was_dropped |= delivery.at.is_none();
        }
        if half.deadline == Instant::MAX {
            half.deadline = last_leaves + half.rtt.timeout(tcp);
        }
        let Some(at) = delivery.at else {
            self.counts.lost += 1;
            self.send_feedback(conn, side, delivery.feedback, false);
            return self.arm_retransmit_timer(conn, side);
        };
        let at = half.arrival(at, delivery.ordered);
        let late = at > half.deadline;
        let packet = Packet::Data { sequence, more, ack, stamp: Stamp::of(now) };
        self.queue.push(at, Event::Packet { conn, side, packet });
        if late {
            self.arm_retransmit_timer(conn, side);
        }
    }

    /// Retransmits a segment, with the following segments that fit in its packet.
    fn retransmit(&mut self, conn: ConnRef, side: Side, sequence: u32) {
        self.counts.retransmissions += 1;
        let half = &mut self.conns[conn.index as usize].halves[usize::from(side)];
        let more = half.collapsible(sequence);
        for sequence in sequence..=sequence + u32::from(more) {
            half.segment(sequence).retransmitted = true;
        }
        self.transmit(conn, side, sequence, more, Fate::Open);
    }

    /// Arms the retransmission timer, because some data will not be acknowledged in time.
    pub(super) fn arm_retransmit_timer(&mut self, conn: ConnRef, side: Side) {
        let Some(known) = self.conns.get_mut(conn.index as usize).filter(|c| c.generation == conn.generation) else {
            return;
        };
        let Host { tcp, clock, .. } = &self.hosts[usize::from(known.ends[usize::from(side)].host.0)];
        let half = &mut known.halves[usize::from(side)];
        if half.deadline == Instant::MAX {
            return;
        }
        let due = half.due(tcp);
        match half.timer {
            // Keep the timer. It may fire late because of its timer wheel bucket, but resetting it would not make it
            // earlier.
            Some((_, set_for, _)) if set_for <= due => return,
            Some((.., ticket)) => {
                self.queue.cancel(ticket);
            }
            None => {}
        }
        let at = self.now + clock.true_span(wheel(clock.monotonic(self.now), due.since(self.now)));
        half.timer = Some((at, due, self.queue.push(at, Event::Retransmit { conn, side })));
    }

    /// Handles the retransmission timer.
    #[inline(never)]
    pub(super) fn on_retransmit(&mut self, conn: ConnRef, side: Side) {
        let now = self.now;
        let Some(known) = self.connection(conn) else { return };
        let end = &known.ends[usize::from(side)];
        let (state, host) = (end.state, end.host);
        known.halves[usize::from(side)].timer = None;
        match state {
            EndState::Unborn | EndState::Gone => return,
            EndState::SynSent | EndState::SynReceived => return self.retry_handshake(conn, side),
            EndState::Established | EndState::Orphaned => {}
        }
        let tcp = self.hosts[usize::from(host.0)].tcp;
        let half = &mut self.conns[conn.index as usize].halves[usize::from(side)];
        half.absorb(now, &tcp);
        if !half.is_outstanding() {
            return self.after_ack(conn, side, false);
        }
        if now < half.due(&tcp) {
            return self.arm_retransmit_timer(conn, side);
        }
        let limit = if state == EndState::Orphaned { tcp.orphan_retries } else { tcp.retries2 };
        if half.may_probe() {
            return self.probe(conn, side);
        }
        if half.retries > 0 && now - half.retransmits_since >= tcp.give_up_time(limit) {
            return self.end_connection(conn, side, CloseReason::TimedOut);
        }
        half.back_off(now, &tcp);
        let head = half.una;
        self.fingerprint.fold(now.as_ns());
        self.fingerprint.fold(u64::from(conn.index) << 32 | u64::from(side) << 24 | 9);
        self.await_acks(conn, side);
        self.retransmit(conn, side, head);
        self.arm_retransmit_timer(conn, side);
    }

    /// Resends the last in-flight segment without backing off (`tcp_send_loss_probe`).
    fn probe(&mut self, conn: ConnRef, side: Side) {
        let tcp = self.hosts[usize::from(self.conns[conn.index as usize].ends[usize::from(side)].host.0)].tcp;
        let half = &mut self.conns[conn.index as usize].halves[usize::from(side)];
        half.probed = true;
        half.deadline = self.now + half.rtt.timeout(&tcp);
        let last = half.next - 1;
        self.fingerprint.fold(self.now.as_ns());
        self.fingerprint.fold(u64::from(conn.index) << 32 | u64::from(side) << 24 | 10);
        self.retransmit(conn, side, last);
        self.arm_retransmit_timer(conn, side);
    }

    /// Handles the ACK in a data packet that arrives at the established end `side`, which stays established.
    #[inline(always)]
    pub(super) fn on_piggybacked_ack(&mut self, conn: ConnRef, side: Side, ack: Receipt) {
        let known = &mut self.conns[conn.index as usize];
        let tcp = &self.hosts[usize::from(known.ends[usize::from(side)].host.0)].tcp;
        let half = &mut known.halves[usize::from(side)];
        half.absorb(self.now, tcp);
        let was_lost = half.backoff > 0;
        let progress = half.acknowledge(self.now, ack, tcp);
        // Usually there is nothing to resend, nothing queued and no timer to move.
        if progress && (was_lost || half.needs_acks() || half.timer.is_some()) {
            self.after_ack(conn, side, was_lost);
        }
    }

    /// Handles an ACK that arrives at the end `side`.
    pub(super) fn on_ack(&mut self, conn: ConnRef, side: Side, ack: Receipt, info: AckInfo) {
        let now = self.now;
        let Self { conns, hosts, .. } = self;
        let known = &mut conns[conn.index as usize];
        if known.generation != conn.generation {
            return;
        }
        let tcp = &hosts[usize::from(known.ends[usize::from(side)].host.0)].tcp;
        let half = &mut known.halves[usize::from(side)];
        half.absorb(now, tcp);
        let was_lost = half.backoff > 0;
        let progress = half.acknowledge(now, ack, tcp);
        if info == AckInfo::WindowClosed {
            // The peer answered the zero-window probe, so reset the count of unanswered retransmissions.
            half.blocked = true;
            half.retries = 0;
            return;
        }
        if info == AckInfo::WindowOpen {
            half.blocked = false;
            half.backoff = 0;
            half.retries = 0;
            half.give_up_flight();
            if half.is_outstanding() {
                half.deadline = now + half.rtt.timeout(tcp);
            }
        }
        if let AckInfo::Selective(sequence) = info
            && half.backoff == 0
        {
            // The first retransmission of a recovery needs no room in the window (fast retransmit).
            if let Some(first) = half.on_selective_ack(sequence).then(|| half.first_lost()).flatten() {
                half.deadline = now + half.rtt.timeout(tcp);
                self.retransmit(conn, side, first);
            }
            return self.after_ack(conn, side, was_lost);
        }
        if progress || info == AckInfo::WindowOpen {
            self.after_ack(conn, side, was_lost || info == AckInfo::WindowOpen);
        }
    }

    /// Continues after an ACK: resends lost segments, sends queued data, and releases a fully closed end.
    fn after_ack(&mut self, conn: ConnRef, side: Side, was_lost: bool) {
        let known = &mut self.conns[conn.index as usize];
        let half = &known.halves[usize::from(side)];
        if known.ends[usize::from(side)].state == EndState::Orphaned && half.una == half.end() {
            return self.forget_end(conn, side);
        }
        self.flush(conn, side, Unsent::Queued);
        let half = &self.conns[conn.index as usize].halves[usize::from(side)];
        // Re-arm the timer: the deadline has moved closer, and in-flight data may already be lost.
        if half.timer.is_some() || was_lost {
            self.arm_retransmit_timer(conn, side);
        }
    }

    /// Handles a process's request to close a connection.
    #[inline(never)]
    pub(super) fn close(&mut self, me: ProcessId, id: ConnId) {
        let slot = &mut self.slots[usize::from(me.0)];
        if let Some(open) = slot.conn(id) {
            slot.forget(id);
            self.close_end(open.conn, open.side);
        }
    }

    /// Closes an end that its process has released: sends FIN after the pending data, or RST if there is unread data.
    pub(super) fn close_end(&mut self, conn: ConnRef, side: Side) {
        let Some(known) = self.connection(conn) else { return };
        let unread = known.halves[usize::from(1 - side)].unread > 0;
        let end = &mut known.ends[usize::from(side)];
        match end.state {
            EndState::Established if unread => {
                self.send_reset(conn, side);
                self.forget_end(conn, side);
            }
            EndState::Established => {
                end.state = EndState::Orphaned;
                let half = &mut known.halves[usize::from(side)];
                if let Some(size) = end.buffers.send() {
                    half.drop_unbuffered(size);
                }
                half.append(Body::Fin, 0);
                self.flush(conn, side, Unsent::JustWritten);
            }
            EndState::SynSent => self.forget_end(conn, side),
            EndState::SynReceived | EndState::Unborn | EndState::Orphaned | EndState::Gone => {}
        }
    }

    /// Sends RST to the peer of the end `side`.
    pub(super) fn send_reset(&mut self, conn: ConnRef, side: Side) {
        if self.connection(conn).is_none() || !self.send_bare(conn, side, Packet::Reset) {
            self.arm_retransmit_timer(conn, 1 - side);
        }
    }

    /// Sends a packet without data. Returns whether it arrives.
    pub(super) fn send_bare(&mut self, conn: ConnRef, side: Side, packet: Packet) -> bool {
        let known = &mut self.conns[conn.index as usize];
        let opens = packet == Packet::Syn;
        let header = || known.header(side, IP_TCP_HEADERS, opens);
        let delivery = if known.misdirected {
            LOST
        } else {
            self.network.transit(self.now, known.path(side), IP_TCP_HEADERS, header)
        };
        let Some(at) = delivery.at else {
            self.counts.lost += 1;
            // An RST never triggers a response.
            if packet != Packet::Reset {
                self.send_feedback(conn, side, delivery.feedback, opens);
            }
            return false;
        };
        let at = known.halves[usize::from(side)].arrival(at, delivery.ordered);
        self.queue.push(at, Event::Packet { conn, side, packet });
        true
    }

    /// Notifies the end `side` immediately that its packet was blocked. A missing route is reported only for a
    /// connection attempt.
    pub(super) fn send_feedback(&mut self, conn: ConnRef, side: Side, feedback: SenderFeedback, opens: bool) {
        let packet = match feedback {
            SenderFeedback::Reset => Packet::Reset,
            SenderFeedback::NoRoute if opens => Packet::NoRoute,
            SenderFeedback::NoRoute | SenderFeedback::Nothing => return,
        };
        self.queue.push(self.now, Event::Packet { conn, side: 1 - side, packet });
    }

    /// Ends the connection at one end, and notifies its process.
    pub(super) fn end_connection(&mut self, conn: ConnRef, side: Side, reason: CloseReason) {
        let Some(known) = self.connection(conn) else { return };
        let end = known.ends[usize::from(side)].clone();
        let (process, id, incarnation) = (end.process, end.id, end.incarnation);
        let notify = matches!(end.state, EndState::Established | EndState::SynSent)
            && self.slot(process).incarnation == incarnation;
        self.forget_end(conn, side);
        if notify {
            self.deliver(process, Input::Closed { conn: id, reason });
        }
    }

    /// Drops one end's state. The connection's slot is freed once both ends are gone.
    pub(super) fn forget_end(&mut self, conn: ConnRef, side: Side) {
        let known = &mut self.conns[conn.index as usize];
        known.ends[usize::from(side)].state = EndState::Gone;
        let half = &mut known.halves[usize::from(side)];
        half.deadline = Instant::MAX;
        half.acks.clear();
        if let Some((.., ticket)) = half.timer.take() {
            self.queue.cancel(ticket);
        }
        if known.ends.iter().all(|end| matches!(end.state, EndState::Gone | EndState::Unborn)) {
            known.generation += 1;
            known.ends.iter_mut().for_each(|end| end.state = EndState::Gone);
            known.halves.iter_mut().for_each(|half| half.segments.clear());
            self.free_conns.push(conn.index);
        }
    }

    pub(super) fn is_paused_end(&self, conn: ConnRef, side: Side) -> bool {
        let end = &self.conns[conn.index as usize].ends[usize::from(side)];
        end.state == EndState::Established && self.slot(end.process).run == RunState::Paused
    }
}
