//! `KafkaRequestHandlerPool`, modelled only for requests that block on a partition locked during an ISR write (see
//! [`Coordination::locked`](super::mode::Coordination::locked)). Each blocked request occupies one of `num.io.threads`.
//! Once all threads are blocked, the broker serves no requests.

use std::collections::VecDeque;

use faultline_types::id::TopicPartition;

use super::Broker;
use crate::kafka::group::messages::GroupRequest;
use crate::kafka::protocol::{Origin, Request};
use crate::messages::Ctx;

/// Waiting requests, in arrival order.
#[derive(Clone, Debug, Default, Hash)]
pub(super) struct Handlers {
    /// Requests blocked on a partition lock, each occupying a handler thread.
    blocked: VecDeque<(Origin, Request)>,
    /// Requests waiting for a free handler thread.
    queued: VecDeque<(Origin, Request)>,
}

impl Broker {
    /// Returns the request if it can be served now; queues it otherwise.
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

    /// Retries all waiting requests after a partition was unlocked. Another partition may be locked by now.
    pub(super) fn serve_blocked(&mut self, ctx: &mut Ctx<'_>) {
        let mut waiting = std::mem::take(&mut self.handlers);
        waiting.blocked.append(&mut waiting.queued);
        for (origin, request) in waiting.blocked {
            self.serve(ctx, origin, request);
        }
    }

    /// Returns whether the request needs the partition's lock.
    fn needs(&self, request: &Request, id: TopicPartition) -> bool {
        match request {
            Request::Produce(produce) => produce.batches.iter().any(|(partition, _)| *partition == id),
            Request::KeyedProduce(keyed) => keyed.request.batches.iter().any(|(partition, _)| *partition == id),
            Request::DeleteRecords(request) => request.offsets.iter().any(|(partition, _)| *partition == id),
            Request::Fetch(fetch) => self.parts.replicas.fetches(fetch, id),
            Request::OffsetsForLeaderEpoch(queries) => queries.iter().any(|query| query.partition == id),
            Request::ListOffsets(queries) => queries.iter().any(|query| query.partition == id),
            // Group state is appended to the group's offsets partition.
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

    /// Returns whether a controller request changes the partition's role. Such a request holds
    /// `replicaStateChangeLock`, which blocks the controller's other requests.
    fn changes(request: &Request, id: TopicPartition) -> bool {
        match request {
            Request::LeaderAndIsr(request) => request.partitions.iter().any(|leadership| leadership.partition == id),
            Request::StopReplica(request) => request.partitions.iter().any(|(partition, ..)| *partition == id),
            _ => false,
        }
    }
}
