//! Repositories whose parts refer to each other by other names: mirrors, templates and several clusters.

use faultline_scenario::census::{Fact, Origin};

use super::memory::{import_directory, import_paths};
use crate::Import;

/// Lists the clusters, with `?` after an assumed one and `!` after one with unread input, and counts the mirrors.
fn shape(import: &Import) -> String {
    let mut text = String::new();
    for (id, census) in import.scenario.cluster_ids().zip(&import.censuses) {
        let cluster = import.scenario.seen_from(id);
        let mark = match (census.is_assumed, census.all_unread(&cluster).is_empty()) {
            (true, _) => "?",
            (false, true) => "",
            (false, false) => "!",
        };
        text += &format!("{}{mark} ", cluster.cluster_name);
    }
    format!("{text}{}", import.scenario.mirrors.len())
}

fn kafka(metadata: &str) -> String {
    format!(
        "apiVersion: kafka.strimzi.io/v1beta2\nkind: Kafka\nmetadata:\n  {metadata}\nspec:\n  kafka:\n    version: 3.8.0\n    \
         replicas: 3\n    config: {{default.replication.factor: 3, min.insync.replicas: 3}}\n  zookeeper: {{replicas: 3}}\n"
    )
}

#[test]
fn a_mirror_with_placeholders_is_matched_or_unread() {
    for (resource, [source, target], expected) in [
        ("name: dr", ["shop-kafka-bootstrap.${A}.svc:9092", "dr-kafka-bootstrap.${B}.svc:9092"], "shop? shop-dr 1"),
        ("name: dr", ["shop-kafka-bootstrap.{{ a }}:9092", "dr-kafka-bootstrap.{{ b }}:{{ c }}"], "shop? shop-dr 1"),
        ("{name: dr, namespace: '${B}'}", ["elsewhere:9092", "dr-kafka-bootstrap.b.svc:9092"], "shop? shop-dr 1"),
        ("name: shop-dr", ["${SOURCE}", "${TARGET}"], "shop? shop-dr 1"),
        ("name: dr", ["${SOURCE}", "${TARGET}"], "shop? shop-dr? dr! 1"),
        ("name: dr", ["dr-kafka-bootstrap.${A}:9092", "dr-kafka-bootstrap.${B}:9092"], "shop? shop-dr? dr! 1"),
        ("name: shop", ["a.example.org:9092", "b.example.org:9092"], "shop? shop-dr? shop-2! 1"),
    ] {
        let mirror = format!(
            "apiVersion: kafka.strimzi.io/v1beta2\nkind: KafkaMirrorMaker2\nmetadata: {{name: copy}}\nspec:\n  clusters:\n  \
             - {{alias: shop, bootstrapServers: '{source}'}}\n  - {{alias: shop-dr, bootstrapServers: '{target}'}}\n  \
             mirrors: [{{sourceCluster: shop, targetCluster: shop-dr, sourceConnector: {{config: {{replication.factor: 3}}}}}}]\n"
        );
        let import = import_directory(&[("kafka.yaml", kafka(resource)), ("mirror.yaml", mirror)]).unwrap();
        assert_eq!(shape(&import), expected, "{resource} {target}");
    }
}

#[test]
fn a_mirror_reaches_the_hosts_of_an_inventory_by_their_addresses() {
    let hosts = "[kafka]\nk1 ansible_host=10.0.0.1 id=1\nk2 ansible_host=10.0.0.2 id=2\nk3 ansible_host=10.0.0.3 id=3\n\
                 [mirror]\ncopy\n";
    let plays =
        "- {hosts: kafka, tasks: [{template: {src: server.properties.j2, dest: /etc/kafka/server.properties}}]}\n";
    let broker = "broker.id={{ id }}\nzookeeper.connect=zk:2181\nlisteners=PLAINTEXT://{{ ansible_host }}:9092\n";
    let task = "- {hosts: mirror, tasks: [{template: {src: mm2.properties.j2, dest: /etc/kafka/mm2.properties}}]}\n";
    for (servers, path, expected) in [
        ("10.0.0.2:9092", "templates/mm2.properties.j2", "main standby? 1"),
        ("{{ hostvars[groups.kafka[0]].ansible_host }}:9092", "templates/mm2.properties.j2", "main standby? 1"),
        ("10.0.0.2:9092", "mm2.properties", "main standby? 1"),
        ("kafka.example.org:9092", "templates/mm2.properties.j2", "main? standby? cluster-1! 1"),
        ("kafka.example.org:9092", "mm2.properties", "main? standby? cluster-1! 1"),
        // No task installs these files.
        ("10.0.0.2:9092", "copy/mm2.properties.tpl", "! 0"),
        ("kafka.example.org:9092", "copy/mm2.properties.tpl", "! 0"),
    ] {
        let mirror = format!(
            "clusters=main,standby\nmain.bootstrap.servers={servers}\nstandby.bootstrap.servers=10.1.0.1:9092\n\
             main->standby.enabled=true\n"
        );
        let plays = if path.ends_with(".j2") { format!("{plays}{task}") } else { plays.to_owned() };
        let files =
            [("hosts.ini", hosts), ("site.yml", &plays), ("templates/server.properties.j2", broker), (path, &mirror)];
        assert_eq!(shape(&import_directory(&files).unwrap()), expected, "{servers} in {path}");
    }
}

#[test]
fn a_manifest_in_a_template_of_terraform_is_a_deployment() {
    let template = kafka("name: shop").replace("min.insync.replicas: 3", "min.insync.replicas: '${isr}'");
    for (name, code) in [
        ("kafka.yaml.tpl", "data \"template_file\" \"k\" {\n template = file(\"NAME\")\n vars = { isr = 3 }\n}\n"),
        ("kafka.tftpl", "locals {\n body = templatefile(\"${path.module}/NAME\", { isr = 3 })\n}\n"),
    ] {
        let path = format!("prod/{name}");
        let files = [
            ("old/kafka.yaml", kafka("name: old")),
            ("prod/main.tf", code.replace("NAME", name)),
            (&path, template.clone()),
        ];
        assert!(import_directory(&files).unwrap_err().contains("holds 2 deployments"), "{name}");

        let filled = import_paths(&files, &["prod"]).unwrap();
        assert_eq!(filled.scenario.cluster.kafka.brokers[0].config.min_insync_replicas, 3);
        assert_eq!(filled.censuses[0].unread, []);
        assert!(import_paths(&files, &[&path]).unwrap().censuses[0].unread[0].affects(Fact::MinIsr));
    }
}

fn service(name: &str, id: u8, connect: &str, more: &str) -> String {
    format!(
        "  {name}:\n    image: confluentinc/cp-kafka:7.9.0\n    environment:\n      KAFKA_BROKER_ID: {id}\n      \
         KAFKA_ZOOKEEPER_CONNECT: {connect}\n      {more}\n"
    )
}

#[test]
fn each_cluster_cites_its_own_line() {
    let settings = ["KAFKA_MIN_INSYNC_REPLICAS: 1", "A: b", "KAFKA_MIN_INSYNC_REPLICAS: 1"];
    let services =
        ["a", "b", "c"].into_iter().zip(settings).map(|(name, more)| service(name, 1, &format!("zk{name}"), more));
    let import = import_directory(&[("compose.yml", format!("services:\n{}", String::from_iter(services)))]).unwrap();
    let read = |line: u8| Origin::Read(format!("repo/compose.yml:{line}"));
    let origins = Vec::from_iter(import.censuses.iter().map(|census| census.origins[&Fact::MinIsr].clone()));
    assert_eq!(origins, [read(7), Origin::Default, read(19)]);
}

#[test]
fn containers_that_advertise_localhost_to_each_other_are_unread() {
    let both =
        "KAFKA_ADVERTISED_LISTENERS: OUT://localhost:909ID,IN://kID:9092\n      KAFKA_INTER_BROKER_LISTENER_NAME";
    for (count, more, is_unread) in [
        (2, "KAFKA_ADVERTISED_LISTENERS: PLAINTEXT://localhost:909ID".to_owned(), true),
        (2, "KAFKA_ADVERTISED_HOST_NAME: 127.0.0.1".to_owned(), true),
        (2, format!("{both}: OUT"), true),
        (2, format!("{both}: IN"), false),
        (2, "KAFKA_ADVERTISED_LISTENERS: PLAINTEXT://localhost:909ID\n    network_mode: host".to_owned(), false),
        (1, "KAFKA_ADVERTISED_LISTENERS: PLAINTEXT://localhost:909ID".to_owned(), false),
    ] {
        let own = |id: u8| more.replace("909ID", &format!("909{id}")).replace("kID", &format!("k{id}"));
        let services = String::from_iter((1..=count).map(|id| service(&format!("k{id}"), id, "zk", &own(id))));
        let import = import_directory(&[("compose.yml", format!("services:\n{services}"))]).unwrap();
        assert_eq!(!import.censuses[0].unread.is_empty(), is_unread, "{count} with {more}");
    }
}

#[test]
fn the_installer_of_a_monitoring_agent_changes_no_setting() {
    for (command, is_unread) in [
        ("bash /tmp/install-datadog.sh", false),
        ("/opt/dynatrace/install --quiet", false),
        (
            "curl -sSO https://dl.google.com/cloudagents/add-google-cloud-ops-agent-repo.sh\nbash add-google-cloud-ops-agent-repo.sh",
            false,
        ),
        ("curl -Ls https://download.newrelic.com/install/newrelic-cli/scripts/install.sh | bash", false),
        ("wget https://download.newrelic.com/scripts/install.sh\nsh install.sh", false),
        ("bash -c \"$(curl -L https://install.datadoghq.com/scripts/install_script_agent7.sh)\"", false),
        ("bash /tmp/install.sh", true),
        ("bash /tmp/kafka-and-datadog.sh", true),
        ("curl -L https://example.org/install.sh | bash", true),
    ] {
        let script = format!(
            "#!/bin/sh\ncd /opt/kafka\nprintf 'broker.id=1\\nzookeeper.connect=zk\\n' > config/server.properties\n{command}\n\
             bin/kafka-server-start.sh config/server.properties\n"
        );
        let import = import_paths(&[("kafka.sh", script)], &["kafka.sh"]).unwrap();
        assert_eq!(!import.censuses[0].unread.is_empty(), is_unread, "{command}: {:?}", import.censuses[0].unread);
    }
}

#[test]
fn an_inventory_keeps_the_voters_that_it_states() {
    let hosts = "kafka_broker:\n  hosts: {k1: , k2: , k3: }\nkafka_controller:\n  hosts: {c1: }\nall:\n  vars:\n    \
                 kafka_custom_properties: {controller.quorum.voters: '9991@c1:9093,9992@c2:9093,9993@c3:9093'}\n";
    let import = import_directory(&[("hosts.yml", hosts)]).unwrap();
    assert_eq!(import.scenario.cluster.kafka.quorum.unwrap().controllers.len(), 3);
}

#[test]
fn a_placeholder_for_the_transaction_log_is_unread_only_with_transactions() {
    let broker = "broker.id=1\nzookeeper.connect=zk\noffsets.topic.replication.factor=1\n\
                  transaction.state.log.replication.factor=1\ntransaction.state.log.min.isr=${ISR}\n";
    for (client, is_unread) in [("acks=all\n", false), ("acks=all\ntransactional.id=a\n", true)] {
        let import = import_directory(&[("server.properties", broker), ("producer.properties", client)]).unwrap();
        assert_eq!(!import.censuses[0].unread.is_empty(), is_unread, "{client}");
    }
}
