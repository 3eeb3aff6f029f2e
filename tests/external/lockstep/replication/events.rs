//! The JSON form of a broker's step.

use std::collections::BTreeMap;
use std::sync::Arc;

use faultline_cluster::kafka::replica::inspect::ReplicaState;
use faultline_hosted::wire::metadata::Properties;
use faultline_types::id::{BrokerId, ProducerId, TopicPartition};
use faultline_types::kafka::cleanup::messages::{DeleteRecords, as_produce};
use faultline_types::kafka::protocol::{
    AlterPartitionItem, EpochAnswer, EpochQuery, ErrorCode, FetchRequest, FetchResponse, FetchedPartition,
    OffsetAnswer, OffsetQuery, ProduceRequest, ProduceResult, RecordBatch, Request, Response,
};
use serde::Serialize;
use serde_json::{Value, json};

/// One input of a broker: what it caused, in order, and the replicas that it changed.
#[derive(Serialize)]
pub(crate) struct Line<'a> {
    pub(crate) process: u16,
    pub(crate) at: u64,
    pub(crate) now: u64,
    pub(crate) wall: u64,
    pub(crate) events: Vec<Event<'a>>,
    #[serde(skip_serializing_if = "Vec::is_empty")]
    pub(crate) changed: Vec<Replica>,
    #[serde(skip_serializing_if = "Vec::is_empty")]
    pub(crate) gone: Vec<TopicPartition>,
}

/// An input for Kafka, or a decision of the model.
#[derive(Serialize)]
#[serde(tag = "event", rename_all = "snake_case")]
pub(crate) enum Event<'a> {
    Registered {
        epoch: i64,
    },
    /// A power loss or a failed write has cut a log.
    Torn {
        partition: TopicPartition,
        end: u64,
    },
    Loaded {
        broker: i32,
        config: Properties,
        recovery_points: Vec<(TopicPartition, u64)>,
    },
    Metadata(Value),
    ControlledShutdown,
    LogsClosed {
        clean: bool,
    },
    DirFailed,
    /// The broker has entered a state that Kafka's cannot follow.
    Unsupported {
        reason: &'static str,
    },

    IsrTimer,
    RetentionTimer,
    ProduceTimer,
    FetchTimer,
    CheckpointBegun,
    CheckpointSynced,

    /// The broker begins to handle a request.
    Request {
        conn: u32,
        body: RequestBody,
    },
    Response {
        conn: u32,
        body: ResponseBody<'a>,
    },
    /// A produce response may be waiting for an fsync.
    Flushing,
    /// A fetch waits only to slow a spinning consumer down.
    Paced {
        conn: u32,
    },
    /// A coordinator has written or admitted a batch.
    Append {
        partition: TopicPartition,
        batch: Arc<RecordBatch>,
    },
    /// The records below `end` are acknowledged with `acks=all`.
    Acknowledged {
        partition: TopicPartition,
        end: u64,
    },

    /// The broker sends a request of its own.
    Sent {
        conn: u32,
        body: RequestBody,
    },
    Received {
        conn: u32,
        body: ResponseBody<'a>,
    },
    Closed {
        conn: u32,
    },
}

#[derive(Serialize)]
#[serde(tag = "api", rename_all = "snake_case")]
pub(crate) enum RequestBody {
    Produce(ProduceRequest),
    TransactionalProduce,
    Fetch(Box<FetchRequest>),
    EpochEnds { partitions: Vec<EpochQuery> },
    ListOffsets { partitions: Vec<OffsetQuery> },
    DeleteRecords(Box<DeleteRecords>),
    AlterPartition { partitions: Vec<Value> },
}

impl RequestBody {
    /// Converts a request, if it concerns replication.
    pub(crate) fn of(request: &Request) -> Option<Self> {
        if let Some(produce) = as_produce(request) {
            let is_transactional = produce.sender.0.is_some();
            return Some(if is_transactional { Self::TransactionalProduce } else { Self::Produce(produce.clone()) });
        }
        Some(match request {
            Request::Fetch(fetch) => Self::Fetch(fetch.clone()),
            Request::OffsetsForLeaderEpoch(queries) => Self::EpochEnds { partitions: queries.clone() },
            Request::ListOffsets(queries) => Self::ListOffsets { partitions: queries.clone() },
            Request::DeleteRecords(request) => Self::DeleteRecords(request.clone()),
            Request::AlterPartition(request) => {
                Self::AlterPartition { partitions: request.partitions.iter().map(proposal).collect() }
            }
            _ => return None,
        })
    }
}

fn proposal(item: &AlterPartitionItem) -> Value {
    json!({
        "partition": item.partition,
        "leader_epoch": item.leader_epoch,
        "partition_epoch": item.partition_epoch,
        "isr": item.new_isr,
        "broker_epochs": BTreeMap::from_iter(item.broker_epochs.iter().map(|(broker, epoch)| (broker.0, epoch))),
    })
}

#[derive(Serialize)]
#[serde(tag = "api", rename_all = "snake_case")]
pub(crate) enum ResponseBody<'a> {
    Produce { partitions: Vec<Offset> },
    Fetch { error: ErrorCode, partitions: Vec<Fetched<'a>> },
    EpochEnds { partitions: Vec<Offset> },
    ListOffsets { partitions: Vec<Offset> },
    AlterPartition { partitions: Vec<Value> },
}

impl<'a> ResponseBody<'a> {
    /// Converts a response, if it concerns replication.
    pub(crate) fn of(response: &'a Response) -> Option<Self> {
        Some(match response {
            Response::Produce(all) => Self::Produce { partitions: all.iter().map(Offset::produced).collect() },
            Response::Fetch(fetch) => Self::fetch(fetch),
            Response::KeyedFetch(keyed) => Self::fetch(&keyed.response),
            Response::OffsetsForLeaderEpoch(all) => {
                Self::EpochEnds { partitions: all.iter().map(Offset::epoch_end).collect() }
            }
            Response::ListOffsets(all) => Self::ListOffsets { partitions: all.iter().map(Offset::listed).collect() },
            // After a top-level error, the request is sent again and no partition hears of it.
            Response::AlterPartition(answer) if answer.error == ErrorCode::None => {
                let results = answer.partitions.iter().map(|(partition, result)| match result {
                    Ok(state) => json!({"partition": partition, "state": state}),
                    Err(error) => json!({"partition": partition, "error": error}),
                });
                Self::AlterPartition { partitions: results.collect() }
            }
            _ => return None,
        })
    }

    fn fetch(response: &'a FetchResponse) -> Self {
        Self::Fetch { error: response.error, partitions: response.partitions.iter().map(Fetched::of).collect() }
    }
}

/// One partition's result of a produce request or an offset query.
#[derive(Serialize)]
pub(crate) struct Offset {
    partition: TopicPartition,
    error: ErrorCode,
    offset: Option<u64>,
    epoch: Option<i32>,
}

impl Offset {
    fn produced(result: &ProduceResult) -> Self {
        Self { partition: result.partition, error: result.error, offset: result.base_offset, epoch: None }
    }

    fn epoch_end(&EpochAnswer { partition, error, end }: &EpochAnswer) -> Self {
        Self { partition, error, offset: end.map(|end| end.end_offset), epoch: end.map(|end| end.epoch) }
    }

    fn listed(&OffsetAnswer { partition, error, offset, leader_epoch }: &OffsetAnswer) -> Self {
        Self { partition, error, offset: (error == ErrorCode::None).then_some(offset), epoch: Some(leader_epoch) }
    }
}

/// One partition of a fetch response.
#[derive(Serialize)]
pub(crate) struct Fetched<'a> {
    partition: TopicPartition,
    error: ErrorCode,
    high_watermark: u64,
    log_start: u64,
    batches: &'a [Arc<RecordBatch>],
    #[serde(skip_serializing_if = "Option::is_none")]
    diverging: Option<Value>,
    #[serde(skip_serializing_if = "Option::is_none")]
    preferred: Option<BrokerId>,
    #[serde(skip_serializing_if = "Option::is_none")]
    last_stable: Option<u64>,
    #[serde(skip_serializing_if = "Option::is_none")]
    aborted: Option<&'a [(ProducerId, u64)]>,
}

impl<'a> Fetched<'a> {
    fn of(fetched: &'a FetchedPartition) -> Self {
        let stable = fetched.stable.0.as_deref();
        Self {
            partition: fetched.partition,
            error: fetched.error,
            high_watermark: fetched.high_watermark,
            log_start: fetched.log_start_offset,
            batches: &fetched.records,
            diverging: fetched.diverging_epoch.map(|end| json!({"epoch": end.epoch, "offset": end.end_offset})),
            preferred: fetched.preferred_read_replica,
            last_stable: stable.map(|stable| stable.last_stable_offset),
            aborted: stable.map(|stable| &stable.aborted[..]),
        }
    }
}

/// The state of a replica after a step.
#[derive(Serialize)]
pub(crate) struct Replica(#[serde(with = "ReplicaFields")] pub(crate) ReplicaState);

#[derive(Serialize)]
#[serde(remote = "ReplicaState")]
struct ReplicaFields {
    partition: TopicPartition,
    log_start: u64,
    last_stable: u64,
    high_watermark: u64,
    log_end: u64,
    leader: Option<BrokerId>,
    leader_epoch: i32,
    partition_epoch: i32,
    #[serde(skip_serializing_if = "<[_]>::is_empty")]
    isr: Arc<[BrokerId]>,
    #[serde(skip_serializing_if = "<[_]>::is_empty")]
    maximal_isr: Arc<[BrokerId]>,
    #[serde(skip_serializing_if = "Option::is_none")]
    proposed_isr: Option<Arc<[BrokerId]>>,
    #[serde(skip_serializing_if = "Option::is_none")]
    source: Option<BrokerId>,
    #[serde(skip_serializing_if = "std::ops::Not::not")]
    is_throttled: bool,
    #[serde(skip_serializing_if = "std::ops::Not::not")]
    is_segment_closed: bool,
}
