//! `Learner` and `Follower`: connecting to the leader, synchronising and following. Packets are queued wherever the
//! real thread blocks.

use std::collections::VecDeque;

use faultline_types::chunked_map::ChunkedMap;
use faultline_types::defect::Defect;
use faultline_types::id::{Address, ConnId, SessionId, Sid, TimerId, Zxid};
use faultline_types::observation::{Observation, ZkRole};
use faultline_types::process::CloseReason;
use faultline_types::time::{Instant, Span};

use super::log::Proposal;
use super::packet::{QuorumPacket, Request, RequestKind, Snapshot};
use super::storage::DiskOp;
use super::{DISK_FAILED, Role, Server, ZkServerTimer};
use crate::messages::{Ctx, Message, Timer, ZK_QUORUM_PORT};
use crate::zk::config::ZooKeeperConfig;

/// The protocol phase of a learner.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub(super) enum LearnerPhase {
    /// Connects (`connectToLeader`).
    Connecting,
    /// Has sent FOLLOWERINFO and is accepting the epoch (`registerWithLeader`).
    Registering,
    /// Receives the missing transactions, up to NEWLEADER (`syncWithLeader`).
    Synchronizing,
    /// Between NEWLEADER and UPTODATE.
    Finishing,
    /// Serves.
    Serving,
}

/// The disk write that the main thread waits for on NEWLEADER.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash)]
enum Stage {
    /// The received snapshot.
    Snapshot,
    /// The received transactions.
    Log,
}

/// The state of a server in the follower role.
#[derive(Clone, Debug, Hash)]
pub(super) struct Learner {
    leader: Sid,
    pub(super) conn: Option<ConnId>,
    pub(super) phase: LearnerPhase,
    attempts: u32,
    epoch: u32,
    inbox: VecDeque<QuorumPacket>,
    /// The main thread waits for the disk, or has not run yet.
    blocked: bool,
    stage: Stage,
    snapshot: Option<Snapshot>,
    /// `packetsNotCommitted`: received, not yet handed to the log.
    not_logged: VecDeque<Proposal>,
    /// `packetsCommitted`.
    committed: VecDeque<Zxid>,
    /// `pendingTxns`: handed to the log, not yet committed.
    pending: VecDeque<Proposal>,
    /// Proposals that were made durable before NEWLEADER was acknowledged; their own ACKs follow.
    held_acks: Vec<Zxid>,
    pub(super) needs_reload: bool,
    last_read: Instant,
    read_timeout: Span,
    read_timer: Option<TimerId>,
    /// `LearnerSessionTracker`'s table for the next PING.
    pub(super) touched: ChunkedMap<SessionId, Span>,
}

#[cfg(test)]
impl Learner {
    /// Returns whether the main thread has taken over the connection.
    pub(super) fn is_introduced(&self) -> bool {
        self.read_timer.is_some()
    }
}

impl Server {
    /// Starts following after another server won the election (`Follower.followLeader`).
    pub(super) fn follow(&mut self, ctx: &mut Ctx<'_>, leader: Sid) {
        self.generation += 1;
        let config = &self.spec.config;
        let limit = match config.connect_to_learner_master_limit {
            0 => config.init_limit_span(),
            ticks => config.tick() * u64::from(ticks),
        };
        let learner = Learner {
            leader,
            conn: None,
            phase: LearnerPhase::Connecting,
            attempts: 0,
            epoch: 0,
            inbox: VecDeque::new(),
            blocked: false,
            stage: Stage::Snapshot,
            snapshot: None,
            not_logged: VecDeque::new(),
            committed: VecDeque::new(),
            pending: VecDeque::new(),
            held_acks: Vec::new(),
            needs_reload: false,
            last_read: ctx.now,
            read_timeout: ZooKeeperConfig::read_timeout(config.init_limit_span(), ctx.random),
            read_timer: None,
            touched: ChunkedMap::new(),
        };
        self.role = Role::Following(Box::new(learner));
        ctx.set_timer(limit, Timer::ZkServer(ZkServerTimer::ConnectLimit(self.generation)));
        // `LeaderConnector` is a thread of its own.
        self.after_steps(ctx, 1, ZkServerTimer::ConnectAgain(self.generation));
    }

    /// Handles the overall timeout of `connectToLeader`.
    pub(super) fn connect_limit(&mut self, ctx: &mut Ctx<'_>) {
        if let Role::Following(learner) = &self.role
            && learner.phase == LearnerPhase::Connecting
        {
            self.start_looking(ctx);
        }
    }

    pub(super) fn dial_leader(&mut self, ctx: &mut Ctx<'_>) {
        let Role::Following(learner) = &mut self.role else { return };
        let Some(&process) = self.spec.ensemble.get(&learner.leader) else { return };
        learner.attempts += 1;
        learner.conn = Some(ctx.connect(Address { process, port: ZK_QUORUM_PORT }));
    }

    /// Handles the established connection to the leader: the connector thread wakes the main thread.
    pub(super) fn leader_opened(&mut self, ctx: &mut Ctx<'_>) {
        let Role::Following(learner) = &mut self.role else { return };
        learner.phase = LearnerPhase::Registering;
        self.after_steps(ctx, 1, ZkServerTimer::Connected(self.generation));
    }

    /// First half of `registerWithLeader`: sends FOLLOWERINFO and starts reading from the leader.
    pub(super) fn send_follower_info(&mut self, ctx: &mut Ctx<'_>) {
        let sid = self.spec.sid;
        let accepted_epoch = self.storage.accepted_epoch;
        let generation = self.generation;
        let Role::Following(learner) = &mut self.role else { return };
        learner.last_read = ctx.now;
        learner.read_timer =
            Some(ctx.set_timer(learner.read_timeout, Timer::ZkServer(ZkServerTimer::LearnerRead(generation))));
        self.send_to_leader(ctx, QuorumPacket::FollowerInfo { sid, accepted_epoch });
    }

    /// Retries a refused connection. The loss of an established one ends the follower role.
    pub(super) fn leader_closed(&mut self, ctx: &mut Ctx<'_>, reason: CloseReason) {
        let delay = Span::from_ms(self.spec.config.leader_connect_delay_during_retry_ms.into());
        let Role::Following(learner) = &mut self.role else { return };
        learner.conn = None;
        let again = learner.phase == LearnerPhase::Connecting && learner.attempts < CONNECT_ATTEMPTS;
        if again && reason != CloseReason::Eof {
            ctx.set_timer(delay, Timer::ZkServer(ZkServerTimer::ConnectAgain(self.generation)));
        } else {
            self.after_steps(ctx, READ_FAILED_STEPS, ZkServerTimer::ReadFailed(self.generation));
        }
    }

    /// Fails the read if nothing arrived for the whole read timeout, or sets the timer again.
    pub(super) fn learner_read_timer(&mut self, ctx: &mut Ctx<'_>) {
        let generation = self.generation;
        let Role::Following(learner) = &mut self.role else { return };
        let silent = if learner.blocked { Span::ZERO } else { ctx.now.since(learner.last_read) };
        if silent >= learner.read_timeout {
            return self.after_steps(ctx, READ_FAILED_STEPS, ZkServerTimer::ReadFailed(generation));
        }
        let rest = learner.read_timeout - silent;
        learner.read_timer = Some(ctx.set_timer(rest, Timer::ZkServer(ZkServerTimer::LearnerRead(generation))));
    }

    pub(super) fn learner_packet(&mut self, ctx: &mut Ctx<'_>, packet: QuorumPacket) {
        let Role::Following(learner) = &mut self.role else { return };
        learner.inbox.push_back(packet);
        if learner.phase == LearnerPhase::Serving {
            self.learner_read(ctx);
        } else if !learner.blocked {
            // Until the learner serves, each packet has to wake the thread.
            learner.blocked = true;
            self.after_steps(ctx, 1, ZkServerTimer::LearnerWakes(self.generation));
        }
    }

    fn learner_read(&mut self, ctx: &mut Ctx<'_>) {
        while let Role::Following(learner) = &mut self.role
            && !learner.blocked
            && let Some(packet) = learner.inbox.pop_front()
        {
            learner.last_read = ctx.now;
            match learner.phase {
                LearnerPhase::Connecting => {}
                LearnerPhase::Registering => self.register(ctx, packet),
                LearnerPhase::Synchronizing | LearnerPhase::Finishing => self.collect(ctx, packet),
                LearnerPhase::Serving => self.follow_packet(ctx, packet),
            }
        }
    }

    /// `registerWithLeader`, second half.
    fn register(&mut self, ctx: &mut Ctx<'_>, packet: QuorumPacket) {
        let accepted = self.storage.accepted_epoch;
        let Role::Following(learner) = &mut self.role else { return };
        let QuorumPacket::LeaderInfo { epoch } = packet else {
            let what = format!("{} instead of LEADERINFO", packet.name());
            ctx.observe(Observation::ZkIllegalMessage { what: what.into() });
            return self.start_looking(ctx);
        };
        learner.epoch = epoch;
        match epoch.cmp(&accepted) {
            std::cmp::Ordering::Less => self.start_looking(ctx),
            std::cmp::Ordering::Equal => self.ack_epoch_to_leader(ctx, None),
            std::cmp::Ordering::Greater => {
                learner.blocked = true;
                self.write_epoch(ctx, DiskOp::AcceptedEpoch(epoch));
            }
        }
    }

    /// `acceptedEpoch` is on disk.
    pub(super) fn epoch_promised(&mut self, ctx: &mut Ctx<'_>) {
        self.ack_epoch_to_leader(ctx, Some(self.storage.current_epoch));
        self.unblock(ctx);
    }

    fn ack_epoch_to_leader(&mut self, ctx: &mut Ctx<'_>, current_epoch: Option<u32>) {
        let last_zxid = self.tree.last_processed();
        let Role::Following(learner) = &mut self.role else { return };
        learner.phase = LearnerPhase::Synchronizing;
        self.send_to_leader(ctx, QuorumPacket::AckEpoch { last_zxid, current_epoch });
    }

    pub(super) fn send_to_leader(&mut self, ctx: &mut Ctx<'_>, packet: QuorumPacket) {
        if let Role::Following(learner) = &self.role
            && let Some(conn) = learner.conn
        {
            ctx.send(conn, Message::Quorum(packet));
        }
    }

    pub(super) fn unblock(&mut self, ctx: &mut Ctx<'_>) {
        let Role::Following(learner) = &mut self.role else { return };
        learner.blocked = false;
        learner.last_read = ctx.now;
        self.learner_read(ctx);
    }

    /// `syncWithLeader`. Unlike in ZooKeeper, transactions after a SNAP or TRUNC go through the log as they do after a
    /// DIFF. The outcome is the same, and nothing depends on an unsynced snapshot.
    fn collect(&mut self, ctx: &mut Ctx<'_>, packet: QuorumPacket) {
        let breaks = self.spec.defects.has(Defect::CommitBeforeUpToDate);
        let Role::Following(learner) = &mut self.role else { return };
        match packet {
            // ZOOKEEPER-2355: the header's zxid counts as processed before the transactions have arrived.
            QuorumPacket::Diff { zxid } if self.spec.defects.has(Defect::LastZxidFromDiffHeader) => {
                self.tree.set_last_processed(zxid);
            }
            QuorumPacket::Diff { .. } | QuorumPacket::Ping { .. } => {}
            QuorumPacket::Trunc { zxid } => {
                let epoch = learner.epoch;
                self.truncate(ctx, epoch, zxid);
            }
            QuorumPacket::Snap(snapshot) => {
                learner.needs_reload = true;
                self.tree = snapshot.tree().clone();
                self.committed_log = std::sync::Arc::default();
                learner.snapshot = Some(snapshot);
            }
            QuorumPacket::Proposal(proposal) => learner.not_logged.push_back(proposal),
            // ZOOKEEPER-4394: `packetsNotCommitted` was emptied at NEWLEADER, but its first element is read.
            QuorumPacket::Commit { .. }
                if breaks && learner.phase == LearnerPhase::Finishing && learner.not_logged.is_empty() =>
            {
                self.start_looking(ctx);
            }
            QuorumPacket::Commit { zxid } => learner.committed.push_back(zxid),
            QuorumPacket::NewLeader { .. } => self.new_leader_received(ctx),
            QuorumPacket::UpToDate => self.now_up_to_date(ctx),
            packet => {
                let what = format!("{} while {:?}", packet.name(), learner.phase);
                ctx.observe(Observation::ZkIllegalMessage { what: what.into() });
                self.start_looking(ctx);
            }
        }
    }

    /// Handles TRUNC. The leader may meanwhile commit the truncated transactions; it resends all outstanding proposals
    /// (`Leader.startForwarding`).
    fn truncate(&mut self, ctx: &mut Ctx<'_>, epoch: u32, zxid: Zxid) {
        let from = self.storage.last_zxid();
        let len = self.storage.log().count_through(zxid);
        self.storage.truncate(ctx, len);
        self.tree = self.storage.load();
        self.refill_committed_log();
        self.rewind_reported(self.storage.log().end());
        ctx.observe(Observation::ZkTruncate { epoch, from, zxid: self.storage.last_zxid() });
    }

    /// Handles NEWLEADER: persists the received transactions, then the epoch, and then acknowledges (3.8.5 and later).
    /// With ZOOKEEPER-4643, the epoch is persisted first, and the transactions only after the acknowledgement.
    fn new_leader_received(&mut self, ctx: &mut Ctx<'_>) {
        let Role::Following(learner) = &mut self.role else { return };
        learner.blocked = true;
        learner.stage = Stage::Snapshot;
        let Some(snapshot) = &learner.snapshot else { return self.log_synchronised(ctx) };
        if ctx.write(snapshot.tree().bytes()).is_err() {
            return ctx.exit(DISK_FAILED);
        }
        self.storage.fsync(ctx, DiskOp::Synchronised, self.generation);
    }

    /// Continues NEWLEADER handling after a disk write completes.
    pub(super) fn synchronised(&mut self, ctx: &mut Ctx<'_>) {
        let Role::Following(learner) = &mut self.role else { return };
        match learner.stage {
            Stage::Snapshot => {
                learner.needs_reload = false;
                let epoch = learner.epoch;
                if let Some(snapshot) = learner.snapshot.take() {
                    self.install(ctx, epoch, &snapshot);
                }
                self.log_synchronised(ctx);
            }
            Stage::Log => self.write_current_epoch(ctx),
        }
    }

    fn install(&mut self, ctx: &mut Ctx<'_>, epoch: u32, snapshot: &Snapshot) {
        let common = self.storage.log().common_prefix(snapshot.log());
        let shared = snapshot.log().position(common);
        self.rewind_reported(shared);
        if common < self.storage.log().len() {
            ctx.observe(Observation::ZkTruncate { epoch, from: self.storage.last_zxid(), zxid: shared.zxid });
        }
        let end = self.storage.replace(snapshot.log().clone(), snapshot.tree());
        ctx.observe(Observation::ZkLog { zxid: end.zxid, digest: end.digest });
    }

    fn log_synchronised(&mut self, ctx: &mut Ctx<'_>) {
        if self.spec.defects.has(Defect::NewLeaderAckBeforeSync) {
            return self.write_current_epoch(ctx);
        }
        let Role::Following(learner) = &mut self.role else { return };
        learner.stage = Stage::Log;
        let batch = std::mem::take(&mut learner.not_logged);
        if batch.is_empty() {
            return self.write_current_epoch(ctx);
        }
        learner.held_acks = batch.iter().map(Proposal::zxid).filter(|zxid| !learner.committed.contains(zxid)).collect();
        learner.pending.extend(batch.iter().cloned());
        for proposal in batch {
            if self.storage.append(ctx, proposal).is_err() {
                return self.on_disk_error(ctx);
            }
        }
        self.storage.fsync(ctx, DiskOp::Synchronised, self.generation);
    }

    fn write_current_epoch(&mut self, ctx: &mut Ctx<'_>) {
        let Role::Following(learner) = &mut self.role else { return };
        let op = DiskOp::CurrentEpoch(learner.epoch);
        self.write_epoch(ctx, op);
    }

    /// Acknowledges NEWLEADER on the main thread once `currentEpoch` is on disk. The sync thread starts concurrently if
    /// it has work.
    pub(super) fn epoch_entered(&mut self, ctx: &mut Ctx<'_>) {
        let races = self.spec.defects.has(Defect::AckOvertakesNewLeader);
        let generation = self.generation;
        let history = self.committed_history();
        let Role::Following(learner) = &mut self.role else { return };
        ctx.observe(Observation::ZkEpochEntered { epoch: learner.epoch, history });
        let batch = std::mem::take(&mut learner.not_logged);
        learner.pending.extend(batch.iter().cloned());
        for proposal in batch {
            self.storage.enqueue(proposal, generation);
        }
        if !races {
            self.ack_new_leader_to_leader(ctx);
            return self.pump_storage(ctx);
        }
        // ZOOKEEPER-4685: two threads race for a CPU core. The main thread has woken the sync thread and only has to
        // send the ACK of NEWLEADER. The sync thread logs the proposals and sends their ACKs itself. If both threads
        // are scheduled at the same time, the main thread wins.
        self.storage.hold();
        self.after_waits(ctx, 1, ZkServerTimer::MainThread(generation));
        self.after_waits(ctx, 1, ZkServerTimer::SyncThread);
    }

    /// Runs the sync thread concurrently with the main thread that started it.
    pub(super) fn sync_thread(&mut self, ctx: &mut Ctx<'_>) {
        // The sync thread's ACKs race with the ACK of NEWLEADER even if ZOOKEEPER-4643 is fixed and the log was written
        // earlier.
        if let Role::Following(learner) = &mut self.role {
            for zxid in std::mem::take(&mut learner.held_acks) {
                self.send_to_leader(ctx, QuorumPacket::Ack { zxid });
            }
        }
        self.storage.release();
        self.run_sync_thread(ctx);
    }

    /// Resumes the main thread after the hand-over to the sync thread.
    pub(super) fn main_thread(&mut self, ctx: &mut Ctx<'_>) {
        self.ack_new_leader_to_leader(ctx);
    }

    fn ack_new_leader_to_leader(&mut self, ctx: &mut Ctx<'_>) {
        let read_timeout = ZooKeeperConfig::read_timeout(self.spec.config.sync_limit_span(), ctx.random);
        let generation = self.generation;
        let Role::Following(learner) = &mut self.role else { return };
        learner.phase = LearnerPhase::Finishing;
        learner.read_timeout = read_timeout;
        if let Some(timer) = learner.read_timer.take() {
            ctx.cancel(timer);
        }
        learner.read_timer = Some(ctx.set_timer(read_timeout, Timer::ZkServer(ZkServerTimer::LearnerRead(generation))));
        let zxid = Zxid::new(learner.epoch, 0);
        ctx.observe(Observation::ZkAck { zxid, history: self.committed_history() });
        self.send_to_leader(ctx, QuorumPacket::Ack { zxid });
        self.unblock(ctx);
    }

    /// Returns the last transaction that the leader has reported as committed.
    fn committed_history(&self) -> Zxid {
        let announced = match &self.role {
            Role::Following(learner) => learner.committed.back().copied(),
            Role::Joining | Role::Looking(_) | Role::Leading(_) => None,
        };
        announced.unwrap_or(self.tree.applied().zxid)
    }

    /// Handles UPTODATE: starts serving, logs the proposals received since NEWLEADER, and applies the committed ones.
    fn now_up_to_date(&mut self, ctx: &mut Ctx<'_>) {
        let generation = self.generation;
        let Role::Following(learner) = &mut self.role else { return };
        if learner.phase != LearnerPhase::Finishing {
            ctx.observe(Observation::ZkIllegalMessage { what: "UPTODATE before NEWLEADER".into() });
            return self.start_looking(ctx);
        }
        learner.phase = LearnerPhase::Serving;
        let epoch = learner.epoch;
        let held = std::mem::take(&mut learner.held_acks);
        let batch = std::mem::take(&mut learner.not_logged);
        let committed = std::mem::take(&mut learner.committed);
        learner.pending.extend(batch.iter().cloned());
        self.send_to_leader(ctx, QuorumPacket::Ack { zxid: Zxid::new(epoch, 0) });
        for zxid in held {
            self.send_to_leader(ctx, QuorumPacket::Ack { zxid });
        }
        self.vote.peer_epoch = epoch;
        self.has_followed = true;
        self.now_serving(ctx, ZkRole::Following, epoch);
        for proposal in batch {
            self.storage.enqueue(proposal, generation);
        }
        self.pump_storage(ctx);
        for zxid in committed {
            self.follower_commit(ctx, zxid);
        }
    }

    /// Handles a packet from the leader while serving.
    fn follow_packet(&mut self, ctx: &mut Ctx<'_>, packet: QuorumPacket) {
        let generation = self.generation;
        let Role::Following(learner) = &mut self.role else { return };
        match packet {
            QuorumPacket::Proposal(proposal) => {
                learner.pending.push_back(proposal.clone());
                self.storage.enqueue(proposal, generation);
                self.pump_storage(ctx);
            }
            QuorumPacket::Commit { zxid } => self.follower_commit(ctx, zxid),
            QuorumPacket::Ping { .. } => {
                let touched = std::mem::take(&mut learner.touched).into_iter().collect();
                self.send_to_leader(ctx, QuorumPacket::Touched(touched));
            }
            QuorumPacket::Revalidated { session, valid } => self.revalidated(ctx, session, valid),
            QuorumPacket::Sync { session, xid } => self.synced_for_client(ctx, session, xid),
            _ => {}
        }
    }

    /// `FollowerZooKeeperServer.commit`: a COMMIT of anything but the oldest pending transaction ends the process.
    fn follower_commit(&mut self, ctx: &mut Ctx<'_>, zxid: Zxid) {
        let Role::Following(learner) = &mut self.role else { return };
        match learner.pending.front() {
            None => {}
            Some(first) if first.zxid() != zxid => {
                let what = format!("COMMIT of {zxid} while {} is the next pending one", first.zxid());
                ctx.observe(Observation::ZkIllegalMessage { what: what.into() });
                ctx.exit("committing a zxid that is not the next pending one");
            }
            Some(_) => {
                if let Some(proposal) = learner.pending.pop_front() {
                    self.apply(ctx, &proposal);
                }
            }
        }
    }

    /// Forwards a client's request to the leader.
    pub(super) fn forward(&mut self, ctx: &mut Ctx<'_>, session: SessionId, xid: i32, kind: RequestKind) {
        self.send_to_leader(ctx, QuorumPacket::Request(Request { session, xid, kind }));
    }
}

/// Number of scheduling delays between a failed read and the learner closing its connections. Fitted to real servers,
/// which took 13 ms on average after logging the exception.
const READ_FAILED_STEPS: u64 = 4;
/// Maximum number of attempts in `Learner.connectToLeader`.
const CONNECT_ATTEMPTS: u32 = 5;
