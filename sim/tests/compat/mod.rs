//! The interface that scripts and stored files have relied on since version 0.1.0: commands, flags, exit statuses, JSON
//! fields, names and file formats. Additions are allowed; nothing here may be removed or change its meaning.

mod campaigns;
mod commands;
mod json;
#[cfg(unix)]
mod pipes;
mod release;
mod statuses;
mod stored;
mod unwritable;
mod words;

use std::path::{Path, PathBuf};
use std::process::{Command, Output};

/// Returns a `sim` command that runs in `dir`.
fn sim(dir: &Path, args: &[&str]) -> Command {
    let mut command = crate::common::program();
    command.current_dir(dir).env_remove("GITHUB_ACTIONS").env("FAULTLINE_FIX_RERUNS", "0").args(args);
    command
}

/// Runs `sim`, and returns its exit status and everything that it printed.
fn run(dir: &Path, args: &[&str]) -> (Option<i32>, String) {
    let output = sim(dir, args).output().expect("the binary runs");
    (output.status.code(), text(&output))
}

fn test_dir() -> tempfile::TempDir {
    tempfile::tempdir().expect("a temporary directory can be created")
}

/// Returns a temporary directory with copies of the named data files.
fn temp_dir_with(names: &[&str]) -> tempfile::TempDir {
    let dir = test_dir();
    names.iter().for_each(|name| copy(name, dir.path()));
    dir
}

/// Returns the path of a data file.
fn data(name: &str) -> PathBuf {
    Path::new(env!("CARGO_MANIFEST_DIR")).join("tests/compat/data").join(name)
}

/// Returns the path of a file or directory that a release has written.
fn released(name: &str) -> PathBuf {
    Path::new(env!("CARGO_MANIFEST_DIR")).join("../tests/compat").join(name)
}

/// Copies a data file into `dir`.
fn copy(name: &str, dir: &Path) {
    std::fs::copy(data(name), dir.join(name)).expect("a file can be copied");
}

fn text(output: &Output) -> String {
    format!("{}{}", String::from_utf8_lossy(&output.stdout), String::from_utf8_lossy(&output.stderr))
}

/// Returns the words of `wanted` that do not occur in `text` as whole words.
fn missing<'a>(wanted: impl IntoIterator<Item = &'a str>, text: &str) -> Vec<&'a str> {
    let is_of_a_word = |c: char| c.is_ascii_alphanumeric() || matches!(c, '-' | '_');
    let words: std::collections::BTreeSet<&str> = text.split(|c| !is_of_a_word(c)).collect();
    wanted.into_iter().filter(|word| !words.contains(word)).collect()
}
