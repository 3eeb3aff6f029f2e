//! The failure rules of librdkafka, sarama and franz-go.

use faultline_types::id::ValueId;
use faultline_types::kafka::profile::ClientProfile::{self, FranzGo, Java, Librdkafka, Sarama};
use faultline_types::observation::Observation;
use faultline_types::process::Loss;
use faultline_types::time::{Instant, Span};

use super::producer::{Outcome, outcomes, producer_mut, producer_with, send, sent};
use super::{Broker, Node, P0, Script};
use crate::kafka::config::ProducerConfig;
use crate::kafka::protocol::{CurrentLeader, ErrorCode, Request};
use crate::testing::Harness;

const SECOND: Span = Span::from_secs(1);
const HOUR: Span = Span::from_secs(3_600);
const NOT_ENOUGH: Script = Script::Refuse(ErrorCode::NotEnoughReplicas);

/// Creates a producer of one partition that sends a record every 20 ms, with `acks=all`.
fn producer(profile: ClientProfile, options: &[(&str, &str)]) -> Harness<Node> {
    let mut config = profile.producer(ProducerConfig::default());
    for (name, value) in [("acks", "all")].iter().chain(options) {
        config.set(name, value).expect("a valid option");
    }
    producer_with(1, Span::from_ms(20), config)
}

fn results(harness: &Harness<Node>) -> Vec<Outcome> {
    outcomes(harness).into_iter().map(|(_, outcome)| outcome).collect()
}

/// Returns the times at which the brokers received the requests that match.
fn arrivals(harness: &Harness<Node>, matches: fn(&Request) -> bool) -> Vec<Instant> {
    let seen = [1, 2].into_iter().flat_map(|id| &harness.broker(id).seen);
    let mut times: Vec<Instant> = seen.filter(|(.., request)| matches(request)).map(|(at, ..)| *at).collect();
    times.sort();
    times
}

fn attempts(harness: &Harness<Node>) -> Vec<Instant> {
    arrivals(harness, |request| matches!(request, Request::Produce(_)))
}

fn lookups(harness: &Harness<Node>) -> Vec<Instant> {
    arrivals(harness, |request| matches!(request, Request::Metadata { .. }))
}

fn seconds(span: Span) -> u64 {
    span.as_ns() / SECOND.as_ns()
}

fn log(harness: &Harness<Node>) -> Vec<ValueId> {
    harness.broker(1).logs[&P0].iter().flat_map(|batch| batch.values.iter().copied()).collect()
}

#[test]
fn the_client_and_the_broker_have_separate_timeouts() {
    for (profile, broker_wait, client_wait) in
        [(Java, 30, 30), (Librdkafka, 30, 60), (Sarama, 10, 30), (FranzGo, 10, 20)]
    {
        let mut harness = producer(profile, &[]);
        harness.script(&[Script::Silence]);
        send(&mut harness, 1);
        harness.run_for(Span::from_secs(100));
        assert_eq!(seconds(harness.broker(1).produced()[0].timeout), broker_wait, "{profile:?}");
        let attempts = attempts(&harness);
        assert_eq!(seconds(attempts[1] - attempts[0]), client_wait, "{profile:?}");
        assert_eq!(results(&harness), [Outcome::Ok(Some(0))], "{profile:?}");
    }
}

#[test]
fn each_library_has_its_own_patience_with_a_paused_broker() {
    for (profile, expected) in [(Java, 30), (Librdkafka, 10), (Sarama, 90), (FranzGo, 10)] {
        let mut harness = producer(profile, &[]);
        [1, 2].into_iter().for_each(|id| harness.broker_mut(id).is_paused = true);
        harness.run_for(Span::from_secs(100));
        let first = [1, 2].into_iter().flat_map(|id| &harness.broker(id).closed).min();
        assert_eq!(first.map(|at| seconds(*at - Instant::ZERO)), Some(expected), "{profile:?}");
    }
}

#[test]
fn librdkafka_disconnects_when_the_records_of_a_request_expire() {
    let mut harness = producer(Librdkafka, &[("delivery.timeout.ms", "7500")]);
    harness.script(&[Script::Silence]);
    send(&mut harness, 1);
    harness.run_for(Span::from_secs(20));
    assert_eq!(results(&harness), [Outcome::Unknown(ErrorCode::RequestTimedOut)]);
    let closed = harness.broker(1).closed.last().expect("the connection is closed");
    assert_eq!(seconds(*closed - attempts(&harness)[0]), 7);
}

#[test]
fn sarama_gives_up_after_three_retries() {
    for (refusals, expected) in [(3, Outcome::Ok(Some(0))), (4, Outcome::Fail(ErrorCode::NotEnoughReplicas))] {
        let mut harness = producer(Sarama, &[]);
        harness.script(&vec![NOT_ENOUGH; refusals]);
        send(&mut harness, 1);
        harness.run_for(SECOND);
        assert_eq!((results(&harness), attempts(&harness).len()), (vec![expected], 4));
        assert_eq!(lookups(&harness).len(), 1 + 3, "one at the start and one before each retry");
    }
}

#[test]
fn sarama_counts_an_attempt_for_the_records_behind_a_failed_one() {
    let mut harness = producer(Sarama, &[("retries", "1")]);
    harness.script(&[Script::Silence, NOT_ENOUGH]);
    send(&mut harness, 3);
    harness.run_for(Span::from_secs(40));
    assert!(harness.broker(1).produced().iter().all(|request| request.batches[0].1.values.len() == 1));
    assert_eq!(attempts(&harness).len(), 2, "only the first record is ever sent");
    assert!(results(&harness).iter().all(|outcome| !matches!(outcome, Outcome::Ok(_))));
    assert!(producer_mut(&mut harness).is_drained());
}

#[test]
fn a_refused_connection_is_an_attempt_only_for_sarama() {
    for (profile, failures) in [(Sarama, 1), (Librdkafka, 0), (FranzGo, 0)] {
        let mut harness = producer(profile, &[("retries", "3")]);
        harness.run_for(Span::from_ms(500));
        harness.crash(1, Loss::Memory);
        send(&mut harness, 1);
        harness.run_for(Span::from_secs(60));
        assert_eq!(results(&harness).len(), failures, "{profile:?}");
    }
}

#[test]
fn only_sarama_fails_the_records_of_a_partition_without_a_leader() {
    let failed = [Outcome::Unknown(ErrorCode::LeaderNotAvailable)];
    for (profile, expected) in [(Sarama, &failed[..]), (Librdkafka, &[]), (FranzGo, &[])] {
        let mut harness = producer(profile, &[]);
        harness.elect(None, 1);
        send(&mut harness, 1);
        harness.run_for(Span::from_secs(3));
        assert_eq!(results(&harness), expected, "{profile:?}");
    }
}

#[test]
fn franz_go_fails_the_records_of_a_missing_topic_without_blocking() {
    let mut harness = producer(FranzGo, &[]);
    [1, 2].into_iter().for_each(|id| harness.broker_mut(id).leaders.clear());
    send(&mut harness, 1);
    harness.run_for(Span::from_secs(30));
    assert_eq!(results(&harness), [Outcome::Unknown(ErrorCode::UnknownTopicOrPartition)]);
    assert!(!harness.seen().iter().any(|what| matches!(what, Observation::SendBlocked { .. })));
}

#[test]
fn franz_go_keeps_a_record_that_the_others_give_up() {
    let timed_out = Outcome::Unknown(ErrorCode::RequestTimedOut);
    for (profile, expected) in [(Java, timed_out), (Librdkafka, timed_out), (FranzGo, Outcome::Ok(Some(0)))] {
        let mut harness = producer(profile, &[]);
        harness.elect(None, 1);
        send(&mut harness, 1);
        harness.run_for(HOUR);
        harness.elect(Some(1), 2);
        harness.run_for(Span::from_secs(6));
        assert_eq!(results(&harness), [expected], "{profile:?}");
    }
}

#[test]
fn franz_go_applies_its_limits_only_while_the_outcome_is_known() {
    let appended = Script::AppendThenRefuse(ErrorCode::NotEnoughReplicasAfterAppend);
    for limit in [("delivery.timeout.ms", "2000"), ("retries", "1")] {
        for (first, is_kept) in [(appended, true), (NOT_ENOUGH, false)] {
            let mut harness = producer(FranzGo, &[limit]);
            harness.script(&[first, NOT_ENOUGH, NOT_ENOUGH]);
            send(&mut harness, 1);
            harness.run_for(Span::from_secs(30));
            let [outcome] = results(&harness)[..] else { panic!("one record has one result") };
            assert_eq!(outcome == Outcome::Ok(Some(0)), is_kept, "{limit:?}, {first:?}: {outcome:?}");
        }
    }
}

#[test]
fn franz_go_retries_with_the_next_metadata_refresh() {
    let mut harness = producer(FranzGo, &[]);
    harness.script(&[NOT_ENOUGH; 3]);
    send(&mut harness, 1);
    harness.run_for(Span::from_secs(30));
    let pauses = |times: &[Instant]| times.windows(2).map(|pair| seconds(pair[1] - pair[0])).collect::<Vec<_>>();
    assert_eq!(pauses(&lookups(&harness)), [5, 5, 5]);
    assert_eq!(pauses(&attempts(&harness)[1..]), [5, 5]);
}

#[test]
fn librdkafka_finds_a_new_leader_while_it_waits_to_reconnect() {
    let mut harness = producer(Librdkafka, &[("reconnect.backoff.ms", "10000")]);
    harness.run_for(Span::from_ms(500));
    harness.crash(1, Loss::Memory);
    send(&mut harness, 1);
    harness.run_for(Span::from_secs(3));
    harness.elect(Some(2), 1);
    harness.run_for(Span::from_ms(1_100));
    assert_eq!(results(&harness), [Outcome::Ok(Some(0))]);
}

#[test]
fn sarama_ignores_leader_hints() {
    for (profile, follows) in [(Librdkafka, true), (FranzGo, true), (Sarama, false)] {
        let mut harness = producer(profile, &[]);
        harness.script(&[Script::Refuse(ErrorCode::NotLeaderOrFollower)]);
        harness.broker_mut(1).hint = Some(CurrentLeader { leader: harness.broker(2).id, leader_epoch: 1 });
        send(&mut harness, 1);
        harness.run_for(SECOND);
        assert_eq!(harness.broker(2).end(P0) == 1, follows, "{profile:?}");
    }
}

#[test]
fn a_full_buffer_fails_a_send_in_librdkafka_and_blocks_it_in_the_go_libraries() {
    for (profile, limit, expected_sent, expected_failed) in [
        (Librdkafka, ("buffer.records", "5"), 100, 95),
        (Librdkafka, ("buffer.memory", "500"), 100, 95),
        (FranzGo, ("buffer.records", "5"), 6, 0),
        (Sarama, ("batch.size", "620"), 7, 0),
    ] {
        let mut harness = producer(profile, &[limit]);
        harness.script(&[Script::Silence; 5]);
        harness.run_for(Span::from_ms(2_990));
        assert_eq!(sent(&harness).len(), expected_sent, "{profile:?}");
        assert_eq!(results(&harness), vec![Outcome::Fail(ErrorCode::RequestTimedOut); expected_failed], "{profile:?}");
    }
}

#[test]
fn each_library_has_its_own_number_of_batches_in_flight() {
    for (profile, idempotence, expected) in [
        (Librdkafka, "false", 20),
        (Librdkafka, "true", 5),
        (Sarama, "false", 1),
        (FranzGo, "true", 5),
        (FranzGo, "false", 1),
    ] {
        let mut harness = producer(profile, &[("enable.idempotence", idempotence)]);
        harness.script(&[Script::Silence; 20]);
        send(&mut harness, 20);
        harness.run_for(SECOND);
        assert_eq!(attempts(&harness).len(), expected, "{profile:?} with idempotence {idempotence}");
    }
}

#[test]
fn librdkafka_reorders_only_when_a_later_request_succeeds() {
    for (script, order) in [
        (&[Script::Silence, Script::Silence, Script::Close][..], [0, 1, 2]),
        (&[NOT_ENOUGH], [0, 1, 2]),
        (&[Script::Silence], [1, 2, 0]),
    ] {
        let mut harness = producer(Librdkafka, &[]);
        harness.script(script);
        send(&mut harness, 3);
        harness.run_for(Span::from_secs(70));
        assert_eq!(log(&harness), order.map(|at| sent(&harness)[at]), "{script:?}");
    }
}

#[test]
fn the_go_libraries_return_to_the_bootstrap_list_once_every_broker_has_failed() {
    for profile in [Sarama, FranzGo] {
        for (down, rebootstraps) in [(&[1][..], false), (&[1, 2], true)] {
            let mut harness = producer(profile, &[]);
            harness.run_for(Span::from_secs(2));
            producer_mut(&mut harness).set_bootstrap_redirected(true);
            down.iter().for_each(|broker| harness.crash(*broker, Loss::Memory));
            harness.run_for(Span::from_secs(30));
            // The redirected name leads to another cluster, so the process exits when it looks the name up.
            assert_eq!(!harness.is_up(0), rebootstraps, "{profile:?} without {down:?}");
        }
    }
}
