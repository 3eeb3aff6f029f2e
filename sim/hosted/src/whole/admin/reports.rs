//! The reports of the Java program.

use std::collections::BTreeMap;
use std::sync::Arc;

use faultline_bridge::observe::names::{Partition, ProtocolError};
use faultline_types::id::{BrokerId, Topic, TopicId, TopicPartition};
use faultline_types::kafka::admin::AdminResponse;
use faultline_types::kafka::assignment::Assignment;
use faultline_types::kafka::protocol::{ErrorCode, LeaderAndIsr, PartitionLeadership};
use serde::Deserialize;

use super::quorum::Outcome;

type Brokers = Arc<[BrokerId]>;

/// One line of the program.
#[derive(Debug, Deserialize)]
#[serde(rename_all = "snake_case")]
pub(super) enum Report {
    /// All initial topics exist.
    Created,
    /// Kafka does not create an initial topic.
    Rejected { topic: String, why: String },
    /// An operator's request has ended.
    Response { id: u64, response: Response },
    /// A partition's replicas have deleted the records below an offset.
    Deleted { partition: Partition, below: u64 },
    /// A change of the metadata quorum has ended.
    Quorum { id: usize, outcome: Outcome },
    /// The program cannot do its job.
    Broken { why: String },
}

/// An [`AdminResponse`] with Kafka's names. It may list topics that the scenario has no name for.
#[derive(Debug, Deserialize)]
#[serde(rename_all = "snake_case")]
pub(super) enum Response {
    /// The result of the request as a whole.
    Outcome(ProtocolError),
    Topics(BTreeMap<String, ProtocolError>),
    Partitions(BTreeMap<String, ProtocolError>),
    /// All replicas of each partition, those being added, and those being removed.
    Reassignments(BTreeMap<String, (Brokers, Brokers, Brokers)>),
    Description {
        brokers: Vec<BrokerId>,
        partitions: Vec<Described>,
    },
}

/// A partition as the admin client describes it, which is without epochs.
#[derive(Debug, Deserialize)]
pub(super) struct Described {
    partition: String,
    leader: Option<BrokerId>,
    replicas: Brokers,
    isr: Brokers,
}

impl From<Response> for AdminResponse {
    fn from(response: Response) -> Self {
        match response {
            Response::Outcome(error) => match error.code() {
                ErrorCode::None => Self::Done,
                code => Self::Failed(code),
            },
            Response::Topics(results) => per_item(&results, Topic::parse, Self::Topics),
            Response::Partitions(results) => per_item(&results, partition, Self::Partitions),
            Response::Reassignments(listed) => {
                let known = listed.into_iter().filter_map(|(name, (replicas, adding, removing))| {
                    Some((partition(&name)?, Assignment { replicas, adding, removing }))
                });
                let mut moves = Vec::from_iter(known);
                moves.sort_by_key(|(partition, _)| *partition);
                Self::Reassignments(moves)
            }
            Response::Description { mut brokers, partitions } => {
                let mut partitions = Vec::from_iter(partitions.into_iter().filter_map(leadership));
                partitions.sort_by_key(|described| described.partition);
                brokers.sort_unstable();
                Self::Description { brokers, partitions }
            }
        }
    }
}

/// Converts the results of a request with several items. The admin client reports a timeout for each of them.
fn per_item<T: Copy + Ord>(
    results: &BTreeMap<String, ProtocolError>,
    parse: fn(&str) -> Option<T>,
    response: fn(Vec<(T, ErrorCode)>) -> AdminResponse,
) -> AdminResponse {
    let mut results = Vec::from_iter(results.iter().filter_map(|(name, error)| Some((parse(name)?, error.code()))));
    if results.iter().any(|(_, error)| *error == ErrorCode::RequestTimedOut) {
        return AdminResponse::Failed(ErrorCode::RequestTimedOut);
    }

    results.sort_by_key(|(item, _)| *item);
    response(results)
}

fn leadership(Described { partition: name, leader, replicas, isr }: Described) -> Option<PartitionLeadership> {
    Some(PartitionLeadership {
        partition: partition(&name)?,
        controller_epoch: 0,
        state: LeaderAndIsr { leader, leader_epoch: 0, isr, partition_epoch: 0, recovering: false },
        replicas,
        is_new: false,
        topic_id: TopicId::FIRST,
    })
}

fn partition(name: &str) -> Option<TopicPartition> {
    Partition::parse(name).map(|partition| partition.0)
}

#[cfg(test)]
mod tests {
    use super::*;

    fn response(json: &str) -> AdminResponse {
        serde_json::from_str::<Response>(json).unwrap().into()
    }

    #[test]
    fn partitions_are_sorted_by_number_and_keep_their_errors() {
        let of = |partition| TopicPartition { topic: Topic(0), partition };
        assert_eq!(
            response(r#"{"partitions": {"topic-0-10": "NONE", "topic-0-2": "ELECTION_NOT_NEEDED"}}"#),
            AdminResponse::Partitions(vec![(of(2), ErrorCode::ElectionNotNeeded), (of(10), ErrorCode::None)])
        );
    }

    #[test]
    fn a_timeout_of_one_partition_is_a_timeout_of_the_request() {
        assert_eq!(
            response(r#"{"partitions": {"topic-0-0": "NONE", "topic-0-1": "REQUEST_TIMED_OUT"}}"#),
            AdminResponse::Failed(ErrorCode::RequestTimedOut)
        );
    }

    #[test]
    fn a_description_leaves_out_topics_that_the_scenario_does_not_know() {
        let json = r#"{"description": {"brokers": [2, 1], "partitions": [
            {"partition": "other-0", "leader": 1, "replicas": [1], "isr": [1]},
            {"partition": "topic-0-0", "leader": null, "replicas": [3], "isr": []}]}}"#;
        let AdminResponse::Description { brokers, partitions } = response(json) else { panic!("not a description") };
        assert_eq!(brokers, [BrokerId(1), BrokerId(2)]);
        assert_eq!(Vec::from_iter(partitions.iter().map(|it| it.state.leader)), [None]);
    }
}
