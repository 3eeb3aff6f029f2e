//! Names the current leader in Produce and Fetch responses that refuse a partition (`KafkaApis.getCurrentLeader`,
//! KIP-951).
//!
//! As in Kafka, the hint is added after the replica manager has produced the response.

use faultline_types::id::TopicPartition;
use faultline_types::process::Effect;

use super::parts::Parts;
use crate::kafka::protocol::{Body, CurrentLeader, ErrorCode, FetchResponse, Frame, Response};
use crate::messages::{Ctx, Message};

impl Parts {
    /// Adds leader hints to the responses that the current input has produced.
    pub(super) fn add_leader_hints(&self, ctx: &mut Ctx<'_>) {
        for effect in ctx.effects.iter_mut() {
            let Effect::Send { message: Message::Kafka(Frame { body: Body::Response(response), .. }), .. } = effect
            else {
                continue;
            };
            match response {
                Response::Produce(results) => {
                    for result in results.iter_mut().filter(|result| result.error == ErrorCode::NotLeaderOrFollower) {
                        result.current_leader = self.current_leader(result.partition);
                    }
                }
                Response::Fetch(response) => self.add_fetch_hints(response),
                Response::KeyedFetch(keyed) => self.add_fetch_hints(&mut keyed.response),
                _ => {}
            }
        }
    }

    fn add_fetch_hints(&self, response: &mut FetchResponse) {
        for fetched in &mut response.partitions {
            if matches!(fetched.error, ErrorCode::NotLeaderOrFollower | ErrorCode::FencedLeaderEpoch) {
                fetched.current_leader = self.current_leader(fetched.partition);
            }
        }
    }

    /// Returns the leader according to the local replica, or else the metadata cache. Only a live leader has an
    /// endpoint to return.
    fn current_leader(&self, id: TopicPartition) -> Option<CurrentLeader> {
        let cached = || self.cache.partition(id).map(|known| (known.state.leader, known.state.leader_epoch));
        let (leader, leader_epoch) = self.replicas.leadership(id).or_else(cached)?;
        Some(CurrentLeader { leader: leader.filter(|leader| self.cache.is_alive(*leader))?, leader_epoch })
    }
}
