use std::sync::Arc;

use faultline_types::defect::{Defect, Defects};
use faultline_types::id::{BrokerId, TopicPartition, ValueId};
use faultline_types::observation::Observation;
use faultline_types::process::Loss;
use faultline_types::time::{Instant, Span};

use super::{Broker, Node, P0, addresses, cluster, partitions};
use crate::kafka::client::{Consumer, ConsumerSpec, Subscribed};
use crate::kafka::config::ConsumerConfig;
use crate::kafka::protocol::{CurrentLeader, FetchRequest, RecordBatch, Request};
use crate::testing::Harness;

const SECOND: Span = Span::from_secs(1);

fn consumer(n: u16, reset: &str) -> Harness<Node> {
    consumer_with(n, reset, Defects::NONE)
}

pub(super) fn consumer_with(n: u16, reset: &str, defects: Defects) -> Harness<Node> {
    let mut config = ConsumerConfig::default();
    config.set("auto.offset.reset", reset).expect("a valid option");
    configured(n, config, defects)
}

pub(super) fn configured(n: u16, config: ConsumerConfig, defects: Defects) -> Harness<Node> {
    let spec = ConsumerSpec {
        config: Arc::new(config),
        bootstrap: addresses(),
        partitions: partitions(n),
        subscribed: Subscribed::Manually,
        start_after: Span::ZERO,
        end_offsets_every: None,
        defects,
    };
    cluster(Node::Consumer(Box::new(Consumer::new(spec))), n)
}

/// Appends one batch to a partition's log on a broker.
pub(super) fn append(harness: &mut Harness<Node>, broker: u16, partition: TopicPartition, epoch: i32, values: &[u64]) {
    let values = values.iter().map(|value| ValueId(*value)).collect();
    let base_offset = 0;
    let size = 100;
    let timestamp = Instant::ZERO;
    let batch = RecordBatch {
        base_offset,
        leader_epoch: epoch,
        producer: None,
        values,
        content: None,
        size,
        timestamp,
        transaction: Default::default(),
    };
    harness.broker_mut(broker).append(partition, &batch, epoch);
}

fn position(harness: &Harness<Node>, partition: TopicPartition) -> Option<u64> {
    let Node::Consumer(consumer) = harness.process(0) else { panic!("process 0 is the client") };
    consumer.position(partition)
}

/// Returns the offset and value of every record read from [`P0`], in order.
pub(super) fn read(harness: &Harness<Node>) -> Vec<(u64, u64)> {
    let polls = harness.seen().into_iter().filter_map(|what| match what {
        Observation::Poll { partition: P0, base_offset, values, .. } => Some((base_offset, values)),
        _ => None,
    });
    polls.flat_map(|(base, values)| (base..).zip(values.iter().map(|v| v.0).collect::<Vec<_>>())).collect()
}

pub(super) fn resets(harness: &Harness<Node>) -> Vec<(u64, u64)> {
    let reset = |what| if let Observation::PositionReset { from, to, .. } = what { Some((from, to)) } else { None };
    harness.seen().into_iter().filter_map(reset).collect()
}

fn fetches(harness: &Harness<Node>, broker: u16) -> Vec<&FetchRequest> {
    let requests = harness.broker(broker).seen.iter();
    requests
        .filter_map(|(_, _, request)| if let Request::Fetch(fetch) = request { Some(&**fetch) } else { None })
        .collect()
}

#[test]
fn everything_is_read_from_the_earliest_offset_and_the_end_offset_is_reported_once() {
    let mut harness = consumer(2, "earliest");
    append(&mut harness, 1, P0, 0, &[10, 11]);
    append(&mut harness, 1, P0, 0, &[12]);
    assert_eq!(position(&harness, P0), None);
    harness.run_for(SECOND);
    append(&mut harness, 1, P0, 0, &[13]);
    harness.run_for(SECOND);
    assert_eq!(read(&harness), [(0, 10), (1, 11), (2, 12), (3, 13)]);
    assert_eq!(position(&harness, P0), Some(4));
    let seen = harness.seen();
    assert!(matches!(&seen[0], Observation::Assign { partitions } if partitions.len() == 2));
    let ends = seen.iter().filter_map(|what| match what {
        Observation::EndOffset { partition: P0, offset } => Some(*offset),
        _ => None,
    });
    assert_eq!(ends.collect::<Vec<_>>(), [3, 4]);
    let polls = seen.iter().filter(|what| matches!(what, Observation::Poll { partition: P0, .. }));
    assert_eq!(polls.count(), 2, "batches that follow each other are one poll");
    assert_eq!(resets(&harness), []);
}

#[test]
fn an_incremental_session_names_only_what_moved() {
    let mut harness = consumer(50, "earliest");
    harness.run_for(SECOND);
    append(&mut harness, 1, P0, 0, &[10]);
    harness.run_for(SECOND);
    let requests = fetches(&harness, 1);
    assert_eq!((requests[0].session.epoch, requests[0].partitions.len()), (0, 50));
    assert!(requests.iter().skip(1).all(|request| request.session.id == 7 && request.forgotten.is_empty()));
    let named: Vec<_> = requests.iter().skip(1).flat_map(|request| &request.partitions).collect();
    assert_eq!(named.len(), 1);
    assert_eq!((named[0].partition, named[0].fetch_offset), (P0, 1));
    assert!(requests.len() > 50, "one fetch after the other");
}

#[test]
fn a_new_leader_is_followed_with_the_position_validated() {
    let mut harness = consumer(2, "earliest");
    append(&mut harness, 1, P0, 0, &[10, 11]);
    append(&mut harness, 2, P0, 0, &[10, 11]);
    harness.run_for(SECOND);
    harness.elect(Some(2), 1);
    append(&mut harness, 2, P0, 1, &[12]);
    harness.run_for(SECOND);
    assert_eq!(read(&harness), [(0, 10), (1, 11), (2, 12)]);
    assert_eq!(resets(&harness), []);
    let validated = |(_, _, request): &&(Instant, _, Request)| matches!(request, Request::OffsetsForLeaderEpoch(_));
    assert_eq!(harness.broker(2).seen.iter().filter(validated).count(), 1);
    let forgotten: Vec<_> = fetches(&harness, 1).iter().flat_map(|request| request.forgotten.clone()).collect();
    assert_eq!(forgotten, [P0]);
    assert!(fetches(&harness, 2).iter().flat_map(|r| &r.partitions).all(|p| p.current_leader_epoch == Some(1)));
}

#[test]
fn a_truncated_log_is_noticed() {
    let check = |reset: &str, expected: &[(u64, u64)], resets_to: &[(u64, u64)]| {
        let mut harness = consumer(1, reset);
        harness.run_for(SECOND); // Whatever the policy, an empty log begins and ends at 0.
        append(&mut harness, 1, P0, 0, &[10, 11, 12]);
        append(&mut harness, 2, P0, 0, &[10]);
        harness.run_for(SECOND);
        assert_eq!(position(&harness, P0), Some(3));
        harness.elect(Some(2), 1);
        append(&mut harness, 2, P0, 1, &[21, 22, 23, 24]);
        harness.run_for(SECOND);
        assert_eq!(read(&harness), expected, "{reset}");
        assert_eq!(resets(&harness), resets_to, "{reset}");
    };
    let seen = [(0, 10), (1, 11), (2, 12)];
    let after = [(0, 10), (1, 11), (2, 12), (1, 21), (2, 22), (3, 23), (4, 24)];
    check("latest", &after, &[(3, 1)]);
    check("earliest", &after, &[(3, 1)]);
    check("none", &seen, &[]);
}

#[test]
fn an_offset_out_of_range_is_reset_by_the_policy() {
    let check = |reset: &str, expected: &[(u64, u64)], to: Option<u64>| {
        let mut harness = consumer(1, reset);
        harness.run_for(SECOND); // Whatever the policy, an empty log begins and ends at 0.
        append(&mut harness, 1, P0, 0, &[10, 11, 12]);
        harness.run_for(SECOND);
        harness.broker_mut(1).logs.clear();
        append(&mut harness, 1, P0, 0, &[20]);
        harness.run_for(SECOND);
        assert_eq!(resets(&harness), expected, "{reset}");
        assert_eq!(position(&harness, P0), to);
    };
    // The log was lost and recreated in the same leader epoch, so validation cannot detect it.
    check("latest", &[(3, 1)], Some(1));
    check("earliest", &[(3, 0)], Some(1));
    check("none", &[], Some(3));
}

#[test]
fn a_broken_connection_reopens_the_session_and_loses_nothing() {
    let mut harness = consumer(3, "earliest");
    append(&mut harness, 1, P0, 0, &[10]);
    harness.run_for(SECOND);
    harness.crash(1, faultline_types::process::Loss::Memory);
    harness.run_for(SECOND);
    harness.restart(1);
    append(&mut harness, 1, P0, 0, &[11]);
    harness.run_for(Span::from_secs(3));
    assert_eq!(read(&harness), [(0, 10), (1, 11)]);
    let opened = fetches(&harness, 1).into_iter().filter(|request| request.session.epoch == 0);
    assert_eq!(opened.map(|request| request.partitions.len()).collect::<Vec<_>>(), [3, 3]);
}

#[test]
fn a_new_offset_follows_the_reset_policy() {
    let check = |reset: &str, expected: &[(u64, u64)], first: u64| {
        let mut harness = consumer(1, reset);
        append(&mut harness, 1, P0, 0, &[10, 11]);
        harness.run_for(SECOND);
        append(&mut harness, 1, P0, 0, &[12]);
        harness.run_for(SECOND);
        assert_eq!(read(&harness), expected, "{reset}");
        let began = harness.seen().into_iter().find_map(|what| match what {
            Observation::FirstPosition { partition: P0, offset } => Some(offset),
            _ => None,
        });
        assert_eq!(began, Some(first), "{reset}");
    };
    check("earliest", &[(0, 10), (1, 11), (2, 12)], 0);
    check("latest", &[(2, 12)], 2);
    check("none", &[(0, 10), (1, 11), (2, 12)], 0);
}

/// KIP-392: the consumer reads from the preferred follower until `metadata.max.age.ms` has passed.
#[test]
fn a_preferred_follower_is_read_until_the_preference_ends() {
    let mut harness = consumer(1, "earliest");
    harness.broker_mut(1).prefers = Some(BrokerId(2));
    harness.broker_mut(2).serves = true;
    append(&mut harness, 2, P0, 0, &[10]);
    harness.run_for(SECOND);
    assert_eq!((read(&harness), fetches(&harness, 1).len()), (vec![(0, 10)], 1), "the leader was asked once");
    harness.broker_mut(1).prefers = None;
    append(&mut harness, 1, P0, 0, &[10, 11]);
    harness.run_for(Span::from_secs(298));
    assert_eq!(read(&harness), [(0, 10)]);
    harness.run_for(Span::from_secs(3));
    assert_eq!(read(&harness), [(0, 10), (1, 11)], "after metadata.max.age.ms the leader is asked again");
}

/// Returns a consumer that has read one record from follower 2. The leader has a second one, and no longer redirects.
fn on_a_follower(metadata_max_age_ms: u32, defects: Defects) -> Harness<Node> {
    let mut config = ConsumerConfig { metadata_max_age_ms, ..ConsumerConfig::default() };
    config.set("auto.offset.reset", "earliest").expect("a valid option");
    let mut harness = configured(1, config, defects);
    harness.broker_mut(1).prefers = Some(BrokerId(2));
    harness.broker_mut(2).serves = true;
    append(&mut harness, 2, P0, 0, &[10]);
    append(&mut harness, 1, P0, 0, &[10, 11]);
    harness.run_for(SECOND);
    harness.broker_mut(1).prefers = None;
    assert_eq!(read(&harness), [(0, 10)]);
    harness
}

/// Measured on 4.1.1: no error and no metadata request until `metadata.max.age.ms` has passed.
#[test]
fn a_consumer_on_a_follower_without_new_records_asks_for_no_metadata() {
    let mut harness = on_a_follower(30_000, Defects::NONE);
    let asked = |harness: &Harness<Node>| {
        let seen = [1, 2].into_iter().flat_map(|id| &harness.broker(id).seen);
        seen.filter(|(_, _, request)| matches!(request, Request::Metadata { .. })).count()
    };
    let before = asked(&harness);
    harness.run_for(SECOND * 28);
    assert_eq!((asked(&harness), read(&harness).len()), (before, 1));
    harness.run_for(SECOND * 2);
    assert_eq!((asked(&harness), read(&harness).len()), (before + 1, 2));
}

/// KAFKA-14379 (O09).
#[test]
fn a_read_replica_is_left_after_an_error_a_disconnect_or_a_move_unless_the_bug_is_on() {
    let refuses: fn(&mut Harness<Node>) = |harness| harness.broker_mut(2).serves = false;
    let crashes: fn(&mut Harness<Node>) = |harness| harness.crash(2, Loss::Memory);
    let moves: fn(&mut Harness<Node>) = |harness| {
        for id in [1, 2] {
            harness.broker_mut(id).replicas = vec![BrokerId(1)];
        }
        // The loss of an unused connection only causes a metadata refresh.
        harness.crash(1, Loss::Memory);
        harness.restart(1);
    };
    for (name, event) in [("error", refuses), ("disconnect", crashes), ("move", moves)] {
        for (defects, records) in [(Defects::NONE, 2), (Defects::NONE.with(Defect::ReadReplicaKept), 1)] {
            let mut harness = on_a_follower(20_000, defects);
            event(&mut harness);
            harness.run_for(SECOND * 5);
            assert_eq!(read(&harness).len(), records, "{name} with {defects:?}");
            harness.run_for(SECOND * 20);
            assert_eq!(read(&harness).len(), 2, "{name} with {defects:?}: the preference has expired");
        }
    }
}

#[test]
fn a_read_replica_that_refuses_connections_is_left() {
    let mut config = ConsumerConfig::default();
    config.set("auto.offset.reset", "earliest").expect("a valid option");
    let mut harness = configured(1, config, Defects::NONE);
    harness.crash(2, Loss::Memory);
    harness.broker_mut(1).prefers = Some(BrokerId(2));
    append(&mut harness, 1, P0, 0, &[10]);
    harness.run_for(SECOND);
    assert_eq!(read(&harness), []);
    harness.broker_mut(1).prefers = None;
    harness.run_for(SECOND * 5);
    assert_eq!(read(&harness), [(0, 10)]);
}

#[test]
fn a_new_leader_epoch_ends_the_preference_even_with_the_bug() {
    let mut harness = on_a_follower(300_000, Defects::NONE.with(Defect::ReadReplicaKept));
    harness.elect(Some(1), 1);
    harness.broker_mut(2).serves = false;
    harness.run_for(SECOND);
    assert_eq!(read(&harness), [(0, 10), (1, 11)]);
}

/// KAFKA-7747 (G04): records rewritten below the consumer's position after a truncation are never read.
#[test]
fn the_bug_keeps_its_offset_in_a_diverged_log() {
    let check = |defects: Defects, expected: &[(u64, u64)]| {
        let mut harness = consumer_with(1, "earliest", defects);
        append(&mut harness, 1, P0, 0, &[10, 11, 12]);
        append(&mut harness, 2, P0, 0, &[10]);
        harness.run_for(SECOND);
        append(&mut harness, 2, P0, 1, &[21, 22, 23]);
        harness.elect(Some(2), 1);
        harness.run_for(SECOND);
        assert_eq!(read(&harness)[3..], *expected, "{defects:?}");
    };
    check(Defects::NONE, &[(1, 21), (2, 22), (3, 23)]);
    check(Defects::NONE.with(Defect::ConsumerBlindToTruncation), &[(3, 23)]);
}

/// Known bug X10: if the leader has more records in an epoch older than the last epoch read, its end offset does not
/// prove that the position is valid. The fixed consumer rewinds to the point of divergence, in several steps if
/// necessary.
#[test]
fn a_longer_log_of_older_epochs_is_another_history() {
    let check =
        |read_before: &[(i32, &[u64])], elected: &[(i32, &[u64])], defects: Defects, expected: &[(u64, u64)]| {
            let mut harness = consumer_with(1, "earliest", defects);
            for (broker, log) in [(1, read_before), (2, elected)] {
                for (epoch, values) in log {
                    append(&mut harness, broker, P0, *epoch, values);
                }
            }
            harness.run_for(SECOND);
            let before = read(&harness).len();
            harness.elect(Some(2), 9);
            harness.run_for(SECOND);
            assert_eq!(read(&harness)[before..], *expected, "{defects:?}");
        };
    let defective = Defects::NONE.with(Defect::ValidationByEndAlone);
    let two: &[(i32, &[u64])] = &[(0, &[10]), (2, &[11, 12])];
    let longer: &[(i32, &[u64])] = &[(0, &[10, 20, 21, 22])];
    check(two, longer, Defects::NONE, &[(1, 20), (2, 21), (3, 22)]);
    check(two, longer, defective, &[(3, 22)]);
    // The new leader knows neither epoch 3 nor epoch 1, so the consumer rewinds in two steps.
    let three: &[(i32, &[u64])] = &[(0, &[10]), (1, &[11]), (3, &[12])];
    let other: &[(i32, &[u64])] = &[(0, &[10, 20]), (2, &[21, 22])];
    check(three, other, Defects::NONE, &[(1, 20), (2, 21), (3, 22)]);
    check(three, other, defective, &[(3, 22)]);
    // The new leader has everything that was read.
    check(two, &[(0, &[10]), (2, &[11, 12, 13])], Defects::NONE, &[(3, 13)]);
    // The older epoch ends before the position: both consumers rewind, but the buggy one not far enough.
    let shorter: &[(i32, &[u64])] = &[(0, &[10, 20]), (4, &[21])];
    check(two, shorter, Defects::NONE, &[(1, 20), (2, 21)]);
    check(two, shorter, defective, &[(2, 21)]);
}

#[test]
fn a_refused_fetch_goes_to_the_hinted_leader_although_the_metadata_name_none() {
    let mut harness = consumer(1, "earliest");
    harness.run_for(SECOND);
    append(&mut harness, 2, P0, 1, &[7]);
    harness.elect(None, 0);
    harness.broker_mut(2).serves = true;
    harness.broker_mut(1).hint = Some(CurrentLeader { leader: BrokerId(2), leader_epoch: 1 });
    // Less than `retry.backoff.ms`.
    harness.run_for(Span::from_ms(50));
    assert_eq!(read(&harness), [(0, 7)]);
}

#[test]
fn a_hint_refreshes_the_metadata_only_if_there_is_no_position_to_validate() {
    let released = Defects::NONE.with(Defect::MisroutedConnection);
    for (defects, has_read, is_refreshed) in
        [(released, false, true), (released, true, false), (Defects::NONE, true, true)]
    {
        let mut harness = consumer_with(1, "earliest", defects);
        if has_read {
            append(&mut harness, 1, P0, 0, &[7]);
            append(&mut harness, 2, P0, 0, &[7]);
        }
        harness.run_for(SECOND);
        let refreshes = |harness: &Harness<Node>| {
            let requests = [1, 2].into_iter().flat_map(|broker| &harness.broker(broker).seen);
            requests.filter(|(.., request)| matches!(request, Request::Metadata { .. })).count()
        };
        let before = refreshes(&harness);

        harness.elect(Some(2), 1);
        harness.broker_mut(1).hint = Some(CurrentLeader { leader: BrokerId(2), leader_epoch: 1 });
        append(&mut harness, 2, P0, 1, &[8]);
        harness.run_for(SECOND * 2);
        assert_eq!(read(&harness).last().map(|(_, value)| *value), Some(8));
        assert_eq!(refreshes(&harness) > before, is_refreshed);
    }
}

#[test]
fn after_a_rebootstrap_nothing_is_fetched_until_metadata_name_a_leader() {
    for (strategy, without_metadata) in [("none", 1), ("rebootstrap", 0)] {
        let mut config = ConsumerConfig::default();
        config.set("metadata.recovery.strategy", strategy).expect("a valid option");
        let mut harness = configured(1, config, Defects::NONE);
        harness.run_for(SECOND);
        for broker in [1, 2] {
            harness.crash(broker, Loss::Memory);
        }
        harness.run_for(SECOND * 10);
        append(&mut harness, 1, P0, 0, &[7]);
        // A broker that starts answers with an empty list of brokers.
        for broker in [1, 2] {
            harness.broker_mut(broker).brokers.clear();
            harness.restart(broker);
        }
        harness.run_for(SECOND * 10);
        assert_eq!(read(&harness).len(), without_metadata, "{strategy}");
        for broker in [1, 2] {
            harness.broker_mut(broker).brokers = vec![BrokerId(1), BrokerId(2)];
        }
        harness.run_for(SECOND * 2);
        assert_eq!(read(&harness), [(0, 7)], "{strategy}");
    }
}
