//! Retention, and followers that serve consumers.

use faultline_types::defect::Defect;

use super::delayed_fetches::position;
use super::*;
use crate::kafka::config::ReplicaSelector;

/// Configures segments of two batches and a retention of one and a half segments.
fn set_short_retention(config: &mut BrokerConfig) {
    config.log_segment_bytes = 250;
    config.log_retention_bytes = 300;
    config.log_retention_check_interval_ms = 1_000;
}

fn starts(cluster: &Cluster) -> [u64; 3] {
    ALL.map(|id| cluster.harness.process(id as u16).manager.partitions.get(P0).unwrap().log.log_start())
}

#[test]
fn every_replica_deletes_whole_segments_below_its_high_watermark() {
    let mut cluster = Cluster::led_by_0(set_short_retention);
    (0..10).for_each(|_| cluster.produce(0, Acks::All, 1));
    cluster.run_ms(29_000);
    assert_eq!(starts(&cluster), [0, 0, 0], "background tasks begin after half a minute");
    cluster.run_ms(2_000);
    assert_eq!(starts(&cluster), [6, 6, 6], "1000 bytes, 300 to keep: three segments of 200 go");
    cluster.harness.hold(0, 1);
    cluster.harness.hold(0, 2);
    (0..10).for_each(|_| cluster.produce(0, Acks::Leader, 1));
    cluster.run_ms(2_000);
    assert_eq!((cluster.ends(0), starts(&cluster)), ((20, 10), [10, 6, 6]), "nothing above the high watermark goes");
    let starts = cluster.observed(0, |what| match what {
        Observation::LogStart { log_start, .. } => Some(*log_start),
        _ => None,
    });
    assert_eq!(starts, [6, 10]);
    let values: Vec<u64> = cluster.values_from(0, 10);
    assert_eq!(values, (11..=20).collect::<Vec<_>>());
}

/// A follower whose log ends before its leader's log start truncates fully. With KAFKA-9491 (R16) it keeps its old high
/// watermark, and cannot serve fetches.
#[test]
fn a_follower_that_retention_overtook_begins_where_its_leader_does() {
    for (defects, during) in [(Defects::NONE, 6), (Defects::NONE.with(Defect::StaleHwAfterFullTruncation), 0)] {
        let mut cluster = Cluster::with_defects(set_short_retention, defects);
        cluster.harness.hold(0, 2); // Cut off before its first fetch, which would get it proposed for the ISR.
        cluster.elect(&ALL, 0, 1, &[0, 1]);
        cluster.run_ms(100);
        (0..10).for_each(|_| cluster.produce(0, Acks::All, 1));
        cluster.run_ms(31_000);
        assert_eq!(starts(&cluster), [6, 6, 0]);
        cluster.harness.release(0, 2);
        cluster.run_ms(3_000);
        assert_eq!((starts(&cluster), cluster.ends(2)), ([6, 6, 6], (10, 10)));
        let seen = cluster.observed(2, |what| match what {
            Observation::Truncate { to, reason, .. } => Some((*to, *reason == TruncateReason::Full)),
            Observation::HighWatermark { value, .. } => Some((*value, false)),
            _ => None,
        });
        assert_eq!(seen[0], (6, true), "{defects:?}");
        assert_eq!(seen[1].0 == 6, during == 6, "{defects:?}: {seen:?}");
    }
}

/// KIP-392: the selector redirects a consumer to an in-sync replica in the consumer's rack. That replica serves the
/// records below its own high watermark.
#[test]
fn a_reader_is_sent_to_the_follower_in_its_rack() {
    let mut cluster = Cluster::led_by_0(|c| c.replica_selector_class = Some(ReplicaSelector::RackAware));
    cluster.produce(0, Acks::All, 3);
    cluster.run_ms(600);
    cluster.produce(0, Acks::Leader, 1);
    cluster.harness.run_for(Span::from_us(600)); // On the followers, but not known to be committed.
    let mut check = |to: i32, rack: &str, offset: u64, expected: (ErrorCode, Option<i32>, usize)| {
        let fetch = FetchPartition {
            partition: P0,
            current_leader_epoch: Some(1),
            fetch_offset: offset,
            last_fetched_epoch: None,
            log_start_offset: 0,
            max_bytes: 1_000,
            topic_id: Default::default(),
        };
        let Request::Fetch(request) = sessions::full_fetch(None, vec![fetch]) else { panic!("a fetch") };
        let request = FetchRequest { rack: Some(Text(rack.to_owned())), max_wait: Span::ZERO, ..*request };
        cluster.ask(to, Request::Fetch(Box::new(request)));
        let Some(Response::Fetch(answer)) = cluster.harness.process(to as u16).answers.last() else { panic!() };
        let seen = &answer.partitions[0];
        let preferred = seen.preferred_read_replica.map(|id| id.0);
        assert_eq!((seen.error, preferred, seen.records.len()), expected, "broker {to}, {rack}, offset {offset}");
    };
    check(0, "rack-2", 0, (ErrorCode::None, Some(2), 0));
    check(0, "rack-0", 0, (ErrorCode::None, None, 1));
    check(0, "nowhere", 0, (ErrorCode::None, None, 1));
    check(2, "rack-2", 0, (ErrorCode::None, None, 1));
    check(2, "rack-2", 3, (ErrorCode::None, None, 0));
    check(2, "rack-2", 9, (ErrorCode::OffsetOutOfRange, None, 0));
}

#[test]
fn a_read_ends_with_its_segment() {
    let mut cluster = Cluster::led_by_0(set_short_retention);
    (0..5).for_each(|_| cluster.produce(0, Acks::All, 1));
    cluster.run_ms(100);
    let batches =
        [0, 1, 2].map(|offset| cluster.fetch(0, 0, 0, &[position(offset)]).unwrap().partitions[0].records.len());
    assert_eq!(batches, [2, 1, 2]);
}

#[test]
fn the_compaction_lag_rolls_internal_topics_on_a_broker_that_compacts_no_others() {
    let mut cluster = Cluster::new(|config| config.log_cleaner_max_compaction_lag_ms = 5_000);
    let ids = [P0, TopicPartition { topic: Topic::CONSUMER_OFFSETS, partition: 0 }];
    cluster.elect_all(&ALL, &ids, 0, 1, &ALL);
    let manager = &cluster.harness.process(0).manager;
    let ages = ids.map(|id| manager.partitions.get(id).unwrap().segment_limits(&manager.shared).age_ms);
    assert_eq!(ages, [168 * 3_600_000, 5_000]);
}

#[test]
fn a_batch_must_fit_into_a_segment() {
    for (bytes, expected) in [(99, (ErrorCode::RecordListTooLarge, None)), (100, (ErrorCode::None, Some(0)))] {
        let mut cluster = Cluster::led_by_0(|config| config.log_segment_bytes = bytes);
        cluster.produce(0, Acks::Leader, 1);
        assert_eq!(cluster.last_produce(0), Some(expected));
    }
}

fn list_offset(cluster: &Cluster, broker: u16, at: OffsetSpec) -> OffsetAnswer {
    let Broker { manager, cache, .. } = cluster.harness.process(broker);
    let mut response =
        manager.list_offsets(&[OffsetQuery { partition: P0, current_leader_epoch: None, at, replica: None }]);
    manager.report_moved_replicas(cache, &mut response);
    let Response::ListOffsets(answers) = response else { unreachable!() };
    answers[0]
}

#[test]
fn the_earliest_offset_has_its_own_epoch() {
    let mut cluster = Cluster::led_by_0(|_| {});
    cluster.produce(0, Acks::All, 1);
    cluster.run_ms(100);
    cluster.elect(&ALL, 0, 2, &ALL);
    assert_eq!([OffsetSpec::Earliest, OffsetSpec::Latest].map(|at| list_offset(&cluster, 0, at).leader_epoch), [1, 2]);
}

#[test]
fn a_broker_without_a_replica_of_a_known_partition_is_not_its_leader() {
    let mut cluster = Cluster::new(|_| {});
    assert_eq!(list_offset(&cluster, 0, OffsetSpec::Latest).error, ErrorCode::UnknownTopicOrPartition);
    cluster.update_metadata(0, &ALL, vec![cluster.leadership(P0, 1, 1, &[1])]);
    assert_eq!(list_offset(&cluster, 0, OffsetSpec::Latest).error, ErrorCode::NotLeaderOrFollower);
}
