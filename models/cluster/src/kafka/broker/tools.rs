//! Routes the requests of real admin clients. The mode gets those that need the cluster metadata.

use std::sync::Arc;

use faultline_types::kafka::dynamic_config::Resource;
use faultline_types::kafka::tools::{ToolRequest, ToolResponse};
use faultline_types::kafka::transaction::messages::TxnRequest;
use faultline_types::observation::Observation;

use super::Broker;
use crate::kafka::group::Host;
use crate::kafka::protocol::{ErrorCode, Origin, Request};
use crate::messages::Ctx;

impl Broker {
    pub(super) fn on_tool_request(&mut self, ctx: &mut Ctx<'_>, origin: Origin, request: Arc<ToolRequest>) {
        let Self { parts, groups, transactions, mode, .. } = self;
        let result = match &*request {
            ToolRequest::DescribeConfigs(Resource::Topic(topic)) if parts.cache.topic_id(*topic).is_none() => {
                Err(ErrorCode::UnknownTopicOrPartition)
            }
            ToolRequest::DescribeConfigs(_) => Ok(ToolResponse::Configs {
                file: Arc::clone(&parts.spec.config),
                dynamic: Arc::clone(parts.replicas.dynamic_configs()),
            }),
            ToolRequest::DescribeLogDirs => Ok(ToolResponse::LogDirs(parts.replicas.describe_log_dirs(ctx))),
            ToolRequest::DescribeProducers(partitions) => {
                let of = |&id| (id, parts.replicas.active_producers(&parts.cache, id, ctx.wall));
                Ok(ToolResponse::Producers(partitions.iter().map(of).collect()))
            }
            ToolRequest::DescribeTransactions(id) => {
                transactions.describe(id.as_ref()).map(|states| ToolResponse::Transactions { states, wall: ctx.wall })
            }
            ToolRequest::DescribeGroups(group) => groups.describe_by_protocol(group.as_ref()).map(ToolResponse::Groups),
            ToolRequest::DeleteOffsets { group, has_consumers, partitions } => {
                let host = &mut Host { ctx, replicas: &mut parts.replicas, cache: &parts.cache };
                match groups.delete_offsets(host, origin, group, *has_consumers, partitions) {
                    Ok(()) => return,
                    Err(error) => Err(error),
                }
            }
            ToolRequest::WriteMarkers(markers) => {
                for &(marker, partition) in markers {
                    ctx.observe(Observation::MarkerForced { partition, producer: marker.producer.id });
                }
                return self.on_transaction_request(ctx, origin, TxnRequest::WriteMarkers(markers.clone()));
            }
            _ => return mode.on_request(ctx, parts, origin, Request::Tool(request)),
        };
        self.respond(ctx, origin, result.unwrap_or_else(ToolResponse::Failed).into());
    }
}
