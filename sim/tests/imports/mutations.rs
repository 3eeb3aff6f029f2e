//! A harmful value never gets GOAL MET, wherever a format lets it hide. An unknown that cannot matter changes nothing.

use std::collections::BTreeMap;

use models::random::{Purpose, Random};

use crate::common::savings::{ONE_KILL, SHORT_RECOVERY};
use crate::common::{LIGHT_AUDIT, all_output, sim_line, test_dir, write};

/// A property of the brokers with a value that one lost site turns into an outage.
const HARMFUL: [(&str, &str); 3] =
    [("min.insync.replicas", "3"), ("default.replication.factor", "1"), ("offsets.topic.replication.factor", "2")];
/// The same for a topic.
const OF_TOPICS: [(&str, &str); 1] = [("min.insync.replicas", "3")];

const SITE_LOST: &str = "--survive site-lost";

type Files = BTreeMap<String, String>;

/// An edit as (file, text to replace, replacement). An empty text appends to the file, or creates it. `KEY`, `VARIABLE`
/// and `VALUE` stand for the harmful property in two spellings, and its value.
type Edit = (&'static str, &'static str, &'static str);

/// The edits that any deployment can have next to it.
const ANYWHERE: [&[Edit]; 6] = [
    &[("producer.properties", "", "bootstrap.servers=kafka:9092\nacks=1\n")],
    &[("producer.properties", "", "bootstrap.servers=kafka:9092\nacks=${ACKS}\n")],
    &[("shop/src/main/resources/application.properties", "", "spring.kafka.producer.acks=1\n")],
    &[("shop/application.yml", "", "spring:\n  kafka:\n    producer:\n      acks: ${ACKS:0}\n")],
    &[("bin/topics.sh", "", "#!/bin/sh\nkafka-topics.sh --create --topic a --replication-factor 1\n")],
    &[("settings.toml", "", "[kafka]\n\"KEY\" = VALUE\n")],
];
/// Unknowns that cannot change the verdict of any deployment.
const HARMLESS: [Edit; 3] = [
    ("logo.png", "", "\0\u{1}"),
    ("shop/application.yml", "", "spring:\n  kafka:\n    bootstrap-servers: ${SERVERS}\n    producer: {linger: 5}\n"),
    ("shop/src/test/application.properties", "", "spring.kafka.producer.acks=all\n"),
];

fn edited(files: &Files, edits: &[Edit], (key, value): (&str, &str)) -> Files {
    let mut files = files.clone();
    for (name, old, new) in edits {
        let variable = key.replace('.', "_");
        let new = new.replace("KEY", key).replace("VARIABLE", &variable.to_uppercase()).replace("VALUE", value);
        let text = files.entry((*name).to_owned()).or_default();
        assert!(text.contains(old), "{name} lacks {old}");
        *text = if old.is_empty() { format!("{text}{new}") } else { text.replacen(old, &new, 1) };
    }
    files
}

/// Returns the goal that harmful edits must miss. A weak setting already misses the cheaper one.
fn goal_for(edits: &[Edit]) -> &'static str {
    let text = String::from_iter(edits.iter().map(|(_, _, new)| new.to_lowercase()));
    let is_setting = ["value", "acks", "factor", "min_isr"].iter().any(|word| text.contains(word));
    if is_setting && !sweeps::enabled() { ONE_KILL } else { SITE_LOST }
}

/// Returns the report.
#[track_caller]
fn assert_verdict(files: &Files, goal: &str, is_met: bool, context: &dyn std::fmt::Debug) -> String {
    let directory = test_dir();
    for (name, text) in files {
        write(directory.path(), name, text);
    }
    let line = format!("audit --seeds 1 --goal-only {goal} {LIGHT_AUDIT} {SHORT_RECOVERY} --cluster .");
    let output = sim_line(directory.path(), &line);
    let text = all_output(&output);
    let is_right = match output.status.code() {
        Some(0) => is_met && text.starts_with("GOAL MET"),
        Some(1) => !is_met && text.starts_with("GOAL MISSED"),
        Some(2) => !is_met && (text.starts_with("CANNOT JUDGE") || text.contains("deployments; choose one")),
        _ => false,
    };
    assert!(is_right, "{context:?}\n{text}");
    text
}

/// Checks a sound deployment unchanged, with `harmless` unknowns, and with each of the `harmful` edits.
fn check(files: &[(&str, String)], harmless: &[Edit], harmful: &[&[Edit]]) {
    let files: Files = files.iter().map(|(name, text)| ((*name).to_owned(), text.clone())).collect();
    // The deployment with harmless unknowns implies the plain one.
    if sweeps::enabled() {
        assert_verdict(&files, SITE_LOST, true, &"unchanged");
    }
    for goal in [SITE_LOST, ONE_KILL] {
        assert_verdict(&edited(&files, &[harmless, &HARMLESS].concat(), ("", "")), goal, true, &"harmless");
    }

    let mut random = Random::new(files.values().map(String::len).sum::<usize>() as u64, Purpose::Process, 0);
    let is_sweep = sweeps::enabled();
    let mut shared = ANYWHERE.to_vec();
    random.shuffle(&mut shared);
    for edits in harmful.iter().chain(shared.iter().take(if is_sweep { ANYWHERE.len() } else { 1 })) {
        let is_of_topic = edits.iter().any(|(_, _, new)| new.contains("artitions"));
        let mut values = if is_of_topic { OF_TOPICS.to_vec() } else { HARMFUL.to_vec() };
        random.shuffle(&mut values);
        let count = if is_sweep && edits.iter().any(|(_, _, new)| new.contains("VALUE")) { values.len() } else { 1 };
        for value in values.into_iter().take(count) {
            assert_verdict(&edited(&files, edits, value), goal_for(edits), false, &(edits, value));
        }
    }
}

fn node(id: usize, rack: &str) -> String {
    format!(
        "process.roles=broker,controller\nnode.id={id}\nbroker.rack={rack}\ncontroller.listener.names=CONTROLLER\n\
         controller.quorum.voters=1@k1:9093,2@k2:9093,3@k3:9093\nlisteners=PLAINTEXT://k{id}:9092,CONTROLLER://k{id}:9093\n\
         default.replication.factor=3\nmin.insync.replicas=2\noffsets.topic.replication.factor=3\n"
    )
}

#[test]
fn in_property_files() {
    let files = [
        ("k1/server.properties", node(1, "ams")),
        ("k2/server.properties", node(2, "bru")),
        ("k3/server.properties", node(3, "cph")),
    ];
    let harmless =
        [("k1/server.properties", "", "log.retention.hours=${HOURS}\nunclean.leader.election.enable=${UNCLEAN}\n")];
    check(
        &files,
        &harmless,
        &[
            &[("k2/server.properties", "", "KEY=VALUE\n")],
            &[("k3/server.properties", "", "KEY=${UNKNOWN}\n")],
            &[("k3/server.properties", "", "${EXTRA_SETTINGS}\n")],
            &[("k3/server.properties", "rack=cph", "rack=AMS")],
            &[("k3/server.properties", "rack=cph", "rack=${RACK}")],
            &[("k2/server.properties", "rack=bru", "rack=/ams/r2")],
            &[("k2/server.properties", ",3@k3:9093", "")],
            &[("k1/server.properties", "", "confluent.log.placement.constraints={\"version\":1}\n")],
            &[("k1/override.conf", "", "KEY=VALUE\n")],
            &[(
                "topics/all.txt",
                "",
                "Topic: a PartitionCount: 1 ReplicationFactor: 2 Configs:\nTopic: a Partition: 0 Leader: 1 Replicas: 1,2 Isr: 1,2\n",
            )],
        ],
    );
}

#[test]
fn in_a_compose_project() {
    let service = |(id, rack): (usize, &str)| {
        let variable = |line: &str| {
            line.split_once('=')
                .map(|(key, value)| format!("      KAFKA_{}: '{value}'\n", key.to_uppercase().replace('.', "_")))
        };
        let variables: String = node(id, rack).lines().filter_map(variable).collect();
        format!("  k{id}:\n    image: apache/kafka:3.9.1\n    environment:\n{variables}")
    };
    let services: String = (1..).zip(["ams", "bru", "cph"]).map(service).collect();
    let harmless = [
        ("compose.yaml", "  k2:\n", "  k2:\n    env_file: missing.env\n"),
        ("compose.logs.yaml", "", "services: {k1: {environment: {KAFKA_HEAP_OPTS: -Xmx1g}}}\n"),
    ];
    check(
        &[("compose.yaml", format!("services:\n{services}"))],
        &harmless,
        &[
            &[("compose.override.yaml", "", "services: {k2: {environment: {KAFKA_VARIABLE: VALUE}}}\n")],
            &[("compose.prod.yaml", "", "services: {k2: {environment: {KAFKA_VARIABLE: VALUE}}}\n")],
            &[("compose.yaml", "REPLICAS: '2'", "REPLICAS: ${MIN_ISR}")],
            &[("compose.yaml", "REPLICAS: '2'", "REPLICAS: ${MIN_ISR:-2}"), (".env", "", "MIN_ISR=3\n")],
            &[
                ("compose.yaml", "      KAFKA_MIN_INSYNC_REPLICAS: '2'\n", ""),
                ("compose.yaml", "  k1:\n", "  k1:\n    env_file: missing.env\n"),
            ],
            &[("compose.yaml", "", "include: [missing.yaml]\n")],
            &[("compose.yaml", "", "  shop: {image: shop, environment: {SPRING_KAFKA_PRODUCER_ACKS: 1}}\n")],
            &[(
                "compose.yaml",
                "",
                "  init:\n    image: apache/kafka:3.9.1\n    entrypoint: kafka-topics.sh --create --partitions 1 --config KEY=VALUE\n",
            )],
        ],
    );
}

const STRIMZI: &str = "\
apiVersion: kafka.strimzi.io/v1beta2
kind: Kafka
metadata: {name: events}
spec:
  kafka:
    version: 3.9.0
    replicas: 3
    rack: {topologyKey: topology.kubernetes.io/zone}
    config:
      default.replication.factor: 3
      min.insync.replicas: 2
  zookeeper: {replicas: 3}
";

#[test]
fn in_kubernetes_resources() {
    const TOPIC: Edit = (
        "topics/a.yaml",
        "",
        "apiVersion: kafka.strimzi.io/v1beta2\nkind: KafkaTopic\nmetadata: {name: a}\nspec:\n  partitions: 1\n  replicas: 3\n",
    );
    let files =
        [("base/kafka.yaml", STRIMZI.to_owned()), ("base/kustomization.yaml", "resources: [kafka.yaml]\n".to_owned())];
    let harmless = [TOPIC, ("base/kafka.yaml", "    config:\n", "    config:\n      num.io.threads: ${THREADS}\n")];
    check(
        &files,
        &harmless,
        &[
            &[("base/kafka.yaml", "replicas: 2", "replicas: ${MIN_ISR}")],
            &[("base/kafka.yaml", "    replicas: 3", "    replicas: ${BROKERS}")],
            &[TOPIC, ("topics/a.yaml", "", "  config: {KEY: VALUE}\n")],
            &[TOPIC, ("topics/a.yaml", "", "  config: {min.insync.replicas: '${MIN_ISR}'}\n")],
            &[TOPIC, ("topics/a.yaml", "replicas: 3", "replicas: ${REPLICAS}")],
            &[(
                "prod/kustomization.yaml",
                "",
                "resources: [../base]\npatches:\n  - target: {kind: Kafka}\n    patch: '[{op: add, path: /spec/kafka/config/KEY, value: VALUE}]'\n",
            )],
            &[(
                "base/bridge.yaml",
                "",
                "apiVersion: kafka.strimzi.io/v1beta2\nkind: KafkaBridge\nspec:\n  producer:\n    config: {acks: 1}\n",
            )],
        ],
    );
}

#[test]
fn in_helm_values() {
    let values = "kraft: {enabled: true}\nbrokerRackAssignment: aws-az\ncontroller: {replicaCount: 3}\nextraConfigYaml:\n  default.replication.factor: 3\n  min.insync.replicas: 2\n";
    check(
        &[("kafka/values.yaml", values.to_owned())],
        &[("kafka/values.yaml", "", "heapOpts: ${HEAP}\n")],
        &[
            &[("kafka/values-prod.yaml", "", "extraConfigYaml: {KEY: VALUE}\n")],
            &[("kafka/values.yaml", "", "existingConfigmap: kafka-settings\n")],
            &[("kafka/values.yaml", "", "futureSettings: {KEY: VALUE}\n")],
            &[(
                "kafka/values.yaml",
                "",
                "provisioning:\n  topics:\n    - name: a\n      partitions: 1\n      config: {KEY: VALUE}\n",
            )],
            &[("kafka/values.yaml", "replicaCount: 3", "replicaCount: '${NODES}'")],
        ],
    );
}

#[test]
fn in_an_ansible_inventory() {
    let hosts = |role: &str, variables: &dyn Fn(&str) -> String| {
        String::from_iter(["ams", "bru", "cph"].map(|site| format!("    {role}.{site}.example: {}\n", variables(site))))
    };
    let brokers = hosts("kafka", &|site| format!("{{kafka_broker_custom_properties: {{broker.rack: {site}}}}}"));
    let inventory =
        format!("zookeeper:\n  hosts:\n{}kafka_broker:\n  hosts:\n{brokers}", hosts("zk", &|_| String::new()));
    let common = "kafka_broker_custom_properties: {default.replication.factor: 3, min.insync.replicas: 2}\n";
    let harmless = [("group_vars/all/vault.yml", "", "$ANSIBLE_VAULT;1.1;AES256\n6638\n")];
    check(
        &[("hosts.yml", inventory), ("group_vars/all/common.yml", common.to_owned())],
        &harmless,
        &[
            &[("group_vars/all/payments/strict", "", "kafka_broker_custom_properties: {KEY: VALUE}\n")],
            &[("group_vars/kafka_broker.json", "", "{\"kafka_broker_custom_properties\": {\"KEY\": VALUE}}\n")],
            &[("host_vars/kafka.bru.example/main.yml", "", "kafka_broker_custom_properties: {KEY: VALUE}\n")],
            &[(
                "group_vars/kafka_broker.yml",
                "",
                "kafka_broker_custom_properties: {KEY: \"{{ lookup('env', 'X') }}\"}\n",
            )],
            &[("group_vars/kafka_broker.yml", "", "$ANSIBLE_VAULT;1.1;AES256\n6638\n")],
            &[("group_vars/kafka_broker.yml", "", "default_internal_replication_factor: 2\n")],
            &[(
                "group_vars/kafka_broker.yml",
                "",
                "topics:\n  - name: a\n    partitions: 1\n    options: {KEY: VALUE}\n",
            )],
        ],
    );
}

#[test]
fn in_terraform() {
    let code = r#"variable "extra" { default = "" }
resource "aws_msk_configuration" "main" {
  server_properties = "default.replication.factor=3\nmin.insync.replicas=2\n${var.extra}"
}
resource "aws_msk_cluster" "events" {
  kafka_version          = "3.9.x.kraft"
  number_of_broker_nodes = 6
  broker_node_group_info { client_subnets = ["a", "b", "c"] }
  configuration_info { arn = aws_msk_configuration.main.arn }
}
"#;
    check(
        &[("main.tf", code.to_owned())],
        &[("main.tf", "${var.extra}", "num.io.threads=${local.unknown}")],
        &[
            &[("terraform.tfvars", "", "extra = \"KEY=VALUE\"\n")],
            &[("environments/prod.tfvars", "", "extra = \"KEY=VALUE\"\n")],
            &[("main.tf", "${var.extra}", "KEY=${max(1, 3)}")],
            &[("main.tf", "${var.extra}", "${data.external.settings.result}")],
            &[("main.tf", "aws_msk_configuration.main.arn", "data.aws_msk_configuration.other.arn")],
            &[("main.tf", "[\"a\", \"b\", \"c\"]", "module.vpc.private_subnets")],
            &[("main.tf", "[\"a\", \"b\", \"c\"]", "slice(local.subnets, 0, 2)"), ("main.tf", "= 6", "= 3")],
            &[
                ("main.tf", "[\"a\", \"b\", \"c\"]", "module.vpc.private_subnets"),
                ("main.tf", "= 6", "= 3"),
                ("vpc.tf", "", "locals { azs = [\"eu-west-1a\", \"eu-west-1b\", \"eu-west-1a\"] }\n"),
            ],
            &[("main.tf", "", "resource \"kafka_topic\" \"a\" {\n  partitions = 1\n  replication_factor = 2\n}\n")],
        ],
    );
}

/// Files as (name, text, variable, sound value). Each is harmful if its `VALUE` is 1.
const PLANTED: [(&str, &str, &str, &str); 6] = [
    ("application.properties", "spring.kafka.producer.acks=VALUE\n", "${ACKS}", "all"),
    ("create.sh", "#!/bin/sh\nkafka-topics.sh --create --topic NAME --replication-factor VALUE\n", "\"$1\"", "3"),
    ("topic.tf", "resource \"kafka_topic\" \"NAME\" {\n  replication_factor = VALUE\n}\n", "var.copies", "3"),
    (
        "topic.yaml",
        "apiVersion: kafka.strimzi.io/v1beta2\nkind: KafkaTopic\nmetadata:\n  name: NAME\n  \
         labels: {strimzi.io/cluster: events}\nspec:\n  partitions: 1\n  replicas: VALUE\n",
        "${COPIES}",
        "3",
    ),
    ("topics.env", "KAFKA_CREATE_TOPICS=NAME:1:VALUE\n", "${COPIES}", "3"),
    (
        "Topics.java",
        "import org.apache.kafka.*;\nvar topic = new NewTopic(\"NAME\", 1, (short) VALUE);\n",
        "copies",
        "3",
    ),
];
/// Prefixes that move or rename a file.
const MOVES: [&str; 7] =
    ["docs/", "kafka/lab-test-", "apps/shop/src/test/", ".deploy/", "a/b/c/d/", "apps/vendor/", "shop/mirror-"];

fn planted(more: &[(&str, &str, &str)]) -> Files {
    let mut files = Files::from([("kafka/cluster.yaml".to_owned(), STRIMZI.to_owned())]);
    for (index, (path, text, value)) in more.iter().enumerate() {
        files.insert((*path).to_owned(), text.replace("NAME", &format!("t{index}")).replace("VALUE", value));
    }
    files
}

/// Returns the goal with each `flag` that a report offers as a remedy, and with `value` for the unknown ones.
fn with_remedies(report: &str, flag: &str, value: &str) -> String {
    let rows = report.split_once("To settle").and_then(|(_, rest)| rest.split_once("\n  Goal")).unwrap_or_default().0;
    let mut arguments = ONE_KILL.to_owned();
    for pair in Vec::from_iter(rows.split_whitespace()).windows(2).filter(|pair| pair[0] == flag) {
        arguments += &format!(" {flag} {}", pair[1].trim_end_matches(['.', ';']).replace("=N", &format!("={value}")));
    }
    arguments
}

#[test]
fn a_harmful_file_that_is_moved_or_gets_a_variable_stays_harmful() {
    for (index, (name, text, variable, _)) in PLANTED.into_iter().enumerate() {
        for prefix in if sweeps::enabled() { &MOVES[..] } else { &MOVES[index..=index] } {
            for value in ["1", variable] {
                let files = planted(&[(&format!("{prefix}{name}"), text, value)]);
                let report = assert_verdict(&files, ONE_KILL, false, &files);
                if report.starts_with("CANNOT JUDGE") {
                    let settled = assert_verdict(&files, &with_remedies(&report, "--set", "1"), false, &files);
                    assert!(settled.starts_with("GOAL MISSED"), "{report}\n{settled}");
                }
            }
        }
    }
}

#[test]
fn a_remedy_settles_its_own_place_and_no_other() {
    for (name, text, variable, sound) in PLANTED {
        let (first, second) = (format!("examples/{name}"), format!("billing/{name}"));
        for (flag, value) in [("--set", variable), ("--exclude", "1")] {
            // A topic with the cluster's label is imported, and needs no remedy.
            if flag == "--exclude" && text.contains("KafkaTopic") {
                continue;
            }
            let files = planted(&[(&first, text, value)]);
            let remedied = with_remedies(&assert_verdict(&files, ONE_KILL, false, &files), flag, sound);
            assert_verdict(&files, &remedied, true, &remedied);
            for later in ["1", variable] {
                assert_verdict(&planted(&[(&first, text, value), (&second, text, later)]), &remedied, false, &remedied);
            }
            if flag == "--set" {
                assert_verdict(&planted(&[(&first, text, "1")]), &remedied, false, &remedied);
            }
        }
    }
}

#[test]
fn the_value_for_one_broker_does_not_replace_that_of_another() {
    for (key, value) in HARMFUL {
        let mut files = Files::new();
        for (id, rack) in (1..).zip(["ams", "bru", "cph"]) {
            files.insert(format!("k{id}/server.properties"), node(id, rack));
        }
        let files = edited(&files, &[("k1/server.properties", "", "KEY=${UNKNOWN}\n")], (key, value));
        let sound = if key.ends_with("factor") { "3" } else { "2" };
        let remedied = with_remedies(&assert_verdict(&files, ONE_KILL, false, &key), "--set", sound);
        assert_verdict(&files, &remedied, true, &remedied);
        let files = edited(&files, &[("k2/server.properties", "", "KEY=VALUE\n")], (key, value));
        assert_verdict(&files, &remedied, false, &remedied);
    }
}

#[test]
fn a_second_definition_of_a_topic_does_not_hide_the_first() {
    let text = PLANTED[3].1.replace("NAME", "orders");
    for path in ["topics/clock.yaml", "topics/z.yaml", "topics/dev/orders.yaml"] {
        assert_verdict(&planted(&[("topics/orders.yaml", &text, "3"), (path, &text, "1")]), ONE_KILL, false, &path);
    }
}
