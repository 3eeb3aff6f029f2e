//! The messages of hosted replicas. Both ends of a replica fetch are Kafka's, so its response goes both ways.

use std::sync::Arc;

use faultline_types::fingerprint::IfSet;
use faultline_types::id::{BrokerId, TopicId, TopicPartition};
use faultline_types::kafka::protocol::{
    AlterPartitionItem, EpochAnswer, EpochEnd, ErrorCode, FetchResponse, FetchedPartition, OffsetAnswer, ProduceResult,
    RecordBatch, Response,
};
use faultline_types::kafka::transaction::messages::StableRead;
use serde::{Deserialize, Serialize};

/// A response. Each side writes errors under its own names.
#[derive(Serialize, Deserialize)]
#[serde(rename_all = "snake_case")]
pub(crate) enum Answer {
    Produce(Vec<Offset>),
    Fetch {
        #[serde(deserialize_with = "super::error")]
        error: ErrorCode,
        session: u32,
        partitions: Vec<Fetched>,
    },
    EpochEnds(Vec<Offset>),
    ListOffsets(Vec<Offset>),
}

/// One partition's result of a write or an offset query. An offset or epoch that it lacks is -1.
#[derive(Serialize, Deserialize)]
pub(crate) struct Offset {
    partition: TopicPartition,
    #[serde(deserialize_with = "super::error")]
    error: ErrorCode,
    offset: i64,
    epoch: i32,
}

/// One partition of a fetch response.
#[derive(Serialize, Deserialize)]
pub(crate) struct Fetched {
    partition: TopicPartition,
    #[serde(deserialize_with = "super::error")]
    error: ErrorCode,
    high_watermark: u64,
    log_start: u64,
    batches: Vec<Arc<RecordBatch>>,
    diverging: Option<Diverging>,
    preferred: Option<BrokerId>,
    last_stable: Option<u64>,
}

#[derive(Serialize, Deserialize)]
struct Diverging {
    epoch: i32,
    offset: u64,
}

impl Answer {
    /// Converts a response to one of a fetcher's requests.
    pub(crate) fn for_fetcher(response: Response) -> Self {
        let fetched = |read: FetchedPartition| Fetched {
            partition: read.partition,
            error: read.error,
            high_watermark: read.high_watermark,
            log_start: read.log_start_offset,
            batches: read.records,
            diverging: read.diverging_epoch.map(|end| Diverging { epoch: end.epoch, offset: end.end_offset }),
            preferred: None,
            last_stable: None,
        };
        let listed = |OffsetAnswer { partition, error, offset, leader_epoch }| Offset {
            partition,
            error,
            offset: offset as i64,
            epoch: leader_epoch,
        };
        match response {
            Response::Fetch(FetchResponse { error, session, partitions }) => {
                Self::Fetch { error, session, partitions: partitions.into_iter().map(fetched).collect() }
            }
            Response::ListOffsets(all) => Self::ListOffsets(all.into_iter().map(listed).collect()),
            other => unreachable!("a fetcher sends only Fetch and ListOffsets, but got {other:?}"),
        }
    }
}

impl From<Answer> for Response {
    fn from(answer: Answer) -> Self {
        // The broker adds the hints at the current leader.
        let produced = |Offset { partition, error, offset, .. }| ProduceResult {
            partition,
            error,
            base_offset: offset.try_into().ok(),
            current_leader: None,
        };
        let fetched = |read: Fetched| FetchedPartition {
            partition: read.partition,
            error: read.error,
            high_watermark: read.high_watermark,
            log_start_offset: read.log_start,
            diverging_epoch: read.diverging.map(|end| EpochEnd { epoch: end.epoch, end_offset: end.offset }),
            preferred_read_replica: read.preferred,
            current_leader: None,
            records: read.batches,
            stable: IfSet(
                read.last_stable.map(|end| Box::new(StableRead { last_stable_offset: end, aborted: Vec::new() })),
            ),
        };
        let epoch_end = |Offset { partition, error, offset, epoch }| EpochAnswer {
            partition,
            error,
            end: offset.try_into().ok().map(|end_offset| EpochEnd { epoch, end_offset }),
        };
        let listed = |Offset { partition, error, offset, epoch }| OffsetAnswer {
            partition,
            error,
            offset: offset.max(0) as u64,
            leader_epoch: epoch,
        };
        match answer {
            Answer::Produce(all) => Self::Produce(all.into_iter().map(produced).collect()),
            Answer::Fetch { error, session, partitions } => {
                Self::Fetch(FetchResponse { error, session, partitions: partitions.into_iter().map(fetched).collect() })
            }
            Answer::EpochEnds(all) => Self::OffsetsForLeaderEpoch(all.into_iter().map(epoch_end).collect()),
            Answer::ListOffsets(all) => Self::ListOffsets(all.into_iter().map(listed).collect()),
        }
    }
}

/// One partition of an AlterPartition request.
#[derive(Deserialize)]
pub(crate) struct Proposal {
    partition: TopicPartition,
    leader_epoch: i32,
    partition_epoch: i32,
    recovering: bool,
    /// The members, each with its broker epoch or -1.
    isr: Vec<(BrokerId, i64)>,
}

impl From<Proposal> for AlterPartitionItem {
    fn from(Proposal { partition, leader_epoch, partition_epoch, recovering, mut isr }: Proposal) -> Self {
        let new_isr = isr.iter().map(|(broker, _)| *broker).collect();
        isr.retain(|(_, epoch)| *epoch >= 0);
        // A hosted run deletes no topic.
        Self {
            partition,
            leader_epoch,
            topic_id: TopicId::FIRST,
            new_isr,
            broker_epochs: isr,
            partition_epoch,
            recovering,
        }
    }
}
