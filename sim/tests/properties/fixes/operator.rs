//! Carries out a printed fix: edits the files, runs the commands, and changes the stops in the user's command.

use std::collections::{BTreeMap, BTreeSet};

use serde_json::Value;

use super::deployment::{AT_CREATION, Deployment, has_role, properties, set_property};
use super::tools::{Shell, split};
use super::{Case, prose};
use crate::properties::answers::question::{Answer, Question, list, number, word};
use crate::properties::harness::ensure;

/// Beginnings of notes that only describe the work behind the fix's edits.
const EXPLANATIONS: [&str; 2] = ["stop the voter on ", "new ZooKeeper server on "];

/// The reason why a fix was not carried out.
#[derive(Debug)]
pub(super) enum Obstacle {
    /// An edit or a command is wrong, which is a counterexample.
    Refused(String),
    /// The fix changes existing topics, which the input does not list.
    NoListing,
    /// The fix is a sentence that takes a person to carry out.
    Prose(String),
    /// The fix postpones a stop that has no phrase of its own.
    NoPhrase,
}

impl From<String> for Obstacle {
    fn from(why: String) -> Self {
        Self::Refused(why)
    }
}

/// Returns the case after a fix, with its files in a directory of their own.
pub(super) fn apply(before: &Case, answer: &Answer, fix: &Value) -> Result<Case, Obstacle> {
    let mut after = before.clone();
    change_faults(&mut after.question, answer, fix)?;
    if prose::is_needed(fix) {
        prose::apply(&mut after.deployment, fix)?;
    } else {
        follow_instructions(&mut after.deployment, fix)?;
    }
    keep_unlisted_topics(&before.deployment, &mut after.deployment, fix);

    // Answers are remembered by directory, so no two fixes may share one.
    let mut names = (1..).map(|number| before.question.directory.with_file_name(format!("after-{number}")));
    after.question.directory = names.find(|directory| !directory.exists()).expect("the names do not end");
    after.deployment.write(&after.question.directory);
    Ok(after)
}

fn change_faults(question: &mut Question, answer: &Answer, fix: &Value) -> Result<(), Obstacle> {
    for postponed in list(&fix["postponed"]) {
        let start = answer.start_ms(number(&postponed["fault"]));
        // A phrase with several targets would have to be split.
        let mut single = question.faults.iter_mut().filter(|fault| fault.text.matches("broker").count() == 1);
        let fault = single.find(|fault| Some(fault.at_ms) == start).ok_or(Obstacle::NoPhrase)?;
        fault.at_ms = number(&postponed["at_ns"]) / 1_000_000;
    }

    for pair in flags(fix)?.chunks_exact(2).filter(|pair| pair[0] == "--fault") {
        question.options.push(format!("--fault={}", pair[1]));
    }
    Ok(())
}

/// Returns the words of the flags with which a fix's text says to rerun.
pub(super) fn flags(fix: &Value) -> Result<Vec<String>, String> {
    let code = word(&fix["text"]).split('`').skip(1).step_by(2).find(|code| code.starts_with("--"));
    split(code.unwrap_or_default())
}

/// Makes a fix's edits, and runs its commands.
pub(super) fn follow_instructions(deployment: &mut Deployment, fix: &Value) -> Result<(), Obstacle> {
    for field in ["edits", "commands", "rollback", "hazards", "needs"] {
        if !fix[field].is_array() {
            return Err(format!("the fix has no list `{field}`").into());
        }
    }

    let (notes, edits): (Vec<&Value>, _) = list(&fix["edits"]).iter().partition(|edit| edit["file"].is_null());
    let created = edit_files(&mut deployment.files, &edits)?;
    for note in notes {
        follow_note(deployment, word(&note["text"]))?;
    }

    let plans = serde_json::from_value(fix["plans"].clone()).map_err(|error| format!("plans: {error}"))?;
    let mut shell = Shell { deployment, plans, started: BTreeSet::new() };
    for command in list(&fix["commands"]).iter().map(word) {
        match shell.run(command) {
            Err(Obstacle::Refused(why)) => return Err(format!("`{command}`: {why}").into()),
            other => other?,
        }
    }

    if let Some(idle) = created.difference(&shell.started).next() {
        return Err(format!("{idle} is not among the user's files, and no command starts it").into());
    }
    if !created.is_empty() && list(&fix["needs"]).is_empty() {
        return Err(format!("the fix does not say that it needs machines for {created:?}").into());
    }
    Ok(())
}

/// Returns the paths of the files that the edits create.
fn edit_files(files: &mut BTreeMap<String, String>, edits: &[&Value]) -> Result<BTreeSet<String>, String> {
    let mut created = BTreeSet::new();
    for path in BTreeSet::from_iter(edits.iter().map(|edit| word(&edit["file"]))) {
        if !files.contains_key(path) {
            created.insert(path.to_owned());
        }
        let text = files.entry(path.to_owned()).or_default();
        let mut lines = Vec::from_iter(text.lines());
        let (count, mut replaced) = (lines.len(), BTreeSet::new());

        // Line numbers are those before all edits, so a replacement by several lines stays one item.
        for edit in edits.iter().filter(|edit| edit["file"] == path) {
            let Some(line) = edit["line"].as_u64().map(|line| line as usize) else {
                lines.push(word(&edit["text"]));
                continue;
            };
            ensure!((1..=count).contains(&line), "{path} has no line {line}");
            ensure!(replaced.insert(line), "{path}:{line} is replaced twice");
            lines[line - 1] = word(&edit["text"]);
        }
        *text = lines.join("\n") + "\n";
    }
    Ok(created)
}

fn follow_note(deployment: &mut Deployment, note: &str) -> Result<(), Obstacle> {
    if EXPLANATIONS.iter().any(|start| note.starts_with(start)) {
        return Ok(());
    }
    if note.contains("`kafka-topics.sh --describe`") && deployment.clusters.iter().any(|it| it.topics.is_empty()) {
        // Without a listing, the import creates the topics anew, which stands for their reassignment.
        return Ok(());
    }
    Err(Obstacle::Prose(note.to_owned()))
}

/// Reverts the changed defaults of new topics, unless the fix says to reassign the existing ones. Without a listing,
/// the import would apply them to topics that Kafka leaves as they are.
fn keep_unlisted_topics(before: &Deployment, after: &mut Deployment, fix: &Value) {
    if fix.to_string().to_lowercase().contains("reassign") {
        return;
    }
    for (path, old) in &before.files {
        let is_server = has_role(path, old, "broker") || has_role(path, old, "controller");
        if !is_server || before.cluster_of(path).is_some_and(|cluster| !cluster.topics.is_empty()) {
            continue;
        }
        let text = after.files.get_mut(path).expect("no edit deletes a file");
        for (key, value) in properties(old).iter().filter(|(key, _)| AT_CREATION.contains(&key.as_str())) {
            if properties(text).get(key) != Some(value) {
                set_property(text, key, value);
            }
        }
    }
}
