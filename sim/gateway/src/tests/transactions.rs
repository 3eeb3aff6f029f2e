//! Transactions, `read_committed`, and the events that the relay reports for them.

use std::ops::ControlFlow;
use std::sync::Arc;

use faultline_record::player;
use faultline_report::plan::Plan;
use faultline_run::run::Simulator;
use faultline_types::application::Socket;
use faultline_types::kafka::transaction::events::TxnEvent;
use faultline_types::observation::{Observation, Observed};
use faultline_types::time::Span;
use kafka_protocol::ResponseError;
use kafka_protocol::messages::fetch_response::PartitionData;
use kafka_protocol::messages::*;
use kafka_protocol::records::RecordBatchDecoder;

use super::requests::{Producer, TRANSACTIONAL_ID, batch, fetch, list_offsets, metadata, offset_fetch, produce};
use super::{KRAFT, LONDON, MODES, NOW_MS, Rig, assert_prints, text};

/// A producer with its connections, which follows one version of the protocol.
pub(super) struct Client {
    pub(super) producer: Producer,
    pub(super) coordinator: Socket,
    pub(super) leader: Socket,
    is_v2: bool,
    sequence: i32,
}

impl Rig {
    /// Starts a producer for a topic that broker 1 leads.
    fn producer(&mut self, name: &'static str, is_v2: bool) -> Client {
        let find = FindCoordinatorRequest::default().with_key(name.into()).with_key_type(1);
        let coordinator = self.find_coordinator(1, &find).1;
        let leader = self.connect(LONDON, 1);
        let request = Producer { name, id: -1, epoch: -1 }.init();
        let found = (0..30).find_map(|_| {
            self.sleep(1);
            Some(self.call(coordinator, 4, &request)).filter(|response| response.error_code == 0)
        });
        let producer = found.map(|it| Producer { name, id: it.producer_id.0, epoch: it.producer_epoch }).unwrap();
        Client { producer, coordinator, leader, is_v2, sequence: 0 }
    }

    fn read_committed(&mut self, socket: Socket, offset: i64) -> PartitionData {
        self.call(socket, 11, &fetch(offset).with_isolation_level(1)).responses.remove(0).partitions.remove(0)
    }

    /// Returns what the relays reported about transactions and reads.
    fn events(&self) -> Vec<String> {
        let recording = self.session.recording().run;
        let plan = Plan { scenario: Arc::new(recording.scenario), seeds: 0.into(), schedule: recording.schedule };
        let mut events = Vec::new();
        let mut observe = |seen: &Observed| {
            events.extend(match &seen.what {
                Observation::Poll { base_offset, .. } => Some(format!("poll {base_offset}")),
                Observation::Transaction { event } => match &**event {
                    TxnEvent::Began { id, version } => Some(format!("begin {id} {version:?}")),
                    TxnEvent::Ended { outcome, error } => Some(format!("end {outcome:?} {error:?}")),
                    TxnEvent::Skipped { base_offset, .. } => Some(format!("skip {base_offset}")),
                    TxnEvent::ReadsCommitted | TxnEvent::ReadsUncommitted => Some(format!("{event:?}")),
                    _ => None,
                },
                _ => None,
            });
        };
        plan.begin().beyond_violations().finish(&mut observe, &mut |_| ControlFlow::Continue(()));
        events
    }
}

impl Client {
    fn add_partition(&self, rig: &mut Rig, version: i16) -> i16 {
        let response = rig.call(self.coordinator, version, &self.producer.add_partitions(&[0]));
        response.results_by_topic_v3_and_below[0].results_by_partition[0].partition_error_code
    }

    /// Returns the error and the offset.
    fn produce(&mut self, rig: &mut Rig, version: i16, values: &[&str]) -> (i16, i64) {
        let response = rig.call(self.leader, version, &self.producer.produce(self.sequence, values));
        let result = &response.responses[0].partition_responses[0];
        self.sequence += if result.error_code == 0 { values.len() as i32 } else { 0 };
        (result.error_code, result.base_offset)
    }

    #[track_caller]
    pub(super) fn send(&mut self, rig: &mut Rig, values: &[&str]) {
        assert!(self.is_v2 || self.add_partition(rig, 3) == 0);
        assert_eq!(self.produce(rig, if self.is_v2 { 12 } else { 11 }, values).0, 0);
    }

    /// Ends the transaction, and waits for its markers.
    #[track_caller]
    pub(super) fn end(&mut self, rig: &mut Rig, commits: bool) {
        let ended = rig.call(self.coordinator, if self.is_v2 { 5 } else { 4 }, &self.producer.end(commits));
        assert_eq!(ended.error_code, 0);
        if self.is_v2 {
            assert_eq!((ended.producer_id.0, ended.producer_epoch), (self.producer.id, self.producer.epoch + 1));
            (self.producer.epoch, self.sequence) = (ended.producer_epoch, 0);
        }
        rig.sleep(1);
    }
}

pub(super) fn start(mode: &str, is_v2: bool) -> (Rig, Client) {
    let mut rig = Rig::new(mode);
    rig.create(LONDON, &[1, 2, 3, 4], &[]);
    let client = rig.producer(TRANSACTIONAL_ID, is_v2);
    (rig, client)
}

/// Decodes fetched records, checksums included.
fn contents(data: &PartitionData) -> Vec<String> {
    let batches = RecordBatchDecoder::decode_all(&mut data.records.clone().unwrap()).unwrap();
    let records = batches.into_iter().flat_map(|batch| batch.records);
    let show = |record: kafka_protocol::records::Record| match (record.control, record.key.as_deref()) {
        (true, Some([0, 0, 0, 0])) => "ABORT".to_owned(),
        (true, Some([0, 0, 0, 1])) => "COMMIT".to_owned(),
        _ => String::from_utf8(record.value.unwrap().to_vec()).unwrap(),
    };
    records.map(show).collect()
}

#[test]
fn a_consumer_gets_markers_aborted_transactions_and_the_last_stable_offset() {
    for (mode, is_v2) in [(KRAFT, true), (KRAFT, false), (MODES[1], false)] {
        let (mut rig, mut client) = start(mode, is_v2);
        for (value, commits) in [("a", true), ("b", false)] {
            client.send(&mut rig, &[value]);
            client.end(&mut rig, commits);
        }
        client.send(&mut rig, &["c"]);
        let read = rig.read_committed(client.leader, 0);
        assert_eq!(contents(&read), ["a", "COMMIT", "b", "ABORT"]);
        assert_eq!((read.last_stable_offset, read.high_watermark), (4, 5));
        let aborted: Vec<_> =
            read.aborted_transactions.iter().flatten().map(|it| (it.producer_id.0, it.first_offset)).collect();
        assert_eq!(aborted, [(client.producer.id, 2)]);
        let end = |rig: &mut Rig, level| rig.call(client.leader, 5, &list_offsets(-1).with_isolation_level(level));
        assert_eq!([0, 1].map(|level| end(&mut rig, level).topics[0].partitions[0].offset), [5, 4]);
        client.end(&mut rig, true);

        let begin = format!("begin payments {}", if is_v2 { "V2" } else { "V1" });
        let (commit, abort) = ("end Some(Commit) None", "end Some(Abort) None");
        let reads = ["ReadsCommitted", "poll 0", "skip 1", "skip 2", "skip 3"];
        assert_eq!(rig.events(), [&[&begin, commit, &begin, abort, &begin][..], &reads, &[commit]].concat());
        let verdict = rig.verdict();
        assert_prints(&verdict, &["PASS", "3 records acknowledged, 1 record fetched"]);
        let Ok(replayed) = player::replay(&verdict.record, &Simulator);
        assert!(matches!(replayed, player::Verdict::Same { .. }));
    }
}

#[test]
fn a_lookup_by_timestamp_finds_no_undecided_record_for_read_committed() {
    let (mut rig, mut client) = start(KRAFT, true);
    client.send(&mut rig, &["a"]);
    let leader = client.leader;
    let find = |rig: &mut Rig, level| {
        rig.call(leader, 5, &list_offsets(NOW_MS - 5_000).with_isolation_level(level)).topics[0].partitions[0].offset
    };
    assert_eq!([find(&mut rig, 0), find(&mut rig, 1)], [0, -1]);
    client.end(&mut rig, true);
    assert_eq!(find(&mut rig, 1), 0);
}

#[test]
fn offsets_in_a_transaction_are_unstable_for_each_partition_until_it_commits() {
    for is_v2 in [false, true] {
        let (mut rig, mut client) = start(KRAFT, is_v2);
        let (_, group) = rig.coordinator(1);
        assert!(is_v2 || rig.call(client.coordinator, 3, &client.producer.add_offsets()).error_code == 0);
        let committed = rig.call(group, if is_v2 { 5 } else { 3 }, &client.producer.commit_offset(7));
        assert_eq!(committed.topics[0].partitions[0].error_code, 0);
        let fetch = |rig: &mut Rig, is_stable| {
            let old = rig.call(group, 7, &offset_fetch(7).with_require_stable(is_stable));
            let new = rig.call(group, 9, &offset_fetch(9).with_require_stable(is_stable)).groups.remove(0);
            let (was, is) = (&old.topics[0].partitions[0], &new.topics[0].partitions[0]);
            assert_eq!((old.error_code, new.error_code), (0, 0));
            assert_eq!((was.error_code, was.committed_offset), (is.error_code, is.committed_offset));
            (is.error_code, is.committed_offset)
        };
        assert_eq!(fetch(&mut rig, true), (ResponseError::UnstableOffsetCommit.code(), -1));
        assert_eq!(fetch(&mut rig, false), (0, -1));
        client.end(&mut rig, true);
        assert_eq!(fetch(&mut rig, true), (0, 7));
        assert_prints(&rig.verdict(), &["PASS"]);
    }
}

#[test]
fn a_fenced_producer_gets_the_error_that_its_version_knows() {
    let (mut rig, mut zombie) = start(KRAFT, false);
    zombie.send(&mut rig, &["a"]);
    let successor = rig.producer(TRANSACTIONAL_ID, false);
    let (old, new) = (ResponseError::InvalidProducerEpoch.code(), ResponseError::ProducerFenced.code());
    let socket = zombie.coordinator;
    let producer = zombie.producer;
    assert_eq!([1, 2].map(|version| rig.call(socket, version, &producer.end(true)).error_code), [old, new]);
    assert_eq!([3, 4].map(|version| rig.call(socket, version, &producer.init()).error_code), [old, new]);
    assert_eq!(rig.events(), ["begin payments V1", "end Some(Abort) Some(ProducerFenced)"]);
    assert_eq!([1, 2].map(|version| zombie.add_partition(&mut rig, version)), [old, new]);
    assert_eq!([1, 2].map(|version| rig.call(socket, version, &producer.add_offsets()).error_code), [old, new]);
    assert_eq!(zombie.produce(&mut rig, 11, &["b"]).0, old);
    assert_eq!(contents(&rig.read_committed(zombie.leader, 0)), ["a", "ABORT"]);

    // KIP-360.
    let bumped = rig.call(socket, 4, &successor.producer.init());
    assert_eq!((bumped.producer_id.0, bumped.producer_epoch), (producer.id, successor.producer.epoch + 1));
    let verdict = rig.verdict();
    assert!(verdict.finished.judgement.is_clean(), "{}", text(&verdict));
}

#[test]
fn a_write_outside_the_transaction_is_abortable_from_produce_11_on() {
    let (mut rig, mut client) = start(KRAFT, false);
    let errors = [10, 11].map(|version| client.produce(&mut rig, version, &["a"]).0);
    assert_eq!(errors, [ResponseError::InvalidTxnState.code(), ResponseError::TransactionAbortable.code()]);
}

#[test]
fn a_commit_whose_response_is_lost_has_an_unknown_outcome() {
    let (mut rig, mut client) = start(KRAFT, true);
    client.send(&mut rig, &["a"]);
    rig.send(client.coordinator, 5, &client.producer.end(true));
    rig.wait(Span::from_ms(1));
    rig.session.close(client.coordinator);
    rig.sleep(1);
    assert_eq!(contents(&rig.read_committed(client.leader, 0)), ["a", "COMMIT"]);
    assert_eq!(rig.events().last().unwrap(), "end None Some(RequestTimedOut)");
    assert!(rig.verdict().finished.judgement.is_clean());
}

#[test]
fn the_same_record_in_the_next_transaction_is_a_new_record() {
    let (mut rig, mut client) = start(KRAFT, true);
    rig.call(client.leader, 3, &ApiVersionsRequest::default());
    rig.send(client.leader, 12, &client.producer.produce(0, &["a"]));
    rig.session.close(client.leader);
    rig.sleep(1);
    client.leader = rig.connect(LONDON, 1);
    client.end(&mut rig, false);
    client.send(&mut rig, &["a"]);
    client.end(&mut rig, true);
    assert_eq!(contents(&rig.read_committed(client.leader, 0)), ["a", "ABORT", "a", "COMMIT"]);
    let verdict = rig.verdict();
    assert!(verdict.finished.judgement.is_clean() && verdict.json()["duplicates"] == 0, "{}", text(&verdict));
}

#[test]
fn producers_and_consumers_that_share_a_client_id_cause_no_false_violation() {
    let (mut rig, mut first) = start(KRAFT, true);
    let mut second = rig.producer("refunds", false);
    first.send(&mut rig, &["a"]);
    second.send(&mut rig, &["b"]);
    rig.write(first.leader, -1, batch(&["c"]));
    first.send(&mut rig, &["d"]);
    second.end(&mut rig, true);
    first.end(&mut rig, false);
    rig.read_committed(first.leader, 0);
    rig.read(first.leader, 0);
    let payments = "begin payments V2";
    let unknown = "end None None";
    let expected = [
        &[payments, unknown, "begin refunds V1", unknown, payments, "end Some(Abort) None"][..],
        &["ReadsCommitted", "skip 0", "poll 1", "poll 2", "skip 3", "skip 4", "skip 5"],
        &["ReadsUncommitted", "poll 0", "poll 1", "poll 2", "poll 3", "skip 4", "skip 5"],
    ];
    assert_eq!(rig.events(), expected.concat());
    let verdict = rig.verdict();
    assert!(verdict.finished.judgement.is_clean(), "{}", text(&verdict));
}

#[test]
fn an_open_transaction_of_a_live_producer_explains_a_read_stall() {
    let (mut rig, mut first) = start(KRAFT, true);
    let mut second = rig.producer("refunds", false);
    first.send(&mut rig, &["a"]);
    second.send(&mut rig, &["b"]);
    second.end(&mut rig, true);
    for _ in 0..30 {
        assert_eq!(rig.read_committed(first.leader, 0).last_stable_offset, 0);
        rig.wait(Span::from_ms(100));
    }
    let verdict = rig.verdict();
    assert_prints(&verdict, &["had not ended it", "read_committed"]);
    let causes = &verdict.report.result.impact.causes;
    assert!(causes.iter().any(|cause| cause.id.word() == "last-stable-offset"), "{causes:?}");
    let text = text(&verdict);
    assert!(!text.contains("had crashed") && !text.contains("Cause unknown"), "{text}");
}

#[test]
fn the_transaction_log_is_an_internal_topic_that_clients_cannot_create_or_read() {
    const LOG: &str = "__transaction_state";
    let mut rig = Rig::new(KRAFT);
    let socket = rig.create(LONDON, &[1, 2], &[]);
    let describe = |rig: &mut Rig| rig.call(socket, 12, &metadata(LOG)).topics.remove(0);
    assert_eq!(describe(&mut rig).error_code, ResponseError::UnknownTopicOrPartition.code());
    rig.producer(TRANSACTIONAL_ID, true);
    let log = describe(&mut rig);
    assert_eq!((log.error_code, log.is_internal, log.partitions.len()), (0, true, 50));
    let mut request = fetch(0);
    request.topics[0].topic = TopicName(LOG.into());
    let error = rig.call(socket, 11, &request).responses[0].partitions[0].error_code;
    assert_eq!(error, ResponseError::InvalidTopicException.code());
}

#[test]
fn malformed_requests_get_errors_and_leave_the_producer_usable() {
    use ResponseError::*;
    let (mut rig, mut client) = start(KRAFT, false);
    let Client { producer, coordinator, leader, .. } = client;
    let nameless = Producer { name: "", ..producer };
    let negative = Producer { id: -2, ..producer };

    let finds = [("", 1), (TRANSACTIONAL_ID, 2)].map(|(key, kind)| {
        rig.call(leader, 2, &FindCoordinatorRequest::default().with_key(key.into()).with_key_type(kind)).error_code
    });
    assert_eq!(finds, [InvalidRequest.code(); 2]);
    for (request, error) in [
        (producer.init().with_transaction_timeout_ms(0), InvalidTransactionTimeout),
        (producer.init().with_transaction_timeout_ms(i32::MAX), InvalidTransactionTimeout),
        (producer.init().with_producer_epoch(-1), InvalidRequest),
    ] {
        assert_eq!(rig.call(coordinator, 4, &request).error_code, error.code(), "{request:?}");
    }
    for (request, error) in [
        (nameless.end(true), InvalidRequest),
        (negative.end(true), InvalidProducerIdMapping),
        (Producer { id: 1 << 40, ..producer }.end(true), InvalidProducerIdMapping),
        (producer.end(true), InvalidTxnState),
    ] {
        assert_eq!(rig.call(coordinator, 4, &request).error_code, error.code(), "{request:?}");
    }
    for (partitions, errors) in
        [(&[0, -1][..], &[OperationNotAttempted, UnknownTopicOrPartition][..]), (&[9], &[UnknownTopicOrPartition])]
    {
        let added = rig.call(coordinator, 3, &producer.add_partitions(partitions)).results_by_topic_v3_and_below;
        let found: Vec<_> = added[0].results_by_partition.iter().map(|it| it.partition_error_code).collect();
        assert_eq!(found, errors.iter().map(ResponseError::code).collect::<Vec<_>>());
    }
    for (request, error) in [
        (producer.produce(0, &["a"]).with_transactional_id(None), TransactionalIdAuthorizationFailed),
        (nameless.produce(0, &["a"]), InvalidRequest),
        (negative.produce(0, &["a"]), InvalidRecord),
        // Only brokers write markers.
        (produce(-1, producer.batch(0x30, 0, &["a"])), InvalidRecord),
    ] {
        let found = rig.call(leader, 11, &request).responses[0].partition_responses[0].error_code;
        assert_eq!(found, error.code(), "{request:?}");
    }
    let read = rig.call(leader, 11, &fetch(0).with_isolation_level(2));
    assert_eq!(read.responses[0].partitions[0].error_code, InvalidRequest.code());

    client.send(&mut rig, &["a"]);
    client.end(&mut rig, true);
    assert_eq!(contents(&rig.read_committed(leader, 0)), ["a", "COMMIT"]);
}

#[test]
fn an_offset_that_a_transaction_committed_may_follow_a_plain_commit() {
    let (mut rig, mut client) = start(KRAFT, true);
    let (_, group) = rig.coordinator(1);
    rig.call(group, 7, &super::requests::commit(1, ""));
    rig.call(group, 5, &client.producer.commit_offset(2));
    client.end(&mut rig, true);
    assert_eq!(rig.call(group, 7, &offset_fetch(7)).topics[0].partitions[0].committed_offset, 2);
    rig.finds(&[]);
}

#[test]
fn the_open_transaction_of_a_worker_that_exits_has_failed_only_if_no_successor_continues() {
    let (mut rig, mut client) = start(KRAFT, true);
    client.send(&mut rig, &["a"]);
    rig.exit();
    assert_prints(&rig.verdict(), &["DEGRADED", "aborted against the application's intent"]);
    let mut successor = rig.producer(TRANSACTIONAL_ID, true);
    successor.send(&mut rig, &["a"]);
    successor.end(&mut rig, true);
    rig.finds(&[]);
}

#[test]
fn an_open_transaction_does_not_bring_back_the_offset_of_a_deleted_topic() {
    let (mut rig, mut client) = start(KRAFT, true);
    let (_, group) = rig.coordinator(1);
    rig.call(group, 5, &client.producer.commit_offset(2));
    rig.administer(3, &DeleteTopicsRequest::default().with_topic_names(vec![super::requests::topic()]));
    client.end(&mut rig, true);
    assert_eq!(rig.call(group, 7, &offset_fetch(7)).topics[0].partitions[0].committed_offset, -1);
}

/// Kills the coordinator of a name, and returns its process.
fn kill_coordinator(rig: &mut Rig, name: &str) -> Result<String, String> {
    rig.session.fault(format!(r#"{{"fault": "kill", "process": "coordinator-of {name}"}}"#).as_bytes())?;
    Ok(rig.session.status()["faults"][0]["text"].as_str().unwrap().replace("kill ", ""))
}

#[test]
fn a_fault_finds_the_coordinator_of_a_real_clients_name() {
    for key_type in [0, 1] {
        let mut rig = Rig::new(KRAFT);
        let find = FindCoordinatorRequest::default().with_key("billing".into()).with_key_type(key_type);
        let broker = rig.find_coordinator(1, &find).0;
        rig.sleep(1);
        assert!(kill_coordinator(&mut rig, "biling").unwrap_err().contains("no client has found"));
        assert_eq!(kill_coordinator(&mut rig, "billing"), Ok(format!("broker{broker}")));
    }
}

#[test]
fn a_decided_transaction_waits_for_its_dead_leader_and_not_for_the_transaction_log() {
    let mut rig = Rig::new(KRAFT);
    rig.create(LONDON, &[1, 2, 3, 4], &[]);
    let is_elsewhere = |name: &&str| {
        let find = FindCoordinatorRequest::default().with_key(name.to_string().into()).with_key_type(1);
        rig.find_coordinator(1, &find).0 != 1
    };
    let name = ["a", "b", "c", "d"].into_iter().find(is_elsewhere).unwrap();
    let mut client = rig.producer(name, true);
    client.send(&mut rig, &["paid"]);
    // The marker needs another round trip across the WAN after this response.
    rig.call(client.coordinator, 5, &client.producer.end(true));
    rig.kill("broker1");
    rig.sleep(20);
    assert_prints(&rig.verdict(), &["could not write the marker to orders-0"]);
}
