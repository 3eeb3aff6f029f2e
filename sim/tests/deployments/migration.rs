//! The migration from ZooKeeper to KRaft: its audit, its campaigns, and the causes that they report.

use serde_json::Value;

use crate::common::savings::LONG_POLLS;
use crate::common::{assert_contains, assert_exit, assert_refused, parse_lines, sim_line, test_dir, write};

const CLUSTER: &str = "
topology:
  sites: [a, b, c]
  hosts: {k1: {site: a}, k2: {site: b}, k3: {site: c}, z1: {site: a}, z2: {site: b}, z3: {site: c}, app: {site: a}}
  links: [{between: [a, b], delay: 1ms}, {between: [a, c], delay: 1ms}, {between: [b, c], delay: 1ms}]
cluster:
  zookeeper: {version: 3.8.4, servers: {1: z1, 2: z2, 3: z3}}
  kafka:
    version: 3.9.1
    options: {min.insync.replicas: 2, offsets.topic.num.partitions: 1}
    brokers: {1: k1, 2: k2, 3: k3}
workload:
  topics: [{name: orders, assignment: [[1, 2, 3]]}]
  records_per_second: 3
  producers: [{host: app, options: {acks: all}}]
  consumers: []
";

const AUDIT: &str = "audit --migration cluster.yaml --seeds 1 --goal-only --rate 2";

#[track_caller]
fn sim(line: &str, status: i32) -> String {
    let dir = test_dir();
    write(dir.path(), "cluster.yaml", CLUSTER);
    assert_exit(&sim_line(dir.path(), line), status)
}

#[test]
fn a_sound_cluster_meets_the_goal_in_every_phase() {
    let printed = sim(&format!("{AUDIT} --survive broker-killed --check"), 0);
    assert!(printed.starts_with("GOAL MET  in every phase"), "{printed}");
    assert_contains(&printed, &["3 dedicated controllers, in a, b, c", "KRaft brokers", "Check during a rollback"]);
}

#[test]
fn a_quorum_in_one_site_misses_the_goal_only_once_it_leads() {
    let line = format!("{AUDIT} --controller-sites c,c,c --survive site-isolated --check --format json");
    let lines = parse_lines(&sim(&line, 1));
    let meets = |show: &str| lines.iter().find(|line| line["show"] == show).map(|line| line["meets_goal"].clone());
    assert_eq!(meets("before-c-isolated"), Some(Value::Bool(true)));
    assert_eq!(meets("after-c-isolated"), Some(Value::Bool(false)));
    assert_eq!(lines.last().map(|line| &line["can_start"]), Some(&Value::Bool(true)));
}

#[test]
fn an_old_version_or_protocol_blocks_the_migration() {
    for (change, problem) in [
        ("--kafka-version 3.3.2", "Kafka 3.3.2 cannot migrate"),
        ("--set inter.broker.protocol.version=2.8", "inter.broker.protocol.version=2.8, which is too old"),
    ] {
        let printed = sim(&format!("{AUDIT} --survive rolling-restart {change}"), 1);
        assert!(printed.starts_with("BLOCKED"), "{printed}");
        assert_contains(&printed, &[problem, "after an upgrade to 3.9.2"]);
    }
}

const STRIMZI: &str = "
apiVersion: kafka.strimzi.io/v1beta2
kind: Kafka
metadata: {name: shop, annotations: {strimzi.io/node-pools: enabled}}
spec:
  kafka:
    version: 3.8.0
    replicas: 3
    config: {default.replication.factor: 3, min.insync.replicas: 2, offsets.topic.num.partitions: 1}
    storage: {type: persistent-claim, size: 100Gi}
  zookeeper: {replicas: 3, storage: {type: persistent-claim, size: 10Gi}}
";

/// Audits the migration of a file, after a round trip through `sim import`.
fn audit_imported(name: &str, text: &str, status: i32) -> String {
    let dir = test_dir();
    write(dir.path(), name, text);
    assert_exit(&sim_line(dir.path(), &format!("import {name} --kafka-version 3.8.0 --out cluster.yaml")), 0);
    assert_exit(&sim_line(dir.path(), &format!("{AUDIT} {LONG_POLLS} --survive rolling-restart")), status)
}

#[test]
fn generated_ids_and_versions_that_strimzi_refuses_block_the_migration() {
    let generated = "zookeeper.connect=zk1:2181\nlisteners=PLAINTEXT://kafka1:9092\n".to_owned();
    let with = |setting: &str| STRIMZI.replace("config: {", &format!("config: {{{setting}, "));
    for (name, text, problem) in [
        ("server.properties", generated, "get a generated id"),
        ("kafka.yaml", with("inter.broker.protocol.version: '3.6'"), "inter.broker.protocol.version 3.6"),
        ("kafka.yaml", with("log.message.format.version: '2.8'"), "log.message.format.version 2.8"),
        ("kafka.yaml", STRIMZI.replace("    replicas", "    metadataVersion: 3.7-IV4\n    replicas"), "is 3.7-IV4"),
        ("kafka.yaml", STRIMZI.replace("pools: enabled", "pools: disabled"), "only clusters that use node pools"),
    ] {
        let printed = audit_imported(name, &text, 1);
        assert!(printed.starts_with("BLOCKED") && printed.contains(problem), "{printed}");
    }
}

#[test]
fn strimzi_gets_the_rollback_of_its_operator() {
    let printed = audit_imported("kafka.yaml", STRIMZI, 0);
    assert_contains(
        &printed,
        &["does not raise /controller_epoch", "leave /migration behind", "strimzi.io/kraft=rollback"],
    );

    let dir = test_dir();
    write(dir.path(), "kafka.yaml", STRIMZI);
    for (version, keeps_znode) in [("3.8.0", true), ("3.9.1", false)] {
        let line =
            format!("audit --migration --cluster kafka.yaml --kafka-version {version} --show rollback-no-failure");
        let scenario = assert_exit(&sim_line(dir.path(), &line), 0);
        assert!(scenario.contains("keep-controller-epoch"), "{scenario}");
        assert_eq!(scenario.contains("keep-migration-znode"), keeps_znode, "{scenario}");
    }
}

#[test]
fn confluents_operator_gets_the_steps_of_its_job() {
    let resource = |kind: &str, name: &str, rest: &str| {
        format!(
            "---\napiVersion: platform.confluent.io/v1beta1\nkind: {kind}\nmetadata: {{name: {name}}}\nspec: {{replicas: 3{rest}}}\n"
        )
    };
    let kafka = resource("Kafka", "kafka", ", dependencies: {zookeeper: {endpoint: 'zookeeper:2181'}}");
    let dir = test_dir();
    write(dir.path(), "cfk.yaml", resource("Zookeeper", "zookeeper", "") + &kafka);
    let import = "import cfk.yaml --kafka-version 3.9.1 --replication-factor 3 --out cluster.yaml";
    assert_exit(&sim_line(dir.path(), import), 0);
    let printed = assert_exit(&sim_line(dir.path(), &format!("{AUDIT} {LONG_POLLS} --survive rolling-restart")), 0);
    assert_contains(&printed, &["KRaftMigrationJob", "kraft-migration-trigger-rollback-to-zk"]);
    let scenario = assert_exit(&sim_line(dir.path(), &format!("{AUDIT} --show rollback-no-failure")), 0);
    assert!(scenario.contains("keep-controller-epoch") && !scenario.contains("keep-migration-znode"), "{scenario}");
}

#[test]
fn msk_is_blocked_only_by_its_own_prerequisites() {
    let three = r#""a", "b", "c""#;
    for (version, subnets, size, problem) in [
        ("3.9.x", three, "m5.large", None),
        ("3.7.x", three, "m5.large", Some("MSK migrates only Kafka 3.9")),
        ("3.9.x", r#""a", "b""#, "m5.large", Some("MSK migrates only clusters in three zones")),
        ("3.9.x", three, "t3.small", Some("MSK does not migrate brokers of the type kafka.t3.small")),
    ] {
        let brokers = if subnets == three { 3 } else { 4 };
        let text = format!(
            "resource \"aws_msk_cluster\" \"main\" {{\n cluster_name = \"main\"\n kafka_version = \"{version}\"\n \
             number_of_broker_nodes = {brokers}\n broker_node_group_info {{\n instance_type = \"kafka.{size}\"\n \
             client_subnets = [{subnets}]\n }}\n}}\n"
        );
        let dir = test_dir();
        write(dir.path(), "main.tf", text);
        assert_exit(&sim_line(dir.path(), "import main.tf --out cluster.yaml"), 0);
        let output = sim_line(dir.path(), &format!("{AUDIT} {LONG_POLLS} --survive rolling-restart"));
        let printed = assert_exit(&output, problem.is_some().into());
        let headline = problem.map_or("GOAL MET".to_owned(), |problem| format!("BLOCKED  {problem}"));
        assert!(printed.starts_with(&headline) && printed.contains("UpdateClusterKafkaVersion"), "{printed}");
    }
}

#[test]
fn an_only_replica_on_ephemeral_storage_passes_no_restart() {
    let strimzi = STRIMZI.replace("persistent-claim, size: 100Gi", "ephemeral").replace("min.insync.replicas: 2, ", "");
    let helm = "kraft: {enabled: false}\ncontroller: {replicaCount: 0}\nzookeeper: {enabled: true}\n\
                broker: {replicaCount: 3, persistence: {enabled: false}}\nlisteners: {client: {protocol: PLAINTEXT}}\n";
    let manifest = "apiVersion: apps/v1\nkind: StatefulSet\nmetadata: {name: kafka}\nspec:\n  replicas: 3\n  template:\n    spec:\n      \
                    volumes: [{name: data, emptyDir: {}}]\n      containers:\n      - name: kafka\n        \
                    image: confluentinc/cp-kafka:7.9.0\n        volumeMounts: [{name: data, mountPath: /data}]\n        \
                    env: [{name: KAFKA_ZOOKEEPER_CONNECT, value: 'zk1,zk2,zk3'}]\n";
    for (name, text) in [("kafka.yaml", &*strimzi), ("values.yaml", helm), ("manifest.yaml", manifest)] {
        let dir = test_dir();
        write(dir.path(), name, text);
        let import = format!("import {name} --kafka-version 3.9.1 --replication-factor 1 --out cluster.yaml");
        assert_exit(&sim_line(dir.path(), &import), 0);
        let audit =
            format!("audit cluster.yaml --seeds 1 --goal-only --survive rolling-restart --check --rate 2 {LONG_POLLS}");
        let headline = |more: &str, status| assert_exit(&sim_line(dir.path(), &format!("{audit} {more}")), status);
        assert_contains(&headline("--migration", 1), &["BLOCKED  ", "the migration's restarts erase"]);
        assert!(headline("", 1).starts_with("GOAL MISSED"), "{name}");
        let replicated = "--set replication.factor=3 --set offsets.topic.replication.factor=3";
        assert!(headline(replicated, 0).starts_with("GOAL MET"), "{name}");
    }
}

#[test]
fn a_cluster_of_unknown_version_cannot_be_judged() {
    let dir = test_dir();
    write(dir.path(), "kafka.yaml", STRIMZI.replace("    version: 3.8.0\n", ""));
    let line = "audit --migration --cluster kafka.yaml --seeds 1 --goal-only --survive rolling-restart";
    let printed = assert_exit(&sim_line(dir.path(), line), 2);
    assert!(
        printed.starts_with("CANNOT JUDGE  only Kafka 3.6 to 3.9") && printed.contains("--kafka-version"),
        "{printed}"
    );
    assert_exit(&sim_line(dir.path(), &format!("{line} --kafka-version fixed")), 0);
}

#[test]
fn controllers_start_apart_and_their_race_is_listed_as_a_risk() {
    let printed =
        sim("audit --migration cluster.yaml --seeds 2 --goal-only --survive rolling-restart --kafka-version 3.6.2", 0);
    assert_contains(&printed, &["GOAL MET", "driver-stops-polling (KAFKA-16563)", "one after another"]);
}

#[test]
fn the_wrong_kind_of_cluster_is_refused() {
    let dir = test_dir();
    let refused = |line, why| assert_refused(&sim_line(dir.path(), line), why);
    refused("audit --migration kraft-stretch-cluster", "already runs in KRaft mode");
    refused("audit zookeeper-to-kraft", "use `sim audit --migration`");
    refused("audit --migration stretch-cluster --controller-sites rome", "valid: london, frankfurt");
    refused("fuzz --profile migration kraft-stretch-cluster", "already runs in KRaft mode");
}

#[test]
fn a_lost_response_is_explained_with_its_remedy_and_the_misleading_metric() {
    let printed = sim("run migration-reply-lost --seed 1 -v", 1);
    let parts = [
        "Known bug migration-reply-lost",
        "Restart the active controller",
        "reads 0, although its writes keep failing",
    ];
    assert_contains(&printed, &parts);
}

#[test]
fn a_rollback_that_loses_records_names_the_hazard() {
    let dir = test_dir();
    write(dir.path(), "rig.yaml", sim("fidelity --case rollback-zk-behind --rig 0", 0));
    let printed = assert_exit(&sim_line(dir.path(), "run rig.yaml --seed 1 -v"), 1);
    assert_contains(&printed, &["DATA LOSS: O-ROLLBACK-SAFE", "so the new controller started from outdated metadata"]);
    assert_contains(&printed, &["fewer than min.insync.replicas=2, and no replica could rejoin it"]);
    // The KRaft controller led when broker 1 was killed, and the ensemble never lost its quorum.
    for false_cause in ["cause unknown", "ZooKeeper voters", "zookeeper.session.timeout.ms"] {
        assert!(!printed.contains(false_cause), "{printed}");
    }
}

#[test]
fn the_replicas_of_a_missing_broker_are_moved_before_the_runs() {
    let dir = test_dir();
    write(dir.path(), "cluster.yaml", CLUSTER);
    let topics = "Topic: orders\tPartitionCount: 1\tReplicationFactor: 3\tConfigs: min.insync.replicas=2\n\
                  \tTopic: orders\tPartition: 0\tLeader: 1\tReplicas: 1,2,4\tIsr: 1,2\n";
    write(dir.path(), "topics.txt", topics);
    let line = format!("{AUDIT} --cluster topics.txt --survive broker-killed");
    let printed = assert_exit(&sim_line(dir.path(), &line), 1);
    assert!(printed.starts_with("BLOCKED  partitions are assigned to broker 4"), "{printed}");
    // With only its two known replicas, the partition could not spare a broker.
    assert!(!printed.contains("Missed"), "{printed}");
}

#[test]
fn a_client_that_a_stranded_broker_misdirects_is_not_blamed_for_its_timeout() {
    let dir = test_dir();
    let scenario = "
base: migration-reply-lost
cluster: {kafka: {defects: [finalized-too-early]}}
workload: {topics: [{name: orders, partitions: 6, replication_factor: 3}]}
# The misdirected clients retry without a pause, so a fast network would multiply the events.
topology: {lan: {delay: 5ms}}
phases: {faults: 90s, quiet_limit: 20s}
schedule:
  steps:
    - {at: 0s, step: migrate, to: kraft-brokers, nodes: [1, 2]}
    - {at: 30s, step: migrate, to: finalized, mistakes: [finalize-early]}
  faults: [{at: 50s, for: 40s, fault: kill, process: broker1}]
";
    write(dir.path(), "early.yaml", scenario);
    let printed = assert_exit(&sim_line(dir.path(), "run early.yaml --keep-going -v"), 1);
    assert_contains(&printed, &["waited for broker1. The migration was finalised while broker3 ran in ZooKeeper mode"]);
    assert!(!printed.contains("until its request timed out"), "{printed}");
}

#[track_caller]
fn run(scenario: &str, flags: &str, status: i32) -> String {
    let dir = test_dir();
    write(dir.path(), "case.yaml", scenario);
    assert_exit(&sim_line(dir.path(), &format!("run case.yaml {flags}")), status)
}

/// Runs a migration, which must pass. Returns its observations from the batch that completes the copy.
fn after_the_copy(scenario: &str, seeds: &str) -> Vec<Value> {
    let lines = parse_lines(&run(scenario, &format!("{seeds} --format json"), 0));
    let observations = lines.into_iter().map(|mut line| line["what"].take());
    observations.skip_while(|what| position_of_copy(what).is_none()).collect()
}

fn position_of_copy(observation: &Value) -> Option<usize> {
    observation["records"].as_array()?.iter().position(|record| record["migration"] == "migration")
}

#[test]
fn a_deposed_controllers_request_may_arrive_after_the_copy() {
    // The brokers have the ids below those of the KRaft controllers.
    let is_late = |what: &Value| what["kind"] == "control_request" && what["controller"].as_u64() < Some(100);
    let observations = after_the_copy(
        include_str!("../data/runs/request-after-copy.yaml"),
        "--seed 1294 --start-up-seed 180 --allow unsafe-stop",
    );
    assert!(observations.iter().any(|what| is_late(what) && what["applied"] == true));
}

#[test]
fn a_late_full_request_does_harm_only_with_its_known_bug() {
    let scenario = include_str!("../data/runs/late-full-request.yaml");
    let seeds = "--seed 4055 --start-up-seed 506 --allow lost-records,unsafe-stop";
    run(scenario, seeds, 0);
    let with_bug = scenario.replace("  kafka:\n", "  kafka:\n    defects: [late-update-metadata]\n");
    assert_contains(&run(&with_bug, &format!("{seeds} -v"), 1), &["L-METADATA-CONVERGES"]);
}

#[test]
fn a_broker_that_stays_fenced_after_the_copy_keeps_its_isrs_only_with_its_known_bug() {
    let scenario = include_str!("../data/runs/fenced-at-the-copy.yaml");
    let seeds = "--seed 1104593 --start-up-seed 138074";
    run(scenario, seeds, 0);
    let with_bug = scenario.replace("  kafka:\n", "  kafka:\n    defects: [copy-misses-restart]\n");
    assert_contains(&run(&with_bug, seeds, 1), &["R-NO-FENCED-IN-ISR", "copy-misses-restart"]);
}

#[test]
fn an_unclean_leader_with_a_divergent_log_of_the_same_length_is_named_as_the_cause_of_a_loss() {
    let scenario = include_str!("../data/runs/divergent-unclean-leader.yaml");
    let printed = run(scenario, "--seed 1104481 --start-up-seed 138060 -v", 1);
    assert_contains(&printed, &["DATA LOSS", "broker3 was not in the ISR of topic-0-0"]);
}

#[test]
fn a_finalisation_that_strands_a_fenced_broker_is_named_as_the_cause() {
    let printed =
        run(include_str!("../data/runs/finalized-while-fenced.yaml"), "--seed 803036 --start-up-seed 100379", 1);
    assert_contains(&printed, &["L-ALL-REGISTERED", "finalised while broker1 ran in ZooKeeper mode"]);
}

#[test]
fn a_rollback_that_undoes_the_creation_of_a_topic_is_named_as_the_cause() {
    let printed =
        run(include_str!("../data/runs/rollback-after-create.yaml"), "--seed 500250 --start-up-seed 62531", 1);
    assert_contains(&printed, &["deleted but still assigned", "rolled back while ZooKeeper was behind"]);
}

#[test]
fn the_batch_of_the_copy_may_already_change_a_partition() {
    let batch = &after_the_copy("base: copy-misses-restart\ncluster: {kafka: {defects: []}}", "--seed 0")[0];
    let rest = &batch["records"].as_array().unwrap()[position_of_copy(batch).unwrap()..];
    assert!(rest.iter().any(|record| record["partition_change"].is_object()), "{batch}");
}

#[test]
fn a_rollback_that_discards_an_isr_expansion_is_named() {
    let printed = run(include_str!("../data/runs/rollback-discards-expansion.yaml"), "--seed 1 -v", 1);
    assert_contains(&printed, &["L-ISR-FULL violated", "while ZooKeeper was behind"]);
}

#[test]
fn a_saved_import_without_a_version_gets_no_verdict() {
    let dir = test_dir();
    write(
        dir.path(),
        "server.properties",
        "broker.id=1\nzookeeper.connect=zk1,zk2,zk3\ndefault.replication.factor=3\n",
    );
    assert_exit(&sim_line(dir.path(), "import server.properties --brokers 3 --out cluster.yaml"), 0);
    let audit = "audit cluster.yaml --migration --seeds 1 --goal-only --survive rolling-restart --check";
    assert!(assert_exit(&sim_line(dir.path(), audit), 2).starts_with("CANNOT JUDGE"));
}
