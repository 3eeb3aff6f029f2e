//! A leader's check with the coordinator before it appends a transaction's first batch (KIP-890,
//! `AddPartitionsToTxnManager`). In version 2 of the protocol, the same request adds the partition.

use std::sync::Arc;

use faultline_types::defect::Defect;
use faultline_types::id::TopicPartition;
use faultline_types::kafka::cleanup::Key;
use faultline_types::kafka::transaction::TxnVersion;
use faultline_types::kafka::transaction::messages::{TxnRequest, TxnResponse, TxnSender};
use faultline_types::time::{Instant, Span};

use super::{Host, Transactions, TxnTimer};
use crate::kafka::group::messages::OffsetCommit;
use crate::kafka::protocol::{ErrorCode, Origin, ProduceRequest, ProducerMark, Request};
use crate::kafka::replica::GuardToken;

/// `add.partitions.to.txn.retry.backoff.ms`.
const CONCURRENT_BACKOFF: Span = Span::from_ms(20);
/// `add.partitions.to.txn.retry.backoff.max.ms`: the time for which a leader hides CONCURRENT_TRANSACTIONS.
const CONCURRENT_PATIENCE: Span = Span::from_ms(100);

#[derive(Clone, Debug, Hash)]
enum Held {
    Produce(ProduceRequest, Vec<Key>),
    Offsets(OffsetCommit),
}

/// A request that waits for the coordinator's answer.
#[derive(Clone, Debug, Hash)]
pub(super) struct Verification {
    origin: Origin,
    sender: TxnSender,
    request: Held,
    /// The partitions in which the transaction is not open yet.
    guards: Vec<(TopicPartition, GuardToken)>,
    /// The other partitions of a checked Produce request, and whether this broker led each when it arrived.
    unverified: Vec<(TopicPartition, bool)>,
    began: Instant,
}

/// A verification as it is sent.
#[derive(Clone, Debug, Hash)]
pub(super) struct VerificationRequest {
    pub(super) number: u64,
    sender: TxnSender,
    partitions: Arc<[TopicPartition]>,
}

/// Builds the request for a coordinator.
pub(super) fn request(requests: &[VerificationRequest]) -> Request {
    let items = requests.iter().map(|it| (it.sender.clone(), Arc::clone(&it.partitions))).collect();
    Request::Transaction(Box::new(TxnRequest::Verify(items)))
}

impl Transactions {
    /// Handles the Produce request of a transactional producer.
    pub(in crate::kafka) fn produce(
        &mut self,
        host: &mut Host<'_, '_>,
        origin: Origin,
        request: ProduceRequest,
        keys: Vec<Key>,
    ) {
        let sender = request.sender.0.as_deref().expect("the request is transactional").clone();
        let is_checked = self.verifies(&sender, Defect::HangingTransaction);
        let marks =
            request.batches.iter().filter(|_| is_checked).filter_map(|(id, batch)| Some((*id, batch.producer?)));
        let (mut guards, mut unverified) = (Vec::new(), Vec::new());
        for (id, mark) in marks {
            match host.replicas.begin_verification(id, mark, sender.version) {
                Some(token) => guards.push((id, token)),
                None => unverified.push((id, host.replicas.is_leader_of(id))),
            }
        }
        let request = Held::Produce(request, keys);
        self.begin(host, Verification { origin, sender, request, guards, unverified, began: host.ctx.now });
        self.flush(host);
    }

    /// Handles TxnOffsetCommit, which is verified like a batch for the group's offsets partition.
    pub(super) fn verify_offsets(
        &mut self,
        host: &mut Host<'_, '_>,
        origin: Origin,
        sender: TxnSender,
        commit: OffsetCommit,
    ) {
        let id = host.groups.partition_of(&commit.membership.group);
        let mark = ProducerMark { id: sender.producer.id, epoch: sender.producer.epoch, base_sequence: 0 };
        let is_checked = self.verifies(&sender, Defect::HangingOffsets);
        let token = is_checked.then(|| host.replicas.begin_verification(id, mark, sender.version)).flatten();
        let guards = token.map(|token| (id, token)).into_iter().collect();
        let request = Held::Offsets(commit);
        self.begin(host, Verification { origin, sender, request, guards, unverified: Vec::new(), began: host.ctx.now });
    }

    fn verifies(&self, sender: &TxnSender, lacking: Defect) -> bool {
        sender.version == TxnVersion::V2
            || self.config.transaction_partition_verification_enable && !self.defects.has(lacking)
    }

    fn begin(&mut self, host: &mut Host<'_, '_>, verification: Verification) {
        if verification.guards.is_empty() {
            return self.finish(host, verification, ErrorCode::None);
        }
        let number = self.next_number();
        self.verifications.insert(number, verification);
        self.ask_coordinator(host, number);
    }

    pub(super) fn ask_coordinator(&mut self, host: &mut Host<'_, '_>, number: u64) {
        let Some(Verification { sender, guards, .. }) = self.verifications.get(&number) else { return };
        let verification = VerificationRequest {
            number,
            sender: sender.clone(),
            partitions: guards.iter().map(|(id, _)| *id).collect(),
        };
        let coordinator = host.leader(self.partition_of(&sender.id));
        if coordinator.is_none_or(|to| self.verification_requests.push(to, verification).is_err()) {
            self.verified(host, number, ErrorCode::CoordinatorNotAvailable);
        }
    }

    /// Handles the coordinator's answer.
    pub(super) fn verified(&mut self, host: &mut Host<'_, '_>, number: u64, error: ErrorCode) {
        let Some(verification) = self.verifications.remove(&number) else { return };
        let Verification { sender, began, .. } = &verification;
        let error = match error {
            ErrorCode::ConcurrentTransactions
                if sender.version == TxnVersion::V2 && host.ctx.now - *began < CONCURRENT_PATIENCE =>
            {
                self.verifications.insert(number, verification);
                host.set_timer(CONCURRENT_BACKOFF, TxnTimer::Verify(number));
                return;
            }
            // KAFKA-16692: the leader does not ask for the coordinator's versions, which closes the connection.
            ErrorCode::UnsupportedVersion if self.defects.has(Defect::VerifyWithoutNegotiation) => {
                ErrorCode::NetworkException
            }
            ErrorCode::UnsupportedVersion => ErrorCode::None,
            ErrorCode::ProducerFenced => ErrorCode::InvalidProducerEpoch,
            ErrorCode::TransactionAbortable if !sender.knows_abortable => ErrorCode::InvalidTxnState,
            error => error,
        };
        self.finish(host, verification, error);
    }

    /// Appends what passed the verification and still has its guard, and refuses the rest.
    fn finish(&mut self, host: &mut Host<'_, '_>, verification: Verification, error: ErrorCode) {
        let Verification { origin, sender, request, guards, unverified, .. } = verification;
        let refusal = |(id, token): (TopicPartition, GuardToken)| match error {
            ErrorCode::None => Some((id, host.replicas.check_guard(id, sender.producer, token).err()?)),
            error => Some((id, error)),
        };
        let leaks = self.defects.has(Defect::VerificationLeaksNetworkError);
        let translate = |error| match error {
            ErrorCode::NetworkException if leaks => error,
            error => produce_error(error, sender.version),
        };
        let mut refused: Vec<_> = guards.into_iter().filter_map(refusal).collect();
        // While the request waited, its transaction may have ended in another partition, or this broker may have become
        // its leader.
        for (id, was_leader) in unverified {
            if !was_leader && host.replicas.is_leader_of(id) {
                refused.push((id, ErrorCode::NotLeaderOrFollower));
            } else if let Err(error) = host.replicas.check_guard(id, sender.producer, GuardToken::SENTINEL) {
                refused.push((id, error));
            }
        }
        match (request, refused.first()) {
            (Held::Produce(request, keys), _) => {
                refused.iter_mut().for_each(|(_, error)| *error = translate(*error));
                host.replicas.produce_except(host.ctx, host.cache, origin, &request, &keys, &refused);
            }
            (Held::Offsets(commit), None) => self.append_offsets(host, origin, sender.producer, &commit),
            (Held::Offsets(_), Some((_, error))) => {
                let error = match translate(*error) {
                    // The client would otherwise look for the group's coordinator, which is not the one that failed.
                    ErrorCode::NotEnoughReplicas => ErrorCode::CoordinatorLoadInProgress,
                    error => error,
                };
                host.respond(origin, TxnResponse::CommitOffsets(error));
            }
        }
    }
}

/// Maps transient failures to NOT_ENOUGH_REPLICAS, which every client retries without refreshing its metadata.
const fn produce_error(error: ErrorCode, version: TxnVersion) -> ErrorCode {
    match (error, version) {
        (
            ErrorCode::NetworkException
            | ErrorCode::CoordinatorLoadInProgress
            | ErrorCode::CoordinatorNotAvailable
            | ErrorCode::NotCoordinator,
            _,
        )
        | (ErrorCode::ConcurrentTransactions, TxnVersion::V1) => ErrorCode::NotEnoughReplicas,
        _ => error,
    }
}
