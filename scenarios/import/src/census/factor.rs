//! The replication factor of topics that no file describes.

use faultline_scenario::census::{Census, REPLICATION_FACTOR};
use faultline_scenario::scenario::Scenario;

/// The end of the remarks on such a factor.
pub(crate) const CHANGE_FACTOR: &str = "(change with --replication-factor)";

/// Returns the brokers' default factor, if the cluster's unnamed topics have a higher one.
fn exceeded_default(cluster: &Scenario) -> Option<u32> {
    let default = cluster.cluster.kafka.brokers.iter().map(|broker| broker.config.default_replication_factor).min()?;
    let is_raised = u32::from(cluster.workload.replication_factor) > default;
    (is_raised && cluster.workload.named_topics.is_empty()).then_some(default)
}

fn is_guessed(census: &Census) -> bool {
    census.settled_by.values().any(|keys| keys.contains(REPLICATION_FACTOR))
}

/// Adds the guess about the topics of a cluster that has no named ones.
pub(super) fn guess(cluster: &Scenario, census: &mut Census) {
    let sentence = match exceeded_default(cluster) {
        Some(_) => format!(
            "Topics are assumed to have {} replicas, since the brokers' default is below min.insync.replicas; pass \
             the output of `kafka-topics --describe`, or --replication-factor N.",
            cluster.workload.replication_factor
        ),
        None => {
            "Topics are assumed to have the brokers' defaults; pass the output of `kafka-topics --describe`.".to_owned()
        }
    };
    census.guess_until(sentence, [REPLICATION_FACTOR.to_owned()]);
}

/// Returns the brokers' default replication factor, if the import has raised that of the topics above it to match
/// `min.insync.replicas`, and the user has given none since.
pub fn replaced_default_factor(cluster: &Scenario, census: &Census) -> Option<u32> {
    exceeded_default(cluster).filter(|_| is_guessed(census))
}

/// Drops the remarks on the topics' assumed replication factor, once each cluster has been given one.
pub fn drop_settled_factor<'a>(remarks: &mut Vec<String>, censuses: impl IntoIterator<Item = &'a Census>) {
    if !censuses.into_iter().any(is_guessed) {
        remarks.retain(|remark| !(remark.starts_with("assumed: topics have") && remark.ends_with(CHANGE_FACTOR)));
    }
}
