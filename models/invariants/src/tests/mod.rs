//! Tests that every invariant fails on a violating history and passes on a similar legal one.

mod cleanup;
mod clients;
mod group_protocols;
mod groups;
pub(super) mod history;
mod liveness;
mod metadata;
mod migration;
mod mirrors;
mod operations;
mod outside;
mod preconditions;
mod quorum;
mod replicas;
mod store;
mod transactions;
mod zookeeper;

use faultline_types::id::{SessionId, Zxid};
use faultline_types::kafka::config::Acks;
use faultline_types::observation::{Observation, TruncateReason, ZkRole};

use crate::{CheckerConfig, Invariant, InvariantReport, Outcome};
use history::{History, P, checker_config, create};

/// The expected result of a history: the first invariant violated, if any, and the allowed violations.
pub(super) struct Expect {
    pub(super) violated: Option<Invariant>,
    pub(super) allowed: &'static [(Invariant, &'static str)],
}

/// Runs a history on a started cluster and asserts the expected result.
pub(super) fn check(name: &str, config: CheckerConfig, script: impl FnOnce(&mut History), expect: &Expect) {
    assert_eq!(unexpected_result(name, config, script, expect), None);
}

/// Runs a history on a started cluster and describes any unexpected result.
fn unexpected_result(
    name: &str,
    config: CheckerConfig,
    script: impl FnOnce(&mut History),
    expect: &Expect,
) -> Option<String> {
    let mut history = History::started(config);
    script(&mut history);
    let reports = history.checker.finish(history.now());
    let first = history.checker.first_violation();
    let violated: Vec<Invariant> =
        reports.iter().filter(|r| matches!(r.outcome, Outcome::Broken(_))).map(|r| r.law).collect();
    let allowed: Vec<(Invariant, &[String])> =
        reports.iter().filter(|report| report.permitted > 0).map(|report| (report.law, &report.notes[..])).collect();
    let violations_match = match expect.violated {
        Some(invariant) => violated.contains(&invariant) && first.is_none_or(|first| first.law == invariant),
        None => violated.is_empty(),
    };
    let is_allowed = |((invariant, notes), (expected, reason)): (&(Invariant, &[String]), &(Invariant, &str))| {
        invariant == expected && notes.len() == 1 && notes[0].contains(reason)
    };
    let allowances_match = allowed.len() == expect.allowed.len() && allowed.iter().zip(expect.allowed).all(is_allowed);
    let wanted = expect.violated.map_or("none", Invariant::name);
    (!violations_match || !allowances_match)
        .then(|| format!("{name}: {wanted} expected, broken {violated:?}, first {first:?}, permitted {allowed:?}"))
}

/// Invariants that only report a measurement and never fail.
const REPORTED: &[Invariant] =
    &[Invariant::RealtimeLag, Invariant::ConsumeCount, Invariant::ViewStaleness, Invariant::OverlapBound];

/// Broker 3 has two records, of which epoch 0 commits the first and epoch 2 the second. It then truncates as a follower
/// of epoch 1.
fn follow_deposed_leader(h: &mut History, to: u64) {
    [1, 2, 3].into_iter().for_each(|broker| h.append(broker, 0, 0, &[1]));
    h.high_watermark(&[1], 0, 1);
    [1, 3].into_iter().for_each(|broker| h.append(broker, 1, 0, &[2]));
    h.state(Some(2), 1, &[1, 2, 3]);
    h.state(Some(1), 2, &[1]);
    h.begin(1, 2);
    h.high_watermark(&[1], 2, 2);
    h.truncate(3, 2, to, 1, TruncateReason::DivergingEpoch);
}

type Script = fn(&mut History);

/// An invariant, a history that violates it, and a similar legal one.
type Case = (Invariant, Script, Script);

/// Cases for safety invariants. The submodules have more, by subject.
const CASES: &[Case] = &[
    (
        Invariant::LostWrite,
        |h| {
            h.write(&[1, 2, 3], 0, 0, &[1, 2, 3]);
            h.poll(0, &[1]);
            h.see(7, Observation::PositionReset { partition: P, from: 1, to: 2 });
            h.poll(2, &[3]);
        },
        // A record acknowledged beyond the last read is not lost yet.
        |h| {
            h.write(&[1, 2, 3], 0, 0, &[1, 2, 3]);
            h.poll(0, &[1, 2]);
        },
    ),
    (
        Invariant::Unseen,
        |h| {
            h.write(&[1, 2, 3], 0, 0, &[1, 2]);
            h.pass(31);
            h.poll(0, &[1]);
            h.end_offset(1);
        },
        // Acknowledged while the end offset request was in flight.
        |h| {
            h.write(&[1, 2, 3], 0, 0, &[1, 2]);
            h.pass(29);
            h.poll(0, &[1]);
            h.end_offset(1);
        },
    ),
    (
        Invariant::Duplicate,
        |h| {
            h.write(&[1, 2, 3], 0, 0, &[1, 2]);
            h.poll(0, &[1, 2, 1]);
        },
        |h| {
            h.write(&[1, 2, 3], 0, 0, &[1, 2]);
            h.poll(0, &[1, 2]);
            h.see(7, Observation::Assign { partitions: [P].into() });
            h.poll(0, &[1, 2]);
        },
    ),
    (
        Invariant::InconsistentOffsets,
        |h| {
            h.write(&[1, 2, 3], 0, 0, &[1, 2]);
            h.send(3);
            h.poll(0, &[1, 3]);
        },
        |h| {
            h.write(&[1, 2, 3], 0, 0, &[1, 2]);
            h.write(&[1, 2, 3], 2, 0, &[3]);
            h.poll(0, &[1, 2, 3]);
        },
    ),
    (
        Invariant::Phantom,
        |h| h.poll(0, &[1]),
        |h| {
            h.write(&[1, 2, 3], 0, 0, &[1]);
            h.poll(0, &[1]);
        },
    ),
    (
        Invariant::LeaderInIsr,
        |h| h.state(Some(1), 1, &[2, 3]),
        |h| {
            h.state(None, 1, &[2, 3]);
            h.state(Some(2), 2, &[2, 3]);
        },
    ),
    (
        Invariant::OneLeaderPerEpoch,
        |h| h.begin(2, 0),
        |h| {
            h.state(Some(2), 1, &[1, 2, 3]);
            h.begin(2, 1);
            h.begin(2, 1);
        },
    ),
    (
        Invariant::LogMatch,
        |h| {
            h.state(Some(1), 0, &[1, 2]);
            h.write(&[1, 2], 0, 0, &[1, 2]);
            h.append(3, 0, 0, &[1]);
            h.append(3, 1, 7, &[9]);
            h.high_watermark(&[1, 3], 0, 2);
        },
        // A tail above the high watermark may differ.
        |h| {
            h.state(Some(1), 0, &[1, 2]);
            h.write(&[1, 2], 0, 0, &[1, 2]);
            h.append(3, 0, 0, &[1]);
            h.append(3, 1, 7, &[9]);
            h.reports(3, 0, 1);
        },
    ),
    (
        Invariant::LeaderComplete,
        |h| {
            h.state(Some(1), 0, &[1, 2]);
            h.write(&[1, 2], 0, 0, &[1, 2]);
            // The broker has not re-registered yet and so is not a candidate, but is elected anyway.
            h.down(3, false);
            h.state(Some(1), 0, &[1, 2, 3]);
            h.broker(3, Observation::Up);
            h.load(3, 0);
            h.state(Some(3), 1, &[3]);
            h.begin(3, 1);
        },
        // A tail that was not committed may be missing.
        |h| {
            h.write(&[1, 2, 3], 0, 0, &[1, 2]);
            h.append(1, 2, 0, &[3]);
            h.state(Some(2), 1, &[2, 3]);
            h.begin(2, 1);
            h.append(2, 2, 1, &[4]);
            h.append(3, 2, 1, &[4]);
            h.truncate(1, 3, 2, 1, TruncateReason::DivergingEpoch);
            h.append(1, 2, 1, &[4]);
            h.high_watermark(&[2, 1], 1, 3);
        },
    ),
    (
        Invariant::CandidateComplete,
        |h| {
            h.state(Some(1), 0, &[1, 2]);
            h.write(&[1, 2], 0, 0, &[1, 2]);
            h.append(3, 0, 0, &[1]);
            h.state(Some(1), 0, &[1, 2, 3]);
        },
        // The registration of an earlier incarnation does not make it a candidate.
        |h| {
            h.state(Some(1), 0, &[1, 2]);
            h.write(&[1, 2], 0, 0, &[1, 2]);
            h.append(3, 0, 0, &[1]);
            h.down(3, false);
            h.broker(3, Observation::Up);
            h.load(3, 1);
            h.state(Some(1), 0, &[1, 2, 3]);
        },
    ),
    (
        Invariant::CandidateComplete,
        // A controller elected after the restart keeps the earlier incarnation's ISR membership.
        |h| {
            h.write(&[1, 2, 3], 0, 0, &[1, 2]);
            h.down(2, true);
            h.broker(2, Observation::Up);
            h.load(2, 1);
            h.register(2);
            h.take_over(3, 2);
        },
        // Until confirmed, the membership belongs to the earlier incarnation; the new controller removes it.
        |h| {
            h.write(&[1, 2, 3], 0, 0, &[1, 2]);
            h.down(2, true);
            h.elect_controller(3, 2);
            h.broker(2, Observation::Up);
            h.load(2, 1);
            h.register(2);
            h.state(Some(1), 1, &[1, 3]);
            h.broker(3, Observation::ControllerReady { epoch: 2 });
        },
    ),
    (Invariant::AckRule, |h| h.acknowledge(Acks::All, 4, 2), |h| h.acknowledge(Acks::All, 5, 2)),
    (Invariant::AckRule, |h| h.acknowledge(Acks::All, 5, 1), |h| h.acknowledge(Acks::Leader, 0, 1)),
    (
        Invariant::TruncBelowHw,
        |h| {
            h.write(&[1, 2, 3], 0, 0, &[1, 2]);
            h.truncate(3, 2, 1, 0, TruncateReason::DivergingEpoch);
        },
        // Legal: a deposed leader truncates records that lie below TrueHW but are not the committed ones.
        |h| {
            h.append(1, 0, 0, &[1, 2]);
            h.state(Some(2), 1, &[2, 3]);
            h.begin(2, 1);
            h.write(&[2, 3], 0, 1, &[3, 4]);
            h.truncate(1, 2, 0, 1, TruncateReason::DivergingEpoch);
        },
    ),
    (
        // A follower of a deposed leader may lose only the records that a later epoch has committed.
        Invariant::TruncBelowHw,
        |h| follow_deposed_leader(h, 0),
        |h| follow_deposed_leader(h, 1),
    ),
    (
        // A replica truncates below its own high watermark. That is a violation even if its records were not committed.
        Invariant::TruncBelowHw,
        |h| {
            h.append(3, 0, 0, &[1]);
            h.reports(3, 0, 1);
            h.truncate(3, 1, 0, 0, TruncateReason::EpochQuery);
        },
        |h| {
            h.write(&[1, 2, 3], 0, 0, &[1, 2]);
            h.append(1, 2, 0, &[3]);
            h.append(3, 2, 0, &[3]);
            h.truncate(3, 3, 2, 0, TruncateReason::OutOfRange);
        },
    ),
    (
        Invariant::OnePerEpoch,
        |h| h.elect_controller(2, 1),
        |h| {
            h.broker(1, Observation::ControllerBegin { epoch: 1 });
            h.elect_controller(2, 2);
        },
    ),
    (
        Invariant::ZombieNoEffect,
        |h| {
            h.elect_controller(2, 2);
            let zxid = h.transact(101, create("/x", "", false));
            h.effect(1, 1, zxid);
        },
        // Legal: the write was accepted before the new controller's election, and only reported after it.
        |h| {
            let zxid = h.transact(101, create("/x", "", false));
            h.elect_controller(2, 2);
            h.effect(1, 1, zxid);
            h.effect(2, 2, Zxid::new(1, 900));
        },
    ),
    (Invariant::ZombieNoEffect, |h| h.request((1, 2), (7, 7), true), |h| h.request((1, 2), (7, 7), false)),
    (Invariant::StaleRequestRejected, |h| h.request((1, 1), (6, 7), true), |h| h.request((1, 1), (8, 7), true)),
    (Invariant::StaleRequestRejected, |h| h.request((1, 1), (0, 7), true), |h| h.request((2, 1), (-1, 7), true)),
    (
        Invariant::Prefix,
        |h| {
            let txn = h.propose(101, create("/x", "", false));
            h.commit(&txn);
            h.apply(3, &txn);
            h.see(1, Observation::ZkApply { txn, digest: 9, tree: None });
        },
        // A server that starts again applies an uncommitted tail, which the next leader does not hold.
        |h| {
            let last = h.transact(101, create("/x", "", false));
            let tail = h.propose(101, create("/dead", "", false));
            h.apply(1, &tail);
            h.zk_leader(3, 2, last);
            let next = h.propose(101, create("/y", "", false));
            h.commit(&next);
            h.apply(3, &next);
            h.see(1, Observation::ZkApply { txn: tail, digest: 9, tree: None });
        },
    ),
    (
        Invariant::LeaderCompleteness,
        |h| {
            let last = h.transact(101, create("/x", "", false));
            h.role(1, ZkRole::Leading, 2, Zxid(last.0 - 1));
        },
        // An old leader that is established late need not have the transactions of later epochs.
        |h| {
            let last = h.transact(101, create("/x", "", false));
            h.zk_leader(3, 4, last);
            h.transact(101, create("/y", "", false));
            h.role(1, ZkRole::Leading, 3, last);
        },
    ),
    (
        Invariant::EphemeralGone,
        |h| {
            let session = SessionId(1);
            let zxid = Zxid::new(1, 9);
            h.see(0, Observation::ZkSessionClosed { session, zxid, left: 1 });
        },
        |h| {
            let session = SessionId(1);
            let zxid = Zxid::new(1, 9);
            h.see(0, Observation::ZkSessionClosed { session, zxid, left: 0 });
        },
    ),
    (
        Invariant::EphemeralGone,
        |h| {
            h.expire(3);
            h.transact(3, create("/x", "", true));
        },
        |h| {
            h.expire(3);
            h.transact(4, create("/y", "", true));
        },
    ),
];

#[test]
fn each_safety_invariant_fails_only_on_its_own_violation() {
    let all_cases = [
        CASES,
        replicas::CASES,
        clients::CASES,
        metadata::CASES,
        zookeeper::CASES,
        quorum::CASES,
        operations::CASES,
        cleanup::CASES,
    ]
    .concat();
    let error_messages: Vec<String> = all_cases
        .iter()
        .flat_map(|(invariant, bad, good)| {
            let fires = Expect { violated: Some(*invariant), allowed: &[] };
            let silent = Expect { violated: None, allowed: &[] };
            let planted = unexpected_result(&format!("{invariant} planted"), checker_config(), bad, &fires);
            [planted, unexpected_result(&format!("{invariant} sound"), checker_config(), good, &silent)]
        })
        .flatten()
        .collect();
    assert!(error_messages.is_empty(), "{error_messages:#?}");
    let elsewhere = [
        liveness::planted().as_slice(),
        REPORTED,
        groups::LIVENESS,
        mirrors::PLANTED,
        migration::PLANTED,
        &operations::planted(),
        &transactions::planted(),
    ]
    .concat();
    for invariant in Invariant::ALL.iter().filter(|invariant| !elsewhere.contains(invariant)) {
        let all_cases = || all_cases.iter().chain(groups::CASES);
        let of_protocols = group_protocols::CASES.iter().any(|(planted, ..)| planted == invariant);
        assert!(
            of_protocols || all_cases().any(|(planted, ..)| planted == invariant),
            "{invariant} has no violating history"
        );
    }
}

#[test]
fn each_invariant_has_a_description_and_a_source() {
    for invariant in Invariant::ALL {
        assert!(!invariant.description().is_empty() && !invariant.source().is_empty(), "{invariant}");
    }
}

#[test]
fn measurements_are_reported_and_never_fail() {
    let mut history = History::started(checker_config());
    history.write(&[1, 2, 3], 0, 0, &[1]);
    history.poll(0, &[1]);
    history.write(&[1, 2, 3], 1, 0, &[2]);
    history.pass(4);
    history.poll(1, &[2]);
    history.see(7, Observation::Assign { partitions: [P].into() });
    history.poll(0, &[1, 2]);
    history.store(Some(1), 0, &[1, 2]);
    history.pass(5);
    (1..=3).for_each(|broker| history.serve(broker, Some(1), 0, &[1, 2]));
    let reports = history.checker.finish(history.now());
    let words = [
        (Invariant::RealtimeLag, "max 4.001 s"),
        (Invariant::ConsumeCount, "records read: 4; re-read by the same consumer: 2"),
        (Invariant::ViewStaleness, "up to 5.00"),
    ];
    for (invariant, words) in words {
        let InvariantReport { notes, outcome, .. } = &reports[invariant as usize];
        assert!(notes.len() == 1 && notes[0].contains(words) && *outcome == Outcome::Held, "{invariant}: {notes:?}");
    }
}

#[test]
fn an_invariant_without_checks_is_not_reported_as_passed() {
    let history = History::started(checker_config());
    let reports = history.checker.finish(history.now());
    let outcome = |invariant: Invariant| reports[invariant as usize].outcome.clone();
    assert_eq!(outcome(Invariant::TruncBelowHw), Outcome::NotExercised);
    assert!(matches!(outcome(Invariant::Unseen), Outcome::NotJudged(_)));
    assert!(matches!(outcome(Invariant::IsrFull), Outcome::NotJudged(_)));
    assert_eq!(outcome(Invariant::LeaderInIsr), Outcome::Held);
    assert_eq!(P, history.checker.facts().partitions[0].partition);
}
