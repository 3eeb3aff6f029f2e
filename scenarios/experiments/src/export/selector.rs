//! Chaos Mesh selectors for pods.

use std::collections::BTreeMap;

use faultline_hosts::pods::{By, Pods};

/// Groups pods so that one selector matches each group. A selector's conditions must all hold, so it can match either
/// by names or by one label key.
pub(super) fn together(pods: impl IntoIterator<Item = Pods>) -> Vec<Vec<Pods>> {
    let mut groups: BTreeMap<Option<(String, String)>, Vec<Pods>> = BTreeMap::new();
    for pods in pods {
        let group = match &pods.by {
            By::Name(_) => None,
            By::Label { key, .. } => Some((pods.namespace.clone(), key.clone())),
        };
        let group = groups.entry(group).or_default();
        if !group.contains(&pods) {
            group.push(pods);
        }
    }
    groups.into_values().collect()
}

/// Returns the selector lines for one group from [`together`].
pub(super) fn selector(pods: &[Pods], indent: &str) -> Vec<String> {
    let mut lines = vec![format!("{indent}mode: all"), format!("{indent}selector:")];
    let mut names: BTreeMap<&str, Vec<String>> = BTreeMap::new();
    let mut labels: Vec<String> = Vec::new();
    for Pods { namespace, by } in pods {
        match by {
            By::Name(name) => names.entry(namespace).or_default().push(quoted(name)),
            By::Label { value, .. } => labels.push(quoted(value)),
        }
    }
    if let Some(Pods { namespace, by: By::Label { key, .. } }) = pods.first() {
        lines.push(format!("{indent}  namespaces: [{}]", quoted(namespace)));
        lines.push(format!("{indent}  expressionSelectors:"));
        lines.push(format!("{indent}  - {{key: {}, operator: In, values: [{}]}}", quoted(key), labels.join(", ")));
    } else {
        lines.push(format!("{indent}  pods:"));
        lines.extend(
            names.iter().map(|(namespace, names)| format!("{indent}    {}: [{}]", quoted(namespace), names.join(", "))),
        );
    }
    lines
}

/// Quotes a text for YAML, which accepts JSON's strings.
pub(super) fn quoted(text: &str) -> String {
    serde_json::Value::from(text).to_string()
}

#[test]
fn names_and_labels_take_a_selector_each() {
    let pods = ["kafka/kafka-0", "kafka/app=a", "zoo/zk-0", "kafka/app=b", "kafka/tier=c", "kafka/kafka-0"];
    let groups = together(pods.into_iter().filter_map(Pods::parse));
    let selectors: Vec<String> = groups.iter().map(|group| selector(group, "")[2..].join("\n")).collect();
    assert_eq!(
        selectors,
        [
            "  pods:\n    \"kafka\": [\"kafka-0\"]\n    \"zoo\": [\"zk-0\"]",
            "  namespaces: [\"kafka\"]\n  expressionSelectors:\n  - {key: \"app\", operator: In, values: [\"a\", \"b\"]}",
            "  namespaces: [\"kafka\"]\n  expressionSelectors:\n  - {key: \"tier\", operator: In, values: [\"c\"]}",
        ]
    );
}
