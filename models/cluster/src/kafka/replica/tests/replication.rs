//! Logs, high watermarks and leader changes.

use faultline_types::defect::Defect;

use super::*;

#[test]
fn acks_all_waits_for_the_isr_and_followers_learn_the_high_watermark_one_round_later() {
    let mut cluster = Cluster::led_by_0(|config| config.min_insync_replicas = 2);
    cluster.produce(0, Acks::All, 3);
    assert_eq!((cluster.ends(0), cluster.last_produce(0)), ((3, 0), None));
    cluster.harness.run_for(Span::from_us(600)); // The waiting fetches are answered: records without the high watermark.
    assert_eq!((cluster.ends(1), cluster.ends(0)), ((3, 0), (3, 0)));
    cluster.harness.run_for(Span::from_us(600)); // The followers' next fetches report their new offsets to the leader.
    assert_eq!((cluster.ends(1), cluster.ends(0)), ((3, 0), (3, 3)));
    assert_eq!(cluster.last_produce(0), Some((ErrorCode::None, Some(0))));
    cluster.run_ms(490);
    assert_eq!(cluster.ends(1), (3, 0), "the high watermark alone completes no follower fetch");
    cluster.run_ms(20);
    assert_eq!(cluster.ends(1), (3, 3));
    let acknowledged = cluster.observed(0, |what| match what {
        Observation::Acknowledge { base_offset, records, high_watermark, maximal_isr, min_isr, .. } => {
            Some((*base_offset, *records, *high_watermark, *maximal_isr, *min_isr))
        }
        _ => None,
    });
    assert_eq!(acknowledged, [(0, 3, 3, 3, 2)]);
}

#[test]
fn a_deposed_leader_truncates_its_unreplicated_tail_and_takes_the_new_one() {
    let mut cluster = Cluster::led_by_0(|_| {});
    cluster.produce(0, Acks::All, 2);
    cluster.run_ms(600);
    cluster.harness.hold(0, 1);
    cluster.harness.hold(0, 2);
    cluster.produce(0, Acks::Leader, 3); // Not replicated.
    cluster.produce(0, Acks::All, 1);
    cluster.run_ms(10);
    cluster.elect(&[1, 2], 1, 2, &[1, 2]);
    cluster.run_ms(10);
    cluster.produce(1, Acks::All, 2);
    cluster.run_ms(600);
    assert_eq!(cluster.last_produce(1), Some((ErrorCode::None, Some(2))));
    cluster.harness.release(0, 1);
    cluster.harness.release(0, 2);
    cluster.elect(&[0], 1, 2, &[1, 2]);
    assert_eq!(cluster.last_produce(0), Some((ErrorCode::NotLeaderOrFollower, Some(5))), "what waited is answered");
    cluster.run_ms(600);
    assert_eq!(cluster.truncations(0), [(6, 2)]);
    assert_eq!((cluster.truncations(1), cluster.truncations(2)), (vec![], vec![]));
    for broker in ALL {
        assert_eq!((cluster.values(broker), cluster.ends(broker)), (vec![1, 2, 7, 8], (4, 4)), "broker {broker}");
    }
}

/// Fetches in flight at an epoch change are fenced, and their partitions back off for `replica.fetch.backoff.ms`.
#[test]
fn a_new_epoch_of_the_same_leader_holds_writes_up_for_a_second() {
    let mut cluster = Cluster::with_defects(|_| {}, Defects::NONE.with(Defect::StaleFetchAnswer));
    cluster.elect(&ALL, 0, 1, &ALL);
    cluster.run_ms(100);
    cluster.elect(&ALL, 0, 2, &ALL);
    cluster.produce(0, Acks::All, 1);
    cluster.run_ms(990);
    assert_eq!(cluster.last_produce(0), None);
    cluster.run_ms(20);
    assert_eq!(cluster.last_produce(0), Some((ErrorCode::None, Some(0))));
}

/// KAFKA-18991: the error for a fetch of the old epoch is dropped like any other stale response.
#[test]
fn a_follower_that_compares_epochs_continues_at_once_in_a_new_one() {
    let mut cluster = Cluster::led_by_0(|_| {});
    cluster.elect(&ALL, 0, 2, &ALL);
    cluster.produce(0, Acks::All, 1);
    cluster.run_ms(10);
    assert_eq!(cluster.last_produce(0), Some((ErrorCode::None, Some(0))));
}

/// KAFKA-1211 (R01): records below the leader's high watermark survive two elections within one fetch round.
#[test]
fn a_follower_does_not_truncate_to_its_own_high_watermark() {
    let mut cluster = Cluster::led_by_0(|_| {});
    cluster.produce(0, Acks::All, 1);
    cluster.harness.run_for(Span::from_us(1_300));
    assert_eq!((cluster.ends(0), cluster.ends(1), cluster.ends(2)), ((1, 1), (1, 0), (1, 0)));
    cluster.elect(&[1, 2], 2, 2, &[1, 2]);
    cluster.elect(&[1, 2], 1, 3, &[1, 2]);
    cluster.run_ms(600);
    assert_eq!((cluster.values(1), cluster.values(2)), (vec![1], vec![1]));
    assert_eq!((cluster.truncations(1), cluster.truncations(2)), (vec![], vec![]));
}

/// KAFKA-6361 (R03): the leader does not know the follower's epoch, and the follower asks until both agree.
#[test]
fn logs_that_diverge_in_unknown_epochs_are_truncated_to_the_common_prefix() {
    let mut cluster = Cluster::led_by_0(|_| {});
    cluster.produce(0, Acks::All, 5);
    cluster.run_ms(600);
    for (a, b) in [(0, 1), (0, 2), (1, 2)] {
        cluster.harness.hold(a, b);
    }
    cluster.produce(0, Acks::Leader, 1); // Value 6 at offset 5 in epoch 1.
    cluster.elect(&[1], 1, 2, &ALL);
    cluster.produce(1, Acks::Leader, 1); // Value 7 at offset 5 in epoch 2.
    cluster.elect(&[0], 0, 3, &ALL);
    cluster.produce(0, Acks::Leader, 1); // Value 8 at offset 6 in epoch 3.
    cluster.elect(&[1, 2], 0, 3, &ALL);
    for (a, b) in [(0, 1), (0, 2), (1, 2)] {
        cluster.harness.release(a, b);
    }
    cluster.run_ms(2_000);
    assert_eq!(cluster.truncations(1), [(6, 5)]);
    for broker in ALL {
        assert_eq!(cluster.values(broker), [1, 2, 3, 4, 5, 6, 8], "broker {broker}");
    }
}

/// KAFKA-13141 (R09): the fetch offset of a diverged follower is not progress.
#[test]
fn a_diverging_fetch_does_not_move_the_high_watermark() {
    let mut cluster = Cluster::led_by_0(|_| {});
    cluster.produce(0, Acks::All, 2);
    cluster.run_ms(600);
    cluster.harness.hold(0, 1);
    cluster.harness.hold(0, 2);
    cluster.produce(0, Acks::Leader, 8); // Up to offset 10, in epoch 1.
    cluster.elect(&[1], 1, 2, &ALL);
    cluster.produce(1, Acks::Leader, 3); // Up to offset 5, in epoch 2; not replicated.
    cluster.elect(&[0], 1, 2, &ALL);
    // Send the old leader's fetch from offset 10 by hand: it gets a diverging epoch and is not counted.
    let fetch = FetchPartition {
        partition: P0,
        current_leader_epoch: Some(2),
        fetch_offset: 10,
        last_fetched_epoch: Some(1),
        log_start_offset: 0,
        max_bytes: 1_000,
        topic_id: Default::default(),
    };
    cluster.ask(1, sessions::full_fetch(Some(BrokerId(0)), vec![fetch]));
    let Some(Response::Fetch(answer)) = cluster.harness.process(1).answers.last().cloned() else { panic!("no answer") };
    assert_eq!(answer.partitions[0].diverging_epoch, Some(EpochEnd { epoch: 1, end_offset: 2 }));
    assert!(answer.partitions[0].records.is_empty());
    let remotes = &cluster.harness.process(1).manager.partitions.get(P0).unwrap().remotes;
    assert_eq!(remotes.iter().map(|remote| remote.log_end).collect::<Vec<_>>(), [None, None]);
}

/// KAFKA-13207 (R10): a diverging-epoch response arrives after the follower has become leader again.
#[test]
fn a_late_divergence_does_not_truncate_a_leaders_log() {
    for (defects, truncations) in
        [(Defects::NONE, vec![]), (Defects::NONE.with(Defect::TruncateAfterRoleChange), vec![(5, 2)])]
    {
        let mut cluster = Cluster::with_defects(|_| {}, defects);
        let other = TopicPartition { partition: 1, ..P0 };
        cluster.elect(&ALL, 1, 1, &ALL);
        cluster.elect_all(&ALL, &[other], 0, 1, &ALL); // Keeps the fetcher thread alive after `P0` is removed from it.
        cluster.run_ms(100);
        cluster.produce(1, Acks::All, 2);
        cluster.run_ms(600);
        cluster.harness.hold(0, 1);
        cluster.harness.hold(1, 2);
        cluster.produce(1, Acks::Leader, 2); // Not replicated.
        cluster.harness.release(0, 1);
        cluster.elect(&[0, 1], 0, 2, &ALL);
        let asked = |cluster: &Cluster| {
            cluster
                .harness
                .process(1)
                .manager
                .fetchers
                .get((BrokerId(0), 0))
                .is_some_and(|fetcher| fetcher.has_requested(P0))
        };
        while !asked(&cluster) {
            cluster.harness.run_for(Span::from_us(50));
        }
        cluster.elect(&[1], 1, 3, &ALL);
        cluster.produce(1, Acks::Leader, 1);
        cluster.run_ms(100);
        assert_eq!(cluster.truncations(1), truncations, "{defects:?}");
    }
}

/// KAFKA-15510: with the bug, a follower sends no epoch after an empty first response, so its leader cannot detect
/// divergence.
#[test]
fn the_defect_forgets_the_fetched_epoch_after_an_empty_answer() {
    for (defects, expected) in [(Defects::NONE, Some(1)), (Defects::NONE.with(Defect::ForgottenFetchedEpoch), None)] {
        let mut cluster = Cluster::with_defects(|_| {}, defects);
        cluster.elect(&ALL, 0, 1, &ALL);
        cluster.run_ms(10);
        cluster.produce(0, Acks::All, 1);
        cluster.run_ms(600);
        cluster.elect(&ALL, 0, 2, &ALL); // The first answer in epoch 2 is empty.
        cluster.run_ms(2_000);
        let fetcher = cluster.harness.process(1).manager.fetchers.get((BrokerId(0), 0)).expect("it follows broker 0");
        assert_eq!(fetcher.state(P0).and_then(|state| state.last_fetched_epoch), expected, "{defects:?}");
    }
}

#[test]
fn requests_of_the_controller_are_fenced_by_leader_epoch() {
    let mut cluster = Cluster::led_by_0(|_| {});
    let answers = |cluster: &Cluster| -> Vec<ErrorCode> {
        let errors = cluster.harness.process(0).answers.iter().filter_map(|answer| match answer {
            Response::LeaderAndIsr { partitions, .. } | Response::StopReplica { partitions, .. } => {
                Some(partitions[0].1)
            }
            _ => None,
        });
        errors.collect()
    };
    cluster.elect(&[0], 1, 1, &ALL);
    assert_eq!(answers(&cluster), [ErrorCode::None, ErrorCode::StaleControllerEpoch]);
    cluster.elect(&[0], -1, 2, &ALL);
    cluster.produce(0, Acks::Leader, 1);
    assert_eq!(cluster.last_produce(0), Some((ErrorCode::None, Some(0))), "without a live leader it keeps its role");
    for (leader_epoch, expected) in [(0, ErrorCode::FencedLeaderEpoch), (-1, ErrorCode::None), (1, ErrorCode::None)] {
        let stop = StopReplicaRequest {
            controller: BrokerId(0),
            controller_epoch: 4,
            broker_epoch: 0,
            partitions: vec![(P0, leader_epoch, leader_epoch == 1)],
        };
        cluster.ask(0, Request::StopReplica(Arc::new(stop)));
        assert_eq!(answers(&cluster).last(), Some(&expected), "epoch {leader_epoch}");
    }
    assert!(cluster.harness.process(0).manager.partitions.is_empty());
    assert_eq!(cluster.harness.process(0).manager.controller_epoch(), 4);
    cluster.produce(0, Acks::Leader, 1);
    assert_eq!(cluster.last_produce(0), Some((ErrorCode::NotLeaderOrFollower, None)));
}

#[test]
fn a_log_of_an_earlier_topic_id_is_replaced_unless_the_known_bug_keeps_it() {
    use faultline_types::id::TopicId;

    for (defects, log_end) in [(Defects::NONE, 0), (Defects::NONE.with(Defect::StrayBlocksNewTopic), 2)] {
        let mut cluster = Cluster::with_defects(|_| {}, defects);
        cluster.elect(&[0], 0, 5, &[0]);
        cluster.produce(0, Acks::Leader, 2);
        let recreated = PartitionLeadership { topic_id: TopicId(1), ..cluster.leadership(P0, 0, 0, &[0]) };
        let controller = BrokerId(0);
        let partitions = vec![recreated];
        let live_leaders = vec![controller];
        let request =
            LeaderAndIsrRequest { controller, controller_epoch: 1, broker_epoch: 0, live_leaders, partitions };
        cluster.ask(0, Request::LeaderAndIsr(Arc::new(request)));
        assert_eq!(cluster.ends(0).0, log_end);
    }
}

#[test]
fn a_late_request_recreates_a_removed_replica_only_with_the_known_bug() {
    for (defects, logs) in [(Defects::NONE, 0), (Defects::NONE.with(Defect::LateUpdateMetadata), 1)] {
        let mut cluster = Cluster::with_defects(|_| {}, defects);
        let moved = PartitionLeadership { replicas: [BrokerId(1)].into(), ..cluster.leadership(P0, 1, 6, &[1]) };
        cluster.update_metadata(0, &ALL, vec![moved]);
        let controller = BrokerId(0);
        let partitions = vec![cluster.leadership(P0, 0, 5, &[0])];
        let live_leaders = vec![controller];
        let request =
            LeaderAndIsrRequest { controller, controller_epoch: 1, broker_epoch: 0, live_leaders, partitions };
        cluster.ask(0, Request::LeaderAndIsr(Arc::new(request)));
        assert_eq!(cluster.harness.process(0).manager.partitions.len(), logs);
    }
}

#[test]
fn end_offsets_wait_for_the_epoch_start() {
    let mut cluster = Cluster::led_by_0(|_| {});
    cluster.produce(0, Acks::All, 2);
    cluster.run_ms(600);
    let mut check = |replica: Option<BrokerId>, expected| {
        let query = OffsetQuery { partition: P0, current_leader_epoch: None, at: OffsetSpec::Latest, replica };
        cluster.ask(1, Request::ListOffsets(vec![query]));
        let Some(Response::ListOffsets(answers)) = cluster.harness.process(1).answers.last() else { panic!() };
        assert_eq!((answers[0].error, answers[0].offset), expected);
        cluster.harness.hold(0, 1);
        cluster.harness.hold(1, 2);
        cluster.elect(&[1], 1, 2, &ALL);
        cluster.harness.process_mut(1).manager.partitions.get_mut(P0).unwrap().log.set_high_watermark(1);
    };
    check(None, (ErrorCode::NotLeaderOrFollower, 0));
    check(None, (ErrorCode::OffsetNotAvailable, 0));
    check(Some(BrokerId(2)), (ErrorCode::None, 2));
}
