//! Writing and reading records, and the verdict on them.

use faultline_record::player;
use faultline_report::result::answer::Status;
use faultline_report::result::gates::Gates;
use faultline_report::result::limits::Limits;
use faultline_run::run::live::Reachability;
use faultline_types::id::BrokerId;
use faultline_types::time::Span;
use kafka_protocol::ResponseError;
use kafka_protocol::messages::{ApiVersionsRequest, FetchRequest, InitProducerIdRequest, ProduceRequest};

use super::requests::{Compression, TOPIC, batch, batch_with, commit, fetch, list_offsets, metadata, produce};
use super::{FRANKFURT, KRAFT, LONDON, MODES, NOW_MS, Rig, assert_prints, text};
use crate::evaluation::Evaluation;

/// A leader in Frankfurt, which the cut separates from the KRaft quorum's majority.
const REPLICAS: &[i32] = &[3, 1, 2, 4];

#[test]
fn batches_come_back_intact_and_are_found_by_timestamp_in_every_codec() {
    for mode in MODES {
        let mut rig = Rig::new(mode);
        let leader = rig.create(LONDON, REPLICAS, &[]);
        for (index, compression) in (0..).zip(Compression::ALL) {
            let offset = 3 * index;
            let first_ms = NOW_MS + 10 * index;
            let sent = batch_with(&["a", "b", "c"], compression, first_ms, None);
            assert_eq!(rig.write(leader, -1, sent.clone()), (0, offset));
            // A fetch inside a batch returns all of it.
            let read = rig.read(leader, offset + 1);
            let records = read.records.unwrap();
            assert_eq!((&records[..8], &records[12..16]), (&offset.to_be_bytes()[..], &[0; 4][..]));
            assert_eq!((&records[16..], read.last_stable_offset), (&sent[16..], offset + 3));
            let found = &rig.call(leader, 5, &list_offsets(first_ms + 1)).topics[0].partitions[0];
            assert_eq!((found.offset, found.timestamp), (offset + 1, first_ms + 1), "{compression:?}");
        }
        assert_eq!(rig.call(leader, 5, &list_offsets(NOW_MS + 1_000)).topics[0].partitions[0].offset, -1);
        assert_prints(&rig.verdict(), &["PASS", "app@london: 18 records acknowledged, 12 records fetched"]);
    }
}

#[test]
fn log_append_time_replaces_the_timestamp_and_keeps_the_checksum_valid() {
    let mut rig = Rig::new(KRAFT);
    let leader = rig.create(LONDON, REPLICAS, &[("message.timestamp.type", "LogAppendTime")]);
    rig.write(leader, -1, batch_with(&["a"], Compression::None, 5, None));
    let mut records = rig.read(leader, 0).records.unwrap();
    let appended = i64::from_be_bytes(records[35..43].try_into().unwrap());
    assert!((NOW_MS..NOW_MS + 5_000).contains(&appended), "{appended}");
    let checked = kafka_protocol::records::RecordBatchDecoder::decode_batch_info(&mut records).unwrap();
    assert_eq!(checked[0].timestamp_type, kafka_protocol::records::TimestampType::LogAppend);
}

/// Writes one record, cuts the sites apart, and writes three more to the isolated leader.
fn write_into_a_cut(acks: i16) -> (Rig, (i16, i64)) {
    let mut rig = Rig::new(KRAFT);
    let leader = rig.create(FRANKFURT, REPLICAS, &[]);
    rig.write(leader, acks, batch(&["before"]));
    rig.sleep(1);
    rig.session.cut(None, None).unwrap();
    let result = rig.write(leader, acks, batch(&["a", "b", "c"]));
    rig.sleep(40);
    assert_eq!(rig.session.heal().len(), 1);
    rig.sleep(1);
    (rig, result)
}

#[test]
fn acks_1_loses_records_at_an_isolated_leader_and_the_verdict_names_them() {
    let (mut rig, result) = write_into_a_cut(1);
    let verdict = rig.verdict();
    assert_eq!((result, verdict.report.result.status()), ((0, 1), Status::Fail));
    assert_prints(&verdict, &["3 acknowledged records lost", "lost: orders-0 offsets 1 to 3", "Set acks=all"]);
    assert_eq!(verdict.json()["clients"][1]["lost"], 3);

    // Once the clients have named their library, the advice is in its terms.
    assert_prints(&verdict, &["or acks: -1 in KafkaJS"]);
    for site in [LONDON, FRANKFURT] {
        let socket = rig.connect(site, 1);
        rig.call(socket, 3, &ApiVersionsRequest::default().with_client_software_name("sarama".into()));
    }
    assert_prints(&rig.verdict(), &["(not simulated) Set config.Producer.RequiredAcks = sarama.WaitForAll in sarama."]);

    let Ok(replayed) = player::replay(&verdict.record, &Gates::default());
    assert!(matches!(replayed, player::Verdict::Same { outcome, .. } if outcome == verdict.finished.outcome));
}

#[test]
fn acks_all_loses_nothing_and_the_stall_has_a_cause() {
    let (rig, result) = write_into_a_cut(-1);
    assert_eq!(result, (ResponseError::RequestTimedOut.code(), -1));
    let phrases = [
        "no acknowledged record was lost",
        "3 records never acknowledged, writes stalled for up to 43 s",
        "1 Produce (REQUEST_TIMED_OUT)",
        "minority side",
        "delivery.timeout.ms",
    ];
    assert_prints(&rig.verdict(), &phrases);
}

#[test]
fn a_regrouped_retry_is_a_duplicate_and_not_a_failed_send() {
    let mut rig = Rig::new(KRAFT);
    let first = rig.create(LONDON, REPLICAS, &[]);
    rig.write(first, -1, batch(&["opening"]));
    rig.send(first, 8, &produce(-1, batch_with(&["a", "b"], Compression::Lz4, NOW_MS, None)));
    rig.session.close(first);
    rig.sleep(1);
    let second = rig.connect(LONDON, 3);
    assert_eq!(rig.write(second, -1, batch(&["a", "b", "c"])), (0, 3));
    // The same content after an acknowledgement is a new record.
    rig.write(second, -1, batch(&["a"]));
    let verdict = rig.verdict();
    assert_prints(&verdict, &["5 records acknowledged, at least 2 duplicates written", "Set enable.idempotence=true"]);
    assert_eq!(verdict.report.result.impact.failed_sends(), 0);
}

#[test]
fn an_idempotent_retry_is_the_same_record_even_after_its_acknowledgement() {
    let mut rig = Rig::new(KRAFT);
    let leader = rig.create(LONDON, REPLICAS, &[]);
    let request = InitProducerIdRequest::default().with_transactional_id(None);
    let id = (0..10).find_map(|_| Some(rig.call(leader, 1, &request).producer_id.0).filter(|id| *id >= 0)).unwrap();
    for first_ms in [NOW_MS, NOW_MS, NOW_MS + 7] {
        assert_eq!(rig.write(leader, -1, batch_with(&["a", "b"], Compression::None, first_ms, Some((id, 0)))), (0, 0));
    }
    let verdict = rig.verdict();
    assert_prints(&verdict, &["PASS", "app@london: 2 records acknowledged\n", "no acknowledged record was lost"]);
}

#[test]
fn a_consumer_stalls_only_while_it_asks_for_a_record() {
    let mut rig = Rig::new(KRAFT);
    let producer = rig.create(LONDON, &[1, 2], &[]);
    let consumer = rig.connect(FRANKFURT, 1);
    rig.write(producer, -1, batch(&["read late"]));
    rig.sleep(20);
    rig.read(consumer, 0);
    assert_eq!(rig.verdict().json()["consumer_delay_ns"], 0);
    rig.session.cut(Some("frankfurt"), Some("5s")).unwrap();
    rig.write(producer, -1, batch(&["behind the cut"]));
    rig.send(consumer, 11, &fetch(1));
    rig.response::<FetchRequest>(consumer, 11);
    // TCP retransmits with backoff, so the response comes well after the cut has ended.
    let verdict = rig.verdict();
    let stall = verdict.report.result.impact.applications[1].read_stall.as_ms();
    assert!((6_000..8_000).contains(&stall), "{}", text(&verdict));
    assert_prints(&verdict, &["were out of reach for app@frankfurt"]);
}

#[test]
fn a_commit_past_unread_records_is_reported_and_an_administrators_is_not() {
    let mut rig = Rig::new(KRAFT);
    let leader = rig.create(LONDON, REPLICAS, &[]);
    let (_, coordinator) = rig.coordinator(1);
    rig.write(leader, -1, batch(&["a", "b"]));
    rig.call(coordinator, 7, &commit(1, ""));
    assert_eq!(rig.verdict().report.result.status(), Status::Pass);
    rig.read(leader, 1);
    rig.write(leader, -1, batch(&["c", "d", "e"]));
    rig.call(coordinator, 7, &commit(5, ""));
    assert_prints(
        &rig.verdict(),
        &["FAIL  group billing skipped 3 records", "3 unread records committed", "Commit only the offset"],
    );
}

#[test]
fn writes_fail_at_the_storage_limit_until_retention_frees_their_bytes() {
    let limit = 2 * batch(&["a"]).len() as u64;
    let mut rig = Rig::with(KRAFT, "schedule: {faults: []}", limit);
    let leader = rig.create(LONDON, REPLICAS, &[("retention.ms", "1000")]);
    let results = ["a", "b", "c"].map(|value| rig.write(leader, -1, batch(&[value])).0);
    assert_eq!(results, [0, 0, ResponseError::UnknownServerError.code()]);
    rig.sleep(700);
    assert_eq!(rig.session.status()["stored_bytes"], 0);
    assert_eq!(rig.read(leader, 0).error_code, ResponseError::OffsetOutOfRange.code());
    assert_eq!(rig.write(leader, -1, batch(&["d"])), (0, 2));
    assert_prints(&rig.verdict(), &["raise --max-stored", "no acknowledged record was lost"]);
}

#[test]
fn a_port_is_silent_behind_a_cut_and_refuses_while_its_broker_is_down() {
    let mut rig = Rig::new(KRAFT);
    let socket = rig.create(LONDON, &[1, 2], &[]);
    rig.write(socket, -1, batch(&["a"]));
    rig.session.cut(Some("frankfurt"), None).unwrap();
    rig.session.fault(br#"{"fault": "kill", "process": "leader-of orders-0"}"#).unwrap();
    let states = |rig: &Rig| [1, 2, 3].map(|broker| rig.session.reachability(LONDON, BrokerId(broker)));
    assert_eq!(states(&rig), [Reachability::Refused, Reachability::Open, Reachability::Silent]);
    assert!(matches!(rig.receive(socket), Some(crate::session::Outgoing::Close)));
    assert_eq!(rig.session.heal().len(), 2);
    rig.sleep(15);
    assert_eq!(states(&rig), [Reachability::Open; 3]);
    assert!(rig.verdict().finished.judgement.is_clean());
}

#[test]
fn an_invalid_fault_is_refused_with_what_would_be_valid() {
    let mut rig = Rig::new(KRAFT);
    let table: [(&[u8], &str); 4] = [
        (b"kill broker1", "expected a JSON object such as"),
        (br#"{"fault": "kill", "process": "broker9"}"#, "did you mean `broker1`?"),
        (br#"{"fault": "kill", "process": "broker1", "at": "5s"}"#, "leave out `at`"),
        (br#"{"fault": "kil"}"#, "did you mean `kill`?"),
    ];
    for (body, expected) in table {
        let error = rig.session.fault(body).unwrap_err();
        assert!(error.contains(expected), "{error}");
    }
    assert!(rig.session.cut(Some("paris"), None).unwrap_err().ends_with("the sites are london, frankfurt"));
    assert!(rig.session.cut(None, Some("0s")).is_err());
    assert_eq!(rig.session.status()["faults"], serde_json::json!([]));
}

#[test]
fn a_session_that_missed_its_faults_or_had_no_client_does_not_pass() {
    let mut rig = Rig::with(KRAFT, "", u64::MAX);
    assert_prints(&rig.verdict(), &["CANNOT JUDGE  no client connected"]);
    let leader = rig.create(LONDON, REPLICAS, &[]);
    rig.write(leader, -1, batch(&["a"]));
    assert_prints(&rig.verdict(), &["CANNOT JUDGE  the session ended after 1.", "before 1 scheduled fault had begun"]);
    let gated =
        Evaluation::of(rig.session.recording(), 0, &Limits { max_lost: Some(0), ..Limits::default() }.into()).unwrap();
    assert_prints(&gated, &["FAIL  the session ended before its first fault"]);
}

#[test]
fn record_timestamps_reveal_the_stall_of_a_producer_that_could_not_connect() {
    // The second record is created 2 s after the kill, or carries an event time from before the session.
    for (is_event_time, expected) in
        [(false, "app@london could not write to the only partition for 10 s"), (true, "no write")]
    {
        let mut rig = Rig::new(KRAFT);
        let socket = rig.create(LONDON, &[1, 2, 3], &[]);
        rig.write(socket, -1, batch(&["a"]));
        rig.session.fault(br#"{"fault": "kill", "process": "broker1"}"#).unwrap();
        rig.sleep(2);
        let created = NOW_MS + if is_event_time { -5_000 } else { rig.session.elapsed().as_ms() as i64 };
        rig.sleep(10);
        let socket = rig.connect(LONDON, 2);
        rig.write(socket, -1, batch_with(&["b"], Compression::None, created, None));
        let result = rig.verdict();
        assert_prints(&result, &[expected, "2 records acknowledged"]);
        assert_eq!(text(&result).contains("Leader broker1 was killed"), !is_event_time);
    }
}

#[test]
fn a_healthy_cluster_shows_no_stall_for_rejected_abandoned_or_overtaken_records() {
    let mut rig = Rig::new(KRAFT);
    let socket = rig.create(LONDON, REPLICAS, &[("max.message.bytes", "100")]);
    let idle = |rig: &mut Rig| {
        rig.sleep(40);
        rig.call(socket, 9, &metadata(TOPIC));
    };
    rig.write(socket, -1, batch(&["too large"; 10]));
    idle(&mut rig);
    // A second producer with the same client.id gets its acknowledgement first.
    let other = rig.connect(LONDON, 1);
    rig.send(socket, 8, &produce(-1, batch(&["slow"])));
    rig.write(other, 1, batch(&["fast"]));
    rig.response::<ProduceRequest>(socket, 8);
    idle(&mut rig);
    rig.send(other, 8, &produce(-1, batch(&["abandoned"])));
    rig.session.close(other);
    idle(&mut rig);
    let limits = Limits { max_outage: Some(Span::from_secs(2)), ..Limits::default() }.into();
    let result = Evaluation::of(rig.session.recording(), 0, &limits).unwrap();
    assert_eq!(
        (result.report.result.status(), result.report.result.impact.write_outage()),
        (Status::Degraded, Span::ZERO)
    );
    assert_prints(&result, &["with MESSAGE_TOO_LARGE.", "NETWORK_EXCEPTION", "stopped retrying"]);
}

#[test]
fn a_send_to_a_missing_partition_is_not_blamed_on_a_timeout() {
    let mut rig = Rig::new(KRAFT);
    let socket = rig.create(LONDON, REPLICAS, &[]);
    let mut request = produce(-1, batch(&["nowhere"]));
    request.topic_data[0].partition_data[0].index = 7;
    rig.call(socket, 8, &request);
    let verdict = rig.verdict();
    assert_prints(&verdict, &["(UNKNOWN_TOPIC_OR_PARTITION)."]);
    assert!(!text(&verdict).contains("delivery.timeout.ms"));
}

#[test]
fn a_retry_on_another_connection_is_recognised_before_the_first_one_closes() {
    let mut rig = Rig::new(KRAFT);
    let stale = rig.create(LONDON, REPLICAS, &[]);
    rig.write(stale, -1, batch(&["before"]));
    rig.session.cut(None, None).unwrap();
    rig.send(stale, 8, &produce(-1, batch(&["a", "b"])));
    rig.sleep(20);
    let successor = rig.connect(LONDON, 1);
    assert_eq!(rig.write(successor, -1, batch(&["a", "b"])).0, 0);
    rig.session.close(stale);
    // The first attempt's end must not make a later record look like a retry.
    rig.write(successor, -1, batch(&["a"]));
    let verdict = rig.verdict();
    assert_prints(&verdict, &["app@london: 4 records acknowledged, writes stalled for up to 20 s"]);
    let lines: Vec<_> = rig.session.take_lines().into_iter().map(|line| line.text).collect();
    assert!(lines.iter().any(|line| line.starts_with("the ISR shrinks in")), "{lines:?}");
}

#[test]
fn a_consumer_that_is_blocked_in_a_commit_stalls_although_it_does_not_fetch() {
    let mut rig = Rig::new(KRAFT);
    let producer = rig.create(LONDON, &[1, 2], &[]);
    let consumer = rig.connect(FRANKFURT, 1);
    rig.write(producer, -1, batch(&["first"]));
    rig.read(consumer, 0);
    rig.session.cut(Some("frankfurt"), Some("20s")).unwrap();
    rig.send(consumer, 7, &commit(1, ""));
    rig.write(producer, -1, batch(&["behind the cut"]));
    rig.sleep(15);
    rig.session.close(consumer);
    rig.sleep(10);
    let consumer = rig.connect(FRANKFURT, 1);
    rig.read(consumer, 1);
    rig.send(producer, 8, &produce(0, batch(&["unconfirmed"])));
    rig.sleep(1);
    assert_prints(
        &rig.verdict(),
        &["reads stalled for up to 25 s", "2 records acknowledged, 1 record sent with acks=0"],
    );
}
