//! Dispatch of observations. The views (the shared state in `views`) are updated before the invariants are checked,
//! unless an invariant compares the old state with the new.

use faultline_types::id::{ProcessId, ValueId};
use faultline_types::kafka::config::Acks;
use faultline_types::observation::{DownCause, FaultClass, Observation, Observed, ZkRole};
use faultline_types::time::Instant;
use faultline_types::zk::protocol::Txn;

use crate::check_log::Invariant;
use crate::checker::InvariantChecker;
use crate::checker::waivers::Waivers;
use crate::clients::duplicate;
use crate::clients::inconsistent_offsets;
use crate::clients::phantom;
use crate::clients::{aborted_read, poll_order, realtime};
use crate::groups::Read;
use crate::metadata::stale_request_rejected;
use crate::metadata::transitions;
use crate::metadata::zombie_no_effect;
use crate::operations::{incarnation, level_supported};
use crate::recovery::conditions::Subject;
use crate::recovery::stability;
use crate::replicas::candidate_complete;
use crate::replicas::leader_in_isr;
use crate::replicas::{committed_read_only, consistent_read, isr_logs, quorum_superset};
use crate::views::records::Ack;
use crate::views::records::Evidence;
use crate::views::records::ObservedValue;
use crate::views::records::Sent;
use crate::views::records::Value;
use crate::views::store::StoreEvent;
use crate::zookeeper::committed_monotonic;
use crate::zookeeper::ephemeral_gone;
use crate::zookeeper::leader_completeness;
use crate::zookeeper::prefix;

impl InvariantChecker {
    pub(super) fn on_client(&mut self, observed: &Observed) {
        let (at, process) = (observed.at, observed.process);
        match &observed.what {
            Observation::Send { partition: name, value, idempotent, max_in_flight, .. } => {
                let partition = self.seen.roster.partition(*name);
                self.service.on_send(partition, at);
                self.transactions.on_send(process, *value);
                let sender = (process, observed.incarnation);
                let sent = Sent { at, sender, idempotent: *idempotent, one_in_flight: *max_in_flight == 1 };
                if let Some(partition) = partition {
                    self.produce.on_send(process, partition, at);
                    self.records[partition].on_send(*value, sent);
                } else if self.seen.roster.config.has_real_clients {
                    self.early_sends.entry(*name).or_default().push((*value, sent));
                }
            }
            Observation::SendOk { partition, value, offset, acks, .. } => {
                if let Some(partition) = self.incarnation_of(*partition, *value, *offset) {
                    self.resolve_elsewhere(partition, *value, at);
                    self.service.on_ack(partition, at);
                    // Acknowledgements to a lost producer do not show that the cluster has recovered: a stale leader on
                    // the lost side of a network partition keeps acknowledging acks=1 writes.
                    if !self.is_lost(process) {
                        self.produce.on_ack(process, partition, at);
                        self.groups.on_ack(partition, offset.map_or(0, |offset| offset + 1), at);
                    }
                    if let Some((offset, permit)) = offset.zip(self.transactions.reissued_epoch(*value)) {
                        self.seen.preconditions.on_reissued_epoch(partition, offset, permit);
                    }
                    let ack = Ack { at, by: process, offset: *offset, acks: *acks };
                    let record = self.records[partition].on_ack(*value, ack);
                    realtime::on_ack(partition, record, ack, self.seen.views(at, process), &mut self.check_log);
                    let by = if *acks == Acks::All { Evidence::Isr } else { Evidence::Leader };
                    if let Some(offset) = offset.filter(|_| *acks != Acks::None) {
                        self.place(at, process, partition, *value, offset, by);
                    }
                }
            }
            Observation::SendUnknown { partition, value, .. } | Observation::SendFail { partition, value, .. } => {
                let failed = matches!(observed.what, Observation::SendFail { .. });
                if at >= self.seen.roster.config.start {
                    self.coverage.on_observation(&observed.what);
                }
                if let Some(partition) = self.incarnation_of(*partition, *value, None) {
                    self.resolve_elsewhere(partition, *value, at);
                    self.produce.on_unacknowledged(process, partition);
                    let read = self.records[partition].on_unacknowledged(*value, at, failed);
                    self.check_log.record_checks(Invariant::AbortedRead, u64::from(failed));
                    let views = self.seen.views(at, process);
                    aborted_read::check(partition, *value, read && failed, views, &mut self.check_log);
                }
            }
            Observation::Poll { partition, base_offset, values, replica } => {
                let first = values.first().copied().unwrap_or(ValueId(0));
                if let Some(partition) = self.incarnation_of(*partition, first, Some(*base_offset)) {
                    let read = Read { base_offset: *base_offset, values, replica: *replica };
                    self.on_poll(at, process, partition, read);
                }
            }
            Observation::SendBlocked { .. } => self.produce.on_blocked(process, at),
            Observation::Assign { partitions } => {
                self.groups.observe(&observed.what, self.seen.views(at, process), &mut self.check_log);
                for partition in partitions.iter().filter_map(|partition| self.seen.roster.partition(*partition)) {
                    self.records[partition].assign(process);
                }
            }
            Observation::FirstPosition { partition, offset } => {
                if let Some(partition) = self.seen.roster.partition(*partition) {
                    self.groups.on_reset(partition, 0, *offset, process);
                    if self.groups.group_of(process).is_none() {
                        self.records[partition].reset(process, 0, *offset);
                    }
                }
            }
            Observation::PositionReset { partition, from, to } => {
                if let Some(partition) = self.seen.roster.partition(*partition) {
                    self.groups.on_reset(partition, *from, *to, process);
                    if self.seen.views(at, process).inherited_position(partition) >= Some(*from) {
                        self.seen.preconditions.on_stale_position_reset(partition, *to);
                    }
                    // A consumer whose position was deleted by retention continues according to `auto.offset.reset`.
                    let overtaken = self.seen.logs.committed(partition).is_below_start(*from);
                    let records = &mut self.records[partition];
                    match self.groups.group_of(process) {
                        None if overtaken => records.reset(process, *from, *to),
                        None => {
                            records.move_to(process, *to, false);
                        }
                        Some(_) if overtaken => self.produce.on_input_deleted(process, self.deadline.quiet()),
                        Some(_) => {}
                    }
                }
            }
            Observation::EndOffset { .. } if self.groups.group_of(process).is_some() || self.is_lost(process) => {}
            Observation::EndOffset { partition, offset } => {
                if let Some(partition) = self.seen.roster.partition(*partition) {
                    self.records[partition].end = Some((*offset, at));
                }
            }
            _ => {}
        }
    }

    pub(super) fn on_poll(&mut self, at: Instant, process: ProcessId, partition: usize, read: Read<'_>) {
        let Read { base_offset, values, .. } = read;
        let mut first = None;
        for (offset, value) in (base_offset..).zip(values) {
            let record = self.place(at, process, partition, *value, offset, Evidence::Poll);
            first.get_or_insert(record);
            aborted_read::check(partition, *value, record.failed, self.seen.views(at, process), &mut self.check_log);
        }
        self.check_log.record_checks(Invariant::AbortedRead, values.len() as u64);
        self.check_log.record_checks(Invariant::Phantom, values.len() as u64);
        let group = self.groups.group_of(process);
        let views = self.seen.views(at, process);
        self.transactions.on_poll(partition, read, group, views, &mut self.check_log);
        self.on_passed(at, process, partition, read, first);
    }

    /// Moves a consumer's position past records. `first` is the history of the first one, unless the consumer hid them
    /// from its application.
    pub(super) fn on_passed(
        &mut self,
        at: Instant,
        process: ProcessId,
        partition: usize,
        read: Read<'_>,
        first: Option<Value>,
    ) {
        let Read { base_offset, values, .. } = read;
        let end = read.end();
        let views = self.seen.views(at, process);
        // Positions are tracked only in the latest incarnation, and only while it exists.
        if !views.store.is_live(partition) {
            consistent_read::on_poll(partition, base_offset, values, views, &mut self.check_log);
            return committed_read_only::on_poll(partition, end, views, &mut self.check_log);
        }
        // A group member reads only its assignment and re-reads after a rebalance, so it need not read to the end.
        let reads_all = self.groups.group_of(process).is_none();
        let records = &mut self.records[partition];
        let mut position = None;
        if reads_all {
            records.read_to = records.read_to.max(end);
            // A deposed leader may still serve the lost log.
            if let Some(reread_to) = &mut records.reread_to
                && values.last().is_some_and(|last| views.logs.committed(partition).value(end - 1) == Some(*last))
            {
                *reread_to = end.max(*reread_to);
            }
            let (before, furthest) = records.move_to(process, end, true);
            position = before;
            if first.is_some() {
                self.consume_count.on_poll(base_offset, end, furthest);
            }
            if let Some(first) = first.filter(|_| position.is_some() && at >= self.seen.roster.config.start) {
                self.realtime_lag.on_poll(first, at);
            }
        } else if first.is_some() && at >= self.seen.roster.config.start {
            // A group is late by the age of the first record that none of its members has read before.
            let unread = self.groups.read_to(process, partition).filter(|read_to| *read_to > 0);
            let new = unread.and_then(|unread| values.get(unread.saturating_sub(base_offset) as usize));
            if let Some(new) = new.and_then(|value| records.history(*value)) {
                self.realtime_lag.on_poll(new, at);
            }
        }
        let views = self.seen.views(at, process);
        if let Some(position) = position {
            poll_order::check(partition, position, base_offset, views, &mut self.check_log);
        }
        consistent_read::on_poll(partition, base_offset, values, views, &mut self.check_log);
        committed_read_only::on_poll(partition, end, views, &mut self.check_log);
        self.groups.on_poll(partition, read, views, &mut self.check_log);
        if first.is_some() {
            self.groups.on_delivered(process, partition, base_offset..end);
        }
    }

    /// Records and checks that a client saw `value` at `offset`.
    pub(super) fn place(
        &mut self,
        at: Instant,
        process: ProcessId,
        partition: usize,
        value: ValueId,
        offset: u64,
        by: Evidence,
    ) -> Value {
        let placement = self.records[partition].place(value, offset, by);
        let views = self.seen.views(at, process);
        self.check_log.record_checks(Invariant::Duplicate, 1);
        self.check_log.record_checks(Invariant::InconsistentOffsets, u64::from(placement.before.is_some()));
        if by == Evidence::Poll {
            phantom::check(partition, value, offset, placement.value, views, &mut self.check_log);
        }
        duplicate::check(partition, value, offset, placement, views, &mut self.check_log);
        let now = ObservedValue { value, by };
        inconsistent_offsets::check(partition, now, offset, placement, views, &mut self.check_log);
        placement.value
    }

    pub(super) fn on_zookeeper(&mut self, observed: &Observed) {
        let (at, process) = (observed.at, observed.process);
        if self.has_seceded(process) {
            return self.on_second_ensemble(observed);
        }
        match &observed.what {
            Observation::ZkApply { txn, digest, tree } => {
                let Some(server) = self.seen.roster.server(process) else { return };
                self.on_delivery(server, txn.zxid, *tree, at, process);
                if !self.seen.history.on_apply(server, process, txn, *digest) {
                    self.on_unmatched_txn(txn, at, process);
                }
                self.after_history(at, process);
            }
            Observation::ZkRead { txn } => self.on_stored(txn, at, process),
            Observation::ZkReset { zxid, digest } => {
                let Some(server) = self.seen.roster.server(process) else { return };
                self.on_zk_reset(server, *zxid);
                self.seen.history.on_reset(server, process, *zxid, *digest);
                self.after_history(at, process);
            }
            Observation::ZkCommit { zxid, epoch } => {
                leader_completeness::on_commit(*zxid, *epoch, self.seen.views(at, process), &mut self.check_log);
                committed_monotonic::on_commit(*zxid, *epoch, self.seen.views(at, process), &mut self.check_log);
                self.seen.history.on_commit(*zxid, *epoch);
                self.zk_quorum.on_commit();
                self.after_history(at, process);
            }
            Observation::ZkRole { role, epoch, last_zxid } => {
                let Some(server) = self.seen.roster.server(process) else { return };
                self.on_zk_leader_elected(*role, *epoch, *last_zxid, at, process);
                // Before it serves, a new leader commits the proposals that it inherits, however old they are.
                if matches!(role, ZkRole::Synchronizing | ZkRole::Leading) {
                    self.isr_members.on_zk_leader(at);
                }
                if *role == ZkRole::Leading {
                    leader_completeness::on_established(
                        *epoch,
                        *last_zxid,
                        self.seen.views(at, process),
                        &mut self.check_log,
                    );
                    self.seen.history.on_established(*epoch, *last_zxid);
                    self.after_history(at, process);
                }
                self.on_zk_leading(server, *role, *epoch, at, process);
                self.on_zk_role(server, *role, *epoch, at);
                if *role == ZkRole::Looking {
                    self.service.on_reaction(at);
                }
                if *role == ZkRole::Leading {
                    let name = self.seen.roster.process_name(process);
                    self.on_election(Subject::Quorum, || format!("ZooKeeper server {name}"), at, process);
                }
            }
            Observation::ZkSessionClosed { session, zxid, left } => {
                ephemeral_gone::on_closed(*session, *zxid, *left, self.seen.views(at, process), &mut self.check_log);
            }
            _ => self.on_ensemble(observed),
        }
    }

    pub(super) fn on_zk_role(&mut self, server: usize, role: ZkRole, epoch: u32, at: Instant) {
        let led = self.zk_quorum.is_led();
        self.zk_quorum.on_role(server, role, epoch, at);
        if at >= self.seen.roster.config.start {
            self.coverage.on_zk_leadership(led, self.zk_quorum.is_led());
        }
    }

    /// Applies newly committed ZooKeeper transactions to the store and checks the invariants that depend on them.
    pub(super) fn after_history(&mut self, at: Instant, process: ProcessId) {
        prefix::check(&mut self.seen.history, at, &mut self.check_log);
        if self.seen.history.ready.is_empty() {
            return;
        }
        for txn in std::mem::take(&mut self.seen.history.ready) {
            let ended = self.seen.store.is_ended(txn.session);
            self.on_stored(&txn, at, process);
            self.on_committed(&txn, ended, at, process);
        }
    }

    /// Applies a transaction to the store.
    fn on_stored(&mut self, txn: &Txn, at: Instant, process: ProcessId) {
        if !self.on_txn_in_migration(txn, at, process) {
            return;
        }
        let mut events = std::mem::take(&mut self.events);
        self.seen.store.apply(txn, &mut self.seen.roster, &mut events);
        self.on_store_events(&mut events, at, process);
        self.events = events;
    }

    /// Handles the changes of one transaction or batch. Invariants see the store with all these changes applied, so the
    /// preconditions must be updated for every change before any invariant is checked.
    pub(super) fn on_store_events(&mut self, events: &mut Vec<StoreEvent>, at: Instant, process: ProcessId) {
        let added = events.iter().filter(|event| **event == StoreEvent::PartitionAdded).count();
        (0..added).for_each(|_| self.add_partition(at));
        if added > 0 || events.iter().any(|event| matches!(event, StoreEvent::Configs | StoreEvent::Reassigned { .. }))
        {
            self.apply_settings(at);
            self.mark_duplicates();
        }
        for event in events.iter() {
            if let StoreEvent::PartitionState { partition, before, reserve, now } = event {
                self.seen.preconditions.on_partition_state(
                    *partition,
                    before.as_ref(),
                    reserve,
                    now,
                    &self.seen.roster,
                    at,
                );
            }
        }
        for event in events.drain(..) {
            self.on_store_event(&event, at, process);
        }
    }

    fn on_store_event(&mut self, event: &StoreEvent, at: Instant, process: ProcessId) {
        if at >= self.seen.roster.config.start {
            self.coverage.on_store_event(event);
        }
        match event {
            StoreEvent::PartitionState { partition, before, reserve, now } => {
                self.one_leader_per_epoch.on_partition_state(*partition, now);
                self.service.on_store(self.seen.store.summary(), at);
                if before.as_ref().is_some_and(|before| before.leader != now.leader) {
                    self.service.on_leader_change(*partition, at);
                }
                self.isr_changes.on_partition_state(*partition, now);
                let views = self.seen.views(at, process);
                leader_in_isr::check(*partition, now, views, &mut self.check_log);
                self.isr_members.on_partition_state(*partition, before.as_ref(), now, views, &mut self.check_log);
                transitions::check(*partition, before.as_ref(), reserve, now, views, &mut self.check_log);
                quorum_superset::check(*partition, views, &mut self.check_log);
                candidate_complete::check_all(*partition, views, &mut self.check_log);
                isr_logs::check_all(*partition, views, &mut self.check_log);
                self.unclean_exclusion.on_partition_state(*partition, now, views, &mut self.check_log);
                self.converges.on_partition_state(*partition, at);
                self.isr_full.on_partition_state(*partition, views);
                if stability::is_churn(*partition, before.as_ref(), now, views) {
                    let name = self.seen.roster.name(*partition);
                    self.on_election(Subject::Leader(*partition), || format!("a leader of {name}"), at, process);
                }
            }
            StoreEvent::PartitionAdded => {}
            StoreEvent::Reassigned { partition, before, isrs } => {
                self.on_reassigned(*partition, before, isrs, at, process);
            }
            StoreEvent::PartitionDeleted { partition } => self.on_partition_deleted(*partition, at),
            StoreEvent::TopicId { topic, id, history } => {
                incarnation::on_topic_id(*topic, *id, *history, self.seen.views(at, process), &mut self.check_log);
            }
            StoreEvent::Configs => self.on_configs_stored(at),
            StoreEvent::MetadataVersion => level_supported::check(self.seen.views(at, process), &mut self.check_log),
            StoreEvent::Registration { broker } => self.on_registration(*broker, at, process),
            StoreEvent::Controller => self.one_controller.on_change(self.seen.views(at, process)),
            StoreEvent::ControllerEpoch => {
                let views = self.seen.views(at, process);
                self.transitions.on_controller_epoch(views, &mut self.check_log);
                self.reload.on_election(views);
                self.on_election(Subject::Quorum, || "a controller".to_owned(), at, process);
            }
            StoreEvent::BrokerSessionExpired => self.service.on_reaction(at),
            StoreEvent::OrphanCreated { path, session, zxid } => {
                ephemeral_gone::on_orphan(path, *session, *zxid, self.seen.views(at, process), &mut self.check_log);
            }
        }
    }

    /// Reports an election of any kind as a violation if the recovery deadline has passed. `who` describes the winner.
    fn on_election(&mut self, subject: Subject, who: impl FnOnce() -> String, at: Instant, process: ProcessId) {
        if self.deadline().is_some_and(|deadline| at > deadline) {
            let permit = Waivers::new(self, at).of(&subject);
            stability::on_election(&who(), permit, self.seen.views(at, process), &mut self.check_log);
        }
    }

    /// Handles a broker's znode being created or deleted, or the broker learning its epoch.
    pub(super) fn on_registration(&mut self, broker: usize, at: Instant, process: ProcessId) {
        let views = self.seen.views(at, process);
        self.all_registered.on_change(broker, views);
        self.isr_members.on_registration(broker, views);
        self.operations.no_stray.on_registration(broker, at);
        let calm = self.deadline.fault_free_since(&self.seen.roster.config, at);
        if let Some(calm) = calm.filter(|_| views.store.broker_epoch(broker).is_none()) {
            let permit = Waivers::new(self, at).of(&Subject::Server(views.roster.brokers[broker].1));
            stability::on_unregistered(broker, calm, permit, views, &mut self.check_log);
        }
        if views.store.broker_epoch(broker).is_some() {
            for partition in 0..self.seen.roster.config.partitions.len() {
                candidate_complete::check(partition, broker, views, &mut self.check_log);
                self.unclean_exclusion.check(partition, broker, views, &mut self.check_log);
            }
        }
    }

    /// Handles a broker learning its epoch in KRaft or in ZooKeeper.
    pub(super) fn on_registered(&mut self, process: ProcessId, broker_epoch: i64, is_kraft: bool, at: Instant) {
        let Some(broker) = self.seen.roster.broker(process) else { return };
        if is_kraft != self.is_kraft_in_charge() {
            return self.seen.processes.on_registered_elsewhere(broker, broker_epoch);
        }
        self.broker_epoch.on_registered(broker, broker_epoch, self.seen.views(at, process), &mut self.check_log);
        self.seen.processes.on_registered(broker, broker_epoch);
        self.on_registration(broker, at, process);
    }

    pub(super) fn on_controller(&mut self, observed: &Observed) {
        let (at, process) = (observed.at, observed.process);
        self.on_served_in_migration(observed);
        if let Observation::ControllerReady { epoch } = observed.what {
            self.seen.store.on_failover_complete(epoch);
            for partition in 0..self.seen.roster.config.partitions.len() {
                let views = self.seen.views(at, process);
                candidate_complete::check_all(partition, views, &mut self.check_log);
                for broker in 0..self.seen.roster.brokers.len() {
                    self.unclean_exclusion.check(partition, broker, views, &mut self.check_log);
                }
            }
        }
        let views = self.seen.views(at, process);
        match &observed.what {
            Observation::ActiveController { active } => {
                self.count.on_active(process, *active, at);
                self.one_controller.on_active(process, *active, views);
            }
            Observation::ControllerBegin { epoch } => {
                self.one_per_epoch.on_claim(*epoch, observed.incarnation, views, &mut self.check_log);
                self.one_controller.on_elected(process, views);
            }
            Observation::ControllerLoaded { epoch, states } => {
                self.reload.on_loaded(*epoch, states, views, &mut self.check_log);
            }
            Observation::ControllerReady { .. } | Observation::ControllerActed { .. } => {
                if let Observation::ControllerActed { epoch } = &observed.what {
                    self.one_per_epoch.on_claim(*epoch, observed.incarnation, views, &mut self.check_log);
                }
                self.one_controller.on_acted(process, views);
            }
            Observation::Registered { broker_epoch, .. } => {
                self.on_registered(process, *broker_epoch, self.registers_in_kraft(process), at);
            }
            Observation::MetadataServed { states } => {
                let Some(broker) = self.seen.roster.broker(process) else { return };
                let (mut has_learnt, mut has_grown) = (false, false);
                for state in states.iter() {
                    if let Some(partition) = self.seen.roster.partition(state.partition) {
                        has_learnt |= !self.converges.is_served(partition, broker);
                        self.converges.on_served(partition, broker, state, views);
                        has_grown |= self.converges.grows_topic(partition, state, at);
                    }
                }
                if at <= self.seen.roster.config.start || self.operations.has_changed_topics {
                    return;
                }
                // Clients that saw a part of a topic learn of the rest only when their metadata expires.
                if has_grown || (has_learnt && self.converges.serves_partial_topic(broker, views)) {
                    self.operations.has_changed_topics = true;
                    self.extend_deadline(at);
                }
            }
            Observation::AliveServed { brokers } => {
                if let Some(broker) = self.seen.roster.broker(process) {
                    self.isr_members.on_alive_brokers(broker, brokers, views);
                }
            }
            what if self.is_of_other_store(what) => stale_request_rejected::check(what, views, &mut self.check_log),
            what => {
                // A migrating broker serves before it has a KRaft epoch, and accepts any (`ZkBrokerEpochManager`).
                let is_migrating = self.migration.as_ref().is_some_and(|it| it.is_kraft);
                let has_epoch = |broker: &usize| !is_migrating || views.processes.broker_epoch(*broker).is_some();
                if let Some(broker) = self.seen.roster.broker(process).filter(has_epoch) {
                    self.broker_epoch.on_request(broker, what, views, &mut self.check_log);
                }
                zombie_no_effect::check(what, views, &mut self.check_log);
                stale_request_rejected::check(what, views, &mut self.check_log);
            }
        }
    }

    pub(super) fn on_engine(&mut self, observed: &Observed) {
        let (at, process) = (observed.at, observed.process);
        match &observed.what {
            Observation::FaultBegin { fault, name, scope, .. } => {
                self.service.on_fault(at);
                self.deadline.fault_begins(at);
                match FaultClass::of(name) {
                    FaultClass::SplitEnsemble => self.on_split_off(*fault, &scope.processes),
                    FaultClass::Redirect => self.produce.on_redirect(),
                    _ => {}
                }
            }
            Observation::FaultEnd { fault } => {
                self.deadline.fault_ends(at);
                self.on_rejoined(*fault);
            }
            Observation::Up => {
                self.seen.processes.on_up(process, observed.incarnation, at);
                if self.permanent.as_mut().is_some_and(|permanent| permanent.survivors.on_up(process)) {
                    self.assess_survivors(at);
                }
            }
            Observation::Down { lossy, cause } => {
                if at >= self.seen.roster.config.start {
                    self.coverage.on_observation(&observed.what);
                }
                let broker = self.seen.roster.broker(process);
                if let Some(broker) = broker {
                    self.broker_epoch.on_down(broker, self.seen.views(at, process));
                    self.seen.leaders.end_all(broker);
                    self.isr_members.on_down(broker);
                    self.converges.on_down(broker, at);
                    self.on_broker_down(broker, *cause == DownCause::DiskLost, at);
                }
                if *cause == DownCause::DiskLost && broker.is_none() {
                    self.quorum.on_disk_lost(process, self.seen.roster.node(process));
                    self.on_unseen_disk_loss(process);
                    self.assess_survivors(at);
                    self.check_log.set_leaderless(self.quorum.is_lost());
                }
                self.seen.processes.on_down(process, broker);
                self.migration.iter_mut().for_each(|migration| migration.on_down(process));
                self.groups.on_down(process, at);
                self.produce.on_down(process);
                self.transactions.on_down(process);
                self.count.on_active(process, false, at);
                self.one_controller.on_active(process, false, self.seen.views(at, process));
                if let Some(broker) = broker.filter(|_| *lossy) {
                    self.seen.preconditions.on_unflushed_loss(broker, &self.seen.logs, &self.seen.store, at);
                    self.unclean_exclusion.on_unflushed_loss(broker, self.seen.views(at, process));
                }
                if let Some(server) = self.seen.roster.server(process) {
                    self.on_zk_down(server, cause, at, process);
                    self.on_zk_role(server, ZkRole::Looking, 0, at);
                }
            }
            _ => {}
        }
        if let Some(broker) = self.seen.roster.broker(process) {
            self.all_registered.on_change(broker, self.seen.views(at, process));
        }
    }
}
