//! Kubernetes pods, selected by name or by label.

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

#[test]
fn pods_are_read_as_they_are_written() {
    for text in ["kafka/kafka-0", "kafka/app=producer", "kafka/statefulset.kubernetes.io/pod-name=kafka-0"] {
        assert_eq!(Pods::parse(text).map(|pods| pods.to_string()).as_deref(), Some(text));
    }
    for text in ["kafka", "kafka/", "/kafka-0", "kafka/Kafka", "kafka/app=", "kafka/a b=c", "ka.fka/x", "kafka/x\"]"] {
        assert_eq!(Pods::parse(text), None, "{text}");
    }
}
