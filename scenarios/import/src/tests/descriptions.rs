//! Tests for importing a cluster from one file: Docker Compose and Strimzi.

use faultline_scenario::Scenario;

use super::{descriptions, file_remarks, shape};
use crate::{Answers, ImportedCluster};

fn read(text: &str) -> ImportedCluster {
    let imported = descriptions(&[("cluster.yaml", text)], &|_| None, &Answers::default())
        .unwrap_or_else(|errors| panic!("{errors:?}"));
    let scenario = imported.scenario("imported");
    assert_eq!(Scenario::parse("printed.yaml", &scenario.to_yaml()).unwrap(), scenario);
    imported
}

const CONFLUENT: &str = "
x-kafka: &kafka
  image: confluentinc/cp-kafka:${CP_VERSION:-7.3.2}
  environment: &environment
    KAFKA_ZOOKEEPER_CONNECT: zoo-a:2181,zoo-b:2181,zoo-c:2181
    KAFKA_MIN_INSYNC_REPLICAS: 2
    KAFKA_DEFAULT_REPLICATION_FACTOR: 3
    KAFKA_LISTENER_SECURITY_PROTOCOL_MAP: INSIDE:PLAINTEXT,OUTSIDE:PLAINTEXT
    KAFKA_INTER_BROKER_LISTENER_NAME: INSIDE
    KAFKA_HEAP_OPTS: -Xmx1g
services:
  a:
    image: confluentinc/cp-zookeeper:7.3.2
    hostname: zoo-a
    environment: &zoo
      ZOOKEEPER_CLIENT_PORT: 2181
      ZOOKEEPER_SERVERS: zoo-a:2888:3888;zoo-b:2888:3888;zoo-c:2888:3888
      ZOOKEEPER_INIT_LIMIT: 7
      ZOOKEEPER_SERVER_ID: 1
  b: {image: 'confluentinc/cp-zookeeper:7.3.2', hostname: zoo-b, environment: {<<: *zoo, ZOOKEEPER_SERVER_ID: 2}}
  c: {image: 'confluentinc/cp-zookeeper:7.3.2', hostname: zoo-c, environment: {<<: *zoo, ZOOKEEPER_SERVER_ID: 3}}
  one:
    <<: *kafka
    environment: {<<: *environment, KAFKA_BROKER_ID: 1, KAFKA_ADVERTISED_LISTENERS: 'INSIDE://one:29092,OUTSIDE://localhost:9092'}
  two:
    <<: *kafka
    environment: {<<: *environment, KAFKA_BROKER_ID: 2, KAFKA_ADVERTISED_LISTENERS: 'INSIDE://two:29092,OUTSIDE://localhost:9093'}
  three:
    <<: *kafka
    environment: {<<: *environment, KAFKA_BROKER_ID: 3, KAFKA_ADVERTISED_LISTENERS: 'INSIDE://three:29092,OUTSIDE://localhost:9094'}
  topics:
    <<: *kafka
    command: kafka-topics --create --topic orders
  ui:
    image: provectuslabs/kafka-ui
    environment: {KAFKA_CLUSTERS_0_ZOOKEEPER: 'zoo-a:2181'}
";

#[test]
fn a_compose_file_with_anchors_gives_its_cluster() {
    let imported = read(CONFLUENT);
    assert_eq!(shape(&imported), "1@one 2@two 3@three | 1@a 2@b 3@c | 1 2 3");
    assert_eq!(imported.cluster.kafka.brokers[0].config.min_insync_replicas, 2);
    assert_eq!((imported.cluster.zookeeper.config.tick_time, imported.cluster.zookeeper.config.init_limit), (3000, 7));
    assert_eq!(imported.cluster.kafka.version, "3.3.2");
    assert_eq!(
        file_remarks(&imported),
        [
            "assumed: cluster.yaml:22: Kafka 3.3.2 with its known bugs",
            "assumed: cluster.yaml:12: ZooKeeper 3.6.3 with its known bugs",
        ]
    );
}

#[test]
fn each_image_has_variables_of_its_own() {
    let table = [
        (
            "
services:
  zookeeper:
    image: bitnami/zookeeper:3.8
    environment: [ALLOW_ANONYMOUS_LOGIN=yes]
  kafka:
    image: bitnami/kafka:2.8.1
    environment:
      - KAFKA_CFG_ZOOKEEPER_CONNECT=zookeeper:2181
      - KAFKA_CFG_NUM_PARTITIONS=4
      - ALLOW_PLAINTEXT_LISTENER=yes
",
            "1001@kafka | 1@zookeeper | 1",
            "2.8.1",
        ),
        (
            "
services:
  zoo1: {image: 'zookeeper:3.6', environment: {ZOO_MY_ID: 1, ZOO_SERVERS: 'server.1=0.0.0.0:2888:3888;2181 server.2=zoo2:2888:3888;2181'}}
  zoo2: {image: 'zookeeper:3.6', environment: {ZOO_MY_ID: 2, ZOO_SERVERS: 'server.1=zoo1:2888:3888;2181 server.2=0.0.0.0:2888:3888;2181'}}
  kafka:
    image: wurstmeister/kafka:2.12-2.3.0
    deploy: {replicas: 2}
    environment:
      KAFKA_ZOOKEEPER_CONNECT: 'zoo1:2181,zoo2:2181'
      KAFKA_NUM_PARTITIONS: 4
      KAFKA_CREATE_TOPICS: 'a:1:1'
",
            "1001@kafka-1 1002@kafka-2 | 1@zoo1 2@zoo2 | 1 2",
            "2.3.0",
        ),
    ];
    for (text, expected, version) in table {
        let imported = read(text);
        assert_eq!(shape(&imported), expected);
        assert_eq!(imported.cluster.kafka.version, version);
        assert_eq!(imported.cluster.zookeeper.config.tick_time, 2000);
        let config = &imported.cluster.kafka.brokers[0].config;
        assert_eq!((config.num_partitions, config.offsets_topic_replication_factor), (4, 1));
    }
}

#[test]
fn a_resource_of_strimzi_gives_its_cluster() {
    let imported = read(
        "
apiVersion: kafka.strimzi.io/v1beta2
kind: Kafka
metadata: {name: orders}
spec:
  kafka:
    version: 3.6.1
    replicas: 3
    rack: {topologyKey: topology.kubernetes.io/zone}
    config: {default.replication.factor: 3, min.insync.replicas: 2}
  zookeeper: {replicas: 3}
---
kind: KafkaTopic
",
    );
    let expected = "0@orders-kafka-0 1@orders-kafka-1 2@orders-kafka-2 | \
                    1@orders-zookeeper-0 2@orders-zookeeper-1 3@orders-zookeeper-2 | 1 2 3";
    assert_eq!(shape(&imported), expected);
    assert_eq!(imported.topology.sites, ["zone-1", "zone-2", "zone-3"]);
    assert_eq!((imported.cluster.kafka.version.as_str(), imported.cluster.zookeeper.config.init_limit), ("3.6.1", 5));
}

#[test]
fn a_resource_without_a_version_runs_the_release_of_its_image() {
    for (named, release) in [("", "2.5.0"), ("version: 2.6.0, ", "2.6.0")] {
        let imported = read(&format!(
            "
apiVersion: kafka.strimzi.io/v1beta1
kind: Kafka
spec: {{kafka: {{{named}image: 'strimzi/kafka:0.18.0-kafka-2.5.0', replicas: 1}}, zookeeper: {{replicas: 1}}}}
"
        ));
        assert_eq!(imported.cluster.kafka.version, release);
    }
}

#[test]
fn files_without_a_broker_are_rejected_with_the_cause() {
    for (text, expected) in [
        (
            "services: {app: {image: nginx}}",
            "cluster.yaml:1: no service is a broker: none has `KAFKA_PROCESS_ROLES` or `KAFKA_ZOOKEEPER_CONNECT`; the services are app",
        ),
        (
            "kind: Kafka\napiVersion: kafka.strimzi.io/v1beta2\nspec: {kafka: {replicas: 3}}",
            "cluster.yaml:3: the resource has neither `spec.zookeeper` nor a `KafkaNodePool`: also pass the file with its node pools",
        ),
        ("# nothing yet\n", "cluster.yaml:1: the file is empty or contains only comments"),
        (
            "{{- if .Values.enabled }}\nkind: StatefulSet\n{{- end }}\n",
            "cluster.yaml:1: this is a Helm template, not YAML: pass the chart's values or the output of `helm \
             template`",
        ),
        (
            "a: 1",
            "cluster.yaml:1: expected a docker-compose file with `services`, a Kafka resource (Strimzi, \
             Confluent or Event Streams), Helm values for a Kafka chart, or a Kubernetes StatefulSet; for a \
             custom chart, pass the output of `helm template`",
        ),
    ] {
        let errors = descriptions(&[("cluster.yaml", text)], &|_| None, &Answers::default()).unwrap_err();
        assert_eq!(errors[0].to_string(), expected);
    }
}

/// Returns the files next to the Compose file.
fn read_fixture(name: &str) -> Option<String> {
    let text = match name.trim_start_matches("./") {
        ".env" => "TAG=2.8.1\nZK=zoo\n",
        "kafka.env" => "KAFKA_ZOOKEEPER_CONNECT=$ZK:2181\nKAFKA_NUM_PARTITIONS=3\nKAFKA_MIN_INSYNC_REPLICAS=1\n",
        "conf/zoo.cfg" => "dataDir=/data\ntickTime=1000\ninitLimit=7\nsyncLimit=3\nserver.1=zk-one:2888:3888\n",
        "conf/server.properties" => "broker.id=4\nzookeeper.connect=zk-one:2181\nnum.partitions=5\n",
        _ => return None,
    };
    Some(text.to_owned())
}

#[test]
fn a_compose_file_brings_in_the_files_that_it_names() {
    let table = [
        // The service's variables override `env_file`; `.env` fills in the Compose file's placeholders.
        (
            "
services:
  zoo: {image: zookeeper:3.6.3}
  kafka:
    image: wurstmeister/kafka:2.13-${TAG}
    env_file: [./kafka.env]
    environment: {KAFKA_NUM_PARTITIONS: 6}
",
            ("1001@kafka | 1@zoo | 1", "2.8.1", 6, 2000),
        ),
        // The official image uses `zoo.cfg` unchanged, as does a command that is given a file.
        (
            "
services:
  zoo:
    image: zookeeper:3.6.3
    hostname: zk-one
    environment: {ZOO_TICK_TIME: 4000}
    volumes: ['./conf:/conf', 'data:/data']
  broker:
    image: example/own-kafka:2.8.1
    command: bin/kafka-server-start.sh /etc/server.properties
    volumes: [{type: bind, source: ./conf/server.properties, target: /etc/server.properties}]
",
            ("4@broker | 1@zoo | 1", "2.8.1", 5, 1000),
        ),
        // A service inherits from the one it extends unless it overrides the setting.
        (
            "
services:
  zoo: {image: zookeeper:3.6.3}
  base: {image: 'bitnami/kafka:2.8.1', scale: 0, environment: {KAFKA_CFG_ZOOKEEPER_CONNECT: 'zoo:2181', KAFKA_CFG_NUM_PARTITIONS: 2}}
  kafka: {extends: {service: base}, scale: 1, environment: ['KAFKA_CFG_BROKER_ID=7', KAFKA_CFG_NUM_PARTITIONS=8]}
",
            ("7@kafka | 1@zoo | 1", "2.8.1", 8, 2000),
        ),
    ];
    for (text, (expected, version, partitions, tick_time)) in table {
        let imported = descriptions(&[("cluster.yaml", text)], &read_fixture, &Answers::default())
            .unwrap_or_else(|errors| panic!("{errors:?}"));
        assert_eq!(shape(&imported), expected);
        let (kafka, zookeeper) = (&imported.cluster.kafka, &imported.cluster.zookeeper);
        assert_eq!((kafka.version.as_str(), zookeeper.version.as_str()), (version, "3.6.3"));
        assert_eq!((kafka.brokers[0].config.num_partitions, zookeeper.config.tick_time), (partitions, tick_time));
    }
}

#[test]
fn a_missing_file_and_standalone_servers_are_reported() {
    let imported = read(
        "
services:
  zk1: {image: 'confluentinc/cp-zookeeper:7.3.2', environment: {ZOOKEEPER_CLIENT_PORT: 2181}}
  zk2: {image: 'confluentinc/cp-zookeeper:7.3.2', environment: {ZOOKEEPER_CLIENT_PORT: 2181}}
  kafka:
    image: confluentinc/cp-kafka:7.3.2
    env_file: secrets.env
    environment: {KAFKA_ZOOKEEPER_CONNECT: 'zk1:2181,zk2:2181', KAFKA_BROKER_ID: 1}
",
    );
    assert_eq!(
        file_remarks(&imported),
        [
            "assumed: cluster.yaml:7: `secrets.env` cannot be read; skipping its variables",
            "assumed: cluster.yaml:5: Kafka 3.3.2 with its known bugs",
            "assumed: cluster.yaml:3: ZooKeeper 3.6.3 with its known bugs",
            "unread: cluster.yaml:8: runs take the 2 ZooKeeper servers for an ensemble; without `server.N` lines, each \
             would really run standalone and split the cluster",
        ]
    );
}

#[test]
fn containers_that_are_built_or_scaled_have_machines_of_their_own() {
    let imported = read(
        "
services:
  zookeeper_1: {build: ./zookeeper, ports: ['2281:2181']}
  zookeeper_2: {build: ./zookeeper, ports: ['2282:2181']}
  kafka:
    build: ./kafka
    environment: ['KAFKA_ZOOKEEPER_CONNECT=172.17.0.1:2281,172.17.0.1:2282', KAFKA_DEFAULT_REPLICATION_FACTOR=2]
",
    );
    assert_eq!(shape(&imported), "1001@kafka 1002@kafka-2 | 1@zookeeper_1 2@zookeeper_2 | 1 2");
}

#[test]
fn stateful_sets_give_their_cluster() {
    let kafka = "
apiVersion: apps/v1
kind: StatefulSet
metadata: {name: kafka}
spec:
  replicas: 3
  template:
    spec:
      containers:
        - name: broker
          image: example/kafka:2.8.1
          command:
            - sh
            - -c
            - \"exec kafka-server-start.sh server.properties --override broker.id=${HOSTNAME##*-} \\
              --override zookeeper.connect=zk-svc:2181 --override num.partitions=4\"
";
    let zookeeper = "
apiVersion: apps/v1
kind: StatefulSet
metadata: {name: zk}
spec:
  replicas: 3
  template:
    spec:
      containers:
        - image: registry.k8s.io/kubernetes-zookeeper:1.0-3.4.10
          command: [sh, -c, 'start-zookeeper --servers=3 --tick_time=1500 --init_limit=10 --sync_limit=5']
";
    let files = [("kafka.yaml", kafka), ("zookeeper.yaml", zookeeper)];
    let imported = descriptions(&files, &|_| None, &Answers::default()).unwrap();
    assert_eq!(shape(&imported), "0@kafka-0 1@kafka-1 2@kafka-2 | 1@zk-0 2@zk-1 3@zk-2 | 1 2 3");
    let broker = &imported.cluster.kafka.brokers[0].config;
    let ensemble = &imported.cluster.zookeeper.config;
    assert_eq!((broker.num_partitions, ensemble.tick_time), (4, 1500));
    assert_eq!(imported.cluster.kafka.version, "2.8.1");

    let with_map = "
apiVersion: v1
kind: ConfigMap
metadata: {name: settings}
data:
  init.sh: 'true'
  server.properties: |
    num.partitions=6
    zookeeper.connect=zookeeper:2181
    min.insync.replicas=two
---
apiVersion: apps/v1
kind: Deployment
metadata: {name: kafka}
spec:
  template:
    spec:
      volumes: [{name: config, configMap: {name: settings}}]
      containers:
        - {image: 'example/kafka:2.8.1', volumeMounts: [{name: config, mountPath: /etc/kafka}]}
";
    let errors = descriptions(&[("all.yaml", with_map)], &|_| None, &Answers::default()).unwrap_err();
    assert!(errors[0].to_string().starts_with("all.yaml:10: `min.insync.replicas`: `two`"), "{errors:?}");
    let imported =
        descriptions(&[("all.yaml", &with_map.replace("two", "1"))], &|_| None, &Answers::default()).unwrap();
    assert_eq!(shape(&imported), "1001@kafka | 1@zookeeper | 1");
    assert_eq!(imported.cluster.kafka.brokers[0].config.num_partitions, 6);
}

#[test]
fn a_shell_may_set_variables_before_it_starts_the_images_own_program() {
    let kafka = |sum: &str| {
        format!(
            "
apiVersion: apps/v1
kind: StatefulSet
metadata: {{name: kafka}}
spec:
  replicas: 2
  template:
    spec:
      containers:
        - image: confluentinc/cp-kafka:6.1.0
          command: [/bin/bash]
          args:
            - -c
            - export KAFKA_BROKER_ID={sum} && export KAFKA_ADVERTISED_LISTENERS=PLAINTEXT://${{HOSTNAME}}.kafka:9092 &&
              /etc/confluent/docker/run
          env: [{{name: KAFKA_ZOOKEEPER_CONNECT, value: 'zk:2181'}}]
        - image: confluentinc/cp-kafka:6.1.0
          command: [sh, -c, 'kafka-topics --create --topic orders']
          env: [{{name: KAFKA_ZOOKEEPER_CONNECT, value: 'zk:2181'}}]
"
        )
    };
    for (sum, brokers) in [
        ("${HOSTNAME##*-}", "0@kafka-0 1@kafka-1"),
        ("$((${HOSTNAME##*-}+1))", "1@kafka-0 2@kafka-1"),
        ("$((${HOSTNAME##*-} + 100))", "100@kafka-0 101@kafka-1"),
    ] {
        assert_eq!(shape(&read(&kafka(sum))), format!("{brokers} | 1@zk | 1"), "{sum}");
    }
    let compose = "
services:
  zk: {image: 'zookeeper:3.6.3'}
  kafka:
    image: confluentinc/cp-kafka:6.1.0
    environment: {KAFKA_ZOOKEEPER_CONNECT: 'zk:2181', KAFKA_NUM_PARTITIONS: 3}
    entrypoint: sh -c 'export KAFKA_BROKER_ID=7; KAFKA_NUM_PARTITIONS=\"6\" /etc/confluent/docker/run'
";
    let imported = read(compose);
    assert_eq!(shape(&imported), "7@kafka | 1@zk | 1");
    assert_eq!(imported.cluster.kafka.brokers[0].config.num_partitions, 6);
}

#[test]
fn containers_in_the_hosts_network_share_the_machine() {
    let kafka = |id: u8| {
        format!(
            "  kafka-{id}:\n    image: confluentinc/cp-kafka:7.3.2\n    network_mode: host\n    environment: {{KAFKA_BROKER_ID: {id}, \
             KAFKA_ZOOKEEPER_CONNECT: 'localhost:22181', KAFKA_ADVERTISED_LISTENERS: 'PLAINTEXT://localhost:{id}9092'}}\n"
        )
    };
    let zookeeper = "  zookeeper:\n    image: confluentinc/cp-zookeeper:7.3.2\n    network_mode: host\n    environment: \
                     {ZOOKEEPER_CLIENT_PORT: 22181, ZOOKEEPER_TICK_TIME: 2000}\n";
    let imported = read(&format!("services:\n{zookeeper}{}{}", kafka(1), kafka(2)));
    assert_eq!(shape(&imported), "1@localhost 2@localhost | 1@localhost | 1");
}

#[test]
fn version_1_of_compose_has_services_at_the_top() {
    let imported = read(
        "
zookeeper: {image: 'zookeeper:3.6.3'}
kafka: {image: 'wurstmeister/kafka:2.13-2.8.1', environment: ['KAFKA_BROKER_ID=2', 'KAFKA_ZOOKEEPER_CONNECT=zookeeper:2181']}
",
    );
    assert_eq!(shape(&imported), "2@kafka | 1@zookeeper | 1");
}

#[test]
fn controllers_apart_from_brokers_may_name_the_brokers_listener() {
    let node = |id: u16, role: &str, listeners: &str| {
        format!(
            "  {role}-{id}: {{image: 'apache/kafka:4.1.1', environment: {{KAFKA_NODE_ID: {id}, KAFKA_PROCESS_ROLES: {role}, \
             KAFKA_CONTROLLER_QUORUM_VOTERS: '1@controller-1:9093', KAFKA_INTER_BROKER_LISTENER_NAME: INSIDE, \
             KAFKA_CONTROLLER_LISTENER_NAMES: CONTROLLER, KAFKA_LISTENERS: '{listeners}'}}}}\n"
        )
    };
    let file = |broker: &str| {
        format!("services:\n{}{}", node(1, "controller", "CONTROLLER://:9093"), node(2, "broker", broker))
    };
    let imported = read(&file("INSIDE://:9092"));
    assert_eq!(imported.cluster.kafka.quorum.as_ref().map(|quorum| quorum.controllers.len()), Some(1));
    let refused = descriptions(&[("cluster.yaml", &file("OUTSIDE://:9092"))], &|_| None, &Answers::default());
    let errors = refused.unwrap_err();
    assert!(errors[0].message.starts_with("`inter.broker.listener.name`: `INSIDE` is not among"), "{errors:?}");
}

#[test]
fn debeziums_images_have_names_of_their_own_for_nodes() {
    let node = |id: u16, role: &str| {
        format!(
            "  kafka-{id}: {{image: 'quay.io/debezium/kafka:3.4', environment: ['CLUSTER_ID=x', 'NODE_ID={id}', 'NODE_ROLE={role}', \
             'KAFKA_CONTROLLER_QUORUM_VOTERS=1@kafka-1:9093,2@kafka-2:9093,3@kafka-3:9093']}}\n"
        )
    };
    let file = ["combined", "combined", "controller"].iter().zip(1..).map(|(role, id)| node(id, role));
    let imported = read(&format!("services:\n{}", file.collect::<String>()));
    let kafka = &imported.cluster.kafka;
    assert_eq!((kafka.brokers.len(), kafka.quorum.as_ref().map(|quorum| quorum.controllers.len())), (2, Some(3)));
    assert_eq!(kafka.version, "4.1.1");
}

#[test]
fn variables_override_a_file_mounted_into_the_apache_image() {
    let read_file =
        |name: &str| (name == "./conf/server.properties").then(|| "process.roles=broker\nlog.dirs=/tmp\n".to_owned());
    let file = "
services:
  broker:
    image: ${IMAGE}
    volumes: ['./conf:/mnt/shared/config']
    environment: {KAFKA_NODE_ID: 7, KAFKA_PROCESS_ROLES: 'broker,controller', KAFKA_CONTROLLER_QUORUM_VOTERS: '7@broker:9093'}
";
    let imported = descriptions(&[("compose.yaml", file)], &read_file, &Answers::default())
        .unwrap_or_else(|errors| panic!("{errors:?}"));
    assert_eq!(imported.cluster.kafka.brokers[0].config.broker_id, 7);
}

#[test]
fn a_variable_may_hold_the_whole_file() {
    let imported = read(
        "
apiVersion: apps/v1
kind: StatefulSet
metadata: {name: kafka}
spec:
  replicas: 3
  template:
    spec:
      containers:
      - name: kafka
        image: registry.example.com/own-kafka
        env:
        - name: KAFKA_LOCAL_CONFIG
          value: |
            listeners=PLAINTEXT://:9092
            zookeeper.connect=zoo:2181
            min.insync.replicas=2
",
    );
    assert_eq!(shape(&imported), "1001@kafka-0 1002@kafka-1 1003@kafka-2 | 1@zoo | 1");
    assert_eq!(imported.cluster.kafka.brokers[2].config.min_insync_replicas, 2);
}

#[test]
fn node_pools_of_another_cluster_are_reported() {
    let kafka =
        "apiVersion: kafka.strimzi.io/v1\nkind: Kafka\nmetadata: {name: orders}\nspec: {kafka: {version: 4.0.0}}\n";
    let pool = "---\nkind: KafkaNodePool\nmetadata: {name: all, labels: {strimzi.io/cluster: order}}\nspec: {replicas: 3, roles: [broker, controller]}\n";
    let read = |text: &str| descriptions(&[("kafka.yaml", text)], &|_| None, &Answers::default());
    let errors = read(&format!("{kafka}{pool}")).unwrap_err();
    assert!(errors[0].message.contains("have the label `strimzi.io/cluster: order`"), "{errors:?}");
    assert!(read(&format!("{kafka}{}", pool.replace("order}", "orders}"))).is_ok());
}

#[test]
fn pools_bound_to_zones_are_placed_there() {
    let pool = |zone: &str| {
        let term =
            format!("{{matchExpressions: [{{key: topology.kubernetes.io/zone, operator: In, values: [{zone}]}}]}}");
        let affinity = format!(
            "{{nodeAffinity: {{requiredDuringSchedulingIgnoredDuringExecution: {{nodeSelectorTerms: [{term}]}}}}}}"
        );
        format!(
            "---\napiVersion: kafka.strimzi.io/v1beta2\nkind: KafkaNodePool\nmetadata: {{name: {zone}}}\n\
             spec: {{replicas: 2, roles: [broker, controller], template: {{pod: {{affinity: {affinity}}}}}}}\n"
        )
    };
    let kafka =
        "apiVersion: kafka.strimzi.io/v1beta2\nkind: Kafka\nmetadata: {name: c}\nspec: {kafka: {version: 3.7.0}}\n";
    assert_eq!(read(&format!("{kafka}{}{}", pool("east"), pool("west"))).topology.sites, ["east", "west"]);
}

#[test]
fn a_command_makes_ids_of_the_names_of_pods() {
    let text = "apiVersion: apps/v1\nkind: StatefulSet\nmetadata: {name: k}\nspec:\n  replicas: 2\n  template:\n    spec:\n      containers:\n      \
                - {name: k, image: wurstmeister/kafka, env: [{name: KAFKA_ZOOKEEPER_CONNECT, value: z}, {name: BROKER_ID_COMMAND, value: x}]}\n";
    let ids: Vec<i32> = read(text).cluster.kafka.brokers.iter().map(|broker| broker.id.0).collect();
    assert_eq!(ids, [0, 1]);
}

#[test]
fn racks_that_look_alike_are_reported() {
    let broker = |id: u8, rack: &str| {
        format!(
            "  k{id}: {{image: apache/kafka, environment: [KAFKA_ZOOKEEPER_CONNECT=z, KAFKA_BROKER_RACK={rack}]}}\n"
        )
    };
    let imported = read(&format!("services:\n{}{}", broker(1, "East"), broker(2, "east")));
    assert_eq!(imported.remarks()[0], "`broker.rack`: `East` and `east` are two racks for Kafka; did you mean one?");
}
