//! Sample output: `console` blocks of `$ sim` commands, each followed by the first lines that it prints.

use std::fs;
use std::path::Path;

use textwrap::{Options, WordSplitter};

use super::{blocks, pages, root, sim};

/// Width of a sample in columns, so that it needs no horizontal scrolling.
const WIDTH: usize = 100;

/// Wraps a line as on a terminal, with continuation lines indented past its label.
fn wrapped(line: &str) -> String {
    let mut text = line.trim_start().split_once("  ").map_or(line, |(_label, text)| text).trim_start();
    // The label of a step is its number and its time.
    if text.starts_with('+') {
        text = text.split_once("  ").map_or(text, |(_time, sentence)| sentence);
    }
    let indent = " ".repeat(line.len() - text.len());
    textwrap::fill(line, Options::new(WIDTH).subsequent_indent(&indent).word_splitter(WordSplitter::NoHyphenation))
}

/// Runs the command in the first line of `sample`, and returns it with enough output to replace the other lines.
fn rerun(sample: &str, directory: &Path) -> String {
    let command = sample.lines().next().unwrap_or_default();
    let output = sim(directory, &shlex::split(command).expect("its quotes are closed"));
    let printed = String::from_utf8(output.stdout).expect("output is UTF-8");
    let mut printed = printed.lines();
    let mut current = format!("$ sim {command}");
    while current.split('\n').count() < sample.split('\n').count() {
        let Some(line) = printed.next() else {
            panic!("`sim {command}` printed too few lines\n{}", String::from_utf8_lossy(&output.stderr));
        };
        current += &format!("\n{}", wrapped(line));
    }
    current
}

/// Returns a block with its current output. Its commands share a directory, so one can read the files of another.
fn refreshed(block: &str) -> String {
    let directory = tempfile::tempdir().expect("a temporary directory can be created");
    let samples = block.strip_prefix("$ sim ").expect("a console block starts with `$ sim`").split("\n$ sim ");
    samples.map(|sample| rerun(sample, directory.path())).collect::<Vec<_>>().join("\n")
}

/// Checks that the README's samples show what its prose says, which regenerating them could silently undo.
fn check_readme() {
    let readme = fs::read_to_string(root().join("README.md")).expect("a page is text");
    let sample = |command| blocks(&readme, "console").find(|block| block.contains(command)).expect("it has the sample");
    assert!(sample("$ sim fuzz").contains("\nFAIL "), "the README's campaign finds no failure; add seeds");
    let has_two_controllers = sample("$ sim explain").contains("was elected in epoch");
    assert!(has_two_controllers, "the README explains no split brain; take a replay file that its campaign prints");
}

#[test]
fn sample_output_is_what_the_program_prints() {
    let mut count = 0;
    for (page, text) in pages() {
        let mut current = text.clone();
        for block in blocks(&text, "console") {
            count += 1;
            // The samples have full-size loads. The gate's step `manual` runs all of them.
            if count > 1 && !sweeps::enabled() && std::env::var_os("MAKE_DOCS").is_none() {
                continue;
            }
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
    check_readme();
}
