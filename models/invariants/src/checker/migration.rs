//! Dispatch during a migration: each change goes to its own store, and to the store view if that store is
//! authoritative.

use std::sync::Arc;

use faultline_types::id::ProcessId;
use faultline_types::kafka::kraft::records::Record;
use faultline_types::kafka::migration::{DriverState, MigrationEvent, MigrationState, NodeMode, StoredMetadata};
use faultline_types::observation::{Observation, Observed};
use faultline_types::time::Instant;
use faultline_types::zk::protocol::Txn;

use super::InvariantChecker;
use crate::config::ProcessKind;
use crate::migration::{Migration, copy, dual_write, rollback, writers};
use crate::views::store::{EligibleLeaders, StoreEvent, Takeover};

impl InvariantChecker {
    pub(super) fn on_migration_event(&mut self, event: &MigrationEvent, at: Instant, process: ProcessId) {
        let Some(migration) = &mut self.migration else { return };
        migration.on_event(event, process, at);
        let broker = self.seen.roster.broker(process);
        match *event {
            MigrationEvent::QuorumCreated | MigrationEvent::QuorumRemoved => {
                // A new quorum starts again with offset 0 and epoch 1.
                self.quorum = Default::default();
                self.one_per_epoch.forget_quorum();
                self.seen.store.forget_log();
                self.forget_kraft_epochs();
                let config = &mut Arc::make_mut(&mut self.seen.roster).config;
                let controllers =
                    config.processes.iter_mut().filter(|it| matches!(it.kind, ProcessKind::Controller(_)));
                controllers.for_each(|it| it.wanted = *event == MigrationEvent::QuorumCreated);
                self.assess_survivors(at);
            }
            MigrationEvent::Registered { broker_epoch } => self.on_registered(process, broker_epoch, true, at),
            MigrationEvent::Driver { state: DriverState::SyncKraftToZk }
                if migration.state() == Some(MigrationState::PreMigration) =>
            {
                copy::on_early_sync(self.seen.views(at, process), &mut self.check_log);
            }
            MigrationEvent::FullRequest | MigrationEvent::Restarted { mode: NodeMode::Kraft } => {
                broker.into_iter().for_each(|broker| self.operations.no_stray.on_full_state(broker));
            }
            _ => {}
        }
    }

    fn forget_kraft_epochs(&mut self) {
        let is_current = self.is_kraft_in_charge();
        self.broker_epoch.forget(is_current);
        self.seen.processes.forget_epochs(is_current);
    }

    /// Returns whether the metadata log is the authoritative store.
    pub(super) fn is_kraft_in_charge(&self) -> bool {
        self.migration.as_ref().map_or_else(|| self.seen.roster.config.checks_broker_epochs(), |it| it.is_kraft)
    }

    /// Returns whether a process's `Registered` observations are about KRaft.
    pub(super) fn registers_in_kraft(&self, process: ProcessId) -> bool {
        self.migration.as_ref().map_or_else(|| self.is_kraft_in_charge(), |it| it.mode(process) == NodeMode::Kraft)
    }

    /// Returns whether an observation of a controller's action belongs to the store that is not authoritative.
    pub(super) fn is_of_other_store(&self, what: &Observation) -> bool {
        let Some(migration) = &self.migration else { return false };
        let is_kraft = match what {
            Observation::ControlRequest { controller, .. } => self.seen.roster.broker_number(*controller).is_none(),
            _ => false,
        };
        is_kraft != migration.is_kraft
    }

    /// Checks the metadata that a broker has received.
    pub(super) fn on_served_in_migration(&mut self, observed: &Observed) {
        if let Observation::MetadataServed { states } = &observed.what
            && let Some(migration) = self.migration.as_ref().filter(|it| it.is_dual())
            && migration.mode(observed.process) == NodeMode::Migrating
        {
            let views = self.seen.views(observed.at, observed.process);
            dual_write::on_served(states, &migration.znodes.metadata, views, &mut self.check_log);
        }
    }

    /// Handles a committed transaction. Returns whether the store view has yet to apply it.
    pub(super) fn on_txn_in_migration(&mut self, txn: &Txn, at: Instant, process: ProcessId) -> bool {
        let Some(mut migration) = self.migration.take() else { return true };
        let was_kraft = migration.is_kraft;
        let effect = migration.znodes.apply(txn);
        let views = self.seen.views(at, process);
        writers::check(&migration, &effect, views, &mut self.check_log);
        if let Some(topic) = effect.deleted.filter(|_| effect.is_by_driver && !was_kraft) {
            copy::on_erased(topic, views, &mut self.check_log);
        }
        let Migration { quorum, znodes, .. } = &mut *migration;
        if let Some((progress, quorum)) = effect.progress.zip(quorum.as_mut())
            && znodes.claim == Some(progress.kraft_controller_epoch)
        {
            quorum.on_progress(progress.kraft_metadata_offset, &znodes.metadata, views, &mut self.check_log);
        }
        if was_kraft {
            self.seen.store.apply_sessions(txn);
        }
        if was_kraft && effect.elected.is_some() {
            rollback::check(&migration.znodes.metadata, self.seen.views(at, process), &mut self.check_log);
            let znodes = migration.znodes.clone();
            self.take_over(migration, &znodes.takeover(txn.zxid.0), at, process);
        } else if !was_kraft && effect.is_claim && migration.state() == Some(MigrationState::Migration) {
            self.adopt_metadata_log(migration, at, process);
        } else {
            self.migration = Some(migration);
            return !was_kraft;
        }
        false
    }

    /// Handles a committed batch. Returns whether the store view has yet to apply it.
    pub(super) fn on_batch_in_migration(
        &mut self,
        base_offset: u64,
        epoch: i32,
        records: &[Record],
        observed: &Observed,
    ) -> bool {
        let Some(migration) = &mut self.migration else { return true };
        let Some(quorum) = migration.quorum.as_mut().filter(|it| base_offset >= it.next_offset) else { return false };
        let (at, process) = (observed.at, observed.process);
        let views = self.seen.views(at, process);
        let before = quorum.image.migration();
        // Later records of the same batch may already change the copied partitions.
        let end = records.iter().position(|it| matches!(it, Record::Migration(MigrationState::Migration)));
        let (first, rest) = records.split_at(end.map_or(0, |end| end + 1));
        quorum.apply(base_offset, epoch, first, at);
        let copy = end.map(|_| StoredMetadata::of_image(&quorum.image));
        quorum.apply(base_offset + first.len() as u64, epoch, rest, at);
        let state = quorum.image.migration();
        if before != Some(MigrationState::Migration) || state != before {
            quorum.skip_dual_write();
        }
        match (before, state) {
            (Some(MigrationState::PreMigration), Some(MigrationState::Migration)) => {
                let (copy, changed) = (copy.unwrap_or_default(), StoredMetadata::of_image(&quorum.image));
                copy::check(&migration.znodes.metadata, &copy, views, &mut self.check_log);
                self.on_elections_in_copy(&copy, &changed, at);
                if let Some(migration) = self.migration.take_if(|it| !it.is_kraft) {
                    self.adopt_metadata_log(migration, at, process);
                }
                return false;
            }
            (_, Some(MigrationState::PreMigration)) if matches!(records, [Record::LeaderChange { .. }, ..]) => {
                copy::on_leader(quorum, views, &mut self.check_log);
            }
            (Some(MigrationState::Migration), Some(MigrationState::PostMigration)) => {
                writers::on_finalized(quorum, views, &mut self.check_log);
            }
            _ => {}
        }
        migration.is_kraft && state != Some(MigrationState::PreMigration) && state.is_some()
    }

    /// Records the unclean elections that follow the copy in its batch. The takeover reports no previous states, so it
    /// cannot show them.
    fn on_elections_in_copy(&mut self, copy: &StoredMetadata, changed: &StoredMetadata, at: Instant) {
        for (id, stored) in changed.partitions() {
            let before = copy.partition(id).and_then(|copied| copied.state.as_ref());
            if let (Some(partition), Some(now)) = (self.seen.roster.partition(id), &stored.state) {
                self.seen.preconditions.on_election(partition, before, &EligibleLeaders::default(), now, at);
            }
        }
    }

    fn adopt_metadata_log(&mut self, migration: Box<Migration>, at: Instant, process: ProcessId) {
        let Some(quorum) = &migration.quorum else { return self.migration = Some(migration) };
        let metadata = StoredMetadata::of_image(&quorum.image);
        let takeover = quorum.takeover(&metadata);
        self.take_over(migration, &takeover, at, process);
    }

    /// Makes the other store authoritative.
    fn take_over(&mut self, mut migration: Box<Migration>, new: &Takeover<'_>, at: Instant, process: ProcessId) {
        migration.is_kraft = !migration.is_kraft;
        self.migration = Some(migration);
        self.seen.processes.switch_store();
        self.broker_epoch.switch_store();
        (self.transitions, self.reload) = Default::default();
        let mut events = std::mem::take(&mut self.events);
        let known = self.seen.roster.config.partitions.len();
        self.seen.store.adopt(new, &mut self.seen.roster, &mut events);
        self.isr_members.on_takeover(at);
        for event in &events {
            if let StoreEvent::PartitionState { partition, now, .. } = event
                && *partition < known
            {
                self.one_leader_per_epoch.on_rollback(*partition, now.leader_epoch);
            }
        }
        self.on_store_events(&mut events, at, process);
        self.events = events;
        self.assess_survivors(at);
    }
}
