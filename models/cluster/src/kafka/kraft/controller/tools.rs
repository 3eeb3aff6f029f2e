//! The requests of real admin clients, which the controller resolves against its own image.

use std::sync::Arc;

use faultline_types::id::{BrokerId, TopicPartition};
use faultline_types::kafka::admin::{AdminRequest, AdminResponse};
use faultline_types::kafka::tools::{Change, ToolRequest, ToolResponse};
use faultline_types::observation::Observation;

use super::admin::{each, whole};
use super::{Io, QuorumController, answer};
use crate::kafka::kraft::records::Record;
use crate::kafka::protocol::{ErrorCode, Origin, Response};
use crate::messages::Ctx;

impl QuorumController {
    /// Handles a forwarded request. Like any other write, a dry run waits until all earlier records are committed.
    pub(super) fn on_tool_request(&mut self, io: &mut Io<'_, '_>, origin: Origin, request: &ToolRequest) {
        let refusal = || Response::Admin(Box::new(AdminResponse::Failed(ErrorCode::NotController)));
        match request {
            ToolRequest::Change { change, is_dry_run } if self.is_in_charge() => {
                let (mut records, response) = self.decide_change(io.ctx, change, *is_dry_run);
                if *is_dry_run {
                    records.clear();
                }
                self.write(io, records, Some((origin, Response::Admin(Box::new(response)))));
                self.schedule_unclean_election(io.ctx);
            }
            // The Raft layer answers this, even before the controller is active. Any other node makes the broker look
            // for the leader again (`RequestChannel.shouldReturnNotController`).
            ToolRequest::DescribeQuorum => {
                let response = io.raft.describe(io.ctx.wall).map_or_else(refusal, |it| ToolResponse::Quorum(it).into());
                answer(io.ctx, origin, response);
            }
            _ => answer(io.ctx, origin, refusal()),
        }
    }

    fn decide_change(&self, ctx: &mut Ctx<'_>, change: &Change, is_dry_run: bool) -> (Vec<Record>, AdminResponse) {
        let image = self.image();
        let mut report = |request| {
            if !is_dry_run {
                ctx.observe(Observation::AdminCall { request: Arc::new(request) });
            }
        };
        match change {
            Change::CreateTopic { colliding, .. } if colliding.iter().any(|topic| image.has_topic(*topic)) => {
                whole(Err(ErrorCode::InvalidTopicException))
            }
            Change::CreateTopic { definition, .. } => whole(self.create(ctx.random, definition)),
            Change::DeleteTopic { topic, id } if image.has_topic(*topic) && image.topic_id(*topic) == *id => {
                whole(self.delete_topic(*topic))
            }
            Change::DeleteTopic { .. } => whole(Err(ErrorCode::UnknownTopicId)),
            Change::CreatePartitions { topic, count, assignment } => {
                whole(self.create_partitions(ctx.random, *topic, *count, assignment))
            }
            Change::EditConfigs(edit) => {
                let resource = edit.resource;
                let stored = image.configs().iter().find(|(it, _)| *it == resource).map(|(_, it)| it.clone());
                whole(edit.resolve(&stored.unwrap_or_default()).and_then(|changes| {
                    let records = self.store_configs(resource, &changes)?;
                    report(AdminRequest::AlterConfigs { resource, changes });
                    Ok(records)
                }))
            }
            &Change::ElectLeaders { election, ref partitions } => {
                let wanted = partitions.clone().unwrap_or_else(|| image.partitions_of(None));
                let decisions: Vec<_> = wanted.into_iter().map(|id| (id, self.elect_leader(id, election))).collect();
                // Only an election that takes place can excuse a loss.
                let partitions = decisions.iter().filter(|(_, it)| it.is_ok()).map(|(id, _)| *id).collect();
                report(AdminRequest::ElectLeaders { election, partitions });
                each(decisions.into_iter(), AdminResponse::Partitions)
            }
            Change::Reassign { moves, keeps_factor } => {
                report(AdminRequest::Reassign(moves.clone()));
                let decide = |(id, target): &(TopicPartition, Option<Arc<[BrokerId]>>)| match target
                    .as_ref()
                    .zip(self.replication_factor(*id))
                {
                    Some((target, factor)) if *keeps_factor && target.len() != factor => {
                        (*id, Err(ErrorCode::InvalidReplicationFactor))
                    }
                    _ => (*id, self.reassign(*id, target.as_deref())),
                };
                each(moves.iter().map(decide), AdminResponse::Partitions)
            }
            Change::UpdateMetadataVersion { level, may_downgrade: false } if *level < self.metadata_version() => {
                whole(Err(ErrorCode::InvalidUpdateVersion))
            }
            Change::UpdateMetadataVersion { level, .. } => {
                report(AdminRequest::UpdateMetadataVersion(*level));
                whole(self.update_metadata_version(*level))
            }
        }
    }
}
