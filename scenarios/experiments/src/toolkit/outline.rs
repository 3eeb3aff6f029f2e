//! What a journal repeats of an experiment: the file as JSON, and when its activities are due.

use faultline_scenario::yaml::node::{Node, Value};
use faultline_types::time::Span;
use serde_json::Value as Json;

use crate::document::Source;

/// An experiment as its journal tells it.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct Outline {
    /// The whole file.
    pub experiment: Json,
    /// What says whether the state is steady.
    pub probes: Vec<Activity>,
    /// Which of the experiment's wishes tells of each probe before the method, during it, and after it.
    pub answers: Vec<[Option<usize>; 3]>,
    /// What is done.
    pub method: Vec<Activity>,
    /// What undoes it.
    pub rollbacks: Vec<Activity>,
    /// When the method is over, since the experiment began.
    pub end: Span,
    /// When the toolkit looks whether the state is steady.
    pub asks: Asks,
}

/// The moments at which the toolkit looks whether the state is steady.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Asks {
    /// Before the method.
    pub before: bool,
    /// While it goes on.
    pub during: bool,
    /// After it, and before what undoes it.
    pub after: bool,
}

impl Default for Asks {
    fn default() -> Self {
        Self { before: true, during: false, after: true }
    }
}

impl Asks {
    /// What `runtime.hypothesis.strategy` says.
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

/// An activity, where it refers to another that one.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Activity {
    /// Its entry.
    pub json: Json,
    /// Why it is not simulated.
    pub refused: Option<String>,
    /// When it begins, since the experiment began.
    pub at: Span,
    /// When it is over.
    pub until: Span,
}

/// A value as JSON. Words mean what they mean in YAML 1.2.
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
