//! The part of a command's output that a sample shows, and how it is found again after the output has changed.

use std::collections::BTreeMap;
use std::ops::Range;

use textwrap::{Options, WordSplitter};

/// The line that stands for omitted output.
pub(super) const ELLIPSIS: &str = "  ...";
/// Width of a sample in columns, so that it needs no horizontal scrolling.
const WIDTH: usize = 100;
/// Fewest cells in a row of a table, as in the program's own wrapping.
const MIN_COLUMNS: usize = 4;
/// Lines that share fewer of their words are other lines, and not the same ones with new figures.
const MIN_SIMILARITY: f64 = 0.5;

/// Lines of a sample that resemble no part of the output.
#[derive(Debug, PartialEq)]
pub(super) struct NotPrinted(pub(super) String);

/// Wraps a line as on a terminal, with continuation lines indented past its label. Tables and commands stay whole.
fn wrapped(line: &str) -> String {
    let cells = line.split("  ").filter(|cell| !cell.trim().is_empty()).count();
    if cells >= MIN_COLUMNS || line.contains("  sim ") {
        return line.trim_end().to_owned();
    }

    let mut text = line.trim_start().split_once("  ").map_or(line, |(_label, text)| text).trim_start();
    // The label of a step is its number and its time.
    if text.starts_with('+') {
        text = text.split_once("  ").map_or(text, |(_time, sentence)| sentence);
    }
    let indent = " ".repeat(line.len() - text.len());
    textwrap::fill(line, Options::new(WIDTH).subsequent_indent(&indent).word_splitter(WordSplitter::NoHyphenation))
}

/// Returns the share of words that two texts have in common, from 0 to 1.
fn similarity(one: &str, other: &str) -> f64 {
    let mut counts: BTreeMap<&str, [u32; 2]> = BTreeMap::new();
    for (side, text) in [one, other].into_iter().enumerate() {
        for word in text.split_whitespace() {
            counts.entry(word).or_default()[side] += 1;
        }
    }
    let shared: u32 = counts.values().map(|[one, other]| 2 * one.min(other)).sum();
    let total: u32 = counts.values().flatten().sum();
    f64::from(shared) / f64::from(total.max(1))
}

/// Returns the consecutive lines that most resemble `part`, among those that begin at one of `starts`.
fn closest(part: &str, lines: &[String], starts: Range<usize>) -> Option<Range<usize>> {
    // Any longer run of lines is mostly new text.
    let max_lines = 2 * part.lines().count() + 1;
    let (mut best, mut best_similarity) = (None, MIN_SIMILARITY);
    for start in starts {
        for end in start + 1..=lines.len().min(start + max_lines) {
            let candidate = lines[start..end].join("\n");
            if candidate == part {
                return Some(start..end);
            }
            let similarity = similarity(part, &candidate);
            if similarity > best_similarity && !lines[start].is_empty() {
                (best, best_similarity) = (Some(start..end), similarity);
            }
        }
    }
    best
}

/// Returns `shown` with each part between its ellipses replaced by the corresponding lines of `printed`.
///
/// The parts are whole lines of the output, in its order. A sample may end early, but only an ellipsis omits lines
/// before or between its parts.
pub(super) fn refreshed(shown: &[&str], printed: &str) -> Result<Vec<String>, NotPrinted> {
    let lines: Vec<String> = printed.lines().map(wrapped).collect();
    let mut current = Vec::new();
    let mut next = 0;
    for (index, part) in shown.split(|line| *line == ELLIPSIS).enumerate() {
        if index > 0 {
            current.push(ELLIPSIS.to_owned());
        }
        if part.is_empty() {
            continue;
        }

        let part = part.join("\n");
        let starts = if index == 0 { 0..1 } else { next..lines.len() };
        let Some(found) = closest(&part, &lines, starts) else { return Err(NotPrinted(part)) };
        next = found.end;
        current.extend_from_slice(&lines[found]);
    }
    Ok(current)
}

/// Returns the words of a text without the figures that vary in real time: durations, and counts other than 0.
pub(super) fn without_figures(text: &str) -> Vec<&str> {
    let mut words = Vec::new();
    for word in text.split_whitespace() {
        // An overloaded machine adds a question mark to each time.
        if matches!(word.trim_end_matches('?'), "ms" | "s") {
            words.pop();
            words.push("DURATION");
        } else if word != "0" && word.parse::<f64>().is_ok() {
            words.push("COUNT");
        } else {
            // The plural depends on the count.
            words.push(word.trim_end_matches('s'));
        }
    }
    words
}

#[cfg(test)]
mod tests {
    use super::*;

    const PRINTED: &str =
        "PASS  no record of 20 was lost\n  Why  broker 1 was killed\n\nFailures\n  one site lost in 9 s\n";

    fn refresh(shown: &str) -> Result<String, NotPrinted> {
        refreshed(&shown.lines().collect::<Vec<_>>(), PRINTED).map(|lines| lines.join("\n"))
    }

    #[test]
    fn a_true_excerpt_stays_as_it_is() {
        for shown in ["", "PASS  no record of 20 was lost\n  ...\nFailures", "  ...\n  Why  broker 1 was killed\n  ..."]
        {
            assert_eq!(refresh(shown).as_deref(), Ok(shown));
        }
    }

    #[test]
    fn each_part_gets_its_new_figures() {
        let stale = "PASS  no record of 10 was lost\n  ...\nFailures\n  one site lost in 8 s";
        assert_eq!(refresh(stale), Ok(stale.replace("10", "20").replace('8', "9")));
    }

    #[test]
    fn a_silent_omission_or_half_a_line_is_restored() {
        let whole = "PASS  no record of 20 was lost\n  Why  broker 1 was killed";
        assert_eq!(refresh("PASS  no record of 20 was lost\n  Why  broker 1 was").as_deref(), Ok(whole));
        assert_eq!(
            refresh("PASS  no record of 20 was lost\nFailures\n  one site lost in 9 s"),
            Ok(PRINTED.trim().into())
        );
    }

    #[test]
    fn invented_or_reordered_lines_are_not_found() {
        assert_eq!(refresh("  ...\n  Fix  Set acks=all"), Err(NotPrinted("  Fix  Set acks=all".into())));
        assert_eq!(refresh("Failures"), Err(NotPrinted("Failures".into())));
        assert!(refresh("  ...\nFailures\n  ...\n  Why  broker 1 was killed").is_err());
    }

    #[test]
    fn real_time_changes_figures_but_not_whether_records_were_lost() {
        assert_eq!(without_figures("0 lost,  1 duplicate  900 ms"), without_figures("0 lost, 12 duplicates 1.2 s?"));
        assert_ne!(without_figures("0 lost"), without_figures("1 lost"));
    }
}
