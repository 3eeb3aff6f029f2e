//! TCP slow start: the part of congestion control that delays sending.
//!
//! A connection starts with a window of ten packets (`TCP_INIT_CWND`), and a retransmission timeout reduces it to one
//! (`tcp_enter_loss`). After an idle period the window is halved once per elapsed timeout, down to ten
//! (`tcp_cwnd_restart`). It grows by the acknowledged data (`tcp_slow_start`) if it was at least half used
//! (`tcp_is_cwnd_limited`). A megabyte of log therefore takes six more round trips than a heartbeat, and after an
//! outage a queue drains in steps.
//!
//! The packets of one window leave together and are acknowledged together a round trip later, when the next ones leave.
//! Not modelled: `ssthresh` and congestion avoidance, which only loss triggers, and loss recovery without a timeout.

use faultline_types::time::{Instant, Span};

/// TCP payload of a 1,500-byte packet (`tcp_current_mss`, with timestamps).
pub(crate) const FULL_SEGMENT: u32 = 1_448;
/// `TCP_INIT_CWND`.
const INITIAL: u32 = 10 * FULL_SEGMENT;
/// Maximum send buffer size, which bounds the window (`net.ipv4.tcp_wmem[2]`).
const MAX_SEND_BUFFER: u32 = 4 << 20;

/// Congestion window for one direction of a connection. Linux measures it in packets, so a write that is sent
/// immediately is rounded up to whole segments. Queued writes are coalesced and use only their actual size.
#[derive(Clone, Debug)]
pub(crate) struct Window {
    size: u32,
    /// Bytes of the window in flight.
    used: u32,
    /// Departure time of the data in flight, which may be in the future.
    round: Instant,
}

impl Default for Window {
    fn default() -> Self {
        Self { size: INITIAL, used: 0, round: Instant::ZERO }
    }
}

impl Window {
    /// Returns the window size in full packets.
    pub(crate) fn packets(&self) -> u32 {
        self.size / FULL_SEGMENT
    }

    /// Returns when the last of `bytes` written at `now` leaves, given that ACKs return after `rtt`.
    pub(crate) fn departure(&mut self, now: Instant, bytes: u32, rtt: Span) -> Instant {
        if now >= self.round + rtt {
            self.on_all_acknowledged();
            self.round = now;
        }
        let waits = self.round > now;
        let packets = if waits { bytes } else { bytes.max(1).div_ceil(FULL_SEGMENT).saturating_mul(FULL_SEGMENT) };
        self.used = self.used.saturating_add(packets);
        while self.used > self.size {
            self.used -= self.size;
            self.round += rtt;
            self.size = self.size.saturating_mul(2).min(MAX_SEND_BUFFER);
        }
        self.round.max(now)
    }

    /// Records that all data in flight was acknowledged.
    fn on_all_acknowledged(&mut self) {
        let used = std::mem::take(&mut self.used);
        if used >= self.size / 2 {
            self.size = (self.size + used).min(MAX_SEND_BUFFER);
        }
    }

    /// Shrinks the window for a write after an idle period. `timeout` is the retransmission timeout.
    pub(crate) fn restart(&mut self, now: Instant, timeout: Span) {
        self.on_all_acknowledged();
        // Avoid the division if the window cannot shrink.
        if self.size <= INITIAL {
            return;
        }
        let halvings = now.since(self.round).as_ns() / timeout.as_ns().max(1);
        let halved = self.size >> halvings.min(31);
        self.size = halved.max(INITIAL);
    }

    /// Resets the window to one packet after a retransmission timeout, which restarts slow start.
    pub(crate) fn collapse(&mut self, now: Instant) {
        *self = Self { size: FULL_SEGMENT, used: 0, round: now };
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    const RTT: Span = Span::from_ms(30);
    const TIMEOUT: Span = Span::from_ms(230);

    fn at(ms: u64) -> Instant {
        Instant::ZERO + Span::from_ms(ms)
    }

    fn departure(window: &mut Window, ms: u64, packets: u32) -> u64 {
        (window.departure(at(ms), packets * FULL_SEGMENT, RTT) - Instant::ZERO).as_ms()
    }

    #[test]
    fn a_bulk_leaves_in_windows_that_double_each_round_trip() {
        let mut window = Window::default();
        assert_eq!(departure(&mut window, 1_000, 10), 1_000);
        // 20, 40 and 80 packets follow.
        assert_eq!(departure(&mut window, 1_000, 20), 1_030);
        assert_eq!(departure(&mut window, 1_000, 41), 1_090);
        assert_eq!(departure(&mut window, 1_000, 79), 1_090);
        assert_eq!(departure(&mut window, 1_000, 1), 1_120);
        assert_eq!(departure(&mut Window::default(), 1_000, 700), 1_180, "a megabyte");
    }

    #[test]
    fn small_packets_count_in_full_until_they_wait() {
        let mut window = Window::default();
        let mut small = |ms| (window.departure(at(ms), 100, RTT) - Instant::ZERO).as_ms();
        assert!((0..10).all(|_| small(1_000) == 1_000));
        // Queued writes are coalesced, so hundreds more fit into the 20 packets of the next round trip.
        assert!((0..270).all(|_| small(1_000) == 1_030));
    }

    #[test]
    fn a_window_grows_by_what_is_acknowledged_if_it_was_needed() {
        let mut window = Window::default();
        assert_eq!(departure(&mut window, 1_000, 4), 1_000);
        assert_eq!(departure(&mut window, 1_030, 11), 1_060, "four of ten do not open it");
        let mut window = Window::default();
        assert_eq!(departure(&mut window, 1_000, 5), 1_000);
        assert_eq!(departure(&mut window, 1_030, 15), 1_030, "five of ten do");
    }

    #[test]
    fn an_idle_connection_starts_slowly_again() {
        let mut window = Window::default();
        assert_eq!(departure(&mut window, 1_000, 150), 1_090);
        assert_eq!(departure(&mut window, 1_120, 100), 1_120);
        // The window has 260 packets. One idle timeout halves it.
        let mut idle = window.clone();
        idle.restart(at(1_120 + 231), TIMEOUT);
        assert_eq!(departure(&mut idle, 1_351, 131), 1_381);
        idle.restart(at(10_000), TIMEOUT);
        assert_eq!(departure(&mut idle, 10_000, 11), 10_030);
        // Data that was already queued does not trigger `restart()`, so the window keeps its size.
        assert_eq!(departure(&mut window, 10_000, 260), 10_000);
    }

    #[test]
    fn after_a_timeout_one_packet_is_the_beginning() {
        let mut window = Window::default();
        window.collapse(at(1_000));
        assert_eq!(departure(&mut window, 1_000, 1), 1_000);
        assert_eq!(departure(&mut window, 1_030, 2), 1_030);
        assert_eq!(departure(&mut window, 1_060, 5), 1_090);
        // A second timeout resets the window to one packet again.
        window.collapse(at(2_000));
        assert_eq!(departure(&mut window, 2_000, 2), 2_030);
    }
}
