//! Loads the files of a Compose project as Docker does: later files override earlier ones.

use std::collections::BTreeSet;

use faultline_scenario::census::Fact;
use faultline_scenario::yaml::node::{self, Node, Value};

use crate::assemble::several::File;
use crate::input::describe::Lines;
use crate::input::quoted;
use crate::remarks::findings::Hidden;
use crate::{Beside, Findings, Place};

/// Maximum number of files in a project.
const MAX_FILES: usize = 32;
/// Docker's default file names.
pub(crate) const DEFAULTS: &[&str] = &["compose.yaml", "compose.yml", "docker-compose.yml", "docker-compose.yaml"];
/// The first of these that exists next to a default file is merged in.
const OVERRIDES: &[&str] =
    &["compose.override.yml", "compose.override.yaml", "docker-compose.override.yml", "docker-compose.override.yaml"];

/// One Compose file.
pub(crate) struct Part {
    /// Path relative to the first file's directory.
    path: String,
    pub(crate) node: Node,
    /// Whether its services run. Other files are only loaded for `extends`.
    pub(crate) runs: bool,
}

/// The given files in order, followed by the files they refer to.
#[derive(Default)]
pub(crate) struct Project {
    pub(crate) parts: Vec<Part>,
    pub(crate) lines: Lines,
    /// Total number of lines so far.
    length: usize,
}

impl Project {
    /// Loads the files and those they refer to. Unreadable files are reported and skipped.
    pub(crate) fn load(files: &[File<'_>], read_file: Beside<'_>, findings: &mut Findings) -> Self {
        let mut project = Self::default();
        let first = files.first().map_or("", |(file, _)| file);
        // A shell glob sorts `docker-compose.override.yml` before the file that it overrides.
        let (last, before): (Vec<_>, Vec<_>) = files.iter().partition(|(file, _)| plain(file).contains(".override."));
        for (file, text) in before.into_iter().chain(last) {
            project.add(plain(file), file, text, true, findings);
        }
        project.report_other_projects(findings);

        if files.len() == 1
            && DEFAULTS.contains(&plain(first))
            && let Some((name, text)) = OVERRIDES.iter().find_map(|name| Some((*name, read_file(name)?)))
        {
            findings.assume(
                Place { file: first, line: 1 },
                format!("`{name}` in the same directory is merged in, as Docker Compose does"),
            );
            project.add(name, &sibling_path(first, name), &text, true, findings);
        }

        let mut next = 0;
        while next < project.parts.len() {
            for Named { path, line, runs } in named(&project.parts[next]) {
                if project.parts.iter().any(|part| part.path == path) {
                    continue;
                }
                if project.parts.len() >= MAX_FILES {
                    let what = format_args!("only {MAX_FILES} files of a Compose project are read");
                    findings.limit(Place { file: project.name(), line }, what);
                    break;
                }
                match read_file(&path) {
                    Some(text) => project.add(&path, &sibling_path(first, &path), &text, runs, findings),
                    None => {
                        let file = project.name().to_owned();
                        let hidden = Hidden::Facts(&Fact::ALL, "Pass the output of `docker compose config`.");
                        findings.unread(Place { file: &file, line }, hidden, format!("`{path}` cannot be read"));
                    }
                }
            }
            next += 1;
        }
        project
    }

    /// Reports complete projects that define the same service, such as one for each host. Merging would leave one.
    fn report_other_projects(&self, findings: &mut Findings) {
        let mut seen = BTreeSet::new();
        let projects = self.parts.iter().filter(|part| DEFAULTS.contains(&part.path.as_str()));
        for (key, service) in projects.filter_map(|part| super::services(&part.node)).flat_map(Node::entries) {
            if (service.get("image").is_some() || service.get("build").is_some()) && !seen.insert(&key.name) {
                let problem = format!("another project also has a service `{}`, and only one is imported", key.name);
                let remedy = "Pass only projects with one quorum and distinct node ids, or read the cluster with --bootstrap-server.";
                if ["kafka", "broker", "zoo", "zk", "controller"].iter().any(|word| key.name.contains(word)) {
                    let place = Place { file: self.name(), line: key.at.line };
                    findings.unread(place, Hidden::Facts(&Fact::ALL, remedy), problem);
                }
            }
        }
    }

    /// Returns the file name used for all findings. Lines are numbered across all files, so the line identifies the
    /// real file.
    pub(crate) fn name(&self) -> &str {
        self.lines.0.first().map_or("", |(name, _)| name)
    }

    fn add(&mut self, path: &str, name: &str, text: &str, runs: bool, findings: &mut Findings) {
        let before = self.length;
        self.lines.0.push((name.to_owned(), before));
        self.length += text.lines().count() + 1;
        let repaired = quoted::indented(text);
        let text = repaired.as_deref().unwrap_or(text);
        match node::documents(&format!("{}{text}", "\n".repeat(before))) {
            Ok(nodes) => {
                let parts = nodes.into_iter().map(|node| Part { path: normal(path), node, runs });
                self.parts.extend(parts);
            }
            Err((at, message)) => {
                let file = self.name().to_owned();
                findings.error(Place { file: &file, line: at.line }, message);
            }
        }
    }

    /// Returns the file that contains the service that `extends` refers to.
    pub(crate) fn home<'a>(&'a self, part: &'a Part, extends: &Node) -> Option<&'a Part> {
        let Some(file) = extends.text("file") else { return Some(part) };
        let path = from(part, file);
        self.parts.iter().find(|other| other.path == path)
    }
}

/// A file that another file refers to.
struct Named {
    path: String,
    line: usize,
    runs: bool,
}

/// Returns the files that a part refers to with `include` or `extends`.
fn named(part: &Part) -> Vec<Named> {
    let mut all = Vec::new();
    let mut add = |node: &Node, runs: bool| {
        let path = node.scalar().filter(|path| !path.contains('$'));
        all.extend(path.map(|path| Named { path: from(part, path), line: node.at.line, runs }));
    };
    let list = |node: &Node| if let Value::List(nodes) = &node.value { nodes.clone() } else { vec![node.clone()] };
    for entry in part.node.get("include").map(list).unwrap_or_default() {
        let paths = entry.get("path").map_or_else(|| vec![entry.clone()], list);
        for path in &paths {
            add(path, true);
        }
    }

    for (_, service) in super::services(&part.node).map(Node::entries).unwrap_or_default() {
        if let Some(file) = service.get("extends").and_then(|extends| extends.get("file")) {
            add(file, false);
        }
    }
    all
}

/// Resolves a path in `part` relative to the first file's directory.
fn from(part: &Part, path: &str) -> String {
    match part.path.rsplit_once('/') {
        Some((dir, _)) if !path.starts_with('/') => normal(&format!("{dir}/{path}")),
        _ => normal(path),
    }
}

/// Removes `.` and `..` components from a path.
pub(crate) fn normal(path: &str) -> String {
    let mut steps: Vec<&str> = Vec::new();
    for step in path.split('/') {
        match step {
            "." => {}
            ".." if steps.last().is_some_and(|last| !matches!(*last, ".." | "")) => drop(steps.pop()),
            step => steps.push(step),
        }
    }
    steps.join("/")
}

/// Returns the file name without its directory.
fn plain(path: &str) -> &str {
    path.rsplit(['/', '\\']).next().unwrap_or_default()
}

/// Resolves `path` relative to the directory of `first`, in the form the user would write.
pub(crate) fn sibling_path(first: &str, path: &str) -> String {
    if path.starts_with('/') {
        return path.to_owned();
    }
    first.strip_suffix(plain(first)).map_or_else(|| path.to_owned(), |dir| format!("{dir}{path}"))
}
