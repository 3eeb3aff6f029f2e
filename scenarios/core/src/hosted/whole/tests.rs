use faultline_types::random::{Purpose, Random};

use super::*;
use crate::budget::{self, FaultBudget, IsrRisks};
use crate::hosted::{KEY, check, on_models};
use crate::operation::Operation;
use crate::swarm::mutate::{Material, mutate};
use crate::swarm::{self, Configuration, Profile, SEEDS_PER_WORLD, Swarm};

fn jars() -> BTreeMap<String, String> {
    [("kafka-clients.jar".to_owned(), "0123".to_owned())].into()
}

fn hosted(name: &str, release: &str) -> Scenario {
    let mut scenario = Scenario::library(name).unwrap();
    host(&mut scenario, release, jars());
    scenario
}

fn check_own(scenario: &Scenario) -> Result<(), String> {
    check(scenario, &Schedule::draw(scenario, 0))
}

#[test]
fn hosting_changes_the_release_once_and_keeps_the_settings() {
    for (name, release, version) in [
        ("stretch-cluster", "2.8.2", "2.8.2"),
        ("wan-cut-one-controller", "3.9.7", "3.9.2"),
        ("mirror-wan-cut", "3.9.1", "3.9.1"),
        ("three-zones", "3.4.1", "3.6.0"),
        ("three-zones", "5.0.0-SNAPSHOT", "4.4.0"),
    ] {
        let old = Scenario::library(name).unwrap();
        let mut new = old.clone();
        assert!(host(&mut new, release, jars()).concat().contains(&format!("runs as Kafka {release}")));
        for kafka in new.cluster_ids().map(|id| new.seen_from(id).cluster.kafka) {
            assert_eq!((&*kafka.version, &*whole_kafka(&kafka).unwrap().release), (version, release));
        }
        assert_eq!(new.cluster.kafka.brokers[0].config.values(), old.cluster.kafka.brokers[0].config.values());
        assert_eq!(check_own(&new), Ok(()));
        assert!(new.round_trips() && !asks_for_adapters(&new), "{name} on {release}");

        let modelled = on_models(&new);
        assert!(code_of(&modelled).is_none() && modelled.cluster.kafka.version == version);

        let mut again = new.clone();
        assert_eq!(host(&mut again, release, jars()), [""; 0]);
        assert_eq!(again, new);
    }
}

#[test]
fn properties_survive_hosting_and_settings() {
    let own = BTreeMap::from([("compression.type".to_owned(), "gzip".to_owned()), ("a b".to_owned(), String::new())]);
    let properties = ProcessProperties::from([("broker1".to_owned(), own)]);
    let mut scenario = Scenario::library("three-zones").unwrap();
    set_properties(&mut scenario.cluster.kafka, properties.clone());
    host(&mut scenario, "4.1.2", jars());

    let changed = scenario.with_settings(&[("min.insync.replicas", "1"), (KEY, WORD)]).unwrap();
    assert_eq!(
        whole_kafka(&changed.cluster.kafka),
        Some(&WholeKafka { release: "4.1.2".to_owned(), properties, ..WholeKafka::default() })
    );
    assert_eq!(changed.setting_values()[KEY], WORD);
    assert!(asks_for_adapters(&scenario.with_setting(KEY, "both").unwrap()));
}

#[test]
fn properties_of_a_server_that_does_not_exist_get_a_note() {
    let own = BTreeMap::from([("num.io.threads".to_owned(), "2".to_owned())]);
    let mut scenario = Scenario::library("stretch-cluster").unwrap();
    let owners = ["broker1", "zk1", "broker99", "controller1", "mirrors"];
    set_properties(&mut scenario.cluster.kafka, owners.map(|owner| (owner.to_owned(), own.clone())).into());

    let notes = host(&mut scenario, "3.9.1", jars()).concat();
    let is_noted = owners.map(|owner| notes.contains(&format!("no effect for `{owner}`")));
    assert_eq!(is_noted, [false, false, true, true, true], "{notes}");
}

#[test]
fn refusals_name_what_is_unsupported() {
    for (name, release, problem) in [
        ("stretch-cluster", "4.0.0", "no ZooKeeper mode"),
        ("stretch-cluster", "2.7.2", "from 2.8 on"),
        ("three-zones", "3.2.3", "use 3.3 or later"),
        ("two-of-five-controllers-lost", "3.8.1", "no dynamic quorum"),
        ("upgraded-quorum-without-volumes", "3.9.1", "4.1"),
        ("zookeeper-to-kraft", "3.5.2", "use 3.6 to 3.9"),
        ("observers-in-two-sites", "3.9.1", "placement constraints"),
        ("stop-with-a-replica-behind", "4.1.2", "sizes and lags"),
        ("upgrade-meets-zone-failure", "4.4.0", "give the older release"),
    ] {
        let scenario = Scenario::library(name).unwrap();
        let message = refusal(&scenario, &Schedule::draw(&scenario, 0), release).unwrap_or_default();
        assert!(message.contains(problem), "{name} on {release}: {message}");
    }
}

#[test]
fn four_of_five_built_in_scenarios_are_supported() {
    let mut refused = Vec::new();
    let names = Vec::from_iter(crate::library::list().iter().map(|entry| entry.name));
    for name in &names {
        let scenario = Scenario::library(name).unwrap();
        let release = if scenario.is_kraft() { "4.1.2" } else { "3.9.1" };
        refused.extend(refusal(&scenario, &Schedule::draw(&scenario, 0), release));
    }
    assert!(refused.len() * 5 <= names.len(), "{}", refused.join("\n"));
}

#[test]
fn a_bug_flag_is_refused_unless_the_release_has_the_bug() {
    let mut scenario =
        Scenario::parse("test", "base: stretch-cluster\ncluster: {kafka: {defects: [no-min-isr]}}").unwrap();
    host(&mut scenario, "3.9.1", jars());
    assert!(check_own(&scenario).unwrap_err().contains("no-min-isr"));
    assert_eq!(drop_absent_bugs(&mut scenario), [Defect::NoMinIsr]);
    assert_eq!(check_own(&scenario), Ok(()));
}

#[test]
fn generated_migrations_are_supported_and_have_no_mistakes() {
    let base = hosted("zookeeper-to-kraft", "3.9.1");
    let swarm = Swarm { base, profile: Profile::Operations, configuration: Configuration::Varied };
    assert_eq!(swarm::hosted::check(&swarm), Ok(()));
    for seed in 0..24 {
        let case = swarm.case(seed);
        assert_eq!(check(&case.scenario, &case.schedule), Ok(()), "seed {seed}");
        let steps = case.schedule.faults.iter().filter_map(|timed| timed.fault.operation());
        let mistakes =
            steps.filter_map(|it| if let Operation::Migrate(step) = it { Some(step.mistakes.len()) } else { None });
        assert_eq!(mistakes.max(), Some(0), "seed {seed}");
    }
}

fn with_releases(mut scenario: Scenario, first: &str, given: &[&str]) -> Scenario {
    let (schedule, given) = (Schedule::draw(&scenario, 0), Vec::from_iter(given.iter().map(|it| it.to_string())));
    upgrades::add_releases(&mut scenario, &schedule, first, &given);
    host(&mut scenario, first, jars());
    scenario
}

#[test]
fn a_step_installs_the_given_release_of_its_version_or_else_asks_for_that() {
    let upgrade = Scenario::library("upgrade-meets-zone-failure").unwrap();
    for (given, expected) in [(&[][..], "4.1.1"), (&["4.1.1-SNAPSHOT"], "4.1.1-SNAPSHOT")] {
        let scenario = with_releases(upgrade.clone(), "3.9.1", given);
        assert_eq!(upgrades::other_releases(&scenario), [expected]);
        assert_eq!(upgrades::release_for(&scenario.cluster.kafka, "4.1.1"), Some(expected));
        assert_eq!(upgrades::release_for(&scenario.cluster.kafka, "3.9.1"), Some("3.9.1"));
        assert_eq!(check_own(&scenario), Ok(()));
        assert!(scenario.round_trips());
    }

    let alike = with_releases(upgrade, "3.9.2", &["3.9.7"]);
    assert!(check_own(&alike).unwrap_err().contains("both count as 3.9.2"));
}

#[test]
fn an_upgrade_from_zookeeper_mode_to_kafka_4_points_to_the_migration() {
    let scenario = with_releases(Scenario::library("stretch-cluster").unwrap(), "3.9.1", &["4.4.0"]);
    let message = check_own(&scenario).unwrap_err();
    assert!(message.contains("the upgrade to Kafka 4.4.0") && message.contains("--profile migration"), "{message}");
}

#[test]
fn with_a_second_release_every_seed_upgrades_and_some_roll_back() {
    for (name, first, second) in [("three-zones", "3.9.1", "4.4.0"), ("stretch-cluster", "2.8.2", "3.9.1")] {
        let base = with_releases(Scenario::library(name).unwrap(), first, &[second]);
        let swarm = Swarm { base, profile: Profile::Everything, configuration: Configuration::Varied };
        let mut rollbacks = 0;
        for seed in 0..24 {
            let case = swarm.case(seed);
            assert_eq!(check(&case.scenario, &case.schedule), Ok(()), "seed {seed}");
            let steps = case.schedule.faults.iter().filter_map(|timed| timed.fault.operation());
            let versions =
                steps.filter_map(|it| if let Operation::Roll(roll) = it { roll.version.clone() } else { None });
            let versions = Vec::from_iter(versions);
            assert!(versions == [second] || versions == [second, first], "seed {seed}: {versions:?}");
            rollbacks += versions.len() - 1;
        }
        assert!((4..20).contains(&rollbacks), "{rollbacks}");
    }
}

#[test]
fn generated_clients_use_only_what_their_older_release_has() {
    let base = Scenario::library("three-zones").unwrap().with_setting(CLIENT_RELEASE_KEY, "2.8.2").unwrap();
    let base = with_releases(base, "4.4.0", &[]);
    assert_eq!((upgrades::other_releases(&base), upgrades::target(&base.cluster.kafka)), (vec!["2.8.2".into()], None));
    let swarm = Swarm { base, profile: Profile::Applications, configuration: Configuration::Varied };
    for number in 0..16 {
        check_case(&swarm, number * SEEDS_PER_WORLD);
    }
}

#[test]
fn a_verifier_needs_a_release_that_has_its_api() {
    let scenario = Scenario::library("three-zones").unwrap().with_setting(VERIFIERS_KEY, "share-group,admin").unwrap();
    assert!(check_own(&with_releases(scenario.clone(), "4.1.2", &[])).unwrap_err().contains("Kafka 4.2 or later"));
    let supported = with_releases(scenario, "4.4.0", &[]);
    assert!(check_own(&supported).is_ok() && supported.round_trips());
}

/// Checks one generated case, a mutation of it, and the incidents of a fault budget.
fn check_case(swarm: &Swarm, seed: u64) {
    let case = swarm.case(seed);
    let scenario = &*case.scenario;
    let context = format!("{}, {:?}, {:?}, seed {seed}", swarm.base.name, swarm.profile, swarm.configuration);
    assert_eq!(code_of(scenario), code_of(&swarm.base), "{context}");

    let material = Material { scenario, every_kind: &swarm.every_kind(scenario), moments: &[], other: None };
    let mutated = mutate(&case.schedule, material, &mut Random::new(seed, Purpose::Schedule, 0));
    let mut schedules = vec![case.schedule.clone(), mutated];
    if swarm.configuration.is_generated() {
        assert!(scenario.workload.records_per_second <= 20, "{context}");
    } else {
        let limit = FaultBudget { hosts: 1, ..FaultBudget::default() };
        let incidents = budget::incidents(scenario, swarm.profile, limit, IsrRisks::default(), seed);
        schedules.extend(incidents.into_iter().map(|incident| Schedule::new(incident.faults)));
    }
    for schedule in &schedules {
        assert_eq!(check(scenario, schedule), Ok(()), "{context}");
    }
}

#[test]
fn generated_cases_of_every_profile_are_supported() {
    for (name, release) in [
        ("stretch-cluster", "2.8.2"),
        ("stretch-cluster", "3.9.1"),
        ("mirror-wan-cut", "2.8.2"),
        ("mirror-wan-cut", "3.9.1"),
        ("three-zones", "3.5.2"),
        ("three-zones", "4.1.2"),
    ] {
        let base = hosted(name, release);
        for profile in Profile::ALL {
            for (configuration, count) in
                [(Configuration::Varied, 20), (Configuration::Drawn, 4), (Configuration::Kept, 4)]
            {
                let swarm = Swarm { base: base.clone(), profile, configuration };
                assert_eq!(swarm::hosted::check(&swarm), Ok(()));
                for number in 0..count {
                    check_case(&swarm, (number + count * profile as u64) * SEEDS_PER_WORLD);
                }
            }
        }
    }
}
