//! An operator's steps in scenario files.

use std::collections::BTreeSet;

use super::topic_tests::CLUSTER;
use crate::Scenario;
use crate::operation::table::StepKind;

/// Steps that together use every field of every kind.
const STEPS: &[&str] = &[
    "step: set-config, topic: orders, options: {min.insync.replicas: 1}, unset: [retention.ms]",
    "step: set-config, broker: 2, options: {leader.replication.throttled.rate: 1000}",
    "step: set-config, unset: log.retention.ms",
    "step: delete-records, topic: orders",
    "step: delete-records, topic: orders, partitions: [0], offset: 7",
    "step: elect-leaders, type: unclean, topic: orders, partitions: [1]",
    "step: elect-leaders, type: preferred, continue_on_error: true, id: back, at: 9s",
    "step: reassign, topic: orders, partitions: 0, replicas: [4, 2, 3], throttle: 50kB/s",
    "step: reassign, plan: {version: 1, partitions: [{topic: orders, partition: 1, replicas: [1, 2], log_dirs: [any, \
     any]}, {topic: app.logs, partition: 0, replicas: [3]}]}",
    "step: cancel-reassignment, topic: app.logs, partitions: [0, 2]",
    "step: verify-reassignment, timeout: 10s",
    "step: add-broker, broker: 4, timeout: 10s",
    "step: decommission-broker, broker: 1, throttle: 1MB/s, timeout: 10s",
    "step: remove-broker, broker: 3",
    "step: replace-broker, broker: 2, keep_old: true, timeout: 10s",
    "step: add-partitions, topic: orders, count: 5",
    "step: delete-topic, topic: app.logs",
    "step: create-topic, topic: app.logs",
    "step: rolling-restart, nodes: [2, 101], options: {min.insync.replicas: 1}, until: reachable, timeout: 9s, grace: 5s",
    "step: rolling-upgrade, version: 4.1.1, nodes: 1, options: {num.partitions: 2}, until: no-offline, timeout: 9s, \
     grace: 5s",
    "step: finalize-upgrade, version: '4.0', timeout: 10s",
    "step: migrate, to: dual-write, nodes: [2, 1], mistakes: [no-isr-check], timeout: 9s, grace: 5s",
    "step: roll-back-migration, to: dual-write, nodes: 1, mistakes: [keep-migration-znode], timeout: 9s, grace: 5s",
    "step: wait, until: no-reassignments, timeout: 10s",
    "step: reassign, topic: orders, replicas: [1], additional: true",
    "step: reassign, topic: orders, replicas: [1], admin_api: true",
];

fn file(steps: &[&str]) -> String {
    let migrates = steps.iter().any(|step| step.starts_with("step: migrate,") || step.contains("roll-back-migration"));
    let cluster = if migrates { "base: migration-reply-lost\n" } else { CLUSTER };
    format!("{cluster}schedule:\n  steps: [{{{}}}]\n", steps.join("}, {"))
}

pub(crate) fn with_steps(steps: &[&str]) -> Scenario {
    Scenario::parse("mine.yaml", &file(steps)).unwrap_or_else(|errors| panic!("{steps:?}: {errors:?}"))
}

fn errors(steps: &[&str]) -> Vec<String> {
    let Err(errors) = Scenario::parse("mine.yaml", &file(steps)) else { panic!("{steps:?} is accepted") };
    errors.into_iter().map(|error| error.message).collect()
}

#[test]
fn every_kind_of_step_is_written_as_it_was_read() {
    let mut kinds = BTreeSet::new();
    for step in STEPS {
        let scenario = with_steps(&[step]);
        let text = scenario.to_yaml();
        assert_eq!(Scenario::parse("mine.yaml", &text).as_ref(), Ok(&scenario), "{text}");
        let word = scenario.faults[0].fault.word();
        assert!(step.starts_with(&format!("step: {word},")), "{step} is read as {word}");
        kinds.insert(word);
    }
    assert_eq!(kinds, StepKind::ALL.iter().map(|kind| kind.word).collect());
}

#[test]
fn each_reader_reads_exactly_the_fields_of_its_row() {
    for kind in StepKind::ALL {
        let listed = kind.params.iter().map(|param| param.name);
        let expected: BTreeSet<&str> = listed.chain(["step", "id", "at", "after", "continue_on_error"]).collect();
        let own = || STEPS.iter().filter(|step| step.starts_with(&format!("step: {},", kind.word)));
        for step in own() {
            let errors = errors(&[&format!("{step}, zzz: 1")]);
            let (_, valid) = errors[0].split_once("valid: ").unwrap();
            assert_eq!(valid.split(", ").collect::<BTreeSet<_>>(), expected, "{step}");
        }
        for param in kind.params {
            assert!(own().any(|step| step.contains(&format!(" {}: ", param.name))), "{}: {}", kind.word, param.name);
        }
    }
}

#[test]
fn a_wrong_step_is_one_error_that_lists_the_valid_values() {
    for (step, expected) in [
        ("step: reasign", "did you mean `reassign`?"),
        ("step: kill, process: broker1", "`kill` is a fault"),
        ("step: migrate-to-kraft", "finalize-upgrade, migrate, roll-back-migration"),
        ("step: set-config", "nothing to change"),
        ("step: set-config, topic: orders, broker: 1, unset: x", "`topic` or `broker`, not both"),
        ("step: set-config, topic: order, unset: retention.ms", "did you mean `orders`?"),
        ("step: set-config, topic: orders, options: {retention.ms: soon}", "`soon` is not valid"),
        ("step: set-config, topic: orders, options: {remote.storage.enable: true}", "not modelled (tiered storage)"),
        ("step: set-config, topic: orders, unset: compression.type", "changing it has no effect"),
        ("step: set-config, options: {num.partitions: 2}", "`rolling-restart` changes the others"),
        ("step: set-config, options: {log.retention.ms: 1}, unset: log.retention.ms", "listed twice"),
        ("step: elect-leaders", "field `type` is missing"),
        ("step: elect-leaders, type: unclean, partitions: 0", "`partitions` needs a `topic`"),
        ("step: reassign, replicas: [1]", "give `topic` and `replicas`, or a `plan`"),
        ("step: reassign, topic: orders, plan: {}", "not both"),
        ("step: reassign, topic: orders, partitions: 2, replicas: [1]", "from 0 to 1"),
        ("step: reassign, topic: orders, replicas: [1, 1]", "different broker ids"),
        ("step: reassign, topic: orders, replicas: [9]", "Valid: 1, 2, 3, 4"),
        ("step: reassign, topic: orders, replicas: [1], throttle: 0B/s", "a rate above zero"),
        ("step: reassign, plan: {partitions: []}", "lists no partition"),
        ("step: reassign, plan: plan.json", "cannot read `plan.json`"),
        ("step: add-broker, broker: 1", "give it `begins: by-hand`"),
        ("step: replace-broker, broker: 1, keep_old: true", "give broker 1 a `replacement` host"),
        ("step: add-partitions, topic: orders, count: 2", "above the topic's 2"),
        ("step: delete-topic, topic: __consumer_offsets", "a topic of the workload"),
        ("step: rolling-restart, nodes: 7", "1, 2, 3, 4, 101"),
        ("step: rolling-restart, options: {broker.rack: b}", "changing `broker.rack` at a restart"),
        ("step: rolling-upgrade", "field `version` is missing"),
        ("step: rolling-upgrade, version: 2.8.2", "not valid in this mode"),
        ("step: wait, until: reachable, timeout: 2h", "at most"),
        ("step: wait, until: reachable, at: 1h", "after the fault phase"),
    ] {
        let errors = errors(&[step]);
        assert!(errors.len() == 1 && errors[0].contains(expected), "{step}: {errors:?}");
    }
}

#[test]
fn a_step_sees_the_partitions_that_earlier_steps_leave() {
    let grow = STEPS[15];
    let elect = "step: elect-leaders, type: preferred, topic: orders, partitions: 4";
    assert_eq!(with_steps(&[grow, elect]).faults.len(), 2);
    let errors = errors(&[grow, "step: delete-topic, topic: orders", "step: create-topic, topic: orders", elect]);
    assert!(errors[0].contains("from 0 to 1"), "{errors:?}");
}

/// Parses `drills/mine.yaml`, whose base `shared/runbook.yaml` names the plan next to it.
fn with_plan(plan: &str) -> Result<Scenario, String> {
    let find = |name: &str| match name {
        "shared/runbook.yaml" => Ok(file(&["step: reassign, plan: plan.json"])),
        "shared/plan.json" => Ok(plan.to_owned()),
        _ => Err(format!("{name}: no such file")),
    };
    Scenario::parse_upon("drills/mine.yaml", "base: shared/runbook.yaml", &find).map_err(|errors| errors[0].to_string())
}

#[test]
fn a_plan_is_read_from_the_file_next_to_the_scenario_that_names_it() {
    let plan = "{\n\t\"version\":1,\n\t\"partitions\":[\n\t\t{\"topic\":\"orders\",\"partition\":1,\"replicas\":[4,2]}\n\t]\n}\n";
    let scenario = with_plan(plan).unwrap();
    assert_eq!(scenario.faults[0].fault.text(&scenario), "reassign orders-1 to brokers 4, 2");
    assert_eq!(Scenario::parse("copy.yaml", &scenario.to_yaml()), Ok(scenario), "the copy needs no other file");
    for (wrong, expected) in [
        (plan.replace("4,2", "4,9"), "drills/shared/plan.json:4:49: partitions[0].replicas[1]: unknown broker `9`"),
        (plan.replace("]\n}", "\n}"), "drills/shared/plan.json:6:"),
        (
            format!("Current\n{plan}\nProposed partition reassignment configuration\n{plan}"),
            "drills/shared/plan.json:9:1: this",
        ),
        (String::new(), "drills/shared/plan.json:1:1: the file is empty; expected a reassignment plan"),
    ] {
        let error = with_plan(&wrong).unwrap_err();
        assert!(error.starts_with(expected), "{error}");
    }
}

#[test]
fn a_runbook_moves_to_another_cluster_as_a_whole_or_not_at_all() {
    let other =
        CLUSTER.replace("3: k3, 4: {host: k4, begins: by-hand}", "7: k3").replace("3]", "7]").replace("3, 1]", "7, 1]");
    let other = Scenario::parse("other.yaml", &other.replace("name: orders", "name: events")).unwrap();
    let steps =
        ["step: reassign, topic: orders, partitions: 0, replicas: [3, 1]", "step: delete-topic, topic: app.logs"];
    let (moved, remarks) = other.under_faults_of(&with_steps(&steps)).unwrap();
    let texts: Vec<String> = moved.faults.iter().map(|planned| planned.fault.text(&moved)).collect();
    assert_eq!(texts, ["reassign events-0 to brokers 7, 1", "delete app.logs"]);
    assert!(remarks.len() == 1 && remarks[0].ends_with("becomes `reassign events-0 to brokers 7, 1`"), "{remarks:?}");
    let error = other.under_faults_of(&with_steps(&[steps[0], "step: add-broker, broker: 4"])).unwrap_err();
    assert!(error.contains("`add broker 4`") && error.contains("on standby"), "{error}");
    let zookeeper = Scenario::library("stretch-cluster").unwrap();
    let error = zookeeper.under_faults_of(&with_steps(&["step: rolling-upgrade, version: 4.1.1"])).unwrap_err();
    assert!(error.contains("not valid in this mode"), "{error}");
}

#[test]
fn idle_standby_brokers_and_forgotten_throttles_are_warned_of() {
    let warnings = |steps: &[&str]| crate::advice::ineffective_settings(&with_steps(steps));
    let found = warnings(&[STEPS[7]]);
    assert!(
        found.len() == 2 && found[0].starts_with("broker 4 has") && found[1].contains("stays in place"),
        "{found:?}"
    );
    assert_eq!(warnings(&[STEPS[11], STEPS[7], STEPS[10]]), [""; 0]);
}
