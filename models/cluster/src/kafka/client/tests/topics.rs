//! Topics that grow, are deleted, or are created again.

use std::collections::BTreeSet;

use faultline_types::defect::{Defect, Defects};
use faultline_types::id::{BrokerId, Topic, TopicId, TopicPartition};
use faultline_types::observation::Observation;
use faultline_types::process::Loss;
use faultline_types::time::Span;

use super::consumer::{append, configured, consumer_with, read, resets};
use super::producer::{producer, producer_mut};
use super::{Broker, Node, P0, partitions};
use crate::kafka::config::ConsumerConfig;
use crate::testing::Harness;

const SECOND: Span = Span::from_secs(1);

/// Gives topic 0 this id and `count` empty partitions, which broker 1 leads in epoch 0. None deletes the topic.
fn replace_topic(harness: &mut Harness<Node>, id: u32, count: u16) {
    for broker in [1, 2] {
        let broker = harness.broker_mut(broker);
        broker.leaders = partitions(count).iter().map(|partition| (*partition, (Some(BrokerId(1)), 0))).collect();
        broker.topic_id = TopicId(id);
        broker.logs.clear();
    }
}

/// Runs for `span`, and returns the partitions that records were sent to in that time.
fn written_within(harness: &mut Harness<Node>, span: Span) -> Vec<u16> {
    let before = harness.observed.len();
    harness.run_for(span);
    let target = |what| if let Observation::Send { partition, .. } = what { Some(partition.partition) } else { None };
    harness.seen().into_iter().skip(before).filter_map(target).collect::<BTreeSet<_>>().into_iter().collect()
}

#[test]
fn a_producer_finds_added_partitions_at_its_next_refresh_and_after_a_restart() {
    let mut harness = producer(1, Span::from_ms(100), &[("metadata.max.age.ms", "10000")]);
    harness.run_for(SECOND * 2);
    replace_topic(&mut harness, 0, 3);
    assert_eq!(written_within(&mut harness, SECOND * 7), [0]);
    assert_eq!(written_within(&mut harness, SECOND * 3), [0, 1, 2]);
    assert!(harness.broker(1).end(TopicPartition { topic: Topic(0), partition: 2 }) > 0);
    harness.crash(0, Loss::Memory);
    harness.restart(0);
    assert_eq!(written_within(&mut harness, SECOND), [0, 1, 2]);
}

#[test]
fn a_producer_blocks_once_on_a_deleted_topic_and_resumes_with_the_new_partitions() {
    let options = [("metadata.max.age.ms", "2000"), ("max.block.ms", "3000")];
    let mut harness = producer(3, Span::from_ms(100), &options);
    harness.run_for(Span::from_ms(1_500));
    replace_topic(&mut harness, 0, 0);
    harness.run_for(SECOND * 20);
    let is_timeout = |what: &&Observation| matches!(what, Observation::SendUnblocked { timed_out: true });
    assert_eq!(harness.seen().iter().filter(is_timeout).count(), 1);
    replace_topic(&mut harness, 1, 2);
    assert_eq!(written_within(&mut harness, SECOND * 2), [0, 1]);
    producer_mut(&mut harness).stop_sending();
    harness.run_for(SECOND);
    assert!(producer_mut(&mut harness).is_drained());
}

#[test]
fn a_manually_assigned_consumer_ignores_added_partitions() {
    let config = ConsumerConfig { metadata_max_age_ms: 1_000, ..ConsumerConfig::default() };
    let mut harness = configured(1, config, Defects::NONE);
    replace_topic(&mut harness, 0, 2);
    harness.run_for(SECOND * 3);
    assert_eq!(harness.broker(1).session.keys().collect::<Vec<_>>(), [&P0]);
}

#[test]
fn a_consumer_keeps_its_position_in_a_recreated_topic_and_is_reset_or_skips() {
    let check = |values: &[u64], expected: &[(u64, u64)], expected_resets: &[(u64, u64)]| {
        let mut harness = consumer_with(1, "earliest", Defects::NONE);
        append(&mut harness, 1, P0, 0, &[10, 11]);
        harness.run_for(SECOND);
        // The next fetch fails with UNKNOWN_TOPIC_ID.
        replace_topic(&mut harness, 1, 1);
        append(&mut harness, 1, P0, 0, values);
        harness.run_for(SECOND);
        assert_eq!((&read(&harness)[2..], &resets(&harness)[..]), (expected, expected_resets));
    };
    check(&[20], &[(0, 20)], &[(2, 0)]);
    check(&[20, 21, 22], &[(2, 22)], &[]);
}

/// KAFKA-12257 (O05), whether or not the client sees that the topic is gone.
#[test]
fn lower_epochs_of_a_recreated_topic_are_accepted_unless_the_bug_is_on() {
    for sees_deletion in [false, true] {
        for (defects, records) in [(Defects::NONE, 1), (Defects::NONE.with(Defect::EpochSurvivesTopic), 0)] {
            let mut harness = consumer_with(1, "earliest", defects);
            harness.elect(Some(1), 3);
            harness.run_for(SECOND);
            if sees_deletion {
                replace_topic(&mut harness, 0, 0);
                harness.run_for(SECOND);
                let Node::Consumer(consumer) = harness.process(0) else { panic!("process 0 is the client") };
                assert_eq!(consumer.readable_partitions().count(), 0);
            }
            replace_topic(&mut harness, 1, 1);
            append(&mut harness, 1, P0, 0, &[20]);
            harness.run_for(SECOND * 5);
            assert_eq!(read(&harness).len(), records, "{defects:?}, {sees_deletion}");
            harness.elect(Some(1), 3);
            harness.run_for(SECOND);
            assert_eq!(read(&harness), [(0, 20)], "the epoch has caught up: {defects:?}, {sees_deletion}");
        }
    }
}
