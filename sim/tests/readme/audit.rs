//! `sim audit --cluster conf/*`.

use super::terminal::{Terminal, assert_verdict};
use crate::common::{assert_contains, write};

const AUDIT: &str = "sim audit --cluster conf/* --seeds 1 --goal-only";

#[test]
fn a_missed_goal_shows_its_failure_and_is_met_after_the_printed_edits() {
    let terminal = Terminal::with_cluster(3);
    let audit = terminal.run(AUDIT, 1);
    assert_verdict(&audit, "GOAL MISSED  orders-0 falls below min ISR");
    assert_contains(&terminal.follow(&audit, "see the timeline", 1), &["NO RECOVERY", "min.insync.replicas=3"]);

    let (_, edits) = audit.split_once("\n  Edit ").expect("the audit recommends edits");
    for edit in edits.lines().map(str::trim).take_while(|line| line.starts_with("conf/")) {
        let (place, text) = edit.split_once(": ").unwrap();
        let (file, number) = place.split_once(':').unwrap();
        let old = terminal.read(file);
        let mut lines = Vec::from_iter(old.lines());
        lines[number.parse::<usize>().unwrap() - 1] = text;
        write(terminal.path(), file, lines.join("\n"));
    }
    assert_verdict(&terminal.run(AUDIT, 0), "GOAL MET");
}
