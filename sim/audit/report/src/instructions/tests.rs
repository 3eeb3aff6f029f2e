use faultline_audit_core::advice::Instructions;
use faultline_audit_core::advice::instructions::of;
use faultline_audit_core::change::Change;
use faultline_audit_core::platform::lowest_ms;
use faultline_scenario::Scenario;
use faultline_scenario::census::{Bootstrap, Platform};
use faultline_types::id::BrokerId;
use faultline_types::kafka::dynamic_config::MIN_ISR;

use super::*;

const FACTOR: &str = "replication.factor";
const SESSION: &str = "broker.session.timeout.ms";
const BROKER: &str = "process.roles=broker\nnode.id=1\nlisteners=PLAINTEXT://one:9192\n";
const CONTROLLER: &str =
    "process.roles=controller\nnode.id=9\ncontroller.quorum.voters=9@c:19093\nssl.key.password=secret\n";
const STRIMZI: &str = "apiVersion: kafka.strimzi.io/v1beta2\nkind: Kafka\nspec:\n  kafka:\n";

struct Case {
    cluster: Scenario,
    before: Census,
    after: Census,
}

impl Case {
    fn new(version: &str, platform: Platform) -> Self {
        let text = format!(
            "topology: {{sites: [a], hosts: {{k1: &h {{site: a}}, k2: *h, k3: *h, c: *h}}}}
cluster: {{kafka: {{mode: kraft, version: {version}, controllers: {{9: c}}, brokers: {{1: k1, 2: k2, 3: k3}}}}}}
workload:
  topics: [{{name: logs, assignment: [[1], [2]]}}, {{name: other, partitions: 1, replication_factor: 1}}]
  records_per_second: 1
  consumers: []
  producers: [{{host: c}}]"
        );
        let cluster = Scenario::parse("", &text).unwrap();
        let census = Census { platform, ..Census::of(&cluster) };
        Self { cluster, before: census.clone(), after: census }
    }

    fn own(version: &str) -> Self {
        Self::new(version, Platform::SelfManaged)
    }

    fn instruct(&self, changes: &[Change], files: &[(&str, &str)]) -> Instructions {
        let files: Vec<_> = files.iter().map(|(name, text)| ((*name).to_owned(), (*text).to_owned())).collect();
        of((&self.cluster, &self.before), (&self.cluster, &self.after), changes, &Files::new(&files, &[]))
    }

    /// Returns a file after its edits.
    fn edited(&self, changes: &[Change], name: &str, text: &str) -> String {
        let mut lines: Vec<String> = text.lines().map(str::to_owned).collect();
        for edit in self.instruct(changes, &[(name, text)]).edits.into_iter().filter(|edit| edit.file.is_some()) {
            match edit.line {
                Some(number) => lines[number - 1] = edit.text,
                None => lines.push(edit.text),
            }
        }
        lines.join("\n")
    }
}

fn set(key: &'static str, value: &str) -> Change {
    Change::Setting { key, value: value.to_owned() }
}

fn set_topic(topic: &str, key: &'static str, value: &str) -> Change {
    Change::TopicSetting { topics: vec![topic.to_owned()], key, value: value.to_owned() }
}

fn shown(instructions: &Instructions) -> Vec<String> {
    instructions.edits.iter().map(ToString::to_string).collect()
}

#[test]
fn a_property_of_the_controllers_never_goes_to_a_brokers_file() {
    let edits = |files: &[_]| shown(&Case::own("3.9.1").instruct(&[set(SESSION, "4500")], files));
    assert_eq!(edits(&[("b", BROKER)]), [format!("every controller: {SESSION}=4500")]);
    assert_eq!(edits(&[("b", BROKER), ("c", CONTROLLER)]), [format!("c: add {SESSION}=4500")]);
    assert_eq!(edits(&[("c", &format!("{CONTROLLER}{SESSION} = 4500"))]), [""; 0]);
}

#[test]
fn a_stored_min_isr_needs_a_command_which_warns_where_kafka_may_not_start_again() {
    for (version, commands, warns) in [("3.9.1", 0, false), ("4.1", 1, true), ("4.2", 1, false), ("fixed", 1, true)] {
        let found = Case::own(version).instruct(&[set(MIN_ISR, "2")], &[("b", BROKER)]);
        let command = "one:9192 --alter --entity-type brokers --entity-default --add-config min.insync.replicas=2";
        assert_eq!(found.commands.iter().filter(|line| line.contains(command)).count(), commands, "{found:?}");
        assert_eq!([&found.hazards, &found.commands].map(|lines| lines.concat().contains("KAFKA-19497")), [warns; 2]);
    }
}

#[test]
fn a_static_quorum_grows_only_after_an_upgrade() {
    let voter = [Change::AddVoter { id: 10, host: "new".to_owned(), site: "a".to_owned() }];
    let old = Case::own("3.7.0").instruct(&voter, &[("c", CONTROLLER)]);
    assert!(old.commands.is_empty() && old.edits.iter().all(|edit| edit.text.contains("cannot grow")), "{old:?}");
    let new = Case::own("4.1.1").instruct(&voter, &[("c", CONTROLLER)]);
    assert!(new.commands[0].ends_with("kraft.version=1") && new.commands[4].contains("add-controller"), "{new:?}");
    assert_eq!(shown(&new)[0], "c:3: controller.quorum.bootstrap.servers=c:19093,new:19093");
    assert!(new.edits[2].text.contains("node.id=10") && !new.edits[2].text.contains("secret"), "{new:?}");
    let taken = Case::own("4.1.1").instruct(&voter, &[("controller-10.properties", CONTROLLER)]);
    assert_eq!(taken.edits[2].file.as_deref(), Some("new-controller-10.properties"));
}

#[test]
fn min_isr_rises_after_the_reassignment_and_falls_before_its_rollback() {
    let mut case = Case::own("3.9.1");
    case.after.topics[0].placement[1].replicas = [2, 3, 1].map(BrokerId).into();
    let changes = [set_topic("logs", MIN_ISR, "2"), set_topic("logs", FACTOR, "3"), set_topic("other", FACTOR, "3")];
    let found = case.instruct(&changes, &[]);
    let expected = ["--execute --throttle", "--verify", "--add-config", "--delete-config", "rollback.json", "--verify"];
    let all = [&found.commands[..], &found.rollback].concat();
    assert!(all.len() == 6 && all.iter().zip(expected).all(|(command, word)| command.contains(word)), "{all:?}");
    let plan = |index: usize| serde_json::from_str::<serde_json::Value>(&found.plans[index].1).unwrap();
    assert_eq!(plan(0)["partitions"], serde_json::json!([{"topic": "logs", "partition": 1, "replicas": [2, 3, 1]}]));
    assert_eq!((plan(1)["partitions"][0]["replicas"].to_string(), found.moved_replicas), ("[2]".to_owned(), 2));
    assert!(shown(&found)[0].starts_with("other: ") && shown(&found)[0].contains("--describe"), "{found:?}");
}

#[test]
fn managed_platforms_limit_the_timeouts() {
    let lowest = |platform, version, key| lowest_ms(platform, &Case::own(version).cluster, key);
    let keys = [SESSION, "zookeeper.session.timeout.ms", "replica.lag.time.max.ms", "producer.request.timeout.ms"];
    assert_eq!(keys.map(|key| lowest(Platform::Msk, "3.9.1", key)), [None, Some(6_000), Some(10_000), Some(4_000)]);
    assert_eq!(["4.0.0", "4.1.0"].map(|version| lowest(Platform::Strimzi, version, SESSION)), [None, Some(4_000)]);
}

#[test]
fn strimzi_resources_are_edited_in_any_layout() {
    let case = Case::new("3.9.1", Platform::Strimzi);
    for (old, new) in [
        ("config:\n      a: \"3\" # why", "config:\n      b: 2\n      a: \"1\" # why"),
        ("config: {b: 3, a: 3}", "config: {b: 2, a: 1}"),
        ("config: {}", "config: {b: 2, a: 1}"),
        ("config:", "config: {b: 2, a: 1}"),
        ("replicas: 3", "config: {b: 2, a: 1}\n    replicas: 3"),
    ] {
        let edited = case.edited(&[set("a", "1"), set("b", "2")], "k.yaml", &format!("{STRIMZI}    {old}"));
        assert_eq!(edited, format!("{STRIMZI}    {new}"));
    }
    let topic = "apiVersion: kafka.strimzi.io/v1beta2\nkind: KafkaTopic\nspec: {topicName: logs, replicas: 1}";
    let found = case.instruct(&[set_topic("logs", FACTOR, "3"), set_topic("logs", MIN_ISR, "2")], &[("t.yaml", topic)]);
    assert_eq!(shown(&found), ["t.yaml:3: spec: {config: {min.insync.replicas: 2}, topicName: logs, replicas: 3}"]);
    assert!(found.commands.is_empty(), "the Topic Operator would revert {:?}", found.commands);
}

#[test]
fn an_msk_configuration_is_edited_inside_its_properties() {
    let file =
        |lines| format!("resource \"aws_msk_configuration\" \"c\" {{\n  server_properties = <<-E\n{lines}\n  E\n}}");
    let edited = Case::new("3.9.1", Platform::Msk).edited(&[set("a", "1"), set("b", "2")], "m.tf", &file("  a = 3"));
    assert_eq!(edited, file("  b=2\n  a = 1"));
}

#[test]
fn helm_values_get_a_key_that_their_chart_reads() {
    for (old, new) in [
        ("kraft: {}\ncontroller: {}", "extraConfig: \"b=2\\na=1\"\nkraft: {}\ncontroller: {}"),
        ("controller: {}\nextraConfig: |\n  a=3", "controller: {}\nextraConfig: |\n  b=2\n  a=1"),
        ("controller: {}\nbroker: {}", "overrideConfiguration: {b: 2, a: 1}\ncontroller: {}\nbroker: {}"),
        ("cp-kafka:\n  brokers: 3", "cp-kafka:\n  configurationOverrides: {b: 2, a: 1}\n  brokers: 3"),
        (
            "replicaCount: 3\nzookeeper: {}\nextraEnvVars:\n- name: KAFKA_CFG_A\n  value: \"3\"",
            "replicaCount: 3\nzookeeper: {}\nextraEnvVars:\n- {name: KAFKA_CFG_B, value: \"2\"}\n- name: KAFKA_CFG_A\n  \
             value: \"1\"",
        ),
    ] {
        assert_eq!(Case::own("3.9.1").edited(&[set("a", "1"), set("b", "2")], "values.yaml", old), new);
    }
    let ignored = "kraft: {}\ncontroller: {}\nkafka:\n  config: |\n    default.replication.factor=3";
    let found = Case::own("3.9.1").instruct(&[set(FACTOR, "2")], &[("values.yaml", ignored)]);
    assert!(found.edits[0].line == Some(1) && found.hazards[0].starts_with("values.yaml:5 has no effect"), "{found:?}");
}

#[test]
fn only_the_containers_that_read_a_property_get_its_variable() {
    let file = |of_broker, of_controller| {
        format!(
            "services:\n  b:\n    environment: {{{of_broker}KAFKA_PROCESS_ROLES: broker}}\n  c:\n    \
             environment:{of_controller}\n      - KAFKA_CFG_PROCESS_ROLES=controller"
        )
    };
    let edited = Case::own("3.9.1").edited(&[set("a.b", "1"), set(SESSION, "2")], "compose.yaml", &file("", ""));
    assert_eq!(edited, file("KAFKA_A_B: 1, ", "\n      - KAFKA_CFG_BROKER_SESSION_TIMEOUT_MS=2"));
}

#[test]
fn a_clients_file_keeps_its_library_and_its_listener() {
    let mut case = Case::own("3.9.1");
    let changes = [set("acks", "all"), set("producer.request.timeout.ms", "5000")];
    let edited = case.edited(&changes, "p", "bootstrap.servers=x\nrequest.required.acks=1");
    assert_eq!(edited, "bootstrap.servers=x\nrequest.required.acks=all\nsocket.timeout.ms=5000");
    assert_eq!(case.edited(&changes, "p", "bootstrap.servers=x\ngroup.id=g"), "bootstrap.servers=x\ngroup.id=g");

    case.before.bootstrap = vec![Bootstrap { file: "p".to_owned(), brokers: vec![BrokerId(1)] }];
    case.after.bootstrap = vec![Bootstrap { file: "p".to_owned(), brokers: vec![BrokerId(1), BrokerId(2)] }];
    let [one, two] =
        [1, 2].map(|id| format!("broker.id={id}\nadvertised.listeners=IN://k{id}:1,SSL://out{id}:900{id}"));
    let files = [("p", "acks=all\nbootstrap.servers=\\\n  out1:9001"), ("1", &one), ("2", &two)];
    let found = case.instruct(&[set("bootstrap.servers", "")], &files);
    assert_eq!(shown(&found), ["p:2: bootstrap.servers=out1:9001,out2:9002", "p:3: delete the line"]);
}

#[test]
fn commands_use_an_address_that_a_container_advertises_or_else_warn() {
    let compose = "services:\n  k1:\n    environment:\n      KAFKA_PROCESS_ROLES: broker\n      \
                   KAFKA_ADVERTISED_LISTENERS: HOST://localhost:9092,INNER://k1:19092";
    let manifest =
        "apiVersion: apps/v1\nkind: StatefulSet\nmetadata: {name: k}\nspec: {template: {spec: {containers: [{env: [
  {name: POD, valueFrom: {fieldRef: {fieldPath: metadata.name}}}, {name: KAFKA_NODE_ID, value: '1'},
  {name: KAFKA_PROCESS_ROLES, value: broker}, {name: KAFKA_ADVERTISED_LISTENERS, value: 'A://$(POD).kafka:9094'}]}]}}}";
    let unreadable = manifest.replace("metadata.name}", "status.podIP}");
    for (text, address, warnings) in
        [(compose, "k1:19092", 0), (manifest, "k-0.kafka:9094", 0), (&unreadable, "k1:9092", 1)]
    {
        let found = Case::own("3.9.1").instruct(&[set_topic("logs", MIN_ISR, "1")], &[("c.yml", text)]);
        assert!(found.commands[0].contains(&format!("--bootstrap-server {address} ")), "{found:?}");
        assert_eq!(found.rows(false).iter().filter(|(label, _)| *label == "Warning").count(), warnings);
    }
}

#[test]
fn a_zookeeper_server_is_added_in_the_variables_of_a_compose_file() {
    let cluster = |servers: &str| {
        let text = format!(
            "topology: {{sites: [a], hosts: {{k1: &h {{site: a}}, z1: *h, z2: *h}}}}
cluster: {{zookeeper: {{servers: {{{servers}}}}}, kafka: {{version: 3.6.2, brokers: {{1: k1}}}}}}
workload: {{topics: [{{name: logs, assignment: [[1]]}}], records_per_second: 1, consumers: [], producers: [{{host: k1}}]}}"
        );
        Scenario::parse("", &text).unwrap()
    };
    let (before, after) = (cluster("1: z1"), cluster("1: z1, 2: z2"));
    let census = Census::of(&before);
    let changes =
        [Change::AddVoter { id: 2, host: "z2".to_owned(), site: "a".to_owned() }, set("zookeeper.connect", "")];

    for (servers, added) in [
        ("ZOOKEEPER_SERVERS: z1:2888:3888", ";z2:2888:3888"),
        ("ZOO_SERVERS: server.1=z1:2888:3888;2181", " server.2=z2:2888:3888;2181"),
    ] {
        let text = format!(
            "services:\n  z1:\n    environment:\n      {servers}\n  k1:\n    environment:\n      \
             - KAFKA_ZOOKEEPER_CONNECT=z1:2181/kafka"
        );
        let files = Files::new(&[("c.yml".to_owned(), text)], &[]);
        let edits = shown(&of((&before, &census), (&after, &census), &changes, &files));
        assert_eq!(edits[0], format!("c.yml:4: {servers}{added}"));
        assert_eq!(edits[1], "c.yml:7: - KAFKA_ZOOKEEPER_CONNECT=z1:2181,z2:2181/kafka");
        assert!(edits.len() == 3 && edits[2].starts_with("c.yml: add the service z2, like z1"), "{edits:?}");
    }
}
