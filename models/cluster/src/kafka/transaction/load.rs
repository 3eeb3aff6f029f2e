//! Loads and unloads of the partitions of `__transaction_state` (`onElection`, `onResignation`).

use std::sync::Arc;

use faultline_types::chunked_map::ChunkedMap;
use faultline_types::defect::Defect;
use faultline_types::id::{Topic, TopicPartition};
use faultline_types::kafka::transaction::TransactionalId;
use faultline_types::kafka::transaction::events::{StateCause, TxnEvent};
use faultline_types::time::Span;

use super::rules::Entry;
use super::{Host, Session, Transactions, TxnTimer};
use crate::kafka::group::messages::CoordinatorRecord;
use crate::kafka::protocol::ErrorCode;

#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash)]
enum Phase {
    /// The log is being read, by the load with this number.
    Loading(u64),
    /// The high watermark has not passed all records that were read. This is Faultline's fix for
    /// [`Defect::MarkersBeforeCommit`]; Kafka has no such phase.
    Settling,
    Serving,
}

/// An unload that has not finished, under [`Defect::StaleStateBlocksLoad`].
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash)]
pub(super) enum Unload {
    Waiting,
    Failed,
}

/// A partition of `__transaction_state` that the broker leads.
#[derive(Clone, Debug, Hash)]
pub(super) struct Shard {
    /// The coordinator epoch: the leader epoch at which the load began.
    pub(super) epoch: i32,
    phase: Phase,
    pub(super) ids: ChunkedMap<TransactionalId, Entry>,
}

impl Shard {
    /// Returns the ids, or `CoordinatorLoadInProgress`.
    pub(super) fn entries(&self) -> Result<&ChunkedMap<TransactionalId, Entry>, ErrorCode> {
        if self.phase == Phase::Serving { Ok(&self.ids) } else { Err(ErrorCode::CoordinatorLoadInProgress) }
    }

    pub(super) fn is_settling(&self) -> bool {
        self.phase == Phase::Settling
    }
}

const fn state_partition(partition: u16) -> TopicPartition {
    TopicPartition { topic: Topic::TRANSACTION_STATE, partition }
}

impl Transactions {
    /// Starts to load a partition. The log is read up to the LEO, not the high watermark.
    pub(super) fn elected(&mut self, host: &mut Host<'_, '_>, partition: u16, epoch: i32) {
        self.unload(host, partition);
        let load = self.next_number();
        let mut ids = ChunkedMap::new();
        for batch in host.replicas.read_for_transactions(host.ctx, state_partition(partition), load) {
            for record in batch.content.iter().flat_map(|content| content.iter()) {
                if let CoordinatorRecord::Transaction(record) = record {
                    ids.insert(record.id.clone(), Entry::new(Arc::clone(record)));
                }
            }
        }
        self.shards.insert(partition, Shard { epoch, phase: Phase::Loading(load), ids });
        if !std::mem::replace(&mut self.is_scanning, true) {
            // Kafka scans from the broker's start, which has no relation to this moment.
            let first = host.ctx.random.span(Span::ZERO, self.scan_interval());
            host.set_timer(first, TxnTimer::Scan);
        }
    }

    /// Handles the loss of a partition's leadership.
    pub(super) fn resigned(&mut self, host: &mut Host<'_, '_>, partition: u16) {
        let is_blocked = self.defects.has(Defect::StaleStateBlocksLoad) && host.session == Session::Disconnected;
        if is_blocked && self.shards.contains_key(&partition) {
            self.unloads.entry(partition).or_insert(Unload::Waiting);
        }
        self.unload(host, partition);
    }

    /// Ends the unloads that wait for ZooKeeper, once the session has reconnected or expired.
    pub(in crate::kafka) fn follow_session(&mut self, session: impl FnOnce() -> Session) {
        match (!self.unloads.is_empty()).then(session) {
            Some(Session::Connected) => self.unloads.retain(|_, unload| *unload == Unload::Failed),
            Some(Session::Expired) => self.unloads.values_mut().for_each(|unload| *unload = Unload::Failed),
            Some(Session::Disconnected) | None => {}
        }
    }

    /// Drops a partition's ids and the markers that are queued for them.
    fn unload(&mut self, host: &mut Host<'_, '_>, partition: u16) {
        let Some(shard) = self.shards.remove(&partition) else { return };
        self.markers.retain(|marker| !shard.ids.contains_key(&marker.id));
        self.parked.retain(|marker| !shard.ids.contains_key(&marker.id));
        if shard.phase == Phase::Serving {
            host.ctx.observe(TxnEvent::Coordinator { partition: state_partition(partition), epoch: None });
        }
    }

    pub(super) fn loaded(&mut self, host: &mut Host<'_, '_>, load: u64) {
        if let Some((partition, shard)) = self.shards.iter_mut().find(|(_, shard)| shard.phase == Phase::Loading(load))
            && self.unloads.get(partition) != Some(&Unload::Failed)
        {
            shard.phase = Phase::Settling;
            self.settle(host);
        }
    }

    /// Starts to serve the partitions that are ready, and sends all markers of their Prepare states again.
    pub(super) fn settle(&mut self, host: &mut Host<'_, '_>) {
        let mut found = Vec::new();
        for (partition, shard) in self.shards.iter_mut().filter(|(_, shard)| shard.is_settling()) {
            let partition = state_partition(*partition);
            if self.defects.has(Defect::MarkersBeforeCommit) || host.replicas.is_fully_committed(partition) {
                shard.phase = Phase::Serving;
                host.ctx.observe(TxnEvent::Coordinator { partition, epoch: Some(shard.epoch) });
                found.extend(shard.ids.values().map(|entry| Arc::clone(&entry.record)));
            }
        }
        for record in found {
            host.ctx.observe(TxnEvent::State { record: Arc::clone(&record), cause: StateCause::Load });
            self.send_markers(host, &record.id);
        }
    }
}
