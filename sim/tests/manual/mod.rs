//! Checks the manual's commands, links and sample output against the program.
//!
//! With `MAKE_DOCS=1`, the generated tables and the sample output are rewritten instead.

mod commands;
mod excerpt;
mod faults;
mod fences;
mod made;
mod samples;
mod tables;

use std::ffi::OsStr;
use std::fs;
use std::path::{Path, PathBuf};
use std::process::Output;

fn root() -> PathBuf {
    Path::new(env!("CARGO_MANIFEST_DIR")).join("..")
}

/// Returns the Markdown files in `directory` and its subdirectories.
fn markdown_files(directory: &Path) -> Vec<PathBuf> {
    let mut files = Vec::new();
    for entry in fs::read_dir(directory).expect("the manual is readable") {
        let path = entry.expect("the manual is readable").path();
        if path.is_dir() {
            files.extend(markdown_files(&path));
        } else if path.extension().is_some_and(|extension| extension == "md") {
            files.push(path);
        }
    }
    files
}

/// Returns the path and text of every page.
fn pages() -> Vec<(String, String)> {
    let mut paths = markdown_files(&root().join("docs"));
    paths.extend(["README.md", "CHANGELOG.md", "CONTRIBUTING.md"].map(|name| root().join(name)));
    let read = |path: PathBuf| (path.display().to_string(), fs::read_to_string(&path).expect("a page is text"));
    paths.into_iter().map(read).collect()
}

/// Returns the page's code blocks in the given language.
fn blocks<'a>(page: &'a str, language: &'a str) -> impl Iterator<Item = &'a str> {
    fences::fences(page).into_iter().filter(move |fence| fence.language == language).map(|fence| fence.body)
}

/// Returns the parts of the page outside its code blocks.
fn prose(page: &str) -> impl Iterator<Item = &str> {
    page.split("\n```").step_by(2)
}

fn sim(directory: &Path, words: &[impl AsRef<OsStr>]) -> Output {
    crate::common::program().current_dir(directory).args(words).output().expect("the binary runs")
}

/// Returns the anchor that GitHub generates for each heading of the page.
fn anchors(page: &str) -> Vec<String> {
    let anchor = |heading: &str| {
        let title = heading.trim_start_matches('#').trim().to_lowercase().replace(' ', "-");
        title.chars().filter(|c| c.is_alphanumeric() || matches!(c, '-' | '_')).collect()
    };
    prose(page).flat_map(str::lines).filter(|line| line.starts_with('#')).map(anchor).collect()
}

#[test]
fn every_link_in_the_manual_resolves() {
    for (page, text) in pages() {
        let targets = text.split("](").skip(1).filter_map(|rest| rest.split(')').next());
        for target in targets.filter(|target| !target.contains("://")) {
            let (file, anchor) = target.split_once('#').unwrap_or((target, ""));
            let path = if file.is_empty() { PathBuf::from(&page) } else { Path::new(&page).with_file_name(file) };
            assert!(path.exists(), "{page} links to {target}, which does not exist");
            if !anchor.is_empty() {
                let linked = fs::read_to_string(&path).expect("a page is text");
                let found = anchors(&linked).iter().any(|heading| heading == anchor);
                assert!(found, "{page} links to {target}, but there is no such heading");
            }
        }
    }
}

#[test]
fn ci_runs_the_test_command_of_the_readme() {
    let read = |path: &str| fs::read_to_string(root().join(path)).expect("it is part of the project");
    let readme = read("README.md");
    let commands = blocks(&readme, "sh").next().expect("it begins with commands").lines();
    let commands: Vec<&str> = commands.map(|line| line.split('#').next().unwrap_or(line).trim_end()).collect();
    let [_, test] = commands[..] else { panic!("two commands are enough to begin with: {commands:?}") };
    assert!(test.starts_with("cargo test") && read(".ci/run").lines().any(|line| line.trim() == test), "{test}");
}

#[test]
fn completions_and_man_pages_cover_the_commands() {
    let directory = tempfile::tempdir().expect("a temporary directory can be created");
    let sim = |words: &[&str]| {
        let run = sim(directory.path(), words);
        (run.status.code(), String::from_utf8(run.stdout).expect("output is UTF-8"))
    };
    for shell in ["bash", "zsh", "fish", "elvish", "powershell"] {
        let (status, script) = sim(&["completions", shell]);
        assert!(status == Some(0) && script.contains("outcomes") && script.contains("keep-going"), "{shell}: {script}");
    }
    assert!(sim(&["completions", "bash", "--name", "faultline"]).1.contains("_faultline"));
    assert_eq!(
        sim(&["completions", "bash", "--name", "x; rm y"]),
        (Some(2), String::new()),
        "a shell would execute it"
    );
    assert_eq!(sim(&["man", "pages"]).0, Some(0));
    let page = fs::read_to_string(directory.path().join("pages/sim-run.1")).expect("there is a page for each command");
    assert!(page.contains("keep\\-going"), "{page}");
    assert_eq!(sim(&["man", "pages/sim-run.1/below"]).0, Some(2), "a file cannot contain a directory");
}

#[test]
fn the_guides_tests_are_the_examples_that_run() {
    let read = |path: &str| fs::read_to_string(root().join(path)).expect("the file is text");
    let guide = read("docs/guides/tests.md");
    let examples = [
        ("python", "pytest/test_orders.py"),
        ("java", "spring/src/test/java/shop/OrdersTest.java"),
        ("go", "go/orders_test.go"),
    ];
    for (language, path) in examples {
        let shown = blocks(&guide, language).next().expect("the guide has a test in this language");
        assert!(
            read(&format!("tests/external/clients/examples/{path}")).contains(shown),
            "the guide differs from {path}"
        );
    }
}
