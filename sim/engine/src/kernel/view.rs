//! What can be seen of the kernel's own state from outside, for people.

use faultline_types::id::{ConnId, ProcessId};
use faultline_types::process::Process;
use faultline_types::time::{Instant, Span};

use super::Simulation;
use crate::net::connection::EndState;

/// One direction of a connection on which something is on its way or waits to be sent.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Unacknowledged {
    /// Who sent it.
    pub from: ProcessId,
    /// To whom.
    pub to: ProcessId,
    /// Segments sent and not acknowledged.
    pub sent: u32,
    /// Segments that wait to be sent for the first time.
    pub waiting: u32,
    /// When the oldest of them was sent last.
    pub since: Instant,
    /// How often the retransmission timeout has been doubled since the last progress.
    pub backoff: u32,
    /// When the oldest is sent again.
    pub retransmission: Instant,
    /// The smoothed round trip.
    pub round_trip: Span,
    /// The retransmission timeout as it is now, doubled as often as that happened.
    pub timeout: Span,
    /// The congestion window, in full packets.
    pub congestion_window: u32,
    /// Whether the other end has closed the connection, or died, and this one does not know it yet.
    pub is_half_open: bool,
}

impl<P: Process> Simulation<P> {
    /// Bytes that hosts have sent to other sites, with all headers, lost packets included.
    pub fn bytes_between_sites(&self) -> u64 {
        self.network.between_sites()
    }

    /// Who is at the other end of a connection that `process` knows by this id; nothing once it is gone.
    pub fn peer(&self, process: ProcessId, id: ConnId) -> Option<ProcessId> {
        let open = self.slot(process).conn(id)?;
        let conn = &self.conns[open.conn.index as usize];
        (conn.generation == open.conn.generation).then(|| conn.ends[1 - usize::from(open.side)].process)
    }

    /// All directions of connections with unacknowledged data. ACKs that have arrived count, though the sender may not have
    /// looked at them yet.
    pub fn unacknowledged(&self) -> Vec<Unacknowledged> {
        let mut found = Vec::new();
        for conn in &self.conns {
            for side in [0, 1] {
                let (half, end) = (&conn.halves[side], &conn.ends[side]);
                let tcp = &self.hosts[usize::from(end.host.0)].tcp;
                if !matches!(end.state, EndState::Established | EndState::Orphaned) {
                    continue;
                }
                let arrived = half.acks.iter().filter(|ack| ack.arrives <= self.now).map(|ack| ack.ack.next);
                let una = arrived.fold(half.una, u32::max);
                if una >= half.end() {
                    continue;
                }
                let oldest = half.segments.get((una - half.una) as usize);
                found.push(Unacknowledged {
                    from: end.process,
                    to: conn.ends[1 - side].process,
                    sent: half.next.saturating_sub(una),
                    waiting: half.end() - half.next.max(una),
                    since: oldest.map_or(self.now, |segment| segment.sent_at),
                    backoff: half.backoff,
                    retransmission: half.deadline,
                    round_trip: half.rtt.smoothed(),
                    timeout: tcp.backed_off(half.rtt.timeout(tcp), half.backoff),
                    congestion_window: half.window.packets(),
                    is_half_open: matches!(conn.ends[1 - side].state, EndState::Orphaned | EndState::Gone),
                });
            }
        }
        found
    }
}
