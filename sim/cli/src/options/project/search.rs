//! Finds the project file. A file that was meant as one is returned or rejected, since a command that overlooked it
//! would pass on the built-in cluster.

use std::ffi::OsStr;
use std::path::{Path, PathBuf};

use faultline_import::{PROJECT_FILE, PROJECT_FILES};
use faultline_scenario::yaml::node::{self, Node, Value};

use crate::{Failure, input, output};

/// Size above which a file with another extension cannot be meant as a project.
const MAX_PROJECT_BYTES: u64 = 1 << 20;

/// The kinds of file that may have the project file's name.
#[derive(PartialEq, Eq)]
enum Kind {
    Project,
    Scenario,
    /// A workflow of GitHub Actions.
    Workflow,
}

/// Classifies a file. Anything doubtful counts as a project, whose reader then reports the line at fault.
fn kind(path: &Path) -> Kind {
    let documents = input::read(path).ok().and_then(|text| node::documents(&text).ok());
    let Some([root]) = documents.as_deref() else { return Kind::Project };
    let has = |key: &str| root.get(key).is_some();

    if root.get("cluster").is_some_and(is_paths) || ["goal", "accept", "deny"].into_iter().any(has) {
        Kind::Project
    } else if has("base") || has("topology") {
        Kind::Scenario
    } else if has("jobs") {
        Kind::Workflow
    } else {
        Kind::Project
    }
}

/// Returns whether a word of the command line names a project file.
pub(super) fn is_project(word: &OsStr) -> bool {
    let path = Path::new(word);
    if PROJECT_FILES.iter().any(|name| path.ends_with(name)) {
        return kind(path) == Kind::Project;
    }

    // Under another name it must be unmistakable. A pipe can be read only once, so it is never tested.
    let has_extension = path.extension().is_some_and(|it| it == "yaml" || it == "yml" || it == "json");
    if !has_extension || !path.metadata().is_ok_and(|file| file.is_file() && file.len() <= MAX_PROJECT_BYTES) {
        return false;
    }
    let documents = input::read(path).ok().and_then(|text| node::documents(&text).ok());
    let Some([root]) = documents.as_deref() else { return false };
    let has = |key: &str| root.get(key).is_some();
    // A campaign's summary has a `type`, and a `cluster` too.
    root.get("cluster").is_some_and(is_paths)
        && !["base", "topology", "type"].into_iter().any(has)
        && (root.entries().len() == 1 || ["goal", "accept", "deny", "set", "exclude"].into_iter().any(has))
}

/// Returns whether a `cluster` names files. A scenario's is a map.
fn is_paths(node: &Node) -> bool {
    matches!(node.value, Value::List(_)) || node.scalar().is_some_and(|it| !it.is_empty())
}

/// Returns the project file in the working directory, whether or not it is valid.
pub(super) fn here() -> Option<PathBuf> {
    present(Path::new(""), &PROJECT_FILES).find(|path| kind(path) == Kind::Project)
}

/// Returns those of the files that exist, if only as a broken link.
pub(super) fn present(dir: &Path, names: &[&str]) -> impl Iterator<Item = PathBuf> {
    names.iter().map(|name| dir.join(name)).filter(|path| path.symlink_metadata().is_ok())
}

/// Looks in the working directory and in its parents, up to the root of the repository if there is one.
///
/// # Errors
/// A directory has two project files, or one with a misspelt name.
pub(super) fn find() -> Result<Option<PathBuf>, Failure> {
    let here = std::env::current_dir().map_err(|error| Failure::Input(format!("the working directory: {error}")))?;
    for (level, dir) in here.ancestors().enumerate() {
        let found = find_in(Path::new(&"../".repeat(level)))?;
        if found.is_some() || dir.join(".git").exists() {
            return Ok(found);
        }
    }
    Ok(None)
}

fn find_in(dir: &Path) -> Result<Option<PathBuf>, Failure> {
    let mut projects = Vec::new();
    for path in present(dir, &PROJECT_FILES) {
        match kind(&path) {
            Kind::Project => projects.push(path),
            Kind::Scenario => output::print_stderr(format_args!(
                "note: {} is a scenario, not a project file; pass its name to test it",
                path.display()
            )),
            Kind::Workflow => {}
        }
    }

    if let [first, second] = &projects[..] {
        let (first, second) = (first.display(), second.display());
        return Err(Failure::Input(format!("{first} and {second} are both project files; keep only one")));
    }
    if projects.is_empty()
        && let Some(path) = misnamed(dir)
    {
        return Err(Failure::Input(format!("{}: expected the name {PROJECT_FILE} for a project file", path.display())));
    }
    Ok(projects.pop())
}

/// Returns a file that has nearly the name of a project file, and seems to be meant as one.
fn misnamed(dir: &Path) -> Option<PathBuf> {
    // A parent directory may allow access without a listing.
    let entries = dir.join(".").read_dir().ok()?;
    entries.flatten().map(|entry| dir.join(entry.file_name())).filter(|path| is_misnamed(path)).min()
}

fn is_misnamed(path: &Path) -> bool {
    let name = path.file_name().unwrap_or_default().to_string_lossy().to_lowercase();
    let Some(extension) = name.trim_start_matches('.').strip_prefix("faultline.") else { return false };
    let text = || String::from_utf8_lossy(&input::disk::read(path).unwrap_or_default()).into_owned();
    match extension {
        "yaml" | "yml" => kind(path) == Kind::Project,
        _ if !path.metadata().is_ok_and(|file| file.is_file() && file.len() <= MAX_PROJECT_BYTES) => false,
        // A campaign's summary often has this name, and has a `cluster` too.
        "json" => serde_json::from_str::<serde_json::Value>(&text()).is_ok_and(|root| {
            root.get("type").is_none() && (root["cluster"].is_string() || root["cluster"].is_array())
        }),
        "toml" => text().lines().any(|line| line.starts_with("cluster")),
        _ => false,
    }
}
