//! Tests for importing Ansible inventories and templates.

use crate::tests::detected;
use crate::{Answers, Files, ImportedCluster, Kind, clusters, kind};

const INVENTORY: &str = "\
[zookeeper]
zoo1 ansible_host=10.1.0.1
zoo2 ansible_host=10.1.0.2
zoo3 ansible_host=10.1.0.3
[kafka]
log1 ansible_host=10.1.1.1 broker_id=11 rack=a
log2 ansible_host=10.1.1.2 broker_id=12 rack=b
log3 ansible_host=10.1.1.3 broker_id=13 rack=b
[connect]
worker1
[kafka:vars]
kafka_version=2.8.1
";
const TEMPLATE: &str = "\
# {{ ansible_managed }}
broker.id={{ broker_id }}
{% if rack is defined %}
broker.rack={{ rack }}
{% endif %}
listeners=PLAINTEXT://{{ ansible_host }}:{{ port }}
zookeeper.connect={% for host in groups['zookeeper'] %}{{ hostvars[host].ansible_host }}:2181{{ ',' if not loop.last }}{% endfor %}

default.replication.factor={{ [replicas, groups.kafka | length] | min }}
";

/// Imports `files`. `others` are neighbouring files that the importer may look up.
fn read(files: &[(&str, &str)], others: &[(&str, &str)]) -> Result<ImportedCluster, Vec<String>> {
    let normal = |path: &str| path.replace("templates/../", "");
    let read_file =
        |path: &str| others.iter().find(|(name, _)| *name == normal(path)).map(|(_, text)| (*text).to_owned());
    detected(files, &read_file).map_err(|errors| errors.iter().map(ToString::to_string).collect())
}

/// Summarises brokers (with host and site), ZooKeeper servers, replication factor and version.
fn shape(imported: &ImportedCluster) -> String {
    let host = |id| format!("{}@{}", imported.topology.host_name(id), imported.topology.site_name_of(id));
    let kafka = &imported.cluster.kafka;
    let brokers: Vec<String> = kafka.brokers.iter().map(|it| format!("{} {}", it.id, host(it.host))).collect();
    let zookeeper = &imported.cluster.zookeeper;
    let servers: Vec<&str> = zookeeper.servers.iter().map(|it| imported.topology.host_name(it.host)).collect();
    let factor = kafka.brokers[0].config.default_replication_factor;
    format!("{} | {} | {factor} | {}", brokers.join(", "), servers.join(" "), kafka.version)
}

#[test]
fn templates_are_filled_in_for_each_machine_of_an_inventory() {
    let template = ("roles/kafka/templates/server.properties.j2", TEMPLATE);
    let inventory = ("prod/hosts", INVENTORY);
    let defaults = ("roles/kafka/defaults/main.yml", "port: 9092\nreplicas: 5\n");
    let expected = "11 log1@a, 12 log2@b, 13 log3@b | zoo1 zoo2 zoo3 | 3 | 2.8.1";
    let found = read(&[inventory, template], &[defaults]).unwrap();
    assert_eq!(shape(&found), expected);
    assert_eq!(found.assumptions.iter().filter(|it| it.text.contains("defaults/main.yml, as Ansible")).count(), 1);
    assert_eq!(shape(&read(&[template, defaults, inventory], &[]).unwrap()), expected);
    // Group variables are next to the inventory.
    let group = ("prod/group_vars/kafka.yml", "replicas: 2\nport: '{{ base + 92 }}'\nbase: 9000\n");
    let found = read(&[inventory, template], &[group, defaults]).unwrap();
    assert_eq!(shape(&found), expected.replace("| 3 |", "| 2 |"));
}

#[test]
fn a_hosts_custom_properties_add_to_those_of_its_groups() {
    let yaml = "all: {vars: {kafka_broker_custom_properties: {default.replication.factor: 2, broker.rack: x}}}\n\
                zookeeper: {hosts: {z1: }}\n\
                kafka_broker: {hosts: {b1: {kafka_broker_custom_properties: {broker.rack: a}}, b2: }}\n";
    let host = ("host_vars/b2.yml", "kafka_broker_custom_properties: {broker.rack: b}\n");
    assert_eq!(shape(&read(&[("hosts.yml", yaml)], &[host]).unwrap()), "1 b1@a, 2 b2@b | z1 | 2 | fixed");

    let nested = "all: {vars: {kafka_broker: {properties: {default.replication.factor: 2}}}}\n\
                  zookeeper: {hosts: {z1: }}\n\
                  kafka_broker: {hosts: {b1: {kafka_broker: {properties: {broker.rack: a}}}, b2: }}\n";
    let host = ("host_vars/b2.yml", "kafka_broker: {properties: {broker.rack: b}}\n");
    assert_eq!(shape(&read(&[("hosts.yml", nested)], &[host]).unwrap()), "1 b1@a, 2 b2@b | z1 | 2 | fixed");
}

#[test]
fn an_inventory_alone_defines_the_hosts() {
    let yaml = "all: {vars: {ansible_user: me}}\n\
                zookeeper: {hosts: {z1: , z2: , z3: }}\n\
                kafka_broker:\n  vars: {kafka_broker_custom_properties: {default.replication.factor: 3}}\n  \
                hosts: {b1: {broker_id: 4}, b2: , b3: }\n\
                control_center: {hosts: {c1: }}\n";
    assert_eq!(
        shape(&read(&[("hosts.yml", yaml)], &[]).unwrap()),
        "2 b2@site, 3 b3@site, 4 b1@site | z1 z2 z3 | 3 | fixed"
    );
    let kraft = yaml.replace("zookeeper:", "kafka_controller:");
    let found = read(&[("hosts.yml", &kraft)], &[]).unwrap();
    let quorum = found.cluster.kafka.quorum.as_ref().unwrap();
    assert_eq!((quorum.controllers.len(), found.cluster.kafka.brokers.len()), (3, 3));
    let called = read(&[("hosts", "[kafka_kraft]\nk[1:3]\n")], &[]).unwrap();
    assert_eq!(called.cluster.kafka.quorum.map(|quorum| quorum.controllers.len()), Some(3));
    let both = "[kafka]\nk[1:4] kafka_process_roles=broker,controller\nk4 kafka_process_roles=broker\n";
    let found = read(&[("hosts", both)], &[]).unwrap();
    let quorum = found.cluster.kafka.quorum.as_ref().unwrap();
    assert_eq!((quorum.controllers.len(), found.cluster.kafka.brokers.len()), (3, 4));
}

#[test]
fn cp_ansible_deploys_a_dynamic_quorum_on_request() {
    for (enabled, initial_voters) in [("true", Some(3)), ("false", None)] {
        let inventory = format!(
            "all: {{vars: {{kraft_dynamic_quorum_enabled: {enabled}}}}}\n\
             kafka_controller: {{hosts: {{c1: , c2: , c3: }}}}\nkafka_broker: {{hosts: {{b1: , b2: }}}}\n"
        );
        let quorum = read(&[("hosts.yml", &inventory)], &[]).unwrap().cluster.kafka.quorum.unwrap();
        assert_eq!((quorum.controllers.len(), quorum.initial.map(|voters| voters.len())), (3, initial_voters));
    }
}

#[test]
fn clusters_of_one_inventory_stay_apart() {
    let inventory = "[zookeepers]\nm2\nm4\n[east]\nm1\nm2\n[east:vars]\nzookeeper=m2\n[west]\nm3\nm4\n[west:vars]\nzookeeper=m4\n\
                     [allbrokers:children]\neast\nwest\n[all:vars]\nkafkaVersion=2.8.1\nkafkaDefaultReplicationFactor=2\n";
    let files = Files { deployments: &[("hosts", inventory)], ..Files::default() };
    let imported = clusters(&files, &|_| None, &Answers::default()).unwrap();
    let shapes: Vec<String> = imported.clusters.iter().map(|(_, cluster)| shape(cluster)).collect();
    assert_eq!(shapes, ["1 m1@site, 2 m2@site | m2 | 2 | 2.8.1", "3 m3@site, 4 m4@site | m4 | 2 | 2.8.1"]);
}

#[test]
fn other_yaml_is_not_mistaken_for_a_deployment() {
    for (text, expected) in
        [("a: 1\n", Kind::Deployment), ("services: {}\n", Kind::Description), ("# a\n", Kind::Description)]
    {
        assert_eq!(kind("some.yml", text), Some(expected), "{text}");
    }
    let errors = read(&[("some.yml", "a: 1\n")], &[]).unwrap_err();
    assert!(errors[0].starts_with("some.yml:1: expected a docker-compose file"), "{errors:?}");
}

#[test]
fn a_template_may_have_names_of_its_own_for_the_machines() {
    let inventory = ("hosts", "[zookeeper]\nnode[1:2]\n[kafka]\nnode[1:2]\n");
    let broker = (
        "server.properties.j2",
        "broker.id={{ play_hosts.index(inventory_hostname) + 1 }}\nzookeeper.connect=zoo1:2181,zoo2:2181\n",
    );
    let zoo = (
        "zoo.cfg.j2",
        "tickTime=2000\ninitLimit=5\nsyncLimit=2\ndataDir=/d\nserver.1=zoo1:2888:3888\nserver.2=zoo2:2888:3888\n",
    );
    let found = read(&[inventory, broker, zoo], &[]).unwrap();
    assert_eq!(shape(&found), "1 node1@site, 2 node2@site | node1 node2 | 1 | fixed");
}

#[test]
fn zookeeper_runs_on_broker_hosts_if_it_has_no_group() {
    let inventory = ("hosts", "[one]\n10.0.0.1\n[two]\n10.0.0.2\n");
    let broker = ("server.properties.j2", "broker.id={{ id }}\nzookeeper.connect=zoo1:2181,zoo2:2181\n");
    let zoo = (
        "zoo.cfg.j2",
        "tickTime=2000\ninitLimit=5\nsyncLimit=2\ndataDir=/d\nserver.1=zoo1:2888:3888\nserver.2=zoo2:2888:3888\n",
    );
    let found = read(&[inventory, broker, zoo], &[]).unwrap();
    assert_eq!(shape(&found), "1 10.0.0.1@site, 2 10.0.0.2@site | 10.0.0.1 10.0.0.2 | 1 | fixed");
}

#[test]
fn host_variables_can_identify_brokers() {
    let inventory = ("hosts", "[streaming]\na kafka_id=4\nb kafka_id=5\n[analytics]\nc es_master=true\n");
    let template = ("server.properties.j2", "broker.id={{ kafka_id }}\nzookeeper.connect=zookeeper.connect=zoo:2181\n");
    let imported = read(&[inventory, template], &[]).unwrap();
    assert_eq!(shape(&imported), "4 a@site, 5 b@site | zoo | 1 | fixed");
    let remark_text = imported.remarks().join("\n");
    assert!(remark_text.contains("server.properties.j2:2: `zookeeper.connect=` is repeated"), "{remark_text}");
}

#[test]
fn a_template_may_consist_only_of_includes() {
    let template = ("roles/kafka/templates/server.properties.j2", "{% include 'base.j2' %}\n");
    let base = "broker.id=7\n{% for key, value in settings.items() %}\n{{ key }}={{ value }}\n{% endfor %}\n";
    let others = [
        ("roles/kafka/templates/base.j2", base),
        (
            "roles/kafka/defaults/main.yml",
            "settings: {zookeeper.connect: 'zoo:2181', num.partitions: 3}\nkafka_version: 2.8.1\n",
        ),
    ];
    let imported = read(&[template], &others).unwrap();
    assert_eq!(imported.cluster.kafka.brokers[0].config.num_partitions, 3);
    assert_eq!(imported.cluster.kafka.version, "2.8.1");
}

#[test]
fn brokers_of_other_products_are_ignored() {
    let inventory = ("hosts", "[kafka_brokers]\na\nb\n[rocketmq_broker]\nc\n");
    let template = (
        "server.properties.j2",
        "broker.id={{ groups['kafka_brokers'].index(inventory_hostname) }}\nzookeeper.connect=zoo\n",
    );
    assert_eq!(shape(&read(&[inventory, template], &[]).unwrap()), "0 a@site, 1 b@site | zoo | 1 | fixed");
}

#[test]
fn an_inventory_may_still_be_empty() {
    let template = ("server.properties.j2", "broker.id={{ id }}\nzookeeper.connect={{ zookeeper }}\n");
    let zookeeper = ("zookeeper.properties.j2", "dataDir={{ data }}\nclientPort=2181\n");
    let imported = read(&[("hosts", "[kafka]\n\n[zookeeper]\n"), template, zookeeper], &[]).unwrap();
    assert_eq!((imported.cluster.kafka.brokers.len(), imported.cluster.zookeeper.servers.len()), (1, 1));
}

#[test]
fn unresolvable_template_values_become_placeholders() {
    let template = "broker.id={{ id }}\n{% set all = [] %}\n{% for host in groups.zookeeper %}\n{% set _ = all.append(host | strange) %}\n\
                    {% endfor %}\nzookeeper.connect={{ all | join(',') }}\n";
    let inventory = ("hosts", "[zookeeper]\nzoo\n[kafka]\na id=1\nb id=2\n");
    let imported = read(&[inventory, ("server.properties.j2", template)], &[]).unwrap();
    assert_eq!(shape(&imported), "1 a@site, 2 b@site | zoo | 1 | fixed");
}

#[test]
fn entries_with_one_address_are_one_machine_unless_their_ports_differ() {
    let shared = INVENTORY.replace("10.1.0.", "10.1.1.");
    let servers =
        |inventory: &str| shape(&read(&[("hosts", inventory)], &[]).unwrap()).split(" | ").nth(1).unwrap().to_owned();
    assert_eq!(servers(&shared), "log1 log2 log3");
    assert_eq!(servers(&shared.replace("zoo3 ", "zoo3 ansible_port=2222 ")), "log1 log2 zoo3");
}

#[test]
fn a_role_sees_its_own_defaults_those_of_roles_that_it_needs_and_the_files_of_plays() {
    let inventory = INVENTORY.replace("kafka_version=2.8.1", "");
    let named = [
        ("hosts", inventory.as_str()),
        ("site.yml", "- hosts: kafka\n  vars_files: [settings.yml]\n"),
        ("roles/kafka/templates/server.properties.j2", TEMPLATE),
        (
            "roles/zookeeper/templates/zoo.cfg.j2",
            "dataDir=/d\ninitLimit=9\ntickTime={{ tick }}\nsyncLimit={{ replicas }}\n",
        ),
    ];
    let others = [
        ("roles/kafka/defaults/main.yml", "port: 9092\nreplicas: 2\n"),
        ("roles/kafka/meta/main.yml", "dependencies: [{role: base}]\n"),
        ("roles/base/tasks/main.yml", "- include_role: {name: archive}\n- import_role: {name: kafka}\n"),
        ("roles/archive/defaults/main.yml", "kafka_version: 2.8.2\nreplicas: 1\n"),
        ("roles/zookeeper/defaults/main.yml", "replicas: 7\n"),
        ("settings.yml", "tick: 1500\n"),
    ];
    let imported = read(&named, &others).unwrap();
    assert!(shape(&imported).ends_with("| 2 | 2.8.2"), "{}", shape(&imported));
    let config = &imported.cluster.zookeeper.config;
    assert_eq!((config.tick_time, config.sync_limit), (1500, 7));
}

#[test]
fn a_variable_without_a_value_is_none() {
    let template = format!("{TEMPLATE}{{% if more is not none %}}\nnum.partitions=9\n{{% endif %}}\n");
    let named =
        [("hosts", INVENTORY), ("server.properties.j2", &template), ("all.yml", "port: 1\nreplicas: 1\nmore:\n")];
    assert_eq!(read(&named, &[]).unwrap().cluster.kafka.brokers[0].config.num_partitions, 1);
}
