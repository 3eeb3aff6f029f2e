//! `--deny split-brain`, `sim shrink` and `sim explain`.

use super::terminal::{Terminal, assert_verdict, printed_command};
use crate::common::{assert_contains, line_with};

const FUZZ: &str = "sim fuzz wan-cut-two-controllers --keep-configuration --profile wan --topics 1 --rate 10 \
                    --fault-budget none --seeds 61..63 --deny split-brain --out split";

#[test]
fn a_recorded_split_brain_is_shrunk_to_a_pause() {
    let terminal = Terminal::new();
    let light = "--topics 1 --partitions 1 --rate 1";
    let run = terminal.run(&format!("sim --seed 2 --deny split-brain --record split.flt {light}"), 1);
    assert_verdict(&run, "FAIL");

    let shrunk = terminal.run(&format!("{} --runs 10", printed_command(&run, "sim shrink")), 0);
    assert_contains(&terminal.follow(&shrunk, "sim explain", 1), &["Split brain, step by step", "was paused"]);
}

#[test]
fn a_split_brain_is_found_shrunk_and_explained() {
    let terminal = Terminal::new();
    let campaign = terminal.run(FUZZ, 1);
    assert_verdict(&campaign, "FAIL");

    let shrunk = terminal.run(&format!("{} --runs 10", printed_command(&campaign, "sim shrink")), 0);
    assert_eq!(Vec::from_iter(line_with(&shrunk, &["faults  "]).split_whitespace()), ["faults", "3", "1"]);
    assert_contains(&terminal.follow(&shrunk, "sim run", 1), &["controllers were active"]);

    let replay = terminal.follow(&shrunk, "sim replay", 1);
    let story = terminal.follow(&replay, "sim explain", 1);
    assert_contains(&story, &["Split brain, step by step", "was elected in epoch 2", "two controllers were active"]);
}
