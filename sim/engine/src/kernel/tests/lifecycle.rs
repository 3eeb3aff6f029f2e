//! Processes, timers and disks; determinism and cloning of runs.

use faultline_types::id::{DiskToken, TimerId};
use faultline_types::observation::DownCause;

use super::*;
use crate::disk::{DiskFault, Failing};

fn timer(id: u64, ms: u64, timer: u8) -> Effect<Word, u8> {
    Effect::SetTimer { id: TimerId(id), after: Span::from_ms(ms), timer }
}

#[test]
fn timers_never_fire_once_cancelled_or_in_another_incarnation() {
    let mut harness = Harness::new(1, Span::ZERO);
    for effect in [timer(1, 10, 1), timer(2, 20, 2), timer(3, 6_000, 3), Effect::CancelTimer(TimerId(1))] {
        harness.act(0, effect);
    }
    harness.run_to(100);
    harness.sim.kill(ProcessId(0));
    harness.run_to(20_000);
    let log: Vec<_> = harness.sim.process(ProcessId(0)).log.iter().map(|(at, note)| (at.as_ms(), *note)).collect();
    assert_eq!(log, [(0, Note::Start), (20, Note::Timer(2)), (5_100, Note::Start)]);
}

#[test]
fn a_timer_follows_its_hosts_clock_when_the_drift_changes() {
    for drift_ppb in [-100_000_000, -7, 3, 100_000_000] {
        let mut harness = Harness::new(2, Span::ZERO);
        harness.act(0, timer(1, 1_000, 1));
        harness.act(1, timer(1, 1_000, 1));
        harness.run_to(100);
        assert_eq!(harness.sim.set_clock_drift(HostId(0), drift_ppb), 0);
        harness.run_to(500);
        assert_eq!(harness.sim.set_clock_drift(HostId(0), 0), drift_ppb);
        harness.run_to(2_000);
        let fired = |process| {
            let log = &harness.sim.process(ProcessId(process)).log;
            log.iter().find(|(_, note)| *note == Note::Timer(1)).map(|(at, _)| at.as_ns())
        };
        let drifting = fired(0).expect("it fires");
        let accurate = fired(1);
        // The logged time is from the host's own clock. By that clock, the timer never fires early.
        assert!((1_000_000_000..1_000_000_010).contains(&drifting), "{drift_ppb} ppb: {drifting}");
        assert_eq!(accurate, Some(1_000_000_000), "another host's timer stays");
    }
}

#[test]
fn a_paused_process_is_late_and_may_still_cancel() {
    let mut harness = Harness::new(1, Span::ZERO);
    harness.act(0, timer(1, 10, 1));
    harness.act(0, timer(2, 11, 2));
    harness.sim.pause(ProcessId(0));
    harness.run_to(1_000);
    harness.act(0, Effect::CancelTimer(TimerId(2)));
    harness.sim.resume(ProcessId(0));
    assert_eq!((harness.when(0, Note::Timer(1)), harness.when(0, Note::Timer(2))), (Some(1_000), None));
}

#[test]
fn a_resumed_process_reads_what_has_come_before_it_takes_a_read_timeout() {
    let mut harness = Harness::new(2, Span::ZERO);
    for (id, after, kind) in [(1, 10, 50), (2, 20, 1)] {
        harness.act(0, timer(id, after, kind));
    }
    harness.sim.pause(ProcessId(0));
    harness.run_to(100);
    harness.act(1, Effect::SendDatagram { to: ProcessId(0), message: Word(7) });
    harness.run_to(200);
    harness.sim.resume(ProcessId(0));
    let log: Vec<_> = harness.sim.process(ProcessId(0)).log.iter().map(|(_, note)| *note).collect();
    assert_eq!(log, [Note::Start, Note::Timer(1), Note::Datagram(7), Note::Timer(50)]);
}

#[test]
fn a_start_takes_its_time_and_peers_of_a_killed_process_learn_of_it_late() {
    let mut harness = Harness::on_a_busy_machine(2, Span::from_ms(40));
    harness.act(1, Effect::Connect { conn: ConnId(1), to: Address { process: ProcessId(0), port: PORT } });
    harness.run_to(100);
    harness.sim.hold_down(ProcessId(0));
    harness.sim.kill(ProcessId(0));
    harness.run_to(1_000);
    let learned = harness.when(1, Note::Closed(CloseReason::Eof)).expect("the peer learns of it in the end");
    assert!((101..=300).contains(&learned), "{learned} ms: five waits of at most 40 ms");
    harness.sim.start(ProcessId(0));
    harness.run_to(9_000);
    let up: Vec<_> =
        harness.seen(0).into_iter().filter(|(_, what)| *what == Observation::Up).map(|(at, _)| at).collect();
    assert!(up.len() == 2 && (3_000..=4_000).contains(&up[1]), "{up:?}: a start takes 2 to 3 s");
}

#[test]
fn a_process_reads_a_sigterm_when_it_runs_and_goes_in_its_own_time() {
    let mut harness = Harness::new(2, Span::ZERO);
    harness.sim.pause(ProcessId(0));
    harness.run_to(5);
    harness.sim.terminate(ProcessId(0));
    harness.sim.terminate(ProcessId(1));
    harness.run_to(1_000);
    assert_eq!((harness.when(0, Note::Terminate), harness.when(1, Note::Terminate)), (None, Some(5)));
    harness.sim.resume(ProcessId(0));
    assert_eq!(harness.when(0, Note::Terminate), Some(1_000));
    assert!(harness.sim.is_up(ProcessId(0)) && harness.sim.is_up(ProcessId(1)), "neither has exited");
}

#[test]
fn the_supervisor_restarts_a_process_unless_it_is_held_down() {
    let killed = |lossy, cause| Observation::Down { lossy, cause };
    let exited = || DownCause::Exited(Arc::from("asked to"));
    let mut harness = Harness::new(1, Span::ZERO);
    harness.act(0, timer(1, 10, 99));
    harness.run_to(6_000);
    harness.sim.hold_down(ProcessId(0));
    harness.sim.kill(ProcessId(0));
    harness.run_to(20_000);
    harness.sim.start(ProcessId(0));
    harness.sim.crash_host(HostId(0), Loss::PageCache);
    harness.sim.start(ProcessId(0));
    harness.run_to(30_000);
    harness.sim.boot_host(HostId(0));
    harness.sim.pause(ProcessId(0));
    harness.run_to(30_001);
    assert_eq!(
        harness.seen(0),
        [
            (0, Observation::Up),
            (10, killed(false, exited())),
            (5_010, Observation::Up),
            (6_000, killed(false, DownCause::Killed)),
            (20_000, Observation::Up),
            (20_000, killed(true, DownCause::HostCrash)),
            (30_000, Observation::Up),
            (30_000, Observation::Pause),
        ]
    );
    assert_eq!(harness.sim.incarnation(ProcessId(0)), 4);

    let mut harness = Harness::with(1, LinkProfile::default(), RestartPolicy::Never);
    harness.sim.kill(ProcessId(0));
    harness.run_to(100_000);
    assert!(!harness.sim.is_up(ProcessId(0)));
}

#[test]
fn fsyncs_end_in_order_stall_and_fail() {
    let mut harness = Harness::new(1, Span::ZERO);
    let fsync = |token| Effect::Fsync(DiskToken(token));
    harness.act(0, fsync(1));
    harness.act(0, Effect::Read { token: DiskToken(2), bytes: 1_000_000 });
    harness.act(0, fsync(3));
    harness.run_to(100);
    harness.sim.set_disk_fault(HostId(0), DiskFault::Stall);
    harness.act(0, fsync(4));
    harness.run_to(5_000);
    assert_eq!(harness.when(0, Note::Disk(4, true)), None);
    harness.sim.clear_disk_fault(HostId(0), DiskFault::Stall);
    harness.run_to(5_100);
    harness.sim.set_disk_fault(HostId(0), DiskFault::Fails(Failing::ALL));
    harness.act(0, fsync(5));
    harness.run_to(5_200);
    harness.act(0, fsync(6));
    harness.sim.kill(ProcessId(0));
    harness.run_to(6_000);
    let log = &harness.sim.process(ProcessId(0)).log;
    let disk = log.iter().filter_map(|(_, n)| if let Note::Disk(t, ok) = n { Some((*t, *ok)) } else { None });
    let order: Vec<_> = disk.collect();
    assert_eq!(order, [(1, true), (2, true), (3, true), (4, true), (5, false)]);
    let at = |token| harness.when(0, Note::Disk(token, true)).expect("it ended");
    assert!(at(1) >= 1 && at(2) >= at(1) + 2 && at(3) > at(2) && (5_001..5_003).contains(&at(4)));
}

#[test]
fn a_run_is_a_function_of_its_seed_and_a_clone_continues_like_its_original() {
    let start = || {
        let link = LinkProfile { delay: Span::from_ms(3), jitter: Span::from_ms(2), ..LinkProfile::default() };
        let mut harness = Harness::with(3, link, RestartPolicy::default());
        let conn = harness.open(0, 1);
        harness.cut(1, 0);
        harness.send(0, conn, 0..50);
        harness.act(0, Effect::SendDatagram { to: ProcessId(2), message: Word(9) });
        harness.act(2, timer(1, 500, 1));
        harness.run_to(1_200);
        harness
    };
    let go_on = |sim: &mut Simulation<Node>| {
        sim.kill(ProcessId(1));
        sim.run_until(Instant::ZERO + Span::from_secs(60), &mut |_: &Observed| {});
        (sim.fingerprint(), *sim.events())
    };
    let mut harness = start();
    let mut clone = harness.sim.clone();
    let end = go_on(&mut harness.sim);
    assert_eq!(go_on(&mut clone), end);
    assert_eq!(go_on(&mut start().sim), end);
    let mut other = start().sim;
    other.pause(ProcessId(0));
    assert_ne!(go_on(&mut other).0, end.0);
}

#[test]
fn an_observer_is_shown_everything_once_and_in_order_however_a_run_is_cut() {
    // Several full batches of observations, plus a remainder.
    let last = 3 * OBSERVATION_BATCH as u64 + 100;
    let seen_in_pieces_of = |ms: u64| {
        let mut harness = Harness::new(1, Span::ZERO);
        (1..=last).for_each(|n| harness.act(0, timer(n, n, 98)));
        (1..=(last + ms) / ms).for_each(|piece| harness.run_to(piece * ms));
        harness
            .seen(0)
            .into_iter()
            .filter(|(_, what)| matches!(what, Observation::ZkIllegalMessage { .. }))
            .map(|(ms, _)| ms)
            .collect::<Vec<_>>()
    };
    let all: Vec<u64> = (1..=last).collect();
    for ms in [7, 1_500, 2 * last] {
        assert_eq!(seen_in_pieces_of(ms), all, "in pieces of {ms} ms");
    }
}

#[test]
fn joined_processes_start_and_end_together() {
    let [whole, part] = [ProcessId(0), ProcessId(1)];
    let mut harness = Harness::new(2, Span::ZERO);
    harness.sim.join(part, whole);
    let up = |harness: &Harness| [whole, part].map(|id| harness.sim.is_up(id));
    for exits in [0, 1] {
        harness.act(exits, timer(1, 10, 99));
        harness.run_to(harness.sim.now().as_ms() + 1_000);
        assert_eq!(up(&harness), [false, false], "{exits} gives up");
        harness.run_to(harness.sim.now().as_ms() + 5_000);
        assert_eq!(up(&harness), [true, true], "one supervisor starts both");
    }
    [whole, part].into_iter().for_each(|id| harness.sim.terminate(id));
    let got_sigterm = |harness: &Harness| [0, 1].map(|id| harness.when(id, Note::Terminate).is_some());
    assert_eq!(got_sigterm(&harness), [false, true], "the part is signalled first");
    harness.act(1, timer(2, 10, 97));
    harness.run_to(harness.sim.now().as_ms() + 1_000);
    assert_eq!((up(&harness), got_sigterm(&harness)), ([true, false], [true, true]), "and passes it on");
    harness.act(0, timer(2, 10, 97));
    harness.run_to(harness.sim.now().as_ms() + 6_000);
    assert_eq!(up(&harness), [true, true]);
}
