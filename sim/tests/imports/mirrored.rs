//! Deployments that a mirror connects, and clusters that only a mirror names.

use std::path::Path;

use serde_json::{Value, json};

use super::{Import, import_in};
use crate::common::savings::{ONE_KILL, SHORT_RECOVERY};
use crate::common::{LIGHT_AUDIT, all_output, line_with, sim_line, test_dir, write};

#[derive(Clone, Copy, Debug)]
enum Format {
    Properties,
    Compose,
    Strimzi,
}

#[derive(Clone, Copy, Debug)]
enum Mirror {
    Properties,
    Service,
    Connector,
    Resource,
}

/// Writes a cluster of three nodes into the directory `name`, and returns its address. `partitions` marks it.
fn cluster(root: &Path, name: &str, format: Format, partitions: u32) -> String {
    let common = [("default.replication.factor", 3), ("min.insync.replicas", 2), ("num.partitions", partitions)];
    let node = |id: u32, hosts: &str| {
        let voters = Vec::from_iter((1..=3).map(|id| format!("{id}@{hosts}{id}:9093"))).join(",");
        let own = [
            ("process.roles", "broker,controller".to_owned()),
            ("node.id", id.to_string()),
            ("controller.listener.names", "CONTROLLER".to_owned()),
            ("listeners", "PLAINTEXT://:9092,CONTROLLER://:9093".to_owned()),
            ("advertised.listeners", format!("PLAINTEXT://{name}{id}.example:9092")),
            ("controller.quorum.voters", voters),
        ];
        own.into_iter().chain(common.map(|(key, value)| (key, value.to_string())))
    };

    match format {
        Format::Properties => {
            for id in 1..=3 {
                let lines = node(id, name).map(|(key, value)| format!("{key}={value}"));
                write(root, &format!("{name}/server-{id}.properties"), Vec::from_iter(lines).join("\n"));
            }
        }
        // Every project has the same services, and its own variables.
        Format::Compose => {
            let mut lines = vec!["services:".to_owned()];
            for id in 1..=3 {
                lines.push(format!("  kafka{id}:\n    image: apache/kafka:3.9.1\n    environment:"));
                for (key, value) in node(id, "kafka") {
                    let value = if key == "num.partitions" { "${PARTITIONS}".to_owned() } else { value };
                    lines.push(format!("      KAFKA_{}: '{value}'", key.to_uppercase().replace('.', "_")));
                }
            }
            write(root, &format!("{name}/docker-compose.yml"), lines.join("\n"));
            write(root, &format!("{name}/.env"), format!("PARTITIONS={partitions}\n"));
        }
        // Every resource has the same name, and is applied to a namespace of its own.
        Format::Strimzi => {
            let config = common.map(|(key, value)| format!("{key}: {value}")).join(", ");
            let text = format!(
                "apiVersion: kafka.strimzi.io/v1beta2\nkind: Kafka\nmetadata: {{name: main}}\nspec:\n  \
                 kafka: {{version: 3.9.0, replicas: 3, config: {{{config}}}}}\n  zookeeper: {{replicas: 3}}\n"
            );
            write(root, &format!("{name}/kafka.yaml"), text);
            return format!("main-kafka-bootstrap.{name}.svc:9092");
        }
    }
    format!("{name}1.example:9092")
}

/// Writes a mirror from the cluster `one` to the cluster `two` into `dir`.
fn mirror(dir: &Path, kind: Mirror, [from, to]: [&str; 2]) {
    let properties =
        format!("clusters=one,two\none.bootstrap.servers={from}\ntwo.bootstrap.servers={to}\none->two.enabled=true\n");
    match kind {
        Mirror::Properties => write(dir, "mm2.properties", properties),
        Mirror::Service => {
            write(dir, "flows.txt", properties);
            let service = "services:\n  copy:\n    image: apache/kafka:3.9.1\n    \
                           command: /opt/kafka/bin/connect-mirror-maker.sh /etc/mm2.properties\n    \
                           volumes: ['./flows.txt:/etc/mm2.properties']\n";
            write(dir, "mirror.yml", service)
        }
        Mirror::Connector => {
            let config = json!({
                "connector.class": "org.apache.kafka.connect.mirror.MirrorSourceConnector",
                "source.cluster.alias": "one", "source.cluster.bootstrap.servers": from,
                "target.cluster.alias": "two", "target.cluster.bootstrap.servers": to,
            });
            write(dir, "source.json", format!("{:#}", json!({"name": "copy", "config": config})))
        }
        Mirror::Resource => {
            let text = format!(
                "apiVersion: kafka.strimzi.io/v1beta2\nkind: KafkaMirrorMaker2\nmetadata: {{name: copy}}\nspec:\n  \
                 clusters:\n  - {{alias: one, bootstrapServers: '{from}'}}\n  - {{alias: two, bootstrapServers: '{to}'}}\n  \
                 mirrors:\n  - {{sourceCluster: one, targetCluster: two, sourceConnector: {{}}}}\n"
            );
            write(dir, "mirror.yaml", text)
        }
    };
}

/// Returns the mark of each cluster, and the names of the mirrors.
fn shape(import: &Import) -> (Vec<u32>, Vec<String>) {
    let scenario = import.scenario();
    let mark = |id| scenario.seen_from(id).cluster.kafka.brokers[0].config.num_partitions;
    let mirrors = scenario.mirrors.iter().map(|mirror| scenario.name_of_mirror(mirror));
    (scenario.cluster_ids().map(mark).collect(), mirrors.collect())
}

fn audit(directory: &Path, arguments: &str) -> String {
    all_output(&sim_line(directory, &format!("audit --seeds 1 --goal-only {LIGHT_AUDIT} {SHORT_RECOVERY} {arguments}")))
}

#[test]
fn a_mirror_makes_one_deployment_of_any_two() {
    let formats = [Format::Properties, Format::Compose, Format::Strimzi];
    let mut wrong = Vec::new();
    for (source, target) in formats.into_iter().flat_map(|source| formats.map(|target| (source, target))) {
        for kind in [Mirror::Properties, Mirror::Service, Mirror::Connector, Mirror::Resource] {
            for place in [".", "copy", "west"] {
                let dir = test_dir();
                let root = dir.path();
                let [from, to] = [cluster(root, "east", source, 5), cluster(root, "west", target, 7)];
                mirror(&root.join(place), kind, [&from, &to]);

                let found = import_in(root, &["."]).map(|import| shape(&import));
                if found != Ok((vec![5, 7], vec!["one-two".to_owned()])) {
                    wrong.push(format!("{source:?} to {target:?}, {kind:?} in {place}: {found:?}"));
                }
            }
        }
    }
    assert!(wrong.is_empty(), "{}", wrong.join("\n"));
}

#[test]
fn the_list_has_one_entry_for_a_pair_and_each_member_chooses_it() {
    let dir = test_dir();
    let root = dir.path();
    let [from, to] = [cluster(root, "east", Format::Compose, 5), cluster(root, "west", Format::Compose, 7)];
    cluster(root, "metrics", Format::Compose, 9);
    mirror(root, Mirror::Properties, [&from, &to]);

    let list = import_in(root, &["."]).err().unwrap();
    assert!(list.contains("holds 2 deployments"), "{list}");
    let listed = line_with(&list, &["east"]).split_once("--cluster ").unwrap().1.to_owned();
    for arguments in [&listed, ". west/docker-compose.yml", "east west mm2.properties"] {
        let import = import_in(root, &Vec::from_iter(arguments.split(' '))).unwrap();
        assert_eq!(shape(&import).0, [5, 7], "{arguments}");
    }
    assert_eq!(shape(&import_in(root, &[".", "metrics/docker-compose.yml"]).unwrap()).0, [9]);
}

#[test]
fn a_listing_belongs_to_the_nearest_cluster() {
    let dir = test_dir();
    let root = dir.path();
    let [from, to] = [cluster(root, "east", Format::Properties, 5), cluster(root, "west", Format::Properties, 7)];
    mirror(root, Mirror::Properties, [&from, &to]);
    for (name, topic) in [("east", "orders"), ("west", "reports")] {
        let heading = format!("Topic: {topic}\tPartitionCount: 1\tReplicationFactor: 3\tConfigs:");
        let row = format!("\tTopic: {topic}\tPartition: 0\tLeader: 1\tReplicas: 1,2,3\tIsr: 1,2,3");
        write(root, &format!("{name}/topics.txt"), format!("{heading}\n{row}\n"));
    }

    let scenario = import_in(root, &["."]).unwrap().scenario();
    let topics = |id| Vec::from_iter(scenario.seen_from(id).workload.named_topics.into_iter().map(|topic| topic.name));
    assert_eq!(Vec::from_iter(scenario.cluster_ids().map(topics)), [["orders"], ["reports"]]);
}

#[test]
fn a_cluster_without_files_is_an_assumption_and_gets_no_verdict() {
    let dir = test_dir();
    let root = dir.path();
    mirror(root, Mirror::Properties, [&cluster(root, "east", Format::Properties, 1), "elsewhere:9092"]);
    write(root, "stored.yaml", import_in(root, &["east", "mm2.properties"]).unwrap().yaml);
    let sentence = "The cluster two is assumed to have 3 brokers with default settings";

    for input in ["--cluster east mm2.properties", "stored.yaml"] {
        let report = audit(root, &format!("{ONE_KILL} {input}"));
        assert!(report.starts_with("GOAL MET  in 1 failure, if the assumptions below hold"), "{report}");
        line_with(&report, &["GOAL MET", "no verdict on two"]);
        line_with(&report, &["Assumed", sentence]);
        assert!(!report.contains("two: Failures") && !report.contains("two: Set-up"), "{report}");
    }

    let output = audit(root, &format!("{ONE_KILL} --format json --cluster east mm2.properties"));
    let lines = output.lines().filter_map(|line| serde_json::from_str::<Value>(line).ok());
    let own = Vec::from_iter(lines.filter(|line| line["cluster"] == "two"));
    assert!(!own.is_empty() && own.iter().all(|line| line["origin"] == "assumed"), "{output}");

    let run = "run --cluster east mm2.properties --seed 0 --duration 5s --topics 1 --rate 5";
    line_with(&all_output(&sim_line(root, run)), &["Assumed", sentence]);
    let output = all_output(&sim_line(root, &format!("{run} --format json --no-observations")));
    line_with(&output, &["\"assumptions\"", sentence]);
}

#[test]
fn a_goal_that_rests_on_an_assumed_cluster_is_not_judged() {
    let dir = test_dir();
    let root = dir.path();
    mirror(root, Mirror::Properties, ["elsewhere:9092", &cluster(root, "west", Format::Properties, 1)]);
    for arguments in ["--survive host-lost --cluster mm2.properties", "--cluster west mm2.properties"] {
        let report = audit(root, arguments);
        assert!(report.starts_with("CANNOT JUDGE") && report.contains("the goal depends on one"), "{report}");
    }

    // The lines that are not imported count for the cluster that has files, although it is not the first.
    write(root, "west/topics.sh", "#!/bin/sh\nkafka-topics.sh --create --topic a --replication-factor 1\n");
    let report = audit(root, &format!("{ONE_KILL} --cluster west mm2.properties"));
    assert!(report.starts_with("CANNOT JUDGE  two: west/topics.sh:2"), "{report}");
}

#[test]
fn literal_ids_of_voters_are_read_whatever_their_addresses() {
    for (voters, expected) in [
        ("1@$IP1:$PORT,2@$IP2:$PORT,3@$IP3:$PORT", "GOAL MET"),
        ("1@{{ a }}:9093,2@{{ b }}:9093,3@kafka3:9093", "GOAL MET"),
        ("1@${HOST}:9093", "GOAL MISSED"),
        ("1@${A}:9093${MORE}", "CANNOT JUDGE"),
        ("1@${A}:9093,${MORE}", "CANNOT JUDGE"),
        ("${VOTERS}", "CANNOT JUDGE"),
    ] {
        let dir = test_dir();
        let text = format!(
            "node.id=${{ID}}\nprocess.roles=broker,controller\ncontroller.listener.names=CONTROLLER\n\
             controller.quorum.voters={voters}\ndefault.replication.factor=3\nmin.insync.replicas=2\n"
        );
        write(dir.path(), "server.properties", text);
        let report = audit(dir.path(), &format!("{ONE_KILL} --cluster ."));
        assert!(report.starts_with(expected), "{voters}: {report}");
    }
}

#[test]
fn a_topic_belongs_to_a_cluster_that_a_script_applies() {
    let dir = test_dir();
    let root = dir.path();
    let source = test_dir();
    cluster(source.path(), "east", Format::Strimzi, 1);
    let manifest = std::fs::read_to_string(source.path().join("east/kafka.yaml")).unwrap();
    write(root, "setup/install.sh", format!("#!/bin/sh\ncat <<EOF | kubectl apply -f -\n{manifest}EOF\n"));
    let topic = "apiVersion: kafka.strimzi.io/v1beta2\nkind: KafkaTopic\n\
                 metadata: {name: orders, labels: {strimzi.io/cluster: main}}\nspec: {partitions: 3, replicas: 1}\n";
    write(root, "app/topic.yaml", topic);

    let report = audit(root, &format!("{ONE_KILL} --cluster ."));
    assert!(report.starts_with("GOAL MISSED") && report.lines().next().unwrap().contains("orders"), "{report}");
}
