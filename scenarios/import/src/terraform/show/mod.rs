//! The output of `terraform show -json`, for a state or a plan.
//!
//! Terraform has evaluated everything, so the resources are restated as literals for the importers of MSK and of topics.
//! [`resources`] reads them and marks what a plan does not know yet. [`references`] follows a plan's expressions, which
//! tell what an unknown ARN will be. [`clusters`] and [`topics`] restate the two kinds of resource.

mod clusters;
mod references;
mod resources;
mod topics;

pub(super) use self::clusters::{Code, code};
use self::resources::Output;
pub(crate) use self::topics::topics;
use super::owner::Claim;
use super::{CLUSTER, CONFIGURATION};
use crate::census::statements::{self, Setting, Statement};

const TOPICS: [&str; 2] = ["kafka_topic", "aws_msk_topic"];
/// Placeholder for a value that is known only after a plan is applied.
pub(super) const UNKNOWN: &str = "${known.after_apply}";

/// Returns whether a text is, or starts, such output.
pub(crate) fn is_its(text: &str) -> bool {
    // A plan's variables and outputs come before its first module, and may fill the start that a search looks at.
    let has = |key: &str| text.contains(key);
    text.trim_start().starts_with('{')
        && has("\"format_version\"")
        && (has("\"root_module\"") || has("\"terraform_version\"") && has("\"variables\""))
}

/// Returns whether a text is such output with a cluster. An invalid one counts, so that its import reports the error.
pub(crate) fn has_cluster(text: &str) -> bool {
    is_its(text)
        && TOPICS.iter().chain([&CLUSTER]).any(|kind| text.contains(kind))
        && Output::read(text).ok().is_none_or(|output| output.of(CLUSTER).next().is_some())
}

/// Returns the statements of the resources that may concern the clusters. A scan of the text would also find the values
/// that a plan replaces.
pub(crate) fn statements(json: &str) -> Vec<Statement> {
    let Ok(output) = Output::read(json) else { return Vec::new() };
    let has_clusters = output.of(CLUSTER).next().is_some();
    let used: Vec<_> = if has_clusters {
        output.of(CLUSTER).filter_map(|cluster| clusters::properties(cluster, &output)?.ok()).collect()
    } else {
        output.of(CONFIGURATION).filter_map(|configuration| configuration.values.get("server_properties")).collect()
    };

    let mut all = Vec::new();
    for properties in used {
        let own = statements::scan(properties.scalar().unwrap_or_default());
        all.extend(own.into_iter().map(|statement| Statement { line: properties.at.line, ..statement }));
    }

    for topic in output.topics().filter(|topic| topics::claim("", topic, &output) != Claim::Foreign) {
        let mut add = |setting, value: Option<&str>| {
            let value = value.filter(|text| text.parse::<u16>().is_ok()).map(str::to_owned);
            all.push(Statement { line: topic.values.at.line, setting, value, is_assignment: false });
        };
        add(Setting::TopicFactor, topic.values.text("replication_factor"));
        for (_, value) in topics::properties(topic).iter().filter(|(key, _)| key == Setting::MinIsr.property()) {
            add(Setting::TopicMinIsr, Some(value));
        }
    }
    all
}
