//! Plans of `kafka-reassign-partitions`: the JSON that `--execute` takes, and the output of `--generate`.
//!
//! This module reads them, [`current`] completes the cluster's topics from them, and [`steps`] schedules the moves.

mod current;
mod steps;

use std::collections::BTreeMap;

use faultline_experiments::document::without_copy_artefacts;
use faultline_scenario::Scenario;
use faultline_scenario::census::Census;
use faultline_scenario::yaml::node::{self, Node};
use faultline_types::id::BrokerId;
use faultline_types::kafka::assignment;

use crate::{DEFAULT_MAX_PARTITIONS, File, Findings, ImportError, Place, Remark};

/// The headings that `ReassignPartitionsCommand` prints before each assignment.
const CURRENT: &str = "Current partition replica assignment";
const PROPOSED: &str = "Proposed partition reassignment configuration";

/// The replicas of one partition.
struct Entry {
    line: usize,
    replicas: Vec<BrokerId>,
    has_log_dirs: bool,
}

/// Entries by topic and partition.
type Assignment = BTreeMap<String, BTreeMap<u16, Entry>>;

/// A line and what is wrong with it.
type Error = (usize, String);

struct Plan<'a> {
    /// The start of the proposed assignment.
    place: Place<'a>,
    /// Empty unless the file is the output of `--generate`.
    current: Assignment,
    proposed: Assignment,
}

/// Returns whether the text is meant as a reassignment plan. It may be invalid.
pub fn is_reassignment(text: &str) -> bool {
    let text = without_copy_artefacts(text);
    let Some(object) = text.trim_start().strip_prefix('{') else {
        let has_heading = after(&text, CURRENT).or_else(|| after(&text, PROPOSED)).is_some();
        return has_heading && !text.starts_with("#!");
    };
    // Scenarios and resources may be JSON too, but have other keys at the top.
    let mut keys = object.split('"').skip(1).step_by(2);
    if keys.find(|key| !matches!(*key, "version" | "1")) == Some("partitions") {
        return true;
    }

    // Kafka ignores further keys, which other tools add. Only a likely plan is worth parsing.
    let is_move = |item: &Node| item.get("topic").is_some() && item.get("replicas").is_some();
    let has_moves = |root: &Node| root.get("partitions").is_some_and(|all| all.items().first().is_some_and(is_move));
    ["\"partitions\"", "\"partition\"", "\"replicas\""].iter().all(|key| text.contains(key))
        && node::documents(&text).is_ok_and(|documents| documents.iter().any(has_moves))
}

/// Replaces the scenario's schedule with the steps that execute a plan, and returns remarks. The scenario gets the
/// plan's topics in full, up to `max_partitions` in total. The moves of other topics are applied to the census.
///
/// # Errors
/// The plan is invalid, or names a topic, partition or broker that the cluster lacks. The scenario and the census may
/// be partly changed then.
pub fn apply_reassignment(
    (file, text): File<'_>,
    scenario: &mut Scenario,
    census: &mut Census,
    max_partitions: Option<u16>,
) -> Result<Vec<Remark>, ImportError> {
    let mut findings = Findings::default();
    let summary = Plan::read(file, &without_copy_artefacts(text)).and_then(|plan| {
        plan.check_brokers(scenario)?;
        current::complete(&plan, scenario, census, &mut findings)?;
        steps::schedule(&plan, scenario, census, max_partitions.unwrap_or(DEFAULT_MAX_PARTITIONS), &mut findings)
    });
    let summary = summary.map_err(|(line, message)| ImportError { file: file.to_owned(), line, message })?;
    Ok([summary, findings.remarks_with_omissions()].concat())
}

/// Returns the offset after a heading that starts a line.
fn after(text: &str, heading: &str) -> Option<usize> {
    let starts_line = |at: &usize| text[..*at].rsplit(['\n', '\r']).next().is_none_or(|it| it.trim().is_empty());
    text.match_indices(heading).map(|(at, _)| at).find(starts_line).map(|at| at + heading.len())
}

fn line_at(text: &str, offset: usize) -> usize {
    text[..offset].matches('\n').count() + 1
}

impl<'a> Plan<'a> {
    fn read(file: &'a str, text: &str) -> Result<Self, Error> {
        let (current, proposed) = (after(text, CURRENT), after(text, PROPOSED));
        if let (Some(at), None) = (current, proposed) {
            let message = "no proposed assignment follows; pass the whole output of `--generate`, or only the JSON";
            return Err((line_at(text, at), message.to_owned()));
        }
        let Some(proposed) = proposed else {
            return Ok(Self { place: Place { file, line: 1 }, current: Assignment::new(), proposed: parse(text)? });
        };
        if let (None, Some(at)) = (current, text[..proposed].find("\"partitions\"")) {
            return Err((line_at(text, at), format!("expected the line `{CURRENT}` above this assignment")));
        }
        if let Some(second) = after(&text[proposed..], PROPOSED) {
            return Err((line_at(text, proposed + second), "a second plan begins here; pass one at a time".to_owned()));
        }
        Ok(Self {
            place: Place { file, line: line_at(text, proposed) },
            current: current.map(|at| section(text, at)).transpose()?.unwrap_or_default(),
            proposed: section(text, proposed)?,
        })
    }

    fn check_brokers(&self, scenario: &Scenario) -> Result<(), Error> {
        let known: Vec<BrokerId> = scenario.cluster.kafka.initial_brokers().map(|broker| broker.id).collect();
        for entry in self.proposed.values().flat_map(BTreeMap::values) {
            if let Some(id) = entry.replicas.iter().find(|id| !known.contains(id)) {
                return Err(unknown_broker(entry.line, *id, scenario));
            }
        }
        Ok(())
    }
}

fn unknown_broker(line: usize, id: BrokerId, scenario: &Scenario) -> Error {
    let known: Vec<String> = scenario.cluster.kafka.initial_brokers().map(|broker| broker.id.to_string()).collect();
    let advice = "pass the files of all brokers with --cluster";
    (line, format!("the cluster runs no broker {id}, only [{}]; {advice}", known.join(", ")))
}

/// Reads the JSON object that follows the heading which ends at `offset`.
fn section(text: &str, offset: usize) -> Result<Assignment, Error> {
    let rest = text[offset..].trim_start_matches(|c: char| c.is_whitespace() || c == ':');
    let line = line_at(text, text.len() - rest.len());
    if !rest.starts_with('{') {
        return Err((line, "expected the JSON of an assignment after the heading".to_owned()));
    }
    let mut depth = 0_isize;
    let end = rest.find(|c| {
        depth += isize::from(c == '{') - isize::from(c == '}');
        depth == 0
    });
    parse(&("\n".repeat(line - 1) + end.map_or(rest, |end| &rest[..=end])))
}

fn parse(json: &str) -> Result<Assignment, Error> {
    let documents = node::documents(json).map_err(|(at, message)| (at.line, message))?;
    let [root] = &documents[..] else { return Err((1, "expected one JSON object".to_owned())) };
    if let Some(version) = root.get("version").filter(|version| version.scalar() != Some("1")) {
        return Err((version.at.line, "`version`: expected 1".to_owned()));
    }
    let mut all = Assignment::new();
    for item in root.get("partitions").map_or(&[][..], Node::items) {
        let line = item.at.line;
        let expected = |what: &str| (line, format!("each entry of `partitions` needs {what}"));
        let topic = item.text("topic").ok_or_else(|| expected("a `topic`"))?;
        let number = item.text("partition").and_then(|number| number.parse::<u16>().ok());
        let number = number.ok_or_else(|| expected("a `partition` from 0 to 65535"))?;
        let list = |key: &str| item.get(key).map_or(&[][..], Node::items).iter();
        let replicas: Option<Vec<BrokerId>> =
            list("replicas").map(|id| id.scalar()?.parse().ok().map(BrokerId)).collect();
        let Some(replicas) = replicas.filter(|ids| !ids.is_empty() && assignment::is_valid(ids)) else {
            return Err((
                line,
                format!("`replicas` of {topic}-{number}: expected different broker ids, such as [1,2,3]"),
            ));
        };
        if list("observers").next().is_some() {
            return Err((
                line,
                format!("{topic}-{number} has `observers`, which are not simulated; list only the other replicas"),
            ));
        }
        let entry = Entry { line, replicas, has_log_dirs: list("log_dirs").any(|dir| dir.scalar() != Some("any")) };
        if all.entry(topic.to_owned()).or_default().insert(number, entry).is_some() {
            return Err((line, format!("{topic}-{number} is listed twice")));
        }
    }
    if all.is_empty() { Err((root.at.line, "the plan lists no partition".to_owned())) } else { Ok(all) }
}
