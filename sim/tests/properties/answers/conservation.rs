//! Each acknowledged record is read, skipped, lost, deleted on time, or still unread.

use std::collections::{BTreeMap, BTreeSet};

use super::question::{Answer, Question, list, number, word};
use super::{Checked, Outcome};
use crate::properties::harness::ensure;

pub(super) fn check(question: &Question, answer: &Answer) -> Checked {
    // A run that stops at a violation has no final read, and an operator may delete any record.
    let has_deletion = question
        .faults
        .iter()
        .any(|fault| ["delete-records", "delete-topic"].iter().any(|kind| fault.text.starts_with(kind)));
    if answer.has_effect("stopped") || has_deletion {
        return Ok(Outcome::DoesNotApply);
    }

    let warm_up = number(&answer.line("run")["warm_up_ns"]);
    let (mut acknowledged, mut read) = (BTreeSet::new(), BTreeSet::new());
    let mut leaders = BTreeMap::new();
    let mut has_deleted = false;
    for line in answer.of_type("observation").filter(|line| line["what"]["partition"]["topic"] == 0) {
        let what = &line["what"];
        let partition = number(&what["partition"]["partition"]);
        match word(&what["kind"]) {
            "send_ok" if number(&line["at"]) >= warm_up => _ = acknowledged.insert(number(&what["value"])),
            "poll" => read.extend(list(&what["values"]).iter().map(number)),
            "leader_begin" => _ = leaders.insert(partition, &line["process"]),
            "log_start" => has_deleted |= what["log_start"] != 0 && leaders.get(&partition) == Some(&&line["process"]),
            _ => {}
        }
    }

    // No run lasts as long as the retention of 7 days.
    ensure!(!has_deleted || answer.has_effect("early-deletion"), "a leader deleted records: {}", answer.headline());
    let missing = acknowledged.difference(&read).count() as u64;
    let reported = answer.figure("lost_records") + answer.figure("skipped_records") + unread(answer);
    ensure!(
        missing <= reported,
        "{missing} records were never read, and {reported} are reported: {}",
        answer.headline()
    );
    ensure!(unread(answer) <= missing, "{} records are reported as unread, but only {missing} were", unread(answer));
    Ok(Outcome::Holds)
}

/// Returns the number in `group billing had not read 1,024 acknowledged records`.
fn unread(answer: &Answer) -> u64 {
    let effect = list(&answer.summary()["effects"]).iter().find(|effect| effect["id"] == "unread-records");
    effect.map_or(0, |effect| String::from_iter(word(&effect["text"]).matches(char::is_numeric)).parse().unwrap())
}
