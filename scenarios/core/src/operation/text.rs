//! Human-readable descriptions of steps.

use faultline_types::id::BrokerId;
use faultline_types::kafka::admin::ElectionType;
use faultline_types::kafka::dynamic_config::Resource;

use super::{Operation, Partitions, Roll};
use crate::units::show_rate_of_bytes;
use crate::workload::Workload;

impl Operation {
    /// Returns a one-line description, such as `reassign orders-0 to brokers 2, 3, 4`.
    pub fn text(&self, workload: &Workload) -> String {
        let throttled =
            |rate: &Option<u64>| rate.map(|it| format!(" at {}", show_rate_of_bytes(it))).unwrap_or_default();
        match self {
            Self::SetConfig { resource, changes } => {
                let change = |(name, value): (&String, &Option<String>)| match value {
                    Some(value) => format!("set {name}={value}"),
                    None => format!("unset {name}"),
                };
                let owner = match resource {
                    Resource::Topic(topic) => workload.topic_name(*topic),
                    other => other.to_string(),
                };
                format!("{} for {owner}", changes.iter().map(change).collect::<Vec<_>>().join(", "))
            }
            Self::ElectLeaders { election: ElectionType::Preferred, partitions } => {
                format!("preferred leader election for {}", partitions.text(workload))
            }
            Self::ElectLeaders { election: ElectionType::Unclean, partitions } => {
                format!("unclean leader election for {}", partitions.text(workload))
            }
            Self::Reassign { moves, throttle } | Self::ExecutePlan { moves, throttle, .. } => match moves.as_slice() {
                [(partition, target)] => {
                    let partition = workload.partition_name(*partition);
                    format!("reassign {partition} to {}{}", counted("broker", target), throttled(throttle))
                }
                _ => format!("reassign {} partitions{}", moves.len(), throttled(throttle)),
            },
            Self::CancelReassignment { partitions } => {
                format!("cancel the reassignment of {}", partitions.text(workload))
            }
            Self::VerifyReassignment { .. } => "wait for the reassignments and remove the throttles".to_owned(),
            Self::AddBroker { broker, .. } => format!("add broker {broker}"),
            Self::DecommissionBroker { broker, throttle, .. } => {
                format!("decommission broker {broker}{}", throttled(throttle))
            }
            Self::RemoveBroker { broker } => format!("remove broker {broker}"),
            Self::ReplaceBroker { broker, keep_old: false, .. } => format!("replace broker {broker}"),
            Self::ReplaceBroker { broker, keep_old: true, .. } => format!("start a second process as broker {broker}"),
            Self::AddPartitions { topic, count } => {
                format!("grow {} to {count} partitions", workload.topic_name(*topic))
            }
            Self::DeleteRecords { partitions, offset } => {
                let below = offset.map(|offset| format!(" below offset {offset}")).unwrap_or_default();
                format!("delete the records of {}{below}", partitions.text(workload))
            }
            Self::DeleteTopic { topic } => format!("delete {}", workload.topic_name(*topic)),
            Self::CreateTopic { topic } => format!("create {}", workload.topic_name(*topic)),
            Self::Migrate(step) => step.text(),
            Self::Roll(roll) => roll.text(),
            Self::FinalizeUpgrade { version: Some(version), .. } => format!("finalize the upgrade to {version}"),
            Self::FinalizeUpgrade { version: None, .. } => "finalize the upgrade".to_owned(),
            Self::Wait { until, .. } => format!("wait until {}", until.text()),
        }
    }
}

impl Roll {
    fn text(&self) -> String {
        let mut text = if self.version.is_some() { "rolling upgrade" } else { "rolling restart" }.to_owned();
        if !self.nodes.is_empty() {
            text += &format!(" of {}", counted("node", &self.nodes));
        }
        text.extend(self.version.iter().map(|version| format!(" to {version}")));
        let properties: Vec<String> = self.properties.iter().map(|(name, value)| format!("{name}={value}")).collect();
        if !properties.is_empty() {
            text += &format!(" with {}", properties.join(", "));
        }
        text
    }
}

impl Partitions {
    fn text(&self, workload: &Workload) -> String {
        let Some(topic) = self.topic.map(|topic| workload.topic_name(topic)) else {
            return "all partitions".to_owned();
        };
        let each: Vec<String> = self.numbers.iter().map(|number| format!("{topic}-{number}")).collect();
        if each.is_empty() { topic } else { each.join(", ") }
    }
}

/// Returns `broker 1` or `brokers 1, 2`.
pub(super) fn counted(noun: &str, ids: &[BrokerId]) -> String {
    let list: Vec<String> = ids.iter().map(ToString::to_string).collect();
    format!("{noun}{} {}", if ids.len() == 1 { "" } else { "s" }, list.join(", "))
}
