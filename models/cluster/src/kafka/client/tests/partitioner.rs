//! Records without keys.

use faultline_types::observation::Observation;
use faultline_types::time::Span;

use super::producer::{producer, producer_mut};
use super::{Broker, Node, Script};
use crate::kafka::client::Partitioner;
use crate::kafka::release::KafkaRelease;
use crate::testing::Harness;

/// Returns a producer for three partitions that sends 100 bytes every 10 ms.
fn keyless(partitioner: Partitioner, options: &[(&str, &str)]) -> Harness<Node> {
    let mut harness = producer(3, Span::from_ms(10), options);
    let producer = producer_mut(&mut harness);
    *producer = producer.clone().without_keys(partitioner);
    harness
}

/// Runs for `seconds` more, and returns the partition of every record sent so far.
fn targets(harness: &mut Harness<Node>, seconds: u64) -> Vec<u16> {
    harness.run_for(Span::from_secs(seconds));
    let target = |what| if let Observation::Send { partition, .. } = what { Some(partition.partition) } else { None };
    harness.seen().into_iter().filter_map(target).collect()
}

/// Returns the lengths of the completed sequences of records that went to one partition.
fn streaks(targets: &[u16]) -> Vec<usize> {
    targets.chunk_by(|a, b| a == b).map(<[u16]>::len).rev().skip(1).collect()
}

#[test]
fn the_partitioner_follows_the_version() {
    let of = |version: &str| Partitioner::of(Some(KafkaRelease::parse(version).expect("a known version")));
    assert_eq!([of("2.8.2"), of("3.6.2")], [Partitioner::StickyPerBatch, Partitioner::UniformSticky]);
    assert_eq!(Partitioner::of(None), Partitioner::UniformSticky);
}

#[test]
fn since_3_3_the_partition_changes_after_batch_size_bytes() {
    // Each record is a batch of 171 bytes, so six of them pass 1,000 bytes. The same partition may be drawn again.
    let streaks = streaks(&targets(&mut keyless(Partitioner::UniformSticky, &[("batch.size", "1000")]), 5));
    assert!(streaks.contains(&6) && streaks.iter().all(|length| length % 6 == 0), "{streaks:?}");
}

#[test]
fn before_3_3_the_partition_changes_with_each_batch() {
    for (linger, expected) in [("0", 1), ("35", 4)] {
        let streaks = streaks(&targets(&mut keyless(Partitioner::StickyPerBatch, &[("linger.ms", linger)]), 3));
        assert!(streaks.len() > 40 && streaks.iter().all(|length| *length == expected), "{streaks:?}");
    }
}

#[test]
fn partitions_without_a_leader_are_skipped() {
    for partitioner in [Partitioner::RoundRobin, Partitioner::StickyPerBatch, Partitioner::UniformSticky] {
        let mut harness = keyless(partitioner, &[("batch.size", "200")]);
        harness.elect(None, 0);
        let during = targets(&mut harness, 3);
        assert_eq!([0, 1, 2].map(|it| during.contains(&it)), [false, true, true], "{partitioner:?}");
        harness.elect(Some(1), 1);
        assert!(targets(&mut harness, 2).contains(&0), "{partitioner:?}");
    }
}

/// KIP-794: the older partitioner favours a slow broker, because its batches stay open for longer.
#[test]
fn only_the_newer_partitioner_avoids_a_broker_that_does_not_respond() {
    let percent = |partitioner| {
        let mut harness = keyless(partitioner, &[("batch.size", "1000")]);
        harness.elect(Some(2), 1);
        harness.broker_mut(2).script.extend([Script::Silence; 5]);
        let targets = targets(&mut harness, 21);
        100 * targets.iter().filter(|it| **it == 0).count() / targets.len()
    };
    let (old, new) = (percent(Partitioner::StickyPerBatch), percent(Partitioner::UniformSticky));
    assert!(old > 50 && new < 15, "{old} % and {new} %");
}
