//! Fingerprints of fixed seeds. They change when a model, the engine or a default changes: then look at the story of the
//! seed before and after, and set the new value with the reason in the commit. Debug and release must agree.

use models::time::Span;

use crate::{run, scenario};

/// Scenario, seed, length of the fault phase in seconds, fingerprint.
const GOLDEN: &[(&str, u64, u64, u64)] = &[
    ("stretch-cluster", 4, 120, 0x8dd0_b645_31e8_e160),
    ("stretch-cluster", 7, 300, 0xe61c_44bf_4ede_3ce1),
    ("stretch-cluster", 101, 300, 0x45f6_9a00_c66f_d72b),
    ("wan-cut-zero-controllers", 1, 300, 0x279d_49fb_41d8_3147),
    ("one-way-wan-cut", 2, 300, 0xaced_75a9_e531_098a),
    ("three-zookeepers-2-1", 3, 300, 0x8a93_f1cc_1c26_cfe1),
    ("unclean-election-loss", 0, 300, 0x5496_ce4d_2c2f_582b),
];

#[test]
fn golden_fingerprints_are_the_same_in_every_build() {
    let mut wrong = Vec::new();
    for (name, seed, seconds, expected) in GOLDEN {
        let mut scenario = scenario(name);
        scenario.phases.faults = scenario.phases.faults.min(Span::from_secs(*seconds));
        let found = run(&scenario, *seed).outcome.fingerprint;
        if found != *expected {
            wrong.push(format!("(\"{name}\", {seed}, {seconds}, 0x{found:016x}),"));
        }
    }
    assert_eq!(wrong, Vec::<String>::new());
}
