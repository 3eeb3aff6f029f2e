//! Periodic `KafkaConsumer.endOffsets` queries, as lag monitors make them.

use faultline_types::chunked_map::ChunkedMap;
use faultline_types::id::BrokerId;
use faultline_types::observation::Observation;

use super::KafkaConsumer;
use super::position::latest;
use crate::kafka::client::network::Node;
use crate::kafka::protocol::{ErrorCode, OffsetAnswer, OffsetQuery, Request};
use crate::messages::Ctx;

impl KafkaConsumer {
    /// Requests end offsets from every leader with a ready connection. Other leaders are skipped until the next call.
    pub fn ask_end_offsets(&mut self, ctx: &mut Ctx<'_>) {
        let mut queries: ChunkedMap<BrokerId, Vec<OffsetQuery>> = ChunkedMap::new();
        for index in 0..self.spec.partitions.len() as u32 {
            let Some(leader) = self.network.metadata.leader(index) else { continue };
            queries.entry(leader).or_default().push(OffsetQuery {
                partition: self.network.metadata.partition(index),
                current_leader_epoch: Some(self.network.metadata.leadership(index).epoch),
                at: latest(&self.spec.config),
                replica: None,
            });
        }
        for (leader, queries) in queries {
            if self.network.ready(ctx, leader) {
                let correlation = self.network.send(ctx, Node::Broker(leader), Request::ListOffsets(queries));
                self.end_offset_queries.insert((leader, correlation));
            }
        }
    }

    /// Handles the response to an end offset query.
    pub(super) fn on_ends(&mut self, ctx: &mut Ctx<'_>, answers: &[OffsetAnswer]) {
        for answer in answers {
            if answer.error == ErrorCode::None {
                if let Some(index) = self.network.metadata.index(answer.partition) {
                    self.partitions[index as usize].last_end_offset = Some((ctx.now, answer.offset));
                }
                ctx.observe(Observation::EndOffset { partition: answer.partition, offset: answer.offset });
            } else {
                self.network.request_update();
            }
        }
    }
}
