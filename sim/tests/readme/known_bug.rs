//! `sim fuzz --defect ... --out campaign --junit junit.xml`.

use super::terminal::{Terminal, assert_verdict, printed_command};
use crate::common::assert_contains;

const BUG: &str = "--defect hw-before-truncation";
const INVARIANT: &str = "R-LOG-MATCH";

#[test]
fn a_campaign_finds_a_known_bug_in_a_seed_that_repeats_and_replays() {
    let terminal = Terminal::new();
    let campaign = terminal.run(&format!("sim fuzz {BUG} --seeds 0..20 --out campaign --junit junit.xml"), 1);
    assert_verdict(&campaign, "FAIL");
    assert_contains(&terminal.read("junit.xml"), &["<failure", INVARIANT]);
    assert_contains(&terminal.open_page(&campaign), &[INVARIANT]);
    assert_contains(&terminal.follow(&campaign, "sim replay", 1), &["FAIL", INVARIANT]);

    let repeat = printed_command(&campaign, "repeat");
    assert_contains(&terminal.run(repeat, 1), &[INVARIANT, "KAFKA-14704"]);
    terminal.run(&repeat.replace(BUG, ""), 0);
}
