//! The manual tells of commands that there are, and shows what they print.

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

fn pages() -> Vec<(String, String)> {
    let docs = fs::read_dir(root().join("docs"))
        .expect("there is a manual")
        .map(|entry| entry.expect("it can be read").path());
    let pages = docs.filter(|path| path.extension().is_some_and(|extension| extension == "md"));
    let read = |path: PathBuf| (path.display().to_string(), fs::read_to_string(&path).expect("a page is text"));
    pages.chain([root().join("README.md")]).map(read).collect()
}

/// The blocks of a page in that language.
fn blocks<'a>(page: &'a str, language: &'a str) -> impl Iterator<Item = &'a str> {
    let fences = page.split("\n```").skip(1).step_by(2);
    fences.filter_map(move |block| block.strip_prefix(language)?.strip_prefix('\n'))
}

/// What is typed after the program's name, in the shell blocks of a page.
fn typed(page: &str) -> Vec<Vec<String>> {
    let lines = blocks(page, "sh").flat_map(str::lines);
    let command = |line: &str| {
        let words = line.strip_prefix("sim ").or_else(|| line.split_once("-p sim -- ").map(|(_, words)| words))?;
        let words = words.split([';', '|', '>', '&']).next().unwrap_or(words);
        // A comment goes, as in a shell.
        shlex::split(words)
    };
    lines.filter_map(command).collect()
}

#[test]
fn every_command_of_the_manual_is_one() {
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

#[test]
fn every_link_of_the_manual_leads_somewhere() {
    for (page, text) in pages() {
        let targets = text.split("](").skip(1).filter_map(|rest| rest.split(')').next());
        for target in targets.filter(|target| !target.contains("://") && !target.starts_with('#')) {
            let file = target.split('#').next().unwrap_or(target);
            let path = Path::new(&page).with_file_name(file);
            assert!(path.exists(), "{page} links to {target}");
        }
    }
}

#[test]
fn the_readme_shows_what_a_run_prints() {
    let readme = fs::read_to_string(root().join("README.md")).expect("there is a readme");
    let shown = blocks(&readme, "text").next().expect("it shows a run");
    let folder = tempfile::tempdir().expect("a temporary folder can be made");
    let mut run = Command::new(env!("CARGO_BIN_EXE_sim"));
    run.current_dir(folder.path()).args(["run", "hw-truncation", "--seed", "1"]);
    let printed = String::from_utf8(run.output().expect("the binary runs").stdout).expect("output is UTF-8");
    assert!(printed.starts_with(shown.trim_end()), "README.md shows\n{shown}\nbut it prints\n{printed}");
}

#[test]
fn the_gate_runs_the_test_command_of_the_readme() {
    let read = |path: &str| fs::read_to_string(root().join(path)).expect("it is part of the project");
    let readme = read("README.md");
    let commands = blocks(&readme, "sh").next().expect("it begins with commands").lines();
    let commands: Vec<&str> = commands.map(|line| line.split('#').next().unwrap_or(line).trim_end()).collect();
    let [_, test] = commands[..] else { panic!("two commands are enough to begin with: {commands:?}") };
    assert!(test.starts_with("cargo test") && read(".ci/run").lines().any(|line| line == test), "{test}");
}

/// Every command that does something, by what is typed.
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
fn the_table_of_commands_is_that_of_the_program() {
    let mut table = "| command | what it does |\n|---|---|\n".to_owned();
    commands(&Cli::command(), "", &mut table);
    made::is_made("commands.md", "commands", &table);
}

#[test]
fn shells_and_man_learn_every_command() {
    let folder = tempfile::tempdir().expect("a temporary folder can be made");
    let sim = |words: &[&str]| {
        let run = Command::new(env!("CARGO_BIN_EXE_sim")).current_dir(folder.path()).args(words).output();
        let run = run.expect("the binary runs");
        (run.status.code(), String::from_utf8(run.stdout).expect("output is UTF-8"))
    };
    for shell in ["bash", "zsh", "fish", "elvish", "powershell"] {
        let (status, script) = sim(&["completions", shell]);
        assert!(status == Some(0) && script.contains("outcomes") && script.contains("keep-going"), "{shell}: {script}");
    }
    assert!(sim(&["completions", "bash", "--name", "faultline"]).1.contains("_faultline"));
    assert_eq!(sim(&["completions", "bash", "--name", "x; rm y"]), (Some(2), String::new()), "a script would run that");
    assert_eq!(sim(&["man", "pages"]).0, Some(0));
    let page = fs::read_to_string(folder.path().join("pages/sim-run.1")).expect("there is a page for each command");
    assert!(page.contains("keep\\-going"), "{page}");
    assert_eq!(sim(&["man", "pages/sim-run.1/below"]).0, Some(2), "no folder can be made in a file");
}
