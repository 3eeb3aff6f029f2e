//! Dispatch of replica observations: logs, high watermarks and roles.

use faultline_types::id::TopicPartition;
use faultline_types::observation::{Observation, Observed, ReplicaRole, TruncateReason};
use faultline_types::ranges::Ranges;
use faultline_types::time::Instant;

use crate::checker::InvariantChecker;
use crate::metadata::isr_changes;
use crate::operations::incarnation;
use crate::replicas::candidate_complete;
use crate::replicas::leader_complete;
use crate::replicas::log_match;
use crate::replicas::log_match::Comparison;
use crate::replicas::trunc_below_hw;
use crate::replicas::{
    ack_rule, append_only, consistent_read, epoch_cache, isr_join_rule, isr_logs, no_full_truncation, quorum_superset,
    true_hw_monotonic, zombie_no_commit,
};
use crate::views::epoch_logs::Batch;
use crate::visibility::Visibility;

impl InvariantChecker {
    /// Handles a broker's observation of a replica. Per-record observations are matched first.
    pub(super) fn on_replicas(&mut self, observed: &Observed) {
        let (at, process) = (observed.at, observed.process);
        match &observed.what {
            Observation::Append { partition, .. } => {
                if let Some((broker, partition)) = self.replica(process, *partition) {
                    self.on_append(broker, partition, observed);
                }
            }
            Observation::HighWatermark { partition, value, leader_epoch, role } => {
                if let Some((broker, partition)) = self.replica(process, *partition) {
                    self.on_high_watermark(at, broker, partition, *value, *leader_epoch, *role);
                    self.compact_equal.check(
                        partition,
                        broker,
                        &self.transactions,
                        self.seen.views(at, process),
                        &mut self.check_log,
                    );
                }
            }
            Observation::Acknowledge { partition, base_offset, records, .. } => {
                ack_rule::check(&observed.what, self.seen.views(at, process), &mut self.check_log);
                if let Some((broker, partition)) = self.replica(process, *partition) {
                    self.on_acknowledge(broker, partition, *base_offset, *records);
                }
            }
            Observation::Cleanup { event } => self.on_cleanup(event, at, process),
            Observation::WaitsForWallClock { remaining } => self.on_clock_wait(process, *remaining),
            Observation::ReplicaBacklog { partition, backlog } => self.on_backlog(*partition, *backlog, at, process),
            // A real broker does not show that its log start has moved within a segment, so a consumer reports it.
            Observation::LogStart { partition, log_start } if self.seen.roster.broker(observed.process).is_none() => {
                if let Some(partition) = self.seen.roster.partition(*partition) {
                    self.seen.logs.log_start(partition, *log_start);
                }
            }
            Observation::Truncate { partition, .. }
            | Observation::LogLoaded { partition, .. }
            | Observation::LogStart { partition, .. }
            | Observation::LeaderBegin { partition, .. }
            | Observation::LeaderEnd { partition, .. }
            | Observation::IsrLocal { partition, .. }
            | Observation::IsrJoin { partition, .. }
            | Observation::IsrChange { partition, .. }
            | Observation::IsrChangeEnd { partition, .. }
            | Observation::EndOffsetAnswer { partition, .. } => self.on_role(*partition, observed),
            _ => {}
        }
    }

    pub(super) fn on_append(&mut self, broker: usize, partition: usize, observed: &Observed) {
        let Observation::Append { base_offset, leader_epoch, values, producer, role, .. } = &observed.what else {
            return;
        };
        let base_offset = *base_offset;
        let epoch = *leader_epoch;
        if self.has_several_incarnations(partition) {
            let views = self.seen.views(observed.at, observed.process);
            if *role == ReplicaRole::Follower
                && incarnation::on_replicated(partition, base_offset, epoch, values, views, &mut self.check_log)
            {
                let incarnations = self.seen.roster.incarnations(self.seen.roster.name(partition));
                incarnations.for_each(|index| self.seen.preconditions.on_mixed(index));
            }
            self.adopt_sends(partition, values);
        }
        let views = self.seen.views(observed.at, observed.process);
        let append = append_only::Append { base_offset, values, epoch, role: *role };
        append_only::on_append(partition, broker, append, views, &mut self.check_log);
        epoch_cache::on_append(partition, broker, base_offset, epoch, views, &mut self.check_log);
        if *role == ReplicaRole::Leader {
            let batch = Batch { base_offset, records: values.len() as u32, producer: *producer, at: observed.at };
            self.seen.preconditions.on_appended(partition, base_offset + values.len() as u64);
            self.seen.epoch_logs.append(partition, epoch, batch, values);
        } else if let Some(appended) = self.seen.epoch_logs.appended_at(partition, epoch, base_offset)
            && self.seen.roster.config.sight.contains(Visibility::REPLICAS)
        {
            self.service.on_replicated(appended, observed.at);
        }
        self.seen.logs.append(broker, partition, base_offset, epoch, values);
        if *role == ReplicaRole::Follower {
            self.seen.preconditions.on_fetched(broker, partition);
        }
        self.seen.preconditions.on_log_changed(broker, partition, &self.seen.logs);
    }

    pub(super) fn on_high_watermark(
        &mut self,
        at: Instant,
        broker: usize,
        partition: usize,
        value: u64,
        leader_epoch: i32,
        role: ReplicaRole,
    ) {
        let process = self.seen.roster.brokers[broker].1;
        let views = self.seen.views(at, process);
        if role == ReplicaRole::Leader {
            true_hw_monotonic::on_report(partition, broker, value, leader_epoch, views, &mut self.check_log);
        }
        self.hw_in_log.on_report(partition, broker, value, views, &mut self.check_log);
        self.seen.logs.high_watermark(broker, partition, value);
        if role == ReplicaRole::Follower {
            self.seen.logs.forget_expired_divergence(broker, partition);
        }
        if !self.seen.logs.counts(partition, leader_epoch) {
            return;
        }
        if role == ReplicaRole::Leader {
            let views = self.seen.views(at, process);
            isr_logs::check_leader(partition, broker, views, &mut self.check_log);
            zombie_no_commit::on_report(partition, value, leader_epoch, views, &mut self.check_log);
        }
        let verdict = log_match::check(partition, broker, value, self.seen.views(at, process), &mut self.check_log);
        if role != ReplicaRole::Leader || verdict == Comparison::Violated {
            return;
        }
        if verdict == Comparison::Allowed {
            self.rebase(broker, partition, leader_epoch, at);
        }
        let before = self.seen.logs.committed(partition).true_hw();
        if self.seen.logs.commit(broker, partition, leader_epoch, value) {
            let views = self.seen.views(at, process);
            candidate_complete::check_all(partition, views, &mut self.check_log);
            let range = before..views.logs.committed(partition).true_hw();
            self.transactions.on_commit(partition, before, views, &mut self.check_log);
            for value in self.sequences.on_commit(partition, broker, range, views, &mut self.check_log) {
                if let Some((producer, _)) = self.records[partition].history(value).and_then(|it| it.sender) {
                    self.seen.preconditions.on_unknown_producer(partition, producer);
                }
            }
            if self.seen.preconditions.is_at_risk(partition)
                && self.seen.views(at, process).has_one_log(partition, leader_epoch)
            {
                self.seen.preconditions.on_converged(partition);
            }
        }
    }

    /// Records the leader epoch in which records were acknowledged, which determines their guarantees.
    pub(super) fn on_acknowledge(&mut self, broker: usize, partition: usize, base_offset: u64, records: u32) {
        let Some(epoch) = self.seen.leaders.term(broker, partition).map(|term| term.epoch) else { return };
        let log = self.seen.logs.replica(broker, partition);
        for value in (base_offset..base_offset + u64::from(records)).filter_map(|offset| log.value(offset)) {
            self.records[partition].on_acknowledged(value, epoch);
        }
    }

    /// Adopts the leader's log as the committed log after an allowed loss.
    fn rebase(&mut self, broker: usize, partition: usize, leader_epoch: i32, at: Instant) {
        let committed = self.seen.logs.committed(partition);
        let is_deposed = committed.true_hw_of(leader_epoch) < committed.true_hw();
        let to = self.seen.logs.rebase(broker, partition, leader_epoch);
        if is_deposed {
            self.seen.preconditions.on_displaced(partition, to);
        }
        let permit = self.seen.preconditions.on_loss(partition, to);
        self.records[partition].on_loss(to);
        self.compact_equal.on_loss(partition);
        let views = self.seen.views(at, self.seen.roster.brokers[broker].1);
        self.sequences.on_rebase(partition, broker, to, views);
        if let Some(permit) = permit {
            self.transactions.on_loss(partition, to, permit, views);
        }
        for broker in 0..self.seen.roster.brokers.len() {
            self.seen.preconditions.on_log_changed(broker, partition, &self.seen.logs);
        }
    }

    /// Handles an observation of a broker's role in a partition. The partition need not belong to the workload.
    pub(super) fn on_role(&mut self, partition: TopicPartition, observed: &Observed) {
        if observed.at >= self.seen.roster.config.start {
            self.coverage.on_observation(&observed.what);
        }
        if let Observation::LeaderBegin { leader_epoch, .. } = &observed.what {
            self.groups.on_leader(partition, *leader_epoch, observed.process);
        }
        if let Some((broker, partition)) = self.replica(observed.process, partition) {
            self.on_replica(broker, partition, observed);
        }
    }

    pub(super) fn on_replica(&mut self, broker: usize, partition: usize, observed: &Observed) {
        let (at, process) = (observed.at, observed.process);
        let views = self.seen.views(at, process);
        match &observed.what {
            Observation::Truncate { .. } => self.on_truncate(broker, partition, observed),
            Observation::LogLoaded { leo, high_watermark, .. } => {
                let before = self.seen.logs.replica(broker, partition).leo();
                self.seen.logs.load(broker, partition, *leo);
                self.seen.preconditions.on_loaded(broker, partition, before, *leo, at);
                self.seen.preconditions.on_log_changed(broker, partition, &self.seen.logs);
                self.unclean_exclusion.on_loaded(partition, broker, before, *leo, &mut self.check_log);
                let views = self.seen.views(at, process);
                self.hw_in_log.on_report(partition, broker, *high_watermark, views, &mut self.check_log);
            }
            Observation::LogStart { log_start, .. } => {
                self.seen.logs.log_start(partition, *log_start);
                self.records_deleted.on_log_start(partition, broker, *log_start);
            }
            Observation::LeaderBegin { leader_epoch, leo, .. } => {
                self.on_leader_begin(broker, partition, *leader_epoch, *leo, at);
            }
            Observation::LeaderEnd { .. } => {
                self.service.on_reaction(at);
                self.seen.leaders.end(broker, partition);
            }
            Observation::IsrLocal { isr, maximal_isr, .. } => {
                self.seen.leaders.isr(broker, partition, isr, maximal_isr);
                let views = self.seen.views(at, process);
                isr_logs::check_leader(partition, broker, views, &mut self.check_log);
                quorum_superset::check(partition, views, &mut self.check_log);
            }
            Observation::IsrChange { .. } => {
                self.service.on_reaction(at);
                let first = self.seen.leaders.change_begins(broker, partition, at);
                isr_changes::on_change(partition, first, self.seen.views(at, process), &mut self.check_log);
            }
            Observation::IsrChangeEnd { isr, stored, .. } => {
                self.seen.leaders.change_ends(broker, partition);
                if let Some(version) = stored {
                    let views = self.seen.views(at, process);
                    self.isr_changes.on_stored(partition, *version, isr, views, &mut self.check_log);
                }
            }
            Observation::IsrJoin { leader_epoch, follower, fetch_offset, .. } => {
                isr_join_rule::on_join(partition, broker, *leader_epoch, *fetch_offset, views, &mut self.check_log);
                // A follower can join before it has reported a high watermark.
                if let Some(follower) = self.seen.roster.broker_number(*follower) {
                    self.seen.logs.forget_expired_divergence(follower, partition);
                }
            }
            Observation::EndOffsetAnswer { leader_epoch, offset, .. } => {
                let known = self.records[partition].read_to.max(self.records[partition].acked_to());
                self.offset_regress.on_answer(partition, *offset, *leader_epoch, known, views, &mut self.check_log);
            }
            _ => {}
        }
    }

    fn on_truncate(&mut self, broker: usize, partition: usize, observed: &Observed) {
        let (at, process) = (observed.at, observed.process);
        let Observation::Truncate { from, to, high_watermark, leader_epoch, role, reason, .. } = observed.what else {
            return;
        };
        let views = self.seen.views(at, process);
        trunc_below_hw::check(partition, broker, to..from, leader_epoch, reason, views, &mut self.check_log);
        append_only::on_truncate(partition, from, to, role, reason, views, &mut self.check_log);
        no_full_truncation::on_truncate(partition, from, to, reason, views, &mut self.check_log);
        match reason {
            TruncateReason::Recovery => {
                let before = self.seen.logs.replica(broker, partition).leo();
                self.seen.preconditions.on_loaded(broker, partition, before, to, at);
                self.unclean_exclusion.on_loaded(partition, broker, before, to, &mut self.check_log);
                self.seen.logs.truncate(broker, partition, to);
            }
            TruncateReason::Full => {
                self.hw_in_log.on_truncate(partition, broker, to, to, high_watermark, views);
                self.seen.logs.restart(broker, partition, to);
                self.records_deleted.on_log_start(partition, broker, to);
            }
            _ => {
                self.hw_in_log.on_truncate(partition, broker, 0, to, high_watermark, views);
                self.seen.logs.truncate(broker, partition, to);
            }
        }
        let views = self.seen.views(at, process);
        candidate_complete::check(partition, broker, views, &mut self.check_log);
        true_hw_monotonic::on_log_end(partition, broker, to, role, views, &mut self.check_log);
        isr_logs::check_member(partition, broker, views, &mut self.check_log);
        if !views.logs.replica(broker, partition).compacted.is_empty() {
            self.compact_equal.on_change(partition, broker, &Ranges::default());
            self.compact_equal.check(partition, broker, &self.transactions, views, &mut self.check_log);
        }
    }

    fn on_leader_begin(&mut self, broker: usize, partition: usize, epoch: i32, leo: u64, at: Instant) {
        let views = self.seen.views(at, self.seen.roster.brokers[broker].1);
        self.one_leader_per_epoch.on_leader_begin(partition, broker, epoch, views, &mut self.check_log);
        let read_to = self.records[partition].read_to;
        self.seen.preconditions.on_leader_begin(partition, epoch, self.seen.logs.divergence_offset(broker, partition));
        let views = self.seen.views(at, self.seen.roster.brokers[broker].1);
        let gives_way = leader_complete::check(partition, broker, epoch, views, &mut self.check_log);
        consistent_read::on_leader_begin(partition, broker, epoch, read_to, views, &mut self.check_log);
        if views.is_current(partition, epoch) && views.logs.counts(partition, epoch) {
            true_hw_monotonic::on_log_end(partition, broker, leo, ReplicaRole::Leader, views, &mut self.check_log);
        }
        if views.roster.config.sight.contains(Visibility::REPLICAS) {
            epoch_cache::on_leader_begin(partition, broker, epoch, leo, views, &mut self.check_log);
        }
        if gives_way {
            self.rebase(broker, partition, epoch, at);
        }
        self.service.on_leader_begin(partition);
        self.transactions.on_leader_begin(partition, broker, at);
        self.seen.leaders.begin(broker, partition, epoch, leo, at);
    }
}
