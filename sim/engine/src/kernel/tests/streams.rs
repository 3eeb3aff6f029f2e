//! Connecting and closing.

use super::*;
use crate::net::rule::Effect as RuleEffect;

#[test]
fn a_connection_opens_talks_and_closes_at_latency() {
    let mut harness = Harness::new(2, Span::from_ms(10));
    harness.sim.process_mut(ProcessId(1)).echo = true;
    let conn = harness.dial(0, 1);
    harness.run_to(100);
    harness.send(0, conn, 1..4);
    harness.act(0, Effect::Close(conn));
    harness.run_to(1_000);
    assert_eq!(harness.when(0, Note::Opened(conn)), Some(10));
    assert_eq!(harness.when(1, Note::Accepted(ConnId(1))), Some(15));
    assert_eq!((harness.received(1), harness.when(1, Note::Received(3))), (vec![1, 2, 3], Some(105)));
    assert_eq!(
        harness.when(1, Note::Closed(CloseReason::Reset)),
        None,
        "everything sent was read before the answer's RST"
    );
    assert_eq!(harness.when(1, Note::Closed(CloseReason::Eof)), Some(105));
    assert_eq!(harness.received(0), Vec::<u32>::new(), "nothing is received on a closed connection");
    assert_eq!(harness.sim.free_conns.len(), 1);
}

/// On Linux 7.3, the last retransmission of such a socket was 53 s after the first attempt, and it was gone after 106 s.
#[test]
fn closing_a_socket_does_not_extend_its_retransmissions() {
    for (healed_after_s, received) in [(45, vec![0]), (80, Vec::new())] {
        let mut harness = Harness::new(2, Span::from_ms(1));
        let conn = harness.open(0, 1);
        let start = harness.sim.now().as_ms();
        let rule = harness.sim.add_rule(Rule::new(vec![HostId(0)], vec![HostId(1)], RuleEffect::Cut));
        harness.send(0, conn, 0..1);
        harness.run_to(start + 30_000);
        harness.act(0, Effect::Close(conn));
        harness.run_to(start + healed_after_s * 1_000);
        harness.sim.remove_rule(rule);
        harness.run_to(start + 400_000);
        assert_eq!(harness.received(1), received, "{healed_after_s} s");
    }
}

#[test]
fn a_healthy_stream_costs_one_event_a_message() {
    let mut harness = Harness::new(2, Span::from_ms(10));
    let conn = harness.open(0, 1);
    let before = harness.sim.events().queued;
    for n in 0..100 {
        harness.send(0, conn, n..n + 1);
        let now = harness.sim.now().as_ms();
        harness.run_to(now + 700);
    }
    assert_eq!(harness.sim.events().queued - before, 100);
}

#[test]
fn syn_is_retried_at_1_2_3_4_5_7_11_19_35_67_s_and_times_out_at_131() {
    let opened_after = |heal_ms| {
        let mut harness = Harness::new(2, Span::ZERO);
        let rule = harness.cut(0, 1);
        let conn = harness.dial(0, 1);
        harness.run_to(heal_ms);
        harness.sim.remove_rule(rule);
        harness.run_to(200_000);
        (harness.when(0, Note::Opened(conn)), harness.when(0, Note::Closed(CloseReason::TimedOut)))
    };
    // The timer wheel delays each retry slightly.
    let is_at = |at: Option<u64>, due: u64| at.is_some_and(|at| (due..=due + due / 16 + 40).contains(&at));
    for (heal_ms, due) in [(999, 1_000), (1_100, 2_000), (4_200, 5_000), (5_300, 7_000), (38_000, 67_000)] {
        let (opened, closed) = opened_after(heal_ms);
        assert!(is_at(opened, due) && closed.is_none(), "healed at {heal_ms}: {opened:?}, {closed:?}");
    }
    let (opened, closed) = opened_after(72_000);
    assert!(opened.is_none() && is_at(closed, 131_000), "{opened:?}, {closed:?}");
}

#[test]
fn refused_by_a_live_host_silence_from_a_dead_one() {
    let mut harness = Harness::new(2, Span::from_ms(10));
    harness.act(1, Effect::Unlisten(PORT));
    harness.dial(0, 1);
    harness.run_to(500);
    assert_eq!(harness.when(0, Note::Closed(CloseReason::Refused)), Some(10));

    let mut harness = Harness::new(2, Span::from_ms(10));
    harness.sim.crash_host(HostId(1), Loss::PageCache);
    let conn = harness.dial(0, 1);
    harness.run_to(2_500);
    harness.sim.boot_host(HostId(1));
    harness.run_to(10_000);
    let opened = harness.when(0, Note::Opened(conn)).expect("the SYN is repeated");
    assert!((3_010..3_110).contains(&opened) && harness.when(1, Note::Start) == Some(0), "{opened}");
}

#[test]
fn kill_is_seen_at_once_a_host_crash_when_the_host_is_back() {
    let mut harness = Harness::new(2, Span::from_ms(10));
    let conn = harness.open(0, 1);
    harness.sim.kill(ProcessId(1));
    harness.run_to(1_100);
    assert_eq!(harness.when(0, Note::Closed(CloseReason::Eof)), Some(1_005));
    harness.send(0, conn, 1..2);

    let mut harness = Harness::new(2, Span::from_ms(10));
    let conn = harness.open(0, 1);
    harness.sim.crash_host(HostId(1), Loss::PageCache);
    harness.send(0, conn, 1..2);
    harness.run_to(2_000);
    harness.sim.boot_host(HostId(1));
    harness.run_to(10_000);
    // Retransmissions follow after 215 ms times 1, 2, 4 and 8. The first one after the boot is answered by RST.
    let reset = harness.when(0, Note::Closed(CloseReason::Reset)).expect("the new kernel does not know it") - 1_000;
    assert!((1_700..1_900).contains(&reset), "{reset}");
    assert!(harness.received(1).is_empty());
}

#[test]
fn a_paused_process_reads_in_order_what_its_kernel_kept_and_the_rest_follows() {
    let mut harness = Harness::new(2, Span::from_ms(10));
    let conn = harness.open(0, 1);
    harness.sim.pause(ProcessId(1));
    harness.send(0, conn, 0..100);
    harness.run_to(30_000);
    assert!(harness.received(1).is_empty());
    assert_eq!(harness.sim.slot(ProcessId(1)).inbox.len(), 65, "65,536 bytes of 1,000 each");
    harness.sim.resume(ProcessId(1));
    assert_eq!(harness.received(1), (0..65).collect::<Vec<_>>());
    harness.run_to(30_030);
    assert_eq!(harness.received(1), (0..100).collect::<Vec<_>>(), "a window update at once, no timer");
}

#[test]
fn a_full_buffer_is_never_a_timeout_and_killing_its_owner_is_a_reset() {
    let mut harness = Harness::new(2, Span::from_ms(10));
    let conn = harness.open(0, 1);
    harness.sim.pause(ProcessId(1));
    harness.send(0, conn, 0..100);
    harness.run_to(3_000_000);
    assert_eq!(harness.when(0, Note::Closed(CloseReason::TimedOut)), None, "probes are answered");
    harness.sim.kill(ProcessId(1));
    harness.run_to(3_000_100);
    assert_eq!(harness.when(0, Note::Closed(CloseReason::Reset)), Some(3_000_005));
}

#[test]
fn reset_connections_notifies_both_ends_and_leaves_others() {
    let mut harness = Harness::new(3, Span::from_ms(10));
    harness.open(0, 1);
    let other = harness.open(0, 2);
    harness.sim.reset_connections(&[HostId(1)], &[HostId(0)], &[]);
    for id in [0, 1] {
        assert_eq!(harness.when(id, Note::Closed(CloseReason::Reset)), Some(2_000));
    }
    harness.send(0, other, 5..6);
    harness.run_to(3_000);
    assert_eq!(harness.received(2), [5]);
}

#[test]
fn a_process_may_talk_to_itself() {
    let mut harness = Harness::new(1, Span::ZERO);
    harness.sim.process_mut(ProcessId(0)).echo = false;
    let conn = harness.open(0, 0);
    harness.send(0, conn, 1..5);
    harness.run_to(2_000);
    assert_eq!(harness.received(0), [1, 2, 3, 4]);
    harness.sim.kill(ProcessId(0));
    harness.run_to(3_000);
    assert_eq!(harness.sim.free_conns.len(), 1);
}

/// A delayed ACK is dropped by a rule that begins during its delay, so the sender retransmits data that has arrived. If
/// the rule rejects the ACK, the receiver's connection is reset.
#[test]
fn an_ack_that_waits_meets_a_rule_that_begins_before_it_is_sent() {
    let after = |effect: RuleEffect, rule_after_ms: u64| {
        let mut harness = Harness::new(2, Span::from_ms(10));
        let conn = harness.open(0, 1);
        // The receiver has replied immediately before, so it delays its ACKs.
        harness.sim.process_mut(ProcessId(1)).echo = true;
        harness.send(0, conn, 0..1);
        harness.run_to(2_000);
        harness.sim.process_mut(ProcessId(1)).echo = false;
        harness.send(0, conn, 1..2);
        let before = harness.sim.events().retransmissions;
        harness.run_to(2_000 + rule_after_ms);
        let rule = harness.sim.add_rule(Rule::new(vec![HostId(1)], vec![HostId(0)], effect));
        harness.run_to(2_100);
        harness.sim.remove_rule(rule);
        harness.run_to(5_000);
        assert_eq!(harness.received(1), vec![0, 1]);
        (harness.sim.events().retransmissions - before, harness.when(1, Note::Closed(CloseReason::Reset)))
    };
    use RuleEffect::{Above, Cut, NoRoute, Reset};
    // The message arrives after 5 ms. Its ACK has 52 bytes and is delayed by 40 ms.
    for (effect, stops) in [(Cut, true), (NoRoute, true), (Above(51), true), (Above(52), false)] {
        assert_eq!(after(effect, 25), (u64::from(stops), None), "{effect:?}");
        assert_eq!(after(effect, 50), (0, None), "{effect:?}, too late");
    }
    assert_eq!(after(Reset, 25).1, Some(2_045));
    assert_eq!(after(Reset, 50), (0, None));
}

/// Messages have 1,000 bytes and a full packet holds 1,448. The 20 packets of the second window therefore hold 27
/// messages, plus one more packet.
#[test]
fn bulk_data_arrives_in_windows_that_double_each_round_trip() {
    let mut harness = Harness::new(2, Span::from_ms(10));
    let conn = harness.open(0, 1);
    harness.send(0, conn, 0..100);
    let mut deliveries = Vec::new();
    for round in 0..4 {
        harness.run_to(1_006 + 10 * round);
        deliveries.push(harness.received(1).len());
    }
    assert_eq!(deliveries, [10, 38, 96, 100]);
    assert_eq!(harness.sim.counts.retransmissions, 0, "what has not left is not late");
}

#[test]
fn after_a_timeout_what_was_lost_follows_in_windows_that_double() {
    let mut harness = Harness::new(2, Span::from_ms(10));
    let conn = harness.open(0, 1);
    let rule = harness.cut(0, 1);
    harness.send(0, conn, 0..10);
    harness.run_to(1_500);
    assert!(harness.sim.remove_rule(rule));
    while harness.received(1).is_empty() {
        let now = harness.sim.now().as_ms();
        harness.run_to(now + 1);
    }
    let first = harness.sim.now().as_ms();
    let mut deliveries = Vec::new();
    for round in 0..4 {
        harness.run_to(first + 1 + 10 * round);
        deliveries.push(harness.received(1).len());
    }
    // Retransmitted segments keep their own packets.
    assert_eq!(deliveries, [1, 3, 7, 10]);
}
