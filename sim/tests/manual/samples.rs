//! Sample output: `console` blocks of `$ sim` commands, each followed by an excerpt of what it prints.
//!
//! The commands of a page run in order in one directory, so that each can read the files of those before it. A block
//! that begins with an ellipsis shows more of the previous command's output. `MANUAL_ONLY=ci.md` selects one page.

use std::collections::BTreeSet;
use std::os::unix::process::CommandExt;
use std::path::Path;
use std::process::Command;
use std::{env, fs};

use super::excerpt::{self, ELLIPSIS, NotPrinted, without_figures};
use super::fences::{Fence, fences};
use super::{blocks, pages, root};
use crate::common::{FIX_RERUNS, all_output, program, skipped, test_dir, text, write};

/// The page that is checked without `FAULTLINE_SWEEPS`. Most others have full-size loads.
const QUICK_PAGE: &str = "runbooks.md";
/// The files that the manual tells the reader to copy to `conf`.
const EXAMPLE_CLUSTER: &str = "scenarios/library/stretch-cluster";
/// The application that the manual audits.
const EXAMPLE_SERVICE: &str = "sim/tests/readme/service.py";

/// The shell of a reader who follows one page.
struct Session {
    directory: tempfile::TempDir,
    /// Output of the last command.
    printed: String,
    /// Whether the last command ran an application, and therefore in real time.
    is_real_time: bool,
}

impl Session {
    fn new(fences: &[Fence]) -> Self {
        let directory = test_dir();
        let copy = |from: &Path, to: &str| write(directory.path(), to, fs::read(from).expect("an example is readable"));
        for entry in fs::read_dir(root().join(EXAMPLE_CLUSTER)).expect("the example is a directory") {
            let entry = entry.expect("the example is readable");
            copy(&entry.path(), &format!("conf/{}", entry.file_name().display()));
        }
        copy(&root().join(EXAMPLE_SERVICE), "service.py");

        for name in fences.iter().filter_map(Fence::file_name) {
            let parts = fences.iter().filter(|fence| fence.file_name() == Some(name));
            write(directory.path(), name, parts.map(|part| part.body).collect::<Vec<_>>().join("\n") + "\n");
        }
        Self { directory, printed: String::new(), is_real_time: false }
    }

    /// Runs a command without a shell, so that only `sim` can produce a sample. It may end with `> FILE`.
    fn run(&mut self, line: &str) {
        let arguments = line.strip_prefix("$ sim ").unwrap_or_else(|| panic!("`{line}` does not run `sim`"));
        let (arguments, file) =
            arguments.split_once(" > ").map_or((arguments, None), |(left, file)| (left, Some(file)));
        let words = shlex::split(&arguments.replace("\\\n", "")).expect("its quotes are closed");

        let mut command = program();
        // The commands that `sim` suggests begin with the name under which it was called.
        command.arg0("sim");
        // Each of these changes what `sim` prints, and the reader has none of them.
        for variable in ["CARGO_PKG_NAME", "GITHUB_ACTIONS", FIX_RERUNS] {
            command.env_remove(variable);
        }
        let output = command.current_dir(self.directory.path()).args(&words).output().expect("the binary runs");
        assert!(matches!(output.status.code(), Some(0 | 1)), "`{line}` has no result:\n{}", all_output(&output));

        self.printed = text(&output);
        self.is_real_time = words.iter().any(|word| word == "--");
        if let Some(file) = file {
            write(self.directory.path(), file, std::mem::take(&mut self.printed));
        }
    }

    /// Returns the current form of some lines of the last command's output.
    fn excerpt(&self, shown: &[&str], place: &str) -> Vec<String> {
        let current = excerpt::refreshed(shown, &self.printed).unwrap_or_else(|NotPrinted(part)| {
            panic!("{place}: nothing like this is printed:\n{part}\n\nThe output is:\n{}", self.printed)
        });
        if self.is_real_time && without_figures(&current.join("\n")) == without_figures(&shown.join("\n")) {
            return shown.iter().map(ToString::to_string).collect();
        }
        current
    }

    /// Runs the commands of a block, and returns the block with their current output.
    fn refreshed(&mut self, block: &str, place: &str) -> String {
        assert!(block.starts_with("$ ") || block.starts_with(ELLIPSIS), "{place}: a sample begins with its command");
        let lines: Vec<&str> = block.lines().collect();
        let mut current = Vec::new();
        for sample in lines.chunk_by(|_, next| !next.starts_with("$ ")) {
            let mut shown = sample;
            if sample[0].starts_with("$ ") {
                let continued = sample.iter().take_while(|line| line.ends_with('\\')).count();
                let command;
                (command, shown) = sample.split_at(continued + 1);
                self.run(&command.join("\n"));
                current.push(command.join("\n"));
            }
            current.extend(self.excerpt(shown, place));
        }

        let current = current.join("\n");
        assert!(!current.contains(env!("CARGO_PKG_VERSION")), "{place}: each release would outdate this sample");
        current
    }
}

/// Returns the numbers and the verdicts in a text.
fn figures(text: &str) -> BTreeSet<&str> {
    let words = text.split_whitespace().map(|word| word.trim_matches(|c: char| !c.is_alphanumeric()));
    let is_verdict = |word: &str| word.len() >= "PASS".len() && word.chars().all(|c| c.is_ascii_uppercase());
    words.filter(|word| word.starts_with(|c: char| c.is_ascii_digit()) || is_verdict(word)).collect()
}

/// Returns the figures that a sample is about to lose, but that its section still quotes.
fn outdated_quotes<'a>(page: &'a str, sample: &Fence<'a>, current: &str) -> Vec<&'a str> {
    let before = page[..sample.span.start].rsplit("\n#").next().unwrap_or_default();
    let after = page[sample.span.end..].split("\n#").next().unwrap_or_default();
    // `before` begins outside a code block, and `after` within one.
    let prose = before.split("```").step_by(2).chain(after.split("```").skip(1).step_by(2));
    let quoted: BTreeSet<&str> = prose.flat_map(figures).collect();

    let kept = figures(current);
    figures(sample.body).into_iter().filter(|figure| quoted.contains(figure) && !kept.contains(figure)).collect()
}

/// Runs the samples of a page, and returns what its author has to correct. With `rewrites`, it updates the samples.
fn check_page(path: &str, page: &str, rewrites: bool) -> Vec<String> {
    let fences = fences(page);
    let mut session = Session::new(&fences);
    let mut problems = Vec::new();
    for sample in fences.iter().filter(|fence| fence.language == "console") {
        let place = format!("{path}:{}", sample.line);
        let current = session.refreshed(sample.body, &place);
        if current == sample.body {
            continue;
        }

        if rewrites {
            // The tests of the generated tables may have rewritten the page meanwhile.
            let latest = fs::read_to_string(path).expect("a page is text");
            let fenced = |body| format!("```console\n{body}\n```");
            fs::write(path, latest.replacen(&fenced(sample.body), &fenced(&current), 1)).expect("it is writable");
        } else {
            problems.push(format!("{place} is out of date; MAKE_DOCS=1 updates it to:\n{current}"));
        }
        let quotes = outdated_quotes(page, sample, &current);
        if !quotes.is_empty() {
            problems.push(format!("{place}: correct the prose, which quotes the old sample: {}", quotes.join(", ")));
        }
    }
    problems
}

/// Checks that the README's samples show what its prose says, which regenerating them could silently undo.
fn check_readme() {
    let readme = fs::read_to_string(root().join("README.md")).expect("a page is text");
    let sample = |command| blocks(&readme, "console").find(|block| block.contains(command)).expect("it has the sample");
    assert!(sample("$ sim fuzz").contains("\nFAIL "), "the README's campaign finds no failure; add seeds");
    let has_two_controllers = sample("$ sim explain").contains("was elected in epoch");
    assert!(has_two_controllers, "the README explains no split brain; choose another seed");
}

#[test]
fn sample_output_is_what_the_program_prints() {
    let rewrites = env::var_os("MAKE_DOCS").is_some();
    let default = if rewrites || sweeps::enabled() { ".md" } else { QUICK_PAGE };
    let selected =
        env::var_os("MANUAL_ONLY").map_or_else(|| default.to_owned(), |name| name.to_string_lossy().into_owned());
    let mut pages = pages();
    pages.retain(|(path, page)| path.ends_with(&selected) && blocks(page, "console").next().is_some());
    assert!(!pages.is_empty(), "no page that ends in {selected} has a sample");
    let needs_python = |page: &str| blocks(page, "console").any(|sample| sample.contains("-- python3 "));
    if pages.iter().any(|(_, page)| needs_python(page)) && Command::new("python3").arg("--version").output().is_err() {
        skipped("the manual's audited service needs python3");
        pages.retain(|(_, page)| !needs_python(page));
    }

    let problems: Vec<String> = pages.iter().flat_map(|(path, page)| check_page(path, page, rewrites)).collect();
    assert!(problems.is_empty(), "{}", problems.join("\n\n"));
    check_readme();
}

#[test]
fn a_stale_sample_is_reported_and_rewritten_and_so_are_the_figures_that_the_prose_quotes() {
    let page = |count| {
        format!(
            "# Drill\n\n<!-- file: drill.sh -->\n```sh\nsleep 60\n```\n\n```console\n$ sim import --check drill.sh\n\
             drill.sh: {count} imported, 0 approximated, 0 skipped\n```\n\nAll 7 lines were imported.\n"
        )
    };
    let directory = test_dir();
    let path = directory.path().join("page.md").display().to_string();
    fs::write(&path, page(7)).unwrap();

    let problems = check_page(&path, &page(7), false);
    assert!(problems[0].contains("out of date") && problems[1].ends_with("old sample: 7"), "{problems:?}");
    assert_eq!(fs::read_to_string(&path).unwrap(), page(7));

    assert_eq!(check_page(&path, &page(7), true), problems[1..]);
    assert_eq!(fs::read_to_string(&path).unwrap(), page(1));
    assert_eq!(check_page(&path, &page(1), false), [""; 0]);
}
