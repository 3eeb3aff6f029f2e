//! Probes, grace periods and back-off, with their findings and fixes.

use scenarios::Scenario;

use crate::common::{FIX_RERUNS, all_output, assert_contains, command, test_dir, write};

const CLUSTER: &str = "\
topology: {sites: [a], hosts: {k1: {site: a}, k2: {site: a}, k3: {site: a}, q: {site: a}, app: {site: a}}}
cluster:
  kafka: {mode: kraft, version: 3.9.1, options: {min.insync.replicas: 2}, controllers: {9: q}, brokers: {1: k1, 2: k2, 3: k3}}
workload:
  topics: [{name: orders, partitions: 30}]
  replication_factor: 3
  records_per_second: 4
  producers: [{host: app}]
  consumers: []
phases: {faults: 30s}
";

/// Returns the short and the verbose report on the cluster with further sections, as one line.
fn report(sections: &str, faults: &[&str]) -> String {
    let directory = test_dir();
    write(directory.path(), "case.yaml", format!("{CLUSTER}{sections}\n"));
    let mut sim = command(directory.path());
    sim.args(["run", "case.yaml", "--seed=1"]).env_remove(FIX_RERUNS);
    sim.args(faults.iter().map(|fault| format!("--fault={fault}")));
    let text = all_output(&sim.output().unwrap()) + &all_output(&sim.arg("-v").output().unwrap());
    Vec::from_iter(text.split_whitespace()).join(" ")
}

#[test]
fn a_start_that_outlasts_its_probe_is_a_crash_loop_with_a_fix_in_the_users_keys() {
    let timers = "{liveness_probe: listener, keys: {liveness_probe: b.livenessProbe, startup_probe: b.startupProbe}}";
    let text = report(&format!("supervisor: {{broker_start_up: 50s, brokers: {timers}}}"), &["kill broker2 for 5s"]);
    assert_contains(
        &text,
        &["NO RECOVERY", "broker2 was in an endless crash loop", "(b.livenessProbe) ended broker2 30 s after"],
    );
    assert_contains(&text, &["restarted at once", "back-off of 10 s", "back-off of 20 s"]);
    assert_contains(
        &text,
        &["Set b.startupProbe to a copy of b.livenessProbe, with failureThreshold=20", "crash loops 1 -> 0"],
    );
}

#[test]
fn only_an_unclean_stop_makes_large_logs_outlast_the_probe() {
    let sections = "start: {partitions: {orders: {size: 5GB}}}\nsupervisor: {brokers: {liveness_probe: listener}}";
    let killed = report(sections, &["kill broker2 for 20s"]);
    assert_contains(
        &killed,
        &["while it was recovering its logs", "at most 15.0 GB", "after broker2 was killed", "crash loops 1 -> 0"],
    );
    assert_contains(&report(sections, &["stop broker2 for 20s"]), &["takes none of 30 partitions offline"]);

    let unknown = report("supervisor: {brokers: {liveness_probe: listener}}", &["kill broker2 for 20s"]);
    assert_contains(&unknown, &["PASS", "takes over 30 s, such as one that recovers 15.0 GB"]);
}

#[test]
fn a_shutdown_that_outlasts_the_grace_period_is_cut_short() {
    let faults = ["pause controller9 at 5s for 20s", "restart broker2 at 6s"];
    let text = report("supervisor: {brokers: {grace: 10s}}", &faults);
    assert_contains(&text, &["broker2 was killed 10 s into the shutdown", "shutdowns cut short 1 -> 0"]);
}

#[test]
fn a_pause_fails_only_a_probe_that_needs_a_response() {
    for (check, fails) in [("listener", false), ("running", true)] {
        let text = report(&format!("supervisor: {{brokers: {{liveness_probe: {check}}}}}"), &["pause broker2 for 50s"]);
        assert_eq!(text.contains("fails its liveness probe"), fails, "{text}");
        assert!(!text.contains("crash loop"), "{text}");
    }
}

#[test]
fn systemd_gives_up_at_its_start_limit() {
    let timers = "{platform: systemd, start_limit: {burst: 2, interval: 60s}}";
    let text = report(&format!("supervisor: {{brokers: {timers}}}"), &["fail-disk broker2 for 50s"]);
    assert_contains(&text, &["NO RECOVERY", "left down by the start limit", "Set supervisor.brokers.back_off=40s"]);
}

#[test]
fn a_node_that_its_supervisor_gave_up_is_not_blamed_on_a_permanent_fault() {
    let limit = "{platform: systemd, start_limit: {burst: 2, interval: 60s}}";
    let timers = format!("supervisor: {{brokers: {limit}, controllers: {limit}}}");
    for (faults, waiver) in [
        (&["fail-disk controller9 for 20s"][..], "no connected majority of the voters remains"),
        (&["fail-disk broker1 for 20s", "fail-disk broker2 at 10s for 20s"], "fewer surviving replicas"),
    ] {
        let text = report(&timers, faults);
        assert_contains(&text, &["NO RECOVERY", "left down by the start limit", "failing disk", waiver]);
        assert!(!text.contains("permanent fault"), "{text}");
    }
}

#[test]
fn a_rolling_restart_waits_only_for_what_its_platform_waits_for() {
    let roll = |timers: &str| {
        report(&format!("supervisor: {{broker_start_up: 40s, brokers: {{{timers}}}}}"), &["rolling-restart 1,2,3"])
    };
    assert_contains(&roll("platform: statefulset"), &["FAIL", "Set supervisor.brokers.min_ready=70s"]);
    for timers in ["platform: statefulset, readiness_probe: running, min_ready: 5s", "platform: strimzi"] {
        assert_contains(&roll(timers), &["PASS"]);
    }
}

#[test]
fn timers_survive_printing_and_other_settings() {
    let section = "supervisor: {brokers: {startup_probe: jvm, keys: {grace: 'a: b'}}, nodes: {2: {platform: systemd}}}";
    let scenario = Scenario::parse("a.yaml", &format!("{CLUSTER}{section}")).unwrap();
    assert_eq!(Scenario::parse("a.yaml", &scenario.to_yaml()).unwrap(), scenario);

    let changed = scenario.with_settings(&[("kafka.version", "4.1.1"), ("supervisor.brokers.grace", "7s")]).unwrap();
    assert_eq!(changed.setting_values()["supervisor.nodes.2.grace"], "7s");
    for (key, value) in
        [("brokers.startup_probe.period", "0s"), ("brokers.back_off", "9s..1s"), ("nodes.7.grace", "1s")]
    {
        assert!(scenario.with_setting(&format!("supervisor.{key}"), value).is_err(), "{key}");
    }
}

#[test]
fn the_maintenance_check_counts_the_logs_of_a_topic_without_an_assignment() {
    let sections = "start: {partitions: {orders: {size: 5GB}}}\nsupervisor: {brokers: {liveness_probe: listener}}";
    let text = report(sections, &["kill broker2 for 20s", "stop broker2 at 60s for 5s"]);
    assert_contains(&text, &["UNSAFE", "Broker 2 would enter a crash loop"]);
}

/// Returns the output of a command on the cluster with a liveness probe, next to some files.
fn probed(arguments: &str, files: &[(&str, &str)]) -> String {
    let directory = test_dir();
    write(directory.path(), "case.yaml", format!("{CLUSTER}supervisor: {{brokers: {{liveness_probe: listener}}}}\n"));
    for (name, text) in files {
        write(directory.path(), name, text);
    }
    all_output(&command(directory.path()).args(arguments.split(',')).output().unwrap())
}

#[test]
fn a_campaign_keeps_the_data_and_can_deny_crash_loops() {
    let text = probed("fuzz,case.yaml,--seeds=0..8,--set=start.size=5GB,--deny=crash-loop", &[]);
    assert_contains(&text, &["FAIL", "crash-loop"]);
}

#[test]
fn the_audit_repairs_a_probe_that_log_recovery_outlasts() {
    let text = probed("audit,case.yaml,--survive=broker-killed,--set=start.other_logs=20x1GB", &[]);
    assert_contains(&text, &["GOAL MISSED", "Set supervisor.brokers.startup_probe.failure_threshold=15"]);
}

#[test]
fn the_sizes_from_kafka_log_dirs_count_even_for_partitions_that_a_run_leaves_out() {
    let each = |entry: fn(u32) -> String, separator| Vec::from_iter((0..40).map(entry)).join(separator);
    let lines = each(|at| format!("\tTopic: t\tPartition: {at}\tLeader: 1\tReplicas: 1,2,3\tIsr: 1,2,3\n"), "");
    let topics = format!("Topic: t\tPartitionCount: 40\tReplicationFactor: 3\tConfigs: \n{lines}");
    let replicas = each(|at| format!(r#"{{"partition":"t-{at}","size":1000000000,"offsetLag":0}}"#), ",");
    let sizes = format!(r#"{{"brokers":[{{"broker":1,"logDirs":[{{"partitions":[{replicas}]}}]}}]}}"#);
    let run = |sizes: &str| {
        let arguments = "run,case.yaml,--cluster=t.txt,--cluster=s.txt,--max-partitions=4,--fault=kill broker2";
        probed(arguments, &[("t.txt", &topics), ("s.txt", &format!("Querying brokers\n{sizes}"))])
    };
    assert_contains(&run(&sizes), &["endless crash loop", "40.0 GB"]);
    assert_contains(&run(&sizes[..200]), &["s.txt:2", "cut off"]);
}

#[test]
fn only_an_ordered_statefulset_waits_for_the_pods_that_it_has_yet_to_restart() {
    for (policy, is_harmed) in [("ordered", false), ("parallel", true)] {
        let timers =
            format!("platform: statefulset, readiness_probe: running, min_ready: 5s, pod_management: {policy}");
        let faults = ["kill broker1 at 1s for 25s", "rolling-restart 3 at 15s"];
        let text = report(&format!("supervisor: {{brokers: {{{timers}}}}}"), &faults);
        assert_eq!(text.contains("below min ISR for"), is_harmed, "{text}");
    }
}

#[test]
fn a_report_states_that_systemd_would_leave_a_killed_broker_down() {
    let text = report("supervisor: {brokers: {platform: systemd, back_off: none}}", &["kill broker2 for 5s"]);
    assert_contains(&text, &["does not restart a killed broker", "Restart=on-failure"]);
}

#[test]
fn a_size_and_the_maintenance_check_follow_the_flags_of_the_workload() {
    let flags = "run,case.yaml,--set=start.size=100MB,--partitions=40,--rate=2";
    assert_contains(&probed(&format!("{flags},--fault=kill broker2 for 5s"), &[]), &["4.0 GB of 40 logs"]);

    let stop = format!("{flags},--fault=stop broker2");
    assert_contains(&probed(&stop, &[]), &["none of 40 partitions", "workload's 2.0 kB/s", "outlasts 30 s"]);
    assert_contains(&probed(&format!("{stop},--set=start.copy_rate=1kB/s"), &[]), &["CANNOT JUDGE", "never catch up"]);
}

#[test]
fn a_lost_disk_gets_the_time_for_the_logs_that_the_run_does_not_copy() {
    let text = probed("run,case.yaml,--set=start.other_logs=540x1GB,--fault=lose-disk broker2", &[]);
    assert_contains(&text, &["540.0 GB take another 1 h"]);
}

#[test]
fn combined_nodes_that_keep_each_other_from_registering_are_named_as_the_cause() {
    let directory = test_dir();
    write(directory.path(), "case.yaml", include_str!("../data/runs/combined-crash-loop.yaml"));
    let mut sim = command(directory.path());
    sim.args(["run", "case.yaml", "--seed=801395", "--start-up-seed=100174"]);
    let text = Vec::from_iter(all_output(&sim.output().unwrap()).split_whitespace()).join(" ");
    assert_contains(&text, &["FAIL", "combined nodes broker1 and broker2 were in a crash loop", "timeout.ms=21000"]);

    let with_default = sim.arg("--set=initial.broker.registration.timeout.ms=60000").output().unwrap();
    assert!(with_default.status.success(), "{}", all_output(&with_default));
}
