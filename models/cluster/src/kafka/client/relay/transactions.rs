//! Infers from a real client's requests and responses where its transactions begin and end.
//!
//! Checkers assign each send to the process's one open transaction, but a `client.id` can have several producers. When
//! another producer sends, the open transaction is therefore reported as ended with an unknown outcome, and its
//! remaining sends as a new transaction. The checkers then know less, and nothing that is false.

use faultline_types::chunked_map::ChunkedMap;
use faultline_types::kafka::transaction::events::TxnEvent;
use faultline_types::kafka::transaction::messages::{TxnRequest, TxnResponse, TxnSender};
use faultline_types::kafka::transaction::{Outcome, ProducerEpoch, TransactionalId};

use crate::kafka::protocol::ErrorCode;
use crate::messages::Ctx;

/// The open transactions of one client.
#[derive(Clone, Debug, Default, Hash)]
pub(super) struct Transactions {
    open: ChunkedMap<Key, Open>,
    /// The transaction that the checkers take to be open.
    reported: Option<Key>,
}

/// A fenced producer and its successor have different keys.
type Key = (TransactionalId, ProducerEpoch);

#[derive(Clone, Copy, Debug, Default, Hash)]
struct Open {
    has_sent_commit: bool,
    has_sent_abort: bool,
    /// The first error that the producer does not retry.
    error: Option<ErrorCode>,
}

fn key(sender: &TxnSender) -> Key {
    (sender.id.clone(), sender.producer)
}

fn sender(request: &TxnRequest) -> Option<&TxnSender> {
    match request {
        TxnRequest::AddPartitions { sender, .. }
        | TxnRequest::AddOffsets { sender, .. }
        | TxnRequest::CommitOffsets { sender, .. }
        | TxnRequest::End { sender, .. } => Some(sender),
        _ => None,
    }
}

/// Returns whether producers retry a request that fails with `error` (`RetriableException`).
fn is_retried(error: ErrorCode) -> bool {
    matches!(
        error,
        ErrorCode::ConcurrentTransactions
            | ErrorCode::CoordinatorLoadInProgress
            | ErrorCode::CoordinatorNotAvailable
            | ErrorCode::KafkaStorageError
            | ErrorCode::LeaderNotAvailable
            | ErrorCode::NetworkException
            | ErrorCode::NotCoordinator
            | ErrorCode::NotEnoughReplicas
            | ErrorCode::NotEnoughReplicasAfterAppend
            | ErrorCode::NotLeaderOrFollower
            | ErrorCode::OutOfOrderSequenceNumber
            | ErrorCode::RequestTimedOut
            | ErrorCode::UnknownTopicOrPartition
    )
}

impl Transactions {
    /// Prepares for the first send of a record, which belongs to the transaction of `sender` or to none.
    pub(super) fn before_send(&mut self, ctx: &mut Ctx<'_>, sender: Option<&TxnSender>) {
        let reported = self.reported.as_ref().map(|(id, producer)| (id, *producer));
        if reported.is_some() && reported != sender.map(|it| (&it.id, it.producer)) {
            self.reported = None;
            ctx.observe(TxnEvent::Ended { outcome: None, error: None });
        }
        if let Some(sender) = sender {
            self.begin(ctx, sender);
        }
    }

    fn begin(&mut self, ctx: &mut Ctx<'_>, sender: &TxnSender) {
        self.open.entry(key(sender)).or_default();
        if self.reported.is_none() {
            self.reported = Some(key(sender));
            ctx.observe(TxnEvent::Began { id: sender.id.clone(), version: sender.version });
        }
    }

    pub(super) fn on_request(&mut self, ctx: &mut Ctx<'_>, request: &TxnRequest) {
        match (request, sender(request)) {
            // Without an open transaction it is a retry, or ends a transaction that has no content.
            (TxnRequest::End { sender, outcome }, _) => {
                if let Some(open) = self.open.get_mut(&key(sender)) {
                    open.has_sent_commit |= *outcome == Outcome::Commit;
                    open.has_sent_abort |= *outcome == Outcome::Abort;
                }
            }
            (_, Some(sender)) if !self.open.contains_key(&key(sender)) => self.begin(ctx, sender),
            _ => {}
        }
    }

    pub(super) fn on_response(&mut self, ctx: &mut Ctx<'_>, request: &TxnRequest, response: &TxnResponse) {
        if let Some(error) = response.error() {
            self.on_error(ctx, request.api(), sender(request), error);
        }
        match (request, response) {
            // The coordinator has completed whatever earlier epochs left open.
            (TxnRequest::InitProducerId { id, .. }, TxnResponse::InitProducerId(Ok(new))) => {
                let earlier = self.open.keys().filter(|(of, producer)| of == id && producer < new);
                for key in earlier.cloned().collect::<Vec<_>>() {
                    self.abandon(ctx, &key, Some(ErrorCode::ProducerFenced));
                }
            }
            (TxnRequest::End { sender, outcome }, TxnResponse::End(result)) => {
                let key = key(sender);
                // Otherwise the response is a late one, for an earlier transaction of the same epoch.
                let Some(&open) = self.open.get(&key).filter(|it| it.has_sent_commit || it.has_sent_abort) else {
                    return;
                };
                match (result, outcome) {
                    (Ok(_), Outcome::Commit) if open.has_sent_commit => {
                        self.end(ctx, &key, Some(Outcome::Commit), None);
                    }
                    (Err(error), _) if is_retried(*error) || *error == ErrorCode::TransactionAbortable => {}
                    _ => self.abandon(ctx, &key, None),
                }
            }
            _ => {}
        }
    }

    /// Reports the error of a transactional producer's request.
    pub(super) fn on_error(&mut self, ctx: &mut Ctx<'_>, api: &str, sender: Option<&TxnSender>, error: ErrorCode) {
        ctx.observe(TxnEvent::Refused { api: api.into(), error });
        if let Some(open) = sender.and_then(|sender| self.open.get_mut(&key(sender))).filter(|_| !is_retried(error)) {
            open.error.get_or_insert(error);
        }
    }

    /// Ends the session, and with it the transactions that are still open.
    pub(super) fn end_all(&mut self, ctx: &mut Ctx<'_>) {
        if let Some(key) = self.reported.clone() {
            self.abandon(ctx, &key, Some(ErrorCode::RequestTimedOut));
        }
        self.open.clear();
    }

    /// Ends a transaction without an acknowledged commit. `reason` is its error if none of its requests failed.
    fn abandon(&mut self, ctx: &mut Ctx<'_>, key: &Key, reason: Option<ErrorCode>) {
        let Some(&Open { has_sent_commit, error, .. }) = self.open.get(key) else { return };
        self.end(ctx, key, (!has_sent_commit).then_some(Outcome::Abort), error.or(reason));
    }

    fn end(&mut self, ctx: &mut Ctx<'_>, key: &Key, outcome: Option<Outcome>, error: Option<ErrorCode>) {
        self.open.remove(key);
        if self.reported.take_if(|reported| reported == key).is_some() {
            ctx.observe(TxnEvent::Ended { outcome, error });
        }
    }
}
