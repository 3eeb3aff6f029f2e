//! `KafkaRequestHandlerPool`, as far as requests wait in it: for a partition that is locked while its ISR is stored
//! (see [`Coordination::locked`](super::mode::Coordination::locked)). Each of them keeps one of `num.io.threads`. Once all of these
//! wait, the broker serves nobody.

use std::collections::VecDeque;

use faultline_types::id::TopicPartition;

use super::Broker;
use crate::kafka::group::messages::GroupRequest;
use crate::kafka::protocol::{Origin, Request};
use crate::world::Ctx;

/// Requests that wait, in the order of their arrival.
#[derive(Clone, Debug, Default, Hash)]
pub(super) struct Handlers {
    /// For a partition, each with a handler of its own.
    blocked: VecDeque<(Origin, Request)>,
    /// For a handler.
    queued: VecDeque<(Origin, Request)>,
}

impl Broker {
    /// Gives a request back if it can be served now.
    pub(super) fn admit(&mut self, origin: Origin, request: Request) -> Option<Request> {
        let Some(locked) = self.mode.locked() else { return Some(request) };
        if self.handlers.blocked.len() >= self.parts.spec.config.num_io_threads as usize {
            self.handlers.queued.push_back((origin, request));
        } else if self.needs(&request, locked) {
            self.handlers.blocked.push_back((origin, request));
        } else {
            return Some(request);
        }
        None
    }

    /// A partition has been unlocked: whoever waited tries again, though the next one may be locked by now.
    pub(super) fn serve_blocked(&mut self, ctx: &mut Ctx<'_>) {
        let mut waiting = std::mem::take(&mut self.handlers);
        waiting.blocked.append(&mut waiting.queued);
        for (origin, request) in waiting.blocked {
            self.serve(ctx, origin, request);
        }
    }

    /// Whether a request cannot be answered without the lock of a partition.
    fn needs(&self, request: &Request, id: TopicPartition) -> bool {
        match request {
            Request::Produce(produce) => produce.batches.iter().any(|(partition, _)| *partition == id),
            Request::Fetch(fetch) => self.parts.replicas.fetches(fetch, id),
            Request::OffsetsForLeaderEpoch(queries) => queries.iter().any(|query| query.partition == id),
            Request::ListOffsets(queries) => queries.iter().any(|query| query.partition == id),
            // What is kept of a group is appended to its partition.
            Request::Group(request) => match &**request {
                GroupRequest::Sync(sync) => self.groups.partition_of(&sync.membership.group) == id,
                GroupRequest::Commit(commit) => self.groups.partition_of(&commit.membership.group) == id,
                _ => false,
            },
            Request::LeaderAndIsr(_) | Request::StopReplica(_) | Request::UpdateMetadata(_) => {
                Self::changes(request, id)
                    || self.handlers.blocked.iter().any(|(_, waiting)| Self::changes(waiting, id))
            }
            _ => false,
        }
    }

    /// Whether a request of the controller changes the role of a partition. It has `replicaStateChangeLock` in hand meanwhile,
    /// which the controller's other requests need.
    fn changes(request: &Request, id: TopicPartition) -> bool {
        match request {
            Request::LeaderAndIsr(request) => request.partitions.iter().any(|told| told.partition == id),
            Request::StopReplica(request) => request.partitions.iter().any(|(partition, ..)| *partition == id),
            _ => false,
        }
    }
}
