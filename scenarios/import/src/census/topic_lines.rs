//! Finds the topic that a line configures.

use faultline_scenario::census::{Census, CensusTopic};

/// The flags with which Kafka's tools name a topic.
const FLAGS: [&str; 2] = ["--topic", "--entity-name"];

/// Returns the declared topic that the command at a line names, if it names no other. Lines count from 1.
pub(super) fn declared<'a>(text: &str, line: usize, census: &'a Census) -> Option<&'a CensusTopic> {
    let lines = Vec::from_iter(text.lines());
    let (before, rest) = lines.split_at_checked(line.checked_sub(1)?)?;
    let continues = |line: &&&str| line.trim_end().ends_with('\\');
    let start = before.len() - before.iter().rev().take_while(continues).count();
    let length = before.len() - start + rest.iter().take_while(continues).count() + 1;

    let command = lines.iter().skip(start).take(length);
    let words = command.flat_map(|line| line.split([' ', '\t', '=', '"', '\'', ',', '\\', ';', ']']));
    let words = Vec::from_iter(words.filter(|word| !word.is_empty()));
    let mut names = words.windows(2).filter(|pair| FLAGS.contains(&pair[0])).map(|pair| pair[1]);
    let name = names.next()?;
    if names.any(|other| other != name) {
        return None;
    }
    census.topics.iter().find(|topic| topic.name == name)
}
