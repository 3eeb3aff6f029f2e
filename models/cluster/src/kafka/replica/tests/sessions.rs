//! Incremental fetch sessions: fetch sizes and consumer reads.

use faultline_types::id::ProducerId;

use super::*;

pub(super) fn full_fetch(replica: Option<BrokerId>, partitions: Vec<FetchPartition>) -> Request {
    Request::Fetch(Box::new(FetchRequest {
        replica_epoch: None,
        replica,
        max_wait: Span::from_ms(500),
        min_bytes: 1,
        max_bytes: 10_000,
        session: FetchSession::default(),
        rack: None,
        partitions,
        forgotten: Vec::new(),
        isolation: Default::default(),
    }))
}

#[test]
fn idle_partitions_cost_nothing_and_a_busy_one_costs_itself() {
    let mut cluster = Cluster::new(|_| {});
    let ids: Vec<_> = (0..300).map(|partition| TopicPartition { topic: Topic(0), partition }).collect();
    cluster.elect_all(&ALL, &ids, 0, 1, &ALL);
    cluster.run_ms(1_200); // The session is open and all replicas are up to date.
    let sizes =
        |cluster: &mut Cluster, broker: u16| std::mem::take(&mut cluster.harness.process_mut(broker).fetch_sizes);
    let opening = sizes(&mut cluster, 1);
    assert_eq!(opening[0], 300, "a session begins with everything");
    sizes(&mut cluster, 0);
    cluster.run_ms(5_000);
    let leader = sizes(&mut cluster, 0);
    let follower = sizes(&mut cluster, 1);
    assert_eq!((leader.iter().sum::<usize>(), follower.iter().sum::<usize>()), (0, 0));
    assert_eq!(follower.len(), 10, "a fetch each 500 ms");
    cluster.produce(0, Acks::All, 1);
    cluster.run_ms(2_000);
    let follower = sizes(&mut cluster, 1);
    assert_eq!(follower.iter().sum::<usize>(), 1, "one new position");
    assert_eq!(cluster.ends(1), (1, 1));
    assert_eq!(sizes(&mut cluster, 0).iter().sum::<usize>(), 4, "records, then the high watermark, to two followers");
}

#[test]
fn a_follower_that_only_polls_is_caught_up() {
    let mut cluster = Cluster::led_by_0(|_| {});
    cluster.run_ms(100_000); // The partition stays quiet, so only the session records these fetches.
    cluster.harness.hold(0, 1);
    cluster.produce(0, Acks::Leader, 1);
    cluster.run_ms(29_000);
    assert_eq!(cluster.asked(0), Vec::<Vec<i32>>::new(), "caught up within the last 30 s");
    cluster.run_ms(16_500);
    assert_eq!(cluster.asked(0), [[0, 2]]);
}

#[test]
fn consumers_read_below_the_high_watermark() {
    let mut cluster = Cluster::led_by_0(|_| {});
    cluster.harness.hold(0, 1);
    cluster.produce(0, Acks::Leader, 2);
    cluster.run_ms(100);
    let fetch = FetchPartition {
        partition: P0,
        current_leader_epoch: None,
        fetch_offset: 0,
        last_fetched_epoch: None,
        log_start_offset: 0,
        max_bytes: 1_000,
        topic_id: Default::default(),
    };
    cluster.ask(0, full_fetch(None, vec![fetch]));
    let answered = |cluster: &Cluster| match cluster.harness.process(0).answers.last() {
        Some(Response::Fetch(answer)) => Some(answer.clone()),
        _ => None,
    };
    assert_eq!(answered(&cluster), None, "it waits");
    cluster.run_ms(100);
    cluster.harness.release(0, 1);
    cluster.run_ms(100);
    let answer = answered(&cluster).expect("the high watermark completes it");
    assert_eq!((answer.partitions[0].records.len(), answer.partitions[0].high_watermark), (1, 2));
    for (session, expected) in [
        (FetchSession { id: answer.session, epoch: 2 }, ErrorCode::InvalidFetchSessionEpoch),
        (FetchSession { id: 99, epoch: 1 }, ErrorCode::FetchSessionIdNotFound),
    ] {
        let Request::Fetch(request) = full_fetch(None, vec![]) else { unreachable!() };
        cluster.ask(0, Request::Fetch(Box::new(FetchRequest { session, ..*request })));
        assert_eq!(answered(&cluster).map(|answer| answer.error), Some(expected));
    }
}

#[test]
fn partitions_take_turns_in_responses_that_cannot_hold_them_all() {
    let mut cluster = Cluster::new(|_| {});
    let ids = [0, 1, 2].map(|partition| TopicPartition { topic: Topic(0), partition });
    cluster.elect_all(&ALL, &ids, 0, 1, &ALL);
    for _ in 0..3 {
        let batches = ids.map(|id| (id, cluster.batch(1, None))).into();
        let request =
            ProduceRequest { acks: Acks::All, timeout: Span::from_secs(30), batches, sender: Default::default() };
        cluster.ask(0, Request::Produce(request));
        cluster.run_ms(1_000);
    }

    // A batch has 100 bytes. The first partition's read includes part of a second one, which leaves too little room.
    let from_start = |partition| FetchPartition {
        partition,
        current_leader_epoch: None,
        fetch_offset: 0,
        last_fetched_epoch: None,
        log_start_offset: 0,
        max_bytes: 190,
        topic_id: Default::default(),
    };
    let mut session = FetchSession::default();
    let mut served = Vec::new();
    for epoch in 1..=5 {
        let Request::Fetch(request) = full_fetch(None, ids.map(from_start).into()) else { unreachable!() };
        cluster.ask(0, Request::Fetch(Box::new(FetchRequest { session, max_bytes: 250, ..*request })));
        let Some(Response::Fetch(answer)) = cluster.harness.process(0).answers.last() else { panic!("no response") };
        served.extend(answer.partitions.iter().filter(|it| !it.records.is_empty()).map(|it| it.partition.partition));
        session = FetchSession { id: answer.session, epoch };
    }
    assert_eq!(served, [0, 0, 1, 2, 0], "a full fetch leaves the order as it is");
}

/// Returns a position in [`P0`].
fn position(fetch_offset: u64) -> FetchPartition {
    FetchPartition {
        partition: P0,
        current_leader_epoch: None,
        fetch_offset,
        last_fetched_epoch: None,
        log_start_offset: 0,
        max_bytes: 1_000,
        topic_id: Default::default(),
    }
}

#[test]
fn the_current_session_restores_a_position_that_a_late_fetch_has_moved_back() {
    let mut cluster = Cluster::led_by_0(|_| {});
    cluster.run_ms(1_000);
    cluster.harness.hold(0, 1);
    cluster.produce(0, Acks::Leader, 2);
    cluster.run_ms(1_000);
    assert_eq!(cluster.ends(0), (2, 0), "only broker 2 has the records");

    cluster.ask(0, full_fetch(Some(BrokerId(2)), vec![position(0)]));
    cluster.harness.release(0, 1);
    cluster.run_ms(2_000);
    assert_eq!(cluster.ends(0), (2, 2));
}

#[test]
fn a_new_segment_ends_the_wait_for_more_bytes() {
    // A batch has 100 bytes.
    for (segment_bytes, is_answered) in [(150, true), (250, false)] {
        let mut cluster = Cluster::led_by_0(|config| config.log_segment_bytes = segment_bytes);
        cluster.produce(0, Acks::Leader, 1);
        cluster.run_ms(1_000);

        let Request::Fetch(request) = full_fetch(None, vec![position(1)]) else { unreachable!() };
        cluster.ask(0, Request::Fetch(Box::new(FetchRequest { min_bytes: 1_000, ..*request })));
        cluster.produce(0, Acks::Leader, 1);
        cluster.run_ms(200);
        assert_eq!(cluster.ends(0), (2, 2));
        let is_fetch = |answer: &Response| matches!(answer, Response::Fetch(_));
        assert_eq!(cluster.harness.process(0).answers.iter().any(is_fetch), is_answered, "{segment_bytes} bytes");
    }
}

#[test]
fn a_fetch_that_arrives_after_a_duplicate_has_rolled_the_segment_waits_in_the_new_one() {
    let mut cluster = Cluster::led_by_0(|config| config.log_segment_bytes = 150);
    let batch = cluster.batch(1, Some(ProducerMark { id: ProducerId(7), epoch: 0, base_sequence: 0 }));
    cluster.produce_batch(0, Acks::Leader, batch.clone());
    cluster.run_ms(1_000);

    // The session's second fetch leaves the partition quiet.
    let Request::Fetch(first) = full_fetch(None, vec![position(1)]) else { unreachable!() };
    cluster.ask(0, Request::Fetch(first.clone()));
    cluster.run_ms(1_000);
    let Some(Response::Fetch(response)) = cluster.harness.process(0).answers.last() else { panic!("no response") };
    let id = response.session;
    let next = |epoch| {
        let session = FetchSession { id, epoch };
        Request::Fetch(Box::new(FetchRequest { session, min_bytes: 1_000, partitions: Vec::new(), ..*first.clone() }))
    };
    cluster.ask(0, next(1));
    cluster.run_ms(1_000);

    cluster.produce_batch(0, Acks::Leader, batch);
    cluster.run_ms(100);
    cluster.ask(0, next(2));
    cluster.produce(0, Acks::Leader, 1);
    cluster.run_ms(200);
    assert_eq!(cluster.ends(0), (2, 2));
    let is_fetch = |answer: &Response| matches!(answer, Response::Fetch(_));
    assert!(!cluster.harness.process(0).answers.iter().any(is_fetch));
    cluster.run_ms(400);
    assert!(cluster.harness.process(0).answers.iter().any(is_fetch), "the wait ends after 500 ms");
}
