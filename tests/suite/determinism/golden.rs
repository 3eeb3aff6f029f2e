//! Fingerprints of fixed seeds. They change when a model, the engine or a default changes. Compare the seed's timeline
//! before and after, then update the value and give the reason in the commit. Debug and release builds must agree.

use scenarios::Scenario;

use crate::{lightened, run, scenario};

/// Scenario, seed and fingerprint under the scenario's own load, which also packs long histories.
const FULL: &[(&str, u64, u64)] =
    &[("stretch-cluster", 7, 0x47d3_74dd_3a73_8db3), ("kraft-stretch-cluster", 1, 0x6d5f_66a6_efd8_2f34)];
/// Scenario, seed and fingerprint under a light load.
const LIGHT: &[(&str, u64, u64)] = &[
    ("stretch-cluster", 4, 0x6d8e_2001_700b_7cfe),
    ("stretch-cluster", 101, 0xb876_20f5_9b75_3309),
    ("wan-cut-zero-controllers", 1, 0x8d35_d2a5_da55_e7f3),
    ("one-way-wan-cut", 2, 0x15b1_fd1c_58c2_fa8c),
    ("three-zookeepers-2-1", 3, 0x9c1c_97e8_3199_fe9c),
    ("dynamic-quorum-without-volumes", 1, 0x08ca_f5ea_2cb7_d839),
    ("consumer-group-wan-cut", 1, 0x9539_19fd_cd18_897d),
    ("two-sites-witness", 1, 0x0f02_ac1f_33a9_f34e),
    ("mirror-wan-cut", 1, 0x6fa2_4ac4_7106_55d2),
    ("unclean-election-loss", 0, 0x9b39_50fa_2123_d9e5),
];

fn check(table: &[(&str, u64, u64)], load: fn(Scenario) -> Scenario) {
    let mut wrong = Vec::new();
    for (name, seed, expected) in table {
        let found = run(&load(scenario(name)), *seed).outcome.fingerprint;
        if found != *expected {
            wrong.push(format!("(\"{name}\", {seed}, 0x{found:016x}),"));
        }
    }
    assert!(wrong.is_empty(), "these fingerprints have changed:\n{}", wrong.join("\n"));
}

#[test]
fn full_runs_have_the_same_fingerprint_in_every_build() {
    check(FULL, |scenario| scenario);
}

#[test]
fn light_runs_have_the_same_fingerprint_in_every_build() {
    check(LIGHT, lightened);
}
