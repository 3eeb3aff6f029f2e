//! Checks the facades' source: they export item by item, and a new export is documented and can grow.
//!
//! The source is read line by line, which relies on rustfmt's layout.

use std::collections::BTreeSet;
use std::fs;
use std::path::{Path, PathBuf};

const FACADES: [&str; 5] = ["models", "scenarios", "replay", "sim", "faultline_guest"];
const KEYWORDS: [&str; 9] = ["const fn", "async fn", "fn", "struct", "enum", "trait", "type", "const", "static"];

fn root() -> PathBuf {
    Path::new(env!("CARGO_MANIFEST_DIR")).join("../..")
}

fn read(file: &Path) -> String {
    fs::read_to_string(file).unwrap_or_else(|error| panic!("{}: {error}", file.display()))
}

/// Returns the text of all files with this extension below `path`.
fn read_all(path: &Path, extension: &str) -> String {
    if path.is_dir() {
        let entries = fs::read_dir(path).expect("the workspace is readable");
        entries.map(|entry| read_all(&entry.expect("the workspace is readable").path(), extension)).collect()
    } else if path.extension().is_some_and(|it| it == extension) {
        read(path)
    } else {
        String::new()
    }
}

/// Returns the directory of the workspace's crate that a Rust path starts with.
fn crate_directory(path: &str) -> Option<PathBuf> {
    let package = words(path).next()?.replace('_', "-");
    let manifest = read(&root().join("Cargo.toml"));
    let (_, rest) = manifest.split_once(&format!("\n{package} = {{ path = \""))?;
    Some(root().join(rest.split('"').next()?))
}

fn words(text: &str) -> impl Iterator<Item = &str> {
    text.split(|c: char| !c.is_alphanumeric() && c != '_').filter(|word| !word.is_empty())
}

fn last_segment(path: &str) -> &str {
    path.rsplit("::").next().unwrap_or(path)
}

/// Returns the name of the public item, other than a module, that the line defines.
fn defined_name(line: &str) -> Option<&str> {
    let item = line.strip_prefix("pub ")?;
    words(KEYWORDS.iter().find_map(|keyword| item.strip_prefix(keyword)?.strip_prefix(' '))?).next()
}

struct Export {
    /// The path that users write.
    path: String,
    /// The absolute path that it re-exports, or `path` for a definition.
    source: String,
}

#[derive(Default)]
struct Facades {
    /// Modules that the facades declare themselves. They may have aliases, because their contents are listed.
    modules: BTreeSet<String>,
    exports: Vec<Export>,
}

impl Facades {
    /// Adds the public items of a module, whose children are inline or in `directory`.
    fn add_module(&mut self, module: &str, text: &str, directory: &Path) {
        self.modules.insert(module.to_owned());
        let mut lines = text.lines();
        while let Some(line) = lines.next() {
            if let Some(name) = line.strip_prefix("pub mod ").and_then(|rest| words(rest).next()) {
                let child = directory.join(name);
                let body = if line.ends_with(';') {
                    read(&if child.is_dir() { child.join("mod.rs") } else { child.with_extension("rs") })
                } else if line.ends_with('{') {
                    let body = lines.by_ref().take_while(|line| *line != "}");
                    body.filter_map(|line| line.strip_prefix("    ")).collect::<Vec<_>>().join("\n")
                } else {
                    String::new()
                };
                self.add_module(&format!("{module}::{name}"), &body, &child);
            } else if let Some(start) = line.strip_prefix("pub use ").or(line.strip_prefix("pub extern crate ")) {
                let mut list = start.to_owned();
                while !list.ends_with(';') {
                    list += lines.next().expect("a `use` ends with a semicolon");
                }
                self.add_list(module, list.trim_end_matches(['}', ';', ',']));
            } else if let Some(name) = defined_name(line) {
                self.add_list(module, &format!("self::{name}"));
            }
        }
    }

    fn add_list(&mut self, module: &str, list: &str) {
        let (prefix, entries) = list.split_once('{').unwrap_or(("", list));
        assert!(!entries.contains('{'), "{module}: write one `pub use` for each module in `{list}`");
        for entry in entries.split(',').map(str::trim) {
            let (source, name) = entry.split_once(" as ").unwrap_or((entry, last_segment(entry)));
            let source = format!("{prefix}{source}");
            let source = match source.split_once("::") {
                Some(("self", rest)) => format!("{module}::{rest}"),
                Some(("super", rest)) => format!("{}{rest}", module.trim_end_matches(last_segment(module))),
                Some(("crate", rest)) => format!("{}::{rest}", words(module).next().unwrap_or(module)),
                _ => source,
            };
            self.exports.push(Export { path: format!("{module}::{name}"), source });
        }
    }

    /// Returns the exports that are neither released items nor aliases of listed modules.
    fn unreleased(&self) -> Vec<&Export> {
        let checks = concat!(include_str!("pinned/paths.rs"), include_str!("restored.rs"));
        let lists = checks.lines().filter_map(|line| line.strip_prefix("paths!("));
        let released: BTreeSet<String> = lists
            .filter_map(|list| list.split_once(": "))
            .flat_map(|(module, names)| words(names).map(move |name| format!("{module}::{name}")))
            .collect();
        self.exports.iter().filter(|it| !released.contains(&it.path) && !self.modules.contains(&it.source)).collect()
    }
}

/// Returns whether the item that starts at `lines[start]` can gain a field or variant without breaking its users.
fn can_grow(lines: &[&str], start: usize) -> bool {
    let header = lines[start];
    let mut attributes = lines[..start].iter().rev().take_while(|line| line.starts_with(['#', '/']));
    if attributes.any(|line| *line == "#[non_exhaustive]") {
        return true;
    }
    if !header.starts_with("pub struct ") {
        return !header.starts_with("pub enum ");
    }
    if header.ends_with([';', '}']) {
        return header.split_once('(').is_some_and(|(_, fields)| !fields.starts_with("pub "));
    }
    let mut body = lines[start + 1..].iter().take_while(|line| **line != "}");
    body.any(|line| line.starts_with(char::is_lowercase) && line.contains(": ") && !line.starts_with("pub "))
}

#[derive(Debug, PartialEq)]
enum Problem {
    /// A glob, a module or a crate.
    NotOneItem,
    /// A type with neither a private field nor `#[non_exhaustive]`.
    CannotGrow,
    NotInTheManual,
}

/// Checks a new export against the code of the crate that it comes from.
fn problem(export: &Export, code: &str, manual: &str) -> Option<Problem> {
    let name = last_segment(&export.source);
    let lines: Vec<&str> = code.lines().map(str::trim).collect();
    let definitions: Vec<usize> = (0..lines.len()).filter(|&index| defined_name(lines[index]) == Some(name)).collect();
    // A function may share its module's name, as in `check::check`.
    let is_module = lines.iter().any(|line| words(line).eq(["pub", "mod", name]))
        && !export.source.ends_with(&format!("::{name}::{name}"));
    if is_module || definitions.is_empty() {
        Some(Problem::NotOneItem)
    } else if !definitions.iter().all(|&start| can_grow(&lines, start)) {
        Some(Problem::CannotGrow)
    } else if !words(manual).any(|word| word == last_segment(&export.path)) {
        Some(Problem::NotInTheManual)
    } else {
        None
    }
}

#[test]
fn facades_export_single_items_and_new_ones_are_documented_and_can_grow() {
    let mut facades = Facades::default();
    for name in FACADES {
        let directory = crate_directory(name).expect("a facade is in the workspace").join("src");
        facades.add_module(name, &read(&directory.join("lib.rs")), &directory);
    }
    assert!(facades.exports.len() > 1000, "only {} exports were found", facades.exports.len());

    let manual = read_all(&root().join("docs"), "md");
    let mut problems = Vec::new();
    for export in facades.unreleased() {
        let code = crate_directory(&export.source).map(|it| read_all(&it, "rs")).unwrap_or_default();
        if let Some(problem) = problem(export, &code, &manual) {
            problems.push(format!("{} exports {}: {problem:?}", export.path, export.source));
        }
    }
    assert!(problems.is_empty(), "{}\nSee docs/reference/compatibility.md.", problems.join("\n"));
}

#[test]
fn each_kind_of_bad_export_is_found() {
    let code = "
        pub mod run;
        pub fn run() {}
        pub fn secret() {}
        #[non_exhaustive]
        #[derive(Debug)]
        pub enum Marked {}
        pub enum Closed {}
        pub struct Id(pub u32);
        pub struct Plain {
            /// Unit: seconds.
            pub age: u32,
        }
        pub struct Opaque {
            pub age: u32,
            pub(crate) id: u32,
        }";
    let problems = |list: &str| {
        let mut facades = Facades::default();
        facades.add_module("sim", &format!("pub mod new {{\n    pub use {list};\n}}"), Path::new(""));
        facades.unreleased().iter().filter_map(|it| problem(it, code, "run, Marked, Opaque")).collect::<Vec<_>>()
    };
    for list in ["inner::*", "inner::run", "inner as run", "inner::run::{self, Marked}"] {
        assert_eq!(problems(list), [Problem::NotOneItem], "{list}");
    }
    for list in ["inner::Closed", "inner::Id", "inner::{\n        Opaque, Plain,\n    }"] {
        assert_eq!(problems(list), [Problem::CannotGrow], "{list}");
    }
    assert_eq!(problems("inner::secret"), [Problem::NotInTheManual]);
    assert_eq!(problems("inner::run::{Marked, Opaque, run}"), []);
    assert_eq!(problems("crate::new as old"), []);
}
