//! Fingerprints of fixed seeds. They change when a model, the engine or a default changes: then look at the story of the
//! seed before and after, and set the new value with the reason in the commit. Debug and release must agree.

use models::time::Span;

use crate::{run, scenario};

/// Scenario, seed, length of the fault phase in seconds, fingerprint.
const GOLDEN: &[(&str, u64, u64, u64)] = &[
    ("stretch-cluster", 4, 120, 0x3782_b60f_07f3_1ac2),
    ("stretch-cluster", 7, 300, 0x3860_6a15_de0d_9e5e),
    ("stretch-cluster", 101, 300, 0xf236_c87f_a718_e379),
    ("wan-cut-zero-controllers", 1, 300, 0xc390_9eca_2527_3601),
    ("one-way-wan-cut", 2, 300, 0xf621_4405_c50f_3e1b),
    ("three-zookeepers-2-1", 3, 300, 0x5c4e_e6c7_a4ef_7bb8),
    ("unclean-election-loss", 0, 300, 0x974b_cbdd_6237_7528),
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
