//! Turns a real client's requests and responses into observations.
//!
//! A record counts as sent when it first appears in a Produce request. The gateway gives a retried record the id that
//! it had before, and new records increasing ids.

use std::sync::Arc;

use faultline_types::chunked_map::ChunkedMap;
use faultline_types::chunked_set::ChunkedSet;
use faultline_types::id::{BrokerId, TopicPartition, ValueId};
use faultline_types::kafka::admin::AdminResponse;
use faultline_types::kafka::cleanup::messages::FetchDetails;
use faultline_types::kafka::group::consumer::ConsumerHeartbeat;
use faultline_types::kafka::tools::ToolResponse;
use faultline_types::kafka::transaction::IsolationLevel;
use faultline_types::kafka::transaction::events::TxnEvent;
use faultline_types::observation::{FetchOutcome, Observation};
use faultline_types::time::{Instant, Span};

use super::transactions::Transactions;
use crate::kafka::client::visibility::{Filter, Part};
use crate::kafka::config::Acks;
use crate::kafka::group::messages::{GroupRequest, GroupResponse, OffsetCommit};
use crate::kafka::protocol::{
    ErrorCode, FetchRequest, FetchResponse, ProduceRequest, ProduceResult, Request, Response,
};
use crate::messages::Ctx;

/// A request that is abandoned sooner than this is not a failure: clients close connections with requests in flight
/// when they shut down.
const PATIENCE: Span = Span::from_secs(1);

/// Errors that only ask a client to repeat its request, and that a healthy cluster returns all the time.
const ROUTINE: [ErrorCode; 3] =
    [ErrorCode::MemberIdRequired, ErrorCode::ConcurrentTransactions, ErrorCode::UnstableOffsetCommit];

/// The records of one client that have not been acknowledged, and its transactions.
#[derive(Clone, Debug, Default, Hash)]
pub(super) struct Wire {
    newest: Option<ValueId>,
    unacknowledged: ChunkedMap<ValueId, Pending>,
    /// The partitions to which retried records were sent. KafkaJS partitions a record anew for each attempt.
    retried: ChunkedSet<(ValueId, TopicPartition)>,
    transactions: Transactions,
    /// The isolation level that was reported last.
    isolation: IsolationLevel,
}

#[derive(Clone, Copy, Debug, Hash)]
struct Pending {
    partition: TopicPartition,
    since: Instant,
    /// The error of the latest attempt.
    error: Option<ErrorCode>,
    /// Number of attempts that may have been appended.
    open_attempts: u32,
}

impl Wire {
    pub(super) fn on_request(&mut self, ctx: &mut Ctx<'_>, request: &Request) {
        match request {
            Request::Produce(produce) => self.on_produce(ctx, produce),
            Request::Transaction(request) => self.transactions.on_request(ctx, request),
            Request::Fetch(fetch) => {
                let positions = positions(fetch).collect();
                ctx.observe(Observation::FetchBegin { positions });
            }
            Request::Group(request) => match &**request {
                GroupRequest::Join(join) => {
                    ctx.observe(Observation::Subscribe { group: join.group.clone(), topics: Arc::default() });
                }
                GroupRequest::ConsumerHeartbeat(it) if it.member_epoch == ConsumerHeartbeat::JOIN => {
                    ctx.observe(Observation::Subscribe { group: it.group.clone(), topics: Arc::default() });
                }
                GroupRequest::Commit(commit) => {
                    let group = commit.membership.group.clone();
                    let generation = commit.membership.generation;
                    ctx.observe(Observation::Commit { group, generation, offsets: offsets(commit) });
                }
                _ => {}
            },
            _ => {}
        }
    }

    fn on_produce(&mut self, ctx: &mut Ctx<'_>, ProduceRequest { acks, batches, sender, .. }: &ProduceRequest) {
        for (partition, batch) in batches {
            let partition = *partition;
            let acks = *acks;
            let idempotent = batch.producer.is_some();
            if batch.values.iter().any(|value| Some(*value) > self.newest) {
                self.transactions.before_send(ctx, sender.0.as_deref().filter(|_| batch.transaction.0.is_some()));
            }
            for &value in batch.values.iter() {
                // The wire does not show `max.in.flight.requests.per.connection`.
                let send = Observation::Send { partition, value, acks, idempotent, max_in_flight: u32::MAX };
                if Some(value) <= self.newest {
                    if let Some(pending) = self.unacknowledged.get_mut(&value) {
                        pending.open_attempts += 1;
                        self.retried.extend((!idempotent).then_some((value, pending.partition)));
                    }
                    if !idempotent && self.retried.insert((value, partition)) {
                        ctx.observe(send);
                    }
                    continue;
                }
                self.newest = Some(value);
                ctx.observe(send);
                if acks == Acks::None {
                    ctx.observe(Observation::SendOk { partition, value, offset: None, acks, latency: Span::ZERO });
                } else {
                    self.unacknowledged
                        .insert(value, Pending { partition, since: ctx.now, error: None, open_attempts: 1 });
                }
            }
        }
    }

    pub(super) fn on_response(&mut self, ctx: &mut Ctx<'_>, broker: BrokerId, request: &Request, response: &Response) {
        match (request, response) {
            (Request::Produce(produce), Response::Produce(results)) => {
                results.iter().for_each(|result| self.on_result(ctx, produce, result));
                if let Some(sender) = produce.sender.0.as_deref() {
                    for error in errors(response) {
                        self.transactions.on_error(ctx, api(request), Some(sender), error);
                    }
                }
            }
            (Request::Fetch(fetch), Response::Fetch(response)) => {
                self.report_isolation(ctx, fetch.isolation.0);
                on_fetched(ctx, broker, fetch, response, &FetchDetails::new());
            }
            (Request::Fetch(fetch), Response::KeyedFetch(keyed)) => {
                self.report_isolation(ctx, fetch.isolation.0);
                on_fetched(ctx, broker, fetch, &keyed.response, &keyed.details);
            }
            (Request::Transaction(request), Response::Transaction(response)) => {
                self.transactions.on_response(ctx, request, response);
            }
            (Request::Group(request), Response::Group(response)) => on_group(ctx, request, response),
            _ => {}
        }
        for error in errors(response).into_iter().filter(|it| !ROUTINE.contains(it)) {
            ctx.observe(Observation::RequestFailed { api: api(request).into(), error: Some(error) });
        }
    }

    /// Reports the level at which the next records are read. It changes only if consumers share a `client.id`.
    fn report_isolation(&mut self, ctx: &mut Ctx<'_>, level: IsolationLevel) {
        if std::mem::replace(&mut self.isolation, level) != level {
            let event = match level {
                IsolationLevel::ReadCommitted => TxnEvent::ReadsCommitted,
                IsolationLevel::ReadUncommitted => TxnEvent::ReadsUncommitted,
            };
            ctx.observe(event);
        }
    }

    fn on_result(&mut self, ctx: &mut Ctx<'_>, produce: &ProduceRequest, result: &ProduceResult) {
        let ProduceResult { partition, error, base_offset, .. } = *result;
        let Some((_, batch)) = produce.batches.iter().find(|(it, _)| *it == partition) else { return };
        for (index, &value) in (0..).zip(batch.values.iter()) {
            let Some(pending) = self.unacknowledged.get_mut(&value) else { continue };
            if error == ErrorCode::None {
                let offset = base_offset.map(|base| base + index);
                let latency = ctx.now - pending.since;
                self.unacknowledged.remove(&value);
                ctx.observe(Observation::SendOk { partition, value, offset, acks: produce.acks, latency });
            } else {
                pending.error = Some(error);
                pending.open_attempts -= u32::from(base_offset.is_none() && error != ErrorCode::KafkaStorageError);
            }
        }
    }

    /// Handles a request whose connection has closed.
    pub(super) fn on_unanswered(&mut self, ctx: &mut Ctx<'_>, replica: BrokerId, request: &Request, since: Instant) {
        let long_poll = if let Request::Fetch(fetch) = request { fetch.max_wait } else { Span::ZERO };
        let is_overdue = ctx.now - since >= PATIENCE + long_poll;
        if let Request::Fetch(fetch) = request {
            let outcome =
                if is_overdue { FetchOutcome::Failed(ErrorCode::NetworkException) } else { FetchOutcome::Cancelled };
            let outcomes = positions(fetch).map(|(partition, _)| (partition, outcome)).collect();
            ctx.observe(Observation::FetchEnd { replica, outcomes });
        }
        if is_overdue {
            ctx.observe(Observation::RequestFailed { api: api(request).into(), error: None });
        } else if let Request::Produce(produce) = request {
            for value in produce.batches.iter().flat_map(|(_, batch)| batch.values.iter()) {
                self.unacknowledged.entry(*value).and_modify(|it| it.error = Some(ErrorCode::NetworkException));
            }
        }
    }

    /// Ends the session. Only now is it certain that the client will not retry its unacknowledged records.
    pub(super) fn end(&mut self, ctx: &mut Ctx<'_>) {
        ctx.observe(Observation::ClientEnd);
        for (value, Pending { partition, since, error, open_attempts }) in std::mem::take(&mut self.unacknowledged) {
            match error {
                Some(error) if open_attempts == 0 => ctx.observe(Observation::SendFail { partition, value, error }),
                None | Some(ErrorCode::NetworkException) if ctx.now - since < PATIENCE => {}
                _ => ctx.observe(Observation::SendUnknown {
                    partition,
                    value,
                    error: error.unwrap_or(ErrorCode::RequestTimedOut),
                }),
            }
        }
        self.transactions.end_all(ctx);
    }
}

fn on_fetched(
    ctx: &mut Ctx<'_>,
    replica: BrokerId,
    request: &FetchRequest,
    response: &FetchResponse,
    details: &FetchDetails,
) {
    let positions: ChunkedMap<_, _> = positions(request).collect();
    let mut outcomes = Vec::new();
    for fetched in &response.partitions {
        let (partition, Some(&position)) = (fetched.partition, positions.get(&fetched.partition)) else { continue };
        let error = fetched.error;
        outcomes.push((
            partition,
            if error == ErrorCode::None { FetchOutcome::Answered } else { FetchOutcome::Failed(error) },
        ));
        let mut filter = Filter::new(fetched);
        // A fetch returns whole batches, and the client drops the records before its position.
        let parts = fetched.records.iter().flat_map(|batch| filter.split(batch, position, details.get(&partition)));
        for Part { base_offset, values, is_visible } in parts {
            ctx.observe(match is_visible {
                true => Observation::Poll { partition, base_offset, values, replica },
                false => TxnEvent::Skipped { partition, base_offset, values, replica }.into(),
            });
        }
    }
    ctx.observe(Observation::FetchEnd { replica, outcomes: outcomes.into() });
}

fn on_group(ctx: &mut Ctx<'_>, request: &GroupRequest, response: &GroupResponse) {
    match (request, response) {
        (GroupRequest::Commit(commit), GroupResponse::Commit(error)) => {
            let group = commit.membership.group.clone();
            let generation = commit.membership.generation;
            ctx.observe(match *error {
                ErrorCode::None => Observation::CommitOk { group, generation, offsets: offsets(commit) },
                error => Observation::CommitFailed { group, generation, error },
            });
        }
        (GroupRequest::Sync(sync), GroupResponse::SyncEncoded { partitions, .. }) => {
            let group = sync.membership.group.clone();
            let partitions = Arc::clone(partitions);
            let (member, generation) = (sync.membership.member, sync.membership.generation);
            ctx.observe(Observation::Assigned { group, member, generation, partitions });
        }
        (GroupRequest::ConsumerHeartbeat(heartbeat), GroupResponse::ConsumerHeartbeat(Ok(response))) => {
            if let Some(partitions) = response.assignment.clone() {
                let group = heartbeat.group.clone();
                let member = heartbeat.member;
                ctx.observe(Observation::Assigned { group, member, generation: response.member_epoch, partitions });
            }
        }
        _ => {}
    }
}

/// Returns the fetch offsets, without those of internal topics, whose records no client has sent.
fn positions(fetch: &FetchRequest) -> impl Iterator<Item = (TopicPartition, u64)> {
    fetch.partitions.iter().filter(|it| !it.partition.topic.is_internal()).map(|it| (it.partition, it.fetch_offset))
}

fn offsets(commit: &OffsetCommit) -> Arc<[(TopicPartition, u64)]> {
    commit.offsets.iter().map(|(partition, position)| (*partition, position.offset)).collect()
}

/// Returns the distinct error codes of a response. Those in metadata describe the cluster, not the request.
fn errors(response: &Response) -> ChunkedSet<ErrorCode> {
    let mut errors: ChunkedSet<ErrorCode> = match response {
        Response::Produce(results) => results.iter().map(|it| it.error).collect(),
        Response::Fetch(fetched) => fetched.partitions.iter().map(|it| it.error).collect(),
        Response::KeyedFetch(keyed) => keyed.response.partitions.iter().map(|it| it.error).collect(),
        Response::DeleteRecords(results) => results.iter().filter_map(|(_, it)| it.err()).collect(),
        Response::SearchTimestamps(answers) => {
            answers.iter().filter_map(|(_, it)| it.as_ref().err().copied()).collect()
        }
        Response::OffsetsForLeaderEpoch(answers) => answers.iter().map(|it| it.error).collect(),
        Response::ListOffsets(answers) => answers.iter().map(|it| it.error).collect(),
        Response::OffsetsForTimes(answers) => answers.iter().filter_map(|(_, it)| it.as_ref().err().copied()).collect(),
        Response::InitProducerId(Err(error)) => [*error].into(),
        Response::Group(response) => response.error().into_iter().collect(),
        Response::Transaction(response) => response.error().into_iter().collect(),
        Response::Tool(response) => match **response {
            ToolResponse::Failed(error) => [error].into(),
            _ => ChunkedSet::new(),
        },
        Response::Admin(response) => match &**response {
            AdminResponse::Failed(error) => [*error].into(),
            AdminResponse::Topics(results) => results.iter().map(|(_, error)| *error).collect(),
            _ => ChunkedSet::new(),
        },
        _ => ChunkedSet::new(),
    };
    errors.remove(&ErrorCode::None);
    errors
}

/// Returns the name of a request's API.
fn api(request: &Request) -> &'static str {
    match request {
        Request::Produce(_) => "Produce",
        Request::Fetch(_) => "Fetch",
        Request::OffsetsForLeaderEpoch(_) => "OffsetForLeaderEpoch",
        Request::ListOffsets(_) | Request::SearchTimestamps(_) | Request::OffsetsForTimes(_) => "ListOffsets",
        Request::DeleteRecords(_) => "DeleteRecords",
        Request::Metadata { .. } => "Metadata",
        Request::InitProducerId => "InitProducerId",
        Request::ApiVersions => "ApiVersions",
        Request::Transaction(request) => request.api(),
        Request::Group(request) => match **request {
            GroupRequest::FindCoordinator { .. } => "FindCoordinator",
            GroupRequest::Join(_) => "JoinGroup",
            GroupRequest::Sync(_) => "SyncGroup",
            GroupRequest::Heartbeat(_) => "Heartbeat",
            GroupRequest::ConsumerHeartbeat(_) => "ConsumerGroupHeartbeat",
            GroupRequest::Leave { .. } => "LeaveGroup",
            GroupRequest::Commit(_) => "OffsetCommit",
            GroupRequest::Fetch { .. } | GroupRequest::FetchStable { .. } | GroupRequest::FetchAll(_) => "OffsetFetch",
            GroupRequest::Describe(_) | GroupRequest::Delete(_) => "admin",
        },
        _ => "admin",
    }
}
