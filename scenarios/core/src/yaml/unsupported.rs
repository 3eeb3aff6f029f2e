//! Errors for words that are valid in Kafka and unsupported here. They must not look like typing errors.

use super::fields::unknown;
use crate::{NotSimulated, librdkafka};

/// Prefixes of fault names that users may try, each with the unsimulated feature that such a fault would need.
const FAULTS: &[(&[&str], &str)] = &[
    (&["downgrade"], "downgrading Kafka"),
    (&["migrat"], "migration from ZooKeeper to KRaft"),
    (&["delete-records"], "deleting records"),
    (&["abort-transaction", "fence-producer"], "the transaction protocol"),
];

/// Prefixes of fault names that users may try, each with the operator's step that does the job.
const STEPS: &[(&[&str], &str)] = &[
    (&["reassign", "move-partition", "move-replica"], "reassign"),
    (&["upgrade"], "rolling-upgrade"),
    (&["scale"], "add-broker"),
    (&["decommission"], "decommission-broker"),
    (&["add-partition", "create-partition"], "add-partitions"),
];

/// Returns the error message for an option that is not among `valid`.
pub(super) fn option(name: &str, valid: &[&str]) -> String {
    if let Some(feature) = NotSimulated::feature_of(name) {
        return format!(
            "`{name}` is not modelled ({feature}); remove it, or add `not_simulated: {{{name}: {feature}}}` at the top \
             level to list it next to the verdict"
        );
    }
    let java = librdkafka::java_name(name).filter(|java| valid.contains(java));
    match java {
        Some(java) => format!("`{name}` is a librdkafka property, and only the Java client is modelled; use `{java}`"),
        None if librdkafka::is_specific(name, "") => {
            format!("`{name}` is a librdkafka property, and only the Java client is modelled; remove it")
        }
        None if name == "group.id" => {
            "`group.id` is not an option here; give consumers a `group` next to `host`".to_owned()
        }
        None => unknown("option", name, valid),
    }
}

/// Returns the error message for an unknown fault that names an operator's step or an unsimulated feature.
pub(super) fn fault(name: &str) -> Option<String> {
    let names_it = |prefixes: &[&str]| prefixes.iter().any(|prefix| name.starts_with(prefix));
    // `upgrade-kraft-version` exists, so a name that starts like it is a typing error.
    if name.starts_with("upgrade-kr") {
        return None;
    }
    if let Some((_, step)) = STEPS.iter().find(|(prefixes, _)| names_it(prefixes)) {
        return Some(format!("`{name}` is not a fault; write `step: {step}`, under `schedule.steps`"));
    }
    let (_, feature) = FAULTS.iter().find(|(prefixes, _)| names_it(prefixes))?;
    Some(format!("`{name}` is not available: {feature} is not modelled"))
}
