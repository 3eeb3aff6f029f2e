//! Connects the transaction component to the rest of the broker.

use faultline_types::id::{Topic, TopicPartition};
use faultline_types::kafka::transaction::messages::TxnRequest;
use faultline_types::time::Span;

use super::Broker;
use crate::kafka::protocol::Origin;
use crate::kafka::transaction::{Host, Transactions};
use crate::messages::Ctx;

impl Broker {
    /// Lets the transaction component act, and requests producer ids if it ran out of them.
    pub(super) fn with_transactions(
        &mut self,
        ctx: &mut Ctx<'_>,
        act: impl FnOnce(&mut Transactions, &mut Host<'_, '_>),
    ) {
        let Self { transactions, parts, groups, producer_ids, mode, .. } = self;
        let replicas = &mut parts.replicas;
        let cache = &parts.cache;
        let session = mode.session();
        act(transactions, &mut Host { ctx, replicas, cache, groups, producer_ids, session });
        self.request_producer_ids(ctx);
    }

    /// Handles a request of the transaction protocol. The first look-up of a coordinator creates its topic.
    pub(super) fn on_transaction_request(&mut self, ctx: &mut Ctx<'_>, origin: Origin, request: TxnRequest) {
        let topic = Topic::TRANSACTION_STATE;
        if matches!(request, TxnRequest::FindCoordinator(_))
            && !self.parts.cache.contains(TopicPartition { topic, partition: 0 })
            && !self.mode.is_creating(topic)
        {
            let config = &self.parts.spec.config;
            let partitions = config.transaction_state_log_num_partitions;
            let factor = config.transaction_state_log_replication_factor;
            self.mode.create_topics(
                ctx,
                &mut self.parts,
                None,
                &[(topic, partitions as u16, factor as u16)],
                Span::ZERO,
            );
        }
        self.with_transactions(ctx, |transactions, host| transactions.handle(host, origin, request));
    }
}
