//! Stalls of single threads.

use std::collections::BTreeSet;

use faultline_run::whole::{Stalls, set_stalls};
use faultline_types::id::ProcessId;
use faultline_types::time::Span;

use super::world::World;

/// Runs two counting threads, which stall in `methods` from 1 ms until `until_ms`.
fn stalled(seed: u64, methods: &[&str], until_ms: u64) -> Option<World> {
    let mut world = World::new(seed, &["StallCases counters"])?;
    let stalls = Stalls { id: 0, longest: Span::from_ms(20), methods: methods.iter().map(|it| (*it).into()).collect() };
    world.run_until(1).act(|sim| set_stalls(sim, ProcessId(0), &stalls));
    world.run_until(until_ms).act(|sim| set_stalls(sim, ProcessId(0), &Stalls::default()));
    world.run_until(60_000);
    Some(world)
}

#[test]
fn stalls_expose_races_on_volatile_fields_monitors_and_concurrent_classes_but_keep_locks() {
    let Some(world) = stalled(0, &["StallCases"], 50_000) else { return };
    assert_eq!(world.lines(0), ["field", "monitor", "library", "exit 0"]);
}

#[test]
fn threads_stall_only_in_the_named_method_and_while_the_fault_lasts() {
    let Some(world) = stalled(0, &["StallCases.field"], 50_000) else { return };
    assert_eq!(world.lines(0), ["field", "exit 0"]);
    assert_eq!(world.stalls().len(), 2, "the method has two places");
    for (method, stack) in world.stalls() {
        assert_eq!(method, "StallCases.field");
        assert!(stack.starts_with("\tat StallCases.field(StallCases.java:"), "{stack}");
    }

    assert_eq!(stalled(0, &["StallCases.fie"], 50_000).unwrap().lines(0), ["exit 0"]);
    assert_eq!(stalled(0, &["StallCases"], 2).unwrap().lines(0), ["exit 0"]);
}

#[test]
fn naming_the_methods_that_a_seed_has_picked_gives_the_same_run() {
    let mut picks = BTreeSet::new();
    for seed in 0..8 {
        let Some(picked) = stalled(seed, &[], 50_000) else { return };
        let methods = BTreeSet::from_iter(picked.stalls().iter().map(|(method, _)| method.clone()));
        if !methods.is_empty() {
            let named = stalled(seed, &Vec::from_iter(methods.iter().map(String::as_str)), 50_000).unwrap();
            assert_eq!(named.timed_lines(0), picked.timed_lines(0), "seed {seed}");
        }
        picks.insert(methods);
    }
    assert!(picks.len() > 3, "{picks:?}");
}
