//! Property: in every format, a setting that decides a quorum or durability is applied or unread, and never dropped.

use faultline_scenario::not_simulated::OBSERVERS;

use super::memory::import_directory;
use crate::Import;

/// Properties as Kafka and ZooKeeper spell them.
type Settings<'a> = &'a [(&'a str, &'a str)];
type Files = Vec<(String, String)>;

/// One way to write down the settings of a server.
struct Format {
    name: &'static str,
    /// Writes a cluster with three brokers and three voters.
    write: fn(Settings<'_>) -> Files,
}

/// No format has these values by default.
const OF_BROKERS: [(&str, &str); 12] = [
    ("default.replication.factor", "2"),
    ("offsets.topic.replication.factor", "2"),
    ("min.insync.replicas", "3"),
    ("unclean.leader.election.enable", "true"),
    ("transaction.state.log.replication.factor", "2"),
    ("transaction.state.log.min.isr", "3"),
    ("log.flush.interval.messages", "7"),
    ("replica.lag.time.max.ms", "70000"),
    ("offsets.commit.required.acks", "1"),
    ("unclean.recovery.manager.enabled", "true"),
    ("confluent.log.placement.constraints", "x"),
    ("controlled.shutdown.enable", "false"),
];
const OF_ZOOKEEPER: [Settings<'static>; 6] = [
    &[("group.1", "1:2"), ("group.2", "3")],
    &[("weight.3", "0")],
    &[("oraclePath", "/oracle")],
    &[("forceSync", "no")],
    &[("forceSync", "<sync>")],
    &[("server.3", "zk3:2888:3888:observer")],
];

/// Writes each setting with a pattern. `KEY` is its name, `{NAME}` that in upper case with underscores, `{name}` the
/// same in lower case, and `VALUE` its value.
fn each(settings: Settings<'_>, pattern: &str) -> String {
    let mut text = String::new();
    for (key, value) in settings {
        let name = crate::assemble::separate::words(key).join("_");
        let line = pattern.replace("{name}", &name).replace("{NAME}", &name.to_uppercase());
        text += &line.replace("KEY", key).replace("VALUE", value);
    }
    text
}

fn file(name: &str, text: String) -> Files {
    vec![(name.to_owned(), text)]
}

const CONNECT: &str = "zk1:2181,zk2:2181,zk3:2181";
const ZOO_CFG: &str = "dataDir=/d\ntickTime=2000\ninitLimit=5\nsyncLimit=2\n\
                       server.1=zk1:2888:3888\nserver.2=zk2:2888:3888\nserver.3=zk3:2888:3888\n";

/// Writes a file for each broker and server. `of_last` is only in that of the last server.
fn properties(brokers: Settings<'_>, servers: Settings<'_>, of_last: Settings<'_>) -> Files {
    let [brokers, servers, of_last] = [brokers, servers, of_last].map(|settings| each(settings, "KEY=VALUE\n"));
    let mut files = Vec::new();
    for id in 1..=3 {
        let broker = format!("broker.id={id}\nzookeeper.connect={CONNECT}\n{brokers}");
        files.push((format!("server-{id}.properties"), broker));
        let own = if id == 3 { &of_last } else { "" };
        files.push((format!("zoo-{id}.cfg"), format!("{ZOO_CFG}{servers}{own}")));
    }
    files
}

/// Writes a Compose project. `broker` and `server` are an image with further variables.
fn compose(prefix: &str, broker: (&str, &str), server: (&str, &str), first_with_variables: u8) -> Files {
    let mut text = "services:\n".to_owned();
    for id in 1..=3 {
        let (image, more) = broker;
        text += &format!(
            "  k{id}:\n    image: {image}\n    environment:\n      {prefix}BROKER_ID: {id}\n      \
             {prefix}ZOOKEEPER_CONNECT: {CONNECT}\n      {prefix}ADVERTISED_LISTENERS: PLAINTEXT://k{id}:9092\n{more}"
        );
        let (image, more) = server;
        let more = if id >= first_with_variables { more } else { "" };
        let own = if image.starts_with("confluentinc") { "ZOOKEEPER" } else { "ZOO" };
        text += &format!(
            "  zk{id}:\n    image: {image}\n    environment:\n      {own}_SERVER_ID: {id}\n      \
             {own}_SERVERS: zk1:2888:3888;zk2:2888:3888;zk3:2888:3888\n{more}"
        );
    }
    file("compose.yml", text)
}

fn compose_brokers(image: &str, prefix: &str, settings: Settings<'_>) -> Files {
    let variables = each(settings, &format!("      {prefix}{{NAME}}: 'VALUE'\n"));
    compose(prefix, (image, &variables), ("zookeeper:3.8.4", ""), 1)
}

fn compose_servers(image: &str, variables: &str, first_with_variables: u8) -> Files {
    compose("KAFKA_", ("confluentinc/cp-kafka:7.9.0", ""), (image, variables), first_with_variables)
}

fn compose_kraft(settings: Settings<'_>) -> Files {
    let mut text = "services:\n".to_owned();
    for id in 1..=3 {
        text += &format!(
            "  k{id}:\n    image: apache/kafka:3.9.1\n    environment:\n      KAFKA_NODE_ID: {id}\n      \
             KAFKA_PROCESS_ROLES: broker,controller\n      KAFKA_CONTROLLER_QUORUM_VOTERS: 1@k1:9093,2@k2:9093,3@k3:9093\n{}",
            each(settings, "      KAFKA_{NAME}: 'VALUE'\n")
        );
    }
    file("compose.yml", text)
}

fn stateful_sets(broker: &str, server: &str) -> Files {
    let set = |name: &str, image: &str, variables: &str| {
        format!(
            "apiVersion: apps/v1\nkind: StatefulSet\nmetadata: {{name: {name}}}\nspec:\n  replicas: 3\n  template:\n    \
             spec:\n      containers:\n      - name: {name}\n        image: {image}\n        env:\n{variables}---\n"
        )
    };
    let broker = format!("        - {{name: KAFKA_ZOOKEEPER_CONNECT, value: 'zk:2181'}}\n{broker}");
    let server = format!("        - {{name: ZOOKEEPER_CLIENT_PORT, value: '2181'}}\n{server}");
    let kafka = set("kafka", "confluentinc/cp-kafka:7.9.0", &broker);
    file("kafka.yaml", kafka + &set("zk", "confluentinc/cp-zookeeper:7.9.0", &server))
}

fn strimzi(name: &str, kafka: &str, zookeeper: &str) -> Files {
    let text = format!(
        "apiVersion: kafka.strimzi.io/v1beta2\nkind: Kafka\nmetadata: {{name: shop}}\nspec:\n  kafka:\n    \
         version: 3.8.0\n    replicas: 3\n    config:\n      num.partitions: 1\n{kafka}  zookeeper:\n    replicas: 3\n{zookeeper}"
    );
    file(name, text)
}

fn confluent_operator(kafka: &str, zookeeper: &str) -> Files {
    let resource = |kind: &str, more: &str| {
        format!(
            "apiVersion: platform.confluent.io/v1beta1\nkind: {kind}\nmetadata: {{name: x}}\nspec:\n  replicas: 3\n{more}---\n"
        )
    };
    file("kafka.yaml", resource("Kafka", kafka) + &resource("Zookeeper", zookeeper))
}

fn bitnami_chart(kafka: &str, zookeeper: &str) -> Files {
    let values = format!(
        "kraft: {{enabled: false}}\ncontroller: {{replicaCount: 0}}\nbroker: {{replicaCount: 3}}\n{kafka}\
         zookeeper:\n  enabled: true\n  replicaCount: 3\n{zookeeper}"
    );
    file("kafka-values.yaml", values)
}

fn confluent_chart(kafka: &str, zookeeper: &str) -> Files {
    file("kafka-values.yaml", format!("cp-kafka:\n  brokers: 3\n{kafka}cp-zookeeper:\n  servers: 3\n{zookeeper}"))
}

/// Writes an inventory for cp-ansible, with variables of the brokers, of the servers and of the last server.
fn inventory(brokers: &str, servers: &str, of_last: &str) -> Files {
    let text = format!(
        "kafka_broker:\n  hosts: {{k1: , k2: , k3: }}\n  vars:\n    a: b\n{brokers}zookeeper:\n  vars:\n    a: b\n{servers}  \
         hosts:\n    zk1:\n    zk2:\n    zk3:\n      a: b\n{of_last}"
    );
    file("hosts.yml", text)
}

/// Writes a playbook whose templates loop over a dictionary of the brokers, and over one of the last server.
fn playbook(brokers: Settings<'_>, of_last: Settings<'_>) -> Files {
    let more = "{% for key, value in more.items() %}\n{{ key }}={{ value }}\n{% endfor %}\n";
    let [brokers, of_last] = [brokers, of_last].map(|settings| each(settings, "'KEY': 'VALUE', "));
    let hosts = format!(
        "kafka:\n  hosts: {{k1: {{id: 1}}, k2: {{id: 2}}, k3: {{id: 3}}}}\n  vars: {{more: {{{brokers}}}}}\n\
         zookeeper:\n  vars: {{more: {{}}}}\n  hosts: {{zk1: , zk2: , zk3: {{more: {{{of_last}}}}}}}\n"
    );
    let plays = "- {hosts: kafka, tasks: [{template: {src: server.properties.j2, dest: /etc/kafka/server.properties}}]}\n\
                 - {hosts: zookeeper, tasks: [{template: {src: zoo.cfg.j2, dest: /etc/zookeeper/zoo.cfg}}]}\n";
    [
        file("hosts.yml", hosts),
        file("site.yml", plays.to_owned()),
        file("templates/server.properties.j2", format!("broker.id={{{{ id }}}}\nzookeeper.connect={CONNECT}\n{more}")),
        file("templates/zoo.cfg.j2", format!("{ZOO_CFG}{more}")),
    ]
    .concat()
}

fn msk(settings: Settings<'_>) -> Files {
    let text = format!(
        "resource \"aws_msk_configuration\" \"c\" {{\n  server_properties = <<P\nnum.partitions=1\n{}P\n}}\n\
         resource \"aws_msk_cluster\" \"k\" {{\n  kafka_version = \"3.8.x\"\n  number_of_broker_nodes = 3\n  \
         broker_node_group_info {{\n    client_subnets = [\"a\", \"b\", \"c\"]\n  }}\n  configuration_info {{\n    \
         arn = aws_msk_configuration.c.arn\n    revision = aws_msk_configuration.c.latest_revision\n  }}\n}}\n",
        each(settings, "KEY=VALUE\n")
    );
    file("main.tf", text)
}

/// Writes a script that sets up all servers, and runs `commands` before it starts them.
fn script(commands: &str) -> Files {
    let text = format!(
        "#!/bin/sh\ncat > /opt/zookeeper/conf/zoo.cfg <<E\n{ZOO_CFG}E\ncat > /opt/kafka/config/server.properties <<E\n\
         broker.id=$ID\nzookeeper.connect={CONNECT}\nE\n{commands}/opt/zookeeper/bin/zkServer.sh start\n\
         /opt/kafka/bin/kafka-server-start.sh /opt/kafka/config/server.properties\n"
    );
    file("install-kafka.sh", text)
}

fn flags(settings: Settings<'_>) -> String {
    each(settings, "-Dzookeeper.KEY=VALUE ")
}

macro_rules! formats {
    ($($name:literal: $write:expr,)*) => { &[$(Format { name: $name, write: $write }),*] };
}

const BROKER_FORMATS: &[Format] = formats! {
    "server.properties": |own| properties(own, &[], &[]),
    "Confluent's image": |own| compose_brokers("confluentinc/cp-kafka:7.9.0", "KAFKA_", own),
    "Bitnami's image": |own| compose_brokers("bitnami/kafka:3.9.0", "KAFKA_CFG_", own),
    "wurstmeister's image": |own| compose_brokers("wurstmeister/kafka:2.13-2.8.1", "KAFKA_", own),
    "Debezium's image": |own| compose_brokers("quay.io/debezium/kafka:2.7", "KAFKA_", own),
    "Apache's image": compose_kraft,
    "StatefulSet": |own| stateful_sets(&each(own, "        - {name: KAFKA_{NAME}, value: 'VALUE'}\n"), ""),
    "Strimzi": |own| strimzi("kafka.yaml", &each(own, "      KEY: 'VALUE'\n"), ""),
    "Strimzi in a template": |own| strimzi("kafka.yaml.tpl", &each(own, "      KEY: 'VALUE'\n"), ""),
    "Confluent's operator": |own| {
        confluent_operator(&format!("  configOverrides:\n    server: [{}]\n", each(own, "'KEY=VALUE', ")), "")
    },
    "Bitnami's chart": |own| bitnami_chart(&format!("extraConfig: |\n  num.partitions=1\n{}", each(own, "  KEY=VALUE\n")), ""),
    "Confluent's chart": |own| {
        confluent_chart(&format!("  configurationOverrides: {{{}}}\n", each(own, "KEY: 'VALUE', ")), "")
    },
    "cp-ansible": |own| {
        inventory(&format!("    kafka_broker_custom_properties: {{{}}}\n", each(own, "KEY: 'VALUE', ")), "", "")
    },
    "Ansible's variables": |own| inventory(&each(own, "    kafka_{name}: 'VALUE'\n"), "", ""),
    "playbook": |own| playbook(own, &[]),
    "MSK": msk,
    "script": |own| script(&each(own, "echo 'KEY=VALUE' >> /opt/kafka/config/server.properties\n")),
};

const ZOOKEEPER_FORMATS: &[Format] = formats! {
    "zoo.cfg": |own| properties(&[], own, &[]),
    "one zoo.cfg": |own| properties(&[], &[], own),
    "java.env": |own| [properties(&[], &[], &[]), file("java.env", format!("JVMFLAGS='{}'\n", flags(own)))].concat(),
    "Confluent's image": |own| {
        compose_servers("confluentinc/cp-zookeeper:7.9.0", &each(own, "      ZOOKEEPER_{NAME}: 'VALUE'\n"), 1)
    },
    "Confluent's image with flags": |own| {
        compose_servers("confluentinc/cp-zookeeper:7.9.0", &format!("      KAFKA_OPTS: '{}'\n", flags(own)), 1)
    },
    "the official image": |own| {
        compose_servers("zookeeper:3.8.4", &format!("      ZOO_CFG_EXTRA: '{}'\n", each(own, "KEY=VALUE ")), 1)
    },
    "one container": |own| {
        compose_servers("zookeeper:3.8.4", &format!("      ZOO_CFG_EXTRA: '{}'\n", each(own, "KEY=VALUE ")), 3)
    },
    "Bitnami's image": |own| compose_servers("bitnami/zookeeper:3.8.4", &each(own, "      ZOO_CFG_{NAME}: 'VALUE'\n"), 1),
    "StatefulSet": |own| stateful_sets("", &each(own, "        - {name: ZOOKEEPER_{NAME}, value: 'VALUE'}\n")),
    "Strimzi": |own| strimzi("kafka.yaml", "", &format!("    config: {{{}}}\n", each(own, "KEY: 'VALUE', "))),
    "Strimzi's system properties": |own| {
        let all = each(own, "{name: zookeeper.KEY, value: 'VALUE'}, ");
        strimzi("kafka.yaml", "", &format!("    jvmOptions: {{javaSystemProperties: [{all}]}}\n"))
    },
    "Confluent's operator": |own| {
        confluent_operator("", &format!("  configOverrides:\n    server: [{}]\n", each(own, "'KEY=VALUE', ")))
    },
    "Confluent's operator with flags": |own| {
        confluent_operator("", &format!("  configOverrides:\n    jvm: [{}]\n", each(own, "'-Dzookeeper.KEY=VALUE', ")))
    },
    "Bitnami's chart": |own| {
        bitnami_chart("", &format!("  configuration: |\n    dataDir=/d\n{}", each(own, "    KEY=VALUE\n")))
    },
    "Bitnami's chart with flags": |own| bitnami_chart("", &format!("  jvmFlags: '{}'\n", flags(own))),
    "Confluent's chart": |own| {
        confluent_chart("", &format!("  customEnv: {{{}}}\n", each(own, "ZOOKEEPER_{NAME}: 'VALUE', ")))
    },
    "cp-ansible": |own| {
        inventory("", &format!("    zookeeper_custom_properties: {{{}}}\n", each(own, "KEY: 'VALUE', ")), "")
    },
    "one host of cp-ansible": |own| {
        inventory("", "", &format!("      zookeeper_custom_properties: {{{}}}\n", each(own, "KEY: 'VALUE', ")))
    },
    "cp-ansible's flags": |own| inventory("", &format!("    zookeeper_custom_java_args: '{}'\n", flags(own)), ""),
    "Ansible's variables": |own| inventory("", &each(own, "    zookeeper_{name}: 'VALUE'\n"), ""),
    "one host of a playbook": |own| playbook(&[], own),
    "script": |own| script(&each(own, "echo 'KEY=VALUE' >> /opt/zookeeper/conf/zoo.cfg\n")),
    "script with flags": |own| script(&format!("export JVMFLAGS='{}'\n", flags(own))),
};

fn is_applied(Import { scenario, .. }: &Import, (key, value): (&str, &str)) -> bool {
    if key.starts_with("server.") {
        let is_listed = scenario.not_simulated.iter().any(|entry| entry.feature == OBSERVERS);
        return is_listed && scenario.cluster.zookeeper.servers.len() == 2;
    }
    let has = |values: Vec<(&str, String)>| values.contains(&(key, value.to_owned()));
    has(scenario.cluster.zookeeper.config.values())
        || scenario.cluster.kafka.brokers.iter().all(|broker| has(broker.config.values()))
}

fn has_unread(import: &Import) -> bool {
    !import.censuses[0].all_unread(&import.scenario).is_empty()
}

/// Returns a line for each case that a format drops or refuses. The settings in `together` are first tried in one
/// import, which saves most of the time.
fn dropped(formats: &[Format], cases: &[Settings<'_>], together: Settings<'_>) -> Vec<String> {
    let mut dropped = Vec::new();
    for Format { name, write } in formats {
        let plain = import_directory(&write(&[])).unwrap_or_else(|why| panic!("{name}: {why}"));
        assert_eq!(plain.censuses[0].all_unread(&plain.scenario), [], "{name}");
        let with_all = import_directory(&write(together)).unwrap_or_else(|why| panic!("{name}: {why}"));

        for settings in cases {
            // MSK allows unclean elections by default.
            if *name == "MSK" && settings[0] == OF_BROKERS[3] {
                continue;
            }
            assert!(!is_applied(&plain, settings[0]), "{name} has {settings:?} by default");
            if is_applied(&with_all, settings[0]) {
                continue;
            }
            match import_directory(&write(settings)) {
                Ok(import) if is_applied(&import, settings[0]) || has_unread(&import) => {}
                Ok(_) => dropped.push(format!("{name} drops {settings:?}")),
                Err(why) => dropped.push(format!("{name} refuses {settings:?}: {why}")),
            }
        }
    }
    dropped
}

#[test]
fn no_format_drops_a_deciding_setting_of_a_broker() {
    let unknown = Vec::from_iter(OF_BROKERS[..4].iter().map(|(key, _)| (*key, "<value>")));
    let cases = Vec::from_iter(OF_BROKERS.iter().chain(&unknown).map(std::slice::from_ref));
    let dropped = dropped(BROKER_FORMATS, &cases, &OF_BROKERS);
    assert!(dropped.is_empty(), "{}", dropped.join("\n"));
}

#[test]
fn no_format_drops_a_deciding_setting_of_zookeeper() {
    let dropped = dropped(ZOOKEEPER_FORMATS, &OF_ZOOKEEPER, &[("forceSync", "no")]);
    assert!(dropped.is_empty(), "{}", dropped.join("\n"));
}
