//! Tests for the sources of container settings: commands, variables, ConfigMaps and files inside images.

use crate::tests::{descriptions, shape};
use crate::{Answers, File, Files, ImportedCluster, clusters, files};

fn imported(result: Result<ImportedCluster, Vec<crate::ImportError>>) -> ImportedCluster {
    result.unwrap_or_else(|errors| panic!("{errors:?}"))
}

fn read(text: &str) -> ImportedCluster {
    imported(descriptions(&[("cluster.yaml", text)], &|_| None, &Answers::default()))
}

/// Returns a StatefulSet with extra lines for its container and its pod.
fn stateful_set(replicas: usize, container: &str, pod: &str) -> String {
    format!(
        "
apiVersion: apps/v1
kind: StatefulSet
metadata: {{name: kafka}}
spec:
  replicas: {replicas}
  template:
    spec:
      containers:
        - name: broker
          image: example/kafka:2.8.1
{container}
{pod}
"
    )
}

#[test]
fn options_of_a_command_take_the_containers_variables() {
    let compose = "
services:
  zoo:
    image: quay.io/strimzi/kafka:0.23.0-kafka-2.8.0
    command: [sh, -c, bin/zookeeper-server-start.sh config/zookeeper.properties]
  kafka:
    image: quay.io/strimzi/kafka:0.23.0-kafka-2.8.0
    command:
      - sh
      - -c
      - bin/kafka-server-start.sh config/server.properties --override broker.id=$${ID} --override zookeeper.connect=$${ENSEMBLE}
        --override num.partitions=$${PARTITIONS:-4}
    environment: {ID: 7, ENSEMBLE: 'zoo:2181'}
";
    let imported = read(compose);
    assert_eq!(shape(&imported), "7@kafka | 1@zoo | 1");
    assert_eq!(imported.cluster.kafka.brokers[0].config.num_partitions, 4);
    let zookeeper = &imported.cluster.zookeeper;
    assert_eq!((zookeeper.version.as_str(), zookeeper.config.tick_time), ("3.5.9", 3000), "as bundled with Kafka");

    let of_kubernetes = stateful_set(
        2,
        "          env: [{name: ZK, value: 'zk-0:2181'}, {name: ALL, value: '$(ZK),zk-1:2181'}, {name: OPEN, value: '$(NONE)'}]
          command: [sh, -c, 'kafka-server-start.sh server.properties --override broker.id=${HOSTNAME##*-} --override \
         zookeeper.connect=$(ALL)']",
        "",
    );
    assert_eq!(shape(&read(&of_kubernetes)), "0@kafka-0 1@kafka-1 | 1@zk-0 2@zk-1 | 1 2");
}

#[test]
fn expansion_of_nested_variables_is_bounded() {
    let doubled = (0..64).map(|n| format!("V_{}=$V_{n}$V_{n}", n + 1)).collect::<Vec<_>>().join(" ");
    let connect = "KAFKA_ZOOKEEPER_CONNECT: 'zk:2181', V_0: long";
    let text = format!(
        "services:\n  kafka: {{image: confluentinc/cp-kafka:7.3.2, environment: {{{connect}}}, command: '{} /etc/confluent/docker/run'}}",
        doubled.replace('$', "$$")
    );
    assert_eq!(shape(&read(&text)), "1001@kafka | 1@zk | 1");
}

#[test]
fn kubernetes_manifests_determine_the_broker_count() {
    let text = stateful_set(
        1,
        "          env: [{name: KAFKA_ZOOKEEPER_CONNECT, value: 'zk:2181'}, {name: KAFKA_DEFAULT_REPLICATION_FACTOR, value: '3'}]",
        "",
    );
    let imported = read(&text);
    assert_eq!(shape(&imported), "1001@kafka-0 | 1@zk | 1");
    let remarks = imported.remarks();
    let expected = "replication factor 1, since there are too few brokers for 3";
    assert!(remarks.iter().any(|remark| remark.contains(expected)), "{remarks:?}");

    let text = text.replace("DEFAULT_REPLICATION_FACTOR", "MIN_INSYNC_REPLICAS");
    let read = |brokers| descriptions(&[("kafka.yaml", &text)], &|_| None, &Answers { brokers, ..Answers::default() });
    let errors = read(None).unwrap_err();
    assert!(errors[0].to_string().starts_with("kafka.yaml:12: `min.insync.replicas` is 3, more than"), "{errors:?}");
    assert_eq!(self::imported(read(Some(3))).cluster.kafka.brokers.len(), 3);
}

#[test]
fn config_maps_may_be_made_of_files() {
    let pod = "      volumes: [{name: config, configMap: {name: settings}}]";
    let set = stateful_set(2, "          command: [start-kafka]", pod);
    let settings = "num.partitions=6\nzookeeper.connect=zk:2181\nmin.insync.replicas=two\n";
    let read_file = |name: &str| match name {
        "kustomization.yaml" => {
            Some("configMapGenerator: [{name: settings, files: [server.properties=conf/kafka.txt]}]".to_owned())
        }
        "conf/kafka.txt" => Some(settings.to_owned()),
        _ => None,
    };
    let description = [("k8s/kafka.yaml", set.as_str())];
    let errors =
        descriptions(&description, &|name| read_file(name.strip_prefix("k8s/")?), &Answers::default()).unwrap_err();
    assert!(errors[0].to_string().starts_with("k8s/conf/kafka.txt:3: `min.insync.replicas`: `two`"), "{errors:?}");

    // A ConfigMap created by hand from a file that is passed too.
    let own = settings.replace("two", "1");
    let with = |brokers: &[File<'_>]| {
        let files = Files { descriptions: &description, brokers, ..Files::default() };
        clusters(&files, &|_| None, &Answers::default()).map(|mut all| all.clusters.remove(0).1)
    };
    let imported = imported(with(&[("server.properties", &own)]));
    assert_eq!(shape(&imported), "1001@kafka-0 1002@kafka-1 | 1@zk | 1");
    assert_eq!(imported.cluster.kafka.brokers[1].config.num_partitions, 6);
    let errors = with(&[]).unwrap_err();
    let expected = "k8s/kafka.yaml:10: `kafka` has its settings in the ConfigMap `settings`, which is not in these files: also \
         pass its manifest, or the server.properties it is built from";
    assert_eq!(errors[0].to_string(), expected);
}

#[test]
fn an_unused_property_file_is_rejected() {
    let kafka =
        "services: {kafka: {image: 'confluentinc/cp-kafka:7.3.2', environment: {KAFKA_ZOOKEEPER_CONNECT: 'zk:2181'}}}";
    let files = Files {
        descriptions: &[("compose.yaml", kafka)],
        brokers: &[("server.properties", "broker.id=1\nzookeeper.connect=zk:2181\n")],
        ..Files::default()
    };
    let errors = clusters(&files, &|_| None, &Answers::default()).unwrap_err();
    assert!(
        errors[0].to_string().starts_with("server.properties:1: the brokers and ZooKeeper servers have"),
        "{errors:?}"
    );
}

#[test]
fn the_version_determines_which_modes_are_available() {
    let kafka = |tag: &str, rest: &str| {
        format!(
            "services: {{kafka: {{image: 'bitnami/kafka:{tag}', environment: {{KAFKA_CFG_PROCESS_ROLES: 'broker,controller', \
             KAFKA_CFG_NODE_ID: 3, {rest}}}}}}}"
        )
    };
    // Versions before KRaft ignore its properties.
    let old = read(&kafka("2.5.0", "KAFKA_CFG_ZOOKEEPER_CONNECT: 'zk:2181'"));
    assert_eq!((shape(&old).as_str(), old.cluster.kafka.version.as_str()), ("1001@kafka | 1@zk | 1", "2.5.0"));
    assert!(old.remarks()[0].contains("has no KRaft mode and ignores `process.roles`"), "{:?}", old.remarks());
    // The first KRaft versions are not simulated.
    let early = read(&kafka("3.4.1", "KAFKA_CFG_CONTROLLER_QUORUM_VOTERS: '3@kafka:9093'"));
    assert_eq!(early.cluster.kafka.version, "3.6.0");
    assert!(early.remarks()[0].contains("3.4.1, whose KRaft mode is not simulated"), "{:?}", early.remarks());
}

#[test]
fn a_broker_named_by_its_id_may_share_a_host_with_zookeeper() {
    let broker =
        "broker.id=<id>\nlisteners=PLAINTEXT://10.0.0.1<id>:9092\nzookeeper.connect=10.0.0.11:2181,10.0.0.12:2181\n";
    let zoo = "dataDir=/data\ninitLimit=5\nsyncLimit=2\nserver.1=node-a:2888:3888\nserver.2=node-b:2888:3888\n";
    let imported = imported(files(&[("b", broker)], &[("zoo.cfg", zoo)], &Answers::default()));
    assert_eq!(shape(&imported), "1@node-a 2@node-b | 1@node-a 2@node-b | 1 2");
    // A variable that only shares a prefix with the placeholder is not replaced.
    let broker = "broker.id=$ID\nadvertised.listeners=PLAINTEXT://$ID_OF_HOST:9092\nzookeeper.connect=zk:2181\n";
    let imported = imported_alone(broker);
    assert_eq!(shape(&imported), "1@kafka1 | 1@zk | 1");
}

fn imported_alone(broker: &str) -> ImportedCluster {
    imported(files(&[("b", broker)], &[], &Answers::default()))
}

#[test]
fn pods_of_a_set_have_numbers_whatever_their_own_scripts_are() {
    let voters = "KAFKA_CFG_CONTROLLER_QUORUM_VOTERS, value: '0@kafka-0.set:9093,1@kafka-1.set:9093'";
    let text = stateful_set(2, &format!("          command: [/setup.sh]\n          env: [{{name: {voters}}}]"), "")
        .replace("example/kafka:2.8.1", "bitnami/kafka:3.7.0")
        .replace("/setup.sh", "/opt/bitnami/kafka/setup.sh, kafka-server-start");
    let ids: Vec<i32> = read(&text).cluster.kafka.brokers.iter().map(|broker| broker.id.0).collect();
    assert_eq!(ids, [0, 1]);

    let kafka = stateful_set(1, "          env: [{name: KAFKA_ZOOKEEPER_CONNECT, value: 'zk:2181'}]", "");
    let zookeeper = stateful_set(
        3,
        "          command: [sh, -c, zkGenConfig.sh && exec zkServer.sh start-foreground]
          env: [{name: ZK_REPLICAS, value: '3'}, {name: ZK_TICK_TIME, value: '1500'}, {name: ZK_SERVER_PORT, value: '2888'}]",
        "",
    )
    .replace("metadata: {name: kafka}", "metadata: {name: zk}")
    .replace("example/kafka:2.8.1", "example/ensemble:1");
    let imported = read(&format!("{kafka}---{zookeeper}"));
    assert_eq!(shape(&imported), "1001@kafka-0 | 1@zk-0 2@zk-1 3@zk-2 | 1 2 3");
    assert_eq!(imported.cluster.zookeeper.config.tick_time, 1500);
}

#[test]
fn a_start_script_in_a_config_map_configures_the_broker() {
    let pod = "      volumes: [{name: run, configMap: {name: run}}, {name: settings, configMap: {name: settings}}]";
    let container = "          command: [bash, /run/start.sh]
          volumeMounts: [{name: run, mountPath: /run}, {name: settings, mountPath: /config}]";
    let set = stateful_set(2, container, pod);
    let map = |name: &str, key: &str, text: &str| {
        let text: String = text.lines().map(|line| format!("    {line}\n")).collect();
        format!("---\napiVersion: v1\nkind: ConfigMap\nmetadata: {{name: {name}}}\ndata:\n  {key}: |\n{text}")
    };
    let script = "#!/bin/bash\ncp /config/server.properties /tmp/\necho \"broker.id=$((${HOSTNAME##*-}+5))\" >> /tmp/server.properties\nexec kafka-server-start.sh /tmp/server.properties --override num.partitions=7";
    let settings = "zookeeper.connect=zk:2181\nnum.partitions=2\nbroker.id=0";
    let text = format!("{set}{}{}", map("run", "start.sh", script), map("settings", "server.properties", settings));
    let imported = read(&text);
    assert_eq!(shape(&imported), "5@kafka-0 6@kafka-1 | 1@zk | 1");
    assert_eq!(imported.cluster.kafka.brokers[0].config.num_partitions, 7);
}

#[test]
fn config_maps_are_looked_for_next_to_the_manifests() {
    let pod = "      volumes: [{name: config, configMap: {name: settings}}]";
    let set = stateful_set(1, "          command: [start-kafka]", pod);
    let own = "num.partitions=6\nzookeeper.connect=zk:2181\n";
    let read = |read_file: &dyn Fn(&str) -> Option<String>| {
        let imported = imported(descriptions(&[("k8s/kafka.yaml", &set)], &read_file, &Answers::default()));
        assert_eq!(imported.cluster.kafka.brokers[0].config.num_partitions, 6);
        imported.remarks().join("\n")
    };
    let made = read(&|path| (path == "k8s/config/server.properties").then(|| own.to_owned()));
    assert!(made.contains("`settings` is built from `config/server.properties`"), "{made}");
    let map = "kind: ConfigMap\nmetadata: {name: settings}\ndata:\n  server.properties: |\n    num.partitions=6\n    zookeeper.connect=zk:2181\n";
    let remarks = read(&|path| (path == "k8s/./").then(|| format!("kind: Service\n---\n{map}")));
    assert!(remarks.contains("`settings` comes from another manifest in the same directory"), "{remarks}");
}

#[test]
fn images_of_tutorials_number_pods_and_list_controllers_themselves() {
    let env = "          env: [{name: REPLICAS, value: '3'}, {name: DEFAULT_REPLICATION_FACTOR, value: '3'}, {name: DEFAULT_MIN_INSYNC_REPLICAS, value: '2'}]";
    let imported = read(&stateful_set(3, env, "").replace("example/kafka:2.8.1", "someone/kafka-kraft"));
    let brokers = &imported.cluster.kafka.brokers;
    assert_eq!(brokers.iter().map(|broker| broker.id.0).collect::<Vec<_>>(), [0, 1, 2]);
    assert_eq!(brokers[0].config.min_insync_replicas, 2);
    let quorum = imported.cluster.kafka.quorum.as_ref().expect("it is in KRaft mode");
    assert_eq!(quorum.controllers.len(), 3);

    let plain = stateful_set(2, "          env: [{name: CLUSTER_ID, value: abc}]", "");
    assert_eq!(read(&plain).cluster.kafka.quorum.map(|quorum| quorum.controllers.len()), Some(2));

    let named = "          env: [{name: KAFKA_NODE_ID, value: numberOfPod}, {name: KAFKA_ZOOKEEPER_CONNECT, value: 'zk:2181'}, {name: KAFKA_BROKER_ID, value: numberOfPod}]";
    let ids = read(&stateful_set(2, named, "")).cluster.kafka.brokers;
    assert_eq!(ids.iter().map(|broker| broker.id.0).collect::<Vec<_>>(), [0, 1]);
}

#[test]
fn a_script_may_start_the_containers() {
    let script = "#!/bin/bash
docker network create net
docker run -d --name zoo -e ZOOKEEPER_CLIENT_PORT=2181 confluentinc/cp-zookeeper:7.3.2
for i in 1 2; do
  docker run -dit --name kafka$i --network net \\
    -e KAFKA_BROKER_ID=$i -e KAFKA_ZOOKEEPER_CONNECT='zoo:2181' --env KAFKA_NUM_PARTITIONS=x \\
    confluentinc/cp-kafka:7.3.2
done
";
    let read = |text: &str| descriptions(&[("start.sh", text)], &|_| None, &Answers::default());
    let errors = read(script).unwrap_err();
    assert!(errors[0].to_string().starts_with("start.sh:5: `num.partitions`: `x`"), "{errors:?}");
    let found = imported(read(&script.replace("=x", "=5")));
    assert_eq!(shape(&found), "1@kafka1 2@kafka2 | 1@zoo | 1");
    assert!(crate::is_setup("start.sh", script));
    assert!(!crate::is_setup("drill.sh", &format!("{script}sleep 9\ndocker kill kafka1\n")));
    assert!(!crate::is_setup("other.sh", "#!/bin/sh\ndocker run -d nginx\n"));
}

#[test]
fn a_script_may_write_the_brokers_file() {
    let script = "#!/bin/sh
yum install -y java
sed -i 's/broker.id=0/broker.id=3/' /kafka/config/server.properties
cat <<EOF >> /kafka/config/server.properties
zookeeper.connect=zk:2181
num.partitions=many
EOF
systemctl restart kafka
";
    let read = |text: &str| files(&[("user-data.sh", text)], &[], &Answers::default());
    let errors = read(script).unwrap_err();
    assert!(errors[0].to_string().starts_with("user-data.sh:6: `num.partitions`: `many`"), "{errors:?}");
    assert_eq!(shape(&imported(read(&script.replace("many", "4")))), "3@kafka3 | 1@zk | 1");
    assert!(crate::is_setup("user-data.sh", script));
}

#[test]
fn a_service_with_an_id_has_no_second_container() {
    let one = "services: {kafka: {image: 'confluentinc/cp-kafka:7.3.2', environment: {KAFKA_ZOOKEEPER_CONNECT: 'zk:2181', KAFKA_DEFAULT_REPLICATION_FACTOR: 3}}}";
    assert_eq!(read(one).cluster.kafka.brokers.len(), 3);
    let fixed = one.replace("environment: {", "environment: {KAFKA_BROKER_ID: 7, ");
    assert_eq!(read(&fixed).cluster.kafka.brokers.len(), 1);
}

#[test]
fn a_file_that_the_image_regenerates_is_ignored() {
    let env =
        "          env: [{name: KAFKA_ZOOKEEPER_CONNECT, value: 'zk:2181'}, {name: KAFKA_NUM_PARTITIONS, value: '3'}]";
    let pod =
        "      volumes: [{name: settings, configMap: {name: settings, items: [{key: own, path: server.properties}]}}]";
    let map = "---\nkind: ConfigMap\nmetadata: {name: settings}\ndata:\n  own: |\n    broker.id=4\n    zookeeper.connect=zk:2181\n    num.partitions=8\n";
    let partitions = |image: &str, env: &str| {
        let text = format!("{}{map}", stateful_set(1, env, pod).replace("example/kafka:2.8.1", image));
        read(&text).cluster.kafka.brokers[0].config.num_partitions
    };
    assert_eq!(partitions("confluentinc/cp-kafka:7.3.2", env), 3);
    assert_eq!(partitions("example/kafka:2.8.1", "          command: [start-kafka]"), 8);
}

#[test]
fn a_daemon_set_has_a_pod_on_each_machine() {
    let env = "          env: [{name: KAFKA_ZOOKEEPER_CONNECT, value: 'zk:2181'}, {name: KAFKA_DEFAULT_REPLICATION_FACTOR, value: '3'}]";
    let text = stateful_set(1, env, "").replace("StatefulSet", "DaemonSet").replace("  replicas: 1\n", "");
    assert_eq!(read(&text).cluster.kafka.brokers.len(), 3);
}

#[test]
fn a_script_that_is_mounted_names_the_brokers_file() {
    let service = |id: u8| {
        format!(
            "  kafka{id}:\n    image: apache/kafka:3.7.0\n    command: [sh, -c, /own/start.sh]\n    volumes: ['./start.sh:/own/start.sh', './{id}.properties:/own/node.properties']\n"
        )
    };
    let text = format!("services:\n{}{}", service(1), service(2));
    let read_file = |name: &str| {
        let id = name.trim_start_matches("./").strip_suffix(".properties");
        let own = |id: &str| {
            format!(
                "process.roles=broker,controller\nnode.id={id}\ncontroller.quorum.voters=1@kafka1:9093,2@kafka2:9093\n"
            )
        };
        id.map(own).or_else(|| {
            name.ends_with("start.sh").then(|| "exec kafka-server-start.sh /own/node.properties".to_owned())
        })
    };
    let imported = imported(descriptions(&[("compose.yaml", &text)], &read_file, &Answers::default()));
    assert_eq!(imported.cluster.kafka.brokers.len(), 2);
}

fn ids(imported: &ImportedCluster) -> Vec<i32> {
    imported.cluster.kafka.brokers.iter().map(|broker| broker.id.0).collect()
}

#[test]
fn the_last_of_two_keys_counts_and_knowing_zookeeper_makes_no_broker() {
    let compose = "
services:
  zoo: {image: zookeeper}
  kafka:
    image: confluentinc/cp-kafka
    environment:
    environment: {KAFKA_BROKER_ID: 1, KAFKA_ZOOKEEPER_CONNECT: zoo}
  mirror-site: {image: confluentinc/cp-kafka, environment: {KAFKA_BROKER_ID: 2, KAFKA_ZOOKEEPER_CONNECT: zoo}}
  worker: {image: confluentinc/cp-kafka-connect, environment: {KAFKA_ZOOKEEPER_CONNECT: zoo}}
  consumer: {build: app, environment: {KAFKA_ZOOKEEPER_CONNECT: zoo}}
";
    assert_eq!(ids(&read(compose)), [1, 2]);
}

#[test]
fn a_script_that_is_named_changes_the_file_next_to_it() {
    let script = "#!/bin/sh\nsed -i \"s+^broker.id=.*+broker.id=${HOSTNAME##*-}+\" server.properties\n";
    let brokers = [("server.properties", "broker.id=1\nzookeeper.connect=zoo\n"), ("start.sh", script)];
    let set = stateful_set(3, "", "");
    let files = Files { brokers: &brokers, descriptions: &[("set.yaml", &set)], ..Files::default() };
    assert_eq!(ids(&clusters(&files, &|_| None, &Answers::default()).unwrap().clusters[0].1), [0, 1, 2]);
}

#[test]
fn a_file_that_is_named_counts_below_the_variables_of_an_own_image() {
    let brokers = [("server.properties", "broker.id=0\nzookeeper.connect=localhost\nnum.partitions=7\n")];
    let set = stateful_set(2, "          env: [{name: ZOOKEEPER_CONNECT, value: zoo}]", "");
    let files = Files { brokers: &brokers, descriptions: &[("set.yaml", &set)], ..Files::default() };
    let imported = clusters(&files, &|_| None, &Answers::default()).unwrap().clusters.remove(0).1;
    assert_eq!((ids(&imported), imported.cluster.kafka.brokers[1].config.num_partitions), (vec![0, 1], 7));
    assert!(imported.topology.host("zoo").is_some());
}

#[test]
fn a_file_that_is_mounted_by_a_path_of_another_machine_is_found_and_may_be_named() {
    let compose =
        "services: {kafka: {image: bitnami/kafka, volumes: ['~/demo/conf/server.properties:/c/server.properties']}}";
    let file = ("conf/server.properties", "broker.id=7\nzookeeper.connect=zoo\n");
    let read_file = |path: &str| (path == file.0).then(|| file.1.to_owned());
    for brokers in [&[][..], &[file]] {
        let files = Files { brokers, descriptions: &[("compose.yaml", compose)], ..Files::default() };
        assert_eq!(ids(&clusters(&files, &read_file, &Answers::default()).unwrap().clusters[0].1), [7]);
    }
}

#[test]
fn kubectl_output_is_imported_and_mixed_versions_are_reported() {
    let item = |id: u8, release: &str| {
        format!(
            "- apiVersion: v1\n  kind: ReplicationController\n  metadata:\n    name: kafka{id}\n    note: '[\n      1\n    ]'\n  \
             spec: {{template: {{spec: {{containers: [{{image: 'me/kafka:{release}', env: [{{name: KAFKA_BROKER_ID, value: {id}}}, \
             {{name: ZOOKEEPER_CONNECTION_STRING, value: zoo}}]}}]}}}}}}\n"
        )
    };
    let imported = read(&format!("apiVersion: v1\nkind: List\nitems:\n{}{}", item(1, "2.8.1"), item(2, "3.1.0")));
    assert_eq!(ids(&imported), [1, 2]);
    assert!(imported.remarks().concat().contains("although this one has 3.1.0"));
}

#[test]
fn a_resource_that_a_script_applies_is_its_cluster() {
    let script = "#!/bin/sh\ncat <<EOF | kubectl apply -f -\napiVersion: kafka.strimzi.io/v1beta2\nkind: Kafka\nmetadata:\n  name: it\n\
                  spec:\n  kafka:\n    replicas: $COUNT\n  zookeeper:\n    replicas: 1\nEOF\n";
    assert!(crate::is_setup("up.sh", script));
    assert!(!crate::is_setup("up.sh", &format!("{script}kubectl delete pod it-kafka-0\n")));
    let imported = imported(descriptions(&[("up.sh", script)], &|_| None, &Answers::default()));
    assert_eq!(ids(&imported), [0, 1, 2]);
    assert!(imported.remarks().concat().contains("up.sh:9: `replicas` is a placeholder; runs use 3"));
}

#[test]
fn later_values_override_earlier_ones_and_the_chart_defaults() {
    let own = "brokers: 1\nconfigurationOverrides:\n  min.insync.replicas: 2\n  num.partition: 1\n";
    let read_file = |path: &str| (path == "charts/cp-kafka/values.yaml").then(|| own.to_owned());
    let named = [("values.yaml", "cp-kafka: {brokers: 2}\n"), ("prod.yaml", "cp-kafka: {brokers: 4}\n")];
    let imported = imported(descriptions(&named, &read_file, &Answers::default()));
    assert_eq!((ids(&imported).len(), imported.cluster.kafka.brokers[0].config.min_insync_replicas), (4, 2));
    assert!(
        imported.remarks()[0].starts_with("charts/cp-kafka/values.yaml:4: `num.partition`"),
        "{:?}",
        imported.remarks()
    );
    let descriptions = [("values.yaml", "replicaCount: 1\nzookeeper: {replicaCount: 1}\n")];
    let files =
        Files { descriptions: &descriptions, deployments: &[("prod.yaml", "replicaCount: 5\n")], ..Files::default() };
    assert_eq!(ids(&clusters(&files, &|_| None, &Answers::default()).unwrap().clusters[0].1).len(), 5);
}
