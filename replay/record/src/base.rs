//! Resolves the `base` of a scenario file.

use std::path::Path;

use faultline_scenario::census::{self, Census};
use faultline_scenario::yaml::node;
use faultline_scenario::{Scenario, ScenarioError, encoding, library};

/// Parses a scenario file. Its `base` is a library scenario, or a path relative to this file.
///
/// # Errors
/// The scenario or its base is invalid, or the base cannot be read.
pub fn parse(path: &Path, text: &str) -> Result<Scenario, Vec<ScenarioError>> {
    Scenario::parse_upon(&path.display().to_string(), text, &|name| text_of(path, name))
}

/// Like [`parse`], and also returns the census of each cluster.
///
/// # Errors
/// See [`parse`].
pub fn parse_with_census(path: &Path, text: &str) -> Result<(Scenario, Vec<Census>), Vec<ScenarioError>> {
    census::parse(&path.display().to_string(), text, &|name| text_of(path, name))
}

/// Parses a scenario file as if `cluster` were its base, so that its steps can name that cluster's topics. Returns
/// `None` if the file is not valid YAML, has a cluster of its own, or builds on another file.
pub fn parse_on(path: &Path, text: &str, cluster: &Scenario) -> Option<Result<Scenario, Vec<ScenarioError>>> {
    let root = node::documents(text)
        .ok()?
        .pop()
        .filter(|root| ["topology", "cluster", "clusters"].iter().all(|it| root.get(it).is_none()))?;
    let text = match root.text("base") {
        Some(base) if library::find(base).is_err() => return None,
        Some(_) => text.to_owned(),
        None if root.get("schedule").is_none() => return None,
        None if is_in_braces(text) => text.replacen('{', r#"{"base": "imported", "#, 1),
        None => format!("{text}\nbase: imported\n"),
    };
    let find = |name: &str| if is_path(name) { text_of(path, name) } else { Ok(cluster.to_yaml()) };
    Some(Scenario::parse_upon(&path.display().to_string(), &text, &find))
}

/// Returns the `base` of a scenario file, which is empty if it has none. Returns `None` for any other kind of text.
pub fn of_scenario_file(text: &str) -> Option<String> {
    if is_in_braces(text) {
        // Other tools' JSON can be huge, and is not worth parsing without one of these keys.
        if !text.contains("base\"") && !text.contains("topology") && !text.contains("base:") {
            return None;
        }
        let root = node::documents(text).ok()?.pop()?;
        let has = |key| root.get(key).is_some();
        let has_cluster = has("topology") && (has("cluster") || has("clusters"));
        return root.text("base").map(str::to_owned).or_else(|| has_cluster.then(String::new));
    }

    // The lines are not parsed, so that a broken scenario gets the scenario's errors and not those of an importer.
    let value = |key: &str| text.lines().find_map(|line| line.strip_prefix(key)?.strip_prefix(':'));
    let has_cluster = value("topology").is_some() && ["cluster", "clusters"].into_iter().any(|it| value(it).is_some());
    let base = value("base").and_then(|value| value.split(" #").next());
    base.map(|name| name.trim().trim_matches(['"', '\'']).to_owned()).or_else(|| has_cluster.then(String::new))
}

/// Returns whether a text is a JSON object, or a map in YAML's flow style.
fn is_in_braces(text: &str) -> bool {
    text.trim_start().starts_with('{')
}

fn text_of(file: &Path, name: &str) -> Result<String, String> {
    if !is_path(name) {
        return library::find(name).map(|entry| entry.text.to_owned());
    }
    let path = file.parent().unwrap_or(Path::new("")).join(name);
    crate::writer::ledger::add_input(&path).map_err(|collision| collision.to_string())?;
    let bytes = std::fs::read(&path).map_err(|error| format!("{}: {error}", path.display()))?;
    encoding::decode(&bytes).map_err(|error| format!("{}: {error}", path.display()))
}

/// Returns whether `name` is a path rather than the name of a library scenario.
pub fn is_path(name: &str) -> bool {
    name.contains(['/', '\\', '.'])
}
