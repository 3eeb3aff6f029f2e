//! Fetch, ListOffsets and OffsetForLeaderEpoch, which show roles, positions and high watermarks.

use faultline_gateway::codec::log::LogBatch;
use faultline_observer::kafka_protocol::messages::{
    FetchRequest, FetchResponse, ListOffsetsRequest, ListOffsetsResponse, OffsetForLeaderEpochRequest,
};
use faultline_types::id::{BrokerId, TopicPartition};

use super::kafka::{End, Message, Request};
use crate::whole::tap::fields::Uuid;
use crate::whole::tap::metadata::quorum::Position;
use crate::whole::tap::seen::Tick;

/// `ListOffsetsRequest.LATEST_TIMESTAMP`.
const LATEST: i64 = -1;

/// Returns the broker that has sent a request; `None` for a consumer. Version 15 has moved the field.
fn replica_of(request: &FetchRequest) -> Option<BrokerId> {
    Some(BrokerId(request.replica_id.0.max(request.replica_state.replica_id.0))).filter(|id| id.0 >= 0)
}

impl End<'_> {
    pub(super) fn on_fetch(&mut self, message: &Message) -> Option<Request> {
        let request: FetchRequest = message.decode()?;
        let Some(follower) = replica_of(&request) else {
            return Some(if self.client.is_some() { Request::Fetch { is_follower: false } } else { Request::Ignored });
        };
        for topic in &request.topics {
            for asked in &topic.partitions {
                let Some(id) = self.cluster.named(&topic.topic, topic.topic_id.as_bytes(), asked.partition) else {
                    continue;
                };
                // Before version 9, a request has no leader epoch.
                let epoch = Some(asked.current_leader_epoch).filter(|epoch| *epoch >= 0)?;
                let offset = asked.fetch_offset.try_into().ok()?;
                self.session.insert(id, (epoch, offset));
                match self.cluster.partition(id).of(self.server.process) {
                    Some(leader) if self.client.is_some() => leader.on_fetched_by(follower, epoch, offset),
                    Some(replica) => replica.on_following(epoch, self.seen),
                    None => {}
                }
            }
        }
        Some(Request::Fetch { is_follower: true })
    }

    pub(super) fn on_fetched(&mut self, is_follower: bool, asked: Tick, message: &Message) -> Option<()> {
        let response: FetchResponse = message.decode()?;
        let process = self.server.process;
        for topic in &response.responses {
            for answer in topic.partitions.iter().filter(|answer| answer.error_code == 0) {
                let id = self.cluster.named(&topic.topic, topic.topic_id.as_bytes(), answer.partition_index);
                let Some((id, value)) = id.zip(u64::try_from(answer.high_watermark).ok()) else { continue };
                let position = self.session.get(&id).copied().filter(|_| is_follower);
                let (partition, store) = self.cluster.with_store(id);
                if self.client.is_none() {
                    // Without a diverging epoch, the leader has the same records below the fetch offset.
                    let confirmed = position.filter(|_| answer.diverging_epoch.end_offset < 0);
                    if let Some((replica, (_, offset))) = partition.of(process).zip(confirmed) {
                        replica.on_confirmed(value, offset, asked, self.seen);
                    }
                    continue;
                }

                if let Some((epoch, _)) = position {
                    partition.on_followed(process, epoch, store, self.seen);
                }
                partition.on_stated(process, value, answer.last_stable_offset.try_into().ok(), asked, self.seen);
                let batches = answer.records.as_deref().filter(|_| !is_follower).and_then(LogBatch::all);
                if let Some(last) = batches.iter().flatten().next_back().filter(|last| last.next_offset > value) {
                    partition.on_served_beyond(process, last.next_offset, asked, store, self.seen);
                }
                if let Some((replica, start)) = partition.of(process).zip(answer.log_start_offset.try_into().ok()) {
                    replica.on_log_start(start, self.seen);
                }
            }
        }
        Some(())
    }

    /// Handles the request with which a follower begins before protocol 2.7 (KIP-101).
    pub(super) fn on_epoch_query(&mut self, message: &Message) -> Option<Request> {
        for topic in &message.decode::<OffsetForLeaderEpochRequest>()?.topics {
            for asked in &topic.partitions {
                if let Some(id) = self.cluster.named(&topic.topic, &Uuid::default(), asked.partition)
                    && let Some(replica) = self.cluster.partition(id).of(self.server.process)
                {
                    replica.on_following(asked.current_leader_epoch, self.seen);
                }
            }
        }
        Some(Request::Ignored)
    }

    pub(super) fn on_list_offsets(&self, message: &Message) -> Option<Request> {
        let request: ListOffsetsRequest = message.decode()?;
        // A follower gets the log end offset, and a `read_committed` consumer the last stable offset.
        if request.replica_id.0 != -1 || request.isolation_level != 0 {
            return Some(Request::Ignored);
        }
        let mut partitions = Vec::new();
        for topic in &request.topics {
            let latest = topic.partitions.iter().filter(|asked| asked.timestamp == LATEST);
            partitions
                .extend(latest.filter_map(|it| self.cluster.named(&topic.name, &Uuid::default(), it.partition_index)));
        }
        Some(Request::EndOffsets(partitions))
    }

    pub(super) fn on_offsets_listed(
        &mut self,
        latest: &[TopicPartition],
        asked: Tick,
        message: &Message,
    ) -> Option<()> {
        for topic in &message.decode::<ListOffsetsResponse>()?.topics {
            for answer in topic.partitions.iter().filter(|answer| answer.error_code == 0) {
                let id = self.cluster.named(&topic.name, &Uuid::default(), answer.partition_index);
                if let Some((id, offset)) = id.filter(|id| latest.contains(id)).zip(answer.offset.try_into().ok()) {
                    self.cluster.partition(id).on_end_offset(self.server.process, offset, asked, self.seen);
                }
            }
        }
        Some(())
    }

    pub(super) fn on_metadata_fetch(&mut self, message: &Message) -> Option<Request> {
        let Some(controller) = self.server.controller else { return Some(Request::Ignored) };
        let request: FetchRequest = message.decode()?;
        let asked = request.topics.first()?.partitions.first()?;
        let position = Position {
            replica: (replica_of(&request).unwrap_or(BrokerId(-1)), asked.replica_directory_id.into_bytes()),
            epoch: asked.current_leader_epoch,
            last_epoch: asked.last_fetched_epoch,
            offset: asked.fetch_offset.try_into().ok()?,
        };
        if self.client.is_some() {
            self.cluster.quorum.on_fetch(controller, position, self.seen);
        }
        Some(Request::MetadataFetch(position))
    }

    pub(super) fn on_metadata_fetched(&mut self, position: Position, asked: Tick, message: &Message) -> Option<()> {
        let response: FetchResponse = message.decode()?;
        let controller = self.server.controller?;
        for answer in response.responses.iter().flat_map(|topic| &topic.partitions).filter(|it| it.error_code == 0) {
            let Ok(value) = answer.high_watermark.try_into() else { continue };
            if self.client.is_some() {
                self.cluster.quorum.on_stated(controller, position.epoch, value, asked, self.seen);
            } else if answer.diverging_epoch.end_offset < 0 && answer.snapshot_id.end_offset < 0 {
                self.cluster.quorum.on_confirmed(controller, position, value, self.seen);
            }
        }
        Some(())
    }
}
