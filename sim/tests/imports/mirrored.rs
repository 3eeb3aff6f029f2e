//! Deployments that a mirror connects, and clusters that only a mirror names.

use std::path::Path;

use serde_json::{Value, json};

use super::{Import, import_in, strimzi};
use crate::common::savings::{ONE_KILL, SHORT_RECOVERY};
use crate::common::{LIGHT_AUDIT, all_output, line_with, sim_line, test_dir, write};

#[derive(Clone, Copy, Debug)]
enum Format {
    Properties,
    Compose,
    Strimzi,
    Helm,
    Terraform,
}

#[derive(Clone, Copy, Debug)]
enum Mirror {
    Properties,
    Service,
    Connector,
    Resource,
    ConnectorResource,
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
        Format::Helm => {
            let config = common.map(|(key, value)| format!("  {key}={value}\n")).concat();
            let text = format!("kraft: {{enabled: true}}\ncontroller: {{replicaCount: 3}}\nextraConfig: |\n{config}");
            write(root, &format!("{name}/values.yaml"), format!("fullnameOverride: {name}-kafka\n{text}"));
            return format!("{name}-kafka.{name}.svc:9092");
        }
        Format::Terraform => {
            let text = format!(
                "resource \"aws_msk_configuration\" \"c\" {{\nserver_properties = \"num.partitions={partitions}\"\n}}\n\
                 resource \"aws_msk_cluster\" \"c\" {{\ncluster_name = \"{name}\"\nkafka_version = \"3.6.0\"\n\
                 number_of_broker_nodes = 3\nbroker_node_group_info {{ client_subnets = [\"a\", \"b\", \"c\"] }}\n\
                 configuration_info {{ arn = aws_msk_configuration.c.arn }}\n}}\n"
            );
            write(root, &format!("{name}/main.tf"), text);
            return format!("b-1.{name}.abc123.c2.kafka.eu-west-1.amazonaws.com:9092");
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
            write(dir, "mirror.yml", service);
        }
        Mirror::Connector => {
            let config = json!({
                "connector.class": "org.apache.kafka.connect.mirror.MirrorSourceConnector",
                "source.cluster.alias": "one", "source.cluster.bootstrap.servers": from,
                "target.cluster.alias": "two", "target.cluster.bootstrap.servers": to,
            });
            write(dir, "source.json", format!("{:#}", json!({"name": "copy", "config": config})));
        }
        Mirror::Resource => {
            let text = format!(
                "apiVersion: kafka.strimzi.io/v1beta2\nkind: KafkaMirrorMaker2\nmetadata: {{name: copy}}\nspec:\n  \
                 clusters:\n  - {{alias: one, bootstrapServers: '{from}'}}\n  - {{alias: two, bootstrapServers: '{to}'}}\n  \
                 mirrors:\n  - {{sourceCluster: one, targetCluster: two, sourceConnector: {{}}}}\n"
            );
            write(dir, "mirror.yaml", text);
        }
        Mirror::ConnectorResource => write(dir, "source.yaml", connector("Source", [from, to], "")),
    };
}

/// Returns a `KafkaConnector` from the cluster `one` to the cluster `two`. `more` continues its `spec`.
fn connector(role: &str, [from, to]: [&str; 2], more: &str) -> String {
    let spec = format!(
        "class: org.apache.kafka.connect.mirror.Mirror{role}Connector, config: {{source.cluster.alias: one, \
         target.cluster.alias: two, source.cluster.bootstrap.servers: '{from}', \
         target.cluster.bootstrap.servers: '{to}'}}, {more}"
    );
    strimzi("KafkaConnector", &format!("name: {role}, labels: {{strimzi.io/cluster: workers}}"), &spec)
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
    let pairs = formats.into_iter().flat_map(|source| formats.map(|target| (source, target)));
    let managed = [Format::Helm, Format::Terraform];
    for (source, target) in pairs.chain(managed.into_iter().flat_map(|source| managed.map(|target| (source, target)))) {
        for kind in
            [Mirror::Properties, Mirror::Service, Mirror::Connector, Mirror::Resource, Mirror::ConnectorResource]
        {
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
fn aliases_and_routes_tell_clusters_of_one_name_apart() {
    let service = "main-kafka-bootstrap.events.svc:9092";
    for (aliases, from, to) in [
        (["my-old-cluster", "my-new-cluster"], "main-kafka-bootstrap-events.apps.<HOST>:443", service),
        (["one", "two"], "main-kafka-bootstrap-old.apps.example:443", "main-kafka-bootstrap.new.svc:9092"),
    ] {
        let dir = test_dir();
        let root = dir.path();
        cluster(root, "01-old/kafka", Format::Strimzi, 5);
        cluster(root, "02-new/kafka", Format::Strimzi, 7);
        mirror(&root.join("02-new/copy"), Mirror::Resource, [from, to]);
        let text = std::fs::read_to_string(root.join("02-new/copy/mirror.yaml")).unwrap();
        let text = text.replace(": one", &format!(": {}", aliases[0])).replace(": two", &format!(": {}", aliases[1]));
        write(root, "02-new/copy/mirror.yaml", text);

        assert_eq!(shape(&import_in(root, &["."]).unwrap()), (vec![5, 7], vec![aliases.join("-")]));
    }
}

#[test]
fn clusters_of_one_name_that_nothing_tells_apart_are_joined_only_on_request() {
    for from in ["elsewhere.example:443", "main-kafka-bootstrap.far.svc:9092"] {
        let dir = test_dir();
        let root = dir.path();
        cluster(root, "west/kafka", Format::Strimzi, 5);
        cluster(root, "east/kafka", Format::Strimzi, 7);
        mirror(&root.join("east/copy"), Mirror::Resource, [from, "main-kafka-bootstrap.events.svc:9092"]);

        assert!(import_in(root, &["."]).err().unwrap().contains("holds 2 deployments"));
        let import = import_in(root, &["west/kafka", "east/kafka", "east/copy/mirror.yaml"]).unwrap();
        assert_eq!(shape(&import), (vec![5, 7], vec!["one-two".to_owned()]), "{from}");
        import.reports("cluster one is the one in west/kafka/kafka.yaml");
    }
}

#[test]
fn no_cluster_misses_a_goal_because_of_its_default_acks() {
    let dir = test_dir();
    let root = dir.path();
    let [from, to] = [cluster(root, "east", Format::Strimzi, 1), cluster(root, "west", Format::Strimzi, 1)];
    let text = std::fs::read_to_string(root.join("west/kafka.yaml")).unwrap();
    write(root, "west/kafka.yaml", text.replace("3.9.0", "2.8.0"));
    mirror(root, Mirror::Resource, [&from, &to]);

    let report = audit(root, &format!("{ONE_KILL} --cluster ."));
    assert!(report.starts_with("CANNOT JUDGE") && report.contains("no client file sets `acks`"), "{report}");
    line_with(&report, &["Producers of two use acks=1"]);
    let report = audit(root, &format!("{ONE_KILL} --set acks=all --cluster ."));
    assert!(report.starts_with("GOAL MET"), "{report}");

    write(root, "application.properties", "spring.kafka.producer.acks=all\n");
    let report = audit(root, &format!("{ONE_KILL} --cluster ."));
    assert!(report.starts_with("GOAL MET"), "{report}");
}

#[test]
fn a_flow_whose_default_factor_does_not_fit_mirrors_nothing() {
    let broker = |name: &str| {
        format!(
            "broker.id=0\nlisteners=PLAINTEXT://{name}:9092\nzookeeper.connect=zk-{name}:2181\n\
             offsets.topic.replication.factor=1\n"
        )
    };
    let dir = test_dir();
    let root = dir.path();
    write(root, "east.properties", broker("east"));
    write(root, "west.properties", broker("west"));
    mirror(root, Mirror::Properties, ["east:9092", "west:9092"]);
    let text = std::fs::read_to_string(root.join("mm2.properties")).unwrap();
    write(root, "mm2.properties", format!("{text}tasks.max=2\n"));

    let import = import_in(root, &["."]).unwrap();
    assert_eq!(shape(&import), (vec![1, 1], Vec::new()));
    line_with(&import.remarks, &["mm2.properties:4:", "default `replication.factor` is 2", "two has 1 broker;"]);

    write(root, "mm2.properties", format!("{text}replication.factor=1\n"));
    assert_eq!(shape(&import_in(root, &["."]).unwrap()).1, ["one-two"]);
}

#[test]
fn no_flow_is_guessed_in_place_of_a_mirror_that_was_not_read() {
    let broker = |name: &str| {
        format!(
            "  {name}: {{image: 'apache/kafka:3.9.1', environment: {{KAFKA_NODE_ID: 1, \
             KAFKA_PROCESS_ROLES: 'broker,controller', KAFKA_CONTROLLER_QUORUM_VOTERS: '1@{name}:9093', \
             KAFKA_OFFSETS_TOPIC_REPLICATION_FACTOR: 1}}}}\n"
        )
    };
    let worker = "  mirror:\n    image: confluentinc/cp-kafka-connect:7.5.0\n    \
                  environment: {CONNECT_BOOTSTRAP_SERVERS: 'west:9092'}\n";
    let command = "    command: curl -d connector.class=MirrorSourceConnector mirror:8083/connectors\n";
    let services = format!("services:\n{}{}{worker}", broker("east"), broker("west"));
    let dir = test_dir();
    let root = dir.path();
    write(root, "compose.yml", &services);
    assert_eq!(shape(&import_in(root, &["compose.yml"]).unwrap()).1.len(), 1);

    write(root, "compose.yml", services + command);
    let import = import_in(root, &["compose.yml"]).unwrap();
    assert!(shape(&import).1.is_empty(), "{}", import.yaml);
    import.reports("compose.yml:7: a mirror that is declared here was not read");
    let excluded = import_in(root, &["compose.yml", "--exclude", "compose.yml:7"]).unwrap();
    assert!(shape(&excluded).1.is_empty(), "{}", excluded.yaml);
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
        assert!(
            report.starts_with("GOAL MET  in the one failure that it covers, if the assumptions below hold"),
            "{report}"
        );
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
fn campaigns_and_disasters_state_an_assumed_cluster() {
    let dir = test_dir();
    let root = dir.path();
    mirror(root, Mirror::Properties, [&cluster(root, "east", Format::Properties, 1), "elsewhere:9092"]);
    let sentence = "The cluster two is assumed to have 3 brokers";
    let stdout = |command: &str| {
        let output = sim_line(root, &format!("{command} --seeds 1 --cluster east mm2.properties"));
        String::from_utf8_lossy(&output.stdout).into_owned()
    };

    line_with(&stdout("fuzz --duration 5s --topics 1 --rate 2 --json report.json"), &["Assumed", sentence]);
    let report: Value = serde_json::from_slice(&std::fs::read(root.join("report.json")).unwrap()).unwrap();
    assert!(report["assumptions"][0].as_str().unwrap().starts_with(sentence), "{report}");

    let disaster = "dr --disaster cut-5s --returns 1m --detect 1s --decide 1s --names 1s";
    line_with(&stdout(disaster), &["Assumed", sentence]);
    line_with(&stdout(&format!("{disaster} --format json")), &["\"assumptions\"", sentence]);
}

#[test]
fn a_stop_is_judged_only_in_the_cluster_that_has_files() {
    let listing = "Topic: a\tPartitionCount: 1\tReplicationFactor: 2\tConfigs:\n\
                   \tTopic: a\tPartition: 0\tLeader: 1\tReplicas: 1,2\tIsr: 1,2\n";
    for [own, other] in [["one", "two"], ["two", "one"]] {
        let dir = test_dir();
        let root = dir.path();
        let address = cluster(root, "east", Format::Properties, 1);
        mirror(
            root,
            Mirror::Properties,
            if own == "one" { [&address, "other:9092"] } else { ["other:9092", &address] },
        );
        write(root, "east/topics.txt", listing);

        for (name, broker, expected) in [(own, 3, "SAFE"), (own, 2, "UNSAFE"), (other, 3, "CANNOT JUDGE")] {
            let fault = format!("stop {name}.broker{broker} for 10s");
            let arguments = ["run", "--cluster", "east", "mm2.properties", "--fault", &fault, "--rate", "2"];
            let report = all_output(&crate::common::sim(root, &arguments));
            assert!(report.starts_with(expected), "{fault}: {report}");
            assert_eq!(report.contains("no file describes this cluster"), name == other, "{fault}: {report}");
        }
    }
}

#[test]
fn a_connector_resource_mirrors_only_while_it_runs() {
    let workers = |metadata: &str| strimzi("KafkaConnect", &format!("name: workers, {metadata}"), "replicas: 1");
    for (more, others, is_mirrored) in [
        ("tasksMax: 2", String::new(), true),
        ("state: stopped", String::new(), false),
        ("pause: true", String::new(), false),
        ("", workers("annotations: {strimzi.io/use-connector-resources: 'true'}"), true),
        ("", workers(""), false),
    ] {
        let dir = test_dir();
        let root = dir.path();
        let [from, to] = [cluster(root, "east", Format::Strimzi, 5), cluster(root, "west", Format::Strimzi, 7)];
        write(root, "west/copy.yaml", connector("Source", [&from, &to], more) + &others);
        write(root, "west/offsets.yaml", connector("Checkpoint", [&from, &to], ""));

        let import = import_in(root, &[if is_mirrored { "." } else { "west" }]).unwrap();
        assert_eq!(import.scenario().mirrors.len(), usize::from(is_mirrored), "{more}{others}");
        assert_eq!(import.remarks.contains("this connector mirrors none of"), !is_mirrored, "{}", import.remarks);
        assert!(!import.yaml.contains("emit.checkpoints.enabled: false"), "{}", import.yaml);
    }
}

#[test]
fn no_goal_is_missed_for_lack_of_a_mirror_that_was_not_read() {
    let script = "#!/bin/sh\ncurl -X PUT connect:8083/connectors/copy/config -d '{\n\
                  \"connector.class\": \"org.apache.kafka.connect.mirror.MirrorSourceConnector\",\n\
                  \"source.cluster.bootstrap.servers\": \"east1.example:9092\"}'\n";
    let service = "services:\n  copy:\n    image: apache/kafka:3.9.1\n    command: |\n      \
                   sh -c 'echo \"one->two.enabled = true\" >> /tmp/mm2; connect-mirror-maker.sh /tmp/mm2'\n";
    for (file, text, place) in [("copy.sh", script, "copy.sh:3"), ("copy.yml", service, "copy.yml:5")] {
        let dir = test_dir();
        let root = dir.path();
        cluster(root, "east", Format::Properties, 1);
        write(root, &format!("east/{file}"), text);

        let report = audit(root, "--cluster east");
        line_with(&report, &["CANNOT JUDGE", place, "a mirror that is declared here was not read"]);
        line_with(&report, &["mm2.properties", &format!("--exclude east/{place}")]);
        for (more, expected) in [(&*format!("--exclude east/{place}"), "GOAL MISSED"), (ONE_KILL, "GOAL MET")] {
            let report = audit(root, &format!("{more} --cluster east"));
            assert!(report.starts_with(expected), "{more}: {report}");
        }
    }
}

#[test]
fn a_mirror_container_with_the_variables_of_a_broker_is_an_unread_mirror() {
    let dir = test_dir();
    let root = dir.path();
    let service = |name: &str, image: &str| {
        format!(
            "  {name}:\n    {image}\n    environment: {{KAFKA_CFG_NODE_ID: 0, KAFKA_CFG_PROCESS_ROLES: 'controller,broker', \
             KAFKA_CFG_CONTROLLER_QUORUM_VOTERS: '0@{name}:9093', FROM: 'kafka-spoke1:9092', TO: 'kafka-hub:9092'}}\n"
        )
    };
    let brokers = ["kafka-hub", "kafka-spoke1"].map(|name| service(name, "image: bitnami/kafka:3.6")).concat();
    write(root, "compose.yaml", format!("services:\n{brokers}{}", service("copy-spoke1", "build: copy")));
    write(root, "copy/Dockerfile", "FROM bitnami/kafka:3.6\nCOPY run.sh mm2.template /own/\nCMD /own/run.sh\n");
    write(
        root,
        "copy/run.sh",
        "#!/bin/sh\nenvsubst < /own/mm2.template > /tmp/mm2\nconnect-mirror-maker.sh /tmp/mm2\n",
    );
    let template = "clusters = A, B\nA.bootstrap.servers = ${FROM}\nB.bootstrap.servers = ${TO}\nA->B.enabled = true\n";
    write(root, "copy/mm2.template", template);

    let import = import_in(root, &["."]).unwrap();
    for expected in ["2 clusters: hub, spoke1", "mm2.template:4: a mirror that is declared here was not read"] {
        assert!(import.remarks.contains(expected), "{}", import.remarks);
    }
}

#[test]
fn a_mirror_that_cannot_work_is_left_out_with_its_reason() {
    let dir = test_dir();
    let root = dir.path();
    let from = cluster(root, "east", Format::Properties, 1);
    let text = format!(
        "clusters=a,b\na.bootstrap.servers={from}\nb.bootstrap.servers=other:9092\na->b.enabled=true\nreplication.factor=5\n"
    );
    write(root, "east/copy/mm2.properties", text);
    let import = import_in(root, &["east"]).unwrap();
    line_with(&import.remarks, &["skipping a mirror: east/copy/mm2.properties:5", "`replication.factor` is 5"]);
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

    let report = audit(root, &format!("{ONE_KILL} --set unread=assume --cluster mm2.properties"));
    assert!(report.starts_with("GOAL MET") && !report.contains("no verdict on"), "{report}");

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
