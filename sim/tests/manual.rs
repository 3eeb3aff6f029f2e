//! Checks the manual's commands, links and sample output against the program.
//!
//! With `MAKE_DOCS=1`, the table of commands and the sample output are rewritten instead.

#[path = "../../scenarios/tests/made/mod.rs"]
mod made;

use std::fs;
use std::path::{Path, PathBuf};
use std::process::Command;

use clap::{CommandFactory, Parser};
use sim::cli::args::Cli;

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
    paths.extend(["README.md", "CHANGELOG.md"].map(|name| root().join(name)));
    let read = |path: PathBuf| (path.display().to_string(), fs::read_to_string(&path).expect("a page is text"));
    paths.into_iter().map(read).collect()
}

/// Returns the page's code blocks in the given language.
fn blocks<'a>(page: &'a str, language: &'a str) -> impl Iterator<Item = &'a str> {
    let fences = page.split("\n```").skip(1).step_by(2);
    fences.filter_map(move |block| block.strip_prefix(language)?.strip_prefix('\n'))
}

/// Returns the arguments of each `sim` command in the page's shell blocks.
fn typed(page: &str) -> Vec<Vec<String>> {
    let lines = blocks(page, "sh").flat_map(str::lines);
    let command = |line: &str| {
        let words = line.strip_prefix("sim ").or_else(|| line.split_once("-p sim -- ").map(|(_, words)| words))?;
        let words = words.split([';', '|', '>', '&']).next().unwrap_or(words);
        // `shlex` drops a trailing comment.
        shlex::split(words)
    };
    lines.filter_map(command).collect()
}

#[test]
fn every_command_in_the_manual_parses() {
    let mut count = 0;
    for (page, text) in pages() {
        for words in typed(&text) {
            count += 1;
            let parsed = Cli::try_parse_from([&["sim".to_owned()], &words[..]].concat());
            assert!(parsed.is_ok(), "{page}: sim {}\n{}", words.join(" "), parsed.unwrap_err());
        }
    }
    assert!(count >= 20, "only {count} commands were found");
}

/// Returns the anchor that GitHub generates for each heading of the page.
fn anchors(page: &str) -> Vec<String> {
    let prose = page.split("\n```").step_by(2).flat_map(str::lines);
    let anchor = |heading: &str| {
        let title = heading.trim_start_matches('#').trim().to_lowercase().replace(' ', "-");
        title.chars().filter(|c| c.is_alphanumeric() || matches!(c, '-' | '_')).collect()
    };
    prose.filter(|line| line.starts_with('#')).map(anchor).collect()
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

/// Runs the command in the first line of a `console` block. Returns the block with its current output, cut to the same
/// number of lines.
fn refreshed(block: &str) -> String {
    let (prompt, shown) = block.split_once('\n').expect("a console block has a command and its output");
    let words = prompt.strip_prefix("$ sim ").and_then(shlex::split).expect("a console block starts with `$ sim`");
    let directory = tempfile::tempdir().expect("a temporary directory can be created");
    let run = Command::new(env!("CARGO_BIN_EXE_sim")).current_dir(directory.path()).args(words).output();
    let printed = String::from_utf8(run.expect("the binary runs").stdout).expect("output is UTF-8");
    let count = shown.lines().count();
    let lines: Vec<&str> = printed.lines().take(count).collect();
    assert_eq!(lines.len(), count, "`{prompt}` printed too few lines");
    format!("{prompt}\n{}", lines.join("\n"))
}

#[test]
fn sample_output_is_what_the_program_prints() {
    let mut count = 0;
    for (page, text) in pages() {
        let mut current = text.clone();
        for block in blocks(&text, "console") {
            count += 1;
            let printed = refreshed(block);
            if std::env::var_os("MAKE_DOCS").is_none() {
                assert_eq!(block, printed, "{page} is out of date; run this test with MAKE_DOCS=1 to update it");
            }
            current = current.replace(block, &printed);
        }
        if current != text {
            fs::write(&page, current).expect("the page is writable");
        }
    }
    assert!(count >= 3, "only {count} samples were found");
}

#[test]
fn ci_runs_the_test_command_of_the_readme() {
    let read = |path: &str| fs::read_to_string(root().join(path)).expect("it is part of the project");
    let readme = read("README.md");
    let commands = blocks(&readme, "sh").next().expect("it begins with commands").lines();
    let commands: Vec<&str> = commands.map(|line| line.split('#').next().unwrap_or(line).trim_end()).collect();
    let [_, test] = commands[..] else { panic!("two commands are enough to begin with: {commands:?}") };
    assert!(test.starts_with("cargo test") && read(".ci/run").lines().any(|line| line == test), "{test}");
}

/// Appends a table row for each visible leaf command.
fn commands(command: &clap::Command, typed: &str, table: &mut String) {
    let typed = format!("{typed} {}", command.get_name()).trim().to_owned();
    let inner: Vec<_> = command.get_subcommands().filter(|inner| !inner.is_hide_set()).collect();
    if inner.is_empty() {
        let places = command.get_positionals().filter(|place| !place.is_hide_set()).map(|place| {
            let name = place.get_value_names().map_or_else(|| place.get_id().to_string(), |names| names[0].to_string());
            let name = name.to_uppercase().replace('|', "\\|");
            let name = if place.is_required_set() { name } else { format!("[{name}]") };
            if matches!(place.get_action(), clap::ArgAction::Append) {
                format!(" {name}...")
            } else {
                format!(" {name}")
            }
        });
        let about = command.get_about().map(ToString::to_string).unwrap_or_default().replace('|', "\\|");
        *table += &format!("| `{typed}{}` | {about} |\n", places.collect::<String>());
    }
    inner.into_iter().for_each(|inner| commands(inner, &typed, table));
}

#[test]
fn the_table_of_commands_matches_the_program() {
    let mut table = "| command | what it does |\n|---|---|\n".to_owned();
    commands(&Cli::command(), "", &mut table);
    made::assert_generated("reference/commands.md", "commands", &table);
}

#[test]
fn completions_and_man_pages_cover_the_commands() {
    let directory = tempfile::tempdir().expect("a temporary directory can be created");
    let sim = |words: &[&str]| {
        let run = Command::new(env!("CARGO_BIN_EXE_sim")).current_dir(directory.path()).args(words).output();
        let run = run.expect("the binary runs");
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
    let guide = read("docs/guides/applications.md");
    let examples = [
        ("python", "pytest/test_wan_cut.py"),
        ("java", "junit/src/test/java/WanCutTest.java"),
        ("go", "go/wan_cut_test.go"),
    ];
    for (language, path) in examples {
        let shown = blocks(&guide, language).next().expect("the guide has a test in this language");
        assert!(read(&format!("tests/clients/examples/{path}")).contains(shown), "the guide differs from {path}");
    }
}
