//! Kubernetes pods and the Chaos Mesh selectors for them.

use std::collections::BTreeMap;
use std::fmt;

/// Pods in a namespace.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub struct Pods {
    /// The namespace.
    pub namespace: String,
    /// The selection within the namespace.
    pub by: By,
}

/// A way to select pods.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub enum By {
    /// One pod, by name.
    Name(String),
    /// All pods with a label.
    Label {
        /// Label key.
        key: String,
        /// Label value.
        value: String,
    },
}

impl Pods {
    /// Parses `kafka/kafka-0` (a pod in a namespace) or `kafka/app=producer` (its pods with a label).
    pub fn parse(text: &str) -> Option<Self> {
        let (namespace, which) = text.split_once('/')?;
        let by = match which.split_once('=') {
            Some((key, value)) => {
                let (prefix, name) = key.rsplit_once('/').unwrap_or(("x", key));
                let valid = is_name(prefix, 253, ".-") && is_word(name) && is_word(value);
                valid.then(|| By::Label { key: key.to_owned(), value: value.to_owned() })?
            }
            None => is_name(which, 253, ".-").then(|| By::Name(which.to_owned()))?,
        };
        is_name(namespace, 63, "-").then(|| Self { namespace: namespace.to_owned(), by })
    }
}

impl fmt::Display for Pods {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match &self.by {
            By::Name(name) => write!(f, "{}/{name}", self.namespace),
            By::Label { key, value } => write!(f, "{}/{key}={value}", self.namespace),
        }
    }
}

/// Whether the text is a valid Kubernetes object name.
fn is_name(text: &str, longest: usize, others: &str) -> bool {
    let is_plain = |c: char| c.is_ascii_lowercase() || c.is_ascii_digit();
    text.len() <= longest
        && text.starts_with(is_plain)
        && text.ends_with(is_plain)
        && text.chars().all(|c| is_plain(c) || others.contains(c))
}

/// Whether the text is a valid Kubernetes label name or value.
fn is_word(text: &str) -> bool {
    let is_plain = |c: char| c.is_ascii_alphanumeric();
    text.len() <= 63
        && text.starts_with(is_plain)
        && text.ends_with(is_plain)
        && text.chars().all(|c| is_plain(c) || "._-".contains(c))
}

/// Groups pods so that one selector matches each group. A selector's conditions must all hold, so it can match either
/// by names or by one label key.
pub fn together(pods: impl IntoIterator<Item = Pods>) -> Vec<Vec<Pods>> {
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
pub fn selector(pods: &[Pods], indent: &str) -> Vec<String> {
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
pub fn quoted(text: &str) -> String {
    serde_json::Value::from(text).to_string()
}

#[test]
fn pods_are_read_as_they_are_written() {
    for text in ["kafka/kafka-0", "kafka/app=producer", "kafka/statefulset.kubernetes.io/pod-name=kafka-0"] {
        assert_eq!(Pods::parse(text).map(|pods| pods.to_string()).as_deref(), Some(text));
    }
    for text in ["kafka", "kafka/", "/kafka-0", "kafka/Kafka", "kafka/app=", "kafka/a b=c", "ka.fka/x", "kafka/x\"]"] {
        assert_eq!(Pods::parse(text), None, "{text}");
    }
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
