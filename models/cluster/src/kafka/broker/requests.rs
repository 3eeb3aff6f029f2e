//! `KafkaApis`: routes each request to the component that handles it.

use faultline_types::id::{ConnId, Group, Topic};
use faultline_types::kafka::admin::AdminRequest;
use faultline_types::kafka::cleanup::Key;
use faultline_types::observation::Observation;
use faultline_types::time::Span;

use super::Broker;
use crate::kafka::config::Acks;
use crate::kafka::group::Host;
use crate::kafka::group::messages::{GroupRequest, GroupResponse};
use crate::kafka::protocol::{
    ErrorCode, OffsetAnswer, OffsetQuery, OffsetSpec, Origin, ProduceRequest, Request, Response,
};
use crate::messages::Ctx;

impl Broker {
    /// Handles a request. The response may be sent now or on a later input.
    pub(super) fn serve(&mut self, ctx: &mut Ctx<'_>, origin: Origin, request: Request) {
        let mut next = Some((origin, request));
        while let Some((origin, request)) = next {
            let Some(request) = self.admit(origin, request) else { return };
            next = self.handle(ctx, origin, request);
        }
    }

    /// Handles one request. If it needs no response, returns the next request of its connection.
    fn handle(&mut self, ctx: &mut Ctx<'_>, origin: Origin, request: Request) -> Option<(Origin, Request)> {
        if self.parts.hosted.0.as_mut().is_some_and(|hosted| hosted.code.serve(origin, &request, ctx)) {
            return None;
        }
        match request {
            Request::Produce(produce) => return self.produce(ctx, origin, produce, Vec::new()),
            Request::KeyedProduce(keyed) => return self.produce(ctx, origin, keyed.request, keyed.keys),
            // `SocketServer` closes a connection whose request it cannot parse.
            Request::UnnegotiatedMarkers(_) if !self.transactions.knows_markers_v2 => self.disconnect(ctx, origin.conn),
            Request::Annotation(_) => self.disconnect(ctx, origin.conn),
            Request::Transaction(request) | Request::UnnegotiatedMarkers(request) => {
                self.on_transaction_request(ctx, origin, *request);
            }
            Request::DeleteRecords(request) => {
                self.parts.replicas.delete_records(ctx, &self.parts.cache, origin, &request);
            }
            Request::SearchTimestamps(queries) => {
                let response = self.parts.replicas.search_timestamps(&queries);
                self.answer_offset_query(ctx, origin, response);
            }
            Request::Fetch(fetch) => self.parts.replicas.fetch(ctx, &self.parts.cache, origin, &fetch),
            Request::OffsetsForLeaderEpoch(queries) => {
                let response = self.parts.replicas.offsets_for_leader_epoch(&queries);
                self.answer_offset_query(ctx, origin, response);
            }
            Request::ListOffsets(queries) => {
                let response = self.parts.replicas.list_offsets(&queries);
                observe_ends(ctx, &queries, &response);
                self.answer_offset_query(ctx, origin, response);
            }
            Request::OffsetsForTimes(queries) => {
                let response = self.parts.replicas.offsets_for_times(&queries);
                self.answer_offset_query(ctx, origin, response);
            }
            Request::Metadata { topics, allow_auto_topic_creation } => {
                let answer = self.parts.cache.respond(topics.as_deref());
                if allow_auto_topic_creation && self.parts.spec.config.auto_create_topics_enable {
                    self.auto_create_topics(ctx, &answer.unknown_topics);
                }
                self.respond(ctx, origin, Response::Metadata(answer));
            }
            Request::Tool(request) => self.on_tool_request(ctx, origin, request),
            Request::ApiVersions => self.respond(ctx, origin, Response::ApiVersions),
            Request::InitProducerId => self.init_producer_id(ctx, origin),
            Request::Group(request) => match *request {
                GroupRequest::FindCoordinator { group } => self.find_coordinator(ctx, origin, &group),
                request => {
                    let Self { groups, parts, .. } = self;
                    let mut host = Host { ctx, replicas: &mut parts.replicas, cache: &parts.cache };
                    groups.handle(&mut host, origin, request);
                }
            },
            Request::CreateTopics { topics, timeout } => {
                self.mode.create_topics(ctx, &mut self.parts, Some(origin), &topics, timeout);
            }
            Request::Admin(request) if *request == AdminRequest::Describe => {
                self.respond(ctx, origin, Response::Admin(Box::new(self.parts.cache.describe())));
            }
            Request::Admin(_)
            | Request::LeaderAndIsr(_)
            | Request::UpdateMetadata(_)
            | Request::StopReplica(_)
            | Request::AlterPartition(_)
            | Request::ControlledShutdown { .. }
            | Request::AllocateProducerIds { .. }
            | Request::Raft(_)
            | Request::BrokerRegistration(_)
            | Request::ZkBrokerRegistration(_)
            | Request::KraftControl(_)
            | Request::BrokerHeartbeat(_) => self.mode.on_request(ctx, &mut self.parts, origin, request),
        }
        None
    }

    /// Handles Produce. With `acks=0`, returns the next request of its connection.
    fn produce(
        &mut self,
        ctx: &mut Ctx<'_>,
        origin: Origin,
        request: ProduceRequest,
        keys: Vec<Key>,
    ) -> Option<(Origin, Request)> {
        if request.sender.0.is_some() {
            self.with_transactions(ctx, |transactions, host| transactions.produce(host, origin, request, keys));
            return None;
        }
        self.parts.replicas.produce_except(ctx, &self.parts.cache, origin, &request, &keys, &[]);
        if request.acks == Acks::None { self.parts.connections.answered(origin) } else { None }
    }

    /// Closes a client's connection.
    pub(super) fn disconnect(&mut self, ctx: &mut Ctx<'_>, conn: ConnId) {
        ctx.close(conn);
        if self.parts.connections.remove(conn) {
            self.parts.replicas.on_client_closed(ctx, conn);
        }
    }

    pub(super) fn respond(&mut self, ctx: &mut Ctx<'_>, origin: Origin, response: Response) {
        self.parts.replicas.answers().send(ctx, origin, response);
    }

    fn answer_offset_query(&mut self, ctx: &mut Ctx<'_>, origin: Origin, mut response: Response) {
        self.parts.replicas.report_moved_replicas(&self.parts.cache, &mut response);
        self.respond(ctx, origin, response);
    }

    /// Answers from the metadata cache (`KafkaApis.getCoordinator`), and creates the offsets topic if it is missing.
    fn find_coordinator(&mut self, ctx: &mut Ctx<'_>, origin: Origin, group: &Group) {
        let partition = self.groups.partition_of(group);
        let leader = self.parts.cache.partition(partition).and_then(|known| known.state.leader);
        let answer =
            leader.filter(|leader| self.parts.cache.is_alive(*leader)).ok_or(ErrorCode::CoordinatorNotAvailable);
        self.respond(ctx, origin, Response::Group(GroupResponse::Coordinator(answer)));
        if !self.parts.cache.contains(partition) && !self.mode.is_creating(Topic::CONSUMER_OFFSETS) {
            let config = &self.parts.spec.config;
            let partitions = config.offsets_topic_num_partitions as u16;
            let topic = (Topic::CONSUMER_OFFSETS, partitions, config.offsets_topic_replication_factor as u16);
            self.mode.create_topics(ctx, &mut self.parts, None, &[topic], Span::ZERO);
        }
    }

    /// Creates unknown topics with this broker's defaults (`DefaultAutoTopicCreationManager.createTopics`). The client
    /// gets an unknown-topic error and retries.
    fn auto_create_topics(&mut self, ctx: &mut Ctx<'_>, unknown: &[Topic]) {
        let missing: Vec<_> = unknown.iter().filter(|t| !self.mode.is_creating(**t)).map(|t| (*t, 0, 0)).collect();
        if !missing.is_empty() {
            let timeout = Span::from_ms(self.parts.spec.config.request_timeout_ms.into());
            self.mode.create_topics(ctx, &mut self.parts, None, &missing, timeout);
        }
    }

    fn init_producer_id(&mut self, ctx: &mut Ctx<'_>, origin: Origin) {
        let answer = self.producer_ids.generate(ctx.wall);
        self.respond(ctx, origin, Response::InitProducerId(answer.map(|id| (id, 0))));
        self.request_producer_ids(ctx);
    }

    /// Asks the controller for a block of producer ids, if one is needed.
    pub(super) fn request_producer_ids(&mut self, ctx: &mut Ctx<'_>) {
        if self.producer_ids.take_block_request() {
            let broker = self.parts.spec.id();
            let broker_epoch = self.mode.broker_epoch();
            self.allocate_ids.ask(ctx, Request::AllocateProducerIds { broker, broker_epoch });
            self.after_allocate_ids(ctx, None);
        }
    }
}

/// Emits an observation for each end offset returned to a client.
fn observe_ends(ctx: &mut Ctx<'_>, queries: &[OffsetQuery], response: &Response) {
    let Response::ListOffsets(answers) = response else { return };
    for (query, answer) in queries.iter().zip(answers) {
        if query.replica.is_none() && query.at == OffsetSpec::Latest && answer.error == ErrorCode::None {
            let OffsetAnswer { partition, offset, leader_epoch, .. } = *answer;
            ctx.observe(Observation::EndOffsetAnswer { partition, leader_epoch, offset });
        }
    }
}
