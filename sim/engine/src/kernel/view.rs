//! Read-only views of the kernel's state, for display.

use faultline_types::id::{ConnId, Port, ProcessId};
use faultline_types::process::Process;
use faultline_types::time::{Instant, Span};

use super::Simulation;
use crate::net::connection::EndState;

/// One direction of a connection with data in flight or waiting to be sent.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Unacknowledged {
    /// The sender.
    pub from: ProcessId,
    /// The receiver.
    pub to: ProcessId,
    /// Segments sent and not acknowledged.
    pub sent: u32,
    /// Segments that wait to be sent for the first time.
    pub waiting: u32,
    /// Time at which the oldest segment was last sent.
    pub since: Instant,
    /// Number of times that the retransmission timeout has doubled since the last progress.
    pub backoff: u32,
    /// Time of the next retransmission.
    pub retransmission: Instant,
    /// The smoothed round trip.
    pub round_trip: Span,
    /// The current retransmission timeout, including backoff.
    pub timeout: Span,
    /// The congestion window, in full packets.
    pub congestion_window: u32,
    /// Whether the other end has closed or died without this end knowing.
    pub is_half_open: bool,
}

impl<P: Process> Simulation<P> {
    /// Returns the bytes sent between sites, including headers and lost packets.
    pub fn bytes_between_sites(&self) -> u64 {
        self.network.between_sites()
    }

    /// Returns whether a process accepts connections on a port.
    pub fn is_listening(&self, process: ProcessId, port: Port) -> bool {
        self.slot(process).listening.contains(&port)
    }

    /// Returns the peer of the connection that `process` knows as `id`, or `None` once it is gone.
    pub fn peer(&self, process: ProcessId, id: ConnId) -> Option<ProcessId> {
        let open = self.slot(process).conn(id)?;
        let conn = &self.conns[open.conn.index as usize];
        (conn.generation == open.conn.generation).then(|| conn.ends[1 - usize::from(open.side)].process)
    }

    /// Returns all connection directions with unacknowledged data. Data is treated as acknowledged once its ACK has
    /// arrived, even if the sender has not processed the ACK yet.
    pub fn unacknowledged(&self) -> Vec<Unacknowledged> {
        let mut found = Vec::new();
        for conn in &self.conns {
            for side in [0, 1] {
                let half = &conn.halves[side];
                let end = &conn.ends[side];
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
