//! Questions about MirrorMaker: its lag, its failed tasks, and what a failover costs.

use crate::common::{all_output, assert_contains, assert_refused, line_with, sim_line, test_dir, write};
use crate::reports::questions::{sim, working_fix};

const FILES: &str = "--cluster @../incidents/mirror --kafka-version 3.9.1 --topics 1 --partitions 1 --rate 2";
/// The target is out of reach for longer than the mirror's producer tries, but not for a worker's session.
const FAILED_SENDS: &str = "--set mirror.producer.delivery.timeout.ms=6000 --set mirror.producer.request.timeout.ms=3000 \
                            --set mirror.session.timeout.ms=60000 \
                            --fault 'cut mirror-maker-west west1.example.net,west2.example.net,west3.example.net for 12s'";

#[test]
fn a_growing_lag_is_reported_with_the_time_left() {
    let cut = format!("run {FILES} --fault 'cut east west for 20s'");
    let report = sim(&format!("{cut} --max-mirror-lag 60s"), false, 0);
    assert_contains(
        line_with(&report, &["  Mirror "]),
        &["(limit: 60 s)", "still growing", "reach the limit after another 40 s"],
    );
    assert_contains(&sim(&format!("{cut} --max-mirror-lag 10s"), false, 1), &["M-LAG-BOUNDED", "was cut off"]);
}

#[test]
fn a_limit_on_the_lag_needs_a_mirror_of_acknowledged_records() {
    let directory = test_dir();
    assert_refused(&sim_line(directory.path(), "run three-zones --max-mirror-lag 30s"), "nothing is mirrored");
    assert_refused(
        &sim_line(directory.path(), "run mirror-wan-cut --set acks=0 --max-mirror-lag 30s"),
        "acks=0 gets none",
    );
}

#[test]
fn a_failover_without_synced_offsets_skips_the_backlog() {
    let fix = working_fix(&format!(
        "run {FILES} --set mirror.sync.group.offsets.enabled=false --set consumer.auto.offset.reset=latest \
         --fault 'stop east.consumer-east-1 forever' --fault 'fail-over west at 20s' --deny skipped-records"
    ));
    assert_contains(&fix, &["auto.offset.reset=earliest"]);
}

#[test]
fn a_planned_failover_and_failback_lose_nothing() {
    let report =
        sim(&format!("run {FILES} --fault 'fail-over west' --fault 'fail-back east at 60s' --max-lost 0"), false, 0);
    assert_contains(
        &report,
        &["In west, group ledger skipped 0 records", "Back in east, group ledger skipped 0 records"],
    );
}

#[test]
fn the_disaster_is_the_end_of_the_writes_whatever_ended_them() {
    let brokers = "east.broker1 east.broker2 east.broker3";
    for fault in ["host-crash east".to_owned(), format!("kill {brokers}"), format!("pause {brokers}")] {
        let line = format!(
            "run {FILES} --fault 'cut east west for 30s' --fault '{fault} at 25s forever' \
             --fault 'fail-over west at 50s' --max-outage 10s"
        );
        let report = sim(&line, false, 1);
        let seconds = |label: &str| -> u64 {
            let rest = line_with(&report, &["  Failover "]).split(label).nth(1).expect("the row has the figure");
            rest.split(' ').next().unwrap().parse().unwrap()
        };
        assert!((14..=16).contains(&seconds("RPO ")) && (24..=29).contains(&seconds("RTO ")), "{fault}: {report}");
    }
}

#[test]
fn a_copy_in_another_cluster_does_not_excuse_a_loss() {
    let crash = format!("run {FILES} --fault 'host-crash east at 20s forever' --fault 'fail-over west at 30s'");
    assert_contains(&sim(&format!("{crash} --max-lost 0"), false, 1), &["lost in", "another cluster has a copy of"]);
    // The abandoned cluster need not recover, and the mirror had copied all of its records.
    assert_contains(&sim(&format!("{crash} --deny lost-everywhere"), false, 0), &["took over with a copy of every"]);
    let cut_off = format!("{crash} --fault 'cut east west at 10s for 15s' --deny lost-everywhere");
    assert_contains(&sim(&cut_off, false, 1), &["another cluster has a copy of all but"]);
}

#[test]
fn a_failed_task_stays_down_unless_it_is_restarted_or_tolerates_errors() {
    let run = |flags: &str, status| sim(&format!("run {FILES} {FAILED_SENDS} {flags}"), false, status);
    assert_contains(&run("", 1), &["NO RECOVERY", "does not restart a failed task"]);
    assert_contains(&run("--set mirror.deployment.auto.restart=true", 0), &["and caught up", "autoRestart"]);
    assert_contains(
        &run("--set mirror.errors.tolerance=all", 1),
        &["of west (another cluster has a copy of each)", "errors.tolerance=all"],
    );
    assert_contains(&run("--set mirror.errors.tolerance=all --max-mirror-lag 1m", 1), &["dropped offset"]);
}

#[test]
fn a_record_that_the_mirrors_producer_refuses_is_not_blamed_on_the_brokers() {
    let flags = "--set mirror.producer.max.request.size=500 --max-mirror-lag 30s --duration 20s";
    assert_contains(
        &sim(&format!("run {FILES} {flags}"), false, 1),
        &["max.request.size=500 in the mirror's producer"],
    );
}

#[test]
fn the_stop_of_a_worker_is_no_maintenance_check() {
    let report = sim(&format!("run {FILES} --fault 'stop mirror-east-west-1 for 5s'"), false, 0);
    line_with(&report, &["  Mirror ", "lagged by up to"]);
}

#[test]
fn a_new_topic_or_partition_is_mirrored_only_after_the_next_refresh() {
    let new_partition = "--set producer.metadata.max.age.ms=5000 --set consumer.metadata.max.age.ms=5000 \
                         --fault 'add-partitions east.orders count=13'";
    for change in [new_partition, "--set mirror.deployment.new.topics=orders"] {
        let question = format!("run {FILES} --set mirror.workers=2 {change} --duration 30s --max-mirror-lag 60s");
        assert_contains(&sim(&question, false, 1), &["was new", "refresh.topics.interval.seconds=600"]);
        assert_contains(&working_fix(&question), &["refresh.topics.interval.seconds=20"]);
    }
}

#[test]
fn a_lag_that_ends_the_run_within_seconds_has_a_cause() {
    let run = |flags: &str| sim(&format!("run {FILES} --max-mirror-lag 2s {flags}"), false, 1);
    line_with(&run("--fault 'cut east west for 20s'"), &["  Why ", "cut off"]);
    line_with(&run("--set mirror.producer.max.request.size=500"), &["  Why ", "max.request.size=500"]);
}

#[test]
fn dropped_records_get_a_tested_fix() {
    let fix = working_fix(&format!("run {FILES} {FAILED_SENDS} --set mirror.errors.tolerance=all --deny lost-copies"));
    assert_contains(&fix, &["delivery.timeout.ms", "lost records 24 -> 0"]);
}

#[test]
fn a_connector_on_a_follower_needs_the_internal_rest_server_for_new_topics() {
    let question = format!(
        "run {FILES} --start-up-seed 1 --set mirror.workers=3 --set mirror.deployment.new.topics=orders \
         --set mirror.refresh.topics.interval.seconds=5 --duration 30s --max-mirror-lag 60s"
    );
    assert_contains(&sim(&question, false, 1), &["KAFKA-9981"]);
    assert_contains(&working_fix(&question), &["dedicated.mode.enable.internal.rest=true"]);
}

#[test]
fn strimzis_topics_and_the_users_consumers_belong_to_the_source_in_any_order() {
    let resource = |kind: &str, metadata: &str, spec: &str| {
        format!("---\napiVersion: kafka.strimzi.io/v1beta2\nkind: {kind}\nmetadata: {{{metadata}}}\nspec: {{{spec}}}\n")
    };
    for names in [["east", "west"], ["west", "east"]] {
        let servers = "kafka: {version: 3.6.2, replicas: 3}, zookeeper: {replicas: 1}";
        let mut text = names.map(|name| resource("Kafka", &format!("name: {name}"), servers)).concat();
        text +=
            &resource("KafkaTopic", "name: orders, labels: {strimzi.io/cluster: east}", "partitions: 1, replicas: 3");
        let clusters = names.map(|name| format!("{{alias: {name}, bootstrapServers: '{name}-kafka-bootstrap:9092'}}"));
        let mirror = format!(
            "connectCluster: west, clusters: [{}], mirrors: [{{sourceCluster: east, targetCluster: west, \
             sourceConnector: {{config: {{offset-syncs.topic.location: target}}}}, checkpointConnector: {{}}}}]",
            clusters.join(", ")
        );
        text += &resource("KafkaMirrorMaker2", "name: mirror", &mirror);

        let directory = test_dir();
        write(directory.path(), "kafka.yaml", text);
        write(directory.path(), "consumer.properties", "group.id=billing\nauto.offset.reset=earliest\n");
        let report = all_output(&sim_line(directory.path(), "run --cluster . --rate 2 --fault fail-over -v"));
        assert_contains(&report, &["topics of east", "Consumers of east", "group billing", "connectors differ"]);
    }
}
