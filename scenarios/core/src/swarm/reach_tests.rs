//! Every property, fault field, step and mistake occurs in some generated case, or has a reason why it does not.

use std::collections::BTreeSet;
use std::sync::Arc;

use faultline_types::draw::{Draw, Table};

use super::{Configuration, Profile, SEEDS_PER_WORLD, Swarm};
use crate::fault::{Kind, Param, Value};
use crate::operation::table::StepKind;
use crate::scenario::Scenario;

/// The faults, steps, fields and words that are not generated, by reason.
const NOT_GENERATED: &[(&str, &str)] = &[
    ("a shorthand for `cut` or `impair`", "refuse delay loss duplicate corrupt reorder rate slot"),
    ("another spelling of a generated value", "damage-indexes.file kill.signal impair.queue slow-disk.read"),
    (
        "the default, which is generated but not printed",
        "cut.mode.silent partition.mode.silent fail-disk.errno.EIO fail-disk.ops.write host-crash.unsynced.torn \
         impair.distribution.uniform rolling-restart.until.no-under-replicated rolling-upgrade.until.no-under-replicated \
         finalize-upgrade.version",
    ),
    ("it only changes a rate or a share that is generated", "impair.cell impair.overhead impair.gap"),
    (
        "it only changes the time of the next step, which is generated",
        "wait redirect.within rolling-restart.until.no-offline rolling-restart.until.no-reassignments \
         rolling-upgrade.until.no-offline rolling-upgrade.until.no-reassignments migrate.timeout \
         roll-back-migration.timeout",
    ),
    ("generated kills have the effect of a short one", "migrate.grace roll-back-migration.grace"),
    (
        "a part of a longer procedure that is generated",
        "remove-broker roll-back-migration.nodes roll-back-migration.to.dual-write",
    ),
    ("generated steps change properties through `set-config`", "rolling-restart.options rolling-upgrade.options"),
    ("it needs a standby process or a reverse flow, which no generated cluster has", "start fail-back"),
    ("only campaigns on whole Kafka generate it, which `stalls` tests", "stall-threads"),
    ("it replaces a lost ZooKeeper quorum, and loses metadata by design", "reconfigure"),
];

fn swarms() -> Vec<Swarm> {
    let all = [
        ("stretch-cluster", Profile::Everything),
        ("stretch-cluster", Profile::Applications),
        ("kraft-stretch-cluster", Profile::Applications),
        ("kraft-stretch-cluster", Profile::Operations),
        ("zookeeper-to-kraft", Profile::Operations),
        ("mirror-wan-cut", Profile::Everything),
    ];
    let swarm = |(name, profile)| Swarm {
        base: Scenario::library(name).unwrap(),
        profile,
        configuration: Configuration::Varied,
    };
    all.map(swarm).into()
}

/// Returns the properties that claim to be generated, and have their default in all these configurations.
fn unreached<'a, T: Table + 'a>(configs: impl Iterator<Item = &'a T>) -> Vec<&'static str> {
    let defaults = T::default().current();
    let mut changed = BTreeSet::new();
    for config in configs {
        let values = config.current().into_iter().zip(&defaults);
        changed.extend(values.filter(|(own, default)| own != *default).map(|((name, _), _)| name));
    }
    let generated = T::DRAWS.iter().filter(|(_, draw)| !matches!(draw, Draw::Never(_)));
    generated.map(|(name, _)| *name).filter(|name| !changed.contains(name)).collect()
}

#[test]
fn every_property_with_a_range_is_generated_and_accepted() {
    let worlds = Vec::from_iter(swarms().iter().flat_map(|swarm| (0..64).map(|number| swarm.world(number))));
    for world in &worlds {
        assert_eq!(Scenario::parse("", &world.to_yaml()).as_ref(), Ok(world));
    }

    let clusters = || worlds.iter().map(|world| &world.cluster);
    let missing = [
        unreached(clusters().filter_map(|it| it.kafka.brokers.first()).map(|it| &it.config)),
        unreached(clusters().flat_map(|it| &it.kafka.quorum).map(|it| &it.config)),
        unreached(clusters().map(|it| &it.zookeeper.config)),
        unreached(worlds.iter().flat_map(|it| &it.workload.producers).map(|it| &it.config)),
        unreached(worlds.iter().flat_map(|it| &it.workload.consumers).map(|it| &it.config)),
        unreached(worlds.iter().flat_map(|it| &it.mirrors).map(|it| &it.config.connect)),
    ];
    assert!(missing.iter().all(Vec::is_empty), "never generated: {missing:?}");
}

#[test]
fn controllers_are_dedicated_combined_or_some_of_each() {
    let mut seen = BTreeSet::new();
    for swarm in swarms().iter().filter(|swarm| swarm.base.is_kraft()) {
        for number in 0..64 {
            let deployment = swarm.world(number).deployment();
            let combined = deployment.combined().count();
            seen.insert((combined > 0, combined < deployment.controllers().count()));
        }
    }
    assert_eq!(seen, BTreeSet::from([(false, true), (true, false), (true, true)]));
}

/// Lists `kind`, `kind.field` and `kind.field.word` for a fault or step.
fn paths(kind: &str, params: &[Param]) -> Vec<String> {
    let mut all = vec![kind.to_owned()];
    for Param { name, value } in params {
        all.push(format!("{kind}.{name}"));
        if let Value::Words(words) | Value::List(Value::Words(words)) = value {
            all.extend(words().iter().map(|word| format!("{kind}.{name}.{word}")));
        }
    }
    all
}

#[test]
fn every_fault_field_step_and_mistake_is_generated_or_has_a_reason() {
    let mut seen = BTreeSet::new();
    for swarm in swarms() {
        for number in 0..sweeps::either(48, 256) {
            let world = Arc::new(swarm.world(number));
            for seed in number * SEEDS_PER_WORLD..(number + 1) * SEEDS_PER_WORLD {
                for timed in swarm.case_in(world.clone(), seed).schedule.faults {
                    let kind = timed.fault.word();
                    seen.insert(kind.to_owned());
                    for (field, value) in timed.fault.fields(&world.seen_from(timed.cluster)) {
                        seen.insert(format!("{kind}.{field}"));
                        seen.extend(value.split(['[', ',', ' ', ']']).map(|word| format!("{kind}.{field}.{word}")));
                    }
                }
            }
        }
    }

    let excused = Vec::from_iter(NOT_GENERATED.iter().flat_map(|(_, paths)| paths.split_whitespace()));
    let faults = Kind::ALL.iter().flat_map(|kind| paths(kind.word, kind.params));
    let mut missing = Vec::from_iter(faults.chain(StepKind::ALL.iter().flat_map(|kind| paths(kind.word, kind.params))));
    // A path is excused with its parent.
    missing
        .retain(|path| !seen.contains(path) && path.rsplit_once('.').is_none_or(|(parent, _)| seen.contains(parent)));
    assert_eq!(BTreeSet::from_iter(missing.iter().map(String::as_str)), BTreeSet::from_iter(excused));
}
