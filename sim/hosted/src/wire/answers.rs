//! The answers of a hosted controller to modelled brokers.

use std::collections::BTreeMap;
use std::sync::Arc;

use faultline_types::id::{BrokerId, Topic, TopicPartition};
use faultline_types::kafka::admin::{AdminRequest, AdminResponse};
use faultline_types::kafka::assignment::Assignment;
use faultline_types::kafka::kraft::image::Image;
use faultline_types::kafka::kraft::messages::{HeartbeatAnswer, RaftAnswer, RaftResponse};
use faultline_types::kafka::kraft::records::{Batch, Record};
use faultline_types::kafka::kraft::snapshot::Snapshot;
use faultline_types::kafka::protocol::{AlterPartitionResponse, EpochEnd, ErrorCode, LeaderAndIsr, Request, Response};
use faultline_types::time::Instant;
use serde::Deserialize;
use serde_json::Value;

use super::error_code;

/// Converts the answer of `QuorumController` to `request`. Returns `None` if it has an unexpected form.
pub(crate) fn response(request: &Request, answer: &Value) -> Option<Response> {
    // An error of the whole request is its name alone.
    let failure = answer.as_str().map(error_code);
    Some(match (request, failure) {
        (Request::BrokerRegistration(_), Some(error)) => Response::BrokerRegistration(Err(error)),
        (Request::BrokerRegistration(_), None) => Response::BrokerRegistration(Ok(answer["epoch"].as_i64()?)),
        (Request::BrokerHeartbeat(_), Some(error)) => Response::BrokerHeartbeat(Err(error)),
        (Request::BrokerHeartbeat(_), None) => Response::BrokerHeartbeat(Ok(HeartbeatAnswer {
            is_caught_up: answer["caught_up"].as_bool()?,
            is_fenced: answer["fenced"].as_bool()?,
            should_shut_down: answer["shut_down"].as_bool()?,
        })),
        (Request::AllocateProducerIds { .. }, Some(error)) => Response::AllocateProducerIds(Err(error)),
        (Request::AllocateProducerIds { .. }, None) => {
            Response::AllocateProducerIds(Ok((answer["start"].as_u64()?, answer["length"].as_u64()?.try_into().ok()?)))
        }
        (Request::AlterPartition(_), Some(error)) => {
            Response::AlterPartition(AlterPartitionResponse { error, partitions: Vec::new() })
        }
        (Request::AlterPartition(request), None) => {
            let mut partitions = Vec::new();
            for (item, result) in request.partitions.iter().zip(answer.as_array()?) {
                let result = match result.as_str() {
                    Some(name) => Err(error_code(name)),
                    None => Ok(LeaderAndIsr::deserialize(result).ok()?),
                };
                partitions.push((item.partition, result));
            }
            Response::AlterPartition(AlterPartitionResponse { error: ErrorCode::None, partitions })
        }
        (Request::CreateTopics { topics, .. }, _) => {
            Response::CreateTopics(errors(topics.iter().map(|(topic, ..)| *topic), answer)?)
        }
        (Request::Admin(_), Some(ErrorCode::None)) => Response::Admin(Box::new(AdminResponse::Done)),
        (Request::Admin(_), Some(error)) => Response::Admin(Box::new(AdminResponse::Failed(error))),
        (Request::Admin(request), None) => Response::Admin(Box::new(admin_response(request, answer)?)),
        _ => return None,
    })
}

fn admin_response(request: &AdminRequest, answer: &Value) -> Option<AdminResponse> {
    Some(match request {
        AdminRequest::CreateTopics(topics) => {
            AdminResponse::Topics(errors(topics.iter().map(|new| new.topic), answer)?)
        }
        AdminRequest::ElectLeaders { partitions, .. } => {
            AdminResponse::Partitions(errors(partitions.iter().copied(), answer)?)
        }
        AdminRequest::Reassign(moves) => AdminResponse::Partitions(errors(moves.iter().map(|(id, _)| *id), answer)?),
        AdminRequest::ListReassignments => {
            let mut moves = BTreeMap::new();
            for (name, lists) in answer.as_object()? {
                let (topic, index) = name.split_once('-')?;
                let id = TopicPartition { topic: Topic(topic.parse().ok()?), partition: index.parse().ok()? };
                moves.insert(id, Assignment::deserialize(lists).ok()?);
            }
            AdminResponse::Reassignments(moves.into_iter().collect())
        }
        _ => return None,
    })
}

/// Pairs each item of a request with its own error, or with that of the whole request.
fn errors<K>(items: impl Iterator<Item = K>, answer: &Value) -> Option<Vec<(K, ErrorCode)>> {
    items
        .enumerate()
        .map(|(index, item)| Some((item, error_code(answer.as_str().or(answer[index].as_str())?))))
        .collect()
}

/// A batch of the metadata log: its base offset, its epoch, and one record of the models for each of Kafka's.
#[derive(Deserialize)]
pub(crate) struct MetadataBatch(u64, i32, Vec<Record>);

impl From<MetadataBatch> for Arc<Batch> {
    fn from(MetadataBatch(base_offset, epoch, records): MetadataBatch) -> Self {
        Self::new(Batch::new(base_offset, epoch, records))
    }
}

/// The Raft client's response to a broker's Fetch or FetchSnapshot.
#[derive(Deserialize)]
pub(crate) struct Fetched {
    #[serde(deserialize_with = "super::error")]
    error: ErrorCode,
    epoch: i32,
    leader: Option<BrokerId>,
    content: Content,
}

/// Pairs of numbers are an epoch and an end offset.
#[derive(Deserialize)]
#[serde(rename_all = "snake_case")]
enum Content {
    Records { high_watermark: Option<u64>, diverging: Option<(i32, u64)>, batches: Vec<MetadataBatch> },
    Behind(i32, u64),
    Snapshot { id: (i32, u64), digest: u64, records: Vec<Record> },
    NoSnapshot,
}

impl Fetched {
    pub(crate) fn into_response(self, now: Instant) -> Response {
        let end = |(epoch, end_offset)| EpochEnd { epoch, end_offset };
        let answer = match self.content {
            Content::Records { high_watermark, diverging, batches } => RaftAnswer::Fetch {
                high_watermark,
                diverging: diverging.map(end),
                batches: batches.into_iter().map(Into::into).collect(),
            },
            Content::Behind(epoch, offset) => RaftAnswer::Behind(end((epoch, offset))),
            Content::Snapshot { id, digest, records } => {
                let last_offset = id.1.saturating_sub(1);
                let mut image = Image::default();
                records.iter().for_each(|record| image.replay(record, last_offset));
                let voters = records.iter().find_map(Record::voters).map(|voters| (last_offset, voters.clone()));
                RaftAnswer::Snapshot(Some(Arc::new(Snapshot { id: end(id), image, voters, digest, at: now })))
            }
            Content::NoSnapshot => RaftAnswer::Snapshot(None),
        };
        Response::Raft(Box::new(RaftResponse { error: self.error, epoch: self.epoch, leader: self.leader, answer }))
    }
}
