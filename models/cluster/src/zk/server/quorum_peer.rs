//! `QuorumPeer`: role transitions through LOOKING, and the handling of election messages in each role.

use std::collections::VecDeque;

use faultline_types::defect::Defect;
use faultline_types::id::Sid;
use faultline_types::observation::{Observation, ZkRole};
use faultline_types::process::DiskError;
use faultline_types::random::Random;
use faultline_types::time::Span;

use super::election::{Election, FINALIZE_WAIT, Notification, PeerState, Step, Vote};
use super::log::Position;
use super::storage::DiskOp;
use super::{DISK_FAILED, EPOCH_FILE_BYTES, Looking, Role, Server, ZkServerTimer};
use crate::messages::{Ctx, Timer, ZK_QUORUM_PORT};

/// Time after a disk error at which a server tries to rejoin. Without a pause, a long fault would be slow to simulate.
const DISK_RETRY: Span = Span::from_ms(500);

impl Server {
    /// Leaves the current role and goes LOOKING: closes client and peer connections, stops the threads, then flushes
    /// the log.
    pub(super) fn start_looking(&mut self, ctx: &mut Ctx<'_>) {
        self.leave_role(ctx);
        self.after_steps(ctx, SHUT_DOWN_STEPS, ZkServerTimer::ShutDown(self.generation));
    }

    fn leave_role(&mut self, ctx: &mut Ctx<'_>) {
        self.generation += 1;
        self.sync_thread_survives = false;
        match std::mem::replace(&mut self.role, Role::Joining) {
            Role::Following(learner) => {
                self.leaving = PeerState::Following;
                if let Some(conn) = learner.conn {
                    ctx.close(conn);
                }
                if learner.needs_reload {
                    // ZOOKEEPER-3642: a snapshot that never reached the disk must not survive in memory.
                    self.tree = self.storage.load();
                    self.refill_committed_log();
                }
                self.sync_thread_survives = self.spec.defects.has(Defect::SyncThreadSurvivesShutdown);
            }
            Role::Leading(leader) => {
                self.leaving = PeerState::Leading;
                ctx.unlisten(ZK_QUORUM_PORT);
                self.learners_to_close = leader.handlers.into_keys().collect();
            }
            Role::Joining | Role::Looking(_) => {}
        }
        self.close_all_clients(ctx);
    }

    /// Handles a failed write or fsync of the log or of an epoch. A member of an ensemble gives up its role and stays
    /// alive (`ZooKeeperServerListenerImpl`). The real one then tries to rejoin without a pause.
    pub(super) fn on_disk_error(&mut self, ctx: &mut Ctx<'_>) {
        if self.alone() {
            return ctx.exit(DISK_FAILED);
        }
        self.storage.discard_queue();
        self.leave_role(ctx);
        self.close_learners(ctx);
        // The tree may have transactions that the log now lacks.
        self.tree = self.storage.load();
        self.refill_committed_log();
        ctx.set_timer(DISK_RETRY, Timer::ZkServer(ZkServerTimer::ShutDown(self.generation)));
    }

    fn close_learners(&mut self, ctx: &mut Ctx<'_>) {
        for conn in std::mem::take(&mut self.learners_to_close) {
            ctx.close(conn);
        }
    }

    /// Continues the shutdown after the role's threads have ended. A leader closes its learners' sockets only at this
    /// point (`Leader.shutdown`), so the learners go LOOKING later than the leader.
    pub(super) fn shut_down(&mut self, ctx: &mut Ctx<'_>) {
        self.close_learners(ctx);
        if std::mem::take(&mut self.sync_thread_survives) {
            // ZOOKEEPER-4712: queued proposals are logged later, without being applied to the tree.
            self.fast_forward();
            return self.begin_election(ctx);
        }
        if self.storage.drain(ctx).is_err() {
            return self.on_disk_error(ctx);
        }
        // With ZOOKEEPER-2845, the tree is kept as it is, so it lacks the transactions that were logged but never
        // committed.
        if !self.spec.defects.has(Defect::RetainedDatabase) {
            self.fast_forward();
        }
        self.join(ctx);
    }

    /// Waits until the whole log is on disk. The server's vote carries its last zxid, so it must not lose any
    /// transaction up to that zxid.
    pub(super) fn join(&mut self, ctx: &mut Ctx<'_>) {
        if self.adopt_epoch(ctx).is_err() {
            return self.on_disk_error(ctx);
        }
        if self.storage.has_unsynced() && self.spec.config.force_sync.0 {
            self.storage.fsync(ctx, DiskOp::Join, self.generation);
        } else {
            self.joined(ctx);
        }
    }

    /// Returns whether startup fails. A crash after writing the log but before writing `currentEpoch` leaves
    /// transactions that are newer than `currentEpoch`, which makes `loadDataBase` fail on every start (ZOOKEEPER-1653,
    /// ZOOKEEPER-2354).
    pub(super) fn refuses_to_start(&self) -> bool {
        self.spec.defects.has(Defect::EpochFileMismatchRefusesStart)
            && self.storage.last_zxid().epoch() > self.storage.current_epoch
    }

    /// Advances `currentEpoch` to the epoch of the last logged transaction. This is Faultline's fix for the bug
    /// described at [`Self::refuses_to_start`]. It is safe because the server has accepted that epoch, and logs a new
    /// epoch's transactions only after the whole history that the epoch's leader started with.
    pub(super) fn adopt_epoch(&mut self, ctx: &mut Ctx<'_>) -> Result<(), DiskError> {
        let logged = self.storage.last_zxid().epoch();
        if self.spec.defects.has(Defect::EpochFileMismatchRefusesStart) {
            return Ok(());
        }
        if logged > self.storage.current_epoch && logged <= self.storage.accepted_epoch {
            ctx.write(EPOCH_FILE_BYTES)?;
            self.storage.current_epoch = logged;
        }
        Ok(())
    }

    pub(super) fn joined(&mut self, ctx: &mut Ctx<'_>) {
        if self.alone() { self.serve_alone(ctx) } else { self.begin_election(ctx) }
    }

    /// `fastForwardDataBase`: applies everything that was logged to the tree, committed or not.
    pub(super) fn fast_forward(&mut self) {
        let mut ignored = Vec::new();
        for at in self.storage.log().count_through(self.tree.applied().zxid)..self.storage.log().len() {
            let proposal = self.storage.log().get(at).clone();
            // The results are unused, because the clients are gone.
            let _ = self.tree.apply(&proposal, &mut ignored);
            ignored.clear();
            self.add_committed_proposal(proposal);
        }
    }

    /// `lookForLeader`.
    pub(super) fn begin_election(&mut self, ctx: &mut Ctx<'_>) {
        self.round += 1;
        let epoch = self.storage.current_epoch;
        let initial = Vote { peer_epoch: epoch, zxid: self.tree.last_processed(), leader: self.spec.sid };
        let interval = Span::from_ms(self.spec.config.min_notification_interval.into());
        let election = Election::new(initial, self.spec.ensemble.len(), interval);
        self.role = Role::Looking(Looking { election, timer: None, queue: VecDeque::new() });
        self.poll(ctx, interval);
        let last_zxid = self.storage.last_zxid();
        ctx.observe(Observation::ZkRole { role: ZkRole::Looking, epoch, last_zxid });
        let applied = self.tree.applied().zxid;
        ctx.observe(Observation::ZkElection { vote: initial.zxid, applied, logged: last_zxid });
        self.send_notifications(ctx);
    }

    pub(super) fn send_notifications(&mut self, ctx: &mut Ctx<'_>) {
        let notification = self.current_notification();
        let ensemble = self.spec.ensemble.clone();
        for &sid in ensemble.keys() {
            self.notify(ctx, sid, notification);
        }
    }

    /// `WorkerSender`. A notification to oneself goes through the receiving thread like any other
    /// (`QuorumCnxManager.toSend`), so a server's own vote counts only after that thread has run.
    pub(super) fn notify(&mut self, ctx: &mut Ctx<'_>, to: Sid, notification: Notification) {
        if to == self.spec.sid {
            return self.schedule_notification(ctx, to, notification, 1);
        }
        let mut cnx = std::mem::take(&mut self.cnx);
        cnx.send(ctx, self.members(), to, notification);
        self.cnx = cnx;
    }

    pub(super) fn current_notification(&self) -> Notification {
        match &self.role {
            Role::Looking(looking) => {
                Notification { state: PeerState::Looking, vote: looking.election.proposal(), round: self.round }
            }
            // The old role is reported until its shutdown completes (`QuorumPeer.run` sets LOOKING at the end).
            Role::Joining => Notification { state: self.leaving, vote: self.vote, round: self.vote_round },
            Role::Following(_) => Notification { state: PeerState::Following, vote: self.vote, round: self.vote_round },
            Role::Leading(_) => Notification { state: PeerState::Leading, vote: self.vote, round: self.vote_round },
        }
    }

    /// Delivers a notification to the election thread after `waits` times the mean scheduling delay.
    ///
    /// The delay is constant, because it is the sum of several short thread hand-overs, which varies little.
    /// Measurements agree: in elections within one data centre, four in five real servers resent their notifications at
    /// the same moment as their neighbour, in every interval. Servers stay in step like this only if each one's timer
    /// fires, however late, before the neighbour's notification arrives and restarts that timer.
    pub(super) fn schedule_notification(
        &mut self,
        ctx: &mut Ctx<'_>,
        from: Sid,
        notification: Notification,
        waits: u64,
    ) {
        let delay = Random::mean_wait(self.spec.thread_delay) * waits;
        if delay == Span::ZERO {
            return self.notified(ctx, from, notification);
        }
        let at = ctx.now + delay;
        // A notification to oneself takes half as long, so it can overtake one from a peer.
        let place = self.arriving.partition_point(|(earlier, ..)| *earlier <= at);
        self.arriving.insert(place, (at, from, notification));
        ctx.set_timer(delay, Timer::ZkServer(ZkServerTimer::Notified));
    }

    /// `WorkerReceiver`: passes a notification to the election, or answers it directly.
    pub(super) fn notified(&mut self, ctx: &mut Ctx<'_>, from: Sid, n: Notification) {
        let known = self.spec.ensemble.contains_key(&from);
        let sender_looking = n.state == PeerState::Looking;
        match &self.role {
            _ if !known => self.notify(ctx, from, self.current_notification()),
            Role::Looking(_) => {
                self.queue_for_election(ctx, from, n);
                if sender_looking && n.round < self.round {
                    self.notify(ctx, from, self.current_notification());
                }
            }
            Role::Joining if self.leaving == PeerState::Looking => {}
            Role::Joining | Role::Following(_) | Role::Leading(_) => {
                if sender_looking {
                    self.notify(ctx, from, self.current_notification());
                }
            }
        }
    }

    /// Puts the election thread to sleep until a notification arrives, for at most `max_wait` plus a scheduling delay.
    fn poll(&mut self, ctx: &mut Ctx<'_>, max_wait: Span) {
        let until = max_wait + ctx.random.wait(self.spec.thread_delay);
        if let Role::Looking(looking) = &mut self.role {
            looking.timer = Some(ctx.set_timer(until, Timer::ZkServer(ZkServerTimer::Election)));
        }
    }

    /// `WorkerReceiver`: queues a notification for the election thread, and wakes that thread if it is waiting.
    fn queue_for_election(&mut self, ctx: &mut Ctx<'_>, from: Sid, n: Notification) {
        let Role::Looking(looking) = &mut self.role else { return };
        looking.queue.push_back((from, n));
        if let Some(timer) = looking.timer.take() {
            ctx.cancel(timer);
            self.polled(ctx);
        }
    }

    /// Runs the election thread until its queue is empty.
    fn polled(&mut self, ctx: &mut Ctx<'_>) {
        let mut wait = Span::ZERO;
        while let Role::Looking(looking) = &mut self.role {
            let Some((from, n)) = looking.queue.pop_front() else { return self.poll(ctx, wait) };
            wait = self.elect(ctx, from, n);
        }
    }

    /// Processes a notification and returns the time to wait for the next one.
    fn elect(&mut self, ctx: &mut Ctx<'_>, from: Sid, n: Notification) -> Span {
        let known = self.spec.ensemble.contains_key(&n.vote.leader);
        let Role::Looking(looking) = &mut self.role else { return Span::ZERO };
        let step = if known { looking.election.receive(from, n, &mut self.round) } else { looking.election.ignore() };
        let wait = match step {
            Step::Decided(vote) => {
                self.decided(ctx, vote);
                return Span::ZERO;
            }
            Step::Finalize | Step::BroadcastAndFinalize => FINALIZE_WAIT,
            Step::Wait | Step::Broadcast => looking.election.interval,
        };
        if matches!(step, Step::Broadcast | Step::BroadcastAndFinalize) {
            self.send_notifications(ctx);
        }
        wait
    }

    /// Handles the election timer: no notification arrived within `notTimeout` or `finalizeWait`.
    pub(super) fn election_timer(&mut self, ctx: &mut Ctx<'_>) {
        let longest = Span::from_ms(self.spec.config.max_notification_interval.into());
        let Role::Looking(looking) = &mut self.role else { return };
        if let Some(vote) = looking.election.silence() {
            return self.decided(ctx, vote);
        }
        let interval = (looking.election.interval * 2).min(longest);
        looking.election.interval = interval;
        self.poll(ctx, interval);
        if self.cnx.have_delivered() {
            self.send_notifications(ctx);
        } else {
            let mut cnx = std::mem::take(&mut self.cnx);
            cnx.connect_all(ctx, self.members());
            self.cnx = cnx;
        }
    }

    pub(super) fn decided(&mut self, ctx: &mut Ctx<'_>, vote: Vote) {
        if let Role::Looking(Looking { timer: Some(timer), .. }) = &self.role {
            ctx.cancel(*timer);
        }
        self.vote = vote;
        self.vote_round = self.round;
        if vote.leader == self.spec.sid { self.lead(ctx) } else { self.follow(ctx, vote.leader) }
    }

    /// Starts serving. All transactions in the tree are now known to be committed, so this emits the observations that
    /// were held back for them.
    pub(super) fn now_serving(&mut self, ctx: &mut Ctx<'_>, role: ZkRole, epoch: u32) {
        let history = self.history();
        let from = history.count_through(self.reported.zxid);
        if history.end() == self.tree.applied() && history.position(from) == self.reported {
            if std::mem::take(&mut self.rebuilt) {
                ctx.observe(Observation::ZkReset { zxid: self.reported.zxid, digest: self.reported.digest });
            }
            for at in from..history.len() {
                let proposal = history.get(at);
                if role == ZkRole::Leading {
                    ctx.observe(Observation::ZkCommit { zxid: proposal.zxid(), epoch });
                }
                let digest = history.position(at + 1).digest;
                let tree = (at + 1 == history.len()).then(|| self.tree.digest());
                ctx.observe(Observation::ZkApply { txn: proposal.txn().clone(), digest, tree });
            }
        } else {
            // Memory and log differ only with a known bug enabled.
            let Position { zxid, digest } = self.tree.applied();
            ctx.observe(Observation::ZkReset { zxid, digest });
            self.rebuilt = false;
        }
        self.reported = self.tree.applied();
        ctx.observe(Observation::ZkRole { role, epoch, last_zxid: self.storage.last_zxid() });
    }

    /// Moves `reported`, the position up to which observations were emitted, back to `end` after the history was
    /// truncated.
    pub(super) fn rewind_reported(&mut self, end: Position) {
        self.rebuilt = true;
        if self.reported.zxid > end.zxid {
            self.reported = end;
        }
    }
}

/// Number of thread hand-overs in a role's shutdown: one to the role's own thread, then one each to the request
/// throttler and the commit processor. The role's thread waits for both to exit (`Thread.join`).
const SHUT_DOWN_STEPS: u64 = 3;
