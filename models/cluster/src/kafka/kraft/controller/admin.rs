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
use super::{Io, QuorumController, answer};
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
                // `listReassigningTopic` selects the partitions from the committed metadata, but reads their latest state.
                let listed = self.image().reassignments().filter(|(id, _)| self.committed.reassignment(*id).is_some());
                let moves = listed.map(|(id, assignment)| (id, assignment.clone()));
                (Vec::new(), AdminResponse::Reassignments(moves.collect()))
            }
            AdminRequest::UnregisterBroker(broker) => {
                let decision = self.unregister(*broker);
                if decision.is_ok() && self.lists_deleted_topic(*broker) {
                    let (_, refusal) = whole(Err(ErrorCode::UnknownServerError));
                    return self.fail(io, origin, Response::Admin(Box::new(refusal)));
                }
                if let Some(active) = &mut self.active {
                    active.heartbeats.remove(*broker);
                }
                whole(decision)
            }
            AdminRequest::UpdateMetadataVersion(level) => whole(self.update_metadata_version(*level)),
            // Brokers answer this themselves.
            AdminRequest::Describe => whole(Err(ErrorCode::InvalidRequest)),
        };
        // Reads wait for no earlier write. Nor does a request without partitions, which never enters the queue.
        let is_immediate = match request {
            AdminRequest::ListReassignments => true,
            // This refusal is an exception, and those are not deferred.
            AdminRequest::UnregisterBroker(_) => records.is_empty(),
            AdminRequest::DeleteTopic(topic) => !self.committed.has_topic(*topic),
            _ => matches!(&response, AdminResponse::Partitions(results) if results.is_empty()),
        };
        if is_immediate {
            return answer(io.ctx, origin, Response::Admin(Box::new(response)));
        }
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
                // Only a cancellation may elect uncleanly.
                terms.election = Election::Online;
                retarget(&before.replicas, proposal.moving, target)
            }
            None => {
                let moving = image.reassignment(partition).ok_or(ErrorCode::NoReassignmentInProgress)?;
                let original = moving.original();
                proposal.isr = except(&before.state.isr, &moving.adding).to_vec();
                // `PartitionReassignmentRevert`: without an original replica in the ISR, the revert is unclean. The first
                // original replica becomes the ISR, and is then elected like any member.
                if proposal.isr.is_empty() {
                    if terms.election != Election::Unclean {
                        return Err(ErrorCode::InvalidReplicaAssignment);
                    }
                    proposal.isr.extend(original.first());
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
        // Since 4.1, `LogConfig` demands 1 MiB. A scenario may still start with less, to roll under a light load.
        let version = self.rules.supported_version;
        let segment = changes.get("segment.bytes").and_then(|value| value.as_ref()?.parse::<u64>().ok());
        let is_too_small = (version.major, version.minor) >= (4, 1) && segment.is_some_and(|bytes| bytes < 1 << 20);
        if is_too_small || changes.iter().any(is_invalid) {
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

        // Only the properties of brokers are written even if their values stay the same.
        let mut changes = changes.clone();
        if matches!(resource, Resource::Topic(_)) {
            changes.retain(|name, value| image.configs().get(resource, name) != value.as_deref());
        }
        if changes.is_empty() {
            return Ok(Vec::new());
        }

        let mut records = vec![Record::Config { resource, changes: changes.clone() }];
        if let Some(min_isr) = changes.get(MIN_ISR).filter(|_| self.rules.eligible_replicas) {
            // With eligible leader replicas, the controller must know the value that every leader uses (KAFKA-16540).
            let topic = match resource {
                Resource::Topic(topic) => Some(topic),
                Resource::Cluster if min_isr.is_some() => None,
                Resource::Cluster | Resource::Broker(_) => return Err(ErrorCode::InvalidConfig),
            };
            let clears_leaderless = self.defects.has(Defect::MinIsrChangeClearsElr);
            if clears_leaderless {
                records.push(Record::ClearEligible { topic });
            }
            // Each reader of Kafka's record derives these changes, which raise the partition epochs (`maybeClearElr`).
            for (id, before) in image.partitions().filter(|(id, _)| topic.is_none_or(|topic| id.topic == topic)) {
                if clears_leaderless || before.state.leader.is_some() {
                    records.extend(without_eligible(id, before));
                }
            }
        }
        Ok(records)
    }

    /// `unregisterBroker`. It does not look at assignments, which keep the broker's id.
    fn unregister(&self, broker: BrokerId) -> Decision {
        self.image().broker(broker).ok_or(ErrorCode::BrokerIdNotRegistered)?;
        let mut records = self.after_unregistration(broker);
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

/// Returns the assignment that moves a partition from `replicas` to `target` (`PartitionReassignmentReplicas`).
fn retarget(replicas: &[BrokerId], moving: Option<&Assignment>, target: &[BrokerId]) -> Assignment {
    let sorted_difference = |list, others| {
        let mut difference = except(list, others).to_vec();
        difference.sort_unstable();
        Arc::<[BrokerId]>::from(difference)
    };
    let mut adding = sorted_difference(target, replicas);
    let mut removing = sorted_difference(replicas, target);
    let replicas = target.iter().chain(removing.iter()).copied().collect();

    // `changePartitionReassignment` sets only the lists that are not empty, so those of a replaced move can remain.
    if let Some(moving) = moving {
        if adding.is_empty() {
            adding = Arc::clone(&moving.adding);
        }
        if removing.is_empty() {
            removing = Arc::clone(&moving.removing);
        }
    }
    Assignment { replicas, adding, removing }
}

/// Returns the change that clears a partition's eligible replicas and its last known leader, if it has any.
fn without_eligible(partition: TopicPartition, before: &PartitionImage) -> Option<Record> {
    (before.last_known_leader.is_some() || !before.eligible.is_empty()).then(|| {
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

#[test]
fn a_new_target_keeps_each_list_of_the_replaced_move_that_it_leaves_empty() {
    let ids = |ids: &[i32]| ids.iter().copied().map(BrokerId).collect::<Arc<[_]>>();
    let lists = |moving: Assignment| [moving.replicas, moving.adding, moving.removing];
    let first = retarget(&ids(&[3, 2, 1]), None, &ids(&[1, 4]));
    assert_eq!(lists(first.clone()), [ids(&[1, 4, 2, 3]), ids(&[4]), ids(&[2, 3])]);

    let second = |target: &[i32]| lists(retarget(&first.replicas, Some(&first), &ids(target)));
    assert_eq!(second(&[3, 2, 1]), [ids(&[3, 2, 1, 4]), ids(&[4]), ids(&[4])]);
    assert_eq!(second(&[1, 2, 3, 4, 5]), [ids(&[1, 2, 3, 4, 5]), ids(&[5]), ids(&[2, 3])]);
}
