use std::collections::BTreeSet;

use faultline_types::random::{Purpose, Random};

use super::*;
use crate::budget::{self, FaultBudget, IsrRisks};
use crate::chaos::{ChaosKind, ChaosProfile};
use crate::swarm::mutate::{Material, mutate};
use crate::swarm::{self, Configuration, Profile, SEEDS_PER_WORLD, Swarm};

fn jars() -> BTreeMap<String, String> {
    [("kafka-raft-4.4.0.jar".to_owned(), "0123".to_owned()), ("my: classes/".to_owned(), "ab".to_owned())].into()
}

fn hosted(name: &str, parts: &str) -> Scenario {
    let mut scenario = Scenario::library(name).unwrap().with_setting(KEY, parts).unwrap();
    host(&mut scenario, jars());
    scenario
}

fn check_own(scenario: &Scenario) -> Result<(), String> {
    check(scenario, &Schedule::draw(scenario, 0))
}

#[test]
fn hosting_changes_the_release_once_and_keeps_the_settings() {
    let old = Scenario::parse("test", "base: three-zones\ncluster: {kafka: {version: 3.9.1}}").unwrap();
    let mut new = old.clone();
    assert!(host(&mut new, jars()).concat().contains("4.4.0 instead of 3.9.1"));
    assert_eq!(new.cluster.kafka.brokers[0].config.values(), old.cluster.kafka.brokers[0].config.values());
    assert_eq!(new.setting_values()[KEY], "both");
    assert!(new.round_trips());

    let mut again = new.clone();
    assert!(host(&mut again, jars()).is_empty());
    assert_eq!(again, new);
}

#[test]
fn parts_and_hashes_survive_settings_and_shrinking() {
    for (parts, _) in PARTS {
        let scenario = hosted("three-zones", parts);
        let mut changed =
            vec![scenario.with_settings(&[("min.insync.replicas", "1"), (KEY, parts)]).unwrap(), scenario.repaired()];
        for setting in scenario.settings() {
            let mut reset = scenario.clone();
            setting.reset(&mut reset);
            changed.push(reset);
        }
        for changed in changed {
            assert_eq!(check_own(&changed), Ok(()));
            for broker in &changed.cluster.kafka.brokers {
                let code = faultline_types::opaque::code(&broker.config.code).unwrap();
                assert_eq!((parts_word(code), &code.jars), (parts, &jars()));
            }
        }
    }
}

#[test]
fn refusals_name_what_is_unsupported() {
    for (name, problem) in [
        ("stretch-cluster", "no ZooKeeper mode"),
        ("zookeeper-to-kraft", "no ZooKeeper mode"),
        ("mirror-wan-cut", "several clusters"),
        ("observers-in-two-sites", "placement constraints"),
        ("stop-with-a-replica-behind", "a starting state"),
        ("skewed-disk-full", "`fill-disk`"),
        ("upgrade-meets-zone-failure", "`rolling-upgrade`"),
        ("upgraded-quorum-without-volumes", "`upgrade-kraft-version`"),
    ] {
        assert_eq!(check_own(&Scenario::library(name).unwrap()), Ok(()));
        let message = check_own(&hosted(name, "both")).unwrap_err();
        assert!(message.contains(problem) && !message.contains("=controllers"), "{message}");
    }
}

#[test]
fn controllers_alone_allow_what_only_hosted_replication_lacks() {
    for (key, value, problem) in [
        ("transactions", "true", "transactions"),
        ("topic.cleanup.policy", "compact", "compaction"),
        ("log.flush.interval.messages", "1", "flush.messages"),
        ("log.dirs", "/a,/b", "log.dirs"),
        ("rate", "100000", "real files"),
    ] {
        let with = |parts| check_own(&hosted("three-zones", parts).with_setting(key, value).unwrap());
        assert_eq!(with("controllers"), Ok(()));
        let message = with("replication").unwrap_err();
        assert!(message.contains(problem) && message.contains("kafka_code=controllers"), "{message}");
    }
}

#[test]
fn a_chaos_profile_needs_one_supported_kind() {
    let with = |kinds: &[ChaosKind]| {
        let chaos = ChaosProfile {
            weights: kinds.iter().map(|kind| (*kind, 1)).collect(),
            faults: (20, 20),
            ..ChaosProfile::default()
        };
        check_own(&Scenario { chaos: Some(chaos), ..hosted("three-zones", "both") })
    };
    assert_eq!(with(&[ChaosKind::FillDisk, ChaosKind::Dns]), Ok(()));
    assert!(with(&[ChaosKind::FillDisk]).unwrap_err().contains("fill-disk"));
}

/// Checks generated cases of every profile, and returns the faults, steps and features that they have.
fn check_generated(base: &Scenario) -> BTreeSet<&'static str> {
    let mut seen = BTreeSet::new();
    for profile in Profile::ALL {
        for (configuration, count) in
            [(Configuration::Varied, 150), (Configuration::Drawn, 20), (Configuration::Kept, 20)]
        {
            let swarm = Swarm { base: base.clone(), profile, configuration };
            assert_eq!(swarm::hosted::check(&swarm), Ok(()));
            for seed in (0..count).map(|number| number * SEEDS_PER_WORLD) {
                let case = swarm.case(seed);
                let scenario = &*case.scenario;
                assert_eq!(code_of(scenario), code_of(base));

                let material =
                    Material { scenario, every_kind: &swarm.every_kind(scenario), moments: &[], other: None };
                let mutated = mutate(&case.schedule, material, &mut Random::new(seed, Purpose::Schedule, 0));
                let mut schedules = vec![case.schedule.clone(), mutated];
                if configuration == Configuration::Kept {
                    let limit = FaultBudget { hosts: 1, ..FaultBudget::default() };
                    let incidents = budget::incidents(scenario, profile, limit, IsrRisks::default(), seed);
                    schedules.extend(incidents.into_iter().map(|incident| Schedule::new(incident.faults)));
                }
                for schedule in &schedules {
                    assert_eq!(check(scenario, schedule), Ok(()), "{profile:?}, {configuration:?}, seed {seed}");
                }

                seen.extend(case.schedule.faults.iter().map(|timed| timed.fault.word()));
                if scenario.workload.has_transactions() {
                    seen.insert("transactions");
                }
                if scenario.cluster.kafka.quorum.as_ref().unwrap().config.snapshot_bytes < 1 << 20 {
                    seen.insert("snapshots");
                }
            }
        }
    }
    seen
}

#[test]
fn generated_cases_are_supported_and_lack_nothing_else() {
    // Only a topic with its own policy gets `delete-records`.
    let purgeable = |base: Scenario| base.with_setting("topic.cleanup.policy", "delete").unwrap();
    let of_models = check_generated(&purgeable(Scenario::library("three-zones").unwrap()));
    for (parts, (_, replication)) in PARTS {
        let mut unsupported = BTreeSet::from(["fail-disk", "fill-disk", "delete-topic", "create-topic"]);
        unsupported.extend(["rolling-upgrade", "finalize-upgrade", "upgrade-kraft-version"]);
        if replication {
            unsupported.extend(["damage-indexes", "delete-records", "transactions"]);
        }
        let seen = check_generated(&purgeable(hosted("three-zones", parts)));
        assert_eq!(&of_models - &seen, unsupported, "{parts}");
        assert!(seen.contains("snapshots") && seen.contains("add-controller"), "{parts}");
    }
}
