//! The migration from ZooKeeper to KRaft and its rollback.

use models::kafka::kraft::records::Record;
use models::observation::{DownCause, Observation};
use models::time::Span;
use scenarios::Scenario;

use crate::{failures, parse, run, watch};

/// Returns a small cluster of this version with a schedule.
fn cluster(version: &str, schedule: &str) -> Scenario {
    let kafka = format!("{{version: {version}, defects: []}}");
    parse(&format!(
        "base: migration-reply-lost\ncluster: {{kafka: {kafka}}}\nschedule: {schedule}\nexpect: {{failed_steps: 0}}"
    ))
}

/// Runs a schedule that must pass, and returns the modes in which nodes were restarted.
fn restarts(version: &str, schedule: &str) -> Vec<String> {
    let mut modes = Vec::new();
    let finished = watch(&cluster(version, schedule), 1, |seen| {
        if let Observation::Migration { event } = &seen.what {
            modes.extend(serde_json::json!(event)["mode"].as_str().map(str::to_owned));
        }
    });
    assert_eq!(failures(&finished), [""; 0], "{version}: {schedule}");
    modes
}

fn first_violation(version: &str, schedule: &str) -> Option<String> {
    run(&cluster(version, schedule), 1).outcome.violation.map(|violation| violation.law)
}

#[test]
fn a_clean_migration_passes_on_every_release_that_can_migrate() {
    for version in ["3.6.2", "3.7.2", "3.8.1", "3.9.2", "fixed"] {
        let modes = restarts(version, "{steps: [{step: migrate}]}");
        assert_eq!(modes, [["migrating"; 6], ["kraft"; 6]].concat(), "{version}");
    }
}

#[test]
fn a_correct_rollback_passes_from_every_phase_and_allows_another_migration() {
    for (phase, prepared) in [("quorum", 0), ("dual-write, nodes: [2]", 1), ("dual-write", 3), ("kraft-brokers", 3)] {
        let steps = format!("{{step: migrate, to: {phase}}}, {{step: roll-back-migration}}, {{step: migrate}}");
        let modes = restarts("3.9.1", &format!("{{steps: [{steps}]}}"));
        assert_eq!(modes.iter().filter(|mode| *mode == "zookeeper").count(), prepared, "{phase}");
        assert_eq!(modes.last().map(String::as_str), Some("kraft"), "{phase}");
    }
}

#[test]
fn a_rollback_while_zookeeper_is_behind_is_unsafe_only_without_the_checks() {
    let schedule = |mistakes| {
        format!(
            "{{steps: [{{step: migrate, to: kraft-brokers}}, {{at: 40s, step: roll-back-migration, mistakes: [{mistakes}]}}], \
             faults: [{{at: 20s, for: 39s, fault: cut, between: [[kraft11, kraft12, kraft13], zk1]}}, \
             {{at: 22s, for: 18s, fault: kill, process: leader-of orders-0}}]}}"
        )
    };
    assert_eq!(
        first_violation("fixed", &schedule("no-dual-write-check, no-isr-check")).as_deref(),
        Some("O-ROLLBACK-SAFE")
    );
    assert_eq!(first_violation("fixed", &schedule("")), None);
}

#[test]
fn a_rollback_may_not_undo_added_partitions_or_a_deletion() {
    for change in ["add-partitions, topic: audit, count: 2", "delete-topic, topic: audit"] {
        let schedule = format!(
            "{{steps: [{{step: migrate, to: dual-write}}, {{at: 21s, step: {change}}}, \
             {{step: roll-back-migration, mistakes: [no-dual-write-check, no-isr-check]}}], \
             faults: [{{at: 20s, for: 30s, fault: cut, between: [[kraft11, kraft12, kraft13], zk1]}}]}}"
        );
        assert_eq!(first_violation("fixed", &schedule).as_deref(), Some("O-ROLLBACK-EPOCH"), "{change}");
    }
}

#[test]
fn a_zookeeper_mode_leader_does_not_wait_for_a_kraft_mode_follower_that_shuts_down() {
    let steps = "{step: migrate, to: kraft-brokers}, {step: roll-back-migration, to: dual-write}";
    let mut scenario = cluster("3.9.1", &format!("{{steps: [{steps}]}}"));
    scenario.workload.records_per_second = 50;
    scenario.broker_start_up = Some((Span::from_secs(20), Span::from_secs(20)));
    let mut slowest = Span::ZERO;
    watch(&scenario, 1, |seen| {
        if let Observation::SendOk { latency, .. } = seen.what {
            slowest = slowest.max(latency);
        }
    });
    assert!(slowest < Span::from_secs(5), "{slowest}");
}

#[test]
fn a_finalised_cluster_does_not_need_zookeeper() {
    let schedule = "{steps: [{step: migrate}], faults: [{at: 40s, for: forever, fault: kill, process: zk1}]}";
    let mut order = Vec::new();
    let finished = watch(&cluster("3.9.1", schedule), 1, |seen| match seen.what {
        Observation::StepEnd { .. } => order.push("finalised"),
        Observation::Down { cause: DownCause::Killed, .. } => order.push("killed"),
        Observation::SendOk { .. } if order.last() == Some(&"killed") => order.push("written"),
        _ => {}
    });
    assert_eq!(failures(&finished), [""; 0]);
    assert_eq!(order, ["finalised", "killed", "written"]);
}

#[test]
fn a_broker_that_can_never_reach_the_quorum_fails_the_step_and_no_invariant() {
    let cut = "{at: 0s, for: forever, fault: cut, between: [kafka3, [kraft11, kraft12, kraft13]], ports: [9093]}";
    let finished = run(&cluster("3.9.1", &format!("{{steps: [{{step: migrate, timeout: 30s}}], faults: [{cut}]}}")), 1);
    let failures = failures(&finished);
    assert!(matches!(&failures[..], [only] if only.contains("failed_steps")), "{failures:?}");
}

/// Returns the seconds after the warm-up at which `picks` matches an observation.
fn seconds_of(scenario: &Scenario, picks: impl Fn(&Observation) -> bool) -> Vec<u64> {
    let mut moments = Vec::new();
    let finished = watch(scenario, 1, |seen| moments.extend(picks(&seen.what).then_some(seen.at)));
    moments.into_iter().filter(|at| *at >= finished.start).map(|at| (at - finished.start).as_ms() / 1_000).collect()
}

/// Measured on 3.9.1: such a broker still ran after 155 s.
#[test]
fn a_zookeeper_mode_broker_that_cannot_register_keeps_serving() {
    let cut = "{at: 0s, for: 150s, fault: cut, between: [brokers, [kraft11, kraft12, kraft13]], ports: [9093]}";
    let schedule = format!("{{steps: [{{step: migrate, to: dual-write}}], faults: [{cut}]}}\nphases: {{faults: 150s}}");
    let scenario = cluster("3.9.1", &schedule);
    let stops = seconds_of(&scenario, |what| matches!(what, Observation::Down { .. }));
    assert!(stops.len() == 3 && stops.iter().all(|second| *second < 30), "{stops:?}");
}

/// The heartbeat of a ZooKeeper-mode broker waits for `request.timeout.ms`, which is longer than its session.
#[test]
fn a_silent_controller_gets_only_zookeeper_mode_brokers_fenced() {
    for (phase, is_fenced) in [("dual-write", true), ("kraft-brokers", false)] {
        let pause = "{at: 30s, for: 40s, fault: pause, process: controller}";
        let schedule =
            format!("{{steps: [{{step: migrate, to: {phase}}}], faults: [{pause}]}}\nphases: {{faults: 70s}}");
        let scenario = cluster("3.9.2", &schedule);
        let fenced = seconds_of(&scenario, |what| serde_json::json!(what).to_string().contains(r#""fenced":true"#));
        assert_eq!(fenced.iter().any(|second| *second > 30), is_fenced, "{phase}: {fenced:?}");
    }
}

#[test]
fn a_zookeeper_mode_broker_creates_a_replica_only_while_it_reaches_zookeeper() {
    for (phase, waits) in [("dual-write", true), ("kraft-brokers", false)] {
        let create = "{at: 40s, step: reassign, topic: audit, partitions: 0, replicas: [1, 2, 3]}";
        let cut = "{at: 25s, for: 30s, fault: cut, between: [kafka1, zk1]}";
        let scenario =
            cluster("3.9.2", &format!("{{steps: [{{step: migrate, to: {phase}}}, {create}], faults: [{cut}]}}"));
        let created = seconds_of(&scenario, |what| matches!(what, Observation::LogCreated { .. }));
        let expected = if waits { 55..60 } else { 40..41 };
        assert!(matches!(created[..], [second] if expected.contains(&second)), "{phase}: {created:?}");
    }
}

#[test]
fn an_aborted_copy_leaves_a_restarted_broker_fenced() {
    for version in ["3.7.2", "3.9.2"] {
        let scenario = parse(&format!("base: aborted-copy\ncluster: {{kafka: {{version: {version}, defects: []}}}}"));
        let mut is_aborted = false;
        let finished = watch(&scenario, 0, |seen| {
            if let Observation::MetadataCommitted { records, .. } = &seen.what {
                is_aborted |= records.contains(&Record::AbortTransaction);
            }
        });
        assert!(is_aborted, "{version}");
        assert_eq!(finished.outcome.violation.map(|it| it.law).as_deref(), Some("L-ALL-REGISTERED"), "{version}");
    }
}

#[test]
fn a_topic_that_is_created_again_during_dual_write_loses_its_properties() {
    let schedule = "{steps: [{step: migrate, to: dual-write}, \
        {step: set-config, topic: audit, options: {min.insync.replicas: 1}}, \
        {step: delete-topic, topic: audit}, {step: create-topic, topic: audit}]}";
    assert_eq!(first_violation("fixed", schedule), None);
}

#[test]
fn the_fixed_copy_elects_an_only_replica_that_has_restarted_meanwhile() {
    let scenario = parse(
        "name: only-replica
base: copy-misses-restart
cluster: {kafka: {defects: []}}
workload: {topics: [{name: orders, assignment: [[2]], options: {min.insync.replicas: 1}}]}",
    );
    assert_eq!(failures(&run(&scenario, 1)), [""; 0]);
}
