//! Finds the project file. A file that was meant as one is returned or rejected, since a command that overlooked it
//! would pass on the built-in cluster.

use std::ffi::OsStr;
use std::path::{Path, PathBuf};

use faultline_import::{PROJECT_FILE, PROJECT_FILES};
use faultline_scenario::yaml::node::{self, Node, Value};

use crate::{Failure, input, output};

/// Names that are taken for mistakes.
const MISSPELT: [&str; 4] = [".faultline.yaml", ".faultline.yml", "Faultline.yaml", "Faultline.yml"];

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
    // A scenario's `cluster` is a map.
    let is_paths = |node: &Node| matches!(node.value, Value::List(_)) || node.scalar().is_some_and(|it| !it.is_empty());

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
    PROJECT_FILES.iter().any(|name| path.ends_with(name)) && kind(path) == Kind::Project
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
        && let Some(path) = present(dir, &MISSPELT).find(|path| kind(path) == Kind::Project)
    {
        return Err(Failure::Input(format!("{}: expected the name {PROJECT_FILE} for a project file", path.display())));
    }
    Ok(projects.pop())
}
