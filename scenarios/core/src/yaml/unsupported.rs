//! Errors for words that are valid in Kafka and unsupported here. They must not look like typing errors.

use faultline_types::kafka::dynamic_config::Throttle;

use super::fields::unknown;
use crate::clients::CLIENT;
use crate::{NotSimulated, librdkafka};

/// Prefixes of fault names that users may try, each with the steps that do it.
const STEPS: &[(&[&str], &str)] = &[
    (&["reassign", "move-partition", "move-replica"], "`step: reassign`"),
    (&["upgrade", "rolling-upgrade", "downgrade"], "`step: rolling-upgrade`"),
    (&["decommission", "scale"], "`step: add-broker` or `step: decommission-broker`"),
    (&["add-partition", "create-partition"], "`step: add-partitions`"),
    (&["alter-config", "change-config", "throttle-repl"], "`step: set-config`"),
    (&["compact"], "`step: set-config` with `cleanup.policy: compact`"),
    (&["elect", "preferred", "unclean-elect"], "`step: elect-leaders`"),
];

/// Prefixes of names of faults or steps that users may try, each with the unsimulated feature that it would need.
const FAULTS: &[(&[&str], &str)] =
    &[(&["abort-transaction", "fence-producer"], "an operator's intervention in a transaction")];

/// Returns the error message for an option that is not among `valid`.
pub(super) fn option(name: &str, valid: &[&str]) -> String {
    if Throttle::ALL.iter().any(|side| side.rate_property() == name) {
        return format!("`{name}` is a dynamic property; set it with a `set-config` step, or give a step a `throttle`");
    }
    if let Some(feature) = NotSimulated::feature_of(name) {
        return format!(
            "`{name}` is not modelled ({feature}); remove it, or add `not_simulated: {{{name}: {feature}}}` at the top \
             level to list it next to the verdict"
        );
    }
    let java = librdkafka::java_name(name).filter(|java| valid.contains(java));
    match java {
        Some(java) => format!("`{name}` is librdkafka's name, and options have their Java names here; use `{java}`"),
        None if librdkafka::is_specific(name, "") => {
            format!("`{name}` is a librdkafka property that is not modelled; remove it")
        }
        None if name == "group.id" => {
            "`group.id` is not an option here; give consumers a `group` next to `host`".to_owned()
        }
        None if name == "transactional.id" => {
            "`transactional.id` is not an option here; write `transactions: {id: NAME}` next to `options`".to_owned()
        }
        None if name == CLIENT => "`client` is not an option; write it next to `host`".to_owned(),
        None => unknown("option", name, valid),
    }
}

/// Returns the error message for an unknown fault that names an operator's step or an unsimulated feature.
pub(super) fn fault(name: &str) -> Option<String> {
    // `upgrade-kraft-version` exists, so a name that starts like it is a typing error.
    let steps = find(STEPS, name).filter(|_| !name.starts_with("upgrade-kr"));
    let advice = |steps| format!("`{name}` is not a fault; write {steps}, under `schedule.steps`");
    steps.map(advice).or_else(|| feature(name))
}

/// Returns the error message for an unknown fault or step that names an unsimulated feature.
pub(super) fn feature(name: &str) -> Option<String> {
    find(FAULTS, name).map(|feature| format!("`{name}` is not available: {feature} is not modelled"))
}

fn find(table: &[(&[&str], &'static str)], name: &str) -> Option<&'static str> {
    let row = table.iter().find(|(prefixes, _)| prefixes.iter().any(|prefix| name.starts_with(prefix)));
    row.map(|(_, text)| *text)
}
