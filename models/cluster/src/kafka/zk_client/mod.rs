//! `KafkaZkClient` over `ZooKeeperClient`: batches of requests that are retried through connection loss, the broker's
//! registration, and the re-creation of the session handle after expiry.
//!
//! [`KafkaZkClient`] is the one implementation of [`ZkRequests`]. Its owner routes inputs to it, and after each drains
//! [`KafkaZkClient::next_notice`].

mod batch;
mod client;
mod registration;
#[cfg(test)]
mod tests;

use std::sync::Arc;

pub use self::client::{KafkaZkClient, KafkaZkSpec, ZkNotice};
use crate::messages::Ctx;
use crate::zk::protocol::{Op, OpResult, Path, WatchKind, ZkError};
use faultline_types::id::{SessionId, Zxid};

/// Recipient of a response.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub enum ZkUser {
    /// The controller's event thread.
    Controller,
    /// The broker: start-up, topic creation.
    Broker,
}

/// Id of a batch of requests.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub struct ZkBatch(pub u64);

/// The reply to one request of a batch.
#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub struct ZkReply {
    /// The zxid of the write, or the server's last processed zxid for a read.
    pub zxid: Zxid,
    /// The result. Never [`ZkError::ConnectionLoss`], since such requests are resent after reconnecting.
    pub result: Result<OpResult, ZkError>,
}

impl ZkReply {
    /// Returns whether the request failed because the session expired.
    pub(crate) fn has_lost_session(&self) -> bool {
        self.result == Err(ZkError::SessionExpired)
    }
}

/// A response or watch event from ZooKeeper.
#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub enum ZkAnswer {
    /// Every request of the batch was answered, in the order in which they were submitted.
    Replies(ZkBatch, Vec<ZkReply>),
    /// The session expired while the batch waited for a connection (`ZooKeeperClientExpiredException`). Requests that
    /// had been sent may have taken effect.
    SessionExpired(ZkBatch),
    /// The registration ended, with the broker epoch (the znode's czxid) or the reason for a permanent failure.
    Registered(ZkBatch, Result<i64, Arc<str>>),
    /// A watch fired.
    Watch(Path, WatchKind),
}

impl ZkAnswer {
    /// Returns the batch that this answers; `None` for a watch.
    pub(crate) fn batch(&self) -> Option<ZkBatch> {
        match self {
            Self::Replies(batch, _) | Self::SessionExpired(batch) | Self::Registered(batch, _) => Some(*batch),
            Self::Watch(..) => None,
        }
    }
}

/// The ZooKeeper operations available to the controller.
pub trait ZkRequests {
    /// Sends a batch, at most `zookeeper.max.in.flight.requests` at a time (`retryRequestsUntilConnected`). Requests
    /// lost with a connection are sent again once reconnected, however long that takes. Watches are set by the
    /// requests' flags.
    fn submit(&mut self, ctx: &mut Ctx<'_>, user: ZkUser, ops: Vec<Op>) -> ZkBatch;

    /// Registers the broker under `/brokers/ids` (`CheckedEphemeral`).
    fn register_broker(&mut self, ctx: &mut Ctx<'_>, user: ZkUser) -> ZkBatch;

    /// Returns the current session, or 0 if none is established.
    fn session(&self) -> SessionId;

    /// Returns whether the controller's event thread is about to be woken by a session expiry while waiting for a
    /// connection.
    fn wakes_controller(&self) -> bool {
        false
    }
}
