//! The parts of an experiment that a journal needs: the file as JSON, and the timing of its activities.

use faultline_scenario::yaml::node::{Node, Value};
use faultline_types::time::Span;
use serde_json::Value as Json;

use crate::document::Source;

/// An experiment as its journal records it.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct Outline {
    /// The whole file.
    pub experiment: Json,
    /// The probes of the steady-state hypothesis.
    pub probes: Vec<Activity>,
    /// For each probe, the indices of its assertions before, during and after the method.
    pub answers: Vec<[Option<usize>; 3]>,
    /// The activities of the method.
    pub method: Vec<Activity>,
    /// The rollback activities.
    pub rollbacks: Vec<Activity>,
    /// End of the method, relative to the start of the experiment.
    pub end: Span,
    /// The times at which the toolkit checks the hypothesis.
    pub asks: HypothesisStrategy,
}

/// The times at which the toolkit checks the steady-state hypothesis.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct HypothesisStrategy {
    /// Before the method.
    pub before: bool,
    /// During the method.
    pub during: bool,
    /// After the method and before the rollbacks.
    pub after: bool,
}

impl Default for HypothesisStrategy {
    fn default() -> Self {
        Self { before: true, during: false, after: true }
    }
}

impl HypothesisStrategy {
    /// Reads `runtime.hypothesis.strategy`.
    pub(super) fn of(experiment: &Node) -> Self {
        let runtime = experiment.get("runtime").and_then(|runtime| runtime.get("hypothesis"));
        let (before, during, after) = match runtime.and_then(|hypothesis| hypothesis.text("strategy")) {
            Some("before-method-only") => (true, false, false),
            Some("after-method-only") => (false, false, true),
            Some("during-method-only") => (false, true, false),
            Some("continuously") => (true, true, true),
            Some("skip") => (false, false, false),
            _ => return Self::default(),
        };
        Self { before, during, after }
    }
}

/// An activity, with any `ref` resolved.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Activity {
    /// Its entry in the file.
    pub json: Json,
    /// The reason if it is not simulated.
    pub refused: Option<String>,
    /// Start time, relative to the start of the experiment.
    pub at: Span,
    /// End time.
    pub until: Span,
}

/// Converts a value to JSON, interpreting scalars as in YAML 1.2.
pub(super) fn json(node: &Node, source: &Source<'_>) -> Json {
    match &node.value {
        Value::Scalar(text) if source.is_quoted(node.at) => Json::from(text.as_str()),
        Value::Scalar(text) => match text.as_str() {
            "" | "~" | "null" | "Null" | "NULL" => Json::Null,
            "true" | "True" | "TRUE" => Json::Bool(true),
            "false" | "False" | "FALSE" => Json::Bool(false),
            text => text.parse().map_or_else(|_| Json::from(text), Json::Number),
        },
        Value::List(nodes) => nodes.iter().map(|node| json(node, source)).collect(),
        Value::Map(entries) => entries.iter().map(|(key, node)| (key.name.clone(), json(node, source))).collect(),
    }
}

#[test]
fn yaml_becomes_the_same_json() {
    let text = "title: a \"b\"\nmethod:\n- {name: x, pauses: {after: 5}, background: true, secrets: , provider: {arguments: [\"5\", -1.5, 007]}}\n";
    let documents = crate::document::documents(text).unwrap();
    let expected = r#"{"title":"a \"b\"","method":[{"name":"x","pauses":{"after":5},"background":true,"secrets":null,"provider":{"arguments":["5",-1.5,"007"]}}]}"#;
    assert_eq!(json(&documents[0], &Source::new(text)).to_string(), expected);
}
