//! Fingerprints of fixed seeds. They change when a model, the engine or a default changes. Compare the seed's timeline
//! before and after, then update the value and give the reason in the commit. Debug and release builds must agree.

use scenarios::Scenario;

use crate::{lightened, run, scenario};

/// Scenario, seed and fingerprint under the scenario's own load, which also packs long histories.
const FULL: &[(&str, u64, u64)] =
    &[("stretch-cluster", 7, 0xfb7d_a3a4_239c_78f4), ("kraft-stretch-cluster", 1, 0x8c60_e2aa_38fc_d748)];
/// Scenario, seed and fingerprint under a light load.
const LIGHT: &[(&str, u64, u64)] = &[
    ("stretch-cluster", 4, 0x3809_3af7_64bf_5246),
    ("stretch-cluster", 101, 0x40dd_60a5_6c00_c74e),
    ("wan-cut-zero-controllers", 1, 0x5bb3_5733_9448_885d),
    ("one-way-wan-cut", 2, 0x7c38_caf3_72c3_6498),
    ("three-zookeepers-2-1", 3, 0xd612_8252_3e8b_e74f),
    ("dynamic-quorum-without-volumes", 1, 0x5427_168e_485b_632d),
    ("consumer-group-wan-cut", 1, 0x6e85_ab07_89c7_5993),
    ("two-sites-witness", 1, 0x0e57_7a82_5685_5132),
    ("mirror-wan-cut", 1, 0x1947_0a5f_e7a1_9d11),
    ("unclean-election-loss", 0, 0xa54f_a8d5_60d8_1202),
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
