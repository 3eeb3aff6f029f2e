//! Known bugs: each real failure reproduces with its flag on, and not with it off.

use super::*;

/// Runs a script at the time steps of a synchronisation. With the bug, some runs must violate an invariant.
/// Without the bug, all runs must pass.
fn check(defects: &[Defect], script: fn(&[Defect], u64) -> Vec<String>) {
    // The quick stride shares no factor with the five variants of a script.
    let steps = || (0..1_200).step_by(sweeps::either(7, 1));
    let failing = steps().chain(0..1_200).find(|step| !script(defects, *step).is_empty());
    assert!(failing.is_some(), "with {defects:?}");
    let violated: Vec<String> = steps().chain(failing).flat_map(|step| script(&[], step)).collect();
    assert_eq!(violated, Vec::<String>::new(), "without the bug");
}

/// A follower acknowledges NEWLEADER, which commits transactions that only the old leader had until then. Then both
/// servers crash.
fn follower_loses_what_it_acknowledged(defects: &[Defect], step: u64) -> Vec<String> {
    let mut e = Ensemble::new(3, 1, defects);
    e.ms(1_000);
    e.dial(0, 2);
    assert!(e.ask(0, create("/a")).is_ok());
    e.hold_between(&[2], &[0, 1]);
    (0..4).for_each(|n| {
        e.send(0, create(&format!("/tail{n}")));
    });
    e.ms(100);
    (0..3).for_each(|id| e.h.crash(id, Loss::Memory));
    e.release_between(&[2], &[0, 1]);
    [1, 2].into_iter().for_each(|id| e.h.restart(id));
    // Election and discovery take at least this long.
    e.ms(204);
    e.h.run_for(Span::from_us(100 * step));
    e.h.crash(1, Loss::PageCache);
    e.h.run_for(Span::from_us(600));
    e.h.crash(2, Loss::PageCache);
    [0, 1].into_iter().for_each(|id| e.h.restart(id));
    e.ms(2_000);
    violated_invariants(&e.h.observed)
}

/// A follower enters the new epoch and crashes before it has that epoch's history. It later wins an election because of
/// its higher epoch alone.
fn follower_wins_with_an_epoch_it_has_no_history_of(defects: &[Defect], step: u64) -> Vec<String> {
    let mut e = Ensemble::new(3, 1, defects);
    e.ms(1_000);
    e.dial(0, 2);
    // With a common prefix the leader sends a DIFF; a snapshot would be synced first in either version.
    assert!(e.ask(0, create("/a")).is_ok());
    e.h.crash(0, Loss::Memory);
    // The process's random stream decides how much of an unsynced tail survives. Extra crashes advance that stream, so
    // that the outcome varies with `step`.
    (0..step % 5).for_each(|_| e.h.crash(0, Loss::PageCache));
    (0..4).for_each(|n| assert!(e.ask(0, create(&format!("/c{n}"))).is_ok()));
    e.h.crash(2, Loss::Memory);
    e.ms(1_000);
    e.h.restart(0);
    e.ms(203);
    e.h.run_for(Span::from_us(100 * step));
    e.h.crash(0, Loss::PageCache);
    e.h.crash(1, Loss::Memory);
    [0, 2].into_iter().for_each(|id| e.h.restart(id));
    e.ms(2_000);
    violated_invariants(&e.h.observed)
}

#[test]
fn zookeeper_4646_an_acknowledged_history_is_lost() {
    check(&[Defect::NewLeaderAckBeforeSync], follower_loses_what_it_acknowledged);
}

#[test]
fn zookeeper_4643_a_committed_transaction_is_truncated() {
    check(&[Defect::NewLeaderAckBeforeSync], follower_wins_with_an_epoch_it_has_no_history_of);
}

/// Counts the writes that hang although a quorum has logged them. One follower's link is slow, while another rejoins
/// the established leader and is synchronised with the outstanding write.
fn swallowed_acks(defects: &[Defect], writes: usize) -> usize {
    let mut e = Ensemble::new(4, 1, defects);
    e.ms(1_000);
    e.dial(0, 3);
    let mut hung = 0;
    for n in 0..writes {
        e.hold_between(&[1], &[2, 3]);
        e.h.crash(0, Loss::Memory);
        let xid = e.send(0, create(&format!("/n{n}")));
        e.ms(50);
        assert_eq!(e.reply(0, xid), None, "two of four are no quorum");
        e.h.restart(0);
        e.ms(3_000);
        assert_eq!(e.leader(), Some(3));
        hung += usize::from(e.reply(0, xid).is_none());
        e.release_between(&[1], &[2, 3]);
        e.ms(2_000);
        assert!(e.reply(0, xid).is_some(), "the slow follower's ACK commits it");
    }
    assert_eq!(violated_invariants(&e.h.observed), Vec::<String>::new());
    hung
}

#[test]
fn zookeeper_4685_an_ack_of_a_proposal_is_swallowed_and_the_write_hangs() {
    let both = [Defect::AckOvertakesNewLeader, Defect::NewLeaderAckBeforeSync];
    assert_eq!(swallowed_acks(&[], 40), 0);
    assert!(swallowed_acks(&both[..1], 40) > 0, "also when the log is written first");
    // Each of the two threads has one scheduling delay (at most 20 ms), and the sync thread also waits 0.5 ms for the
    // disk. The sync thread wins 86 times out of 400. It would win 64 times if it had two delays, and 170 times if the
    // main thread had two.
    let swallowed = swallowed_acks(&both, 400);
    assert!((74..=110).contains(&swallowed), "{swallowed} of 400");
}

#[test]
fn zookeeper_4712_a_surviving_sync_thread_makes_log_and_memory_differ() {
    let violated = |defects: &[Defect]| (0..400).find(|seed| !chaos(*seed, defects).violated.is_empty());
    assert!(violated(&[Defect::SyncThreadSurvivesShutdown]).is_some());
    // With all bugs enabled, invariants are violated but the model never panics.
    assert!(violated(Defect::ALL).is_some());
    (0..100).for_each(|seed| drop(chaos(seed, Defect::ALL)));
}

/// Counts a follower's extra returns to LOOKING over 30 restarts while a client writes.
fn restarts_of_a_learner_under_load(defects: &[Defect]) -> usize {
    let mut random = Random::new(1, faultline_types::random::Purpose::Workload, 0);
    let mut e = Ensemble::new(3, 1, defects);
    e.ms(1_000);
    e.dial(0, 2);
    let since = e.h.now();
    for _ in 0..30 {
        e.h.crash(0, Loss::Memory);
        e.ms(100);
        e.h.restart(0);
        let joining = e.h.now();
        while e.h.now().since(joining) < Span::from_ms(300) {
            e.send(0, create("/n"));
            e.h.run_for(random.span(Span::from_us(300), Span::from_ms(4)));
        }
    }
    e.ms(2_000);
    e.assert_agreement(&[0, 1, 2]);
    let looking = |o: &&faultline_types::observation::Observed| {
        o.process == ProcessId(0)
            && o.at >= since
            && matches!(o.what, Observation::ZkRole { role: ZkRole::Looking, .. })
    };
    e.h.observed.iter().filter(looking).count() - 30
}

#[test]
fn zookeeper_4394_a_commit_before_uptodate_throws_the_learner_back() {
    assert_eq!(restarts_of_a_learner_under_load(&[]), 0);
    assert!(restarts_of_a_learner_under_load(&[Defect::CommitBeforeUpToDate]) > 0);
}
