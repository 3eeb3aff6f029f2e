//! Preconditions: violations that the configuration allows are counted, and all others fail.

use faultline_types::id::{BrokerId, ValueId, Zxid};
use faultline_types::kafka::config::Acks;
use faultline_types::kafka::protocol::ErrorCode;
use faultline_types::kafka::znode;
use faultline_types::observation::{DownCause, Observation, TruncateReason};
use faultline_types::zk::protocol::TxnBody;

use crate::tests::history::{History, P, checker_config, create};
use crate::tests::{Expect, Script, check};
use crate::{CheckerConfig, Invariant, Outcome};

const ACKS_1: fn() -> CheckerConfig = || CheckerConfig { acks: Acks::Leader, idempotence: false, ..checker_config() };
const UNCLEAN: fn() -> CheckerConfig = || CheckerConfig { unclean_election: true, ..checker_config() };
const MIN_ISR_3: fn() -> CheckerConfig = || CheckerConfig { min_isr: 3, ..checker_config() };

/// Only the leader had the acknowledged record 2; the next leader replaces it with 3.
const SINGLE_COPY_LOST: Script = |h| {
    h.write(&[1, 2, 3], 0, 0, &[1]);
    h.send(2);
    h.append(1, 1, 0, &[2]);
    h.ok(2, Some(1));
    h.state(Some(2), 1, &[2, 3]);
    h.begin(2, 1);
    h.truncate(1, 2, 1, 1, TruncateReason::DivergingEpoch);
    h.write(&[2, 3], 1, 1, &[3, 4]);
    h.poll(0, &[1, 3, 4]);
};

/// Broker 3 is elected from outside the ISR. Records 2 and 3 are lost and replaced by 4.
const UNCLEAN_ELECTION: Script = |h| {
    h.write(&[1, 2, 3], 0, 0, &[1]);
    h.state(Some(1), 0, &[1, 2]);
    h.write(&[1, 2], 1, 0, &[2, 3]);
    h.state(None, 1, &[1]);
    h.state(Some(3), 2, &[3]);
    h.begin(3, 2);
    h.write(&[3], 1, 2, &[4]);
    // A deposed leader continues in its old epoch.
    h.high_watermark(&[1], 0, 3);
    h.truncate(1, 3, 1, 2, TruncateReason::DivergingEpoch);
    h.write(&[3], 2, 2, &[5, 6]);
    h.append(1, 1, 2, &[4, 5]);
    h.poll(0, &[1, 4, 5, 6]);
};

/// Broker 1, the last ISR member, loses record 2 in a power failure and becomes leader again.
fn last_replica_standing(h: &mut History, lossy: bool) {
    h.write(&[1, 2, 3], 0, 0, &[1]);
    h.state(Some(1), 0, &[1]);
    h.write(&[1], 1, 0, &[2]);
    restart(h, 1, lossy, 1);
    h.state(Some(1), 1, &[1]);
    h.begin(1, 1);
    h.write(&[1], 1, 1, &[3]);
    h.poll(0, &[1, 3]);
}

/// Broker 2 loses record 2 in a crash. If `crossed`, an ISR that includes it is written before it has caught up.
fn restart_in_isr(h: &mut History, crossed: bool) {
    h.write(&[1, 2, 3], 0, 0, &[1, 2]);
    h.down(2, true);
    if crossed {
        h.state(Some(1), 0, &[1, 2]);
    }
    h.broker(2, Observation::Up);
    h.load(2, 1);
    h.register(2);
    h.take_over(3, 2);
}

fn restart(h: &mut History, broker: u16, lossy: bool, leo: u64) {
    h.down(broker, lossy);
    h.broker(broker, Observation::Up);
    h.load(broker, leo);
    h.register(broker);
}

#[test]
fn acks_1_may_lose_what_was_not_replicated() {
    let allowed = &[
        (Invariant::LostWrite, "acks=1"),
        (Invariant::InconsistentOffsets, "acks=1"),
        (Invariant::AckStable, "acks=1"),
        (Invariant::NoGlobalLoss, "acks=1"),
    ];
    check("acks=1", ACKS_1(), SINGLE_COPY_LOST, &Expect { violated: None, allowed });
    check(
        "acks=all",
        checker_config(),
        SINGLE_COPY_LOST,
        &Expect { violated: Some(Invariant::RealtimeOrder), allowed: &[] },
    );
    // Below TrueHW even acks=1 is safe.
    let committed: Script = |h| {
        h.write(&[1, 2, 3], 0, 0, &[1, 2]);
        h.send(3);
        h.poll(0, &[1, 3]);
    };
    let expect = Expect { violated: Some(Invariant::InconsistentOffsets), allowed: &[] };
    check("acks=1 committed", ACKS_1(), committed, &expect);
}

#[test]
fn acks_0_guarantees_nothing() {
    let config = CheckerConfig { acks: Acks::None, idempotence: false, ..checker_config() };
    let script: Script = |h| {
        h.send(1);
        h.ok(1, None);
        h.write(&[1, 2, 3], 0, 0, &[2]);
        h.pass(31);
        h.poll(0, &[2]);
        h.end_offset(1);
    };
    check("acks=0", config, script, &Expect { violated: None, allowed: &[(Invariant::Unseen, "acks=0")] });
}

/// The outcome of the first of two sends.
#[derive(Clone, Copy, PartialEq, Eq)]
enum First {
    Answered,
    /// Timed out before the second was acknowledged.
    GivenUp,
    /// Timed out after the second was acknowledged.
    GivenUpLate,
    /// Still pending.
    Open,
}

/// One request in flight, no idempotence: record 2 is written before record 1.
fn one_at_a_time(h: &mut History, first: First) {
    let give_up = |h: &mut History| {
        let value = ValueId(1);
        let error = ErrorCode::RequestTimedOut;
        h.see(6, Observation::SendUnknown { partition: P, value, error });
    };
    for value in [1, 2] {
        let value = ValueId(value);
        let acks = Acks::All;
        let idempotent = false;
        h.see(6, Observation::Send { partition: P, value, acks, idempotent, max_in_flight: 1 });
        if value == ValueId(1) && first == First::GivenUp {
            give_up(h);
        }
    }
    h.append(1, 0, 0, &[2, 1]);
    (2..=3).for_each(|broker| h.append(broker, 0, 0, &[2, 1]));
    h.high_watermark(&[1, 2, 3], 0, 2);
    h.ok(2, Some(0));
    match first {
        First::Answered => h.ok(1, Some(1)),
        First::GivenUpLate => {
            h.pass(1);
            give_up(h);
        }
        First::GivenUp | First::Open => {}
    }
    h.poll(0, &[2, 1]);
}

#[test]
fn a_send_that_timed_out_may_still_arrive() {
    let config = || CheckerConfig { idempotence: false, ..checker_config() };
    let allowed = &[(Invariant::NonmonotonicSend, "KIP-98")];
    check("given up", config(), |h| one_at_a_time(h, First::GivenUp), &Expect { violated: None, allowed });
    let expect = Expect { violated: Some(Invariant::NonmonotonicSend), allowed: &[] };
    check("answered", config(), |h| one_at_a_time(h, First::Answered), &expect);
    check("given up late", config(), |h| one_at_a_time(h, First::GivenUpLate), &expect);
    check("open", config(), |h| one_at_a_time(h, First::Open), &expect);
}

#[test]
fn unclean_elections_excuse_losses_where_they_are_configured() {
    let allowed = &[
        (Invariant::LostWrite, "KIP-106"),
        (Invariant::InconsistentOffsets, "KIP-106"),
        (Invariant::AckStable, "KIP-106"),
        (Invariant::RealtimeOrder, "KIP-106"),
        (Invariant::LeaderComplete, "KIP-106"),
        (Invariant::CandidateComplete, "KIP-106"),
        (Invariant::TruncBelowHw, "KIP-106"),
        (Invariant::StrongIsr, "KIP-106"),
        (Invariant::TrueHwMonotonic, "KIP-106"),
        (Invariant::ExactlyOnce, "KIP-106"),
        (Invariant::NoElectOutside, "KIP-106"),
    ];
    check("unclean", UNCLEAN(), UNCLEAN_ELECTION, &Expect { violated: None, allowed });
    let expect = Expect { violated: Some(Invariant::NoElectOutside), allowed: &[] };
    check("unclean, but off", checker_config(), UNCLEAN_ELECTION, &expect);
    // Records acknowledged after the election are guaranteed again.
    let later: Script = |h| {
        UNCLEAN_ELECTION(h);
        h.write(&[3, 1], 4, 2, &[7, 8]);
        h.poll(5, &[8]);
    };
    let mut history = History::started(UNCLEAN());
    later(&mut history);
    let reports = history.checker.finish(history.now());
    assert!(matches!(reports[Invariant::LostWrite as usize].outcome, crate::Outcome::Broken(_)), "{reports:#?}");
}

/// Observes a leader acknowledging one record.
fn acknowledge(h: &mut History, broker: u16, base_offset: u64) {
    let records = 1;
    let acks = Acks::All;
    let high_watermark = base_offset + 1;
    let maximal_isr = 2;
    let min_isr = 2;
    h.broker(
        broker,
        Observation::Acknowledge { partition: P, base_offset, records, acks, high_watermark, maximal_isr, min_isr },
    );
}

/// Broker 3 is elected from outside the ISR in epoch 2, with or without record 2. Broker 1, unaware of the election,
/// acknowledges that record afterwards. No consumer reads it.
fn acknowledged_late(h: &mut History, elected_has_it: bool) {
    h.write(&[1, 2, 3], 0, 0, &[1]);
    h.state(Some(1), 0, &[1, 2]);
    h.send(2);
    (1..=2 + u16::from(elected_has_it)).for_each(|broker| h.append(broker, 1, 0, &[2]));
    h.high_watermark(&[1, 2], 0, 2);
    h.state(None, 1, &[1]);
    h.state(Some(3), 2, &[3]);
    h.begin(3, 2);
    acknowledge(h, 1, 1);
    h.ok(2, Some(1));
    if elected_has_it {
        h.poll(0, &[1]);
        h.see(7, Observation::PositionReset { partition: P, from: 1, to: 2 });
        h.write(&[3, 1], 2, 2, &[4]);
        h.poll(2, &[4]);
    } else {
        h.truncate(1, 2, 1, 2, TruncateReason::DivergingEpoch);
        h.write(&[3, 1], 1, 2, &[4]);
        h.poll(0, &[1, 4]);
    }
}

/// Brokers 1 and 2 have the record 2, and broker 1 acknowledges it in epoch 0.
fn acknowledged_by_two(h: &mut History) {
    h.write(&[1, 2, 3], 0, 0, &[1]);
    h.state(Some(1), 0, &[1, 2]);
    h.send(2);
    [1, 2].iter().for_each(|broker| h.append(*broker, 1, 0, &[2]));
    h.high_watermark(&[1, 2], 0, 2);
    acknowledge(h, 1, 1);
}

/// Runs a history with unclean elections enabled. Returns whether the invariant is violated, and the number of allowed
/// violations.
fn with_unclean_elections(invariant: Invariant, script: impl FnOnce(&mut History)) -> (bool, u64) {
    let mut history = History::started(UNCLEAN());
    script(&mut history);
    let reports = history.checker.finish(history.now());
    let report = &reports[invariant as usize];
    (matches!(report.outcome, crate::Outcome::Broken(_)), report.permitted)
}

fn lost_writes(script: impl FnOnce(&mut History)) -> (bool, u64) {
    with_unclean_elections(Invariant::LostWrite, script)
}

/// A consumer has read two records from broker 1. Broker 3, which has only the first, is elected and appends two
/// others.
fn read_and_replaced(h: &mut History) {
    h.reset_offset(0, 0);
    h.write(&[1, 2, 3], 0, 0, &[1]);
    h.state(Some(1), 0, &[1, 2]);
    h.write(&[1, 2], 1, 0, &[2]);
    h.poll_from(1, 0, &[1, 2]);
    h.state(None, 1, &[1]);
    h.state(Some(3), 2, &[3]);
    h.begin(3, 2);
    h.write(&[3], 1, 2, &[4, 5]);
}

#[test]
fn a_consumer_needs_a_reset_before_it_continues_in_a_diverged_log() {
    let skips = |script: Script| with_unclean_elections(Invariant::NoSilentSkip, script);
    let from_the_new: Script = |h| {
        read_and_replaced(h);
        h.poll_from(3, 2, &[5]);
    };
    assert_eq!(skips(from_the_new), (true, 0), "4 is skipped");
    let from_the_deposed: Script = |h| {
        read_and_replaced(h);
        h.send(6);
        h.append(1, 2, 0, &[6]);
        h.poll_from(1, 2, &[6]);
        h.reset_offset(3, 1);
        h.poll_from(3, 1, &[4, 5]);
    };
    assert_eq!(skips(from_the_deposed), (false, 0), "it resets before it reads from the other log");
    let without_a_word: Script = |h| {
        read_and_replaced(h);
        h.send(6);
        h.append(1, 2, 0, &[6]);
        h.poll_from(1, 2, &[6]);
        h.write(&[3], 3, 2, &[7]);
        h.poll_from(3, 3, &[7]);
    };
    assert_eq!(skips(without_a_word), (true, 0), "4 and 5 are skipped");
    // The replica that served the record has since truncated it, so the committed log supplies its predecessor.
    let cut_off: Script = |h| {
        read_and_replaced(h);
        h.truncate(1, 2, 1, 2, TruncateReason::DivergingEpoch);
        h.poll_from(1, 2, &[5]);
    };
    assert_eq!(skips(cut_off), (true, 0), "4 is skipped");
}

#[test]
fn an_unclean_election_excuses_what_older_epochs_acknowledged_and_the_elected_leader_lacked() {
    assert_eq!(lost_writes(|h| acknowledged_late(h, false)), (false, 1), "by a deposed leader, half a second later");
    assert_eq!(lost_writes(|h| acknowledged_late(h, true)), (true, 0), "the elected leader had it");
    // The divergence offset comes from the elected leader, not from one that starts late in an older epoch.
    let stale_begins: Script = |h| {
        acknowledged_by_two(h);
        h.ok(2, Some(1));
        h.state(Some(2), 1, &[2]);
        h.state(None, 2, &[2]);
        h.state(Some(3), 3, &[3]);
        h.begin(2, 1);
        h.begin(3, 3);
        h.truncate(1, 2, 1, 3, TruncateReason::DivergingEpoch);
        h.write(&[3, 1], 1, 3, &[4]);
        h.poll(0, &[1, 4]);
    };
    assert_eq!(lost_writes(stale_begins), (false, 1), "a leader of an older epoch begins in between");
    // Records that the elected leader acknowledges are guaranteed.
    let by_the_new: Script = |h| {
        UNCLEAN_ELECTION(h);
        h.send(9);
        h.append(3, 4, 2, &[9]);
        acknowledge(h, 3, 4);
        h.ok(9, Some(4));
        h.poll(5, &[]);
        h.see(7, Observation::PositionReset { partition: P, from: 4, to: 5 });
        h.write(&[3, 1], 5, 2, &[10]);
        h.poll(5, &[10]);
    };
    assert!(lost_writes(by_the_new).0, "acknowledged in the new epoch");
    // Records that the elected leader acknowledges a second time are guaranteed too.
    let by_both: Script = |h| {
        acknowledged_by_two(h);
        h.state(None, 1, &[1]);
        h.state(Some(3), 2, &[3]);
        h.begin(3, 2);
        h.append(3, 1, 2, &[2]);
        acknowledge(h, 3, 1);
        h.ok(2, Some(1));
        h.poll(0, &[1]);
        h.see(7, Observation::PositionReset { partition: P, from: 1, to: 2 });
        h.truncate(1, 2, 1, 2, TruncateReason::DivergingEpoch);
        h.append(1, 1, 2, &[2]);
        h.write(&[3, 1], 2, 2, &[4]);
        h.poll(2, &[4]);
    };
    assert!(lost_writes(by_both).0, "acknowledged in the old epoch and in the new one");
}

#[test]
fn unclean_restarts_excuse_what_zookeeper_mode_does_not_guarantee() {
    let lost = &[
        (Invariant::LostWrite, "KIP-966"),
        (Invariant::InconsistentOffsets, "KIP-966"),
        (Invariant::AckStable, "KIP-966"),
        (Invariant::RealtimeOrder, "KIP-966"),
        (Invariant::LeaderComplete, "KIP-966"),
        (Invariant::CandidateComplete, "KIP-966"),
        (Invariant::TrueHwMonotonic, "KIP-966"),
        (Invariant::UncleanExclusion, "KIP-966"),
        (Invariant::NoGlobalLoss, "KIP-966"),
        (Invariant::ExactlyOnce, "KIP-966"),
    ];
    check(
        "last replica",
        checker_config(),
        |h| last_replica_standing(h, true),
        &Expect { violated: None, allowed: lost },
    );
    let violated = Expect { violated: Some(Invariant::CandidateComplete), allowed: &[] };
    check("nothing was lost by the crash", checker_config(), |h| last_replica_standing(h, false), &violated);

    let both = &[(Invariant::CandidateComplete, "KIP-903"), (Invariant::UncleanExclusion, "KIP-903")];
    let crossed = Expect { violated: None, allowed: both };
    check("isr change crossed", checker_config(), |h| restart_in_isr(h, true), &crossed);
    check("one lossy restart", checker_config(), |h| restart_in_isr(h, false), &violated);

    let script: Script = |h| {
        h.write(&[1, 2, 3], 0, 0, &[1, 2]);
        h.down(1, true);
        h.down(2, true);
        h.broker(2, Observation::Up);
        h.load(2, 1);
        h.register(2);
        h.take_over(3, 2);
    };
    let both = &[(Invariant::CandidateComplete, "at the same time"), (Invariant::UncleanExclusion, "at the same time")];
    let together = Expect { violated: None, allowed: both };
    check("two at once", checker_config(), script, &together);
    check("two at once, three promised", MIN_ISR_3(), script, &violated);
}

#[test]
fn only_lost_offsets_are_excused_and_only_until_they_are_back() {
    let caught_up: Script = |h| {
        h.write(&[1, 2, 3], 0, 0, &[1, 2]);
        h.down(2, true);
        h.broker(2, Observation::Up);
        h.load(2, 1);
        h.append(2, 1, 0, &[2]);
        h.state(Some(1), 0, &[1, 2, 3]);
        h.register(2);
        h.truncate(2, 2, 1, 0, TruncateReason::DivergingEpoch);
    };
    check("caught up", checker_config(), caught_up, &Expect { violated: Some(Invariant::TruncBelowHw), allowed: &[] });
    let below: Script = |h| {
        restart_in_isr(h, true);
        h.truncate(3, 2, 0, 0, TruncateReason::DivergingEpoch);
    };
    let both = &[(Invariant::CandidateComplete, "KIP-903"), (Invariant::UncleanExclusion, "KIP-903")];
    let expect = Expect { violated: Some(Invariant::TruncBelowHw), allowed: both };
    check("below what was lost", checker_config(), below, &expect);
}

/// Broker 3 has the uncommitted record 2, loses it in a crash, and restarts with all committed records. The leader may
/// rely on broker 3's fetch offset from before the crash, unless `fetched` is true. In that variant the crash also lost
/// committed records, and broker 3 has fetched them again.
fn commit_on_an_old_fetch(h: &mut History, fetched: bool) {
    h.write(&[1, 2, 3], 0, 0, &[1]);
    h.append(1, 1, 0, &[2]);
    h.append(3, 1, 0, &[2]);
    h.expire(3);
    h.down(3, true);
    h.broker(3, Observation::Up);
    h.load(3, u64::from(!fetched));
    if fetched {
        h.append(3, 0, 0, &[1]);
    }
    h.state(Some(1), 1, &[1, 3]);
    h.begin(1, 1);
    h.isr(1, 1, &[1, 3], &[1, 3]);
    h.high_watermark(&[1], 1, 2);
}

#[test]
fn a_leader_may_rely_on_a_crashed_followers_offset_until_its_next_fetch() {
    let silent = Expect { violated: None, allowed: &[] };
    check("before the next fetch", checker_config(), |h| commit_on_an_old_fetch(h, false), &silent);
    let violated = Expect { violated: Some(Invariant::WeakIsr), allowed: &[] };
    check("after it", checker_config(), |h| commit_on_an_old_fetch(h, true), &violated);
}

/// Broker 3 is unregistered for longer than any session timeout, and the leader adds it back to the ISR.
fn re_add_dead_broker(h: &mut History, notified_before: bool) {
    let notify = |h: &mut History| {
        let brokers = znode::brokers(&[1, 2]);
        h.broker(1, Observation::AliveServed { brokers });
    };
    h.broker(1, Observation::AliveServed { brokers: znode::brokers(&[1, 2, 3]) });
    h.state(Some(1), 0, &[1, 2]);
    h.expire(3);
    h.pass(21);
    if notified_before {
        notify(h);
    }
    h.broker(1, Observation::IsrChange { partition: P, leader_epoch: 0, isr: znode::brokers(&[1, 2, 3]) });
    if !notified_before {
        // The write was already in flight.
        notify(h);
    }
    h.state(Some(1), 0, &[1, 2, 3]);
}

#[test]
fn a_leader_that_writes_the_isr_is_checked_against_its_own_metadata() {
    let old = || CheckerConfig { isr_writers: vec![BrokerId(1)], ..checker_config() };
    let violated = Expect { violated: Some(Invariant::NoFencedInIsr), allowed: &[] };
    check("the controller decides", checker_config(), |h| re_add_dead_broker(h, false), &violated);
    check("told before", old(), |h| re_add_dead_broker(h, true), &violated);
    let allowed = Expect { violated: None, allowed: &[(Invariant::NoFencedInIsr, "KIP-497")] };
    check("not told", old(), |h| re_add_dead_broker(h, false), &allowed);
    let stays: Script = |h| {
        re_add_dead_broker(h, false);
        h.state(Some(2), 1, &[1, 2, 3]);
    };
    check("it stays", old(), stays, &allowed);
    let again: Script = |h| {
        re_add_dead_broker(h, false);
        let path = znode::broker_path(BrokerId(3));
        h.transact(4, create(&path, "", true));
        h.transact(4, TxnBody::CloseSession { ephemerals: vec![path] });
        h.pass(21);
        h.state(Some(2), 1, &[1, 2, 3]);
    };
    let excused_once = Expect { violated: Some(Invariant::NoFencedInIsr), allowed: allowed.allowed };
    check("gone again", old(), again, &excused_once);
    // A restarted leader does not have its previous incarnation's metadata.
    let reborn: Script = |h| {
        h.state(Some(1), 0, &[1, 2]);
        h.expire(3);
        h.pass(21);
        h.broker(1, Observation::AliveServed { brokers: znode::brokers(&[1, 2]) });
        restart(h, 1, false, 0);
        h.begin(1, 0);
        re_add_dead_broker(h, false);
    };
    check("told in an earlier life", old(), reborn, &allowed);
    let unnotified: Script = |h| {
        h.state(Some(1), 0, &[1, 2]);
        h.expire(3);
        h.pass(21);
        h.broker(1, Observation::IsrChange { partition: P, leader_epoch: 0, isr: znode::brokers(&[1, 2, 3]) });
        h.state(Some(1), 0, &[1, 2, 3]);
    };
    check("told nothing", old(), unnotified, &violated);
    // The exception does not cover members added by another leader or by the controller.
    let elected: Script = |h| {
        h.state(Some(1), 0, &[1, 2]);
        h.expire(3);
        h.pass(21);
        h.state(Some(1), 1, &[1, 2, 3]);
    };
    check("by an election", old(), elected, &violated);
}

#[test]
fn a_known_violation_is_counted_and_does_not_hide_another() {
    let known = || CheckerConfig { known_breaches: vec![Invariant::NoFencedInIsr], ..checker_config() };
    let allowed: &[_] = &[(Invariant::NoFencedInIsr, "known violation")];
    check("known", known(), |h| re_add_dead_broker(h, true), &Expect { violated: None, allowed });
    let and_another: Script = |h| {
        re_add_dead_broker(h, true);
        h.state(Some(1), 1, &[2, 3]);
    };
    check("and another", known(), and_another, &Expect { violated: Some(Invariant::LeaderInIsr), allowed });
}

/// The session of broker 1, the last ISR member, has expired, but no controller has reacted. It adds broker 2 to the
/// ISR.
fn expand_isr_after_session_expiry(h: &mut History, is_notified: bool) {
    h.broker(1, Observation::AliveServed { brokers: znode::brokers(&[1, 2, 3]) });
    h.state(Some(1), 0, &[1]);
    h.expire(1);
    h.pass(21);
    if is_notified {
        h.broker(1, Observation::AliveServed { brokers: znode::brokers(&[2, 3]) });
    }
    h.broker(1, Observation::IsrChange { partition: P, leader_epoch: 0, isr: znode::brokers(&[1, 2]) });
    h.state(Some(1), 0, &[1, 2]);
}

/// A new ZooKeeper leader restarts every session timeout, including that of a stale controller.
#[test]
fn a_controller_may_be_stale_for_up_to_its_own_session_timeout() {
    let script = |elected: bool, later: u64| {
        move |h: &mut History| {
            h.expire(3);
            h.pass(15);
            if elected {
                h.zk_leader(3, 2, h.last_zxid());
            }
            h.pass(later);
            h.state(Some(1), 0, &[1, 2, 3]);
        }
    };
    let silent = Expect { violated: None, allowed: &[] };
    let violated = Invariant::NoFencedInIsr;
    let violated = Expect { violated: Some(violated), allowed: &[] };
    check("without an election", checker_config(), script(false, 6), &violated);
    check("after one", checker_config(), script(true, 6), &silent);
    check("long after it", checker_config(), script(true, 21), &violated);
}

#[test]
fn a_leader_that_writes_the_isr_is_in_it_though_its_session_has_ended() {
    let old = || CheckerConfig { isr_writers: vec![BrokerId(1)], ..checker_config() };
    let allowed = Expect { violated: None, allowed: &[(Invariant::NoFencedInIsr, "KIP-497")] };
    check("not told", old(), |h| expand_isr_after_session_expiry(h, false), &allowed);
    let violated = Expect { violated: Some(Invariant::NoFencedInIsr), allowed: &[] };
    check("told", old(), |h| expand_isr_after_session_expiry(h, true), &violated);
    check("the controller decides", checker_config(), |h| expand_isr_after_session_expiry(h, false), &violated);
    // The exception does not cover members kept by another leader.
    let elected: Script = |h| {
        h.state(Some(1), 0, &[1]);
        h.expire(1);
        h.pass(21);
        h.state(Some(2), 1, &[1, 2]);
    };
    check("by an election", old(), elected, &violated);
}

#[test]
fn retries_without_idempotence_may_append_twice() {
    let config = CheckerConfig { idempotence: false, ..checker_config() };
    let script: Script = |h| {
        h.write(&[1, 2, 3], 0, 0, &[1]);
        (1..=3).for_each(|broker| h.append(broker, 1, 0, &[1]));
        h.high_watermark(&[1], 0, 2);
        h.poll(0, &[1, 1]);
    };
    check(
        "not idempotent",
        config,
        script,
        &Expect { violated: None, allowed: &[(Invariant::Duplicate, "idempotence")] },
    );
}

/// Server 1 restarts with an empty disk and helps elect server 2, whose log ends at `last`.
fn forget_after(h: &mut History, last: Zxid) {
    h.see(0, Observation::Down { lossy: true, cause: DownCause::DiskLost });
    h.see(0, Observation::Up);
    h.zk_leader(2, 2, last);
}

#[test]
fn lost_zookeeper_transactions_allow_only_violations_that_depend_on_them() {
    let state: Script = |h| h.state(Some(1), 0, &[1, 2, 3]);
    let ids: Script = |h| {
        h.transact(101, create(znode::PRODUCER_ID_BLOCK, "", false));
    };
    let controller: Script = |h| h.take_over(1, 2);
    let nobodys: Script = |h| {
        h.transact(101, create("/nobodys", "", false));
    };
    // Each case: the lost transaction, whether it excuses a lost record, and whether it excuses a reused controller
    // epoch.
    for (forgotten, explains_loss, explains_epoch) in
        [(state, true, true), (ids, true, true), (controller, false, true), (nobodys, false, false)]
    {
        let mut h = History::started(checker_config());
        h.write(&[1, 2, 3], 0, 0, &[1, 2, 3]);
        let last = h.last_zxid();
        forgotten(&mut h);
        forget_after(&mut h, last);
        h.poll(0, &[1]);
        h.reset_offset(1, 2);
        h.poll(2, &[3, 4]);
        h.broker(2, Observation::ControllerBegin { epoch: 1 });
        let reports = h.checker.finish(h.now());
        let is_violated = |invariant: Invariant| {
            let report = reports.iter().find(|report| report.law == invariant).expect("every invariant has a report");
            matches!(report.outcome, Outcome::Broken(_))
        };
        assert_eq!(is_violated(Invariant::LostWrite), !explains_loss);
        assert_eq!(is_violated(Invariant::OnePerEpoch), !explains_epoch);
        assert!(!is_violated(Invariant::LeaderCompleteness), "the ensemble's own loss");
        assert!(is_violated(Invariant::Phantom), "record 4 was never sent, regardless of ZooKeeper's state");
    }
}
