//! Leaders and ISRs (`ReplicationControlManager`).

use std::sync::Arc;

use faultline_types::chunked_set::ChunkedSet;
use faultline_types::defect::Defect;
use faultline_types::id::{BrokerId, TopicPartition};
use faultline_types::kafka::dynamic_config::{MIN_ISR, UNCLEAN_ELECTION};

use super::change::{Completion, Election, ElectionRules, ProposedChange};
use super::{Io, QuorumController, answer};
use crate::kafka::kraft::image::{Image, PartitionImage};
use crate::kafka::kraft::records::Record;
use crate::kafka::protocol::{
    AlterPartitionItem, AlterPartitionRequest, AlterPartitionResponse, ErrorCode, LeaderAndIsr, Origin, Response,
};

/// Returns whether any partition is not led by its preferred replica.
pub(super) fn is_imbalanced(image: &Image) -> bool {
    image.partitions().any(|(_, partition)| !is_led_by_preferred(partition))
}

fn is_led_by_preferred(partition: &PartitionImage) -> bool {
    partition.state.leader.as_ref() == partition.replicas.first()
}

fn is_candidate(broker: BrokerId, partition: &PartitionImage) -> bool {
    partition.state.isr.contains(&broker) || partition.eligible.contains(&broker)
}

impl QuorumController {
    pub(super) fn terms(&self, partition: TopicPartition) -> ElectionRules {
        let configs = self.image().configs();
        let is_unclean = self.rules.unclean_elections
            && configs
                .of_topic(partition.topic, UNCLEAN_ELECTION)
                .unwrap_or(self.config.unclean_leader_election_enable);
        let min_isr: u32 = configs.of_topic(partition.topic, MIN_ISR).unwrap_or(self.config.min_insync_replicas);
        // `getTopicEffectiveMinIsr` takes the replicas of partition 0 for the replication factor of every partition.
        let first = self.image().partition(TopicPartition { partition: 0, ..partition });
        let min_isr = first.map_or(usize::MAX, |first| first.replicas.len()).min(min_isr as usize);
        let completion = if let Some(constraints) = self.config.preset.constraints(partition.topic) {
            Completion::Synchronous(constraints.synchronous_count())
        } else if self.defects.has(Defect::CompleteOnAddingOnly) {
            Completion::Added
        } else if self.defects.has(Defect::CompletionWaitsForAll) {
            Completion::Targets
        } else {
            Completion::TargetsIfShrinking
        };
        ElectionRules {
            election: if is_unclean { Election::Unclean } else { Election::Online },
            eligible_below: self.rules.eligible_replicas.then_some(min_isr),
            completion,
            bumps_on_shrink: self.is_migrating,
            defects: self.defects,
        }
    }

    /// `generateLeaderAndIsrUpdates`: returns the change records for the partitions that the `concerned` predicate
    /// selects.
    pub(super) fn updates(
        &self,
        concerned: impl Fn(TopicPartition, &PartitionImage) -> bool,
        gone: Option<BrokerId>,
        back: Option<BrokerId>,
        unclean: Option<BrokerId>,
    ) -> Vec<Record> {
        let image = self.image();
        let leaves = |broker: BrokerId| Some(broker) == gone || Some(broker) == unclean;
        let is_available = |broker| !leaves(broker) && (Some(broker) == back || image.is_active(broker));
        let change = |(partition, before): (TopicPartition, &PartitionImage)| {
            let isr = before.state.isr.iter().copied().filter(|broker| !leaves(*broker)).collect();
            let proposal = ProposedChange { isr, unclean, ..ProposedChange::of(image, partition, before) };
            proposal
                .record(self.terms(partition), |broker| is_available(broker) && !image.is_offline(broker, partition))
        };
        image.partitions().filter(|(id, partition)| concerned(*id, partition)).filter_map(change).collect()
    }

    /// Returns the records that remove a broker from all ISRs and move its leaderships.
    pub(super) fn without(&self, broker: BrokerId) -> Vec<Record> {
        self.updates(|_, partition| partition.state.isr.contains(&broker), Some(broker), None, None)
    }

    /// `handleBrokerUnfenced`: lets a returning broker lead leaderless partitions. Kafka does not yet know the replicas
    /// that the same heartbeat reports as `offline`.
    pub(super) fn handle_broker_unfenced(&self, broker: BrokerId, offline: &[TopicPartition]) -> Vec<Record> {
        let is_usable = |id| self.defects.has(Defect::LeaderOnFailedDisk) || !offline.contains(&id);
        self.updates(|id, partition| partition.state.leader.is_none() && is_usable(id), None, Some(broker), None)
    }

    /// Adds records to a batch. Kafka derives all of them from the state before the batch, so a second change of a
    /// partition raises its epochs again (`PartitionRegistration.merge`).
    pub(super) fn extend_batch(&self, batch: &mut Vec<Record>, more: Vec<Record>) {
        for mut record in more {
            if let Record::PartitionChange { partition, state, .. } | Record::Reassignment { partition, state, .. } =
                &mut record
                && let Some((_, latest)) =
                    batch.iter().filter_map(Record::partition_state).rfind(|it| it.0 == *partition)
                && let Some(before) = self.image().partition(*partition)
            {
                let state = Arc::make_mut(state);
                state.leader_epoch += latest.leader_epoch - before.state.leader_epoch;
                state.partition_epoch = latest.partition_epoch + 1;
            }
            batch.push(record);
        }
    }

    /// `maybeElectUncleanLeaders`.
    pub(super) fn elect_for_leaderless(&self) -> Vec<Record> {
        let is_due = |id, partition: &PartitionImage| {
            partition.state.leader.is_none() && self.terms(id).election == Election::Unclean
        };
        self.updates(is_due, None, None, None)
    }

    /// `handleBrokerUncleanShutdown`.
    pub(super) fn after_unclean_stop(&self, broker: BrokerId) -> Vec<Record> {
        let mut records = self.updates(|_, partition| is_candidate(broker, partition), None, None, Some(broker));
        self.update_stale(broker, &mut records, |stale| self.updates(|id, _| id == stale, None, None, Some(broker)));
        records
    }

    /// `handleBrokerUnregistered`: the broker leaves its ISRs as after a clean shutdown, so it can stay eligible.
    pub(super) fn after_unregistration(&self, broker: BrokerId) -> Vec<Record> {
        let mut records = self.updates(|_, partition| is_candidate(broker, partition), Some(broker), None, None);
        self.update_stale(broker, &mut records, |stale| self.updates(|id, _| id == stale, Some(broker), None, None));
        records
    }

    /// `handleDirectoriesOffline`: replicas that are newly reported offline leave their ISRs and lose leadership.
    pub(super) fn after_log_dir_failure(&self, broker: BrokerId, offline: &[TopicPartition]) -> Vec<Record> {
        let image = self.image();
        // The broker may not know yet that a reassignment or a deletion has removed its replica.
        let is_replica = |id| image.partition(id).is_some_and(|partition| partition.replicas.contains(&broker));
        let new: ChunkedSet<_> =
            offline.iter().copied().filter(|id| is_replica(*id) && !image.is_offline(broker, *id)).collect();
        if new.is_empty() {
            return Vec::new();
        }
        let mut records = self.updates(|id, _| new.contains(&id), Some(broker), None, None);
        records.push(Record::OfflineReplicas { broker, partitions: new.into_iter().collect() });
        records
    }

    /// `maybeBalancePartitionLeaders`.
    pub(super) fn balance_leaders(&self) -> Vec<Record> {
        let image = self.image();
        let change = |(partition, before): (TopicPartition, &PartitionImage)| {
            let terms = ElectionRules { election: Election::Preferred, ..self.terms(partition) };
            ProposedChange::of(image, partition, before).record(terms, |broker| image.may_lead(broker, partition))
        };
        image.partitions().filter(|(_, partition)| !is_led_by_preferred(partition)).filter_map(change).collect()
    }

    /// `alterPartition`.
    pub(super) fn alter_partition(&mut self, io: &mut Io<'_, '_>, origin: Origin, request: &AlterPartitionRequest) {
        let image = self.image();
        if image.broker(request.broker).map(|known| known.broker_epoch) != Some(request.broker_epoch) {
            let response = AlterPartitionResponse { error: ErrorCode::StaleBrokerEpoch, partitions: Vec::new() };
            return answer(io.ctx, origin, Response::AlterPartition(response));
        }
        let mut records = Vec::new();
        let mut partitions = Vec::with_capacity(request.partitions.len());
        for item in &request.partitions {
            let result = self.alter_one(request.broker, item).and_then(|(record, state)| {
                records.extend(record);
                // The change may have completed a reassignment that removes the leader.
                if state.leader == Some(request.broker) { Ok(state) } else { Err(ErrorCode::NewLeaderElected) }
            });
            partitions.push((item.partition, result));
        }
        let response = Response::AlterPartition(AlterPartitionResponse { error: ErrorCode::None, partitions });
        self.write(io, records, Some((origin, response)));
    }

    /// Validates one change and returns its record (`None` if nothing changes) and the resulting state.
    fn alter_one(
        &self,
        requester: BrokerId,
        item: &AlterPartitionItem,
    ) -> Result<(Option<Record>, LeaderAndIsr), ErrorCode> {
        let topic = item.partition.topic;
        if !self.image().has_topic(topic) || self.image().topic_id(topic) != item.topic_id {
            return Err(ErrorCode::UnknownTopicId);
        }
        let before = self.image().partition(item.partition).ok_or(ErrorCode::UnknownTopicOrPartition)?;
        self.check(requester, item, before)?;
        let isr = item.new_isr.to_vec();
        let recovering = item.recovering;
        let proposal = ProposedChange { isr, recovering, ..ProposedChange::of(self.image(), item.partition, before) };
        let record =
            proposal.record(self.terms(item.partition), |broker| self.image().may_lead(broker, item.partition));
        let state = record.as_ref().and_then(Record::partition_state).map_or(&before.state, |(_, state)| state);
        let state = LeaderAndIsr::clone(state);
        Ok((record, state))
    }

    /// `validateAlterPartitionData`, with the checks in the same order.
    fn check(&self, requester: BrokerId, item: &AlterPartitionItem, before: &PartitionImage) -> Result<(), ErrorCode> {
        let known = &before.state;
        // A requester with newer epochs than this controller must have heard from a newer controller.
        if item.leader_epoch > known.leader_epoch || item.partition_epoch > known.partition_epoch {
            return Err(ErrorCode::NotController);
        }
        if item.leader_epoch < known.leader_epoch {
            return Err(ErrorCode::FencedLeaderEpoch);
        }
        if known.leader != Some(requester) {
            return Err(ErrorCode::InvalidRequest);
        }
        if item.partition_epoch < known.partition_epoch {
            return Err(ErrorCode::InvalidUpdateVersion);
        }
        let is_valid = item.new_isr.contains(&requester) && item.new_isr.iter().all(|id| before.replicas.contains(id));
        if !is_valid || item.recovering && (item.new_isr.len() > 1 || !known.recovering) {
            return Err(ErrorCode::InvalidRequest);
        }
        let image = self.image();
        // KIP-903: a follower that has restarted since its fetch may have lost the records that qualified it.
        let has_restarted =
            |(broker, epoch): &(BrokerId, i64)| image.broker(*broker).is_some_and(|now| now.broker_epoch != *epoch);
        if item.new_isr.iter().any(|broker| !image.is_active(*broker)) || item.broker_epochs.iter().any(has_restarted) {
            return Err(ErrorCode::IneligibleReplica);
        }
        Ok(())
    }
}
