//! Embeds the version and commit, for `--version` and for replay files.

use std::path::Path;
use std::process::Command;

/// Sources outside this crate that affect the events of a run.
const CRATES: [&str; 5] = ["../../models", "../../scenarios/core", "../../replay/analysis", "../engine", "../run"];

fn main() {
    let version = env!("CARGO_PKG_VERSION");
    let commit = checked_out().or_else(packaged);
    let named = commit.map_or_else(|| version.to_owned(), |commit| format!("{version} ({commit})"));
    println!("cargo::rustc-env=FAULTLINE_VERSION={named}");
    println!("cargo::rerun-if-changed=build.rs");
    println!("cargo::rerun-if-changed=src");
    for sources in CRATES.into_iter().filter(|path| Path::new(path).exists()) {
        println!("cargo::rerun-if-changed={sources}");
    }
}

/// Returns the checkout's commit, marked if its sources have changed since; `None` outside a checkout.
fn checked_out() -> Option<String> {
    // A directory inside another project's repository is not a checkout of this one.
    let _own = git(&["ls-files", "--error-unmatch", "build.rs"])?;
    let commit = git(&["rev-parse", "--short=7", "HEAD"])?;
    // The reflog changes with every commit and checkout.
    let log = git(&["rev-parse", "--git-path", "logs/HEAD"])?;
    if Path::new(&log).exists() {
        println!("cargo::rerun-if-changed={log}");
    }
    let changed = git(&[&["status", "--porcelain", "--", "src"][..], &CRATES].concat())?;
    Some(if changed.is_empty() { commit } else { format!("{commit}, changed") })
}

fn git(args: &[&str]) -> Option<String> {
    let output = Command::new("git").args(args).output().ok().filter(|output| output.status.success())?;
    Some(String::from_utf8(output.stdout).ok()?.trim().to_owned())
}

/// Returns the commit that `cargo package` recorded.
fn packaged() -> Option<String> {
    let noted = std::fs::read_to_string(".cargo_vcs_info.json").ok()?;
    let commit = noted.split("\"sha1\": \"").nth(1)?.get(..7)?;
    Some(commit.to_owned())
}
