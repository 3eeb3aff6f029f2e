//! Rules that reject or filter by port, size or connection; faulty DNS; CPU starvation.

use super::*;
use crate::net::netem::Ppm;
use crate::net::resolver::Answer;
use crate::net::rule::{Effect as Stop, PortFilter};

fn rule(harness: &mut Harness, from: u16, to: u16, effect: Stop) -> RuleId {
    harness.sim.add_rule(Rule::new(vec![HostId(from)], vec![HostId(to)], effect))
}

fn closed(harness: &Harness, id: u16) -> Vec<(u64, CloseReason)> {
    let log = &harness.sim.process(ProcessId(id)).log;
    let closed = |note: &Note| if let Note::Closed(reason) = note { Some(*reason) } else { None };
    log.iter().filter_map(|(at, note)| Some((at.as_ms(), closed(note)?))).collect()
}

/// Checks a new and an existing connection under each rule: when and how they close, and whether data arrives.
#[test]
fn each_blocking_rule_has_its_own_symptoms() {
    let silence = (vec![], false);
    let closed_with = |reason| (vec![(2_000, reason)], false);
    for (effect, dialled, in_place) in [
        (Stop::Cut, vec![], silence.clone()),
        (Stop::Reset, vec![(2_000, CloseReason::Refused)], closed_with(CloseReason::Reset)),
        (Stop::RefuseNew, vec![(2_000, CloseReason::Refused)], (vec![], true)),
        (Stop::DropNew, vec![], (vec![], true)),
        (Stop::NoRoute, vec![(2_000, CloseReason::Unreachable)], silence),
    ] {
        let mut harness = Harness::new(2, Span::from_ms(10));
        let conn = harness.open(0, 1);
        harness.run_to(2_000);
        rule(&mut harness, 0, 1, effect);
        harness.send(0, conn, 1..2);
        harness.run_to(5_000);
        assert_eq!((closed(&harness, 0), harness.received(1) == [1]), in_place, "{effect:?}, in place");
        assert_eq!(closed(&harness, 1), [], "{effect:?}: the other end is not told");

        let mut harness = Harness::new(2, Span::from_ms(10));
        harness.run_to(2_000);
        rule(&mut harness, 0, 1, effect);
        harness.dial(0, 1);
        harness.run_to(5_000);
        assert_eq!(closed(&harness, 0), dialled, "{effect:?}, dialled");
        assert_eq!(harness.received(1), [] as [u32; 0]);
    }
}

#[test]
fn a_concurrent_silent_cut_swallows_the_answer_but_not_the_routing_tables() {
    for (effect, expected) in [(Stop::Reset, vec![]), (Stop::NoRoute, vec![(2_000, CloseReason::Unreachable)])] {
        let mut harness = Harness::new(2, Span::from_ms(10));
        harness.run_to(2_000);
        rule(&mut harness, 0, 1, effect);
        harness.cut(0, 1);
        harness.dial(0, 1);
        harness.run_to(2_900);
        assert_eq!(closed(&harness, 0), expected, "{effect:?}");
    }
}

#[test]
fn rules_end_with_what_they_are_for() {
    // By port: connections of process 0 to the port of process 1, in one direction or the other.
    for (src, dst, passes) in
        [(None, None, false), (None, Some(PORT), false), (Some(PORT), None, true), (None, Some(Port(9)), true)]
    {
        let mut harness = Harness::new(2, Span::from_ms(10));
        let conn = harness.open(0, 1);
        let ports = PortFilter { src: src.into_iter().collect(), dst: dst.into_iter().collect() };
        let id = harness.sim.add_rule(Rule { ports, ..Rule::cut(vec![HostId(0)], vec![HostId(1)]) });
        harness.send(0, conn, 1..2);
        harness.run_to(1_100);
        assert_eq!(harness.received(1) == [1], passes, "src {src:?}, dst {dst:?}");
        assert!(harness.sim.remove_rule(id));
        harness.run_to(5_000);
        assert_eq!(harness.received(1), [1], "it arrives once the rule is gone");
    }
    // By size: a message has 1,000 bytes of data and 52 bytes of headers.
    for (above, passes) in [(1_051, false), (1_052, true), (1_499, true)] {
        let mut harness = Harness::new(2, Span::from_ms(10));
        let conn = harness.open(0, 1);
        rule(&mut harness, 0, 1, Stop::Above(above));
        harness.send(0, conn, 1..2);
        harness.run_to(60_000);
        assert_eq!(harness.received(1) == [1], passes, "above {above}");
        assert!(
            closed(&harness, 0).is_empty() && closed(&harness, 1).is_empty(),
            "small packets keep the connection alive"
        );
    }
}

#[test]
fn flow_loss_chooses_connections_and_chooses_the_same_again() {
    let hit = || {
        let mut harness = Harness::new(2, Span::from_ms(10));
        let conns: Vec<ConnId> = (0..200).map(|_| harness.dial(0, 1)).collect();
        harness.run_to(1_000);
        let flows = Stop::Flows { flows: Ppm(300_000), packets: Ppm::ALWAYS };
        rule(&mut harness, 0, 1, flows);
        for (word, conn) in (0..).zip(&conns) {
            harness.send(0, *conn, word..word + 1);
        }
        harness.run_to(10_000);
        let arrived = harness.received(1);
        (0..200).filter(|word| !arrived.contains(word)).collect::<Vec<u32>>()
    };
    let first = hit();
    assert!((45..=75).contains(&first.len()), "30 % of 200: {}", first.len());
    assert_eq!(hit(), first);
}

#[test]
fn a_faulty_resolver_misdirects_connections_until_it_is_fixed() {
    let refused = vec![(1_010, CloseReason::Refused)];
    for (answer, expected, reaches) in [
        (Answer::Right, vec![], Some(1)),
        (Answer::Host(HostId(2)), vec![], Some(2)),
        (Answer::Nobody, vec![], None),
        (Answer::Fails(Span::ZERO), vec![(1_000, CloseReason::Unreachable)], None),
        (Answer::Fails(Span::from_secs(10)), vec![(11_000, CloseReason::Unreachable)], None),
        (Answer::Host(HostId(3)), refused, None),
    ] {
        let mut harness = Harness::new(4, Span::from_ms(10));
        harness.act(3, Effect::Unlisten(PORT));
        let before = harness.open(0, 1);
        harness.sim.break_name(HostId(0), HostId(1), answer);
        let conn = harness.dial(0, 1);
        harness.send(0, before, 7..8);
        harness.run_to(3_000);
        harness.send(0, conn, 8..9);
        harness.run_to(12_000);
        assert_eq!(closed(&harness, 0), expected, "{answer:?}");
        assert!(harness.received(1).contains(&7), "connections in place stay");
        let reached: Vec<u16> = (1..4).filter(|id| harness.received(*id).contains(&8)).collect();
        assert_eq!(reached, Vec::from_iter(reaches), "{answer:?}");
        harness.sim.mend_name(HostId(0), HostId(1), answer);
        assert!(harness.open(0, 1).0 > conn.0, "a repaired name resolves correctly");
    }
}

#[test]
fn a_process_short_of_cpu_takes_its_inputs_one_after_the_other() {
    let mut harness = Harness::new(2, Span::from_ms(10));
    let conn = harness.open(0, 1);
    harness.sim.set_input_time(ProcessId(1), Span::from_ms(100));
    harness.send(0, conn, 1..6);
    harness.run_to(1_000 + 5 + 350);
    assert_eq!(harness.received(1), [1, 2, 3], "one every 100 ms");
    harness.act(1, Effect::SetTimer { id: faultline_types::id::TimerId(900), after: Span::from_ms(1), timer: 1 });
    harness.run_to(1_800);
    assert_eq!(harness.received(1), [1, 2, 3, 4, 5]);
    assert_eq!(harness.when(1, Note::Timer(1)), Some(1_605), "a timer waits for its turn");
    // Back at full speed, the process immediately reads its queued inputs.
    harness.send(0, conn, 6..9);
    harness.run_to(1_850);
    assert_eq!(harness.received(1).len(), 5);
    harness.sim.set_input_time(ProcessId(1), Span::ZERO);
    assert_eq!(harness.received(1), [1, 2, 3, 4, 5, 6, 7, 8]);
    harness.send(0, conn, 9..10);
    harness.run_to(1_860);
    assert_eq!(harness.received(1).last(), Some(&9));
    // A CPU-starved process can be paused or killed while it handles an input.
    harness.sim.set_input_time(ProcessId(1), Span::from_ms(100));
    harness.send(0, conn, 10..13);
    harness.run_to(1_900);
    harness.sim.pause(ProcessId(1));
    harness.run_to(3_000);
    assert_eq!(harness.received(1).last(), Some(&9));
    harness.sim.resume(ProcessId(1));
    harness.run_to(3_250);
    assert_eq!(harness.received(1).last(), Some(&11), "it goes on as slowly as before");
    harness.sim.kill(ProcessId(1));
    harness.run_to(20_000);
    assert!(harness.sim.is_up(ProcessId(1)));
}
