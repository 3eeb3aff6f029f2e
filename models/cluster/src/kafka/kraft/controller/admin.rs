//! Operators' requests: reassignments, elections, configuration, features and unregistration.

use std::sync::Arc;

use faultline_types::defect::Defect;
use faultline_types::id::{BrokerId, TopicPartition};
use faultline_types::kafka::admin::{AdminRequest, AdminResponse, ElectionType};
use faultline_types::kafka::assignment::{self, Assignment, except};
use faultline_types::kafka::dynamic_config::{MIN_ISR, PropertyChanges, Resource};
use faultline_types::kafka::kraft::metadata_version::MetadataVersion;
use faultline_types::kafka::migration::MigrationState;

use super::change::{Election, ElectionRules, ProposedChange};
use super::{Io, QuorumController};
use crate::kafka::kraft::image::PartitionImage;
use crate::kafka::kraft::records::Record;
use crate::kafka::protocol::{ErrorCode, LeaderAndIsr, Origin, Response};

/// The records that carry out a request, or the reason for refusing it.
pub(super) type Decision = Result<Vec<Record>, ErrorCode>;

impl QuorumController {
    /// Handles an admin request. The response is sent once its records are committed.
    pub(super) fn admin(&mut self, io: &mut Io<'_, '_>, origin: Origin, request: &AdminRequest) {
        let (records, response) = match request {
            AdminRequest::CreateTopics(topics) => {
                each(topics.iter().map(|it| (it.topic, self.create(io.ctx.random, it))), AdminResponse::Topics)
            }
            AdminRequest::DeleteTopic(topic) => whole(self.delete_topic(*topic)),
            AdminRequest::CreatePartitions { topic, count } => {
                whole(self.create_partitions(io.ctx.random, *topic, *count, &[]))
            }
            AdminRequest::AlterConfigs { resource, changes } => whole(self.alter_configs(*resource, changes)),
            AdminRequest::ElectLeaders { election, partitions } => {
                each(partitions.iter().map(|id| (*id, self.elect_leader(*id, *election))), AdminResponse::Partitions)
            }
            AdminRequest::Reassign(moves) => {
                let decisions = moves.iter().map(|(id, target)| (*id, self.reassign(*id, target.as_deref())));
                each(decisions, AdminResponse::Partitions)
            }
            AdminRequest::ListReassignments => {
                let moves = self.image().reassignments().map(|(id, assignment)| (id, assignment.clone()));
                (Vec::new(), AdminResponse::Reassignments(moves.collect()))
            }
            AdminRequest::UnregisterBroker(broker) => {
                let decision = self.unregister(*broker);
                if let Some(active) = &mut self.active {
                    active.heartbeats.remove(*broker);
                }
                whole(decision)
            }
            AdminRequest::UpdateMetadataVersion(level) => whole(self.update_metadata_version(*level)),
            // Brokers answer this themselves.
            AdminRequest::Describe => whole(Err(ErrorCode::InvalidRequest)),
        };
        self.write(io, records, Some((origin, Response::Admin(Box::new(response)))));
        self.schedule_unclean_election(io.ctx);
    }

    /// `changePartitionReassignment`, or `cancelPartitionReassignment` without a target.
    pub(super) fn reassign(&self, partition: TopicPartition, target: Option<&[BrokerId]>) -> Decision {
        let image = self.image();
        let before = image.partition(partition).ok_or(ErrorCode::UnknownTopicOrPartition)?;
        let mut terms = self.terms(partition);
        let mut proposal = ProposedChange::of(image, partition, before);
        let assignment = match target {
            Some(target) => {
                // A fenced broker is a valid target (`validateManualPartitionAssignment`).
                if !assignment::is_valid(target) || target.iter().any(|broker| image.broker(*broker).is_none()) {
                    return Err(ErrorCode::InvalidReplicaAssignment);
                }
                Assignment::moving(&before.replicas, target)
            }
            None => {
                let moving = image.reassignment(partition).ok_or(ErrorCode::NoReassignmentInProgress)?;
                let original = moving.original();
                proposal.isr = except(&before.state.isr, &moving.adding).to_vec();
                // `PartitionReassignmentRevert`: without an original replica in the ISR, the revert is unclean.
                if proposal.isr.is_empty() {
                    if terms.election != Election::Unclean {
                        return Err(ErrorCode::InvalidReplicaAssignment);
                    }
                    (proposal.isr, proposal.recovering) = (original.iter().copied().take(1).collect(), true);
                    terms.eligible_below = terms.eligible_below.map(|_| 0);
                }
                Assignment::settled(original)
            }
        };
        proposal.assignment = Some(assignment);
        Ok(proposal.record(terms, |broker| image.may_lead(broker, partition)).into_iter().collect())
    }

    /// `electLeader`. An unclean election does not depend on `unclean.leader.election.enable`.
    pub(super) fn elect_leader(&self, partition: TopicPartition, kind: ElectionType) -> Decision {
        let image = self.image();
        let before = image.partition(partition).ok_or(ErrorCode::UnknownTopicOrPartition)?;
        let leader = before.state.leader;
        let (election, is_needed, unavailable) = match kind {
            ElectionType::Preferred => (
                Election::Preferred,
                leader.as_ref() != before.replicas.first(),
                ErrorCode::PreferredLeaderNotAvailable,
            ),
            ElectionType::Unclean => (Election::Unclean, leader.is_none(), ErrorCode::EligibleLeadersNotAvailable),
        };
        if !is_needed {
            return Err(ErrorCode::ElectionNotNeeded);
        }
        let terms = ElectionRules { election, ..self.terms(partition) };
        let record = ProposedChange::of(image, partition, before).record(terms, |id| image.may_lead(id, partition));
        record.map(|record| vec![record]).ok_or(unavailable)
    }

    /// `ConfigurationControlManager.incrementalAlterConfigs`.
    fn alter_configs(&self, resource: Resource, changes: &PropertyChanges) -> Decision {
        let is_invalid = |(name, value): (&String, &Option<String>)| {
            value.as_ref().is_some_and(|value| resource.check(name, value).is_err())
        };
        if changes.iter().any(is_invalid) {
            return Err(ErrorCode::InvalidConfig);
        }
        self.store_configs(resource, changes)
    }

    /// Returns the records that store changes whose values are valid.
    pub(super) fn store_configs(&self, resource: Resource, changes: &PropertyChanges) -> Decision {
        let image = self.image();
        if matches!(resource, Resource::Topic(topic) if !image.has_topic(topic)) {
            return Err(ErrorCode::UnknownTopicOrPartition);
        }
        let mut records = vec![Record::Config { resource, changes: changes.clone() }];
        if let Some(min_isr) = changes.get(MIN_ISR).filter(|_| self.rules.eligible_replicas) {
            // With eligible leader replicas, the controller must know the value that every leader uses (KAFKA-16540).
            let topic = match resource {
                // Only the cluster default has this effect even if its value stays the same.
                Resource::Topic(_) if image.configs().get(resource, MIN_ISR) == min_isr.as_deref() => {
                    return Ok(records);
                }
                Resource::Topic(topic) => Some(topic),
                Resource::Cluster if min_isr.is_some() => None,
                Resource::Cluster | Resource::Broker(_) => return Err(ErrorCode::InvalidConfig),
            };
            if self.defects.has(Defect::MinIsrChangeClearsElr) {
                records.push(Record::ClearEligible { topic });
            } else {
                let partitions = image.partitions_of(topic).into_iter();
                records.extend(partitions.filter_map(|id| without_eligible(id, image.partition(id)?)));
            }
        }
        Ok(records)
    }

    /// `unregisterBroker`. It does not look at assignments, which keep the broker's id.
    fn unregister(&self, broker: BrokerId) -> Decision {
        self.image().broker(broker).ok_or(ErrorCode::BrokerIdNotRegistered)?;
        let mut records = self.after_unclean_stop(broker);
        records.push(Record::UnregisterBroker(broker));
        Ok(records)
    }

    /// Returns the finalised `metadata.version`.
    pub(in crate::kafka::kraft) fn metadata_version(&self) -> MetadataVersion {
        self.image().metadata_version().unwrap_or(self.rules.formatted_version)
    }

    /// `FeatureControlManager.updateMetadataVersion`: every controller and every registered broker, fenced or not, must
    /// support the level.
    pub(super) fn update_metadata_version(&self, level: MetadataVersion) -> Decision {
        let image = self.image();
        let formatted = self.rules.formatted_version;
        let brokers = image.brokers().map(|(id, _)| image.supported_version(id).unwrap_or(formatted));
        let mut nodes = brokers.chain([self.rules.supported_version, self.quorum_supports.unwrap_or(formatted)]);
        let is_migrating = image.migration().is_some_and(|state| state != MigrationState::PostMigration);
        if is_migrating || nodes.any(|supported| supported < level) || !self.metadata_version().can_downgrade_to(level)
        {
            return Err(ErrorCode::InvalidUpdateVersion);
        }
        Ok(vec![Record::MetadataVersion(level)])
    }
}

/// Returns the change that clears the eligible replicas of a partition that has a leader.
fn without_eligible(partition: TopicPartition, before: &PartitionImage) -> Option<Record> {
    (before.state.leader.is_some() && !before.eligible.is_empty()).then(|| {
        let state = LeaderAndIsr { partition_epoch: before.state.partition_epoch + 1, ..(*before.state).clone() };
        Record::PartitionChange { partition, state: Arc::new(state), eligible: Arc::new([]), last_known_leader: None }
    })
}

/// Returns the records and the response of a request that succeeds or fails as a whole.
pub(super) fn whole(decision: Decision) -> (Vec<Record>, AdminResponse) {
    match decision {
        Ok(records) => (records, AdminResponse::Done),
        Err(error) => (Vec::new(), AdminResponse::Failed(error)),
    }
}

/// Combines independent decisions into their records and a response with one error code each.
pub(super) fn each<K>(
    decisions: impl Iterator<Item = (K, Decision)>,
    response: fn(Vec<(K, ErrorCode)>) -> AdminResponse,
) -> (Vec<Record>, AdminResponse) {
    let mut records = Vec::new();
    let mut results = Vec::new();
    for (key, decision) in decisions {
        results.push((key, decision.as_ref().err().copied().unwrap_or(ErrorCode::None)));
        records.extend(decision.unwrap_or_default());
    }
    (records, response(results))
}
