//! The changes of real admin clients, which a broker resolves against its metadata cache (`KafkaApis`,
//! `ZkAdminManager`).

use std::sync::Arc;

use faultline_types::id::{BrokerId, Topic, TopicPartition};
use faultline_types::kafka::admin::{AdminRequest, AdminResponse};
use faultline_types::kafka::assignment;
use faultline_types::kafka::dynamic_config::{Resource, apply_changes};
use faultline_types::kafka::tools::{Change, ConfigEdit, ToolRequest};
use faultline_types::observation::Observation;

use super::ZooKeeperMode;
use super::admin::{Stage, create_topic, notification, respond, stored_properties, write_config};
use crate::kafka::broker::mode::Parts;
use crate::kafka::protocol::{ErrorCode, Origin};
use crate::kafka::zk_client::ZkReply;
use crate::kafka::znode;
use crate::messages::Ctx;
use crate::zk::protocol::Op;

/// The next step of a change that has passed the broker's checks.
enum Next {
    /// Serve it like this request of an operator's step.
    Serve(AdminRequest),
    /// Have the controller add partitions. Holds the replicas of all partitions of the topic.
    Grow(Topic, Vec<Arc<[BrokerId]>>),
    /// Read the stored properties.
    Edit(ConfigEdit),
}

impl ZooKeeperMode {
    pub(super) fn on_tool_request(
        &mut self,
        ctx: &mut Ctx<'_>,
        parts: &mut Parts,
        origin: Origin,
        request: &ToolRequest,
    ) {
        let &ToolRequest::Change { ref change, is_dry_run } = request else {
            return respond(ctx, parts, origin, AdminResponse::Failed(ErrorCode::UnsupportedVersion));
        };
        match self.check_change(ctx, parts, change) {
            Err(error) => respond(ctx, parts, origin, AdminResponse::Failed(error)),
            Ok(Next::Edit(edit)) => {
                let read = Op::GetData { path: znode::config_path(edit.resource), watch: false };
                self.submit_admin(ctx, origin, vec![read], Stage::Editing { edit, is_dry_run });
            }
            Ok(_) if is_dry_run => respond(ctx, parts, origin, AdminResponse::Done),
            Ok(Next::Grow(topic, placement)) => {
                let request = AdminRequest::CreatePartitions { topic, count: placement.len() as u16 };
                self.forward(ctx, parts, origin, Arc::new(request), placement);
            }
            Ok(Next::Serve(request)) => {
                let request = Arc::new(request);
                if matches!(*request, AdminRequest::ElectLeaders { .. } | AdminRequest::Reassign(_)) {
                    ctx.observe(Observation::AdminCall { request: Arc::clone(&request) });
                }
                self.on_admin(ctx, parts, origin, request);
            }
        }
    }

    fn check_change(&self, ctx: &mut Ctx<'_>, parts: &Parts, change: &Change) -> Result<Next, ErrorCode> {
        let exists = |topic: &Topic| parts.cache.topic_id(*topic).is_some();
        match change {
            Change::EditConfigs(ConfigEdit { resource: Resource::Topic(topic), .. }) if !exists(topic) => {
                Err(ErrorCode::UnknownTopicOrPartition)
            }
            Change::EditConfigs(edit) => Ok(Next::Edit(edit.clone())),
            _ if !self.controller.is_active() => Err(ErrorCode::NotController),
            Change::CreateTopic { definition, .. } if exists(&definition.topic) => Err(ErrorCode::TopicAlreadyExists),
            Change::CreateTopic { colliding, .. } if colliding.iter().any(exists) => {
                Err(ErrorCode::InvalidTopicException)
            }
            Change::CreateTopic { definition, .. } => {
                create_topic(ctx, parts, definition)?;
                Ok(Next::Serve(AdminRequest::CreateTopics(vec![definition.clone()])))
            }
            Change::DeleteTopic { topic, id } if parts.cache.topic_id(*topic) == Some(*id) => {
                Ok(Next::Serve(AdminRequest::DeleteTopic(*topic)))
            }
            Change::DeleteTopic { .. } => Err(ErrorCode::UnknownTopicId),
            &Change::CreatePartitions { topic, count, ref assignment } => {
                if usize::from(count) <= parts.cache.partitions_of(topic).count() && exists(&topic) {
                    return Err(ErrorCode::InvalidPartitions);
                }
                let mut placement = self.place_partitions(ctx, parts, topic, count)?;
                if !assignment.is_empty() {
                    place_manually(parts, topic, &mut placement, assignment)?;
                }
                Ok(Next::Grow(topic, placement))
            }
            &Change::ElectLeaders { election, ref partitions } => {
                let all = || parts.cache.respond(None).partitions.iter().map(|it| it.partition).collect();
                let partitions: Vec<TopicPartition> = partitions.clone().unwrap_or_else(all);
                Ok(Next::Serve(AdminRequest::ElectLeaders { election, partitions }))
            }
            Change::Reassign { moves, .. } => Ok(Next::Serve(AdminRequest::Reassign(moves.clone()))),
            Change::UpdateMetadataVersion { .. } => Err(ErrorCode::UnsupportedVersion),
        }
    }

    /// Applies an edit to the properties that `reply` holds.
    pub(super) fn edit_configs(
        &mut self,
        ctx: &mut Ctx<'_>,
        parts: &mut Parts,
        origin: Origin,
        edit: &ConfigEdit,
        is_dry_run: bool,
        reply: &ZkReply,
    ) {
        let stored = stored_properties(reply);
        let exists = stored.is_some();
        let mut properties = stored.unwrap_or_default();
        match edit.resolve(&properties) {
            Ok(changes) if !is_dry_run => {
                let resource = edit.resource;
                apply_changes(&mut properties, &changes);
                ctx.observe(Observation::AdminCall {
                    request: Arc::new(AdminRequest::AlterConfigs { resource, changes }),
                });
                let writes = vec![write_config(resource, exists, properties), notification()];
                self.submit_admin(ctx, origin, writes, Stage::Writing(AdminResponse::Done));
            }
            result => respond(ctx, parts, origin, result.map(drop).into()),
        }
    }
}

/// Replaces the generated replicas of a topic's new partitions (`AdminZkClient.validateReplicaAssignment`).
fn place_manually(
    parts: &Parts,
    topic: Topic,
    placement: &mut [Arc<[BrokerId]>],
    manual: &[Arc<[BrokerId]>],
) -> Result<(), ErrorCode> {
    let added = &mut placement[parts.cache.partitions_of(topic).count()..];
    let is_valid = |(manual, generated): (&Arc<[BrokerId]>, &Arc<[BrokerId]>)| {
        manual.len() == generated.len()
            && assignment::is_valid(manual)
            && manual.iter().all(|id| parts.cache.is_alive(*id))
    };
    if manual.len() != added.len() || !manual.iter().zip(added.iter()).all(is_valid) {
        return Err(ErrorCode::InvalidReplicaAssignment);
    }
    added.clone_from_slice(manual);
    Ok(())
}
