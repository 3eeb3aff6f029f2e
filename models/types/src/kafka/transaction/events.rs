//! Observable events of transactions.

use std::sync::Arc;

use serde::{Deserialize, Serialize};

use super::{Outcome, TransactionalId, TxnRecord, TxnVersion};
use crate::id::{BrokerId, Group, TopicPartition, ValueId};
use crate::kafka::protocol::{ErrorCode, RecordBatch};
use crate::observation::Observation;
use crate::time::Span;

crate::numbered! {
    /// An event at a transactional application, a consumer, a coordinator or a partition leader.
    #[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
    #[serde(rename_all = "snake_case")]
    pub enum TxnEvent {
        /// An application began a transaction. Its sends belong to it until [`TxnEvent::Ended`].
        Began {
            /// The producer's `transactional.id`.
            id: TransactionalId,
            /// The producer's protocol version.
            version: TxnVersion,
        } = 0,
        /// The application is done with its transaction.
        Ended {
            /// The outcome that it can rely on: committed if the commit returned, aborted if no commit was ever sent,
            /// and otherwise unknown.
            outcome: Option<Outcome>,
            /// The first error, unless the transaction ended as the application intended.
            error: Option<ErrorCode>,
        } = 1,
        /// A blocking call of a transactional producer returned.
        Returned {
            /// The call.
            call: Call,
            /// The error that it threw. REQUEST_TIMED_OUT stands for `max.block.ms` too.
            error: Option<ErrorCode>,
            /// Whether the producer is now unusable.
            is_fatal: bool,
            /// Time since the call began.
            took: Span,
        } = 2,
        /// A request of a transactional producer got an error response.
        Refused {
            /// The name of the API.
            api: Arc<str>,
            /// The error.
            error: ErrorCode,
        } = 3,
        /// A consume-transform-produce application sent the output for an input record.
        Transformed {
            /// The application's consumer group.
            group: Group,
            /// The input's partition.
            partition: TopicPartition,
            /// The input's offset.
            offset: u64,
            /// The output.
            output: ValueId,
        } = 4,
        /// An application stopped permanently after a fatal error.
        Stopped(ErrorCode) = 5,
        /// A consumer started with `isolation.level=read_committed`.
        ReadsCommitted = 6,
        /// A consumer's position passed records that its application does not see: a marker, aborted records, or a gap
        /// that compaction has left.
        Skipped {
            /// The partition.
            partition: TopicPartition,
            /// Offset of the first record.
            base_offset: u64,
            /// The records, at consecutive offsets.
            values: Arc<[ValueId]>,
            /// The broker that served them.
            replica: BrokerId,
        } = 7,
        /// A leader appended a marker, a transactional batch or a record of `__transaction_state`. The batch is not
        /// committed yet.
        Logged {
            /// The partition.
            partition: TopicPartition,
            /// The batch, with its offset.
            batch: Arc<RecordBatch>,
        } = 8,
        /// A leader's last stable offset fell behind its high watermark, moved while behind it, or caught up.
        Unstable {
            /// The partition.
            partition: TopicPartition,
            /// The first offset of the oldest undecided transaction; `None` if there is none.
            first_offset: Option<u64>,
        } = 9,
        /// A coordinator applied a state that it had stored, or found it while loading.
        State {
            /// The state.
            record: Arc<TxnRecord>,
            /// The reason for the change.
            cause: StateCause,
        } = 10,
        /// A broker began or ceased to coordinate the ids of a partition of `__transaction_state`.
        Coordinator {
            /// The partition.
            partition: TopicPartition,
            /// The coordinator epoch, once the partition is loaded; `None` after it was unloaded.
            epoch: Option<i32>,
        } = 11,
        /// A real client, which may have several consumers, reads with `read_uncommitted` from now on.
        ReadsUncommitted = 12,
    }
}

/// A blocking call of a transactional producer.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash, Serialize, Deserialize)]
#[serde(rename_all = "snake_case")]
pub enum Call {
    /// `initTransactions`.
    Init,
    /// `sendOffsetsToTransaction`.
    SendOffsets,
    /// `commitTransaction` or `abortTransaction`.
    End(Outcome),
}

/// The reason why a coordinator changed the state of an id.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash, Serialize, Deserialize)]
#[serde(rename_all = "snake_case")]
pub enum StateCause {
    /// The producer asked for it.
    Request,
    /// The transaction was open for longer than `transaction.timeout.ms`.
    Timeout,
    /// InitProducerId found the transaction open.
    Fencing,
    /// All markers were written.
    Markers,
    /// The coordinator read it from the log.
    Load,
}

impl From<TxnEvent> for Observation {
    fn from(event: TxnEvent) -> Self {
        Self::Transaction { event: Box::new(event) }
    }
}
