use faultline_types::time::Span;

use crate::library;
use crate::scenario::Scenario;
use crate::schedule::Schedule;

fn stretch_cluster() -> Scenario {
    library::find("stretch-cluster").unwrap().scenario().unwrap()
}

fn lines(scenario: &Scenario, schedule: &Schedule) -> Vec<String> {
    let line = |timed: &crate::schedule::Timed| {
        format!("{} at {} for {}: {}", timed.id, timed.at, timed.duration, timed.fault.text(scenario))
    };
    schedule.faults.iter().map(line).collect()
}

#[test]
fn a_seed_always_generates_the_same_faults() {
    let scenario = stretch_cluster();
    let golden: &[(u64, &[&str])] = &[
        (
            1,
            &[
                "f0 at 233.078 s for 31.668 s: pause broker3",
                "f1 at 242.824 s for 5.896 s: cut london <-> frankfurt",
                "f2 at 243.270 s for 1.733 s: kill zk4",
                "f3 at 248.288 s for 241.0 ms: loss 6.8% on frankfurt -> london",
            ],
        ),
        (
            7,
            &[
                "f0 at 22.025 s for 40.058 s: host crash of controller's host",
                "f1 at 160.238 s for 423.0 ms: cut london <-> frankfurt",
            ],
        ),
    ];
    for (seed, expected) in golden {
        assert_eq!(lines(&scenario, &Schedule::draw(&scenario, *seed)), *expected, "seed {seed}");
    }
}

#[test]
fn faults_do_not_depend_on_how_many_there_are() {
    let scenario = stretch_cluster();
    let profile = scenario.chaos.clone().unwrap();
    for seed in 0..100 {
        let mut six = profile.clone();
        six.faults = (6, 6);
        let six = six.draw(&scenario, seed);
        let some = profile.draw(&scenario, seed);
        assert_eq!(six[..some.len()], some, "seed {seed}");
    }
}

#[test]
fn the_profile_is_kept_and_no_kind_of_fault_is_rare() {
    let scenario = stretch_cluster();
    let mut seeds_with = std::collections::BTreeMap::new();
    let mut long_cuts = 0;
    const SEEDS: u64 = 1_000;
    for seed in 0..SEEDS {
        let schedule = Schedule::draw(&scenario, seed);
        assert!((1..=6).contains(&schedule.faults.len()));
        assert!(schedule.end() <= scenario.phases.faults);
        assert!(schedule.faults.is_sorted_by_key(|fault| fault.at));
        let mut kinds: Vec<&str> = schedule.faults.iter().map(|fault| fault.fault.kind()).collect();
        for fault in &schedule.faults {
            assert!((Span::from_ms(100)..=Span::from_secs(120)).contains(&fault.duration), "seed {seed}");
        }
        let long = |fault: &crate::schedule::Timed| {
            matches!(fault.fault.kind(), "cut" | "one-way-cut") && fault.duration > Span::from_secs(11)
        };
        long_cuts += u64::from(schedule.faults.iter().any(long));
        kinds.sort_unstable();
        kinds.dedup();
        for kind in kinds {
            *seeds_with.entry(kind).or_insert(0u64) += 1;
        }
    }
    assert_eq!(seeds_with.len(), 9, "{seeds_with:?}");
    assert!(seeds_with.values().all(|seeds| *seeds * 10 > SEEDS), "{seeds_with:?}");
    assert!(long_cuts * 4 > SEEDS, "{long_cuts}");
}

#[test]
fn faults_of_a_stretch_begin_together() {
    let scenario = stretch_cluster();
    let stretch = Some((Span::from_secs(1), Span::from_secs(5)));
    let profile = super::ChaosProfile { stretch, ..scenario.chaos.clone().unwrap() };
    let mut close = 0;
    const SEEDS: u64 = 300;
    for seed in 0..SEEDS {
        let faults = profile.draw(&scenario, seed);
        let begins = || faults.iter().map(|planned| planned.at);
        assert!(faults.iter().all(|planned| planned.end() <= scenario.phases.faults), "seed {seed}");
        let apart = begins().max().unwrap() - begins().min().unwrap();
        close += u64::from(apart <= Span::from_secs(10));
    }
    // The rest start when a long fault ends.
    assert!(close > SEEDS / 3, "{close}");
}

#[test]
fn faults_with_one_victim_hit_no_other_process() {
    let scenario = stretch_cluster();
    let profile = super::ChaosProfile { victims: Some((1, 1)), faults: (6, 6), ..scenario.chaos.clone().unwrap() };
    let mut victims = std::collections::BTreeSet::new();
    for seed in 0..100 {
        let faults = profile.draw(&scenario, seed);
        let hit: std::collections::BTreeSet<String> =
            faults.iter().filter_map(|planned| planned.fault.process()).map(|process| format!("{process:?}")).collect();
        assert!(hit.len() <= 1, "seed {seed}: {hit:?}");
        victims.extend(hit);
    }
    assert!(victims.len() > 6, "{victims:?}");
}

/// Returns the faults of 200 seeds, each with one compound fault of this kind.
fn compound_faults(kind: super::ChaosKind) -> Vec<Vec<crate::schedule::Planned>> {
    let mut scenario = stretch_cluster();
    scenario.phases.faults = Span::from_secs(120);
    let profile = super::ChaosProfile {
        faults: (1, 1),
        weights: [(kind, 1)].into_iter().collect(),
        ..scenario.chaos.clone().unwrap()
    };
    (0..200).map(|seed| profile.draw(&scenario, seed)).collect()
}

#[test]
fn workers_of_mirrors_are_hit_where_there_are_any() {
    use super::ChaosKind::{CutMirror, KillMirror};
    let weights = [(KillMirror, 1), (CutMirror, 1)].into_iter().collect();
    let profile = super::ChaosProfile { faults: (4, 4), weights, ..super::ChaosProfile::default() };
    let mirrored = crate::library::find("mirror-wan-cut").unwrap().scenario().unwrap();
    let kinds: std::collections::BTreeSet<_> =
        (0..20).flat_map(|seed| profile.draw(&mirrored, seed)).map(|planned| planned.fault.kind()).collect();
    assert_eq!(kinds.into_iter().collect::<Vec<_>>(), ["cut", "kill"]);
    assert_eq!(profile.draw(&stretch_cluster(), 0), []);
}

#[test]
fn a_compound_fault_has_all_its_parts_within_the_phase() {
    use super::ChaosKind::{BadReturn, DarkReturn, DeafBroker, OustedController, RoughSync, SeeSaw};
    let parts: [(super::ChaosKind, &[&str]); 6] = [
        (OustedController, &["delete-controller", "delay", "pause", "kill"]),
        (BadReturn, &["cut", "delay", "flap", "reset-connections"]),
        (SeeSaw, &["cut", "delay", "slow-disk", "kill", "restart"]),
        (DeafBroker, &["cut", "kill", "restart"]),
        (RoughSync, &["kill", "cut", "delay", "rate", "loss", "reset-connections"]),
        (DarkReturn, &["kill", "cut", "slow-disk", "host-crash"]),
    ];
    for (kind, parts) in parts {
        let schedules = compound_faults(kind);
        let mut seen = std::collections::BTreeSet::new();
        for faults in &schedules {
            assert!(faults.len() > 1, "{kind:?}: {faults:?}");
            for planned in faults {
                assert!(planned.duration > Span::ZERO && planned.end() <= Span::from_secs(120), "{planned:?}");
                seen.insert(planned.fault.kind());
            }
        }
        assert!(parts.iter().all(|part| seen.contains(part)), "{kind:?}: {seen:?}");
    }
}

#[test]
fn a_broker_has_lost_its_session_when_its_return_is_disturbed() {
    let session = Span::from_secs(18);
    let schedules = compound_faults(super::ChaosKind::BadReturn);
    let lost = schedules.iter().filter(|faults| faults[0].duration > session);
    // A later fault disrupts the broker's link after the first one has ended.
    let disturbed =
        |faults: &&Vec<_>| faults.iter().any(|planned: &crate::schedule::Planned| planned.at >= faults[0].end());
    assert!(lost.filter(disturbed).count() > schedules.len() / 2);
}

#[test]
fn few_compound_faults_are_cut_off_by_the_end_of_the_phase() {
    let phase = Span::from_secs(120);
    for kind in [super::ChaosKind::SeeSaw, super::ChaosKind::BadReturn, super::ChaosKind::DarkReturn] {
        let schedules = compound_faults(kind);
        // A fault that starts at the very end of the fault phase must have been clamped to fit.
        let cut_off =
            schedules.iter().filter(|faults| faults.iter().any(|planned| planned.at + Span::from_ms(1) >= phase));
        assert!(cut_off.count() < schedules.len() / 5, "{kind:?}");
    }
}

#[test]
fn without_zookeeper_controllers_are_hit() {
    use crate::fault::ProcessSelector::{Broker, Controller, LeaderOf, Process, Role, ZooKeeper, ZooKeeperLeader};
    let scenario = library::find("kraft-stretch-cluster").unwrap().scenario().unwrap();
    let controllers: Vec<_> = scenario.deployment().controllers().map(|(_, process)| process).collect();
    let weights = super::ChaosKind::ALL.iter().filter(|kind| kind.is_possible(&scenario)).map(|kind| (*kind, 1));
    let mut by_name = 0;
    let mut active = 0;
    let mut brokers = 0;
    let mut cuts = 0;
    for victims in [None, Some((1, 3))] {
        let profile = super::ChaosProfile {
            faults: (8, 8),
            victims,
            weights: weights.clone().collect(),
            ..super::ChaosProfile::default()
        };
        for mut planned in (0..400).flat_map(|seed| profile.draw(&scenario, seed)) {
            let kind = planned.fault.kind();
            assert!(!matches!(kind, "delete-controller" | "auth-failed"), "{kind}");
            cuts += usize::from(planned.fault.route().is_some_and(|route| route.to.len() == controllers.len()));
            for process in planned.fault.processes_mut() {
                match *process {
                    Process(id) => {
                        assert!(controllers.contains(&id) && kind != "lose-disk", "{kind} of {id}");
                        by_name += 1;
                    }
                    Controller => active += 1,
                    Broker(_) | LeaderOf(_) => brokers += 1,
                    ZooKeeper(_) | ZooKeeperLeader | Role(_) => panic!("{kind} of a ZooKeeper server or a guest"),
                }
            }
        }
    }
    assert!(by_name > 500 && active > 500 && brokers > 1_000 && cuts > 100, "{by_name} {active} {brokers} {cuts}");
}
