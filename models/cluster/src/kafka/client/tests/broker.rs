//! A scripted broker that keeps a log per partition and records the requests it receives.

use std::collections::{BTreeMap, VecDeque};
use std::hash::{Hash, Hasher};
use std::sync::Arc;

use faultline_types::fingerprint::Unhashed;
use faultline_types::id::{BrokerId, ConnId, ProducerId, Topic, TopicId, TopicPartition};
use faultline_types::time::{Instant, Span};

use super::super::ClientTimer;
use crate::kafka::Timer as KafkaTimer;
use crate::kafka::protocol::{
    Body, CurrentLeader, EpochAnswer, EpochEnd, EpochQuery, ErrorCode, FetchPartition, FetchRequest, FetchResponse,
    FetchedPartition, Frame, MetadataResponse, OffsetAnswer, OffsetQuery, OffsetSpec, PartitionMetadata,
    ProduceRequest, ProduceResult, RecordBatch, Request, Response,
};
use crate::messages::{Ctx, In, KAFKA_PORT, Message, Timer};

/// Scripted behaviour for one produce request.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) enum Script {
    Append,
    Refuse(ErrorCode),
    AppendThenRefuse(ErrorCode),
    AppendThenRespond(ErrorCode),
    AppendThenClose,
    Close,
    Silence,
}

#[derive(Clone, Debug, Default)]
pub(super) struct FakeBroker {
    pub(super) id: BrokerId,
    /// The brokers listed in its metadata responses.
    pub(super) brokers: Vec<BrokerId>,
    pub(super) leaders: BTreeMap<TopicPartition, (Option<BrokerId>, i32)>,
    /// The replicas of every partition.
    pub(super) replicas: Vec<BrokerId>,
    /// The id of every topic.
    pub(super) topic_id: TopicId,
    /// One entry per produce request. Once the script is empty, the broker appends normally.
    pub(super) script: VecDeque<Script>,
    /// One entry per CreateTopics request. Once the script is empty, requests succeed.
    pub(super) create_script: VecDeque<ErrorCode>,
    pub(super) logs: BTreeMap<TopicPartition, Vec<Arc<RecordBatch>>>,
    pub(super) seen: Vec<(Instant, ConnId, Request)>,
    pub(super) closed: Vec<Instant>,
    /// Whether it accepts connections and answers nothing, as a paused process does.
    pub(super) is_paused: bool,
    pub(super) next_producer: u64,
    /// The preferred read replica that it returns.
    pub(super) prefers: Option<BrokerId>,
    /// The leader that its responses name.
    pub(super) hint: Option<CurrentLeader>,
    /// Whether it serves consumers as a follower.
    pub(super) serves: bool,
    pub(super) session: BTreeMap<TopicPartition, FetchPartition>,
    pub(super) session_epoch: u32,
    pub(super) fetches: VecDeque<(ConnId, u32, FetchRequest)>,
}

impl Hash for FakeBroker {
    fn hash<H: Hasher>(&self, state: &mut H) {
        self.id.hash(state);
    }
}

impl FakeBroker {
    pub(super) fn end(&self, partition: TopicPartition) -> u64 {
        self.logs.get(&partition).and_then(|log| log.last()).map_or(0, |batch| batch.next_offset())
    }

    pub(super) fn produced(&self) -> Vec<&ProduceRequest> {
        let produce = |(_, _, request): &'_ (Instant, ConnId, Request)| matches!(request, Request::Produce(_));
        let requests = self.seen.iter().filter(|seen| produce(seen));
        requests.map(|(_, _, r)| if let Request::Produce(p) = r { p } else { unreachable!("filtered") }).collect()
    }

    pub(super) fn on_input(&mut self, input: In, ctx: &mut Ctx<'_>) {
        match input {
            In::Start => {
                self.fetches.clear();
                ctx.listen(KAFKA_PORT);
            }
            In::Closed { .. } => self.closed.push(ctx.now),
            In::Message { .. } if self.is_paused => {}
            In::Message { conn, message: Message::Kafka(Frame { correlation, body: Body::Request(request), .. }) } => {
                if request == Request::ApiVersions {
                    return answer(ctx, conn, correlation, Response::ApiVersions);
                }
                self.seen.push((ctx.now, conn, request.clone()));
                self.on_request(ctx, conn, correlation, request);
            }
            In::Timer { .. } => {
                if let Some((conn, correlation, request)) = self.fetches.pop_front() {
                    let response = self.fetch(&request);
                    answer(ctx, conn, correlation, Response::Fetch(response));
                }
            }
            _ => {}
        }
    }

    fn on_request(&mut self, ctx: &mut Ctx<'_>, conn: ConnId, correlation: u32, request: Request) {
        let response = match request {
            Request::Produce(request) => return self.produce(ctx, conn, correlation, &request),
            Request::Fetch(request) => {
                self.fetches.push_back((conn, correlation, *request));
                ctx.set_timer(Span::from_ms(10), Timer::Kafka(KafkaTimer::Client(ClientTimer::Application)));
                return;
            }
            Request::Metadata { topics, .. } => Response::Metadata(Arc::new(self.metadata(topics))),
            Request::InitProducerId => {
                self.next_producer += 1;
                Response::InitProducerId(Ok((ProducerId(self.next_producer), 0)))
            }
            Request::ListOffsets(queries) => Response::ListOffsets(queries.iter().map(|q| self.offset(q)).collect()),
            Request::OffsetsForLeaderEpoch(queries) => {
                Response::OffsetsForLeaderEpoch(queries.iter().map(|query| self.epoch_end(query)).collect())
            }
            Request::CreateTopics { topics, .. } => {
                let error = self.create_script.pop_front().unwrap_or(ErrorCode::None);
                if matches!(error, ErrorCode::None | ErrorCode::TopicAlreadyExists) {
                    for partition in topics
                        .iter()
                        .flat_map(|&(topic, n, _)| (0..n).map(move |partition| TopicPartition { topic, partition }))
                    {
                        self.leaders.insert(partition, (Some(self.id), 0));
                    }
                }
                Response::CreateTopics(topics.iter().map(|(topic, ..)| (*topic, error)).collect())
            }
            request => panic!("a client does not ask {request:?}"),
        };
        answer(ctx, conn, correlation, response);
    }

    fn metadata(&self, topics: Option<Vec<Topic>>) -> MetadataResponse {
        let is_unknown = |topic: &Topic| self.leaders.keys().all(|partition| partition.topic != *topic);
        let partitions = self.leaders.iter().map(|(&partition, &(leader, leader_epoch))| {
            let error = if leader.is_some() { ErrorCode::None } else { ErrorCode::LeaderNotAvailable };
            PartitionMetadata {
                partition,
                error,
                leader,
                leader_epoch,
                replicas: Unhashed(self.replicas.as_slice().into()),
                topic_id: self.topic_id,
                isr: Default::default(),
            }
        });
        MetadataResponse {
            controller: self.brokers.last().copied(),
            brokers: self.brokers.clone(),
            partitions: partitions.collect(),
            unknown_topics: topics.into_iter().flatten().filter(is_unknown).collect(),
        }
    }

    fn produce(&mut self, ctx: &mut Ctx<'_>, conn: ConnId, correlation: u32, request: &ProduceRequest) {
        let script = self.script.pop_front().unwrap_or(Script::Append);
        let appends = !matches!(script, Script::Refuse(_) | Script::Close | Script::Silence);
        let results = request.batches.iter().map(|(partition, batch)| {
            let base_offset = appends.then(|| self.append(*partition, batch, 0));
            let error = match script {
                Script::Refuse(error) | Script::AppendThenRefuse(error) | Script::AppendThenRespond(error) => error,
                _ => ErrorCode::None,
            };
            let base_offset = base_offset.filter(|_| error == ErrorCode::None);
            ProduceResult { partition: *partition, error, base_offset, current_leader: self.hint }
        });
        let results = results.collect();
        match script {
            Script::AppendThenClose | Script::Close => ctx.close(conn),
            Script::Silence => {}
            _ => answer(ctx, conn, correlation, Response::Produce(results)),
        }
    }

    /// Appends a batch, unless the log has one with the same producer id, epoch and sequence. Returns the base offset.
    pub(super) fn append(&mut self, partition: TopicPartition, batch: &RecordBatch, leader_epoch: i32) -> u64 {
        let base_offset = self.end(partition);
        let log = self.logs.entry(partition).or_default();
        if let Some(known) = log.iter().find(|known| batch.producer.is_some() && known.producer == batch.producer) {
            return known.base_offset;
        }
        log.push(Arc::new(RecordBatch { base_offset, leader_epoch, ..batch.clone() }));
        base_offset
    }

    fn check(&self, partition: TopicPartition, epoch: Option<i32>) -> ErrorCode {
        match self.leaders.get(&partition) {
            Some(&(Some(leader), current)) if leader == self.id => match epoch.unwrap_or(current) {
                asked if asked < current => ErrorCode::FencedLeaderEpoch,
                asked if asked > current => ErrorCode::UnknownLeaderEpoch,
                _ => ErrorCode::None,
            },
            _ => ErrorCode::NotLeaderOrFollower,
        }
    }

    fn offset(&self, query: &OffsetQuery) -> OffsetAnswer {
        let offset = if query.at == OffsetSpec::Latest { self.end(query.partition) } else { 0 };
        let error = self.check(query.partition, query.current_leader_epoch);
        OffsetAnswer { partition: query.partition, error, offset, leader_epoch: -1 }
    }

    fn epoch_end(&self, query: &EpochQuery) -> EpochAnswer {
        let error = self.check(query.partition, query.current_leader_epoch);
        let log = self.logs.get(&query.partition).map_or(&[][..], Vec::as_slice);
        let last = log.iter().rfind(|batch| batch.leader_epoch <= query.leader_epoch);
        let end = last.map(|batch| EpochEnd { epoch: batch.leader_epoch, end_offset: batch.next_offset() });
        EpochAnswer { partition: query.partition, error, end }
    }

    fn fetch(&mut self, request: &FetchRequest) -> FetchResponse {
        let full = request.session.epoch == 0;
        if full {
            self.session.clear();
        } else if request.session.epoch != self.session_epoch + 1 {
            let error = ErrorCode::InvalidFetchSessionEpoch;
            return FetchResponse { error, session: 0, partitions: Vec::new() };
        }
        self.session_epoch = request.session.epoch;
        self.session.extend(request.partitions.iter().map(|p| (p.partition, *p)));
        request.forgotten.iter().for_each(|partition| assert!(self.session.remove(partition).is_some()));
        let partitions = self.session.values().map(|p| self.read(p));
        let changed = partitions.filter(|p| {
            full || p.error != ErrorCode::None || !p.records.is_empty() || p.preferred_read_replica.is_some()
        });
        FetchResponse { error: ErrorCode::None, session: 7, partitions: changed.collect() }
    }

    fn read(&self, fetch: &FetchPartition) -> FetchedPartition {
        let end = self.end(fetch.partition);
        let mut error =
            if self.serves { ErrorCode::None } else { self.check(fetch.partition, fetch.current_leader_epoch) };
        if fetch.topic_id != self.topic_id {
            error = ErrorCode::UnknownTopicId;
        }
        if error == ErrorCode::None && fetch.fetch_offset > end {
            error = ErrorCode::OffsetOutOfRange;
        }
        let log = self.logs.get(&fetch.partition).map_or(&[][..], Vec::as_slice);
        let reads = error == ErrorCode::None && self.prefers.is_none();
        let records = log.iter().filter(|batch| reads && batch.next_offset() > fetch.fetch_offset);
        FetchedPartition {
            partition: fetch.partition,
            error,
            high_watermark: end,
            log_start_offset: 0,
            diverging_epoch: None,
            preferred_read_replica: self.prefers,
            current_leader: self.hint,
            records: records.cloned().collect(),
            stable: Default::default(),
        }
    }
}

fn answer(ctx: &mut Ctx<'_>, conn: ConnId, correlation: u32, response: Response) {
    ctx.send(conn, Message::Kafka(Frame::response(correlation, response)));
}
