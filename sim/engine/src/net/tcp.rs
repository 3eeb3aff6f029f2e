//! A host's TCP settings, under their Linux names, and its round-trip time estimator.

use faultline_types::time::{Instant, Span};

/// A host's TCP retry settings. The defaults are those of Linux.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash)]
pub struct TcpConfig {
    /// `TCP_RTO_MIN`: minimum allowance for round-trip variation.
    pub rto_min: Span,
    /// `TCP_TIMEOUT_INIT`: the timeout for SYN, and before the first round-trip sample.
    pub rto_initial: Span,
    /// `TCP_RTO_MAX`: upper bound of the backoff.
    pub rto_max: Span,
    /// `net.ipv4.tcp_retries2`: an established connection is dropped after the time that this many retransmissions
    /// would take with an initial timeout of 200 ms (`TcpConfig::give_up_time`).
    pub retries2: u32,
    /// Effective value of `net.ipv4.tcp_orphan_retries`: like `retries2`, for a connection that its process has closed.
    pub orphan_retries: u32,
    /// `net.ipv4.tcp_syn_retries`.
    pub syn_retries: u32,
    /// `net.ipv4.tcp_syn_linear_timeouts`: number of SYN timeouts without exponential backoff (since Linux 6.5).
    pub syn_linear_timeouts: u32,
    /// `net.ipv4.tcp_synack_retries`.
    pub synack_retries: u32,
    /// Bytes buffered per connection for a process that does not read: the part of the 131,072 bytes of `tcp_rmem` that
    /// holds data. Also the per-process buffer limit for datagrams.
    pub receive_buffer: u32,
    /// `TCP_DELACK_MIN`: time for which the ACK of in-order data waits to be piggybacked, on an interactive connection.
    pub ack_delay: Span,
}

impl Default for TcpConfig {
    fn default() -> Self {
        Self {
            rto_min: Span::from_ms(200),
            rto_initial: Span::from_secs(1),
            rto_max: Span::from_secs(120),
            retries2: 15,
            orphan_retries: 8,
            syn_retries: 6,
            syn_linear_timeouts: 4,
            synack_retries: 5,
            receive_buffer: 65_536,
            ack_delay: Span::from_ms(40),
        }
    }
}

/// `TCP_RTO_MIN`, which no setting changes.
const TCP_RTO_MIN: Span = Span::from_ms(200);
/// `TCP_TIMEOUT_MIN_US`.
const TIMEOUT_MIN: Span = Span::from_ms(2);
/// A tick of the kernel: `CONFIG_HZ=250`, as distributions build it.
const JIFFY: Span = Span::from_ms(4);
/// Number of buckets per level of the timer wheel (`LVL_SIZE`), as a power of two.
const LEVEL_BITS: u32 = 6;
/// Factor by which each level is coarser than the level below (`LVL_CLK_SHIFT`), as a power of two.
const LEVEL_SHIFT: u32 = 3;
/// Levels of the wheel.
const LEVELS: u32 = 9;

/// The kernel's tick count at boot, which wraps at 32 bits five minutes later (`INITIAL_JIFFIES`).
const INITIAL_JIFFIES: u64 = (1 << 32) - Span::from_secs(300).as_ns() / JIFFY.as_ns();

/// Returns the actual duration of a kernel timer. `now` is the monotonic time at which it is set, and `after` is its
/// nominal duration. Linux rounds up to ticks, and puts distant timers in coarser buckets of its wheel, so they fire up
/// to an eighth late (`calc_wheel_index`, since 4.8). Buckets are aligned to the tick count since boot.
pub(crate) fn wheel(now: Instant, after: Span) -> Span {
    let tick = JIFFY.as_ns();
    let jiffies = after.as_ns().div_ceil(tick);
    let expires = INITIAL_JIFFIES + now.as_ns() / tick + jiffies;
    // A level holds timers up to 63 of its own buckets away.
    let fits = |level: &u32| jiffies < 63 << (LEVEL_SHIFT * level) || *level + 1 == LEVELS;
    let level = (0..LEVELS).find(fits).unwrap_or(LEVELS - 1);
    let shift = LEVEL_SHIFT * level;
    assert!(shift < u64::BITS - LEVEL_BITS, "nine levels fit in a word");
    let fires = ((expires + (1 << shift)) >> shift) << shift;
    Span::from_ns((fires - INITIAL_JIFFIES) * tick - now.as_ns())
}

/// A TCP timestamp in whole milliseconds (RFC 7323). It wraps after 49 days.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub(crate) struct Stamp(u32);

impl Stamp {
    pub(crate) fn of(at: Instant) -> Self {
        Self((at.as_ns() / Span::from_ms(1).as_ns()) as u32)
    }

    /// Returns the timestamp's age, at least 1 ms (`tcp_rtt_tsopt_us`).
    pub(crate) fn age(self, now: Instant) -> Span {
        Span::from_ms(Self::of(now).0.wrapping_sub(self.0).max(1).into())
    }
}

impl TcpConfig {
    /// Returns `base` doubled `backoff` times, capped at [`TcpConfig::rto_max`].
    pub(crate) fn backed_off(&self, base: Span, backoff: u32) -> Span {
        (base * (1 << backoff.min(32))).min(self.rto_max)
    }

    /// Returns the time from the first retransmission until a connection is dropped (`tcp_model_timeout`): the duration
    /// of `retries` retransmissions starting at 200 ms, regardless of the actual timeout.
    pub(crate) fn give_up_time(&self, retries: u32) -> Span {
        let doublings = (self.rto_max.as_ns() / TCP_RTO_MIN.as_ns()).max(1).ilog2();
        let doubled = TCP_RTO_MIN * ((2u64 << retries.min(doublings)) - 1);
        doubled + self.rto_max * u64::from(retries.saturating_sub(doublings))
    }

    /// Rounds a span up to whole ticks, as the kernel stores it.
    fn in_ticks(span: Span) -> Span {
        Span::from_ns(span.as_ns().div_ceil(JIFFY.as_ns()) * JIFFY.as_ns())
    }
}

/// The round-trip estimator of Linux (`tcp_rtt_estimator`). It follows RFC 6298, except that the variation is at least
/// `rto_min`, grows immediately, and shrinks only once per round trip.
#[derive(Clone, Debug, Default)]
pub(crate) struct RttEstimator {
    /// Eight times the smoothed round trip; 0 before the first measurement. This and the following values are in
    /// nanoseconds.
    srtt8: u64,
    /// Four times the mean deviation.
    deviation4: u64,
    /// Its maximum in this round trip.
    deviation4_max: u64,
    /// Four times the variation used for the timeout.
    variation4: u64,
    /// End of the round trip that `deviation4_max` covers.
    round_ends: Instant,
    /// The minimum sample; 0 before the first.
    min_rtt: u64,
    /// The resulting timeout in whole ticks, cached because it is read more often than it changes.
    timeout: Span,
}

impl RttEstimator {
    pub(crate) fn sample(&mut self, now: Instant, rtt: Span, rto_min: Span) {
        self.estimate(now, rtt, rto_min);
        self.timeout = TcpConfig::in_ticks(Span::from_ns((self.srtt8 >> 3) + self.variation4));
    }

    fn estimate(&mut self, now: Instant, rtt: Span, rto_min: Span) {
        let rtt_ns = rtt.as_ns().max(1);
        let floor = rto_min.as_ns();
        self.min_rtt = if self.min_rtt == 0 { rtt_ns } else { self.min_rtt.min(rtt_ns) };
        if self.srtt8 == 0 {
            self.srtt8 = rtt_ns << 3;
            self.deviation4 = rtt_ns << 1;
            self.variation4 = self.deviation4.max(floor);
            self.deviation4_max = self.variation4;
            self.round_ends = now + rtt;
            return;
        }
        let srtt = self.srtt8 >> 3;
        self.srtt8 = self.srtt8 - srtt + rtt_ns;
        let error = rtt_ns.abs_diff(srtt);
        let mean = self.deviation4 >> 2;
        if error >= mean {
            // A sudden drop in the RTT must not look like variation, so it has only an eighth of the weight.
            let more = error - mean;
            self.deviation4 += if rtt_ns < srtt { more >> 3 } else { more };
        } else {
            self.deviation4 -= mean - error;
        }
        self.deviation4_max = self.deviation4_max.max(self.deviation4);
        self.variation4 = self.variation4.max(self.deviation4_max);
        if now > self.round_ends {
            self.variation4 -= (self.variation4 - self.deviation4_max.min(self.variation4)) >> 2;
            self.deviation4_max = floor;
            self.round_ends = now + Span::from_ns(self.srtt8 >> 3);
        }
    }

    /// Returns the minimum round trip measured (`tcp_min_rtt`), which excludes ACK delays. Zero before the first
    /// sample.
    pub(crate) fn min_rtt(&self) -> Span {
        Span::from_ns(self.min_rtt)
    }

    /// The smoothed round trip (`srtt`). Zero before the first measurement.
    pub(crate) fn smoothed(&self) -> Span {
        Span::from_ns(self.srtt8 >> 3)
    }

    /// The retransmission timeout before any doubling.
    pub(crate) fn timeout(&self, tcp: &TcpConfig) -> Span {
        if self.srtt8 == 0 { tcp.rto_initial } else { self.timeout.min(tcp.rto_max) }
    }

    /// Returns the delay of a tail loss probe after the last segment (`tcp_schedule_loss_probe`): two round trips, plus
    /// an allowance for a delayed ACK if only one segment is in flight.
    pub(crate) fn probe_timeout(&self, tcp: &TcpConfig, in_flight: u32) -> Span {
        if self.srtt8 == 0 {
            return tcp.rto_initial;
        }
        Span::from_ns(self.srtt8 >> 2) + if in_flight == 1 { tcp.rto_min } else { TIMEOUT_MIN }
    }

    /// Returns the time for which a hole may be mere reordering: a quarter of the round trip (`tcp_rack_reo_wnd`).
    pub(crate) fn reordering_window(&self) -> Span {
        Span::from_ns(self.srtt8 >> 5)
    }
}

#[test]
fn the_timeout_is_the_round_trip_plus_at_least_200_ms() {
    let tcp = TcpConfig::default();
    let check = |rtts_ms: &[u64], expected_ms: std::ops::RangeInclusive<u64>| {
        let mut rtt = RttEstimator::default();
        let mut now = Instant::ZERO;
        for ms in rtts_ms {
            now += Span::from_ms(*ms + 100);
            rtt.sample(now, Span::from_ms(*ms), tcp.rto_min);
        }
        let timeout = rtt.timeout(&tcp).as_ms();
        assert!(expected_ms.contains(&timeout), "{rtts_ms:?}: {timeout} ms");
    };
    check(&[], 1_000..=1_000);
    // In whole ticks of 4 ms.
    check(&[0], 204..=204);
    check(&[80; 30], 280..=280);
    check(&[200], 600..=600);
    check(&[200; 40], 400..=404);
    check(&[10, 10, 10, 400], 400..=464);
    assert_eq!(tcp.backed_off(Span::from_ms(210), 9), Span::from_ms(107_520));
    assert_eq!(tcp.backed_off(Span::from_ms(210), 10), Span::from_secs(120));
}

#[test]
fn a_connection_times_out_as_linux_documents() {
    let tcp = TcpConfig::default();
    assert_eq!(tcp.give_up_time(15), Span::from_ms(924_600));
    assert_eq!(tcp.give_up_time(3), Span::from_ms(3_000));
    assert_eq!(TcpConfig { rto_max: Span::from_secs(1), ..tcp }.give_up_time(15), Span::from_ms(14_400));
    assert_eq!(TcpConfig { rto_max: Span::from_ms(100), ..tcp }.give_up_time(0), Span::from_ms(200));
}

#[test]
fn a_timer_is_late_by_at_most_a_bucket_of_its_level() {
    let check = |after_ms: u64, bucket_ms: u64| {
        for now in [0, 1_000_000, 3_999_999, 123_456_789_000] {
            let after = Span::from_ms(after_ms);
            let takes = wheel(Instant::from_ns(now), after);
            assert!(takes > after, "{after_ms} ms after {now} ns: fires after {takes}");
            assert!(takes - after <= Span::from_ms(bucket_ms + 4), "{after_ms} ms after {now} ns: {takes} late");
            // The tick count wraps five minutes after boot, so the buckets of every level are aligned to that time.
            let before_wrap = 300_000_000_000 % (bucket_ms * 1_000_000);
            let fires = now + takes.as_ns() + bucket_ms * 1_000_000 - before_wrap;
            assert!(fires.is_multiple_of(bucket_ms * 1_000_000), "on the grid of its level");
        }
    };
    // The lowest level spans 63 ticks, and each further level eight times as many.
    check(204, 4);
    check(248, 4);
    check(252, 32);
    check(2_012, 32);
    check(2_016, 256);
    check(16_124, 256);
    check(16_128, 2_048);
    check(120_000, 2_048);
}
