//! Helpers for the tests that run the `sim` binary.

pub(crate) mod savings;
pub(crate) mod server;

use std::io::Write;
use std::path::Path;
use std::process::{Command, Output};

/// The limit on reruns for fixes. Tests that are not about fixes save their cost.
pub(crate) const FIX_RERUNS: &str = "FAULTLINE_FIX_RERUNS";

/// Flags that save about half of an audit's events, for tests that do not depend on the load or on exact outages.
pub(crate) const LIGHT_AUDIT: &str = "--rate 2 --set replica.fetch.wait.max.ms=2000 --set fetch.max.wait.ms=2000";

pub(crate) fn test_dir() -> tempfile::TempDir {
    tempfile::tempdir().expect("a temporary directory can be created")
}

/// Writes a file, and creates the directories that lead to it.
pub(crate) fn write(directory: &Path, name: &str, contents: impl AsRef<[u8]>) {
    let path = directory.join(name);
    std::fs::create_dir_all(path.parent().unwrap_or(directory)).expect("a directory can be created");
    std::fs::write(path, contents).expect("a file can be written");
}

/// Returns a command that runs `sim` on the account of the current test, so that the gate can list the heaviest.
pub(crate) fn program() -> Command {
    let mut command = Command::new(env!("CARGO_BIN_EXE_sim"));
    charge_to_test(&mut command);
    command
}

/// Counts a command's events for the current test, whose name the harness gives to its thread.
pub(crate) fn charge_to_test(command: &mut Command) {
    command.env("FAULTLINE_METER_OWNER", std::thread::current().name().unwrap_or_default());
}

/// Returns a command that runs `sim` in `directory`, with the same output on GitHub as elsewhere.
pub(crate) fn command(directory: &Path) -> Command {
    let mut command = program();
    command.current_dir(directory).env_remove("GITHUB_ACTIONS").env(FIX_RERUNS, "0");
    command
}

pub(crate) fn sim(directory: &Path, args: &[&str]) -> Output {
    command(directory).args(args).output().expect("the binary runs")
}

/// Runs `sim` with the space-separated words of `line`.
pub(crate) fn sim_line(directory: &Path, line: &str) -> Output {
    sim(directory, &line.split_whitespace().collect::<Vec<_>>())
}

pub(crate) fn text(output: &Output) -> String {
    String::from_utf8(output.stdout.clone()).expect("output is UTF-8")
}

pub(crate) fn errors(output: &Output) -> String {
    String::from_utf8(output.stderr.clone()).expect("errors are UTF-8")
}

/// Returns standard output, followed by standard error.
pub(crate) fn all_output(output: &Output) -> String {
    text(output) + &errors(output)
}

pub(crate) fn parse_lines(text: &str) -> Vec<serde_json::Value> {
    text.lines().map(|line| serde_json::from_str(line).expect("each line is JSON")).collect()
}

/// Returns the data that an HTML report embeds.
pub(crate) fn page_data(file: &Path) -> serde_json::Value {
    let html = std::fs::read_to_string(file).expect("the page was written");
    let (_, rest) = html.split_once("application/json\">").expect("the page has data");
    serde_json::from_str(rest.split_once("</script>").expect("the element ends").0).expect("the data is JSON")
}

/// Returns the first JSON line of a type.
#[track_caller]
pub(crate) fn of_type<'a>(lines: &'a [serde_json::Value], kind: &str) -> &'a serde_json::Value {
    let Some(line) = lines.iter().find(|line| line["type"] == kind) else { panic!("no line has the type {kind}") };
    line
}

/// Asserts the exit status, and returns standard output.
#[track_caller]
pub(crate) fn assert_exit(output: &Output, status: i32) -> String {
    assert_eq!(output.status.code(), Some(status), "{}", all_output(output));
    text(output)
}

/// Asserts that the exit status is that of the verdict with which standard output begins, and returns that output.
#[track_caller]
pub(crate) fn assert_verdict_status(output: &Output) -> String {
    let text = text(output);
    let status = match text.split_once("  ").map(|(verdict, _)| verdict) {
        Some("PASS" | "DEGRADED" | "GOAL MET" | "SAFE") => 0,
        Some("FAIL" | "GOAL MISSED" | "UNSAFE") => 1,
        Some("CANNOT JUDGE") => 2,
        _ => panic!("the output begins with no verdict:\n{}", all_output(output)),
    };
    assert_exit(output, status)
}

/// Asserts exit status 2, with `expected` in standard error.
#[track_caller]
pub(crate) fn assert_refused(output: &Output, expected: &str) {
    assert_eq!(output.status.code(), Some(2), "expected `{expected}`:\n{}", all_output(output));
    assert_contains(&errors(output), &[expected]);
}

#[track_caller]
pub(crate) fn assert_contains(text: &str, parts: &[&str]) {
    for part in parts {
        assert!(text.contains(part), "`{part}` is missing in:\n{text}");
    }
}

/// Returns the first line that contains all `parts`.
#[track_caller]
pub(crate) fn line_with<'a>(text: &'a str, parts: &[&str]) -> &'a str {
    let line = text.lines().find(|line| parts.iter().all(|part| line.contains(part)));
    let Some(line) = line else { panic!("no line contains {parts:?} in:\n{text}") };
    line
}

/// Reports a skipped test on the real standard error, which the test harness does not capture.
pub(crate) fn skipped(why: &str) {
    std::io::stderr().write_all(format!("skipped: {why}\n").as_bytes()).expect("standard error is writable");
}

/// Applies the edits of an audit's `recommendation` line to the files in `directory`.
pub(crate) fn apply_edits(directory: &Path, recommendation: &serde_json::Value) {
    // An edit may add lines, so later lines come first.
    for edit in recommendation["edits"].as_array().unwrap().iter().rev() {
        let Some(path) = edit["file"].as_str().map(|file| directory.join(file)) else { continue };
        let old = if path.exists() { std::fs::read_to_string(&path).unwrap() } else { String::new() };
        let mut lines: Vec<&str> = old.lines().collect();
        let new = edit["text"].as_str().unwrap();
        match edit["line"].as_u64() {
            Some(number) => lines[number as usize - 1] = new,
            None => lines.push(new),
        }
        std::fs::write(path, lines.join("\n")).unwrap();
    }
}
