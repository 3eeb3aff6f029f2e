//! The check before maintenance on files that do not show how their nodes are stopped or rolled.

use crate::common::savings::LONG_POLLS;
use crate::common::server::Server;
use crate::common::{all_output, assert_contains, assert_refused, command, sim, test_dir, write};

const LISTING: &str = "Topic: t\tPartitionCount: 1\tReplicationFactor: 3\tConfigs: min.insync.replicas=2
\tTopic: t\tPartition: 0\tLeader: 1\tReplicas: 1,2,3\tIsr: 1,2,3\n";
const SCRIPT: &str = "readinessProbe: {exec: {command: [/ready.sh]}}";
const PORT: &str = "readinessProbe: {tcpSocket: {port: 9092}}";
const ROLL: &str = "--fault=rolling-restart";

/// Returns the output of a run on some files, as one line.
fn run(files: &[(String, String)], flags: &[&str]) -> String {
    let directory = test_dir();
    let mut sim = command(directory.path());
    sim.args(["run", "--rate=2", "--set=offsets.topic.replication.factor=3", "--set=offsets.topic.num.partitions=1"]);
    for (name, text) in files {
        write(directory.path(), name, text);
        sim.arg(format!("--cluster={name}"));
    }
    let output = sim.args(LONG_POLLS.split(' ')).args(flags).output().unwrap();
    Vec::from_iter(all_output(&output).split_whitespace()).join(" ")
}

fn listing() -> (String, String) {
    ("topics.txt".to_owned(), LISTING.to_owned())
}

/// Returns a StatefulSet of three combined nodes, with a further field on line 7 and one of its container on line 12.
fn stateful_set(of_set: &str, of_container: &str) -> (String, String) {
    let text = format!(
        "apiVersion: apps/v1
kind: StatefulSet
metadata: {{name: kafka}}
spec:
  replicas: 3
  ordinals: {{start: 1}}
  {of_set}
  template:
    spec:
      containers:
      - image: apache/kafka:3.9.1
        {of_container}
        volumeMounts: [{{name: data, mountPath: /data}}]
        env:
        - {{name: KAFKA_CONTROLLER_QUORUM_VOTERS, value: '1@kafka-1:9093,2@kafka-2:9093,3@kafka-3:9093'}}
        - {{name: KAFKA_CONTROLLER_LISTENER_NAMES, value: CONTROLLER}}
        - {{name: KAFKA_LISTENERS, value: 'PLAINTEXT://:9092,CONTROLLER://:9093'}}
"
    );
    ("kafka.yaml".to_owned(), text)
}

#[track_caller]
fn assert_verdict(text: &str, verdict: &str, parts: &[&str]) {
    assert!(text.starts_with(verdict), "{text}");
    assert_contains(text, parts);
}

#[test]
fn an_unknown_readiness_probe_leaves_a_roll_open_until_it_is_stated() {
    let files = [stateful_set("", SCRIPT), listing()];
    let parts = ["kafka.yaml:12: `readinessProbe`", "as early as it can: UNSAFE", "all its ISRs: SAFE"];
    let text = run(&files, &[ROLL]);
    assert_verdict(&text, "CANNOT JUDGE", &parts);
    assert_contains(&text, &["--set supervisor.brokers.readiness_probe=", "supervisor.brokers.platform=kubernetes"]);

    assert_verdict(&run(&files, &[ROLL, "--set=supervisor.brokers.platform=kubernetes"]), "SAFE", &[]);
    assert_verdict(&run(&files, &[ROLL, "--set=supervisor.brokers.readiness_probe=process"]), "UNSAFE", &[]);
    assert_verdict(&run(&files, &[ROLL, "--set=unread=assume"]), "UNSAFE", &["although kafka.yaml:12"]);
}

#[test]
fn an_unknown_probe_is_no_doubt_where_it_does_not_matter() {
    let stop = run(&[stateful_set("", SCRIPT), listing()], &["--fault=stop broker1 for 5s"]);
    assert!(stop.starts_with("SAFE") && !stop.contains("extremes"), "{stop}");

    let patient = run(&[stateful_set("minReadySeconds: 60", SCRIPT), listing()], &[ROLL]);
    assert_verdict(&patient, "SAFE", &["the same at both of its extremes"]);
}

#[test]
fn a_run_without_a_listing_names_the_guess_that_it_rests_on() {
    let text = run(&[stateful_set("minReadySeconds: 60", SCRIPT)], &[ROLL, "--topics=1", "--replication-factor=3"]);
    assert_verdict(&text, "PASS", &["warning: the result rests on a guess for kafka.yaml:12: `readinessProbe`"]);
}

#[test]
fn several_pods_stop_together_only_with_their_feature_gate() {
    let strategy = "minReadySeconds: 30\n  updateStrategy: {rollingUpdate: {maxUnavailable: 2}}";
    let files = [stateful_set(strategy, PORT), listing()];
    assert_verdict(&run(&files, &[ROLL]), "CANNOT JUDGE", &["kafka.yaml:8", "max_unavailable=N"]);
    assert_verdict(&run(&files, &[ROLL, "--set=supervisor.brokers.max_unavailable=2"]), "UNSAFE", &[]);
}

#[test]
fn an_unknown_update_strategy_may_stop_all_pods() {
    let files = [stateful_set("minReadySeconds: 60\n  updateStrategy: {type: Recreate}", PORT), listing()];
    assert_verdict(&run(&files, &[ROLL]), "CANNOT JUDGE", &["kafka.yaml:8", "several pods stop together: UNSAFE"]);
}

#[test]
fn the_wait_of_a_parallel_set_depends_on_the_version_of_kubernetes() {
    let files = [stateful_set("minReadySeconds: 30\n  podManagementPolicy: Parallel", PORT), listing()];
    let confirmed = "--set supervisor.brokers.min_ready=30s";
    let parts =
        ["kafka.yaml:7: `minReadySeconds`", "If Kubernetes is 1.34 or later: SAFE", "kubectl version", confirmed];
    assert_verdict(&run(&files, &[ROLL]), "CANNOT JUDGE", &parts);
    assert_verdict(&run(&files, &[ROLL, &confirmed.replace(' ', "=")]), "SAFE", &["Kubernetes is 1.34 or later"]);

    assert_verdict(&run(&files, &[ROLL, "--set=supervisor.brokers.pod_management=ordered"]), "SAFE", &[]);

    let ignored = run(&files, &[ROLL, "--set=supervisor.brokers.min_ready=0s"]);
    assert_contains(&ignored, &["Set spec.minReadySeconds=", "only Kubernetes 1.34 or later waits for that"]);
}

#[test]
fn a_roll_that_leaves_no_broker_reports_reads_and_internal_topics() {
    let together = [stateful_set("", PORT), listing()];
    let text = run(&together, &[ROLL, "--set=supervisor.brokers.max_unavailable=3"]);
    assert_verdict(&text, "UNSAFE", &["__consumer_offsets go offline too", "All reads and writes"]);

    let hasty = run(&[stateful_set("", ""), listing()], &[ROLL]);
    assert_verdict(&hasty, "UNSAFE", &["and reads for at least"]);
}

#[test]
fn a_hook_that_may_use_up_the_grace_period_is_not_safe() {
    let stop = |hook: &str| {
        let lifecycle = format!("lifecycle: {{preStop: {{exec: {{command: [{hook}]}}}}}}");
        run(&[stateful_set("", &lifecycle), listing()], &["--fault=stop broker1"])
    };
    assert_verdict(&stop("sleep, '5'"), "SAFE", &[]);
    assert_verdict(&stop("/drain.sh"), "CANNOT JUDGE", &["kafka.yaml:12: `preStop`", "pre_stop=DURATION"]);
    assert!(!stop("sleep, '60'").starts_with("SAFE"));
}

#[test]
fn a_unit_can_kill_its_broker_or_stop_it_with_zookeeper() {
    let files = |unit: &str| {
        let broker = |id| {
            let text = format!("broker.id={id}\nlisteners=PLAINTEXT://n{id}:9092\nzookeeper.connect=n1,n2,n3\n");
            (format!("server-{id}.properties"), text)
        };
        let unit = ("kafka.service".to_owned(), format!("[Service]\nExecStart=kafka-server-start.sh k\n{unit}\n"));
        [broker(1), broker(2), broker(3), unit, listing()]
    };
    let stop = ["--fault=stop broker1", "--max-outage=5s"];
    assert_contains(&run(&files("KillSignal=SIGKILL"), &stop), &["UNSAFE", "kafka.service:3"]);

    let requires = files("[Unit]\nRequires=zookeeper.service");
    let stops = ["--fault=stop zk1", "--fault=stop broker2", "--set=unread=assume"];
    assert_verdict(&run(&requires, &stops), "UNSAFE", &["brokers 1 and 2"]);
    let open = "a listing of topics does not show whether the other ZooKeeper servers are running";
    assert_verdict(&run(&files(""), &stops[..1]), "CANNOT JUDGE", &[open, "echo srvr", "--set unread=assume"]);
}

#[test]
fn a_live_cluster_takes_only_its_timers_from_files() {
    let directory = test_dir();
    let cluster = Server::start(directory.path(), &["three-zones", "--topic=orders:1"]);
    let live = format!("--bootstrap-server={}", cluster.broker("1"));
    let with = |command: &[&str], name: &str, text: &str| {
        write(directory.path(), name, text);
        sim(directory.path(), &[command, &[&live, "--cluster", name]].concat())
    };
    let values = |brokers: u32, first: u32| {
        format!(
            "image: {{repository: bitnami/kafka, tag: 3.9.0}}\ncontroller: {{replicaCount: 3, controllerOnly: true}}\n\
             broker: {{replicaCount: {brokers}, minId: {first}, minReadySeconds: 77}}\n"
        )
    };

    let by_role = all_output(&with(&["import"], "values.yaml", &values(3, 100)));
    assert_contains(&by_role, &["platform: statefulset", "min_ready: 77s", "matched by role", "version: 4.1"]);
    assert_refused(&with(&["import"], "values.yaml", &values(5, 100)), "the files describe another cluster");
    assert_refused(&with(&["import"], "kafka.yaml", &stateful_set("", "").1), "the combined nodes 1, 2, 3");
    assert_refused(&with(&["import"], "server.properties", "broker.id=1\nzookeeper.connect=z"), "leave this file out");

    let unit = "[Service]\nExecStart=kafka-server-start.sh k\nKillSignal=SIGKILL\n";
    let roll = ["run", "--rate=2", "--fault=rolling-restart 1"];
    assert_verdict(&all_output(&with(&roll, "kafka.service", unit)), "UNSAFE", &["SIGKILL"]);
    let alone = all_output(&sim(directory.path(), &[&roll[..], &[&live]].concat()));
    assert_contains(&alone, &["One node at a time gets SIGTERM"]);
}

#[test]
fn a_roll_from_a_listing_says_how_to_check_the_dedicated_controllers() {
    let node = |id: i32| {
        let role = if id > 3 { "controller" } else { "broker" };
        let text = format!(
            "process.roles={role}\nnode.id={id}\ncontroller.listener.names=CONTROLLER\n\
             controller.quorum.voters=4@n4:9093,5@n5:9093,6@n6:9093\n"
        );
        (format!("node-{id}.properties"), text)
    };
    let files = [node(1), node(2), node(3), node(4), node(5), node(6), listing()];
    let steps = ["but a listing of topics does not show", "kafka-metadata-quorum.sh", "pass --set unread=assume"];
    assert_verdict(&run(&files, &[ROLL]), "CANNOT JUDGE", &steps);
    assert_verdict(&run(&files, &[ROLL, "--set=unread=assume"]), "SAFE", &[]);
}
