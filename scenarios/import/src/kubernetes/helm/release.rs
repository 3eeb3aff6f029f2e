//! The values of a Kafka chart inside Flux's `HelmRelease` or Argo CD's `Application`.

use faultline_scenario::census::Fact;
use faultline_scenario::yaml::node::{self, Node};

use crate::remarks::findings::Hidden;
use crate::{Findings, Place};

const KINDS: [&str; 2] = ["HelmRelease", "Application"];
/// Fields that supply further values.
const OTHER_SOURCES: [&str; 4] = ["valuesFrom", "valueFiles", "parameters", "postRenderers"];

/// Returns the name and the version of the chart that a document installs.
pub(crate) fn chart(document: &Node) -> Option<(&str, Option<&str>)> {
    let spec = document.get("spec")?;
    let (name, version) = match document.text("kind")? {
        "HelmRelease" => match spec.get("chart").and_then(|chart| chart.get("spec")) {
            Some(chart) => (chart.text("chart")?, chart.text("version")),
            None => (spec.get("chartRef")?.text("name")?, None),
        },
        "Application" => (spec.get("source")?.text("chart")?, spec.get("source")?.text("targetRevision")),
        _ => return None,
    };
    Some((name.rsplit('/').next()?, version))
}

/// Returns the section that holds the values, if the document installs a Kafka chart.
fn section(document: &Node) -> Option<&Node> {
    chart(document).filter(|(name, _)| matches!(*name, "kafka" | "cp-kafka" | "cp-helm-charts"))?;
    let spec = document.get("spec")?;
    if document.text("kind") == Some("Application") { spec.get("source")?.get("helm") } else { Some(spec) }
}

/// Whether a document installs a Kafka chart.
pub(crate) fn is_its(document: &Node) -> bool {
    section(document).is_some()
}

/// Returns the version of the Kafka chart that a resource in the text installs.
pub(crate) fn version(text: &str) -> Option<String> {
    if !KINDS.iter().any(|kind| text.contains(kind)) {
        return None;
    }
    let documents = node::documents(text).ok()?;
    let (_, version) = chart(documents.iter().find(|document| is_its(document))?)?;
    version.map(str::to_owned)
}

/// Returns the text with only the lines of the values, so that each keeps its number.
pub(crate) fn values(file: &str, text: &str, findings: &mut Findings) -> Option<String> {
    if !KINDS.iter().any(|kind| text.contains(kind)) {
        return None;
    }

    let documents = node::documents(text).ok()?;
    let section = documents.iter().find_map(section)?;
    let (key, _) = section.entries().iter().find(|(key, _)| ["values", "valuesObject"].contains(&key.name.as_str()))?;
    for (key, _) in section.entries().iter().filter(|(key, _)| OTHER_SOURCES.contains(&key.name.as_str())) {
        let hidden = Hidden::Facts(&Fact::ALL, "Pass the output of `helm get values` for the release.");
        findings.unread(Place { file, line: key.at.line }, hidden, format!("`{}` is not read", key.name));
    }

    let indent = |line: &str| line.len() - line.trim_start().len();
    let mut lines = text.lines().skip(key.at.line - 1);
    let outer = indent(lines.next()?);
    let inner =
        lines.take_while(|line| line.trim().is_empty() || line.trim_start().starts_with('#') || indent(line) > outer);
    Some("\n".repeat(key.at.line) + &Vec::from_iter(inner).join("\n"))
}
