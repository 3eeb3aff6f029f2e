//! `sim --seed 7`.

use super::terminal::{Terminal, assert_verdict, fingerprint, reason};
use crate::common::assert_contains;

#[test]
fn the_first_run_leads_to_its_own_timeline_and_report() {
    let terminal = Terminal::new();
    let run = terminal.run("sim --seed 7 --topics 1 --partitions 2 --rate 5", 0);
    assert_verdict(&run, "PASS");

    let timeline = terminal.follow(&run, "timeline", 0);
    assert_eq!(fingerprint(&timeline), fingerprint(&run));
    assert!(timeline.lines().count() > run.lines().count(), "{timeline}");

    let report = terminal.follow(&run, "HTML report", 0);
    assert_contains(&terminal.open_page(&report), &[reason(&run)]);
}
