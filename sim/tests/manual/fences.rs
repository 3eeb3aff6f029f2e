//! The kinds of code block that a page may have, so that no sample of output escapes `samples`.
//!
//! The program's output belongs in a `console` block. Source code needs only its language. Any other block needs one of
//! these comments on the line before it:
//!
//! | comment | block |
//! |---|---|
//! | `<!-- file: NAME -->` | A file that a sample on the same page reads. Blocks with the same name are joined. |
//! | `<!-- from Kafka -->` | Logs, files or results of real Kafka servers and clients, in a report for Kafka's tracker |
//! | `<!-- formula -->` | A single equation or inequality |

use std::ops::Range;

use super::pages;

const SOURCE_LANGUAGES: [&str; 7] = ["go", "java", "python", "rust", "sh", "toml", "yaml"];
/// The reports for Kafka's tracker, which describe no run of Faultline.
const KAFKA_REPORTS: &str = "docs/findings/reports/";
/// The words with which the program begins a result or a remark.
const OPENINGS: [&str; 12] = [
    "PASS ",
    "DEGRADED ",
    "FAIL ",
    "GOAL M",
    "SAFE ",
    "UNSAFE ",
    "CANNOT JUDGE ",
    "Nothing was lost",
    "reproduced",
    "not reproduced",
    "assumed: ",
    "note: ",
];

/// A fenced code block.
pub(super) struct Fence<'a> {
    /// Number of the line that opens it.
    pub(super) line: usize,
    pub(super) language: &'a str,
    /// Text of the comment on the line before it.
    marker: Option<&'a str>,
    /// Its lines, without the last newline.
    pub(super) body: &'a str,
    /// Position of `body` in the page.
    pub(super) span: Range<usize>,
}

impl<'a> Fence<'a> {
    /// Returns the name under which the samples of its page read this block.
    pub(super) fn file_name(&self) -> Option<&'a str> {
        self.marker?.strip_prefix("file: ")
    }
}

pub(super) fn fences(page: &str) -> Vec<Fence<'_>> {
    let mut found = Vec::new();
    let mut open: Option<Fence> = None;
    let (mut offset, mut previous) = (0, "");
    for (number, line) in (1..).zip(page.split_inclusive('\n')) {
        let next = offset + line.len();
        if let Some(language) = line.trim_end().strip_prefix("```") {
            if let Some(mut fence) = open.take() {
                fence.span.end = fence.span.start.max(offset - 1);
                fence.body = &page[fence.span.clone()];
                found.push(fence);
            } else {
                let marker = previous.strip_prefix("<!-- ").and_then(|text| text.strip_suffix(" -->\n"));
                open = Some(Fence { line: number, language, marker, body: "", span: next..next });
            }
        }
        (offset, previous) = (next, line);
    }
    assert!(open.is_none(), "a code block is not closed");
    found
}

#[derive(Debug, PartialEq)]
enum Problem {
    /// Neither a sample, nor source code, nor marked as something else.
    Unchecked,
    LooksLikeOutput,
    FileThatNoSampleReads,
    KafkaOutsideItsReports,
    NoFormula,
    /// A way to show code that `fences` does not see.
    OtherMarkup,
}

/// Returns whether a line, or its comment, reads like a prompt or like a line of a report.
fn looks_like_output(line: &str) -> bool {
    let comment = line.split_once("# ").or_else(|| line.split_once("// ")).map_or("", |(_, comment)| comment);
    [line, comment].into_iter().map(str::trim_start).any(|text| {
        let first_cell = text.split_once("  ").map_or("", |(cell, _)| cell);
        let has_label = first_cell.len() > 2
            && first_cell.starts_with(char::is_uppercase)
            && first_cell.chars().all(|c| c.is_alphabetic() || matches!(c, ' ' | '-'));
        has_label || text.starts_with("$ ") || OPENINGS.iter().any(|opening| text.starts_with(opening))
    })
}

fn problem_of(fence: &Fence, path: &str, all: &[Fence]) -> Option<Problem> {
    if fence.language == "console" {
        return None;
    }
    if fence.body.lines().any(looks_like_output) {
        return Some(Problem::LooksLikeOutput);
    }

    if let Some(name) = fence.file_name() {
        let samples = all.iter().filter(|other| other.language == "console");
        let commands = samples.flat_map(|sample| sample.body.lines()).filter(|line| line.starts_with("$ "));
        let is_read = commands.flat_map(str::split_whitespace).any(|word| word == name);
        return if is_read { None } else { Some(Problem::FileThatNoSampleReads) };
    }
    match fence.marker {
        Some("from Kafka") if path.contains(KAFKA_REPORTS) => None,
        Some("from Kafka") => Some(Problem::KafkaOutsideItsReports),
        Some("formula") if fence.body.contains('=') && !fence.body.contains('\n') => None,
        Some("formula") => Some(Problem::NoFormula),
        _ if SOURCE_LANGUAGES.contains(&fence.language) => None,
        _ => Some(Problem::Unchecked),
    }
}

/// Returns the problems of a page, each with the number of its line.
fn problems(path: &str, page: &str) -> Vec<(usize, Problem)> {
    let all = fences(page);
    let mut found = Vec::new();
    for fence in &all {
        if let Some(problem) = problem_of(fence, path, &all) {
            found.push((fence.line, problem));
        }
    }

    let (mut is_code, mut previous) = (false, "");
    for (number, line) in (1..).zip(page.lines()) {
        if line.starts_with("```") {
            is_code = !is_code;
        } else if !is_code {
            let is_indented_block = previous.is_empty() && (line.starts_with("    ") || line.starts_with('\t'));
            if is_indented_block || ["```", "~~~", "<pre", "<samp"].iter().any(|markup| line.contains(markup)) {
                found.push((number, Problem::OtherMarkup));
            }
        }
        previous = line;
    }
    found
}

#[test]
fn every_code_block_is_a_checked_sample_or_is_no_output() {
    let mut found = Vec::new();
    for (path, page) in pages() {
        for (line, problem) in problems(&path, &page) {
            found.push(format!("{path}:{line}: {problem:?}"));
        }
    }
    let help = "Show output in a `console` block; sim/tests/manual/fences.rs lists the other kinds.";
    assert!(found.is_empty(), "{}\n{help}", found.join("\n"));
}

#[test]
fn output_cannot_be_shown_without_a_check() {
    let (guide, report) = ("docs/guides/a.md", "docs/findings/reports/a.md");
    let cases = [
        (guide, "```text\n3 imported\n```\n", Problem::Unchecked),
        (guide, "```\n3 imported\n```\n", Problem::Unchecked),
        (guide, "```json\n{\"type\":\"summary\"}\n```\n", Problem::Unchecked),
        (guide, "<!-- no output -->\n```text\n3 imported\n```\n", Problem::Unchecked),
        (guide, "```sh\n$ sim run\n```\n", Problem::LooksLikeOutput),
        (guide, "```sh\nsim run   # FAIL  DATA LOSS\n```\n", Problem::LooksLikeOutput),
        (guide, "```yaml\n  Catch-up   41 s\n```\n", Problem::LooksLikeOutput),
        (report, "<!-- from Kafka -->\n```text\nPASS  No record was lost.\n```\n", Problem::LooksLikeOutput),
        (guide, "<!-- from Kafka -->\n```text\n3 imported\n```\n", Problem::KafkaOutsideItsReports),
        (guide, "<!-- file: a.txt -->\n```text\n3 imported\n```\n", Problem::FileThatNoSampleReads),
        (guide, "<!-- formula -->\n```text\nacks=1\n3 imported\n```\n", Problem::NoFormula),
        (guide, "It prints:\n\n    3 imported\n", Problem::OtherMarkup),
        (guide, "- It prints:\n  ```console\n", Problem::OtherMarkup),
        (guide, "~~~text\n", Problem::OtherMarkup),
        (guide, "<pre>3 imported</pre>\n", Problem::OtherMarkup),
    ];
    for (path, page, expected) in cases {
        let found: Vec<_> = problems(path, page).into_iter().map(|(_, problem)| problem).collect();
        assert_eq!(found, [expected], "{page}");
    }
}
