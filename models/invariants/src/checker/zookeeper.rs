//! Dispatch of ZooKeeper server observations to the ZooKeeper invariants.

use faultline_types::id::{FaultId, ProcessId, Zxid};
use faultline_types::observation::{DownCause, Observation, Observed, ZkRole};
use faultline_types::time::Instant;
use faultline_types::zk::protocol::{Txn, TxnBody};

use crate::check_log::{Invariant, Permit};
use crate::checker::InvariantChecker;
use crate::metadata_loss::LostTransactions;
use crate::views::zk_deliveries::ZkDeliveries;
use crate::views::zk_disks::ZkDisk;
use crate::views::zk_nodes::Mismatch;
use crate::views::zk_nodes::ZkNodes;
use crate::zookeeper::ack_durable;
use crate::zookeeper::agreement;
use crate::zookeeper::cas;
use crate::zookeeper::committed_monotonic;
use crate::zookeeper::epoch_after_history;
use crate::zookeeper::global_primary_order;
use crate::zookeeper::honest_zxid;
use crate::zookeeper::integrity::Integrity;
use crate::zookeeper::leader_completeness;
use crate::zookeeper::leadership::Leadership;
use crate::zookeeper::legal_message;
use crate::zookeeper::local_primary_order;
use crate::zookeeper::primary_integrity;
use crate::zookeeper::read_session_order::ReadSessionOrder;
use crate::zookeeper::replicas_equal::ReplicasEqual;
use crate::zookeeper::session_safety;
use crate::zookeeper::total_order;
use crate::zookeeper::version_agreement;

/// State of the ZooKeeper invariants.
#[derive(Clone, Debug)]
pub(super) struct ZooKeeperInvariants {
    leadership: Leadership,
    integrity: Integrity,
    replicas_equal: ReplicasEqual,
    read_session_order: ReadSessionOrder,
    deliveries: ZkDeliveries,
    disks: Vec<ZkDisk>,
    /// Whether any server has ever lost its disk.
    has_lost_disk: bool,
    /// The servers that run as a second ensemble next to a working majority, each with the fault that split it off. The
    /// history and the store view follow the majority.
    seceded: Vec<(FaultId, ProcessId)>,
    nodes: ZkNodes,
    /// Scratch buffer, reused to avoid allocations.
    mismatches: Vec<Mismatch>,
}

impl ZooKeeperInvariants {
    pub(super) fn new(servers: usize) -> Self {
        Self {
            leadership: Leadership::default(),
            integrity: Integrity::default(),
            replicas_equal: ReplicasEqual::default(),
            read_session_order: ReadSessionOrder::default(),
            deliveries: ZkDeliveries::new(servers),
            disks: vec![ZkDisk::default(); servers],
            has_lost_disk: false,
            seceded: Vec::new(),
            nodes: ZkNodes::default(),
            mismatches: Vec::new(),
        }
    }
}

impl InvariantChecker {
    /// Handles an operator's restart of `servers` as an ensemble of their own. Unless a majority still runs without
    /// them, they are the only ensemble.
    pub(super) fn on_split_off(&mut self, fault: FaultId, servers: &[ProcessId]) {
        let all = &self.seen.roster.servers;
        let stays = |server: ProcessId| {
            !servers.contains(&server) && self.seen.processes.is_up(server) && !self.has_seceded(server)
        };
        if all.iter().filter(|(_, server)| stays(*server)).count() * 2 > all.len() {
            self.zookeeper.seceded.extend(servers.iter().map(|server| (fault, *server)));
        }
    }

    /// Lets the servers that a fault has split off count as members of the whole ensemble again.
    pub(super) fn on_rejoined(&mut self, fault: FaultId) {
        self.zookeeper.seceded.retain(|(by, _)| *by != fault);
    }

    pub(super) fn has_seceded(&self, server: ProcessId) -> bool {
        self.zookeeper.seceded.iter().any(|(_, seceded)| *seceded == server)
    }

    /// Handles an observation of a server in a second ensemble. Only its leader is checked, against the majority's
    /// history.
    pub(super) fn on_second_ensemble(&mut self, observed: &Observed) {
        let (at, process) = (observed.at, observed.process);
        if let Some(server) = self.seen.roster.server(process) {
            self.on_zk_disk(observed, server);
        }
        let Observation::ZkRole { role: ZkRole::Leading, epoch, last_zxid } = observed.what else { return };

        // Servers with empty disks use the majority's zxids again, so their logs disagree with it even after they
        // rejoin. The majority has lost nothing that Kafka depends on.
        if last_zxid == Zxid::default() && self.zookeeper.has_lost_disk {
            self.check_log.on_forgotten(LostTransactions::Others);
        }
        leader_completeness::on_established(epoch, last_zxid, self.seen.views(at, process), &mut self.check_log);
    }

    /// Handles a server's processing of a transaction, or a reply to a client.
    pub(super) fn on_ensemble(&mut self, observed: &Observed) {
        let (at, process) = (observed.at, observed.process);
        match observed.what {
            Observation::ZkPropose { zxid, content } => self.zookeeper.integrity.on_propose(zxid, content),
            Observation::ZkReply { session, zxid } => {
                let views = self.seen.views(at, process);
                self.zookeeper.read_session_order.check(session, zxid, views, &mut self.check_log);
            }
            Observation::ZkSessionExpiring { session, timeout, silent } => {
                self.seen.store.on_expiring(session);
                session_safety::on_expiring(
                    session,
                    timeout,
                    silent,
                    self.seen.views(at, process),
                    &mut self.check_log,
                );
            }
            Observation::ZkElection { vote, applied, logged } => {
                honest_zxid::check(vote, applied, logged, self.seen.views(at, process), &mut self.check_log);
            }
            Observation::ZkIllegalMessage { ref what } => {
                legal_message::on_illegal(what, self.seen.views(at, process), &mut self.check_log);
            }
            _ => {
                if let Some(server) = self.seen.roster.server(process) {
                    self.on_zk_disk(observed, server);
                }
            }
        }
    }

    fn on_zk_disk(&mut self, observed: &Observed, server: usize) {
        let (at, process) = (observed.at, observed.process);
        match observed.what {
            Observation::ZkLog { zxid, .. } => self.zookeeper.disks[server].on_log(zxid),
            Observation::ZkAck { history, .. } => self.zookeeper.disks[server].on_ack(history),
            Observation::ZkEpochEntered { epoch, history } => {
                let knows_all = self.seen.history.committed_before(epoch).is_none_or(|committed| committed <= history);
                self.zookeeper.disks[server].on_epoch(epoch, history);
                self.zookeeper.disks[server].forgot &= !knows_all;
            }
            Observation::ZkTruncate { epoch, from, zxid } => {
                let views = self.seen.views(at, process);
                let delivered = views.history.delivered_by(server);
                let permit = self.zookeeper.disks.iter().any(|disk| disk.forgot).then_some(Permit::ForgetfulQuorum);
                committed_monotonic::on_truncate((from, zxid), epoch, delivered, permit, views, &mut self.check_log);
                self.zookeeper.disks[server].on_truncate(zxid);
            }
            Observation::ZkLoaded { zxid, durable } => {
                self.on_zk_crash(server, zxid, at, process);
                self.zookeeper.disks[server].on_loaded(zxid, durable);
            }
            _ => {}
        }
    }

    /// Handles a server going down.
    pub(super) fn on_zk_down(&mut self, server: usize, cause: &DownCause, at: Instant, process: ProcessId) {
        if *cause == DownCause::DiskLost {
            self.zookeeper.disks[server].on_lost();
            self.zookeeper.has_lost_disk = true;
        }
        if *cause == DownCause::HostCrash {
            let durable = self.zookeeper.disks[server].durable;
            self.on_zk_crash(server, durable, at, process);
            self.zookeeper.disks[server].cap_acknowledged(durable);
        }
    }

    fn on_zk_crash(&mut self, server: usize, left: Zxid, at: Instant, process: ProcessId) {
        let views = self.seen.views(at, process);
        let disk = &self.zookeeper.disks[server];
        ack_durable::check(disk, left, views, &mut self.check_log);
        epoch_after_history::check(disk, left, views, &mut self.check_log);
    }

    /// Handles a server becoming leader in `epoch` with a log that ends at `last`. If its quorum included a server that
    /// had lost acknowledged data, the transactions committed after `last` are lost. The guarantees that depend on them
    /// no longer apply.
    pub(super) fn on_zk_leader_elected(
        &mut self,
        role: ZkRole,
        epoch: u32,
        last: Zxid,
        at: Instant,
        process: ProcessId,
    ) {
        // Epochs start again on empty disks, and a standalone server has only one.
        let is_erased = role == ZkRole::Leading
            && last == Zxid::default()
            && self.zookeeper.has_lost_disk
            && self.seen.history.committed_before(u32::MAX) > Some(last);
        let missed = role == ZkRole::Leading
            && self.seen.history.committed_before(epoch).is_some_and(|committed| last < committed);
        let again = role == ZkRole::Synchronizing && self.zookeeper.leadership.led_by_another(epoch, process);
        let has_forgotten = (missed || again) && self.zookeeper.disks.iter().any(|disk| disk.forgot);
        if !is_erased && !has_forgotten {
            return;
        }
        // Two leaders of one epoch assign the same zxids to different transactions, so treat every transaction as lost.
        // While the metadata log is authoritative, the store view does not know which transactions matter.
        let is_mirror = self.migration.as_ref().is_some_and(|it| it.is_dual());
        let is_lost = |is_newer: bool| again || is_newer || is_mirror;
        let kafkas = is_lost(self.seen.store.is_newer_than(last.0));
        self.check_log.on_forgotten(if kafkas { LostTransactions::Kafkas } else { LostTransactions::Others });
        if is_erased {
            self.one_controller.on_metadata_erased(at);
            let permit = Some(Permit::ForgetfulQuorum);
            self.check_log.record_violation(Invariant::LeaderCompleteness, permit, at, process, Default::default);
        }
        for partition in 0..self.seen.roster.config.partitions.len() {
            if is_lost(self.seen.store.depends_on(partition, last.0)) {
                self.seen.preconditions.on_forgotten(partition);
            }
        }
    }

    /// Handles a server's role change. The history must already be updated.
    pub(super) fn on_zk_leading(&mut self, server: usize, role: ZkRole, epoch: u32, at: Instant, process: ProcessId) {
        let views = self.seen.views(at, process);
        if matches!(role, ZkRole::Synchronizing | ZkRole::Leading) {
            self.zookeeper.leadership.on_leading(epoch, views, &mut self.check_log);
        }
        if role == ZkRole::Leading {
            primary_integrity::check(epoch, self.zookeeper.deliveries.last(server), views, &mut self.check_log);
        }
        if matches!(role, ZkRole::Leading | ZkRole::Following) {
            legal_message::on_serving(&mut self.check_log);
        }
    }

    pub(super) fn on_zk_reset(&mut self, server: usize, zxid: Zxid) {
        self.zookeeper.deliveries.on_reset(server, zxid);
    }

    /// Handles the delivery of a transaction, before it is added to the history.
    pub(super) fn on_delivery(
        &mut self,
        server: usize,
        zxid: Zxid,
        tree: Option<u64>,
        at: Instant,
        process: ProcessId,
    ) {
        let views = self.seen.views(at, process);
        let delivery = self.zookeeper.deliveries.on_apply(server, zxid, &self.seen.history);
        local_primary_order::check(&delivery, views, &mut self.check_log);
        global_primary_order::check(&delivery, views, &mut self.check_log);
        total_order::check(&delivery, views, &mut self.check_log);
        let delivered_only_by_another = self.zookeeper.deliveries.delivered_only_by_another(server);
        agreement::check(&delivery, delivered_only_by_another, views, &mut self.check_log);
        if let Some(tree) = tree {
            self.zookeeper.replicas_equal.check(zxid, tree, views, &mut self.check_log);
        }
    }

    /// Handles a delivered transaction that does not match a committed one, at least not yet.
    pub(super) fn on_unmatched_txn(&mut self, txn: &Txn, at: Instant, process: ProcessId) {
        let views = self.seen.views(at, process);
        self.zookeeper.integrity.check(txn, views, &mut self.check_log);
        if self.seen.history.is_stray(txn.zxid) {
            let mut mismatches = std::mem::take(&mut self.zookeeper.mismatches);
            self.zookeeper.nodes.compare(&txn.body, &mut mismatches);
            version_agreement::check(txn.zxid, 1, &mismatches, views, &mut self.check_log);
            mismatches.clear();
            self.zookeeper.mismatches = mismatches;
        }
    }

    /// Handles the next committed transaction. `ended` is true if its session had already ended.
    pub(super) fn on_committed(&mut self, txn: &Txn, ended: bool, at: Instant, process: ProcessId) {
        let views = self.seen.views(at, process);
        if ended {
            session_safety::on_ended(txn, views, &mut self.check_log);
        }
        if matches!(txn.body, TxnBody::Error { .. } | TxnBody::CreateSession { .. }) {
            return;
        }
        let mut mismatches = std::mem::take(&mut self.zookeeper.mismatches);
        let writes = self.zookeeper.nodes.apply(txn, &mut mismatches);
        cas::check(txn.zxid, writes, &mismatches, views, &mut self.check_log);
        version_agreement::check(txn.zxid, writes, &mismatches, views, &mut self.check_log);
        mismatches.clear();
        self.zookeeper.mismatches = mismatches;
    }
}
