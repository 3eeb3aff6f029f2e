//! Waits that a migration from ZooKeeper to KRaft, or its rollback, has caused.

use faultline_types::id::{FaultId, ProcessId};
use faultline_types::kafka::migration::{DriverError, DriverState, MigrationState, NodeMode};
use faultline_types::observation::StepClass;
use faultline_types::time::{Instant, Span};
use faultline_types::waits::Replica;

use super::{Chain, Diagnosis, Reason, Wait};
use crate::impact::migration::{Driver, Hazard};

/// Time after which a driver that is not in dual write counts as stuck.
const TRANSITION: Span = Span::from_secs(10);
/// Longest time from a lost response to the driver's error: a session timeout, and the reconnect.
const RESEND: Span = Span::from_secs(30);
/// Longest time between two exits of a broker that cannot register with the quorum.
const RESTART_LOOP: Span = Span::from_secs(150);

impl Diagnosis<'_> {
    /// Replaces the explanation of a wait for an election or ISR change, if the migration keeps that from happening.
    pub(super) fn or_uninformed(&self, chain: Chain, wait: Wait) -> Chain {
        let is_impossible = matches!(chain.reason, Reason::NoReplica { .. } | Reason::ClientIsolated { .. });
        match self.uninformed(wait).filter(|_| !is_impossible) {
            Some(mut uninformed) => {
                if let (Reason::IsrTooSmall { in_sync, min_isr }, Reason::Migration(why)) =
                    (chain.reason, &uninformed.reason)
                {
                    let why = Box::new(why.clone());
                    uninformed.reason = Reason::Migration(Hazard::BelowMinIsr { in_sync, min_isr: min_isr.value, why });
                }
                uninformed.faults.extend(chain.faults);
                uninformed
            }
            None => chain,
        }
    }

    /// Explains a partition whose brokers lack a decision of the controller.
    pub(super) fn uninformed(&self, wait: Wait) -> Option<Chain> {
        let state = self.state;
        let migration = state.migration.as_ref()?;
        let Wait { id, partition, .. } = wait;
        if !migration.has_quorum {
            let is_rejected =
                || migration.is_version_ahead(id) && self.leading(wait).is_some_and(|it| it.is_changing_isr);
            let hazard = match migration.damage(id, partition.epoch) {
                _ if state.is_kraft() => Hazard::NoController,
                Some(damage) => damage,
                None => is_rejected().then_some(Hazard::VersionAhead { partition: id })?,
            };
            return Some(Reason::Migration(hazard).into());
        }
        let epochs = migration.kraft.get(&id);
        let is_finalized = migration.state == Some(MigrationState::PostMigration);
        let is_pending = epochs.is_some_and(|(epoch, _)| *epoch > partition.epoch)
            || is_finalized && epochs != migration.finalized.get(&id);
        let is_behind = |broker| match self.facts.map(|facts| facts.replica(broker, id)) {
            Some(Replica::Idle) => true,
            Some(Replica::Follower { epoch, .. }) => epoch < partition.epoch,
            _ => false,
        };
        let is_waiting = |broker: &ProcessId| {
            migration.mode(*broker) == NodeMode::Migrating
                && state.is_running(*broker)
                && (is_pending || is_behind(*broker))
        };
        let broker = partition.replicas.iter().copied().find(is_waiting).filter(|_| state.is_kraft())?;
        if is_finalized {
            return Some(Reason::Migration(Hazard::FinalizedEarly { broker }).into());
        }
        self.driver(state.controller?)
    }

    /// Explains a client that keeps trying to connect to a former leader, if a stranded broker still names that leader.
    pub(super) fn misdirected(&self, client: ProcessId, former: ProcessId) -> Option<Chain> {
        let state = self.state;
        let migration = state.migration.as_ref().filter(|it| it.state == Some(MigrationState::PostMigration))?;
        let facts = self.facts.filter(|facts| !facts.connection(client, former).is_open)?;
        let is_source = |broker: &ProcessId| {
            migration.mode(*broker) == NodeMode::Migrating && facts.connection(client, *broker).is_open
        };
        let broker = state.started_brokers().find(is_source)?;
        Some(Reason::Migration(Hazard::FinalizedEarly { broker }).into())
    }

    /// Explains why the metadata is not copied, why ZooKeeper is not kept up to date, or why a rollback is stuck.
    pub(in crate::impact) fn stalled_migration(&self) -> Option<Chain> {
        let state = self.state;
        let migration = state.migration.as_ref()?;
        if !migration.has_quorum {
            let mut impaired = state.partitions.iter().filter(|(id, it)| {
                it.epoch < 0 || it.isr.len() < it.replicas.len() || migration.lacks_isr_change(**id)
            });
            let damage = impaired.find_map(|(id, known)| migration.damage(*id, known.epoch));
            let is_hidden = state.faults.is_any_active();
            return damage.filter(|_| !is_hidden).map(|hazard| Reason::Migration(hazard).into());
        }
        if state.is_kraft() {
            return self.driver(state.controller?);
        }
        let mut working = migration.drivers.iter().filter(|(_, driver)| driver.state != DriverState::Inactive);
        let (&controller, driver) =
            working.clone().find(|(_, it)| it.state != DriverState::Uninitialized).or(working.next())?;
        let is_unregistered =
            |it: &ProcessId| state.identity(*it).is_some_and(|it| !migration.registered.contains(&it.id));
        let awaited = match driver.state {
            DriverState::WaitForBrokers => state.started_brokers().find(is_unregistered),
            DriverState::WaitForControllerQuorum => {
                state.deployment.controllers().map(|(_, it)| it).find(|it| !state.reaches(controller, *it))
            }
            _ => None,
        };
        let fault = |node| {
            state.faults.stopper(node).or(migration
                .cut_off
                .get(&node)
                .copied()
                .filter(|it| state.faults.is_active(*it)))
        };
        let awaited = awaited.map(|node| Reason::Migration(Hazard::AwaitsNode { node }).by(fault(node)));
        awaited.or_else(|| self.driver(controller))
    }

    /// Returns the nodes whose packets to a controller an active fault drops, while the copy has yet to begin.
    pub(in crate::impact) fn cut_off_from_quorum(&self) -> Vec<(ProcessId, FaultId)> {
        let state = self.state;
        let is_waiting = state.migration.as_ref().is_some_and(|it| it.has_quorum && !it.is_kraft());
        let Some(facts) = self.facts.filter(|_| is_waiting) else { return Vec::new() };
        let controllers = || state.deployment.controllers().map(|(_, process)| process);
        let blocked = |node, controller| self.state.connection(facts, node, controller).blocked;
        let fault = |node| controllers().find_map(|controller| blocked(node, controller)?.by);
        let cut_off = state.started_brokers().chain(controllers()).filter_map(|node| Some((node, fault(node)?)));
        cut_off.filter(|(_, fault)| state.faults.is_active(*fault)).collect()
    }

    /// Returns whether a rollback has stopped a controller, or all of them, and no broker has taken over yet.
    pub(super) fn is_quorum_being_removed(&self) -> bool {
        let state = self.state;
        let Some(migration) = state.migration.as_ref().filter(|it| it.is_kraft()) else { return false };
        let is_stopped = |voter: &ProcessId| !state.is_running(*voter) && state.faults.stopper(*voter).is_none();
        !migration.has_quorum
            || state.operations.running(&[StepClass::RollBackMigration]).is_some()
                && state.voters.iter().any(is_stopped)
    }

    /// Explains a migration or rollback that keeps the whole cluster from recovering.
    pub(super) fn broken_migration(&self) -> Option<Chain> {
        let migration = self.state.migration.as_ref()?;
        if let Some((broker, exited)) = migration.rejected
            && self.state.now - exited <= RESTART_LOOP
            && migration.mode(broker) == NodeMode::Kraft
            && migration.state == Some(MigrationState::PreMigration)
        {
            return Some(Reason::Migration(Hazard::KraftBrokerBeforeCopy { broker }).into());
        }
        if migration.has_quorum { None } else { self.stalled_migration() }
    }

    /// Explains why ZooKeeper is behind although the driver keeps writing to it, if it does.
    pub(super) fn slow_dual_write(&self) -> Option<Chain> {
        let advanced = self.state.migration.as_ref()?.advanced?;
        if self.state.now - advanced > TRANSITION {
            return None;
        }
        Some(Reason::Migration(Hazard::SlowDualWrite).into())
    }

    /// Explains a broker that still runs in ZooKeeper mode after the migration was finalised. It gets no updates, even
    /// if a controller that still has the migration flag has accepted its registration.
    pub(super) fn stranded(&self, broker: ProcessId) -> Option<Chain> {
        let migration = self.state.migration.as_ref()?;
        let is_finalized = migration.has_quorum && migration.state == Some(MigrationState::PostMigration);
        let is_broker = self.state.identity(broker).is_some();
        if !is_finalized || !is_broker || migration.mode(broker) == NodeMode::Kraft {
            return None;
        }
        Some(Reason::Migration(Hazard::FinalizedEarly { broker }).into())
    }

    /// Explains a ZooKeeper-mode broker that gets no updates, because the driver that sends them is stuck.
    pub(super) fn behind_driver(&self, broker: ProcessId) -> Option<Chain> {
        let migration = self.state.migration.as_ref()?;
        if !migration.has_quorum || !migration.is_kraft() || migration.mode(broker) != NodeMode::Migrating {
            return None;
        }
        self.driver(self.state.controller?)
    }

    fn driver(&self, controller: ProcessId) -> Option<Chain> {
        let Driver { state, since, error, has_recovered } = *self.state.migration.as_ref()?.drivers.get(&controller)?;
        let hazard = |hazard| Reason::Migration(hazard);
        let failed = error.filter(|_| !has_recovered);
        let stuck = || hazard(Hazard::DriverStuck { controller, state, error: failed.map(|(error, _)| error) });
        if let Some((_, at)) = failed.filter(|(error, _)| *error != DriverError::SessionExpired) {
            return Some(stuck().by(self.zookeeper_fault(controller, at)));
        }
        if let Some(faults) = self.zookeeper_outage(controller) {
            return Some(hazard(Hazard::ZooKeeperUnreachable { controller }).by(faults));
        }
        match error {
            Some((DriverError::SessionExpired, at)) if state == DriverState::DualWrite && at >= since => {
                Some(hazard(Hazard::ChangeDropped { controller }).by(self.zookeeper_fault(controller, at)))
            }
            _ => (state != DriverState::DualWrite && self.state.now - since > TRANSITION).then(|| stuck().into()),
        }
    }

    fn zookeepers(&self) -> Vec<ProcessId> {
        self.state.deployment.zookeepers().map(|(_, server)| server).collect()
    }

    /// Returns the faults that keep a controller from every ZooKeeper server that has a majority, if any do.
    fn zookeeper_outage(&self, controller: ProcessId) -> Option<Vec<FaultId>> {
        let servers = self.zookeepers();
        let has_majority = |server: &ProcessId| {
            servers.iter().filter(|other| self.state.reaches(*server, **other)).count() > servers.len() / 2
        };
        if servers.iter().any(|server| has_majority(server) && self.outage(controller, *server).is_none()) {
            return None;
        }
        let pairs = servers.iter().flat_map(|to| servers.iter().chain([&controller]).map(move |from| (*from, *to)));
        Some(pairs.filter_map(|(from, to)| self.outage(from, to)?.fault).collect())
    }

    /// Returns the fault that disturbed a controller's ZooKeeper session shortly before `at`.
    fn zookeeper_fault(&self, controller: ProcessId, at: Instant) -> Option<FaultId> {
        let since = at - RESEND.min(at - Instant::ZERO);
        self.zookeepers().into_iter().find_map(|server| self.earlier_fault(controller, server, since))
    }
}
