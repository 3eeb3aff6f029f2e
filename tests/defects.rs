//! Each known bug violates its invariant when enabled. With the bug fixed, the same seed violates none.

use crate::run;

#[test]
fn every_known_bug_violates_its_invariant_and_its_fix_violates_none() {
    for entry in scenarios::library::defects() {
        let name = entry.name;
        let scenario = entry.scenario().expect("every scenario of the library is valid");
        let shown = scenario.demonstrates.as_ref().expect("a known bug's scenario has `demonstrates`");
        let seed = (0..u64::from(shown.within)).find(|seed| run(&scenario, *seed).judgement.demonstrates(shown));
        let Some(seed) = seed else { panic!("{name}: no seed below {} violates {}", shown.within, shown.law) };
        let fixed = run(&scenario.repaired(), seed).judgement;
        let without: Vec<_> = fixed.broken().map(|(invariant, _)| invariant).collect();
        assert!(
            without.is_empty() && !fixed.demonstrates(shown),
            "{name} with its bugs fixed, seed {seed}: {without:?}"
        );
    }
}
